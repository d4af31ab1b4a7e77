//! What may be shown of a moment until its history is read. A preview has three polls, half a minute apart. They would
//! pass for an outage, and they hide trouble that began before them.

use std::sync::Arc;

use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::verdict::Judgement;
use crate::diagnosis::view::{GroupView, View};

/// The members and offsets of a view, without anything that takes a history to know.
#[allow(clippy::default_trait_access)] // each default means unknown, whatever its type
pub(super) fn without_history(view: View) -> View {
    let member = |mut member: MemberView| {
        (member.judgement, member.rates, member.time_lag, member.drain, member.direction, member.capacity) =
            Default::default();
        member
    };
    let group = |group: &Arc<GroupView>| {
        let mut group = Arc::unwrap_or_clone(group.to_unpacked());
        let assessed = std::mem::take(&mut group.explained).planned.assessed;
        (group.observed, group.idle, group.metrics) = (assessed.observed, assessed.idle, assessed.metrics);
        (group.trend, group.trend_span, group.time_lag, group.rates) = Default::default();
        group.start_position = Default::default();
        group.members = assessed.members.into_iter().map(member).collect();
        for row in &mut group.partitions {
            (row.rates, row.time_lag, row.signs, row.lag_trend) = Default::default();
        }
        group.partition_judgements = vec![Judgement::default(); group.partitions.len()];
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
