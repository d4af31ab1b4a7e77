//! The list gives its space to the answer. The test of consistency runs [`fault`] on the recordings and the scenes.

use super::*;
use crate::output::tui::canvas::Frames;
use crate::output::tui::layout;
use crate::output::wording::group_summary::summary;
use crate::output::wording::plan_effect::shown_plan;

/// The first thing that is wrong with the list of a view, at any of three sizes.
pub(crate) fn fault(view: &View) -> Option<(&'static str, String)> {
    let mut bench = Bench::with(view.clone(), (80, 24));
    [(80, 24), (120, 36), (160, 50)].into_iter().find_map(|(width, height)| {
        bench.act(Action::Resize(width, height));
        Some((fault_of(&bench)?, bench.text()))
    })
}

fn fault_of(bench: &Bench) -> Option<&'static str> {
    let (state, buffer) = (&bench.state, bench.buffer());
    let (group, areas) = (state.selected_group()?, layout::of_group(state));
    let letters = |text: &str| -> String { text.to_lowercase().chars().filter(|c| c.is_alphanumeric()).collect() };
    let within = |area: Rect| letters(&area.positions().map(|at| buffer[at].symbol()).collect::<String>());
    let said = summary(group, state.is_fresh_group(group), state.wall(), &state.look);
    // A title may leave out the partitions, which the tables name.
    let what = said.what.rsplit_once(" (").filter(|_| said.what.ends_with(')')).map_or(&*said.what, |(what, _)| what);
    let action = said.action.as_deref().unwrap_or_default();
    if ![what, said.why.as_deref().unwrap_or_default(), action]
        .iter()
        .all(|text| within(areas.summary).contains(&letters(text)))
    {
        return Some("the summary is cut");
    }
    let panels = [areas.chart, areas.changes, areas.members, areas.options, areas.moves, areas.partitions];
    if panels.into_iter().any(|panel| !panel.is_empty() && within(Frames::Whole.inner(panel)).is_empty()) {
        return Some("a panel is empty");
    }
    let is_plan_drawn = shown_plan(group).is_some() && within(areas.members).contains("lagbalanced");
    if group.would_gain() && !crate::output::wording::verdict::is_quiet(group) && !is_plan_drawn {
        return Some("a plan that would help is not drawn");
    }
    if action.contains("the backlog drains in") && within(areas.members).contains("noforecastyet") {
        return Some("Do has a drain time, and the assignment has none");
    }
    match shown_plan(group) {
        Some(_) if group.is_plan_ruled_out() => Some("a plan is drawn that the cause rules out"),
        Some(plan) if action.starts_with("Move ") && !action.starts_with(&format!("Move {} ", plan.moves)) => {
            Some("Do has other moves than the plan")
        }
        None if action.starts_with("Move ") => Some("the plan of Do is not drawn"),
        _ => None,
    }
}

#[test]
fn a_page_down_skips_no_line() {
    let mut bench = Bench::new((80, 24));
    bench.open("billing").press("d");
    bench.key(Key::PageDown);
    assert_eq!(bench.state.page_top, usize::from(layout::of_page(&bench.state).height - 2));
}

#[test]
fn a_plan_leaves_nothing_with_a_member_that_has_crashed() {
    use crate::input::source::demo::{Frames, Options};
    let (started, mut monitor) = (crate::model::Wall(1_700_000_000_000), crate::diagnosis::monitor::Monitor::default());
    let mut demo = Frames::new(Options { scenario: "crash@45s".parse().unwrap(), started, ..Options::default() });
    std::iter::once(Frames::hello(started)).chain(demo.history().flatten()).for_each(|frame| monitor.fold(frame));
    let view = monitor.view();
    let group = view.group(&Name::new("shipping")).unwrap();
    let crashed = group.members.iter().position(|member| member.name().raw() == "shipping-2").unwrap();
    assert_eq!(group.plan().unwrap().members[crashed].partitions, 0);
    assert!(crate::output::wording::plan_effect::shown_plan(group).is_none());
}
