//! Builds the timeline of a group's open incident from the group's view.

use super::{Coordinators, IncidentFacts, WhatChanged};
use crate::cause::shared_cause::search::SharedCauses;
use crate::model::figures::count;
use crate::model::{At, Snapshot, Wall};
use crate::rank::Verdict;
use crate::verdict::{Position, Reason};
use crate::view::GroupView;

/// Builds the timeline of the group's open incident, or returns `None` if no incident is open. `started` is the
/// wall-clock time at which monitoring began.
pub(crate) fn of_group(
    group: &GroupView,
    coordinators: Coordinators,
    (shared, metadata): (&SharedCauses, &Snapshot),
    started: Wall,
    now: At,
) -> Option<WhatChanged> {
    let incident = group.incident()?;
    // An incident that has opened again may have another cause now.
    let latest_stretch = incident.verdicts.rsplit(|span| span.ends_incident()).next().unwrap_or_default();
    let opened = started.at(latest_stretch.first().map_or(incident.began, |span| span.at));
    let watched_rise = group.lag_rise.as_ref().filter(|rise| rise.before.is_some());
    let onset = watched_rise.map_or(opened.minus(group.thresholds.time_lag), |rise| rise.began.min(opened));
    Some(WhatChanged::of(&IncidentFacts {
        onset,
        opened,
        now: started.at(now),
        members: group.members_now(),
        are_static: group.members.iter().any(|member| member.instance_id.is_some()),
        is_rebalancing_verdict: group.judgement.verdict == Verdict::Rebalancing,
        rebalances: &group.rebalances,
        changes: &group.changes,
        lag_rise: group.lag_rise.as_ref(),
        cluster: &shared.brokers.troubles,
        coordinators,
        is_leader: &|broker| is_current_or_preferred_leader(broker, group, metadata),
        input_stop: group.assessment().input_stop.as_ref().map(|stop| (started.at(stop.since), stop.before)),
        other_groups: shared.others_in_same_minute(&group.id).map(|(groups, first)| (groups, started.at(first))),
        name_of: &|who| group.name_of(who),
    }))
}

/// Whether a broker leads one of the group's partitions, or led it before a failover. The first replica of a partition
/// is its preferred leader, and stays in the replica list while that broker is down.
fn is_current_or_preferred_leader(broker: i32, group: &GroupView, metadata: &Snapshot) -> bool {
    let preferred = group.partitions.iter().filter_map(|row| {
        let partition = metadata.topics.get(&row.topic)?.partitions.get(usize::try_from(row.partition).ok()?)?;
        partition.replicas.first().copied()
    });
    group.partition_leaders().chain(preferred).any(|leader| leader == broker)
}

impl GroupView {
    /// The number of records that the group has lost for good during its open incident. A single offset does not count,
    /// because it may be a transaction marker.
    pub(crate) fn lost_records(&self) -> Option<u64> {
        self.what_changed().map(|changed| changed.lost).filter(|records| *records > 1)
    }

    /// Describes the records that the group has lost or is about to lose, unless the main reason for its verdict
    /// already says so.
    pub(crate) fn loss_beside_lead(&self) -> Option<String> {
        let lead = self.judgement.lead().map(|lead| lead.reason);
        let is_main_reason = matches!(lead, Some(Reason::Position(Position::Skipped { .. })));
        let lost = if is_main_reason { None } else { self.lost_records() };
        let past = lost.map(|records| format!("lost {} records", count(records)));
        let present = self.judgement.loss_beside_lead().map(|loss| loss.reason.to_string());
        [past, present].into_iter().flatten().reduce(|past, present| format!("{past}; {present}"))
    }
}
