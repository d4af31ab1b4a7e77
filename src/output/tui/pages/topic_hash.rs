//! What changed the hash of a topic (KIP-1101), for one group or for all, and what goes into the hashes of a group's topics.

use crate::diagnosis::view::GroupView;
use crate::model::Name;
use crate::output::tui::pages::{Entry, detail_metadata};
use crate::output::tui::state::State;
use crate::output::wording::hash_changes::{self, hash, is_hashed};

pub(super) fn entries(state: &State, id: Option<&Name>) -> Vec<Entry> {
    let group = id.and_then(|id| state.view.group(id)).map(AsRef::as_ref);
    let (mut entries, mut hashes) = (Vec::new(), Vec::new());
    for change in hash_changes::changes(&state.view, group, &state.look).list {
        let time = change.time.map_or_default(|wall| state.look.zone.time(wall, state.wall()));
        hashes.extend(change.hashes.into_iter().map(|hashes| Entry::new(time.clone(), hashes)));
        entries.push(Entry::new(time, change.sentence));
    }
    if entries.is_empty() {
        entries.push(Entry::text("Nothing that lagtop knows of."));
    }
    if let Some(group) = group {
        entries.extend(topics(state, group));
        hashes.extend(identifiers(group));
    }
    entries.extend(Entry::section(if group.is_none_or(is_hashed) { "Hashes and ids" } else { "Ids" }, hashes));
    entries
}

fn topics(state: &State, group: &GroupView) -> Vec<Entry> {
    let (title, remark) = if is_hashed(group) {
        ("What goes into its hash", detail_metadata::doubt(state, group))
    } else {
        let remark = "A classic group has no hash. Its clients rejoin when a topic gets more partitions";
        ("Its topics", Some(remark.to_owned()))
    };
    let mut entries = vec![Entry::title(title)];
    entries.extend(remark.map(|remark| Entry::text(format!("{remark}."))));
    let topics = group.metadata.topics.iter();
    entries.extend(topics.map(|topic| Entry::new(topic.name.to_string(), detail_metadata::shape(state, topic))));
    entries
}

/// The figures to compare with a broker's log.
fn identifiers(group: &GroupView) -> Vec<Entry> {
    let metadata = &group.metadata;
    let mut entries = Vec::new();
    if is_hashed(group)
        && let Some(value) = metadata.stored.or(metadata.computed)
    {
        let epoch = metadata.epoch.or(group.epoch).map_or_default(|epoch| format!(", in epoch {epoch}"));
        entries.push(Entry::new("this group", format!("hash {}{epoch}", hash(value))));
    }
    for topic in &metadata.topics {
        entries
            .extend(detail_metadata::identifiers(group, topic).map(|words| Entry::new(topic.name.to_string(), words)));
    }
    entries
}
