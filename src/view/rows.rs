//! The members and partitions of a group's view.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::evidence::PartitionRates;
use crate::evidence::{CommitSigns, Direction, LagTotals, MemberForecast, PartitionLag, Rate, TimeLag};
use crate::model::{At, MemberLog, Name, SharePartition, TopicSet, Unnamed};
use crate::rebalances::IdleReason;
use crate::rebalances::member_name::{NameForm, NameParts};
use crate::verdict::{Judgement, Reason, Remark, Unresolved};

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
    /// See [`Self::name`].
    pub name_form: NameForm,
    #[serde(skip)]
    pub rack: Option<Name>,
    /// The subscribed topics; `None` if they are not known.
    #[serde(skip)]
    pub subscription: Option<TopicSet>,
    /// The partitions that it holds, as indexes into [`GroupView::partitions`](super::GroupView::partitions); `None` if they are not known.
    pub partitions: Option<Vec<usize>>,
    /// The size of its assignment in bytes, if that cannot be decoded.
    pub undecodable: Option<usize>,
    /// How many more partitions it holds, of topics that were not selected.
    pub elsewhere: usize,
    /// Partitions of topics that are only known by id.
    #[serde(skip)]
    pub unnamed: Option<Box<Unnamed>>,
    pub totals: LagTotals,
    /// Why it is idle. Only set for idle members.
    pub idle: Option<IdleReason>,
    /// The reason assumes that every member subscribes to all topics that the group owns.
    pub idle_assumed: bool,
    /// KIP-848: its assignment differs from its target.
    pub reconciling: bool,
    /// Partitions of its target that it does not hold yet, as indexes into [`GroupView::partitions`](super::GroupView::partitions). Either their
    /// owners have not released them, or the member has not taken them. `None` if no target is known.
    pub awaits: Option<Vec<usize>>,
    /// The longest time lag of its partitions.
    pub time_lag: TimeLag,
    #[serde(skip)]
    pub judgement: Judgement,
    /// The sum over its partitions.
    pub rates: Rates,
    /// Its recent throughput while it had a backlog, in records per second.
    pub capacity: Option<f64>,
    /// The throughput of a member without a measured capacity. It can do at least this much.
    pub capacity_at_least: Option<f64>,
    /// The highest input that it has kept up with. A capacity below that shows that it has become slower.
    pub kept_up_with: Option<f64>,
    /// The trend of its total lag.
    pub direction: Direction,
    /// The relative error of the rate at which it gains on its backlog, if that is measured now.
    pub drain_error: Option<f64>,
    /// The shortest and the longest likely drain time, if there is one.
    pub drain_range: Option<(Duration, Duration)>,
    /// When it drains its lag under the current assignment.
    pub drain: MemberForecast,
    /// What only the log knows about it.
    #[serde(skip)]
    pub log: Option<Box<MemberLog>>,
}

impl MemberView {
    /// The shortest name that is unique in its group.
    pub fn name(&self) -> Name {
        self.name_parts().name(self.name_form)
    }

    pub(crate) fn name_parts(&self) -> NameParts<'_> {
        NameParts::new(&self.id, self.instance_id.as_ref(), &self.client_id, &self.host)
    }

    /// Whether the member is known to hold nothing. A streams member with an active task is not idle: only the topology
    /// says which partitions the task reads, and it may be missing.
    pub fn is_idle(&self) -> bool {
        self.others() == 0 && self.partitions.as_ref().is_some_and(Vec::is_empty) && self.active_tasks() == 0
    }

    /// How many more partitions it holds, which were not selected or are only known by topic id.
    pub fn others(&self) -> usize {
        self.elsewhere + self.unnamed.as_ref().map_or(0, |unnamed| unnamed.count())
    }

    /// The number of active tasks of a streams member.
    pub fn active_tasks(&self) -> usize {
        let tasks = self.log.iter().filter_map(|log| log.tasks.as_ref());
        tasks.flat_map(|tasks| tasks.active.values()).map(Vec::len).sum()
    }

    /// Whether nothing is written to its partitions, while other partitions of the group receive records.
    pub fn is_quiet(&self) -> bool {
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
    /// When the end was read that the lag counts to.
    pub end_at: Option<At>,
    /// Whether `commit` and `end` were not read together, so that the lag is not their difference.
    pub is_unpaired: bool,
    /// The last stable offset, as last read. That may be a while ago.
    pub stable: Option<i64>,
    /// Records that an open transaction holds back: from the last stable offset to the end, if that offset stands
    /// still.
    pub open_transaction: u64,
    /// How long the oldest of them has waited.
    pub open_for: TimeLag,
    pub lag: PartitionLag,
    /// Records of the lag that may not exist, because of compaction, transactions or a slow broker.
    pub doubtful: u64,
    /// Offsets from the commit on that have no committed record, as lagtop found when it read there.
    pub without_records: u64,
    /// The lag is one record, which may be a transaction marker: nothing was written for 10 s.
    pub control_record: bool,
    pub time_lag: TimeLag,
    /// Whether its lag rose or fell within its owner's window.
    pub direction: Direction,
    /// Its age is steady, and no partition of its topic is read at once. Its consumer may wait on purpose.
    pub may_wait: bool,
    /// How its committed offset moves.
    pub signs: CommitSigns,
    #[serde(skip)]
    pub judgement: Judgement,
    /// Earlier trouble that decides its verdict, because nothing shows a recovery.
    pub unresolved: Option<Unresolved>,
    /// The progress of a share group.
    pub share: Option<SharePartition>,
    /// The member that owns it, as an index into [`GroupView::members`](super::GroupView::members).
    pub owner: Option<usize>,
    /// lagtop may not describe its topic.
    pub denied: bool,
    /// Whether a member subscribes to its topic; `None` if some subscriptions are not known.
    pub subscribed: Option<bool>,
    /// The broker id of the leader.
    pub leader: Option<i32>,
    pub rates: PartitionRates,
}

/// Records per second, each with the window that it was measured over; `None` if that is too short so far.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub struct Rates {
    pub written: Option<Rate>,
    pub consumed: Option<Rate>,
}

impl PartitionView {
    /// Its lag without the records that only a rare commit makes wait.
    pub(crate) fn lag_at_commit(&self) -> Option<u64> {
        Some(self.lag.records()?.saturating_sub(self.rates.since_commit))
    }

    /// How many records retention can delete before it reaches the committed offset.
    pub fn to_log_start(&self) -> Option<u64> {
        u64::try_from(self.commit?.checked_sub(self.start?)?).ok()
    }

    /// Log end offset − committed offset, as Apache's own tool prints it. Negative for a commit past the end. `None` if
    /// the two were read at different times and cannot be compared.
    pub fn raw(&self) -> Option<i64> {
        if self.is_unpaired || matches!(self.lag, PartitionLag::Stale { .. }) {
            return None;
        }
        Some(self.end? - self.commit?)
    }
}
