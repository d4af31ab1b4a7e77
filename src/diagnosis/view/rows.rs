//! The members and partitions of a group's view.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::diagnosis::evidence::{
    CommitSigns, Direction, LagTotals, MemberForecast, PartitionLag, PartitionRates, Rate, TimeLag,
};
use crate::diagnosis::rebalances::member_name::{NameForm, NameParts};
use crate::diagnosis::rebalances::{IdleReason, MemberIdentity};
use crate::diagnosis::verdict::{Judgement, Reason, Remark, Unresolved};
use crate::model::{At, MemberLog, Name, SharePartition, TopicSet, Unnamed};

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct MemberView {
    #[serde(skip)]
    pub id: Name,
    #[serde(skip)]
    pub instance_id: Option<Name>,
    #[serde(skip)]
    pub client_id: Name,
    #[serde(skip)]
    pub host: Name,
    /// Which parts of the member's identity make up its short name. See [`Self::name`].
    pub name_form: NameForm,
    #[serde(skip)]
    pub rack: Option<Name>,
    /// The subscribed topics; `None` if they are not known.
    #[serde(skip)]
    pub subscription: Option<TopicSet>,
    /// The member's assigned partitions, as indexes into [`super::GroupView::partitions`]; `None` if the assignment is
    /// unknown.
    pub partitions: Option<Vec<usize>>,
    /// The size of the member's assignment in bytes. Set only if lagtop cannot decode the assignment.
    pub undecodable: Option<usize>,
    /// The number of the member's assigned partitions in topics that the user did not select.
    pub elsewhere: usize,
    /// The member's assigned partitions in topics of which lagtop knows only the topic id.
    #[serde(skip)]
    pub unnamed: Option<Box<Unnamed>>,
    pub totals: LagTotals,
    /// Why the member has no partitions; `None` unless the member is idle.
    pub idle: Option<IdleReason>,
    /// Whether the explanation of why the member is idle rests on an assumption, because subscriptions are unknown:
    /// that every member subscribes to all of the group's assigned topics.
    pub idle_assumed: bool,
    /// Whether the member's current assignment differs from its target assignment (KIP-848).
    pub reconciling: bool,
    /// The partitions in the member's target assignment that the member does not own yet, as indexes into
    /// [`super::GroupView::partitions`]; `None` if no target is known.
    pub awaits: Option<Vec<usize>>,
    /// The age of the oldest unread record in the member's partitions.
    pub time_lag: TimeLag,
    #[serde(skip)]
    pub judgement: Judgement,
    /// The write and consume rates, summed over the member's partitions.
    pub rates: Rates,
    /// The member's recent throughput while it had a backlog, in records per second.
    pub capacity: Option<f64>,
    /// A lower bound for the member's capacity: its throughput in records per second. Set only if `capacity` is `None`.
    pub capacity_at_least: Option<f64>,
    /// The highest write rate that the member has kept up with, in records per second. A lower capacity shows that the
    /// member has become slower.
    pub kept_up_with: Option<f64>,
    /// Whether the member's total lag is rising or falling.
    pub direction: Direction,
    /// The relative error of the rate at which the member's backlog shrinks; `None` if that rate is not measured now.
    pub drain_error: Option<f64>,
    /// The shortest and the longest likely time until the member's backlog is gone; `None` without a forecast.
    pub drain_range: Option<(Duration, Duration)>,
    /// The forecast of when the member's backlog is gone, under the current assignment.
    pub drain: MemberForecast,
    /// Details of the member that only the coordinator log (`__consumer_offsets`) provides.
    #[serde(skip)]
    pub log: Option<Box<MemberLog>>,
}

impl MemberView {
    /// The shortest name for the member that is unique in its group.
    pub fn name(&self) -> Name {
        self.name_parts().display_name(self.name_form)
    }

