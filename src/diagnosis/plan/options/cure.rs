//! Which late partitions catch up under an assignment (are "cured"), and which stay behind. One partition that no
//! member can read fast enough makes every assignment's drain time "never", however much the assignment does for the
//! others. So changes are judged by the partitions that can catch up.
//!
//! For example, members read 20/s. One has orders-41 at 32/s and three quiet partitions, and another is at 168 %. A
//! plan that isolates orders-41 and relieves the second member cures 7 of the 8 late partitions. orders-41 remains, and
//! grows by 12/s.

use std::time::Duration;

use super::WORTHWHILE_NEW_TO_OLD_DRAIN_RATIO;
use crate::assign::by_rate::{HotPartition, USABLE};
use crate::assign::{GroupInput, TopicPartition};
use crate::diagnosis::evidence::drain_time::{Demand, drains_within, longest_drain};
use crate::diagnosis::evidence::{Drain, MemberForecast};
use crate::diagnosis::forecast::Pace;
use crate::diagnosis::plan::solver::{Solution, Solver};
use crate::diagnosis::tuning::HOT_PARTITION_INPUT_FACTOR;
use crate::model::Name;
use crate::model::figures::{and_more, rate};

/// A partition that drains too slowly counts as hot (in need of a member of its own) only if its drain time is at least
/// this multiple of the next slowest partition's.
const DRAIN_TIME_RATIO_TO_COUNT_AS_HOT: f64 = 2.0;

/// The forecast of which late partitions catch up under an assignment, and how soon.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct RecoveryForecast {
    /// The time until all partitions have caught up, except hot ones, which no member can drain in time. Without a hot
    /// partition, this is the group's drain time.
    pub drain_except_hot_partitions: Drain,
    /// Set if only some late partitions catch up. `None` if all of them catch up together, or none does.
    pub partial_recovery: Option<PartialRecovery>,
}

/// A forecast in which some late partitions catch up, and others never do or take much longer.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PartialRecovery {
    /// The number of partitions that have a backlog now, or are on an overloaded member.
    pub late_partition_count: usize,
    /// The number of late partitions that catch up.
    pub recovering_partition_count: usize,
    /// The time until the last of the recovering partitions has caught up.
    pub catch_up_time: MemberForecast,
    pub partitions_staying_behind: PartitionsStayingBehind,
}

/// The partitions that stay behind under an assignment that lets others catch up.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct PartitionsStayingBehind {
    /// The topic of the busiest partition that stays behind.
    pub busiest_partition_topic: Name,
    /// The number of the busiest partition that stays behind, within `topic`.
    pub busiest_partition_number: u32,
    /// How many partitions stay behind.
    pub partition_count: usize,
    /// How many of the partitions that stay behind would catch up under the current assignment.
    pub count_made_late_by_plan: usize,
    pub lag_forecast: RemainingLagForecast,
}

/// What becomes of the partitions that stay behind: they drain after a long time, or their lag grows.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum RemainingLagForecast {
    Takes(Duration),
    Grows { per_second: f64, limit: LagGrowthCause },
}

/// Why the lag of the busiest partition that stays behind keeps growing.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LagGrowthCause {
    /// The partition's owner is overloaded, which another assignment or more members could change.
    Member,
    /// No member can keep up with the partition, which receives much more than the other partitions of its topic.
    HotKeys,
    /// No member can keep up with the partition, and the topic's other partitions are too busy to take over its keys.
    TooFewPartitions,
}

/// The partitions that no member could drain in time even without other work, sorted. A partition that drains
/// eventually counts only if it is much slower than the rest, because all members can share a backlog that is large
/// everywhere. `own_limit` gives the highest rate at which a partition can be read, if it has such a limit.
pub(in crate::diagnosis::plan) fn hot_partitions(
    group: &GroupInput,
    pace: &Pace,
    own_limit: impl Fn(TopicPartition) -> Option<f64>,
    within: Duration,
) -> Vec<HotPartition> {
    let mut alone = Vec::new();
    for (topic, fastest) in (0..).zip(max_subscriber_capacity_by_topic(group, pace)) {
        let Some(fastest) = fastest else { continue };
        for partition in (0..group.topics[topic as usize].count()).map(|partition| TopicPartition { topic, partition })
        {
            let (backlog, input) = (pace.backlog(partition), pace.written(partition).unwrap_or(0.0));
            if backlog > 0 {
                let demand = Demand { backlog: backlog as f64, input: Some(input), speed_limit: own_limit(partition) };
                let seconds = match demand.drain_time_at(fastest) {
                    Drain::In(time) => time.as_secs_f64(),
                    _ => f64::INFINITY,
                };
                alone.push(HotPartition { partition, seconds });
            }
        }
    }
    alone.sort_by(|a, b| b.seconds.total_cmp(&a.seconds));
    let hopeless = alone.partition_point(|hot| hot.seconds.is_infinite());
    let ends_hot_ones = |count: &usize| {
        let (last, next) = (alone[count - 1].seconds, alone.get(*count).map_or(0.0, |next| next.seconds));
        last > within.as_secs_f64() && last >= DRAIN_TIME_RATIO_TO_COUNT_AS_HOT * next
    };
    // Each hot partition needs a member of its own, and the other partitions need at least one member too.
    let most = alone.len().min(group.members.len().saturating_sub(1));
    alone.truncate((hopeless + 1..=most).rfind(ends_hot_ones).unwrap_or(hopeless));
    alone.sort_by_key(|hot| hot.partition);
    alone
}

