//! Whether a stalled partition only waits for its turn. Clients work through one partition's fetch before the next, so
//! a partition may stand still for minutes and still share the trend of its owner.
//!
//! The price is that a stuck partition goes unnoticed for as long as its owner reads older records elsewhere. If it
//! sticks during a recovery, the group pages again after five minutes, but as LAGGING.

use std::time::Duration;

use super::applied_limit::StalledCommit;
use super::consumer::ConsumerState;
use super::track::PartitionReading;
use super::track::ages::TimeLagPlateau;
use super::track::backlog::{BacklogState, FetchStarvation, NewestConsumedWriteTime};
use super::{AgeTrend, GroupPoll, PollContext};
use crate::diagnosis::evidence::{Direction, TimeLag};
use crate::diagnosis::tuning::{AGE_MARGIN, BATCH_GROWTH_FACTOR, COMMIT_GRACE, MIN_OVERTAKING_LEAD};
use crate::model::At;

impl BacklogState {
    /// Records the trend of the owner's lag, and returns the trend that applies to this partition. A new owner needs
    /// some commits to show a trend, so the previous trend applies until then.
    fn observe_owner_trend(&mut self, owner: &ConsumerState<'_>) -> Direction {
        if owner.newest_consumed_write_time.is_some() && self.has_trend() {
            self.longest_batch_time = self.longest_batch_time.max(owner.commit_pause_before_this_poll);
        }
        self.longest_batch_time =
            self.longest_batch_time.max(owner.batch_time_with_background_commits().mul_f64(BATCH_GROWTH_FACTOR));
        // An owner that has more to read than before may no longer gain.
        let is_void = owner.silence.is_stalled || (owner.has_gained_partitions && self.trend == Direction::Falling);
        self.trend = if is_void { Direction::Unknown } else { owner.trend.direction.unwrap_or(self.trend) };
        self.trend
    }
}

/// Updates whether the owner is skipping this partition, from the records that it has just committed in its others.
fn update_fetch_starvation(
    reading: &mut PartitionReading<'_>,
    owner: &ConsumerState<'_>,
    (stalled_for, patience): (Duration, Duration),
    context: &PollContext<'_>,
) {
    let (now, age) = (context.poll.now, reading.oldest_unread_record_age.map_or(Duration::ZERO, |age| age.time));
    let has_moved = reading.track.commit_moved_at.is_some();
    // In a rebalance, all partitions are unassigned. The last commits of their members pass over no other one.
    let is_read = reading.poll.owner_member_index.is_some()
        || owner.time_since_non_member_commit.is_some_and(|ago| Some(ago) == owner.time_since_last_seen_commit_advance);
    match (owner.newest_consumed_write_time, reading.commit_advance) {
        (Some(read_frontier), None) if !stalled_for.is_zero() && is_read => {
            // A partition may miss the first fetch of its new owner, and come last in the second.
            let owned_for = reading
                .track
                .anomalies
                .owner_changes
                .map_or(Duration::MAX, |handover| now.since(handover.first_owner_at));
            let may_miss_first_fetch =
                owner.tracker.progress.commits_in_background && reading.track.anomalies.owner_changes.is_some();
            let has_blocked_handler = has_blocked_handler(reading, owner, stalled_for);
            let backlog = &mut reading.track.lagging_or_unassigned_state.to_mut().backlog;
            backlog.reset_starvation_after_rebalance(
                context.rebalanced_at,
                backlog.unexplained_stall_time(stalled_for, now),
            );
            backlog.observe_commit_of_other_partition(
                read_frontier,
                stalled_for,
                age,
                (has_moved, may_miss_first_fetch),
                now,
            );
            // A client with a small fetch may get to this partition only when the others are done.
            if owner.drains_some_backlogs && !backlog.is_stuck() {
                backlog.fetch_starvation = backlog.fetch_starvation.while_owner_is_busy(now);
            }
            if has_blocked_handler && !backlog.is_stuck() {
                backlog.fetch_starvation = FetchStarvation::Overtaken { is_proven: true };
            }
            if backlog.fetch_starvation == (FetchStarvation::Overtaken { is_proven: true })
                && stalled_for.min(owned_for) > patience
            {
                backlog.fetch_starvation = FetchStarvation::Stuck;
            }
        }
        _ if reading.track.commit_moved_at == Some(context.commits_read_at)
            || reading.track.anomalies.blocked_by_transaction_at == Some(now)
            || reading.time_lag == TimeLag::None =>
        {
            reading.track.lagging_or_unassigned_state.update_if_present(|trouble| {
                (trouble.backlog.fetch_starvation, trouble.backlog.owner_last_read_older_records_at) =
                    (FetchStarvation::Waits, None);
            });
        }
        _ => {}
    }
}

