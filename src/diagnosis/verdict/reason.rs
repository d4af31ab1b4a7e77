//! The reasons for a verdict, with the numbers that decided.

use std::fmt;

use serde_json::{Value, json};

use super::rules::Rule;
use super::{
    Distance, Position, Readers, Rebalancing, Remark, Silence, Uncommitted, Unread, Unreadable, Unresolved, Unused,
};
use crate::diagnosis::evidence::lag::is_only_upper_bound;
use crate::model::figures::count;

/// A number of records, computed from offsets. Some of those offsets may have no record.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Records {
    pub count: u128,
    /// How many of the counted records may not exist, because the topic is compacted or they may be transaction
    /// markers.
    pub doubtful: u128,
}

/// A sum as a JSON value. Sums above 64 bits are rounded, because a JSON value cannot hold them.
pub(crate) fn u128_to_json(sum: u128) -> Value {
    u64::try_from(sum).map_or_else(|_| json!(sum as f64), Value::from)
}

impl Records {
    /// Adds two fields to the given JSON object: `lag`, which is this count, and `at_most`, which says whether the
    /// count is only an upper bound.
    pub(super) fn add_to_json(self, mut more: Value) -> Value {
        (more["lag"], more["at_most"]) = (u128_to_json(self.count), self.at_most().into());
        more
    }

    /// Whether so many of the records may not exist that the count is only an upper bound.
    pub(crate) fn at_most(self) -> bool {
        is_only_upper_bound(self.doubtful, self.count)
    }
}

impl From<u64> for Records {
    fn from(count: u64) -> Self {
        Self { count: count.into(), doubtful: 0 }
    }
}

impl std::ops::AddAssign for Records {
    fn add_assign(&mut self, other: Self) {
        self.count += other.count;
        self.doubtful += other.doubtful;
    }
}

impl fmt::Display for Records {
    /// Prints the count as `82k`, or as `at most 1k` if it is only an upper bound.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.at_most() { "at most " } else { "" }, count(self.count))
    }
}

/// What each type of reason for a verdict provides: the rule that found it, a sentence for users, its numbers for JSON,
/// and a magnitude for ranking partitions.
pub(super) trait Explains: fmt::Display {
    fn rule(&self) -> &'static Rule;

    /// The numbers that the rule decided on, as a JSON object whose keys name the unit, such as `silent_ms`.
    fn figures(&self) -> Value {
        Value::Null
    }

    /// The records that the reason is about, if the records of several partitions can be added up.
    fn records(&mut self) -> Option<&mut Records> {
        None
    }

    /// A number that ranks partitions with the same rule, so that the worst partition is shown. Reasons that have
    /// [`Self::records`] are ranked by those instead.
    fn problem_size(&self) -> u128 {
        0
    }
}

/// Defines [`Reason`] with one variant for each family of rules. Each family has its own file in `rules/`.
macro_rules! reasons {
    ($($kind:ident),*) => {
        /// The reason for a verdict.
        #[derive(Debug, Clone, Copy, PartialEq, Eq)]
        pub enum Reason {
            $($kind($kind),)*
        }

        $(impl From<$kind> for Reason {
            fn from(reason: $kind) -> Self {
                Self::$kind(reason)
            }
        })*

        impl Reason {
            fn family(&self) -> &dyn Explains {
                match self {
                    $(Self::$kind(reason) => reason,)*
                }
            }

            fn family_mut(&mut self) -> &mut dyn Explains {
                match self {
                    $(Self::$kind(reason) => reason,)*
                }
            }
        }
    };
}

reasons!(
    Unread,
    Unused,
    Uncommitted,
    Position,
    Readers,
    Unreadable,
    Rebalancing,
    Silence,
    Distance,
    Remark,
    Unresolved
);

impl Reason {
    /// The rule's name in JSON and in docs/reference/rules.md.
    pub fn rule(&self) -> &'static str {
        self.family().rule().name
    }

    pub(crate) fn rule_definition(&self) -> &'static Rule {
        self.family().rule()
    }

    pub(crate) fn figures(&self) -> Value {
        self.family().figures()
    }

    pub(crate) fn records(&mut self) -> Option<&mut Records> {
        self.family_mut().records()
    }

    pub(super) fn problem_size(&self) -> u128 {
        self.family().problem_size()
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.family().fmt(f)
    }
}
