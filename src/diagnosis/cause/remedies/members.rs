//! Remedies for members that should not be in the group: surplus members, or those of another application.

use std::collections::BTreeSet;
use std::time::Duration;

use crate::diagnosis::cause::figures::MembershipCause;
use crate::diagnosis::cause::{Case, Found, Setting, SupportingFactKind};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rebalances::{CauseKind, GroupEventKind, IdleReason, Rebalance};
use crate::diagnosis::tuning::MIN_COMMIT_OVERDUE_TIME;
use crate::diagnosis::verdict::rules;
use crate::model::figures::{and_more, capital, plural};
use crate::model::{GroupKind, Name};

/// How often commits must move back within [`REWIND_COUNT_WINDOW`] before lagtop suspects that two applications commit
/// them.
const MIN_REWINDS_TO_SUSPECT_SHARED_ID: usize = 3;
/// The time window in which lagtop counts how often a group's committed offsets moved backwards.
const REWIND_COUNT_WINDOW: Duration = Duration::from_secs(600);

/// The remedy does not apply to Kafka Streams on the classic protocol, where an idle member may hold a standby task. If
/// subscriptions differ, the advice counts one pool and names its topics; it is not given for listeners of retry
/// topics, or while the group is behind. Kafka cannot remove partitions, and adding some moves keys. If a group keeps
/// rebalancing and only members without partitions leave, lagtop names the surplus as the cause.
pub(in crate::diagnosis::cause) fn surplus_members(case: &Case<'_>) -> Option<Found> {
    if case.program.has_standby_tasks && case.kind != GroupKind::Streams {
        return None;
    }
    let has_pools = case.members.windows(2).any(|pair| pair[0].subscription != pair[1].subscription);
    // One process usually has a member in each pool. To stop an idle one would stop a reader that is needed, too.
    if has_pools && case.is_behind() {
        return None;
    }
    let is_optional = |member: &&MemberView| !(member.idle_assumed || (has_pools && reads_only_retry_topics(member)));
    let (idle, members, most, thing) =
        case.members.iter().filter(is_optional).find_map(|member| match member.idle? {
            IdleReason::MoreMembersThanPartitions { members, partitions } => {
                Some((member, members, partitions, "partition"))
            }
            IdleReason::MoreMembersThanTasks { members, tasks } => Some((member, members, tasks, "task")),
            _ => None,
        })?;
    let topics = idle.subscription.as_ref().filter(|topics| has_pools && !topics.is_empty());
    let pool = topics.map_or_default(|topics| format!(" for {}{}", topics[0], and_more(topics.len() - 1)));
    let surplus = members.checked_sub(most).filter(|surplus| *surplus > 0)?;
    let are = if surplus == 1 { "is" } else { "are" };
    let fewer = case
        .program
        .scaling
        .setting()
        .map_or_else(|| format!("stop {}", plural(surplus, "member")), |setting| format!("lower {setting}"));
    let text = format!(
        "{}, or add {}: {surplus} of {members} members{pool} {are} surplus.",
        capital(&fewer),
        plural(surplus, thing)
    );
    let found = Found { is_secondary: case.rebalance_count_in_storm().is_some(), ..Found::new(text) }
        .with_names_to_shorten(topics.map(|topics| &topics[0]))
        .about(MembershipCause::SurplusMembers { surplus, members, most });
    Some(
        found
            .with_setting(Setting::with_minimum_value("partitions", &members).with_current_value(Some(most)))
            .with_supporting_fact_kind(SupportingFactKind::IdleMembers),
    )
}

/// Whether a member reads only retry and dead-letter topics, going by Spring's naming. Spring starts as many listeners
/// for each such topic as for the main topic, however few partitions it has.
fn reads_only_retry_topics(member: &MemberView) -> bool {
    let is_retry = |topic: &Name| {
        let stem = topic.raw().trim_end_matches(|character: char| character.is_ascii_digit() || character == '-');
        ["-retry", "-dlt", ".DLT"].iter().any(|suffix| stem.ends_with(suffix))
    };
    member.subscription.as_ref().is_some_and(|topics| topics.iter().all(is_retry))
}

/// The group's rebalances that are recent enough to count towards a rebalance storm, newest first. The second rounds of
/// cooperative rebalances are left out.
fn rebalances_in_storm_window<'a>(case: &'a Case<'_>) -> impl Iterator<Item = &'a Rebalance> + Clone {
    let all =
        case.rebalances.list.iter().map(AsRef::as_ref).filter(|rebalance: &&Rebalance| !rebalance.is_second_round());
    all.take_while(|rebalance| case.now.since(rebalance.ended) <= case.storm.window)
}

