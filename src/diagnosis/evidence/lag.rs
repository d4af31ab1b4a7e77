//! The lag of partitions and groups.
//!
//! A partition of a group is in exactly one state. A total is the sum of the known lags, plus the number of partitions
//! in each other state. No lag is guessed, and no partition is left out silently.

use std::time::Duration;

use crate::model::{At, Presence, SharePartition};

/// Everything that decides the lag of one partition.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct PartitionFacts {
    pub presence: Presence,
    /// Whether the topic has a partition with this number.
    pub exists: bool,
    pub has_leader: bool,
    pub commit: Option<i64>,
    /// When lagtop read the commit, or a share group's progress. The commit itself may be older.
    pub told: Option<At>,
    /// The previous committed offset, set if the current one was read after the log end offset was requested. The lag
    /// is then computed from this older offset.
    pub earlier: Option<i64>,
    /// When lagtop last requested the commit that is compared with the log end offset, and when the response came.
    /// `None` if the log end offset was read right after the commit.
    pub confirmed: Option<(At, At)>,
    /// Log start offset.
    pub start: Option<i64>,
    /// High watermark, and when it was read.
    pub end: Option<(i64, At)>,
    /// Whether the latest request for the log end offset got no response, so that `end` comes from an earlier request.
    pub unanswered: bool,
    /// The last known lag or backlog of this partition in records, and when the log end offset was read for it.
    pub before: Option<(u64, At)>,
    /// The last stable offset, and when it was read. It is set for a consumer that reads only committed records, which
    /// cannot read past this offset yet.
    pub stable: Option<(i64, At)>,
    /// Whether the committed offset already exceeded the log end offset in an earlier poll, and has not advanced since.
    pub past_end_before: bool,
    /// How far a share group has read; `None` for other groups. A share group commits nothing.
    pub share: Option<SharePartition>,
    /// Whether lagtop has yet to fetch the committed offset (or a share group's progress), so that one may exist
    /// unseen.
    pub unread: bool,
    /// When the group's commits were last read, if that is so long ago that they may have changed.
    pub stale_since: Option<At>,
    /// Whether a member subscribes to the topic; `None` if not all subscriptions are known.
    pub subscribed: Option<bool>,
    /// Whether the partition is assigned to a member.
    pub owned: bool,
    /// Whether the group's last commit in this partition is at least [`super::Thresholds::abandoned_after`] old.
    pub at_rest: bool,
}

/// A lag or backlog in records, and when the log end offset was read for it.
#[derive(Debug, Clone, Copy)]
pub(crate) struct MeasuredLag {
    records: u64,
    pub log_end_read_at: At,
    /// The offset that the lag counts from; `None` if the lag is carried over from an earlier poll.
    pub consumer_offset: Option<i64>,
}

impl PartitionFacts {
    /// The group's committed offset. For a share group, this is its start offset plus the number of completed records
    /// above that offset.
    pub(crate) fn consumer_offset(&self) -> Option<i64> {
        match self.share {
            Some(share) => Some(share.start?.saturating_add(share.done?.into())),
            None => self.commit,
        }
    }

    /// The offset up to which the group can read (the high watermark or the last stable offset), and when lagtop
    /// requested that offset.
    pub(crate) fn readable_end(&self, now: At, fresh: Duration) -> Option<(i64, At)> {
        let (end, read_at) = self.end?;
        let stable = self.stable.filter(|(_, at)| self.share.is_none() && now.since(*at) <= fresh);
        Some(stable.map_or((end, read_at), |(stable, at)| (stable.min(end), at.min(read_at))))
    }

    /// The group's committed offset (or a share group's progress) at the time `read_at`, when lagtop requested the log
    /// end offset; `None` if unknown.
    fn consumer_offset_at(&self, read_at: At) -> Option<i64> {
        if self.told.is_some_and(|told| told > read_at) { self.earlier } else { self.consumer_offset() }
    }

