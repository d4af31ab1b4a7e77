//! Members that should not be in the group: too many, or those of another application.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::assign::client::Client;
use crate::cause::{Answers, CONSUMER_GROUPS, Case, Evidence, Found, Remedy, Setting, Subject};
use crate::model::figures::{and_more, capital, duration, plural};
use crate::model::{GroupKind, Name};
use crate::rebalances::{CauseKind, GroupEventKind, IdleReason, Rebalance};
use crate::tuning::LEAST_PATIENCE;
use crate::verdict::rules;
use crate::view::MemberView;

/// Commits that move back this often within this time have two writers.
const TWO_WRITERS: (usize, Duration) = (3, Duration::from_secs(600));

pub(crate) const SURPLUS_MEMBERS: Remedy = Remedy {
    name: "surplus_members",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::IDLE, &rules::STORM]),
    #[cfg(test)]
    docs: "There are more members than partitions or tasks, and the subscriptions are known. Not for Kafka Streams \
           on the classic protocol, where an idle member may hold a standby. If subscriptions differ, the advice counts \
           one pool and names its topics; it is not given for listeners of retry topics, or while the group is behind. Spare members take over at once when \
           another one fails. Kafka cannot remove partitions, and adding some moves keys. It is the cause of rebalances \
           in which only members without partitions leave. Figures: `surplus`, \
           `members`, `most`. Settings: `partitions`.",
};

pub(in crate::cause) fn surplus_members(case: &Case<'_>) -> Option<Found> {
    if case.framework.has_standbys && case.kind != GroupKind::Streams {
        return None;
    }
    let has_pools = case.members.windows(2).any(|pair| pair[0].subscription != pair[1].subscription);
    // One process usually has a member in each pool. To stop an idle one would stop a reader that is needed, too.
    if has_pools && case.is_behind() {
        return None;
    }
    let is_optional = |member: &&MemberView| !(member.idle_assumed || (has_pools && only_retries(member)));
    let (idle, members, most, thing) =
        case.members.iter().filter(is_optional).find_map(|member| match member.idle? {
            IdleReason::MoreMembersThanPartitions { members, partitions } => {
                Some((member, members, partitions, "partition"))
            }
            IdleReason::MoreMembersThanTasks { members, tasks } => Some((member, members, tasks, "task")),
            _ => None,
        })?;
    let topics = idle.subscription.as_ref().filter(|topics| has_pools && !topics.is_empty());
    let pool = topics.map(|topics| format!(" for {}{}", topics[0], and_more(topics.len() - 1))).unwrap_or_default();
    let surplus = members.checked_sub(most).filter(|surplus| *surplus > 0)?;
    let are = if surplus == 1 { "is" } else { "are" };
    let fewer = case
        .framework
        .member_count
        .map_or_else(|| format!("stop {}", plural(surplus, "member")), |setting| format!("lower {setting}"));
    let text = format!(
        "{}, or add {}: {surplus} of {members} members{pool} {are} surplus.",
        capital(&fewer),
        plural(surplus, thing)
    );
    let found = Found { secondary: case.storm_count().is_some(), ..Found::new(text) }
        .naming(topics.map(|topics| &topics[0]))
        .figure("surplus", surplus)
        .figure("members", members)
        .figure("most", most);
    Some(found.setting(Setting::at_least("partitions", &members).now(Some(most))).about(Subject::IdleMembers))
}

/// Whether a member reads only retry and dead-letter topics, by Spring's names for them. Spring starts as many
/// listeners for each of those as for the main topic, however few partitions they have.
fn only_retries(member: &MemberView) -> bool {
    let is_retry = |topic: &Name| {
        let stem = topic.raw().trim_end_matches(|character: char| character.is_ascii_digit() || character == '-');
        ["-retry", "-dlt", ".DLT"].iter().any(|suffix| stem.ends_with(suffix))
    };
    member.subscription.as_ref().is_some_and(|topics| topics.iter().all(is_retry))
}

/// The rebalances that count towards a storm.
fn recent<'a>(case: &'a Case<'_>) -> impl Iterator<Item = &'a Rebalance> + Clone {
    let all =
        case.rebalances.list.iter().map(AsRef::as_ref).filter(|rebalance: &&Rebalance| !rebalance.is_second_round());
    all.take_while(|rebalance| case.now.since(rebalance.ended) <= case.storm.window)
}

/// A liveness probe that expects records restarts whichever member has no partition.
pub(in crate::cause) fn surplus_restarts(case: &Case<'_>) -> Option<Found> {
    let mut gone = recent(case).flat_map(|rebalance| &rebalance.gone.list);
    let (left, most) = (gone.clone().count(), case.owners(|_| true).len());
    let came_back = case.absences.iter().filter(|absence| absence.gone.why.idle).count();
    let why = format!(
        "{left} members left within {}, and each was surplus: it had no partition",
        duration(case.storm.window)
    );
    let found = Found::because(why, "Stop the surplus members, or what restarts them")
        .figures([("most", Some(most).filter(|most| *most > 0))]);
    // In a rolling restart, too, members may leave while they are idle. If all are back and have partitions, none is surplus.
    let away = recent(case).next().map_or(0, |last| last.gone.count.saturating_sub(last.joined.count));
    let has_surplus = case.members.len() + away > most || case.rebalances.ongoing.is_some();
    (has_surplus && left.min(came_back) > 1 && gone.all(|gone| gone.why.idle)).then_some(found)
}

