//! The programs that lagtop knows. An entry states what differs from the library that the program is built on. To add one,
//! write its entry, name it in [`PROGRAMS`], and add a row to the test `each_program_is_recognised_and_gets_its_own_setting`.

use super::reading::CommitBatch::{AllFetches, Fetch, Poll};
use super::reading::{PartitionOrder, ReadingModel};
use super::syntax::Syntax;
use super::{Assignors, Clue, Program, Scaling, SettingNames};
use crate::assign::Assignor::{
    CooperativeSticky, LagBalanced, LagBased, Range, RoundRobin, ServerRange, Sticky, Uniform,
};
use crate::assign::client::{Client, KAFKAJS_ASSIGNOR, PLANNED_CLASS};

/// Each library comes before the programs that use it. If the clues of several entries fit, the last one wins.
pub(super) static PROGRAMS: [Program; 24] = [
    JAVA,
    LIBRDKAFKA,
    SARAMA,
    FRANZ_GO,
    KAFKA_GO,
    KAFKA_PYTHON,
    KAFKA_PYTHON_2_3,
    KAFKA_PYTHON_2_0,
    AIOKAFKA,
    KAFKAJS,
    SPRING,
    CONNECT,
    STREAMS,
    FLINK,
    CLICKHOUSE,
    QUIX,
    FASTSTREAM,
    VECTOR,
    TELEGRAF,
    LOGSTASH,
    FLUENT_BIT,
    BENTO,
    BENTO_FRANZ,
    OTEL_COLLECTOR,
];

/// The names that Java and librdkafka share, each between two texts.
macro_rules! kafka_names {
    ($before:literal, $after:literal) => {
        SettingNames {
            strategy: Some(concat!($before, "partition.assignment.strategy", $after)),
            remote_assignor: Some(concat!($before, "group.remote.assignor", $after)),
            poll_interval: Some(concat!($before, "max.poll.interval.ms", $after)),
            batch_size: None,
            session_timeout: Some(concat!($before, "session.timeout.ms", $after)),
            instance_id: Some(concat!($before, "group.instance.id", $after)),
            offset_reset: concat!($before, "auto.offset.reset", $after),
            auto_commit: Some(concat!($before, "enable.auto.commit", $after)),
            watch_partitions: None,
            read_timeout: None,
        }
    };
}

/// A program whose only setting is where it starts.
const fn only(offset_reset: &'static str) -> SettingNames {
    SettingNames {
        strategy: None,
        remote_assignor: None,
        poll_interval: None,
        batch_size: None,
        session_timeout: None,
        instance_id: None,
        offset_reset,
        auto_commit: None,
        watch_partitions: None,
        read_timeout: None,
    }
}

const FIXED_ASSIGNOR: Assignors = Assignors { values: &[], list: None };
const PLAIN_LIST: Option<(&str, &str)> = Some(("", ""));
const BRACKETS: Option<(&str, &str)> = Some(("[", "]"));

// Libraries

/// Most custom client ids hide Java, also under Spring. It gets the names that Java and librdkafka share.
pub(super) const UNKNOWN: Program = Program {
    name: "",
    title: "the client",
    library: Client::Unknown,
    clues: &[],
    settings: kafka_names!("", ""),
    ..JAVA
};

pub(super) const JAVA: Program = Program {
    name: "java",
    title: "Java",
    library: Client::Java,
    clues: &[Clue::NumberedId("consumer-"), Clue::IdWithInstance("consumer-"), Clue::Id("console-consumer")],
    group_prefix: None,
    has_telling_client_id: false,
    reading: ReadingModel { may_commit_ahead: true, ..ReadingModel::in_turns(Some(Poll)) },
    starts_at_oldest: false,
    keeps_own_position: false,
    assignors: Assignors {
        values: &[
            (Range, "org.apache.kafka.clients.consumer.RangeAssignor"),
            (RoundRobin, "org.apache.kafka.clients.consumer.RoundRobinAssignor"),
            (Sticky, "org.apache.kafka.clients.consumer.StickyAssignor"),
            (CooperativeSticky, "org.apache.kafka.clients.consumer.CooperativeStickyAssignor"),
            (Uniform, "uniform"),
            (ServerRange, "range"),
            // The classes in examples/.
            (LagBased, "lagtop.assignor.LagBasedAssignor"),
            (LagBalanced, PLANNED_CLASS),
        ],
        list: PLAIN_LIST,
    },
    settings: SettingNames { batch_size: Some("max.poll.records"), ..kafka_names!("", "") },
    caveats: &[],
    syntax: Syntax::Properties,
    property_prefix: "",
    scaling: Scaling::Processes,
    status: None,
    runs_user_code: true,
    failure_looks_like_shutdown: false,
    has_standby_tasks: false,
    buffers_before_commit: false,
    was_run: true,
};

