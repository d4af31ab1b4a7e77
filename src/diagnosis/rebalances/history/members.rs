//! The members of a group as the log has shown them so far, and the topics that they subscribe to.

use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

use crate::diagnosis::rebalances::MemberIdentity;
use crate::diagnosis::rebalances::moves::MemberAssignment;
use crate::model::{
    EventMember, FlatGroup, FlatMember, MemberEpoch, Name, PartitionTable, PartitionsById, TopicPartitions, TopicSet,
    print_id,
};

/// The members of a group by their ids.
pub(super) type MembersById = BTreeMap<Name, TrackedMember>;

/// Looks a member up by its member id or, failing that, by its instance id. A static member has a new member id after
/// each restart.
pub(super) fn find_same_member<'a>(who: &MemberIdentity, roster: &'a MembersById) -> Option<&'a TrackedMember> {
    match roster.get(&who.id) {
        None if who.instance_id.is_some() => roster.values().find(|other| other.who.is(who)),
        same_id => same_id,
    }
}

/// The static members that came back under another member id, each as a pair of its old and its new state.
pub(in crate::diagnosis::rebalances) fn restarted_static_members<'a>(
    before: &'a MembersById,
    now: &'a MembersById,
) -> impl Iterator<Item = [&'a TrackedMember; 2]> {
    let new_ids = now.values().filter(|member| !before.contains_key(&member.who.id));
    new_ids.filter_map(|member| Some([find_same_member(&member.who, before)?, member]))
}

/// The state of one member, as its records in `__consumer_offsets` or a poll have shown it.
#[derive(Debug, Clone, Default)]
pub(in crate::diagnosis::rebalances) struct TrackedMember {
    pub who: Arc<MemberIdentity>,
    /// The topics that the member subscribes to; `None` if not known.
    pub subscription: Option<TopicSet>,
    pub regex: Option<Name>,
    pub assignor: Option<Name>,
    pub rebalance_timeout_ms: Option<i32>,
    pub session_timeout_ms: Option<i32>,
    pub epoch: Option<MemberEpoch>,
    /// Whether the member has finished reconciling: it neither has to revoke partitions nor waits for any.
    pub has_reconciled: bool,
    /// The member epoch at which a static member went away, if the member is away.
    pub epoch_before_static_leave: Option<MemberEpoch>,
    /// The member's partitions; `None` if they cannot be decoded.
    pub assigned: Option<PartitionTable>,
    /// The number of partitions that the member owns in topics that are left out of the polled assignment.
    pub partition_count_in_omitted_topics: usize,
}

/// All partitions that a member owns. A topic of which only the id is known gets the name `topic id AbC…`, which no
/// real topic can have.
pub(super) fn all_assigned_partitions(assigned: &TopicPartitions, unnamed: &PartitionsById) -> PartitionTable {
    let mut all = Cow::Borrowed(assigned);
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
            assigned: member.assignment.cloned(),
            partition_count_in_omitted_topics: member.outline.others(),
            ..Self::default()
        }
    }
}

/// Whether two polls saw the same members with the same subscriptions and partitions.
pub(super) fn have_same_members(a: &FlatGroup, b: &FlatGroup) -> bool {
    fn key(FlatMember { outline, assignment, .. }: FlatMember<'_>) -> impl PartialEq {
        let ids = (&outline.id, &outline.instance_id, &outline.client_id);
        (ids, &outline.host, &outline.subscription, outline.others(), assignment)
    }
    std::ptr::eq(a, b) || a.members().map(key).eq(b.members().map(key))
}

impl TrackedMember {
    pub(in crate::diagnosis::rebalances) fn new(member: &EventMember) -> Self {
        Self {
            who: Arc::new(member.into()),
            subscription: member.subscription.clone(),
            regex: member.regex.clone(),
            assignor: member.assignor.clone(),
            rebalance_timeout_ms: member.rebalance_timeout_ms,
            session_timeout_ms: member.session_timeout_ms,
            assigned: Some(PartitionTable::default()),
            ..Self::default()
        }
    }

    /// A member of which only the member id is known.
    pub(in crate::diagnosis::rebalances) fn with_only_id(id: &Name) -> Self {
        let who = MemberIdentity { id: id.clone(), ..MemberIdentity::default() };
        Self { who: Arc::new(who), assigned: Some(PartitionTable::default()), ..Self::default() }
    }

