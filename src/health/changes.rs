//! What was changed in a group around its incidents, and how its throughput differed before and after.

use std::time::Duration;

use super::lag_rise::FlowHistory;
use super::rebalances::{CauseKind, Summary, Turnover};
use super::tuning::{BEFORE_CHANGE, CHANGE_LEAD, COMPLETE, MAX_DEPLOYMENTS, MAX_GAP_WITHIN_ROLLOUT, RATE_NOISE};
use super::what_changed::ClusterTroubles;
use super::{Incident, Severity};
use crate::model::figures::plural;
use crate::model::figures::rate;
use crate::model::{At, Name, Wall};

const MAX_CHANGES: usize = 16;

/// Members were added, removed or replaced, or the assignor changed.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Change {
    pub began: Wall,
    pub ended: Wall,
    /// The number of members before and after.
    pub members: (usize, usize),
    pub replaced: usize,
    /// The new assignor.
    pub assignor: Option<Name>,
    /// The records per second that the group read; `None` if that is not known.
    pub before: Option<f64>,
    pub after: Option<f64>,
    /// What is known of why members were replaced.
    pub(crate) turnover: Turnover,
    /// It was made during the incident that is still open, or during one that has come back.
    pub(crate) is_in_open_incident: bool,
    /// It was made shortly before that began, or became critical.
    pub(crate) precedes_open_incident: bool,
}

impl Change {
    /// Whether all members were replaced, and something shows that this was done on purpose.
    pub fn is_deployment(&self) -> bool {
        self.replaces_all() && self.turnover == Turnover::Deliberate
    }

    pub(crate) fn replaces_all(&self) -> bool {
        self.replaced > 0 && self.replaced >= self.members.0.min(self.members.1)
    }

    /// What to call a change that replaced all members.
    pub(crate) fn as_noun(&self) -> &'static str {
        if self.is_deployment() { "the deployment" } else { "the change of all members" }
    }

    pub(crate) fn has_helped(&self) -> bool {
        self.before.zip(self.after).is_some_and(|(before, after)| after > before * (1.0 + 2.0 * RATE_NOISE))
    }

    /// Such as `4 to 6 members`, where `to` is a word or an arrow.
    pub(crate) fn describe(&self, to: &str) -> String {
        let (before, after) = self.members;
        let replaced = match self.replaced {
            0 => None,
            _ if self.is_deployment() => Some("deployment".to_owned()),
            members if self.turnover == Turnover::Deliberate => Some(format!("{} replaced", plural(members, "member"))),
            members => Some(format!("{} left and joined", plural(members, "member"))),
        };
        let count = (before != after).then(|| format!("{before} {to} {}", plural(after, "member")));
        let assignor = self.assignor.as_ref().map(|name| format!("assignor {name}"));
        [replaced, count, assignor].into_iter().flatten().collect::<Vec<_>>().join(", ")
    }

    /// Such as `60/s to 90/s`.
    pub(crate) fn effect(&self, to: &str) -> Option<String> {
        Some(format!("{} {to} {}", rate(self.before?), rate(self.after?)))
    }
}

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
