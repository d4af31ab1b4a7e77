//! Consumption that has stopped in more than one partition: members that hang, are held back, or are gone.

use std::time::Duration;

use super::offsets::{retained_records, unread_in_topic};
use crate::cause::{
    Answers, CONSUMER_GROUPS, COSTLY_RECORDS, Case, Evidence, Found, Remedy, SHARED_LIMIT, STUCK_RECORD, Setting,
    Subject,
};
use crate::model::GroupKind;
use crate::model::figures::{and_more, capital, count, duration};
use crate::rank::Severity;
use crate::rebalances::membership::lost_listener;
use crate::tuning::{CRASH_LOOP_OWNERS, OVERTAKEN_BY};
use crate::verdict::rules;
use crate::view::PartitionView;

/// The default of `metadata.max.age.ms`. Members that have not found a partition by then do not look for it.
const METADATA_REFRESH: Duration = Duration::from_secs(300);
/// Single records do not stop at least this many partitions, and one in so many, at once.
const MANY: usize = 3;

pub(crate) const FETCH_QUOTA: Remedy = Remedy {
    name: "fetch_quota",
    source: "Kafka documentation, Quotas",
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::STUCK, &rules::REPEATS]),
    #[cfg(test)]
    docs: "At least three partitions, and a third of all, stand still under live owners while others go on, and no single \
           member explains it. A broker that throttles a client serves only some fetches. The client's metric \
           `fetch-throttle-time-max` tells this from stuck records. No reset is offered. Figures: `partitions`, `topic`, \
           `partition`, `offset`.",
};

pub(in crate::cause) fn fetch_quota(case: &Case<'_>) -> Option<Found> {
    let (_, first) = case.finding(&rules::STUCK).or_else(|| case.finding(&rules::REPEATS))?;
    let stands_still = |partition: &PartitionView| {
        partition.signs.stalled_for >= OVERTAKEN_BY && partition.owner.is_some() && !partition.has(&rules::SILENT)
    };
    let going_on = case.owners(|it| !stands_still(it) && it.output().is_some_and(|rate| rate > 0.0));
    // One record can stop a whole member, but not several.
    let held_back = case.owners(stands_still);
    let is_one_member = held_back.len() < 2 && held_back.is_disjoint(&going_on);
    let waiting = case.partitions.iter().filter(|row| stands_still(row)).count();
    let (all, offset) = (case.partitions.len(), first.commit?);
    let is_many = waiting >= MANY && MANY * waiting >= all;
    if !is_many || going_on.is_empty() || is_one_member {
        return None;
    }
    let why = format!("{waiting} of {all} partitions wait while the others go on");
    let otherwise =
        format!("If the consumers are not throttled, search their logs for offset {offset} of {}.", first.name());
    let found = Found::because(why, format!("Check whether {} throttles the consumers", case.quota()))
        .adding(&otherwise)
        .or_else(&STUCK_RECORD)
        .naming([&first.topic])
        .figure("partitions", waiting);
    let found = found.figure("topic", &first.topic).figure("partition", first.partition).figure("offset", offset);
    Some(found.checked_by(case.quota_command()))
}

pub(crate) const SILENT_MEMBERS: Remedy = Remedy {
    name: "silent_members",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::SILENT]),
    #[cfg(test)]
    docs: "Members are in the group, and commit nothing although records wait. One member hangs, or waits at a record. \
           If several do, they probably wait for the same thing, or fail at a record if they keep rejoining. \
           A restart is advised once, and not in the first minute \
           of a new owner. Figures: `cause`, `members`, `member`, `host`. Settings: `time-lag`, if it may be a sink.",
};

/// A group in a storm never settles, but commits that so many rebalances have not moved are evidence.
pub(in crate::cause) fn silent_despite_rebalances(case: &Case<'_>) -> Option<Found> {
    let (_, worst) = case.storm_count().and(case.finding(&rules::SILENT))?;
    let (silent, place) = (case.owners(|row| row.has(&rules::SILENT)).len(), case.log("their logs"));
    let why = match silent {
        2.. => format!("{silent} members keep rejoining, and commit nothing"),
        // One member may also hang in a storm that others make.
        _ if usize::from(worst.signs.new_owners) < CRASH_LOOP_OWNERS && case.members.len() > 1 => return None,
        _ => format!("The owner of {} keeps rejoining, and commits nothing", worst.name()),
    };
    let action =
        format!("Search {place} for a record that fails, from offset {} of {} on", worst.commit?, worst.name());
    let found = Found::because(why, action).naming([&worst.topic]).either(&STUCK_RECORD, &SHARED_LIMIT);
    Some(found.figure("members", silent))
}

