//! The newest timestamps of logs with late commits. Retention counts from the timestamps that producers set, and those of a
//! mirror or a backfill are older than the arrival that polls see.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

use super::{BATCH, Configs, Log, OffsetSpec, offset_of};
use crate::input::collector::poll::calls::{Answer, Call, Calls};
use crate::input::collector::poll::schedule;
use crate::input::collector::poll::state::ClusterState;
use crate::input::kafka::{Timed, TimedRecord};
use crate::model::{Name, Past};

/// A log whose newest timestamp is this fresh has no old timestamps, so it needs no report.
const FRESH: Duration = Duration::from_secs(2);

struct Asked {
    at: Instant,
    /// Where the log ended then.
    end: i64,
    was_reported: bool,
}

#[derive(Default)]
pub(super) struct NewestTimestamps {
    logs: BTreeMap<Log, Asked>,
    last_turn: Option<Instant>,
}

impl NewestTimestamps {
    /// Asks each leader about a batch of the logs that have grown, in those of the `topics` that delete by age.
    pub(super) fn ask(&mut self, topics: &BTreeSet<Name>, configs: &Configs, calls: &mut Calls, state: &ClusterState) {
        if self.last_turn.is_some_and(|at| at.elapsed() < schedule::DATING) {
            return;
        }
        let now = Instant::now();
        self.last_turn = Some(now);
        self.logs.retain(|(topic, _), _| state.partitions.contains_key(topic));
        let deletes_by_age = |topic: &&Name| {
            configs.get(*topic).is_some_and(|it| it.deletes == Some(true) && it.retention_ms >= Some(0))
        };
        let mut by_leader: BTreeMap<i32, Vec<(Log, Timed)>> = BTreeMap::new();
        for topic in topics.iter().filter(deletes_by_age) {
            let ends = state.offsets(topic, OffsetSpec::Latest).into_iter().flat_map(|ends| &ends.values);
            for (partition, end) in (0..).zip(ends) {
                let Some((leader, end)) = state.leader(topic, partition).zip(*end) else { continue };
                let log = (topic.clone(), partition);
                // The first sight of a log only notes its end: nothing shows when the records before it arrived.
                let asked = self.logs.entry(log.clone()).or_insert(Asked {
                    at: now.checked_sub(schedule::NEWEST_TIMESTAMP).unwrap_or(now),
                    end,
                    was_reported: false,
                });
                let is_due = asked.end != end && now.duration_since(asked.at) >= schedule::NEWEST_TIMESTAMP;
                let is_full = by_leader.get(&leader).is_some_and(|batch| batch.len() == BATCH);
                if is_due && !is_full && !calls.is_in_flight(&Call::NewestTimestamps(leader)) {
                    (asked.at, asked.end) = (now, end);
                    by_leader.entry(leader).or_default().push((log, Timed::Newest));
                }
            }
        }
        for (leader, lookups) in by_leader {
            calls.ask(Call::NewestTimestamps(leader), |client| async move {
                let records = client.find_records(leader, &lookups).await;
                let found =
                    lookups.into_iter().zip(records).filter_map(|((log, _), record)| Some((log, record.ok()??)));
                Answer::NewestTimestamps(found.collect())
            });
        }
    }

    pub(super) fn take(&mut self, records: Vec<(Log, TimedRecord)>, state: &ClusterState, found: &mut Past) {
        for (log, record) in records {
            let age = state.clock.wall().since(record.time);
            // Brokers before Kafka 3.0 may answer with the first record instead.
            let may_be_first = Some(record.offset) <= offset_of(&log, OffsetSpec::Earliest, state);
            let Some(asked) = self.logs.get_mut(&log).filter(|_| !may_be_first) else { continue };
            // A fresh timestamp is news only after an old one.
            if std::mem::replace(&mut asked.was_reported, age > FRESH) || age > FRESH {
                let (topic, partition) = log;
                let newest = (state.clock.now().minus(age), asked.end);
                found.newest_timestamps.entry(topic).or_default().insert(partition, newest);
            }
        }
    }
}
