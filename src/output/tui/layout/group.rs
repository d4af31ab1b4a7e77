//! The layout of one group: what is wrong and what to do at the top, and the evidence below. Width buys evidence.

use ratatui::layout::Constraint::{Fill, Length, Percentage};
use ratatui::layout::{Layout, Rect};

use super::{indented, rows};
use crate::diagnosis::view::GroupView;
use crate::output::table::members::MemberRow;
use crate::output::tui::canvas::Frames;
use crate::output::tui::pages::summary::{may_be_cut, needed_rows};
use crate::output::tui::state::{State, Tab};

use crate::output::wording::plan_effect::shown_plan;
use crate::output::wording::{changes, rebalance};

/// The least width with the chart beside the summary.
pub(super) const WIDE: u16 = 120;
/// The least rows in a panel of evidence.
const EVIDENCE_ROWS: u16 = 3;
const MAX_CAUSE_ROWS: u16 = 4;
/// Where rows are short, this many members show who gives and who takes.
const MIN_MEMBER_ROWS: u16 = 4;
/// The least width at which the table of partitions has room for the planned owners.
const WITH_PLANNED_OWNERS: u16 = 100;
/// The marked option, and the plan's.
const MIN_OPTION_ROWS: u16 = 2;

/// The areas of one group. Those that a screen lacks are empty.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(in crate::output::tui) struct GroupAreas {
    pub summary: Rect,
    pub chart: Rect,
    pub tabs: Rect,
    /// Both assignments.
    pub members: Rect,
    /// The line that says what Do advises instead of the right half.
    pub recommendation: Rect,
    pub options: Rect,
    pub moves: Rect,
    pub changes: Rect,
    pub topics: Rect,
    pub partitions: Rect,
    pub causes: Rect,
    pub deployments: Rect,
    pub lanes: Rect,
    pub rebalances: Rect,
    /// The lines that scroll: the details, or what changed the hash.
    pub page: Rect,
    /// What would change the hash.
    pub outlook: Rect,
}

/// The selected group below the list of groups.
pub(in crate::output::tui) fn below_list(state: &State, area: Rect) -> GroupAreas {
    let Some(group) = state.selected_group() else { return GroupAreas::default() };
    let (areas, rest) = head(state, group, area, 0);
    assignment(state, group, areas, rest)
}

/// A group's own screen.
pub(in crate::output::tui) fn of_tab(state: &State, group: Option<&GroupView>, tab: Tab, body: Rect) -> GroupAreas {
    let Some(group) = group else { return GroupAreas { page: body, ..GroupAreas::default() } };
    let frames = Frames::at(state.size);
    let (areas, rest) = head(state, group, body, 1);
    match tab {
        Tab::Assignment => assignment(state, group, areas, rest),
        Tab::Partitions => {
            let wanted = rows(state.topics.len()) + 1 + frames.rows();
            let height = wanted.min(rest.height / 2);
            let has_room = !state.topics.is_empty() && height >= EVIDENCE_ROWS + frames.rows();
            let [topics, partitions] = split(rest, if has_room { height } else { 0 });
            with_spare_rows_in_chart(state, group, GroupAreas { topics, partitions, ..areas })
        }
        Tab::Rebalances => rebalances(state, group, areas, rest),
        Tab::TopicHash => {
            let wanted = rows(state.hash_outlook.len()) + frames.rows();
            let outlook = if rest.height >= 2 * wanted && !state.hash_outlook.is_empty() { wanted } else { 0 };
            let [page, outlook] = split(rest, rest.height - outlook);
            GroupAreas { page, outlook, ..areas }
        }
        Tab::Details => GroupAreas { page: rest, ..areas },
    }
}

/// The top `height` rows, and the rest.
fn split(area: Rect, height: u16) -> [Rect; 2] {
    Layout::vertical([Length(height), Fill(1)]).areas(area)
}

fn halves(area: Rect) -> [Rect; 2] {
    Layout::horizontal([Fill(1), Fill(1)]).areas(area)
}

/// The least height of the summary's panel. A smaller screen than 80x24 cuts sentences instead.
pub(super) fn summary_height(state: &State, group: &GroupView, panel: Rect) -> u16 {
    if may_be_cut(state) { 0 } else { rows(needed_rows(state, group, panel)) + Frames::at(state.size).rows() }
}

fn recommendation_height(state: &State, group: &GroupView) -> u16 {
    u16::from(state.recommended_instead(group).is_some())
}

/// The rows of the members. Those that do not change share one.
fn member_rows(state: &State, group: &GroupView) -> u16 {
    rows(group.members.len() - state.folded_members(group).saturating_sub(1))
}

