//! The snapshot as JSON, schema 1. docs/reference/snapshot-json.md documents it. Names are raw text here. They are escaped as
//! JSON requires, and so are bidi and C1 controls.

// The schema sets the names.
#![allow(clippy::struct_field_names)]

mod advice;
mod brief;
pub(crate) mod event_line;
pub mod health;
mod host_name;
pub mod metadata;
pub(super) mod options;
mod partition;
pub mod plans;
mod probe;
mod rebalances;
mod sample;
pub(crate) mod shared_cause;
mod stream;

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Serialize;
use uuid::Uuid;

use self::host_name::HostNameRow;
use super::{Outcome, VanishedGroup};
use crate::diagnosis::evidence::LagTotals;
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::view::{Feed, GroupView, View};
use crate::model::{At, GroupKind, LogProgress, Missing, Name, Problem, Scope, TopicSet, millis, print_id, rfc3339};
pub use stream::write;
pub(crate) use stream::write_clusters;
use stream::{Form, Rows};

/// The version of the schema. It grows when a field changes its meaning or is removed, but not when one is added.
pub const SCHEMA: u32 = 1;

#[derive(Debug, Serialize)]
pub struct Snapshot {
    schema: u32,
    version: &'static str,
    /// RFC 3339, by the clock of this machine.
    taken_at: String,
    /// Every selected group was asked for and answered.
    complete: bool,
    simulated: bool,
    cluster: Cluster,
    /// The number of groups in the cluster, selected or not.
    groups_total: Option<usize>,
    /// How far lagtop has read the coordinator log; `null` if it does not read it.
    log: Option<Log>,
    /// The gravest first.
    shared_causes: Vec<shared_cause::SharedCauseRow>,
    groups: Rows<Arc<GroupView>, Group>,
    /// Groups that disappeared while lagtop watched.
    gone: Rows<VanishedGroup, GoneRow>,
    problems: Vec<ProblemRow>,
    #[serde(skip_serializing_if = "Option::is_none")]
    samples: Option<Vec<sample::SampleRow>>,
}

/// A group as it was last seen.
#[derive(Debug, Serialize)]
struct GoneRow {
    /// How long the group has been gone, at most. The other ages are from the time when it was last seen.
    gone_for_ms: u64,
    #[serde(flatten)]
    group: Group,
}

#[derive(Debug, Serialize)]
struct Cluster {
    name: Name,
    id: Option<Name>,
    brokers: Option<usize>,
    controller: Option<i32>,
}

#[derive(Debug, Serialize)]
struct Log {
    /// The partitions of `__consumer_offsets`, and how many of them were read to the end.
    partitions: usize,
    caught_up: usize,
    /// Partitions in which an open transaction hides newer records.
    held: Vec<i32>,
    /// The log was read from its beginning.
    whole: bool,
    /// How many offsets are older than the part that was read.
    skipped: u64,
    /// How far back the log was read. `null` means all of it or, if `whole` is false, the newest records.
    history_ms: Option<u64>,
    /// Records that were read. Some of them were dropped because they are about other groups, had an unknown type, or
    /// were damaged.
    read: u64,
    dropped: u64,
    unknown: u64,
    damaged: u64,
    decoding_ms: u64,
    age_ms: u64,
}

