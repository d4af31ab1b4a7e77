//! Deadlines and severities against a simulated log that knows when it first deletes an unread record.

use std::collections::VecDeque;

use fastrand::Rng;

use crate::diagnosis::evidence::LossDeadline;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::rank::Severity;
use crate::model::frame::{Frame, Hello, Stamped};
use crate::model::{
    At, Cluster, Column, Commit, Commits, Description, Group, GroupKind, GroupState, Listing, Member, Partition, Past,
    Presence, Progress, Snapshot, Topic, TopicOffsets,
};

/// Times are in seconds.
const POLL: i64 = 2;
/// How long lagtop may need to measure a new input or speed.
const TIME_TO_MEASURE: i64 = 60;
const WARNING_TIME: i64 = 120;
const RECORD_BYTES: i64 = 100;

#[derive(Debug, Clone, Copy)]
enum Input {
    Even,
    /// So many seconds' worth of records at once.
    Burst(i64),
    /// The input is this many times as high for a third of each period.
    Waves {
        period: i64,
        factor: i64,
    },
}

/// One member on one partition. It keeps up until retention has deleted some segments, and then the trouble begins.
#[derive(Debug, Clone, Copy)]
struct Scenario {
    rate: i64,
    input: Input,
    /// The time for which the log keeps an even input.
    kept_for: i64,
    is_limited_by_size: bool,
    timestamp_lag: i64,
    segment_seconds: i64,
    check_interval: i64,
    /// Whether lagtop has DESCRIBE_CONFIGS.
    knows_settings: bool,
    speed: i64,
    /// When the speed changes, counted from the trouble, and to what.
    new_speed: Option<(i64, i64)>,
}

impl Scenario {
    fn draw(number: u64) -> Self {
        let mut rng = Rng::with_seed(number);
        let (rate, kept_for) = (rng.i64(10..80), rng.i64(240..900));
        let speed = rate * rng.i64(15..50) / 10;
        let is_limited_by_size = rng.usize(..3) == 0;
        Self {
            rate,
            input: match rng.usize(..3) {
                0 => Input::Even,
                1 => Input::Burst(kept_for * rng.i64(2..60) / 10),
                _ => Input::Waves { period: rng.i64(180..600), factor: rng.i64(3..16) },
            },
            kept_for,
            is_limited_by_size,
            timestamp_lag: if !is_limited_by_size && rng.bool() { rng.i64(30..900) } else { 0 },
            segment_seconds: rng.i64(5..30),
            check_interval: rng.i64(1..30),
            knows_settings: rng.usize(..4) > 0,
            speed,
            new_speed: rng.bool().then(|| (rng.i64(0..300), speed * [0, 1, 3, 6, 30][rng.usize(..5)] / 10)),
        }
    }

    fn trouble_begins(self) -> i64 {
        self.kept_for + 180
    }

    fn written_at(self, second: i64) -> i64 {
        let since = second - self.trouble_begins();
        self.rate
            * match self.input {
                Input::Burst(seconds) if since == 0 => seconds,
                Input::Waves { period, factor } if since >= 0 && since % period < period / 3 => factor,
                _ => 1,
            }
    }

    fn speed_at(self, second: i64) -> i64 {
        self.new_speed.filter(|(after, _)| second >= self.trouble_begins() + after).map_or(self.speed, |(_, new)| new)
    }

    fn topic(self) -> Topic {
        let setting = |is_limit, value| self.knows_settings.then_some(if is_limit { value } else { -1 });
        Topic {
            presence: Presence::Present,
            partitions: vec![Partition { leader: Some(1), ..Partition::default() }],
            compacted: self.knows_settings.then_some(false),
            retention_ms: setting(!self.is_limited_by_size, 1000 * (self.kept_for + self.timestamp_lag)),
            retention_bytes: setting(self.is_limited_by_size, RECORD_BYTES * self.rate * self.kept_for),
            segment_bytes: setting(true, RECORD_BYTES * self.rate * self.segment_seconds),
            ..Topic::default()
        }
    }
}

