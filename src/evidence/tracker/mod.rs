//! Stage 1: evidence. One [`Tracker`] for each group takes in polls, and returns what they show. It remembers the
//! group's commits, and holds what was [`learned`](super::learned). The rules in `verdict` only read its values.
//!
//! | file | subject |
//! | --- | --- |
//! | `track` | one partition: its lag, its commits, their rhythm, skipped records |
//! | `ages` | how long its records wait: a steady level |
//! | `consumer` | one member's rates and trend, by the model in `progress` |
//! | `backlog` | a partition beside its owner: in turn or passed over |
//! | `conclusion` | the steps that put a partition's evidence together |
//! | `lateness` | a member's backlog against the limit: growing or draining |
//! | `waits` | why a partition's records wait, and what that teaches |
//! | `limit` | the limit in force |
//! | `transaction` | a commit that an open transaction holds |
//! | `comparison` | what only several partitions together show |
//! | `start` | where the group begins in a partition without a commit |
//! | `usage` | dormant groups, and expired offsets |
//! | `carry_over` | what outlasts a replay of the past or a restart |
//! | `signs` | the values that the rules read |

mod backlog;
mod carry_over;
mod comparison;
mod conclusion;
mod consumer;
mod course;
mod lateness;
mod limit;
mod signs;
mod start;
mod track;
mod transaction;
mod usage;
mod waits;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

pub use signs::{AgeTrend, Away, Between, CommitSigns, Committed, Dormancy, PartitionRates, Rewound, Skip, SkipCause};

use super::freshness::Looks;
use super::learned::{Learned, Wait, WaitKind};
use super::{Direction, LogHistory, PartitionFacts, PartitionLag, Thresholds, TimeLag};
use crate::model::{At, Description, GroupKind, Member, Name, Wall};
use crate::rebalances::{Rebalance, membership};
use crate::tuning::{OUTPUT_FELL_CLEARLY, RECONNECT, SHORTEST};
use comparison::{compare_partitions, share_steady_levels};
use consumer::Consumer;
pub(crate) use consumer::input_rate;
pub(crate) use lateness::{OnTimeSoon, Recovery};
pub(crate) use limit::Limit;
use limit::Limits;
pub(crate) use start::Start;
use track::{Reading, Track};
pub(crate) use transaction::is_held;
pub(crate) use usage::Usage;

/// A poll of a group.
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(crate) struct GroupPoll<'a> {
    pub id: &'a Name,
    pub kind: &'a GroupKind,
    /// Without the assignments: the partitions name their owners.
    pub description: &'a Description,
    pub is_described: bool,
    pub knows_assignments: bool,
    pub knows_commits: bool,
    pub now: At,
    /// When the commits were last known to be current.
    pub seen: Option<At>,
    /// How long a fact stays fresh if every poll reads it.
    pub fresh: Duration,
    /// Our wall clock at the stream's time 0.
    pub started: Option<Wall>,
    /// The rebalances so far, newest first, and the time by their clock.
    pub rebalances: &'a [Arc<Rebalance>],
    pub rebalances_now: Option<Wall>,
    /// When the group was created, if the coordinator log shows that.
    pub created: Option<At>,
    /// Its members are being replaced one after the other.
    pub is_deploying: bool,
    /// This is a moment before lagtop watched. Logs are known beyond it.
    pub is_past: bool,
    pub thresholds: Thresholds,
    /// The limit that the user gave it, or all groups.
    pub limit: Limit,
    /// The user has named the group.
    pub is_named: bool,
    /// An incident has been open for long enough to have paged.
    pub has_lasting_incident: bool,
    /// Whether time alone may make this topic abandoned.
    pub may_abandon: &'a dyn Fn(&Name) -> bool,
    pub keep: Duration,
    pub drain_within: Duration,
}

impl GroupPoll<'_> {
    fn wall(&self, at: At) -> Wall {
        self.started.unwrap_or_default().at(at)
    }

    /// Whether its members have left. A consumer that assigns itself has never been one.
    fn is_absent(&self) -> bool {
        self.is_described && self.description.members.is_empty() && !self.description.simple
    }

    /// How long ago the last rebalance ended.
    fn since_rebalance(&self) -> Option<Duration> {
        self.rebalances_now.zip(self.rebalances.first()).map(|(now, newest)| now.since(newest.ended))
    }
}

