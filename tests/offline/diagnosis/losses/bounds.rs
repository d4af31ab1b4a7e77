//! What lagtop counts as lost, and the reset that it prints, against a simulation that knows each offset.

use std::collections::BTreeMap;

use lagtop::internal::diagnosis::{GroupRule, GroupView, Monitor, Preferences, Reset};
use lagtop::internal::frame::{Frame, Hello};

use super::super::invariants::seeds;
use super::figure;
use super::simulation::{DURATION, Jump, Log, Run, Scenario, TICK, TOPIC};

/// For so many seconds after a skip, its reset must be on offer.
const RESET_OFFERED_FOR: i64 = 290;
const TIME_LAG_LIMIT: i64 = 60;

fn monitor_for(scenario: &Scenario) -> Monitor {
    let start = if scenario.starts_at_end { Reset::Latest } else { Reset::Earliest };
    let mut rule = GroupRule::without_settings(globset::Glob::new("*").expect("a glob"));
    rule.auto_offset_reset = scenario.is_start_given.then_some(start);
    let mut monitor = Monitor::with_group_rules(Preferences::default(), vec![rule]).with_packed_groups();
    monitor.fold(Frame::Hello(Hello { cluster: "broker:9092".into(), ..Hello::default() }));
    monitor
}

/// Where the printed reset puts each partition that it names.
fn reset_offsets(group: &GroupView, logs: &[Log]) -> BTreeMap<usize, i64> {
    let mut commands = group.advice().iter().filter_map(|advice| advice.command());
    let Some(command) = commands.find(|command| command.contains("--reset-offsets")) else { return BTreeMap::new() };
    let mut offsets = BTreeMap::new();
    for word in shlex::split(command).expect("shell words") {
        let Some(rest) = word.strip_prefix(TOPIC) else { continue };
        let numbers: Vec<i64> = rest[1..].split(',').map(|number| number.parse().expect("a number")).collect();
        if rest.starts_with(':') {
            assert!(command.contains("--to-earliest"), "{command}");
            offsets.extend(numbers.iter().map(|partition| (*partition as usize, logs[*partition as usize].start)));
        } else {
            offsets.insert(numbers[0] as usize, numbers[1]);
        }
    }
    offsets
}

/// The jumps that began after lagtop's first poll. Nothing is left to show the earlier ones.
fn watched_jumps(log: &Log, first_poll: i64) -> impl Iterator<Item = &Jump> {
    log.jumps.iter().filter(move |jump| jump.at > first_poll)
}

/// The first partition with a readable record that the group would never read, even after the printed reset.
fn partition_left_unread(run: &Run, group: &GroupView, first_poll: i64) -> Option<usize> {
    let reset = reset_offsets(group, &run.logs);
    let misses_records = |(partition, log): &(usize, &Log)| {
        let next = reset.get(partition).copied().or(log.commit);
        let is_left = |jump: &Jump| {
            let first_readable = jump.offsets.start.max(log.start);
            run.now - jump.at < RESET_OFFERED_FOR
                && jump.offsets.end - first_readable > jump.uncommitted_work.max(run.scenario.input)
                && next > Some(first_readable)
        };
        let will_skip = !run.is_running() && next.is_some_and(|next| next < log.start);
        run.scenario.starts_at_end && (will_skip || watched_jumps(log, first_poll).any(is_left))
    };
    run.logs.iter().enumerate().find(misses_records).map(|(partition, _)| partition)
}

/// The records that the group has not read and never will.
#[derive(Debug, Default)]
struct Truth {
    unread: i64,
    /// By how many records its commits may hide or feign a loss.
    uncommitted_work: i64,
    /// The unread records that were not late when their topic was deleted. Those need not raise an alert.
    deleted_on_time: i64,
}

impl Truth {
    fn of(run: &Run, first_poll: i64) -> Self {
        let Scenario { input, prefetch, .. } = run.scenario;
        let mut truth = Self::default();
        for log in &run.logs {
            for jump in watched_jumps(log, first_poll) {
                let records = jump.offsets.end - jump.offsets.start;
                truth.unread += records;
                truth.uncommitted_work += jump.uncommitted_work.min(records).max(input);
            }
            let deleted_until = if run.is_topic_deleted() { log.end } else { log.start };
            let deleted = log.commit.map_or(0, |commit| (deleted_until - commit).max(0));
            truth.unread += deleted;
            truth.uncommitted_work += prefetch + input;
            if run.is_topic_deleted() && deleted <= input * TIME_LAG_LIMIT / TICK {
                truth.deleted_on_time += deleted;
            }
        }
        truth
    }
}

/// The first poll at which lagtop breaks a bound, if any, and whether the group has lost records.
fn check(scenario: &Scenario) -> Result<bool, String> {
    let mut monitor = monitor_for(scenario);
    let mut run = Run::new(scenario.clone());
    let mut first_poll = None;
    // A note expires, so its figure is summed up as it rises.
    let (mut possibly_skipped, mut in_note) = (0, 0);
    let mut has_lost_records = false;
    while run.now < DURATION && !run.is_topic_deleted() {
        run.tick();
        if run.now < scenario.watched_from || scenario.gap.contains(&run.now) {
            continue;
        }
        // No poll has seen what a topic held when it was deleted in a gap.
        if run.is_topic_deleted() && (first_poll.is_none() || scenario.gap.contains(&(run.now - TICK))) {
            break;
        }
        let first_poll = *first_poll.get_or_insert(run.now);
        if run.now == first_poll {
            run.begin_at_log_starts();
        }
        monitor.fold(run.frame());
        let view = monitor.view().unpacked();
        let group = &view.groups[0];
        let noted = figure(group, "skipped_records", "possibly_skipped");
        possibly_skipped += (noted - std::mem::replace(&mut in_note, noted)).max(0);
        let lost = group.skipped as i64 + group.totals.lost as i64 + figure(group, "vanished_backlog", "records");
        let truth = Truth::of(&run, first_poll);
        has_lost_records |= truth.unread > truth.uncommitted_work;
        let fault = if lost > truth.unread + truth.uncommitted_work {
            Some("too many are lost".to_owned())
        } else if truth.unread - truth.deleted_on_time > lost + possibly_skipped + truth.uncommitted_work {
            Some("too few are lost".to_owned())
        } else {
            let left = if run.is_topic_deleted() { None } else { partition_left_unread(&run, group, first_poll) };
            left.map(|partition| format!("the reset misses records of partition {partition}"))
        };
        if let Some(fault) = fault {
            let counts = format!("{lost} lost, {possibly_skipped} possibly, {truth:?}");
            return Err(format!("{fault} at {} s: {counts}; {scenario:?}", run.now));
        }
    }
    Ok(has_lost_records)
}

#[test]
#[ignore = "long: simulates many workloads"]
fn losses_are_counted_within_the_uncommitted_work_and_the_reset_leaves_no_readable_record() {
    let results: Vec<(u64, Result<bool, String>)> =
        seeds(60).map(|seed| (seed, check(&Scenario::draw(seed)))).collect();
    let faults: Vec<String> =
        results.iter().filter_map(|(seed, result)| Some(format!("seed {seed}: {}", result.as_ref().err()?))).collect();
    assert!(faults.is_empty(), "{} of {} runs:\n{}", faults.len(), results.len(), faults.join("\n"));
    let with_losses = results.iter().filter(|(_, result)| *result == Ok(true)).count();
    assert!(4 * with_losses > results.len(), "only {with_losses} runs lost records");
}
