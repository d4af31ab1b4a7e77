//! Backfills the history of a group from before lagtop started, or from an outage. The monitor turns each known moment
//! into data like that of a poll, and judges the data by the usual rules. So the lag history, the verdict and its start
//! time are those of a dashboard that has watched all the time.
//!
//! Share groups and groups without lag get no past. A group without lag whose consumers assign themselves is therefore
//! EMPTY until its next commit.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::Excluded;
use std::sync::Arc;
use std::time::Duration;

use super::Monitor;
use super::parallel::{self, MANY_GROUPS_THRESHOLD};
use crate::diagnosis::evidence::Between;
use crate::diagnosis::evidence::freshness::freshness_limit_after;
use crate::diagnosis::pipeline;
use crate::diagnosis::pipeline::adapters;
use crate::diagnosis::pipeline::context::{CommitsSinceLastBackfillStep, GroupBuildContext};
use crate::diagnosis::pipeline::events::EventReporter;
use crate::diagnosis::pipeline::facts::GroupFacts;
use crate::diagnosis::pipeline::memory::GroupMemory;
use crate::diagnosis::rebalances::{GroupEvent, Rebalance, RebalanceSummary};
use crate::diagnosis::tuning::COMPLETE;
use crate::diagnosis::verdict::incident::Incidents;
use crate::model::past::spacing;
use crate::model::{
    At, Column, Commit, Commits, Description, Group, GroupPast, GroupState, Member, Name, NoPast, Past, PastCommit,
    Snapshot, TopicOffsets, TopicPartitions, Wall,
};

/// lagtop reconstructs a group's past lag only if the known history of a lagging partition covers at least this time.
const MIN_BACKFILL_SPAN: Duration = Duration::from_secs(30);
/// The longest interval between commits that counts as regular committing. When past commits are replayed, a group that
/// commits less often gets one replay step for each commit.
const MAX_REGULAR_COMMIT_PAUSE: Duration = Duration::from_secs(60);

impl Monitor {
    /// Applies the saved state and the historical data that have arrived by `now`. Returns the groups whose history
    /// changed.
    pub(super) fn apply_history(&mut self, now: At) -> BTreeSet<Name> {
        self.restore_saved_groups(now);
        self.apply_scheduled_state(now);
        let mut past = std::mem::take(&mut self.unapplied_historical_offsets);
        past.ends.retain(|topic, _| self.topics_without_history.get(topic) != Some(&NoPast::Older));
        let disproved = self.record_timestamp_validator.remove_unreliable_history(&mut past, &self.logs, now);
        let mut touched = self.discard_timestamp_history(&disproved);
        let Past { ends, unknown, groups, coordinators, newest_timestamps } = past;
        touched.extend(self.groups_reading(&ends.keys().collect()).cloned());
        for id in &touched {
            let memory = self.group_memories.entry(id.clone()).or_default();
            // After an outage, the group's own history shows how its backlog began.
            memory.cause.has_new_log_history = memory.cause.input_past.is_some()
                || memory.first_live_poll_at.is_none_or(|first| now.since(first) < COMPLETE);
            memory.require_verdict();
        }
        self.logs.backfill_log_end_offsets(&ends);
        self.logs.record_newest_timestamps(&newest_timestamps);
        self.topics_without_history.retain(|topic, _| !ends.contains_key(topic));
        self.topics_without_history.extend(unknown);
        self.backfill(&groups, coordinators, now);
        self.restore_saved_record_timestamps();
        touched.extend(groups.into_keys());
        touched
    }

    /// Discards what lagtop derived from the record timestamps of these topics, before the time given for each topic.
    /// Returns the groups that read the topics.
    fn discard_timestamp_history(&mut self, topics: &[(Name, At)]) -> BTreeSet<Name> {
        for (topic, watched_since) in topics {
            self.logs.forget_before(topic, *watched_since);
        }
        let readers: BTreeSet<Name> =
            self.groups_reading(&topics.iter().map(|(topic, _)| topic).collect()).cloned().collect();
        for reader in &readers {
            if let Some(memory) = self.group_memories.get_mut(reader).filter(|memory| memory.backfilled_since.is_some())
            {
                let mut tracker = memory.evidence_tracker.for_replay();
                // Losses do not depend on timestamps.
                tracker.ledger = std::mem::take(&mut memory.evidence_tracker.ledger).without_running_total();
                let incidents =
                    memory.incidents_from_previous_process(self.view.started).map_or_default(|(_, resumed)| resumed);
                **memory = GroupMemory {
                    rebalances_checked_at: memory.rebalances_checked_at,
                    evidence_tracker: tracker,
                    incidents,
                    vanished_backlogs: std::mem::take(&mut memory.vanished_backlogs),
                    ..GroupMemory::default()
                };
            }
        }
        readers
    }

