#![allow(clippy::float_cmp)] // 0 and 1 are exact

use std::time::Duration;

use super::*;
use crate::diagnosis::evidence::{
    CommitSigns, Direction, Hidden, LossDeadline, PartitionLag, Rate, Rewound, Thresholds, TimeLag,
};
use crate::diagnosis::tuning::NEAR_LOSS;
use crate::model::At;

mod invariance;
mod scene;

use scene::{Scene, judge};

const MINUTE: Duration = Duration::from_secs(60);

fn secs(seconds: u64) -> Duration {
    Duration::from_secs(seconds)
}

fn known(seconds: u64) -> TimeLag {
    TimeLag::Known { time: secs(seconds), error: secs(2) }
}

fn rate(per_second: f64) -> Rate {
    Rate { per_second, window: secs(10) }
}

/// A partition with an owner, whose commit moves. It is 1000 records and 30 s behind, and was watched for an hour.
fn signs() -> Scene {
    Scene {
        now: At(3_600_000),
        lag: PartitionLag::Known(1000),
        owner: Owner::Member,
        time_lag: known(30),
        written: Some(rate(10.0)),
        commit: moving(),
        group_commits: true,
        ..Scene::default()
    }
}

fn moving() -> CommitSigns {
    let patience = MINUTE;
    CommitSigns {
        watched: secs(3600),
        patience,
        moves: true,
        owner_moves: true,
        arrives: true,
        ..CommitSigns::default()
    }
}

/// The signs if no consumer commits, and the next commit has been due for this long.
fn silent(seconds: u64) -> CommitSigns {
    CommitSigns { silent: secs(seconds), owner_moves: false, moves: false, ..moving() }
}

/// Verdict, severity and the rule that decides.
fn of(signs: &Scene) -> (Verdict, Severity, &'static str) {
    let judgement = judge(signs);
    (judgement.verdict, judgement.severity, judgement.reasons[0].reason.rule())
}

#[test]
fn behind_is_a_matter_of_time() {
    assert_eq!(of(&signs()), (Verdict::Ok, Severity::Ok, "within"));
    let at = |time| Scene { time_lag: time, ..signs() };
    assert_eq!(of(&at(known(60))), (Verdict::Ok, Severity::Ok, "within"));
    assert_eq!(of(&at(known(61))), (Verdict::Lagging, Severity::Warn, "behind"));
    let towards = |direction| Scene { direction, ..at(known(61)) };
    assert_eq!(of(&towards(Direction::Rising)), (Verdict::Lagging, Severity::Critical, "behind"));
    assert_eq!(of(&towards(Direction::Falling)), (Verdict::CatchingUp, Severity::Note, "catching_up"));
    // Only a part of the time lag is known. By the write rate it is 100 s.
    let more = Scene { time_lag: TimeLag::MoreThan(secs(20)), ..signs() };
    assert_eq!(of(&more), (Verdict::Lagging, Severity::Warn, "behind"));
    let read_at = |consumed: Option<f64>| Scene { written: Some(rate(17.0)), consumed: consumed.map(rate), ..more };
    assert_eq!(of(&read_at(Some(17.0))), (Verdict::Ok, Severity::Ok, "within"));
    // That input may be a burst, unless the consumer is known to match it.
    assert_eq!([None, Some(5.0)].map(|consumed| of(&read_at(consumed)).0), [Verdict::Unknown; 2]);
    let without_estimate = Scene { written: None, ..more };
    assert_eq!(of(&without_estimate), (Verdict::Unknown, Severity::Unknown, "watched_shortly"));
    // The user's own thresholds, on both sides.
    let thresholds = |lag, seconds| Thresholds { lag, time_lag: secs(seconds), ..Thresholds::default() };
    let with = |lag, seconds| Scene { thresholds: thresholds(lag, seconds), ..signs() };
    assert_eq!(of(&with(None, 29)).2, "behind");
    assert_eq!(of(&with(None, 30)).2, "within");
    assert_eq!(of(&with(Some(999), 600)), (Verdict::Lagging, Severity::Warn, "behind_by"));
    assert_eq!(of(&with(Some(1000), 600)).2, "within");
    let falling = Scene { direction: Direction::Falling, ..with(Some(999), 600) };
    assert_eq!(of(&falling).0, Verdict::CatchingUp);
}

