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
    NothingArrives {
        members: usize,
        first: usize,
    },
    /// The group's topics have received no record for this long.
    NoInput(Duration),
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

impl Remark {
    /// JSON reports the silence in whole seconds.
    pub(crate) fn no_input(silence: Duration) -> Self {
        Self::NoInput(Duration::from_secs(silence.as_secs()))
    }

    /// The index of the member that the remark is about; `None` if the remark is not about one member.
    pub(crate) fn member_index(self) -> Option<usize> {
        match self {
            Self::NothingArrives { first: member, .. } | Self::Uneven { member, .. } => Some(member),
            Self::OwnersUnknown { .. } | Self::Idle { .. } | Self::NoInput(_) | Self::Problems { .. } => None,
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
        match *self {
            Self::OwnersUnknown { .. } => &rules::OWNERS_UNKNOWN,
            Self::Idle { .. } => &rules::IDLE,
            Self::NoInput(_) => &rules::NO_INPUT,
            Self::NothingArrives { .. } => &rules::NOTHING_ARRIVES,
            Self::Uneven { .. } => &rules::UNEVEN,
            Self::Problems { .. } => &rules::PROBLEMS,
        }
    }

    fn figures(&self) -> Value {
        match *self {
            Self::OwnersUnknown { members } | Self::NothingArrives { members, .. } => {
                json!({ "members": members })
            }
            Self::NoInput(silence) => json!({ "silent_ms": millis(silence) }),
            Self::Idle { members, of } => json!({ "members": members, "of": of }),
            Self::Uneven { partitions, of, members, .. } => {
                json!({ "owned": partitions, "of": of, "members": members })
            }
            Self::Problems { count } => json!({ "count": count }),
        }
    }
}

impl fmt::Display for Remark {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::OwnersUnknown { members } => {
                let members = plural(members, "member");
                write!(f, "owners unknown: cannot decode the assignment of {members}")
            }
            Self::NoInput(silence) => write!(f, "no input for {}", duration(silence)),
            Self::Idle { members, of } => write!(f, "{members} of {of} members idle"),
            Self::NothingArrives { members: 1, .. } => f.write_str("1 member owns only partitions without new records"),
            Self::NothingArrives { members, .. } => {
                write!(f, "{members} members own only partitions without new records")
            }
            Self::Uneven { partitions, of, members, .. } => {
                write!(f, "one of {members} members owns {partitions} of {of} partitions")
            }
            Self::Problems { count: 1 } => f.write_str("1 fact unavailable"),
            Self::Problems { count } => write!(f, "{count} facts unavailable"),
        }
    }
}
