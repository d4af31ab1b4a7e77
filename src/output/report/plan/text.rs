//! A plan as text for people: a table for a terminal, or Markdown for a ticket. Control characters in names are
//! escaped.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::fmt::Write;

use super::{Moved, PlanReport, Saved};
use crate::assign::client::Client;
use crate::assign::metrics::Metrics;
use crate::assign::{Assignor, TopicPartition};
use crate::diagnosis::evidence::{DrainView, Outlook};
use crate::diagnosis::forecast::{AHEAD, LagSum};
use crate::diagnosis::plan::{
    Fit, ListedPartition, MemberChange, PlanOption, PlannedChange, PlannedMember, Question, short_topic_names,
};
use crate::metadata::what_if::Foreseen;
use crate::model::Name;
use crate::model::figures::{count, duration, plural};
use crate::model::name::safe;
use crate::output::look::{Charset, Look};
use crate::output::report::document::escape_markdown;
use crate::output::report::grid::Column::{self, Figures, Text};
use crate::output::report::grid::Grid;
use crate::output::wording::figures::likely_time;
use crate::output::wording::partition_list;
use crate::output::wording::plan::{check_before_options, effort, mark_suffix};

/// The most moves that are listed.
const LISTED: usize = 50;
/// A longer list of a member's partitions becomes a count. The list of moves names them all.
const LIST_WIDTH: usize = 20;

/// The text so far, and its format.
struct Page {
    out: String,
    markdown: bool,
}

impl Page {
    fn line(&mut self, line: &str) {
        // Writing to a string cannot fail.
        let _ = writeln!(self.out, "{}", line.trim_end());
    }

    fn title(&mut self, title: &str) {
        self.line("");
        let title = if self.markdown { format!("### {title}\n") } else { title.to_owned() };
        self.line(&title);
    }

    fn item(&mut self, item: &str) {
        let item = if self.markdown { format!("- {item}") } else { format!("  {item}") };
        self.line(&item);
    }

    fn table(&mut self, columns: &[Column], rows: Vec<Vec<String>>) {
        let mut table = if self.markdown { Grid::markdown(columns) } else { Grid::plain(columns) };
        for row in rows {
            table.add_row(row);
        }
        table.write_to(&mut self.out);
    }

    fn lag(&self, lag: LagSum) -> String {
        lag.cell(if self.markdown { "≥" } else { ">=" }, |records| records.to_string())
    }

    /// A name, escaped so that it cannot break the page.
    fn name(&self, name: &Name) -> String {
        self.escaped(name.safe())
    }

    /// Text from a saved plan, escaped because anyone may have written it.
    fn text(&self, text: &str) -> String {
        self.escaped(safe(text))
    }

    /// The text, escaped so that Markdown sees no markup, HTML or links in it.
    fn escaped(&self, safe: Cow<'_, str>) -> String {
        if !self.markdown {
            return safe.into_owned();
        }
        escape_markdown(&safe)
    }
}

pub(super) fn print(report: &PlanReport<'_>, markdown: bool) -> String {
    let mut page = Page { out: String::new(), markdown };
    if let Some(starts) = &report.by_start {
        return print_each_start(page, report.saved, starts);
    }
    head(&mut page, report);
    members(&mut page, report);
    moves(&mut page, report);
    if report.plan().members.iter().any(|member| member.gained > 0) {
        page.title("How to get there");
        let way = page.text(&how(report));
        page.item(&way);
    }
    options(&mut page, report);
    if report.with_statistics {
        page.line("");
        figures(&mut page, report);
        frontier(&mut page, report);
    }
    let plan = report.plan();
    if !plan.notes.is_empty() || report.by_itself.is_some() {
        page.title("Notes");
        if let Some(Foreseen { impact, hash, .. }) = &report.by_itself {
            let hash = match hash {
                (Some(before), Some(after)) => format!(" ({before} -> {after})"),
                _ => String::new(),
            };
            page.item(&format!("more partitions: the group {impact}{hash}"));
        }
        for note in &plan.notes {
            let note = page.text(note);
            page.item(&note);
        }
    }
    if !plan.assumptions.is_empty() {
        page.title("Assumptions");
        for assumption in &plan.assumptions {
            let assumption = page.text(assumption);
            page.item(&assumption);
        }
    }
    page.out
}