    /// The commit that the group had when the log end offset was requested, so that the two can be compared.
    pub(crate) fn commit_when_log_end_was_read(&self) -> Option<i64> {
        self.commit.and(self.consumer_offset_at(self.end?.1))
    }

    /// The newest lag for which the committed offset and the log end offset were read at about the same time.
    ///
    /// A commit that is newer than the log end understates the lag, and a much older commit overstates it. So a log end
    /// is paired only with the commit that was read last before it, and only if it is the first log end since then and
    /// follows within the time `fresh`. Otherwise the lag of an earlier poll is returned.
    pub(crate) fn measure_lag(&self, now: At, fresh: Duration) -> Option<MeasuredLag> {
        let (end, at) = self.readable_end(now, fresh)?;
        let is_close = self.confirmed.is_none_or(|(asked, answered)| {
            at.since(asked) <= fresh && self.before.is_none_or(|(_, since)| since < answered || since == at)
        });
        let position = if is_close { self.consumer_offset_at(at) } else { None };
        let paired = position.map(|position| MeasuredLag {
            records: records_between(position, end),
            log_end_read_at: at,
            consumer_offset: Some(position),
        });
        let before =
            self.before.map(|(records, at)| MeasuredLag { records, log_end_read_at: at, consumer_offset: None });
        // An end that is stale when it arrives may have been read at any time since it was asked for.
        if now.since(at) <= fresh { paired.or(before) } else { before.or(paired) }
    }
}

/// The lag of one partition, in records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum PartitionLag {
    /// The log end offset minus the committed offset. A commit past the log end gives 0 in the first poll that sees it,
    /// because the log end may have been read before the commit.
    Known(u64),
    /// A share group's backlog: end − share-partition start offset − records done above it. This is the broker's own
    /// formula. It differs from lag, so the two are never added up.
    Backlog(u64),
    /// The group has never committed here, or its commit has expired. `held` is the number of records in the log, end −
    /// start.
    NoCommit { held: Option<u64> },
    /// A share group has no start offset here yet. It gets one when a member first reads the partition, as
    /// `share.auto.offset.reset` says. `held` is the number of records in the log, end − start.
    NotInitialised { held: Option<u64> },
    /// The committed offset exceeded the log end offset in two polls, by `by` records. The offsets were copied from
    /// elsewhere, or the topic was recreated.
    PastEnd { by: u64 },
    /// The committed offset is below the log start offset. `lost` counts the records that were deleted before they were
    /// read, and `readable` the records still in the log.
    Expired { lost: u64, readable: u64 },
    /// The partition has no leader, so its end cannot be read.
    NoLeader,
    /// The cluster says that the topic does not exist.
    TopicGone,
    /// The topic exists, but has no partition with this number.
    PartitionGone,
    /// No member subscribes to the topic any more, and nothing was committed here for
    /// [`super::Thresholds::abandoned_after`]. The group has members, and all their subscriptions are known. `behind`
    /// is end − commit, and counts in no total.
    Abandoned { behind: Option<u64> },
    /// The last known lag or backlog, and when it was current. Since then the end or the commit could not be read, or
    /// not together. The lag may now be larger or smaller.
    Stale { last: u64, since: At },
    /// The offsets have not been read yet, or the ACLs do not allow lagtop to read them.
    #[default]
    Unknown,
}

impl PartitionLag {
    /// The lag state of a partition at the time `now`. `fresh` is the age at which a log end offset becomes stale. This
    /// is the only code that decides the state.
    pub(crate) fn of(facts: &PartitionFacts, now: At, fresh: Duration) -> Self {
        let state = Self::from_offsets(facts, now, fresh);
        let Some(records) = state.records() else { return state };
        if let Some(since) = facts.stale_since {
            return Self::Stale { last: records, since };
        }
        if facts.subscribed == Some(false) && !facts.owned && facts.at_rest {
            return Self::Abandoned { behind: Some(records) };
        }
        state
    }

