//! The Kafka client libraries, as far as their code matters: each computes assignments in its own way, and has its own
//! habits when a member is slow. What a user can set, and how to recognise a library, is in [`super::program`].

use std::time::Duration;

use super::Assignor;
use crate::model::Name;

/// The class in examples/planned-assignor.
pub(crate) const PLANNED_CLASS: &str = "lagtop.assignor.PlannedAssignor";
/// kafkajs's name for its round-robin assignor.
pub(super) const KAFKAJS_ASSIGNOR: &str = "RoundRobinAssigner";

/// The client library of a group's members.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Client {
    /// The client ids are custom, or the members use several libraries.
    #[default]
    Unknown,
    Java,
    Librdkafka,
    Sarama,
    FranzGo,
    KafkaGo,
    KafkaJs,
    KafkaPython {
        /// Major and minor.
        version: (u8, u8),
    },
    Aiokafka,
}

impl Client {
    /// The assignors that a member of a classic group offers by default, the preferred one first.
    pub(crate) fn default_assignors(self) -> &'static [Assignor] {
        match self {
            Self::Java | Self::Unknown => &[Assignor::Range, Assignor::CooperativeSticky],
            Self::Librdkafka | Self::KafkaGo | Self::KafkaPython { .. } => &[Assignor::Range, Assignor::RoundRobin],
            Self::Sarama => &[Assignor::Range],
            Self::KafkaJs | Self::Aiokafka => &[Assignor::RoundRobin],
            Self::FranzGo => &[Assignor::CooperativeSticky],
        }
    }

    /// Whether a member leaves its group by itself when the application does not poll in time.
    pub(crate) fn limits_poll_interval(self) -> bool {
        !matches!(self, Self::Sarama | Self::FranzGo | Self::KafkaGo | Self::KafkaJs)
    }

    /// After how long a member that is busy with a batch is evicted by default, if the library has no
    /// `max.poll.interval.ms` for users to lower. kafkajs sends no heartbeat meanwhile, so its session expires.
    pub(crate) fn batch_timeout(self) -> Option<Duration> {
        (self == Self::KafkaJs).then_some(Duration::from_secs(30))
    }
}

/// Whether the classic protocol of this name moves partitions in two rounds (KIP-429). `stream` is Kafka Streams.
pub(crate) fn is_cooperative(protocol: &Name) -> bool {
    protocol.raw().contains("cooperative") || ["stream", Assignor::LagBalanced.name()].contains(&protocol.raw())
}

/// An id without the `-UUID` that a coordinator appends to a client id.
pub(crate) fn without_uuid(id: &str) -> &str {
    let parts = id.len().checked_sub(uuid::fmt::Hyphenated::LENGTH).and_then(|at| id.split_at_checked(at));
    let client = parts.filter(|(_, suffix)| uuid::Uuid::try_parse(suffix).is_ok());
    client.and_then(|(client, _)| client.strip_suffix('-')).unwrap_or(id)
}
