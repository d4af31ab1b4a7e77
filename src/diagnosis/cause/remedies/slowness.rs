//! The answers for members that got slower: all at once, after a deployment, some of them, or only on certain records.
//!
//! A member that is slower than its peers may be reading the costly records of one partition. So the advice is to replace
//! it only once its commits show it to be as slow in another partition. Until then, the step is to take thread dumps.

use std::time::Duration;

use crate::assign::program::Scaling;
use crate::diagnosis::cause::case::speed::{RateChange, SpeedSource, lacks_capacity};
use crate::diagnosis::cause::catalog::{
    COSTLY_RECORDS, HOT_PARTITION, MORE_MEMBERS, SHARED_BOTTLENECK, SLOW_DEPLOYMENT, SLOW_MEMBER, WHERE_TO_LOOK,
};
use crate::diagnosis::cause::figures::{Millis, PeerComparison, SharedSlowdown, SpeedCause};
use crate::diagnosis::cause::symptoms::shift::Slowdown;
use crate::diagnosis::cause::{Answer, Case, CheckBeforeCure, Found, Remedy, Setting};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::plan::{self, SlowMember};
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::{MIN_MEASURABLE_MEMBER_GROWTH, MIN_SCALING_EFFICIENCY, RATE_RISE_FACTOR};
use crate::model::figures::and_more;

/// Timestamps show how fast a partition was read before lagtop started, but not who read it.
pub(super) const EARLIER_OWNERS_HINT: &str =
    "Or its partitions had other owners then, and a rebalance has put busy ones together.";

fn slower_together(fall: Option<RateChange>, slowdown: SharedSlowdown) -> SpeedCause {
    SpeedCause::SlowerTogether {
        output_before: fall.map(|fall| fall.before),
        output: fall.map(|fall| fall.now),
        slowdown,
    }
}

fn slower_than_peers(
    case: &Case<'_>,
    slow: SlowMember,
    drain_without: Option<Duration>,
    may_be_its_records: bool,
) -> SpeedCause {
    let member = &case.members[slow.member_index];
    SpeedCause::SlowMember {
        member: member.id.clone(),
        client_id: member.client_id.clone(),
        host: case.member_host(slow.member_index),
        capacity: slow.capacity,
        peer_rate: slow.median_peer_consume_rate,
        drain_without_ms: drain_without.map(Millis),
        comparison: compare_with_peers(case, slow),
        may_be_its_records,
    }
}

/// The step that undoes a change of all members.
pub(super) fn roll_back_step(change: &Change) -> &'static str {
    if change.is_deployment() {
        "Roll back the deployment"
    } else {
        "Check whether that was a deployment, and roll it back"
    }
}

/// If nothing shows that the replacement of all members was a deployment, the step is to check that first.
pub(in crate::diagnosis::cause) fn slow_deployment(
    case: &Case<'_>,
    last: &Change,
    output: Option<RateChange>,
) -> Answer {
    let why = SpeedCause::SlowDeployment {
        ago_ms: Millis(case.now.since(last.ended)),
        output_before: output.map(|fall| fall.before),
        output: output.map(|fall| fall.now),
        change: last.clone(),
    };
    let found = if output.is_some() {
        Found::from_cause_and_action(why, roll_back_step(last))
            .with_appended_sentence(&format!(
                "If the old version is as slow, check the database or API behind it, or {}.",
                case.describe_fetch_quota()
            ))
            .with_alternative_cause(&SHARED_BOTTLENECK)
    } else {
        Found::from_cause_and_action(
            why,
            "Compare its time per record with the old version's, and roll back if it rose",
        )
        .with_appended_sentence("If it is the same, add members.")
        .with_alternative_cause(&MORE_MEMBERS)
    };
    (&SLOW_DEPLOYMENT, found)
}

fn shared_bottleneck_advice(case: &Case<'_>, why: SpeedCause) -> Found {
    let action = format!("Check the database or API behind the group, or {}", case.describe_fetch_quota());
    Found::from_cause_and_action(why, action).with_check_command(case.list_quotas_command())
}

