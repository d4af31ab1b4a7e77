//! The outages and the shared causes of a review, with the times at which they held.

use std::cmp::Reverse;
use std::sync::Arc;

use super::Incident;
use super::summary::labelled;
use crate::diagnosis::cause::shared_cause::{Fault, SharedCause};
use crate::diagnosis::cause::what_changed::Outage;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::View;
use crate::model::figures::{capital, plural};
use crate::model::{At, Tense};
use crate::output::report::document::Part;

const MAX_LISTED: usize = 10;

pub(super) struct CauseSpan {
    /// As it was when the most groups suffered from it.
    cause: Arc<SharedCause>,
    first_seen: At,
    until: At,
}

impl CauseSpan {
    fn began(&self) -> At {
        // Its groups may have been in trouble before a broker failed.
        self.cause.began.filter(|_| !matches!(self.cause.fault, Fault::Replicas(_))).unwrap_or(self.first_seen)
    }
}

/// Keeps the causes that concern the groups of this view. The monitor decides when one begins and ends, and then forgets it.
pub(super) fn keep(spans: &mut Vec<CauseSpan>, monitor: &Monitor, view: &View) {
    for shown in view.shared_causes() {
        let confirmed = match shown.fault {
            Fault::AnotherCluster { .. } => view.switched.as_ref().map(|switched| (switched.at, &shown)),
            _ => monitor.shared_causes().confirmed_causes().find(|(_, cause)| shown.is_same_fault_as(cause)),
        };
        let Some((first_seen, cause)) = confirmed else { continue };
        let mut new = CauseSpan { cause: Arc::clone(cause), first_seen, until: view.now };
        // The monitor loses sight of a cause while brokers are away, and then finds it with the same beginning.
        let began = new.began();
        for same in spans.extract_if(.., |span| began <= span.until && cause.is_same_fault_as(&span.cause)) {
            new.first_seen = new.first_seen.min(same.first_seen);
        }
        spans.push(new);
    }
}

impl Incident {
    /// The longest outages, and the causes that harmed the most groups, in the order of time.
    pub(super) fn shared_causes(&self) -> Vec<Part> {
        let mut outages: Vec<&Outage> =
            self.outages.iter().filter(|it| it.ended_or_last_seen_at >= self.wall(self.from)).collect();
        outages.sort_by_key(|outage| Reverse(outage.lasted()));
        let mut spans: Vec<&CauseSpan> = self.causes.iter().collect();
        spans.sort_by_key(|span| Reverse(span.cause.affected_group_count));
        let left_out = [(outages.len(), "shorter outage"), (spans.len(), "smaller shared cause")];

        let started = self.last.started.unwrap_or_default();
        let outages = outages.iter().take(MAX_LISTED).map(|outage| {
            let until = if outage.is_over { started.when(outage.ended_or_last_seen_at) } else { self.last.now };
            (started.when(outage.began), until, "Outage", outage.to_string())
        });
        let spans = spans.iter().take(MAX_LISTED);
        let spans = spans.map(|span| (span.began(), span.until, "Shared cause", span.cause.describe(Tense::Past)));
        let mut all: Vec<_> = outages.chain(spans).collect();
        all.sort_by_key(|(began, ..)| *began);
        let item = |(began, until, kind, words): (At, At, &str, String)| {
            let until = if until == self.last.now { "the end".to_owned() } else { self.time(until) };
            labelled(&format!("{kind}, {} to {until}", self.time(began)), &capital(&words))
        };
        let list = (!all.is_empty()).then(|| Part::List(all.into_iter().map(item).collect()));
        let rest = left_out.into_iter().filter(|(count, _)| *count > MAX_LISTED);
        let rest = rest.map(|(count, kind)| Part::Text(format!("Not listed: {}.", plural(count - MAX_LISTED, kind))));
        list.into_iter().chain(rest).collect()
    }
}
