use super::*;
use proptest::prelude::*;

const FRESH: Duration = Duration::from_secs(10);

fn facts(start: i64, commit: Option<i64>, end: i64) -> PartitionFacts {
    PartitionFacts {
        presence: Presence::Present,
        exists: true,
        has_leader: true,
        commit,
        start: Some(start),
        end: Some((end, At(0))),
        ..PartitionFacts::default()
    }
}

fn lag(facts: &PartitionFacts) -> PartitionLag {
    PartitionLag::of(facts, At(0), FRESH)
}

#[test]
fn a_commit_past_the_end_is_told_not_clamped() {
    for (commit, end, by) in [(144_424, 136_204, 8220), (2020, 1611, 409), (500, 10, 490)] {
        let first = facts(0, Some(commit), end);
        assert_eq!(lag(&first), PartitionLag::Known(0), "one poll may be a race");
        let second = PartitionFacts { past_end_before: true, ..first };
        assert_eq!(lag(&second), PartitionLag::PastEnd { by });
    }
}

#[test]
fn no_commit_is_not_the_whole_log() {
    let lags = [
        facts(0, Some(2033), 2034),
        facts(0, Some(209_168), 209_169),
        facts(0, Some(4627), 4632),
        facts(0, Some(306_817), 306_859),
        facts(0, None, 0),
        facts(0, None, 1_234_234),
    ]
    .map(|facts| lag(&facts));
    assert_eq!(lags[4], PartitionLag::NoCommit { held: Some(0) });
    let totals: LagTotals = lags.iter().collect();
    assert_eq!((totals.lag, totals.known, totals.no_commit), (49, 4, 2));
    assert_eq!(totals.exceptions(), [("no commit", 2)]);
}

#[test]
fn a_commit_below_the_log_start_has_lost_records() {
    assert_eq!(lag(&facts(1000, Some(1200), 2000)), PartitionLag::Known(800));
    assert_eq!(lag(&facts(1000, Some(1000), 2000)), PartitionLag::Known(1000));
    let expired = lag(&facts(1000, Some(500), 2000));
    assert_eq!(expired, PartitionLag::Expired { lost: 500, readable: 1000 });
    let totals: LagTotals = [expired, PartitionLag::Known(5)].iter().collect();
    assert_eq!((totals.lag, totals.lost, totals.expired), (1005, 500, 1));
}

#[test]
fn a_reader_of_committed_records_is_behind_as_far_as_it_may_read() {
    let open = PartitionFacts { stable: Some((200, At(0))), ..facts(0, Some(200), 1663) };
    assert_eq!(lag(&open), PartitionLag::Known(0));
    assert_eq!(lag(&PartitionFacts { commit: Some(150), ..open }), PartitionLag::Known(50));
    // A commit between the last stable offset and the end is not past the end.
    assert_eq!(lag(&PartitionFacts { commit: Some(300), past_end_before: true, ..open }), PartitionLag::Known(0));
    let past = PartitionFacts { commit: Some(1700), past_end_before: true, ..open };
    assert_eq!(lag(&past), PartitionLag::PastEnd { by: 37 });
}

#[test]
fn a_total_of_mostly_doubtful_records_is_an_upper_bound() {
    let mut totals: LagTotals = [PartitionLag::Known(1), PartitionLag::Known(0)].iter().collect();
    assert!(!totals.at_most());
    totals.doubt(1);
    assert!(totals.at_most());
    totals.add(&PartitionLag::Known(99));
    assert!(!totals.at_most(), "1 of 100");
}

#[test]
fn a_total_of_the_largest_lags_is_not_capped() {
    let lag = PartitionLag::Known(9_200_000_000_000_000_000);
    let totals: LagTotals = [lag, lag, PartitionLag::Backlog(u64::MAX), PartitionLag::Backlog(1)].iter().collect();
    assert_eq!((totals.lag, totals.backlog), (18_400_000_000_000_000_000, 1 << 64));
    assert_eq!(crate::model::figures::count(3 * totals.lag), "55.2E");
}

#[test]
fn a_share_groups_backlog_is_the_brokers() {
    let share = |start, done| Some(SharePartition { start, done, ..SharePartition::default() });
    let base = facts(0, None, 100);
    for (share, expected) in [
        (share(Some(40), Some(10)), PartitionLag::Backlog(50)),
        (share(Some(100), Some(0)), PartitionLag::Backlog(0)),
        (share(None, Some(0)), PartitionLag::NotInitialised { held: Some(100) }),
        (share(Some(40), None), PartitionLag::Unknown),
    ] {
        assert_eq!(lag(&PartitionFacts { share, ..base }), expected);
    }
    let unread = PartitionFacts { share: share(None, None), unread: true, ..base };
    assert_eq!(lag(&unread), PartitionLag::Unknown);
    let late = PartitionLag::of(&PartitionFacts { share: share(Some(40), Some(10)), ..base }, At(10_001), FRESH);
    assert_eq!(late, PartitionLag::Stale { last: 50, since: At(0) });
    let lost =
        Some(SharePartition { start: Some(40), done: Some(10), until: Some(At(0)), ..SharePartition::default() });
    let lost = PartitionLag::of(&PartitionFacts { share: lost, end: Some((100, At(9))), ..base }, At(9), FRESH);
    assert_eq!(lost, PartitionLag::Stale { last: 50, since: At(0) });
    let totals: LagTotals = [PartitionLag::Backlog(50), PartitionLag::Backlog(7)].iter().collect();
    assert_eq!((totals.lag, totals.backlog, totals.shared, totals.has_known()), (0, 57, 2, false));
    assert_eq!((totals.behind(), LagTotals::default().behind()), (Some(57), None));
}

