//! The frames that a collector would write if it watched the simulated cluster. This is pure: time is an argument.

use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

use super::cast::{CLUSTER, DELETED, GROUPS};
use super::scenes::Caption;
use super::simulation::Simulation;
use super::{Options, Selected, Time, facts, polls};
use crate::input::collector::leave_out;
use crate::model::frame::order::{Isolation, LogMode};
use crate::model::frame::{FORMAT, Frame, Hello, Level, Note, Stamped};
use crate::model::{
    At, Cluster, Column, Group, Listing, MemberNames, Name, Progress, Scope, Snapshot, Topic, TopicOffsets, Wall,
    millis,
};

/// The same intervals as in the live collector.
const FULL_EVERY: Duration = Duration::from_secs(300);
const LISTING_EVERY: Duration = Duration::from_secs(10);
const STARTS_EVERY: Duration = Duration::from_secs(30);

/// A simulated cluster that is being watched.
pub struct Frames {
    pub(super) simulation: Simulation,
    options: Options,
    /// The simulation's time at the stream's time 0.
    begins: Time,
    /// The poll interval in milliseconds, as the frames report it.
    pub interval_ms: u64,
    /// Whether the facts are current. It is false while the history is sent.
    pub live: bool,
    /// What the narrator has not said yet.
    captions: VecDeque<(Time, Caption)>,
    /// Everything that was sent so far.
    pub(super) known: Snapshot,
    at: At,
    polls: u64,
    last_full: Option<At>,
}

impl Frames {
    pub fn new(options: Options) -> Self {
        let begins = millis(options.scenario.from) as Time - millis(options.history) as Time;
        let captions = if options.captions { options.scenario.captions() } else { Vec::new() };
        Self {
            simulation: Simulation::new(options.seed, &options.scenario, Wall(options.started.0 - begins)),
            begins,
            interval_ms: millis(options.interval),
            live: true,
            captions: captions.into(),
            known: Snapshot::default(),
            at: At::default(),
            polls: 0,
            last_full: None,
            options,
        }
    }

    /// The first frame. `started` is the wall clock at time 0.
    pub fn hello(started: Wall) -> Frame {
        Frame::Hello(Hello {
            format: FORMAT,
            version: env!("CARGO_PKG_VERSION").to_owned(),
            started,
            cluster: Name::new(CLUSTER),
            simulated: true,
            pseudonyms: false,
        })
    }

    /// What a dashboard has seen until now: the frames of each poll, oldest first.
    pub fn history(&mut self) -> impl Iterator<Item = Vec<Frame>> + '_ {
        self.live = false;
        polls(self.options.history, self.options.scenario.from).into_iter().map(|(time, step)| {
            self.interval_ms = millis(step);
            self.look(time)
        })
    }

    /// The frames of one poll at this time of the stream: what happened since the last one, and the facts.
    pub fn look(&mut self, time: Duration) -> Vec<Frame> {
        let facts = self.poll(At::default().plus(time));
        self.happened().into_iter().chain([facts]).collect()
    }

    /// The frame of a poll at `at`, which must not be earlier than the last one. The first frame is full, and so is one
    /// every 5 minutes. The others only have what changed. Send what [`Self::happened`] returns first.
    pub fn poll(&mut self, at: At) -> Frame {
        self.at = self.at.max(at);
        self.simulation.advance(self.begins + millis(self.at.since(At::default())) as Time);
        let seen = self.selected(self.snapshot());
        let names = if self.options.names_members { facts::pod_names(&seen) } else { MemberNames::new() };
        let mut news = news(&self.known, seen);
        news.member_names.clone_from(&names);
        news.member_names.retain(|group, names| self.known.member_names.get(group) != Some(names));
        self.polls += 1;
        news.progress = Some(Progress {
            polls: self.polls,
            all_seen: self.live,
            interval_ms: self.interval_ms,
            took_ms: 0,
            delay_ms: 0,
            read_committed: self.options.isolation == Isolation::ReadCommitted,
        });
        self.known.apply(news.clone());
        self.known.member_names = names;
        if self.last_full.is_none_or(|last| self.at.since(last) >= FULL_EVERY) {
            self.last_full = Some(self.at);
            return Frame::Full(Stamped { at: self.at, body: self.known.clone() });
        }
        Frame::Partial(Stamped { at: self.at, body: news })
    }

    /// What happened until the last poll: events of the coordinator log, and what the narrator says now.
    pub(crate) fn happened(&mut self) -> Vec<Frame> {
        let begins = self.begins;
        let at = |time: Time| At::default().plus(Duration::from_millis(u64::try_from(time - begins).unwrap_or(0)));
        let events = self.simulation.log.take_events().into_iter();
        let events =
            events.filter(|(_, event)| self.reads_log() && is_selected(self.options.groups.as_ref(), &event.group));
        let mut frames: Vec<Frame> =
            events.map(|(time, body)| Frame::Event(Stamped { at: at(time).min(self.at), body })).collect();
        let now = begins + millis(self.at.since(At::default())) as Time;
        let mut said = None;
        while let Some((_, caption)) = self.captions.front().filter(|(time, _)| self.live && *time <= now) {
            said = Some(*caption);
            self.captions.pop_front();
        }
        frames.extend(said.map(|Caption { says, shows }| {
            let body = Note { shows: Some(Name::new(shows)), ..Note::new(Level::Info, says) };
            Frame::Note(Stamped { at: self.at, body })
        }));
        frames
    }

    fn reads_log(&self) -> bool {
        self.options.log != LogMode::Off
    }

    /// Everything that a collector would know now if it had just asked for all of it.
    fn snapshot(&self) -> Snapshot {
        let (Simulation { cluster, groups, log, .. }, at) = (&self.simulation, self.at);
        let mut snapshot = Snapshot {
            cluster: Some(facts::cluster(cluster, at)),
            listing: Some(Listing { observed_at: at, total: GROUPS.len(), complete: true }),
            log: self.reads_log().then(|| facts::progress(log, at)),
            problems: Some(facts::problems()),
            ..Snapshot::default()
        };
        for topic in &cluster.topics {
            snapshot.topics.insert(topic.name.clone(), facts::topic(topic, at));
            if snapshot.topics[&topic.name].id.is_some() {
                snapshot.offsets.insert(topic.name.clone(), facts::offsets(topic, at));
            }
        }
        snapshot.topics.insert(Name::new(DELETED.1), facts::gone_topic(at));
        for group in groups {
            let facts = facts::group(group, log, at);
            let facts = if self.reads_log() { facts } else { facts::without_log(facts) };
            snapshot.groups.insert(group.name.clone(), facts);
        }
        snapshot
    }

    /// The selected groups, and the selected topics among those that they read.
    fn selected(&self, mut seen: Snapshot) -> Snapshot {
        let Options { groups, topics, named, .. } = &self.options;
        let has_topic = |name: &Name| is_selected(topics.as_ref(), name);
        seen.groups.retain(|name, _| is_selected(groups.as_ref(), name));
        for group in seen.groups.values_mut() {
            group.description.iter_mut().for_each(|description| leave_out(description, has_topic));
            group.commits.iter_mut().for_each(|commits| commits.topics.retain(|topic, _| has_topic(topic)));
        }
        let read: BTreeSet<Name> = seen.groups.values().flat_map(Group::topics).chain(named).cloned().collect();
        let is_read = |name: &Name| read.contains(name) && (has_topic(name) || named.contains(name));
        seen.topics.retain(|name, _| is_read(name));
        seen.offsets.retain(|name, _| is_read(name));
        if let Some(problems) = &mut seen.problems {
            problems.retain(|problem| !matches!(&problem.scope, Scope::Topic(name) if !is_read(name)));
            problems.extend(self.options.near_miss.clone());
        }
        seen
    }
}

