//! What came of a fix, from the phases of the group's members.

use std::time::Duration;

use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::evidence::{Drain, PaceChange};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::{Finding, Position, Reason};
use crate::model::figures::{and_more, rate};

/// After a change that works, another one must save this much. It takes a rollout, and its forecast may be off.
const MIN_TIME_SAVED_BY_SECOND_CHANGE: Duration = Duration::from_secs(180);

impl ExplainedGroup {
    pub(super) fn is_behind(&self) -> bool {
        // A skip is LAGGING too, but leaves no backlog.
        let is_skip = |finding: &Finding| {
            matches!(finding.reason, Reason::Position(Position::Skipped { .. } | Position::MaybeSkipped { .. }))
        };
        let has_only_skipped = self.judgement.lead().is_some_and(is_skip)
            && self.judgement.reasons.iter().all(|finding| finding.severity > Severity::Warn || is_skip(finding));
        matches!(self.judgement.verdict, Verdict::Lagging | Verdict::CatchingUp) && !has_only_skipped
    }

    /// Whether the group has late members, and each has been recovering for a minute.
    pub(super) fn is_recovery_confirmed(&self) -> bool {
        let mut late = self.late_members().peekable();
        late.peek().is_some()
            && late.all(|member| {
                let progress = self.member_progress(member);
                progress.recovers_in_time && progress.is_recovery_confirmed
            })
    }

    /// Whether a change in this incident makes the backlog drain, and a further one, which would drain it in `after`,
    /// saves too little.
    pub(crate) fn is_second_change_needless(&self, after: Drain) -> bool {
        let (Drain::In(now), Drain::In(after)) = (self.drain_at_present_rates(), after) else { return false };
        self.changes.last().is_some_and(|change| change.is_in_open_incident)
            && self.late_members().all(|member| self.member_progress(member).recovers_in_time)
            && now < after + MIN_TIME_SAVED_BY_SECOND_CHANGE
    }

    /// The first late member of a group that is behind whose pace has only just changed.
    pub(super) fn member_with_new_pace(&self) -> Option<usize> {
        if !self.is_behind() {
            return None;
        }
        self.late_members().find(|member| self.member_progress(*member).is_pace_new)
    }

    /// `billing-1 reads 50/s, up from 17/s`, if late members have sped up or commit again.
    pub(crate) fn describe_pace_change(&self) -> Option<String> {
        let mut changed =
            self.late_members().filter_map(|member| Some((member, self.member_progress(member).pace_change?)));
        let (first, change) = changed.next()?;
        let member = &self.members[first];
        let who = format!("{}{}", member.name(), and_more(changed.count()));
        Some(match (change, member.rates.consumed) {
            (PaceChange::Faster(before), Some(now)) => {
                format!("{who} sped up, from {} to {}", rate(before.into()), rate(now.per_second))
            }
            _ => format!("{who} began to commit again"),
        })
    }
}
