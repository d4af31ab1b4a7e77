//! A lane for each member of a group: when it was a member within the last hour, and when it left.

use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::time::Duration;

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::health::rebalances::DepartureCause;
use crate::look::text;
use crate::look::theme::Role;
use crate::model::{Name, Wall};
use crate::monitor::view::GroupView;
use crate::tui::canvas::{Canvas, Label, Panel};
use crate::tui::state::State;
use crate::wording::figures::plural;
use crate::wording::rebalance::of_last_hour;

const SHORTEST: Duration = Duration::from_secs(300);
const HOUR: Duration = Duration::from_secs(3600);

/// A member keeps its lane when it comes back with a new id, as long as it has the same name.
#[derive(Default)]
struct Lane {
    /// Until when it was a member, while the walk back in time has not come to its join.
    until: Option<Wall>,
    memberships: Vec<(Wall, Wall)>,
    /// With whether it seems to have shut down cleanly.
    departures: Vec<(Wall, bool)>,
}

/// Walks back from the current members through the rebalances. Those that left most often come first.
fn lanes(group: &GroupView, from: Wall, now: Wall) -> Vec<(Name, Lane)> {
    let current = group.members.iter().take(group.members_now());
    let mut lanes: BTreeMap<Name, Lane> =
        current.map(|it| (it.name(), Lane { until: Some(now), ..Lane::default() })).collect();
    for rebalance in of_last_hour(&group.rebalances) {
        for who in &rebalance.joined.list {
            let lane = lanes.entry(group.name_of(who)).or_default();
            lane.memberships.extend(lane.until.take().map(|until| (rebalance.ended, until)));
        }
        for gone in &rebalance.gone.list {
            let lane = lanes.entry(group.name_of(&gone.who)).or_default();
            lane.until.get_or_insert(rebalance.began);
            lane.departures.push((rebalance.began, gone.why.verdict == DepartureCause::Left));
        }
    }
    for lane in lanes.values_mut() {
        lane.memberships.extend(lane.until.take().map(|until| (from, until)));
    }
    let mut lanes: Vec<_> = lanes.into_iter().collect();
    lanes.sort_by_key(|(_, lane)| Reverse((lane.departures.len(), lane.departures.first().copied())));
    lanes
}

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
