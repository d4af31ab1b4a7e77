//! Any moment must be shown as if everything had been played up to there.

mod recorders;

use std::cell::RefCell;
use std::sync::LazyLock;

use super::*;
use crate::input::recording::{Encoder, Keep, Stream, Target};
use crate::input::source::demo::{Frames, Options};
use crate::model::Wall;
use crate::model::frame::{Frame, Gap};
use proptest::prelude::*;

const HOUR: Duration = Duration::from_secs(3600);

const STARTED: Wall = Wall(1_700_000_000_000);

/// What the simulated cluster reports in 15 minutes, which have a whole round of its incident.
static FRAMES: LazyLock<Vec<Frame>> = LazyLock::new(|| {
    let mut demo = Frames::new(Options { started: STARTED, history: Duration::ZERO, ..Options::default() });
    let mut frames = vec![Frames::hello(STARTED)];
    frames.extend((0..180).map(|poll| demo.poll(At(poll * 5000))));
    frames
});

fn tape(frames: &[Frame]) -> Tape {
    let (mut encoder, mut tape) = (Encoder::default(), Tape::default());
    for frame in frames {
        encoder.push(frame).unwrap().iter().for_each(|piece| tape.append(piece, None));
    }
    tape
}

/// The views after each snapshot, without any shortcut.
static PLAYED: LazyLock<Vec<View>> = LazyLock::new(|| {
    let mut monitor = Monitor::default();
    let mut views = Vec::new();
    for frame in &*FRAMES {
        monitor.fold(frame.clone());
        if frame.at().is_some() {
            views.push(monitor.view());
        }
    }
    views
});

/// Whether two views are equal, also in their advice, which is computed only on demand.
fn is_same(one: &View, other: &View) -> bool {
    one == other && one.groups.iter().zip(&other.groups).all(|(one, other)| one.advice() == other.advice())
}

/// Goes to some moments and steps from there. `first` is the first moment that is kept.
fn try_moments(player: Player, views: &[View], first: usize) {
    let player = RefCell::new(Player { patience: HOUR, ..player });
    proptest!(ProptestConfig::with_cases(40), |(place in first..views.len(), steps in 0usize..4, back in any::<bool>())| {
        let mut player = player.borrow_mut();
        player.seek(views[place].now.plus(Duration::from_millis(100)));
        let mut place = place;
        for _ in 0..steps {
            if back && place > first {
                player.back();
                place -= 1;
            } else if !back && player.forward() {
                place += 1;
            }
        }
        let view = player.view();
        prop_assert_eq!(view.now, views[place].now);
        prop_assert!(player.is_whole() && is_same(&view, &views[place]), "another view at {:?}", view.now);
    });
}

#[test]
#[ignore = "long: plays hours of polls"]
fn any_moment_is_as_if_played_up_to_there() {
    try_moments(Player::new(tape(&FRAMES), Monitor::default(), None), &PLAYED, 0);
}

#[test]
#[ignore = "long: plays hours of polls"]
fn what_a_dashboard_keeps_is_as_it_was() {
    let (frames, mut monitor) = (&*FRAMES, Monitor::default());
    let mut player = Player::live(Monitor::default(), Keep { time: Duration::from_secs(300), bytes: 1 << 30 });
    for (number, frame) in frames.iter().enumerate() {
        player.add(crate::input::recording::EncodedFrame::new(frame).unwrap()).unwrap();
        monitor.fold(frame.clone());
        if number > 0 {
            player.look(monitor.view());
        }
        if number % 20 == 1 {
            player.copy(monitor.clone());
        }
    }
    // The first of three blocks was dropped.
    let range = player.timeline().range;
    assert_eq!(range, Some((At(300_000), At(895_000))));
    let views = &*PLAYED;
    player.seek(views[170].now);
    assert!(player.shown.cursor.is_none() && player.view() == views[170], "the last views are still there");
    // The others are made from copies of the monitor.
    player.live.as_mut().unwrap().recent.clear();
    try_moments(player, views, 60);
}

#[test]
#[ignore = "long: plays hours of polls"]
fn a_far_moment_is_shown_at_once_and_whole_soon() {
    let views = &*PLAYED;
    let mut player = Player { patience: Duration::ZERO, ..Player::new(tape(&FRAMES), Monitor::default(), None) };
    let last = views.last().unwrap();
    player.seek(last.now);
    let soon = player.view();
    assert_eq!((soon.now, soon.groups.len(), player.is_whole()), (last.now, last.groups.len(), false));
    let verdicts = |view: &View| view.groups.iter().map(|group| group.judgement.verdict).collect::<Vec<_>>();
    let same = verdicts(&soon).iter().zip(verdicts(last)).filter(|(a, b)| **a == *b).count();
    assert!(same + 2 >= last.groups.len(), "{:?} {:?}", verdicts(&soon), verdicts(last));
    while player.improve() != Some(News::View) {}
    assert!(is_same(&player.view(), last) && player.is_whole());
    while player.improve().is_some() {}
    assert_eq!(player.timeline().range, Some((At(0), last.now)));
    assert!(player.timeline().marks(None).count() > 3);
}

