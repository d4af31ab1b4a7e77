//! One group of the metadata watch: its subscription, its computed and stored hash, and the consequences of changes.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::topics::Topics;
use crate::metadata::changes::{Change, Effect};
use crate::model::{At, Evidence, FlatGroup, GroupKind, Name, PartitionTable, Presence};
use crate::monitor::facts::GroupFacts;
use crate::view::metadata::{
    Consequence, Explanation, FarMember, GroupMetadata, HashState, MetadataChange, Noticed, Outcome, TopicMetadata,
};

/// How long an unexplained hash may wait for an explanation. It may be newer than the known topics and racks, so lagtop
/// reads them again first.
const READ_AGAIN: Duration = Duration::from_secs(10);

/// What the watch remembers about a group.
#[derive(Debug, Clone, Default)]
pub(super) struct Memory {
    kind: GroupKind,
    subscribed: Subscribed,
    computed: Option<i64>,
    /// The log covers the group now, so the stored hash is current.
    by_log: bool,
    stored: Option<Stored>,
    stored_at: At,
    /// The epochs between which the stored hash changed, while no change that lagtop saw explains it.
    early: Option<(i32, i32)>,
    /// The newest epoch, from the log or from a poll, and how it last rose.
    epoch: Option<i32>,
    last_bump: Option<Bump>,
    outcomes: VecDeque<Outcome>,
    pub reason: Explanation,
    /// The computed and stored hash that lagtop last tried to explain.
    pub tried: Option<(i64, i64)>,
    pub view: Arc<GroupMetadata>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Stored {
    epoch: i32,
    /// 0 means none.
    hash: i64,
}

#[derive(Debug, Clone, Copy)]
struct Bump {
    from: i32,
    to: i32,
    at: At,
}

/// The topics that go into a group's hash.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Subscribed {
    Known(BTreeSet<Name>),
    /// The subscription is unknown, and the text says why. These are the topics that the group reads.
    Unknown(BTreeSet<Name>, &'static str),
}

impl Default for Subscribed {
    fn default() -> Self {
        Self::Unknown(BTreeSet::new(), "group not read yet")
    }
}

/// A change of a group's subscription.
pub(super) struct Resubscribed {
    pub added: Vec<Name>,
    pub removed: Vec<Name>,
}

impl Memory {
    pub(super) fn kind(&self) -> &GroupKind {
        &self.kind
    }

    /// The topics that the group subscribes to or, if that is unknown, reads.
    pub(super) fn topics(&self) -> &BTreeSet<Name> {
        match &self.subscribed {
            Subscribed::Known(topics) | Subscribed::Unknown(topics, _) => topics,
        }
    }

    /// The computed and the stored hash, if they differ.
    pub(super) fn mismatch(&self) -> Option<(i64, i64)> {
        let (computed, stored) = (self.computed?, self.stored?.hash);
        (computed != stored && stored != 0 && self.by_log).then_some((computed, stored))
    }

    /// The time of the change that explains the difference, if the coordinator has not bumped the epoch since.
    pub(super) fn pending(&self) -> Option<At> {
        self.mismatch().filter(|_| self.early.is_none())?;
        self.oldest_pending()
    }

    fn oldest_pending(&self) -> Option<At> {
        let pending = self.outcomes.iter().filter(|outcome| outcome.consequence == Consequence::Pending);
        pending.map(|outcome| outcome.change.at).min()
    }

    /// Whether the state can change by time alone.
    pub(super) fn moves_on(&self) -> bool {
        matches!(self.view.state, HashState::Behind { .. })
    }

