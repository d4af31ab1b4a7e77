//! The current assignment beside the plan, as the dashboard draws them.

use std::fmt::Write;

use crate::diagnosis::plan::{AssignmentBarChart, AssignmentSide, BarQuantity, Holding, MemberOutlook};
use crate::diagnosis::view::GroupView;
use crate::model::figures::count;
use crate::output::look::Look;
use crate::output::report::document::{Figure, escape_html};
use crate::output::wording::plan_effect::shown_plan;
use crate::output::wording::{partition_list, plan};

const MAX_MEMBERS: usize = 8;
const NAME_CHARACTERS: usize = 20;
const LIST_CHARACTERS: usize = 19;
/// Sizes in pixels.
const NAME_WIDTH: f64 = 150.0;
const BAR_WIDTH: f64 = 150.0;
/// A meter and its figure.
const METER_WIDTH: f64 = 210.0;
const LIST_WIDTH: f64 = 143.0;
const ROW_HEIGHT: usize = 24;
const CHARACTER_WIDTH: f64 = 7.0;

/// `None` unless the plan would have helped at that time.
pub(super) fn figure(group: &GroupView, time: &str, look: &Look) -> Option<Figure> {
    let plan = shown_plan(group)?;
    let bars = group.bar_chart(true);
    let is_unchanged =
        |member: usize| plan.members.get(member).is_none_or(|planned| planned.gained + planned.lost == 0);
    let mut members: Vec<usize> = (0..group.members.len()).collect();
    members.sort_by(|a, b| {
        bars.meter_value(*b, AssignmentSide::Current).total_cmp(&bars.meter_value(*a, AssignmentSide::Current))
    });
    members.sort_by_key(|member| is_unchanged(*member));
    members.truncate(MAX_MEMBERS);

    let [outcome, _] = plan::outcome_then(group, plan);
    let words = format!("With {} at {time}: {outcome}.", plan::question(&plan.question));
    let (width, height) = (NAME_WIDTH + 2.0 * METER_WIDTH + 3.0 * LIST_WIDTH, ROW_HEIGHT * (members.len() + 3));
    let mut svg =
        format!("<svg viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{}\">\n", escape_html(&words));
    let names: Vec<_> = members.iter().map(|member| group.members[*member].name()).collect();
    for (row, name) in (2..).zip(look.names(&names, NAME_CHARACTERS)) {
        label(&mut svg, (0.0, row), "", &name);
    }
    let halves = [
        (
            AssignmentSide::Current,
            NAME_WIDTH,
            format!("{} at {time}", bars.bar_quantity().title()),
            plan::outcome_now(group).unwrap_or_default(),
            &[(Holding::Owns, "OWNS")][..],
        ),
        (
            AssignmentSide::Planned,
            NAME_WIDTH + METER_WIDTH + LIST_WIDTH,
            plan::title_then(group, plan, bars.bar_quantity()),
            outcome,
            &[(Holding::Keeps, "KEEPS"), (Holding::Gets, "GETS")],
        ),
    ];
    for (side, left, title, outcome, lists) in halves {
        label(&mut svg, (left, 0), "mark", &title);
        if bars.bar_quantity() == BarQuantity::Load {
            label(&mut svg, (left + BAR_WIDTH / bars.value_at_full_width() - 2.0 * CHARACTER_WIDTH, 1), "", "100%");
        }
        for (row, member) in (2..).zip(&members) {
            meter(&mut svg, (left, row), bars, *member, side, look);
        }
        for (column, (holding, title)) in (0..).zip(lists) {
            let x = left + METER_WIDTH + f64::from(column) * LIST_WIDTH;
            label(&mut svg, (x, 1), "", title);
            for (row, member) in (2..).zip(&members) {
                let list = partition_list::plain(&bars.partitions(*member, *holding), LIST_CHARACTERS, look);
                label(&mut svg, (x, row), if *holding == Holding::Gets { "mark" } else { "" }, &list);
            }
        }
        label(&mut svg, (left, members.len() + 2), "mark", &outcome);
    }
    if members.len() < group.members.len() {
        label(&mut svg, (0.0, members.len() + 2), "", &format!("{} more", group.members.len() - members.len()));
    }
    label(&mut svg, (0.0, 1), "", &look.names(bars.only_topic(), NAME_CHARACTERS).concat());
    Some(Figure { svg: svg + "</svg>\n", words })
}

fn meter(
    svg: &mut String,
    (left, row): (f64, usize),
    bars: AssignmentBarChart<'_>,
    member: usize,
    side: AssignmentSide,
    look: &Look,
) {
    let value = bars.meter_value(member, side);
    let figure = match bars.bar_quantity() {
        BarQuantity::Load => {
            bars.member_loads(side).and_then(|loads| loads.load_of_member(member)).map(|load| load.to_string())
        }
        BarQuantity::Input => Some(format!("{:.0}%", 100.0 * value)),
        BarQuantity::Lag => bars.member_lag(member, side).map(|lag| lag.cell(look.glyphs().at_least, count)),
    };
    let class = match bars.outlook(member, side) {
        MemberOutlook::KeepsUp => "ok",
        MemberOutlook::FallsBehind => "critical",
        MemberOutlook::Unknown => "unknown",
    };
    rectangle(svg, (left, row), BAR_WIDTH * (value / bars.value_at_full_width()).min(1.0), class);
    if bars.bar_quantity() == BarQuantity::Load {
        let (x, top) = (left + BAR_WIDTH / bars.value_at_full_width(), ROW_HEIGHT * row);
        let _ = writeln!(svg, "<path class=\"event\" d=\"M{x:.1} {top}v{ROW_HEIGHT}\"/>");
    }
    label(svg, (left + BAR_WIDTH + CHARACTER_WIDTH, row), "", figure.as_deref().unwrap_or("-"));
}

fn rectangle(svg: &mut String, (x, row): (f64, usize), width: f64, class: &str) {
    let y = ROW_HEIGHT * row + 6;
    // Writing to a string cannot fail.
    let _ = writeln!(svg, "<rect class=\"{class}\" x=\"{x:.1}\" y=\"{y}\" width=\"{width:.1}\" height=\"12\"/>");
}

fn label(svg: &mut String, (x, row): (f64, usize), class: &str, words: &str) {
    let y = ROW_HEIGHT * row + 16;
    let _ = writeln!(svg, "<text class=\"{class}\" x=\"{x:.1}\" y=\"{y}\">{}</text>", escape_html(words));
}
