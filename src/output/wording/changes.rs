//! What changed for a group lately, as a short list beside its chart.

use crate::diagnosis::rebalances::GroupEventKind;
use crate::diagnosis::view::GroupView;
use crate::model::Wall;
use crate::output::look::Look;
use crate::output::wording::{advice, cause, rebalance};

pub(crate) struct RecentChange {
    pub at: Wall,
    pub words: String,
    /// It is the change that explains the group's trouble.
    pub explains: bool,
}

/// More marks would hide the chart.
pub(crate) const MAX_LISTED: usize = 9;
/// The greatest width of the causes of a rebalance.
const CAUSE_WIDTH: usize = 70;

/// At most `limit` changes, oldest first. In trouble, they are those around the incident. Otherwise they are the
/// rebalances and the changes of topics within the last hour.
pub(crate) fn recent(group: &GroupView, limit: usize, now: Wall, look: &Look) -> Vec<RecentChange> {
    let mut changes: Vec<RecentChange> = match group.what_changed() {
        Some(events) if !events.is_empty() => {
            let all = events.iter();
            all.map(|it| RecentChange {
                at: it.at,
                words: advice::observed(it, look),
                explains: group.is_explained_by(it),
            })
            .collect()
        }
        _ => {
            let rebalances = rebalance::since_start(&group.rebalances).iter().take(limit);
            let rebalances = rebalances.map(|it| (it.began, cause::of_finished(group, it, CAUSE_WIDTH, look)));
            let recent = group.rebalances.side.iter().take_while(|event| now.since(event.wall).as_secs() < 3600);
            let topics = recent.filter(|event| matches!(event.what, GroupEventKind::Metadata { .. })).take(limit);
            let all = rebalances.chain(topics.map(|event| (event.wall, event.what.to_string())));
            all.map(|(at, words)| RecentChange { at, words, explains: false }).collect()
        }
    };
    changes.sort_by_key(|change| std::cmp::Reverse((change.explains, change.at)));
    changes.truncate(limit);
    changes.sort_by_key(|change| change.at);
    changes
}
