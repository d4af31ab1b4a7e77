//! What the selection of groups and topics leaves to show.

use crate::diagnosis::view::{GroupView, View};
use crate::model::Missing;

/// The groups that the user may have meant by a pattern that matches none.
pub(crate) fn suggestion(view: &View) -> Option<String> {
    view.unmatched_group_patterns_problem()?.remedy().map(Into::into)
}

/// What to say if `--topic` leaves no group.
pub(crate) const NO_READERS: &str = "No selected group reads a topic that matches --topic. \
    Spark, MirrorMaker's mirroring and Flink without checkpoints read without a group.";

/// Whether a group has partitions of the selected topics, or may have some that lagtop could not read.
pub(crate) fn may_read_selected_topics(group: &GroupView) -> bool {
    let is_read = group.described_at.is_some() && (group.progress_read || !group.kind.reads_partitions());
    // Polls show all that a group reads now, whatever its history lacks.
    let may_hide_topics = group.problems.iter().any(|problem| problem.missing != Missing::GroupRecords);
    group.partition_count() > 0 || !is_read || may_hide_topics
}
