//! Finds a partition whose commits move, and that would fall behind under any owner.

use crate::diagnosis::cause::Case;
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::Severity;
use crate::diagnosis::tuning::{HOT_LAG_SHARE, HOT_PARTITION_INPUT_FACTOR, SLOW_MEMBER_SPEED_RATIO};

/// The index of the partition whose records slow this member down, and the speed at which they are read.
pub(super) fn costly_partition(case: &Case<'_>, member: usize) -> Option<(usize, f64)> {
    let owned = case.partitions.iter().enumerate().filter(|(_, row)| row.owner == Some(member));
    let costly =
        owned.filter_map(|(index, row)| Some((index, costly_records_speed(case, row)?, row.least_record_age())));
    let (index, speed, _) = costly.min_by(|a, b| a.1.total_cmp(&b.1).then(b.2.cmp(&a.2)))?;
    Some((index, speed))
}

/// The speed at which a late partition's records are read, if they take longer than others. Either its owner's commits
/// show that, or it was as slow under its former owner.
fn costly_records_speed(case: &Case<'_>, row: &PartitionView) -> Option<f64> {
    if !row.has_backlog() {
        return None;
    }
    let owner = row.owner?;
    let mut measured = case.context.slow_partition_consume_rates.iter();
    let measured = measured.find(|(topic, partition, _)| (topic, *partition) == (&row.topic, row.partition));
    measured.map(|(.., speed)| *speed).or_else(|| {
        let owners = &case.member_speeds.owners;
        let speed = owners.iter().find(|speed| speed.member_index == owner)?.capacity?;
        let was_as_slow = SLOW_MEMBER_SPEED_RATIO * f64::from(row.rates.slowest_before?) <= speed;
        (was_as_slow && owners.len() > 1).then_some(speed)
    })
}

/// A member without a backlog has no measured speed, but can read at least what it reads now.
pub(in crate::diagnosis::cause) fn fastest_member_speed(case: &Case<'_>) -> Option<f64> {
    let owners = &case.member_speeds.owners;
    let measured = owners.iter().filter_map(|owner| owner.capacity).reduce(f64::max)?;
    Some(owners.iter().filter(|owner| !owner.is_behind).map(|owner| owner.throughput).fold(measured, f64::max))
}

/// A partition with a large share of the lag, and more input than any member reads or the rest of its topic has.
pub(super) fn hot_partition(case: &Case<'_>) -> Option<usize> {
    let (speed, totals) = (fastest_member_speed(case)?, &case.totals);
    let overloaded =
        case.partitions.iter().enumerate().filter(|(_, row)| row.owner.is_some() && row.produce_rate() > Some(speed));
    let (index, hot) = overloaded.max_by_key(|(_, row)| row.lag.readable())?;
    // Keys can only be spread within a topic, and every partition stands out beside a quiet topic.
    let is_alone = case.partitions.iter().filter(|row| row.topic == hot.topic).count() == 1;
    let compared = || case.partitions.iter().filter(|row| is_alone || row.topic == hot.topic);
    let (input, total) = (hot.produce_rate()?, compared().filter_map(PartitionView::produce_rate).sum::<f64>());
    let stands_out = input * (compared().count() - 1) as f64 > HOT_PARTITION_INPUT_FACTOR * (total - input);
    let share = hot.lag.readable()? as f64 / totals.lag.max(1) as f64;
    // New keys or partitions cannot be undone, so this needs real trouble. Through a slow broker, every lag is an upper
    // bound, and only the age of the records shows that the backlog exists.
    let has_real_backlog = !totals.at_most() || case.has_old_backlog(hot);
    let is_certain = case.judgement.severity <= Severity::Warn && !totals.at_least() && has_real_backlog;
    (stands_out && share >= HOT_LAG_SHARE && is_certain).then_some(index)
}