    /// Takes in the newest facts about the group.
    pub(super) fn describe(
        &mut self,
        group: &GroupFacts,
        is_log_whole: bool,
        at: At,
    ) -> (Option<Resubscribed>, Option<(i32, i32)>) {
        let changed_kind = std::mem::replace(&mut self.kind, group.kind.clone()) != group.kind;
        if changed_kind {
            (self.stored, self.early, self.computed) = (None, None, None);
        }
        let now = subscribed(group);
        let before = std::mem::replace(&mut self.subscribed, now);
        let description = group.outline().filter(|description| description.evidence == Evidence::Log);
        self.by_log = description.is_some();
        let mut passed = None;
        if let Some(description) = description
            // The epoch may come from a poll, and the record with its hash may be older than what was read.
            && (is_log_whole || description.stored_hash.is_some())
            && let (true, Some(epoch)) = (self.has_hash(), description.epoch)
        {
            let hash = description.stored_hash.unwrap_or(0);
            if self.stored.is_some_and(|stored| epoch < stored.epoch) {
                // The group was deleted and created again.
                (self.stored, self.early) = (None, None);
            }
            passed = self.told(epoch, hash, at);
        }
        self.follow_epoch(group.outline().and_then(|description| description.epoch), changed_kind, at);
        let resubscribed = match (before, &self.subscribed) {
            (Subscribed::Known(before), Subscribed::Known(now)) if self.has_hash() && !changed_kind => {
                let added: Vec<Name> = now.difference(&before).cloned().collect();
                let removed: Vec<Name> = before.difference(now).cloned().collect();
                // The feed reports elsewhere that the first member joined or the last one left.
                let other = !before.is_empty() && !now.is_empty() && *now != before;
                other.then_some(Resubscribed { added, removed })
            }
            _ => None,
        };
        (resubscribed, passed)
    }

    /// Joins a new epoch to the changes that lagtop saw while it knew no stored hash, because the log was off or its
    /// broker restarted. The coordinator computes the hash with every bump, so the first one after a change has it.
    fn follow_epoch(&mut self, epoch: Option<i32>, changed_kind: bool, at: At) {
        let Some(to) = epoch else { return };
        let from = self.epoch.replace(to);
        let Some(from) = from.filter(|from| *from < to && !changed_kind) else { return };
        self.last_bump = Some(Bump { from, to, at });
        for outcome in self.outcomes.iter_mut().filter(|outcome| outcome.consequence == Consequence::WouldBump) {
            outcome.consequence = Consequence::Bumped { from, to, after: Some(at.since(outcome.change.at)) };
        }
    }

    /// Whether the log covers the group now.
    pub(super) fn is_told_by_log(&self) -> bool {
        self.by_log
    }

    /// Whether groups of this protocol have a hash.
    pub(super) fn has_hash(&self) -> bool {
        matches!(self.kind, GroupKind::Consumer | GroupKind::Share | GroupKind::Streams)
    }

    /// Takes in an epoch and the hash that the coordinator stored with it (0 means none). Returns the epochs between
    /// which the hash was different, if it is back to normal and no change that lagtop saw explains that.
    pub(super) fn told(&mut self, epoch: i32, hash: i64, at: At) -> Option<(i32, i32)> {
        let now = Stored { epoch, hash };
        let mut passed = None;
        match self.stored {
            Some(before) if epoch < before.epoch || before == now => return None,
            Some(before) if before.hash != hash => {
                self.stored_at = at;
                let from = self.early.map_or(before.epoch, |(from, _)| from);
                if self.computed == Some(hash) {
                    // A hash of 0 means that the group had no members, and so no topics. That is no change of metadata.
                    let other = before.hash != 0 && hash != 0 && self.oldest_pending().is_none();
                    passed = self.early.filter(|_| other).map(|_| (from, epoch));
                    self.bumped(before.epoch, epoch, Some(at));
                } else {
                    self.early = Some((from, epoch));
                }
            }
            Some(_) => {}
            None => self.stored_at = at,
        }
        self.stored = Some(now);
        passed
    }

    /// Forgets the stored hash, because the group was deleted.
    pub(super) fn gone(&mut self) {
        (self.stored, self.early) = (None, None);
    }

