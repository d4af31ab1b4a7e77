//! One group of the metadata watch: its subscription, its computed and stored hash, and the consequences of changes.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use super::topics::KnownTopics;
use crate::diagnosis::pipeline::facts::GroupFacts;
use crate::diagnosis::view::{
    Consequence, Explanation, FarMember, GroupMetadata, HashState, MetadataChange, Noticed, Outcome, TopicMetadata,
};
use crate::metadata::changes::{Change, Effect};
use crate::model::{At, Evidence, FlatGroup, GroupKind, Name, PartitionTable, Presence};

/// How long lagtop's copy of the topic metadata may lag behind the coordinator's. A mismatch of their metadata hashes
/// is reported only after this time, so that lagtop can first read the topics and racks again.
const MAX_METADATA_DELAY: Duration = Duration::from_secs(10);

/// Tracks one group's subscription, its metadata hash (KIP-1101) as lagtop computes it and as the coordinator stored
/// it, and whether each metadata change bumped the group's epoch.
#[derive(Debug, Clone, Default)]
pub(super) struct GroupHashTracker {
    kind: GroupKind,
    subscribed: SubscribedTopics,
    computed_hash: Option<i64>,
    /// Whether lagtop reads the group from the coordinator log now, so that the stored hash is current.
    is_covered_by_log: bool,
    stored_hash: Option<StoredHash>,
    stored_hash_seen_at: At,
    /// The epochs before and after a change of the stored hash that no observed metadata change explains yet.
    epochs_of_unexplained_hash_change: Option<(i32, i32)>,
    /// The newest group epoch, from the coordinator log or from a poll.
    epoch: Option<i32>,
    last_epoch_bump: Option<EpochBump>,
    metadata_change_outcomes: VecDeque<Outcome>,
    pub mismatch_reason: Explanation,
    /// The last pair of differing metadata hashes (lagtop's, then the coordinator's) whose cause lagtop searched for.
    pub last_investigated_hash_mismatch: Option<(i64, i64)>,
    pub view: Arc<GroupMetadata>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct StoredHash {
    epoch: i32,
    /// The group hash that the coordinator stored with the epoch, or 0 if the coordinator stored none.
    hash: i64,
}

#[derive(Debug, Clone, Copy)]
struct EpochBump {
    old_epoch: i32,
    new_epoch: i32,
    at: At,
}

/// The topics that go into a group's hash.
#[derive(Debug, Clone, PartialEq, Eq)]
enum SubscribedTopics {
    Known(BTreeSet<Name>),
    /// The group's subscription is unknown. Holds the topics that the group is known to read, and the reason.
    Unknown(BTreeSet<Name>, &'static str),
}

impl Default for SubscribedTopics {
    fn default() -> Self {
        Self::Unknown(BTreeSet::new(), "group not read yet")
    }
}

/// A change of a group's subscription.
pub(super) struct SubscriptionChange {
    pub added: Vec<Name>,
    pub removed: Vec<Name>,
}

impl GroupHashTracker {
    pub(super) fn kind(&self) -> &GroupKind {
        &self.kind
    }

    /// The topics that the group subscribes to. If the subscription is unknown, the topics that the group is known to
    /// read.
    pub(super) fn topics(&self) -> &BTreeSet<Name> {
        match &self.subscribed {
            SubscribedTopics::Known(topics) | SubscribedTopics::Unknown(topics, _) => topics,
        }
    }

    /// The metadata hash that lagtop computed and the one that the coordinator stored, if they differ.
    pub(super) fn hash_mismatch(&self) -> Option<(i64, i64)> {
        let (computed, stored) = (self.computed_hash?, self.stored_hash?.hash);
        (computed != stored && stored != 0 && self.is_covered_by_log).then_some((computed, stored))
    }

    /// If the hashes differ because the coordinator has not yet bumped the epoch for a metadata change, the time of
    /// that change.
    pub(super) fn epoch_bump_pending_since(&self) -> Option<At> {
        if self.hash_mismatch().is_none() || self.epochs_of_unexplained_hash_change.is_some() {
            return None;
        }
        self.oldest_pending_change_at()
    }

