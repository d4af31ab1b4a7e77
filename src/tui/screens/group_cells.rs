//! The columns of a table of groups, and what their cells say. Both the list of groups and the groups of a topic, a host
//! or a broker are such tables.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::health::{Direction, Drain, Severity, TimeLag, Verdict};
use crate::look::Look;
use crate::look::text;
use crate::look::theme::Role;
use crate::model::{GroupKind, GroupState};
use crate::monitor::view::GroupView;
use crate::tui::canvas::Canvas;
use crate::tui::screens::found;
use crate::tui::state::columns::{Table, TableColumn};
use crate::tui::state::filter::Field;
use crate::tui::state::rows::groups::GroupColumn;
use crate::tui::state::{Focus, State};
use crate::tui::widgets::bar::spark;
use crate::tui::widgets::table::{self, Column, Fit, cell};
use crate::wording::figures::{drain, rate, ratio};
use crate::wording::plan_effect::{self, PlanEffect};
use crate::wording::rebalance;
use crate::wording::verdict::{self, WORD};

/// The least width with room for the verdict's word.
const WITH_WORD: u16 = 59;
/// The greatest width of a name.
const NAME: u16 = 60;
/// The least and the greatest width of the trend: an arrow and a sparkline.
const TREND: (u16, u16) = (9, 13);

/// The sparkline of a healthy group is full at this many seconds of input, so that records in flight look flat.
const QUIET_SCALE_SECONDS: f64 = 60.0;

/// The columns whose width depends on their cells.
const MEASURED: [GroupColumn; 7] = [
    GroupColumn::Group,
    GroupColumn::Lag,
    GroupColumn::NotInLag,
    GroupColumn::Members,
    GroupColumn::Rebalances,
    GroupColumn::Plan,
    GroupColumn::Type,
];

/// The widths that these groups need, by the names of columns.
pub(super) fn needed<'a>(state: &State, groups: impl Iterator<Item = &'a GroupView>) -> Vec<(&'static str, u16)> {
    let mut needed = MEASURED.map(|column| (column.spec().name, 0)).to_vec();
    for group in groups {
        for (column, (_, width)) in MEASURED.into_iter().zip(&mut needed) {
            let cell = content(state, group, column, u16::MAX, true);
            *width = cell.width().min(usize::from(NAME)).max(usize::from(*width)) as u16;
        }
    }
    needed
}

/// The columns that fit into `width`.
pub(super) fn columns(state: &State, width: u16) -> Fit<GroupColumn> {
    let needs = |column: GroupColumn| state.widths.of(Table::Groups, column.spec().name);
    let column = |id, width| Column::new(id, state.group_sort, width);
    let verdict = column(GroupColumn::Verdict, if width < WITH_WORD { 1 } else { 2 + WORD }).stays();
    let verdict = if width < WITH_WORD { verdict.titled("") } else { verdict };
    let name = needs(GroupColumn::Group).max(5);
    let by_lag = state.view.assignor.column();
    let plan = needs(GroupColumn::Plan).clamp(9, 24).max(by_lag.len() as u16);
    // The most important columns first. The last ones are dropped first.
    let ranked = [
        Some(verdict),
        Some(column(GroupColumn::Group, name).or(18).stays()),
        Some(column(GroupColumn::Lag, needs(GroupColumn::Lag).clamp(6, 8)).right()),
        Some(column(GroupColumn::Trend, TREND.1).or(TREND.0)),
        Some(column(GroupColumn::Behind, 8).right()),
        Some(column(GroupColumn::Members, needs(GroupColumn::Members).clamp(8, 18))),
        Some(column(GroupColumn::Rebalances, needs(GroupColumn::Rebalances).clamp(8, 14))),
        Some(column(GroupColumn::Drains, 7).right()),
        Some(column(GroupColumn::Plan, plan).or(9.max(by_lag.len() as u16)).titled(by_lag)),
        Some(column(GroupColumn::Since, 6)),
        Some(column(GroupColumn::In, 5).right()),
        Some(column(GroupColumn::Out, 5).right()),
        Some(needs(GroupColumn::NotInLag)).filter(|width| *width > 0).map(|width| {
            let width = width.max(10);
            column(GroupColumn::NotInLag, width).or(12)
        }),
        Some(column(GroupColumn::State, 11)),
        Some(column(GroupColumn::Type, needs(GroupColumn::Type).clamp(8, 16)).or(9)),
        Some(column(GroupColumn::Skew, 5).right()),
        Some(column(GroupColumn::Assignor, 18).or(10)),
        // MEMBERS has the same figure, so this column is there only for those who choose it.
        state.columns.of(Table::Groups).map(|_| column(GroupColumn::Idle, 4).right()),
    ];
    table::fit(ranked.into_iter().flatten().collect(), Table::Groups, &state.columns, width)
}

