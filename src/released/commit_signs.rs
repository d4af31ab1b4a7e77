//! The signs of a commit from the history of a single partition.

use std::time::Duration;

use super::partition_history::PartitionHistory;
use crate::diagnosis::evidence::{CommitSigns, LogHistory, Rate, Rewound, TimeLag};
use crate::diagnosis::tuning::ARRIVES;
use crate::model::At;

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