/// For each topic, the capacity of the fastest member that subscribes to it.
fn max_subscriber_capacity_by_topic(group: &GroupInput, pace: &Pace) -> Vec<Option<f64>> {
    let mut fastest = vec![None; group.topics.len()];
    for (member, capacity) in group.members.iter().zip(pace.member_capacities(group)) {
        for topic in &member.topics {
            if capacity > fastest[*topic as usize] {
                fastest[*topic as usize] = capacity;
            }
        }
    }
    fastest
}

impl Solver<'_> {
    /// The seconds that the fastest member would need to drain a hot partition alone. `None` if the partition is not
    /// hot.
    fn hot_partition_drain_seconds(&self, partition: TopicPartition) -> Option<f64> {
        let index = self.hot_partitions().binary_search_by_key(&partition, |hot| hot.partition).ok()?;
        Some(self.hot_partitions()[index].seconds)
    }

    pub(super) fn is_hot(&self, partition: TopicPartition) -> bool {
        self.hot_partition_drain_seconds(partition).is_some()
    }

    /// Whether even the fastest member would never drain a partition.
    fn can_never_drain(&self, partition: TopicPartition) -> bool {
        self.hot_partition_drain_seconds(partition).is_some_and(f64::is_infinite)
    }

    /// The given partitions that have a backlog or receive records. The others cannot be late, whoever owns them.
    fn active_partitions<'p>(
        &'p self,
        partitions: &'p [TopicPartition],
    ) -> impl Iterator<Item = TopicPartition> + Clone + 'p {
        let is_active = |tp: &TopicPartition| {
            self.cost_weighted_rates.backlog(*tp) > 0 || self.cost_weighted_rates.written(*tp) > Some(0.0)
        };
        partitions.iter().copied().filter(is_active)
    }

    /// The partitions that fall behind when this member does: all its active ones, or only those with a backlog if
    /// per-partition speed limits are all that slows the member.
    fn partitions_affected_by_member_lag<'s>(
        &'s self,
        solved: &'s Solution<'_>,
        member: usize,
    ) -> impl Iterator<Item = TopicPartition> + Clone + 's {
        let shares_fate = solved.members_at_partition_limit.binary_search(&member).is_err();
        self.active_partitions(&solved.assignment.members[member])
            .filter(move |tp| shares_fate || self.cost_weighted_rates.backlog(*tp) > 0)
    }

    /// Whether no other assignment could do more for a member's partitions: the member has just one hot partition, or
    /// only partitions that never catch up, or is slowed only by partition limits.
    fn is_reassignment_futile_for_member(&self, solved: &Solution<'_>, member: usize) -> bool {
        if solved.members_at_partition_limit.binary_search(&member).is_ok() {
            return true;
        }
        if self.hot_partitions().is_empty() {
            return false;
        }
        let mut active_partitions = self.active_partitions(&solved.assignment.members[member]);
        match active_partitions.clone().count() {
            0 => false,
            1 => active_partitions.all(|partition| self.is_hot(partition)),
            _ => active_partitions.all(|partition| self.can_never_drain(partition)),
        }
    }

    /// For each member, the time until its partitions have caught up, including the rebalance. A member that no
    /// assignment could help counts as done.
    pub(in crate::diagnosis::plan) fn member_drains_except_hot_partitions<'s>(
        &'s self,
        solved: &'s Solution<'_>,
    ) -> impl Iterator<Item = Drain> + 's {
        solved.forecast.members.iter().enumerate().map(|(member, forecast)| {
            if self.is_reassignment_futile_for_member(solved, member) {
                Drain::Done
            } else {
                self.plus_rebalance_time(solved, forecast.drain)
            }
        })
    }

    /// Adds the duration of a rebalance to a drain time, if the assignment moves any partition.
    fn plus_rebalance_time(&self, solved: &Solution<'_>, drain: Drain) -> Drain {
        match (drain, self.cost_weighted_rates.rebalance) {
            (Drain::In(time), Some(pause)) if solved.moves.count() > 0 => Drain::In(time.saturating_add(pause)),
            _ => drain,
        }
    }

    /// For each member, whether the produce rate of its partitions leaves 5 % of its capacity spare. Also true if the
    /// capacity is unknown, or if no assignment could help the member.
    pub(super) fn headroom_by_member<'s>(&'s self, solved: &'s Solution<'_>) -> impl Iterator<Item = bool> + 's {
        let pace = self.rates_for_solution(solved);
        let members = solved.assignment.members.iter().zip(pace.member_capacities(&solved.what_if_group));
        members.enumerate().map(move |(member, (partitions, capacity))| {
            let input: f64 = partitions.iter().filter_map(|tp| pace.written(*tp)).sum();
            capacity.is_none_or(|capacity| input <= USABLE * capacity + 1e-9)
                || self.is_reassignment_futile_for_member(solved, member)
        })
    }

    pub(in crate::diagnosis::plan) fn do_all_members_have_headroom(&self, solved: &Solution<'_>) -> bool {
        self.headroom_by_member(solved).all(|has_headroom| has_headroom)
    }

    /// The partitions that never catch up under an assignment, sorted.
    pub(in crate::diagnosis::plan) fn partitions_with_growing_lag(&self, solved: &Solution<'_>) -> Vec<TopicPartition> {
        let overloaded =
            solved.forecast.members.iter().enumerate().filter(|(_, forecast)| forecast.drain == Drain::Never);
        let mut growing: Vec<_> =
            overloaded.flat_map(|(member, _)| self.partitions_affected_by_member_lag(solved, member)).collect();
        growing.sort_unstable();
        growing
    }

    /// Works out which late partitions catch up under an assignment, and when.
    pub(in crate::diagnosis::plan) fn recovery_forecast(&self, solved: &Solution<'_>) -> RecoveryForecast {
        let whole = solved.group_drain_time();
        let may_have_parts =
            whole == Drain::Never || (matches!(whole, Drain::In(_)) && !self.hot_partitions().is_empty());
        // A partition without an owner is in no member's forecast.
        if !may_have_parts || !self.can_plan_by_rates || solved.forecast.unheld.is_some() {
            return RecoveryForecast { drain_except_hot_partitions: whole, partial_recovery: None };
        }
        RecoveryForecast {
            drain_except_hot_partitions: longest_drain(self.member_drains_except_hot_partitions(solved)),
            partial_recovery: self.partial_recovery(solved),
        }
    }

    fn partial_recovery(&self, solved: &Solution<'_>) -> Option<PartialRecovery> {
        let is_growing_now =
            |partition: &TopicPartition| self.partitions_with_growing_lag_now().binary_search(partition).is_ok();
        let is_late =
            |partition: &TopicPartition| self.cost_weighted_rates.backlog(*partition) > 0 || is_growing_now(partition);
        let (mut cured, mut time) = (0, MemberForecast { drain: Drain::Done, assumed: false });
        let mut behind = Vec::new();
        for (member, partitions) in solved.assignment.members.iter().enumerate() {
            let forecast = solved.forecast.members[member];
            if forecast.drain == Drain::Never || self.is_reassignment_futile_for_member(solved, member) {
                behind.push(member);
            } else {
                cured += self.active_partitions(partitions).filter(is_late).count();
                time.drain = longest_drain([time.drain, self.plus_rebalance_time(solved, forecast.drain)]);
                time.assumed |= forecast.assumed;
            }
        }
        if cured == 0 {
            return None;
        }
        let remaining = behind.iter().flat_map(|member| self.partitions_affected_by_member_lag(solved, *member));
        let input = |partition: &TopicPartition| self.cost_weighted_rates.written(*partition).unwrap_or(0.0);
        let busiest = remaining.clone().max_by(|a, b| {
            self.can_never_drain(*a).cmp(&self.can_never_drain(*b)).then(input(a).total_cmp(&input(b)))
        })?;
        let fate = match solved.group_drain_time() {
            Drain::In(whole) if time.drain == Drain::In(whole) => return None,
            Drain::In(whole) => RemainingLagForecast::Takes(whole),
            _ => RemainingLagForecast::Grows {
                per_second: self.excess_write_rate(solved, &behind, busiest),
                limit: self.growth_cause(busiest),
            },
        };
        let growing = self.partitions_with_growing_lag(solved);
        let harmed = growing.iter().filter(|partition| !is_growing_now(partition) && !self.is_hot(**partition)).count();
        let remainder = PartitionsStayingBehind {
            busiest_partition_topic: solved.what_if_group.topics[busiest.topic as usize].name.clone(),
            busiest_partition_number: busiest.partition,
            partition_count: if growing.is_empty() { remaining.clone().count() } else { growing.len() },
            count_made_late_by_plan: harmed,
            lag_forecast: fate,
        };
        Some(PartialRecovery {
            late_partition_count: cured + remaining.filter(is_late).count(),
            recovering_partition_count: cured,
            catch_up_time: time,
            partitions_staying_behind: remainder,
        })
    }

    /// By how many records per second the produce rate of `members` exceeds their capacity. If topics differ in
    /// processing cost, the result is in records of the topic of the partition `busiest`.
    fn excess_write_rate(&self, solved: &Solution<'_>, members: &[usize], busiest: TopicPartition) -> f64 {
        let pace = self.rates_for_solution(solved);
        let capacities: Vec<Option<f64>> = pace.member_capacities(&solved.what_if_group).collect();
        let excess = |member: &usize| {
            let input: f64 = solved.assignment.members[*member].iter().filter_map(|tp| pace.written(*tp)).sum();
            (input - capacities[*member].unwrap_or(input)).max(0.0)
        };
        // A weighted pace counts records of the cheapest topic.
        let cost = match &self.record_cost_by_topic {
            Some(costs) if !solved.is_unchanged() => costs[busiest.topic as usize],
            _ => 1.0,
        };
        members.iter().map(excess).sum::<f64>() / cost
    }

    /// Why the lag of a partition keeps growing.
    fn growth_cause(&self, partition: TopicPartition) -> LagGrowthCause {
        if !self.can_never_drain(partition) {
            return LagGrowthCause::Member;
        }
        let inputs = &self.cost_weighted_rates.written[partition.topic as usize];
        let input = self.cost_weighted_rates.written(partition).unwrap_or(0.0);
        let others = inputs.iter().flatten().sum::<f64>() - input;
        let stands_out = inputs.len() > 1 && input * (inputs.len() - 1) as f64 > HOT_PARTITION_INPUT_FACTOR * others;
        if stands_out { LagGrowthCause::HotKeys } else { LagGrowthCause::TooFewPartitions }
    }
}