pub(super) const LIBRDKAFKA: Program = Program {
    name: "librdkafka",
    title: "librdkafka",
    library: Client::Librdkafka,
    clues: &[Clue::Id("rdkafka")],
    reading: ReadingModel::in_turns(None),
    assignors: Assignors {
        values: &[
            (Range, "range"),
            (RoundRobin, "roundrobin"),
            (CooperativeSticky, "cooperative-sticky"),
            (Uniform, "uniform"),
            (ServerRange, "range"),
        ],
        list: PLAIN_LIST,
    },
    ..UNKNOWN
};

const SARAMA: Program = Program {
    name: "sarama",
    title: "sarama",
    library: Client::Sarama,
    clues: &[Clue::Id("sarama")],
    reading: ReadingModel { order: PartitionOrder::Parallel, ..LIBRDKAFKA.reading },
    assignors: Assignors {
        values: &[
            (Range, "[]sarama.BalanceStrategy{sarama.NewBalanceStrategyRange()}"),
            (RoundRobin, "[]sarama.BalanceStrategy{sarama.NewBalanceStrategyRoundRobin()}"),
            (Sticky, "[]sarama.BalanceStrategy{sarama.NewBalanceStrategySticky()}"),
            (CooperativeSticky, "[]sarama.BalanceStrategy{sarama.NewBalanceStrategyCooperativeSticky()}"),
        ],
        list: Some(("[]sarama.BalanceStrategy{", "}")),
    },
    settings: SettingNames {
        strategy: Some("Consumer.Group.Rebalance.GroupStrategies"),
        poll_interval: Some("Consumer.Group.Rebalance.Timeout"),
        session_timeout: Some("Consumer.Group.Session.Timeout"),
        instance_id: Some("Consumer.Group.InstanceId"),
        auto_commit: Some("Consumer.Offsets.AutoCommit.Enable"),
        // IBM/sarama#2820
        read_timeout: Some("Net.ReadTimeout"),
        ..only("Consumer.Offsets.Initial")
    },
    caveats: &[(
        "Consumer.Group.InstanceId",
        "An instance id needs a config.Version of 2.3 or later; up to sarama 1.50.2, the default is 2.1.",
    )],
    syntax: Syntax::GoAssignment,
    ..UNKNOWN
};

const FRANZ_GO: Program = Program {
    name: "franz-go",
    title: "franz-go",
    library: Client::FranzGo,
    clues: &[Clue::Id("kgo")],
    // It commits every 5 s, but only the results of earlier calls of `PollFetches`.
    reading: ReadingModel::in_turns(Some(AllFetches)),
    starts_at_oldest: true,
    assignors: Assignors {
        values: &[
            (Range, "kgo.RangeBalancer()"),
            (RoundRobin, "kgo.RoundRobinBalancer()"),
            (Sticky, "kgo.StickyBalancer()"),
            (CooperativeSticky, "kgo.CooperativeStickyBalancer()"),
            // In a KIP-848 group, it asks the broker for the assignor that is like its first balancer.
            (Uniform, "kgo.CooperativeStickyBalancer()"),
            (ServerRange, "kgo.RangeBalancer()"),
        ],
        list: PLAIN_LIST,
    },
    settings: SettingNames {
        strategy: Some("kgo.Balancers"),
        remote_assignor: Some("kgo.Balancers"),
        poll_interval: Some("kgo.RebalanceTimeout"),
        session_timeout: Some("kgo.SessionTimeout"),
        instance_id: Some("kgo.InstanceID"),
        ..only("kgo.ConsumeResetOffset")
    },
    syntax: Syntax::GoOption,
    ..UNKNOWN
};

const KAFKA_GO: Program = Program {
    name: "kafka-go",
    title: "kafka-go",
    library: Client::KafkaGo,
    clues: &[Clue::IdContains("(github.com/segmentio/kafka-go)")],
    reading: ReadingModel::in_turns(None),
    starts_at_oldest: true,
    assignors: Assignors {
        values: &[
            (Range, "[]kafka.GroupBalancer{kafka.RangeGroupBalancer{}}"),
            (RoundRobin, "[]kafka.GroupBalancer{kafka.RoundRobinGroupBalancer{}}"),
        ],
        list: Some(("[]kafka.GroupBalancer{", "}")),
    },
    settings: SettingNames {
        strategy: Some("GroupBalancers"),
        poll_interval: Some("RebalanceTimeout"),
        session_timeout: Some("SessionTimeout"),
        watch_partitions: Some("WatchPartitionChanges"),
        ..only("StartOffset")
    },
    syntax: Syntax::GoField,
    ..UNKNOWN
};