#[test]
fn what_is_on_its_way_between_two_commits_is_no_lag() {
    let rare = Scene { in_flight: Some(2000), time_lag: known(600), ..signs() };
    assert_eq!(of(&rare), (Verdict::Ok, Severity::Ok, "in_flight"));
    // But a commit must not take longer than it ever did.
    let overdue = Scene { commit: CommitSigns { patience: secs(1200), ..silent(1201) }, ..rare };
    assert_eq!(of(&overdue), (Verdict::Stopped, Severity::Critical, "silent"));
    assert_eq!(of(&Scene { commit: CommitSigns { silent: secs(1200), ..overdue.commit }, ..overdue }).2, "in_flight");
}

#[test]
fn a_commit_that_is_overdue_stopped_or_is_stuck() {
    let overdue = |seconds| Scene { commit: silent(seconds), ..signs() };
    assert_eq!(of(&overdue(60)).0, Verdict::Ok);
    assert_eq!(of(&overdue(61)), (Verdict::Stopped, Severity::Critical, "silent"));
    assert_eq!(
        of(&Scene { commit: CommitSigns { owner_moves: true, repeats: true, ..silent(61) }, ..signs() }),
        (Verdict::Stalled, Severity::Critical, "stuck")
    );
    let repeats = Scene { commit: CommitSigns { repeats: true, ..silent(61) }, ..signs() };
    assert_eq!(of(&repeats), (Verdict::Stalled, Severity::Critical, "repeats"));
    assert_eq!(judge(&repeats).reasons[0].reason.to_string(), "same offset committed for 1m01s despite a backlog");
    // Not while the group is rebalancing.
    let moving = |lasting| Scene { rebalancing: Some((secs(lasting), false)), ..overdue(61) };
    assert_eq!(of(&moving(60)), (Verdict::Rebalancing, Severity::Warn, "rebalancing"));
    assert_eq!(of(&moving(61)).1, Severity::Warn, "its records are young");
    assert_eq!(
        of(&Scene { time_lag: known(61), ..moving(61) }),
        (Verdict::Rebalancing, Severity::Critical, "rebalancing")
    );
}

#[test]
fn one_look_tells_nothing_of_a_lag() {
    let once = Scene {
        time_lag: TimeLag::Unknown,
        written: None,
        commit: CommitSigns { watched: Duration::ZERO, patience: secs(300), ..silent(0) },
        ..signs()
    };
    assert_eq!(of(&once), (Verdict::Unknown, Severity::Unknown, "watched_shortly"));
    assert_eq!(judge(&once).completeness, 0.0);
    assert_eq!(of(&Scene { lag: PartitionLag::Known(0), ..once }).0, Verdict::Ok);
    // A few polls do not, either. A commit that moves may still be far behind.
    let shortly = |watched| {
        let commit = CommitSigns { watched: secs(watched), moves: true, ..once.commit };
        Scene { commit, written: Some(rate(100.0)), consumed: Some(rate(100.0)), ..once }
    };
    assert_eq!((of(&shortly(9)).0, of(&shortly(10)).0), (Verdict::Unknown, Verdict::Ok));
    // A threshold in records needs no time.
    let thresholds = Thresholds { lag: Some(10), ..Thresholds::default() };
    assert_eq!(of(&Scene { thresholds, ..once }).0, Verdict::Lagging);
    // Without a consumer, one poll is enough.
    assert_eq!(of(&Scene { owner: Owner::NoMembers { ever: true }, ..once }).0, Verdict::Stopped);
}

