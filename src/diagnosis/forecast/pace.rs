//! How long the lag takes to drain, now and under a plan. For a member that is its backlog ÷ (capacity − write rate).
//!
//! A member's capacity is its recent throughput under a backlog. A member that had no backlog is assumed to have the
//! median capacity of the others, but at least a little more than it reads now. The drain time is `unknown` if no
//! capacity or no write rate is known. That includes a member without a backlog that a plan gives more than it reads now.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::time::Duration;

use crate::assign::by_rate::USABLE;
use crate::assign::{Assignment, GroupInput, TopicPartition};
use crate::diagnosis::evidence::drain_time::{Demand, drain_time};
use crate::diagnosis::evidence::{Drain, MemberForecast, NoDrain};
use crate::diagnosis::tuning::UNMEASURED_SPEED_SHARE_BOUNDS;
use crate::model::Name;

/// The rates and backlogs of a group, indexed like its [`GroupInput`].
#[derive(Debug, Clone, Default, PartialEq, serde::Serialize, serde::Deserialize)]
pub struct Pace {
    /// Records written per second, by topic and partition; `None` if not known.
    pub written: Vec<Vec<Option<f64>>>,
    /// Records consumed per second, by topic and partition. Empty unless the group has several topics and a measured
    /// capacity.
    pub consumed: Vec<Vec<Option<f64>>>,
    /// The backlog in records, by topic and partition. Records in flight between two commits do not count.
    pub backlog: Vec<Vec<u64>>,
    /// The partitions whose lag is unknown, sorted. Their lag and their backlog count as 0.
    #[serde(default)]
    pub unknown_lags: Vec<TopicPartition>,
    /// Records per second that each member can consume. Only members seen with a backlog are listed.
    pub capacity: BTreeMap<Name, f64>,
    /// The most records per second that one partition is read at, if that was less than its member's capacity. Set only
    /// while the group keeps up: under a backlog, each partition's own limit is measured.
    #[serde(default)]
    pub partition_speed: Option<f64>,
    /// The median time that a rebalance takes.
    pub rebalance: Option<Duration>,
    /// The reason why no drain time can be forecast, such as stopped consumers. `None` if a forecast is possible.
    pub none: Option<NoDrain>,
}

/// The drain times of a group and of each member under one assignment.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Forecast {
    /// The forecast of each member, in the order of the group's members.
    pub members: Vec<MemberForecast>,
    /// The forecast of the slowest member, plus the time for a rebalance if the plan needs one.
    pub group: MemberForecast,
    /// The index of the member that finishes last, and so decides the group's drain time.
    pub last: Option<usize>,
    /// A partition that has a backlog but no owner, if there is one.
    pub unheld: Option<TopicPartition>,
    /// The number of members whose capacity was measured.
    pub measured: usize,
}

impl Pace {
    /// Records written per second to a partition. It is 0 for a partition that does not exist yet.
    pub(crate) fn written(&self, tp: TopicPartition) -> Option<f64> {
        let topic = self.written.get(tp.topic as usize);
        topic.and_then(|topic| topic.get(tp.partition as usize)).copied().unwrap_or(Some(0.0))
    }

    pub(crate) fn backlog(&self, tp: TopicPartition) -> u64 {
        let topic = self.backlog.get(tp.topic as usize);
        topic.and_then(|topic| topic.get(tp.partition as usize)).copied().unwrap_or(0)
    }

    /// Whether the lag of any of these partitions is unknown.
    pub(crate) fn lacks_lag_of(&self, partitions: &[TopicPartition]) -> bool {
        !self.unknown_lags.is_empty() && partitions.iter().any(|tp| self.unknown_lags.binary_search(tp).is_ok())
    }

    /// The median of the members' measured capacities, in records per second.
    pub(crate) fn typical(&self) -> Option<f64> {
        median(self.capacity.values().copied().collect())
    }

    /// The capacity of each member in records per second, measured or assumed; `None` if no member was measured.
    pub(crate) fn member_capacities<'a>(&'a self, group: &'a GroupInput) -> impl Iterator<Item = Option<f64>> + 'a {
        self.measured_or_estimated_capacities(group, median)
    }

