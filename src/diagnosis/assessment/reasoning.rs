//! Why a group has its severity. Screens, alerts and advice read this from the group's view.

use std::sync::Arc;
use std::time::Duration;

use super::excuse::{Excuses, GrantedExcuse};
use super::input::ProducerSilence;
use super::{FloorFinding, Lateness, PageReason, SeverityReason, UnreadRecords};
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::learned::saved::VanishedBacklog;
use crate::diagnosis::evidence::ledger::Ledger;
use crate::diagnosis::evidence::logs::inflow::ProducerStop;
use crate::diagnosis::evidence::recovery::Recovery;
use crate::diagnosis::evidence::{NoDrain, TimeLagLimit};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::{Distance, Readers, Reason};
use crate::model::At;

/// The reasoning behind a group's severity in one poll.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct SeverityReasoning {
    /// The index of the partition that is most late. `time_lag_limit` and `lateness` describe this partition.
    pub most_late_partition: Option<usize>,
    pub time_lag_limit: TimeLagLimit,
    pub lateness: Lateness,
    pub excuses: Excuses,
    /// The deadline by which the backlog should have drained, if that deadline has passed.
    pub missed_drain_deadline: Option<At>,
    /// The indexes of the partitions that exceed the limit which the user set for this group.
    pub partitions_over_user_set_limit: Box<[usize]>,
    pub recovery: Recovery,
    /// The unread records in partitions without a commit. No lag includes them, but `lagtop check` counts them.
    pub records_without_commit: Option<UnreadRecords>,
    pub severity_reason: SeverityReason,
    /// Why no assignment of the group has a drain time, if that is so.
    pub no_drain: Option<NoDrain>,
    /// The backlogs that disappeared unread, and keep the group critical.
    pub vanished_backlogs: Box<[VanishedBacklog]>,
    /// What the group has passed without reading; `None` if that is nothing, as for nearly all groups.
    pub ledger: Option<Arc<Ledger>>,
    /// Set if one of the group's topics stopped receiving records, even if that did not decide the severity.
    pub producer_stop: Option<Arc<ProducerStop>>,
    /// The group's severity and verdict in the last poll whose lags were not stale.
    pub last_fresh_severity_and_verdict: Option<(Severity, Verdict)>,
}

impl SeverityReasoning {
    /// How long the group's topics have received no record, if that silence decided the severity.
    pub(crate) fn reported_time_without_new_records(&self) -> Option<Duration> {
        match self.severity_reason {
            SeverityReason::Silence(ProducerSilence { duration: lasting, .. })
            | SeverityReason::InputStopped(lasting) => Some(lasting),
            _ => None,
        }
    }
}

impl AssessedGroup {
    /// Whether the group pages because a recovery missed its forecast, and the lost ground is not regained.
    pub(crate) fn has_failed_recovery(&self) -> bool {
        self.judgement.severity == Severity::Critical && self.severity_assessment().recovery.pages_for_failure()
    }

    /// Whether the group is critical only because it has yet to get on time, and not for a stop or a growing backlog.
    pub(crate) fn is_critical_only_until_on_time(&self) -> bool {
        matches!(
            self.severity_assessment().severity_reason,
            SeverityReason::Page(PageReason::NotOnTimeSoon | PageReason::Floor(FloorFinding::NoBetter))
        )
    }

    /// The reasons why the group's late records raise no warning. Empty if the group is a warning or critical anyway.
    pub(crate) fn lateness_excuses(&self) -> &[GrantedExcuse] {
        if self.judgement.severity > Severity::Warn { &self.severity_assessment().excuses.granted } else { &[] }
    }

    /// The reason why the group's oldest unread record raises no warning, although it is late.
    pub(crate) fn excuse_for_oldest_unread_record(&self) -> Option<&GrantedExcuse> {
        self.lateness_excuses().iter().max_by_key(|granted| granted.unread_records.oldest_record_age.at_least())
    }

    /// The reason why the group's late records are accepted, if a summary should show it. That is the case when the
    /// first finding would call the group fine without mentioning those records.
    pub(crate) fn excuse_to_show_in_summary(&self) -> Option<&GrantedExcuse> {
        let hides_wait = match self.judgement.lead()?.reason {
            Reason::Distance(Distance::CaughtUp | Distance::InFlight { .. } | Distance::Within { .. })
            | Reason::Uncommitted(_)
            | Reason::Unreadable(_)
            | Reason::Unused(_)
            | Reason::Readers(Readers::Standalone) => true,
            Reason::Readers(Readers::NoMembers { lag, .. }) => lag.count == 0,
            _ => false,
        };
        if hides_wait { self.excuse_for_oldest_unread_record() } else { None }
    }
}
