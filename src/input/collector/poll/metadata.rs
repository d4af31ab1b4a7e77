//! Metadata: the brokers, and the topics that the selected groups read. Asking for topics by name keeps the response
//! small, and tells an absent topic from a denied one.

use std::collections::BTreeMap;
use std::time::Duration;

use uuid::Uuid;

use super::calls::{Answer, Call, Calls};
use super::schedule;
use super::state::{ClusterState, TopicConfigs};
use crate::input::kafka::{CallError, ClusterMetadata, Log, TopicAnswer};
use crate::model::{At, Cluster, FetchQuota, GroupDefaults, Missing, Name, Presence, Scope, Topic};

/// How long the reported controller stays. KRaft brokers name a random broker in each response.
const CONTROLLER_MAX_AGE: Duration = Duration::from_secs(30);

/// For how long lagtop asks about a topic that has lost its last reader. The broker that answers may learn of a deletion
/// later than the group's coordinator.
const DELETION_DELAY: Duration = Duration::from_secs(10);

/// A topic that no selected group reads any more.
struct DroppedTopic {
    at: At,
    id: Option<Uuid>,
}

#[derive(Default)]
pub(super) struct Metadata {
    cluster: Option<Cluster>,
    controller_at: At,
    /// `cluster.id` of the cluster that the state belongs to.
    cluster_id: Option<Name>,
    /// The number of connection errors at the last request.
    connection_errors: u64,
    /// When a broker last answered for each topic, and its id.
    topics: BTreeMap<Name, (At, Option<Uuid>)>,
    /// The topics that have just lost their last reader. Kafka deletes commits with their topic, so only further
    /// answers show whether unread records were lost.
    dropped_topics: BTreeMap<Name, DroppedTopic>,
    /// Those answers, until they are published.
    last_answers: BTreeMap<Name, Topic>,
}

impl Metadata {
    /// Asks for the brokers and all wanted topics if that is due, or `at_once`.
    pub(super) fn ask(&mut self, at_once: bool, calls: &mut Calls, state: &ClusterState) {
        // After a lost connection, another cluster may answer.
        let errors = state.connection_errors.count();
        let at_once = at_once || errors != self.connection_errors || !self.dropped_topics.is_empty();
        if !calls.is_due(&Call::Metadata, if at_once { Duration::ZERO } else { schedule::METADATA }) {
            return;
        }
        self.connection_errors = errors;
        let now = state.clock.now();
        let was_just_denied = |topic: &Name| {
            state.missing_topics.get(topic) == Some(&Presence::Denied)
                && self.topics.get(topic).is_some_and(|(at, _)| now.since(*at) < schedule::DENIED)
        };
        let mut topics: Vec<Name> = wanted_topics(state).filter(|topic| !was_just_denied(topic)).collect();
        topics.extend(self.dropped_topics.keys().cloned());
        topics.sort_unstable();
        topics.dedup();
        calls.ask(Call::Metadata, |client| async move { Answer::Metadata(client.metadata(Some(&topics)).await) });
    }

    /// Asks at once if a group has begun to read another topic.
    pub(super) fn ask_for_new_topics(&mut self, calls: &mut Calls, state: &ClusterState) {
        if self.cluster.is_some() && wanted_topics(state).any(|topic| !self.topics.contains_key(&topic)) {
            self.ask(true, calls, state);
        }
    }

    /// Returns the topics that were deleted and created again.
    pub(super) fn take(
        &mut self,
        answer: Result<ClusterMetadata, CallError>,
        calls: &mut Calls,
        state: &mut ClusterState,
    ) -> Vec<Name> {
        let ClusterMetadata { cluster_id, mut controller, mut brokers, topics } = match answer {
            Ok(metadata) => metadata,
            Err(error) => {
                calls.repeat_failed(&Call::Metadata, &error);
                // The list shows whether any broker answers.
                calls.repeat(&Call::Listing);
                state.cluster_failed(Missing::Metadata, &error);
                return Vec::new();
            }
        };
        state.connected();
        state.problems.cleared(Scope::Cluster, &Missing::Metadata);
        state.brokers = brokers.keys().copied().collect();
        let (now, previous) = (state.clock.now(), self.cluster.take().unwrap_or_default());
        match previous.controller.filter(|id| brokers.contains_key(id)) {
            Some(id) if now.since(self.controller_at) < CONTROLLER_MAX_AGE => controller = Some(id),
            _ => self.controller_at = now,
        }
        for (id, broker) in brokers.iter_mut().filter(|(_, broker)| broker.rack_pending) {
            broker.rack = broker.rack.take().or_else(|| previous.brokers.get(id)?.rack.clone());
        }
        self.cluster = Some(Cluster { id: cluster_id.or(previous.id), controller, brokers, ..Cluster::default() });
        state.learn_topic_ids(&topics);
        topics.into_iter().filter_map(|(name, answer)| self.take_topic(&name, answer, state).then_some(name)).collect()
    }

