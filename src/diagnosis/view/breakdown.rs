//! Totals of all groups by topic, host, broker or owner: who reads a topic, what runs on a host, what a broker serves.

use std::collections::BTreeMap;

use super::{GroupView, View};
use crate::diagnosis::assessment::JudgedRow;
use crate::diagnosis::evidence::sums::may_have_traffic;
use crate::diagnosis::evidence::{LagTotals, PartitionView, Rate, Rates, TimeLag};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::member_name::host_without_leading_slash;
use crate::diagnosis::verdict::Judgement;
use crate::model::Name;

/// The key by which the totals of all groups are split into rows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Breakdown {
    Topics,
    /// One row for each host that runs group members.
    Hosts,
    /// One row for each broker, which counts as the coordinator of groups and as the leader of partitions.
    Brokers,
    /// One row for each team that owns groups. Groups without an owning team share a row with an empty name.
    Owners,
}

/// One row of a breakdown: the totals of all groups for one topic, host, broker or owner.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Slice {
    /// The name of the topic, host or owner, or the id of the broker.
    pub name: Name,
    /// The worst severity and verdict among the row's partitions or, for a host, among its members.
    pub worst: (Severity, Verdict),
    /// The groups that count in this row, as ascending indexes into [`View::groups`].
    pub groups: Vec<usize>,
    /// The number of the row's groups whose severity is a warning or critical.
    pub in_trouble: usize,
    /// The number of the row's partitions, or of a host's members, whose severity is a warning or critical. A partition
    /// counts once for each group.
    pub troubled: usize,
    pub members: usize,
    /// The number of members without partitions.
    pub idle: usize,
    /// The number of distinct partitions. A partition that several groups read counts once.
    pub partitions: usize,
    /// The number of groups that the broker coordinates; 0 unless the row is a broker.
    pub coordinates: usize,
    /// The lag of the row's partitions, summed over all groups.
    pub totals: LagTotals,
    pub time_lag: TimeLag,
    /// The write rate, in which each partition counts once, and the consume rate of all groups together.
    pub rates: Rates,
}

/// Accumulates one [`Slice`]: the totals of all groups for one topic, host, broker or owning team.
#[derive(Default)]
struct BreakdownRowBuilder {
    row: Slice,
    time_lags: Vec<TimeLag>,
    /// For each topic, the partition numbers in ascending order, each with the partition's write rate.
    produce_rates_by_topic: BTreeMap<Name, Vec<(i32, Option<Rate>)>>,
    /// The partitions that may have traffic, but for which at least one group has no measured produce rate.
    partitions_without_produce_rate: Vec<(Name, i32)>,
    lacks_consume_rate: bool,
}

impl BreakdownRowBuilder {
    fn add_group(&mut self, index: usize, group: &GroupView) {
        if self.row.groups.last() != Some(&index) {
            self.row.groups.push(index);
            self.row.in_trouble += usize::from(group.judgement.severity <= Severity::Warn);
        }
    }

    fn add_partition(&mut self, partition: &PartitionView) {
        self.add_partitions(&partition.topic, std::slice::from_ref(partition));
    }

    fn add_partitions(&mut self, topic: &Name, partitions: &[PartitionView]) {
        let written = self.produce_rates_by_topic.entry(topic.clone()).or_default();
        for partition in partitions {
            self.row.totals.add(&partition.lag);
            self.row.totals.doubt(partition.doubtful);
            self.time_lags.extend(partition.lag.records().map(|_| partition.time_lag));
            self.row.rates.consumed = Rate::sum([self.row.rates.consumed, partition.rates.consumed]);
            let (number, rate) = (partition.partition, partition.rates.written);
            if may_have_traffic(partition) {
                self.lacks_consume_rate |= partition.rates.consumed.is_none();
                self.partitions_without_produce_rate.extend(rate.is_none().then(|| (topic.clone(), number)));
            }
            if written.last().is_none_or(|(last, _)| *last < number) {
                written.push((number, rate));
                continue;
            }
            match written.binary_search_by_key(&number, |(known, _)| *known) {
                Ok(index) => written[index].1 = written[index].1.or(rate),
                Err(index) => written.insert(index, (number, rate)),
            }
        }
    }