pub(in crate::diagnosis::cause) fn advise_on_ineffective_scale_out(case: &Case<'_>) -> Option<Found> {
    // An autoscaler reacts to the lag before records are late, so before the incident opens.
    let rise = case.lag_rise.as_ref();
    let is_under_backlog =
        |change: &&Change| change.is_in_open_incident || rise.is_some_and(|rise| rise.began < change.began);
    let mut tried = case.changes.iter().rev().take_while(is_under_backlog).filter(|change| change.members.0 > 0);
    let (change, (from, to)) = tried.find_map(|change| Some((change, case.owner_counts_if_increased(change)?)))?;
    let (output, growth) = (RateChange { before: change.before?, now: change.after? }, to as f64 / from as f64 - 1.0);
    // A member that is as fast as before, beside others with little to do, shows a skew.
    let fastest = case.member_speeds.owners.iter().filter_map(|owner| owner.capacity).fold(0.0, f64::max);
    let is_slower = fastest < f64::midpoint(output.before / from as f64, output.before / to as f64);
    let busy = case
        .owners_of_matching_partitions(|partition| partition.has_backlog() && !case.may_delay_on_purpose(partition))
        .len();
    // Members without a backlog read no more than arrives, so their number proves nothing.
    let are_busy = busy > from || (is_slower && busy > 1 && 2 * busy >= from);
    let has_scaled = output.now >= output.before * (1.0 + MIN_SCALING_EFFICIENCY * growth);
    if growth < MIN_MEASURABLE_MEMBER_GROWTH - f64::EPSILON || has_scaled || !are_busy || !lacks_capacity(case) {
        return None;
    }
    let why = SpeedCause::NoFasterWithMoreMembers {
        members_before: from,
        members: to,
        output_before: output.before,
        output: output.now,
        has_risen_a_little: output.now > RATE_RISE_FACTOR * output.before,
        may_take_turns: matches!(case.program.scaling, Scaling::SettingWith(..)),
    };
    if let Scaling::SettingWith(_, (switch, value)) = case.program.scaling {
        let action = format!("Set {switch}={value}, without which the members take turns");
        let found = Found::from_cause_and_action(why, action);
        let found = found.with_appended_sentence("If that is set, check what the members write to.");
        return Some(found.with_setting(Setting::with_exact_value(switch, &value)));
    }
    let found = shared_bottleneck_advice(case, why);
    if case.program.reads_partitions_in_parallel() {
        let other =
            "If those are fine, speed up the handlers: sarama runs one for each partition, whatever the members.";
        return Some(found.with_appended_sentence(other).with_alternative_cause(&HOT_PARTITION));
    }
    Some(
        found
            .with_appended_sentence("If those are fine, its records cost more.")
            .with_alternative_cause(&COSTLY_RECORDS),
    )
}

pub(in crate::diagnosis::cause) fn shared_limit(case: &Case<'_>, Slowdown { fall, source, .. }: Slowdown) -> Answer {
    if source != Some(SpeedSource::Timestamps) {
        let (late, owners) = (case.member_speeds.lagging_owners().count(), case.member_speeds.owners.len());
        return check_shared_limit_before_scaling(
            case,
            slower_together(Some(fall), SharedSlowdown::Watched { late, owners }),
        );
    }
    let found = Found::from_cause_and_action(
        slower_together(Some(fall), SharedSlowdown::Timestamps),
        "Check the database or API behind the group, and whether members are missing",
    );
    let found = case
        .with_quota_hint(found)
        .with_appended_sentence(EARLIER_OWNERS_HINT)
        .with_appended_sentence("If those are fine, add members.")
        .with_alternative_cause(&MORE_MEMBERS);
    (&SHARED_BOTTLENECK, found)
}

