//! The remedy for a group that receives no records, which points to the producers.

use crate::diagnosis::cause::figures::ExternalCause;
use crate::diagnosis::cause::{Case, Found};
use crate::diagnosis::rank::{Severity, Verdict};

pub(in crate::diagnosis::cause) fn no_input(case: &Case<'_>) -> Option<Found> {
    let silence = case.severity_assessment().reported_time_without_new_records()?;
    if case.judgement.verdict == Verdict::Unknown {
        let why = ExternalCause::NoInput { silence, is_over_limit: false };
        return Some(Found::from_cause_and_action(why, "Keep watching, or check the producers of its topics"));
    }
    let is_limited = case.judgement.severity == Severity::Critical;
    let unless = if is_limited { "" } else { ", unless they are meant to pause" };
    let Some(stop) = &case.severity_assessment().producer_stop else {
        let why = ExternalCause::NoInput { silence, is_over_limit: true };
        return Some(Found::from_cause_and_action(why, "Check the producers of its topics"));
    };
    let why = ExternalCause::InputStopped {
        topic: stop.topic.clone(),
        before: stop.produce_rate_before_stop,
        silence: stop.duration,
        has_other_topics: case.partitions.iter().any(|partition| partition.topic != stop.topic),
    };
    let found = Found::from_cause_and_action(why, format!("Check the producers of {}{unless}", stop.topic));
    Some(found.with_names_to_shorten([&stop.topic]))
}
