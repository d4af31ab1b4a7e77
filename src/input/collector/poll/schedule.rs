//! How often lagtop makes each call while it polls.
//!
//! Members, commits and log ends are read in every poll. With librdkafka, which takes one group a request, a poll reads
//! the groups on screen and 200 of the others. Where logs ended in the last hour is asked once for each group that is
//! behind or begins to read a topic, and again after an outage. A call that no broker answered is repeated in the next poll.

use std::time::Duration;

const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

/// ListGroups.
pub(super) const LISTING: Duration = seconds(10);
/// The same in a cluster with up to 200 groups.
pub(super) const LISTING_SMALL: Duration = seconds(1);
/// The same if the user named every selected group. Polls find those without the list.
pub(super) const LISTING_NAMED: Duration = seconds(60);
/// Metadata of the brokers and of the topics that the selected groups read. An error or a sign that a topic has changed
/// brings it forward.
pub(super) const METADATA: Duration = seconds(5);
/// Metadata of all topics, while the log has a new topic id without a name.
pub(super) const TOPIC_NAMES: Duration = seconds(5);
/// The same for `--compat kafka-exporter`, which finds new topics as often as that exporter does.
pub(super) const ALL_TOPICS: Duration = seconds(30);
/// DescribeConfigs of one broker, of topics and of groups. A new topic is asked for at once.
pub(super) const CONFIGS: Duration = seconds(600);
/// The same for a topic that lacks replicas or is mostly unread. Brokers log each denial, so it is no shorter than
/// `DENIED`.
pub(super) const CONFIGS_DEGRADED: Duration = DENIED;
/// DescribeClientQuotas, if lagtop may read the broker's configuration.
pub(super) const QUOTAS: Duration = seconds(120);
/// DescribeConfigs after it failed.
pub(super) const CONFIGS_FAILED: Duration = seconds(60);
/// With librdkafka: a group that the log covers, to check the log.
pub(super) const COVERED_GROUP: Duration = seconds(60);
/// ListOffsets earliest. It is in every poll while a commit is late, or near the start of its log.
pub(super) const LOG_STARTS: Duration = seconds(30);
/// ListOffsets latest, `read_committed`. It is in every poll while a transaction is open, and with
/// `--isolation read_committed`.
pub(super) const STABLE_OFFSETS: Duration = seconds(30);
/// The record at a commit: how long the commit must stand still before lagtop reads there. It reads again after the
/// same time while there is no record and the log grows.
pub(super) const STANDSTILL: Duration = seconds(30);
/// Where logs ended in the past, after their leader did not answer. Otherwise lagtop asks once.
pub(super) const PAST_FAILED: Duration = FAILED;
/// The thorough search of logs in which a late commit lies before lagtop's start.
pub(super) const DATING: Duration = seconds(5);
/// The newest timestamp of a log that grows while a commit in its topic is late.
pub(super) const NEWEST_TIMESTAMP: Duration = seconds(60);
/// Where to start in partitions of a coordinator log that are wanted and not read yet.
pub(super) const LOG_START: Duration = seconds(2);

/// Any call that was denied. Brokers log each denial.
pub(super) const DENIED: Duration = seconds(60);
/// Any other call that failed, if its own interval is longer.
pub(super) const FAILED: Duration = seconds(5);

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_manual_gives_these_intervals() {
        let manual = include_str!("../../../../docs/reference/requests.md");
        assert!(manual.contains(&format!("lagtop reads metadata every {} s", METADATA.as_secs())));
        assert!(manual.contains("waits at least a minute") && DENIED >= seconds(60));
    }
}
