//! Every kind of command that advice prints, run by a shell with the tools of the oldest and the newest Kafka, and with
//! a login. Most advice takes minutes to appear, so those commands come from the functions that the advice calls.
#![allow(clippy::unwrap_used, clippy::expect_used)]

use lagtop::internal::diagnosis::{
    CommandConfig, GroupCommands, GroupTool, KafkaTools, Location, PartitionFilter, TransactionStep,
};
use lagtop::internal::model::Name;
use serde_json::json;

use crate::support::shell::{OLDEST_KAFKA, Shell};
use crate::support::{Cluster, ClusterSpec, DEADLINE, GroupSpec, Offset, group, snapshot, wait_until};

const LOGIN: &str = "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=\
    org.apache.kafka.common.security.plain.PlainLoginModule required username=\"ann\" password=\"secret\";\n";

/// The offsets with which each group begins.
const PAST_END: [Offset; 3] = [("t", 0, 50), ("t", 1, 10), ("t", 2, 10)];

/// A broker whose topic `t` has 20 records in each of three partitions, and a user at a shell.
struct World {
    kafka: Cluster,
    shell: Shell,
    bootstrap: Name,
    login: CommandConfig,
    topic: Name,
}

impl World {
    fn start(spec: ClusterSpec, shell: Shell) -> Self {
        let kafka = Cluster::start(&spec.sasl(&[("ann", "secret")]));
        kafka.create_topic("t", 3);
        (0..3).for_each(|partition| _ = kafka.produce("t", partition, 20));
        kafka.delete_records(&[("t", 0, 4)]);
        let file = kafka.dir().join("ann's login.properties");
        std::fs::write(&file, LOGIN).unwrap();
        let login = CommandConfig { file: file.to_str().unwrap().into(), names_group: false };
        Self { bootstrap: kafka.bootstrap_of("SASL").into(), kafka, shell, login, topic: "t".into() }
    }