    /// Records a change. Returns its consequence for the group.
    pub(super) fn add(&mut self, change: &Arc<MetadataChange>) -> Consequence {
        let consequence = match (&self.kind, change.effect) {
            (_, Effect::KeepsHash | Effect::ByTopic) => Consequence::None,
            (GroupKind::Classic | GroupKind::Other(_), _) => match &change.what {
                Noticed::Metadata(Change::Topic { change, .. }) if change.changes_count() => Consequence::Rejoins,
                _ => Consequence::None,
            },
            (_, Effect::Unconfirmed) => Consequence::Unconfirmed,
            (_, Effect::ChangesHash) if self.by_log && self.stored.is_some() => Consequence::Pending,
            // Epochs are read more often than topics, so the bump may be known first.
            (_, Effect::ChangesHash) => match self.last_bump {
                Some(Bump { from, to, at }) if change.at.since(at) <= READ_AGAIN => {
                    Consequence::Bumped { from, to, after: None }
                }
                _ => Consequence::WouldBump,
            },
        };
        self.keep(change, consequence);
        consequence
    }

    /// Records that the hash was different between two epochs.
    pub(super) fn add_passing(&mut self, change: &Arc<MetadataChange>, (from, to): (i32, i32)) -> Consequence {
        let consequence = Consequence::Bumped { from, to, after: None };
        self.keep(change, consequence);
        consequence
    }

    fn keep(&mut self, change: &Arc<MetadataChange>, consequence: Consequence) {
        self.outcomes.push_front(Outcome { change: Arc::clone(change), consequence });
        if self.outcomes.len() > GroupMetadata::KEPT {
            let least = self.outcomes.iter().rposition(|outcome| outcome.consequence == Consequence::None);
            self.outcomes.remove(least.unwrap_or(GroupMetadata::KEPT));
        }
    }

    /// Computes the hash over the current topics.
    pub(super) fn compute(&mut self, topics: &Topics) {
        let Subscribed::Known(subscribed) = &self.subscribed else {
            self.computed = None;
            return;
        };
        let unread = subscribed.iter().any(|topic| topics.view(topic).is_none());
        let computed = (self.has_hash() && !unread && !topics.pseudonyms).then(|| topics.hashes.group_hash(subscribed));
        if computed == self.computed {
            return;
        }
        let before = std::mem::replace(&mut self.computed, computed);
        if computed.is_some() && computed == self.stored.map(|stored| stored.hash) {
            match self.early.take() {
                Some((from, to)) => self.bumped(from, to, None),
                None if before.is_some() => self.resolve(|_| Consequence::Undone),
                None => {}
            }
        }
    }

    /// Marks open changes as bumped: the epoch's hash is the computed one. `at` is `None` if lagtop saw the epoch
    /// first.
    fn bumped(&mut self, from: i32, to: i32, at: Option<At>) {
        self.early = None;
        self.resolve(|change| {
            let after = at.map(|at| at.since(change.at));
            Consequence::Bumped { from, to, after }
        });
    }

    fn resolve(&mut self, consequence: impl Fn(&MetadataChange) -> Consequence) {
        for outcome in &mut self.outcomes {
            if matches!(outcome.consequence, Consequence::Pending | Consequence::Unconfirmed) {
                outcome.consequence = consequence(&outcome.change);
            }
        }
    }

    /// How the computed hash compares with the stored one.
    fn state(&self, topics: &Topics, at: At) -> HashState {
        match &self.kind {
            GroupKind::Classic | GroupKind::Other(_) => return HashState::NotUsed,
            GroupKind::Unknown | GroupKind::ShareOrStreams => {
                return HashState::NotKnown("group type unknown without the coordinator log".to_owned());
            }
            GroupKind::Consumer | GroupKind::Share | GroupKind::Streams => {}
        }
        let Some(computed) = self.computed else { return HashState::NotKnown(self.missing(topics)) };
        let unknown: BTreeSet<i32> = self
            .topics()
            .iter()
            .filter_map(|topic| topics.view(topic))
            .flat_map(|topic| topic.unknown.clone())
            .collect();
        match self.stored.filter(|_| self.by_log) {
            Some(stored) if stored.hash == computed => HashState::Equal,
            _ if !unknown.is_empty() => HashState::Unconfirmed { brokers: unknown },
            None => HashState::NoLog,
            Some(stored) if stored.hash == 0 => HashState::NotStored,
            Some(_) => match self.pending() {
                Some(since) => HashState::Pending { since },
                None if at.since(self.stored_at) < READ_AGAIN => HashState::Behind { since: self.stored_at },
                None => HashState::Different { since: self.stored_at, reason: self.reason.clone() },
            },
        }
    }

