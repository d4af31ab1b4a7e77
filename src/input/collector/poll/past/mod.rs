//! What was before lagtop looked: where logs ended, from ListOffsets by time, and what groups committed, from the
//! coordinator log. lagtop asks once for each group that is behind when it is first seen or begins to read a topic, and
//! again after a time in which no broker answered. In between it watches. It also asks for a few groups that have caught up.
//!
//! All such logs are queued, those of the group with the largest backlog first. Each leader searches one batch at a time,
//! and a group's results are reported together.
//!
//! `backlog` finds the logs, `triage` leaves out groups that keep up, `search` decides which times to ask for, `rounds`
//! asks as fast as `tiering` allows, and `commits` decides how many commits are reported. `dating` follows late commits after the first search,
//! and `newest` finds timestamps that are older than their records.

mod backlog;
mod commits;
mod dating;
mod newest;
mod rounds;
mod search;
mod tiering;
mod triage;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

use super::calls::{Answer, Call, Calls, PastEnds};
use super::group_table::GroupEntry;
use super::schedule;
use super::state::{ClusterState, TopicConfigs};
use crate::input::kafka::{CallError, OffsetSpec, TimedRecord};
use crate::model::frame::order::PastMode;
use crate::model::probe::MIN_QUIET_TIME;
use crate::model::{At, Name, NoPast, Past, Wall};
use backlog::Backlog;
use dating::Dating;
use newest::NewestTimestamps;
use search::Search;
use tiering::{Storage, Tiering};
use triage::{Outcome, Triage};

/// The most partitions that one leader searches at a time. A search occupies one of its threads.
const BATCH: usize = 250;
/// The same if answers are slow. A batch then takes ten answers in a row however large it is, and the next one waits.
const SLOW_BATCH: usize = 2 * BATCH;
/// The most partitions of a batch that may be tiered. Their lookups take turns, and a group has to wait for its whole batch.
const TIERED_BATCH: usize = 40;
/// How long a report waits for the queue, beside the time for [`QUEUE_TIMEOUT_ANSWERS`] answers in a row. The groups
/// that are worst off come first.
const QUEUE_TIMEOUT: Duration = Duration::from_secs(5);
/// Enough for about ten batches, so that a slow broker gets as far as a quick one.
const QUEUE_TIMEOUT_ANSWERS: u32 = 40;
/// The most commits in one partition whose records are searched for. Many groups may read the same topic.
const COMMITS: usize = 8;
/// How often a leader that does not answer is asked.
const ATTEMPTS: u8 = 3;
/// lagtop asks again if no broker answered for this long, and for this many polls.
const SILENT: Duration = Duration::from_secs(5);
const SILENT_POLLS: u32 = 3;
/// A group whose commits were ever further apart than this has a rhythm or an incident that only its past shows.
const LONGEST_PAUSE: Duration = Duration::from_secs(15);
/// How long a poll waits for the past. The facts about now are complete by then.
pub(super) const MAX_WAIT: Duration = Duration::from_millis(500);

/// A partition of a topic.
type Log = (Name, i32);
type Configs = BTreeMap<Name, TopicConfigs>;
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
    tiering: Tiering,
    triage: Triage,
    dating: Dating,
    newest_timestamps: NewestTimestamps,
    /// Groups that lagtop could not watch for a while. They get their past however well they do now.
    missed: BTreeSet<Name>,
}

impl PastFacts {
    /// Finds out which topics are tiered. It goes alongside the log ends, so that the first search need not wait for it.
    pub(super) fn ask_tiering(&mut self, configs: &Configs, calls: &mut Calls, state: &ClusterState) {
        if state.settings.past != PastMode::Off {
            self.tiering.ask(configs, calls, state);
        }
    }

    pub(super) fn take_tiering(&mut self, answer: &[(Name, Result<bool, CallError>)]) {
        self.tiering.take(answer);
    }

