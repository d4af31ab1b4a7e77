//! Kafka client libraries: how to recognise one, which assignors it has, and what it calls its settings.
//!
//! No API reports a member's library. Its default client id does, so a custom id gives [`Client::Unknown`].

use std::time::Duration;

use super::{Assignor, Protocol};
use crate::model::Name;

/// The class in examples/lag-based-assignor.
const LAG_BASED_CLASS: &str = "lagtop.assignor.LagBasedAssignor";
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

/// A library's names for the consumer settings that advice mentions. `None` if it has no such setting.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Dialect {
    pub strategy: &'static str,
    /// The setting that the member sends as its rebalance timeout, or that limits the time between polls.
    pub poll_interval: &'static str,
    pub poll_records: Option<&'static str>,
    pub session_timeout: &'static str,
    pub instance_id: Option<&'static str>,
    pub offset_reset: &'static str,
    pub auto_commit: Option<&'static str>,
    /// The switch without which members never notice added partitions. Most libraries need none.
    pub watch_partitions: Option<&'static str>,
}

const JAVA: Dialect = Dialect {
    strategy: "partition.assignment.strategy",
    poll_interval: "max.poll.interval.ms",
    poll_records: Some("max.poll.records"),
    session_timeout: "session.timeout.ms",
    instance_id: Some("group.instance.id"),
    offset_reset: "auto.offset.reset",
    auto_commit: Some("enable.auto.commit"),
    watch_partitions: None,
};

impl Client {
    /// One client for each set of names.
    pub(crate) const DIALECTS: [Self; 6] =
        [Self::Java, Self::Aiokafka, Self::Sarama, Self::FranzGo, Self::KafkaGo, Self::KafkaJs];

