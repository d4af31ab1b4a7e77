//! The step for the partitions that an option leaves behind. It follows the option in Do.

use super::{Case, Found};
use crate::plan::{Fate, Limit, PlanOption};
use crate::rank::Severity;

/// Makes a step the given row. If that cures only a part, Do says which, and what to do about the rest. The text of the
/// step must already say what is cured.
pub(super) fn with_remainder(case: &Case<'_>, step: Found, row: &PlanOption) -> Found {
    let step = step.row(row.change.clone());
    let Some(partial) = &row.cure.partial else { return step };
    let remainder = &partial.remainder;
    let (names, fate) = (remainder.names(), remainder.fate_words());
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
    let action = format!("{}: {}; {in_action}", step.action, partial.cured_words());
    let found = Found { action, ..step }.adding(&in_text).naming([&remainder.topic]);
    found.figure("cured", partial.cured).figure("late", partial.late)
}
