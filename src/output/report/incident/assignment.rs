//! Who had which partitions of a group at the beginning, at the worst moment and at the end, and who would have had
//! them under the plan.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write;
use std::time::Duration;

use super::Incident;
use super::story::{Moment, Story};
use crate::diagnosis::forecast::LagSum;
use crate::diagnosis::plan::{PlanOption, PlannedMember};
use crate::diagnosis::view::GroupView;
use crate::model::Name;
use crate::model::figures::{and_more, plural};
use crate::output::report::document::{Cell, Part, Table, Title};
use crate::output::wording::plan_effect::shown_plan;
use crate::output::wording::{member, plan};

/// The most partitions that are listed for a member.
const LISTED: usize = 6;
const MAX_MEMBERS: usize = 8;
/// An assignment that stays the same for less than this is listed once.
const LATER: Duration = Duration::from_secs(60);

/// The picture of the two assignments at the worst moment, and the options then.
pub(super) fn beside_plan(incident: &Incident, story: &Story) -> impl Iterator<Item = Part> {
    let worst = story.typical();
    let picture = super::bars::figure(worst.group.with_recommended_plan(), &incident.time(worst.at), &incident.look);
    picture.map(Part::Figure).into_iter().chain(options(incident, worst).map(Part::Table))
}

/// The assignments as a table; `None` if the group had no members.
pub(super) fn folded(incident: &Incident, story: &Story) -> Option<Part> {
    let worst = story.typical();
    let mut moments = vec![&story.first, worst, &story.last];
    moments.retain(|moment| moment.at == worst.at || differs(moment, worst));
    moments.dedup_by_key(|moment| moment.at);
    // A name depends on who else is in the group. A member keeps one row all the same.
    let names: BTreeMap<&Name, Name> = worst.group.members.iter().map(|member| (&member.id, member.name())).collect();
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
    let recommended = worst.group.with_recommended_plan();
    let planned = shown_plan(recommended);
    let is_planned = |moment: &Moment| planned.is_some() && moment.at == worst.at;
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
            if is_planned(moment) {
                cells.push(place.map_or_else(nothing, |place| under_plan(recommended, place)).into());
            }
        }
        cells
    };
    // Those with the most lag are listed.
    let lags: BTreeMap<Name, u128> = worst.group.members.iter().map(|it| (it.name(), it.totals.lag)).collect();
    let mut listed: Vec<&Name> = labels.iter().copied().collect();
    listed.sort_by_key(|label| Reverse(lags.get(*label)));
    listed.truncate(MAX_MEMBERS);
    listed.sort();
    let part = if labels.len() > MAX_MEMBERS { format!("{MAX_MEMBERS} of ") } else { String::new() };
    let table = Table { head, rows: listed.into_iter().map(row).collect() };
    Some(Part::Folded(format!("Assignments of {part}{}", plural(labels.len(), "member")), vec![Part::Table(table)]))
}

/// The list of options, if the group needed one of them.
fn options(incident: &Incident, moment: &Moment) -> Option<Table> {
    let options = moment.group.plan_options();
    options.marked().filter(|option| option.helps() && !option.change.targets_slow_member())?;
    let row = |option: &PlanOption| {
        let mark = plan::mark_suffix(options, option);
        [option.label() + &mark, option.describe_effect(), plan::effort(option, moment.group.consumer_setup())]
            .map(Cell::from)
            .into()
    };
    let head = [format!("OPTION AT {}", incident.time(moment.at)), "FORECAST".to_owned(), "WHAT IT TAKES".to_owned()];
    Some(Table { head: head.map(Title::Text).into(), rows: options.options_to_display().map(row).collect() })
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
        (None, Some(partitions)) => listed(group, partitions, group.member_lag(place)),
        (None, None) => member::unreadable(member),
    }
}

fn under_plan(group: &GroupView, member: usize) -> String {
    let lag = group.plan().and_then(|plan| plan.members.get(member)).map(PlannedMember::lag_sum);
    listed(group, group.planned_partitions(member), lag.unwrap_or_default())
}

/// Partitions and their lag: `orders 0 2, payments 1 (lag 1.2M)`.
fn listed(group: &GroupView, places: &[usize], lag: LagSum) -> String {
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
    format!("{words}{} (lag {lag})", and_more(places.len().saturating_sub(LISTED)))
}
