//! What a consumer's file says about its group, and no API reports.

use super::translation::{Consumer, Translation};
use crate::frame::order::Isolation;
use crate::health::Reset;
use crate::health::rule_book::OwnGroup;
use crate::model::Name;

pub(super) const KEYS: [&str; 3] = ["group.id", "auto.offset.reset", "isolation.level"];

/// Takes the settings out of a file that names a group. None is needed to connect, so a bad one is only a warning.
pub(super) fn extract(file: &mut Translation<'_>) -> Option<Consumer> {
    let [id, reset, isolation] = KEYS;
    let mut lines = Vec::new();
    let id = setting(file, id, &mut lines, |id| Some(Name::new(id)))?;
    let reset = setting(file, reset, &mut lines, |reset| match &*reset.to_lowercase() {
        "earliest" | "smallest" | "beginning" => Some(Reset::Earliest),
        "latest" | "largest" | "end" => Some(Reset::Latest),
        "none" | "error" => Some(Reset::None),
        _ => None,
    });
    let isolation =
        setting(file, isolation, &mut lines, |level| <Isolation as clap::ValueEnum>::from_str(level, true).ok());
    let reads_committed = isolation.map(|level| level == Isolation::ReadCommitted);
    Some(Consumer { group: OwnGroup { id, reset, reads_committed }, lines })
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
