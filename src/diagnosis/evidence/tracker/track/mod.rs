//! One partition of one group over time: its state, when its commit moved and how far, and who owned it. A partition
//! that keeps up needs only a few plain fields. The state that only a troubled partition needs is boxed.

pub(super) mod ages;
pub(super) mod backlog;
mod commits;
mod continuity;
pub(super) mod growth;
mod leaps;
mod pauses;
mod purge;
mod resets;
mod skips;
mod trouble;

use std::time::Duration;

use super::{Away, PartitionPoll, PollContext, Rewound, Skip};
use crate::diagnosis::evidence::logs::history::{RecordWriteTime, TopicTag};
use crate::diagnosis::evidence::progress::CommitTime;
use crate::diagnosis::evidence::{LogHistory, PartitionFacts, PartitionLag, Reset, TimeLag};
use crate::diagnosis::rebalances::membership;
use crate::diagnosis::tuning::{CHECKPOINT_TIME_DIVISOR, COMMIT_GRACE, MIN_ABSENCE, ONGOING_LOSS_DURATION};
use crate::model::{At, GroupKind, Name, Wall};
use ages::RecordAge;
use continuity::PlaceInOldLog;
pub(super) use pauses::OwnerPace;
use purge::{PurgeEvidence, is_repartition_topic};
use resets::Unassigned;
use skips::CommitStep;
pub(super) use skips::{Gain, PassedBacklog, ReadingSpeed};
use trouble::{BoxedUnlessEmpty, CommitAnomalies, CommitPastLogEnd, LaggingOrUnassignedState, OwnerChanges};

/// What the tracker remembers about one partition of a group from poll to poll.
#[derive(Debug, Clone, Default)]
pub(super) struct PartitionTrack {
    /// How often the partition's log had been recreated when this state was started. See [`LogHistory::life`].
    log_generation: u32,
    /// The topic that its offsets belong to.
    pub topic: Option<TopicTag>,
    /// When lagtop began to watch the partition.
    pub watched_since: Option<At>,
    /// The newest committed offset, and the timestamp of its record in `__consumer_offsets`.
    commit: Option<(i64, Option<Wall>)>,
    /// When lagtop last saw a new commit record, even one that repeated the offset.
    pub last_commit_record_seen_at: Option<At>,
    /// When lagtop last saw the committed offset change.
    pub commit_moved_at: Option<At>,
    /// Since when the partition has had unread records without a break.
    lagging_since: Option<At>,
    /// The last known lag, and when the log end offset was read for it.
    last_lag: Option<(u64, At)>,
    /// The id of the last member that the partition was assigned to.
    owner: Option<Name>,
    /// The last two intervals between commits, in seconds, newest first. Only commits that cleared the lag count.
    recent_commit_pause_seconds: Option<[f32; 2]>,
    /// The last two intervals between commits in seconds, each capped so that one long pause does not count as usual.
    capped_commit_pause_seconds: [f32; 2],
    /// The time lag right after the last commit, in seconds.
    time_lag_seconds_after_commit: Option<f32>,
    pub purge_evidence: PurgeEvidence,
    pub lagging_or_unassigned_state: BoxedUnlessEmpty<LaggingOrUnassignedState>,
    pub anomalies: BoxedUnlessEmpty<CommitAnomalies>,
}

