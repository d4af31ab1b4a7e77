//! The history of a group at one partition: when its commit moved, how long it pauses, and whether it moved back.

mod single;

use std::time::Duration;

use crate::diagnosis::evidence::TimeLag;
pub use crate::diagnosis::evidence::{Away, Between, Committed, Rewound};
use crate::diagnosis::tuning::MIN_COMMIT_OVERDUE_TIME;
pub use crate::diagnosis::tuning::PATIENCE;
use crate::model::{At, Name, Wall};

/// A commit is overdue after this many times the longest pause that the group came back from.
const PAUSES: u32 = 2;

/// A commit that is past the end of its log.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct PastEnd {
    commit: i64,
    /// When lagtop first read an end that the commit is past.
    end_read: At,
    /// Whether the commit was also past an end that was read later. That rules out a race between the two reads.
    confirmed: bool,
}

/// What is kept of a [`Committed`].
#[derive(Debug, Clone, Copy)]
struct LastCommit {
    pub offset: i64,
    recorded: Option<Wall>,
}

/// The part of a history that a healthy partition does not need.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
struct Anomalies {
    past_end: Option<PastEnd>,
    rewound: Option<Rewound>,
    /// When the last outage ended, and how long it was.
    away: Option<(At, Duration)>,
    /// Since when the partition is unassigned; `None` if it is assigned.
    unheld: Option<At>,
}

/// The history of one partition of one group.
#[derive(Debug, Clone, Default)]
pub struct PartitionHistory {
    /// The log that this history is about. See [`crate::diagnosis::evidence::LogHistory::life`].
    life: u32,
    /// The newest commit.
    last: Option<LastCommit>,
    /// When lagtop last saw a new commit record, with whatever offset.
    recommitted: Option<At>,
    /// When lagtop began to watch the partition.
    since: Option<At>,
    /// When lagtop last saw the offset change; `None` if it never did.
    moved: Option<At>,
    /// When the longest wait for a commit ended, and how long it was. Only time with lag counts.
    pause: Option<(At, Duration)>,
    /// The last known lag, and when the log end offset was read for it.
    last_lag: Option<(u64, At)>,
    /// Since when there is lag; `None` if there is none.
    lagging: Option<At>,
    /// The last member that had the partition, and since when it had it.
    owner: Option<Name>,
    owned_since: Option<At>,
    /// The last two times at which the commit moved forward, newest first.
    moved_on: [Option<At>; 2],
    /// `None` while there are none, as in nearly every partition.
    anomalies: Option<Box<Anomalies>>,
    /// Only [`Self::commit`] and [`Self::lag`] fill this.
    single: Option<Box<single::SinglePartition>>,
}

impl PartitionHistory {
    #[inline]
    fn anomalies(&self) -> Anomalies {
        self.anomalies.as_deref().copied().unwrap_or_default()
    }

    fn anomalies_mut(&mut self) -> &mut Anomalies {
        self.anomalies.get_or_insert_default()
    }

    /// Changes the anomalies if there are any, and frees them if none is left.
    #[inline]
    fn resolve(&mut self, change: impl FnOnce(&mut Anomalies)) {
        self.anomalies.take_if(|anomalies| {
            change(anomalies);
            **anomalies == Anomalies::default()
        });
    }

    /// Sets the log that the history is about. For another log, the history starts over.
    pub fn of_log(&mut self, life: u32) {
        if self.life != life {
            self.resolve(|it| *it = Anomalies { past_end: it.past_end, ..Anomalies::default() });
            *self = Self {
                life,
                owner: self.owner.take(),
                owned_since: self.owned_since,
                anomalies: self.anomalies.take(),
                ..Self::default()
            };
        }
    }

    /// Sets the member that has the partition at `now`. A new owner ends the window of the consume rate. `None`, as in
    /// a rebalance, does not.
    pub fn owned_by(&mut self, owner: Option<&Name>, now: At) {
        if owner.is_some() {
            self.resolve(|it| it.unheld = None);
        } else {
            self.anomalies_mut().unheld.get_or_insert(now);
        }
        if owner.is_some() && self.owner.as_ref() != owner {
            self.owned_since = Some(now);
            if self.owner.is_some() {
                self.single = None;
            }
            self.owner = owner.cloned();
        }
    }

