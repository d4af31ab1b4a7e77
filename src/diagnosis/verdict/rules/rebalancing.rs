//! Groups that are rebalancing: REBALANCING.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{LONG_REBALANCE, SHORTEST};
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare};
use crate::diagnosis::verdict::{Finding, GroupSigns, RuleInput};
use crate::model::figures::duration;
use crate::model::millis;

declare! {
    // The group is rebalancing, or waits up to 10 s for the second round of a cooperative rebalance. A rebalance that
    // was under way at lagtop's first poll is treated as a long one after only 10 s, if records are late and commits
    // stand still. A group that is OK stays OK for the first 30 s. Only a group with late records becomes critical.
    REBALANCING = "rebalancing", "REBALANCING", "critical",
        "The group is rebalancing. It gets a warning after 30 s, and is critical if the rebalance lasts for longer \
         than `--time-lag`.";
    // The second round of a cooperative rebalance does not count, and neither do the runs of a job that leaves when it
    // has read everything, and stays away for 30 s. A group without a backlog has only a note after a minute without a
    // rebalance.
    STORM = "storm", "REBALANCING", "warn",
        "The group rebalances more often than `--storm` allows. A whole deployment counts as one rebalance.";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Rebalancing {
    /// The group is rebalancing. `lasting` is the duration so far, and `at_least` says that this duration is only a
    /// lower bound.
    Ongoing { lasting: Duration, at_least: bool },
    /// The number of rebalances within a time window has reached the threshold of `--storm`.
    Storm { count: usize, window: Duration },
}

pub(in crate::diagnosis::verdict) fn find_long_rebalance(partition: &RuleInput<'_>) -> Option<Finding> {
    let (lasting, at_least) = partition.context.rebalancing?;
    // A rebalance that was under way at the first poll may be much older than lagtop has seen. A routine one is over
    // within seconds, so the time for which the commit has stood still shows its age.
    let is_older = at_least && lasting >= SHORTEST && partition.exceeds_time_lag_limit() && !partition.signs.moves;
    if lasting <= LONG_REBALANCE && !is_older {
        return None;
    }
    let blocked_for = if is_older { lasting.max(partition.signs.silent) } else { lasting };
    let is_late = blocked_for > partition.thresholds.time_lag && partition.exceeds_time_lag_limit();
    // A wait for a worker to finish its job is no reason to page.
    let severity =
        if is_late && !partition.context.may_rebalance_await_job { Severity::Critical } else { Severity::Warn };
    Some(Finding::new(severity, Verdict::Rebalancing, Rebalancing::Ongoing { lasting, at_least }))
}

pub(in crate::diagnosis::verdict) fn find_ongoing_rebalance_and_storm(
    signs: &GroupSigns,
) -> impl Iterator<Item = Finding> + use<> {
    let ongoing = signs.rebalancing.map(|(lasting, at_least)| Rebalancing::Ongoing { lasting, at_least });
    let storm = signs.storm.map(|(count, window)| Rebalancing::Storm { count, window });
    ongoing.into_iter().chain(storm).map(|reason| {
        let is_routine = matches!(reason, Rebalancing::Ongoing { lasting, .. } if lasting <= LONG_REBALANCE);
        Finding::new(if is_routine { Severity::Note } else { Severity::Warn }, Verdict::Rebalancing, reason)
    })
}

impl Explains for Rebalancing {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::Ongoing { .. } => &rules::REBALANCING,
            Self::Storm { .. } => &rules::STORM,
        }
    }

    fn figures(&self) -> Value {
        match *self {
            Self::Ongoing { lasting, at_least } => json!({ "lasting_ms": millis(lasting), "at_least": at_least }),
            Self::Storm { count, window } => json!({ "count": count, "window_ms": millis(window) }),
        }
    }
}

impl fmt::Display for Rebalancing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Ongoing { lasting, at_least } => {
                write!(f, "rebalancing for {}{}", if at_least { "at least " } else { "" }, duration(lasting))
            }
            Self::Storm { count, window } => write!(f, "{count} rebalances within {}", duration(window)),
        }
    }
}