/// One partition in one poll: the polled facts, the partition's history, and what follows from both.
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub(super) struct PartitionReading<'a> {
    /// The partition's index in the poll.
    pub index: usize,
    pub poll: &'a PartitionPoll<'a>,
    pub log: &'a LogHistory,
    pub track: &'a mut PartitionTrack,
    pub lag: PartitionLag,
    /// Set if a slow request delayed the measurement: the time at which the lag was valid, and whether it was computed
    /// from an older commit than the newest.
    pub delayed_lag_measurement: Option<(At, bool)>,
    /// Whether the lag is a single offset that may be a transaction marker.
    pub lag_may_be_transaction_marker: bool,
    /// The group's committed offset in this partition; `None` unless the lag is known.
    pub committed_offset: Option<i64>,
    /// When the record at that offset was written; `None` if the log has not reached it.
    pub commit_write_time: Option<RecordWriteTime>,
    pub time_lag: TimeLag,
    /// The number of records that are known to wait in a partition without a commit.
    pub unread_records_without_commit: u64,
    /// The best estimate of the time lag; `None` if nothing is known to wait.
    pub oldest_unread_record_age: Option<RecordAge>,
    /// How the commit advanced since the last poll; `None` if it did not.
    pub commit_advance: Option<CommitAdvance>,
    /// Whether the committed offset is not comparable with the previous one, as after a rewind, an outage or skipped
    /// records.
    pub has_offset_discontinuity: bool,
    /// How long the commit had stood still before this poll changed anything.
    pub commit_pause_before_this_poll: Duration,
    pub rewound: Option<Rewound>,
    /// How the commit moved since lagtop last saw it, even across a gap in the polls.
    pub commit_step: Option<CommitStep>,
    /// By how many offsets it advanced in this poll, even if the time of that is unknown.
    advanced_offsets: Option<u64>,
    /// Whether that step passed offsets that the group has not read, or may not have.
    pub has_passed_unread_offsets: bool,
    /// What the partition has lost, if its commit has passed some of that recently.
    pub recent_loss: Option<Skip>,
    /// Set if the partition's log has been replaced since the last poll.
    place_in_old_log: Option<PlaceInOldLog>,
    /// Whether this poll shows the partition's first commit, and that commit lies in the older half of the records that
    /// were already in the log.
    pub began_near_log_start: bool,
}

/// A commit that moved forward.
#[derive(Debug, Clone, Copy)]
pub(super) struct CommitAdvance {
    pub time: CommitTime,
    /// The offset that the commit advanced from.
    previous_offset: i64,
    /// When the first record that it covers was written.
    first_write_time: Option<RecordWriteTime>,
    /// How long records waited for this commit.
    pub preceding_commit_pause: Duration,
    /// Whether lagtop knows the whole time that records waited for this commit, as opposed to only the part since it
    /// started.
    is_pause_fully_observed: bool,
    /// Whether lagtop had seen the commit move before.
    has_moved_before: bool,
    /// The time since the partition was handed over, if it has got a new owner since its previous commit.
    time_since_handover: Option<Duration>,
}

impl PartitionTrack {
    /// Adds newly produced records to the last known lag of a partition whose commit is unchanged. `read_at` is when
    /// the new log end offset was read.
    pub(super) fn add_to_lag(&mut self, records: u64, read_at: At) {
        self.last_lag = self.last_lag.map(|(lag, _)| (lag.saturating_add(records), read_at));
        let lag = self.last_lag.map(|(lag, _)| lag);
        self.lagging_or_unassigned_state.update_if_present(|trouble| {
            trouble.backlog_extremes =
                trouble.backlog_extremes.zip(lag).map(|(marks, lag)| marks.updated_after_stall(lag));
        });
    }

