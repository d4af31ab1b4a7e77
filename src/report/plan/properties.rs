//! A plan as consumer settings for the Java assignor in examples/planned-assignor.

use std::collections::HashMap;
use std::fmt::Write;

use super::PlanReport;
use crate::assign::client::{Client, PLANNED_CLASS, without_uuid};
use crate::assign::switch::Setup;
use crate::assign::{Assignor, TopicPartition};
use crate::model::Name;
use crate::model::figures::plural;
use crate::model::name::safe;
use crate::monitor::view::MemberChange;

/// Members whose capacities differ by more than this factor cannot swap their sets.
const UNEQUAL: f64 = 1.1;

pub(super) fn print(report: &PlanReport<'_>) -> String {
    let (basis, plan) = (&report.saved.basis, report.plan());
    let (moves, drains) = (plural(plan.moves, "move"), plan.drains.group);
    let mut comments = vec![
        format!("A plan for group {}: {moves}, drain time {drains}.", report.saved.group),
        "Give these settings to every member, with the class in lagtop's examples/planned-assignor.".to_owned(),
    ];
    let names = names(report);
    let capacities = || basis.pace.capacity.values().copied();
    let is_unequal = capacities().fold(0.0, f64::max) > UNEQUAL * capacities().fold(f64::INFINITY, f64::min);
    if is_unequal && names.iter().flatten().any(|(_, is_own)| !is_own) {
        comments.push("The members differ in speed, and their ids do not tell them apart after a restart.".to_owned());
        comments.push("Set lagtop.member on each one to its name below.".to_owned());
    }
    let (setup, prefix) = (basis.setup(), basis.setup().prefix());
    comments.extend(setup.cautions(Assignor::LagBalanced).map(str::to_owned));
    // Writing to a string cannot fail.
    let mut out = String::new();
    for comment in comments {
        let _ = writeln!(out, "# {}", escaped(&safe(&comment)));
    }
    let _ = writeln!(out, "{prefix}partition.assignment.strategy={}", strategy(report));
    for (number, (set, name)) in (1..).zip(sets(report).iter().zip(names).filter(|(set, _)| !set.is_empty())) {
        if let Some((name, _)) = name {
            let _ = writeln!(out, "{prefix}lagtop.plan.{number}.member={}", escaped(name.raw()));
        }
        let topic = |tp: &TopicPartition| escaped(basis.input.topics[tp.topic as usize].name.raw());
        let partitions: Vec<String> = set.iter().map(|tp| format!("{}-{}", topic(tp), tp.partition)).collect();
        let _ = writeln!(out, "{prefix}lagtop.plan.{number}.partitions={}", partitions.join(","));
    }
    out
}

/// The new class, and the current assignor, which restarted members need until the last one has that class.
fn strategy(report: &PlanReport<'_>) -> String {
    let setup = Setup { client: Client::Java, ..report.saved.basis.setup() };
    setup.value(Assignor::LagBalanced).filter(|_| setup.assignor.is_some()).unwrap_or_else(|| {
        let java = "org.apache.kafka.clients.consumer";
        format!("{PLANNED_CLASS},{java}.RangeAssignor,{java}.CooperativeStickyAssignor")
    })
}

/// The partitions of each member of the plan, the busiest first.
fn sets(report: &PlanReport<'_>) -> Vec<Vec<TopicPartition>> {
    let basis = &report.saved.basis;
    let mut sets = vec![Vec::new(); report.plan().members.len()];
    for topic in 0..basis.input.topics.len() {
        for partition in 0..report.answer.partitions(topic) {
            if let Some(owner) = report.answer.owner(topic, partition as i32) {
                sets[owner].push(TopicPartition { topic: topic as u32, partition: partition as u32 });
            }
        }
    }
    let input = |tp: &TopicPartition| basis.pace.written(*tp).unwrap_or(0.0);
    for set in &mut sets {
        set.sort_by(|a, b| input(b).total_cmp(&input(a)).then(basis.pace.backlog(*b).cmp(&basis.pace.backlog(*a))));
    }
    sets
}

/// The name of each member of the plan that exists now, and whether the member has that name without a setting.
fn names(report: &PlanReport<'_>) -> Vec<Option<(Name, bool)>> {
    let members = &report.saved.basis.input.members;
    let mut counts: HashMap<&str, usize> = HashMap::new();
    for member in members {
        *counts.entry(without_uuid(member.id.raw())).or_default() += 1;
    }
    let name = |id: &Name| match without_uuid(id.raw()) {
        own if counts.get(own) == Some(&1) => (Name::new(own), true),
        _ => (report.members.names.name(id).clone(), false),
    };
    report
        .plan()
        .members
        .iter()
        .map(|member| (member.presence == MemberChange::Stays).then(|| name(&member.id)))
        .collect()
}

/// The text as `java.util.Properties` reads it back, in ASCII.
fn escaped(text: &str) -> String {
    let unit = |unit: u16| match u8::try_from(unit) {
        Ok(b'\\') => "\\\\".to_owned(),
        Ok(byte @ b' '..=b'~') => char::from(byte).to_string(),
        _ => format!("\\u{unit:04x}"),
    };
    text.encode_utf16().map(unit).collect()
}
