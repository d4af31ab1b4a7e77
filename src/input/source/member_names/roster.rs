//! The present and the recent members, each with its name or its wait for one. This is pure: time is an argument.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::list::{Host, Names, parse_address};
use super::matching::{AddressUsers, Consumer, Match};
use crate::model::frame::Extent;
use crate::model::{Event, FoundBy, GroupKind, GroupState, HostName, MemberNames, Name, Snapshot, What};

/// A lookup still counts for a member that appears this much later. No pod ends, and no other starts at its address and
/// joins, within that time.
const MAX_LOOKUP_AGE: Duration = Duration::from_secs(5);
/// A host that is known only from this long after a member has left still counts as its host. That covers the pause between
/// two lookups.
const MAX_LOOKUP_DELAY: Duration = Duration::from_secs(20);
/// For how long a member that has left can get a name. Kubernetes waits up to 5 min before it restarts a container.
const MAX_ABSENCE: Duration = Duration::from_secs(600);
/// A list may get a new pod a little late, so a member is looked for this often.
const MAX_LOOKUPS: u8 = 3;
/// By default, a KIP-848 member that has crashed stays in its group for at most this long.
const MAX_SESSION_TIMEOUT: Duration = Duration::from_secs(60);

#[derive(Debug)]
struct Entry {
    consumer: Consumer,
    /// When lagtop learned of the member.
    since: Instant,
    /// When it was last in its group, unless the latest poll lists it.
    absent_since: Option<Instant>,
    lookups: u8,
    found: Option<Match>,
    is_sent: bool,
}

impl Entry {
    fn new(consumer: Consumer, since: Instant, absent_since: Option<Instant>) -> Self {
        Self { consumer, since, absent_since, lookups: 0, found: None, is_sent: false }
    }

    /// Behind a gateway, a later list may have the pod that the member's id names.
    fn is_waiting(&self) -> bool {
        let has_own_name = self.found.as_ref().is_some_and(|found| found.host_name.own().is_some());
        !has_own_name && self.lookups < if self.absent_since.is_some() { 1 } else { MAX_LOOKUPS }
    }

    fn look_up(&mut self, group: &Name, names: &Names, began: Instant) {
        let is_covered = names.is_complete || names.by_address.contains_key(&self.consumer.address);
        if !self.is_waiting() || !is_covered || began + MAX_LOOKUP_AGE < self.since {
            return;
        }
        self.lookups += 1;
        let absence = self.absent_since.map_or_default(|left| began.saturating_duration_since(left));
        let has_address = |host: &Host| absence <= host.age.saturating_add(MAX_LOOKUP_DELAY);
        let found = self.consumer.find_in(names, group, has_address);
        if found.as_ref().is_some_and(|found| found.is_confirmed || self.found.is_none()) {
            (self.found, self.is_sent) = (found, false);
        }
    }
}

#[derive(Debug, Default)]
struct GroupEntries {
    /// By member id.
    members: BTreeMap<Name, Entry>,
    /// A classic group becomes stable only once its dead members are gone.
    is_stable_and_classic: bool,
}

#[derive(Debug, Default)]
pub(super) struct Roster {
    groups: BTreeMap<Name, GroupEntries>,
    /// The last lookup and when it began, for as long as it counts.
    newest: Option<(Arc<Names>, Instant)>,
    /// When shared addresses were last looked for; `None` if members or names have changed since.
    reviewed_at: Option<Instant>,
}

fn consumer(host: &Name, client_id: &Name, instance_id: Option<&Name>, rack: Option<&Name>) -> Option<Consumer> {
    // A member may be listed before its address is known.
    let address = parse_address(host.raw())?;
    Some(Consumer { address, client_id: client_id.clone(), instance_id: instance_id.cloned(), rack: rack.cloned() })
}

impl Roster {
    pub(super) fn observe(&mut self, snapshot: &Snapshot, extent: Extent, now: Instant) {
        // A new collector has not listed the groups yet.
        let has_all_groups = extent == Extent::Full && snapshot.progress.is_none_or(|poll| poll.all_seen);
        self.groups.retain(|id, _| {
            !snapshot.gone_groups.contains(id) && (!has_all_groups || snapshot.groups.contains_key(id))
        });
        for (id, group) in &snapshot.groups {
            let Some(description) = &group.description else { continue };
            let entries = self.groups.entry(id.clone()).or_default();
            entries.is_stable_and_classic = group.kind == GroupKind::Classic && description.state == GroupState::Stable;
            for entry in entries.members.values_mut() {
                entry.absent_since.get_or_insert(now);
            }
            for member in &description.members {
                if let Some(entry) = entries.members.get_mut(&member.id) {
                    entry.absent_since = None;
                } else if let Some(consumer) =
                    consumer(&member.host, &member.client_id, member.instance_id.as_ref(), member.rack.as_ref())
                {
                    entries.members.insert(member.id.clone(), Entry::new(consumer, now, None));
                }
            }
            self.reviewed_at = None;
        }
        self.newest.take_if(|(_, began)| *began + MAX_LOOKUP_AGE < now);
        for (id, group) in &mut self.groups {
            group.members.retain(|_, entry| entry.absent_since.is_none_or(|left| now <= left + MAX_ABSENCE));
            let Some((names, began)) = &self.newest else { continue };
            for entry in group.members.values_mut().filter(|entry| entry.lookups == 0) {
                entry.look_up(id, names, *began);
                self.reviewed_at = None;
            }
        }
    }