pub(crate) const NEW_TOPICS: Remedy = Remedy {
    name: "new_topics",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::STORM]),
    #[cfg(test)]
    docs: "Most rebalances of a storm follow a change of the group's topics, as under a pattern subscription, and no \
           member has left. Figures: `rebalances`.",
};

pub(in crate::cause) fn new_topics(case: &Case<'_>) -> Option<Found> {
    use CauseKind::{Metadata, Partitions, Subscription};
    case.storm_count().filter(|_| recent(case).all(|rebalance| rebalance.gone.count == 0))?;
    let is_of_topics = |kind: &CauseKind| matches!(kind, Metadata { .. } | Partitions { .. } | Subscription { .. });
    let count = recent(case).filter(|rebalance| rebalance.causes.iter().any(|cause| is_of_topics(&cause.kind))).count();
    let why = format!("{count} rebalances followed a change of its topics, and no member left");
    let found = Found::because(why, "Nothing, if those changes are intended").figure("rebalances", count);
    (2 * count > recent(case).count()).then_some(found)
}

impl Case<'_> {
    /// Where a new group id starts to read, for advice that leads to one.
    pub(super) fn new_group_start(&self) -> String {
        let start = match self.client {
            Client::Unknown => "most clients start at the end and skip the backlog, and some read all records again",
            client if client.starts_at_oldest() => "it starts at the oldest record, and processes everything again",
            _ => "it starts at the end, and skips the backlog",
        };
        format!(
            "A new group id has no commits, so by default {start}. Stop the members, export the offsets with \
             kafka-consumer-groups.sh --reset-offsets --to-current --export, and give them to the new group with --from-file."
        )
    }
}

pub(crate) const SHARED_GROUP_ID: Remedy = Remedy {
    name: "shared_group_id",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Facts,
    answers: Answers::Only(&[&rules::NO_OWNER, &rules::NOT_SUBSCRIBED, &rules::REWOUND, &rules::STORM]),
    #[cfg(test)]
    docs: "Two members subscribe to no common topic, and run on different hosts or leave partitions without an owner: one \
           application may have a listener for each topic. Or commits moved back three times in 10 min, away from any \
           rebalance. Figures: `topic`, `other_topic`, `rewinds`.",
};

pub(in crate::cause) fn shared_group_id(case: &Case<'_>) -> Option<Found> {
    let separating = |why| {
        Found::because(why, "Give each application its own group id, and copy its offsets there first")
            .adding(&case.new_group_start())
    };
    let mut subscriptions =
        case.members.iter().filter_map(|member| member.subscription.as_ref()).filter(|_| case.kind.is_consumer());
    let first = subscriptions.find(|topics| !topics.is_empty());
    let other =
        first.and_then(|first| subscriptions.find(|it| !it.is_empty() && !it.iter().any(|it| first.contains(it))));
    let hosts = |topics| {
        let members = case.members.iter().filter(|member| member.subscription.as_ref() == Some(topics));
        members.map(|member| &member.host).collect::<BTreeSet<_>>()
    };
    let leaves_partitions = case.finding(&rules::NO_OWNER).is_some();
    if let Some((first, other)) =
        first.zip(other).filter(|(a, b)| leaves_partitions || hosts(*a).is_disjoint(&hosts(*b)))
    {
        let (topic, other) = (&first[0], &other[0]);
        let why = format!("Some members subscribe to {topic}, others to {other}: probably two applications");
        return Some(separating(why).naming([topic, other]).figure("topic", topic).figure("other_topic", other));
    }
    // A member that loses a partition may commit it late.
    let is_calm = |at| {
        let mut rebalances = case.rebalances.list.iter();
        !rebalances.any(|it| (it.began.minus(LEAST_PATIENCE)..=it.ended.plus(LEAST_PATIENCE)).contains(&at))
    };
    let events = case.rebalances.side.iter().filter(|it| case.now.since(it.wall) <= TWO_WRITERS.1);
    let rewinds = events.filter(|it| matches!(it.what, GroupEventKind::CommitsBack { .. }) && is_calm(it.wall)).count();
    let why = format!("Commits moved back {rewinds} times in {}: probably two writers", duration(TWO_WRITERS.1));
    let is_trouble = case.finding(&rules::REWOUND).is_some();
    (rewinds >= TWO_WRITERS.0 && is_trouble).then(|| {
        separating(why).adding("If there is only one application, it commits out of order.").figure("rewinds", rewinds)
    })
}
