//! The step for a group that has no partition left for another member. It cannot be undone, so everything that speaks
//! against it comes first.

use std::collections::BTreeSet;

use crate::diagnosis::cause::figures::SpeedCause;
use crate::diagnosis::cause::{Case, Found, Setting};
use crate::diagnosis::tuning::TARGET_UTILIZATION;
use crate::model::Name;

/// `topics` names the subscriptions concerned, `partitions` is their number of partitions, and `reason` ends the sentence.
pub(super) fn advise_more_partitions(case: &Case<'_>, topics: &str, partitions: usize, reason: &str) -> Found {
    if case.were_partitions_added_in_vain() {
        let why = SpeedCause::NoFasterWithMorePartitions;
        return Found::from_cause_and_action(why, "Check whether the producers use them, and what the members share");
    }
    let needed = partitions_needed(case, partitions);
    let number = needed.map_or_default(|needed| format!(", to {needed} of each"));
    let step = format!("Add partitions and members{topics}{number}, or speed up the consumers: {reason}.");
    let mut found = match host_of_all_late_members(case) {
        Some((host, idle)) => {
            let why = SpeedCause::CrowdedHost { host: host.clone(), idle };
            let action = "If that host is the limit, run fewer members on each, so that all get partitions";
            let mut found =
                Found::from_cause_and_action(why, action).with_appended_sentence(&format!("Otherwise: {step}"));
            found.step.scale_out.host = Some(host);
            found
        }
        None => Found::new(step),
    };
    found.step.scale_out.partitions_needed = needed;
    if !case.resumes_at_oldest() {
        let reset = case.program.settings.offset_reset;
        found = found
            .with_appended_sentence(&format!(
                "First set {reset} to the oldest record, or the members skip the first records of new partitions."
            ))
            .with_setting(Setting::without_value(reset));
    }
    found.with_appended_sentence(
        "New partitions cannot be removed, and keys move to other partitions, which breaks their order.",
    )
}

/// How many partitions the late members' input needs, with one member each.
fn partitions_needed(case: &Case<'_>, partitions: usize) -> Option<usize> {
    let late = || case.member_speeds.lagging_owners();
    let speeds: Vec<f64> = late().map(|owner| owner.capacity).collect::<Option<_>>()?;
    let overload = late().map(|owner| owner.input).sum::<f64>() / speeds.iter().sum::<f64>();
    // Members that own several partitions are faster than one of those needs.
    let per_member =
        late().map(|owner| case.partitions_of(owner.member_index).count()).sum::<usize>() / speeds.len().max(1);
    let needed = (partitions as f64 * overload / per_member.max(1) as f64 / TARGET_UTILIZATION).ceil();
    needed.is_finite().then(|| (needed as usize).max(partitions + 1))
}

/// The host of the late members and the number of all others, if several share one, and those on other hosts have no
/// partitions.
fn host_of_all_late_members(case: &Case<'_>) -> Option<(Name, usize)> {
    let late: BTreeSet<usize> = case.member_speeds.lagging_owners().map(|owner| owner.member_index).collect();
    let host = case.member_host(*late.first()?)?;
    let is_elsewhere = |member: &usize| case.member_host(*member).as_ref() != Some(&host);
    let owners = case.owners_of_matching_partitions(|_| true);
    let idle = (0..case.members.len()).filter(is_elsewhere).count();
    (late.len() > 1 && idle > 0 && !owners.iter().any(is_elsewhere)).then_some((host, idle))
}
