//! The scale-outs, deployments and assignor changes around a group's incidents, with the throughput before and after
//! each.

use std::time::Duration;

use super::what_changed::{ClusterTroubles, Outage};
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::history::BacklogHistory;
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::rebalances::{CauseKind, Change, MemberReplacementCause, RebalanceSummary};
use crate::diagnosis::tuning::{
    COMMIT_GRACE, COMPLETE, MAX_CHANGE_TO_INCIDENT_DELAY, MAX_DEPLOYMENTS, MAX_GAP_WITHIN_ROLLOUT,
    MAX_WINDOW_BEFORE_CHANGE,
};
use crate::diagnosis::verdict::Incident;
use crate::model::{At, Wall};

const MAX_CHANGES_PER_GROUP: usize = 16;

/// The past incidents, rebalances and rates of one group, from which lagtop reconstructs its scale-outs, deployments
/// and assignor changes.
pub(crate) struct GroupHistory<'a> {
    pub incidents: &'a [Incident],
    pub rebalances: &'a RebalanceSummary,
    pub cluster_troubles: &'a ClusterTroubles,
    pub backlog_history: &'a BacklogHistory,
    pub member_count: usize,
    /// The records per second that the group's current members read. `None` until each busy member has committed.
    pub consume_rate: Option<f64>,
    pub time_lag_threshold: Duration,
    /// The wall-clock time at which monitoring began.
    pub monitoring_started_at: Wall,
    pub now: At,
}

