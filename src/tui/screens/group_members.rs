//! The members of a group in two tables, aligned by member: the current assignment on the left, the plan on the right.
//! Both use the same scale for lag.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::health::Drain;
use crate::look::Look;
use crate::look::text;
use crate::look::theme::Role;
use crate::model::GroupKind;
use crate::monitor::view::{GroupView, MemberChange, MemberView, PlannedMember};
use crate::tui::canvas::Canvas;
use crate::tui::state::columns::{Spec, TableColumn};
use crate::tui::state::rows::members::MemberColumn;
use crate::tui::state::{Focus, State};
use crate::tui::widgets::bar::bar;
use crate::tui::widgets::table::{self, Fitted, cell};
use crate::wording::figures::{count, drain};
use crate::wording::member::{self, lag_now};
use crate::wording::plan_effect::{bystanders, is_bystander, no_gain, shown_plan};
use crate::wording::verdict::{self, WORD};

/// The columns of the current assignment, in screen order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Now {
    /// A glyph, with the word if there is room.
    Verdict,
    Member,
    Host,
    Partitions,
    Lag,
    Behind,
    Bar,
}

/// The columns of the planned assignment, in screen order.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Then {
    Bar,
    Lag,
    Partitions,
    Moves,
    Drains,
}

/// Both tables and the line between them.
struct Tables {
    now: Vec<Fitted<Now>>,
    then: Vec<Fitted<Then>>,
    /// The column of the line between the tables. Each table keeps one cell away from it.
    middle: u16,
    /// The column where the plan's table starts.
    then_x: u16,
    /// The width of a bar, or 0 if there is no room for bars.
    bar: u16,
    /// The lag that fills a bar.
    largest: u128,
}

/// The width of a lag.
const LAG: u16 = 7;
/// The width of the current and the planned drain time together.
const BOTH_DRAINS: u16 = 15;

/// Draws the members of a group whose partitions are known. Returns the column where the left table ends.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) -> u16 {
    let tables = Tables::of(area, group);
    head(canvas, area, state, group, &tables);
    rows(canvas, area, state, group, &tables);
    tables.middle
}

impl Tables {
    /// Computes the widths of both tables together. The bars share one scale, so they need the same width.
    fn of(area: Rect, group: &GroupView) -> Self {
        let width = area.width;
        let planned = group.plan().is_some();
        let (partitions, moves) = match width {
            0..59 => (0, if planned { 6 } else { 0 }),
            _ if !planned => (5, 0),
            59..99 => (4, 6),
            _ => (5, 8),
        };
        let host = if width >= 109 { 15 } else { 0 };
        let drains = match width {
            _ if !planned => 0,
            0..71 => 0,
            71..99 => 7,
            _ => BOTH_DRAINS,
        };
        let verdict = if width >= if planned { 139 } else { 79 } { 2 + WORD } else { 1 };
        let behind = if width >= if planned { 99 } else { 59 } { 8 } else { 0 };
        let gap = |column: u16| if column > 0 { column + 1 } else { 0 };
        let both = gap(partitions) + gap(LAG);
        let plan = if planned { 4 + both + gap(moves) + gap(drains) } else { 0 };
        let fixed = gap(verdict) + gap(host) + gap(behind) + both + plan;
        let rest = width.saturating_sub(fixed + 1);
        let longest = group.members.iter().map(|member| text::width(&member.name().safe())).max().unwrap_or(0);
        let longest = u16::try_from(longest).unwrap_or(u16::MAX).clamp(8, 44);
        let bars = if planned { 2 } else { 1 };
        let bar = match width {
            0..59 => 0,
            // A whole name matters more than a long bar.
            _ => (rest.saturating_sub(longest) / bars).max(rest / 8).min(48),
        };
        let name = rest.saturating_sub(bars * bar).min(if bar == 0 { rest } else { longest });
        let middle = area.x + gap(verdict) + name + 1 + gap(host) + gap(behind) + both + bar;
        let then_x = middle + 3;
        // The moves get the remaining width.
        let moves = area.right().saturating_sub(then_x + bar + 1 + both + gap(drains));
        let left = |id, width| Fitted::fixed(id, width, false);
        let right = |id, width| Fitted::fixed(id, width, true);
        let now = [
            Some(left(Now::Verdict, verdict)),
            Some(left(Now::Member, name)),
            (host > 0).then(|| left(Now::Host, host)),
            (partitions > 0).then(|| right(Now::Partitions, partitions)),
            Some(right(Now::Lag, LAG)),
            (behind > 0).then(|| right(Now::Behind, behind)),
            Some(left(Now::Bar, bar)),
        ];
        let then = [
            Some(Fitted::fixed(Then::Bar, bar, false)),
            Some(Fitted::fixed(Then::Lag, LAG, true)),
            (partitions > 0).then(|| Fitted::fixed(Then::Partitions, partitions, true)),
            Some(Fitted::fixed(Then::Moves, moves, false)),
            (drains > 0).then(|| Fitted::fixed(Then::Drains, drains, true)),
        ];
        Self {
            now: now.into_iter().flatten().collect(),
            then: then.into_iter().flatten().collect(),
            middle,
            then_x,
            bar,
            largest: member::largest(group),
        }
    }