#[derive(Default)]
struct Log {
    start: i64,
    end: i64,
    /// The end of each closed segment, and when its last record arrived.
    segments: VecDeque<(i64, i64)>,
    position: i64,
    commit: i64,
}

impl Log {
    fn tick(&mut self, scenario: Scenario, second: i64) {
        self.end += scenario.written_at(second);
        let segment_records = scenario.rate * scenario.segment_seconds;
        let mut closed = self.segments.back().map_or(self.start, |(end, _)| *end);
        while closed + segment_records <= self.end {
            closed += segment_records;
            self.segments.push_back((closed, second));
        }
        self.position = self.end.min(self.position + scenario.speed_at(second));
        if second % 5 == 0 {
            self.commit = self.position;
        }
        let log_end = self.end;
        let is_due = |(end, arrived): &mut (i64, i64)| {
            if scenario.is_limited_by_size {
                log_end - *end >= scenario.rate * scenario.kept_for
            } else {
                second - *arrived > scenario.kept_for
            }
        };
        while second % scenario.check_interval == 0
            && let Some((end, _)) = self.segments.pop_front_if(is_due)
        {
            self.start = end;
        }
    }

    fn snapshot(&self, scenario: Scenario, second: i64) -> Frame {
        let at = At(1000 * second);
        let column = |value| Some(Column { at, values: vec![Some(value)], ..Column::default() });
        let member = Member { id: "m".into(), assignment: Some([("t".into(), vec![0])].into()), ..Member::default() };
        let commit = Commit { offset: self.commit, ..Commit::default() };
        let group = Group {
            kind: GroupKind::Classic,
            description: Some(Description {
                state: GroupState::Stable,
                members: vec![member],
                ..Description::default()
            }),
            commits: Some(Commits { topics: [("t".into(), [(0, commit)].into())].into() }),
            described_at: Some(at),
            commits_at: Some(at),
            ..Group::default()
        };
        let progress = Progress { polls: second as u64, interval_ms: 2000, all_seen: true, ..Progress::default() };
        let offsets = TopicOffsets { start: column(self.start), end: column(self.end), stable: None };
        let body = Snapshot {
            cluster: Some(Cluster::default()),
            listing: Some(Listing { complete: true, ..Listing::default() }),
            progress: Some(progress),
            topics: [("t".into(), scenario.topic())].into(),
            offsets: [("t".into(), offsets)].into(),
            groups: [("g".into(), group)].into(),
            ..Snapshot::default()
        };
        Frame::Full(Stamped { at, body })
    }
}

struct Poll {
    second: i64,
    end: i64,
    severity: Severity,
    deadline: Option<LossDeadline>,
    nears_loss: bool,
}

struct Run {
    scenario: Scenario,
    polls: Vec<Poll>,
    /// When the first unread record was deleted, and its offset.
    loss: Option<(i64, i64)>,
}

impl Run {
    fn of(scenario: Scenario) -> Self {
        let (mut monitor, mut log, mut polls) = (Monitor::default().with_packed_groups(), Log::default(), Vec::new());
        monitor.fold(Frame::Hello(Hello::default()));
        for second in 0..scenario.trouble_begins() + 1500 {
            let end_before = log.end;
            log.tick(scenario, second);
            if log.start > log.position {
                return Self { scenario, polls, loss: Some((second, log.position)) };
            }
            // The collector asks once a minute while a commit is late.
            if second % 60 == 1 && scenario.knows_settings && log.end - log.commit > 60 * scenario.rate {
                let newest = (At(1000 * (second - 1 - scenario.timestamp_lag)), end_before);
                let body = Past { newest_timestamps: [("t".into(), [(0, newest)].into())].into(), ..Past::default() };
                monitor.fold(Frame::Past(Stamped { at: At(1000 * second), body }));
            }
            if second % POLL == 0 {
                monitor.fold(log.snapshot(scenario, second));
                let group = &monitor.view.groups[0];
                polls.push(Poll {
                    second,
                    end: log.end,
                    severity: group.judgement.severity,
                    deadline: group.loss_deadline,
                    nears_loss: group
                        .judgement
                        .reasons
                        .iter()
                        .any(|finding| finding.reason.rule() == "near_loss" && finding.severity == Severity::Critical),
                });
            }
        }
        Self { scenario, polls, loss: None }
    }

