//! Whether a group's topics still receive records. If its producers have died, it has no lag and looks fine.

use std::time::Duration;

use super::{AssessmentContext, AssessmentMemory};
use crate::evidence::learned::saved::LastInput;
use crate::evidence::logs::inflow::{Inflow, InputStop};
use crate::model::Name;
use crate::rank::{Severity, Verdict};
use crate::view::GroupView;

/// A period in which none of a group's topics received a record. One silent topic does not count, because a retry topic
/// can be silent for weeks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct InputSilence {
    pub lasting: Duration,
    /// lagtop never saw a record arrive, so the silence may have lasted longer than `lasting`.
    pub at_least: bool,
    /// The group's `max-silence` setting. A longer silence is critical.
    pub max_silence: Duration,
}

fn topics(group: &GroupView) -> impl Iterator<Item = &Name> {
    group.partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| &rows[0].topic)
}

/// Finds the group's topics that have stopped receiving records, and describes the one that was busiest before.
pub(super) fn busiest_stopped_topic(group: &GroupView, conditions: &AssessmentContext<'_>) -> Option<InputStop> {
    let stops = topics(group).filter_map(|topic| conditions.logs.inflow(topic)?.stop(topic));
    stops.max_by(|a, b| a.before.total_cmp(&b.before))
}

/// Updates the time of the last record for a group with a `max-silence` setting, and returns how long no record has
/// been produced since. The time is saved across restarts of lagtop, unlike the history of the log end offsets.
pub(super) fn track_input_silence(
    group: &GroupView,
    memory: &mut AssessmentMemory<'_>,
    conditions: &AssessmentContext<'_>,
) -> Option<InputSilence> {
    let max_silence = conditions.rules.of(&group.id).max_silence?;
    let started = conditions.started.unwrap_or_default();
    let inflows = || topics(group).filter_map(|topic| conditions.logs.inflow(topic));
    // A time in which the log ends could not be read is no silence.
    let read = started.at(inflows().map(Inflow::last_read).min()?);
    let watched = LastInput {
        at: started.at(inflows().map(|inflow| inflow.last_read().minus(inflow.silence())).max()?),
        or_earlier: !inflows().any(Inflow::has_grown),
        log_ends: inflows().map(Inflow::records).sum::<i128>() as u64,
    };
    let lacks_topics = watched.or_earlier && inflows().count() < topics(group).count();
    let page = memory.resumed_incident.filter(|incident| incident.latest == (Severity::Critical, Verdict::Empty));
    let last = match (*memory.last_input, page) {
        (Some(known), _) if known.log_ends == watched.log_ends => {
            LastInput { at: known.at.min(watched.at), or_earlier: known.or_earlier && watched.or_earlier, ..known }
        }
        // The first polls of a process may not have read all topics.
        (Some(known), _) if known.log_ends > watched.log_ends && lacks_topics => known,
        // A state file of 0.5.0 has only the incident, which opened one `max-silence` after the last record.
        (None, Some(page)) if watched.or_earlier => LastInput { at: page.since.minus(max_silence), ..watched },
        _ => watched,
    };
    *memory.last_input = Some(last);
    Some(InputSilence { lasting: read.since(last.at), at_least: last.or_earlier, max_silence })
}