    /// The state that follows from the commit and the log offsets.
    fn from_offsets(facts: &PartitionFacts, now: At, fresh: Duration) -> Self {
        match facts.presence {
            Presence::Gone => return Self::TopicGone,
            Presence::Present if !facts.exists => return Self::PartitionGone,
            Presence::Present | Presence::Unknown | Presence::Denied => {}
        }
        if facts.exists && !facts.has_leader {
            return Self::NoLeader;
        }
        let Some(((high_watermark, _), (end, read_at))) = facts.end.zip(facts.readable_end(now, fresh)) else {
            return Self::Unknown;
        };
        let is_current = |at: At| !facts.unanswered && now.since(at) <= fresh;
        if facts.consumer_offset().is_none() {
            let held = if is_current(read_at) { facts.start.map(|start| records_between(start, end)) } else { None };
            return match facts.share {
                _ if facts.unread => Self::Unknown,
                Some(share) if share.start.is_some() => Self::Unknown,
                Some(_) => Self::NotInitialised { held },
                None => Self::NoCommit { held },
            };
        }
        let Some(MeasuredLag { records, log_end_read_at: at, consumer_offset: position }) =
            facts.measure_lag(now, fresh)
        else {
            return Self::Unknown;
        };
        if let Some(until) = facts.share.and_then(|share| share.until) {
            return Self::Stale { last: records, since: until.min(at) };
        }
        if !is_current(at) {
            return Self::Stale { last: records, since: at };
        }
        match (facts.commit, facts.start, position) {
            _ if facts.share.is_some() => Self::Backlog(records),
            (.., Some(commit)) if commit > high_watermark && facts.past_end_before => {
                Self::PastEnd { by: records_between(high_watermark, commit) }
            }
            (Some(commit), Some(start), _) if commit < start => {
                Self::Expired { lost: records_between(commit, start), readable: records_between(start, end) }
            }
            _ => Self::Known(records),
        }
    }

    /// The number of unread records that are still in the log. Only these records count in totals and plans.
    pub(crate) fn readable(&self) -> Option<u64> {
        match self {
            Self::Known(lag) | Self::Expired { readable: lag, .. } => Some(*lag),
            _ => None,
        }
    }

    /// The lag, or a share group's backlog; `None` if the state has neither.
    pub(crate) fn records(&self) -> Option<u64> {
        match self {
            Self::Backlog(backlog) => Some(*backlog),
            _ => self.readable(),
        }
    }

    /// The number of unread records (the lag, or a share group's backlog), even if the group has abandoned the
    /// partition.
    pub(crate) fn behind(&self) -> Option<u64> {
        match self {
            Self::Abandoned { behind } => *behind,
            _ => self.records(),
        }
    }

    /// The state's name on screens and in JSON.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Known(_) => "known",
            Self::Backlog(_) => "backlog",
            Self::NoCommit { .. } => "no commit",
            Self::NotInitialised { .. } => "not initialised",
            Self::PastEnd { .. } => "past end",
            Self::Expired { .. } => "expired",
            Self::NoLeader => "no leader",
            Self::TopicGone => "topic gone",
            Self::PartitionGone => "partition gone",
            Self::Abandoned { .. } => "abandoned",
            Self::Stale { .. } => "stale",
            Self::Unknown => "unknown",
        }
    }
}

/// `to − from`, or 0 if that is negative.
fn records_between(from: i64, to: i64) -> u64 {
    u64::try_from(i128::from(to) - i128::from(from)).unwrap_or(0)
}

/// The total lag of a group, a member or a topic: the sum of the known lags and of the readable part of expired lags.
/// Each `usize` field counts the partitions in one state.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LagTotals {
    /// The total lag in records. The type is wider than that of a single lag, so that the sum cannot overflow.
    pub lag: u128,
    pub known: usize,
    /// The total backlog of a share group in records, over the partitions whose backlog is known.
    pub backlog: u128,
    /// The number of share partitions whose backlog is known.
    pub shared: usize,
    pub no_commit: usize,
    pub not_initialised: usize,
    pub past_end: usize,
    pub expired: usize,
    /// Records deleted before they were read, over the expired partitions.
    pub lost: u128,
    pub no_leader: usize,
    pub topic_gone: usize,
    pub partition_gone: usize,
    pub abandoned: usize,
    pub stale: usize,
    /// The sum of the last known lags of the stale partitions.
    pub last: u128,
    pub unknown: usize,
    /// Records in `lag` that may not exist, because the topic is compacted or they may be transaction markers.
    pub doubtful: u128,
}

