//! The overview: a row for each cluster, the worst first, and below them the groups of the selected one.

use ratatui::buffer::Buffer;
use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Row, Table};

use super::{footer, groups};
use crate::diagnosis::view::GroupHealthCounts;
use crate::model::Name;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::table::groups::listed;
use crate::output::tui::canvas::{BOLD, Canvas, Frames, Label, Panel};
use crate::output::tui::keymap::Command;
use crate::output::tui::layout::{self, ClusterAreas};
use crate::output::tui::state::State;
use crate::output::tui::state::clusters::{Clusters, Condition};
use crate::output::wording::figures::plural;
use crate::output::wording::group_summary;

const GAP: u16 = 2;
/// The titles of the counts. On a narrow screen, their first letters leave room for the sentence.
const COUNTS: [(&str, Role); 4] =
    [("CRITICAL", Role::Critical), ("WARNING", Role::Warn), ("UNKNOWN", Role::Unknown), ("OK", Role::Ok)];
const WITH_WHOLE_TITLES: u16 = 100;
const COUNT_WIDTH: u16 = 4;

/// Draws the overview, or the cluster that is open.
pub(in crate::output::tui) fn draw(clusters: &Clusters, buffer: &mut Buffer) {
    let state = clusters.state();
    if clusters.is_open || layout::is_too_small(state.size) {
        return super::draw(state, buffer);
    }
    let canvas = &mut Canvas::new(buffer, &state.look, Frames::at(state.size));
    canvas.style(Rect::new(0, 0, state.size.0, state.size.1), state.look.style(Role::Text));
    let areas = layout::of_clusters(clusters);
    header(canvas, areas.header, clusters);
    table(canvas, &areas, clusters);
    selected(canvas, areas.below, state);
    match state.message() {
        Some(_) => footer::draw(canvas, areas.footer, state),
        None => hints(canvas, areas.footer, state),
    }
}

fn name(state: &State) -> &Name {
    state.profile.as_ref().map_or(&state.label, |(name, _)| name)
}

fn header(canvas: &mut Canvas<'_>, area: Rect, clusters: &Clusters) {
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    let title = look.name(&clusters.title.clone().unwrap_or_default(), usize::from(area.width / 3));
    let is_simulated = clusters.states.iter().any(|state| state.view.cluster.simulated);
    let line = Line::from(vec![
        Span::styled(format!("lagtop  {title}  "), BOLD),
        Span::styled("read-only  ", muted),
        Span::styled(if is_simulated { "SIMULATED" } else { "" }, BOLD.add_modifier(Modifier::REVERSED)),
    ]);
    let time = clusters.states.iter().find_map(State::wall).map(|wall| look.zone.time_and_offset(wall, Some(wall)));
    if let Some(time) = time.filter(|time| line.width() + text::width(time) < usize::from(area.width)) {
        canvas.put_right(area.x, area.y, area.width, &time, muted);
    }
    canvas.line(area.x, area.y, area.width, &line);
}

fn role(condition: Condition) -> Role {
    match condition {
        Condition::Critical | Condition::Unread => Role::Critical,
        Condition::Warning => Role::Warn,
        Condition::PartlyUnknown => Role::Unknown,
        Condition::Ok => Role::Text,
    }
}

/// What is worst in a cluster. It is empty only if all is known and fine.
fn worst(state: &State) -> String {
    let of_group = || {
        let group = state.worst_group()?;
        let reason = group_summary::reason(group, &state.look).unwrap_or_else(|| group.judgement.verdict.to_string());
        Some(format!("{}: {reason}", state.look.name(&group.id, 40)))
    };
    match (state.condition(), state.banner()) {
        (Condition::Unread, None) => "connecting".to_owned(),
        // A slow broker must not hide a critical group.
        (Condition::Critical, banner) => {
            banner.filter(|_| state.is_banner_critical()).or_else(of_group).unwrap_or_default()
        }
        (_, Some(banner)) => banner,
        (Condition::Ok, None) if state.counts.catching_up > 0 => format!("{} catching up", state.counts.catching_up),
        (Condition::Ok, None) => String::new(),
        _ => of_group()
            .unwrap_or_else(|| if state.lacks_groups() { "not all groups are read" } else { "no groups" }.to_owned()),
    }
}

