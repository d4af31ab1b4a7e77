//! Explains the rise of a group's lag, if it has a backlog.

use super::{LagRise, Onset, RiseCause};
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::cause::input_past::InputPast;
use crate::diagnosis::cause::what_changed::Outage;
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::evidence::history::BacklogHistory;
use crate::diagnosis::forecast::short_name_among;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::MAX_CHANGE_TO_INCIDENT_DELAY;
use crate::model::Wall;
use crate::model::input_rise::InputRise;

/// Explains why the group's lag rose. `None` without a backlog: records in flight between two commits need no
/// explanation.
pub(crate) fn explain_group_lag_rise(
    history: &BacklogHistory,
    group: &AssessedGroup,
    input_past: Option<&InputPast>,
    outages: &[Outage],
    started: Wall,
) -> Option<LagRise> {
    let judgement = &group.judgement;
    let has_backlog = match judgement.verdict {
        Verdict::Lagging | Verdict::CatchingUp | Verdict::Stalled | Verdict::Stopped => true,
        Verdict::Unknown => judgement.severity <= Severity::Warn,
        Verdict::Rebalancing if judgement.severity == Severity::Critical => true,
        Verdict::Empty => false,
        _ => group.drains.is_some_and(|drains| !matches!(drains.group.drain, Drain::Done | Drain::Unknown)),
    };
    if !has_backlog {
        return None;
    }
    let history = history.flow(Outage::spans(outages, started));
    let rise =
        history.explain_lag_rise(started, &group.rebalances, outages, &|who| short_name_among(&group.members, who))?;
    if rise.began < started {
        return Some(with_onset_from_timestamps(rise, input_past));
    }
    // The backlog is older than this rise. Log ends are exact from the first poll on, and a rewind is seen.
    let is_of_older_backlog =
        history.begins_with_backlog_shortly_before(started.when(rise.began), group.thresholds.time_lag);
    match rise.cause {
        RiseCause::OutputDown if is_of_older_backlog => None,
        // A deficit claims no earlier throughput, so it is worth telling once it has made most of the lag.
        RiseCause::Deficit if is_of_older_backlog && !history.has_lag_doubled() => None,
        RiseCause::Both if is_of_older_backlog => Some(LagRise { cause: RiseCause::InputUp, ..rise }),
        _ => Some(rise),
    }
}

/// Corrects a rise from before lagtop started. The replay of that time had only a few samples of the input, so a change
/// of the input seems to have come at one of them.
fn with_onset_from_timestamps(rise: LagRise, input_past: Option<&InputPast>) -> LagRise {
    let ended = rise.began.plus(rise.lasted);
    let is_near = |found: &InputRise| (rise.began.minus(MAX_CHANGE_TO_INCIDENT_DELAY)..ended).contains(&found.at);
    match (rise.cause, input_past.and_then(|past| past.rise).filter(is_near)) {
        (RiseCause::InputUp, Some(found)) => {
            LagRise { began: found.at, onset: Onset::Searched(found), lasted: ended.since(found.at), ..rise }
        }
        (RiseCause::InputUp | RiseCause::Both | RiseCause::Burst, _) => LagRise { onset: Onset::Interpolated, ..rise },
        _ => rise,
    }
}
