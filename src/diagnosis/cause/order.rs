//! Decides why a group is in trouble, by trying the remedies in a fixed order. The first one that applies is the cause:
//! a shared cause, an observed one, an inferred one, or else "unknown". To add a cause, add it to one of the lists
//! here.

use super::disturbance::{did_bottleneck_join_before_rebalance, may_be_rolling_out, pending_disturbance};
use super::remedies::{
    assignment, capacity, checking, departures, late_start, losses, members, observed, offsets, own_limit, partitions,
    producers, recurring, restarted, retention, shared, slowness, stop_timing, stopped, unexplained, unproven_load,
    waiting,
};
use super::{Advice, Case, Found, Remedy, RequiredData, SupportingFactKind, catalog};
use crate::diagnosis::plan::PlannedChange;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::FREQUENT_REBALANCES_PER_HOUR;
use crate::diagnosis::verdict::rules;
use crate::model::Name;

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
    (&catalog::AWAIT_EFFECT, checking::await_owners_of_new_partitions),
];

/// The remedies that take a rebalance for a passing event. None is a cause while the rebalances recur.
const WAITS_FOR_REBALANCE: [&Remedy; 5] = [
    &catalog::AWAIT_EFFECT,
    &catalog::BACKLOG_DRAINING,
    &catalog::BLOCKED_REBALANCE,
    &catalog::PARTITION_HANDOVER,
    &catalog::RESTORING_STATE_STORES,
];

/// Causes that lagtop infers from offsets and rates. They are tried if no observed cause applies.
const INFERRED_CAUSES: &[RemedyWithDetector] = &[
    (&catalog::FETCH_QUOTA, stopped::fetch_quota),
    (&catalog::REPEATING_MEMBERS, stop_timing::all_stopped_at_once),
    (&catalog::STUCK_RECORD, offsets::stuck_record),
    (&catalog::SILENT_MEMBERS, stopped::silent_members),
    (&catalog::PARTITION_LEFT_BEHIND, offsets::commit_keeps_returning),
    (&catalog::PARTITION_LEFT_BEHIND, offsets::partition_left_behind),
    // What needs no action comes next, because a needless restart or rebalance slows a group down.
    (&catalog::LONG_BATCH, waiting::wait_for_fetched_batch),
    (&catalog::WAITS_ON_PURPOSE, waiting::waits_on_purpose),
    (&catalog::BACKLOG_DRAINING, waiting::wait_for_drain),
    (&catalog::AWAIT_EFFECT, checking::await_effect),
    (&catalog::WHERE_TO_LOOK, unexplained::rare_commits_at_log_end),
    (&catalog::SILENT_SINCE_START, late_start::silent_since_start),
    (&catalog::WHERE_TO_LOOK, unexplained::sole_lagging_member_not_committing),
];

/// Causes for members that have become slower or fewer. They are tried after [`INFERRED_CAUSES`].
const SLOWDOWN_CAUSES: &[RemedyWithDetector] = &[
    // First what more members would not cure, unless members were seen to go.
    (&catalog::SHARED_BOTTLENECK, slowness::advise_on_ineffective_scale_out),
    (&catalog::MORE_MEMBERS, capacity::advise_restoring_lost_members),
    (&catalog::COSTLY_RECORDS, slowness::topic_with_slow_records),
    (&catalog::SLOW_DEPLOYMENT, slowness::slow_deployment),
    (&catalog::COSTLY_RECORDS, slowness::partition_with_slow_records),
    (&catalog::WHERE_TO_LOOK, slowness::ambiguous_slow_member),
    (&catalog::SLOW_MEMBER, slowness::slow_member),
    (&catalog::WHERE_TO_LOOK, slowness::slow_replacement),
    (&catalog::SHARED_BOTTLENECK, slowness::all_members_slowed),
    (&catalog::SHARED_BOTTLENECK, late_start::group_reads_less),
    (&catalog::WHERE_TO_LOOK, late_start::member_reads_less),
    (&catalog::WHERE_TO_LOOK, unexplained::overload_or_slowdown),
];

