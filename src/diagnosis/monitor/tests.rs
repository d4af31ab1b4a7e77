mod at_rest;
mod caches;
mod fast_paths;
mod retention;
mod rewinds;

use std::time::Duration;

use super::*;
use crate::assign::Assignor;
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::HistoryGap;
use crate::model::frame::{Gap, Hello, Note};
use crate::model::{
    Cluster, Column, Commit, Commits, Description, Event, EventMember, Evidence, Generation, Group, GroupKind,
    GroupState, Listing, LogProgress, Member, Partition, Presence, Progress, Topic, TopicOffsets, Wall, What,
};

const STARTED: i64 = 1_000_000_000_000;

fn hello() -> Frame {
    Frame::Hello(Hello { started: Wall(STARTED), ..Hello::default() })
}

fn listing() -> Listing {
    Listing { complete: true, ..Listing::default() }
}

/// A snapshot of one group whose members hold nothing.
fn snapshot(at: i64, evidence: Evidence, state: GroupState, members: &[&str]) -> Stamped<Snapshot> {
    let member = |id: &&str| Member { id: (*id).into(), assignment: Some(BTreeMap::new()), ..Member::default() };
    let members = members.iter().map(member).collect();
    let description = Some(Description { evidence, state, members, ..Description::default() });
    let group = Group { kind: GroupKind::Classic, description, described_at: Some(At(at)), ..Group::default() };
    let groups = BTreeMap::from([("g".into(), group)]);
    let progress = Some(Progress { polls: at as u64, ..Progress::default() });
    let body = Snapshot { listing: Some(listing()), progress, groups, ..Snapshot::default() };
    Stamped { at: At(at), body }
}

fn poll_without_news(at: i64) -> Frame {
    let body = Snapshot { groups: BTreeMap::new(), ..snapshot(at, Evidence::Log, GroupState::Stable, &[]).body };
    Frame::Partial(Stamped { at: At(at), body })
}

fn generation(at: i64, offset: i64, generation: i32, members: &[&str]) -> Frame {
    let member = |id: &&str| EventMember { id: (*id).into(), held: Some(BTreeMap::new()), ..EventMember::default() };
    let members = members.iter().map(member).collect();
    let protocol_type = if generation == 0 { "".into() } else { "consumer".into() };
    let record = Generation { generation, protocol_type, members, ..Generation::default() };
    let what = What::Generation(Box::new(record));
    let wall = Wall(STARTED + at);
    Frame::Event(Stamped { at: At(at), body: Event { group: "g".into(), wall, log: (3, offset), what } })
}

#[test]
fn events_reach_the_view_with_the_next_snapshot() {
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    monitor.fold(generation(100, 1, 0, &[]));
    monitor.fold(generation(200, 2, 1, &["a"]));
    let full = snapshot(300, Evidence::Log, GroupState::Stable, &["a"]);
    monitor.fold(Frame::Full(full.clone()));
    let view = monitor.view();
    let rebalances = &view.groups[0].rebalances;
    assert_eq!((rebalances.total, rebalances.frequency.per_hour), (1, 1));
    assert_eq!(rebalances.evidence, Evidence::Log);
    assert!(!rebalances.lower_bound && rebalances.frequency.storm.is_none());
    assert_eq!(view.events.len(), 2);
    assert_eq!(view.events[0].what.to_string(), view.groups[0].rebalances.list[0].causes[0].to_string());

    // A new collector sends the history again. Nothing is counted twice, and no new event is lost.
    monitor.fold(hello());
    for frame in [generation(100, 1, 0, &[]), generation(200, 2, 1, &["a"]), generation(5100, 3, 2, &["a", "b"])] {
        monitor.fold(frame);
    }
    monitor.fold(Frame::Full(snapshot(5200, Evidence::Log, GroupState::Stable, &["a", "b"])));
    let view = monitor.view();
    assert_eq!((view.groups[0].rebalances.total, view.events.len()), (2, 3));

    // An hour passes without news of the group, so the hourly count drops to 0.
    monitor.fold(poll_without_news(3_700_000));
    let view = monitor.view();
    assert_eq!(view.groups[0].rebalances.frequency.per_hour, 0);
    assert_eq!(view.groups[0].rebalances.list.len(), 2);

    // The group is gone from the list, but its events stay.
    let body = Snapshot { gone_groups: ["g".into()].into(), ..Snapshot::default() };
    monitor.fold(Frame::Partial(Stamped { at: At(3_702_000), body }));
    assert_eq!((monitor.view().groups.len(), monitor.view().events.len()), (0, 3));
}

