//! What a change of topics or brokers would do to the groups, before it is made.
//!
//! Kafka chooses topic ids and the replicas of new partitions at random, so the value of the new hash is not always
//! known.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use regex::bytes::RegexBuilder;
use uuid::Uuid;

use super::brokers::{BrokerState, Brokers};
use super::changes::{Change, Effect, Observation, PartitionState, RackCause, TopicChange, TopicState, changes};
use super::edit::{Count, Edit, Replicas, partition};
use super::{group_hash, has_hash, topic_hash};
use crate::model::figures::{count, plural};
use crate::model::{GroupKind, Name};

/// What a metadata change needs to know about a group.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Reader {
    pub group: Name,
    pub kind: GroupKind,
    /// The number of members; `None` if it is not known.
    pub members: Option<usize>,
    /// Records behind; `None` if that is not known.
    pub lag: Option<u128>,
    /// The topics that it subscribes to.
    pub topics: BTreeSet<Name>,
    /// Its subscription is not known, and `topics` are those that it reads.
    pub assumed: bool,
    /// The regexes that its members subscribe to, if the coordinator knows them (KIP-848).
    pub patterns: BTreeSet<Name>,
    /// Whether a member has a rack.
    pub has_racks: bool,
}

/// What some changes would do.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Foresight {
    /// The changes of topics that follow.
    pub changes: Vec<Change>,
    /// The groups that read one of these topics. Those that would rebalance come first.
    pub groups: Vec<Foreseen>,
    /// How many groups read none of them.
    pub others: usize,
    /// How many of those may still subscribe to a created topic, by a regex that is not recorded.
    pub by_regex: usize,
}

/// What some changes would do to a group.
#[derive(Debug, Clone, PartialEq)]
pub struct Foreseen {
    pub reader: Reader,
    /// The changed topics that it reads.
    pub topics: Vec<Name>,
    pub impact: Impact,
    /// The group hash before and after; `None` if it is not known, or if the group has none.
    pub hash: (Option<i64>, Option<i64>),
}

/// What some changes would do to a group.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Impact {
    /// The group hash changes, so the coordinator bumps the group epoch and computes a new target assignment.
    NewEpoch,
    /// The clients of a classic group rejoin when they see the new partition count.
    Rejoins,
    /// The group hash changes with the next change of the topic. Unregistering a broker changes no topic.
    Later,
    /// It depends on something that cannot be seen.
    Unsure(&'static str),
    /// No rebalance, for this reason.
    None(String),
}

/// Why a question has no answer.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum EditError {
    #[error("no topic {0} among those that these groups read")]
    NoSuchTopic(Name),
    #[error("topic {0} already exists")]
    Exists(Name),
    #[error("topic {topic} has {count} partitions, the first is {topic}-0")]
    NoSuchPartition { topic: Name, count: usize },
    #[error("topic {topic} already has {count} partitions, and Kafka cannot remove any")]
    Fewer { topic: Name, count: usize },
    #[error("no broker {broker}; {}", those(.known))]
    NoSuchBroker { broker: i32, known: Vec<i32> },
    #[error("broker {broker} has no replica of {what}")]
    NoReplica { broker: i32, what: Name },
    #[error("broker {broker} already has a replica of {topic}-{partition}")]
    HasReplica { broker: i32, topic: Name, partition: usize },
}

/// The brokers that there are, in words.
fn those(known: &[i32]) -> String {
    if known.is_empty() {
        return "the file has racks, and no brokers".to_owned();
    }
    format!("the brokers are {}", known.iter().map(i32::to_string).collect::<Vec<_>>().join(", "))
}

/// Stands for a broker whose rack is not known, because Kafka may choose any.
const ANY: i32 = i32::MIN;

