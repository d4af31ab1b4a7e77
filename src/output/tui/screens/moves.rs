//! The partitions that the plan moves, the largest lag first.

use std::cmp::Reverse;

use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::Rect;
use ratatui::text::Line;
use ratatui::widgets::{Row, Table};

use crate::diagnosis::view::GroupView;
use crate::output::look::theme::Role;
use crate::output::look::{names, text};
use crate::output::tui::canvas::{Canvas, Label, Panel};
use crate::output::tui::state::State;
use crate::output::wording::figures::{count, rate};

use crate::output::wording::plan_effect::shown_plan;
use crate::output::wording::{member, plan};

/// The width of a rate and of a lag, and the gap between two columns.
const RATE_WIDTH: u16 = 7;
const LAG_WIDTH: u16 = 9;
const GAP: u16 = 2;
const WITH_FIGURES: u16 = 56;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    let Some(plan) = shown_plan(group).filter(|_| !area.is_empty()) else { return };
    let (look, muted, inner) = (canvas.look, canvas.look.style(Role::Muted), canvas.frames.inner(area));
    let all = group.partitions.iter().enumerate().map(|(index, partition)| (partition, group.planned_owner(index)));
    let mut moves: Vec<_> = all.filter(|(partition, to)| to.is_some() && *to != partition.owner).collect();
    // What is in flight changes with every poll, and must not change the order.
    moves.sort_by_key(|(partition, _)| Reverse(partition.lag.records().filter(|_| !partition.rates.in_flight)));
    let hidden = moves.split_off(moves.len().min(inner.height.into())).len();
    Panel {
        top_right: Label(plan::caveat(group, plan).unwrap_or_default().to_owned(), muted),
        footer: Label(if hidden > 0 { format!("{hidden} more") } else { String::new() }, muted),
        ..Panel::titled("Moves")
    }
    .draw(canvas, area);

    // The names matter more than the figures.
    let [rate_width, lag_width] = if inner.width >= WITH_FIGURES { [RATE_WIDTH, LAG_WIDTH] } else { [0, 0] };
    let name_room = usize::from(inner.width.saturating_sub(rate_width + lag_width + 3 * GAP));
    let partitions: Vec<String> =
        moves.iter().map(|(it, _)| format!("{}-{}", look.full(&it.topic), it.partition)).collect();
    let partitions: Vec<&str> = partitions.iter().map(String::as_str).collect();
    let partitions = names::abbreviate(&partitions, name_room * 2 / 5, look.glyphs().ellipsis);
    let width = partitions.iter().map(|name| text::width(name)).max().unwrap_or(0);
    let owners = moves.iter().flat_map(|(partition, to)| [partition.owner, *to]);
    let owners: Vec<_> =
        owners.map(|index| member::label_at(group, index).unwrap_or_else(|| "unassigned".into())).collect();
    let owners = look.names(&owners, name_room.saturating_sub(width + 4) / 2);
    let rows = moves.iter().zip(partitions).zip(owners.chunks(2)).map(|(((partition, _), name), owners)| {
        Row::new([
            Line::from(name),
            Line::from(format!("{}/s", rate(partition.rates.written))).right_aligned(),
            Line::from(format!("lag {:>5}", partition.lag.records().map_or_else(|| "?".to_owned(), count))),
            Line::from(owners.join(&format!(" {} ", look.glyphs().to))),
        ])
    });
    let widths = [Length(width as u16), Length(rate_width), Length(lag_width), Fill(1)];
    canvas.widget(Table::new(rows, widths).column_spacing(GAP), inner);
    if !state.is_fresh_group(group) {
        canvas.style(inner, muted);
    }
}
