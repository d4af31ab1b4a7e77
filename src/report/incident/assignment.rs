//! Who had which partitions of a group at the beginning, at the worst moment and at the end, and who would have had
//! them under the plan.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::time::Duration;

use super::summary::ROWS;
use super::{Incident, Moment, Story};
use crate::model::Name;
use crate::model::figures::{and_more, count};
use crate::monitor::view::GroupView;
use crate::report::document::{Cell, Table, Title};
use crate::wording::member;
use crate::wording::plan_effect::shown_plan;

/// The most partitions that are listed for a member.
const LISTED: usize = 12;
/// An assignment that stays the same for less than this is listed once.
const LATER: Duration = Duration::from_secs(60);

/// The assignments side by side; `None` if the group had no members.
pub(super) fn table(incident: &Incident, story: &Story) -> Option<Table> {
    let mut moments = vec![&story.first, &story.worst, &story.last];
    moments.retain(|moment| moment.at == story.worst.at || differs(moment, &story.worst));
    moments.dedup_by_key(|moment| moment.at);
    // A name depends on who else is in the group. A member keeps one row all the same.
    let names: BTreeMap<&Name, Name> =
        story.worst.group.members.iter().map(|member| (&member.id, member.name())).collect();
    let places = |moment: &&Moment| -> BTreeMap<Name, usize> {
        let members = moment.group.members.iter().enumerate();
        members
            .map(|(place, member)| (names.get(&member.id).cloned().unwrap_or_else(|| member.name()), place))
            .collect()
    };
    let places: Vec<BTreeMap<Name, usize>> = moments.iter().map(places).collect();
    let labels: BTreeSet<&Name> = places.iter().flat_map(BTreeMap::keys).collect();
    if labels.is_empty() {
        return None;
    }
    let recommended = story.worst.group.as_recommended();
    let planned = Planned::of(recommended);
    let is_planned = |moment: &Moment| planned.is_some() && moment.at == story.worst.at;
    let mut head = vec![Title::Text("MEMBER".to_owned())];
    for moment in moments.iter().copied() {
        let time = incident.time(moment.at);
        head.push(Title::Text(format!("AT {time}")));
        if let Some(plan) = recommended.plan().filter(|_| is_planned(moment)) {
            head.push(Title::Text(format!("{} THEN", plan.assignor.column())));
        }
    }
    let row = |label: &Name| {
        let mut cells: Vec<Cell> = vec![label.to_string().into()];
        for (moment, places) in moments.iter().copied().zip(&places) {
            let place = places.get(label).copied();
            let nothing = || "-".to_owned();
            cells.push(place.map_or_else(nothing, |place| held(&moment.group, place)).into());
            if let Some(planned) = planned.as_ref().filter(|_| is_planned(moment)) {
                cells.push(place.map_or_else(nothing, |place| planned.held(recommended, place)).into());
            }
        }
        cells
    };
    Some(Table { head, rows: labels.into_iter().take(ROWS).map(row).collect() })
}

/// Whether another moment shows more than the worst one: other owners, or a lag of another time.
fn differs(moment: &Moment, worst: &Moment) -> bool {
    let owned = |moment: &Moment| -> Vec<_> {
        moment.group.members.iter().map(|member| (member.id.clone(), member.partitions.clone())).collect()
    };
    let apart = worst.at.since(moment.at) + moment.at.since(worst.at);
    apart >= LATER || owned(moment) != owned(worst)
}

/// What a member has, or why it has nothing.
fn held(group: &GroupView, place: usize) -> String {
    let member = &group.members[place];
    match (member::idle(member), &member.partitions) {
        (Some(idle), _) => format!("idle: {idle}"),
        (None, Some(partitions)) => listed(group, partitions, member::lag_now(group, member, place)),
        (None, None) => member::unreadable(member),
    }
}

/// The places of the partitions that each member gets under the plan.
struct Planned(Vec<Vec<usize>>);

impl Planned {
    fn of(group: &GroupView) -> Option<Self> {
        let mut members = vec![Vec::new(); shown_plan(group)?.members.len()];
        for place in 0..group.partitions.len() {
            if let Some(partitions) = group.planned_owner(place).and_then(|owner| members.get_mut(owner)) {
                partitions.push(place);
            }
        }
        Some(Self(members))
    }

    fn held(&self, group: &GroupView, place: usize) -> String {
        let lag = group.plan().and_then(|plan| plan.members.get(place)).map_or(0, |member| member.lag);
        self.0.get(place).map_or_else(String::new, |partitions| listed(group, partitions, lag))
    }
}

/// Partitions and their lag: `orders 0 2, payments 1 (lag 1.2M)`.
fn listed(group: &GroupView, places: &[usize], lag: u128) -> String {
    if places.is_empty() {
        return "nothing".to_owned();
    }
    let mut words = String::new();
    let mut topic = None;
    for partition in places.iter().take(LISTED).filter_map(|place| group.partitions.get(*place)) {
        if topic != Some(&partition.topic) {
            let comma = if topic.is_some() { ", " } else { "" };
            // Writing to a string cannot fail.
            let _ = write!(words, "{comma}{}", partition.topic);
            topic = Some(&partition.topic);
        }
        let _ = write!(words, " {}", partition.partition);
    }
    format!("{words}{} (lag {})", and_more(places.len().saturating_sub(LISTED)), count(lag))
}
