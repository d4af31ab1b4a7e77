//! What a consumer's file says about its group, and no API reports.

use std::time::Duration;

use super::translation::{Consumer, Translation};
use crate::assign::program::Program;
use crate::diagnosis::evidence::Reset;
use crate::diagnosis::evidence::limits::rule_book::PropertiesFileGroup;
use crate::model::Name;
use crate::model::frame::order::Isolation;

pub(super) const KEYS: [&str; 3] = ["group.id", "auto.offset.reset", "isolation.level"];

/// Takes the settings out of a file that names a group. None is needed to connect, so a bad one is only a warning.
pub(super) fn extract(file: &mut Translation<'_>, program: Option<&'static Program>) -> Option<Consumer> {
    let [id, reset, isolation] = KEYS;
    let mut lines = Vec::new();
    let id = setting(file, id, &mut lines, |id| Some(Name::new(id)))?;
    let (reset, reset_by_duration) = match setting(file, reset, &mut lines, offset_reset) {
        Some(OffsetReset::Fixed(reset)) => (Some(reset), None),
        Some(OffsetReset::ByDuration(duration)) => (None, Some(duration)),
        None => (None, None),
    };
    let isolation =
        setting(file, isolation, &mut lines, |level| <Isolation as clap::ValueEnum>::from_str(level, true).ok());
    let reads_committed = isolation.map(|level| level == Isolation::ReadCommitted);
    Some(Consumer {
        group: PropertiesFileGroup {
            id,
            auto_offset_reset: reset,
            auto_offset_reset_duration: reset_by_duration,
            reads_committed,
            program,
        },
        lines,
    })
}

#[derive(Debug, PartialEq)]
enum OffsetReset {
    Fixed(Reset),
    ByDuration(Duration),
}

fn offset_reset(value: &str) -> Option<OffsetReset> {
    Some(match &*value.to_lowercase() {
        "earliest" | "smallest" | "beginning" => OffsetReset::Fixed(Reset::Earliest),
        "latest" | "largest" | "end" => OffsetReset::Fixed(Reset::Latest),
        "none" | "error" => OffsetReset::Fixed(Reset::None),
        other => {
            // An ISO 8601 duration, in which Java counts a day as 24 hours.
            let span: jiff::Span = other.strip_prefix("by_duration:")?.parse().ok()?;
            OffsetReset::ByDuration(span.to_duration(jiff::SpanRelativeTo::days_are_24_hours()).ok()?.try_into().ok()?)
        }
    })
}

fn setting<T>(
    file: &mut Translation<'_>,
    key: &str,
    lines: &mut Vec<(String, String)>,
    parse: fn(&str) -> Option<T>,
) -> Option<T> {
    let entry = file.take(key).map_err(|error| file.client.warnings.push(error.to_string())).ok()??;
    let parsed = parse(&entry.value);
    if parsed.is_some() {
        lines.push((format!("{key} = {}", entry.value), file.origin(&entry)));
    } else {
        let warning = file.error(&entry, "lagtop has no equivalent of this value, and assumes its default");
        file.client.warnings.push(warning.to_string());
    }
    parsed
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reset_by_duration_is_read_as_java_reads_it() {
        let expected = OffsetReset::ByDuration(Duration::from_hours(26));
        assert_eq!(offset_reset("by_duration:P1DT2H"), Some(expected));
        for refused in ["by_duration", "by_duration:-PT1H", "by_duration:P1M"] {
            assert_eq!(offset_reset(refused), None, "{refused}");
        }
    }
}
