//! Commits that stand still: whether a record waits there at all. An aborted transaction leaves its records and a
//! marker in the log. A consumer with `read_committed` gets none of them, so it has nothing to commit. lagtop reads one
//! record at such a commit, if it is allowed to and the record is not in tiered storage.
//!
//! A commit must stand still for a while to be read. But a verdict also rests on the time before lagtop started, so each
//! group gets a *first look* at once: at its commits in the logs whose past shows that they have stopped growing.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::join_all;
use tokio::time::Instant;
use uuid::Uuid;

use super::calls::{Answer, Call, Calls};
use super::group_table::GroupEntry;
use super::schedule;
use super::state::{ClusterState, Lagging, TopicConfigs};
use crate::input::kafka::{self, CallError, ClusterClient, Place, Probed};
use crate::model::frame::order::PastMode;
use crate::model::{Name, NoRecords, Probe};

/// The shortest time between two checks of all commits.
const EVERY: Duration = Duration::from_secs(10);
/// The most places that are read at a time.
const MOST: usize = 250;
const DEADLINE: Duration = Duration::from_secs(5);

/// Commits with lag, by the place of the first record that may wait.
#[derive(Debug, Default)]
pub(super) struct Standstill {
    stands: BTreeMap<Name, Stands>,
    /// Topics that lagtop is not allowed to read.
    denied: BTreeSet<Name>,
    looked: Option<Instant>,
    /// What is being read: for which place, from where, and where its log ended.
    reading: Vec<Reading>,
    /// The groups whose first look is among those places.
    first_looks: Vec<Name>,
}

/// Those of one topic.
#[derive(Debug, Default)]
struct Stands {
    /// The topic's id, if it is known.
    id: Option<Uuid>,
    /// By partition and offset.
    places: BTreeMap<(i32, i64), Stand>,
}

#[derive(Debug, Clone, Copy)]
struct Stand {
    /// When the commit came to this place, or when lagtop last read there.
    since: Instant,
    /// The log end offset when the commit came to this place.
    end: i64,
    /// There is no committed record before this offset.
    until: i64,
    /// Whether a record waits there. Then there is nothing more to find out.
    found: bool,
    /// What the current check has seen; `None` until it finds a commit here.
    seen: Option<Seen>,
}

#[derive(Debug, Clone, Copy)]
struct Seen {
    /// How far a consumer with `read_committed` can read.
    readable: i64,
    /// Whether one of the groups with this commit has members.
    has_members: bool,
}

impl Stands {
    /// Notes a group's commits with lag. A shorter log, or one with another topic id, is a new log.
    fn see(&mut self, id: Option<Uuid>, commits: impl Iterator<Item = Lagging>, has_members: bool, now: Instant) {
        if std::mem::replace(&mut self.id, id) != id {
            self.places.clear();
        }
        for Lagging { partition, next, readable, .. } in commits {
            let new = Stand { since: now, end: readable, until: next, found: false, seen: None };
            let stand = self.places.entry((partition, next)).or_insert(new);
            if readable < stand.until && stand.seen.is_none() {
                *stand = new;
            }
            stand.seen =
                Some(Seen { readable, has_members: has_members || stand.seen.is_some_and(|it| it.has_members) });
        }
    }

    /// Which offsets from this one on have no record. An empty range says that a record waits at the offset itself.
    fn no_records(&self, partition: i32, from: i64) -> Option<NoRecords> {
        let stand = self.places.get(&(partition, from)).filter(|stand| stand.found || stand.until > from)?;
        Some(NoRecords { from, until: stand.until })
    }
}

#[derive(Debug, PartialEq, Eq)]
struct Reading {
    place: Place,
    from: Place,
    end: i64,
}

