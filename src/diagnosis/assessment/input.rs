//! Whether a group's topics still receive records. If its producers have died, it has no lag and looks fine.

use std::time::Duration;

use super::{AssessmentContext, AssessmentMemory};
use crate::diagnosis::evidence::ObservedGroup;
use crate::diagnosis::evidence::learned::saved::LastProducedRecord;
use crate::diagnosis::evidence::logs::inflow::{ProducerActivity, ProducerStop};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::model::Name;

/// A period in which none of a group's topics received a record. One silent topic does not count, because a retry topic
/// can be silent for weeks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ProducerSilence {
    pub duration: Duration,
    /// lagtop never saw a record arrive, so the silence may have lasted longer than `lasting`.
    pub is_lower_bound: bool,
    /// The group's `max-silence` setting. A longer silence is critical.
    pub max_silence: Duration,
}

fn topics(group: &ObservedGroup) -> impl Iterator<Item = &Name> {
    group.partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| &rows[0].topic)
}

/// Finds the group's topics that have stopped receiving records, and describes the one that was busiest before.
pub(super) fn busiest_topic_with_producer_stop(
    group: &ObservedGroup,
    conditions: &AssessmentContext<'_>,
) -> Option<ProducerStop> {
    let stops = topics(group)
        .filter_map(|topic| conditions.partition_logs.producer_activity(topic)?.current_producer_stop(topic));
    stops.max_by(|a, b| a.produce_rate_before_stop.total_cmp(&b.produce_rate_before_stop))
}

/// Updates the time of the last record for a group with a `max-silence` setting, and returns how long no record has
/// been produced since. The time is saved across restarts of lagtop, unlike the history of the log end offsets.
pub(super) fn track_producer_silence(
    group: &ObservedGroup,
    memory: &mut AssessmentMemory<'_>,
    conditions: &AssessmentContext<'_>,
) -> Option<ProducerSilence> {
    let max_silence = conditions.rules.settings_for_group(&group.id).max_time_without_new_records?;
    let started = conditions.monitoring_started_at.unwrap_or_default();
    let inflows = || topics(group).filter_map(|topic| conditions.partition_logs.producer_activity(topic));
    // A time in which the log ends could not be read is no silence.
    let read = started.at(inflows().map(ProducerActivity::last_read_at).min()?);
    let watched = LastProducedRecord {
        at: started.at(inflows().map(|inflow| inflow.last_read_at().minus(inflow.time_without_new_records())).max()?),
        or_earlier: !inflows().any(ProducerActivity::has_seen_new_records),
        log_ends: inflows().map(ProducerActivity::log_end_offset_sum).sum::<i128>() as u64,
    };
    let lacks_topics = watched.or_earlier && inflows().count() < topics(group).count();
    let page =
        memory.incident_from_state_file.filter(|incident| incident.latest == (Severity::Critical, Verdict::Empty));
    let last = match (*memory.last_produced_record, page) {
        (Some(known), _) if known.log_ends == watched.log_ends => LastProducedRecord {
            at: known.at.min(watched.at),
            or_earlier: known.or_earlier && watched.or_earlier,
            ..known
        },
        // The first polls of a process may not have read all topics.
        (Some(known), _) if known.log_ends > watched.log_ends && lacks_topics => known,
        // A state file of 0.5.0 has only the incident, which opened one `max-silence` after the last record.
        (None, Some(page)) if watched.or_earlier => LastProducedRecord { at: page.since.minus(max_silence), ..watched },
        _ => watched,
    };
    *memory.last_produced_record = Some(last);
    Some(ProducerSilence { duration: read.since(last.at), is_lower_bound: last.or_earlier, max_silence })
}
