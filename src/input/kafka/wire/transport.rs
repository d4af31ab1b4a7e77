//! [`Transport`]: framing and correlation ids on one socket.

use std::io;
use std::time::Duration;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use kafka_protocol::messages::RequestHeader;
use kafka_protocol::protocol::{Decodable, Encodable, StrBytes};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, ReadHalf, WriteHalf};

use super::request::{Api, Encoded};
use crate::input::kafka::error::{CallError, code};
use crate::input::kafka::records::{DecodeError, Reader};

/// The largest response before the login has succeeded. Real ones have less than 2 KB.
const MAX_HANDSHAKE_BYTES: usize = 64 << 10;
const MIN_READ_BYTES: usize = 8 << 10;

/// A TCP stream, with or without TLS.
pub(in crate::input::kafka) trait Socket: AsyncRead + AsyncWrite + Send + Sync + Unpin {}

impl<S: AsyncRead + AsyncWrite + Send + Sync + Unpin> Socket for S {}

#[derive(Debug, thiserror::Error)]
pub(in crate::input::kafka) enum WireError {
    #[error("closed the connection")]
    Closed,
    #[error("lost the connection: {0}")]
    Io(#[from] io::Error),
    #[error("does not answer")]
    Timeout,
    #[error("sent a response of {size} bytes, above the limit of {limit} (receive.message.max.bytes)")]
    TooLarge { size: usize, limit: usize },
    #[error("sent a response that belongs to no request")]
    Unsolicited,
    #[error("sent a {0} response that cannot be decoded")]
    Undecodable(&'static str),
    #[error("does not support {} in versions {} to {}", .0.name, .0.min, .0.max)]
    Unsupported(Api),
    #[error("cannot be sent this {0} request: a name is too long")]
    Unencodable(&'static str),
}

impl WireError {
    pub(in crate::input::kafka) fn code(&self) -> i32 {
        match self {
            Self::Closed | Self::Io(_) => code::TRANSPORT,
            Self::Timeout => code::TIMED_OUT,
            Self::Unsupported(_) => code::UNSUPPORTED_FEATURE,
            Self::TooLarge { .. } | Self::Unsolicited | Self::Undecodable(_) | Self::Unencodable(_) => {
                code::BAD_MESSAGE
            }
        }
    }
}

impl From<WireError> for CallError {
    fn from(error: WireError) -> Self {
        Self::local(error.code(), format!("the broker {error}"))
    }
}

/// A response without its header. Reading consumes it.
pub(in crate::input::kafka) struct Response {
    api: Api,
    pub version: i16,
    pub body: Bytes,
}

impl Response {
    /// `frame` is what follows the correlation id.
    pub(in crate::input::kafka) fn to(request: &Encoded, frame: Bytes) -> Result<Self, WireError> {
        let mut response = Self { api: request.api, version: request.version, body: frame };
        // The header of ApiVersions has no tags in any version, so that every client can read it.
        if request.api != Api::API_VERSIONS {
            response.read(|reader| reader.tags(|_, _| Ok(false)))?;
        }
        Ok(response)
    }

    pub(in crate::input::kafka) fn is_flexible(&self) -> bool {
        self.api.is_flexible(self.version)
    }

    pub(in crate::input::kafka) fn undecodable(&self) -> WireError {
        WireError::Undecodable(self.api.name)
    }

    /// Decodes the next message or struct with `kafka-protocol`.
    pub(in crate::input::kafka) fn decode<T: Decodable>(&mut self) -> Result<T, WireError> {
        self.decode_up_to(self.version)
    }

    /// The same for a message whose fields are those of version `layout` in all later ones.
    pub(in crate::input::kafka) fn decode_up_to<T: Decodable>(&mut self, layout: i16) -> Result<T, WireError> {
        T::decode(&mut self.body, self.version.min(layout)).map_err(|_| self.undecodable())
    }

    /// A reader that leaves the bytes in place.
    pub(in crate::input::kafka) fn peek(&self) -> Reader<'_> {
        let mut reader = Reader::new(&self.body);
        reader.set_flexible(self.is_flexible());
        reader
    }

    /// Decodes the next bytes with one of our own decoders.
    pub(in crate::input::kafka) fn read<T>(
        &mut self,
        decoder: impl FnOnce(&mut Reader<'_>) -> Result<T, DecodeError>,
    ) -> Result<T, WireError> {
        let mut reader = self.peek();
        let value = decoder(&mut reader).map_err(|_| self.undecodable())?;
        let consumed = self.body.len() - reader.remaining();
        self.body.advance(consumed);
        Ok(value)
    }
}

pub(in crate::input::kafka) struct Transport {
    reader: ReadHalf<Box<dyn Socket>>,
    writer: WriteHalf<Box<dyn Socket>>,
    received: BytesMut,
    unsent: BytesMut,
    client_id: StrBytes,
    correlation_id: i32,
    pub max_response_bytes: usize,
}

impl Transport {
    pub(in crate::input::kafka) fn new(socket: Box<dyn Socket>, client_id: &str) -> Self {
        let (reader, writer) = tokio::io::split(socket);
        Self {
            reader,
            writer,
            received: BytesMut::new(),
            unsent: BytesMut::new(),
            client_id: client_id.to_owned().into(),
            correlation_id: 0,
            max_response_bytes: MAX_HANDSHAKE_BYTES,
        }
    }

    /// Queues a request for [`Self::transfer`] and returns its correlation id.
    pub(in crate::input::kafka) fn enqueue(&mut self, request: &Encoded) -> Result<i32, WireError> {
        let Encoded { api, version, body } = request;
        self.correlation_id = self.correlation_id.checked_add(1).unwrap_or(1);
        let mut header = BytesMut::new();
        RequestHeader::default()
            .with_request_api_key(api.key)
            .with_request_api_version(*version)
            .with_correlation_id(self.correlation_id)
            .with_client_id(Some(self.client_id.clone()))
            .encode(&mut header, if api.is_flexible(*version) { 2 } else { 1 })
            .map_err(|_| WireError::Unencodable(api.name))?;
        self.unsent.put_i32(i32::try_from(header.len() + body.len()).map_err(|_| WireError::Unencodable(api.name))?);
        self.unsent.put_slice(&header);
        self.unsent.put_slice(body);
        tracing::trace!("sending {} v{version}", api.name);
        Ok(self.correlation_id)
    }

    /// Sends what is queued, and returns when some bytes have arrived. It reads while it writes, because a broker
    /// takes no further request until its response was read. It may be cancelled.
    pub(in crate::input::kafka) async fn transfer(&mut self) -> Result<(), WireError> {
        if self.received.capacity() == self.received.len() {
            self.received.reserve(MIN_READ_BYTES);
        }
        loop {
            tokio::select! {
                biased;
                read = self.reader.read_buf(&mut self.received) => {
                    return if read? == 0 { Err(WireError::Closed) } else { Ok(()) };
                }
                written = self.writer.write_buf(&mut self.unsent), if !self.unsent.is_empty() => {
                    // The read that follows a failed write has the better error, such as a TLS alert.
                    if !written.is_ok_and(|count| count > 0) {
                        self.unsent.clear();
                    }
                }
            }
        }
    }

    /// The correlation id and the rest of the next response, if all of it has arrived.
    pub(in crate::input::kafka) fn next_frame(&mut self) -> Result<Option<(i32, Bytes)>, WireError> {
        let Some(prefix) = self.received.first_chunk() else { return Ok(None) };
        let size = u32::from_be_bytes(*prefix) as usize;
        if size > self.max_response_bytes {
            return Err(WireError::TooLarge { size, limit: self.max_response_bytes });
        }
        if self.received.len() < 4 + size {
            self.received.reserve(4 + size - self.received.len());
            return Ok(None);
        }
        self.received.advance(4);
        let mut frame = self.received.split_to(size).freeze();
        let correlation_id = frame.try_get_i32().map_err(|_| WireError::Unsolicited)?;
        Ok(Some((correlation_id, frame)))
    }

    /// Sends one request and waits for its response. No other request may be in flight.
    pub(in crate::input::kafka) async fn call(
        &mut self,
        request: &Encoded,
        timeout: Duration,
    ) -> Result<Response, WireError> {
        let sent = self.enqueue(request)?;
        let response = async {
            loop {
                match self.next_frame()? {
                    Some((id, frame)) if id == sent => return Response::to(request, frame),
                    Some(_) => return Err(WireError::Unsolicited),
                    None => self.transfer().await?,
                }
            }
        };
        tokio::time::timeout(timeout, response).await.map_err(|_| WireError::Timeout)?
    }
}
