//! Every remedy, with its section of the manual. The functions in `remedies` decide when one applies. They name each
//! other's remedies as alternatives, so these are declared below all of them.

use super::{AddressedRules, Remedy, RequiredData};
use crate::diagnosis::verdict::rules;

const CONSUMER_CONFIGS_DOC_TITLE: &str = "Kafka documentation, Consumer Configs";
const CONSUMER_GROUPS_DOC_TITLE: &str = "Kafka documentation, Consumer Groups";
const MANAGING_GROUPS_DOC_TITLE: &str = "Kafka documentation, Managing Consumer Groups";

/// The health rules that broker trouble or a blocked rebalance can explain. The rules for stopped consumption are left
/// out, because a member may hang or meet a bad record while a broker happens to be down.
const SLOWNESS_AND_REBALANCE_RULES: AddressedRules =
    AddressedRules::Slowness(&[&rules::REBALANCING, &rules::UNRESOLVED]);

/// The health rules for records that no member reads.
pub(super) const NO_READER_RULES: &[&rules::Rule] = &[&rules::NO_MEMBERS, &rules::NO_OWNER, &rules::NOT_SUBSCRIBED];

/// Every remedy. Only the manual follows this order.
#[cfg(test)]
pub(crate) const REMEDIES: &[Remedy] = &[
    SHARED_CAUSE,
    NO_LEADER,
    RETENTION,
    SKIPPED_RECORDS,
    VANISHED_BACKLOG,
    NO_INPUT,
    BROKER_TROUBLE,
    SLOW_POLL,
    BLOCKED_REBALANCE,
    SHARED_INSTANCE_ID,
    RESTORING_STATE_STORES,
    LONG_BATCH,
    PARTITION_HANDOVER,
    FETCH_QUOTA,
    STUCK_RECORD,
    COMMIT_PAST_LOG_END,
    OPEN_TRANSACTION,
    SILENT_MEMBERS,
    SHARED_GROUP_ID,
    NO_CONSUMERS,
    CRASH_LOOP,
    AUTOSCALER,
    PARTITION_LEFT_BEHIND,
    WAITS_ON_PURPOSE,
    BACKLOG_DRAINING,
    AWAIT_EFFECT,
    SLOW_DEPLOYMENT,
    SHARED_BOTTLENECK,
    COSTLY_RECORDS,
    SLOW_MEMBER,
    HOT_PARTITION,
    SKEWED_LAG,
    MORE_MEMBERS,
    SESSION_TIMEOUT,
    RESTARTS,
    EAGER_PROTOCOL,
    SMALL_TOPICS_LEAVE_MEMBERS_IDLE,
    SURPLUS_MEMBERS,
    NEW_TOPICS,
    COMMITS_NOTHING,
    FIRST_COMMIT,
    NOT_SUBSCRIBED,
    WHERE_TO_LOOK,
];

pub(crate) const SHARED_CAUSE: Remedy = Remedy {
    name: "shared_cause",
    source: "Kafka documentation, Operations",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "[One fault affects several groups](shared-causes.md) at once. Look at the broker, host or topic \
           that lagtop names before you change this group's consumers. Figures: `shared_cause`, `subject`, `groups`.",
};

pub(crate) const NO_LEADER: Remedy = Remedy {
    name: "no_leader",
    source: "Kafka documentation, Unclean leader election",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::NO_LEADER]),
    #[cfg(test)]
    docs: "A partition has no leader, so no consumer can read it. Bring back a broker that has a replica of that \
           partition. Figures: `partitions`.",
};

pub(crate) const RETENTION: Remedy = Remedy {
    name: "retention",
    source: "Kafka documentation, Topic Configs",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "Retention has deleted unread records, or will delete some before the group reads them. Raise the topic's retention. If \
           records are already gone, also run the given offset reset before you start the consumers, so that they do \
           not skip the remaining records. Figures: `topic`, `partition`, `consumed`, `needed` (the throughput that \
           would prevent the loss), `time_to_loss_ms`, `gone`, `readable`, `repeated`. Settings: `auto.offset.reset`; \
           `retention.ms` and `retention.bytes`, if they have a limit, with values that keep everything until the lag \
           is gone.",
};

