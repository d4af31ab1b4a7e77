//! Random runs against one file: none may lose the incident of a service that is dead.

use fastrand::Rng;

use super::*;
use crate::model::frame::{FORMAT, Frame, Hello, Stamped};
use crate::model::{
    At, Cluster, Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Member, Partition,
    Presence, Progress, Snapshot, Topic, TopicOffsets,
};

const MINUTE: i64 = 60_000;
const DAY: i64 = 1440 * MINUTE;
/// When the consumers of `billing` die, in each cluster.
const DEATH: i64 = 1_700_000_000_000;

#[derive(Debug, Clone, Copy)]
struct Run {
    cluster: &'static str,
    /// The true time of its start, and how far its clock is off.
    start: i64,
    clock_error: i64,
    polls: i64,
    is_live: bool,
    selects_group: bool,
    /// The topics of the group, and the patterns of `--topic`.
    reads: &'static str,
    topics: &'static str,
    time_lag: Duration,
}

impl Run {
    fn snapshot(self, poll: i64) -> Frame {
        let (at, id) = (At(poll * MINUTE), Name::new("billing"));
        let now = self.start + at.0;
        let mut body = Snapshot {
            cluster: Some(Cluster { id: Some(self.cluster.into()), ..Cluster::default() }),
            listing: Some(Listing { observed_at: at, total: 1, complete: true }),
            progress: Some(Progress {
                polls: 1 + poll as u64,
                all_seen: true,
                interval_ms: MINUTE as u64,
                ..Progress::default()
            }),
            ..Snapshot::default()
        };
        let mut description = Description { state: GroupState::Empty, ..Description::default() };
        let mut commits = Commits::default();
        let patterns = scope(self.topics, self.is_live).topics;
        let is_read =
            |topic: &Name| patterns.is_empty() || patterns.iter().any(|pattern| pattern.is_match(topic.raw()));
        let topics: Vec<Name> = self.reads.split(' ').map(Name::new).filter(is_read).collect();
        if now < DEATH && !topics.is_empty() {
            let assignment = Some(topics.iter().map(|topic| (topic.clone(), [0].into())).collect());
            (description.state, description.members) =
                (GroupState::Stable, vec![Member { id: "m".into(), assignment, ..Member::default() }]);
        }
        for topic in topics {
            commits.topics.insert(topic.clone(), [(0, Commit { offset: now.min(DEATH), ..Commit::default() })].into());
            let end = Some(Column { at, asked: Some(at), values: vec![Some(now)], ..Column::default() });
            let partitions = vec![Partition { leader: Some(1), ..Partition::default() }];
            body.topics.insert(topic.clone(), Topic { presence: Presence::Present, partitions, ..Topic::default() });
            body.offsets.insert(topic, TopicOffsets { end, ..TopicOffsets::default() });
        }
        let group = Group {
            kind: GroupKind::Classic,
            described_at: Some(at),
            description: Some(description),
            commits_at: Some(at),
            commits: Some(commits),
            ..Group::default()
        };
        body.groups.extend(self.selects_group.then_some((id, group)));
        Frame::Full(Stamped { at, body })
    }

    /// The severity of the group at its end.
    fn on(self, path: &Path) -> Option<Severity> {
        let (scope, mut preferences) =
            (scope(self.topics, self.is_live), crate::diagnosis::monitor::Preferences::default());
        preferences.thresholds.time_lag = self.time_lag;
        let (mut file, mut monitor) = StateFile::open(
            &Location::Named(path.into()),
            Monitor::new(preferences),
            scope,
            |_| self.selects_group,
            warn,
        );
        monitor.fold(Frame::Hello(Hello {
            format: FORMAT,
            started: Wall(self.start + self.clock_error),
            ..Hello::default()
        }));
        for poll in 0..self.polls {
            monitor.fold(self.snapshot(poll));
            file.save_if_due(&monitor);
        }
        file.close(&monitor);
        monitor.view().groups.first().map(|group| group.judgement.severity)
    }
}

fn check(cluster: &'static str, start: i64) -> Run {
    Run {
        cluster,
        start,
        clock_error: 0,
        polls: 1,
        is_live: true,
        selects_group: true,
        reads: "billing",
        topics: "",
        time_lag: Duration::from_secs(60),
    }
}

