//! What the monitor remembers about a group between snapshots.

use super::events::Reported;
use super::group::pairing::LatePartitions;
use super::rest::Rest;
use crate::assessment::Remembered;
use crate::cause::Disturbance;
use crate::cause::lag_rise::FlowHistory;
use crate::cause::what_changed::Coordinators;
use crate::evidence::Tracker;
use crate::evidence::learned::saved::LastInput;
use crate::model::{At, Name, Wall};
use crate::plan::HeldFigures;
use crate::plan::basis::consumers::Experience;
use crate::rank::{Severity, Verdict};
use crate::tuning::PAGES_AFTER;
use crate::verdict::incident::Incidents;
use crate::view::lag_curve::LagCurve;
use crate::view::standing::VerdictSince;

#[derive(Debug, Clone, Default)]
pub(super) struct GroupMemory {
    pub lags: LagCurve,
    /// When the description was last checked for rebalances.
    pub polled: Option<At>,
    /// Its first poll that was no replay.
    pub first_watched: Option<At>,
    pub flow: FlowHistory,
    pub coordinators: Coordinators,
    pub late: LatePartitions,
    pub tracker: Tracker,
    pub incidents: Incidents,
    pub disturbed: Option<(Wall, Disturbance)>,
    pub last_input: Option<LastInput>,
    /// The topics whose last listener left without a deployment. The rebalance that shows this may be forgotten first.
    pub lost_listeners: Vec<Name>,
    /// Where a backfill began.
    pub lived_since: Option<At>,
    /// It had its first look under an earlier selection. A collector sends the past again for each new one.
    pub predates_selection: bool,
    pub standing: VerdictSince,
    /// Its severity and verdict when its lags were last fresh.
    pub fresh_rank: Option<(Severity, Verdict)>,
    pub events: Reported,
    pub plan: Option<HeldFigures>,
    pub experience: Experience,
    pub rest: Option<Box<Rest>>,
}

impl GroupMemory {
    pub(super) fn for_assessment(&mut self) -> Remembered<'_> {
        Remembered {
            incidents: &mut self.incidents,
            last_input: &mut self.last_input,
            fresh_rank: &mut self.fresh_rank,
            resumed_incident: self.tracker.learned.resumed.as_ref().and_then(|saved| saved.incident),
        }
    }

    /// The incident that was open when the process before this one last read the group, and when that was.
    pub(super) fn resumed_incidents(&self, started: Option<Wall>) -> Option<(At, Incidents)> {
        let (saved, started) = self.tracker.learned.resumed.as_deref().zip(started)?;
        Some((started.when(saved.seen), Incidents::resume(saved, started)?))
    }

    /// Whether an incident is open that may have paged. At a first look, a dormant group seems to be in trouble until the
    /// coordinator log has shown when it was last used, so a young incident and the replayed past do not count.
    pub(super) fn has_lasting_incident(&self, now: At) -> bool {
        let Some(open) = self.incidents.open() else { return false };
        let is_resumed = self.tracker.learned.resumed.as_ref().is_some_and(|saved| saved.incident.is_some());
        let watched_since = self.first_watched.filter(|_| !is_resumed).map_or(open.began, |at| at.max(open.began));
        (is_resumed || self.first_watched.is_some()) && now.since(watched_since) >= PAGES_AFTER
    }
}
