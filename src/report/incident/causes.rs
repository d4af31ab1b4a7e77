//! The shared causes of a review, with the times at which they held.

use std::sync::Arc;

use super::Incident;
use super::summary::labelled;
use crate::health::shared_cause::{Fault, SharedCause};
use crate::model::At;
use crate::model::figures::{capital, plural};
use crate::monitor::view::View;
use crate::report::document::Part;

const MAX_LISTED: usize = 10;

pub(super) struct CauseSpan {
    /// As it was when the most groups suffered from it.
    cause: Arc<SharedCause>,
    from: At,
    until: At,
}

/// Takes in the view after the one at `before`.
pub(super) fn follow(spans: &mut Vec<CauseSpan>, view: &View, before: At) {
    for cause in view.shared_causes() {
        // Its groups may have been in trouble before a broker failed.
        let from = cause.began.filter(|_| !matches!(cause.fault, Fault::Replicas(_))).unwrap_or(view.now);
        match spans.iter_mut().rfind(|span| span.until >= before.min(from) && cause.continues(&span.cause)) {
            Some(span) if cause.groups > span.cause.groups => (span.cause, span.until) = (cause, view.now),
            Some(span) => span.until = view.now,
            None => spans.push(CauseSpan { from, until: view.now, cause }),
        }
    }
}

impl Incident {
    /// The causes that harmed the most groups, in the order of time.
    pub(super) fn shared_causes(&self) -> Vec<Part> {
        let mut spans: Vec<&CauseSpan> = self.causes.iter().collect();
        spans.sort_by_key(|span| std::cmp::Reverse(span.cause.groups));
        let more = spans.split_off(spans.len().min(MAX_LISTED)).len();
        spans.sort_by_key(|span| span.from);
        let item = |CauseSpan { cause, from, until }: &CauseSpan| {
            let until = if *until == self.last.now { "the end".to_owned() } else { self.time(*until) };
            labelled(&format!("Shared cause, {} to {until}", self.time(*from)), &capital(&cause.to_string()))
        };
        let list = (!spans.is_empty()).then(|| Part::List(spans.into_iter().map(item).collect()));
        let rest = (more > 0).then(|| Part::Text(format!("Not listed: {}.", plural(more, "smaller shared cause"))));
        list.into_iter().chain(rest).collect()
    }
}
