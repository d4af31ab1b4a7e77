//! Detail pages of groups, members, partitions and problems: keys and values, with full names and full figures.

use crate::assign::metrics::Metrics;
use crate::evidence::DrainView;
use crate::evidence::PartitionRates;
use crate::evidence::limits::rule_book::Ownership;
use crate::look::Look;
use crate::model::{At, Evidence, GroupKind, Name};
use crate::plan::{AHEAD, Fit, PlanView, PlannedChange};
use crate::tui::pages::Entry;
use crate::tui::pages::detail_advice;
use crate::tui::pages::detail_assessment;
use crate::tui::pages::detail_event;
use crate::tui::pages::detail_log;
use crate::tui::pages::detail_metadata;
use crate::tui::pages::detail_verdict;
use crate::tui::state::event_rows;
use crate::tui::state::{Page, State};
use crate::view::{GroupView, MemberView, PartitionView, Rates};
use crate::wording::figures::{
    drain_range, duration, likely_time, outlook, plural, rate as rate_words, ratio, variation,
};
use crate::wording::group_summary;
use crate::wording::member;
use crate::wording::rebalance;
use crate::wording::verdict::{self, lag_words};

/// The entries of a page.
pub(super) fn entries(state: &State, page: &Page) -> Vec<Entry> {
    let look = &state.look;
    let gone = || vec![Entry::text("No longer listed.")];
    match page {
        Page::Help | Page::Log | Page::Metadata(_) | Page::WhatIf => Vec::new(),
        Page::Group(id) => state.group(id).map_or_else(gone, |group| of_group(state, group, look)),
        Page::Member(id, member) => {
            let group = state.group(id);
            let place = group.and_then(|group| group.members.iter().position(|known| known.id == *member));
            group.zip(place).map_or_else(gone, |(group, place)| of_member(state, group, place, look))
        }
        Page::Partition(id, topic, number) => {
            let group = state.group(id);
            let found = group.and_then(|group| {
                let same = |known: &PartitionView| known.topic == *topic && known.partition == *number;
                Some((group, group.partitions.iter().position(same)?))
            });
            found.map_or_else(gone, |(group, place)| of_partition(state, group, place, look))
        }
        Page::Event(key) => {
            event_rows::find(&state.view, key).map_or_else(gone, |event| detail_event::entries(state, &event))
        }
        Page::Problem((scope, missing)) => {
            let same = |problem: &&crate::model::Problem| problem.scope == *scope && problem.missing == *missing;
            state.view.problems.iter().find(same).map_or_else(gone, |problem| {
                vec![
                    Entry::title("Problem"),
                    Entry::new("what", problem.scope.to_string()),
                    Entry::new("missing", problem.missing().into_owned()),
                    Entry::new("cause", problem.cause.to_string()),
                    Entry::new(
                        "what would help",
                        problem.remedy().map_or_else(|| "unknown".to_owned(), std::borrow::Cow::into_owned),
                    ),
                    Entry::new("for", duration(state.since(problem.since))),
                ]
            })
        }
    }
}

fn age(state: &State, at: Option<At>) -> String {
    at.map_or_else(|| "never".to_owned(), |at| format!("{} ago", duration(state.since(at))))
}

fn or_unknown(name: Option<&Name>) -> String {
    name.map_or_else(|| "unknown".to_owned(), ToString::to_string)
}