pub(crate) const SKIPPED_RECORDS: Remedy = Remedy {
    name: "skipped_records",
    source: MANAGING_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    // The reset needs a stopped group, and its command must stay on screen then.
    addressed_rules: AddressedRules::Only(&[&rules::SKIPPED, &rules::MAYBE_SKIPPED, &rules::NO_MEMBERS]),
    #[cfg(test)]
    docs: "The group has [skipped records](health-rules.md#lost-records). If lagtop is not sure of that, the advice \
           first says how to check. To read the skipped records that are still in the log, stop the group and run the \
           given reset. Figures: `topic`, `partition`, `records`, `gone`, `readable`, `possibly_skipped`, `repeated` \
           and `maybe_repeated` (records that the group will or may read twice after the reset). Settings: \
           `retention.ms`, `auto.offset.reset`.",
};

pub(crate) const VANISHED_BACKLOG: Remedy = Remedy {
    name: "vanished_backlog",
    source: MANAGING_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "A topic or its offsets were deleted during an incident, so the group [never read its \
           backlog](health-rules.md#incidents). Find out whether those records must be sent again. Figures: `topic`, \
           `records`.",
};

pub(crate) const NO_INPUT: Remedy = Remedy {
    name: "no_input",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::NO_INPUT]),
    #[cfg(test)]
    docs: "A busy topic has stopped receiving records, or the group has had no input for longer than its \
           [`max-silence`](../fleet.md#input-that-stops). Check the producers. Figures: `topic`, `before` (the input \
           before it stopped).",
};

pub(crate) const BROKER_TROUBLE: Remedy = Remedy {
    name: "broker_trouble",
    source: "Kafka documentation, Operations",
    required_data: RequiredData::Facts,
    addressed_rules: SLOWNESS_AND_REBALANCE_RULES,
    #[cfg(test)]
    docs: "The group fell behind or rebalanced while one of its brokers was slow or unreachable. Check that broker \
           before you change the consumers. Figures: `broker`, `outage_ms`.",
};

pub(crate) const SLOW_POLL: Remedy = Remedy {
    name: "slow_poll",
    source: "KIP-62",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Slowness(&[
        &rules::STORM,
        &rules::REBALANCING,
        &rules::SILENT,
        &rules::STUCK,
        &rules::REPEATS,
        &rules::CRASH_LOOP,
        &rules::NO_MEMBERS,
        &rules::NO_OWNER,
        &rules::NOT_SUBSCRIBED,
        &rules::NEVER_CONSUMED,
        &rules::COMMITS_NOTHING,
        &rules::UNRESOLVED,
    ]),
    #[cfg(test)]
    docs: "Members were removed from the group because they took too long between two polls. Lower \
           `max.poll.records`, or raise `max.poll.interval.ms` to the advised value. Figures: `removed`, \
           `longest_ms`, `limit_ms`. Settings: `max.poll.interval.ms`, `max.poll.records`.",
};

pub(crate) const BLOCKED_REBALANCE: Remedy = Remedy {
    name: "blocked_rebalance",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: SLOWNESS_AND_REBALANCE_RULES,
    #[cfg(test)]
    docs: "A classic group has been rebalancing for over 30 s, because a member has not polled. At first, lagtop \
           advises you to wait for that member's batch. If the rebalance goes on, a member hangs, is in a longer \
           batch, or is gone. Thread dumps tell which. With static members, first look for ids that no process has. \
           Figures: `lasting_ms`.",
};

pub(crate) const SHARED_INSTANCE_ID: Remedy = Remedy {
    name: "shared_instance_id",
    source: "KIP-345",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "Two processes probably have the same `group.instance.id`, and keep replacing each other. Give each process \
           its own id. Figures: `instance_id`, `restarts`. Settings: `group.instance.id`.",
};

