//! What a state file stores for one group: what lagtop has learned, and what was in progress at the last poll.
//!
//! This is a stored format. Fields may be added, but none may change its name or its meaning. Points in time are
//! milliseconds since the Unix epoch, and lengths of time whole seconds.

use std::collections::BTreeSet;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use super::capacity::MeasuredCapacity;
use super::waits::PastWait;
use super::{LearnedBehavior, UsualCommitPause, Wait, WaitHistory, WaitKind};
use crate::diagnosis::evidence::ledger::saved::SavedTopic;
use crate::diagnosis::evidence::limits::rule_book::GroupSettings;
use crate::diagnosis::evidence::recovery::DrainForecast;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{LEARNED_WAIT_RETENTION, MIN_RARE_COMMIT_INTERVAL, PAGES_AFTER};
use crate::model::{Name, Wall};

/// The maximum number of members whose consume rate is saved. A few are enough to show whether all have slowed down.
const MAX_SAVED_MEMBER_SPEEDS: usize = 8;
/// How long a saved group with an open incident is kept. Time alone closes no incident: this limit only keeps the file
/// from growing for ever.
const OPEN_INCIDENT_RETENTION: Duration = Duration::from_hours(8784);

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[allow(clippy::struct_excessive_bools)] // each is a field of the stored format
pub(crate) struct SavedGroup {
    /// When lagtop last read the group.
    pub seen: Wall,
    /// The limit under which the group was judged. A run with another one does not inherit its trouble.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub limit: Option<SavedLimit>,
    /// When lagtop last saw a consumer in the group.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    alive: Option<Wall>,
    /// Whether the group ran once and briefly, or the group of a newer instance has taken over.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    leftover: bool,
    /// Whether the backlog that the group has always had neither keeps its age, nor drains within a day.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    hopeless: bool,
    /// The observed delays of the retry topics whose names give none.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    retry_delays: Vec<(Name, Seconds)>,
    /// Whether the group has ever committed the end offset of a partition.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    reached_end: bool,
    /// Whether lagtop has seen the group commit on time, which a backfill never does.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    was_on_time: bool,
    /// Whether the group has had members, and now commits without any.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    assigns_itself: bool,
    /// When the group last had 15 minutes of commits on time behind it, as a service has.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    served: Option<Wall>,
    /// The group's usual pause between commits, and when a commit last confirmed that pause.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    rhythm: Option<(Seconds, Wall)>,
    /// How long the group has run within its time lag limit since its last long pauses in committing.
    #[serde(default)]
    on_time: Seconds,
    /// How long the group has run since its last periods without members; `None` if that equals `on_time`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    present: Option<Seconds>,
    /// Whether the group's consumers start when records arrive. Without this flag, its past rebalances would look like
    /// a fixed schedule after lagtop restarts.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    runs_on_input: bool,
    /// The kind, the highest record age and the end time of each wait that the group has recovered from.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    waits: Vec<(WaitKind, Seconds, Wall)>,
    /// The start and end times of the past downtimes that are longer than the job's schedule explains, such as nights.
    /// Other waits need no start time, because it is taken to be their end minus their peak time lag.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    rests: Vec<(Wall, Wall)>,
    /// The highest produce rate that each member has kept up with, in records per second. Only this baseline reveals a
    /// slowdown over days.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    kept_up_with: Vec<(MemberHash, f32)>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub capacity: Option<MeasuredCapacity>,
    /// The highest input that the whole group has kept up with, in records per second.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub highest_input: Option<f32>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    open_wait: Option<SavedWait>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub incident: Option<SavedIncident>,
    /// The partitions that are worst off, the worst first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub partitions: Vec<SavedPartition>,
    /// When the group's topics last received a record. This is saved only for a group with a `max-silence`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub last_input: Option<LastProducedRecord>,
    /// The topics whose last subscribed member has left, and read no other topic.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_listeners: Vec<Name>,
    /// Whether the group disappeared from the cluster while its health was critical. `seen` is then the time of that.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub vanished: bool,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub vanished_backlogs: Vec<VanishedBacklog>,
    /// The backlog of the last ten minutes, without which a new process could not tell that the group gets no better.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub recent_backlog: Option<SavedBacklogHistory>,
    /// What the group has not read, and where it stood, by topic.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub ledger: Vec<SavedTopic>,
    /// Whether `ledger` names every topic that the group read. The next process then knows that any other one is new to it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub all_topics: bool,
}