const KAFKAJS: Program = Program {
    name: "kafkajs",
    title: "kafkajs",
    library: Client::KafkaJs,
    clues: &[Clue::Id("kafkajs"), Clue::Assignor(KAFKAJS_ASSIGNOR)],
    reading: ReadingModel::in_turns(Some(Fetch)),
    assignors: Assignors { values: &[(RoundRobin, "[PartitionAssigners.roundRobin]")], list: BRACKETS },
    settings: SettingNames {
        strategy: Some("partitionAssigners"),
        poll_interval: Some("rebalanceTimeout"),
        session_timeout: Some("sessionTimeout"),
        auto_commit: Some("autoCommit"),
        ..only("fromBeginning")
    },
    syntax: Syntax::JavaScriptField,
    ..UNKNOWN
};

const AIOKAFKA: Program = Program {
    name: "aiokafka",
    title: "aiokafka",
    library: Client::Aiokafka,
    clues: &[Clue::IdWithVersion("aiokafka-")],
    reading: ReadingModel::in_turns(None),
    assignors: Assignors {
        values: &[
            (Range, "[RangePartitionAssignor]"),
            (RoundRobin, "[RoundRobinPartitionAssignor]"),
            (Sticky, "[StickyPartitionAssignor]"),
        ],
        list: BRACKETS,
    },
    settings: SettingNames {
        strategy: Some("partition_assignment_strategy"),
        poll_interval: Some("max_poll_interval_ms"),
        batch_size: Some("max_poll_records"),
        session_timeout: Some("session_timeout_ms"),
        instance_id: Some("group_instance_id"),
        auto_commit: Some("enable_auto_commit"),
        ..only("auto_offset_reset")
    },
    syntax: Syntax::Python,
    ..UNKNOWN
};

const KAFKA_PYTHON: Program = Program {
    library: Client::KafkaPython { version: (3, 0) },
    clues: &[Clue::IdWithVersion("kafka-python-")],
    assignors: Assignors {
        values: &[
            (Range, "[RangePartitionAssignor]"),
            (RoundRobin, "[RoundRobinPartitionAssignor]"),
            (Sticky, "[StickyPartitionAssignor]"),
            (CooperativeSticky, "[CooperativeStickyAssignor]"),
        ],
        list: BRACKETS,
    },
    ..KAFKA_PYTHON_2_3
};

const KAFKA_PYTHON_2_3: Program = Program {
    name: "kafka-python",
    title: "kafka-python",
    library: Client::KafkaPython { version: (2, 3) },
    clues: &[Clue::IdWithVersionBefore("kafka-python-", (3, 0))],
    reading: ReadingModel::in_turns(Some(Poll)),
    ..AIOKAFKA
};

const KAFKA_PYTHON_2_0: Program = Program {
    library: Client::KafkaPython { version: (2, 0) },
    clues: &[Clue::IdWithVersionBefore("kafka-python-", (2, 3))],
    settings: SettingNames { instance_id: None, ..AIOKAFKA.settings },
    ..KAFKA_PYTHON_2_3
};

// Frameworks

/// Its client ids are those of the Java client. It has names of its own for a few settings, and passes on any that has
/// the prefix.
pub(super) const SPRING: Program = Program {
    name: "spring",
    title: "Spring Boot",
    clues: &[],
    settings: SettingNames {
        batch_size: Some("spring.kafka.consumer.properties.max.poll.records"),
        ..kafka_names!("spring.kafka.consumer.properties.", "")
    },
    property_prefix: "spring.kafka.consumer.properties.",
    scaling: Scaling::Setting("spring.kafka.listener.concurrency"),
    ..JAVA
};

