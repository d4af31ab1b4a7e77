//! A time in which no broker answered lagtop. From outside, a cluster that is down looks like a connection that is, so
//! the words claim only that it was unreachable.

use std::fmt;
use std::time::Duration;

use super::FAILOVER_TIME;
use crate::model::Wall;
use crate::model::figures::duration;

/// Producers reconnect within 10 s (librdkafka's `reconnect.backoff.max.ms`), and then send what they have buffered.
const PRODUCER_CATCH_UP: Duration = Duration::from_secs(15);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Outage {
    pub began: Wall,
    /// The first poll that was answered again or, until then, the newest one.
    pub until: Wall,
    pub is_over: bool,
}

impl Outage {
    /// The name of its events, which are those of a shared cause.
    pub(crate) const NAME: &str = "unreachable";

    pub(crate) fn lasted(&self) -> Duration {
        self.until.since(self.began)
    }

    /// Whether something that began at this time may be its work. Brokers stop to serve some seconds before lagtop
    /// notices, and afterwards the coordinator waits a session timeout for the members that it knew.
    pub(crate) fn reaches(&self, time: Wall) -> bool {
        (self.began.minus(FAILOVER_TIME / 2)..=self.until.plus(FAILOVER_TIME)).contains(&time)
    }

    /// When the records that producers held back during it have arrived.
    pub(crate) fn caught_up_at(&self) -> Wall {
        self.until.plus(PRODUCER_CATCH_UP)
    }
}

/// In lower case, without a full stop.
impl fmt::Display for Outage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_over {
            write!(f, "the cluster was unreachable for {}", duration(self.lasted()))
        } else {
            f.write_str("the cluster became unreachable")
        }
    }
}