    fn add_severity_and_verdict(&mut self, judgement: &Judgement) {
        self.row.worst = self.row.worst.min(judgement.rank());
        self.row.troubled += usize::from(judgement.severity <= Severity::Warn);
    }

    fn finish(self, name: Name) -> Slice {
        let lacks_write_rate = self.partitions_without_produce_rate.iter().any(|(topic, number)| {
            let written = &self.produce_rates_by_topic[topic];
            written.binary_search_by_key(number, |(known, _)| *known).is_ok_and(|index| written[index].1.is_none())
        });
        let written = Rate::sum(self.produce_rates_by_topic.values().flatten().map(|(_, rate)| *rate));
        Slice {
            name,
            partitions: self.produce_rates_by_topic.values().map(Vec::len).sum(),
            time_lag: TimeLag::longest(self.time_lags),
            rates: Rates {
                written: written.map(|sum| sum.as_lower_bound_if(lacks_write_rate)),
                consumed: self.row.rates.consumed.map(|sum| sum.as_lower_bound_if(self.lacks_consume_rate)),
            },
            ..self.row
        }
    }
}

/// The best severity and verdict, which is the start value in the search for the worst.
const BEST_SEVERITY_AND_VERDICT: (Severity, Verdict) = (Severity::Ok, Verdict::Ok);

impl View {
    /// The rows of a breakdown, sorted by name (brokers by id).
    pub(crate) fn by(&self, breakdown: Breakdown) -> Vec<Slice> {
        match breakdown {
            Breakdown::Topics => self.breakdown_by_topic(),
            Breakdown::Hosts => self.breakdown_by_host(),
            Breakdown::Brokers => self.breakdown_by_broker(),
            Breakdown::Owners => self.breakdown_by_owner(),
        }
    }

    fn breakdown_by_owner(&self) -> Vec<Slice> {
        let mut builders = BreakdownRowBuilders::default();
        for (index, group) in self.groups.iter().enumerate() {
            let builder = builders.get_or_insert(group.owning_team().cloned().unwrap_or_default());
            builder.add_group(index, group);
            // Nobody waits for the lag of a dormant group.
            if !group.is_dormant() {
                builder.add_severity_and_verdict(&group.judgement);
                group.partition_rows().iter().for_each(|partition| builder.add_partition(partition));
            }
            builder.row.members += group.member_summaries().count();
            builder.row.idle += group.idle;
        }
        builders.finish(|owner| owner)
    }

    fn breakdown_by_topic(&self) -> Vec<Slice> {
        let mut builders = BreakdownRowBuilders::default();
        for (index, group) in self.groups.iter().map(GroupView::to_unpacked).enumerate() {
            for partitions in group.partitions.chunk_by(|a, b| a.topic == b.topic) {
                let topic = &partitions[0].topic;
                let builder = builders.get_or_insert(topic.clone());
                builder.add_group(index, &group);
                builder.add_partitions(topic, partitions);
                for partition in partitions {
                    builder.add_severity_and_verdict(group.judgement_of(partition));
                }
                let mut owners: Vec<usize> = partitions.iter().filter_map(|partition| partition.owner).collect();
                owners.sort_unstable();
                owners.dedup();
                builder.row.members += owners.len();
            }
        }
        builders.finish(|topic| topic)
    }

