//! The lag of a group over time, with a mark for each change that is listed beside it. For the time before lagtop knew
//! the lag, the chart shows the input.

use std::time::Duration;

use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::{Layout, Rect};
use ratatui::style::Style;
use ratatui::symbols::Marker;
use ratatui::widgets::{Axis, Chart, Dataset, GraphType};

use crate::diagnosis::cause::input_past::INPUT_CHART_STEP;
use crate::diagnosis::view::GroupView;
use crate::model::{At, figures};
use crate::output::look::Charset;
use crate::output::look::theme::Role;

use crate::output::tui::canvas::{Canvas, Label, Panel};
use crate::output::tui::state::State;
use crate::output::wording::changes::RecentChange;
use crate::output::wording::figures::{count, rate, round_time};
use crate::output::wording::verdict;

/// The width of the scale, with a gap.
const SCALE: u16 = 6;

/// How far back the input is shown.
const INPUT_SPAN: Duration = Duration::from_secs(600);

/// The input before the first known lag, as ages with records per second, newest first. A group whose past commits are
/// known has its whole lag on the chart.
fn input_before_lag(group: &GroupView, now: At) -> Vec<(Duration, f64)> {
    let (Some(past), None) = (group.input_past(), group.lived_since) else { return Vec::new() };
    let ages = (0..).map(|step| now.since(past.until) + INPUT_CHART_STEP * step + INPUT_CHART_STEP / 2);
    let points = ages.zip(past.rates.iter().copied().map(f64::from));
    points.filter(|(age, _)| (group.trend_span..=INPUT_SPAN).contains(age)).collect()
}

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView, changes: &[RecentChange]) {
    if area.is_empty() {
        return;
    }
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    let lags: Vec<Option<u64>> = group.lag_chart_points().collect();
    let now = state.view.wall(state.view.now).unwrap_or_default();
    let rates = group.rates.written.zip(group.rates.consumed).filter(|_| state.is_fresh_group(group));
    let rates = rates.map(|(input, output)| format!("in {}/s, out {}/s", rate(Some(input)), rate(Some(output))));
    let input = input_before_lag(group, state.view.now);
    let span = input.last().map_or(group.trend_span, |(age, _)| *age);
    let subject = if input.is_empty() { "Lag" } else { "Input, then lag" };
    let panel = Panel {
        top_right: Label(rates.unwrap_or_default(), muted),
        footer: Label(look.zone.minute(now.minus(span), Some(now)), muted),
        bottom_right: Label(look.zone.minute(now, Some(now)), muted),
        ..Panel::titled(format!("{subject}, last {}", round_time(span)))
    };
    let [scale, plot] = Layout::horizontal([Length(SCALE), Fill(1)]).areas(panel.draw(canvas, area));
    if plot.is_empty() {
        return;
    }
    // The x axis counts the samples of the lag, so the input lies left of 0.
    let last = lags.len().saturating_sub(1) as f64;
    let sample_seconds = if last > 0.0 { group.trend_span.as_secs_f64() / last } else { 1.0 };
    let x_at = |age: Duration| last - age.as_secs_f64() / sample_seconds;
    let first = if input.is_empty() { 0.0 } else { x_at(span) };
    let top = lags.iter().flatten().copied().fold(1, u64::max);
    // From any other start, a fall from 11k to 10k would look like a full drain.
    canvas.put_right(scale.x, scale.bottom() - 1, SCALE - 1, "0", muted);
    canvas.put_right(scale.x, scale.y, SCALE - 1, &count(top), muted);

    // A time in which the lag could not be read is a gap in the line, and no lag of 0.
    let points: Vec<_> = lags.iter().enumerate().map(|(x, lag)| lag.map(|lag| (x as f64, lag as f64))).collect();
    let runs: Vec<Vec<_>> = points.split(Option::is_none).map(|run| run.iter().flatten().copied().collect()).collect();
    let marker = if look.charset == Charset::Ascii { Marker::Custom('*') } else { Marker::Braille };
    let style = look.style(if state.is_fresh_group(group) { verdict::shape_role(group) } else { Role::Muted });
    let lines =
        runs.iter().map(|run| Dataset::default().data(run).graph_type(GraphType::Line).marker(marker).style(style));
    // The input has a scale of its own, which leaves the top row to its label.
    let peak = input.iter().map(|(_, rate)| *rate).fold(f64::EPSILON, f64::max);
    let height = top as f64 * f64::from(plot.height - 1) / f64::from(plot.height + 1);
    let input_points: Vec<_> = input.iter().map(|(age, rate)| (x_at(*age), height * rate / peak)).collect();
    let input_line = Dataset::default().data(&input_points).graph_type(GraphType::Line).marker(marker).style(muted);
    let chart = Chart::new([input_line].into_iter().chain(lines).collect()).style(look.style(Role::Text));
    canvas.widget(
        chart.x_axis(Axis::default().bounds([first, last])).y_axis(Axis::default().bounds([0.0, top as f64])),
        plot,
    );

    let label_end = if input.is_empty() {
        plot.x
    } else {
        canvas.put(plot.x + 1, plot.y, plot.width - 1, &format!("input to {}", figures::rate(peak)), muted)
    };

    let column = |share: f64| plot.x + (share * f64::from(plot.width - 1)).round() as u16;
    for (index, _) in lags.iter().enumerate().filter(|(_, lag)| lag.is_none()) {
        canvas.put(
            column((index as f64 - first) / (last - first)),
            plot.bottom() - 1,
            1,
            "?",
            look.style(Role::Unknown),
        );
    }
    for change in changes {
        let share = 1.0 - now.since(change.at).as_secs_f64() / span.as_secs_f64();
        if share >= 0.0 {
            // The line is seldom at the top when a change comes. In the label, a mark could hide a digit.
            let row = if column(share) < label_end { plot.y + 1 } else { plot.y };
            let row = row.min(plot.bottom() - 1);
            canvas.put(column(share), row, 1, look.event_mark(), Style::reset().patch(look.style(Role::Text)));
        }
    }
}
