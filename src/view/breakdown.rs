//! All groups broken down by topic, host or broker: who reads a topic, what runs on a host, what a broker serves.

use std::collections::BTreeMap;

use super::sums::may_be_busy;
use super::{GroupView, MemberView, PartitionView, Rates, View};
use crate::evidence::{LagTotals, Rate, TimeLag};
use crate::model::Name;
use crate::rank::{Severity, Verdict};
use crate::verdict::Judgement;

/// What each row of a breakdown stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Breakdown {
    Topics,
    /// The hosts of group members.
    Hosts,
    /// Brokers, as coordinators of groups and as leaders of partitions.
    Brokers,
}

/// A [`Breakdown`], or the one by owner. A released enum gets no new variant.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Dimension {
    Topics,
    Hosts,
    Brokers,
    /// The row of the groups without an owner has an empty name.
    Owners,
}

impl From<Breakdown> for Dimension {
    fn from(breakdown: Breakdown) -> Self {
        match breakdown {
            Breakdown::Topics => Self::Topics,
            Breakdown::Hosts => Self::Hosts,
            Breakdown::Brokers => Self::Brokers,
        }
    }
}

/// A topic, a host or a broker, and what all groups do there.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Slice {
    /// The topic, the host, or the broker id.
    pub name: Name,
    /// The worst verdict of the partitions there, or of the members on a host.
    pub worst: (Severity, Verdict),
    /// The groups there, as indexes into [`View::groups`], in the order of the view.
    pub groups: Vec<usize>,
    /// How many of them need someone to act.
    pub in_trouble: usize,
    /// How many partitions there, or members on a host, need someone to act. A partition counts for each group.
    pub troubled: usize,
    pub members: usize,
    /// Members without partitions.
    pub idle: usize,
    /// Partitions, each counted once however many groups read it.
    pub partitions: usize,
    /// A broker: the groups that it coordinates.
    pub coordinates: usize,
    /// The lag of all groups there.
    pub totals: LagTotals,
    pub time_lag: TimeLag,
    /// Records written to the partitions, each counted once, and records consumed by all groups.
    pub rates: Rates,
}

/// A slice while its figures are added up.
#[derive(Default)]
struct Draft {
    slice: Slice,
    times: Vec<TimeLag>,
    /// The partitions of each topic in order, with the rate at which records are written to each.
    written: BTreeMap<Name, Vec<(i32, Option<Rate>)>>,
    /// The partitions that may be busy, and of which a group does not know the input.
    unmeasured: Vec<(Name, i32)>,
    lacks_output: bool,
}

impl Draft {
    fn group(&mut self, place: usize, group: &GroupView) {
        if self.slice.groups.last() != Some(&place) {
            self.slice.groups.push(place);
            self.slice.in_trouble += usize::from(group.judgement.severity <= Severity::Warn);
        }
    }

    fn partition(&mut self, partition: &PartitionView) {
        self.partitions(&partition.topic, std::slice::from_ref(partition));
    }