    /// The library of a group, from its members' client ids and its name for its assignor. The member ids of a classic
    /// group work too, since they begin with the client id.
    pub(crate) fn of_group<'a>(ids: impl IntoIterator<Item = &'a Name>, assignor: Option<&Name>) -> Self {
        match assignor.map(Name::raw) {
            Some(KAFKAJS_ASSIGNOR) => return Self::KafkaJs,
            Some("stream") => return Self::Java,
            _ => {}
        }
        let mut clients = ids.into_iter().map(|id| Self::of_client_id(without_uuid(id.raw())));
        clients
            .next()
            .filter(|first| *first != Self::Unknown && clients.all(|it| it == *first))
            .unwrap_or(Self::Unknown)
    }

    /// Whether a client made up this id, so that it says nothing but the group's name. Those of Kafka Connect and Kafka
    /// Streams name a task or a thread.
    pub(crate) fn is_default_id(id: &str) -> bool {
        Self::of_client_id(id) != Self::Unknown && !id.starts_with("connector-") && !id.contains("-StreamThread-")
    }

    fn of_client_id(id: &str) -> Self {
        let version = |prefix: &str| {
            let mut numbers = id.strip_prefix(prefix)?.split('.').map(|number| number.parse::<u8>().ok());
            Some((numbers.next()??, numbers.next()??))
        };
        // consumer-GROUP-N, and connector-consumer-NAME-TASK in Kafka Connect.
        let numbered = id.trim_start_matches("connector-").strip_prefix("consumer-").and_then(|id| id.rsplit_once('-'));
        match id {
            "rdkafka" => Self::Librdkafka,
            "sarama" => Self::Sarama,
            "kgo" => Self::FranzGo,
            "kafkajs" => Self::KafkaJs,
            _ if id.ends_with("(github.com/segmentio/kafka-go)") => Self::KafkaGo,
            _ if version("aiokafka-").is_some() => Self::Aiokafka,
            _ if id == "console-consumer" || id.contains("-StreamThread-") => Self::Java,
            _ if numbered.is_some_and(|(_, number)| number.parse::<u32>().is_ok()) => Self::Java,
            _ => version("kafka-python-").map_or(Self::Unknown, |version| Self::KafkaPython { version }),
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Unknown => "the client",
            Self::Java => "Java",
            Self::Librdkafka => "librdkafka",
            Self::Sarama => "sarama",
            Self::FranzGo => "franz-go",
            Self::KafkaGo => "kafka-go",
            Self::KafkaJs => "kafkajs",
            Self::KafkaPython { .. } => "kafka-python",
            Self::Aiokafka => "aiokafka",
        }
    }

    /// Its names for settings. An unknown client gets those that Java and librdkafka share.
    pub(crate) fn dialect(self) -> Dialect {
        match self {
            Self::Java => JAVA,
            Self::Unknown | Self::Librdkafka => Dialect { poll_records: None, ..JAVA },
            Self::KafkaPython { .. } | Self::Aiokafka => Dialect {
                strategy: "partition_assignment_strategy",
                poll_interval: "max_poll_interval_ms",
                poll_records: Some("max_poll_records"),
                session_timeout: "session_timeout_ms",
                instance_id: (!matches!(self, Self::KafkaPython { version } if version < (2, 3)))
                    .then_some("group_instance_id"),
                offset_reset: "auto_offset_reset",
                auto_commit: Some("enable_auto_commit"),
                watch_partitions: None,
            },
            Self::Sarama => Dialect {
                strategy: "Consumer.Group.Rebalance.GroupStrategies",
                poll_interval: "Consumer.Group.Rebalance.Timeout",
                poll_records: None,
                session_timeout: "Consumer.Group.Session.Timeout",
                instance_id: Some("Consumer.Group.InstanceId"),
                offset_reset: "Consumer.Offsets.Initial",
                auto_commit: Some("Consumer.Offsets.AutoCommit.Enable"),
                watch_partitions: None,
            },
            Self::FranzGo => Dialect {
                strategy: "kgo.Balancers",
                poll_interval: "kgo.RebalanceTimeout",
                poll_records: None,
                session_timeout: "kgo.SessionTimeout",
                instance_id: Some("kgo.InstanceID"),
                offset_reset: "kgo.ConsumeResetOffset",
                auto_commit: None,
                watch_partitions: None,
            },
            Self::KafkaGo => Dialect {
                strategy: "GroupBalancers",
                poll_interval: "RebalanceTimeout",
                poll_records: None,
                session_timeout: "SessionTimeout",
                instance_id: None,
                offset_reset: "StartOffset",
                auto_commit: None,
                watch_partitions: Some("WatchPartitionChanges"),
            },
            Self::KafkaJs => Dialect {
                strategy: "partitionAssigners",
                poll_interval: "rebalanceTimeout",
                poll_records: None,
                session_timeout: "sessionTimeout",
                instance_id: None,
                offset_reset: "fromBeginning",
                auto_commit: Some("autoCommit"),
                watch_partitions: None,
            },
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

    /// The setting that selects an assignor, and its name for it; `None` if the library lacks it. An unknown client gets
    /// Java's value: see [`Self::knows_value`].
    pub(crate) fn setting(self, assignor: Assignor) -> Option<(&'static str, &'static str)> {
        use Assignor::{CooperativeSticky, LagBalanced, LagBased, Range, RoundRobin, ServerRange, Sticky, Uniform};
        let value = match (self, assignor) {
            (Self::Java | Self::Unknown, LagBased) => LAG_BASED_CLASS,
            (Self::Java | Self::Unknown, LagBalanced) => PLANNED_CLASS,
            (Self::Java | Self::Unknown, _) | (Self::Librdkafka, Uniform | ServerRange) => return assignor.setting(),
            (Self::Librdkafka, Range | RoundRobin | CooperativeSticky) => assignor.kafka_name(),
            (Self::Sarama, Range) => "[]sarama.BalanceStrategy{sarama.NewBalanceStrategyRange()}",
            (Self::Sarama, RoundRobin) => "[]sarama.BalanceStrategy{sarama.NewBalanceStrategyRoundRobin()}",
            (Self::Sarama, Sticky) => "[]sarama.BalanceStrategy{sarama.NewBalanceStrategySticky()}",
            (Self::Sarama, CooperativeSticky) => {
                "[]sarama.BalanceStrategy{sarama.NewBalanceStrategyCooperativeSticky()}"
            }
            // In a KIP-848 group, franz-go asks the broker for the assignor that is like its first balancer.
            (Self::FranzGo, Range | ServerRange) => "kgo.RangeBalancer()",
            (Self::FranzGo, RoundRobin) => "kgo.RoundRobinBalancer()",
            (Self::FranzGo, Sticky) => "kgo.StickyBalancer()",
            (Self::FranzGo, CooperativeSticky | Uniform) => "kgo.CooperativeStickyBalancer()",
            (Self::KafkaGo, Range) => "[]kafka.GroupBalancer{kafka.RangeGroupBalancer{}}",
            (Self::KafkaGo, RoundRobin) => "[]kafka.GroupBalancer{kafka.RoundRobinGroupBalancer{}}",
            (Self::KafkaJs, RoundRobin) => "[PartitionAssigners.roundRobin]",
            (Self::KafkaPython { .. } | Self::Aiokafka, Range) => "[RangePartitionAssignor]",
            (Self::KafkaPython { .. } | Self::Aiokafka, RoundRobin) => "[RoundRobinPartitionAssignor]",
            (Self::KafkaPython { .. } | Self::Aiokafka, Sticky) => "[StickyPartitionAssignor]",
            (Self::KafkaPython { version: (3.., _) }, CooperativeSticky) => "[CooperativeStickyAssignor]",
            _ => return None,
        };
        Some((self.dialect().strategy, value))
    }

    /// One list of assignors from two values of [`Self::setting`].
    pub(crate) fn join_assignors(self, first: &str, second: &str) -> String {
        let (open, close) = match self {
            Self::Sarama => ("[]sarama.BalanceStrategy{", "}"),
            Self::KafkaGo => ("[]kafka.GroupBalancer{", "}"),
            Self::KafkaJs | Self::KafkaPython { .. } | Self::Aiokafka => ("[", "]"),
            Self::Unknown | Self::Java | Self::Librdkafka | Self::FranzGo => ("", ""),
        };
        format!("{},{}", first.strip_suffix(close).unwrap_or(first), second.strip_prefix(open).unwrap_or(second))
    }

    /// A setting as the library's users write it. A time is given in milliseconds. The settings of brokers and topics are
    /// properties, whatever the client.
    pub(crate) fn statement(self, name: &str, value: &str) -> String {
        let Dialect { strategy, poll_interval, session_timeout, auto_commit, watch_partitions, .. } = self.dialect();
        let is_time = [poll_interval, session_timeout].contains(&name);
        let others = [Some(strategy), auto_commit, watch_partitions];
        if !is_time && !others.contains(&Some(name)) {
            return format!("{name}={value}");
        }
        // A bare number would compile, and mean nanoseconds.
        let go_value = if is_time { format!("{value} * time.Millisecond") } else { value.to_owned() };
        match self {
            Self::Sarama => format!("config.{name} = {go_value}"),
            Self::FranzGo => format!("{name}({go_value}),"),
            Self::KafkaGo => format!("{name}: {go_value},"),
            Self::KafkaJs => format!("{name}: {value},"),
            Self::KafkaPython { .. } | Self::Aiokafka if value == "true" => format!("{name}=True"),
            _ => format!("{name}={value}"),
        }
    }

    /// What begins a comment beside such a setting.
    pub(crate) fn comment_sign(self) -> &'static str {
        if matches!(self, Self::Sarama | Self::FranzGo | Self::KafkaGo | Self::KafkaJs) { "//" } else { "#" }
    }

    /// Whether it reads a partition without a commit from the oldest record by default. The others begin at the end.
    pub(crate) fn starts_at_oldest(self) -> bool {
        matches!(self, Self::KafkaGo | Self::FranzGo)
    }

    /// Whether the value of [`Self::setting`] is sure to be accepted. Libraries spell client-side assignors differently.
    pub(crate) fn knows_value(self, assignor: Assignor) -> bool {
        self != Self::Unknown || assignor.protocols() != [Protocol::Classic]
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_client_ids_reveal_the_library() {
        let cases = [
            ("rdkafka", Client::Librdkafka),
            ("rdkafka-0b9e3c52-5f0a-4b53-9d56-0d6f4f2f7a11", Client::Librdkafka),
            ("consumer-pay-1", Client::Java),
            ("connector-consumer-s3-sink-0", Client::Java),
            ("app@vm (github.com/segmentio/kafka-go)", Client::KafkaGo),
            ("kafka-python-3.0.13", Client::KafkaPython { version: (3, 0) }),
            ("aiokafka-0.15.0", Client::Aiokafka),
            ("consumer-1", Client::Unknown),
            ("kgo-shop", Client::Unknown),
        ];
        for (id, client) in cases {
            assert_eq!(Client::of_group([&id.into()], None), client, "{id}");
        }
        assert_eq!(Client::of_group([&"rdkafka".into(), &"sarama".into()], None), Client::Unknown);
        assert_eq!(Client::of_group([&"shop".into()], Some(&KAFKAJS_ASSIGNOR.into())), Client::KafkaJs);
        assert_eq!(Assignor::of_group(Protocol::Classic, KAFKAJS_ASSIGNOR), Some(Assignor::RoundRobin));
    }
}
