//! Details of a group's metadata (KIP-1101): the computed hash beside the stored one, warnings about racks, and each change.

use crate::diagnosis::view::{Consequence, Explanation, GroupView, HashState, MetadataChange, Outcome, TopicMetadata};
use crate::model::{Name, Presence, print_id};
use crate::output::tui::pages::Entry;
use crate::output::tui::state::State;
use crate::output::wording::figures::{and_more, duration, plural};
use crate::output::wording::hash_changes::{hash, is_hashed};

/// The most partitions or brokers that a warning names.
const NAMED: usize = 8;

pub(super) fn of_group(state: &State, group: &GroupView) -> Vec<Entry> {
    let metadata = &*group.metadata;
    if metadata.topics.is_empty() {
        return Vec::new();
    }
    let mut entries: Vec<Entry> =
        comparison(state, group).map(|words| Entry::new("group hash", words)).into_iter().collect();
    entries.extend(
        metadata.topics.iter().flat_map(|topic| rack_warnings(topic)).map(|warning| Entry::new("racks", warning)),
    );
    entries.extend(metadata.far.iter().map(|far| {
        let partitions = plural(far.held, "partition");
        let words = format!(
            "{} is in rack {}, and {} of its {partitions} have no replica there",
            far.member, far.rack, far.far
        );
        Entry::new("racks", words)
    }));
    entries.extend(metadata.changes.iter().map(|outcome| change(state, group, outcome)));
    Entry::section("Topics", entries)
}

/// A topic's partitions and racks, and when they last changed.
pub(super) fn shape(state: &State, topic: &TopicMetadata) -> String {
    let shape = match topic.presence {
        Presence::Gone if topic.changed.is_some() => "deleted".to_owned(),
        Presence::Gone => "deleted, or never created".to_owned(),
        _ => format!("{}; replicas: {}", plural(topic.partitions, "partition"), where_it_is(state, topic)),
    };
    shape
        + &topic.changed.as_ref().map_or_default(|change| format!("; changed {} ago", duration(state.since(change.at))))
}

/// A topic's id, and its hash if the group has one.
pub(super) fn identifiers(group: &GroupView, topic: &TopicMetadata) -> Option<String> {
    if topic.presence == Presence::Gone {
        return None;
    }
    let mut words = Vec::from_iter(topic.id.map(|id| format!("id {}", print_id(id))));
    if is_hashed(group) {
        words.extend(topic.hash.map(|value| format!("hash {}", hash(value))));
    }
    (!words.is_empty()).then(|| words.join("; "))
}

/// Replicas that share one rack, and brokers whose rack is uncertain.
fn rack_warnings(topic: &TopicMetadata) -> Vec<String> {
    let list = |numbers: Vec<i32>| {
        let named: Vec<String> = numbers.iter().take(NAMED).map(i32::to_string).collect();
        format!("{}{}", named.join(", "), and_more(numbers.len() - named.len()))
    };
    let name = &topic.name;
    let shared = (!topic.one_rack.is_empty()).then(|| {
        let partitions = plural(topic.one_rack.len(), "partition");
        format!("{name}: all replicas of {partitions} share one rack: {}", list(topic.one_rack.clone()))
    });
    let uncertain = [
        (&topic.last_seen, "is not visible now; showing its last known rack"),
        (&topic.unknown, "was never seen; its rack is unknown, so the hash is unconfirmed"),
        (&topic.inferred, "was never seen; its rack was derived from the stored hash"),
    ];
    let uncertain = uncertain.into_iter().filter(|(brokers, _)| !brokers.is_empty());
    let uncertain =
        uncertain.map(|(ids, words)| format!("{name}: broker {} {words}", list(ids.iter().copied().collect())));
    shared.into_iter().chain(uncertain).collect()
}

