#![allow(deprecated)]

use super::*;

const HOUR: Duration = Duration::from_secs(3600);

/// The history after polls at these seconds saw these commits, each with a lag of 1000.
fn polled(commits: &[(i64, i64)]) -> PartitionHistory {
    let mut history = PartitionHistory::default();
    for (seconds, offset) in commits {
        let seen = At(seconds * 1000);
        history.commit(Committed { offset: *offset, recorded: None, seen, since: None });
        history.lag(seen, 1000, HOUR);
    }
    history
}

/// The same from records, at times in milliseconds. lagtop sees each of them half a second later.
fn recorded(commits: &[(i64, i64)]) -> PartitionHistory {
    let mut history = PartitionHistory::default();
    for (millis, offset) in commits {
        let seen = At(millis + 500);
        let wall = Some(Wall(1_000_000_000_000 + millis));
        history.commit(Committed { offset: *offset, recorded: wall, seen, since: None });
        history.lag(seen, 1000, HOUR);
    }
    history
}

fn rate(history: &PartitionHistory) -> Option<(f64, u64)> {
    history.consumed().map(|rate| (rate.per_second, rate.window.as_millis() as u64))
}

#[test]
fn a_window_holds_three_steps_and_ten_seconds() {
    assert_eq!(rate(&PartitionHistory::default()), None);
    // One long step is enough, too.
    assert_eq!(rate(&polled(&[(0, 0), (20, 100)])), None);
    assert_eq!(rate(&polled(&[(0, 0), (60, 300)])), Some((5.0, 60_000)));
    // 10 s are enough for three steps. 9.999 s are not.
    assert_eq!(rate(&recorded(&[(0, 0), (3000, 30), (6000, 60), (9999, 99)])), None);
    assert_eq!(rate(&recorded(&[(0, 0), (3000, 30), (6000, 60), (10_000, 100)])), Some((10.0, 10_000)));
    // In a longer history the newest window counts.
    let speeding: Vec<_> = (0..=20).map(|step| (5000 * step, 5 * step + 95 * (step - 12).max(0))).collect();
    assert_eq!(rate(&recorded(&speeding)), Some((20.0, 40_000)));
}

#[test]
fn polls_between_two_commits_are_no_steps() {
    let every_2_s: Vec<(i64, i64)> = (0..15).map(|poll| (2 * poll, 2 * poll / 5 * 50)).collect();
    let (per_second, window) = rate(&polled(&every_2_s)).unwrap();
    assert!((per_second - 10.0).abs() < 1.0 && window >= 14_000, "{per_second} {window}");
}

#[test]
fn records_that_repeat_a_commit_are_no_progress() {
    assert_eq!(rate(&recorded(&[(0, 7), (5000, 7), (10_000, 7), (65_000, 7)])), Some((0.0, 65_000)));
}

#[test]
fn a_commit_that_moves_back_is_never_a_negative_rate() {
    let mut history = polled(&[(0, 0), (5, 50), (10, 100), (15, 150), (20, 20)]);
    assert_eq!(rate(&history), None);
    for (seconds, offset) in [(25, 70), (30, 120), (35, 170)] {
        history.commit(Committed { offset, recorded: None, seen: At(seconds * 1000), since: None });
    }
    assert_eq!(rate(&history), Some((10.0, 15_000)));
}

#[test]
fn another_owner_ends_the_window_and_a_rebalance_does_not() {
    let mut history = polled(&[(0, 0), (5, 50), (10, 100), (15, 150)]);
    history.owned_by(Some(&"a".into()), At(15_000));
    assert!(rate(&history).is_some(), "the first owner that is seen held it before");
    history.owned_by(None, At(15_000));
    history.owned_by(Some(&"a".into()), At(15_000));
    assert!(rate(&history).is_some());
    history.owned_by(Some(&"b".into()), At(15_000));
    assert_eq!(rate(&history), None);
    for (seconds, offset) in [(15, 150), (20, 250), (25, 350)] {
        history.commit(Committed { offset, recorded: None, seen: At(seconds * 1000), since: None });
    }
    assert_eq!(rate(&history), None);
    history.commit(Committed { offset: 450, recorded: None, seen: At(30_000), since: None });
    assert_eq!(rate(&history), Some((20.0, 15_000)));
}

