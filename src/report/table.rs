//! The snapshot for people, as text or for a ticket: a summary, a table of groups, what would help those in trouble,
//! then problems. Control characters in names are escaped.

mod fitted;

use std::cmp::Reverse;
use std::fmt::Write;

use comfy_table::{CellAlignment, Table, presets};

use super::document::{self, Document, Item, Part, Title};
use super::{Outcome, VanishedGroup};
use crate::health::advice::Advice;
use crate::health::{Drain, Severity};
use crate::model::figures::{and_more, duration, plural};
use crate::model::{GroupKind, Probe};
use crate::monitor::view::{GroupView, NO_GROUPS, View};
use crate::wording::group_summary;

/// The columns with figures.
const FIGURES: [usize; 4] = [5, 6, 8, 9];

/// The report of an outcome, as text.
pub fn snapshot(outcome: &Outcome) -> String {
    within(outcome, None)
}

/// The same for a terminal of this width. Without one, every group is one line with all columns.
pub(super) fn within(outcome: &Outcome, width: Option<usize>) -> String {
    let view = &outcome.view;
    let mut out = String::new();
    // Writing to a string cannot fail.
    let _ = writeln!(out, "{}", head_line(outcome));
    if is_empty(outcome) {
        let _ = writeln!(out, "{NO_GROUPS}");
    }
    let has_rows = !view.groups.is_empty() || !outcome.gone.is_empty();
    if let Some(width) = width.filter(|_| has_rows) {
        let titles = titles(view).map(str::to_owned).to_vec();
        out.push_str(&fitted::table(&std::iter::once(titles).chain(rows(outcome)).collect::<Vec<_>>(), width));
    } else if has_rows {
        let mut table = Table::new();
        table.load_style(presets::NOTHING);
        table.set_header(titles(view));
        for place in FIGURES {
            if let Some(column) = table.column_mut(place) {
                column.set_cell_alignment(CellAlignment::Right);
            }
        }
        table.add_rows(rows(outcome));
        for line in table.lines() {
            let _ = writeln!(out, "{}", line.trim_end());
        }
    }
    let mut paragraph = |words: String, width: Option<usize>| {
        let _ = writeln!(out, "{}", width.map(|width| fitted::paragraph(&words, width)).unwrap_or(words));
    };
    for (group, advice) in advice(view) {
        // A command stays on one line, so that it can be copied.
        let has_command = advice.command().is_some_and(|command| advice.text().contains(command));
        paragraph(format!("advice for {}: {}", group.id, advice.text()), width.filter(|_| !has_command));
    }
    for problem in view.problems.iter() {
        paragraph(format!("problem: {problem}"), width);
    }
    out
}

/// The same for a ticket.
pub fn document(outcome: &Outcome) -> Document {
    let view = &outcome.view;
    let title = |(place, title): (usize, &str)| {
        if FIGURES.contains(&place) { Title::Figures(title.to_owned()) } else { Title::Text(title.to_owned()) }
    };
    let cells = |row: Vec<String>| row.into_iter().map(document::Cell::Text).collect();
    let head = titles(view).into_iter().enumerate().map(title).collect();
    let table = document::Table { head, rows: rows(outcome).into_iter().map(cells).collect() };
    let mut parts = if is_empty(outcome) { vec![Part::Text(NO_GROUPS.to_owned())] } else { vec![Part::Table(table)] };
    let mut list = |title: &str, items: Vec<Item>| {
        if !items.is_empty() {
            parts.extend([Part::Heading(2, title.to_owned()), Part::List(items)]);
        }
    };
    let of_group = |(group, advice): (&GroupView, &Advice)| Item {
        about: Some(group.id.to_string()),
        text: advice.text().to_owned(),
    };
    list("Advice", advice(view).map(of_group).collect());
    list("Problems", view.problems.iter().map(|problem| problem.to_string().into()).collect());
    Document { title: head_line(outcome), parts }
}

/// Whether brokers list no groups at all.
fn is_empty(outcome: &Outcome) -> bool {
    outcome.gone.is_empty() && outcome.view.listing.is_some_and(|listing| listing.total == 0 && listing.complete)
}

fn titles(view: &View) -> [&'static str; 13] {
    let planned = view.assignor.column();
    [
        "VERDICT",
        "GROUP",
        "TYPE",
        "STATE",
        "MEMBERS",
        "LAG",
        "BEHIND",
        "NOT IN LAG",
        "LARGEST",
        "SKEW",
        "ASSIGNOR",
        planned,
        "WHY",
    ]
}

