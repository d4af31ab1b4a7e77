//! The rebalances of a group: how far back they are known, how often they happen, and each with its time, duration,
//! cause and cost. An unfolded one shows who joined and left, and which partitions moved.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::health::rebalances::{CauseKind, Rebalance};
use crate::look::Look;
use crate::look::text;
use crate::look::theme::Role;
use crate::model::{GroupKind, Name};
use crate::monitor::view::GroupView;
use crate::tui::canvas::Canvas;
use crate::tui::layout;
use crate::tui::screens::group::headings;
use crate::tui::screens::page;
use crate::tui::state::State;
use crate::tui::state::columns::{Table, TableColumn};
use crate::tui::state::event_rows::{self, RebalanceColumn};
use crate::tui::widgets::bar::strip;
use crate::tui::widgets::table::{self, Column, Fit, cell};
use crate::wording::event::{self, Event, EventLine};
use crate::wording::figures::duration;
use crate::wording::member;
use crate::wording::rebalance;
use crate::wording::time;
use crate::wording::verdict;
use crate::wording::{cause, cost};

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
    let happened = event_rows::events_of_group(group);
    let visible = visible(state, &happened);
    let columns = columns(state, group, places.table.width).columns;
    table::head(canvas, places.table, &columns, state.columns.choosing);
    let names = visible.iter().map(|row| match &row.detail {
        Some(EventLine::Moved(moved)) => text::width(&moved.topic.safe()) + 1 + moved.partition.to_string().len(),
        _ => 0,
    });
    let names = names.max().unwrap_or(0).min(usize::from(area.width / 2)) as u16;
    for (Row { event, detail, selected }, y) in visible.iter().zip(places.table.y + 1..places.table.bottom()) {
        let row = Rect { y, height: 1, ..area };
        match detail {
            None => {
                let look = canvas.look;
                table::row(canvas, (area.x, y), &columns, |id, width| content(look, event, id, width, state));
            }
            Some(detail) => unfolded(canvas, row, group, detail, names),
        }
        table::mark(canvas, row, &columns, &RebalanceColumn::Time, (*selected, state.is_fresh()));
    }
    page::selected(canvas, places.below, state);
}

/// The widths that the rows on screen need, by the names of columns.
pub(super) fn needed(state: &State) -> Vec<(&'static str, u16)> {
    let Some(group) = state.open_group() else { return Vec::new() };
    let happened = event_rows::events_of_group(group);
    let visible = visible(state, &happened);
    let measured = [RebalanceColumn::Time, RebalanceColumn::Epochs, RebalanceColumn::Took, RebalanceColumn::Moved];
    let longest = |column: RebalanceColumn| {
        let widths = visible.iter().map(|row| content(&state.look, &row.event, column, u16::MAX, state).width());
        (column.spec().name, widths.max().unwrap_or(0).min(24) as u16)
    };
    measured.into_iter().map(longest).collect()
}

/// A row on screen: an event, or a line of its details.
struct Row<'a> {
    event: Event<'a>,
    detail: Option<EventLine<'a>>,
    selected: bool,
}