    fn partitions(&mut self, topic: &Name, partitions: &[PartitionView]) {
        let written = self.written.entry(topic.clone()).or_default();
        for partition in partitions {
            self.slice.totals.add(&partition.lag);
            self.slice.totals.doubt(partition.doubtful);
            self.times.extend(partition.lag.records().map(|_| partition.time_lag));
            self.slice.rates.consumed = Rate::sum([self.slice.rates.consumed, partition.rates.consumed]);
            let (number, rate) = (partition.partition, partition.rates.written);
            if may_be_busy(partition) {
                self.lacks_output |= partition.rates.consumed.is_none();
                self.unmeasured.extend(rate.is_none().then(|| (topic.clone(), number)));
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

    fn judged(&mut self, judgement: &Judgement) {
        self.slice.worst = self.slice.worst.min(judgement.rank());
        self.slice.troubled += usize::from(judgement.severity <= Severity::Warn);
    }

    fn finish(self, name: Name) -> Slice {
        let lacks_input = self.unmeasured.iter().any(|(topic, number)| {
            let written = &self.written[topic];
            written.binary_search_by_key(number, |(known, _)| *known).is_ok_and(|index| written[index].1.is_none())
        });
        let written = Rate::sum(self.written.values().flatten().map(|(_, rate)| *rate));
        Slice {
            name,
            partitions: self.written.values().map(Vec::len).sum(),
            time_lag: TimeLag::longest(self.times),
            rates: Rates {
                written: written.map(|sum| sum.lacking_parts(lacks_input)),
                consumed: self.slice.rates.consumed.map(|sum| sum.lacking_parts(self.lacks_output)),
            },
            ..self.slice
        }
    }
}

/// The best verdict, which any other one replaces.
const FINE: (Severity, Verdict) = (Severity::Ok, Verdict::Ok);

impl View {
    /// The rows of a breakdown, sorted by name (brokers by id).
    pub fn by(&self, breakdown: Breakdown) -> Vec<Slice> {
        self.slices(breakdown.into())
    }

    pub(crate) fn slices(&self, dimension: Dimension) -> Vec<Slice> {
        match dimension {
            Dimension::Topics => self.by_topic(),
            Dimension::Hosts => self.by_host(),
            Dimension::Brokers => self.by_broker(),
            Dimension::Owners => self.by_owner(),
        }
    }

    fn by_owner(&self) -> Vec<Slice> {
        let mut drafts = Drafts::default();
        for (place, group) in self.groups.iter().enumerate() {
            let draft = drafts.of(group.owner().cloned().unwrap_or_default());
            draft.group(place, group);
            // Nobody waits for the lag of a dormant group.
            if !group.is_dormant() {
                draft.judged(&group.judgement);
                group.partition_figures().iter().for_each(|partition| draft.partition(partition));
            }
            draft.slice.members += group.member_summaries().count();
            draft.slice.idle += group.idle;
        }
        drafts.finish(|owner| owner)
    }

    fn by_topic(&self) -> Vec<Slice> {
        let mut drafts = Drafts::default();
        for (place, group) in self.groups.iter().map(GroupView::to_unpacked).enumerate() {
            for partitions in group.partitions.chunk_by(|a, b| a.topic == b.topic) {
                let topic = &partitions[0].topic;
                let draft = drafts.of(topic.clone());
                draft.group(place, &group);
                draft.partitions(topic, partitions);
                for partition in partitions {
                    draft.judged(&partition.judgement);
                }
                let mut owners: Vec<usize> = partitions.iter().filter_map(|partition| partition.owner).collect();
                owners.sort_unstable();
                owners.dedup();
                draft.slice.members += owners.len();
            }
        }
        drafts.finish(|topic| topic)
    }

    fn by_host(&self) -> Vec<Slice> {
        let mut drafts = Drafts::default();
        for (place, group) in self.groups.iter().map(GroupView::to_unpacked).enumerate() {
            for member in group.members.iter().filter(|member| !member.host.is_empty()) {
                let draft = drafts.of(member.host.clone());
                draft.group(place, &group);
                draft.judged(&member.judgement);
                draft.slice.members += 1;
                draft.slice.idle += usize::from(member.idle.is_some());
                held(&group, member).for_each(|partition| draft.partition(partition));
            }
        }
        drafts.finish(|host| self::host(&host).unwrap_or_default())
    }

    fn by_broker(&self) -> Vec<Slice> {
        let mut drafts: Drafts<i32> = Drafts::default();
        for id in self.cluster.nodes.keys() {
            drafts.of(*id);
        }
        let missing = self.missing_brokers();
        for id in &missing {
            drafts.of(*id).slice.worst = (Severity::Critical, Verdict::Unknown);
        }
        // A partition without a leader waits for a broker that is down.
        let awaited = |it: &PartitionView| {
            let topic = self.observed.topics.get(&it.topic)?.as_ref()?;
            topic
                .partitions
                .get(usize::try_from(it.partition).ok()?)?
                .replicas
                .iter()
                .copied()
                .find(|id| missing.contains(id))
        };
        for (place, group) in self.groups.iter().map(GroupView::to_unpacked).enumerate() {
            if let Some(coordinator) = group.coordinator {
                let draft = drafts.of(coordinator);
                draft.group(place, &group);
                draft.slice.coordinates += 1;
            }
            for partition in &group.partitions {
                let Some(leader) = partition.leader.or_else(|| awaited(partition)) else { continue };
                let draft = drafts.of(leader);
                draft.group(place, &group);
                draft.partition(partition);
                draft.judged(&partition.judgement);
            }
        }
        drafts.finish(|id| Name::new(id.to_string()))
    }
}

/// The partitions that a member has.
fn held<'a>(group: &'a GroupView, member: &'a MemberView) -> impl Iterator<Item = &'a PartitionView> {
    member.partitions.iter().flatten().filter_map(|place| group.partitions.get(*place))
}

/// The slices while they are added up, by their key.
#[derive(Default)]
struct Drafts<K>(BTreeMap<K, Draft>);

impl<K: Ord> Drafts<K> {
    fn of(&mut self, key: K) -> &mut Draft {
        let new = || Draft { slice: Slice { worst: FINE, ..Slice::default() }, ..Draft::default() };
        self.0.entry(key).or_insert_with(new)
    }

    fn finish(self, name: impl Fn(K) -> Name) -> Vec<Slice> {
        self.0.into_iter().map(|(key, draft)| draft.finish(name(key))).collect()
    }
}

/// A host as people write it.
pub(crate) fn host(raw: &Name) -> Option<Name> {
    (!raw.is_empty()).then(|| raw.raw().strip_prefix('/').map_or_else(|| raw.clone(), Name::new))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::evidence::{PartitionLag, PartitionRates};

    fn partition(topic: &str, number: i32, lag: u64, leader: i32) -> PartitionView {
        let per_second = |per_second| Some(Rate { per_second, window: crate::tuning::SHORTEST });
        PartitionView {
            topic: Name::new(topic),
            partition: number,
            lag: PartitionLag::Known(lag),
            leader: Some(leader),
            owner: Some(0),
            rates: PartitionRates { written: per_second(10.0), consumed: per_second(4.0), ..PartitionRates::default() },
            judgement: Judgement { verdict: Verdict::Ok, severity: Severity::Ok, ..Judgement::default() },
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
        let mut late = partition("refunds", 0, 900, 2);
        (late.judgement.verdict, late.judgement.severity) = (Verdict::Lagging, Severity::Critical);
        let first = GroupView {
            id: Name::new("a"),
            coordinator: Some(3),
            members: vec![member("/10.0.0.1", vec![0, 1])],
            partitions: vec![partition("orders", 0, 5, 1), late],
            judgement: Judgement { severity: Severity::Critical, ..Judgement::default() },
            ..GroupView::default()
        };
        let second = GroupView {
            id: Name::new("b"),
            coordinator: Some(3),
            members: vec![member("/10.0.0.1", vec![0]), member("/10.0.0.2", Vec::new())],
            partitions: vec![partition("orders", 0, 7, 1)],
            ..GroupView::default()
        };
        View { groups: vec![Arc::new(first), Arc::new(second)], ..View::default() }
    }

    #[test]
    fn a_topic_adds_up_its_readers_and_counts_its_partitions_once() {
        let slices = view().by(Breakdown::Topics);
        let [orders, refunds] = &slices[..] else { panic!("{slices:?}") };
        assert_eq!((orders.groups.as_slice(), orders.in_trouble, orders.partitions), ([0, 1].as_slice(), 1, 1));
        assert_eq!((orders.totals.lag, orders.members, orders.worst), (12, 2, FINE));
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
        let unmeasured = &mut Arc::make_mut(&mut view.groups[1]).partitions[0];
        (unmeasured.rates, unmeasured.time_lag) = (PartitionRates::default(), TimeLag::Unknown);
        assert_eq!(sums(&view), [Some((10.0, false)), Some((4.0, true))], "the other group knows the input");
    }
}
