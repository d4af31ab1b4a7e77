//! What the facts mean. In go [frames](crate::model::frame), and out comes a [`View`](view::View) with each group's
//! verdict, plan and cause. This wing is pure: all times come from the frames, so a replay gives the same view.
//!
//! The [`monitor`] keeps the newest facts, and the [`pipeline`] takes each group with news through the stages. Begin
//! there. [`view`] has the types of the result, [`rank`] the verdicts and severities, and [`tuning`] the main numbers.

pub(crate) mod assessment;
pub(crate) mod cause;
pub(crate) mod evidence;
pub(crate) mod forecast;
pub(crate) mod monitor;
mod pipeline;
pub(crate) mod plan;
pub(crate) mod rank;
pub(crate) mod rebalances;
pub(crate) mod tuning;
pub(crate) mod verdict;
pub(crate) mod view;
