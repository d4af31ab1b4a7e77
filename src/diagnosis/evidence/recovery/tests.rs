use super::RecoveryEvent::{CaughtUp, Critical, Polled, Warned};
use super::*;

const PAGING: Recovery = Recovery::InTrouble { has_paged: true };
const DRAIN_WITHIN: Duration = Duration::from_mins(30);

/// A late service whose members read 120 records a second, receive 100, and are expected to be on time soon.
fn draining(second: i64, records: u64) -> RecoveryPoll {
    RecoveryPoll {
        now: At(1000 * second),
        drain_within: DRAIN_WITHIN,
        backlog: GroupBacklog { records, throughput: 120.0, input: 100.0, ..GroupBacklog::default() },
        is_measured: true,
        is_late: true,
        must_be_on_time: true,
        is_confirmed: true,
        drains_in_time: true,
        ..RecoveryPoll::default()
    }
}

fn suspended() -> Recovery {
    PAGING.next(Polled(&draining(0, 6000)))
}

/// The backlog that an open page waits for after each poll, given as a second and a backlog.
fn ground_to_regain<const N: usize>(has_paged: bool, polls: [(i64, u64); N]) -> [Option<u64>; N] {
    let mut recovery = Recovery::InTrouble { has_paged };
    polls.map(|(second, records)| {
        recovery = recovery.next(Polled(&draining(second, records)));
        assert_eq!(recovery.is_page_open(), recovery.pages_for_failure(), "at {second} s");
        recovery.ground_to_regain().filter(|_| recovery.has_paged())
    })
}

#[test]
fn a_page_lasts_from_a_critical_verdict_until_the_group_has_caught_up() {
    let mut recovery = Recovery::Clear;
    let pages = [Warned, Critical, Warned, CaughtUp].map(|event| {
        recovery = recovery.next(event);
        recovery.is_page_open()
    });
    assert_eq!((pages, recovery), ([false, true, true, false], Recovery::Clear));
}

#[test]
fn a_missed_forecast_brings_the_page_back_until_the_ground_is_regained() {
    let polls = [(0, 6000), (100, 4000), (159, 4500), (160, 4500), (170, 4400), (190, 4000), (192, 3999)];
    assert_eq!(ground_to_regain(true, polls), [None, None, None, Some(4000), Some(4000), Some(4000), None]);
}

#[test]
fn imprecise_commits_do_not_uphold_a_forecast_that_all_members_have_withdrawn() {
    let is_broken_with = |throughput, has_unmeasured_member| {
        let backlog =
            GroupBacklog { records: 6100, imprecision: 1500.0, throughput, input: 0.0, has_unmeasured_member };
        suspended().next(Polled(&RecoveryPoll { backlog, ..draining(70, 0) })).pages_for_failure()
    };
    assert!(is_broken_with(0.0, false));
    assert!(!is_broken_with(0.0, true) && !is_broken_with(40.0, false));
}

#[test]
fn a_rewind_breaks_the_promise_at_once_but_an_interpolated_backlog_does_not() {
    assert_eq!(ground_to_regain(true, [(0, 6000), (2, 15_000)]), [None, Some(6000)]);
    assert!(!suspended().next(Polled(&RecoveryPoll { is_measured: false, ..draining(2, 15_000) })).is_page_open());
}

#[test]
fn each_failure_sets_the_ground_for_the_next_recovery() {
    let polls = [(0, 6000), (60, 9000), (70, 8800), (130, 7600), (190, 11_000), (200, 10_800), (400, 7000)];
    assert_eq!(ground_to_regain(true, polls)[3..], [Some(6000), Some(7600), Some(7600), None]);
}

#[test]
fn under_its_own_limit_a_group_that_failed_once_must_be_on_time() {
    let still_fails = |is_late| {
        let poll = RecoveryPoll { is_late, has_own_limit: true, ..draining(0, 3000) };
        Recovery::Failed { has_paged: true, ground_to_regain: 6000 }.next(Polled(&poll)).pages_for_failure()
    };
    assert_eq!([true, false].map(still_fails), [true, false]);
}

#[test]
fn a_group_that_never_paged_does_so_after_its_second_failure_in_a_row() {
    let twice = [(0, 6000), (60, 9000), (70, 8800), (130, 12_000)];
    assert_eq!(ground_to_regain(false, twice), [None, None, None, Some(8800)]);
    let with_new_low_between = [(0, 6000), (60, 9000), (70, 5000), (130, 12_000)];
    assert_eq!(ground_to_regain(false, with_new_low_between), [None; 4]);
}

#[test]
fn a_stumble_before_the_page_leaves_no_ground_to_regain() {
    let pages = |has_paged| {
        let failed = Recovery::Failed { has_paged, ground_to_regain: 100 };
        failed.next(Critical).next(Polled(&draining(0, 6000))).is_page_open()
    };
    assert_eq!([false, true].map(pages), [false, true]);
}

#[test]
fn a_steady_age_or_a_slow_drain_ends_only_the_page_of_a_group_that_was_never_on_time() {
    let slow = RecoveryPoll { drains_in_time: false, ..draining(0, 6000) };
    for poll in [slow, RecoveryPoll { is_steady: true, is_confirmed: false, ..slow }] {
        let pages = |must_be_on_time| PAGING.next(Polled(&RecoveryPoll { must_be_on_time, ..poll })).is_page_open();
        assert_eq!([true, false].map(pages), [true, false]);
    }
}

#[test]
fn only_a_confirmed_recovery_suspends_a_page_and_any_critical_finding_opens_it_again() {
    let unconfirmed = RecoveryPoll { is_confirmed: false, ..draining(2, 5900) };
    assert!(PAGING.next(Polled(&unconfirmed)).is_page_open());
    assert!(!suspended().next(Polled(&unconfirmed)).is_page_open());
    assert!(suspended().next(Critical).next(Polled(&unconfirmed)).is_page_open());
}

#[test]
fn a_suspended_page_outlasts_a_rebalance_but_returns_without_a_new_forecast() {
    let pages_after = |seconds| {
        let poll = RecoveryPoll { is_confirmed: false, drains_in_time: false, ..draining(seconds, 3000) };
        suspended().next(Polled(&poll)).is_page_open()
    };
    assert_eq!([120, 301].map(pages_after), [false, true]);
}

#[test]
fn a_deadline_that_has_passed_is_renewed_only_at_a_new_low() {
    let mut recovery = Recovery::Clear;
    let minutes =
        [(0, 900), (1, 900), (20, 500), (32, 600), (40, 500), (50, 499), (81, 700)].map(|(minute, records)| {
            // So imprecise a backlog breaks no promise.
            let poll = draining(60 * minute, records);
            let poll = RecoveryPoll { backlog: GroupBacklog { imprecision: 1e6, ..poll.backlog }, ..poll };
            recovery = recovery.next(Polled(&poll));
            recovery.drain_deadline(DRAIN_WITHIN, poll.now).0 / 60_000
        });
    assert_eq!(minutes, [30, 31, 31, 31, 31, 80, 80]);
}
