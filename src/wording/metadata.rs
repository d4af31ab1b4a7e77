//! The last metadata change of a group, in one sentence.

use crate::health::rebalances::{Cause, CauseKind};
use crate::look::Look;
use crate::metadata::changes::{Change, TopicChange};
use crate::model::{Name, Wall};
use crate::monitor::view::{Consequence, GroupView, Noticed};

/// The greatest width of a name.
const PART: usize = 40;
const REBALANCED: &str = "which changed its hash and rebalanced this group";

/// Such as `orders grew from 6 to 12 partitions at 05:00, which changed its hash and rebalanced this group`.
pub(crate) fn last_change(group: &GroupView, now: Option<Wall>, look: &Look) -> Option<String> {
    let grew = |topic: &Name, from, to| format!("{} grew from {from} to {to} partitions", look.name(topic, PART));
    let at = |wall| format!(" at {}", look.zone.time(wall, now));
    if let Some((rebalance, cause)) = group.unwatched_metadata_changes().next() {
        let what = match &cause.kind {
            CauseKind::Partitions { topic, from, to } => grew(topic, *from, *to),
            _ => "The partitions or racks of a topic changed".to_owned(),
        };
        return Some(format!("{what}{}, {REBALANCED}", at(rebalance.began)));
    }
    let outcome = group.metadata.changes.iter().find(|outcome| outcome.consequence != Consequence::None)?;
    let change = &outcome.change;
    let when = change.wall.map(at).unwrap_or_default();
    let what = match &change.what {
        Noticed::Metadata(Change::Topic { topic, change: TopicChange::Partitions { from, to } }) => {
            grew(topic, *from, *to) + &when
        }
        other => format!("{} changed{when} ({other})", look.name(&other.subject(), PART)),
    };
    // Clients may see a change before lagtop does.
    let is_this = |cause: &Cause| match (&cause.kind, &change.what) {
        (CauseKind::Partitions { topic, from, to }, Noticed::Metadata(Change::Topic { topic: grown, change })) => {
            topic == grown && *change == TopicChange::Partitions { from: *from, to: *to }
        }
        _ => false,
    };
    let last = group.rebalances.list.first();
    let has_rejoined = last.is_some_and(|last| Some(last.ended) >= change.wall || last.causes.iter().any(is_this));
    let effect = match outcome.consequence {
        Consequence::Bumped { .. } => REBALANCED,
        Consequence::Rejoins if has_rejoined => REBALANCED,
        Consequence::Rejoins => "which changed its hash; the clients rejoin when they see it",
        Consequence::Pending => "which changed its hash and will rebalance this group",
        Consequence::WouldBump => "which changed its hash; that rebalances this group",
        Consequence::Unconfirmed => "which may have changed its hash: a rack is unknown",
        Consequence::Undone | Consequence::None => "which was undone before this group rebalanced",
    };
    Some(format!("{what}, {effect}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::look::Charset;
    use crate::look::theme::Theme;
    use crate::model::Zone;
    use crate::monitor::{Monitor, Preferences};
    use crate::recording::Stream;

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
        assert!(told.starts_with("payments grew from 6 to 8 partitions at ") && told.ends_with(REBALANCED), "{told}");
        assert_eq!(late.metadata_news(), Some(0));
    }
}
