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
    OWNERS_UNKNOWN = "owners_unknown", "any", "note",
        "lagtop cannot decode the assignment of a member.";
    // The assignment must be complete.
    IDLE = "idle", "any", "note",
        "Some members have no partitions.";
    // Other partitions must receive records meanwhile.
    NOTHING_ARRIVES = "nothing_arrives", "any", "note",
        "Some members receive no records, because all their partitions are quiet.";
    // A topic has received nothing for a minute, and for twice as long as its longest pause of the last day. A group
    // with a `max-silence` is critical once all its topics have been silent for longer than that. Until then, it is
    // UNKNOWN if lagtop does not know when the last record arrived. A group that is critical for its silence is EMPTY.
    NO_INPUT = "no_input", "any", "critical",
        "A topic has had no new records for much longer than usual. This is only a note, unless you have set \
         [`max-silence`](../fleet.md#input-that-stops) for the group.";
    // It must also own at least two more than its share.
    UNEVEN = "uneven", "any", "note",
        "One member owns at least twice its share of the partitions.";
    // The consumers of such a topic get no new records, so they have no lag.
    PROBLEMS = "problems", "any", "warn",
        "lagtop cannot read some of the group's data, which is a note. If a topic has fewer in-sync replicas than \
         `min.insync.replicas`, the group is UNKNOWN with a warning.";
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
