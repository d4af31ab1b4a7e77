use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::GroupView;
use crate::model::frame::{Frame, Hello, Stamped};
use crate::model::{Evidence, GroupKind, Listing, LogProgress, Partition, PastEnds, Presence, Progress, Topic};

/// The world begins this many seconds before now, and the dashboard that watches it begins an hour before now.
const BEGIN: i64 = 2 * 3600;
const WATCHED: i64 = 3600;
/// Seconds between two polls of that dashboard.
const INTERVAL: i64 = 10;

/// What a consumer does from some time on.
#[derive(Debug, Clone, Copy)]
enum Act {
    /// It reads at most this many records a second.
    Reads(i64),
    /// It commits the same offset again and again.
    Repeats,
    /// It does nothing.
    Hangs,
    /// It leaves the group.
    Leaves,
}

/// One partition and its consumer, second by second.
#[derive(Debug)]
struct World {
    ends: Vec<i64>,
    /// Seconds and offsets, oldest first.
    commits: Vec<(i64, i64)>,
    left: Option<i64>,
    /// The consumer assigns itself, so the group has no members.
    alone: bool,
}

impl World {
    /// Producers write `written` records a second. The consumer commits every `every` seconds. Each act begins this
    /// many seconds before now.
    fn new(written: i64, every: i64, acts: &[(i64, Act)], alone: bool) -> Self {
        let (mut position, mut left) = (1000_i64, None);
        let mut world = Self { ends: Vec::new(), commits: Vec::new(), left: None, alone };
        for second in -BEGIN..=0 {
            let end = 1000 + written * (second + BEGIN);
            world.ends.push(end);
            let act = acts.iter().rev().find(|(ago, _)| second >= -ago).map_or(Act::Reads(i64::MAX), |(_, act)| *act);
            if let Act::Reads(speed) = act {
                position = end.min(position.saturating_add(speed));
            }
            if matches!(act, Act::Leaves) {
                left = left.or(Some(second));
            }
            // The last commit is half a step old at the end.
            if (second + every / 2) % every == 0 && matches!(act, Act::Reads(_) | Act::Repeats) {
                world.commits.push((second, position));
            }
        }
        Self { left, ..world }
    }

    fn end(&self, second: i64) -> i64 {
        self.ends[(second + BEGIN) as usize]
    }

    /// The facts at a second, as the coordinator log has them.
    fn snapshot(&self, second: i64) -> Snapshot {
        let at = At(second * 1000);
        let column = |value| Some(Column { at, asked: Some(at), values: vec![Some(value)], ..Column::default() });
        let (written, offset) = *self.commits.iter().rev().find(|(written, _)| *written <= second).unwrap();
        let commit = Commit { offset, committed_at: Some(Wall(written * 1000)), ..Commit::default() };
        let is_left = self.alone || self.left.is_some_and(|left| left <= second);
        let member = Member { id: "m".into(), assignment: Some([("t".into(), vec![0])].into()), ..Member::default() };
        let description = Description {
            evidence: Evidence::Log,
            state: if is_left { GroupState::Empty } else { GroupState::Stable },
            simple: self.alone,
            members: if is_left { Vec::new() } else { vec![member] },
            ..Description::default()
        };
        let group = Group {
            kind: GroupKind::Classic,
            description: Some(description),
            described_at: Some(at),
            commits: Some(Commits { topics: [("t".into(), [(0, commit)].into())].into() }),
            commits_at: Some(at),
            ..Group::default()
        };
        let partitions = vec![Partition { leader: Some(1), ..Partition::default() }];
        let offsets = TopicOffsets { start: column(0), end: column(self.end(second)), stable: None };
        Snapshot {
            listing: Some(Listing { complete: true, ..Listing::default() }),
            progress: Some(Progress { interval_ms: INTERVAL as u64 * 1000, all_seen: true, ..Progress::default() }),
            log: Some(LogProgress {
                observed_at: at,
                partitions: 1,
                caught_up: 1,
                whole: true,
                ..LogProgress::default()
            }),
            topics: [("t".into(), Topic { presence: Presence::Present, partitions, ..Topic::default() })].into(),
            offsets: [("t".into(), offsets)].into(),
            groups: [("g".into(), group)].into(),
            ..Snapshot::default()
        }
    }

    /// The view of a dashboard that has watched since this second.
    fn watched(&self, since: i64) -> GroupView {
        self.view((since..=0).step_by(INTERVAL as usize), None)
    }

    /// The view of a dashboard that starts now and learns of the past.
    fn recalled(&self) -> GroupView {
        self.view([0], Some(self.past()))
    }

