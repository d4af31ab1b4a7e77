//! How long a group's next rebalance is likely to take.

use std::time::Duration;

use super::{Summary, Took};
use crate::model::Member;

/// How long the group's rebalances usually take: the median of the exact times or, if there are none, of all.
///
/// The start of an empty group is a wait for members to arrive. It says nothing about static members, for whose restart
/// nobody waits.
pub(crate) fn rebalance_time(rebalances: &Summary, members: &[Member]) -> Option<Duration> {
    let is_static = members.iter().all(|member| member.instance_id.is_some());
    let times = |exact: bool| {
        let took = rebalances.list.iter().filter(|it| !is_static || it.cost.is_some()).map(|it| it.took);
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
    use crate::model::Name;
    use crate::rebalances::{Cost, Rebalance};

    #[test]
    fn the_start_of_a_group_is_no_pause_for_static_members() {
        let took =
            |seconds, cost| Rebalance { took: Took::Exact(Duration::from_secs(seconds)), cost, ..Rebalance::default() };
        let (start, join) = (took(4, None), took(1, Some(Cost::default())));
        let pause = |list: &[&Rebalance], instances: [Option<&str>; 2]| {
            let list = list.iter().map(|it| Arc::new(Rebalance::clone(it))).collect::<Vec<_>>().into();
            let members = instances.map(|id| Member { instance_id: id.map(Name::new), ..Member::default() });
            rebalance_time(&Summary { list, ..Summary::default() }, &members).map(|it| it.as_secs())
        };
        assert_eq!(pause(&[&start], [Some("a"), None]), Some(4));
        assert_eq!(pause(&[&start], [Some("a"), Some("b")]), None);
        assert_eq!(pause(&[&join, &start], [Some("a"), Some("b")]), Some(1));
    }
}
