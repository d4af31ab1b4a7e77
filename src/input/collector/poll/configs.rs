//! Configurations: whether topics are compacted, what they keep and where, the timeouts of groups, and the brokers'
//! defaults for them. They rarely change, and lagtop can do without them. A missing permission is therefore one line
//! among the cluster's problems, not a problem of each group.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use futures::future::join_all;
use tokio::time::Instant;

use super::calls::{Answer, Call, Calls};
use super::schedule;
use super::state::{ClusterState, TopicConfigs};
use crate::input::collector::causes::Cause;
use crate::input::collector::permissions::Permission;
use crate::input::kafka::{CallError, Resource, ResourceConfigs};
use crate::model::figures::and_more;
use crate::model::{CommitTable, FetchQuota, GroupDefaults, GroupKind, Missing, Name, OFFSETS_TOPIC, Scope};

/// Resources per call. librdkafka's DescribeConfigs takes quadratic time.
const CHUNK: usize = 250;

const CLEANUP: &str = "cleanup.policy";
const RETENTION_MS: &str = "retention.ms";
const RETENTION_BYTES: &str = "retention.bytes";
const SEGMENT_BYTES: &str = "segment.bytes";
const MIN_ISR: &str = "min.insync.replicas";
const REMOTE: &str = "remote.storage.enable";
const REDPANDA_REMOTE: &str = "redpanda.remote.read";
const REDPANDA_MODE: &str = "redpanda.storage.mode";
const CONSUMER_SESSION: &str = "group.consumer.session.timeout.ms";
const SHARE_SESSION: &str = "group.share.session.timeout.ms";
const STREAMS_SESSION: &str = "group.streams.session.timeout.ms";
const CLASSIC_LEAST: &str = "group.min.session.timeout.ms";

/// What lagtop asks for about a topic, and about a broker.
const OF_TOPIC: &[&str] =
    &[CLEANUP, RETENTION_MS, RETENTION_BYTES, SEGMENT_BYTES, MIN_ISR, REMOTE, REDPANDA_REMOTE, REDPANDA_MODE];
const OF_BROKER: &[&str] = &[CONSUMER_SESSION, SHARE_SESSION, STREAMS_SESSION, CLASSIC_LEAST];

/// DescribeConfigs.
#[derive(Default)]
pub(super) struct Configs {
    pub topics: BTreeMap<Name, TopicConfigs>,
    pub defaults: GroupDefaults,
    pub fetch_quotas: Vec<FetchQuota>,
    quotas_asked: Option<Instant>,
    /// The cluster's configuration may be read. Quotas need the same permission.
    is_allowed: bool,
    /// When lagtop last asked for each topic and group.
    asked: BTreeMap<Resource, Instant>,
    broker_asked: Option<Instant>,
    /// When lagtop last looked for topics whose retention threatens a group.
    retention_checked: Option<Instant>,
    failed: Option<Instant>,
    /// The index of the broker to ask. It moves on after a failure.
    turn: usize,
    /// Topics and groups whose configuration lagtop is not allowed to read.
    denied: BTreeSet<Resource>,
}

/// The topics with a partition of which some group has not even read the older half.
fn mostly_unread_topics(state: &ClusterState) -> impl Iterator<Item = &Name> {
    let commits = state.groups.iter().filter_map(|(_, group)| group.commits()).flat_map(CommitTable::topics);
    commits.filter_map(|(topic, commits)| {
        let offsets = state.published.offsets.get(topic)?;
        let (starts, ends) = offsets.start.as_ref().zip(offsets.end.as_ref())?;
        let middle = |partition: i32| Some(starts.get(partition)?.0.midpoint(ends.get(partition)?.0));
        commits.iter().any(|(partition, commit)| Some(commit.offset) < middle(*partition)).then_some(topic)
    })
}

impl Configs {
    /// Asks for the fetch quotas, if they are due.
    pub(super) fn ask_quotas(&mut self, calls: &mut Calls) {
        let is_due = self.quotas_asked.is_none_or(|at| at.elapsed() >= schedule::QUOTAS);
        if self.is_allowed && is_due && !calls.is_in_flight(&Call::Quotas) {
            self.quotas_asked = Some(Instant::now());
            calls.ask(Call::Quotas, |client| async move { Answer::Quotas(client.fetch_quotas().await.ok()) });
        }
    }