pub(crate) const RESTORING_STATE_STORES: Remedy = Remedy {
    name: "restoring",
    source: "KIP-441",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "A new Kafka Streams member may be restoring its state stores. Wait, because a restart could make the \
           restoration start over. Figures: `partitions`.",
};

pub(crate) const LONG_BATCH: Remedy = Remedy {
    name: "long_batch",
    source: "KIP-62",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[
        &rules::SILENT,
        &rules::STUCK,
        &rules::REPEATS,
        &rules::UNRESOLVED,
        &rules::NO_TREND,
    ]),
    #[cfg(test)]
    docs: "The members have not committed for a while, but may still be working on one large batch. Wait, because a \
           restart would repeat that batch. Figures: `longest_ms`, `limit_ms`.",
};

pub(crate) const PARTITION_HANDOVER: Remedy = Remedy {
    name: "handover",
    source: "KIP-848",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Slowness(&[&rules::STUCK]),
    #[cfg(test)]
    docs: "New members of a KIP-848 group are waiting for their partitions. Wait until the present owners have \
           finished their batches. Figures: `joined`, `lasting_ms`.",
};

pub(crate) const FETCH_QUOTA: Remedy = Remedy {
    name: "fetch_quota",
    source: "Kafka documentation, Quotas",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::STUCK, &rules::REPEATS]),
    #[cfg(test)]
    docs: "Only a suspect of `where_to_look`. Many partitions stand still while others advance, as when a broker throttles \
           the consumers. Check the client metric `fetch-throttle-time-max`. Figures: none.",
};

pub(crate) const STUCK_RECORD: Remedy = Remedy {
    name: "stuck_record",
    source: MANAGING_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::CRASH_LOOP, &rules::REPEATS, &rules::STUCK, &rules::SILENT]),
    #[cfg(test)]
    docs: "A running consumer does not get past an offset. Find the failing record in the consumer's log before you \
           skip anything, because the commit only shows where the failing batch begins. Figures: `topic`, \
           `partition`, `offset`, `partitions`.",
};

pub(crate) const COMMIT_PAST_LOG_END: Remedy = Remedy {
    name: "past_end",
    source: CONSUMER_CONFIGS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::PAST_END]),
    #[cfg(test)]
    docs: "A commit is past the end of its log. Stop the group, and reset that offset. Figures: `partitions`, `held` \
           (the records in the log). Settings: `auto.offset.reset`.",
};

pub(crate) const OPEN_TRANSACTION: Remedy = Remedy {
    name: "open_transaction",
    source: "KIP-664",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::OPEN_TRANSACTION]),
    #[cfg(test)]
    docs: "A transaction has held records back for longer than `--time-lag`, so look at its producer. After 15 min, \
           lagtop offers a command that aborts the transaction and loses its records; run it only if \
           `kafka-transactions.sh find-hanging` lists the transaction. Figures: `topic`, `partition`, `open_ms`, \
           `start_offset`. Settings: `transaction.timeout.ms`.",
};

pub(crate) const SILENT_MEMBERS: Remedy = Remedy {
    name: "silent_members",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::SILENT, &rules::REPEATS]),
    #[cfg(test)]
    docs: "Members stay in the group, but commit nothing although records wait. Find out what they are waiting for, \
           and restart them only if the `Do` line says so. Figures: `cause`, `members`, `member`, `host`. Settings: \
           `time-lag`, if it may be a sink.",
};

pub(crate) const SHARED_GROUP_ID: Remedy = Remedy {
    name: "shared_group_id",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::NO_OWNER, &rules::NOT_SUBSCRIBED, &rules::REWOUND, &rules::STORM]),
    #[cfg(test)]
    docs: "Two applications seem to use the same group id. Give each application its own id. Figures: `topic`, \
           `other_topic`, `rewinds`.",
};

