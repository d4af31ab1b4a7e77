//! Which topics have tiered storage (KIP-405). A broker runs each lookup by time in such a topic in the small pool of threads
//! that serves its consumers' remote fetches, and rejects what overflows the queue. So a topic counts as tiered until its
//! configuration or its leaders show that it is not.

use std::collections::BTreeMap;

use tokio::time::Instant;

use super::{Configs, Log};
use crate::input::collector::poll::calls::{Answer, Call, Calls};
use crate::input::collector::poll::schedule;
use crate::input::collector::poll::state::ClusterState;
use crate::input::kafka::CallError;
use crate::model::Name;

/// Where the old records of a topic are.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Storage {
    Local,
    Tiered,
    #[default]
    Unknown,
}

/// What the leaders said about a topic whose configuration is unknown.
struct Answers {
    asked: Instant,
    storage: Storage,
    /// How many leaders have yet to answer.
    awaited: usize,
}

#[derive(Default)]
pub(super) struct Tiering(BTreeMap<Name, Answers>);

impl Tiering {
    pub(super) fn storage(&self, topic: &Name, configs: &Configs) -> Storage {
        match (configs.get(topic), self.0.get(topic)) {
            (Some(configs), _) if configs.remote => Storage::Tiered,
            (Some(_), _) => Storage::Local,
            (None, Some(Answers { storage, awaited, .. })) if *awaited == 0 || *storage == Storage::Tiered => *storage,
            (None, _) => Storage::Unknown,
        }
    }

    /// Asks the leaders about the topics that are due.
    pub(super) fn ask(&mut self, configs: &Configs, calls: &mut Calls, state: &ClusterState) {
        self.0.retain(|topic, _| state.partitions.contains_key(topic));
        let is_free = |leader: &i32| !calls.is_in_flight(&Call::Tiering(*leader));
        let mut by_leader: BTreeMap<i32, Vec<Log>> = BTreeMap::new();
        for topic in state.groups.topics().iter().filter(|topic| !configs.contains_key(*topic)) {
            let is_current = |known: &Answers| {
                let every =
                    if known.storage == Storage::Unknown { schedule::CONFIGS_FAILED } else { schedule::CONFIGS };
                known.storage == Storage::Tiered || known.asked.elapsed() < every
            };
            if self.0.get(topic).is_some_and(is_current) {
                continue;
            }
            let mut led: BTreeMap<i32, Vec<Log>> = BTreeMap::new();
            for (number, partition) in (0..).zip(state.partitions.get(topic).into_iter().flatten()) {
                if let Some(leader) = partition.leader {
                    led.entry(leader).or_default().push((topic.clone(), number));
                }
            }
            if !led.is_empty() && led.keys().all(is_free) {
                let answers = Answers { asked: Instant::now(), storage: Storage::Local, awaited: led.len() };
                self.0.insert(topic.clone(), answers);
                for (leader, logs) in led {
                    by_leader.entry(leader).or_default().extend(logs);
                }
            }
        }
        for (leader, logs) in by_leader {
            calls.ask(Call::Tiering(leader), |client| async move {
                let answers = client.are_tiered(leader, &logs).await;
                Answer::Tiering(logs.into_iter().map(|(topic, _)| topic).zip(answers).collect())
            });
        }
    }

    /// Takes one leader's answers, which are sorted by topic.
    pub(super) fn take(&mut self, answers: &[(Name, Result<bool, CallError>)]) {
        for of_topic in answers.chunk_by(|a, b| a.0 == b.0) {
            let Some(known) = self.0.get_mut(&of_topic[0].0) else { continue };
            known.awaited = known.awaited.saturating_sub(1);
            if of_topic.iter().any(|(_, is_tiered)| *is_tiered == Ok(true)) {
                known.storage = Storage::Tiered;
            } else if known.storage == Storage::Local && of_topic.iter().all(|(_, is_tiered)| is_tiered.is_err()) {
                known.storage = Storage::Unknown;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::input::collector::poll::state::TopicConfigs;

    #[test]
    fn a_topic_is_local_only_if_all_its_leaders_say_so() {
        let topic = Name::new("t");
        for (answers, expected) in [
            (&[Ok(false)][..], Storage::Unknown),
            (&[Ok(false), Ok(false)], Storage::Local),
            (&[Ok(true)], Storage::Tiered),
            (&[Ok(true), Err(CallError::Timeout)], Storage::Tiered),
            (&[Err(CallError::Timeout), Ok(false)], Storage::Unknown),
        ] {
            let asked = Answers { asked: Instant::now(), storage: Storage::Local, awaited: 2 };
            let mut tiering = Tiering([(topic.clone(), asked)].into());
            for answer in answers {
                tiering.take(&[(topic.clone(), answer.clone())]);
            }
            assert_eq!(tiering.storage(&topic, &Configs::new()), expected, "{answers:?}");
            let configs = [(topic.clone(), TopicConfigs { remote: true, ..TopicConfigs::default() })].into();
            assert_eq!(tiering.storage(&topic, &configs), Storage::Tiered);
        }
    }
}
