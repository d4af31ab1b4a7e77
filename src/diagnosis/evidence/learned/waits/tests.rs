use std::collections::BTreeSet;

use super::*;
use crate::diagnosis::evidence::learned::{LearnedBehavior, SavedGroup};

const MINUTE: Duration = Duration::from_secs(60);

fn minute(minute: u32) -> Wall {
    Wall(0).plus(minute * MINUTE)
}

fn watched(kind: WaitKind, from: u32, until: u32) -> Wait {
    let peak = (until - from) * MINUTE;
    Wait {
        kind,
        began: minute(from),
        peak_time_lag: peak,
        longest_time_without_commit: Duration::ZERO,
        observed_duration: peak,
    }
}

/// Adds a wait that ends at a minute, and returns the usual one of its kind in minutes.
fn add(history: &mut WaitHistory, wait: Wait, until: u32) -> Option<u64> {
    history.forget_expired_waits(minute(until));
    history.observe(Some(wait), false, MINUTE, wait.began);
    history.learn_from_ended_wait(wait, MINUTE, minute(until));
    history.observe(None, true, MINUTE, minute(until));
    history.usual_wait_length(wait.kind).map(|usual| usual.as_secs() / 60)
}

fn run(history: &mut WaitHistory, minutes: std::ops::Range<u32>) {
    minutes.for_each(|now| history.observe(None, true, MINUTE, minute(now)));
}

#[test]
fn it_is_the_second_highest_of_15_days() {
    let mut history = WaitHistory::default();
    let waits = [(0, 30), (5, 31), (100, 110), (200, 290), (300, 305), (21_720, 21_722)];
    let usual = waits.map(|(from, until)| add(&mut history, watched(WaitKind::Backlog, from, until), until));
    assert_eq!(usual, [None, None, Some(10), Some(30), Some(30), Some(5)]);
    assert_eq!([WaitKind::Pause, WaitKind::Absence].map(|kind| history.usual_wait_length(kind)), [None; 2]);
}

#[test]
fn the_highest_stay_however_many_waits_follow() {
    let mut history = WaitHistory::default();
    let peak_ages = [33, 32, 31, 30, 29, 58, 28, 52, 27, 26, 25];
    let waits = (0..)
        .step_by(100)
        .zip(peak_ages)
        .map(|(from, peak)| (watched(WaitKind::Backlog, from, from + peak), from + peak));
    assert_eq!(waits.map(|(wait, until)| add(&mut history, wait, until)).last(), Some(Some(52)));
    assert_eq!(history.waits.len(), MAX_WAITS_PER_KIND);
    // Absences stay, too, as long as they have no schedule beside which they would be outages.
    assert_eq!(after_absences([33, 32, 31, 30, 29, 58, 28, 52, 27, 24, 21, 18, 15, 12, 9, 6]), Some(52));
}

/// The usual absence of a job that has come back after each of these times, in minutes.
fn after_absences(lengths: impl IntoIterator<Item = u32>) -> Option<u64> {
    with_absences(lengths).usual_wait_length(WaitKind::Absence).map(|usual| usual.as_secs() / 60)
}

fn with_absences(lengths: impl IntoIterator<Item = u32>) -> WaitHistory {
    let (mut history, mut now) = (WaitHistory::default(), 0);
    for length in lengths {
        now += length + 1;
        add(&mut history, watched(WaitKind::Absence, now - length, now), now);
    }
    history
}

/// The lengths of its daily rests in minutes, each once.
fn rests(history: &WaitHistory) -> Vec<u64> {
    let lengths = history.daily_downtimes().into_iter().map(|rest| rest.length().as_secs() / 60);
    lengths.collect::<BTreeSet<_>>().into_iter().collect()
}

#[test]
fn two_outages_of_an_hourly_job_teach_nothing_and_two_nights_only_a_rest() {
    for (runs_between, expected) in [(0, vec![]), (3, vec![]), (22, vec![]), (16, vec![479])] {
        let history = with_absences([vec![59; 6], vec![479], vec![59; runs_between], vec![479, 59]].concat());
        assert_eq!((history.usual_wait_length(WaitKind::Absence), rests(&history)), (Some(59 * MINUTE), expected));
    }
}

#[test]
fn a_job_may_rest_twice_a_day_and_a_restart_keeps_the_hours() {
    let day = [vec![59; 6], vec![179], vec![59; 7], vec![479]].concat();
    let mut learned =
        LearnedBehavior { waits: with_absences([day.repeat(4), vec![59; 5]].concat()), ..Default::default() };
    assert_eq!(rests(&learned.waits), [179, 479]);

    // A long drain ends a wait well after its peak.
    learned.waits.waits.iter_mut().for_each(|wait| wait.ended = wait.ended.plus(100 * MINUTE));
    let file = serde_json::to_string(&SavedGroup::new(&learned, None, minute(6060))).unwrap();
    let restarted = LearnedBehavior::from(serde_json::from_str::<SavedGroup>(&file).unwrap());
    assert!(restarted.waits.off_schedule_waits().eq(learned.waits.off_schedule_waits()));
}

#[test]
fn two_outages_are_not_usual_for_a_group_that_reads_each_batch_at_once() {
    let after_two_outages = |hourly_batches: u32| {
        let mut history = WaitHistory::default();
        let [_, usual] = [0, 1440].map(|day| {
            for now in (1..=hourly_batches).map(|batch| minute(day + 60 * batch)) {
                history.observe(None, true, MINUTE, now);
                history.observe_on_time_commit(now);
            }
            add(&mut history, watched(WaitKind::Absence, day + 600, day + 720), day + 720)
        });
        usual
    };
    assert_eq!([2, 5].map(after_two_outages), [Some(120), None]);
}