fn of_group(state: &State, group: &GroupView, look: &Look) -> Vec<Entry> {
    let evidence = match group.evidence {
        Evidence::Admin => "admin calls",
        Evidence::Log => "the coordinator log",
    };
    let coordinator = group.coordinator.map_or_else(|| "unknown".to_owned(), |id| format!("broker {id}"));
    let mut entries = if state.is_fresh_group(group) { detail_advice::first_step(group, look) } else { Vec::new() };
    entries.extend([Entry::title("Group"), Entry::new("id", group.id.to_string())]);
    entries.extend(
        group
            .ownership()
            .into_iter()
            .flat_map(Ownership::labeled_owner_and_runbook)
            .map(|(key, it)| Entry::new(key, it.to_string())),
    );
    let summary = group_summary::summary(group, state.is_fresh_group(group), state.wall(), look);
    entries.extend(summary.fields().map(|(label, text)| Entry::new(label.to_lowercase(), text)));
    entries.extend(detail_advice::what_changed(group, state.wall(), look));
    // Old figures must not read as an answer.
    if state.is_fresh_group(group) {
        entries.extend(detail_assessment::of_group(group, &state.view, look));
    }
    entries.extend(detail_verdict::of_judgement(group, &group.judgement, state.is_fresh_group(group), look));
    entries.extend(detail_verdict::of_incidents(group, state.view.now));
    entries.extend(detail_verdict::of_history(group, state.view.now));
    entries.push(detail_verdict::of_thresholds(group));
    entries.push(detail_verdict::of_storm(group));
    entries.extend(detail_advice::of_group(group, look));
    entries.extend([
        Entry::title("Facts"),
        Entry::new("type", group.kind.to_string()),
        Entry::new("state", group.state.to_string()),
        Entry::new("assignor", or_unknown(group.assignor.as_ref())),
        Entry::new("coordinator", coordinator),
        Entry::new("known from", evidence),
        Entry::new("history", rebalance::since(&group.rebalances, state.wall(), &state.look.zone)),
        Entry::new("members read", age(state, state.view.described_at(group))),
        Entry::new("commits read", age(state, state.view.commits_at(group))),
        Entry::new("members", format!("{}, {} idle", group.members_now(), group.idle)),
    ]);
    if group.last_generation {
        let words = "those of the last generation; the log does not show yet who joins now";
        entries.push(Entry::new("members shown", words));
    }
    if let Some(needs) = verdict::needs(&group.kind) {
        entries.push(Entry::new("to see more", needs));
    }
    entries.extend(detail_log::of_group(state, group));
    if group.kind.reads_partitions() {
        entries.extend(of_lag(group, look));
    }
    if let Some(metrics) = &group.metrics {
        entries.push(Entry::title("Assignment now"));
        entries.extend(of_metrics(metrics));
        entries.extend(group.drains.iter().flat_map(|drains| of_drains(group, drains)));
        entries.extend(group.drain_range.map(of_drain_range));
    }
    if let Some(plan) = group.plan() {
        entries.extend(of_plan(group, plan));
    }
    entries.extend(detail_metadata::of_group(state, group));
    if let Some(configs) = &group.configs {
        entries.push(Entry::title("Configuration"));
        entries.extend(configs.iter().map(|(key, value)| Entry::new(look.name(key, 60), look.name(value, 60))));
    }
    if !group.problems.is_empty() {
        entries.push(Entry::title("Problems"));
        entries.extend(group.problems.iter().map(|problem| Entry::new("", problem.to_string())));
    }
    entries
}

/// The group's lag, and the partitions that it does not include.
fn of_lag(group: &GroupView, look: &Look) -> Vec<Entry> {
    let mut entries = vec![Entry::title("Lag")];
    let totals = &group.totals;
    let lag = format!("{}{}", verdict::bound(totals, look), totals.lag);
    let lag = if totals.has_known() { lag } else { "unknown".to_owned() };
    entries.push(Entry::new("total", lag));
    if totals.doubtful > 0 {
        let doubtful =
            format!("{} records may not exist: transaction markers, compaction, a slow broker", totals.doubtful);
        entries.push(Entry::new("uncertain", doubtful));
    }
    entries.push(detail_verdict::of_time_lag(group.time_lag));
    if totals.shared > 0 {
        entries.push(Entry::new("backlog", format!("{} records not acknowledged yet", totals.backlog)));
    }
    let known = totals.known + totals.shared;
    entries.push(Entry::new("partitions", format!("{known} of {} known", group.partitions.len())));
    let others = totals.exceptions();
    entries.extend(others.into_iter().map(|(state, count)| Entry::new(state, plural(count, "partition"))));
    if totals.lost > 0 {
        entries.push(Entry::new("lost", format!("{} records, deleted before they were read", totals.lost)));
    }
    entries
}

/// The planned assignment: its metrics, how to get there, and what the plan assumes.
fn of_plan(group: &GroupView, plan: &PlanView) -> Vec<Entry> {
    let mut entries = vec![Entry::title(format!("Assignment under {}", plan.assignor))];
    entries.extend(of_metrics(&plan.metrics));
    entries.extend(of_drains(group, &plan.drains));
    entries.extend(group.planned_drain_range().map(|range| Entry::new("likely", likely_time(range))));
    entries.push(Entry::new("moves", plan.moves.to_string()));
    let points = plan.frontier.iter().map(|point| format!("{}: {}", point.moves, point.largest_lag));
    let points: Vec<String> = points.collect();
    if points.len() > 1 {
        entries.push(Entry::new("largest lag by moves", points.join(", ")));
    }
    entries.push(Entry::new("availability", plan.fit.words()));
    let change = PlannedChange::Assignor(plan.assignor, plan.question.members.max(0).unsigned_abs() as usize);
    let setting = detail_advice::instruction(group, &change).filter(|_| plan.fit != Fit::NotThisProtocol);
    entries.extend(setting.map(|setting| Entry::new("set", setting)));
    entries.extend(plan.notes.iter().map(|note| Entry::new("note", note.clone())));
    entries.extend(of_assumptions(plan));
    entries
}

