//! Which offsets a commit has passed without reading them, for the group's [`Ledger`].
//!
//! One step of a commit can hold two ranges. The part below the log start is *gone*, as far as the consumer had not
//! fetched it. The rest is *skipped* only if reading cannot explain it. A consumer that keeps up shows no upper bound of
//! its speed, so a jump to the log end often looks just like a quick read, and is only *possibly skipped*.
//!
//! A log start that was read before a step says nothing about it. Such a step stays open as a [`Jump`] until the next read.
//!
//! A consumer passes aborted records at once. So in a topic that has had an open transaction, a skip is only possible,
//! unless lagtop has read a committed record at its beginning.

use std::time::Duration;

use super::trouble::ReadingStep;
use super::{CommitAdvance, PartitionReading, PartitionTrack};
use crate::diagnosis::evidence::ledger::{CommitRead, Jump, Ledger, SkipReason, StartAtEnd, UnreadKind, UnreadOffsets};
use crate::diagnosis::evidence::tracker::{PartitionPoll, PollContext, StartPosition};
use crate::diagnosis::evidence::{PartitionLag, Reset};
use crate::diagnosis::tuning::{
    MAX_GAP_WITH_KNOWN_ORDER, MAX_PLAUSIBLE_READ_RATE, MAX_STEP_VARIATION, MIN_ABSENCE, MIN_LEAP_SPEED_FACTOR,
    MIN_SKIP_STEP_FACTOR,
};

/// What the commits of one consumer have passed in one poll, in the partitions where they passed much of a backlog.
#[derive(Debug, Clone, Copy, Default)]
pub(in crate::diagnosis::evidence::tracker) struct PassedBacklog {
    pub(super) records: u64,
    /// The records per second of their previous steps.
    pub(super) previous_speed: f64,
}

/// What is known about the speed of a partition's consumer, in records per second.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::evidence::tracker) struct ReadingSpeed {
    pub throughput: Option<f64>,
    pub peak_throughput: f64,
    /// Its throughput on a backlog.
    pub capacity: Option<f64>,
    /// The highest input that it has kept up with.
    pub kept_up_with: Option<f64>,
    pub next_commit_late_after: Option<Duration>,
    pub passed: PassedBacklog,
}

impl ReadingSpeed {
    /// The most that the consumer can read per second, if it can get `factor` times faster than it was measured. One that
    /// has slowed down may return to a speed that nobody has measured.
    fn upper_bound(self, factor: f64) -> f64 {
        match self.capacity.filter(|capacity| Some(*capacity) >= self.kept_up_with) {
            Some(capacity) => factor * capacity.max(self.peak_throughput),
            None => MAX_PLAUSIBLE_READ_RATE.max(MIN_LEAP_SPEED_FACTOR * self.peak_throughput),
        }
    }
}

/// A move of a partition's commit, in either direction.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::evidence::tracker) struct CommitStep {
    /// The previous commit. If there is none, the first offset that the group was meant to read.
    pub(super) from: i64,
    pub(super) to: i64,
    /// Set if the step may have begun earlier than `from`, as after a truncation at an unknown offset.
    pub(super) maybe_from: Option<i64>,
    pub(super) is_first_commit: bool,
    pub(super) has_new_owner: bool,
    /// Whether lagtop could not read the commits for so long that it cannot tell what happened in which order.
    pub(super) follows_unseen_time: bool,
    /// Set for the first step after an outage or a restart of lagtop.
    pub(super) gap: Option<Gap>,
    /// Set if no consumer made this commit, or possibly none.
    pub(super) reset: Option<UnreadKind>,
}

/// A time in which lagtop did not read the commits.
#[derive(Debug, Clone, Copy)]
pub(super) struct Gap {
    pub length: Duration,
    pub log_end_before: Option<i64>,
    /// Whether the group was stopped before it. A job between two runs is not.
    pub follows_stop: bool,
}