    /// Asks for the configurations that were never read or are due again.
    pub(super) fn ask(&mut self, calls: &mut Calls, state: &ClusterState) {
        let is_due = |asked: Option<&Instant>, every: Duration| asked.is_none_or(|at| at.elapsed() >= every);
        self.ask_quotas(calls);
        let brokers = &state.brokers;
        let rests = !is_due(self.failed.as_ref(), schedule::CONFIGS_FAILED);
        if rests || calls.is_in_flight(&Call::Configs) || brokers.is_empty() {
            return;
        }
        // lagtop advises raising the retention of such topics, and must notice when that is done.
        if is_due(self.retention_checked.as_ref(), schedule::CONFIGS_DEGRADED) {
            self.retention_checked = Some(Instant::now());
            for topic in mostly_unread_topics(state).map(|topic| Resource::Topic(topic.clone())) {
                if !self.denied.contains(&topic) {
                    self.asked.remove(&topic);
                }
            }
        }
        // While replicas are missing, `min.insync.replicas` matters, and an operator may change it.
        let topics = state.partitions.iter().filter_map(|(topic, partitions)| {
            let lacks_replicas = partitions.iter().any(|it| it.isr.len() < it.replicas.len());
            let every = if lacks_replicas { schedule::CONFIGS_DEGRADED } else { schedule::CONFIGS };
            let is_wanted = state.is_watched(topic) || (lacks_replicas && topic.raw() == OFFSETS_TOPIC);
            is_wanted.then(|| (Resource::Topic(topic.clone()), OF_TOPIC, every))
        });
        let groups = state.groups.iter().filter(|(name, group)| has_own(&group.kind) && !name.is_empty());
        let groups = groups.map(|(group, _)| (Resource::Group(group.clone()), &[][..], schedule::CONFIGS));
        let due = topics.chain(groups).filter(|(resource, _, every)| is_due(self.asked.get(resource), *every));
        let due: Vec<(Resource, &[&str])> = due.map(|(resource, keys, _)| (resource, keys)).collect();
        if due.is_empty() && !is_due(self.broker_asked.as_ref(), schedule::CONFIGS) {
            return;
        }
        let Some(broker) = brokers.iter().nth(self.turn % brokers.len()).copied() else { return };
        let now = Instant::now();
        self.broker_asked = Some(now);
        self.asked.extend(due.iter().map(|(resource, _)| (resource.clone(), now)));
        calls.ask(Call::Configs, |client| async move {
            let with_broker = |chunk: &[(Resource, &'static [&'static str])]| {
                let mut wanted = vec![(Resource::Broker(broker), OF_BROKER)];
                wanted.extend_from_slice(chunk);
                wanted
            };
            let chunks: Vec<_> = due.chunks(CHUNK).map(with_broker).collect();
            let chunks = if chunks.is_empty() { vec![with_broker(&[])] } else { chunks };
            Answer::Configs(join_all(chunks.iter().map(|chunk| client.describe_configs(chunk))).await)
        });
    }

    /// Forgets topics that were created again, since the known configuration belongs to the old ones.
    pub(super) fn forget(&mut self, topics: &[Name]) {
        for topic in topics {
            self.asked.remove(&Resource::Topic(topic.clone()));
            self.topics.remove(topic);
        }
    }

    /// Takes an answer, which has one result per chunk.
    pub(super) fn take(&mut self, answer: Vec<Result<ResourceConfigs, CallError>>, state: &mut ClusterState) {
        self.failed = None;
        let mut broker_denied = None;
        for chunk in answer {
            match chunk {
                Ok(answers) => {
                    for (resource, values) in answers {
                        if let Resource::Broker(_) = resource {
                            broker_denied = self.take_broker(values).or(broker_denied);
                        } else {
                            self.take_own(resource, values, state);
                        }
                    }
                }
                Err(error) => self.chunk_failed(&error),
            }
        }
        self.is_allowed = broker_denied.map_or(self.is_allowed, |denied| !denied);
        self.tell_denied(state);
        tell_denied_broker(broker_denied, state);
    }

    /// Makes everything due again. It is not worth remembering which chunks succeeded.
    fn chunk_failed(&mut self, error: &CallError) {
        tracing::debug!("configurations: {error}");
        self.failed = Some(Instant::now());
        self.turn += 1;
        self.asked.clear();
        self.broker_asked = None;
    }

    /// Takes the configuration of a topic or a group.
    fn take_own(
        &mut self,
        resource: Resource,
        values: Result<BTreeMap<String, Name>, CallError>,
        state: &mut ClusterState,
    ) {
        let values = match values {
            Ok(values) => values,
            Err(error) if error.is_denied() => {
                self.denied.insert(resource);
                return;
            }
            // The topic was probably just deleted, or the broker is too old for configurations of groups.
            Err(error) => return tracing::debug!("configurations: {error}"),
        };
        self.denied.remove(&resource);
        match resource {
            Resource::Topic(topic) => {
                let has_policy = |wanted: &str| {
                    values.get(CLEANUP).map(|policies| policies.raw().split(',').any(|policy| policy.trim() == wanted))
                };
                let number = |key: &str| values.get(key).and_then(|value| value.raw().parse().ok());
                let configs = TopicConfigs {
                    compacted: has_policy("compact"),
                    deletes: has_policy("delete"),
                    retention_ms: number(RETENTION_MS),
                    retention_bytes: number(RETENTION_BYTES),
                    segment_bytes: number(SEGMENT_BYTES),
                    min_insync_replicas: values.get(MIN_ISR).and_then(|value| value.raw().parse().ok()),
                    remote: has_remote_storage(&values),
                };
                self.topics.insert(topic, configs);
            }
            // The group may be gone since.
            Resource::Group(group) if state.groups.contains(&group) => {
                // A group has the values of every protocol.
                let own = format!("{}.", state.groups.kind(&group));
                let values = values.into_iter().filter(|(key, _)| key.starts_with(&own));
                let configs = values.map(|(key, value)| (Name::from(key), value)).collect::<BTreeMap<_, _>>();
                state.groups.update(&group, |delta| delta.configs = Some(configs));
            }
            Resource::Group(_) | Resource::Broker(_) => {}
        }
    }

    /// Returns whether the broker denied the call, or `None` if it did not answer.
    fn take_broker(&mut self, values: Result<BTreeMap<String, Name>, CallError>) -> Option<bool> {
        match values {
            Ok(values) => {
                let millis = |key: &str| values.get(key).and_then(|value| value.raw().parse().ok());
                self.defaults = GroupDefaults {
                    consumer_session_timeout_ms: millis(CONSUMER_SESSION),
                    share_session_timeout_ms: millis(SHARE_SESSION),
                    streams_session_timeout_ms: millis(STREAMS_SESSION),
                    classic_least_session_timeout_ms: millis(CLASSIC_LEAST),
                };
                Some(false)
            }
            Err(error) if error.is_denied() => Some(true),
            // The broker is starting or stopping.
            Err(error) => {
                tracing::debug!("configurations: {error}");
                None
            }
        }
    }

    fn tell_denied(&mut self, state: &mut ClusterState) {
        self.denied.retain(|resource| match resource {
            Resource::Topic(topic) => state.is_watched(topic),
            Resource::Group(group) => state.groups.contains(group),
            Resource::Broker(_) => false,
        });
        for (missing, permission, resource) in [
            (Missing::TopicConfigs, Permission::DescribeTopicConfigs, "the topics"),
            (Missing::GroupConfigs, Permission::DescribeGroupConfigs, "the groups"),
        ] {
            let names = self.denied.iter().filter_map(|resource| match resource {
                Resource::Topic(topic) if missing == Missing::TopicConfigs => Some(topic),
                Resource::Group(group) if missing == Missing::GroupConfigs => Some(group),
                _ => None,
            });
            let names: Vec<&Name> = names.collect();
            let Some(first) = names.first() else {
                state.problems.cleared(Scope::Cluster, &missing);
                continue;
            };
            let text = format!("not authorized: {first}{}", and_more(names.len() - 1));
            tell_denied(missing, text, permission, resource, state);
        }
    }
}

