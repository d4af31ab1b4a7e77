//! Remedies that switch the assignor: for skewed lag, for frequent rebalances, and for several small topics.

use std::sync::Arc;

use crate::assign::Assignor;
use crate::assign::client::Client;
use crate::assign::switch::Setup;
use crate::diagnosis::cause::case::absences::HOUR;
use crate::diagnosis::cause::case::speed::{is_overloaded, lacks_capacity};
use crate::diagnosis::cause::disturbance::{Disturbance, pending_disturbance};
use crate::diagnosis::cause::figures::{MembershipCause, StepFigures, Sum};
use crate::diagnosis::cause::remainder::with_note_on_partitions_still_late;
use crate::diagnosis::cause::{Case, Found, Setting, SupportingFactKind, lagtop_plan_command};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::plan::{PlannedChange, SubscriptionScaleOut};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::{IdleReason, Rebalance};
use crate::diagnosis::tuning::{FREQUENT_REBALANCES_PER_HOUR, MAX_GAP_WITHIN_ROLLOUT};
use crate::model::GroupKind;
use crate::model::figures::plural;

/// Adds to the advice the client setting that selects the new assignor (`to`), and any cautions about the switch. For
/// an unknown client library, only the setting's name is given, because each library spells the value differently.
fn with_assignor_setting(case: &Case<'_>, mut found: Found, to: Assignor) -> Found {
    let program = case.program;
    found.step.assignor = Some(to.kafka_name());
    let topics = case.partitions.chunk_by(|a, b| a.topic == b.topic).count();
    let setup = Setup { program, assignor: case.assignor(), topics, ..case.consumer_setup() };
    let Some(((name, _), value)) = program.setting(to).zip(setup.value(to)) else { return found };
    let setting =
        if program.knows_value(to) { Setting::with_exact_value(name, &value) } else { Setting::without_value(name) };
    let found = setup
        .cautions(to)
        .fold(found.with_setting(setting.with_current_value(case.assignor.as_ref())), Found::with_appended_sentence);
    let found = match (program.library, to) {
        (Client::Java, Assignor::LagBalanced) => found,
        (_, Assignor::LagBalanced) => {
            match case
                .forecast
                .plan_options
                .helpful_options_best_first()
                .find(|option| !option.change.needs_custom_java_assignor())
            {
                Some(other) => found.with_appended_sentence(&format!(
                    "Clients other than Java: {} ({}).",
                    other.label(),
                    other.describe_effect()
                )),
                None => found,
            }
        }
        (Client::Sarama, Assignor::CooperativeSticky) => found.with_appended_sentence("sarama has it since 1.60.1."),
        (Client::Unknown, Assignor::CooperativeSticky) => found.with_appended_sentence("Not every client has it."),
        _ => found,
    };
    if value.contains(',') && to != Assignor::LagBalanced {
        return found
            .with_appended_sentence("Keep the current assignor in the list until the last member has restarted.");
    }
    found
}

