//! What the monitor remembers about a group between snapshots.

use super::events::EventReporter;
use super::group::pairing::LatePartitions;
use super::rest::RestingGroup;
use crate::assessment::AssessmentMemory;
use crate::cause::Disturbance;
use crate::cause::lag_rise::FlowHistory;
use crate::cause::what_changed::Coordinators;
use crate::evidence::Tracker;
use crate::evidence::learned::saved::LastInput;
use crate::model::{At, Name, Wall};
use crate::plan::StablePlanInputs;
use crate::plan::basis::consumers::ConsumerObservations;
use crate::rank::{Severity, Verdict};
use crate::tuning::PAGES_AFTER;
use crate::verdict::incident::Incidents;
use crate::view::VerdictSince;
use crate::view::lag_curve::LagCurve;

/// What the monitor remembers about one group between snapshots.
#[derive(Debug, Clone, Default)]
pub(super) struct GroupMemory {
    pub lag_curve: LagCurve,
    /// The time of the newest group description that was checked for rebalances.
    pub rebalances_checked_at: Option<At>,
    /// When lagtop first polled the group live. Replays of the group's past commits do not count.
    pub first_live_poll: Option<At>,
    pub flow_history: FlowHistory,
    pub coordinators: Coordinators,
    pub late_partitions: LatePartitions,
    pub tracker: Tracker,
    pub incidents: Incidents,
    pub last_disturbance: Option<(Wall, Disturbance)>,
    pub last_input: Option<LastInput>,
    /// The topics whose last consumer has left, other than for a redeployment. They are stored here because the
    /// rebalance that shows the departure may drop out of the history.
    pub topics_without_consumer: Vec<Name>,
    /// The start of the lag history that lagtop reconstructed from past commits; `None` if it reconstructed none.
    pub backfilled_since: Option<At>,
    /// Whether lagtop had already read the group before the user last changed which groups are watched. The collector
    /// resends past commits after each such change, and this group's commits need no second replay.
    pub predates_selection: bool,
    pub verdict_since: VerdictSince,
    /// The group's severity and verdict at the last time that its lag data was up to date.
    pub rank_before_stale: Option<(Severity, Verdict)>,
    pub event_reporter: EventReporter,
    pub plan_figures: Option<StablePlanInputs>,
    pub experience: ConsumerObservations,
    /// The group's last offsets, stored while it has no members and no new commits. With them, a poll can update the
    /// group's lags without computing a new verdict.
    pub rest: Option<Box<RestingGroup>>,
}

impl GroupMemory {
    pub(super) fn for_assessment(&mut self) -> AssessmentMemory<'_> {
        AssessmentMemory {
            incidents: &mut self.incidents,
            last_input: &mut self.last_input,
            last_rank_with_fresh_lags: &mut self.rank_before_stale,
            resumed_incident: self.tracker.learned.resumed.as_ref().and_then(|saved| saved.incident),
        }
    }

    /// From the state that an earlier run of lagtop saved: when that run last read the group, and the incident that was
    /// open then. `started` is the wall-clock time at which this run started.
    pub(super) fn resumed_incidents(&self, started: Option<Wall>) -> Option<(At, Incidents)> {
        let (saved, started) = self.tracker.learned.resumed.as_deref().zip(started)?;
        Some((started.when(saved.seen), Incidents::resume(saved, started)?))
    }

    /// Whether the group has an incident that has been open for long enough to have paged someone. Reconstructed
    /// history does not count, because an unused group seems to have a problem until `__consumer_offsets` shows its
    /// last use.
    pub(super) fn has_lasting_incident(&self, now: At) -> bool {
        let Some(open) = self.incidents.open() else { return false };
        let is_resumed = self.tracker.learned.resumed.as_ref().is_some_and(|saved| saved.incident.is_some());
        let watched_since = match self.first_live_poll {
            Some(at) if !is_resumed => at.max(open.began),
            _ => open.began,
        };
        (is_resumed || self.first_live_poll.is_some()) && now.since(watched_since) >= PAGES_AFTER
    }
}
