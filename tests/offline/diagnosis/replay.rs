//! Replays recordings of real clients, and checks a group at a moment or throughout a time.

use std::collections::BTreeMap;
use std::fs::File;
use std::sync::{Arc, Mutex, OnceLock};

use lagtop::internal::diagnosis::{GroupView, Monitor, Severity, Verdict};
use lagtop::internal::frame::{Frame, Stamped};
use lagtop::internal::recording::Stream;

use super::simulator::score::assert_consistent;
use super::{describe, remedies};
pub(super) use crate::support::recordings::path;

pub(super) const END: &str = "24:00:00";

/// A group after each poll, with the UTC time of day in milliseconds.
pub(super) type Moments = Vec<(i64, Arc<GroupView>)>;

/// The frames of a recording, without other groups than `id` if that is given. That group was created for the recording,
/// but stands for a service. So lagtop must not see it appear, or a clean stop within 15 min would make it a leftover.
pub(super) fn frames(recording: &str, id: Option<&str>) -> impl Iterator<Item = Frame> {
    let mut stream = Stream::open(File::open(path(recording)).expect("a file")).expect("a recording");
    let mut awaits_group = id.is_some();
    // Some recorders were killed, so their last block has no end.
    std::iter::from_fn(move || stream.next_frame().ok().flatten()).map(move |mut frame| {
        if let Frame::Full(Stamped { body, .. }) | Frame::Partial(Stamped { body, .. }) = &mut frame {
            body.groups.retain(|group, _| id.is_none_or(|id| group.raw() == id));
            awaits_group &= body.groups.is_empty();
            body.progress.iter_mut().for_each(|progress| progress.all_seen &= !awaits_group);
        }
        frame
    })
}

/// Folds frames, and checks what holds for every group at every moment.
pub(super) fn replay(frames: impl Iterator<Item = Frame>) -> Moments {
    let (mut monitor, mut moments) = (Monitor::default().with_packed_groups(), Moments::new());
    for frame in frames {
        let is_poll = matches!(frame, Frame::Full(_) | Frame::Partial(_));
        monitor.fold(frame);
        let view = monitor.view().unpacked();
        let time = view.wall(view.now).expect("a clock").0 % 86_400_000;
        moments.extend(view.groups.into_iter().filter(|_| is_poll).map(|group| (time, group)));
    }
    for (_, group) in &moments {
        assert_consistent(group);
    }
    moments
}

fn replayed(recording: &str, id: &str) -> &'static Moments {
    static CACHE: Mutex<BTreeMap<String, &OnceLock<Moments>>> = Mutex::new(BTreeMap::new());
    let entry =
        *CACHE.lock().expect("a cache").entry(format!("{recording}/{id}")).or_insert_with(|| Box::leak(Box::default()));
    entry.get_or_init(|| replay(frames(recording, Some(id))))
}

pub(super) fn millis(time: &str) -> i64 {
    1000 * time.split(':').fold(0, |sum, part| 60 * sum + part.parse::<i64>().expect("a time"))
}

/// The moments of `recording/group` between two times. The group has the recording's name unless it is given.
pub(super) fn moments(name: &str, from: &str, until: &str) -> Vec<(i64, &'static GroupView)> {
    let (recording, id) = name.rsplit_once('/').unwrap_or((name, name));
    let times = millis(from)..=millis(until);
    let all = replayed(recording, id).iter().filter(|(time, _)| times.contains(time));
    let moments: Vec<_> = all.map(|(time, group)| (*time, &**group)).collect();
    assert!(!moments.is_empty(), "{name} has nothing from {from} to {until}");
    moments
}

#[track_caller]
pub(super) fn at(name: &str, time: &str, holds: impl Fn(&GroupView) -> bool) {
    let (_, group) = moments(name, "0", time).pop().expect("a moment");
    assert!(holds(group), "{name} at {time}: {} {:?}", describe(group), remedies(group));
}

#[track_caller]
pub(super) fn throughout(name: &str, from: &str, until: &str, holds: impl Fn(&GroupView) -> bool) {
    for (time, group) in moments(name, from, until) {
        assert!(holds(group), "{name} at minute {}:{:02}: {}", time / 60_000, time / 1000 % 60, describe(group));
    }
}

pub(super) fn is(group: &GroupView, verdict: Verdict) -> bool {
    group.judgement.verdict == verdict
}

pub(super) fn is_calm(group: &GroupView) -> bool {
    matches!(group.judgement.severity, Severity::Ok | Severity::Note)
}

pub(super) fn advises(group: &GroupView, remedy: &str) -> bool {
    remedies(group).contains(&remedy)
}
