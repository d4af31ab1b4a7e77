//! When brokers were lost, slow or all unreachable, and which of them coordinated a group. Metadata only shows the
//! present: seconds after a failover, nothing in it connects a group to the broker that stopped it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use super::{FAILOVER_TIME, Outage};
use crate::model::Wall;
use crate::rebalances::DepartureCause;
use crate::tuning::EVENT_DEBOUNCE_TIME;

/// The longest gap between two sightings of a slow or lost broker that still count as one episode. An overloaded broker
/// answers some requests in time, so only some polls see it as slow.
pub(super) const MAX_GAP_IN_BROKER_TROUBLE: Duration = Duration::from_secs(180);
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
    pub seen_for: Duration,
}

/// The broker failures and cluster outages of the last hour, each list oldest first.
#[derive(Debug, Clone, Default)]
pub(crate) struct ClusterTroubles {
    pub brokers: Vec<BrokerTrouble>,
    pub outages: Vec<Outage>,
}

impl ClusterTroubles {
    /// Whether a broker failure may explain why a member left its group at `time`. A frozen coordinator answers no
    /// heartbeats, and its successor waits a session timeout for the members that it took over.
    pub(crate) fn may_explain_departure(&self, departure: DepartureCause, time: Wall) -> bool {
        let is_near = |trouble: &BrokerTrouble| {
            let span = trouble.began.minus(FAILOVER_TIME)..=trouble.began.plus(2 * FAILOVER_TIME);
            trouble.state == BrokerState::Lost && span.contains(&time)
        };
        let follows_outage = self.outages.iter().any(|outage| outage.may_have_caused(time));
        match departure {
            DepartureCause::Left => false,
            // A failover takes seconds. Only an outage keeps a member from committing for a whole poll interval.
            DepartureCause::SlowPoll => follows_outage,
            _ => follows_outage || self.brokers.iter().any(is_near),
        }
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct BrokerHistory {
    pub troubles: Arc<ClusterTroubles>,
    brokers_ever_seen_up: BTreeSet<i32>,
    last_poll: Option<Wall>,
}

impl BrokerHistory {
    /// Records the result of one poll: the brokers that are up, and the brokers that are lost or slow.
    pub(crate) fn observe(
        &mut self,
        up: impl Iterator<Item = i32>,
        in_trouble: impl Iterator<Item = (i32, BrokerState)>,
        now: Wall,
    ) {
        self.brokers_ever_seen_up.extend(up);
        let last_poll = self.last_poll.replace(now);
        // A broker that was down from the first poll on may have been down for days. Its loss has no time.
        for (broker, state) in in_trouble.filter(|(broker, _)| self.brokers_ever_seen_up.contains(broker)) {
            let troubles = &mut Arc::make_mut(&mut self.troubles).brokers;
            let earlier = troubles.iter_mut().rfind(|trouble| (trouble.broker, trouble.state) == (broker, state));
            match earlier {
                Some(trouble) if now.since(trouble.last_seen) <= MAX_GAP_IN_BROKER_TROUBLE => {
                    if last_poll == Some(trouble.last_seen) {
                        trouble.seen_for += now.since(trouble.last_seen);
                    }
                    trouble.last_seen = now;
                }
                _ => {
                    troubles.push(BrokerTrouble {
                        broker,
                        state,
                        began: now,
                        last_seen: now,
                        seen_for: Duration::ZERO,
                    });
                }
            }
        }
        let is_kept = |trouble: &BrokerTrouble| now.since(trouble.last_seen) <= BROKER_HISTORY_RETENTION;
        if !self.troubles.brokers.iter().all(is_kept) {
            Arc::make_mut(&mut self.troubles).brokers.retain(is_kept);
        }
    }

    /// Records whether the cluster answers. `lost_since` is when it stopped answering, or `None` if it answers. Returns
    /// the outage if one has just begun or ended.
    pub(crate) fn observe_connection(&mut self, lost_since: Option<Wall>, now: Wall) -> Option<Outage> {
        if self
            .troubles
            .outages
            .first()
            .is_some_and(|oldest| now.since(oldest.until) > BROKER_HISTORY_RETENTION && oldest.is_over)
        {
            Arc::make_mut(&mut self.troubles).outages.remove(0);
        }
        if self.troubles.outages.last().is_some_and(|last| !last.is_over) {
            let open = Arc::make_mut(&mut self.troubles).outages.last_mut()?;
            (open.until, open.is_over) = (now, lost_since.is_none());
            return open.is_over.then_some(*open);
        }
        // One failed request is no outage, and neither is a cluster that lagtop has never reached.
        let began = lost_since?;
        if now.since(began) < EVENT_DEBOUNCE_TIME || self.brokers_ever_seen_up.is_empty() {
            return None;
        }
        let outage = Outage { began, until: now, is_over: false };
        Arc::make_mut(&mut self.troubles).outages.push(outage);
        Some(outage)
    }

    /// When the broker was last lost, if lagtop saw it disappear.
    pub(crate) fn lost_at(&self, broker: i32) -> Option<Wall> {
        let is_its_loss = |trouble: &&BrokerTrouble| (trouble.broker, trouble.state) == (broker, BrokerState::Lost);
        self.troubles.brokers.iter().rfind(is_its_loss).map(|trouble| trouble.began)
    }
}

/// The broker ids of a group's current coordinator and of its previous coordinator.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Coordinators {
    current: Option<i32>,
    /// The broker id of the previous coordinator, and when that broker was replaced.
    former: Option<(i32, Wall)>,
}

impl Coordinators {
    /// Records the group's current coordinator. `None`, as during a failover, keeps the last known coordinator.
    pub(crate) fn observe(&mut self, coordinator: Option<i32>, now: Wall) {
        if coordinator.is_some() && coordinator != self.current {
            self.former = self.current.map(|former| (former, now));
            self.current = coordinator;
        }
    }

    pub(super) fn broker_at(self, time: Wall) -> Option<i32> {
        match self.former {
            Some((former, replaced)) if time <= replaced => Some(former),
            _ => self.current,
        }
    }
}
