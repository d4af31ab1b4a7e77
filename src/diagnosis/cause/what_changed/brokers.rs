//! When brokers were lost, slow or all unreachable, and which of them coordinated a group. Metadata only shows the
//! present: seconds after a failover, nothing in it connects a group to the broker that stopped it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use super::{BROKER_FAILOVER_DURATION, Outage};
use crate::diagnosis::rebalances::DepartureCause;
use crate::diagnosis::tuning::EVENT_DEBOUNCE_TIME;
use crate::model::Wall;

/// The longest gap between two sightings of a slow or lost broker that still count as one episode. An overloaded broker
/// answers some requests in time, so only some polls see it as slow.
pub(super) const MAX_GAP_WITHIN_BROKER_EPISODE: Duration = Duration::from_secs(180);
/// How long lagtop may take to notice that a broker is slow, on top of two poll intervals. It first has to log in and
/// find the groups through the same slow answers, and a call must then be late twice in a row.
const TIME_TO_NOTICE_SLOWNESS: Duration = Duration::from_secs(30);
/// How long lagtop remembers broker trouble. This matches the hour of rebalance history that advice reads.
const BROKER_HISTORY_RETENTION: Duration = Duration::from_secs(3600);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BrokerState {
    /// The broker has replicas assigned to it, but is missing from the cluster's metadata.
    Lost,
    /// The broker took seconds to answer lagtop.
    Slow,
}

/// A period in which one broker was lost or slow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct BrokerTrouble {
    pub broker: i32,
    pub state: BrokerState,
    pub began: Wall,
    pub last_seen: Wall,
    /// The total time between `began` and `last_seen` in which consecutive polls saw the broker in this state.
    pub observed_duration: Duration,
}

/// The broker failures and cluster outages of the last hour, each list oldest first.
#[derive(Debug, Clone, Default)]
pub(crate) struct ClusterTroubles {
    pub broker_troubles: Vec<BrokerTrouble>,
    pub outages: Vec<Outage>,
}