/// A group's `--time-lag`, whether that is its own limit, and its `--lag`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedLimit(Seconds, bool, Option<u64>);

impl SavedLimit {
    pub(crate) fn of(settings: &GroupSettings) -> Self {
        Self(settings.thresholds.time_lag.into(), settings.has_group_specific_time_lag_limit, settings.thresholds.lag)
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct SavedBacklogHistory {
    /// For how long before `seen` lagtop had known the backlog without a gap.
    pub watched: Seconds,
    /// The peak of each minute, oldest first: how long before `seen` it was, the highest age, and the most records.
    pub peaks: Vec<(Seconds, Seconds, u64)>,
}

/// The unread records of a critical group in a topic in which the group has no commits any more.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct VanishedBacklog {
    pub topic: Name,
    /// `None` if the commits vanished between two processes, or in a long gap between two polls.
    pub records: Option<u64>,
    pub at: Wall,
    /// Whether the topic is known to be deleted. Otherwise the offsets alone may have expired or been deleted.
    pub is_topic_deleted: bool,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Seconds(u32);

/// A hash that is stored instead of a member id, which is long and may name a host.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct MemberHash(u32);

/// The stored form of a [`Wait`].
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
struct SavedWait {
    kind: WaitKind,
    began: Wall,
    peak: Seconds,
    silence: Seconds,
    watched: Seconds,
}

/// When a group's topics last received a record. If their logs end at the same offsets later, none has arrived since.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LastProducedRecord {
    pub at: Wall,
    pub or_earlier: bool,
    /// The sum of the log end offsets.
    pub log_ends: u64,
}

/// The stored form of an open incident.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedIncident {
    pub began: Wall,
    pub or_earlier: bool,
    pub worst: Severity,
    pub latest: (Severity, Verdict),
    /// When the incident got its current verdict, which is stored in `latest`.
    pub since: Wall,
    /// Whether the backlog began to drain during the incident, and then stopped draining.
    pub relapsed: bool,
    /// The lowest backlog of that drain, in records.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lowest_before_relapse: Option<u64>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub promise: Option<SavedPromise>,
    /// When the backlog was forecast to be gone, and the lowest backlog in records since that forecast.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub drain: Option<(Wall, u64)>,
}

/// The stored forecast of a recovery: the time and the size of the lowest backlog, and the records per second that the
/// group was expected to read and to receive.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedPromise(Wall, u64, f32, f32);

impl SavedPromise {
    pub(crate) fn new(forecast: DrainForecast, started: Wall) -> Self {
        // JSON has no infinity.
        let rate = |per_second: f64| (per_second as f32).min(f32::MAX);
        Self(started.at(forecast.made_at), forecast.backlog as u64, rate(forecast.throughput), rate(forecast.input))
    }

    pub(crate) fn to_forecast(self, started: Wall) -> DrainForecast {
        let Self(made_at, backlog, throughput, input) = self;
        DrainForecast {
            made_at: started.when(made_at),
            backlog: backlog as f64,
            throughput: throughput.into(),
            input: input.into(),
        }
    }
}

/// The stored state of a partition that has unread records or an unhealthy verdict.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct SavedPartition {
    pub topic: Name,
    pub partition: i32,
    pub commit: Option<i64>,
    /// When the record at the committed offset was written, and whether that time is exact (true) or the latest
    /// possible.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub written: Option<(Wall, bool)>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub trouble: Option<(Severity, Verdict)>,
}

impl From<Duration> for Seconds {
    fn from(time: Duration) -> Self {
        Self(time.as_secs().try_into().unwrap_or(u32::MAX))
    }
}

impl From<Seconds> for Duration {
    fn from(Seconds(seconds): Seconds) -> Self {
        Self::from_secs(seconds.into())
    }
}

impl From<&Name> for MemberHash {
    fn from(id: &Name) -> Self {
        Self(xxh3_64(id.raw().as_bytes()) as u32)
    }
}

