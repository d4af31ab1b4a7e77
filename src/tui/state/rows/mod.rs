//! The rows of each list: its columns, what rows are sorted by, and which rows a filter shows.

pub(crate) mod groups;
pub(crate) mod members;
pub(crate) mod partitions;
pub(crate) mod problems;
pub(crate) mod slices;

use crate::health::{Drain, Judgement, MemberForecast, Severity, Verdict};
use crate::monitor::view::PartitionView;
use crate::tui::state::sorting::SortKey;

/// Sorts by severity, then by verdict. The worst counts as the largest.
fn by_verdict((severity, verdict): (Severity, Verdict)) -> SortKey {
    SortKey::number(Some(-(severity as i128 * 100 + verdict as i128)))
}

fn by_judgement(judgement: &Judgement) -> SortKey {
    by_verdict(judgement.rank())
}

/// Sorts by the time until the lag is gone. `never` counts as the longest.
fn by_drain(forecast: MemberForecast) -> SortKey {
    SortKey::number(match forecast.drain {
        Drain::Done => Some(0),
        Drain::In(time) => Some(time.as_millis()),
        Drain::Never => Some(u128::MAX),
        Drain::Unknown | Drain::None(_) => None,
    })
}

/// Whether a partition's lag is only what is in flight between two commits. That changes with every poll, so it does not
/// decide the order of rows.
fn is_in_flight(partition: &PartitionView) -> bool {
    partition.rates.in_flight && partition.judgement.verdict == Verdict::Ok
}
