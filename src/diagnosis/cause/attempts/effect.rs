//! Whether a group recovers, from the phases of its members.

use std::time::Duration;

use crate::diagnosis::cause::figures::NewPace;
use crate::diagnosis::cause::lag_rise::RiseCause;
use crate::diagnosis::cause::symptoms::stop::MemberSilence;
use crate::diagnosis::cause::{Case, ExplainedGroup, RateChange};
use crate::diagnosis::evidence::{Drain, PaceChange};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{COMPLETE, RATE_RISE_FACTOR};
use crate::diagnosis::verdict::Distance::{Behind, BehindBy};
use crate::diagnosis::verdict::{Finding, Position, Reason, rules};
use crate::model::At;

/// After a change that works, another one must save this much. It takes a rollout, and its forecast may be off.
const MIN_TIME_SAVED_BY_SECOND_CHANGE: Duration = Duration::from_secs(180);

impl ExplainedGroup {
    pub(in crate::diagnosis::cause) fn is_behind(&self) -> bool {
        // A skip is LAGGING too, but leaves no backlog.
        let is_skip = |finding: &Finding| {
            matches!(finding.reason, Reason::Position(Position::Skipped { .. } | Position::MaybeSkipped { .. }))
        };
        let has_only_skipped = self.judgement.lead().is_some_and(is_skip)
            && self.judgement.reasons.iter().all(|finding| finding.severity > Severity::Warn || is_skip(finding));
        matches!(self.judgement.verdict, Verdict::Lagging | Verdict::CatchingUp) && !has_only_skipped
    }

    /// Whether the group has late members, and each has been recovering for a minute.
    pub(in crate::diagnosis::cause) fn is_recovery_confirmed(&self) -> bool {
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
    pub(in crate::diagnosis::cause) fn member_with_new_pace(&self) -> Option<usize> {
        if !self.is_behind() {
            return None;
        }
        self.late_members().find(|member| self.member_progress(*member).is_pace_new)
    }

    /// `None` unless late members have sped up or commit again.
    pub(crate) fn new_pace(&self) -> Option<NewPace> {
        let mut changed =
            self.late_members().filter_map(|member| Some((member, self.member_progress(member).pace_change?)));
        let (first, change) = changed.next()?;
        let member = &self.members[first];
        let speed = match (change, member.rates.consumed) {
            (PaceChange::Faster(before), Some(now)) => Some(RateChange { before: before.into(), now: now.per_second }),
            _ => None,
        };
        Some(NewPace { who: member.name(), others: changed.count(), speed })
    }
}

impl Case<'_> {
    /// Whether the group needs nothing but time.
    pub(in crate::diagnosis::cause) fn is_recovering(&self) -> bool {
        // The rates of the members that still work must not make a stop or a rebalance look like a recovery.
        let is_interrupted = self.has_stopped() || self.judgement.verdict == Verdict::Rebalancing;
        !is_interrupted && is_draining(self)
    }
}

/// Whether the members recover, and the backlog is expected to be gone within `--drain-within` or has no drain time yet.
fn is_draining(case: &Case<'_>) -> bool {
    let mut behind = case.member_speeds.lagging_owners().peekable();
    // The verdict also speaks for consumers that assign themselves, and the members' phases for records that are not
    // late yet. After a reset, the group reads old records on purpose, so waiting for its commits is safe.
    let recovers = case.judgement.verdict == Verdict::CatchingUp
        || (behind.peek().is_some() && behind.all(|owner| case.member_progress(owner.member_index).recovers_in_time))
        || case.lag_rise.as_ref().is_some_and(|rise| rise.cause == RiseCause::Rewind);
    let is_in_time = match (case.forecast.drain_time, case.judgement.lead().map(|lead| lead.reason)) {
        (Drain::In(time), _) => time <= case.context.target_drain_time || is_drain_time_premature(case),
        // What is seen to grow does not drain, whatever the rates promise.
        (Drain::Never, _)
        | (_, Some(Reason::Distance(Behind { growing: true, .. } | BehindBy { growing: true, .. }))) => false,
        _ => true,
    };
    // One member that falls silent while it alone is behind may hang. Several are more likely in long batches, and the
    // causes that come after this one would mistake them for slow.
    let may_hang = || {
        case.members.iter().any(|member| member.is_silent(&case.partitions))
            && MemberSilence::of_sole_late_member(case).is_some()
    };
    recovers
        && is_in_time
        && !may_hang()
        && case.member_speeds.is_group_behind
        && case.finding_and_worst_partition(&rules::STEADILY_BEHIND).is_none()
}

/// Whether a recovery is too fresh for its drain time to justify a costly step. That time rests on the difference of two
/// rates, so it is far rougher than either. It is also outdated if a member already reads more than its capacity.
fn is_drain_time_premature(case: &Case<'_>) -> bool {
    let has_sped_up = |member: &MemberView| {
        let speeds = member.capacity.zip(member.rates.consumed);
        speeds.is_some_and(|(capacity, throughput)| throughput.per_second > RATE_RISE_FACTOR * capacity)
    };
    // The history before the start counts as watched, but the speeds are measured anew.
    let has_just_started = !case.is_watched_long_enough || case.context.monotonic_now.since(At(0)) < COMPLETE;
    case.judgement.verdict == Verdict::CatchingUp && (has_just_started || case.members.iter().any(has_sped_up))
}
