//! The facts as plain data: what was observed in a cluster, and when. Other modules decide what the facts mean.
//! `input` puts them into [`frame`]s, and `diagnosis` takes them out again.

pub mod calendar;
pub mod cluster;
mod commit_table;
pub mod event;
pub mod figures;
mod flat;
pub(crate) mod frame;
pub mod group;
pub(crate) mod group_id;
pub(crate) mod if_known;
pub(crate) mod input_rise;
mod interner;
pub mod name;
pub mod nearest;
pub mod offsets;
mod ordering;
pub mod past;
pub(crate) mod pattern;
pub mod probe;
pub mod problem;
pub mod snapshot;
mod tense;
pub mod time;
pub mod topic;
pub mod topic_set;

pub use calendar::{Zone, rfc3339};
pub use cluster::{Broker, Cluster, FetchQuota, GroupDefaults};
pub(crate) use commit_table::CommitTable;
pub use event::{Departure, Event, EventMember, Generation, What};
pub(crate) use flat::{FlatGroup, FlatMember, PartitionTable};
pub use group::{
    Description, Evidence, Group, GroupKind, GroupState, LogGap, Member, MemberEpoch, MemberLog, PartitionsById, Tasks,
    TopicPartitions, Unnamed,
};
pub use name::Name;
pub use offsets::{Column, Commit, Commits, ShareOffsets, SharePartition, TopicOffsets};
pub(crate) use ordering::{IntoMap, OrderBy};
pub use past::{GroupPast, NoPast, Past, PastCommit, PastEnds};
pub use probe::{Age, NoRecords, Probe, Probes, RecordTime, TimestampType};
pub(crate) use problem::{BrokerDelay, ReplicaProblem};
pub use problem::{Missing, Problem, Scope};
pub use snapshot::{Listing, LogProgress, Progress, Snapshot};
pub(crate) use tense::Tense;
pub use time::{At, Wall, millis};
pub(crate) use topic::OFFSETS_TOPIC;
pub use topic::{Partition, Presence, Topic, parse_id, print_id};
pub use topic_set::TopicSet;