/// The least height of the two assignments, with the line below them.
pub(super) fn members_height(state: &State, group: &GroupView) -> u16 {
    member_rows(state, group).min(MIN_MEMBER_ROWS + u16::from(state.folded_members(group) > 0))
        + 1
        + Frames::at(state.size).rows()
        + recommendation_height(state, group)
}

/// The same with all their rows.
pub(super) fn whole_members_height(state: &State, group: &GroupView) -> u16 {
    match member_rows(state, group) {
        0 => 0,
        rows => rows + 1 + Frames::at(state.size).rows() + recommendation_height(state, group),
    }
}

/// Whether the column GETS names every move, if the two assignments have this height.
fn columns_name_moves(state: &State, group: &GroupView, height: u16) -> bool {
    let visible = height.saturating_sub(1 + Frames::at(state.size).rows() + recommendation_height(state, group));
    let is_named = |(index, row): (usize, MemberRow<'_>)| {
        row.planned().is_none_or(|planned| planned.gained == 0)
            || (index < usize::from(visible) && row.names_its_gains(state.size.0.into(), &state.look))
    };
    state.member_rows(group).enumerate().all(is_named)
}

/// The least height of Options, and that with all rows and their titles. Both are 0 without options.
pub(super) fn options_heights(state: &State, group: &GroupView) -> [u16; 2] {
    let frame = Frames::at(state.size).rows();
    match rows(state.listed_options(group).len()) {
        0 => [0, 0],
        options => [options.min(MIN_OPTION_ROWS) + frame, options + 1 + frame],
    }
}

fn has_history(group: &GroupView) -> bool {
    (group.trend.len() > 1 && !group.trend_span.is_zero())
        || group.input_past().is_some_and(|past| past.rates.len() > 1)
}

/// The summary, the chart if it fits beside that, and the tabs. Returns the rest, too.
fn head(state: &State, group: &GroupView, area: Rect, tabs: u16) -> (GroupAreas, Rect) {
    let frames = Frames::at(state.size);
    let has_chart = area.width >= WIDE && area.height >= 14 && has_history(group);
    let lines = match area.height {
        0..8 if tabs > 0 => 0,
        0..10 if tabs > 0 => 2,
        0..10 => area.height,
        10..14 => 3,
        _ if !has_chart => 3 + u16::from(area.height >= 28),
        14..22 => 4,
        22..36 => 5,
        _ => 7,
    };
    let columns = Layout::horizontal([Fill(1), Percentage(if has_chart { 35 } else { 0 })]);
    // Further facts give way to the two assignments and the options.
    let lines = if shown_plan(group).is_some() {
        let taken = tabs + frames.rows() + members_height(state, group) + options_heights(state, group)[1];
        lines.min(area.height.saturating_sub(taken).max(2 + u16::from(has_chart)))
    } else {
        lines
    };
    let height = (lines + frames.rows()).max(summary_height(state, group, columns.split(area)[0]));
    // Rows that are too few for a table have room for further facts.
    let height = if tabs == 0 && area.height < height + 2 + frames.rows() { area.height } else { height };
    let [top, tabs, rest] = Layout::vertical([Length(height), Length(tabs), Fill(1)]).areas(area);
    let [summary, chart] = columns.areas(top);
    (GroupAreas { summary, chart, tabs: indented(tabs), ..GroupAreas::default() }, rest)
}