/// What these changes would do to these groups.
///
/// # Errors
/// If a change makes no sense for these topics and brokers.
pub fn foresee(
    now: &Observation,
    readers: impl IntoIterator<Item = Reader>,
    edits: &[Edit],
) -> Result<Foresight, EditError> {
    let mut before = now.clone();
    let created: BTreeSet<&Name> = edits
        .iter()
        .filter_map(|edit| if let Edit::Create { topic, .. } = edit { Some(topic) } else { None })
        .collect();
    for topic in &created {
        before.topics.entry((*topic).clone()).or_insert(None);
    }
    let mut after = before.clone();
    for edit in edits {
        apply(&mut after, edit)?;
    }
    // In-sync replicas follow the replicas, and what happens to brokers shows in their topics.
    let of_topic = |change: &Change| matches!(change, Change::Topic { change, .. } if !matches!(change, TopicChange::InSync { .. }));
    let changes: Vec<Change> = changes(&before, &after).into_iter().filter(of_topic).collect();
    let mut topics: BTreeMap<&Name, Vec<&TopicChange>> = BTreeMap::new();
    for change in &changes {
        if let Change::Topic { topic, change } = change {
            topics.entry(topic).or_default().push(change);
        }
    }
    let what_if = WhatIf { before: &before, after: &after, topics, created };
    let (mut groups, mut others, mut by_regex) = (Vec::new(), 0, 0);
    for reader in readers {
        let hidden = reader.members != Some(0) && (reader.kind == GroupKind::Classic || reader.assumed);
        let unseen = !what_if.created.is_empty() && hidden;
        if let Some(foreseen) = what_if.foreseen(reader) {
            groups.push(foreseen);
        } else {
            (others, by_regex) = (others + 1, by_regex + usize::from(unseen));
        }
    }
    groups.sort_by(|a, b| {
        let key = |one: &Foreseen| (one.impact.order(), std::cmp::Reverse(one.reader.lag));
        key(a).cmp(&key(b)).then_with(|| a.reader.group.cmp(&b.reader.group))
    });
    Ok(Foresight { changes, groups, others, by_regex })
}

struct WhatIf<'a> {
    before: &'a Observation,
    after: &'a Observation,
    topics: BTreeMap<&'a Name, Vec<&'a TopicChange>>,
    created: BTreeSet<&'a Name>,
}

impl WhatIf<'_> {
    /// What the changes would do to this group; `None` if it reads none of the topics.
    fn foreseen(&self, reader: Reader) -> Option<Foreseen> {
        let mut after = reader.topics.clone();
        let mut unreadable = false;
        for pattern in &reader.patterns {
            match matcher(pattern) {
                Some(matches) => after.extend(self.created.iter().copied().filter(|topic| matches(topic)).cloned()),
                None => unreadable |= !self.created.is_empty(),
            }
        }
        let topics: Vec<Name> = after.iter().filter(|topic| self.topics.contains_key(topic)).cloned().collect();
        if topics.is_empty() && !unreadable {
            return None;
        }
        let of_topics = topics.iter().filter_map(|topic| self.topics.get(topic));
        let mut impact = match has_hash(&reader.kind) {
            Some(true) => {
                let strongest = of_topics.map(|changes| of_hash(changes)).min_by_key(Impact::order);
                strongest.unwrap_or(Impact::None(String::new()))
            }
            Some(false) => of_clients(&of_topics.flatten().copied().collect::<Vec<_>>(), reader.has_racks),
            None => Impact::Unsure("its type is unknown"),
        };
        if reader.members == Some(0) {
            impact = Impact::None("it has no members".to_owned());
        }
        if unreadable && !impact.is_certain() {
            impact = Impact::Unsure("lagtop cannot read its regex");
        }
        let hashed = has_hash(&reader.kind) == Some(true) && !reader.assumed;
        let hash = |of: &Observation, topics| hashed.then(|| of.group_hash(topics)).flatten();
        let hash = (hash(self.before, &reader.topics), hash(self.after, &after));
        Some(Foreseen { reader, topics, impact, hash })
    }
}

/// What the changes of one topic would do to the groups that have its hash.
fn of_hash(changes: &[&TopicChange]) -> Impact {
    let unregistered = |change: &TopicChange| {
        let only =
            |causes: &BTreeSet<RackCause>| causes.iter().all(|cause| matches!(cause, RackCause::Unregistered { .. }));
        matches!(change, TopicChange::Racks { causes, .. } if only(causes))
    };
    let effects = || changes.iter().map(|change| change.effect());
    if effects().any(|effect| effect == Effect::ChangesHash) {
        let later = changes.iter().all(|change| unregistered(change));
        return if later { Impact::Later } else { Impact::NewEpoch };
    }
    if effects().any(|effect| effect == Effect::Unconfirmed) {
        return Impact::Unsure("the rack of a broker is unknown");
    }
    Impact::None(changes.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))
}

/// What the changes of its topics would do to a classic group, where the clients decide.
fn of_clients(changes: &[&TopicChange], has_racks: bool) -> Impact {
    if changes.iter().any(|change| change.changes_count()) {
        return Impact::Rejoins;
    }
    if has_racks && changes.iter().any(|change| matches!(change, TopicChange::Racks { .. })) {
        return Impact::Unsure("its clients rejoin if their leader has client.rack");
    }
    Impact::None("classic clients only look at the partition count".to_owned())
}

impl Observation {
    /// The group hash over these topics; `None` if it depends on something unknown, such as the id of a new topic.
    pub fn group_hash(&self, topics: &BTreeSet<Name>) -> Option<i64> {
        let mut hashes = Vec::new();
        for name in topics {
            if let Some(state) = self.topics.get(name)? {
                let known = self.brokers.certainty(state).unknown.is_empty() && !state.id.is_nil();
                hashes.push((name, known.then(|| topic_hash(&self.brokers.input(name, state)))?));
            }
        }
        Some(group_hash(hashes))
    }
}

