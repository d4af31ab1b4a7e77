//! Rebalances, other events, and what only the coordinator log knows about members, as JSON.

// These are fields of a schema, not states of a machine.
#![allow(clippy::struct_excessive_bools)]

use serde::Serialize;
use serde_json::{Map, Value, json};

use super::host_name::HostNameRow;
use crate::diagnosis::rebalances::{
    COMPARED, Cause, CauseKind, Certainty, Compared, Cost, DepartedMember, DepartureEvidence, GroupEvent,
    GroupEventKind, HourlyCost, MemberIdentity, Members, Moves, Ongoing, Rebalance, RebalanceSummary, Took, Waiting,
};
use crate::diagnosis::view::GroupView;
use crate::model::{Evidence, MemberEpoch, MemberLog, Name, Tasks, TopicPartitions, millis, rfc3339};

/// The most rebalances and events that are listed for a group.
const LISTED: usize = 20;

#[derive(Debug, Serialize)]
pub(super) struct Rebalances {
    /// `null` if nothing is known about the group's past.
    since: Option<String>,
    /// `log` or `polling`. With `polling`, every count is a lower bound.
    evidence: &'static str,
    per_5min: usize,
    per_hour: usize,
    /// `per_5min` and `per_hour` are lower bounds.
    lower_bound: bool,
    /// The number of rebalances since `since`.
    total: usize,
    total_lower_bound: bool,
    /// Why events of its past are missing, in words.
    missing: Option<String>,
    storm: bool,
    /// The newest rebalances belong to a rolling restart, which is no storm.
    rolling_restart: Option<RestartRow>,
    missed_per_hour: u32,
    not_stable_share: Option<f64>,
    not_stable_at_least: bool,
    /// The rebalances in each minute of the last hour, oldest first.
    per_minute: Vec<u32>,
    clock_ahead_ms: Option<u64>,
    /// What the rebalances of the last hour cost.
    cost_per_hour: Option<HourlyCostRow>,
    ongoing: Option<OngoingRow>,
    /// Newest first.
    newest: Vec<RebalanceRow>,
    /// How many older ones there are. `total` includes them.
    not_listed: usize,
}

#[derive(Debug, Serialize)]
struct HourlyCostRow {
    moved: usize,
    paused: usize,
    would_move: Option<Map<String, Value>>,
    not_consumed: Option<u64>,
    /// `not_consumed` leaves out some rebalances.
    at_least: bool,
}

#[derive(Debug, Serialize)]
struct CostRow {
    paused: Option<usize>,
    would_move: Option<Map<String, Value>>,
    not_consumed: Option<u64>,
}

#[derive(Debug, Serialize)]
struct RestartRow {
    members: usize,
    rebalances: usize,
}

#[derive(Debug, Serialize)]
struct OngoingRow {
    began: Option<String>,
    lasting_ms: u64,
    at_least: bool,
    from: Option<i32>,
    to: Option<i32>,
    bumps: u32,
    causes: Vec<CauseRow>,
    beside: Vec<CauseRow>,
    joined: MemberRows<WhoRow>,
    gone: MemberRows<GoneRow>,
    waits_for: Vec<WaitingRow>,
}

#[derive(Debug, Serialize)]
pub(super) struct RebalanceRow {
    evidence: &'static str,
    /// Partition and offset in the coordinator log.
    log: Option<(i32, i64)>,
    began: Option<String>,
    ended: Option<String>,
    took_ms: u64,
    /// `exact`, `about` (give or take `took_error_ms`), `at_least`.
    took: &'static str,
    took_error_ms: Option<u64>,
    from: Option<i32>,
    to: Option<i32>,
    missed: u32,
    bumps: u32,
    causes: Vec<CauseRow>,
    /// Changes at the same time that did not trigger the rebalance.
    beside: Vec<CauseRow>,
    joined: MemberRows<WhoRow>,
    gone: MemberRows<GoneRow>,
    moves: Option<MovesRow>,
    cost: Option<CostRow>,
    emptied: bool,
    partial: bool,
}

#[derive(Debug, Serialize)]
struct CauseRow {
    cause: &'static str,
    certainty: &'static str,
    at: Option<String>,
    /// In words.
    text: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    members: Option<usize>,
    #[serde(skip_serializing_if = "Option::is_none")]
    topic: Option<Name>,
    /// A hash, an assignor or a number of partitions, as text.
    #[serde(skip_serializing_if = "Option::is_none")]
    from: Option<Name>,
    #[serde(skip_serializing_if = "Option::is_none")]
    to: Option<Name>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    added: Vec<Name>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    removed: Vec<Name>,
}

