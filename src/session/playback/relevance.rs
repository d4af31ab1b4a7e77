//! Which topics must be followed to judge some of the groups.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::diagnosis::view::GroupView;
use crate::model::Name;
use crate::model::frame::Frame;

/// The topics that these groups read in a view, and in the frames so far.
pub(super) struct RelevantTopics {
    topics: BTreeSet<Name>,
}

impl RelevantTopics {
    pub(super) fn of<'a>(groups: impl Iterator<Item = &'a Arc<GroupView>>) -> Self {
        let mut topics = BTreeSet::new();
        for group in groups {
            topics.extend(group.to_unpacked().partitions.iter().map(|partition| partition.topic.clone()));
        }
        Self { topics }
    }

    /// Drops the offsets of the topics that the groups in this frame and in those before it do not read.
    pub(super) fn leave_out_other_topics(&mut self, frame: &mut Frame) {
        let (Frame::Full(snapshot) | Frame::Partial(snapshot)) = frame else { return };
        let commits = snapshot.body.groups.values().filter_map(|group| group.commits.as_ref());
        self.topics.extend(commits.flat_map(|commits| commits.topics.keys().cloned()));
        snapshot.body.offsets.retain(|topic, _| self.topics.contains(topic));
    }
}