    /// The view of a dashboard that has watched for an hour, but without a collector in the last `away` seconds. The
    /// new collector tells it of the past.
    fn interrupted(&self, away: i64) -> GroupView {
        self.view((-WATCHED..=-away).step_by(INTERVAL as usize).chain([0]), Some(self.past()))
    }

    /// The view of a dashboard that looks at these seconds, and learns of the past before the last look.
    fn view(&self, looks: impl IntoIterator<Item = i64>, past: Option<Past>) -> GroupView {
        let (mut monitor, mut past) = (Monitor::default(), past);
        monitor.fold(Frame::Hello(Hello::default()));
        for second in looks {
            if let Some(body) = past.take_if(|_| second == 0) {
                monitor.fold(Frame::Past(Stamped { at: At(0), body }));
            }
            monitor.fold(Frame::Full(Stamped { at: At(second * 1000), body: self.snapshot(second) }));
        }
        (*monitor.view().groups[0]).clone()
    }

    /// What the collector finds out: the log's ends at a few times and around the record at the commit, and commits
    /// that are further apart the older they are.
    fn past(&self) -> Past {
        let (_, commit) = *self.commits.last().unwrap();
        let passed = (-WATCHED..=0).find(|second| self.end(*second) > commit).unwrap_or(0);
        let error = (-passed / 40).max(1);
        let mut times = vec![-3600, -900, -300, -120, -60, passed - error, passed + error];
        times.retain(|second| (-WATCHED..0).contains(second));
        times.sort_unstable();
        let ends: PastEnds = [(
            "t".into(),
            [(0, times.into_iter().map(|second| (At(second * 1000), self.end(second))).collect())].into(),
        )]
        .into();
        let (mut commits, mut moved) = (Vec::new(), None);
        for (second, offset) in &self.commits {
            let last = commits.last().map(|commit: &PastCommit| commit.offset);
            let pause_ms =
                if last == Some(*offset) { 0 } else { moved.map_or(0, |moved| (second - moved) as u32 * 1000) };
            if last != Some(*offset) {
                moved = Some(*second);
            }
            let commit = PastCommit { at: At(second * 1000), offset: *offset, count: 1, pause_ms };
            if *second < -WATCHED {
                commits = vec![commit];
            } else {
                commit.add_to(&mut commits, At(0), 1);
            }
        }
        let empty = self.left.map(|left| At(left * 1000));
        let group = GroupPast { commits: [("t".into(), [(0, commits)].into())].into(), empty, ..GroupPast::default() };
        Past { ends, groups: [("g".into(), group)].into(), ..Past::default() }
    }
}

fn verdict(group: &GroupView) -> (Verdict, Severity, Option<&'static str>) {
    let judgement = &group.judgement;
    (judgement.verdict, judgement.severity, judgement.lead().map(|finding| finding.reason.rule()))
}

/// Compares a dashboard that starts now with one that has watched for an hour.
fn compare(world: &World, expected: Verdict) -> Result<(), TestCaseError> {
    is_same(&world.watched(-WATCHED), &world.recalled(), expected)
}

fn is_same(watched: &GroupView, recalled: &GroupView, expected: Verdict) -> Result<(), TestCaseError> {
    prop_assert_eq!(verdict(watched).0, expected, "{:?}", watched.judgement);
    prop_assert_eq!(verdict(recalled), verdict(watched), "{:?}", recalled.judgement);
    // A trend takes up to a minute to show.
    is_since(recalled, watched, 60_000)?;
    let (Some((since, earlier)), Some((then, or_earlier))) = (recalled.standing.since(), watched.standing.since())
    else {
        return Err(TestCaseError::fail("since when is not known"));
    };
    let age = then.0.unsigned_abs();
    // Trouble that began between two distant samples of the log has lasted at least since a sample shows it.
    let is_lower_bound = earlier && since.0 >= then.0 - 60_000 - age as i64 / 8;
    prop_assert!(earlier == or_earlier || is_lower_bound || age > 3_300_000, "{} {}", earlier, or_earlier);
    Ok(())
}

/// Whether both say since when the verdict holds, within this many milliseconds and an eighth of the age: the moments
/// of the past are a sixteenth of their age apart.
fn is_since(recalled: &GroupView, watched: &GroupView, error: u64) -> Result<(), TestCaseError> {
    if let (Some((now, false)), Some((then, false))) = (recalled.standing.since(), watched.standing.since()) {
        let most = error + then.0.unsigned_abs() / 8;
        prop_assert!(now.0.abs_diff(then.0) <= most, "since {} s, not {} s", now.0 / 1000, then.0 / 1000);
    }
    Ok(())
}

