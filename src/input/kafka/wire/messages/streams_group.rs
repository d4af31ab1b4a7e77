//! One group of StreamsGroupDescribeResponse, versions 0 and 1 (KIP-1071).

use std::collections::BTreeMap;

use super::{Result, name, nullable_name, structure, structures};
use crate::input::kafka::records::{DecodeError, Reader};
use crate::model::{Description, GroupState, Member, MemberEpoch, MemberLog, Name, Tasks, TopicPartitions, TopicSet};

#[derive(Default)]
struct Topology {
    epoch: Option<i32>,
    /// The source and repartition topics of each subtopology. Empty until the coordinator has configured them.
    sources: BTreeMap<Name, Vec<Name>>,
    topics: Option<TopicSet>,
}

impl Topology {
    /// Task N of a subtopology reads partition N of each of its sources. `None` if a subtopology is not known.
    fn partitions(&self, tasks: &TopicPartitions) -> Option<TopicPartitions> {
        let mut partitions = TopicPartitions::new();
        for (subtopology, numbers) in tasks {
            partitions.extend(self.sources.get(subtopology)?.iter().map(|topic| (topic.clone(), numbers.clone())));
        }
        Some(partitions)
    }
}

/// Decodes a group. The caller reads the error and the id at its start.
pub(in crate::input::kafka) fn decode(reader: &mut Reader<'_>, version: i16) -> Result<Description> {
    structure(reader, |reader| {
        let (_error_code, _error_message, _id) = (reader.i16()?, reader.nullable_str()?, reader.str()?);
        let (state, epoch, assignment_epoch) = (name(reader)?, reader.i32()?, reader.i32()?);
        let topology = if is_present(reader)? { structure(reader, topology)? } else { Topology::default() };
        let members = structures(reader, |reader| member(reader, &topology))?;
        let _authorized_operations = reader.i32()?;
        Ok(Description {
            state: GroupState::named(state.raw()),
            assignor: if version >= 1 { assignor(reader, version)? } else { None },
            epoch: Some(epoch),
            assignment_epoch: Some(assignment_epoch),
            topology_epoch: topology.epoch,
            topology_topics: topology.topics.map(|topics| topics.to_vec()),
            members,
            ..Description::default()
        })
    })
}

/// Reads the marker before a nullable struct.
fn is_present(reader: &mut Reader<'_>) -> Result<bool> {
    Ok(reader.i8()? >= 0)
}

fn assignor(reader: &mut Reader<'_>, version: i16) -> Result<Option<Name>> {
    // The request does not ask for the topology description.
    if is_present(reader)? {
        return Err(DecodeError::Version { version });
    }
    let _topology_description_status = reader.i8()?;
    nullable_name(reader)
}

fn topology(reader: &mut Reader<'_>) -> Result<Topology> {
    let epoch = Some(reader.i32()?);
    let sources = structures(reader, |reader| {
        let (id, mut sources) = (name(reader)?, reader.array_of(1, name)?);
        let (_sinks, _changelogs) = (reader.array_of(1, Reader::str)?, structures(reader, internal_topic)?);
        sources.extend(structures(reader, internal_topic)?);
        Ok((id, sources))
    })?;
    let topics = (!sources.is_empty()).then(|| sources.iter().flat_map(|(_, topics)| topics).cloned().collect());
    Ok(Topology { epoch, sources: sources.into_iter().collect(), topics })
}

fn internal_topic(reader: &mut Reader<'_>) -> Result<Name> {
    let (topic, _partitions, _replication_factor) = (name(reader)?, reader.i32()?, reader.i16()?);
    skip_key_values(reader)?;
    Ok(topic)
}

fn skip_key_values(reader: &mut Reader<'_>) -> Result<()> {
    structures(reader, |reader| reader.str().and_then(|_| reader.str()).map(drop)).map(drop)
}

/// Skips a string and the fixed-size fields after it.
fn skip_string_and(reader: &mut Reader<'_>, bytes: usize) -> Result<()> {
    reader.str()?;
    reader.take(bytes).map(drop)
}

fn member(reader: &mut Reader<'_>, topology: &Topology) -> Result<Member> {
    let (id, epoch) = (name(reader)?, MemberEpoch(reader.i32()?));
    let (instance_id, rack) = (nullable_name(reader)?, nullable_name(reader)?);
    let (client_id, host, _topology_epoch, process) = (name(reader)?, name(reader)?, reader.i32()?, name(reader)?);
    // The user endpoint, the client tags, the task offsets and the task end offsets.
    if is_present(reader)? {
        structure(reader, |reader| skip_string_and(reader, 2))?;
    }
    skip_key_values(reader)?;
    for _ in 0..2 {
        structures(reader, |reader| skip_string_and(reader, 12))?;
    }
    let (current, target) = (structure(reader, tasks)?, structure(reader, tasks)?);
    let classic_protocol = reader.i8()? != 0;
    Ok(Member {
        id,
        instance_id,
        client_id,
        host,
        rack,
        subscription: topology.topics.clone(),
        assignment: topology.partitions(&current.active),
        target: topology.partitions(&target.active),
        log: Some(Box::new(MemberLog {
            epoch: Some(epoch),
            classic_protocol,
            tasks: Some(Tasks { process, ..current }),
            ..MemberLog::default()
        })),
        ..Member::default()
    })
}

fn tasks(reader: &mut Reader<'_>) -> Result<Tasks> {
    let mut by_subtopology = || {
        let tasks = structures(reader, |reader| {
            let (subtopology, mut partitions) = (name(reader)?, reader.array_of(4, Reader::i32)?);
            partitions.sort_unstable();
            Ok((subtopology, partitions))
        });
        tasks.map(TopicPartitions::from_iter)
    };
    Ok(Tasks { active: by_subtopology()?, standby: by_subtopology()?, warmup: by_subtopology()?, ..Tasks::default() })
}
