//! The settings as a Java client logs them at its start, below `ConsumerConfig values:`. They look like properties, but
//! the values are printed objects.

use super::java_properties::{Entry, Malformed};

/// The log always has the brokers, and prints them as a list. An IPv6 address ends with its port.
pub(super) fn is_logged(entries: &[Entry]) -> bool {
    entries.iter().any(|entry| entry.key == "bootstrap.servers" && items(&entry.value).is_some())
}

/// The properties that would give these settings.
pub(super) fn as_properties(mut entries: Vec<Entry>) -> Result<Vec<Entry>, Malformed> {
    if let Some(hidden) = entries.iter().find(|entry| entry.value.trim() == "[hidden]") {
        return Err(Malformed {
            line: hidden.line,
            cause: "Java's log hides this secret: write it in place of [hidden]",
        });
    }
    entries.retain(|entry| entry.value.trim() != "null" && !entry.value.trim().ends_with("Config values:"));
    for entry in &mut entries {
        let without_class = |item: &str| item.strip_prefix("class ").unwrap_or(item).to_owned();
        let list = items(&entry.value).map(|items| items.map(without_class).collect::<Vec<_>>().join(","));
        entry.value = list.unwrap_or_else(|| without_class(&entry.value));
    }
    Ok(entries)
}

/// The items of `[a, b]`.
fn items(value: &str) -> Option<impl Iterator<Item = &str>> {
    Some(value.trim().strip_prefix('[')?.strip_suffix(']')?.split(',').map(str::trim))
}
