//! Kafka's wire protocol: the requests that lagtop can send, version negotiation, and framing.
//!
//! The messages come from the `kafka-protocol` crate. It trusts array lengths, so a garbled response can abort the
//! process. It never gets bytes that consumers wrote: [`super::records`] decodes those.

pub(super) mod messages;
mod request;
mod transport;
mod versions;

pub(super) use request::{Api, Encoded, GroupApi, LIST_OFFSETS_LAYOUT, Request, resource_key};
pub(super) use transport::{Response, Socket, Transport, WireError};
pub(crate) use versions::Versions;
