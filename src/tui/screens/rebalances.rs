//! The rebalances of a group: how far back they are known, how often they happen, and each with its time, duration,
//! cause and cost. An unfolded one shows who joined and left, and which partitions moved.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::look::bar::strip;
use crate::look::names::abbreviate;
use crate::look::text;
use crate::look::theme::Role;
use crate::model::{GroupKind, Name};
use crate::monitor::view::GroupView;
use crate::table::events::{EventRow, Rebalances};
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::screens::group::{headings, title_name};
use crate::tui::screens::page;
use crate::tui::state::columns::Table;
use crate::tui::state::{Focus, State, event_rows};
use crate::tui::widgets::table::Listed;
use crate::wording::event::{self, EventLine};
use crate::wording::figures::duration;
use crate::wording::{cause, cost, member, rebalance, verdict};

/// The indentation of unfolded lines.
const INDENT: u16 = 2;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, id: &Name) {
    let places = layout::rebalances(state, area);
    let Some(group) = state.open_group() else {
        canvas.paragraph(area, &format!("The group {id} is no longer listed."), Style::new());
        return;
    };
    title(canvas, places.tally, state, group);
    if state.rebalances.is_empty() {
        canvas.paragraph(places.table, &nothing(state, group), canvas.look.style(Role::Muted));
        return;
    }
    let table = table(state);
    // The lines of an event follow each other, so its details are built only once.
    let lines: Vec<_> =
        state.rebalances.visible().zip(&table.rows).map(|(((_, line), ..), it)| (*line, it.row)).collect();
    let mut details = Vec::new();
    for lines in lines.chunk_by(|(_, a), (_, b)| a.index == b.index) {
        let all = if lines.iter().any(|(line, _)| *line > 0) { lines[0].1.event.details() } else { Vec::new() };
        details.extend(lines.iter().map(|(line, _)| all.get(line.checked_sub(1)?).cloned()));
    }
    let partition = |detail: &Option<EventLine<'_>>| match detail {
        Some(EventLine::Moved(moved)) => format!("{}-{}", state.look.full(&moved.topic), moved.partition),
        _ => String::new(),
    };
    let partitions: Vec<String> = details.iter().map(partition).collect();
    let partitions: Vec<&str> = partitions.iter().map(String::as_str).collect();
    let partitions = abbreviate(&partitions, usize::from(area.width / 2), state.look.glyphs().ellipsis);
    let width = partitions.iter().map(|name| text::width(name)).max().unwrap_or(0);
    table.draw_with(canvas, places.table, |canvas, row, index, _| {
        if let Some(detail) = &details[index] {
            canvas.clear(row);
            unfolded(canvas, row, group, detail, (&partitions[index], width));
        }
    });
    page::selected(canvas, places.below, state);
}

/// The table has a row for each line of an unfolded event, too.
pub(super) fn table(state: &State) -> Listed<'_, Rebalances> {
    let events = state.open_group().map(event_rows::events_of_group).unwrap_or_default();
    let row = |index: usize| Some(EventRow { event: *events.get(index)?, index });
    let rows =
        state.rebalances.visible().filter_map(|(_, index, selected)| Some((row(index)?, state.is_fresh(), selected)));
    let mut table = Listed::new(state, rows).of_list(Focus::Rebalances, state.rebalance_sort, Some(Table::Rebalances));
    table.subject = state.open_group_id().map(ToString::to_string).unwrap_or_default();
    table
}

/// Why the list is empty.
fn nothing(state: &State, group: &GroupView) -> String {
    let known = &group.rebalances;
    if !state.rebalances.filter.is_empty() {
        return state.rebalances.filter.nothing("event");
    }
    match (verdict::needs(&group.kind), known.since) {
        (Some(needs), _) => format!("Showing the rebalances of {} groups {needs}.", group.kind),
        (None, Some(since)) => format!("No rebalance since {}.", state.look.zone.time_and_offset(since, state.wall())),
        (None, None) if group.kind == GroupKind::Unknown => "Group type not read yet.".to_owned(),
        (None, None) => "No history yet.".to_owned(),
    }
}

/// Draws the parts of the title that fit. The last ones are dropped first.
fn fitting(canvas: &mut Canvas<'_>, (x, y): (u16, u16), right: u16, parts: &[(String, Style)]) -> u16 {
    let mut x = x;
    for (part, style) in parts {
        if usize::from(x) + text::width(part) > usize::from(right) {
            break;
        }
        x = canvas.put(x, y, right - x, part, *style) + 2;
    }
    x
}

