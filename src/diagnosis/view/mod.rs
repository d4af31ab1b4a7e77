//! What the stages have found about a cluster. Every number on a screen or in a report comes from a [`View`], which the
//! [pipeline](crate::diagnosis::pipeline) puts together after the last stage.
//!
//! | entry | subject |
//! | --- | --- |
//! | `group` | [`GroupView`]: one group, with what all stages find about it |
//! | `what_if` | a group with another plan |
//! | `shared_causes` | the faults that affect several groups |
//! | `standing` | how many groups have each verdict |
//! | `breakdown` | totals of all groups by topic, host, broker or owner |
//! | `metadata` | topic hashes, metadata changes, and their consequences for groups |
//! | `replicas` | brokers that are down, and replicas that are out of sync |
//! | `packed` | the compact form in which the dashboard and the exporter store a group |
//!
//! # Example
//!
//! A group reads orders-0 with a lag of 100 records, and orders-1 with a lag of 50. Their oldest unread records are 5 s
//! and 8 s old, and producers write 20 and 10 records a second. The group's view has the sum of the lags, 150, the
//! longest time lag, 8 s, and an input rate of 30 records a second. If the rate of orders-1 is not measured yet, the
//! group has no input rate, because 20 records a second would be too low.

mod breakdown;
mod group;
pub(crate) mod metadata;
pub(crate) mod packed;
mod replicas;
mod shared_causes;
pub(crate) mod standing;
mod urgency;
mod what_if;

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::assign::Assignor;
use crate::diagnosis::rebalances::GroupEvent;
use crate::metadata::changes::Observation;
use crate::model::{At, Broker, Evidence, FetchQuota, Listing, LogProgress, Name, Problem, Progress, Wall};

pub(crate) use breakdown::{Breakdown, Slice};
pub use group::GroupView;
pub(crate) use metadata::Outcome;
pub use metadata::{Consequence, HashState};
pub(crate) use metadata::{
    Explanation, FarMember, GroupMetadata, MetadataChange, MetadataLine, Noticed, TopicMetadata,
};
pub(crate) use packed::PackedRows;
pub(crate) use standing::{FoldedBacklogs, GroupHealthCounts, LastKnownHealthCounts};
pub use standing::{Tally, TallyPart};
pub(crate) use urgency::{Fold, Urgency};
pub use what_if::what_if;

/// The message that is shown if the brokers list no groups at all.
pub(crate) const NO_GROUPS: &str =
    "There are no consumer groups yet. If the cluster has ACLs, a group is visible only with DESCRIBE on it.";

/// Everything that screens and reports show about a cluster at one moment. A clone is cheap, because views share their
/// groups.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct View {
    /// The time of the newest frame, counted from the start of the frame stream.
    pub now: At,
    /// The wall-clock time at which the frame stream started; `None` before the first frame.
    pub started: Option<Wall>,
    pub cluster: ClusterView,
    /// Set if the cluster id changed while lagtop was running. All other fields then describe the new cluster.
    pub switched: Option<Switched>,
    pub feed: Feed,
    pub listing: Option<Listing>,
    pub progress: Progress,
    /// How far lagtop has read the coordinator log; `None` if it does not read it.
    pub log: Option<LogProgress>,
    /// The selected groups, sorted by group id.
    pub groups: Vec<Arc<GroupView>>,
    pub problems: Arc<Vec<Problem>>,
    /// The assignor that computes the proposed assignments, which are shown next to the current ones.
    pub assignor: Assignor,
    /// Events of all groups, newest first, at most 1000.
    pub events: Arc<Vec<Arc<GroupEvent>>>,
    /// The number of older events that were dropped from `events`.
    pub events_forgotten: usize,
    /// Topics that the selected groups read, or that the user named.
    pub topics: Arc<BTreeMap<Name, Arc<TopicMetadata>>>,
    /// The brokers, and the replicas of `topics`. [`crate::diagnosis::monitor::metadata::what_if()`] predicts from them.
    pub observed: Arc<Observation>,
    /// Changes of topics, racks and subscriptions, newest first, at most 1000.
    pub metadata_feed: Arc<Vec<Arc<MetadataLine>>>,
    /// The explanatory text that the demo shows now, if any.
    pub caption: Option<Caption>,
}

/// A text that explains what is on screen, as in the demo.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Caption {
    pub text: Name,
    /// The screen that the text explains, named as in `lagtop snapshot --screen`.
    pub screen: Name,
}

/// A switch to another cluster, which lagtop detects by a change of `cluster.id`.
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
    pub fetch_quotas: Arc<[FetchQuota]>,
}

impl ClusterView {
    /// The bootstrap address to put into suggested commands: the address that the user gave, or else that of a broker.
    pub(crate) fn bootstrap_address(&self) -> Option<Name> {
        let is_address = |text: &str| text.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok());
        if self.name.raw().split(',').all(is_address) {
            return Some(self.name.clone());
        }
        self.nodes.values().next().map(|broker| Name::new(format!("{}:{}", broker.host.raw(), broker.port)))
    }

    /// The number of brokers that are up; `None` until lagtop has seen a broker.
    pub(crate) fn brokers(&self) -> Option<usize> {
        Some(self.nodes.len()).filter(|brokers| *brokers > 0)
    }
}

/// The state of the data source: whether frames still arrive.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum Feed {
    /// No list of groups has arrived yet.
    #[default]
    Connecting,
    Live,
    /// The source is interrupted, so the data on screen is out of date.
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

/// The last time at which a group's data was known to be current. `reported_at` is when the data arrived. If the group
/// is read from `__consumer_offsets` (`follows_log`), every change would show there, so the data is current up to the
/// last read of that log.
pub(crate) fn data_last_known_current_at(
    reported_at: Option<At>,
    follows_log: bool,
    log: Option<&LogProgress>,
) -> Option<At> {
    let reported_at = reported_at?;
    match log {
        Some(log) if follows_log => Some(reported_at.max(log.observed_at)),
        _ => Some(reported_at),
    }
}

impl View {
    /// The reported problem, if any, that lists the `--group` patterns that match no group.
    pub(crate) fn unmatched_group_patterns_problem(&self) -> Option<&Problem> {
        self.problems.iter().find(|problem| problem.is_unmatched_pattern())
    }

    fn data_last_known_current_at(&self, group: &GroupView, reported_at: Option<At>) -> Option<At> {
        let follows_log = group.evidence == Evidence::Log && group.log_gap.is_none();
        data_last_known_current_at(reported_at, follows_log, self.log.as_ref())
    }

    /// When the group's members and state were last known to be current; `None` if they were never read.
    pub(crate) fn described_at(&self, group: &GroupView) -> Option<At> {
        self.data_last_known_current_at(group, group.described_at)
    }

    /// When the group's committed offsets were last known to be current; `None` if they were never read.
    pub(crate) fn commits_at(&self, group: &GroupView) -> Option<At> {
        self.data_last_known_current_at(group, group.commits_at)
    }

    /// When the list of groups or the coordinator log was last read. For one group, see [`GroupView::observed_at`].
    pub fn listed_at(&self) -> Option<At> {
        let listing = self.listing.map(|listing| listing.observed_at);
        listing.max(self.log.as_ref().map(|log| log.observed_at))
    }

    /// Converts a time of the frame stream to wall-clock time; `None` before the first frame.
    pub fn wall(&self, at: At) -> Option<Wall> {
        Some(self.started?.at(at))
    }
}
