//! The lag of partitions and groups.
//!
//! A partition of a group is in exactly one state. A total is the sum of the known lags, plus the number of partitions
//! in each other state. No lag is guessed, and no partition is left out silently.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::model::{At, Presence, SharePartition};

/// Everything that decides the lag of one partition.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub struct PartitionFacts {
    pub presence: Presence,
    /// Whether the topic has a partition with this number.
    pub exists: bool,
    pub has_leader: bool,
    pub commit: Option<i64>,
    /// When lagtop learned of the commit, or of what a share group has done. The commit itself may be older.
    pub told: Option<At>,
    /// Log start offset.
    pub start: Option<i64>,
    /// High watermark, and when it was read.
    pub end: Option<(i64, At)>,
    /// Whether lagtop asked for the end again since then and got no answer.
    pub unanswered: bool,
    /// The last known lag or backlog in this log, and when its end was read.
    pub before: Option<(u64, At)>,
    /// The last stable offset, and when it was read. It is set for a consumer that reads only committed records, which
    /// cannot read past this offset yet.
    pub stable: Option<(i64, At)>,
    /// Whether the commit was already past the end in an earlier poll, and has not moved forward since.
    pub past_end_before: bool,
    /// How far a share group has read; `None` for other groups. A share group commits nothing.
    pub share: Option<SharePartition>,
    /// Whether the commit, or what a share group has done, has not been read. There may be one.
    pub unread: bool,
    /// When the group's commits were last read, if that is so long ago that they may have changed.
    pub stale_since: Option<At>,
    /// Whether a member subscribes to the topic; `None` if not all subscriptions are known.
    pub subscribed: Option<bool>,
    /// Whether the partition is assigned to a member.
    pub owned: bool,
    /// Whether nothing was committed here for [`super::Thresholds::abandoned_after`].
    pub at_rest: bool,
}

/// The lag of one partition, in records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum PartitionLag {
    /// end − commit. It is also 0 if only one poll has seen the commit past the end, since the end may have been read
    /// first.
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
    /// commit > end in two polls. The offsets were copied from elsewhere, or the topic was recreated.
    PastEnd { by: u64 },
    /// commit < log start. `lost` records were deleted before they were read, and `readable` is end − start.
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
    /// the end was read before the commit. The lag may now be larger or smaller.
    Stale { last: u64, since: At },
    /// Not read yet, or not readable with our rights.
    #[default]
    Unknown,
}