#[test]
fn the_period_of_its_input_excuses_no_absence() {
    let period = Some(240 * MINUTE);
    let mut learned = LearnedBehavior { time_between_job_runs: period, ..Default::default() };
    let usual = [0, 240, 480].map(|now| {
        learned.waits.observe(None, true, MINUTE, minute(now));
        learned.waits.observe_on_time_commit(minute(now));
        learned.usual_wait_length(WaitKind::Absence)
    });
    assert_eq!(usual, [period, period, None]);
    let outage = watched(WaitKind::Absence, 720, 730);
    learned.waits.observe(Some(outage), false, MINUTE, minute(730));
    assert_eq!(learned.usual_wait_length(WaitKind::Absence), None);

    let file = serde_json::to_string(&SavedGroup::new(&learned, None, minute(730))).unwrap();
    let restarted =
        LearnedBehavior { time_between_job_runs: period, ..serde_json::from_str::<SavedGroup>(&file).unwrap().into() };
    let mut replayed = LearnedBehavior { time_between_job_runs: period, ..Default::default() };
    replayed.adopt_pauses_and_waits_from(learned);
    assert_eq!([restarted, replayed].map(|later| later.usual_wait_length(WaitKind::Absence)), [None; 2]);
}

#[test]
fn a_job_may_change_its_schedule_or_have_none() {
    assert_eq!(after_absences([14, 14, 14, 14, 59, 59]), Some(14));
    assert_eq!(after_absences([14, 14, 14, 14, 59, 59, 59]), Some(59));
    assert_eq!(after_absences([200, 5, 170, 20, 8, 60, 35]), Some(170));
    assert_eq!(after_absences([92, 86, 42, 41, 22, 35, 31, 37]), Some(86), "it wakes when enough records wait");
}

#[test]
fn outages_of_a_service_are_no_schedule() {
    let after_two_nights = |runs_for: u32| {
        let mut history = WaitHistory::default();
        [0, 1440].map(|day| {
            run(&mut history, day..day + runs_for);
            add(&mut history, watched(WaitKind::Absence, day + 1000, day + 1420), day + 1420)
        })[1]
    };
    assert_eq!([5, 1000].map(after_two_nights), [Some(420), None]);
}

#[test]
fn a_service_becomes_a_job_only_after_five_stops_in_a_row() {
    let mut history = WaitHistory::default();
    run(&mut history, 0..1000);
    let stop = |from| add(&mut history, watched(WaitKind::Absence, from, from + 60), from + 60);
    assert_eq!([1000, 1061, 1122, 1183, 1244].map(stop), [None, None, None, None, Some(60)]);
}

#[test]
fn a_schedule_ends_when_the_group_runs_for_longer_than_it_stopped() {
    let mut history = WaitHistory::default();
    let usual = [0, 60].map(|from| add(&mut history, watched(WaitKind::Absence, from, from + 40), from + 40));
    assert_eq!(usual, [None, Some(40)]);
    run(&mut history, 100..135);
    assert_eq!(history.usual_wait_length(WaitKind::Absence), Some(40 * MINUTE));
    run(&mut history, 135..145);
    assert_eq!(history.usual_wait_length(WaitKind::Absence), None);
}

#[test]
fn time_that_was_not_watched_teaches_nothing() {
    let mut history = WaitHistory::default();
    let half_watched = |from| Wait { observed_duration: 9 * MINUTE, ..watched(WaitKind::Absence, from, from + 500) };
    assert_eq!([0, 1000].map(|from| add(&mut history, half_watched(from), from + 500)), [None, Some(10)]);
}

#[test]
fn one_outage_counts_once_although_short_waits_end_between_its_partitions() {
    let mut history = WaitHistory::default();
    for (began, ended) in [(0, 15), (16, 18), (0, 19)] {
        history.learn_from_ended_wait(watched(WaitKind::Backlog, began, ended), MINUTE, minute(ended));
    }
    assert_eq!(history.usual_wait_length(WaitKind::Backlog), None);
}

#[test]
fn long_runs_are_a_job_once_five_were_punctual() {
    let usual_after = |returns: &[u32]| {
        let mut history = WaitHistory::default();
        for &back in returns {
            add(&mut history, watched(WaitKind::Absence, back - 90, back), back);
            (back..back + 25).for_each(|now| history.observe_on_time_commit(minute(now)));
        }
        history.usual_wait_length(WaitKind::Absence).map(|usual| usual.as_secs() / 60)
    };
    assert_eq!(usual_after(&[120, 240, 360, 480]), Some(90));
    assert_eq!(usual_after(&[120, 240, 360]), None);
    assert_eq!(usual_after(&[120, 240, 420, 540]), None, "outages");
    assert_eq!(usual_after(&[1440, 2880, 4320, 5760]), None, "a daily rest excuses only its hours");
}

#[test]
fn two_weekends_excuse_the_third_and_no_weekday() {
    const DAY: u32 = 1440;
    let mut history = WaitHistory::default();
    let runs: Vec<u32> = (0..19).filter(|day| day % 7 < 5).collect();
    for [before, day] in runs.array_windows() {
        add(&mut history, watched(WaitKind::Absence, before * DAY + 10, day * DAY), day * DAY);
    }
    let is_excused = |day: u32| {
        history.daily_downtimes().iter().any(|rest| rest.consume_deadline_for_record(minute(day * DAY + 10)).is_some())
    };
    assert_eq!([18, 21, 22].map(is_excused), [true, false, false]);
}
