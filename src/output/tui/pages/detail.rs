//! Detail pages of members, partitions and problems: keys and values, with full names and full figures.

use crate::diagnosis::evidence::{PartitionRates, PartitionView, Rates};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::view::GroupView;
use crate::model::{GroupKind, Name};
use crate::output::look::Look;
use crate::output::tui::pages::{
    Entry, detail_advice, detail_event, detail_group, detail_log, detail_plan, detail_verdict,
};
use crate::output::tui::state::event_rows;
use crate::output::tui::state::{Page, State};
use crate::output::wording::figures::{drain_range, duration, rate as rate_words};
use crate::output::wording::member;
use crate::output::wording::verdict::{self, lag_words};

/// The entries of a page.
pub(super) fn entries(state: &State, page: &Page) -> Vec<Entry> {
    let look = &state.look;
    let gone = || vec![Entry::text("No longer listed.")];
    match page {
        Page::Help | Page::FullHelp | Page::Log | Page::Metadata(_) | Page::WhatIf | Page::Sample(..) => Vec::new(),
        Page::Group(id) => state.group(id).map_or_else(gone, |group| detail_group::entries(state, group)),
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

fn or_unknown(name: Option<&Name>) -> String {
    name.map_or_else(|| "unknown".to_owned(), ToString::to_string)
}

fn of_drain_range(range: (std::time::Duration, std::time::Duration)) -> Entry {
    Entry::new("drain range", drain_range(range))
}

/// The rates, with the time over which they were measured.
fn of_rates(rates: Rates) -> [Entry; 2] {
    let words = |rate: Option<crate::diagnosis::evidence::Rate>| match rate {
        None => "not enough data yet".to_owned(),
        Some(per) => format!("{} records per second, over {}", rate_words(rate), duration(per.window)),
    };
    [Entry::new("written", words(rates.written)), Entry::new("consumed", words(rates.consumed))]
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
    if let Some(found) = &member.host_name {
        let doubt = found.gateway().map_or_default(|_| ": members from other hosts seem to share its address");
        entries.push(Entry::new("host name", format!("{}{doubt}", found.label())));
        entries.extend(found.namespace.as_ref().map(|namespace| Entry::new("namespace", namespace.to_string())));
    }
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
        entries.push(Entry::new("lag", planned.lag_sum().cell(look.glyphs().at_least, |lag| lag.to_string())));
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
        entries.extend(detail_plan::of_assumptions(plan));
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
    entries.extend(detail_verdict::of_judgement(
        group,
        group.judgement_of(partition),
        state.is_fresh_group(group),
        look,
    ));
    entries.push(detail_verdict::of_thresholds(group));
    entries.push(detail_verdict::of_time_lag(partition.time_lag));
    entries.extend(detail_verdict::of_signs(partition, state.view.now));
    entries.extend(detail_advice::of_group(group, look));
    entries
}
