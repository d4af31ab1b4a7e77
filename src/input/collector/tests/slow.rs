//! Slow brokers, failures and pauses: a figure is right, or marked.

use super::cluster::{RATE, end};
use super::*;
use crate::diagnosis::evidence::PartitionLag;
use crate::diagnosis::rank::Severity;
use crate::input::kafka::CallError;
use crate::model::{Evidence, GroupKind};

const APIS: [Api; 8] = [
    Api::Metadata,
    Api::ListGroups,
    Api::FindCoordinator,
    Api::DescribeGroups,
    Api::OffsetFetch,
    Api::ListOffsets,
    Api::DescribeConfigs,
    Api::Fetch,
];

/// By how much an unmarked lag may be too high: what is written while a poll waits for its calls.
const TOLERANCE: i64 = 5 * RATE;

/// Checks every lag that is shown as current against the truth at the time that it claims. Returns their number.
#[track_caller]
fn assert_right_or_marked(cluster: &Scripted, seen: &Seen, case: &str) -> usize {
    let mut figures = 0;
    for (view, group) in seen.views.iter().flat_map(|view| view.groups.iter().map(move |group| (view, group))) {
        let reader = cluster.reader(&group.id);
        for partition in &group.partitions {
            let lag = match partition.lag {
                PartitionLag::Known(lag) => lag as i64,
                PartitionLag::Stale { .. } | PartitionLag::Unknown => continue,
                other => panic!("{case}: {} is {other:?} at {:?}", group.id, view.now),
            };
            let truth = |at| end(at) - reader.commit(at).unwrap();
            let (least, most) = match reader.pace {
                Pace::Behind(seconds) => (seconds * RATE, (seconds + 1) * RATE + TOLERANCE),
                _ => (truth(partition.end_at.unwrap()), truth(view.now)),
            };
            let is_right = lag >= least && lag - partition.doubtful as i64 <= most;
            assert!(is_right, "{case}: {} at {:?} is not in {least}..{most}: {partition:?}", group.id, view.now);
            figures += 1;
        }
    }
    figures
}

/// A cluster in which one API is slow from second 20 on, at one broker or at all.
fn slowed(slow: Api, broker: Option<i32>, fate: Fate) -> Scripted {
    Scripted::new(readers(), move |api, at_broker, now| {
        let is_slow = api == slow && broker.is_none_or(|broker| broker == at_broker) && now >= At(20_000);
        if is_slow { fate.clone() } else { Fate::default() }
    })
}

fn read_late(delay: u64) -> Fate {
    Fate { before: seconds(delay), ..Fate::default() }
}

fn sent_late(delay: u64) -> Fate {
    Fate { after: seconds(delay), ..Fate::default() }
}

