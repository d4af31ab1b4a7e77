//! Whether a group's topics still receive records. If its producers have died, it has no lag and looks fine.

use std::time::Duration;

use crate::health::inflow::{Inflow, InputStop};
use crate::model::Name;
use crate::monitor::context::BuildContext;
use crate::monitor::view::GroupView;

/// The time in which none of a group's topics has received a record. A retry topic alone is silent for weeks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct InputSilence {
    pub lasting: Duration,
    /// No record was seen to arrive, so it may have lasted longer.
    pub at_least: bool,
    pub max_silence: Duration,
}

fn topics(group: &GroupView) -> impl Iterator<Item = &Name> {
    group.partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| &rows[0].topic)
}

/// The stop of the topic that was its busiest.
pub(super) fn stop(group: &GroupView, context: &BuildContext<'_>) -> Option<InputStop> {
    let stops = topics(group).filter_map(|topic| context.logs.inflow(topic)?.stop(topic));
    stops.max_by(|a, b| a.before.total_cmp(&b.before))
}

/// `None` unless the group has a `max-silence`.
pub(super) fn silence(group: &GroupView, context: &BuildContext<'_>) -> Option<InputSilence> {
    let max_silence = context.rules.of(&group.id).max_silence?;
    let inflows = || topics(group).filter_map(|topic| context.logs.inflow(topic));
    let lasting = inflows().map(Inflow::silence).min()?;
    Some(InputSilence { lasting, at_least: !inflows().any(Inflow::has_grown), max_silence })
}
