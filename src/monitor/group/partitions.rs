//! The partitions of a group in one poll: first their offsets for the tracker, then their rows with its evidence.

use super::adapters::commits_seen_at;
use super::context::BuildContext;
use super::pairing::{self, LatePartitions};
use crate::evidence::{Committed, PartitionEvidence, PartitionFacts, PartitionPoll};
use crate::model::{Column, GroupKind, Name, NoRecords, Presence, SharePartition};
use crate::monitor::facts::GroupFacts;
use crate::verdict::Judgement;
use crate::view::PartitionView;

/// The partitions of a group's layout, with their newest offsets.
pub(in crate::monitor) struct PolledPartitions<'a> {
    pub polls: Vec<PartitionPoll<'a>>,
    extras: Vec<Extra>,
}

/// What a row shows, and the tracker does not need.
struct Extra {
    leader: Option<i32>,
    stable: Option<i64>,
    /// The records of its lag that may be due to a slow call.
    doubtful: u64,
}

impl<'a> PolledPartitions<'a> {
    pub(in crate::monitor) fn of(
        (id, group): (&Name, &'a GroupFacts),
        late: &mut LatePartitions,
        context: &BuildContext<'a>,
    ) -> Self {
        let BuildContext { facts, logs, now, fresh, past, .. } = *context;
        let (confirmed, seen) = (pairing::confirmed(group, facts), commits_seen_at(group, facts));
        late.expire(now, fresh);
        let committed_only = context.reads_committed(id);
        // The group's commits, or a share group's progress, were not read yet. That is not the same as "no commit".
        let (unread, told) = match (&group.kind, group.share.as_ref()) {
            (GroupKind::Share, share) => (share.is_none_or(|share| share.incomplete), share.map(|share| share.at)),
            _ => (group.commits.is_none(), group.commits_at),
        };
        let layout = group.layout(facts);
        let count = layout.partition_count();
        let (mut polls, mut extras) = (Vec::with_capacity(count), Vec::with_capacity(count));
        for topic in &layout.topics {
            let (name, presence) = (&topic.name, topic.presence);
            let mut commits = group.commits.as_ref().map_or(&[][..], |it| it.of_topic(name)).iter().peekable();
            let (offsets, logs) = (facts.offsets.get(name), logs.of(name));
            let [starts, ends, stables] =
                offsets.map_or([None; 3], |it| [&it.start, &it.end, &it.stable].map(Option::as_ref));
            let confirmed = confirmed.filter(|_| committed_only || !late.is_in_step(confirmed, ends, facts));
            let no_records = group.no_records.as_ref().and_then(|topics| topics.get(name));
            let past = past.and_then(|topics| topics.get(name));
            polls.extend(topic.partitions.iter().map(|partition| {
                let number = partition.number;
                let commit = commits.next_if(|(committed, _)| *committed == number).map(|(_, commit)| commit);
                // The offsets of a deleted log mean nothing.
                let gone = presence == Presence::Gone || (presence == Presence::Present && !partition.exists);
                let read = |column: Option<&Column>| column.filter(|_| !gone)?.get(number);
                let end = read(ends);
                let stable = read(stables).filter(|_| end.is_some());
                let mut facts = PartitionFacts {
                    presence,
                    exists: partition.exists,
                    has_leader: partition.leader.is_some(),
                    commit: commit.map(|commit| commit.offset),
                    told,
                    confirmed,
                    start: read(starts).map(|(start, _)| start),
                    end,
                    unanswered: end.is_some_and(|(_, at)| ends.is_some_and(|ends| !ends.answers(at))),
                    stable: stable.filter(|_| committed_only),
                    share: share_facts(group, name, number),
                    unread,
                    subscribed: topic.subscribed,
                    ..PartitionFacts::default()
                };
                let doubtful = confirmed.map_or(0, |(asked, _)| {
                    late.pair((name, number), &mut facts, now, fresh);
                    late.doubtful_records((name, number), &facts, asked, context)
                });
                extras.push(Extra { leader: partition.leader, stable: stable.map(|(stable, _)| stable), doubtful });
                // Share groups commit nothing. The first record that is not done takes the place of a commit.
                let commit = match facts.share {
                    Some(share) => (share.position().zip(share.until.or(told))).map(|(offset, seen)| Committed {
                        offset,
                        recorded: None,
                        seen,
                        since: None,
                    }),
                    None => commit.zip(seen).map(|(commit, seen)| {
                        let since = past.and_then(|past| past.get(&number).copied());
                        Committed { offset: commit.offset, recorded: commit.committed_at, seen, since }
                    }),
                };
                PartitionPoll {
                    topic: name,
                    partition: number,
                    log: logs.get(number as usize).filter(|_| partition.exists),
                    commit,
                    owner: partition.owner(),
                    without_records: no_records.and_then(|known| without_records(known.get(&number)?, &facts)),
                    is_compacted: topic.is_compacted,
                    retention: topic.retention,
                    facts,
                }
            }));
        }
        Self { polls, extras }
    }

    /// The rows, without their verdicts.
    pub(super) fn into_rows(self, evidence: &[PartitionEvidence]) -> Vec<PartitionView> {
        // An atomic increment between two rows would wait until the first one is written to memory.
        let topics: Vec<Name> = self.polls.iter().map(|poll| poll.topic.clone()).collect();
        let rows = self.polls.iter().zip(&self.extras).zip(evidence).zip(topics);
        let rows = rows.map(|(((poll, extra), evidence), topic)| PartitionView {
            topic,
            partition: poll.partition,
            commit: poll.facts.commit,
            start: poll.facts.start,
            end: poll.facts.end.map(|(end, _)| end),
            end_at: evidence.measured.map(|(at, _)| at).or(poll.facts.end.map(|(_, at)| at)),
            is_unpaired: evidence.measured.is_some_and(|(_, is_unpaired)| is_unpaired),
            stable: extra.stable,
            open_transaction: evidence.open_transaction,
            open_for: evidence.open_for,
            lag: evidence.lag,
            doubtful: evidence.doubtful.max(extra.doubtful.min(evidence.lag.records().unwrap_or(0))),
            without_records: poll.without_records.unwrap_or(0),
            control_record: evidence.control_record,
            time_lag: evidence.time_lag,
            direction: evidence.direction,
            may_wait: evidence.may_wait,
            signs: evidence.signs,
            judgement: Judgement::default(),
            unresolved: None,
            share: poll.facts.share,
            owner: poll.owner,
            denied: poll.facts.presence == Presence::Denied,
            subscribed: poll.facts.subscribed,
            leader: extra.leader,
            rates: evidence.rates,
        });
        rows.collect()
    }
}

/// How many offsets have no committed record, from the commit on, or from the log start if that has passed the commit.
/// `None` if lagtop has read elsewhere.
fn without_records(known: &NoRecords, facts: &PartitionFacts) -> Option<u64> {
    let from = facts.commit.map(|commit| facts.start.map_or(commit, |start| start.max(commit)));
    u64::try_from(known.until.checked_sub(known.from)?).ok().filter(|_| Some(known.from) == from)
}

/// The progress of a share group, which the share coordinator keeps. Share groups commit nothing.
fn share_facts(group: &GroupFacts, topic: &Name, partition: i32) -> Option<SharePartition> {
    let shared = || group.share.as_ref()?.topics.get(topic)?.get(&partition).copied();
    (group.kind == GroupKind::Share).then(|| shared().unwrap_or_default())
}
