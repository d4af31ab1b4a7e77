//! What was changed in a group around its incidents, and how its throughput differed before and after.

use std::time::Duration;

use super::lag_rise::FlowHistory;
use super::what_changed::ClusterTroubles;
use crate::model::{At, Wall};
use crate::rank::Severity;
use crate::rebalances::{CauseKind, Change, Summary, Turnover};
use crate::tuning::{BEFORE_CHANGE, CHANGE_LEAD, COMPLETE, MAX_DEPLOYMENTS, MAX_GAP_WITHIN_ROLLOUT};
use crate::verdict::Incident;
use crate::view::{GroupView, MemberView};

const MAX_CHANGES: usize = 16;

/// A group at one moment.
pub(crate) struct History<'a> {
    pub incidents: &'a [Incident],
    pub rebalances: &'a Summary,
    pub cluster: &'a ClusterTroubles,
    pub flow: &'a FlowHistory,
    pub members: usize,
    /// The records per second that its present members read.
    pub throughput: Option<f64>,
    pub time_lag: Duration,
    /// The wall clock at the stream's time 0.
    pub started: Wall,
    pub now: At,
}

impl History<'_> {
    /// The changes since shortly before its first incident, oldest first.
    pub(crate) fn changes(&self) -> Vec<Change> {
        let Some(first) = self.incidents.first() else { return Vec::new() };
        let mut changes = self.unmeasured(self.started.at(first.began).minus(CHANGE_LEAD));
        let spans: Vec<(At, At)> =
            changes.iter().map(|change| (self.started.when(change.began), self.started.when(change.ended))).collect();
        let open = self.incidents.last().filter(|it| it.ended.is_none());
        let opened = open.map(|it| it.began);
        let relapse = self.incidents.iter().rev().nth(1).zip(opened);
        let relapse = relapse.filter(|(last, opened)| last.ended.is_some_and(|it| opened.since(it) <= CHANGE_LEAD));
        let first_opened = relapse.map(|(last, _)| last.began).or(opened);
        // A consumer that waits on purpose is in an incident all the time.
        let worsened = open.and_then(|it| it.verdicts.iter().find(|span| span.severity == Severity::Critical));
        let onsets = [opened, worsened.map(|span| span.at)];
        for (index, (change, (began, ended))) in changes.iter_mut().zip(&spans).enumerate() {
            let incident = self.incidents.iter().find(|it| it.ended.is_none_or(|it| it > *began));
            // Only with a backlog is the throughput a limit. It had one before the incident opened.
            let busy_since = incident.filter(|it| it.began <= *began).map(|it| it.began.minus(self.time_lag));
            change.is_in_open_incident = busy_since.is_some() && first_opened.is_some_and(|at| at <= *began);
            change.precedes_open_incident =
                onsets.into_iter().flatten().any(|at| at > *began && at.since(*ended) <= CHANGE_LEAD);
            let earlier = index.checked_sub(1).map(|earlier| spans[earlier].1);
            let from =
                busy_since.max(earlier).map_or(began.minus(BEFORE_CHANGE), |from| from.max(began.minus(BEFORE_CHANGE)));
            change.before = self.flow.output(from, *began);
            let until = [spans.get(index + 1).map(|next| next.0), incident.and_then(|it| it.ended)];
            change.after = match until.into_iter().flatten().min() {
                Some(until) => self.flow.output(*ended, until),
                None => self.throughput.filter(|_| self.now.since(*ended) >= COMPLETE),
            };
        }
        changes
    }

    fn unmeasured(&self, since: Wall) -> Vec<Change> {
        let ongoing = self.rebalances.ongoing.as_ref().map(|it| (it.joined.count, it.gone.count)).unwrap_or_default();
        let mut members = (self.members + ongoing.1).saturating_sub(ongoing.0);
        let mut changes = Vec::new();
        for chain in
            self.rebalances.list.chunk_by(|newer, older| newer.began.since(older.ended) <= MAX_GAP_WITHIN_ROLLOUT)
        {
            let (began, ended) = (chain[chain.len() - 1].began, chain[0].ended);
            if ended < since || changes.len() == MAX_CHANGES {
                break;
            }
            let (joined, gone) = chain.iter().fold((0, 0), |sum, it| (sum.0 + it.joined.count, sum.1 + it.gone.count));
            let counts = ((members + gone).saturating_sub(joined), members);
            members = counts.0;
            let assignor = chain.iter().flat_map(|it| &it.causes).find_map(|cause| match &cause.kind {
                CauseKind::Assignor { from: Some(_), to } => to.clone(),
                _ => None,
            });
            let replaced = joined.min(gone);
            // Members that come and go again and again were not changed by anybody, and neither was a new group.
            let is_churn = replaced > (MAX_DEPLOYMENTS + 1) * counts.0.max(counts.1);
            let is_birth =
                counts.0 == 0 && self.rebalances.since.is_some_and(|it| began.since(it) <= MAX_GAP_WITHIN_ROLLOUT);
            if is_churn || is_birth {
                continue;
            }
            let replaced = replaced.min(counts.0);
            let turnover = match (replaced, &assignor) {
                (0, _) | (_, Some(_)) => Turnover::Deliberate,
                _ => Turnover::of(chain, replaced, |departure, time| self.cluster.explain(departure, time)),
            };
            // The processes that rejoin are the same as before, so nothing was tried.
            let replaced = if turnover == Turnover::Rejoin { 0 } else { replaced };
            if counts.0 != counts.1 || replaced > 0 || assignor.is_some() {
                changes.push(Change {
                    began,
                    ended,
                    members: counts,
                    replaced,
                    assignor,
                    turnover,
                    ..Change::default()
                });
            }
        }
        changes.reverse();
        changes
    }
}

/// What was changed around the incidents of a judged group.
pub(crate) fn of_group(
    flow: &FlowHistory,
    group: &GroupView,
    members: usize,
    cluster: &ClusterTroubles,
    started: Wall,
    now: At,
) -> Vec<Change> {
    // A member with a backlog that has not committed yet would count as 0.
    let is_measured = |member: &MemberView| {
        let mut partitions = member.partitions.iter().flatten().filter_map(|index| group.partitions.get(*index));
        partitions.all(|it| it.signs.owner_trend.is_none())
            || member.rates.consumed.is_some_and(|it| it.per_second > 0.0)
    };
    let history = History {
        incidents: group.incidents(),
        rebalances: &group.rebalances,
        cluster,
        flow,
        members,
        throughput: group.rates.consumed.filter(|_| group.members.iter().all(is_measured)).map(|rate| rate.per_second),
        time_lag: group.thresholds.time_lag,
        started,
        now,
    };
    history.changes()
}
