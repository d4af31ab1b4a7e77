//! One lasting row for each deployment of a group. Its figures are taken while the history of the lag still has them,
//! and stay as they are once the rollout is over.

use std::sync::Arc;
use std::time::Duration;

use super::changes::GroupHistory;
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::learned::capacity::MeasuredCapacity;
use crate::diagnosis::rebalances::{CauseKind, Change, DepartureCause, GroupEventKind, Rebalance};
use crate::diagnosis::tuning::{COMPLETE, MAX_GAP_WITHIN_ROLLOUT};
use crate::model::{At, Name, Wall};

const MAX_DEPLOYMENTS_PER_GROUP: usize = 16;

/// A rollout that replaced all members of a group.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Deployment {
    pub began: Wall,
    pub ended: Wall,
    /// The number of members after it.
    pub members: usize,
    pub rebalances: usize,
    /// The new assignor, if it changed.
    pub assignor: Option<Name>,
    /// `None` for static members, whose absence nothing records.
    pub standstill: Option<Standstill>,
    /// The highest lag from its start until a minute after its end; `None` if lagtop knows no lag from before it.
    pub peak_lag: Option<u64>,
    /// The records per second that a typical member of the old version read under a backlog.
    pub speed_before: Option<f64>,
    pub speed_after: Option<f64>,
}

/// How long a partition was not read, on average. An eager rebalance stops all of them, and a cooperative one only those
/// that move.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Standstill {
    pub time: Duration,
    pub is_lower_bound: bool,
}

impl Deployment {
    pub(crate) fn contains(&self, time: Wall) -> bool {
        (self.began..=self.ended).contains(&time)
    }

    fn overlaps(&self, other: &Self) -> bool {
        self.began <= other.ended && other.began <= self.ended
    }

    /// `None` if an eviction began the change. A deployment may have ended it, but the figures would be the fault's.
    fn of_change(change: Change, newest_first: &[Arc<Rebalance>]) -> Option<Self> {
        let Change { began, ended, members: (_, members), assignor, .. } = change;
        let own: Vec<&Rebalance> =
            newest_first.iter().rev().map(Arc::as_ref).filter(|it| (began..=ended).contains(&it.began)).collect();
        let evicts =
            |first: &&Rebalance| first.gone.list.iter().any(|gone| gone.why.verdict == DepartureCause::SlowPoll);
        if own.first().is_some_and(evicts) {
            return None;
        }
        Some(Self {
            began,
            ended,
            members,
            assignor,
            rebalances: own.len(),
            standstill: Some(Standstill::of(&own)),
            ..Self::default()
        })
    }
}

impl Standstill {
    fn of(oldest_first: &[&Rebalance]) -> Self {
        let mut sum = Self::default();
        let mut emptied_at = None;
        for rebalance in oldest_first {
            let paused = rebalance.cost.as_ref().and_then(|cost| cost.paused);
            let partitions = rebalance.moves.as_ref().map(|moves| moves.of.max(1));
            match (emptied_at.take(), paused.zip(partitions)) {
                (Some(since), _) => sum.time += rebalance.ended.since(since),
                _ if rebalance.emptied => emptied_at = Some(rebalance.began),
                (None, Some((paused, all))) => {
                    sum.time += rebalance.took.known().mul_f64(paused.min(all) as f64 / all as f64);
                    sum.is_lower_bound |= paused > 0 && rebalance.took.is_lower_bound();
                }
                (None, None) => sum.is_lower_bound = true,
            }
            // The partitions of a member that was killed wait for its session to end, before any rebalance begins.
            sum.is_lower_bound |= rebalance.gone.list.iter().any(|gone| gone.why.verdict != DepartureCause::Left)
                || rebalance.causes.iter().any(|cause| matches!(cause.kind, CauseKind::StaticExpired(_)));
        }
        sum
    }
}

/// What a group remembers of its deployments.
#[derive(Debug, Clone, Default)]
pub(super) struct DeploymentLog {
    /// Oldest first.
    list: Option<Arc<Vec<Deployment>>>,
    /// How many have ended for good. They are the first in the list.
    closed: usize,
    /// The numbers of rebalances and of other events, and the time of the newest of those, at the last search.
    searched: (usize, usize, Option<Wall>),
    /// Where the history of the lag began at that search. A replay of the past moves that back.
    lags_from: Option<At>,
    /// The members' speed when the group was last at rest. A rollout may make a backlog, and so a new measurement.
    speed_at_rest: Option<f64>,
}

