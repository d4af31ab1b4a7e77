//! The view of one group.

use std::ops::{Deref, DerefMut};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::{GroupMetadata, PackedRows};
use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::evidence::limits::rule_book::Ownership;
use crate::model::{At, Evidence, LogGap, Name, Probes};

/// Everything that screens and reports show about one group. It dereferences to the results of the stages, and adds what
/// no stage reads.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct GroupView {
    pub explained: ExplainedGroup,
    pub evidence: Evidence,
    /// The group hash (KIP-1101) that the coordinator stored.
    pub stored_hash: Option<i64>,
    /// The epoch of a streams group's topology.
    pub topology_epoch: Option<i32>,
    /// Why the coordinator log gives no current data for this group, although lagtop reads the log.
    pub log_gap: Option<LogGap>,
    /// Whether `members` still shows the previous generation. While a classic group rebalances, the coordinator log
    /// does not show the new members until they have synced.
    pub last_generation: bool,
    /// The topics that go into the group hash (KIP-1101), and their recent changes.
    pub metadata: Arc<GroupMetadata>,
    /// When the committed offsets were last reported; `None` if never. See [`super::View::commits_at`].
    pub commits_at: Option<At>,
    /// What lagtop found when it read the records at the group's committed offsets; `None` if lagtop did not read them.
    pub probes: Option<Probes>,
    /// The total lag in records over at most the last 10 minutes, as evenly spaced samples, oldest first.
    pub trend: Vec<u64>,
    /// A bit mask: bit `n` is set if `trend[n]` lies in a period in which lagtop could not read the lag.
    pub trend_gaps: u64,
    /// The time from the first sample of `trend` to the last.
    pub trend_span: Duration,
    /// The number of records that the group's commits have skipped unread, since the start of its known history.
    pub skipped: u64,
    /// Who to tell, according to the configuration.
    pub(crate) ownership: Option<Arc<Ownership>>,
    /// The group's partitions in a memory-saving form. While this is set, the group has no members, partitions or plan.
    pub packed: Option<Box<PackedRows>>,
    /// A copy of this view with the recommended plan, if that differs from the plan that this one shows.
    pub(crate) recommended_view: Cached<Option<Arc<Self>>>,
}

impl Deref for GroupView {
    type Target = ExplainedGroup;

    fn deref(&self) -> &ExplainedGroup {
        &self.explained
    }
}

impl DerefMut for GroupView {
    fn deref_mut(&mut self) -> &mut ExplainedGroup {
        &mut self.explained
    }
}

/// A value that is computed from a view on first use, and so never makes two views differ.
#[derive(Debug, Clone, Default)]
pub(crate) struct Cached<T>(OnceLock<T>);

impl<T> Cached<T> {
    pub(crate) fn get_or_init(&self, compute: impl FnOnce() -> T) -> &T {
        self.0.get_or_init(compute)
    }
}

impl<T> PartialEq for Cached<T> {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl GroupView {
    /// A group of which only the id is known.
    #[cfg(test)]
    #[expect(clippy::field_reassign_with_default, reason = "the id belongs to the result of the first stage")]
    pub(crate) fn named(id: &str) -> Self {
        let mut group = Self::default();
        group.id = Name::new(id);
        group
    }

    /// The samples of [`Self::trend`], with `None` for each sample at which lagtop could not read the lag.
    pub(crate) fn lag_chart_points(&self) -> impl Iterator<Item = Option<u64>> {
        self.trend.iter().zip(0..).map(|(lag, bit)| (self.trend_gaps.unbounded_shr(bit) & 1 == 0).then_some(*lag))
    }

    /// When lagtop last read the group's members, committed offsets or log end offsets.
    pub fn observed_at(&self) -> Option<At> {
        self.end_offsets_read_at().max(self.described_at).max(self.commits_at)
    }

    pub(crate) fn ownership(&self) -> Option<&Ownership> {
        self.ownership.as_deref()
    }

    pub(crate) fn owning_team(&self) -> Option<&Name> {
        self.ownership()?.owner.as_ref()
    }

    /// Drops the copies of this view that were made on first use. Call this whenever one of its fields changes.
    pub(crate) fn drop_derived_views(&mut self) {
        self.recommended_view = Cached::default();
        if let Some(packed) = &mut self.packed {
            (packed.unpacked_view, packed.gain) = Default::default();
        }
    }
}