    /// Updates the track with one poll, and returns what the poll shows about the partition.
    pub(super) fn observe<'a>(
        &'a mut self,
        index: usize,
        poll: &'a PartitionPoll<'a>,
        log: &'a LogHistory,
        context: &PollContext<'_>,
    ) -> PartitionReading<'a> {
        let (group, now) = (context.poll, context.poll.now);
        let place_in_old_log = self.follow_log(log);
        if let Some(away) = context.outage_before_poll {
            self.exclude_outage_from_timers(away, now);
        }
        if group.is_described {
            self.observe_owner(
                poll.owner_member_index.and_then(|index| group.description.members.get(index)).map(|member| &member.id),
                now,
            );
        }
        let (before, unmoved_before_poll) = (self.commit.map(|(offset, _)| offset), self.commit_unchanged_for(now));
        // A consumer that began at the end just before lagtop started also commits below the end that lagtop saw, but
        // not that far below.
        let middle = poll
            .facts
            .start
            .zip(self.anomalies.log_end_when_seen_without_commit)
            .map(|(start, end)| start.midpoint(end));
        let began_near_log_start = poll.commit.is_some_and(|commit| Some(commit.offset) < middle);
        let commit_step = self.commit_step(poll, context);
        let advanced_offsets = before
            .or(self.anomalies.log_end_when_seen_without_commit)
            .zip(poll.commit)
            .and_then(|(from, commit)| u64::try_from(commit.offset.saturating_sub(from)).ok())
            .filter(|offsets| *offsets > 0);
        let advance = if poll.facts.unread { None } else { self.observe_commit(poll, log, context) };
        // Read this before the lag clears it, so that a commit that moved back to the log end is reported once, too.
        let rewound = self.anomalies.rewound;
        let facts = self.facts_with_history(poll, context);
        let lag = PartitionLag::of(&facts, now, group.max_fresh_age);
        let measured = facts.confirmed.and(lag.behind()).and_then(|_| facts.measure_lag(now, group.max_fresh_age));
        let control_record = *group.kind != GroupKind::Share && poll.may_lag_by_transaction_marker(lag, now);
        let offset = poll.commit.map(|commit| commit.offset);
        // The time lag counts from the first record that the group can read.
        let oldest = match lag {
            PartitionLag::NoCommit { .. } => self.first_unread_offset_without_commit(poll, context),
            _ if lag.behind().is_none() => None,
            _ => poll.first_unread_offset(),
        };
        let waits =
            oldest.zip(poll.facts.end).is_some_and(|(oldest, (end, _))| oldest < end) && lag.behind() != Some(0);
        let written = if waits { oldest.and_then(|oldest| log.write_time_of(oldest)) } else { None };
        let uncommitted = match (lag, oldest.zip(poll.facts.end)) {
            (PartitionLag::NoCommit { held }, Some((oldest, (end, _)))) if waits => {
                end.abs_diff(oldest).min(held.unwrap_or(u64::MAX))
            }
            _ => 0,
        };
        let time_lag = match (lag.behind(), written) {
            (Some(_), _) if !waits => TimeLag::None,
            (_, None) => TimeLag::Unknown,
            (Some(_), Some(written)) => {
                written.time_lag(now, if group.is_history_replay { Duration::MAX } else { group.max_fresh_age })
            }
            (None, Some(written)) => written.time_lag_lower_bound(now),
        };
        // A commit that goes missing does not show that the records behind it were read.
        if lag.behind().is_some()
            || (matches!(lag, PartitionLag::NoCommit { .. }) && (waits || self.commit_moved_at.is_none()))
        {
            self.lagging_since = (waits && !control_record).then(|| self.lagging_since.unwrap_or(now));
        }
        // A lag of the past is an estimate, and must never be shown as the last known one.
        if let Some(lag) = lag.behind()
            && !group.is_history_replay
        {
            self.last_lag = Some((
                lag,
                measured.map(|measured| measured.log_end_read_at).or(facts.end.map(|(_, at)| at)).unwrap_or(now),
            ));
        }
        let is_recent = |at: At, time: Duration| now.since(at) <= time;
        if matches!(lag, PartitionLag::Expired { lost: 2.., .. })
            && self.commit_moved_at.is_some_and(|at| is_recent(at, COMMIT_GRACE))
        {
            self.anomalies.to_mut().overtaken_by_retention_at = Some(now);
        }
        self.anomalies.update_if_present(|anomalies| {
            anomalies.overtaken_by_retention_at.take_if(|at| !is_recent(*at, ONGOING_LOSS_DURATION));
            // At the end of the log there is nothing to read again. A reset of a commit past the end leads there.
            anomalies.rewound = anomalies
                .rewound
                .filter(|rewound| lag.behind() != Some(0) && is_recent(rewound.at, group.history_retention));
            anomalies.last_outage =
                anomalies.last_outage.filter(|(ended, _)| is_recent(*ended, group.history_retention));
        });
        let committed_offset = lag.records().and(offset);
        let commit_write_time = match committed_offset {
            Some(_) if waits && oldest == committed_offset => written,
            offset => offset.and_then(|offset| log.write_time_of(offset)),
        };
        PartitionReading {
            index,
            poll,
            log,
            lag,
            delayed_lag_measurement: measured
                .map(|measured| (measured.log_end_read_at, measured.consumer_offset != facts.consumer_offset())),
            lag_may_be_transaction_marker: control_record,
            committed_offset,
            commit_write_time,
            time_lag,
            unread_records_without_commit: uncommitted,
            oldest_unread_record_age: if control_record {
                None
            } else {
                written.map(|written| {
                    RecordAge::from_age_and_sample_gap(now.since(written.estimate), written.uncertainty())
                })
            },
            commit_advance: advance,
            has_offset_discontinuity: context.outage_before_poll.is_some() || before.is_none() || offset < before,
            commit_pause_before_this_poll: unmoved_before_poll,
            rewound,
            commit_step,
            advanced_offsets,
            has_passed_unread_offsets: false,
            recent_loss: None,
            place_in_old_log,
            began_near_log_start,
            track: self,
        }
    }

    fn observe_owner(&mut self, owner: Option<&Name>, now: At) {
        let Some(owner) = owner else {
            self.lagging_or_unassigned_state.to_mut().unassigned.get_or_insert(Unassigned::since(now));
            // A run that found nothing to read has left no commit. The next one still gets its time for the first.
            if self.lagging_since.is_none() {
                self.anomalies.update_if_present(|anomalies| anomalies.owner_changes = None);
            }
            return;
        };
        let follows_unassigned_time = self.unassigned_for(now) >= MIN_ABSENCE;
        self.lagging_or_unassigned_state.update_if_present(|trouble| trouble.unassigned = None);
        if self.owner.as_ref() != Some(owner) {
            // The first owner that lagtop sees may have had it for long.
            if self.watched_since.is_some() {
                let was_stuck = self.lagging_or_unassigned_state.backlog.is_stuck();
                let first = OwnerChanges {
                    first_owner_at: now,
                    last_owner_at: now,
                    commit_awaited_since: now,
                    awaits_turn: false,
                    owner_count: 0,
                    follows_unassigned_time,
                    was_stuck_under_previous_owner: was_stuck,
                };
                let handover = self.anomalies.to_mut().owner_changes.get_or_insert(first);
                (handover.last_owner_at, handover.owner_count) = (now, handover.owner_count.saturating_add(1));
                if handover.awaits_turn {
                    handover.commit_awaited_since = now;
                }
            }
            self.owner = Some(owner.clone());
        }
    }

    /// The polled facts that decide the partition's state, completed by the facts that only its history shows.
    fn facts_with_history(&mut self, poll: &PartitionPoll<'_>, context: &PollContext<'_>) -> PartitionFacts {
        let (group, facts) = (context.poll, poll.facts);
        self.purge_evidence.is_repartition_by_name = is_repartition_topic(poll.topic, group.id);
        // A purge can pass a commit that lagtop read a moment earlier.
        let purged = if self.purge_evidence.is_repartition_by_name && poll.owner_member_index.is_some() {
            facts.commit
        } else {
            None
        };
        PartitionFacts {
            start: facts.start.map(|start| purged.map_or(start, |commit| commit.min(start))),
            before: self.last_lag,
            past_end_before: self.confirm_commit_past_log_end(facts.commit_when_log_end_was_read(), facts.end),
            stale_since: context.commits_stale_since,
            owned: poll.owner_member_index.is_some(),
            at_rest: facts.subscribed == Some(false) && self.is_abandoned(poll, context),
            ..facts
        }
    }

    /// Whether the partition has had neither a new commit nor an owner for the time that `abandoned_after` sets.
    fn is_abandoned(&self, poll: &PartitionPoll<'_>, context: &PollContext<'_>) -> bool {
        let (group, long) = (context.poll, context.poll.thresholds.abandoned_after);
        let recorded = context.newest_commit_timestamp.zip(poll.commit.and_then(|commit| commit.recorded));
        let at_rest = recorded.is_some_and(|(newest, own)| newest.since(own) >= long)
            || self.commit_unchanged_for(group.now) >= long;
        let unassigned = if self.was_assigned() { self.lagging_or_unassigned_state.unassigned } else { None };
        let moved_lately =
            |now| membership::has_changed_owner_within(poll.topic, poll.partition, group.rebalances, long, now);
        at_rest
            && (group.may_count_as_abandoned)(poll.topic)
            && unassigned.is_none_or(|unassigned| group.now.since(unassigned.since) >= long)
            && !group.now_by_rebalance_clock.is_some_and(moved_lately)
    }

    /// Whether the commit is past the end of its log, and was also past an end that was read earlier. One read is not
    /// enough: a commit often passes an end that was read a moment before it.
    fn confirm_commit_past_log_end(&mut self, commit: Option<i64>, end: Option<(i64, At)>) -> bool {
        let Some((commit, (_, end_read))) = commit.zip(end).filter(|(commit, (end, _))| commit > end) else {
            self.anomalies.update_if_present(|anomalies| anomalies.past_end = None);
            return false;
        };
        let past = match self.anomalies.past_end {
            Some(before) if commit <= before.commit => {
                CommitPastLogEnd { commit, confirmed: before.confirmed || end_read > before.log_end_read_at, ..before }
            }
            _ => CommitPastLogEnd { commit, log_end_read_at: end_read, confirmed: false },
        };
        self.anomalies.to_mut().past_end = Some(past);
        past.confirmed
    }

    pub(super) fn may_have_commit_past_log_end(&self) -> bool {
        self.anomalies.past_end.is_some_and(|past| !past.confirmed)
    }

    /// The oldest offset that is known to be unread in a partition without a commit. An owner may have begun at the log
    /// end, so only later records count. All records count if the partition never had an owner, or if the group is known
    /// to start at the oldest record.
    fn first_unread_offset_without_commit(
        &mut self,
        poll: &PartitionPoll<'_>,
        context: &PollContext<'_>,
    ) -> Option<i64> {
        let (end, _) = poll.facts.end?;
        let from = *self.anomalies.to_mut().log_end_when_seen_without_commit.get_or_insert(end);
        if self.owner.is_none() && poll.facts.subscribed == Some(true) {
            return poll.facts.start;
        }
        if !context.group_has_ever_committed {
            return None;
        }
        // Otherwise a member that hangs before its first commit would have nothing to read in a quiet topic.
        let reads_whole_log = self.owner.is_some() && context.start_position.auto_offset_reset() == Reset::Earliest;
        if reads_whole_log { poll.facts.start.or(Some(from)) } else { Some(from) }
    }

    /// Shifts the partition's timers so that a period in which lagtop could not read the commits is left out of the
    /// time without commits, with lag or without an owner. `away` is the length of that period, which ended at `now`.
    pub(super) fn exclude_outage_from_timers(&mut self, away: Duration, now: At) {
        let (trouble, anomalies) = (self.lagging_or_unassigned_state.to_mut(), self.anomalies.to_mut());
        let handover = anomalies.owner_changes.as_mut();
        let (first_owner_at, commit_awaited_since) =
            handover.map(|handover| (&mut handover.first_owner_at, &mut handover.commit_awaited_since)).unzip();
        let counted_pauses =
            [first_owner_at, commit_awaited_since, trouble.unassigned.as_mut().map(|unassigned| &mut unassigned.since)];
        for at in [self.watched_since.as_mut(), self.commit_moved_at.as_mut(), self.lagging_since.as_mut()]
            .into_iter()
            .chain(counted_pauses)
            .flatten()
        {
            *at = at.plus(away).min(now);
        }
        anomalies.last_outage = Some((now, away));
        trouble.backlog.reset_after_outage(false);
        trouble.backlog_extremes.take_if(|marks| marks.has_turned);
    }

    /// Whether the partition had a commit and a lag when both were last known.
    pub(super) fn has_unread_records(&self) -> bool {
        self.commit.is_some() && self.last_known_lag() > Some(0)
    }

    /// The records after the commit when that was last known, including those that retention had deleted.
    pub(super) fn last_known_lag(&self) -> Option<u64> {
        let expired = self.lagging_or_unassigned_state.log_start_beyond_commit.zip(self.committed_offset());
        let expired = expired.map_or(0, |(log_start, commit)| log_start.abs_diff(commit));
        self.last_lag.map(|(readable, _)| readable.saturating_add(expired))
    }

    pub(super) fn committed_offset(&self) -> Option<i64> {
        self.commit.map(|(offset, _)| offset)
    }

    /// Whether lagtop has seen the partition without a commit, and has seen no commit since.
    pub(super) fn awaits_first_commit(&self) -> bool {
        self.anomalies.log_end_when_seen_without_commit.is_some() && self.commit.is_none()
    }

    /// Whether lagtop has ever seen the partition with an owner.
    pub(super) fn was_assigned(&self) -> bool {
        self.owner.is_some()
    }

    /// Copies the ongoing period of high time lag from the previous state of the same partition, if the committed offset
    /// is unchanged.
    pub(super) fn carry_over_wait(&mut self, earlier: Option<&Self>) {
        let Some(earlier) = earlier else { return };
        if let Some(watched) = earlier.lagging_or_unassigned_state.open_wait
            && earlier.committed_offset() == self.committed_offset()
        {
            let wait = &mut self.lagging_or_unassigned_state.to_mut().open_wait;
            *wait = Some(wait.map_or(watched, |replayed| replayed.merge(watched)));
        }
    }

    /// How much of the last gap in lagtop's reads falls into the period of length `window` that ends at `now`, and how
    /// long ago the gap ended.
    pub(super) fn outage_within(&self, window: Duration, now: At) -> Option<Away> {
        let (ended, away) = self.anomalies.last_outage?;
        let since = now.since(ended);
        let within = window.checked_sub(since).filter(|rest| !rest.is_zero())?;
        Some(Away { time: away.min(within), since })
    }

    /// How long the commit has been the same, as far as lagtop has watched.
    pub(super) fn commit_unchanged_for(&self, now: At) -> Duration {
        self.commit_moved_at.or(self.watched_since).map_or(Duration::ZERO, |at| now.since(at))
    }

    /// How long the commit has been the same although records wait, under whatever owner.
    pub(super) fn stalled_for(&self, now: At) -> Duration {
        self.lagging_since.map_or(Duration::ZERO, |at| now.since(at).min(self.commit_unchanged_for(now)))
    }

    pub(super) fn unassigned_for(&self, now: At) -> Duration {
        self.lagging_or_unassigned_state.unassigned.map_or(Duration::ZERO, |unassigned| now.since(unassigned.since))
    }

    /// The partition's usual time between commits, counting only commits that cleared its lag; `None` while unknown.
    pub(super) fn usual_commit_pause(&self) -> Option<Duration> {
        self.recent_commit_pause_seconds.map(|_| {
            Duration::from_secs_f32(self.capped_commit_pause_seconds[0].max(self.capped_commit_pause_seconds[1]))
        })
    }

    pub(super) fn forget_commit_pauses(&mut self) {
        (self.recent_commit_pause_seconds, self.capped_commit_pause_seconds, self.time_lag_seconds_after_commit) =
            Default::default();
    }

    /// Whether the last commit left only recent records unread. Recent means younger than half of the limit `time_lag`,
    /// or than a fraction of the commit interval `pause`, which allows for the time that a checkpoint takes.
    pub(super) fn last_commit_caught_up(&self, pause: Duration, time_lag: Duration) -> bool {
        self.time_lag_seconds_after_commit.is_some_and(|age_left_by_commit| {
            age_left_by_commit <= (time_lag / 2).max(pause / CHECKPOINT_TIME_DIVISOR).as_secs_f32()
        })
    }
}

