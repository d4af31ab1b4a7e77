//! Which host of a list a member runs on. Its address is not enough: a gateway or a sidecar replaces that with its own.

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use super::list::{Host, Names};
use crate::model::{FoundBy, HostName, Name};

/// An application may have a group for each of its listeners, but seldom more than this.
const MAX_GROUPS_OF_ONE_HOST: usize = 10;

/// What Kafka says about a member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Consumer {
    pub address: IpAddr,
    pub client_id: Name,
    pub instance_id: Option<Name>,
    pub rack: Option<Name>,
}

/// The host that a list gives for a member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Match {
    pub host_name: HostName,
    /// The name that the list had for the member's address. Another pod may have that address later.
    pub name_of_address: Option<Name>,
    /// Whether an id of the member has the name. The member then runs there, whoever else uses its address.
    pub is_confirmed: bool,
}

impl Consumer {
    /// Whether its client id is Java's default, `consumer-GROUP-N`. N counts the consumers of one process.
    fn has_numbered_id(&self, group: &Name) -> bool {
        let rest = self.client_id.raw().strip_prefix("consumer-").and_then(|rest| rest.strip_prefix(group.raw()));
        rest.and_then(|rest| rest.strip_prefix('-')).is_some_and(|number| number.parse::<u32>().is_ok())
    }

    /// `has_address` says whether a host of the list had the member's address when the member was there.
    pub(super) fn find_in(&self, names: &Names, group: &Name, has_address: impl Fn(&Host) -> bool) -> Option<Match> {
        let at_address = names.by_address.get(&self.address).and_then(Option::as_ref).filter(|host| has_address(host));
        // `consumer-pay-1` does not mean the pod `pay-1`.
        let client_id = (!self.has_numbered_id(group)).then_some(&self.client_id);
        let mut by_id = self.instance_id.iter().chain(client_id).filter_map(|id| names.named_in(id.raw()));
        // Nor does `pay-1` from the address of `pay-0`: Spring numbers its threads as a StatefulSet numbers its pods.
        let of_id = by_id.find(|hosts| !at_address.is_some_and(|host| are_replicas(&host.name, &hosts[0].name)));
        let (host, found_by) = match of_id {
            Some(hosts) => match hosts.iter().find(|host| host.address == Some(self.address)) {
                Some(own) => (own, FoundBy::Address),
                None => (&hosts[0], FoundBy::Id),
            },
            None => (at_address?, FoundBy::Address),
        };
        let is_in_doubt = found_by == FoundBy::Id && of_id?.iter().any(|other| other.namespace != host.namespace);
        let namespace = if is_in_doubt { None } else { host.namespace.clone() };
        Some(Match {
            host_name: HostName { name: host.name.clone(), namespace, found_by },
            name_of_address: at_address.map(|host| host.name.clone()),
            is_confirmed: of_id.is_some(),
        })
    }
}

/// Whether two names differ only in a number at their end.
fn are_replicas(one: &Name, other: &Name) -> bool {
    let stems = [one, other].map(|name| name.raw().trim_end_matches(|c: char| c.is_ascii_digit()));
    one != other && stems[0] == stems[1]
}

/// The members that have one address, and whether they show that it is not their own.
#[derive(Default)]
pub(super) struct AddressUsers<'a> {
    groups: BTreeSet<&'a Name>,
    racks: BTreeSet<&'a Name>,
    /// For each group and numbered client id, how many members have it.
    numbered_ids: BTreeMap<(&'a Name, &'a Name), usize>,
    has_member_from_elsewhere: bool,
}

impl<'a> AddressUsers<'a> {
    /// Adds a member that is in its group now. One that is not `known_to_run` may have crashed, and wait for its session to
    /// end beside its successor.
    pub(super) fn add(&mut self, group: &'a Name, consumer: &'a Consumer, found: &Match, is_known_to_run: bool) {
        self.groups.insert(group);
        self.racks.extend(consumer.rack.iter().filter(|rack| !rack.is_empty()));
        if is_known_to_run && consumer.has_numbered_id(group) {
            *self.numbered_ids.entry((group, &consumer.client_id)).or_default() += 1;
        }
        self.has_member_from_elsewhere |= found.host_name.found_by != FoundBy::Address;
    }

    pub(super) fn run_apart(&self) -> bool {
        self.has_member_from_elsewhere
            || self.racks.len() > 1
            || self.numbered_ids.values().any(|members| *members > 1)
            || self.groups.len() > MAX_GROUPS_OF_ONE_HOST
    }
}
