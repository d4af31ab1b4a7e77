//! The text of a state file: JSON, with a line for each group. docs/state.md describes it.

use std::collections::BTreeMap;
use std::io::{self, Write};

use serde::Deserialize;
use thiserror::Error;

use crate::health::learned::saved::SavedGroup;
use crate::model::Name;
use crate::monitor::SavedState;

/// It changes only if an older reader would misread the file. Fields that a reader does not know are skipped.
const VERSION: u32 = 1;
/// The most bytes for a group, without its id.
pub(super) const MAX_GROUP_BYTES: usize = 900;

#[derive(Debug, Error)]
pub(super) enum FormatError {
    #[error("it is damaged, or no state file ({0})")]
    Damaged(#[from] serde_json::Error),
    #[error("a newer lagtop wrote it (version {0})")]
    Newer(u32),
}

#[derive(Deserialize)]
struct Head {
    lagtop_state: u32,
}

#[derive(Deserialize)]
struct Version1 {
    cluster_id: Option<Name>,
    groups: BTreeMap<Name, SavedGroup>,
}

pub(super) fn decode(text: &str) -> Result<SavedState, FormatError> {
    let Head { lagtop_state: version } = serde_json::from_str(text)?;
    if version > VERSION {
        return Err(FormatError::Newer(version));
    }
    let Version1 { cluster_id, groups } = serde_json::from_str(text)?;
    Ok(SavedState { cluster_id, groups })
}

pub(super) fn encode<'a>(
    out: &mut impl Write,
    cluster_id: Option<&Name>,
    groups: impl Iterator<Item = (&'a Name, &'a SavedGroup)>,
) -> io::Result<()> {
    write!(out, "{{\"lagtop_state\":{VERSION},\"cluster_id\":{},\"groups\":{{", serde_json::to_string(&cluster_id)?)?;
    for (index, (id, group)) in groups.enumerate() {
        let comma = if index == 0 { "" } else { "," };
        write!(out, "{comma}\n{}:{}", serde_json::to_string(id)?, encode_group(group)?)?;
    }
    writeln!(out, "\n}}}}")
}

/// Leaves out the partitions that are least badly off, until the group fits. Topic names take up to 249 bytes.
fn encode_group(group: &SavedGroup) -> serde_json::Result<String> {
    let mut text = serde_json::to_string(group)?;
    if text.len() > MAX_GROUP_BYTES {
        let mut shorter = group.clone();
        while text.len() > MAX_GROUP_BYTES && shorter.drop_least_important() {
            text = serde_json::to_string(&shorter)?;
        }
    }
    Ok(text)
}
