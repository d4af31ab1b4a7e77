//! Remedies for consumption that has stopped in several partitions: members that hang, or are gone.

use std::time::Duration;

use super::offsets::{retained_record_count, unread_records_in_topic};
use super::stop_timing::{all_stopped_at_once, commits_ended_with_deployment, stopped_again_under_new_owners};
use crate::diagnosis::cause::catalog::{
    COSTLY_RECORDS, LONG_BATCH, NO_READER_RULES, SHARED_BOTTLENECK, SILENT_MEMBERS, STUCK_RECORD, WHERE_TO_LOOK,
};
use crate::diagnosis::cause::figures::{Cause, SilenceSign, StopCause, Sum};
use crate::diagnosis::cause::{Answer, Case, Found, Setting, SupportingFactKind};
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::membership::departed_last_subscriber;
use crate::diagnosis::tuning::MIN_CRASH_LOOP_OWNERS;
use crate::diagnosis::verdict::rules;
use crate::model::GroupKind;
use crate::model::figures::{and_more, capital, count, duration};

/// The default of `metadata.max.age.ms`. Members that have not discovered a new partition by then will not do so by
/// themselves.
const DEFAULT_METADATA_MAX_AGE: Duration = Duration::from_secs(300);

/// Reports members that commit nothing during a rebalance storm. lagtop usually waits for commits after a rebalance,
/// but offsets that stand still through so many rebalances are evidence enough.
pub(in crate::diagnosis::cause) fn no_commits_during_rebalance_storm(case: &Case<'_>) -> Option<Found> {
    let (_, worst) = case.rebalance_count_in_storm().and(case.finding_and_worst_partition(&rules::SILENT))?;
    let (silent, where_to_check) = (
        case.owners_of_matching_partitions(|partition| case.has_finding(partition, &rules::SILENT)).len(),
        case.where_to_check_status_or("their logs"),
    );
    // One member may also hang in a storm that others make.
    if silent < 2 && usize::from(worst.signs.new_owners) < MIN_CRASH_LOOP_OWNERS && case.members.len() > 1 {
        return None;
    }
    let sign = SilenceSign::KeepRejoining { worst: worst.name() };
    let why = StopCause::SilentMembers { members: silent, member: None, host: None, sign };
    let action = format!(
        "Search {where_to_check} for a record that fails, from offset {} of {} on",
        worst.commit?,
        worst.name()
    );
    let found = Found::from_cause_and_action(why, action).with_names_to_shorten([&worst.topic]);
    Some(found.with_cause_and_alternative(&STUCK_RECORD, &SHARED_BOTTLENECK))
}

/// A single silent member hangs, or waits at a record. If it has only one partition with records, nothing tells which, so
/// the cause is unknown. Several silent members probably wait for the same dependency. A restart is advised once.
pub(in crate::diagnosis::cause) fn silent_members(case: &Case<'_>) -> Option<Answer> {
    if let Some(found) = all_stopped_at_once(case) {
        return Some((&SILENT_MEMBERS, found));
    }
    let (_, worst) = case.finding_and_worst_partition(&rules::SILENT)?;
    let (member, silent) = (
        worst.owner?,
        case.owners_of_matching_partitions(|partition| case.has_finding(partition, &rules::SILENT)).len().max(1),
    );
    let (label, who) =
        (case.member_name(Some(member)), format!("{}{}", case.member_name_with_host(member), and_more(silent - 1)));
    let is_whole_group = silent == case.owners_of_matching_partitions(|_| true).len();
    let batch = case.batch_time(member).filter(|batch| *batch > worst.signs.silent);
    let why = |sign| StopCause::SilentMembers {
        members: silent,
        member: case.members.get(member).map(|who| who.id.clone()),
        host: case.member_host(member),
        sign,
    };
    let mut remedy = &SILENT_MEMBERS;
    let mut found = if let Some(batch) = batch {
        let where_to_check = case.where_to_check_status_or(&format!("the log or a thread dump of {who}"));
        Found::new(format!("Check {where_to_check}: it hangs, or is in a batch that can take {}.", duration(batch)))
            .with_names_to_shorten([&label])
            .with_alternative_cause(&LONG_BATCH)
    } else if is_whole_group && let Some(found) = commits_ended_with_deployment(case, worst, &why) {
        found
    } else if silent > 1
        && let Some(found) = stopped_again_under_new_owners(case, worst, &why)
    {
        found
    } else if silent > 1 {
        let all = if is_whole_group { "all " } else { "" };
        let text = format!("Check what {all}{silent} members wait for: a database, an API, or the brokers.");
        let where_to_check = case.where_to_check_status_or(&format!("the logs of {who}"));
        Found::new(text)
            .with_appended_sentence(&format!("Look at {where_to_check}."))
            .with_names_to_shorten([&label])
            .with_alternative_cause(&SHARED_BOTTLENECK)
    } else if case.attempted_changes().any(|change| change.replaced == 1) {
        let action = format!(
            "Check {}: a record is stuck, a batch takes very long, or it hangs too",
            case.where_to_check_status_or("its log")
        );
        Found::from_cause_and_action(why(SilenceSign::DespiteReplacement(label.clone())), action)
            .with_names_to_shorten([&label])
            .with_cause_and_alternative(&STUCK_RECORD, &COSTLY_RECORDS)
    } else {
        let where_to_check = case.where_to_check_status_or(&format!("the log or a thread dump of {who}"));
        let found = if case.has_inferred_shared_cause() {
            Found::new(format!("Check {where_to_check}."))
        } else if let Some(offset) = case.sole_active_partition_of_member(member).and(worst.commit) {
            remedy = &WHERE_TO_LOOK;
            Found::new(format!("Check {where_to_check}: it hangs, or waits at offset {offset}."))
                .with_cause_and_alternative(&SILENT_MEMBERS, &STUCK_RECORD)
                .with_appended_sentence("Restart it only if no record is to blame.")
        } else {
            Found::new(format!("Check {where_to_check}, then restart it."))
                .with_appended_sentence("If the next owner stops there too, a record is stuck.")
        };
        case.with_restart_data_loss_warning(found).with_names_to_shorten([&label]).with_alternative_cause(&STUCK_RECORD)
    };
    if found.cause == Cause::Unmeasured {
        found = found.with_why(why(SilenceSign::StayInGroup(label)));
    }
    let found = static_member_hint(case, member).iter().fold(found, |found, hint| found.with_appended_sentence(hint));
    let found = if is_whole_group { case.with_intended_pause_hint(found, "sink") } else { found };
    Some((remedy, case.with_quota_hint(found)))
}