    /// Start and width of a text that replaces the column `first` and all columns after it.
    fn now_from(&self, x: u16, first: Now) -> (u16, u16) {
        let before = self.now.iter().filter(|fitted| fitted.column.id < first);
        let start = x + before.map(|fitted| fitted.width + 1).sum::<u16>();
        (start, self.middle.saturating_sub(start))
    }

    fn line(&self, canvas: &mut Canvas<'_>, y: u16) {
        let look = canvas.look;
        canvas.put(self.middle + 1, y, 1, look.glyphs().vertical, look.style(Role::Border));
    }
}

impl Now {
    /// What rows are sorted by in this column.
    fn sorts(self) -> Option<MemberColumn> {
        match self {
            Self::Verdict => Some(MemberColumn::Verdict),
            Self::Member => Some(MemberColumn::Member),
            Self::Host => Some(MemberColumn::Host),
            Self::Partitions => Some(MemberColumn::Partitions),
            Self::Lag => Some(MemberColumn::Lag),
            Self::Behind => Some(MemberColumn::Behind),
            Self::Bar => None,
        }
    }
}

impl Then {
    /// What rows are sorted by in this column.
    fn sorts(self) -> Option<MemberColumn> {
        match self {
            Self::Bar => None,
            Self::Lag => Some(MemberColumn::PlannedLag),
            Self::Partitions => Some(MemberColumn::PlannedPartitions),
            Self::Moves => Some(MemberColumn::Moves),
            Self::Drains => Some(MemberColumn::Drains),
        }
    }
}

/// The column at a position of the screen.
pub(super) fn column_at(area: Rect, group: &GroupView, x: u16) -> Option<MemberColumn> {
    fn within<C: Copy>(columns: &[Fitted<C>], start: u16, x: u16) -> Option<C> {
        let mut end = start;
        let mut ends = columns.iter().map(|fitted| {
            end += fitted.width + 1;
            (fitted.column.id, end)
        });
        ends.find(|(_, end)| x < *end).map(|(id, _)| id)
    }
    let tables = Tables::of(area, group);
    if x < tables.then_x {
        return within(&tables.now, area.x, x)?.sorts();
    }
    within(&tables.then, tables.then_x, x)?.sorts()
}

/// Draws the titles of one of the tables.
fn titles<C: Copy>(
    canvas: &mut Canvas<'_>,
    (x, y): (u16, u16),
    columns: &[Fitted<C>],
    state: &State,
    sorts: impl Fn(C) -> Option<MemberColumn>,
) {
    let choosing = state.columns.choosing && state.focused() == Focus::Members;
    let mut x = x;
    for Fitted { column, width } in columns {
        if let Some(by) = sorts(column.id).filter(|_| *width > 1) {
            let Spec { title, letter, .. } = by.spec();
            // Figures of lag end one cell before their column does.
            let width = if title == "LAG" { width - 1 } else { *width };
            let sorted = state.member_sort.mark(by);
            table::title_at(canvas, (x, y, width), title, (sorted, column.right), choosing.then_some(letter));
        }
        x += width + 1;
    }
}

fn head(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView, tables: &Tables) {
    let look = canvas.look;
    let bold = Style::new().add_modifier(Modifier::BOLD);
    titles(canvas, (area.x, area.y), &tables.now, state, Now::sorts);
    let bar = tables.bar;
    let named = group.assignor.iter().map(|assignor| format!("NOW {}", look.full(assignor)));
    let now = text::first_fitting(named.chain(["NOW".to_owned()]), usize::from(bar));
    canvas.put_right(tables.middle - bar, area.y, bar, &now, bold);
    let Some(plan) = group.plan() else { return };
    tables.line(canvas, area.y);
    if shown_plan(group).is_none() {
        let room = area.right().saturating_sub(tables.then_x);
        let words = text::first_fitting(no_gain(group).map(str::to_owned), usize::from(room));
        canvas.put(tables.then_x, area.y, room, &words, look.style(Role::Muted));
        return;
    }
    // `LAG` does not fill its column. The rest of the column is free for the name, which matters more than other titles.
    let (name, room) = (crate::wording::plan::name(plan), usize::from((bar + LAG).saturating_sub(3)));
    let name = if text::width(&name) + 5 < room { format!("THEN {name}") } else { name };
    let (mut x, mut columns) = (tables.then_x, &tables.then[..]);
    let end = tables.then_x + text::width(&name) as u16;
    while let Some((first, rest)) = columns.split_first().filter(|_| x <= end && text::width(&name) >= room) {
        (x, columns) = (x + first.width + 1, rest);
    }
    titles(canvas, (x, area.y), columns, state, Then::sorts);
    canvas.put(tables.then_x, area.y, area.right().saturating_sub(tables.then_x), &name, bold);
}

