//! The rebalances of a group: a count by cause, and each with its time, duration and cause. An unfolded one shows who
//! joined and left, and which partitions moved.

use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::diagnosis::view::GroupView;
use crate::model::GroupKind;
use crate::output::look::names::abbreviate;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::table::events::{EventRow, Rebalances};
use crate::output::tui::canvas::{BOLD, Canvas, Label, Panel};
use crate::output::tui::layout::GroupAreas;
use crate::output::tui::state::columns::Table;
use crate::output::tui::state::{Focus, State, event_rows};
use crate::output::tui::widgets::table::Listed;
use crate::output::wording::event::{self, EventLine};
use crate::output::wording::figures::{duration, plural};
use crate::output::wording::{cause, cost, member, rebalance, rebalance_causes, verdict};

/// The indentation of unfolded lines.
const INDENT: u16 = 2;

pub(super) fn draw(canvas: &mut Canvas<'_>, areas: &GroupAreas, state: &State, group: &GroupView) {
    let (look, known, muted) = (canvas.look, &group.rebalances, canvas.look.style(Role::Muted));
    let is_storm = known.frequency.storm.is_some();
    let frequency =
        Label(rebalance::frequency(known), if is_storm { look.style(Role::Warn).patch(BOLD) } else { BOLD });
    let mut panel = Panel { title: frequency, ..Panel::default() };
    if !areas.causes.is_empty() {
        causes(canvas, areas.causes, state, group, std::mem::replace(&mut panel, Panel::titled("Each rebalance")));
    }
    let ahead = known.clock_ahead.map(|ahead| format!("its coordinator's clock is {} ahead", duration(ahead)));
    panel.top_right = Label(ahead.unwrap_or_else(|| rebalance::since(known, state.wall(), &look.zone)), muted);
    let table = table(state);
    let area = table.frame(canvas, areas.rebalances, panel, &state.rebalances);
    if state.rebalances.is_empty() {
        return canvas.paragraph(area, &nothing(state, group), muted);
    }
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
    table.draw_with(canvas, area, |canvas, row, index, _| {
        if let Some(detail) = &details[index] {
            canvas.clear(row);
            unfolded(canvas, row, group, detail, (&partitions[index], width));
        }
    });
}

/// The table has a row for each line of an unfolded event, too.
pub(super) fn table(state: &State) -> Listed<'_, Rebalances> {
    let events = state.open_group().map_or_default(event_rows::events_of_group);
    let row = |index: usize| Some(EventRow::new(*events.get(index)?, index));
    let rows =
        state.rebalances.visible().filter_map(|(_, index, selected)| Some((row(index)?, state.is_fresh(), selected)));
    let mut table = Listed::new(state, rows).of_list(Focus::Rebalances, state.rebalance_sort, Some(Table::Rebalances));
    table.subject = state.open_group_id().map_or_default(ToString::to_string);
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

/// Draws how many rebalances of the last hour each cause has made. The last row counts those that do not fit.
fn causes(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView, panel: Panel) {
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    let footer = Label(rebalance_causes::total_time(group).unwrap_or_default(), muted);
    let cost = Label(cost::per_hour(group, look).unwrap_or_default(), muted);
    let inner = Panel { footer, bottom_right: cost, ..panel }.draw(canvas, area);
    let mut causes = state.rebalance_causes.clone();
    if causes.len() > usize::from(inner.height) && inner.height > 1 {
        let rest = causes.split_off(usize::from(inner.height) - 1);
        causes.push((rest.iter().map(|(count, _)| count).sum(), plural(rest.len(), "other cause")));
    }
    // These count rebalances, not events: a member that leaves and comes back makes two.
    let label = |count: usize| plural(count, "rebalance") + ":";
    let width = causes.iter().map(|(count, _)| label(*count).len()).max().unwrap_or_default();
    for ((count, words), y) in causes.iter().zip(inner.y..inner.bottom()) {
        let x = canvas.put(inner.x, y, inner.width, &format!("{:<width$}  ", label(*count)), BOLD);
        canvas.paragraph(Rect::new(x, y, inner.right().saturating_sub(x), 1), words, Style::new());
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
            labelled("waits", Role::Warn, &event::waiting(waiting, &group.short_member_name(&waiting.who)))
        }
        EventLine::Cause(cause) => labelled("cause", Role::Muted, &fitted(*cause)),
        EventLine::Beside(cause) => labelled("also", Role::Muted, &fitted(*cause)),
        EventLine::Joined(who) => labelled("joined", Role::Ok, &group.short_member_name(who).safe()),
        EventLine::Left(gone) => {
            labelled("left", Role::Warn, &format!("{} ({})", group.short_member_name(&gone.who), gone.why))
        }
        EventLine::Note(note) => Line::styled(head(note, usize::from(room)), look.style(Role::Muted)),
        EventLine::Moved(moved) => {
            let gap = names.saturating_sub(text::width(partition)) + 2;
            let each = usize::from(room).saturating_sub(names + 5) / 2;
            let [from, to] = member::owners(group, moved)
                .map(|name| name.map_or_else(|| "unassigned".to_owned(), |name| look.name(&name, each)));
            Line::from(vec![
                Span::raw(format!("{partition}{}", " ".repeat(gap))),
                Span::raw(format!("{from} {} {to}", look.glyphs().to)),
            ])
        }
    };
    canvas.line(x, area.y, room, &line);
}
