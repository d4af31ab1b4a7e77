//! The present members, each with its name or its wait for one. This is pure: time is an argument.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::time::Duration;

use tokio::time::Instant;

use super::lookup::{Names, parse_address};
use crate::model::frame::Extent;
use crate::model::{MemberNames, Name, Snapshot};

/// A lookup still counts for a member that appears this much later. No pod ends, and no other starts at its address and
/// joins, within that time.
const MAX_LOOKUP_AGE: Duration = Duration::from_secs(5);
/// A list may get a new pod a little late, so a member is looked for this often.
const MAX_LOOKUPS: u8 = 3;

#[derive(Debug, Clone, PartialEq, Eq)]
enum Entry {
    Waiting { address: IpAddr, since: Instant, lookups: u8 },
    Named { name: Name, is_sent: bool },
    Nameless,
}

impl Entry {
    fn look_up(&mut self, names: &Names, began: Instant) {
        let Self::Waiting { address, since, lookups } = self else { return };
        if began + MAX_LOOKUP_AGE < *since {
            return;
        }
        match names.by_address.get(address) {
            Some(Some(name)) => *self = Self::Named { name: name.clone(), is_sent: false },
            None if !names.is_complete => {}
            _ if *lookups + 1 < MAX_LOOKUPS => *lookups += 1,
            _ => *self = Self::Nameless,
        }
    }
}

#[derive(Debug, Default)]
pub(super) struct Roster {
    /// By group and member id.
    groups: BTreeMap<Name, BTreeMap<Name, Entry>>,
    /// The last lookup and when it began, for as long as it counts.
    newest: Option<(Names, Instant)>,
}

impl Roster {
    pub(super) fn observe(&mut self, snapshot: &Snapshot, extent: Extent, now: Instant) {
        self.newest.take_if(|(_, began)| *began + MAX_LOOKUP_AGE < now);
        // A new collector has not listed the groups yet.
        let has_all_groups = extent == Extent::Full && snapshot.progress.is_none_or(|poll| poll.all_seen);
        self.groups.retain(|id, _| {
            !snapshot.gone_groups.contains(id) && (!has_all_groups || snapshot.groups.contains_key(id))
        });
        for (id, description) in snapshot.groups.iter().filter_map(|(id, it)| Some((id, it.description.as_ref()?))) {
            let mut before = self.groups.remove(id).unwrap_or_default();
            let entries = description.members.iter().filter_map(|member| {
                let entry = before.remove(&member.id).or_else(|| {
                    // A member may be listed before its address is known.
                    let address = parse_address(member.host.raw())?;
                    let mut entry = Entry::Waiting { address, since: now, lookups: 0 };
                    self.newest.iter().for_each(|(names, began)| entry.look_up(names, *began));
                    Some(entry)
                });
                Some((member.id.clone(), entry?))
            });
            let entries = entries.collect();
            self.groups.insert(id.clone(), entries);
        }
    }

    /// The addresses of the members that wait for a name. They may repeat.
    pub(super) fn wanted(&self) -> impl Iterator<Item = IpAddr> {
        let entries = self.groups.values().flat_map(BTreeMap::values);
        entries.filter_map(|entry| if let Entry::Waiting { address, .. } = entry { Some(*address) } else { None })
    }

    pub(super) fn has_member_without_lookup(&self) -> bool {
        self.groups.values().flat_map(BTreeMap::values).any(|entry| matches!(entry, Entry::Waiting { lookups: 0, .. }))
    }

    pub(super) fn take(&mut self, names: Names, began: Instant) {
        self.groups.values_mut().flat_map(BTreeMap::values_mut).for_each(|entry| entry.look_up(&names, began));
        self.newest = Some((names, began));
    }

    /// All names for a full snapshot, and the new ones for a partial one.
    pub(super) fn names_to_send(&mut self, extent: Extent) -> MemberNames {
        let mut names = MemberNames::new();
        for (group, members) in &mut self.groups {
            for (id, entry) in members {
                if let Entry::Named { name, is_sent } = entry
                    && (!std::mem::replace(is_sent, true) || extent == Extent::Full)
                {
                    names.entry(group.clone()).or_default().insert(id.clone(), name.clone());
                }
            }
        }
        names
    }
}