    /// The topics that the member added to its subscription and those that it removed; `None` if nothing changed. If
    /// its regex changed, the lists include the new and the old pattern.
    pub(super) fn added_and_removed_topics(&self, now: &Self) -> Option<(Vec<Name>, Vec<Name>)> {
        let (was, is) = match (&self.subscription, &now.subscription) {
            (Some(was), Some(is)) if was != is => (&**was, &**is),
            _ => (&[][..], &[][..]),
        };
        let without = |these: &[Name], others: &[Name], pattern: &Option<Name>, other: &Option<Name>| {
            let mut rest: Vec<Name> = these.iter().filter(|topic| !others.contains(topic)).cloned().collect();
            if pattern != other {
                rest.extend(pattern.clone());
            }
            rest.sort_unstable();
            rest
        };
        let pattern = |regex: &Option<Name>| regex.clone().filter(|regex| !regex.is_empty());
        let (old, new) = (pattern(&self.regex), pattern(&now.regex));
        let (added, removed) = (without(is, was, &new, &old), without(was, is, &old, &new));
        (!added.is_empty() || !removed.is_empty()).then_some((added, removed))
    }

    /// Whether the member has reached the group epoch `epoch` and has finished reconciling. A static member that is
    /// away counts with the epoch at which it went away.
    pub(super) fn has_reconciled_at_epoch(&self, epoch: Option<i32>) -> bool {
        let away = self.epoch == Some(MemberEpoch::AWAY);
        let member_epoch = match (away, epoch) {
            (true, Some(_)) => self.epoch_before_static_leave,
            (true, None) => None,
            (false, _) => self.epoch,
        };
        member_epoch == epoch.map(MemberEpoch) && self.has_reconciled
    }

    pub(in crate::diagnosis::rebalances) fn partition_count(&self) -> usize {
        self.assigned.as_ref().map_or(0, PartitionTable::partition_count)
    }

    pub(in crate::diagnosis::rebalances) fn member_assignment(&self) -> MemberAssignment {
        (Arc::clone(&self.who), self.assigned.clone())
    }
}

/// All topics that the members subscribe to.
#[derive(Debug, Clone, Default)]
pub(in crate::diagnosis::rebalances) struct SubscribedTopics {
    subscriber_counts: BTreeMap<Name, usize>,
    /// The number of members whose topics are not known, because they subscribe by regex or no record shows their
    /// subscription.
    members_with_unknown_topics: usize,
    /// Whether a topic got its first subscriber or lost its last one since the last bump of the group epoch.
    has_topic_set_changed: bool,
}

impl SubscribedTopics {
    pub(in crate::diagnosis::rebalances) fn add(&mut self, member: &TrackedMember) {
        for topic in member.subscription.iter().flatten() {
            let subscribers = self.subscriber_counts.entry(topic.clone()).or_default();
            *subscribers += 1;
            self.has_topic_set_changed |= *subscribers == 1;
        }
        self.members_with_unknown_topics += usize::from(has_unknown_subscription(member));
    }

    pub(in crate::diagnosis::rebalances) fn remove(&mut self, member: &TrackedMember) {
        for topic in member.subscription.iter().flatten() {
            if let Some(subscribers) = self.subscriber_counts.get_mut(topic) {
                *subscribers = subscribers.saturating_sub(1);
                if *subscribers == 0 {
                    self.subscriber_counts.remove(topic);
                    self.has_topic_set_changed = true;
                }
            }
        }
        self.members_with_unknown_topics =
            self.members_with_unknown_topics.saturating_sub(usize::from(has_unknown_subscription(member)));
    }

    /// Returns whether the set of subscribed topics changed since the last call, and whether all subscribed topics are
    /// known.
    pub(super) fn take_changed_and_complete_flags(&mut self) -> (bool, bool) {
        (std::mem::take(&mut self.has_topic_set_changed), self.members_with_unknown_topics == 0)
    }
}

fn has_unknown_subscription(member: &TrackedMember) -> bool {
    member.subscription.is_none() || member.regex.as_ref().is_some_and(|regex| !regex.is_empty())
}
