//! The Kafka clients. Only this module talks to brokers, and only this module has `unsafe` code. It returns plain
//! model data, and nothing in it joins a group, commits, produces or changes anything.
//!
//! Polls go through [`ClusterClient`]. [`native`] implements it on [`dial`] and [`wire`], and [`fallback`] on
//! librdkafka's admin calls. librdkafka also fetches all records.
//!
//! The clients run only in the collector process, because both can abort it: librdkafka when a broker drops
//! (confluentinc/librdkafka#4605), and `kafka-protocol` on a garbled response.

mod address;
mod admin;
mod classic_member;
mod client;
mod client_errors;
mod cluster_client;
mod configs;
mod connect_error;
mod coordinator_log;
mod dial;
mod error;
mod fallback;
mod groups;
mod hooks;
mod log_offsets;
mod native;
mod obstacle;
mod pkcs12;
mod probe;
mod properties;
mod property_names;
pub mod records;
mod resolver;
mod token;
mod topics;
mod wire;

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

pub use address::server_address;
pub(crate) use address::{Address, BrokerMap};
pub use admin::Admin;
pub(crate) use classic_member::generation_of;
pub use client::{Client, library_version};
pub use client_errors::{Advertised, ClientError, ClientErrors};
pub(crate) use cluster_client::{
    Batch, ClusterClient, ClusterMetadata, CommittedOffset, Limits, Offsets, ShareOffset, Single,
};
pub use configs::{Resource, ResourceConfigs};
pub use connect_error::ConnectError;
pub use coordinator_log::{Counts, Log, LogReader, Message, Position, Record};
pub use dial::{Certificate, Reached, Step, reach};
pub use error::{CallError, ErrorKind};
pub use groups::{ClassicMember, DescribedGroup, GroupList, GroupOffsets, ListedGroup, OldListRow};
pub use log_offsets::{LogOffsets, OffsetSpec, Timed, TimedRecord, TimedRecords};
pub use obstacle::Obstacle;
pub(crate) use pkcs12::pkcs12_keys;
pub use probe::{Place, Probed, probe};
pub(crate) use properties::Properties;
pub(crate) use property_names::is_known_property;
pub use topics::{Metadata, TopicAnswer};
pub use wire::Versions;

/// Creates the native client if it honours all these properties, and librdkafka's otherwise. Does not wait for a broker.
pub(crate) fn connect(properties: &BTreeMap<String, String>) -> Result<Arc<dyn ClusterClient>, ConnectError> {
    client::validate(properties)?;
    let properties = Properties(properties);
    Ok(if let Some(reason) = properties.fallback_reason() {
        tracing::info!("polling with librdkafka: {reason}");
        Arc::new(fallback::FallbackClient::new(properties)?)
    } else {
        Arc::new(native::NativeClient::new(properties)?)
    })
}

/// Locks a mutex even if a thread panicked with it. These hold caches, which stay usable.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

#[doc(hidden)]
pub use OffsetSpec as Spec;
#[doc(hidden)]
#[deprecated(note = "use `ResourceConfigs`")]
pub type Configs = ResourceConfigs;
#[doc(hidden)]
#[deprecated(note = "use `GroupKind`")]
pub type Protocol = crate::model::GroupKind;
#[doc(hidden)]
#[deprecated(note = "use `OldListRow`")]
pub type TypedName = OldListRow;

#[doc(hidden)]
#[deprecated(note = "use `ErrorKind::is_login`")]
pub fn is_login(code: i32) -> bool {
    ErrorKind::of(code).is_login()
}
