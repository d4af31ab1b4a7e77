//! A plan as a document for people, which becomes a table for a terminal or Markdown for a ticket.

use std::collections::BTreeMap;
use std::fmt::Write;

use super::{Moved, PlanReport, Saved};
use crate::assign::client::Client;
use crate::assign::metrics::Metrics;
use crate::assign::{Assignor, TopicPartition};
use crate::diagnosis::evidence::{DrainView, Outlook};
use crate::diagnosis::forecast::{AHEAD, LagSum};
use crate::diagnosis::plan::{
    Fit, ListedPartition, MemberChange, NO_SHARED_LIMIT, PlanOption, PlannedChange, PlannedMember, Question,
    short_topic_names,
};
use crate::metadata::what_if::Foreseen;
use crate::model::Name;
use crate::model::figures::{count, duration, plural};
use crate::output::look::{Charset, Look};
use crate::output::report::document::{Document, Part, Title};
use crate::output::wording::figures::likely_time;
use crate::output::wording::plan::{check_before_options, effort, mark_suffix, question};
use crate::output::wording::{headroom, partition_list};

/// The most moves that are listed.
const LISTED: usize = 50;
/// A longer list of a member's partitions becomes a count. The list of moves names them all.
const LIST_WIDTH: usize = 20;
const SINGLE_MEMBER: &str = "no assignor can help a single member; --members +N shows how N more would share its lag";

pub(super) fn document(report: &PlanReport<'_>, charset: Charset) -> Document {
    let parts = match &report.by_start {
        Some(starts) => answer_for_each_start(report.saved, starts, charset),
        None => answer(report, charset),
    };
    Document { parts, ..Document::default() }
}

fn section(title: &str, content: Part) -> [Part; 2] {
    [Part::Heading(3, title.to_owned()), content]
}

fn lag_cell(lag: LagSum, charset: Charset) -> String {
    lag.cell(if charset == Charset::Unicode { "≥" } else { ">=" }, |records| records.to_string())
}

fn answer(report: &PlanReport<'_>, charset: Charset) -> Vec<Part> {
    let plan = report.plan();
    let mut parts = Vec::from(head(report));
    parts.push(members(report, charset));
    parts.extend(moves(report));
    if plan.members.iter().any(|member| member.gained > 0) {
        parts.extend(section("How to get there", Part::list([how(report)])));
    }
    parts.extend(options(report));
    if report.with_statistics {
        parts.push(figures(report, charset));
        parts.extend(frontier(report).into_iter().flatten());
    }
    let by_itself = report.by_itself.as_ref().map(|Foreseen { impact, hash, .. }| {
        let hash = match hash {
            (Some(before), Some(after)) => format!(" ({before} -> {after})"),
            _ => String::new(),
        };
        format!("more partitions: the group {impact}{hash}")
    });
    let notes: Vec<String> = by_itself.into_iter().chain(plan.notes.iter().map(ToString::to_string)).collect();
    let assumptions = plan.assumptions.iter().map(ToString::to_string).collect();
    for (title, items) in [("Notes", notes), ("Assumptions", assumptions)] {
        if !items.is_empty() {
            parts.extend(section(title, Part::list(items)));
        }
    }
    parts
}

