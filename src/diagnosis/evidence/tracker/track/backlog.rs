//! What a partition remembers of its backlog across owners: whether it is passed over, its trend, and their speeds.

use std::time::Duration;

use xxhash_rust::xxh3::xxh3_64;

use crate::diagnosis::evidence::Direction;
use crate::diagnosis::tuning::{MAX_ASSUMED_COMMIT_INTERVAL, MIN_OVERTAKING_LEAD};
use crate::model::{At, Name};

/// The write time of the newest record that a consumer has just committed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::diagnosis::evidence::tracker) enum NewestConsumedWriteTime {
    /// The committed records are older than the known history of their logs.
    Old,
    /// The history of the logs is unknown, but they have no lag now, so the time of the commit is used as the write
    /// time.
    Assumed(At),
    /// The newest committed record was written at this time or later.
    Known(At),
}

/// What lagtop remembers about a partition's backlog. This state outlasts a change of the owner.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::diagnosis::evidence::tracker) struct BacklogState {
    pub fetch_starvation: FetchStarvation,
    /// When the partition's owner was last seen working on older records of other partitions.
    pub owner_last_read_older_records_at: Option<At>,
    /// The latest lag trend that was measured from the commits of a member that owned this partition.
    pub trend: Direction,
    /// The longest time between two commits of an owner since the backlog began.
    pub longest_batch_time: Duration,
    /// The last two owners that worked on the backlog, newest first: a hash of the member id, and the member's lowest
    /// throughput in records per second.
    pub recent_owner_throughputs: [Option<(u64, f32)>; 2],
}

/// Whether the owner of a stalled partition is only busy with its other partitions or is starving this one, judging by
/// the records that it commits elsewhere.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::diagnosis::evidence::tracker) enum FetchStarvation {
    /// The owner's commits suggest that it will still get to this partition.
    Waits,
    /// The owner reads much newer records in other partitions. That is inconclusive, because this partition's commit
    /// may have moved just before lagtop started.
    Doubtful,
    /// By this time, the owner had read records in other partitions that arrived after this partition stalled. It may
    /// still reach this partition later in the same fetch.
    Passed(At),
    /// The same under a new KIP-848 owner. The first fetch of Java's client may have only one of its partitions, so only
    /// the end of the second fetch can show that another one was skipped.
    PassedInFirstFetch(At),
    /// The owner has read records from a later fetch, so it has skipped this partition. If `is_proven` is false, the
    /// write time of those records was only assumed, and the finding can be revised.
    Overtaken { is_proven: bool },
    /// The owner has skipped this partition for so long that its commit is overdue. This lasts until the commit moves.
    Stuck,
}

impl FetchStarvation {
    /// An owner without time to spare proves nothing by passing a partition. The suspicion stays, and counts from `now`.
    pub(in crate::diagnosis::evidence::tracker) fn while_owner_is_busy(self, now: At) -> Self {
        if matches!(self, Self::Passed(_) | Self::Overtaken { .. }) { Self::Passed(now) } else { self }
    }
}

impl BacklogState {
    pub(in crate::diagnosis::evidence::tracker) const NONE: Self = Self {
        fetch_starvation: FetchStarvation::Waits,
        owner_last_read_older_records_at: None,
        trend: Direction::Unknown,
        longest_batch_time: Duration::ZERO,
        recent_owner_throughputs: [None; 2],
    };

    pub(in crate::diagnosis::evidence::tracker) fn is_passed_over_by_owner(&self) -> bool {
        matches!(self.fetch_starvation, FetchStarvation::Overtaken { .. } | FetchStarvation::Stuck)
    }

    pub(in crate::diagnosis::evidence::tracker) fn is_stuck(&self) -> bool {
        self.fetch_starvation == FetchStarvation::Stuck
    }

    /// The state to keep once the backlog is gone: only whether the owner has been skipping this partition.
    pub(in crate::diagnosis::evidence::tracker) fn with_only_starvation_state(self) -> Self {
        Self {
            fetch_starvation: self.fetch_starvation,
            owner_last_read_older_records_at: self.owner_last_read_older_records_at,
            ..Self::NONE
        }
    }

    /// Whether the owner may still be working through records that arrived before this partition's commit stalled.
    pub(in crate::diagnosis::evidence::tracker) fn is_next_to_be_read(&self) -> bool {
        matches!(self.fetch_starvation, FetchStarvation::Waits | FetchStarvation::Doubtful)
    }

    /// After a gap in the polls, forgets that the lag was falling. If the brokers were down, also forgets that the
    /// owner skipped this partition.
    pub(in crate::diagnosis::evidence::tracker) fn reset_after_outage(&mut self, had_recent_broker_outage: bool) {
        if self.trend == Direction::Falling {
            self.trend = Self::NONE.trend;
        }
        if had_recent_broker_outage {
            self.fetch_starvation = FetchStarvation::Waits;
        }
    }

