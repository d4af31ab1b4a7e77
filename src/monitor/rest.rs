//! Groups at rest: they have no members, their commits stand still, and their verdict is settled. Large clusters have
//! thousands. While such a group is packed and off screen, a poll only brings its lags, ages, input rates and times
//! up to date.
//!
//! Any other news wakes a group, and so does [`MAX_REST`]: the rules also depend on time.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::facts::GroupFacts;
use super::group::context::BuildContext;
use super::group::pairing;
use super::memory::GroupMemory;
use crate::assessment::Waiting;
use crate::evidence::{PartitionLag, Rate, Tracker, input_rate};
use crate::model::{At, GroupState, Name};
use crate::rank::{Severity, Verdict};
use crate::view::packed::update::{RowUpdate, TopicLogs, older};
use crate::view::{GroupView, PartitionView};

/// How long a group goes without a pass through the rules, and how long its verdict must have held before.
const MAX_REST: Duration = Duration::from_secs(30);

/// What the last pass through the rules saw.
#[derive(Debug, Clone)]
pub(super) struct Rest {
    began: At,
    updated: At,
    /// Its topics in order, each with all its partitions.
    topics: Vec<(Name, Vec<RestingPartition>)>,
}

#[derive(Debug, Clone, Copy)]
struct RestingPartition {
    start: Option<i64>,
    end: i64,
    /// Whether more records would change nothing but the figures.
    may_grow: bool,
}

/// Those that a poll has needed so far. `None` for a topic that was not read in full.
pub(super) type TopicCache = BTreeMap<Name, Option<Arc<TopicLogs>>>;

impl TopicLogs {
    fn of(topic: &Name, context: &BuildContext<'_>) -> Option<Self> {
        let offsets = context.facts.offsets.get(topic)?;
        let column = offsets.end.as_ref().filter(|ends| ends.older.is_empty() && ends.answers(ends.at))?;
        let ends: Vec<i64> = column.values.iter().copied().collect::<Option<_>>()?;
        let start = |partition| Some(offsets.start.as_ref()?.get(partition)?.0);
        let written: Vec<_> = context.logs.of(topic).iter().map(|log| input_rate(log, context.now)).collect();
        (context.now.since(column.at) <= context.fresh && written.len() == ends.len()).then(|| Self {
            read_at: column.at,
            starts: (0..ends.len() as i32).map(start).collect(),
            written_in_all: Rate::sum(written.iter().copied()),
            ends,
            written,
        })
    }
}

impl Rest {
    /// `None` unless the group that was just judged is at rest.
    pub(super) fn of(group: &GroupView, context: &BuildContext<'_>) -> Option<Box<Self>> {
        let is_at_rest = group.members.is_empty()
            && group.kind.is_consumer()
            && group.state == GroupState::Empty
            && matches!(group.judgement.verdict, Verdict::Stopped | Verdict::Empty)
            && group.standing.since().is_some_and(|(since, _)| context.now.since(since) >= MAX_REST)
            && group.last_commit_age >= MAX_REST
            && group.problems.is_empty()
            && group.drains.is_none();
        let lead = group.judgement.lead().filter(|_| is_at_rest)?;
        let partition = |row: &PartitionView| {
            let (waits, is_dormant) = (row.lag.records()? > 0, row.signs.dormancy.is_some());
            // Young records become an incident by waiting.
            let is_old =
                row.judgement.severity <= Severity::Warn && row.time_lag.at_least() > Some(group.thresholds.time_lag);
            let leads = matches!(&row.judgement.reasons[..], [it] if it.severity == lead.severity && it.reason.rule() == lead.reason.rule());
            let grows = row.signs.arrives && row.rates.written.is_some();
            let is_plain =
                matches!(row.lag, PartitionLag::Known(_) | PartitionLag::Expired { .. }) && row.doubtful == 0;
            let may_grow = waits && leads && grows && is_plain && lead.verdict == Verdict::Stopped;
            let is_settled = (!waits || is_old || is_dormant || row.control_record) && row.open_transaction == 0;
            (is_settled && !row.is_unpaired).then_some(RestingPartition { start: row.start, end: row.end?, may_grow })
        };
        let topic =
            |rows: &[PartitionView]| Some((rows[0].topic.clone(), rows.iter().map(partition).collect::<Option<_>>()?));
        let topics = group.partitions.chunk_by(|a, b| a.topic == b.topic).map(topic).collect::<Option<_>>()?;
        Some(Box::new(Self { began: context.now, updated: context.now, topics }))
    }

