//! Problems: facts that could not be read.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::model::figures::duration;
use crate::model::name::safe;
use crate::model::{At, Name};

/// A fact that could not be read, and what would help. All other facts are still available.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Problem {
    pub scope: Scope,
    pub missing: Missing,
    /// The cause in plain words. It may contain a broker's text.
    pub cause: Name,
    /// The permission or the action that would help.
    #[serde(default)]
    pub remedy: Option<String>,
    /// Whether it will not pass by itself, because a permission is missing, or a login or TLS handshake was refused.
    #[serde(default)]
    pub lasting: bool,
    pub since: At,
}

/// Defines [`Missing`] with the text of each variant, which frames, JSON and screens use.
macro_rules! missing {
    ($($(#[$about:meta])* $name:ident $text:literal)*) => {
        /// The fact that could not be read.
        #[derive(Debug, Clone, PartialEq, Eq)]
        pub enum Missing {
            $($(#[$about])* $name,)*
            /// The text from a collector of another version.
            Other(String),
        }

        impl Missing {
            /// The text in frames and JSON. A frame may come from an untrusted collector, so use
            /// [`Problem::missing`] to print it.
            pub fn text(&self) -> &str {
                match self {
                    $(Self::$name => $text,)*
                    Self::Other(text) => text,
                }
            }
        }

        impl From<&str> for Missing {
            fn from(text: &str) -> Self {
                match text {
                    $($text => Self::$name,)*
                    _ => Self::Other(text.to_owned()),
                }
            }
        }
    };
}

missing! {
    /// No broker can be reached.
    Connection "connection"
    /// The collector has ended.
    Collector "collector"
    Metadata "metadata"
    Racks "racks"
    Groups "list of groups"
    /// A pattern of `--group` matches no group.
    SelectedGroup "selected group"
    /// Some coordinators did not list their groups.
    SomeGroups "complete list of groups"
    /// The old list call did not return all groups, and without the log nothing else has them.
    OtherGroups "complete list of share, streams and Connect groups"
    /// For a group.
    Members "state and members"
    /// For a group.
    Commits "commits"
    /// For a group, some partitions are missing.
    SomeCommits "commits of some partitions"
    /// Members have partitions in a topic whose id has no known name.
    TopicNames "topic names"
    TopicIds "topic ids"
    Topic "topic"
    TopicConfigs "topic configurations (whether compacted, retention)"
    GroupConfigs "configurations of KIP-848, share and streams groups"
    BrokerConfigs "session timeouts of KIP-848, share and streams groups (broker configuration)"
    LogStarts "log start offsets"
    StableOffsets "last stable offsets"
    LogEnds "end offsets"
    /// A broker is slow, or throttles lagtop. Its facts arrive late.
    TimelyAnswers "timely answers"
    /// A broker takes no more connections than lagtop has.
    FurtherConnections "further connections"
    /// The last login was refused. The connections that are open stay logged in.
    FurtherLogins "further logins"
    /// See [`crate::model::Probes`].
    Record "record at the commit (exact time lag)"
    CoordinatorLog "coordinator log (history, epochs, share and streams groups)"
    /// Partitions of `__consumer_offsets` cannot be read.
    GroupsOfPartitions "groups of some partitions"
    /// Records of `__consumer_offsets` cannot be decoded: those of a group, or those whose group is not known.
    GroupRecords "complete history"
    /// For a group: the assignment of a member cannot be decoded.
    Assignments "assignments of some members"
    /// Records of `__share_group_state` cannot be decoded.
    ShareRecords "complete share group offsets"
    ShareOffsets "share group offsets"
    /// Partitions of `__share_group_state` cannot be read.
    ShareOffsetsOfPartitions "share group offsets of some partitions"
}

/// Replicas that are missing. They are problems in frames, so that older versions show them, too.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ReplicaProblem {
    /// For a topic: partitions have fewer in-sync replicas than `min.insync.replicas`.
    UnderMinIsr,
    /// For a broker: its replicas of `__consumer_offsets` are not in sync.
    OutOfSync,
    /// The same, while the `min.insync.replicas` of that topic is known and met.
    SpareOutOfSync,
}

impl ReplicaProblem {
    fn text(self) -> &'static str {
        match self {
            Self::UnderMinIsr => "minimum of in-sync replicas",
            Self::OutOfSync => "in-sync replicas of __consumer_offsets",
            Self::SpareOutOfSync => "spare in-sync replicas of __consumer_offsets",
        }
    }

    pub(crate) fn missing(self) -> Missing {
        self.text().into()
    }

    pub(crate) fn of(missing: &Missing) -> Option<Self> {
        [Self::UnderMinIsr, Self::OutOfSync, Self::SpareOutOfSync].into_iter().find(|it| it.text() == missing.text())
    }
}

/// Why a broker's answers come late.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BrokerDelay {
    Slow,
    /// A quota holds back lagtop's own requests (KIP-219), which says nothing about the broker.
    Throttled,
}

/// How the cause of a throttle begins. Stored frames have nothing else that sets it apart, so it must not be reworded.
const THROTTLED_BY: &str = "throttled by broker";

impl BrokerDelay {
    /// The cause of the problem that stands for [`Self::Throttled`].
    pub(crate) fn throttle_cause(broker: i32, pause: Duration) -> String {
        format!("{THROTTLED_BY} {broker}: a quota holds requests back for up to {}", duration(pause))
    }

    pub(crate) fn of(problem: &Problem) -> Option<Self> {
        let delay = if problem.cause.raw().starts_with(THROTTLED_BY) { Self::Throttled } else { Self::Slow };
        (problem.missing == Missing::TimelyAnswers).then_some(delay)
    }
}

impl Problem {
    /// The topic whose readers get no new records, because it is under `min.insync.replicas`.
    pub(crate) fn starved_topic(&self) -> Option<&Name> {
        match (&self.scope, ReplicaProblem::of(&self.missing)) {
            (Scope::Topic(topic), Some(ReplicaProblem::UnderMinIsr)) => Some(topic),
            _ => None,
        }
    }

    pub(crate) fn is_unmatched_pattern(&self) -> bool {
        self.missing == Missing::SelectedGroup
    }

    /// Whether it is about connections or logins beyond those that work.
    pub(crate) fn is_refusal(&self) -> bool {
        matches!(self.missing, Missing::FurtherConnections | Missing::FurtherLogins)
    }

    /// The broker that is slow for all its clients.
    pub(crate) fn slow_broker(&self) -> Option<i32> {
        let Scope::Broker(id) = self.scope else { return None };
        (BrokerDelay::of(self)? == BrokerDelay::Slow).then_some(id)
    }
}

impl Ord for Missing {
    fn cmp(&self, other: &Self) -> Ordering {
        self.text().cmp(other.text())
    }
}

impl PartialOrd for Missing {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

impl Serialize for Missing {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.text())
    }
}

