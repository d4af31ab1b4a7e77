//! What the rdkafka crate cannot configure: the broker map, paced reconnects, and tokens with SASL extensions. With
//! these, librdkafka connects as the native client does.
#![allow(unsafe_code)]

use std::ffi::{CStr, CString, c_char, c_int, c_void};
use std::sync::Arc;
use std::time::Duration;

use libc::addrinfo;
use rdkafka::bindings as rd;
use rdkafka::config::RDKafkaLogLevel;
use rdkafka::consumer::{BaseConsumer, Consumer, ConsumerContext};
use secrecy::ExposeSecret;

use super::resolver::Resolver;
use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::connecting::connect_error::ConnectError;
use crate::input::kafka::connecting::token::{Token, TokenError, Tokens};

/// How often a client checks for a newer token.
const TOKEN_CHECK_INTERVAL: Duration = Duration::from_millis(500);

type Resolve =
    unsafe extern "C" fn(*const c_char, *const c_char, *const addrinfo, *mut *mut addrinfo, *mut c_void) -> c_int;

// A public function of librdkafka that its crate does not expose.
unsafe extern "C" {
    fn rd_kafka_conf_set_resolve_cb(conf: *mut rd::rd_kafka_conf_t, resolve: Resolve);
}

/// Makes a client resolve addresses through the resolver of its context, and then gives it its bootstrap servers.
/// It must have been created without any.
pub(super) fn bootstrap_through_resolver<C: ConsumerContext + AsRef<Resolver> + 'static>(
    consumer: &Arc<BaseConsumer<C>>,
    servers: &[Address],
) -> Result<(), ConnectError> {
    let servers: Vec<String> = servers.iter().map(Address::to_string).collect();
    let servers = CString::new(servers.join(",")).map_err(ConnectError::client)?;
    let context: &C = consumer.client().context();
    context.as_ref().attach(consumer);
    let handle = consumer.client().native_ptr();
    // SAFETY: the handle is alive, and its configuration is ordinary heap memory. Only a thread that connects reads
    // the callback, and none has an address before `rd_kafka_brokers_add`, which copies its argument.
    unsafe {
        rd_kafka_conf_set_resolve_cb(rd::rd_kafka_conf(handle).cast_mut(), resolve::<C>);
        rd::rd_kafka_brokers_add(handle, servers.as_ptr());
    }
    Ok(())
}

/// `getaddrinfo` for the mapped address. librdkafka calls it without host and port to free a result.
unsafe extern "C" fn resolve<C: AsRef<Resolver>>(
    host: *const c_char,
    port: *const c_char,
    hints: *const addrinfo,
    result: *mut *mut addrinfo,
    context: *mut c_void,
) -> c_int {
    // SAFETY: librdkafka passes the arguments of `getaddrinfo`. rdkafka sets the opaque pointer to the client's
    // context, which outlives the client's threads.
    unsafe {
        if host.is_null() {
            libc::freeaddrinfo(*result);
            return 0;
        }
        let number = if port.is_null() { None } else { CStr::from_ptr(port).to_string_lossy().parse().ok() };
        let Some(number) = number else { return libc::getaddrinfo(host, port, hints, result) };
        let advertised = Address::new(&CStr::from_ptr(host).to_string_lossy(), number);
        let Some(reachable) = (*context.cast::<C>()).as_ref().resolve(&advertised) else { return libc::EAI_AGAIN };
        match (CString::new(reachable.host.raw()), CString::new(reachable.port.to_string())) {
            (Ok(host), Ok(port)) => libc::getaddrinfo(host.as_ptr(), port.as_ptr(), hints, result),
            _ => libc::EAI_NONAME,
        }
    }
}

/// Sends the log of a client that is polled through librdkafka's C API to its context, as rdkafka's own poll does.
pub(super) fn forward_log<C: ConsumerContext>(consumer: &BaseConsumer<C>) {
    // SAFETY: the handle is alive, and its configuration is ordinary heap memory. The log is queued, so only the thread
    // that polls reads the callback, and that is this one.
    unsafe {
        rd::rd_kafka_conf_set_log_cb(rd::rd_kafka_conf(consumer.client().native_ptr()).cast_mut(), Some(log::<C>));
    }
}

unsafe extern "C" fn log<C: ConsumerContext>(
    handle: *const rd::rd_kafka_t,
    level: c_int,
    facility: *const c_char,
    message: *const c_char,
) {
    let level = match level {
        ..=3 => RDKafkaLogLevel::Error,
        4 => RDKafkaLogLevel::Warning,
        5 | 6 => RDKafkaLogLevel::Info,
        _ => RDKafkaLogLevel::Debug,
    };
    // SAFETY: librdkafka passes the live handle and two C strings. rdkafka sets the opaque pointer to the client's context.
    unsafe {
        let [facility, message] = [facility, message].map(|text| CStr::from_ptr(text).to_string_lossy());
        (*rd::rd_kafka_opaque(handle).cast::<C>()).log(level, &facility, &message);
    }
}

/// Gives a client each new token, until the client is dropped. rdkafka's own refresh cannot send extensions.
pub(super) fn supply_tokens<C: ConsumerContext + 'static>(
    consumer: &Arc<BaseConsumer<C>>,
    tokens: Arc<Tokens>,
    extensions: Vec<(String, String)>,
) -> Result<(), ConnectError> {
    let extensions = extensions.into_iter().flat_map(<[String; 2]>::from).map(CString::new);
    let extensions = extensions.collect::<Result<Vec<_>, _>>().map_err(ConnectError::client)?;
    let client = Arc::downgrade(consumer);
    let supply = move || {
        let mut supplied = None;
        while client.strong_count() > 0 {
            let token = tokens.get();
            let version = Some(token.clone());
            if let Some(consumer) = client.upgrade().filter(|_| version != supplied) {
                supplied = version;
                if let Err(error) = token.and_then(|token| set_token(&consumer, &token, &extensions)) {
                    let text = CString::new(error.to_string()).unwrap_or_default();
                    // SAFETY: the handle is alive, and the call copies the text.
                    unsafe {
                        rd::rd_kafka_oauthbearer_set_token_failure(consumer.client().native_ptr(), text.as_ptr())
                    };
                }
            }
            std::thread::sleep(TOKEN_CHECK_INTERVAL);
        }
    };
    std::thread::Builder::new().name("kafka-token".into()).spawn(supply).map(drop).map_err(ConnectError::client)
}

/// `extensions` has keys and values in turn.
fn set_token<C: ConsumerContext>(
    consumer: &BaseConsumer<C>,
    token: &Token,
    extensions: &[CString],
) -> Result<(), TokenError> {
    let c_string = |text: &str| CString::new(text).map_err(|_| TokenError::Malformed);
    let (text, principal) = (c_string(token.text.expose_secret())?, c_string(&token.principal)?);
    let mut extensions: Vec<_> = extensions.iter().map(|part| part.as_ptr()).collect();
    // librdkafka's message may quote the token, so it is not passed on.
    let mut message = [0; 256];
    // SAFETY: the handle is alive, both arrays have the given lengths, and the call copies all strings.
    let code = unsafe {
        rd::rd_kafka_oauthbearer_set_token(
            consumer.client().native_ptr(),
            text.as_ptr(),
            // librdkafka converts it to microseconds.
            token.expires_at.0.min(i64::MAX / 1000),
            principal.as_ptr(),
            extensions.as_mut_ptr(),
            extensions.len(),
            message.as_mut_ptr(),
            message.len(),
        )
    };
    if code as i32 == 0 { Ok(()) } else { Err(TokenError::Malformed) }
}
