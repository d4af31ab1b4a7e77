//! What was before lagtop looked: where logs ended, from ListOffsets by time, and what groups committed, from the
//! coordinator log. lagtop asks once for each group that is behind when it is first seen, and again after a time in which
//! no broker answered. In between it watches.
//!
//! `search` decides which times to ask for, and `commits` how many commits are reported.

mod commits;
mod search;

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::join_all;
use tokio::time::Instant;

use super::calls::{Answer, Call, Calls, PastEnds};
use super::group_table::GroupEntry;
use super::schedule;
use super::state::{ClusterState, Lagging, TopicConfigs};
use crate::collector::wall_now;
use crate::frame::order::PastMode;
use crate::kafka::{CallError, ClusterClient, OffsetSpec, Timed};
use crate::model::{At, Name, NoPast, Past};
use search::{ROUNDS, Search};

/// The most partitions that lagtop asks for, those with the largest lag of each group. With many more, the calls about
/// groups time out behind these on a busy broker.
const MOST: usize = 250;
/// The most commits in one partition whose records are searched for. Many groups may read the same topic.
const COMMITS: usize = 8;
/// How long the age of commits is narrowed down.
const LONGEST: Duration = Duration::from_secs(2);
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

/// What is known of the past, and what is still to be asked.
#[derive(Default)]
pub(super) struct PastFacts {
    /// Groups that were looked at.
    looked: BTreeSet<Name>,
    /// When a broker had last answered, as of the last poll.
    heard: At,
    /// Logs whose past is wanted, with the number of calls that failed.
    wanted: BTreeMap<Log, u8>,
    /// Logs whose past was ever wanted.
    asked: BTreeSet<Log>,
    /// Logs whose end could not be read for a while.
    unread: BTreeSet<Log>,
    /// Leaders that did not answer, and when.
    failed: BTreeMap<i32, Instant>,
    /// What was found and not reported yet.
    found: Past,
}

impl PastFacts {
    /// Asks where logs ended in the past, for groups that are behind and were not looked at yet.
    pub(super) fn ask(
        &mut self,
        interval: Duration,
        configs: &BTreeMap<Name, TopicConfigs>,
        calls: &mut Calls,
        state: &ClusterState,
    ) {
        if state.settings.past == PastMode::Off {
            return;
        }
        let new: BTreeSet<Name> = state.groups.names().filter(|group| self.is_new(group, state)).cloned().collect();
        let back = self.take_back(interval, state);
        let told = state.log.with_past().any(|group| is_history_read(group, state));
        if new.is_empty() && back.is_empty() && self.wanted.is_empty() && !told {
            return;
        }
        let (mut commits, mut groups) = (BTreeMap::<Log, Vec<i64>>::new(), BTreeSet::new());
        let mut behind: BTreeMap<Name, Vec<(Reverse<i64>, Log)>> = BTreeMap::new();
        for Lagging { group, place: (topic, partition, offset), lag, .. } in state.lagging() {
            let log = (topic, partition);
            if new.contains(&group) || back.contains(&log) {
                behind.entry(group.clone()).or_default().push((Reverse(lag), log.clone()));
            }
            commits.entry(log).or_default().push(offset);
            groups.insert(group);
        }
        for log in by_importance(behind) {
            self.want(log, configs);
        }
        // Where such a group has read everything, its lag may have been larger, too.
        let moved =
            groups.iter().filter(|group| is_history_read(group, state)).flat_map(|group| state.log.moved_lately(group));
        let moved: Vec<Log> = moved.filter(|log| !self.asked.contains(log)).collect();
        for log in moved {
            self.want(log, configs);
        }
        self.looked.retain(|group| state.groups.contains(group));
        self.looked.extend(new);
        for (leader, searches) in self.searches(&commits, configs, state) {
            let rests = self.failed.get(&leader).is_some_and(|at| at.elapsed() < schedule::PAST_FAILED);
            let call = Call::Past(leader);
            if !rests && !calls.is_in_flight(&call) {
                calls.ask(call, |client| async move { Answer::Past(leader, search(&*client, leader, searches).await) });
            }
        }
    }

