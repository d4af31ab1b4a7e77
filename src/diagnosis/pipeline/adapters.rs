//! Converts a group's data into the input of the first two stages, [`crate::diagnosis::rebalances`] and
//! [`crate::diagnosis::evidence`], which know nothing of frames.

use std::time::Duration;

use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use super::memory::GroupMemory;
use crate::diagnosis::evidence::{
    GroupEvidence, GroupPoll, PartitionEvidence, PartitionLag, PartitionPoll, PartitionView,
};
use crate::diagnosis::rebalances::membership::{departed_last_subscriber, has_lost_dedicated_member};
use crate::diagnosis::rebalances::{Asked, Committed, GroupEventKind, History, Pace, Poll, Reach, RebalanceSummary};
use crate::diagnosis::view::{GroupView, data_last_known_current_at};
use crate::model::{At, Evidence, GroupKind, GroupState, LogGap, LogProgress, Name, Snapshot, Wall};

/// The times of the last two polls. A change that the latest poll finds must have happened between the two.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct PollTimes {
    finished_poll_count: u64,
    /// When the newest poll requested the group states or, if that time is unknown, when the poll was reported.
    latest_poll_at: Option<At>,
    previous_poll_at: Option<At>,
    /// When lagtop last requested the group states, and when the answer arrived.
    state_request_and_response_times: Option<(At, At)>,
}

impl PollTimes {
    pub(crate) fn record_poll(&mut self, count: u64, at: At, asked: Option<(At, At)>) {
        match asked {
            // If a coordinator does not answer, `asked` stays the same, and the poll says nothing about its groups.
            Some((first, _)) if self.state_request_and_response_times != asked => {
                let before = self.latest_poll_at.filter(|newest| *newest < first);
                *self = Self {
                    finished_poll_count: count,
                    latest_poll_at: Some(first),
                    previous_poll_at: before,
                    state_request_and_response_times: asked,
                };
            }
            None if count != self.finished_poll_count => {
                *self = Self {
                    finished_poll_count: count,
                    latest_poll_at: Some(at),
                    previous_poll_at: self.latest_poll_at,
                    state_request_and_response_times: None,
                };
            }
            _ => self.finished_poll_count = count,
        }
    }

    /// For a change of a group's state that is reported at time `at`, the time of the last poll before the change.
    fn last_poll_before_change(self, at: At) -> Option<At> {
        // If polls ask for states, the newest poll is the one that is reported now.
        if self.state_request_and_response_times.is_some() || self.latest_poll_at == Some(at) {
            self.previous_poll_at
        } else {
            self.latest_poll_at
        }
    }
}

/// Converts the group's newest description into the input for detecting rebalances; `None` if that description was
/// already processed. `rows` holds the offsets of the group's partitions, and is `None` for an inactive group.
pub(crate) fn poll_for_rebalance_history<'a>(
    (id, group): (&'a Name, &'a GroupFacts),
    rows: Option<&[PartitionPoll<'a>]>,
    memory: &mut GroupMemory,
    polls: PollTimes,
    context: &GroupBuildContext<'_>,
) -> Option<Poll<'a>> {
    let GroupBuildContext { now, stream_started_at: started, max_data_age, .. } = *context;
    let description = group.description()?;
    let by_log = description.evidence == Evidence::Log;
    // The log is always current. Only the state of a classic group comes from a poll.
    let has_polled_state = matches!(group.kind, GroupKind::Classic | GroupKind::Other(_));
    let (asked, at) = match polls.state_request_and_response_times {
        Some(states) if by_log && has_polled_state => states,
        _ if by_log => (now, now),
        _ => {
            let answered = group.described_at?;
            (group.describe_requested_at.filter(|asked| *asked <= answered).unwrap_or(answered), answered)
        }
    };
    if memory.rebalances_checked_at.is_some_and(|polled| polled >= at) {
        return None;
    }
    memory.rebalances_checked_at = Some(at);
    let wall = started.unwrap_or_default().at(at);
    let alone = !by_log && matches!(description.log_gap, None | Some(LogGap::Failed));
    let commits = rows.into_iter().flatten().filter_map(|row| {
        let lag_waiting = PartitionLag::of(&row.facts, now, max_data_age).records().map(|lag| lag > 0);
        let (topic, partition, offset) = (row.topic, row.partition, row.facts.commit?);
        Some(Committed { topic, partition, offset, lag_waiting })
    });
    Some(Poll {
        group: id,
        kind: &group.kind,
        state: group.state(),
        description,
        asked,
        at,
        wall,
        // With the log, the collector only reports changes. Without it, each group is described at a time of its own.
        unchanged_until: if by_log { polls.last_poll_before_change(now) } else { None },
        alone,
        commits: (alone && group.commits.is_some() && rows.is_some()).then(|| commits.collect()),
    })
}

