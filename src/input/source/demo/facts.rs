//! The facts that a live collector would report about the simulated cluster. What it knows of groups comes from the
//! coordinator log, which the collector's own code reads. [`without_log`] is for who does not read that.

use std::collections::BTreeMap;

use super::cast::{CLUSTER_ID, HIDDEN, Protocol};
use super::classic::Phase;
use super::cluster::Cluster;
use super::group::Group;
use super::log::CoordinatorLog;
use super::topic::{SEGMENTS, Topic};
use crate::model::{
    self, At, Broker, Column, Description, Evidence, GroupDefaults, GroupKind, GroupState, LogProgress, Missing, Name,
    Partition, Presence, Problem, Scope, TopicOffsets,
};

pub(super) fn cluster(cluster: &Cluster, at: At) -> model::Cluster {
    let broker = |(id, broker): (&i32, &super::cluster::Broker)| {
        let host = Name::new(format!("kafka-{id}.demo"));
        (*id, Broker { host, port: 9092, rack: Some(Name::new(broker.rack)), rack_pending: false })
    };
    let session = Some(45_000);
    model::Cluster {
        observed_at: at,
        id: Some(Name::new(CLUSTER_ID)),
        controller: cluster.up().map(|(id, _)| *id).next(),
        brokers: cluster.up().map(broker).collect(),
        group_defaults: GroupDefaults {
            consumer_session_timeout_ms: session,
            share_session_timeout_ms: session,
            streams_session_timeout_ms: session,
            classic_least_session_timeout_ms: Some(6000),
        },
        hides_topics: true,
        fetch_quotas: Vec::new(),
    }
}

/// The problems of the cluster, in the words of the live collector.
pub(super) fn problems() -> Vec<Problem> {
    vec![Problem {
        scope: Scope::Topic(Name::new(HIDDEN)),
        missing: Missing::Topic,
        cause: Name::new("not authorized to describe the topic"),
        remedy: Some(format!("needs DESCRIBE on topic {HIDDEN}")),
        lasting: true,
        since: At::default(),
    }]
}

/// The pod of each member, named as a deployment names it: `pay-x7k2q`.
pub(super) fn pod_names(snapshot: &model::Snapshot) -> model::MemberNames {
    const LETTERS: &[u8] = b"bcdfghjklmnpqrstvwxz2456789";
    let pod = |member: &model::Member| {
        let mut rng = fastrand::Rng::with_seed(xxhash_rust::xxh3::xxh3_64(member.host.raw().as_bytes()));
        let suffix: String = (0..5).map(|_| char::from(LETTERS[rng.usize(..LETTERS.len())])).collect();
        let client = member.client_id.raw().trim_start_matches("consumer-");
        let service = client.rsplit_once('-').map_or(client, |(service, _)| service);
        let name = Name::new(format!("{}-{suffix}", service.split('.').nth(2).unwrap_or(service)));
        (member.id.clone(), model::HostName::of_address(name))
    };
    let described = snapshot.groups.iter().filter_map(|(id, group)| Some((id, group.description.as_ref()?)));
    described.map(|(id, description)| (id.clone(), description.members.iter().map(pod).collect())).collect()
}

/// The size of a record in bytes.
pub(super) const RECORD: i64 = 1000;

pub(super) fn topic(topic: &Topic, at: At) -> model::Topic {
    if topic.role.name == HIDDEN {
        return model::Topic { observed_at: at, presence: Presence::Denied, ..model::Topic::default() };
    }
    let partitions = topic.logs.iter().map(|log| Partition {
        leader: log.leader,
        replicas: log.replicas.clone(),
        isr: log.in_sync.clone(),
    });
    model::Topic {
        observed_at: at,
        presence: Presence::Present,
        id: Some(topic.id),
        partitions: partitions.collect(),
        compacted: Some(false),
        deletes: Some(true),
        retention_ms: Some(-1),
        retention_bytes: Some(topic.role.kept * RECORD),
        segment_bytes: Some(topic.role.kept * RECORD / SEGMENTS),
    }
}

pub(super) fn gone_topic(at: At) -> model::Topic {
    model::Topic { observed_at: at, presence: Presence::Gone, ..model::Topic::default() }
}

