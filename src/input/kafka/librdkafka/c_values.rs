//! Copies librdkafka's strings and errors into Rust values.
#![allow(unsafe_code)]

use std::ffi::{CStr, c_char};

use rdkafka::bindings as rd;

use crate::input::kafka::error::CallError;
use crate::model::Name;

/// Copies a C string that librdkafka owns. Returns `None` for NULL.
pub(super) fn name(text: *const c_char) -> Option<Name> {
    if text.is_null() {
        return None;
    }
    // SAFETY: not NULL, and librdkafka's strings are NUL-terminated and live as long as the
    // object that the caller holds.
    Some(Name::from_bytes(unsafe { CStr::from_ptr(text) }.to_bytes()))
}

pub(in crate::input::kafka) fn text_of(code: rd::rd_kafka_resp_err_t) -> Name {
    // SAFETY: takes a plain enum, returns a static string.
    name(unsafe { rd::rd_kafka_err2str(code) }).unwrap_or_default()
}

/// The error of a result object, or `None` if the pointer is NULL or the code means "no error".
pub(super) fn call_error(error: *const rd::rd_kafka_error_t) -> Option<CallError> {
    if error.is_null() {
        return None;
    }
    // SAFETY: not NULL; the object belongs to the event that the caller holds.
    let (code, text) = unsafe { (rd::rd_kafka_error_code(error), rd::rd_kafka_error_string(error)) };
    (code as i32 != 0).then(|| CallError::new(code, name(text)))
}
