//! librdkafka and the OpenSSL that it links: admin calls, fetching records, and the hooks that make it connect as the
//! native client does. All calls into C are here, so this is the only folder with `unsafe` code.

pub(super) mod admin;
pub(super) mod c_values;
pub(super) mod client;
pub(super) mod configs;
pub(super) mod coordinator_log;
pub(super) mod fallback;
pub(super) mod groups;
mod hooks;
pub(super) mod log_offsets;
pub(super) mod pkcs12;
pub(super) mod probe;
pub(super) mod property_names;
mod resolver;
pub(super) mod sample;
pub(super) mod topics;
pub(super) mod verification;
