//! Faults that affect several groups at once. lagtop searches for them after the verdicts and before the advice, and
//! they change no group's severity.
//!
//! This file has the causes and their sentences. `symptoms` reduces each group to its [`Symptoms`], `find` has the
//! rules that compare them, and `search` runs those rules after each poll.

mod find;
pub(crate) mod search;
pub(crate) mod symptoms;
#[cfg(test)]
mod tests;

use std::fmt;

use crate::model::figures::{and_more, plural};
use crate::model::{At, Name, OFFSETS_TOPIC, Tense};
pub(crate) use find::{
    AffectedPartition, BrokerOrHost, CommitProgress, CommonFactor, HealthyPeers, Symptoms, find_shared_causes,
};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SharedCause {
    pub fault: Fault,
    /// The number of groups that the fault affects.
    pub affected_group_count: usize,
    /// When the first group was affected, if that is known.
    pub began: Option<At>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Fault {
    Replicas(ReplicaFault),
    /// The affected partitions all have `broker` as their leader. `partitions` counts them.
    Leader {
        broker: i32,
        partitions: usize,
    },
    Coordinator {
        broker: i32,
    },
    Host {
        host: Name,
    },
    /// Many groups stopped together, and no single broker or host explains it. `active` counts the stopped groups and
    /// those that still commit.
    Standstill {
        active: usize,
    },
    InputJump {
        topic: Name,
    },
    SameOffset {
        topic: Name,
        partition: i32,
        offset: i64,
    },
    /// The bootstrap address now leads to a cluster with another cluster id.
    AnotherCluster {
        from: Name,
        to: Name,
    },
}

/// The replica problems that the cluster's metadata shows. They count as one fault, because one lost broker can cause
/// all of them.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct ReplicaFault {
    /// The ids of the brokers that have replicas, but are missing from the cluster.
    pub down_broker_ids: Vec<i32>,
    /// The ids of the brokers that are up, but whose replicas of `__consumer_offsets` are out of sync.
    pub out_of_sync_broker_ids: Vec<i32>,
    /// Topics with partitions under `min.insync.replicas`, sorted.
    pub topics_under_min_isr: Vec<Name>,
    pub leaderless_partition_count: usize,
    /// `__consumer_offsets` is known to still meet its `min.insync.replicas`, so commits succeed despite the missing
    /// replicas.
    pub offsets_topic_meets_min_isr: bool,
    /// When the first broker in `down` was lost. `None` unless lagtop saw each of those brokers disappear.
    pub down_since: Option<At>,
    /// The number of groups that have members, but cannot commit because of the missing replicas.
    pub groups_unable_to_commit: usize,
}

impl ReplicaFault {
    /// Whether these replica problems deserve a report of their own: a broker is down, a topic is under
    /// `min.insync.replicas`, or groups cannot commit.
    pub(crate) fn is_worth_reporting(&self) -> bool {
        !self.down_broker_ids.is_empty() || !self.topics_under_min_isr.is_empty() || self.groups_unable_to_commit > 0
    }

    fn is_offsets_topic_under_min_isr(&self) -> bool {
        self.topics_under_min_isr.iter().any(|topic| topic.raw() == OFFSETS_TOPIC)
    }

    /// The topics under `min.insync.replicas`, except `__consumer_offsets`. Their readers get no new records, because
    /// Kafka stops advancing the high watermark, whatever the producers' `acks` are.
    fn data_topics_under_min_isr(&self) -> impl Iterator<Item = &Name> {
        self.topics_under_min_isr.iter().filter(|topic| topic.raw() != OFFSETS_TOPIC)
    }

    /// The ids of the brokers to repair, and whether those brokers are down (true) or only out of sync (false).
    fn brokers_to_repair(&self) -> (&[i32], bool) {
        if self.down_broker_ids.is_empty() {
            (&self.out_of_sync_broker_ids, false)
        } else {
            (&self.down_broker_ids, true)
        }
    }