impl RecoveryForecast {
    /// Whether the partitions that catch up justify a rebalance, even if the group as a whole drains no sooner. `now`
    /// is the forecast for the current assignment, and `currently_growing_partitions` counts the partitions that never
    /// catch up under it. `within` is the time in which the lag should be gone.
    pub(in crate::diagnosis::plan) fn is_partial_recovery_worthwhile(
        &self,
        now: &Self,
        currently_growing_partitions: usize,
        within: Duration,
    ) -> bool {
        let Some(partial) = &self.partial_recovery else { return false };
        match (now.drain_except_hot_partitions, self.drain_except_hot_partitions) {
            (now, _) if drains_within(now, within) => false,
            (Drain::In(now), Drain::In(then)) => {
                then <= within || then < now.mul_f64(WORTHWHILE_NEW_TO_OLD_DRAIN_RATIO)
            }
            (Drain::In(_) | Drain::Never, Drain::Done) | (Drain::Never, Drain::In(_)) => true,
            // An assignor that is blind to load cures some partitions by luck, and makes as many others late.
            (Drain::Never, Drain::Never) => {
                let PartitionsStayingBehind { partition_count: partitions, count_made_late_by_plan: harmed, .. } =
                    partial.partitions_staying_behind;
                harmed == 0
                    && partitions < currently_growing_partitions
                    && drains_within(partial.catch_up_time.drain, within)
            }
            _ => false,
        }
    }
}

