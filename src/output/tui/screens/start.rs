//! The start: what lagtop is connecting to, and how far it has read the coordinator log.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::output::look::bar::bar;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::Canvas;
use crate::output::tui::state::State;
use crate::output::wording::figures::plural;

/// The width of the progress bar.
const BAR: u16 = 30;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let look = canvas.look;
    let x = area.x + 2;
    let room = area.right().saturating_sub(x);
    let y = area.y + area.height / 3;
    canvas.paragraph(Rect { x, y, width: room, height: 2.min(area.height) }, &doing(state), Style::new());
    if let Some(percent) = state.log_percent() {
        let y = y + 2;
        let label = format!("Reading __consumer_offsets {percent:>3} % ");
        let end = canvas.put(x, y, room, &label, Style::new());
        let width = BAR.min(area.right().saturating_sub(end + 1));
        canvas.put(end, y, width, &look.glyphs().horizontal.repeat(usize::from(width)), look.style(Role::Border));
        let done = bar(u128::from(percent), 100, width, look.glyphs());
        canvas.put(end, y, width, &done, look.style(Role::Chart).add_modifier(Modifier::BOLD));
    }
}

/// What lagtop is doing: `Connecting to 3 brokers: a:9092, b:9092, c:9092`.
fn doing(state: &State) -> String {
    if let Some(brokers) = state.view.cluster.brokers() {
        return format!("Connected to {}. Reading the list of groups.", plural(brokers, "broker"));
    }
    let cluster = state.cluster().to_string();
    match cluster.split(',').count() {
        1 => format!("Connecting to {cluster} ..."),
        servers => format!("Connecting to {servers} brokers: {} ...", cluster.replace(',', ", ")),
    }
}