pub(super) fn offsets(topic: &Topic, at: At) -> TopicOffsets {
    let column = |value: &dyn Fn(&super::topic::Log) -> i64| {
        let values = topic.logs.iter().map(|log| Some(value(log))).collect();
        Some(Column { at, asked: Some(at), values, ..Column::default() })
    };
    TopicOffsets {
        start: column(&|log| log.start),
        end: column(&|log| log.end),
        stable: column(&|log| log.readable(true)),
    }
}

pub(super) fn progress(log: &CoordinatorLog, at: At) -> LogProgress {
    let (partitions, caught_up, held) = log.state.progress();
    LogProgress {
        observed_at: at,
        states: Some((at, at)),
        shares_at: Some(at),
        partitions,
        caught_up,
        held,
        whole: true,
        next: log.state.resume(),
        read: log.read,
        ..LogProgress::default()
    }
}

/// The facts about a group, as of `at`.
pub(super) fn group(group: &Group, log: &CoordinatorLog, at: At) -> model::Group {
    let listed = match group.classic.phase {
        _ if group.protocol == Protocol::Standalone || group.members.is_empty() => GroupState::Empty,
        Phase::Joining(_) if group.protocol == Protocol::Classic => GroupState::PreparingRebalance,
        Phase::Syncing(_) if group.protocol == Protocol::Classic => GroupState::CompletingRebalance,
        _ => GroupState::Stable,
    };
    let kind = log.state.kind(&group.name).cloned().unwrap_or_default();
    let mut description = log.state.description(&group.name, Some(listed));
    if let Some(description) = description.as_mut().filter(|_| kind == GroupKind::Consumer) {
        // No member asks for an assignor, so the group has the brokers' default.
        description.assignor.get_or_insert_with(|| Name::new("uniform"));
    }
    model::Group {
        listed_state: description.as_ref().map(|description| description.state),
        described_at: description.is_some().then_some(at),
        description,
        commits: log.state.commits(&group.name).filter(|_| kind != GroupKind::Share),
        commits_at: Some(at),
        share: (kind == GroupKind::Share).then(|| log.state.share(&group.name, false, at)).flatten(),
        configs: configs(&kind, group.role.session),
        kind,
        ..model::Group::default()
    }
}

/// Classic groups have no configuration: their clients choose the timeouts.
fn configs(kind: &GroupKind, session: i64) -> Option<BTreeMap<Name, Name>> {
    let prefix = match kind {
        GroupKind::Consumer => "consumer",
        GroupKind::Share => "share",
        GroupKind::Streams => "streams",
        _ => return None,
    };
    let config = |key: &str, seconds: i64| (format!("{prefix}.{key}.ms").into(), (seconds * 1000).to_string().into());
    Some([config("heartbeat.interval", 5), config("session.timeout", session)].into())
}

/// What admin calls alone would say about a group: no epochs, no subscriptions of KIP-848 members, and nothing of share
/// and streams groups.
pub(super) fn without_log(mut group: model::Group) -> model::Group {
    if matches!(group.kind, GroupKind::Share | GroupKind::Streams) {
        return model::Group { kind: GroupKind::ShareOrStreams, ..model::Group::default() };
    }
    let by_client = group.kind == GroupKind::Classic;
    if let Some(description) = &mut group.description {
        // librdkafka does not know the other states of KIP-848.
        if matches!(description.state, GroupState::Assigning | GroupState::Reconciling) {
            description.state = GroupState::Unknown;
        }
        for member in &mut description.members {
            (member.log, member.rack) = (None, None);
            member.subscription = member.subscription.take().filter(|_| by_client);
        }
        *description = Description {
            evidence: Evidence::Admin,
            state: description.state,
            assignor: description.assignor.take(),
            coordinator: description.coordinator,
            simple: description.simple,
            members: std::mem::take(&mut description.members),
            ..Description::default()
        };
        group.listed_state = Some(description.state);
    }
    let commits = group.commits.iter_mut().flat_map(|commits| commits.topics.values_mut());
    commits.flat_map(BTreeMap::values_mut).for_each(|commit| commit.committed_at = None);
    group
}