impl DeploymentLog {
    pub(super) fn observe(
        &mut self,
        group: &AssessedGroup,
        history: &GroupHistory<'_>,
        capacity: Option<&MeasuredCapacity>,
    ) -> Option<Arc<Vec<Deployment>>> {
        let (rebalances, now) = (&group.rebalances, history.monitoring_started_at.at(history.now));
        let newest_event = rebalances.side.first().map(|event| event.wall);
        let searched = (rebalances.total, rebalances.side.len(), newest_event);
        let lags_from = history.backlog_history.lags().next().map(|(at, _)| at);
        let is_open = self.list.as_ref().is_some_and(|list| list.len() > self.closed);
        // The members are in doubt during a rebalance.
        if rebalances.ongoing.is_none() && (is_open || searched != self.searched || lags_from < self.lags_from) {
            (self.searched, self.lags_from) = (searched, lags_from);
            self.search(history, now);
        }
        let last_change = rebalances.list.first().map(|last| last.ended).max(last_static_restart(history));
        if rebalances.ongoing.is_none() && last_change.is_none_or(|at| now.since(at) > MAX_GAP_WITHIN_ROLLOUT) {
            let is_of_members =
                |known: &&MeasuredCapacity| group.members.iter().any(|member| known.of_member(&member.id).is_some());
            let capacity = capacity.filter(is_of_members);
            self.speed_at_rest = capacity.map(|known| known.median.into());
            // A measurement gets better until its backlog is gone.
            if let Some(known) = capacity.filter(|known| now.since(known.at) >= COMPLETE / 2)
                && let Some(list) = &mut self.list
                && list.last().is_some_and(|last| last.speed_after.is_none() && known.at > last.ended)
                && let Some(last) = Arc::make_mut(list).last_mut()
            {
                last.speed_after = Some(known.median.into());
            }
        }
        self.list.clone()
    }

    fn search(&mut self, history: &GroupHistory<'_>, now: Wall) {
        let mut list = self.list.as_deref().map_or_default(|list| list[..self.closed].to_vec());
        let changes = history.unmeasured_changes_since(Wall::default()).into_iter().filter(Change::is_deployment);
        let found = changes.filter_map(|change| Deployment::of_change(change, &history.rebalances.list));
        for mut new in found.chain(restarts_of_static_members(history)) {
            if list.iter().all(|known| !known.overlaps(&new)) {
                // The speed of today says nothing about a rollout that only the coordinator log shows.
                let is_recent = now.since(new.ended) <= MAX_GAP_WITHIN_ROLLOUT + COMPLETE;
                let open = self.list.iter().flat_map(|list| &list[self.closed..]).find(|open| open.overlaps(&new));
                new.speed_before =
                    open.map_or(if is_recent { self.speed_at_rest } else { None }, |open| open.speed_before);
                list.push(new);
            }
        }
        for deployment in list.iter_mut().filter(|deployment| deployment.peak_lag.is_none()) {
            deployment.peak_lag = peak_lag(deployment, history);
        }
        list.sort_by_key(|deployment| deployment.began);
        list.drain(..list.len().saturating_sub(MAX_DEPLOYMENTS_PER_GROUP));
        self.closed = list.partition_point(|deployment| now.since(deployment.ended) > MAX_GAP_WITHIN_ROLLOUT);
        self.list = (!list.is_empty()).then(|| Arc::new(list));
    }
}

fn peak_lag(deployment: &Deployment, history: &GroupHistory<'_>) -> Option<u64> {
    let [from, until] =
        [deployment.began, deployment.ended.plus(COMPLETE)].map(|at| history.monitoring_started_at.when(at));
    let mut lags = history.backlog_history.lags().peekable();
    lags.peek().filter(|(first, _)| *first <= from)?;
    lags.filter(|(at, _)| (from..=until).contains(at)).filter_map(|(_, lag)| lag.try_into().ok()).max()
}

/// The times at which static members came back under new ids, newest first, with their instance ids if those are known.
fn static_restarts<'a>(history: &GroupHistory<'a>) -> impl Iterator<Item = (Wall, Option<&'a Name>)> {
    history.rebalances.side.iter().filter_map(|event| match &event.what {
        GroupEventKind::StaticRestarted(who) => {
            Some((event.wall, who.as_ref().and_then(|who| who.instance_id.as_ref())))
        }
        _ => None,
    })
}

fn last_static_restart(history: &GroupHistory<'_>) -> Option<Wall> {
    static_restarts(history).next().map(|(at, _)| at)
}

/// Static members are replaced without a rebalance. One that restarts again and again is no rollout.
fn restarts_of_static_members(history: &GroupHistory<'_>) -> Vec<Deployment> {
    let restarts: Vec<_> = static_restarts(history).collect();
    let series = restarts.chunk_by(|newer, older| newer.0.since(older.0) <= MAX_GAP_WITHIN_ROLLOUT);
    let is_rollout = |series: &&[(Wall, Option<&Name>)]| {
        let is_first = |(index, (_, id)): (usize, &(Wall, Option<&Name>))| {
            id.is_none() || series[..index].iter().all(|(_, other)| other != id)
        };
        series.len() >= history.member_count.max(1) && series.iter().enumerate().all(is_first)
    };
    let deployment = |series: &[(Wall, _)]| Deployment {
        began: series[series.len() - 1].0,
        ended: series[0].0,
        members: series.len(),
        ..Deployment::default()
    };
    series.filter(is_rollout).map(deployment).collect()
}
