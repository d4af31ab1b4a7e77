//! Step 4 of the assessment: why a group is in trouble. The first cause that fits is the cause: a shared one, an observed
//! one, an inferred one, or else it is unknown. To add a cause, give it a row.

use super::remedies::{
    assignment, capacity, departures, members, observed, offsets, own_limit, partitions, producers, restarted,
    settling, shared, slowness, stopped, unexplained, waiting,
};
use super::{Advice, Case, Evidence, Found, Remedy, Subject};
use crate::model::Name;
use crate::plan::Change;
use crate::rank::{Severity, Verdict};

/// How lagtop knows a cause.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Provenance {
    Shared,
    Observed,
    Inferred,
    Unknown,
}

/// A remedy, and one way to find that it applies.
type Row = (&'static Remedy, fn(&Case<'_>) -> Option<Found>);

/// Records that are lost or out of reach. That is told first, whatever else is wrong.
const LOSSES: &[Row] = &[
    (&partitions::NO_LEADER, partitions::no_leader),
    (&partitions::RETENTION, partitions::retention),
    (&offsets::SKIPPED_RECORDS, offsets::skipped_records),
];

/// What was seen, or has happened again and again. An earlier one can bring about a later one: an evicted member cannot
/// commit, so its partitions look stuck.
const OBSERVED: &[Row] = &[
    (&producers::NO_INPUT, producers::no_input),
    (&partitions::OPEN_TRANSACTION, partitions::open_transaction),
    (&observed::BROKER_TROUBLE, observed::outage),
    (&observed::BROKER_TROUBLE, observed::broker_trouble),
    (&departures::SLOW_POLL, departures::slow_poll),
    (&observed::BLOCKED_REBALANCE, observed::blocked_rebalance),
    (&restarted::SHARED_INSTANCE_ID, restarted::shared_instance_id),
    (&restarted::RESTORING, restarted::restoring),
    (&departures::LONG_BATCH, departures::long_batch),
    (&waiting::HANDOVER, waiting::handover),
    (&offsets::STUCK_RECORD, offsets::stuck_again),
    (&stopped::SILENT_MEMBERS, stopped::silent_despite_rebalances),
    (&offsets::PAST_END, offsets::past_end),
    (&members::SHARED_GROUP_ID, members::shared_group_id),
    (&stopped::NO_CONSUMERS, stopped::no_consumers),
    (&members::SURPLUS_MEMBERS, members::surplus_restarts),
    (&members::NEW_TOPICS, members::new_topics),
    (&offsets::LEFT_BEHIND, offsets::left_by_each_owner),
];

/// What offsets and speeds suggest.
const INFERRED: &[Row] = &[
    (&stopped::FETCH_QUOTA, stopped::fetch_quota),
    (&offsets::STUCK_RECORD, offsets::stuck_record),
    (&stopped::SILENT_MEMBERS, stopped::silent_members),
    (&offsets::LEFT_BEHIND, offsets::left_behind),
    // What needs no action comes next, because a needless restart or rebalance slows a group down.
    (&waiting::WAITS_ON_PURPOSE, waiting::waits_on_purpose),
    (&waiting::DRAINING, waiting::draining),
    (&settling::AWAIT_EFFECT, settling::await_effect),
    (&unexplained::WHERE_TO_LOOK, unexplained::silence),
];

/// Why members that work are too slow. These follow [`INFERRED`].
const TOO_SLOW: &[Row] = &[
    // First what more members would not cure, unless members were seen to go.
    (&slowness::SHARED_LIMIT, slowness::does_not_scale),
    (&capacity::MORE_MEMBERS, capacity::lost_members),
    (&slowness::COSTLY_RECORDS, slowness::costly_topic),
    (&slowness::SLOW_DEPLOYMENT, slowness::slow_deployment),
    (&slowness::COSTLY_RECORDS, slowness::costly_partition),
    (&unexplained::WHERE_TO_LOOK, slowness::slower_without_witness),
    (&slowness::SLOW_MEMBER, slowness::slow_member),
    (&slowness::SHARED_LIMIT, slowness::slower_for_all),
    (&unexplained::WHERE_TO_LOOK, unexplained::overload_or_slowdown),
    (&partitions::HOT_PARTITION, own_limit::own_limit),
    (&partitions::HOT_PARTITION, partitions::hot_partition),
    (&unexplained::WHERE_TO_LOOK, unexplained::unknown_start),
    // An overload, with the cheapest cure first.
    (&assignment::SKEWED_LAG, assignment::skewed_lag),
    (&assignment::SMALL_TOPICS, assignment::idle_despite_overload),
    (&capacity::MORE_MEMBERS, capacity::more_members),
];

/// These take their place until the group has [settled](settling). None rests on the speed of one member.
const UNSETTLED: &[Row] = &[
    (&waiting::WAITS_ON_PURPOSE, waiting::waits_on_purpose),
    (&waiting::DRAINING, waiting::draining),
    (&settling::AWAIT_EFFECT, settling::await_effect),
    (&slowness::SHARED_LIMIT, slowness::does_not_scale),
    (&assignment::SMALL_TOPICS, assignment::added_in_vain),
    (&settling::AWAIT_EFFECT, settling::await_commits),
];

/// What makes rebalances cheaper. It would only distract from a cause.
const TUNING: &[Row] = &[
    (&departures::SLOW_POLL, departures::slow_poll),
    (&departures::SESSION_TIMEOUT, departures::killed_in_rollout),
    (&departures::SESSION_TIMEOUT, departures::session_timeout),
    (&departures::RESTARTS, departures::restarts),
    (&assignment::EAGER_PROTOCOL, assignment::eager_protocol),
];