#[test]
fn an_end_proves_nothing_of_a_commit_that_was_told_after_it() {
    // At time 0 the group is 165 behind. Then lagtop cannot read the end any more, and commits move on to 2 below it
    // and past it.
    let base = PartitionFacts { told: Some(At(0)), before: Some((165, At(0))), ..facts(0, Some(835), 1000) };
    assert_eq!(lag(&base), PartitionLag::Known(165));
    let stale = PartitionLag::Stale { last: 165, since: At(0) };
    for commit in [998, 1000, 1700] {
        let later = PartitionFacts { commit: Some(commit), told: Some(At(1)), ..base };
        for past_end_before in [false, true] {
            assert_eq!(
                lag(&PartitionFacts { past_end_before, ..later }),
                PartitionLag::Known(165),
                "the next end is due"
            );
            assert_eq!(lag(&PartitionFacts { unanswered: true, past_end_before, ..later }), stale);
        }
        assert_eq!(lag(&PartitionFacts { earlier: Some(900), ..later }), PartitionLag::Known(100));
        assert_eq!(lag(&PartitionFacts { before: None, ..later }), PartitionLag::Unknown, "nothing is known below");
    }
    // The commit stays, but the end cannot be read and may have moved.
    assert_eq!(lag(&PartitionFacts { unanswered: true, ..base }), stale);
    let none = PartitionFacts { commit: None, ..base };
    assert_eq!(lag(&none), PartitionLag::NoCommit { held: Some(1000) });
    assert_eq!(lag(&PartitionFacts { unanswered: true, ..none }), PartitionLag::NoCommit { held: None });
    let share = PartitionFacts {
        share: Some(SharePartition { start: Some(835), done: Some(0), ..SharePartition::default() }),
        ..none
    };
    assert_eq!(lag(&share), PartitionLag::Backlog(165));
    assert_eq!(lag(&PartitionFacts { unanswered: true, ..share }), stale);
    assert_eq!(lag(&PartitionFacts { told: Some(At(1)), earlier: Some(800), ..share }), PartitionLag::Backlog(200));
}

#[test]
fn what_is_missing_has_its_own_word() {
    let base = facts(0, Some(5), 10);
    let gone = PartitionFacts { presence: Presence::Gone, exists: false, end: None, ..base };
    assert_eq!(lag(&gone), PartitionLag::TopicGone);
    assert_eq!(lag(&PartitionFacts { exists: false, ..base }), PartitionLag::PartitionGone);
    assert_eq!(lag(&PartitionFacts { has_leader: false, ..base }), PartitionLag::NoLeader);
    assert_eq!(lag(&PartitionFacts { end: None, ..base }), PartitionLag::Unknown);
    let denied = PartitionFacts { presence: Presence::Denied, exists: false, end: None, ..base };
    assert_eq!(lag(&denied), PartitionLag::Unknown);
    let late = PartitionLag::of(&base, At(10_001), FRESH);
    assert_eq!(late, PartitionLag::Stale { last: 5, since: At(0) });
    assert_eq!(PartitionLag::of(&base, At(10_000), FRESH), PartitionLag::Known(5));
    let silent = PartitionFacts { stale_since: Some(At(3)), ..base };
    assert_eq!(lag(&silent), PartitionLag::Stale { last: 5, since: At(3) }, "the end goes on, its commits do not");
    let unread = PartitionFacts { commit: None, unread: true, ..base };
    assert_eq!(lag(&unread), PartitionLag::Unknown, "that is not \"no commit\"");
}

#[test]
fn a_partition_is_abandoned_only_if_nobody_could_mean_to_read_it() {
    let left = PartitionFacts { subscribed: Some(false), at_rest: true, ..facts(0, Some(5), 10) };
    assert_eq!(lag(&left), PartitionLag::Abandoned { behind: Some(5) });
    for other in [
        PartitionFacts { subscribed: None, ..left },
        PartitionFacts { subscribed: Some(true), ..left },
        PartitionFacts { owned: true, ..left },
        PartitionFacts { at_rest: false, ..left },
    ] {
        assert_eq!(lag(&other), PartitionLag::Known(5));
    }
    assert_eq!(lag(&PartitionFacts { commit: None, ..left }), PartitionLag::NoCommit { held: Some(10) });
}

proptest! {
    #[test]
    fn a_total_counts_every_partition_once(
        inputs in proptest::collection::vec(
            (0i64..1000, proptest::option::of(0i64..1000), 0i64..1000, any::<[bool; 4]>()), 0..30)
    ) {
        let lags: Vec<_> = inputs.iter().map(|(start, commit, end, flags)| lag(&PartitionFacts {
            presence: if flags[0] { Presence::Present } else { Presence::Gone },
            exists: flags[1],
            has_leader: flags[2],
            past_end_before: flags[3],
            ..facts(*start, *commit, *end)
        })).collect();
        let totals: LagTotals = lags.iter().collect();
        let others: usize = totals.exceptions().iter().map(|(_, count)| count).sum();
        prop_assert_eq!(totals.known + others, lags.len());
        prop_assert_eq!(totals.lag, lags.iter().filter_map(PartitionLag::readable).map(u128::from).sum::<u128>());
    }
}
