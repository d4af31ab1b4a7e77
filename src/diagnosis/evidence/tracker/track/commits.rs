//! What a new commit shows: whether it advanced or moved back, when it was made, and how long records waited for it.

use std::time::Duration;

use super::backlog::BacklogState;
use super::{CommitAdvance, PartitionReading, PartitionTrack};
use crate::diagnosis::evidence::LogHistory;
use crate::diagnosis::evidence::progress::CommitTime;
use crate::diagnosis::evidence::tracker::{Committed, PartitionPoll, PollContext, Rewound};
use crate::diagnosis::tuning::{MAX_CLOCK_LEAD, MAX_COMMIT_DELAY};
use crate::model::At;

impl PartitionTrack {
    /// Records the newest commit, and returns how it advanced; `None` if it stayed the same or moved back.
    pub(super) fn observe_commit(
        &mut self,
        poll: &PartitionPoll<'_>,
        log: &LogHistory,
        context: &PollContext<'_>,
    ) -> Option<CommitAdvance> {
        self.watched_since.get_or_insert(context.commits_read_at);
        let Some(commit) = poll.commit else {
            (self.commit, self.last_commit_record_seen_at) = (None, None);
            self.anomalies.update_if_present(|anomalies| anomalies.rewound = None);
            return None;
        };
        let stalled_for = self.stalled_for(context.poll.now);
        let last = self.commit.replace((commit.offset, commit.recorded));
        if last.and_then(|(_, recorded)| recorded).zip(commit.recorded).is_some_and(|(last, new)| new > last) {
            self.last_commit_record_seen_at = Some(commit.seen);
        }
        let first = self.anomalies.log_end_when_seen_without_commit.filter(|from| *from < commit.offset);
        self.anomalies.update_if_present(|anomalies| {
            anomalies.rewound = anomalies.rewound.filter(|rewound| commit.offset < rewound.from);
            anomalies.log_end_when_seen_without_commit = None;
        });
        let from = last.map(|(offset, _)| offset).or(first).filter(|from| *from != commit.offset)?;
        let has_moved_before = self.commit_moved_at.replace(commit.seen).is_some();
        let handover = self.anomalies.owner_changes;
        self.anomalies.update_if_present(|anomalies| {
            (anomalies.owner_changes, anomalies.blocked_by_transaction_at) = (None, None);
        });
        self.lagging_or_unassigned_state.update_if_present(|trouble| trouble.is_left_behind = false);
        if commit.offset < from {
            // A share group's start offset is only a lower bound while it is not known which records above it are done.
            if poll.facts.share.is_some_and(|share| share.unread_from.is_none() && share.done > Some(0)) {
                return None;
            }
            let from = self.anomalies.rewound.map_or(from, |before| before.from.max(from));
            let trouble = self.lagging_or_unassigned_state.to_mut();
            self.anomalies.to_mut().rewound =
                Some(Rewound { from, to: commit.offset, at: commit.seen, is_repeated: false });
            // The old lag says nothing about the trend from here on.
            (trouble.backlog, trouble.time_lag_plateau, trouble.last_step_on_backlog, trouble.backlog_extremes) =
                (BacklogState::NONE, None, None, None);
            self.time_lag_seconds_after_commit = None;
            return None;
        }
        let time = commit_time(commit, stalled_for, context)?;
        let first_write_time = log.write_time_of(from);
        let written =
            if has_moved_before { None } else { first_write_time.filter(|written| written.earliest.is_some()) };
        let waited = written.map(|written| time.at.since(written.estimate));
        // A pause that lagtop has watched in full is measured like every later one, or it would excuse more than they
        // do. Before a partition's first commit, no standstill is counted.
        let is_watched = last.is_some()
            && !context.poll.is_history_replay
            && written.is_some_and(|written| written.earliest >= self.watched_since);
        let pause = if is_watched { stalled_for } else { waited.unwrap_or(stalled_for) };
        let pause = commit.since.map_or(pause, |since| pause.min(since.pause));
        let is_pause_fully_observed = has_moved_before || waited.is_some();
        Some(CommitAdvance {
            time,
            previous_offset: from,
            first_write_time,
            preceding_commit_pause: pause,
            is_pause_fully_observed,
            has_moved_before,
            time_since_handover: handover.map(|handover| commit.seen.since(handover.first_owner_at)),
        })
    }
}

impl PartitionReading<'_> {
    /// How long the record waited that this poll's commit has covered. `None` unless that is a single record, which had
    /// the same owner all the time.
    pub(in crate::diagnosis::evidence::tracker) fn wait_for_single_record(&self) -> Option<Duration> {
        let advance = self.commit_advance?;
        let is_single = self.committed_offset? - advance.previous_offset == 1;
        (is_single && advance.time_since_handover.is_none()).then_some(advance.preceding_commit_pause)
    }
}

/// The time of a commit that this poll is the first to see; `None` if the commit may be of any age.
fn commit_time(commit: Committed, stalled_for: Duration, context: &PollContext<'_>) -> Option<CommitTime> {
    let commits = commit.since.map_or(1, |since| since.count);
    let before = if context.outage_before_poll.is_some() { None } else { context.previous_read_at };
    // The poll that saw the last commit may have seen no lag.
    let waited = stalled_for + commit.seen.since(before.unwrap_or(commit.seen));
    let plausible = before.unwrap_or(commit.seen).minus(MAX_COMMIT_DELAY)..=commit.seen.plus(MAX_CLOCK_LEAD);
    let recorded =
        commit.recorded.zip(context.poll.session_start_time).map(|(wall, zero)| At(wall.0.saturating_sub(zero.0)));
    match recorded.filter(|at| plausible.contains(at)) {
        Some(at) => Some(CommitTime {
            at,
            time_uncertainty: Duration::ZERO,
            commits_since_last_seen: commits,
            longest_record_wait: waited,
        }),
        None => Some(CommitTime {
            at: commit.seen,
            time_uncertainty: commit.seen.since(before?),
            commits_since_last_seen: commits,
            longest_record_wait: waited,
        }),
    }
}