    /// Replays the past commits of groups to reconstruct their earlier lags and verdicts. `coordinators` is the time on
    /// the group coordinators' clock at which monitoring started.
    fn backfill(&mut self, groups: &BTreeMap<Name, GroupPast>, coordinators: Wall, now: At) {
        let Self {
            cluster_state,
            logs,
            preferences,
            rules,
            view,
            group_memories,
            rebalance_and_event_history: history,
            coordinator_log_coverage: log_reach,
            ..
        } = self;
        let max_data_age = freshness_limit_after(cluster_state.progress.unwrap_or_default());
        let context = GroupBuildContext {
            cluster_state,
            partition_offset_histories: logs,
            topics_without_history: &self.topics_without_history,
            now,
            stream_started_at: view.started,
            max_data_age,
            preferences,
            rules,
            backfill_step_commits: None,
        };
        let with_memory = groups.iter().filter_map(|(id, past)| {
            let (group, none) = (&**self.groups.get(id)?, RebalanceSummary::default());
            let rebalances = adapters::rebalance_summary(history, (id, group), &none, *log_reach, &context).list;
            let backfill = Backfill {
                id,
                group_history: past,
                stream_start_on_coordinator_clock: coordinators,
                group,
                selected_group_count: self.groups.len(),
                rebalances,
                context,
            };
            Some((backfill, group_memories.remove(id).unwrap_or_default()))
        });
        let mut backfills: Vec<_> = with_memory.collect();
        for event in backfill_all(&mut backfills) {
            history.add(event);
        }
        group_memories.extend(backfills.into_iter().map(|(backfill, memory)| (backfill.id.clone(), memory)));
    }
}

/// The input for replaying the historical commits of one group.
struct Backfill<'a> {
    id: &'a Name,
    group_history: &'a GroupPast,
    /// The time at which monitoring started, according to the clock of the group coordinators.
    stream_start_on_coordinator_clock: Wall,
    /// The group's current members and commits.
    group: &'a GroupFacts,
    /// The number of selected groups. With many groups, the replay takes fewer steps.
    selected_group_count: usize,
    /// The group's known rebalances, newest first.
    rebalances: Arc<Vec<Arc<Rebalance>>>,
    context: GroupBuildContext<'a>,
}

