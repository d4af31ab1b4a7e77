//! Every screen at every size, with names that nobody would choose.

use std::sync::Arc;

use super::*;
use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::ObservedGroup;
use crate::output::tui::tests::fixtures::coordinator_log;

/// The keys that lead to each screen and page.
pub(super) const WAYS: [&str; 21] = [
    "", "\n", "\n\t", "\n\n", "\n\t\n", "e", "e\n", "ed", "E", "m", "mm", "3", "t", "t\n", "H", "b", "?", "d", "L",
    "/x", ":s",
];

/// The view with control characters, wide letters, emoji and great length in every name.
fn strange(mut view: View) -> View {
    let long = "很长".repeat(40);
    let strange = |name: &Name| Name::new(format!("\x1b]0;x\x07👩‍👩‍👧🦀\u{202e}{}{long}", name.raw()));
    for group in &mut view.groups {
        let AssessedGroup { members, observed: ObservedGroup { id, partitions, assignor, .. }, .. } =
            &mut Arc::make_mut(group).assessed;
        *id = strange(id);
        *assignor = assignor.as_ref().map(strange);
        for member in members {
            (member.id, member.client_id, member.host) =
                (strange(&member.id), strange(&member.client_id), strange(&member.host));
        }
        for partition in partitions {
            partition.topic = strange(&partition.topic);
        }
    }
    view.groups.sort_by(|a, b| a.id.cmp(&b.id));
    for problem in Arc::make_mut(&mut view.problems) {
        (problem.scope, problem.cause) = (Scope::Group(strange(&Name::new("secret"))), strange(&problem.cause));
    }
    for event in Arc::make_mut(&mut view.events) {
        let event = Arc::make_mut(event);
        event.group = strange(&event.group);
    }
    view.cluster.name = strange(&view.cluster.name);
    view
}

/// Draws every screen at these sizes.
fn sweep(view: &View, sizes: &[(u16, u16)]) {
    for way in WAYS {
        let mut bench = Bench::with(view.clone(), (120, 40));
        bench.go(way);
        for (width, height) in sizes {
            bench.act(Action::Resize(*width, *height));
            bench.key(Key::Down);
            let text = bench.text();
            assert!(!text.replace('\n', "").contains(char::is_control), "{way:?} at {width}x{height}: {text}");
        }
    }
}

#[test]
fn no_size_panics_and_no_byte_of_a_stranger_reaches_the_screen() {
    let mut sizes = vec![(0, 0), (1, 1), (0, 24), (80, 0), (19, 50), (20, 5), (172, 18), (300, 3)];
    sizes.extend((0..13).map(|step| (10 * step + step % 3, 7 * step % 46)));
    for view in [strange(incident::view()), strange(coordinator_log::view()), View::default()] {
        sweep(&view, &sizes);
    }
}

/// Every 43rd size covers each width and each height. `LAGTOP_TEST_ALL_SIZES=1` tries all 6,026, which is worth its time
/// after a layout has changed.
#[test]
#[ignore = "long: draws every width and height"]
fn every_single_size() {
    let step = if std::env::var_os("LAGTOP_TEST_ALL_SIZES").is_some() { 1 } else { 43 };
    let all = (0..=130).flat_map(|width| (0..=45).map(move |height| (width, height)));
    let sizes: Vec<(u16, u16)> = all.step_by(step).collect();
    sweep(&coordinator_log::view(), &sizes);
    sweep(&strange(incident::view()), &sizes);
}
