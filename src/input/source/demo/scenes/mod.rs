//! The scenes of the demo. Each file has one: what happens and when, with a sentence about it. A scene says nothing about
//! figures or screens. Those follow from the simulated cluster.
//!
//! To add a scene, write its file and add it to [`SCENES`]. It then is in the list of scenarios.

mod access;
mod broker;
mod crash;
mod headroom;
mod idle;
mod migration;
mod partitions;
mod rack;
mod retention;
mod skew;
mod storm;
mod transaction;

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use super::Time;
use crate::model::name::safe;

/// The first of them make the tour, in this order. The fault of a broker would spoil all others, and the
/// headroom needs a group that keeps up.
const TOURED: usize = 10;
const SCENES: [&Scene; 12] = [
    &skew::SCENE,
    &idle::SCENE,
    &storm::SCENE,
    &partitions::SCENE,
    &rack::SCENE,
    &migration::SCENE,
    &crash::SCENE,
    &retention::SCENE,
    &transaction::SCENE,
    &access::SCENE,
    &broker::SCENE,
    &headroom::SCENE,
];

/// The name of the scenario that plays all scenes.
const TOUR: &str = "tour";
const ABOUT_TOUR: &str = "Ten scenes in a row, each at its most telling moment";
/// How long the tour shows the first scene and each of the others, in seconds.
const FIRST: Time = 18;
const EACH: Time = 11;
const END_OF_TOUR: Caption = Caption {
    says: "That was the tour. Here is billing again, now and lag-balanced. Look around, or see each scene: lagtop demo --list",
    shows: "groups:billing",
};

/// A lesson. All times are in seconds since it begins. Negative times are in the history that the demo starts with.
struct Scene {
    name: &'static str,
    about: &'static str,
    lasts: Time,
    /// The moment that the tour shows, and what the narrator says about it there.
    moment: (Time, Caption),
    steps: &'static [Step],
}

/// What the narrator says, and the screen that shows it, as in `lagtop snapshot --screen`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Caption {
    pub says: &'static str,
    pub shows: &'static str,
}

struct Step {
    at: Time,
    says: Option<Caption>,
    happens: &'static [Happening],
    /// The time after which it happens again, or 0 if it happens once.
    every: Time,
}

/// Something that happens at a time.
const fn at(at: Time, happens: &'static [Happening]) -> Step {
    Step { at, says: None, happens, every: 0 }
}

impl Step {
    const fn says(self, says: &'static str, shows: &'static str) -> Self {
        Self { says: Some(Caption { says, shows }), ..self }
    }

    const fn every(self, every: Time) -> Self {
        Self { every, ..self }
    }
}

