//! Groups at rest: they have no members, their commits do not move, and their verdict is settled. Large clusters have
//! thousands. While such a group is packed and off screen, a poll updates only its lags, ages, write rates and times.
//!
//! Any other change ends the rest, and so does [`INACTIVE_GROUP_REBUILD_INTERVAL`], because verdicts also depend on
//! time. A warning of a loss must not wait for that, so a group does not rest while retention nears its records.
//!
//! A rest changes no conclusion. A group with members never rests, because its forecasts move with every poll.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::context::GroupBuildContext;
use super::facts::GroupFacts;
use super::memory::GroupMemory;
use super::pairing;
use crate::diagnosis::assessment::{JudgedRow, UnreadRecords};
use crate::diagnosis::evidence::{PartitionLag, PartitionView, Rate, Tracker, recent_produce_rate};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::NEAR_LOSS;
use crate::diagnosis::view::GroupView;
use crate::diagnosis::view::packed::update::{PartitionRowsUpdate, PolledTopic, add_elapsed_to_time_lag};
use crate::model::{At, GroupState, Name};

/// How often an inactive group (no members, no new commits) is rebuilt with a new verdict. In between, polls only
/// adjust its lags. The verdict and the commits must also be unchanged for this long before a group counts as inactive.
const INACTIVE_GROUP_REBUILD_INTERVAL: Duration = Duration::from_secs(30);

/// The last offsets of a group that has no members and no new commits. Each poll is compared with them to decide
/// whether adjusting the lags is enough, or the group needs a new verdict.
#[derive(Debug, Clone)]
pub(crate) struct InactiveGroupOffsets {
    pub last_rebuilt_at: At,
    updated_at: At,
    /// The group's topics, sorted by name, each with all its partitions.
    topics: Vec<(Name, Vec<InactivePartitionOffsets>)>,
}

#[derive(Debug, Clone, Copy)]
struct InactivePartitionOffsets {
    log_start_offset: Option<i64>,
    log_end_offset: i64,
    /// Whether new records in the partition would only raise the lag, and leave the verdict and its reason unchanged.
    new_records_keep_verdict: bool,
}

/// A cache of each topic's offsets and produce rates in the current poll. An entry is `None` if the poll lacks a
/// current end offset for some partition of the topic.
pub(super) type PolledTopicCache = BTreeMap<Name, Option<Arc<PolledTopic>>>;

impl PolledTopic {
    fn of(topic: &Name, context: &GroupBuildContext<'_>) -> Option<Self> {
        let offsets = context.cluster_state.offsets.get(topic)?;
        let column = offsets.end.as_ref().filter(|ends| ends.older.is_empty() && ends.answers(ends.at))?;
        let ends: Vec<i64> = column.values.iter().copied().collect::<Option<_>>()?;
        let start = |partition| Some(offsets.start.as_ref()?.get(partition)?.0);
        let written: Vec<_> = context
            .partition_offset_histories
            .partition_histories(topic)
            .iter()
            .map(|log| recent_produce_rate(log, context.now))
            .collect();
        (context.now.since(column.at) <= context.max_data_age && written.len() == ends.len()).then(|| Self {
            read_at: column.at,
            start_offsets: (0..ends.len() as i32).map(start).collect(),
            total_produce_rate: Rate::sum(written.iter().copied()),
            end_offsets: ends,
            produce_rates: written,
        })
    }
}