fn check_shared_limit_before_scaling(case: &Case<'_>, why: SpeedCause) -> Answer {
    let otherwise = if case.commits_without_members() { "raise the job's parallelism" } else { "add members" };
    let found = shared_bottleneck_advice(case, why)
        .with_appended_sentence(&format!("If those are fine, {otherwise}."))
        .with_alternative_cause(&MORE_MEMBERS);
    (&SHARED_BOTTLENECK, found)
}

/// No faster peer shows that the fault is in the member, and a new one in its place was as slow.
fn slow_despite_replacement(case: &Case<'_>) -> Answer {
    let why = slower_together(case.member_speeds.throughput_fall, SharedSlowdown::FutileReplacement);
    check_shared_limit_before_scaling(case, why)
}

pub(in crate::diagnosis::cause) fn costly_records(case: &Case<'_>, partition: usize, speed: f64) -> Answer {
    let row = &case.partitions[partition];
    let why = SpeedCause::CostlyRecords { topic: row.topic.clone(), partition: row.partition, capacity: speed };
    let found = Found::from_cause_and_action(why, "Find what makes those records slow, or spread their keys")
        .with_names_to_shorten([&row.topic])
        .with_appended_sentence("If they cost as much as ever, replace their consumer.")
        .with_alternative_cause(&SLOW_MEMBER);
    (&COSTLY_RECORDS, found)
}

/// Some members are slower than they were. A slow database looks the same, because it leaves the busiest behind first.
pub(in crate::diagnosis::cause) fn members_or_what_they_call(case: &Case<'_>, slowdown: Slowdown) -> Option<Answer> {
    let Slowdown { sole_member, fall, source } = slowdown;
    let found = match sole_member {
        Some(_) if case.attempted_changes().any(|change| change.replaced == 1) => {
            return Some(slow_despite_replacement(case));
        }
        Some((member, speed)) => {
            let why = SpeedCause::SlowerMember { name: case.member_name(Some(member)), speed, fall, source };
            // With several topics, a member's speed also falls when the input shifts to one with costlier records.
            let mut owners = case.member_speeds.owners.iter();
            let has_one_topic = owners.any(|owner| owner.member_index == member && owner.reads_single_topic);
            take_thread_dumps(
                case,
                member,
                why,
                "it, its records or what it calls got slower",
                if has_one_topic { &SHARED_BOTTLENECK } else { &COSTLY_RECORDS },
            )
        }
        None => {
            let (late, owners) = (case.member_speeds.lagging_owners(), case.member_speeds.owners.len());
            let (first, count) = (late.clone().next()?.member_index, late.clone().count());
            // Several members at once rarely have slow hosts, but they often share a topic that the others lack.
            let (other_fault, alternative) = if late.clone().all(|owner| owner.reads_single_topic) {
                ("their hosts are slow", &SLOW_MEMBER)
            } else {
                ("one topic's records cost more", &COSTLY_RECORDS)
            };
            let why = SpeedCause::SlowerMembers { late: count, owners, fall, source };
            let who = format!("{}{}", case.member_name_with_host(first), and_more(count - 1));
            let action = format!("Take thread dumps of {who}: they wait for something shared, or {other_fault}");
            case.with_quota_hint(Found::from_cause_and_action(why, action))
                .with_names_to_shorten([&case.member_name(Some(first))])
                .with_cause_and_alternative(&SHARED_BOTTLENECK, alternative)
        }
    };
    let is_by_timestamps = source == Some(SpeedSource::Timestamps);
    Some((&WHERE_TO_LOOK, if is_by_timestamps { found.with_appended_sentence(EARLIER_OWNERS_HINT) } else { found }))
}

fn take_thread_dumps(case: &Case<'_>, member: usize, why: SpeedCause, suspects: &str, alternative: &Remedy) -> Found {
    let who = case.member_name_with_host(member);
    let action = format!("Take thread dumps of {who}: {suspects}");
    case.with_quota_hint(Found::from_cause_and_action(why, action))
        .with_names_to_shorten([&case.member_name(Some(member))])
        .with_named_member(&case.members[member])
        .with_cause_and_alternative(&SLOW_MEMBER, alternative)
}