#[test]
#[ignore = "long: plays hours of polls"]
fn a_long_tape_is_explored_in_leaps() {
    let leap = Duration::from_secs(20);
    let mut player = Player { leap, ..Player::new(tape(&FRAMES), Monitor::default(), None) };
    while player.improve().is_some() {}
    let timeline = player.timeline();
    assert_eq!((timeline.range, timeline.gaps.len()), (Some((At(0), At(895_000))), 0));
    assert!(timeline.marks(None).count() > 3);
    try_moments(player, &PLAYED, 0);
}

#[test]
#[ignore = "long: plays hours of polls"]
fn recordings_in_a_row_are_one_and_the_pause_shows() {
    let mut second = FRAMES.clone();
    // It begins half an hour after the first one.
    second[0] = Frames::hello(STARTED.plus(Duration::from_mins(30)));
    let blocks = tape(&second).into_blocks().chain(tape(&FRAMES).into_blocks()).collect();
    let mut player = Player::new(Tape::of(blocks), Monitor::default(), None);
    while player.improve().is_some() {}
    let timeline = player.timeline();
    assert_eq!(timeline.range, Some((At(0), At(1_800_000 + 895_000))));
    assert_eq!(timeline.gaps, [(At(895_000), At(1_800_000))]);
    player.patience = HOUR;
    player.seek(At(1_700_000));
    assert_eq!(player.at(), At(895_000));
    assert!(player.forward());
    assert_eq!(player.at(), At(1_800_000));
}

/// Presses keys faster than the screen shows what they did.
#[tokio::test]
async fn keys_in_quick_succession_all_count() {
    let monitor = Monitor::default();
    let mut deck = Deck::play(Player::new(tape(&FRAMES), Monitor::default(), None), Place::Time(At(0))).unwrap();
    for control in [Control::Pause, Control::Pause, Control::Pause, Control::Faster(true), Control::Faster(true)] {
        deck.control(control, &monitor);
    }
    let mut shown = Vec::new();
    while shown.len() < 6 {
        if let Some(Answer::Moment(moment)) = deck.answer().await {
            shown.push((moment.playing, moment.speed.times()));
        }
    }
    assert_eq!(shown, [(true, 1.0), (false, 1.0), (true, 1.0), (false, 1.0), (false, 2.0), (false, 4.0)]);
}

#[test]
fn where_nothing_is_kept_a_recording_begins_with_what_is_known() {
    let (frames, mut monitor) = (&*FRAMES, Monitor::default());
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("late.lagtop");
    let mut deck = Deck::live(Monitor::default(), Keep::default(), None).unwrap();
    let mut told = Vec::new();
    for (number, frame) in frames[..31].iter().enumerate() {
        deck.keep(frame);
        monitor.fold(frame.clone());
        if number == 20 {
            told.extend([frames[0].clone(), monitor.facts()]);
            deck.control(Control::Record(Some(Target { path: path.clone(), max_size: None })), &monitor);
        } else if number > 20 {
            told.push(frame.clone());
        }
    }
    deck.control(Control::Record(None), &monitor);
    drop(deck);
    let mut stream = Stream::open(std::fs::File::open(&path).unwrap()).unwrap();
    let mut read: Vec<Frame> = std::iter::from_fn(|| stream.next_frame().unwrap()).collect();
    let Frame::Note(note) = read.remove(1) else { panic!("{read:?}") };
    assert!(matches!(note.body.gap, Some(Gap::Before { .. })), "{note:?}");
    assert!(read == told, "{} of {} frames", read.len(), told.len());
}

#[test]
#[ignore = "long: plays hours of polls"]
fn a_file_that_is_being_written_is_followed_to_its_end_and_through_a_rotation() {
    let folder = tempfile::tempdir().unwrap();
    let (path, mut encoder, mut player) = (folder.path().join("night"), Encoder::default(), None);
    for (number, frames) in FRAMES.chunks(25).enumerate() {
        for piece in frames.iter().flat_map(|frame| encoder.push(frame).unwrap()) {
            if piece.begins == Some(At(600_000)) {
                std::fs::rename(&path, folder.path().join("night.1")).unwrap();
            }
            let mut file = std::fs::File::options().create(true).append(true).open(&path).unwrap();
            std::io::Write::write_all(&mut file, &piece.bytes).unwrap();
        }
        let player: &mut Player = player.get_or_insert_with(|| {
            let blocks = crate::input::recording::blocks(std::fs::File::open(&path).unwrap()).unwrap().unwrap();
            Player::new(Tape::of(blocks), Monitor::default(), Some(Follower::new(path.clone())))
        });
        assert_eq!((player.follow(), player.follow()), (number > 0, false));
        // It stays in the middle of a block while that grows, and the next one begins.
        (0..10).for_each(|_| _ = player.forward());
        while player.improve().is_some() {}
    }
    let (mut player, last) = (player.unwrap(), PLAYED.last().unwrap());
    while player.forward() {}
    assert!(is_same(&player.view(), last), "another view at {:?}", player.at());
    assert_eq!(player.timeline().range, Some((At(0), last.now)));
}
