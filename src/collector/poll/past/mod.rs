//! What was before lagtop looked: where logs ended, from ListOffsets by time, and what groups committed, from the
//! coordinator log. lagtop asks once for each group that is behind when it is first seen or begins to read a topic, and
//! again after a time in which no broker answered. In between it watches.
//!
//! All such logs are queued, those of the group with the largest backlog first. Each leader searches one batch at a time,
//! and a group's results are reported together.
//!
//! `backlog` finds the logs, `search` decides which times to ask for, `rounds` asks, and `commits` decides how many commits
//! are reported.

mod backlog;
mod commits;
mod rounds;
mod search;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

use super::calls::{Answer, Call, Calls, PastEnds};
use super::group_table::GroupEntry;
use super::schedule;
use super::state::{ClusterState, TopicConfigs};
use crate::frame::order::PastMode;
use crate::kafka::{CallError, OffsetSpec};
use crate::model::{At, Name, NoPast, Past};
use backlog::Backlog;
use search::Search;

/// The most partitions that one leader searches at a time. A search occupies one of its threads.
const BATCH: usize = 250;
/// How long a report waits for the queue. The groups that are worst off come first.
const QUEUE_TIMEOUT: Duration = Duration::from_secs(5);
/// The most commits in one partition whose records are searched for. Many groups may read the same topic.
const COMMITS: usize = 8;
/// How often a leader that does not answer is asked.
const ATTEMPTS: u8 = 3;
/// lagtop asks again if no broker answered for this long, and for this many polls.
const SILENT: Duration = Duration::from_secs(5);
const SILENT_POLLS: u32 = 3;
/// How long a poll waits for the past. The facts about now are complete by then.
pub(super) const PATIENCE: Duration = Duration::from_millis(500);

/// A partition of a topic.
type Log = (Name, i32);
/// The logs of one leader.
type Searches = BTreeMap<Log, Search>;

/// The place of a group in the queue: the more records wait, the earlier.
type Rank = (Reverse<i64>, Name);

/// A log whose past is wanted.
struct Wanted {
    /// That of the worst group that reads it.
    rank: Rank,
    /// The offsets of the oldest waiting records.
    commits: Vec<i64>,
    /// The number of calls that failed.
    attempts: u8,
}

/// What is known of the past, and what is still to be asked.
#[derive(Default)]
pub(super) struct PastFacts {
    /// When a broker had last answered, as of the last poll.
    heard: At,
    wanted: BTreeMap<Log, Wanted>,
    /// Since when `wanted` has logs that were not asked for yet.
    queued_at: Option<Instant>,
    /// Logs whose past was ever wanted.
    asked: BTreeSet<Log>,
    /// Logs whose end could not be read for a while.
    unread: BTreeSet<Log>,
    /// Leaders that did not answer, and when.
    failed: BTreeMap<i32, Instant>,
    /// What was found for groups that wait for more.
    partial: BTreeMap<Rank, Past>,
    /// What was found and not reported yet.
    found: Past,
    /// The partitions whose commits were reported since the queue began.
    reported: usize,
}

impl PastFacts {
    /// Queues the logs of groups that are behind and were not looked at yet, and asks for the first ones.
    pub(super) fn ask(
        &mut self,
        interval: Duration,
        configs: &BTreeMap<Name, TopicConfigs>,
        calls: &mut Calls,
        state: &mut ClusterState,
    ) {
        if state.settings.past == PastMode::Off {
            return;
        }
        let back = self.take_back(interval, state);
        let (with_commits, mut new): (BTreeSet<&Name>, _) = (state.log.with_past().collect(), Vec::new());
        for (name, group) in state.groups.iter() {
            let is_new = !group.is_past_queued && backlog::is_known(group, state);
            let has_commits = with_commits.contains(name) && is_history_read(name, state);
            if !is_new && !has_commits && back.is_empty() {
                continue;
            }
            new.extend(is_new.then(|| name.clone()));
            let backlogs = backlog::of(group, state);
            let rank = (Reverse(backlogs.iter().map(|it| it.records).fold(0, i64::saturating_add)), name.clone());
            let is_behind = !backlogs.is_empty();
            for Backlog { log, from, .. } in backlogs.into_iter().filter(|it| is_new || back.contains(&it.log)) {
                self.want(log, &rank, Some(from), configs);
            }
            // Where such a group has read everything, its lag may have been larger, too.
            for log in (has_commits && is_behind).then(|| state.log.moved_lately(name)).into_iter().flatten() {
                if !self.asked.contains(&log) {
                    self.want(log, &rank, None, configs);
                }
            }
        }
        if !new.is_empty() {
            self.asked.retain(|(topic, _)| state.partitions.contains_key(topic));
        }
        for name in new {
            state.groups.entry(&name).is_past_queued = true;
        }
        self.ask_next(configs, calls, state);
    }

