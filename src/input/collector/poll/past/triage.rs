//! Sorts out the groups that evidently keep up. In a healthy cluster nearly every partition has records in flight, and
//! replaying an hour for each would delay all verdicts. One round of requests shows how old those records are.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use super::backlog::Backlog;
use super::search::Search;
use super::{BATCH, Log, Rank, Searches, some_of};
use crate::model::{At, Name, Wall};

/// The groups whose records are being dated, and those that have passed.
#[derive(Default)]
pub(super) struct Triage {
    waiting: BTreeMap<Name, (Rank, Vec<Backlog>)>,
    logs: BTreeMap<Log, Recent>,
    /// By leader: the logs to ask for, the worst group's first, and those of the call that is in flight.
    queues: BTreeMap<i32, VecDeque<Log>>,
    in_flight: BTreeMap<i32, Vec<Log>>,
    keeping_up: BTreeSet<Name>,
}

/// The last seconds of a log.
enum Recent {
    /// Groups were seen at these offsets at this time.
    Wanted(Vec<i64>, Wall),
    /// Where it ended, oldest first. Empty if that cannot be known.
    Ends(Vec<(At, i64)>),
}

/// What the answers show about a group.
pub(super) enum Outcome {
    /// All its records are young. These ends show it.
    KeepsUp(Vec<(Log, Vec<(At, i64)>)>),
    NeedsPast(Rank, Vec<Backlog>),
}

impl Triage {
    /// Adds a group whose backlogs were read at `now`. The worst must come first.
    pub(super) fn add(&mut self, rank: Rank, backlogs: Vec<Backlog>, now: Wall, leader: impl Fn(&Log) -> Option<i32>) {
        for Backlog { log, from, .. } in &backlogs {
            let recent = self.logs.entry(log.clone()).or_insert_with(|| match leader(log) {
                Some(leader) => {
                    self.queues.entry(leader).or_default().push_back(log.clone());
                    Recent::Wanted(Vec::new(), now)
                }
                None => Recent::Ends(Vec::new()),
            });
            if let Recent::Wanted(commits, _) = recent {
                commits.push(*from);
            }
        }
        self.waiting.insert(rank.1.clone(), (rank, backlogs));
    }

    pub(super) fn leaders(&self) -> Vec<i32> {
        self.queues.keys().copied().collect()
    }

    /// The next batch of a leader. `search` begins the search of a log for some commits.
    pub(super) fn next_batch(&mut self, leader: i32, search: impl Fn(&Log, Vec<i64>) -> Option<Search>) -> Searches {
        let mut queue = self.queues.remove(&leader).unwrap_or_default();
        let batch: Vec<Log> = queue.drain(..queue.len().min(BATCH)).collect();
        self.queues.extend((!queue.is_empty()).then_some((leader, queue)));
        let searches = batch.iter().filter_map(|log| {
            let Recent::Wanted(commits, seen) = self.logs.get(log)? else { return None };
            Some((log.clone(), search(log, some_of(commits.clone()))?.only_just_before(*seen)))
        });
        let searches = searches.collect::<BTreeMap<_, _>>();
        self.in_flight.insert(leader, batch);
        searches
    }

    pub(super) fn awaits(&self, leader: i32) -> bool {
        self.in_flight.contains_key(&leader)
    }

    /// Takes a leader's answer. If it has none at all, its other logs are not asked for either.
    pub(super) fn take(&mut self, leader: i32, mut ends: BTreeMap<Log, Vec<(At, i64)>>) {
        let given_up = ends.is_empty().then(|| self.queues.remove(&leader)).flatten();
        for log in self.in_flight.remove(&leader).into_iter().flatten().chain(given_up.into_iter().flatten()) {
            if let Some(recent) = self.logs.get_mut(&log) {
                *recent = Recent::Ends(ends.remove(&log).unwrap_or_default());
            }
        }
    }

    /// The groups whose logs are all answered.
    pub(super) fn take_outcomes(&mut self) -> Vec<Outcome> {
        let ends = |backlog: &Backlog| match self.logs.get(&backlog.log)? {
            Recent::Ends(ends) => Some(ends),
            Recent::Wanted(..) => None,
        };
        let is_young = |it: &Backlog| ends(it).and_then(|ends| ends.first()).is_some_and(|(_, end)| *end <= it.from);
        let (mut outcomes, mut reported) = (Vec::new(), BTreeSet::new());
        self.waiting.retain(|name, (rank, backlogs)| {
            if !backlogs.iter().all(|backlog| ends(backlog).is_some()) {
                return true;
            }
            outcomes.push(if backlogs.iter().all(is_young) {
                self.keeping_up.insert(name.clone());
                let new = backlogs.iter().filter(|it| reported.insert(it.log.clone()));
                Outcome::KeepsUp(new.filter_map(|it| Some((it.log.clone(), ends(it)?.clone()))).collect())
            } else {
                Outcome::NeedsPast(rank.clone(), std::mem::take(backlogs))
            });
            false
        });
        if self.waiting.is_empty() {
            (self.logs, self.queues) = Default::default();
        }
        outcomes
    }

    pub(super) fn is_idle(&self) -> bool {
        self.waiting.is_empty()
    }

    pub(super) fn is_waiting(&self, group: &Name) -> bool {
        self.waiting.contains_key(group)
    }

    pub(super) fn keeps_up(&self, group: &Name) -> bool {
        self.keeping_up.contains(group)
    }

    /// Takes a group out. Returns whether it was waiting or had passed.
    pub(super) fn remove(&mut self, group: &Name) -> bool {
        self.waiting.remove(group).is_some() | self.keeping_up.remove(group)
    }

    /// Forgets that groups which no longer exist have passed.
    pub(super) fn retain(&mut self, exists: impl Fn(&Name) -> bool) {
        self.keeping_up.retain(exists);
    }
}
