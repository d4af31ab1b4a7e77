//! A plan as consumer settings for the Java assignor in examples/planned-assignor.

use std::collections::HashMap;
use std::fmt::Write;
use std::time::Duration;

use crate::assign::client::{PLANNED_CLASS, without_uuid};
use crate::assign::program::Program;
use crate::assign::switch::Setup;
use crate::assign::{Assignor, Protocol, TopicPartition};
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::plan::{MemberChange, PartialRecovery, PlanView};
use crate::diagnosis::view::GroupView;
use crate::model::Name;
use crate::model::figures::{capital, plural};
use crate::model::name::safe;
use crate::output::wording::figures::likely_time;
use crate::output::wording::plan;

/// Members whose capacities differ by more than this factor cannot swap their sets.
const UNEQUAL: f64 = 1.1;

/// A plan, and what its settings need to know.
pub(crate) struct Planned<'a> {
    pub group: &'a Name,
    pub basis: &'a Basis,
    pub setup: Setup,
    pub plan: &'a PlanView,
    pub drain_range: Option<(Duration, Duration)>,
    pub partial: Option<&'a PartialRecovery>,
    pub drawbacks: Vec<String>,
    /// Each partition with its owner, as an index into [`PlanView::members`].
    pub owners: Vec<(TopicPartition, usize)>,
    /// A member's name on screens, by its id.
    pub name_of: &'a dyn Fn(&Name) -> Name,
}

/// The lag-balanced plan on screen, if it moves something and the group's consumers can follow it.
pub(crate) fn applicable(group: &GroupView) -> Option<&PlanView> {
    let plan = group.plan().filter(|plan| plan.assignor == Assignor::LagBalanced && plan.moves > 0);

    plan.filter(|plan| group.should_offer_plan_for_copying() && plan::caveat(group, plan).is_none())
}

/// The settings of that very plan. `lagtop plan` would measure anew, and could find another.
pub(crate) fn of_shown(group: &GroupView) -> Option<String> {
    let (plan, basis) = (applicable(group)?, group.basis.as_ref()?);
    // The basis has the topics in the same order as the partitions.
    let topics = (0..).zip(group.partitions.chunk_by(|a, b| a.topic == b.topic));
    let partitions = topics.flat_map(|(topic, rows)| rows.iter().map(move |row| (topic, row.partition)));
    let owners = partitions.enumerate().filter_map(|(index, (topic, partition))| {
        Some((TopicPartition { topic, partition: partition.try_into().ok()? }, group.planned_owner(index)?))
    });

    Some(properties(&Planned {
        group: &group.id,
        basis,
        setup: group.consumer_setup(),
        plan,
        drain_range: group.planned_drain_range(),
        owners: owners.collect(),
        name_of: &|id| group.member_name_by_id(id),
        partial: group.planned_partial_recovery(),
        drawbacks: group.plan_drawbacks(),
    }))
}

pub(crate) fn properties(planned: &Planned<'_>) -> String {
    let Planned { basis, setup, plan, .. } = *planned;
    let moves = plural(plan.moves, "move");
    let drains = planned.drain_range.map_or_else(|| plan.drains.group.to_string(), likely_time);
    let effect = planned.partial.map_or_else(|| format!("drain time {drains}"), ToString::to_string);
    let mut comments = vec![
        format!("A plan for group {}: {moves}, {effect}.", planned.group),
        "Give these settings to every member, with the class in lagtop's examples/planned-assignor.".to_owned(),
    ];
    let names = names(planned);
    let capacities = || basis.pace.capacity.values().copied();
    let is_unequal = capacities().fold(0.0, f64::max) > UNEQUAL * capacities().fold(f64::INFINITY, f64::min);
    if is_unequal && names.iter().flatten().any(|(_, is_own)| !is_own) {
        comments.push("The members differ in speed, and their ids do not tell them apart after a restart.".to_owned());
        comments.push("Set lagtop.member on each one to its name below.".to_owned());
    }
    let prefix = setup.program.property_prefix;
    comments.extend(setup.cautions(Assignor::LagBalanced).map(str::to_owned));
    comments.extend(planned.drawbacks.iter().map(|drawback| format!("{}.", capital(drawback))));
    // The old assignor stays in the list, so one rolling restart leads back to it.
    comments.push(
        "To go back, remove the first class and the lagtop settings, and restart the members in turn.".to_owned(),
    );
    // Writing to a string cannot fail.
    let mut out = String::new();
    for text in comments {
        let _ = writeln!(out, "{}", comment(&text));
    }
    let _ = writeln!(out, "{prefix}partition.assignment.strategy={}", strategy(setup));
    for (number, (set, name)) in (1..).zip(sets(planned).iter().zip(names).filter(|(set, _)| !set.is_empty())) {
        if let Some((name, _)) = name {
            let _ = writeln!(out, "{prefix}lagtop.plan.{number}.member={}", escaped(name.raw()));
        }
        let topic = |tp: &TopicPartition| escaped(basis.input.topics[tp.topic as usize].name.raw());
        let partitions: Vec<String> = set.iter().map(|tp| format!("{}-{}", topic(tp), tp.partition)).collect();
        let _ = writeln!(out, "{prefix}lagtop.plan.{number}.partitions={}", partitions.join(","));
    }
    out
}

/// A comment in a properties file. No name in it can begin another line.
pub(crate) fn comment(text: &str) -> String {
    comment_for(Program::JAVA, text)
}

/// The same in the language of a program's settings, which may be source code.
pub(crate) fn comment_for(program: &Program, text: &str) -> String {
    program.syntax.comment(&escaped(&safe(text)))
}

/// The new class, and the current assignor, which restarted members need until the last one has that class.
fn strategy(setup: Setup) -> String {
    Setup { program: Program::JAVA, ..setup }.value(Assignor::LagBalanced).unwrap_or_else(|| PLANNED_CLASS.to_owned())
}

/// The partitions of each member of the plan, the busiest first.
fn sets(Planned { basis, plan, owners, .. }: &Planned<'_>) -> Vec<Vec<TopicPartition>> {
    let mut sets = vec![Vec::new(); plan.members.len()];
    for (partition, owner) in owners {
        sets[*owner].push(*partition);
    }
    let input = |tp: &TopicPartition| basis.pace.written(*tp).unwrap_or(0.0);
    for set in &mut sets {
        set.sort_by(|a, b| input(b).total_cmp(&input(a)).then(basis.pace.backlog(*b).cmp(&basis.pace.backlog(*a))));
    }
    sets
}

/// The name of each member of the plan that exists now, and whether the member has that name without a setting.
fn names(planned: &Planned<'_>) -> Vec<Option<(Name, bool)>> {
    let members = &planned.basis.input.members;
    let mut counts: HashMap<&str, usize> = HashMap::new();
    for member in members {
        *counts.entry(without_uuid(member.id.raw())).or_default() += 1;
    }
    // A classic member id begins with the client id. That of a KIP-848 member is random, and ends with its restart.
    let has_client_id = planned.basis.protocol != Some(Protocol::Consumer);
    let name = |id: &Name| match without_uuid(id.raw()) {
        own if has_client_id && counts.get(own) == Some(&1) => (Name::new(own), true),
        _ => ((planned.name_of)(id), false),
    };
    planned
        .plan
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