#[test]
fn a_recording_that_ends_with_events_shows_them() {
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    monitor.fold(Frame::Full(snapshot(100, Evidence::Log, GroupState::Stable, &["a"])));
    monitor.fold(generation(200, 1, 0, &[]));
    monitor.fold(generation(300, 2, 1, &["a"]));
    assert_eq!(monitor.view().groups[0].rebalances.total, 0);
    monitor.ended(None);
    assert_eq!(monitor.view().groups[0].rebalances.total, 1);
    assert_eq!(monitor.view().feed, Feed::Ended);
}

#[test]
fn without_the_log_polls_count() {
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    monitor.fold(Frame::Full(snapshot(0, Evidence::Admin, GroupState::Stable, &["a"])));
    monitor.fold(Frame::Partial(snapshot(2000, Evidence::Admin, GroupState::PreparingRebalance, &["a"])));
    let view = monitor.view();
    let ongoing = view.groups[0].rebalances.ongoing.as_ref().unwrap();
    assert_eq!((ongoing.lasting, ongoing.at_least), (Duration::ZERO, false));
    // There is no news of the group, but its rebalance goes on.
    monitor.fold(poll_without_news(3000));
    assert_eq!(monitor.view().groups[0].rebalances.ongoing.as_ref().unwrap().lasting, Duration::from_secs(1));
    monitor.fold(Frame::Partial(snapshot(4000, Evidence::Admin, GroupState::Stable, &["a", "b"])));
    let view = monitor.view();
    let rebalances = &view.groups[0].rebalances;
    assert_eq!((rebalances.total, rebalances.lower_bound, rebalances.evidence), (1, true, Evidence::Admin));
    assert_eq!(rebalances.since, Some(Wall(STARTED)));
    assert_eq!(rebalances.ongoing, None);
    assert_eq!(view.events.len(), 1);
}

#[test]
fn polls_know_the_commits_of_a_member_that_goes() {
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    (0..3).for_each(|number| monitor.fold(poll(number, "b")));
    let Frame::Partial(mut frame) = poll(3, "a") else { panic!("a partial snapshot") };
    let description = frame.body.groups.get_mut("g").and_then(|group| group.description.as_mut()).unwrap();
    description.members.retain(|member| member.id == "a".into());
    monitor.fold(Frame::Partial(frame));
    let rebalance = monitor.view().groups[0].rebalances.list[0].clone();
    let why = &rebalance.gone.list[0].why;
    // The last poll with that member was the first to show its last commit. So the commit is from between that poll and
    // the one before.
    assert_eq!((why.quiet, why.quiet_error), (Some(Duration::from_secs(4)), Duration::from_secs(4)));
    assert_eq!(why.lag_waiting, Some(false));
    assert_eq!(why.to_string(), "cause unknown; last commit at most 4.0s before", "no session timeout is known");
}

#[test]
fn a_log_read_back_far_enough_makes_no_lower_bound() {
    let bounded =
        LogProgress { partitions: 5, caught_up: 5, history_ms: Some(6 * 3_600_000), ..LogProgress::default() };
    let lower_bound = |log: LogProgress| {
        let mut monitor = Monitor::default();
        monitor.fold(hello());
        let mut full = snapshot(1000, Evidence::Log, GroupState::Stable, &["a"]);
        full.body.log = Some(log);
        monitor.fold(generation(500, 9, 7, &["a"]));
        monitor.fold(Frame::Full(full));
        let rebalances = monitor.view().groups[0].rebalances.clone();
        assert!(rebalances.total_lower_bound);
        (rebalances.lower_bound, rebalances.since.map(|since| since.0 - STARTED))
    };
    assert_eq!(lower_bound(bounded.clone()), (false, Some(-6 * 3_600_000)));
    assert_eq!(lower_bound(LogProgress { caught_up: 4, ..bounded.clone() }), (true, Some(500)));
    assert_eq!(lower_bound(LogProgress { read: 1_990_000, ..bounded.clone() }), (true, Some(500)));
    assert!(lower_bound(LogProgress { history_ms: Some(3_600_000 - 1001), ..bounded.clone() }).0);
    assert_eq!(lower_bound(LogProgress { whole: true, history_ms: None, ..bounded }), (false, Some(500)));
}