/// The groups, the worst first, as on the screen, and then those that are gone.
fn rows(outcome: &Outcome) -> Vec<Vec<String>> {
    let mut groups: Vec<&GroupView> = outcome.view.groups.iter().map(|group| &**group).collect();
    groups.sort_by_key(|group| (group.is_dormant(), group.judgement.rank(), Reverse(group.shown_lag())));
    let gone = outcome.gone.iter().map(|gone| gone_row(gone, &outcome.view));
    groups.into_iter().map(row).chain(gone).collect()
}

/// What would help the groups in trouble.
fn advice(view: &View) -> impl Iterator<Item = (&GroupView, &Advice)> {
    let troubled = view.groups.iter().filter(|group| group.judgement.severity <= Severity::Warn);
    troubled.flat_map(|group| group.advice().iter().map(move |advice| (&**group, advice)))
}

fn head_line(outcome: &Outcome) -> String {
    let View { cluster, listing, groups, .. } = &outcome.view;
    let mut parts = vec![cluster.name.to_string()];
    if cluster.simulated {
        parts.push("SIMULATED".to_owned());
    }
    if let Some(brokers) = cluster.brokers() {
        parts.push(format!("{brokers} broker{}", if brokers == 1 { "" } else { "s" }));
    }
    if let Some(listing) = listing {
        parts.push(format!("{} of {} groups", groups.len(), listing.total));
    }
    let dormant = groups.iter().filter(|group| group.is_dormant()).count();
    if dormant > 0 {
        parts.push(format!("{dormant} dormant"));
    }
    if !outcome.gone.is_empty() {
        parts.push(format!("{} gone", outcome.gone.len()));
    }
    if !outcome.complete {
        parts.push("INCOMPLETE".to_owned());
    }
    parts.join("  ")
}

/// A group that is gone, as it was last seen.
fn gone_row(gone: &VanishedGroup, view: &View) -> Vec<String> {
    let mut row = row(&gone.group);
    "gone".clone_into(&mut row[3]);
    let why = format!("gone for up to {}; before that: {}", duration(gone.lasting(view)), why(&gone.group));
    row.pop();
    row.push(why);
    row
}

fn row(group: &GroupView) -> Vec<String> {
    let members = match (group.members.len(), group.idle) {
        _ if group.described_at.is_none() => "?".to_owned(),
        (count, 0) => count.to_string(),
        (count, idle) => format!("{count}, {idle} idle"),
    };
    let bound = bound(group);
    let lag = if group.totals.has_known() {
        format!("{bound}{}", group.totals.lag)
    } else if group.totals.shared > 0 {
        format!("{bound}{} backlog", group.totals.backlog)
    } else if group.kind.is_consumer() && group.commits_at.is_some() {
        "-".to_owned()
    } else {
        "?".to_owned()
    };
    let exceptions = group.totals.exceptions().into_iter().map(|(state, count)| format!("{count} {state}"));
    let mut exceptions: Vec<String> = exceptions.collect();
    if group.totals.lost > 0 {
        exceptions.push(format!("{} records lost", group.totals.lost));
    }
    let figure = |value: Option<f64>| value.map_or_else(|| "-".to_owned(), |value| format!("{value:.1}"));
    vec![
        group.judgement.verdict.to_string(),
        group.id.to_string(),
        group.kind.to_string(),
        group.state.to_string(),
        members,
        lag,
        behind(group),
        exceptions.join(", "),
        group.metrics.as_ref().map_or_else(|| "-".to_owned(), |metrics| format!("{bound}{}", metrics.largest_lag)),
        figure(group.skew()),
        group.assignor.as_ref().map_or_else(|| "-".to_owned(), ToString::to_string),
        would(group),
        why(group),
    ]
}

/// The sign in front of lag figures that are bounds: some records may not exist, or some lags are not known.
fn bound(group: &GroupView) -> &'static str {
    match (group.totals.at_most(), group.totals.at_least()) {
        (true, true) => "~",
        (true, false) => "<=",
        (false, true) => ">=",
        (false, false) => "",
    }
}