#[derive(Debug, Serialize)]
struct MemberRows<T> {
    count: usize,
    list: Vec<T>,
}

#[derive(Debug, Serialize)]
struct WhoRow {
    member: Name,
    instance_id: Option<Name>,
    client_id: Name,
    host: Name,
    #[serde(flatten)]
    host_name: HostNameRow,
}

#[derive(Debug, Serialize)]
struct GoneRow {
    #[serde(flatten)]
    who: WhoRow,
    why: WhyRow,
}

#[derive(Debug, Serialize)]
struct WhyRow {
    verdict: &'static str,
    certainty: &'static str,
    last_commit_before_ms: Option<u64>,
    /// The time may be shorter by this much.
    last_commit_error_ms: u64,
    idle: bool,
    lag_waiting: Option<bool>,
    went_on: bool,
    was_away: bool,
    rebalance_timeout_ms: Option<u64>,
    session_timeout_ms: Option<u64>,
    /// The session timeout is the broker's default.
    session_default: bool,
    back_after_ms: Option<u64>,
}

#[derive(Debug, Serialize)]
struct WaitingRow {
    #[serde(flatten)]
    who: WhoRow,
    epoch: Option<MemberEpoch>,
    settled: bool,
}

#[derive(Debug, Serialize)]
struct MovesRow {
    moved: usize,
    taken: usize,
    dropped: usize,
    of: usize,
    list: Vec<MoveRow>,
}

#[derive(Debug, Serialize)]
struct MoveRow {
    topic: Name,
    partition: i32,
    from: Option<WhoRow>,
    to: Option<WhoRow>,
}

#[derive(Debug, Serialize)]
pub(super) struct EventRow {
    event: &'static str,
    at: Option<String>,
    log: Option<(i32, i64)>,
    /// In words.
    text: String,
    /// The event's figures, by name.
    #[serde(flatten)]
    figures: Map<String, Value>,
}

#[derive(Debug, Serialize)]
pub(super) struct MemberLogRow {
    epoch: Option<MemberEpoch>,
    pending_revocation: TopicPartitions,
    waits: bool,
    regex: Option<Name>,
    assignor: Option<Name>,
    rebalance_timeout_ms: Option<i32>,
    session_timeout_ms: Option<i32>,
    /// The group is a KIP-848 group, but this member still uses the classic protocol.
    classic_protocol: bool,
    tasks: Option<Tasks>,
}

pub(super) fn rows(group: &GroupView) -> Rebalances {
    let view = &group.rebalances;
    let frequency = &view.frequency;
    Rebalances {
        since: view.since.and_then(rfc3339),
        evidence: evidence(view.evidence),
        per_5min: frequency.per_5min,
        per_hour: frequency.per_hour,
        lower_bound: view.lower_bound,
        total: view.total,
        total_lower_bound: view.total_lower_bound,
        missing: view.missing.map(|why| why.to_string()),
        storm: frequency.storm.is_some(),
        rolling_restart: group
            .rolling_restart()
            .map(|restart| RestartRow { members: restart.members, rebalances: restart.rebalances }),
        missed_per_hour: frequency.missed_per_hour,
        not_stable_share: frequency.not_stable_share,
        not_stable_at_least: frequency.not_stable_at_least,
        per_minute: frequency.strip.clone(),
        clock_ahead_ms: view.clock_ahead.map(millis),
        cost_per_hour: view.cost.as_ref().map(cost_per_hour),
        ongoing: view.ongoing.as_ref().map(ongoing),
        newest: view.list.iter().take(LISTED).map(|rebalance| row(rebalance)).collect(),
        not_listed: view.total.saturating_sub(view.list.len().min(LISTED)),
    }
}

pub(super) fn events(view: &RebalanceSummary) -> Vec<EventRow> {
    view.side.iter().take(LISTED).map(|happening| event(happening)).collect()
}

pub(super) fn member_log(log: &MemberLog) -> MemberLogRow {
    MemberLogRow {
        epoch: log.epoch,
        pending_revocation: log.pending_revocation.clone(),
        waits: log.waits,
        regex: log.regex.clone(),
        assignor: log.assignor.clone(),
        rebalance_timeout_ms: log.rebalance_timeout_ms,
        session_timeout_ms: log.session_timeout_ms,
        classic_protocol: log.classic_protocol,
        tasks: log.tasks.clone(),
    }
}