    /// Queues the logs of groups that are behind and were not looked at yet, and asks for the first ones.
    pub(super) fn ask(&mut self, interval: Duration, configs: &Configs, calls: &mut Calls, state: &mut ClusterState) {
        if state.settings.past == PastMode::Off {
            return;
        }
        let back = self.take_back(interval, state);
        recall_unchanged_commits(state);
        let (with_commits, mut new): (BTreeSet<&Name>, _) = (state.log.with_past().collect(), Vec::new());
        for (name, group) in state.groups.iter() {
            let has_commits = with_commits.contains(name) && is_history_read(name, state);
            let is_new = !group.is_past_queued && backlog::is_known(group, state);
            if !is_new && !has_commits && back.is_empty() {
                continue;
            }
            let backlogs = backlog::of(group, state);
            let rank = (Reverse(backlog::total(&backlogs)), name.clone());
            let mut is_suspect = has_commits && state.log.has_paused(name, LONGEST_PAUSE);
            for Backlog { log, from, .. } in backlogs.iter().filter(|it| back.contains(&it.log)) {
                self.want(log.clone(), &rank, Some(*from));
                is_suspect = true;
            }
            let was_in_triage = (is_new || is_suspect) && self.triage.remove(name);
            if is_new || was_in_triage {
                is_suspect |= self.missed.remove(name) || !may_keep_up(group, &backlogs);
                new.push((rank, backlogs, is_suspect));
            } else if !backlogs.is_empty() && !self.triage.keeps_up(name) && !self.triage.is_waiting(name) {
                self.want_moved(&rank, state);
            }
        }
        if !new.is_empty() {
            self.asked.retain(|(topic, _)| state.partitions.contains_key(topic));
            state.quiet_logs.retain(|(topic, _)| state.partitions.contains_key(topic));
            self.triage.retain(|name| state.groups.contains(name));
        }
        // A few groups get their past in any case: it shows an incident that has just ended.
        let are_few = new.iter().map(|(_, backlogs, _)| backlogs.len()).sum::<usize>() <= BATCH;
        new.sort_unstable_by(|a, b| a.0.cmp(&b.0));
        self.want_caught_up(new.iter().filter(|(_, backlogs, _)| backlogs.is_empty()).map(|it| &it.0), state);
        for (rank, backlogs, is_suspect) in new {
            state.groups.entry(&rank.1).is_past_queued = true;
            if are_few || is_suspect {
                self.want_group(&rank, backlogs, state);
            } else {
                self.begin_queue();
                self.triage.add(rank, backlogs, state.clock.wall(), |log| state.leader(&log.0, log.1));
            }
        }
        self.ask_next(configs, calls, state);
    }

    /// Searches logs with late commits more thoroughly, once no log waits for its first search.
    pub(super) fn refine_ages(
        &mut self,
        topics_at_risk: &BTreeSet<Name>,
        configs: &Configs,
        calls: &mut Calls,
        state: &ClusterState,
    ) {
        if self.queued_at.is_none() && state.settings.past != PastMode::Off {
            self.dating.ask(configs, &self.tiering, calls, state);
            self.newest_timestamps.ask(topics_at_risk, configs, calls, state);
        }
    }

    pub(super) fn take_newest_timestamps(&mut self, records: Vec<(Log, TimedRecord)>, state: &ClusterState) {
        self.newest_timestamps.take(records, state, &mut self.found);
    }

    fn want_group(&mut self, rank: &Rank, backlogs: Vec<Backlog>, state: &ClusterState) {
        if !backlogs.is_empty() {
            for Backlog { log, from, .. } in backlogs {
                self.want(log, rank, Some(from));
            }
            self.want_moved(rank, state);
        }
    }