/// A partition in that poll. Partitions are sorted by topic and number.
pub(crate) struct PartitionPoll<'a> {
    pub topic: &'a Name,
    pub partition: i32,
    pub facts: PartitionFacts,
    /// `None` if the partition is not known to exist.
    pub log: Option<&'a LogHistory>,
    pub commit: Option<Committed>,
    /// The index of the member that has it.
    pub owner: Option<usize>,
    /// How many offsets after the commit have no committed record; `None` if lagtop has not read there.
    pub without_records: Option<u64>,
    pub is_compacted: bool,
    /// `retention.ms`, if it deletes records.
    pub retention: Option<Duration>,
}

/// What the polls so far show about a partition. Most fields are those of the monitor's `PartitionView`.
#[derive(Debug, Clone, Copy, Default)]
#[allow(clippy::struct_excessive_bools)] // independent facts
pub(crate) struct PartitionEvidence {
    pub lag: PartitionLag,
    /// If a call was slow: as of when the lag holds, and whether it counts from an older commit than the newest.
    pub measured: Option<(At, bool)>,
    pub doubtful: u64,
    pub control_record: bool,
    pub time_lag: TimeLag,
    /// Without a commit: the records that are known to wait. The time lag is that of the oldest.
    pub uncommitted: u64,
    pub open_transaction: u64,
    pub open_for: TimeLag,
    /// A transaction holds its commit, or did so lately that the next one is not overdue.
    pub awaits_transaction: bool,
    pub direction: Direction,
    pub may_wait: bool,
    pub rates: PartitionRates,
    pub signs: CommitSigns,
    pub recovery: Recovery,
    pub on_time_soon: OnTimeSoon,
    pub limit: Limit,
    /// It seems late at a moment of the past, but no sample of its log shows that.
    pub is_interpolated: bool,
}

/// How fast a consumer is, in records per second.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct Speed {
    pub capacity: Option<f64>,
    pub throughput: Option<f64>,
    /// The highest input that it has kept up with.
    pub kept_up_with: Option<f64>,
    /// The relative error of the rate at which it gains on its backlog, if it works on one now.
    pub drain_error: Option<f64>,
}

/// What the polls so far show about a group.
#[derive(Debug, Default)]
pub(crate) struct GroupEvidence {
    /// In the order of the poll.
    pub partitions: Vec<PartitionEvidence>,
    pub members: Vec<Speed>,
    /// Of consumers that are no members.
    pub standalone: Speed,
    /// How long ago the group last committed, at least.
    pub last_commit_age: Duration,
    /// When the last rebalance ended.
    pub rebalanced_at: Option<At>,
}

/// What is remembered about the offsets of a group.
#[derive(Debug, Clone, Default)]
pub(crate) struct Tracker {
    /// Sorted by topic; index = partition number.
    topics: Vec<(Name, Vec<Track>)>,
    /// Sorted by member id, and for the partitions without an owner.
    members: Vec<(Name, Consumer)>,
    unassigned: Option<Box<Consumer>>,
    /// The commit cycle that was last measured for any member.
    cycle: Option<Duration>,
    /// What its only member had kept up with before it became slower. That holds for a member that replaces it.
    slowed_from: Option<f64>,
    /// The most records per second that any member has read. A new one may be as fast.
    fastest: f64,
    pub learned: Learned,
    pub usage: Usage,
    pub start: Start,
    has_committed: bool,
    /// Since when polls lack a topic that it has tracks of.
    lacks_topic: Option<At>,
    looks: Looks,
    /// When the commits were current in the poll before.
    seen: Option<At>,
    /// How long polls have only confirmed the commits of a group at rest, since the last whole one.
    rested: Duration,
    /// The first and the last moment of the latest time in which lagtop polled, but the brokers did not answer.
    broker_outage: Option<(At, At)>,
    /// The first poll, and the start of the last outage.
    first_seen: Option<At>,
    missed: Option<At>,
    /// A commit is past the end of its log. Only another poll shows if that lasts.
    pub has_unconfirmed: bool,
    /// All records that were skipped since the first poll.
    pub skipped: u64,
}

/// What all partitions have in common in one poll.
struct Context<'a> {
    poll: &'a GroupPoll<'a>,
    /// When the commits were last known to be current, in this poll and in the one before.
    seen: At,
    seen_before: Option<At>,
    /// How long they were watched before `seen_before`, in polls that went no further than [`Tracker::confirm`].
    rested: Duration,
    /// How long lagtop could not read them before this poll.
    away: Option<Duration>,
    stale_since: Option<At>,
    /// The newest timestamp of a commit, by the coordinator's clock. It is only compared with other such timestamps.
    newest_commit: Option<Wall>,
    rhythm: Duration,
    limits: Limits,
    /// The wait that was open when the process before this one last read the group, and when that was.
    resumed_wait: Option<(Wait, At)>,
    has_reached_end: bool,
    has_committed: bool,
    /// When the last rebalance ended.
    rebalanced_at: Option<At>,
}

