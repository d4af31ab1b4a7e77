//! The wording of verdicts, events, rebalances, plans, members and figures. Nothing is computed here.

pub(crate) mod advice;
pub(crate) mod breakdown;
pub(crate) mod briefing;
pub(crate) mod cause;
pub(crate) mod changes;
pub(crate) mod cost;
pub(crate) mod deadlines;
pub(crate) mod event;
pub(crate) mod figures;
pub(crate) mod folded;
pub(crate) mod group_summary;
pub(crate) mod hash_changes;
pub(crate) mod member;
pub(crate) mod metadata;
pub(crate) mod partition_list;
pub(crate) mod past_cause;
pub(crate) mod plan;
pub(crate) mod plan_effect;
pub(crate) mod plan_properties;
pub(crate) mod rebalance;
pub(crate) mod rebalance_causes;
pub(crate) mod sample;
pub(crate) mod selection;
pub(crate) mod shared_cause;
pub(crate) mod time;
pub(crate) mod verdict;