fn ongoing(ongoing: &Ongoing) -> OngoingRow {
    OngoingRow {
        began: ongoing.began.and_then(rfc3339),
        lasting_ms: millis(ongoing.lasting),
        at_least: ongoing.at_least,
        from: ongoing.from,
        to: ongoing.to,
        bumps: ongoing.bumps,
        causes: ongoing.causes.iter().map(cause).collect(),
        beside: ongoing.beside.iter().map(cause).collect(),
        joined: members(&ongoing.joined, |joined| who(joined)),
        gone: members(&ongoing.gone, gone),
        waits_for: ongoing.waits_for.iter().map(waiting).collect(),
    }
}

pub(super) fn row(rebalance: &Rebalance) -> RebalanceRow {
    let (took, error) = match rebalance.took {
        Took::Exact(_) => ("exact", None),
        Took::About { error, .. } => ("about", Some(error)),
        Took::AtLeast(_) => ("at_least", None),
    };
    RebalanceRow {
        evidence: evidence(rebalance.evidence()),
        log: rebalance.log,
        began: rfc3339(rebalance.began),
        ended: rfc3339(rebalance.ended),
        took_ms: millis(rebalance.took.known()),
        took,
        took_error_ms: error.map(millis),
        from: rebalance.from,
        to: rebalance.to,
        missed: rebalance.missed,
        bumps: rebalance.bumps,
        causes: rebalance.causes.iter().map(cause).collect(),
        beside: rebalance.beside.iter().map(cause).collect(),
        joined: members(&rebalance.joined, |joined| who(joined)),
        gone: members(&rebalance.gone, gone),
        moves: rebalance.moves.as_ref().map(moves),
        cost: rebalance.cost.as_ref().map(cost),
        emptied: rebalance.emptied,
        partial: rebalance.partial,
    }
}

fn cost(cost: &Cost) -> CostRow {
    CostRow {
        paused: cost.paused,
        would_move: cost.would_move.as_ref().map(by_assignor),
        not_consumed: cost.not_consumed,
    }
}

fn cost_per_hour(cost: &HourlyCost) -> HourlyCostRow {
    HourlyCostRow {
        moved: cost.moved,
        paused: cost.paused,
        would_move: cost.would_move.as_ref().map(by_assignor),
        not_consumed: cost.not_consumed,
        at_least: cost.at_least,
    }
}

fn by_assignor(moves: &Compared) -> Map<String, Value> {
    COMPARED.iter().zip(moves).map(|(assignor, moves)| (assignor.to_string(), json!(moves))).collect()
}

fn cause(cause: &Cause) -> CauseRow {
    let mut row = CauseRow {
        cause: cause.kind.name(),
        certainty: certainty(cause.certainty),
        at: rfc3339(cause.wall),
        text: cause.to_string(),
        members: None,
        topic: None,
        from: None,
        to: None,
        added: Vec::new(),
        removed: Vec::new(),
    };
    let text = |number: &dyn ToString| Some(Name::from(number.to_string()));
    match &cause.kind {
        CauseKind::Joined { members, .. } | CauseKind::Left { members, .. } => row.members = Some(*members),
        CauseKind::Subscription { members, added, removed, .. } => {
            (row.members, row.added, row.removed) = (Some(*members), added.clone(), removed.clone());
        }
        CauseKind::Metadata { from, to } => {
            (row.from, row.to) = (from.and_then(|from| text(&from)), to.and_then(|to| text(&to)));
        }
        CauseKind::Partitions { topic, from, to } => {
            (row.topic, row.from, row.to) = (Some(topic.clone()), text(from), text(to));
        }
        CauseKind::Assignor { from, to } => (row.from, row.to) = (from.clone(), to.clone()),
        CauseKind::StaticAway(_)
        | CauseKind::StaticBack(_)
        | CauseKind::StaticExpired(_)
        | CauseKind::SecondRound
        | CauseKind::Untold => {}
    }
    row
}

fn members<T, R>(members: &Members<T>, row: impl Fn(&T) -> R) -> MemberRows<R> {
    MemberRows { count: members.count, list: members.list.iter().map(row).collect() }
}

