//! What decides the verdict on a partition: current facts, and the history of its commit and of its log.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::Records;
use crate::health::partition_history::PATIENCE;
use crate::health::{Away, Direction, LogHistory, PartitionHistory, PartitionLag, Rate, Rewound, Thresholds, TimeLag};
use crate::model::At;

/// How recent the last record must be for records to count as arriving. Some producers write only every few minutes.
pub const ARRIVES: Duration = PATIENCE;

/// The owner of a partition, if it is known.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Owner {
    /// The partition is assigned to a member.
    Member,
    /// The partition is unassigned although the group is at rest. `subscribed` means that a member subscribes to its
    /// topic, or that not all subscriptions are known.
    Nobody { subscribed: bool },
    /// The group has no members. `ever` means that it had some before.
    NoMembers { ever: bool },
    /// The group is rebalancing, or the owner cannot be known.
    #[default]
    Unsettled,
}

/// What the commit of a partition shows about its consumer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub struct CommitSigns {
    /// How long lagtop has watched both the commit and the log end offset.
    pub watched: Duration,
    /// How long the next commit has been due, at most.
    pub silent: Duration,
    /// How long a commit may take before it is overdue.
    pub patience: Duration,
    /// Whether the commit moved within `patience`.
    pub moves: bool,
    /// Whether the same offset was committed again within `patience`. Only `__consumer_offsets` shows this.
    pub repeats: bool,
    /// Whether the owner moved the commit of any of its partitions within `patience`.
    pub owner_moves: bool,
    /// Whether the commit moved within `patience` while the partition was unassigned. That is a consumer that assigns
    /// itself.
    pub unheld: bool,
    /// The same, at any time since the partition is unassigned.
    pub alone: bool,
    /// Whether this partition waits its turn: its owner advances others, and was not seen with time to spare.
    pub in_turn: bool,
    /// The trend of its owner's total lag; `None` if this partition has no backlog.
    pub owner_trend: Option<Direction>,
    /// How long the commit has stood still although records wait, under whatever owner. Waiting in turn does not count.
    pub stalled_for: Duration,
    /// How many owners in a row left the group at this commit, if they are in a crash loop.
    pub crash_loop: Option<usize>,
    /// The time from run to run, if the group is a job that comes and goes.
    pub run_period: Option<Duration>,
    /// Whether lagtop read at the commit and found a record.
    pub record_found: bool,
    /// The outage within the time lag, if there was one.
    pub away: Option<Away>,
    /// Whether records arrived in the log within [`ARRIVES`].
    pub arrives: bool,
    pub rewound: Option<Rewound>,
    /// How long until retention reaches the commit.
    pub time_to_loss: Option<Duration>,
}

/// What [`CommitSigns`] are computed from: the history of a partition and of its log, as of `now`.
#[derive(Debug, Clone, Copy)]
pub struct CommitPast<'a> {
    pub history: &'a PartitionHistory,
    pub log: &'a LogHistory,
    pub now: At,
    /// How long a fact stays fresh if every poll reads it.
    pub fresh: Duration,
    /// The group's current offset; `None` if not known.
    pub offset: Option<i64>,
    pub time_lag: TimeLag,
    /// How fast the group commits.
    pub consumed: Option<Rate>,
    pub rewound: Option<Rewound>,
    /// Whether this is a share group, which commits nothing.
    pub is_share: bool,
    /// Whether no member has ever joined the group.
    pub simple: bool,
}

impl CommitSigns {
    /// Whether the partition has an owner that still commits.
    pub fn is_alive(&self) -> bool {
        self.repeats || self.owner_moves
    }

    pub fn of(past: CommitPast<'_>) -> Self {
        let CommitPast { history, log, now, fresh, offset, time_lag, consumed, rewound, is_share, simple } = past;
        let patience = history.patience();
        let moves = history.moved_within(patience, now);
        let alone = !is_share && history.moved_unheld(if simple { 1 } else { 2 }, fresh);
        let pace = consumed.map_or(0.0, |rate| rate.per_second);
        Self {
            watched: history.watched(now),
            silent: history.silent(now, time_lag),
            patience,
            moves,
            repeats: history.repeated_within(patience, now),
            unheld: alone && moves,
            alone,
            away: time_lag.at_least().and_then(|time| history.away_within(time, now)),
            arrives: log.grew_within(ARRIVES, now),
            rewound,
            time_to_loss: offset.and_then(|offset| log.time_to_loss(offset, pace)),
            ..Self::default()
        }
    }
}

/// One of the partitions that a member has.
#[derive(Debug)]
pub struct Held<'a> {
    pub signs: CommitSigns,
    pub history: Option<&'a PartitionHistory>,
    /// Records behind, if that is known.
    pub lag: Option<u64>,
    /// Whether the lag is only in flight between two commits.
    pub in_flight: bool,
}

/// Adds to the signs of each partition what the owner's other partitions show: whether the owner is alive, and whether
/// it works on another backlog.
#[deprecated(note = "the monitor sets these signs from its estimate for the member; use `PartitionView::signs`")]
pub fn compare_held(held: &mut [Held<'_>]) {
    let has_backlog = |partition: &Held<'_>| partition.lag.is_some_and(|lag| lag > 0) && !partition.in_flight;
    let moves = held.iter().any(|partition| partition.signs.moves);
    let worked_on = held.iter().filter(|partition| partition.signs.moves && has_backlog(partition)).count();
    for partition in held {
        partition.signs.owner_moves |= moves;
        partition.signs.in_turn = has_backlog(partition) && worked_on > usize::from(partition.signs.moves);
    }
}

/// Everything that decides the verdict on a partition.
#[derive(Debug, Clone, Copy, Default)]
pub struct PartitionSigns {
    pub now: At,
    pub lag: PartitionLag,
    pub owner: Owner,
    /// Whether the lag is a single record that may be a transaction marker.
    pub control_record: bool,
    /// Records of the lag that may not exist.
    pub doubtful: u64,
    /// The number of offsets after the commit that have no committed record, according to a read at that place.
    pub without_records: u64,
    /// Records between the commit and the end, even if the lag ends at the last stable offset.
    pub to_end: u64,
    /// Records between the last stable offset and the end, which an open transaction holds back.
    pub open_transaction: u64,
    /// How long the oldest of them has been waiting.
    pub open_for: TimeLag,
    pub time_lag: TimeLag,
    pub direction: Direction,
    pub written: Option<Rate>,
    /// The most records that can be in flight between two commits. This is set if the lag is no larger.
    pub in_flight: Option<u64>,
    pub commit: CommitSigns,
    /// Whether any partition of the group has a commit.
    pub group_commits: bool,
    /// How long the group has been rebalancing, and whether it may be longer.
    pub rebalancing: Option<(Duration, bool)>,
    pub thresholds: Thresholds,
}

impl PartitionSigns {
    /// Records that the group has not read.
    pub(super) fn waiting(&self) -> Records {
        Records { count: self.lag.records().unwrap_or(0).into(), doubtful: self.doubtful.into() }
    }

    /// The trend that decides: the owner's, since a single partition's lag rises and falls with its turns.
    pub(super) fn direction(&self) -> Direction {
        self.commit.owner_trend.unwrap_or(self.direction)
    }
}

/// Whether a partition is known to be read to its end and to get no new records. Its owner has nothing to do there.
pub fn is_quiet(lag: PartitionLag, written: Option<Rate>) -> bool {
    let read = lag.records() == Some(0) || lag == PartitionLag::NoCommit { held: Some(0) };
    read && written.is_some_and(|rate| rate.per_second <= 0.0)
}
