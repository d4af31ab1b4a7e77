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
}

impl ConnectionFailure {
    pub(in crate::input::kafka) fn transient(code: i32, cause: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { code, obstacle: Obstacle { cause: cause.into(), remedy: remedy.into(), lasting: false } }
    }

    pub(in crate::input::kafka) fn lasting(code: i32, cause: impl Into<String>, remedy: impl Into<String>) -> Self {
        let mut failure = Self::transient(code, cause, remedy);
        failure.obstacle.lasting = true;
        failure
    }
}