    /// Adds an outage of length `away` that ended at `now`. That time counts neither as silence nor as time with lag or
    /// without an owner. The trend of the lag starts over.
    pub fn looked_away(&mut self, away: Duration, now: At) {
        let shift = |at: &mut At| *at = at.plus(away).min(now);
        let anomalies = self.anomalies.get_or_insert_default();
        let times = [&mut self.since, &mut self.moved, &mut self.lagging, &mut anomalies.unheld, &mut self.owned_since];
        times.into_iter().flatten().chain(self.moved_on.iter_mut().flatten()).for_each(shift);
        anomalies.away = Some((now, away));
        self.single = None;
    }

    /// The part of the last outage that is within the last `window`, and how long ago the outage ended.
    pub fn away_within(&self, window: Duration, now: At) -> Option<Away> {
        let (ended, away) = self.anomalies().away?;
        let since = now.since(ended);
        let within = window.checked_sub(since).filter(|rest| !rest.is_zero())?;
        Some(Away { time: away.min(within), since })
    }

    /// Adds the newest commit, and returns the one from the poll before.
    fn record_commit(&mut self, commit: Committed) -> Option<LastCommit> {
        self.moves(commit, commit.since.map(|since| since.pause));
        let last = self.last.replace(LastCommit { offset: commit.offset, recorded: commit.recorded });
        if last.and_then(|last| last.recorded).zip(commit.recorded).is_some_and(|(last, new)| new > last) {
            self.recommitted = Some(commit.seen);
        }
        last
    }

    /// Notes whether the commit moved, how long that took (at most `pause`), and whether it moved back.
    fn moves(&mut self, step: Committed, pause: Option<Duration>) {
        self.since.get_or_insert(step.seen);
        if self.anomalies().rewound.is_some_and(|rewound| step.offset >= rewound.from) {
            self.resolve(|it| it.rewound = None);
        }
        let Some(last) = self.last else { return };
        if step.offset == last.offset {
            return;
        }
        if step.offset < last.offset {
            let from = self.anomalies().rewound.map_or(last.offset, |before| before.from.max(last.offset));
            self.anomalies_mut().rewound = Some(Rewound { from, to: step.offset, at: step.seen });
        } else {
            self.moved_on = [Some(step.seen), self.moved_on[0]];
            let waited = self.waiting(step.seen).unwrap_or_default().min(pause.unwrap_or(Duration::MAX));
            // lagtop may have missed the beginning of the wait for the first step.
            if self.moved.is_some() && self.pause.is_none_or(|(_, longest)| waited >= longest) {
                self.pause = Some((step.seen, waited));
            }
        }
        self.moved = Some(step.seen);
    }

    /// Whether the commit is past the end of its log, and was also past an end that was read earlier. One read is not
    /// enough. lagtop reads some ends before the commits, and a commit often passes such an end for a moment.
    pub fn past_end(&mut self, commit: Option<i64>, end: Option<(i64, At)>) -> bool {
        let past = commit.zip(end).filter(|(commit, (end, _))| commit > end);
        let past = past.map(|(commit, (_, end_read))| match self.anomalies().past_end {
            Some(before) if commit <= before.commit => {
                PastEnd { commit, confirmed: before.confirmed || end_read > before.end_read, ..before }
            }
            _ => PastEnd { commit, end_read, confirmed: false },
        });
        if past.is_some() {
            self.anomalies_mut().past_end = past;
        } else {
            self.resolve(|it| it.past_end = None);
        }
        past.is_some_and(|past| past.confirmed)
    }

    /// Whether the commit was past the end in one read so far. The next read shows whether that lasts.
    pub fn may_be_past_end(&self) -> bool {
        self.anomalies().past_end.is_some_and(|past| !past.confirmed)
    }

    /// Notes that there is no commit, or that it has expired.
    pub fn uncommitted(&mut self, seen: At) {
        (self.last, self.recommitted, self.single) = (None, None, None);
        self.since.get_or_insert(seen);
        self.resolve(|it| it.rewound = None);
    }

