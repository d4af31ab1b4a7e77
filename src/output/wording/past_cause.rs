//! A group's cause as a review tells it: in the past tense, and with a clock time where Why says "ago". A cause without a time
//! of its own is worded beside its present tense, in [`super::why`].

use crate::diagnosis::cause::figures::{Cause, Millis, SpeedCause};
use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::view::GroupView;
use crate::model::figures::{plural, rate};
use crate::model::{Tense, Wall};
use crate::output::look::Look;
use crate::output::wording::why;

/// A sentence without a full stop.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PastCause {
    pub words: String,
    /// When it happened, if it is an event. The words have that time.
    pub at: Option<Wall>,
}

/// The cause that the group had at `then`. `None` if lagtop knew none, or only advised to wait. `clock` writes a time.
pub(crate) fn of(group: &GroupView, then: Wall, clock: &dyn Fn(Wall) -> String, look: &Look) -> Option<PastCause> {
    let advice = group.root_cause_advice()?;
    if let Cause::Speed(SpeedCause::SlowDeployment { ago_ms: Millis(ago), output_before, output, .. }) =
        advice.found.cause
    {
        let change = group.changes.iter().rfind(|change| change.began <= then.minus(ago))?;
        let words = why::slow_deployment(change, output_before.zip(output), &format!("at {}", clock(change.began)));
        return Some(PastCause { words, at: Some(change.began) });
    }
    // The sentence about the rise of the lag covers more input, and has its figures.
    let is_event = |what: &TimelineEventKind| {
        !matches!(
            what,
            TimelineEventKind::Burst { .. } | TimelineEventKind::InputRose { .. } | TimelineEventKind::Recurrence(_)
        )
    };
    let mut observations = group.incident_timeline().into_iter().flat_map(|changed| &changed.events);
    match observations.find(|seen| group.is_explained_by(seen) && is_event(&seen.kind)) {
        Some(seen) => {
            let words = match &seen.kind {
                TimelineEventKind::Members { change: Change { members: (before, after), .. }, .. } => {
                    format!("it went from {before} to {}", plural(*after, "member"))
                }
                other => other.describe(Tense::Past),
            };
            Some(match &seen.kind {
                TimelineEventKind::Members { change, .. } if change.was_unwatched => PastCause {
                    words: format!("Between {} and {}, {words}", clock(change.began), clock(change.ended)),
                    at: None,
                },
                _ => PastCause { words: format!("At {}, {words}", clock(seen.at)), at: Some(seen.at) },
            })
        }
        None => Some(PastCause { words: why::past(advice, group, look)?, at: None }),
    }
}

/// What is left to say of a backlog whose rise lagtop has not seen.
pub(crate) fn of_backlog(group: &GroupView) -> Option<String> {
    if group.root_cause_advice().is_some_and(|cause| cause.remedy == "more_members") {
        let (output, input) = (group.rates.consumed?.per_second, group.rates.written?.per_second);
        return Some(format!("It had too few members: they read {} while {} arrived", rate(output), rate(input)));
    }
    (group.judgement.verdict == Verdict::CatchingUp).then(|| "It was working off an older backlog".to_owned())
}
