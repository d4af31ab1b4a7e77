//! The partitions of a group, and before them its lag by topic.

use crate::look::text;
use crate::look::theme::Role;
use crate::monitor::view::GroupView;
use crate::table::partitions::{PartitionRow, Partitions};
use crate::table::slices::{SliceRow, Slices};
use crate::tui::canvas::Canvas;
use crate::tui::layout::GroupPlaces;
use crate::tui::state::columns::Table;
use crate::tui::state::{Focus, State};
use crate::tui::widgets::table::Listed;
use crate::wording::figures::and_more;
use crate::wording::plan_effect::shown_plan;
use crate::wording::verdict;

/// The greatest width of a topic's name in the line above the partitions.
const TOPIC_WIDTHS: [usize; 2] = [60, 18];

pub(super) fn table<'a>(state: &'a State, group: &'a GroupView) -> Listed<'a, Partitions> {
    let is_fresh = state.is_fresh_group(group);
    let rows = state.partitions.visible();
    let rows = rows.filter_map(|(_, index, selected)| Some((PartitionRow::at(group, index)?, is_fresh, selected)));
    let mut table = Listed::new(state, rows).of_list(Focus::Partitions, state.partition_sort, Some(Table::Partitions));
    table.subject = format!("{} {}", group.id, shown_plan(group).is_some());
    table
}

pub(super) fn topics<'a>(state: &'a State, group: &GroupView) -> Listed<'a, Slices> {
    let is_fresh = state.is_fresh_group(group);
    let rows = state.topics.iter().take(usize::from(state.size.1));
    let mut table = Listed::new(state, rows.map(|slice| (SliceRow::of_group(slice), is_fresh, false)));
    table.subject = group.id.to_string();
    table
}

pub(super) fn draw(canvas: &mut Canvas<'_>, places: &GroupPlaces, state: &State, group: &GroupView) {
    let shown = usize::from(places.topics.height.saturating_sub(1));
    match &state.topics[shown.min(state.topics.len())..] {
        [] => canvas.rule(places.rule),
        rest => {
            let lead = if shown == 0 { "lag by topic" } else { "other topics" };
            let line = |(count, width): (usize, usize)| {
                let names =
                    state.look.names(rest[..count].iter().map(|topic| &topic.name), width).into_iter().zip(rest);
                let lags = names.map(|(name, topic)| format!("{name} {}", verdict::total(&topic.totals, &state.look)));
                format!("{lead}: {}{}", lags.collect::<Vec<_>>().join(", "), and_more(rest.len() - count))
            };
            let forms = (1..=rest.len().min(8)).rev().flat_map(|count| TOPIC_WIDTHS.map(|width| (count, width)));
            let room = usize::from(places.rule.width.saturating_sub(5));
            canvas.heading(places.rule, &text::first_fitting(forms.map(line), room));
        }
    }
    topics(state, group).draw(canvas, places.topics);
    let area = places.partitions;
    if !state.partitions.is_empty() {
        table(state, group).draw(canvas, area);
    } else if !group.partitions.is_empty() {
        canvas.paragraph(area, &state.partitions.filter.nothing("partition"), canvas.look.style(Role::Muted));
    }
}
