//! Why members were followed by others. "Deployment" and "restart" claim that someone acted, so they need evidence:
//! new member ids alone also follow an eviction or an outage.

use std::collections::HashSet;
use std::sync::Arc;

use super::{DepartedMember, DepartureCause, Rebalance};
use crate::model::Wall;

/// Why members of a group left and others joined.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum MemberReplacementCause {
    /// Someone replaced the members: they closed their consumers, or their successors have other hosts or client ids.
    Deliberate,
    /// The same processes joined again, after an eviction or an outage.
    Rejoin,
    /// Members left and joined, and nothing shows why.
    #[default]
    Unexplained,
}

impl MemberReplacementCause {
    /// Infers why members were replaced in these rebalances. `replaced` is the number of replaced members, and
    /// `follows_outage` says whether an outage explains a departure. Evidence about half of the replaced members is
    /// enough, because a member that closes without new records commits nothing, and so leaves no evidence.
    pub(crate) fn infer_from_rebalances(
        rebalances: &[Arc<Rebalance>],
        replaced: usize,
        follows_outage: impl Fn(DepartureCause, Wall) -> bool,
    ) -> Self {
        let joined = rebalances.iter().flat_map(|rebalance| &rebalance.joined.list);
        let successors: HashSet<_> = joined.map(|who| (&who.client_id, &who.host)).collect();
        let of_member = |gone: &DepartedMember, rebalance: &Rebalance| {
            let is_back = successors.contains(&(&gone.who.client_id, &gone.who.host));
            match gone.why.verdict {
                DepartureCause::Left => Self::Deliberate,
                DepartureCause::SlowPoll | DepartureCause::MissedRebalance => Self::Rejoin,
                departure if is_back && follows_outage(departure, rebalance.began) => Self::Rejoin,
                // A member that was evicted stays away until its batch is done, so it need not be back yet.
                DepartureCause::CrashedOrSlowPoll => Self::Unexplained,
                DepartureCause::Crashed | DepartureCause::CannotTell if is_back => Self::Unexplained,
                DepartureCause::Crashed | DepartureCause::CannotTell => Self::Deliberate,
            }
        };
        let has_evidence = |kind: &Self| {
            let departures = rebalances
                .iter()
                .flat_map(|rebalance| rebalance.gone.list.iter().map(|gone| of_member(gone, rebalance)));
            2 * departures.filter(|departure| departure == kind).count() >= replaced.max(1)
        };
        // Evictions are often ended by a deployment, and then the deployment matters more.
        [Self::Deliberate, Self::Rejoin].into_iter().find(has_evidence).unwrap_or_default()
    }
}