    fn oldest_pending_change_at(&self) -> Option<At> {
        let pending =
            self.metadata_change_outcomes.iter().filter(|outcome| outcome.consequence == Consequence::Pending);
        pending.map(|outcome| outcome.change.at).min()
    }

    /// Whether the coordinator has just stored a different metadata hash, and lagtop is waiting for its own metadata to
    /// catch up. The wait ends after a timeout, even without new data.
    pub(super) fn is_waiting_for_metadata_refresh(&self) -> bool {
        matches!(self.view.state, HashState::Behind { .. })
    }

    /// Applies the group's newest description. `is_log_whole` says whether lagtop has read `__consumer_offsets` from
    /// its start. Returns the change of the subscription, if any, and the result of [`Self::record_stored_hash`].
    pub(super) fn update(
        &mut self,
        group: &GroupFacts,
        is_log_whole: bool,
        at: At,
    ) -> (Option<SubscriptionChange>, Option<(i32, i32)>) {
        let changed_kind = std::mem::replace(&mut self.kind, group.kind.clone()) != group.kind;
        if changed_kind {
            (self.stored_hash, self.epochs_of_unexplained_hash_change, self.computed_hash) = (None, None, None);
        }
        let now = subscribed_topics(group);
        let before = std::mem::replace(&mut self.subscribed, now);
        let description = group.description().filter(|description| description.evidence == Evidence::Log);
        self.is_covered_by_log = description.is_some();
        let mut transient_epochs = None;
        if let Some(description) = description
            // The epoch may come from a poll, and the record with its hash may be older than what was read.
            && (is_log_whole || description.stored_hash.is_some())
            && let (true, Some(epoch)) = (self.protocol_has_hash(), description.epoch)
        {
            let hash = description.stored_hash.unwrap_or(0);
            if self.stored_hash.is_some_and(|stored| epoch < stored.epoch) {
                // The group was deleted and created again.
                (self.stored_hash, self.epochs_of_unexplained_hash_change) = (None, None);
            }
            transient_epochs = self.record_stored_hash(epoch, hash, at);
        }
        self.record_epoch(group.description().and_then(|description| description.epoch), changed_kind, at);
        let resubscribed = match (before, &self.subscribed) {
            (SubscribedTopics::Known(before), SubscribedTopics::Known(now))
                if self.protocol_has_hash() && !changed_kind =>
            {
                let added: Vec<Name> = now.difference(&before).cloned().collect();
                let removed: Vec<Name> = before.difference(now).cloned().collect();
                // The feed reports elsewhere that the first member joined or the last one left.
                let has_changed = !before.is_empty() && !now.is_empty() && *now != before;
                has_changed.then_some(SubscriptionChange { added, removed })
            }
            _ => None,
        };
        (resubscribed, transient_epochs)
    }

    /// Records the group's epoch. If the epoch rose, marks the metadata changes that were only predicted to bump it as
    /// confirmed: the first bump after a change always includes the change. `changed_kind` says that the group switched
    /// protocols, so that its epochs cannot be compared.
    fn record_epoch(&mut self, epoch: Option<i32>, changed_kind: bool, at: At) {
        let Some(to) = epoch else { return };
        let from = self.epoch.replace(to);
        let Some(from) = from.filter(|from| *from < to && !changed_kind) else { return };
        self.last_epoch_bump = Some(EpochBump { old_epoch: from, new_epoch: to, at });
        for outcome in
            self.metadata_change_outcomes.iter_mut().filter(|outcome| outcome.consequence == Consequence::WouldBump)
        {
            outcome.consequence = Consequence::Bumped { from, to, after: Some(at.since(outcome.change.at)) };
        }
    }

    /// Whether lagtop reads the group from the coordinator log now.
    pub(super) fn is_covered_by_log(&self) -> bool {
        self.is_covered_by_log
    }

    /// Whether the coordinator stores a metadata hash for groups of this protocol.
    pub(super) fn protocol_has_hash(&self) -> bool {
        matches!(self.kind, GroupKind::Consumer | GroupKind::Share | GroupKind::Streams)
    }