/// The whole answer for each start, since the plan and the options may both differ.
fn print_each_start(mut page: Page, saved: &Saved, starts: &[PlanReport<'_>; 2]) -> String {
    let with_records =
        saved.basis.uncommitted.iter().map(|(_, records)| u128::from(*records)).filter(|records| *records > 0);
    let (records, partitions) = (count(with_records.clone().sum::<u128>()), plural(with_records.count(), "partition"));
    let group = page.name(&saved.group);
    page.line(&format!("{group} may or may not read {records} records in {partitions} without a commit."));
    page.line("Look up its auto.offset.reset, and pass that as --assume-reset to get only that answer.");
    for report in starts {
        let title = format!("If it starts at {}", report.saved.basis.reset.name());
        page.line("");
        page.line(&if page.markdown { format!("# {title}") } else { format!("=== {title} ===") });
        page.line("");
        page.out.push_str(&print(report, page.markdown));
    }
    page.out
}

fn head(page: &mut Page, report: &PlanReport<'_>) {
    let Saved { group, kind, taken_at, simulated, basis, .. } = report.saved;
    let plan = report.plan();
    let mut words = vec![page.name(group), page.text(kind)];
    if let Some(assignor) = &basis.assignor {
        words.push(format!("{} now", page.name(assignor)));
    }
    words.push(format!("{} then ({})", plan.assignor, plan.fit.words()));
    if plan.approximate {
        words.push("APPROXIMATE".to_owned());
    }
    if *simulated {
        words.push("SIMULATED".to_owned());
    }
    if let Some(taken_at) = taken_at {
        words.push(page.text(taken_at));
    }
    let line = words.join("  ");
    page.line(&if page.markdown { format!("## {line}\n") } else { line });
    let now = basis.input.members.iter().map(|member| report.members.names.name(&member.id)).collect::<Vec<_>>();
    let then = plan.members.iter().map(|member| report.members.names.name(&member.id)).collect::<Vec<_>>();
    let now = drains(page, &report.now.drains, &now);
    let moves = plural(plan.moves, "move");
    let sentence = if let Some(partial) = &report.answer.partial_recovery {
        format!("Drains now: {now}. With {} and {moves}: {}.", plan.assignor, page.text(&partial.to_string()))
    } else {
        let then = report.answer.drain_range().map_or_else(|| drains(page, &plan.drains, &then), likely_time);
        format!("Drains now: {now}. With {}: {then}, {moves}.", plan.assignor)
    };
    page.line(&sentence);
    // The dashboard's keys for more and fewer members keep the assignor, so their forecast is here too.
    let change = match &plan.question.without[..] {
        [] => crate::output::wording::plan::members(&plan.question),
        gone if plan.question.members == 0 => Some(plural(gone.len(), "fewer member")),
        _ => Some("these members".to_owned()),
    };
    let own = basis.current_assignor().filter(|own| *own != plan.assignor && change.is_some());
    let unswitched = own.and_then(|assignor| {
        let question = Question { assignor, max_moves: None, ..plan.question.clone() };
        basis.answer_reusing_cached_plans(&question, report.members.held.as_ref(), report.setup.program).ok()
    });
    if let Some((alone, members)) = unswitched.map(|answer| answer.plan).zip(change) {
        page.line(&format!("With {members} alone, still under {}: {}.", alone.assignor, alone.drains.group));
    }
    page.line("");
}

/// When a group drains its lag. If that is never or unknown, the reason follows.
fn drains(page: &Page, drains: &DrainView, members: &[&Name]) -> String {
    let why = drains.why(|place| members.get(place).map_or_default(|id| page.name(id)));
    match why {
        Some(why) => format!("{} ({why})", drains.group),
        None => drains.group.to_string(),
    }
}

/// What each member of the plan owns, keeps and gets, in words.
fn partition_lists(page: &Page, report: &PlanReport<'_>) -> Vec<[String; 3]> {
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
            page.text(&partition_list::plain(&partitions.iter().map(listed).collect::<Vec<_>>(), LIST_WIDTH, &look))
        })
    };
    plan.members.iter().enumerate().map(lists).collect()
}

