//! The progress of a group. Folds new facts into the history of each partition, and derives rates, time lag and more.

mod consumer;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::context::BuildContext;
use super::plan::rounded;
use super::view::{GroupView, MemberView, PartitionView, Rates, seen_at};
use crate::assign::client::Client;
use crate::health::freshness::Looks;
use crate::health::progress::{CommitTime, ConsumerProgress};
use crate::health::purge::is_repartition_topic;
use crate::health::rate::SHORTEST;
use crate::health::verdict::{CommitPast, CommitSigns};
use crate::health::{Committed, LogHistory, PartitionFacts, PartitionHistory, PartitionLag, Rate, Rewound, TimeLag};
use crate::model::{At, Commit, Description, Group, GroupKind, Name, Snapshot, Wall};
use consumer::{Consumer, Reader, Reading};

/// How far a commit's timestamp may lie before the poll that did not see it yet, or after the one that did. Otherwise
/// the coordinator's clock differs from ours, and the time of the poll counts.
const MAX_COMMIT_DELAY: Duration = Duration::from_secs(3);
const MAX_CLOCK_LEAD: Duration = Duration::from_millis(250);
/// How long after an outage consumers may still be reconnecting.
const RECOVERY: Duration = Duration::from_secs(60);

/// What the monitor remembers about a group's progress.
#[derive(Debug, Clone, Default)]
pub(super) struct GroupProgress {
    /// By topic; index = partition number.
    topics: BTreeMap<Name, Vec<PartitionHistory>>,
    /// The estimates, by member id, and for the partitions without an owner.
    members: BTreeMap<Name, Box<Consumer>>,
    unassigned: Consumer,
    /// The commit cycle that was last measured for any member.
    cycle: Option<Duration>,
    /// When the commits were current in the poll before.
    seen: Option<At>,
    /// The first and the last moment of the latest time in which lagtop polled, but the brokers did not answer.
    broker_outage: Option<(At, At)>,
    /// How long ago the group last committed, at least.
    pub last_commit_age: Duration,
    /// The measured capacities of the members, in records per second.
    pub capacity: BTreeMap<Name, f64>,
    /// When the commits, or a share group's progress, were looked at.
    looks: Looks,
    /// Since when the monitor has missed something: the start of the last outage, or else its first look.
    missed: Option<At>,
    /// Whether a new trend starts, so that older lags say nothing about it: a commit moved back, or lagtop did not look
    /// for a while.
    pub begins: bool,
    /// Whether a commit is past the end of its log. Only another poll shows if that lasts.
    pub unconfirmed: bool,
}

/// The newest facts.
pub(super) struct GroupPoll<'a> {
    pub id: &'a Name,
    pub group: &'a Group,
    pub context: &'a BuildContext<'a>,
    /// How long a topic without subscribers must be without a commit to count as abandoned.
    pub abandoned_after: Duration,
}

/// What all partitions have in common while the newest facts are folded into their history.
struct Fold<'a> {
    poll: &'a GroupPoll<'a>,
    /// When the commits were last known to be current.
    seen: Option<At>,
    seen_before: Option<At>,
    /// How long lagtop had not looked before.
    away: Option<Duration>,
    stale_since: Option<At>,
    /// The newest timestamp of a commit, by the coordinators' clock. It is only compared with their other timestamps.
    newest: Option<Wall>,
}

/// What the partitions of one topic have in common.
struct TopicFacts<'a> {
    commits: Option<&'a BTreeMap<i32, Commit>>,
    is_compacted: bool,
}

impl<'a> TopicFacts<'a> {
    fn of(name: &Name, poll: &GroupPoll<'a>) -> Self {
        Self {
            commits: poll.group.commits.as_ref().and_then(|commits| commits.topics.get(name)),
            is_compacted: poll.context.facts.topics.get(name).is_some_and(|topic| topic.compacted == Some(true)),
        }
    }
}

