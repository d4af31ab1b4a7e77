//! The screens of a group that keeps up.

use super::mission::recorded;
use super::*;

fn workweek(time: &str, group: &str, size: (u16, u16)) -> Bench {
    let mut bench = recorded("healthy/workweek", time, group, size);
    bench.open(group);
    bench
}

#[test]
fn a_balanced_group_shows_its_input_and_its_migration_but_no_plan() {
    let bench = workweek("18:21:27", "shipping", (80, 24));
    bench.assert_shows(&["Input now", "SHARE", "33%", "capacity unknown; balanced", "1 of 3 members on KIP-848"]);
    assert!(!bench.text().contains("lag-balanced"), "{}", bench.text());
    workweek("18:21:27", "shipping", (160, 50)).assert_shows(&["kept up with 12/s", "a minute or two"]);

    let list = recorded("healthy/workweek", "18:21:27", "shipping", (260, 50));
    let row = list.line_with("on KIP-848");
    assert!(row.contains("shipping") && row.contains("consumer"), "{}", list.text());
}

#[test]
fn an_uneven_group_has_its_plan_beside_its_input() {
    let mut bench = recorded("assignment/skew", "05:15:07", "skew", (80, 24));
    bench.open("skew").assert_shows(&["Input now", "Input if lag-balanced", "2 moves"]);
}

#[test]
fn more_traffic_changes_both_halves_and_combines_with_more_members() {
    let mut bench = workweek("18:35:00", "checkout", (120, 40));
    bench.assert_shows(&["Load now", "40%", "can take 2.5 times this input"]);
    bench.go(":traffic 3x\n");
    bench.assert_shows(&["Load at 3x the input", "falls behind", "It would need 6 members", "▶ 6 members"]);
    bench.press("+++");
    bench.assert_shows(&["Load at 3x the input", "with 3 more members", "keeps up"]);
    bench.press("0");
    bench.assert_shows(&["Load now"]);

    let mut unmeasured = workweek("18:21:27", "shipping", (160, 40));
    unmeasured.go(":traffic 3x\n");
    unmeasured.assert_shows(&["capacity is unknown; stopping them", "Input now"]);
}

#[test]
fn a_rollout_stays_a_deployment_after_a_canary() {
    for time in ["18:24:20", "18:29:30"] {
        let mut bench = workweek(time, "checkout", (80, 24));
        bench.press("e");
        bench.assert_shows(&["6 rebalances:  the deployment of 3 members at 18:23", "Deployments", "18:23:23"]);
    }
}