#[test]
fn without_a_past_one_look_shows_no_trend() {
    let world = World::new(100, 5, &[(1800, Act::Reads(50))], false);
    assert_eq!(verdict(&world.watched(0)), (Verdict::Unknown, Severity::Unknown, Some("watched_shortly")));
}

#[test]
fn what_happened_while_no_collector_ran_counts() {
    for (act, expected) in [(Act::Hangs, Verdict::Stopped), (Act::Reads(50), Verdict::Lagging)] {
        let world = World::new(100, 5, &[(540, act)], false);
        is_same(&world.watched(-WATCHED), &world.interrupted(600), expected).unwrap();
    }
}

#[test]
fn what_the_monitor_has_watched_counts_more_than_what_it_is_told() {
    let world = World::new(100, 5, &[(540, Act::Reads(50))], false);
    assert_eq!(world.interrupted(INTERVAL).lived_since, None);
    assert!(world.interrupted(600).lived_since.is_some());
}

#[test]
fn commits_that_are_rare_do_not_make_the_verdict_change() {
    let speed = 50 + 50 * 400 / (818 + 240);
    let world = World::new(50, 17, &[(818 + 400, Act::Hangs), (818, Act::Reads(speed))], false);
    compare(&world, Verdict::CatchingUp).unwrap();
}

#[test]
fn rates_and_trend_are_known_at_the_first_look() {
    let world = World::new(100, 5, &[(700, Act::Reads(60))], false);
    let group = world.recalled();
    let rate = |rate: Option<crate::diagnosis::evidence::Rate>| rate.map(|rate| rate.per_second.round());
    assert_eq!((rate(group.rates.written), rate(group.rates.consumed)), (Some(100.0), Some(60.0)));
    assert_eq!(group.direction, crate::diagnosis::evidence::Direction::Rising);
    assert!(group.trend_span.as_secs() >= 580 && group.trend.len() == 60, "{:?}", group.trend);
    let lag = |second: i64| 40 * (700 + second);
    for (place, shown) in (0..60).zip(&group.trend) {
        let truth = lag(-600 + 600 * place / 59);
        assert!(shown.abs_diff(truth as u64) <= 1200, "{place}: {shown}, not {truth}");
    }
    let time = group.time_lag.at_least().unwrap().as_secs_f64();
    assert!((time - 280.0).abs() < 15.0, "{time}");
    assert!(group.judgement.completeness >= 1.0 && group.lived_since.is_some());
}

/// What a consumer did at last: how many seconds, and what.
fn acts(written: i64) -> impl Strategy<Value = Vec<(i64, Act)>> {
    let reads = move |part: f64| Act::Reads((written as f64 * part) as i64);
    let act = prop_oneof![
        2 => (0.1f64..0.8).prop_map(reads),
        2 => (1.2f64..4.0).prop_map(reads),
        1 => Just(Act::Reads(i64::MAX)),
        1 => Just(Act::Repeats),
        1 => Just(Act::Hangs),
    ];
    proptest::collection::vec((300i64..1200, act), 1..5).prop_map(|acts| {
        let mut ago = 0;
        let mut begun: Vec<(i64, Act)> = acts
            .into_iter()
            .map(|(lasted, act)| {
                ago += lasted;
                (ago, act)
            })
            .collect();
        begun.reverse();
        begun
    })
}

