//! A plan as JSON; documented in docs/reference/snapshot-json.md.

use std::time::Duration;

use serde::Serialize;

use super::input::{Input, Saved};
use super::{Moved, PlanReport};
use crate::diagnosis::forecast::Traffic;
use crate::diagnosis::plan::Question;
use crate::model::{Name, millis};
use crate::output::report::hash::GroupRow;
use crate::output::report::json::options::OptionRow;
use crate::output::report::json::plans::{self, DrainRow, GroupDrainRow, HeadroomRow, Judged, MemberLag, Plan, WayRow};

#[derive(Debug, Serialize)]
pub(super) struct Report<'a> {
    schema: u32,
    version: &'static str,
    group: &'a Name,
    r#type: &'a str,
    question: QuestionRow<'a>,
    current: Current,
    plan: Plan,
    likely_drain: Option<LikelyDrain>,
    #[serde(skip_serializing_if = "Option::is_none")]
    headroom: Option<HeadroomRow>,
    moves: Vec<Move<'a>>,
    way: Option<WayRow>,
    /// The rows that help and that the group can use, the best first.
    options: Vec<OptionRow>,
    all_options: Vec<OptionRow>,
    /// With more partitions: what the group does by itself once they are there.
    by_itself: Option<GroupRow>,
    #[serde(skip_serializing_if = "Option::is_none")]
    by_start: Option<Box<ByStart<'a>>>,
    input: Input,
}

/// The answer for each `auto.offset.reset`.
#[derive(Debug, Serialize)]
struct ByStart<'a> {
    earliest: Report<'a>,
    latest: Report<'a>,
}

/// The range of the plan's drain time.
#[derive(Debug, Serialize)]
struct LikelyDrain {
    least_ms: u64,
    /// `null` if the lag may never drain.
    most_ms: Option<u64>,
}

#[derive(Debug, Serialize)]
struct QuestionRow<'a> {
    assignor: &'static str,
    max_moves: Option<u32>,
    members: i32,
    without: &'a [Name],
    partitions: Vec<TopicPartitions<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    traffic: Option<f64>,
}

#[derive(Debug, Serialize)]
struct TopicPartitions<'a> {
    topic: &'a Name,
    partitions: u32,
}

#[derive(Debug, Serialize)]
struct Current {
    assignor: Option<Name>,
    #[serde(flatten)]
    judged: Judged,
    drains: GroupDrainRow,
    members: Vec<CurrentMember>,
}

#[derive(Debug, Serialize)]
struct CurrentMember {
    member: Name,
    partitions: u32,
    #[serde(flatten)]
    lag: MemberLag,
    drains: DrainRow,
}

#[derive(Debug, Serialize)]
struct Move<'a> {
    topic: &'a Name,
    partition: u32,
    /// `null` if the partition was unassigned.
    from: Option<&'a Name>,
    to: &'a Name,
}

pub(super) fn plan<'a>(report: &'a PlanReport<'a>) -> Report<'a> {
    let (Saved { group, kind, .. }, basis) = (report.saved, &*report.basis);
    let Question { assignor, max_moves, members, without, partitions, traffic } = &report.plan().question;
    let ids = || basis.input.members.iter().map(|member| &member.id);
    let current = ids().zip(&report.now.metrics.loads).zip(&report.now.members);
    let current = current.enumerate().filter_map(|(index, ((id, load), drain))| {
        Some(CurrentMember {
            member: id.clone(),
            partitions: load.partitions,
            lag: report.member_lag_now(index)?.into(),
            drains: plans::drain(*drain),
        })
    });
    let row = |option| OptionRow::of(option, &report.options, report.setup, basis.input.members.len());
    Report {
        schema: crate::output::report::json::SCHEMA,
        version: env!("CARGO_PKG_VERSION"),
        group,
        r#type: kind,
        question: QuestionRow {
            assignor: assignor.name(),
            max_moves: *max_moves,
            members: *members,
            without,
            partitions: partitions.iter().map(|(topic, n)| TopicPartitions { topic, partitions: *n }).collect(),
            traffic: traffic.map(Traffic::factor),
        },
        current: Current {
            assignor: basis.assignor.clone(),
            judged: plans::judged(&report.now.metrics, report.has_unknown_lag()),
            drains: plans::group_drain(&report.now.drains, |place| ids().nth(place).cloned()),
            members: current.collect(),
        },
        plan: plans::plan(report.plan()),
        likely_drain: report.answer.drain_range().map(|(least, most)| LikelyDrain {
            least_ms: millis(least),
            most_ms: (most < Duration::MAX).then(|| millis(most)),
        }),
        headroom: report.headroom().map(|(now, planned)| HeadroomRow::new(now, planned)),
        moves: report
            .moves()
            .into_iter()
            .map(|Moved { topic, id, from, to }| Move { topic, partition: id.partition, from, to })
            .collect(),
        way: basis
            .listed_way(report.plan(), &report.options, report.setup.program)
            .map(|way| plans::way(&way, report.setup, report.has_unknown_lag())),
        options: report.options.helpful_options_best_first().map(row).collect(),
        all_options: report.options.all_rows().iter().map(row).collect(),
        by_itself: report.by_itself.as_ref().map(GroupRow::of),
        by_start: report
            .by_start
            .as_deref()
            .map(|[earliest, latest]| Box::new(ByStart { earliest: plan(earliest), latest: plan(latest) })),
        input: Input::of(report.saved).with_details(&report.members),
    }
}
