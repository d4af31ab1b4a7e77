//! Remedies for members that got slower: all at once, after a deployment, a single member, or only on certain records.
//!
//! A member that is slower than its peers may be reading the costly records of one partition. So the advice is to replace
//! it only after it has committed in a second partition. Until then, the step is to take thread dumps.

use std::collections::BTreeSet;

use crate::assign::program::Scaling;
use crate::diagnosis::cause::case::speeds::{RateChange, Slowdown, SlownessEvidence, lacks_capacity};
use crate::diagnosis::cause::catalog::{COSTLY_RECORDS, HOT_PARTITION, MORE_MEMBERS, SHARED_BOTTLENECK, SLOW_MEMBER};
use crate::diagnosis::cause::{Case, Found, Setting};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::plan;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::tuning::{
    MIN_MEASURABLE_MEMBER_GROWTH, MIN_SCALING_EFFICIENCY, RATE_RISE_FACTOR, SLOW_MEMBER_SPEED_RATIO,
    THROUGHPUT_DROP_RATIO,
};
use crate::model::figures::{and_more, capital, duration, rate};

fn describe_rate_drop(RateChange { before, now }: RateChange) -> String {
    format!("fell from {} to {}", rate(before), rate(now))
}

fn with_throughput_figures(found: Found, output: Option<RateChange>) -> Found {
    found.with_known_figures([
        ("output_before", output.map(|rates| rates.before)),
        ("output", output.map(|rates| rates.now)),
    ])
}

/// The step that undoes a change of all members.
pub(super) fn roll_back_step(change: &Change) -> &'static str {
    if change.is_deployment() {
        "Roll back the deployment"
    } else {
        "Check whether that was a deployment, and roll it back"
    }
}

/// All members were replaced within 15 min before the incident, or they were replaced while the lag was growing and the
/// throughput then fell clearly. The remedy does not apply if the new members have been faster at some time, or if the
/// throughput rose with the input. If nothing shows that the replacement was a deployment, lagtop asks you to check
/// that first.
pub(in crate::diagnosis::cause) fn slow_deployment(case: &Case<'_>) -> Option<Found> {
    let speeds = &case.member_speeds;
    if !speeds.is_group_behind {
        return None;
    }
    let last = case.changes.iter().rfind(|change| change.replaces_all_members())?;
    let output = last.before.zip(last.after).map(|(before, now)| RateChange { before, now });
    let output = output.filter(|output| output.now < THROUGHPUT_DROP_RATIO * output.before);
    // A deployment during the incident did not begin it, and is only blamed for making it worse.
    // The same holds if the lag grew before it, and records only became late afterwards.
    let fits = if last.is_in_open_incident || case.lag_grew_before(last) {
        output.is_some()
    } else {
        last.precedes_open_incident && !speeds.produce_and_consume_rates_rose
    };
    // Members that have been faster since they were deployed clear their version.
    let were_faster =
        2 * speeds.lagging_owners().filter(|owner| owner.has_slowed()).count() > speeds.lagging_owners().count();
    // All members run the new version, so it cannot be what sets one of them apart.
    let is_one_of_many = speeds.sole_lagging_owner().is_some() && case.forecast.slow_member.is_some();
    if !fits || were_faster || is_one_of_many {
        return None;
    }
    let (output, ago) = (output.or(speeds.consume_rate_drop), case.now.since(last.ended));
    let event = last.full_replacement_label();
    let found = match output {
        Some(output) => Found::from_cause_and_action(
            format!("Throughput {} with {event} {} ago", describe_rate_drop(output), duration(ago)),
            roll_back_step(last),
        )
        .with_appended_sentence(&format!(
            "If the old version is as slow, check the database or API behind it, or {}.",
            case.describe_fetch_quota()
        ))
        .with_alternative_cause(&SHARED_BOTTLENECK),
        None => Found::from_cause_and_action(
            format!("It fell behind after {event} {} ago", duration(ago)),
            "Compare its time per record with the old version's, and roll back if it rose",
        )
        .with_appended_sentence("If it is the same, add members.")
        .with_alternative_cause(&MORE_MEMBERS),
    };
    Some(with_throughput_figures(found.with_figure("ago_ms", ago), output))
}

