//! A group's members, partitions and plan input as bytes. They are most of a view, and a dashboard shows few of them.
//!
//! Only a monitor made with [`super::Monitor::packing`] packs. Those fields of a [`GroupView`] are empty then:
//! [`GroupView::unpacked`] and [`super::view::View::group`] give the whole view.

use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

use serde::Serialize;
use serde::de::DeserializeOwned;

use super::plan::Basis;
use super::verdicts::{JudgedAt, judge_rows};
use super::view::{GroupView, MemberView, PartitionView};
use crate::health::Rate;
use crate::model::{At, GroupKind, MemberLog, Name, TopicSet, Unnamed};

/// A larger group stays as it is, because a key would wait while it is unpacked.
const MAX_PARTITIONS: usize = 2000;
/// Room for the usual row.
const ROW_BYTES: usize = 160;

/// The rows, and what the list of groups needs of them.
#[derive(Debug, Clone, PartialEq)]
pub struct PackedRows {
    /// Members and partitions, without judgements and what the fields below have. Unpacking judges the rows again.
    rows: Box<[u8]>,
    basis: Box<[u8]>,
    judged_at: JudgedAt,
    members: Box<[DescribedMember]>,
    topics: Box<[TopicSummary]>,
    leaders: Box<[i32]>,
    ends_read_at: Option<At>,
    unpacked: OnceLock<Arc<GroupView>>,
}

/// The fields of a [`MemberView`] that come from its coordinator. They share their texts with the facts.
#[derive(Debug, Clone, PartialEq)]
struct DescribedMember {
    id: Name,
    instance_id: Option<Name>,
    client_id: Name,
    host: Name,
    rack: Option<Name>,
    subscription: Option<TopicSet>,
    unnamed: Option<Box<Unnamed>>,
    log: Option<Box<MemberLog>>,
}

/// What filters and metadata questions need of a member.
pub(crate) struct MemberSummary<'a> {
    pub id: &'a Name,
    pub instance_id: Option<&'a Name>,
    pub client_id: &'a Name,
    pub host: &'a Name,
    pub rack: Option<&'a Name>,
    pub subscription: Option<&'a TopicSet>,
    pub regex: Option<&'a Name>,
}

/// A group's partitions in one topic.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct TopicSummary {
    pub name: Name,
    pub partitions: usize,
    pub written: Option<Rate>,
}

/// Most fields take one byte, for which postcard's own buffers would call `memcpy`.
struct ByteByByte(Vec<u8>);

impl postcard::ser_flavors::Flavor for ByteByByte {
    type Output = Box<[u8]>;

    #[inline]
    fn try_push(&mut self, byte: u8) -> postcard::Result<()> {
        self.0.push(byte);
        Ok(())
    }

    fn finalize(self) -> postcard::Result<Self::Output> {
        Ok(self.0.as_slice().into())
    }
}

fn encode(value: &impl Serialize, capacity: usize) -> postcard::Result<Box<[u8]>> {
    postcard::serialize_with_flavor(value, ByteByByte(Vec::with_capacity(capacity)))
}

#[expect(clippy::expect_used, reason = "the bytes never leave this file")]
fn decode<T: DeserializeOwned>(bytes: &[u8]) -> T {
    postcard::from_bytes(bytes).expect("bytes that `encode` wrote")
}

impl PackedRows {
    pub(super) fn basis(&self) -> Option<Arc<Basis>> {
        decode::<Option<Basis>>(&self.basis).map(Arc::new)
    }
}

impl GroupView {
    /// Packs a group that was just judged. The rows of share groups have optional fields, which the encoding lacks.
    pub(super) fn pack(&mut self, judged_at: JudgedAt) {
        if self.kind == GroupKind::Share || self.partitions.is_empty() || self.partitions.len() > MAX_PARTITIONS {
            return;
        }
        let capacity = ROW_BYTES * (self.members.len() + self.partitions.len());
        let Ok(rows) = encode(&(&self.members, &self.partitions), capacity) else { return };
        let Ok(basis) = encode(&self.basis.as_deref(), capacity) else { return };
        let described = |MemberView { id, instance_id, client_id, host, rack, subscription, unnamed, log, .. }| {
            DescribedMember { id, instance_id, client_id, host, rack, subscription, unnamed, log }
        };
        self.packed = Some(Box::new(PackedRows {
            rows,
            basis,
            members: self.members.drain(..).map(described).collect(),
            judged_at,
            topics: self.topic_summaries().as_ref().into(),
            leaders: self.leaders().as_ref().into(),
            ends_read_at: self.ends_read_at(),
            unpacked: OnceLock::new(),
        }));
        (self.members, self.partitions, self.basis) = Default::default();
    }

