//! Finds where to start reading a coordinator log.

use std::collections::{BTreeMap, BTreeSet};

use futures::future::join_all;

use crate::input::collector::log_state::start;
use crate::input::collector::poll::calls::LogStart;
use crate::input::collector::wall_now;
use crate::input::kafka::{CallError, ClusterClient, Log, OffsetSpec, Timed};
use crate::model::{Name, Wall};

/// What to search for.
pub(super) struct Search {
    pub log: Log,
    pub limits: start::Limits,
    /// The leader of each partition of the log.
    pub leaders: Vec<Option<i32>>,
    /// How far each partition was read before. Reading starts there at the latest.
    pub resume: BTreeMap<i32, i64>,
    /// Whether to look up the ids of all topics. Old records may name topics that their group no longer reads.
    pub needs_topic_ids: bool,
    /// The partitions to read.
    pub selected: BTreeSet<i32>,
    /// Partitions to read from their first record.
    pub complete: BTreeSet<i32>,
}

/// Where to start. A partition that cannot be read now does not stop the others; see [`start::Plan::absent`].
pub(super) async fn find_start(client: &dyn ClusterClient, search: Search) -> Result<LogStart, CallError> {
    let topics = async {
        if search.needs_topic_ids { client.metadata(None).await.map(|all| all.topics) } else { Ok(BTreeMap::new()) }
    };
    let (plan, topics) = tokio::try_join!(plan(client, &search), topics)?;
    Ok(LogStart { plan, topics })
}

async fn plan(client: &dyn ClusterClient, search: &Search) -> Result<start::Plan, CallError> {
    let topic = Name::new(search.log.topic());
    let mut by_leader: BTreeMap<i32, Vec<(Name, i32)>> = BTreeMap::new();
    for (partition, leader) in (0..).zip(&search.leaders) {
        if let Some(leader) = leader {
            by_leader.entry(*leader).or_default().push((topic.clone(), partition));
        }
    }
    let answers = join_all(by_leader.iter().map(|(leader, partitions)| bounds(client, *leader, partitions))).await;
    let (mut known, mut failure) = (BTreeMap::new(), CallError::no_leader());
    for ((_, partition), answer) in by_leader.values().flatten().zip(answers.into_iter().flatten()) {
        match answer {
            Ok(bounds) => _ = known.insert(*partition, bounds),
            Err(error) => failure = error,
        }
    }
    if !search.selected.iter().any(|partition| known.contains_key(partition)) {
        return Err(failure);
    }
    let mut since = BTreeMap::new();
    let time = search.limits.needs_times(&known).map(|back| wall_now().minus(back));
    if let Some(time) = time {
        for partitions in by_leader.values_mut() {
            partitions.retain(|(_, number)| known.contains_key(number));
        }
        let searches = by_leader.iter().map(|(leader, partitions)| offsets_since(client, *leader, partitions, time));
        for offsets in join_all(searches).await {
            since.extend(offsets?);
        }
    }
    let mut plan = start::Plan { since: time, ..start::plan(&known, &search.limits, &since, &search.resume) };
    plan.absent = (0..search.leaders.len() as i32).filter(|partition| !known.contains_key(partition)).collect();
    plan.complete(&search.complete, &known);
    plan.select(&search.selected, &known);
    Ok(plan)
}

/// The log start offset and the high watermark of each partition.
async fn bounds(
    client: &dyn ClusterClient,
    leader: i32,
    partitions: &[(Name, i32)],
) -> Vec<Result<(i64, i64), CallError>> {
    let list = |spec| client.list_offsets(leader, partitions, spec);
    let (starts, ends) = tokio::join!(list(OffsetSpec::Earliest), list(OffsetSpec::Latest));
    starts.into_iter().zip(ends).map(|(start, end)| end.and_then(|end| Ok((start?.min(end), end)))).collect()
}

/// The first offset at or after `time`, for the partitions that have one.
async fn offsets_since(
    client: &dyn ClusterClient,
    leader: i32,
    partitions: &[(Name, i32)],
    time: Wall,
) -> Result<Vec<(i32, i64)>, CallError> {
    let wanted: Vec<_> = partitions.iter().map(|partition| (partition.clone(), Timed::Since(time))).collect();
    let mut offsets = Vec::new();
    for ((_, partition), record) in partitions.iter().zip(client.find_records(leader, &wanted).await) {
        offsets.extend(record?.map(|record| (*partition, record.offset)));
    }
    Ok(offsets)
}
