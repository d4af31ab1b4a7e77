//! The exact time lag. When everything else is known, lagtop reads one record at each commit that has lag, once.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::calls::{Answer, Call, Calls};
use super::state::ClusterState;
use crate::input::collector::causes::{Cause, explain};
use crate::input::collector::permissions::Permission;
use crate::input::collector::wall_now;
use crate::input::kafka::{self, CallError, Place, Probed};
use crate::model::frame::order::Isolation;
use crate::model::{Missing, Name, Probes, Scope, Wall};

/// The most partitions of groups that are read.
const MOST: usize = 2000;
/// The longest time that reading may take.
const DEADLINE: Duration = Duration::from_secs(5);
/// How long a poll waits for the records. The client also needs time to end.
pub(super) const MAX_WAIT: Duration = Duration::from_secs(7);

/// How far the probe has come.
#[derive(Default)]
pub(super) enum Probe {
    /// The user did not ask for it, or it is done.
    #[default]
    Over,
    Wanted,
    Reading(Lagging),
}

/// The commits with lag whose records are read.
#[derive(Default)]
pub(super) struct Lagging {
    /// When reading began.
    at: Wall,
    /// The groups whose commit is at each place.
    groups: BTreeMap<Place, Vec<Name>>,
    /// The number of partitions beyond the limit.
    left_out: usize,
}

impl Probe {
    pub(super) fn is_over(&self) -> bool {
        matches!(self, Self::Over)
    }

    /// Reads the records at the commits, if the user asked for that. Everything else must be known.
    pub(super) fn ask(&mut self, calls: &mut Calls, state: &ClusterState) {
        if !matches!(self, Self::Wanted) {
            return;
        }
        let lagging = Lagging::of(state);
        let places: Vec<Place> = lagging.groups.keys().cloned().collect();
        *self = Self::Reading(lagging);
        let properties = state.settings.properties.clone();
        let read_committed = state.settings.isolation == Isolation::ReadCommitted;
        calls.ask(Call::Probe, |_| async move {
            let read = move || kafka::probe(&properties, &places, read_committed, DEADLINE);
            Answer::Probe(match tokio::task::spawn_blocking(read).await {
                Ok(read) => read.map_err(|error| Name::from(error.to_string())),
                Err(error) => Err(Name::from(error.to_string())),
            })
        });
    }

    /// Takes the records. An error says why nothing could be read.
    pub(super) fn take(&mut self, answer: Result<Probed, Name>, state: &mut ClusterState) {
        let Self::Reading(Lagging { at, groups, left_out }) = std::mem::take(self) else { return };
        let (read, failure) = match answer {
            Ok(read) => (read, None),
            Err(failure) => (Probed::new(), Some(failure)),
        };
        let mut probes: BTreeMap<Name, Probes> =
            state.groups.names().map(|group| (group.clone(), Probes { at, ..Probes::default() })).collect();
        let mut failed = BTreeMap::new();
        let mut late = BTreeSet::new();
        for (place, groups) in groups {
            match read.get(&place) {
                Some(Ok(probe)) => {
                    for group in groups {
                        if let Some(probes) = probes.get_mut(&group) {
                            probes.topics.entry(place.0.clone()).or_default().insert(place.1, *probe);
                        }
                    }
                }
                Some(Err(error)) => _ = failed.insert(place.0, error.clone()),
                None => _ = late.insert(place),
            }
        }
        for (topic, error) in failed {
            topic_failed(&topic, &error, state);
        }
        let text = match failure {
            Some(failure) => Some(failure.raw().to_owned()),
            None if left_out > 0 => Some(format!("skipped {left_out} partitions with lag (limit {MOST})")),
            None if late.is_empty() => None,
            None => Some(format!("{} partitions did not answer within {} s", late.len(), DEADLINE.as_secs())),
        };
        if let Some(text) = text {
            let remedy = (left_out > 0).then(|| "select fewer groups or topics".to_owned());
            let cause = Cause { text: Name::from(text), remedy, lasting: false };
            state.problems.set(Scope::Cluster, Missing::Record, cause, state.clock.now());
        }
        for (group, probes) in probes {
            state.groups.update(&group, |delta| delta.probes = Some(probes));
        }
    }
}

fn topic_failed(topic: &Name, error: &CallError, state: &mut ClusterState) {
    let scope = Scope::Topic(topic.clone());
    let authorizer = state.problems.authorizer();
    let mut cause = explain(&scope, error, authorizer);
    if error.is_denied() {
        cause.text = Name::new("not authorized to read the topic");
        cause.remedy = Some(authorizer.remedy(Permission::ReadTopic, &format!("topic {topic}")));
    }
    state.problems.set(scope, Missing::Record, cause, state.clock.now());
}

impl Lagging {
    /// The commits with lag, up to the limit.
    fn of(state: &ClusterState) -> Self {
        let mut lagging = Self { at: wall_now(), ..Self::default() };
        let mut count = 0;
        for (name, group) in state.groups.iter() {
            for (topic, commits) in state.lagging(group) {
                for commit in commits {
                    count += 1;
                    if count <= MOST {
                        lagging
                            .groups
                            .entry((topic.clone(), commit.partition, commit.next))
                            .or_default()
                            .push(name.clone());
                    }
                }
            }
        }
        lagging.left_out = count.saturating_sub(MOST);
        lagging
    }
}