    /// Records an epoch and the hash that the coordinator stored with the epoch (0 for none). If the stored hash
    /// changed and changed back without an observed metadata change, returns the epochs before and after.
    pub(super) fn record_stored_hash(&mut self, epoch: i32, hash: i64, at: At) -> Option<(i32, i32)> {
        let now = StoredHash { epoch, hash };
        let mut transient_epochs = None;
        match self.stored_hash {
            Some(before) if epoch < before.epoch || before == now => return None,
            Some(before) if before.hash != hash => {
                self.stored_hash_seen_at = at;
                let from = self.epochs_of_unexplained_hash_change.map_or(before.epoch, |(from, _)| from);
                if self.computed_hash == Some(hash) {
                    // A hash of 0 means that the group had no members, and so no topics. That is no change of metadata.
                    let is_unexplained = before.hash != 0 && hash != 0 && self.oldest_pending_change_at().is_none();
                    if is_unexplained && self.epochs_of_unexplained_hash_change.is_some() {
                        transient_epochs = Some((from, epoch));
                    }
                    self.attribute_epoch_bump_to_changes(before.epoch, epoch, Some(at));
                } else {
                    self.epochs_of_unexplained_hash_change = Some((from, epoch));
                }
            }
            Some(_) => {}
            None => self.stored_hash_seen_at = at,
        }
        self.stored_hash = Some(now);
        transient_epochs
    }

    /// Forgets the stored hash, because the group was deleted.
    pub(super) fn forget_stored_hash(&mut self) {
        (self.stored_hash, self.epochs_of_unexplained_hash_change) = (None, None);
    }

    /// Records a metadata change, and returns its effect on this group, such as an epoch bump or a rebalance.
    pub(super) fn record_change(&mut self, change: &Arc<MetadataChange>) -> Consequence {
        let consequence = match (&self.kind, change.effect) {
            (_, Effect::KeepsHash | Effect::ByTopic) => Consequence::None,
            (GroupKind::Classic | GroupKind::Other(_), _) => match &change.what {
                Noticed::Metadata(Change::Topic { change, .. }) if change.changes_count() => Consequence::Rejoins,
                _ => Consequence::None,
            },
            (_, Effect::Unconfirmed) => Consequence::Unconfirmed,
            (_, Effect::ChangesHash) if self.is_covered_by_log && self.stored_hash.is_some() => Consequence::Pending,
            // Epochs are read more often than topics, so the bump may be known first.
            (_, Effect::ChangesHash) => match self.last_epoch_bump {
                Some(EpochBump { old_epoch: from, new_epoch: to, at }) if change.at.since(at) <= MAX_METADATA_DELAY => {
                    Consequence::Bumped { from, to, after: None }
                }
                _ => Consequence::WouldBump,
            },
        };
        self.push_outcome(change, consequence);
        consequence
    }

    /// Records that the stored hash changed and changed back between the epochs `from` and `to`.
    pub(super) fn record_reverted_hash_change(
        &mut self,
        change: &Arc<MetadataChange>,
        (from, to): (i32, i32),
    ) -> Consequence {
        let consequence = Consequence::Bumped { from, to, after: None };
        self.push_outcome(change, consequence);
        consequence
    }

    fn push_outcome(&mut self, change: &Arc<MetadataChange>, consequence: Consequence) {
        self.metadata_change_outcomes.push_front(Outcome { change: Arc::clone(change), consequence });
        if self.metadata_change_outcomes.len() > GroupMetadata::KEPT {
            let least =
                self.metadata_change_outcomes.iter().rposition(|outcome| outcome.consequence == Consequence::None);
            self.metadata_change_outcomes.remove(least.unwrap_or(GroupMetadata::KEPT));
        }
    }

