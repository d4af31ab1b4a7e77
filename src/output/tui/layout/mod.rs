//! The layout of the screens at a given size. Screens draw into these areas, and [`fit`] gives each list its height.
//! Only the banner and a long summary take more rows for their text. Other heights depend on the size of the screen and on
//! the number of rows, so that nothing jumps while figures change.
//!
//! The area of a panel includes its frame.

mod group;

use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::{Layout, Rect};

use crate::diagnosis::view::Breakdown;
use crate::output::look::text;
use crate::output::tui::canvas::Frames;
use crate::output::tui::pages;
use crate::output::tui::state::clusters::Clusters;
use crate::output::tui::state::{Focus, Screen, State};
use crate::output::wording::plan_effect::shown_plan;
pub(super) use group::{GroupAreas, below_list, of_tab};

/// The smallest usable screen, in columns and rows.
const SMALLEST: (u16, u16) = (20, 5);
/// The least height of a screen with a timeline.
const WITH_TIMELINE: u16 = 8;
/// The least height of a list with the tally above it.
const WITH_TALLY: u16 = 8;
/// The height of a caption, and the least height of a screen with one.
const CAPTION: u16 = 2;
const WITH_CAPTION: u16 = 16;
const EVENT_DETAILS: u16 = 8;
/// The height of a summary of three rows.
const SUMMARY_ONLY: u16 = 5;
/// The height of a summary beside a chart.
const USUAL_SUMMARY_HEIGHT: u16 = 7;
/// The list keeps this many groups above the two assignments.
const MIN_LISTED_GROUPS: usize = 3;

/// The height of the panels of the highlights.
const HIGHLIGHTS: u16 = 4;
/// Enough for the summary, the members and the options of most groups. So the highlights stay while the cursor moves.
const USUAL_GROUP_HEIGHT: u16 = 20;

/// The areas that every screen has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Frame {
    pub header: Rect,
    /// A warning about everything on screen. Empty if there is none.
    pub banner: Rect,
    pub body: Rect,
    /// What a narrator says. Empty if there is none.
    pub caption: Rect,
    /// Empty while the dashboard is live.
    pub timeline: Rect,
    pub footer: Rect,
}

/// The areas of a screen with a table, and something about the selected row below it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct ListAreas {
    /// Lines about all rows.
    pub above: Rect,
    pub table: Rect,
    /// The worst case of each highlight. Only the list of groups has it.
    pub highlights: Rect,
    pub below: Rect,
}

pub(super) fn is_too_small((columns, rows): (u16, u16)) -> bool {
    columns < SMALLEST.0 || rows < SMALLEST.1
}

fn rows(count: usize) -> u16 {
    u16::try_from(count).unwrap_or(u16::MAX).min(1000)
}

/// Lines without a frame begin where the titles of panels do.
fn indented(area: Rect) -> Rect {
    Rect { x: area.x + area.width.min(1), width: area.width.saturating_sub(2), ..area }
}

pub(super) fn frame(state: &State) -> Frame {
    let (width, height) = state.size;
    let text_width = usize::from(width.saturating_sub(2));
    let banner = state.banner().map_or(0, |banner| rows(text::wrap(&banner, text_width).len().min(3)));
    let timeline = u16::from(state.travel.moment.is_some() && height >= WITH_TIMELINE);
    let caption = if state.is_on_captioned_screen() && height >= WITH_CAPTION { CAPTION } else { 0 };
    let parts = [Length(1), Length(banner.min(height / 4)), Fill(1), Length(caption), Length(timeline), Length(1)];
    let [header, banner, body, caption, timeline, footer] =
        Layout::vertical(parts).areas(Rect::new(0, 0, width, height));
    let [header, banner, caption, timeline, footer] = [header, banner, caption, timeline, footer].map(indented);
    Frame { header, banner, body, caption, timeline, footer }
}

/// `lines` lines, and a table of `count` rows. The table gets the rows that it needs, but leaves room for what is below.
fn list(state: &State, body: Rect, lines: u16, count: usize) -> ListAreas {
    let height = body.height.saturating_sub(lines);
    let below = match height {
        0..11 => 0,
        11..18 => SUMMARY_ONLY,
        18..26 => height * 11 / 20,
        _ => height * 3 / 5,
    };
    let wanted = rows(count.max(1)) + 1 + Frames::at(state.size).rows();
    let table = if below == 0 { height } else { wanted.min(height - below) };
    let [above, table, below] = Layout::vertical([Length(lines), Length(table), Fill(1)]).areas(body);
    ListAreas { above: indented(above), table, below, highlights: Rect::default() }
}