    /// Whether no broker had answered for a while before the last answer, which came at `heard`. What was asked for is
    /// then forgotten. An `interval` of zero means that lagtop polls only on request, so that a long silence is no outage.
    pub(super) fn follows_silence(&mut self, heard: At, interval: Duration) -> bool {
        let silent = !interval.is_zero() && heard.since(self.heard) > SILENT + SILENT_POLLS * interval;
        if silent {
            self.looked.clear();
            self.asked.clear();
        }
        self.heard = heard;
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

    /// Whether the group was not looked at yet, and its lag is known.
    fn is_new(&self, group: &Name, state: &ClusterState) -> bool {
        !self.looked.contains(group) && is_lag_known(group, state)
    }

    fn want(&mut self, log: Log, configs: &BTreeMap<Name, TopicConfigs>) {
        if configs.get(&log.0).is_some_and(|configs| configs.remote) {
            self.found.unknown.insert(log.0, NoPast::Remote);
        } else if self.asked.len() < MOST || self.asked.contains(&log) {
            self.asked.insert(log.clone());
            self.wanted.entry(log).or_insert(0);
        }
    }

    /// What to search for, by leader. `commits` are the commits with lag.
    fn searches(
        &mut self,
        commits: &BTreeMap<Log, Vec<i64>>,
        configs: &BTreeMap<Name, TopicConfigs>,
        state: &ClusterState,
    ) -> BTreeMap<i32, Searches> {
        let now = wall_now();
        let mut by_leader: BTreeMap<i32, Searches> = BTreeMap::new();
        // The coordinator log still has commits of topics that were deleted.
        self.wanted.retain(|(topic, _), _| state.partitions.contains_key(topic));
        for (log, attempts) in &mut self.wanted {
            let (topic, partition) = log;
            let offset = |spec| Some(state.offsets(topic, spec)?.get(*partition)?.0);
            let Some((leader, end)) = state.leader(topic, *partition).zip(offset(OffsetSpec::Latest)) else {
                // Do not wait for a log without a leader. lagtop asks for it when it has one again.
                *attempts = (*attempts).max(1);
                continue;
            };
            let start = offset(OffsetSpec::Earliest).unwrap_or(i64::MAX);
            let commits = some_of(commits.get(log).cloned().unwrap_or_default());
            let whole = configs.get(topic).is_some_and(|configs| configs.compacted == Some(false));
            let search = Search::new(now, (start, end), commits, whole);
            by_leader.entry(leader).or_default().insert(log.clone(), search);
        }
        by_leader
    }

    /// Takes what a leader answered about its logs.
    pub(super) fn take(&mut self, leader: i32, answer: Result<PastEnds, CallError>, state: &ClusterState) {
        let answer = match answer {
            Ok(answer) => answer,
            Err(error) => return self.leader_failed(leader, &error, state),
        };
        self.failed.remove(&leader);
        let (now, wall) = (state.clock.now(), wall_now());
        for (log, ends) in answer {
            self.wanted.remove(&log);
            let (topic, partition) = log;
            match ends {
                Ok(ends) => {
                    let ends = ends.into_iter().map(|(at, end)| (now.minus(wall.since(at)), end));
                    self.found.ends.entry(topic).or_default().insert(partition, ends.collect());
                }
                Err(why) => _ = self.found.unknown.insert(topic, why),
            }
        }
    }

    fn leader_failed(&mut self, leader: i32, error: &CallError, state: &ClusterState) {
        tracing::debug!("the past of logs at broker {leader}: {error}");
        self.failed.insert(leader, Instant::now());
        self.wanted.retain(|(topic, partition), attempts| {
            *attempts += u8::from(state.leader(topic, *partition) == Some(leader));
            *attempts < ATTEMPTS
        });
    }

    /// Reports what the coordinator log says about the past of groups that are behind. The others are forgotten.
    pub(super) fn tell_commits(&mut self, state: &mut ClusterState) {
        let is_ready = |group: &&Name| is_history_read(group, state) && is_lag_known(group, state);
        let groups: Vec<Name> = state.log.with_past().filter(is_ready).cloned().collect();
        if groups.is_empty() {
            return;
        }
        // Without the log ends, commits say nothing about the lag.
        let is_asked = |lagging: &Lagging| self.is_awaited(&(lagging.place.0.clone(), lagging.place.1));
        let mut behind: BTreeMap<Name, bool> = BTreeMap::new();
        for lagging in state.lagging() {
            *behind.entry(lagging.group.clone()).or_default() |= is_asked(&lagging);
        }
        let is_off = state.settings.past == PastMode::Off;
        let mut trails = BTreeMap::new();
        let is_due = |group: &Name| match behind.get(group) {
            Some(is_awaited) => !is_awaited,
            // While brokers start, a group may only seem to have no lag.
            None => has_read_all(group, state),
        };
        let due: Vec<Name> = groups.into_iter().filter(|group| is_off || is_due(group)).collect();
        for group in due {
            let trail = state.log.take_past(&group);
            if !is_off && behind.contains_key(&group) {
                trails.insert(group, trail);
            }
        }
        if !trails.is_empty() {
            let (groups, coordinators) = commits::told(trails, state.clock.now(), wall_now());
            self.found.groups.extend(groups);
            self.found.coordinators = coordinators;
        }
    }

    /// Whether lagtop still asks where the log ended. Its leader may not have answered in time.
    fn is_awaited(&self, log: &Log) -> bool {
        self.wanted.contains_key(log)
    }

    /// Whether lagtop has asked for everything that it wants.
    pub(super) fn is_settled(&self) -> bool {
        self.wanted.values().all(|attempts| *attempts > 0)
    }

    pub(super) fn has_found(&self) -> bool {
        !self.found.is_empty()
    }

    /// What was found since the last call.
    pub(super) fn take_found(&mut self) -> Option<Past> {
        Some(std::mem::take(&mut self.found)).filter(|found| !found.is_empty())
    }
}

/// The logs of groups that are behind. The log with the largest lag of each group comes first, then the second of each,
/// so that there is something to judge every group by.
fn by_importance(behind: BTreeMap<Name, Vec<(Reverse<i64>, Log)>>) -> impl Iterator<Item = Log> {
    let ranked = behind.into_values().flat_map(|mut logs| {
        logs.sort_unstable();
        logs.into_iter().enumerate()
    });
    let mut ranked: Vec<(usize, (Reverse<i64>, Log))> = ranked.collect();
    ranked.sort_unstable();
    ranked.into_iter().map(|(_, (_, log))| log)
}

/// Whether the log has all of the group's past. The reader may have restarted since the group was published.
fn is_history_read(group: &Name, state: &ClusterState) -> bool {
    state.groups.follows_log(group) && state.log.gap(group).is_none()
}

/// Whether the group's commits and the ends of their logs are known.
fn is_lag_known(group: &Name, state: &ClusterState) -> bool {
    let commits = state.groups.get(group).and_then(GroupEntry::commits);
    commits.is_some_and(|commits| commits.topics().all(|(topic, _)| state.ends_are_known(topic)))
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

/// Searches the logs of one leader, all at the same time.
async fn search(client: &dyn ClusterClient, leader: i32, mut logs: Searches) -> Result<PastEnds, CallError> {
    let began = Instant::now();
    let first = logs.iter().map(|(log, search)| (log.clone(), search.first())).collect();
    ask(client, leader, &mut logs, first).await?;
    let mut is_down = false;
    for _ in 0..ROUNDS {
        let next: BTreeMap<Log, Vec<Timed>> = logs.iter().map(|(log, search)| (log.clone(), search.next())).collect();
        // If the leader goes down meanwhile, the ages of the commits stay less exact.
        let is_over = (is_down || began.elapsed() > LONGEST) && logs.values().all(Search::is_answered);
        if is_over || next.values().all(Vec::is_empty) {
            break;
        }
        is_down = ask(client, leader, &mut logs, next).await.is_err();
    }
    Ok(logs.into_iter().map(|(log, search)| (log, search.flaw().map_or_else(|| Ok(search.ends()), Err))).collect())
}

/// Asks for several times of each log. It is an error if no call was answered.
async fn ask(
    client: &dyn ClusterClient,
    leader: i32,
    logs: &mut Searches,
    wanted: BTreeMap<Log, Vec<Timed>>,
) -> Result<(), CallError> {
    let most = wanted.values().map(Vec::len).max().unwrap_or(0);
    // A call may name a partition only once.
    let layers = (0..most).map(|place| {
        let layer = wanted.iter().filter_map(|(log, times)| Some((log.clone(), *times.get(place)?)));
        layer.collect::<Vec<_>>()
    });
    let layers: Vec<Vec<(Log, Timed)>> = layers.collect();
    let answers = join_all(layers.iter().map(|layer| client.find_records(leader, layer))).await;
    let (mut answered, mut failed) = (false, None);
    for ((log, timed), answer) in layers.iter().flatten().zip(answers.into_iter().flatten()) {
        answered |= answer.as_ref().err().is_none_or(|error| error.is_of_broker() && !error.is_unsupported());
        match (answer, logs.get_mut(log)) {
            (Ok(record), Some(search)) => search.take(*timed, record),
            (answer, _) => failed = answer.err(),
        }
    }
    failed.filter(|_| !answered).map_or(Ok(()), Err)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::collector::commit_table::CommitTable;
    use crate::model::{Column, Commit, Partition, TopicOffsets};

    /// Facts with topic `t`, whose only partition has this leader.
    fn state(leader: Option<i32>) -> ClusterState {
        let mut state = ClusterState::none();
        state.partitions.insert("t".into(), vec![Partition { leader, ..Partition::default() }]);
        state
    }

    fn wanted() -> PastFacts {
        PastFacts { wanted: [(("t".into(), 0), 0)].into(), ..PastFacts::default() }
    }

    #[test]
    fn nobody_waits_for_a_log_without_a_leader_and_it_is_asked_for_later() {
        let (mut past, mut state) = (wanted(), state(None));
        assert!(!past.is_settled());
        assert!(past.searches(&BTreeMap::new(), &BTreeMap::new(), &state).is_empty());
        assert!(past.is_settled() && past.wanted.len() == 1);
        state.partitions.clear();
        past.searches(&BTreeMap::new(), &BTreeMap::new(), &state);
        assert!(past.wanted.is_empty(), "the topic was deleted");
    }

    #[test]
    fn a_topic_that_may_not_be_described_hides_only_itself() {
        let mut state = state(Some(1));
        let mut commits = CommitTable::default();
        for topic in ["denied", "t"] {
            commits.insert(&topic.into(), 0, Commit { offset: 5, ..Commit::default() });
        }
        state.groups.entry(&"g".into()).set_commits(commits);
        let past = PastFacts::default();
        assert!(!past.is_new(&"g".into(), &state) && !has_read_all(&"g".into(), &state), "no end is known yet");
        let end = Some(Column { values: vec![Some(9)], ..Column::default() });
        state.published.offsets.insert("t".into(), TopicOffsets { end, ..TopicOffsets::default() });
        assert!(past.is_new(&"g".into(), &state) && has_read_all(&"g".into(), &state));
        let lagging: Vec<_> = state.lagging().map(|lagging| (lagging.place.0, lagging.lag)).collect();
        assert_eq!(lagging, [("t".into(), 4)]);
    }

    #[test]
    fn a_leader_that_does_not_answer_is_asked_three_times() {
        let (mut past, state) = (wanted(), state(Some(1)));
        let mut left = |leader| {
            past.take(leader, Err(CallError::Timeout), &state);
            (past.is_settled(), past.is_awaited(&("t".into(), 0)))
        };
        // Until then, commits of the past are not reported: nothing would follow from them.
        assert_eq!([left(2), left(1), left(1), left(1)], [(false, true), (true, true), (true, true), (true, false)]);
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
        let mut past = PastFacts { looked: ["g".into()].into(), ..PastFacts::default() };
        let mut knows = |second: i64, interval: u64| {
            let silent = past.follows_silence(At(second * 1000), Duration::from_secs(interval));
            assert_eq!(silent, past.looked.is_empty());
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