    /// Gives each leader that is free its next batch.
    pub(super) fn ask_next(&mut self, configs: &BTreeMap<Name, TopicConfigs>, calls: &mut Calls, state: &ClusterState) {
        let now = state.clock.wall();
        for (leader, logs) in self.queues(state) {
            let rests = self.failed.get(&leader).is_some_and(|at| at.elapsed() < schedule::PAST_FAILED);
            let call = Call::Past(leader);
            if rests || calls.is_in_flight(&call) {
                continue;
            }
            let mut logs: Vec<_> = logs.into_iter().map(|log| (&self.wanted[&log].rank, log)).collect();
            logs.sort_unstable();
            let search_in = |(_, log): (_, Log)| {
                let offset = |spec| Some(state.offsets(&log.0, spec)?.get(log.1)?.0);
                let bounds = (offset(OffsetSpec::Earliest).unwrap_or(i64::MAX), offset(OffsetSpec::Latest)?);
                let whole = configs.get(&log.0).is_some_and(|configs| configs.compacted == Some(false));
                let search = Search::new(now, bounds, some_of(self.wanted[&log].commits.clone()), whole);
                Some((log, search))
            };
            let searches: Searches = logs.into_iter().take(BATCH).filter_map(search_in).collect();
            calls.ask(
                call,
                |client| async move { Answer::Past(leader, rounds::search(&*client, leader, searches).await) },
            );
        }
        let untried: BTreeSet<&Rank> = self.wanted.values().filter(|it| it.attempts == 0).map(|it| &it.rank).collect();
        self.queued_at = self.queued_at.filter(|_| !untried.is_empty());
        self.partial.retain(|rank, past| {
            let is_whole = !untried.contains(rank);
            if is_whole {
                self.found.add(Past { coordinators: self.found.coordinators, ..std::mem::take(past) });
            }
            !is_whole
        });
    }

    /// Whether no broker had answered for a while before the last answer. What was asked for is then forgotten. An
    /// `interval` of zero means that lagtop polls only on request, so that a long silence is no outage.
    pub(super) fn follows_silence(&mut self, interval: Duration, delay: Duration, state: &mut ClusterState) -> bool {
        let silence = state.last_response_at.since(std::mem::replace(&mut self.heard, state.last_response_at));
        let silent = !interval.is_zero() && silence > SILENT + SILENT_POLLS * (interval + delay);
        if silent {
            state.groups.entries_mut().for_each(|(_, group)| group.is_past_queued = false);
            self.asked.clear();
        }
        silent
    }

    /// Logs whose end can be read again, after a while in which it could not. lagtop has missed a part of their past.
    fn take_back(&mut self, interval: Duration, state: &ClusterState) -> BTreeSet<Log> {
        let (now, long) = (state.clock.now(), SILENT + SILENT_POLLS * interval);
        for (topic, offsets) in &state.published.offsets {
            let Some(end) = &offsets.end else { continue };
            let never = (0..).zip(&end.values).filter(|(_, value)| value.is_none()).map(|(partition, _)| partition);
            let lately = end.older.iter().filter(|(_, at)| now.since(**at) > long).map(|(partition, _)| *partition);
            self.unread.extend(never.chain(lately).map(|partition| (topic.clone(), partition)));
        }
        let is_back = |(topic, partition): &Log| {
            let end = state.offsets(topic, OffsetSpec::Latest);
            end.is_some_and(|end| end.get(*partition).is_some_and(|(_, at)| at == end.at))
        };
        let (back, unread) = std::mem::take(&mut self.unread).into_iter().partition(is_back);
        self.unread = unread;
        back
    }

