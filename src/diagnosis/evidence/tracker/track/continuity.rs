//! Offsets belong to one log, and a step to two polls in a row. This file judges a commit when either fails: the log was
//! truncated or its topic recreated, the commit was deleted, or lagtop was restarted. The ledger keeps a [`Bookmark`] of
//! where the group stood, until a commit shows where it went on.
//!
//! A truncated log has grown again by the time that lagtop reads it. So the cut is only bounded, by the usual input since
//! the log last grew, and the offsets in doubt are possibly skipped. A cut that the log outgrows between two polls is
//! invisible. Java's client goes back to the cut if its commit has a leader epoch, so for Java and unknown clients a skip
//! of the new records is only possible.

use super::skips::{CommitStep, Gap};
use super::{PartitionReading, PartitionTrack};
use crate::diagnosis::evidence::ledger::{
    Bookmark, BookmarkKind, LastSeen, Ledger, PartitionUse, SkipReason, UnreadKind,
};
use crate::diagnosis::evidence::logs::history::NewLog;
use crate::diagnosis::evidence::tracker::{PartitionPoll, PollContext};
use crate::diagnosis::evidence::{LogHistory, PartitionLag};
use crate::diagnosis::tuning::MAX_GAP_WITH_KNOWN_ORDER;
use crate::model::At;

/// Where a group stood in a log that has been replaced.
#[derive(Debug, Clone, Copy)]
pub(super) struct PlaceInOldLog {
    commit: Option<i64>,
    has_reader: bool,
    /// Whether its lag was only work that it had not committed yet.
    keeps_up: bool,
}

impl PartitionTrack {
    fn has_reader(&self) -> bool {
        self.lagging_or_unassigned_state.unassigned.is_none_or(|unassigned| unassigned.commit_count > 1)
    }

    fn keeps_up(&self) -> bool {
        let state = &self.lagging_or_unassigned_state;
        self.has_reader() && state.last_step_on_backlog.is_none() && state.open_wait.is_none()
    }

    /// Starts over if the partition has a new log, and returns where the group stood in the old one.
    pub(super) fn follow_log(&mut self, log: &LogHistory) -> Option<PlaceInOldLog> {
        self.topic = log.topic_tag();
        if self.log_generation == log.life() {
            return None;
        }
        let place = self.watched_since.map(|_| PlaceInOldLog {
            commit: self.committed_offset(),
            has_reader: self.has_reader(),
            keeps_up: self.keeps_up(),
        });
        let past_end = self.anomalies.past_end;
        *self = Self { log_generation: log.life(), topic: self.topic, owner: self.owner.take(), ..Self::default() };
        self.anomalies.to_mut().past_end = past_end;
        place
    }

    /// The bookmark for a partition whose topic the polls no longer show.
    pub(in crate::diagnosis::evidence::tracker) fn bookmark_without_commit(&self, now: At) -> Option<Bookmark> {
        let offset = self.committed_offset().or(self.anomalies.expected_start)?;
        Some(Bookmark { offset, topic: self.topic, kind: BookmarkKind::NoCommit { since: now } })
    }

    /// The bookmark for the next process; `None` if the group keeps up here. `at` is when its commits were last read.
    pub(in crate::diagnosis::evidence::tracker) fn bookmark_for_restart(
        &self,
        log: Option<&LogHistory>,
        at: At,
    ) -> Option<Bookmark> {
        let (offset, state) = match self.committed_offset() {
            None => (self.anomalies.expected_start?, PartitionUse::Uncommitted),
            Some(_) if self.keeps_up() => return None,
            Some(commit) if self.has_reader() => (commit, PartitionUse::Behind),
            Some(commit) => (commit, PartitionUse::Stopped),
        };
        let log_start = log.and_then(LogHistory::newest_start).map(|(_, start)| start);
        let last = LastSeen { at, state, log_start, log_end: log.and_then(LogHistory::newest_end) };
        Some(Bookmark { offset, topic: self.topic, kind: BookmarkKind::BeforeRestart(last) })
    }
}

