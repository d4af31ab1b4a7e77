//! Which offsets a commit has passed without reading them, for the group's [`Ledger`].
//!
//! One step of a commit can hold two ranges. The part below the log start is *gone*, as far as the consumer had not
//! fetched it. The rest is *skipped* only if reading cannot explain it. A consumer that keeps up shows no upper bound of
//! its speed, so a jump to the log end often looks just like a quick read, and is only *possibly skipped*.

use std::ops::Range;
use std::time::Duration;

use super::trouble::ReadingStep;
use super::{CommitAdvance, PartitionReading, PartitionTrack};
use crate::diagnosis::evidence::ledger::{Ledger, SkipReason, UnreadKind, UnreadRange};
use crate::diagnosis::evidence::tracker::{PartitionPoll, PollContext, StartPosition};
use crate::diagnosis::evidence::{PartitionLag, Reset};
use crate::diagnosis::tuning::{
    MAX_ASSUMED_COMMIT_INTERVAL, MAX_PLAUSIBLE_READ_RATE, MAX_STEP_VARIATION, MIN_ABSENCE, MIN_JOB_RUN_TIME,
    MIN_LEAP_RECORDS, MIN_LEAP_SPEED_FACTOR, MIN_SKIP_STEP_FACTOR,
};
use crate::model::Evidence;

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
    from: i64,
    to: i64,
    is_first_commit: bool,
    has_new_owner: bool,
    /// Whether lagtop could not read the commits for a while before this one.
    follows_unseen_time: bool,
}

impl CommitStep {
    /// The first commit of a group whose earlier commit, `expired`, was deleted.
    pub(in crate::diagnosis::evidence::tracker) fn after_expiry(expired: i64, commit: i64) -> Self {
        Self { from: expired, to: commit, is_first_commit: true, has_new_owner: true, follows_unseen_time: false }
    }
}

/// The offsets in one step that were not read.
#[derive(Default)]
struct UnreadOffsets {
    gone: Range<i64>,
    skipped: Option<(UnreadKind, Range<i64>)>,
}

impl UnreadOffsets {
    /// A step in which the consumer may have lost its offset, although lagtop has seen too little to tell.
    fn in_doubt(step: CommitStep, gone_until: i64, first_readable: i64, context: &PollContext<'_>) -> Self {
        let until = if context.resumes_at_oldest { first_readable } else { step.to };
        let kind = UnreadKind::PossiblySkipped(SkipReason::Unobserved);
        Self { gone: step.from..gone_until, skipped: Some((kind, gone_until..until)) }
    }
}

impl PartitionTrack {
    /// Notes where the group ought to begin in a partition that has had no commit, whose topic it reads otherwise. A member that
    /// has owned it all along may have begun at the end on purpose, as a new group does.
    pub(in crate::diagnosis::evidence::tracker) fn expect_first_commit(
        &mut self,
        poll: &PartitionPoll<'_>,
        is_added: bool,
        context: &PollContext<'_>,
    ) {
        let expected = if !self.was_assigned() {
            if is_added { Some(0) } else { poll.facts.start.filter(|_| poll.owner_member_index.is_none()) }
        } else if self.unassigned_for(context.poll.now) >= MIN_ABSENCE {
            self.anomalies.log_end_when_seen_without_commit
        } else {
            None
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
        let has_new_owner = self.anomalies.owner_changes.is_some();
        let follows_unseen_time = self.anomalies.has_missed_commits || context.outage_before_poll.is_some();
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
        });
        let is_first_commit = previous.is_none();
        let from = from.filter(|from| *from != commit.offset || is_first_commit)?;
        Some(CommitStep { from, to: commit.offset, is_first_commit, has_new_owner, follows_unseen_time })
    }
}

