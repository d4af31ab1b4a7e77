//! Commands of the [`Tool`] that change a cluster: topics, records, commits, ACLs.

use serde_json::{Value, json};

use super::tool::Tool;

/// `(topic, partition, offset)`.
pub(crate) type Offset<'a> = (&'a str, i32, i64);

impl Tool {
    /// Creates a topic with one replica per partition, and waits until it has leaders. Returns its id as Kafka prints
    /// it.
    pub(crate) fn create_topic(&self, topic: &str, partitions: usize) -> String {
        self.create_topic_with(topic, json!({"partitions": partitions}))
    }

    /// Creates a topic with `partitions` and `replication`, or `replicas: [[1, 2], [2, 3]]`, and with `config: {…}`.
    pub(crate) fn create_topic_with(&self, topic: &str, mut spec: Value) -> String {
        spec["topic"] = json!(topic);
        let id = self.call("create_topic", spec);
        self.wait_topic(topic);
        id.as_str().expect("an id").to_owned()
    }

    /// Waits until every partition of a topic has a leader.
    pub(crate) fn wait_topic(&self, topic: &str) {
        super::wait_until(&format!("leaders of {topic}"), super::DEADLINE, || {
            let topics = self.try_call("topics", json!({"topics": [topic]}))?;
            let partitions = topics[0]["partitions"].as_array().ok_or("no partitions")?;
            if partitions.iter().all(|p| p["leader"].is_i64()) { Ok(()) } else { Err(topics.to_string()) }
        });
    }

    /// Deletes a topic and waits until it is gone.
    pub(crate) fn delete_topic(&self, topic: &str) {
        self.call("delete_topic", json!({"topic": topic}));
        super::wait_until(&format!("{topic} to be gone"), super::DEADLINE, || {
            match self.try_call("topics", json!({"topics": [topic]})) {
                Ok(topics) => Err(topics.to_string()),
                Err(_) => Ok(()),
            }
        });
    }

    /// Grows a topic to `count` partitions.
    pub(crate) fn create_partitions(&self, topic: &str, count: usize) {
        self.call("create_partitions", json!({"topic": topic, "count": count}));
        self.wait_topic(topic);
    }

    /// Moves a partition to other brokers and waits until the move is done. The first one is the preferred leader.
    pub(crate) fn reassign(&self, topic: &str, partition: i32, replicas: &[usize]) {
        self.call("reassign", json!({"topic": topic, "partition": partition, "replicas": replicas}));
        super::wait_until("the reassignment", super::DEADLINE, || {
            match self.try_call("reassigning", json!({}))?.as_u64() {
                Some(0) => Ok(()),
                left => Err(format!("{left:?} are left")),
            }
        });
    }

    /// Elects preferred leaders.
    pub(crate) fn elect_leaders(&self, partitions: &[(&str, i32)]) {
        self.call("elect_leaders", json!({"partitions": partitions}));
    }

    /// Deletes the records before these offsets.
    pub(crate) fn delete_records(&self, before: &[Offset]) {
        self.call("delete_records", json!({"before": before}));
    }

    /// Unregisters a stopped broker. The cluster then forgets its rack.
    pub(crate) fn unregister_broker(&self, id: usize) {
        self.call("unregister_broker", json!({"id": id}));
    }

    /// Writes a record to each of the first `partitions` partitions of each topic.
    pub(crate) fn produce_each(&self, topics: &[String], partitions: usize) {
        self.call("produce_each", json!({"topics": topics, "partitions": partitions}));
    }

    /// Sets the commits of a group without members to any offset, even past the end or before the start.
    pub(crate) fn alter_offsets(&self, group: &str, offsets: &[Offset]) {
        self.call("alter_offsets", json!({"group": group, "offsets": offsets}));
    }

    /// Deletes commits of a group.
    pub(crate) fn delete_offsets(&self, group: &str, partitions: &[(&str, i32)]) {
        self.call("delete_offsets", json!({"group": group, "partitions": partitions}));
    }

    /// Deletes a group.
    pub(crate) fn delete_group(&self, group: &str) {
        self.call("delete_group", json!({"group": group}));
    }

    /// Commits as a standalone consumer that assigned its own partitions.
    pub(crate) fn commit_standalone(&self, group: &str, offsets: &[Offset]) {
        self.call("commit_standalone", json!({"group": group, "offsets": offsets}));
    }

    /// Sets a config; `kind` is `TOPIC`, `GROUP` or `BROKER`.
    pub(crate) fn alter_config(&self, kind: &str, name: &str, key: &str, value: &str) {
        self.call("alter_config", json!({"kind": kind, "name": name, "config": {key: value}}));
    }

    /// Allows an operation to a principal, such as `("User:lag", "TOPIC", "*", "DESCRIBE")`.
    pub(crate) fn allow(&self, principal: &str, resource: &str, name: &str, operation: &str) {
        let acl = json!({"principal": principal, "resource": resource, "name": name, "operation": operation});
        self.call("create_acls", json!({"acls": [acl]}));
    }

