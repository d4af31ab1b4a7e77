//! A moment that is reached over the shortcut must be judged as after every poll.

use std::cell::Cell;
use std::sync::Arc;
use std::time::Duration;

use super::*;
use crate::diagnosis::monitor::SavedState;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::GroupView;
use crate::input::recording::Encoder;
use crate::model::frame::{FORMAT, Hello, Stamped};
use crate::model::{
    Cluster, Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Member, Name, NoRecords,
    Partition, Presence, Progress, Snapshot, Topic, TopicOffsets, Wall,
};
use crate::session::playback::{Player, attachments};

const STARTED: Wall = Wall(1_700_000_000_000);
const HOUR: i64 = 3600;
const INTERVAL: i64 = 20;
const FAULT: i64 = 5 * HOUR + 600;
/// The seconds between two records, for the group `sparse`.
const SPARSE: i64 = 3000;

/// Up to which second of its topic a group has read at a second, and whether it has a member then.
type Reader = fn(i64) -> (i64, bool);

fn hourly(second: i64) -> (i64, bool) {
    if second % HOUR < 120 { (second, true) } else { (second - second % HOUR + 100, false) }
}

const GROUPS: [(&str, Reader); 5] = [
    ("dies", |second| (second.min(FAULT), second < FAULT)),
    ("job", hourly),
    ("job-that-fails", |second| hourly(second.min(FAULT))),
    ("service", |second| (second - 2, true)),
    ("sink", |second| (second - second % 1260, true)),
];

fn snapshot(groups: &[(&str, Reader)], second: i64) -> Frame {
    let at = At(1000 * second);
    let polls = 1 + (second / INTERVAL) as u64;
    let mut body = Snapshot {
        cluster: Some(Cluster { id: Some("c".into()), ..Cluster::default() }),
        listing: Some(Listing { observed_at: at, total: groups.len(), complete: true }),
        progress: Some(Progress { polls, all_seen: true, interval_ms: 1000 * INTERVAL as u64, ..Progress::default() }),
        ..Snapshot::default()
    };
    for &(id, reader) in groups {
        let is_sparse = id == "sparse";
        let offset = |second: i64| match id {
            "sparse" => 10 + second / SPARSE,
            "delayed" => 100 * (second + 1000),
            "busy-at-first" => 100 * (second + 10) + 400 * second.clamp(0, HOUR),
            _ => 100 * (second + 10),
        };
        let (id, (read, is_running)) = (Name::new(id), reader(second));
        let (subscription, assignment) = (Some(vec![id.clone()].into()), Some([(id.clone(), [0].into())].into()));
        let member = is_running.then(|| Member { id: "m".into(), subscription, assignment, ..Member::default() });
        let state = if is_running { GroupState::Stable } else { GroupState::Empty };
        let commit = Commit { offset: offset(read), ..Commit::default() };
        // A record at the commit was read, so it is no transaction marker.
        let found = NoRecords { from: commit.offset, until: commit.offset };
        let group = Group {
            no_records: is_sparse.then(|| [(id.clone(), [(0, found)].into())].into()),
            kind: GroupKind::Classic,
            described_at: Some(at),
            description: Some(Description { state, members: member.into_iter().collect(), ..Description::default() }),
            commits_at: Some(at),
            commits: Some(Commits { topics: [(id.clone(), [(0, commit)].into())].into() }),
            ..Group::default()
        };
        let end = Some(Column { at, asked: Some(at), values: vec![Some(offset(second))], ..Column::default() });
        let partitions = vec![Partition { leader: Some(1), ..Partition::default() }];
        body.topics.insert(id.clone(), Topic { presence: Presence::Present, partitions, ..Topic::default() });
        body.offsets.insert(id.clone(), TopicOffsets { end, ..TopicOffsets::default() });
        body.groups.insert(id, group);
    }
    let snapshot = Stamped { at, body };
    if second % 300 == 0 { Frame::Full(snapshot) } else { Frame::Partial(snapshot) }
}