const CONNECT: Program = Program {
    name: "connect",
    title: "Kafka Connect",
    clues: &[Clue::NumberedId("connector-consumer-")],
    group_prefix: Some("connect-"),
    has_telling_client_id: true,
    reading: ReadingModel { commits_by_timer: true, ..JAVA.reading },
    starts_at_oldest: true,
    settings: SettingNames {
        batch_size: Some("consumer.override.max.poll.records"),
        instance_id: None,
        ..kafka_names!("consumer.override.", "")
    },
    // KIP-722 changed the default policy.
    caveats: &[(
        "consumer.override.",
        "Before Kafka 3.0, an override needs connector.client.config.override.policy=All on the workers.",
    )],
    property_prefix: "consumer.override.",
    scaling: Scaling::Setting("tasks.max"),
    status: Some("the connector's status (GET /connectors/NAME/status)"),
    runs_user_code: false,
    failure_looks_like_shutdown: true,
    buffers_before_commit: true,
    ..JAVA
};

const STREAMS: Program = Program {
    name: "streams",
    title: "Kafka Streams",
    clues: &[Clue::IdContains("-StreamThread-"), Clue::Assignor("stream")],
    has_telling_client_id: true,
    starts_at_oldest: true,
    assignors: FIXED_ASSIGNOR,
    settings: SettingNames { strategy: None, remote_assignor: None, auto_commit: None, ..JAVA.settings },
    scaling: Scaling::Setting("num.stream.threads"),
    has_standby_tasks: true,
    ..JAVA
};

/// It assigns its partitions itself, and commits when a checkpoint completes.
const FLINK: Program = Program {
    name: "flink",
    title: "Flink",
    clues: &[],
    starts_at_oldest: true,
    keeps_own_position: true,
    assignors: FIXED_ASSIGNOR,
    settings: SettingNames { batch_size: Some("max.poll.records"), ..only("setStartingOffsets") },
    caveats: &[(
        "setStartingOffsets",
        "In Flink SQL, the setting is scan.startup.mode. By default, it starts at the group's offsets, and fails \
         without them.",
    )],
    scaling: Scaling::Setting("parallelism"),
    status: Some("the job's checkpoints and back pressure"),
    ..JAVA
};

/// Its client id is that of librdkafka. It overwrites the assignor with range, without a word.
const QUIX: Program = Program {
    name: "quix",
    title: "Quix Streams",
    clues: &[],
    assignors: FIXED_ASSIGNOR,
    settings: SettingNames {
        strategy: None,
        remote_assignor: None,
        batch_size: Some("commit_every"),
        offset_reset: "auto_offset_reset",
        auto_commit: None,
        ..kafka_names!("consumer_extra_config[\"", "\"]")
    },
    syntax: Syntax::Python,
    ..LIBRDKAFKA
};

/// `faststream.confluent` has the same client id, but librdkafka's values and no `max_poll_records`.
const FASTSTREAM: Program = Program {
    name: "faststream",
    title: "FastStream",
    clues: &[Clue::IdWithVersion("faststream-")],
    settings: SettingNames { batch_size: None, auto_commit: None, ..AIOKAFKA.settings },
    caveats: &[(
        "partition_assignment_strategy",
        "With faststream.confluent, list librdkafka's names instead, such as \"roundrobin\".",
    )],
    ..AIOKAFKA
};

// Off-the-shelf programs. Those that read their partitions in parallel still feed one pipeline, so the partitions of a
// member share its speed as if they took turns.

/// Its Kafka engine commits after each inserted block, which takes the whole backlog up to a limit.
const CLICKHOUSE: Program = Program {
    name: "clickhouse",
    title: "ClickHouse",
    clues: &[Clue::IdBegins("ClickHouse-")],
    has_telling_client_id: true,
    reading: ReadingModel::in_turns(Some(AllFetches)),
    starts_at_oldest: true,
    // All but the batch size are in the server's configuration, under `<kafka><consumer>`.
    settings: SettingNames {
        strategy: Some("partition_assignment_strategy"),
        poll_interval: Some("max_poll_interval_ms"),
        batch_size: Some("kafka_max_block_size"),
        session_timeout: Some("session_timeout_ms"),
        ..only("auto_offset_reset")
    },
    caveats: &[(
        "kafka_num_consumers",
        "A server refuses more consumers for a table than 16 or its number of cores, whichever is larger.",
    )],
    syntax: Syntax::Xml,
    scaling: Scaling::SettingWith("kafka_num_consumers", ("kafka_thread_per_consumer", "1")),
    status: Some("the table system.kafka_consumers"),
    runs_user_code: false,
    ..LIBRDKAFKA
};

