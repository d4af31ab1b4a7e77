//! Follows from its frames whether a source can read the cluster, for commands that run unattended.

use std::fmt;
use std::time::Duration;

use crate::model::figures::duration;
use crate::model::frame::Frame;
use crate::model::{At, Missing, Problem, Scope};

#[derive(Debug, Default)]
pub(crate) struct Availability {
    has_listed_groups: bool,
    outage: Option<Outage>,
    /// What was last said about patterns without a match.
    unmatched: Option<String>,
}

#[derive(Debug)]
struct Outage {
    since: At,
    cause: String,
    /// Whether a cause was reported that will not pass by itself.
    lasting: bool,
}

#[derive(Debug, PartialEq, Eq)]
pub(crate) enum AvailabilityChange {
    Lost { cause: String },
    Restored { after: Duration },
    UnmatchedPatterns(String),
}

impl fmt::Display for AvailabilityChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Lost { cause } => write!(f, "cannot read the cluster, still trying: {cause}"),
            Self::UnmatchedPatterns(problem) => f.write_str(problem),
            Self::Restored { after } => write!(f, "the cluster is back after {}", duration(*after)),
        }
    }
}

impl Availability {
    /// Takes in a frame. Returns a change that is worth a message.
    pub(crate) fn observe(&mut self, frame: &Frame) -> Option<AvailabilityChange> {
        let snapshot = match frame {
            Frame::Interrupted(cause) => return self.lose(cause.at, cause.body.to_string(), false),
            Frame::Full(snapshot) | Frame::Partial(snapshot) => snapshot,
            _ => return None,
        };
        self.has_listed_groups |= snapshot.body.listing.is_some();
        let is_full = matches!(frame, Frame::Full(_));
        let problems = snapshot.body.problems.as_deref().or(is_full.then_some(&[]))?;
        let blocks = |problem: &&Problem| {
            let missing = &problem.missing;
            problem.scope == Scope::Cluster
                && (*missing == Missing::Connection || (*missing == Missing::Groups && !self.has_listed_groups))
        };
        if let Some(problem) =
            problems.iter().filter(blocks).min_by_key(|problem| problem.missing != Missing::Connection)
        {
            let remedy = problem.remedy().map_or_default(|remedy| format!(" ({remedy})"));
            return self.lose(snapshot.at, format!("{}{remedy}", problem.cause), problem.lasting);
        }
        if let Some(outage) = self.outage.take_if(|_| self.has_listed_groups) {
            return Some(AvailabilityChange::Restored { after: snapshot.at.since(outage.since) });
        }
        let unmatched = problems.iter().find(|problem| problem.is_unmatched_pattern()).map(ToString::to_string);
        if unmatched == self.unmatched {
            return None;
        }
        self.unmatched.clone_from(&unmatched);
        unmatched.map(AvailabilityChange::UnmatchedPatterns)
    }

    fn lose(&mut self, at: At, cause: String, lasting: bool) -> Option<AvailabilityChange> {
        // Causes change with every attempt. Only one that needs action gets a second message.
        let is_news = self.outage.as_ref().is_none_or(|outage| lasting && !outage.lasting);
        let outage = self.outage.get_or_insert(Outage { since: at, cause: String::new(), lasting });
        outage.cause.clone_from(&cause);
        outage.lasting |= lasting;
        is_news.then_some(AvailabilityChange::Lost { cause })
    }

    /// Whether the cluster was ever read.
    pub(crate) fn was_read(&self) -> bool {
        self.has_listed_groups
    }

    /// Why the cluster cannot be read now.
    pub(crate) fn outage(&self) -> Option<&str> {
        self.outage.as_ref().map(|outage| outage.cause.as_str())
    }
}