impl InactiveGroupOffsets {
    /// Captures the offsets of a group that was just rebuilt; `None` unless the group is inactive and its verdict is
    /// settled.
    pub(super) fn capture_if_inactive(group: &GroupView, context: &GroupBuildContext<'_>) -> Option<Box<Self>> {
        let is_at_rest = group.members.is_empty()
            && group.kind.is_consumer()
            && group.state == GroupState::Empty
            && matches!(group.judgement.verdict, Verdict::Stopped | Verdict::Empty)
            && group
                .standing
                .since()
                .is_some_and(|(since, _)| context.now.since(since) >= INACTIVE_GROUP_REBUILD_INTERVAL)
            && group.last_commit_age >= INACTIVE_GROUP_REBUILD_INTERVAL
            && group.problems.is_empty()
            && group.drains.is_none()
            // A promise is broken by the passing of time.
            && group.severity_assessment().recovery.promise().is_none()
            && !group.partitions.iter().any(|row| may_soon_lose_records(row, context.now));
        if !is_at_rest {
            return None;
        }
        let lead = group.judgement.lead()?;
        let partition = |row: &JudgedRow<'_>| {
            let (waits, is_dormant) = (row.lag.records()? > 0, row.signs.duty.is_dormant());
            // Young records become an incident by waiting.
            let is_old =
                row.judgement.severity <= Severity::Warn && row.time_lag.at_least() > Some(group.thresholds.time_lag);
            // A dormant group's second finding is its loss, which new records do not change.
            let leads = (row.judgement.reasons.len() == 1 || is_dormant)
                && row.judgement.lead().is_some_and(|finding| {
                    finding.severity == lead.severity && finding.reason.rule() == lead.reason.rule()
                });
            let grows = row.signs.arrives && row.rates.written.is_some();
            let is_plain =
                matches!(row.lag, PartitionLag::Known(_) | PartitionLag::Expired { .. }) && row.doubtful == 0;
            let can_grow_without_rebuild = waits && leads && grows && is_plain && lead.verdict == Verdict::Stopped;
            let is_settled = (!waits || is_old || is_dormant || row.lag_may_be_transaction_marker)
                && row.records_behind_open_transaction == 0;
            (is_settled && !row.is_unpaired).then_some(InactivePartitionOffsets {
                log_start_offset: row.start,
                log_end_offset: row.end?,
                new_records_keep_verdict: can_grow_without_rebuild,
            })
        };
        let topic =
            |rows: &[JudgedRow<'_>]| Some((rows[0].topic.clone(), rows.iter().map(partition).collect::<Option<_>>()?));
        let rows: Vec<JudgedRow<'_>> = group.rows().collect();
        let topics = rows.chunk_by(|a, b| a.topic == b.topic).map(topic).collect::<Option<_>>()?;
        Some(Box::new(Self { last_rebuilt_at: context.now, updated_at: context.now, topics }))
    }

    /// The newest offsets of the group's topics; `None` if an offset is missing, or has changed in a way that needs a
    /// new verdict.
    fn offsets_unless_rebuild_needed(
        &self,
        cache: &mut PolledTopicCache,
        context: &GroupBuildContext<'_>,
    ) -> Option<Vec<Arc<PolledTopic>>> {
        let of_topic = |(name, partitions): &(Name, Vec<InactivePartitionOffsets>)| {
            let logs = cache.entry(name.clone()).or_insert_with(|| PolledTopic::of(name, context).map(Arc::new));
            let logs = logs.as_ref().filter(|logs| logs.end_offsets.len() == partitions.len())?;
            let is_routine =
                partitions.iter().zip(logs.start_offsets.iter().zip(&logs.end_offsets)).all(|(known, (start, end))| {
                    *start == known.log_start_offset
                        && (*end == known.log_end_offset
                            || (*end > known.log_end_offset && known.new_records_keep_verdict))
                });
            is_routine.then(|| Arc::clone(logs))
        };
        self.topics.iter().map(of_topic).collect()
    }

    /// Stores the new log end offsets, and adds the new records to the lags in `tracker`. Returns the number of new
    /// records.
    fn advance_end_offsets(&mut self, topics: &[Arc<PolledTopic>], tracker: &mut Tracker) -> u128 {
        let mut gained = 0;
        for ((name, partitions), logs) in self.topics.iter_mut().zip(topics) {
            let steps = partitions.iter().zip(&logs.end_offsets).map(|(known, end)| end.abs_diff(known.log_end_offset));
            gained += steps.clone().map(u128::from).sum::<u128>();
            tracker.add_produced_records_to_lags(name, steps, logs.read_at);
            for (known, end) in partitions.iter_mut().zip(&logs.end_offsets) {
                known.log_end_offset = *end;
            }
        }
        gained
    }
}

