//! What may be shown of a moment until its history is read. A preview has three polls, half a minute apart. They would
//! pass for an outage, and they hide trouble that began before them.

use std::sync::Arc;

use crate::diagnosis::view::{GroupView, MemberView, PartitionView, View};

/// The members and offsets of a view, without anything that takes a history to know.
#[allow(clippy::default_trait_access)] // each default means unknown, whatever its type
pub(super) fn without_history(view: View) -> View {
    let member = |mut member: MemberView| {
        (member.judgement, member.rates, member.time_lag, member.drain, member.direction, member.capacity) =
            Default::default();
        member
    };
    let partition = |mut row: PartitionView| {
        (row.judgement, row.rates, row.time_lag, row.signs, row.direction) = Default::default();
        row
    };
    let group = |group: &Arc<GroupView>| {
        let mut group = Arc::unwrap_or_clone(group.to_unpacked());
        let ownership = group.ownership().cloned().map(Arc::new);
        (group.judgement, group.standing, group.incident_list, group.lazy_advice) = Default::default();
        (group.trend, group.trend_span, group.lag_rise, group.direction, group.time_lag) = Default::default();
        (group.rates, group.drains, group.drain_range, group.basis, group.lazy_plan, group.changes) =
            Default::default();
        group.diagnosis_mut().ownership = ownership;
        group.members = group.members.into_iter().map(member).collect();
        group.partitions = group.partitions.into_iter().map(partition).collect();
        Arc::new(group)
    };
    View { groups: view.groups.iter().map(group).collect(), events: Arc::default(), ..view }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::rank::{Severity, Verdict};

    #[test]
    fn a_preview_has_lags_but_no_verdict_curve_or_advice() {
        let whole = crate::output::tui::tests::fixtures::incident::view();
        assert!(whole.groups.iter().any(|group| !group.advice().is_empty() && !group.trend.is_empty()));
        for (group, whole) in without_history(whole.clone()).groups.iter().zip(&whole.groups) {
            assert_eq!((group.judgement.rank(), &group.totals), ((Severity::Unknown, Verdict::Unknown), &whole.totals));
            assert!(group.advice().is_empty() && group.trend.is_empty() && group.lag_rise.is_none());
        }
    }
}