/// Eight hours, as `lagtop record` writes them, or a recorder that judges.
fn tape(groups: &[(&str, Reader)], is_judged: bool) -> Tape {
    let (mut encoder, mut tape, mut monitor) = (Encoder::default(), Tape::default(), Monitor::default());
    let hello = Frame::Hello(Hello { format: FORMAT, started: STARTED, ..Hello::default() });
    for frame in [hello].into_iter().chain((0..8 * HOUR / INTERVAL).map(|poll| snapshot(groups, poll * INTERVAL))) {
        encoder.push(&frame).unwrap().iter().for_each(|piece| tape.append(piece, None));
        if is_judged {
            let is_full = matches!(frame, Frame::Full(_));
            monitor.fold(frame);
            if is_full {
                for attachment in attachments(&monitor) {
                    encoder.push_encoded(attachment.unwrap()).unwrap();
                }
            }
        }
    }
    tape
}

type Judged = (Name, Severity, Verdict, Option<&'static str>);

/// The groups at each moment, and how many frames were read for that.
fn judged(tape: &Tape, moments: &[At], small: u64) -> (Vec<Vec<Judged>>, usize) {
    let frames = Cell::new(0);
    let (monitor, progress) = (&Monitor::default(), &|_| frames.set(frames.get() + 1));
    let found = Query { tape, monitor, moments, progress }.run_leaving_out(small);
    let of_group = |group: &GroupView| {
        let remedy = group.advice().first().map(|advice| advice.remedy);
        (group.id.clone(), group.judgement.severity, group.judgement.verdict, remedy)
    };
    let of_view = |view: &View| view.groups.iter().map(|group| of_group(group)).collect();
    (found.views.iter().map(of_view).collect(), frames.get())
}

#[test]
#[ignore = "long: plays hours of polls"]
fn jobs_sinks_and_faults_are_judged_as_after_every_poll() {
    let moments = [4 * HOUR + 3000, 5 * HOUR + 2500, 7 * HOUR + 3300].map(|second| At(1000 * second));
    let (plain, with_state) = (tape(&GROUPS, false), tape(&GROUPS, true));
    let (expected, all_frames) = judged(&plain, &moments, u64::MAX);
    let critical = |groups: &Vec<Judged>| {
        groups.iter().filter(|it| it.1 == Severity::Critical).map(|it| it.0.raw()).collect::<Vec<_>>().join(" ")
    };
    assert_eq!(expected.iter().map(critical).collect::<Vec<_>>(), ["", "dies", "dies job-that-fails"]);
    for (moment, expected) in moments.iter().zip(expected) {
        assert_eq!(judged(&plain, &[*moment], 0).0[0], expected, "at {moment:?}");
        let (groups, frames) = judged(&with_state, &[*moment], 0);
        assert_eq!(groups[0], expected, "at {moment:?}, with what the recorder had learned");
        assert!(frames < all_frames / 4, "{frames} of {all_frames} frames were read");
    }
}

/// Compares a group with the full fold at these seconds, with and without what a recorder had learned. Returns its worst
/// severity.
fn assert_same_as_after_every_poll(group: (&str, Reader), seconds: impl Iterator<Item = i64>) -> Severity {
    let moments: Vec<At> = seconds.map(|second| At(1000 * second)).collect();
    let tapes = [tape(&[group], false), tape(&[group], true)];
    let (expected, _) = judged(&tapes[0], &moments, u64::MAX);
    for (moment, expected) in moments.iter().zip(&expected) {
        for (index, tape) in tapes.iter().enumerate() {
            assert_eq!(&judged(tape, &[*moment], 0).0[0], expected, "at {moment:?} on tape {index}");
        }
    }
    expected.iter().map(|groups| groups[0].1).min().unwrap()
}

#[test]
#[ignore = "long: plays hours of polls"]
fn a_sink_whose_pause_is_longer_than_the_last_stretch_is_judged_from_its_last_commit() {
    let sink: Reader = |second| (second - second % 3000, true);
    assert_eq!(assert_same_as_after_every_poll(("sink", sink), (24_100..27_000).step_by(700)), Severity::Ok);
}

#[test]
#[ignore = "long: plays hours of polls"]
fn a_job_whose_runs_are_cut_off_is_judged_from_the_first_of_them() {
    let job: Reader = |second| match (second / HOUR - 4, second % HOUR) {
        (..0, _) => hourly(second),
        (runs, into) => (3 * HOUR + 100 + 2400 * runs + 20 * into.min(120), into < 120),
    };
    // At its first commit, the backlog is still within the usual wait. Only the run before shows that it grows.
    let seconds = [20, 120, 1500].into_iter().map(|into| 5 * HOUR + into);
    assert_eq!(assert_same_as_after_every_poll(("job", job), seconds), Severity::Critical);
}

#[test]
#[ignore = "long: plays hours of polls"]
fn a_consumer_with_few_records_gets_no_more_patience_when_it_hangs() {
    let after_next_record = |seconds: [i64; 2]| seconds.into_iter().map(|later| 7 * SPARSE + later);
    let quick: Reader = |second| ((second - 20).min(FAULT), true);
    assert_eq!(assert_same_as_after_every_poll(("sparse", quick), after_next_record([400, 700])), Severity::Critical);
    // This one has learned waits, so it starts again from a saved state.
    let slow: Reader = |second| ((second - 400).min(FAULT), true);
    assert_eq!(assert_same_as_after_every_poll(("sparse", slow), after_next_record([900, 1300])), Severity::Critical);
}

#[test]
fn a_group_without_waits_also_gets_what_the_recorder_has_learned() {
    let tape = tape(&[("busy-at-first", GROUPS[3].1)], true);
    // The first moment is the beginning of a block.
    for second in [7 * HOUR, 7 * HOUR + 100] {
        let (monitor, moments) = (&Monitor::default(), &[At(1000 * second)]);
        let found = Query { tape: &tape, monitor, moments, progress: &|_| {} }.run_leaving_out(0);
        assert_eq!(found.views[0].groups[0].members[0].kept_up_with.map(f64::round), Some(500.0), "at {second}");
    }
}

#[test]
#[ignore = "long: simulates hours of polls"]
fn every_poll_of_an_incident_with_consumers_is_judged() {
    let (tape, moment) =
        (tape(&[("slows", |second| (second.min(FAULT.midpoint(second)), true))], true), At(28_000_000));
    let ((expected, all_frames), (groups, frames)) = (judged(&tape, &[moment], u64::MAX), judged(&tape, &[moment], 0));
    assert_eq!((groups[0][0].2, &groups), (Verdict::Lagging, &expected));
    assert!((((28_000 - FAULT) / INTERVAL) as usize..all_frames).contains(&frames), "{frames} of {all_frames} frames");
}

#[test]
#[ignore = "long: plays hours of polls"]
fn the_player_takes_the_same_shortcut_and_never_starts_from_a_copy_that_has_seen_too_little() {
    let tape = tape(&GROUPS, true);
    let of_command = |at: At| {
        let (monitor, moments) = (&Monitor::default(), &[at]);
        Query { tape: &tape, monitor, moments, progress: &|_| {} }.run_leaving_out(0).views
    };
    let verdicts = |view: &View| view.groups.iter().map(|it| it.judgement.clone()).collect::<Vec<_>>();
    let player = Player::new(tape.clone(), Monitor::default(), None);
    // Without a scout, as on a tape that is too long for one to judge every poll.
    let mut player = Player { small_past: 0, patience: Duration::ZERO, scout: None, ..player };
    // The second moment lies at the beginning of the stretch before the first.
    for at in [7 * HOUR + 3300, 7 * HOUR + 1600].map(|second| At(1000 * second)) {
        player.seek(at);
        assert!(!player.is_whole() && player.at() == at);
        while player.improve().is_some() {}
        assert!(player.is_whole() && verdicts(&player.view()) == verdicts(&of_command(at)[0]), "at {at:?}");
        let settled_at = player.shown.cursor.as_ref().and_then(|cursor| cursor.settled_at);
        assert!(settled_at.is_some_and(|settled_at| settled_at <= at), "{settled_at:?} for {at:?}");
    }
}

#[test]
fn the_first_format_of_what_a_recorder_has_learned_is_read() {
    let file = std::fs::File::open(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/learned-1.lagtop")).unwrap();
    let blocks = crate::input::recording::blocks(file).unwrap().unwrap();
    let state = blocks
        .iter()
        .find_map(|block| block.attachment::<SavedState>(crate::model::frame::Attachment::Learned))
        .unwrap();
    assert!(state.cluster_id.is_some());
    assert_eq!(state.groups.keys().map(Name::raw).collect::<Vec<_>>(), ["pay-billing", "search", "web-clicks"]);
}

#[test]
#[ignore = "long: simulates hours of polls"]
fn a_selected_group_is_judged_alone_and_as_among_all() {
    let moments = &[At(1000 * (FAULT + 600))];
    let dies = GROUPS[0];
    let tape = &tape(&[dies, ("dies-too", dies.1)], true);
    let monitor = &Monitor::default().judging_only(Arc::new(|id| id.raw() == "dies"));
    let found = Query { tape, monitor, moments, progress: &|_| {} }.run_leaving_out(0);
    let [group] = &found.views[0].groups[..] else { panic!("{:?}", found.views) };
    assert_eq!(group.judgement.rank(), (judged(tape, moments, 0).0[0][0].1, Verdict::Stopped));
    assert_eq!(found.last.groups_left_out().map(Name::raw).collect::<Vec<_>>(), ["dies-too"]);
}

#[test]
#[ignore = "long: plays hours of polls"]
fn a_group_that_is_steadily_behind_does_not_end_the_shortcut_for_the_others() {
    let behind: Reader = |second| (second.min(HOUR).max(second - 600), true);
    let (tape, moment) = (tape(&[("behind", behind), GROUPS[0], GROUPS[3]], true), At(7500 * HOUR));
    assert_eq!(judged(&tape, &[moment], 0).0, judged(&tape, &[moment], u64::MAX).0);
    let cursor = distant_past::cross(&tape, &Monitor::default(), moment, 0, &mut |_| ());
    assert!(moment.since(cursor.at()) < Duration::from_secs(3600), "all polls are judged from {:?}", cursor.at());
}

#[test]
#[ignore = "long: plays hours of polls"]
fn a_constant_delay_needs_no_more_polls_than_none_and_hides_no_fault() {
    let delayed: (&str, Reader) = ("delayed", |second| (second - 600, true));
    let moment = [At(7500 * HOUR)];
    for is_judged in [false, true] {
        let frames = |group| judged(&tape(&[group], is_judged), &moment, 0).1;
        assert_eq!(frames(delayed), frames(GROUPS[3]));
    }
    assert_eq!(assert_same_as_after_every_poll(delayed, [27_000].into_iter()), Severity::Warn);
    let hangs: Reader = |second| ((second - 600).min(FAULT), true);
    let after = [2100, 7000].map(|seconds| FAULT + seconds);
    assert_eq!(assert_same_as_after_every_poll(("delayed", hangs), after.into_iter()), Severity::Critical);
}

#[test]
#[ignore = "long: plays hours of polls"]
fn a_sink_that_commits_in_step_with_the_snapshots_keeps_its_verdict() {
    let sinks: [Reader; 2] =
        [|second| (second - (second + 200) % 300, true), |second| (second - (second + 200) % 600, true)];
    for sink in sinks {
        assert_eq!(assert_same_as_after_every_poll(("delayed", sink), [27_080].into_iter()), Severity::Ok);
    }
}
