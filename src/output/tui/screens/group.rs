//! One group: its summary, and the evidence in tabs. Its first tab also fills the lower half of the list of groups.

use ratatui::layout::{Position, Rect};
use ratatui::style::{Modifier, Style};
use ratatui::text::Line;
use ratatui::widgets::Tabs;

use super::{assignment, changes, chart, group_summary, lanes, moves, options, page, partitions, rebalances};
use crate::diagnosis::rebalances::GroupEventKind;
use crate::diagnosis::view::GroupView;
use crate::model::Name;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::{BOLD, Canvas, Panel};
use crate::output::tui::layout::{self, GroupAreas};
use crate::output::tui::state::{Freshness, State, Tab};
use crate::output::wording::rebalance;

fn has_left_selection(state: &State, id: &Name) -> bool {
    state
        .view
        .events
        .iter()
        .find(|event| event.group == *id)
        .is_some_and(|newest| newest.what == GroupEventKind::Unwatched)
}

/// Draws the screen of the open group.
pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, tab: Tab, id: &Name) {
    let Some(group) = state.group(id) else {
        let gone = match state.freshness() {
            Freshness::Connecting => format!("Connecting to {} ...", state.cluster()),
            _ if has_left_selection(state, id) => format!("The group {id} is no longer watched."),
            _ => format!("The group {id} is no longer listed."),
        };
        let room = Panel::titled(id.to_string()).draw(canvas, area);
        return canvas.paragraph(room, &gone, Style::new());
    };
    let areas = layout::of_tab(state, Some(group), tab, area);
    tabs(canvas, areas.tabs, state, group, tab);
    draw_in(canvas, &areas, state, group);
    match tab {
        Tab::Assignment | Tab::Partitions => {}
        Tab::Rebalances => {
            rebalances::draw(canvas, &areas, state, group);
            super::deployments::draw(canvas, areas.deployments, state, group);
            lanes::draw(canvas, areas.lanes, state, group);
        }
        Tab::TopicHash => page::topic_hash(canvas, &areas, state, group),
        Tab::Details => state.page.iter().for_each(|open| page::draw(canvas, areas.page, state, open)),
    }
}

/// Draws the panels that the list of groups shares with a group's screen. Each has an empty area if it is not wanted.
pub(super) fn draw_in(canvas: &mut Canvas<'_>, areas: &GroupAreas, state: &State, group: &GroupView) {
    let changes = changes::listed(canvas, areas.changes, state, group);
    group_summary::draw(canvas, areas.summary, state, group);
    chart::draw(canvas, areas.chart, state, group, &changes);
    changes::draw(canvas, areas.changes, state, &changes);
    assignment::draw(canvas, areas.members, state, group);
    assignment::draw_recommendation(canvas, areas.recommendation, state, group);
    options::draw(canvas, areas.options, state, group);
    moves::draw(canvas, areas.moves, state, group);
    partitions::draw(canvas, areas, state, group);
}

/// How much the title of a tab says.
#[derive(Clone, Copy)]
enum Form {
    WithHighlight,
    Name,
    Abbreviated,
}

/// The titles of the tabs, in as few words as this width needs. The open one has brackets, which show without colours.
fn titles(state: &State, group: &GroupView, open: Tab, width: u16) -> [(String, Style); 5] {
    let look = &state.look;
    let title = |tab: Tab, form: Form| {
        let (name, abbreviation, highlight) = match tab {
            Tab::Assignment => ("Assignment", "Plan", (group.idle > 0).then(|| format!("{} idle", group.idle))),
            Tab::Partitions => ("Partitions", "Part.", None),
            Tab::Rebalances => (
                "Rebalances",
                "Rebal.",
                rebalance::storm(group, look).map(|(count, time)| format!("{count} in {time}")),
            ),
            Tab::TopicHash => ("Topic hash", "Hash", group.has_metadata_news().then(|| "changed".to_owned())),
            Tab::Details => ("Details", "Details", None),
        };
        let words = match (form, &highlight) {
            // The open Assignment tab has the idle members in its rows.
            (Form::WithHighlight, Some(highlight)) if (tab, open) != (Tab::Assignment, Tab::Assignment) => {
                &format!("{name}: {highlight}")
            }
            (Form::Abbreviated, _) => abbreviation,
            _ => name,
        };
        let style = if highlight.is_some() { look.style(Role::Highlight) } else { look.style(Role::Muted) };
        (if tab == open { format!("[{words}]") } else { format!(" {words} ") }, style)
    };
    let in_form = |form| Tab::ALL.map(|tab| title(tab, form));
    let fits = |titles: &[(String, Style); 5]| {
        titles.iter().map(|(words, _)| text::width(words)).sum::<usize>() <= usize::from(width)
    };
    [Form::WithHighlight, Form::Name].into_iter().map(in_form).find(fits).unwrap_or_else(|| in_form(Form::Abbreviated))
}

/// The spaces between two titles.
fn gap(titles: &[(String, Style)], width: u16) -> usize {
    let used: usize = titles.iter().map(|(words, _)| text::width(words)).sum();
    (usize::from(width).saturating_sub(used) / (titles.len() - 1)).min(2)
}

fn tabs(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView, open: Tab) {
    let (look, titles) = (canvas.look, titles(state, group, open, area.width));
    let divider = " ".repeat(gap(&titles, area.width));
    let lines = titles.into_iter().map(|(words, style)| Line::styled(words, style));
    let highlight = Style::new().remove_modifier(Modifier::DIM).patch(look.style(Role::Accent)).patch(BOLD);
    let tabs = Tabs::new(lines).select(open as usize).highlight_style(highlight).divider(divider).padding("", "");
    canvas.widget(tabs, area);
}

/// The tab whose title is at a position.
pub(in crate::output::tui) fn tab_at(state: &State, at: Position) -> Option<Tab> {
    let (open, id) = state.tab()?;
    let area = Some(layout::of_group(state).tabs).filter(|area| area.contains(at))?;
    let titles = titles(state, state.group(id)?, open, area.width);
    let gap = gap(&titles, area.width);
    let ends = titles.iter().scan(usize::from(area.x), |end, (words, _)| {
        *end += text::width(words) + gap;
        Some(*end)
    });
    Tab::ALL.into_iter().zip(ends).find(|(_, end)| usize::from(at.x) < *end).map(|(tab, _)| tab)
}
