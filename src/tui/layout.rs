//! The layout of the screens at a given size. Screens draw into these areas, and [`fit`] gives each list its height.
//! Apart from the banner, heights depend on the screen's size and on the number of rows, never on the length of a text:
//! nothing jumps while figures change.

use ratatui::layout::Rect;

use crate::look::text;
use crate::monitor::view::{Breakdown, GroupView};
use crate::tui::pages;
use crate::tui::state::{Pane, Screen, State};
use crate::wording::plan_effect::folded;

/// The smallest usable screen, in columns and rows.
pub(super) const SMALLEST: (u16, u16) = (20, 5);
/// The least width for a chart beside the text.
const WITH_CHART: u16 = 99;
/// The least height below the text and the chart that has room for both members and partitions.
const BOTH_PANES: u16 = 11;
/// Until they get the focus, partitions shrink to this height on a small screen, or if all members fit then.
const FEWEST_PARTITION_ROWS: u16 = 3;
/// The least height of a screen with a timeline.
const WITH_TIMELINE: u16 = 8;
/// The height of a caption, and the least height of a screen with one.
const CAPTION: u16 = 2;
const WITH_CAPTION: u16 = 16;
/// The greatest height of a chart.
const CHART: u16 = 14;

/// The areas that every screen has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Frame {
    pub header: Rect,
    /// A warning about everything on screen. Empty if there is none.
    pub banner: Rect,
    pub body: Rect,
    /// The timeline. Empty while the dashboard is live.
    pub timeline: Rect,
    /// What a narrator says. Empty if there is none.
    pub caption: Rect,
    pub footer: Rect,
}

/// The number of rows of each list.
struct Heights {
    groups: usize,
    slices: usize,
    members: usize,
    partitions: usize,
    problems: usize,
    rebalances: usize,
    events: usize,
}

/// The areas of a screen with a table, and something about the selected row below it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct TablePlaces {
    /// A line about all rows.
    pub tally: Rect,
    /// The table with its column titles.
    pub table: Rect,
    pub below: Rect,
}

/// The areas of the groups screen.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct GroupsPlaces {
    /// The number of groups per verdict, and the totals of all groups.
    pub tally: Rect,
    /// The table with its column titles.
    pub table: Rect,
    /// The selected group.
    pub group: GroupPlaces,
}

/// The areas of one group, on its own screen or below the table of groups.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct GroupPlaces {
    pub title: Rect,
    /// The verdict, its reason, and what would help.
    pub why: Rect,
    /// The lag over time. Empty if there is no room for it.
    pub chart: Rect,
    /// The members with their column titles. Empty if only partitions fit.
    pub members: Rect,
    /// The metrics of both assignments, and what the plan assumes.
    pub metrics: Rect,
    /// The line above the topics and partitions. It names the topics that have no row.
    pub rule: Rect,
    /// The topics with their column titles. Empty if the group has only one, or if there is no room.
    pub topics: Rect,
    /// The partitions with their column titles. Empty if only members fit.
    pub partitions: Rect,
}

pub(super) fn is_too_small((columns, rows): (u16, u16)) -> bool {
    columns < SMALLEST.0 || rows < SMALLEST.1
}

/// Cuts `height` rows off the top of `area`.
fn cut(area: &mut Rect, height: u16) -> Rect {
    let height = height.min(area.height);
    let top = Rect { height, ..*area };
    area.y += height;
    area.height -= height;
    top
}

pub(super) fn frame(state: &State) -> Frame {
    let (width, height) = state.size;
    // The left margin is for the mark of the selected row.
    let margin = width.min(1);
    let mut rest = Rect { x: margin, y: 0, width: width - margin, height };
    let header = cut(&mut rest, 1);
    let lines = state.banner().map_or(0, |banner| text::wrap(&banner, usize::from(width)).len().min(3)) as u16;
    let banner = cut(&mut rest, lines.min(height / 4));
    let with_timeline = u16::from(state.travel.moment.is_some() && height >= WITH_TIMELINE);
    let said = if state.caption().is_some() && height >= WITH_CAPTION { CAPTION } else { 0 };
    let body = rest.height.saturating_sub(1 + with_timeline + said);
    // The past has a frame, which needs a column on the right.
    let body = Rect { width: rest.width.saturating_sub(u16::from(state.is_past())), ..cut(&mut rest, body) };
    let caption = cut(&mut rest, said);
    Frame { header, banner, body, caption, timeline: cut(&mut rest, with_timeline), footer: rest }
}

/// `lines` lines, and a table of `rows` rows above something about the selected one. The table gets the rows that it
/// needs, but leaves room for the rest.
fn above(body: Rect, lines: u16, rows: usize) -> TablePlaces {
    let mut rest = body;
    let tally = cut(&mut rest, lines);
    let share = match rest.height {
        0..9 => 0,
        9..16 => 4,
        16..26 => rest.height / 2,
        _ => rest.height * 11 / 20,
    };
    let wanted = u16::try_from(rows.max(1)).unwrap_or(u16::MAX).saturating_add(1);
    let rows = if share == 0 { rest.height } else { wanted.min(rest.height - share) };
    let table = cut(&mut rest, rows);
    TablePlaces { tally, table, below: rest }
}

