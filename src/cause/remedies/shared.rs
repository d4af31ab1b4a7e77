//! A cause that the group shares with others, or that is the cluster's.

use super::offsets::{PAST_END, SKIPPED_RECORDS};
use super::partitions::{NO_LEADER, RETENTION};
use crate::cause::shared_cause::Fault;
use crate::cause::{Answers, Case, Evidence, Found, NO_CONSUMERS, Remedy, SILENT_MEMBERS, STUCK_RECORD};
use crate::model::Name;
use crate::model::figures::capital;

pub(crate) const SHARED_CAUSE: Remedy = Remedy {
    name: "shared_cause",
    source: "Kafka documentation, Operations",
    evidence: Evidence::Facts,
    answers: Answers::Any,
    #[cfg(test)]
    docs: "The group has a [shared cause](shared-causes.md). That answers any verdict. If brokers are at fault or many \
           groups have stopped, no change to the consumers is advised. If that is only inferred, the member or offset that \
           stands still is named after it, without a restart or a reset. Figures: `shared_cause`, `subject`, `groups`.",
};

/// What remains of a piece of advice if a shared cause clears the consumers.
pub(in crate::cause) fn beside_shared_cause(case: &Case<'_>, remedy: &Remedy, found: Found) -> Option<Found> {
    let Some(shared) = case.shared_cause().filter(|shared| shared.clears_consumers()) else { return Some(found) };
    let is_among = |remedies: &[Remedy]| remedies.iter().any(|other| other.name == remedy.name);
    // A guess must not hide which member or offset stands still.
    if shared.is_inferred() && is_among(&[STUCK_RECORD, SILENT_MEMBERS]) {
        return Some(Found { text: format!("If the shared cause is wrong: {}", found.text), ..found });
    }
    // Consumers that all stopped may just not be running.
    let may_be_down = is_among(&[NO_CONSUMERS]) && !shared.is_of_brokers();
    (may_be_down || is_among(&[SHARED_CAUSE, NO_LEADER, RETENTION, SKIPPED_RECORDS, PAST_END])).then_some(found)
}

pub(in crate::cause) fn shared_cause(case: &Case<'_>) -> Option<Found> {
    let shared = case.shared_cause()?;
    let subject = Some(shared.subject()).filter(|it| !it.is_empty());
    let found = Found::because(capital(&shared.to_string()), shared.action());
    let found = match &shared.fault {
        Fault::Replicas(fault) => {
            let filter = match fault.under_min_isr[..] {
                [] if fault.leaderless > 0 => "--unavailable-partitions",
                [] => "--under-replicated-partitions",
                _ => "--under-min-isr-partitions",
            };
            found.checked_by(case.command("kafka-topics.sh", &["--describe", filter]))
        }
        Fault::InputJump { topic } => found.naming([topic]).explained_by(case.more_input()),
        Fault::SameOffset { topic, .. } => found.naming([topic]),
        _ => found,
    };
    let found = found.figure("shared_cause", &Name::new(shared.name())).figure("groups", shared.groups);
    Some(found.figures([("subject", subject.as_ref())]))
}
