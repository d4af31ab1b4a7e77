//! The members of a group as the log has shown them so far, and the topics that they subscribe to.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use crate::model::{
    EventMember, FlatGroup, FlatMember, MemberEpoch, Name, PartitionTable, PartitionsById, TopicPartitions, TopicSet,
    print_id,
};
use crate::rebalances::moves::Holding;
use crate::rebalances::rebalance::MemberIdentity;

/// The members of a group by their ids.
pub(super) type Roster = BTreeMap<Name, TrackedMember>;

/// The same member in another roster. A static member has a new id after each restart.
pub(super) fn counterpart<'a>(who: &MemberIdentity, roster: &'a Roster) -> Option<&'a TrackedMember> {
    let by_instance = || who.instance_id.as_ref().and_then(|_| roster.values().find(|other| other.who.is(who)));
    roster.get(&who.id).or_else(by_instance)
}

/// The static members that came back under another id: each as it was, and as it is.
pub(in crate::rebalances) fn restarted<'a>(
    before: &'a Roster,
    now: &'a Roster,
) -> impl Iterator<Item = [&'a TrackedMember; 2]> {
    let new_ids = now.values().filter(|member| !before.contains_key(&member.who.id));
    new_ids.filter_map(|member| Some([counterpart(&member.who, before)?, member]))
}

/// One member, as the log has shown it.
#[derive(Debug, Clone, Default)]
pub(in crate::rebalances) struct TrackedMember {
    pub who: Arc<MemberIdentity>,
    /// The topics it subscribes to; `None` if the log does not say.
    pub subscription: Option<TopicSet>,
    pub regex: Option<Name>,
    pub assignor: Option<Name>,
    pub rebalance_timeout_ms: Option<i32>,
    pub session_timeout_ms: Option<i32>,
    pub epoch: Option<MemberEpoch>,
    pub settled: bool,
    /// The member epoch at which a static member went away, if it is away.
    pub left_at: Option<MemberEpoch>,
    /// The partitions it has; `None` if they cannot be decoded.
    pub held: Option<PartitionTable>,
    /// How many more it has in topics that a poll leaves out.
    pub elsewhere: usize,
}

/// All partitions that a member has. If only the id of a topic is known, it is called `topic id AbC…`, which no real
/// topic can be.
pub(super) fn all_held(held: &TopicPartitions, unnamed: &PartitionsById) -> PartitionTable {
    let mut all = Cow::Borrowed(held);
    for (id, partitions) in unnamed {
        all.to_mut().insert(Name::from(format!("topic id {}", print_id(*id))), partitions.clone());
    }
    PartitionTable::from(&*all)
}

impl From<FlatMember<'_>> for TrackedMember {
    fn from(member: FlatMember<'_>) -> Self {
        Self {
            who: Arc::new(member.outline.into()),
            subscription: member.outline.subscription.clone(),
            held: member.assignment.cloned(),
            elsewhere: member.outline.others(),
            ..Self::default()
        }
    }
}

/// Whether two polls saw the same members with the same subscriptions and partitions.
pub(super) fn are_same(a: &FlatGroup, b: &FlatGroup) -> bool {
    fn key(FlatMember { outline: it, assignment, .. }: FlatMember<'_>) -> impl PartialEq {
        (&it.id, &it.instance_id, &it.client_id, &it.host, &it.subscription, it.others(), assignment)
    }
    std::ptr::eq(a, b) || a.members().map(key).eq(b.members().map(key))
}

impl TrackedMember {
    pub(in crate::rebalances) fn new(member: &EventMember) -> Self {
        Self {
            who: Arc::new(member.into()),
            subscription: member.subscription.clone(),
            regex: member.regex.clone(),
            assignor: member.assignor.clone(),
            rebalance_timeout_ms: member.rebalance_timeout_ms,
            session_timeout_ms: member.session_timeout_ms,
            held: Some(PartitionTable::default()),
            ..Self::default()
        }
    }

    /// A member of which only the id is known.
    pub(in crate::rebalances) fn unnamed(id: &Name) -> Self {
        let who = MemberIdentity { id: id.clone(), ..MemberIdentity::default() };
        Self { who: Arc::new(who), held: Some(PartitionTable::default()), ..Self::default() }
    }

    /// The topics that were added and removed, if the subscription changed. For a changed regex these include the
    /// patterns.
    pub(super) fn resubscribed(&self, now: &Self) -> Option<(Vec<Name>, Vec<Name>)> {
        let (was, is) = match (&self.subscription, &now.subscription) {
            (Some(was), Some(is)) if was != is => (&**was, &**is),
            _ => (&[][..], &[][..]),
        };
        let without = |these: &[Name], others: &[Name], pattern: &Option<Name>, other: &Option<Name>| {
            let mut rest: Vec<Name> = these.iter().filter(|topic| !others.contains(topic)).cloned().collect();
            rest.extend(pattern.iter().filter(|_| pattern != other).cloned());
            rest.sort_unstable();
            rest
        };
        let pattern = |regex: &Option<Name>| regex.clone().filter(|regex| !regex.is_empty());
        let (old, new) = (pattern(&self.regex), pattern(&now.regex));
        let (added, removed) = (without(is, was, &new, &old), without(was, is, &old, &new));
        (!added.is_empty() || !removed.is_empty()).then_some((added, removed))
    }

    /// Whether the member has nothing left to do in a group of this epoch. A member that is away counts with the epoch
    /// at which it went.
    pub(super) fn is_settled(&self, epoch: Option<i32>) -> bool {
        let away = self.epoch == Some(MemberEpoch::AWAY);
        let has = if away { self.left_at.filter(|_| epoch.is_some()) } else { self.epoch };
        has == epoch.map(MemberEpoch) && self.settled
    }

    pub(in crate::rebalances) fn partitions(&self) -> usize {
        self.held.as_ref().map_or(0, PartitionTable::partition_count)
    }

    pub(in crate::rebalances) fn holding(&self) -> Holding {
        (Arc::clone(&self.who), self.held.clone())
    }
}

/// All topics that the members subscribe to.
#[derive(Debug, Clone, Default)]
pub(in crate::rebalances) struct Topics {
    subscribers: BTreeMap<Name, usize>,
    /// The number of members with a regex or an unknown subscription.
    opaque: usize,
    /// Whether a topic got its first subscriber or lost its last one since the last bump.
    changed: bool,
}

impl Topics {
    pub(in crate::rebalances) fn add(&mut self, member: &TrackedMember) {
        for topic in member.subscription.iter().flatten() {
            let subscribers = self.subscribers.entry(topic.clone()).or_default();
            *subscribers += 1;
            self.changed |= *subscribers == 1;
        }
        self.opaque += usize::from(opaque(member));
    }

    pub(in crate::rebalances) fn remove(&mut self, member: &TrackedMember) {
        for topic in member.subscription.iter().flatten() {
            if let Some(subscribers) = self.subscribers.get_mut(topic) {
                *subscribers = subscribers.saturating_sub(1);
                if *subscribers == 0 {
                    self.subscribers.remove(topic);
                    self.changed = true;
                }
            }
        }
        self.opaque = self.opaque.saturating_sub(usize::from(opaque(member)));
    }

    /// Whether the topics changed since the last call, and whether all of them are known.
    pub(super) fn take_changed(&mut self) -> (bool, bool) {
        (std::mem::take(&mut self.changed), self.opaque == 0)
    }
}

fn opaque(member: &TrackedMember) -> bool {
    member.subscription.is_none() || member.regex.as_ref().is_some_and(|regex| !regex.is_empty())
}