/// Whether the row may come within [`NEAR_LOSS`] of its deadline before the next rebuild. A dormant group gets no warning
/// of a loss.
fn may_soon_lose_records(row: &PartitionView, now: At) -> bool {
    !row.signs.duty.is_dormant()
        && row.signs.time_to_loss(now).is_some_and(|time| time < NEAR_LOSS + INACTIVE_GROUP_REBUILD_INTERVAL)
}

/// Updates the lags and ages of an inactive group without computing a new verdict. Returns false if the group must be
/// rebuilt instead.
pub(super) fn try_update_inactive_group(
    view: &mut Arc<GroupView>,
    group: &GroupFacts,
    memory: &mut GroupMemory,
    cache: &mut PolledTopicCache,
    context: &GroupBuildContext<'_>,
) -> bool {
    let GroupBuildContext { cluster_state, now, max_data_age, preferences, .. } = *context;
    let Some(rest) = memory
        .inactive_group_offsets
        .as_mut()
        .filter(|rest| now.since(rest.last_rebuilt_at) < INACTIVE_GROUP_REBUILD_INTERVAL)
    else {
        return false;
    };
    let confirmed = pairing::commit_read_times(group, cluster_state);
    let committed_only = context.uses_read_committed_isolation(&view.id);
    let ends_follow_commits = |(topic, _): &(Name, _)| {
        !committed_only
            && memory.commit_and_end_offset_pairing.were_ends_read_right_after_commits(
                confirmed,
                cluster_state.offsets.get(topic).and_then(|offsets| offsets.end.as_ref()),
                cluster_state,
            )
    };
    let Some((_, seen)) = confirmed else { return false };
    if !rest.topics.iter().all(ends_follow_commits) {
        return false;
    }
    let Some(topics) = rest.offsets_unless_rebuild_needed(cache, context) else { return false };
    if !memory.evidence_tracker.confirm_commits_unchanged(seen, now, max_data_age) {
        return false;
    }
    let gained = rest.advance_end_offsets(&topics, &mut memory.evidence_tracker);
    let new_records = gained.try_into().unwrap_or(u64::MAX);
    if let Some(read_at) = topics.iter().map(|logs| logs.read_at).max() {
        memory.backlog_history.record_standstill(read_at, new_records, preferences.keep);
    }
    memory.floor.observe_standstill(&mut memory.backlog_history, new_records, now);
    let update =
        PartitionRowsUpdate { topics, time_since_rows_built: now.since(std::mem::replace(&mut rest.updated_at, now)) };
    let view = Arc::make_mut(view);
    (view.described_at, view.commits_at) = (group.described_at, group.commits_fetched_at);
    view.totals.lag += gained;
    if let Some(records) = view.judgement.reasons.first_mut().and_then(|lead| lead.reason.records()) {
        records.count += gained;
    }
    view.time_lag = add_elapsed_to_time_lag(view.time_lag, update.time_since_rows_built);
    // The excuse of a dormant group is for all of its partitions.
    if let [granted] = &mut *view.reasoning.excuses.granted {
        granted.unread_records = UnreadRecords {
            records: granted.unread_records.records + gained,
            oldest_record_age: add_elapsed_to_time_lag(
                granted.unread_records.oldest_record_age,
                update.time_since_rows_built,
            ),
        };
    }
    view.last_commit_age += update.time_since_rows_built;
    view.rates.written = view.rates.written.and(Rate::sum(update.topics.iter().map(|logs| logs.total_produce_rate)));
    let chart = memory.backlog_history.chart();
    (view.trend, view.trend_span, view.trend_gaps) = (chart.total_lags, chart.span, chart.missing_data_bitmask);
    view.update_packed_partitions(update);
    true
}