impl PartialRecovery {
    /// Describes the partitions that catch up, such as `all partitions but 1 catch up in 9m`. It counts those that stay
    /// behind, because the others include partitions whose backlog is not late yet.
    pub(crate) fn describe_partitions_catching_up(&self) -> String {
        let behind = self.partitions_staying_behind.partition_count;
        format!("all partitions but {behind} catch up in {}", self.catch_up_time)
    }
}

impl PartitionsStayingBehind {
    /// Names the partitions that stay behind, such as `orders-41` or `orders-41 and 3 more`.
    pub(crate) fn names(&self) -> String {
        format!(
            "{}-{}{}",
            self.busiest_partition_topic,
            self.busiest_partition_number,
            and_more(self.partition_count - 1)
        )
    }

    /// Describes what becomes of the partitions that stay behind, such as `still grows by 12/s`.
    pub(crate) fn describe_outcome(&self) -> String {
        let ending = if self.partition_count == 1 { "s" } else { "" };
        match self.lag_forecast {
            RemainingLagForecast::Takes(time) => format!("take{ending} {}", Drain::In(time)),
            RemainingLagForecast::Grows { per_second, .. } if self.count_made_late_by_plan > 0 => {
                format!("grow{ending} by {}", rate(per_second))
            }
            RemainingLagForecast::Grows { per_second, .. } => format!("still grow{ending} by {}", rate(per_second)),
        }
    }
}

impl std::fmt::Display for PartialRecovery {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "{}; {} {}",
            self.describe_partitions_catching_up(),
            self.partitions_staying_behind.names(),
            self.partitions_staying_behind.describe_outcome()
        )
    }
}