impl Standstill {
    /// Reads one record at each commit that stands still, if a check or a first look is due. A first look waits
    /// for the search of the past.
    pub(super) fn ask(
        &mut self,
        is_past_settled: bool,
        configs: &BTreeMap<Name, TopicConfigs>,
        calls: &mut Calls,
        state: &mut ClusterState,
    ) {
        if calls.is_in_flight(&Call::Standstill) {
            return;
        }
        let now = Instant::now();
        let unchecked = if is_past_settled { self.begin_first_looks(state) } else { BTreeSet::new() };
        if unchecked.is_empty() && self.looked.is_some_and(|looked| now.duration_since(looked) < EVERY) {
            return;
        }
        self.looked = Some(now);
        for (_, group) in state.groups.iter() {
            for (topic, commits) in state.lagging(group) {
                let id = state.newest(|state| state.topics.get(topic)?.id);
                self.stands.entry(topic.clone()).or_default().see(id, commits, group.has_members(), now);
            }
        }
        self.reading = self.due(&unchecked, now);
        // If the log was replaced, what was reported about the old one must go.
        self.tell(state);
        if self.reading.is_empty() {
            return end_first_looks(std::mem::take(&mut self.first_looks), state);
        }
        let properties = state.settings.properties.clone();
        let mut by_leader: BTreeMap<i32, Vec<(Place, bool)>> = BTreeMap::new();
        for Reading { from, .. } in &self.reading {
            let is_tiered = configs.get(&from.0).is_some_and(|configs| configs.remote);
            if let Some(leader) = state.leader(&from.0, from.1) {
                by_leader.entry(leader).or_default().push((from.clone(), is_tiered));
            }
        }
        calls.ask(Call::Standstill, |client| async move {
            let local = by_leader.into_iter().map(|(leader, places)| on_local_disk(&*client, leader, places));
            let places = join_all(local).await.concat();
            let read = move || kafka::probe(&properties, &places, true, DEADLINE);
            // Places without an answer are tried again.
            Answer::Standstill(match tokio::task::spawn_blocking(read).await {
                Ok(Ok(probed)) => probed,
                _ => Probed::new(),
            })
        });
    }

    pub(super) fn take(&mut self, probed: &Probed, state: &mut ClusterState) {
        for Reading { place, from, end } in std::mem::take(&mut self.reading) {
            match probed.get(&from) {
                Some(Ok(found)) => self.learn(&place, *found, end),
                Some(Err(error)) if error.is_denied() => _ = self.denied.insert(place.0),
                _ => {}
            }
        }
        self.tell(state);
        end_first_looks(std::mem::take(&mut self.first_looks), state);
    }

    /// Whether the records of a first look are being read.
    pub(super) fn is_taking_first_look(&self) -> bool {
        !self.first_looks.is_empty()
    }

    /// Returns the places that the groups without a first look need. A group that needs none has had its look.
    fn begin_first_looks(&mut self, state: &mut ClusterState) -> BTreeSet<Place> {
        let (mut places, mut finished) = (BTreeSet::new(), Vec::new());
        self.first_looks.clear();
        for (name, group) in state.groups.iter().filter(|(_, group)| is_first_look_due(group, state)) {
            let mut unchecked = state.unchecked_commits(group).peekable();
            if unchecked.peek().is_some() { &mut self.first_looks } else { &mut finished }.push(name.clone());
            places.extend(unchecked);
        }
        end_first_looks(finished, state);
        places
    }

    /// Ends a check: forgets the places that it has not seen. Returns those where one record must be read. The
    /// `unchecked` ones need not have stood still.
    fn due(&mut self, unchecked: &BTreeSet<Place>, now: Instant) -> Vec<Reading> {
        let mut due = Vec::new();
        self.stands.retain(|topic, stands| {
            let is_denied = self.denied.contains(topic);
            stands.places.retain(|&(partition, offset), stand| {
                let Some(Seen { readable: end, has_members }) = stand.seen.take() else { return false };
                // Without members, old records need no explanation.
                let matters = has_members || end > stand.end;
                let waits = end > stand.until && !stand.found && !is_denied;
                let stands_still = now.duration_since(stand.since) >= schedule::STANDSTILL
                    || unchecked.contains(&(topic.clone(), partition, offset));
                if waits && matters && stands_still && due.len() < MOST {
                    stand.since = now;
                    let [place, from] = [offset, stand.until].map(|offset| (topic.clone(), partition, offset));
                    due.push(Reading { place, from, end });
                }
                true
            });
            !stands.places.is_empty()
        });
        due
    }

