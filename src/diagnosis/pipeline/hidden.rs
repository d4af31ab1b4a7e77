//! What missing ACLs may hide about a group. Brokers silently leave out topics that the principal may not describe.
//! So a group that seems to read nothing may just read nothing visible.

use super::facts::GroupFacts;
use super::memory::GroupMemory;
use crate::diagnosis::evidence::{Hidden, HiddenTopic};
use crate::diagnosis::tuning::{SHORTEST, VANISHED_GROUP_RETENTION};
use crate::model::{At, CommitTable, GroupKind, Missing, Name, Presence, Problem, Scope, Snapshot};

/// Updates the list of topics whose commits lagtop has seen and now misses. Kafka drops a denied topic from its answer
/// about a group, just as it drops deleted offsets. The tracker and the incidents must not have seen this poll yet.
pub(super) fn update_hidden_topics(memory: &mut GroupMemory, commits: &CommitTable, cluster_state: &Snapshot, now: At) {
    let GroupMemory { hidden_topics: hidden, evidence_tracker, incidents, .. } = memory;
    let lacks_commits = |topic: &Name| commits.of_topic(topic).is_empty();
    let presence = |topic: &Name| cluster_state.topics.get(topic).map_or(Presence::Unknown, |topic| topic.presence);
    let denied = evidence_tracker.topics().filter(|topic| presence(topic) == Presence::Denied);
    // Trouble must not end in the moment before the brokers say why its topic is missing.
    for topic in denied.chain(incidents.troubled_topics_with_commits()).filter(|topic| lacks_commits(topic)) {
        if hidden.iter().all(|known| known.name != *topic) {
            hidden.push(HiddenTopic { name: topic.clone(), since: now, is_denied: false });
        }
    }
    hidden.retain_mut(|topic| {
        match presence(&topic.name) {
            Presence::Gone => return false,
            Presence::Denied => topic.is_denied = true,
            // The permission is back, and the commits follow with the next poll.
            Presence::Present if topic.is_denied => (topic.is_denied, topic.since) = (false, now),
            Presence::Present | Presence::Unknown => {}
        }
        // lagtop stops asking about a topic that no group is seen to read, so it would never learn of its deletion.
        let kept_for = if topic.is_denied { VANISHED_GROUP_RETENTION } else { SHORTEST };
        lacks_commits(&topic.name) && now.since(topic.since) <= kept_for
    });
}

/// Which of the group's data lagtop may be unable to see because it lacks ACLs, if any. `problems` are those of the
/// group and of its topics.
pub(crate) fn hidden_by_acls(
    problems: &[Problem],
    group: &GroupFacts,
    hidden_topics: &[HiddenTopic],
    cluster_state: &Snapshot,
) -> Option<Hidden> {
    let layout = group.layout(cluster_state);
    let denied_topics =
        hidden_topics.iter().filter(|topic| topic.is_denied).count().max(layout.unauthorized_topic_count);
    if denied_topics > 0 {
        return Some(Hidden::Topics(denied_topics));
    }
    let of_group = |missing: &Missing| matches!(missing, Missing::Members | Missing::Commits | Missing::SomeCommits);
    if problems.iter().any(|problem| problem.lasting && of_group(&problem.missing)) {
        return Some(Hidden::Group);
    }
    // The log of share groups names topics by id, and lagtop may have read only part of it.
    if group.kind == GroupKind::Share && group.share_group_offsets.as_ref().is_some_and(|share| share.incomplete) {
        return Some(Hidden::Shares);
    }
    let by_commits = group.kind.is_consumer() || group.kind == GroupKind::Unknown;
    // The log has every commit, even on topics that lagtop may not describe.
    if !by_commits || group.is_read_from_coordinator_log() || group.commits.is_none() || group.description().is_none() {
        return None;
    }
    // Assignments name all their topics. So if a partition is assigned, lagtop knows all that the group reads now.
    if layout.membership.knows_all_assignments && layout.partitions().any(|(_, partition)| partition.owner().is_some())
    {
        return None;
    }
    let none = group.commits.iter().all(CommitTable::is_empty);
    let more = cluster_state.cluster.as_ref().is_some_and(|cluster| cluster.hides_topics);
    none.then_some(Hidden::Commits).or(more.then_some(Hidden::More))
}

