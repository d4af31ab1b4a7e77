//! The summary of a group in a fixed shape: What, Why and Do. Further facts get the rows that are left.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::look::text;
use crate::look::theme::Role;
use crate::monitor::view::GroupView;
use crate::tui::canvas::Canvas;
use crate::tui::keymap::Command;
use crate::tui::pages::metadata;
use crate::tui::state::State;
use crate::wording::group_summary::summary;

/// The width of the labels.
const INDENT: u16 = 6;
/// The most further facts.
const MAX_FURTHER_FACTS: usize = 2;

/// A labelled text and the rows that it gets.
struct Field {
    label: &'static str,
    text: String,
    style: Style,
    rows: usize,
}

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    let look = canvas.look;
    let mut summary = summary(group, state.is_fresh_group(group), state.wall(), look);
    if let Some(news) = metadata::news(state, group) {
        summary.also.insert(0, news);
    }
    let muted = look.style(Role::Muted);
    let field = |label, text: &str, style| Field { label, text: look.text(text).into_owned(), style, rows: 1 };
    let mut fields = vec![field("What", &summary.what, Style::new().add_modifier(Modifier::BOLD))];
    fields.extend(summary.why.iter().map(|why| field("Why", why, Style::new())));
    let style = if summary.is_actionable { look.style(Role::Accent) } else { muted };
    fields.extend(summary.action.iter().map(|action| field("Do", action, style)));
    fields.truncate(usize::from(area.height));

    let room = area.width.saturating_sub(INDENT);
    let width = usize::from(room);
    let key = state.keymap.key(Command::Detail);
    // Advice that is cut may have a caveat, so it points to the details.
    let hint = |field: &Field, is_cut: bool| match summary.more_advice {
        _ if field.label != "Do" => String::new(),
        0 if is_cut => format!(" (more: {key})"),
        0 => String::new(),
        more => format!(" ({more} more: {key})"),
    };
    // The wordings of a field, the longest first.
    let wordings = |field: &Field| -> Vec<String> {
        let aside = field.text.rfind(" (").filter(|_| field.label == "What");
        let mut ends: Vec<usize> = field.text.match_indices(". ").map(|(end, _)| end).chain(aside).collect();
        ends.sort_unstable();
        let shorter = ends.into_iter().rev().map(|end| format!("{}{}", &field.text[..end], hint(field, true)));
        std::iter::once(format!("{}{}", field.text, hint(field, false))).chain(shorter).collect()
    };
    let height = |words: &String| text::wrap(words, width).len();
    let mut spare = usize::from(area.height) - fields.len();
    // Every field gets room for its shortest wording before any gets more. Advice is served first.
    for is_first_round in [true, false] {
        for field in fields.iter_mut().rev() {
            let more: Vec<usize> =
                wordings(field).iter().map(|words| height(words).saturating_sub(field.rows)).collect();
            let more =
                if is_first_round { more.into_iter().min() } else { more.into_iter().find(|more| *more <= spare) };
            let more = more.unwrap_or(0).min(spare);
            field.rows += more;
            spare -= more;
        }
    }
    let main = fields.len();
    for fact in &summary.also {
        if fields.len() == main + MAX_FURTHER_FACTS {
            break;
        }
        let further = field(if fields.len() == main { "Also" } else { "" }, fact, muted);
        let Some(rows) = wordings(&further).iter().map(height).find(|rows| *rows <= spare) else { continue };
        spare -= rows;
        fields.push(Field { rows, ..further });
    }

    let mut y = area.y;
    for field in &fields {
        let wordings = wordings(field);
        let words = wordings.iter().find(|words| height(words) <= field.rows).unwrap_or(&field.text);
        canvas.put(area.x, y, area.width, field.label, muted);
        canvas.paragraph(Rect { x: area.x + INDENT, y, width: room, height: field.rows as u16 }, words, field.style);
        y += field.rows as u16;
    }
}