/// Finds rebalances that only idle members cause. For example, a liveness probe that expects records restarts whichever
/// member has no partition.
pub(in crate::diagnosis::cause) fn blame_rebalances_on_surplus_members(case: &Case<'_>) -> Option<Found> {
    let mut gone = rebalances_in_storm_window(case).flat_map(|rebalance| &rebalance.gone.list);
    let (left, most) = (gone.clone().count(), case.owners_of_matching_partitions(|_| true).len());
    let came_back = case.member_absences.iter().filter(|absence| absence.departed_member.why.idle).count();
    let why = MembershipCause::SurplusMembersLeave {
        most: Some(most).filter(|most| *most > 0),
        left,
        within: case.storm.window,
    };
    let found = Found::from_cause_and_action(why, "Stop the surplus members, or what restarts them");
    // In a rolling restart, too, members may leave while they are idle. If all are back and have partitions, none is
    // surplus.
    let away =
        rebalances_in_storm_window(case).next().map_or(0, |last| last.gone.count.saturating_sub(last.joined.count));
    let has_surplus = case.members.len() + away > most || case.rebalances.ongoing.is_some();
    (has_surplus && left.min(came_back) > 1 && gone.all(|gone| gone.why.idle)).then_some(found)
}

/// Most rebalances of a storm follow a change of the group's topics, as under a pattern subscription, and no member has
/// left.
pub(in crate::diagnosis::cause) fn blame_rebalances_on_topic_changes(case: &Case<'_>) -> Option<Found> {
    use CauseKind::{Metadata, Partitions, Subscription};
    if case.rebalance_count_in_storm().is_none()
        || rebalances_in_storm_window(case).any(|rebalance| rebalance.gone.count != 0)
    {
        return None;
    }
    let is_of_topics = |kind: &CauseKind| matches!(kind, Metadata { .. } | Partitions { .. } | Subscription { .. });
    let count = rebalances_in_storm_window(case)
        .filter(|rebalance| rebalance.causes.iter().any(|cause| is_of_topics(&cause.kind)))
        .count();
    let why = MembershipCause::NewTopics { rebalances: count };
    let found = Found::from_cause_and_action(why, "Nothing, if those changes are intended");
    (2 * count > rebalances_in_storm_window(case).count()).then_some(found)
}

impl Case<'_> {
    /// Explains where a new group id starts to read and how to copy the offsets, for advice that creates a new group.
    pub(super) fn new_group_offsets_warning(&self) -> String {
        let start = if !self.program.is_known() {
            "most clients start at the end and skip the backlog, and some read all records again"
        } else if self.program.starts_at_oldest {
            "it starts at the oldest record, and processes everything again"
        } else {
            "it starts at the end, and skips the backlog"
        };
        format!(
            "A new group id has no commits, so by default {start}. {}",
            self.likely_group_tool().how_to_copy_offsets()
        )
    }
}

/// Two members subscribe to no common topic, and run on different hosts or leave partitions without an owner: one
/// application may have a listener for each topic. Or commits moved back three times in 10 min, away from any
/// rebalance.
pub(in crate::diagnosis::cause) fn shared_group_id(case: &Case<'_>) -> Option<Found> {
    let separating = |why: MembershipCause| {
        Found::from_cause_and_action(why, "Give each application its own group id, and copy its offsets there first")
            .with_appended_sentence(&case.new_group_offsets_warning())
    };
    let mut subscriptions = case.members.iter().filter_map(|member| member.subscription.as_ref());
    let first = if case.kind.is_consumer() { subscriptions.find(|topics| !topics.is_empty()) } else { None };
    let other = first.and_then(|first| {
        subscriptions.find(|topics| !topics.is_empty() && !topics.iter().any(|topic| first.contains(topic)))
    });
    let hosts = |topics| {
        let members = case.members.iter().filter(|member| member.subscription.as_ref() == Some(topics));
        members.map(|member| &member.host).collect::<BTreeSet<_>>()
    };
    let leaves_partitions = case.finding_and_worst_partition(&rules::NO_OWNER).is_some();
    if let Some((first, other)) =
        first.zip(other).filter(|(a, b)| leaves_partitions || hosts(*a).is_disjoint(&hosts(*b)))
    {
        let (topic, other) = (&first[0], &other[0]);
        let why = MembershipCause::TwoSubscriptions { topic: topic.clone(), other_topic: other.clone() };
        return Some(separating(why).with_names_to_shorten([topic, other]));
    }
    // A member that loses a partition may commit it late.
    let is_calm = |at| {
        let mut rebalances = case.rebalances.list.iter();
        !rebalances.any(|rebalance| {
            (rebalance.began.minus(MIN_COMMIT_OVERDUE_TIME)..=rebalance.ended.plus(MIN_COMMIT_OVERDUE_TIME))
                .contains(&at)
        })
    };
    let events = case.rebalances.side.iter().filter(|event| case.now.since(event.wall) <= REWIND_COUNT_WINDOW);
    let rewinds =
        events.filter(|event| matches!(event.what, GroupEventKind::CommitsBack { .. }) && is_calm(event.wall)).count();
    let is_trouble = case.finding_and_worst_partition(&rules::REWOUND).is_some();
    // Two writers both advance, so their commits do not return to one offset.
    let has_one_target = case.partitions.iter().any(|partition| partition.signs.repeated_rewind().is_some());
    (rewinds >= MIN_REWINDS_TO_SUSPECT_SHARED_ID && is_trouble && !has_one_target).then(|| {
        separating(MembershipCause::TwoWriters { rewinds, within: REWIND_COUNT_WINDOW })
            .with_appended_sentence("If there is only one application, it commits out of order.")
    })
}
