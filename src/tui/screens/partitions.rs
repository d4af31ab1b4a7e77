//! The partitions of a group: commit, log end offset, lag with its state, current owner and planned owner.

use ratatui::layout::Rect;
use ratatui::style::Style;

use crate::look::Look;
use crate::look::text;
use crate::look::theme::Role;
use crate::model::GroupKind;
use crate::monitor::view::{GroupView, PartitionView};
use crate::tui::canvas::Canvas;
use crate::tui::state::columns::{Table, TableColumn};
use crate::tui::state::rows::partitions::PartitionColumn;
use crate::tui::state::{Focus, State};
use crate::tui::widgets::table::{self, Column, Fit, cell};
use crate::wording::figures::rate;
use crate::wording::member;
use crate::wording::plan_effect::shown_plan;
use crate::wording::verdict::{self, WORD, lag_role, unusual_state};

/// The least width with a column for the state. On a narrower screen, an unusual state replaces the lag.
const WITH_STATE: u16 = 99;
/// The least width with room for the verdict's word.
const WITH_WORD: u16 = 119;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    if area.height == 0 {
        return;
    }
    let columns = columns(state, group, area.width).columns;
    let focused = state.focused() == Focus::Partitions;
    table::head(canvas, area, &columns, focused && state.columns.choosing);
    let own_column = columns.iter().any(|fitted| fitted.column.id == PartitionColumn::State);
    let fresh = state.is_fresh_group(group);
    let shared = group.kind == GroupKind::Share;
    for (row, (_, place, selected)) in state.partitions.visible().enumerate() {
        let Some(partition) = group.partitions.get(place) else { continue };
        let y = area.y + 1 + row as u16;
        if y >= area.bottom() {
            break;
        }
        let look = canvas.look;
        let planned = group.planned_owner(place);
        let moved = planned != partition.owner;
        let words = unusual_state(partition, state.view.now);
        let shown = verdict::shown(&partition.judgement, fresh);
        let style = lag_role(&partition.lag).map_or_else(Style::new, |role| look.style(role));
        let offset = |offset: Option<i64>| {
            cell(offset.map_or_else(|| "-".to_owned(), |offset| offset.to_string()), Style::new())
        };
        let owner = |owner: Option<usize>, width: u16| {
            member::label_at(group, owner).map_or_else(|| "-".to_owned(), |label| look.name(&label, usize::from(width)))
        };
        table::row(canvas, (area.x, y), &columns, |id, width| match id {
            PartitionColumn::Verdict => cell(shown.words(width), look.style(shown.role())),
            PartitionColumn::Partition => cell(name(look, partition, usize::from(width)), Style::new()),
            PartitionColumn::Commit if shared => offset(partition.share.and_then(|share| share.start)),
            PartitionColumn::Commit => offset(partition.commit),
            PartitionColumn::End => offset(partition.end),
            PartitionColumn::Lag => match verdict::lag(partition, look) {
                Some(lag) if own_column || lag_role(&partition.lag).is_none() => cell(lag, Style::new()),
                None if own_column => cell("-", Style::new()),
                _ => cell(words.clone(), style),
            },
            PartitionColumn::State => cell(words.clone(), style),
            PartitionColumn::Behind => {
                cell(verdict::behind(partition.time_lag, partition.lag.records().is_some(), look), Style::new())
            }
            PartitionColumn::In => cell(rate(partition.rates.written), Style::new()),
            PartitionColumn::Out => cell(rate(partition.rates.consumed), Style::new()),
            PartitionColumn::Leader => {
                cell(partition.leader.map_or_else(|| "-".to_owned(), |leader| leader.to_string()), Style::new())
            }
            PartitionColumn::Owner if shared => cell(holders(group, place, look, usize::from(width)), Style::new()),
            PartitionColumn::Owner => cell(owner(partition.owner, width), Style::new()),
            PartitionColumn::Planned if moved => cell(
                format!("{} {}", look.glyphs().to, owner(planned, width.saturating_sub(3))),
                look.style(Role::Accent),
            ),
            PartitionColumn::Planned => cell("=", look.style(Role::Muted)),
        });
        let row = Rect { y, height: 1, ..area };
        table::mark(canvas, row, &columns, &PartitionColumn::Partition, (selected && focused, fresh));
    }
    if state.partitions.is_empty() {
        let below = Rect { y: area.y + 1, height: area.height - 1, ..area };
        let filter = &state.partitions.filter;
        let nothing = if filter.is_empty() { "No partitions.".to_owned() } else { filter.nothing("partition") };
        canvas.paragraph(below, &nothing, canvas.look.style(Role::Muted));
    }
}

/// The members that hold a partition of a share group. There may be several.
fn holders(group: &GroupView, place: usize, look: &Look, room: usize) -> String {
    let mut holders =
        group.members.iter().filter(|member| member.partitions.iter().flatten().any(|held| *held == place));
    let Some(first) = holders.next() else { return "-".to_owned() };
    let more = match holders.count() {
        0 => String::new(),
        more => format!(" +{more}"),
    };
    format!("{}{more}", look.name(&first.name(), room.saturating_sub(more.len())))
}