    /// Computes the group's metadata hash from its subscribed topics. If the result equals the coordinator's hash,
    /// marks the changes that awaited an epoch bump as confirmed or as undone.
    pub(super) fn compute_hash(&mut self, topics: &KnownTopics) {
        let SubscribedTopics::Known(subscribed) = &self.subscribed else {
            self.computed_hash = None;
            return;
        };
        let unread = subscribed.iter().any(|topic| topics.view(topic).is_none());
        let computed = (self.protocol_has_hash() && !unread && !topics.are_topic_names_anonymized)
            .then(|| topics.hashes.group_hash(subscribed));
        if computed == self.computed_hash {
            return;
        }
        let before = std::mem::replace(&mut self.computed_hash, computed);
        if computed.is_some() && computed == self.stored_hash.map(|stored| stored.hash) {
            match self.epochs_of_unexplained_hash_change.take() {
                Some((from, to)) => self.attribute_epoch_bump_to_changes(from, to, None),
                None if before.is_some() => self.resolve_pending_changes(|_| Consequence::Undone),
                None => {}
            }
        }
    }

    /// Marks the metadata changes that awaited an epoch bump as confirmed by the bump from epoch `from` to epoch `to`.
    /// `at` is the time of the bump; `None` if lagtop saw the bump before the changes.
    fn attribute_epoch_bump_to_changes(&mut self, from: i32, to: i32, at: Option<At>) {
        self.epochs_of_unexplained_hash_change = None;
        self.resolve_pending_changes(|change| {
            let after = at.map(|at| at.since(change.at));
            Consequence::Bumped { from, to, after }
        });
    }

    fn resolve_pending_changes(&mut self, consequence: impl Fn(&MetadataChange) -> Consequence) {
        for outcome in &mut self.metadata_change_outcomes {
            if matches!(outcome.consequence, Consequence::Pending | Consequence::Unconfirmed) {
                outcome.consequence = consequence(&outcome.change);
            }
        }
    }

    /// The stored hash with its epoch; `None` unless the coordinator log keeps the hash current.
    fn current_stored_hash(&self) -> Option<StoredHash> {
        if self.is_covered_by_log { self.stored_hash } else { None }
    }

    /// How the group's computed hash compares with the hash that the coordinator stored.
    fn hash_state(&self, topics: &KnownTopics, at: At) -> HashState {
        match &self.kind {
            GroupKind::Classic | GroupKind::Other(_) => return HashState::NotUsed,
            GroupKind::Unknown | GroupKind::ShareOrStreams => {
                return HashState::NotKnown("group type unknown without the coordinator log".to_owned());
            }
            GroupKind::Consumer | GroupKind::Share | GroupKind::Streams => {}
        }
        let Some(computed) = self.computed_hash else { return HashState::NotKnown(self.why_no_hash(topics)) };
        let unknown: BTreeSet<i32> = self
            .topics()
            .iter()
            .filter_map(|topic| topics.view(topic))
            .flat_map(|topic| topic.unknown.clone())
            .collect();
        match self.current_stored_hash() {
            Some(stored) if stored.hash == computed => HashState::Equal,
            _ if !unknown.is_empty() => HashState::Unconfirmed { brokers: unknown },
            None => HashState::NoLog,
            Some(stored) if stored.hash == 0 => HashState::NotStored,
            Some(_) => match self.epoch_bump_pending_since() {
                Some(since) => HashState::Pending { since },
                None if at.since(self.stored_hash_seen_at) < MAX_METADATA_DELAY => {
                    HashState::Behind { since: self.stored_hash_seen_at }
                }
                None => HashState::Different { since: self.stored_hash_seen_at, reason: self.mismatch_reason.clone() },
            },
        }
    }

    /// The reason why the group's hash cannot be computed, as text for the user.
    fn why_no_hash(&self, topics: &KnownTopics) -> String {
        match &self.subscribed {
            _ if topics.are_topic_names_anonymized => "the names are pseudonyms".to_owned(),
            SubscribedTopics::Unknown(_, why) => (*why).to_owned(),
            SubscribedTopics::Known(subscribed) => {
                let unread = subscribed.iter().find(|topic| topics.view(topic).is_none());
                unread.map_or_else(String::new, |topic| format!("topic {topic} not read"))
            }
        }
    }

