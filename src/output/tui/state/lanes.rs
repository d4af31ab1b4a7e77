//! When each member of a group was in it, within the last hour.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::diagnosis::rebalances::DepartureCause;
use crate::diagnosis::view::GroupView;
use crate::model::{Name, Wall};
use crate::output::wording::rebalance::of_last_hour;

#[derive(Default)]
pub(in crate::output::tui) struct Lane {
    /// Until when it was a member, while the walk back in time has not come to its join.
    until: Option<Wall>,
    pub memberships: Vec<(Wall, Wall)>,
    /// With whether it seems to have shut down cleanly.
    pub departures: Vec<(Wall, bool)>,
}

/// Walks back from the current members through the rebalances. Those that left most often come first.
pub(in crate::output::tui) fn lanes(group: &GroupView, from: Wall, now: Wall) -> Vec<(Name, Lane)> {
    let current = group.members.iter().take(group.members_now());
    let mut lanes: BTreeMap<Name, Lane> =
        current.map(|member| (member.name(), Lane { until: Some(now), ..Lane::default() })).collect();
    // A member comes back with a new id. It is taken to be the next one that joined with its client id on its host.
    let mut successors: BTreeMap<(&Name, &Name), Vec<Name>> = BTreeMap::new();
    let mut lane_by_id: BTreeMap<&Name, Name> = BTreeMap::new();
    for rebalance in of_last_hour(&group.rebalances) {
        for who in &rebalance.joined.list {
            let name = lane_by_id.remove(&who.id).unwrap_or_else(|| group.short_member_name(who));
            successors.entry((&who.client_id, &who.host)).or_default().push(name.clone());
            let lane = lanes.entry(name).or_default();
            lane.memberships.extend(lane.until.take().map(|until| (rebalance.ended, until)));
        }
        for gone in &rebalance.gone.list {
            let who = &gone.who;
            // An instance id says for certain who it is.
            let successor = successors
                .get_mut(&(&who.client_id, &who.host))
                .filter(|_| who.instance_id.is_none())
                .and_then(Vec::pop);
            let name = successor.unwrap_or_else(|| group.short_member_name(who));
            lane_by_id.insert(&who.id, name.clone());
            let lane = lanes.entry(name).or_default();
            lane.until.get_or_insert(rebalance.began);
            lane.departures.push((rebalance.began, gone.why.verdict == DepartureCause::Left));
        }
    }
    for lane in lanes.values_mut() {
        lane.memberships.extend(lane.until.take().map(|until| (from, until)));
    }
    let mut lanes: Vec<_> = lanes.into_iter().collect();
    lanes.sort_by_key(|(_, lane)| Reverse((lane.departures.len(), lane.departures.first().copied())));
    lanes
}