#[test]
fn nobody_reads() {
    let nobody = |owner, arrives| {
        let commit = CommitSigns { arrives, ..silent(0) };
        Scene { owner, time_lag: known(61), commit, ..signs() }
    };
    for arrives in [false, true] {
        let signs = nobody(Owner::NoMembers { ever: true }, arrives);
        assert_eq!(of(&signs), (Verdict::Stopped, Severity::Critical, "no_members"));
    }
    let restarts = Scene { time_lag: known(60), ..nobody(Owner::NoMembers { ever: true }, true) };
    assert_eq!(of(&restarts), (Verdict::Stopped, Severity::Note, "no_members"));
    // No member has ever joined. A consumer that assigns itself may commit only every few minutes.
    let simple = |watched| {
        let commit = CommitSigns { watched: secs(watched), patience: secs(300), arrives: true, ..silent(0) };
        Scene { commit, ..nobody(Owner::NoMembers { ever: false }, true) }
    };
    assert_eq!(of(&simple(300)), (Verdict::Unknown, Severity::Unknown, "watched_shortly"));
    assert_eq!(of(&simple(301)), (Verdict::Stopped, Severity::Critical, "no_members"));
    let quiet = Scene { commit: CommitSigns { arrives: false, ..simple(10).commit }, ..simple(10) };
    assert_eq!(of(&quiet), (Verdict::Unknown, Severity::Unknown, "watched_shortly"));
    let long_silent = Scene { last_commit_age: secs(3600), ..quiet };
    assert_eq!(of(&long_silent), (Verdict::Stopped, Severity::Critical, "no_members"));
    let subscribed = Owner::Nobody { subscribed: true };
    assert_eq!(of(&nobody(subscribed, false)), (Verdict::Stopped, Severity::Critical, "no_owner"));
    assert_eq!(of(&nobody(subscribed, true)), (Verdict::Stopped, Severity::Critical, "no_owner"));
    let left = Owner::Nobody { subscribed: false };
    let mut dropped = nobody(left, true);
    assert_eq!(of(&dropped), (Verdict::Stopped, Severity::Critical, "not_subscribed"));
    dropped.commit.duty = crate::diagnosis::evidence::Duty::Unsubscribed;
    assert_eq!(of(&dropped), (Verdict::Stopped, Severity::Warn, "not_subscribed"));
    let none = Scene { lag: PartitionLag::Known(0), ..nobody(subscribed, true) };
    assert_eq!(of(&none), (Verdict::Ok, Severity::Note, "no_owner"));
    // A consumer that assigns itself is judged like any other.
    let standalone = Scene {
        owner: Owner::NoMembers { ever: true },
        commit: CommitSigns { unheld: true, ..signs().commit },
        ..signs()
    };
    assert_eq!(of(&standalone).0, Verdict::Ok);
    assert!(judge(&standalone).reasons.iter().any(|finding| finding.reason == Reason::from(Readers::Standalone)));
    assert_eq!(of(&Scene { time_lag: known(61), ..standalone }).0, Verdict::Lagging);
    // Its group is not EMPTY in the moments without lag.
    let caught_up = judge(&Scene { lag: PartitionLag::Known(0), ..standalone });
    let group =
        judge_group(&GroupSigns { members: 0, ..GroupSigns::of_member() }, [(0, &PartitionLag::Known(0), &caught_up)]);
    assert_eq!(group.verdict, Verdict::Ok);
}

