//! When brokers were lost, slow or all unreachable, and which of them coordinated a group. Metadata only shows the present:
//! seconds after a failover, nothing in it connects a group to the broker that stopped it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use super::{FAILOVER_TIME, Outage};
use crate::model::Wall;
use crate::rebalances::DepartureCause;
use crate::tuning::EVENT_AFTER;

/// An overloaded broker answers some requests in time, so lagtop sees it as slow only now and then.
pub(super) const SLOW_BROKER_PAUSE: Duration = Duration::from_secs(180);
/// The rebalance history that advice reads is as long.
const KEPT_FOR: Duration = Duration::from_secs(3600);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BrokerState {
    /// It has replicas, and is not in the cluster.
    Lost,
    /// It took seconds to answer lagtop.
    Slow,
}

/// A time in which a broker was lost or slow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct BrokerTrouble {
    pub broker: i32,
    pub state: BrokerState,
    pub began: Wall,
    pub last_seen: Wall,
    /// The part of that time in which each poll saw it so.
    pub seen_for: Duration,
}

/// What went wrong with the cluster in the last hour, oldest first.
#[derive(Debug, Clone, Default)]
pub(crate) struct ClusterTroubles {
    pub brokers: Vec<BrokerTrouble>,
    pub outages: Vec<Outage>,
}

impl ClusterTroubles {
    /// Whether a member that was gone at this time may have lost its session with the brokers. A frozen coordinator answers
    /// no heartbeat, and its successor waits a session timeout for the members that it took over.
    pub(crate) fn explain(&self, departure: DepartureCause, time: Wall) -> bool {
        let is_near = |trouble: &BrokerTrouble| {
            let span = trouble.began.minus(FAILOVER_TIME)..=trouble.began.plus(2 * FAILOVER_TIME);
            trouble.state == BrokerState::Lost && span.contains(&time)
        };
        let follows_outage = self.outages.iter().any(|outage| outage.reaches(time));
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
    seen_up: BTreeSet<i32>,
    last_poll: Option<Wall>,
}

impl BrokerHistory {
    /// Takes in a poll: the brokers that are up, and those in trouble.
    pub(crate) fn observe(
        &mut self,
        up: impl Iterator<Item = i32>,
        in_trouble: impl Iterator<Item = (i32, BrokerState)>,
        now: Wall,
    ) {
        self.seen_up.extend(up);
        let last_poll = self.last_poll.replace(now);
        // A broker that was down from the first poll on may have been down for days. Its loss has no time.
        for (broker, state) in in_trouble.filter(|(broker, _)| self.seen_up.contains(broker)) {
            let troubles = &mut Arc::make_mut(&mut self.troubles).brokers;
            let earlier = troubles.iter_mut().rfind(|trouble| (trouble.broker, trouble.state) == (broker, state));
            match earlier {
                Some(trouble) if now.since(trouble.last_seen) <= SLOW_BROKER_PAUSE => {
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
        let is_kept = |trouble: &BrokerTrouble| now.since(trouble.last_seen) <= KEPT_FOR;
        if !self.troubles.brokers.iter().all(is_kept) {
            Arc::make_mut(&mut self.troubles).brokers.retain(is_kept);
        }
    }

    /// Takes in since when no broker has answered, if none does. Returns an outage that has just begun or ended.
    pub(crate) fn observe_connection(&mut self, lost_since: Option<Wall>, now: Wall) -> Option<Outage> {
        if self.troubles.outages.first().is_some_and(|oldest| now.since(oldest.until) > KEPT_FOR && oldest.is_over) {
            Arc::make_mut(&mut self.troubles).outages.remove(0);
        }
        if self.troubles.outages.last().is_some_and(|last| !last.is_over) {
            let open = Arc::make_mut(&mut self.troubles).outages.last_mut()?;
            (open.until, open.is_over) = (now, lost_since.is_none());
            return open.is_over.then_some(*open);
        }
        // One failed request is no outage, and neither is a cluster that lagtop has never reached.
        let began = lost_since?;
        if now.since(began) < EVENT_AFTER || self.seen_up.is_empty() {
            return None;
        }
        let outage = Outage { began, until: now, is_over: false };
        Arc::make_mut(&mut self.troubles).outages.push(outage);
        Some(outage)
    }

    /// When the last loss of a broker began, if lagtop saw that.
    pub(crate) fn lost_at(&self, broker: i32) -> Option<Wall> {
        let is_its_loss = |trouble: &&BrokerTrouble| (trouble.broker, trouble.state) == (broker, BrokerState::Lost);
        self.troubles.brokers.iter().rfind(is_its_loss).map(|trouble| trouble.began)
    }
}

/// A group's coordinator, and the one before it.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Coordinators {
    current: Option<i32>,
    /// With the time at which it was replaced.
    former: Option<(i32, Wall)>,
}

impl Coordinators {
    /// During a failover no coordinator is known, which changes nothing.
    pub(crate) fn observe(&mut self, coordinator: Option<i32>, now: Wall) {
        if coordinator.is_some() && coordinator != self.current {
            self.former = self.current.map(|former| (former, now));
            self.current = coordinator;
        }
    }

    pub(super) fn at(self, time: Wall) -> Option<i32> {
        match self.former {
            Some((former, replaced)) if time <= replaced => Some(former),
            _ => self.current,
        }
    }
}
