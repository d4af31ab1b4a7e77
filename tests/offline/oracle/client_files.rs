//! The readers of Java's properties files and of `sasl.jaas.config`.

use std::collections::BTreeMap;

use lagtop::internal::cli::{jaas, java_properties};
use serde_json::{Value, json};

pub(super) fn properties(case: &Value) -> Result<(), String> {
    let text = case["bytes"].as_str().ok_or("no bytes")?;
    // Each character is a byte.
    let bytes: Vec<u8> = text.chars().map(|c| u8::try_from(u32::from(c)).unwrap_or_default()).collect();
    let read = java_properties::read(&bytes).map_err(|error| error.cause);
    let read = read.map(|entries| entries.into_iter().map(|e| (e.key, e.value)).collect::<BTreeMap<_, _>>());
    compare(case, &json!(read.ok()))
}

pub(super) fn jaas(case: &Value) -> Result<(), String> {
    let read = jaas::read(case["text"].as_str().ok_or("no text")?).ok();
    if let Some(login) = read.as_ref().filter(|login| case["module"] != login.module) {
        return Err(format!("module {}", login.module));
    }
    compare(case, &json!(read.map(|login| login.options)))
}

fn compare(case: &Value, read: &Value) -> Result<(), String> {
    if case["expected"] == *read { Ok(()) } else { Err(format!("read {read}")) }
}
