//! The Kafka client. Only this module uses rdkafka, and only this module has `unsafe` code. It
//! returns plain model data.
//!
//! Everything here runs only in the collector process, because librdkafka can abort its process when a broker drops
//! (confluentinc/librdkafka#4605). Nothing here joins a group, commits, produces or changes anything.

mod admin;
mod client;
mod configs;
mod connect_error;
mod coordinator_log;
mod dial;
mod error;
mod groups;
mod log_offsets;
mod pkcs12;
mod probe;
mod property_names;
pub mod records;
mod token;
mod topics;

pub use admin::Admin;
pub use client::{Advertised, Client, ClientError, ClientErrors, library_version, server_address};
pub use configs::{Resource, ResourceConfigs};
pub use connect_error::ConnectError;
pub use coordinator_log::{Counts, Log, LogReader, Message, Position, Record};
pub use dial::{Certificate, Obstacle, Reached, Step, Versions, reach};
pub use error::{CallError, ErrorKind};
pub use groups::{ClassicMember, DescribedGroup, GroupList, GroupOffsets, ListedGroup, OldListRow};
pub use log_offsets::{LogOffsets, OffsetSpec, Timed, TimedRecord, TimedRecords};
pub(crate) use pkcs12::pkcs12_keys;
pub use probe::{Place, Probed, probe};
pub(crate) use property_names::is_known_property;
pub use topics::{Metadata, TopicAnswer};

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