impl CommitStep {
    /// The step of a consumer that had no valid commit, and was meant to read from `from`.
    pub(super) fn to_first_commit(from: i64, to: i64) -> Self {
        Self {
            from,
            to,
            maybe_from: None,
            is_first_commit: true,
            has_new_owner: true,
            follows_unseen_time: false,
            gap: None,
            reset: None,
        }
    }

    /// What it has passed if the consumer may have lost its offset, although lagtop has seen too little to tell.
    fn in_doubt(self, gone_until: i64, first_readable: i64, context: &PollContext<'_>) -> UnreadOffsets {
        let until = if context.resumes_at_oldest { first_readable } else { self.to };
        let kind = UnreadKind::PossiblySkipped(SkipReason::Unobserved);
        UnreadOffsets { gone: self.from..gone_until, skipped: Some((kind, gone_until..until)) }
    }
}

/// How a running group has come by a partition.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::diagnosis::evidence::tracker) enum Gain {
    /// It was added to a topic of the group, and so was empty then.
    Added,
    /// Its topic is new to the group.
    WithTopic,
}

impl PartitionTrack {
    /// Notes where the group ought to begin in a partition that has had no commit. A member that has owned it all along may
    /// have begun at the end on purpose, as a new group does.
    pub(in crate::diagnosis::evidence::tracker) fn expect_first_commit(
        &mut self,
        poll: &PartitionPoll<'_>,
        gain: Option<Gain>,
        context: &PollContext<'_>,
    ) {
        let expected = match gain {
            Some(Gain::Added) => Some(0),
            Some(Gain::WithTopic) => {
                self.anomalies.to_mut().is_expected_at_log_start = true;
                None
            }
            None if !self.was_assigned() => poll.facts.start.filter(|_| poll.owner_member_index.is_none()),
            None if self.unassigned_for(context.poll.now) >= MIN_ABSENCE => {
                self.anomalies.log_end_when_seen_without_commit
            }
            None => None,
        };
        if expected.is_some() && self.anomalies.expected_start.is_none() {
            self.anomalies.to_mut().expected_start = expected;
        }
    }

    /// How the commit moves in this poll. The track must not have taken in that commit yet.
    pub(super) fn commit_step(&mut self, poll: &PartitionPoll<'_>, context: &PollContext<'_>) -> Option<CommitStep> {
        let previous = self.committed_offset();
        if poll.facts.unread {
            // The brokers leave out the commits of a denied topic a poll before they say that it is denied.
            if self.watched_since.is_some() {
                let anomalies = self.anomalies.to_mut();
                (anomalies.has_missed_commits, anomalies.expected_start) = (true, None);
            }
            return None;
        }
        if self.anomalies.is_expected_at_log_start && self.anomalies.expected_start.is_none() {
            self.anomalies.to_mut().expected_start = poll.facts.start;
        }
        let handover = self.anomalies.owner_changes;
        let has_new_owner = handover.is_some();
        let was_stopped = handover.is_some_and(|handover| handover.follows_unassigned_time);
        let follows_unseen_time = self.anomalies.has_missed_commits
            || context.outage_before_poll.is_some_and(|outage| !was_stopped || outage > MAX_GAP_WITH_KNOWN_ORDER);
        let Some(commit) = poll.commit else {
            // Kafka deletes no commit from under its owner, so such a commit is only missing for a moment.
            if previous.is_some() && (poll.owner_member_index.is_none() || has_new_owner) {
                self.anomalies.to_mut().expected_start = previous;
            }
            return None;
        };
        // Where a consumer without membership begins is its own business.
        let from = previous.or(self.anomalies.expected_start.filter(|_| self.was_assigned() || follows_unseen_time));
        self.anomalies.update_if_present(|anomalies| {
            (anomalies.has_missed_commits, anomalies.expected_start) = (false, None);
            anomalies.is_expected_at_log_start = false;
        });
        let is_first_commit = previous.is_none();
        let from = from.filter(|from| *from != commit.offset || is_first_commit)?;
        let follows_stop = was_stopped && context.poll.has_lasting_incident;
        let gap = context.outage_before_poll.map(|length| Gap { length, log_end_before: None, follows_stop });
        let step = CommitStep::to_first_commit(from, commit.offset);
        Some(CommitStep { is_first_commit, has_new_owner, follows_unseen_time, gap, ..step })
    }
}