/// The whole answer for each start, since the plan and the options may both differ.
fn answer_for_each_start(saved: &Saved, starts: &[PlanReport<'_>; 2], charset: Charset) -> Vec<Part> {
    let with_records =
        saved.basis.uncommitted.iter().map(|(_, records)| u128::from(*records)).filter(|records| *records > 0);
    let (records, partitions) = (count(with_records.clone().sum::<u128>()), plural(with_records.count(), "partition"));
    let mut parts = vec![Part::Lines(vec![
        format!("{} may or may not read {records} records in {partitions} without a commit.", saved.group),
        "Look up its auto.offset.reset, and pass that as --assume-reset to get only that answer.".to_owned(),
    ])];
    for report in starts {
        parts.push(Part::Heading(1, format!("If it starts at {}", report.saved.basis.reset.name())));
        parts.extend(answer(report, charset));
    }
    parts
}

fn head(report: &PlanReport<'_>) -> [Part; 2] {
    let Saved { group, kind, taken_at, simulated, .. } = report.saved;
    let (basis, plan) = (&*report.basis, report.plan());
    let mut words = vec![group.to_string(), kind.clone()];
    if let Some(assignor) = &basis.assignor {
        words.push(format!("{assignor} now"));
    }
    words.push(format!("{} then ({})", plan.assignor, plan.fit.words()));
    if plan.approximate {
        words.push("APPROXIMATE".to_owned());
    }
    if *simulated {
        words.push("SIMULATED".to_owned());
    }
    if let Some(taken_at) = taken_at {
        words.push(taken_at.clone());
    }

    let now = basis.input.members.iter().map(|member| report.members.names.name(&member.id)).collect::<Vec<_>>();
    let then = plan.members.iter().map(|member| report.members.names.name(&member.id)).collect::<Vec<_>>();
    let now = drains(&report.now.drains, &now);
    let moves = plural(plan.moves, "move");
    let sentence = if let Some(partial) = &report.answer.partial_recovery {
        format!("Drains now: {now}. With {} and {moves}: {partial}.", plan.assignor)
    } else {
        let then = report.answer.drain_range().map_or_else(|| drains(&plan.drains, &then), likely_time);
        format!("Drains now: {now}. With {}: {then}, {moves}.", plan.assignor)
    };
    let mut lines: Vec<String> = balance(report).into_iter().chain([sentence]).collect();
    // The dashboard's keys for more and fewer members keep the assignor, so their forecast is here too.
    let change = match &plan.question.without[..] {
        [] => crate::output::wording::plan::members(&plan.question),
        gone if plan.question.members == 0 => Some(plural(gone.len(), "fewer member")),
        _ => Some("these members".to_owned()),
    };
    let own = basis.current_assignor().filter(|own| *own != plan.assignor && change.is_some());
    let unswitched = own.and_then(|assignor| {
        let question = Question { assignor, max_moves: None, ..plan.question.clone() };
        let held = if question.traffic.is_some() { None } else { report.members.held.as_ref() };
        basis.answer_reusing_cached_plans(&question, held, report.setup.program).ok()
    });
    if let Some((alone, members)) = unswitched.map(|answer| answer.plan).zip(change) {
        lines.push(format!("With {members} alone, still under {}: {}.", alone.assignor, alone.drains.group));
    }
    [Part::Heading(2, words.join("  ")), Part::Lines(lines)]
}

/// What the plan does for a group that keeps up, or for one at another input.
fn balance(report: &PlanReport<'_>) -> Option<String> {
    let (plan, name) = (report.plan(), question(&report.plan().question));
    let is_balanced = plan.question == Question::default() && plan.members.iter().all(|member| member.gained == 0);
    let Some((now, then)) = report.headroom() else {
        let [now, then] = report.highest_input_shares()?.map(|share| 100.0 * share);
        let planned = if is_balanced { "It is balanced".to_owned() } else { format!("With {name}: {then:.0}%") };
        return Some(format!("It has no backlog, and the busiest member gets {now:.0}% of the input. {planned}."));
    };
    Some(match (plan.question.traffic, then) {
        (Some(traffic), Some(then)) => {
            let is_hopeless = now.factor < 1.0 && report.options.marked().is_none();
            let limit = if is_hopeless { format!(" {}.", headroom::NO_OPTION_HELPS) } else { String::new() };
            format!("{}. With {name}: {}.{limit}", headroom::at_traffic(traffic, now), then.busiest_member)
        }
        _ if is_balanced => {
            format!("{}. It is balanced.", headroom::comparison(now, None))
        }
        _ => format!("{}.", headroom::comparison(now, then.map(|then| (name.as_str(), then)))),
    })
}

/// When a group drains its lag. If that is never or unknown, the reason follows.
fn drains(drains: &DrainView, members: &[&Name]) -> String {
    let why = drains.why(|place| members.get(place).map_or_default(ToString::to_string));
    match why {
        Some(why) => format!("{} ({why})", drains.group),
        None => drains.group.to_string(),
    }
}

/// What each member of the plan owns, keeps and gets, in words.
fn partition_lists(report: &PlanReport<'_>) -> Vec<[String; 3]> {
    let (input, plan) = (&report.saved.basis.input, report.plan());
    let words = short_topic_names(&input.topics.iter().map(|topic| &topic.name).collect::<Vec<_>>());
    let listed = |tp: &TopicPartition| ListedPartition {
        topic: words.get(tp.topic as usize).and_then(Option::as_ref),
        number: tp.partition as i32,
        is_late: false,
    };
    let mut gains: BTreeMap<&Name, Vec<TopicPartition>> = BTreeMap::new();
    for moved in report.moves() {
        gains.entry(moved.to).or_default().push(moved.id);
    }
    let look = Look { charset: Charset::Unicode, ..Look::plain() };
    let lists = |(place, planned): (usize, &PlannedMember)| {
        let mut owns: Vec<TopicPartition> =
            input.members.get(place).iter().flat_map(|member| &member.owned).copied().collect();
        owns.sort_unstable();
        let stays = |tp: &TopicPartition| report.answer.owner(tp.topic as usize, tp.partition as i32) == Some(place);
        let keeps = owns.iter().copied().filter(stays).collect();
        [owns, keeps, gains.get(&planned.id).cloned().unwrap_or_default()].map(|partitions| {
            partition_list::plain(&partitions.iter().map(listed).collect::<Vec<_>>(), LIST_WIDTH, &look)
        })
    };
    plan.members.iter().enumerate().map(lists).collect()
}

fn members(report: &PlanReport<'_>, charset: Charset) -> Part {
    let (now, lists) = (&report.now, partition_lists(report));
    let row = |(place, planned): (usize, &PlannedMember)| {
        let [owns, keeps, gets] = lists[place].clone();
        let mut row = vec![report.members.names.name(&planned.id).to_string()];
        match report.member_lag_now(place).zip(now.members.get(place)) {
            Some((lag, drain)) => row.extend([lag_cell(lag, charset), drain.to_string(), owns]),
            None => row.extend([String::new(), "new".into(), String::new()]),
        }
        row.push(if charset == Charset::Unicode { "→".into() } else { "->".into() });
        if planned.presence == MemberChange::Leaves {
            row.extend([String::new(), "leaves".into()]);
        } else {
            row.extend([lag_cell(planned.lag_sum(), charset), planned.drain.to_string(), keeps, gets]);
        }
        row
    };
    let is_bystander = |(place, planned): &(usize, &PlannedMember)| {
        now.members.get(*place).is_some_and(|now| planned.is_unaffected_by_plan(*now))
    };
    let mut members: Vec<(usize, &PlannedMember)> = report.plan().members.iter().enumerate().collect();
    members.sort_by_key(|member| (!member.1.moves_backlog, is_bystander(member)));
    let others = report.plan().collapsed_member_count(members.iter().filter(|member| is_bystander(member)).count());
    let folds = others > 0 && !report.with_statistics;
    let mut rows: Vec<Vec<String>> = members.into_iter().filter(|it| !(folds && is_bystander(it))).map(row).collect();
    rows.extend(folds.then(|| vec![format!("{others} more, no backlog")]));
    let lag = [Title::figures("LAG"), Title::figures("DRAINS")];
    Part::table(
        [
            &[Title::text("MEMBER")][..],
            &lag,
            &[Title::text("OWNS"), Title::text("")],
            &lag,
            &[Title::text("KEEPS"), Title::text("GETS")],
        ]
        .concat(),
        rows,
    )
}

fn figures(report: &PlanReport<'_>, charset: Charset) -> Part {
    let (now, then) = (&report.now.metrics, &report.plan().metrics);
    let ratio = |value: Option<f64>| value.map_or_else(|| "-".to_owned(), |value| format!("{value:.2}"));
    let is_lower_bound = report.has_unknown_lag();
    let lag = |records: u128| lag_cell(LagSum { records, is_lower_bound }, charset);
    // A ratio of two lower bounds is no bound at all.
    let lag_ratio = |value: Option<f64>| if is_lower_bound { "?".to_owned() } else { ratio(value) };
    let row = |what: &str, figure: &dyn Fn(&Metrics) -> String| vec![what.to_owned(), figure(now), figure(then)];
    let (drains, planned) = (&report.now.drains, &report.plan().drains);
    let mut rows = vec![
        row("largest member lag", &|metrics| lag(metrics.largest_lag)),
        row("best possible", &|metrics| lag(metrics.lower_bound)),
        row("largest / best possible", &|metrics| lag_ratio(metrics.over_bound)),
        row("lag, max / mean", &|metrics| lag_ratio(metrics.lag_over_mean)),
        row("lag, std. deviation / mean", &|metrics| lag_ratio(metrics.lag_variation)),
        row("partitions, max / mean", &|metrics| ratio(metrics.partitions_over_mean)),
        row("idle members", &|metrics| metrics.idle.to_string()),
        vec!["drains".into(), drains.group.to_string(), planned.group.to_string()],
    ];
    for (place, time) in AHEAD.into_iter().enumerate() {
        let row = |what: &str, figure: &dyn Fn(&Outlook) -> String| {
            // A `~` marks what is based on an assumed capacity.
            let cell = |ahead: Option<Outlook>| {
                let sign = |ahead: &Outlook| if ahead.assumed { "~" } else { "" };
                ahead.map_or_else(|| "-".to_owned(), |ahead| format!("{}{}", sign(&ahead), figure(&ahead)))
            };
            vec![format!("{what} in {}", duration(time)), cell(drains.ahead[place]), cell(planned.ahead[place])]
        };
        rows.push(row("largest member lag", &|ahead| ahead.largest_lag.to_string()));
        rows.push(row("lag, max / mean", &|ahead| ratio(ahead.over_mean)));
    }
    Part::table([Title::text(""), Title::figures("NOW"), Title::figures("THEN")], rows)
}

fn moves(report: &PlanReport<'_>) -> [Part; 2] {
    let rates = &report.basis.pace;
    let input = |moved: &Moved<'_>| rates.written(moved.id);
    let mut moves = report.moves();
    moves.sort_by(|a, b| {
        rates.backlog(b.id).cmp(&rates.backlog(a.id)).then(input(b).unwrap_or(0.0).total_cmp(&input(a).unwrap_or(0.0)))
    });
    let plan = report.plan();
    let taken = moves.iter().filter(|moved| moved.from.is_none()).count();
    let mut title = format!("Moves: {}", plan.moves);
    if plan.forced > 0 {
        let _ = write!(title, ", {} unavoidable", plan.forced);
    }
    if taken > 0 {
        let _ = write!(title, "; newly assigned: {taken}");
    }
    let mut items = Vec::new();
    // An excerpt of a large table leaves out hundreds of partitions. Their lines would all say the same.
    let is_blank = |moved: &Moved<'_>| moved.from.is_none() && rates.backlog(moved.id) == 0 && input(moved).is_none();
    let blank = moves.iter().filter(|moved| is_blank(moved)).count();
    let sums_up = blank > 1;
    if sums_up {
        moves.retain(|moved| !is_blank(moved));
    }
    for moved @ Moved { topic, id, from, to } in moves.iter().take(LISTED) {
        let from = from.map_or_else(|| "unassigned".to_owned(), |from| report.members.names.name(from).to_string());
        let to = report.members.names.name(to);
        let input = input(moved).map_or_default(|rate| format!(", {rate:.1}/s in"));
        let backlog = if rates.lacks_lag_of(&[*id]) { "unknown".to_owned() } else { rates.backlog(*id).to_string() };
        let line = format!("{topic}-{}  {from} -> {to}  (backlog {backlog}{input})", id.partition);
        items.push(line);
    }
    if moves.len() > LISTED {
        items.push(format!("and {} more", moves.len() - LISTED));
    }
    if sums_up {
        items.push(format!("{blank} partitions have neither an owner nor a backlog in the input, and are shared out"));
    }
    section(&title, Part::list(items))
}

fn frontier(report: &PlanReport<'_>) -> Option<[Part; 2]> {
    let frontier = &report.plan().frontier;
    if frontier.len() < 2 || report.has_unknown_lag() {
        return None;
    }
    let rows = frontier.iter().map(|point| {
        let even = if point.even { "" } else { "less even partition counts" };
        vec![point.moves.to_string(), point.largest_lag.to_string(), even.to_owned()]
    });
    let head = [Title::figures("MOVES"), Title::figures("LARGEST MEMBER LAG"), Title::text("")];
    Some(section("Largest lag by number of moves", Part::table(head, rows)))
}

/// The settings that give the plan, or why there are none.
fn how(report: &PlanReport<'_>) -> String {
    let (program, plan) = (report.setup.program, report.plan());
    let is_planned = plan.assignor == Assignor::LagBalanced;
    if is_planned && let Some(obstacle) = report.obstacle() {
        return obstacle;
    }
    match report.instruction(&PlannedChange::Assignor(plan.assignor, 0)) {
        _ if plan.fit == Fit::NotThisProtocol => plan.fit.words().to_owned(),
        Some(_) if is_planned => {
            let only = if program.library == Client::Java { "" } else { " (Java only)" };
            format!("add --format properties, and use the settings with lagtop's examples/planned-assignor{only}")
        }
        Some(setting) => setting,
        None => format!("{} has no {} assignor", program.title, plan.assignor),
    }
}

/// The list of options, and how to carry out those that help.
fn options(report: &PlanReport<'_>) -> Vec<Part> {
    let options = &report.options;
    if options.all_rows().is_empty() {
        return Vec::new();
    }
    let row = |option: &PlanOption| {
        [
            report.label(option) + &mark_suffix(options, option),
            option.describe_effect(),
            option.moved_partition_count.to_string(),
            effort(option, report.setup),
        ]
    };
    let head = [Title::text("OPTION"), Title::text("FORECAST"), Title::figures("MOVES"), Title::text("WHAT IT TAKES")];
    // Every assignor gives a single member all partitions.
    let is_alone = report.basis.input.members.len() == 1;
    let rows =
        options.all_rows().iter().filter(|row| !(is_alone && matches!(row.change, PlannedChange::Assignor(_, 0))));
    let mut parts = Vec::from(section("Options, the cheapest first", Part::table(head, rows.map(row))));
    let setting =
        |option: &PlanOption| Some(format!("{}: set {}", option.label(), report.instruction(&option.change)?));
    let steps = |option: &PlanOption| -> Vec<String> {
        let pools = option
            .scale_outs_omitted_from_label()
            .iter()
            .map(|pool| format!("{}: scale {}", option.label(), pool.describe_scale_out()));
        setting(option).into_iter().chain(pools).collect()
    };
    let check = check_before_options(options).map(str::to_owned);
    let steps = check.into_iter().chain(options.helpful_options_best_first().flat_map(steps));
    let adds_members = options.helpful_options_best_first().any(|option| option.added_members > 0);
    // With --members, the assumptions say so.
    let is_unsaid = adds_members && report.plan().question.members <= 0;
    let can_share = report.basis.input.members.iter().any(|member| member.owned.len() > 1);
    let has_no_number = options.all_rows().iter().all(|row| row.added_members == 0);
    let hint = (is_alone && can_share && has_no_number && report.plan().question.members <= 0).then_some(SINGLE_MEMBER);
    let remarks = is_unsaid.then_some(NO_SHARED_LIMIT).into_iter().chain(hint);
    let steps: Vec<String> = steps.chain(remarks.map(str::to_owned)).collect();
    parts.extend((!steps.is_empty()).then(|| Part::list(steps)));
    parts
}