/// What is worth doing in any case.
const HOUSEKEEPING: &[Row] = &[
    (&producers::NO_INPUT, producers::no_input),
    (&offsets::PAST_END, offsets::past_end),
    (&partitions::OPEN_TRANSACTION, partitions::open_transaction),
    (&members::SHARED_GROUP_ID, members::shared_group_id),
    (&assignment::SMALL_TOPICS, assignment::idle_members),
    (&members::SURPLUS_MEMBERS, members::surplus_members),
    (&offsets::COMMITS_NOTHING, offsets::commits_nothing),
    (&offsets::FIRST_COMMIT, offsets::first_commit),
    (&offsets::NOT_SUBSCRIBED, offsets::not_subscribed),
];

impl Case<'_> {
    /// All advice, the cause first.
    pub(crate) fn advise(&self) -> Vec<Advice> {
        let shared = self.first_cause(&[(&shared::SHARED_CAUSE, shared::shared_cause)], Provenance::Shared);
        let own = self.first_cause(OBSERVED, Provenance::Observed).or_else(|| self.inferred_cause());
        let has_cause = shared.is_some() || own.is_some();
        let mut given: Vec<Advice> = shared.into_iter().chain(self.find(LOSSES)).chain(own).collect();
        for mut advice in self.find(if has_cause { &[] } else { TUNING }).chain(self.find(HOUSEKEEPING)) {
            advice.found.secondary |= has_cause;
            if !given.iter().any(|earlier| covers(earlier, &advice)) {
                given.push(advice);
            }
        }
        // While a cause may still show, only housekeeping needs something to come before it.
        let may_still_show = !self.is_watched || self.judgement.verdict == Verdict::Unknown;
        if given.iter().all(Advice::is_secondary) && !(may_still_show && given.is_empty()) {
            given.extend(
                self.first_cause(&[(&unexplained::WHERE_TO_LOOK, unexplained::where_to_look)], Provenance::Unknown),
            );
        }
        given.sort_by_key(Advice::is_secondary);
        // Whoever followed the last advice must hear why it failed before they follow the next.
        if let Some((first, broken)) = given.first_mut().zip(self.broken_promise()) {
            first.found = std::mem::take(&mut first.found).adding(&format!("The last change {broken}."));
        }
        given
    }

    fn inferred_cause(&self) -> Option<Advice> {
        let infer = |rows| self.first_cause(rows, Provenance::Inferred);
        if self.judgement.severity > Severity::Warn && waiting::drains(self) {
            return infer(UNSETTLED);
        }
        let mut step = match settling::unsettled(self) {
            Some(_) => infer(UNSETTLED)?,
            None => infer(INFERRED).or_else(|| infer(TOO_SLOW))?,
        };
        if !step.is(&settling::AWAIT_EFFECT) || !settling::bottleneck_has_survived(self) {
            return Some(step);
        }
        // These follow from input rates, the assignment and capacities. The others compare the group's output with its
        // past, and that includes the pause of the rebalance.
        let lasting =
            [assignment::SKEWED_LAG, capacity::MORE_MEMBERS, partitions::HOT_PARTITION, slowness::SLOW_MEMBER];
        let Some(cause) = infer(TOO_SLOW).filter(|cause| lasting.iter().any(|remedy| cause.is(remedy))) else {
            return Some(step);
        };
        if !settling::may_be_rolling_out(self) {
            return Some(cause);
        }
        step.found = step.found.figure("cause", &Name::new(cause.remedy));
        step.found.lasting_cause = Some(Box::new(cause));
        Some(step)
    }

    fn first_cause(&self, rows: &[Row], provenance: Provenance) -> Option<Advice> {
        let mut cause = self.find(rows).find(|advice| !advice.is_secondary())?;
        let provenance = if cause.is(&unexplained::WHERE_TO_LOOK) { Provenance::Unknown } else { provenance };
        cause.found.provenance.get_or_insert(provenance);
        Some(cause)
    }

    /// The advice of the rows that apply. In a group that is behind or in trouble, it is secondary unless it answers the
    /// reason for the verdict.
    fn find(&self, rows: &[Row]) -> impl Iterator<Item = Advice> {
        let needs_answer = self.judgement.severity <= Severity::Warn || self.judgement.verdict == Verdict::CatchingUp;
        let reason = self.reason().filter(|_| needs_answer);
        let ready = rows.iter().filter(|(remedy, _)| self.is_watched || remedy.evidence == Evidence::Facts);
        ready.filter_map(move |(remedy, find)| {
            let mut found = shared::beside_shared_cause(self, remedy, find(self)?)?;
            found.secondary |= reason.is_some_and(|reason| !remedy.answers.contains(reason));
            Some(Advice { remedy: remedy.name, source: remedy.source, found: self.framework.renaming(found) })
        })
    }
}

/// No remedy is given twice, a group can have only one assignor, and no tuning of rebalances or commits ends evictions.
fn covers(earlier: &Advice, later: &Advice) -> bool {
    earlier.remedy == later.remedy
        || (earlier.is(&departures::SLOW_POLL)
            && (later.subject() == Subject::Rebalances || later.is(&offsets::COMMITS_NOTHING)))
        || (matches!(earlier.row(), Some(Change::Assignor(..))) && later.is(&assignment::SMALL_TOPICS))
}
