//! The health of a group, computed from facts and time, without I/O. A verdict takes three stages, and each only reads
//! the values of the one before: [`evidence`], the rules in [`verdict`], and [`incident`]. [`tuning`] has their numbers.

pub(crate) mod changes;
mod course;
mod drain;
pub(crate) mod evidence;
pub mod forecast;
pub mod freshness;
pub mod idle;
pub(crate) mod incident;
pub(crate) mod inflow;
pub mod lag;
pub mod lag_rise;
pub(crate) mod learned;
pub mod log_history;
pub mod member_name;
pub(crate) mod membership;
pub mod outlook;
pub(crate) mod progress;
pub(crate) mod purge;
mod rank;
pub mod rate;
pub mod rebalances;
pub mod reset;
pub(crate) mod rule_book;
pub mod samples;
pub(crate) mod shared_cause;
#[cfg(test)]
pub(crate) mod tests;
pub mod thresholds;
pub mod time_lag;
pub mod trend;
pub(crate) mod tuning;
pub mod verdict;
pub(crate) mod what_changed;

pub use crate::released::advice;
pub use crate::released::partition_history::{self, PartitionHistory};
pub use evidence::{AgeTrend, Away, Between, Committed, Dormancy, Rewound, Skip, SkipCause};
pub use forecast::{Drain, Forecast, MemberForecast, NoDrain, Pace};
pub use idle::IdleReason;
pub use incident::{Incident, StuckOffset, VerdictSpan};
pub use lag::{LagTotals, PartitionFacts, PartitionLag};
pub use log_history::LogHistory;
pub use outlook::{AHEAD, Outlook};
pub use rate::Rate;
pub use rebalances::change::Change;
pub use reset::Reset;
pub use samples::Samples;
pub use thresholds::{Rule, Rules, Thresholds};
pub use time_lag::TimeLag;
pub use trend::Direction;
pub use verdict::{Finding, Judgement, Reason, Records, Severity, Verdict};
