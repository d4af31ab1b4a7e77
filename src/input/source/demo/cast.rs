//! The cast of the simulated cluster, as tables: brokers, topics and groups, as they are while nothing special happens.
//! What happens to them is in `scenes`, and how they behave is in the other files.

use Protocol::{Classic, Consumer, Share, Standalone, Streams};

/// The rack of each broker. Broker ids start at 1. Every partition has a replica on each broker.
pub(super) const RACKS: [&str; 3] = ["a", "b", "c"];

pub(super) const CLUSTER: &str = "demo";
pub(super) const CLUSTER_ID: &str = "simulated-demo-cluster";

/// The topic that lagtop may not describe.
pub(super) const HIDDEN: &str = "salaries";
/// A topic that was deleted. The commits of its group are still there.
pub(super) const DELETED: (&str, &str, [i64; 3]) = ("fraud-check", "fraud-v1", [88_120, 91_004, 87_551]);

pub(super) struct TopicRole {
    pub name: &'static str,
    pub partitions: usize,
    /// Records per second that are written to each partition.
    pub rate: u64,
    /// How many records retention leaves in each partition.
    pub kept: i64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Protocol {
    Classic,
    /// KIP-848.
    Consumer,
    /// KIP-932.
    Share,
    /// KIP-1071.
    Streams,
    /// The application assigns partitions to itself, and only commits.
    Standalone,
}

pub(super) struct GroupRole {
    pub name: &'static str,
    pub protocol: Protocol,
    /// The name that Kafka has for the assignor.
    pub assignor: &'static str,
    pub topics: &'static [&'static str],
    pub members: u32,
    /// Members have a `group.instance.id`.
    pub is_static: bool,
    /// The client ids, without the number at the end.
    pub client: &'static str,
    /// Records per second that a member can process.
    pub speed: i64,
    /// Seconds between commits.
    pub commits_every: i64,
    /// `session.timeout.ms`, in seconds.
    pub session: i64,
    /// `max.poll.interval.ms`, in seconds.
    pub longest_poll: i64,
    /// `isolation.level=read_committed`.
    pub reads_committed: bool,
}

/// The defaults of Java's consumer.
const GROUP: GroupRole = GroupRole {
    name: "",
    protocol: Classic,
    assignor: "range",
    topics: &[],
    members: 1,
    is_static: false,
    client: "",
    speed: 1000,
    commits_every: 5,
    session: 45,
    longest_poll: 300,
    reads_committed: false,
};

const fn topic(name: &'static str, partitions: usize, rate: u64, kept: i64) -> TopicRole {
    TopicRole { name, partitions, rate, kept }
}

pub(super) const TOPICS: &[TopicRole] = &[
    topic("payments", 12, 250, 20_000_000),
    topic("orders", 6, 300, 5_000_000),
    topic("carts", 6, 300, 4_000_000),
    topic("stock-asia", 2, 60, 3_000_000),
    topic("stock-eu", 2, 70, 3_000_000),
    topic("stock-us", 2, 50, 3_000_000),
    topic("audit-log", 3, 20, 2_000_000),
    topic("events-daily", 4, 40, 96_000),
    topic("fraud-v2", 4, 60, 2_000_000),
    topic("parcels", 8, 90, 2_000_000),
    topic("ledger", 4, 30, 1_000_000),
    topic("sensors", 4, 120, 2_000_000),
    topic("clicks", 6, 150, 2_000_000),
    topic(HIDDEN, 2, 1, 50_000),
    topic("prod.payments.transactions.v1", 20, 40, 500_000),
    topic("prod.payments.refunds.v1", 2, 5, 100_000),
    topic("prod.notifications.outbox.v1", 1, 8, 100_000),
];

pub(super) const GROUPS: &[GroupRole] = &[
    GroupRole {
        name: "audit",
        assignor: "cooperative-sticky",
        topics: &["audit-log"],
        members: 3,
        is_static: true,
        client: "audit",
        commits_every: 1,
        ..GROUP
    },
    GroupRole { name: "billing", topics: &["payments"], members: 4, client: "pay", speed: 4000, ..GROUP },
    GroupRole { name: "checkout", topics: &["carts"], members: 6, client: "cart", speed: 600, ..GROUP },
    GroupRole {
        name: "fraud-check",
        assignor: "roundrobin",
        topics: &["fraud-v2"],
        members: 3,
        client: "fraud",
        longest_poll: 15,
        ..GROUP
    },
    // Range over three topics with two partitions each: the first two members get everything, the third gets nothing.
    GroupRole {
        name: "inventory-sync",
        topics: &["stock-asia", "stock-eu", "stock-us"],
        members: 3,
        client: "inventory",
        speed: 500,
        ..GROUP
    },
    GroupRole {
        name: "ledger-export",
        topics: &["ledger"],
        members: 2,
        client: "ledger",
        reads_committed: true,
        ..GROUP
    },
    GroupRole {
        name: "mirror",
        protocol: Standalone,
        topics: &["audit-log"],
        client: "mirror",
        commits_every: 10,
        ..GROUP
    },
    GroupRole {
        name: "orders-enrich",
        protocol: Consumer,
        assignor: "uniform",
        topics: &["orders"],
        members: 4,
        client: "enrich",
        speed: 1500,
        ..GROUP
    },
    GroupRole { name: "payroll", topics: &[HIDDEN], client: "payroll", ..GROUP },
    GroupRole { name: "reports", topics: &["events-daily"], client: "reports", speed: 240, ..GROUP },
    GroupRole {
        name: "shipping",
        assignor: "cooperative-sticky",
        topics: &["parcels"],
        members: 4,
        client: "shipping",
        speed: 900,
        ..GROUP
    },
    GroupRole {
        name: "telemetry",
        protocol: Share,
        assignor: "simple",
        topics: &["sensors"],
        members: 3,
        client: "telemetry",
        speed: 400,
        ..GROUP
    },
    GroupRole {
        name: "trends",
        protocol: Streams,
        assignor: "uniform",
        topics: &["clicks"],
        members: 2,
        client: "trends",
        speed: 1200,
        ..GROUP
    },
    // Names as companies have them, with Java's default client ids.
    GroupRole {
        name: "prod.payments.ledger-writer.v2",
        topics: &["prod.payments.refunds.v1", "prod.payments.transactions.v1"],
        members: 20,
        client: "consumer-prod.payments.ledger-writer.v2",
        ..GROUP
    },
    GroupRole {
        name: "prod.notifications.email-sender.v1",
        topics: &["prod.notifications.outbox.v1"],
        client: "consumer-prod.notifications.email-sender.v1",
        ..GROUP
    },
    GroupRole {
        name: "prod.notifications.sms-sender.v1",
        topics: &["prod.notifications.outbox.v1"],
        client: "consumer-prod.notifications.sms-sender.v1",
        ..GROUP
    },
];