impl GroupProgress {
    /// Takes in the newest facts, and fills in members and partitions. `known` has the facts gathered so far that
    /// decide the state of each partition.
    pub(super) fn take(
        &mut self,
        poll: &GroupPoll<'_>,
        known: Vec<PartitionFacts>,
        partitions: &mut [PartitionView],
        members: &mut [MemberView],
    ) {
        let BuildContext { facts, logs, now, fresh, past, .. } = *poll.context;
        let seen = commits_seen_at(poll.group, facts);
        // Between two moments of the past, nothing was missed.
        let away = self.looks.look(seen, if past.is_some() { Duration::MAX } else { fresh });
        let outage = seen.zip(away).map(|(seen, away)| seen.minus(away));
        self.missed = outage.or(self.missed).or(seen);
        let stale_since = self.looks.stale_since(now, fresh);
        self.broker_outage = stale_since.map(|since| (since, now)).or(self.broker_outage);
        let seen_before = std::mem::replace(&mut self.seen, seen);
        let fold = Fold { poll, seen, seen_before, away, stale_since, newest: poll.newest_commit() };
        (self.begins, self.unconfirmed) = (away.is_some(), false);
        let mut topics = std::mem::take(&mut self.topics);
        topics.retain(|name, _| facts.topics.contains_key(name));
        for same_topic in partitions.chunk_by(|a, b| a.topic == b.topic) {
            let name = &same_topic[0].topic;
            let count = facts.topics.get(name).map_or(0, |topic| topic.partitions.len());
            topics.entry(name.clone()).or_default().resize_with(count, PartitionHistory::default);
        }
        let mut readings = Vec::with_capacity(partitions.len());
        // Partitions and histories are both sorted by topic and number.
        let (mut known, mut by_topic) = (known.into_iter(), topics.iter_mut());
        for same_topic in partitions.chunk_by_mut(|a, b| a.topic == b.topic) {
            let Some((name, histories)) = by_topic.find(|(name, _)| **name == same_topic[0].topic) else { break };
            let topic = TopicFacts::of(name, poll);
            let purged = is_repartition_topic(name, poll.id);
            let mut histories = (0..).zip(histories.iter_mut().zip(logs.of(name))).peekable();
            for (partition, known) in same_topic.iter_mut().zip(known.by_ref()) {
                let Some((_, (history, log))) = histories.next_if(|(number, _)| *number == partition.partition) else {
                    super::pairing::set_lag(partition, &known, now, fresh);
                    continue;
                };
                let owner = partition.owner.and_then(|owner| members.get(owner)).map(|member| &member.id);
                history.of_log(log.life());
                history.owned_by(owner, now);
                history.purge.by_name = purged;
                let rewound = history.rewound();
                let reading = fold.follow(partition, &topic, known, history, log);
                self.begins |= reading.view.signs.rewound.is_some_and(|new| Some(new) != rewound);
                self.unconfirmed |= reading.history.may_be_past_end();
                readings.push(reading);
            }
        }
        let unmoved = readings.iter().map(|reading| reading.history.unmoved_for(now)).min();
        let recorded = poll.context.started.zip(fold.newest).map(|(started, newest)| started.at(now).since(newest));
        self.last_commit_age = unmoved.max(recorded).unwrap_or_default();
        self.estimate(poll, &mut readings, members);
        self.topics = topics;
        self.describe_members(partitions, members, now);
    }

