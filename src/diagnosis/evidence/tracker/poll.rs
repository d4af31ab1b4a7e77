//! What the tracker is given in one poll of a group, and the evidence that it returns.

use std::sync::Arc;
use std::time::Duration;

use super::{CatchUpForecast, CommitSigns, Committed, PartitionRates, TimeLagLimit};
use crate::assign::client::Client;
use crate::assign::program::Program;
use crate::diagnosis::evidence::recovery::{Recovery, RecoveryShare};
use crate::diagnosis::evidence::{
    Direction, LogHistory, PartitionFacts, PartitionLag, Reset, Retention, Thresholds, TimeLag,
};
use crate::diagnosis::rebalances::Rebalance;
use crate::diagnosis::tuning::SHORTEST;
use crate::model::{At, Description, GroupKind, Name, Wall};

/// The facts and settings of a group in one poll.
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct GroupPoll<'a> {
    pub id: &'a Name,
    pub kind: &'a GroupKind,
    /// The group's description without its assignments. Each [`PartitionPoll`] names its owner instead.
    pub description: &'a Description,
    pub is_described: bool,
    pub knows_assignments: bool,
    pub knows_commits: bool,
    pub now: At,
    /// When the commits were last known to be current.
    pub commits_read_at: Option<At>,
    /// The age at which a value that is read in every poll becomes stale.
    pub max_fresh_age: Duration,
    /// The wall clock time at which this monitoring session began, which corresponds to the relative time `At(0)`.
    pub session_start_time: Option<Wall>,
    /// The group's rebalances so far, newest first.
    pub rebalances: &'a [Arc<Rebalance>],
    /// The current time on the same clock as the timestamps of the group's rebalances, so that the two can be compared.
    pub now_by_rebalance_clock: Option<Wall>,
    /// When the group was created, if the coordinator log shows that.
    pub group_created_at: Option<At>,
    /// Whether the group's members are being replaced one after the other.
    pub is_deploying: bool,
    /// Whether its members keep leaving and joining, so that the next pause will undo what it gains.
    pub is_disturbed_repeatedly: bool,
    /// Whether this poll replays a moment before lagtop started. The log histories then reach beyond `now`.
    pub is_history_replay: bool,
    pub thresholds: Thresholds,
    /// The time lag limit that the user set for this group, or for all groups.
    pub time_lag_limit: TimeLagLimit,
    /// Whether the user has selected the group by a pattern other than `*`.
    pub is_explicitly_selected: bool,
    /// Whether the user has selected the group by its exact id.
    pub is_named_exactly: bool,
    /// Returns whether somebody misses the records of a partition whose topic has no subscriber.
    pub is_topic_missed: &'a dyn Fn(&PartitionPoll<'_>) -> bool,
    /// Whether the group has an incident that has been open for long enough to have triggered an alert.
    pub has_lasting_incident: bool,
    /// When the group's incident began, if it is open or may still reopen.
    pub current_incident_began: Option<At>,
    /// Where the group stood after the previous poll.
    pub recovery: Recovery,
    /// Returns whether a topic may count as abandoned just because enough time has passed.
    pub may_count_as_abandoned: &'a dyn Fn(&Name) -> bool,
    /// How long a rewind or an outage is remembered.
    pub history_retention: Duration,
    pub allowed_drain_time: Duration,
    /// The group's `auto.offset.reset`, if the user gave it.
    pub configured_reset: Option<Reset>,
    /// The group's program, if the user named it.
    pub configured_program: Option<&'static Program>,
    /// The client library that earlier polls have inferred from the assignment.
    pub inferred_library: Option<Client>,
    /// The topics whose commits lagtop has seen, and cannot see now.
    pub hidden_topics: &'a [HiddenTopic],
}

/// A topic whose commits the brokers no longer report for a group.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct HiddenTopic {
    pub name: Name,
    pub since: At,
    /// Whether the brokers have said that lagtop may not describe it. They say so only a poll after its commits are gone.
    pub is_denied: bool,
}

