//! Why a call to Kafka failed.

use rdkafka::bindings as rd;
use thiserror::Error;

use super::librdkafka::c_values::text_of;
use crate::model::Name;

/// Error codes. Those of the protocol are positive. For its own failures, the native client uses librdkafka's.
pub(super) mod code {
    pub(in crate::input::kafka) const BAD_MESSAGE: i32 = -199;
    pub(in crate::input::kafka) const TRANSPORT: i32 = -195;
    pub(in crate::input::kafka) const RESOLVE: i32 = -193;
    pub(in crate::input::kafka) const TIMED_OUT: i32 = -185;
    pub(in crate::input::kafka) const SSL: i32 = -181;
    pub(in crate::input::kafka) const AUTHENTICATION: i32 = -169;
    pub(in crate::input::kafka) const UNSUPPORTED_FEATURE: i32 = -165;
    pub(in crate::input::kafka) const UNKNOWN_TOPIC_OR_PARTITION: i32 = 3;
    pub(in crate::input::kafka) const INVALID_TOPIC: i32 = 17;
    pub(in crate::input::kafka) const UNSUPPORTED_VERSION: i32 = 35;
    pub(in crate::input::kafka) const GROUP_ID_NOT_FOUND: i32 = 69;
}

/// The meaning of an error code, in the categories that lagtop distinguishes.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ErrorKind {
    /// No broker answered within the deadline.
    Timeout,
    /// There is no connection to the broker, or to any broker.
    Disconnected,
    /// The host name cannot be resolved.
    UnknownHost,
    /// The login was refused.
    Login,
    /// The TLS handshake failed.
    Tls,
    TopicDenied,
    GroupDenied,
    ClusterDenied,
    /// The group's coordinator is loading its log and does not know the group yet.
    CoordinatorLoading,
    /// The group's coordinator is another broker, or there is none.
    CoordinatorMoved,
    /// The partition's leader is another broker, or there is none, or the partition does not exist.
    LeaderMoved,
    /// Any other error. The text says more.
    Other,
}

impl ErrorKind {
    /// Classifies an error code. Codes of the Kafka protocol are positive, those of librdkafka negative.
    pub(crate) fn of(code: i32) -> Self {
        match code {
            // _TIMED_OUT, _TIMED_OUT_QUEUE
            -185 | -166 => Self::Timeout,
            // _TRANSPORT, _ALL_BROKERS_DOWN
            -195 | -187 => Self::Disconnected,
            // _RESOLVE
            -193 => Self::UnknownHost,
            // _AUTHENTICATION, SASL_AUTHENTICATION_FAILED
            -169 | 58 => Self::Login,
            // _SSL
            -181 => Self::Tls,
            29 => Self::TopicDenied,
            30 => Self::GroupDenied,
            31 => Self::ClusterDenied,
            14 => Self::CoordinatorLoading,
            // COORDINATOR_NOT_AVAILABLE, NOT_COORDINATOR
            15 | 16 => Self::CoordinatorMoved,
            // UNKNOWN_TOPIC_OR_PARTITION, LEADER_NOT_AVAILABLE, NOT_LEADER_OR_FOLLOWER, UNKNOWN_TOPIC_ID,
            // OFFSET_NOT_AVAILABLE, _UNKNOWN_TOPIC, _UNKNOWN_PARTITION
            3 | 5 | 6 | 100 | 78 | -188 | -190 => Self::LeaderMoved,
            _ => Self::Other,
        }
    }

    /// Whether it causes all other failures.
    pub(crate) fn is_login(self) -> bool {
        matches!(self, Self::Login | Self::Tls)
    }
}

/// A failed call, or a failed part of one.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum CallError {
    /// No broker answered within the deadline.
    #[error("no answer within the deadline")]
    Timeout,
    /// An error code of the Kafka protocol (positive) or of librdkafka (negative), with its text.
    #[error("{text} ({code})")]
    Code { code: i32, text: Name },
}

impl CallError {
    pub(super) fn new(code: rd::rd_kafka_resp_err_t, text: Option<Name>) -> Self {
        match ErrorKind::of(code as i32) {
            ErrorKind::Timeout => Self::Timeout,
            _ => Self::Code { code: code as i32, text: text.unwrap_or_else(|| text_of(code)) },
        }
    }

    /// Returns `None` if the code means that there is no error.
    pub(super) fn from_code(code: rd::rd_kafka_resp_err_t) -> Option<Self> {
        (code as i32 != 0).then(|| Self::new(code, None))
    }

    /// A failure that the client found itself.
    pub(super) fn local(code: i32, text: impl AsRef<str>) -> Self {
        if code == code::TIMED_OUT { Self::Timeout } else { Self::Code { code, text: Name::new(text) } }
    }

    pub(super) fn unsupported(text: impl AsRef<str>) -> Self {
        Self::local(code::UNSUPPORTED_FEATURE, text)
    }

    /// Fails if the error code of a response is not 0. Both clients have the same text for a code.
    pub(super) fn check(error_code: i16) -> Result<(), Self> {
        let Some(error) = kafka_protocol::ResponseError::try_from_code(error_code) else { return Ok(()) };
        let code = i32::from(error_code);
        let text = rd::rd_kafka_resp_err_t::try_from(code).map_or_else(|_| format!("Broker: {error}").into(), text_of);
        Err(Self::Code { code, text })
    }

    /// Whether the broker or the client lacks the request, so that asking again is pointless.
    pub(crate) fn is_unsupported(&self) -> bool {
        matches!(self, Self::Code { code: code::UNSUPPORTED_FEATURE | code::UNSUPPORTED_VERSION, .. })
    }

    /// The error when no partition of a topic has a leader: LEADER_NOT_AVAILABLE.
    pub(crate) fn no_leader() -> Self {
        Self::Code { code: 5, text: Name::new("no partition has a leader") }
    }

    pub(crate) fn kind(&self) -> ErrorKind {
        match self {
            Self::Timeout => ErrorKind::Timeout,
            Self::Code { code, .. } => ErrorKind::of(*code),
        }
    }

    /// Whether a permission is missing, so that retrying soon is pointless. lagtop repeats such calls slowly, since
    /// brokers log each denial (redpanda-data/kminion#138).
    pub(crate) fn is_denied(&self) -> bool {
        matches!(self.kind(), ErrorKind::TopicDenied | ErrorKind::GroupDenied | ErrorKind::ClusterDenied)
    }

    /// Whether the error is a broker's answer.
    pub(crate) fn is_of_broker(&self) -> bool {
        matches!(self, Self::Code { code, .. } if *code > 0)
    }
}