pub(crate) const NO_CONSUMERS: Remedy = Remedy {
    name: "no_consumers",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(NO_READER_RULES),
    #[cfg(test)]
    docs: "Records are waiting in partitions that no member owns. Start the missing consumers. If the partitions were \
           added recently, make the running consumers rejoin the group. To change where they start in the new \
           partitions, stop all members first. Figures: `partitions`, `topic`, `held`. \
           Settings: `auto.offset.reset`, or `time-lag` if it may be a job.",
};

pub(crate) const CRASH_LOOP: Remedy = Remedy {
    name: "crash_loop",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "A member has left three times or more, each time soon after it joined. Find out why the member dies. A \
           longer session timeout would only leave its partitions unread for longer. Figures: `rounds` (the number of \
           crashes), `period_ms`, `pause_ms` (the time spent rebalancing after each), `cause`.",
};

pub(crate) const AUTOSCALER: Remedy = Remedy {
    name: "autoscaler",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "The number of members has gone down and up three times or more, and the members leave cleanly. Each change \
           is a rebalance, so make the autoscaler wait longer before it scales down. Figures: `rounds`, `period_ms`, \
           `pause_ms`, `fewest`, `most`.",
};

pub(crate) const PARTITION_LEFT_BEHIND: Remedy = Remedy {
    name: "left_behind",
    source: MANAGING_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    // Owners that keep failing soon make a storm, and their commit becomes overdue. The cause is still the same.
    addressed_rules: AddressedRules::Slowness(&[&rules::REWOUND, &rules::SILENT, &rules::STORM, &rules::UNRESOLVED]),
    #[cfg(test)]
    docs: "One partition stands still although its owner keeps up with its other partitions, or its commit keeps \
           returning to one offset. Look in the owner's log for a failing record or a paused partition. Figures: \
           `cause`, `topic`, `partition`, `offset`.",
};

pub(crate) const WAITS_ON_PURPOSE: Remedy = Remedy {
    name: "waits_on_purpose",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "The group reads its records after a constant delay, as the consumer of a retry topic does. If the delay is \
           intended, copy the given limit into lagtop's configuration. Figures: `level_ms`. Settings: `time-lag`.",
};

pub(crate) const BACKLOG_DRAINING: Remedy = Remedy {
    name: "draining",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "The backlog has begun to shrink, so wait. Figures: `drain_ms`.",
};

pub(crate) const AWAIT_EFFECT: Remedy = Remedy {
    name: "await_effect",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "The members, their speed or the assignment have just changed, and lagtop has not measured the effect yet. \
           Make no further change for the moment. Figures: `ago_ms`, `cause` (the remedy that still seems to apply), \
           `held` (the records in new partitions). Settings: `auto.offset.reset`.",
};

pub(crate) const SLOW_DEPLOYMENT: Remedy = Remedy {
    name: "slow_deployment",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Speeds,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "The group fell behind after all its members were replaced. Check what was deployed, and roll it back if \
           the throughput fell. Figures: `ago_ms`, `output_before`, `output`.",
};

/// Several members got slower together, or a new member is as slow as the one that it replaced. The remedy also applies
/// if the number of members grew by a third or more, but the throughput grew by less than a third as much despite a
/// backlog. For example, twice the members read only 20 % more. After a late start, it applies if the timestamps of
/// records prove that the group once read faster.
pub(crate) const SHARED_BOTTLENECK: Remedy = Remedy {
    name: "shared_limit",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Speeds,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "The members became slower together, or more members hardly raised the throughput. Look at what they share, \
           such as a database, before you add members. Figures: `members_before`, `members`, `output_before`, \
           `output`.",
};

/// A member is slow because of one partition. Either its commits show that this partition's records take twice as long
/// as the others, or the partition's former owner was just as slow.
pub(crate) const COSTLY_RECORDS: Remedy = Remedy {
    name: "costly_records",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Speeds,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "The records of one partition take much longer to process than the others. Find out what is \
           different about those records. Figures: `topic`, `partition`, `capacity`.",
};