impl ClusterTroubles {
    /// Whether a broker failure may explain why a member left its group at `time`. A frozen coordinator answers no
    /// heartbeats, and its successor waits a session timeout for the members that it took over.
    pub(crate) fn may_explain_departure(&self, departure: DepartureCause, time: Wall) -> bool {
        let is_near = |trouble: &BrokerTrouble| {
            let span = trouble.began.minus(BROKER_FAILOVER_DURATION)..=trouble.began.plus(2 * BROKER_FAILOVER_DURATION);
            trouble.state == BrokerState::Lost && span.contains(&time)
        };
        let follows_outage = self.outages.iter().any(|outage| outage.may_have_caused_event_at(time));
        match departure {
            DepartureCause::Left => false,
            // A failover takes seconds. Only an outage keeps a member from committing for a whole poll interval.
            DepartureCause::SlowPoll | DepartureCause::MissedRebalance => follows_outage,
            _ => follows_outage || self.broker_troubles.iter().any(is_near),
        }
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct BrokerHistory {
    pub troubles: Arc<ClusterTroubles>,
    /// The brokers that lagtop has seen up, each with the time until which its slowness counts as older than lagtop's
    /// first look at it.
    brokers_ever_seen_up: BTreeMap<i32, Wall>,
    last_poll: Option<Wall>,
}

impl BrokerHistory {
    /// Records the result of one poll: the brokers that are up, and the brokers that are lost or slow. Only a change
    /// that lagtop has watched is recorded, because only that has a time to compare with a group's trouble.
    pub(crate) fn record_broker_states(
        &mut self,
        up: impl Iterator<Item = i32>,
        in_trouble: impl Iterator<Item = (i32, BrokerState)>,
        poll_interval: Duration,
        now: Wall,
    ) {
        for broker in up {
            self.brokers_ever_seen_up.entry(broker).or_insert(now.plus(TIME_TO_NOTICE_SLOWNESS + 2 * poll_interval));
        }
        let last_poll = self.last_poll.replace(now);
        for (broker, state) in in_trouble {
            // A broker that was down from the first poll on may have been down for days.
            let Some(slow_from_start_until) = self.brokers_ever_seen_up.get_mut(&broker) else { continue };
            // One that has been slow from the start may only be far from lagtop, and quick for the consumers.
            if state == BrokerState::Slow && now <= *slow_from_start_until {
                *slow_from_start_until = now.plus(MAX_GAP_WITHIN_BROKER_EPISODE).max(*slow_from_start_until);
                continue;
            }
            let troubles = &mut Arc::make_mut(&mut self.troubles).broker_troubles;
            let earlier = troubles.iter_mut().rfind(|trouble| (trouble.broker, trouble.state) == (broker, state));
            match earlier {
                Some(trouble) if now.since(trouble.last_seen) <= MAX_GAP_WITHIN_BROKER_EPISODE => {
                    if last_poll == Some(trouble.last_seen) {
                        trouble.observed_duration += now.since(trouble.last_seen);
                    }
                    trouble.last_seen = now;
                }
                _ => {
                    troubles.push(BrokerTrouble {
                        broker,
                        state,
                        began: now,
                        last_seen: now,
                        observed_duration: Duration::ZERO,
                    });
                }
            }
        }
        let is_kept = |trouble: &BrokerTrouble| now.since(trouble.last_seen) <= BROKER_HISTORY_RETENTION;
        if !self.troubles.broker_troubles.iter().all(is_kept) {
            Arc::make_mut(&mut self.troubles).broker_troubles.retain(is_kept);
        }
    }

    /// Records whether the cluster answers. `lost_since` is when it stopped answering, or `None` if it answers. Returns
    /// the outage if one has just begun or ended.
    pub(crate) fn observe_connection(&mut self, lost_since: Option<Wall>, now: Wall) -> Option<Outage> {
        if self
            .troubles
            .outages
            .first()
            .is_some_and(|oldest| now.since(oldest.ended_or_last_seen_at) > BROKER_HISTORY_RETENTION && oldest.is_over)
        {
            Arc::make_mut(&mut self.troubles).outages.remove(0);
        }
        if self.troubles.outages.last().is_some_and(|last| !last.is_over) {
            let open = Arc::make_mut(&mut self.troubles).outages.last_mut()?;
            (open.ended_or_last_seen_at, open.is_over) = (now, lost_since.is_none());
            return open.is_over.then_some(*open);
        }
        // One failed request is no outage, and neither is a cluster that lagtop has never reached.
        let began = lost_since?;
        if now.since(began) < EVENT_DEBOUNCE_TIME || self.brokers_ever_seen_up.is_empty() {
            return None;
        }
        let outage = Outage { began, ended_or_last_seen_at: now, is_over: false };
        Arc::make_mut(&mut self.troubles).outages.push(outage);
        Some(outage)
    }

    /// When the broker was last lost, if lagtop saw it disappear.
    pub(crate) fn lost_at(&self, broker: i32) -> Option<Wall> {
        let is_its_loss = |trouble: &&BrokerTrouble| (trouble.broker, trouble.state) == (broker, BrokerState::Lost);
        self.troubles.broker_troubles.iter().rfind(is_its_loss).map(|trouble| trouble.began)
    }
}

/// The broker ids of a group's current coordinator and of its previous coordinator.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct CoordinatorHistory {
    current_broker_id: Option<i32>,
    /// The broker id of the previous coordinator, and when that broker was replaced.
    previous_broker_and_change_time: Option<(i32, Wall)>,
}

impl CoordinatorHistory {
    /// Records the group's current coordinator. `None`, as during a failover, keeps the last known coordinator.
    pub(crate) fn observe(&mut self, coordinator: Option<i32>, now: Wall) {
        if coordinator.is_some() && coordinator != self.current_broker_id {
            self.previous_broker_and_change_time = self.current_broker_id.map(|former| (former, now));
            self.current_broker_id = coordinator;
        }
    }

    pub(super) fn coordinator_at(self, time: Wall) -> Option<i32> {
        match self.previous_broker_and_change_time {
            Some((former, replaced)) if time <= replaced => Some(former),
            _ => self.current_broker_id,
        }
    }
}