#[test]
fn a_commit_that_stops_comes_to_rest() {
    let seen_again = |seconds: i64| {
        let mut history = polled(&[(0, 0), (5, 50), (10, 100), (15, 150)]);
        history.commit(Committed { offset: 150, recorded: None, seen: At(seconds * 1000), since: None });
        rate(&history)
    };
    assert_eq!(seen_again(30), Some((10.0, 15_000)));
    assert_eq!(seen_again(76), Some((0.0, 61_000)));
    // The commit never moved at all.
    assert_eq!(rate(&polled(&[(0, 5), (60, 5)])), None);
    assert_eq!(rate(&polled(&[(0, 5), (61, 5)])), Some((0.0, 61_000)));
    // A consumer that commits every 50 s is not at rest in between.
    assert_eq!(rate(&polled(&[(0, 5), (50, 10), (125, 10)])), Some((0.1, 50_000)));
}

#[test]
fn clocks_are_never_mixed() {
    let mut history = polled(&[(0, 0), (5, 50), (10, 100), (15, 150)]);
    history.commit(Committed { offset: 200, recorded: Some(Wall(1_000_000_000_000)), seen: At(20_000), since: None });
    assert_eq!(rate(&history), None);
}

#[test]
fn a_backlog_is_more_than_two_steps() {
    // Each step is 50 records.
    let mut history = polled(&[(0, 0), (5, 50), (10, 100), (15, 150)]);
    assert!(history.in_flight(100) && !history.in_flight(101));
    assert!(history.was_backlogged());
    history.commit(Committed { offset: 200, recorded: None, seen: At(20_000), since: None });
    history.lag(At(20_000), 0, HOUR);
    assert!(!history.was_backlogged());
    assert!(!PartitionHistory::default().in_flight(0), "nobody knows");
}

/// The history after polls every 2 s. The commit moves at these seconds, and there is always lag.
fn paused(moves: &[i64], until: i64) -> PartitionHistory {
    let mut history = PartitionHistory::default();
    for seconds in (0..=until).step_by(2) {
        let seen = At(seconds * 1000);
        let offset = moves.iter().filter(|at| **at <= seconds).count() as i64 * 10;
        history.commit(Committed { offset, recorded: None, seen, since: None });
        history.lag(seen, 5, HOUR);
    }
    history
}

#[test]
fn patience_is_twice_the_longest_pause() {
    assert_eq!(paused(&[], 100).patience(), PATIENCE, "no rhythm is known");
    assert_eq!(paused(&[10], 100).patience(), PATIENCE, "before the first step nobody looked");
    assert_eq!(paused(&[10, 16], 100).patience(), MIN_COMMIT_OVERDUE_TIME);
    assert_eq!(paused(&[10, 610, 620], 700).patience(), Duration::from_secs(1200));
    // A pause from an hour ago is forgotten.
    assert_eq!(paused(&[10, 610, 620], 4300).patience(), PATIENCE);
}

#[test]
fn time_in_which_nobody_looked_is_no_pause() {
    let hours = At(8 * 3_600_000);
    let moved = Committed { offset: 99, recorded: None, seen: hours, since: None };
    let mut suspended = paused(&[10, 16], 100);
    suspended.looked_away(hours.since(At(100_000)), hours);
    suspended.commit(moved);
    assert_eq!(suspended.patience(), Duration::from_secs(2 * 84), "it stood still until 100");
    let mut watched = paused(&[10, 16], 100);
    watched.commit(moved);
    assert_eq!(watched.patience(), Duration::from_secs(2 * (8 * 3600 - 16)));
}