/// The consume rate, write rate and lag of a stable group; `None` if the group is not stable, or if a consume rate is
/// unknown.
pub(crate) fn rates_and_lag_if_stable(group: &GroupView, at: At) -> Option<Pace> {
    let known = |partition: &PartitionView| partition.rates.consumed.is_some() || partition.owner.is_none();
    if group.state != GroupState::Stable || !group.partitions.iter().all(known) {
        return None;
    }
    let written = group.rates.written.map_or(0.0, |rate| rate.per_second);
    let lag = u64::try_from(group.totals.lag).unwrap_or(u64::MAX);
    Some(Pace { at, consumed: group.rates.consumed?.per_second, written, lag })
}

/// Summarizes the group's rebalances so far. `before` is the previous summary, whose unchanged lists are reused.
/// `reach` says how far back lagtop has read `__consumer_offsets`.
pub(crate) fn rebalance_summary(
    history: &History,
    (id, group): (&Name, &GroupFacts),
    before: &RebalanceSummary,
    reach: Reach,
    context: &GroupBuildContext<'_>,
) -> RebalanceSummary {
    let description = group.description();
    let asked = Asked {
        at: context.now,
        wall: context.stream_started_at.map(|zero| zero.at(context.now)),
        storm: context.preferences.storm,
        told_by_log: description.is_some_and(|description| description.evidence == Evidence::Log),
        reach,
        gap: description.is_some_and(|description| description.log_gap.is_some()),
        at_rest: matches!(group.state(), GroupState::Stable | GroupState::Empty),
    };
    history.summary(id, asked, before)
}

/// If lagtop has read at least this many records of `__consumer_offsets`, the read may have hit its size limit, and may
/// cover less history than requested.
const LOG_TRUNCATION_THRESHOLD_RECORDS: u64 = 1_900_000;

/// How far back in time lagtop has read the coordinator log (`__consumer_offsets`). `started` is the wall-clock time at
/// which monitoring started.
pub(crate) fn coordinator_log_coverage(log: &LogProgress, started: Option<Wall>) -> Reach {
    if log.partitions == 0 || log.caught_up < log.partitions {
        return Reach::Unknown;
    }
    if log.whole {
        return Reach::Whole;
    }
    if log.read >= LOG_TRUNCATION_THRESHOLD_RECORDS {
        return Reach::Unknown;
    }
    let Some((back, started)) = log.history_ms.zip(started) else { return Reach::Unknown };
    Reach::Since(started.at(log.observed_at).minus(Duration::from_millis(back)))
}

