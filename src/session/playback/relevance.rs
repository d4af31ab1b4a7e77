//! Which groups and topics must be judged to know the selected groups at some moments.
//!
//! A group depends on others only if they share its trouble, or have replaced it. A preview of each moment rules that out
//! at little cost, so that the tape is played only once.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::cursor::Cursor;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::GroupView;
use crate::input::recording::Tape;
use crate::model::frame::Frame;
use crate::model::{At, Name};

/// The selected groups can be judged by themselves.
pub(super) struct OnTheirOwn {
    /// The topics that they read at the moments, and in the frames so far.
    topics: BTreeSet<Name>,
}

impl OnTheirOwn {
    /// `None` if all groups must be judged.
    pub(super) fn at(
        moments: &[At],
        tape: &Tape,
        blank: &Monitor,
        is_selected: &dyn Fn(&Name) -> bool,
    ) -> Option<Self> {
        let mut topics = BTreeSet::new();
        for at in moments {
            let preview = Cursor::preview(blank.clone(), tape, *at).monitor;
            if preview.may_depend_on_other_groups(is_selected) {
                return None;
            }
            topics.extend(Self::of(preview.view().groups.iter().filter(|group| is_selected(&group.id))).topics);
        }
        Some(Self { topics })
    }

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
        // A group that has vanished since is in no preview, and `check` must know whether it was critical.
        let commits = snapshot.body.groups.values().filter_map(|group| group.commits.as_ref());
        self.topics.extend(commits.flat_map(|commits| commits.topics.keys().cloned()));
        snapshot.body.offsets.retain(|topic, _| self.topics.contains(topic));
    }
}
