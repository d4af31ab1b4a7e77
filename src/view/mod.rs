//! The view: what the facts mean at one moment. Every number on a screen or in a report comes from here.

mod breakdown;
mod group;
pub(crate) mod lag_curve;
pub(crate) mod metadata;
pub(crate) mod packed;
mod rows;
pub(crate) mod standing;
pub(crate) mod sums;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::assign::Assignor;
use crate::metadata::changes::Observation;
use crate::model::{At, Broker, Evidence, Listing, LogProgress, Name, Problem, Progress, Wall};
use crate::rebalances::GroupEvent;

pub(crate) use crate::rebalances::Summary as RebalanceView;
pub use breakdown::{Breakdown, Slice};
pub(crate) use breakdown::{Dimension, host};
pub use group::GroupView;
pub use metadata::{
    Consequence, Explanation, FarMember, GroupMetadata, HashState, MetadataChange, MetadataLine, Noticed, Outcome,
    TopicMetadata,
};
pub use packed::PackedRows;
pub use rows::{MemberView, PartitionView, Rates};
pub(crate) use standing::{Counts, FreshCounts};
pub use standing::{Tally, TallyPart, VerdictSince};

/// What to say if brokers list no groups at all.
pub const NO_GROUPS: &str =
    "There are no consumer groups yet. If the cluster has ACLs, a group is visible only with DESCRIBE on it.";

/// Everything that there is to show. Cheap to clone: successive views share the groups.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct View {
    /// The time of the newest frame, by the stream's clock.
    pub now: At,
    /// The writer's wall clock at the stream's time 0; `None` before the first frame.
    pub started: Option<Wall>,
    pub cluster: ClusterView,
    /// The last switch to another cluster. Everything else in the view is about the new one.
    pub switched: Option<Switched>,
    pub feed: Feed,
    pub listing: Option<Listing>,
    pub progress: Progress,
    /// How far lagtop has read the coordinator log; `None` if it does not read it.
    pub log: Option<LogProgress>,
    /// Sorted by group id.
    pub groups: Vec<Arc<GroupView>>,
    pub problems: Arc<Vec<Problem>>,
    /// The assignor whose plans are shown next to the current assignments.
    pub assignor: Assignor,
    /// Events of all groups, newest first, at most 1000.
    pub events: Arc<Vec<Arc<GroupEvent>>>,
    /// How many older events are no longer listed.
    pub events_forgotten: usize,
    /// Topics that the selected groups read, or that the user named.
    pub topics: Arc<BTreeMap<Name, Arc<TopicMetadata>>>,
    /// The same topics with their replicas, and the brokers. [`crate::monitor::metadata::what_if`] needs them.
    pub observed: Arc<Observation>,
    /// Changes of topics, racks and subscriptions, newest first, at most 1000.
    pub metadata_feed: Arc<Vec<Arc<MetadataLine>>>,
    /// What a narrator says now, as in the demo.
    pub caption: Option<Caption>,
}

/// What a narrator says about what is on screen.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Caption {
    pub text: Name,
    /// The screen that it is about, named as in `lagtop snapshot --screen`.
    pub screen: Name,
}

/// A switch to another cluster, which shows by its `cluster.id`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Switched {
    pub from: Name,
    pub to: Name,
    pub at: At,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ClusterView {
    /// The user's name for the cluster: the bootstrap servers, or the name of a simulation.
    pub name: Name,
    pub id: Option<Name>,
    pub controller: Option<i32>,
    /// The brokers that are up, by id.
    pub nodes: Arc<BTreeMap<i32, Broker>>,
    pub simulated: bool,
    pub fetch_quotas: Arc<[crate::model::FetchQuota]>,
}

impl ClusterView {
    /// How many brokers are up; `None` before any was seen.
    pub fn brokers(&self) -> Option<usize> {
        Some(self.nodes.len()).filter(|brokers| *brokers > 0)
    }
}

/// Whether frames still arrive.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Feed {
    /// No facts yet.
    #[default]
    Connecting,
    Live,
    /// The source is interrupted, so the facts on screen are old.
    Stale {
        since: At,
        cause: Name,
    },
    /// The recording has ended.
    Ended,
    /// The source failed, and will not recover.
    Failed {
        cause: Name,
    },
}

/// When `told` was last known to be true. If the log covers the group, this is as fresh as the log, even if nothing
/// happens.
pub(crate) fn seen_at(told: Option<At>, follows_log: bool, log: Option<&LogProgress>) -> Option<At> {
    let read = log.filter(|_| follows_log).map(|log| log.observed_at);
    told.max(read.filter(|_| told.is_some()))
}

impl View {
    /// The problem that names the patterns of `--group` which match no group.
    pub(crate) fn unmatched_patterns(&self) -> Option<&Problem> {
        self.problems.iter().find(|problem| problem.is_unmatched_pattern())
    }

    fn seen_at(&self, group: &GroupView, told: Option<At>) -> Option<At> {
        let follows_log = group.evidence == Evidence::Log && group.log_gap.is_none();
        seen_at(told, follows_log, self.log.as_ref())
    }

    /// When members and state of the group were last seen; `None`: never.
    pub fn described_at(&self, group: &GroupView) -> Option<At> {
        self.seen_at(group, group.described_at)
    }

    /// When its commits were last read; `None`: never.
    pub fn commits_at(&self, group: &GroupView) -> Option<At> {
        self.seen_at(group, group.commits_at)
    }

    /// When the list of groups or the coordinator log was last read. [`GroupView::observed_at`] has the time of a group.
    pub fn listed_at(&self) -> Option<At> {
        let listing = self.listing.map(|listing| listing.observed_at);
        listing.max(self.log.as_ref().map(|log| log.observed_at))
    }

    /// Wall clock at a time of the stream.
    pub fn wall(&self, at: At) -> Option<Wall> {
        Some(self.started?.at(at))
    }
}
