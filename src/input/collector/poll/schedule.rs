//! How often lagtop makes each call while it polls. A table in docs/reference/requests.md has the same intervals.

use std::time::Duration;

const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

/// ListGroups.
pub(super) const LISTING: Duration = seconds(10);
/// The same in a cluster with few groups.
pub(super) const LISTING_SMALL: Duration = seconds(1);
/// The same if the user named every selected group. Polls find those without the list.
pub(super) const LISTING_NAMED: Duration = seconds(60);
/// Metadata of the brokers and of the topics that the selected groups read.
pub(super) const METADATA: Duration = seconds(5);
/// Metadata of all topics, while the log has a new topic id without a name.
pub(super) const TOPIC_NAMES: Duration = seconds(5);
/// The same for `--compat kafka-exporter`, which finds new topics as often as that exporter does.
pub(super) const ALL_TOPICS: Duration = seconds(30);
/// DescribeConfigs.
pub(super) const CONFIGS: Duration = seconds(600);
/// The same for a topic that lacks replicas or is mostly unread. Brokers log each denial, so it is no shorter than
/// `DENIED`.
pub(super) const CONFIGS_DEGRADED: Duration = DENIED;
/// DescribeClientQuotas.
pub(super) const QUOTAS: Duration = seconds(120);
/// DescribeConfigs after it failed.
pub(super) const CONFIGS_FAILED: Duration = seconds(60);
/// With librdkafka: a group that the log covers, to check the log.
pub(super) const COVERED_GROUP: Duration = seconds(60);
/// ListOffsets earliest.
pub(super) const LOG_STARTS: Duration = seconds(30);
/// ListOffsets latest, `read_committed`.
pub(super) const STABLE_OFFSETS: Duration = seconds(30);
/// The record at a commit: how long the commit must stand still before lagtop reads there. It reads again after the
/// same time while there is no record and the log grows.
pub(super) const STANDSTILL: Duration = seconds(30);
/// Where logs ended in the past, after their leader did not answer. Otherwise lagtop asks once.
pub(super) const PAST_FAILED: Duration = FAILED;
/// The thorough search of logs in which a late commit lies before lagtop's start.
pub(super) const DATING: Duration = seconds(5);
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
    fn the_architecture_says_the_same() {
        let docs = include_str!("../../../../docs/reference/requests.md");
        let table: [(&str, &[Duration]); 13] = [
            ("ListGroups", &[LISTING, LISTING_SMALL, LISTING_NAMED]),
            ("Metadata of the brokers and the groups' topics", &[METADATA]),
            ("Metadata of all topics", &[TOPIC_NAMES, ALL_TOPICS]),
            ("DescribeConfigs of one broker, of topics and of groups", &[CONFIGS, CONFIGS_FAILED, CONFIGS_DEGRADED]),
            ("DescribeClientQuotas", &[QUOTAS]),
            ("the same with librdkafka", &[COVERED_GROUP]),
            ("ListOffsets earliest", &[LOG_STARTS]),
            ("ListOffsets latest, read_committed (before the ends)", &[STABLE_OFFSETS]),
            ("the record at a commit that stands still", &[STANDSTILL]),
            ("where logs ended in the last hour (ListOffsets by time)", &[PAST_FAILED]),
            ("the records ahead of a late commit, and when the input rose (ListOffsets by time)", &[DATING]),
            ("where to begin to read a coordinator log", &[LOG_START]),
            ("whatever failed", &[FAILED, DENIED]),
        ];
        for (what, periods) in table {
            let row = docs.lines().find(|line| line.starts_with(&format!("| {what} |")));
            let row = row.unwrap_or_else(|| panic!("docs/reference/requests.md has no row \"{what}\""));
            for period in periods {
                let written = match period.as_secs() {
                    0 => format!("{} ms", period.as_millis()),
                    seconds if seconds > 60 => format!("{} min", seconds / 60),
                    seconds => format!("{seconds} s"),
                };
                assert!(row.contains(&written), "{what}: {written} is not in {row}");
            }
        }
    }
}