fn members(page: &mut Page, report: &PlanReport<'_>) {
    let (now, lists) = (&report.now, partition_lists(page, report));
    let row = |(place, planned): (usize, &PlannedMember)| {
        let [owns, keeps, gets] = lists[place].clone();
        let mut row = vec![page.name(report.members.names.name(&planned.id))];
        match report.member_lag_now(place).zip(now.members.get(place)) {
            Some((lag, drain)) => row.extend([page.lag(lag), drain.to_string(), owns]),
            None => row.extend([String::new(), "new".into(), String::new()]),
        }
        row.push(if page.markdown { "→".into() } else { "->".into() });
        if planned.presence == MemberChange::Leaves {
            row.extend([String::new(), "leaves".into()]);
        } else {
            row.extend([page.lag(planned.lag_sum()), planned.drain.to_string(), keeps, gets]);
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
    let lag = [Figures("LAG"), Figures("DRAINS")];
    page.table(
        &[&[Text("MEMBER")][..], &lag, &[Text("OWNS"), Text("")], &lag, &[Text("KEEPS"), Text("GETS")]].concat(),
        rows,
    );
}

fn figures(page: &mut Page, report: &PlanReport<'_>) {
    let (now, then) = (&report.now.metrics, &report.plan().metrics);
    let ratio = |value: Option<f64>| value.map_or_else(|| "-".to_owned(), |value| format!("{value:.2}"));
    let is_lower_bound = report.has_unknown_lag();
    let lag = |records: u128| page.lag(LagSum { records, is_lower_bound });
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
    page.table(&[Text(""), Figures("NOW"), Figures("THEN")], rows);
}

fn moves(page: &mut Page, report: &PlanReport<'_>) {
    let rates = &report.saved.basis.pace;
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
    page.title(&title);
    // An excerpt of a large table leaves out hundreds of partitions. Their lines would all say the same.
    let is_blank = |moved: &Moved<'_>| moved.from.is_none() && rates.backlog(moved.id) == 0 && input(moved).is_none();
    let blank = moves.iter().filter(|moved| is_blank(moved)).count();
    let sums_up = blank > 1;
    if sums_up {
        moves.retain(|moved| !is_blank(moved));
    }
    for moved @ Moved { topic, id, from, to } in moves.iter().take(LISTED) {
        let from = from.map_or_else(|| "unassigned".to_owned(), |from| page.name(report.members.names.name(from)));
        let (topic, to) = (page.name(topic), page.name(report.members.names.name(to)));
        let input = input(moved).map_or_default(|rate| format!(", {rate:.1}/s in"));
        let backlog = if rates.lacks_lag_of(&[*id]) { "unknown".to_owned() } else { rates.backlog(*id).to_string() };
        let line = format!("{topic}-{}  {from} -> {to}  (backlog {backlog}{input})", id.partition);
        page.item(&line);
    }
    if moves.len() > LISTED {
        page.item(&format!("and {} more", moves.len() - LISTED));
    }
    if sums_up {
        page.item(&format!("{blank} partitions have neither an owner nor a backlog in the input, and are shared out"));
    }
}

fn frontier(page: &mut Page, report: &PlanReport<'_>) {
    let frontier = &report.plan().frontier;
    if frontier.len() < 2 || report.has_unknown_lag() {
        return;
    }
    page.title("Largest lag by number of moves");
    let rows = frontier.iter().map(|point| {
        let even = if point.even { "" } else { "less even partition counts" };
        vec![point.moves.to_string(), point.largest_lag.to_string(), even.to_owned()]
    });
    page.table(&[Figures("MOVES"), Figures("LARGEST MEMBER LAG"), Text("")], rows.collect());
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
fn options(page: &mut Page, report: &PlanReport<'_>) {
    let options = &report.options;
    if options.all_rows().is_empty() {
        return;
    }
    page.title("Options, the cheapest first");
    let row = |option: &PlanOption| {
        let cells = [
            report.label(option) + &mark_suffix(options, option),
            option.describe_effect(),
            option.moved_partition_count.to_string(),
            effort(option, report.setup),
        ];
        cells.iter().map(|cell| page.text(cell)).collect()
    };
    let rows = options.all_rows().iter().map(row).collect();
    page.table(&[Text("OPTION"), Text("FORECAST"), Figures("MOVES"), Text("WHAT IT TAKES")], rows);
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
    let lines: Vec<String> = steps.map(|step| page.text(&step)).collect();
    if !lines.is_empty() {
        page.line("");
    }
    for line in &lines {
        page.item(line);
    }
}
