//! Details that only `__consumer_offsets` has: epochs, which partitions a member waits for, timeouts and tasks. Also
//! how much of that log lagtop has read.

use std::time::Duration;

use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::view::{GroupView, View};
use crate::model::{Evidence, GroupKind, LogGap, LogProgress, MemberEpoch, MemberLog, Scope, TopicPartitions};
use crate::output::tui::pages::Entry;
use crate::output::tui::state::State;
use crate::output::wording::figures::duration;
use crate::output::wording::member;

/// A short reason why the log cannot describe a group at the moment.
pub(crate) fn gap_word(gap: LogGap) -> &'static str {
    match gap {
        LogGap::CatchingUp => "log catching up",
        LogGap::Held => "log held",
        LogGap::Failed => "log not readable",
    }
}

fn gap_sentence(gap: LogGap) -> &'static str {
    match gap {
        LogGap::CatchingUp => "still reading its partition of the log; showing the admin calls until then",
        LogGap::Held => "an open transaction holds its partition of the log; showing the admin calls until it ends",
        LogGap::Failed => "cannot read or decode its records in the log; showing the admin calls",
    }
}

/// Why `__consumer_offsets` is not read.
fn unread(view: &View) -> String {
    let log = |scope: &Scope| matches!(scope, Scope::Topic(topic) if topic.raw() == "__consumer_offsets");
    let problem = view.problems.iter().find(|problem| log(&problem.scope));
    match problem {
        Some(problem) => match problem.remedy() {
            Some(remedy) => format!("{} ({remedy})", problem.cause),
            None => problem.cause.to_string(),
        },
        None => "--coordinator-log is off, or lagtop has not started reading".to_owned(),
    }
}

/// The text for a fact that the log does not have. A log that was not read whole may have it further back.
fn untold(view: &View, group: &GroupView) -> String {
    match (&view.log, group.log_gap) {
        (_, Some(gap)) => format!("unknown: {}", gap_sentence(gap)),
        (None, None) => format!("unknown: {}", unread(view)),
        (Some(log), None) if group.evidence == Evidence::Log => match back(log) {
            Some(back) => format!("not in the {back}"),
            None => "none".to_owned(),
        },
        (Some(_), None) => "unknown".to_owned(),
    }
}

/// How far back the log was read, or `None` if it was read whole.
fn back(log: &LogProgress) -> Option<String> {
    if log.whole {
        return None;
    }
    let last = |millis| format!("last {}", duration(Duration::from_millis(millis)));
    Some(log.history_ms.map_or_else(|| "newest records".to_owned(), last))
}

/// The group's epochs, and how much of the log was read.
pub(crate) fn of_group(state: &State, group: &GroupView) -> Vec<Entry> {
    let view = &state.view;
    let epoch = |epoch: Option<i32>| epoch.map_or_else(|| untold(view, group), |epoch| epoch.to_string());
    let mut entries = Vec::new();
    match group.kind {
        GroupKind::Consumer | GroupKind::Share | GroupKind::Streams => {
            entries.push(Entry::new("group epoch", epoch(group.epoch)));
            let behind = group.assignment_epoch.is_some() && group.assignment_epoch < group.epoch;
            let behind = if behind { "; computing a new target" } else { "" };
            entries.push(Entry::new("assignment epoch", format!("{}{behind}", epoch(group.assignment_epoch))));
            let is_recorded = group.evidence == Evidence::Log && view.log.as_ref().is_none_or(|log| log.whole);
            let hash = match (group.stored_hash, group.epoch) {
                (Some(hash), _) => format!("{hash:016x}"),
                (None, Some(_)) if is_recorded => "none: no topics, or a broker older than 4.1".to_owned(),
                (None, _) => untold(view, group),
            };
            entries.push(Entry::new("stored hash", hash));
            if group.kind == GroupKind::Streams {
                entries.push(Entry::new("topology epoch", epoch(group.topology_epoch)));
            }
        }
        GroupKind::Classic | GroupKind::Other(_) => entries.push(Entry::new("generation", epoch(group.epoch))),
        GroupKind::Unknown | GroupKind::ShareOrStreams => {}
    }
    if is_mixed(group) {
        let classic = group.members.iter().filter(|member| speaks_classic(member)).count();
        let all = group.members.len();
        entries.push(Entry::new("protocols", format!("{classic} of {all} members still speak the classic protocol")));
    }
    let mut read: Vec<String> = group.log_gap.map(|gap| gap_sentence(gap).to_owned()).into_iter().collect();
    match &view.log {
        Some(log) => read.extend(of_log(log)),
        None => read.push(format!("not read: {}", unread(view))),
    }
    entries.push(Entry::new("coordinator log", read.join("; ")));
    entries
}

