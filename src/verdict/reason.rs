//! The reasons for a verdict, with the numbers that decided.

use std::fmt;

use serde_json::{Value, json};

use super::rules::Rule;
use super::rules::distance::Distance;
use super::rules::position::Position;
use super::rules::readers::Readers;
use super::rules::rebalancing::Rebalancing;
use super::rules::remarks::Remark;
use super::rules::silence::Silence;
use super::rules::uncommitted::Uncommitted;
use super::rules::unread::Unread;
use super::rules::unreadable::Unreadable;
use super::rules::unresolved::Unresolved;
use super::rules::unused::Unused;
use crate::evidence::lag::is_at_most;
use crate::model::figures::count;

/// A number of records. Some of them may not exist.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Records {
    pub count: u128,
    /// How many of them may not exist, because the topic is compacted or they may be transaction markers.
    pub doubtful: u128,
}

/// A sum as a JSON value. Sums above 64 bits are rounded, because a JSON value cannot hold them.
pub(crate) fn number(sum: u128) -> Value {
    u64::try_from(sum).map_or_else(|_| json!(sum as f64), Value::from)
}

impl Records {
    /// The figures of a lag, and those of `more`.
    pub(super) fn figures(self, mut more: Value) -> Value {
        (more["lag"], more["at_most"]) = (number(self.count), self.at_most().into());
        more
    }

    /// Whether the count is only an upper bound, by the same rule as for a total lag.
    pub fn at_most(self) -> bool {
        is_at_most(self.doubtful, self.count)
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
    /// `82k`, `at most 1k`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", if self.at_most() { "at most " } else { "" }, count(self.count))
    }
}

/// The name, the text and the size of a reason.
pub(super) trait Explains: fmt::Display {
    fn rule(&self) -> &'static Rule;

    /// The figures that decided, as a JSON object with units in its names.
    fn figures(&self) -> Value {
        Value::Null
    }

    /// The records that it is about, if those of several partitions can be added up.
    fn records(&mut self) -> Option<&mut Records> {
        None
    }

    /// How large the problem is, unless [`Self::records`] says that. If a rule applies to several partitions, the largest is shown.
    fn size(&self) -> u128 {
        0
    }

    /// The reason without what the verdict's word already says. It continues a sentence that begins with that word.
    fn after_verdict(&self) -> String {
        self.to_string()
    }
}

/// The kinds of reasons. Each has its own file with all about its rules: when they apply, what they are called, and
/// what they say.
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
            fn kind(&self) -> &dyn Explains {
                match self {
                    $(Self::$kind(reason) => reason,)*
                }
            }

            fn kind_mut(&mut self) -> &mut dyn Explains {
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
    /// The rule's name in JSON and in docs/reference/health-rules.md.
    pub fn rule(&self) -> &'static str {
        self.kind().rule().name
    }

    pub(crate) fn declaration(&self) -> &'static Rule {
        self.kind().rule()
    }

    pub(crate) fn figures(&self) -> Value {
        self.kind().figures()
    }

    /// The reason without what the verdict's word already says. It continues a sentence that begins with that word.
    pub fn after_verdict(&self) -> String {
        self.kind().after_verdict()
    }

    pub(crate) fn records(&mut self) -> Option<&mut Records> {
        self.kind_mut().records()
    }

    pub(super) fn size(mut self) -> u128 {
        self.records().copied().map_or_else(|| self.kind().size(), |records| records.count)
    }
}

impl fmt::Display for Reason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.kind().fmt(f)
    }
}
