//! [`Assignor`]: all assignors by name, which groups can use them, and a common way to run them.

use std::fmt;
use std::str::FromStr;

use super::assignment::Assignment;
use super::input::GroupInput;
use super::{
    cooperative_sticky, coordinator, lag_balanced, lag_based, range, roundrobin, server_range, share_simple, sticky,
    uniform,
};

/// The kind of group that can use an assignor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub enum Protocol {
    /// Classic consumer groups. The clients assign partitions (`partition.assignment.strategy`).
    Classic,
    /// KIP-848 consumer groups. The coordinator assigns partitions (`group.remote.assignor`).
    Consumer,
    /// Share groups (KIP-932).
    Share,
}

/// An assignor that `lagtop` can run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, serde::Serialize, serde::Deserialize)]
pub enum Assignor {
    /// `org.apache.kafka.clients.consumer.RangeAssignor`.
    Range,
    /// `org.apache.kafka.clients.consumer.RoundRobinAssignor`.
    RoundRobin,
    /// `org.apache.kafka.clients.consumer.StickyAssignor`.
    Sticky,
    /// `org.apache.kafka.clients.consumer.CooperativeStickyAssignor`, after all the rebalances that it needs.
    CooperativeSticky,
    /// `org.apache.kafka.coordinator.group.assignor.UniformAssignor`.
    Uniform,
    /// `org.apache.kafka.coordinator.group.assignor.RangeAssignor`.
    ServerRange,
    /// `org.apache.kafka.coordinator.group.assignor.SimpleAssignor`.
    Simple,
    /// KAFKA-5337. It is not part of Kafka.
    LagBased,
    /// lagtop's own assignor, which balances lag over all topics at once with few moves. It is not part of Kafka.
    /// Here it balances by lag alone, and ignores throughput.
    #[default]
    LagBalanced,
}

/// Why an assignor returned no assignment.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AssignError {
    #[error("the group has no members")]
    NoMembers,
    #[error("a member subscribes to topic {0}, which does not exist")]
    UnknownTopic(crate::model::Name),
}

impl Assignor {
    /// Whether it deals each topic by itself, in ranges.
    pub(crate) fn is_range(self) -> bool {
        matches!(self, Self::Range | Self::ServerRange)
    }

    /// All assignors, in the order on screen.
    pub const ALL: [Self; 9] = [
        Self::LagBalanced,
        Self::LagBased,
        Self::Range,
        Self::RoundRobin,
        Self::Sticky,
        Self::CooperativeSticky,
        Self::Uniform,
        Self::ServerRange,
        Self::Simple,
    ];

    /// The client property that selects it, and its value. `None` if Kafka does not ship it, or if nobody can choose it.
    pub fn setting(self) -> Option<(&'static str, &'static str)> {
        const CLASSIC: &str = "partition.assignment.strategy";
        const REMOTE: &str = "group.remote.assignor";
        Some(match self {
            Self::Range => (CLASSIC, "org.apache.kafka.clients.consumer.RangeAssignor"),
            Self::RoundRobin => (CLASSIC, "org.apache.kafka.clients.consumer.RoundRobinAssignor"),
            Self::Sticky => (CLASSIC, "org.apache.kafka.clients.consumer.StickyAssignor"),
            Self::CooperativeSticky => (CLASSIC, "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"),
            Self::Uniform => (REMOTE, "uniform"),
            Self::ServerRange => (REMOTE, "range"),
            Self::Simple | Self::LagBased | Self::LagBalanced => return None,
        })
    }

