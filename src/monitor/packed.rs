//! A group's partition rows as bytes. They are the largest part of a view, and a dashboard shows those of few groups.
//!
//! Only a monitor made with [`super::Monitor::packing`] packs. [`GroupView::partitions`] is empty then:
//! [`GroupView::unpacked`] and [`super::view::View::group`] give the whole view.

use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

use super::verdicts::{JudgedAt, judge_partitions};
use super::view::{GroupView, PartitionView};
use crate::health::Rate;
use crate::model::{At, GroupKind, Name};

/// A larger group stays as it is, because a key would wait while it is unpacked.
const MAX_PARTITIONS: usize = 2000;
/// Room for the usual row.
const ROW_BYTES: usize = 160;

/// The rows, and what the list of groups needs of them.
#[derive(Debug, Clone, PartialEq)]
pub struct PackedPartitions {
    /// Without topics and judgements. Unpacking judges the rows again.
    rows: Box<[u8]>,
    judged_at: JudgedAt,
    topics: Box<[TopicSummary]>,
    leaders: Box<[i32]>,
    ends_read_at: Option<At>,
    unpacked: OnceLock<Arc<GroupView>>,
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

impl GroupView {
    /// Packs a group that was just judged. The rows of share groups have optional fields, which the encoding lacks.
    pub(super) fn pack(&mut self, judged_at: JudgedAt) {
        if self.kind == GroupKind::Share || self.partitions.is_empty() || self.partitions.len() > MAX_PARTITIONS {
            return;
        }
        let buffer = ByteByByte(Vec::with_capacity(ROW_BYTES * self.partitions.len()));
        let Ok(rows) = postcard::serialize_with_flavor(&self.partitions, buffer) else { return };
        self.packed = Some(Box::new(PackedPartitions {
            rows,
            judged_at,
            topics: self.topic_summaries().as_ref().into(),
            leaders: self.leaders().as_ref().into(),
            ends_read_at: self.ends_read_at(),
            unpacked: OnceLock::new(),
        }));
        self.partitions = Vec::new();
    }

    /// Restores the rows.
    pub(super) fn unpack(&mut self) {
        let Some(packed) = self.packed.take() else { return };
        #[expect(clippy::expect_used, reason = "the bytes never leave this file")]
        let mut rows: Vec<PartitionView> = postcard::from_bytes(&packed.rows).expect("rows that `pack` wrote");
        let topics = packed.topics.iter().flat_map(|topic| std::iter::repeat_n(&topic.name, topic.partitions));
        rows.iter_mut().zip(topics).for_each(|(row, topic)| row.topic = topic.clone());
        self.partitions = rows;
        judge_partitions(self, packed.judged_at);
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