/// Causes for members that receive more than they can read. They are tried after [`SLOWDOWN_CAUSES`].
const OVERLOAD_CAUSES: &[RemedyWithDetector] = &[
    (&catalog::HOT_PARTITION, own_limit::partition_at_its_throughput_limit),
    (&catalog::HOT_PARTITION, partitions::hot_partition),
    (&catalog::WHERE_TO_LOOK, unexplained::advise_on_unknown_reset_policy),
    // The cheapest cure comes first.
    (&catalog::SKEWED_LAG, assignment::skewed_lag),
    (&catalog::SMALL_TOPICS_LEAVE_MEMBERS_IDLE, assignment::advise_on_idle_members_in_overload),
    (&catalog::SKEWED_LAG, capacity::more_members_against_skew),
    (&catalog::AWAIT_EFFECT, checking::await_input_in_new_partitions),
    (&catalog::MORE_MEMBERS, capacity::more_members),
];

/// The remedies that lagtop tries after a disturbance such as a rebalance, until the members have committed again.
/// They avoid the speeds of single members, which are unreliable until then.
const REMEDIES_SOON_AFTER_DISTURBANCE: &[RemedyWithDetector] = &[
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
        let infer = |candidates| self.first_applicable_cause(candidates, CauseProvenance::Inferred);
        if self.judgement.severity > Severity::Warn && self.is_recovering() {
            return infer(REMEDIES_SOON_AFTER_DISTURBANCE);
        }
        let mut step = match pending_disturbance(self) {
            Some(_) => infer(REMEDIES_SOON_AFTER_DISTURBANCE)?,
            None => infer(INFERRED_CAUSES).or_else(|| self.cause_of_slowness())?,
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
        let Some(cause) =
            self.cause_of_slowness().filter(|cause| lasting.iter().any(|remedy| cause.is_from_remedy(remedy)))
        else {
            return Some(step);
        };
        if !may_be_rolling_out(self) {
            return Some(cause);
        }
        step.found = step.found.with_figure("cause", &Name::new(cause.remedy));
        step.found.cause_before_rebalance = Some(Box::new(cause));
        Some(step)
    }

    fn cause_of_slowness(&self) -> Option<Advice> {
        let infer = |candidates| self.first_applicable_cause(candidates, CauseProvenance::Inferred);
        infer(SLOWDOWN_CAUSES).or_else(|| {
            let cause = infer(OVERLOAD_CAUSES)?;
            let is_costly = [catalog::HOT_PARTITION, catalog::SKEWED_LAG, catalog::MORE_MEMBERS]
                .iter()
                .any(|remedy| cause.is_from_remedy(remedy));
            Some(if is_costly { unproven_load::check_before_cure(self, cause) } else { cause })
        })
    }

    fn first_applicable_cause(&self, candidates: &[RemedyWithDetector], provenance: CauseProvenance) -> Option<Advice> {
        let is_futile = |advice: &Advice| {
            self.rebalances.is_in_rhythm && WAITS_FOR_REBALANCE.iter().any(|remedy| advice.is_from_remedy(remedy))
        };
        let mut cause =
            self.applicable_advice(candidates).find(|advice| !advice.is_secondary() && !is_futile(advice))?;
        let provenance =
            if cause.is_from_remedy(&catalog::WHERE_TO_LOOK) { CauseProvenance::Unknown } else { provenance };
        cause.found.cause_provenance.get_or_insert(provenance);
        Some(cause)
    }

    /// Returns the advice of each listed remedy that applies to the group. If the group is behind or in trouble, advice
    /// that is unrelated to the reason for its verdict is marked as secondary.
    fn applicable_advice(&self, candidates: &[RemedyWithDetector]) -> impl Iterator<Item = Advice> {
        let needs_answer = self.judgement.severity <= Severity::Warn || self.judgement.verdict == Verdict::CatchingUp;
        let reason = if needs_answer { self.rule_behind_verdict() } else { None };
        let ready = candidates.iter().filter(|(remedy, _)| match remedy.required_data {
            RequiredData::Facts => true,
            RequiredData::Speeds => self.are_speeds_known,
            RequiredData::Rates => self.is_watched_long_enough,
        });
        ready.filter_map(move |(remedy, find)| {
            let mut found = shared::adjust_for_shared_cause(self, remedy, find(self)?)?;
            found.is_secondary |= reason.is_some_and(|reason| !remedy.addressed_rules.contains(reason));
            Some(Advice { remedy: remedy.name, source: remedy.source, found })
        })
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