impl SavedGroup {
    /// Builds the stored form of a group's learned behavior. `seen` is when lagtop last read the group, and `open_wait`
    /// is the period of high lag that was in progress then, if any.
    pub(crate) fn new(learned: &LearnedBehavior, open_wait: Option<Wait>, seen: Wall) -> Self {
        // A short rhythm excuses nothing, and the next two commits show it again.
        let rhythm = learned
            .usual_commit_pause
            .filter(|rhythm| rhythm.pause >= MIN_RARE_COMMIT_INTERVAL && !rhythm.is_limited_by_poll_interval);
        let (on_time, present) = (
            learned.waits.uptime_since_commit_pause.time.into(),
            learned.waits.uptime_since_group_was_empty.time.into(),
        );
        Self {
            seen,
            alive: learned.last_had_consumers_at,
            leftover: learned.is_leftover,
            hopeless: learned.is_backlog_hopeless,
            retry_delays: learned.retry_delays.iter().map(|(topic, delay)| (topic.clone(), (*delay).into())).collect(),
            reached_end: learned.has_ever_committed_log_end,
            was_on_time: learned.was_seen_on_time,
            assigns_itself: learned.assigns_itself,
            served: learned.waits.served_until,
            rhythm: rhythm.map(|rhythm| (rhythm.pause.into(), rhythm.last_confirmed_at)),
            on_time,
            present: (present != on_time).then_some(present),
            runs_on_input: learned.waits.starts_when_records_arrive,
            waits: learned.waits.waits.iter().map(|wait| (wait.kind, wait.peak_time_lag.into(), wait.ended)).collect(),
            rests: learned.waits.off_schedule_waits().map(|wait| (wait.began, wait.ended)).collect(),
            open_wait: open_wait.map(
                |Wait {
                     kind,
                     began,
                     peak_time_lag: peak,
                     longest_time_without_commit: silence,
                     observed_duration: watched,
                 }| SavedWait {
                    kind,
                    began,
                    peak: peak.into(),
                    silence: silence.into(),
                    watched: watched.into(),
                },
            ),
            ..Self::default()
        }
    }

