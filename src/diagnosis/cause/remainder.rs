//! Extends the `Do` line for the partitions that the advised option does not cure.

use super::{Case, Found};
use crate::diagnosis::plan::{LagGrowthCause, PlanOption, RemainingLagForecast};
use crate::diagnosis::rank::Severity;

/// Records that the advice `step` recommends `option`. If that change lets only some lagging partitions catch up, this
/// adds what happens to the others. The advice's text must already say which partitions catch up.
pub(super) fn with_note_on_partitions_still_late(case: &Case<'_>, step: Found, option: &PlanOption) -> Found {
    let step = step.with_advised_option(option.change.clone());
    let Some(partial) = &option.recovery_forecast.partial_recovery else { return step };
    let remainder = &partial.partitions_staying_behind;
    let (names, fate) = (remainder.names(), remainder.describe_outcome());
    let next_step = match remainder.lag_forecast {
        // New keys or partitions cannot be undone, so they need real trouble.
        _ if case.judgement.severity > Severity::Warn => None,
        RemainingLagForecast::Grows { limit: LagGrowthCause::HotKeys, .. } => {
            Some(format!("spread the keys of {names}, which {fate}"))
        }
        RemainingLagForecast::Grows { limit: LagGrowthCause::TooFewPartitions, .. } => {
            Some(format!("add partitions to {}, because {names} {fate}", remainder.busiest_partition_topic))
        }
        RemainingLagForecast::Grows { limit: LagGrowthCause::Member, .. } | RemainingLagForecast::Takes(_) => None,
    };
    let (in_action, in_text) = match next_step {
        Some(next_step) => (format!("then {next_step}"), format!("Then {next_step}.")),
        None => (format!("{names} {fate}"), format!("But {names} {fate}.")),
    };
    let action = format!("{}: {}; {in_action}", step.next_step, partial.describe_partitions_catching_up());
    let mut found = Found { next_step: action, ..step }
        .with_appended_sentence(&in_text)
        .with_names_to_shorten([&remainder.busiest_partition_topic]);
    (found.step.cured, found.step.late) =
        (Some(partial.recovering_partition_count), Some(partial.late_partition_count));
    found
}
