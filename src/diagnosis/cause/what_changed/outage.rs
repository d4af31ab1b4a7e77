//! A period in which no broker answered lagtop. lagtop cannot distinguish a cluster that is down from a broken
//! connection, so its messages only say that the cluster was unreachable.

use std::fmt;
use std::time::Duration;

use super::BROKER_FAILOVER_DURATION;
use crate::model::figures::duration;
use crate::model::{At, Wall};

/// How long after an outage producers take to send their buffered records. They reconnect within 10 s (librdkafka's
/// `reconnect.backoff.max.ms`).
const PRODUCER_CATCH_UP_TIME: Duration = Duration::from_secs(15);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Outage {
    pub began: Wall,
    /// When a broker first answered again. While the outage lasts, this is the time of the latest poll.
    pub ended_or_last_seen_at: Wall,
    pub is_over: bool,
}

impl Outage {
    /// The time from the beginning of each outage until its producers had caught up, on the clock that began at `started`.
    pub(crate) fn spans(outages: &[Self], started: Wall) -> impl Iterator<Item = (At, At)> {
        outages.iter().map(move |outage| (started.when(outage.began), started.when(outage.producers_caught_up_at())))
    }

    /// The name under which an outage appears in events. Outages are reported like shared causes.
    pub(crate) const EVENT_NAME: &str = "unreachable";

    pub(crate) fn lasted(&self) -> Duration {
        self.ended_or_last_seen_at.since(self.began)
    }

    /// Whether the outage may have caused something that began at `time`. Brokers stop serving some seconds before
    /// lagtop notices, and afterwards the coordinator waits a session timeout for its former members.
    pub(crate) fn may_have_caused_event_at(&self, time: Wall) -> bool {
        (self.began.minus(BROKER_FAILOVER_DURATION / 2)..=self.ended_or_last_seen_at.plus(BROKER_FAILOVER_DURATION))
            .contains(&time)
    }

    /// The time by which producers have sent the records that they buffered during the outage.
    pub(crate) fn producers_caught_up_at(&self) -> Wall {
        self.ended_or_last_seen_at.plus(PRODUCER_CATCH_UP_TIME)
    }
}

/// Describes the outage in lower case, without a full stop.
impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_over {
            write!(f, "the cluster was unreachable for {}", duration(self.lasted()))
        } else {
            f.write_str("the cluster became unreachable")
        }
    }
}