#[test]
fn how_far_back_the_log_was_read_counts_from_where_it_was_skipped() {
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    monitor.fold(generation(500, 9, 7, &["a"]));
    let mut look = |at: i64, log: Option<LogProgress>, gap: Option<Gap>| {
        let body = Note { gap, ..Note::new(Level::Warning, "something is missing") };
        monitor.fold(Frame::Note(Stamped { at: At(at), body }));
        let mut news = snapshot(at, Evidence::Log, GroupState::Stable, &["a"]);
        news.body.log = log;
        monitor.fold(Frame::Partial(news));
        monitor.view().groups[0].rebalances.lower_bound
    };
    let log = |whole| LogProgress { partitions: 5, caught_up: 5, whole, history_ms: Some(1), ..LogProgress::default() };
    assert!(!look(1000, Some(log(true)), None));
    // lagtop skipped part of another partition. This group misses nothing, but it is no longer known how far back the
    // log was read.
    assert!(look(2000, None, Some(Gap::Skipped { partition: 4, until: Wall(STARTED + 2000) })));
    assert!(look(3000, Some(log(false)), None), "a millisecond");
}

/// One of several polls, 2 s apart, of a group with two members. `a` is behind and commits 100 records a poll. `b`
/// keeps up with 10.
fn poll(poll: i64, owner_of_1: &str) -> Frame {
    use crate::model::{Column, Commit, Commits, Partition, Presence, Topic, TopicOffsets};
    let at = At(poll * 2000);
    let commit = |offset: i64| Commit { offset, ..Commit::default() };
    let offsets = [100 * poll, 10 * poll];
    let commits = offsets.iter().enumerate().map(|(number, offset)| (number as i32, commit(*offset))).collect();
    let ends = [5000 + 40 * poll, 10 * poll].map(Some).to_vec();
    let partition = Partition { leader: Some(1), ..Partition::default() };
    let topic = Topic { presence: Presence::Present, partitions: vec![partition; 2], ..Topic::default() };
    let mut body = snapshot(at.0, Evidence::Admin, GroupState::Stable, &["a", "b"]).body;
    if let Some(group) = body.groups.get_mut("g") {
        group.commits = Some(Commits { topics: BTreeMap::from([("t".into(), commits)]) });
        group.commits_at = Some(at);
        for member in group.description.iter_mut().flat_map(|description| &mut description.members) {
            let held = if member.id == "a".into() { vec![0] } else { Vec::new() };
            let held = held.into_iter().chain((member.id.raw() == owner_of_1).then_some(1)).collect();
            member.assignment = Some(BTreeMap::from([("t".into(), held)]));
            member.subscription = Some(vec!["t".into()].into());
        }
    }
    body.topics.insert("t".into(), topic);
    let end = Some(Column { at, values: ends, ..Column::default() });
    body.offsets.insert("t".into(), TopicOffsets { end, ..TopicOffsets::default() });
    Frame::Partial(Stamped { at, body })
}

/// While no broker answers, polls end without any news.
#[test]
fn a_group_that_no_snapshot_names_any_more_becomes_stale() {
    use crate::diagnosis::evidence::PartitionLag;
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    monitor.fold(poll(0, "b"));
    for number in 1..10 {
        let progress = Some(Progress { polls: number, interval_ms: 2000, ..Progress::default() });
        let at = At(2000 * number as i64);
        monitor.fold(Frame::Partial(Stamped { at, body: Snapshot { progress, ..Snapshot::default() } }));
        let stale = PartitionLag::Stale { last: 5000, since: At(0) };
        let expected = if at <= At(11_000) { PartitionLag::Known(5000) } else { stale };
        assert_eq!(monitor.view().groups[0].partitions[0].lag, expected, "{at:?}");
    }
    assert_eq!(monitor.view().groups[0].judgement.verdict, Verdict::Unknown);
    monitor.fold(poll(10, "b"));
    assert_eq!(monitor.view().groups[0].partitions[0].lag, PartitionLag::Known(4400));
}

#[test]
fn a_single_look_keeps_the_lag_of_a_group_that_it_read_early() {
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    monitor.fold(poll(0, "b"));
    let body = Snapshot { progress: Some(Progress { polls: 9, ..Progress::default() }), ..Snapshot::default() };
    monitor.fold(Frame::Partial(Stamped { at: At(20_000), body }));
    assert_eq!(monitor.view().groups[0].totals.behind(), Some(5000));
}