    /// The capacity of each member in records per second, with a pessimistic guess, below the median, for unmeasured
    /// ones.
    pub(crate) fn pessimistic_member_capacities<'a>(
        &'a self,
        group: &'a GroupInput,
    ) -> impl Iterator<Item = Option<f64>> + 'a {
        self.measured_or_estimated_capacities(group, |measured| {
            let slowest = measured.iter().copied().fold(f64::INFINITY, f64::min);
            median(measured).map(|median| {
                slowest.min(UNMEASURED_SPEED_SHARE_BOUNDS.1 * median).max(UNMEASURED_SPEED_SHARE_BOUNDS.0 * median)
            })
        })
    }

    /// The capacity of each member in records per second. For an unmeasured member, `assume` estimates it from the
    /// measured capacities, preferably those of members with the same subscription.
    fn measured_or_estimated_capacities<'a>(
        &'a self,
        group: &'a GroupInput,
        assume: fn(Vec<f64>) -> Option<f64>,
    ) -> impl Iterator<Item = Option<f64>> + 'a {
        // Computed lazily: this runs for each option in each poll, and usually all members are measured.
        let by_pool = LazyCell::new(move || self.assumed_capacity_by_subscription(group, assume));
        let of_group = LazyCell::new(move || assume(self.capacity.values().copied().collect()));
        group.members.iter().map(move |member| {
            let of_pool = || if by_pool.is_empty() { None } else { by_pool.get(&member.pool()) };
            let capacity = self.capacity.get(&member.id).or_else(of_pool).copied().or_else(|| *of_group)?;
            // A member that keeps up all the time must have some spare capacity.
            Some(capacity.max(self.capacity_proven_by_keeping_up(&member.owned).unwrap_or(0.0) / (USABLE - 1e-6)))
        })
    }

    /// For each subscription, the capacity that `assume` estimates from the measured members with that subscription.
    /// Empty if all members have the same subscription.
    fn assumed_capacity_by_subscription(
        &self,
        group: &GroupInput,
        assume: fn(Vec<f64>) -> Option<f64>,
    ) -> BTreeMap<Vec<u32>, f64> {
        let mut measured: BTreeMap<Vec<u32>, Vec<f64>> = BTreeMap::new();
        if !self.capacity.is_empty() && group.has_several_pools() {
            for member in &group.members {
                measured.entry(member.pool()).or_default().extend(self.capacity.get(&member.id));
            }
        }
        measured.into_iter().filter_map(|(pool, capacities)| Some((pool, assume(capacities)?))).collect()
    }

    /// The forecast for `group` under the assignment `plan`, which moves `moves` partitions. `speed_limit` caps the records
    /// per second at which some partitions are read.
    pub(crate) fn forecast(
        &self,
        group: &GroupInput,
        plan: &Assignment,
        moves: usize,
        speed_limit: &dyn Fn(TopicPartition) -> Option<f64>,
    ) -> Forecast {
        let demand = |tp: &TopicPartition| Demand {
            backlog: self.backlog(*tp) as f64,
            input: self.written(*tp),
            speed_limit: speed_limit(*tp),
        };
        let pause = if moves > 0 { self.rebalance.unwrap_or_default() } else { Duration::ZERO };
        let mut forecast =
            Forecast { unheld: self.unassigned_partition_with_backlog(group, plan), ..Forecast::default() };
        let mut longest: Option<(usize, _)> = None;
        let members = group.members.iter().zip(&plan.members).zip(self.member_capacities(group));
        for (index, ((member, assigned), capacity)) in members.enumerate() {
            let own = self.capacity.get(&member.id).copied();
            forecast.measured += usize::from(own.is_some());
            // Having no backlog now proves nothing about more input.
            let is_unproven = || moves > 0 && !self.has_kept_up_with(&member.owned, assigned);
            let drain = match drain_time(assigned.iter().map(demand), capacity, pause) {
                Drain::Done | Drain::In(_) if self.lacks_lag_of(assigned) => Drain::None(NoDrain::NotKnown),
                Drain::Done if (capacity.is_none() || self.total_write_rate(assigned).is_none()) && is_unproven() => {
                    Drain::Unknown
                }
                drain => drain,
            };
            let assumed = own.is_none()
                && (matches!(drain, Drain::In(_) | Drain::Never) || (drain == Drain::Done && is_unproven()));
            forecast.members.push(MemberForecast { drain, assumed });
            let (kind, time, overload) = match drain {
                Drain::Done => (0, Duration::ZERO, 0.0),
                Drain::In(time) => (1, time, 0.0),
                Drain::Unknown | Drain::None(_) => (2, Duration::ZERO, 0.0),
                Drain::Never => {
                    let written: f64 = assigned.iter().filter_map(|tp| self.written(*tp)).sum();
                    (3, Duration::ZERO, written - capacity.unwrap_or_default())
                }
            };
            // On a tie, a measured member comes before an assumed one, and then the one whose lag grows fastest.
            let rank = (kind, time, !assumed, overload);
            if longest.is_none_or(|(_, highest)| rank > highest) {
                longest = Some((index, rank));
            }
        }
        let Some((index, _)) = longest else { return forecast };
        forecast.group = forecast.members[index];
        forecast.last = (forecast.group.drain != Drain::Done).then_some(index);
        match (&mut forecast.group.drain, forecast.unheld) {
            (Drain::In(time), None) => *time = time.saturating_add(pause),
            (drain @ (Drain::Done | Drain::In(_)), Some(_)) => {
                *drain = Drain::Unknown;
                forecast.last = None;
            }
            _ => {}
        }
        // A partition whose lag is unknown may have no owner.
        if !self.unknown_lags.is_empty() && matches!(forecast.group.drain, Drain::Done | Drain::In(_)) {
            forecast.group = forecast.group.withheld(Some(NoDrain::NotKnown));
        }
        // Any member with an estimate may turn out to be the slowest.
        forecast.group.assumed |= matches!(forecast.group.drain, Drain::Done | Drain::In(_))
            && forecast.members.iter().any(|member| member.assumed);
        for estimate in forecast.members.iter_mut().chain([&mut forecast.group]) {
            *estimate = estimate.withheld(self.none);
        }
        forecast
    }

    /// A lower bound on the capacity of the member that owns these partitions: their total produce rate, or 0 if any of
    /// them has a backlog.
    pub(crate) fn capacity_proven_by_keeping_up(&self, owned: &[TopicPartition]) -> Option<f64> {
        if owned.iter().any(|tp| self.backlog(*tp) > 0) {
            return Some(0.0);
        }
        owned.iter().map(|tp| self.written(*tp)).sum()
    }

    /// Whether a member that keeps up with its `owned` partitions has thereby shown that it can read the `assigned` ones.
    fn has_kept_up_with(&self, owned: &[TopicPartition], assigned: &[TopicPartition]) -> bool {
        let rates = self.total_write_rate(assigned).zip(self.capacity_proven_by_keeping_up(owned));
        // Rates are rounded.
        rates.is_some_and(|(input, proven)| input <= 1.001 * proven) || assigned.iter().all(|tp| owned.contains(tp))
    }

    /// The first partition with a backlog that a member subscribes to but the plan does not assign.
    fn unassigned_partition_with_backlog(&self, group: &GroupInput, plan: &Assignment) -> Option<TopicPartition> {
        // Most groups have no backlog. For the others this runs for each option in each poll, so a set would cost too
        // much.
        let is_assigned = LazyCell::new(|| {
            let mut is_assigned: Vec<Vec<bool>> = self.backlog.iter().map(|topic| vec![false; topic.len()]).collect();
            for tp in plan.members.iter().flatten() {
                if let Some(flag) =
                    is_assigned.get_mut(tp.topic as usize).and_then(|flags| flags.get_mut(tp.partition as usize))
                {
                    *flag = true;
                }
            }
            is_assigned
        });
        let topics = self.backlog.iter().enumerate().filter(|(_, topic)| topic.iter().any(|backlog| *backlog > 0));
        let all = topics.flat_map(|(topic, partitions)| {
            let behind = partitions.iter().enumerate().filter(|(_, backlog)| **backlog > 0);
            behind.map(move |(number, _)| TopicPartition { topic: topic as u32, partition: number as u32 })
        });
        let read = |topic: u32| group.members.iter().any(|member| member.topics.contains(&topic));
        all.into_iter()
            .find(|tp| !is_assigned[tp.topic as usize][tp.partition as usize] && group.exists(*tp) && read(tp.topic))
    }
}

