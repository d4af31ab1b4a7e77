use std::time::Duration;

use super::*;
use crate::diagnosis::rebalances::frequency::SLOTS;

/// A rebalance that began and ended at these times.
fn from_to(began: i64, ended: i64) -> Rebalance {
    let took = Took::Exact(Duration::from_millis(u64::try_from(ended - began).unwrap()));
    Rebalance { began: Wall(began), ended: Wall(ended), took, ..Rebalance::default() }
}

const NOW: i64 = 100 * 3_600_000;

fn as_of_now(list: &[Rebalance], since: i64) -> Frequency {
    Frequency::of(list.iter(), None, Wall(NOW), Wall(since), Storm::default())
}

#[test]
fn windows_have_two_sides() {
    let ago = |millis: i64| from_to(NOW - millis, NOW - millis);
    let frequency = as_of_now(&[ago(0), ago(299_999), ago(300_000), ago(3_599_999), ago(3_600_000)], 0);
    assert_eq!((frequency.per_5min, frequency.per_hour), (2, 4));
    assert_eq!((frequency.strip.len(), frequency.strip[SLOTS - 1], frequency.strip[0]), (SLOTS, 1, 0));
    assert_eq!(frequency.strip.iter().sum::<u32>(), 3, "the strip begins with the oldest whole minute");
}

#[test]
fn a_storm_is_five_in_five_minutes() {
    let list: Vec<_> = (0..5).map(|place| from_to(NOW - 60_000 * place, NOW - 60_000 * place)).collect();
    assert_eq!(as_of_now(&list, 0).storm, Some(5));
    assert_eq!(as_of_now(&list[..4], 0).storm, None);
    let ongoing = Frequency::of(list[..4].iter(), Some(Wall(NOW)), Wall(NOW), Wall(0), Storm::default());
    assert!(ongoing.storm.is_some() && ongoing.per_5min == 5);
    let storm = "2/30s".parse().unwrap();
    assert_eq!(Frequency::of(list.iter(), None, Wall(NOW), Wall(0), storm).storm, None);
}

#[test]
fn a_storm_is_parsed_and_printed() {
    assert_eq!("5/5m".parse::<Storm>().unwrap(), Storm::default());
    assert_eq!(Storm::default().to_string(), "5/5m");
    for wrong in ["", "5", "5/", "/5m", "0/5m", "5/0s", "x/5m", "5/x", "-1/5m", "5/2h"] {
        assert!(wrong.parse::<Storm>().is_err(), "{wrong}");
    }
    assert!("\x1b/5m".parse::<Storm>().unwrap_err().contains("\\x1b"));
}

#[test]
fn time_not_stable_is_clipped_to_the_hour() {
    let minutes = |from: i64, to: i64| from_to(NOW - from * 60_000, NOW - to * 60_000);
    let frequency = as_of_now(&[minutes(66, 54), minutes(6, 0)], 0);
    assert_eq!(frequency.not_stable_share, Some(0.2));
    assert!(!frequency.not_stable_at_least);
    // Only half an hour is known.
    assert_eq!(as_of_now(&[minutes(6, 0)], NOW - 30 * 60_000).not_stable_share, Some(0.2));
    assert_eq!(as_of_now(&[], NOW).not_stable_share, None);
    let least = Rebalance { took: Took::AtLeast(Duration::from_secs(1)), ..minutes(1, 0) };
    assert!(as_of_now(&[least], 0).not_stable_at_least);
}

#[test]
fn a_clock_that_is_ahead_is_marked_and_makes_no_absurd_figure() {
    let mut log = Log::new();
    log.at(0, [created()]);
    log.at(7_200_000, [generation(1, vec![holding("a", &[0])], &[])]);
    let summary = log.summary(10_000);
    assert_eq!(summary.clock_ahead, Some(Duration::from_secs(7190)));
    assert_eq!((summary.frequency.per_5min, summary.frequency.per_hour), (1, 1));
    assert_eq!(summary.frequency.not_stable_share, Some(0.0));
    // Clocks may differ a little.
    assert_eq!(log.summary(7_199_001).clock_ahead, None);
    // A clock that is behind only makes rebalances look old.
    assert_eq!(log.summary(20_000_000).frequency.per_hour, 0);
}

#[test]
fn the_coordinators_clock_may_be_set_back() {
    let mut log = Log::new();
    log.at(9000, [joins("a"), epoch(1), assigned(1)]);
    log.at(4000, [at_epoch("a", 1, &[0])]);
    assert_eq!(log.only().took, Took::AtLeast(Duration::ZERO));
    assert_eq!((log.only().began, log.only().ended), (Wall(9000), Wall(9000)));
}

/// Three members that hold a partition each. In each step one closes and then another one joins.
fn restarting(steps: &[(&str, &str)]) -> RebalanceSummary {
    let mut log = Log::new();
    log.at(0, [created()]);
    let mut members = vec!["a", "b", "c"];
    let all = |members: &[&str]| members.iter().zip(0..).map(|(id, place)| holding(id, &[place])).collect();
    log.at(1000, [generation(1, all(&members), &[])]);
    let (mut wall, mut number) = (3_600_000, 1);
    for (leaves, joins) in steps {
        members.retain(|id| id != leaves);
        log.at(wall, [generation(number + 1, all(&members), &[leaves])]);
        members.push(joins);
        log.at(wall + 5000, [generation(number + 2, all(&members), &[])]);
        (wall, number) = (wall + 20_000, number + 2);
    }
    log.summary(wall)
}

#[test]
fn a_rolling_restart_is_no_storm() {
    let once = restarting(&[("a", "a2"), ("b", "b2"), ("c", "c2")]);
    assert_eq!((once.frequency.per_5min, once.frequency.storm), (6, None));
    assert_eq!(once.restart, Some(RollingRestart { members: 3, rebalances: 6 }));
    // One member that comes and goes.
    let again = restarting(&[("a", "a2"), ("a2", "a3"), ("a3", "a4")]);
    assert_eq!((again.frequency.storm, again.restart), (Some(6), None));
}

#[test]
fn a_member_that_is_back_at_once_does_not_run_a_job() {
    let excused = |absence: i64| {
        let runs = (0..4).flat_map(|run| {
            let who = Arc::new(MemberIdentity { id: format!("m{run}").into(), ..MemberIdentity::default() });
            let (verdict, lag_waiting) = (DepartureCause::Left, Some(false));
            let why = DepartureEvidence { verdict, lag_waiting, ..DepartureEvidence::default() };
            let gone = Members { count: 1, list: vec![DepartedMember { who: Arc::clone(&who), why }] };
            let (came, went) = (run * (10_000 + absence), run * (10_000 + absence) + 10_000);
            let joined = Rebalance { joined: Members { count: 1, list: vec![who] }, ..from_to(came, came) };
            [joined, Rebalance { gone, emptied: true, ..from_to(went, went) }]
        });
        // The last member is still there.
        restart::PlannedRebalances::find_in(runs.collect::<Vec<_>>()[..7].iter()).count_exempt_from_storm
    };
    assert_eq!((excused(60_000), excused(5000)), (6, 0));
}

#[test]
fn second_rounds_make_no_storm() {
    let cause = Cause { kind: CauseKind::SecondRound, certainty: Certainty::Likely, wall: Wall(NOW) };
    let rounds = [from_to(NOW, NOW), Rebalance { causes: vec![cause], ..from_to(NOW, NOW) }];
    let of = |count: usize| as_of_now(&rounds.iter().cycle().take(count).cloned().collect::<Vec<_>>(), 0);
    assert_eq!((of(8).per_5min, of(8).storm, of(10).storm), (8, None, Some(5)));
}