#[derive(Debug, Clone, Copy)]
pub(super) enum Happening {
    /// Something happens to a client of a group. The first one has the number 0.
    Client(&'static str, u32, ClientEvent),
    /// Something happens to a partition of a topic, or to all of them.
    Partition(&'static str, Option<usize>, PartitionEvent),
    /// A topic gets this many more partitions.
    AddPartitions(&'static str, usize),
    StopBroker(i32),
    /// A broker answers the fetches of consumers, or does not.
    ServesFetches(i32, bool),
    /// A broker starts in this rack.
    StartBroker(i32, &'static str),
}

#[derive(Debug, Clone, Copy)]
pub(super) enum ClientEvent {
    Starts,
    Crashes,
    /// It needs this many seconds for one batch of records.
    IsSlow(Time),
    /// It restarts with `group.protocol=consumer` (KIP-848).
    Upgrades,
}

#[derive(Debug, Clone, Copy)]
pub(super) enum PartitionEvent {
    /// It receives this many records per second from now on.
    Receives(u64),
    IsLedBy(i32),
    /// A producer begins a transaction and does not end it.
    BeginsTransaction,
    EndsTransaction,
}

/// A happening with its time in milliseconds, and the time until it happens again (0: never).
#[derive(Debug, Clone, Copy)]
pub(super) struct Scheduled {
    pub at: Time,
    pub what: &'static Happening,
    pub every: Time,
}

/// What the simulated cluster plays, and from when on.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Scenario {
    /// The place in [`SCENES`], or `None` for the tour.
    scene: Option<usize>,
    pub(super) from: Duration,
    /// It stands for the scenarios of [`CLUSTERS`].
    has_clusters: bool,
}

/// The name of the scenario with several clusters, and what each of them plays.
const OF_CLUSTERS: &str = "clusters";
const CLUSTERS: [(&str, &str); 4] =
    [("prod-ap", "migration@end"), ("prod-eu", "skew@end"), ("prod-sa", "access@end"), ("prod-us", "storm@end")];

impl Scenario {
    /// Every scenario by name, with its length and a sentence about it.
    pub fn all() -> impl Iterator<Item = (&'static str, Duration, &'static str)> {
        let tour = (TOUR, Self::default().lasts(), ABOUT_TOUR);
        std::iter::once(tour).chain(SCENES.iter().map(|scene| (scene.name, seconds(scene.lasts), scene.about)))
    }

    /// The name of the scenario that [`Self::all`] leaves out because it has several clusters, and a sentence about it.
    pub(crate) const SEVERAL: (&str, &str) = (OF_CLUSTERS, "Four clusters, as with several profiles: one row for each");

    /// Its clusters by their names, if it has several.
    pub(crate) fn clusters(self) -> impl Iterator<Item = (&'static str, Self)> {
        let all = CLUSTERS.into_iter().filter(move |_| self.has_clusters);
        all.filter_map(|(name, scenario)| Some((name, scenario.parse().ok()?)))
    }

    pub(crate) fn lasts(self) -> Duration {
        seconds(match self.scene {
            Some(scene) => SCENES[scene].lasts,
            None => slot(TOURED),
        })
    }

    /// The scenes, with the second at which each begins.
    fn scenes(self) -> impl Iterator<Item = (Time, &'static Scene)> {
        let played = SCENES
            .into_iter()
            .enumerate()
            .filter(move |(place, _)| self.scene.map_or(*place < TOURED, |one| one == *place));
        // The tour comes to each scene at its moment. By then, the scene has been going on for a while.
        played.map(move |(place, scene)| (if self.scene.is_none() { slot(place) - scene.moment.0 } else { 0 }, scene))
    }

    pub(super) fn happenings(self) -> Vec<Scheduled> {
        let of_step = |begins: Time, step: &'static Step| {
            let (at, every) = ((begins + step.at) * 1000, step.every * 1000);
            step.happens.iter().map(move |what| Scheduled { at, what, every })
        };
        let scenes = self.scenes().flat_map(|(begins, scene)| scene.steps.iter().map(move |step| (begins, step)));
        scenes.flat_map(|(begins, step)| of_step(begins, step)).collect()
    }

    /// What the narrator says, with the times in milliseconds.
    pub(super) fn captions(self) -> Vec<(Time, Caption)> {
        if let Some(scene) = self.scene {
            let steps = SCENES[scene].steps.iter();
            return steps.filter_map(|step| Some((step.at * 1000, step.says?))).collect();
        }
        let moments = SCENES[..TOURED].iter().enumerate().map(|(place, scene)| (slot(place) * 1000, scene.moment.1));
        moments.chain([(slot(TOURED) * 1000, END_OF_TOUR)]).collect()
    }
}

/// When the tour comes to a scene.
fn slot(place: usize) -> Time {
    if place == 0 { 0 } else { FIRST + EACH * (place as Time - 1) }
}

fn seconds(seconds: Time) -> Duration {
    Duration::from_secs(seconds.unsigned_abs())
}

/// The latest moment that a scenario can begin with.
const LATEST: Duration = Duration::from_secs(3600);

impl FromStr for Scenario {
    type Err = String;

    /// `skew`, or `skew@30s` to begin 30 seconds later, or `skew@end`.
    fn from_str(text: &str) -> Result<Self, String> {
        if text == OF_CLUSTERS {
            return Ok(Self { has_clusters: true, ..Self::default() });
        }
        let (name, from) = text.split_once('@').map_or((text, None), |(name, from)| (name, Some(from)));
        let scene = SCENES.iter().position(|scene| scene.name == name);
        if scene.is_none() && name != TOUR {
            let names: Vec<&str> = Self::all().map(|(name, ..)| name).chain([OF_CLUSTERS]).collect();
            return Err(format!("no scenario \"{}\"; there are {}", safe(name), names.join(", ")));
        }
        let whole = Self { scene, ..Self::default() };
        let from = match from {
            None => Duration::ZERO,
            Some("end") => whole.lasts(),
            Some(from) => humantime::parse_duration(from)
                .ok()
                .filter(|from| *from <= LATEST)
                .ok_or("write NAME@30s, at most 1h, or NAME@end")?,
        };
        Ok(Self { from, ..whole })
    }
}

impl fmt::Display for Scenario {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.scene.map_or(if self.has_clusters { OF_CLUSTERS } else { TOUR }, |scene| SCENES[scene].name))?;
        if self.from.is_zero() { Ok(()) } else { write!(f, "@{}", humantime::format_duration(self.from)) }
    }
}
