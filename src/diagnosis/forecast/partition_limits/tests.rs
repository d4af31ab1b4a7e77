use super::*;
use crate::diagnosis::evidence::{Direction, Rate, TimeLag};
use crate::diagnosis::rebalances::Rebalance;

/// The group after this many rebalances. Each partition has its owner, its input and its speed, and is behind if it
/// receives more than is read.
fn group(rebalances: i64, partitions: &[(usize, f64, f64)]) -> ObservedGroup {
    let rate = |per_second| Some(Rate { per_second, window: Duration::from_secs(30) });
    let row = |(partition, &(owner, input, speed)): (i32, &(usize, f64, f64))| {
        let mut row =
            PartitionView { topic: "orders".into(), partition, owner: Some(owner), ..PartitionView::default() };
        (row.lag, row.rates.written, row.rates.consumed) = (PartitionLag::Known(0), rate(input), rate(speed));
        if input > speed {
            (row.signs.owner_trend, row.time_lag) =
                (Some(Direction::Rising), TimeLag::MoreThan(Duration::from_secs(90)));
        }
        row
    };
    let mut group = ObservedGroup { partitions: (0..).zip(partitions).map(row).collect(), ..ObservedGroup::default() };
    group.membership.member_count = 2;
    group.rebalances.list = Arc::new(vec![Arc::new(Rebalance { ended: Wall(rebalances), ..Rebalance::default() })]);
    group
}

/// After the last of these polls: each limited partition, its speed, and whether the limit was seen.
fn limits(program: &str, polls: &[&ObservedGroup]) -> Vec<(u32, u32, bool)> {
    let mut history = SpeedHistory::default();
    let all: Vec<_> = polls.iter().map(|poll| history.observe(poll, program.parse().unwrap())).collect();
    all.last()
        .unwrap()
        .iter()
        .map(|limit| (limit.partition.partition, limit.per_second as u32, limit.is_seen))
        .collect()
}

#[test]
fn a_partition_that_is_no_faster_without_its_neighbours_has_a_limit() {
    let together = group(1, &[(0, 7.0, 5.0), (0, 7.0, 5.0)]);
    let apart = group(2, &[(0, 7.0, 5.0), (1, 7.0, 5.0)]);
    assert_eq!(limits("java", &[&together]), []);
    assert_eq!(limits("java", &[&together, &apart]), [(0, 5, true), (1, 5, true)]);
    // The limit ends with the backlog, and when the partition is read faster.
    let later = group(2, &[(0, 4.0, 4.0), (1, 7.0, 6.5)]);
    assert_eq!(limits("java", &[&together, &apart, &later]), []);
}

#[test]
fn a_small_relief_or_a_slowdown_shows_no_limit() {
    let beside_quiet = group(1, &[(0, 70.0, 50.0), (0, 5.0, 5.0)]);
    assert_eq!(limits("java", &[&beside_quiet, &group(2, &[(0, 70.0, 50.0), (1, 5.0, 5.0)])]), []);
    let beside_busy = group(1, &[(0, 70.0, 50.0), (0, 50.0, 50.0)]);
    assert_eq!(limits("java", &[&beside_busy, &group(1, &[(0, 70.0, 50.0), (0, 5.0, 5.0)])]), []);
}

#[test]
fn sarama_is_presumed_to_have_limits_until_a_partition_gains_from_a_move() {
    let together = group(1, &[(0, 130.0, 50.0), (0, 65.0, 50.0), (0, 3.0, 3.0)]);
    assert_eq!(limits("sarama", &[&together]), [(0, 50, false), (1, 50, false)]);
    let faster_alone = group(2, &[(0, 130.0, 100.0), (1, 65.0, 65.0), (1, 3.0, 3.0)]);
    assert_eq!(limits("sarama", &[&together, &faster_alone]), []);
}