pub(crate) const SLOW_MEMBER: Remedy = Remedy {
    name: "slow_member",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Speeds,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "One member is much slower than the others. Look at its host and replace it, or stop it if the others have \
           capacity to spare. Figures: `member`, `client_id`, `host`, `capacity`, `peer_rate`, `drain_without_ms`.",
};

pub(crate) const HOT_PARTITION: Remedy = Remedy {
    name: "hot_partition",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Speeds,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "One partition receives more than any member can read, so neither another assignment nor more members will \
           cure it. Spread its keys over more partitions. Figures: `topic`, `partition`, `share_of_lag`, `written`, \
           `capacity`, `spread_over` (how many partitions the hot partition's input needs).",
};

pub(crate) const SKEWED_LAG: Remedy = Remedy {
    name: "skewed_lag",
    source: "KAFKA-5337",
    required_data: RequiredData::Speeds,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "Some members receive more than they can read, while others have capacity to spare. Apply the recommended \
           [option](#options), which is usually another assignor. Figures: `assignor`, `moves`, `more_members`, \
           `largest_lag`, `planned_largest_lag`, `nearest_largest_lag` (under the best built-in assignor), `late` \
           (the number of late partitions), `cured` (how many of them would catch up). Settings: \
           `partition.assignment.strategy`, `group.remote.assignor`.",
};

pub(crate) const MORE_MEMBERS: Remedy = Remedy {
    name: "more_members",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Speeds,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "The members receive more than they can read, and no cheaper [option](#options) clears the lag in time. \
           Scale to the advised number of members. Figures: `members`, `most`, `drain_within_ms`, `topic`, `late`, \
           `cured`, `partitions_needed` (if the topic needs more partitions), `host` (if all late members run on one \
           host). Four more fields are numbers of members: `target` is the advised number, `to_fall` would shrink the \
           lag, and `in_time` would clear it in time. Once you have `first_step` members, check that the throughput \
           has risen. Settings: those that add members to the [program](programs.md), such as `tasks.max`, and \
           `auto.offset.reset` before new partitions.",
};

pub(crate) const SESSION_TIMEOUT: Remedy = Remedy {
    name: "session_timeout",
    source: "KIP-345",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::STORM, &rules::REBALANCING]),
    #[cfg(test)]
    docs: "Members have repeatedly lost their sessions and come back. Check whether they crashed. If they did not \
           crash, raise the session timeout to the advised value. If a rollout replaces members that do not leave, \
           close the consumer on SIGTERM. With the cooperative-sticky assignor, librdkafka reliably leaves only since \
           version 2.17. Figures: `expired`, `longest_ms`, `session_ms`. \
           Settings: `session.timeout.ms` and `group.instance.id`, and for librdkafka `max.poll.interval.ms`. Other \
           protocols have `consumer.session.timeout.ms`, `share.session.timeout.ms` or `streams.session.timeout.ms`, \
           which need more than 1 min in `group.consumer.max.session.timeout.ms`, \
           `group.share.max.session.timeout.ms` or `group.streams.max.session.timeout.ms`.",
};

pub(crate) const RESTARTS: Remedy = Remedy {
    name: "restarts",
    source: "KIP-345",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::STORM, &rules::REBALANCING]),
    #[cfg(test)]
    docs: "Restarts of members have caused rebalances. Give each member a `group.instance.id`, so that it keeps its \
           partitions through a quick restart. Figures: `restarts`, `longest_ms`. Settings: `group.instance.id`, \
           `session.timeout.ms`, `consumer.session.timeout.ms`.",
};

pub(crate) const EAGER_PROTOCOL: Remedy = Remedy {
    name: "eager_protocol",
    source: "KIP-429",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::REBALANCING]),
    #[cfg(test)]
    docs: "The group rebalances often, and its assignor pauses all partitions each time. Switch to the \
           cooperative-sticky assignor, with the steps that lagtop gives for your client. Figures: `assignor`, \
           `rebalances`, `members`, `paused`, `cooperative_paused`. Settings: `partition.assignment.strategy`.",
};

