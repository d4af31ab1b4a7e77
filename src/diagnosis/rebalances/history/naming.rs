//! Puts the names of hosts on the members in a history. A lookup ends after the member has joined, and often after it has left.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::History;
use crate::diagnosis::rebalances::{Cause, GroupEvent, GroupEventKind, MemberIdentity, Rebalance};
use crate::model::{HostName, Name};

/// By member id.
struct Names<'a>(&'a BTreeMap<Name, HostName>);

impl Names<'_> {
    fn new_name_of(&self, who: &MemberIdentity) -> Option<&HostName> {
        self.0.get(&who.id).filter(|name| who.host_name.as_ref() != Some(name))
    }

    /// Returns whether any of them has got a new name.
    fn name<'m>(&self, members: impl IntoIterator<Item = &'m mut Arc<MemberIdentity>>) -> bool {
        let mut is_changed = false;
        for who in members {
            if let Some(name) = self.new_name_of(who) {
                Arc::make_mut(who).host_name = Some(name.clone());
                is_changed = true;
            }
        }
        is_changed
    }

    /// Views share the rebalances, so only one that changes is replaced.
    fn name_in_rebalance(&self, shared: &mut Arc<Rebalance>) {
        let mut rebalance = Rebalance::clone(shared);
        let Rebalance { causes, beside, joined, gone, moves, .. } = &mut rebalance;
        let owners = moves.iter_mut().flat_map(|moves| &mut moves.list).flat_map(|it| [&mut it.from, &mut it.to]);
        let members = causes.iter_mut().chain(beside).filter_map(Cause::member_mut).chain(&mut joined.list);
        if self.name(members.chain(gone.list.iter_mut().map(|gone| &mut gone.who)).chain(owners.flatten())) {
            *shared = Arc::new(rebalance);
        }
    }

    fn name_in_event(&self, event: &mut Arc<GroupEvent>) {
        let mut what = event.what.clone();
        match &mut what {
            GroupEventKind::Rebalance(rebalance) => self.name_in_rebalance(rebalance),
            GroupEventKind::StaticAway(who) | GroupEventKind::StaticRestarted(Some(who)) => _ = self.name([who]),
            _ => return,
        }
        if what != event.what {
            Arc::make_mut(event).what = what;
        }
    }
}

impl History {
    /// Names these members, by their ids, wherever the group's history has them.
    pub(crate) fn name_members(&mut self, id: &Name, names: &BTreeMap<Name, HostName>) {
        let Some(group) = self.groups.get_mut(id) else { return };
        group.polled.late_host_names.extend(names.clone());
        self.name_recorded_members(id, names);
    }

    /// Names the members in what a poll has just recorded.
    pub(super) fn name_members_after_poll(&mut self, id: &Name, has_recorded: bool) {
        let Some(group) = self.groups.get_mut(id).filter(|group| group.polled.rebalancing_since().is_none()) else {
            return;
        };
        let names = std::mem::take(&mut group.polled.late_host_names);
        if has_recorded && !names.is_empty() {
            self.name_recorded_members(id, &names);
        }
    }

    fn name_recorded_members(&mut self, id: &Name, names: &BTreeMap<Name, HostName>) {
        let Some(group) = self.groups.get_mut(id) else { return };
        let names = Names(names);
        names.name(group.members.values_mut().map(|member| &mut member.who));
        names.name(group.previous_assignments.values_mut().map(|(who, _)| who));
        names.name(group.unassigned.last_owners_mut().chain(group.polled.unassigned.last_owners_mut()));
        let pending = &mut group.pending_rebalance;
        names.name(pending.causes.iter_mut().chain(&mut pending.non_triggering_events).filter_map(Cause::member_mut));
        names.name(pending.joined.list.iter_mut().chain(pending.departed.list.iter_mut().map(|gone| &mut gone.who)));
        let finished = group.finished_rebalances.list.iter_mut().chain(&mut group.polled.finished_rebalances.list);
        finished.for_each(|rebalance| names.name_in_rebalance(rebalance));
        let of_feed = self.feed.values_mut().filter(|event| event.group == *id);
        group.non_rebalance_events.iter_mut().chain(of_feed).for_each(|event| names.name_in_event(event));
        self.changed_groups.insert(id.clone());
        self.is_event_cache_stale = true;
    }
}