#[derive(Debug, Serialize)]
struct Group {
    group: Name,
    /// From the configuration file.
    #[serde(skip_serializing_if = "Option::is_none")]
    owner: Option<Name>,
    #[serde(skip_serializing_if = "Option::is_none")]
    runbook: Option<Name>,
    r#type: String,
    state: &'static str,
    evidence: crate::model::Evidence,
    assignor: Option<Name>,
    coordinator: Option<i32>,
    /// The generation or group epoch. Only the log has the generation.
    epoch: Option<i32>,
    assignment_epoch: Option<i32>,
    /// Streams groups: the epoch of the topology.
    topology_epoch: Option<i32>,
    /// The group hash of KIP-1101 as a signed decimal. It is text, because readers that parse numbers as doubles would
    /// round it.
    stored_hash: Option<String>,
    /// Why the log does not cover the group now.
    log_gap: Option<crate::model::LogGap>,
    simple: bool,
    /// The members and their assignments are those of the last generation, because a classic group is rebalancing.
    last_generation: bool,
    /// Age of members and state, and of the commits, in milliseconds.
    described_age_ms: Option<u64>,
    commits_age_ms: Option<u64>,
    /// The subscription of the first member whose subscription is known.
    subscription: Option<TopicSet>,
    members: Vec<Member>,
    idle_members: usize,
    #[serde(flatten)]
    health: health::VerdictRow,
    /// What would help, the most urgent first.
    advice: Vec<advice::AdviceRow>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    all_options: Vec<options::OptionRow>,
    lag_rise: Option<advice::LagRiseRow>,
    changes: Vec<advice::ChangeRow>,
    /// What changed around its open incident, oldest first.
    #[serde(skip_serializing_if = "Option::is_none")]
    what_changed: Option<Vec<advice::ObservationRow>>,
    #[serde(flatten)]
    basis: health::BasisRow,
    /// The longest time lag of its partitions.
    time_lag: health::TimeLagRow,
    /// Whether its lag rose or fell within the last minute.
    trend: &'static str,
    /// The total lag over the last 10 minutes, evenly spaced, oldest first.
    lag_history: Vec<u64>,
    /// The indexes of the samples that lie in a time in which the lag could not be read.
    lag_history_gaps: Vec<usize>,
    #[serde(flatten)]
    totals: Totals,
    rates: plans::RatesRow,
    /// The forecast for the current assignment.
    drains: Option<plans::GroupDrainRow>,
    drain_range: Option<health::DrainRangeRow>,
    #[serde(skip_serializing_if = "Option::is_none")]
    headroom: Option<plans::HeadroomRow>,
    /// Only while some members of a KIP-848 group still use the classic protocol.
    #[serde(skip_serializing_if = "Option::is_none")]
    kip848_members: Option<usize>,
    dormant: bool,
    current: Option<plans::Judged>,
    plan: Option<plans::Plan>,
    no_plan: Option<&'static str>,
    partitions: Vec<partition::PartitionRow>,
    /// The configuration of a KIP-848, share or streams group, by Kafka's names. `null` if it was not read.
    configs: Option<BTreeMap<Name, Name>>,
    /// `null` if no topic of the group is known, or if it has no hash.
    metadata: Option<metadata::Metadata>,
    rebalances: rebalances::Rebalances,
    /// Other events of the group, newest first, at most 20.
    events: Vec<rebalances::EventRow>,
    problems: Vec<ProblemRow>,
}

/// The sum of the known lags, and how many partitions are in each state.
#[derive(Debug, Serialize)]
struct Totals {
    /// Records; `null` if no partition's lag is known.
    lag: Option<u128>,
    /// Share groups: records that are not done, by the broker's own formula. `null` for all other groups.
    backlog: Option<u128>,
    lost: u128,
    /// The lag is an upper bound: more than 1 % of it may be control records, or records that compaction removed.
    at_most: bool,
    /// The lag is a lower bound: partitions are stale, unknown or without a leader.
    at_least: bool,
    states: States,
}

#[derive(Debug, Serialize)]
struct States {
    known: usize,
    backlog: usize,
    no_commit: usize,
    not_initialised: usize,
    past_end: usize,
    expired: usize,
    no_leader: usize,
    topic_gone: usize,
    partition_gone: usize,
    abandoned: usize,
    stale: usize,
    unknown: usize,
}

#[derive(Debug, Serialize)]
struct Member {
    member: Name,
    instance_id: Option<Name>,
    client_id: Name,
    host: Name,
    #[serde(flatten)]
    host_name: HostNameRow,
    rack: Option<Name>,
    /// `null` if it is not known.
    subscription: Option<TopicSet>,
    /// `null` if they are not known.
    partitions: Option<Vec<TopicPartition>>,
    /// The size of an assignment that cannot be decoded.
    undecodable_bytes: Option<usize>,
    /// Partitions of its target that it does not hold yet; `null` if no target is known.
    awaits: Option<Vec<TopicPartition>>,
    /// How many more partitions it holds, of topics that were not selected.
    elsewhere: usize,
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    unnamed: BTreeMap<String, Vec<i32>>,
    #[serde(flatten)]
    totals: Totals,
    #[serde(flatten)]
    health: health::VerdictRow,
    time_lag: health::TimeLagRow,
    /// Why it is idle.
    idle: Option<String>,
    /// The reason assumes that every member subscribes to all topics that the group owns.
    idle_assumed: bool,
    rates: plans::RatesRow,
    /// Its highest rate seen while it had a backlog, in records per second.
    capacity: Option<f64>,
    capacity_at_least: Option<f64>,
    trend: &'static str,
    drains: plans::DrainRow,
    drain_range: Option<health::DrainRangeRow>,
    /// KIP-848: its assignment differs from its target.
    reconciling: bool,
    /// What only the coordinator log knows about it.
    log: Option<rebalances::MemberLogRow>,
}