/// The members and the options come first. The moves or the partitions, and then the chart and the changes, get what they leave.
fn assignment(state: &State, group: &GroupView, mut areas: GroupAreas, area: Rect) -> GroupAreas {
    let frames = Frames::at(state.size);
    let smallest = 2 + frames.rows();
    if area.height < smallest {
        return areas;
    }
    let (wanted, line) = (whole_members_height(state, group), recommendation_height(state, group));
    let [_, whole] = options_heights(state, group);
    let spare = area.height.saturating_sub(members_height(state, group));
    let for_options = if spare > frames.rows() { whole.min(spare) } else { 0 };
    // A hundred members must not push out the moves, which are a part of the answer.
    let room = area.height - for_options;
    let moves = shown_plan(group).map_or(0, |plan| plan.moves);
    let (has_moves, move_rows) = (moves > 0 && !columns_name_moves(state, group, room), rows(moves) + frames.rows());
    let for_moves = if has_moves && room >= 4 * smallest { move_rows.clamp(smallest, room / 3) } else { 0 };
    let height = wanted.min(room - for_moves);
    let mut rest;
    [areas.members, rest] = split(area, if height > 0 && room - height < smallest { room } else { height });
    if areas.members.height > smallest {
        let [members, below] = split(areas.members, areas.members.height - line);
        (areas.members, areas.recommendation) = (members, indented(below));
    }
    [areas.options, rest] = split(rest, for_options);

    let has_partitions = !group.partitions.is_empty();
    let changes = state.wall().map_or(0, |now| changes::recent(group, changes::MAX_LISTED, now, &state.look).len());
    let (has_changes, changes_height) = (changes > 0, rows(changes) + frames.rows());
    let has_room_below = rest.height >= smallest + EVIDENCE_ROWS + frames.rows() && frames == Frames::Whole;
    if !areas.chart.is_empty() && has_changes && rest.height >= changes_height + EVIDENCE_ROWS + 1 + frames.rows() {
        // Beside a tall table, a few changes would leave an empty box.
        [areas.changes, rest] = split(rest, changes_height);
    } else if !areas.chart.is_empty() {
        let width = if has_changes { areas.chart.width } else { 0 };
        [rest, areas.changes] = Layout::horizontal([Fill(1), Length(width)]).areas(rest);
    } else if has_room_below && (has_changes || has_history(group)) {
        let evidence;
        [rest, evidence] = split(rest, rest.height - (EVIDENCE_ROWS + frames.rows()).max(rest.height * 2 / 5));
        [areas.chart, areas.changes] = match (has_history(group), has_changes) {
            (true, true) => halves(evidence),
            (true, false) => [evidence, Rect::default()],
            (false, _) => [Rect::default(), evidence],
        };
    }
    // The table of partitions has the moves in a column, so one of the two panels is enough.
    let table_shows_all_moves = rest.height >= partitions_height(state, group) && rest.width >= WITH_PLANNED_OWNERS;
    if has_moves && !table_shows_all_moves {
        areas.moves = rest;
    } else if has_partitions {
        areas.partitions = rest;
    }
    with_spare_rows_in_chart(state, group, areas)
}

/// The height of a table with all partitions. A filter does not change it, so that nothing jumps while one is typed.
fn partitions_height(state: &State, group: &GroupView) -> u16 {
    rows(group.partitions.len()) + 1 + Frames::at(state.size).rows()
}

/// Gives the chart the rows that the moves or the partitions leave empty. It leaves its place beside the summary only to
/// become larger.
fn with_spare_rows_in_chart(state: &State, group: &GroupView, mut areas: GroupAreas) -> GroupAreas {
    let frame = Frames::at(state.size).rows();
    let (table, needed) = match shown_plan(group) {
        Some(plan) if !areas.moves.is_empty() => (&mut areas.moves, rows(plan.moves) + frame),
        _ => (&mut areas.partitions, partitions_height(state, group)),
    };
    if table.height <= needed || !has_history(group) {
        return areas;
    }
    let [filled, spare] = split(*table, needed);
    if areas.chart.y == spare.bottom() {
        *table = filled;
        for panel in [&mut areas.chart, &mut areas.changes].into_iter().filter(|panel| !panel.is_empty()) {
            *panel = Rect { y: spare.y, height: panel.height + spare.height, ..*panel };
        }
    } else if spare.height >= EVIDENCE_ROWS + frame && spare.area() > areas.chart.area() {
        *table = filled;
        areas.summary.width += areas.chart.width;
        areas.chart = spare;
    }
    areas
}

/// The other panels give way to the list if it would have no room, and while a rebalance is unfolded.
fn rebalances(state: &State, group: &GroupView, areas: GroupAreas, area: Rect) -> GroupAreas {
    let (frames, is_folded) = (Frames::at(state.size), state.expanded.is_empty());
    let hour = rebalance::of_last_hour(&group.rebalances);
    let list = 3 + frames.rows();
    let mut spare = if is_folded { area.height.saturating_sub(list) } else { 0 };
    let mut take = |wanted: u16, least: u16| {
        let height = if wanted > 0 && spare >= least + frames.rows() { (wanted + frames.rows()).min(spare) } else { 0 };
        spare -= height;
        height
    };
    let of_hour = |wanted: u16| if hour.is_empty() { 0 } else { wanted };
    let causes = take(of_hour(rows(state.rebalance_causes.len().max(1)).min(MAX_CAUSE_ROWS).min(area.height / 5)), 1);
    let listed = rows(group.deployments().len()).min((area.height / 5).max(2));
    let deployments = take(listed + u16::from(listed > 0), 2);
    let lanes = take(of_hour(rows(state.lane_count).clamp(1, (area.height / 3).max(1))), 2);
    let heights = [Length(causes), Length(deployments), Length(lanes), Fill(1)];
    let [causes, deployments, lanes, rebalances] = Layout::vertical(heights).areas(area);
    GroupAreas { causes, deployments, lanes, rebalances, ..areas }
}
