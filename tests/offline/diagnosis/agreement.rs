//! Two places never answer one question differently.

use super::clients::{plan, row};
use super::production::output;
use crate::support::{lagtop, run};

fn zipf_plan(flags: &[&str]) -> String {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/zipf.lagtop");
    run(lagtop(&["plan", recording, "--at", "20:54:50Z", "-g", "invoicing"]).args(flags)).out
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_limit_on_the_moves_finds_no_better_plan() {
    let (free, limited) = (zipf_plan(&[]), zipf_plan(&["--max-moves", "3"]));
    assert!(free.contains("Moves: 3"), "{free}");
    assert_eq!(row(&free, "lag-balanced assignor"), row(&limited, "lag-balanced assignor"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_plan_without_a_member_has_the_forecast_of_the_dashboards_key() {
    for flags in [["--without", "invoicing-4"], ["--members", "-1"]] {
        assert!(zipf_plan(&flags).contains("With 1 fewer member alone, still under range: never."), "{flags:?}");
    }
}

#[test]
fn a_plan_without_moves_has_no_steps() {
    let healthy = plan("workweek", "-g shipping --at 18:21:27");
    assert!(healthy.contains("Moves: 0") && !healthy.contains("How to get there"), "{healthy}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_review_measures_a_quick_fix_and_dates_an_advice_to_when_it_was_first_given() {
    let review = output("report", "quick-fix", &["--format", "markdown"]);
    assert!(review.contains("(assignor roundrobin, deployment): 45/s → "), "{review}");
    assert!(review.contains("should be running (advised at 01:28:"), "{review}");
}
