//! Which groups rest, and what ends that.

use crate::diagnosis::assessment::{AssessedGroup, JudgedRow};
use crate::diagnosis::evidence::{ObservedGroup, TimeLag};
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::GroupView;
use crate::model::frame::{Frame, Hello, Stamped};
use crate::model::{
    At, Cluster, Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Member, Name, Partition,
    Presence, Progress, Snapshot, Topic, TopicOffsets,
};

/// A group that reads a topic of two partitions, in one poll.
#[derive(Clone, Copy, Default)]
struct Facts {
    start: i64,
    ends: [i64; 2],
    commit: i64,
    has_member: bool,
    is_unanswered: bool,
    retention_ms: Option<i64>,
}

fn frame(second: i64, facts: Facts, before: Option<Facts>) -> Frame {
    let at = At(second * 1000);
    let column = |values: [i64; 2]| Some(Column { at, values: values.map(Some).into(), ..Column::default() });
    let commit = Commit { offset: facts.commit, ..Commit::default() };
    let member = Member { id: "m".into(), assignment: Some([("t".into(), vec![0, 1])].into()), ..Member::default() };
    let description = Description {
        state: if facts.has_member { GroupState::Stable } else { GroupState::Empty },
        members: facts.has_member.then_some(member).into_iter().collect(),
        ..Description::default()
    };
    let commits = Commits { topics: [("t".into(), [(0, commit.clone()), (1, commit)].into())].into() };
    let has_same_members = before.is_some_and(|before| before.has_member == facts.has_member);
    let has_same_commit = before.is_some_and(|before| before.commit == facts.commit);
    let group = Group {
        kind: GroupKind::Classic,
        description: if has_same_members { None } else { Some(description) },
        commits: if has_same_commit { None } else { Some(commits) },
        described_at: Some(at),
        commits_at: Some(at),
        ..Group::default()
    };
    let partitions = vec![Partition { leader: Some(1), ..Partition::default() }; 2];
    let topic = Topic {
        presence: Presence::Present,
        partitions,
        compacted: Some(false),
        retention_ms: facts.retention_ms,
        ..Topic::default()
    };
    let offsets = TopicOffsets { start: column([facts.start; 2]), end: column(facts.ends), stable: None };
    let body = Snapshot {
        cluster: before.is_none().then(Cluster::default),
        listing: Some(Listing { complete: true, ..Listing::default() }),
        progress: Some(Progress { polls: second as u64, interval_ms: 2000, all_seen: true, ..Progress::default() }),
        topics: before.is_none().then(|| ("t".into(), topic)).into_iter().collect(),
        offsets: [("t".into(), offsets)].into(),
        groups: (!facts.is_unanswered).then(|| ("g".into(), group)).into_iter().collect(),
        ..Snapshot::default()
    };
    Frame::Partial(Stamped { at, body })
}

fn figures(group: &GroupView) -> String {
    let seconds = |age: TimeLag| age.at_least().map(|age| age.as_secs());
    let row = |row: JudgedRow<'_>| {
        (row.lag, row.end, row.end_at, seconds(row.time_lag), row.rates.written, row.judgement.rank())
    };
    let rows: Vec<_> = group.rows().map(row).collect();
    let (GroupView { trend, commits_at, .. }, AssessedGroup { judgement, standing, .. }) = (group, &group.assessed);
    let ObservedGroup { totals, rates, last_commit_age, .. } = &group.observed;
    let reasons: Vec<_> = judgement.reasons.iter().map(|finding| finding.reason.to_string()).collect();
    let of_group = (totals, trend, judgement.rank(), reasons, rates.written, last_commit_age, standing, commits_at);
    format!("{of_group:?} {:?} {:?} {rows:?}", seconds(group.time_lag), group.rebalances.list)
}

/// Checks that every poll shows what a monitor shows that always rebuilds. Returns in how many of the last 150 polls
/// the group was rebuilt.
fn rebuilds(facts: impl Fn(i64) -> Facts) -> usize {
    let mut monitors = [Monitor::default(), Monitor::default().with_packed_groups()];
    let (mut before, mut rebuilds) = (None, 0);
    for second in (0..600).step_by(2) {
        let views = monitors.each_mut().map(|monitor| {
            if before.is_none() {
                monitor.fold(Frame::Hello(Hello::default()));
            }
            monitor.fold(frame(second, facts(second), before));
            figures(monitor.view().group(&"g".into()).unwrap())
        });
        assert_eq!(views[1], views[0], "at {second} s");
        let rest = monitors[1].group_memories[&Name::new("g")].inactive_group_offsets.as_ref();
        rebuilds += usize::from(second >= 300 && rest.is_none_or(|rest| rest.last_rebuilt_at == At(second * 1000)));
        before = Some(facts(second));
    }
    rebuilds
}

fn growing(second: i64) -> Facts {
    Facts { ends: [500 + 7 * second, 200 + second], commit: 100, ..Facts::default() }
}

#[test]
fn a_group_at_rest_is_rebuilt_twice_a_minute_and_shows_the_same() {
    assert_eq!(rebuilds(growing), 10);
    assert_eq!(rebuilds(|_| growing(0)), 10);
    assert_eq!(rebuilds(|_| Facts { ends: [100; 2], ..growing(0) }), 10);
}

#[test]
fn a_job_that_rested_learns_its_whole_absence() {
    // It is away for ten minutes, and then reads everything.
    let facts = |second: i64| {
        let is_running = !(20..620).contains(&second);
        let commit = 100 + if is_running { second } else { 20 };
        Facts { ends: [100 + second; 2], commit, has_member: is_running, ..Facts::default() }
    };
    let peaks = [Monitor::default(), Monitor::default().with_packed_groups()].map(|mut monitor| {
        monitor.fold(Frame::Hello(Hello::default()));
        for second in (0..640).step_by(2) {
            monitor.fold(frame(second, facts(second), (second > 0).then(|| facts(second - 2))));
        }
        let saved = serde_json::to_value(monitor.saved_state().unwrap().groups).unwrap();
        saved["g"]["waits"][0][1].as_u64()
    });
    assert!(peaks.iter().all(|peak| peak.is_some_and(|seconds| (560..=600).contains(&seconds))), "{peaks:?}");
}

#[test]
fn any_news_shows_in_the_same_poll() {
    const AT: i64 = 444;
    let after = |second: i64| (second - AT).max(0);
    let counts = [
        rebuilds(|second| Facts { commit: 100 + after(second), ..growing(second) }),
        rebuilds(|second| Facts { has_member: second > AT, ..growing(second) }),
        rebuilds(|second| Facts { start: 2 * after(second), ..growing(second) }),
        rebuilds(|second| Facts { is_unanswered: (AT..AT + 40).contains(&second), ..growing(second) }),
        // The first records in a log that was read to its end, and in one that was silent.
        rebuilds(|second| Facts { ends: [100 + after(second), 100], ..growing(0) }),
        rebuilds(|second| growing(after(second))),
    ];
    assert!(counts.iter().all(|count| (10..150).contains(count)), "{counts:?}");
}

#[test]
fn a_near_loss_shows_in_the_same_poll_and_a_far_one_does_not_end_the_rest() {
    let kept_for = |seconds: i64| rebuilds(|second| Facts { retention_ms: Some(1000 * seconds), ..growing(second) });
    // The warning begins when the records are half as old as the limit, which falls between two regular rebuilds.
    assert_eq!(kept_for(890), 150);
    assert_eq!(kept_for(86_400), 10);
}
