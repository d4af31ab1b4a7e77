//! A cause that the group shares with others, or that is the cluster's.

use super::{
    Case, Evidence, Found, NO_CONSUMERS, NO_LEADER, PAST_END, REMEDIES, RETENTION, Remedy, SILENT_MEMBERS,
    SKIPPED_RECORDS, STUCK_RECORD,
};
use crate::health::shared_cause::Fault;
use crate::model::Name;
use crate::model::figures::capital;

pub(crate) const SHARED_CAUSE: Remedy = Remedy {
    name: "shared_cause",
    source: "Kafka documentation, Operations",
    evidence: Evidence::Facts,
    answers: &[],
    find: shared_cause,
    #[cfg(test)]
    docs: "The group has a [shared cause](shared-causes.md). That answers any verdict. If brokers are at fault or many \
           groups have stopped, no change to the consumers is advised. If that is only inferred, the member or offset that \
           stands still is named after it, without a restart or a reset. Figures: `shared_cause`, `subject`, `groups`.",
};

/// What still needs doing if the consumers are fine.
const BESIDE: [&Remedy; 4] = [&NO_LEADER, &RETENTION, &SKIPPED_RECORDS, &PAST_END];

/// Marks a group's own finding as the second thing to try, if it stands beside a guess that clears the consumers.
pub(super) fn beside_guess(case: &Case<'_>, remedy: &Remedy, found: Found) -> Found {
    let is_beside =
        case.context.shared_cause.as_ref().is_some_and(|it| it.clears_consumers()) && is_own_finding(remedy);
    if is_beside { Found { text: format!("If the shared cause is wrong: {}", found.text), ..found } } else { found }
}

/// A guess must not hide which member or offset stands still.
fn is_own_finding(remedy: &Remedy) -> bool {
    [STUCK_RECORD.name, SILENT_MEMBERS.name].contains(&remedy.name)
}

fn shared_cause(case: &Case<'_>) -> Option<Found> {
    let shared = case.context.shared_cause.as_ref()?;
    let subject = Some(shared.subject()).filter(|it| !it.is_empty());
    let mut found = Found::because(capital(&shared.to_string()), shared.action());
    if shared.clears_consumers() {
        // Consumers that all stopped may just not be running.
        let may_be_down = |remedy: &Remedy| remedy.name == NO_CONSUMERS.name && !shared.is_of_brokers();
        let stays = |remedy: &Remedy| {
            may_be_down(remedy)
                || (shared.is_inferred() && is_own_finding(remedy))
                || BESIDE.iter().any(|it| it.name == remedy.name)
        };
        found.silences.extend(REMEDIES.iter().filter(|it| !stays(it)).map(|it| it.name));
    }
    let found = match &shared.fault {
        Fault::Replicas(fault) => {
            let filter = match fault.under_min_isr[..] {
                [] if fault.leaderless > 0 => "--unavailable-partitions",
                [] => "--under-replicated-partitions",
                _ => "--under-min-isr-partitions",
            };
            found.checked_by(case.command("kafka-topics.sh", &["--describe", filter]))
        }
        Fault::InputJump { topic } | Fault::SameOffset { topic, .. } => found.naming([topic]),
        _ => found,
    };
    let found = found.figure("shared_cause", &Name::new(shared.name())).figure("groups", shared.groups);
    Some(found.figures([("subject", subject.as_ref())]))
}