    fn breakdown_by_host(&self) -> Vec<Slice> {
        let mut builders = BreakdownRowBuilders::default();
        for (index, group) in self.groups.iter().map(GroupView::to_unpacked).enumerate() {
            for member in group.members.iter().filter(|member| !member.host.is_empty()) {
                let builder = builders.get_or_insert(member.host_label());
                builder.add_group(index, &group);
                builder.add_severity_and_verdict(&member.judgement);
                builder.row.members += 1;
                builder.row.idle += usize::from(member.idle.is_some());
                assigned_partitions(&group, member).for_each(|partition| builder.add_partition(partition));
            }
        }
        builders.finish(|host| self::host_without_leading_slash(&host).unwrap_or_default())
    }

    fn breakdown_by_broker(&self) -> Vec<Slice> {
        let mut builders: BreakdownRowBuilders<i32> = BreakdownRowBuilders::default();
        for id in self.cluster.nodes.keys() {
            builders.get_or_insert(*id);
        }
        let missing = self.offline_brokers_with_replicas();
        for id in &missing {
            builders.get_or_insert(*id).row.worst = (Severity::Critical, Verdict::Unknown);
        }
        // A partition without a leader waits for a broker that is down.
        let missing_replica = |partition: &PartitionView| {
            let topic = self.observed.topics.get(&partition.topic)?.as_ref()?;
            topic
                .partitions
                .get(usize::try_from(partition.partition).ok()?)?
                .replicas
                .iter()
                .copied()
                .find(|id| missing.contains(id))
        };
        for (index, group) in self.groups.iter().map(GroupView::to_unpacked).enumerate() {
            if let Some(coordinator) = group.coordinator {
                let builder = builders.get_or_insert(coordinator);
                builder.add_group(index, &group);
                builder.row.coordinates += 1;
            }
            for JudgedRow { view: partition, judgement } in group.rows() {
                let Some(leader) = partition.leader.or_else(|| missing_replica(partition)) else { continue };
                let builder = builders.get_or_insert(leader);
                builder.add_group(index, &group);
                builder.add_partition(partition);
                builder.add_severity_and_verdict(judgement);
            }
        }
        builders.finish(|id| Name::new(id.to_string()))
    }
}

/// The partitions that are assigned to a member.
fn assigned_partitions<'a>(group: &'a GroupView, member: &'a MemberView) -> impl Iterator<Item = &'a PartitionView> {
    member.partitions.iter().flatten().filter_map(|index| group.partitions.get(*index))
}

/// The builders of all rows of a breakdown, by topic, host, broker id or owner.
#[derive(Default)]
struct BreakdownRowBuilders<K>(BTreeMap<K, BreakdownRowBuilder>);

impl<K: Ord> BreakdownRowBuilders<K> {
    fn get_or_insert(&mut self, key: K) -> &mut BreakdownRowBuilder {
        let new = || BreakdownRowBuilder {
            row: Slice { worst: BEST_SEVERITY_AND_VERDICT, ..Slice::default() },
            ..BreakdownRowBuilder::default()
        };
        self.0.entry(key).or_insert_with(new)
    }