/// What the view says about a group that the brokers have stopped listing while it had members.
pub(super) fn unlisted_group_problem(group: &Name, since: At) -> Problem {
    Problem {
        scope: Scope::Group(group.clone()),
        missing: Missing::Members,
        cause: "the brokers no longer list the group; an ACL may hide it".into(),
        remedy: Some("needs DESCRIBE on the group".to_owned()),
        lasting: true,
        since,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;
    use crate::model::{
        Cluster, Commit, Commits, Description, Evidence, Group, Member, Name, Presence, ShareOffsets, Topic,
    };

    /// What is hidden about a group that has committed to the topics `commits` and has one member for each topic in
    /// `held`.
    fn of(
        evidence: Evidence,
        commits: &[&str],
        held: &[&str],
        cluster_state: &Snapshot,
        problems: &[Problem],
    ) -> Option<Hidden> {
        let partition = |topic: &&str| (Name::new(*topic), BTreeMap::from([(0, Commit::default())]));
        let member = |topic: &&str| Member {
            assignment: Some(BTreeMap::from([(Name::new(*topic), vec![0])])),
            ..Member::default()
        };
        let members = held.iter().map(member).collect();
        let group = Group {
            kind: GroupKind::Classic,
            description: Some(Description { evidence, members, ..Description::default() }),
            commits: Some(Commits { topics: commits.iter().map(partition).collect() }),
            ..Group::default()
        };
        hidden_by_acls(problems, &group.into(), &[], cluster_state)
    }

    #[test]
    fn what_a_share_group_has_done_may_be_known_in_part() {
        let of = |incomplete| {
            let share = ShareOffsets { incomplete, ..ShareOffsets::default() };
            let group = Group { kind: GroupKind::Share, share: Some(share), ..Group::default() };
            hidden_by_acls(&[], &group.into(), &[], &Snapshot::default())
        };
        assert_eq!((of(false), of(true)), (None, Some(Hidden::Shares)));
    }

    #[test]
    fn what_rights_may_hide() {
        let rights = |hides_topics| Snapshot {
            cluster: Some(Cluster { hides_topics, ..Cluster::default() }),
            topics: [("dark", Presence::Denied), ("t", Presence::Present)]
                .map(|(name, presence)| (name.into(), Topic { presence, ..Topic::default() }))
                .into(),
            ..Snapshot::default()
        };
        let by = |evidence, commits: &[&str], held: &[&str], hides| of(evidence, commits, held, &rights(hides), &[]);
        assert_eq!(by(Evidence::Admin, &[], &[], false), Some(Hidden::Commits));
        assert_eq!(by(Evidence::Admin, &["t"], &[], false), None);
        assert_eq!(by(Evidence::Admin, &["t"], &[], true), Some(Hidden::More));
        assert_eq!(by(Evidence::Admin, &[], &["t"], true), None, "what it reads is visible");
        assert_eq!(by(Evidence::Admin, &["t"], &["dark"], false), Some(Hidden::Topics(1)));
        assert_eq!(by(Evidence::Log, &[], &[], true), None, "the log has every commit");
        assert_eq!(by(Evidence::Log, &["dark", "t"], &[], true), Some(Hidden::Topics(1)));
        let problem = Problem {
            scope: Scope::Group("g".into()),
            missing: Missing::Members,
            cause: Name::default(),
            remedy: None,
            lasting: true,
            since: crate::model::At(0),
        };
        let beside = |missing, remedy: &str| {
            let other = Problem { scope: Scope::Cluster, missing, remedy: Some(remedy.to_owned()), ..problem.clone() };
            of(Evidence::Admin, &["t"], &[], &Snapshot { problems: Some(vec![other]), ..rights(false) }, &[])
        };
        assert_eq!(beside(Missing::CoordinatorLog, "needs READ on topic"), None);
        assert_eq!(beside(Missing::TopicConfigs, "needs DESCRIBE_CONFIGS on the topics"), None);
        assert_eq!(of(Evidence::Admin, &["t"], &["t"], &rights(false), &[problem]), Some(Hidden::Group));
    }
}
