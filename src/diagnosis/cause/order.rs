//! Puts a group's advice together. What Kafka reported comes first, then a reason to wait, then [the table](super::table)
//! of inferred causes, and otherwise the cause is unknown. Losses, other faults and tips are listed beside the cause.

use super::disturbance::{did_bottleneck_join_before_rebalance, may_be_rolling_out, pending_disturbance};
use super::remedies::{
    assignment, checking, departures, losses, members, observed, offsets, partitions, producers, recurring, restarted,
    retention, shared, slowness, stop_timing, stopped, unexplained, waiting,
};
use super::symptoms::{BacklogScope, Commits, Symptoms};
use super::{Advice, Answer, Case, Found, Remedy, RequiredData, SupportingFactKind, catalog, table};
use crate::diagnosis::plan::PlannedChange;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::FREQUENT_REBALANCES_PER_HOUR;
use crate::diagnosis::verdict::rules;

/// How lagtop knows the cause of a group's trouble.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum CauseProvenance {
    Shared,
    Observed,
    Inferred,
    Unknown,
}

/// A remedy, and a function that returns its advice if the remedy applies to a group.
type RemedyWithDetector = (&'static Remedy, fn(&Case<'_>) -> Option<Found>);

/// Remedies for records that are lost or unreadable. Their advice is listed before the cause of the group's other
/// trouble.
const DATA_LOSS_REMEDIES: &[RemedyWithDetector] = &[
    (&catalog::NO_LEADER, partitions::no_leader),
    (&catalog::VANISHED_BACKLOG, losses::vanished_backlog),
    (&catalog::RETENTION, retention::retention),
    (&catalog::SKIPPED_RECORDS, losses::skipped_records),
];

/// Causes that lagtop saw directly or repeatedly. The order matters, because an earlier cause can produce the symptoms
/// of a later one: an evicted member cannot commit, so its partitions seem stuck.
const OBSERVED_CAUSES: &[RemedyWithDetector] = &[
    (&catalog::NO_INPUT, producers::no_input),
    (&catalog::OPEN_TRANSACTION, partitions::open_transaction),
    (&catalog::BROKER_TROUBLE, observed::wait_after_outage),
    (&catalog::BROKER_TROUBLE, observed::broker_trouble),
    (&catalog::SLOW_POLL, departures::slow_poll),
    (&catalog::BLOCKED_REBALANCE, observed::blocked_rebalance),
    (&catalog::SHARED_INSTANCE_ID, restarted::shared_instance_id),
    (&catalog::RESTORING_STATE_STORES, restarted::wait_for_state_restore),
    (&catalog::LONG_BATCH, departures::wait_for_long_batch),
    (&catalog::PARTITION_HANDOVER, waiting::wait_for_handover),
    (&catalog::AWAIT_EFFECT, stop_timing::wait_for_turn_after_fix),
    (&catalog::STUCK_RECORD, offsets::stuck_record_despite_disturbance),
    (&catalog::SILENT_MEMBERS, stopped::no_commits_during_rebalance_storm),
    (&catalog::COMMIT_PAST_LOG_END, offsets::commit_past_log_end),
    (&catalog::SHARED_GROUP_ID, members::shared_group_id),
    (&catalog::NO_CONSUMERS, stopped::no_consumers),
    (&catalog::SURPLUS_MEMBERS, members::blame_rebalances_on_surplus_members),
    (&catalog::NEW_TOPICS, members::blame_rebalances_on_topic_changes),
    (&catalog::CRASH_LOOP, recurring::crash_loop),
    (&catalog::AUTOSCALER, recurring::autoscaler),
    (&catalog::PARTITION_LEFT_BEHIND, offsets::commit_stuck_across_owners),
    (&catalog::PARTITION_LEFT_BEHIND, offsets::commit_keeps_returning),
    (&catalog::AWAIT_EFFECT, checking::await_new_partitions),
];

/// The remedies that take a rebalance for a passing event. None is a cause while the rebalances recur.
const WAITS_FOR_REBALANCE: [&Remedy; 5] = [
    &catalog::AWAIT_EFFECT,
    &catalog::BACKLOG_DRAINING,
    &catalog::BLOCKED_REBALANCE,
    &catalog::PARTITION_HANDOVER,
    &catalog::RESTORING_STATE_STORES,
];

/// A backlog that needs only time, and what came of the last change. These need no speed of a single member, so they also
/// hold right after a rebalance. They come before the table, because a needless step slows a group down.
const REASONS_TO_WAIT: &[RemedyWithDetector] = &[
    (&catalog::LONG_BATCH, waiting::wait_for_fetched_batch),
    (&catalog::WAITS_ON_PURPOSE, waiting::waits_on_purpose),
    (&catalog::BACKLOG_DRAINING, waiting::wait_for_drain),
    (&catalog::SHARED_BOTTLENECK, slowness::advise_on_ineffective_scale_out),
    (&catalog::SMALL_TOPICS_LEAVE_MEMBERS_IDLE, assignment::advise_on_idle_added_members),
    (&catalog::AWAIT_EFFECT, checking::await_effect),
];

