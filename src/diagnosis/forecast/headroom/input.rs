//! The input of each partition of a healthy group, steady enough to compare its members by a tenth.
//!
//! A rate over one commit window will not do: a partition that receives one record a second is off by a fifth in 30 s,
//! and the busiest member would always be the one with the most luck.

use std::time::Duration;

use crate::diagnosis::evidence::logs::LogHistories;
use crate::diagnosis::evidence::{LogHistory, PartitionView, Rate};
use crate::diagnosis::tuning::{COMPLETE, NOISE_STANDARD_DEVIATIONS};
use crate::model::At;

/// The longest of these that a log's history covers.
const WINDOWS: [Duration; 3] = [Duration::from_mins(5), Duration::from_mins(2), COMPLETE];
/// A smaller change of the input, as a share of it, changes no figure and no plan.
const MIN_CHANGE: f64 = 0.05;
/// The test is repeated four times a minute for every topic, so chance must pass it far more rarely than once in a hundred.
const UNEVEN_STANDARD_DEVIATIONS: f64 = 4.0;

/// Records per second, in the order of `partitions`, with the shortest window. `None` unless all are known.
pub(super) fn measure(partitions: &[PartitionView], logs: &LogHistories, now: At) -> Option<(Box<[f32]>, Duration)> {
    let (mut input, mut shortest) = (Vec::with_capacity(partitions.len()), Duration::MAX);
    for rows in partitions.chunk_by(|a, b| a.topic == b.topic) {
        let histories = logs.partition_histories(&rows[0].topic);
        let rates_by = |rate: &dyn Fn(&LogHistory) -> Option<Rate>| -> Option<Vec<Rate>> {
            let of_row =
                |row: &PartitionView| histories.get(row.partition as usize).and_then(rate).or(row.rates.written);
            rows.iter().map(of_row).collect()
        };
        // Between two bursts, the present input says nothing about what the group must read.
        let over_cycle = |log: &LogHistory| log.produced(log.input_cycle(now)?.period);
        let long = rates_by(&|log| over_cycle(log).or_else(|| WINDOWS.iter().find_map(|span| log.produced(*span))))?;
        let recent = rates_by(&|log| over_cycle(log).or_else(|| log.produced(COMPLETE)))?;
        let rates = if has_changed(&long, &recent) { recent } else { long };
        shortest = rates.iter().map(|rate| rate.window).fold(shortest, Duration::min);
        let mean = rates.iter().map(|rate| rate.per_second).sum::<f64>() / rates.len() as f64;
        let is_even = fits_by_chance(rates.iter().map(|rate| (*rate, mean)));
        input.extend(rates.iter().map(|rate| if is_even { mean } else { rate.per_second.max(0.0) } as f32));
    }
    Some((input.into(), shortest))
}

/// Whether the last minute differs from the longer time, in the topic's total or in how that is spread.
fn has_changed(long: &[Rate], recent: &[Rate]) -> bool {
    let [Some(before), Some(now)] = [long, recent].map(|rates| Rate::sum(rates.iter().copied().map(Some))) else {
        return false;
    };
    let differs = |(before, now): (&Rate, &Rate)| {
        let chance = NOISE_STANDARD_DEVIATIONS * (before.per_second.max(0.0) / now.window.as_secs_f64()).sqrt();
        (now.per_second - before.per_second).abs() > MIN_CHANGE * before.per_second + chance
    };
    differs((&before, &now)) || long.iter().zip(recent).any(differs)
}

/// Pearson's test of measured rates against expected ones, for records that arrive at random.
fn fits_by_chance(rates: impl ExactSizeIterator<Item = (Rate, f64)>) -> bool {
    let degrees = rates.len() as f64 - 1.0;
    let chi_squared: f64 = rates
        .map(|(rate, expected)| (rate.per_second - expected).powi(2) * rate.window.as_secs_f64() / expected.max(1e-9))
        .sum();
    chi_squared <= degrees + UNEVEN_STANDARD_DEVIATIONS * ((2.0 * degrees).sqrt() + 1.0)
}

/// Whether `held` still describes the input of a group with this many members.
pub(super) fn is_similar(held: &[f32], now: &[f32], members: usize) -> bool {
    let [before, total] = [held, now].map(|rates| f64::from(rates.iter().sum::<f32>()));
    let of_member = before / members.max(1) as f64;
    held.len() == now.len()
        && (total - before).abs() <= MIN_CHANGE * before
        && held.iter().zip(now).all(|(a, b)| f64::from((a - b).abs()) <= MIN_CHANGE * of_member.max(f64::from(*a)))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn rates<const N: usize>(records: [i64; N]) -> [Rate; N] {
        records.map(|records| Rate::from_records_in_window(records, COMPLETE))
    }

    #[test]
    fn a_few_records_do_not_prove_uneven_keys() {
        let is_even = |records: [i64; 4]| fits_by_chance(rates(records).into_iter().map(|rate| (rate, 1.0)));
        assert!(is_even([52, 68, 55, 65]));
        assert!(!is_even([30, 110, 50, 50]));
    }

    #[test]
    fn a_step_of_the_input_is_a_change_and_its_noise_is_none() {
        let before = rates([600, 600, 600]);
        assert!(!has_changed(&before, &rates([640, 570, 610])));
        assert!(has_changed(&before, &rates([690, 690, 690])));
        assert!(has_changed(&before, &rates([900, 450, 450])));
    }
}