/// Whether the partition's own handler has stopped, in a client whose partitions take no turns. Such a partition may
/// still wait for the next fetch, which its neighbours hold up. But then it has read all that it had, so its unread
/// records are newer than its stop, or than those that the neighbours read.
fn has_blocked_handler(reading: &PartitionReading<'_>, owner: &ConsumerState<'_>, stalled_for: Duration) -> bool {
    if !owner.tracker.program.reads_partitions_in_parallel() || stalled_for < MIN_OVERTAKING_LEAD {
        return false;
    }
    let Some(NewestConsumedWriteTime::Known(read_elsewhere)) = owner.newest_consumed_write_time else { return false };
    reading.time_lag.at_least() > Some(stalled_for + AGE_MARGIN)
        && reading.commit_write_time.is_some_and(|written| written.earliest <= Some(read_elsewhere))
}

/// How long a commit has stood still, and what the partition's owner did meanwhile.
#[derive(Clone, Copy)]
pub(super) struct CommitStall {
    pub stalled_commit: StalledCommit,
    /// How long the current owner has had the chance to commit this partition without doing so.
    pub owner_time_without_commit: Duration,
    /// How long the commit may stand still before it is overdue.
    pub commit_overdue_after: Duration,
    pub owner_advances_any_partition: bool,
    pub is_passed_over_by_owner: bool,
}

impl CommitStall {
    /// Updates the partition's stall with one poll. `blocked_by_transaction_at` is when an open transaction last
    /// blocked the commit.
    pub(super) fn observe(
        reading: &mut PartitionReading<'_>,
        owner: &ConsumerState<'_>,
        owner_overdue_after: Duration,
        blocked_by_transaction_at: Option<At>,
        context: &PollContext<'_>,
    ) -> Self {
        let (now, age) = (context.poll.now, reading.oldest_unread_record_age.unwrap_or_default().time);
        let is_exact = matches!(reading.time_lag, TimeLag::Known { .. });
        let stalled_for = reading.track.stalled_for(now).min(if is_exact { age } else { Duration::MAX });
        let usual_commit_pause = reading.track.usual_commit_pause().unwrap_or_default().max(context.usual_commit_pause);
        let patience = context.limits.commit_overdue_after(owner_overdue_after, reading, context);

        // An owner does not pass over what it cannot read.
        let readable_for = blocked_by_transaction_at.map_or(stalled_for, |at| stalled_for.min(now.since(at)));
        update_fetch_starvation(reading, owner, (readable_for, patience), context);
        let backlog = reading.track.lagging_or_unassigned_state.backlog;
        let is_overtaken = backlog.is_passed_over_by_owner();

        let within = |ago: Option<Duration>| ago.is_some_and(|ago| ago <= patience);
        let in_turn = within(owner.time_since_last_seen_commit_advance)
            && !is_overtaken
            && !stalled_for.is_zero()
            && reading.track.commit_unchanged_for(now) > owner.silence.lasted;
        if reading.poll.owner_member_index.is_some() {
            reading.track.anomalies.update_if_present(|anomalies| {
                anomalies.owner_changes.iter_mut().for_each(|changes| changes.awaits_turn = in_turn);
            });
        }

        // A new owner gets time for a commit of its own. So does one whose last commits may have been in the
        // partitions that it gave up. Neither takes back a proof.
        let handover = reading.track.anomalies.owner_changes.map(|changes| changes.commit_awaited_since);
        let gave_up_partitions_at =
            if within(owner.time_since_last_seen_commit_advance) { None } else { owner.lost_partitions_at };
        let began = if backlog.is_stuck() { None } else { handover.max(gave_up_partitions_at) };
        let mut silent = began.map_or(readable_for, |since| readable_for.min(now.since(since)));
        // A useless restart must not put off the page, so a member that takes over from a silent one inherits its clock.
        if owner.silence.has_only_old_commits
            && backlog.fetch_starvation == FetchStarvation::Waits
            && backlog.owner_last_read_older_records_at.is_none()
        {
            silent = silent.max(readable_for.min(owner.silence.lasted));
        }
        let is_handed_over = reading.poll.owner_member_index.is_none()
            || handover.is_some()
            || within(owner.lost_partitions_at.map(|at| now.since(at)));
        let owner_moves = within(owner.time_since_last_seen_commit_advance.map(|ago| ago + COMMIT_GRACE))
            || (backlog.is_stuck() && is_handed_over);
        let standstill = StalledCommit {
            stalled_for,
            unexplained_stall_time: backlog.unexplained_stall_time(stalled_for, now),
            is_queued_behind_other_partitions: in_turn,
            usual_commit_pause,
        };
        Self {
            stalled_commit: standstill,
            owner_time_without_commit: silent,
            commit_overdue_after: patience,
            owner_advances_any_partition: owner_moves,
            is_passed_over_by_owner: is_overtaken,
        }
    }

