//! The cluster and its brokers.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::model::{At, GroupKind, Name};

/// The cluster as clients see it. Brokers that are down are missing.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Cluster {
    pub observed_at: At,
    /// `cluster.id`, unknown until a broker has answered.
    pub id: Option<Name>,
    /// The broker id of the (active) controller as clients see it.
    pub controller: Option<i32>,
    pub brokers: BTreeMap<i32, Broker>,
    pub group_defaults: GroupDefaults,
    /// Whether lagtop is not allowed to describe every topic. Either a topic was denied, or `__consumer_offsets` is not
    /// visible, although every cluster with groups has it. Answers leave such topics out.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub hides_topics: bool,
    /// The quotas that may apply to any user; empty if there are none, or if lagtop may not read them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub fetch_quotas: Vec<FetchQuota>,
}

/// A `consumer_byte_rate`, which holds for each broker.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(default)]
pub struct FetchQuota {
    /// `None` for a default.
    pub client_id: Option<Name>,
    pub bytes_per_second: u64,
}

/// A broker's default timeouts for groups without their own configuration, in milliseconds. `None` means unknown,
/// because a permission is missing or the broker is older.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
#[allow(clippy::struct_field_names, reason = "frames store these names")]
pub struct GroupDefaults {
    /// `group.consumer.session.timeout.ms`.
    pub consumer_session_timeout_ms: Option<i32>,
    /// `group.share.session.timeout.ms`.
    pub share_session_timeout_ms: Option<i32>,
    /// `group.streams.session.timeout.ms`.
    pub streams_session_timeout_ms: Option<i32>,
    /// `group.min.session.timeout.ms`: the shortest session timeout that members of classic groups may choose.
    pub classic_least_session_timeout_ms: Option<i32>,
}

impl GroupDefaults {
    /// The session timeout of a group of this kind, in milliseconds. `None` means unknown, or that the members
    /// choose it themselves (classic).
    pub(crate) fn session_timeout_ms(&self, kind: &GroupKind) -> Option<i32> {
        match kind {
            GroupKind::Consumer => self.consumer_session_timeout_ms,
            GroupKind::Share => self.share_session_timeout_ms,
            GroupKind::Streams => self.streams_session_timeout_ms,
            _ => None,
        }
    }

    /// The shortest session timeout that a member may choose for itself in a group of this kind, in milliseconds.
    pub(crate) fn least_session_timeout_ms(&self, kind: &GroupKind) -> Option<i32> {
        matches!(kind, GroupKind::Classic | GroupKind::Other(_))
            .then_some(self.classic_least_session_timeout_ms)
            .flatten()
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Broker {
    pub host: Name,
    pub port: u16,
    /// `broker.rack`.
    pub rack: Option<Name>,
    /// Whether the rack was not read since the broker came up, so that `rack` may be outdated.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub rack_pending: bool,
}
