//! What lagtop counts as lost, and the reset that it prints, against a simulation that knows each offset. The collector
//! polls it on its own schedule, so the monitor learns each fact only when a user's would.

mod broker;
mod run;
mod scenario;

use std::collections::{BTreeMap, VecDeque};
use std::pin::pin;

use super::*;
use crate::diagnosis::evidence::Reset;
use crate::diagnosis::evidence::limits::rule_book::GroupRule;
use crate::diagnosis::monitor::{Preferences, SavedState};

use crate::diagnosis::view::GroupView;
use crate::input::collector::poll::OpenLog;
use broker::SimulatedBroker;
use run::{Jump, Log, Run};
use scenario::{DURATION, Scenario, TICK};

/// The polls after which lagtop must know of a loss. It reads the log start of a partition that was on time every 30 s.
const POLLS_TO_NOTICE: usize = 8;

/// The runs among the first 300 that break a bound, because lagtop has missed a part of what happened:
///
/// - The group stopped and was reset, or was reset and started again, while lagtop did not watch. That leaves the same
///   offsets as reading.
/// - It was rewound meanwhile, so the undoing of that counts as a loss.
/// - It gained a topic meanwhile, and retention had deleted the first skipped records by the time that lagtop was back.
/// - It was reset twice soon after lagtop started, and passed for a consumer that assigns itself.
const KNOWN_MISSES: [u64; 7] = [70, 108, 117, 122, 132, 194, 209];

fn monitor_for(scenario: &Scenario, saved: Option<SavedState>) -> Monitor {
    let start = if scenario.starts_at_end { Reset::Latest } else { Reset::Earliest };
    let mut rule = GroupRule::without_settings(globset::Glob::new("*").unwrap());
    rule.auto_offset_reset = scenario.is_start_given.then_some(start);
    let saved = saved.map(|state| serde_json::from_str(&serde_json::to_string(&state).unwrap()).unwrap());
    let monitor = Monitor::with_group_rules(Preferences::default(), vec![rule]).with_packed_groups();
    monitor.resuming_from_saved_states(saved.into_iter().collect(), true)
}

/// A count in the group's advice from this remedy; zero if there is none.
fn figure(group: &GroupView, remedy: &str, name: &str) -> i64 {
    let mut advice = group.advice().iter().filter(|advice| advice.remedy == remedy);
    advice.find_map(|advice| advice.figures().get(name)?.as_i64()).unwrap_or(0)
}

/// Where the printed resets put each log that they name, by its index.
fn reset_offsets(group: &GroupView, logs: &[Log]) -> BTreeMap<usize, i64> {
    let mut commands = group.advice().iter().filter_map(|advice| advice.command());
    let Some(command) = commands.find(|command| command.contains("--reset-offsets")) else { return BTreeMap::new() };
    let words = shlex::split(command).unwrap();
    let target = |log: &Log| {
        words.iter().filter_map(|word| word.strip_prefix(log.topic)).find_map(|rest| {
            let numbers: Vec<i64> = rest[1..].split(',').map(|number| number.parse().unwrap()).collect();
            if rest.starts_with(':') {
                assert!(command.contains("--to-earliest"), "{command}");
                numbers.contains(&log.partition.into()).then_some(log.start)
            } else {
                (numbers[0] == i64::from(log.partition)).then(|| numbers[1])
            }
        })
    };
    logs.iter().enumerate().filter_map(|(index, log)| Some((index, target(log)?))).collect()
}

/// The jumps that began after lagtop's first poll. Nothing is left to show the earlier ones.
fn watched_jumps(log: &Log, first_poll: i64) -> impl Iterator<Item = &Jump> {
    log.jumps.iter().filter(move |jump| jump.at > first_poll)
}

