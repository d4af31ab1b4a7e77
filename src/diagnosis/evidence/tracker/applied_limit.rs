//! The limit in force for a partition's records. This is the only place that applies what was
//! [`learned`](crate::diagnosis::evidence::learned). The assessment grants its excuses from the result.

use std::time::Duration;

use super::consumer::{ConsumerKind, ConsumerState};
use super::track::PartitionReading;
use super::{AgeTrend, GroupPoll, PartitionPoll, PollContext, TimeLagLimit, waits};
use crate::diagnosis::evidence::learned::{DailyDowntime, LearnedBehavior, RaisedLimit, WaitKind};
use crate::diagnosis::evidence::{Direction, RetryTopic};
use crate::diagnosis::tuning::{FIRST_COMMIT_OVERDUE_AFTER, MAX_EXCUSED_BACKLOG_AGE, MIN_RARE_COMMIT_INTERVAL};
use crate::model::Name;

/// A group's configured time lag limit, and the group's usual delays that may raise that limit, as of one poll.
pub(super) struct GroupLimits {
    configured: TimeLagLimit,
    /// The length of the group's usual wait of each kind, indexed by [`WaitKind`].
    usual_waits: [Option<Duration>; 3],
    daily_downtimes: Vec<DailyDowntime>,
    /// The group's retry topics, each with its delay if that is known.
    retry_delays: Vec<(Name, Option<Duration>)>,
}

/// A commit that stands still although records wait.
#[derive(Clone, Copy)]
pub(super) struct StalledCommit {
    pub stalled_for: Duration,
    /// The part of the stall that is unexplained by the owner working on older records of its other partitions.
    pub unexplained_stall_time: Duration,
    pub is_queued_behind_other_partitions: bool,
    /// The partition's usual time between commits, counting only commits that cleared its lag.
    pub usual_commit_pause: Duration,
}

/// The time lag limit that applies to one partition, and whether its lag is explained by infrequent commits.
pub(super) struct AppliedLimit {
    pub limit: TimeLagLimit,
    /// Whether the partition's consumer commits rarely, and its next commit is not late yet.
    pub awaits_infrequent_commit: bool,
    /// Whether the last commit cleared the lag and the next one is not yet due, so that the current lag is harmless.
    pub is_commit_on_schedule: bool,
    /// The usual time between runs, if the group is a periodic job. This is set even if the user gave the group a fixed
    /// time lag limit.
    pub time_between_job_runs: Option<Duration>,
}

