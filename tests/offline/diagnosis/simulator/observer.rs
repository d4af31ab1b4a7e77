//! The frames that a collector would send about a simulation, and the monitor that folds them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use lagtop::internal::diagnosis::{GroupRule, GroupView, Monitor, Preferences};
use lagtop::internal::frame::{Frame, Hello, Stamped};
use lagtop::internal::model::{
    At, Cluster, Column, Commit, Commits, Description, Group, GroupKind, GroupPast, GroupState, Listing, Member, Name,
    Partition, Past, PastCommit, Presence, Progress, Snapshot, Topic, TopicOffsets, Wall,
};

use super::{CommitStyle, Log, Simulation, TICK_MS};

pub(crate) const EPOCH: Wall = Wall(1_800_000_000_000);

/// One run of lagtop.
#[derive(Clone)]
pub(crate) struct Observer {
    pub monitor: Monitor,
    /// The polls of its collector.
    polls: u64,
    /// How many copies of the group it watches beside it.
    pub copies: usize,
    /// As with `--history off`.
    pub lacks_history: bool,
}

impl Default for Observer {
    fn default() -> Self {
        Self::with(Monitor::default())
    }
}

impl Observer {
    pub(crate) fn with(monitor: Monitor) -> Self {
        Self { monitor: monitor.with_packed_groups(), polls: 0, copies: 0, lacks_history: false }
    }

    fn begin_poll(&mut self, simulation: &Simulation, reads_log: bool) {
        let at = At(simulation.now_ms);
        if self.polls == 0 {
            // Advice has commands only if it knows an address.
            self.monitor.fold(Frame::Hello(Hello {
                started: EPOCH,
                cluster: "broker:9092".into(),
                ..Hello::default()
            }));
            if simulation.now_ms > 120_000 && !self.lacks_history {
                self.monitor.fold(Frame::Past(Stamped { at, body: simulation.past(reads_log) }));
            }
        }
        self.polls += 1;
    }

    /// Polls once, and returns the group.
    pub(crate) fn poll(&mut self, simulation: &Simulation, reads_log: bool) -> Arc<GroupView> {
        self.begin_poll(simulation, reads_log);
        let at = At(simulation.now_ms);
        let mut body = simulation.snapshot(reads_log, self.polls);
        let group = body.groups[&Name::new("g")].clone();
        body.groups.extend((0..self.copies).map(|copy| (Name::new(format!("g{copy}")), group.clone())));
        self.monitor.fold(Frame::Full(Stamped { at, body }));
        self.monitor.view().unpacked().groups.remove(0)
    }

    /// Replaces the collector. The new one knows no groups at first.
    pub(crate) fn restart_collector(&mut self, simulation: &Simulation) {
        let body = Snapshot { progress: Some(Progress::default()), ..Snapshot::default() };
        self.monitor.fold(Frame::Full(Stamped { at: At(simulation.now_ms), body }));
        self.polls = 0;
    }
}

impl Simulation {
    /// Watches from now on as with `--group g --time-lag`.
    pub(crate) fn set_own_limit(&mut self, seconds: u64) {
        let mut rule = GroupRule::without_settings(globset::Glob::new("g").expect("a glob"));
        rule.max_time_lag = Some(Duration::from_secs(seconds));
        self.observer = Observer::with(Monitor::with_group_rules(Preferences::default(), vec![rule]));
    }

    /// Polls for this many seconds, and returns the group after each poll.
    pub(crate) fn watch(&mut self, seconds: i64) -> Vec<Arc<GroupView>> {
        let mut observer = std::mem::take(&mut self.observer);
        let polls = (0..(seconds / self.poll_seconds).max(1)).map(|_| {
            self.run(self.poll_seconds);
            let group = observer.poll(self, self.reads_log);
            super::score::assert_consistent(&group);
            let age = group.time_lag.at_least().unwrap_or_default().as_millis() as i64;
            assert!(self.event_time || age <= self.now_ms, "no record is older than its topic");
            group
        });
        let polls = polls.collect();
        self.observer = observer;
        polls
    }

    /// Like [`Self::watch`], for a group whose `other` members read a second topic with this name.
    pub(crate) fn watch_beside(&mut self, other: &mut Self, topic: &str, seconds: i64) -> Vec<Arc<GroupView>> {
        let (simulated, topic) = (Name::new("t"), Name::new(topic));
        let poll_seconds = self.poll_seconds;
        let poll = |_| {
            self.run(self.poll_seconds);
            other.run(self.poll_seconds);
            let mut observer = std::mem::take(&mut self.observer);
            observer.begin_poll(self, self.reads_log);
            self.observer = observer;
            let [mut body, added] = [&*self, &*other].map(|it| it.snapshot(self.reads_log, self.observer.polls));
            body.topics.insert(topic.clone(), added.topics[&simulated].clone());
            body.offsets.insert(topic.clone(), added.offsets[&simulated].clone());
            let (group, added) = (
                body.groups.values_mut().next().expect("a group"),
                added.groups.into_values().next().expect("a group"),
            );
            let commits = added.commits.expect("commits").topics[&simulated].clone();
            group.commits.as_mut().expect("commits").topics.insert(topic.clone(), commits);
            let members = added.description.expect("members").members.into_iter().map(|member| Member {
                id: Name::new(format!("other-{}", member.id)),
                subscription: Some([topic.clone()].into_iter().collect()),
                assignment: member.assignment.map(|own| [(topic.clone(), own[&simulated].clone())].into()),
                ..member
            });
            group.description.as_mut().expect("members").members.extend(members);
            self.observer.monitor.fold(Frame::Full(Stamped { at: At(self.now_ms), body }));
            self.observer.monitor.view().unpacked().groups.remove(0)
        };
        (0..seconds / poll_seconds).map(poll).collect()
    }