impl PartitionReading<'_> {
    pub(super) fn lag_in_records(&self) -> u64 {
        self.lag.records().unwrap_or(0)
    }

    /// Whether retention has just deleted records from under a consumer that is reading. Its commits then keep pace with
    /// the log start by skipping, so they show neither its speed nor that it is safe.
    pub(super) fn is_losing_records(&self) -> bool {
        self.track.anomalies.overtaken_by_retention_at.is_some()
    }

    /// A lower bound on the age, at commit time, of the oldest record that this poll's commit covered; zero if unknown.
    pub(super) fn age_of_first_committed_record(&self) -> Duration {
        let advance = self.commit_advance.filter(|advance| advance.time.commits_since_last_seen <= 1);
        advance.and_then(|advance| Some(advance.time.at.since(advance.first_write_time?.latest))).unwrap_or_default()
    }

    /// How many of the unread records were produced in the period of length `span` that began with the last commit.
    pub(super) fn records_produced_after_commit(&self, span: Duration, now: At) -> Option<u64> {
        let moved_at = self.track.commit_moved_at?;
        let until = if now.since(moved_at) > span { self.log.end_at(moved_at.plus(span)) } else { None };
        let (end, then) = (until.or(self.poll.facts.end.map(|(end, _)| end))?, self.log.end_at(moved_at)?);
        Some(u64::try_from(end.saturating_sub(then)).unwrap_or(0).min(self.lag_in_records()))
    }
}
