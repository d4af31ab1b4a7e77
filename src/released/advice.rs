//! The released path of `monitor::advice`.

pub use crate::monitor::advice::{
    Advice, Figure, Found, Limit, Member, Needed, Partition, Plan, Planner, REMEDIES, Remedy, Retention, Setting,
    Situation, UNSEEN, advise,
};
