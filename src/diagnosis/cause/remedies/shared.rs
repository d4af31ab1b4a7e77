//! The remedy for a fault that affects several groups or the whole cluster.

use std::sync::Arc;

use crate::diagnosis::cause::catalog::{
    COMMIT_PAST_LOG_END, NO_CONSUMERS, NO_LEADER, RETENTION, SHARED_CAUSE, SILENT_MEMBERS, SKIPPED_RECORDS,
    STUCK_RECORD, VANISHED_BACKLOG,
};
use crate::diagnosis::cause::commands::PartitionFilter;
use crate::diagnosis::cause::figures::ExternalCause;
use crate::diagnosis::cause::shared_cause::Fault;
use crate::diagnosis::cause::{Case, Found, Passage, Remedy};

/// Drops or qualifies advice about a group's consumers if a fault that the group shares with others, such as a lost
/// broker, is the likelier cause.
pub(in crate::diagnosis::cause) fn adjust_for_shared_cause(
    case: &Case<'_>,
    remedy: &Remedy,
    mut found: Found,
) -> Option<Found> {
    let Some(shared) = case.shared_cause().filter(|shared| shared.rules_out_consumer_fault()) else {
        return Some(found);
    };
    let is_among = |remedies: &[Remedy]| remedies.iter().any(|other| other.name == remedy.name);
    // A guess must not hide which member or offset stands still.
    if shared.is_inferred() && is_among(&[STUCK_RECORD, SILENT_MEMBERS]) {
        found.full_text.insert(0, Passage::Words("If the shared cause is wrong: ".to_owned()));
        return Some(found);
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
    let why = ExternalCause::Shared {
        shared_cause: shared.kind_name(),
        groups: shared.affected_group_count,
        subject: Some(shared.culprit_name()).filter(|subject| !subject.is_empty()),
        fault: Arc::clone(shared),
    };
    let found = Found::from_cause_and_action(why, shared.advised_action());
    Some(match &shared.fault {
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
    })
}
