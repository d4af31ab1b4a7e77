//! Whether a group's topics still receive records. If its producers have died, it has no lag and looks fine.

use std::time::Duration;

use super::{Conditions, Remembered};
use crate::evidence::learned::saved::LastInput;
use crate::evidence::logs::inflow::{Inflow, InputStop};
use crate::model::Name;
use crate::rank::{Severity, Verdict};
use crate::view::GroupView;

/// The time in which none of a group's topics has received a record. A retry topic alone is silent for weeks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct InputSilence {
    pub lasting: Duration,
    /// No record was seen to arrive, so it may have lasted longer.
    pub at_least: bool,
    pub max_silence: Duration,
}

fn topics(group: &GroupView) -> impl Iterator<Item = &Name> {
    group.partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| &rows[0].topic)
}

/// The stop of the topic that was its busiest.
pub(super) fn stop(group: &GroupView, conditions: &Conditions<'_>) -> Option<InputStop> {
    let stops = topics(group).filter_map(|topic| conditions.logs.inflow(topic)?.stop(topic));
    stops.max_by(|a, b| a.before.total_cmp(&b.before))
}

/// Follows the input of a group with a `max-silence`. The silence outlasts a restart, unlike the history of the logs.
pub(super) fn follow_silence(
    group: &GroupView,
    memory: &mut Remembered<'_>,
    conditions: &Conditions<'_>,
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
