//! What JSON leaves out with `--brief`: fields that are null, usual values, and the inner figures of verdicts. 2,000
//! partitions then take two megabytes, not eight. docs/reference/snapshot-json.md has the same lists.

use serde_json::{Map, Value};

/// The figures behind a verdict, and what other fields of the group repeat.
const INNER: [&str; 9] =
    ["signs", "completeness", "thresholds", "lag_history", "per_minute", "stable", "raw", "frontier", "hash_order"];
/// The fields that a reason keeps. Its text has the figures.
const OF_A_REASON: [&str; 7] = ["rule", "verdict", "severity", "text", "partitions", "topic", "partition"];
/// Numbers that are left out if they are 0. Other zeros matter, such as a lag of 0.
const COUNTS: [&str; 13] = [
    "lost",
    "doubtful",
    "open_transaction",
    "elsewhere",
    "gained",
    "forced_moves",
    "missed",
    "missed_per_hour",
    "bumps",
    "not_listed",
    "taken",
    "dropped",
    "last_commit_error_ms",
];
/// Texts that most rows have.
const USUAL: [(&str, &str); 4] =
    [("severity", "ok"), ("trend", "flat"), ("presence", "stays"), ("certainty", "certain")];
/// Times and forecasts that are left out in these states: there is no lag, or nothing is known.
const NOTHING: [(&str, &str, &[&str]); 3] = [
    ("time_lag", "state", &["none", "unknown"]),
    ("open_for", "state", &["none", "unknown"]),
    ("drains", "drain", &["done", "unknown"]),
];
/// Fields that stay even if they are null, empty or false, because the difference matters.
const TOLD: [&str; 4] = ["subscription", "partitions", "awaits", "lag_waiting"];
/// Objects whose keys are the user's names, not fields. A rack may be called `stable`.
const KEYED_BY_NAME: [&str; 7] = ["racks", "configs", "unnamed", "pending_revocation", "active", "standby", "warmup"];

/// Shortens a group.
pub(super) fn shorten(group: &mut Value) {
    if let Some(group) = group.as_object_mut() {
        share_subscription(group);
        shorten_object(group);
    }
}

fn shorten_object(object: &mut Map<String, Value>) {
    object.retain(|key, value| {
        if INNER.contains(&key.as_str()) {
            return false;
        }
        let told = TOLD.contains(&key.as_str());
        match value {
            Value::Object(inner) if KEYED_BY_NAME.contains(&key.as_str()) => !inner.is_empty(),
            Value::Object(inner) => {
                if key == "states" {
                    inner.retain(|_, count| count != &Value::from(0));
                }
                shorten_object(inner);
                let nothing = NOTHING.iter().find(|(of, ..)| of == key);
                let nothing = nothing.is_some_and(|(_, state, none)| {
                    inner.get(*state).and_then(Value::as_str).is_some_and(|state| none.contains(&state))
                });
                !inner.is_empty() && !nothing
            }
            Value::Array(values) => {
                for inner in values.iter_mut().filter_map(Value::as_object_mut) {
                    if key == "reasons" {
                        inner.retain(|key, _| OF_A_REASON.contains(&key.as_str()));
                    }
                    shorten_object(inner);
                }
                !values.is_empty() || told
            }
            Value::Null | Value::Bool(false) => told,
            Value::Bool(true) => true,
            Value::Number(number) => number.as_u64() != Some(0) || !COUNTS.contains(&key.as_str()),
            Value::String(text) => !USUAL.contains(&(key, text)),
        }
    });
    // A group that is OK needs no reason.
    if object.get("verdict").is_some_and(|verdict| verdict == "OK") && !object.contains_key("severity") {
        object.remove("reasons");
    }
}

/// Removes the group's subscription from the members that share it.
fn share_subscription(group: &mut Map<String, Value>) {
    let Some(shared) = group.remove("subscription").filter(Value::is_array) else { return };
    let members = group.get_mut("members").and_then(Value::as_array_mut);
    for member in members.into_iter().flatten().filter_map(Value::as_object_mut) {
        if member.get("subscription") == Some(&shared) {
            member.remove("subscription");
        }
    }
    group.insert("subscription".to_owned(), shared);
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn what_says_nothing_is_left_out() {
        let mut groups = json!([{
            "group": "g",
            "epoch": null,
            "simple": false,
            "lag": 0,
            "lost": 0,
            "states": { "known": 2, "stale": 0 },
            "verdict": "OK",
            "severity": "ok",
            "reasons": [{ "rule": "caught_up" }],
            "rates": { "written": null },
            "problems": [],
            "subscription": ["t", "u"],
            "members": [
                { "member": "a", "subscription": ["t", "u"], "partitions": null, "awaits": [] },
                { "member": "b", "subscription": ["t", "u"], "partitions": [] },
                { "member": "c", "subscription": null, "drains": { "drain": "in", "ms": 5, "reason": null } },
                { "member": "d", "subscription": [], "drains": { "drain": "unknown", "assumed": false } },
            ],
            "partitions": [{
                "lag": 7,
                "verdict": "LAGGING",
                "severity": "warn",
                "signs": { "moves": true },
                "time_lag": { "state": "known", "ms": 3, "error_ms": 1 },
                "open_for": { "state": "none", "ms": 0 },
                "reasons": [{ "rule": "behind", "text": "behind by 3 s", "threshold_ms": 2, "topic": null }],
            }],
        }]);
        shorten(&mut groups[0]);
        let expected = json!([{
            "group": "g",
            "lag": 0,
            "states": { "known": 2 },
            "verdict": "OK",
            "subscription": ["t", "u"],
            "members": [
                { "member": "a", "partitions": null, "awaits": [] },
                { "member": "b", "partitions": [] },
                { "member": "c", "subscription": null, "drains": { "drain": "in", "ms": 5 } },
                { "member": "d", "subscription": [] },
            ],
            "partitions": [{
                "lag": 7,
                "verdict": "LAGGING",
                "severity": "warn",
                "time_lag": { "state": "known", "ms": 3, "error_ms": 1 },
                "reasons": [{ "rule": "behind", "text": "behind by 3 s" }],
            }],
        }]);
        assert_eq!(groups, expected);
    }

    #[test]
    fn names_are_not_taken_for_fields() {
        let group = json!({
            "metadata": { "topics": [{ "racks": { "stable": 3, "raw": 1 } }] },
            "members": [{ "log": { "pending_revocation": { "signs": [0] } } }],
        });
        let mut short = group.clone();
        shorten(&mut short);
        assert_eq!(short, group);
    }
}