/// Whether the screen has the line with the counts of groups and highlights.
pub(super) fn has_tally(state: &State) -> bool {
    let is_list = matches!(state.screen(), Screen::Groups | Screen::By(_)) && state.page.is_none();
    is_list && frame(state).body.height >= WITH_TALLY
}

/// The areas of the current screen. A group's screen has [`of_tab`] instead.
pub(super) fn of_list(state: &State, body: Rect) -> ListAreas {
    let tally = u16::from(body.height >= WITH_TALLY);
    match state.screen() {
        Screen::By(breakdown) => {
            // Hosts and brokers have a sentence below the totals.
            let has_sentence = matches!(breakdown, Breakdown::Hosts | Breakdown::Brokers) && body.height >= 12;
            let sentence = u16::from(has_sentence) * if body.width < 100 { 2 } else { 1 };
            list(state, body, tally + sentence, state.slices.1.len())
        }
        Screen::Problems => list(state, body, 0, state.problems.len()),
        Screen::Events => {
            // An event has a few lines of details, and there are many events.
            let areas = list(state, body, 0, state.events.len());
            let [table, below] = Layout::vertical([Fill(1), Length(areas.below.height.min(EVENT_DETAILS))]).areas(body);
            ListAreas { table, below, ..areas }
        }
        Screen::Groups | Screen::Group(_) | Screen::Rebalances(_) => list_of_groups(state, body, tally),
    }
}

/// Rows go to the summary, to the two assignments if the plan would help, to the groups in trouble, and to the options.
fn list_of_groups(state: &State, body: Rect, tally: u16) -> ListAreas {
    let usual = list(state, body, tally, state.groups.len());
    let Some(group) = state.selected_group().filter(|_| !usual.below.is_empty()) else { return usual };
    let both = usual.table.union(usual.below);
    let height_for = |groups: usize| rows(groups.min(state.groups.len())) + 1 + Frames::at(state.size).rows();
    let for_trouble = height_for((state.counts.critical + state.counts.warning).max(MIN_LISTED_GROUPS));
    let summary = group::summary_height(state, group, both);
    // A tall screen keeps some members, even if hundreds of groups are in trouble.
    let below = (both.height / 3).max(SUMMARY_ONLY).max(summary);
    let mut table = usual.table.height.max(for_trouble).min(both.height.saturating_sub(below));
    if shown_plan(group).is_some() && summary > 0 {
        // A third row is for a sentence that wraps beside the chart.
        let summary = summary + u16::from(both.width >= group::WIDE);
        let beside_plan = both.height.saturating_sub(summary + group::members_height(state, group));
        let beside_options = beside_plan.saturating_sub(group::options_heights(state, group)[0]);
        table = table.min(if beside_options >= for_trouble {
            beside_options
        } else {
            beside_plan.max(height_for(MIN_LISTED_GROUPS))
        });
    }
    let for_plan = || {
        summary.max(USUAL_SUMMARY_HEIGHT)
            + group::whole_members_height(state, group)
            + group::options_heights(state, group)[1]
    };
    let needed = if shown_plan(group).is_some() { for_plan().max(USUAL_GROUP_HEIGHT) } else { USUAL_GROUP_HEIGHT };
    let has_free_rows = both.height >= table + HIGHLIGHTS + needed && Frames::at(state.size) == Frames::Whole;
    let highlights = if has_free_rows && state.has_highlights() { HIGHLIGHTS } else { 0 };
    let [table, highlights, below] = Layout::vertical([Length(table), Length(highlights), Fill(1)]).areas(both);
    ListAreas { table, highlights, below, ..usual }
}

/// The areas of the overview.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct ClusterAreas {
    pub header: Rect,
    pub table: Rect,
    /// The room in the table, from its column titles on.
    pub inner: Rect,
    /// The indexes of the clusters that have a row there.
    pub listed: Vec<usize>,
    /// The groups of the selected cluster.
    pub below: Rect,
    pub footer: Rect,
}