    fn advised_action(&self) -> String {
        let first = match self.brokers_to_repair() {
            ([], _) => "Check the brokers' logs for failed disks and replicas".to_owned(),
            (ids, true) => format!("Bring back {}", describe_brokers(ids)),
            (ids, false) => format!("Check the disk and the network of {}", describe_brokers(ids)),
        };
        if self.groups_unable_to_commit > 0 {
            format!("{first}. Restart no consumer: it may fail to rejoin")
        } else {
            first
        }
    }

    fn describe(&self, tense: Tense) -> String {
        let (ids, are_down) = self.brokers_to_repair();
        let state = if are_down { "down" } else { "out of sync" };
        let lost = (!ids.is_empty()).then(|| format!("{} {} {state}", describe_brokers(ids), tense.be(ids.len())));
        let commits = if self.is_offsets_topic_under_min_isr() {
            let (is, fail) = (tense.be(1), tense.verb("fail", "failed"));
            Some(format!("{OFFSETS_TOPIC} {is} under min.insync.replicas, so commits {fail}"))
        } else {
            let (groups, lacks) = (plural(self.groups_unable_to_commit, "group"), tense.verb("lacks", "lacked"));
            (self.groups_unable_to_commit > 0)
                .then(|| format!("{groups} stopped committing: {OFFSETS_TOPIC} probably {lacks} replicas"))
        };
        let leaders = (self.leaderless_partition_count > 0).then(|| {
            let have = tense.verb(if self.leaderless_partition_count == 1 { "has" } else { "have" }, "had");
            format!("{} {have} no leader", plural(self.leaderless_partition_count, "partition"))
        });
        let topics: Vec<&Name> = self.data_topics_under_min_isr().collect();
        let writes = topics.first().map(|first| {
            let (more, are, get) = (and_more(topics.len() - 1), tense.be(topics.len()), tense.verb("get", "got"));
            format!("{first}{more} {are} under min.insync.replicas, so readers {get} no new records")
        });
        [lost, commits, leaders, writes].into_iter().flatten().collect::<Vec<_>>().join("; ")
    }
}

fn describe_brokers(ids: &[i32]) -> String {
    let named: Vec<String> = ids.iter().take(5).map(i32::to_string).collect();
    let noun = if ids.len() == 1 { "broker" } else { "brokers" };
    format!("{noun} {}{}", named.join(", "), and_more(ids.len() - named.len()))
}

impl SharedCause {
    /// Creates a cause for a cluster fault that has not affected any group so far.
    pub(crate) fn without_affected_groups(fault: Fault) -> Self {
        Self { fault, affected_group_count: 0, began: None }
    }