impl PartitionLag {
    /// The state of a partition at the time `now`. An end that was read longer than `fresh` ago is stale. No other code
    /// decides the state.
    pub fn of(facts: &PartitionFacts, now: At, fresh: Duration) -> Self {
        let state = Self::by_offsets(facts, now, fresh);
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
    ///
    /// An end can be compared only with commits that lagtop knew before it read that end. A later commit minus an
    /// earlier end may be any number below the real lag. In that case the result is the lag as of that end, marked
    /// stale.
    fn by_offsets(facts: &PartitionFacts, now: At, fresh: Duration) -> Self {
        match facts.presence {
            Presence::Gone => return Self::TopicGone,
            Presence::Present if !facts.exists => return Self::PartitionGone,
            Presence::Present | Presence::Unknown | Presence::Denied => {}
        }
        if facts.exists && !facts.has_leader {
            return Self::NoLeader;
        }
        let Some((high_watermark, read_at)) = facts.end else { return Self::Unknown };
        let stable = facts.stable.filter(|(_, at)| now.since(*at) <= fresh);
        let end = stable.map_or(high_watermark, |(stable, _)| stable.min(high_watermark));
        let fresh = !facts.unanswered && now.since(read_at) <= fresh;
        let later = facts.told.is_some_and(|told| told > read_at);
        let before = || facts.before.map_or(Self::Unknown, |(last, since)| Self::Stale { last, since });
        if let Some(share) = facts.share {
            if share.start.is_none() && !facts.unread {
                return Self::NotInitialised {
                    held: facts.start.filter(|_| fresh).map(|start| distance(start, high_watermark)),
                };
            }
            let read_at = share.until.map_or(read_at, |until| until.min(read_at));
            return match share.backlog(high_watermark) {
                Some(last) if share.until.is_some() => Self::Stale { last, since: read_at },
                Some(_) if later => before(),
                Some(last) if !fresh => Self::Stale { last, since: read_at },
                backlog => backlog.map_or(Self::Unknown, Self::Backlog),
            };
        }
        let Some(commit) = facts.commit else {
            if facts.unread {
                return Self::Unknown;
            }
            return Self::NoCommit { held: facts.start.filter(|_| fresh).map(|start| distance(start, end)) };
        };
        if later {
            return before();
        }
        if !fresh {
            return Self::Stale { last: distance(commit, end), since: read_at };
        }
        match facts.start {
            _ if commit > high_watermark && facts.past_end_before => {
                Self::PastEnd { by: distance(high_watermark, commit) }
            }
            Some(start) if commit < start => {
                Self::Expired { lost: distance(commit, start), readable: distance(start, end) }
            }
            _ => Self::Known(distance(commit, end)),
        }
    }

    /// Records that the group has not read and still can. Only these count in a total and for a plan.
    pub fn readable(&self) -> Option<u64> {
        match self {
            Self::Known(lag) | Self::Expired { readable: lag, .. } => Some(*lag),
            _ => None,
        }
    }

    /// The lag, or a share group's backlog; `None` if the state has neither.
    pub fn records(&self) -> Option<u64> {
        match self {
            Self::Backlog(backlog) => Some(*backlog),
            _ => self.readable(),
        }
    }

    /// The lag or backlog, also for an abandoned partition.
    pub fn behind(&self) -> Option<u64> {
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
fn distance(from: i64, to: i64) -> u64 {
    u64::try_from(i128::from(to) - i128::from(from)).unwrap_or(0)
}

/// The total lag of a group, a member or a topic. It is the sum of the known lags and of the readable part of expired
/// ones. All other states are counted.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct LagTotals {
    /// Records behind. The type is wider than that of a single lag, so that the sum cannot overflow.
    pub lag: u128,
    pub known: usize,
    /// Share groups: records that are not done, over the partitions where that is known.
    pub backlog: u128,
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

/// Whether a number of records is only an upper bound, because more than 1 % of them may not exist.
pub(super) fn is_at_most(doubtful: u128, records: u128) -> bool {
    doubtful > records / 100
}

impl LagTotals {
    pub fn add(&mut self, lag: &PartitionLag) {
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

    /// Notes that this many records of the sum may not exist.
    pub fn doubt(&mut self, records: u64) {
        self.doubtful += u128::from(records);
    }

    /// Whether the sum is only an upper bound, because more than 1 % of it may not exist.
    pub fn at_most(&self) -> bool {
        is_at_most(self.doubtful, self.lag)
    }

    /// Whether the sum is only a lower bound, because the lag of some partitions is not known now.
    pub fn at_least(&self) -> bool {
        self.stale + self.unknown + self.no_leader > 0
    }

    /// The total lag, or a share group's total backlog; `None` if neither is known.
    pub fn behind(&self) -> Option<u128> {
        if self.has_known() { Some(self.lag) } else { (self.shared > 0).then_some(self.backlog) }
    }

    /// The last known total, if none is known now.
    pub fn was_behind(&self) -> Option<u128> {
        (self.behind().is_none() && self.stale > 0).then_some(self.last)
    }

    /// Whether the lag of at least one partition is known.
    pub fn has_known(&self) -> bool {
        self.known + self.expired > 0
    }

    /// The number of partitions in each exceptional state. States without partitions are left out.
    pub fn exceptions(&self) -> Vec<(&'static str, usize)> {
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