proptest! {
    // The same cases each time: a rare one at the edge of what is allowed must not fail a build by chance.
    #![proptest_config(ProptestConfig { cases: 16, rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    #[ignore = "long: simulates many workloads"]
    fn any_past(
        (written, acts) in (20i64..500).prop_flat_map(|written| (Just(written), acts(written))),
        every in 1i64..20,
        alone: bool,
    ) {
        let world = World::new(written, every, &acts, alone);
        let watched = world.watched(-WATCHED);
        // What has just changed may be seen a little earlier or later.
        prop_assume!(watched.standing.since().unwrap().0 < At(-300_000));
        // The history is too coarse to tell a leap of the commit from fast reading.
        prop_assume!(watched.skipped == 0);
        let recalled = world.recalled();
        // lagtop does not ask for the past of a group without lag.
        prop_assume!(recalled.totals.lag > 0);
        let rule = |group: &GroupView| (verdict(group).0, verdict(group).2);
        prop_assert_eq!(rule(&recalled), rule(&watched));
        is_since(&recalled, &watched, 120_000)?;
    }

    #[test]
    #[ignore = "long: simulates hours of polls"]
    fn one_that_keeps_up(written in 1i64..500, every in 1i64..20) {
        let world = World::new(written, every, &[], false);
        let (watched, recalled) = (world.watched(-WATCHED), world.recalled());
        prop_assert_eq!(verdict(&recalled).0, Verdict::Ok);
        prop_assert_eq!(verdict(&recalled).0, verdict(&watched).0);
    }

    // Within half a minute the lag grows by more than 2 %, so both see that.
    #[test]
    #[ignore = "long: simulates hours of polls"]
    fn one_that_falls_behind(written in 20i64..500, every in 1i64..20, ago in 400i64..1100, part in 0.1f64..0.7) {
        let speed = (written as f64 * part) as i64;
        compare(&World::new(written, every, &[(ago, Act::Reads(speed))], false), Verdict::Lagging)?;
    }

    #[test]
    #[ignore = "long: simulates hours of polls"]
    fn one_that_catches_up(written in 50i64..500, every in 1i64..20, ago in 300i64..900, hung in 400i64..900) {
        // It hung, and since it goes on it reads faster than records are written: it will have caught up in 4 minutes.
        let speed = written + written * hung / (ago + 240);
        let world = World::new(written, every, &[(ago + hung, Act::Hangs), (ago, Act::Reads(speed))], false);
        compare(&world, Verdict::CatchingUp)?;
    }

    #[test]
    #[ignore = "long: simulates hours of polls"]
    fn one_that_is_stuck(written in 1i64..500, every in 1i64..20, ago in 200i64..3000) {
        compare(&World::new(written, every, &[(ago, Act::Repeats)], false), Verdict::Stalled)?;
    }

    #[test]
    #[ignore = "long: simulates hours of polls"]
    fn one_that_hangs(written in 1i64..500, every in 1i64..20, ago in 200i64..3000) {
        compare(&World::new(written, every, &[(ago, Act::Hangs)], false), Verdict::Stopped)?;
    }

    #[test]
    #[ignore = "long: simulates hours of polls"]
    fn one_that_left(written in 1i64..500, every in 1i64..20, ago in 200i64..3000) {
        compare(&World::new(written, every, &[(ago, Act::Leaves)], false), Verdict::Stopped)?;
    }

    #[test]
    #[ignore = "long: simulates hours of polls"]
    fn one_that_assigns_itself(written in 20i64..500, every in 1i64..20, ago in 400i64..1100, part in 0.1f64..0.7) {
        let speed = (written as f64 * part) as i64;
        compare(&World::new(written, every, &[(ago, Act::Reads(speed))], true), Verdict::Lagging)?;
    }
}

#[test]
fn among_many_groups_a_standstill_takes_few_moments_and_leads_to_the_same_verdict() {
    for (act, alone) in [(Act::Hangs, true), (Act::Hangs, false), (Act::Leaves, false)] {
        let world = World::new(10, 5, &[(4000, act)], alone);
        let [few, many] = [0, MANY_GROUPS_THRESHOLD].map(|others| {
            let (mut monitor, mut body) = (Monitor::default(), world.snapshot(0));
            body.groups.extend((0..others).map(|number| (format!("other-{number}").into(), Group::default())));
            monitor.fold(Frame::Hello(Hello::default()));
            monitor.fold(Frame::Past(Stamped { at: At(0), body: world.past() }));
            monitor.fold(Frame::Full(Stamped { at: At(0), body }));
            (monitor.view().groups[0].judgement.rank(), monitor.lags(&"g".into()).count())
        });
        assert_eq!((many.0, many.0.1), (few.0, Verdict::Stopped), "{act:?}");
        assert!(many.1 <= 12 && few.1 > 60, "{} and {} moments", many.1, few.1);
    }
}

#[test]
#[ignore = "long: replays many groups"]
fn groups_that_are_replayed_on_several_threads_each_get_their_own_past() {
    let world = World::new(10, 5, &[(1000, Act::Hangs)], false);
    let (mut body, mut past) = (world.snapshot(0), world.past());
    let (group, trail) = (body.groups.remove("g").unwrap(), past.groups.remove("g").unwrap());
    for number in 0..3 * MANY_GROUPS_THRESHOLD {
        let id = Name::from(format!("{number:03}"));
        body.groups.insert(id.clone(), group.clone());
        past.groups.extend((number % 2 == 0).then(|| (id, trail.clone())));
    }
    let mut monitor = Monitor::default();
    monitor.fold(Frame::Hello(Hello::default()));
    monitor.fold(Frame::Past(Stamped { at: At(0), body: past }));
    monitor.fold(Frame::Full(Stamped { at: At(0), body }));
    let has_past: Vec<bool> = monitor.view().groups.iter().map(|group| group.lived_since.is_some()).collect();
    assert_eq!(has_past, [true, false].repeat(3 * MANY_GROUPS_THRESHOLD / 2));
}