    /// A group whose producers have died has no backlog, and only the past shows since when. That is worth one batch.
    fn want_caught_up<'a>(&mut self, ranks: impl Iterator<Item = &'a Rank>, state: &ClusterState) {
        let logs: BTreeMap<Log, &Rank> = ranks
            .filter_map(|rank| Some((rank, state.groups.get(&rank.1).filter(|group| group.has_members())?)))
            .flat_map(|(rank, group)| backlog::logs(group, state).into_iter().map(move |log| (log, rank)))
            .filter(|(log, _)| !self.asked.contains(log))
            .collect();
        if logs.len() <= BATCH {
            for (log, rank) in logs {
                self.want(log, rank, None);
            }
        }
    }

    /// Where a group that is behind has read everything, its lag may have been larger, too.
    fn want_moved(&mut self, rank: &Rank, state: &ClusterState) {
        for log in state.log.moved_lately(&rank.1).filter(|_| is_history_read(&rank.1, state)) {
            if !self.asked.contains(&log) {
                self.want(log, rank, None);
            }
        }
    }

    /// Reports the evidence for groups that keep up, and queues the others.
    fn take_triage(&mut self, state: &ClusterState) {
        for outcome in self.triage.take_outcomes() {
            match outcome {
                Outcome::NeedsPast(rank, backlogs) => self.want_group(&rank, backlogs, state),
                Outcome::KeepsUp(logs) => {
                    for ((topic, partition), ends) in logs {
                        // The whole past of the log may be there already, for another group.
                        self.found.ends.entry(topic).or_default().entry(partition).or_insert(ends);
                    }
                }
            }
        }
    }

    /// Gives each leader that is free its next batch. Groups that are known to be behind come first.
    pub(super) fn ask_next(&mut self, configs: &Configs, calls: &mut Calls, state: &ClusterState) {
        self.take_triage(state);
        let search = |log: &Log, commits| begin_search(log, commits, configs, state);
        let batch = if calls.are_answers_slow() { SLOW_BATCH } else { BATCH };
        let mut queues = self.queues(state);
        for leader in self.triage.leaders() {
            queues.entry(leader).or_default();
        }
        for (leader, logs) in queues {
            let rests = self.failed.get(&leader).is_some_and(|at| at.elapsed() < schedule::PAST_FAILED);
            let call = Call::Past(leader);
            if rests || calls.is_in_flight(&call) || calls.is_in_flight(&Call::Tiering(leader)) {
                continue;
            }
            let searches: Searches = if logs.is_empty() {
                self.triage.next_batch(leader, search)
            } else {
                let mut logs: Vec<_> = logs.iter().map(|log| (&self.wanted[log].rank, log)).collect();
                logs.sort_unstable();
                let with_search =
                    |(_, log): (_, &Log)| Some((log.clone(), search(log, some_of(self.wanted[log].commits.clone()))?));
                let mut tiered = 0;
                let fits = |(_, log): &(_, &Log)| {
                    tiered += usize::from(self.tiering.storage(&log.0, configs) != Storage::Local);
                    tiered <= TIERED_BATCH
                };
                logs.into_iter().take(batch).take_while(fits).filter_map(with_search).collect()
            };
            let batch = rounds::Batch::new(leader, searches, |topic| self.tiering.storage(topic, configs));
            calls.ask(call, |client| async move { Answer::Past(leader, batch.search(&*client).await) });
        }
        let untried: BTreeSet<&Rank> = self.wanted.values().filter(|it| it.attempts == 0).map(|it| &it.rank).collect();
        self.queued_at = self.queued_at.filter(|_| !untried.is_empty() || !self.triage.is_idle());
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
            self.missed = state.groups.iter().filter(|(_, it)| it.is_past_queued).map(|it| it.0.clone()).collect();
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

    fn want(&mut self, log: Log, rank: &Rank, commit: Option<i64>) {
        self.begin_queue();
        self.asked.insert(log.clone());
        let wanted =
            self.wanted.entry(log).or_insert_with(|| Wanted { rank: rank.clone(), commits: Vec::new(), attempts: 0 });
        wanted.rank = rank.min(&wanted.rank).clone();
        wanted.commits.extend(commit);
    }

    fn begin_queue(&mut self) {
        if self.queued_at.is_none() {
            (self.queued_at, self.reported) = (Some(Instant::now()), 0);
        }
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
    pub(super) fn take(
        &mut self,
        leader: i32,
        answer: Result<PastEnds, CallError>,
        configs: &Configs,
        state: &mut ClusterState,
    ) {
        note_quiet_logs(answer.iter().flatten(), state);
        let on_our_clock = |ends| on_stream_clock(ends, state);
        if self.triage.awaits(leader) {
            let ends = answer.into_iter().flatten().map(|(log, ends)| (log, on_our_clock(ends.unwrap_or_default())));
            return self.triage.take(leader, ends.collect());
        }
        let mut answer = match answer {
            Ok(answer) => answer,
            Err(error) => return self.leader_failed(leader, &error, state),
        };
        self.failed.remove(&leader);
        // Further lookups would only lengthen the queue in which the consumers' fetches wait.
        if answer.values().any(|ends| *ends == Err(NoPast::Remote)) {
            let is_affected = |(topic, partition): &&Log| {
                state.leader(topic, *partition) == Some(leader)
                    && self.tiering.storage(topic, configs) == Storage::Tiered
            };
            for log in self.wanted.keys().filter(is_affected) {
                answer.entry(log.clone()).or_insert(Err(NoPast::Remote));
            }
        }
        for (log, ends) in answer {
            let Some(Wanted { rank, commits, .. }) = self.wanted.remove(&log) else { continue };
            if let (Ok(ends), Some(end)) = (&ends, offset_of(&log, OffsetSpec::Latest, state)) {
                self.dating.observe(&log, commits, ends, (state.clock.wall(), end));
            }
            let ((topic, partition), found) = (log, self.partial.entry(rank).or_default());
            match ends {
                Ok(ends) => _ = found.ends.entry(topic).or_default().insert(partition, on_our_clock(ends)),
                Err(why) => _ = found.unknown.insert(topic, why),
            }
        }
    }

    /// Takes the answer to a thorough search. One that failed is not repeated: the leader has trouble enough, and the
    /// ages are then shown as estimates.
    pub(super) fn take_dating(&mut self, answer: Result<PastEnds, CallError>, state: &ClusterState) {
        for (log, ends) in answer.into_iter().flatten() {
            let Ok(mut ends) = ends else { continue };
            self.dating.keep_unwatched(&log, &mut ends);
            self.found.ends.entry(log.0).or_default().insert(log.1, on_stream_clock(ends, state));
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
            let group =
                state.groups.get(name).filter(|it| backlog::is_known(it, state) && !self.triage.is_waiting(name))?;
            let is_unwanted = is_off || self.triage.keeps_up(name);
            let backlogs = if is_unwanted { Vec::new() } else { backlog::of(group, state) };
            let is_due = match backlogs[..] {
                // While brokers start, a group may only seem to have no lag.
                [] => is_unwanted || has_read_all(name, state),
                _ => {
                    !backlogs.iter().any(|it| is_awaited(&it.log))
                        // A replay would find an incident in offsets that may have no records.
                        && state.unchecked_commits(group).next().is_none()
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
                commits::on_stream_clock(trails, &mut self.reported, state.clock.now(), state.clock.wall());
            self.found.groups.extend(groups);
            self.found.coordinators = coordinators;
        }
    }

    /// Whether a report should stop waiting: lagtop has asked for everything that it wants, or that takes too long.
    pub(super) fn is_settled(&self, calls: &Calls) -> bool {
        self.queued_at.is_none_or(|at| at.elapsed() >= QUEUE_TIMEOUT + QUEUE_TIMEOUT_ANSWERS * calls.answer_time())
    }

    pub(super) fn has_found(&self) -> bool {
        !self.found.is_empty()
    }

    /// What was found since the last call.
    pub(super) fn take_found(&mut self) -> Option<Past> {
        Some(std::mem::take(&mut self.found)).filter(|found| !found.is_empty())
    }
}

/// Notes which of these searched logs have stopped growing.
fn note_quiet_logs<'a>(
    searched: impl Iterator<Item = (&'a Log, &'a Result<Vec<(Wall, i64)>, NoPast>)>,
    state: &mut ClusterState,
) {
    let quiet_since = state.clock.wall().minus(MIN_QUIET_TIME);
    for (log, ends) in searched {
        let Some(end) = offset_of(log, OffsetSpec::Latest, state) else { continue };
        // The search dates the newest record, which is one offset below the end.
        if ends.iter().flatten().any(|(at, end_then)| *at <= quiet_since && end_then.saturating_add(1) >= end) {
            state.quiet_logs.insert(log.clone());
        } else {
            state.quiet_logs.remove(log);
        }
    }
}

fn offset_of((topic, partition): &Log, spec: OffsetSpec, state: &ClusterState) -> Option<i64> {
    Some(state.offsets(topic, spec)?.get(*partition)?.0)
}

/// The search for these commits in a log; `None` while its end is unknown.
fn begin_search(log: &Log, commits: Vec<i64>, configs: &Configs, state: &ClusterState) -> Option<Search> {
    let [start, end] = [OffsetSpec::Earliest, OffsetSpec::Latest].map(|spec| offset_of(log, spec, state));
    let whole = configs.get(&log.0).is_some_and(|configs| configs.compacted == Some(false));
    Some(Search::new(state.clock.wall(), (start.unwrap_or(i64::MAX), end?), commits, whole))
}

fn on_stream_clock(ends: Vec<(Wall, i64)>, state: &ClusterState) -> Vec<(At, i64)> {
    let (now, wall) = (state.clock.now(), state.clock.wall());
    ends.into_iter().map(|(at, end)| (now.minus(wall.since(at)), end)).collect()
}

/// Whether young records would be enough to show that a group keeps up. Without members or commits they are not.
fn may_keep_up(group: &GroupEntry, backlogs: &[Backlog]) -> bool {
    let is_plain = |Backlog { log: (topic, partition), .. }: &Backlog| {
        group.commits().is_some_and(|commits| commits.get(topic, *partition).is_some())
    };
    group.has_members() && backlogs.iter().all(is_plain)
}

/// A group without any commit in the history that was read has had its commits for all that time. That is its past.
fn recall_unchanged_commits(state: &mut ClusterState) {
    let ClusterState { groups, log, .. } = state;
    for (name, group) in groups.entries_mut() {
        if !group.is_history_checked && group.follows_log() && log.gap(name).is_none() {
            group.is_history_checked = true;
            if let Some(commits) = group.commits() {
                log.recall_unchanged(name, commits);
            }
        }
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
mod tests;