    /// Updates the estimate of each consumer with its partitions.
    fn estimate(&mut self, poll: &GroupPoll<'_>, readings: &mut [Reading<'_>], members: &[MemberView]) {
        let now = poll.context.now;
        let seen = self.seen.unwrap_or(now);
        let shared = poll.group.kind == GroupKind::Share;
        let owner = |reading: &Reading<'_>| reading.view.owner.filter(|_| !shared);
        readings.sort_by_key(|reading| (owner(reading), reading.offset.is_none()));
        if readings.first().is_none_or(|reading| owner(reading).is_some()) {
            self.unassigned = Consumer::with_cycle(self.cycle);
        }
        for owned in readings.chunk_by_mut(|a, b| owner(a) == owner(b)) {
            if let Some(member) = owner(&owned[0]).and_then(|owner| members.get(owner)) {
                let consumer =
                    self.members.entry(member.id.clone()).or_insert_with(|| Box::new(Consumer::with_cycle(self.cycle)));
                let reader = if member.instance_id.is_some() { Reader::StaticMember } else { Reader::Member };
                consumer.progress.commits_in_background = poll.group.kind == GroupKind::Consumer;
                let assignor = poll.group.description.as_ref().and_then(|description| description.assignor.as_ref());
                consumer.update(
                    owned,
                    reader,
                    || Client::of_group([&member.client_id], assignor).commit_batch(),
                    seen,
                    now,
                );
                self.cycle = consumer.progress.cycle().or(self.cycle);
            } else {
                let read = poll.is_simple()
                    || owned.iter().any(|reading| reading.view.signs.alone || reading.view.owner.is_some())
                    || members.iter().any(|member| member.partitions.is_none());
                self.unassigned.update(owned, if read { Reader::Group } else { Reader::Nobody }, || None, seen, now);
            }
        }
    }

    /// Keeps what a backfill cannot know from the history that it replaces: capacities, and that the brokers were away
    /// just now, so that nobody could commit.
    pub(super) fn inherit(&mut self, earlier: &Self, now: At) {
        self.broker_outage = earlier.broker_outage.filter(|(_, until)| now.since(*until) <= RECOVERY);
        if let Some((since, until)) = self.broker_outage {
            self.topics.values_mut().flatten().for_each(|history| history.looked_away(until.since(since), now));
        }
        for (id, consumer) in &earlier.members {
            self.members.entry(id.clone()).or_default().progress.inherit_capacity(&consumer.progress);
        }
    }

    /// Whether the commits were read too long ago, even for a group that is read in turn.
    pub(super) fn is_stale(&self, now: At, fresh: Duration) -> bool {
        self.looks.stale_since(now, fresh).is_some()
    }

    /// Since when the monitor has missed something, as of `now`. `None` before its first look.
    pub(super) fn missed(&self, now: At, fresh: Duration) -> Option<At> {
        self.looks.stale_since(now, fresh).or(self.missed)
    }

    /// The estimate for a group without members, if consumers that assign themselves work on a backlog.
    pub(super) fn standalone(&self) -> Option<&ConsumerProgress> {
        Some(&self.unassigned.progress).filter(|progress| progress.is_saturated())
    }

    /// Fills in the members' figures, and forgets members that have left.
    fn describe_members(&mut self, partitions: &[PartitionView], members: &mut [MemberView], now: At) {
        self.capacity.clear();
        let mut estimated = 0;
        for member in members.iter_mut() {
            let held = || member.partitions.iter().flatten().filter_map(|place| partitions.get(*place));
            let with_lag = held().filter(|partition| partition.lag.records().is_some());
            member.time_lag = TimeLag::longest(with_lag.map(|partition| partition.time_lag));
            member.rates = rates(held());
            let Some(progress) = self.members.get(&member.id).map(|consumer| &consumer.progress) else { continue };
            estimated += 1;
            member.capacity = progress.capacity(now).map(rounded);
            member.capacity_at_least = progress.throughput().filter(|_| member.capacity.is_none()).map(rounded);
            member.drain_error = progress.relative_error().filter(|_| progress.is_saturated());
            self.capacity.extend(member.capacity.map(|capacity| (member.id.clone(), capacity)));
        }
        if estimated < self.members.len() {
            let present: BTreeSet<&Name> = members.iter().map(|member| &member.id).collect();
            self.members.retain(|id, _| present.contains(id));
        }
    }
}

impl GroupPoll<'_> {
    fn newest_commit(&self) -> Option<Wall> {
        let commits = self.group.commits.iter().flat_map(|commits| commits.topics.values()).flat_map(BTreeMap::values);
        commits.filter_map(|commit| commit.committed_at).max()
    }

    /// Whether no member has ever joined the group.
    fn is_simple(&self) -> bool {
        self.group.description.as_ref().is_some_and(|description| description.simple)
    }
}

/// When a group's commits were last known to be current.
pub(super) fn commits_seen_at(group: &Group, facts: &Snapshot) -> Option<At> {
    let log = facts.log.as_ref();
    match &group.share {
        // The progress of share groups is in a log of its own.
        Some(share) if group.kind == GroupKind::Share => {
            Some(share.at.max(log.and_then(|log| log.shares_at).unwrap_or_default()))
        }
        _ => seen_at(group.commits_at, group.description.as_ref().is_some_and(Description::follows_log), log),
    }
}