impl Tracker {
    pub(crate) fn observe(&mut self, poll: &GroupPoll<'_>, partitions: &[PartitionPoll<'_>]) -> GroupEvidence {
        let context = self.begin(poll, partitions);
        self.forget_topics(poll, partitions);
        let mut topics = std::mem::take(&mut self.topics);
        // A partition that cannot be read keeps this.
        let unread = PartitionEvidence { limit: poll.limit, ..PartitionEvidence::default() };
        let mut evidence = vec![unread; partitions.len()];
        let mut readings = read(&mut topics, partitions, &mut evidence, &context);
        self.usage.resume(&mut readings, &context);
        let shared = *poll.kind == GroupKind::Share;
        let owner = |reading: &Reading<'_>| reading.poll.owner.filter(|_| !shared);
        readings.sort_by_cached_key(|reading| (owner(reading), reading.offset.is_none()));
        if readings.first().is_none_or(|reading| owner(reading).is_some()) {
            self.unassigned = None;
        }
        let (mut confirmed_pause, mut has_backlog) = (None, false);
        for owned in readings.chunk_by_mut(|a, b| owner(a) == owner(b)) {
            let member = owner(&owned[0]).and_then(|index| poll.description.members.get(index));
            let slowed_from = self.slowed_from.filter(|_| poll.description.members.len() == 1);
            let saved = || self.learned.resumed.as_ref()?.kept_up_with(&member?.id);
            let new = || Consumer::new(self.cycle, slowed_from.or_else(saved), self.fastest);
            let consumer = match member.zip(owner(&owned[0])) {
                Some((member, index)) => entry(&mut self.members, &member.id, index, new),
                None => self.unassigned.get_or_insert_with(|| Box::new(new())),
            };
            let state = consumer.observe(owned, member, &context);
            for (index, reading) in owned.iter_mut().enumerate() {
                confirmed_pause = confirmed_pause.max(reading.learn_pause(&state, &context));
                evidence[reading.index] = conclusion::conclude(reading, index, &state, &context);
                has_backlog |= evidence[reading.index].signs.age_trend.is_some();
            }
            lateness::follow_course(owned, &mut evidence, &state, &context);
            waits::follow(owned, &evidence, &state, &mut self.learned, &context);
            if member.is_some() {
                self.start = self.start.and(Start::shown_by(owned, &consumer.progress, poll.created));
            }
            self.cycle = member.and(consumer.progress.cycle()).or(self.cycle);
            self.fastest = self.fastest.max(consumer.fastest());
        }
        let (time_lag, wall) = (poll.thresholds.time_lag, poll.wall(poll.now));
        if let Some(pause) = confirmed_pause {
            let elapsed = context.seen.since(context.seen_before.unwrap_or(context.seen));
            self.learned.confirm_pause(pause, elapsed, !poll.is_past, wall);
        }
        if !poll.is_past {
            waits::follow_uptime(&readings, &mut self.learned, &context);
        }
        let is_at_end = |it: &Reading<'_>| it.advance.and(it.poll.owner).is_some() && it.lag.records() == Some(0);
        self.learned.has_reached_end = context.has_reached_end || (!poll.is_past && readings.iter().any(is_at_end));
        self.has_unconfirmed = readings.iter().any(|reading| reading.track.may_be_past_end());
        self.skipped = readings.iter().fold(self.skipped, |sum, reading| sum.saturating_add(reading.skipped));
        let unmoved = readings.iter().map(|reading| reading.track.unmoved_for(poll.now)).min();
        let recorded = poll.started.zip(context.newest_commit).map(|(zero, newest)| zero.at(poll.now).since(newest));
        let last_commit_age = unmoved.max(recorded).unwrap_or_default();
        self.topics = topics;
        if has_backlog {
            share_steady_levels(&mut evidence, partitions, time_lag);
        }
        let has_reader = evidence.iter().any(|it| it.signs.unheld || it.signs.run_period.is_some());
        compare_partitions(&mut evidence, self.observe_usage(poll, has_reader, last_commit_age, context.newest_commit));
        GroupEvidence {
            partitions: evidence,
            members: self.speeds(&poll.description.members, poll),
            standalone: self.unassigned.as_ref().map(|consumer| consumer.speed(poll.now)).unwrap_or_default(),
            last_commit_age,
            rebalanced_at: context.rebalanced_at,
        }
    }

    fn begin<'a>(&mut self, poll: &'a GroupPoll<'a>, partitions: &[PartitionPoll<'_>]) -> Context<'a> {
        // Between two moments of the past, nothing was missed.
        let away = self.looks.look(poll.seen, if poll.is_past { Duration::MAX } else { poll.fresh });
        self.missed = poll.seen.zip(away).map(|(seen, away)| seen.minus(away)).or(self.missed);
        self.first_seen = self.first_seen.or(poll.seen);
        let stale_since = self.looks.stale_since(poll.now, poll.fresh);
        self.broker_outage = stale_since.map(|since| (since, poll.now)).or(self.broker_outage);
        self.has_committed |= partitions.iter().any(|partition| partition.commit.is_some());
        let seen_before = self.seen;
        self.seen = poll.seen.or(self.seen);
        self.learned.expire(poll.wall(poll.now));
        self.learned.run_period = poll.rebalances_now.and_then(|now| membership::run_period(poll.rebalances, now));
        let resumed = self.learned.resumed.as_deref();
        Context {
            poll,
            seen: self.seen.unwrap_or(poll.now),
            seen_before,
            rested: std::mem::take(&mut self.rested),
            away,
            stale_since,
            newest_commit: partitions.iter().filter_map(|partition| partition.commit?.recorded).max(),
            rhythm: self.learned.rhythm(),
            limits: Limits::of(&self.learned, poll),
            resumed_wait: resumed
                .and_then(|saved| Some((saved.open_wait()?, poll.started.unwrap_or_default().when(saved.seen)))),
            has_reached_end: self.learned.has_reached_end,
            has_committed: self.has_committed,
            rebalanced_at: poll.since_rebalance().map(|ago| poll.now.minus(ago)),
        }
    }

    /// Forgets the topics that polls have lacked for a while. Commits may go missing for a moment.
    fn forget_topics(&mut self, poll: &GroupPoll<'_>, partitions: &[PartitionPoll<'_>]) {
        let is_polled = |topic: &Name| partitions.binary_search_by(|partition| partition.topic.cmp(topic)).is_ok();
        let lacks = poll.knows_commits && !self.topics.iter().all(|(topic, _)| is_polled(topic));
        self.lacks_topic = lacks.then(|| self.lacks_topic.unwrap_or(poll.now));
        if self.lacks_topic.is_some_and(|since| poll.now.since(since) >= SHORTEST) {
            self.expire_topics(|topic| !is_polled(topic));
        }
    }

    /// The speed of each member. Forgets members that have left.
    fn speeds(&mut self, members: &[Member], poll: &GroupPoll<'_>) -> Vec<Speed> {
        let found = members.iter().enumerate().map(|(index, member)| position(&self.members, &member.id, index).ok());
        let speeds: Vec<_> = found.map(|index| Some(self.members[index?].1.speed(poll.now))).collect();
        if speeds.iter().flatten().count() < self.members.len() && poll.is_described {
            let present: BTreeSet<&Name> = members.iter().map(|member| &member.id).collect();
            self.members.retain(|(id, _)| present.contains(id));
        }
        self.members.shrink_to_fit();
        if let [Some(Speed { capacity: Some(capacity), kept_up_with, .. })] = speeds[..] {
            self.slowed_from = kept_up_with.filter(|before| capacity < OUTPUT_FELL_CLEARLY * before);
        }
        speeds.into_iter().map(Option::unwrap_or_default).collect()
    }

    /// Whether it may be a job or a sink whose records wait this long: it has not committed on time for as long.
    pub(crate) fn may_pause_for(&self, time: Duration) -> bool {
        [WaitKind::Pause, WaitKind::Absence].into_iter().any(|kind| self.learned.waits.may_be_by_design(kind, time))
    }

    /// The partitions whose records cost their owner more than its others.
    pub(crate) fn costly_partitions(&self) -> impl Iterator<Item = (&Name, i32, f64)> {
        self.members.iter().flat_map(|(_, consumer)| consumer.costly_partitions())
    }

    /// The members whose capacity is only roughly known, each with its upper bound.
    pub(crate) fn rough_capacities(&self) -> impl Iterator<Item = (Name, f64)> {
        self.members
            .iter()
            .filter_map(|(id, consumer)| consumer.progress.capacity_at_most().map(|most| (id.clone(), most)))
    }

    /// Whether a commit has been stuck since before its partition changed hands.
    pub(crate) fn was_stuck_before_handover(&self) -> bool {
        let mut tracks = self.topics.iter().flat_map(|(_, tracks)| tracks);
        tracks.any(|track| track.anomalies.handover.is_some_and(|handover| handover.was_stuck))
    }

    /// Notes that the commits were the same at `seen`. Returns false, and notes nothing, if polls are missing.
    pub(crate) fn confirm(&mut self, seen: At, now: At, fresh: Duration) -> bool {
        let mut looks = self.looks;
        let is_unbroken = looks.look(Some(seen), fresh).is_none() && looks.stale_since(now, fresh).is_none();
        if is_unbroken {
            self.rested += seen.since(self.seen.unwrap_or(seen));
            (self.looks, self.seen) = (looks, Some(seen));
        }
        is_unbroken
    }

    /// Notes how much each log of a topic grew in such a poll.
    pub(crate) fn add_to_lags(&mut self, topic: &Name, records: impl Iterator<Item = u64>, read_at: At) {
        let Ok(index) = position(&self.topics, topic, 0) else { return };
        for (track, records) in self.topics[index].1.iter_mut().zip(records) {
            track.add_to_lag(records, read_at);
        }
    }

    /// Whether the brokers did not answer until a moment ago.
    pub(crate) fn brokers_were_away(&self, now: At) -> bool {
        self.broker_outage.is_some_and(|(_, until)| now.since(until) <= RECONNECT)
    }

    /// Whether the commits were read too long ago, even for a group that is read in turn.
    pub(crate) fn is_stale(&self, now: At, fresh: Duration) -> bool {
        self.looks.stale_since(now, fresh).is_some()
    }

    /// The longest time between two polls of this group that is no outage.
    pub(crate) fn longest_gap(&self, fresh: Duration) -> Duration {
        self.looks.longest(fresh)
    }

    /// Since when polls are missing, as of `now`. `None` before the first.
    pub(crate) fn missed(&self, now: At, fresh: Duration) -> Option<At> {
        self.looks.stale_since(now, fresh).or(self.missed).or(self.first_seen)
    }

    /// Whether what is missing is an outage, and not the time before the first poll.
    pub(crate) fn has_had_outage(&self, now: At, fresh: Duration) -> bool {
        self.missed.is_some() || self.is_stale(now, fresh)
    }
}