/// The areas of the groups screen.
pub(super) fn groups(state: &State, body: Rect) -> GroupsPlaces {
    let TablePlaces { tally, table, below } = above(body, u16::from(body.height >= 8), state.groups.len());
    let group = state.selected_group().map_or_else(GroupPlaces::default, |shown| group(state, Some(shown), below));
    GroupsPlaces { tally, table, group }
}

/// The areas of a screen with all topics, hosts or brokers.
pub(super) fn slices(state: &State, body: Rect) -> TablePlaces {
    // Hosts and brokers have a sentence below the totals.
    let has_sentence = *state.screen() != Screen::By(Breakdown::Topics) && body.height >= 12;
    let sentence = u16::from(has_sentence) * if body.width < WITH_CHART { 2 } else { 1 };
    above(body, u16::from(body.height >= 8) + sentence, state.slices.1.len())
}

/// The areas of one group within `area`.
pub(super) fn group(state: &State, shown: Option<&GroupView>, area: Rect) -> GroupPlaces {
    let mut places = panes(state, shown, area);
    if !state.topics.is_empty() && places.partitions.height > FEWEST_PARTITION_ROWS && places.rule.height == 0 {
        places.rule = cut(&mut places.partitions, 1);
    }
    // The topics take up to half of the partitions' rows.
    let rows = (state.topics.len() + 1).min(usize::from(places.partitions.height / 2)) as u16;
    places.topics = cut(&mut places.partitions, if rows > 2 { rows } else { 0 });
    places
}

/// The same without the topics.
fn panes(state: &State, shown: Option<&GroupView>, area: Rect) -> GroupPlaces {
    let mut rest = area;
    let title = cut(&mut rest, 1);
    let nothing = Rect { height: 0, ..title };
    let Some(group) = shown else { return GroupPlaces { title, why: rest, ..GroupPlaces::default() } };
    // The members that the plan leaves alone are counted in one row. The cursor scrolls to them.
    let members = group.members.len() - folded(group).saturating_sub(1);
    let wanted = |count: usize| if count == 0 { 0 } else { u16::try_from(count).unwrap_or(u16::MAX).saturating_add(1) };
    let (wants_members, wants_partitions) = (wanted(members), wanted(group.partitions.len()));
    let wants_metrics = match (&group.metrics, rest.height) {
        (None, _) | (_, 0..8) => 0,
        (_, 8..16) => 1,
        (_, 16..26) => 2,
        _ => 4,
    };
    let with_chart = area.width >= WITH_CHART && rest.height >= 8 && !group.trend.is_empty();
    let text = match rest.height {
        height @ 0..4 => height,
        // The summary has three lines. It may wrap into the rows that the members leave.
        height @ 4..8 => height.saturating_sub(wants_members.max(3)).max(3),
        height @ 8..12 => height.saturating_sub(wants_members.max(4)).clamp(4, 5),
        12..26 => 5,
        _ => 6,
    };
    let mut chart = nothing;
    if with_chart && wants_members == 0 {
        // Without members there is nothing to compare: the partitions go below the text, beside the chart.
        let width = (area.width * 2 / 5).min(96);
        chart = Rect { x: area.right() - width, width, height: rest.height.min(CHART), ..rest };
        rest.width -= width + 3;
        let why = cut(&mut rest, text);
        return GroupPlaces { title, why, chart, partitions: rest, ..GroupPlaces::default() };
    }
    // The chart also gets the rows that the lists do not need.
    let lists = wants_members
        .saturating_add(wants_metrics)
        .saturating_add(wants_partitions)
        .saturating_add(u16::from(wants_members > 0 && wants_partitions > 0));
    let text = if with_chart { text.max(rest.height.saturating_sub(lists).min(CHART)) } else { text };
    let mut why = cut(&mut rest, text);
    if with_chart {
        let width = (area.width * 2 / 5).min(96);
        chart = Rect { x: area.right() - width, width, ..why };
        why.width -= width + 3;
    }
    let has_partition_focus = *state.screen() != Screen::Groups && state.pane == Pane::Partitions;
    let both = wants_members > 0 && wants_partitions > 0;
    // The last rows of partitions give way if all members fit then.
    let for_members = rest.height.saturating_sub(wants_metrics);
    let just_fit = (for_members.saturating_sub(FEWEST_PARTITION_ROWS)..=for_members).contains(&wants_members);
    if !both || rest.height < BOTH_PANES || (just_fit && !has_partition_focus && state.topics.is_empty()) {
        if wants_members == 0 || has_partition_focus {
            return GroupPlaces { title, why, chart, partitions: rest, ..GroupPlaces::default() };
        }
        let members = cut(&mut rest, wants_members);
        return GroupPlaces { title, why, chart, members, metrics: rest, ..GroupPlaces::default() };
    }
    // Members and partitions share the rest. Each gets the rows that the other does not need.
    let rows = rest.height - wants_metrics - 1;
    let most = rows.saturating_sub(FEWEST_PARTITION_ROWS.min(wants_partitions));
    let members_first = !has_partition_focus && (wants_members <= most || rows < 2 * BOTH_PANES);
    let share = if members_first { most } else { (rows / 2).max(rows.saturating_sub(wants_partitions)) };
    let members = cut(&mut rest, wants_members.min(share));
    let metrics = cut(&mut rest, wants_metrics);
    let rule = cut(&mut rest, 1);
    GroupPlaces { title, why, chart, members, metrics, rule, topics: nothing, partitions: rest }
}