fn of_metrics(metrics: &Metrics) -> Vec<Entry> {
    vec![
        Entry::new("largest member lag", metrics.largest_lag.to_string()),
        Entry::new("max/mean", ratio(metrics.lag_over_mean)),
        Entry::new("variation (cv)", variation(metrics.lag_variation)),
        Entry::new("idle members", metrics.idle.to_string()),
        Entry::new("lower bound", format!("{}: no assignment can do better", metrics.lower_bound)),
    ]
}

fn of_drain_range(range: (std::time::Duration, std::time::Duration)) -> Entry {
    Entry::new("drain range", drain_range(range))
}

/// The time until the lag is gone, what the forecast is based on, and how even the lags are until then.
fn of_drains(group: &GroupView, drains: &DrainView) -> Vec<Entry> {
    let mut words = vec![drains.group.to_string()];
    let called = |place| member::label_at(group, Some(place)).map_or_else(String::new, |label| label.to_string());
    words.extend(drains.why(called));
    words.push(format!("capacity of {} of {} members measured", drains.measured, drains.of));
    words.extend(drains.rebalance.map(|time| format!("includes {} for the rebalance", duration(time))));
    let mut entries = vec![Entry::new("drains", words.join("; "))];
    for (time, later) in AHEAD.into_iter().zip(drains.ahead) {
        let later = later.map_or_else(|| "unknown".to_owned(), outlook);
        entries.push(Entry::new(format!("largest in {}", duration(time)), later));
    }
    entries
}

/// The rates, with the time over which they were measured.
fn of_rates(rates: Rates) -> [Entry; 2] {
    let words = |rate: Option<crate::evidence::Rate>| match rate {
        None => "not enough data yet".to_owned(),
        Some(per) => format!("{} records per second, over {}", rate_words(rate), duration(per.window)),
    };
    [Entry::new("written", words(rates.written)), Entry::new("consumed", words(rates.consumed))]
}

fn of_assumptions(plan: &PlanView) -> impl Iterator<Item = Entry> {
    plan.assumptions.iter().map(|assumption| Entry::new("assumes", assumption.clone()))
}

fn of_member(state: &State, group: &GroupView, place: usize, look: &Look) -> Vec<Entry> {
    let Some(member) = group.members.get(place) else { return Vec::new() };
    let mut entries = vec![
        Entry::title("Member"),
        Entry::new("group", group.id.to_string()),
        Entry::new("name", member.name().to_string()),
        Entry::new("id", member.id.to_string()),
    ];
    if let Some(instance) = &member.instance_id {
        entries.push(Entry::new("instance id", format!("{instance} (static member)")));
    }
    entries.push(Entry::new("client id", member.client_id.to_string()));
    entries.push(Entry::new("host", member.host.to_string()));
    entries.push(Entry::new("rack", or_unknown(member.rack.as_ref())));
    entries.push(Entry::new(
        "subscribes to",
        match &member.subscription {
            None => "unknown".to_owned(),
            Some(topics) if topics.is_empty() => "nothing".to_owned(),
            Some(topics) => topics.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "),
        },
    ));
    if member.reconciling {
        entries.push(Entry::new("reconciling", "its partitions differ from its target"));
    }
    entries.extend(detail_log::of_member(group, member));
    entries.extend(member::idle(member).map(|reason| Entry::new("idle", reason)));
    if !group.kind.reads_partitions() {
        return entries;
    }
    entries.extend(detail_verdict::of_judgement(group, &member.judgement, state.is_fresh_group(group), look));
    entries.extend(detail_advice::of_group(group, look));
    entries.push(Entry::title("Now"));
    entries.extend(held(state, group, member, look));
    if let Some((plan, planned)) = group.plan().and_then(|plan| Some((plan, plan.members.get(place)?))) {
        entries.push(Entry::title(format!("Under {}", plan.assignor)));
        entries.push(Entry::new("partitions", planned.partitions.to_string()));
        entries.push(Entry::new("lag", planned.lag.to_string()));
        entries.push(Entry::new("drains", planned.drain.to_string()));
        let mine = |owner: Option<usize>| owner == Some(place);
        let changed = |gained: bool| {
            let moved = group.partitions.iter().enumerate().filter(move |(place, partition)| {
                let (before, after) = (mine(partition.owner), mine(group.planned_owner(*place)));
                before != after && after == gained
            });
            moved.map(|(_, partition)| format!("{}-{}", partition.topic, partition.partition)).collect::<Vec<_>>()
        };
        if planned.gained > 0 {
            entries.push(Entry::new("gains", format!("{}: {}", planned.gained, changed(true).join(", "))));
        }
        if planned.lost > 0 {
            entries.push(Entry::new("gives away", format!("{}: {}", planned.lost, changed(false).join(", "))));
        }
        entries.extend(of_assumptions(plan));
    }
    entries
}