impl GroupLimits {
    pub(super) fn from_learned_and_configured(
        learned: &LearnedBehavior,
        poll: &GroupPoll<'_>,
        partitions: &[PartitionPoll<'_>],
    ) -> Self {
        let topics = partitions.chunk_by(|a, b| a.topic == b.topic).map(|same| same[0].topic);
        let retry_delays = topics.filter_map(|topic| {
            let observed = || learned.retry_delays.iter().find(|(known, _)| known == topic).map(|(_, delay)| *delay);
            Some((topic.clone(), RetryTopic::of(topic)?.delay.or_else(observed)))
        });
        Self {
            configured: poll.time_lag_limit,
            usual_waits: WaitKind::ALL.map(|kind| learned.usual_wait_length(kind)),
            daily_downtimes: learned.waits.daily_downtimes(),
            retry_delays: retry_delays.collect(),
        }
    }

    pub(super) fn is_retry_delay_unknown(&self, topic: &Name) -> bool {
        self.retry_delays.iter().any(|(retry_topic, delay)| retry_topic == topic && delay.is_none())
    }

    /// How long the records of a topic are meant to wait. Nothing raises a group's own limit.
    pub(super) fn retry_delay(&self, topic: &Name) -> Duration {
        if self.configured.is_group_specific() {
            return Duration::ZERO;
        }
        self.retry_delays.iter().find(|(known, _)| known == topic).and_then(|(_, delay)| *delay).unwrap_or_default()
    }

    fn limit_for_retry_topic(&self, topic: &Name) -> Option<RaisedLimit> {
        let delay = self.retry_delay(topic);
        (!delay.is_zero()).then(|| RaisedLimit::RetryDelay { delay, limit: delay + self.configured.max_time_lag() })
    }

    fn is_raised_by(&self, learned: RaisedLimit) -> bool {
        matches!(self.configured, TimeLagLimit::General(general) if learned.max_time_lag() > general)
    }

    fn limit_for_wait_kind(&self, kind: WaitKind) -> Option<RaisedLimit> {
        Some(RaisedLimit::Usual(kind, self.usual_waits[kind as usize]?)).filter(|limit| self.is_raised_by(*limit))
    }

    /// The higher time lag limit that applies during a job's daily downtime with this cause; `None` outside that
    /// downtime.
    fn limit_for_daily_downtime(
        &self,
        kind: WaitKind,
        reading: &PartitionReading<'_>,
        context: &PollContext<'_>,
    ) -> Option<RaisedLimit> {
        if self.daily_downtimes.is_empty() {
            return None;
        }
        let (now, age) = (context.poll.wall_time_at(context.poll.now), reading.time_lag.at_least().unwrap_or_default());
        // The oldest record gets younger during a drain, but the wait still began where it did.
        let began = now.minus(waits::open_wait(reading, context).map_or(age, |wait| wait.peak_time_lag.max(age)));
        let of_kind = self.daily_downtimes.iter().filter(|rest| rest.kind() == kind);
        let (until, length) =
            of_kind.filter_map(|rest| Some((rest.consume_deadline_for_record(began)?, rest.length()))).max()?;
        (now <= until).then(|| RaisedLimit::Rest { kind, length, limit: age + until.since(now) })
    }

    /// How long a commit may take before it is overdue. `by_commits` is the time that recent commits suggest; a learned
    /// pause can extend it, and the user's own limit can shorten it.
    pub(super) fn commit_overdue_after(
        &self,
        by_commits: Duration,
        reading: &PartitionReading<'_>,
        context: &PollContext<'_>,
    ) -> Duration {
        if let TimeLagLimit::Own(own) = self.configured {
            return by_commits.min(own.max(FIRST_COMMIT_OVERDUE_AFTER));
        }
        // A job's absence is no reason to wait for a member that hangs.
        let pauses = [
            self.limit_for_wait_kind(WaitKind::Pause),
            self.limit_for_daily_downtime(WaitKind::Pause, reading, context),
            self.limit_for_retry_topic(reading.poll.topic),
        ];
        pauses.into_iter().flatten().map(RaisedLimit::max_time_lag).fold(by_commits, Duration::max)
    }

    pub(super) fn limit_for_partition(
        &self,
        reading: &PartitionReading<'_>,
        owner: &ConsumerState<'_>,
        standstill: StalledCommit,
        context: &PollContext<'_>,
    ) -> AppliedLimit {
        let (track, configured, now) = (&*reading.track, self.configured.max_time_lag(), context.poll.now);
        let age = reading.oldest_unread_record_age.unwrap_or_default().time;
        let by_rhythm = RaisedLimit::Rhythm(standstill.usual_commit_pause);
        let awaits_commit = standstill.usual_commit_pause >= MIN_RARE_COMMIT_INTERVAL
            && reading.committed_offset.is_some()
            && (owner.consumer_kind != ConsumerKind::Nobody || track.unassigned_for(now) <= configured)
            && standstill.stalled_for <= by_rhythm.max_time_lag();
        // An outage is no silence, but it hides what commits did meanwhile. Only the age shows that they kept up.
        let is_vouched = || age <= by_rhythm.max_time_lag() + configured / 2 || track.outage_within(age, now).is_none();
        let is_allowed = age <= configured || !self.configured.is_group_specific();
        let is_commit_on_schedule = awaits_commit
            && is_vouched()
            && is_allowed
            && track.last_commit_caught_up(standstill.usual_commit_pause, configured);
        let raised = if is_commit_on_schedule && self.is_raised_by(by_rhythm) {
            Some(by_rhythm)
        } else {
            self.limit_from_usual_waits(reading, owner, standstill, context)
        };
        let raised =
            raised.into_iter().chain(self.limit_for_retry_topic(reading.poll.topic)).max_by_key(|it| it.max_time_lag());
        // Runs that commit nothing are failed starts.
        let run_period = self.usual_waits[WaitKind::Absence as usize]
            .filter(|usual| TimeLagLimit::is_normal_gap_between_job_runs(*usual, standstill.unexplained_stall_time))
            .or_else(|| Some(self.limit_for_daily_downtime(WaitKind::Absence, reading, context)?.usual_wait()?.1));
        AppliedLimit {
            limit: raised.map_or(self.configured, TimeLagLimit::Raised),
            awaits_infrequent_commit: awaits_commit,
            is_commit_on_schedule,
            time_between_job_runs: run_period,
        }
    }

    /// The highest time lag limit that the group's recurring delays or daily downtimes justify for this partition. Only
    /// past delays with the same cause as the current one count.
    fn limit_from_usual_waits(
        &self,
        reading: &PartitionReading<'_>,
        owner: &ConsumerState<'_>,
        standstill: StalledCommit,
        context: &PollContext<'_>,
    ) -> Option<RaisedLimit> {
        // Most groups have never recovered from a wait.
        if self.usual_waits == [None; 3] && self.daily_downtimes.is_empty() {
            return None;
        }
        let age = reading.time_lag.at_least().unwrap_or_default();
        // At startup, a commit that has not moved yet may be that of a sink.
        let is_paused = !standstill.is_queued_behind_other_partitions
            && (reading.track.commit_moved_at.is_none() || standstill.stalled_for > age / 2);
        // The drain after a stop belongs to that stop.
        let (so_far, peak) = waits::open_wait(reading, context).map(|wait| (wait.kind, wait.peak_time_lag)).unzip();
        let applies = |kind: &WaitKind| match kind {
            WaitKind::Backlog => !owner.silence.is_stalled && !context.poll.have_all_members_left(),
            WaitKind::Pause => (is_paused || so_far == Some(*kind)) && owner.consumer_kind != ConsumerKind::Nobody,
            WaitKind::Absence => context.poll.have_all_members_left() || so_far == Some(*kind),
        };
        let kinds = || WaitKind::ALL.into_iter().filter(applies);
        // A wait that has exceeded its limit is a fault until it ends. A run that leaves a part of it does not cure it.
        let usual = kinds()
            .filter_map(|kind| self.limit_for_wait_kind(kind))
            .filter(|limit| peak <= Some(limit.max_time_lag()));
        let daily_rests = kinds()
            .filter_map(|kind| self.limit_for_daily_downtime(kind, reading, context))
            .filter(|rest| self.is_raised_by(*rest));
        usual.chain(daily_rests).max_by_key(|limit| limit.max_time_lag())
    }
}

/// A peak time lag that the group has repeatedly recovered from, and that the current backlog has not clearly exceeded.
#[derive(Clone, Copy)]
pub(super) struct UsualWait {
    kind: WaitKind,
    peak_time_lag: Duration,
}

impl TimeLagLimit {
    /// The group's recurring delay that explains a partition's time lag, if any. `age` is the lower bound of the time
    /// lag, and `likely_age` is its best estimate.
    pub(super) fn usual_wait_excusing_time_lag(self, age: Duration, likely_age: Duration) -> Option<UsualWait> {
        let Self::Raised(raised) = self else { return None };
        let (kind, peak) = raised.usual_wait()?;
        // A lower bound within the limit does not show that a backlog is.
        let age = if kind == WaitKind::Backlog { likely_age } else { age };
        (age <= self.max_time_lag()).then_some(UsualWait { kind, peak_time_lag: peak })
    }
}

impl UsualWait {
    /// Classifies a time lag `age` that is within what the group usually recovers from. `has_grown` says that the
    /// backlog was seen to grow, and `by_rates` is the lag trend according to the owner's produce and consume rates.
    pub(super) fn age_trend(self, has_grown: bool, by_rates: Option<Direction>, age: Duration) -> AgeTrend {
        if has_grown {
            // A usual wait only delays the page for a backlog that grows. Until then it is a warning.
            return if age > MAX_EXCUSED_BACKLOG_AGE { AgeTrend::Growing } else { AgeTrend::Unsettled };
        }
        // The marks need a few commits to show growth. Until then, the rates must rule it out.
        let may_grow =
            self.kind == WaitKind::Backlog && !matches!(by_rates, Some(Direction::Falling | Direction::Flat));
        if may_grow { AgeTrend::Unsettled } else { AgeTrend::Usual(self.peak_time_lag) }
    }
}
