//! A commit that keeps returning to one offset.

use super::*;
use crate::diagnosis::rank::Severity;

/// The polls in 5 min.
const PATIENCE_POLLS: i64 = 150;

fn started(mut monitor: Monitor) -> Monitor {
    monitor.fold(hello());
    monitor
}

/// Polls the group, and returns the verdict of t-1. Its commit is at the log end, unless `offset` is given.
fn rank_after(monitor: &mut Monitor, number: i64, offset: Option<i64>) -> (Severity, Verdict) {
    let Frame::Partial(Stamped { at, mut body }) = poll(number, "b") else { panic!("no poll") };
    let commit = |offset: i64| Commit { offset, ..Commit::default() };
    let offsets = [(0, commit(5000 + 40 * number)), (1, commit(offset.unwrap_or(10 * number)))];
    body.groups
        .get_mut("g")
        .unwrap()
        .commits
        .as_mut()
        .unwrap()
        .topics
        .insert("t".into(), offsets.into_iter().collect());
    body.cluster = Some(Cluster { id: Some("c".into()), ..Cluster::default() });
    monitor.fold(Frame::Partial(Stamped { at, body }));
    monitor.view().groups[0].unpacked().rows().nth(1).unwrap().judgement.rank()
}

/// Whether t-1 is REWOUND in each of these polls. `returns` has the polls in which its commit is at another offset.
fn rewound_by_poll(monitor: &mut Monitor, polls: impl Iterator<Item = i64>, returns: [(i64, i64); 2]) -> Vec<bool> {
    let offset = |number: i64| returns.iter().find(|(when, _)| *when == number).map(|(_, offset)| *offset);
    polls.map(|number| rank_after(monitor, number, offset(number)).1 == Verdict::Rewound).collect()
}

const TWO_RETURNS: [(i64, i64); 2] = [(10, 50), (20, 50)];

#[test]
fn it_is_rewound_until_it_has_stayed_away_for_five_minutes() {
    let run = |returns| rewound_by_poll(&mut started(Monitor::default()), 0..200, returns);
    let returning = run(TWO_RETURNS);
    assert!(returning[10] && !returning[11], "one rewind ends at the log end");
    assert!(returning[20..=170].iter().all(|is_rewound| *is_rewound) && !returning[171]);
    assert!(!run([(10, 50), (20, 150)])[21], "another offset is another rewind");
    assert!(!run([(10, 50), (180, 50)])[181], "so is the same offset after more than 5 min");
}

#[test]
fn a_gap_in_the_polls_does_not_count_as_staying_away() {
    let mut monitor = started(Monitor::default());
    rewound_by_poll(&mut monitor, 0..30, TWO_RETURNS);
    let after_gap = rewound_by_poll(&mut monitor, 400..400 + PATIENCE_POLLS, TWO_RETURNS);
    assert!(after_gap[..130].iter().all(|is_rewound| *is_rewound) && after_gap.last() == Some(&false), "{after_gap:?}");
}

#[test]
fn the_next_process_knows_it() {
    let mut first = started(Monitor::default());
    rewound_by_poll(&mut first, 0..30, TWO_RETURNS);
    let state = serde_json::from_str(&serde_json::to_string(&first.saved_state().unwrap()).unwrap()).unwrap();
    let mut second = started(Monitor::default().resuming_from_saved_states(vec![state], true));
    let resumed = rewound_by_poll(&mut second, 40..200, TWO_RETURNS);
    assert!(resumed[..=130].iter().all(|is_rewound| *is_rewound) && !resumed[131], "{resumed:?}");
}

#[test]
fn one_long_restart_does_not_end_it_but_five_short_runs_do() {
    let mut monitor = started(Monitor::default());
    rewound_by_poll(&mut monitor, 0..30, TWO_RETURNS);
    let mut run_after = |hours: i64| {
        monitor = Monitor::default().resuming_from_saved_states(vec![monitor.saved_state().unwrap()], true);
        monitor.fold(Frame::Hello(Hello { started: Wall(STARTED + hours * 3_600_000), ..Hello::default() }));
        rank_after(&mut monitor, 0, None).1 == Verdict::Rewound
    };
    assert_eq!([1, 2, 3, 4, 5].map(&mut run_after), [true, true, true, true, false]);
}

#[test]
fn its_page_lasts_through_each_advance_and_ends_after_the_last_return() {
    let mut monitor = started(Monitor::default());
    // The commit returns twice, stands until it pages, and is then at the log end in 3 of every 20 polls.
    let is_away = |number: i64| match number {
        10 | 20..300 => false,
        300..600 => number % 20 < 3,
        _ => true,
    };
    let severities: Vec<Severity> =
        (0..800).map(|number| rank_after(&mut monitor, number, (!is_away(number)).then_some(50)).0).collect();
    let paged = severities.iter().position(|severity| *severity == Severity::Critical).unwrap();
    assert!(paged < 300 && severities[paged..750].iter().all(|it| *it == Severity::Critical), "{severities:?}");
    assert!(severities[755..].iter().all(|severity| *severity > Severity::Warn), "{severities:?}");
}