#[derive(Debug, Serialize)]
struct TopicPartition {
    topic: Name,
    partition: i32,
}

#[derive(Debug, Serialize)]
struct ProblemRow {
    scope: Scope,
    missing: Missing,
    cause: Name,
    remedy: Option<String>,
    /// The problem will not pass by itself.
    lasting: bool,
    age_ms: u64,
}

/// The JSON report of an outcome.
pub fn snapshot(outcome: &Outcome) -> Snapshot {
    document(outcome, Form::Full)
}

fn document(outcome: &Outcome, form: Form) -> Snapshot {
    let view = &outcome.view;
    let mut problems: Vec<ProblemRow> = view.problems.iter().map(|problem| problem_row(problem, view.now)).collect();
    if let Feed::Stale { since, cause } = &view.feed {
        let (missing, remedy) = (Missing::Collector, None);
        let problem =
            Problem { scope: Scope::Cluster, missing, cause: cause.clone(), remedy, lasting: false, since: *since };
        problems.push(problem_row(&problem, view.now));
    }
    Snapshot {
        schema: SCHEMA,
        version: env!("CARGO_PKG_VERSION"),
        taken_at: rfc3339(outcome.taken_at).unwrap_or_default(),
        complete: outcome.complete,
        simulated: view.cluster.simulated,
        cluster: Cluster {
            name: view.cluster.name.clone(),
            id: view.cluster.id.clone(),
            brokers: view.cluster.brokers(),
            controller: view.cluster.controller,
        },
        groups_total: view.listing.map(|listing| listing.total),
        log: view.log.as_ref().map(|log| log_row(log, view.now)),
        shared_causes: shared_cause::rows(view),
        groups: Rows {
            items: view.groups.clone(),
            view: view.clone(),
            build: |group, view| group_row(group, view),
            form,
        },
        gone: Rows { items: outcome.gone.clone(), view: view.clone(), build: gone_row, form },
        problems,
        samples: outcome.samples.as_ref().map(|samples| samples.iter().map(sample::row).collect()),
    }
}

fn gone_row(gone: &VanishedGroup, view: &View) -> GoneRow {
    GoneRow { gone_for_ms: millis(gone.lasting(view)), group: group_row(&gone.group, &gone.view) }
}

fn log_row(log: &LogProgress, now: At) -> Log {
    Log {
        partitions: log.partitions,
        caught_up: log.caught_up,
        held: log.held.clone(),
        whole: log.whole,
        skipped: log.skipped,
        history_ms: log.history_ms,
        read: log.read,
        dropped: log.dropped,
        unknown: log.unknown,
        damaged: log.damaged,
        decoding_ms: log.decoding_ms,
        age_ms: millis(now.since(log.observed_at)),
    }
}

fn group_row(group: &GroupView, view: &View) -> Group {
    let age = |at: Option<At>| at.map(|at| millis(view.now.since(at)));
    let called = |place: usize| Some(group.members.get(place)?.id.clone());
    Group {
        group: group.id.clone(),
        owner: group.owning_team().cloned(),
        runbook: group.ownership().and_then(|it| it.runbook.clone()),
        r#type: kind(&group.kind),
        state: group.state.name(),
        evidence: group.evidence,
        assignor: group.assignor.clone(),
        coordinator: group.coordinator,
        epoch: group.epoch,
        assignment_epoch: group.assignment_epoch,
        topology_epoch: group.topology_epoch,
        stored_hash: group.stored_hash.map(|hash| hash.to_string()),
        log_gap: group.log_gap,
        simple: group.simple,
        last_generation: group.last_generation,
        described_age_ms: age(view.described_at(group)),
        commits_age_ms: age(view.commits_at(group)),
        subscription: group.members.iter().find_map(|member| member.subscription.clone()),
        members: group.members.iter().map(|member| member_row(member, group)).collect(),
        idle_members: group.idle,
        health: health::verdict(&group.judgement, group),
        advice: group.advice().iter().map(advice::row).collect(),
        all_options: options::of_group(group),
        changes: group.changes.iter().map(advice::change).collect(),
        what_changed: group
            .what_changed()
            .map(|events| events.iter().map(|seen| advice::observation(seen, group.is_explained_by(seen))).collect()),
        lag_rise: group.lag_rise.as_ref().map(advice::lag_rise),
        basis: health::basis(group, view),
        time_lag: health::time_lag(group.time_lag),
        trend: health::direction(group.direction),
        lag_history: group.trend.clone(),
        lag_history_gaps: group
            .lag_chart_points()
            .enumerate()
            .filter(|(_, lag)| lag.is_none())
            .map(|(index, _)| index)
            .collect(),
        totals: totals(&group.totals, group.severity_assessment().records_without_commit.is_some()),
        rates: plans::rates(group.rates),
        drains: group.drains.as_ref().map(|drains| plans::group_drain(drains, called)),
        drain_range: group.drain_range.map(health::drain_range),
        headroom: plans::HeadroomRow::of_group(group),
        kip848_members: group.kip848_migration().map(|(migrated, _)| migrated),
        dormant: group.is_dormant(),
        current: group.metrics.as_ref().map(|metrics| plans::judged(metrics, group.totals.has_unknown())),
        plan: group.plan().map(plans::plan),
        no_plan: group.no_plan(),
        partitions: (0..group.partitions.len()).map(|place| partition::row(group, place, view.now)).collect(),
        configs: group.configs.clone(),
        metadata: metadata::row(&group.kind, &group.metadata, view),
        rebalances: rebalances::rows(group),
        events: rebalances::events(&group.rebalances),
        problems: group.problems.iter().map(|problem| problem_row(problem, view.now)).collect(),
    }
}