pub(in crate::cause) fn silent_members(case: &Case<'_>) -> Option<Found> {
    let (_, worst) = case.finding(&rules::SILENT).filter(|_| case.judgement.severity <= Severity::Warn)?;
    let (member, silent) = (worst.owner?, case.owners(|partition| partition.has(&rules::SILENT)).len().max(1));
    let (label, who) = (case.label(Some(member)), format!("{}{}", case.located(member), and_more(silent - 1)));
    let mut found = if silent > 1 {
        let all = if silent == case.owners(|_| true).len() { "all " } else { "" };
        let text = format!("Check what {all}{silent} members wait for: a database, an API, or the brokers.");
        let place = case.log(&format!("the logs of {who}"));
        Found::new(text).adding(&format!("Look at {place}.")).naming([&label]).or_else(&SHARED_LIMIT)
    } else if case.tried().any(|change| change.replaced == 1) {
        let why = format!("{label} has stopped, although a member was replaced");
        let action =
            format!("Check {}: a record is stuck, a batch takes very long, or it hangs too", case.log("its log"));
        Found::because(why, action).naming([&label]).either(&STUCK_RECORD, &COSTLY_RECORDS)
    } else {
        let place = case.log(&format!("the log or a thread dump of {who}"));
        let found = if case.has_guessed_cause() {
            Found::new(format!("Check {place}."))
        } else if let Some(offset) = case.sole_partition(member).and(worst.commit) {
            Found::new(format!("Check {place}: it may wait at offset {offset}."))
                .adding("Restart it only if no record is to blame.")
        } else {
            Found::new(format!("Check {place}, then restart it."))
                .adding("If the next owner stops there too, a record is stuck.")
        };
        case.before_restart(found).naming([&label]).or_else(&STUCK_RECORD)
    };
    found.why.get_or_insert_with(|| format!("{label}{} stopped committing, but did not leave", and_more(silent - 1)));
    let found = if_static(case, member).iter().fold(found, |found, hint| found.adding(hint));
    let id = case.members.get(member).map(|who| &who.id);
    let found = found.figure("members", silent).figures([("member", id), ("host", case.host(member).as_ref())]);
    let is_whole_group = silent == case.owners(|_| true).len();
    let found = if is_whole_group { case.unless_by_design(found, "sink") } else { found };
    Some(case.unless_throttled(found))
}

/// A static member of a classic group sends nothing when it stops, so it looks like one that hangs.
fn if_static(case: &Case<'_>, member: usize) -> Option<String> {
    case.members.get(member)?.instance_id.as_ref()?;
    let timeout = case.session_timeout().map_or_else(String::new, |timeout| format!(" of {}", duration(timeout)));
    Some(format!("It is static: if it was stopped, it keeps its partitions until its session{timeout} ends."))
}

/// The rules for records that nobody reads.
const UNREAD: &[&rules::Rule] = &[&rules::NO_MEMBERS, &rules::NO_OWNER, &rules::NOT_SUBSCRIBED];

pub(crate) const NO_CONSUMERS: Remedy = Remedy {
    name: "no_consumers",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Only(UNREAD),
    #[cfg(test)]
    docs: "Records have waited too long in partitions without an owner: the group has no members, no member \
           subscribes to their topic any more, or the assignor left them out. If they have no commit, it warns of the \
           records that their first owner may skip. Members that have not found them after 5 min must rejoin, and those of \
           kafka-go at once. A quick restart of a static member does not do that. Figures: `partitions`, `topic`, `held`. \
           Settings: `auto.offset.reset`, or `time-lag` if it may be a job.",
};

pub(in crate::cause) fn no_consumers(case: &Case<'_>) -> Option<Found> {
    let (finding, partition) =
        UNREAD.iter().find_map(|rule| case.finding(rule).filter(|(finding, _)| finding.severity <= Severity::Warn))?;
    let (rule, topic) = (finding.reason.declaration(), &partition.topic);
    let found = if let Some(found) = unassigned_without_commit(case).filter(|_| *rule == rules::NO_OWNER) {
        found
    } else if *rule == rules::NO_OWNER {
        Found::new(format!(
            "{}, so that {}{} is assigned.",
            capital(how_to_rebalance(case, "restart a member")),
            partition.name(),
            and_more(finding.count - 1)
        ))
        .adding(&format!("If it is not, check the assignor and who may read {topic}."))
    } else if *rule == rules::NOT_SUBSCRIBED {
        without_subscriber(case, partition)
    } else if case.framework.hides_failures {
        Found::new(format!("Check {}: a failed task leaves the group like a stopped one.", case.log("its log")))
    } else if let Some(blocked) = silence_before_leaving(case) {
        let why = format!("Its members committed nothing for {} before they left", duration(blocked));
        Found::because(why, "Check what they wait for, such as a database: they may still run, blocked and evicted")
    } else {
        Found::new("Check whether its consumers should be running.")
    };
    let found = found.naming([topic]).figure("partitions", finding.count).figure("topic", topic);
    let found = found.about(Subject::Rebalances).explained_by(case.loss_of_members());
    Some(if *rule == rules::NO_MEMBERS { case.unless_by_design(found, "job") } else { found })
}

