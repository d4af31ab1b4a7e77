//! An incident for someone who does not know Kafka: how bad it is, when it ends, and how far it reaches.

use crate::diagnosis::evidence::{Drain, NoDrain, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::{GroupHealthCounts, GroupView};
use crate::model::{Wall, Zone};
use crate::output::wording::deadlines::drained_at;
use crate::output::wording::figures::{count, duration, plural};

/// How the group is doing, how much waits for it, and what it has lost.
pub(crate) fn impact(group: &GroupView, is_fresh: bool) -> String {
    let id = &group.id;
    if !is_fresh {
        return format!("The state of {id} is unknown, because the data is old.");
    }
    let condition = match (group.judgement.severity, group.judgement.verdict) {
        (Severity::Critical, _) => "is in a critical state",
        _ if group.has_dormant_backlog() => "is dormant",
        (Severity::Warn, _) => "needs attention",
        (Severity::Unknown, _) | (_, Verdict::Unknown) => "is in an unknown state",
        _ if group.is_dormant() => "is no longer in use",
        (Severity::Note | Severity::Ok, _) => "is within its limits",
    };
    let backlog = backlog(group).map_or_default(|backlog| format!(": {backlog}"));
    let lost = group.lost_records().map_or_default(|lost| format!(" It has lost {} records.", count(lost)));
    format!("{id} {condition}{backlog}.{lost}")
}

fn backlog(group: &GroupView) -> Option<String> {
    let records = group.totals.behind().filter(|records| *records > 0)?;
    let leaves_out_partitions = group.totals.at_least() || !group.totals.exceptions().is_empty();
    let bound = match (leaves_out_partitions, group.totals.at_most()) {
        (true, true) => "roughly ",
        (true, false) => "at least ",
        (false, true) => "up to ",
        (false, false) => "",
    };
    let age = match group.time_lag {
        TimeLag::Known { time, .. } => format!(", the oldest for {}", duration(time)),
        TimeLag::MoreThan(time) => format!(", the oldest for at least {}", duration(time)),
        TimeLag::None | TimeLag::Unknown => String::new(),
    };
    let wait = if records == 1 { "record is" } else { "records are" };
    Some(format!("{bound}{} {wait} waiting{age}", count(records)))
}

/// What happens if nobody acts. `now` is the time of the group's figures.
pub(crate) fn outlook(group: &GroupView, is_fresh: bool, now: Option<Wall>, zone: &Zone) -> String {
    const NO_FORECAST: &str = "There is no forecast yet.";
    const STANDS_STILL: &str = "It cannot catch up while some of its work stands still.";
    if !is_fresh {
        return NO_FORECAST.to_owned();
    }
    let is_fine = matches!(group.judgement.severity, Severity::Note | Severity::Ok);
    if !is_fine && matches!(group.judgement.verdict, Verdict::Stopped | Verdict::Stalled) {
        return STANDS_STILL.to_owned();
    }
    let Some(forecast) = group.drains.map(|drains| drains.group) else { return NO_FORECAST.to_owned() };
    if let Some(time) = now.and_then(|now| drained_at(group, now, zone)) {
        return format!("At the current rates, it catches up {time}.");
    }
    match forecast.drain {
        Drain::Never if forecast.assumed => "At the current rates, it probably does not catch up.",
        Drain::Never => "At the current rates, it does not catch up.",
        Drain::None(NoDrain::Stopped | NoDrain::Stalled) => STANDS_STILL,
        Drain::Done if is_fine => "It is keeping up.",
        Drain::Done | Drain::In(_) | Drain::None(_) | Drain::Unknown => NO_FORECAST,
    }
    .to_owned()
}

/// How many of the watched groups are in trouble. `counts` is `None` if they are not current.
pub(crate) fn scope(counts: Option<GroupHealthCounts>, lacks_groups: bool) -> String {
    let Some(GroupHealthCounts { critical, warning, unknown, catching_up, ok, .. }) = counts else {
        return "There is no current data about the cluster.".to_owned();
    };
    let watched = plural(critical + warning + unknown + catching_up + ok, "consumer group");
    let catching_up = if catching_up > 0 { format!(", {catching_up} catching up") } else { String::new() };
    let unknown = if unknown > 0 { format!(", {unknown} unknown") } else { String::new() };
    let missing = if lacks_groups { " Some groups may be missing." } else { "" };
    format!("Of {watched} watched: {critical} critical, {warning} with a warning{unknown}{catching_up}.{missing}")
}