/// A hint for a static member, which sends no leave request when it stops and therefore seems to hang. `None` for a
/// dynamic member.
fn static_member_hint(case: &Case<'_>, member: usize) -> Option<String> {
    case.members.get(member)?.instance_id.as_ref()?;
    let timeout = case.session_timeout().map_or_else(String::new, |timeout| format!(" of {}", duration(timeout)));
    Some(format!("It is static: if it was stopped, it keeps its partitions until its session{timeout} ends."))
}

/// If the partitions have no commit, the advice warns that their first owner may skip records. If the members have not
/// discovered the partitions after 5 min, the advice is to make them rejoin; kafka-go members get that advice at once.
/// A quick restart does not make a static member rejoin.
pub(in crate::diagnosis::cause) fn no_consumers(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) = NO_READER_RULES.iter().find_map(|rule| {
        case.finding_and_worst_partition(rule).filter(|(finding, _)| finding.severity <= Severity::Warn)
    })?;
    let (rule, topic) = (finding.reason.rule_definition(), &partition.topic);
    let found = if *rule == rules::NO_OWNER
        && let Some(found) = advise_on_unassigned_new_partitions(case)
    {
        found
    } else if *rule == rules::NO_OWNER {
        Found::new(format!(
            "{}, so that {}{} is assigned.",
            capital(describe_how_to_force_rebalance(case, "restart a member")),
            partition.name(),
            and_more(finding.count - 1)
        ))
        .with_appended_sentence(&format!("If it is not, check the assignor and who may read {topic}."))
    } else if *rule == rules::NOT_SUBSCRIBED {
        unsubscribed_topic_advice(case, partition)
    } else if case.program.failure_looks_like_shutdown {
        Found::new(format!(
            "Check {}: a failed task leaves the group like a stopped one.",
            case.where_to_check_status_or("its log")
        ))
    } else if let Some(blocked) = time_without_commit_before_leaving(case) {
        Found::from_cause_and_action(
            StopCause::BlockedBeforeLeaving(blocked),
            "Check what they wait for, such as a database: they may still run, blocked and evicted",
        )
    } else {
        Found::new("Check whether its consumers should be running.")
    };
    let held = if let Cause::Stop(StopCause::NewPartitions { held, .. }) = found.cause { Some(held) } else { None };
    let reason = Box::new(found.cause.clone());
    let why = StopCause::NoConsumers { partitions: finding.count, topic: topic.clone(), held, reason };
    let found = found.with_names_to_shorten([topic]).about(why);
    let found =
        found.with_supporting_fact_kind(SupportingFactKind::Rebalances).with_triggering_event(case.member_loss_event());
    Some(if *rule == rules::NO_MEMBERS { case.with_intended_pause_hint(found, "job") } else { found })
}