#[test]
fn a_commit_is_waited_for_since_it_moved_and_there_is_lag() {
    let silent = |history: &PartitionHistory, now: i64| history.silent(At(now * 1000), TimeLag::Unknown).as_secs();
    assert_eq!(silent(&paused(&[10, 20], 100), 100), 80);
    assert_eq!(silent(&paused(&[], 100), 100), 100, "since it is watched");
    let mut taken = paused(&[10, 20], 100);
    taken.owned_by(Some(&"a".into()), At(50_000));
    assert_eq!(silent(&taken, 100), 50, "since the owner has it");
    // The consumer has read everything for 1000 s. It has nothing to commit, and that shows nothing about its rhythm.
    let mut idle = paused(&[10, 20], 100);
    idle.commit(Committed { offset: 25, recorded: None, seen: At(102_000), since: None });
    for seconds in (102..1100).step_by(2) {
        idle.lag(At(seconds * 1000), 0, HOUR);
    }
    assert_eq!(silent(&idle, 1100), 0);
    idle.lag(At(1_102_000), 3, HOUR);
    assert_eq!(silent(&idle, 1110), 8);
    let known = TimeLag::Known { time: Duration::from_secs(3), error: Duration::ZERO };
    assert_eq!(idle.silent(At(1_110_000), known).as_secs(), 3, "no longer than there is something to commit");
    let patience = idle.patience();
    idle.commit(Committed { offset: 28, recorded: None, seen: At(1_112_000), since: None });
    assert_eq!(idle.patience(), patience);
}

#[test]
fn a_commit_that_moved_back_is_rewound_until_it_is_where_it_was() {
    let mut history = polled(&[(0, 0), (5, 50), (10, 100), (15, 20)]);
    assert_eq!(history.rewound(), Some(Rewound { from: 100, to: 20, at: At(15_000) }));
    let mut commit = |seconds: i64, offset| {
        history.commit(Committed { offset, recorded: None, seen: At(seconds * 1000), since: None });
        history.rewound()
    };
    assert_eq!(commit(20, 60).map(|rewound| rewound.to), Some(20));
    assert_eq!(commit(25, 10), Some(Rewound { from: 100, to: 10, at: At(25_000) }));
    assert_eq!(commit(30, 99).map(|rewound| rewound.from), Some(100));
    assert_eq!(commit(35, 100), None);
}

#[test]
fn a_commit_that_is_told_before_the_next_look_moves_too() {
    // lagtop gets a commit from the log at once, but learns a moment later how far it has read the log.
    let mut history = recorded(&[(0, 100), (1000, 200)]);
    history.commit(Committed { offset: 50, recorded: Some(Wall(1_000_000_001_200)), seen: At(1500), since: None });
    assert_eq!(history.rewound(), Some(Rewound { from: 200, to: 50, at: At(1500) }));
    // The same holds if only polls saw the earlier commits.
    let mut history = polled(&[(0, 100), (1, 200)]);
    history.commit(Committed { offset: 50, recorded: Some(Wall(1_000_000_001_200)), seen: At(1500), since: None });
    assert_eq!(history.rewound().map(|rewound| rewound.from), Some(200));
}

#[test]
fn another_log_has_no_past() {
    let mut history = paused(&[10, 20], 100);
    history.of_log(0);
    assert!(history.watched(At(100_000)) > Duration::ZERO);
    history.of_log(1);
    assert_eq!((history.watched(At(100_000)), history.consumed()), (Duration::ZERO, None));
}

#[test]
fn a_commit_past_the_end_is_one_only_if_that_lasts() {
    let mut history = PartitionHistory::default();
    let mut past = |commit, end, read| {
        let confirmed = history.past_end(Some(commit), Some((end, At(read))));
        (confirmed, history.may_be_past_end())
    };
    assert_eq!(past(10, 10, 0), (false, false));
    assert_eq!(past(12, 10, 0), (false, true));
    assert_eq!(past(12, 10, 0), (false, true), "the same end");
    assert_eq!(past(13, 12, 2000), (false, true), "another commit: both move on");
    assert_eq!(past(13, 12, 4000), (true, false));
    assert_eq!(past(13, 13, 6000), (false, false));
}
