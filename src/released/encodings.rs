//! How newer facts are written into released types and stored frames, which get no new fields or variants. Each has one
//! function that writes it and one that reads it, and no other code knows the form.

use std::time::Duration;

use crate::diagnosis::rebalances::{GroupEventKind, SharedCauseEvent};
use crate::diagnosis::verdict::{Remark, RemarkContent};

impl Remark {
    /// The remark that no records have arrived for this long. A released enum gets no new variant.
    pub(crate) fn no_input(silence: Duration) -> Self {
        Self::NothingArrives { members: 0, first: silence.as_secs() as usize }
    }

    /// What the remark says. Private code matches on this, and not on the released variants.
    pub(crate) fn content(self) -> RemarkContent {
        match self {
            Self::OwnersUnknown { members } => RemarkContent::OwnersUnknown { members },
            Self::Idle { members, of } => RemarkContent::Idle { members, of },
            Self::NothingArrives { members: 0, first } => RemarkContent::NoInput(Duration::from_secs(first as u64)),
            Self::NothingArrives { members, first } => RemarkContent::QuietMembers { members, first },
            Self::Uneven { partitions, of, members, member } => {
                RemarkContent::Uneven { partitions, of, members, member }
            }
            Self::Problems { count } => RemarkContent::Problems { count },
        }
    }
}

/// How the subject of a shared cause's event begins, at the start of the cause and at its end. No topic has such a name.
const SHARED_CAUSE: [&str; 2] = ["shared cause ", "end of shared cause "];

/// The subject of the event for a group that has left the selection. No topic has such a name.
const LEFT_SELECTION: &str = "left the selection";

impl GroupEventKind {
    /// The group has left the selection. This is a `Metadata` event with a reserved subject, too.
    pub(crate) fn unwatched() -> Self {
        Self::Metadata { subject: LEFT_SELECTION.into(), text: "no longer watched".to_owned() }
    }

    pub(crate) fn is_unwatched(&self) -> bool {
        matches!(self, Self::Metadata { subject, .. } if subject.raw() == LEFT_SELECTION)
    }

    /// The start or the end of a shared cause. This enum is released and cannot grow, so it is a `Metadata` event with a
    /// reserved subject.
    pub(crate) fn of_shared_cause(name: &str, text: &str, has_ended: bool) -> Self {
        let text = if has_ended { format!("over: {text}") } else { text.to_owned() };
        Self::Metadata { subject: format!("{}{name}", SHARED_CAUSE[usize::from(has_ended)]).into(), text }
    }

    /// The values of [`Self::of_shared_cause`]; `None` for any other event.
    pub(crate) fn shared_cause(&self) -> Option<SharedCauseEvent<'_>> {
        let Self::Metadata { subject, .. } = self else { return None };
        SHARED_CAUSE.into_iter().zip([false, true]).find_map(|(prefix, has_ended)| {
            Some(SharedCauseEvent { cause_name: subject.raw().strip_prefix(prefix)?, has_ended })
        })
    }
}
