use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use serde::Deserialize;

use super::*;
use crate::assign::program::Program;
use crate::assign::{MemberInput, TopicInput};

type Owned = BTreeMap<String, BTreeMap<String, Vec<u32>>>;

/// A line of tests/vectors/clients.
#[derive(Deserialize)]
struct Vector {
    client: String,
    assignor: String,
    members: BTreeMap<String, Vec<String>>,
    instances: BTreeMap<String, String>,
    topics: BTreeMap<String, u32>,
    /// `None` if the library failed.
    expected: Option<Owned>,
}

impl Vector {
    /// The group with the assignment that its library made.
    fn group(&self) -> GroupInput {
        let index = |name: &String| self.topics.keys().position(|topic| topic == name).unwrap() as u32;
        let member = |(id, topics): (&String, &Vec<String>)| {
            let owned = self.expected.iter().filter_map(|expected| expected.get(id)).flatten();
            let owned = owned.flat_map(|(topic, numbers)| {
                numbers.iter().map(move |&partition| TopicPartition { topic: index(topic), partition })
            });
            MemberInput {
                id: id.as_str().into(),
                instance_id: self.instances.get(id).map(|instance| instance.as_str().into()),
                topics: topics.iter().map(index).collect(),
                owned: owned.collect(),
                ..MemberInput::default()
            }
        };
        let topic = |(name, count): (&String, &u32)| TopicInput {
            name: name.as_str().into(),
            partitions: Some(*count),
            ..TopicInput::default()
        };
        // No result may depend on the order in which the coordinator lists the members.
        let members = self.members.iter().rev().map(member).collect();
        GroupInput { members, topics: self.topics.iter().map(topic).collect(), ..GroupInput::default() }
    }
}

#[test]
fn each_library_assigns_as_in_its_vectors() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/vectors/clients");
    for library in ["aiokafka", "franz-go", "kafka-go", "kafka-python", "kafkajs", "librdkafka", "sarama"] {
        let lines = fs::read_to_string(folder.join(format!("{library}.jsonl"))).unwrap();
        assert!(!lines.is_empty(), "{library}");
        for line in lines.lines() {
            let vector: Vector = serde_json::from_str(line).unwrap();
            let (client, group) = (vector.client.parse::<&'static Program>().unwrap().library, vector.group());
            let assignor = vector.assignor.parse().unwrap();
            if vector.expected.is_none() {
                assert!(client.may_fail(assignor, &group), "{line}");
                continue;
            }
            let assigned = client.assign(assignor, &group).unwrap();
            assert_eq!(assigned.sorted(), Assignment::current(&group).sorted(), "{line}");

            // Behind a custom client id, some model fits, and no other library is blamed. The name of KafkaJS's assignor
            // always reveals it.
            if client != Client::KafkaJs {
                let model = ClientModel::of(Client::Unknown, assignor, &group);
                assert!(model.fits && model.revealed_client().is_none_or(|revealed| revealed == client), "{line}");
            }
        }
    }
}

/// A group on one topic whose members own these partitions.
fn owning(sets: &[&[u32]]) -> GroupInput {
    let member = |(number, set): (usize, &&[u32])| MemberInput {
        id: format!("m{number}").into(),
        topics: vec![0],
        owned: set.iter().map(|&partition| TopicPartition { topic: 0, partition }).collect(),
        ..MemberInput::default()
    };
    let partitions = Some(sets.iter().map(|set| set.len() as u32).sum());
    GroupInput {
        members: sets.iter().enumerate().map(member).collect(),
        topics: vec![TopicInput { name: "orders".into(), partitions, ..TopicInput::default() }],
        ..GroupInput::default()
    }
}

#[test]
fn the_assignment_picks_the_model() {
    let model = |assumed, own, sets| ClientModel::of(assumed, own, &owning(sets));
    let fitting = |client| ClientModel { client, fits: true };
    let as_text: &[&[u32]] = &[&[0, 11, 4, 7], &[1, 2, 5, 8], &[10, 3, 6, 9]];
    assert_eq!(model(Client::Unknown, Assignor::RoundRobin, as_text), fitting(Client::Sarama));
    assert_eq!(model(Client::Java, Assignor::RoundRobin, as_text), fitting(Client::Sarama));
    assert_eq!(model(Client::Unknown, Assignor::Range, &[&[0], &[1, 2]]), fitting(Client::KafkaGo));
    assert_eq!(model(Client::Unknown, Assignor::Range, &[&[0, 1], &[2]]), fitting(Client::Unknown));
    assert_eq!(
        model(Client::Unknown, Assignor::Range, &[&[0, 2], &[1]]),
        ClientModel { client: Client::Unknown, fits: false }
    );
}

#[test]
fn a_range_that_ignores_racks_reveals_no_library() {
    let mut group = owning(&[&[0], &[1]]);
    let (east, west) = (group.rack("east"), group.rack("west"));
    group.topics[0] = TopicInput {
        partitions: Some(4),
        racks: [west, east, west, east].map(|rack| vec![rack]).into(),
        ..group.topics[0].clone()
    };
    for (member, (rack, owned)) in group.members.iter_mut().zip([(east, [0, 1]), (west, [2, 3])]) {
        member.rack = Some(rack);
        member.owned = owned.map(|partition| TopicPartition { topic: 0, partition }).into();
    }
    let model = ClientModel::of(Client::Unknown, Assignor::Range, &group);
    assert_eq!((model.client, model.fits, model.revealed_client()), (Client::FranzGo, true, None));
}
