//! Checks the history that record timestamps give against watched log ends and against commits.
//!
//! Producers may stamp records with the time of the event, not of the write. Such a topic seems to have been silent up to
//! now, so a consumer that falls behind would seem to drain an old backlog. Only a log that grows gives it away.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::evidence::logs::Logs;
use crate::model::{At, GroupPast, Name, NoPast, Past};

/// The shortest silence that the collector's search can show.
const MIN_SILENCE: Duration = Duration::from_secs(55);
/// A silence this long covers all of the last hour that the search asks for.
const TOTAL_SILENCE: Duration = Duration::from_secs(3500);
/// A silence is disproved by a write within a tenth of its length, and at most this long, after the first poll.
const MAX_PROBATION: Duration = Duration::from_secs(60);
/// How long a log without any recent timestamp must stay still before a running group is judged on that.
const CONFIRMATION: Duration = Duration::from_secs(5);
/// A group that advanced within this time is running.
const RUNNING: Duration = Duration::from_secs(660);
/// How far the clocks of producers and coordinators may differ.
const CLOCK_TOLERANCE: Duration = Duration::from_secs(30);

/// The histories that are not confirmed yet.
#[derive(Debug, Clone, Default)]
pub(in crate::monitor) struct TimestampCheck {
    silences: BTreeMap<Name, Silence>,
    /// The past of groups that waits for [`CONFIRMATION`].
    deferred: Past,
}

/// A topic whose timestamps say that nothing was written lately.
#[derive(Debug, Clone)]
struct Silence {
    watched_since: At,
    probation: Duration,
    /// No timestamp at all is within the last hour.
    total: bool,
    /// Log end offsets by partition.
    ends: Vec<(i32, i64)>,
}

impl TimestampCheck {
    /// Removes from `past` what is disproved or must wait, and adds what has waited long enough. Call it before `logs`
    /// takes in `past`. Returns the disproved topics, each with the time since when its ends were watched.
    pub(in crate::monitor) fn review(&mut self, past: &mut Past, logs: &Logs, now: At) -> Vec<(Name, At)> {
        for (topic, ends) in &past.ends {
            if let Some(silence) = Silence::of(topic, ends, logs, now) {
                self.silences.entry(topic.clone()).or_insert(silence);
            }
        }
        let mut disproved = Vec::new();
        self.silences.retain(|topic, silence| {
            let until = silence.watched_since.plus(silence.probation);
            let grew = |(partition, end): &(i32, i64)| {
                logs.log(topic, *partition).and_then(|log| log.end_at(until)).is_some_and(|watched| watched > *end)
            };
            let grew = silence.ends.iter().any(grew);
            if grew {
                disproved.push((topic.clone(), silence.watched_since));
                past.unknown.insert(topic.clone(), NoPast::Older);
            }
            !grew && now < until
        });
        let ahead =
            |(topic, ends): &(&Name, &PartitionEnds)| past.groups.values().any(|it| read_early(it, topic, ends));
        let ahead: Vec<Name> = past.ends.iter().filter(ahead).map(|(topic, _)| topic.clone()).collect();
        for topic in ahead.iter().chain(disproved.iter().map(|(topic, _)| topic)) {
            past.ends.remove(topic);
            past.unknown.entry(topic.clone()).or_insert(NoPast::Future);
        }
        if !past.groups.is_empty() {
            self.deferred.coordinators = past.coordinators;
            self.deferred.groups.append(&mut past.groups);
        }
        let groups = std::mem::take(&mut self.deferred.groups);
        (self.deferred.groups, past.groups) = groups.into_iter().partition(|(_, group)| self.must_wait(group, now));
        past.coordinators = self.deferred.coordinators;
        disproved
    }

    fn must_wait(&self, group: &GroupPast, now: At) -> bool {
        group.commits.iter().any(|(topic, partitions)| {
            let unconfirmed = |silence: &Silence| silence.total && now.since(silence.watched_since) < CONFIRMATION;
            let mut steps = partitions.values().flat_map(|commits| commits.windows(2));
            self.silences.get(topic).is_some_and(unconfirmed)
                && steps.any(|step| step[1].offset > step[0].offset && now.since(step[1].at) <= RUNNING)
        })
    }
}

type PartitionEnds = BTreeMap<i32, Vec<(At, i64)>>;

impl Silence {
    /// The silence that all these partitions claim, if lagtop has only begun to watch them.
    fn of(topic: &Name, partitions: &PartitionEnds, logs: &Logs, now: At) -> Option<Self> {
        let mut silence = Self { watched_since: now, probation: MAX_PROBATION, total: true, ends: Vec::new() };
        for (partition, ends) in partitions {
            let (log, (last, end)) = (logs.log(topic, *partition)?, *ends.last()?);
            let watched_since = log.known_since()?;
            if now.since(last) < MIN_SILENCE
                || now.since(watched_since) > MAX_PROBATION
                || end < log.end_at(watched_since)?
            {
                return None;
            }
            let (since, _) = ends.iter().find(|(_, earlier)| *earlier == end)?;
            silence.watched_since = silence.watched_since.min(watched_since);
            silence.probation = silence.probation.min(now.since(*since) / 10);
            silence.total &= ends[0].1 == end || now.since(*since) >= TOTAL_SILENCE;
            silence.ends.push((*partition, end));
        }
        Some(silence)
    }
}

/// Whether the group committed records before their timestamps say that they were written.
fn read_early(group: &GroupPast, topic: &Name, ends: &PartitionEnds) -> bool {
    group.commits.get(topic).into_iter().flatten().any(|(partition, commits)| {
        let ends = ends.get(partition).map_or(&[][..], Vec::as_slice);
        // Offsets that were reset, or copied from another cluster, prove nothing.
        let plausible = commits.is_sorted_by_key(|commit| commit.offset);
        let mut read = commits.windows(2).filter(|step| step[1].offset > step[0].offset).map(|step| step[1]);
        plausible
            && read.any(|commit| {
                let later = ends.iter().find(|(at, _)| *at >= commit.at.plus(CLOCK_TOLERANCE));
                later.is_some_and(|(_, end)| *end < commit.offset)
            })
    })
}
