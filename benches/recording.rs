//! What a recording takes, and how long it takes to go to another time in it: `cargo bench --bench recording`.
//! docs/reference/benchmarks.md has its figures.
//!
//! The cluster has 100 groups of 5 members with 20 partitions each. Every member commits every 5 s, lagtop polls every 2 s.
//! `group-0` hangs for the last ten minutes. `group-2` is always five minutes behind, and `group-3` commits once an hour.
//! The recording stays in target/tmp, for the benchmark `shortcut`.
//! A number is the hours to record; without one it is a day. Other arguments are paths of lagtop binaries, whose commands are
//! then timed on the recording.
#![allow(clippy::print_stdout, clippy::expect_used)]

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::process::Command;
use std::time::{Duration, Instant};

use lagtop::internal::diagnosis::Monitor;
use lagtop::internal::frame::{FORMAT, Frame, Hello, Stamped};
use lagtop::internal::model::{
    At, Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, LogProgress, Member, Name,
    Partition, Presence, Progress, Snapshot, Topic, TopicOffsets, Wall,
};
use lagtop::internal::recording::{Encoder, Player, Tape, blocks};

const GROUPS: usize = 100;
const PARTITIONS: usize = 20;
const MEMBERS: usize = 5;
const INTERVAL_MS: u64 = 2000;
const COMMIT_MS: u64 = 5000;
const HANG_MS: u64 = 600_000;
const FULL_EVERY: u64 = 150;
const STARTED: Wall = Wall(1_700_000_000_000);

fn main() {
    let hours = std::env::args().skip(1).find_map(|argument| argument.parse().ok()).unwrap_or(24u64);
    let path = concat!(env!("CARGO_TARGET_TMPDIR"), "/benchmark.lagtop");
    let mut file = File::create(path).expect("a file");
    let polls = hours * 3_600_000 / INTERVAL_MS;
    let (mut load, mut encoder, mut length) = (Load::new(hours * 3_600_000), Encoder::default(), 0);
    let mut encoding = Duration::ZERO;
    for poll in 0..=polls {
        for frame in load.poll(poll) {
            let began = Instant::now();
            for piece in encoder.push(&frame).expect("a piece") {
                length += piece.bytes.len();
                file.write_all(&piece.bytes).expect("room on the disk");
            }
            encoding += began.elapsed();
        }
    }
    let a_day = length as f64 * 24.0 / hours as f64 / 1e6;
    println!("{a_day:.0} MB a day, {} bytes and {:.1?} a poll", length as u64 / polls, encoding / polls as u32);

    let began = Instant::now();
    let tape = Tape::of(blocks(File::open(path).expect("the file")).expect("a recording").expect("blocks"));
    let mut player = Player::new(tape, Monitor::default(), None);
    println!("open: {:.0?}", began.elapsed());
    let mut times: Vec<Duration> = (0..50u64)
        .map(|place| {
            let at = At((place * 7_919 % 50 * hours * 3_600_000 / 50 + place * 1234).cast_signed());
            let began = Instant::now();
            player.seek(at);
            assert!(player.view().groups.len() == GROUPS && at.since(player.at()) < Duration::from_secs(3));
            began.elapsed()
        })
        .collect();
    times.sort_unstable();
    println!("go to another time: {:.0?} half of the time, {:.0?} at most", times[25], times[49]);

    for binary in std::env::args().skip(1).filter(|argument| Path::new(argument).is_file()) {
        for command in ["snapshot --at +1h", "snapshot", "snapshot -g group-0", "snapshot -g group-1", "report"] {
            let began = Instant::now();
            let ran = Command::new(&binary).args(command.split(' ')).arg(path).output().expect("a lagtop");
            assert!(!ran.stdout.is_empty(), "{ran:?}");
            println!("{binary} {command}: {:.1?}", began.elapsed());
        }
    }
}

/// Producers and consumers whose rates differ and vary.
struct Load {
    random: u64,
    ends: Vec<i64>,
    commits: Vec<Commit>,
    hangs_from_ms: u64,
}

impl Load {
    fn new(length_ms: u64) -> Self {
        let all = GROUPS * PARTITIONS;
        let mut load = Self {
            random: 1,
            ends: Vec::new(),
            commits: vec![Commit::default(); all],
            hangs_from_ms: length_ms - HANG_MS,
        };
        load.ends = (0..all).map(|_| load.random(1_000_000_000)).collect();
        load
    }

