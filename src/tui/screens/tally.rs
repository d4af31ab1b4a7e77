//! The line above the groups: the number of groups per verdict, the total lag and traffic, and what is missing.

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::look::text;
use crate::look::theme::Role;
use crate::tui::canvas::Canvas;
use crate::tui::keymap::Command;
use crate::tui::state::State;
use crate::wording::figures::{count, plural, rate_sum};
use crate::wording::verdict::ShownVerdict;

/// The width that is reserved for the verdicts.
const VERDICTS: u16 = 30;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    if area.height == 0 {
        return;
    }
    let look = canvas.look;
    let muted = look.style(Role::Muted);
    let mut right = area.right();
    let listing = state.view.listing;
    // The numbers of problems and of groups are aligned to the right.
    let mut at_right = |canvas: &mut Canvas<'_>, words: &str, style: Style| {
        let width = text::width(words) as u16;
        if right >= area.x + width + VERDICTS {
            right -= width;
            canvas.put(right, area.y, width, words, style);
            right = right.saturating_sub(2);
        }
    };
    let gaps = state.view.problems.iter().filter(|problem| problem.is_access_gap()).count();
    let key = state.keymap.key(Command::Problems);
    let words = match (state.view.problems.len() - gaps, gaps) {
        (0, 0) => None,
        (0, gaps) => Some((plural(gaps, "access gap"), Role::Accent)),
        (failures, _) => Some((plural(failures, "problem"), Role::Warn)),
    };
    if let Some((words, role)) = words {
        at_right(canvas, &format!("{words} [{key}]"), look.style(role));
    }
    if let Some(percent) = state.log_percent() {
        at_right(canvas, &format!("reading history {percent:>2} %"), look.style(Role::Accent));
    }
    if let Some(listing) = listing {
        let (selected, total) = (state.view.groups.len(), listing.total.max(state.view.groups.len()));
        let or_more = if listing.complete { "" } else { "+" };
        let groups = if selected == total && or_more.is_empty() {
            plural(total, "group")
        } else {
            format!("{selected} of {total}{or_more} groups")
        };
        at_right(canvas, &groups, Style::new());
    }
    let mut x = area.x;
    let fresh = state.is_fresh();
    let verdicts = state.tally.verdicts.iter().map(|(verdict, (severity, groups))| {
        let role = if fresh { ShownVerdict { severity: *severity, verdict: *verdict }.role() } else { Role::Muted };
        (format!("{groups} {verdict}"), role)
    });
    let dormant = (state.tally.dormant > 0).then(|| (format!("{} dormant", state.tally.dormant), Role::Muted));
    for (words, role) in verdicts.chain(dormant) {
        if x + words.len() as u16 > right {
            return;
        }
        x = canvas.put(x, area.y, right - x, &words, look.style(role)) + 2;
    }
    let least = if state.tally.at_least { look.glyphs().at_least } else { "" };
    let lag = state.tally.lag.map(|lag| format!("{least}{}", count(lag)));
    let rates = [("in", state.tally.rates.written), ("out", state.tally.rates.consumed)];
    let rates = rates
        .into_iter()
        .filter(|(_, known)| known.is_some())
        .map(|(word, known)| (word, format!("{}/s", rate_sum(known, look))));
    for (word, figure) in lag.map(|lag| ("lag", lag)).into_iter().chain(rates) {
        if x + (word.len() + 1 + text::width(&figure)) as u16 > right {
            break;
        }
        x = canvas.put(x, area.y, right - x, word, muted) + 1;
        x = canvas.put(x, area.y, right - x, &figure, Style::new()) + 2;
    }
}
