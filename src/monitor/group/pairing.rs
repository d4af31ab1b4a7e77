//! Pairs commits with log end offsets by when they were read.
//!
//! A poll reads a commit and then the end, and the lag is their difference. If a leader is slow, newer commits arrive
//! before its answer does. This file keeps the earlier ones until then. It keeps nothing while brokers answer in time.

use std::collections::BTreeMap;
use std::time::Duration;

use super::context::BuildContext;
use crate::evidence::PartitionFacts;
use crate::model::{At, Column, GroupKind, Name, Snapshot};
use crate::monitor::facts::GroupFacts;
use crate::view::seen_at;

/// A commit and an end that were read within this time count as simultaneous.
const SIMULTANEOUS: Duration = Duration::from_secs(2);
/// An end that follows a commit within this time belongs to the same poll, or might as well.
const IN_STEP: Duration = Duration::from_secs(1);

/// When a group's commits were last confirmed: when lagtop asked, and when it had the answer.
pub(crate) fn confirmed(group: &GroupFacts, facts: &Snapshot) -> Option<(At, At)> {
    if group.kind == GroupKind::Share {
        let read = group.share.as_ref()?.at.max(facts.log.as_ref().and_then(|log| log.shares_at).unwrap_or_default());
        return Some((read, read));
    }
    let follows_log = group.follows_log();
    let answered = seen_at(group.commits_at, follows_log, facts.log.as_ref())?;
    let asked = if follows_log {
        // The watermarks that vouch for the log are asked for when the groups have answered.
        facts.log.as_ref().and_then(|log| log.states).map(|(_, answered)| answered)
    } else {
        // Older collectors say only when they asked for the members, which is the same call.
        let of_members = group.description_asked_at.filter(|_| group.described_at == group.commits_at);
        group.commits_took_ms.map(|took| answered.minus(Duration::from_millis(took.into()))).or(of_members)
    };
    Some((asked.map_or(answered, |asked| asked.min(answered)), answered))
}

/// A position that a group had for a while.
#[derive(Debug, Clone, Copy)]
struct Sample {
    position: i64,
    since: At,
    /// See [`confirmed`].
    confirmed: (At, At),
}

/// What is remembered of a group's partitions while commits or ends are late.
#[derive(Debug, Clone, Default)]
pub(in crate::monitor) struct LatePartitions {
    /// The recent positions, oldest first.
    positions: BTreeMap<(Name, i32), Vec<Sample>>,
    /// The largest recent [`excess`], and when there last was one. A lag may still be that of an earlier poll.
    excesses: BTreeMap<(Name, i32), (u64, At)>,
}

impl LatePartitions {
    /// Forgets what no fresh lag can depend on.
    pub(super) fn expire(&mut self, now: At, fresh: Duration) {
        self.excesses.retain(|_, (_, at)| now.since(*at) <= fresh);
        self.positions.retain(|_, samples| {
            samples.retain(|sample| now.since(sample.confirmed.1) <= fresh);
            !samples.is_empty()
        });
    }

    /// Whether all ends of a topic were read right after the commits, as in every poll of a healthy cluster. Then its
    /// partitions need no pairing.
    pub(in crate::monitor) fn is_in_step(
        &self,
        confirmed: Option<(At, At)>,
        ends: Option<&Column>,
        facts: &Snapshot,
    ) -> bool {
        let is_plain = facts.progress.is_none_or(|poll| poll.delay_ms == 0);
        let follows = |((asked, answered), ends): ((At, At), &Column)| {
            ends.older.is_empty() && answered <= ends.at && ends.at.since(asked) < IN_STEP
        };
        is_plain && self.excesses.is_empty() && confirmed.zip(ends).is_some_and(follows)
    }

    /// If the group's position is newer than the end, remembers it, and looks up the one that goes with the end.
    pub(in crate::monitor) fn pair(
        &mut self,
        partition: (&Name, i32),
        facts: &mut PartitionFacts,
        now: At,
        fresh: Duration,
    ) {
        let read_at = facts.readable_end(now, fresh).map(|(_, at)| at);
        let Some(confirmed) = facts.confirmed.filter(|(_, answered)| Some(*answered) > read_at) else { return };
        let Some((position, since)) = facts.position().zip(facts.told).filter(|_| facts.has_leader) else { return };
        let samples = self.positions.entry((partition.0.clone(), partition.1)).or_default();
        match samples.last_mut() {
            Some(last) if last.position == position => last.confirmed = confirmed,
            _ => samples.push(Sample { position, since, confirmed }),
        }
        if let Some(index) = samples.iter().rposition(|sample| Some(sample.since) <= read_at) {
            samples.drain(..index);
            (facts.earlier, facts.confirmed) = (Some(samples[0].position), Some(samples[0].confirmed));
        }
    }

    /// How many records of the lag may be due to a delay. `newest` is when lagtop last asked for the group's commits.
    pub(super) fn doubtful_records(
        &mut self,
        partition: (&Name, i32),
        facts: &PartitionFacts,
        newest: At,
        context: &BuildContext<'_>,
    ) -> u64 {
        let (key, records) = (|| (partition.0.clone(), partition.1), excess(facts, newest, partition, context));
        if records > 0 {
            let known = self.excesses.entry(key()).or_default();
            *known = (records.max(known.0), context.now);
        }
        if self.excesses.is_empty() { 0 } else { self.excesses.get(&key()).map_or(0, |(records, _)| *records) }
    }
}

/// By how many records the lag may be too high, because its commit and its end were not read together. A broker may have
/// read either at any time during its call.
fn excess(facts: &PartitionFacts, newest: At, partition: (&Name, i32), context: &BuildContext<'_>) -> u64 {
    let Some(((asked, _), (end, read_at))) = facts.confirmed.zip(facts.end) else { return 0 };
    // Newer commits show exactly what the group consumed while the end was on its way.
    let consumed = facts.position().zip(facts.earlier).map_or(0, |(now, then)| now.saturating_sub(then));
    // For the time that no commit covers, it has consumed at most what was written.
    let delay = Duration::from_millis(context.facts.progress.map_or(0, |progress| progress.delay_ms));
    let arrived_at = read_at.plus(delay).min(context.now);
    let gaps = [read_at.since(asked), arrived_at.since(newest.max(read_at))];
    let uncovered: Duration = gaps.into_iter().filter(|gap| *gap > SIMULTANEOUS).sum();
    let written = if uncovered.is_zero() {
        0
    } else {
        let log = context.logs.log(partition.0, partition.1);
        end.saturating_sub(log.and_then(|log| log.end_at(read_at.minus(uncovered))).unwrap_or(0))
    };
    u64::try_from(consumed.max(0).saturating_add(written)).unwrap_or(0)
}