    /// Rebuilds the group's metadata view. Returns whether the view changed.
    pub(super) fn rebuild_view(&mut self, group: &GroupFacts, topics: &KnownTopics, at: At) -> bool {
        let shown = |topic: &Name| {
            topics.view(topic).cloned().unwrap_or_else(|| {
                Arc::new(TopicMetadata { name: topic.clone(), presence: Presence::Unknown, ..TopicMetadata::default() })
            })
        };
        let mut view = GroupMetadata {
            state: self.hash_state(topics, at),
            computed: self.computed_hash,
            stored: self.current_stored_hash().map(|stored| stored.hash),
            epoch: self.current_stored_hash().map(|stored| stored.epoch),
            topics: self.topics().iter().map(shown).collect(),
            far: cross_rack_members(&group.members_and_assignments, topics),
            changes: self.metadata_change_outcomes.iter().cloned().collect(),
            highlighted_until: None,
        };
        let end = view.newest_with_consequence().map(|outcome| outcome.change.at.plus(GroupMetadata::HIGHLIGHTED_FOR));
        view.highlighted_until = end.filter(|end| at < *end);
        let has_changed = *self.view != view;
        if has_changed {
            self.view = Arc::new(view);
        }
        has_changed
    }
}

/// The group's subscribed topics. If the subscription is unknown, the topics that the group is known to read.
fn subscribed_topics(group: &GroupFacts) -> SubscribedTopics {
    let Some(description) = group.description() else { return SubscribedTopics::default() };
    let members = &description.members;
    let reads = || {
        let assigned =
            group.members_and_assignments.members().flat_map(|member| [member.assignment, member.target]).flatten();
        let assigned = assigned.flat_map(PartitionTable::iter).map(|(topic, _)| topic);
        assigned.chain(description.subscriptions().flatten()).cloned().collect()
    };
    if group.kind == GroupKind::Streams {
        return match &description.topology_topics {
            Some(topics) => SubscribedTopics::Known(topics.iter().cloned().collect()),
            None => SubscribedTopics::Unknown(reads(), "topology not in the part of the coordinator log that was read"),
        };
    }
    if members.iter().all(|member| member.subscription.is_some()) && group.described_at.is_some() {
        return SubscribedTopics::Known(description.subscriptions().flatten().cloned().collect());
    }
    SubscribedTopics::Unknown(reads(), "subscriptions unknown without the coordinator log")
}

/// The racks of a topic's replicas. Each entry of `partitions` lists one partition's racks as indexes into `racks`.
struct ReplicaRacks<'a> {
    racks: &'a [Name],
    rack_indexes_by_partition: Vec<&'a [u32]>,
}

/// The members that are assigned partitions without a replica in the member's rack.
fn cross_rack_members(group: &FlatGroup, topics: &KnownTopics) -> Vec<FarMember> {
    let mut known: BTreeMap<&Name, Option<ReplicaRacks<'_>>> = BTreeMap::new();
    let mut all = Vec::new();
    for member in group.members() {
        let Some(rack) = member.outline.rack.as_ref().filter(|rack| !rack.is_empty()) else { continue };
        let (mut far, mut assigned) = (0, 0);
        for (topic, numbers) in member.assigned() {
            let replica_racks = known.entry(topic).or_insert_with(|| {
                // If a topic's brokers have no racks, no member is far away from it.
                let input = topics.hashes.input(topic).filter(|input| !input.racks().is_empty())?;
                Some(ReplicaRacks { racks: input.racks(), rack_indexes_by_partition: input.partitions().collect() })
            });
            let Some(ReplicaRacks { racks, rack_indexes_by_partition: partitions }) = replica_racks else { continue };
            let here = racks.iter().position(|known| known == rack);
            let ranks = numbers.iter().filter_map(|number| partitions.get(usize::try_from(*number).ok()?));
            for replicas in ranks {
                assigned += 1;
                far += usize::from(!here.is_some_and(|here| replicas.contains(&(here as u32))));
            }
        }
        if far > 0 {
            all.push(FarMember { member: member.outline.id.clone(), rack: rack.clone(), far, held: assigned });
        }
    }
    all
}