    /// Adds the members of an event that happened `ago`. No poll may have seen one that keeps crashing.
    pub(super) fn observe_event(&mut self, event: &Event, ago: Duration, now: Instant) {
        let Some(happened_at) = now.checked_sub(ago).filter(|_| ago <= MAX_ABSENCE) else { return };
        let members = match &event.what {
            What::Generation(generation) => {
                generation.members.iter().chain(generation.gone.iter().map(|gone| &gone.member)).collect()
            }
            What::Member(member) => vec![&**member],
            What::MemberGone(gone) => vec![&gone.member],
            _ => return,
        };
        let entries = &mut self.groups.entry(event.group.clone()).or_default().members;
        for member in members {
            if let Some(entry) = entries.get_mut(&member.id) {
                entry.absent_since = entry.absent_since.map(|left| left.max(happened_at));
            } else if let Some(consumer) =
                consumer(&member.host, &member.client_id, member.instance_id.as_ref(), member.rack.as_ref())
            {
                entries.insert(member.id.clone(), Entry::new(consumer, now, Some(happened_at)));
            }
        }
    }

    fn waiting(&self) -> impl Iterator<Item = &Entry> {
        self.groups.values().flat_map(|group| group.members.values()).filter(|entry| entry.is_waiting())
    }

    /// The addresses of the members that wait for a name. They may repeat.
    pub(super) fn wanted(&self) -> impl Iterator<Item = IpAddr> {
        self.waiting().map(|entry| entry.consumer.address)
    }

    pub(super) fn has_member_without_lookup(&self) -> bool {
        self.waiting().any(|entry| entry.lookups == 0)
    }

    pub(super) fn take(&mut self, names: Arc<Names>, began: Instant) {
        for (id, group) in &mut self.groups {
            group.members.values_mut().for_each(|entry| entry.look_up(id, &names, began));
        }
        (self.newest, self.reviewed_at) = (Some((names, began)), None);
    }

    /// The addresses that belong to a gateway, each with its name.
    fn shared_addresses(&self, now: Instant) -> BTreeSet<(IpAddr, Name)> {
        let mut by_address: BTreeMap<(IpAddr, &Name), AddressUsers<'_>> = BTreeMap::new();
        for (id, group) in &self.groups {
            let present = || group.members.values().filter(|entry| entry.absent_since.is_none());
            let are_known_to_run =
                group.is_stable_and_classic || present().all(|entry| entry.since + MAX_SESSION_TIMEOUT < now);
            for entry in present() {
                let Some(found @ Match { name_of_address: Some(name), .. }) = &entry.found else { continue };
                let users = by_address.entry((entry.consumer.address, name)).or_default();
                users.add(id, &entry.consumer, found, are_known_to_run);
            }
        }
        let shared = by_address.into_iter().filter(|(_, users)| users.run_apart());
        shared.map(|((address, name), _)| (address, name.clone())).collect()
    }

    /// A member keeps the mark, because it keeps its connection when the others leave.
    fn mark_members_behind_gateways(&mut self, now: Instant) {
        let shared = self.shared_addresses(now);
        for entry in self.groups.values_mut().flat_map(|group| group.members.values_mut()) {
            let Some(Match { host_name, is_confirmed: false, .. }) = &mut entry.found else { continue };
            let HostName { name, found_by, .. } = host_name;
            if *found_by == FoundBy::Address && shared.contains(&(entry.consumer.address, name.clone())) {
                (*found_by, entry.is_sent) = (FoundBy::SharedAddress, false);
            }
        }
        self.reviewed_at = Some(now);
    }

    /// All names for a full snapshot, and the new ones for a partial one.
    pub(super) fn names_to_send(&mut self, extent: Extent, now: Instant) -> MemberNames {
        if self.reviewed_at.is_none_or(|reviewed_at| reviewed_at + MAX_SESSION_TIMEOUT < now) {
            self.mark_members_behind_gateways(now);
        }
        let mut names = MemberNames::new();
        for (group, entries) in &mut self.groups {
            for (id, entry) in &mut entries.members {
                if let Some(found) = &entry.found
                    && (!std::mem::replace(&mut entry.is_sent, true) || extent == Extent::Full)
                {
                    names.entry(group.clone()).or_default().insert(id.clone(), found.host_name.clone());
                }
            }
        }
        names
    }
}