    /// The polls whose history showed the loss: the speed did not fall afterwards, and the input did not rise, unless the
    /// lost record was doomed by its age already.
    fn polls_that_could_foresee(&self, (lost_at, offset): (i64, i64)) -> impl Iterator<Item = &Poll> {
        let scenario = self.scenario;
        let last = |has_changed: &dyn Fn(i64) -> bool| (1..=lost_at).rfind(|second| has_changed(*second)).unwrap_or(0);
        let slowed_at = last(&|second| scenario.speed_at(second) < scenario.speed_at(second - 1));
        let rose_at = last(&|second| scenario.written_at(second) > scenario.written_at(second - 1));
        self.polls.iter().filter(move |poll| {
            let is_doomed = !scenario.is_limited_by_size && offset < poll.end;
            poll.second >= slowed_at + TIME_TO_MEASURE && (is_doomed || poll.second >= rose_at + TIME_TO_MEASURE)
        })
    }
}

#[derive(Debug, Default)]
struct Score {
    runs_with_loss: usize,
    /// The seeds with a deadline after the loss, or with none at all ("never").
    late_deadlines: Vec<u64>,
    /// The seeds that were OK or a note shortly before the loss.
    unwarned: Vec<u64>,
    /// By how many seconds each deadline was early.
    earliness: Vec<i64>,
    runs_without_loss: usize,
    critical_without_loss: usize,
    /// Those of them that were told of a near loss.
    near_loss_without_loss: usize,
}

impl Score {
    fn add(&mut self, seed: u64) {
        let run = Run::of(Scenario::draw(seed));
        let Some(loss @ (lost_at, _)) = run.loss else {
            self.runs_without_loss += 1;
            self.critical_without_loss += usize::from(run.polls.iter().any(|poll| poll.severity == Severity::Critical));
            self.near_loss_without_loss += usize::from(run.polls.iter().any(|poll| poll.nears_loss));
            return;
        };
        self.runs_with_loss += 1;
        let (mut is_late, mut is_unwarned) = (false, false);
        for poll in run.polls_that_could_foresee(loss) {
            match poll.deadline {
                Some(LossDeadline::From(deadline)) => {
                    let early = lost_at - deadline.0 / 1000;
                    is_late |= early < 0;
                    self.earliness.push(early);
                }
                Some(LossDeadline::Never) => is_late = true,
                _ => {}
            }
            is_unwarned |= lost_at - poll.second <= WARNING_TIME && poll.severity > Severity::Warn;
        }
        self.late_deadlines.extend(is_late.then_some(seed));
        self.unwarned.extend(is_unwarned.then_some(seed));
    }
}

/// `LAGTOP_TEST_SEEDS=FIRST..END` draws other runs, and `--nocapture` shows the figures.
#[test]
#[ignore = "long: simulates many workloads"]
fn the_deadline_is_never_later_than_a_loss_that_the_history_showed() {
    let seeds = std::env::var("LAGTOP_TEST_SEEDS").unwrap_or("0..60".into());
    let (first, end) = seeds.split_once("..").unwrap_or(("0", &seeds));
    let mut score = Score::default();
    (first.parse().unwrap()..end.parse().unwrap()).for_each(|seed| score.add(seed));
    let mut earliness = std::mem::take(&mut score.earliness);
    earliness.sort_unstable();
    let [tenth, median, ninth] = [1, 5, 9].map(|tenths| earliness[earliness.len() * tenths / 10]);
    println!("{score:?}\nearly by {median} s in the median; 80 % between {tenth} s and {ninth} s");
    let failed = score.late_deadlines.iter().chain(&score.unwarned);
    let failed: Vec<_> = failed.map(|seed| (seed, Scenario::draw(*seed))).collect();
    assert!(failed.is_empty(), "{failed:?}");
    assert!(score.runs_with_loss > 0 && 2 * score.near_loss_without_loss < score.runs_without_loss);
}
