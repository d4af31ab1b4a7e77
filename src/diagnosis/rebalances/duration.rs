//! How long a group's next rebalance is likely to take.

use std::time::Duration;

use super::{RebalanceSummary, Took};
use crate::model::Member;

/// How long the group's rebalances usually take: the median of the measured durations or, if there are none, of the
/// lower bounds.
///
/// The first rebalance of an empty group waits for members to arrive. Nobody waits like that when static members
/// restart, so such rebalances do not count for a group of static members.
pub(crate) fn typical_rebalance_duration(rebalances: &RebalanceSummary, members: &[Member]) -> Option<Duration> {
    let is_static = members.iter().all(|member| member.instance_id.is_some());
    let times = |exact: bool| {
        let took = rebalances.list.iter().filter(|rebalance| !is_static || rebalance.cost.is_some());
        let took = took.map(|rebalance| rebalance.took);
        let took = took.filter(move |took| !(exact && took.is_lower_bound()));
        let mut times: Vec<Duration> = took.map(Took::known).collect();
        times.sort_unstable();
        times.get(times.len() / 2).copied()
    };
    times(true).or_else(|| times(false))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::diagnosis::rebalances::{Cost, Rebalance};
    use crate::model::Name;

    #[test]
    fn the_start_of_a_group_is_no_pause_for_static_members() {
        let took =
            |seconds, cost| Rebalance { took: Took::Exact(Duration::from_secs(seconds)), cost, ..Rebalance::default() };
        let (start, join) = (took(4, None), took(1, Some(Cost::default())));
        let pause = |list: &[&Rebalance], instances: [Option<&str>; 2]| {
            let list = list.iter().map(|rebalance| Arc::new(Rebalance::clone(rebalance))).collect::<Vec<_>>().into();
            let members = instances.map(|id| Member { instance_id: id.map(Name::new), ..Member::default() });
            typical_rebalance_duration(&RebalanceSummary { list, ..RebalanceSummary::default() }, &members)
                .map(|pause| pause.as_secs())
        };
        assert_eq!(pause(&[&start], [Some("a"), None]), Some(4));
        assert_eq!(pause(&[&start], [Some("a"), Some("b")]), None);
        assert_eq!(pause(&[&join, &start], [Some("a"), Some("b")]), Some(1));
    }
}