    fn tools(&self) -> KafkaTools<'_> {
        KafkaTools { bootstrap: &self.bootstrap, config: Some(&self.login) }
    }

    fn at(&self, partition: i32, offset: i64) -> Location<'_> {
        Location { topic: &self.topic, partition, offset }
    }

    #[track_caller]
    fn run(&self, command: Option<String>) -> String {
        command.map(|line| self.shell.run(&line)).expect("a command")
    }

    /// The commits of a group in the order of the partitions.
    fn commits(&self, id: &str, tool: GroupTool) -> Vec<i64> {
        let kind = match tool {
            GroupTool::Consumer => "Classic",
            GroupTool::Share => "Share",
            GroupTool::Streams => "Streams",
        };
        let mut commits = self.kafka.commits(id, kind);
        commits.sort_by_key(|commit| commit.partition);
        commits.iter().map(|commit| commit.offset).collect()
    }

    /// Runs what a snapshot advises for a group whose commit in partition 0 is past the end.
    fn follow_advice(&self, id: &str) {
        let report = snapshot(self.bootstrap.raw(), &["-c", self.login.file.raw(), "-g", id]);
        // On a slow machine, the group has been stopped for a minute by now, and that advice comes first.
        let mut all = group(&report, id)["advice"].as_array().into_iter().flatten();
        let advice = all.find(|advice| advice["remedy"] == "past_end").unwrap_or_else(|| panic!("{report:#}"));
        self.run(advice["command"].as_str().map(str::to_owned));
    }

    /// Checks that a group with the offsets [`PAST_END`] was reset to the log start, and runs the other resets.
    fn check_resets(&self, id: &str, tool: GroupTool) {
        assert_eq!(self.commits(id, tool), [4, 10, 10]);
        let commands = GroupCommands { tools: self.tools(), tool, group: &id.into() };
        self.run(commands.reset_to_offset(self.at(1, 11)));
        assert_eq!(self.commits(id, tool), [4, 11, 10]);
        self.run(commands.reset_from_file(&[self.at(0, 7), self.at(2, 9)]));
        assert_eq!(self.commits(id, tool), [7, 11, 9]);

        // The sentence leaves the connection and the names to its reader.
        let connection = ["--bootstrap-server", self.bootstrap.raw(), "--command-config", self.login.file.raw()];
        let connection = shlex::try_join(connection).unwrap();
        for line in tool.how_to_copy_offsets().split('`').skip(1).step_by(2) {
            let line = line.replace("FILE", "offsets.csv").replace("NEW", &format!("copy-of-{tool:?}"));
            let line = line.replace("OLD", &shlex::try_quote(id).unwrap());
            self.shell.run(&line.replace(".sh ", &format!(".sh {connection} ")));
        }
        assert_eq!(self.commits(&format!("copy-of-{tool:?}"), tool), [7, 11, 9]);
    }

    fn check_consumer_group(&self) {
        let id = "ann's group";
        self.kafka.commit_standalone(id, &PAST_END);
        self.follow_advice(id);
        self.check_resets(id, GroupTool::Consumer);

        self.kafka.create_topic("u", 1);
        self.kafka.produce("u", 0, 5);
        self.kafka.commit_standalone(id, &[("u", 0, 3)]);
        let commands = GroupCommands { tools: self.tools(), tool: GroupTool::Consumer, group: &id.into() };
        let other = Location { topic: &"u".into(), partition: 0, offset: 0 };
        self.run(commands.reset_to_earliest(&[self.at(0, 4), self.at(2, 0), other]));
        self.run(commands.delete_offsets(&"u".into()));
        assert_eq!(self.commits(id, GroupTool::Consumer), [4, 11, 0]);
    }

    /// Reads one record with a plain login, and with the file of an application.
    fn check_console_consumer(&self) {
        // The value of a record is zeros, so only its size tells it from its neighbours.
        for size in [3, 5] {
            self.kafka.call("produce", json!({"topic": "t", "partition": 1, "count": 1, "size": size}));
        }
        let file = self.kafka.dir().join("ann's application.properties");
        std::fs::write(&file, format!("  group.id = shop\nenable.auto.commit=true\n{LOGIN}")).unwrap();
        let application = CommandConfig { file: file.to_str().unwrap().into(), names_group: true };
        let groups = self.kafka.groups().len();
        for config in [&self.login, &application] {
            let printed = self.run(KafkaTools { config: Some(config), ..self.tools() }.read_record(self.at(1, 20)));
            let records: Vec<&str> = printed.lines().filter(|line| line.contains('\0')).collect();
            assert_eq!(records, ["\0\0\0"], "{printed}");
        }
        assert_eq!(self.kafka.groups().len(), groups, "a check commits nothing");
    }

    fn check_quotas(&self) {
        let quotas = [
            json!({"client_id": "shop", "bytes_per_second": 1_000_001}),
            json!({"user": "bob", "bytes_per_second": 1_000_002}),
            json!({"user": "bob", "client_id": "shop", "bytes_per_second": 1_000_003}),
        ];
        for quota in &quotas {
            self.kafka.call("fetch_quota", quota.clone());
        }
        // A broker learns of a quota a moment after it was set.
        wait_until("all three quotas", DEADLINE, || {
            let printed = self.run(self.tools().list_quotas());
            let is_listed = |quota: &serde_json::Value| printed.contains(&format!("={}", quota["bytes_per_second"]));
            if quotas.iter().all(is_listed) { Ok(()) } else { Err(printed) }
        });
    }

    /// One broker can only show a partition with too few replicas. The other lists must leave that partition out.
    fn check_partition_lists(&self) {
        self.kafka.create_topic_with("thin", json!({"partitions": 1, "config": {"min.insync.replicas": "2"}}));
        for (filter, expected) in [
            (PartitionFilter::UnderMinIsr, &["thin"][..]),
            (PartitionFilter::UnderReplicated, &[]),
            (PartitionFilter::Unavailable, &[]),
        ] {
            let printed = self.run(self.tools().list_partitions(filter));
            let topics: Vec<&str> = printed.lines().filter_map(|line| line.split_whitespace().nth(1)).collect();
            assert_eq!(topics, expected, "{filter:?}: {printed}");
        }
    }

    /// Finds the producer of an open transaction, and aborts it. `meanwhile` runs while it is open.
    fn check_transaction(&self, shell: &Shell, meanwhile: impl FnOnce(Location<'_>)) {
        let transaction = self.kafka.begin("open");
        transaction.produce("t", 2, 5);
        let start = self.at(2, 20);
        let producers = shell.run(&self.tools().transaction(TransactionStep::DescribeProducers, start).unwrap());
        assert!(producers.lines().any(|row| row.split_whitespace().last() == Some("20")), "{producers}");
        meanwhile(start);
        assert_eq!(self.kafka.last_stable_offset("t", 2), 20);
        shell.run(&self.tools().transaction(TransactionStep::Abort, start).unwrap());
        wait_until("the stable offset to move", DEADLINE, || match self.kafka.last_stable_offset("t", 2) {
            20 => Err("it stands still"),
            _ => Ok(()),
        });
    }

    fn check_commands_of_every_release(&self) {
        self.check_consumer_group();
        self.check_console_consumer();
        self.check_quotas();
        self.check_partition_lists();
    }
}

#[test]
#[ignore = "long: starts an older broker, and Java for each command"]
fn printed_commands_work_with_the_oldest_tools() {
    let world = World::start(ClusterSpec::one().version(OLDEST_KAFKA), Shell::with_oldest_tools());
    world.check_commands_of_every_release();
    // This release has no kafka-transactions.sh. The manual says that a newer one works with its brokers.
    world.check_transaction(&Shell::with_newest_tools(), |_| ());
}

#[test]
#[ignore = "long: starts Java for each command"]
fn printed_commands_work_with_the_newest_tools() {
    let world = World::start(ClusterSpec::one(), Shell::with_newest_tools());
    let kafka = &world.kafka;
    world.check_commands_of_every_release();

    let streams = GroupSpec::streams("streams").topics(&["t"]);
    drop(kafka.start_group(&streams, 1));
    kafka.wait_stable(&streams, 0);
    kafka.alter_offsets("streams", &PAST_END);
    world.follow_advice("streams");
    world.check_resets("streams", GroupTool::Streams);
    wait_until("the share coordinator", DEADLINE, || {
        kafka.try_call("alter_share_offsets", json!({"group": "share", "offsets": PAST_END}))
    });
    // A share group past the end has an unknown lag, and gets no advice.
    let share = GroupCommands { tools: world.tools(), tool: GroupTool::Share, group: &"share".into() };
    world.run(share.reset_to_earliest(&[world.at(0, 4)]));
    world.check_resets("share", GroupTool::Share);

    world.check_transaction(&world.shell, |start| {
        // Its coordinator knows the transaction, so the table has only its head.
        let hanging = world.run(world.tools().transaction(TransactionStep::FindHanging, start));
        assert!(hanging.contains("StartOffset") && hanging.lines().count() == 1, "{hanging}");
    });
}
