//! What the comings and goings of members show: a job that runs on a schedule, owners that all stop at one offset, and
//! a listener that has left.

use std::sync::Arc;
use std::time::Duration;

use super::{DepartedMember, DepartureCause, MAX_REBALANCES, Move, Rebalance, RebalanceSummary};
use crate::assign::program::Program;
use crate::diagnosis::tuning::{
    MIN_ABSENCE, MIN_CRASH_LOOP_OWNERS, MIN_CRASH_LOOP_STALL, MIN_POLL_INTERVAL, MIN_SERVICE_TIME,
};
use crate::model::{Name, Wall};

/// The longest gap between two steps of one deployment. By default, Kubernetes gives up a rollout that makes no
/// progress for this long.
const MAX_TIME_BETWEEN_ROLLOUT_STEPS: Duration = Duration::from_secs(600);

/// The time from one run to the next, if the group behaves like a scheduled job: it has come back at least twice at
/// similar intervals, runs briefly, has no members for most of the time, and is not overdue. `rebalances` are newest first.
pub(crate) fn scheduled_job_period(rebalances: &[Arc<Rebalance>], now: Wall) -> Option<Duration> {
    // For each absence: when the run before it ended, and when the next one began.
    let absences = rebalances.windows(2).filter(|pair| pair[1].emptied && !pair[0].emptied);
    let absences: Vec<(Wall, Wall)> = absences.map(|pair| (pair[1].ended, pair[0].began)).take(3).collect();
    let period = absences.windows(2).map(|pair| pair[0].1.since(pair[1].1)).max()?;
    let lengths = || absences.iter().map(|(left, back)| back.since(*left));
    let (shortest, longest) = (lengths().min()?, lengths().max()?);
    let regular = shortest >= MIN_ABSENCE && longest <= shortest + shortest / 2 && period <= 2 * longest;
    // The rebalances do not show whether the members were on time, so such runs may be those of a service that fails.
    let has_long_runs = absences.windows(2).all(|pair| pair[0].0.since(pair[1].1) >= MIN_SERVICE_TIME);
    let evicted = rebalances.iter().take(4).flat_map(|rebalance| &rebalance.gone.list).any(was_evicted_for_slow_poll);
    (regular && !evicted && !has_long_runs && now.since(absences[0].1) <= period + period / 2).then_some(period)
}

/// When the members came that have left the group empty; `None` while it has members. `rebalances` are newest first.
pub(crate) fn last_run_began(rebalances: &[Arc<Rebalance>]) -> Option<Wall> {
    let (_, run) = rebalances.split_first().filter(|(newest, _)| newest.emptied)?;
    run.iter().take_while(|rebalance| !rebalance.emptied).last().map(|first| first.began)
}

fn was_evicted_for_slow_poll(member: &DepartedMember) -> bool {
    member.why.verdict.is_eviction()
}

/// A partition whose committed offset does not advance although it has unread records.
pub(crate) struct StalledPartition<'a> {
    pub topic: &'a Name,
    pub partition: i32,
    pub stalled_for: Duration,
}

/// How many owners in a row have left the group without moving this partition's commit; `None` unless they form a crash
/// loop that is still going on.
///
/// Members that are evicted for slow polls also stop at one offset, but no record is to blame. So a departure counts
/// only if it cannot have been such an eviction. The name of the `assignor` helps to identify the client library.
pub(crate) fn count_owners_in_crash_loop(
    stalled: &StalledPartition<'_>,
    rebalances: &[Arc<Rebalance>],
    assignor: Option<&Name>,
    now: Wall,
) -> Option<usize> {
    let (mut owners, mut evicted, mut newest) = (0_usize, 0, None);
    let recent = rebalances.iter().take_while(|rebalance| now.since(rebalance.ended) <= stalled.stalled_for);
    for (index, rebalance) in recent.enumerate() {
        let owner = departed_owner(rebalance, stalled.topic, stalled.partition);
        // Polls miss a member that dies at once. They only see an empty group rebalance and end up empty.
        let unseen = rebalance.emptied && rebalance.log.is_none();
        if owner.is_none() && !unseen {
            continue;
        }
        let (cause, poll_interval) = owner.map_or_default(|owner| (owner.why.verdict, owner.why.rebalance_timeout));
        let poll_interval =
            poll_interval.or_else(|| Program::of_group([&owner?.who.client_id], assignor).library.batch_timeout());
        let assigned = rebalances[index + 1..].iter().find(|earlier| {
            earlier.emptied || find_partition_move(earlier, stalled.topic, stalled.partition).is_some()
        });
        let left = if rebalance.emptied { rebalance.began } else { rebalance.ended };
        let crashed = match (cause, poll_interval.zip(assigned)) {
            (DepartureCause::SlowPoll | DepartureCause::MissedRebalance, _) => false,
            (_, Some((poll_interval, assigned))) => rebalance.ended.since(assigned.began) < poll_interval,
            (DepartureCause::Left | DepartureCause::Crashed, None) => true,
            (_, None) => {
                assigned.is_some_and(|earlier| earlier.emptied || left.since(earlier.ended) < MIN_POLL_INTERVAL)
            }
        };
        *if crashed { &mut owners } else { &mut evicted } += 1;
        newest = newest.or(Some(rebalance.ended));
    }
    let interval = stalled.stalled_for / owners.max(1) as u32;
    let goes_on = now.since(newest?) <= 3 * interval.max(MIN_CRASH_LOOP_STALL);
    (owners >= MIN_CRASH_LOOP_OWNERS && owners > 2 * evicted && goes_on).then_some(owners)
}