/// If the group cannot use the assignment that would cure it, the step and its figures are those of `more_members`.
/// lagtop advises no further members until the last scale-out is measured.
pub(in crate::diagnosis::cause) fn skewed_lag(case: &Case<'_>) -> Option<Found> {
    let row = case.recommended_reassignment_option()?;
    let PlannedChange::Assignor(assignor, adds) = row.change else { return None };
    if !is_overloaded(case) || (case.judgement.severity > Severity::Warn && !lacks_capacity(case)) {
        return None;
    }
    // Members that were just added may turn out to be enough, or to share a limit. Only a member that the assignment
    // still overloads, beside others with room, need not wait for that.
    let is_still_overloaded = adds == 0 && case.forecast.drain_time == Drain::Never;
    if case.is_scale_out_effect_unmeasured() && !is_still_overloaded {
        return None;
    }
    let (now, then) = (
        case.forecast.plan_options.option_for_change(&PlannedChange::Leave)?.largest_member_lag,
        row.largest_member_lag,
    );
    let effect = match (case.forecast.drain_time, row.drain.drain, &row.recovery_forecast.partial_recovery) {
        (.., Some(partial)) => partial.describe_partitions_catching_up(),
        (before @ (Drain::In(_) | Drain::Never), after @ Drain::In(_), _) => {
            format!("drains in {after} (now {before})")
        }
        (_, after @ Drain::In(_), _) => format!("drains in {after}"),
        _ => format!("largest member lag {then} (now {now})"),
    };
    let added = SubscriptionScaleOut::describe_member_counts(&row.scale_outs_by_subscription, |pool| pool.more_members)
        .unwrap_or_else(|| plural(adds, "member"));
    let more = if adds > 0 { format!(" and add {added}") } else { String::new() };
    // The screen has the drain time under the plan, so Do leaves it out.
    let (moves, partitions) =
        (plural(row.moved_partition_count, "move"), plural(row.moved_partition_count, "partition"));
    let found = if assignor == Assignor::LagBalanced {
        let text = format!("Apply the lag-balanced plan with lagtop's Java assignor{more}: {effect}, {moves}.");
        Found { next_step: format!("Move {partitions} with the lag-balanced plan{more}"), ..Found::new(text) }
            .with_command(lagtop_plan_command(case.context.bootstrap_address.as_ref(), &case.id, adds))
    } else {
        let action = format!("Switch to the {} assignor{more}", assignor.kafka_name());
        let text = format!("{action}: {effect}, {moves}.");
        Found { next_step: action, ..Found::new(text) }
    };
    let mut found = with_note_on_partitions_still_late(case, found, row)
        .with_supporting_fact_kind(SupportingFactKind::Load)
        .with_triggering_event(case.produce_rate_rise_event());
    found.step = StepFigures {
        moves: Some(row.moved_partition_count),
        more_members: Some(adds),
        largest_lag: now.figure().map(Sum),
        planned_largest_lag: then.figure().map(Sum),
        nearest_largest_lag: case.planner.nearest().map(|(.., lag)| Sum(lag)),
        ..found.step
    };
    if let Some(library) = row.failing_library {
        let name = library.title;
        found = found.with_appended_sentence(&format!(
            "With {name}, the busy partitions would stay together: name your library with --assume-client."
        ));
        found.next_step = format!("{}, unless it uses {name}", found.next_step);
    }
    if row.is_forecast_approximate {
        found = found.with_appended_sentence("This is approximate: the members may end up with other partitions.");
    }
    Some(with_assignor_setting(case, found, assignor))
}

/// There were at least 5 rebalances in the last hour, under range, roundrobin or sticky. Those of one scale-out count
/// as one. One rolling restart adds the
/// cooperative assignor to the list, and a second removes the old one. Java clients since 3.0 list both by default and
/// need only the second. librdkafka and kafka-python cannot list both, so all their members must stop first.
pub(in crate::diagnosis::cause) fn eager_protocol(case: &Case<'_>) -> Option<Found> {
    let eager = [Assignor::Range, Assignor::RoundRobin, Assignor::Sticky];
    case.assignor().filter(|own| case.kind == GroupKind::Classic && eager.contains(own))?;
    case.program.setting(Assignor::CooperativeSticky)?;
    // Rebalances up to the last slow poll or crash loop had another cure.
    let cured = case
        .member_absences
        .iter()
        .rfind(|absence| absence.is_slow_poll_eviction || absence.is_crash_loop())
        .map(|last| last.left_at.plus(last.time_until_rejoin));
    // One scale-out is one event, however many rebalances its members cause as they start.
    let only_adds = |rebalance: &Rebalance| rebalance.joined.count > 0 && rebalance.gone.count == 0;
    let list = &case.rebalances.list;
    let is_explained = |(index, rebalance): &(usize, &Arc<Rebalance>)| {
        let continues_scale_out = list.get(index + 1).is_some_and(|before| {
            only_adds(before) && only_adds(rebalance) && rebalance.began.since(before.ended) <= MAX_GAP_WITHIN_ROLLOUT
        });
        continues_scale_out || Some(rebalance.began) <= cured || case.may_be_fix_attempt_at(rebalance.began)
    };
    let recent = list.iter().enumerate().filter(|(_, rebalance)| case.now.since(rebalance.began) < HOUR);
    let explained = recent.filter(is_explained).count();
    let (rebalances, members) = (case.rebalances.frequency.per_hour, case.members.len());
    if rebalances < FREQUENT_REBALANCES_PER_HOUR + explained || members < 2 {
        return None;
    }
    let cost = case.rebalances.cost.as_ref();
    let comparison = cost.and_then(|cost| Some((cost.paused, cost.by(Assignor::CooperativeSticky)?)));
    let found = match comparison {
        Some((paused, cooperative)) if paused <= cooperative => return None,
        Some((paused, cooperative)) => Found::new(format!(
            "Switch to the cooperative-sticky assignor: {}% fewer pauses of partitions.",
            100 * (paused - cooperative) / paused
        )),
        None => Found::new(format!(
            "Switch to the cooperative-sticky assignor: it pauses only the partitions that move, not all {members} \
             members."
        )),
    };
    let (paused, cooperative_paused) = comparison.unzip();
    let found = found
        .about(MembershipCause::EagerProtocol { rebalances, members, paused, cooperative_paused })
        .with_supporting_fact_kind(SupportingFactKind::Rebalances);
    // `group.protocol=consumer` helps too, but clients refuse it beside this setting.
    Some(with_assignor_setting(case, found, Assignor::CooperativeSticky))
}

