//! What happens in half an hour of a group with one member. Each trouble is drawn independently. All times are seconds
//! since the first record.

use std::ops::Range;

use fastrand::Rng;

/// The seconds between two polls, and between two commits.
pub(super) const TICK: i64 = 5;
pub(super) const DURATION: i64 = 1800;

#[derive(Debug, Clone, Copy)]
pub(super) struct Retention {
    pub kept_for: i64,
    pub checked_every: i64,
}

/// What an operator does to the commits of the stopped group.
#[derive(Debug, Clone, Copy)]
pub(super) enum Reset {
    OneRecord,
    /// Past this percentage of the lag.
    Forward(i64),
    Rewind,
    /// Back to the commits before the rewind.
    UndoRewind,
}

/// How a log ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum LogChange {
    /// The first partition loses the input of so many seconds.
    Truncation(i64),
    Recreation,
    /// That ends the run.
    Deletion,
}

#[derive(Debug, Clone)]
#[allow(clippy::struct_excessive_bools)] // They are drawn independently.
pub(super) struct Scenario {
    /// The records per tick and partition.
    pub input: i64,
    /// The member's speed, as a percentage of the input of the first partitions.
    pub speed_percent: i64,
    /// How many records of a partition the member holds, and still reads after retention has deleted them.
    pub prefetch: i64,
    pub starts_at_end: bool,
    /// Whether the user has told lagtop where the group starts.
    pub is_start_given: bool,
    pub retention: Option<Retention>,
    /// When DeleteRecords is called, and the seconds of input that it leaves.
    pub trim: Option<(i64, i64)>,
    pub stopped: Range<i64>,
    pub resets: Vec<(i64, Reset)>,
    /// From when partitions are created until the member finds them.
    pub new_partitions_wait: Option<Range<i64>>,
    /// Whether those are in a new topic, which its pattern matches.
    pub is_topic_new: bool,
    /// How long a large transaction is open in the first partition. It is then aborted.
    pub transaction: Option<Range<i64>>,
    pub log_change: Option<(i64, LogChange)>,
    pub watched_from: i64,
    /// When lagtop cannot poll.
    pub gap: Range<i64>,
    /// Whether another process goes on after the gap, from the state file.
    pub is_restarted: bool,
}

impl Scenario {
    pub(super) fn draw(seed: u64) -> Self {
        let rng = &mut Rng::with_seed(seed);
        let time = |rng: &mut Rng, seconds: Range<i64>| rng.i64(seconds) / TICK * TICK;
        let period = |rng: &mut Rng, length: Range<i64>| {
            let from = time(rng, 300..1100);
            rng.bool().then(|| from..from + time(rng, length))
        };
        let input = rng.i64(20..200);
        let stopped = period(rng, 60..600).unwrap_or_default();
        let resets = match rng.u8(..4) {
            0 => (0..rng.u8(1..5))
                .map(|_| if rng.u8(..3) == 0 { Reset::OneRecord } else { Reset::Forward(rng.i64(30..=100)) })
                .collect(),
            1 => vec![Reset::Rewind, Reset::UndoRewind],
            _ => Vec::new(),
        };
        let pause = (stopped.end - stopped.start - 30) / (resets.len() as i64 + 1) / TICK * TICK;
        let log_change = match rng.u8(..6) {
            0 => Some(LogChange::Truncation(time(rng, 30..80))),
            1 => Some(LogChange::Recreation),
            2 => Some(LogChange::Deletion),
            _ => None,
        };
        Self {
            input,
            speed_percent: [40, 70, 300, 100_000][rng.usize(..4)],
            prefetch: input * rng.i64(0..4),
            starts_at_end: rng.bool(),
            is_start_given: rng.bool(),
            retention: rng
                .bool()
                .then(|| Retention { kept_for: time(rng, 90..300), checked_every: time(rng, 20..120) }),
            trim: (rng.u8(..3) == 0).then(|| (time(rng, 400..1500), time(rng, 20..90))),
            resets: (1..).zip(resets).map(|(number, reset)| (stopped.start + 20 + number * pause, reset)).collect(),
            stopped,
            new_partitions_wait: period(rng, 10..300),
            is_topic_new: rng.bool(),
            transaction: (rng.u8(..4) == 0).then(|| time(rng, 300..900)).map(|at| at..at + [0, 70][rng.usize(..2)]),
            log_change: log_change.map(|change| (time(rng, 600..1500), change)),
            watched_from: if rng.bool() { 0 } else { time(rng, 200..900) },
            gap: period(rng, 20..400).unwrap_or_default(),
            is_restarted: rng.bool(),
        }
    }
}