/// Draws the group and how far back its history goes, and below that how often it rebalances.
fn title(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    let look = canvas.look;
    let known = &group.rebalances;
    let now = state.wall();
    let shown = verdict::shown(&group.judgement, state.is_fresh_group(group));
    let bold = Style::new().add_modifier(Modifier::BOLD);
    let storm = look.style(Role::Warn).add_modifier(Modifier::BOLD);
    let counts = rebalance::counts(known, now, look);
    let cost = cost::per_hour(group, look).map(|words| (words, bold));
    let counts = counts.into_iter().map(|count| (count.words, if count.storm { storm } else { bold }));
    let counts: Vec<(String, Style)> = counts.chain(cost).collect();
    let name = title_name(look, group, area.width);
    let mut parts = vec![(name, bold), (format!("{} {}", shown.glyph(), shown.verdict), look.style(shown.role()))];
    if area.height <= 1 {
        parts.extend(counts);
        return headings(canvas, area, parts);
    }
    parts.push((rebalance::since(known, now, &look.zone), look.style(Role::Muted)));
    if let Some(ahead) = known.clock_ahead {
        parts.push((format!("its coordinator's clock is {} ahead", duration(ahead)), look.style(Role::Accent)));
    }
    headings(canvas, Rect { height: 1, ..area }, parts);
    let x = fitting(canvas, (area.x, area.y + 1), area.right(), &counts);
    let slots = known.frequency.strip.len();
    let chart = look.style(Role::Chart);
    let room = usize::from(area.right().saturating_sub(x));
    if area.height > 2 {
        let x = canvas.put(area.x, area.y + 2, area.width, "last hour, by minute", look.style(Role::Muted)) + 1;
        let room = usize::from(area.right().saturating_sub(x));
        let line = strip(&known.frequency.strip, slots.min(room), look.glyphs());
        canvas.put(x, area.y + 2, area.right().saturating_sub(x), &line, chart);
    } else if slots > 0 && room >= slots {
        let line = strip(&known.frequency.strip, slots, look.glyphs());
        canvas.put_right(x, area.y + 1, area.right() - x, &line, chart);
    }
}

/// `partition` is the name of a partition that moved, and the width of all such names.
fn unfolded(
    canvas: &mut Canvas<'_>,
    area: Rect,
    group: &GroupView,
    detail: &EventLine<'_>,
    (partition, names): (&str, usize),
) {
    let look = canvas.look;
    let ellipsis = look.glyphs().ellipsis;
    let (x, room) = (area.x + INDENT, area.width.saturating_sub(INDENT));
    let head = |text: &str, room: usize| text::head(&look.text(text), room, ellipsis).into_owned();
    let labelled = |label: &str, role: Role, what: &str| {
        let label = format!("{label:<8}");
        let room = usize::from(room).saturating_sub(label.len());
        Line::from(vec![Span::styled(label, look.style(role)), Span::raw(head(what, room))])
    };
    let fitted = |one| cause::fitted(group, std::slice::from_ref(one), &[], usize::from(room.saturating_sub(8)), look);
    let line = match detail {
        EventLine::Waits(waiting) => {
            labelled("waits", Role::Warn, &event::waiting(waiting, &group.name_of(&waiting.who)))
        }
        EventLine::Cause(cause) => labelled("cause", Role::Muted, &fitted(*cause)),
        EventLine::Beside(cause) => labelled("also", Role::Muted, &fitted(*cause)),
        EventLine::Joined(who) => labelled("joined", Role::Ok, &group.name_of(who).safe()),
        EventLine::Left(gone) => labelled("left", Role::Warn, &format!("{} ({})", group.name_of(&gone.who), gone.why)),
        EventLine::Note(note) => Line::styled(head(note, usize::from(room)), look.style(Role::Muted)),
        EventLine::Moved(moved) => {
            let gap = names.saturating_sub(text::width(partition)) + 2;
            let each = usize::from(room).saturating_sub(names + 5) / 2;
            let [from, to] = member::owners(group, moved)
                .map(|name| name.map_or_else(|| "unassigned".to_owned(), |name| look.name(&name, each)));
            Line::from(vec![
                Span::raw(format!("{partition}{}", " ".repeat(gap))),
                Span::raw(format!("{from} ")),
                Span::styled(format!("{} {to}", look.glyphs().to), look.style(Role::Accent)),
            ])
        }
    };
    canvas.line(x, area.y, room, &line);
}