    /// Stores what was found at a place whose log ended at `end` before it was read.
    fn learn(&mut self, place: &Place, found: Probe, end: i64) {
        let Some(stand) = self.stands.get_mut(&place.0).and_then(|it| it.places.get_mut(&(place.1, place.2))) else {
            return;
        };
        let until = match found {
            Probe::Record { offset, .. } => offset,
            Probe::NothingToRead => end,
        };
        stand.found = matches!(found, Probe::Record { .. });
        stand.until = stand.until.max(until);
    }

    /// Reports, for each group with lag, where no record waits.
    fn tell(&self, state: &mut ClusterState) {
        let mut places = self.stands.values().flat_map(|stands| &stands.places);
        let has_findings = places.any(|((_, offset), stand)| stand.found || stand.until > *offset);
        let mut news = Vec::new();
        for (name, group) in state.groups.iter() {
            let known = group.no_records().filter(|known| !known.is_empty());
            if !has_findings && known.is_none() {
                continue;
            }
            let (mut told, mut has_lag) = (BTreeMap::new(), false);
            for (topic, commits) in state.lagging(group) {
                let stands = self.stands.get(topic);
                let found = |it: Lagging| {
                    has_lag = true;
                    Some((it.partition, stands?.no_records(it.partition, it.next)?))
                };
                let partitions: BTreeMap<i32, NoRecords> = commits.filter_map(found).collect();
                told.extend((!partitions.is_empty()).then(|| (topic.clone(), partitions)));
            }
            if has_lag && known.map_or(!told.is_empty(), |known| *known != told) {
                news.push((name.clone(), told));
            }
        }
        for (name, told) in news {
            state.groups.update(&name, |delta| delta.no_records = Some(told));
        }
    }
}

pub(super) fn is_any_first_look_due(state: &ClusterState) -> bool {
    state.groups.iter().any(|(_, group)| is_first_look_due(group, state))
}

/// Whether a group waits for its first look, and the past of its logs was asked for.
fn is_first_look_due(group: &GroupEntry, state: &ClusterState) -> bool {
    group.awaits_first_look() && (group.is_past_queued || state.settings.past == PastMode::Off)
}

/// Tells the diagnosis that it need not wait for these groups, even if the look was denied or has failed.
fn end_first_looks(groups: Vec<Name>, state: &mut ClusterState) {
    for name in groups {
        if state.groups.get(&name).is_some_and(|group| group.no_records().is_none()) {
            state.groups.update(&name, |delta| delta.no_records = Some(BTreeMap::new()));
        }
    }
}

/// The places that a leader can serve without tiered storage. Each comes with whether its topic is known to be tiered.
async fn on_local_disk(client: &dyn ClusterClient, leader: i32, places: Vec<(Place, bool)>) -> Vec<Place> {
    let mut partitions: Vec<(Name, i32)> = places.iter().map(|(place, _)| (place.0.clone(), place.1)).collect();
    partitions.dedup();
    let starts = client.local_log_starts(leader, &partitions).await;
    let starts: BTreeMap<_, _> = partitions.into_iter().zip(starts).collect();
    let local = places.into_iter().filter(|((topic, partition, offset), is_tiered)| {
        starts.get(&(topic.clone(), *partition)).is_some_and(|start| is_local(*offset, start, *is_tiered))
    });
    local.map(|(place, _)| place).collect()
}

