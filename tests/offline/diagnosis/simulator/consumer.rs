//! How a client fetches, works and commits.

use std::collections::VecDeque;

use lagtop::internal::model::At;
use serde::{Deserialize, Serialize};

use super::{Log, Simulation, TICK_MS, TICK_SECONDS};

/// The mean length of a slow record in seconds. They follow a Pareto distribution from 1 s to 40 s.
const SLOW_RECORD_SECONDS: f64 = 2.7;

/// When a consumer commits.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) enum CommitStyle {
    /// All partitions, every so many seconds, as checkpointing jobs do.
    All(i64),
    /// The partitions that advanced, every so many seconds, as librdkafka does.
    Advanced(i64),
    /// The partitions of each batch, which takes at most so many seconds.
    Batch(i64),
    /// All partitions every 5 s, but only between two polls of up to 500 records, as the Java client does.
    Poll,
    /// The same with KIP-848, where a commit may include the batch that was just handed out.
    Background,
    /// Each partition by itself, after so many records or seconds, as a sink to object storage does.
    Sink { records: i64, seconds: i64 },
}

impl CommitStyle {
    /// How long a commit may follow the work by design.
    pub(super) fn interval(self) -> i64 {
        match self {
            Self::All(seconds) | Self::Advanced(seconds) | Self::Batch(seconds) | Self::Sink { seconds, .. } => seconds,
            Self::Poll | Self::Background => 5,
        }
    }
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(crate) struct Consumer {
    pub id: u32,
    /// Records of the usual cost per second.
    pub capacity: f64,
    pub partitions: Vec<usize>,
    /// It neither works nor commits.
    pub hangs: bool,
    /// Fetched records, as partitions with the offset that they reach. They are handed out in this order.
    buffer: VecDeque<(usize, i64)>,
    /// The records that are left of its last poll.
    in_poll: i64,
    credit: f64,
    busy_until_ms: i64,
    last_commit_ms: i64,
}

impl Simulation {
    /// Lets every consumer work for one tick.
    pub(super) fn work(&mut self) {
        let working = |consumer: &&Consumer| !consumer.buffer.is_empty() && !consumer.hangs;
        let demand: f64 = self.consumers.iter().filter(working).map(|consumer| consumer.capacity).sum();
        let share = (self.shared_limit / demand.max(f64::EPSILON)).min(1.0);
        for consumer in self.consumers.iter_mut().filter(|consumer| !consumer.hangs) {
            if self.rng.f64() < self.slow_records * TICK_SECONDS / SLOW_RECORD_SECONDS {
                let seconds = (1.0 - self.rng.f64()).powf(-1.0 / 1.5).min(40.0);
                consumer.busy_until_ms = consumer.busy_until_ms.max(self.now_ms + (1000.0 * seconds) as i64);
            }
            let is_busy = self.now_ms < consumer.busy_until_ms;
            if !is_busy {
                consumer.credit += share * consumer.capacity * TICK_SECONDS * (0.8 + 0.4 * self.rng.f64());
                consumer.consume(&mut self.logs, (self.fetch_records, self.delay_seconds), self.style, self.now_ms);
            }
            let is_due = match self.style {
                CommitStyle::Poll | CommitStyle::Background => false,
                CommitStyle::Batch(_) if is_busy => false,
                CommitStyle::Batch(_) if consumer.buffer.is_empty() => true,
                CommitStyle::Sink { .. } => true,
                style => self.now_ms - consumer.last_commit_ms >= 1000 * style.interval(),
            };
            if is_due {
                consumer.commit(&mut self.logs, self.style, self.now_ms);
            }
        }
    }
}

impl Consumer {
    pub(super) fn new(id: u32, capacity: f64, last_commit_ms: i64) -> Self {
        Self { id, capacity, last_commit_ms, ..Self::default() }
    }

    fn consume(&mut self, logs: &mut [Log], (fetch_records, delay): (i64, i64), style: CommitStyle, now_ms: i64) {
        loop {
            if self.buffer.is_empty() {
                let due =
                    |log: &Log| log.ends.iter().rev().nth((delay * 1000 / TICK_MS) as usize).copied().unwrap_or(0);
                let all = self.partitions.iter().map(|index| (*index, &logs[*index]));
                let unread = all.filter(|(_, log)| !log.stuck && log.position < due(log));
                self.buffer.extend(unread.map(|(index, log)| (index, due(log).min(log.position + fetch_records))));
            }
            if self.in_poll == 0 {
                if matches!(style, CommitStyle::Poll | CommitStyle::Background)
                    && now_ms - self.last_commit_ms >= 1000 * style.interval()
                {
                    self.commit(logs, style, now_ms);
                }
                self.in_poll =
                    self.buffer.iter().map(|(index, until)| until - logs[*index].position).sum::<i64>().min(500);
            }
            let Some(&(index, until)) = self.buffer.front() else {
                self.credit = self.credit.min(1.0);
                return;
            };
            let log = &mut logs[index];
            let records = (until - log.position).min(self.in_poll).min((self.credit / log.cost) as i64);
            if records == 0 {
                return;
            }
            log.position += records;
            self.in_poll -= records;
            self.credit -= records as f64 * log.cost;
            if log.position == until {
                self.buffer.pop_front();
            }
        }
    }

    fn commit(&mut self, logs: &mut [Log], style: CommitStyle, now_ms: i64) {
        self.last_commit_ms = now_ms;
        for index in &self.partitions {
            let log = &mut logs[*index];
            let (at, offset) = log.commit();
            let is_due = match style {
                CommitStyle::All(_) | CommitStyle::Poll | CommitStyle::Background => true,
                CommitStyle::Advanced(_) | CommitStyle::Batch(_) => offset < log.position,
                CommitStyle::Sink { records, seconds } => {
                    log.position - offset >= records || (offset < log.position && now_ms - at.0 >= 1000 * seconds)
                }
            };
            if is_due {
                let wins_race = matches!(style, CommitStyle::Background) && now_ms / TICK_MS % 2 == 0;
                let in_hand = self.buffer.front().filter(|(first, _)| wins_race && first == index);
                let reached = in_hand.map_or(log.position, |(_, until)| (log.position + 500).min(*until));
                log.commits.push((At(now_ms), reached));
            }
        }
    }

    /// Commits its work unless it hangs, and gives up its partitions.
    pub(super) fn give_up(&mut self, logs: &mut [Log], now_ms: i64) {
        if !self.hangs && !self.partitions.is_empty() {
            self.commit(logs, CommitStyle::Advanced(0), now_ms);
        }
        for index in self.partitions.drain(..) {
            logs[index].position = logs[index].commit().1;
        }
        (self.buffer, self.in_poll) = Default::default();
    }
}
