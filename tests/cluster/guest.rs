//! lagtop as a guest of a broker that limits connections, or refuses its logins.
#![allow(clippy::expect_used)]

use std::time::{Duration, SystemTime};

use lagtop::internal::diagnosis::View;

use crate::connecting::secured;
use crate::support::{Collector, DEADLINE, GroupSpec, Member, Proxy, lagtop, run, shared, wait_until};

const SLOW: Duration = Duration::from_millis(250);
const LIMIT: &str = "broker 1 refuses further connections";

/// Creates a topic that has had input for ten minutes, and a group of the same name that has read none of it.
fn dead_group(name: &str) {
    let now = SystemTime::UNIX_EPOCH.elapsed().expect("after 1970").as_millis() as i64;
    shared().create_topic(name, 1);
    shared().start_group(&GroupSpec::classic(name, "range").topics(&[name]), 1).into_iter().for_each(Member::close);
    shared().produce_at(name, 0, &(0..600).rev().map(|second| now - 1000 * second).collect::<Vec<_>>());
    shared().alter_offsets(name, &[(name, 0, 0)]);
}

fn has_problem(view: &View, cause: &str) -> bool {
    view.problems.iter().any(|problem| problem.cause.raw().contains(cause))
}

fn until_connections(proxy: &Proxy, is_wanted: impl Fn(usize) -> bool) {
    wait_until("the connections", DEADLINE, || match proxy.open_connections() {
        open if is_wanted(open) => Ok(()),
        open => Err(open.to_string()),
    });
}

#[test]
#[ignore = "long: waits for a slow broker"]
fn a_dead_group_is_critical_under_any_limit() {
    dead_group("guest.dead");
    // By another name, the bootstrap server needs a connection of its own.
    for (limit, host) in [(1, "127.0.0.1"), (1, "localhost"), (2, "127.0.0.1"), (4, "127.0.0.1"), (6, "localhost")] {
        let proxy = Proxy::tunnel(shared().bootstrap());
        proxy.slow_down_all(SLOW);
        proxy.limit(limit);
        let bootstrap = format!("{host}:{}", proxy.port());
        let ran = run(&mut lagtop(&["check", "-g", "guest.dead", "-b", &bootstrap, &proxy.broker_map()]));
        assert!(ran.code == Some(2) && ran.out.contains("CRITICAL"), "limit {limit}: {ran:?}");
        assert!((1..=10).contains(&proxy.refused()), "limit {limit}: {} were refused", proxy.refused());
    }
}

#[test]
fn doctor_names_a_limit() {
    dead_group("guest.doctor");
    let proxy = Proxy::tunnel(shared().bootstrap());
    proxy.limit(2);
    let args = ["doctor", "--format=json", "-g", "guest.doctor", "-b", &proxy.address(), &proxy.broker_map()];
    let report = run(&mut lagtop(&args)).json();
    crate::support::assert_matches_schema("doctor_output", std::slice::from_ref(&report));
    assert_eq!(report["refused"][0]["found"], LIMIT, "{report:#}");
}

#[test]
#[ignore = "long: waits for a slow broker"]
fn polls_go_on_when_another_client_takes_their_connection() {
    dead_group("guest.displaced");
    // A slow broker's other connections are of the pool. A quick one's belong to the reader of the coordinator log.
    for (delay, flag, connections) in [(SLOW, "--coordinator-log=off", 8), (Duration::ZERO, "--history=off", 3)] {
        let proxy = Proxy::tunnel(shared().bootstrap());
        proxy.slow_down_all(delay);
        let args = ["collect", "-i", "500ms", flag, "-g", "guest.displaced", "-b", &proxy.address()];
        let mut collector = Collector::start(lagtop(&args).arg(proxy.broker_map()));
        let lag = collector.until("the group", |view| view.progress.all_seen).groups[0].totals.lag;
        until_connections(&proxy, |open| open >= connections);
        proxy.displace_oldest();
        shared().produce("guest.displaced", 0, 5);
        collector.until("the new lag", |view| view.groups[0].totals.lag == lag + 5 && has_problem(view, LIMIT));
    }
}

#[test]
#[ignore = "long: waits for a slow broker"]
fn a_changed_password_is_tried_once_and_reported() {
    /// A login by SCRAM has two requests.
    const REQUESTS: usize = 2;
    secured().add_scram_user("SCRAM-SHA-256", "guest", "old");
    let proxy = Proxy::tunnel(secured().bootstrap_of("SASL"));
    let mut command = lagtop(&["collect", "-i", "500ms", "--coordinator-log=off", "-b", &proxy.address()]);
    command.args(["-Xsecurity.protocol=sasl_plaintext", "-Xsasl.mechanism=SCRAM-SHA-256", "-Xsasl.username=guest"]);
    let mut collector = Collector::start(command.args(["-Xsasl.password=old", "-g", "secured.g", &proxy.broker_map()]));
    // For ten seconds after a login, the password counts as proven.
    collector.until("a quiet time", |view| view.progress.polls > 30);
    secured().add_scram_user("SCRAM-SHA-256", "guest", "new");
    let polls = collector.view().progress.polls;
    collector.until("the broker to learn it", |view| view.progress.polls > polls + 4);
    let before = proxy.logins().len();
    proxy.slow_down_all(SLOW);
    let polls = collector.until("the refusal", |view| has_problem(view, "authentication failed")).progress.polls;
    collector.until("further polls", |view| view.progress.polls > polls + 2);
    assert_eq!(proxy.logins().len() - before, REQUESTS);
}