/// Draws the titles, and below them a row for each of these groups.
pub(super) fn draw<'a>(
    canvas: &mut Canvas<'_>,
    area: Rect,
    state: &State,
    groups: impl Iterator<Item = (&'a GroupView, bool)>,
) {
    let columns = columns(state, area.width).columns;
    table::head(canvas, area, &columns, state.columns.choosing && state.focused() == Focus::Groups);
    for ((group, selected), y) in groups.zip(area.y + 1..area.bottom()) {
        let fresh = state.is_fresh_group(group);
        table::row(canvas, (area.x, y), &columns, |id, width| content(state, group, id, width, fresh));
        table::mark(canvas, Rect { y, height: 1, ..area }, &columns, &GroupColumn::Group, (selected, fresh));
    }
}

fn content(state: &State, group: &GroupView, id: GroupColumn, width: u16, fresh: bool) -> Line<'static> {
    let look = &state.look;
    let plain = Style::new();
    let muted = look.style(Role::Muted);
    let room = usize::from(width);
    match id {
        GroupColumn::Verdict => {
            let shown = verdict::shown(&group.judgement, fresh);
            cell(shown.words(width), look.style(shown.role()))
        }
        GroupColumn::Since => cell(since(state, group), muted),
        GroupColumn::Group => name(state, group, room),
        GroupColumn::Type => cell(kind(look, &group.kind, room), plain),
        GroupColumn::State => {
            let style = match group.state {
                GroupState::Stable => plain,
                GroupState::Empty | GroupState::Dead | GroupState::Unknown => muted,
                _ => look.style(Role::Warn),
            };
            cell(short_state(group.state), style)
        }
        GroupColumn::Members => members(look, group),
        GroupColumn::Idle => cell(group.idle.to_string(), if group.idle == 0 { muted } else { idle(look, group).1 }),
        GroupColumn::Lag => cell(lag(look, group), plain),
        GroupColumn::Behind => {
            let style = if group.time_lag == TimeLag::Unknown { muted } else { plain };
            cell(verdict::group_behind(group, look), style)
        }
        GroupColumn::Trend => trend(look, group, room),
        GroupColumn::NotInLag => {
            let besides = verdict::besides(&group.totals);
            cell(text::head(&besides, room, look.glyphs().ellipsis).into_owned(), look.style(Role::Accent))
        }
        GroupColumn::Rebalances => rebalances(state, group),
        GroupColumn::Drains => drains(look, group),
        GroupColumn::Skew => cell(ratio(group.skew()), plain),
        GroupColumn::Assignor => match &group.assignor {
            Some(assignor) => cell(look.name(assignor, room), plain),
            None => cell("-", muted),
        },
        GroupColumn::In => cell(rate(group.rates.written), plain),
        GroupColumn::Out => cell(rate(group.rates.consumed), plain),
        GroupColumn::Plan => plan(look, group, room),
    }
}

/// The name, with the mark of the user and what the filter has matched.
fn name(state: &State, group: &GroupView, room: usize) -> Line<'static> {
    let look = &state.look;
    let mark = if state.marked.contains(&group.id) { "+" } else { "" };
    let name = format!("{mark}{}", look.name(&group.id, room.saturating_sub(mark.len())));
    let style = if mark.is_empty() { Style::new() } else { look.style(Role::Accent) };
    found(look, &state.groups.filter, Field::Group, name, style)
}

/// The time since which the verdict holds, such as `03:04`, with `≤` if it may have held for longer.
fn since(state: &State, group: &GroupView) -> String {
    let since = group.standing.since().and_then(|(at, or_earlier)| Some((state.view.wall(at)?, or_earlier)));
    since.map_or_else(String::new, |(wall, or_earlier)| {
        let bound = if or_earlier { state.look.glyphs().at_most } else { "" };
        format!("{bound}{}", state.look.zone.minute(wall, state.wall()))
    })
}

/// The effect of the group's plan.
fn plan(look: &Look, group: &GroupView, room: usize) -> Line<'static> {
    let muted = look.style(Role::Muted);
    let has_backlog = group.drains.is_some_and(|drains| matches!(drains.group.drain, Drain::In(_) | Drain::Never));
    if verdict::is_quiet(group) && !has_backlog {
        return cell("-", muted);
    }
    match (verdict::needs(&group.kind), plan_effect::plan_effect(group, look)) {
        (Some(needs), _) => cell(if needs.len() > room { "needs READ" } else { needs }, muted),
        // Moving partitions of a healthy group helps nobody.
        (None, Some(effect @ PlanEffect::Gain { .. })) if group.judgement.severity < Severity::Ok => {
            cell(effect.words(room, look), look.style(Role::Accent))
        }

        (None, Some(effect)) => cell(effect.words(room, look), muted),
        (None, None) => cell("-", muted),
    }
}