    /// Returns whether the topic has another id than before.
    fn take_topic(&mut self, name: &Name, answer: TopicAnswer, state: &mut ClusterState) -> bool {
        let (now, scope) = (state.clock.now(), Scope::Topic(name.clone()));
        if let Some(dropped) = self.dropped_topics.remove(name)
            && !state.is_of_interest(name)
        {
            self.take_dropped_topic(name, dropped, answer, now);
            return false;
        }
        let (answered_at, id) = self.topics.entry(name.clone()).or_default();
        *answered_at = now;
        match &answer {
            TopicAnswer::Denied(error) | TopicAnswer::Failed(error) if state.is_of_interest(name) => {
                state.problems.failed(scope, Missing::Topic, error, now);
            }
            _ => state.problems.cleared(scope, &Missing::Topic),
        }
        let presence = match answer {
            TopicAnswer::Described(topic) => {
                state.missing_topics.remove(name);
                state.partitions.insert(name.clone(), topic.partitions);
                return topic.id.is_some_and(|new| id.replace(new).is_some_and(|old| old != new));
            }
            TopicAnswer::Failed(_) => return false,
            TopicAnswer::Gone => Presence::Gone,
            TopicAnswer::Denied(_) => Presence::Denied,
        };
        state.partitions.remove(name);
        state.missing_topics.insert(name.clone(), presence);
        id.take().is_some()
    }

    /// Keeps the answer about a topic without readers if the topic is gone, is another one now, or is denied.
    fn take_dropped_topic(&mut self, name: &Name, dropped: DroppedTopic, answer: TopicAnswer, now: At) {
        let blank = Topic { observed_at: now, ..Topic::default() };
        let topic = match answer {
            TopicAnswer::Gone => Topic { presence: Presence::Gone, ..blank },
            TopicAnswer::Denied(_) => Topic { presence: Presence::Denied, ..blank },
            TopicAnswer::Described(new) if new.id != dropped.id => {
                Topic { presence: Presence::Present, id: new.id, partitions: new.partitions, ..blank }
            }
            TopicAnswer::Described(_) | TopicAnswer::Failed(_) => {
                if now.since(dropped.at) < DELETION_DELAY {
                    self.dropped_topics.insert(name.clone(), dropped);
                }
                return;
            }
        };
        self.last_answers.insert(name.clone(), topic);
    }

    /// The id of another cluster, if one answers now. The state and all open calls then belong to the old cluster.
    pub(super) fn another_cluster(&mut self, calls: &Calls) -> Option<Name> {
        let newest = calls.cluster_id()?;
        (*self.cluster_id.get_or_insert_with(|| newest.clone()) != newest).then_some(newest)
    }

    /// Publishes the brokers and topics that have changed.
    pub(super) fn publish(
        &mut self,
        configs: &BTreeMap<Name, TopicConfigs>,
        (group_defaults, fetch_quotas): (GroupDefaults, Vec<FetchQuota>),
        state: &mut ClusterState,
    ) {
        self.forget_unwanted(state);
        let Some(cluster) = self.cluster.clone() else { return };
        let (now, published) = (state.clock.now(), state.published.cluster.as_ref());
        let hides_topics = state
            .missing_topics
            .iter()
            .any(|(topic, presence)| *presence == Presence::Denied && topic.raw() != Log::Shares.topic());
        let observed_at = published.map_or(now, |published| published.observed_at);
        let cluster = Cluster { observed_at, group_defaults, hides_topics, fetch_quotas, ..cluster };
        if published != Some(&cluster) {
            state.delta.cluster = Some(Cluster { observed_at: now, ..cluster });
        }
        let changed = state.topics_of_interest().filter_map(|name| {
            let presence = Some(state.presence(name.raw())).filter(|presence| *presence != Presence::Unknown)?;
            let partitions = state.partitions.get(name).map_or(&[][..], Vec::as_slice);
            let TopicConfigs { compacted, deletes, retention_ms, retention_bytes, segment_bytes, .. } =
                configs.get(name).copied().unwrap_or_default();
            let id = self.topics.get(name)?.1;
            let is_same = |old: &Topic| {
                (old.presence, old.id, old.compacted, &old.partitions[..]) == (presence, id, compacted, partitions)
                    && old.deletes == deletes
                    && [old.retention_ms, old.retention_bytes, old.segment_bytes]
                        == [retention_ms, retention_bytes, segment_bytes]
            };
            if state.published.topics.get(name).is_some_and(is_same) {
                return None;
            }
            let partitions = partitions.to_vec();
            let topic = Topic {
                observed_at: now,
                presence,
                id,
                partitions,
                compacted,
                deletes,
                retention_ms,
                retention_bytes,
                segment_bytes,
            };
            Some((name.clone(), topic))
        });
        let last_answers = std::mem::take(&mut self.last_answers).into_iter();
        state.delta.topics = last_answers.chain(changed).collect();
    }

    /// Forgets topics that no group reads any more, since no request keeps them up to date.
    fn forget_unwanted(&mut self, state: &mut ClusterState) {
        self.topics.retain(|topic, _| {
            let is_wanted = state.is_of_interest(topic) || Log::BOTH.iter().any(|log| log.topic() == topic.raw());
            if !is_wanted {
                // What counts is what the frames have said: this very poll may have learned that the topic is gone.
                if let Some(Topic { presence: Presence::Present, id, .. }) = state.published.topics.get(topic) {
                    self.dropped_topics.insert(topic.clone(), DroppedTopic { at: state.clock.now(), id: *id });
                }
                state.partitions.remove(topic);
                state.missing_topics.remove(topic);
                state.problems.forget(&Scope::Topic(topic.clone()));
            }
            is_wanted
        });
    }
}

/// The topics of interest and the logs. Even unread, `__consumer_offsets` shows which groups have no coordinator.
fn wanted_topics(state: &ClusterState) -> impl Iterator<Item = Name> {
    let logs = Log::BOTH.into_iter().filter(|log| *log == Log::Groups || state.needs_share_log);
    // A broker may fail the whole request for one topic without a name.
    state.topics_of_interest().filter(|topic| !topic.is_empty()).cloned().chain(logs.map(|log| Name::new(log.topic())))
}
