//! How far each partition of a coordinator log was read, and whether the reader is current.
//!
//! There is one rule. Each poll asks for the high watermark after it has asked for the groups. A reader that has
//! reached that watermark knows everything that the poll saw. Any other reader is behind, whatever the reason.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;

use super::start::Plan;
use crate::model::LogGap;

/// How long a reader may stand still before readable records until it counts as stalled.
const STALL_TIMEOUT: Duration = Duration::from_secs(60);

/// The partitions of a log that lagtop reads.
#[derive(Debug, Default)]
pub(crate) struct Trust {
    partitions: BTreeMap<i32, Partition>,
    /// Truncated partitions, with the first offset that was lost.
    truncations: BTreeMap<i32, i64>,
    stopped: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Fetch {
    /// The partition had no leader, or did not answer, when reading started.
    Unassigned,
    /// No fetch has succeeded, so the READ ACL may be missing.
    #[default]
    Pending,
    Reading,
    /// The reader has seen the last committed record.
    AtEnd,
    /// The reader got a record from before its position.
    Rewound,
}

#[derive(Debug, Clone, Copy, Default)]
struct Partition {
    fetch: Fetch,
    leader: Option<i32>,
    leaderless: bool,
    /// The high watermark when reading started. Records below it are history.
    history_end: i64,
    /// The next offset to read.
    position: i64,
    /// There are only transaction markers and compacted offsets between `position` and this offset.
    empty_until: i64,
    /// The high watermark in the reader's last fetch response.
    fetched_watermark: i64,
    /// The high watermark of this poll, once the leader has answered.
    watermark: Option<i64>,
    previous_watermark: i64,
    /// The last stable offset, if an open transaction kept it below the watermark.
    blocked_at: Option<i64>,
    /// Since when the reader has not moved, although it could have read up to this offset.
    standstill: Option<(Instant, i64)>,
}

impl Partition {
    fn has_reached(&self, offset: i64) -> bool {
        matches!(self.fetch, Fetch::Reading | Fetch::AtEnd) && self.position.max(self.empty_until) >= offset
    }

    fn gap(&self) -> Option<LogGap> {
        let is_blocked = self.blocked_at.is_some_and(|stable| self.has_reached(stable) || self.fetch == Fetch::AtEnd);
        match self.watermark {
            _ if self.leaderless || self.fetch == Fetch::Unassigned => Some(LogGap::Failed),
            Some(watermark) if self.has_reached(watermark) => None,
            Some(_) if is_blocked => Some(LogGap::Held),
            _ => Some(LogGap::CatchingUp),
        }
    }

    fn advance(&mut self, position: Option<i64>) {
        let moved = position.filter(|position| *position > self.position);
        if let Some(position) = moved {
            (self.position, self.standstill) = (position, None);
            self.blocked_at.take_if(|stable| *stable < position);
        }
        if self.fetch == Fetch::Pending || (self.fetch == Fetch::AtEnd && moved.is_some()) {
            self.fetch = Fetch::Reading;
        }
    }
}

/// Input from the reader.
impl Trust {
    pub(super) fn new(plan: &Plan) -> Self {
        let mut trust = Self::default();
        trust.add(plan);
        trust
    }

    /// Adds the partitions of a plan.
    pub(super) fn add(&mut self, plan: &Plan) {
        for (&number, &end) in &plan.until {
            let position = plan.from.get(&number).copied().unwrap_or(0);
            let partition = Partition { history_end: end, watermark: Some(end), position, ..Partition::default() };
            self.partitions.insert(number, partition);
        }
        for &number in &plan.absent {
            self.partitions.insert(number, Partition { fetch: Fetch::Unassigned, ..Partition::default() });
        }
    }

    /// Moves past a record. Returns whether it was written after reading started, or `None` if the partition was
    /// truncated and the record must be ignored.
    pub(super) fn on_record(&mut self, partition: i32, offset: i64) -> Option<bool> {
        let state = self.partitions.get_mut(&partition)?;
        if offset < state.position || state.fetch == Fetch::Rewound {
            state.fetch = Fetch::Rewound;
            return None;
        }
        state.advance(Some(offset + 1));
        Some(offset >= state.history_end)
    }

    pub(super) fn on_end_of_partition(&mut self, partition: i32, position: Option<i64>) {
        if let Some(state) = self.partitions.get_mut(&partition).filter(|state| state.fetch != Fetch::Rewound) {
            state.advance(position);
            state.fetch = Fetch::AtEnd;
        }
    }

    pub(super) fn on_position(&mut self, partition: i32, position: Option<i64>, fetched_watermark: i64) {
        if let Some(state) = self.partitions.get_mut(&partition) {
            state.advance(position);
            state.fetched_watermark = fetched_watermark;
        }
    }