/// Searches a list that is sorted by name. The name is probably at the index `hint`.
fn position<T>(list: &[(Name, T)], name: &Name, hint: usize) -> Result<usize, usize> {
    if list.get(hint).is_some_and(|(known, _)| known == name) {
        Ok(hint)
    } else {
        list.binary_search_by(|(known, _)| known.cmp(name))
    }
}

/// The value for a name in such a list, inserted if it is missing.
fn entry<'a, T>(list: &'a mut Vec<(Name, T)>, name: &Name, hint: usize, new: impl FnOnce() -> T) -> &'a mut T {
    let index = position(list, name, hint).unwrap_or_else(|index| {
        list.insert(index, (name.clone(), new()));
        index
    });
    &mut list[index].1
}

/// Adds the poll to the track of each partition that exists. The others get their state at once.
fn read<'a>(
    topics: &'a mut Vec<(Name, Vec<Track>)>,
    partitions: &'a [PartitionPoll<'a>],
    evidence: &mut [PartitionEvidence],
    context: &Context<'_>,
) -> Vec<Reading<'a>> {
    let by_topic = || partitions.chunk_by(|a, b| a.topic == b.topic);
    for (index, same) in by_topic().enumerate() {
        // A new collector may not know the partitions of a topic yet.
        let count = same.iter().filter(|partition| partition.log.is_some()).count();
        let tracks = entry(topics, same[0].topic, index, || Vec::with_capacity(count));
        tracks.resize_with(count.max(tracks.len()), Track::default);
    }
    let (mut readings, mut all_tracks) = (Vec::with_capacity(partitions.len()), topics.iter_mut());
    let mut index = 0;
    for same in by_topic() {
        let Some((_, tracks)) = all_tracks.find(|(topic, _)| topic == same[0].topic) else { break };
        let mut tracks = tracks.iter_mut();
        for partition in same {
            match partition.log.and_then(|log| Some((log, tracks.next()?))) {
                Some((log, track)) => readings.push(track.observe(index, partition, log, context)),
                None => evidence[index].lag = PartitionLag::of(&partition.facts, context.poll.now, context.poll.fresh),
            }
            index += 1;
        }
    }
    readings
}
