//! A group that nothing shows. It has its figures and its verdict, and in a flat array the evidence that its members,
//! partitions and plan input are built from.
//!
//! Only a monitor made with [`crate::monitor::Monitor::packing`] packs. Those fields of a [`GroupView`] are empty then:
//! [`GroupView::unpacked`] and [`super::View::group`] give the whole view.
//!
//! With thousands of groups, the cost is in reading and allocating memory, which packing avoids. A packed group has the
//! type of a whole one, because `State::view` and `GroupView::packed` are released items.

mod compact;
pub(crate) mod layout;
pub(crate) mod row;
pub(crate) mod update;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::{Arc, OnceLock};

use super::{GroupView, PartitionView};
use crate::evidence::Speed;
use crate::model::{At, FlatGroup, Name, Snapshot, TopicSet};
use crate::verdict::JudgedAt;
use layout::Layout;
use row::PackedRow;
use update::RowUpdate;

/// A larger group stays whole, because a key would wait while it is unpacked.
pub(crate) const MAX_PARTITIONS: usize = 500;

/// The rows, and what the list of groups needs of them.
#[derive(Debug, Clone, PartialEq)]
pub struct PackedRows {
    rows: Arc<[PackedRow]>,
    /// What has changed since, in a group at rest.
    update: Option<RowUpdate>,
    topics: Box<[TopicSummary]>,
    ends_read_at: Option<At>,
    pub(crate) sources: Sources,
    pub(crate) unpacked: OnceLock<Arc<GroupView>>,
}

/// What the whole view is built from, besides the rows.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Sources {
    pub group: Arc<FlatGroup>,
    pub layout: Arc<Layout>,
    /// The brokers and the topics.
    pub metadata: Arc<Snapshot>,
    pub speeds: Vec<Speed>,
    pub judged_at: JudgedAt,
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
}

impl PackedRows {
    pub(crate) fn partitions(&self) -> Vec<PartitionView> {
        let rows = self.rows.iter().zip(self.sources.layout.partitions());
        let mut partitions = Vec::with_capacity(self.rows.len());
        partitions.extend(rows.map(|(row, (topic, partition))| row.unpack(topic, partition)));
        self.update.iter().for_each(|update| update.apply(&mut partitions));
        partitions
    }

    /// For when the group's other fields change.
    pub(crate) fn forget_unpacked(&mut self) {
        self.unpacked.take();
    }
}

impl GroupView {
    /// Packs a group that was just judged.
    pub(crate) fn pack(&mut self, sources: Sources) {
        self.packed = Some(Box::new(PackedRows {
            rows: self.partitions.iter().map(PackedRow::of).collect(),
            update: None,
            topics: self.topic_summaries().into(),
            ends_read_at: self.ends_read_at(),
            sources,
            unpacked: OnceLock::new(),
        }));
        (self.members, self.partitions, self.basis) = Default::default();
    }

    /// Updates the rows of a packed group at rest.
    pub(crate) fn update_rows(&mut self, mut update: RowUpdate) {
        let Some(packed) = &mut self.packed else { return };
        packed.ends_read_at = update.topics.iter().map(|logs| logs.read_at).max();
        update.elapsed += packed.update.as_ref().map(|earlier| earlier.elapsed).unwrap_or_default();
        packed.update = Some(update);
        packed.forget_unpacked();
    }

    /// The figures of its partitions. Those of a packed group have no judgements.
    pub(crate) fn partition_figures(&self) -> Cow<'_, [PartitionView]> {
        self.packed.as_ref().map_or(Cow::Borrowed(&self.partitions), |packed| packed.partitions().into())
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
        let described = self.packed.iter().flat_map(|packed| &packed.sources.group.outline.members);
        summaries!(self.members.iter()).chain(summaries!(described))
    }

    /// Whether the assignment of every member is known.
    pub(crate) fn knows_assignments(&self) -> bool {
        self.members.iter().all(|member| member.partitions.is_some())
            && self.packed.as_ref().is_none_or(|packed| packed.sources.judged_at.membership.knows_assignments)
    }

    /// Its topics, sorted by name.
    pub(crate) fn topic_summaries(&self) -> Cow<'_, [TopicSummary]> {
        if let Some(packed) = &self.packed {
            return Cow::Borrowed(&packed.topics);
        }
        let summaries = self
            .partitions
            .chunk_by(|a, b| a.topic == b.topic)
            .map(|rows| TopicSummary { name: rows[0].topic.clone(), partitions: rows.len() });
        summaries.collect()
    }

    pub(crate) fn partition_count(&self) -> usize {
        self.packed.as_ref().map_or(self.partitions.len(), |packed| packed.rows.len())
    }

    /// The leader of each partition that has one.
    pub(crate) fn partition_leaders(&self) -> impl Iterator<Item = i32> {
        let packed = self.packed.iter().flat_map(|packed| packed.sources.layout.partitions()).map(|(_, it)| it.leader);
        self.partitions.iter().map(|row| row.leader).chain(packed).flatten()
    }

    /// The ids of the brokers that lead its partitions.
    pub(crate) fn leaders(&self) -> Vec<i32> {
        self.partition_leaders().collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// When a log end offset was last read.
    pub(super) fn ends_read_at(&self) -> Option<At> {
        let packed = self.packed.as_ref().and_then(|packed| packed.ends_read_at);
        self.partitions.iter().filter_map(|row| row.end_at).chain(packed).max()
    }
}
