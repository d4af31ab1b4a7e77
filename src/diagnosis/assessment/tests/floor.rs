//! How often the floor decides. It is meant to catch what the rules and phases miss, and not to do their work.

use crate::diagnosis::assessment::{PageReason, SeverityReason};
use crate::diagnosis::rank::Severity;
use crate::offline_tests::simulator::score::{Score, Watch};

/// The floor seldom decides, because the other rules page first. With `LAGTOP_TEST_SEEDS=60`, it is the only reason for
/// 2 % of the critical polls.
#[test]
#[ignore = "long: simulates many workloads"]
fn the_floor_decides_few_of_the_critical_polls() {
    let seeds = std::env::var("LAGTOP_TEST_SEEDS").map_or(6, |seeds| seeds.parse().unwrap());
    let mut critical_polls = 0;
    let mut polls_by_floor = 0;
    let mut workloads_by_floor = 0;
    for seed in (61_000_000..).take(seeds) {
        let polls_before = polls_by_floor;
        Score::of(Watch::Hour, seed, |_, group, _| {
            critical_polls += usize::from(group.judgement.severity == Severity::Critical);
            polls_by_floor += usize::from(matches!(
                group.severity_assessment().severity_reason,
                SeverityReason::Page(PageReason::Floor(_))
            ));
        });
        workloads_by_floor += usize::from(polls_by_floor > polls_before);
    }
    let figures = format!(
        "the floor decides {polls_by_floor} of {critical_polls} critical polls, in {workloads_by_floor} workloads"
    );
    println!("{figures}");
    assert!(critical_polls > 0 && 20 * polls_by_floor <= critical_polls, "{figures}");
}