impl Fold<'_> {
    /// Takes a partition's newest facts into its history, decides its state, and fills in what follows from the
    /// history.
    fn follow<'a>(
        &self,
        partition: &'a mut PartitionView,
        topic: &TopicFacts<'_>,
        known: PartitionFacts,
        history: &'a mut PartitionHistory,
        log: &'a LogHistory,
    ) -> Reading<'a> {
        let BuildContext { now, fresh, preferences, .. } = *self.poll.context;
        if let Some(away) = self.away {
            history.looked_away(away, now);
        }
        let committed = self.committed(partition, topic);
        let stalled_for = history.stalled_for(now);
        let last = committed.and_then(|committed| history.record_commit(committed));
        if committed.is_none() {
            history.uncommitted(self.seen.unwrap_or(now));
        }
        // Read this before the lag clears it, so that a commit that moved back to the log end is reported once, too.
        let rewound = history.rewound();
        let recorded = committed.and_then(|committed| committed.recorded);
        let behind = self.newest.zip(recorded).map(|(newest, recorded)| newest.since(recorded)).unwrap_or_default();
        let abandoned_after = self.poll.abandoned_after;
        let purging = history.purge.by_name && partition.owner.is_some();
        let known = PartitionFacts {
            // A purge can pass a commit that lagtop read a moment earlier.
            start: known.start.map(|start| known.commit.filter(|_| purging).map_or(start, |commit| commit.min(start))),
            before: history.last_lag(),
            past_end_before: history.past_end(known.commit_at_end(), known.end),
            stale_since: self.stale_since,
            owned: partition.owner.is_some(),
            at_rest: behind >= abandoned_after || history.at_rest_for(abandoned_after, now),
            ..known
        };
        super::pairing::set_lag(partition, &known, now, fresh);
        let lag = partition.lag.behind();
        let probed = without_records(self.poll.group, partition);
        let record_found = probed == Some(0);
        partition.without_records = probed.unwrap_or(0);
        partition.control_record = lag == Some(1)
            && !record_found
            && self.poll.group.kind != GroupKind::Share
            && !log.grew_within(SHORTEST, now);
        if let Some(lag) = lag {
            let unreadable = partition.control_record || partition.without_records >= lag;
            history.record_lag(now, if unreadable { 0 } else { lag }, preferences.keep);
            // A lag of the past is an estimate, and must never be shown as the last known one.
            if self.poll.context.past.is_none() {
                history.known(lag, partition.end_at.unwrap_or(now));
            }
        }
        partition.doubtful = match partition.lag.records() {
            Some(lag) if topic.is_compacted => lag,
            Some(lag) if partition.without_records > 0 => partition.without_records.min(lag),
            lag => partition.doubtful.max(u64::from(lag.is_some() && partition.control_record)),
        };
        let (offset, before) = (committed.map(|new| new.offset), last.map(|last| last.offset));
        self.fill_view(partition, history, log, offset, rewound);
        partition.signs.record_found = record_found;
        let expired = matches!(partition.lag, PartitionLag::Expired { lost: 2.., .. });
        let leapt = std::mem::replace(&mut history.expired, expired) && offset != before;
        Reading {
            offset: offset.filter(|_| partition.lag.records().is_some()),
            advanced: committed.filter(|_| offset > before).and_then(|new| self.commit_time(new, stalled_for)),
            discontinuous: self.away.is_some() || before.is_none() || offset < before || leapt,
            backfilled: self.poll.context.past.is_some(),
            view: partition,
            history,
            log,
        }
    }

    /// When a commit was made that this poll is the first to see; `None` if it may be of any age.
    fn commit_time(&self, commit: Committed, stalled_for: Duration) -> Option<CommitTime> {
        let commits = commit.since.map_or(1, |since| since.count);
        let before = self.seen_before.filter(|_| self.away.is_none());
        // The poll that saw the last commit may have seen no lag.
        let waited = stalled_for + 2 * commit.seen.since(before.unwrap_or(commit.seen));
        let plausible = before.unwrap_or(commit.seen).minus(MAX_COMMIT_DELAY)..=commit.seen.plus(MAX_CLOCK_LEAD);
        let recorded =
            commit.recorded.zip(self.poll.context.started).map(|(wall, zero)| At(wall.0.saturating_sub(zero.0)));
        match recorded.filter(|at| plausible.contains(at)) {
            Some(at) => Some(CommitTime { at, error: Duration::ZERO, commits, waited }),
            None => Some(CommitTime { at: commit.seen, error: commit.seen.since(before?), commits, waited }),
        }
    }

    /// The newest commit of a partition. Share groups commit nothing. The first record that is not done takes its place.
    fn committed(&self, partition: &PartitionView, topic: &TopicFacts<'_>) -> Option<Committed> {
        let group = self.poll.group;
        if let Some(share) = partition.share {
            let seen = share.until.or(group.share.as_ref().map(|share| share.at))?;
            return Some(Committed { offset: share.position()?, recorded: None, seen, since: None });
        }
        let commit = topic.commits?.get(&partition.partition)?;
        let since = || self.poll.context.past?.get(&partition.topic)?.get(&partition.partition).copied();
        Some(Committed { offset: commit.offset, recorded: commit.committed_at, seen: self.seen?, since: since() })
    }

    /// Fills in what the histories of a partition and its log say about it now. `offset` is the group's position.
    fn fill_view(
        &self,
        partition: &mut PartitionView,
        history: &PartitionHistory,
        log: &LogHistory,
        offset: Option<i64>,
        rewound: Option<Rewound>,
    ) {
        let BuildContext { now, fresh, past, .. } = *self.poll.context;
        let gap = if past.is_some() { Duration::MAX } else { fresh };
        let lag = partition.lag.behind();
        partition.time_lag = match (lag, offset) {
            (Some(0), _) => TimeLag::None,
            // The time lag counts from the first record that the group can read.
            (Some(_), Some(offset)) => {
                log.time_lag(offset.saturating_add_unsigned(partition.without_records), now, gap)
            }
            _ => TimeLag::Unknown,
        };
        partition.open_transaction = log.open_transaction(fresh);
        partition.open_for = if partition.open_transaction > 0 { log.open_for(now, fresh) } else { TimeLag::None };
        partition.signs = CommitSigns::of(CommitPast {
            history,
            log,
            now,
            fresh,
            // The time to loss needs the consumer's estimate, and follows with it.
            offset: None,
            time_lag: partition.time_lag,
            consumed: None,
            rewound,
            is_share: partition.share.is_some(),
            simple: self.poll.is_simple(),
        });
    }
}

