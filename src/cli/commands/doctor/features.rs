//! What works on a cluster with the user's ACLs, and what the rest needs.

use std::collections::BTreeSet;

use super::checkup::Feature;
use crate::model::{GroupDefaults, GroupKind, Missing, Problem, Scope, Snapshot};

/// What lagtop shows, and which facts it is made of.
const FEATURES: [(&str, &[Missing]); 9] = [
    ("list of groups", &[Missing::Groups, Missing::SomeGroups, Missing::OtherGroups]),
    (
        "members and commits",
        &[Missing::Members, Missing::Commits, Missing::SomeCommits, Missing::TopicNames, Missing::Assignments],
    ),
    ("lag", &[Missing::Metadata, Missing::Topic, Missing::LogEnds, Missing::LogStarts]),
    ("history", &[Missing::CoordinatorLog, Missing::GroupsOfPartitions, Missing::GroupRecords]),
    ("progress of share groups", &[Missing::ShareOffsets, Missing::ShareOffsetsOfPartitions, Missing::ShareRecords]),
    ("racks, topic hashes", &[Missing::Racks, Missing::TopicIds]),
    ("crashes told from clean exits", &[Missing::BrokerConfigs, Missing::GroupConfigs]),
    ("lag of compacted topics", &[Missing::TopicConfigs]),
    ("exact time lag, records that block a consumer", &[Missing::Record]),
];

/// Every feature, with what it needs.
pub(super) fn all(facts: &Snapshot) -> Vec<Feature> {
    FEATURES.iter().map(|(name, made_of)| feature(name, made_of, facts)).collect()
}

/// Repeats the feature `history` under the name that scripts for 0.1.0 look for.
pub(super) fn add_released_name(features: &mut Vec<Feature>) {
    if let Some(history) = features.iter().find(|feature| feature.name == "history") {
        features.push(Feature { name: "history, epochs, share and streams groups", ..history.clone() });
    }
}

fn feature(name: &'static str, made_of: &[Missing], facts: &Snapshot) -> Feature {
    let problems = facts.problems.iter().flatten().filter(|problem| made_of.contains(&problem.missing));
    let lost: Vec<&Problem> = problems.filter(|problem| !is_replaced(&problem.missing, facts)).collect();
    let needs: BTreeSet<String> = lost.iter().map(|problem| need(problem, facts)).collect();
    // Problems of groups and topics cost a part of the feature.
    let whole = |problem: &&Problem| {
        problem.missing == Missing::CoordinatorLog
            || problem.scope == Scope::Cluster && !leaves_some(&problem.missing, facts)
    };
    // Without a group there is nothing to try most features on.
    let untried = facts.listing.is_some_and(|listing| listing.total == 0) && !made_of.contains(&Missing::Racks);
    let works = match &lost[..] {
        [] if untried => "unknown",
        [] => "yes",
        lost if lost.iter().any(whole) => "no",
        _ => "partly",
    };
    Feature { name, works, needs: needs.into_iter().collect() }
}

fn need(problem: &Problem, facts: &Snapshot) -> String {
    match problem.remedy() {
        Some(remedy) if problem.missing == Missing::GroupConfigs && leaves_some(&problem.missing, facts) => {
            format!("{remedy} whose session timeout is not the brokers' default")
        }
        Some(remedy) => remedy.into_owned(),
        None => format!("{}: {}", problem.scope, problem.cause),
    }
}

/// Whether lagtop has the same fact from elsewhere: the configuration of a group includes the brokers' defaults.
fn is_replaced(missing: &Missing, facts: &Snapshot) -> bool {
    let needs_one = |kind: &GroupKind| matches!(kind, GroupKind::Consumer | GroupKind::Share | GroupKind::Streams);
    let mut needing = facts.groups.values().filter(|group| needs_one(&group.kind));
    *missing == Missing::BrokerConfigs && needing.all(|group| group.session_timeout_ms().is_some())
}

/// Whether a problem of the cluster leaves a part of the feature.
fn leaves_some(missing: &Missing, facts: &Snapshot) -> bool {
    match missing {
        Missing::SomeGroups | Missing::OtherGroups => true,
        Missing::GroupConfigs => {
            facts.cluster.as_ref().is_some_and(|cluster| cluster.group_defaults != GroupDefaults::default())
        }
        Missing::TopicConfigs => facts.topics.values().any(|topic| topic.compacted.is_some()),
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{At, Cluster, Group, Listing, Name};

    /// How much of finding crashes is left, and what it needs.
    fn crashes(denied: &[Missing], defaults: Option<i32>, own: Option<&str>) -> (&'static str, String) {
        let problem = |missing: &Missing| Problem {
            scope: Scope::Cluster,
            missing: missing.clone(),
            cause: Name::new("not authorized"),
            remedy: Some(format!(
                "needs {}",
                if *missing == Missing::GroupConfigs { "that on the groups" } else { "this" }
            )),
            lasting: true,
            since: At(0),
        };
        let defaults = GroupDefaults { consumer_session_timeout_ms: defaults, ..GroupDefaults::default() };
        let own = own.map(|own| [(Name::new("consumer.session.timeout.ms"), Name::new(own))].into());
        let group = Group { kind: GroupKind::Consumer, configs: own, ..Group::default() };
        let facts = Snapshot {
            cluster: Some(Cluster { group_defaults: defaults, ..Cluster::default() }),
            groups: [(Name::new("g"), group)].into(),
            problems: Some(denied.iter().map(problem).collect()),
            ..Snapshot::default()
        };
        let of_crashes = all(&facts).into_iter().find(|feature| feature.name.starts_with("crashes")).unwrap();
        (of_crashes.works, of_crashes.needs.join("; "))
    }

    #[test]
    fn without_a_group_nothing_is_promised() {
        let facts = Snapshot { listing: Some(Listing::default()), ..Snapshot::default() };
        let works: BTreeSet<&str> = all(&facts).iter().map(|feature| feature.works).collect();
        assert_eq!(works, ["unknown", "yes"].into());
    }

    #[test]
    fn a_session_timeout_comes_from_the_group_or_from_the_brokers() {
        let groups = "needs that on the groups";
        assert_eq!(crashes(&[], Some(45_000), Some("45000")), ("yes", String::new()));
        assert_eq!(crashes(&[Missing::BrokerConfigs], None, Some("45000")), ("yes", String::new()));
        assert_eq!(crashes(&[Missing::BrokerConfigs], None, None), ("no", "needs this".to_owned()));
        let of_brokers = format!("{groups} whose session timeout is not the brokers' default");
        assert_eq!(crashes(&[Missing::GroupConfigs], Some(45_000), None), ("partly", of_brokers));
        let both = crashes(&[Missing::GroupConfigs, Missing::BrokerConfigs], None, None);
        assert_eq!(both, ("no", format!("{groups}; needs this")));
    }
}