impl GroupHistory<'_> {
    /// Returns the group's scale-outs, deployments and assignor changes since shortly before its first incident, oldest
    /// first.
    pub(crate) fn membership_changes(&self) -> Vec<Change> {
        let Some(first) = self.incidents.first() else { return Vec::new() };
        let mut changes = self
            .unmeasured_changes_since(self.monitoring_started_at.at(first.began).minus(MAX_CHANGE_TO_INCIDENT_DELAY));
        if changes.is_empty() {
            return changes;
        }
        let flow = self.backlog_history.flow(Outage::spans(&self.cluster_troubles.outages, self.monitoring_started_at));
        let spans: Vec<(At, At)> = changes
            .iter()
            .map(|change| {
                (self.monitoring_started_at.when(change.began), self.monitoring_started_at.when(change.ended))
            })
            .collect();
        let open = self.incidents.last().filter(|incident| incident.ended.is_none());
        let opened = open.map(|incident| incident.began);
        let relapse = self.incidents.iter().rev().nth(1).zip(opened);
        let relapse = relapse.filter(|(last, opened)| {
            last.ended.is_some_and(|ended| opened.since(ended) <= MAX_CHANGE_TO_INCIDENT_DELAY)
        });
        let first_opened = relapse.map(|(last, _)| last.began).or(opened);
        // A consumer that waits on purpose is in an incident all the time.
        let worsened =
            open.and_then(|incident| incident.verdicts.iter().find(|span| span.severity == Severity::Critical));
        let onsets = [opened, worsened.map(|span| span.at)];
        for (index, (change, (began, ended))) in changes.iter_mut().zip(&spans).enumerate() {
            let incident = self.incidents.iter().find(|incident| incident.ended.is_none_or(|ended| ended > *began));
            // Only with a backlog is the throughput a limit. It had one before the incident opened.
            let busy_since = incident
                .filter(|incident| incident.began <= *began)
                .map(|incident| incident.began.minus(self.time_lag_threshold));
            change.is_in_open_incident = busy_since.is_some() && first_opened.is_some_and(|at| at <= *began);
            change.precedes_open_incident =
                onsets.into_iter().flatten().any(|at| at > *began && at.since(*ended) <= MAX_CHANGE_TO_INCIDENT_DELAY);
            let earlier = index.checked_sub(1).map(|earlier| spans[earlier].1);
            let from = busy_since
                .max(earlier)
                .map_or(began.minus(MAX_WINDOW_BEFORE_CHANGE), |from| from.max(began.minus(MAX_WINDOW_BEFORE_CHANGE)));
            change.before = flow.mean_consume_rate(from, *began);
            let recovered = incident.and_then(|incident| incident.ended);
            change.after = match [spans.get(index + 1).map(|next| next.0), recovered].into_iter().flatten().min() {
                // A fix that works may end the incident within a minute, and must not stay unmeasured for that.
                Some(until) if Some(until) == recovered => flow.mean_consume_rate_over(COMMIT_GRACE, *ended, until),
                Some(until) => flow.mean_consume_rate(*ended, until),
                None if self.now.since(*ended) >= COMPLETE => self.consume_rate,
                None => None,
            };
        }
        changes
    }

    pub(super) fn unmeasured_changes_since(&self, since: Wall) -> Vec<Change> {
        let ongoing =
            self.rebalances.ongoing.as_ref().map_or_default(|rebalance| (rebalance.joined.count, rebalance.gone.count));
        let mut members = (self.member_count + ongoing.1).saturating_sub(ongoing.0);
        let mut changes = Vec::new();
        for chain in
            self.rebalances.list.chunk_by(|newer, older| newer.began.since(older.ended) <= MAX_GAP_WITHIN_ROLLOUT)
        {
            let (began, ended) = (chain[chain.len() - 1].began, chain[0].ended);
            if ended < since || changes.len() == MAX_CHANGES_PER_GROUP {
                break;
            }
            let (joined, gone) = chain
                .iter()
                .fold((0, 0), |sum, rebalance| (sum.0 + rebalance.joined.count, sum.1 + rebalance.gone.count));
            let counts = ((members + gone).saturating_sub(joined), members);
            members = counts.0;
            let assignor = chain.iter().flat_map(|rebalance| &rebalance.causes).find_map(|cause| match &cause.kind {
                CauseKind::Assignor { from: Some(_), to } => to.clone(),
                _ => None,
            });
            let replaced = joined.min(gone);
            // Members that come and go again and again were not changed by anybody, and neither was a new group.
            let is_churn = replaced > (MAX_DEPLOYMENTS + 1) * counts.0.max(counts.1);
            let is_new_group = counts.0 == 0
                && self.rebalances.since.is_some_and(|since| began.since(since) <= MAX_GAP_WITHIN_ROLLOUT);
            let is_in_rhythm = self
                .rebalances
                .last_rhythm
                .as_ref()
                .is_some_and(|rhythm| began <= rhythm.last && rhythm.since <= ended);
            if is_churn || is_in_rhythm || is_new_group {
                continue;
            }
            let replaced = replaced.min(counts.0);
            let turnover = match (replaced, &assignor) {
                (0, _) | (_, Some(_)) => MemberReplacementCause::Deliberate,
                _ => MemberReplacementCause::infer_from_rebalances(chain, replaced, |departure, time| {
                    self.cluster_troubles.may_explain_departure(departure, time)
                }),
            };
            // The processes that rejoin are the same as before, so nothing was tried.
            let replaced = if turnover == MemberReplacementCause::Rejoin { 0 } else { replaced };
            if counts.0 != counts.1 || replaced > 0 || assignor.is_some() {
                changes.push(Change {
                    began,
                    ended,
                    members: counts,
                    replaced,
                    assignor,
                    member_replacement_cause: turnover,
                    was_unwatched: chain.iter().any(|rebalance| rebalance.was_unwatched()),
                    ..Change::default()
                });
            }
        }
        changes.reverse();
        changes
    }
}

pub(super) fn history_of_group<'a>(
    backlog_history: &'a BacklogHistory,
    group: &'a AssessedGroup,
    cluster: &'a ClusterTroubles,
    started: Wall,
    now: At,
) -> GroupHistory<'a> {
    // A member with a backlog that has not committed yet would count as 0.
    let is_measured = |member: &MemberView| {
        let mut partitions = member.partitions.iter().flatten().filter_map(|index| group.partitions.get(*index));
        partitions.all(|partition| partition.signs.owner_trend.is_none())
            || member.rates.consumed.is_some_and(|rate| rate.per_second > 0.0)
    };
    let throughput = match group.rates.consumed {
        Some(rate) if group.members.iter().all(is_measured) => Some(rate.per_second),
        _ => None,
    };
    GroupHistory {
        incidents: group.incidents(),
        rebalances: &group.rebalances,
        cluster_troubles: cluster,
        backlog_history,
        member_count: group.membership.member_count,
        consume_rate: throughput,
        time_lag_threshold: group.thresholds.time_lag,
        monitoring_started_at: started,
        now,
    }
}
