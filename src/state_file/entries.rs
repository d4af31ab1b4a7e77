//! Which entries a run reads and replaces. An entry is replaced only by a run that read as much of its group, later.

use std::collections::{BTreeMap, BTreeSet};

use super::format::Section;
use crate::health::learned::saved::SavedGroup;
use crate::model::Name;
use crate::monitor::SavedState;

/// What a run looks at.
#[derive(Debug, Clone, Default)]
pub(crate) struct Scope {
    /// The patterns of `--topic`. Empty for all topics.
    pub topics: Vec<String>,
    /// It watches a cluster, so it is later than every entry, whatever the clock says.
    pub is_live: bool,
}

#[derive(Default)]
pub(super) struct Entries {
    pub scope: Scope,
    pub sections: Vec<Section>,
    /// The cluster and the groups of this run's last save. One that is missing from the next was deleted.
    last_saved: (Option<Name>, BTreeSet<Name>),
}

impl Entries {
    pub(super) fn new(scope: Scope) -> Self {
        Self { scope, ..Self::default() }
    }

    /// The state of these groups for each cluster. Which cluster answers is not known yet.
    pub(super) fn selected(&self, is_selected: impl Fn(&Name) -> bool) -> Vec<SavedState> {
        let mut clusters: BTreeMap<Option<Name>, BTreeMap<Name, SavedGroup>> = BTreeMap::new();
        for section in
            self.sections.iter().filter(|section| section.topics.is_empty() || section.topics == self.scope.topics)
        {
            let groups = clusters.entry(section.cluster_id.clone()).or_default();
            for (id, group) in &section.groups {
                if is_selected(id) && groups.get(id).is_none_or(|other| other.seen < group.seen) {
                    groups.insert(id.clone(), group.clone());
                }
            }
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
        let mut own =
            Section { cluster_id: cluster_id.clone(), topics: self.scope.topics.clone(), groups: BTreeMap::new() };
        if let Some(index) = self
            .sections
            .iter()
            .position(|section| section.cluster_id == own.cluster_id && section.topics == own.topics)
        {
            own = self.sections.remove(index);
        }
        if self.last_saved.0 == *cluster_id {
            own.groups.retain(|id, _| !self.last_saved.1.contains(id));
        }
        self.last_saved = (cluster_id.clone(), BTreeSet::new());
        for (id, group) in groups {
            if self.scope.is_live || own.groups.get(id).is_none_or(|saved| saved.seen <= group.seen) {
                own.groups.insert(id.clone(), group.clone());
                self.last_saved.1.insert(id.clone());
            }
        }
        self.sections.insert(0, own);
    }
}
