//! Extends the `Do` line for the partitions that the advised option does not cure.

use super::{Case, Found};
use crate::plan::{Fate, Limit, PlanOption};
use crate::rank::Severity;

/// Records that the advice `step` recommends `option`. If that change lets only some lagging partitions catch up, this
/// adds what happens to the others. The advice's text must already say which partitions catch up.
pub(super) fn with_uncured_partitions(case: &Case<'_>, step: Found, option: &PlanOption) -> Found {
    let step = step.with_option(option.change.clone());
    let Some(partial) = &option.cure.partial else { return step };
    let remainder = &partial.remainder;
    let (names, fate) = (remainder.names(), remainder.describe_outcome());
    let next_step = match remainder.fate {
        // New keys or partitions cannot be undone, so they need real trouble.
        _ if case.judgement.severity > Severity::Warn => None,
        Fate::Grows { limit: Limit::HotKeys, .. } => Some(format!("spread the keys of {names}, which {fate}")),
        Fate::Grows { limit: Limit::TooFewPartitions, .. } => {
            Some(format!("add partitions to {}, because {names} {fate}", remainder.topic))
        }
        Fate::Grows { limit: Limit::Member, .. } | Fate::Takes(_) => None,
    };
    let (in_action, in_text) = match next_step {
        Some(next_step) => (format!("then {next_step}"), format!("Then {next_step}.")),
        None => (format!("{names} {fate}"), format!("But {names} {fate}.")),
    };
    let action = format!("{}: {}; {in_action}", step.action, partial.describe_partitions_catching_up());
    let found = Found { action, ..step }.with_sentence(&in_text).with_names([&remainder.topic]);
    found.with_figure("cured", partial.cured).with_figure("late", partial.late)
}
