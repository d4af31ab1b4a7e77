//! Where to look if no remedy explains a verdict.

use super::{CONSUMER_GROUPS, Case, Evidence, Found, Remedy};
use crate::health::{Severity, Verdict};

/// The first step for any verdict that is trouble.
pub(crate) fn place_to_look(verdict: Verdict) -> Option<&'static str> {
    Some(match verdict {
        Verdict::Stalled | Verdict::Stopped => "Check the consumers' logs for the partitions that stand still",
        Verdict::Lagging => "Check the members that are behind, and what they call, for slow records or retries",
        Verdict::Rewound => "Find out who moved the offsets back: a reset, a seek, or a restart from a checkpoint",
        Verdict::Rebalancing => "Check the logs of the members that leave or do not join, and whether they restart",
        Verdict::Unknown => "Watch the next commits, and check the consumers' logs meanwhile",
        Verdict::CatchingUp | Verdict::Empty | Verdict::Ok => return None,
    })
}

pub(crate) const WHERE_TO_LOOK: Remedy = Remedy {
    name: "where_to_look",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: &[],
    find: where_to_look,
    #[cfg(test)]
    docs: "The severity is warn or critical, and no other remedy answers the reason. The offsets show no cause, so \
           this says where one may show.",
};

fn where_to_look(case: &Case<'_>) -> Option<Found> {
    let judgement = case.judgement;
    let place = place_to_look(judgement.verdict).filter(|_| judgement.severity <= Severity::Warn)?;
    let found = Found::new(format!("{place}."));
    let status = case.framework.status(&case.context.group);
    Some(status.into_iter().fold(found, |found, status| found.adding(&format!("Begin with {status}."))))
}
