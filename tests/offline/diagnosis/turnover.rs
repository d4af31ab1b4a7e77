//! Rebalances and outages are named for what they were: "deployment", "restart" and "shut down" need evidence that
//! someone acted. The right answers are model-labelled.

use std::time::Duration;

use lagtop::internal::diagnosis::{Change, Consequence, GroupView, Verdict};

use super::observed::{begins_with, group, lacks, says, snapshot};
use super::production::output;
use super::replay::{END, at, throughout};

const RESTART: &str = "only-broker-restarts";

fn is_never_deployed(group: &GroupView) -> bool {
    !group.changes.iter().any(Change::is_deployment)
}

#[test]
#[ignore = "long: replays whole recordings"]
fn an_outage_is_an_event_and_the_cause_of_what_follows() {
    let events = output("events", RESTART, &[]);
    for line in [
        "08:06:06 UTC  (cluster)  shared_cause  the cluster became unreachable",
        "08:06:53 UTC  (cluster)  shared_cause  over: the cluster was unreachable for 46s",
        "08:06:53 UTC  refund-svc  rebalance  refund-0 @127.0.0.1 and 1 more rejoined after an outage",
    ] {
        assert!(events.contains(line), "{events}");
    }
    let payments = format!("{RESTART}/payments-svc");
    // Its backlog fell before the outage, but nobody has read it since.
    throughout(&payments, "08:06:54", "08:07:45", |group| group.judgement.verdict != Verdict::CatchingUp);
    throughout(&payments, "08:06:56", END, says("The cluster was unreachable for 46s"));
    throughout(&payments, "08:07:15", "08:08:10", says("restart none of them"));

    let snapshot = snapshot(RESTART, Some("08:07:47"));
    let changed = group(&snapshot, "orders-blue")["what_changed"].as_array().expect("a list");
    let kinds: Vec<_> = changed.iter().map(|seen| (seen["kind"].as_str(), seen["explains"].as_bool())).collect();
    assert_eq!(kinds, [(Some("unreachable"), Some(true))], "no burst, and no deployment");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_review_of_an_outage_begins_with_it() {
    let review = output("report", RESTART, &["--format", "markdown"]);
    for part in [
        "**Outage, 08:06:06 to 08:06:53:** The cluster was unreachable for 46s",
        "1 of 7 groups was in trouble: critical for 2m or at the end, or losing records. 4 more had only warnings.",
        "| REBALANCING | The cluster was unreachable for 46s at 08:06:06: lag +749 in 1m33s | 0 | rebalances ended |",
        "One rebalance: blue-0 rejoined after an outage",
    ] {
        assert!(review.contains(part), "{part}: {review}");
    }
    assert!(!review.contains("burst"), "{review}");
    // This group drains too slowly for the flag, so its incident is older than the outage.
    let strict = output("report", RESTART, &["--format", "markdown", "--drain-within", "1m"]);
    assert!(strict.contains("At 08:06:06, the cluster was unreachable for 46s, which made it worse |"), "{strict}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_that_vanishes_at_the_rebalance_timeout_was_removed() {
    let events = output("events", "evicted-at-rebalance", &[]);
    assert_eq!(events.matches("removed at the rebalance timeout").count(), 3, "{events}");
    assert!(!events.contains("closed"), "{events}");
    let holds = |group: &GroupView| lacks("restarts")(group) && is_never_deployed(group);
    throughout("evicted-at-rebalance/invoice-render", "08:07:00", END, holds);
    throughout("eviction-loop/report-builder", "08:22:05", END, says("Raise Consumer.Group.Rebalance.Timeout"));
}

#[test]
fn members_that_are_evicted_and_come_back_were_not_deployed() {
    throughout("long-batches/score-batch", "08:08:00", END, is_never_deployed);
    at("three-incidents/payments-svc", END, |group| group.changes.iter().any(Change::is_deployment));
}

#[test]
fn a_timeout_takes_two_losses_and_stays_the_cure_after_more() {
    throughout("frozen-once/mailer", "0", END, lacks("session_timeout"));
    throughout("slow-handler-session/mail-merge", "0", "08:09:00", lacks("session_timeout"));
    let holds = |group: &GroupView| begins_with("session_timeout")(group) && says("Raise sessionTimeout")(group);
    throughout("slow-handler-session/mail-merge", "08:09:20", END, holds);
}

#[test]
fn a_timeout_that_was_raised_remains_the_explanation_until_the_storm_has_passed() {
    // The members were frozen for 9 s every 30 s. At 17:13:20 they were restarted with a session timeout of 15 s.
    let group = "frozen-members-then-broker/rd-app";
    at(group, "17:13:01", says("Raise session.timeout.ms to 15s"));
    throughout(group, "17:13:23", "17:14:10", says("session timeout is now 15s"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_review_counts_the_rejoin_after_a_frozen_broker_apart_from_earlier_crashes() {
    let review = output("report", "frozen-members-then-broker", &["--format", "markdown", "-g", "rd-app"]);
    assert!(review.contains("4 after crashes") && review.contains("1 after an outage"), "{review}");
}

#[test]
fn a_storm_among_the_same_members_is_no_reconfiguration() {
    throughout("same-members-rejoin/push-sender", "08:12:20", "08:14:20", says("why one keeps rejoining"));
}

#[test]
fn a_rack_that_changed_while_the_log_was_away_is_joined_to_its_rebalance() {
    throughout("rack-changed/zone-audit", "08:42:10", "08:44:30", |group| {
        let mut consequences =
            group.metadata.changes.iter().map(|outcome| outcome.consequence).filter(|it| it.matters());
        matches!((consequences.next(), consequences.next()), (Some(Consequence::Bumped { from: 3, to: 4, .. }), None))
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_review_tells_its_causes_in_the_past_tense() {
    let review = output("report", "three-incidents", &["--format", "markdown"]);
    for part in [
        "1 more was critical for less than 2m.",
        "| It read only 6/s while 14/s arrived: lag +1.21k in 2m31s |",
        "got 40% more than it could read. Others had room | 0 | assignor roundrobin, deployment |",
        "**Remedy:** Switch to the roundrobin assignor (advised at 08:02:43)",
    ] {
        assert!(review.contains(part), "{part}: {review}");
    }
    // Two members joined during the incident, and ended it.
    let review = output("report", "handover", &["--format", "markdown"]);
    let cause = review.lines().find(|line| line.contains("**Cause:**")).expect("a cause");
    assert!(!cause.contains("joined"), "{cause}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn records_in_partitions_that_nobody_reads_keep_their_age_through_an_outage() {
    // The partitions were added at 14:05:35, and the only broker was down from 14:06:02 to 14:07:11.
    let group = "unassigned-through-outage/self-assigned";
    throughout(group, "14:07:20", END, |group| group.time_lag.at_least() > Some(Duration::from_secs(100)));
    throughout(group, "14:08:30", END, says("Check whether its consumers are assigned meters-"));
    let review = output("report", "unassigned-through-outage", &["--format", "markdown"]);
    assert!(review.contains("| LAGGING | Cause unknown |"), "the outage is not its cause: {review}");
    assert!(review.contains("One rebalance: the same members rejoined after an outage"), "{review}");
}
