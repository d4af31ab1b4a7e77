//! Remarks on a group or a member. They do not change the verdict.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use crate::diagnosis::verdict::GroupSigns;
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare};
use crate::model::figures::{duration, plural};
use crate::model::millis;

declare! {
    OWNERS_UNKNOWN = "owners_unknown", "note",
        "the assignment of a member cannot be decoded";
    IDLE = "idle", "note",
        "members without partitions, once the assignment is complete";
    NOTHING_ARRIVES = "nothing_arrives", "note",
        "members that only own partitions without new records, while other partitions receive some";
    // A topic has received nothing for a minute, and for twice as long as its longest pause of the last day. A group
    // with a `max-silence` is critical once all its topics have been silent for longer than that. Until then, it is
    // UNKNOWN if lagtop does not know when the last record arrived.
    NO_INPUT = "no_input", "note; EMPTY, critical; or UNKNOWN",
        "a topic has been silent for much longer than usual. A group with a \
         [`max-silence`](../fleet.md#input-that-stops) is critical once all its topics have been silent for that long";
    UNEVEN = "uneven", "note",
        "one member owns twice its fair share of the partitions, and at least two more than that share";
    PROBLEMS = "problems", "note; or UNKNOWN, warn",
        "some facts are unavailable. A warning if one of its topics is under `min.insync.replicas`: its consumers get \
         no new records then, and have no lag";
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Remark {
    /// The assignments of this many members cannot be decoded, so the owners of some partitions are not known.
    OwnersUnknown {
        members: usize,
    },
    Idle {
        members: usize,
        of: usize,
    },
    /// This many members own only partitions without new records. `first` is the index of the first such member.
    ///
    /// If `members` is 0, the remark says that the group's topics get no input, and `first` is the number of seconds
    /// since their last record.
    NothingArrives {
        members: usize,
        first: usize,
    },
    /// One member owns far more than its fair share of the partitions. `member` is its index in the group.
    Uneven {
        partitions: usize,
        of: usize,
        members: usize,
        member: usize,
    },
    /// lagtop failed to get some information about the group from the cluster. `count` is the number of missing pieces.
    Problems {
        count: usize,
    },
}

/// The meaning of a [`Remark`], for internal use. It has the same variants, except that [`Remark::NothingArrives`],
/// which encodes two meanings, is split into two. The public enum cannot get another variant without breaking the API.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RemarkContent {
    OwnersUnknown {
        members: usize,
    },
    Idle {
        members: usize,
        of: usize,
    },
    /// This many members own only partitions without new records. `first` is the index of the first such member.
    QuietMembers {
        members: usize,
        first: usize,
    },
    /// The group's topics have received no record for this long.
    NoInput(Duration),
    Uneven {
        partitions: usize,
        of: usize,
        members: usize,
        member: usize,
    },
    Problems {
        count: usize,
    },
}

impl Remark {
    /// The index of the member that the remark is about; `None` if the remark is not about one member.
    pub(crate) fn member_index(self) -> Option<usize> {
        match self.content() {
            RemarkContent::QuietMembers { first: member, .. } | RemarkContent::Uneven { member, .. } => Some(member),
            RemarkContent::OwnersUnknown { .. }
            | RemarkContent::Idle { .. }
            | RemarkContent::NoInput(_)
            | RemarkContent::Problems { .. } => None,
        }
    }
}

pub(in crate::diagnosis::verdict) fn remarks_on_group(signs: &GroupSigns) -> impl Iterator<Item = Remark> + use<> {
    let GroupSigns { members, idle, nothing_arrives, most, largest, owned, problems, undecodable, .. } = *signs;
    // Twice a fair share, and more than one above it.
    let fair = owned.div_ceil(members.max(1));
    let uneven = members > 1 && most >= 2 * fair && most > fair + 1;
    let remarks = [
        (undecodable > 0).then_some(Remark::OwnersUnknown { members: undecodable }),
        (idle > 0).then_some(Remark::Idle { members: idle, of: members }),
        nothing_arrives.map(|(members, first)| Remark::NothingArrives { members, first }),
        uneven.then_some(Remark::Uneven { partitions: most, of: owned, members, member: largest }),
        (problems > 0).then_some(Remark::Problems { count: problems }),
    ];
    remarks.into_iter().flatten()
}

impl Explains for Remark {
    fn rule(&self) -> &'static Rule {
        match self.content() {
            RemarkContent::OwnersUnknown { .. } => &rules::OWNERS_UNKNOWN,
            RemarkContent::Idle { .. } => &rules::IDLE,
            RemarkContent::NoInput(_) => &rules::NO_INPUT,
            RemarkContent::QuietMembers { .. } => &rules::NOTHING_ARRIVES,
            RemarkContent::Uneven { .. } => &rules::UNEVEN,
            RemarkContent::Problems { .. } => &rules::PROBLEMS,
        }
    }

    fn figures(&self) -> Value {
        match self.content() {
            RemarkContent::OwnersUnknown { members } | RemarkContent::QuietMembers { members, .. } => {
                json!({ "members": members })
            }
            RemarkContent::NoInput(silence) => json!({ "silent_ms": millis(silence) }),
            RemarkContent::Idle { members, of } => json!({ "members": members, "of": of }),
            RemarkContent::Uneven { partitions, of, members, .. } => {
                json!({ "owned": partitions, "of": of, "members": members })
            }
            RemarkContent::Problems { count } => json!({ "count": count }),
        }
    }
}

impl fmt::Display for Remark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.content() {
            RemarkContent::OwnersUnknown { members } => {
                let members = plural(members, "member");
                write!(f, "owners unknown: cannot decode the assignment of {members}")
            }
            RemarkContent::NoInput(silence) => write!(f, "no input for {}", duration(silence)),
            RemarkContent::Idle { members, of } => write!(f, "{members} of {of} members idle"),
            RemarkContent::QuietMembers { members: 1, .. } => {
                f.write_str("1 member owns only partitions without new records")
            }
            RemarkContent::QuietMembers { members, .. } => {
                write!(f, "{members} members own only partitions without new records")
            }
            RemarkContent::Uneven { partitions, of, members, .. } => {
                write!(f, "one of {members} members owns {partitions} of {of} partitions")
            }
            RemarkContent::Problems { count: 1 } => f.write_str("1 fact unavailable"),
            RemarkContent::Problems { count } => write!(f, "{count} facts unavailable"),
        }
    }
}