/// The group's type for reports. For other protocols, that is the raw protocol type.
pub(super) fn kind(kind: &GroupKind) -> String {
    match kind {
        GroupKind::Other(protocol_type) => protocol_type.raw().to_owned(),
        kind => kind.to_string(),
    }
}

/// `lag` leaves out the records that wait in partitions without a commit, so with those it is a lower bound.
fn totals(totals: &LagTotals, has_records_without_commit: bool) -> Totals {
    Totals {
        lag: totals.has_known().then_some(totals.lag),
        backlog: (totals.shared > 0).then_some(totals.backlog),
        lost: totals.lost,
        at_most: totals.at_most(),
        at_least: totals.at_least() || has_records_without_commit,
        states: States {
            known: totals.known,
            backlog: totals.shared,
            no_commit: totals.no_commit,
            not_initialised: totals.not_initialised,
            past_end: totals.past_end,
            expired: totals.expired,
            no_leader: totals.no_leader,
            topic_gone: totals.topic_gone,
            partition_gone: totals.partition_gone,
            abandoned: totals.abandoned,
            stale: totals.stale,
            unknown: totals.unknown,
        },
    }
}

fn member_row(member: &MemberView, group: &GroupView) -> Member {
    let held = |places: &Vec<usize>| {
        let held = places.iter().map(|place| &group.partitions[*place]);
        held.map(|held| TopicPartition { topic: held.topic.clone(), partition: held.partition }).collect()
    };
    let mut rows = member.partitions.iter().flatten().map(|place| &group.partitions[*place]);
    Member {
        member: member.id.clone(),
        instance_id: member.instance_id.clone(),
        client_id: member.client_id.clone(),
        host: member.host.clone(),
        host_name: member.host_name.as_ref().map_or_default(HostNameRow::from),
        rack: member.rack.clone(),
        subscription: member.subscription.clone(),
        partitions: member.partitions.as_ref().map(held),
        undecodable_bytes: member.undecodable,
        awaits: member.awaits.as_ref().map(held),
        elsewhere: member.elsewhere,
        unnamed: member.unnamed.iter().flat_map(|unnamed| &unnamed.held).map(by_id).collect(),
        totals: totals(&member.totals, rows.any(|row| group.awaits_reader_without_commit(row))),
        health: health::verdict(&member.judgement, group),
        time_lag: health::time_lag(member.time_lag),
        idle: member.idle.map(|reason| reason.to_string()),
        idle_assumed: member.idle_assumed,
        rates: plans::rates(member.rates),
        capacity: member.capacity,
        capacity_at_least: member.capacity_at_least,
        trend: health::direction(member.direction),
        drains: plans::drain(member.drain),
        drain_range: member.drain_range.map(health::drain_range),
        reconciling: member.reconciling,
        log: member.log.as_deref().map(rebalances::member_log),
    }
}

fn by_id((id, partitions): (&Uuid, &Vec<i32>)) -> (String, Vec<i32>) {
    (print_id(*id), partitions.clone())
}

fn problem_row(problem: &Problem, now: At) -> ProblemRow {
    ProblemRow {
        scope: problem.scope.clone(),
        missing: problem.missing.clone(),
        cause: problem.cause.clone(),
        remedy: problem.remedy.clone(),
        lasting: problem.lasting,
        age_ms: millis(now.since(problem.since)),
    }
}