/// Whether the member joined the group as part of `change`.
fn has_joined_with(case: &Case<'_>, change: &Change, member: usize) -> bool {
    let rebalances =
        case.rebalances.list.iter().filter(|rebalance| (change.began..=change.ended).contains(&rebalance.began));
    rebalances.flat_map(|rebalance| &rebalance.joined.list).any(|new| new.id == case.members[member].id)
}

fn compare_with_peers(case: &Case<'_>, slow: SlowMember) -> PeerComparison {
    PeerComparison { name: case.member_name(Some(slow.member_index)), speeds: slow }
}

/// The answer if a member was replaced in vain. Another replacement only helps if it is of another member, and the rest can
/// handle their input.
fn after_futile_replacement(case: &Case<'_>, slow: SlowMember) -> Option<Answer> {
    let member = slow.member_index;
    let mut replacements = case.attempted_changes().filter(|change| change.replaced == 1);
    if !slow.peers_keep_up {
        return replacements.next().map(|_| slow_despite_replacement(case));
    }
    replacements.find(|change| has_joined_with(case, change, member))?;
    // A database or a quota would slow the peers too, and added members leave the slow one a share of the partitions.
    let why = SpeedCause::SlowReplacement(compare_with_peers(case, slow));
    let action = format!("Check the host, the CPU limit and the records of {}", case.member_name_with_host(member));
    let found = Found::from_cause_and_action(why, action)
        .with_names_to_shorten([&case.member_name(Some(member))])
        .with_named_member(&case.members[member]);
    Some((&WHERE_TO_LOOK, found.with_cause_and_alternative(&SLOW_MEMBER, &COSTLY_RECORDS)))
}

/// The member's commits do not show yet whether it is as slow in each of its partitions.
pub(in crate::diagnosis::cause) fn member_or_its_records(case: &Case<'_>, slow: SlowMember) -> Answer {
    after_futile_replacement(case, slow).unwrap_or_else(|| {
        let found = take_thread_dumps(
            case,
            slow.member_index,
            slower_than_peers(case, slow, None, true),
            "it or its records are slow",
            &COSTLY_RECORDS,
        )
        .with_appended_sentence("If its records are like the others', replace it.")
        .with_advised_option(plan::PlannedChange::Replace(case.members[slow.member_index].id.clone()));
        let found = case.with_restart_data_loss_warning(found);
        (&WHERE_TO_LOOK, Found { check_before_cure: Some(CheckBeforeCure::SlowdownIsSuspected), ..found })
    })
}

pub(in crate::diagnosis::cause) fn slow_member(case: &Case<'_>, peers: SlowMember) -> Answer {
    if let Some(answer) = after_futile_replacement(case, peers) {
        return answer;
    }
    let member = peers.member_index;
    let label = case.member_name(Some(member));
    let rows = case.basis.as_ref().map_or_default(|basis| basis.slow_member_options(&peers));
    let without = rows.iter().find(|option| matches!(option.change, plan::PlannedChange::Without(_)));
    let drain = without.map_or_default(|option| option.drain.drain);
    let drain_without = match drain {
        Drain::In(time) if !matches!(case.forecast.drain_time, Drain::In(now) if now <= time) => Some(time),
        _ => None,
    };
    let why = slower_than_peers(case, peers, drain_without, false);
    let who = format!("{}{}", case.member_name_with_host(member), and_more(peers.other_slow_members));
    let found = Found::from_cause_and_action(why, format!("Check or replace {who}"))
        .with_appended_sentence("If its replacement is as slow, the cause is in its host or its records.")
        .with_alternative_cause(&COSTLY_RECORDS);
    let found = case.with_restart_data_loss_warning(found).with_names_to_shorten([&label]);
    let found = Found { advised_option: rows.first().map(|replace| replace.change.clone()), ..found };
    if drain_without.is_some() {
        return (&SLOW_MEMBER, found.with_appended_sentence(&format!("Without it, the lag drains in {drain}.")));
    }
    (&SLOW_MEMBER, found)
}