pub(super) fn of_clusters(clusters: &Clusters) -> ClusterAreas {
    let (state, mut listed) = (clusters.state(), clusters.order());
    let screen = Rect::new(0, 0, state.size.0, state.size.1);
    let [header, body, footer] = Layout::vertical([Length(1), Fill(1), Length(1)]).areas(screen);
    let ListAreas { table, below, .. } = list(state, body, 0, listed.len());
    let inner = Frames::at(state.size).inner(table);
    let (room, selected) = (usize::from(inner.height.saturating_sub(1)), clusters.selected());
    let row = listed.iter().position(|index| *index == selected).unwrap_or(0);
    listed.drain(..(row + 1).saturating_sub(room).min(listed.len()));
    listed.truncate(room);
    ClusterAreas { header: indented(header), table, inner, listed, below, footer: indented(footer) }
}

/// The areas of the group on screen.
pub(super) fn of_group(state: &State) -> GroupAreas {
    let body = frame(state).body;
    match state.tab() {
        Some((tab, id)) => of_tab(state, state.group(id), tab, body),
        None if *state.screen() == Screen::Groups => below_list(state, of_list(state, body).below),
        None => GroupAreas::default(),
    }
}

/// The table that has the focus, from its column titles on.
pub(super) fn focused_table(state: &State) -> Rect {
    let panel = match state.focused() {
        Focus::Members => of_group(state).members,
        Focus::Partitions => of_group(state).partitions,
        Focus::Rebalances => of_group(state).rebalances,
        Focus::Groups | Focus::Slices | Focus::Problems | Focus::Events => of_list(state, frame(state).body).table,
    };
    Frames::at(state.size).inner(panel)
}

/// The panel of the open page.
pub(super) fn of_page(state: &State) -> Rect {
    if state.tab().is_some() { of_group(state).page } else { frame(state).body }
}

/// Gives each list its height, and keeps an open page scrolled within its lines.
pub(super) fn fit(state: &mut State) {
    let frames = Frames::at(state.size);
    if let Some(open) = &state.page {
        let room = frames.inner(of_page(state));
        let below = pages::lines(state, open, room.width.into()).len().saturating_sub(room.height.into());
        state.page_top = state.page_top.min(below);
        state.page_below = below - state.page_top;
        state.page_rows = room.height;
        // The lists under a page keep their rows.
        if state.tab().is_some() {
            return;
        }
    }
    let table_rows = |panel: Rect| usize::from(frames.inner(panel).height.saturating_sub(1));
    let (body, group) = (frame(state).body, of_group(state));
    let list = table_rows(of_list(state, body).table);
    match state.screen() {
        Screen::Groups | Screen::Group(_) | Screen::Rebalances(_) => state.groups.fit(list),
        Screen::By(_) => state.slices.1.fit(list),
        Screen::Problems => state.problems.fit(list),
        Screen::Events => state.events.fit(list),
    }
    state.members.fit(table_rows(group.members));
    state.partitions.fit(table_rows(group.partitions));
    state.rebalances.fit(table_rows(group.rebalances));
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;
    use crate::model::{Name, Zone};
    use crate::output::look::theme::Theme;
    use crate::output::look::{Charset, Look};
    use crate::output::tui::state::Tab;
    use crate::output::tui::tests::fixtures::incident;
    use crate::output::tui::update::{Action, update};

    #[test]
    fn panels_stay_on_the_screen_and_never_overlap() {
        let look = Look { theme: Theme::mono(), charset: Charset::Ascii, zone: Zone::default() };
        let mut state = State::new(look, Name::new("c"), 2000, (80, 24));
        update(&mut state, Action::View(Box::new(incident::view())), Duration::ZERO);
        for size in [20, 40, 80, 120, 172].into_iter().flat_map(|width| (5..60).map(move |height| (width, height))) {
            state.size = size;
            let (body, group) = (frame(&state).body, state.group(&Name::new("billing")));
            let of_tabs = Tab::ALL.map(|tab| of_tab(&state, group, tab, body));
            for areas in of_tabs.into_iter().chain([below_list(&state, of_list(&state, body).below)]) {
                let GroupAreas { summary, chart, tabs, members, moves, changes, topics, partitions, .. } = areas;
                let GroupAreas { causes, lanes, rebalances, page, outlook, options, recommendation, .. } = areas;
                let all = [summary, chart, tabs, members, moves, changes, topics, partitions];
                let all = all.into_iter().chain([causes, lanes, rebalances, page, outlook, options, recommendation]);
                let all: Vec<Rect> = all.filter(|area| !area.is_empty()).collect();
                for (index, area) in all.iter().enumerate() {
                    assert_eq!(area.intersection(body), *area, "{size:?} {areas:?}");
                    assert!(all[..index].iter().all(|other| !other.intersects(*area)), "{size:?} {areas:?}");
                }
            }
        }
    }
}