/// Whether a rebalance gave the partition a new owner, or took its owner away, recently. `time` is how far to look
/// back.
pub(crate) fn has_changed_owner_within(
    topic: &Name,
    partition: i32,
    rebalances: &[Arc<Rebalance>],
    time: Duration,
    now: Wall,
) -> bool {
    let mut recent = rebalances.iter().take_while(|rebalance| now.since(rebalance.ended) < time);
    recent.any(|rebalance| find_partition_move(rebalance, topic, partition).is_some())
}

/// The last owner of a partition, if that member left while the other members stayed and no member replaced it. This
/// suggests that one consumer within the application died. A deployment that drops a topic also removes the owner, but
/// brings a new member at about that time.
pub(crate) fn departed_last_subscriber<'a>(
    topic: &Name,
    partition: i32,
    history: &'a RebalanceSummary,
) -> Option<&'a DepartedMember> {
    let (departure, listener) = last_owner_if_departed(&history.list, topic, partition)?;
    if departure.emptied {
        return None;
    }
    let (from, until) =
        (departure.began.minus(MAX_TIME_BETWEEN_ROLLOUT_STEPS), departure.ended.plus(MAX_TIME_BETWEEN_ROLLOUT_STEPS));
    for rebalance in history.list.iter().skip_while(|rebalance| rebalance.began > until) {
        // Members that are as old as the listener did not replace it.
        let is_its_arrival =
            rebalance.began < departure.began && rebalance.joined.list.iter().any(|who| who.id == listener.who.id);
        if is_its_arrival || rebalance.ended < from {
            return Some(listener);
        }
        if rebalance.joined.count > 0 {
            return None;
        }
    }
    // A history that begins later, or has dropped its oldest entries, may lack the new member.
    (history.since? <= from && history.list.len() < MAX_REBALANCES).then_some(listener)
}

/// Whether a partition's last owner has left, and read only topics for which `is_dropped` holds. Such a member was a
/// listener of its own. A deployment that merely takes a topic out of a subscription removes no such member.
pub(crate) fn has_lost_dedicated_member(
    topic: &Name,
    partition: i32,
    rebalances: &[Arc<Rebalance>],
    is_dropped: impl Fn(&Name) -> bool,
) -> bool {
    let Some((departure, listener)) = last_owner_if_departed(rebalances, topic, partition) else { return false };
    let was_its_own = |moved: &&Move| moved.from.as_ref().is_some_and(|owner| listener.who.is(owner));
    departure.moves.iter().flat_map(|moves| &moves.list).filter(was_its_own).all(|moved| is_dropped(&moved.topic))
}

/// The rebalance that last moved a partition, and its former owner, if that member left the group then.
fn last_owner_if_departed<'a>(
    rebalances: &'a [Arc<Rebalance>],
    topic: &Name,
    partition: i32,
) -> Option<(&'a Rebalance, &'a DepartedMember)> {
    let departure = rebalances.iter().find(|it| find_partition_move(it, topic, partition).is_some())?;
    Some((departure, departed_owner(departure, topic, partition)?))
}

fn find_partition_move<'a>(rebalance: &'a Rebalance, topic: &Name, partition: i32) -> Option<&'a Move> {
    let moves = &rebalance.moves.as_ref()?.list;
    moves.get(moves.binary_search_by(|moved| (&moved.topic, moved.partition).cmp(&(topic, partition))).ok()?)
}

fn departed_owner<'a>(rebalance: &'a Rebalance, topic: &Name, partition: i32) -> Option<&'a DepartedMember> {
    let owner = find_partition_move(rebalance, topic, partition)?.from.as_ref()?;
    rebalance.gone.list.iter().find(|gone| gone.who.is(owner))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::rebalances::{MemberIdentity, Members, Moves};

    /// Whether `refunds` has lost a member of its own, after one has left that owned partition 0 of these topics.
    fn has_lost_listener_of_refunds(topics: &[&str]) -> bool {
        let who = Arc::new(MemberIdentity { id: Name::new("old"), ..MemberIdentity::default() });
        let moved = |topic: &&str| Move { topic: Name::new(*topic), partition: 0, from: Some(who.clone()), to: None };
        let deployment = Rebalance {
            gone: Members { count: 1, list: vec![DepartedMember { who: who.clone(), ..DepartedMember::default() }] },
            moves: Some(Moves { list: topics.iter().map(moved).collect(), ..Moves::default() }),
            ..Rebalance::default()
        };
        has_lost_dedicated_member(&Name::new("refunds"), 0, &[Arc::new(deployment)], |topic| topic.raw() != "orders")
    }

    #[test]
    fn regular_absences_are_a_schedule_only_between_short_runs() {
        let period_after_runs_of = |minutes: i64| {
            let at = |minute: i64, emptied| {
                let time = Wall(60_000 * minute);
                Arc::new(Rebalance { began: time, ended: time, emptied, ..Rebalance::default() })
            };
            let runs = [240, 120, 0].into_iter().flat_map(|began| [at(began + minutes, true), at(began, false)]);
            scheduled_job_period(&runs.collect::<Vec<_>>(), Wall(60_000 * 300))
        };
        assert_eq!([5, 30].map(period_after_runs_of), [Some(Duration::from_secs(7200)), None]);
    }

    #[test]
    fn a_member_is_dedicated_to_a_dropped_topic_unless_it_also_read_one_that_stays() {
        assert!(has_lost_listener_of_refunds(&["refunds"]));
        assert!(has_lost_listener_of_refunds(&["refunds", "returns"]));
        assert!(!has_lost_listener_of_refunds(&["orders", "refunds"]));
    }
}
