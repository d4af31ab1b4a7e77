//! The Details tab of a group. It repeats neither the summary above it nor the other tabs.

use crate::diagnosis::evidence::limits::rule_book::Ownership;
use crate::diagnosis::view::GroupView;
use crate::model::{At, Evidence};
use crate::output::look::Look;
use crate::output::tui::pages::{
    Entry, detail_advice, detail_assessment, detail_deadlines, detail_log, detail_metadata, detail_plan,
    detail_verdict, summary,
};
use crate::output::tui::state::State;
use crate::output::wording::figures::{duration, plural};
use crate::output::wording::{advice, group_summary, rebalance, verdict};

pub(super) fn entries(state: &State, group: &GroupView) -> Vec<Entry> {
    let (look, is_fresh) = (&state.look, state.is_fresh_group(group));
    let mut entries = if is_fresh {
        let action = advice::next_step(group, look).map(|step| step.action);
        let next_step = detail_advice::next_step(group, action.as_deref(), look);
        [next_step, beyond_summary(state, group), detail_advice::after_next_step(group, look)].concat()
    } else {
        [beyond_summary(state, group), detail_advice::of_group(group, look)].concat()
    };
    entries.extend(detail_advice::what_changed(group, state.wall(), look));
    // Old figures must not read as an answer.
    if is_fresh {
        entries.extend(detail_assessment::of_group(group, &state.view, look));
        entries.extend(detail_verdict::of_concerns(group, look));
    } else {
        entries.extend(detail_verdict::of_judgement(group, &group.judgement, false, look));
    }
    entries.extend(detail_verdict::of_incidents(group, state.view.now));
    entries.extend(detail_verdict::of_storm(group));
    entries.extend(detail_plan::of_group(group, look));
    entries.extend(facts(state, group));
    entries.extend(detail_metadata::of_group(state, group));
    if let Some(configs) = &group.configs {
        entries.push(Entry::title("Configuration"));
        entries.extend(configs.iter().map(|(key, value)| Entry::new(look.name(key, 60), look.name(value, 60))));
    }
    let problems = group.problems.iter().map(|problem| Entry::new("", problem.to_string()));
    entries.extend(Entry::section("Problems", problems.collect()));
    entries
}

/// What the summary leaves to this page: the further facts and, on a screen that cuts them, What, Why and Do.
fn beyond_summary(state: &State, group: &GroupView) -> Vec<Entry> {
    let said = group_summary::summary(group, state.is_fresh_group(group), state.wall(), &state.look);
    let is_advice =
        |fact: &str| group.advice().iter().any(|advice| advice::sentence(advice, &state.look).starts_with(fact));
    let is_missing = |(label, text): &(&str, &str)| match *label {
        "Also" => !is_advice(text),
        _ => summary::may_be_cut(state),
    };
    let elaborations = said.elaborations.iter().map(|fact| ("Also", fact.as_str()));
    let facts = said
        .fields()
        .chain(elaborations)
        .filter(is_missing)
        .map(|(label, text)| Entry::new(label.to_lowercase(), text));
    // Whoever was paged needs the runbook without scrolling.
    let ownership = group.ownership().into_iter().flat_map(Ownership::labeled_owner_and_runbook);
    let ownership = ownership.map(|(key, value)| Entry::new(key, value.to_string()));
    Entry::section("Worth knowing", ownership.chain(facts).chain(detail_deadlines::of_group(state, group)).collect())
}

fn facts(state: &State, group: &GroupView) -> Vec<Entry> {
    let age = |at: Option<At>| at.map_or_else(|| "never".to_owned(), |at| format!("{} ago", duration(state.since(at))));
    let evidence = match group.evidence {
        Evidence::Admin => "admin calls",
        Evidence::Log => "the coordinator log",
    };
    let assignor = group.assignor.as_ref().map_or_else(|| "unknown".to_owned(), ToString::to_string);
    let coordinator = group.coordinator.map_or_else(|| "unknown".to_owned(), |id| format!("broker {id}"));
    let (members_read, commits_read) = (age(state.view.described_at(group)), age(state.view.commits_at(group)));
    let mut entries = vec![Entry::title("Group"), Entry::new("id", group.id.to_string())];
    entries.extend([
        Entry::new("type", format!("{}, {}; assignor {assignor}; coordinator {coordinator}", group.kind, group.state)),
        Entry::new("members", format!("{}, {} idle", group.members_now(), group.idle)),
    ]);
    if group.last_generation {
        let words = "those of the last generation; the log does not show yet who joins now";
        entries.push(Entry::new("members shown", words));
    }
    if group.kind.reads_partitions() {
        entries.extend(of_lag(group, &state.look));
    }
    entries.push(Entry::new("last read", format!("members {members_read}, commits {commits_read}, from {evidence}")));
    entries.extend(verdict::needs(&group.kind).map(|needs| Entry::new("to see more", needs)));
    entries.extend(detail_verdict::of_history(group, state.view.now));
    entries.push(Entry::new("rebalances known", rebalance::since(&group.rebalances, state.wall(), &state.look.zone)));
    entries.extend(detail_log::of_group(state, group));
    entries
}

/// The group's lag, and the partitions that it does not include.
fn of_lag(group: &GroupView, look: &Look) -> Vec<Entry> {
    let totals = &group.totals;
    let lag = if totals.has_known() {
        format!("{}{}", verdict::bound(totals, look), totals.lag)
    } else {
        "unknown".to_owned()
    };
    let known = format!("{} of {} partitions known", totals.known + totals.shared, group.partitions.len());
    let mut entries = vec![Entry::new("lag", format!("{lag}; {known}")), detail_verdict::of_time_lag(group.time_lag)];
    if totals.doubtful > 0 {
        let doubtful =
            format!("{} records may not exist: transaction markers, compaction, a slow broker", totals.doubtful);
        entries.push(Entry::new("uncertain", doubtful));
    }
    if totals.shared > 0 {
        entries.push(Entry::new("backlog", format!("{} records not acknowledged yet", totals.backlog)));
    }
    let others = totals.exceptions();
    entries.extend(others.into_iter().map(|(state, count)| Entry::new(state, plural(count, "partition"))));
    if totals.lost > 0 {
        entries.push(Entry::new("lost", format!("{} records, deleted before they were read", totals.lost)));
    }
    entries
}