fn shared_bottleneck_advice(case: &Case<'_>, evidence: &str, output: Option<RateChange>) -> Found {
    let action = format!("Check the database or API behind the group, or {}", case.describe_fetch_quota());
    let found = Found::from_cause_and_action(format!("Probably a shared limit: {evidence}"), action);
    with_throughput_figures(found, output).with_check_command(case.list_quotas_command())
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
    let fastest =
        case.member_speeds.owner_rates.iter().filter_map(|owner| owner.consume_rate_under_backlog).fold(0.0, f64::max);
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
    let more = if output.now > RATE_RISE_FACTOR * output.before { "little more" } else { "no more" };
    let evidence = format!("{to} members read {more} than {from} did ({})", rate(output.now));
    let found = shared_bottleneck_advice(case, &evidence, Some(output))
        .with_figure("members_before", from)
        .with_figure("members", to);
    if let Scaling::SettingWith(_, (switch, value)) = case.program.scaling {
        let action = format!("Set {switch}={value}, without which the members take turns");
        let found = Found { figures: found.figures, ..Found::from_cause_and_action(capital(&evidence), action) };
        let found = found.with_appended_sentence("If that is set, check what the members write to.");
        return Some(found.with_setting(Setting::with_exact_value(switch, &value)));
    }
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

pub(in crate::diagnosis::cause) fn all_members_slowed(case: &Case<'_>) -> Option<Found> {
    let found = match case.member_speeds.slowdown? {
        Slowdown::All(output) => shared_bottleneck_advice(
            case,
            &format!("all members slowed together, from {} to {}", rate(output.before), rate(output.now)),
            Some(output),
        ),
        // The rows for one slow member come first. They decline only after a replacement, and only if no peer is faster
        // and keeps up.
        Slowdown::One { .. } => shared_bottleneck_advice(
            case,
            "a new member was as slow as the one that it replaced",
            case.member_speeds.consume_rate_drop,
        ),
    };
    let otherwise = if case.commits_without_members() { "raise the job's parallelism" } else { "add members" };
    Some(
        found.with_appended_sentence(&format!("If those are fine, {otherwise}.")).with_alternative_cause(&MORE_MEMBERS),
    )
}

/// Blames a topic's records if the slow members are exactly the owners of that topic, which is unlikely to be chance.
pub(in crate::diagnosis::cause) fn topic_with_slow_records(case: &Case<'_>) -> Option<Found> {
    let late = case.owners_of_matching_partitions(|partition| {
        partition.has_backlog() && partition.least_record_age() > case.thresholds.time_lag
    });
    let others =
        case.member_speeds.owner_rates.iter().filter(|owner| late.len() > 1 && !late.contains(&owner.member_index));
    let others = others.map(|owner| owner.consume_rate).reduce(f64::max)?;
    let mut topics = case.partitions.chunk_by(|a, b| a.topic == b.topic);
    let rows =
        topics.find(|rows| rows.iter().filter_map(|partition| partition.owner).collect::<BTreeSet<_>>() == late)?;
    let (topic, speed) =
        (&rows[0].topic, f64::from(rows.iter().filter_map(|partition| partition.rates.slowest).reduce(f32::max)?));
    let why = format!(
        "Records of {topic} probably cost more: its owners slow to {}, others read {}",
        rate(speed),
        rate(others)
    );
    let found =
        Found::from_cause_and_action(why, "Give that topic consumers of its own, or find what makes its records slow");
    (speed < SLOW_MEMBER_SPEED_RATIO * others)
        .then(|| found.with_names_to_shorten([topic]).with_figure("topic", topic).with_figure("capacity", speed))
}

/// Blames one partition's records if they are the reason why its owner is slow.
pub(in crate::diagnosis::cause) fn partition_with_slow_records(case: &Case<'_>) -> Option<Found> {
    let Slowdown::One { member, speed, .. } = case.member_speeds.slowdown? else { return None };
    let owned =
        || case.partitions.iter().filter(|partition| partition.owner == Some(member) && partition.has_backlog());
    let measured = case.context.slow_partition_consume_rates.iter().filter_map(|(topic, partition, speed)| {
        Some((owned().find(|candidate| (&candidate.topic, candidate.partition) == (topic, *partition))?, *speed))
    });
    // A partition that was slow under its former owner, too, has taken the slowness with it.
    let was_as_slow =
        |before: f32| case.member_speeds.owner_rates.len() > 1 && SLOW_MEMBER_SPEED_RATIO * f64::from(before) <= speed;
    let moved = owned()
        .filter(|partition| partition.rates.slowest_before.is_some_and(was_as_slow))
        .max_by_key(|partition| partition.least_record_age());
    let (row, speed) = measured.min_by(|a, b| a.1.total_cmp(&b.1)).or(moved.map(|row| (row, speed)))?;
    let why = format!("Records of {} probably cost more than others: they are read at {}", row.name(), rate(speed));
    let found = Found::from_cause_and_action(why, "Find what makes those records slow, or spread their keys")
        .with_names_to_shorten([&row.topic]);
    let found = found
        .with_appended_sentence("If they cost as much as ever, replace their consumer.")
        .with_alternative_cause(&SLOW_MEMBER);
    Some(found.with_figure("partition", row.partition).with_figure("topic", &row.topic).with_figure("capacity", speed))
}

fn describe_slowness_evidence(reference: SlownessEvidence) -> String {
    match reference {
        SlownessEvidence::Peers(peers) if peers.is_peer_rate_measured => {
            format!("the others {}", rate(peers.median_peer_consume_rate))
        }
        SlownessEvidence::Peers(peers) => format!("the others at least {}", rate(peers.median_peer_consume_rate)),
        SlownessEvidence::Past(before) => format!("and has kept up with {} before", rate(before)),
        SlownessEvidence::Output(output) => format!("and the group's throughput {}", describe_rate_drop(output)),
    }
}

/// Whether all that lagtop has seen of the member's speed comes from the records of one partition.
fn is_speed_from_one_partition(case: &Case<'_>, member: usize) -> bool {
    // Most clients finish what they fetched from one partition before they turn to the next. A slow member can need
    // minutes for that, so after a late start it may not have touched its other partitions yet.
    let seen_read = case.partitions_of(member).filter(|row| row.signs.has_moved).count();
    seen_read == 1 || case.sole_active_partition_of_member(member).is_some()
}

/// Reports a slow member when the evidence also fits another cause. A slow database looks the same if there is no
/// faster member to compare with, and slow records look the same if the member has only read one partition.
pub(in crate::diagnosis::cause) fn ambiguous_slow_member(case: &Case<'_>) -> Option<Found> {
    let Slowdown::One { member, speed, reference } = case.member_speeds.slowdown? else { return None };
    let alternative = match reference {
        _ if case.attempted_changes().any(|change| change.replaced == 1) => return None,
        SlownessEvidence::Peers(_) if is_speed_from_one_partition(case, member) => &COSTLY_RECORDS,
        SlownessEvidence::Peers(_) => return None,
        SlownessEvidence::Past(_) | SlownessEvidence::Output(_) => &SHARED_BOTTLENECK,
    };
    let label = case.member_name(Some(member));
    let why = format!("{label} reads {}, {}", rate(speed), describe_slowness_evidence(reference));
    let action = format!(
        "Take thread dumps of {}: it, its records or what it calls got slower",
        case.member_name_with_host(member)
    );
    Some(
        case.with_quota_hint(
            Found::from_cause_and_action(why, action)
                .with_names_to_shorten([&label])
                .with_named_member(&case.members[member])
                .with_cause_and_alternative(&SLOW_MEMBER, alternative),
        ),
    )
}

/// Whether the member joined the group as part of `change`.
fn has_joined_with(case: &Case<'_>, change: &Change, member: usize) -> bool {
    let rebalances =
        case.rebalances.list.iter().filter(|rebalance| (change.began..=change.ended).contains(&rebalance.began));
    rebalances.flat_map(|rebalance| &rebalance.joined.list).any(|new| new.id == case.members[member].id)
}

/// The replacement of a slow member is slow too, while its peers are faster and keep up. A database or a quota would
/// slow them all, and added members leave the slow one a share of the partitions. So neither is the next step.
pub(in crate::diagnosis::cause) fn slow_replacement(case: &Case<'_>) -> Option<Found> {
    let Slowdown::One { member, speed, reference } = case.member_speeds.slowdown? else { return None };
    let has_healthy_peers = matches!(reference, SlownessEvidence::Peers(peers) if peers.peers_keep_up);
    let is_replacement =
        case.attempted_changes().any(|change| change.replaced == 1 && has_joined_with(case, change, member));
    if !(is_replacement && has_healthy_peers) {
        return None;
    }
    let label = case.member_name(Some(member));
    let why = format!(
        "The replacement is slow too: {label} reads {}, {}",
        rate(speed),
        describe_slowness_evidence(reference)
    );
    let action = format!("Check the host, the CPU limit and the records of {}", case.member_name_with_host(member));
    let found = Found::from_cause_and_action(why, action).with_names_to_shorten([&label]);
    Some(found.with_named_member(&case.members[member]).with_cause_and_alternative(&SLOW_MEMBER, &COSTLY_RECORDS))
}

pub(in crate::diagnosis::cause) fn slow_member(case: &Case<'_>) -> Option<Found> {
    let slowdown = case.member_speeds.slowdown?;
    let Slowdown::One { member, speed, reference: reference @ SlownessEvidence::Peers(peers) } = slowdown else {
        return None;
    };
    let label = case.member_name(Some(member));
    // Another replacement only helps if it is of another member, and the rest can handle their input.
    let is_spent =
        |change: &Change| change.replaced == 1 && (has_joined_with(case, change, member) || !peers.peers_keep_up);
    if case.attempted_changes().any(is_spent) {
        return None;
    }
    let why =
        format!("Probably a slow member: {label} reads {}, {}", rate(speed), describe_slowness_evidence(reference));
    let who = format!("{}{}", case.member_name_with_host(member), and_more(peers.other_slow_members));
    let found = Found::from_cause_and_action(why, format!("Check or replace {who}"))
        .with_appended_sentence("If its replacement is as slow, the cause is in its host or its records.")
        .with_alternative_cause(&COSTLY_RECORDS);
    let (id, host) = (case.members.get(member), case.member_host(member));
    let found = case
        .with_restart_data_loss_warning(found)
        .with_names_to_shorten([&label])
        .with_known_figures([
            ("member", id.map(|member| &member.id)),
            ("client_id", id.map(|member| &member.client_id)),
            ("host", host.as_ref()),
        ])
        .with_figure("capacity", speed)
        .with_figure("peer_rate", peers.median_peer_consume_rate);
    let rows = case.basis.as_ref().map_or_default(|basis| basis.slow_member_options(&peers));
    let without = rows.iter().find(|option| matches!(option.change, plan::PlannedChange::Without(_)));
    let found = Found { advised_option: rows.first().map(|replace| replace.change.clone()), ..found };
    Some(match without.map_or_default(|option| option.drain.drain) {
        drain @ Drain::In(time) if !matches!(case.forecast.drain_time, Drain::In(now) if now <= time) => found
            .with_appended_sentence(&format!("Without it, the lag drains in {drain}."))
            .with_figure("drain_without_ms", time),
        _ => found,
    })
}