    pub(crate) fn name_parts(&self) -> NameParts<'_> {
        NameParts::new(&self.id, self.instance_id.as_ref(), &self.client_id, &self.host)
    }

    /// Whether the member is known to have no partitions. A streams member with an active task is not idle, even if
    /// lagtop lacks the topology that names the task's partitions.
    pub(crate) fn is_idle(&self) -> bool {
        self.others() == 0 && self.partitions.as_ref().is_some_and(Vec::is_empty) && self.active_tasks() == 0
    }

    /// The number of the member's assigned partitions that have no row, because their topic is not selected or is known
    /// only by id.
    pub fn others(&self) -> usize {
        self.elsewhere + self.unnamed.as_ref().map_or(0, |unnamed| unnamed.count())
    }

    /// The number of active tasks of a streams member.
    pub(crate) fn active_tasks(&self) -> usize {
        let tasks = self.log.iter().filter_map(|log| log.tasks.as_ref());
        tasks.flat_map(|tasks| tasks.active.values()).map(Vec::len).sum()
    }

    /// Whether the member has a backlog, and its commits are overdue in all of its partitions. It may hang or have
    /// crashed, so the speed that it once had predicts nothing. `partitions` are those of the group.
    pub(crate) fn is_silent(&self, partitions: &[PartitionView]) -> bool {
        let mut rows = self.partitions.iter().flatten().filter_map(|index| partitions.get(*index));
        rows.clone().all(|row| row.rates.consumed.is_some_and(|rate| rate.per_second == 0.0))
            && rows.any(|row| row.signs.owner_trend.is_some())
    }

    /// Whether the member's partitions receive no records, while other partitions of the group do.
    pub(crate) fn is_quiet(&self) -> bool {
        self.judgement
            .reasons
            .iter()
            .any(|finding| matches!(finding.reason, Reason::Remark(Remark::NothingArrives { .. })))
    }
}

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub struct PartitionView {
    #[serde(skip)]
    pub topic: Name,
    pub partition: i32,
    pub commit: Option<i64>,
    pub start: Option<i64>,
    pub end: Option<i64>,
    /// When lagtop read the log end offset that the lag is computed from.
    pub end_at: Option<At>,
    /// Whether `commit` and `end` were read at different times, so that the lag is not `end - commit`.
    pub is_unpaired: bool,
    /// The last stable offset. The value may be older than `end`.
    pub stable: Option<i64>,
    /// The number of records that an open transaction blocks: those from the last stable offset to the log end, while
    /// the last stable offset does not advance.
    pub open_transaction: u64,
    /// The age of the oldest record that an open transaction blocks.
    pub open_for: TimeLag,
    pub lag: PartitionLag,
    /// The records that are known to wait although the partition has no commit, and so no lag. `time_lag` has their age.
    pub unread_without_commit: u64,
    /// How many records of the lag may not exist, because of compaction, transactions or a slow broker.
    pub doubtful: u64,
    /// The number of offsets, from the committed offset on, at which lagtop read the log and found no committed record.
    pub without_records: u64,
    /// Whether the lag is probably only a transaction marker: the lag is 1, and nothing was written for 10 s.
    pub control_record: bool,
    pub time_lag: TimeLag,
    /// Whether the partition's lag has recently risen or fallen.
    pub direction: Direction,
    /// Whether the consumer may delay records on purpose: the partition's time lag is steady, and no partition of the
    /// topic is read without delay.
    pub may_wait: bool,
    /// Observations about the partition's committed offset, such as how long it has stalled and whether it moved back.
    pub signs: CommitSigns,
    #[serde(skip)]
    pub judgement: Judgement,
    /// An earlier problem that still decides the partition's verdict, because lagtop has seen no recovery.
    pub unresolved: Option<Unresolved>,
    /// A share group's progress in the partition; `None` for other kinds of group.
    pub share: Option<SharePartition>,
    /// The member to which the partition is assigned, as an index into [`super::GroupView::members`].
    pub owner: Option<usize>,
    /// Whether lagtop lacks the DESCRIBE permission on the partition's topic.
    pub denied: bool,
    /// Whether any member subscribes to the partition's topic; `None` if some subscriptions are unknown.
    pub subscribed: Option<bool>,
    /// The broker id of the leader.
    pub leader: Option<i32>,
    pub rates: PartitionRates,
}

/// The rates at which records are written and consumed. A rate is `None` until it was measured for long enough.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub struct Rates {
    pub written: Option<Rate>,
    pub consumed: Option<Rate>,
}

impl PartitionView {
    /// The partition's lag minus the records that count as lag only because the consumer's next commit is not due yet.
    pub(crate) fn lag_excluding_commit_delay(&self) -> Option<u64> {
        Some(self.lag.records()?.saturating_sub(self.rates.since_commit))
    }

    /// How many records retention can delete before it reaches the committed offset.
    pub(crate) fn to_log_start(&self) -> Option<u64> {
        u64::try_from(self.commit?.checked_sub(self.start?)?).ok()
    }

    /// The log end offset minus the committed offset, as `kafka-consumer-groups.sh` prints the lag. Negative for a
    /// commit past the log end; `None` if the two offsets were read at different times.
    pub fn raw(&self) -> Option<i64> {
        if self.is_unpaired || matches!(self.lag, PartitionLag::Stale { .. }) {
            return None;
        }
        Some(self.end? - self.commit?)
    }
}

/// The short name of a current or former member, which differs from those of all other `members`.
pub(crate) fn short_name_among(members: &[MemberView], who: &MemberIdentity) -> Name {
    NameParts::from_identity(who).unique_name_among(members.iter().map(MemberView::name_parts))
}