fn table(canvas: &mut Canvas<'_>, areas: &ClusterAreas, clusters: &Clusters) {
    let (look, muted, inner) = (canvas.look, canvas.look.style(Role::Muted), areas.inner);
    let hidden = clusters.states.len() - areas.listed.len();
    let footer = Label(if hidden > 0 { format!("{hidden} more") } else { String::new() }, muted);
    Panel { footer, has_focus: true, ..Panel::titled(plural(clusters.states.len(), "cluster")) }
        .draw(canvas, areas.table);

    let names = look.names(clusters.states.iter().map(name), usize::from(inner.width / 4));
    let name_width = names.iter().map(|name| text::width(name)).fold("CLUSTER".len(), usize::max) as u16;
    let titles =
        COUNTS.map(|(title, _)| if inner.width >= WITH_WHOLE_TITLES { title } else { &title[..title.len().min(4)] });
    let widths = titles.map(|title| COUNT_WIDTH.max(title.len() as u16));
    let room = inner.width.saturating_sub(name_width + widths.iter().sum::<u16>() + 5 * GAP);
    let row = |index: &usize| {
        let state = &clusters.states[*index];
        let counts = state
            .current_counts()
            .map(|GroupHealthCounts { critical, warning, unknown, ok, .. }| [critical, warning, unknown, ok]);
        let count = |column: usize| match counts.map(|counts| counts[column]) {
            None => Line::styled("?", look.style(Role::Unknown)),
            Some(0) => Line::styled("0", muted),
            Some(count) => Line::styled(count.to_string(), look.style(COUNTS[column].1)),
        };
        let worst = text::head(&look.text(&worst(state)), room.into(), look.glyphs().ellipsis).into_owned();
        let cells = [Line::from(names[*index].clone())].into_iter().chain((0..4).map(|it| count(it).right_aligned()));
        Row::new(cells.chain([Line::styled(worst, look.style(role(state.condition())))]))
    };
    let head = [Line::from("CLUSTER")].into_iter().chain(titles.map(|title| Line::from(title).right_aligned()));
    let columns = [Length(name_width)].into_iter().chain(widths.map(Length)).chain([Fill(1)]);
    let table = Table::new(areas.listed.iter().map(row), columns).column_spacing(GAP);
    canvas.widget(table.header(Row::new(head.chain([Line::from("WORST")])).style(muted)), inner);
    if let Some((_, y)) = areas.listed.iter().zip(inner.y + 1..).find(|(index, _)| **index == clusters.selected()) {
        let row = Rect { y, height: 1, ..inner };
        canvas.select(row, Rect { width: name_width, ..row });
    }
}

/// The groups of a cluster, or the whole reason why it has none to show.
fn selected(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let look = canvas.look;
    let address = Label(look.name(state.cluster(), usize::from(area.width / 2)), look.style(Role::Muted));
    let inner = Panel { top_right: address, ..Panel::titled(name(state).to_string()) }.draw(canvas, area);
    if state.current_counts().is_none() || state.view.groups.is_empty() {
        return canvas.paragraph(inner, &worst(state), Style::new());
    }
    let all = state.index.order().iter().filter_map(|place| state.view.groups.get(*place));
    let rows = all.take(usize::from(inner.height)).map(|group| (listed(group), false));
    groups::table_of(state, rows).with_own_widths().draw(canvas, inner);
}

fn hints(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    let hints = [(Command::Open, "open"), (Command::Quit, "quit"), (Command::Help, "help")];
    let spans =
        hints.into_iter().flat_map(|(command, word)| footer::hint(canvas.look, &state.keymap.key(command), word));
    canvas.widget(spans.collect::<Line<'_>>(), area);
}