/// How many offsets have no committed record, from the commit on, or from the log start if that has passed the commit.
/// `None` if lagtop has not read there.
fn without_records(group: &Group, partition: &PartitionView) -> Option<u64> {
    let known = || group.no_records.as_ref()?.get(&partition.topic)?.get(&partition.partition);
    let from = partition.commit.map(|commit| partition.start.map_or(commit, |start| start.max(commit)));
    let known = known().filter(|known| Some(known.from) == from);
    known.and_then(|known| u64::try_from(known.until.checked_sub(known.from)?).ok())
}

/// The sum of the known rates of these partitions.
pub(super) fn rates<'a>(partitions: impl Iterator<Item = &'a PartitionView> + Clone) -> Rates {
    Rates {
        written: Rate::sum(partitions.clone().map(|partition| partition.rates.written)),
        consumed: Rate::sum(partitions.map(|partition| partition.rates.consumed)),
    }
}

/// How long the group's rebalances usually take: the median of the exact times or, if there are none, of all.
pub(super) fn rebalance_time(before: Option<&GroupView>) -> Option<Duration> {
    let list = &before?.rebalances.list;
    let times = |exact: bool| {
        let took = list.iter().map(|rebalance| rebalance.took).filter(move |took| !(exact && took.is_lower_bound()));
        let mut times: Vec<Duration> = took.map(crate::health::rebalances::Took::known).collect();
        times.sort_unstable();
        times.get(times.len() / 2).copied()
    };
    times(true).or_else(|| times(false))
}