/// The areas of the rebalances screen. The lines above the list have the group and how often it rebalances.
pub(super) fn rebalances(state: &State, body: Rect) -> TablePlaces {
    let lines = match (body.height, body.width) {
        (0..10, _) => 1,
        (10..16, _) | (_, 140..) => 2,
        _ => 3,
    };
    above(body, lines, state.rebalances.len())
}

pub(super) fn events(state: &State, body: Rect) -> TablePlaces {
    above(body, u16::from(body.height >= 4), state.events.len())
}

pub(super) fn problems(state: &State, body: Rect) -> TablePlaces {
    above(body, u16::from(body.height >= 8), state.problems.len())
}

/// Gives each list its height, and keeps an open page scrolled within its lines.
pub(super) fn fit(state: &mut State) {
    let heights = heights(state);
    state.groups.fit(heights.groups);
    state.slices.1.fit(heights.slices);
    // The last line counts the members that do not fit.
    let hides = state.members.len() > heights.members && heights.members > 1;
    state.members.fit(heights.members - usize::from(hides));
    state.partitions.fit(heights.partitions);
    state.problems.fit(heights.problems);
    state.rebalances.fit(heights.rebalances);
    state.events.fit(heights.events);
    if let Some(open) = &state.page {
        let body = frame(state).body;
        let lines = pages::height(state, open, usize::from(body.width));
        let below = lines.saturating_sub(usize::from(body.height));
        state.page_top = state.page_top.min(below);
        state.page_below = below - state.page_top;
    }
}

/// The number of rows of each list at the current screen size.
fn heights(state: &State) -> Heights {
    let body = frame(state).body;
    let rows = |area: Rect| usize::from(area.height.saturating_sub(1));
    let first = groups(state, body);
    let group = match state.screen() {
        Screen::Group(_) => group(state, state.open_group(), body),
        Screen::Groups => first.group,
        Screen::By(_) | Screen::Problems | Screen::Rebalances(_) | Screen::Events => GroupPlaces::default(),
    };
    Heights {
        groups: rows(first.table),
        slices: rows(slices(state, body).table),
        members: rows(group.members),
        partitions: rows(group.partitions),
        problems: rows(problems(state, body).table),
        rebalances: rows(rebalances(state, body).table),
        events: rows(events(state, body).table),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::look::theme::Theme;
    use crate::look::{Charset, Look};
    use crate::model::{Name, Zone};
    use crate::tui::tests::fixtures::incident;
    use crate::tui::update::{Action, update};
    use std::time::Duration;

    #[test]
    fn places_never_leave_the_screen() {
        let look = Look { theme: Theme::mono(), charset: Charset::Ascii, zone: Zone::default() };
        let mut state = State::new(look, Name::new("c"), 2000, (80, 24));
        update(&mut state, Action::View(Box::new(incident::view())), Duration::ZERO);
        for width in [0, 1, 10, 20, 40, 80, 172] {
            for height in 0..60 {
                state.size = (width, height);
                for screen in
                    [None, Some(Screen::Group(Name::new("billing"))), Some(Screen::Problems), Some(Screen::Events)]
                {
                    state.screens = screen.into_iter().collect();
                    let frame = frame(&state);
                    let parts = [frame.header, frame.banner, frame.body, frame.timeline, frame.footer];
                    assert_eq!(parts.iter().map(|part| part.height).sum::<u16>(), height);
                    for places in [
                        rebalances(&state, frame.body),
                        events(&state, frame.body),
                        problems(&state, frame.body),
                        slices(&state, frame.body),
                    ] {
                        let TablePlaces { tally, table, below } = places;
                        assert!([tally, table, below].iter().all(|place| place.bottom() <= frame.body.bottom()));
                    }
                    let inside = |places: GroupPlaces| {
                        let GroupPlaces { title, why, chart, members, metrics, rule, topics, partitions } = places;
                        let all = [title, why, chart, members, metrics, rule, topics, partitions];
                        assert!(all.iter().all(|place| place.bottom() <= frame.body.bottom()), "{places:?}");
                        assert!(all.iter().all(|place| place.right() <= width), "{places:?}");
                    };
                    let places = groups(&state, frame.body);
                    assert!(places.table.bottom() <= frame.body.bottom());
                    inside(places.group);
                    inside(group(&state, state.open_group(), frame.body));
                }
            }
        }
    }
}
