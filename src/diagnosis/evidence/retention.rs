//! The settings that limit what a topic keeps.

use std::time::Duration;

use crate::model::Topic;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Retention {
    /// The topic's `retention.ms`, in milliseconds.
    pub time: Limit,
    /// The topic's `retention.bytes`, in bytes for each partition.
    pub size: Limit,
    /// The topic's `segment.bytes`. Kafka deletes whole segments, so a partition may exceed `retention.bytes` by this
    /// much.
    pub segment: Limit,
}

impl Retention {
    /// The limits that are in force. Kafka ignores both unless `cleanup.policy` contains `delete`.
    pub(crate) fn of(topic: &Topic) -> Self {
        // Older recordings say only whether a topic is compacted, which leaves `compact,delete` open.
        let deletes = topic.deletes.or((topic.compacted == Some(false)).then_some(true));
        let in_force = |setting| match deletes {
            Some(true) => Limit::of(setting),
            Some(false) => Limit::Unlimited,
            None => Limit::Unknown,
        };
        Self {
            time: in_force(topic.retention_ms),
            size: in_force(topic.retention_bytes),
            segment: Limit::of(topic.segment_bytes),
        }
    }

    /// `None` unless the topic is known to delete records by age.
    pub(crate) fn max_age(self) -> Option<Duration> {
        self.time.value().map(Duration::from_millis)
    }
}

/// The value of a topic's retention setting, in milliseconds or bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Limit {
    #[default]
    Unknown,
    Unlimited,
    At(u64),
}

impl Limit {
    /// Converts a value from a topic's configuration, where −1 means unlimited. `None` becomes [`Self::Unknown`].
    pub(crate) fn of(value: Option<i64>) -> Self {
        value.map_or(Self::Unknown, |value| u64::try_from(value).map_or(Self::Unlimited, Self::At))
    }

    pub(crate) fn value(self) -> Option<u64> {
        if let Self::At(value) = self { Some(value) } else { None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_count_only_under_the_policy_delete() {
        let time = |compacted, deletes| {
            Retention::of(&Topic { compacted: Some(compacted), deletes, retention_ms: Some(9), ..Topic::default() })
                .time
        };
        assert_eq!(time(true, Some(true)), Limit::At(9), "compact,delete");
        assert_eq!(time(true, Some(false)), Limit::Unlimited, "compact");
        assert_eq!(time(false, Some(false)), Limit::Unlimited, "an empty policy");
        assert_eq!([time(false, None), time(true, None)], [Limit::At(9), Limit::Unknown]);
    }
}
