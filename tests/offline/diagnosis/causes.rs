//! The three rules for a cause, on recordings of real clients. The right answers are model-labelled.

use fastrand::Rng;

use super::capacity;
use super::observed::{begins_with, group, lacks, says, snapshot};
use super::replay::{END, at, throughout};
use super::simulator::Simulation;

#[test]
#[ignore = "long: replays whole recordings"]
fn nothing_is_inferred_while_the_advised_restart_is_under_way() {
    throughout("meters/meters", "12:18:38", "12:19:18", begins_with("await_effect"));
    throughout("webhooks/webhooks", "12:20:45", "12:21:00", begins_with("await_effect"));
    at("renewals/renewals", "12:20:48", |group| !says("record")(group));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn nothing_is_inferred_just_after_a_shared_cause_and_a_lost_coordinator_can_become_the_cause() {
    let after_outage = snapshot("shared", Some("12:39:05"));
    for id in ["coupons", "badges"] {
        assert_eq!(group(&after_outage, id)["advice"][0]["remedy"], "await_effect", "{id}");
    }
    at("shared/routes", "12:42:17", says("Broker 1, its coordinator, was lost"));
    throughout("audit/audit", "12:12:00", END, lacks("broker_trouble"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn repetition_is_evidence() {
    throughout("renewals/renewals", "12:15:47", "12:16:27", begins_with("slow_poll"));
    throughout("crash-loop-off/invoice-api", "12:08:00", "12:11:20", says("offset 314"));
    throughout("shared-instance-id/sms-sender", "12:06:00", "12:18:40", begins_with("shared_instance_id"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_streams_application_that_restores_is_left_alone() {
    throughout("restore-rollback/visit-totals", "12:07:00", "12:11:20", begins_with("restoring"));
    throughout("restore-rollback/visit-totals", "12:12:00", "12:18:20", begins_with("restoring"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn members_that_have_not_found_a_topic_must_rejoin() {
    let name = "topic-after-join/badge-worker";
    throughout(name, "12:05:00", END, lacks("small_topics"));
    throughout(name, "12:11:00", "12:18:40", says("Then start them all"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_step_for_rebalances_follows_their_cause() {
    throughout("new-topics-classic/tenant-archiver", "12:08:00", "12:10:40", begins_with("new_topics"));
    throughout("surplus-restarts/label-printer", "12:07:00", "12:11:20", says("Stop the surplus members"));
    throughout("hot-neighbours/log-shipper", "12:11:00", END, lacks("eager_protocol"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_scale_out_rests_on_sound_figures() {
    throughout("twelve-on-five/geocoder", "12:08:20", "12:11:20", says("Scale from 5 to 6 members"));
    // No member can read more than 6 records a second.
    throughout("quotes/quotes", "12:12:00", END, |group| capacity(group) <= 7.2);
}

#[test]
fn members_that_die_after_a_burst_explain_the_trouble() {
    let mut simulation = Simulation::of(Rng::with_seed(1), vec![20.0; 2], 4, 10.0);
    let explaining = |simulation: &Simulation| {
        let outcome = lagtop::internal::report::Outcome::of_past(simulation.observer.monitor.view().unpacked());
        let json = serde_json::to_value(lagtop::internal::report::json::snapshot(&outcome)).expect("JSON");
        let changes = json["groups"][0]["what_changed"].as_array().expect("an incident").iter();
        changes.filter(|change| change["explains"] == true).map(|change| change["kind"].clone()).collect::<Vec<_>>()
    };
    simulation.watch(300);
    simulation.write(1500.0);
    simulation.watch(100);
    assert_eq!(explaining(&simulation), ["burst"]);
    simulation.running = false;
    simulation.watch(120);
    assert_eq!(explaining(&simulation), ["members"]);
}