#[test]
fn every_state_has_its_verdict() {
    let state = |lag| of(&Scene { lag, ..signs() });
    assert_eq!(
        of(&Scene { lag: PartitionLag::default(), ..signs() }),
        (Verdict::Unknown, Severity::Unknown, "not_read")
    );
    assert_eq!(state(PartitionLag::Unknown), (Verdict::Unknown, Severity::Unknown, "not_read"));
    assert_eq!(state(PartitionLag::Stale { last: 5, since: At(0) }), (Verdict::Unknown, Severity::Unknown, "stale"));
    assert_eq!(state(PartitionLag::NoLeader), (Verdict::Unknown, Severity::Critical, "no_leader"));
    assert_eq!(state(PartitionLag::TopicGone), (Verdict::Empty, Severity::Note, "topic_gone"));
    assert_eq!(state(PartitionLag::PartitionGone), (Verdict::Empty, Severity::Note, "partition_gone"));
    assert_eq!(state(PartitionLag::Abandoned { behind: Some(9) }), (Verdict::Empty, Severity::Note, "abandoned"));
    assert_eq!(state(PartitionLag::PastEnd { by: 9 }), (Verdict::Stalled, Severity::Warn, "past_end"));
    assert_eq!(state(PartitionLag::NoCommit { held: Some(0) }), (Verdict::Empty, Severity::Ok, "nothing"));
    let not_initialised = |held| state(PartitionLag::NotInitialised { held: Some(held) });
    assert_eq!(not_initialised(0), (Verdict::Empty, Severity::Ok, "nothing"));
    assert_eq!(not_initialised(11), (Verdict::Unknown, Severity::Note, "not_initialised"));
    assert_eq!(state(PartitionLag::Backlog(0)), (Verdict::Ok, Severity::Ok, "caught_up"));
    let expired = PartitionLag::Expired { lost: 500, readable: 1000 };
    assert_eq!(state(expired), (Verdict::Lagging, Severity::Critical, "lost"));
}

#[test]
fn a_partition_that_was_never_consumed_is_the_odd_one() {
    let odd = Scene {
        lag: PartitionLag::NoCommit { held: Some(44) },
        commit: CommitSigns { watched: secs(61), patience: secs(60), ..silent(61) },
        time_lag: known(61),
        ..signs()
    };
    assert_eq!(of(&odd), (Verdict::Stalled, Severity::Critical, "never_consumed"));
    let note = (Verdict::Unknown, Severity::Note, "no_commit");
    assert_eq!(of(&Scene { time_lag: known(60), ..odd }), note);
    let quiet = Scene { time_lag: TimeLag::Unknown, ..odd };
    assert_eq!(of(&quiet), note, "it may read from the end");
    let unowned = Scene { owner: Owner::Nobody { subscribed: true }, ..odd };
    assert_eq!(of(&unowned), (Verdict::Stopped, Severity::Critical, "no_owner"));
    let nothing = Scene { group_commits: false, ..odd };
    assert_eq!(of(&nothing), (Verdict::Unknown, Severity::Unknown, "commits_nothing"));
}

#[test]
fn what_cannot_be_read_is_no_lag() {
    let at_rest = Scene { commit: silent(999), time_lag: known(999), ..signs() };
    let marker = Scene { lag: PartitionLag::Known(1), control_record: true, ..at_rest };
    assert_eq!(of(&marker), (Verdict::Ok, Severity::Ok, "control_record"));
    assert_eq!(of(&Scene { control_record: false, ..marker }).0, Verdict::Stopped);
    let open = Scene { to_end: 1000, open_transaction: 1000, open_for: known(61), ..at_rest };
    assert_eq!(of(&open), (Verdict::Ok, Severity::Note, "open_transaction"), "it is open for long");
    assert_eq!(of(&Scene { open_for: known(301), ..open }), (Verdict::Stalled, Severity::Warn, "open_transaction"));
    assert_eq!(of(&Scene { open_transaction: 1001, ..open }).2, "silent", "it reads uncommitted records");
    let lately = Scene { open_for: known(60), ..open };
    assert_eq!(of(&lately), (Verdict::Ok, Severity::Ok, "open_transaction"));
    assert_eq!(of(&Scene { open_transaction: 999, ..open }).0, Verdict::Stopped);
    // If a group is known to read only committed records, its lag ends there. The transaction holds it up all the same.
    let held = Scene { lag: PartitionLag::Known(0), ..open };
    assert_eq!(of(&held), (Verdict::Ok, Severity::Note, "open_transaction"));
    // The group has not read everything that it may read.
    let behind = Scene { lag: PartitionLag::Known(500), to_end: 1500, ..open };
    assert_eq!(of(&behind).0, Verdict::Stopped);
    let read = Scene { lag: PartitionLag::Known(0), ..lately };
    assert_eq!(of(&read), (Verdict::Ok, Severity::Ok, "open_transaction"));
}