/// The sum of the known lags. `≥` or `+` means that some partitions are missing from it. `*` marks the backlog of a
/// share group. Every row has a cell for such a sign, so that the digits are aligned.
fn lag(look: &Look, group: &GroupView) -> String {
    let totals = &group.totals;
    let more = match totals.exceptions().is_empty() {
        _ if totals.was_behind().is_some() => "",
        _ if totals.shared > 0 => "*",
        false if totals.has_known() && !totals.at_least() => "+",
        _ => " ",
    };
    format!("{}{more}", verdict::total(totals, look))
}

fn members(look: &Look, group: &GroupView) -> Line<'static> {
    if group.described_at.is_none() || verdict::needs(&group.kind).is_some() {
        return cell("  -", look.style(Role::Muted));
    }
    // The column before this one has its figures on the right.
    let all = Span::raw(format!("{:>3}", group.members.len()));
    if group.idle == 0 {
        return Line::from(all);
    }
    let (words, style) = idle(look, group);
    Line::from(vec![all, Span::styled(format!(" {words}"), style)])
}

/// The number of idle members. They are a warning while partitions wait elsewhere.
fn idle(look: &Look, group: &GroupView) -> (String, Style) {
    if group.judgement.severity <= Severity::Warn {
        (format!("! {} idle", group.idle), look.style(Role::Warn))
    } else {
        (format!("({} idle)", group.idle), look.style(Role::Accent))
    }
}

/// The rebalances of the last hour. `HASH` or, without a group hash, `META` marks an unseen metadata change.
fn rebalances(state: &State, group: &GroupView) -> Line<'static> {
    let look = &state.look;
    let style = match group.rebalances.frequency.storm.is_some() {
        true => look.style(Role::Warn).add_modifier(Modifier::BOLD),
        false if group.rebalances.frequency.per_hour == 0 => look.style(Role::Muted),
        false => Style::new(),
    };
    let mut spans = vec![Span::styled(rebalance::per_hour(group, look), style)];
    if state.has_metadata_news(group) {
        let mark = if group.stored_hash.is_some() { " HASH" } else { " META" };
        spans.push(Span::styled(mark, look.style(Role::Accent).add_modifier(Modifier::BOLD)));
    }
    Line::from(spans)
}

/// The time until the lag is gone at the current rates.
fn drains(look: &Look, group: &GroupView) -> Line<'static> {
    let stopped = group.judgement.verdict == Verdict::Stopped;
    match group.drains {
        None if stopped => cell("stopped", look.style(Role::Warn)),
        None => cell("-", look.style(Role::Muted)),
        Some(drains) => match drains.group.drain {
            Drain::Done => cell("-", look.style(Role::Muted)),
            Drain::Unknown | Drain::None(_) if verdict::is_quiet(group) => cell("?", look.style(Role::Muted)),
            Drain::Unknown => cell("?", look.style(Role::Unknown)),
            Drain::None(_) => cell(drain(drains.group), look.style(Role::Unknown)),
            // Red is only for groups that need someone to act.
            Drain::Never if group.judgement.severity <= Severity::Warn => {
                cell(drain(drains.group), look.style(Role::Critical))
            }
            Drain::Never => cell(drain(drains.group), look.style(Role::Accent)),
            Drain::In(_) => cell(drain(drains.group), Style::new()),
        },
    }
}

fn trend(look: &Look, group: &GroupView, room: usize) -> Line<'static> {
    let glyphs = look.glyphs();
    let lags: Vec<_> = group.lag_curve().collect();
    if verdict::is_quiet(group) {
        let top = group.rates.written.map_or(0.0, |rate| rate.per_second * QUIET_SCALE_SECONDS);
        let line = spark(&lags, top as u64, room.saturating_sub(1), glyphs);
        return cell(format!(" {line}"), look.style(Role::Muted));
    }
    let (arrow, role) = match group.direction {
        Direction::Rising => (glyphs.rising, Role::Warn),
        Direction::Falling => (glyphs.falling, Role::Ok),
        Direction::Flat | Direction::Unknown => (" ", Role::Muted),
    };
    let line = spark(&lags, 0, room.saturating_sub(1), glyphs);
    Line::from(vec![Span::styled(arrow, look.style(role)), Span::styled(line, look.style(Role::Chart))])
}

fn kind(look: &Look, kind: &GroupKind, room: usize) -> String {
    match kind {
        GroupKind::ShareOrStreams if room < 16 => "share/str".to_owned(),
        GroupKind::Other(protocol) => look.name(protocol, room),
        known => known.to_string(),
    }
}

/// Kafka's name of the state. The two long ones lose their `Rebalance`.
fn short_state(state: GroupState) -> &'static str {
    match state {
        GroupState::PreparingRebalance => "Preparing",
        GroupState::CompletingRebalance => "Completing",
        GroupState::Unknown => "?",
        other => other.name(),
    }
}
