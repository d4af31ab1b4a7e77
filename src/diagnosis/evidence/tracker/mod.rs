//! One [`Tracker`] for each group takes in polls, and returns what they show. The tracker remembers the group's
//! commits, and holds what was [`learned`](super::learned). The rules in `verdict` only read the values that it
//! returns.
//!
//! | entry | subject |
//! | --- | --- |
//! | `poll`, `signs`, `time_lag_limit` | the input of one poll, and the values that the rules read |
//! | `track` | one partition over time: its lag, its commits and their rhythm, its backlog's growth, and skipped records |
//! | `produce_rate` | the input of a partition whose commits give no window |
//! | `transaction` | a commit that an open transaction blocks |
//! | `consumer` | one member: its rates, its silence, the trend of its lag, and its workload |
//! | `waits` | why a partition's records wait, and what lagtop learns from that |
//! | `applied_limit` | the time lag limit that applies to a partition |
//! | `commit_stall` | whether a stalled partition waits for its turn, or was passed over |
//! | `partition_evidence` | puts these together for one partition |
//! | `retention_risk` | when retention reaches each backlog of a member |
//! | `member_phase` | whether a member recovers, and when that ends |
//! | `recovery_share` | whether each of its partitions shares in that |
//! | `backlog_direction` | whether its backlog grows or drains |
//! | `across_partitions` | what only several partitions together show |
//! | `schedule` | whether a group that comes and goes is a scheduled job |
//! | `start` | where the group begins in a partition without a commit |
//! | `standing_backlog` | whether a group that has always been late will ever catch up |
//! | `usage` | a group's comings and goings, and its expired offsets |
//! | `duty` | whether the group is meant to be on time |
//! | `carry_over` | what outlasts a replay of the past or a restart |
//!
//! Each entry uses only those above it.

mod across_partitions;
mod applied_limit;
mod backlog_direction;
mod carry_over;
mod commit_stall;
mod consumer;
mod duty;
mod member_phase;
mod partition_evidence;
mod poll;
mod produce_rate;
mod recovery_share;
mod retention_risk;
mod schedule;
mod signs;
mod standing_backlog;
mod start;
mod time_lag_limit;
mod track;
mod transaction;
mod usage;
mod waits;

use std::collections::BTreeSet;
use std::time::Duration;

pub(crate) use signs::{AgeTrend, Away, Between, Committed, PartitionRates, Rewound, Skip};
pub use signs::{CommitSigns, Dormancy, Duty, SkipCause};

use super::freshness::Looks;
use super::learned::saved::SavedGroup;
use super::learned::{LearnedBehavior, Wait, WaitKind};
use super::ledger::Ledger;
use super::recovery::{GroupBacklog, Recovery};
use super::{PartitionLag, Reset};
use crate::assign::program::Program;
use crate::diagnosis::tuning::{
    COMMIT_GRACE, MAX_RECONNECT_TIME, PAGES_AFTER, SHORTEST, SKIP_WARNING_DURATION, THROUGHPUT_DROP_RATIO,
};
use crate::model::{At, GroupKind, GroupState, Name, Wall};
use across_partitions::{settle_crash_loops, spread_steady_time_lag_across_topic};
use applied_limit::GroupLimits;
use consumer::ConsumerTracker;
use consumer::silence::{self, LongestJob};
pub(crate) use consumer::workload::{MemberProgress, PaceChange, Workload};
use member_phase::PhaseInput;
pub(crate) use poll::{GroupPoll, HiddenTopic, PartitionEvidence, PartitionPoll};
pub(crate) use produce_rate::recent_produce_rate;
pub(crate) use signs::CatchUpForecast;
pub(crate) use start::StartPosition;
pub(crate) use time_lag_limit::TimeLagLimit;
use track::{Gain, PartitionReading, PartitionTrack};
pub(crate) use transaction::is_blocked_by_transaction;
pub(crate) use usage::{DeletedGroup, GroupUsage};