    /// The name of this kind of cause in JSON, in metrics and in the manual.
    pub(crate) fn kind_name(&self) -> &'static str {
        match &self.fault {
            Fault::Replicas(replicas)
                if replicas.is_offsets_topic_under_min_isr() || replicas.groups_unable_to_commit > 0 =>
            {
                "commits_fail"
            }
            Fault::Replicas(replicas) if replicas.leaderless_partition_count > 0 => "no_leader",
            Fault::Replicas(replicas) if !replicas.topics_under_min_isr.is_empty() => "under_min_isr",
            Fault::Replicas(_) => "broker_down",
            Fault::Leader { .. } => "leader",
            Fault::Coordinator { .. } => "coordinator",
            Fault::Host { .. } => "host",
            Fault::Standstill { .. } => "standstill",
            Fault::InputJump { .. } => "input_jump",
            Fault::SameOffset { .. } => "same_offset",
            Fault::AnotherCluster { .. } => "another_cluster",
        }
    }

    /// The broker, host, topic or partition that is at fault. Empty if the cause concerns the whole cluster.
    pub(crate) fn culprit_name(&self) -> Name {
        match &self.fault {
            Fault::Replicas(replicas) if !replicas.brokers_to_repair().0.is_empty() => {
                describe_brokers(replicas.brokers_to_repair().0).into()
            }
            Fault::Leader { broker, .. } | Fault::Coordinator { broker } => describe_brokers(&[*broker]).into(),
            Fault::Host { host: name } | Fault::InputJump { topic: name } => name.clone(),
            Fault::SameOffset { topic, partition, .. } => format!("{}-{partition}", topic.raw()).into(),
            Fault::Replicas(_) | Fault::Standstill { .. } | Fault::AnotherCluster { .. } => Name::default(),
        }
    }

    /// Whether this cause and `earlier` are the same fault, seen at two different times.
    pub(crate) fn is_same_fault_as(&self, earlier: &Self) -> bool {
        matches!((&self.fault, &earlier.fault), (Fault::Replicas(_), Fault::Replicas(_)))
            || (self.kind_name() == earlier.kind_name()
                && self.culprit_name() == earlier.culprit_name()
                && self.stuck_offset() == earlier.stuck_offset())
    }

    fn stuck_offset(&self) -> Option<i64> {
        if let Fault::SameOffset { offset, .. } = self.fault { Some(offset) } else { None }
    }

    /// Whether lagtop only infers this cause from groups that failed together, and does not see it in metadata or
    /// offsets.
    pub(crate) fn is_inferred(&self) -> bool {
        match &self.fault {
            Fault::Replicas(fault) => fault.groups_unable_to_commit > 0 && !fault.is_offsets_topic_under_min_isr(),
            Fault::Leader { .. } | Fault::Coordinator { .. } | Fault::Host { .. } | Fault::Standstill { .. } => true,
            Fault::InputJump { .. } | Fault::SameOffset { .. } | Fault::AnotherCluster { .. } => false,
        }
    }

    pub(crate) fn is_broker_fault(&self) -> bool {
        matches!(self.fault, Fault::Replicas(_) | Fault::Leader { .. } | Fault::Coordinator { .. })
    }

    /// Whether the fault probably lies outside the consumers, so that changing or restarting them would not help.
    pub(crate) fn rules_out_consumer_fault(&self) -> bool {
        self.is_broker_fault() || matches!(self.fault, Fault::Standstill { .. })
    }

    /// The next step for the user, as a sentence without a full stop.
    pub(crate) fn advised_action(&self) -> String {
        match &self.fault {
            Fault::Replicas(fault) => fault.advised_action(),
            Fault::Leader { broker, .. } | Fault::Coordinator { broker } => {
                format!("Check broker {broker}, and the network to it")
            }
            Fault::Host { host } => format!("Check host {host}, and what runs there"),
            Fault::Standstill { .. } => {
                "Check Kafka, then the network or database that they share. Restart nothing yet".to_owned()
            }
            Fault::InputJump { topic } => format!("Ask the producers of {topic} whether that lasts. If so, scale out"),
            Fault::SameOffset { topic, partition, offset } => {
                format!("Look at offset {offset} of {topic}-{partition}, and ask its producer")
            }
            Fault::AnotherCluster { .. } => "Check where the bootstrap address leads".to_owned(),
        }
    }

    /// Describes the cause and its evidence, in lower case and without a full stop.
    pub(crate) fn describe(&self, tense: Tense) -> String {
        let groups = self.affected_group_count;
        match &self.fault {
            Fault::Replicas(fault) => fault.describe(tense),
            Fault::Leader { broker, partitions } => format!(
                "probably broker {broker}: it {} the {partitions} partitions in which {groups} groups fell behind \
                 together",
                tense.verb("leads", "led")
            ),
            Fault::Coordinator { broker } => format!(
                "probably broker {broker}: it {} the {groups} groups that stopped together",
                tense.verb("coordinates", "coordinated")
            ),
            Fault::Host { host } => {
                format!("probably host {host}: members of {groups} groups fell behind together there")
            }
            Fault::Standstill { active } => {
                format!("{groups} of {active} active groups stopped together: probably Kafka, a network or a database")
            }
            Fault::InputJump { topic } => {
                format!("the input of {topic} jumped, and {groups} of its readers fell behind")
            }
            Fault::SameOffset { topic, partition, offset } => {
                format!("{groups} groups {} at offset {offset} of {topic}-{partition}", tense.verb("stop", "stopped"))
            }
            Fault::AnotherCluster { from, to } => {
                format!("another cluster {}: {to}, not {from}", tense.verb("answers", "answered"))
            }
        }
    }
}

impl fmt::Display for SharedCause {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe(Tense::Present))
    }
}