    fn want(&mut self, log: Log, rank: &Rank, commit: Option<i64>, configs: &BTreeMap<Name, TopicConfigs>) {
        if configs.get(&log.0).is_some_and(|configs| configs.remote) {
            self.found.unknown.insert(log.0, NoPast::Remote);
            return;
        }
        if self.queued_at.is_none() {
            (self.queued_at, self.reported) = (Some(Instant::now()), 0);
        }
        self.asked.insert(log.clone());
        let wanted =
            self.wanted.entry(log).or_insert_with(|| Wanted { rank: rank.clone(), commits: Vec::new(), attempts: 0 });
        wanted.rank = rank.min(&wanted.rank).clone();
        wanted.commits.extend(commit);
    }

    /// The wanted logs that can be searched now, by leader.
    fn queues(&mut self, state: &ClusterState) -> BTreeMap<i32, Vec<Log>> {
        let mut by_leader: BTreeMap<i32, Vec<Log>> = BTreeMap::new();
        // The coordinator log still has commits of topics that were deleted.
        self.wanted.retain(|(topic, _), _| state.partitions.contains_key(topic));
        for (log, Wanted { attempts, .. }) in &mut self.wanted {
            let has_end = state.offsets(&log.0, OffsetSpec::Latest).is_some_and(|ends| ends.get(log.1).is_some());
            match state.leader(&log.0, log.1).filter(|_| has_end) {
                Some(leader) => by_leader.entry(leader).or_default().push(log.clone()),
                // Do not wait for a log without a leader. lagtop asks for it when it has one again.
                None => *attempts = (*attempts).max(1),
            }
        }
        by_leader
    }

    /// Takes what a leader answered about its logs. [`Self::ask_next`] reports it.
    pub(super) fn take(&mut self, leader: i32, answer: Result<PastEnds, CallError>, state: &ClusterState) {
        let answer = match answer {
            Ok(answer) => answer,
            Err(error) => return self.leader_failed(leader, &error, state),
        };
        self.failed.remove(&leader);
        let (now, wall) = (state.clock.now(), state.clock.wall());
        for (log, ends) in answer {
            let Some(Wanted { rank, .. }) = self.wanted.remove(&log) else { continue };
            let ((topic, partition), found) = (log, self.partial.entry(rank).or_default());
            match ends {
                Ok(ends) => {
                    let ends = ends.into_iter().map(|(at, end)| (now.minus(wall.since(at)), end));
                    found.ends.entry(topic).or_default().insert(partition, ends.collect());
                }
                Err(why) => _ = found.unknown.insert(topic, why),
            }
        }
    }

    fn leader_failed(&mut self, leader: i32, error: &CallError, state: &ClusterState) {
        tracing::debug!("the past of logs at broker {leader}: {error}");
        self.failed.insert(leader, Instant::now());
        self.wanted.retain(|(topic, partition), Wanted { attempts, .. }| {
            *attempts += u8::from(state.leader(topic, *partition) == Some(leader));
            *attempts < ATTEMPTS
        });
    }

