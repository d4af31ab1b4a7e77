//! Names for topic ids. Records of the log name topics by id, and a group's subscription usually reveals the name. If
//! it does not, lagtop looks among all topics for a while. The same request lists the topics for an exporter.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;
use uuid::Uuid;

use super::calls::{Answer, Call, Calls};
use super::schedule;
use super::state::ClusterState;
use crate::input::collector::causes::Cause;
use crate::input::collector::permissions::Permission;
use crate::input::kafka::{CallError, ClusterMetadata};
use crate::model::{Missing, Name, Presence, Scope, print_id};

/// How long lagtop looks for a name. After that the topic counts as deleted or hidden.
const SEARCH_TIMEOUT: Duration = Duration::from_secs(30);

/// The topic ids in assignments that have no name, and since when.
#[derive(Default)]
pub(super) struct UnnamedTopics(BTreeMap<Uuid, Instant>);

impl UnnamedTopics {
    /// Looks for the names of new ids, and reports the others as problems.
    pub(super) fn ask(&mut self, calls: &mut Calls, state: &mut ClusterState) {
        let previous = std::mem::take(&mut self.0);
        let mut overdue: BTreeMap<Scope, BTreeSet<String>> = BTreeMap::new();
        for (name, group) in state.groups.iter().filter(|(_, group)| group.follows_log()) {
            let members = group.outline().into_iter().flat_map(|description| &description.members);
            let ids = members.flat_map(|member| &member.unnamed).flat_map(|unnamed| unnamed.ids());
            for id in ids.filter(|id| state.log.names.name(*id).is_none()) {
                let since =
                    *self.0.entry(id).or_insert_with(|| previous.get(&id).copied().unwrap_or_else(Instant::now));
                if since.elapsed() >= SEARCH_TIMEOUT {
                    overdue.entry(Scope::Group(name.clone())).or_default().insert(print_id(id));
                }
            }
        }
        let is_searching = state.log.wants_names() || self.0.values().any(|since| since.elapsed() < SEARCH_TIMEOUT);
        if is_searching && calls.is_due(&Call::TopicNames, schedule::TOPIC_NAMES) {
            ask_for_all(calls);
        }
        state.problems.retain(&Missing::TopicNames, |scope| overdue.contains_key(scope));
        for (scope, ids) in overdue {
            let ids = Vec::from_iter(ids).join(", ");
            let text =
                Name::from(format!("members have partitions of unknown topic id {ids}: deleted, or hidden by ACLs"));
            let describe = state.problems.authorizer().name(Permission::DescribeTopic);
            let remedy = Some(format!("if the topic exists, needs {describe} on it"));
            state.problems.set(scope, Missing::TopicNames, Cause { text, remedy, lasting: true }, state.clock.now());
        }
    }
}

/// Lists all topics, if an exporter wants them and that is due. Returns whether it asked.
pub(super) fn ask_for_exporter(calls: &mut Calls, state: &ClusterState) -> bool {
    let Some(known) = &state.exported_topics else { return false };
    let is_due =
        calls.is_due(&Call::TopicNames, if known.is_empty() { schedule::TOPIC_NAMES } else { schedule::ALL_TOPICS });
    if is_due {
        ask_for_all(calls);
    }
    is_due
}

fn ask_for_all(calls: &mut Calls) {
    calls.ask(Call::TopicNames, |client| async move { Answer::TopicNames(client.metadata(None).await) });
}

pub(super) fn take(answer: Result<ClusterMetadata, CallError>, state: &mut ClusterState) {
    let Ok(metadata) = answer.inspect_err(|error| tracing::debug!("the list of topics: {error}")) else { return };
    state.learn_topic_ids(&metadata.topics);
    if let Some(exported) = &mut state.exported_topics {
        // A deleted topic stays until frames have said that it is gone.
        exported.retain(|topic| state.published.topics.get(topic).is_some_and(|it| it.presence == Presence::Present));
        exported.extend(metadata.topics.into_keys().filter(|topic| state.selection.topic(topic)));
    }
}
