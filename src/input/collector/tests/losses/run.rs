//! The logs and the member of a [`Scenario`], with every offset that the group passes unread.

use std::ops::Range;

use super::scenario::{LogChange, Reset, Retention, Scenario, TICK};

pub(super) const TOPIC: &str = "orders";
const NEW_TOPIC: &str = "refunds";
const FIRST_PARTITIONS: usize = 2;
const NEW_PARTITIONS: i32 = 2;
const TRANSACTION_RECORDS: i64 = 12_000;

/// Offsets that the group has passed without reading them.
#[derive(Debug, Clone)]
pub(super) struct Jump {
    pub at: i64,
    pub records: i64,
    /// Those of its offsets that still belong to the log.
    pub offsets: Range<i64>,
    /// How many of them are no records, because their transaction was aborted.
    pub aborted: i64,
    /// What it read in that partition before its next commit. No commit shows where the jump ended and that began.
    pub uncommitted_work: i64,
}

#[derive(Debug, Clone, Default)]
pub(super) struct Log {
    pub topic: &'static str,
    pub partition: i32,
    pub start: i64,
    pub end: i64,
    /// When the log reached each of its earlier ends.
    pub ends: Vec<(i64, i64)>,
    pub commit: Option<i64>,
    /// Where the records that the group ought to read begin, while its commit is missing or from an earlier log.
    first_due: Option<i64>,
    commit_before_rewind: Option<i64>,
    /// The offsets that the member has fetched and not read. `None` while it does not own the partition.
    fetched: Option<Range<i64>>,
    aborted: Range<i64>,
    /// The first offset of an open transaction.
    open_from: Option<i64>,
    pub jumps: Vec<Jump>,
}

impl Log {
    pub(super) fn stable_end(&self) -> i64 {
        self.open_from.unwrap_or(self.end)
    }

    pub(super) fn aborted_in(&self, offsets: &Range<i64>) -> i64 {
        (offsets.end.min(self.aborted.end) - offsets.start.max(self.aborted.start)).max(0)
    }

    fn jump(&mut self, offsets: Range<i64>, uncommitted_work: i64, at: i64) {
        let (records, aborted) = ((offsets.end - offsets.start).max(0), self.aborted_in(&offsets));
        self.jumps.push(Jump { at, records, offsets, aborted, uncommitted_work });
    }

    /// Reads at most `budget` records, and commits.
    fn read(&mut self, budget: i64, scenario: &Scenario, now: i64) {
        let next = self.first_due.or(self.commit).unwrap_or(0);
        let fetched = self.fetched.take().unwrap_or(next..next);
        let from_memory = budget.min(fetched.end - fetched.start);
        let mut position = fetched.start + from_memory;
        let is_out_of_range = self.first_due.take().is_some() || fetched.end < self.start;
        if is_out_of_range && position < fetched.end {
            self.fetched = Some(position..fetched.end);
            self.commit = Some(position);
            return;
        }
        let stable_end = self.stable_end().max(self.start);
        let jumped = is_out_of_range.then_some(position..if scenario.starts_at_end { stable_end } else { self.start });
        position = jumped.as_ref().map_or(position, |offsets| offsets.end);
        let mut from_log = budget - from_memory;
        // It passes aborted records at no cost.
        if position < self.aborted.end && position + from_log >= self.aborted.start {
            from_log += self.aborted.end - position.max(self.aborted.start);
        }
        let from_log = from_log.min(stable_end - position).max(0);
        position += from_log;
        if let Some(offsets) = jumped {
            self.jump(offsets, from_memory + from_log, now);
        }
        self.fetched = Some(position..stable_end.clamp(position, position + scenario.prefetch));
        self.commit = Some(position);
    }

    fn reset(&mut self, reset: Reset, now: i64) {
        let Some(commit) = self.commit.filter(|_| self.first_due.is_none()) else { return };
        let from = commit.max(self.start);
        let to = match reset {
            Reset::OneRecord => self.end.min(from + 1),
            Reset::Forward(percent) => from + (self.end - from) * percent / 100,
            Reset::Rewind => {
                self.commit_before_rewind = Some(commit);
                let first_read = self.jumps.iter().map(|jump| jump.offsets.end).fold(self.start, i64::max);
                self.commit = Some(commit.min(first_read));
                return;
            }
            Reset::UndoRewind => {
                self.commit = self.commit_before_rewind.take().or(self.commit);
                return;
            }
        };
        self.jump(commit..to, 0, now);
        self.commit = Some(to);
    }

    /// Ends the log at `cut`. A running member notices that, and a stopped group keeps its commit.
    fn truncate(&mut self, cut: i64, now: i64) {
        self.commit = self.commit_before_rewind.take().or(self.commit);
        if let Some(commit) = self.commit {
            self.jump(commit.max(cut)..self.end, 0, now);
            if let Some(fetched) = &mut self.fetched {
                *fetched = fetched.start.min(cut)..fetched.end.min(cut);
            } else if commit > cut {
                self.first_due = Some(cut);
            }
        }
        self.forget_from(cut);
    }

    fn forget_from(&mut self, offset: i64) {
        let clip = |offsets: &mut Range<i64>| *offsets = offsets.start.min(offset)..offsets.end.min(offset);
        self.jumps.iter_mut().map(|jump| &mut jump.offsets).chain([&mut self.aborted]).for_each(clip);
        self.ends.retain(|(_, end)| *end <= offset);
        self.open_from.take_if(|from| *from >= offset);
        self.end = offset;
    }

    fn delete_older_than(&mut self, time: i64) {
        let end_then = self.ends.iter().rfind(|(at, _)| *at <= time).map_or(0, |(_, end)| *end);
        self.start = self.start.max(end_then.min(self.stable_end()));
    }
}