    /// The unique name on screen and on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Range => "range",
            Self::RoundRobin => "roundrobin",
            Self::Sticky => "sticky",
            Self::CooperativeSticky => "cooperative-sticky",
            Self::Uniform => "uniform",
            Self::ServerRange => "server-range",
            Self::Simple => "simple",
            Self::LagBased => "lag-based",
            Self::LagBalanced => "lag-balanced",
        }
    }

    /// The name in Kafka's configuration and in group descriptions.
    pub fn kafka_name(self) -> &'static str {
        match self {
            Self::ServerRange => "range",
            other => other.name(),
        }
    }

    /// The assignor that a group with this protocol means by a name. `range` differs between the protocols.
    pub fn of_group(protocol: Protocol, name: &str) -> Option<Self> {
        let name = if name == super::client::KAFKAJS_ASSIGNOR { Self::RoundRobin.name() } else { name };
        Self::ALL.into_iter().find(|assignor| assignor.protocols().contains(&protocol) && assignor.kafka_name() == name)
    }

    /// The title of a column that shows what this assignor would change.
    pub fn column(self) -> &'static str {
        match self {
            Self::Range => "BY RANGE",
            Self::RoundRobin => "BY ROUNDROBIN",
            Self::Sticky => "BY STICKY",
            Self::CooperativeSticky => "BY COOPERATIVE-STICKY",
            Self::Uniform => "BY UNIFORM",
            Self::ServerRange => "BY SERVER-RANGE",
            Self::Simple => "BY SIMPLE",
            Self::LagBased => "BY LAG-BASED",
            Self::LagBalanced => "BY LAG",
        }
    }

    /// The protocols whose groups can use it.
    pub fn protocols(self) -> &'static [Protocol] {
        match self {
            Self::Range
            | Self::RoundRobin
            | Self::Sticky
            | Self::CooperativeSticky
            | Self::LagBased
            | Self::LagBalanced => &[Protocol::Classic],
            Self::Uniform | Self::ServerRange => &[Protocol::Consumer],
            Self::Simple => &[Protocol::Share],
        }
    }

    /// Whether Kafka includes it, so that a configuration change is enough to use it.
    pub fn is_built_in(self) -> bool {
        !matches!(self, Self::LagBased | Self::LagBalanced)
    }

    /// Whether the result depends on the order of a Java hash table. Then another run for the same group may assign
    /// other partitions to a member, but not another number of them.
    pub fn depends_on_hash_order(self) -> bool {
        matches!(self, Self::Uniform | Self::Simple | Self::Sticky | Self::CooperativeSticky)
    }

    /// Runs the assignor.
    ///
    /// # Errors
    /// The same as in the Java class: no members, or for server-side assignors a topic that does not exist.
    pub fn assign(self, group: &GroupInput) -> Result<Assignment, AssignError> {
        match self {
            Self::Range => Ok(range::assign(group)),
            Self::RoundRobin => roundrobin::assign(group),
            Self::Sticky => sticky::assign(group),
            Self::CooperativeSticky => cooperative_sticky::assign(group),
            Self::Uniform => coordinator::run(group, uniform::assign),
            Self::ServerRange => server_range::assign(group),
            Self::Simple => coordinator::run(group, share_simple::assign),
            Self::LagBased => Ok(lag_based::assign(group)),
            Self::LagBalanced => Ok(lag_balanced::assign(group)),
        }
    }
}

impl fmt::Display for Assignor {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.name())
    }
}

impl FromStr for Assignor {
    type Err = UnknownAssignor;

    fn from_str(name: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|assignor| assignor.name() == name).ok_or(UnknownAssignor)
    }
}

/// The error for a name that no assignor has.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("unknown assignor; choose one of {}", Assignor::ALL.map(Assignor::name).join(", "))]
pub struct UnknownAssignor;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_are_unique_and_parse() {
        for assignor in Assignor::ALL {
            assert_eq!(assignor.name().parse(), Ok(assignor));
        }
        assert!("nobody".parse::<Assignor>().is_err());
        assert_eq!(Assignor::of_group(Protocol::Classic, "range"), Some(Assignor::Range));
        assert_eq!(Assignor::of_group(Protocol::Consumer, "range"), Some(Assignor::ServerRange));
        assert_eq!(Assignor::of_group(Protocol::Share, "range"), None);
    }
}