    /// Why there is no computed hash.
    fn missing(&self, topics: &Topics) -> String {
        match &self.subscribed {
            _ if topics.pseudonyms => "the names are pseudonyms".to_owned(),
            Subscribed::Unknown(_, why) => (*why).to_owned(),
            Subscribed::Known(subscribed) => {
                let unread = subscribed.iter().find(|topic| topics.view(topic).is_none());
                unread.map_or_else(String::new, |topic| format!("topic {topic} not read"))
            }
        }
    }

    /// Rebuilds the view. Returns true if it changed.
    pub(super) fn render(&mut self, group: &GroupFacts, topics: &Topics, at: At) -> bool {
        let shown = |topic: &Name| {
            topics.view(topic).cloned().unwrap_or_else(|| {
                Arc::new(TopicMetadata { name: topic.clone(), presence: Presence::Unknown, ..TopicMetadata::default() })
            })
        };
        let view = GroupMetadata {
            state: self.state(topics, at),
            computed: self.computed,
            stored: self.stored.filter(|_| self.by_log).map(|stored| stored.hash),
            epoch: self.stored.filter(|_| self.by_log).map(|stored| stored.epoch),
            topics: self.topics().iter().map(shown).collect(),
            far: far(&group.described, topics),
            changes: self.outcomes.iter().cloned().collect(),
        };
        let other = *self.view != view;
        if other {
            self.view = Arc::new(view);
        }
        other
    }
}

/// The group's subscription, or what it reads if the subscription is unknown.
fn subscribed(group: &GroupFacts) -> Subscribed {
    let Some(description) = group.outline() else { return Subscribed::default() };
    let members = &description.members;
    let reads = || {
        let held = group.described.members().flat_map(|member| [member.assignment, member.target]).flatten();
        let held = held.flat_map(PartitionTable::iter).map(|(topic, _)| topic);
        held.chain(description.subscriptions().flatten()).cloned().collect()
    };
    if group.kind == GroupKind::Streams {
        return match &description.topology_topics {
            Some(topics) => Subscribed::Known(topics.iter().cloned().collect()),
            None => Subscribed::Unknown(reads(), "topology not in the part of the coordinator log that was read"),
        };
    }
    if members.iter().all(|member| member.subscription.is_some()) && group.described_at.is_some() {
        return Subscribed::Known(description.subscriptions().flatten().cloned().collect());
    }
    Subscribed::Unknown(reads(), "subscriptions unknown without the coordinator log")
}

/// A topic's racks, and for each partition the indexes into them. Built once for all members.
struct Placed<'a> {
    racks: &'a [Name],
    partitions: Vec<&'a [u32]>,
}

/// Members that have a rack but hold partitions without a replica in it.
fn far(group: &FlatGroup, topics: &Topics) -> Vec<FarMember> {
    let mut known: BTreeMap<&Name, Option<Placed<'_>>> = BTreeMap::new();
    let mut all = Vec::new();
    for member in group.members() {
        let Some(rack) = member.outline.rack.as_ref().filter(|rack| !rack.is_empty()) else { continue };
        let (mut far, mut held) = (0, 0);
        for (topic, numbers) in member.assigned() {
            let placed = known.entry(topic).or_insert_with(|| {
                // If a topic's brokers have no racks, no member is far away from it.
                let input = topics.hashes.input(topic).filter(|input| !input.racks().is_empty())?;
                Some(Placed { racks: input.racks(), partitions: input.partitions().collect() })
            });
            let Some(Placed { racks, partitions }) = placed else { continue };
            let here = racks.iter().position(|known| known == rack);
            let ranks = numbers.iter().filter_map(|number| partitions.get(usize::try_from(*number).ok()?));
            for replicas in ranks {
                held += 1;
                far += usize::from(!here.is_some_and(|here| replicas.contains(&(here as u32))));
            }
        }
        if far > 0 {
            all.push(FarMember { member: member.outline.id.clone(), rack: rack.clone(), far, held });
        }
    }
    all
}
