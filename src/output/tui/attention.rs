//! What the dashboard tells a user who is not looking at it: the terminal's title, and when its bell rings.

use std::collections::BTreeMap;

use crate::diagnosis::rank::Severity;
use crate::diagnosis::tuning::VANISHED_GROUP_RETENTION;
use crate::diagnosis::view::View;
use crate::model::{At, Name};
use crate::output::tui::state::State;
use crate::output::tui::state::clusters::Clusters;
use crate::output::wording::figures::plural;
use crate::output::wording::selection::may_read_selected_topics;

/// The most cells of a cluster's name in the title.
const MAX_NAME_WIDTH: usize = 60;

/// Such as `2 critical, 1 warning, 13 ok - prod-eu - lagtop`. The counts come first, because a tab cuts off the end.
pub(super) fn title(clusters: &Clusters) -> String {
    let state = clusters.state();
    let profile = state.profile.as_ref().map(|(name, _)| name);
    let name = clusters.title.as_ref().or(profile).unwrap_or_else(|| state.cluster());
    let caveat = clusters.states.iter().find_map(caveat).map_or_default(|caveat| format!("{caveat}: "));
    format!("{caveat}{} - {} - lagtop", counts(&clusters.states), state.look.name(name, MAX_NAME_WIDTH))
}

/// Why the counts are not those of a real cluster at this moment.
fn caveat(state: &State) -> Option<&'static str> {
    if state.replay {
        Some("REPLAY")
    } else if state.is_past() {
        Some("PAST")
    } else if state.paused {
        Some("PAUSED")
    } else {
        state.view.cluster.simulated.then_some("SIMULATED")
    }
}

fn counts(states: &[State]) -> String {
    let current: Vec<_> = states.iter().filter_map(State::current_counts).collect();
    if current.is_empty() {
        return "no current data".to_owned();
    }
    let critical: usize = current.iter().map(|counts| counts.critical).sum();
    let warning: usize = current.iter().map(|counts| counts.warning).sum();
    let unknown: usize = current.iter().map(|counts| counts.unknown).sum();
    let catching_up: usize = current.iter().map(|counts| counts.catching_up).sum();
    let dormant: usize = current.iter().map(|counts| counts.dormant.groups).sum();
    let ok: usize = current.iter().map(|counts| counts.ok).sum();
    let unread = states.len() - current.len();
    let parts = [
        (critical, format!("{critical} critical")),
        (unread, format!("{} unread", plural(unread, "cluster"))),
        (warning, plural(warning, "warning")),
        (unknown, format!("{unknown} unknown")),
        (catching_up, format!("{catching_up} catching up")),
        (dormant, format!("{dormant} dormant")),
        (ok, format!("{ok} ok")),
    ];
    let mut words: Vec<String> = parts.into_iter().filter(|(count, _)| *count > 0).map(|(_, words)| words).collect();
    if states.iter().any(|state| state.current_counts().is_some() && state.lacks_groups()) {
        words.push("incomplete".to_owned());
    }
    if words.is_empty() { "no active groups".to_owned() } else { words.join(", ") }
}

/// Remembers which groups of a cluster are critical, so that the bell rings once for each.
#[derive(Debug, Default)]
pub(super) struct Bell {
    /// Each with the time at which it was last seen critical.
    critical: BTreeMap<Name, At>,
}

impl Bell {
    /// Takes the next view, and returns whether a group has become critical in it.
    pub(super) fn observe(&mut self, view: &View, state: &State) -> bool {
        self.critical.retain(|id, last_seen| {
            // A group that has left the selection comes back with the incident that it had.
            let Some(group) = view.group(id) else { return view.now.since(*last_seen) <= VANISHED_GROUP_RETENTION };
            let is_same_incident = group.incident().is_none_or(|incident| incident.began <= *last_seen);
            // A group that cannot be read has not recovered. Otherwise each reconnect would ring again.
            is_same_incident && matches!(group.judgement.severity, Severity::Critical | Severity::Unknown)
        });
        let known = self.critical.len();
        let critical = view.groups.iter().filter(|group| {
            let is_listed =
                (!state.selects_topics || may_read_selected_topics(group)) && !state.hidden.contains(&group.id);
            group.judgement.severity == Severity::Critical && is_listed && !group.is_dormant()
        });
        self.critical.extend(critical.map(|group| (group.id.clone(), view.now)));
        self.critical.len() > known
    }
}
