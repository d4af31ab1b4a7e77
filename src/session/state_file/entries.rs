//! Which entries a run reads and replaces. An entry is replaced only by a run that read as much of its group, later.
//!
//! An incident belongs to its partitions. A run inherits those of its topics from every entry of the group, and takes them
//! out of the other entries when it saves. So each partition's trouble is stored once, by the last run that read it.
//! That holds for each limit: trouble under another limit is neither inherited nor taken out.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use super::format::Section;
use crate::diagnosis::evidence::learned::saved::{SavedGroup, SavedLimit};
use crate::diagnosis::monitor::SavedState;
use crate::model::Name;
use crate::model::pattern::{Pattern, split};

/// What a run looks at.
#[derive(Debug, Clone, Default)]
pub(crate) struct Scope {
    /// The patterns of `--topic`. Empty for all topics.
    pub topics: Vec<Pattern>,
    /// It watches a cluster, so it is later than every entry, whatever the clock says.
    pub is_live: bool,
}

impl Scope {
    fn reads(&self, topic: &Name) -> bool {
        self.topics.is_empty() || self.topics.iter().any(|pattern| pattern.is_match(topic.raw()))
    }

    fn patterns(&self) -> BTreeSet<&str> {
        self.topics.iter().map(Pattern::text).collect()
    }

    /// Whether a section has the same patterns, in any order.
    fn is_that_of(&self, section: &Section) -> bool {
        self.patterns() == section.topics.iter().flat_map(|list| split(list)).collect()
    }
}

#[derive(Default)]
pub(super) struct Entries {
    pub scope: Scope,
    pub sections: Vec<Section>,
    /// The cluster and the groups of this run's last save. One that is missing from the next was deleted.
    last_saved: (Option<Name>, BTreeMap<Name, Option<SavedLimit>>),
}

impl Entries {
    pub(super) fn new(scope: Scope) -> Self {
        Self { scope, ..Self::default() }
    }

    /// The state of these groups for each cluster. Which cluster answers is not known yet.
    pub(super) fn selected(
        &self,
        is_selected: impl Fn(&Name) -> bool,
        limit_of: impl Fn(&Name) -> SavedLimit,
    ) -> Vec<SavedState> {
        let mut entries: BTreeMap<_, Vec<(bool, &SavedGroup)>> = BTreeMap::new();
        for section in &self.sections {
            let read_as_much = section.topics.is_empty() || self.scope.is_that_of(section);
            for (id, group) in section.groups.iter().filter(|(id, _)| is_selected(id)) {
                entries.entry((&section.cluster_id, id)).or_default().push((read_as_much, group));
            }
        }
        let mut clusters: BTreeMap<Option<Name>, BTreeMap<Name, SavedGroup>> = BTreeMap::new();
        for ((cluster_id, id), mut entries) in entries {
            // What was learned comes from the first.
            let limit = Some(limit_of(id));
            entries.sort_by_key(|(read_as_much, group)| {
                Reverse((*read_as_much, group.has_trouble() && group.was_judged_under(limit), group.seen))
            });
            let in_scope = entries.into_iter().map(|(read_as_much, group)| {
                let mut group = group.clone();
                if !group.was_judged_under(limit) {
                    group.forget_trouble();
                }
                group.all_topics &= read_as_much;
                group.retain_topics(|topic| self.scope.reads(topic));
                group
            });
            let merged = in_scope.reduce(SavedGroup::merge_partitions_and_incident).map(|group| (id.clone(), group));
            clusters.entry(cluster_id.clone()).or_default().extend(merged);
        }
        clusters.into_iter().map(|(cluster_id, groups)| SavedState { cluster_id, groups }).collect()
    }

    /// Takes in what this run knows. Its section becomes the first.
    pub(super) fn update(&mut self, state: &SavedState) {
        let SavedState { cluster_id, groups } = state;
        let newest = groups.values().map(|group| group.seen).max().unwrap_or_default();
        self.sections.retain_mut(|section| {
            section.groups.retain(|_, group| !group.is_expired(newest));
            !section.groups.is_empty()
        });
        let topics = self.scope.patterns().into_iter().map(str::to_owned).collect();
        let mut own = Section { cluster_id: cluster_id.clone(), topics, groups: BTreeMap::new() };
        if let Some(index) = self
            .sections
            .iter()
            .position(|section| section.cluster_id == own.cluster_id && self.scope.is_that_of(section))
        {
            own = self.sections.remove(index);
        }
        if self.last_saved.0 == *cluster_id {
            own.groups
                .retain(|id, group| !self.last_saved.1.get(id).is_some_and(|limit| group.was_judged_under(*limit)));
        }
        self.last_saved = (cluster_id.clone(), BTreeMap::new());
        for (id, group) in groups {
            let is_earlier = |saved: &SavedGroup| self.scope.is_live || saved.seen <= group.seen;
            if !own.groups.get(id).is_none_or(is_earlier) {
                continue;
            }
            let replaced = own.groups.insert(id.clone(), group.clone());
            self.last_saved.1.insert(id.clone(), group.limit);
            let is_outdated = |other: &SavedGroup| is_earlier(other) && other.was_judged_under(group.limit);
            for section in self.sections.iter_mut().filter(|section| section.cluster_id == *cluster_id) {
                if section.topics == own.topics && section.groups.get(id).is_some_and(is_outdated) {
                    section.groups.remove(id);
                } else if let Some(other) = section.groups.get_mut(id).filter(|other| is_outdated(other)) {
                    other.retain_topics(|topic| !self.scope.reads(topic));
                    other.all_topics = false;
                }
            }
            if let Some(replaced) = replaced.filter(|other| other.has_trouble() && !other.was_judged_under(group.limit))
            {
                keep_beside(&own, &mut self.sections, (id, replaced));
            }
        }
        self.sections.insert(0, own);
    }
}

/// Puts an entry into one of the `others` that is like the section `own`, and has none for its group.
fn keep_beside(own: &Section, others: &mut Vec<Section>, (id, group): (&Name, SavedGroup)) {
    let has_room = |section: &&mut Section| {
        (&section.cluster_id, &section.topics) == (&own.cluster_id, &own.topics) && !section.groups.contains_key(id)
    };
    if let Some(section) = others.iter_mut().find(has_room) {
        section.groups.insert(id.clone(), group);
    } else {
        let (cluster_id, topics) = (own.cluster_id.clone(), own.topics.clone());
        others.push(Section { cluster_id, topics, groups: [(id.clone(), group)].into() });
    }
}
