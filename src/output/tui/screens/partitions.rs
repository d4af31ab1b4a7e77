//! The partitions of a group, and before them its lag by topic.

use crate::diagnosis::view::GroupView;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::table::Priority;
use crate::output::table::partitions::{PartitionRow, Partitions};
use crate::output::table::slices::{SliceRow, Slices};
use crate::output::tui::canvas::{Canvas, Label, Panel};
use crate::output::tui::layout::GroupAreas;
use crate::output::tui::state::columns::Table;
use crate::output::tui::state::{Focus, State, Tab};
use crate::output::tui::widgets::table::Listed;
use crate::output::wording::figures::{and_more, plural};
use crate::output::wording::plan_effect::shown_plan;
use crate::output::wording::verdict;

/// The greatest width of a topic's name in the line above the partitions.
const TOPIC_WIDTHS: [usize; 2] = [60, 18];
/// The room for the corners and the title of the panel.
const TITLE_WIDTH: u16 = 24;

pub(super) fn table<'a>(state: &'a State, group: &'a GroupView) -> Listed<'a, Partitions> {
    let is_fresh = state.is_fresh_group(group);
    let rows = state.partitions.visible();
    let rows = rows.filter_map(|(_, index, selected)| Some((PartitionRow::at(group, index)?, is_fresh, selected)));
    let mut table = Listed::new(state, rows).of_list(Focus::Partitions, state.partition_sort, Some(Table::Partitions));
    table.subject = format!("{} {}", group.id, shown_plan(group).is_some());
    // Below the two assignments, this table stands in for the list of moves.
    if shown_plan(group).is_some() && !matches!(state.tab(), Some((Tab::Partitions, _))) {
        table.priorities = &[("now", Priority::Essential(8)), ("then", Priority::Essential(9))];
    }
    table
}

pub(super) fn topics<'a>(state: &'a State, group: &GroupView) -> Listed<'a, Slices> {
    let is_fresh = state.is_fresh_group(group);
    let rows = state.topics.iter().take(usize::from(state.size.1));
    let mut table = Listed::new(state, rows.map(|slice| (SliceRow::of_group(slice), is_fresh, false)));
    table.subject = group.id.to_string();
    table
}

pub(super) fn draw(canvas: &mut Canvas<'_>, areas: &GroupAreas, state: &State, group: &GroupView) {
    let muted = canvas.look.style(Role::Muted);
    if !areas.topics.is_empty() {
        let rows = usize::from(canvas.frames.inner(areas.topics).height.saturating_sub(1));
        let hidden = state.topics.len().saturating_sub(rows);
        let footer = Label(if hidden > 0 { format!("{hidden} more") } else { String::new() }, muted);
        let inner = Panel { footer, ..Panel::titled(plural(state.topics.len(), "topic")) }.draw(canvas, areas.topics);
        topics(state, group).draw(canvas, inner);
    }
    if areas.partitions.is_empty() {
        return;
    }
    let is_unread = group.partitions.is_empty() && !group.progress_read;
    let title = if is_unread { "Partitions: unknown".to_owned() } else { plural(group.partitions.len(), "partition") };
    let table = table(state, group);
    let by_topic = if areas.topics.is_empty() { lag_by_topic(state, areas.partitions.width) } else { String::new() };
    let panel = Panel { top_right: Label(by_topic, muted), ..Panel::titled(title) };
    let inner = table.frame(canvas, areas.partitions, panel, &state.partitions);
    if !state.partitions.is_empty() {
        table.draw(canvas, inner);
    } else if !group.partitions.is_empty() {
        canvas.paragraph(inner, &state.partitions.filter.nothing("partition"), muted);
    }
}

/// The lag of as many topics as fit beside the title. Empty for a group with one topic.
fn lag_by_topic(state: &State, width: u16) -> String {
    let topics = &state.topics;
    let line = |(count, width): (usize, usize)| {
        let names = state.look.names(topics[..count].iter().map(|topic| &topic.name), width).into_iter().zip(topics);
        let lags = names.map(|(name, topic)| format!("{name} {}", verdict::total(&topic.totals, &state.look)));
        format!("lag: {}{}", lags.collect::<Vec<_>>().join(", "), and_more(topics.len() - count))
    };
    let forms = (1..=topics.len().min(8)).rev().flat_map(|count| TOPIC_WIDTHS.map(|width| (count, width)));
    text::first_fitting(forms.map(line), usize::from(width.saturating_sub(TITLE_WIDTH)))
}
