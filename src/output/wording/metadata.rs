//! The last metadata change of a group, in one sentence.

use crate::diagnosis::rebalances::{Cause, CauseKind};
use crate::diagnosis::view::{Consequence, GroupView, MetadataChange, Noticed, Outcome};
use crate::metadata::changes::{Change, TopicChange};
use crate::model::Wall;
use crate::output::look::Look;
use crate::output::wording::hash_changes::is_hashed;

/// The greatest width of a name.
const PART: usize = 40;

/// The one name of the highlight. A classic group has no hash, and gets it for the changes that would give it a new one.
pub(crate) const HASH_CHANGED: &str = "hash changed";

/// When the last change that matters to the group was made.
pub(crate) fn last_change_time(group: &GroupView) -> Option<Wall> {
    let unwatched = group.rebalances_caused_by_metadata().next().map(|(rebalance, _)| rebalance.began);
    unwatched.or_else(|| group.metadata.newest_with_consequence()?.change.wall)
}

/// A change that only a rebalance shows.
pub(super) fn of_cause(cause: &Cause, look: &Look) -> String {
    match &cause.kind {
        CauseKind::Partitions { topic, from, to } => {
            format!("{} grew from {from} to {to} partitions", look.name(topic, PART))
        }
        _ => "The partitions or racks of a topic changed".to_owned(),
    }
}

/// Such as `orders grew from 6 to 12 partitions at 05:00, which changed its hash and rebalanced this group`.
pub(crate) fn last_change(group: &GroupView, now: Option<Wall>, look: &Look) -> Option<String> {
    let when = last_change_time(group).map_or_default(|wall| format!(" at {}", look.zone.time(wall, now)));
    let which = if is_hashed(group) { "which changed its hash and" } else { "which" };
    if let Some((_, cause)) = group.rebalances_caused_by_metadata().next() {
        return Some(format!("{}{when}, {which} rebalanced this group", of_cause(cause, look)));
    }
    let Outcome { change, consequence } = group.metadata.newest_with_consequence()?;
    let subject = look.name(&change.what.subject(), PART);
    let what = match &change.what {
        Noticed::Metadata(Change::Topic { change: TopicChange::Partitions { from, to }, .. }) => {
            format!("{subject} grew from {from} to {to} partitions{when}")
        }
        Noticed::Metadata(Change::Topic { change: TopicChange::Racks { .. }, .. }) => {
            format!("The racks of {subject} changed{when}")
        }
        Noticed::Metadata(Change::Topic { change: TopicChange::Deleted { .. }, .. }) => {
            format!("{subject} was deleted{when}")
        }
        other => format!("{subject} changed{when} ({other})"),
    };
    Some(match consequence {
        _ if has_rebalanced(group, change, *consequence) => format!("{what}, {which} rebalanced this group"),
        Consequence::Rejoins => format!("{what}; the clients rejoin when they see it"),
        Consequence::Unconfirmed => format!("{what}, which may have changed its hash: a rack is unknown"),
        Consequence::Undone | Consequence::None => format!("{what}, which was undone before this group rebalanced"),
        _ => format!("{what}, {which} rebalances this group"),
    })
}

/// Whether the rebalance that follows from a change was seen.
pub(super) fn has_rebalanced(group: &GroupView, change: &MetadataChange, consequence: Consequence) -> bool {
    // Clients may see a change before lagtop does.
    let is_this = |cause: &Cause| match (&cause.kind, &change.what) {
        (CauseKind::Partitions { topic, from, to }, Noticed::Metadata(Change::Topic { topic: grown, change })) => {
            topic == grown && *change == TopicChange::Partitions { from: *from, to: *to }
        }
        _ => false,
    };
    let last = group.rebalances.list.first();
    match consequence {
        Consequence::Bumped { .. } => true,
        Consequence::Rejoins => {
            last.is_some_and(|last| Some(last.ended) >= change.wall || last.causes.iter().any(is_this))
        }
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::diagnosis::monitor::{Monitor, Preferences};
    use crate::input::recording::Stream;
    use crate::model::Zone;
    use crate::output::look::Charset;
    use crate::output::look::theme::Theme;

    #[test]
    fn who_starts_after_a_change_learns_it_from_the_rebalance() {
        let file = std::fs::File::open(concat!(env!("CARGO_MANIFEST_DIR"), "/assets/incident.lagtop")).unwrap();
        let (mut stream, mut monitor) = (Stream::open(file).unwrap(), Monitor::new(Preferences::default()));
        while let Some(frame) = stream.next_frame().unwrap() {
            monitor.fold(frame);
        }
        let watched = monitor.view().group(&"billing".into()).cloned().unwrap();
        let late = GroupView { metadata: GroupView::default().metadata, ..(*watched).clone() };
        let look = Look { theme: Theme::mono(), charset: Charset::Unicode, zone: Zone::default() };
        let told = last_change(&late, None, &look).unwrap();
        assert!(
            told.starts_with("payments grew from 6 to 8 partitions at ")
                && told.ends_with(", which rebalanced this group"),
            "{told}"
        );
        assert!(late.has_metadata_news());
    }
}
