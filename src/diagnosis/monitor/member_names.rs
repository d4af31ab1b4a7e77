//! Puts the names that a lookup has found on the members in snapshots and events. A name may arrive polls after its member.

use std::collections::BTreeMap;

use super::Monitor;
use crate::model::{Event, EventMember, Group, MemberNames, Name, Snapshot, What};

/// Names the members in these descriptions.
pub(super) fn name_members(groups: &mut BTreeMap<Name, Group>, names: &MemberNames) {
    for (id, names) in names {
        let description = groups.get_mut(id).and_then(|group| group.description.as_mut());
        for member in description.into_iter().flat_map(|description| &mut description.members) {
            member.host_name = names.get(&member.id).cloned().or(member.host_name.take());
        }
    }
}

impl Monitor {
    /// Names the members in a partial snapshot. A group with new names gets its description again, as if that had changed.
    pub(super) fn name_members_in(&self, delta: &mut Snapshot) {
        for id in delta.member_names.keys().filter(|id| !delta.gone_groups.contains(*id)) {
            let Some(known) = self.groups.get(id).filter(|known| known.description().is_some()) else { continue };
            let unchanged = || Group { kind: known.kind.clone(), ..Group::default() };
            let group = delta.groups.entry(id.clone()).or_insert_with(unchanged);
            group.description.get_or_insert_with(|| known.members_and_assignments.to_model());
        }
        name_members(&mut delta.groups, &self.cluster_state.member_names);
        name_members(&mut delta.groups, &delta.member_names);
    }

    /// Names the members in the history. Call this before `names` become a part of the cluster's state.
    pub(super) fn name_members_in_history(&mut self, names: &MemberNames) {
        for (id, names) in names {
            // A full snapshot repeats all names.
            let known = self.cluster_state.member_names.get(id);
            if names.iter().any(|(member, name)| known.and_then(|known| known.get(member)) != Some(name)) {
                self.rebalance_and_event_history.name_members(id, names);
            }
        }
    }

    pub(super) fn name_members_in_event(&self, event: &mut Event) {
        let Some(names) = self.cluster_state.member_names.get(&event.group) else { return };
        let name = |member: &mut EventMember| member.host_name = names.get(&member.id).cloned();
        match &mut event.what {
            What::Generation(generation) => {
                let gone = generation.gone.iter_mut().map(|departure| &mut departure.member);
                generation.members.iter_mut().chain(gone).for_each(name);
            }
            What::Member(member) => name(member),
            What::MemberGone(departure) => name(&mut departure.member),
            _ => {}
        }
    }
}