pub(crate) const SMALL_TOPICS_LEAVE_MEMBERS_IDLE: Remedy = Remedy {
    name: "small_topics",
    source: "Kafka documentation, RangeAssignor",
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Slowness(&[]),
    #[cfg(test)]
    docs: "The range assignor leaves members idle that another assignor would use. Switch the assignor, unless the \
           application joins topics by partition number. Figures: `assignor`, `idle`, `members`, `partitions`. \
           Settings: `partition.assignment.strategy`, `group.remote.assignor`.",
};

pub(crate) const SURPLUS_MEMBERS: Remedy = Remedy {
    name: "surplus_members",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::IDLE, &rules::STORM]),
    #[cfg(test)]
    docs: "The group has more members than partitions or tasks. Remove the idle members, unless you keep them to take \
           over after a failure. Figures: `surplus`, `members`, `most`. Settings: `partitions`.",
};

pub(crate) const NEW_TOPICS: Remedy = Remedy {
    name: "new_topics",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Only(&[&rules::STORM]),
    #[cfg(test)]
    docs: "The group keeps rebalancing because the set of its topics changes. Check which topics its subscription \
           pattern matches. Figures: `rebalances`.",
};

pub(crate) const COMMITS_NOTHING: Remedy = Remedy {
    name: "commits_nothing",
    source: CONSUMER_CONFIGS_DOC_TITLE,
    required_data: RequiredData::Rates,
    addressed_rules: AddressedRules::Only(&[&rules::COMMITS_NOTHING]),
    #[cfg(test)]
    docs: "The group has members and receives records, but has never committed, so its lag is unknown. Check whether \
           its consumers are meant to commit. Figures: `partitions`. Settings: `enable.auto.commit`.",
};

pub(crate) const FIRST_COMMIT: Remedy = Remedy {
    name: "first_commit",
    source: CONSUMER_CONFIGS_DOC_TITLE,
    required_data: RequiredData::Rates,
    addressed_rules: AddressedRules::Only(&[&rules::NO_COMMIT]),
    #[cfg(test)]
    docs: "Some partitions have records and an owner, but no commit. Check `auto.offset.reset`, which decides whether \
           the group reads those records. Figures: `partitions`, `held`. Settings: `auto.offset.reset`.",
};

pub(crate) const NOT_SUBSCRIBED: Remedy = Remedy {
    name: "not_subscribed",
    source: "KIP-496",
    required_data: RequiredData::Rates,
    addressed_rules: AddressedRules::Only(&[&rules::ABANDONED]),
    #[cfg(test)]
    docs: "The group has offsets in a topic that it no longer reads. Delete those offsets if nobody needs the unread \
           records. Figures: `partitions`, and the unread `records`.",
};

pub(crate) const WHERE_TO_LOOK: Remedy = Remedy {
    name: "where_to_look",
    source: CONSUMER_GROUPS_DOC_TITLE,
    required_data: RequiredData::Facts,
    addressed_rules: AddressedRules::Any,
    #[cfg(test)]
    docs: "The group is in trouble, and nothing points to one cause. The advice says what lagtop saw, and names the \
           suspects with the check that tells them apart. \
           Figures: `cause`, `member`, `members`, `client_id`, `host`, `capacity`, `peer_rate`, \
           `partitions`, `topic`, `partition`, `offset`. Settings: `time-lag`, if it may be a sink.",
};

/// [`SILENT_MEMBERS`] before any commit is overdue, while the verdict rests on the age of the records.
pub(in crate::diagnosis::cause) const SILENT_SINCE_START: Remedy =
    Remedy { addressed_rules: AddressedRules::Slowness(&[]), ..SILENT_MEMBERS };