/// Whether a topic with this configuration may serve old records from object storage.
fn has_remote_storage(values: &BTreeMap<String, Name>) -> bool {
    let value = |key: &str| values.get(key).map(Name::raw);
    // Since Redpanda 26.1, a storage mode overrides `redpanda.remote.read`.
    match value(REDPANDA_MODE) {
        None | Some("unset") => value(REMOTE) == Some("true") || value(REDPANDA_REMOTE) == Some("true"),
        Some(mode) => mode != "local",
    }
}

/// Whether groups of this kind have a configuration of their own (KIP-848, KIP-932, KIP-1071).
fn has_own(kind: &GroupKind) -> bool {
    matches!(kind, GroupKind::Consumer | GroupKind::Share | GroupKind::Streams)
}

fn tell_denied_broker(denied: Option<bool>, state: &mut ClusterState) {
    match denied {
        Some(true) => {
            let text = "not authorized".to_owned();
            tell_denied(Missing::BrokerConfigs, text, Permission::DescribeClusterConfigs, "the cluster", state);
        }
        Some(false) => state.problems.cleared(Scope::Cluster, &Missing::BrokerConfigs),
        None => {}
    }
}

fn tell_denied(missing: Missing, text: String, permission: Permission, resource: &str, state: &mut ClusterState) {
    let remedy = state.problems.authorizer().remedy(permission, resource);
    let cause = Cause { text: Name::from(text), remedy: Some(remedy), lasting: true };
    state.problems.set(Scope::Cluster, missing, cause, state.clock.now());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn redpandas_storage_mode_decides_if_it_is_set() {
        for (configs, is_remote) in [
            (&[(REMOTE, "true")][..], true),
            (&[(REMOTE, "false")], false),
            (&[(REDPANDA_REMOTE, "true")], true),
            (&[(REDPANDA_MODE, "unset"), (REDPANDA_REMOTE, "true")], true),
            (&[(REDPANDA_MODE, "unset"), (REDPANDA_REMOTE, "false")], false),
            (&[(REDPANDA_MODE, "local"), (REDPANDA_REMOTE, "true")], false),
            (&[(REDPANDA_MODE, "tiered"), (REDPANDA_REMOTE, "false")], true),
            (&[(REDPANDA_MODE, "cloud"), (REDPANDA_REMOTE, "false")], true),
        ] {
            let values = configs.iter().map(|(key, value)| ((*key).to_owned(), Name::new(*value))).collect();
            assert_eq!(has_remote_storage(&values), is_remote, "{configs:?}");
            assert!(configs.iter().all(|(key, _)| OF_TOPIC.contains(key)));
        }
    }
}
