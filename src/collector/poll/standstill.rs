//! Commits that stand still: whether a record waits there at all. An aborted transaction leaves its records and a
//! marker in the log. A consumer with `read_committed` gets none of them, so it has nothing to commit. lagtop reads one
//! record at such a commit, if it is allowed to and the record is not in tiered storage.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::join_all;
use tokio::time::Instant;
use uuid::Uuid;

use super::calls::{Answer, Call, Calls};
use super::group_table::GroupEntry;
use super::schedule;
use super::state::{ClusterState, TopicConfigs};
use crate::kafka::{self, CallError, ClusterClient, Place, Probed};
use crate::model::{Name, NoRecords, Probe};

/// The shortest time between two checks of all commits.
const EVERY: Duration = Duration::from_secs(10);
/// The most places that are read at a time.
const MOST: usize = 250;
const DEADLINE: Duration = Duration::from_secs(5);

/// Commits with lag, by the place of the first record that may wait.
#[derive(Debug, Default)]
pub(super) struct Standstill {
    stands: BTreeMap<Place, Stand>,
    /// Topics that lagtop is not allowed to read.
    denied: BTreeSet<Name>,
    looked: Option<Instant>,
    /// What is being read: for which place, from where, and where its log ended.
    reading: Vec<Reading>,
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
    topic: Option<Uuid>,
}

/// The groups whose commit is at a place.
#[derive(Debug)]
struct Lagging {
    groups: Vec<Name>,
    /// How far a consumer with `read_committed` can read.
    end: i64,
    /// Whether one of the groups has members.
    has_members: bool,
    /// The topic's id, if it is known.
    topic: Option<Uuid>,
}

#[derive(Debug, PartialEq, Eq)]
struct Reading {
    place: Place,
    from: Place,
    end: i64,
}