/// The unread records that went with a topic.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct DeletedBacklog {
    pub records: i64,
    /// Those that were not late. They need not raise an alert.
    pub on_time: i64,
}

pub(super) struct Run {
    pub scenario: Scenario,
    pub now: i64,
    pub logs: Vec<Log>,
    /// How often the first topic was created again.
    pub recreations: u8,
    pub is_topic_deleted: bool,
    pub deleted_backlog: DeletedBacklog,
}

impl Run {
    pub(super) fn new(scenario: Scenario) -> Self {
        let logs = (0..FIRST_PARTITIONS as i32).map(|partition| Log {
            topic: TOPIC,
            partition,
            commit: Some(0),
            ..Log::default()
        });
        Self {
            scenario,
            now: 0,
            logs: logs.collect(),
            recreations: 0,
            is_topic_deleted: false,
            deleted_backlog: DeletedBacklog::default(),
        }
    }

    /// A partition without a commit owes the group nothing that was deleted before lagtop knew of it.
    pub(super) fn begin_at_log_starts(&mut self, is_meant: impl Fn(&Log) -> bool) {
        for log in self.logs.iter_mut().filter(|log| log.commit.is_none() && is_meant(log)) {
            log.first_due = Some(log.start);
        }
    }

    pub(super) fn is_running(&self) -> bool {
        !self.scenario.stopped.contains(&self.now)
    }

    /// The logs that the member has found.
    pub(super) fn known_logs(&self) -> &[Log] {
        let is_unaware = self.scenario.new_partitions_wait.as_ref().is_some_and(|wait| wait.contains(&self.now));
        if is_unaware { &self.logs[..FIRST_PARTITIONS] } else { &self.logs }
    }

    fn change_log(&mut self, change: LogChange) {
        let (now, input) = (self.now, self.scenario.input);
        if let LogChange::Truncation(seconds) = change {
            let log = &mut self.logs[0];
            return log.truncate((log.end - input * seconds / TICK).max(log.start), now);
        }
        for log in self.logs.iter_mut().filter(|log| log.topic == TOPIC) {
            let commit = log.commit_before_rewind.take().or(log.commit);
            let unread = commit.map_or(0, |commit| log.end - commit);
            self.deleted_backlog.records += log.commit.map_or(0, |commit| log.end - commit);
            if unread - log.aborted_in(&(log.end - unread..log.end)) <= input * 60 / TICK {
                self.deleted_backlog.on_time += log.commit.map_or(0, |commit| log.end - commit);
            }
            log.forget_from(0);
            (log.start, log.commit, log.first_due, log.fetched) = (0, None, Some(0), None);
        }
        self.is_topic_deleted = change == LogChange::Deletion;
        self.recreations += 1;
    }

    fn write(&mut self) {
        let (now, Scenario { input, retention, trim, transaction, .. }) = (self.now, &self.scenario);
        if let Some(open) = transaction {
            let log = &mut self.logs[0];
            if now == open.start {
                log.open_from = Some(log.end);
                log.end += TRANSACTION_RECORDS;
            }
            if now == open.end
                && let Some(from) = log.open_from.take()
            {
                log.aborted = from..log.end;
            }
        }
        for log in &mut self.logs {
            log.end += input;
            log.ends.push((now, log.end));
            if let Some(Retention { kept_for, checked_every }) = *retention
                && now % checked_every == 0
            {
                log.delete_older_than(now - kept_for);
            }
            if let Some((_, left)) = trim.filter(|(at, _)| *at == now) {
                log.delete_older_than(now - left);
            }
            // A commit of an earlier log is valid again.
            if let Some((cut, commit)) = log.first_due.zip(log.commit).filter(|(_, commit)| *commit <= log.end) {
                log.jump(cut..commit, 0, now);
                log.first_due = None;
            }
        }
    }

    pub(super) fn tick(&mut self) {
        self.now += TICK;
        let (now, scenario) = (self.now, self.scenario.clone());
        let change = scenario.log_change.filter(|(at, _)| *at == now);
        if let Some((_, change)) = change {
            self.change_log(change);
        }
        if self.is_topic_deleted {
            return;
        }
        let wait = scenario.new_partitions_wait.clone().unwrap_or_default();
        if wait.start == now {
            let (topic, first) = if scenario.is_topic_new { (NEW_TOPIC, 0) } else { (TOPIC, FIRST_PARTITIONS as i32) };
            let new = |partition| Log { topic, partition, first_due: Some(0), ..Log::default() };
            self.logs.extend((first..first + NEW_PARTITIONS).map(new));
        }
        self.write();
        for (_, reset) in scenario.resets.iter().filter(|(at, _)| *at == now && scenario.stopped.contains(at)) {
            self.logs.iter_mut().for_each(|log| log.reset(*reset, now));
        }
        let owned = if self.is_running() { self.known_logs().len() } else { 0 };
        // A member commits only a while after it has joined, so a poll sees it first.
        let has_just_joined = now == scenario.stopped.end || change.is_some_and(|(_, it)| it == LogChange::Recreation);
        if now == wait.end.max(if scenario.stopped.contains(&wait.end) { scenario.stopped.end } else { 0 }) {
            self.begin_at_log_starts(|log| log.topic == NEW_TOPIC);
        }
        let budget = FIRST_PARTITIONS as i64 * scenario.input * scenario.speed_percent / 100 / owned.max(1) as i64;
        for (index, log) in self.logs.iter_mut().enumerate() {
            if index >= owned {
                log.fetched = None;
            } else if !(has_just_joined || (now == wait.end && index >= FIRST_PARTITIONS)) {
                log.read(budget, &scenario, now);
            }
        }
    }
}