    /// Adds the highest produce rate that each member has kept up with, in records per second.
    pub(crate) fn with_rates_kept_up_with<'a>(self, members: impl Iterator<Item = (&'a Name, f64)>) -> Self {
        // JSON has no infinity.
        let speeds = members.map(|(id, rate)| (id.into(), rate as f32)).filter(|(_, rate)| rate.is_finite());
        Self { kept_up_with: speeds.take(MAX_SAVED_MEMBER_SPEEDS).collect(), ..self }
    }

    pub(crate) fn with_capacity(self, capacity: Option<&MeasuredCapacity>, highest_input: Option<f32>) -> Self {
        Self { capacity: capacity.map(|all| all.with_slowest(MAX_SAVED_MEMBER_SPEEDS)), highest_input, ..self }
    }

    pub(crate) fn with_ledger(self, ledger: Vec<SavedTopic>) -> Self {
        Self { ledger, ..self }
    }

    pub(crate) fn with_all_topics(self, all_topics: bool) -> Self {
        Self { all_topics, ..self }
    }

    pub(crate) fn has_unread_ranges(&self) -> bool {
        self.ledger.iter().any(SavedTopic::has_unread_ranges)
    }

    pub(crate) fn kept_up_with_of(&self, member: &Name) -> Option<f64> {
        let member = MemberHash::from(member);
        self.kept_up_with.iter().find(|(id, _)| *id == member).map(|(_, rate)| f64::from(*rate))
    }

    /// Drops the partitions of topics that are not kept. The incident is dropped too if no troubled partition remains.
    pub(crate) fn retain_topics(&mut self, is_kept: impl Fn(&Name) -> bool) {
        let had_trouble = self.has_troubled_partition();
        // The recent backlog is a sum over all topics.
        self.recent_backlog.take_if(|_| self.partitions.iter().any(|partition| !is_kept(&partition.topic)));
        self.partitions.retain(|partition| is_kept(&partition.topic));
        self.lost_listeners.retain(&is_kept);
        self.ledger.retain(|saved| is_kept(&saved.topic));
        self.vanished_backlogs.retain(|backlog| is_kept(&backlog.topic));
        if had_trouble && !self.has_troubled_partition() {
            (self.incident, self.open_wait) = (None, None);
        }
    }

    /// Merges in the partitions and the incident that another lagtop process, which watched other topics, saved for
    /// this group.
    pub(crate) fn merge_partitions_and_incident(mut self, mut other: Self) -> Self {
        other.ledger.retain(|new| self.ledger.iter().all(|own| own.topic != new.topic));
        self.ledger.iter_mut().for_each(|topic| topic.date(self.seen));
        other.ledger.iter_mut().for_each(|topic| topic.date(other.seen));
        self.ledger.append(&mut other.ledger);
        other.partitions.retain(|new| {
            !self.partitions.iter().any(|own| (&own.topic, own.partition) == (&new.topic, new.partition))
        });
        if other.has_troubled_partition() {
            self.incident = self
                .incident
                .into_iter()
                .chain(other.incident)
                .min_by_key(|incident| (incident.latest.0, incident.began));
            (self.seen, self.vanished) = (self.seen.max(other.seen), false);
            self.open_wait = self.open_wait.or(other.open_wait);
            self.recent_backlog = None;
        }
        self.alive = self.alive.max(other.alive);
        self.was_on_time |= other.was_on_time;
        other.lost_listeners.retain(|topic| !self.lost_listeners.contains(topic));
        self.lost_listeners.append(&mut other.lost_listeners);
        other.vanished_backlogs.retain(|new| self.vanished_backlogs.iter().all(|own| own.topic != new.topic));
        self.vanished_backlogs.append(&mut other.vanished_backlogs);
        self.partitions.append(&mut other.partitions);
        self.partitions.sort_by_key(|partition| (partition.trouble.is_none(), partition.trouble));
        self
    }

    /// An entry without a limit counts for every one.
    pub(crate) fn was_judged_under(&self, limit: Option<SavedLimit>) -> bool {
        self.limit.zip(limit).is_none_or(|(own, other)| own == other)
    }

    pub(crate) fn has_trouble(&self) -> bool {
        self.incident.is_some() || self.vanished
    }

    pub(crate) fn forget_trouble(&mut self) {
        (self.incident, self.open_wait, self.recent_backlog, self.vanished) = (None, None, None, false);
        (self.partitions, self.vanished_backlogs, self.hopeless) = (Vec::new(), Vec::new(), false);
    }

    /// Keeps what was learned, and the trouble that may have lasted. Anything can have happened in a long gap, so it shows
    /// neither a loss nor that a group which has stopped meanwhile is missed. `commit_of` gives the present commits.
    pub(crate) fn forget_all_but_lasting_trouble(
        &mut self,
        has_members: bool,
        commit_of: impl Fn(&Name, i32) -> Option<i64>,
    ) {
        self.partitions.retain(|saved| {
            let commit = commit_of(&saved.topic, saved.partition);
            commit == saved.commit || (has_members && commit.is_some())
        });
        (self.ledger, self.all_topics, self.vanished_backlogs, self.leftover) = (Vec::new(), false, Vec::new(), false);
        if !self.has_troubled_partition() {
            self.forget_trouble();
            self.alive = None;
        }
    }

    fn has_troubled_partition(&self) -> bool {
        self.partitions.iter().any(|partition| partition.trouble.is_some())
    }

    /// Removes and returns the worst partition of each troubled topic, except for the topic of the worst partition
    /// overall.
    pub(crate) fn take_worst_of_each_other_topic(&mut self) -> Vec<SavedPartition> {
        let mut topics: BTreeSet<Name> = self.partitions.iter().take(1).map(|worst| worst.topic.clone()).collect();
        self.partitions
            .extract_if(.., |partition| partition.trouble.is_some() && topics.insert(partition.topic.clone()))
            .collect()
    }

    /// Drops one detail to make the saved group smaller, and returns false if nothing can be dropped. The worst
    /// partition always stays, because it keeps the alert open after a restart.
    pub(crate) fn drop_least_important_detail(&mut self) -> bool {
        if self.kept_up_with.pop().is_some() || self.highest_input.take().is_some() || self.capacity.take().is_some() {
            return true;
        }
        if self.partitions.len() > 1 {
            return self.partitions.pop().is_some();
        }
        if self.recent_backlog.take().is_some() {
            return true;
        }
        if !self.rests.is_empty() {
            self.rests.remove(0);
            return true;
        }
        let lowest = (0..self.waits.len()).min_by_key(|index| self.waits[*index].1.0);
        lowest.map(|index| self.waits.remove(index)).is_some()
            || self.lost_listeners.pop().is_some()
            || self.retry_delays.pop().is_some()
    }

    /// Whether the saved group holds anything that could change the group's time lag limit.
    pub(crate) fn affects_time_lag_limit(&self) -> bool {
        self.rhythm.is_some() || !self.waits.is_empty() || self.runs_on_input
    }

    /// Takes out the ledger. In an entry without one, the commits of the troubled partitions stand in for it.
    pub(crate) fn take_ledger(&mut self) -> Vec<SavedTopic> {
        if !self.ledger.is_empty() {
            return std::mem::take(&mut self.ledger);
        }
        let of_partition = |SavedPartition { topic, partition, commit, trouble, .. }: &SavedPartition| {
            Some(SavedTopic::with_commit(topic, *partition, (*commit)?, (*trouble)?.1 == Verdict::Stopped))
        };
        self.partitions.iter().filter_map(of_partition).collect()
    }

    pub(crate) fn was_stopped(&self) -> bool {
        self.incident.is_some_and(|incident| incident.latest.1 == Verdict::Stopped)
    }

    pub(crate) fn was_critical(&self) -> bool {
        self.incident.is_some_and(|incident| incident.latest.0 == Severity::Critical)
    }

    /// Whether the group was catching up in time when it was saved, and that is recent enough to be the same recovery.
    pub(crate) fn was_recovering_shortly_before(&self, now: Wall) -> bool {
        self.incident.is_some_and(|incident| incident.latest == (Severity::Note, Verdict::CatchingUp))
            && now >= self.seen
            && now.since(self.seen) <= PAGES_AFTER
    }

    pub(crate) fn is_expired(&self, now: Wall) -> bool {
        now.since(self.seen) > if self.incident.is_some() { OPEN_INCIDENT_RETENTION } else { LEARNED_WAIT_RETENTION }
    }

    /// The period of high time lag that was in progress when lagtop last read the group.
    pub(crate) fn open_wait(&self) -> Option<Wait> {
        let SavedWait { kind, began, peak, silence, watched } = self.open_wait?;
        Some(Wait {
            kind,
            began,
            peak_time_lag: peak.into(),
            longest_time_without_commit: silence.into(),
            observed_duration: watched.into(),
        })
    }
}

