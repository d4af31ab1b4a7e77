//! The line above the groups: how many are in trouble, the three highlights, and what lagtop cannot read.

use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use super::highlights;
use crate::diagnosis::view::{Fold, GroupHealthCounts};
use crate::output::look::theme::Role;
use crate::output::tui::canvas::Canvas;
use crate::output::tui::keymap::Command;
use crate::output::tui::state::State;
use crate::output::wording::figures::{count, plural, rate_sum};
use crate::output::wording::verdict::bound_sign;

const GAP: &str = "  ";

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let is_fresh = state.is_fresh();
    let counts = if is_fresh { state.counts } else { state.fresh_counts.0 };
    let span = |(words, style): (String, Style)| {
        Span::styled(words + GAP, if is_fresh { style } else { canvas.look.style(Role::Muted) })
    };
    let dormant_role = if counts.dormant.groups > 0 { Role::Warn } else { Role::Muted };
    // Hundreds of those would hide how many services are in trouble.
    let found_stopped =
        Some(counts.found_stopped.groups).filter(|all| Fold::FoundStopped.applies_to(*all)).unwrap_or(0);
    let critical = counts.critical.saturating_sub(found_stopped);
    let severities = [
        (critical, format!("{critical} critical"), Role::Critical),
        (found_stopped, format!("{found_stopped} found stopped"), Role::Critical),
        (counts.warning, plural(counts.warning, "warning"), Role::Warn),
        (counts.unknown, format!("{} unknown", counts.unknown), Role::Unknown),
        (counts.catching_up, format!("{} catching up", counts.catching_up), Role::Text),
        (counts.ok, format!("{} ok", counts.ok), Role::Ok),
        (state.tally.dormant, format!("{} dormant", state.tally.dormant), dormant_role),
    ];
    let was = (!is_fresh && counts != GroupHealthCounts::default())
        .then(|| Span::styled("was: ", canvas.look.style(Role::Muted)));
    let mut left: Line<'_> = severities
        .into_iter()
        .filter(|(count, ..)| *count > 0)
        .map(|(_, words, role)| span((words, canvas.look.style(role))))
        .collect();
    left.spans.splice(0..0, was);
    let forms = [false, true].map(|is_short| notes(state, is_short).into_iter().map(span).collect::<Vec<_>>());
    let [long, mut short] = forms;
    let width = |spans: &[Span<'_>]| spans.iter().map(Span::width).sum::<usize>();
    // The short forms come first. Then the counts of calm groups go if that makes room for all notes, or else the last notes.
    let room_beside = |counts: &[Span<'_>]| usize::from(area.width).saturating_sub(width(counts)) + GAP.len();
    let calm = [counts.ok, state.tally.dormant].into_iter().filter(|count| *count > 0).count();
    let all = left.spans.len();
    let kept = ((all - calm).max(1)..=all).rfind(|kept| width(&short) <= room_beside(&left.spans[..*kept]));
    left.spans.truncate(kept.unwrap_or(all));
    let room = room_beside(&left.spans);
    while width(&short) > room {
        short.pop();
    }
    let right = Line::from(if width(&long) <= room { long } else { short });
    let x = (area.right() + GAP.len() as u16).saturating_sub(right.width() as u16);
    canvas.widget(left, area);
    canvas.widget(right, Rect { x, width: area.right().saturating_sub(x), ..area });
}

/// The most important first.
fn notes(state: &State, is_short: bool) -> Vec<(String, Style)> {
    let gaps = state.view.problems.iter().filter(|problem| problem.is_access_gap()).count();
    let key = state.keymap.key(Command::Problems);
    let hint = if is_short { String::new() } else { format!(" (press {key})") };
    let problems = match (state.view.problems.len() - gaps, gaps) {
        (0, 0) => None,
        (0, gaps) => Some((plural(gaps, "missing ACL") + &hint, Role::Text)),
        // One count for both kinds leaves the room to the highlights.
        (failures, gaps) => Some((plural(failures + gaps, "problem") + &hint, Role::Warn)),
    };
    let history = state.log_percent().map(|percent| (format!("reading history {percent:>2} %"), Role::Text));
    let highlights = highlights::counts(state, is_short).map(|words| (words, state.look.style(Role::Highlight)));
    problems.into_iter().chain(history).map(|(words, role)| (words, state.look.style(role))).chain(highlights).collect()
}

/// The lag and the traffic of all groups.
pub(super) fn totals(state: &State) -> String {
    let (look, tally) = (&state.look, &state.tally);
    let lag = tally.lag.map(|lag| {
        let sign = bound_sign(tally.at_most(), tally.at_least, look);
        format!("lag {sign}{}", count(lag))
    });
    let rates =
        [("in", tally.rates.written), ("out", tally.rates.consumed)].into_iter().filter(|(_, rate)| rate.is_some());
    let rates = rates.map(|(word, rate)| format!("{word} {}/s", rate_sum(rate, look)));
    lag.into_iter().chain(rates).collect::<Vec<_>>().join(", ")
}