/// Whether the count `records` is only an upper bound, because more than 1 % of it may be offsets without a record.
/// `doubtful` is the number of such offsets.
pub(crate) fn is_only_upper_bound(doubtful: u128, records: u128) -> bool {
    doubtful > records / 100
}

impl LagTotals {
    pub(crate) fn add(&mut self, lag: &PartitionLag) {
        self.lag += u128::from(lag.readable().unwrap_or(0));
        match lag {
            PartitionLag::Known(_) => self.known += 1,
            PartitionLag::Backlog(backlog) => {
                self.shared += 1;
                self.backlog += u128::from(*backlog);
            }
            PartitionLag::NoCommit { .. } => self.no_commit += 1,
            PartitionLag::NotInitialised { .. } => self.not_initialised += 1,
            PartitionLag::PastEnd { .. } => self.past_end += 1,
            PartitionLag::Expired { lost, .. } => {
                self.expired += 1;
                self.lost += u128::from(*lost);
            }
            PartitionLag::NoLeader => self.no_leader += 1,
            PartitionLag::TopicGone => self.topic_gone += 1,
            PartitionLag::PartitionGone => self.partition_gone += 1,
            PartitionLag::Abandoned { .. } => self.abandoned += 1,
            PartitionLag::Stale { last, .. } => {
                self.stale += 1;
                self.last += u128::from(*last);
            }
            PartitionLag::Unknown => self.unknown += 1,
        }
    }

    /// Marks this many records of the total lag as possibly not existing, as in a compacted topic.
    pub(crate) fn doubt(&mut self, records: u64) {
        self.doubtful += u128::from(records);
    }

    /// Whether the sum is only an upper bound, because more than 1 % of it may not exist.
    pub fn at_most(&self) -> bool {
        is_only_upper_bound(self.doubtful, self.lag)
    }

    /// Whether the sum is only a lower bound, because the lag of some partitions is not known now.
    pub fn at_least(&self) -> bool {
        self.stale + self.unknown + self.no_leader > 0
    }

    /// The total lag, or a share group's total backlog; `None` if neither is known.
    pub fn behind(&self) -> Option<u128> {
        if self.has_known() { Some(self.lag) } else { (self.shared > 0).then_some(self.backlog) }
    }

    /// The sum of the last known lags of the stale partitions, if no partition has a current lag.
    pub(crate) fn was_behind(&self) -> Option<u128> {
        (self.behind().is_none() && self.stale > 0).then_some(self.last)
    }

    /// Whether the lag of at least one partition is known.
    pub fn has_known(&self) -> bool {
        self.known + self.expired > 0
    }

    /// The number of partitions in each abnormal lag state, such as "expired" or "no leader". Counts of zero are left
    /// out.
    pub(crate) fn exceptions(&self) -> Vec<(&'static str, usize)> {
        [
            ("past end", self.past_end),
            ("expired", self.expired),
            ("no leader", self.no_leader),
            ("topic gone", self.topic_gone),
            ("partition gone", self.partition_gone),
            ("abandoned", self.abandoned),
            ("stale", self.stale),
            ("unknown", self.unknown),
            ("no commit", self.no_commit),
            ("not initialised", self.not_initialised),
        ]
        .into_iter()
        .filter(|(_, count)| *count > 0)
        .collect()
    }
}

impl<'a> FromIterator<&'a PartitionLag> for LagTotals {
    fn from_iter<I: IntoIterator<Item = &'a PartitionLag>>(lags: I) -> Self {
        let mut totals = Self::default();
        lags.into_iter().for_each(|lag| totals.add(lag));
        totals
    }
}

#[cfg(test)]
mod tests;
