use super::*;

const HOUR: Duration = Duration::from_secs(3600);

/// One partition that receives 10 records a second.
fn poll(second: i64, lag: i64) -> HistoryPoll {
    let (end_offset_sum, flow_lag) = (10.0 * second as f64, lag as f64);
    HistoryPoll { at: At(1000 * second), lag, summed_partitions: 1, end_offset_sum, flow_lag, ..HistoryPoll::default() }
}

fn history_of(polls: impl IntoIterator<Item = HistoryPoll>) -> BacklogHistory {
    let mut history = BacklogHistory::default();
    polls.into_iter().for_each(|poll| history.record(&poll, Duration::from_secs(20), HOUR));
    history
}

fn seconds_in_flow(history: &BacklogHistory) -> Vec<i64> {
    history.flow([].into_iter()).samples.iter().map(|sample| sample.at.0 / 1000).collect()
}

#[test]
fn a_chart_has_equal_steps_of_time_and_marks_its_gaps() {
    let chart = history_of([poll(0, 0), poll(10, 100), poll(59, 100)]).chart();
    assert_eq!((chart.span.as_secs(), chart.total_lags.len()), (59, 60));
    assert_eq!([0, 3, 10, 59].map(|index| chart.total_lags[index]), [0, 30, 100, 100]);
    assert_eq!(chart.missing_data_bitmask, (1 << 59) - (1 << 11));
    assert_eq!(history_of([poll(5, 7)]).chart().total_lags, [7]);
    assert!(BacklogHistory::default().chart().total_lags.is_empty());
}

#[test]
fn a_constant_lag_that_is_recorded_twice_in_a_poll_leaves_no_gap() {
    let history = history_of((0..100).flat_map(|second| [poll(second, 20); 2]));
    assert_eq!(history.chart().missing_data_bitmask, 0);
}

#[test]
fn a_sum_over_fewer_partitions_is_no_fall_of_the_lag() {
    let history = history_of([poll(0, 900), HistoryPoll { unread_partitions: 1, ..poll(2, 400) }, poll(4, 940)]);
    assert_eq!(history.lags().map(|(_, lag)| lag).collect::<Vec<_>>(), [900, 940]);
}

#[test]
fn the_flow_begins_anew_without_a_partition_that_stays_unread() {
    let whole = HistoryPoll { summed_partitions: 2, ..poll(0, 900) };
    let partial = |second| HistoryPoll { unread_partitions: 1, ..poll(second, 400) };
    assert_eq!(seconds_in_flow(&history_of([whole, partial(290), partial(300), partial(310)])), [300, 310]);
}

#[test]
fn a_sink_counts_for_the_flow_only_when_it_commits() {
    let sink = |second: i64| HistoryPoll { awaits_commit: true, commit_sum: 1 + second / 10, ..poll(second, 0) };
    let history = history_of((0..=20).step_by(2).map(sink));
    assert_eq!((seconds_in_flow(&history), history.lags().count()), (vec![0, 10, 20], 11));
}

#[test]
fn a_new_partition_begins_a_new_flow_but_the_same_chart() {
    let history = history_of([poll(0, 5), poll(2, 5), HistoryPoll { summed_partitions: 2, ..poll(4, 5) }]);
    assert_eq!((seconds_in_flow(&history), history.lags().count()), (vec![4], 3));
}

#[test]
fn a_peak_outlasts_its_sample_within_a_step_of_its_time() {
    let (mut history, peak) = (BacklogHistory::default(), Peak::new(Duration::from_secs(90), 900));
    for second in 0..4000 {
        history.record(&poll(second, 900), Duration::MAX, HOUR);
        if second == 3401 {
            history.note_peak(peak);
        }
    }
    assert_eq!(history.samples.len(), MAX_SAMPLES);
    let [(at, kept)] = history.peaks().collect::<Vec<_>>()[..] else { panic!("{history:?}") };
    assert!(kept == peak && (3_401_000..=3_421_000).contains(&at.0), "{at:?}");
    // A replay of the past replaces every sample.
    history.record(&poll(3000, 0), Duration::MAX, HOUR);
    assert_eq!(history.peaks().collect::<Vec<_>>(), [(at, peak)]);
}
