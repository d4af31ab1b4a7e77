//! What changed the hash of a topic (KIP-1101), for one group or for all, and what goes into the hashes of a group's topics.

use crate::diagnosis::view::GroupView;
use crate::model::Name;
use crate::output::tui::pages::{Entry, detail_metadata};
use crate::output::tui::state::State;
use crate::output::wording::hash_changes::{self, hash, is_hashed};

pub(super) fn entries(state: &State, id: Option<&Name>) -> Vec<Entry> {
    let group = id.and_then(|id| state.view.group(id)).map(AsRef::as_ref);
    let mut entries = Vec::new();
    for change in hash_changes::changes(&state.view, group, &state.look).list {
        let time = change.time.map_or_default(|wall| state.look.zone.time(wall, state.wall()));
        entries.push(Entry::new(time, change.sentence));
        entries.extend(change.hashes.into_iter().map(|hashes| Entry::new("", hashes)));
    }
    if entries.is_empty() {
        entries.push(Entry::text("Nothing that lagtop knows of."));
    }
    entries.extend(group.into_iter().flat_map(|group| topics(state, group)));
    entries
}

fn topics(state: &State, group: &GroupView) -> Vec<Entry> {
    let metadata = &group.metadata;
    let (title, remark) = if is_hashed(group) {
        let epoch = metadata.epoch.or(group.epoch).map_or_default(|epoch| format!(", in epoch {epoch}"));
        let value = metadata.stored.or(metadata.computed).map(|value| format!(" {}{epoch}", hash(value)));
        (format!("What goes into its hash{}", value.unwrap_or_default()), detail_metadata::doubt(state, group))
    } else {
        let remark = "A classic group has no hash. Its clients rejoin when a topic gets more partitions";
        ("Its topics".to_owned(), Some(remark.to_owned()))
    };
    let mut entries = vec![Entry::title(title)];
    entries.extend(remark.map(|remark| Entry::text(format!("{remark}."))));
    entries.extend(metadata.topics.iter().map(|topic| detail_metadata::of_topic(state, group, topic)));
    entries
}
