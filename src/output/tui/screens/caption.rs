//! The caption at the bottom: what a narrator says about the screen.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::Canvas;
use crate::output::tui::keymap::Command;
use crate::output::tui::state::State;
use crate::output::tui::state::narration::Narration;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let Some(caption) = state.caption().filter(|_| area.height > 0) else { return };
    let hint = match state.narration {
        Narration::Followed => "any key: look around".to_owned(),
        _ => format!("{} hides this", state.keymap.key(Command::Narration)),
    };
    // The hint is at the end of the last line, if the text leaves room for it there.
    let said = canvas.look.text(&caption.text.safe()).into_owned();
    let lines = text::wrap(&said, usize::from(area.width));
    let last = lines.get(usize::from(area.height) - 1).map_or(0, |line| text::width(line));
    if last + hint.len() + 3 <= usize::from(area.width) && lines.len() <= usize::from(area.height) {
        canvas.put_right(area.x, area.bottom() - 1, area.width, &hint, canvas.look.style(Role::Muted));
    }
    canvas.paragraph(area, &said, Style::new().add_modifier(Modifier::BOLD | Modifier::ITALIC));
}
