//! What a silence of its topics means for a group.

use std::time::Duration;

use super::context::BuildContext;
use super::view::GroupView;
use crate::health::inflow::{Inflow, InputStop};
use crate::health::verdict::Remark;
use crate::health::{Finding, Severity, Verdict};
use crate::model::Name;

fn topics(group: &GroupView) -> impl Iterator<Item = &Name> {
    group.partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| &rows[0].topic)
}

/// The stop of the topic that was its busiest.
pub(super) fn stop(group: &GroupView, context: &BuildContext<'_>) -> Option<InputStop> {
    let stops = topics(group).filter_map(|topic| context.logs.inflow(topic)?.stop(topic));
    stops.max_by(|a, b| a.before.total_cmp(&b.before))
}

fn inflows<'a>(group: &'a GroupView, context: &'a BuildContext<'_>) -> impl Iterator<Item = &'a Inflow> {
    topics(group).filter_map(|topic| context.logs.inflow(topic))
}

/// What its `max-silence` makes of a group, and for how long none of its topics has received a record. A retry topic alone
/// is silent for weeks.
fn against_limit(group: &GroupView, context: &BuildContext<'_>) -> Option<(Severity, Verdict, Duration)> {
    let limit = context.rules.of(&group.id).max_silence?;
    let silence = inflows(group, context).map(Inflow::silence).min()?;
    if silence > limit {
        return Some((Severity::Critical, Verdict::Empty, silence));
    }
    // Records that wait for a healthy group are young. Without any, the limit may have passed before lagtop looked.
    let is_unproven = group.judgement.severity > Severity::Warn
        && group.judgement.verdict == Verdict::Ok
        && group.totals.lag == 0
        && !inflows(group, context).any(Inflow::has_grown);
    is_unproven.then_some((Severity::Unknown, Verdict::Unknown, silence))
}

/// Makes a group critical if it has had no input for longer than its `max-silence`. Without that, a stop is only a note:
/// lagtop cannot know whether the producers are meant to pause.
pub(super) fn judge(group: &mut GroupView, has_readers: bool, context: &BuildContext<'_>) {
    // The logs know only their newest silence.
    if context.past.is_some() || group.judgement.severity == Severity::Critical {
        return;
    }
    if let Some((severity, verdict, silence)) = against_limit(group, context) {
        let judgement = &mut group.judgement;
        (judgement.severity, judgement.verdict) = (severity, verdict);
        judgement.reasons.insert(0, Finding::new(severity, verdict, Remark::no_input(silence)));
    } else if has_readers
        && group.judgement.verdict == Verdict::Ok
        && let Some(stop) = stop(group, context)
    {
        group.judgement.note(Remark::no_input(stop.lasting));
    }
}