fn rows(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView, tables: &Tables) {
    let fresh = state.is_fresh_group(group);
    let focused = state.focused() == Focus::Members;
    for (row, (_, place, selected)) in state.members.visible().enumerate() {
        let Some(member) = group.members.get(place) else { continue };
        let y = area.y + 1 + row as u16;
        if y >= area.bottom() {
            break;
        }
        now(canvas, (area.x, y), group, (member, place), tables, fresh);
        if let Some(planned) = shown_plan(group).and_then(|plan| plan.members.get(place)) {
            then(canvas, y, member, planned, tables);
        } else if group.plan().is_some() {
            tables.line(canvas, y);
        }
        let row = Rect { y, height: 1, ..area };
        table::mark(canvas, row, &tables.now, &Now::Member, (selected && focused, fresh));
    }
    if let Some(y) = more(canvas, area, state, group) {
        tables.line(canvas, y);
    }
    if state.members.is_empty() {
        let below = Rect { y: area.y + 1, height: area.height.saturating_sub(1), ..area };
        canvas.paragraph(below, &state.members.filter.nothing("member"), canvas.look.style(Role::Muted));
    }
}

/// Counts the members that do not fit, below the others. Returns the row of that line, if there is one.
fn more(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) -> Option<u16> {
    let shown = state.members.visible().count();
    let y = area.y + 1 + shown as u16;
    if shown == 0 || shown == state.members.len() || y >= area.bottom() {
        return None;
    }
    let involved = state.members.visible().filter(|(_, place, _)| !is_bystander(group, *place)).count();
    let hides_bystanders = shown_plan(group).is_some() && involved + bystanders(group) == group.members.len();
    let more = format!("+{} more{}", state.members.len() - shown, if hides_bystanders { ", no backlog" } else { "" });
    canvas.put(area.x + 2, y, area.width, &more, canvas.look.style(Role::Muted));
    Some(y)
}

/// A text that replaces a member's figures, and the first column that it replaces.
fn instead(look: &Look, group: &GroupView, member: &MemberView, place: usize) -> Option<(Now, String, Style)> {
    if place >= group.members_now() {
        return Some((Now::Host, "NEW".to_owned(), look.style(Role::Accent)));
    }
    if let Some(reason) = member::idle(member) {
        return Some((Now::Partitions, format!("IDLE {reason}"), look.style(Role::Accent)));
    }
    let unknown = || (Now::Partitions, member::unreadable(member), look.style(Role::Unknown));
    member.partitions.is_none().then(unknown)
}

fn now(
    canvas: &mut Canvas<'_>,
    (x, y): (u16, u16),
    group: &GroupView,
    (member, place): (&MemberView, usize),
    tables: &Tables,
    fresh: bool,
) {
    let look = canvas.look;
    let shown = verdict::shown(&member.judgement, fresh);
    let is_new = place >= group.members_now();
    let style = if is_new || member::idle(member).is_some() { look.style(Role::Accent) } else { Style::new() };
    let lag = lag_now(group, member, place);
    // Several members of a share group may read the same partition, so its backlog belongs to none of them.
    let shared = group.kind == GroupKind::Share;
    let instead = instead(look, group, member, place);
    let first = instead.as_ref().map(|(first, ..)| *first);
    table::row(canvas, (x, y), &tables.now, |id, width| match id {
        id if first.is_some_and(|first| id >= first) => cell("", style),
        Now::Verdict if is_new => cell("", style),
        Now::Verdict => cell(shown.words(width), look.style(shown.role())),
        Now::Member => cell(look.name(&member.name(), usize::from(width)), style),
        Now::Host => cell(look.name(&member::host(member), usize::from(width)), style),
        Now::Partitions => cell(member.partitions.as_ref().map_or(0, Vec::len).to_string(), style),
        Now::Lag if shared => cell("- ", style),
        Now::Lag => {
            let more = match member.totals.exceptions().is_empty() {
                true => " ",
                false if member.totals.at_least() => "",
                false => "+",
            };
            cell(format!("{}{}{more}", verdict::bound(&member.totals, look), count(lag)), style)
        }
        Now::Behind => cell(verdict::behind(member.time_lag, !shared && member.totals.has_known(), look), style),
        Now::Bar if member.is_quiet() => {
            cell(text::head("no writes", usize::from(width), look.glyphs().ellipsis), look.style(Role::Accent))
        }
        Now::Bar => {
            let role = if verdict::is_quiet(group) { Role::Muted } else { Role::Chart };
            cell(bar(lag, tables.largest, width, look.glyphs()), look.style(role))
        }
    });
    if let Some((first, words, style)) = instead {
        let (x, room) = tables.now_from(x, first);
        // The details have the reason, too.
        let is_cut = member.idle.is_some() && text::width(&words) > usize::from(room);
        let words = if is_cut { "IDLE" } else { &words };
        canvas.put(x, y, room, &text::head(words, usize::from(room), look.glyphs().ellipsis), style);
    }
}

