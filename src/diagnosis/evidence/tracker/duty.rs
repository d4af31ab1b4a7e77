//! Is this group meant to be on time? [`Duty`] is the one answer, for the verdict, the order of lists, `check` and the
//! alerts. docs/reference/health-rules.md#which-groups-must-be-on-time has it for users.
//!
//! The answer for a stopped group depends on what came before lagtop began to watch it, so ageing ends no page.

use std::time::Duration;

use super::track::PartitionReading;
use super::usage::FirstRun;
use super::{AgeTrend, Dormancy, Duty, GroupPoll, PartitionEvidence, PollContext, Tracker};
use crate::diagnosis::rebalances::{DepartedMember, DepartureCause};
use crate::diagnosis::tuning::{COMMIT_GRACE, DORMANT_AFTER, MAX_ASSUMED_COMMIT_INTERVAL, MIN_SERVICE_TIME};
use crate::model::group_id::is_console_consumer;
use crate::model::{At, GroupState};

impl Tracker {
    /// Sets the duty of each partition. Returns the time by which the group had stopped, if it has.
    pub(super) fn assign_duties(
        &mut self,
        readings: &[PartitionReading<'_>],
        evidence: &mut [PartitionEvidence],
        last_commit_age: Duration,
        context: &PollContext<'_>,
    ) -> Option<At> {
        let poll = context.poll;
        let is_running = !poll.description.members.is_empty()
            || evidence.iter().any(|partition| partition.signs.unheld || partition.signs.run_period.is_some());
        // A consumer that assigns itself shows only by its commits, and those may be rare.
        let may_still_commit = poll.description.simple
            && last_commit_age <= MAX_ASSUMED_COMMIT_INTERVAL
            && evidence.iter().any(|partition| partition.signs.watched <= partition.signs.patience);
        let has_stopped = !is_running && poll.description.state == GroupState::Empty && !may_still_commit;
        if !poll.is_history_replay {
            let has_committed = readings.iter().any(|reading| reading.commit_step.is_some());
            self.observe_runs((is_running, has_committed), has_stopped, poll);
        }
        let stopped_by = has_stopped.then(|| self.date_stop(readings, last_commit_age, context));
        let of_group = match stopped_by {
            _ if poll.is_named_exactly => Duty::InService,
            _ if !is_running && poll.description.state == GroupState::Empty && is_console_consumer(poll.id) => {
                Duty::Dormant(Dormancy::Console)
            }
            Some(stopped_by) => self.duty_of_stopped_group(stopped_by, poll),
            None => Duty::InService,
        };
        if of_group == Duty::InService {
            self.assign_duties_in_service(readings, evidence, context);
        } else {
            for partition in evidence {
                partition.signs.duty = of_group;
            }
        }
        stopped_by
    }

    fn duty_of_stopped_group(&self, stopped_by: At, poll: &GroupPoll<'_>) -> Duty {
        if self.learned.is_leftover {
            return Duty::Dormant(Dormancy::Leftover);
        }
        if self.learned.last_had_consumers_at.is_some() || poll.is_explicitly_selected {
            return Duty::InService;
        }
        let found_earlier = self.learned.state_before_restart.as_ref().and_then(|saved| saved.incident);
        let found_at = found_earlier.map(|incident| incident.began).or(self.usage.first_seen_at());
        if found_at.unwrap_or(poll.wall_time_at(poll.now)).since(poll.wall_time_at(stopped_by)) >= DORMANT_AFTER {
            Duty::Dormant(Dormancy::StoppedFor(poll.now.since(stopped_by)))
        } else {
            Duty::FoundStopped
        }
    }

    /// Notes that the group has consumers, and whether it has ended the one short run of a leftover.
    fn observe_runs(&mut self, (is_running, has_committed): (bool, bool), has_stopped: bool, poll: &GroupPoll<'_>) {
        let now = poll.now;
        self.usage.first_seen_at.get_or_insert(poll.wall_time_at(now));
        // The last commit of a run may arrive a poll later than the news that its members have left.
        let is_last_commit = |ended: At| now.since(ended) <= COMMIT_GRACE + poll.max_fresh_age;
        let is_alive = is_running
            || (has_committed && !matches!(self.usage.first_run, Some(FirstRun::Ended(at)) if is_last_commit(at)));
        if is_alive {
            (self.learned.last_had_consumers_at, self.learned.is_leftover) = (Some(poll.wall_time_at(now)), false);
        }
        self.usage.first_run = match self.usage.first_run {
            None => None,
            Some(_) if has_seen_crash(poll) => {
                self.learned.is_leftover = false;
                None
            }
            Some(FirstRun::Ended(_)) if is_alive => None,
            Some(FirstRun::Began(began)) if now.since(began) >= MIN_SERVICE_TIME => None,
            Some(FirstRun::Began(_)) if has_stopped && self.has_committed => {
                self.learned.is_leftover = true;
                Some(FirstRun::Ended(now))
            }
            unchanged => unchanged,
        };
    }

    /// The latest time at which the group can have stopped: that of its last commit, or else of its oldest unread record.
    fn date_stop(
        &mut self,
        readings: &[PartitionReading<'_>],
        last_commit_age: Duration,
        context: &PollContext<'_>,
    ) -> At {
        let (poll, usage) = (context.poll, &mut self.usage);
        let last_commit = poll.now.minus(last_commit_age);
        let by_records = if readings.iter().any(|reading| reading.poll.has_old_timestamps) {
            usage.stopped_by_records = None;
            None
        } else {
            // Old samples of a log are thinned out, which must not make a stop younger.
            [usage.stopped_by_records, oldest_unread_in_every_topic(readings)].into_iter().flatten().min()
        };
        // A new collector knows no times of commits until it has read `__consumer_offsets`.
        let by_commit =
            if context.newest_commit_timestamp.is_some() { Some(last_commit) } else { usage.stopped_by_commit };
        if !poll.is_history_replay {
            (usage.stopped_by_commit, usage.stopped_by_records) = (by_commit, by_records);
        }
        if let Some(alive) = self.learned.last_had_consumers_at {
            return poll.session_start_time.unwrap_or_default().when(alive);
        }
        let stopped_by = by_commit.or(by_records).map_or(last_commit, |at| at.min(last_commit));
        context.rebalanced_at.map_or(stopped_by, |emptied| emptied.max(stopped_by))
    }

    /// A group in service need not be on time in a topic that it has dropped, nor with a backlog that it has always had.
    fn assign_duties_in_service(
        &mut self,
        readings: &[PartitionReading<'_>],
        evidence: &mut [PartitionEvidence],
        context: &PollContext<'_>,
    ) {
        let (poll, mut always_late) = (context.poll, Vec::new());
        for reading in readings {
            let (topic, partition) = (reading.poll.topic, &mut evidence[reading.index]);
            if reading.poll.facts.subscribed == Some(false) && reading.poll.owner_member_index.is_none() {
                if !(partition.signs.unheld || (poll.is_topic_missed)(reading.poll)) {
                    partition.signs.duty = Duty::Unsubscribed;
                }
                continue;
            }
            let is_delay_unknown = context.limits.is_retry_delay_unknown(topic);
            if is_delay_unknown && let Some(delay) = observed_retry_delay(reading, partition, poll) {
                self.learned.note_retry_delay(topic, delay);
            }
            if partition.signs.age_trend.is_some() && (!self.learned.was_seen_on_time || is_delay_unknown) {
                always_late.push(reading);
            }
        }
        self.observe_standing_backlog(&always_late, poll);
        for reading in always_late {
            evidence[reading.index].signs.duty = Duty::AlwaysLate { is_spared: !self.learned.is_backlog_hopeless };
        }
    }
}

/// A time by which each of the group's topics had a record that is still unread. The offsets of one topic may be left
/// over from long before the stop, so the youngest topic counts.
fn oldest_unread_in_every_topic(readings: &[PartitionReading<'_>]) -> Option<At> {
    // Without members, the readings with a commit are in the order of their topics.
    let by_topic = readings.chunk_by(|a, b| a.poll.topic == b.poll.topic);
    let oldest_of = |topic: &[PartitionReading<'_>]| {
        let unread = topic.iter().filter(|reading| reading.oldest_unread_record_age.is_some());
        unread.filter_map(|reading| Some(reading.commit_write_time?.latest)).min()
    };
    by_topic.filter_map(oldest_of).max()
}

/// Whether a member has crashed, or had stopped committing the records that waited for it before it left.
fn has_seen_crash(poll: &GroupPoll<'_>) -> bool {
    poll.rebalances.iter().flat_map(|rebalance| &rebalance.gone.list).any(|DepartedMember { why, .. }| {
        match why.verdict {
            DepartureCause::Left => false,
            DepartureCause::CannotTell => {
                why.lag_waiting != Some(false)
                    && why.quiet.is_some_and(|quiet| quiet.saturating_sub(why.quiet_error) > COMMIT_GRACE)
            }
            _ => true,
        }
    })
}

/// How long the consumer of a retry topic leaves its records alone, if this poll shows that. A backlog that has paged is
/// no delay, however steady it is.
fn observed_retry_delay(
    reading: &PartitionReading<'_>,
    evidence: &PartitionEvidence,
    poll: &GroupPoll<'_>,
) -> Option<Duration> {
    match evidence.signs.age_trend {
        _ if reading.newest_committed_record_age(poll.now).is_some_and(|age| age <= poll.thresholds.time_lag) => {
            Some(Duration::ZERO)
        }
        Some(AgeTrend::Steady(level)) if !poll.recovery.has_paged() => Some(level),
        _ => None,
    }
}