impl PartitionReading<'_> {
    /// Enters what the group has lost with the old log, and sets this poll's step if it continues from a bookmark.
    pub(in crate::diagnosis::evidence::tracker) fn restore_continuity(
        &mut self,
        ledger: &mut Ledger,
        context: &PollContext<'_>,
    ) {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        if let Some((place, log)) = self.place_in_old_log.zip(self.log.last_replacement()) {
            self.leave_old_log(place, log, ledger, context);
        }
        let Some(bookmark) = ledger.bookmark(topic, partition) else { return };
        // The next commit can be judged only with the log around it.
        if self.poll.facts.start.is_none() || matches!(self.lag, PartitionLag::Unknown | PartitionLag::NoLeader) {
            return;
        }
        let is_recreated = bookmark.topic.zip(self.log.topic_tag()).is_some_and(|(old, new)| old != new);
        let next = match bookmark.kind {
            _ if is_recreated => Some(self.move_to_recreated_topic(bookmark, ledger, context)),
            BookmarkKind::NoCommit { .. } => self.continue_without_commit(bookmark, context),
            BookmarkKind::CarriedOver { log, had_reader } => {
                self.continue_in_new_log(bookmark, (log, had_reader), ledger, context)
            }
            BookmarkKind::BeforeRestart(last) => self.continue_after_restart(bookmark, last, ledger, context),
        };
        if next != Some(bookmark) {
            ledger.set_bookmark(topic, partition, next);
        }
    }

    /// The commit, even if it is not valid. For a share group, the first offset that is not done.
    fn polled_commit(&self) -> Option<i64> {
        self.poll.commit.map(|commit| commit.offset)
    }

    fn leave_old_log(&mut self, place: PlaceInOldLog, new: NewLog, ledger: &mut Ledger, context: &PollContext<'_>) {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        // Kafka deletes the commits of a deleted topic. `VanishedBacklogs` counts that backlog.
        if let (Some(commit), Some(old_end), Some(_)) = (place.commit, new.truncated_end, self.polled_commit())
            && !place.keeps_up
        {
            let maybe_cut = commit.max(new.earliest_first_offset)..new.latest_first_offset;
            let at = context.commits_read_at;
            ledger.add(topic, partition, UnreadKind::PossiblySkipped(SkipReason::CarriedCommit), maybe_cut, at);
            ledger.add(topic, partition, UnreadKind::CutOff, commit.max(new.latest_first_offset)..old_end, at);
        }
        ledger.forget_offsets_from(topic, partition, new.earliest_first_offset);
        // The end of a recreated log falls in another poll than the one that brings its id.
        let log = ledger.log_after_commit(topic, partition).map_or(new, |earlier| earlier.followed_by(new));
        let past_end = self.polled_commit().filter(|commit| Some(*commit) > self.log.newest_end());
        let earlier = ledger.bookmark(topic, partition).map(|bookmark| bookmark.offset);
        let Some(offset) = past_end.or(place.commit).or(earlier) else { return };
        if offset > log.earliest_first_offset || log.truncated_end.is_none() {
            let kind = BookmarkKind::CarriedOver { log, had_reader: place.has_reader };
            ledger.set_bookmark(topic, partition, Some(Bookmark { offset, topic: self.log.topic_tag(), kind }));
        }
    }

    /// The topic was recreated while no track followed it. The group is meant to read all of the new one.
    fn move_to_recreated_topic(&mut self, old: Bookmark, ledger: &mut Ledger, context: &PollContext<'_>) -> Bookmark {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        let mut kind = BookmarkKind::NoCommit { since: context.poll.now };
        if let BookmarkKind::BeforeRestart(last) = old.kind {
            let unread = old.offset..last.log_end.unwrap_or(old.offset);
            let is_certain = last.state == PartitionUse::Stopped && self.is_order_known_since(last.at, context);
            let lost =
                if is_certain { UnreadKind::CutOff } else { UnreadKind::PossiblySkipped(SkipReason::Unobserved) };
            ledger.add(topic, partition, lost, unread, context.commits_read_at);
            let state = PartitionUse::Uncommitted;
            kind = BookmarkKind::BeforeRestart(LastSeen { state, log_start: None, log_end: None, ..last });
        }
        ledger.forget_offsets_from(topic, partition, 0);
        // The next poll judges the commit, if there is one.
        self.commit_step = None;
        Bookmark { offset: 0, topic: self.log.topic_tag(), kind }
    }

    fn continue_without_commit(&mut self, bookmark: Bookmark, context: &PollContext<'_>) -> Option<Bookmark> {
        let Some(commit) = self.committed_offset else { return Some(bookmark) };
        self.commit_step = Some(first_commit_after(bookmark.offset, commit, context));
        None
    }

    /// A commit of the old log skips the new records before it, as soon as the new log is long enough to accept it.
    fn continue_in_new_log(
        &mut self,
        bookmark: Bookmark,
        (log, had_reader): (NewLog, bool),
        ledger: &mut Ledger,
        context: &PollContext<'_>,
    ) -> Option<Bookmark> {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        let Some(commit) = self.polled_commit() else {
            let kind = BookmarkKind::NoCommit { since: context.poll.now };
            // Without the commit, nothing is carried over.
            return Some(if log.truncated_end.is_none() { Bookmark { offset: 0, kind, ..bookmark } } else { bookmark });
        };
        let is_past_end = Some(commit) > self.log.newest_end();
        let has_started_over = commit < bookmark.offset || (commit > bookmark.offset && log.truncated_end.is_none());
        if has_started_over && !is_past_end {
            // A running client notices a truncation by the leader epoch, and goes back to the cut (KIP-320).
            let has_followed_cut = had_reader && log.truncated_end.is_some();
            self.commit_step = (!has_followed_cut && commit > log.latest_first_offset).then(|| CommitStep {
                reset: (self.has_nobody_to_commit(context) && context.outage_before_poll.is_none())
                    .then_some(UnreadKind::Skipped(SkipReason::OffsetReset)),
                maybe_from: Some(log.earliest_first_offset),
                ..first_commit_after(log.latest_first_offset, commit, context)
            });
            return None;
        }
        let may_still_follow_cut = had_reader && commit == bookmark.offset && self.track.has_reader();
        if is_past_end || may_still_follow_cut {
            self.commit_step = None;
            return Some(Bookmark { offset: commit, ..bookmark });
        }
        let mut add = |is_certain: bool, from: i64, until: i64| {
            let kind = UnreadKind::skipped(SkipReason::CarriedCommit, is_certain);
            ledger.add(topic, partition, kind, from..until, context.commits_read_at)
        };
        add(false, log.earliest_first_offset, log.latest_first_offset.min(bookmark.offset));
        let is_kept = !had_reader && commit == bookmark.offset && context.keeps_commit_of_old_log;
        add(is_kept && self.holds_committed_records(), log.latest_first_offset, bookmark.offset);
        None
    }

    fn continue_after_restart(
        &mut self,
        bookmark: Bookmark,
        last: LastSeen,
        ledger: &mut Ledger,
        context: &PollContext<'_>,
    ) -> Option<Bookmark> {
        let PartitionPoll { topic, partition, .. } = *self.poll;
        let from = bookmark.offset;
        let is_stopped = last.state == PartitionUse::Stopped;
        if let Some((end, start)) = self.log.newest_end().zip(self.poll.facts.start)
            && last.log_end > Some(end)
            && last.state != PartitionUse::Uncommitted
        {
            let place = PlaceInOldLog { commit: Some(from), has_reader: !is_stopped, keeps_up: false };
            let log = NewLog { earliest_first_offset: start, latest_first_offset: end, truncated_end: last.log_end };
            ledger.set_bookmark(topic, partition, None);
            self.leave_old_log(place, log, ledger, context);
            return ledger.bookmark(topic, partition);
        }
        let Some(to) = self.polled_commit() else {
            return Some(Bookmark { kind: BookmarkKind::NoCommit { since: context.poll.now }, ..bookmark });
        };
        if to != from {
            let state = self.track.lagging_or_unassigned_state.to_mut();
            state.log_start_beyond_commit = last.log_start.filter(|start| *start > from);
            // A job that ran in between leaves the same offsets as a reset, but it was not critical.
            let may_be_reset = is_stopped && self.has_nobody_to_commit(context) && context.was_critical_until.is_some();
            self.commit_step = Some(CommitStep {
                is_first_commit: last.state == PartitionUse::Uncommitted,
                follows_unseen_time: !(is_stopped && self.is_order_known_since(last.at, context)),
                gap: Some(Gap {
                    length: context.commits_read_at.since(last.at),
                    log_end_before: last.log_end,
                    follows_stop: is_stopped && context.was_stopped_before_restart,
                }),
                reset: may_be_reset.then_some(UnreadKind::PossiblySkipped(SkipReason::OffsetReset)),
                ..CommitStep::to_first_commit(from, to)
            });
        }
        None
    }

    /// Whether so little time has passed that a stopped group has hardly started and read its backlog before it was
    /// deleted.
    fn is_order_known_since(&self, at: At, context: &PollContext<'_>) -> bool {
        context.commits_read_at.since(at) <= MAX_GAP_WITH_KNOWN_ORDER
            && !self.track.purge_evidence.is_repartition_by_name
    }
}

fn first_commit_after(first_due: i64, commit: i64, context: &PollContext<'_>) -> CommitStep {
    let follows_unseen_time = context.outage_before_poll.is_some_and(|outage| outage > MAX_GAP_WITH_KNOWN_ORDER);
    let gap = context.outage_before_poll.map(|length| Gap { length, log_end_before: None, follows_stop: false });
    CommitStep { follows_unseen_time, gap, ..CommitStep::to_first_commit(first_due, commit) }
}