/// The median. For an even number of values it is the mean of the middle two.
fn median(mut values: Vec<f64>) -> Option<f64> {
    values.sort_by(f64::total_cmp);
    let upper = *values.get(values.len() / 2)?;
    let lower = values.get((values.len() - 1) / 2).copied().unwrap_or(upper);
    Some(f64::midpoint(lower, upper))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::assign::{MemberInput, TopicInput};

    fn tp(partition: u32) -> TopicPartition {
        TopicPartition { topic: 0, partition }
    }

    /// A group with members a, b, … and one partition for each.
    fn group(backlog: &[u64]) -> (GroupInput, Assignment) {
        let member = |index: u32| MemberInput {
            id: Name::new(char::from(b'a' + index as u8).to_string()),
            topics: vec![0],
            owned: vec![tp(index)],
            ..MemberInput::default()
        };
        let topic = TopicInput { partitions: Some(backlog.len() as u32), ..TopicInput::default() };
        let group = GroupInput {
            members: (0..backlog.len() as u32).map(member).collect(),
            topics: vec![topic],
            ..GroupInput::default()
        };
        let now = Assignment::current(&group);
        (group, now)
    }

    fn pace(backlog: &[u64], written: &[Option<f64>], capacity: &[(&str, f64)]) -> Pace {
        Pace {
            written: vec![written.to_vec()],
            backlog: vec![backlog.to_vec()],
            capacity: capacity.iter().map(|(id, rate)| ((*id).into(), *rate)).collect(),
            rebalance: Some(Duration::from_secs(3)),
            ..Pace::default()
        }
    }

    fn seconds(seconds: u64) -> Drain {
        Drain::In(Duration::from_secs(seconds))
    }

    #[test]
    fn lag_over_spare_capacity() {
        let backlog = [600, 0, 100];
        let (group, now) = group(&backlog);
        let pace = pace(&backlog, &[Some(40.0), None, Some(10.0)], &[("a", 50.0), ("c", 20.0)]);
        let forecast = pace.forecast(&group, &now, 0, &|_| None);
        let drains: Vec<Drain> = forecast.members.iter().map(|member| member.drain).collect();
        assert_eq!(drains, [seconds(60), Drain::Done, seconds(10)]);
        assert_eq!((forecast.group.drain, forecast.group.assumed), (seconds(60), false));
        assert_eq!((forecast.last, forecast.measured), (Some(0), 2));
        assert_eq!(
            pace.forecast(&group, &now, 1, &|_| None).group.drain,
            seconds(3 + 60 + 12),
            "120 more arrive during the rebalance"
        );
    }

    #[test]
    fn who_gets_as_much_as_it_can_do_never_ends() {
        let (group, now) = group(&[600]);
        let drain =
            |written| pace(&[600], &[Some(written)], &[("a", 50.0)]).forecast(&group, &now, 0, &|_| None).group.drain;
        assert_eq!(drain(49.0), seconds(600));
        assert_eq!(drain(50.0), Drain::Never);
        assert_eq!(drain(51.0), Drain::Never);
        assert_eq!(drain(50.0 - 1e-9), Drain::Never, "in a hundred years");
    }

    #[test]
    fn a_member_without_a_backlog_can_be_given_too_much() {
        let (group, _) = group(&[600, 0, 0]);
        let pace = pace(&[600, 0, 0], &[Some(10.0), Some(40.0), Some(40.0)], &[("a", 50.0)]);
        let piled = Assignment { members: vec![vec![tp(0)], vec![tp(1), tp(2)], Vec::new()] };
        let forecast = pace.forecast(&group, &piled, 1, &|_| None);
        assert_eq!((forecast.group.drain, forecast.last), (Drain::Never, Some(1)));
    }

    #[test]
    fn without_a_measured_capacity_a_member_is_safe_only_with_what_it_reads_now() {
        let (group, _) = group(&[0; 3]);
        let forecast = |capacity: &[(&str, f64)], members: [&[u32]; 3]| {
            let plan = Assignment { members: members.map(|own| own.iter().copied().map(tp).collect()).into() };
            pace(&[0; 3], &[Some(4.0), Some(4.0), Some(0.0)], capacity).forecast(&group, &plan, 1, &|_| None).group
        };
        assert_eq!(forecast(&[], [&[0, 1, 2], &[], &[]]).to_string(), "unknown");
        assert_eq!(forecast(&[], [&[1, 2], &[0], &[]]).to_string(), "0s");
        assert_eq!(forecast(&[("a", 10.0)], [&[0, 1, 2], &[], &[]]).to_string(), "0s");
        assert_eq!(forecast(&[("b", 10.0)], [&[0, 1, 2], &[], &[]]).to_string(), "~0s");
    }

    #[test]
    fn of_two_overloaded_members_the_one_that_falls_behind_fastest_is_named() {
        let (group, now) = group(&[600, 600]);
        let pace = pace(&[600, 600], &[Some(51.0), Some(81.0)], &[("a", 50.0), ("b", 50.0)]);
        assert_eq!(pace.forecast(&group, &now, 0, &|_| None).last, Some(1));
    }

    #[test]
    fn what_is_not_known_is_said() {
        let backlog = [600, 600];
        let (group, now) = group(&backlog);
        let nobody = pace(&backlog, &[Some(0.0), Some(0.0)], &[]).forecast(&group, &now, 0, &|_| None);
        assert_eq!((nobody.group.drain, nobody.group.assumed, nobody.measured), (Drain::Unknown, false, 0));
        let unwatched = pace(&backlog, &[None, Some(0.0)], &[("a", 60.0)]).forecast(&group, &now, 0, &|_| None);
        assert_eq!((unwatched.members[0].drain, unwatched.members[1].drain), (Drain::Unknown, seconds(10)));
        assert_eq!((unwatched.group.drain, unwatched.last), (Drain::Unknown, Some(0)));
        // A backlog that never drains matters more than an unknown one.
        let never = pace(&backlog, &[None, Some(61.0)], &[("a", 60.0)]).forecast(&group, &now, 0, &|_| None);
        assert_eq!((never.group.drain, never.last), (Drain::Never, Some(1)));
    }

    #[test]
    fn without_a_backlog_of_its_own_the_median_is_assumed() {
        let backlog = [100, 100, 100];
        let (mut group, now) = group(&backlog);
        let pace = pace(&backlog, &[Some(0.0); 3], &[("a", 10.0), ("b", 30.0)]);
        let forecast = pace.forecast(&group, &now, 0, &|_| None);
        assert_eq!(forecast.members[2], MemberForecast { drain: seconds(5), assumed: true });
        assert_eq!(forecast.members[0], MemberForecast { drain: seconds(10), assumed: false });
        assert_eq!(forecast.group, MemberForecast { drain: seconds(10), assumed: true });
        assert_eq!(forecast.measured, 2);
        // Without a backlog, no capacity has to be assumed.
        group.members.truncate(1);
        let one = Assignment { members: vec![Vec::new()] };
        assert_eq!(
            pace.forecast(&group, &one, 0, &|_| None).members[0],
            MemberForecast { drain: Drain::Done, assumed: false }
        );
    }

    #[test]
    fn a_backlog_that_nobody_holds_has_no_end_in_sight() {
        let (group, _) = group(&[0, 600]);
        let pace = pace(&[0, 600], &[Some(0.0), Some(0.0)], &[("a", 10.0)]);
        let half = Assignment { members: vec![vec![tp(0)], Vec::new()] };
        let forecast = pace.forecast(&group, &half, 0, &|_| None);
        assert_eq!((forecast.group.drain, forecast.unheld), (Drain::Unknown, Some(tp(1))));
    }

    #[test]
    fn nothing_is_foretold_of_what_does_not_go_on() {
        let (group, now) = group(&[600, 0]);
        let pace = Pace { none: Some(NoDrain::Stopped), ..pace(&[600, 0], &[Some(1.0); 2], &[("a", 10.0)]) };
        let forecast = pace.forecast(&group, &now, 0, &|_| None);
        let drains: Vec<Drain> = forecast.members.iter().map(|member| member.drain).collect();
        assert_eq!(drains, [Drain::None(NoDrain::Stopped), Drain::Done]);
        assert_eq!((forecast.group.to_string().as_str(), forecast.group.assumed), ("none", false));
    }

    #[test]
    fn drains_are_short_words() {
        let cases = [(1, "1s"), (59, "59s"), (60, "1m"), (130, "2m10s"), (599, "9m59s"), (869, "14m"), (870, "15m")];
        for (time, written) in cases {
            assert_eq!(seconds(time).to_string(), written);
        }
        assert_eq!(seconds(6 * 3600 + 300).to_string(), "6h05m");
        assert_eq!(seconds(100 * 3600).to_string(), "4d4h");
        assert_eq!(Drain::In(Duration::from_millis(1)).to_string(), "1s");
        let estimate = MemberForecast { drain: Drain::Never, assumed: true };
        assert_eq!((estimate.to_string(), format!("{:>6}", Drain::Done)), ("~never".into(), "    0s".into()));
    }

    #[test]
    fn an_empty_group_has_no_forecast() {
        assert_eq!(
            Pace::default().forecast(&GroupInput::default(), &Assignment::default(), 0, &|_| None),
            Forecast::default()
        );
    }
}
