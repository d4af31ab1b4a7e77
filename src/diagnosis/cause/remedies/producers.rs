//! The remedy for a group that receives no records, which points to the producers.

use crate::diagnosis::cause::figures::Cause;
use crate::diagnosis::cause::{Case, Found};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::model::figures::{duration, rate};

pub(in crate::diagnosis::cause) fn no_input(case: &Case<'_>) -> Option<Found> {
    let silence = duration(case.severity_assessment().reported_time_without_new_records()?);
    if case.judgement.verdict == Verdict::Unknown {
        let why =
            format!("No input for at least {silence}. lagtop cannot tell yet whether that is over its max-silence");
        return Some(Found::from_cause_and_action(why, "Keep watching, or check the producers of its topics"));
    }
    let is_limited = case.judgement.severity == Severity::Critical;
    let unless = if is_limited { "" } else { ", unless they are meant to pause" };
    let Some(stop) = &case.severity_assessment().producer_stop else {
        let why = format!("No input for at least {silence}, which is over its max-silence");
        return Some(Found::from_cause_and_action(why, "Check the producers of its topics"));
    };
    let has_others = case.partitions.iter().any(|partition| partition.topic != stop.topic);
    let in_topic = if has_others { format!(" in {}", stop.topic) } else { String::new() };
    let why =
        format!("No input{in_topic} for {}; it was {}", duration(stop.duration), rate(stop.produce_rate_before_stop));
    let found = Found::from_cause_and_action(why, format!("Check the producers of {}{unless}", stop.topic));
    Some(
        found
            .about(Cause::InputStopped { topic: stop.topic.clone(), before: stop.produce_rate_before_stop })
            .with_names_to_shorten([&stop.topic]),
    )
}
