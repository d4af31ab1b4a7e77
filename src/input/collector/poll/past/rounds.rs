//! The requests of one batch: all its logs are searched together, round by round.

use std::collections::BTreeMap;

use futures::future::join_all;
use tokio::sync::Semaphore;

use super::search::{Narrowing, ROUNDS, Search};
use super::tiering::Storage;
use super::{Log, Searches};
use crate::input::collector::poll::calls::PastEnds;
use crate::input::kafka::{CallError, ClusterClient, ErrorKind, SLOW_ANSWER, Timed, TimedRecord};
use crate::model::{Name, NoPast};

/// The most lookups of a batch that may be in a broker's pool for tiered storage. By default that has 10 threads and 100
/// places, and a leader has two batches at most.
const TIERED_LOOKUPS_IN_FLIGHT: usize = 20;

type Lookup = (Log, Timed);

/// The logs of one leader.
pub(super) struct Batch {
    leader: i32,
    logs: Searches,
    storage: BTreeMap<Name, Storage>,
    /// A permit for each lookup in a log that may be tiered. It is closed once tiered storage has failed.
    places: Semaphore,
}

impl Batch {
    pub(super) fn new(leader: i32, logs: Searches, storage: impl Fn(&Name) -> Storage) -> Self {
        let storage = logs.keys().map(|(topic, _)| (topic.clone(), storage(topic))).collect();
        Self { leader, logs, storage, places: Semaphore::new(TIERED_LOOKUPS_IN_FLIGHT) }
    }

    fn storage_of(&self, (topic, _): &Log) -> Storage {
        self.storage.get(topic).copied().unwrap_or_default()
    }

    pub(super) async fn search(mut self, client: &dyn ClusterClient) -> Result<PastEnds, CallError> {
        let first = self.logs.iter().map(|(log, search)| (log.clone(), search.first())).collect();
        self.ask(client, first).await?;
        let mut is_down = false;
        for _ in 0..ROUNDS {
            let is_slow = client.answer_times().get(&self.leader).is_some_and(|time| *time > SLOW_ANSWER);
            let narrowing = if is_slow { Narrowing::FewRounds } else { Narrowing::FewLookups };
            let next: BTreeMap<Log, Vec<Timed>> =
                self.logs.iter().map(|(log, search)| (log.clone(), search.next(narrowing))).collect();
            // If the leader goes down meanwhile, the ages of the commits stay less exact.
            let is_over = is_down && self.logs.values().all(Search::is_answered);
            if is_over || next.values().all(Vec::is_empty) {
                break;
            }
            is_down = self.ask(client, next).await.is_err();
        }
        let past = |(log, search): (&Log, &Search)| {
            let is_cut_off = self.places.is_closed() && self.storage_of(log) != Storage::Local && !search.is_answered();
            let flaw = if is_cut_off { Some(NoPast::Remote) } else { search.flaw() };
            (log.clone(), flaw.map_or_else(|| Ok(search.ends()), Err))
        };
        Ok(self.logs.iter().map(past).collect())
    }

    /// Asks for several times of each log. It is an error if no call was answered.
    async fn ask(&mut self, client: &dyn ClusterClient, wanted: BTreeMap<Log, Vec<Timed>>) -> Result<(), CallError> {
        let mut requests: Vec<Vec<Lookup>> = Vec::new();
        // A call may name a partition only once.
        for place in 0..wanted.values().map(Vec::len).max().unwrap_or(0) {
            let layer = wanted.iter().filter_map(|(log, times)| Some((log.clone(), *times.get(place)?)));
            let (queued, direct): (Vec<_>, Vec<_>) = layer.partition(|lookup| self.may_be_queued(lookup));
            requests.extend((!direct.is_empty()).then_some(direct));
            requests.extend(queued.chunks(TIERED_LOOKUPS_IN_FLIGHT).map(<[_]>::to_vec));
        }
        let answers = join_all(requests.iter().map(|lookups| self.look_up(client, lookups))).await;
        let (mut answered, mut failed) = (false, None);
        for ((log, timed), answer) in requests.iter().zip(answers).flat_map(|(asked, found)| asked.iter().zip(found)) {
            answered |= answer.as_ref().err().is_none_or(|error| error.is_of_broker() && !error.is_unsupported());
            match (answer, self.logs.get_mut(log)) {
                (Ok(record), Some(search)) => search.take(*timed, record),
                (answer, _) => failed = answer.err(),
            }
        }
        failed.filter(|_| !answered).map_or(Ok(()), Err)
    }

    /// Whether the broker may hand this lookup to its pool for tiered storage. It finds the newest record on its own disk.
    fn may_be_queued(&self, (log, timed): &Lookup) -> bool {
        matches!(timed, Timed::Since(_)) && self.storage_of(log) != Storage::Local
    }

    /// Sends lookups of one kind. Returns nothing if they are no longer allowed.
    async fn look_up(
        &self,
        client: &dyn ClusterClient,
        lookups: &[Lookup],
    ) -> Vec<Result<Option<TimedRecord>, CallError>> {
        if !lookups.iter().any(|lookup| self.may_be_queued(lookup)) {
            return client.find_records(self.leader, lookups).await;
        }
        let Ok(_places) = self.places.acquire_many(lookups.len() as u32).await else { return Vec::new() };
        let answers = client.find_records(self.leader, lookups).await;
        // A lookup that timed out keeps its place at the broker, and one that was rejected shows that none is left.
        let has_failed = |((log, _), answer): (&Lookup, &Result<_, CallError>)| {
            self.storage_of(log) == Storage::Tiered
                && answer.as_ref().is_err_and(|error| matches!(error.kind(), ErrorKind::Timeout | ErrorKind::Other))
        };
        if lookups.iter().zip(&answers).any(has_failed) {
            self.places.close();
        }
        answers
    }
}
