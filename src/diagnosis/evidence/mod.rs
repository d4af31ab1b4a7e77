//! The evidence stage answers: what do the offsets show? It turns the commits and log offsets of each poll into lags,
//! rates and trends. It does not judge them: the rules in `verdict` do.
//!
//! | entry | subject |
//! | --- | --- |
//! | `tracker` | the entry point: takes in each poll of a group, and returns the evidence for its partitions |
//! | `observed`, `row` | the result, which all later stages read: a group, and the row of each of its partitions |
//! | `layout` | which partitions a group has, and who owns and leads them |
//! | `sums` | the lag, the time lag and the rates of several partitions together |
//! | `logs` | the log start and end offsets over time, shared by all groups |
//! | `history` | a group's lag, age and log ends over time |
//! | `progress` | a consumer's throughput, capacity and trend, measured from commit to commit |
//! | `learned` | the waits and commit pauses that are usual for a group, and their stored form |
//! | `ledger` | the ranges of offsets that a group has passed without reading them |
//! | `limits` | the thresholds and other settings that the user gives groups |
//! | `retry_topic` | the topics whose records are meant to wait |
//! | `lag` | the state and the lag in records of a partition, and totals |
//! | `time_lag` | the lag in time |
//! | `rate` | records per second, with the window of the measurement |
//! | `trend` | the direction of a lag |
//! | `drain_time` | the one function that computes drain times |
//! | `retention`, `loss_deadline` | what a topic keeps, and the one function that says when unread records are deleted |
//! | `recovery` | whether a group is clear, in trouble, recovering or has failed to, and whether it has paged |
//! | `drain` | a drain time, or why there is none |
//! | `freshness` | when facts become stale, and which gaps between reads are outages |
//! | `samples` | a time series in bounded memory |
//!
//! # Example
//!
//! A partition receives 100 records a second, and its owner commits 400 records every 5 s. The commit is at offset
//! 50,000 and the log ends at 56,000, so the lag is 6,000 records. The log end passed 50,000 a minute ago, so the time
//! lag is 60 s. Between commits, the throughput is 80 records a second. That is 20 below the input, and more than the
//! error of the measurement, so the lag is rising. The owner had a backlog for the whole window, so 80 records a second
//! is also its capacity.

mod drain;
pub(crate) mod drain_time;
pub(crate) mod freshness;
pub(crate) mod history;
pub(crate) mod lag;
pub(crate) mod layout;
pub(crate) mod learned;
pub(crate) mod ledger;
pub(crate) mod limits;
pub(crate) mod logs;
mod loss_deadline;
mod observed;
pub(crate) mod progress;
mod rate;
pub(crate) mod recovery;
pub(crate) mod retention;
mod retry_topic;
mod row;
mod samples;
pub(crate) mod sums;
mod time_lag;
pub(crate) mod tracker;
pub(crate) mod trend;

pub use drain::{Drain, NoDrain};
pub(crate) use drain::{DrainView, MemberForecast, Outlook};
pub(crate) use lag::LagTotals;
pub(crate) use lag::PartitionFacts;
pub use lag::PartitionLag;
pub use limits::reset::Reset;
pub use limits::thresholds::Thresholds;
pub(crate) use logs::history::LogHistory;
pub(crate) use loss_deadline::LossDeadline;
pub(crate) use observed::{Hidden, ObservedGroup};
pub(crate) use observed::{RebalanceDuration, runs_on_schedule};
pub(crate) use rate::Rate;
pub(crate) use retention::Retention;
pub(crate) use retry_topic::RetryTopic;
pub use row::PartitionView;
pub(crate) use row::Rates;
pub(crate) use samples::Samples;
pub use time_lag::TimeLag;
pub(crate) use tracker::{
    AgeTrend, Away, Between, Committed, Dormancy, Duty, PartitionEvidence, PartitionRates, Rewound, Skip,
};
pub(crate) use tracker::{
    CatchUpForecast, DeletedGroup, GroupEvidence, GroupPoll, GroupUsage, HiddenTopic, MemberProgress, PaceChange,
    PartitionPoll, StartPosition, TimeLagLimit, Tracker, Workload, is_blocked_by_transaction, recent_produce_rate,
};
pub use tracker::{CommitSigns, SkipCause};
pub use trend::Direction;
