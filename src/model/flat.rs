//! Assignments and descriptions in flat arrays, for what is kept of every group. A map takes half a kilobyte for its
//! first entry, and most members read one topic.

use crate::model::{Description, GroupKind, Member, Name, TopicPartitions};

/// [`TopicPartitions`] in flat arrays, in the same order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct PartitionTable(Box<[(Name, Box<[i32]>)]>);

impl PartitionTable {
    pub(crate) fn iter(&self) -> impl Iterator<Item = (&Name, &[i32])> {
        self.0.iter().map(|(topic, partitions)| (topic, &**partitions))
    }

    pub(crate) fn partition_count(&self) -> usize {
        self.iter().map(|(_, partitions)| partitions.len()).sum()
    }

    /// The form that frames use.
    pub(crate) fn to_model(&self) -> TopicPartitions {
        self.iter().map(|(topic, partitions)| (topic.clone(), partitions.to_vec())).collect()
    }
}

impl From<&TopicPartitions> for PartitionTable {
    fn from(topics: &TopicPartitions) -> Self {
        // Collecting would reserve room for four topics first.
        let mut rows = Vec::with_capacity(topics.len());
        rows.extend(topics.iter().map(|(topic, partitions)| (topic.clone(), partitions.as_slice().into())));
        Self(rows.into())
    }
}

impl PartialEq<TopicPartitions> for PartitionTable {
    fn eq(&self, topics: &TopicPartitions) -> bool {
        self.iter().eq(topics.iter().map(|(topic, partitions)| (topic, partitions.as_slice())))
    }
}

/// A group's kind and description, with its assignments in flat arrays.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct FlatGroup {
    pub kind: GroupKind,
    /// The description, but no member has an assignment or a target. [`Self::to_model`] has them.
    pub outline: Description,
    /// One for each member.
    assignments: Box<[MemberAssignment]>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct MemberAssignment {
    current: Option<PartitionTable>,
    target: Option<PartitionTable>,
}

/// A member of a [`FlatGroup`].
#[derive(Debug, Clone, Copy)]
pub(crate) struct FlatMember<'a> {
    /// Everything but the next two.
    pub outline: &'a Member,
    pub assignment: Option<&'a PartitionTable>,
    pub target: Option<&'a PartitionTable>,
}

impl<'a> FlatMember<'a> {
    /// Its partitions by topic, as far as they are known.
    pub(crate) fn assigned(self) -> impl Iterator<Item = (&'a Name, &'a [i32])> {
        self.assignment.into_iter().flat_map(PartitionTable::iter)
    }

    /// KIP-848: whether its assignment differs from its target.
    pub(crate) fn is_reconciling(self) -> bool {
        let has_any = |(_, partitions): &(&Name, &[i32])| !partitions.is_empty();
        self.target.is_some_and(|target| {
            self.outline.unnamed.as_ref().is_some_and(|unnamed| unnamed.target != unnamed.held)
                || target.iter().filter(has_any).ne(self.assigned().filter(has_any))
        })
    }
}

impl FlatGroup {
    pub(crate) fn new(kind: GroupKind, mut description: Description) -> Self {
        let flatten = |topics: &mut Option<TopicPartitions>| topics.take().as_ref().map(PartitionTable::from);
        let assignments = description.members.iter_mut().map(|member| MemberAssignment {
            current: flatten(&mut member.assignment),
            target: flatten(&mut member.target),
        });
        Self { kind, assignments: assignments.collect(), outline: description }
    }

    /// The form that frames use.
    pub(crate) fn to_model(&self) -> Description {
        let mut description = self.outline.clone();
        for (member, assignment) in description.members.iter_mut().zip(&self.assignments) {
            member.assignment = assignment.current.as_ref().map(PartitionTable::to_model);
            member.target = assignment.target.as_ref().map(PartitionTable::to_model);
        }
        description
    }

    pub(crate) fn members(&self) -> impl ExactSizeIterator<Item = FlatMember<'_>> {
        self.outline.members.iter().zip(&self.assignments).map(|(outline, tables)| FlatMember {
            outline,
            assignment: tables.current.as_ref(),
            target: tables.target.as_ref(),
        })
    }

    /// See [`Description::topics`].
    pub(crate) fn topics(&self) -> impl Iterator<Item = &Name> {
        let tables = self.assignments.iter().flat_map(|it| it.current.iter().chain(&it.target));
        self.outline.topics().chain(tables.flat_map(PartitionTable::iter).map(|(topic, _)| topic))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;
    use crate::model::Member;

    #[test]
    fn unknown_and_empty_assignments_stay_apart() {
        let topics = |name: &str| TopicPartitions::from([(name.into(), vec![0, 2]), ("none".into(), Vec::new())]);
        let members = [(None, None), (Some(TopicPartitions::new()), Some(topics("next"))), (Some(topics("now")), None)];
        let members = members.map(|(assignment, target)| Member { assignment, target, ..Member::default() });
        let description = Description { members: members.into(), ..Description::default() };
        let flat = FlatGroup::new(GroupKind::Consumer, description.clone());
        assert_eq!(flat.to_model(), description);
        assert_eq!(flat.topics().collect::<BTreeSet<_>>(), description.topics().collect());
        let table = PartitionTable::from(&topics("now"));
        assert!(table == topics("now") && table != topics("next") && table.partition_count() == 2);
    }
}
