//! The options of a group that is behind, the cheapest first. They connect the plan with Do, which is the marked row.

use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Line;
use ratatui::widgets::{Row, Table};

use crate::diagnosis::evidence::Drain;
use crate::diagnosis::plan::{Mark, Outcome, PlanOption, PlannedChange};
use crate::diagnosis::view::GroupView;
use crate::output::look::text;
use crate::output::look::theme::Role;
use crate::output::tui::canvas::{BOLD, Canvas, Label, Panel};
use crate::output::tui::keymap::{self, Command};
use crate::output::tui::state::State;
use crate::output::wording::figures::{plural, round_time};
use crate::output::wording::plan;

const GAP: u16 = 2;

pub(super) fn draw(canvas: &mut Canvas<'_>, area: Rect, state: &State, group: &GroupView) {
    if area.is_empty() {
        return;
    }
    let (look, muted) = (canvas.look, canvas.look.style(Role::Muted));
    let inner = canvas.frames.inner(area);
    let all = state.listed_options(group);
    let marked = group.highlighted_option();
    let shown = fitting(&all, marked, inner.height.into());
    let has_titles = shown.len() < usize::from(inner.height);
    let hidden = all.len() - shown.len();
    let title = match group.plan_options().mark() {
        // The mark alone would read as advice. The line below the two halves has the same caveat.
        Mark::AfterCheck if state.recommended_instead(group).is_none() => "Options, if the check finds nothing",
        Mark::Provisional if state.recommended_instead(group).is_none() => {
            "Options, provisional until the cause is known"
        }
        _ if has_titles => "Options",
        _ => "Options, and when each drains the lag",
    };
    Panel {
        top_right: Label(if hidden > 0 { format!("{hidden} more") } else { String::new() }, muted),
        footer: Label(keys(state), muted),
        ..Panel::titled(title)
    }
    .draw(canvas, area);

    let titles = has_titles.then(|| (["  OPTION", "DRAINS IN", "MOVES", "WHAT IT TAKES"].map(str::to_owned), muted));
    let rows = shown.into_iter().map(|option| {
        let (mark, style) = match marked {
            Some(marked) if marked == option => (look.sign("▶", ">"), BOLD),
            _ if option.is_advisable() => (" ", Style::new()),
            _ => (" ", muted),
        };
        let limited = if Some(option) == marked { with_limited_moves(option, group) } else { None };
        let option = limited.as_ref().unwrap_or(option);
        let name = format!("{mark} {}", look.text(&name(option, group)));
        let moves = if has_titles {
            option.moved_partition_count.to_string()
        } else {
            plural(option.moved_partition_count, "move")
        };
        ([name, drain_time(option), moves, plan::effort(option, group.consumer_setup())], style)
    });
    let rows: Vec<_> = titles.into_iter().chain(rows).collect();
    let [name_width, time_width, moves_width] = [0, 1, 2].map(|column| {
        let widest = rows.iter().map(|(cells, _)| text::width(&cells[column])).max().unwrap_or(0);
        (widest as u16).min(inner.width / 2)
    });
    let effort_width = inner.width.saturating_sub(name_width + time_width + moves_width + 3 * GAP);
    let cut =
        |words: &str, width: u16| Line::from(text::head(words, width.into(), look.glyphs().ellipsis).into_owned());
    let rows = rows.into_iter().map(|([name, time, moves, effort], style)| {
        let [time, moves] = [time, moves].map(|figure| Line::from(figure).right_aligned());
        Row::new([cut(&name, name_width), time, moves, cut(&effort, effort_width)]).style(style)
    });
    let widths = [Length(name_width), Length(time_width), Length(moves_width), Fill(1)];
    canvas.widget(Table::new(rows, widths).column_spacing(GAP), inner);
}

/// The option with the figures of the plan on the right, if the user has limited its moves.
fn with_limited_moves(option: &PlanOption, group: &GroupView) -> Option<PlanOption> {
    let plan = group.plan().filter(|plan| plan.question.max_moves.is_some())?;
    let mut limited = PlanOption { drain: plan.drains.group, moved_partition_count: plan.moves, ..option.clone() };
    limited.recovery_forecast.partial_recovery = group.planned_partial_recovery().cloned();
    Some(limited)
}

/// The options that get a row, in their order. The marked one and the plan's are the last to go.
fn fitting<'a>(all: &[&'a PlanOption], marked: Option<&PlanOption>, rows: usize) -> Vec<&'a PlanOption> {
    let mut kept: Vec<(usize, &PlanOption)> = all.iter().copied().enumerate().collect();
    kept.sort_by_key(|(_, option)| {
        (Some(*option) != marked, !option.change.needs_custom_java_assignor(), !option.is_advisable())
    });
    kept.truncate(rows);
    kept.sort_by_key(|(index, _)| *index);
    kept.into_iter().map(|(_, option)| option).collect()
}

fn name(option: &PlanOption, group: &GroupView) -> String {
    match &option.change {
        PlannedChange::Assignor(assignor, 0) => assignor.to_string(),
        PlannedChange::Assignor(assignor, more) => format!("{assignor} +{more}"),
        PlannedChange::Without(member) => format!("stop {}", group.member_name_by_id(member)),
        PlannedChange::Replace(member) => format!("replace {}", group.member_name_by_id(member)),
        PlannedChange::Leave | PlannedChange::Members(_) => option.label(),
    }
}

fn drain_time(option: &PlanOption) -> String {
    // A row that cures some partitions by making others late never drains, and says only that.
    if let Some(partial) = &option.recovery_forecast.partial_recovery
        && partial.partitions_staying_behind.count_made_late_by_plan == 0
    {
        return format!("{} in {}", plan::cured_share(partial), plan::cure_time(partial));
    }
    match option.drain.drain {
        // This says why Do passes over a row that seems to be in time.
        Drain::In(time) if option.outcome == Outcome::NoHeadroom => format!("{}, tight", round_time(time)),
        Drain::In(time) => round_time(time),
        Drain::Never => "never".to_owned(),
        Drain::Done => "0s".to_owned(),
        Drain::Unknown | Drain::None(_) => "?".to_owned(),
    }
}

fn keys(state: &State) -> String {
    let draws = (Command::Ask(keymap::Change::Assignor), "draws the next option".to_owned());
    let copies = state.copied().map(|(copied, _)| (Command::Copy, format!("copies {}", copied.name())));
    let hints = std::iter::once(draws).chain(copies).map(|(command, effect)| (state.keymap.key(command), effect));
    hints
        .filter(|(key, _)| !key.is_empty())
        .map(|(key, effect)| format!("{key} {effect}"))
        .collect::<Vec<_>>()
        .join("; ")
}
