//! Packed groups. A packed [`GroupView`] has its totals and its verdict, but stores its partitions in one compact
//! array, and builds its members and its plan input only on demand.
//!
//! Only a monitor made with [`crate::diagnosis::monitor::Monitor::with_packed_groups`] packs groups. Their members,
//! partitions and plans are then missing, and [`GroupView::unpacked`] and [`super::View::group`] return the complete
//! view.
//!
//! With thousands of groups, most time goes into reading and allocating memory, which packing avoids. A packed group
//! has the same type as a complete one, because lists and metrics read both alike.

mod compact;
pub(crate) mod row;
pub(crate) mod update;

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::sync::Arc;

use super::GroupView;
use super::group::Cached;
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::evidence::Workload;
use crate::diagnosis::evidence::layout::GroupLayout;
use crate::diagnosis::verdict::JudgementContext;
use crate::model::{At, FlatGroup, HostName, Name, Snapshot, TopicSet};
use row::PackedPartitions;
use update::PartitionRowsUpdate;

/// The most partitions that a group may have to be stored in compact (packed) form. Unpacking a larger group would
/// delay the response to a key press.
pub(crate) const MAX_PACKED_PARTITIONS: usize = 500;

/// A group's partitions in compact form, with the summaries that the list of groups needs.
#[derive(Debug, Clone, PartialEq)]
pub struct PackedRows {
    rows: Arc<PackedPartitions>,
    /// The newer offsets and rates to apply to `rows` when they are unpacked. Set only for an inactive group, which the
    /// monitor updates without rebuilding it.
    update_since_packing: Option<PartitionRowsUpdate>,
    topics: Box<[TopicSummary]>,
    end_offsets_read_at: Option<At>,
    pub(crate) unpack_inputs: UnpackInputs,
    pub(crate) unpacked_view: Cached<Arc<GroupView>>,
    /// Sorting the list by gain must not keep every group unpacked.
    pub(crate) gain: Cached<Option<i128>>,
}

/// The data, besides the packed rows, that is needed to rebuild the complete view of a group.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct UnpackInputs {
    pub group_description: Arc<FlatGroup>,
    pub layout: Arc<GroupLayout>,
    /// A snapshot that contains only the cluster's brokers and topics.
    pub metadata: Arc<Snapshot>,
    pub workloads: Vec<Workload>,
    pub judgement_context: JudgementContext,
}

/// A member's identity and subscription, which filters and metadata predictions read without unpacking the group.
pub(crate) struct MemberSummary<'a> {
    pub id: &'a Name,
    pub instance_id: Option<&'a Name>,
    pub client_id: &'a Name,
    pub host: &'a Name,
    pub named_host: &'a Name,
    pub host_name: Option<&'a HostName>,
    pub rack: Option<&'a Name>,
    pub subscription: Option<&'a TopicSet>,
    pub subscription_regex: Option<&'a Name>,
}

/// A topic of a group, and the number of the group's partitions in that topic.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct TopicSummary {
    pub name: Name,
    pub partition_count: usize,
}

impl PackedRows {
    pub(crate) fn partitions(&self) -> Vec<PartitionView> {
        let mut partitions = self.rows.unpack(&self.unpack_inputs.layout);
        self.update_since_packing.iter().for_each(|update| update.apply(&mut partitions));
        partitions
    }
}

impl GroupView {
    /// Saves memory by replacing the group's members, partitions and assignment planning input with a compact form. The
    /// group's verdict must already be computed.
    pub(crate) fn pack(&mut self, unpack_inputs: UnpackInputs) {
        self.packed = Some(Box::new(PackedRows {
            rows: Arc::new(PackedPartitions::of(&self.partitions)),
            update_since_packing: None,
            topics: self.topic_summaries().into(),
            end_offsets_read_at: self.end_offsets_read_at(),
            unpack_inputs,
            unpacked_view: Cached::default(),
            gain: Cached::default(),
        }));
        (self.members, self.partitions, self.partition_judgements, self.basis) = Default::default();
    }

    /// Stores newer offsets for the rows of a packed group. Does nothing if the group is not packed.
    pub(crate) fn update_packed_partitions(&mut self, mut update: PartitionRowsUpdate) {
        let Some(packed) = &mut self.packed else { return };
        packed.end_offsets_read_at = update.topics.iter().map(|logs| logs.read_at).max();
        update.time_since_rows_built +=
            packed.update_since_packing.as_ref().map_or_default(|earlier| earlier.time_since_rows_built);
        packed.update_since_packing = Some(update);
        self.drop_derived_views();
    }

    /// The group's partition rows, whether or not it is packed.
    pub(crate) fn partition_rows(&self) -> Cow<'_, [PartitionView]> {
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
                    named_host: member.named_host(),
                    host_name: member.host_name.as_ref(),
                    rack: member.rack.as_ref(),
                    subscription: member.subscription.as_ref(),
                    subscription_regex: member.log.as_ref().and_then(|log| log.regex.as_ref()),
                })
            };
        }
        let described = self.packed.iter().flat_map(|packed| &packed.unpack_inputs.group_description.outline.members);
        summaries!(self.members.iter()).chain(summaries!(described))
    }

    /// Whether the assignment of every member is known.
    pub(crate) fn knows_assignments(&self) -> bool {
        self.members.iter().all(|member| member.partitions.is_some())
            && (self.packed.is_none() || self.membership.knows_all_assignments)
    }

    /// The group's topics with their partition counts, sorted by name.
    pub(crate) fn topic_summaries(&self) -> Cow<'_, [TopicSummary]> {
        if let Some(packed) = &self.packed {
            return Cow::Borrowed(&packed.topics);
        }
        let summaries = self
            .partitions
            .chunk_by(|a, b| a.topic == b.topic)
            .map(|rows| TopicSummary { name: rows[0].topic.clone(), partition_count: rows.len() });
        summaries.collect()
    }

    /// The most members that would each get a partition, whether or not the group is packed.
    pub(crate) fn listed_max_useful_members(&self) -> Option<usize> {
        let topics = self.topic_summaries();
        self.max_useful_members_for(
            self.member_summaries().map(|member| member.subscription),
            topics.iter().map(|topic| (&topic.name, topic.partition_count)),
        )
    }

    pub(crate) fn partition_count(&self) -> usize {
        self.packed.as_ref().map_or(self.partitions.len(), |packed| packed.rows.len())
    }

    /// The broker id of the leader of each of the group's partitions. Partitions without a leader are left out.
    pub(crate) fn partition_leaders(&self) -> impl Iterator<Item = i32> {
        let packed = self
            .packed
            .iter()
            .flat_map(|packed| packed.unpack_inputs.layout.partitions())
            .map(|(_, partition)| partition.leader);
        self.partitions.iter().map(|row| row.leader).chain(packed).flatten()
    }

    /// The sorted, distinct ids of the brokers that lead the group's partitions.
    pub(crate) fn distinct_leader_broker_ids(&self) -> Vec<i32> {
        self.partition_leaders().collect::<BTreeSet<_>>().into_iter().collect()
    }

    /// When lagtop last read the log end offset of any of the group's partitions.
    pub(crate) fn end_offsets_read_at(&self) -> Option<At> {
        let packed = self.packed.as_ref().and_then(|packed| packed.end_offsets_read_at);
        self.partitions.iter().filter_map(|row| row.end_at).chain(packed).max()
    }
}