/// What changed, the topic's hash before and after, and what the group made of it.
fn change(state: &State, group: &GroupView, Outcome { change, consequence }: &Outcome) -> Entry {
    let time =
        change.wall.map_or_else(|| duration(state.since(change.at)), |wall| state.look.zone.time(wall, state.wall()));
    let hashes = if is_hashed(group) { change.hash } else { None };
    let hashes =
        hashes.map(|(before, after)| format!("hash {} {} {}", hash(before), state.look.glyphs().to, hash(after)));
    let words =
        [Some(format!("{}: {}", change.what.subject(), change.what)), hashes, became(state, *consequence, change)];
    Entry::new(time, words.into_iter().flatten().collect::<Vec<_>>().join("; "))
}

/// The comparison of the computed hash with the stored one, in words. `None` for a group without a hash.
fn comparison(state: &State, group: &GroupView) -> Option<String> {
    let metadata = &*group.metadata;
    let [computed, stored] =
        [metadata.computed, metadata.stored].map(|value| value.map_or_else(|| "-".to_owned(), hash));
    let epoch = metadata.epoch.map_or_else(String::new, |epoch| format!(" in epoch {epoch}"));
    let figures = match metadata.state {
        HashState::NotUsed => return None,
        HashState::Equal => return Some(format!("{stored}, as stored{epoch} and as computed")),
        _ => format!("stored {stored}{epoch}, computed {computed}"),
    };
    Some(doubt(state, group).into_iter().fold(figures, |figures, doubt| format!("{figures}. {doubt}")))
}

/// Why the hash that lagtop computes is not known to be the coordinator's.
pub(super) fn doubt(state: &State, group: &GroupView) -> Option<String> {
    let ago = |since| duration(state.since(since));
    Some(match &group.metadata.state {
        HashState::NotUsed | HashState::Equal => return None,
        HashState::Pending { since } => {
            format!("The hash changed {} ago, and the group has no new epoch yet", ago(*since))
        }
        HashState::Behind { since } => {
            format!("The coordinator stored a new hash {} ago; lagtop reads topics and racks again", ago(*since))
        }
        HashState::Different { since, reason } => {
            let why = match reason {
                Explanation::None => "nothing that clients can see explains it".to_owned(),
                Explanation::Without(topic) => format!("the stored one leaves out topic {topic}"),
                Explanation::Before(topic) => format!("the stored one is from before the last change of {topic}"),
            };
            format!("The stored hash has differed from the computed one for {}: {why}", ago(*since))
        }
        HashState::Unconfirmed { brokers } => {
            let brokers: Vec<String> = brokers.iter().map(i32::to_string).collect();
            format!("The hash is unconfirmed: the rack of broker {} is unknown", brokers.join(", "))
        }
        HashState::NotStored => "No hash is stored: the broker is older than 4.1, or there were no topics".to_owned(),
        HashState::NoLog => "The stored hash is unknown: that needs READ on __consumer_offsets".to_owned(),
        HashState::NotKnown(why) => format!("The hash is unknown: {why}"),
    })
}

/// The effect of a change on a group, in words.
fn became(state: &State, consequence: Consequence, change: &MetadataChange) -> Option<String> {
    let arrow = state.look.glyphs().to;
    Some(match consequence {
        Consequence::None => return None,
        Consequence::WouldBump => "would get a new epoch".to_owned(),
        Consequence::Pending => format!("epoch not bumped yet after {}", duration(state.since(change.at))),
        Consequence::Bumped { from, to, after: Some(after) } => {
            format!("epoch {from} {arrow} {to} after {}", duration(after))
        }
        Consequence::Bumped { from, to, after: None } => format!("epoch {from} {arrow} {to}, seen before the change"),
        Consequence::Undone => "undone before the epoch changed".to_owned(),
        Consequence::Rejoins => "clients rejoin when they see it".to_owned(),
        Consequence::Unconfirmed => "depends on an unknown rack".to_owned(),
    })
}

/// The replicas by rack, or why they are unknown.
fn where_it_is(state: &State, topic: &TopicMetadata) -> String {
    if topic.presence != Presence::Present {
        return "not read".to_owned();
    }
    let rack = |(rack, replicas): &(Option<Name>, usize)| match rack {
        Some(rack) => format!("{replicas} in rack {}", state.look.name(rack, 16)),
        None => format!("{replicas} without a rack"),
    };
    topic.racks.iter().map(rack).collect::<Vec<_>>().join(", ")
}
