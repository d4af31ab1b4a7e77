//! The three highlights: idle members, rebalances, and a changed hash. Their counts are on every screen. Where the list of
//! groups leaves rows free, a panel shows the worst case of each.

use ratatui::layout::Constraint::Fill;
use ratatui::layout::{Layout, Rect};
use ratatui::style::Style;

use crate::diagnosis::view::GroupView;
use crate::output::look::theme::Role;
use crate::output::look::{bar, text};
use crate::output::tui::canvas::{BOLD, Canvas, Label, Panel};
use crate::output::tui::state::State;
use crate::output::wording::figures::{duration, plural};
use crate::output::wording::{member, metadata, rebalance};

/// The minutes of the sparkline of rebalances.
const SPARK_MINUTES: usize = 10;

/// The group in which a highlight is strongest.
struct WorstCase<'a> {
    title: &'static str,
    group: &'a GroupView,
    figure: String,
    explanation: String,
}

/// The counts that are not 0, such as `2 idle members`.
pub(super) fn counts(state: &State, is_short: bool) -> impl Iterator<Item = String> {
    let (idle, changed) = (state.counts.idle_members, state.groups_with_metadata_news().count());
    let rebalances = storms(state).map(|(_, count)| count).sum();
    let period = storms(state).next().map_or_default(|(group, _)| duration(group.storm.window));
    let within = if is_short { "/" } else { " in " };
    let counts = [
        (idle, if is_short { format!("{idle} idle") } else { plural(idle, "idle member") }),
        (rebalances, format!("{}{within}{period}", plural(rebalances, "rebalance"))),
        (changed, format!("{changed} {}", metadata::HASH_CHANGED)),
    ];
    counts.into_iter().filter(|(count, _)| *count > 0).map(|(_, words)| words)
}

/// The groups that rebalance often, each with its recent rebalances.
fn storms(state: &State) -> impl Iterator<Item = (&GroupView, usize)> {
    let groups = if state.counts.groups_in_rebalance_storm > 0 { &state.view.groups[..] } else { &[] };
    groups.iter().filter_map(|group| Some((&**group, group.rebalance_count_in_storm()?)))
}

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State) {
    if area.is_empty() {
        return;
    }
    let cases: Vec<WorstCase<'_>> =
        [most_idle(state), worst_storm(state), newest_hash(state)].into_iter().flatten().collect();
    let (look, areas) = (canvas.look, Layout::horizontal(vec![Fill(1); cases.len()]).split(area));
    let highlight = if state.is_fresh() { look.style(Role::Highlight) } else { look.style(Role::Muted) };
    for (case, area) in cases.iter().zip(areas.iter()) {
        let inner = Panel { title: Label(case.title.to_owned(), highlight.patch(BOLD)), ..Panel::default() }
            .draw(canvas, *area);
        let (width, figure) = (usize::from(inner.width), look.text(&case.figure));
        let name = look.name(&case.group.id, width.saturating_sub(text::width(&figure) + 2).max(width / 2));
        let x = canvas.put(inner.x, inner.y, inner.width, &name, Style::new()) + 2;
        canvas.put(x, inner.y, inner.right().saturating_sub(x), &figure, highlight);
        let explanation = look.text(&case.explanation);
        let explanation = text::head(&explanation, width, look.glyphs().ellipsis);
        canvas.put(inner.x, inner.y + 1, inner.width, &explanation, look.style(Role::Muted));
    }
}

fn most_idle(state: &State) -> Option<WorstCase<'_>> {
    let with_idle = state.view.groups.iter().filter(|group| group.idle > 0);
    let group = with_idle.rev().max_by_key(|group| group.idle)?.unpacked();
    Some(WorstCase {
        title: "Idle members",
        group,
        figure: format!("{} of {}", group.idle, group.members_now()),
        explanation: group.members.iter().find_map(member::idle).unwrap_or_default(),
    })
}

fn worst_storm(state: &State) -> Option<WorstCase<'_>> {
    let (group, _) = storms(state).max_by_key(|(_, count)| *count)?;
    let (count, time) = rebalance::storm(group, &state.look)?;
    let minutes = &group.rebalances.frequency.strip;
    let recent = minutes[minutes.len().saturating_sub(SPARK_MINUTES)..].iter().map(|count| Some(u64::from(*count)));
    let spark = bar::spark(&recent.collect::<Vec<_>>(), 0, SPARK_MINUTES, state.look.glyphs());
    Some(WorstCase {
        title: "Rebalances",
        group,
        figure: format!("{count} in {time}"),
        explanation: format!("{} this hour  {spark}", rebalance::per_hour(group, &state.look)),
    })
}

fn newest_hash(state: &State) -> Option<WorstCase<'_>> {
    let group = state.groups_with_metadata_news().max_by_key(|group| metadata::last_change_time(group))?;
    let (look, now) = (&state.look, state.wall());
    Some(WorstCase {
        title: "Hash changed",
        group,
        figure: metadata::last_change_time(group).map_or_default(|wall| format!("at {}", look.zone.minute(wall, now))),
        explanation: metadata::last_change(group, now, look).unwrap_or_default(),
    })
}
