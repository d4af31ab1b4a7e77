//! The current assignment beside the plan, as the dashboard draws them.

use std::fmt::Write;

use crate::diagnosis::plan::{AssignmentBarChart, AssignmentSide, BarQuantity};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::view::GroupView;
use crate::model::OrderBy;
use crate::model::figures::count;
use crate::output::look::Look;
use crate::output::report::document::{Figure, escape_html};
use crate::output::wording::plan;
use crate::output::wording::plan_effect::shown_plan;

const MAX_MEMBERS: usize = 8;
const NAME_CHARACTERS: usize = 24;
const LEGEND_CHARACTERS: usize = 90;
/// Sizes in pixels.
const NAME_WIDTH: f64 = 180.0;
const BAR_WIDTH: f64 = 330.0;
const HALF_WIDTH: f64 = 410.0;
const ROW_HEIGHT: usize = 24;
const CHARACTER_WIDTH: f64 = 7.0;

/// `None` unless the plan would have helped at that time.
pub(super) fn figure(group: &GroupView, time: &str, look: &Look) -> Option<Figure> {
    let plan = shown_plan(group)?;
    let bars = group.bar_chart(true);
    let is_unchanged =
        |member: usize| plan.members.get(member).is_none_or(|planned| planned.gained + planned.lost == 0);
    let mut members: Vec<usize> = (0..group.members.len()).collect();
    members.order_by(|a, b| {
        bars.member_load_or_lag(*b, AssignmentSide::Current)
            .total_cmp(&bars.member_load_or_lag(*a, AssignmentSide::Current))
    });
    members.order_by_key(|member| is_unchanged(*member));
    members.truncate(MAX_MEMBERS);

    let [outcome, _] = plan::outcome_then(group, plan);
    let words = format!("With {} at {time}: {outcome}.", plan::question(&plan.question));
    let (width, height) = (NAME_WIDTH + 2.0 * HALF_WIDTH, ROW_HEIGHT * (members.len() + 3));
    let mut svg =
        format!("<svg viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{}\">\n", escape_html(&words));
    let names: Vec<_> = members.iter().map(|member| group.members[*member].name()).collect();
    for (row, name) in (1..).zip(look.names(&names, NAME_CHARACTERS)) {
        label(&mut svg, (0.0, row), "", &name);
    }
    let halves = [
        (
            AssignmentSide::Current,
            NAME_WIDTH,
            format!("{} at {time}", bars.bar_quantity().title()),
            plan::outcome_now(group).unwrap_or_default(),
        ),
        (AssignmentSide::Planned, NAME_WIDTH + HALF_WIDTH, plan::title_then(group, plan, bars.bar_quantity()), outcome),
    ];
    for (side, left, title, outcome) in halves {
        label(&mut svg, (left, 0), "mark", &title);
        for (row, member) in (1..).zip(&members) {
            bar(&mut svg, (left, row), bars, *member, side);
        }
        label(&mut svg, (left, members.len() + 1), "mark", &outcome);
    }
    if members.len() < group.members.len() {
        label(&mut svg, (0.0, members.len() + 1), "", &format!("{} more", group.members.len() - members.len()));
    }
    let topics = plan::legend(bars, LEGEND_CHARACTERS, look).unwrap_or_else(|| {
        let topic = look.names(bars.topics_for_legend().iter().map(|only| &only.topic), LEGEND_CHARACTERS);
        format!("Partitions of {}", topic.concat())
    });
    let legend = format!("{topics}; those with * move");
    label(&mut svg, (NAME_WIDTH, members.len() + 2), "", &legend);
    Some(Figure { svg: svg + "</svg>\n", words })
}

fn bar(svg: &mut String, (left, row): (f64, usize), bars: AssignmentBarChart<'_>, member: usize, side: AssignmentSide) {
    let value = bars.member_load_or_lag(member, side);
    let length = BAR_WIDTH * (value / bars.value_at_full_width()).min(1.0);
    let figure = match bars.member_loads(side).and_then(|loads| loads.load_of_member(member)) {
        Some(load) if bars.bar_quantity() == BarQuantity::Load => load.to_string(),
        _ => count(value as u128),
    };
    let segments = bars.segments(member, side);
    let worst = segments.iter().map(|segment| segment.severity).min().unwrap_or(Severity::Note);
    // The whole bar lies below the segments, so thousands of partitions that are thinner than a pixel need no element.
    rectangle(svg, (left, row), length, class(worst));
    let mut x = left;
    for segment in segments {
        let (width, name) = (segment.fraction_of_bar * length, segment.label());
        if width >= 2.0 {
            rectangle(svg, (x, row), width, &format!("{} segment", class(segment.severity)));
        }
        if width >= CHARACTER_WIDTH * (name.len() + 1) as f64 {
            label(svg, (x + CHARACTER_WIDTH / 2.0, row), "verdict", &name);
        } else if segment.is_moved_by_plan && width >= CHARACTER_WIDTH {
            label(svg, (x, row), "verdict", "*");
        }
        x += width;
    }
    if bars.bar_quantity() == BarQuantity::Load {
        let (x, top) = (left + BAR_WIDTH / bars.value_at_full_width(), ROW_HEIGHT * row);
        let _ = writeln!(svg, "<path class=\"event\" d=\"M{x:.1} {top}v{ROW_HEIGHT}\"/>");
    }
    label(svg, (left + BAR_WIDTH + CHARACTER_WIDTH, row), "", &figure);
}

fn class(severity: Severity) -> &'static str {
    match severity {
        Severity::Critical => "critical",
        Severity::Warn => "warn",
        Severity::Unknown | Severity::Note => "unknown",
        Severity::Ok => "ok",
    }
}

fn rectangle(svg: &mut String, (x, row): (f64, usize), width: f64, class: &str) {
    let y = ROW_HEIGHT * row + 3;
    // Writing to a string cannot fail.
    let _ = writeln!(svg, "<rect class=\"{class}\" x=\"{x:.1}\" y=\"{y}\" width=\"{width:.1}\" height=\"18\"/>");
}

fn label(svg: &mut String, (x, row): (f64, usize), class: &str, words: &str) {
    let y = ROW_HEIGHT * row + 16;
    let _ = writeln!(svg, "<text class=\"{class}\" x=\"{x:.1}\" y=\"{y}\">{}</text>", escape_html(words));
}
