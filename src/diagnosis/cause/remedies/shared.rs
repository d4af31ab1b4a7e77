//! The remedy for a fault that affects several groups or the whole cluster.

use crate::diagnosis::cause::catalog::{
    COMMIT_PAST_LOG_END, NO_CONSUMERS, NO_LEADER, RETENTION, SHARED_CAUSE, SILENT_MEMBERS, SKIPPED_RECORDS,
    STUCK_RECORD, VANISHED_BACKLOG,
};
use crate::diagnosis::cause::commands::PartitionFilter;
use crate::diagnosis::cause::figures::Cause;
use crate::diagnosis::cause::shared_cause::Fault;
use crate::diagnosis::cause::{Case, Found, Remedy};
use crate::model::figures::capital;

/// Drops or qualifies advice about a group's consumers if a fault that the group shares with others, such as a lost
/// broker, is the likelier cause.
pub(in crate::diagnosis::cause) fn adjust_for_shared_cause(
    case: &Case<'_>,
    remedy: &Remedy,
    found: Found,
) -> Option<Found> {
    let Some(shared) = case.shared_cause().filter(|shared| shared.rules_out_consumer_fault()) else {
        return Some(found);
    };
    let is_among = |remedies: &[Remedy]| remedies.iter().any(|other| other.name == remedy.name);
    // A guess must not hide which member or offset stands still.
    if shared.is_inferred() && is_among(&[STUCK_RECORD, SILENT_MEMBERS]) {
        return Some(Found { full_text: format!("If the shared cause is wrong: {}", found.full_text), ..found });
    }
    // Consumers that all stopped may just not be running.
    let may_be_down = is_among(&[NO_CONSUMERS]) && !shared.is_broker_fault();
    (may_be_down
        || is_among(&[SHARED_CAUSE, NO_LEADER, RETENTION, SKIPPED_RECORDS, VANISHED_BACKLOG, COMMIT_PAST_LOG_END]))
    .then_some(found)
}

/// This remedy comes first, whatever the verdict. If brokers are at fault or many groups have stopped, no change to the
/// consumers is advised. If the shared cause is only inferred, lagtop also names the member or offset that stands
/// still, but offers no restart or reset.
pub(in crate::diagnosis::cause) fn shared_cause(case: &Case<'_>) -> Option<Found> {
    let shared = case.shared_cause()?;
    let subject = Some(shared.culprit_name()).filter(|subject| !subject.is_empty());
    let found = Found::from_cause_and_action(capital(&shared.to_string()), shared.advised_action());
    let found = match &shared.fault {
        Fault::Replicas(fault) => {
            let filter = match fault.topics_under_min_isr[..] {
                [] if fault.leaderless_partition_count > 0 => PartitionFilter::Unavailable,
                [] => PartitionFilter::UnderReplicated,
                _ => PartitionFilter::UnderMinIsr,
            };
            found.with_check_command(case.kafka_tools().and_then(|tools| tools.list_partitions(filter)))
        }
        Fault::InputJump { topic } => {
            found.with_names_to_shorten([topic]).with_triggering_event(case.produce_rate_rise_event())
        }
        Fault::SameOffset { topic, .. } => found.with_names_to_shorten([topic]),
        _ => found,
    };
    Some(found.about(Cause::Shared { shared_cause: shared.kind_name(), groups: shared.affected_group_count, subject }))
}