impl PartitionReading<'_> {
    /// Enters what this poll's commit has passed without reading, and takes out what it will read again. Returns whether
    /// the commit shows that a new owner had no valid offset, and began at the oldest record. Call
    /// [`Self::restore_continuity`] first.
    pub(in crate::diagnosis::evidence::tracker) fn update_ledger(
        &mut self,
        ledger: &mut Ledger,
        speed: ReadingSpeed,
        context: &PollContext<'_>,
    ) -> bool {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        self.judge_open_jumps(ledger, context);
        let reset = self.observe_commit_without_owner(ledger, context);
        let step = self.commit_step.map(|step| {
            let in_gap =
                self.may_be_reset_in_gap(step, speed).then_some(UnreadKind::PossiblySkipped(SkipReason::OffsetReset));
            CommitStep { reset: step.reset.or(reset).or(in_gap), ..step }
        });
        let shows_start_at_oldest = step.is_some_and(|step| self.shows_start_at_oldest(step, context));
        match step {
            Some(step) if step.to > step.from => self.judge_advance(step, ledger, speed, context),
            Some(step) if step.to < step.from => ledger.rewind(topic, partition, step.to..step.from),
            _ => {}
        }
        self.follow_rewinds(ledger, context);
        self.remember_log_at_commit();
        self.recent_loss = ledger.recent_loss(topic, partition, context.poll.now);
        shows_start_at_oldest
    }

    fn follow_rewinds(&mut self, ledger: &mut Ledger, context: &PollContext<'_>) {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        if let Some(offset) = self.committed_offset {
            // An operator may repeat a reset, which needs a group without members.
            let has_owner_moved_back =
                self.poll.owner_member_index.is_some() && self.commit_step.is_some_and(|step| step.to < step.from);
            let read = CommitRead {
                offset,
                is_at_log_end: self.lag_in_records() == 0 || self.lag_may_be_transaction_marker,
                at: context.commits_read_at,
                new_rewind: self.rewound.filter(|_| has_owner_moved_back),
                outage: context.outage_before_poll.unwrap_or_default(),
            };
            ledger.follow_rewinds(topic, partition, read);
        }
        self.rewound = ledger.repeated_rewind(topic, partition).or(self.rewound);
    }

    fn judge_advance(&mut self, step: CommitStep, ledger: &mut Ledger, speed: ReadingSpeed, context: &PollContext<'_>) {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        let unread = self.unread_offsets_in(step, speed, context);
        let is_settled = !unread.gone.is_empty() || unread.skipped.as_ref().is_some_and(|(kind, _)| kind.is_lost());
        if let Some(((kind, _), earlier)) = unread.skipped.as_ref().zip(step.maybe_from)
            && let Some(reason) = kind.skip_reason()
        {
            ledger.add(
                topic,
                partition,
                UnreadKind::PossiblySkipped(reason),
                earlier..step.from,
                context.commits_read_at,
            );
        }
        self.has_passed_unread_offsets = self.enter(unread, ledger, context);
        let open = if is_settled { None } else { self.jump_that_awaits_log_start(step, speed, context) };
        if let Some(jump) = open {
            ledger.keep_open(topic, partition, jump);
        }
        ledger.advance(topic, partition, step.to);
        if self.has_passed_unread_offsets || step.reset.is_some() {
            // Offsets that were not read are no throughput.
            (self.commit_advance, self.has_offset_discontinuity) = (None, true);
        } else {
            self.remember_reading_step(step);
        }
    }

    /// Returns whether the ledger took any of the offsets.
    fn enter(&self, unread: UnreadOffsets, ledger: &mut Ledger, context: &PollContext<'_>) -> bool {
        let mut has_entered = false;
        for (kind, offsets) in [(UnreadKind::Gone, unread.gone)].into_iter().chain(unread.skipped) {
            has_entered |= ledger.add(self.poll.topic, self.poll.partition, kind, offsets, context.commits_read_at);
        }
        has_entered
    }

    /// The step, if it left a backlog faster than reading explains, and the log start is older than it.
    fn jump_that_awaits_log_start(
        &self,
        step: CommitStep,
        speed: ReadingSpeed,
        context: &PollContext<'_>,
    ) -> Option<Jump> {
        let has_waited = self.commit_advance.is_some_and(|advance| advance.preceding_commit_pause >= MIN_ABSENCE);
        let is_start_older = || self.log.newest_start().is_none_or(|(read_at, _)| read_at < context.commits_read_at);
        let is_in_question = (self.had_backlog() || has_waited || step.gap.is_some())
            && !(step.is_first_commit || step.follows_unseen_time || context.poll.is_history_replay)
            && self.poll.facts.start <= Some(step.from)
            && is_start_older();
        if !is_in_question {
            return None;
        }
        self.jump(
            step,
            if step.has_new_owner { 0.0 } else { self.records_read_in(step, speed, context)? },
            speed,
            context,
        )
    }

    fn judge_open_jumps(&mut self, ledger: &mut Ledger, context: &PollContext<'_>) {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        if !ledger.has_open_jumps(topic, partition) {
            return;
        }
        let Some((read_at, log_start)) = self.log.newest_start() else { return };
        for jump in ledger.take_jumps_before(topic, partition, read_at) {
            // A log start at the new commit, or beyond it, has followed the consumer.
            if jump.from < log_start && log_start < jump.to && !self.track.purge_evidence.is_repartition_by_name {
                ledger.withdraw_possible_leap(topic, partition, &jump);
                self.has_offset_discontinuity |= self.enter(jump.unread_offsets(log_start), ledger, context);
            }
        }
    }

    fn shows_start_at_oldest(&self, step: CommitStep, context: &PollContext<'_>) -> bool {
        let was_expired = self.track.lagging_or_unassigned_state.log_start_beyond_commit.is_some();
        let has_started_over = step.is_first_commit || (step.has_new_owner && was_expired);
        has_started_over && !step.follows_unseen_time && self.is_below_earlier_log_end(step, context)
    }

    /// Whether the commit is below where the log ended before the consumer can have started over.
    fn is_below_earlier_log_end(&self, step: CommitStep, context: &PollContext<'_>) -> bool {
        let earlier = context.commits_read_at.minus(self.longest_reading_time(step, context));
        let end = step.gap.and_then(|gap| gap.log_end_before).or_else(|| self.log.end_at(earlier));
        end.is_some_and(|end| step.to < end)
    }

    /// A poll sees a new owner only some time after it has joined.
    pub(super) fn longest_reading_time(&self, step: CommitStep, context: &PollContext<'_>) -> Duration {
        self.reading_time(step, context) + context.poll.max_fresh_age
    }

    fn remember_reading_step(&mut self, step: CommitStep) {
        let Some(advance) = self.commit_advance else { return };
        let records = step.to.abs_diff(step.from);
        // A step over deleted offsets may hide a small jump, and must not raise the measure for the next one.
        if self.poll.facts.start > Some(step.from)
            && let Some(last) = self.track.lagging_or_unassigned_state.last_step_on_backlog
            && records as f64 > last.records_in(Duration::ZERO)
        {
            return;
        }
        // Nobody knows when a new owner began to read.
        let shows_speed = self.lag_in_records() > records && !step.has_new_owner && !step.follows_unseen_time;
        let last_step = shows_speed.then(|| ReadingStep::new(records, advance.time.longest_record_wait));
        if last_step != self.track.lagging_or_unassigned_state.last_step_on_backlog {
            self.track.lagging_or_unassigned_state.to_mut().last_step_on_backlog = last_step;
        }
    }

    /// Remembers what the next step will need to know about the log at this poll's commit.
    fn remember_log_at_commit(&mut self) {
        let log_start = self.poll.facts.start.filter(|_| matches!(self.lag, PartitionLag::Expired { .. }));
        let has_record = self.poll.recordless_offsets_after_commit == Some(0);
        let state = &mut self.track.lagging_or_unassigned_state;
        if self.lag.records().is_some()
            && (log_start, has_record) != (state.log_start_beyond_commit, state.has_record_at_commit)
        {
            let state = state.to_mut();
            (state.log_start_beyond_commit, state.has_record_at_commit) = (log_start, has_record);
        }
    }

    /// False if the offsets after the previous commit may all belong to aborted transactions.
    pub(super) fn holds_committed_records(&self) -> bool {
        !self.log.has_transactions() || self.track.lagging_or_unassigned_state.has_record_at_commit
    }

    fn unread_offsets_in(&self, step: CommitStep, speed: ReadingSpeed, context: &PollContext<'_>) -> UnreadOffsets {
        let log_start = self.poll.facts.start.filter(|start| !self.may_be_purge(*start, step));
        let first_readable = log_start.map_or(step.from, |start| start.clamp(step.from, step.to));
        if let Some(kind) = step.reset
            && (kind.is_lost() || first_readable == step.from || !step.follows_unseen_time)
        {
            let kind = UnreadKind::skipped(SkipReason::OffsetReset, kind.is_lost() && self.holds_committed_records());
            return UnreadOffsets { gone: step.from..first_readable, skipped: Some((kind, first_readable..step.to)) };
        }
        if step.follows_unseen_time {
            return self.unread_offsets_in_unseen_step(step, first_readable, context);
        }
        let leap = || UnreadOffsets { skipped: self.leap(step, speed, context), ..UnreadOffsets::default() };
        let expired = first_readable.abs_diff(step.from);
        // A new owner has fetched nothing, so even a single expired offset puts it out of range.
        let read = if step.is_first_commit || (step.has_new_owner && expired > 0) {
            Some(0.0)
        } else if expired <= u64::from(!self.had_backlog()) {
            // A single expired offset may be a transaction marker, which a consumer without a backlog has passed.
            return leap();
        } else {
            self.records_read_in(step, speed, context)
        };
        let Some(read) = read else { return step.in_doubt(step.from, first_readable, context) };
        self.jump(step, read, speed, context).map_or_else(leap, |jump| jump.unread_offsets(first_readable))
    }

    /// The step as a jump; `None` if reading about `read` records explains it.
    fn jump(&self, step: CommitStep, read: f64, speed: ReadingSpeed, context: &PollContext<'_>) -> Option<Jump> {
        (step.to.abs_diff(step.from) as f64 > MAX_STEP_VARIATION * read).then(|| Jump {
            from: step.from,
            to: step.to,
            unread_until: step.to.saturating_sub(read as i64),
            start_at_end: self.start_at_end(step, speed, context),
            at: context.commits_read_at,
        })
    }

    fn had_backlog(&self) -> bool {
        self.track.lagging_or_unassigned_state.last_step_on_backlog.is_some()
    }

    /// An application that purges what it has read moves the log start past a commit that lagtop saw a moment ago. The
    /// log start also follows a slow consumer that retention is about to reach, but does not hit its new commit.
    fn may_be_purge(&self, log_start: i64, step: CommitStep) -> bool {
        let purge = self.track.purge_evidence;
        purge.is_repartition_by_name
            || (purge.log_start_follows_commit() && (!self.had_backlog() || log_start == step.to))
    }

    /// How many records a running consumer has probably read in this step. It works through what it has fetched even if
    /// retention has deleted that. `None` if nothing shows its speed, and nothing suggests a jump either.
    fn records_read_in(&self, step: CommitStep, speed: ReadingSpeed, context: &PollContext<'_>) -> Option<f64> {
        let state = &self.track.lagging_or_unassigned_state;
        let elapsed = self.reading_time(step, context);
        let by_throughput = |throughput: f64| {
            // A consumer that had read for longer would have committed in between.
            let longest = speed.next_commit_late_after.unwrap_or_default().max(context.poll.max_fresh_age);
            throughput * elapsed.min(longest).as_secs_f64()
        };
        let has_left_deleted_offsets = state.log_start_beyond_commit.is_some_and(|start| step.to >= start);
        let by_last_step = state.last_step_on_backlog.map(|last| last.records_in(elapsed));
        by_last_step.or_else(|| speed.throughput.map(by_throughput)).or(has_left_deleted_offsets.then_some(0.0))
    }

    /// For how long the consumer can have read before it made this commit, as far as lagtop saw.
    fn reading_time(&self, step: CommitStep, context: &PollContext<'_>) -> Duration {
        let watched = || context.commits_read_at.since(self.track.watched_since.unwrap_or(context.commits_read_at));
        let time = match self.commit_advance {
            Some(CommitAdvance { time_since_handover: Some(owned_for), .. }) => owned_for,
            Some(advance) if !step.is_first_commit => advance.time.longest_record_wait,
            _ => watched(),
        };
        time.max(step.gap.map_or(Duration::ZERO, |gap| gap.length)).max(Duration::from_secs(1))
    }

    /// Progress in a time that lagtop did not see is no jump. Only what it saw expire before is certainly gone.
    fn unread_offsets_in_unseen_step(
        &self,
        step: CommitStep,
        first_readable: i64,
        context: &PollContext<'_>,
    ) -> UnreadOffsets {
        let state = &self.track.lagging_or_unassigned_state;
        let gone_until = state.log_start_beyond_commit.map_or(step.from, |start| start.clamp(step.from, step.to));
        // The log start also passes the old commit of a consumer that keeps up, if the gap is longer than the retention.
        let kept_up = self.track.usual_commit_pause().is_some() && !self.had_backlog();
        let was_at_risk = gone_until > step.from || step.has_new_owner || !kept_up;
        if step.is_first_commit || (first_readable > step.from && was_at_risk) {
            step.in_doubt(gone_until, first_readable, context)
        } else {
            UnreadOffsets::default()
        }
    }

    /// A consumer without a valid offset starts over at the start or at the end of the log, as `auto.offset.reset` says.
    fn start_at_end(&self, step: CommitStep, speed: ReadingSpeed, context: &PollContext<'_>) -> Option<StartAtEnd> {
        let assigned_at = context.commits_read_at.minus(self.reading_time(step, context));
        let was_empty = step.is_first_commit && self.log.end_at(assigned_at).is_some_and(|end| end <= step.from);
        if context.resumes_at_oldest || self.is_below_earlier_log_end(step, context) || was_empty {
            return None;
        }
        let most_read = if context.start_position == StartPosition::Given(Reset::Latest) {
            Some(0)
        } else {
            self.most_offsets_read(self.longest_reading_time(step, context), speed, MIN_SKIP_STEP_FACTOR)
        };
        Some(StartAtEnd {
            reason: if step.is_first_commit { SkipReason::MissingCommit } else { SkipReason::ExpiredCommit },
            most_read: most_read.filter(|_| self.holds_committed_records()),
            lag: self.lag_in_records(),
        })
    }

    /// `None` in a compacted log, whose offsets have holes.
    pub(super) fn most_offsets_read(&self, time: Duration, speed: ReadingSpeed, factor: f64) -> Option<u64> {
        (!self.poll.is_compacted).then(|| (speed.upper_bound(factor) * time.as_secs_f64()) as u64)
    }
}