impl GroupPoll<'_> {
    pub(super) fn wall_time_at(&self, at: At) -> Wall {
        self.session_start_time.unwrap_or_default().at(at)
    }

    /// The index of the member whose progress a partition counts towards. `None` if it is unassigned, and in a share
    /// group, whose members read each partition together.
    pub(super) fn consumer_index_of(&self, partition: &PartitionPoll<'_>) -> Option<usize> {
        if *self.kind == GroupKind::Share { None } else { partition.owner_member_index }
    }

    /// Whether all members of the group have left. This is false for consumers that assign partitions themselves, which
    /// are never members.
    pub(super) fn have_all_members_left(&self) -> bool {
        self.is_described && self.description.members.is_empty() && !self.description.simple
    }

    /// How long ago the last rebalance ended.
    pub(super) fn time_since_rebalance(&self) -> Option<Duration> {
        self.now_by_rebalance_clock.zip(self.rebalances.first()).map(|(now, newest)| now.since(newest.ended))
    }
}

/// The facts of one partition in a poll of its group. A poll's partitions are sorted by topic and number.
pub(crate) struct PartitionPoll<'a> {
    pub topic: &'a Name,
    pub partition: i32,
    pub facts: PartitionFacts,
    /// The history of the partition's log; `None` if the partition is not known to exist.
    pub log: Option<&'a LogHistory>,
    pub commit: Option<Committed>,
    /// The index of the member that the partition is assigned to.
    pub owner_member_index: Option<usize>,
    /// How many offsets after the commit have no committed record; `None` if lagtop has not read there.
    pub recordless_offsets_after_commit: Option<u64>,
    pub is_compacted: bool,
    pub retention: &'a Retention,
    /// Whether the topic's timestamps are known to be older than its records.
    pub has_old_timestamps: bool,
}

impl PartitionPoll<'_> {
    /// The first offset after the commit that may hold a record; `None` without a commit.
    pub(crate) fn first_unread_offset(&self) -> Option<i64> {
        Some(self.commit?.offset.saturating_add_unsigned(self.recordless_offsets_after_commit.unwrap_or(0)))
    }

    /// Whether `lag` is a single offset in a quiet log, at which lagtop has found no record.
    pub(crate) fn may_lag_by_transaction_marker(&self, lag: PartitionLag, now: At) -> bool {
        lag.behind() == Some(1)
            && self.recordless_offsets_after_commit != Some(0)
            && self.log.is_some_and(|log| !log.grew_in_window_ending_at(SHORTEST, now))
    }
}

/// What the polls so far show about a partition.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
#[allow(clippy::struct_excessive_bools)] // independent facts
pub struct PartitionEvidence {
    pub lag: PartitionLag,
    /// Set if a slow request delayed the measurement: the time at which the lag was valid, and whether it was computed
    /// from an older commit than the newest.
    pub delayed_lag_measurement: Option<(At, bool)>,
    /// How many offsets of the lag may have no record, because of compaction or transaction markers.
    pub offsets_possibly_without_records: u64,
    pub lag_may_be_transaction_marker: bool,
    /// Whether the commit may be ahead of late records that the consumer is still processing.
    pub may_hide_late_records: bool,
    pub time_lag: TimeLag,
    /// The number of records that are known to wait in a partition without a commit. `time_lag` is the age of the
    /// oldest.
    pub unread_records_without_commit: u64,
    /// The number of records that an open transaction holds back.
    pub records_behind_open_transaction: u64,
    pub open_transaction_age: TimeLag,
    /// Whether an open transaction blocks the commit, or did so recently enough that the next commit is not overdue.
    pub awaits_transaction: bool,
    /// Whether the partition's lag has recently risen or fallen.
    pub lag_trend: Direction,
    /// Whether the consumer may delay records on purpose: their age is steady, and no partition of the topic keeps up.
    pub may_delay_records_on_purpose: bool,
    pub rates: PartitionRates,
    pub signs: CommitSigns,
    /// Set if the partition shares in its owner's recovery.
    pub(crate) recovery: Option<RecoveryShare>,
    /// Whether its consumer gains on the backlog, but retention comes first. Such a drain excuses nothing.
    pub loses_records_before_drain: bool,
    /// Whether it shared in one, and has stood still since while its owner read newer records.
    pub is_left_behind: bool,
    pub(crate) catch_up_forecast: CatchUpForecast,
    pub(crate) time_lag_limit: TimeLagLimit,
    /// Whether, in a replay of history, the time lag exceeds the limit only by an unreliable interpolation between two
    /// samples of the log end that are far apart.
    pub is_late_only_by_interpolation: bool,
}
