//! A snapshot on its way to the output. It shares descriptions and commits with the collector's table, and builds the
//! maps that frames use for one group at a time, while it is written.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::ser::SerializeStruct;
use serde::{Serialize, Serializer};

use crate::model::{CommitTable, FlatGroup, Group, Name, Snapshot};

/// Serializes like a [`Snapshot`].
#[derive(Debug, Default, PartialEq)]
pub(super) struct SharedSnapshot {
    /// Everything but the groups.
    pub rest: Snapshot,
    pub groups: BTreeMap<Name, Box<SharedGroup>>,
}

/// Serializes like a [`Group`].
#[derive(Debug, Default, PartialEq)]
pub(super) struct SharedGroup {
    /// Everything but the next two.
    pub rest: Group,
    pub description: Option<Arc<FlatGroup>>,
    pub commits: Option<Arc<CommitTable>>,
}

impl From<Snapshot> for SharedSnapshot {
    fn from(mut rest: Snapshot) -> Self {
        let groups = std::mem::take(&mut rest.groups).into_iter();
        let groups = groups.map(|(name, rest)| (name, Box::new(SharedGroup { rest, ..SharedGroup::default() })));
        Self { groups: groups.collect(), rest }
    }
}

impl SharedSnapshot {
    /// See [`Snapshot::apply`].
    pub(super) fn apply(&mut self, newer: Self) {
        self.groups.retain(|name, _| !newer.rest.gone_groups.contains(name));
        self.rest.apply(newer.rest);
        for (name, newer) in newer.groups {
            self.rest.gone_groups.remove(&name);
            let known = self.groups.entry(name).or_default();
            known.rest.apply(newer.rest);
            known.description = newer.description.or(known.description.take());
            known.commits = newer.commits.or(known.commits.take());
        }
    }
}

impl Serialize for SharedSnapshot {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        // A collector looks up no names.
        let Snapshot {
            cluster,
            listing,
            progress,
            log,
            topics,
            offsets,
            groups: _,
            gone_groups,
            problems,
            member_names: _,
        } = &self.rest;
        let mut fields = serializer.serialize_struct("Snapshot", 9)?;
        fields.serialize_field("cluster", cluster)?;
        fields.serialize_field("listing", listing)?;
        fields.serialize_field("progress", progress)?;
        fields.serialize_field("log", log)?;
        fields.serialize_field("topics", topics)?;
        fields.serialize_field("offsets", offsets)?;
        fields.serialize_field("groups", &self.groups)?;
        fields.serialize_field("gone_groups", gone_groups)?;
        fields.serialize_field("problems", problems)?;
        fields.end()
    }
}

impl Serialize for SharedGroup {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        let mut group = self.rest.clone();
        group.description = self.description.as_deref().map(FlatGroup::to_model).or(group.description);
        group.commits = self.commits.as_deref().map(CommitTable::to_model).or(group.commits);
        group.serialize(serializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{Commit, Description, GroupKind};

    #[test]
    fn merged_snapshots_have_the_bytes_of_the_model() {
        let (mut shared, mut model) = (SharedSnapshot::default(), Snapshot::default());
        let steps = [
            ("a", Some(1), Some(5), "x"),
            ("a", None, Some(6), "b"),
            ("a", Some(2), None, "x"),
            ("b", None, None, "a"),
        ];
        for (name, epoch, offset, gone) in steps {
            let description = epoch.map(|_| Description { epoch, ..Description::default() });
            let commits = offset.map(|offset| {
                let mut table = CommitTable::default();
                table.insert(&"t".into(), 0, Commit { offset, ..Commit::default() });
                table
            });
            let rest = Snapshot { gone_groups: [gone.into()].into(), ..Snapshot::default() };
            let group = Group {
                description: description.clone(),
                commits: commits.as_ref().map(CommitTable::to_model),
                ..Group::default()
            };
            model.apply(Snapshot { groups: [(name.into(), group)].into(), ..rest.clone() });
            let description = description.map(|description| Arc::new(FlatGroup::new(GroupKind::Classic, description)));
            let group = SharedGroup { description, commits: commits.map(Arc::new), rest: Group::default() };
            shared.apply(SharedSnapshot { rest, groups: [(name.into(), Box::new(group))].into() });
            assert_eq!(rmp_serde::to_vec_named(&shared).unwrap(), rmp_serde::to_vec_named(&model).unwrap());
        }
    }
}
