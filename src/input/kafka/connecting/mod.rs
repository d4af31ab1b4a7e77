//! How both clients reach a broker: properties, addresses, TLS, logins and tokens, and the remedy for each failure.

pub(super) mod address;
pub(super) mod admission;
pub(super) mod client_errors;
pub(super) mod connect_error;
pub(super) mod dial;
pub(super) mod obstacle;
pub(super) mod properties;
pub(super) mod token;
