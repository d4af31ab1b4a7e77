//! What do the offsets show?

mod drain;
pub(crate) mod freshness;
pub(crate) mod lag;
pub(crate) mod learned;
pub(crate) mod limits;
pub(crate) mod logs;
pub(crate) mod progress;
mod rate;
mod samples;
mod time_lag;
pub(crate) mod tracker;
pub(crate) mod trend;

pub use drain::{Drain, DrainView, MemberForecast, NoDrain, Outlook};
pub use lag::{LagTotals, PartitionFacts, PartitionLag};
pub use limits::reset::Reset;
pub use limits::thresholds::{Rule, Rules, Thresholds};
pub use logs::history::LogHistory;
pub use rate::Rate;
pub use samples::Samples;
pub use time_lag::TimeLag;
pub use tracker::{
    AgeTrend, Away, Between, CommitSigns, Committed, Dormancy, PartitionRates, Rewound, Skip, SkipCause,
};
pub(crate) use tracker::{
    GroupEvidence, GroupPoll, Limit, OnTimeSoon, PartitionEvidence, PartitionPoll, Recovery, Speed, Start, Tracker,
    Usage, input_rate, is_held,
};
pub use trend::Direction;
