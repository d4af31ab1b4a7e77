//! What changed the hash of a topic (KIP-1101), for one group or for all. The details have the hash of each topic.

use crate::model::Name;
use crate::tui::pages::{Entry, detail_metadata};
use crate::tui::state::State;
use crate::wording::hash_changes::{self, is_hashed};

pub(super) fn entries(state: &State, id: Option<&Name>) -> Vec<Entry> {
    let group = id.and_then(|id| state.view.group(id)).map(AsRef::as_ref);
    let sentences = hash_changes::changes(&state.view, group, &state.look).sentences;
    let time = |wall: Option<_>| wall.map(|wall| state.look.zone.time(wall, state.wall())).unwrap_or_default();
    let mut entries: Vec<Entry> = sentences.into_iter().map(|(wall, words)| Entry::new(time(wall), words)).collect();
    if entries.is_empty() {
        entries.push(Entry::text("Nothing that lagtop knows of."));
    }
    let remark = group.and_then(|group| {
        let classic = || "A classic group has no hash. Its clients rejoin when a topic gets more partitions".to_owned();
        if is_hashed(group) { detail_metadata::doubt(state, group) } else { Some(classic()) }
    });
    entries.extend(remark.map(|remark| Entry::text(format!("{remark}."))));
    if let Some(group) = group.filter(|group| is_hashed(group)) {
        let metadata = &group.metadata;
        let epoch = metadata.epoch.or(group.epoch).map(|epoch| format!(", in epoch {epoch}")).unwrap_or_default();
        let hash = metadata.stored.or(metadata.computed);
        entries.extend(hash.map(|hash| Entry::text(format!("The hash of its topics is {hash:016x}{epoch}."))));
    }
    entries
}
