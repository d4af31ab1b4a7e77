//! Where to look if no remedy explains a verdict.

use super::diagnosis::Cause;
use super::{CONSUMER_GROUPS, Case, Evidence, Found, RESTARTS, Remedy, SILENT_MEMBERS, STUCK_RECORD};
use crate::health::{Severity, Verdict};
use crate::model::figures::duration;

/// The first step for any verdict that is trouble.
pub(crate) fn place_to_look(verdict: Verdict) -> Option<&'static str> {
    Some(match verdict {
        Verdict::Stalled | Verdict::Stopped => "Check the consumers' logs for the partitions that stand still",
        Verdict::Lagging => "Check the members that are behind, and what they call, for slow records or retries",
        Verdict::Rewound => "Find out who moved the offsets back: a reset, a seek, or a restart from a checkpoint",
        Verdict::Rebalancing => "Check the logs of the members that leave or do not join, and whether they restart",
        Verdict::Unknown => "Watch the next commits, and check the consumers' logs meanwhile",
        Verdict::CatchingUp => "Check that the partitions that wait move when their turn comes",
        Verdict::Empty | Verdict::Ok => return None,
    })
}

pub(crate) const WHERE_TO_LOOK: Remedy = Remedy {
    name: "where_to_look",
    source: CONSUMER_GROUPS,
    evidence: Evidence::Rates,
    answers: &[],
    find: where_to_look,
    #[cfg(test)]
    docs: "The severity is warn or critical, and no other remedy answers the reason. It says where a cause may show, and \
           what was seen if that is a commit which stands still and is not overdue yet. Figures: `cause`, `member`.",
};

fn where_to_look(case: &Case<'_>) -> Option<Found> {
    let judgement = case.judgement;
    let place = place_to_look(judgement.verdict).filter(|_| judgement.severity <= Severity::Warn)?;
    let seen = owners_in_a_row(case, 2).filter(|_| case.rebalances.frequency.storm.is_some()).or_else(|| silence(case));
    let found = seen.unwrap_or_else(|| Found::new(format!("{place}.")));
    let found = if judgement.verdict == Verdict::Rewound { found } else { case.unless_throttled(found) };
    let status = case.framework.status(&case.context.group);
    Some(status.into_iter().fold(found, |found, status| found.adding(&format!("Begin with {status}."))))
}

/// A commit that at least this many new owners have not moved. It may not be overdue yet.
pub(super) fn owners_in_a_row(case: &Case<'_>, least: usize) -> Option<Found> {
    let unmoved = case.backlogs().filter(|(_, it)| it.age > case.context.time_lag);
    let (partition, backlog) = unmoved.max_by_key(|(_, it)| (it.new_owners, it.age))?;
    let (owners, offset) = (Some(backlog.new_owners).filter(|it| usize::from(*it) >= least)?, partition.commit?);
    let why = format!("{owners} new owners have not moved {} past offset {offset}", partition.name());
    let action = "Read the logs of the members that left: they fail at a record, or are restarted";
    Some(Found::because(why, action).either(&STUCK_RECORD, &RESTARTS).naming([&partition.topic]))
}

fn silence(case: &Case<'_>) -> Option<Found> {
    let Cause::Silence { member, lasting } = case.cause()? else { return None };
    let label = case.label(Some(member));
    let why = format!("{label} has committed nothing for {}", duration(lasting));
    let action = format!("Take a thread dump of {label}: it hangs, waits at a record, or is in a long batch");
    let found = Found::because(why, action).either(&SILENT_MEMBERS, &STUCK_RECORD).naming([&label]);
    Some(found.figures([("member", case.context.identities.get(member).map(|who| &who.id))]))
}