#[tokio::test(start_paused = true)]
#[ignore = "long: simulates slow brokers"]
async fn scrapes_have_the_lag_and_its_age_whichever_api_is_slow() {
    for api in APIS {
        for (fate, log_base) in
            [(read_late(2), None), (sent_late(4), Some(0)), (sent_late(10), None), (read_late(10), Some(0))]
        {
            let case = format!("{api:?}, {fate:?}, log: {log_base:?}");
            let mut cluster = slowed(api, None, fate);
            cluster.log_base = log_base;
            let cluster = Arc::new(cluster);
            let seen = watch(&cluster, 2, tokio::time::sleep(seconds(110))).await;
            assert_right_or_marked(&cluster, &seen, &case);
            for second in (21..110).step_by(2) {
                let scrape = seen.scrape(second);
                let of = |metric: &str, group: &str| {
                    let value = scrape(&format!("lagtop_group_{metric}{{group=\"{group}\"}}"));
                    value.unwrap_or_else(|| panic!("{case}: no {metric} of {group} at {second} s"))
                };
                assert!(of("lag_records", "behind") >= 9000.0 && of("lag_records", "healthy") < 4000.0, "{case}");
                let read_at = At(second * 1000 - (of("lag_age_seconds", "stopped") * 1000.0).round() as i64);
                let least = 3 * (end(read_at) - end(At(-600_000)));
                assert!(of("lag_records", "stopped") >= least as f64, "{case}: older than it says at {second} s");
                assert_eq!(scrape("lagtop_complete"), Some(1.0), "{case} at {second} s");
                let severity = |group: &str| seen.at(second).group(&group.into()).unwrap().judgement.severity;
                // The scripted log has no members, and a group that never had any takes longer to count as stopped.
                assert!(log_base.is_some() || severity("stopped") == Severity::Critical, "{case} at {second} s");
                assert_ne!(severity("healthy"), Severity::Critical, "{case} at {second} s");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_slow_broker_is_named_and_delays_no_other() {
    let seen = watch_for(slowed(Api::ListOffsets, Some(2), read_late(10)), 90).await;
    assert_eq!(seen.problems(19), [""; 0]);
    let problems = seen.problems(89);
    assert!(
        problems.len() == 1 && problems[0].starts_with("broker 2 is slow: ListOffsets takes 10s ("),
        "{problems:?}"
    );
    for view in seen.views.iter().filter(|view| view.now > At(60_000)) {
        let healthy = &view.group(&"healthy".into()).unwrap().partitions;
        let is_exact =
            |index: usize| healthy[index].doubtful == 0 && view.now.since(healthy[index].end_at.unwrap()) < seconds(3);
        assert_eq!([0, 1, 2].map(is_exact), [true, false, true], "{healthy:?}");
        assert!(view.progress.took_ms < 100, "{:?}", view.progress);
    }
}

#[tokio::test(start_paused = true)]
async fn one_late_answer_is_no_problem_and_a_throttle_is_one() {
    let is_first = |api, now| api == Api::OffsetFetch && (At(20_000)..At(21_000)).contains(&now);
    let cluster =
        Scripted::new(readers(), move |api, _, now| if is_first(api, now) { read_late(2) } else { Fate::default() });
    let cluster = Arc::new(cluster);
    let throttle = async {
        tokio::time::sleep(seconds(40)).await;
        cluster.throttles.lock().unwrap().insert(3, seconds(1));
        tokio::time::sleep(seconds(10)).await;
        cluster.throttles.lock().unwrap().clear();
        tokio::time::sleep(seconds(10)).await;
    };
    let seen = watch(&cluster, 2, throttle).await;
    assert!((0..40).chain(55..60).all(|second| seen.problems(second).is_empty()));
    assert!(seen.problems(45)[0].starts_with("throttled by broker 3: a quota"), "{:?}", seen.problems(45));
}

#[tokio::test(start_paused = true)]
async fn late_commits_get_ends_of_their_own_however_long_the_interval() {
    let cluster = Arc::new(slowed(Api::OffsetFetch, Some(2), read_late(3)));
    let seen = watch(&cluster, 60, tokio::time::sleep(seconds(200))).await;
    let partition = |second, group: &str| seen.at(second).group(&group.into()).unwrap().partitions[0].clone();
    let behind = partition(184, "behind");
    assert!(behind.lag.records() < Some(3200) && behind.end_at > Some(At(182_000)), "{behind:?}");
    // Its topic has a newer end now, but no newer commit.
    assert_eq!(partition(184, "healthy").lag, partition(182, "healthy").lag);
    assert_eq!(seen.at(199).progress.polls, 4);
}

#[tokio::test(start_paused = true)]
async fn a_share_group_keeps_its_backlog_beside_the_log() {
    for api in [Api::OffsetFetch, Api::ListOffsets] {
        let mut cluster = slowed(api, None, sent_late(10));
        cluster.readers.push(Reader { kind: GroupKind::Share, ..Reader::new("queue", 1, "t", Pace::Behind(30)) });
        cluster.log_base = Some(600_000);
        let seen = watch_for(cluster, 100).await;
        assert_eq!(seen.at(19).group(&"queue".into()).unwrap().evidence, Evidence::Log);
        for second in (21..100).step_by(4) {
            let backlog = seen.scrape(second)("lagtop_group_lag_records{group=\"queue\"}");
            assert!(backlog >= Some(9000.0), "{api:?}: {backlog:?} at {second} s");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_broker_that_stops_answering_is_stale_soon() {
    for api in [Api::ListOffsets, Api::OffsetFetch] {
        let seen = watch_for(slowed(api, None, Fate { error: Some(CallError::Timeout), ..read_late(12) }), 90).await;
        for second in 38..90 {
            assert_eq!(
                seen.scrape(second)("lagtop_group_lag_records{group=\"healthy\"}"),
                None,
                "{api:?} at {second} s"
            );
        }
        let last = seen.at(89).group(&"healthy".into()).unwrap().totals.was_behind();
        assert!(last.is_some_and(|last| last <= 300), "{api:?}: {last:?}");
    }
}

#[tokio::test(start_paused = true)]
#[ignore = "long: simulates slow brokers"]
async fn a_figure_is_right_or_marked_whatever_happens() {
    let (mut figures, mut by_log) = (0, 0);
    for seed in 0..30 {
        let (mut dice, mut fates) = (fastrand::Rng::with_seed(seed), fastrand::Rng::with_seed(!seed));
        let (slow_percent, failing_percent) = (dice.u8(0..40), dice.u8(0..15));
        let mut cluster = Scripted::new(readers(), move |_, _, _| {
            let mut delay = || {
                let longest = if fates.u8(0..200) < slow_percent { 6000 } else { 60 };
                Duration::from_millis(fates.u64(..longest))
            };
            let (before, after) = (delay(), delay());
            let code = |code| CallError::Code { code, text: "scripted".into() };
            let error = [CallError::Timeout, code(-195), code(6), code(14), code(16)][fates.usize(..5)].clone();
            Fate { before, after, error: (fates.u8(0..100) < failing_percent).then_some(error) }
        });
        cluster.log_base = [None, Some(0), Some(600_000)][seed as usize % 3];
        let cluster = Arc::new(cluster);
        let interval = [1, 2, 2, 5][dice.usize(..4)];
        let pauses = async {
            for _ in 0..6 {
                tokio::time::sleep(Duration::from_millis(dice.u64(5000..20_000))).await;
                // The collector stands still while the cluster goes on.
                tokio::time::advance(seconds(dice.u64(1..80))).await;
            }
        };
        let seen = watch(&cluster, interval, pauses).await;
        figures += assert_right_or_marked(&cluster, &seen, &format!("seed {seed}"));
        by_log +=
            seen.views.iter().flat_map(|view| &view.groups).filter(|group| group.evidence == Evidence::Log).count();
    }
    assert!(figures > 5000 && by_log > 500, "{figures} figures, {by_log} groups from the log");
}

/// Five minutes of a real cluster, recorded by 0.2.0. The collector was stopped for 75 s in the middle of a poll. The true
/// lag of `ok-848` never exceeds 64.
#[test]
#[ignore = "long: simulates hours of polls"]
fn a_pause_in_an_old_recording_invents_no_lag() {
    let file = std::fs::File::open(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/paused-collector.lagtop")).unwrap();
    let (mut stream, mut monitor, mut lags) =
        (crate::input::recording::Stream::open(file).unwrap(), Monitor::default(), Vec::new());
    while let Ok(Some(frame)) = stream.next_frame() {
        monitor.fold(frame);
        lags.extend(monitor.view().group(&"ok-848".into()).and_then(|group| group.shown_lag()));
    }
    assert!(lags.len() > 90 && lags.iter().all(|lag| *lag <= 64), "{lags:?}");
}