#[test]
fn a_loss_that_comes_near_is_told_before() {
    let near = |left, waited| {
        let loss_deadline = Some(LossDeadline::From(signs().now.plus(left)));
        let time_lag = TimeLag::Known { time: waited, error: Duration::ZERO };
        let scene = Scene { commit: CommitSigns { loss_deadline, ..moving() }, time_lag, ..signs() };
        judge(&scene).reasons.iter().any(|it| (it.reason.rule(), it.severity) == ("near_loss", Severity::Critical))
    };
    assert!(near(secs(899), secs(900)) && near(secs(120), secs(20)));
    assert!(!near(NEAR_LOSS, secs(9000)));
    assert!(!near(secs(87), secs(3)), "a healthy group before lagtop knows its rhythm");
    assert!(!near(secs(580), secs(20)), "a rebalance in a topic that keeps ten minutes");
}

#[test]
fn a_rewound_commit_is_told_beside_what_else_is_wrong() {
    let rewound = Some(Rewound { from: 900, to: 100, at: At(3_590_000), is_repeated: false });
    let back = Scene { commit: CommitSigns { rewound, ..moving() }, ..signs() };
    assert_eq!(of(&back), (Verdict::Rewound, Severity::Warn, "rewound"));
    assert_eq!(judge(&back).reasons[0].reason.to_string(), "committed offset moved back from 900 to 100, 10s ago");
    let stopped = Scene { commit: CommitSigns { rewound, ..silent(61) }, ..back };
    assert_eq!(of(&stopped).2, "silent");
    assert!(judge(&stopped).reasons.iter().any(|finding| finding.verdict == Verdict::Rewound));
}

/// The group's verdict, severity and the rules in their order.
fn group(signs: &GroupSigns, partitions: &[Scene]) -> (Verdict, Severity, Vec<&'static str>) {
    let judged: Vec<_> = partitions.iter().map(|signs| (signs.lag, judge(signs))).collect();
    let grouped = judged.iter().enumerate().map(|(place, (lag, judgement))| (place, lag, judgement));
    let Judgement { verdict, severity, reasons, .. } = judge_group(signs, grouped);
    (verdict, severity, reasons.iter().map(|finding| finding.reason.rule()).collect())
}

fn three() -> GroupSigns {
    GroupSigns { described: true, reads_partitions: true, members: 3, most: 1, owned: 3, ..GroupSigns::default() }
}

#[test]
fn the_gravest_partition_is_the_groups() {
    let lagging = Scene { time_lag: known(61), ..signs() };
    let later = Scene { time_lag: known(90), ..signs() };
    let partitions = [signs(), lagging, later];
    assert_eq!(group(&three(), &partitions), (Verdict::Lagging, Severity::Warn, vec!["behind", "within"]));
    let (in_flight, read) =
        (Scene { in_flight: Some(2000), ..signs() }, Scene { lag: PartitionLag::Known(0), ..signs() });
    assert_eq!(group(&three(), &[read, in_flight]).2, ["in_flight", "caught_up"], "what is behind says more");
    let judged: Vec<_> = partitions.iter().map(judge).collect();
    let lag = PartitionLag::Known(1000);
    let of_group = judge_group(&three(), judged.iter().enumerate().map(|(place, judgement)| (place, &lag, judgement)));
    let first = &of_group.reasons[0];
    assert_eq!((first.count, first.partition), (2, Some(2)), "the one that is behind for longest");
}

