//! The Kafka clients. Only this module talks to brokers. It returns plain model data, and nothing in it joins a group,
//! commits, produces or changes anything.
//!
//! Polls go through [`ClusterClient`]. [`native`] implements it on [`connecting`] and [`wire`], and [`librdkafka`] on
//! that library's admin calls. librdkafka also fetches all records, which [`records`] decodes.
//!
//! The clients run only in the collector process, because both can abort it: librdkafka when a broker drops
//! (confluentinc/librdkafka#4605), and `kafka-protocol` on a garbled response.

mod classic_member;
mod cluster_client;
mod connecting;
mod error;
mod librdkafka;
mod native;
pub(crate) mod records;
mod wire;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

pub(crate) use classic_member::generation_of;
pub(crate) use cluster_client::{
    Batch, ClusterClient, ClusterMetadata, CommittedOffset, Limits, Offsets, Refusals, SLOW_ANSWER, ShareOffset, Single,
};
pub(crate) use connecting::address::server_address;
pub(crate) use connecting::address::{Address, BrokerMap};
pub(crate) use connecting::client_errors::{Advertised, ClientError, ClientErrors};
pub(crate) use connecting::connect_error::ConnectError;
pub(crate) use connecting::dial::reach_issuer;
pub(crate) use connecting::dial::{Certificate, Reached, Step, reach};
pub(crate) use connecting::obstacle::Obstacle;
pub(crate) use connecting::properties::{Properties, TOKEN_COMMAND};
pub(crate) use connecting::token::CHECK_IAM_POLICY;
pub(crate) use error::{CallError, ErrorKind};
pub(crate) use librdkafka::admin::Admin;
pub(crate) use librdkafka::client::{Client, library_version};
pub(crate) use librdkafka::configs::{Resource, ResourceConfigs};
pub(crate) use librdkafka::coordinator_log::{Counts, Log, LogReader, Message, Position, Record};
pub(crate) use librdkafka::groups::{GroupList, ListedGroup, OldListRow};
pub(crate) use librdkafka::log_offsets::{OffsetSpec, Timed, TimedRecord};
pub(crate) use librdkafka::pkcs12::pkcs12_entries;
pub use librdkafka::probe::probe;
pub(crate) use librdkafka::probe::{Place, Probed};
pub(crate) use librdkafka::property_names::is_known_property;
pub(crate) use librdkafka::sample::Sampler;
pub(crate) use librdkafka::topics::{Metadata, TopicAnswer};
pub(crate) use wire::Versions;

/// Creates the native client if it honours all these properties, and librdkafka's otherwise. Does not wait for a broker.
pub(crate) fn connect(properties: &BTreeMap<String, String>) -> Result<Arc<dyn ClusterClient>, ConnectError> {
    librdkafka::client::validate(properties)?;
    let properties = Properties(properties);
    Ok(if let Some(reason) = properties.fallback_reason() {
        tracing::info!("polling with librdkafka: {reason}");
        Arc::new(librdkafka::fallback::FallbackClient::new(properties)?)
    } else {
        Arc::new(native::NativeClient::new(properties)?)
    })
}

/// Locks a mutex even if a thread panicked with it. These hold caches, which stay usable.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
