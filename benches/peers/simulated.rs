//! How soon the dashboard answers keys beside groups that one broker cannot hold. Their polls are simulated, and
//! arrive through a pipe.

use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::process::Command;
use std::thread;
use std::time::Duration;

use lagtop::internal::frame::{FORMAT, Frame, Hello, Stamped, encode};
use lagtop::internal::model::{
    At, Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Member, Name, Partition, Presence,
    Progress, Snapshot, Topic, TopicOffsets,
};

use super::{Arguments, latency, side_by_side, watcher};

const POLL: Duration = Duration::from_secs(2);
/// These polls arrive at once, so that rates are known when the first key is pressed.
const PAST_POLLS: u32 = 60;
/// Records a second from each partition, in a group that is overloaded.
const READ_RATE: i64 = 100;

const BACK: &str = "\x7f";
/// A part of the screen, the keys that lead there from the one before, and the keys that are pressed in turn.
const SCREENS: [(&str, &str, &[&str]); 5] = [
    ("open and close", "", &["\r", BACK]),
    ("members", "\r", &["j", "k"]),
    ("partitions", "\t", &["j", "k"]),
    ("pages of groups", BACK, &["G", "g"]),
    ("groups by gain", "sy", &["j", "k"]),
];

/// Groups that read the same topics.
#[derive(Debug, Clone, Copy)]
struct Shape {
    groups: usize,
    members: i32,
    topics: usize,
    /// Of each topic.
    partitions: i32,
    is_overloaded: bool,
}

const SHAPES: [Shape; 3] = [
    Shape { groups: 1, members: 500, topics: 20, partitions: 1000, is_overloaded: true },
    Shape { groups: 1, members: 500, topics: 20, partitions: 1000, is_overloaded: false },
    Shape { groups: 1000, members: 5, topics: 1, partitions: 20, is_overloaded: true },
];

impl Shape {
    fn poll(self, number: u32) -> Frame {
        let at = At(0).plus(number * POLL);
        let topics = || (0..self.topics).map(|index| Name::new(format!("bench-{index:02}")));
        let seconds = at.0 / 1000;
        let end = |partition: i32| seconds * (READ_RATE + 10 + i64::from(partition * 37 % 90));
        let commit = |partition| {
            let offset = if self.is_overloaded { seconds * READ_RATE } else { end(partition) };
            (partition, Commit { offset, ..Commit::default() })
        };
        let each = self.partitions / self.members;
        let member = |index: i32| Member {
            id: format!("m-{index:03}").into(),
            subscription: Some(topics().collect::<Vec<_>>().into()),
            assignment: Some(topics().map(|topic| (topic, (each * index..each * (index + 1)).collect())).collect()),
            ..Member::default()
        };
        let description = || Description {
            state: GroupState::Stable,
            assignor: Some("range".into()),
            members: (0..self.members).map(member).collect(),
            ..Description::default()
        };
        let group = Group {
            kind: GroupKind::Classic,
            description: (number == 0).then(description),
            described_at: Some(at),
            commits: Some(Commits {
                topics: topics().map(|topic| (topic, (0..self.partitions).map(commit).collect())).collect(),
            }),
            commits_at: Some(at),
            ..Group::default()
        };
        let ends = Column { at, values: (0..self.partitions).map(end).map(Some).collect(), ..Column::default() };
        let interval_ms = POLL.as_millis() as u64;
        let mut body = Snapshot {
            listing: Some(Listing { observed_at: at, total: self.groups, complete: true }),
            progress: Some(Progress {
                polls: u64::from(number) + 1,
                all_seen: true,
                interval_ms,
                ..Progress::default()
            }),
            offsets: topics()
                .map(|topic| (topic, TopicOffsets { end: Some(ends.clone()), ..TopicOffsets::default() }))
                .collect(),
            groups: (0..self.groups).map(|index| (format!("group-{index:04}").into(), group.clone())).collect(),
            ..Snapshot::default()
        };
        if number > 0 {
            return Frame::Partial(Stamped { at, body });
        }
        let partitions = vec![Partition { leader: Some(1), ..Partition::default() }; self.partitions as usize];
        let topic = Topic { presence: Presence::Present, partitions, ..Topic::default() };
        body.topics = topics().map(|name| (name, topic.clone())).collect();
        Frame::Full(Stamped { at, body })
    }

    /// Writes polls until the reader is gone.
    fn feed(self, pipe: &Path) {
        let mut pipe = File::create(pipe).expect("the pipe");
        let hello = Frame::Hello(Hello { format: FORMAT, simulated: true, ..Hello::default() });
        for (number, frame) in (0..).zip([hello].into_iter().chain((0..).map(|number| self.poll(number)))) {
            let mut bytes = Vec::new();
            encode(&frame, &mut bytes).expect("a frame within the limits");
            if pipe.write_all(&bytes).is_err() {
                return;
            }
            if number > PAST_POLLS {
                thread::sleep(POLL);
            }
        }
    }

    fn measure(self, binary: &Path) {
        let folder = tempfile::tempdir().expect("a folder");
        let pipe = folder.path().join("frames");
        assert!(Command::new("mkfifo").arg(&pipe).status().expect("mkfifo").success());
        thread::scope(|scope| {
            scope.spawn(|| self.feed(&pipe));
            let collector = format!("sh -c 'exec cat {}'", pipe.display());
            let args = ["-b", "127.0.0.1:1", "--collector", &collector, "--time-lag", "20s"];
            let mut terminal = watcher::in_terminal(binary, &args, (160, 50));
            terminal.shows(if self.is_overloaded { "LAGGING" } else { "OK" });
            thread::sleep(4 * POLL);
            for (screen, path, keys) in &SCREENS[..if self.groups == 1 { 3 } else { SCREENS.len() }] {
                terminal.press(path);
                println!("{}, {screen}: {}", side_by_side::name(binary), latency::of_keys(&mut terminal, keys));
            }
        });
    }
}

pub(crate) fn measure(arguments: &Arguments) {
    for shape in SHAPES {
        println!("\n## {shape:?}\n");
        arguments.binaries().iter().for_each(|binary| shape.measure(binary));
    }
}
