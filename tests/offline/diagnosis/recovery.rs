//! Backfills, replays, and the time after a fix: simulated, and recorded on Kafka 4.4. The conditions are model-labelled.

use lagtop::internal::diagnosis::{Direction, Verdict};

use super::production::is_critical;
use super::replay::{END, at, is, is_calm, path, throughout};
use super::simulator::CommitStyle;
use super::workloads::{always, cases, is_running};
use crate::support::{lagtop, run};

#[test]
#[ignore = "long: replays whole recordings"]
fn a_fixed_group_runs_from_its_first_commits_and_is_critical_until_it_has_recovered_for_a_minute() {
    for (mut simulation, has_stopped) in cases(2.0).take(8).zip([true, false].into_iter().cycle()) {
        simulation.watch(60);
        simulation.running = !has_stopped;
        simulation.consumers.iter_mut().for_each(|it| it.capacity /= 5.0);
        simulation.watch(900);
        (simulation.running, simulation.restarts) = (true, has_stopped.into());
        simulation.consumers.iter_mut().for_each(|it| it.capacity *= 5.0);
        always(&mut simulation, 20, is_critical);
        always(&mut simulation, 40, |group| is_running(group) && is_critical(group));
        // The recovery begins with the first commits that show the new speed.
        always(&mut simulation, 60, is_running);
        // The fourth guarantee keeps the page until the backlog is smaller than five minutes ago.
        always(&mut simulation, 60, |group| is(group, Verdict::CatchingUp));
        always(&mut simulation, 140, |group| is(group, Verdict::CatchingUp) && !is_critical(group));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_backfill_and_a_replay_that_gain_are_not_critical() {
    for (mut simulation, is_background) in cases(4.0).take(8).zip([true, false].into_iter().cycle()) {
        simulation.style = if is_background { CommitStyle::Background } else { simulation.style };
        simulation.write(900.0);
        always(&mut simulation, 400, |group| !is_critical(group));
        simulation.reset_to_earliest();
        always(&mut simulation, 300, |group| !is_critical(group));
    }
    throughout("backfill/backfill", "05:04:39", "05:09:59", |it| !is_critical(it));
    throughout("replay/stock-projector", "05:21:18", "05:22:38", |it| {
        !is_critical(it) && it.direction != Direction::Rising
    });
    throughout("bulk-2/search-indexer", "05:14:58", "05:17:18", |it| !is_critical(it) && !is(it, Verdict::Lagging));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn commits_in_the_background_hide_no_overload() {
    for mut simulation in cases(0.6).take(8) {
        simulation.style = CommitStyle::Background;
        simulation.watch(480);
        always(&mut simulation, 600, is_critical);
    }
    throughout("sale/sale", "05:10:39", "05:15:19", is_critical);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn real_groups_are_seen_to_recover() {
    throughout("gone/gone", "05:11:09", "05:12:29", is_running);
    throughout("restarted/fraud-features", "05:18:18", "05:18:58", is_running);
    throughout("scaled-out/telegraf_iot", "05:23:58", "05:26:18", |it| {
        is(it, Verdict::CatchingUp) || is(it, Verdict::Ok)
    });
    at("malformed/clickhouse-bids", "05:22:00", |it| is(it, Verdict::Ok) && it.rebalances.frequency.storm.is_some());
    throughout("hung/hung", "05:02:39", "05:08:59", |it| is_critical(it) && !is_running(it));
    throughout("warehouse/warehouse", "05:02:39", "05:20:39", is_calm);
}

#[test]
fn an_interpolated_past_is_neither_an_excuse_nor_an_incident() {
    throughout("first-orders/orders", "05:07:27", "05:07:47", |it| !is_calm(it));
    at("first-orders/orders", END, |it| matches!(it.incidents(), [only] if only.began.0 > -420_000));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_generated_id_with_a_successor_is_a_dormant_warning() {
    let ran = run(&mut lagtop(&["check", &path("uuid-groups"), "--at", "05:22:00 UTC"]));
    assert!(ran.code == Some(1) && ran.out.contains("dormant: left by"), "{ran:?}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn only_a_limit_for_named_groups_is_exact() {
    let check = ["check", &path("warehouse"), "--at", "05:19:00 UTC"];
    let code = |flags: &[&str]| run(lagtop(&check).args(flags)).code;
    assert_eq!([code(&["--time-lag", "30s"]), code(&["-g", "warehouse"])], [Some(0); 2]);
    assert_eq!(code(&["-g", "warehouse", "--time-lag", "30s"]), Some(2));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_offered_configuration_accepts_the_wait() {
    let recording = path("delay");
    let snapshot = run(&mut lagtop(&["snapshot", &recording, "--format", "json"])).json();
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, snapshot["groups"][0]["advice"][0]["configuration"].as_str().expect("lines"))
        .expect("a file");
    assert_eq!(run(&mut lagtop(&["check", &recording])).code, Some(1));
    assert_eq!(run(lagtop(&["check", &recording, "--config"]).arg(file.path())).code, Some(0));
}

/// In this simulated group, a new member reads one partition at its full speed.
#[test]
#[ignore = "long: replays whole recordings"]
fn a_new_member_that_is_as_fast_as_the_old_ones_has_not_skipped() {
    let events = run(&mut lagtop(&["events", &path("false-skip")])).out;
    assert!(events.contains("rebalance") && !events.contains("skipped"), "{events}");
}