    /// Records the throughput of the partition's owner. Returns the lowest throughput of this owner and of the previous
    /// owner, in records per second.
    pub(in crate::diagnosis::evidence::tracker) fn record_owner_throughput(
        &mut self,
        id: &Name,
        throughput: Option<f64>,
    ) -> (Option<f32>, Option<f32>) {
        let id = xxh3_64(id.raw().as_bytes());
        match (throughput.map(|rate| rate as f32), &mut self.recent_owner_throughputs) {
            (Some(rate), [Some((last, lowest)), _]) if *last == id => *lowest = lowest.min(rate),
            (Some(rate), recent_owners) => *recent_owners = [Some((id, rate)), recent_owners[0]],
            (None, _) => {}
        }
        let of = |is_own| {
            self.recent_owner_throughputs
                .iter()
                .flatten()
                .find(|(owner, _)| (*owner == id) == is_own)
                .map(|(_, rate)| *rate)
        };
        (of(true), of(false))
    }

    pub(in crate::diagnosis::evidence::tracker) fn longest_batch_time(&self) -> Duration {
        self.longest_batch_time
    }

    pub(in crate::diagnosis::evidence::tracker) fn has_trend(&self) -> bool {
        self.trend != Direction::Unknown
    }

    /// The part of a commit stall that remains unexplained: the time since the owner was last seen working on older
    /// records of other partitions, and at most `stalled_for`.
    pub(in crate::diagnosis::evidence::tracker) fn unexplained_stall_time(
        &self,
        stalled_for: Duration,
        now: At,
    ) -> Duration {
        match self.owner_last_read_older_records_at {
            Some(at) if !self.is_passed_over_by_owner() => stalled_for.min(now.since(at)),
            _ => stalled_for,
        }
    }

    /// After a rebalance, which discards fetched records, withdraws the suspicion that the owner skips this partition.
    /// A long stall keeps the suspicion, so that endless rebalances cannot hide it.
    pub(in crate::diagnosis::evidence::tracker) fn reset_starvation_after_rebalance(
        &mut self,
        rebalanced_at: Option<At>,
        stalled_out_of_turn: Duration,
    ) {
        if matches!(self.fetch_starvation, FetchStarvation::Passed(at) | FetchStarvation::PassedInFirstFetch(at) if Some(at) <= rebalanced_at)
            && stalled_out_of_turn <= MAX_ASSUMED_COMMIT_INTERVAL
        {
            self.fetch_starvation = FetchStarvation::Waits;
        }
    }

    /// Records that the owner committed other partitions but not this one, and updates whether it is skipping this one.
    /// `read_frontier` is the write time of the newest record that it committed, and `age` is this partition's time
    /// lag.
    pub(in crate::diagnosis::evidence::tracker) fn observe_commit_of_other_partition(
        &mut self,
        read_frontier: NewestConsumedWriteTime,
        stalled_for: Duration,
        age: Duration,
        (has_moved, may_miss_first_fetch): (bool, bool),
        now: At,
    ) {
        let is_after = |time: At| matches!(read_frontier, NewestConsumedWriteTime::Known(at) | NewestConsumedWriteTime::Assumed(at) if at > time);
        let is_newer = is_after(now.minus(stalled_for).plus(MIN_OVERTAKING_LEAD));
        let is_proven = matches!(read_frontier, NewestConsumedWriteTime::Known(_));
        self.fetch_starvation = match self.fetch_starvation {
            FetchStarvation::Overtaken { is_proven: was } if was || is_newer => {
                FetchStarvation::Overtaken { is_proven: was || is_proven }
            }
            FetchStarvation::Passed(at) if is_after(at) => FetchStarvation::Overtaken { is_proven },
            FetchStarvation::PassedInFirstFetch(at) if is_after(at) => FetchStarvation::Passed(now),
            FetchStarvation::Passed(_) | FetchStarvation::PassedInFirstFetch(_) | FetchStarvation::Stuck => {
                self.fetch_starvation
            }
            _ if is_newer && may_miss_first_fetch => FetchStarvation::PassedInFirstFetch(now),
            _ if is_newer => FetchStarvation::Passed(now),
            _ if !has_moved && is_after(now.minus(age).plus(MIN_OVERTAKING_LEAD.max(age / 2))) => {
                FetchStarvation::Doubtful
            }
            _ => FetchStarvation::Waits,
        };
        if self.fetch_starvation == FetchStarvation::Waits && !is_after(now.minus(MIN_OVERTAKING_LEAD)) {
            self.owner_last_read_older_records_at = Some(now);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A partition has stood still since second 0. Each pair is a commit elsewhere, and when its records were written.
    #[test]
    fn a_partition_that_may_have_missed_the_first_fetch_is_passed_over_only_in_the_third() {
        let is_passed_over = |may_miss_first_fetch| {
            let mut state = BacklogState::NONE;
            [(300, 110), (315, 280), (345, 315), (385, 315), (470, 440)].map(|(now, written): (i64, i64)| {
                let (frontier, age) =
                    (NewestConsumedWriteTime::Known(At(1000 * written)), Duration::from_secs(now as u64));
                state.observe_commit_of_other_partition(
                    frontier,
                    age,
                    age,
                    (true, may_miss_first_fetch),
                    At(1000 * now),
                );
                state.is_passed_over_by_owner()
            })
        };
        assert_eq!(is_passed_over(false), [false, false, true, true, true]);
        assert_eq!(is_passed_over(true), [false, false, false, false, true]);
    }
}
