//! The past of a group, before lagtop looked or while it could not. The monitor replays it: each moment that is
//! known becomes facts like those of a poll, and the same rules judge them. So the histories, the verdict and since when
//! it holds are those of a dashboard that has watched all the time.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Bound::Excluded;
use std::sync::Arc;
use std::time::Duration;

use super::events::Reported;
use super::facts::GroupFacts;
use super::group::context::{BuildContext, Since};
use super::group::pairing::LatePartitions;
use super::group::partitions::PolledPartitions;
use super::group::{self, Detail};
use super::memory::GroupMemory;
use super::parallel::{self, MANY_GROUPS};
use crate::evidence::Between;
use crate::model::past::spacing;
use crate::model::{
    At, Column, Commit, Commits, Description, Group, GroupPast, GroupState, Member, Name, NoPast, PastCommit, Snapshot,
    TopicOffsets, TopicPartitions, Wall,
};
use crate::rebalances::{GroupEvent, Rebalance};
use crate::verdict::incident::Incidents;
use crate::view::{PartitionView, RebalanceView};

/// A log that is known for less has no past that lagtop asked for.
const LEAST: Duration = Duration::from_secs(30);
/// A group that commits less often than this gets a moment for each commit.
const STEADY: Duration = Duration::from_secs(60);

/// The topics of these partitions whose past is not known, and why.
pub(crate) fn unknown(all: &BTreeMap<Name, NoPast>, partitions: &[PartitionView]) -> Vec<(Name, NoPast)> {
    let topics = partitions.chunk_by(|a, b| a.topic == b.topic).filter(|_| !all.is_empty());
    topics.filter_map(|same| all.get_key_value(&same[0].topic)).map(|(topic, why)| (topic.clone(), *why)).collect()
}

/// What a group did, and what it led to.
pub(super) struct Backfill<'a> {
    pub id: &'a Name,
    pub past: &'a GroupPast,
    /// The coordinators' clock at the stream's time 0.
    pub coordinators: Wall,
    /// The facts about now.
    pub group: &'a GroupFacts,
    /// How many groups are selected.
    pub group_count: usize,
    /// Newest first.
    pub rebalances: Arc<Vec<Arc<Rebalance>>>,
    pub context: BuildContext<'a>,
}