    /// Denies an operation to a principal. This overrides whatever is allowed.
    pub(crate) fn deny(&self, principal: &str, resource: &str, name: &str, operation: &str) {
        let acl = json!({"principal": principal, "resource": resource, "name": name, "operation": operation, "permission": "DENY"});
        self.call("create_acls", json!({"acls": [acl]}));
    }

    /// Adds a SCRAM user. `mechanism` is `SCRAM-SHA-256` or `SCRAM-SHA-512`.
    pub(crate) fn add_scram_user(&self, mechanism: &str, user: &str, password: &str) {
        self.call("add_scram", json!({"mechanism": mechanism, "user": user, "password": password}));
    }

    /// Produces `count` records to a partition. Returns the offset of the last one.
    pub(crate) fn produce(&self, topic: &str, partition: i32, count: usize) -> i64 {
        let last = self.call("produce", json!({"topic": topic, "partition": partition, "count": count}));
        last.as_i64().expect("an offset")
    }

    /// Produces `count` records that are two minutes old. Fresh ones would only be in flight, and a plan would then balance
    /// the input instead of the lag.
    pub(crate) fn produce_backlog(&self, topic: &str, partition: i32, count: usize) {
        let now = std::time::UNIX_EPOCH.elapsed().expect("a time").as_millis();
        self.produce_at(topic, partition, &vec![i64::try_from(now).expect("a time") - 120_000; count]);
    }

    /// Produces a record with each of these timestamps (milliseconds since the Unix epoch). Returns their offsets and
    /// timestamps from the log.
    pub(crate) fn produce_at(&self, topic: &str, partition: i32, timestamps: &[i64]) -> Vec<(i64, i64)> {
        let args = json!({"topic": topic, "partition": partition, "timestamps": timestamps});
        serde_json::from_value(self.call("produce_at", args)).expect("offsets and timestamps")
    }

    /// Writes commits of the past: topic, partition, offset and timestamp. Their coordinator does not learn of them, so
    /// the group must commit afterwards. `log` is the partition of `__consumer_offsets` that has the group.
    pub(crate) fn commit_at(&self, group: &str, log: i32, commits: &[(&str, i32, i64, i64)]) {
        self.call("commit_at", json!({"group": group, "partition": log, "commits": commits}));
    }

    /// Writes that a classic group has had one member, which has partition 0 of `topic`, since a time. Its coordinator
    /// learns of it when its broker starts again.
    pub(crate) fn member_at(&self, group: &str, log: i32, topic: &str, at: i64) {
        self.call("member_at", json!({"group": group, "partition": log, "topic": topic, "at": at}));
    }

    /// Commits for the members that [`Self::member_at`] wrote: group, topic and offset in partition 0.
    pub(crate) fn commit_as_members(&self, commits: &[(&str, &str, i64)]) {
        self.call("commit_as_members", json!({"commits": commits}));
    }

    /// Begins a transaction. It stays open until it is committed, aborted or dropped.
    pub(crate) fn begin(&self, id: &str) -> Transaction {
        self.call("begin", json!({"transaction": id}));
        Transaction { tool: self.clone(), id: id.to_owned(), ended: false }
    }

    /// The log start offset and the log end offset of a partition.
    pub(crate) fn ends(&self, topic: &str, partition: i32) -> (i64, i64) {
        let rows = self.call("end_offsets", json!({"partitions": [[topic, partition]]}));
        (rows[0][2].as_i64().expect("an offset"), rows[0][3].as_i64().expect("an offset"))
    }

    /// The offset where read_committed consumers have to stop.
    pub(crate) fn last_stable_offset(&self, topic: &str, partition: i32) -> i64 {
        let rows = self.call("end_offsets", json!({"partitions": [[topic, partition]], "committed": true}));
        rows[0][3].as_i64().expect("an offset")
    }
}

/// An open transaction.
pub(crate) struct Transaction {
    tool: Tool,
    id: String,
    ended: bool,
}

impl Drop for Transaction {
    /// Aborts the transaction if a test has failed, because it would block other groups on the same cluster.
    fn drop(&mut self) {
        if !self.ended {
            let end = || self.tool.call("end", json!({"transaction": self.id, "commit": false}));
            let _ = std::panic::catch_unwind(std::panic::AssertUnwindSafe(end));
        }
    }
}

impl Transaction {
    /// Produces records in the transaction. Returns the offset of the last one.
    pub(crate) fn produce(&self, topic: &str, partition: i32, count: usize) -> i64 {
        let args = json!({"transaction": self.id, "topic": topic, "partition": partition, "count": count});
        self.tool.call("send", args).as_i64().expect("an offset")
    }

    /// Commits offsets of a group in the transaction. They take effect when the transaction commits.
    pub(crate) fn send_offsets(&self, group: &str, offsets: &[Offset]) {
        self.tool.call("send_offsets", json!({"transaction": self.id, "group": group, "offsets": offsets}));
    }

    /// Commits the transaction.
    pub(crate) fn commit(mut self) {
        self.ended = true;
        self.tool.call("end", json!({"transaction": self.id, "commit": true}));
    }

    /// Aborts the transaction.
    pub(crate) fn abort(mut self) {
        self.ended = true;
        self.tool.call("end", json!({"transaction": self.id, "commit": false}));
    }
}
