//! Whatever records, and however slow its disk is, the replay shows what was live or names its gap.

use std::fs::File;
use std::io::Read;
use std::path::Path;
use std::process::Command;
use std::sync::mpsc;

use super::*;
use crate::diagnosis::rank::Severity;
use crate::input::recording::{Loaded, Recorder, load_stream};
use crate::model::frame::Stamped;

/// The first polls of a real start during an incident. Its history arrives before the first full snapshot.
fn late_start() -> Vec<Frame> {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/stopped/unwatched-death.lagtop");
    let mut stream = Stream::open(File::open(path).unwrap()).unwrap();
    let frames: Vec<Frame> = std::iter::from_fn(|| stream.next_frame().unwrap()).take(12).collect();
    assert!(frames.iter().take_while(|frame| !frame.is_shown()).any(|frame| matches!(frame, Frame::Past(_))));
    frames
}

/// Records frames as one of the commands does. Calls `before_end` after the last frame, and returns the live view.
type Recording = fn(&[Frame], Target, before_end: &dyn Fn()) -> View;

fn as_exporter(frames: &[Frame], target: Target, before_end: &dyn Fn()) -> View {
    let (mut recorder, mut monitor) = (BackgroundRecorder::start(target, |_| {}), Monitor::default());
    for frame in frames {
        recorder.keep(frame);
        monitor.fold(frame.clone());
        if frame.is_shown() {
            recorder.observe(&monitor);
        }
    }
    before_end();
    recorder.finish();
    monitor.view()
}

fn as_dashboard(frames: &[Frame], target: Target, before_end: &dyn Fn()) -> View {
    let deck = Deck::live(Monitor::default(), Keep::default(), Some(Recorder::start(target).unwrap())).unwrap();
    let mut monitor = Monitor::default();
    for frame in frames {
        deck.keep(frame);
        monitor.fold(frame.clone());
        if matches!(frame, Frame::Full(_)) {
            deck.keep_attachments(&monitor);
        }
    }
    before_end();
    monitor.view()
}

fn as_record(frames: &[Frame], target: Target, before_end: &dyn Fn()) -> View {
    let (mut recorder, mut encoder) = (Recorder::start(target).unwrap(), Encoder::default());
    let mut monitor = Monitor::default();
    for frame in frames {
        encoder.push(frame).unwrap().into_iter().for_each(|piece| recorder.write(piece));
        monitor.fold(frame.clone());
    }
    before_end();
    monitor.view()
}

const COMMANDS: [(&str, Recording); 3] =
    [("exporter", as_exporter), ("dashboard", as_dashboard), ("record", as_record)];

fn target(path: &Path) -> Target {
    Target { path: path.to_owned(), max_size: None }
}

fn last_view(loaded: Loaded) -> View {
    let mut player = Player::new(Tape::of(loaded.blocks), Monitor::default(), None);
    while player.forward() {}
    player.view()
}

#[test]
fn a_start_during_an_incident_replays_as_it_was() {
    for (command, record) in COMMANDS {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("recording");
        let live = record(&late_start(), target(&path), &|| {});
        assert!(live.groups.iter().any(|group| group.judgement.severity == Severity::Critical));
        assert!(is_same(&last_view(load_stream(File::open(path).unwrap()).unwrap()), &live), "{command}");
    }
}

/// A named pipe stands in for the disk, and takes nothing until the last frame is judged.
#[test]
fn a_disk_that_stalls_holds_up_no_verdict_and_its_gap_is_named() {
    let mut frames = late_start();
    let last = frames.iter().filter_map(Frame::at).max().unwrap();
    // These are more than the pipe and the recorder's queue hold together.
    frames.extend(
        (1..8000)
            .map(|step| Frame::Partial(Stamped { at: At(last.0 + step), body: crate::model::Snapshot::default() })),
    );
    for (command, record) in COMMANDS {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("disk");
        assert!(Command::new("mkfifo").arg(&path).status().unwrap().success());
        let (target, (resume, resumed)) = (target(&path), mpsc::channel());
        let disk = std::thread::spawn(move || {
            let (mut pipe, mut bytes) = (File::open(path).unwrap(), Vec::new());
            resumed.recv().unwrap();
            pipe.read_to_end(&mut bytes).unwrap();
            bytes
        });
        let live = record(&frames, target, &|| resume.send(()).unwrap());
        let loaded = load_stream(std::io::Cursor::new(disk.join().unwrap())).unwrap();
        assert!(!loaded.losses.is_empty() || is_same(&last_view(loaded), &live), "{command}");
    }
}

#[test]
fn views_that_differ_only_in_an_assessment_are_not_equal() {
    let mut monitor = Monitor::default();
    for frame in late_start() {
        monitor.fold(frame);
    }
    let mut other = monitor.view();
    std::sync::Arc::make_mut(&mut other.groups[0]).reasoning.missed_drain_deadline = Some(At(1));
    assert_ne!(other, monitor.view());
}