/// The history of one group's commits and consumers, from which the evidence of each poll is derived.
#[derive(Debug, Clone, Default)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct Tracker {
    /// The remembered state of each topic's partitions, indexed by partition number. The list is sorted by topic.
    topics: Vec<(Name, Vec<PartitionTrack>)>,
    /// The progress of each member, sorted by member id.
    members: Vec<(Name, ConsumerTracker)>,
    /// The combined progress of the partitions without an owner.
    unassigned_partitions_consumer: Option<Box<ConsumerTracker>>,
    /// The commit interval that was last measured for any member.
    commit_interval: Option<Duration>,
    /// The produce rate, in records per second, that the group's only member kept up with before it slowed down. A
    /// member that replaces it is compared with this rate.
    kept_up_with_before_slowdown: Option<f64>,
    /// The highest throughput of any member so far, in records per second. A new member may be as fast.
    peak_throughput: f64,
    longest_job: Option<LongestJob>,
    /// Whether the members have last left without reading all that was waiting when they came.
    has_unfinished_run: bool,
    /// Whether the group has no members, or only new ones that still wait for their first assignment.
    has_no_assignment_since_stop: bool,
    pub learned: LearnedBehavior,
    pub usage: GroupUsage,
    pub start_position: StartPosition,
    /// Whether the group's program goes on at the log start by default, if it has no valid commit.
    pub starts_at_oldest_by_default: bool,
    /// Whether its library is known to go on at a commit from before a truncation. Java's goes back to the cut (KIP-320).
    keeps_commit_of_old_log: bool,
    has_committed: bool,
    /// Since when a tracked topic has been missing from the polls.
    topic_missing_since: Option<At>,
    commit_read_timing: Looks,
    /// When the commits were last known to be current.
    last_read_at: Option<At>,
    /// The time since the group was last fully evaluated, during which polls only confirmed that its commits were
    /// unchanged.
    time_covered_by_idle_polls: Duration,
    /// The start and the end of the latest period in which lagtop polled, but the brokers did not answer.
    broker_outage: Option<(At, At)>,
    /// When lagtop first read the group's commits.
    first_read_at: Option<At>,
    /// When the last gap in the reads of the group's commits began.
    last_outage_start: Option<At>,
    /// Whether a commit seems to be past the end of its log, and another poll must confirm that.
    pub may_have_commit_past_log_end: bool,
    pub ledger: Ledger,
}

/// What the polls so far show about a group.
#[derive(Debug, Default)]
pub(crate) struct GroupEvidence {
    /// In the order of the members.
    pub workloads: Vec<Workload>,
    /// The combined workload of the consumers that assign partitions themselves, without joining the group.
    pub standalone_workload: Workload,
    /// Measured only while the group has the backlog of an incident.
    pub backlog: GroupBacklog,
    /// The latest time at which a group without consumers can have stopped.
    pub stopped_by: Option<At>,
    /// A lower bound on the time since the group last committed.
    pub last_commit_age: Duration,
    /// How long a worker of this group may be busy with one record; zero if the group has finished no long job.
    pub job_time: Duration,
    /// When the last rebalance ended.
    pub rebalanced_at: Option<At>,
}

/// What all partitions have in common in one poll.
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
struct PollContext<'a> {
    poll: &'a GroupPoll<'a>,
    /// When the commits were last known to be current, as of this poll.
    commits_read_at: At,
    /// When the commits were last known to be current, as of the previous poll.
    previous_read_at: Option<At>,
    /// How long, up to the previous poll, the group was idle and [`Tracker::confirm_commits_unchanged`] only noted that
    /// its commits were unchanged.
    time_covered_by_idle_polls: Duration,
    /// The length of the outage just before this poll, in which lagtop could not read the commits.
    outage_before_poll: Option<Duration>,
    commits_stale_since: Option<At>,
    /// The newest commit timestamp, by the coordinator's clock.
    newest_commit_timestamp: Option<Wall>,
    usual_commit_pause: Duration,
    /// How long a worker may be busy with one record, judging by the longest job that the group has finished.
    job_time: Duration,
    limits: GroupLimits,
    /// The period of high time lag that was in progress when the previous lagtop process last read the group, and the
    /// time of that read.
    wait_open_before_restart: Option<(Wait, At)>,
    /// Whether the previous lagtop process had just accepted that the group's backlog drains in time.
    was_recovering_before_restart: bool,
    /// When the previous lagtop process last read the group, if the group was critical then.
    was_critical_until: Option<At>,
    /// Whether the group had stopped by then.
    was_stopped_before_restart: bool,
    /// Whether the members of a stopped group are back, but have not been assigned any partition yet.
    awaits_first_assignment: bool,
    /// Whether the group is known to commit without members.
    assigns_itself: bool,
    has_ever_committed_log_end: bool,
    group_has_ever_committed: bool,
    /// Whether records arrive in partitions that the members have not found yet. The lag of the others may fall for that.
    has_input_in_unknown_partitions: bool,
    /// Where the group begins in a partition without a commit.
    start_position: StartPosition,
    /// Whether the group goes on at the log start without a valid commit: by the user's word, or else by default.
    resumes_at_oldest: bool,
    keeps_commit_of_old_log: bool,
    /// When the last rebalance ended.
    rebalanced_at: Option<At>,
}