#[test]
fn what_does_not_count_never_makes_the_verdict() {
    let state = |lag| {
        let commit = CommitSigns { arrives: false, ..moving() };
        Scene { lag, written: None, commit, ..signs() }
    };
    for lag in
        [PartitionLag::TopicGone, PartitionLag::Abandoned { behind: Some(5) }, PartitionLag::NoCommit { held: Some(5) }]
    {
        let (verdict, severity, _) = group(&three(), &[signs(), state(lag)]);
        assert_eq!((verdict, severity), (Verdict::Ok, Severity::Note), "{lag:?}");
    }
    let old = state(PartitionLag::Stale { last: 1, since: At(3_590_000) });
    assert_eq!(group(&three(), &[signs(), old]).0, Verdict::Ok, "a broker may be slow once");
    for unread in [PartitionLag::Unknown, PartitionLag::Stale { last: 1, since: At(0) }] {
        let (verdict, severity, _) = group(&three(), &[signs(), state(unread)]);
        assert_eq!((verdict, severity), (Verdict::Unknown, Severity::Unknown), "{unread:?}");
    }
    assert_eq!(group(&three(), &[old, old]).0, Verdict::Unknown);
    let commit = CommitSigns { moves: false, ..moving() };
    let shortly = Scene { time_lag: TimeLag::Unknown, written: None, commit, ..signs() };
    assert_eq!(group(&three(), &[signs(), shortly]).0, Verdict::Unknown, "a lag is known, and not whether it goes");
    let cut = group(&three(), &[signs(), state(PartitionLag::NoLeader)]);
    assert_eq!((cut.0, cut.1), (Verdict::Unknown, Severity::Critical));
}

#[test]
fn a_group_without_members_is_empty_or_stopped() {
    let nobody = GroupSigns { described: true, reads_partitions: true, ..GroupSigns::default() };
    assert_eq!(group(&nobody, &[]), (Verdict::Empty, Severity::Ok, vec!["nothing"]));
    let read = Scene { owner: Owner::NoMembers { ever: true }, lag: PartitionLag::Known(0), ..signs() };
    let unread = Scene { lag: PartitionLag::Unknown, ..read };
    let (verdict, severity, rules) = group(&nobody, &[read]);
    assert_eq!(
        (verdict, severity, rules[0]),
        (Verdict::Empty, Severity::Ok, "no_members"),
        "the reason is of the verdict"
    );
    assert_eq!(group(&nobody, &[read, unread]).0, Verdict::Unknown);
    let waiting = Scene { owner: Owner::NoMembers { ever: true }, commit: silent(0), ..signs() };
    assert_eq!(group(&nobody, &[read, waiting]).0, Verdict::Stopped);
    // The backlog is the sum over the partitions.
    let judgements = [600, 300].map(|lag| judge(&Scene { lag: PartitionLag::Known(lag), ..waiting }));
    let lag = PartitionLag::Known(1);
    let both = judge_group(&nobody, judgements.iter().enumerate().map(|(place, judged)| (place, &lag, judged)));
    let first = &both.reasons[0];
    assert_eq!((first.count, first.partition), (2, Some(0)));
    assert_eq!(first.reason, Reason::from(Readers::NoMembers { lag: 900.into(), growing: waiting.commit.arrives }));
    let standalone = Scene {
        owner: Owner::NoMembers { ever: true },
        commit: CommitSigns { unheld: true, ..signs().commit },
        ..signs()
    };
    assert_eq!(group(&nobody, &[standalone]).0, Verdict::Ok);
    assert_eq!(group(&GroupSigns { described: false, ..nobody }, &[]).0, Verdict::Unknown);
    let connect = GroupSigns { reads_partitions: false, members: 2, ..nobody };
    assert_eq!(group(&connect, &[]), (Verdict::Unknown, Severity::Unknown, vec!["no_offsets"]));
}

#[test]
fn rebalances_and_storms_are_the_groups() {
    let moving = GroupSigns { rebalancing: Some((secs(5), false)), ..three() };
    let caught_up = Scene { lag: PartitionLag::Known(0), ..signs() };
    assert_eq!(
        group(&moving, std::slice::from_ref(&caught_up)),
        (Verdict::Ok, Severity::Note, vec!["caught_up", "rebalancing"])
    );
    let long = GroupSigns { rebalancing: Some((secs(31), false)), ..three() };
    assert_eq!(group(&long, &[caught_up]), (Verdict::Rebalancing, Severity::Warn, vec!["rebalancing", "caught_up"]));
    // The partitions are behind for long. The rebalance is listed once, with the highest severity.
    let rebalancing = Some((secs(90), false));
    let behind = Scene { rebalancing, time_lag: known(90), ..signs() };
    let told = group(&GroupSigns { rebalancing, ..three() }, &[behind, behind]);
    assert_eq!(told, (Verdict::Rebalancing, Severity::Critical, vec!["rebalancing", "behind"]));
    let storm = GroupSigns { storm: Some((5, secs(300))), ..three() };
    assert_eq!(group(&storm, &[caught_up]).0, Verdict::Rebalancing);
}

