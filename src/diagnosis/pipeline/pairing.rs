//! Pairs committed offsets with log end offsets by the times at which they were read.
//!
//! A poll reads a commit and then the log end, and the lag is their difference. If a leader is slow, newer commits
//! arrive before the leader's answer. This file keeps the earlier commits until that answer arrives, and keeps nothing
//! while brokers answer in time.

use std::collections::BTreeMap;
use std::time::Duration;

use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use crate::diagnosis::evidence::PartitionFacts;
use crate::diagnosis::view::data_last_known_current_at;
use crate::model::{At, Column, GroupKind, Name, Snapshot};

/// A committed offset and a log end offset that were read at most this far apart count as simultaneous.
const MAX_SIMULTANEOUS_READ_GAP: Duration = Duration::from_secs(2);
/// A log end offset that was read within this time after the request for commits counts as part of the same poll.
const MAX_SAME_POLL_GAP: Duration = Duration::from_secs(1);

/// When lagtop last requested the group's committed offsets, and when the answer arrived.
pub(crate) fn commit_read_times(group: &GroupFacts, facts: &Snapshot) -> Option<(At, At)> {
    if group.kind == GroupKind::Share {
        let read = group
            .share_group_offsets
            .as_ref()?
            .at
            .max(facts.log.as_ref().and_then(|log| log.shares_at).unwrap_or_default());
        return Some((read, read));
    }
    let follows_log = group.is_read_from_coordinator_log();
    let answered = data_last_known_current_at(group.commits_fetched_at, follows_log, facts.log.as_ref())?;
    let asked = if follows_log {
        // The watermarks that vouch for the log are asked for when the groups have answered.
        facts.log.as_ref().and_then(|log| log.states).map(|(_, answered)| answered)
    } else {
        // Older collectors say only when they asked for the members, which is the same call.
        let of_members =
            if group.described_at == group.commits_fetched_at { group.describe_requested_at } else { None };
        group.offset_fetch_duration_ms.map(|took| answered.minus(Duration::from_millis(took.into()))).or(of_members)
    };
    Some((asked.map_or(answered, |asked| asked.min(answered)), answered))
}

/// A group's committed offset in one partition, with the times at which that offset was read.
#[derive(Debug, Clone, Copy)]
struct CommitSample {
    committed_offset: i64,
    first_seen_at: At,
    /// When lagtop last requested this offset, and when the answer arrived.
    last_request_and_response_times: (At, At),
}

/// The recent committed offsets of a group's partitions, kept while brokers answer late, so that each log end offset
/// can be compared with the commit of the same time.
#[derive(Debug, Clone, Default)]
pub(crate) struct CommitAndEndOffsetPairing {
    /// The recent committed offsets of each partition, oldest first.
    recent_commits: BTreeMap<(Name, i32), Vec<CommitSample>>,
    /// For each partition, by how many records its lag may have been too high in recent polls (see [`lag_overestimate`]),
    /// and when. They are kept because a displayed lag may come from an earlier poll. The largest is first, and each
    /// expires by itself: the first poll's can be the whole lag, and must not last for as long as the broker is slow.
    lag_overestimates: BTreeMap<(Name, i32), Vec<(u64, At)>>,
}

impl CommitAndEndOffsetPairing {
    /// Drops the entries that are older than `max_data_age`, because no current lag can depend on them.
    pub(super) fn drop_stale_entries(&mut self, now: At, max_data_age: Duration) {
        self.lag_overestimates.retain(|_, recent| {
            recent.retain(|(_, at)| now.since(*at) <= max_data_age);
            !recent.is_empty()
        });
        self.recent_commits.retain(|_, samples| {
            samples.retain(|sample| now.since(sample.last_request_and_response_times.1) <= max_data_age);
            !samples.is_empty()
        });
    }