impl PartitionReading<'_> {
    /// Enters what this poll's commit has passed without reading, and takes out what it will read again.
    pub(in crate::diagnosis::evidence::tracker) fn update_ledger(
        &mut self,
        ledger: &mut Ledger,
        speed: ReadingSpeed,
        context: &PollContext<'_>,
    ) {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        if self.has_new_log {
            ledger.forget_offsets(topic, partition);
        }
        match self.commit_step {
            Some(step) if step.to > step.from => {
                let UnreadOffsets { gone, skipped } = self.unread_offsets_in(step, speed, context);
                for (kind, offsets) in [(UnreadKind::Gone, gone)].into_iter().chain(skipped) {
                    if let Some(range) = UnreadRange::new(kind, offsets, context.commits_read_at) {
                        ledger.add(topic, partition, range);
                        self.has_passed_unread_offsets = true;
                    }
                }
                if self.has_passed_unread_offsets {
                    // Offsets that were not read are no throughput.
                    (self.commit_advance, self.has_offset_discontinuity) = (None, true);
                } else {
                    self.remember_reading_step(step);
                }
            }
            Some(step) if step.to < step.from => ledger.read_again_from(topic, partition, step.to),
            _ => {}
        }
        self.remember_log_start_beyond_commit();
        self.recent_loss = ledger.recent_loss(topic, partition, context.poll.now);
    }

    /// Whether this poll's commit shows that a new owner had no valid offset, and began at the oldest record. Ask before
    /// [`Self::update_ledger`].
    pub(in crate::diagnosis::evidence::tracker) fn shows_start_at_oldest(&self, context: &PollContext<'_>) -> bool {
        self.commit_step.is_some_and(|step| {
            let was_expired = self.track.lagging_or_unassigned_state.log_start_beyond_commit.is_some();
            let has_started_over = step.is_first_commit || (step.has_new_owner && was_expired);
            has_started_over && !step.follows_unseen_time && self.is_below_earlier_log_end(step, context)
        })
    }

    /// Whether the commit is below where the log ended before the consumer can have started over.
    fn is_below_earlier_log_end(&self, step: CommitStep, context: &PollContext<'_>) -> bool {
        let earlier = context.commits_read_at.minus(self.longest_reading_time(step, context));
        self.log.end_at(earlier).is_some_and(|end| step.to < end)
    }

    /// A poll sees a new owner only some time after it has joined.
    fn longest_reading_time(&self, step: CommitStep, context: &PollContext<'_>) -> Duration {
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

    fn remember_log_start_beyond_commit(&mut self) {
        let log_start = self.poll.facts.start.filter(|_| matches!(self.lag, PartitionLag::Expired { .. }));
        if self.lag.records().is_some() && log_start != self.track.lagging_or_unassigned_state.log_start_beyond_commit {
            self.track.lagging_or_unassigned_state.to_mut().log_start_beyond_commit = log_start;
        }
    }

    fn unread_offsets_in(&self, step: CommitStep, speed: ReadingSpeed, context: &PollContext<'_>) -> UnreadOffsets {
        let log_start = self.poll.facts.start.filter(|start| !self.may_be_purge(*start, step));
        let first_readable = log_start.map_or(step.from, |start| start.clamp(step.from, step.to));
        if self.commit_advance.is_some_and(|advance| self.is_offset_reset(advance, context)) {
            let skipped = (UnreadKind::Skipped(SkipReason::OffsetReset), first_readable..step.to);
            return UnreadOffsets { gone: step.from..first_readable, skipped: Some(skipped) };
        }
        if step.follows_unseen_time {
            return self.unread_offsets_in_unseen_step(step, first_readable, context);
        }
        if step.is_first_commit || step.has_new_owner {
            // A new owner has fetched nothing, so even a single expired offset puts it out of range.
            let skipped = if step.is_first_commit || first_readable > step.from {
                self.skip_to_log_end(step, first_readable..step.to, speed, context)
            } else {
                self.leap(step, speed, context)
            };
            return UnreadOffsets { gone: step.from..first_readable, skipped };
        }
        let leap = || UnreadOffsets { skipped: self.leap(step, speed, context), ..UnreadOffsets::default() };
        // A single expired offset may be a transaction marker, which a consumer without a backlog has passed.
        if first_readable.abs_diff(step.from) <= u64::from(!self.had_backlog()) {
            return leap();
        }
        let Some(read) = self.records_read_in(step, speed, context) else {
            return UnreadOffsets::in_doubt(step, step.from, first_readable, context);
        };
        if step.to.abs_diff(step.from) as f64 <= MAX_STEP_VARIATION * read {
            return leap();
        }
        let unread_until = step.to.saturating_sub(read as i64);
        UnreadOffsets {
            gone: step.from..first_readable.min(unread_until),
            skipped: self.skip_to_log_end(step, first_readable..unread_until, speed, context),
        }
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
        time.max(Duration::from_secs(1))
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
            UnreadOffsets::in_doubt(step, gone_until, first_readable, context)
        } else {
            UnreadOffsets::default()
        }
    }

    /// A consumer without a valid offset starts over at the start or at the end of the log, as `auto.offset.reset` says.
    /// `passed` are the readable offsets that it has skipped in the second case.
    fn skip_to_log_end(
        &self,
        step: CommitStep,
        passed: Range<i64>,
        speed: ReadingSpeed,
        context: &PollContext<'_>,
    ) -> Option<(UnreadKind, Range<i64>)> {
        let assigned_at = context.commits_read_at.minus(self.reading_time(step, context));
        let was_empty = step.is_first_commit && self.log.end_at(assigned_at).is_some_and(|end| end <= step.from);
        if context.resumes_at_oldest || self.is_below_earlier_log_end(step, context) || was_empty || passed.is_empty() {
            return None;
        }
        let records = passed.end.abs_diff(passed.start);
        let time = self.longest_reading_time(step, context);
        let is_beyond_reading = self.is_beyond_reading(records, time, speed, MIN_SKIP_STEP_FACTOR);
        let reason = if step.is_first_commit { SkipReason::MissingCommit } else { SkipReason::ExpiredCommit };
        if is_beyond_reading || context.start_position == StartPosition::Given(Reset::Latest) {
            return Some((UnreadKind::Skipped(reason), passed));
        }
        // After a long hang, every readable offset is beyond where the log ended before.
        let is_nearer_to_end = records > self.lag_in_records();
        is_nearer_to_end.then_some((UnreadKind::PossiblySkipped(reason), passed))
    }

    /// A commit that passes most of an old backlog at once, although the consumer had a valid offset.
    fn leap(
        &self,
        step: CommitStep,
        speed: ReadingSpeed,
        context: &PollContext<'_>,
    ) -> Option<(UnreadKind, Range<i64>)> {
        let last_step = self.track.lagging_or_unassigned_state.last_step_on_backlog?;
        let elapsed = self.commit_advance?.time.longest_record_wait.max(Duration::from_secs(1));
        let records = step.to.abs_diff(step.from);
        let usual_records = last_step.records_per_second().max(speed.peak_throughput) * elapsed.as_secs_f64();
        let is_leap = records as f64 > MIN_LEAP_SPEED_FACTOR * usual_records
            && records >= MIN_LEAP_RECORDS
            && records > self.lag_in_records()
            && !self.poll.is_compacted
            && context.commits_read_at.since(self.log.write_time_of(step.from)?.latest)
                > context.poll.thresholds.time_lag;
        if !is_leap {
            return None;
        }
        // A sudden recovery looks the same, unless lagtop saw that the backlog began without a slowdown.
        let speed = ReadingSpeed { capacity: speed.kept_up_with.and(speed.capacity), ..speed };
        let kind = if self.is_beyond_reading(records, elapsed, speed, MIN_LEAP_SPEED_FACTOR) {
            UnreadKind::Skipped(SkipReason::Leap)
        } else {
            UnreadKind::PossiblySkipped(SkipReason::Leap)
        };
        let read = speed.throughput.unwrap_or(0.0) * elapsed.as_secs_f64();
        Some((kind, step.from..step.to.saturating_sub(read as i64)))
    }

    fn is_beyond_reading(&self, offsets: u64, time: Duration, speed: ReadingSpeed, factor: f64) -> bool {
        // The offsets of a compacted log have holes.
        !self.poll.is_compacted && offsets as f64 > speed.upper_bound(factor) * time.as_secs_f64()
    }

    /// Whether the commit looks like an offset reset by an admin tool, because it moved while the group had no members.
    fn is_offset_reset(&self, advance: CommitAdvance, context: &PollContext<'_>) -> bool {
        let (group, track) = (context.poll, &self.track);
        let unseen = context.commits_read_at.since(context.previous_read_at.unwrap_or(context.commits_read_at));
        let sees_every_run = group.description.evidence == Evidence::Log || unseen <= MIN_JOB_RUN_TIME;
        // Otherwise this may be the first commit that lagtop sees of a consumer that assigns itself.
        let had_stopped = track.owner.is_some() || advance.preceding_commit_pause > MAX_ASSUMED_COMMIT_INTERVAL;
        track.commit_count_while_unassigned() == 1
            && group.kind.is_consumer()
            && group.description.members.is_empty()
            && !group.description.simple
            && had_stopped
            && sees_every_run
            // The last commit of a member may arrive a poll later than the news that it has left.
            && group.time_since_rebalance().is_none_or(|ago| ago > unseen + unseen.min(MIN_JOB_RUN_TIME))
    }
}
