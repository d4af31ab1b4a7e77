//! What holds for any workload, however lagtop happens to watch it.

use fastrand::Rng;
use lagtop::internal::diagnosis::{Monitor, Severity, Verdict};
use lagtop::internal::frame::{Frame, Stamped};
use lagtop::internal::model::Zone;

use super::describe;
use super::replay::frames;
use super::simulator::Observer;
use super::simulator::score::{Score, Truth, Watch, assert_consistent, looks_fine};
use super::simulator::workload::{Episode, Fault, Workload};

/// Seeds for each test. `LAGTOP_TEST_SEEDS` asks for more.
pub(super) fn seeds(usual: u64) -> std::ops::Range<u64> {
    0..std::env::var("LAGTOP_TEST_SEEDS").map_or(usual, |seeds| seeds.parse().expect("a number"))
}

/// A workload whose fault begins after five minutes and stays. The seeds take the faults in turn.
fn faulty(seed: u64) -> Workload {
    let mut workload = Workload::healthy(seed);
    let fault = Fault::ALL[seed as usize % Fault::ALL.len()];
    workload.faults.push(Episode { fault, from: 300, until: i64::MAX, partition: 0, overload: 2.0, member: 0 });
    workload.simulation.poll_seconds = 5;
    workload
}

#[test]
#[ignore = "long: simulates many workloads"]
fn whole_workloads_get_no_false_page_and_no_false_ok() {
    let scores: Vec<Score> =
        seeds(6).map(|seed| Score::of(Watch::Hour, seed, |_, group, _| assert_consistent(group))).collect();
    assert!(scores.iter().any(|score| score.keeps_up) && scores.iter().any(|score| score.trouble > 0), "{scores:?}");
    for score in scores {
        let is_right = !(score.is_healthy && score.keeps_up && score.paged) && score.false_ok == 0;
        assert!(is_right, "{}: {score:?}", Workload::new(score.seed).describe());
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_few_quick_commits_are_no_recovery_and_a_dead_group_has_nothing_in_flight() {
    // A sink behind a hot partition; a wave rises during a rolling restart; a job with rare checkpoints dies; a batch of
    // costly records follows a quick one.
    for seed in [100_469, 101_219, 100_979, 200_313] {
        let score = Score::pinned(Watch::Hour, seed, |_, _, _| ());
        assert!(score.trouble > 0 && score.false_ok == 0, "{score:?}");
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_lag_that_has_fallen_does_not_excuse_records_that_get_older() {
    // One large commit lowers the lag. A sink gets stuck while its owner drains.
    for seed in [401_412, 1_500_096] {
        let score = Score::pinned(Watch::Hour, seed, |_, group, _| assert_consistent(group));
        assert!(score.trouble > 0 && score.false_ok == 0, "{score:?}");
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_total_that_falls_does_not_excuse_a_partition_that_has_not_gained() {
    // A record is stuck while its owner drains what a shared limit, or a hang, has left in other partitions. A hot
    // partition stays behind while others drain. One gains at first, and then sticks.
    for seed in [102_062, 800_124, 401_357, 1_100_573] {
        let score = Score::pinned(Watch::Hour, seed, |_, group, _| assert_consistent(group));
        assert!(score.trouble > 0 && score.false_ok == 0, "{score:?}");
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn records_that_wait_for_hours_get_older_and_keep_their_page() {
    let mut oldest = None;
    let score = Score::pinned(Watch::Night, 125, |_, group, _| oldest = group.time_lag.at_least());
    assert!(score.grave > 1000 && score.missed_page == 0, "{score:?}");
    assert!(oldest.is_some_and(|age| (100..110).contains(&(age.as_secs() / 60))), "{oldest:?}");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn endless_rebalances_do_not_excuse_a_stuck_partition() {
    let mut verdict = Verdict::Unknown;
    let score = Score::pinned(Watch::Night, 277, |_, group, _| verdict = group.judgement.verdict);
    assert!(verdict == Verdict::Stalled && score.grave > 1000 && score.missed_page == 0, "{score:?}");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_first_look_takes_neither_the_trend_of_an_owner_nor_a_lower_bound_for_an_excuse() {
    // Owners drain other partitions beside one that is stuck. Then the bound of an old age is as low as a usual peak,
    // or as the age of records in flight. The last one has far less input than when its old records arrived.
    let without_history = [1925, 2373, 1133, 1850, 1_700_203, 47_000_069].map(|seed| (seed, false));
    for (seed, has_history) in [(2315, true)].into_iter().chain(without_history) {
        let score = Score::pinned(Watch::FirstLook { has_history }, seed, |_, group, _| assert_consistent(group));
        assert!(score.trouble > 0 && score.false_ok == 0, "{score:?}");
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn the_flush_of_a_slow_sink_is_no_recovery() {
    // It commits its partitions within a minute, and then nothing for three.
    let score = Score::pinned(Watch::Disturbed, 47_000_054, |_, group, _| assert_consistent(group));
    assert!(score.trouble > 0 && score.false_ok == 0, "{score:?}");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_member_that_hung_teaches_no_commit_rhythm() {
    // One of its partitions gets a new owner, and so is committed after two intervals. The other one stays with it.
    let score = Score::pinned(Watch::Disturbed, 48_000_066, |_, group, _| assert_consistent(group));
    assert!(score.trouble > 0 && score.false_ok == 0, "{score:?}");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_drain_must_prove_itself_again_after_a_gap_in_the_polls() {
    // The input of a slow member rises while lagtop is away for three minutes.
    let score = Score::pinned(Watch::Disturbed, 47_000_026, |_, group, _| assert_consistent(group));
    assert!(score.trouble > 0 && score.false_ok == 0, "{score:?}");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn old_records_are_not_in_flight_after_an_outage() {
    // While lagtop is away, a sink gets stuck, and a partition with checkpoints gets hot.
    for seed in [3421, 3918] {
        let score = Score::pinned(Watch::Disturbed, seed, |_, group, _| assert_consistent(group));
        assert!(score.trouble > 0 && score.false_ok == 0, "{score:?}");
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_rebalance_does_not_make_an_unassigned_partition_stuck() {
    let score = Score::pinned(Watch::Disturbed, 3234, |_, group, _| {
        assert_ne!(group.judgement.verdict, Verdict::Stalled, "{}", describe(group));
    });
    assert!(score.grave > 0, "{score:?}");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_first_look_does_not_page_for_noise_in_a_steady_delay() {
    for (seed, has_history) in [(1432, true), (2296, false)] {
        let score = Score::pinned(Watch::FirstLook { has_history }, seed, |_, _, _| ());
        assert!(score.is_healthy && score.critical == 0, "{score:?}");
    }
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_new_consumer_that_waits_five_minutes_has_not_stopped() {
    let score = Score::pinned(Watch::Hour, 1_000_036, |_, group, _| assert_consistent(group));
    assert!(score.keeps_up && score.critical == 0, "{score:?}");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_wave_that_just_reaches_the_threshold_is_not_critical() {
    let score = Score::pinned(Watch::Hour, 500_253, |_, _, _| ());
    assert!(score.keeps_up && score.critical == 0, "{score:?}");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_burst_before_a_checkpoint_pages_nobody_and_is_no_fall_of_the_output() {
    let mut explained = 0;
    let score = Score::pinned(Watch::Hour, 100_305, |_, group, _| {
        if let Some(rise) = &group.lag_rise {
            let why = rise.describe(&Zone::default(), None);
            assert!(!why.contains("to 0/s") && rise.cause() != "rewind", "{why}");
            explained += 1;
        }
    });
    assert!(score.keeps_up && score.critical == 0 && explained > 0, "{score:?}");
}

#[test]
#[ignore = "long: simulates many workloads"]
fn no_disturbance_makes_trouble_look_fine() {
    let mut checked = 0;
    for seed in seeds(11) {
        let (mut workload, mut truth, mut rng) = (faulty(seed), Truth::default(), Rng::with_seed(seed));
        let (mut observer, mut away_until) = (Observer::default(), 0);
        for _ in 0..240 {
            workload.run(5);
            truth.record(&workload);
            let (is_trouble, simulation) = (truth.is_trouble(&workload), &mut workload.simulation);
            match rng.usize(..40) {
                _ if !is_trouble => {}
                0 => away_until = simulation.seconds() + rng.i64(10..120),
                1 => observer.restart_collector(simulation),
                2 => simulation.rebalance(),
                // A member gets nothing if the others have one partition each.
                3 if simulation.consumers.len() >= simulation.logs.len() => simulation.join(1.0),
                4..10 => continue,
                _ => {}
            }
            if simulation.seconds() >= away_until {
                let group = observer.poll(simulation, simulation.reads_log);
                assert!(
                    !is_trouble || !looks_fine(&group),
                    "seed {seed}, {}: {}",
                    simulation.setup(),
                    describe(&group)
                );
                checked += usize::from(is_trouble);
            }
        }
    }
    assert!(checked > 400, "{checked} polls with trouble");
}

/// It may say that it cannot tell yet.
#[test]
#[ignore = "long: simulates many workloads"]
fn a_first_look_agrees_with_or_without_the_log() {
    let mut checked = 0;
    for seed in seeds(11) {
        let (mut workload, mut truth) = (faulty(seed), Truth::default());
        let mut looks: Vec<(i64, bool, Observer)> = Vec::new();
        for poll in 0..220 {
            workload.run(5);
            truth.record(&workload);
            let (is_trouble, simulation) = (truth.is_trouble(&workload), &workload.simulation);
            if poll % 50 == 30 + seed % 20 {
                looks.extend([true, false].map(|reads_log| (simulation.seconds(), reads_log, Observer::default())));
            }
            looks.retain(|(since, ..)| simulation.seconds() < since + 60);
            for (_, reads_log, observer) in &mut looks {
                let group = observer.poll(simulation, *reads_log);
                let is_false_page = simulation.seconds() < 300 && group.judgement.severity == Severity::Critical;
                let is_wrong = is_false_page || (is_trouble && looks_fine(&group));
                assert!(
                    !is_wrong,
                    "seed {seed}, {}, look with log {reads_log}: {}",
                    simulation.setup(),
                    describe(&group)
                );
                checked += usize::from(is_trouble);
            }
        }
    }
    assert!(checked > 200, "{checked} polls with trouble");
}

#[test]
fn five_hundred_more_groups_change_no_verdict() {
    let mut workload = faulty(0);
    workload.run(900);
    let (mut alone, mut crowded) = (Observer::default(), Observer::default());
    crowded.copies = 500;
    let [alone, crowded] = [&mut alone, &mut crowded].map(|observer| observer.poll(&workload.simulation, true));
    assert!(alone.judgement == crowded.judgement && !looks_fine(&alone), "{}", describe(&crowded));
}

/// A second monitor starts in mid-incident, gets only some polls, and has neither a history nor the log.
#[test]
#[ignore = "long: simulates many workloads"]
fn a_worse_view_of_a_recording_never_makes_trouble_look_fine() {
    let cases =
        [("crash-abandoned", "backend"), ("hole", "hole"), ("outage", "outage"), ("hot", "hot"), ("night", "zcrash")];
    for (seed, (recording, id)) in (0..).zip(cases) {
        let (mut whole, mut worse, mut rng) =
            (Monitor::default().with_packed_groups(), Monitor::default().with_packed_groups(), Rng::with_seed(seed));
        let (mut critical_polls, mut checked) = (0, 0);
        for frame in frames(recording, Some(id)) {
            let is_poll = matches!(frame, Frame::Full(_) | Frame::Partial(_));
            whole.fold(frame);
            let rank = whole.view().unpacked().groups.first().map(|group| group.judgement.rank());
            let is_critical =
                rank.is_some_and(|(severity, verdict)| severity == Severity::Critical && verdict != Verdict::Unknown);
            critical_polls = if is_critical { critical_polls + usize::from(is_poll) } else { 0 };
            let Frame::Full(Stamped { at, mut body }) = whole.facts() else { unreachable!() };
            if !is_poll || (checked == 0 && critical_polls < 60) || rng.usize(..3) == 0 {
                continue;
            }
            let commits =
                body.groups.values_mut().flat_map(|group| &mut group.commits).flat_map(|it| it.topics.values_mut());
            commits.flat_map(|commits| commits.values_mut()).for_each(|commit| commit.committed_at = None);
            worse.fold(Frame::Full(Stamped { at, body }));
            if let Some(group) = worse.view().unpacked().groups.first().filter(|_| critical_polls >= 60) {
                assert!(!looks_fine(group), "{recording} at {at:?}: {}", describe(group));
                checked += 1;
            }
        }
        assert!(checked > 10, "{recording}: {checked}");
    }
}
