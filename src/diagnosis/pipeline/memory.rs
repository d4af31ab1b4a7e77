//! What the monitor remembers about a group between snapshots.

use super::events::EventReporter;
use super::pairing::CommitAndEndOffsetPairing;
use super::rest::InactiveGroupOffsets;
use crate::diagnosis::assessment::{AssessmentMemory, Floor, VanishedBacklogs, VerdictSince};
use crate::diagnosis::cause::CauseMemory;
use crate::diagnosis::evidence::history::BacklogHistory;
use crate::diagnosis::evidence::learned::saved::LastProducedRecord;
use crate::diagnosis::evidence::{HiddenTopic, Tracker};
use crate::diagnosis::forecast::{ConsumerObservations, HeadroomMemory};
use crate::diagnosis::plan::PlanMemory;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::PAGES_AFTER;
use crate::diagnosis::verdict::incident::Incidents;
use crate::model::{At, Name, Wall};

/// What the monitor remembers about one group between snapshots.
#[derive(Debug, Clone, Default)]
pub(crate) struct GroupMemory {
    /// The time of the newest group description that was checked for rebalances.
    pub rebalances_checked_at: Option<At>,
    /// When lagtop first polled the group live. Replays of the group's past commits do not count.
    pub first_live_poll_at: Option<At>,
    pub commit_and_end_offset_pairing: CommitAndEndOffsetPairing,
    pub evidence_tracker: Tracker,
    pub incidents: Incidents,
    pub backlog_history: BacklogHistory,
    pub floor: Floor,
    pub vanished_backlogs: VanishedBacklogs,
    pub hidden_topics: Vec<HiddenTopic>,
    pub last_produce_activity: Option<LastProducedRecord>,
    /// The topics that have lost a listener, as opposed to a place in a subscription. They are stored here because the
    /// rebalance that shows the departure may drop out of the history.
    pub topics_without_consumer: Vec<Name>,
    /// The start of the lag history that lagtop reconstructed from past commits; `None` if it reconstructed none.
    pub backfilled_since: Option<At>,
    /// Whether lagtop had already read the group before the user last changed which groups are watched. The collector
    /// resends past commits after each such change, and this group's commits need no second replay.
    pub was_read_before_selection_changed: bool,
    pub verdict_since: VerdictSince,
    /// The group's severity and verdict at the last time that its lag data was up to date.
    pub verdict_before_data_went_stale: Option<(Severity, Verdict)>,
    pub event_reporter: EventReporter,
    pub plan: PlanMemory,
    pub consumer_observations: ConsumerObservations,
    pub headroom: HeadroomMemory,
    pub cause: CauseMemory,
    /// The group's last offsets, stored while it has no members and no new commits. With them, a poll can update the
    /// group's lags without computing a new verdict.
    pub inactive_group_offsets: Option<Box<InactiveGroupOffsets>>,
}

impl GroupMemory {
    /// Makes the next poll judge the group, even if it rests.
    pub(crate) fn require_verdict(&mut self) {
        self.inactive_group_offsets = None;
    }

    pub(crate) fn for_assessment(&mut self) -> AssessmentMemory<'_> {
        AssessmentMemory {
            incidents: &mut self.incidents,
            verdict_since: &mut self.verdict_since,
            backlog_history: &mut self.backlog_history,
            floor: &mut self.floor,
            vanished_backlogs: &mut self.vanished_backlogs,
            ledger: &self.evidence_tracker.ledger,
            hidden_topics: &self.hidden_topics,
            last_produced_record: &mut self.last_produce_activity,
            last_fresh_severity_and_verdict: &mut self.verdict_before_data_went_stale,
            incident_from_state_file: self
                .evidence_tracker
                .learned
                .state_before_restart
                .as_ref()
                .and_then(|saved| saved.incident),
        }
    }

    /// From the state that an earlier run of lagtop saved: when that run last read the group, and the incident that was
    /// open then. `started` is the wall-clock time at which this run started.
    pub(crate) fn incidents_from_previous_process(&self, started: Option<Wall>) -> Option<(At, Incidents)> {
        let (saved, started) = self.evidence_tracker.learned.state_before_restart.as_deref().zip(started)?;
        Some((started.when(saved.seen), Incidents::restore_from_saved(saved, started)?))
    }

    /// Whether the group has an incident that has been open for long enough to have paged someone. Reconstructed
    /// history does not count, because an unused group seems to have a problem until `__consumer_offsets` shows its
    /// last use.
    pub(crate) fn has_incident_old_enough_to_page(&self, now: At) -> bool {
        let Some(open) = self.incidents.open_incident() else { return false };
        let is_resumed =
            self.evidence_tracker.learned.state_before_restart.as_ref().is_some_and(|saved| saved.incident.is_some());
        let watched_since = match self.first_live_poll_at {
            Some(at) if !is_resumed => at.max(open.began),
            _ => open.began,
        };
        (is_resumed || self.first_live_poll_at.is_some()) && now.since(watched_since) >= PAGES_AFTER
    }
}
