//! Builds the timeline of a group's open incident from the results of the stages.

use super::{CoordinatorHistory, IncidentFacts, IncidentTimeline, TimelineEvent, TimelineEventKind};
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::cause::attempts::{Attempt, Step};
use crate::diagnosis::cause::input_past::InputPast;
use crate::diagnosis::cause::lag_rise::LagRise;
use crate::diagnosis::cause::shared_cause::search::SharedCauseTracker;
use crate::diagnosis::evidence::ObservedGroup;
use crate::diagnosis::forecast::short_name_among;
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::{Change, GroupEventKind};
use crate::diagnosis::verdict::{Position, Reason};
use crate::model::figures::count;
use crate::model::{At, Snapshot, Wall};

/// What a group's timeline is made from.
#[derive(Clone, Copy)]
pub(crate) struct TimelineInput<'a> {
    pub group: &'a AssessedGroup,
    pub lag_rise: Option<&'a LagRise>,
    pub changes: &'a [Change],
    pub input_past: Option<&'a InputPast>,
    pub coordinators: CoordinatorHistory,
    pub shared_causes: &'a SharedCauseTracker,
    /// The cluster's brokers and topics.
    pub metadata: &'a Snapshot,
    /// The wall clock at time 0.
    pub started: Wall,
    pub now: At,
}

/// Builds the timeline of the group's open incident, or returns `None` if no incident is open. `started` is the
/// wall-clock time at which monitoring began.
pub(crate) fn incident_timeline_of_group(input: &TimelineInput<'_>) -> Option<IncidentTimeline> {
    let TimelineInput { group, lag_rise, changes, coordinators, shared_causes: shared, metadata, started, now, .. } =
        *input;
    let incident = group.incident()?;
    let members = &group.members;
    // An incident that has opened again may have another cause now.
    let latest_stretch = incident.verdicts.rsplit(|span| span.ends_incident()).next().unwrap_or_default();
    let opened = started.at(latest_stretch.first().map_or(incident.began, |span| span.at));
    let watched_rise = lag_rise.filter(|rise| rise.rates_before.is_some());
    let onset = watched_rise.map_or(opened.minus(group.thresholds.time_lag), |rise| rise.began.min(opened));
    Some(IncidentTimeline::from_facts(&IncidentFacts {
        trouble_began_at: onset,
        incident_opened_at: opened,
        now: started.at(now),
        member_count: members.len(),
        has_static_members: members.iter().any(|member| member.instance_id.is_some()),
        is_rebalancing_verdict: group.judgement.verdict == Verdict::Rebalancing,
        rebalances: &group.rebalances,
        changes,
        lag_rise,
        input_rise_before_start: input
            .input_past
            .and_then(|past| past.rise_unless_explained(lag_rise, group.lived_since)),
        cluster_troubles: &shared.broker_history.troubles,
        coordinators,
        is_broker_a_partition_leader: &|broker| is_current_or_preferred_leader(broker, group, metadata),
        produce_stop_time_and_prior_rate: group
            .reasoning
            .producer_stop
            .as_ref()
            .map(|stop| (started.at(stop.since), stop.produce_rate_before_stop)),
        other_groups_count_and_start: shared
            .other_groups_hit_in_same_minute(&group.id)
            .map(|(groups, first)| (groups, started.at(first))),
        member_display_name: &|who| short_name_among(members, who),
    }))
}

/// Whether a broker leads one of the group's partitions, or led it before a failover. The first replica of a partition
/// is its preferred leader, and stays in the replica list while that broker is down.
fn is_current_or_preferred_leader(broker: i32, group: &ObservedGroup, metadata: &Snapshot) -> bool {
    let preferred = group.partitions.iter().filter_map(|row| {
        let partition = metadata.topics.get(&row.topic)?.partitions.get(usize::try_from(row.partition).ok()?)?;
        partition.replicas.first().copied()
    });
    group.partitions.iter().filter_map(|row| row.leader).chain(preferred).any(|leader| leader == broker)
}

fn is_event_of(step: &Step, at: Wall, event: &TimelineEvent) -> bool {
    match (step, &event.kind) {
        (Step::Members(_), TimelineEventKind::Members { .. }) | (Step::Reset, TimelineEventKind::Event(_)) => {
            event.at == at
        }
        (Step::Partitions(added), TimelineEventKind::Event(event)) => {
            matches!(&event.what, GroupEventKind::Metadata { subject, .. } if *subject == added.topic)
        }
        _ => false,
    }
}

impl ExplainedGroup {
    /// The events around the open incident, oldest first, with its attempts at a cure and what came of them.
    pub(crate) fn what_changed(&self) -> Option<Vec<TimelineEvent>> {
        let mut events = self.incident_timeline()?.events.clone();
        for attempt @ Attempt { at, step, outcome } in self.attempts() {
            let outcome = self.is_outcome_telling(attempt).then(|| outcome.clone());
            if let Step::Timeout { kind, from, to } = *step {
                let kind = TimelineEventKind::TimeoutRaised { kind, from, to };
                events.push(TimelineEvent { at: *at, kind, could_explain_trouble: false, outcome });
            } else if let Some(event) = events.iter_mut().find(|event| is_event_of(step, *at, event)) {
                event.outcome = outcome;
            }
        }
        events.sort_by_key(|event| event.at);
        Some(events)
    }

    /// Describes the records that the group has lost or is about to lose, unless the main reason for its verdict
    /// already says so.
    pub(crate) fn describe_additional_data_loss(&self) -> Option<String> {
        let lead = self.judgement.lead().map(|lead| lead.reason);
        let is_main_reason =
            matches!(lead, Some(Reason::Position(Position::Skipped { .. } | Position::MaybeSkipped { .. })));
        let lost = if is_main_reason { None } else { self.lost_records() };
        let past = lost.map(|records| format!("lost {} records", count(records)));
        let present = self.judgement.secondary_retention_loss_finding().map(|loss| loss.reason.to_string());
        [past, present].into_iter().flatten().reduce(|past, present| format!("{past}; {present}"))
    }
}