fn of_log(log: &LogProgress) -> Vec<String> {
    let mut facts = vec![format!("{} of {} partitions read to the end", log.caught_up, log.partitions)];
    if !log.held.is_empty() {
        let held: Vec<String> = log.held.iter().map(ToString::to_string).collect();
        facts.push(format!("open transactions hold partitions {}", held.join(", ")));
    }
    facts.extend(back(log).map(|back| format!("only the {back}, without {} older offsets", log.skipped)));
    let odd = [(log.dropped, "skipped"), (log.unknown, "of an unknown type or version"), (log.damaged, "damaged")];
    let odd = odd.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!(", {count} {what}"));
    facts.push(format!("{} records read{}", log.read, odd.collect::<String>()));
    facts
}

fn speaks_classic(member: &MemberView) -> bool {
    member.log.as_ref().is_some_and(|log| log.classic_protocol)
}

/// Whether a KIP-848 group still has members that speak the classic protocol.
fn is_mixed(group: &GroupView) -> bool {
    group.kind == GroupKind::Consumer && group.members.iter().any(speaks_classic)
}

/// What the log knows about a member, including the partitions that it waits for.
pub(crate) fn of_member(group: &GroupView, member: &MemberView) -> Vec<Entry> {
    let mut entries = Vec::new();
    entries.extend(member.awaits.iter().flatten().filter_map(|place| {
        let partition = group.partitions.get(*place)?;
        let holder = match member::label_at(group, partition.owner) {
            Some(holder) => format!("still held by {holder}"),
            None => "unassigned".to_owned(),
        };
        Some(Entry::new("waits for", format!("{}-{}, {holder}", partition.topic, partition.partition)))
    }));
    let Some(log) = &member.log else { return entries };
    if is_mixed(group) {
        let protocol = if log.classic_protocol { "classic, in a KIP-848 group" } else { "consumer (KIP-848)" };
        entries.push(Entry::new("protocol", protocol));
    }
    entries.extend(of_log_member(group, log));
    entries
}

fn of_log_member(group: &GroupView, log: &MemberLog) -> Vec<Entry> {
    let mut entries = Vec::new();
    if let Some(epoch) = log.epoch {
        let text = match (epoch, group.epoch) {
            (MemberEpoch::AWAY, _) => "-2 (static member, away)".to_owned(),
            (epoch, Some(group)) if epoch.0 != group => format!("{epoch}; the group is at {group}"),
            (epoch, _) => epoch.to_string(),
        };
        entries.push(Entry::new("member epoch", text));
    }
    if log.waits {
        entries.push(Entry::new("waits", "for partitions that other members still have"));
    }
    let to_give_up = listed(&log.pending_revocation, "-");
    if !to_give_up.is_empty() {
        entries.push(Entry::new("has to give up", to_give_up));
    }
    if let Some(regex) = &log.regex {
        entries.push(Entry::new("subscribes by regex", regex.to_string()));
    }
    if let Some(assignor) = &log.assignor {
        entries.push(Entry::new("asks for assignor", assignor.to_string()));
    }
    for (name, millis) in [("rebalance timeout", log.rebalance_timeout_ms), ("session timeout", log.session_timeout_ms)]
    {
        if let Some(millis) = millis.and_then(|millis| u64::try_from(millis).ok()) {
            entries.push(Entry::new(name, duration(Duration::from_millis(millis))));
        }
    }
    if let Some(tasks) = &log.tasks {
        entries.push(Entry::new("process", tasks.process.to_string()));
        for (name, tasks) in
            [("active tasks", &tasks.active), ("standby tasks", &tasks.standby), ("warm-up tasks", &tasks.warmup)]
        {
            let tasks = listed(tasks, "_");
            entries.push(Entry::new(name, if tasks.is_empty() { "none".to_owned() } else { tasks }));
        }
    }
    entries
}

/// Partitions such as `orders-0, orders-1`, or tasks as Kafka Streams writes them, such as `0_1`.
fn listed(topics: &TopicPartitions, between: &str) -> String {
    let all = topics.iter().flat_map(|(topic, numbers)| numbers.iter().map(move |number| (topic, number)));
    all.map(|(topic, number)| format!("{topic}{between}{number}")).collect::<Vec<_>>().join(", ")
}
