//! The topics, brokers and groups that hashes are computed from. `lagtop hash --format json` writes them under `input`,
//! and `--input` reads them. docs/reference/metadata-hash.md documents the format.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use anyhow::{Context, anyhow};
use serde::de::value::{MapAccessDeserializer, SeqAccessDeserializer};
use serde::de::{Deserializer, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Serialize};

use crate::metadata::Brokers;
use crate::metadata::brokers::{Broker, BrokerState};
use crate::metadata::changes::{Observation, PartitionState, TopicState};
use crate::metadata::what_if::Reader;
use crate::model::{GroupKind, Name, parse_id, print_id};

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(in crate::output::report) struct Input {
    /// The rack of each registered broker; `null` if it has none.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    brokers: BTreeMap<i32, Option<Name>>,
    topics: Vec<TopicRow>,
    /// Topics that could not be read. Others that are not in `topics` do not exist.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    unread: BTreeSet<Name>,
    #[serde(default)]
    groups: BTreeMap<Name, GroupRow>,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct TopicRow {
    name: Name,
    id: String,
    /// For each partition, the brokers of its replicas. The first is the preferred leader.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    replicas: Vec<Vec<i32>>,
    /// The leaders, if any is not the preferred one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    leaders: Vec<Option<i32>>,
    /// In a file without brokers, the racks of each partition's replicas. `null` stands for a broker without a rack.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    partitions: Vec<Vec<Option<Name>>>,
}

/// A group. A list of its topics is enough.
#[derive(Debug, Serialize)]
#[serde(transparent)]
struct GroupRow(Group);

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Group {
    r#type: GroupKind,
    #[serde(default)]
    members: Option<usize>,
    #[serde(default)]
    lag: Option<u64>,
    topics: BTreeSet<Name>,
    /// The subscription is not known, and `topics` are those that the group reads.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    assumed: bool,
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    regexes: BTreeSet<Name>,
    /// Whether a member has a rack.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_racks: bool,
}

impl<'de> Deserialize<'de> for GroupRow {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        struct Either;

        impl<'de> Visitor<'de> for Either {
            type Value = GroupRow;

            fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                f.write_str("a list of topics, or a group with type and topics")
            }

            fn visit_seq<A: SeqAccess<'de>>(self, list: A) -> Result<GroupRow, A::Error> {
                let topics = BTreeSet::deserialize(SeqAccessDeserializer::new(list))?;
                Ok(GroupRow(Group {
                    r#type: GroupKind::Consumer,
                    members: None,
                    lag: None,
                    topics,
                    assumed: false,
                    regexes: BTreeSet::new(),
                    has_racks: false,
                }))
            }

            fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<GroupRow, A::Error> {
                Group::deserialize(MapAccessDeserializer::new(map)).map(GroupRow)
            }
        }

        from.deserialize_any(Either)
    }
}

impl Input {
    pub(in crate::output::report) fn of(observation: &Observation, readers: &[Reader]) -> Self {
        let rack = |broker: &Broker| broker.rack.clone().filter(|_| broker.standing != BrokerState::Unregistered);
        let topic = |(name, state): (&Name, &Option<Arc<TopicState>>)| {
            let state = state.as_ref()?;
            let preferred = |one: &PartitionState| one.leader == one.replicas.first().copied();
            let leaders = state.partitions.iter().map(|one| one.leader);
            Some(TopicRow {
                name: name.clone(),
                id: print_id(state.id),
                replicas: state.partitions.iter().map(|one| one.replicas.clone()).collect(),
                leaders: if state.partitions.iter().all(preferred) { Vec::new() } else { leaders.collect() },
                partitions: Vec::new(),
            })
        };
        let group = |reader: &Reader| {
            let group = Group {
                r#type: reader.kind.clone(),
                members: reader.members,
                lag: reader.lag.map(|lag| u64::try_from(lag).unwrap_or(u64::MAX)),
                topics: reader.topics.clone(),
                assumed: reader.assumed,
                regexes: reader.patterns.clone(),
                has_racks: reader.has_racks,
            };
            (reader.group.clone(), GroupRow(group))
        };
        let named = readers.iter().flat_map(|reader| &reader.topics);
        Self {
            brokers: observation.brokers.iter().map(|(id, broker)| (id, rack(broker))).collect(),
            topics: observation.topics.iter().filter_map(topic).collect(),
            unread: named.filter(|topic| !observation.topics.contains_key(*topic)).cloned().collect(),
            groups: readers.iter().map(group).collect(),
        }
    }

    /// The input in a text, or in a whole report.
    pub(super) fn read(text: &str) -> anyhow::Result<Self> {
        crate::output::report::saved(text).context("not in the format that docs/reference/metadata-hash.md describes")
    }

    /// The same as plain facts.
    pub(in crate::output::report) fn facts(self) -> anyhow::Result<(Observation, Vec<Reader>)> {
        let mut racks = Racks { brokers: self.brokers, own: BTreeMap::new() };
        let mut topics = BTreeMap::new();
        for row in self.topics {
            let name = row.name.clone();
            let state = racks.topic(row)?;
            if topics.insert(name.clone(), Some(Arc::new(state))).is_some() {
                return Err(anyhow!("topic {name} appears twice"));
            }
        }
        let reader = |(group, GroupRow(row)): (Name, GroupRow)| Reader {
            group,
            kind: row.r#type,
            members: row.members,
            lag: row.lag.map(u128::from),
            topics: row.topics,
            assumed: row.assumed,
            patterns: row.regexes,
            has_racks: row.has_racks,
        };
        let readers: Vec<Reader> = self.groups.into_iter().map(reader).collect();
        for topic in readers.iter().flat_map(|reader| &reader.topics) {
            if !self.unread.contains(topic) {
                topics.entry(topic.clone()).or_insert(None);
            }
        }
        let mut brokers = Brokers::new();
        brokers.observe(racks.brokers);
        Ok((Observation { topics, brokers }, readers))
    }
}

/// The racks of the brokers. Where a file has only racks, each of them gets a broker with a negative id.
struct Racks {
    brokers: BTreeMap<i32, Option<Name>>,
    own: BTreeMap<Option<Name>, i32>,
}

impl Racks {
    fn topic(&mut self, row: TopicRow) -> anyhow::Result<TopicState> {
        let TopicRow { name, id, mut replicas, leaders, partitions } = row;
        let id = parse_id(&id).ok_or_else(|| anyhow!("topic {name}: \"{}\" is not a topic id", Name::new(&id)))?;
        if !replicas.is_empty() && !partitions.is_empty() {
            return Err(anyhow!("topic {name} has both `replicas` and `partitions`; the second has racks"));
        }
        if !leaders.is_empty() && leaders.len() != replicas.len() {
            return Err(anyhow!("topic {name} has {} leaders for {} partitions", leaders.len(), replicas.len()));
        }
        replicas.extend(partitions.into_iter().map(|racks| racks.into_iter().map(|rack| self.broker(rack)).collect()));
        let partition = |(number, replicas): (usize, Vec<i32>)| PartitionState {
            leader: leaders.get(number).copied().unwrap_or_else(|| replicas.first().copied()),
            isr: replicas.clone(),
            replicas,
        };
        Ok(TopicState { id, partitions: replicas.into_iter().enumerate().map(partition).collect() })
    }

    fn broker(&mut self, rack: Option<Name>) -> i32 {
        let next = self.brokers.keys().next().map_or(-1, |least| (*least).min(0) - 1);
        let id = *self.own.entry(rack.clone()).or_insert(next);
        self.brokers.entry(id).or_insert(rack);
        id
    }
}