/// The partition's name. A long topic is shortened in the middle, the number never.
fn name(look: &Look, partition: &PartitionView, room: usize) -> String {
    let number = format!("-{}", partition.partition);
    let topic = look.name(&partition.topic, room.saturating_sub(number.len()));
    format!("{topic}{number}")
}

/// The columns whose width depends on their cells.
const MEASURED: [PartitionColumn; 7] = [
    PartitionColumn::Partition,
    PartitionColumn::Commit,
    PartitionColumn::End,
    PartitionColumn::Lag,
    PartitionColumn::State,
    PartitionColumn::Owner,
    PartitionColumn::Planned,
];

/// The widths that the rows on screen need, by the names of columns.
pub(super) fn needed(state: &State, group: &GroupView) -> Vec<(&'static str, u16)> {
    let shared = group.kind == GroupKind::Share;
    let digits = |offset: Option<i64>| offset.map_or(1, |offset| offset.to_string().len());
    let owner = |owner: Option<usize>| member::label_at(group, owner).map_or(1, |label| text::width(&label.safe()));
    let width = |place: usize, partition: &PartitionView, column: PartitionColumn| match column {
        PartitionColumn::Partition => text::width(&partition.topic.safe()) + 1 + partition.partition.to_string().len(),
        PartitionColumn::Commit if shared => digits(partition.share.and_then(|share| share.start)),
        PartitionColumn::Commit => digits(partition.commit),
        PartitionColumn::End => digits(partition.end),
        PartitionColumn::Lag => verdict::lag(partition, &state.look).map_or(1, |lag| text::width(&lag)),
        PartitionColumn::State => unusual_state(partition, state.view.now).len(),
        // Several members of a share group may hold the partition.
        PartitionColumn::Owner => owner(partition.owner) + if shared { 3 } else { 0 },
        PartitionColumn::Planned => owner(group.planned_owner(place)) + 3,
        _ => 0,
    };
    let visible = || state.partitions.visible().filter_map(|(_, place, _)| Some((place, group.partitions.get(place)?)));
    let longest = |column: PartitionColumn| {
        let longest = visible().map(|(place, partition)| width(place, partition, column)).max().unwrap_or(0);
        (column.spec().name, longest.min(60) as u16)
    };
    MEASURED.map(longest).to_vec()
}

pub(super) fn columns(state: &State, group: &GroupView, width: u16) -> Fit<PartitionColumn> {
    let needs = |column: PartitionColumn| state.widths.of(Table::Partitions, column.spec().name);
    let column = |id, width| Column::new(id, state.partition_sort, width);
    let shared = group.kind == GroupKind::Share;
    let verdict = column(PartitionColumn::Verdict, if width >= WITH_WORD { 2 + WORD } else { 1 }).stays();
    let verdict = if width >= WITH_WORD { verdict } else { verdict.titled("") };
    let own_column =
        (width >= WITH_STATE && needs(PartitionColumn::State) > 0) || state.columns.of(Table::Partitions).is_some();
    let words = needs(PartitionColumn::State).clamp(6, 24);
    // Without a column for the state, an unusual one takes the place of the lag.
    let lag = if own_column { needs(PartitionColumn::Lag) } else { needs(PartitionColumn::Lag).max(words) };
    let lag = lag.clamp(if shared { 8 } else { 6 }, 24);
    let ranked = [
        Some(verdict),
        Some(column(PartitionColumn::Partition, needs(PartitionColumn::Partition).max(10)).or(16).stays()),
        Some(column(PartitionColumn::Lag, lag).right().titled(if shared { "BACKLOG" } else { "LAG" })),
        own_column.then(|| column(PartitionColumn::State, words)),
        Some(column(PartitionColumn::Owner, needs(PartitionColumn::Owner).clamp(4, 44)).or(if width < 79 {
            10
        } else {
            20
        })),
        shown_plan(group).is_some().then(|| {
            column(PartitionColumn::Planned, needs(PartitionColumn::Planned).clamp(5, 47)).or(if width < 79 {
                10
            } else {
                23
            })
        }),
        Some(column(PartitionColumn::Commit, needs(PartitionColumn::Commit).clamp(7, 20)).right().titled(if shared {
            "START"
        } else {
            "COMMIT"
        })),
        Some(column(PartitionColumn::End, needs(PartitionColumn::End).clamp(6, 20)).right()),
        (!shared).then(|| column(PartitionColumn::Behind, 8).right()),
        (!shared).then(|| column(PartitionColumn::In, 5).right()),
        (!shared).then(|| column(PartitionColumn::Out, 5).right()),
        Some(column(PartitionColumn::Leader, 6).right()),
    ];
    table::fit(ranked.into_iter().flatten().collect(), Table::Partitions, &state.columns, width)
}
