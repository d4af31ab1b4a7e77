//! What an action means with several clusters: keys go to the overview or to the open cluster, and time passes for all.

use std::time::Duration;

use ratatui::layout::Position;

use super::{Action, Effect, update};
use crate::output::tui::keymap::Command;
use crate::output::tui::keymap::key::Mouse;
use crate::output::tui::layout;
use crate::output::tui::state::clusters::{Clusters, Overview};

/// Each effect comes with the index of its cluster.
pub(in crate::output::tui) fn update_all(
    clusters: &mut Clusters,
    action: Action,
    now: Duration,
) -> Vec<(usize, Effect)> {
    let selected = clusters.selected();
    let effects = match action {
        Action::Tick => return to_all(clusters, || Action::Tick, now),
        Action::Resize(columns, rows) => return to_all(clusters, || Action::Resize(columns, rows), now),
        Action::Background(rgb) => return to_all(clusters, || Action::Background(rgb), now),
        Action::Logged(logged) => return to_all(clusters, || Action::Logged(logged.clone()), now),
        action if clusters.is_open => update(&mut clusters.states[selected], action, now),
        Action::Key(key) => match clusters.state().keymap.binding(key).map(|binding| binding.command) {
            // These mean the same everywhere.
            Some(Command::Interrupt | Command::Suspend | Command::Repaint | Command::Theme) => {
                update(&mut clusters.states[selected], action, now)
            }
            Some(Command::Help) => {
                obey(clusters, Command::Open);
                update(&mut clusters.states[selected], action, now)
            }
            command => command.and_then(|command| obey(clusters, command)).into_iter().collect(),
        },
        Action::Mouse(mouse) => {
            point(clusters, mouse);
            Vec::new()
        }
        _ => Vec::new(),
    };
    let state = &mut clusters.states[selected];
    if state.overview == Overview::Wanted {
        (state.overview, clusters.is_open) = (Overview::Above, false);
    }
    if clusters.title.is_some() {
        let theme = clusters.states[selected].look.theme.clone();
        clusters.states.iter_mut().for_each(|state| state.look.theme = theme.clone());
    }
    effects.into_iter().map(|effect| (selected, effect)).collect()
}

fn to_all(clusters: &mut Clusters, action: impl Fn() -> Action, now: Duration) -> Vec<(usize, Effect)> {
    let of_cluster = |(index, state)| update(state, action(), now).into_iter().map(move |effect| (index, effect));
    clusters.states.iter_mut().enumerate().flat_map(of_cluster).collect()
}

/// Runs a command on the overview.
fn obey(clusters: &mut Clusters, command: Command) -> Option<Effect> {
    let (order, selected) = (clusters.order(), clusters.selected());
    let row = order.iter().position(|index| *index == selected).unwrap_or(0);
    let row = match command {
        Command::Quit => return Some(Effect::Quit),
        Command::Save(format) => return Some(Effect::Save(format)),
        Command::Up => row.saturating_sub(1),
        Command::Down => row + 1,
        Command::Top | Command::PageUp => 0,
        Command::Bottom | Command::PageDown => usize::MAX,
        Command::Open => {
            clusters.is_open = true;
            row
        }
        _ => return None,
    };
    clusters.chosen = order.get(row).or(order.last()).copied();
    None
}

/// A click selects a row, and opens it if it is selected.
fn point(clusters: &mut Clusters, mouse: Mouse) {
    let Mouse::Click { column, row } = mouse else {
        obey(clusters, if mouse == Mouse::WheelUp { Command::Up } else { Command::Down });
        return;
    };
    let rows = layout::of_clusters(clusters);
    let clicked = rows.listed.iter().zip(rows.inner.y + 1..).find(|(_, y)| *y == row);
    if let Some((index, _)) = clicked.filter(|_| rows.inner.contains(Position { x: column, y: row })) {
        clusters.is_open = *index == clusters.selected();
        clusters.chosen = Some(*index);
    }
}