/// The first log with a readable record that the group would never read, even after the printed reset.
fn log_left_unread(run: &Run, group: &GroupView, first_poll: i64, noticed_by: i64) -> Option<usize> {
    let reset = reset_offsets(group, &run.logs);
    let misses_records = |(index, log): &(usize, &Log)| {
        let next = reset.get(index).copied().or(log.commit);
        let is_left = |jump: &Jump| {
            let first_readable = jump.offsets.start.max(log.start);
            jump.at <= noticed_by
                && jump.offsets.end - first_readable - jump.aborted > jump.uncommitted_work.max(run.scenario.input)
                && next > Some(first_readable)
        };
        let log_start_seen =
            group.partitions.iter().find(|row| (row.topic.raw(), row.partition) == (log.topic, log.partition));
        let will_skip = !run.is_running() && next.is_some() && next < log_start_seen.and_then(|row| row.start);
        (run.scenario.starts_at_end && will_skip) || watched_jumps(log, first_poll).any(is_left)
    };
    run.logs.iter().enumerate().find(misses_records).map(|(index, _)| index)
}

/// The offsets that the group has not read and never will.
#[derive(Debug, Default, Clone, Copy)]
struct Truth {
    unread: i64,
    /// By how many records its commits may hide or feign a loss.
    uncommitted_work: i64,
    /// Those that need not raise an alert: aborted records, and records that were not late when their topic was deleted.
    harmless: i64,
}

impl Truth {
    fn of(run: &Run, first_poll: i64) -> Self {
        let Scenario { input, prefetch, .. } = run.scenario;
        let mut truth = Self::default();
        for log in &run.logs {
            for jump in watched_jumps(log, first_poll) {
                truth.unread += jump.records;
                truth.harmless += jump.aborted;
                truth.uncommitted_work += jump.uncommitted_work.min(jump.records).max(input);
            }
            let expired = log.commit.map_or(0..0, |commit| commit..log.start.max(commit));
            truth.unread += expired.end - expired.start;
            truth.harmless += log.aborted_in(&expired);
            truth.uncommitted_work += prefetch + input;
        }
        if let Some((at, _)) = run.scenario.log_change.filter(|(at, _)| *at > first_poll) {
            let deleted = run.deleted_backlog;
            // No poll has seen what a topic held when it was deleted in a gap.
            let is_unseen = (run.scenario.gap.start..=run.scenario.gap.end).contains(&at);
            truth.unread += deleted.records;
            truth.harmless += if is_unseen { deleted.records } else { deleted.on_time };
        }
        truth
    }

    fn least_to_report(self) -> i64 {
        self.unread - self.harmless - self.uncommitted_work
    }
}

/// The sum of the rises of a figure that falls when lagtop forgets a range, or is restarted.
#[derive(Default)]
struct Rises {
    sum: i64,
    last: i64,
}

impl Rises {
    fn observe(&mut self, figure: i64) -> i64 {
        self.sum += (figure - std::mem::replace(&mut self.last, figure)).max(0);
        self.sum
    }
}

/// Holds each poll of a run against the truth.
#[derive(Default)]
struct Judge {
    first_poll: Option<i64>,
    skipped: Rises,
    possibly_skipped: Rises,
    deleted: Rises,
    /// The time and the truth of the last polls, oldest first.
    recent: VecDeque<(i64, Truth)>,
    has_lost_records: bool,
}

impl Judge {
    fn check(&mut self, run: &mut Run, group: &GroupView) -> Result<(), String> {
        let first_poll = *self.first_poll.get_or_insert(run.now);
        if run.now == first_poll {
            run.begin_at_log_starts(|_| true);
        }
        let possibly_skipped = self.possibly_skipped.observe(figure(group, "skipped_records", "possibly_skipped"));
        let lost = self.skipped.observe(group.skipped as i64)
            + self.deleted.observe(figure(group, "vanished_backlog", "records"))
            + group.totals.lost as i64;
        let truth = Truth::of(run, first_poll);
        self.recent.push_back((run.now, truth));
        let (noticed_by, noticed) =
            if self.recent.len() > POLLS_TO_NOTICE { self.recent.pop_front() } else { None }.unwrap_or_default();
        self.has_lost_records |= truth.least_to_report() > 0;
        let fault = if lost > truth.unread + truth.uncommitted_work {
            "too many are lost".to_owned()
        } else if truth.least_to_report().min(noticed.least_to_report()) > lost + possibly_skipped {
            "too few are lost".to_owned()
        } else if let Some(index) = log_left_unread(run, group, first_poll, noticed_by) {
            format!("the reset misses records of log {index}")
        } else {
            return Ok(());
        };
        Err(format!(
            "{fault} at {} s: {lost} lost, {possibly_skipped} possibly, {truth:?}; {:?}",
            run.now, run.scenario
        ))
    }
}

