//! Turns. Beyond a budget of partitions, a group whose verdict is settled goes through the stages only every
//! [`MAX_TIME_BETWEEN_TURNS`]. The polls in between update its lags and ages.
//!
//! A verdict is settled if the group keeps up, or has been critical for [`MIN_CRITICAL_TIME_FOR_TURNS`]. Any group in
//! between is judged in every poll, because its trend and its speeds decide how soon it pages, and with which cause.
//!
//! Only the frames decide whose turn it is, and never the screen, so that a replay equals the live view.

use std::sync::Arc;
use std::time::Duration;

use super::adapters::commits_confirmed_at;
use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use super::memory::GroupMemory;
use crate::diagnosis::evidence::layout::GroupLayout;
use crate::diagnosis::evidence::{PartitionLag, PartitionPoll, PartitionView, Thresholds, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{
    BACKLOG_REVERSAL_DIVISOR, MAX_TIME_BETWEEN_TURNS, MIN_CRITICAL_TIME_FOR_TURNS, NEAR_LOSS,
};
use crate::diagnosis::view::GroupView;
use crate::diagnosis::view::packed::current::CurrentLag;
use crate::model::{At, GroupState};

/// The last turn of a group whose verdict is settled.
#[derive(Debug, Clone)]
pub(crate) struct Turn {
    pub at: At,
    /// Any change of the members, the assignment or the topics gives the group a new one.
    layout: Arc<GroupLayout>,
    was_late: bool,
    lag: u128,
}

impl Turn {
    /// `None` unless the verdict that the group has just got is settled.
    pub(super) fn if_settled(
        group: &GroupView,
        layout: &Arc<GroupLayout>,
        critical_since: Option<At>,
        now: At,
    ) -> Option<Self> {
        let is_routine = |row: &PartitionView| {
            matches!(row.lag, PartitionLag::Known(_) | PartitionLag::NoCommit { held: Some(0) })
                && row.signs.time_to_loss(now).is_none_or(|time| time > NEAR_LOSS + MAX_TIME_BETWEEN_TURNS)
        };
        let is_steady = group.kind.is_consumer()
            && group.state == GroupState::Stable
            && !group.members.is_empty()
            && group.rebalances.ongoing.is_none()
            && group.partitions.iter().all(is_routine);
        let was_late = group.partitions.iter().any(|row| {
            !row.lag_may_be_transaction_marker
                && is_late(row.lag.records().unwrap_or(0), row.time_lag, group.thresholds)
        });
        let keeps_up = group.judgement.rank() == (Severity::Ok, Verdict::Ok)
            && !was_late
            && !group.is_overloaded()
            && group.incident().is_none();
        let stays_critical = critical_since.is_some_and(|since| now.since(since) >= MIN_CRITICAL_TIME_FOR_TURNS);
        (is_steady && (keeps_up || stays_critical)).then(|| Self {
            at: now,
            layout: Arc::clone(layout),
            was_late,
            lag: group.totals.lag,
        })
    }

    /// Whether the poll after this one would come too late for the next turn.
    fn is_next_due(&self, context: &GroupBuildContext<'_>) -> bool {
        let progress = context.cluster_state.progress.unwrap_or_default();
        let interval = Duration::from_millis(progress.interval_ms.saturating_add(progress.delay_ms));
        // Polls end a little late. The stages take a longer pause than `max_data_age` for a gap in what they know.
        let longest_pause = (MAX_TIME_BETWEEN_TURNS + interval / 10).min(context.max_data_age);
        // A one-off read has no interval, and may end with any poll.
        progress.interval_ms == 0 || context.now.since(self.at) + interval > longest_pause
    }
}

fn is_late(lag: u64, age: TimeLag, thresholds: Thresholds) -> bool {
    age.at_least() > Some(thresholds.time_lag) || thresholds.lag.is_some_and(|most| lag > most)
}

/// The lags of a group that can wait for its turn, in the order of its partitions. `None` if it must be judged now.
pub(super) fn lags_between_turns(
    facts: &GroupFacts,
    partitions: &[PartitionPoll<'_>],
    thresholds: Thresholds,
    memory: &mut GroupMemory,
    context: &GroupBuildContext<'_>,
) -> Option<Arc<[Option<CurrentLag>]>> {
    let GroupBuildContext { cluster_state, now, max_data_age, .. } = *context;
    let turn = memory.last_turn.as_ref()?;
    if turn.is_next_due(context)
        || !Arc::ptr_eq(&turn.layout, facts.layout(cluster_state))
        || !memory.evidence_tracker.can_follow_later(partitions)
    {
        return None;
    }
    let (mut lags, mut has_late_records) = (Vec::with_capacity(partitions.len()), false);
    let mut total_lag = 0;
    for poll in partitions {
        let lag = PartitionLag::of(&poll.facts, now, max_data_age);
        // Only the tracker can pair a commit with a log end that was not read right after it.
        let records = match lag {
            PartitionLag::Known(records) if poll.facts.confirmed.is_none() => records,
            PartitionLag::NoCommit { held: Some(0) } => {
                lags.push(None);
                continue;
            }
            _ => return None,
        };
        let age = poll.log?.time_lag(poll.first_unread_offset()?, now, max_data_age);
        total_lag += u128::from(records);
        has_late_records |= is_late(records, age, thresholds) && !poll.may_lag_by_transaction_marker(lag, now);
        lags.push(Some(CurrentLag::new(poll.facts.commit?, poll.facts.end?, records, age)?));
    }
    // Only single polls tell a leap over a backlog from a quick recovery.
    if turn.was_late && total_lag < turn.lag - turn.lag / u128::from(BACKLOG_REVERSAL_DIVISOR) {
        return None;
    }
    let seen = commits_confirmed_at(facts, cluster_state)?;
    (has_late_records == turn.was_late && memory.evidence_tracker.note_unbroken_read(seen, now, max_data_age))
        .then(|| lags.into())
}
