//! The time-lag limit that the user set for one group. Records beyond that limit are critical, whatever the rules and
//! the learned limits say. This file has all the exceptions.
//!
//! The limit also covers records in a topic without a subscriber, and records that lagtop saw arrive in a partition
//! without a commit. A group that is still late when `--drain-within` has passed is critical again.

use super::excuse::{ExcuseWithDeadline, excuse_if_abandoned_or_dormant, is_blocked_by_open_transaction};
use super::judged::JudgedGroup;
use super::lateness::Lateness;
use crate::diagnosis::evidence::CatchUpForecast;
use crate::diagnosis::rank::Verdict;
use crate::model::At;

/// The indexes of the partitions that miss the user's limit. There are none while all late ones will be on time by the
/// `drain` deadline.
pub(super) fn partitions_beyond(group: &JudgedGroup<'_>, drain: ExcuseWithDeadline, now: At) -> Box<[usize]> {
    let is_late = |index: &usize| {
        let row = group.row(*index);
        // Records that a transaction has just released were not readable before.
        let is_readable = !is_blocked_by_open_transaction(&row) && !row.awaits_transaction;
        row.time_lag_limit.is_group_specific()
            && Lateness::of(row, row.time_lag_limit.max_time_lag(), group.thresholds.lag).is_late()
            && is_readable
            && excuse_if_abandoned_or_dormant(group, &row).is_none()
    };
    // A partition that its owner is not reading does not share the owner's forecast.
    let drains = |index: &usize| {
        let row = group.row(*index);
        let awaits_first_turn = row.commit.is_none() && row.signs.in_turn;
        (awaits_first_turn || row.judgement.reasons.iter().any(|finding| finding.verdict == Verdict::CatchingUp))
            && row.catch_up_forecast != CatchUpForecast::No
            && !row.loses_records_before_drain
    };
    let late: Box<[usize]> = (0..group.partitions.len()).filter(is_late).collect();
    if drain.is_valid_at(now) && late.iter().all(drains) { Box::default() } else { late }
}