fn who(who: &MemberIdentity) -> WhoRow {
    WhoRow {
        member: who.id.clone(),
        instance_id: who.instance_id.clone(),
        client_id: who.client_id.clone(),
        host: who.host.clone(),
        host_name: who.host_name.as_ref().map_or_default(HostNameRow::from),
    }
}

fn gone(gone: &DepartedMember) -> GoneRow {
    GoneRow { who: who(&gone.who), why: why(&gone.why) }
}

fn why(why: &DepartureEvidence) -> WhyRow {
    WhyRow {
        verdict: why.verdict.name(),
        certainty: certainty(why.certainty()),
        last_commit_before_ms: why.quiet.map(millis),
        last_commit_error_ms: millis(why.quiet_error),
        idle: why.idle,
        lag_waiting: why.lag_waiting,
        went_on: why.went_on,
        was_away: why.was_away,
        rebalance_timeout_ms: why.rebalance_timeout.map(millis),
        session_timeout_ms: why.session_timeout.map(millis),
        session_default: why.session_default,
        back_after_ms: why.back_after.map(millis),
    }
}

fn waiting(waiting: &Waiting) -> WaitingRow {
    WaitingRow { who: who(&waiting.who), epoch: waiting.epoch, settled: waiting.settled }
}

fn moves(moves: &Moves) -> MovesRow {
    let list = moves.list.iter().map(|each| MoveRow {
        topic: each.topic.clone(),
        partition: each.partition,
        from: each.from.as_deref().map(who),
        to: each.to.as_deref().map(who),
    });
    MovesRow { moved: moves.moved, taken: moves.taken, dropped: moves.dropped, of: moves.of, list: list.collect() }
}

fn event(happening: &GroupEvent) -> EventRow {
    #[cfg(test)]
    assert!(!matches!(happening.what, GroupEventKind::Rebalance(_)), "rebalances have a list of their own");
    EventRow {
        event: happening.what.name(),
        at: rfc3339(happening.wall),
        log: happening.log,
        text: happening.what.to_string(),
        figures: figures(&happening.what),
    }
}

/// The figures of an event, by name.
pub(super) fn figures(what: &GroupEventKind) -> Map<String, Value> {
    let figures = match what {
        GroupEventKind::CommitsBack { partitions, records, topic, partition, from, to } => json!({
            "topic": topic,
            "partition": partition,
            "from": from,
            "to": to,
            "partitions": partitions,
            "records": records,
        }),
        GroupEventKind::Skipped { cause, partitions, records, topic, partition } => json!({
            "cause": cause.name(),
            "topic": topic,
            "partition": partition,
            "partitions": partitions,
            "records": records,
        }),
        GroupEventKind::Verdict { from, to, severity, reason, partition, .. } => {
            let (topic, partition) = partition.as_ref().map(|(topic, partition)| (topic, *partition)).unzip();
            json!({
                "from": from.word(),
                "to": to.word(),
                "severity": severity.name(),
                "rule": reason.rule(),
                "topic": topic,
                "partition": partition,
            })
        }
        GroupEventKind::TypeChanged { from, to } => json!({ "from": super::kind(from), "to": super::kind(to) }),
        GroupEventKind::StaticAway(gone) => json!({ "who": who(gone) }),
        GroupEventKind::StaticRestarted(back) => json!({ "who": back.as_deref().map(who) }),
        GroupEventKind::TopicLeft { topic } => json!({ "topic": topic }),
        GroupEventKind::SharedCause { name, has_ended, .. } => json!({ "cause": name, "ended": has_ended }),
        GroupEventKind::Metadata { subject, .. } => json!({ "subject": subject }),
        GroupEventKind::OtherCluster { from, to } => json!({ "from": from, "to": to }),
        GroupEventKind::Rebalance(_)
        | GroupEventKind::Created
        | GroupEventKind::Deleted
        | GroupEventKind::Unwatched => Value::Null,
    };
    if let Value::Object(figures) = figures { figures } else { Map::new() }
}

fn evidence(evidence: Evidence) -> &'static str {
    match evidence {
        Evidence::Admin => "polling",
        Evidence::Log => "log",
    }
}

fn certainty(certainty: Certainty) -> &'static str {
    match certainty {
        Certainty::Certain => "certain",
        Certainty::Likely => "likely",
    }
}

#[cfg(test)]
mod tests;
