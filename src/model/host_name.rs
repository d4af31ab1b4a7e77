//! The name that `--member-names` has found for a member, such as that of its pod.

use serde::{Deserialize, Serialize};

use super::Name;

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(from = "Recorded")]
pub struct HostName {
    pub name: Name,
    /// The pod's namespace, if the list has one.
    pub namespace: Option<Name>,
    pub found_by: FoundBy,
}

/// What ties a name to a member.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum FoundBy {
    Address,
    /// The member's instance id or client id has the name. The address that Kafka reports is not that host's own.
    Id,
    /// The address, but members from other hosts have it, too. So the name is probably that of a gateway.
    SharedAddress,
}

/// Older recordings have only the name.
#[derive(Deserialize)]
#[serde(untagged)]
enum Recorded {
    Name(Name),
    Whole { name: Name, namespace: Option<Name>, found_by: FoundBy },
}

impl From<Recorded> for HostName {
    fn from(recorded: Recorded) -> Self {
        match recorded {
            Recorded::Name(name) => Self::of_address(name),
            Recorded::Whole { name, namespace, found_by } => Self { name, namespace, found_by },
        }
    }
}

impl HostName {
    pub(crate) fn of_address(name: Name) -> Self {
        Self { name, namespace: None, found_by: FoundBy::Address }
    }

    /// The name, if the member runs on that host.
    pub(crate) fn own(&self) -> Option<&Name> {
        (self.found_by != FoundBy::SharedAddress).then_some(&self.name)
    }

    /// The name, if the member only connects through that host.
    pub(crate) fn gateway(&self) -> Option<&Name> {
        (self.found_by == FoundBy::SharedAddress).then_some(&self.name)
    }

    /// The name as a column of hosts shows it: `pay-7d4b9`, or `via gateway-0`.
    pub(crate) fn label(&self) -> Name {
        self.gateway().map_or_else(|| self.name.clone(), |name| Name::new(format!("via {}", name.raw())))
    }
}