    pub(crate) fn stop(&mut self) {
        self.stopped = true;
    }
}

/// Input from polls.
impl Trust {
    /// Takes the leaders of all partitions of the topic, in order.
    pub(super) fn set_leaders(&mut self, leaders: impl IntoIterator<Item = Option<i32>>) {
        for (number, leader) in (0..).zip(leaders) {
            if let Some(state) = self.partitions.get_mut(&number) {
                (state.leaderless, state.leader) = (leader.is_none(), leader.or(state.leader));
            }
        }
    }

    /// Distrusts a partition until [`Self::set_watermark`].
    pub(crate) fn expire_watermark(&mut self, partition: i32) {
        if let Some(state) = self.partitions.get_mut(&partition) {
            state.previous_watermark = state.watermark.take().unwrap_or(state.previous_watermark);
        }
    }

    /// Takes the high watermark. `position` is where the reader was when lagtop sent the request.
    pub(crate) fn set_watermark(&mut self, partition: i32, position: i64, watermark: i64) {
        let Some(state) = self.partitions.get_mut(&partition) else { return };
        if watermark < position || state.fetch == Fetch::Rewound {
            state.fetch = Fetch::Rewound;
            self.truncations.insert(partition, watermark.min(position));
        }
        state.watermark = Some(watermark);
    }

    /// Takes the last stable offset of a partition that is behind. It must be requested after the watermark: in the
    /// other order, a commit between the two requests would look like an open transaction.
    pub(crate) fn set_last_stable_offset(&mut self, partition: i32, stable: i64, now: Instant) {
        let Some(state) = self.partitions.get_mut(&partition) else { return };
        let Some(watermark) = state.watermark else { return };
        state.blocked_at = (stable < watermark).then_some(stable);
        match state.standstill {
            _ if stable < watermark || state.has_reached(watermark) => state.standstill = None,
            // The reader has fetched up to there, and a whole poll later it has still found no record.
            Some((_, readable)) if state.fetch == Fetch::AtEnd && state.fetched_watermark >= readable => {
                (state.empty_until, state.standstill) = (readable, None);
            }
            Some(_) => {}
            None => state.standstill = Some((now, watermark)),
        }
    }

    /// Partitions that were truncated since the last call, with the first offset that was lost.
    pub(crate) fn take_truncations(&mut self) -> BTreeMap<i32, i64> {
        std::mem::take(&mut self.truncations)
    }
}

/// Queries.
impl Trust {
    /// Why what was read from a partition may be outdated, or `None` if it is current.
    pub(super) fn gap(&self, partition: i32) -> Option<LogGap> {
        match self.partitions.get(&partition) {
            _ if self.stopped => Some(LogGap::Failed),
            Some(state) => state.gap(),
            None => Some(LogGap::CatchingUp),
        }
    }

    /// Whether a reader is running.
    pub(crate) fn is_read(&self) -> bool {
        !self.stopped && !self.partitions.is_empty()
    }

    /// Whether each partition is current, blocked by a transaction, or unreadable.
    pub(crate) fn is_settled(&self) -> bool {
        self.is_read() && self.partitions.values().all(|state| state.gap() != Some(LogGap::CatchingUp))
    }

    /// Whether the reader is still busy with records from before it started.
    pub(crate) fn is_reading_history(&self) -> bool {
        self.readable().any(|(_, state)| !state.has_reached(state.history_end) && state.fetch != Fetch::AtEnd)
    }

    /// Whether the poll should wait: a reader that has reached the last poll's watermark will soon reach this one's.
    pub(crate) fn is_about_to_catch_up(&self) -> bool {
        self.behind().any(|number| self.partitions[&number].has_reached(self.partitions[&number].previous_watermark))
    }

    /// The partitions in which the reader has not reached this poll's watermark.
    pub(crate) fn behind(&self) -> impl Iterator<Item = i32> {
        let is_behind = |state: &Partition| state.watermark.is_some_and(|watermark| !state.has_reached(watermark));
        self.readable().filter(move |(_, state)| is_behind(state)).map(|(number, _)| number)
    }

    /// This poll's watermark of each readable partition, or `None` where the leader has not answered.
    pub(crate) fn watermarks(&self) -> impl Iterator<Item = (i32, Option<i64>)> {
        self.readable().map(|(number, state)| (number, state.watermark))
    }

    /// How many offsets were appended since reading started.
    pub(crate) fn appended(&self) -> i64 {
        let appended = |state: &Partition| state.watermark.unwrap_or(state.previous_watermark) - state.history_end;
        self.partitions.values().map(appended).sum()
    }

    pub(crate) fn is_stalled(&self, now: Instant) -> bool {
        let mut standstills = self.behind().filter_map(|number| self.partitions[&number].standstill);
        standstills.any(|(since, _)| now.duration_since(since) >= STALL_TIMEOUT)
    }

    fn readable(&self) -> impl Iterator<Item = (i32, &Partition)> {
        let readable = self.partitions.iter().filter(|(_, state)| !self.stopped && state.gap() != Some(LogGap::Failed));
        readable.map(|(number, state)| (*number, state))
    }

