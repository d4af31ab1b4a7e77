//! From a group's view to the evidence of what changed around its incident.

use super::view::GroupView;
use crate::health::Verdict;
use crate::health::what_changed::{BrokerHistory, Coordinators, Evidence, WhatChanged};
use crate::model::{At, Wall};

/// `None` without an open incident. `started` is our wall clock at the stream's time 0.
pub(super) fn of(
    group: &GroupView,
    coordinators: Coordinators,
    brokers: &BrokerHistory,
    started: Wall,
    now: At,
) -> Option<WhatChanged> {
    let incident = group.incident()?;
    // An incident that has opened again may have another cause now.
    let latest_stretch = incident.verdicts.rsplit(|span| span.ends_incident()).next().unwrap_or_default();
    let opened = started.at(latest_stretch.first().map_or(incident.began, |span| span.at));
    let watched_rise = group.lag_rise.as_ref().filter(|rise| rise.before.is_some());
    let onset = watched_rise.map_or(opened.minus(group.thresholds.time_lag), |rise| rise.began.min(opened));
    let shared = group.shared_cause().filter(|cause| cause.groups > 1);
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
        brokers: &brokers.troubles,
        coordinators,
        leaders: &group.leaders(),
        other_groups: shared.and_then(|cause| Some((cause.groups - 1, started.at(cause.began?)))),
        name_of: &|who| group.name_of(who),
    }))
}