const VECTOR: Program = Program {
    name: "vector",
    title: "Vector",
    clues: &[Clue::Id("vector")],
    settings: SettingNames {
        session_timeout: Some("session_timeout_ms"),
        offset_reset: "auto_offset_reset",
        auto_commit: None,
        remote_assignor: None,
        ..kafka_names!("librdkafka_options.\"", "\"")
    },
    syntax: Syntax::Yaml,
    runs_user_code: false,
    was_run: false,
    ..LIBRDKAFKA
};

const TELEGRAF: Program = Program {
    name: "telegraf",
    title: "Telegraf",
    clues: &[Clue::Id("Telegraf")],
    reading: ReadingModel::in_turns(None),
    starts_at_oldest: true,
    assignors: Assignors { values: &[(Range, "range"), (RoundRobin, "roundrobin"), (Sticky, "sticky")], list: None },
    // `max_undelivered_messages` is no batch size to lower: below `metric_batch_size`, it can stop the flushes.
    settings: SettingNames { strategy: Some("balance_strategy"), ..only("offset") },
    caveats: &[],
    syntax: Syntax::Toml,
    runs_user_code: false,
    was_run: false,
    ..SARAMA
};

/// It could load the class that follows a plan, but passes on none of the plan's properties.
const LOGSTASH: Program = Program {
    name: "logstash",
    title: "Logstash",
    clues: &[Clue::IdBegins("logstash-")],
    assignors: Assignors {
        values: &[
            (Range, "range"),
            (RoundRobin, "round_robin"),
            (Sticky, "sticky"),
            (CooperativeSticky, "cooperative_sticky"),
        ],
        list: None,
    },
    settings: AIOKAFKA.settings,
    syntax: Syntax::Logstash,
    scaling: Scaling::Setting("consumer_threads"),
    runs_user_code: false,
    was_run: false,
    ..JAVA
};

const FLUENT_BIT: Program = Program {
    name: "fluent-bit",
    title: "Fluent Bit",
    clues: &[Clue::Id("fluent-bit")],
    settings: SettingNames { auto_commit: None, remote_assignor: None, ..kafka_names!("rdkafka.", "") },
    syntax: Syntax::Yaml,
    runs_user_code: false,
    was_run: false,
    ..LIBRDKAFKA
};

/// Its input `kafka`.
const BENTO: Program = Program {
    name: "bento",
    title: "Bento (kafka)",
    clues: &[Clue::Id("bento")],
    assignors: FIXED_ASSIGNOR,
    settings: SettingNames {
        poll_interval: Some("group.rebalance_timeout"),
        batch_size: Some("checkpoint_limit"),
        session_timeout: Some("group.session_timeout"),
        ..only("start_from_oldest")
    },
    syntax: Syntax::YamlWithUnits,
    ..TELEGRAF
};

/// Its input `kafka_franz`, which only its default assignor sets apart.
const BENTO_FRANZ: Program = Program {
    name: "bento-franz",
    title: "Bento (kafka_franz)",
    library: Client::FranzGo,
    clues: &[Clue::IdWithAssignor("bento", "cooperative-sticky")],
    assignors: Assignors {
        values: &[
            (Range, "[range]"),
            (RoundRobin, "[round_robin]"),
            (Sticky, "[sticky]"),
            (CooperativeSticky, "[cooperative_sticky]"),
        ],
        list: BRACKETS,
    },
    settings: SettingNames {
        strategy: Some("group_balancers"),
        batch_size: Some("checkpoint_limit"),
        ..only("auto_offset_reset")
    },
    ..BENTO
};

const OTEL_COLLECTOR: Program = Program {
    name: "otel-collector",
    title: "the OpenTelemetry Collector",
    clues: &[Clue::Id("otel-collector")],
    // Unlike plain franz-go, it marks each record, and commits the marks every second.
    reading: ReadingModel::in_turns(None),
    starts_at_oldest: false,
    assignors: Assignors {
        values: &[
            (Range, "[range]"),
            (RoundRobin, "[roundrobin]"),
            (Sticky, "[sticky]"),
            (CooperativeSticky, "[cooperative-sticky]"),
        ],
        list: BRACKETS,
    },
    settings: SettingNames {
        strategy: Some("group_rebalance_strategies"),
        batch_size: Some("max_fetch_size"),
        session_timeout: Some("session_timeout"),
        instance_id: Some("group_instance_id"),
        ..only("initial_offset")
    },
    caveats: &[(
        "group_rebalance_strategies",
        "Releases from before mid-2026 take one value in group_rebalance_strategy, so stop all their members first.",
    )],
    syntax: Syntax::YamlWithUnits,
    runs_user_code: false,
    was_run: false,
    ..FRANZ_GO
};
