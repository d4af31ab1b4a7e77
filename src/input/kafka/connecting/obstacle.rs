//! [`Obstacle`]: why a connection failed, and what to do.

/// Why a step failed, and what to do.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Obstacle {
    pub cause: String,
    pub remedy: String,
    /// It stays until a person changes something.
    pub lasting: bool,
}

/// An obstacle, and the error code with which requests fail because of it.
#[derive(Debug, Clone)]
pub(in crate::input::kafka) struct ConnectionFailure {
    pub code: i32,
    pub obstacle: Obstacle,
    /// Whether the other side took the connection and sent it away, as a broker does beyond its limit.
    pub is_hang_up: bool,
}

/// What MSK answers to a login beyond its rate of new connections.
const TOO_MANY_CONNECTS: &str = "Too many connects";
/// What a broker answers to a login as another user on an open connection. It takes that user on a new one.
const NEW_PRINCIPAL: &str = "Cannot change principals during re-authentication";

/// Whether the text of a failed login blames the rate of new connections.
pub(in crate::input::kafka) fn blames_connection_rate(text: &str) -> bool {
    text.contains(TOO_MANY_CONNECTS)
}

/// Whether the text of a failed login says nothing against the credentials.
pub(in crate::input::kafka) fn spares_credentials(text: &str) -> bool {
    blames_connection_rate(text) || text.contains(NEW_PRINCIPAL)
}

impl ConnectionFailure {
    pub(in crate::input::kafka) fn transient(code: i32, cause: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            code,
            obstacle: Obstacle { cause: cause.into(), remedy: remedy.into(), lasting: false },
            is_hang_up: false,
        }
    }

    pub(in crate::input::kafka) fn lasting(code: i32, cause: impl Into<String>, remedy: impl Into<String>) -> Self {
        let mut failure = Self::transient(code, cause, remedy);
        failure.obstacle.lasting = true;
        failure
    }
}