#[test]
fn a_run_on_any_topic_of_an_incident_inherits_it() {
    const TOPICS: &str = "t00 t01 t02 t03 t04 t05 t06 t07 t08 t09 t10 t11";
    let folder = tempfile::tempdir().unwrap();
    let (path, run) = (folder.path().join("state"), |start| Run { reads: TOPICS, ..check("eu", start) });
    // It never sees the service alive, so only the incident keeps it from being dormant.
    Run { polls: 10, ..run(DEATH + 60 * MINUTE) }.on(&path);
    for (day, topics) in (2..).zip(["t11", "t05", "t0*", "t1*", ""]) {
        assert_eq!(Run { topics, ..run(DEATH + day * DAY) }.on(&path), Some(Severity::Critical), "{topics}");
    }
}

#[test]
fn a_page_is_neither_inherited_nor_ended_under_another_limit() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("state");
    let lenient = |start| Run { time_lag: Duration::from_hours(100), ..check("eu", start) };
    assert_eq!(Run { polls: 10, ..check("eu", DEATH - 5 * MINUTE) }.on(&path), Some(Severity::Critical));
    for minutes in [10, 20] {
        assert_ne!(lenient(DEATH + minutes * MINUTE).on(&path), Some(Severity::Critical));
        assert_eq!(check("eu", DEATH + (minutes + 5) * MINUTE).on(&path), Some(Severity::Critical));
    }
}

#[test]
fn after_a_week_only_the_trouble_that_lasts_is_remembered() {
    let after_week = |first: Run| {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("state");
        first.on(&path);
        let severity = check("eu", DEATH + 7 * DAY).on(&path);
        let saved = serde_json::to_value(&read(&path).groups[&Name::new("billing")]).unwrap();
        (severity == Some(Severity::Critical), saved.get("alive").is_some(), saved["ledger"][0].get("unread").is_some())
    };
    assert_eq!(after_week(Run { polls: 10, ..check("eu", DEATH - 5 * MINUTE) }), (true, true, false));
    assert_eq!(
        after_week(Run { polls: 10, ..check("eu", DEATH - DAY) }),
        (false, false, false),
        "it was retired since"
    );
}

#[test]
fn no_run_loses_an_open_incident() {
    const CLUSTERS: [&str; 2] = ["eu", "us"];
    const WITH_TOPIC: [&str; 5] = ["", "billing", "billing other", "other,billing", "bill*"];
    for seed in 0..30 {
        let (mut rng, folder) = (Rng::with_seed(seed), tempfile::tempdir().unwrap());
        let (path, mut now) = (folder.path().join("state"), DEATH + 2 * DAY);
        assert_ne!(
            check("eu", now).on(&folder.path().join("new")),
            Some(Severity::Critical),
            "only the state shows it"
        );
        for cluster in CLUSTERS {
            Run { polls: 15, topics: WITH_TOPIC[rng.usize(..5)], ..check(cluster, DEATH - 5 * MINUTE) }.on(&path);
        }
        let mut runs = Vec::new();
        for _ in 0..8 {
            now += rng.i64(5 * MINUTE..3 * DAY);
            let is_live = rng.bool();
            let run = Run {
                polls: rng.i64(1..4),
                is_live,
                clock_error: if is_live { [0, -10 * MINUTE, -DAY, 10 * MINUTE, 30 * DAY][rng.usize(..5)] } else { 0 },
                selects_group: rng.usize(..4) > 0,
                topics: WITH_TOPIC.get(rng.usize(..7)).unwrap_or(&"other"),
                time_lag: Duration::from_secs(rng.u64(15..3600)),
                ..check(CLUSTERS[rng.usize(..2)], if is_live { now } else { rng.i64(DEATH - 2 * DAY..now) })
            };
            run.on(&path);
            runs.push(run);
        }
        for cluster in CLUSTERS {
            assert_eq!(
                Run { topics: WITH_TOPIC[rng.usize(..5)], ..check(cluster, now + 5 * MINUTE) }.on(&path),
                Some(Severity::Critical),
                "seed {seed}, {cluster}: {runs:?}"
            );
        }
    }
}