fn held(state: &State, group: &GroupView, member: &MemberView, look: &Look) -> Vec<Entry> {
    let Some(places) = &member.partitions else {
        return vec![Entry::new("partitions", format!("unknown: {}", member::unreadable(member)))];
    };
    let mut entries = vec![Entry::new("partitions", places.len().to_string())];
    // Several members of a share group may read the same partition, so its backlog belongs to none of them.
    if group.kind != GroupKind::Share {
        entries.push(Entry::new("lag", {
            let bound = verdict::bound(&member.totals, look);
            format!("{bound}{} {}", member.totals.lag, verdict::besides(&member.totals))
        }));
        entries.push(detail_verdict::of_time_lag(member.time_lag));
    }
    entries.extend(of_rates(member.rates));
    let capacity = member.capacity.map_or_else(
        || match member.capacity_at_least {
            Some(least) => format!("at least {least:.0} records per second; only a backlog shows how much more"),
            None => "unknown: it had no backlog yet".to_owned(),
        },
        |capacity| format!("{capacity:.0} records per second, its recent throughput while it had a backlog"),
    );
    entries.push(Entry::new("capacity", capacity));
    entries.push(Entry::new("drains", member.drain.to_string()));
    entries.extend(member.drain_range.map(of_drain_range));
    for partition in places.iter().filter_map(|place| group.partitions.get(*place)) {
        let name = format!("  {}-{}", look.name(&partition.topic, 60), partition.partition);
        entries.push(Entry::new(name, figure(state, partition)));
    }
    entries
}

/// The partition's lag, and its state if that is more than "known".
fn figure(state: &State, partition: &PartitionView) -> String {
    let words = lag_words(partition, state.view.now);
    match partition.lag.records() {
        Some(lag) if words == "known" => lag.to_string(),
        Some(lag) => format!("{lag} ({words})"),
        None => words,
    }
}

fn of_partition(state: &State, group: &GroupView, place: usize, look: &Look) -> Vec<Entry> {
    let partition = &group.partitions[place];
    let offset = |offset: Option<i64>| offset.map_or_else(|| "unknown".to_owned(), |offset| offset.to_string());
    let member = |place| match member::label_at(group, place) {
        Some(label) => label.to_string(),
        None => "unassigned".to_owned(),
    };
    let mut entries = vec![
        Entry::title("Partition"),
        Entry::new("topic", partition.topic.to_string()),
        Entry::new("partition", partition.partition.to_string()),
        Entry::new("group", group.id.to_string()),
        Entry::new("log start", offset(partition.start)),
        match partition.share {
            Some(share) => Entry::new("share start", offset(share.start)),
            None => {
                Entry::new("commit", partition.commit.map_or_else(|| "none".to_owned(), |commit| commit.to_string()))
            }
        },
        Entry::new("log end", offset(partition.end)),
        Entry::new("lag", figure(state, partition)),
    ];
    let PartitionRates { written, consumed, in_flight, .. } = partition.rates;
    entries.extend(of_rates(Rates { written, consumed }));
    if in_flight && partition.lag.readable().is_some_and(|lag| lag > 0) {
        entries.push(Entry::new("backlog", "none: its lag is in flight between two commits"));
    }
    if let Some(raw) = partition.raw() {
        entries.push(Entry::new("end - commit", raw.to_string()));
    }
    if group.kind != GroupKind::Unknown {
        entries.push(Entry::new("owner now", member(partition.owner)));
    }
    if let Some(plan) = group.plan() {
        entries.push(Entry::new(format!("under {}", plan.assignor), member(group.planned_owner(place))));
    }
    entries.extend(detail_verdict::of_judgement(group, &partition.judgement, state.is_fresh_group(group), look));
    entries.push(detail_verdict::of_thresholds(group));
    entries.push(detail_verdict::of_time_lag(partition.time_lag));
    entries.extend(detail_verdict::of_signs(partition, state.view.now));
    entries.extend(detail_advice::of_group(group, look));
    entries
}
