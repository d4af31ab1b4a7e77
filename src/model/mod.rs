//! The facts as plain data: what was observed in a cluster, and when. Other modules decide what the facts mean.
//! `input` puts them into [`frame`]s, and `diagnosis` takes them out again.

pub(crate) mod calendar;
pub(crate) mod cluster;
mod commit_table;
pub(crate) mod event;
pub(crate) mod figures;
mod flat;
pub(crate) mod frame;
pub(crate) mod group;
pub(crate) mod group_id;
pub(crate) mod host_name;
pub(crate) mod if_known;
pub(crate) mod input_rise;
mod interner;
pub(crate) mod name;
pub(crate) mod nearest;
pub(crate) mod offsets;
pub(crate) mod past;
pub(crate) mod pattern;
pub(crate) mod probe;
pub(crate) mod problem;
pub(crate) mod sample;
pub(crate) mod snapshot;
mod tense;
pub(crate) mod time;
pub(crate) mod topic;
pub(crate) mod topic_set;

pub(crate) use calendar::{Zone, rfc3339};
pub(crate) use cluster::{Broker, Cluster, FetchQuota, GroupDefaults};
pub(crate) use commit_table::CommitTable;
pub(crate) use event::{Departure, Event, EventMember, Generation, What};
pub(crate) use flat::{FlatGroup, FlatMember, PartitionTable};
pub use group::GroupKind;
pub(crate) use group::{
    Description, Evidence, Group, GroupState, LogGap, Member, MemberEpoch, MemberLog, PartitionsById, Tasks,
    TopicPartitions, Unnamed,
};
pub(crate) use host_name::{FoundBy, HostName};
pub use name::Name;
pub(crate) use offsets::{Column, Commit, Commits, ShareOffsets, SharePartition, TopicOffsets};
pub(crate) use past::{GroupPast, NoPast, Past, PastCommit, PastEnds};
pub(crate) use probe::{NoRecords, Probe, Probes, RecordTime, TimestampType};
pub(crate) use problem::{BrokerDelay, ReplicaProblem};
pub(crate) use problem::{Missing, Problem, Scope};
pub(crate) use snapshot::{Listing, LogProgress, MemberNames, Progress, Snapshot};
pub(crate) use tense::Tense;
pub(crate) use time::{At, Wall, millis};
pub(crate) use topic::OFFSETS_TOPIC;
pub(crate) use topic::{Partition, Presence, Topic, parse_id, print_id};
pub(crate) use topic_set::TopicSet;
