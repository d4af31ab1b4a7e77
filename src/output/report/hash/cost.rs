//! What the ways of KIP-1101 to notice changed metadata would cost for these groups: `lagtop hash --cost`.

use std::collections::BTreeMap;

use serde::Serialize;
use uuid::Uuid;

use crate::metadata::changes::Observation;
use crate::metadata::cost::{Cost, WAYS, costs};
use crate::metadata::what_if::Reader;
use crate::metadata::{TopicInput, has_hash};
use crate::model::Name;
use crate::model::figures::{count, plural};
use crate::output::report::document::{Part, Title};

#[derive(Debug, Serialize)]
pub(super) struct Costs {
    /// Groups that have a hash, and the topics that they read.
    groups: usize,
    topics: usize,
    ways: Vec<Way>,
    /// The same for the example of the KIP: one group on one topic of 2,000 partitions in 3 racks.
    example: Vec<Way>,
}

#[derive(Debug, Serialize)]
struct Way {
    way: &'static str,
    holds_bytes: usize,
    writes_bytes: usize,
    partitions: usize,
}

impl Costs {
    pub(super) fn of(observation: &Observation, readers: &[Reader]) -> Self {
        let inputs: BTreeMap<&Name, TopicInput> = observation
            .topics
            .iter()
            .filter_map(|(name, state)| Some((name, observation.brokers.input(name, state.as_ref()?))))
            .collect();
        let hashed = readers.iter().filter(|reader| has_hash(&reader.kind) == Some(true) && !reader.topics.is_empty());
        let groups: Vec<Vec<&TopicInput>> =
            hashed.map(|reader| reader.topics.iter().filter_map(|topic| inputs.get(topic)).collect()).collect();
        let mut topics: Vec<&Name> = groups.iter().flatten().map(|topic| topic.name()).collect();
        topics.sort_unstable();
        topics.dedup();
        let racks = ["eu-west-1a", "eu-west-1b", "eu-west-1c"].map(Some);
        let example = TopicInput::new(Uuid::nil(), "orders".into(), vec![racks; 2000]);
        let ways = |costs: [Cost; 4]| {
            let way = |(way, cost): (&'static str, Cost)| {
                let Cost { holds, writes, partitions } = cost;
                Way { way, holds_bytes: holds, writes_bytes: writes, partitions }
            };
            WAYS.into_iter().zip(costs).map(way).collect()
        };
        Self {
            groups: groups.len(),
            topics: topics.len(),
            ways: ways(costs(&groups)),
            example: ways(costs(&[vec![&example]])),
        }
    }

    pub(super) fn parts(&self) -> Vec<Part> {
        let meaning = [
            "What the group coordinators would hold in memory to notice changes of topics and racks, what one epoch of \
             every group would",
            "write, and how many partitions a change of one topic would make them go through (KIP-1101).",
        ];
        let (groups, topics) = (plural(self.groups, "group"), plural(self.topics, "topic"));
        let sizes = format!("Here: {groups} with a hash, {topics}. EXAMPLE: one group on 2,000 partitions in 3 racks.");
        let head = [
            Title::text("WHAT IS KEPT"),
            Title::figures("HOLDS"),
            Title::figures("WRITES"),
            Title::figures("PARTITIONS"),
            Title::figures("EXAMPLE: HOLDS"),
            Title::figures("WRITES"),
            Title::figures("PARTITIONS"),
        ];
        let mut rows = Vec::new();
        let bytes = |bytes: usize| format!("{}B", count(bytes as u128));
        for (here, example) in self.ways.iter().zip(&self.example) {
            let mut row = vec![here.way.to_owned()];
            for way in [here, example] {
                row.extend([bytes(way.holds_bytes), bytes(way.writes_bytes), count(way.partitions as u128)]);
            }
            rows.push(row);
        }
        vec![Part::Lines(meaning.map(str::to_owned).into()), Part::Text(sizes), Part::table(head, rows)]
    }
}
