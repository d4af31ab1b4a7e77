//! The command lines for Apache Kafka's tools that advice prints, quoted for a POSIX shell. lagtop cannot see which
//! release of the tools the user has, so each command has the form that the most releases accept.
//! `tests/cluster/commands.rs` runs every one with the oldest and the newest tools.

use crate::diagnosis::evidence::limits::rule_book::CommandConfig;
use crate::model::{GroupKind, Name};

/// The file from which Apache's tools take a different offset for each partition.
const OFFSETS_FILE: &str = "lagtop-reset.csv";

/// Prints a properties file without the group of the consumer that it was written for. With `enable.auto.commit`, a
/// console consumer would commit under a group id that it makes up.
const WITHOUT_GROUP: &str = "grep -Ev '^[[:blank:]]*(group.id|enable.auto.commit)'";

/// Kafka's tools for one cluster. Each method returns `None` if a name has unprintable characters.
#[derive(Debug, Clone, Copy)]
pub struct KafkaTools<'a> {
    pub bootstrap: &'a Name,
    /// `None` if the cluster needs no TLS and no login.
    pub config: Option<&'a CommandConfig>,
}

/// The tool that changes the offsets of one kind of group. Each refuses the other kinds.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GroupTool {
    Consumer,
    Share,
    Streams,
}

/// The same tools for one group.
#[derive(Debug, Clone, Copy)]
pub struct GroupCommands<'a> {
    pub tools: KafkaTools<'a>,
    pub tool: GroupTool,
    pub group: &'a Name,
}

/// An offset in a partition.
#[derive(Debug, Clone, Copy)]
pub struct Location<'a> {
    pub topic: &'a Name,
    pub partition: i32,
    pub offset: i64,
}

/// The partitions that `kafka-topics.sh` lists.
#[derive(Debug, Clone, Copy)]
pub enum PartitionFilter {
    Unavailable,
    UnderReplicated,
    UnderMinIsr,
}

/// What `kafka-transactions.sh` does about an open transaction.
#[derive(Debug, Clone, Copy)]
pub enum TransactionStep {
    DescribeProducers,
    FindHanging,
    Abort,
}

impl KafkaTools<'_> {
    /// Prints one record, and joins no group.
    pub fn read_record(self, at: Location<'_>) -> Option<String> {
        let (partition, offset) = (at.partition.to_string(), at.offset.to_string());
        let record = ["--topic", at.topic.raw(), "--partition", &partition, "--offset", &offset, "--max-messages", "1"];
        // This tool has `--command-config` only since Kafka 4.2 (KIP-1147), and still takes its older flag.
        let read = |file: Option<&str>| self.line("kafka-console-consumer.sh", "--consumer.config", file, &record);
        match self.config {
            // It refuses `--partition` together with a group. A pipe leaves no copy of the password on the disk.
            Some(CommandConfig { file, names_group: true }) => {
                let file = shell_quoted_command(&[file.raw()])?;
                Some(format!("{WITHOUT_GROUP} {file} | {}", read(Some("/dev/stdin"))?))
            }
            _ => read(self.config_file()),
        }
    }

    /// Lists the quotas of client ids, of users, and of the pairs of both. One call shows only one of the three.
    pub fn list_quotas(self) -> Option<String> {
        let (users, clients) = (["--entity-type", "users"], ["--entity-type", "clients"]);
        let describe = |types: &[&str]| self.command("kafka-configs.sh", &[&["--describe"], types].concat());
        Some([describe(&clients)?, describe(&users)?, describe(&[users, clients].concat())?].join("; "))
    }

    pub fn list_partitions(self, filter: PartitionFilter) -> Option<String> {
        let filter = match filter {
            PartitionFilter::Unavailable => "--unavailable-partitions",
            PartitionFilter::UnderReplicated => "--under-replicated-partitions",
            PartitionFilter::UnderMinIsr => "--under-min-isr-partitions",
        };
        self.command("kafka-topics.sh", &["--describe", filter])
    }

    /// A step for the transaction that begins at `start`. The tool came with Kafka 3.0.
    pub fn transaction(self, step: TransactionStep, start: Location<'_>) -> Option<String> {
        let (partition, offset) = (start.partition.to_string(), start.offset.to_string());
        let location = ["--topic", start.topic.raw(), "--partition", &partition];
        let arguments = match step {
            TransactionStep::DescribeProducers => [&["describe-producers"][..], &location].concat(),
            TransactionStep::FindHanging => [&["find-hanging"][..], &location].concat(),
            TransactionStep::Abort => [&["abort"][..], &location, &["--start-offset", &offset]].concat(),
        };
        self.command("kafka-transactions.sh", &arguments)
    }

    fn config_file(&self) -> Option<&str> {
        self.config.map(|config| config.file.raw())
    }

    fn command(self, tool: &str, arguments: &[&str]) -> Option<String> {
        self.line(tool, "--command-config", self.config_file(), arguments)
    }

    fn line(self, tool: &str, config_flag: &str, file: Option<&str>, arguments: &[&str]) -> Option<String> {
        let mut words = vec![tool, "--bootstrap-server", self.bootstrap.raw()];
        words.extend(file.into_iter().flat_map(|file| [config_flag, file]));
        words.extend(arguments);
        shell_quoted_command(&words)
    }
}

impl GroupTool {
    /// `None` if the group has no offsets, or if lagtop does not know its kind.
    pub(super) fn of(kind: &GroupKind) -> Option<Self> {
        match kind {
            GroupKind::Share => Some(Self::Share),
            GroupKind::Streams => Some(Self::Streams),
            _ => kind.is_consumer().then_some(Self::Consumer),
        }
    }