    /// Whether an event is more recent than the time after which a commit is overdue. `ago` is the time since the
    /// event, or `None` if it never happened.
    pub(super) fn is_within_commit_timeout(self, ago: Option<Duration>) -> bool {
        ago.is_some_and(|ago| ago <= self.commit_overdue_after)
    }

    /// Whether the partition's consumer has stalled or keeps skipping it, so that only producers change its lag.
    pub(super) fn is_not_being_consumed(self, owner: &ConsumerState<'_>) -> bool {
        (self.is_passed_over_by_owner && self.owner_time_without_commit > self.commit_overdue_after)
            || owner.silence.is_stalled
    }
}

/// The trend of the owner's total lag, for use as this partition's trend; `Unknown` if the owner may be skipping this
/// partition.
pub(super) fn owner_lag_trend_for_partition(
    reading: &PartitionReading<'_>,
    trend: Direction,
    stall: CommitStall,
) -> Direction {
    let is_older_than_watch = reading.track.commit_moved_at.is_none()
        && reading.oldest_unread_record_age.unwrap_or_default().time > 2 * stall.stalled_commit.stalled_for;
    match (reading.track.lagging_or_unassigned_state.backlog.fetch_starvation, trend) {
        (FetchStarvation::Passed(_) | FetchStarvation::PassedInFirstFetch(_), Direction::Falling)
            if is_older_than_watch =>
        {
            Direction::Unknown
        }
        (FetchStarvation::Overtaken { .. } | FetchStarvation::Stuck, _)
        | (FetchStarvation::Doubtful, Direction::Falling) => Direction::Unknown,
        _ => trend,
    }
}

/// The trend of a partition's backlog by the rates of its owner, and whether the age of its records is steady.
pub(super) fn backlog_trends(
    reading: &mut PartitionReading<'_>,
    owner: &ConsumerState<'_>,
    limit: Duration,
    poll: &GroupPoll<'_>,
) -> (Direction, AgeTrend) {
    let (age, pause) = (
        reading.oldest_unread_record_age.unwrap_or_default(),
        owner.silence.next_commit_late_after.unwrap_or_default() / 2,
    );
    let trouble = reading.track.lagging_or_unassigned_state.to_mut();
    let trend = trouble.backlog.observe_owner_trend(owner);
    if let Some(ages) = &mut trouble.time_lag_plateau {
        // Where a recovery turns into a slow loss, the age stays level for some minutes. That must not end the matter.
        ages.has_backlog_grown |= poll.recovery.pages_for_failure();
    }
    // The age of a backlog that was growing hardly falls at first when it drains.
    let ages = trouble.time_lag_plateau.filter(|ages| !ages.has_backlog_grown || trend != Direction::Falling);
    let Some(level) = ages.and_then(|ages| ages.steady_time_lag_above_limit(age, pause, limit)) else {
        return (trend, AgeTrend::Unsettled);
    };
    // While an owner drains older records, its other partitions wait equally long for each of their turns.
    if trend == Direction::Falling && owner.oldest_record_age > level + MIN_OVERTAKING_LEAD {
        trouble.time_lag_plateau = Some(TimeLagPlateau::starting_at(age, poll.now));
        return (trend, AgeTrend::Unsettled);
    }
    // What an owner reads at a steady age may be its input, not its limit.
    trouble.backlog.recent_owner_throughputs = [None; 2];
    (Direction::Flat, AgeTrend::Steady(level))
}