    /// Restores the rows.
    pub(super) fn unpack(&mut self) {
        let Some(packed) = self.packed.take() else { return };
        self.basis = packed.basis();
        let (members, mut rows): (Vec<MemberView>, Vec<PartitionView>) = decode(&packed.rows);
        let whole = |(figures, described)| {
            let DescribedMember { id, instance_id, client_id, host, rack, subscription, unnamed, log } = described;
            MemberView { id, instance_id, client_id, host, rack, subscription, unnamed, log, ..figures }
        };
        self.members = members.into_iter().zip(packed.members).map(whole).collect();
        let topics = packed.topics.iter().flat_map(|topic| std::iter::repeat_n(&topic.name, topic.partitions));
        rows.iter_mut().zip(topics).for_each(|(row, topic)| row.topic = topic.clone());
        self.partitions = rows;
        judge_rows(self, packed.judged_at);
        // Sorting by gain makes plans, which then lack the owner of each row.
        self.lazy_plan.forget();
    }

    /// The group with its rows, which it keeps from now on.
    pub(crate) fn unpacked(self: &Arc<Self>) -> &Arc<Self> {
        self.packed.as_ref().map_or(self, |packed| packed.unpacked.get_or_init(|| self.to_unpacked()))
    }

    /// The same without keeping them, for a pass over all groups.
    pub(super) fn to_unpacked(self: &Arc<Self>) -> Arc<Self> {
        let mut group = Arc::clone(self);
        if group.packed.is_some() {
            Arc::make_mut(&mut group).unpack();
        }
        group
    }

    pub(crate) fn member_summaries(&self) -> impl Iterator<Item = MemberSummary<'_>> {
        // Both types have these fields.
        macro_rules! summaries {
            ($members:expr) => {
                $members.map(|member| MemberSummary {
                    id: &member.id,
                    instance_id: member.instance_id.as_ref(),
                    client_id: &member.client_id,
                    host: &member.host,
                    rack: member.rack.as_ref(),
                    subscription: member.subscription.as_ref(),
                    regex: member.log.as_ref().and_then(|log| log.regex.as_ref()),
                })
            };
        }
        summaries!(self.members.iter()).chain(summaries!(self.packed.iter().flat_map(|packed| &packed.members)))
    }

    /// Its topics, sorted by name.
    pub(crate) fn topic_summaries(&self) -> Cow<'_, [TopicSummary]> {
        if let Some(packed) = &self.packed {
            return Cow::Borrowed(&packed.topics);
        }
        let summaries = self.partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| TopicSummary {
            name: rows[0].topic.clone(),
            partitions: rows.len(),
            written: Rate::sum(rows.iter().map(|row| row.rates.written)),
        });
        summaries.collect()
    }

    pub(crate) fn partition_count(&self) -> usize {
        let packed = self.packed.iter().flat_map(|packed| &packed.topics);
        self.partitions.len() + packed.map(|topic| topic.partitions).sum::<usize>()
    }

    /// The ids of the brokers that lead its partitions.
    pub(crate) fn leaders(&self) -> Cow<'_, [i32]> {
        if let Some(packed) = &self.packed {
            return Cow::Borrowed(&packed.leaders);
        }
        let mut leaders = Vec::new();
        for leader in self.partitions.iter().filter_map(|row| row.leader) {
            if let Err(index) = leaders.binary_search(&leader) {
                leaders.insert(index, leader);
            }
        }
        leaders.into()
    }

    /// When a log end offset was last read.
    pub(super) fn ends_read_at(&self) -> Option<At> {
        let packed = self.packed.as_ref().and_then(|packed| packed.ends_read_at);
        self.partitions.iter().filter_map(|row| row.end_at).chain(packed).max()
    }
}