/// The collector reports a share group's progress when it changes. In between, it only reports that the log was read.
#[test]
fn a_share_group_whose_log_is_not_read_any_more_is_stale() {
    use crate::diagnosis::evidence::PartitionLag;
    use crate::model::{ShareOffsets, SharePartition};
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    let mut look = |number: i64, done: Option<i64>, read: Option<i64>| {
        let Frame::Partial(Stamped { at, mut body }) = poll(number, "b") else { panic!("no poll") };
        body.progress = Some(Progress { polls: number as u64, interval_ms: 2000, ..Progress::default() });
        let shares_at = read.map(|read| At(read * 2000));
        body.log = Some(LogProgress { observed_at: at, shares_at, ..LogProgress::default() });
        for group in body.groups.values_mut() {
            group.kind = GroupKind::Share;
            group.description.as_mut().unwrap().evidence = Evidence::Log;
            group.share = done.map(|done| {
                let state = SharePartition { start: Some(done), done: Some(0), ..SharePartition::default() };
                ShareOffsets { at, topics: [("t".into(), [(0, state)].into())].into(), incomplete: false }
            });
        }
        monitor.fold(Frame::Partial(Stamped { at, body }));
        let group = monitor.view().groups[0].clone();
        (group.partitions[0].lag, group.totals.stale)
    };
    assert_eq!(look(0, Some(0), Some(0)), (PartitionLag::Backlog(5000), 0));
    // Nothing changes, and lagtop goes on reading the log.
    for number in 1..50 {
        assert_eq!(look(number, None, Some(number)).0, PartitionLag::Backlog((5000 + 40 * number) as u64));
    }
    // lagtop loses the right to read the log. Log end offsets still arrive.
    assert_eq!(look(50, None, None).0, PartitionLag::Backlog(6960), "two looks may be missing");
    let stale = PartitionLag::Stale { last: 6960, since: At(98_000) };
    assert_eq!(look(60, None, None), (stale, 1));
    assert_eq!(look(61, Some(7000), Some(61)), (PartitionLag::Backlog(440), 0));
}

#[test]
fn a_share_group_has_not_moved_back_when_only_its_start_offset_is_known() {
    use crate::model::{ShareOffsets, SharePartition};
    let moves_back_with = |done: i32| {
        let mut monitor = Monitor::default();
        monitor.fold(hello());
        for (number, done, unread_from) in [(0, 50, Some(150)), (1, done, None)] {
            let Frame::Partial(Stamped { at, mut body }) = poll(number, "b") else { panic!("no poll") };
            for group in body.groups.values_mut() {
                let state = SharePartition { start: Some(100), done: Some(done), unread_from, until: None };
                let topics = [("t".into(), [(0, state)].into())].into();
                (group.kind, group.share) = (GroupKind::Share, Some(ShareOffsets { at, topics, incomplete: false }));
            }
            monitor.fold(Frame::Partial(Stamped { at, body }));
        }
        monitor.view().groups[0].partitions[0].signs.rewound.is_some()
    };
    assert!(!moves_back_with(50));
    assert!(moves_back_with(0), "a reset leaves nothing done");
}

#[test]
fn rates_and_forecast_come_with_time() {
    use crate::diagnosis::evidence::{Drain, Rate};
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    (0..5).for_each(|number| monitor.fold(poll(number, "b")));
    let group = monitor.view().groups[0].clone();
    assert_eq!((group.rates.written, group.members[0].capacity), (None, None), "8 s are too short");
    assert_eq!(group.drains.unwrap().group.drain, Drain::Unknown);

    monitor.fold(poll(5, "b"));
    let group = monitor.view().groups[0].clone();
    let per = |per_second| Some(Rate { per_second, window: Duration::from_secs(10) });
    let [behind, level] = [group.partitions[0].rates, group.partitions[1].rates];
    assert_eq!((behind.written, behind.consumed, behind.in_flight), (per(20.0), per(50.0), false));
    assert_eq!((level.written, level.consumed, level.in_flight), (per(5.0), per(5.0), true));
    assert_eq!((behind.two_steps, level.two_steps), (Some(200), Some(20)));
    assert_eq!((group.rates.written, group.rates.consumed), (per(25.0), per(55.0)));
    assert_eq!((group.members[0].capacity, group.members[1].capacity), (Some(50.0), None));
    // It is 4700 records behind and catches up by 30 a second.
    assert_eq!(group.members[0].drain.drain, Drain::In(Duration::from_secs_f64(4700.0 / 30.0)));
    assert_eq!((group.members[1].drain.drain, group.drains.unwrap().measured), (Drain::Done, 1));

    // The partition gets another owner, whose window starts again. Its capacity stays.
    monitor.fold(poll(6, "a"));
    let group = monitor.view().groups[0].clone();
    assert_eq!((group.partitions[1].rates.consumed, group.partitions[0].rates.consumed), (None, None));
    assert_eq!(group.members[0].capacity, Some(50.0));
}