    /// The partitions that cannot be read now, each with whether it has no leader.
    pub(crate) fn unreadable(&self) -> impl Iterator<Item = (i32, bool)> {
        let failed = self.partitions.iter().filter(|(_, state)| state.gap() == Some(LogGap::Failed));
        failed.map(|(number, state)| (*number, state.leaderless))
    }

    /// The next offset to read in each partition.
    pub(crate) fn positions(&self) -> BTreeMap<i32, i64> {
        let assigned = self.partitions.iter().filter(|(_, state)| state.fetch != Fetch::Unassigned);
        assigned.map(|(number, state)| (*number, state.position)).collect()
    }

    pub(super) fn leader(&self, partition: i32) -> Option<i32> {
        self.partitions.get(&partition)?.leader
    }

    /// How many partitions lagtop reads, how many of them are current or blocked by a transaction, and the blocked ones.
    pub(super) fn progress(&self) -> (usize, usize, Vec<i32>) {
        let with = |gap| self.readable().filter(move |(_, state)| state.gap() == gap).map(|(number, _)| number);
        let blocked: Vec<i32> = with(Some(LogGap::Held)).collect();
        (self.partitions.len(), with(None).count() + blocked.len(), blocked)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// One partition, read up to offset 10.
    fn current() -> Trust {
        let mut trust = Trust::new(&Plan { from: [(0, 0)].into(), until: [(0, 10)].into(), ..Plan::default() });
        assert!(trust.is_reading_history());
        assert_eq!(trust.on_record(0, 9), Some(false));
        trust.on_end_of_partition(0, Some(10));
        assert_eq!(trust.gap(0), None);
        trust
    }

    fn poll(trust: &mut Trust, watermark: i64, stable: i64) -> Option<LogGap> {
        trust.expire_watermark(0);
        assert!(trust.gap(0).is_some(), "the leader has not answered");
        trust.set_watermark(0, trust.positions()[&0], watermark);
        trust.set_last_stable_offset(0, stable, Instant::now());
        trust.gap(0)
    }

    #[test]
    fn a_reader_that_moves_but_stays_behind_is_neither_trusted_nor_awaited() {
        let mut trust = current();
        assert_eq!((poll(&mut trust, 100, 100), trust.is_about_to_catch_up()), (Some(LogGap::CatchingUp), true));
        assert_eq!(trust.on_record(0, 50), Some(true));
        assert_eq!((poll(&mut trust, 200, 200), trust.is_about_to_catch_up()), (Some(LogGap::CatchingUp), false));
        trust.on_position(0, Some(200), 250);
        assert_eq!((trust.gap(0), trust.appended()), (None, 190));
    }

    #[test]
    fn only_an_open_transaction_holds_a_partition() {
        assert_eq!(poll(&mut current(), 11, 12), Some(LogGap::CatchingUp), "a commit between the two requests");
        let mut trust = current();
        assert_eq!((poll(&mut trust, 12, 10), trust.progress()), (Some(LogGap::Held), (1, 1, vec![0])));
        assert!(trust.is_settled() && !trust.is_stalled(Instant::now() + STALL_TIMEOUT));
        trust.on_position(0, Some(13), 13);
        assert_eq!(poll(&mut trust, 13, 13), None);
    }

    #[test]
    fn offsets_without_records_count_as_read_once_they_were_fetched() {
        let mut trust = current();
        assert_eq!([poll(&mut trust, 12, 12), poll(&mut trust, 12, 12)], [Some(LogGap::CatchingUp); 2]);
        assert!(!trust.is_stalled(Instant::now()) && trust.is_stalled(Instant::now() + STALL_TIMEOUT));
        trust.on_position(0, Some(10), 12);
        assert_eq!(poll(&mut trust, 12, 12), None);
    }

    #[test]
    fn truncation_shows_in_the_watermark_or_in_an_old_record() {
        let mut trust = current();
        assert_eq!((poll(&mut trust, 7, 7), trust.take_truncations()), (Some(LogGap::CatchingUp), [(0, 7)].into()));
        let mut trust = current();
        assert_eq!((trust.on_record(0, 8), trust.on_record(0, 10)), (None, None));
        assert_eq!((poll(&mut trust, 11, 11), trust.take_truncations()), (Some(LogGap::CatchingUp), [(0, 10)].into()));
    }

    #[test]
    fn an_empty_partition_needs_a_fetch_and_a_leader() {
        let empty = BTreeMap::from([(1, 0)]);
        let mut trust = Trust::new(&Plan { from: empty.clone(), until: empty, absent: [2].into(), ..Plan::default() });
        assert_eq!((trust.gap(1), trust.gap(2)), (Some(LogGap::CatchingUp), Some(LogGap::Failed)));
        trust.on_end_of_partition(1, None);
        assert!(trust.is_settled());
        trust.set_leaders([Some(1), None, Some(1)]);
        assert_eq!(trust.unreadable().collect::<Vec<_>>(), [(1, true), (2, false)]);
    }
}