/// Whether a regex matches a whole topic name, as the coordinator's RE2J decides it. `None` if it cannot be read.
fn matcher(pattern: &Name) -> Option<impl Fn(&Name) -> bool> {
    // In RE2J, classes such as \d are ASCII.
    let regex =
        RegexBuilder::new(&format!("^(?:{})$", pattern.raw())).unicode(false).size_limit(1 << 20).build().ok()?;
    Some(move |topic: &Name| regex.is_match(topic.raw().as_bytes()))
}

fn apply(after: &mut Observation, edit: &Edit) -> Result<(), EditError> {
    let Observation { topics, brokers } = after;
    match edit {
        Edit::Partitions { topic, count } => {
            let state = existing(topics, topic)?;
            let now = state.partitions.len();
            let count = match count {
                Count::More(more) => now + more,
                Count::To(count) => *count,
            };
            if count <= now {
                return Err(EditError::Fewer { topic: topic.clone(), count: now });
            }
            let replicas = state.partitions.first().map_or(1, |first| first.replicas.len());
            state.partitions.resize(count, placed(brokers, replicas));
        }
        Edit::Move { what, from, to } => {
            registered(brokers, *to)?;
            move_replicas(topics, what, *from, *to)?;
        }
        Edit::Replicas { topic, partition, replicas } => {
            replicas.iter().try_for_each(|id| registered(brokers, *id))?;
            let partition = numbered(existing(topics, topic)?, topic, *partition)?;
            partition.replicas.clone_from(replicas);
            if !partition.leader.is_some_and(|leader| replicas.contains(&leader)) {
                partition.leader = replicas.first().copied();
            }
        }
        Edit::Leader { topic, partition, to } => {
            let state = numbered(existing(topics, topic)?, topic, *partition)?;
            if !state.replicas.contains(to) {
                return Err(EditError::NoReplica { broker: *to, what: Name::from(format!("{topic}-{partition}")) });
            }
            state.leader = Some(*to);
        }
        Edit::Rack { broker, rack } => {
            registered(brokers, *broker)?;
            brokers.restart(*broker, rack.clone());
        }
        Edit::Unregister { broker } => {
            registered(brokers, *broker)?;
            brokers.remove(*broker);
        }
        Edit::Create { topic, partitions } => {
            if topics.get(topic).is_some_and(Option::is_some) {
                return Err(EditError::Exists(topic.clone()));
            }
            // Kafka chooses the id, so no hash over this topic can be known.
            let partitions = vec![PartitionState::default(); *partitions];
            topics.insert(topic.clone(), Some(Arc::new(TopicState { id: Uuid::nil(), partitions })));
        }
        Edit::Delete { topic } => {
            existing(topics, topic)?;
            topics.insert(topic.clone(), None);
        }
    }
    Ok(())
}

type Topics = BTreeMap<Name, Option<Arc<TopicState>>>;

fn existing<'a>(topics: &'a mut Topics, topic: &Name) -> Result<&'a mut TopicState, EditError> {
    let state = topics.get_mut(topic).and_then(Option::as_mut).map(Arc::make_mut);
    state.ok_or_else(|| EditError::NoSuchTopic(topic.clone()))
}

fn numbered<'a>(state: &'a mut TopicState, topic: &Name, number: i32) -> Result<&'a mut PartitionState, EditError> {
    let count = state.partitions.len();
    let partition = usize::try_from(number).ok().and_then(|number| state.partitions.get_mut(number));
    partition.ok_or_else(|| EditError::NoSuchPartition { topic: topic.clone(), count })
}

fn registered(brokers: &Brokers, broker: i32) -> Result<(), EditError> {
    // A file without brokers has one with a negative id for each rack.
    let known = brokers.iter().filter(|(id, one)| *id >= 0 && one.standing != BrokerState::Unregistered);
    let known: Vec<i32> = known.map(|(id, _)| id).collect();
    if known.contains(&broker) { Ok(()) } else { Err(EditError::NoSuchBroker { broker, known }) }
}