#[test]
fn only_a_group_with_new_data_is_rebuilt_and_handed_out() {
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    (0..3).for_each(|number| monitor.fold(poll(number, "b")));
    let (before, mut rebuilt) = (monitor.view(), Vec::new());
    let nothing = Frame::Partial(Stamped { at: before.now, body: Snapshot::default() });
    monitor.apply_frame_with_callback(nothing, &mut |group| rebuilt.push(Arc::clone(group)));
    assert!(rebuilt.is_empty() && Arc::ptr_eq(&before.groups[0], &monitor.view().groups[0]));
    monitor.apply_frame_with_callback(poll(3, "b"), &mut |group| rebuilt.push(Arc::clone(group)));
    assert!(rebuilt == monitor.view().groups && rebuilt != before.groups);
}

#[test]
fn another_assignor_may_stand_beside() {
    let mut monitor = Monitor::new(Preferences { assignor: Assignor::RoundRobin, ..Preferences::default() });
    monitor.fold(hello());
    monitor.fold(poll(0, "a"));
    let view = monitor.view();
    assert_eq!(view.assignor, Assignor::RoundRobin);
    assert_eq!(view.groups[0].plan().unwrap().assignor, Assignor::RoundRobin);
}

#[test]
fn a_gap_of_the_stream_reaches_the_view() {
    for (gap, why) in [
        (Gap::Dropped { groups: vec!["g".into()], newest: Wall(STARTED + 250) }, HistoryGap::Dropped),
        (Gap::Cut { partition: 3, offset: 2 }, HistoryGap::Cut),
        (Gap::Skipped { partition: 3, until: Wall(STARTED + 400) }, HistoryGap::Skipped),
    ] {
        let mut monitor = Monitor::default();
        monitor.fold(hello());
        monitor.fold(generation(100, 1, 0, &[]));
        monitor.fold(generation(200, 2, 1, &["a"]));
        let full = || Frame::Full(snapshot(300, Evidence::Log, GroupState::Stable, &["a"]));
        monitor.fold(full());
        assert!(!monitor.view().groups[0].rebalances.lower_bound);
        let body = Note { gap: Some(gap), ..Note::new(Level::Warning, "something is missing") };
        monitor.fold(Frame::Note(Stamped { at: At(400), body }));
        monitor.fold(full());
        let view = monitor.view();
        let told = &view.groups[0].rebalances;
        assert_eq!((told.lower_bound, told.total_lower_bound, told.missing), (true, true, Some(why)));
        assert_eq!(told.total, 1, "what was counted happened");
    }
}

/// The topology may be older than the part of the log that was read. Then lagtop cannot know which partitions a task
/// reads.
#[test]
fn a_streams_member_with_an_active_task_is_not_idle() {
    use crate::model::{MemberLog, Tasks};
    let member = |active: &[i32]| {
        let tasks = Tasks { active: BTreeMap::from([("0".into(), active.to_vec())]), ..Tasks::default() };
        let log = Some(Box::new(MemberLog { tasks: Some(tasks), ..MemberLog::default() }));
        crate::diagnosis::forecast::MemberView {
            partitions: Some(Vec::new()),
            log,
            ..crate::diagnosis::forecast::MemberView::default()
        }
    };
    assert_eq!((member(&[0, 1]).is_idle(), member(&[]).is_idle()), (false, true));
}

/// A snapshot of a cluster with group `g`, which has no members, on a topic with one partition.
fn of_cluster(at: i64, id: &str, commit: i64, end: i64) -> Stamped<Snapshot> {
    let mut frame = snapshot(at, Evidence::Admin, GroupState::Empty, &[]);
    let body = &mut frame.body;
    body.cluster = Some(Cluster { id: Some(id.into()), ..Cluster::default() });
    let partition = Partition { leader: Some(1), ..Partition::default() };
    let topic = Topic { presence: Presence::Present, partitions: vec![partition], ..Topic::default() };
    body.topics = [("t".into(), topic)].into();
    let column = |value| Some(Column { at: At(at), values: vec![Some(value)], ..Column::default() });
    let offsets = TopicOffsets { start: column(0), end: column(end), ..TopicOffsets::default() };
    body.offsets = [("t".into(), offsets)].into();
    let commits = BTreeMap::from([(0, Commit { offset: commit, ..Commit::default() })]);
    let group = body.groups.get_mut("g").unwrap();
    (group.commits, group.commits_at) = (Some(Commits { topics: [("t".into(), commits)].into() }), Some(At(at)));
    frame
}