/// Replays the past of these groups, on several threads if they are many. Returns their events in their order.
pub(super) fn run_all(backfills: &mut [(Backfill<'_>, Box<GroupMemory>)]) -> Vec<GroupEvent> {
    let run = |part: &mut [(Backfill<'_>, Box<GroupMemory>)]| -> Vec<GroupEvent> {
        part.iter_mut().flat_map(|(backfill, memory)| backfill.run(memory)).collect()
    };
    parallel::in_parts(backfills, run).concat()
}

impl Backfill<'_> {
    /// Replays the past, and remembers that instead of what `memory` has. Verdicts from before an outage stay as they
    /// were seen. Returns the events of the rest. Nothing happens if the past is known for too short a time, or if the
    /// monitor has missed nothing of it.
    fn run(&self, memory: &mut GroupMemory) -> Vec<GroupEvent> {
        let BuildContext { facts: present, now: end, fresh, .. } = self.context;
        let missed = memory.tracker.missed(end, fresh);
        let Some(begin) = self.begin().filter(|begin| missed.is_none_or(|missed| *begin < missed)) else {
            return Vec::new();
        };
        let outage = missed.filter(|_| memory.tracker.has_had_outage(end, fresh));
        // A second replay would only move the times of its incidents, and repeat its events.
        if memory.predates_selection && outage.is_none() {
            return Vec::new();
        }
        let replaying = memory.tracker.for_replay();
        let watched = std::mem::replace(&mut memory.tracker, replaying);
        let seen = outage.map(|outage| {
            // Nobody could commit while the brokers were away, so that time gets no verdicts.
            let judged_until = if watched.brokers_were_away(end) { end.plus(fresh) } else { outage };
            let mut incidents = std::mem::take(&mut memory.incidents);
            incidents.rewind(judged_until);
            (judged_until, incidents, memory.standing)
        });
        (memory.incidents, memory.standing) = (Incidents::default(), memory.standing.held_at(begin));
        // So do those of the process before this one.
        let resumed = memory.resumed_incidents(self.context.started);
        let mut seen = seen.or(resumed.map(|(last_read, incidents)| (last_read, incidents, memory.standing)));
        memory.lived_since = Some(begin);
        if outage.is_none() {
            memory.events = Reported::default();
        }
        let known = |topic: &Name| Some((topic.clone(), present.topics.get(topic)?.clone()));
        let topics = self.past.commits.keys().filter_map(known).collect();
        let mut facts = Snapshot { topics, progress: present.progress, ..Snapshot::default() };
        let (mut before, mut events, mut group) = (begin, Vec::new(), GroupFacts::default());
        for now in self.times(begin) {
            if let Some((_, incidents, standing)) = seen.take_if(|(judged_until, ..)| now >= *judged_until) {
                (memory.incidents, memory.standing) = (incidents, standing);
            }
            let (commits, since) = self.commits(before, now);
            facts.offsets =
                commits.topics.iter().map(|(topic, of)| (topic.clone(), self.ends(topic, of, now))).collect();
            let later = self.rebalances.partition_point(|rebalance| rebalance.ended > self.coordinators.at(now));
            let rebalances = &self.rebalances[later..];
            group.apply(Group {
                kind: self.group.kind.clone(),
                description: Some(self.description(now, rebalances.first().is_some_and(|last| last.emptied))),
                described_at: Some(now),
                commits: Some(commits),
                commits_at: Some(now),
                ..Group::default()
            });
            let started = Some(self.coordinators);
            let context = BuildContext { facts: &facts, now, started, past: Some(&since), ..self.context };
            let summary = RebalanceView { list: Arc::new(rebalances.to_vec()), ..RebalanceView::default() };
            let rows = PolledPartitions::of((self.id, &group), &mut LatePartitions::default(), &context);
            let view = group::build((self.id, &group), rows, summary, memory, (&context, Detail::Figures)).view;
            if let Some(started) = self.context.started.filter(|_| seen.is_none()) {
                events.extend(memory.events.look(&view, None, now, started));
            }
            before = now;
        }
        if let Some((_, incidents, standing)) = seen {
            (memory.incidents, memory.standing) = (incidents, standing);
        }
        memory.tracker.inherit(&watched, end);
        events
    }

    /// Since when the commits and the log ends of any partition with lag are known.
    fn begin(&self) -> Option<At> {
        let known = |(topic, partition, trail): (&Name, i32, &[PastCommit])| {
            let log = self.context.logs.log(topic, partition)?;
            let lags = log.end_at(self.context.now)? > trail.last()?.offset;
            let since = log.known_since()?.max(trail.first()?.at);
            (lags && self.context.now.since(since) >= LEAST).then_some(since)
        };
        self.trails().filter_map(known).min()
    }

    /// The moments to replay, oldest first. The older, the further apart. Where the group stopped or changed, there
    /// is one more.
    fn times(&self, begin: At) -> Vec<At> {
        let last = |trail: &[PastCommit]| {
            let next = trail.iter().skip(1).map(Some).chain([None]);
            let last = trail.iter().zip(next).filter(|(commit, next)| !next.is_some_and(|next| goes_on(commit, next)));
            last.map(|(commit, _)| commit.at).collect::<Vec<_>>()
        };
        let stops = self.trails().flat_map(|(.., trail)| last(trail));
        let held = self.past.held.values().flat_map(BTreeMap::values).copied();
        let happened: BTreeSet<At> = stops.chain(held).chain(self.past.empty).collect();
        let mut times = Vec::new();
        let mut until = self.context.now.minus(spacing(Duration::ZERO));
        while until > begin {
            let from = until.minus(spacing(self.context.now.since(until)));
            times.push(until);
            times.extend(happened.range((Excluded(from), Excluded(until))).next_back());
            until = from;
        }
        times.retain(|at| *at > begin);
        times.push(begin);
        times.reverse();
        // With many groups, the time in which one has done nothing is replayed in a few long steps.
        if self.group_count > MANY_GROUPS {
            let commits = self.trails().filter_map(|(.., trail)| Some(trail.last()?.at));
            thin_standstill(&mut times, commits.chain(happened).fold(begin, At::max), self.context.now);
        }
        times
    }

    fn trails(&self) -> impl Iterator<Item = (&Name, i32, &[PastCommit])> {
        let of_topic = |(topic, partitions)| {
            let partitions: &BTreeMap<i32, Vec<PastCommit>> = partitions;
            partitions.iter().map(move |(number, trail)| (topic, *number, trail.as_slice()))
        };
        self.past.commits.iter().flat_map(of_topic)
    }

    /// The newest commits at a time, and what was committed since `before`.
    fn commits(&self, before: At, now: At) -> (Commits, Since) {
        let (mut commits, mut since) = (Commits::default(), Since::new());
        for (topic, partition, trail) in self.trails() {
            let Some((newest, count)) = position(trail, now) else { continue };
            let committed_at = Some(self.coordinators.at(newest.at));
            let commit = Commit { offset: newest.offset, committed_at, ..Commit::default() };
            commits.topics.entry(topic.clone()).or_default().insert(partition, commit);
            let count = count.saturating_sub(position(trail, before).map_or(0, |(_, count)| count));
            let new = trail.iter().filter(|commit| commit.at > before && commit.at <= now).chain([&newest]);
            let pause = new.map(|commit| commit.pause_ms).max().unwrap_or(0);
            let between = Between { count, pause: Duration::from_millis(pause.into()) };
            since.entry(topic.clone()).or_default().insert(partition, between);
        }
        (commits, since)
    }

    /// Where the logs of a topic ended at a time.
    fn ends(&self, topic: &Name, commits: &BTreeMap<i32, Commit>, now: At) -> TopicOffsets {
        let end = |partition: i32| {
            let (log, commit) = (self.context.logs.log(topic, partition)?, commits.get(&partition)?.offset);
            let newest = self.past.commits.get(topic)?.get(&partition)?.last()?.offset;
            // lagtop does not ask for the past of a log that the group has read to its end. It counts as read before, too.
            let kept_up = log.end_at(self.context.now).is_some_and(|end| end <= newest);
            log.end_at(now).map(|end| end.max(commit)).or(kept_up.then_some(commit))
        };
        let count = self.context.facts.topics.get(topic).map_or(0, |topic| topic.partitions.len());
        let values = (0..count as i32).map(end).collect();
        TopicOffsets {
            end: Some(Column { at: now, asked: Some(now), values, ..Column::default() }),
            ..TopicOffsets::default()
        }
    }

    /// The members at a time. Of those before the present ones only the partitions are known.
    fn description(&self, now: At, is_empty: bool) -> Description {
        let mut description = self.group.described.to_model();
        let mut others = TopicPartitions::new();
        if is_empty {
            description.members.clear();
        } else if self.past.empty.is_some_and(|empty| now < empty) {
            description.members.clear();
            for (topic, partition, _) in self.trails() {
                others.entry(topic.clone()).or_default().push(partition);
            }
        }
        for member in &mut description.members {
            member.target = None;
            for (topic, partitions) in member.assignment.iter_mut().flatten() {
                let since = self.past.held.get(topic);
                let held =
                    |partition: &i32| since.and_then(|since| since.get(partition)).is_none_or(|since| *since <= now);
                let (kept, later): (Vec<i32>, Vec<i32>) = partitions.iter().copied().partition(held);
                *partitions = kept;
                if !later.is_empty() {
                    others.entry(topic.clone()).or_default().extend(later);
                }
            }
        }
        if !others.is_empty() {
            description.members.push(Member { assignment: Some(others), ..Member::default() });
        }
        description.state = if description.members.is_empty() { GroupState::Empty } else { GroupState::Stable };
        description
    }
}

/// Keeps few of the moments after `stopped`. They are closest after the stop, where the verdict changes, and near `now`.
fn thin_standstill(times: &mut Vec<At>, stopped: At, now: At) {
    let (newest, mut kept) = (times.last().copied(), stopped);
    times.retain(|at| {
        let step = (2 * kept.since(stopped)).max(STEADY).min(now.since(kept) * 3 / 4);
        let is_kept = *at <= stopped || at.since(kept) >= step || Some(*at) == newest;
        kept = if is_kept { kept.max(*at) } else { kept };
        is_kept
    });
}

/// Whether the group went on from one commit to the next: there are others in between, or the next one came as soon as
/// usual.
fn goes_on(commit: &PastCommit, next: &PastCommit) -> bool {
    let usual = Duration::from_millis(commit.pause_ms.into()).min(STEADY);
    next.offset >= commit.offset && (next.count > 1 || next.at.since(commit.at) <= 2 * usual)
}

/// The newest commit at a time, and how many there were by then. Commits that were thinned out are taken to have been
/// evenly spaced.
fn position(trail: &[PastCommit], at: At) -> Option<(PastCommit, u32)> {
    let count = trail.partition_point(|commit| commit.at <= at);
    let newest = *trail.get(count.checked_sub(1)?)?;
    let sum = trail.iter().take(count).map(|commit| commit.count).fold(0, u32::saturating_add);
    let Some(next) = trail.get(count).filter(|next| newest.at < at && goes_on(&newest, next)) else {
        return Some((newest, sum));
    };
    let part = at.since(newest.at).as_secs_f64() / next.at.since(newest.at).as_secs_f64();
    let commits = (f64::from(next.count) * part) as u32;
    if commits == 0 {
        return Some((newest, sum));
    }
    let part = f64::from(commits) / f64::from(next.count);
    let at = newest.at.plus(next.at.since(newest.at).mul_f64(part));
    let offset = newest.offset + ((next.offset - newest.offset) as f64 * part) as i64;
    Some((PastCommit { at, offset, ..*next }, sum.saturating_add(commits)))
}

#[cfg(test)]
mod tests;
