//! The partitions of a group in one poll: first their offsets, which go to the tracker, and then their rows, which
//! include the tracker's evidence.

use super::adapters::commits_confirmed_at;
use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use super::pairing::{self, CommitAndEndOffsetPairing};
use crate::diagnosis::evidence::{Committed, PartitionEvidence, PartitionFacts, PartitionPoll, PartitionView};
use crate::model::{Column, GroupKind, Name, NoPast, NoRecords, Presence, SharePartition};

/// All partitions of a group, with their newest offsets.
pub(crate) struct PolledPartitions<'a> {
    pub partition_polls: Vec<PartitionPoll<'a>>,
    display_fields: Vec<DisplayFields>,
}

/// The values of a partition that are copied straight into its displayed row, without being tracked across polls.
struct DisplayFields {
    leader: Option<i32>,
    last_stable_offset: Option<i64>,
    /// The number of records by which a slow broker response may have inflated the partition's lag.
    possible_lag_overestimate: u64,
}

impl<'a> PolledPartitions<'a> {
    pub(crate) fn of(
        (id, group): (&Name, &'a GroupFacts),
        late: &mut CommitAndEndOffsetPairing,
        context: &GroupBuildContext<'a>,
    ) -> Self {
        let GroupBuildContext {
            cluster_state,
            partition_offset_histories: logs,
            now,
            max_data_age,
            backfill_step_commits: past,
            ..
        } = *context;
        let (confirmed, seen) =
            (pairing::commit_read_times(group, cluster_state), commits_confirmed_at(group, cluster_state));
        late.drop_stale_entries(now, max_data_age);
        let committed_only = context.uses_read_committed_isolation(id);
        // The group's commits, or a share group's progress, were not read yet. That is not the same as "no commit".
        let (unread, reported_at) = match (&group.kind, group.share_group_offsets.as_ref()) {
            (GroupKind::Share, share) => (share.is_none_or(|share| share.incomplete), share.map(|share| share.at)),
            _ => (group.commits.is_none(), group.commits_fetched_at),
        };
        let layout = group.layout(cluster_state);
        let count = layout.partition_count();
        let (mut polls, mut display_fields) = (Vec::with_capacity(count), Vec::with_capacity(count));
        for topic in &layout.topics {
            let (name, presence) = (&topic.name, topic.presence);
            let mut commits =
                group.commits.as_ref().map_or(&[][..], |commits| commits.of_topic(name)).iter().peekable();
            let (offsets, logs) = (cluster_state.offsets.get(name), logs.partition_histories(name));
            let [starts, ends, stables] = offsets
                .map_or([None; 3], |offsets| [&offsets.start, &offsets.end, &offsets.stable].map(Option::as_ref));
            let needs_pairing =
                committed_only || !late.were_ends_read_right_after_commits(confirmed, ends, cluster_state);
            let confirmed = if needs_pairing { confirmed } else { None };
            let no_records = group.offset_ranges_without_records.as_ref().and_then(|topics| topics.get(name));
            let past = past.and_then(|topics| topics.get(name));
            let has_old_timestamps = context.topics_without_history.get(name) == Some(&NoPast::Older);
            polls.extend(topic.partitions.iter().map(|partition| {
                let number = partition.number;
                let commit = commits.next_if(|(committed, _)| *committed == number).map(|(_, commit)| commit);
                // The offsets of a deleted log mean nothing.
                let gone = presence == Presence::Gone || (presence == Presence::Present && !partition.exists);
                let read = |column: Option<&Column>| if gone { None } else { column?.get(number) };
                let end = read(ends);
                let stable = if end.is_some() { read(stables) } else { None };
                let mut facts = PartitionFacts {
                    presence,
                    exists: partition.exists,
                    has_leader: partition.leader.is_some(),
                    commit: commit.map(|commit| commit.offset),
                    told: reported_at,
                    confirmed,
                    start: read(starts).map(|(start, _)| start),
                    end,
                    unanswered: end.is_some_and(|(_, at)| ends.is_some_and(|ends| !ends.answers(at))),
                    stable: if committed_only { stable } else { None },
                    share: share_group_progress(group, name, number),
                    // The brokers leave out the commits of a denied topic.
                    unread: unread || (presence == Presence::Denied && commit.is_none()),
                    subscribed: topic.has_subscriber,
                    ..PartitionFacts::default()
                };
                let doubtful = confirmed.map_or(0, |(asked, _)| {
                    late.pair_commit_with_end_offset((name, number), &mut facts, now, max_data_age);
                    late.update_max_lag_overestimate((name, number), &facts, asked, context)
                });
                display_fields.push(DisplayFields {
                    leader: partition.leader,
                    last_stable_offset: stable.map(|(stable, _)| stable),
                    possible_lag_overestimate: doubtful,
                });
                // Share groups commit nothing. The first record that is not done takes the place of a commit.
                let commit = match facts.share {
                    Some(share) => (share.position().zip(share.until.or(reported_at)))
                        .map(|(offset, seen)| Committed { offset, recorded: None, seen, since: None }),
                    None => commit.zip(seen).map(|(commit, seen)| {
                        let since = past.and_then(|past| past.get(&number).copied());
                        Committed { offset: commit.offset, recorded: commit.committed_at, seen, since }
                    }),
                };
                PartitionPoll {
                    topic: name,
                    partition: number,
                    log: if partition.exists { logs.get(number as usize) } else { None },
                    commit,
                    owner_member_index: partition.owner(),
                    recordless_offsets_after_commit: no_records
                        .and_then(|known| count_offsets_without_records(known.get(&number)?, &facts)),
                    is_compacted: topic.is_compacted,
                    retention: &topic.retention,
                    has_old_timestamps,
                    facts,
                }
            }));
        }
        Self { partition_polls: polls, display_fields }
    }

    /// Builds the displayed row of each partition from its offsets and from `evidence`, which holds the rates and
    /// trends measured across polls.
    pub(super) fn into_rows(self, evidence: &[PartitionEvidence]) -> Vec<PartitionView> {
        // An atomic increment between two rows would wait until the first one is written to memory.
        let topics: Vec<Name> = self.partition_polls.iter().map(|poll| poll.topic.clone()).collect();
        let rows = self.partition_polls.iter().zip(&self.display_fields).zip(evidence).zip(topics);
        let rows = rows.map(|(((poll, display), evidence), topic)| PartitionView {
            topic,
            partition: poll.partition,
            commit: poll.facts.commit,
            start: poll.facts.start,
            end: poll.facts.end.map(|(end, _)| end),
            end_at: evidence.delayed_lag_measurement.map(|(at, _)| at).or(poll.facts.end.map(|(_, at)| at)),
            is_unpaired: evidence.delayed_lag_measurement.is_some_and(|(_, is_unpaired)| is_unpaired),
            stable: display.last_stable_offset,
            doubtful: evidence
                .offsets_possibly_without_records
                .max(display.possible_lag_overestimate.min(evidence.lag.records().unwrap_or(0))),
            without_records: poll.recordless_offsets_after_commit.unwrap_or(0),
            share: poll.facts.share,
            owner: poll.owner_member_index,
            denied: poll.facts.presence == Presence::Denied,
            subscribed: poll.facts.subscribed,
            leader: display.leader,
            evidence: *evidence,
        });
        rows.collect()
    }
}

/// The number of offsets at the start of the lag that hold no consumable record, such as transaction markers. `known`
/// is the range that lagtop found empty. Returns `None` unless that range starts at the committed offset, or at the log
/// start offset if that is higher.
fn count_offsets_without_records(known: &NoRecords, facts: &PartitionFacts) -> Option<u64> {
    let from = facts.commit.map(|commit| facts.start.map_or(commit, |start| start.max(commit)));
    if Some(known.from) != from {
        return None;
    }
    u64::try_from(known.until.checked_sub(known.from)?).ok()
}

/// A share group's progress in a partition, which the share coordinator stores; `None` for other kinds of group.
fn share_group_progress(group: &GroupFacts, topic: &Name, partition: i32) -> Option<SharePartition> {
    let shared = || group.share_group_offsets.as_ref()?.topics.get(topic)?.get(&partition).copied();
    (group.kind == GroupKind::Share).then(|| shared().unwrap_or_default())
}