    /// Adds the lag at a time, and forgets pauses and rewinds older than `keep`.
    fn record_lag(&mut self, at: At, lag: u64, keep: Duration) {
        self.lagging = if lag > 0 { self.lagging.or(Some(at)) } else { None };
        let old = |at: At, now: At| now.since(at) > keep;
        self.pause = self.pause.filter(|(ended, _)| !old(*ended, at));
        // At the end of the log there is nothing to read again. A reset of a commit that was past the end leads there.
        self.resolve(|it| it.rewound = it.rewound.filter(|rewound| lag > 0 && !old(rewound.at, at)));
    }

    /// Sets the last known lag, and when the log end offset was read for it.
    pub fn known(&mut self, lag: u64, end_read: At) {
        self.last_lag = Some((lag, end_read));
    }

    /// The last known lag, and when the log end offset was read for it.
    pub fn last_lag(&self) -> Option<(u64, At)> {
        self.last_lag
    }

    /// How long the commit has been the same, as far as lagtop has watched.
    fn unmoved_for(&self, now: At) -> Duration {
        self.moved.or(self.since).map_or(Duration::ZERO, |at| now.since(at))
    }

    /// How long lagtop has watched the partition.
    pub fn watched(&self, now: At) -> Duration {
        self.since.map_or(Duration::ZERO, |since| now.since(since))
    }

    /// The commit's last move back; `None` once it is where it was, or at the end of the log.
    pub fn rewound(&self) -> Option<Rewound> {
        self.anomalies().rewound
    }

    /// Whether the commit moved within the last `window`.
    pub fn moved_within(&self, window: Duration, now: At) -> bool {
        self.moved.is_some_and(|moved| now.since(moved) <= window)
    }

    /// Whether lagtop has watched for at least `time`, and nothing was committed in that time.
    pub fn at_rest_for(&self, time: Duration, now: At) -> bool {
        !self.moved_within(time, now) && self.watched(now) >= time
    }

    /// Whether the commit moved forward this many times (1 or 2) while the partition was unassigned. That is a consumer
    /// that assigns itself.
    ///
    /// lagtop may see the last commit of the previous owner late, by up to `later`. A commit that moves only once may
    /// have been set by hand.
    pub fn moved_unheld(&self, times: usize, later: Duration) -> bool {
        let moved = self.moved_on.get(times - 1).copied().flatten();
        self.anomalies().unheld.zip(moved).is_some_and(|(unheld, moved)| moved > unheld.plus(later))
    }

    /// Whether the group committed within the last `window`, even if it was the same offset again. Only the records of
    /// `__consumer_offsets` show this.
    pub fn repeated_within(&self, window: Duration, now: At) -> bool {
        self.recommitted.is_some_and(|at| now.since(at) <= window)
    }

    /// How long the next commit has been due at `now`; `None` if there is no lag. This counts from when the commit last
    /// moved, the owner got the partition, or lagtop began to watch, whichever was last.
    fn waiting(&self, now: At) -> Option<Duration> {
        // Count only the time with lag, since a consumer that has read everything commits nothing.
        let (lagging, watched) = (self.lagging?, self.since?);
        Some(
            now.since(lagging.max(watched).max(self.moved.unwrap_or(watched)).max(self.owned_since.unwrap_or(watched))),
        )
    }

    /// How long the next commit has been due at most. `time_lag` limits this, since there was nothing to commit before.
    pub fn silent(&self, now: At, time_lag: TimeLag) -> Duration {
        let waiting = self.waiting(now).unwrap_or_default();
        match time_lag {
            TimeLag::None => Duration::ZERO,
            TimeLag::Known { time, .. } => waiting.min(time),
            TimeLag::MoreThan(_) | TimeLag::Unknown => waiting,
        }
    }

    /// How long a commit may take before it is overdue. That is twice the longest pause that the group came back from,
    /// and at least [`MIN_COMMIT_OVERDUE_TIME`]. If no pause is known, it is [`PATIENCE`].
    pub fn patience(&self) -> Duration {
        self.pause.map_or(PATIENCE, |(_, longest)| MIN_COMMIT_OVERDUE_TIME.max(longest * PAUSES))
    }
}

#[cfg(test)]
mod tests;