    fn random(&mut self, below: i64) -> i64 {
        self.random = self.random.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        (self.random >> 33) as i64 % below.max(1)
    }

    /// The frames of a poll. Everything is repeated every five minutes.
    fn poll(&mut self, poll: u64) -> Vec<Frame> {
        let now = poll * INTERVAL_MS + self.random(20).unsigned_abs();
        let at = At(now.cast_signed());
        let is_full = poll.is_multiple_of(FULL_EVERY);
        let mut body = Snapshot {
            listing: is_full.then_some(Listing { observed_at: at, total: GROUPS, complete: true }),
            progress: Some(Progress { polls: poll, all_seen: true, interval_ms: INTERVAL_MS, ..Progress::default() }),
            log: Some(LogProgress {
                observed_at: at,
                partitions: 50,
                caught_up: 50,
                whole: true,
                ..LogProgress::default()
            }),
            ..Snapshot::default()
        };
        for group in 0..GROUPS {
            let topic = Name::new(format!("topic-{group}"));
            let mut facts = Group {
                kind: GroupKind::Classic,
                described_at: Some(at),
                description: is_full.then(|| description(group, &topic)),
                commits_at: Some(at),
                ..Group::default()
            };
            let mut is_new = is_full;
            for partition in 0..PARTITIONS {
                let place = group * PARTITIONS + partition;
                // Between 1 and 400 records per second.
                let rate = 1 + (place * place % 400) as i64;
                let written = rate * INTERVAL_MS as i64 / 1000;
                self.ends[place] += written + self.random(written / 4 + 2) - written / 8;
                let phase = (group * 37 + partition * MEMBERS / PARTITIONS * 811) as u64 % COMMIT_MS;
                let (cycle, delay) = match group {
                    2 => (COMMIT_MS, 300_000),
                    3 => (3_600_000, 0),
                    _ => (COMMIT_MS, 0),
                };
                let last = now.saturating_sub(phase) / cycle * cycle + phase;
                let hangs = group == 0 && now >= self.hangs_from_ms;
                if !hangs && (poll == 0 || last + INTERVAL_MS > now) {
                    let offset = self.ends[place]
                        - rate * (now.saturating_sub(last) + delay) as i64 / 1000
                        - self.random(rate / 8 + 1);
                    let committed_at = Some(Wall(STARTED.0 + last as i64 + (group % 7) as i64));
                    self.commits[place] = Commit { offset, leader_epoch: Some(3), committed_at };
                    is_new = true;
                }
            }
            let of_group = group * PARTITIONS..(group + 1) * PARTITIONS;
            facts.commits = is_new.then(|| {
                let commits = (0..).zip(self.commits[of_group.clone()].iter().cloned()).collect();
                Commits { topics: BTreeMap::from([(topic.clone(), commits)]) }
            });
            body.groups.insert(Name::new(format!("group-{group}")), facts);
            let values = self.ends[of_group].iter().copied().map(Some).collect();
            let end = Some(Column { at, asked: Some(at), values, ..Column::default() });
            body.offsets.insert(topic.clone(), TopicOffsets { end, ..TopicOffsets::default() });
            if is_full {
                let leader = Partition { leader: Some(1), ..Partition::default() };
                let partitions = vec![leader; PARTITIONS];
                body.topics.insert(topic, Topic { presence: Presence::Present, partitions, ..Topic::default() });
            }
        }
        let hello = (poll == 0).then(|| Frame::Hello(Hello { format: FORMAT, started: STARTED, ..Hello::default() }));
        let body = Stamped { at, body };
        hello.into_iter().chain([if is_full { Frame::Full(body) } else { Frame::Partial(body) }]).collect()
    }
}

fn description(group: usize, topic: &Name) -> Description {
    let members = (0..MEMBERS).map(|member| {
        let share = PARTITIONS / MEMBERS;
        let held = (member * share..(member + 1) * share).map(|partition| partition as i32).collect();
        Member {
            id: Name::new(format!("consumer-{group}-{member}-5f0c0c9e-3f1a-4b52-9d0e-{:012x}", group * 7 + member)),
            client_id: Name::new(format!("consumer-{group}-{member}")),
            host: Name::new(format!("/10.0.{group}.{member}")),
            subscription: Some(vec![topic.clone()].into()),
            assignment: Some(BTreeMap::from([(topic.clone(), held)])),
            ..Member::default()
        }
    });
    Description { state: GroupState::Stable, members: members.collect(), ..Description::default() }
}