/// Watches the run with one process of lagtop, until the run ends or that process does. Returns what it would save.
async fn watch_run(
    broker: &Arc<SimulatedBroker>,
    (wall, saved): (Clock, Option<SavedState>),
    judge: &mut Judge,
) -> Result<Option<SavedState>, String> {
    let scenario = broker.run().scenario.clone();
    let seen = RefCell::new(Seen { monitor: monitor_for(&scenario, saved), ..Seen::default() });
    seen.send(Frame::Hello(Hello { format: FORMAT, started: wall.wall(), ..Hello::default() }));
    let (_sender, orders) = mpsc::channel(1);
    let interval = seconds(TICK as u64);
    let settings = Settings { interval_ms: interval.as_millis() as u64, ..Settings::default() };
    let mut asked = Asked { settings, orders, interval: Interval::Chosen(interval), on_screen: None };
    let open_log: OpenLog = Box::new(|_, _, _, _| unreachable!("there is no coordinator log"));
    let mut collector = pin!(observe(Arc::clone(broker) as _, open_log, &mut asked, &seen, wall.restarted()));
    while broker.run().now < DURATION {
        if scenario.gap.contains(&broker.run().now) {
            if scenario.is_restarted {
                break;
            }
            // The collector is not polled, as on a machine that is suspended.
            tokio::time::sleep(interval).await;
        } else {
            // Each poll begins with a tick, and is over long before the next.
            assert!(tokio::time::timeout(interval / 2, &mut collector).await.is_err());
            seen.borrow_mut().views.clear();
            let view = seen.borrow().monitor.view().unpacked();
            judge.check(&mut broker.run(), &view.groups[0])?;
            tokio::time::sleep(interval / 2).await;
        }
        if broker.run().is_topic_deleted {
            break;
        }
        broker.run().tick();
    }
    Ok(seen.borrow().monitor.saved_state())
}

/// The first poll at which lagtop breaks a bound, if any, and whether the group has lost records.
async fn check(scenario: Scenario) -> Result<bool, String> {
    let clock = Clock::simulated();
    let broker = Arc::new(SimulatedBroker::new(Run::new(scenario.clone()), clock.wall()));
    let (mut judge, mut saved) = (Judge::default(), None);
    while broker.run().now < DURATION && !broker.run().is_topic_deleted {
        let now = broker.run().now;
        if now < scenario.watched_from || scenario.gap.contains(&now) {
            tokio::time::sleep(seconds(TICK as u64)).await;
            broker.run().tick();
        } else {
            judge.skipped.last = 0;
            saved = watch_run(&broker, (clock, saved), &mut judge).await?;
        }
    }
    Ok(judge.has_lost_records)
}

#[tokio::test(start_paused = true)]
#[ignore = "long: simulates many workloads"]
async fn losses_are_counted_within_the_uncommitted_work_and_the_reset_leaves_no_readable_record() {
    let runs = std::env::var("LAGTOP_TEST_SEEDS").map_or(300, |seeds| seeds.parse().unwrap());
    let (mut faults, mut with_losses) = (Vec::new(), 0);
    for seed in 0..runs {
        match check(Scenario::draw(seed)).await {
            Ok(_) if KNOWN_MISSES.contains(&seed) => {
                faults.push(format!("seed {seed} holds now, and is no known miss"));
            }
            Err(_) if KNOWN_MISSES.contains(&seed) => {}
            Ok(has_lost_records) => with_losses += u64::from(has_lost_records),
            Err(fault) => faults.push(format!("seed {seed}: {fault}")),
        }
    }
    assert!(faults.is_empty(), "{} of {runs} runs:\n{}", faults.len(), faults.join("\n"));
    assert!(4 * with_losses > runs, "only {with_losses} runs lost records");
}
