//! A lane for each member of a group: when it was a member within the last hour, and when it left.

use std::time::Duration;

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::diagnosis::view::GroupView;
use crate::model::Wall;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::{Canvas, Label, Panel};
use crate::output::tui::state::State;
use crate::output::tui::state::lanes::lanes;
use crate::output::wording::figures::plural;
use crate::output::wording::rebalance::of_last_hour;

const SHORTEST: Duration = Duration::from_secs(300);
const HOUR: Duration = Duration::from_secs(3600);

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    let Some(now) = state.view.wall(state.view.now).filter(|_| !area.is_empty()) else { return };
    let (look, muted, inner) = (canvas.look, canvas.look.style(Role::Muted), canvas.frames.inner(area));
    // The lanes begin a little before the first rebalance, so that a storm of ten minutes fills them.
    let first = of_last_hour(&group.rebalances).last().map_or(now, |first| first.began);
    let span = now.since(first).mul_f64(1.1).clamp(SHORTEST, HOUR);
    let from = group.rebalances.since.unwrap_or_default().max(now.minus(span));
    let mut lanes = lanes(group, from, now);
    let hidden = lanes.split_off(lanes.len().min(inner.height.into())).len();
    let (bar, cross) = (look.glyphs().bar[7], look.sign("✕", "x"));
    let [begins, ends] = [from, now].map(|wall| look.zone.minute(wall, Some(now)));
    Panel {
        top_right: Label(format!("{cross} left"), muted),
        footer: Label(if hidden > 0 { plural(hidden, "more member") } else { String::new() }, muted),
        ..Panel::titled(format!("Members, {begins} to {ends}"))
    }
    .draw(canvas, area);
    let names = look.names(lanes.iter().map(|(name, _)| name), usize::from(inner.width / 3));
    let x = inner.x + names.iter().map(|name| text::width(name)).max().unwrap_or(0) as u16 + 2;
    let Some(last) = inner.right().checked_sub(x + 1) else { return };
    let span = now.since(from).as_secs_f64().max(1.0);
    let column = |wall: Wall| x + ((wall.since(from).as_secs_f64() / span).min(1.0) * f64::from(last)).round() as u16;
    for (((_, lane), name), y) in lanes.iter().zip(names).zip(inner.y..) {
        canvas.put(inner.x, y, inner.width, &name, Style::new());
        for (began, ended) in &lane.memberships {
            let cells = column(*ended).saturating_sub(column(*began)) + 1;
            canvas.put(column(*began), y, cells, &bar.repeat(cells.into()), look.style(Role::Chart));
        }
        for (wall, is_clean) in lane.departures.iter().rev() {
            canvas.clear(Rect::new(column(*wall), y, 1, 1));
            canvas.put(column(*wall), y, 1, cross, look.style(if *is_clean { Role::Text } else { Role::Warn }));
        }
    }
}