    /// Reports what the coordinator log says about the past of groups that are behind. The others are forgotten.
    pub(super) fn tell_commits(&mut self, state: &mut ClusterState) {
        let is_off = state.settings.past == PastMode::Off;
        // Without the log ends, commits say nothing about the lag.
        let held: BTreeSet<Log> = self.partial.values().flat_map(logs_of).collect();
        let is_awaited = |log: &Log| self.wanted.contains_key(log) || held.contains(log);
        let due = state.log.with_past().filter(|name| is_history_read(name, state)).filter_map(|name| {
            let group = state.groups.get(name).filter(|group| backlog::is_known(group, state))?;
            let backlogs = if is_off { Vec::new() } else { backlog::of(group, state) };
            let is_due = match backlogs[..] {
                // While brokers start, a group may only seem to have no lag.
                [] => is_off || has_read_all(name, state),
                _ => {
                    !backlogs.iter().any(|it| is_awaited(&it.log))
                        && !state.log.moved_lately(name).any(|log| is_awaited(&log))
                }
            };
            is_due.then(|| (name.clone(), !backlogs.is_empty()))
        });
        let mut trails = BTreeMap::new();
        for (group, is_behind) in due.collect::<Vec<_>>() {
            let trail = state.log.take_past(&group);
            if is_behind {
                trails.insert(group, trail);
            }
        }
        if !trails.is_empty() {
            let (groups, coordinators) =
                commits::told(trails, &mut self.reported, state.clock.now(), state.clock.wall());
            self.found.groups.extend(groups);
            self.found.coordinators = coordinators;
        }
    }

    /// Whether a report should stop waiting: lagtop has asked for everything that it wants, or that takes too long.
    pub(super) fn is_settled(&self) -> bool {
        self.queued_at.is_none_or(|at| at.elapsed() >= QUEUE_TIMEOUT)
    }

    pub(super) fn has_found(&self) -> bool {
        !self.found.is_empty()
    }

    /// What was found since the last call.
    pub(super) fn take_found(&mut self) -> Option<Past> {
        Some(std::mem::take(&mut self.found)).filter(|found| !found.is_empty())
    }
}

fn logs_of(past: &Past) -> impl Iterator<Item = Log> {
    past.ends.iter().flat_map(|(topic, partitions)| partitions.keys().map(|partition| (topic.clone(), *partition)))
}

/// Whether the log has all of the group's past. The reader may have restarted since the group was published.
fn is_history_read(group: &Name, state: &ClusterState) -> bool {
    state.groups.follows_log(group) && state.log.gap(group).is_none()
}

/// Whether the end of every log is known in which the group commits.
fn has_read_all(group: &Name, state: &ClusterState) -> bool {
    let Some(commits) = state.groups.get(group).and_then(GroupEntry::commits) else { return false };
    let is_read = |topic: &Name, partition: i32| {
        let exists = state.partitions.get(topic).is_some_and(|topic| (0..topic.len() as i32).contains(&partition));
        !exists || state.offsets(topic, OffsetSpec::Latest).is_some_and(|ends| ends.get(partition).is_some())
    };
    !state.partitions.is_empty()
        && commits.iter().all(|(topic, partition, _)| is_read(topic, partition))
        && state.log.moved_lately(group).all(|(topic, partition)| commits.get(&topic, partition).is_some())
}