impl Tracker {
    /// Updates the tracker with one poll of its group, and returns the evidence for the group and each partition.
    pub(crate) fn observe(
        &mut self,
        poll: &GroupPoll<'_>,
        partitions: &[PartitionPoll<'_>],
    ) -> (GroupEvidence, Vec<PartitionEvidence>) {
        let context = self.begin_poll(poll, partitions);
        self.forget_missing_topics(poll, partitions);
        // A skip can be what opens an incident, and so comes a little before it.
        let incident_began = poll.current_incident_began.map_or(poll.now, |began| began.minus(PAGES_AFTER));
        self.ledger.forget_old(incident_began.min(poll.now.minus(SKIP_WARNING_DURATION)), poll.now, |topic, number| {
            let index = partitions.binary_search_by(|it| (it.topic, it.partition).cmp(&(topic, number))).ok()?;
            partitions[index].facts.start
        });
        self.bookmark_partitions_gained_in_restart(poll, partitions);
        let mut topics = std::mem::take(&mut self.topics);
        // A partition that cannot be read keeps this.
        let unread = PartitionEvidence { time_lag_limit: poll.time_lag_limit, ..PartitionEvidence::default() };
        let mut evidence = vec![unread; partitions.len()];
        let mut readings = observe_partitions(&mut topics, partitions, &mut evidence, &context);
        let owner = |reading: &PartitionReading<'_>| poll.consumer_index_of(reading.poll);
        if readings.first().is_none_or(|reading| owner(reading).is_some()) {
            self.unassigned_partitions_consumer = None;
        }
        let (mut confirmed_pause, mut has_backlog) = (None, false);
        let mut has_committed_fresh_record = false;
        let mut workloads = vec![None; poll.description.members.len()];
        let mut standalone_workload = Workload::default();
        let mut backlog = GroupBacklog::default();
        for owned in readings.chunk_by_mut(|a, b| owner(a) == owner(b)) {
            owned.sort_by_key(|reading| reading.committed_offset.is_none());
            let member = owner(&owned[0]).and_then(|index| poll.description.members.get(index));
            let rate_before_slowdown =
                if poll.description.members.len() == 1 { self.kept_up_with_before_slowdown } else { None };
            let saved = || self.learned.state_before_restart.as_ref()?.kept_up_with_of(&member?.id);
            let new = || {
                let ids = member.map(|member| (&member.client_id, member.instance_id.as_ref()));
                let by_id = Program::of_members(ids, poll.description.assignor.as_ref());
                ConsumerTracker::new(
                    poll.configured_program.unwrap_or(by_id),
                    self.commit_interval,
                    rate_before_slowdown.or_else(saved),
                    self.peak_throughput,
                )
            };
            let consumer = match member.zip(owner(&owned[0])) {
                Some((member, index)) => get_or_insert_by_name(&mut self.members, &member.id, index, new),
                None => self.unassigned_partitions_consumer.get_or_insert_with(|| Box::new(new())),
            };
            if let (false, Some(library)) = (consumer.program.is_known(), poll.inferred_library) {
                consumer.program = Program::of_library(library);
            }
            let state = consumer.observe(owned, member, &mut self.ledger, &context);
            has_committed_fresh_record |= !self.learned.was_seen_on_time
                && owned.iter().any(|reading| waits::has_committed_on_time(reading, &context));
            for reading in owned.iter_mut() {
                confirmed_pause = confirmed_pause.max(reading.learn_from_commit(state.pace(), &context));
            }
            self.longest_job =
                LongestJob::longest(self.longest_job, LongestJob::finished_by(owned, &state, &context), poll.now);
            let overdue_after = silence::overdue_after(owned, &state, &context);
            for (index, reading) in owned.iter_mut().enumerate() {
                evidence[reading.index] =
                    partition_evidence::partition_evidence(reading, index, &state, overdue_after, &context);
                has_backlog |= evidence[reading.index].signs.age_trend.is_some();
            }
            let mut workload = Workload::measure(owned, &evidence, &state, &context);
            retention_risk::set_loss_deadlines(owned, &mut evidence, &workload, &context);
            let input = PhaseInput {
                readings: owned,
                evidence: &evidence,
                owner: &state,
                workload: &workload,
                context: &context,
            };
            let mut phase = state.tracker.phase.next(&input);
            if poll.recovery != Recovery::Clear {
                input.add_to_group_backlog(phase, &mut backlog);
            }
            workload.progress = workload.progress.in_phase(phase, poll);
            backlog_direction::update_backlog_direction(
                owned,
                &mut evidence,
                (&state, &workload),
                &mut phase,
                &context,
            );
            match owner(&owned[0]).and_then(|index| workloads.get_mut(index)) {
                Some(of_member) => *of_member = Some(workload),
                None => standalone_workload = workload,
            }
            waits::update_waits(owned, &evidence, &state, &mut self.learned, &context);
            consumer.phase = phase;
            if member.is_some() {
                self.start_position = self.start_position.combined_with(StartPosition::inferred_from(
                    owned,
                    &consumer.progress,
                    poll.group_created_at,
                ));
            }
            self.commit_interval = member.and(consumer.progress.commit_interval()).or(self.commit_interval);
            self.peak_throughput = self.peak_throughput.max(consumer.peak_throughput());
        }
        let (time_lag, wall) = (poll.thresholds.time_lag, poll.wall_time_at(poll.now));
        if let Some(pause) = confirmed_pause {
            let elapsed = context.commits_read_at.since(context.previous_read_at.unwrap_or(context.commits_read_at));
            self.learned.observe_commit_pause(pause, elapsed, !poll.is_history_replay, wall);
        }
        self.learned.was_seen_on_time |= has_committed_fresh_record && waits::is_none_open(&readings, &context);
        if !poll.is_history_replay {
            waits::update_uptime(&readings, &mut self.learned, &context);
        }
        let is_at_end = |reading: &PartitionReading<'_>| {
            reading.commit_advance.and(reading.poll.owner_member_index).is_some() && reading.lag.records() == Some(0)
        };
        self.learned.has_ever_committed_log_end =
            context.has_ever_committed_log_end || (!poll.is_history_replay && readings.iter().any(is_at_end));
        self.learned.assigns_itself = poll.description.members.is_empty()
            && (self.learned.assigns_itself
                || (!poll.description.simple && readings.iter().any(|reading| reading.shows_own_assignment(&context))));
        self.may_have_commit_past_log_end = readings.iter().any(|reading| reading.track.may_have_commit_past_log_end());
        let unmoved = readings.iter().map(|reading| reading.track.commit_unchanged_for(poll.now)).min();
        let recorded = poll
            .session_start_time
            .zip(context.newest_commit_timestamp)
            .map(|(zero, newest)| zero.at(poll.now).since(newest));
        let last_commit_age = unmoved.max(recorded).unwrap_or_default();
        if has_backlog {
            spread_steady_time_lag_across_topic(&mut evidence, partitions, time_lag);
        }
        settle_crash_loops(&mut evidence);
        let stopped_by = self.assign_duties(&readings, &mut evidence, last_commit_age, &context);
        self.topics = topics;
        if !poll.description.members.is_empty() || poll.configured_program.is_some() {
            self.observe_default_start(poll);
        }
        let of_group = GroupEvidence {
            workloads: self.complete_workloads(workloads, poll),
            standalone_workload,
            backlog,
            stopped_by,
            last_commit_age,
            job_time: context.job_time,
            rebalanced_at: context.rebalanced_at,
        };
        (of_group, evidence)
    }