/// Remedies that make rebalances rarer or cheaper. They are left out if a cause was found, so as not to distract from
/// it.
const REBALANCE_TUNING_REMEDIES: &[RemedyWithDetector] = &[
    (&catalog::SLOW_POLL, departures::slow_poll),
    (&catalog::SESSION_TIMEOUT, departures::advise_graceful_shutdown),
    (&catalog::SESSION_TIMEOUT, departures::session_timeout),
    (&catalog::AWAIT_EFFECT, checking::await_end_of_storm),
    (&catalog::RESTARTS, departures::advise_static_membership),
    (&catalog::EAGER_PROTOCOL, assignment::eager_protocol),
];

/// Faults that are listed even beside another cause.
const OTHER_FAULTS: &[RemedyWithDetector] = &[
    (&catalog::NO_INPUT, producers::no_input),
    (&catalog::COMMIT_PAST_LOG_END, offsets::commit_past_log_end),
    (&catalog::OPEN_TRANSACTION, partitions::open_transaction),
    (&catalog::SHARED_GROUP_ID, members::shared_group_id),
    (&catalog::COMMITS_NOTHING, offsets::commits_nothing),
    (&catalog::FIRST_COMMIT, offsets::partitions_without_commit),
    (&catalog::NOT_SUBSCRIBED, offsets::abandoned_topic),
];

/// Remedies for idle members. They wait until the group catches up, because stopping members may undo its cure.
const HOUSEKEEPING_REMEDIES: &[RemedyWithDetector] = &[
    (&catalog::SMALL_TOPICS_LEAVE_MEMBERS_IDLE, assignment::advise_on_idle_members),
    (&catalog::SURPLUS_MEMBERS, members::surplus_members),
];

