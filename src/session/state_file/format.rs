//! The text of a state file: JSON, with a line for each group. The file's object is a [`Section`] with the version in
//! `lagtop_state`, and `others` lists the sections of other clusters and other `--topic` patterns.

use std::collections::BTreeMap;
use std::io::{self, Write};

use serde::Deserialize;
use thiserror::Error;

use crate::diagnosis::evidence::learned::saved::SavedGroup;
use crate::model::Name;

/// It changes only if an older reader would misread the file. Fields that a reader does not know are skipped.
const VERSION: u32 = 1;
/// The most bytes for a group, without its id, its ledger and the further topics of its incident.
pub(super) const MAX_GROUP_BYTES: usize = 900;

#[derive(Debug, Error)]
pub(super) enum FormatError {
    #[error("it is damaged ({0})")]
    Damaged(#[from] serde_json::Error),
    /// Some file systems leave that after a loss of power.
    #[error("it is damaged (all its bytes are zero)")]
    Zeroed,
    #[error("a newer lagtop wrote it (version {0})")]
    Newer(u32),
}

#[derive(Deserialize)]
struct Head {
    lagtop_state: u32,
}

/// What the runs on one cluster have saved. A run with `--topic` reads only a part of each group, so each such selection
/// has a section of its own, and replaces no entry of a whole group.
#[derive(Debug, Clone, Default, PartialEq, Deserialize)]
pub(super) struct Section {
    pub cluster_id: Option<Name>,
    #[serde(default)]
    pub topics: Vec<String>,
    pub groups: BTreeMap<Name, SavedGroup>,
}

/// The first section is the file's own object, where release 0.5.0 reads it.
#[derive(Deserialize)]
struct Others {
    #[serde(default)]
    others: Vec<Section>,
}

/// Whether the text is meant to be a state file, however damaged.
pub(super) fn is_state(text: &str) -> bool {
    text.trim_start().starts_with('{') && text.contains("\"lagtop_state\"")
}

pub(super) fn decode(text: &str) -> Result<Vec<Section>, FormatError> {
    let text = without_trailing_commas(text);
    let Head { lagtop_state: version } = serde_json::from_str(&text)?;
    if version > VERSION {
        return Err(FormatError::Newer(version));
    }
    let Others { mut others } = serde_json::from_str(&text)?;
    others.insert(0, serde_json::from_str(&text)?);
    Ok(others)
}

/// Deleting the line of the last group leaves a comma on the line before it.
fn without_trailing_commas(text: &str) -> String {
    let mut clean = String::with_capacity(text.len());
    for line in text.split_inclusive('\n') {
        if line.trim_start().starts_with('}')
            && let Some(before) = clean.trim_end().strip_suffix(',')
        {
            clean.remove(before.len());
        }
        clean.push_str(line);
    }
    clean
}

pub(super) fn encode(out: &mut impl Write, first: &Section, others: &[Section]) -> io::Result<()> {
    write!(out, "{{\"lagtop_state\":{VERSION},")?;
    encode_fields(out, first)?;
    for (index, section) in others.iter().enumerate() {
        write!(out, "{}{{", if index == 0 { ",\"others\":[" } else { "}," })?;
        encode_fields(out, section)?;
    }
    writeln!(out, "{}}}", if others.is_empty() { "" } else { "}]" })
}

fn encode_fields(out: &mut impl Write, Section { cluster_id, topics, groups }: &Section) -> io::Result<()> {
    write!(out, "\"cluster_id\":{},", serde_json::to_string(cluster_id)?)?;
    if !topics.is_empty() {
        write!(out, "\"topics\":{},", serde_json::to_string(topics)?)?;
    }
    write!(out, "\"groups\":{{")?;
    for (index, (id, group)) in groups.iter().enumerate() {
        let comma = if index == 0 { "" } else { "," };
        write!(out, "{comma}\n{}:{}", serde_json::to_string(id)?, encode_group(group)?)?;
    }
    write!(out, "\n}}")
}

/// Leaves out the partitions that are least badly off, until the group fits. Topic names take up to 249 bytes.
fn encode_group(group: &SavedGroup) -> serde_json::Result<String> {
    let mut text = serde_json::to_string(group)?;
    if text.len() > MAX_GROUP_BYTES {
        let mut shorter = group.clone();
        let ledger = std::mem::take(&mut shorter.ledger);
        // A run with `--topic` inherits the incident only through a partition of that topic.
        let of_other_topics = shorter.take_worst_of_each_other_topic();
        while serde_json::to_string(&shorter)?.len() > MAX_GROUP_BYTES && shorter.drop_least_important_detail() {}
        let after_worst = shorter.partitions.len().min(1);
        shorter.partitions.splice(after_worst..after_worst, of_other_topics);
        text = serde_json::to_string(&shorter.with_ledger(ledger))?;
    }
    Ok(text)
}
