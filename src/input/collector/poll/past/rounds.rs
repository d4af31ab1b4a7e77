//! The requests of one batch: all its logs are searched together, round by round.

use std::collections::BTreeMap;

use futures::future::join_all;

use super::search::{Narrowing, ROUNDS, Search};
use super::{Log, Searches};
use crate::input::collector::poll::calls::PastEnds;
use crate::input::kafka::{CallError, ClusterClient, SLOW_ANSWER, Timed};

/// Searches the logs of one leader, all at the same time.
pub(super) async fn search(client: &dyn ClusterClient, leader: i32, mut logs: Searches) -> Result<PastEnds, CallError> {
    let first = logs.iter().map(|(log, search)| (log.clone(), search.first())).collect::<BTreeMap<_, _>>();
    ask(client, leader, &mut logs, first).await?;
    let mut is_down = false;
    for _ in 0..ROUNDS {
        let is_slow = client.answer_times().get(&leader).is_some_and(|time| *time > SLOW_ANSWER);
        let narrowing = if is_slow { Narrowing::FewRounds } else { Narrowing::FewLookups };
        let next: BTreeMap<Log, Vec<Timed>> =
            logs.iter().map(|(log, search)| (log.clone(), search.next(narrowing))).collect();
        // If the leader goes down meanwhile, the ages of the commits stay less exact.
        let is_over = is_down && logs.values().all(Search::is_answered);
        if is_over || next.values().all(Vec::is_empty) {
            break;
        }
        is_down = ask(client, leader, &mut logs, next).await.is_err();
    }
    Ok(logs.into_iter().map(|(log, search)| (log, search.flaw().map_or_else(|| Ok(search.ends()), Err))).collect())
}

/// Asks for several times of each log. It is an error if no call was answered.
async fn ask(
    client: &dyn ClusterClient,
    leader: i32,
    logs: &mut Searches,
    wanted: BTreeMap<Log, Vec<Timed>>,
) -> Result<(), CallError> {
    let most = wanted.values().map(Vec::len).max().unwrap_or(0);
    // A call may name a partition only once.
    let layers = (0..most).map(|place| {
        let layer = wanted.iter().filter_map(|(log, times)| Some((log.clone(), *times.get(place)?)));
        layer.collect::<Vec<_>>()
    });
    let layers: Vec<Vec<(Log, Timed)>> = layers.collect();
    let answers = join_all(layers.iter().map(|layer| client.find_records(leader, layer))).await;
    let (mut answered, mut failed) = (false, None);
    for ((log, timed), answer) in layers.iter().flatten().zip(answers.into_iter().flatten()) {
        answered |= answer.as_ref().err().is_none_or(|error| error.is_of_broker() && !error.is_unsupported());
        match (answer, logs.get_mut(log)) {
            (Ok(record), Some(search)) => search.take(*timed, record),
            (answer, _) => failed = answer.err(),
        }
    }
    failed.filter(|_| !answered).map_or(Ok(()), Err)
}