    /// The logs of its topics. `None` if the rules must look at them.
    fn logs(&self, cache: &mut TopicCache, context: &BuildContext<'_>) -> Option<Vec<Arc<TopicLogs>>> {
        let of_topic = |(name, partitions): &(Name, Vec<RestingPartition>)| {
            let logs = cache.entry(name.clone()).or_insert_with(|| TopicLogs::of(name, context).map(Arc::new));
            let logs = logs.as_ref().filter(|logs| logs.ends.len() == partitions.len())?;
            let is_routine = partitions.iter().zip(logs.starts.iter().zip(&logs.ends)).all(|(known, (start, end))| {
                *start == known.start && (*end == known.end || (*end > known.end && known.may_grow))
            });
            is_routine.then(|| Arc::clone(logs))
        };
        self.topics.iter().map(of_topic).collect()
    }

    /// Takes in these logs. Returns how many records they have gained.
    fn follow(&mut self, topics: &[Arc<TopicLogs>], tracker: &mut Tracker) -> u128 {
        let mut gained = 0;
        for ((name, partitions), logs) in self.topics.iter_mut().zip(topics) {
            let steps = partitions.iter().zip(&logs.ends).map(|(known, end)| end.abs_diff(known.end));
            gained += steps.clone().map(u128::from).sum::<u128>();
            tracker.add_to_lags(name, steps, logs.read_at);
            for (known, end) in partitions.iter_mut().zip(&logs.ends) {
                known.end = *end;
            }
        }
        gained
    }
}

/// Brings the view of a group without news of its own up to date. Returns false if it must be rebuilt instead.
pub(crate) fn update(
    view: &mut Arc<GroupView>,
    group: &GroupFacts,
    memory: &mut GroupMemory,
    cache: &mut TopicCache,
    context: &BuildContext<'_>,
) -> bool {
    let BuildContext { facts, now, fresh, preferences, .. } = *context;
    let Some(rest) = memory.rest.as_mut().filter(|rest| now.since(rest.began) < MAX_REST) else { return false };
    let confirmed = pairing::confirmed(group, facts);
    let committed_only = context.reads_committed(&view.id);
    let is_in_step = |(topic, _): &(Name, _)| {
        !committed_only
            && memory.late.is_in_step(confirmed, facts.offsets.get(topic).and_then(|it| it.end.as_ref()), facts)
    };
    let Some((_, seen)) = confirmed.filter(|_| rest.topics.iter().all(is_in_step)) else { return false };
    let Some(topics) = rest.logs(cache, context) else { return false };
    if !memory.tracker.confirm(seen, now, fresh) {
        return false;
    }
    let gained = rest.follow(&topics, &mut memory.tracker);
    let update = RowUpdate { topics, elapsed: now.since(std::mem::replace(&mut rest.updated, now)) };
    let view = Arc::make_mut(view);
    (view.described_at, view.commits_at) = (group.described_at, group.commits_at);
    view.totals.lag += gained;
    if let Some(records) = view.judgement.reasons.first_mut().and_then(|lead| lead.reason.records()) {
        records.count += gained;
    }
    view.time_lag = older(view.time_lag, update.elapsed);
    // The excuse of a dormant group is for all of its partitions.
    if let [granted] = &mut *view.lazy_advice.assessment.excuses.granted {
        granted.waiting =
            Waiting { records: granted.waiting.records + gained, age: older(granted.waiting.age, update.elapsed) };
    }
    view.last_commit_age += update.elapsed;
    view.rates.written = view.rates.written.and(Rate::sum(update.topics.iter().map(|logs| logs.written_in_all)));
    if let Some(read_at) = update.topics.iter().map(|logs| logs.read_at).max() {
        memory.lags.extend(read_at, view.totals.behind(), preferences.keep);
        let trend = memory.lags.trend();
        (view.trend, view.trend_span, view.trend_gaps) = (trend.values, trend.span, trend.gaps);
    }
    view.update_rows(update);
    true
}

#[cfg(test)]
mod tests;
