//! [`Stack`]: a group's client library and what runs it, as client ids show them or as the user names them.

use std::str::FromStr;

use super::client::Client;
use crate::model::Name;

/// What Kafka Connect puts before a consumer's setting.
pub(crate) const CONNECT_PREFIX: &str = "consumer.override.";
/// Spring Boot has names of its own for a few settings, and passes on any that has this prefix.
pub(crate) const SPRING_PREFIX: &str = "spring.kafka.consumer.properties.";

/// What creates a group's consumers, and so passes their settings on.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Runtime {
    #[default]
    Plain,
    Connect,
    /// Its client ids are those of the Java client, so only the user or the application's file reveals it.
    Spring,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Stack {
    pub client: Client,
    pub runtime: Runtime,
}

/// The error for a name that no client has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("unknown client; choose one of {}", NAMES.map(|(name, _)| name).join(", "))]
pub(crate) struct UnknownClient;

/// The names in flags, rules and saved plans.
const NAMES: [(&str, Stack); 10] = [
    ("java", Stack::plain(Client::Java)),
    ("spring", Stack::SPRING),
    ("connect", Stack { client: Client::Java, runtime: Runtime::Connect }),
    ("librdkafka", Stack::plain(Client::Librdkafka)),
    ("sarama", Stack::plain(Client::Sarama)),
    ("franz-go", Stack::plain(Client::FranzGo)),
    ("kafka-go", Stack::plain(Client::KafkaGo)),
    ("kafkajs", Stack::plain(Client::KafkaJs)),
    ("kafka-python", Stack::plain(Client::KafkaPython { version: (3, 0) })),
    ("aiokafka", Stack::plain(Client::Aiokafka)),
];

impl Runtime {
    /// What comes before the name of each consumer setting.
    pub(crate) fn prefix(self) -> &'static str {
        match self {
            Self::Plain => "",
            Self::Connect => CONNECT_PREFIX,
            Self::Spring => SPRING_PREFIX,
        }
    }
}

impl Stack {
    pub(crate) const SPRING: Self = Self { client: Client::Java, runtime: Runtime::Spring };

    pub(crate) const fn plain(client: Client) -> Self {
        Self { client, runtime: Runtime::Plain }
    }

    /// What the ids of a group's members reveal: see [`Client::of_group`].
    pub(crate) fn of_group<'a>(ids: impl IntoIterator<Item = &'a Name>, assignor: Option<&Name>) -> Self {
        let mut ids = ids.into_iter().peekable();
        let is_connect = ids.peek().is_some_and(|id| id.raw().starts_with("connector-consumer-"));
        let runtime = if is_connect { Runtime::Connect } else { Runtime::Plain };
        Self { client: Client::of_group(ids, assignor), runtime }
    }

    /// Whether it goes on at the log start by default, where it has no commit or retention has passed its commit.
    pub(crate) fn starts_at_oldest(self) -> bool {
        self.runtime == Runtime::Connect || self.client.starts_at_oldest()
    }

    /// The name that [`FromStr`] reads. `None` for an unknown client.
    pub(crate) fn name(self) -> Option<&'static str> {
        let is_same = |other: Self| other.runtime == self.runtime && other.client.name() == self.client.name();
        NAMES.into_iter().find_map(|(name, stack)| is_same(stack).then_some(name))
    }
}

impl FromStr for Stack {
    type Err = UnknownClient;

    fn from_str(word: &str) -> Result<Self, Self::Err> {
        let known = NAMES.into_iter().find(|(name, _)| name.eq_ignore_ascii_case(word));
        known.map(|(_, stack)| stack).ok_or(UnknownClient)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_name_is_read_back() {
        for (name, stack) in NAMES {
            assert_eq!((name.parse(), stack.name()), (Ok(stack), Some(name)));
        }
        assert_eq!(Stack::default().name(), None);
        assert!("serama".parse::<Stack>().unwrap_err().to_string().contains("sarama, franz-go"));
    }
}