    fn begin_poll<'a>(&mut self, poll: &'a GroupPoll<'a>, partitions: &[PartitionPoll<'_>]) -> PollContext<'a> {
        // Between two moments of the past, nothing was missed.
        let outage_before_poll = self
            .commit_read_timing
            .look(poll.commits_read_at, if poll.is_history_replay { Duration::MAX } else { poll.max_fresh_age });
        self.last_outage_start = poll
            .commits_read_at
            .zip(outage_before_poll)
            .map(|(seen, outage_before_poll)| seen.minus(outage_before_poll))
            .or(self.last_outage_start);
        self.first_read_at = self.first_read_at.or(poll.commits_read_at);
        let stale_since = self.commit_read_timing.stale_since(poll.now, poll.max_fresh_age);
        self.broker_outage = stale_since.map(|since| (since, poll.now)).or(self.broker_outage);
        self.has_committed |= partitions.iter().any(|partition| partition.commit.is_some());
        let previous_read_at = self.last_read_at;
        self.last_read_at = poll.commits_read_at.or(self.last_read_at);
        self.learned.forget_expired_observations(poll.wall_time_at(poll.now));
        self.learned.time_between_job_runs = self.observe_job_schedule(poll, partitions);
        let awaits_first_assignment =
            self.has_no_assignment_since_stop && poll.description.state == GroupState::PreparingRebalance;
        self.has_no_assignment_since_stop = awaits_first_assignment || poll.have_all_members_left();
        let resumed = self.learned.state_before_restart.as_deref();
        PollContext {
            poll,
            commits_read_at: self.last_read_at.unwrap_or(poll.now),
            previous_read_at,
            time_covered_by_idle_polls: std::mem::take(&mut self.time_covered_by_idle_polls),
            outage_before_poll,
            commits_stale_since: stale_since,
            newest_commit_timestamp: partitions.iter().filter_map(|partition| partition.commit?.recorded).max(),
            usual_commit_pause: self.learned.usual_commit_pause(),
            job_time: self.longest_job.map_or(Duration::ZERO, LongestJob::allowed_time),
            limits: GroupLimits::from_learned_and_configured(&self.learned, poll, partitions),
            wait_open_before_restart: resumed.and_then(|saved| {
                Some((saved.open_wait()?, poll.session_start_time.unwrap_or_default().when(saved.seen)))
            }),
            was_recovering_before_restart: resumed
                .is_some_and(|saved| saved.was_recovering_shortly_before(poll.wall_time_at(poll.now))),
            was_critical_until: resumed
                .filter(|saved| saved.was_critical())
                .map(|saved| poll.session_start_time.unwrap_or_default().when(saved.seen)),
            was_stopped_before_restart: resumed.is_some_and(SavedGroup::was_stopped),
            awaits_first_assignment,
            assigns_itself: poll.description.simple
                || self.learned.assigns_itself
                || poll.configured_program.is_some_and(|program| program.keeps_own_position),
            has_ever_committed_log_end: self.learned.has_ever_committed_log_end,
            group_has_ever_committed: self.has_committed,
            has_input_in_unknown_partitions: partitions.iter().any(
                |PartitionPoll { facts, owner_member_index, log, .. }| {
                    facts.commit.is_none()
                        && owner_member_index.is_none()
                        && facts.subscribed == Some(true)
                        && *poll.kind != GroupKind::Share
                        && log.is_some_and(|log| log.grew_within(SHORTEST, poll.now))
                },
            ),
            start_position: poll.configured_reset.map_or(self.start_position, StartPosition::Given),
            resumes_at_oldest: poll
                .configured_reset
                .map_or(self.starts_at_oldest_by_default, |reset| reset == Reset::Earliest),
            keeps_commit_of_old_log: self.keeps_commit_of_old_log,
            rebalanced_at: poll.time_since_rebalance().map(|ago| poll.now.minus(ago)),
        }
    }

    /// Forgets the topics that have been missing from the polls for a while. The delay is needed because commits may go
    /// missing for a moment.
    fn forget_missing_topics(&mut self, poll: &GroupPoll<'_>, partitions: &[PartitionPoll<'_>]) {
        let is_polled = |topic: &Name| {
            partitions.binary_search_by(|partition| partition.topic.cmp(topic)).is_ok()
                || poll.hidden_topics.iter().any(|hidden| hidden.is_denied && hidden.name == *topic)
        };
        let lacks = poll.knows_commits && !self.topics.iter().all(|(topic, _)| is_polled(topic));
        self.topic_missing_since = lacks.then(|| self.topic_missing_since.unwrap_or(poll.now));
        if self.topic_missing_since.is_some_and(|since| poll.now.since(since) >= SHORTEST) {
            self.expire_topics(|topic| !is_polled(topic));
        }
    }

    /// Adds the workloads of the members without partitions, and forgets members that have left.
    fn complete_workloads(&mut self, mut workloads: Vec<Option<Workload>>, poll: &GroupPoll<'_>) -> Vec<Workload> {
        let members = &poll.description.members;
        for (index, (member, workload)) in members.iter().zip(&mut workloads).enumerate() {
            if workload.is_none()
                && let Ok(known) = search_by_name(&self.members, &member.id, index)
            {
                *workload = Some(self.members[known].1.workload_without_partitions(poll.now));
            }
        }
        if workloads.iter().flatten().count() < self.members.len() && poll.is_described {
            let present: BTreeSet<&Name> = members.iter().map(|member| &member.id).collect();
            self.members.retain(|(id, _)| present.contains(id));
        }
        self.members.shrink_to_fit();
        if let [Some(Workload { capacity: Some(capacity), kept_up_with, .. })] = workloads[..] {
            self.kept_up_with_before_slowdown = kept_up_with.filter(|before| capacity < THROUGHPUT_DROP_RATIO * before);
        }
        workloads.into_iter().map(Option::unwrap_or_default).collect()
    }

    /// Whether a time lag of this length may be intended, as for a periodic job or a sink that commits rarely. That is
    /// possible if the group's uptime is shorter than the time lag.
    pub(crate) fn may_intentionally_lag_for(&self, time: Duration) -> bool {
        [WaitKind::Pause, WaitKind::Absence]
            .into_iter()
            .any(|kind| self.learned.waits.may_be_intentional_wait(kind, time))
    }

    /// The partitions whose records take their owner longer than its other records, each with its speed in records per
    /// second.
    pub(crate) fn slow_to_process_partitions(&self) -> impl Iterator<Item = (&Name, i32, f64)> {
        self.members.iter().flat_map(|(_, consumer)| consumer.slow_to_process_partitions())
    }

    /// Whether any commit has been stuck since before its partition got a new owner.
    pub(crate) fn was_stuck_before_owner_change(&self) -> bool {
        let mut tracks = self.topics.iter().flat_map(|(_, tracks)| tracks);
        tracks
            .any(|track| track.anomalies.owner_changes.is_some_and(|handover| handover.was_stuck_under_previous_owner))
    }

    /// Records that the group's commits were unchanged at the time `seen`, in a poll that the tracker does not observe.
    /// Returns false, and records nothing, if that read is stale or follows a gap in the polls. `fresh` is the age at which
    /// a read becomes stale.
    pub(crate) fn confirm_commits_unchanged(&mut self, seen: At, now: At, fresh: Duration) -> bool {
        let mut commit_reads = self.commit_read_timing;
        let is_unbroken =
            commit_reads.look(Some(seen), fresh).is_none() && commit_reads.stale_since(now, fresh).is_none();
        if is_unbroken {
            self.commit_read_timing = commit_reads;
            self.time_covered_by_idle_polls += seen.since(self.last_read_at.unwrap_or(seen));
            self.last_read_at = Some(seen);
        }
        is_unbroken
    }

    /// Adds the growth of each partition's log to its lag, after a poll in which the group's commits were unchanged.
    pub(crate) fn add_produced_records_to_lags(
        &mut self,
        topic: &Name,
        records: impl Iterator<Item = u64>,
        read_at: At,
    ) {
        let Ok(index) = search_by_name(&self.topics, topic, 0) else { return };
        for (track, records) in self.topics[index].1.iter_mut().zip(records) {
            track.add_to_lag(records, read_at);
        }
    }

    /// Whether a broker outage ended so recently that consumers may still be reconnecting.
    pub(crate) fn had_recent_broker_outage(&self, now: At) -> bool {
        self.broker_outage.is_some_and(|(_, until)| now.since(until) <= MAX_RECONNECT_TIME)
    }

    /// Whether the commits were read too long ago, even allowing for a group that is not read in every poll.
    pub(crate) fn is_stale(&self, now: At, fresh: Duration) -> bool {
        self.commit_read_timing.stale_since(now, fresh).is_some()
    }

    /// The longest normal time between two polls of this group. A longer gap counts as an outage.
    pub(crate) fn longest_normal_poll_gap(&self, fresh: Duration) -> Duration {
        self.commit_read_timing.longest_normal_read_gap(fresh)
    }

    /// The start of the latest gap in the polls, or the time of the first poll if there was no gap. `None` before the
    /// first poll.
    pub(crate) fn last_poll_gap_or_first_poll_at(&self, now: At, fresh: Duration) -> Option<At> {
        self.commit_read_timing.stale_since(now, fresh).or(self.last_outage_start).or(self.first_read_at)
    }

    /// Whether there has been a gap in the polls of this group since the first poll.
    pub(crate) fn has_had_outage(&self, now: At, fresh: Duration) -> bool {
        self.last_outage_start.is_some() || self.is_stale(now, fresh)
    }
}