/// At most [`COMMITS`] of these offsets, from the lowest to the highest.
fn some_of(mut offsets: Vec<i64>) -> Vec<i64> {
    offsets.sort_unstable();
    offsets.dedup();
    let (count, last) = (offsets.len(), offsets.len().saturating_sub(1));
    if count <= COMMITS { offsets } else { (0..COMMITS).map(|place| offsets[place * last / (COMMITS - 1)]).collect() }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::collector::commit_table::CommitTable;
    use crate::model::{Column, Commit, Partition, Presence, TopicOffsets};

    /// Facts with topic `t`, whose only partition has this leader.
    fn state(leader: Option<i32>) -> ClusterState {
        let mut state = ClusterState::none();
        state.partitions.insert("t".into(), vec![Partition { leader, ..Partition::default() }]);
        state
    }

    fn wanted() -> PastFacts {
        let mut past = PastFacts::default();
        past.want(("t".into(), 0), &(Reverse(1), "g".into()), Some(0), &BTreeMap::new());
        past
    }

    fn attempts(past: &PastFacts) -> Option<u8> {
        past.wanted.values().next().map(|wanted| wanted.attempts)
    }

    #[test]
    fn nobody_waits_for_a_log_without_a_leader_and_it_is_asked_for_later() {
        let (mut past, mut state) = (wanted(), state(None));
        assert!(past.queues(&state).is_empty() && attempts(&past) == Some(1));
        state.partitions.clear();
        past.queues(&state);
        assert!(past.wanted.is_empty(), "the topic was deleted");
    }

    #[test]
    fn a_topic_that_may_not_be_described_hides_only_itself() {
        let mut state = state(Some(1));
        state.missing_topics.insert("denied".into(), Presence::Denied);
        let mut commits = CommitTable::default();
        for topic in ["denied", "t"] {
            commits.insert(&topic.into(), 0, Commit { offset: 5, ..Commit::default() });
        }
        let name = Name::new("g");
        state.groups.entry(&name).set_commits(commits);
        state.groups.index_topics(|_| true);
        let known = |state: &ClusterState| {
            [backlog::is_known(state.groups.get(&name).unwrap(), state), has_read_all(&name, state)]
        };
        assert_eq!(known(&state), [false; 2], "no end is known yet");
        let end = Some(Column { values: vec![Some(9)], ..Column::default() });
        state.published.offsets.insert("t".into(), TopicOffsets { end, ..TopicOffsets::default() });
        assert_eq!(known(&state), [true; 2]);
        let backlogs = backlog::of(state.groups.get(&name).unwrap(), &state);
        assert_eq!(backlogs.iter().map(|it| (it.log.0.raw(), it.records)).collect::<Vec<_>>(), [("t", 4)]);
    }

    #[test]
    fn a_leader_that_does_not_answer_is_asked_three_times() {
        let (mut past, state) = (wanted(), state(Some(1)));
        let mut left = |leader| {
            past.take(leader, Err(CallError::Timeout), &state);
            attempts(&past)
        };
        assert_eq!([left(2), left(1), left(1), left(1)], [Some(0), Some(1), Some(2), None]);
    }

    #[test]
    fn a_log_that_can_be_read_again_has_a_past_to_ask_for() {
        let (mut past, mut state) = (PastFacts::default(), state(Some(1)));
        let mut back = |values: [Option<i64>; 2], older: Option<(i32, At)>| {
            let older = older.into_iter().collect();
            let end = Some(Column { at: At(60_000), values: values.to_vec(), older, ..Column::default() });
            state.published.offsets.insert("t".into(), TopicOffsets { end, ..TopicOffsets::default() });
            let back = past.take_back(Duration::from_secs(2), &state);
            back.iter().map(|(_, partition)| partition.to_string()).collect::<String>()
        };
        assert_eq!(back([Some(5), None], None), "");
        assert_eq!(back([Some(5), Some(5)], Some((0, At(-60_000)))), "1");
        assert_eq!(back([Some(5), Some(5)], None), "0");
        assert_eq!(back([Some(5), Some(5)], None), "");
    }

    #[test]
    fn after_a_silence_the_past_is_asked_for_again() {
        let (mut past, mut state) = (PastFacts::default(), state(None));
        state.groups.entry(&"g".into()).is_past_queued = true;
        let mut knows = |second: i64, interval: u64| {
            state.last_response_at = At(second * 1000);
            let silent = past.follows_silence(Duration::from_secs(interval), Duration::ZERO, &mut state);
            assert_ne!(silent, state.groups.entry(&"g".into()).is_past_queued);
            !silent
        };
        assert!(knows(2, 2) && knows(13, 2) && knows(300, 0) && knows(400, 60));
        assert!(!knows(412, 2));
    }

    #[test]
    fn of_many_commits_some_are_searched_for() {
        assert_eq!(some_of(vec![5, 1, 5]), [1, 5]);
        let some = some_of((0..100).rev().collect());
        assert_eq!((some.len(), some[0], some[COMMITS - 1]), (COMMITS, 0, 99));
    }
}