/// Whether an offset is on the leader's disk. The local log start tells, even without DESCRIBE_CONFIGS.
fn is_local(offset: i64, local_start: &Result<i64, CallError>, is_tiered: bool) -> bool {
    local_start.as_ref().map_or(!is_tiered, |start| offset >= *start)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn place(offset: i64) -> Place {
        (Name::new("t"), 0, offset)
    }

    fn reading(offset: i64, from: i64, end: i64) -> Reading {
        Reading { place: place(offset), from: place(from), end }
    }

    impl Standstill {
        /// A check that finds one commit with lag, in the topic with this id.
        fn check_topic(
            &mut self,
            id: u128,
            (next, readable, has_members): (i64, i64, bool),
            now: Instant,
        ) -> Vec<Reading> {
            let commit = Lagging { partition: 0, next, readable, records: readable - next };
            let stands = self.stands.entry("t".into()).or_default();
            stands.see(Some(Uuid::from_u128(id)), [commit].into_iter(), has_members, now);
            self.due(&BTreeSet::new(), now)
        }

        fn check(&mut self, commit: (i64, i64, bool), now: Instant) -> Vec<Reading> {
            self.check_topic(1, commit, now)
        }
    }

    #[test]
    fn a_commit_that_stands_still_is_read_once_while_a_record_waits() {
        let (mut standstill, start) = (Standstill::default(), Instant::now());
        let after = |seconds| start + Duration::from_secs(seconds);
        assert!(standstill.check((5, 9, true), start).is_empty(), "it may move yet");
        assert!(standstill.check((7, 9, true), after(29)).is_empty(), "it moved");
        assert!(standstill.check((7, 9, true), after(40)).is_empty());
        assert_eq!(standstill.check((7, 9, true), after(59)), [reading(7, 7, 9)]);
        assert!(standstill.check((7, 9, true), after(60)).is_empty(), "it was asked");
        standstill.learn(&place(7), Probe::Record { offset: 7, time: None }, 9);
        assert!(standstill.check((7, 900, true), after(600)).is_empty(), "it is known");
    }

    #[test]
    fn where_nothing_waits_the_log_is_read_on_as_it_grows() {
        let (mut standstill, start) = (Standstill::default(), Instant::now());
        let after = |seconds| start + Duration::from_secs(seconds);
        standstill.check((5, 9, true), start);
        assert_eq!(standstill.check((5, 9, true), after(30)), [reading(5, 5, 9)]);
        standstill.learn(&place(5), Probe::NothingToRead, 9);
        let told = |standstill: &Standstill| standstill.stands["t"].no_records(0, 5);
        assert_eq!(told(&standstill), Some(NoRecords { from: 5, until: 9 }));
        assert!(standstill.check((5, 9, true), after(600)).is_empty(), "nothing came");
        assert_eq!(standstill.check((5, 12, true), after(601)), [reading(5, 9, 12)]);
        standstill.learn(&place(5), Probe::Record { offset: 11, time: None }, 12);
        assert_eq!(told(&standstill), Some(NoRecords { from: 5, until: 11 }));
        assert!(standstill.check((5, 10, true), after(602)).is_empty());
        assert_eq!(told(&standstill), None, "a shorter log");
        standstill.learn(&place(5), Probe::NothingToRead, 10);
        assert!(standstill.check_topic(2, (5, 12, true), after(603)).is_empty());
        assert_eq!(told(&standstill), None, "another topic's log");
    }

    #[test]
    fn tiered_storage_is_never_read() {
        assert_eq!([99, 100].map(|offset| is_local(offset, &Ok(100), false)), [false, true]);
        assert_eq!([true, false].map(|is_tiered| is_local(5, &Err(CallError::Timeout), is_tiered)), [false, true]);
    }

    #[test]
    fn of_a_group_without_members_only_new_records_matter() {
        let (mut standstill, start) = (Standstill::default(), Instant::now());
        let later = start + Duration::from_secs(600);
        standstill.check((5, 9, false), start);
        assert!(standstill.check((5, 9, false), later).is_empty());
        assert_eq!(standstill.check((5, 10, false), later).len(), 1);
        standstill.denied.insert("t".into());
        assert!(standstill.check((5, 10, false), later + schedule::STANDSTILL).is_empty());
    }
}
