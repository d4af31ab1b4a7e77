//! The health of a group, computed by pure functions from facts and time.

pub mod advice;
pub mod forecast;
pub mod freshness;
pub mod idle;
pub mod lag;
pub mod lag_rise;
pub mod log_history;
pub mod member_name;
pub(crate) mod membership;
pub mod outlook;
pub mod partition_history;
pub(crate) mod progress;
pub(crate) mod purge;
pub mod rate;
pub mod rebalances;
pub mod reset;
pub mod samples;
pub mod thresholds;
pub mod time_lag;
pub mod trend;
pub mod verdict;

pub use forecast::{Drain, Forecast, MemberForecast, NoDrain, Pace};
pub use idle::IdleReason;
pub use lag::{LagTotals, PartitionFacts, PartitionLag};
pub use log_history::LogHistory;
pub use outlook::{AHEAD, Outlook};
pub use partition_history::{Away, Between, Committed, PartitionHistory, Rewound};
pub use rate::Rate;
pub use reset::Reset;
pub use samples::Samples;
pub use thresholds::{Rule, Rules, Thresholds};
pub use time_lag::TimeLag;
pub use trend::Direction;
pub use verdict::{Finding, Judgement, Reason, Records, Severity, Verdict};