    /// What the collector finds out about the time before its first poll.
    pub(super) fn past(&self, reads_log: bool) -> Past {
        let history = self.now_ms - 3_600_000..self.now_ms;
        let ends = |log: &Log| {
            let mut times = [3600, 900, 300, 120, 60].map(|age| self.now_ms - 1000 * age).to_vec();
            // The collector narrows down when the record at the commit was written.
            let written = log.ends.partition_point(|end| *end <= log.commit().1) as i64 * TICK_MS;
            let error = ((self.now_ms - written) / 40).max(1000);
            let narrowed = [written - error, written + error].into_iter();
            times.extend(narrowed.filter(|at| history.contains(at) && !self.event_time));
            times.sort_unstable();
            let end = |at: i64| if self.event_time { log.end } else { log.ends[(at / TICK_MS) as usize] };
            times.into_iter().filter(|at| *at >= 0).map(|at| (At(at), end(at))).collect()
        };
        let commits = |log: &Log| {
            let (mut trail, mut moved) = (Vec::new(), (At(0), 0));
            for &(at, offset) in &log.commits {
                let since = if offset == moved.1 { at } else { std::mem::replace(&mut moved, (at, offset)).0 };
                let commit = PastCommit { at, offset, count: 1, pause_ms: (at.0 - since.0) as u32 };
                commit.add_to(&mut trail, At(self.now_ms), 1);
            }
            trail
        };
        let empty = (!self.running && !self.standalone).then_some(At(self.last_ran_ms + TICK_MS));
        let group = GroupPast { commits: self.by_partition(commits), empty, ..GroupPast::default() };
        let groups = reads_log.then(|| ("g".into(), group)).into_iter().collect();
        Past { ends: self.by_partition(ends), groups, coordinators: EPOCH, ..Past::default() }
    }

    fn by_partition<T>(&self, of: impl Fn(&Log) -> T) -> BTreeMap<Name, BTreeMap<i32, T>> {
        [("t".into(), (0..).zip(self.logs.iter().map(of)).collect())].into()
    }

    pub(crate) fn snapshot(&self, reads_log: bool, polls: u64) -> Snapshot {
        let at = At(self.now_ms);
        let column = |of: fn(&Log) -> i64| {
            Some(Column { at, values: self.logs.iter().map(|log| Some(of(log))).collect(), ..Column::default() })
        };
        let joined = self.running && !self.standalone && !self.consumers.is_empty();
        let is_rebalancing = self.now_ms < self.rebalancing_until_ms;
        let members = self.consumers.iter().filter(|_| joined).map(|consumer| Member {
            id: Name::new(format!("c{:03}-{}", consumer.id, self.restarts)),
            subscription: Some([Name::new("t")].into_iter().collect()),
            assignment: (!is_rebalancing)
                .then(|| [("t".into(), consumer.partitions.iter().map(|it| *it as i32).collect())].into()),
            ..Member::default()
        });
        let commits = self.by_partition(|log| {
            let (at, offset) = log.commit();
            Commit { offset, committed_at: reads_log.then(|| EPOCH.at(at)), ..Commit::default() }
        });
        let description = Description {
            state: match (joined, is_rebalancing) {
                (false, _) => GroupState::Empty,
                (true, true) => GroupState::PreparingRebalance,
                (true, false) => GroupState::Stable,
            },
            assignor: Some("range".into()),
            simple: self.standalone,
            members: members.collect(),
            ..Description::default()
        };
        let group = Group {
            kind: if matches!(self.style, CommitStyle::Background) { GroupKind::Consumer } else { GroupKind::Classic },
            description: Some(description),
            described_at: Some(at),
            commits: Some(Commits { topics: commits }),
            commits_at: Some(at),
            ..Group::default()
        };
        let partitions = vec![Partition { leader: Some(1), ..Partition::default() }; self.logs.len()];
        let offsets =
            TopicOffsets { start: column(|log| log.start), end: column(|log| log.end), ..TopicOffsets::default() };
        let interval_ms = self.poll_seconds as u64 * 1000;
        Snapshot {
            cluster: Some(Cluster::default()),
            listing: Some(Listing { complete: true, ..Listing::default() }),
            progress: Some(Progress { polls, all_seen: true, interval_ms, ..Progress::default() }),
            topics: [("t".into(), Topic { presence: Presence::Present, partitions, ..Topic::default() })].into(),
            offsets: [("t".into(), offsets)].into(),
            groups: [("g".into(), group)].into(),
            ..Snapshot::default()
        }
    }
}