    pub(super) fn script(self) -> &'static str {
        match self {
            Self::Consumer => "kafka-consumer-groups.sh",
            Self::Share => "kafka-share-groups.sh",
            Self::Streams => "kafka-streams-groups.sh",
        }
    }

    /// A sentence that says how a new group gets the offsets of an old one. The export fails without a scope.
    pub fn how_to_copy_offsets(self) -> String {
        let scope = if self == Self::Streams { "--all-input-topics" } else { "--all-topics" };
        let script = self.script();
        format!(
            "Stop the members, export the offsets with `{script} --group OLD --reset-offsets {scope} --to-current \
             --dry-run --export > FILE`, and import them with `{script} --group NEW --reset-offsets --from-file FILE \
             --execute`."
        )
    }
}

impl GroupCommands<'_> {
    /// Moves partitions to the starts of their logs, which `starts` has in the order of the topics.
    pub fn reset_to_earliest(self, starts: &[Location<'_>]) -> Option<String> {
        self.reset_by_flags(starts, &["--to-earliest"])
    }

    /// Moves one partition to an offset.
    pub fn reset_to_offset(self, target: Location<'_>) -> Option<String> {
        self.reset_by_flags(&[target], &["--to-offset", &target.offset.to_string()])
    }

    /// Moves each partition to an offset of its own.
    pub fn reset_from_file(self, targets: &[Location<'_>]) -> Option<String> {
        let line = |target: &Location<'_>| format!("{},{},{}", target.topic.raw(), target.partition, target.offset);
        let lines: Vec<String> = targets.iter().map(line).collect();
        let lines = shell_quoted_command(&lines.iter().map(String::as_str).collect::<Vec<_>>())?;
        let reset = self.command(&["--reset-offsets", "--from-file", OFFSETS_FILE, "--execute"])?;
        Some(format!("printf '%s\\n' {lines} > {OFFSETS_FILE} && {reset}"))
    }

    /// Makes a consumer group forget a topic. `None` for the other kinds.
    pub fn delete_offsets(self, topic: &Name) -> Option<String> {
        if self.tool != GroupTool::Consumer {
            return None;
        }
        self.command(&["--delete-offsets", "--topic", topic.raw()])
    }

    fn reset_by_flags(self, targets: &[Location<'_>], flags: &[&str]) -> Option<String> {
        // With `--input-topic`, the tool for streams groups resets nothing if one of the partitions has no commit.
        if self.tool == GroupTool::Streams {
            return self.reset_from_file(targets);
        }
        let topics = targets.chunk_by(|a, b| a.topic == b.topic).map(|of_topic| {
            let numbers: Vec<String> = of_topic.iter().map(|target| target.partition.to_string()).collect();
            format!("{}:{}", of_topic[0].topic.raw(), numbers.join(","))
        });
        let topics: Vec<String> = topics.collect();
        let mut arguments = vec!["--reset-offsets"];
        arguments.extend(topics.iter().flat_map(|topic| ["--topic", topic]));
        self.command(&[&arguments, flags, &["--execute"]].concat())
    }

    fn command(self, arguments: &[&str]) -> Option<String> {
        self.tools.command(self.tool.script(), &[&["--group", self.group.raw()], arguments].concat())
    }
}

/// Joins words into a command line that is quoted for a POSIX shell. `None` if a word has unprintable characters.
pub(super) fn shell_quoted_command(words: &[&str]) -> Option<String> {
    shlex::try_join(words.iter().copied()).ok().filter(|line| crate::model::name::safe(line) == *line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_console_consumer_gets_its_own_flag_and_no_group() {
        let (bootstrap, topic) = (Name::new("b:9092"), Name::new("t"));
        let read = |names_group| {
            let config = CommandConfig { file: "/my app.properties".into(), names_group };
            let tools = KafkaTools { bootstrap: &bootstrap, config: Some(&config) };
            tools.read_record(Location { topic: &topic, partition: 1, offset: 7 }).unwrap()
        };
        let (tool, record) = (
            "kafka-console-consumer.sh --bootstrap-server b:9092 --consumer.config",
            "--topic t --partition 1 --offset 7 --max-messages 1",
        );
        assert_eq!(read(false), format!("{tool} '/my app.properties' {record}"));
        assert_eq!(read(true), format!("{WITHOUT_GROUP} '/my app.properties' | {tool} /dev/stdin {record}"));
    }

    #[test]
    fn quotas_are_listed_for_client_ids_users_and_pairs() {
        let line = KafkaTools { bootstrap: &"b:9092".into(), config: None }.list_quotas().unwrap();
        let types: Vec<&str> =
            line.split("; ").map(|call| call.split_once(" --describe --entity-type ").unwrap().1).collect();
        assert_eq!(types, ["clients", "users", "users --entity-type clients"]);
    }

    #[test]
    fn an_export_has_the_scope_of_its_tool() {
        for (tool, export) in [
            (GroupTool::Consumer, "kafka-consumer-groups.sh --group OLD --reset-offsets --all-topics "),
            (GroupTool::Share, "kafka-share-groups.sh --group OLD --reset-offsets --all-topics "),
            (GroupTool::Streams, "kafka-streams-groups.sh --group OLD --reset-offsets --all-input-topics "),
        ] {
            assert!(tool.how_to_copy_offsets().contains(export), "{tool:?}");
        }
    }
}
