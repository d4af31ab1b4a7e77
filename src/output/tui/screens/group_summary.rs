//! The summary of a group: what is wrong in the title, then Why and Do. Further facts get the rows that are left.

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::diagnosis::rank::Severity;
use crate::diagnosis::view::GroupView;
use crate::model::GroupState;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::{BOLD, Canvas, Label, Panel};
use crate::output::tui::pages::detail_log;
use crate::output::tui::pages::summary::{FittedSummary, INDENT};
use crate::output::tui::state::State;
use crate::output::wording::verdict;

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
    if area.is_empty() {
        return;
    }
    let (look, is_fresh) = (canvas.look, state.is_fresh_group(group));
    let fitted = FittedSummary::of(state, group, area);
    let shown = verdict::shown(&group.judgement, is_fresh);
    let style = if shown.severity == Severity::Ok { BOLD } else { look.style(shown.role()).patch(BOLD) };
    let title = fitted.title.clone();
    let word = shown.marked(shown.verdict.word(), look).trim_start().to_owned();
    let name = look.names([&group.id], canvas.frames.label_room(area).saturating_sub(word.len() + 2)).concat();
    let has_what = title.is_some();
    let panel = Panel {
        title: Label(title.unwrap_or_else(|| format!("{name}: {word}")), style),
        top_right: Label(if has_what { word } else { String::new() }, look.style(shown.role())),
        bottom_right: Label(
            facts(state, group, canvas.frames.label_room(area).saturating_sub(3)),
            look.style(Role::Muted),
        ),
        ..Panel::default()
    };
    let inner = panel.draw(canvas, area);
    fields(canvas, inner, &fitted, style);
}

/// Its type, its state, and what its lag leaves out. As many as fit.
fn facts(state: &State, group: &GroupView, room: usize) -> String {
    let shows_state = state.tab().is_some() || group.state != GroupState::Stable;
    let besides = Some(verdict::besides(&group.totals)).filter(|words| !words.is_empty());
    let gap = group.log_gap.map(|gap| detail_log::gap_word(gap).to_owned());
    let facts: Vec<String> = [
        group.owning_team().map(|owner| format!("owner {owner}")),
        verdict::migration(group).or_else(|| shows_state.then(|| group.kind.to_string())),
        shows_state.then(|| group.state.to_string()),
        gap,
        besides,
    ]
    .into_iter()
    .flatten()
    .collect();
    text::first_fitting((1..=facts.len()).rev().map(|shown| facts[..shown].join(", ")), room)
}

/// `what` is the style of What.
fn fields(canvas: &mut Canvas<'_>, area: Rect, fitted: &FittedSummary, what: Style) {
    let summary = &fitted.summary;
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    let field = |label, text: &str, style| Field { label, text: look.text(text).into_owned(), style, rows: 1 };
    let style = |label| match label {
        "What" => what,
        "Why" => Style::new(),
        _ if summary.is_actionable => BOLD,
        _ => muted,
    };
    let mut fields: Vec<Field> = fitted.main_fields().map(|(label, text)| field(label, text, style(label))).collect();
    fields.truncate(usize::from(area.height));

    let room = area.width.saturating_sub(INDENT);
    let width = usize::from(room);
    let hint = |field: &Field, is_cut: bool| fitted.hint(field.label, is_cut);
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
