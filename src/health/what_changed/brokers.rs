//! When brokers were lost or slow, and which of them coordinated a group. Metadata only shows the present: seconds after a
//! failover, nothing in it connects a group to the broker that stopped it.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use crate::model::Wall;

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

#[derive(Debug, Clone, Default)]
pub(crate) struct BrokerHistory {
    /// Oldest first.
    pub troubles: Arc<Vec<BrokerTrouble>>,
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
            let troubles = Arc::make_mut(&mut self.troubles);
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
        if !self.troubles.iter().all(is_kept) {
            Arc::make_mut(&mut self.troubles).retain(is_kept);
        }
    }

    /// When the last loss of a broker began, if lagtop saw that.
    pub(crate) fn lost_at(&self, broker: i32) -> Option<Wall> {
        let is_its_loss = |trouble: &&BrokerTrouble| (trouble.broker, trouble.state) == (broker, BrokerState::Lost);
        self.troubles.iter().rfind(is_its_loss).map(|trouble| trouble.began)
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
