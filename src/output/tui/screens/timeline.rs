//! The row of the past: the verdicts of the selected group over time, a mark for each event, gaps, and which moment is on
//! screen.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use crate::diagnosis::rank::Severity;
use crate::model::{At, Name};
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::look::{Charset, Look};
use crate::output::tui::canvas::Canvas;
use crate::output::tui::state::State;
use crate::output::tui::state::travel::Shown;
use crate::output::wording::figures::duration;
use crate::output::wording::verdict::ShownVerdict;
use crate::session::playback::{MarkKind, Span, Speed, Timeline};

/// The least width with room to say what the marks are.
const WITH_LEGEND: u16 = 60;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let timeline = &state.travel.timeline;
    let (Some((first, last)), Some(started)) = (timeline.range, state.view.started) else { return };
    if area.height == 0 {
        return;
    }
    let look = canvas.look;
    let muted = look.style(Role::Muted);
    let now = Some(started.at(state.view.now));
    let [begins, ends] = [first, last].map(|at| look.zone.minute(started.at(at), now));
    let ends = if area.width >= WITH_LEGEND { format!("{ends}  {} event", look.event_mark()) } else { ends };
    let x = canvas.put(area.x, area.y, area.width, &begins, muted) + 1;
    canvas.put_right(area.x, area.y, area.width, &ends, muted);
    let width = area.right().saturating_sub(x + text::width(&ends) as u16 + 1);
    let group = state.shown_group().map(|group| &group.id);
    let scale = Scale { first, last, width };
    let here = scale.cell(state.view.now);
    for (cell, (symbol, style)) in cells(timeline, group, &scale, look).into_iter().enumerate() {
        let is_event = symbol == look.event_mark();
        let (symbol, style) = match cell == here {
            true if is_event => (symbol, style.add_modifier(Modifier::REVERSED)),
            true => (look.glyphs().descending, Style::new().add_modifier(Modifier::BOLD)),
            false => (symbol, style),
        };
        canvas.put(x + cell as u16, area.y, 1, symbol, style);
    }
}

/// Which moment is on screen, in words: `PAST 03:12:40 (−4m)`, `REPLAY 03:12:40 x2`.
pub(super) fn words(state: &State) -> String {
    let (zone, moment) = (&state.look.zone, state.travel.moment);
    let time = state.wall().map_or_else(String::new, |wall| zone.time(wall, Some(wall)));
    let speed = match moment {
        Some(Shown { last: true, .. }) if state.replay => " the end".to_owned(),
        Some(Shown { playing: true, speed, .. }) if speed == Speed::default() && state.replay => String::new(),
        Some(Shown { playing: true, speed, .. }) => format!(" x{}", speed.times()),
        Some(_) if state.replay => " paused".to_owned(),
        _ => String::new(),
    };
    if state.replay {
        return format!("REPLAY {time}{speed}");
    }
    let newest = state.travel.timeline.range.map_or(state.view.now, |(_, last)| last);
    let minus = if state.look.charset == Charset::Ascii { "-" } else { "−" };
    format!("PAST {time} ({minus}{}){speed}", duration(newest.since(state.view.now)))
}

/// The range of the timeline, in cells.
struct Scale {
    first: At,
    last: At,
    width: u16,
}

impl Scale {
    fn cell(&self, at: At) -> usize {
        let all = self.last.since(self.first).as_secs_f64().max(0.001);
        let part = at.since(self.first).as_secs_f64() / all;
        (part.clamp(0.0, 1.0) * f64::from(self.width.saturating_sub(1))).round() as usize
    }
}

/// The worst verdict in the time of each cell, or the mark of an event in it.
fn cells(timeline: &Timeline, group: Option<&Name>, scale: &Scale, look: &Look) -> Vec<(&'static str, Style)> {
    let mut worst: Vec<Option<Span>> = vec![None; usize::from(scale.width)];
    let spans = group.map_or(&[][..], |group| timeline.verdicts(group));
    for (place, span) in spans.iter().enumerate() {
        let until = spans.get(place + 1).map_or(scale.last, |next| next.at);
        for cell in worst.iter_mut().take(scale.cell(until) + 1).skip(scale.cell(span.at)) {
            if cell.is_none_or(|known| span.severity < known.severity) {
                *cell = Some(*span);
            }
        }
    }
    let bars = &look.glyphs().spark;
    let cell = |span: Option<Span>| match span {
        None => (look.glyphs().horizontal, look.style(Role::Border)),
        Some(Span { verdict, severity, .. }) => {
            let height = match severity {
                Severity::Critical => 3,
                Severity::Warn => 2,
                Severity::Note => 1,
                Severity::Unknown | Severity::Ok => 0,
            };
            (bars[height], look.style(ShownVerdict { severity, verdict }.role()))
        }
    };
    let mut cells: Vec<_> = worst.into_iter().map(cell).collect();
    for (from, until) in &timeline.gaps {
        // The views at both ends of a gap are known.
        for cell in cells.iter_mut().take(scale.cell(*until)).skip(scale.cell(*from) + 1) {
            *cell = (" ", Style::new());
        }
    }
    for mark in timeline.marks(group) {
        // The bars show a change of the verdict.
        if mark.kind != MarkKind::Verdict
            && let Some(cell) = cells.get_mut(scale.cell(mark.at))
        {
            cell.0 = look.event_mark();
        }
    }
    cells
}
