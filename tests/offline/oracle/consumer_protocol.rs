//! Compares ConsumerProtocolSubscription and ConsumerProtocolAssignment, as Java wrote them, with Kafka's own JSON of
//! them.

use lagtop::internal::kafka::{Assignment, Subscription};
use serde_json::Value as Json;

use super::coordinator_records::{as_kafka_writes_it, same, unhex};

/// Checks one line of consumer_protocol.jsonl. The bytes must decode to `decoded`, and no truncated part of them may
/// decode.
pub(super) fn check(case: &Json) -> Result<(), String> {
    let bytes = unhex(&case["hex"])?;
    let kafka = &case["decoded"];
    same("read", &as_kafka_writes_it(decode(case, &bytes)?, kafka)?, kafka)?;
    // Fields of a future version are skipped, so a cut among them goes unnoticed.
    let future = case["kind"] == "future_version";
    for end in 1..bytes.len() {
        match decode(case, &bytes[..end]) {
            // kafka-go's form: version 1 with exactly the fields of version 0.
            Ok(_) if case["type"] == "ConsumerProtocolSubscription" && case["version"] == 1 => {
                let as_version_0 = |end: usize| Subscription::decode(&[&[0, 0], &bytes[2..end]].concat());
                if as_version_0(end).is_err() || as_version_0(end - 1).is_ok() {
                    return Err(format!("cut at {end} decodes, and is not the end of the user data"));
                }
            }
            Ok(read) if !future => return Err(format!("cut at {end} reads as {read}")),
            Ok(read) => same("cut", &as_kafka_writes_it(read, kafka)?, kafka)?,
            Err(_) => {}
        }
    }
    for i in 0..bytes.len() {
        let mut bytes = bytes.clone();
        bytes[i] = !bytes[i];
        let _ = decode(case, &bytes);
    }
    Ok(())
}

fn decode(case: &Json, bytes: &[u8]) -> Result<Json, String> {
    match case["type"].as_str() {
        Some("ConsumerProtocolSubscription") => {
            let read = Subscription::decode(bytes).map_err(|e| e.to_string())?;
            serde_json::to_value(read).map_err(|e| e.to_string())
        }
        Some("ConsumerProtocolAssignment") => {
            let read = Assignment::decode(bytes).map_err(|e| e.to_string())?;
            serde_json::to_value(read).map_err(|e| e.to_string())
        }
        other => Err(format!("type {other:?}")),
    }
}