#[test]
fn what_is_worth_a_word_leaves_the_verdict() {
    let word = |signs: GroupSigns| group(&signs, &[self::signs()]);
    assert_eq!(word(three()), (Verdict::Ok, Severity::Ok, vec!["within"]));
    assert_eq!(word(GroupSigns { idle: 1, ..three() }), (Verdict::Ok, Severity::Note, vec!["within", "idle"]));
    assert_eq!(word(GroupSigns { problems: 1, ..three() }).1, Severity::Note);
    assert_eq!(word(GroupSigns { nothing_arrives: Some((1, 2)), ..three() }).1, Severity::Note);
    // 12 members, 30 partitions: a fair share is 3.
    let uneven = |most| word(GroupSigns { members: 12, owned: 30, most, ..three() });
    assert_eq!(uneven(16), (Verdict::Ok, Severity::Note, vec!["within", "uneven"]));
    assert_eq!(uneven(6).1, Severity::Note);
    assert_eq!(uneven(5).1, Severity::Ok);
    assert_eq!(word(GroupSigns { members: 2, owned: 2, most: 2, ..three() }).1, Severity::Ok, "one above a fair share");
}

#[test]
fn a_members_verdict_is_that_of_what_it_holds() {
    let (ok, late) = (judge(&signs()), judge(&Scene { time_lag: known(61), ..signs() }));
    let lag = PartitionLag::Known(1000);
    assert_eq!(judge_member([(3, &lag, &ok), (4, &lag, &late)], None).verdict, Verdict::Lagging);
    assert_eq!(judge_member([(3, &lag, &ok)], None).verdict, Verdict::Ok);
    assert_eq!(judge_member([], None).verdict, Verdict::Empty);
}

#[test]
fn where_rights_may_hide_something_nothing_is_ok_or_empty() {
    let (lag, ok) = (
        PartitionLag::Known(0),
        Judgement::from_findings(vec![Finding::new(Severity::Ok, Verdict::Ok, Reason::from(Distance::CaughtUp))], 1.0),
    );
    let (behind, late) = (
        PartitionLag::Known(9),
        Finding::new(
            Severity::Critical,
            Verdict::Stopped,
            Reason::from(Readers::NoMembers { lag: 9.into(), growing: true }),
        ),
    );
    let late = Judgement::from_findings(vec![late], 1.0);
    let signs = |hidden| GroupSigns { described: true, reads_partitions: true, hidden, ..GroupSigns::default() };
    for hidden in [Hidden::Commits, Hidden::Topics(1), Hidden::Group, Hidden::Shares, Hidden::More] {
        for partitions in [Vec::new(), vec![(0, &lag, &ok)]] {
            let told = judge_group(&signs(Some(hidden)), partitions);
            assert_eq!((told.verdict, told.severity), (Verdict::Unknown, Severity::Unknown));
            assert_eq!(told.reasons[0].reason, Reason::from(Unread::Hidden(hidden)));
        }
        // A known problem remains one, whatever else is hidden.
        assert_eq!(judge_group(&signs(Some(hidden)), [(0, &behind, &late)]).verdict, Verdict::Stopped);
    }
    assert_eq!(judge_group(&signs(Some(Hidden::Commits)), []).completeness, 0.0);
    assert_eq!(judge_group(&signs(None), []).verdict, Verdict::Empty);
    let said = Reason::from(Unread::Hidden(Hidden::Commits)).to_string();
    assert_eq!(said, "no commits visible; topics you may not DESCRIBE are hidden");
}
