//! Causes outside the group: the cluster, its topics and their producers.

use std::sync::Arc;
use std::time::Duration;

use serde::Serialize;

use super::{Cause, Millis};
use crate::diagnosis::cause::shared_cause::SharedCause;
use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::diagnosis::evidence::TimeLag;
use crate::model::Name;

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(untagged)]
pub(crate) enum ExternalCause {
    /// A fault of several groups, or of the cluster.
    Shared {
        shared_cause: &'static str,
        groups: usize,
        subject: Option<Name>,
        #[serde(skip)]
        fault: Arc<SharedCause>,
    },
    /// Nobody can read these partitions.
    NoLeader { partitions: usize },
    /// The whole cluster was unreachable, until `ago`.
    Outage {
        outage_ms: Millis,
        #[serde(skip)]
        ago: Duration,
    },
    /// The group's coordinator or a leader was lost, or became slow.
    BrokerTrouble {
        broker: i32,
        #[serde(skip)]
        event: TimelineEventKind,
        #[serde(skip)]
        ago: Duration,
    },
    /// The group still reads a topic that was deleted `ago`.
    #[serde(skip)]
    RecreatedTopic { topic: Name, ago: Duration },
    /// None of the group's topics receives records. lagtop may not know yet whether that is over the limit.
    #[serde(skip)]
    NoInput { silence: Duration, is_over_limit: bool },
    /// `before` is the topic's earlier input.
    InputStopped {
        topic: Name,
        before: f64,
        #[serde(skip)]
        silence: Duration,
        #[serde(skip)]
        has_other_topics: bool,
    },
    /// `age` also says whether `open_ms` is only a lower bound.
    OpenTransaction {
        topic: Name,
        partition: i32,
        open_ms: Millis,
        start_offset: i64,
        #[serde(skip)]
        age: TimeLag,
    },
}

impl From<ExternalCause> for Cause {
    fn from(cause: ExternalCause) -> Self {
        Self::External(cause)
    }
}
