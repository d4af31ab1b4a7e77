use super::*;
use crate::assign::client::KAFKAJS_ASSIGNOR;
use crate::assign::switch::Setup;

fn of(client_id: &str, assignor: &str) -> &'static Program {
    Program::of_group([&client_id.into()], Some(&assignor.into()))
}

/// A row has a name, the client id that reveals the program, and what its users write to go from range to roundrobin.
#[test]
fn each_program_is_recognised_and_gets_its_own_setting() {
    let java = "partition.assignment.strategy=org.apache.kafka.clients.consumer.RoundRobinAssignor,org.apache.kafka.clients.consumer.RangeAssignor";
    let python = "partition_assignment_strategy=[RoundRobinPartitionAssignor,RangePartitionAssignor]";
    let sarama = "config.Consumer.Group.Rebalance.GroupStrategies = []sarama.BalanceStrategy{sarama.NewBalanceStrategyRoundRobin(),sarama.NewBalanceStrategyRange()}";
    let kafka_go = "GroupBalancers: []kafka.GroupBalancer{kafka.RoundRobinGroupBalancer{},kafka.RangeGroupBalancer{}}";
    let rows = [
        ("java", Some("consumer-pay-1"), java),
        (
            "librdkafka",
            Some("rdkafka-0b9e3c52-5f0a-4b53-9d56-0d6f4f2f7a11"),
            "partition.assignment.strategy=roundrobin,range",
        ),
        ("sarama", Some("sarama"), sarama),
        ("franz-go", Some("kgo"), "kgo.Balancers(kgo.RoundRobinBalancer(),kgo.RangeBalancer())"),
        ("kafka-go", Some("app@vm (github.com/segmentio/kafka-go)"), kafka_go),
        ("kafka-python", Some("kafka-python-3.0.13"), python),
        ("aiokafka", Some("aiokafka-0.15.0"), python),
        ("kafkajs", Some("kafkajs"), "partitionAssigners: [PartitionAssigners.roundRobin]"),
        ("spring", None, &format!("spring.kafka.consumer.properties.{java}")),
        ("connect", Some("connector-consumer-s3-sink-0"), &format!("consumer.override.{java}")),
        ("streams", Some("rides-0b9e-StreamThread-2-consumer"), ""),
        ("flink", None, ""),
        (
            "clickhouse",
            Some("ClickHouse-vm-logs-queue-1"),
            "<partition_assignment_strategy>roundrobin,range</partition_assignment_strategy>",
        ),
        ("quix", None, ""),
        ("faststream", Some("faststream-0.7.8"), python),
        ("vector", Some("vector"), r#"librdkafka_options: {"partition.assignment.strategy": "roundrobin,range"}"#),
        ("telegraf", Some("Telegraf"), r#"balance_strategy = "roundrobin""#),
        ("logstash", Some("logstash-0"), r#"partition_assignment_strategy => "round_robin""#),
        ("fluent-bit", Some("fluent-bit"), "rdkafka.partition.assignment.strategy: roundrobin,range"),
        ("bento", Some("bento"), ""),
        ("bento-franz", None, "group_balancers: [round_robin,range]"),
        ("otel-collector", Some("otel-collector"), "group_rebalance_strategies: [roundrobin,range]"),
    ];
    assert_eq!(rows.map(|(name, ..)| name)[..], Program::names());
    for (name, client_id, switch) in rows {
        let program: &Program = name.parse().unwrap();
        assert!(client_id.is_none_or(|id| of(id, "range") == program), "{name}");
        let setup = Setup { program, assignor: Some(Assignor::Range), ..Setup::default() };
        assert_eq!(setup.instruction(Assignor::RoundRobin).unwrap_or_default(), switch, "{name}");
    }
}

#[test]
fn versions_and_assignors_tell_entries_apart() {
    let version = |id| of(id, "range").library;
    let expected = [(2, 0), (2, 3), (3, 0)].map(|version| Client::KafkaPython { version });
    assert_eq!(["kafka-python-2.2.15", "kafka-python-2.10.0", "kafka-python-4.1.0"].map(version), expected);
    assert_eq!(of("bento", "cooperative-sticky").name, "bento-franz");
    assert_eq!(of("shop", KAFKAJS_ASSIGNOR).name, "kafkajs");
    assert_eq!(Assignor::of_group(Protocol::Classic, KAFKAJS_ASSIGNOR), Some(Assignor::RoundRobin));
}

#[test]
fn custom_ids_and_mixed_members_reveal_only_what_they_share() {
    assert_eq!([of("consumer-1", "range"), of("kgo-shop", "range")], [Program::UNKNOWN; 2]);
    let mixed = |ids: [&str; 2]| Program::of_group(&ids.map(Name::new), None);
    assert_eq!(mixed(["rdkafka", "sarama"]), Program::UNKNOWN);
    assert_eq!(mixed(["vector", "rdkafka"]), Program::LIBRDKAFKA);
    assert!("serama".parse::<&Program>().unwrap_err().to_string().contains("sarama, franz-go"));
}

#[test]
fn a_time_has_the_unit_of_its_program() {
    let session = |name: &str| {
        let program: &Program = name.parse().unwrap();
        program.statement(program.settings.session_timeout.unwrap(), "45000")
    };
    assert_eq!(session("sarama"), "config.Consumer.Group.Session.Timeout = 45000 * time.Millisecond");
    assert_eq!(session("kafkajs"), "sessionTimeout: 45000,");
    assert_eq!(session("vector"), "session_timeout_ms: 45000");
    assert_eq!(session("otel-collector"), "session_timeout: 45000ms");
    assert_eq!(of("aiokafka-0.15.0", "").statement("enable_auto_commit", "true"), "enable_auto_commit=True");
    assert_eq!(of("sarama", "").statement("retention.ms", "60000"), "retention.ms=60000");
    assert_eq!(Syntax::Xml.comment("a ---> b"), "<!-- a - - -> b -->");
}

#[test]
fn a_static_java_member_has_its_instance_id_in_its_client_id() {
    let of_static = |id: &str, instance: &str| Program::of_members([(&id.into(), Some(&instance.into()))], None);
    for instance in ["blue", "pod-x7k2p", "0b9e3c52-5f0a-4b53-9d56-0d6f4f2f7a11"] {
        assert_eq!(of_static(&format!("consumer-pay-{instance}"), instance), Program::JAVA, "{instance}");
    }
    // Any library can have such a custom id.
    assert_eq!(of("consumer-pay-blue", "range"), Program::UNKNOWN);
    assert_eq!([of_static("consumer-pay-eu", "blue"), of_static("consumer-blue", "blue")], [Program::UNKNOWN; 2]);
}

#[test]
fn the_collector_commits_by_the_clock_although_franz_go_waits_for_a_fetch() {
    assert_eq!(of("otel-collector", "range").reading.batch, None);
    assert_eq!(of("kgo", "range").reading.batch, Some(reading::CommitBatch::AllFetches));
}

#[test]
fn a_switch_of_the_assignor_has_the_caveat_of_its_program() {
    for (name, caveat) in [
        ("connect", "connector.client.config.override.policy=All"),
        ("faststream", "faststream.confluent"),
        ("otel-collector", "one value in group_rebalance_strategy,"),
    ] {
        let setup = Setup { program: name.parse().unwrap(), assignor: Some(Assignor::Range), ..Setup::default() };
        assert!(setup.settings(Assignor::RoundRobin)[0].contains(caveat), "{name}");
    }
}

fn describe(clue: Clue) -> String {
    match clue {
        Clue::Id(id) => format!("`{id}`"),
        Clue::IdBegins(prefix) => format!("`{prefix}…`"),
        Clue::IdContains(part) => format!("`…{part}…`"),
        Clue::NumberedId(prefix) => format!("`{prefix}NAME-N`"),
        Clue::IdWithInstance(prefix) => format!("`{prefix}NAME-INSTANCE`"),
        Clue::IdWithVersion(prefix) => format!("`{prefix}VERSION`"),
        Clue::IdWithVersionBefore(_, (major, minor)) => format!("the same, before {major}.{minor}"),
        Clue::Assignor(name) => format!("the assignor `{name}`"),
        Clue::IdWithAssignor(id, name) => format!("`{id}` with `{name}`"),
    }
}

#[test]
fn the_manual_has_the_table_of_programs() {
    let or = |items: Vec<String>, none: &str| if items.is_empty() { none.to_owned() } else { items.join(", ") };
    let code = |name: Option<&str>| name.map_or_else(|| "none".to_owned(), |name| format!("`{name}`"));
    let mut facts = vec![
        "| `--assume-client` | program | client id | library | starts at | assignors | tested with lagtop |".to_owned(),
    ];
    let mut names = vec!["| `--assume-client` | more members | assignor | batch size | poll interval | session timeout | static member | offset reset |".to_owned()];
    facts.push("| --- ".repeat(7) + "|");
    names.push("| --- ".repeat(8) + "|");
    for program in Program::all() {
        let Program { name, title, settings, .. } = program;
        let clues = or(program.clues.iter().copied().map(describe).collect(), "not recognizable");
        let usable = Assignor::ALL.into_iter().filter(|assignor| program.setting(*assignor).is_some());
        let assignors = or(usable.map(|assignor| assignor.to_string()).collect(), "fixed");
        let (start, was_run) =
            (if program.starts_at_oldest { "oldest" } else { "end" }, if program.was_run { "yes" } else { "no" });
        let library = Program::of_library(program.library).title;
        facts.push(format!("| `{name}` | {title} | {clues} | {library} | {start} | {assignors} | {was_run} |"));
        let scaling = match program.scaling {
            Scaling::Processes => "more processes".to_owned(),
            Scaling::Setting(name) => format!("`{name}`"),
            Scaling::SettingWith(name, (other, value)) => format!("`{name}` with `{other}={value}`"),
        };
        let SettingNames { strategy, batch_size, poll_interval, session_timeout, instance_id, offset_reset, .. } =
            *settings;
        let cells = [strategy, batch_size, poll_interval, session_timeout, instance_id, Some(offset_reset)].map(code);
        if name.parse() == Ok(program) {
            names.push(format!("| `{name}` | {scaling} | {} |", cells.join(" | ")));
        }
    }
    let tables = format!("{}\n\n{}\n", facts.join("\n"), names.join("\n"));
    crate::support::generated_docs::assert_generated("programs.md", &tables);
}