/// Searches a list that is sorted by name. The name is probably at the index `hint`.
fn search_by_name<T>(list: &[(Name, T)], name: &Name, hint: usize) -> Result<usize, usize> {
    if list.get(hint).is_some_and(|(known, _)| known == name) {
        Ok(hint)
    } else {
        list.binary_search_by(|(known, _)| known.cmp(name))
    }
}

/// The value for a name in a list that is sorted by name. A missing name is inserted with the value `new()`.
fn get_or_insert_by_name<'a, T>(
    list: &'a mut Vec<(Name, T)>,
    name: &Name,
    hint: usize,
    new: impl FnOnce() -> T,
) -> &'a mut T {
    let index = search_by_name(list, name, hint).unwrap_or_else(|index| {
        list.insert(index, (name.clone(), new()));
        index
    });
    &mut list[index].1
}

/// Updates the remembered state of each existing partition with this poll, and returns what the poll shows about each,
/// sorted by consumer. For a partition that is not known to exist, writes the lag state straight into `evidence`.
fn observe_partitions<'a>(
    topics: &'a mut Vec<(Name, Vec<PartitionTrack>)>,
    partitions: &'a [PartitionPoll<'a>],
    evidence: &mut [PartitionEvidence],
    context: &PollContext<'_>,
) -> Vec<PartitionReading<'a>> {
    let by_topic = || partitions.chunk_by(|a, b| a.topic == b.topic);
    let is_running = topics.iter().flat_map(|(_, tracks)| tracks).any(|track| track.committed_offset().is_some());
    for (index, same) in by_topic().enumerate() {
        // A new collector may not know the partitions of a topic yet.
        let count = same.iter().filter(|partition| partition.log.is_some()).count();
        let tracks = get_or_insert_by_name(topics, same[0].topic, index, || Vec::with_capacity(count));
        let known_count = tracks.len();
        tracks.resize_with(count.max(known_count), PartitionTrack::default);
        // In the past, a missing commit is only one that lagtop does not know.
        if context.poll.is_history_replay || !context.group_has_ever_committed {
            continue;
        }
        let has_commit = same.iter().any(|partition| partition.commit.is_some());
        for (number, (partition, track)) in same.iter().zip(tracks).enumerate() {
            let gain = match known_count {
                _ if number < known_count => None,
                0 => is_running.then_some(Gain::WithTopic),
                _ => Some(Gain::Added),
            };
            // A first commit that is there at once shows a gain only if a member has just got the partition. Otherwise
            // lagtop was not allowed to see it, or not asked to.
            let is_new = |gain| {
                (gain == Gain::Added && context.outage_before_poll.is_some())
                    || (partition.owner_member_index.is_some()
                        && context.rebalanced_at.is_some_and(|at| context.poll.now.since(at) <= COMMIT_GRACE))
            };
            if partition.facts.unread || !(partition.commit.is_none() || gain.is_some_and(is_new)) {
                continue;
            }
            if gain.is_some() || has_commit {
                track.expect_first_commit(partition, gain, context);
            }
        }
    }
    let (mut existing, mut all_tracks) = (Vec::with_capacity(partitions.len()), topics.iter_mut());
    let mut index = 0;
    for same in by_topic() {
        let Some((_, tracks)) = all_tracks.find(|(topic, _)| topic == same[0].topic) else { break };
        let mut tracks = tracks.iter_mut();
        for partition in same {
            match partition.log.and_then(|log| Some((log, tracks.next()?))) {
                Some((log, track)) => existing.push((index, partition, log, track)),
                None => {
                    evidence[index].lag =
                        PartitionLag::of(&partition.facts, context.poll.now, context.poll.max_fresh_age);
                }
            }
            index += 1;
        }
    }
    // Readings are too large to sort in every poll.
    existing.sort_by_key(|(_, partition, ..)| context.poll.consumer_index_of(partition));
    existing.into_iter().map(|(index, partition, log, track)| track.observe(index, partition, log, context)).collect()
}