impl From<SavedGroup> for LearnedBehavior {
    fn from(saved: SavedGroup) -> Self {
        let mut waits = WaitHistory::default();
        waits.uptime_since_commit_pause.time = saved.on_time.into();
        waits.uptime_since_group_was_empty.time = saved.present.unwrap_or(saved.on_time).into();
        waits.starts_when_records_arrive = saved.runs_on_input;
        waits.served_until = saved.served;
        let past_wait = |&(kind, peak, ended): &(WaitKind, Seconds, Wall)| {
            let rest = saved.rests.iter().find(|(_, end)| *end == ended);
            PastWait {
                kind,
                peak_time_lag: peak.into(),
                began: rest.map_or(ended.minus(peak.into()), |(began, _)| *began),
                ended,
            }
        };
        waits.waits = saved.waits.iter().map(past_wait).collect();
        Self {
            usual_commit_pause: saved.rhythm.map(|(pause, confirmed)| UsualCommitPause {
                pause: pause.into(),
                last_confirmed_at: confirmed,
                is_limited_by_poll_interval: false,
            }),
            waits,
            time_between_job_runs: None,
            last_had_consumers_at: saved.alive,
            is_leftover: saved.leftover,
            is_backlog_hopeless: saved.hopeless,
            retry_delays: saved.retry_delays.iter().map(|(topic, delay)| (topic.clone(), (*delay).into())).collect(),
            has_ever_committed_log_end: saved.reached_end,
            was_seen_on_time: saved.was_on_time,
            assigns_itself: saved.assigns_itself,
            state_before_restart: Some(Box::new(saved)),
        }
    }
}