impl Case<'_> {
    /// Returns all advice for the group, with the cause of its trouble first.
    pub(crate) fn advise(&self) -> Vec<Advice> {
        let shared =
            self.first_applicable_cause(&[(&catalog::SHARED_CAUSE, shared::shared_cause)], CauseProvenance::Shared);
        let own =
            self.first_applicable_cause(OBSERVED_CAUSES, CauseProvenance::Observed).or_else(|| self.inferred_cause());
        let has_cause = shared.is_some() || own.is_some();
        // A drain that retention cuts short is no reason to wait.
        let nears_loss = self.finding_and_worst_partition(&rules::NEAR_LOSS).is_some();
        let own = own.filter(|cause| !(nears_loss && cause.is_from_remedy(&catalog::BACKLOG_DRAINING)));
        let is_cleanly_deployed = self.has_only_rebalanced_in_one_rollout();
        let must_housekeeping_wait = has_cause && self.is_still_in_trouble();
        let mut given: Vec<Advice> =
            shared.into_iter().chain(self.applicable_advice(DATA_LOSS_REMEDIES)).chain(own).collect();
        for mut advice in self
            .applicable_advice(if has_cause { &[] } else { REBALANCE_TUNING_REMEDIES })
            .chain(self.applicable_advice(OTHER_FAULTS))
            .chain(self.applicable_advice(if must_housekeeping_wait { &[] } else { HOUSEKEEPING_REMEDIES }))
        {
            advice.found.is_secondary |= has_cause;
            advice.found.is_tuning_tip =
                is_cleanly_deployed && advice.supporting_fact_kind() == SupportingFactKind::Rebalances;
            if !given.iter().any(|earlier| makes_redundant(earlier, &advice)) {
                given.push(advice);
            }
        }
        // While a cause may still show, only housekeeping needs something to come before it.
        let may_still_show = !self.is_watched_long_enough
            || self.awaited_commit().is_some()
            || self.judgement.verdict == Verdict::Unknown;
        if given.iter().all(Advice::is_secondary) && !(may_still_show && given.is_empty()) {
            given.extend(self.first_applicable_cause(
                &[(&catalog::WHERE_TO_LOOK, unexplained::where_to_look)],
                CauseProvenance::Unknown,
            ));
        }
        for advice in &mut given {
            advice.found.append_caveats(self.program);
        }
        given.sort_by_key(|advice| (advice.is_tuning_tip(), advice.found.is_small_doubt, advice.is_secondary()));
        // A user who followed the last advice needs to know that it failed before following the next.
        if let Some((first, broken)) = given.first_mut().zip(self.missed_forecast()) {
            first.found =
                std::mem::take(&mut first.found).with_appended_sentence(&format!("The last change {broken}."));
        }
        if let Some((first, assignor)) = given.first_mut().zip(self.assignor_that_outlasted_deployment())
            && first.is_from_remedy(&catalog::SKEWED_LAG)
        {
            first.found = std::mem::take(&mut first.found).with_appended_sentence(&format!(
                "All members were replaced, and the assignor is still {assignor}. If you had set another, the \
                 application overrides it."
            ));
        }
        if let Some(first) = given.first_mut()
            && self.has_failed_recovery()
        {
            first.found = std::mem::take(&mut first.found).with_appended_sentence(
                "The last recovery failed, so the group stays critical until it has regained the lost ground.",
            );
        }
        given
    }

    /// Whether the group is healthy, and one rolling restart explains nearly all its rebalances of the last hour. The
    /// first members to join a group make a few, too.
    fn has_only_rebalanced_in_one_rollout(&self) -> bool {
        let others = |rebalances: usize| self.rebalances.frequency.per_hour.saturating_sub(rebalances);
        self.judgement.verdict == Verdict::Ok
            && self.rebalances.frequency.storm.is_none()
            && self.rolling_restart().is_some_and(|restart| others(restart.rebalances) < FREQUENT_REBALANCES_PER_HOUR)
    }

    fn inferred_cause(&self) -> Option<Advice> {
        let wait = || self.first_applicable_cause(REASONS_TO_WAIT, CauseProvenance::Inferred);
        if self.judgement.severity > Severity::Warn && self.is_recovering() {
            return wait();
        }
        let standstill = Symptoms::of_stop(self);
        let of_table = || {
            let symptoms = standstill.clone().unwrap_or_else(|| Symptoms::of_moving_commits(self));
            // A pause that one long batch could explain has only suspects, whatever its remedy is called.
            let provenance =
                if symptoms.commits == Commits::Unknown { CauseProvenance::Unknown } else { CauseProvenance::Inferred };
            self.to_cause(self.to_advice(table::look_up(self, symptoms)?)?, provenance)
        };
        let mut step = match (pending_disturbance(self), standstill.as_ref().map(|stop| (stop.commits, stop.scope))) {
            (Some(_), _) => wait()?,
            // The recovery of the other partitions does not move this commit.
            (None, Some((Commits::StandStill, _) | (Commits::Unknown, BacklogScope::Partition(_)))) => {
                of_table().or_else(wait)?
            }
            (None, _) => wait().or_else(of_table)?,
        };
        if !step.is_from_remedy(&catalog::AWAIT_EFFECT)
            || self.member_with_new_pace().is_some()
            || !did_bottleneck_join_before_rebalance(self)
        {
            return Some(step);
        }
        // These follow from input rates, the assignment and capacities. The others compare the group's output with its
        // past, and that includes the pause of the rebalance.
        let lasting = [catalog::SKEWED_LAG, catalog::MORE_MEMBERS, catalog::HOT_PARTITION, catalog::SLOW_MEMBER];
        let Some(cause) = of_table().filter(|cause| lasting.iter().any(|remedy| cause.is_from_remedy(remedy))) else {
            return Some(step);
        };
        if !may_be_rolling_out(self) {
            return Some(cause);
        }
        step.found.likelier_cause = Some(cause.remedy);
        step.found.cause_before_rebalance = Some(Box::new(cause));
        Some(step)
    }

    fn first_applicable_cause(&self, candidates: &[RemedyWithDetector], provenance: CauseProvenance) -> Option<Advice> {
        self.applicable_advice(candidates).find_map(|advice| self.to_cause(advice, provenance))
    }

    /// `None` if the advice does not explain the group's trouble.
    fn to_cause(&self, mut advice: Advice, provenance: CauseProvenance) -> Option<Advice> {
        let is_futile =
            self.rebalances.is_in_rhythm && WAITS_FOR_REBALANCE.iter().any(|remedy| advice.is_from_remedy(remedy));
        let provenance =
            if advice.is_from_remedy(&catalog::WHERE_TO_LOOK) { CauseProvenance::Unknown } else { provenance };
        advice.found.cause_provenance.get_or_insert(provenance);
        (!advice.is_secondary() && !is_futile).then_some(advice)
    }

    /// Returns the advice of each listed remedy that applies to the group.
    fn applicable_advice(&self, candidates: &[RemedyWithDetector]) -> impl Iterator<Item = Advice> {
        let ready = candidates.iter().filter(|(remedy, _)| match remedy.required_data {
            RequiredData::Facts => true,
            RequiredData::Speeds => self.are_speeds_known,
            RequiredData::Rates => self.is_watched_long_enough,
        });
        ready.filter_map(|(remedy, find)| self.to_advice((remedy, find(self)?)))
    }

    /// Advice that is unrelated to the reason for the group's verdict becomes secondary. `None` if a shared cause rules
    /// it out.
    fn to_advice(&self, (remedy, found): Answer) -> Option<Advice> {
        let mut found = shared::adjust_for_shared_cause(self, remedy, found)?;
        found.is_secondary |= self.rule_to_answer().is_some_and(|rule| !remedy.addressed_rules.contains(rule));
        Some(Advice { remedy: remedy.name, source: remedy.source, found })
    }
}

/// Whether earlier advice makes later advice redundant. No remedy is given twice, a group can have only one assignor,
/// and tuning rebalances or commits does not end evictions.
fn makes_redundant(earlier: &Advice, later: &Advice) -> bool {
    earlier.remedy == later.remedy
        || (earlier.is_from_remedy(&catalog::SLOW_POLL)
            && (later.supporting_fact_kind() == SupportingFactKind::Rebalances
                || later.is_from_remedy(&catalog::COMMITS_NOTHING)))
        || (matches!(earlier.advised_option(), Some(PlannedChange::Assignor(..)))
            && later.is_from_remedy(&catalog::SMALL_TOPICS_LEAVE_MEMBERS_IDLE))
}