    fn finish(self, name: impl Fn(K) -> Name) -> Vec<Slice> {
        self.0.into_iter().map(|(key, builder)| builder.finish(name(key))).collect()
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::diagnosis::evidence::{PartitionEvidence, PartitionLag, PartitionRates};

    fn partition(topic: &str, number: i32, lag: u64, leader: i32) -> PartitionView {
        let per_second = |per_second| Some(Rate { per_second, window: crate::diagnosis::tuning::SHORTEST });
        PartitionView {
            topic: Name::new(topic),
            partition: number,
            leader: Some(leader),
            owner: Some(0),
            evidence: PartitionEvidence {
                lag: PartitionLag::Known(lag),
                rates: PartitionRates {
                    written: per_second(10.0),
                    consumed: per_second(4.0),
                    ..PartitionRates::default()
                },
                ..PartitionEvidence::default()
            },
            ..PartitionView::default()
        }
    }

    /// Two groups that read `orders`; one of them also reads `refunds`, where it lags.
    fn view() -> View {
        let member = |host: &str, partitions: Vec<usize>| MemberView {
            id: Name::new("m"),
            host: Name::new(host),
            partitions: Some(partitions),
            judgement: Judgement { verdict: Verdict::Ok, severity: Severity::Ok, ..Judgement::default() },
            ..MemberView::default()
        };
        let ok = Judgement { verdict: Verdict::Ok, severity: Severity::Ok, ..Judgement::default() };
        let late = Judgement { verdict: Verdict::Lagging, severity: Severity::Critical, ..Judgement::default() };
        let mut first = GroupView::named("a");
        first.coordinator = Some(3);
        first.members = vec![member("/10.0.0.1", vec![0, 1])];
        first.partitions = vec![partition("orders", 0, 5, 1), partition("refunds", 0, 900, 2)];
        first.partition_judgements = vec![ok.clone(), late];
        first.judgement = Judgement { severity: Severity::Critical, ..Judgement::default() };
        let mut second = GroupView::named("b");
        second.coordinator = Some(3);
        second.members = vec![member("/10.0.0.1", vec![0]), member("/10.0.0.2", Vec::new())];
        second.partitions = vec![partition("orders", 0, 7, 1)];
        second.partition_judgements = vec![ok];
        View { groups: vec![Arc::new(first), Arc::new(second)], ..View::default() }
    }

    #[test]
    fn a_topic_adds_up_its_readers_and_counts_its_partitions_once() {
        let slices = view().by(Breakdown::Topics);
        let [orders, refunds] = &slices[..] else { panic!("{slices:?}") };
        assert_eq!((orders.groups.as_slice(), orders.in_trouble, orders.partitions), ([0, 1].as_slice(), 1, 1));
        assert_eq!((orders.totals.lag, orders.members, orders.worst), (12, 2, BEST_SEVERITY_AND_VERDICT));
        let per_second = |rate: Option<Rate>| rate.map(|rate| rate.per_second);
        assert_eq!((per_second(orders.rates.written), per_second(orders.rates.consumed)), (Some(10.0), Some(8.0)));
        assert_eq!((refunds.totals.lag, refunds.worst), (900, (Severity::Critical, Verdict::Lagging)));
    }

    #[test]
    fn a_host_has_the_members_of_all_groups() {
        let slices = view().by(Breakdown::Hosts);
        let names: Vec<&str> = slices.iter().map(|slice| slice.name.raw()).collect();
        assert_eq!(names, ["10.0.0.1", "10.0.0.2"]);
        assert_eq!((slices[0].members, slices[0].partitions, slices[0].totals.lag), (2, 2, 912));
        assert_eq!((slices[1].members, slices[1].partitions), (1, 0));
    }

    #[test]
    fn a_broker_coordinates_groups_and_leads_partitions() {
        let mut view = view();
        view.cluster.nodes = Arc::new(BTreeMap::from([(4, crate::model::Broker::default())]));
        let slices = view.by(Breakdown::Brokers);
        let told: Vec<_> = slices.iter().map(|slice| (slice.name.raw(), slice.coordinates, slice.partitions)).collect();
        assert_eq!(told, [("1", 0, 1), ("2", 0, 1), ("3", 2, 0), ("4", 0, 0)]);
    }

    #[test]
    fn a_sum_that_lacks_a_rate_is_a_lower_bound() {
        let mut view = view();
        let sums = |view: &View| {
            let Rates { written, consumed } = view.by(Breakdown::Topics)[0].rates;
            [written, consumed].map(|sum| sum.map(|sum| (sum.per_second, sum.is_lower_bound())))
        };
        assert_eq!(sums(&view), [Some((10.0, false)), Some((8.0, false))]);
        let without_write_rate = &mut Arc::make_mut(&mut view.groups[1]).partitions[0];
        (without_write_rate.rates, without_write_rate.time_lag) = (PartitionRates::default(), TimeLag::Unknown);
        assert_eq!(sums(&view), [Some((10.0, false)), Some((4.0, true))], "the other group knows the input");
    }
}