/// Creates the advice for a topic that no member subscribes to any more. Deleting the offsets cannot be undone, so that
/// is never the first step.
fn unsubscribed_topic_advice(case: &Case<'_>, partition: &PartitionView) -> Found {
    let topic = &partition.topic;
    let found = if let Some(listener) = departed_last_subscriber(topic, partition.partition, &case.rebalances) {
        let who = case.short_member_name(&listener.who);
        let why = StopCause::LastReaderLeft { who: who.clone(), topic: topic.clone() };
        Found::from_cause_and_action(why, format!("Check the log of {who} for a poll timeout, an error or a shutdown"))
            .with_names_to_shorten([&who])
            .with_named_member((*listener.who).clone())
    } else {
        Found::new(format!(
            "Check whether the group should still read {topic}: a deployment dropped it, or its listener failed."
        ))
    };
    found.with_appended_sentence(&format!(
        "If the topic was dropped on purpose, set abandoned-after for this group, or remove the group's offsets in it \
         with {} --delete-offsets. That gives up {} unread records.",
        case.likely_group_tool().script(),
        count(unread_records_in_topic(case, topic))
    ))
}

/// A phrase that tells the user how to force a rebalance. It is the given phrase `restart`, unless all members are
/// static: a static member that returns within its session gets its old assignment without a rebalance.
fn describe_how_to_force_rebalance(case: &Case<'_>, restart: &'static str) -> &'static str {
    if are_all_static(case) { "add a member, or stop a static one until its session ends" } else { restart }
}

fn are_all_static(case: &Case<'_>) -> bool {
    case.kind == GroupKind::Classic && case.members.iter().all(|member| member.instance_id.is_some())
}

/// Creates the advice for partitions that have neither an owner nor a commit, and so are probably new. Their first
/// owner starts where `auto.offset.reset` says, which by default skips their records.
pub(super) fn advise_on_unassigned_new_partitions(case: &Case<'_>) -> Option<Found> {
    let is_new = |row: &&PartitionView| row.owner.is_none() && row.commit.is_none() && row.subscribed == Some(true);
    let new: Vec<&PartitionView> = case.partitions.iter().filter(is_new).collect();
    let (first, reset) = (new.first()?, case.program.settings.offset_reset);
    let records: u128 = new.iter().filter_map(|partition| retained_record_count(partition)).sum();
    let why = StopCause::NewPartitions { held: Sum(records), first: first.name(), others: new.len() - 1 };
    if let Some(watch) = case.program.settings.watch_partitions {
        let action = format!("Set {watch} to true, and restart the members: they see no new partitions without it");
        let found = Found::from_cause_and_action(why, action)
            .with_appended_sentence("By default, they then read those from the oldest record.");
        return Some(found.with_setting(Setting::with_exact_value(watch, &true)));
    }
    let needs_rejoin = new.iter().any(|partition| partition.least_record_age() > DEFAULT_METADATA_MAX_AGE);
    let may_skip = !case.resumes_at_oldest();
    // The first restart of a rollout starts a rebalance, which hands the new partitions to members with the old setting.
    let precaution = format!("then set {reset} to the oldest record, or {} records may be skipped", count(records));
    let action = match (needs_rejoin, may_skip) {
        (true, true) => format!("Stop all members first, {precaution}"),
        (true, false) => {
            format!(
                "{}: they find it only when they rejoin",
                capital(describe_how_to_force_rebalance(case, "restart a member"))
            )
        }
        (false, true) => format!("Stop all members within minutes, {precaution}"),
        (false, false) => "Wait: members find new partitions within 5 min".to_owned(),
    };
    let mut found = Found::from_cause_and_action(why, action);
    if may_skip {
        let start = if are_all_static(case) {
            "Keep each stopped until its session ends, and then start them all"
        } else {
            "Then start them all"
        };
        found = found.with_appended_sentence(&format!(
            "{start}. A rolling restart gives the new partitions to members with the old setting."
        ));
    }
    let found = found.with_appended_sentence(
"Most clients look for new partitions every 5 min, and start at their end (auto.offset.reset=latest). If one has \
         skipped the records, stop the group and reset those partitions with --to-earliest.");
    Some(found.with_setting(Setting::without_value(reset)))
}

/// How long records had waited without any commit when the last members left, if that exceeds twice `--time-lag`. A
/// clean shutdown commits last, so a long silence means that the members were blocked.
fn time_without_commit_before_leaving(case: &Case<'_>) -> Option<Duration> {
    let left = case.rebalances.list.first().filter(|rebalance| rebalance.emptied)?;
    let silent = case
        .partitions
        .iter()
        .filter(|partition| partition.has_backlog())
        .map(|partition| partition.signs.silent.min(partition.least_record_age()))
        .min()?;
    silent.checked_sub(case.now.since(left.began)).filter(|before| *before > 2 * case.thresholds.time_lag)
}
