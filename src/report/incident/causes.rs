//! The shared causes of a review, with the times at which they held.

use std::sync::Arc;

use super::Incident;
use super::summary::labelled;
use crate::health::shared_cause::{Fault, SharedCause};
use crate::model::At;
use crate::model::figures::{capital, plural};
use crate::monitor::Monitor;
use crate::monitor::view::View;
use crate::report::document::Part;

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
            _ => monitor.confirmed_causes().find(|(_, cause)| shown.continues(cause)),
        };
        let Some((first_seen, cause)) = confirmed else { continue };
        let mut new = CauseSpan { cause: Arc::clone(cause), first_seen, until: view.now };
        // The monitor loses sight of a cause while brokers are away, and then finds it with the same beginning.
        let began = new.began();
        for same in spans.extract_if(.., |span| began <= span.until && cause.continues(&span.cause)) {
            new.first_seen = new.first_seen.min(same.first_seen);
        }
        spans.push(new);
    }
}

impl Incident {
    /// The causes that harmed the most groups, in the order of time.
    pub(super) fn shared_causes(&self) -> Vec<Part> {
        let mut spans: Vec<&CauseSpan> = self.causes.iter().collect();
        spans.sort_by_key(|span| std::cmp::Reverse(span.cause.groups));
        let more = spans.split_off(spans.len().min(MAX_LISTED)).len();
        spans.sort_by_key(|span| span.began());
        let item = |span @ CauseSpan { cause, until, .. }: &CauseSpan| {
            let until = if *until == self.last.now { "the end".to_owned() } else { self.time(*until) };
            labelled(&format!("Shared cause, {} to {until}", self.time(span.began())), &capital(&cause.to_string()))
        };
        let list = (!spans.is_empty()).then(|| Part::List(spans.into_iter().map(item).collect()));
        let rest = (more > 0).then(|| Part::Text(format!("Not listed: {}.", plural(more, "smaller shared cause"))));
        list.into_iter().chain(rest).collect()
    }
}
