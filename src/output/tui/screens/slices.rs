//! All topics, hosts or brokers, and below them the groups of the selected one.

use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::{Layout, Rect};
use ratatui::style::Style;

use crate::diagnosis::view::{Breakdown, Slice};
use crate::output::look::theme::Role;
use crate::output::table::groups::{Groups, TopicLag};
use crate::output::table::slices::{SliceRow, Slices};
use crate::output::tui::canvas::{BOLD, Canvas, Frames, Label, Panel};
use crate::output::tui::keymap::Command;
use crate::output::tui::layout;
use crate::output::tui::screens::{groups, tally};
use crate::output::tui::state::searched::field_of;
use crate::output::tui::state::{Focus, State};
use crate::output::tui::widgets::table::Listed;
use crate::output::wording::breakdown::{concentration, noun};
use crate::output::wording::figures::{capital, plural};

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, breakdown: Breakdown) {
    let (areas, table) = (layout::of_list(state, area), table(state, breakdown));
    let (slices, list) = &state.slices;
    let [tally, sentence] = Layout::vertical([Length(1), Fill(1)]).areas(areas.above);
    tally::draw(canvas, tally, state);
    let totals = Label(tally::totals(state), canvas.look.style(Role::Muted));
    let again = match breakdown {
        Breakdown::Hosts if state.has_owners() => {
            format!(" ({} again: owners)", state.keymap.key(Command::By(Breakdown::Hosts)))
        }
        _ => String::new(),
    };
    let panel = Panel { top_right: totals, ..Panel::titled(format!("{}s{again}", capital(noun(breakdown)))) };
    let inner = table.frame(canvas, areas.table, panel, list);
    if state.awaits_slices() {
        return canvas.paragraph(inner, "Adding up the partitions.", Style::new());
    }
    if list.is_empty() {
        let what = noun(breakdown);
        let nothing = if list.filter.is_empty() { format!("No {what}s yet.") } else { list.filter.nothing(what) };
        return canvas.paragraph(inner, &nothing, Style::new());
    }
    if let Some((words, is_concentrated)) =
        concentration(breakdown, slices, &state.shared_causes).filter(|_| state.is_fresh())
    {
        let style = if is_concentrated { state.look.style(Role::Warn) } else { Style::new() };
        canvas.paragraph(sentence, &words, style.patch(BOLD));
    }
    table.draw(canvas, inner);
    if let Some(slice) = state.selected_slice() {
        let inner = Panel::titled(heading(state, breakdown, slice)).draw(canvas, areas.below);
        groups(state).draw(canvas, inner);
    }
}

pub(super) fn table(state: &State, breakdown: Breakdown) -> Listed<'_, Slices> {
    let (slices, list) = &state.slices;
    let row = |index: usize| Some(SliceRow::in_view(slices.get(index)?, breakdown, &state.view));
    let rows = list.visible().filter_map(|(_, index, selected)| Some((row(index)?, state.is_fresh(), selected)));
    let mut table = Listed::new(state, rows).of_list(Focus::Slices, state.slice_sort, state.table());
    table.field = Some(field_of(breakdown));
    table
}

/// The groups of the selected row.
pub(super) fn groups(state: &State) -> Listed<'_, Groups> {
    let below = layout::of_list(state, layout::frame(state).body).below;
    let rows = usize::from(Frames::at(state.size).inner(below).height.saturating_sub(1));
    let mut table = groups::table_of(state, state.slice_groups().take(rows).map(|group| (group, false)));
    if let Some(topic) = state.selected_slice()
        && state.breakdown() == Some(Breakdown::Topics)
    {
        for shown in &mut table.rows {
            shown.row.in_topic = TopicLag::of(shown.row.group, &topic.name);
        }
    }
    table.subject = format!("{:?}", state.table());
    table
}

/// The title above the groups of a slice: `broker 2, kafka-2:9092, rack b: 12 groups`.
fn heading(state: &State, breakdown: Breakdown, slice: &Slice) -> String {
    let name = state.look.full(&slice.name);
    let mut words = match breakdown {
        Breakdown::Brokers => format!("broker {name}"),
        Breakdown::Owners if name.is_empty() => "No owner".to_owned(),
        _ => name.into_owned(),
    };
    let node = slice.name.raw().parse().ok().and_then(|id: i32| state.view.cluster.nodes.get(&id));
    if let Some(node) = node.filter(|_| breakdown == Breakdown::Brokers) {
        words = format!("{words}, {}:{}", state.look.full(&node.host), node.port);
        if let Some(rack) = &node.rack {
            words = format!("{words}, rack {}", state.look.full(rack));
        }
    }
    let scope = if breakdown == Breakdown::Topics { ", with the lag in this topic" } else { "" };
    format!("{words}: {}{scope}", plural(slice.groups.len(), "group"))
}