fn move_replicas(topics: &mut Topics, what: &Replicas, from: i32, to: i32) -> Result<(), EditError> {
    let (names, only): (Vec<Name>, Option<i32>) = match what {
        Replicas::All => (topics.keys().cloned().collect(), None),
        Replicas::Of(topic) if topics.get(topic).is_some_and(Option::is_some) => (vec![topic.clone()], None),
        Replicas::Of(what) => {
            let (topic, number) = partition(what.raw()).ok_or_else(|| EditError::NoSuchTopic(what.clone()))?;
            numbered(existing(topics, &topic)?, &topic, number)?;
            (vec![topic], Some(number))
        }
    };
    let mut moved = false;
    for topic in names {
        let Some(state) = topics.get_mut(&topic).and_then(Option::as_mut) else { continue };
        if !state.partitions.iter().any(|partition| partition.replicas.contains(&from)) {
            continue;
        }
        for (number, partition) in Arc::make_mut(state).partitions.iter_mut().enumerate() {
            let asked = only.is_none_or(|only| usize::try_from(only) == Ok(number));
            let Some(place) = partition.replicas.iter().position(|id| *id == from).filter(|_| asked) else { continue };
            if partition.replicas.contains(&to) {
                return Err(EditError::HasReplica { broker: to, topic, partition: number });
            }
            partition.replicas[place] = to;
            partition.leader = partition.leader.map(|leader| if leader == from { to } else { leader });
            moved = true;
        }
    }
    let what = if let Replicas::Of(what) = what { what.clone() } else { Name::new("any topic") };
    if moved { Ok(()) } else { Err(EditError::NoReplica { broker: from, what }) }
}

/// A new partition. Kafka spreads replicas evenly over the racks, so their racks are known if each gets the same number.
fn placed(brokers: &Brokers, replicas: usize) -> PartitionState {
    let mut racks: BTreeMap<Option<&Name>, Vec<i32>> = BTreeMap::new();
    for (id, broker) in brokers.iter().filter(|(_, broker)| broker.standing != BrokerState::Unregistered) {
        racks.entry(broker.rack.as_ref()).or_default().push(id);
    }
    let each = replicas.checked_div(racks.len()).unwrap_or(0);
    let even = each * racks.len() == replicas && racks.values().flatten().all(|id| *id >= 0);
    let replicas = if even && racks.values().all(|ids| ids.len() >= each) {
        racks.values().flat_map(|ids| ids.iter().take(each)).copied().collect()
    } else {
        vec![ANY; replicas]
    };
    PartitionState { leader: replicas.first().copied(), isr: replicas.clone(), replicas }
}

impl Foresight {
    /// The answer in a sentence or two.
    pub fn summary(&self) -> String {
        let would = |one: &&Foreseen| one.impact.is_certain();
        let hit: Vec<&Foreseen> = self.groups.iter().filter(would).collect();
        let unsure = self.groups.iter().filter(|one| matches!(one.impact, Impact::Unsure(_))).count();
        let all = plural(self.groups.len() + self.others, "group");
        let members: usize = hit.iter().filter_map(|one| one.reader.members).sum();
        let lag: u128 = hit.iter().filter_map(|one| one.reader.lag).sum();
        let mut said = vec![match hit.len() {
            0 => format!("None of {all} would rebalance"),
            some => format!("{some} of {all} would rebalance: {}, lag {}", plural(members, "member"), count(lag)),
        }];
        if unsure > 0 {
            said.push(format!("{unsure} may"));
        }
        if self.by_regex > 0 {
            said.push(format!("{} may read the new topic by a regex that is not recorded", self.by_regex));
        }
        format!("{}.", said.join("; "))
    }
}

impl Impact {
    /// Whether the group would rebalance, at once or later.
    pub fn is_certain(&self) -> bool {
        matches!(self, Self::NewEpoch | Self::Rejoins | Self::Later)
    }

    /// The reason, without what happens.
    pub fn why(&self) -> &str {
        match self {
            Self::NewEpoch => "the group hash changes",
            Self::Rejoins => "clients rejoin when they see the new partition count",
            Self::Later => "the group hash changes with the next change of the topic",
            Self::Unsure(why) => why,
            Self::None(why) => why,
        }
    }

    /// The strongest comes first.
    fn order(&self) -> usize {
        match self {
            Self::NewEpoch => 0,
            Self::Rejoins => 1,
            Self::Later => 2,
            Self::Unsure(_) => 3,
            Self::None(_) => 4,
        }
    }

    /// The name in JSON.
    pub fn name(&self) -> &'static str {
        match self {
            Self::NewEpoch => "new_epoch",
            Self::Rejoins => "rejoins",
            Self::Later => "later",
            Self::Unsure(_) => "unsure",
            Self::None(_) => "none",
        }
    }
}

impl std::fmt::Display for Impact {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let word = match self {
            Self::NewEpoch | Self::Rejoins => "rebalances",
            Self::Later => "rebalances later",
            Self::Unsure(_) => "may rebalance",
            Self::None(_) => "no rebalance",
        };
        write!(f, "{word}: {}", self.why())
    }
}

#[cfg(test)]
mod tests;