fn visible<'a>(state: &State, happened: &[Event<'a>]) -> Vec<Row<'a>> {
    let mut rows = Vec::new();
    // The lines of an event follow each other, so its details are built only once.
    let mut known: Option<(usize, Vec<EventLine<'a>>)> = None;
    for ((_, line), place, selected) in state.rebalances.visible() {
        let Some(event) = happened.get(place) else { continue };
        let mut detail = None;
        if let Some(line) = line.checked_sub(1) {
            if known.as_ref().is_none_or(|(of, _)| *of != place) {
                known = Some((place, event.details()));
            }
            detail = known.as_ref().and_then(|(_, details)| details.get(line).cloned());
            if detail.is_none() {
                continue;
            }
        }
        rows.push(Row { event: *event, detail, selected });
    }
    rows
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
    let name = look.name(&group.id, usize::from(area.width / 3).max(16));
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

/// The least width of the causes in a table of this width. Other columns give way to them.
pub(super) fn cause_width(table: u16) -> u16 {
    table.saturating_sub(31).clamp(14, 48)
}

/// What happened to a group, in at most `width` cells.
pub(super) fn what(state: &State, event: &Event<'_>, width: usize) -> String {
    let look = &state.look;
    let what = match (event, state.view.group(event.group())) {
        (Event::Rebalance(_, rebalance), Some(group)) => {
            cause::fitted(group, &rebalance.causes, &rebalance.beside, width, look)
        }
        (Event::Ongoing(_, ongoing), Some(group)) => {
            let prefix = "rebalancing; ";
            match cause::of_ongoing(group, ongoing, width.saturating_sub(prefix.len()), look) {
                why if why.is_empty() => event::what(event),
                why => format!("{prefix}{why}"),
            }
        }
        _ => event::what(event),
    };
    text::head(&look.text(&what), width, look.glyphs().ellipsis).into_owned()
}

pub(super) fn columns(state: &State, group: &GroupView, width: u16) -> Fit<RebalanceColumn> {
    let needs = |column: RebalanceColumn| state.widths.of(Table::Rebalances, column.spec().name);
    let column = |id, width| Column::new(id, state.rebalance_sort, width);
    let epochs = rebalance::epochs_title(&group.kind);
    let epochs = if width < 100 && epochs == "GENERATION" { "GENER." } else { epochs };
    let title = time::title(&state.look, state.wall());
    let ranked = vec![
        column(RebalanceColumn::Time, needs(RebalanceColumn::Time).max(title.len() as u16 + 1)).titled(title).stays(),
        column(RebalanceColumn::Why, width).or(cause_width(width)),
        column(RebalanceColumn::Took, needs(RebalanceColumn::Took).max(5)).right(),
        column(RebalanceColumn::Moved, needs(RebalanceColumn::Moved).max(6)),
        column(RebalanceColumn::Epochs, needs(RebalanceColumn::Epochs).max(epochs.len() as u16 + 1)).titled(epochs),
    ];
    table::fit(ranked, Table::Rebalances, &state.columns, width)
}

fn content(look: &Look, event: &Event<'_>, id: RebalanceColumn, width: u16, state: &State) -> Line<'static> {
    let plain = Style::new();
    let muted = look.style(Role::Muted);
    match (id, event) {
        (RebalanceColumn::Time, _) => match event.wall() {
            Some(wall) => cell(look.zone.time(wall, state.wall()), plain),
            None => cell("now", look.style(Role::Warn)),
        },
        (RebalanceColumn::Epochs, Event::Rebalance(_, rebalance)) => {
            cell(rebalance::epochs(rebalance.from, rebalance.to, look), muted)
        }
        (RebalanceColumn::Epochs, Event::Ongoing(_, ongoing)) => {
            cell(rebalance::epochs(ongoing.from, ongoing.to, look), muted)
        }
        (RebalanceColumn::Took, Event::Rebalance(_, rebalance)) => cell(rebalance::took(rebalance.took, look), plain),
        (RebalanceColumn::Took, Event::Ongoing(_, ongoing)) => {
            let least = if ongoing.at_least { look.glyphs().at_least } else { "" };
            cell(format!("{least}{}", duration(ongoing.lasting)), look.style(Role::Warn))
        }
        (RebalanceColumn::Moved, Event::Rebalance(_, rebalance)) => cell(rebalance::moved(rebalance), plain),
        (RebalanceColumn::Epochs | RebalanceColumn::Took, Event::Other(_)) | (RebalanceColumn::Moved, _) => {
            cell("", plain)
        }
        (RebalanceColumn::Why, _) => cell(what(state, event, usize::from(width)), style(look, event)),
    }
}

/// Ongoing rebalances, and those that lost a member, stand out. Events that are not rebalances have another colour.
fn style(look: &Look, event: &Event<'_>) -> Style {
    let went = |rebalance: &Rebalance| {
        rebalance.causes.iter().any(|cause| matches!(cause.kind, CauseKind::Left { .. } | CauseKind::StaticExpired(_)))
    };
    match event {
        Event::Ongoing(..) => look.style(Role::Warn),
        Event::Rebalance(_, rebalance) if went(rebalance) => look.style(Role::Warn),
        Event::Rebalance(..) => Style::new(),
        Event::Other(_) => look.style(Role::Accent),
    }
}

fn unfolded(canvas: &mut Canvas<'_>, area: Rect, group: &GroupView, detail: &EventLine<'_>, names: u16) {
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
        EventLine::Note(note) => cell(head(note, usize::from(room)), look.style(Role::Muted)),
        EventLine::Moved(moved) => {
            let number = format!("-{}", moved.partition);
            let topic = look.name(&moved.topic, usize::from(names).saturating_sub(number.len()));
            let partition = format!("{topic}{number}");
            let gap = usize::from(names).saturating_sub(text::width(&partition)) + 2;
            let each = usize::from(room).saturating_sub(usize::from(names) + 5) / 2;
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