fn then(canvas: &mut Canvas<'_>, y: u16, member: &MemberView, planned: &PlannedMember, tables: &Tables) {
    let look = canvas.look;
    let stays = planned.presence != MemberChange::Leaves;
    tables.line(canvas, y);
    table::row(canvas, (tables.then_x, y), &tables.then, |id, width| match id {
        Then::Moves => moves(look, planned),
        _ if !stays => cell("", Style::new()),
        Then::Bar if planned.partitions == 0 && width > 0 => cell("IDLE", look.style(Role::Accent)),
        Then::Bar => cell(bar(planned.lag, tables.largest, width, look.glyphs()), look.style(Role::Chart)),
        Then::Lag => cell(format!("{} ", count(planned.lag)), Style::new()),
        Then::Partitions => cell(planned.partitions.to_string(), Style::new()),
        Then::Drains => {
            let before = Some(member).filter(|_| planned.presence == MemberChange::Stays && width == BOTH_DRAINS);
            let then = drain(planned.drain);
            let words = match before.map(|member| drain(member.drain)) {
                Some(now) if now != then => format!("{now} {} {then}", look.glyphs().to),
                _ => then,
            };
            cell(words, drain_role(planned.drain.drain).map_or_else(Style::new, |role| look.style(role)))
        }
    });
    if !stays {
        canvas.put(tables.then_x, y, u16::MAX, "LEAVES", look.style(Role::Warn));
    }
}

/// The number of partitions that the plan gives to a member and takes from it.
fn moves(look: &Look, planned: &PlannedMember) -> Line<'static> {
    let mut spans = Vec::new();
    if planned.gained > 0 {
        spans.push(Span::styled(format!("+{}", planned.gained), look.style(Role::Accent)));
        spans.push(Span::raw(" "));
    }
    if planned.lost > 0 {
        spans.push(Span::styled(format!("-{}", planned.lost), look.style(Role::Warn)));
    }
    Line::from(spans)
}

fn drain_role(drain: Drain) -> Option<Role> {
    match drain {
        Drain::Never => Some(Role::Critical),
        Drain::Unknown | Drain::None(_) => Some(Role::Unknown),
        Drain::Done | Drain::In(_) => None,
    }
}

/// Draws the members of a group that commits no offsets: their names, hosts and client ids.
pub(super) fn draw_without_partitions(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    let widest = |of: &dyn Fn(&MemberView) -> usize| group.members.iter().map(of).max().unwrap_or(0).min(60) as u16;
    let name = widest(&|member| text::width(&member.name().safe())).max(7);
    let host = widest(&|member| text::width(&member::host(member).safe())).max(5);
    let room = area.width.saturating_sub(2);
    let (name, host) = (name.min(room / 2), host.min(room / 4));
    let columns = [
        Fitted::fixed(Some(MemberColumn::Member), name, false),
        Fitted::fixed(Some(MemberColumn::Host), host, false),
        Fitted::fixed(None, room - name - host, false),
    ];
    titles(canvas, (area.x, area.y), &columns, state, |column| column);
    canvas.put(area.x + name + host + 2, area.y, room, "CLIENT ID", canvas.look.style(Role::Muted));
    let focused = state.focused() == Focus::Members;
    let mut y = area.y + 1;
    for (_, place, selected) in state.members.visible() {
        let Some(member) = group.members.get(place) else { continue };
        if y >= area.bottom() {
            break;
        }
        let look = canvas.look;
        table::row(canvas, (area.x, y), &columns, |id, width| {
            let name = match id {
                Some(MemberColumn::Member) => member.name(),
                Some(_) => member::host(member),
                None => member.client_id.clone(),
            };
            cell(look.name(&name, usize::from(width)), Style::new())
        });
        let marks = (selected && focused, state.is_fresh_group(group));
        table::mark(canvas, Rect { y, height: 1, ..area }, &columns, &Some(MemberColumn::Member), marks);
        y += 1;
    }
    y = more(canvas, area, state, group).map_or(y, |line| line + 1);
    let rest = Rect { y: y + 1, height: area.bottom().saturating_sub(y + 1), ..area };
    let explained = format!("Groups of type {} commit no offsets, so they have no lag and no plan.", group.kind);
    canvas.paragraph(rest, &explained, canvas.look.style(Role::Muted));
}
