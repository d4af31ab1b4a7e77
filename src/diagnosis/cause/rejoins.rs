//! Whether someone restarted the members of a group, or they only joined again after an outage.

use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::rebalances::{
    CauseKind, DepartedMember, DepartureCause, MemberReplacementCause, Rebalance, RollingRestart,
};

impl ExplainedGroup {
    /// The group's latest rebalances as a rolling restart, if there is evidence that someone restarted the members.
    /// Members that merely leave and join in turn do not count.
    pub(crate) fn rolling_restart(&self) -> Option<RollingRestart> {
        let restart = self.rebalances.restart?;
        let rebalances = self.rebalances.list.get(..restart.rebalances)?;
        let turnover = MemberReplacementCause::infer_from_rebalances(rebalances, restart.members, |departure, time| {
            self.may_broker_fault_explain_departure(departure, time)
        });
        (turnover == MemberReplacementCause::Deliberate).then_some(restart)
    }

    /// Whether `rebalance` happened only because members lost their sessions in a broker outage and then rejoined.
    pub(crate) fn has_rejoined_after_outage(&self, rebalance: &Rebalance) -> bool {
        // Java members keep their ids if the coordinator still knows them, so the record shows no change.
        if rebalance.causes.iter().all(|cause| cause.kind == CauseKind::Untold) {
            return self.may_broker_fault_explain_departure(DepartureCause::CannotTell, rebalance.began);
        }
        let has_rejoined = |gone: &DepartedMember| {
            let is_back = gone.why.back_after.is_some()
                || rebalance.joined.list.iter().any(|who| who.has_same_client_id_and_host(&gone.who));
            is_back && self.may_broker_fault_explain_departure(gone.why.verdict, rebalance.began)
        };
        !rebalance.gone.list.is_empty() && rebalance.gone.list.iter().all(has_rejoined)
    }
}
