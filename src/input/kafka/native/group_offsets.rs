//! The committed offsets of consumer groups, and the start offsets of share groups.

use kafka_protocol::messages::OffsetFetchResponse;

use super::batch::{GROUPS_PER_REQUEST, Results, align, in_chunks};
use super::pipeline::Connection;
use crate::input::kafka::cluster_client::{CommittedOffset, Offsets, ShareOffset};
use crate::input::kafka::error::{CallError, code};
use crate::input::kafka::wire::messages::{offset_fetch, share_offsets};
use crate::input::kafka::wire::{Api, Request};
use crate::model::Name;

/// OffsetFetch for groups of one coordinator. Before version 8 (Kafka 3.0), each group takes a request.
pub(super) async fn committed(connection: Connection, groups: Vec<Name>) -> Results<Offsets<CommittedOffset>> {
    let is_batched = connection.versions.negotiate(Api::OFFSET_FETCH).is_ok_and(|version| version >= 8);
    let connection = &connection;
    let results = in_chunks(&groups, if is_batched { GROUPS_PER_REQUEST } else { 1 }, |chunk| async move {
        let mut response = connection.send(Request::OffsetFetch(chunk)).await?;
        if is_batched {
            let convert = |group: offset_fetch::Group| (group.id, commits(group.error_code, group.topics));
            return Ok(align(chunk.iter().cloned(), response.read(|reader| offset_fetch::decode(reader, convert))?));
        }
        let body: OffsetFetchResponse = response.decode()?;
        let topics = body.topics.iter().map(|topic| {
            let rows = topic.partitions.iter().map(|row| offset_fetch::Partition {
                index: row.partition_index,
                offset: Some(row.committed_offset).filter(|offset| *offset >= 0),
                leader_epoch: row.committed_leader_epoch,
                error_code: row.error_code,
            });
            (Name::from_bytes(topic.name.as_bytes()), rows.collect())
        });
        Ok(vec![commits(body.error_code, topics.collect())])
    });
    results.await
}

fn commits(
    error_code: i16,
    topics: Vec<(Name, Vec<offset_fetch::Partition>)>,
) -> Result<Offsets<CommittedOffset>, CallError> {
    let row = |offset_fetch::Partition { index: partition, offset, leader_epoch, error_code }| {
        let leader_epoch = Some(leader_epoch).filter(|epoch| *epoch >= 0);
        (partition, error_code, offset.map(|offset| CommittedOffset { partition, offset, leader_epoch }))
    };
    let topics = topics.into_iter().map(|(topic, rows)| (topic, rows.into_iter().map(row)));
    collect(error_code, topics, |commit| commit.partition)
}

/// DescribeShareGroupOffsets for groups of one coordinator.
pub(super) async fn of_share_groups(connection: Connection, groups: Vec<Name>) -> Results<Offsets<ShareOffset>> {
    let connection = &connection;
    let results = in_chunks(&groups, GROUPS_PER_REQUEST, |chunk| async move {
        let mut response = connection.send(Request::DescribeShareGroupOffsets(chunk)).await?;
        let version = response.version;
        let row = |row: share_offsets::Partition| {
            let offset = ShareOffset { partition: row.index, start: row.start_offset, lag: row.lag };
            (row.index, row.error_code, Some(offset))
        };
        let answers = response.read(|reader| share_offsets::decode(reader, version))?.into_iter().map(|group| {
            let topics = group.topics.into_iter().map(|(topic, rows)| (topic, rows.into_iter().map(row)));
            (group.id, collect(group.error_code, topics, |offset| offset.partition))
        });
        Ok(align(chunk.iter().cloned(), answers))
    });
    results.await
}

/// Collects and sorts a group's offsets. A row has a partition, an error code and the offset, if there is one.
fn collect<P>(
    error_code: i16,
    topics: impl ExactSizeIterator<Item = (Name, impl ExactSizeIterator<Item = (i32, i16, Option<P>)>)>,
    partition_of: impl Fn(&P) -> i32,
) -> Result<Offsets<P>, CallError> {
    // A group that does not exist has no offsets. Its description says that it is gone.
    if i32::from(error_code) != code::GROUP_ID_NOT_FOUND {
        CallError::check(error_code)?;
    }
    let mut offsets = Offsets { topics: Vec::with_capacity(topics.len()), failed: Vec::new() };
    for (topic, rows) in topics {
        let mut partitions = Vec::with_capacity(rows.len());
        for (partition, error_code, offset) in rows {
            match CallError::check(error_code) {
                Ok(()) => partitions.extend(offset),
                Err(error) => offsets.failed.push((topic.clone(), partition, error)),
            }
        }
        if !partitions.is_empty() {
            offsets.topics.push((topic, partitions));
        }
    }
    offsets.topics.sort_unstable_by(|a, b| a.0.cmp(&b.0));
    // A response may name a topic more than once.
    offsets.topics.dedup_by(|later, kept| {
        let is_repeated = later.0 == kept.0;
        if is_repeated {
            kept.1.append(&mut later.1);
        }
        is_repeated
    });
    for (_, partitions) in &mut offsets.topics {
        partitions.sort_unstable_by_key(&partition_of);
    }
    Ok(offsets)
}