/// Replays the history of these groups, on several threads if there are many. Returns the events in the order of the
/// groups.
fn backfill_all(backfills: &mut [(Backfill<'_>, Box<GroupMemory>)]) -> Vec<GroupEvent> {
    let run = |part: &mut [(Backfill<'_>, Box<GroupMemory>)]| -> Vec<GroupEvent> {
        part.iter_mut().flat_map(|(backfill, memory)| backfill.run(memory)).collect()
    };
    parallel::map_chunks_in_parallel(backfills, run).concat()
}

impl Backfill<'_> {
    /// Replays the group's history into `memory`, and returns the resulting events. Verdicts that lagtop observed
    /// before an outage are kept. Does nothing if the known history is too short, or if the monitor has observed all of
    /// it.
    fn run(&self, memory: &mut GroupMemory) -> Vec<GroupEvent> {
        let GroupBuildContext { cluster_state: present, now: end, max_data_age, .. } = self.context;
        let missed = memory.evidence_tracker.last_poll_gap_or_first_poll_at(end, max_data_age);
        let Some(begin) = self.earliest_known_time().filter(|begin| missed.is_none_or(|missed| *begin < missed)) else {
            return Vec::new();
        };
        let outage =
            if missed.is_some() && memory.evidence_tracker.has_had_outage(end, max_data_age) { missed } else { None };
        // A second replay would only move the times of its incidents, and repeat its events.
        if memory.was_read_before_selection_changed && outage.is_none() {
            return Vec::new();
        }
        let replaying = memory.evidence_tracker.for_replay();
        let watched = std::mem::replace(&mut memory.evidence_tracker, replaying);
        let seen = outage.map(|outage| {
            // Nobody could commit while the brokers were away, so that time gets no verdicts.
            let judged_until = if watched.had_recent_broker_outage(end) { end.plus(max_data_age) } else { outage };
            let mut incidents = std::mem::take(&mut memory.incidents);
            incidents.forget_verdicts_since(judged_until);
            (judged_until, incidents, memory.verdict_since)
        });
        (memory.incidents, memory.verdict_since) = (Incidents::default(), memory.verdict_since.held_at(begin));
        // The verdicts that the previous process saw are kept, too.
        let resumed = memory.incidents_from_previous_process(self.context.stream_started_at);
        let mut seen = seen.or(resumed.map(|(last_read, incidents)| (last_read, incidents, memory.verdict_since)));
        memory.backfilled_since = Some(begin);
        if outage.is_none() {
            memory.event_reporter = EventReporter::default();
        }
        let known = |topic: &Name| Some((topic.clone(), present.topics.get(topic)?.clone()));
        let topics = self.group_history.commits.keys().filter_map(known).collect();
        let mut cluster_state = Snapshot { topics, progress: present.progress, ..Snapshot::default() };
        let (mut before, mut events, mut group) = (begin, Vec::new(), GroupFacts::default());
        let unowned = self.last_commits_of_unowned_partitions();
        for now in self.replay_times(begin) {
            if let Some((_, incidents, standing)) = seen.take_if(|(judged_until, ..)| now >= *judged_until) {
                (memory.incidents, memory.verdict_since) = (incidents, standing);
            }
            let (commits, since) = self.commits_at(before, now);
            cluster_state.offsets =
                commits.topics.iter().map(|(topic, of)| (topic.clone(), self.end_offsets_at(topic, of, now))).collect();
            let later = self
                .rebalances
                .partition_point(|rebalance| rebalance.ended > self.stream_start_on_coordinator_clock.at(now));
            let rebalances = &self.rebalances[later..];
            group.apply(Group {
                kind: self.group.kind.clone(),
                description: Some(self.description_at(
                    now,
                    rebalances.first().is_some_and(|last| last.emptied),
                    &unowned,
                )),
                described_at: Some(now),
                commits: Some(commits),
                commits_at: Some(now),
                no_records: self.group.offset_ranges_without_records.clone(),
                ..Group::default()
            });
            let started = Some(self.stream_start_on_coordinator_clock);
            let context = GroupBuildContext {
                cluster_state: &cluster_state,
                now,
                stream_started_at: started,
                backfill_step_commits: Some(&since),
                ..self.context
            };
            let summary = RebalanceSummary { list: Arc::new(rebalances.to_vec()), ..RebalanceSummary::default() };
            let view = pipeline::diagnose_past_moment(self.id, &group, summary, memory, &context);
            if seen.is_none()
                && let Some(started) = self.context.stream_started_at
            {
                events.extend(memory.event_reporter.new_events(&view, None, now, started));
            }
            before = now;
        }
        if let Some((_, incidents, standing)) = seen {
            (memory.incidents, memory.verdict_since) = (incidents, standing);
        }
        memory.evidence_tracker.carry_over_state_from(&watched, end);
        events
    }

    /// The earliest time from which both the commits and the log end offsets of a lagging partition are known.
    fn earliest_known_time(&self) -> Option<At> {
        let known = |(topic, partition, commit_history): (&Name, i32, &[PastCommit])| {
            let log = self.context.partition_offset_histories.partition_history(topic, partition)?;
            let lags = log.end_at(self.context.now)? > commit_history.last()?.offset;
            let since = log.known_since()?.max(commit_history.first()?.at);
            (lags && self.context.now.since(since) >= MIN_BACKFILL_SPAN).then_some(since)
        };
        self.commit_histories().filter_map(known).min()
    }

    /// The times to replay, oldest first. Older times are further apart. There is an extra time where the group stopped
    /// committing, or where its assignment changed.
    fn replay_times(&self, begin: At) -> Vec<At> {
        let last = |commit_history: &[PastCommit]| {
            let next = commit_history.iter().skip(1).map(Some).chain([None]);
            let last = commit_history
                .iter()
                .zip(next)
                .filter(|(commit, next)| !next.is_some_and(|next| kept_consuming_between_commits(commit, next)));
            last.map(|(commit, _)| commit.at).collect::<Vec<_>>()
        };
        let stops = self.commit_histories().flat_map(|(.., commit_history)| last(commit_history));
        let assigned_at = self.group_history.held.values().flat_map(BTreeMap::values).copied();
        let happened: BTreeSet<At> = stops.chain(assigned_at).chain(self.group_history.empty).collect();
        let mut times = Vec::new();
        let mut until = self.context.now.minus(spacing(Duration::ZERO));
        while until > begin {
            let from = until.minus(spacing(self.context.now.since(until)));
            times.push(until);
            times.extend(happened.range((Excluded(from), Excluded(until))).next_back());
            until = from;
        }
        times.retain(|at| *at > begin);
        times.push(begin);
        times.reverse();
        // With many groups, the time in which one has done nothing is replayed in a few long steps.
        if self.selected_group_count > MANY_GROUPS_THRESHOLD {
            let commits = self.commit_histories().filter_map(|(.., commit_history)| Some(commit_history.last()?.at));
            thin_out_times_after_stop(&mut times, commits.chain(happened).fold(begin, At::max), self.context.now);
        }
        times
    }

    fn commit_histories(&self) -> impl Iterator<Item = (&Name, i32, &[PastCommit])> {
        let of_topic = |(topic, partitions)| {
            let partitions: &BTreeMap<i32, Vec<PastCommit>> = partitions;
            partitions.iter().map(move |(number, commit_history)| (topic, *number, commit_history.as_slice()))
        };
        self.group_history.commits.iter().flat_map(of_topic)
    }

    /// The group's committed offsets at the replayed time `now`. Also returns each partition's number of commits, and
    /// its longest pause between commits, since the previous replay step at time `before`.
    fn commits_at(&self, before: At, now: At) -> (Commits, CommitsSinceLastBackfillStep) {
        let (mut commits, mut since) = (Commits::default(), CommitsSinceLastBackfillStep::new());
        for (topic, partition, commit_history) in self.commit_histories() {
            let Some((newest, count)) = commit_at(commit_history, now) else { continue };
            let committed_at = Some(self.stream_start_on_coordinator_clock.at(newest.at));
            let commit = Commit { offset: newest.offset, committed_at, ..Commit::default() };
            commits.topics.entry(topic.clone()).or_default().insert(partition, commit);
            let count = count.saturating_sub(commit_at(commit_history, before).map_or(0, |(_, count)| count));
            let new = commit_history.iter().filter(|commit| commit.at > before && commit.at <= now).chain([&newest]);
            let pause = new.map(|commit| commit.pause_ms).max().unwrap_or(0);
            let between = Between { count, pause: Duration::from_millis(pause.into()) };
            since.entry(topic.clone()).or_default().insert(partition, between);
        }
        (commits, since)
    }

    /// The log end offsets of a topic's partitions at the past time `now`.
    fn end_offsets_at(&self, topic: &Name, commits: &BTreeMap<i32, Commit>, now: At) -> TopicOffsets {
        let end = |partition: i32| {
            let (log, commit) = (
                self.context.partition_offset_histories.partition_history(topic, partition)?,
                commits.get(&partition)?.offset,
            );
            let newest = self.group_history.commits.get(topic)?.get(&partition)?.last()?.offset;
            // lagtop requests no history for a log that the group has read to its end, so assume no earlier lag.
            let kept_up = log.end_at(self.context.now).is_some_and(|end| end <= newest);
            log.end_at(now).map(|end| end.max(commit)).or(kept_up.then_some(commit))
        };
        let count = self.context.cluster_state.topics.get(topic).map_or(0, |topic| topic.partitions.len());
        let values = (0..count as i32).map(end).collect();
        TopicOffsets {
            end: Some(Column { at: now, asked: Some(now), values, ..Column::default() }),
            ..TopicOffsets::default()
        }
    }

    /// The time of the last commit in each partition that no member owns now.
    fn last_commits_of_unowned_partitions(&self) -> BTreeMap<(Name, i32), At> {
        let description = self.group.members_and_assignments.to_model();
        let assigned: BTreeSet<(&Name, i32)> = (description.members.iter())
            .flat_map(|member| member.assignment.iter().flatten())
            .flat_map(|(topic, partitions)| partitions.iter().map(move |partition| (topic, *partition)))
            .collect();
        self.commit_histories()
            .filter(|(topic, partition, _)| !assigned.contains(&(*topic, *partition)))
            .filter_map(|(topic, partition, commits)| Some(((topic.clone(), partition), commits.last()?.at)))
            .collect()
    }

    /// The group's members at the past time `now`. One placeholder member owns the partitions of all former members,
    /// whose identities are unknown.
    fn description_at(&self, now: At, is_empty: bool, unowned: &BTreeMap<(Name, i32), At>) -> Description {
        let mut description = self.group.members_and_assignments.to_model();
        let mut others = TopicPartitions::new();
        if is_empty {
            description.members.clear();
        } else if self.group_history.empty.is_some_and(|empty| now < empty) {
            description.members.clear();
            for (topic, partition, _) in self.commit_histories() {
                others.entry(topic.clone()).or_default().push(partition);
            }
        } else if !description.members.is_empty() {
            // A broker refuses the commits of outsiders while a group has members. So a partition that has no owner now
            // had one until its last commit, and those commits do not show a standalone consumer.
            for ((topic, partition), _) in unowned.iter().filter(|(_, last_commit)| now <= **last_commit) {
                others.entry(topic.clone()).or_default().push(*partition);
            }
        }
        for member in &mut description.members {
            member.target = None;
            for (topic, partitions) in member.assignment.iter_mut().flatten() {
                let since = self.group_history.held.get(topic);
                let was_assigned =
                    |partition: &i32| since.and_then(|since| since.get(partition)).is_none_or(|since| *since <= now);
                let (kept, later): (Vec<i32>, Vec<i32>) = partitions.iter().copied().partition(was_assigned);
                *partitions = kept;
                if !later.is_empty() {
                    others.entry(topic.clone()).or_default().extend(later);
                }
            }
        }
        if !others.is_empty() {
            description.members.push(Member { assignment: Some(others), ..Member::default() });
        }
        description.state = if description.members.is_empty() { GroupState::Empty } else { GroupState::Stable };
        description
    }
}

/// Removes most of the replay steps that follow `stopped`, the time of the group's last activity. The remaining steps
/// are densest right after that time, where the verdict changes, and close to the present.
fn thin_out_times_after_stop(times: &mut Vec<At>, stopped: At, now: At) {
    let (newest, mut kept) = (times.last().copied(), stopped);
    times.retain(|at| {
        let step = (2 * kept.since(stopped)).max(MAX_REGULAR_COMMIT_PAUSE).min(now.since(kept) * 3 / 4);
        let is_kept = *at <= stopped || at.since(kept) >= step || Some(*at) == newest;
        kept = if is_kept { kept.max(*at) } else { kept };
        is_kept
    });
}

/// Whether the group kept consuming between two consecutive entries of its sampled commit history: either more commits
/// lay between the two, or the second came within twice the usual commit interval.
fn kept_consuming_between_commits(commit: &PastCommit, next: &PastCommit) -> bool {
    let usual = Duration::from_millis(commit.pause_ms.into()).min(MAX_REGULAR_COMMIT_PAUSE);
    next.offset >= commit.offset && (next.count > 1 || next.at.since(commit.at) <= 2 * usual)
}

/// The newest commit at the time `at`, and the number of commits up to then. Commits that the stored history leaves out
/// are assumed to be evenly spaced.
fn commit_at(commit_history: &[PastCommit], at: At) -> Option<(PastCommit, u32)> {
    let count = commit_history.partition_point(|commit| commit.at <= at);
    let newest = *commit_history.get(count.checked_sub(1)?)?;
    let sum = commit_history.iter().take(count).map(|commit| commit.count).fold(0, u32::saturating_add);
    let Some(next) =
        commit_history.get(count).filter(|next| newest.at < at && kept_consuming_between_commits(&newest, next))
    else {
        return Some((newest, sum));
    };
    let part = at.since(newest.at).as_secs_f64() / next.at.since(newest.at).as_secs_f64();
    let commits = (f64::from(next.count) * part) as u32;
    if commits == 0 {
        return Some((newest, sum));
    }
    let part = f64::from(commits) / f64::from(next.count);
    let at = newest.at.plus(next.at.since(newest.at).mul_f64(part));
    let offset = newest.offset + ((next.offset - newest.offset) as f64 * part) as i64;
    Some((PastCommit { at, offset, ..*next }, sum.saturating_add(commits)))
}

#[cfg(test)]
mod tests;
