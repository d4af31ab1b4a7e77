//! A real Apache Kafka for tests: brokers, groups of every kind, and Apache's own tools to compare with.
//!
//! ```ignore
//! use crate::support::{Cluster, ClusterSpec, DEADLINE, GroupSpec, shared, wait_until};
//!
//! let kafka = shared(); // one broker for all tests: use your own names, and do not stop it
//! kafka.create_topic("t", 6);
//! kafka.produce("t", 0, 100);
//! let spec = GroupSpec::consumer("g").topics(&["t"]); // or classic("g", "range"), share("g"), streams("g"), …
//! let members = kafka.start_group(&spec, 2); // client ids g-0 and g-1; waits until the group is stable
//! members[0].commit_offsets(&[("t", 0, 40)]); // members commit only when told to
//! let truth = kafka.describe("g"); // the Java admin client: epochs, members, targets
//! let rows = kafka.consumer_groups(&["--describe", "--group", "g", "--offsets"]).rows; // the Apache tool
//! ```
//!
//! | to | use |
//! | --- | --- |
//! | start a separate cluster: three brokers, properties, SASL, TLS, ACLs, restarts | [`ClusterSpec`], [`Cluster`] |
//! | test an older Kafka against its own tools | [`ClusterSpec::version`], [`Cluster::own_consumer_groups`] |
//! | create topics, records, commits, transactions and ACLs | [`Tool`] (a [`Cluster`] dereferences to one) |
//! | configure and control members | [`GroupSpec`], [`Member`] |
//! | kill or freeze members with their process (SIGKILL, SIGSTOP) | [`Cluster::process`], [`Tool::kill`] |
//! | find out the truth | [`Tool::describe`], [`Tool::commits`], [`Tool::consumer_groups`], [`Tool::dump_log`] |
//! | run the program under test | [`snapshot`], [`run`], [`lagtop()`], [`Collector`] |
//! | run a command line with the scripts of a Kafka release | [`shell::Shell`] |
//! | compare a snapshot with Apache's tool | [`Tool::compare`] |
//! | read a collector's frames | [`Frames`] |
//! | compare frames with the truth | [`Tool::agrees`], [`happened()`], [`rebalances`] |
//! | read what a group's coordinator writes to its broker's log | [`Cluster::said`], [`steps()`] |
//! | record the requests that a client sends | [`Proxy`], [`ClusterSpec::advertise`] |
//! | get a port for another server, or one on which nothing listens | [`reserved_address`] |
//! | wait for a condition with a deadline | [`wait_until`] |
//!
//! Clusters need JDK 25 and Maven 3.10. Without them, each test that needs a cluster fails and says so. Everything that
//! a test starts ends with it, however it ends. The Java processes watch their standard input. The tool kills those that
//! cannot, and removes the cluster's directory.
//!
//! Tests run in parallel, but only with as many brokers as the machine can run. [`Cluster::start`] waits for its turn.
//! Shared clusters do not count: start one with [`Cluster::start_shared`], and never stop it.
//!
//! A single test takes only seconds if a cluster is ready for it. [`spare`] keeps one ready.
//!
//! The cluster has short timeouts: sessions 3 s (classic members 6 s), heartbeats 0.3–0.5 s, and a killed broker is
//! fenced after 6 s. [`ClusterSpec::property`] changes any of them.

// Each test binary uses only a part of this module.
#![allow(dead_code)]
// Callers can pass `json!({…})` directly.
#![allow(clippy::needless_pass_by_value)]
// Test helpers fail by panicking, like tests.
#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, clippy::print_stdout, clippy::print_stderr)]

mod admin;
mod apache;
mod broker;
mod broker_lines;
pub(crate) mod certificates;
mod cluster;
mod collect;
mod coordinator;
mod describe;
pub(crate) mod exporter;
pub(crate) mod fake_members;
mod frames;
mod happened;
pub(crate) mod issuer;
mod jars;
#[cfg(feature = "gssapi")]
pub(crate) mod kerberos;
mod lagtop;
mod members;
mod permits;
mod ports;
pub(crate) mod processes;
mod proxy;
pub(crate) mod recordings;
pub(crate) mod refused;
mod schema;
mod security;
pub(crate) mod shell;
pub(crate) mod spare;
pub(crate) mod sshd;
pub(crate) mod terminal;
mod tool;
mod truth;
mod wait;

#[allow(unused_imports)]
pub(crate) use self::{
    admin::*,
    apache::*,
    broker::in_java,
    broker_lines::*,
    cluster::{Cluster, ClusterSpec, OFFSETS_PARTITIONS, shared},
    collect::*,
    coordinator::*,
    describe::*,
    frames::*,
    happened::*,
    lagtop::*,
    members::*,
    ports::reserved_address,
    proxy::*,
    schema::*,
    security::*,
    tool::Tool,
    truth::*,
    wait::{DEADLINE, scaled, wait_until},
};