fn is_selected(selected: Option<&Selected>, name: &Name) -> bool {
    selected.is_none_or(|selected| selected(name))
}

/// The part of `seen` that a collector would send if it had already sent `known`.
fn news(known: &Snapshot, seen: Snapshot) -> Snapshot {
    let listed = known.listing.zip(seen.listing);
    let is_listing_due = listed.is_none_or(|(last, now)| now.observed_at.since(last.observed_at) >= LISTING_EVERY);
    let is_cluster_new = |now: &Cluster| {
        let same = |known: &Cluster| Cluster { observed_at: now.observed_at, ..known.clone() } == *now;
        !known.cluster.as_ref().is_some_and(same)
    };
    let is_topic_new = |name: &Name, now: &Topic| {
        let same = |known: &Topic| Topic { observed_at: now.observed_at, ..known.clone() } == *now;
        !known.topics.get(name).is_some_and(same)
    };
    let offsets = |(name, now): (Name, TopicOffsets)| {
        let told = known.offsets.get(&name);
        let is_due =
            |now: &Column, told: Option<&Column>| told.is_none_or(|told| now.at.since(told.at) >= STARTS_EVERY);
        let start = now.start.filter(|start| is_due(start, told.and_then(|told| told.start.as_ref())));
        // While a transaction is open, every poll asks for it.
        let is_open = now.stable.as_ref().map(|stable| &stable.values) != now.end.as_ref().map(|end| &end.values);
        let stable = now.stable.filter(|stable| is_open || is_due(stable, told.and_then(|told| told.stable.as_ref())));
        (name, TopicOffsets { start, stable, end: now.end })
    };
    let group = |(name, now): (Name, Group)| {
        let told = known.groups.get(&name);
        let group = Group {
            listed_state: now.listed_state.filter(|_| is_listing_due),
            description: now.description.filter(|now| told.and_then(|told| told.description.as_ref()) != Some(now)),
            commits: now.commits.filter(|now| told.and_then(|told| told.commits.as_ref()) != Some(now)),
            configs: now.configs.filter(|now| told.and_then(|told| told.configs.as_ref()) != Some(now)),
            ..now
        };
        (name, group)
    };
    Snapshot {
        cluster: seen.cluster.filter(is_cluster_new),
        listing: seen.listing.filter(|_| is_listing_due),
        log: seen.log,
        topics: seen.topics.into_iter().filter(|(name, topic)| is_topic_new(name, topic)).collect(),
        offsets: seen.offsets.into_iter().map(offsets).collect(),
        groups: seen.groups.into_iter().map(group).collect(),
        problems: seen.problems.filter(|now| known.problems.as_ref() != Some(now)),
        ..Snapshot::default()
    }
}