/// Deleted offsets cannot be brought back, so that step is never the first.
fn without_subscriber(case: &Case<'_>, partition: &PartitionView) -> Found {
    let topic = &partition.topic;
    let found = if let Some(listener) = lost_listener(topic, partition.partition, &case.rebalances) {
        let who = case.name_of(&listener.who);
        let why = format!("{who}, the last reader of {topic}, left while the other members stayed");
        Found::because(why, format!("Check the log of {who} for a poll timeout, an error or a shutdown")).naming([&who])
    } else {
        Found::new(format!(
            "Check whether the group should still read {topic}: a deployment dropped it, or its listener failed."
        ))
    };
    found.adding(&format!(
        "If the topic was dropped on purpose, set abandoned-after for this group, or remove the group's offsets in it \
         with kafka-consumer-groups.sh --delete-offsets. That gives up {} unread records.",
        count(unread_in_topic(case, topic))
    ))
}

/// A static member that is back within its session gets its old assignment, without a rebalance.
fn how_to_rebalance(case: &Case<'_>, restart: &'static str) -> &'static str {
    let are_static = case.kind == GroupKind::Classic && case.members.iter().all(|member| member.instance_id.is_some());
    if are_static { "add a member, or stop a static one until its session ends" } else { restart }
}

/// New partitions have no commit, so their first owner begins where `auto.offset.reset` says. By default that is the end.
fn unassigned_without_commit(case: &Case<'_>) -> Option<Found> {
    let is_new = |partition: &&PartitionView| partition.has(&rules::NO_OWNER) && partition.commit.is_none();
    let new: Vec<&PartitionView> = case.partitions.iter().filter(is_new).collect();
    let (first, reset) = (new.first()?, case.client.dialect().offset_reset);
    let records: u128 = new.iter().filter_map(|partition| retained_records(partition)).sum();
    let why = format!("{}{} has no owner and no commit: it is probably new", first.name(), and_more(new.len() - 1));
    if let Some(watch) = case.client.dialect().watch_partitions {
        let action = format!("Set {watch} to true, and restart the members: they see no new partitions without it");
        let found = Found::because(why, action).adding("By default, they then read those from the oldest record.");
        return Some(found.figure("held", records).setting(Setting::is(watch, &true)));
    }
    let needs_rejoin = new.iter().any(|row| row.age() > METADATA_REFRESH);
    let may_skip = !case.client.starts_at_oldest();
    let precaution = format!("{reset} to the oldest record, or {} records may be skipped", count(records));
    let action = match (needs_rejoin, may_skip) {
        (true, true) => format!("Set {precaution}; then {}", how_to_rebalance(case, "restart the members")),
        (true, false) => {
            format!("{}: they find it only when they rejoin", capital(how_to_rebalance(case, "restart a member")))
        }
        (false, true) => format!("Before any restart, set {precaution}"),
        (false, false) => "Wait: members find new partitions within 5 min".to_owned(),
    };
    let found = Found::because(why, action).adding(
"Most clients look for new partitions every 5 min, and start at their end (auto.offset.reset=latest). If one has \
         skipped the records, stop the group and reset those partitions with --to-earliest.");
    Some(found.figure("held", records).setting(Setting::named(reset)))
}

/// How long records had waited without any commit when the last members left, if that was too long. A member that is shut
/// down commits last.
fn silence_before_leaving(case: &Case<'_>) -> Option<Duration> {
    let left = case.rebalances.list.first().filter(|it| it.emptied)?;
    let silent = case.partitions.iter().filter(|it| it.has_backlog()).map(|it| it.signs.silent.min(it.age())).min()?;
    silent.checked_sub(case.now.since(left.began)).filter(|before| *before > 2 * case.thresholds.time_lag)
}
