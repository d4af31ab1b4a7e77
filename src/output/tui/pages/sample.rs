//! The page with the sample of a partition's records.

use std::time::Duration;

use super::Entry;
use crate::model::Name;
use crate::output::tui::keymap::Command;
use crate::output::tui::state::State;
use crate::output::wording::sample::{Section, sections};

/// A collector that is replaced forgets its orders.
const TIMEOUT: Duration = Duration::from_secs(30);

pub(super) fn entries(state: &State, group: &Name) -> Vec<Entry> {
    let Some(ordered) = &state.sample else { return Vec::new() };
    let Some(sample) = &ordered.answer else {
        let (topic, partition) = (&ordered.request.topic, ordered.request.partition);
        return vec![Entry::text(if state.now < ordered.at + TIMEOUT {
            format!("Reading the newest records of {topic}-{partition}…")
        } else {
            format!("There was no answer for {topic}-{partition}. {} asks again.", state.keymap.key(Command::Sample))
        })];
    };
    let of_section = |Section { title, sentence, pairs }| {
        let pairs = pairs.into_iter().map(|(label, text)| Entry::Pair(label, text));
        [Entry::Title(title)].into_iter().chain(sentence.map(Entry::Text)).chain(pairs)
    };
    sections(sample, state.group(group), state.wall(), &state.look.zone).into_iter().flat_map(of_section).collect()
}