/// How long the group is behind. This is exact if lagtop read the records at the commits.
fn behind(group: &GroupView) -> String {
    let Some(probes) = &group.probes else {
        return if group.totals.behind().is_some() { group.time_lag.to_string() } else { "-".to_owned() };
    };
    let all = || probes.topics.values().flat_map(|topic| topic.values());
    match probes.oldest() {
        Some(_) if all().all(|probe| *probe == Probe::NothingToRead) => "nothing to read".to_owned(),
        Some(oldest) if oldest.clock_skew => "0s, clock skew".to_owned(),
        // Retention deleted the oldest records that the group had not read, so it is behind by more than this.
        Some(oldest) if group.totals.expired > 0 => format!("> {}", duration(oldest.age)),
        Some(oldest) => format!("{} exactly", duration(oldest.age)),
        None => "-".to_owned(),
    }
}

/// The gravest reason for the verdict, with the partition that shows it most. Remarks are left out.
fn why(group: &GroupView) -> String {
    if let Some(words) = group_summary::overall_lag(group, bound(group)) {
        return words;
    }
    let Some(finding) = group.judgement.lead() else { return "-".to_owned() };
    let Some(partition) = finding.partition.and_then(|place| group.partitions.get(place)) else {
        return finding.reason.to_string();
    };
    let more = and_more(finding.count.saturating_sub(1));
    format!("{} ({}-{}{more})", finding.reason, partition.topic, partition.partition)
}

fn would(group: &GroupView) -> String {
    match (group.plan(), &group.metrics) {
        (Some(plan), Some(metrics)) if group.would_gain() => {
            let (now, then) = (metrics.largest_lag, plan.metrics.largest_lag);
            let bound = bound(group);
            let if_used = if plan.if_used { format!("if it used {}: ", plan.assignor) } else { String::new() };
            let effect = match crate::wording::plan_effect::drain_times(group, plan) {
                (now, then) if matches!(then.drain, Drain::In(_)) => format!("drains {now} -> {then}"),
                _ => format!("largest {bound}{now} -> {bound}{then}"),
            };
            format!("{if_used}{}, {effect}", plural(plan.moves, "move"))
        }
        (Some(_), _) if group.drain_at_present_rates() == Drain::Unknown => "no rates yet".to_owned(),
        (Some(_), _) => "would not help".to_owned(),
        (None, _) if group.kind == GroupKind::ShareOrStreams => "needs the coordinator log".to_owned(),
        (None, _) => group.no_plan().unwrap_or("-").to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::health::verdict::{Readers, Remark};
    use crate::health::{Finding, Judgement, LagTotals, Reason, TimeLag, Verdict};
    use crate::model::{Listing, Name};
    use crate::monitor::view::PartitionView;

    #[test]
    fn an_empty_list_says_what_brokers_leave_out() {
        let text = |total, complete| {
            let listing = Some(Listing { total, complete, ..Listing::default() });
            snapshot(&Outcome::of_past(View { listing, ..View::default() }))
        };
        assert!(text(0, true).contains("DESCRIBE"));
        assert!(!text(0, false).contains("DESCRIBE") && !text(3, true).contains("DESCRIBE"));
    }

    #[test]
    fn a_row_says_its_verdict_and_why() {
        let partition = |partition| PartitionView { topic: Name::new("t"), partition, ..PartitionView::default() };
        let finding =
            |verdict, severity, reason, partition, count| Finding { verdict, severity, reason, partition, count };
        let mut group = GroupView {
            id: Name::new("g"),
            partitions: vec![partition(0), partition(1)],
            totals: LagTotals { lag: 7, known: 2, doubtful: 7, abandoned: 1, ..LagTotals::default() },
            time_lag: TimeLag::MoreThan(std::time::Duration::from_secs(4)),
            judgement: Judgement {
                verdict: Verdict::Stopped,
                severity: Severity::Critical,
                completeness: 1.0,
                reasons: vec![
                    finding(
                        Verdict::Stopped,
                        Severity::Critical,
                        Reason::from(Readers::NoOwner { lag: 7.into() }),
                        Some(1),
                        2,
                    ),
                    finding(
                        Verdict::Stopped,
                        Severity::Note,
                        Reason::from(Remark::Idle { members: 1, of: 2 }),
                        None,
                        1,
                    ),
                ],
            },
            ..GroupView::default()
        };
        let told = row(&group);
        assert_eq!(told[..2], ["STOPPED", "g"]);
        assert_eq!(told[5..8], ["<=7", "> 4.0s", "1 abandoned"]);
        let why = "unassigned although the group is Stable; backlog 7 (t-1 and 1 more)";
        assert_eq!(told.last().map(String::as_str), Some(why));
        group.judgement.reasons.clear();
        group.totals = LagTotals::default();
        let told = row(&group);
        assert_eq!((told[6].as_str(), told.last().map(String::as_str)), ("-", Some("-")));
    }
}
