//! The lag of a group over time, with a mark for each change that is listed beside it.

use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::{Layout, Rect};
use ratatui::style::Style;
use ratatui::symbols::Marker;
use ratatui::widgets::{Axis, Chart, Dataset, GraphType};

use crate::look::Charset;
use crate::look::theme::Role;
use crate::view::GroupView;

use crate::tui::canvas::{Canvas, Label, Panel};
use crate::tui::state::State;
use crate::wording::changes::RecentChange;
use crate::wording::figures::{count, rate, round_time};
use crate::wording::verdict;

/// The width of the scale, with a gap.
const SCALE: u16 = 6;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView, changes: &[RecentChange]) {
    if area.is_empty() {
        return;
    }
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    let lags: Vec<Option<u64>> = group.lag_chart_points().collect();
    let now = state.view.wall(state.view.now).unwrap_or_default();
    let rates = group.rates.written.zip(group.rates.consumed).filter(|_| state.is_fresh_group(group));
    let rates = rates.map(|(input, output)| format!("in {}/s, out {}/s", rate(Some(input)), rate(Some(output))));
    let panel = Panel {
        top_right: Label(rates.unwrap_or_default(), muted),
        footer: Label(look.zone.minute(now.minus(group.trend_span), Some(now)), muted),
        bottom_right: Label(look.zone.minute(now, Some(now)), muted),
        ..Panel::titled(format!("Lag, last {}", round_time(group.trend_span)))
    };
    let [scale, plot] = Layout::horizontal([Length(SCALE), Fill(1)]).areas(panel.draw(canvas, area));
    if plot.is_empty() {
        return;
    }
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
    let last = (lags.len() - 1) as f64;
    let chart = Chart::new(lines.collect()).style(look.style(Role::Text));
    canvas.widget(
        chart.x_axis(Axis::default().bounds([0.0, last])).y_axis(Axis::default().bounds([0.0, top as f64])),
        plot,
    );

    let column = |share: f64| plot.x + (share * f64::from(plot.width - 1)).round() as u16;
    for (index, _) in lags.iter().enumerate().filter(|(_, lag)| lag.is_none()) {
        canvas.put(column(index as f64 / last), plot.bottom() - 1, 1, "?", look.style(Role::Unknown));
    }
    for change in changes {
        let share = 1.0 - now.since(change.at).as_secs_f64() / group.trend_span.as_secs_f64();
        if share >= 0.0 {
            // The line is seldom at the top when a change comes.
            canvas.put(column(share), plot.y, 1, look.event_mark(), Style::reset().patch(look.style(Role::Text)));
        }
    }
}
