//! What the shape of a group id shows: that a tool generated it, or that each deployment gets a new one.

use uuid::Uuid;
use uuid::fmt::Hyphenated;

use super::Name;

/// How the group ids begin that tools generate for one run.
const THROWAWAY_PREFIXES: [&str; 5] =
    ["console-consumer-", "perf-consumer-", "spark-kafka-source-", "spark-kafka-relation-", "anonymous."];

/// Whether a tool generated this group id, so that no consumer will come back to it.
pub(crate) fn is_throwaway(group: &Name) -> bool {
    throwaway_prefix(group).is_some()
}

/// How the ids of the tool begin that generated this one. With a number after it, that is another such id.
pub(crate) fn throwaway_prefix(group: &Name) -> Option<&'static str> {
    let id = group.raw();
    let generated = |rest: &str| {
        let first = rest.split('-').next().unwrap_or_default();
        !first.is_empty() && first.bytes().all(|byte| byte.is_ascii_hexdigit())
    };
    let is_transient_query = id.starts_with("_confluent-ksql-") && id.contains("transient_");
    let of_tool = THROWAWAY_PREFIXES.into_iter().find(|prefix| id.strip_prefix(prefix).is_some_and(generated));
    of_tool.or(is_transient_query.then_some("_confluent-ksql-transient_"))
}

/// The parts of a group id before and after its UUID, if it has one.
pub(crate) fn around_uuid(group: &Name) -> Option<(&str, &str)> {
    let id = group.raw();
    let is_uuid = |text: &[u8]| text[8] == b'-' && Uuid::try_parse_ascii(text).is_ok();
    let start = id.as_bytes().windows(Hyphenated::LENGTH).position(is_uuid)?;
    Some((&id[..start], &id[start + Hyphenated::LENGTH..]))
}