#[test]
fn another_cluster_is_judged_by_nothing_of_the_one_before() {
    // The news comes in a full snapshot from a new collector, or in a partial one from the same collector.
    for full in [true, false] {
        let mut monitor = Monitor::default();
        monitor.fold(hello());
        monitor.fold(Frame::Full(of_cluster(0, "AAA", 1000, 1300)));
        for at in (2000..60_000).step_by(2000) {
            monitor.fold(Frame::Partial(of_cluster(at, "AAA", 1000, 1300)));
        }
        assert_eq!(monitor.view().switched, None);
        let told = of_cluster(60_000, "BBB", 10, 10);
        monitor.fold(if full { Frame::Full(told) } else { Frame::Partial(told) });
        for at in (62_000..80_000).step_by(2000) {
            monitor.fold(Frame::Partial(of_cluster(at, "BBB", 10, 10)));
        }
        let view = monitor.view();
        let switched = view.switched.clone().unwrap();
        assert_eq!((switched.from, switched.to, switched.at), ("AAA".into(), "BBB".into(), At(60_000)));
        let group = &view.groups[0];
        assert_eq!((group.judgement.verdict, group.totals.lag), (Verdict::Empty, 0), "{:?}", group.judgement);
        assert_eq!((group.rebalances.total, view.metadata_feed.len()), (0, 0));
        let said: Vec<_> = view.events.iter().map(|event| event.what.to_string()).collect();
        assert_eq!(said, ["another cluster answers: BBB, not AAA"]);
        assert_eq!(view.started, Some(Wall(STARTED)));
    }
}

#[test]
fn an_interval_of_a_hostile_frame_overflows_nothing() {
    let mut monitor = Monitor::default();
    for at in [1, 2] {
        let mut full = snapshot(at, Evidence::Admin, GroupState::Stable, &["a"]);
        full.body.progress = Some(Progress { interval_ms: u64::MAX, ..Progress::default() });
        monitor.fold(Frame::Full(full));
    }
    assert_eq!(monitor.view().groups.len(), 1);
}

#[test]
fn a_group_that_is_gone_leaves_nothing_behind() {
    let mut monitor = Monitor::default();
    let came = Snapshot { groups: [("g".into(), crate::model::Group::default())].into(), ..Snapshot::default() };
    let went = Snapshot { gone_groups: ["g".into()].into(), ..Snapshot::default() };
    for (body, groups) in [(came, 1), (went, 0)] {
        monitor.fold(Frame::Partial(Stamped { at: At(0), body }));
        assert_eq!((monitor.view.groups.len(), monitor.group_memories.len()), (groups, groups));
    }
    assert_eq!(
        (monitor.cluster_state, monitor.groups.len(), monitor.groups_needing_metadata_check.len()),
        (Snapshot::default(), 0, 0)
    );
}

#[test]
fn a_push_from_the_log_rebuilds_only_the_groups_that_it_names() {
    let mut monitor = Monitor::default();
    monitor.fold(hello());
    monitor.fold(generation(100, 1, 0, &[]));
    monitor.fold(generation(200, 2, 1, &["a"]));
    monitor.fold(Frame::Full(snapshot(300, Evidence::Log, GroupState::PreparingRebalance, &["a"])));
    let mut rebuilt = |frame| {
        let mut ids = Vec::new();
        monitor.apply_frame_with_callback(frame, &mut |group| ids.push(group.id.to_string()));
        ids
    };
    let other = snapshot(800, Evidence::Log, GroupState::Stable, &["a"]).body.groups.into_values();
    let body = Snapshot { groups: other.map(|group| ("other".into(), group)).collect(), ..Snapshot::default() };
    assert_eq!(rebuilt(Frame::Partial(Stamped { at: At(800), body })), ["other"]);
    assert!(rebuilt(poll_without_news(2300)).contains(&"g".to_owned()), "its rebalance goes on");
}
