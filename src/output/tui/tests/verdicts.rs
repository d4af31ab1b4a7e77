//! Tests of the verdicts on the screens: the same words everywhere, the worst first, and each reason said only once.

use std::sync::Arc;

use super::*;
use crate::diagnosis::evidence::DrainView;
use crate::diagnosis::evidence::{Direction, Drain, MemberForecast, Rewound, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::IdleReason;
use crate::diagnosis::verdict::{Distance, Finding, Judgement, Position, Reason, Rebalancing, Remark, Silence};
use crate::diagnosis::view::GroupView;
use crate::output::tui::tests::fixtures::coordinator_log;
use crate::output::wording::group_summary;

/// All verdicts that a screen may show.
const WORDS: [&str; 9] =
    ["OK", "CATCHING UP", "LAGGING", "STALLED", "STOPPED", "REWOUND", "REBALANCING", "EMPTY", "UNKNOWN"];

fn views() -> [View; 3] {
    [incident::view(), coordinator_log::view(), incident::metadata_view()]
}

/// Checks the first cell of each row, in all tables on screen that begin with the verdict. Returns how many there are.
#[track_caller]
fn check_verdicts(bench: &Bench) -> usize {
    let (lines, framed) = (bench.lines(), bench.screen());
    let heads = (0..lines.len()).filter(|y| lines[*y].starts_with("VERDICT"));
    let rows = heads.flat_map(|head| (head + 1..).take_while(|y| framed[*y].starts_with('│')));
    let cells: Vec<String> = rows.map(|y| lines[y].chars().take(12).collect::<String>().trim().to_owned()).collect();
    let is_known = |cell: &String| WORDS.iter().chain(&["IDLE"]).any(|word| cell.split("  ").next() == Some(word));
    assert!(cells.iter().all(|cell| cell.is_empty() || is_known(cell)), "{cells:?}\n{}", bench.text());
    cells.len()
}

#[test]
fn a_verdict_is_one_of_nine_words() {
    for mut view in views() {
        for feed in [Feed::Live, Feed::Stale { since: view.now, cause: Name::new("gone") }] {
            view.feed = feed;
            for width in [60, 80, 120, 160] {
                let mut bench = Bench::with(view.clone(), (width, 50));
                assert!(check_verdicts(&bench) >= view.groups.len(), "{}", bench.text());
                for group in &view.groups {
                    bench.open(group.id.raw());
                    check_verdicts(&bench);
                    bench.key(Key::Esc);
                }
            }
        }
    }
}

#[test]
fn the_worst_is_first() {
    for view in views() {
        let bench = Bench::with(view, (120, 50));
        let rank = |place: usize| {
            let group = &bench.state.view.groups[place];
            // A highlight lifts a group above those that are plainly OK.
            let is_lifted = group.judgement.severity == Severity::Ok && group.has_metadata_news();
            let severity = if is_lifted { Severity::Note } else { group.judgement.severity };
            let lag = if crate::output::wording::verdict::is_quiet(group) { None } else { group.shown_lag() };
            ((severity, group.judgement.verdict), std::cmp::Reverse(lag))
        };
        let order: Vec<_> = bench.state.groups.visible().map(|(_, place, _)| rank(place)).collect();
        assert!(order.is_sorted(), "{order:?}");
    }
}

#[test]
fn partitions_can_be_sorted_by_verdict() {
    let mut bench = Bench::new((120, 40));
    bench.state.look.theme = Theme::mono();
    bench.open("clicks 组组组");
    bench.key(Key::Tab);
    bench.press("sv");
    let (_, head) = bench.find("VERDICT▼");
    let glyphs: String = bench.lines()[usize::from(head) + 1..].iter().filter_map(|line| line.chars().next()).collect();
    assert!(glyphs.starts_with("xx!   ?"), "{}", bench.text());
}

#[test]
fn both_sides_of_a_group_stay_apart_at_every_width() {
    for view in views() {
        for width in [60, 80, 100, 120, 160] {
            let mut bench = Bench::with(view.clone(), (width, 40));
            bench.open("billing").press("a");
            let (lines, head) = (bench.lines(), usize::from(bench.find("MEMBER").1));
            let place = |line: &String| line.find("││").map(|at| text::width(&line[..at]));
            let rows = &lines[head..=head + bench.state.members.visible().count()];
            let middles: std::collections::BTreeSet<Option<usize>> = rows.iter().map(place).collect();
            assert!(!middles.contains(&None), "{}", bench.text());
            assert_eq!(middles.len(), 1, "{width}: {}", bench.text());
            assert!(lines.iter().all(|line| text::width(line) <= usize::from(width)), "{width}: {}", bench.text());
        }
    }
}

/// A group of the fixture with another judgement.
fn judged(verdict: Verdict, severity: Severity, completeness: f64, reasons: Vec<Finding>) -> GroupView {
    let view = incident::view();
    let group = view.group(&Name::new("billing")).unwrap();
    let judgement = Judgement { verdict, severity, completeness, reasons };
    let mut view = (**group).clone();
    view.judgement = judgement;
    view.direction = Direction::Flat;
    view
}

pub(super) fn finding(
    verdict: Verdict,
    severity: Severity,
    reason: Reason,
    partition: Option<usize>,
    count: usize,
) -> Finding {
    Finding { verdict, severity, reason, partition, count }
}

fn say(group: &GroupView) -> String {
    let summary = group_summary::summary(group, true, None, &Bench::new((80, 24)).state.look);
    summary.fields().flat_map(|(_, text)| [text, ". "]).collect()
}

const MINUTE: Duration = Duration::from_secs(60);

#[test]
fn the_sentence_says_what_is_wrong_where_and_what_stands_beside_it() {
    let silent = Reason::from(Silence::Silent { silent: 6 * MINUTE, patience: MINUTE });
    let rewound = Reason::from(Position::Rewound { from: 90, to: 10, ago: MINUTE });
    let group = judged(
        Verdict::Stopped,
        Severity::Critical,
        0.2,
        vec![
            finding(Verdict::Stopped, Severity::Critical, silent, Some(3), 5),
            finding(Verdict::Rewound, Severity::Warn, rewound, Some(2), 1),
            finding(Verdict::Stopped, Severity::Note, Reason::from(Remark::Idle { members: 3, of: 8 }), None, 1),
            finding(Verdict::Ok, Severity::Ok, Reason::from(Distance::CaughtUp), Some(5), 1),
        ],
    );
    let expected = "No commit for 6m despite a backlog (payments-3 and 4 more). Based on 12s of data. ";
    assert!(say(&group).contains("Committed offset moved back from 90 to 10, 1m ago (payments-2). "));
    assert!(say(&group).starts_with(expected), "{}", say(&group));
    assert!(
        say(&group).contains("3 of 8 members idle: the assignor gave it nothing; 8 members, only 6"),
        "{}",
        say(&group)
    );
}

#[test]
fn what_is_only_worth_a_word_is_no_reason_of_a_verdict() {
    let note = |remark: Remark| finding(Verdict::Ok, Severity::Note, remark.into(), None, 1);
    let flight = finding(
        Verdict::Ok,
        Severity::Ok,
        Reason::from(Distance::InFlight { lag: 7.into(), threshold: 9 }),
        Some(1),
        2,
    );
    let caught_up = finding(Verdict::Ok, Severity::Ok, Reason::from(Distance::CaughtUp), Some(5), 1);
    let uneven = Remark::Uneven { partitions: 5, of: 6, members: 3, member: 1 };
    let group = judged(
        Verdict::Ok,
        Severity::Note,
        1.0,
        vec![flight, caught_up.clone(), note(uneven), note(Remark::Problems { count: 1 })],
    );
    assert!(say(&group).starts_with("Lag 1.99M"), "{}", say(&group));
    assert!(say(&group).contains("pay-8aa, one of 3 members, owns 5 of 6 partitions. "), "{}", say(&group));
    for (members, expected) in [
        (1, "pay-9c1 owns only partitions without new records. "),
        (3, "pay-9c1 and 2 more own only partitions without new records. "),
    ] {
        let quiet = note(Remark::NothingArrives { members, first: 2 });
        let group = judged(Verdict::Ok, Severity::Note, 1.0, vec![caught_up.clone(), quiet]);
        assert!(say(&group).contains(expected), "{}", say(&group));
    }
    let mut group = judged(Verdict::Ok, Severity::Ok, 1.0, vec![caught_up]);
    group.totals.lag = 0;
    assert!(say(&group).starts_with("Caught up. "), "{}", say(&group));
    let group = judged(Verdict::Empty, Severity::Ok, 1.0, Vec::new());
    assert!(say(&group).starts_with("No members and nothing to read. "), "{}", say(&group));
}

#[test]
fn ok_and_never_drained_is_said_in_one_sentence() {
    let within =
        Reason::from(Distance::Within { time: TimeLag::MoreThan(MINUTE / 2), estimate: None, threshold: MINUTE });
    let mut group =
        judged(Verdict::Ok, Severity::Ok, 1.0, vec![finding(Verdict::Ok, Severity::Ok, within, Some(0), 1)]);
    let never = MemberForecast { drain: Drain::Never, assumed: false };
    group.drains = Some(DrainView { group: never, ..DrainView::default() });
    group.time_lag = TimeLag::MoreThan(MINUTE / 2);
    group.direction = Direction::Rising;
    assert!(say(&group).starts_with("Not late yet, but its lag of 1.99M grows"), "{}", say(&group));
    group.direction = Direction::Flat;
    assert!(say(&group).starts_with("Lag 1.99M, more than 30s behind"), "{}", say(&group));
}

#[test]
fn a_sentence_says_nothing_twice() {
    let time = TimeLag::Known { time: 2 * MINUTE, error: MINUTE };
    let catching = Reason::from(Distance::CatchingUp { time, estimate: None });
    let rebalancing = Reason::from(Rebalancing::Ongoing { lasting: MINUTE, at_least: true });
    let mut groups = vec![
        judged(Verdict::CatchingUp, Severity::Note, 1.0, {
            vec![finding(Verdict::CatchingUp, Severity::Note, catching, Some(0), 1)]
        }),
        judged(Verdict::Rebalancing, Severity::Warn, 1.0, {
            vec![finding(Verdict::Rebalancing, Severity::Warn, rebalancing, None, 1)]
        }),
    ];
    groups[0].time_lag = time;
    assert!(say(&groups[0]).starts_with("2m behind, catching up (payments-0). "), "{}", say(&groups[0]));
    assert!(say(&groups[1]).starts_with("Rebalancing for at least 1m. "), "{}", say(&groups[1]));
    groups.extend(views().iter().flat_map(|view| &view.groups).map(|group| GroupView::clone(group)));
    for group in &groups {
        let text = say(group);
        let mut said: Vec<&str> = text.trim_end_matches('.').split(". ").collect();
        said.sort_unstable();
        assert!(said.windows(2).all(|pair| pair[0] != pair[1]), "{text}");
        let lower = text.to_lowercase();
        for once in ["idle", "no consumers", " lag,", "this hour"] {
            assert!(lower.matches(once).count() <= 1, "{once}: {text}");
        }
    }
}

#[test]
fn a_group_that_is_silent_alone_has_no_verdict() {
    let mut view = incident::view();
    let old = At(view.now.0 - 31_000);
    let group = view.groups.iter_mut().find(|group| group.id.raw() == "billing").unwrap();
    Arc::make_mut(group).commits_at = Some(old);
    let mut bench = Bench::with(view, (120, 40));
    let (x, y) = bench.find("billing");
    assert!(bench.lines()[usize::from(y)].starts_with("UNKNOWN "), "{}", bench.text());
    assert!(bench.buffer()[(x, y)].modifier.contains(Modifier::DIM));
    let (x, y) = bench.find("clicks");
    assert!(bench.lines()[usize::from(y)].starts_with("LAGGING "), "{}", bench.text());
    assert!(!bench.buffer()[(x, y)].modifier.contains(Modifier::DIM));
    bench.open("billing");
    assert!(bench.text().contains("billing: UNKNOWN") && !bench.text().contains("│ LAGGING"), "{}", bench.text());
}

#[test]
fn figures_that_are_not_of_now_are_told_as_what_they_were() {
    let group = judged(Verdict::Lagging, Severity::Warn, 1.0, Vec::new());
    let look = Bench::new((80, 24)).state.look;
    let text = group_summary::summary(&group, false, None, &look).what;
    assert!(text.starts_with("Old data. Was LAGGING"), "{text}");
}

#[test]
fn a_members_idleness_says_what_it_takes_for_granted() {
    let mut view = incident::view();
    let group = view.groups.iter_mut().find(|group| group.id.raw() == "billing").unwrap();
    Arc::make_mut(group).members.iter_mut().for_each(|member| member.idle_assumed = member.idle.is_some());
    let mut bench = Bench::with(view, (180, 50));
    bench.open("billing");
    let row = bench.lines().into_iter().find(|line| line.contains("pay-f00")).unwrap();
    assert!(row.contains("IDLE") && row.contains("8 members, only 6 partitions (subscriptions assumed)"), "{row}");
}

#[test]
fn idle_members_of_several_reasons_have_each() {
    let mut group = judged(Verdict::Ok, Severity::Ok, 1.0, Vec::new());
    let standby = IdleReason::NoActiveTask { standby: true, warmup: false };
    let idle = group.members.iter_mut().filter(|member| member.idle.is_some());
    let reasons = [standby, IdleReason::MoreMembersThanTasks { members: 8, tasks: 5 }, standby];
    idle.zip(reasons).for_each(|(member, reason)| member.idle = Some(reason));
    assert!(
        say(&group).contains("3 of 8 members idle: standby tasks only; 8 members, only 5 tasks."),
        "{}",
        say(&group)
    );
}

#[test]
fn a_member_to_which_nothing_arrives_says_so() {
    let mut view = incident::view();
    let group = view.groups.iter_mut().find(|group| group.id.raw() == "billing").unwrap();
    Arc::make_mut(group).members[2].judgement.note(Remark::NothingArrives { members: 1, first: 2 });
    for size in [(80, 24), (160, 50)] {
        let mut bench = Bench::with(view.clone(), size);
        bench.open("billing");
        let rows: Vec<String> = bench.lines().into_iter().filter(|line| line.contains("no writes")).collect();
        assert!(rows.len() == 1 && rows[0].contains("pay-9c1"), "{}", bench.text());
    }
    let mut bench = Bench::with(view, (160, 50));
    bench.open("billing");
    let id = bench.state.open_group().unwrap().members[2].id.clone();
    bench.state.members.select_key(&id);
    bench.key(Key::Enter);
    bench.assert_shows(&["pay-9c1 owns only partitions without new records"]);
}

#[test]
fn the_detail_of_a_partition_tells_all_that_it_was_judged_by() {
    let mut view = incident::view();
    let now = view.now;
    let group = view.groups.iter_mut().find(|group| group.id.raw() == "billing").unwrap();
    let group = Arc::make_mut(group);
    group.thresholds.lag = Some(5000);
    let partition = &mut group.partitions[0];
    partition.stable = partition.end.map(|end| end - 1463);
    partition.records_behind_open_transaction = 1463;
    partition.open_transaction_age = TimeLag::MoreThan(40 * MINUTE);
    partition.subscribed = Some(false);
    partition.rates.two_steps = Some(90);
    (partition.signs.arrives, partition.signs.in_turn) = (true, true);
    partition.doubtful = 1;
    partition.time_lag = TimeLag::Known { time: 12 * MINUTE, error: Duration::from_secs(2) };
    partition.signs.silent = 3 * MINUTE;
    partition.signs.rewound = Some(Rewound { from: 90, to: 10, at: At(now.0 - 40_000), is_repeated: false });
    partition.signs.loss_deadline = Some(crate::diagnosis::evidence::LossDeadline::From(now.plus(5 * MINUTE)));
    let mut bench = Bench::with(view, (110, 45));
    bench.open("billing").key(Key::Tab);
    let row = bench.lines().into_iter().rfind(|line| line.contains("payments-0")).unwrap();
    assert!(row.contains("open txn 1463 to end") && row.contains("≤1048000") && row.contains("12m"), "{row}");
    bench.key(Key::Enter);
    insta::assert_snapshot!("verdict_detail", bench.text());
}