impl Standstill {
    /// Reads one record at each commit that stands still, if a check is due.
    pub(super) fn ask(&mut self, configs: &BTreeMap<Name, TopicConfigs>, calls: &mut Calls, state: &mut ClusterState) {
        let now = Instant::now();
        let lately = self.looked.is_some_and(|looked| now.duration_since(looked) < EVERY);
        if lately || calls.is_in_flight(&Call::Standstill) {
            return;
        }
        self.looked = Some(now);
        let lagging = lagging(state);
        self.reading = self.due(&lagging, now);
        // If the log was replaced, what was reported about the old one must go.
        self.tell(&lagging, state);
        if self.reading.is_empty() {
            return;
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
        self.tell(&lagging(state), state);
    }

    /// Updates where the commits with lag are. Returns the places where one record must be read.
    fn due(&mut self, lagging: &BTreeMap<Place, Lagging>, now: Instant) -> Vec<Reading> {
        // A shorter log, or one with another topic id, is a new log.
        self.stands.retain(|place, stand| {
            lagging.get(place).is_some_and(|lagging| lagging.topic == stand.topic && lagging.end >= stand.until)
        });
        let mut due = Vec::new();
        for (place, Lagging { end, has_members, topic, .. }) in lagging {
            let fresh = Stand { since: now, end: *end, until: place.2, found: false, topic: *topic };
            let stand = self.stands.entry(place.clone()).or_insert(fresh);
            // Without members, old records need no explanation.
            let matters = *has_members || *end > stand.end;
            let waits = *end > stand.until && !stand.found && !self.denied.contains(&place.0);
            if waits && matters && due.len() < MOST && now.duration_since(stand.since) >= schedule::STANDSTILL {
                stand.since = now;
                let from = (place.0.clone(), place.1, stand.until);
                due.push(Reading { place: place.clone(), from, end: *end });
            }
        }
        due
    }

    /// Stores what was found at a place whose log ended at `end` before it was read.
    fn learn(&mut self, place: &Place, found: Probe, end: i64) {
        let Some(stand) = self.stands.get_mut(place) else { return };
        let until = match found {
            Probe::Record { offset, .. } => offset,
            Probe::NothingToRead => end,
        };
        stand.found = matches!(found, Probe::Record { .. });
        stand.until = stand.until.max(until);
    }

    /// Reports, for each group with lag, where no record waits.
    fn tell(&self, lagging: &BTreeMap<Place, Lagging>, state: &mut ClusterState) {
        let has_findings = self.stands.iter().any(|(place, stand)| stand.found || stand.until > place.2);
        if !has_findings && state.groups.iter().all(|(_, group)| group.no_records().is_none_or(BTreeMap::is_empty)) {
            return;
        }
        let mut of_groups: BTreeMap<&Name, Vec<&Place>> = BTreeMap::new();
        for (place, Lagging { groups, .. }) in lagging {
            for group in groups {
                of_groups.entry(group).or_default().push(place);
            }
        }
        for (group, places) in of_groups {
            let told = self.no_records(places.into_iter());
            let known = state.groups.get(group).and_then(GroupEntry::no_records);
            if known.map_or(!told.is_empty(), |known| *known != told) {
                state.groups.update(group, |delta| delta.no_records = Some(told));
            }
        }
    }

    /// The commits of a group at which no record waits.
    fn no_records<'a>(&self, of: impl Iterator<Item = &'a Place>) -> BTreeMap<Name, BTreeMap<i32, NoRecords>> {
        let mut topics: BTreeMap<Name, BTreeMap<i32, NoRecords>> = BTreeMap::new();
        for place in of {
            let until = self.stands.get(place).map_or(place.2, |stand| stand.until);
            // An empty range says that a record waits at the commit itself.
            if until > place.2 || self.stands.get(place).is_some_and(|stand| stand.found) {
                topics.entry(place.0.clone()).or_default().insert(place.1, NoRecords { from: place.2, until });
            }
        }
        topics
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

/// The places of the commits with lag.
fn lagging(state: &ClusterState) -> BTreeMap<Place, Lagging> {
    let mut places: BTreeMap<Place, Lagging> = BTreeMap::new();
    for super::state::Lagging { group, place, readable, .. } in state.lagging() {
        let lagging = places.entry(place).or_insert_with_key(|place| {
            let topic = state.newest(|state| state.topics.get(&place.0)?.id);
            Lagging { groups: Vec::new(), end: readable, has_members: false, topic }
        });
        lagging.has_members = lagging.has_members || state.groups.get(&group).is_some_and(GroupEntry::has_members);
        lagging.groups.push(group);
    }
    places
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

    fn lagging(offset: i64, end: i64, has_members: bool) -> BTreeMap<Place, Lagging> {
        BTreeMap::from([(
            place(offset),
            Lagging { groups: vec!["g".into()], end, has_members, topic: Some(Uuid::from_u128(1)) },
        )])
    }

    #[test]
    fn a_commit_that_stands_still_is_read_once_while_a_record_waits() {
        let (mut standstill, start) = (Standstill::default(), Instant::now());
        let after = |seconds| start + Duration::from_secs(seconds);
        assert!(standstill.due(&lagging(5, 9, true), start).is_empty(), "it may move yet");
        assert!(standstill.due(&lagging(7, 9, true), after(29)).is_empty(), "it moved");
        assert!(standstill.due(&lagging(7, 9, true), after(40)).is_empty());
        assert_eq!(standstill.due(&lagging(7, 9, true), after(59)), [reading(7, 7, 9)]);
        assert!(standstill.due(&lagging(7, 9, true), after(60)).is_empty(), "it was asked");
        standstill.learn(&place(7), Probe::Record { offset: 7, time: None }, 9);
        assert!(standstill.due(&lagging(7, 900, true), after(600)).is_empty(), "it is known");
    }

    #[test]
    fn where_nothing_waits_the_log_is_read_on_as_it_grows() {
        let (mut standstill, start) = (Standstill::default(), Instant::now());
        let after = |seconds| start + Duration::from_secs(seconds);
        standstill.due(&lagging(5, 9, true), start);
        assert_eq!(standstill.due(&lagging(5, 9, true), after(30)), [reading(5, 5, 9)]);
        standstill.learn(&place(5), Probe::NothingToRead, 9);
        let told = |standstill: &Standstill| standstill.no_records([place(5)].iter())["t"][&0];
        assert_eq!(told(&standstill), NoRecords { from: 5, until: 9 });
        assert!(standstill.due(&lagging(5, 9, true), after(600)).is_empty(), "nothing came");
        assert_eq!(standstill.due(&lagging(5, 12, true), after(601)), [reading(5, 9, 12)]);
        standstill.learn(&place(5), Probe::Record { offset: 11, time: None }, 12);
        assert_eq!(told(&standstill), NoRecords { from: 5, until: 11 });
        let another = Lagging { topic: Some(Uuid::from_u128(2)), ..lagging(5, 12, true).remove(&place(5)).unwrap() };
        let another = BTreeMap::from([(place(5), another)]);
        assert!(standstill.due(&another, after(602)).is_empty());
        assert!(standstill.no_records([place(5)].iter()).is_empty(), "another topic's log");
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
        standstill.due(&lagging(5, 9, false), start);
        assert!(standstill.due(&lagging(5, 9, false), later).is_empty());
        assert_eq!(standstill.due(&lagging(5, 10, false), later).len(), 1);
        standstill.denied.insert("t".into());
        assert!(standstill.due(&lagging(5, 10, false), later + schedule::STANDSTILL).is_empty());
    }
}
