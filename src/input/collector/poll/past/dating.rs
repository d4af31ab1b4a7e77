//! Keeps late commits dated while they lie before lagtop's start. The first search dates only the commits that it finds,
//! so that a report need not wait. Afterwards, this file searches those logs thoroughly: a few at a time, and those of
//! the worst group first.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use super::backlog::{self, Backlog};
use super::tiering::Tiering;
use super::{BATCH, Configs, Log, OffsetSpec, Searches, begin_search, rounds, some_of};
use crate::input::collector::poll::calls::{Answer, Call, Calls};
use crate::input::collector::poll::schedule;
use crate::input::collector::poll::state::ClusterState;
use crate::model::{Name, Wall};

/// The most logs that are searched within [`schedule::DATING`].
const LOGS_AT_A_TIME: usize = 60;
/// A commit whose record is younger reaches the records that lagtop saw arrive before it can be late.
const MIN_AGE: Duration = Duration::from_secs(30);

/// A log in which the first search found a late commit.
struct LateLog {
    /// Since when lagtop sees its records arrive, and where it ended then.
    watched_since: Wall,
    watched_from: i64,
    /// Its commits at that time.
    first_commits: Box<[i64]>,
    /// The smallest backlog for which it was dated. Half of that is about half as old, and needs shorter gaps.
    dated_for: Option<i64>,
}

#[derive(Default)]
pub(super) struct Dating {
    logs: BTreeMap<Log, LateLog>,
    /// When a first search last found a late commit.
    last_found: Option<Instant>,
    last_turn: Option<Instant>,
}

impl Dating {
    /// Takes the result of a log's first search: where it ended at earlier times, and where it ends `now`.
    pub(super) fn observe(&mut self, log: &Log, commits: Vec<i64>, ends: &[(Wall, i64)], (now, end): (Wall, i64)) {
        let written_long_ago = ends.iter().rfind(|(at, _)| now.since(*at) >= MIN_AGE).map(|(_, end)| *end);
        if commits.iter().any(|commit| Some(*commit) < written_long_ago) {
            let late =
                LateLog { watched_since: now, watched_from: end, first_commits: commits.into(), dated_for: None };
            self.logs.insert(log.clone(), late);
            self.last_found = Some(Instant::now());
        }
    }

    /// Searches the next logs, if that is due.
    pub(super) fn ask(&mut self, configs: &Configs, tiering: &Tiering, calls: &mut Calls, state: &ClusterState) {
        let is_busy = state.brokers.iter().any(|id| calls.is_in_flight(&Call::Dating(*id)));
        // A quick broker gets a rest after the first search, whose ages are still fresh. While a slow one answered, a
        // batch may already have taken the commit past the records that were dated.
        let rests_since = if calls.are_answers_slow() { self.last_turn } else { self.last_turn.max(self.last_found) };
        if self.logs.is_empty() || is_busy || rests_since.is_some_and(|at| at.elapsed() < schedule::DATING) {
            return;
        }
        self.last_turn = Some(Instant::now());
        let mut by_leader: BTreeMap<i32, Searches> = BTreeMap::new();
        // A slow broker needs several periods for a turn, and takes no longer if its requests are full.
        let most_logs = if calls.are_answers_slow() { BATCH } else { LOGS_AT_A_TIME };
        for (log, backlogs) in self.due_logs(most_logs, state) {
            let commits = some_of(backlogs.iter().map(|backlog| backlog.from).collect());
            if let Some(late) = self.logs.get_mut(&log)
                && let Some(leader) = state.leader(&log.0, log.1)
                && let Some(search) = begin_search(&log, commits, configs, state)
            {
                late.dated_for = backlogs.iter().map(|backlog| backlog.records).min();
                by_leader.entry(leader).or_default().insert(log, search.thorough(late.watched_since));
            }
        }
        for (leader, searches) in by_leader {
            let batch = rounds::Batch::new(leader, searches, |topic| tiering.storage(topic, configs));
            calls.ask(Call::Dating(leader), |client| async move { Answer::Dating(batch.search(&*client).await) });
        }
    }

    /// The logs to search now, each with the backlogs that need it.
    fn due_logs(&mut self, most_logs: usize, state: &ClusterState) -> BTreeMap<Log, Vec<Backlog>> {
        self.logs.retain(|(topic, _), _| state.partitions.contains_key(topic));
        let has_late_log =
            |topic: &Name| self.logs.range((topic.clone(), 0)..=(topic.clone(), i32::MAX)).next().is_some();
        let (mut due, mut is_any_late) = (Vec::new(), false);
        for (_, group) in state.groups.iter().filter(|(_, group)| group.topics().iter().any(has_late_log)) {
            let backlogs = backlog::of(group, state);
            let total = backlog::total(&backlogs);
            for backlog in backlogs {
                let Some(late) = self.logs.get(&backlog.log).filter(|late| backlog.from < late.watched_from) else {
                    continue;
                };
                is_any_late = true;
                // The first search has dated a commit that nobody moves.
                let may_move = group.has_members() || !late.first_commits.contains(&backlog.from);
                if may_move && late.dated_for.is_none_or(|dated| backlog.records < dated / 2) {
                    due.push((Reverse(total), backlog));
                }
            }
        }
        if !is_any_late {
            self.logs.clear();
        }
        due.sort_by_key(|(rank, _)| *rank);
        let mut chosen: BTreeMap<Log, Vec<Backlog>> = BTreeMap::new();
        for (_, backlog) in due {
            if chosen.len() < most_logs || chosen.contains_key(&backlog.log) {
                chosen.entry(backlog.log.clone()).or_default().push(backlog);
            }
        }
        self.add_siblings(&mut chosen, most_logs, state);
        chosen
    }

    /// Fills the turn with the other logs of the chosen topics, once each. A topic's input is the sum of them all.
    fn add_siblings(&mut self, chosen: &mut BTreeMap<Log, Vec<Backlog>>, most_logs: usize, state: &ClusterState) {
        let topics: BTreeMap<Name, Wall> =
            chosen.keys().filter_map(|log| Some((log.0.clone(), self.logs.get(log)?.watched_since))).collect();
        for (topic, watched_since) in topics {
            let ends = state.offsets(&topic, OffsetSpec::Latest).into_iter().flat_map(|ends| &ends.values);
            for (partition, _) in (0..).zip(ends) {
                let log = (topic.clone(), partition);
                if chosen.len() < most_logs && !self.logs.contains_key(&log) {
                    // No commit lies before offset 0, so it is never due again.
                    let sibling = LateLog { watched_since, watched_from: 0, first_commits: [].into(), dated_for: None };
                    self.logs.insert(log.clone(), sibling);
                    chosen.insert(log, Vec::new());
                }
            }
        }
    }

    /// Drops the ends from the time that lagtop has watched, since its own polls need no producer's clock.
    pub(super) fn keep_unwatched(&self, log: &Log, ends: &mut Vec<(Wall, i64)>) {
        let watched_since = self.logs.get(log).map(|late| late.watched_since);
        ends.retain(|(at, _)| Some(*at) < watched_since);
    }
}
