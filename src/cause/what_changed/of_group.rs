//! From a group's view to the evidence of what changed around its incident.

use std::collections::BTreeSet;

use super::{Coordinators, Evidence, WhatChanged};
use crate::cause::shared_cause::search::SharedCauses;
use crate::model::figures::count;
use crate::model::{At, Snapshot, Wall};
use crate::rank::Verdict;
use crate::verdict::{Position, Reason};
use crate::view::GroupView;

/// `None` without an open incident. `started` is our wall clock at the stream's time 0.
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
    Some(WhatChanged::of(&Evidence {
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
        leaders: &leaders(group, metadata),
        input_stop: group.assessment().input_stop.as_ref().map(|stop| (started.at(stop.since), stop.before)),
        other_groups: shared.others_in_same_minute(&group.id).map(|(groups, first)| (groups, started.at(first))),
        name_of: &|who| group.name_of(who),
    }))
}

/// The brokers that lead its partitions, or did before a failover. Kafka keeps the first replica of a partition as its
/// leader while that broker is well, and the list of replicas outlasts the broker.
fn leaders(group: &GroupView, metadata: &Snapshot) -> Vec<i32> {
    let preferred = group.partitions.iter().filter_map(|row| {
        let partition = metadata.topics.get(&row.topic)?.partitions.get(usize::try_from(row.partition).ok()?)?;
        partition.replicas.first().copied()
    });
    group.partition_leaders().chain(preferred).collect::<BTreeSet<i32>>().into_iter().collect()
}

impl GroupView {
    /// The records that it has lost for good during its open incident. One offset may be a transaction marker.
    pub(crate) fn lost_records(&self) -> Option<u64> {
        self.what_changed().map(|changed| changed.lost).filter(|records| *records > 1)
    }

    /// Records that were lost or are about to be, unless the reason for its verdict says so. It is told first.
    pub(crate) fn loss_beside_lead(&self) -> Option<String> {
        let lead = self.judgement.lead().map(|lead| lead.reason);
        let is_told = matches!(lead, Some(Reason::Position(Position::Skipped { .. })));
        let past = self.lost_records().filter(|_| !is_told).map(|records| format!("lost {} records", count(records)));
        let present = self.judgement.loss_beside_lead().map(|loss| loss.reason.to_string());
        [past, present].into_iter().flatten().reduce(|past, present| format!("{past}; {present}"))
    }
}