    /// Whether a topic's log end offsets (`ends`) were all read right after the group's commits, so that they can be
    /// subtracted directly. `confirmed` holds the times of the request for the commits and of its response.
    pub(crate) fn were_ends_read_right_after_commits(
        &self,
        confirmed: Option<(At, At)>,
        ends: Option<&Column>,
        facts: &Snapshot,
    ) -> bool {
        let is_plain = facts.progress.is_none_or(|poll| poll.delay_ms == 0);
        let follows = |((asked, answered), ends): ((At, At), &Column)| {
            ends.older.is_empty() && answered <= ends.at && ends.at.since(asked) < MAX_SAME_POLL_GAP
        };
        is_plain && self.lag_overestimates.is_empty() && confirmed.zip(ends).is_some_and(follows)
    }

    /// If the commit was read after the log end offset, remembers the commit, and sets `facts.earlier` to the commit
    /// that was current when the log end offset was read.
    pub(crate) fn pair_commit_with_end_offset(
        &mut self,
        partition: (&Name, i32),
        facts: &mut PartitionFacts,
        now: At,
        max_data_age: Duration,
    ) {
        let read_at = facts.readable_end(now, max_data_age).map(|(_, at)| at);
        let Some(confirmed) = facts.confirmed.filter(|(_, answered)| Some(*answered) > read_at) else { return };
        if !facts.has_leader {
            return;
        }
        let Some((position, since)) = facts.consumer_offset().zip(facts.told) else { return };
        let samples = self.recent_commits.entry((partition.0.clone(), partition.1)).or_default();
        match samples.last_mut() {
            Some(last) if last.committed_offset == position => last.last_request_and_response_times = confirmed,
            _ => samples.push(CommitSample {
                committed_offset: position,
                first_seen_at: since,
                last_request_and_response_times: confirmed,
            }),
        }
        if let Some(index) = samples.iter().rposition(|sample| Some(sample.first_seen_at) <= read_at) {
            samples.drain(..index);
            (facts.earlier, facts.confirmed) =
                (Some(samples[0].committed_offset), Some(samples[0].last_request_and_response_times));
        }
    }

    /// Stores and returns the most records by which a slow broker response may recently have inflated the partition's
    /// lag. `newest` is when lagtop last requested the group's commits.
    pub(super) fn update_max_lag_overestimate(
        &mut self,
        partition: (&Name, i32),
        facts: &PartitionFacts,
        newest: At,
        context: &GroupBuildContext<'_>,
    ) -> u64 {
        let (key, records) =
            (|| (partition.0.clone(), partition.1), lag_overestimate(facts, newest, partition, context));
        if records > 0 {
            let recent = self.lag_overestimates.entry(key()).or_default();
            recent.retain(|(earlier, _)| *earlier > records);
            recent.push((records, context.now));
        }
        if self.lag_overestimates.is_empty() {
            0
        } else {
            self.lag_overestimates.get(&key()).and_then(|recent| recent.first()).map_or(0, |(records, _)| *records)
        }
    }
}

/// By how many records the lag may be too high, because the commit and the log end offset were read at different times.
/// A broker may have read either offset at any time during its request. `newest` is when lagtop last requested the
/// group's commits.
fn lag_overestimate(
    facts: &PartitionFacts,
    newest: At,
    partition: (&Name, i32),
    context: &GroupBuildContext<'_>,
) -> u64 {
    let Some(((asked, _), (end, read_at))) = facts.confirmed.zip(facts.end) else { return 0 };
    // Newer commits show exactly what the group consumed while the end was on its way.
    let consumed = facts.consumer_offset().zip(facts.earlier).map_or(0, |(now, then)| now.saturating_sub(then));
    // For the time that no commit covers, it has consumed at most what was written.
    let delay = Duration::from_millis(context.cluster_state.progress.map_or(0, |progress| progress.delay_ms));
    let arrived_at = read_at.plus(delay).min(context.now);
    let gaps = [read_at.since(asked), arrived_at.since(newest.max(read_at))];
    let uncovered: Duration = gaps.into_iter().filter(|gap| *gap > MAX_SIMULTANEOUS_READ_GAP).sum();
    let written = if uncovered.is_zero() {
        0
    } else {
        let log = context.partition_offset_histories.partition_history(partition.0, partition.1);
        end.saturating_sub(log.and_then(|log| log.end_at(read_at.minus(uncovered))).unwrap_or(0))
    };
    u64::try_from(consumed.max(0).saturating_add(written)).unwrap_or(0)
}