/// Records one poll's offsets in the group's `memory`, and returns what all polls so far show about the group's
/// progress. The group's verdict is based on that evidence.
pub(crate) fn update_tracker(
    memory: &mut GroupMemory,
    (id, group): (&Name, &GroupFacts),
    partitions: &[PartitionPoll<'_>],
    rebalances: &RebalanceSummary,
    context: &GroupBuildContext<'_>,
) -> (GroupEvidence, Vec<PartitionEvidence>) {
    let GroupBuildContext {
        cluster_state,
        now,
        stream_started_at: started,
        max_data_age,
        preferences,
        rules,
        backfill_step_commits: past,
        ..
    } = *context;
    let settings = rules.settings_for_group(id);
    let seen = commits_confirmed_at(group, cluster_state);
    let now_by_rebalance_clock = started.map(|zero| zero.at(now).plus(rebalances.clock_ahead.unwrap_or_default()));
    // Until this poll, a topic may have been critical only because its whole group had stopped.
    let pages = |topic: &&Name| memory.incidents.has_critical_partition_in(topic);
    let paging_without_listener: Vec<Name> = memory.topics_without_consumer.iter().filter(pages).cloned().collect();
    if past.is_none() {
        memory.first_live_poll_at.get_or_insert(now);
        update_topics_without_consumer(&mut memory.topics_without_consumer, partitions, rebalances);
    }
    let is_named = settings.is_named_or_limited || settings.has_group_specific_time_lag_limit;
    let has_lost_listener = |topic: &Name| memory.topics_without_consumer.contains(topic);
    // A deployment that drops a listener brings new members. The rebalances may leave the history, but the page stays.
    let is_topic_missed = |partition: &PartitionPoll<'_>| {
        is_named
            || paging_without_listener.contains(partition.topic)
            || (has_lost_listener(partition.topic)
                && departed_last_subscriber(partition.topic, partition.partition, rebalances).is_some())
    };
    // Only partitions without a commit need it, and few groups have any.
    let events = if partitions.iter().any(|partition| partition.commit.is_none()) { &rebalances.side[..] } else { &[] };
    let created = events.iter().find(|event| matches!(event.what, GroupEventKind::Created));
    let created = created.map(|event| event.wall.minus(rebalances.clock_ahead.unwrap_or_default()));
    let poll = GroupPoll {
        id,
        kind: &group.kind,
        description: &group.members_and_assignments.outline,
        is_described: group.description().is_some(),
        knows_assignments: group.layout(cluster_state).membership.knows_all_assignments,
        knows_commits: group.commits.is_some(),
        now,
        commits_read_at: seen,
        max_fresh_age: max_data_age,
        session_start_time: started,
        rebalances: &rebalances.list,
        now_by_rebalance_clock,
        group_created_at: started.zip(created).map(|(zero, created)| zero.when(created)),
        is_deploying: rebalances.restart.is_some(),
        is_disturbed_repeatedly: rebalances.is_in_rhythm,
        is_history_replay: past.is_some(),
        thresholds: settings.thresholds,
        time_lag_limit: settings.time_lag_limit(),
        is_explicitly_selected: settings.is_explicitly_selected,
        is_named_exactly: settings.is_named_exactly,
        is_topic_missed: &is_topic_missed,
        has_lasting_incident: memory.has_incident_old_enough_to_page(now),
        current_incident_began: memory.incidents.open_or_reopenable_incident(now).map(|incident| incident.began),
        recovery: memory.incidents.recovery,
        may_count_as_abandoned: &|topic| {
            settings.is_abandoned_after_configured || !(is_named || has_lost_listener(topic))
        },
        history_retention: preferences.keep,
        allowed_drain_time: preferences.drain_within,
        configured_reset: context.configured_reset(id),
        configured_program: settings.program,
        inferred_library: memory.consumer_observations.inferred_library(),
        hidden_topics: &memory.hidden_topics,
    };
    memory.evidence_tracker.observe(&poll, partitions)
}

/// Updates `lost`, the list of the group's topics without a consumer: adds the topics that have lost members of
/// their own, and removes those that have a subscriber again.
fn update_topics_without_consumer(
    lost: &mut Vec<Name>,
    partitions: &[PartitionPoll<'_>],
    rebalances: &RebalanceSummary,
) {
    let is_dropped = |topic: &Name| {
        let found = partitions.binary_search_by(|partition| partition.topic.cmp(topic));
        found.is_ok_and(|index| partitions[index].facts.subscribed == Some(false))
    };
    for of_topic in partitions.chunk_by(|a, b| a.topic == b.topic) {
        let topic = of_topic[0].topic;
        let has_lost_listener =
            |poll: &PartitionPoll<'_>| has_lost_dedicated_member(topic, poll.partition, &rebalances.list, is_dropped);
        match of_topic[0].facts.subscribed {
            Some(true) => lost.retain(|known| known != topic),
            Some(false) if !lost.contains(topic) && of_topic.iter().any(has_lost_listener) => lost.push(topic.clone()),
            _ => {}
        }
    }
}

/// When a group's commits were last known to be current.
pub(crate) fn commits_confirmed_at(group: &GroupFacts, cluster_state: &Snapshot) -> Option<At> {
    let log = cluster_state.log.as_ref();
    match &group.share_group_offsets {
        // The progress of share groups is in a log of its own.
        Some(share) if group.kind == GroupKind::Share => {
            Some(share.at.max(log.and_then(|log| log.shares_at).unwrap_or_default()))
        }
        _ => data_last_known_current_at(group.commits_fetched_at, group.is_read_from_coordinator_log(), log),
    }
}