/// Advises an assignor that uses the idle members of an overloaded group. That is cheaper than adding members, and
/// safer than adding partitions, which cannot be removed again.
pub(in crate::diagnosis::cause) fn advise_on_idle_members_in_overload(case: &Case<'_>) -> Option<Found> {
    let found = advise_assignor_for_idle_members(case)?;
    if is_overloaded(case) { Some(found) } else { None }
}

/// Advises another assignor if members were added during an overload but got no partitions. The assignment alone shows
/// that, so lagtop need not wait for commits.
pub(in crate::diagnosis::cause) fn advise_on_idle_added_members(case: &Case<'_>) -> Option<Found> {
    let last =
        case.last_change_during_incident().filter(|last| last.members.1 > last.members.0 && last.replaced == 0)?;
    let is_in_vain =
        case.owner_counts_if_increased(last).is_none() && pending_disturbance(case)?.1 == Disturbance::Rebalance;
    if is_in_vain { advise_on_idle_members_in_overload(case) } else { None }
}

/// Advises an assignor that gives partitions to the idle members. If the group is behind, the advice is listed last:
/// without an overload, more readers may not help, and the switch would pause the working members.
pub(in crate::diagnosis::cause) fn advise_on_idle_members(case: &Case<'_>) -> Option<Found> {
    Some(Found { is_secondary: case.member_speeds.is_group_behind, ..advise_assignor_for_idle_members(case)? })
}

fn advise_assignor_for_idle_members(case: &Case<'_>) -> Option<Found> {
    let (own, client) = (case.assignor()?, case.program.library);
    // Range has left nobody out of partitions that it has not dealt yet.
    if case.partitions.iter().any(|partition| partition.owner.is_none() && partition.subscribed == Some(true)) {
        return None;
    }
    let left_out = |member: &&MemberView| member.idle == Some(IdleReason::LeftOut) && !member.idle_assumed;
    let idle = Some(case.members.iter().filter(left_out).count()).filter(|idle| *idle > 0)?;
    let switch = case.recommended_reassignment_option().and_then(|option| option.change.question_for_assignor_switch());
    let listed = switch.map(|question| question.assignor).filter(|assignor| assignor.is_built_in());
    let fails = |assignor| case.basis.as_ref().is_some_and(|basis| client.may_fail(assignor, &basis.input));
    let better = match own {
        _ if client == Client::KafkaGo => None,
        Assignor::Range if listed.is_some() => listed,
        Assignor::Range
            if !matches!(client, Client::Unknown | Client::Sarama)
                && case.program.setting(Assignor::CooperativeSticky).is_some() =>
        {
            Some(Assignor::CooperativeSticky)
        }
        Assignor::Range if !fails(Assignor::RoundRobin) => Some(Assignor::RoundRobin),
        Assignor::ServerRange => Some(Assignor::Uniform),
        _ => return None,
    };
    if better.is_some_and(|better| case.program.setting(better).is_none()) {
        return None;
    }
    let (members, partitions) = (case.members.len(), case.partitions.len());
    let why = MembershipCause::IdleMembers { idle, members, partitions, is_kafka_go: client == Client::KafkaGo };
    let found = if let Some(better) = better {
        let text =
            format!("Switch to the {better} assignor, to use the {} that range leaves out.", plural(idle, "member"));
        with_assignor_setting(case, Found::new(text).with_advised_option(PlannedChange::Assignor(better, 0)), better)
            .about(why)
    } else {
        Found::from_cause_and_action(
            why,
            "Use one group per topic, and copy this group's offsets to each one before it starts",
        )
        .with_appended_sentence(&case.new_group_offsets_warning())
    };
    Some(found.with_supporting_fact_kind(SupportingFactKind::IdleMembers))
}