impl<'de> Deserialize<'de> for Missing {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = Cow::<str>::deserialize(deserializer)?;
        Ok(Self::from(text.as_ref()))
    }
}

/// What a problem belongs to.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Scope {
    Cluster,
    Broker(i32),
    Group(Name),
    Topic(Name),
    Partition(Name, i32),
}

impl fmt::Display for Scope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Cluster => f.write_str("cluster"),
            Self::Broker(id) => write!(f, "broker {id}"),
            Self::Group(name) => write!(f, "group {name}"),
            Self::Topic(name) => write!(f, "topic {name}"),
            Self::Partition(name, partition) => write!(f, "partition {name}-{partition}"),
        }
    }
}

impl Problem {
    /// The text of what is missing, safe to print.
    pub(crate) fn missing(&self) -> Cow<'_, str> {
        safe(self.missing.text())
    }

    /// Whether an ACL is missing. Anything else is a failure.
    pub(crate) fn is_access_gap(&self) -> bool {
        self.remedy.as_deref().is_some_and(|remedy| remedy.starts_with("needs "))
    }

    /// The permission or the action that would help, safe to print.
    pub(crate) fn remedy(&self) -> Option<Cow<'_, str>> {
        self.remedy.as_deref().map(safe)
    }
}

/// What the problem lacks that announces another selection.
const DESELECTED_GROUPS: &str = "data of groups that left the selection";

impl Problem {
    /// Announces that the selection of groups changed at this time. As a problem, it is repeated in every full snapshot,
    /// outlasts the merging of snapshots, and is shown by older readers.
    pub(crate) fn reselection(since: At) -> Self {
        Self {
            scope: Scope::Cluster,
            missing: DESELECTED_GROUPS.into(),
            cause: Name::new("they are no longer watched"),
            remedy: None,
            lasting: false,
            since,
        }
    }

    pub(crate) fn is_reselection(&self) -> bool {
        self.missing.text() == DESELECTED_GROUPS
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.missing {
            Missing::Topic => write!(f, "cannot describe {}: {}", self.scope, self.cause)?,
            Missing::TimelyAnswers | Missing::FurtherConnections | Missing::SelectedGroup => {
                write!(f, "{}", self.cause)?;
            }
            _ if ReplicaProblem::of(&self.missing).is_some() => write!(f, "{}: {}", self.scope, self.cause)?,
            _ => write!(f, "{}: no {}: {}", self.scope, self.missing(), self.cause)?,
        }
        match self.remedy() {
            Some(remedy) => write!(f, " ({remedy})"),
            None => Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_another_version_misses_is_kept() {
        for text in ["end offsets", "something new"] {
            let missing: Missing = serde_json::from_value(text.into()).unwrap();
            assert_eq!((missing.text(), serde_json::to_value(&missing).unwrap()), (text, text.into()));
        }
        assert_eq!(Missing::from("end offsets"), Missing::LogEnds);
    }

    #[test]
    fn nothing_of_a_problem_is_printed_raw() {
        let evil = "\x1b[2J\u{202e}";
        let problem = Problem {
            scope: Scope::Topic(Name::new(evil)),
            missing: evil.into(),
            cause: Name::new(evil),
            remedy: Some(evil.into()),
            lasting: false,
            since: At(0),
        };
        let safe = "\\x1b[2J\\u{202e}";
        assert_eq!(problem.to_string(), format!("topic {safe}: no {safe}: {safe} ({safe})"));
    }
}
