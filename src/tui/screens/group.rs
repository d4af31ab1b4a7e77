//! One group: its verdict and the reason, its lag over time, its members now and under the plan, and its partitions. It
//! has its own screen, and also fills the lower half of the groups screen.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use super::partitions;
use crate::health::rebalances::GroupEventKind;
use crate::look::theme::Role;
use crate::look::{Look, text};
use crate::model::{GroupKind, Name, Wall};
use crate::monitor::view::GroupView;
use crate::tui::canvas::Canvas;
use crate::tui::layout::{self, GroupPlaces};
use crate::tui::pages::detail_log;
use crate::tui::screens::{group_members, group_metrics, group_summary};
use crate::tui::state::{Freshness, Screen, State};
use crate::tui::widgets::chart::Chart;
use crate::wording::figures::{duration, plural};
use crate::wording::plan;
use crate::wording::verdict;

/// Draws the screen of the open group.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, id: &Name) {
    let places = layout::group(state, state.open_group(), area);
    if let Some(group) = state.open_group() {
        return draw_in(canvas, &places, state, group);
    }
    let gone = match state.freshness() {
        Freshness::Connecting => format!("Connecting to {} ...", state.cluster()),
        _ => format!("The group {id} is no longer listed."),
    };
    canvas.paragraph(area, &gone, Style::new());
}

/// Draws a group into its areas, on either screen.
pub(super) fn draw_in(canvas: &mut Canvas<'_>, places: &GroupPlaces, state: &State, group: &GroupView) {
    if places.title.height == 0 {
        return;
    }
    title(canvas, places, state, group);
    group_summary::draw(canvas, places.why, state, group);
    lag_chart(canvas, places.chart, state, group);
    if places.members.height > 0 {
        let area = places.members;
        // Without partitions, the rest of the area says why there are none.
        let area = if group.kind.reads_partitions() { area } else { area.union(places.metrics) };
        let line = group_members::draw(canvas, area, state, group);
        group_metrics::draw(canvas, places.metrics, group, line);
    }
    partitions::draw(canvas, places, state, group);
}

/// A group's name in a title of this width. It leaves room for the verdict.
pub(super) fn title_name(look: &Look, group: &GroupView, width: u16) -> String {
    look.names([&group.id], usize::from(width.saturating_sub(24)).max(16)).concat()
}

/// Draws the lag of the last minutes, with marks for rebalances and metadata changes.
fn lag_chart(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    if area.height == 0 {
        return;
    }
    let Some(now) = state.view.wall(state.view.now) else { return };
    let span = group.trend_span.as_millis().max(1) as f64;
    let place = |wall: Wall| 1.0 - now.since(wall).as_millis() as f64 / span;
    let rebalances = group.rebalances.list.iter().map(|rebalance| (place(rebalance.began), "R", Role::Warn));
    let metadata = group.rebalances.side.iter().filter(|event| matches!(event.what, GroupEventKind::Metadata { .. }));
    let marks = rebalances.chain(metadata.map(|event| (place(event.wall), "M", Role::Accent)));
    let zone = &state.look.zone;
    let chart = Chart {
        values: &group.lag_curve().collect::<Vec<_>>(),
        marks: marks.filter(|(place, ..)| *place >= 0.0).collect(),
        times: (zone.minute(now.minus(group.trend_span), Some(now)), zone.minute(now, Some(now))),
    };
    let line = canvas.look.style(Role::Border);
    for y in area.y..area.bottom() {
        canvas.put(area.x - 2, y, 1, canvas.look.glyphs().vertical, line);
    }
    chart.draw(canvas, area);
}

/// Draws the title: `── billing ── LAGGING since 03:04 ── classic, range, generation 631 ───`.
fn title(canvas: &mut Canvas<'_>, places: &GroupPlaces, state: &State, group: &GroupView) {
    let (look, area) = (canvas.look, places.title);
    let shown = verdict::shown(&group.judgement, state.is_fresh_group(group));
    let bold = Style::new().add_modifier(Modifier::BOLD);
    let with_chart = places.chart.height > 0 && group.trend_span.as_secs() > 0;
    let right = if with_chart { places.chart.x } else { area.right() };
    let mut parts = vec![
        (title_name(look, group, right - area.x), bold),
        (format!("{} {}", shown.glyph(), shown.verdict), look.style(shown.role())),
    ];
    if let Some(question) = state.question().filter(|_| *state.screen() != Screen::Groups) {
        parts.push((format!("What if: {}", plan::question(question)), look.style(Role::Accent)));
    }
    parts.push((self::parts(state, group).join(", "), look.style(Role::Muted)));
    headings(canvas, Rect { width: right - area.x, ..area }, parts);
    if with_chart {
        let words = format!(" lag, last {} ", duration(group.trend_span));
        let x = canvas.put(right, area.y, places.chart.width, &words, look.style(Role::Muted));
        canvas.rule(Rect { x, width: area.right().saturating_sub(x), ..area });
    }
}

/// Draws parts of a title within a horizontal line. The last ones are cut off first.
pub(super) fn headings(canvas: &mut Canvas<'_>, area: Rect, parts: Vec<(String, Style)>) {
    let mut x = area.x;
    for (words, style) in parts {
        let room = area.right().saturating_sub(x + 5);
        if room > 3 {
            canvas.rule(Rect { x, width: 2, ..area });
            // A list loses whole items.
            let ends = std::iter::once(words.len()).chain(words.rmatch_indices(", ").map(|(end, _)| end));
            let whole = ends.map(|end| &words[..end]).find(|items| text::width(items) <= usize::from(room));
            let words = whole.filter(|_| style == canvas.look.style(Role::Muted)).unwrap_or(&words);
            let words = text::head(words, usize::from(room), canvas.look.glyphs().ellipsis).into_owned();
            x = canvas.put(x + 3, area.y, room, &words, style) + 1;
        }
    }
    canvas.rule(Rect { x, width: area.right().saturating_sub(x), ..area });
}

/// The parts of the title after the verdict, such as the type, the state and the epoch.
fn parts(state: &State, group: &GroupView) -> Vec<String> {
    let look = &state.look;
    let mut parts = vec![group.kind.to_string()];
    if group.kind.reads_partitions() && *state.screen() != Screen::Groups {
        let lag = verdict::total(&group.totals, look);
        let backlog = group.kind == GroupKind::Share && group.totals.shared > 0;
        parts.push(format!("{} {lag}", if backlog { "backlog" } else { "lag" }));
    }
    parts.extend(group.assignor.as_ref().map(|assignor| look.name(assignor, 24)));
    if group.described_at.is_some() {
        let of = if group.last_generation { " of the last generation" } else { "" };
        parts.push(format!("{}{of}", plural(group.members_now(), "member")));
    }
    parts.push(group.state.to_string());
    if let Some(epoch) = group.epoch {
        let name = if group.assignment_epoch.is_some() { "epoch" } else { "generation" };
        parts.push(format!("{name} {epoch}"));
    }
    parts.extend(group.log_gap.map(|gap| detail_log::gap_word(gap).to_owned()));
    parts.extend(group.coordinator.map(|coordinator| format!("coordinator {coordinator}")));
    let besides = verdict::besides(&group.totals);
    if !besides.is_empty() {
        parts.push(besides);
    }
    parts
}
