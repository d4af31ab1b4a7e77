//! Trouble that stays because nothing shows a recovery. `incident` remembers it, and this file says what ends it.

use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use super::rules::{self, Rule, declare};
use super::{
    Distance, Explains, Finding, Judgement, Readers, Reason, Rebalancing, Severity, Unread, Verdict, distance,
};
use crate::health::TimeLag;
use crate::model::figures::duration;
use crate::model::millis;

declare! {
    UNRESOLVED = "unresolved", "as before; UNKNOWN while it is not read",
        "there was trouble, and its end is not proven: see [Incidents](#incidents)";
}

/// The verdict and severity that stay, and since how long there is trouble.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unresolved {
    pub verdict: Verdict,
    pub severity: Severity,
    pub lasting: Duration,
    pub time: TimeLag,
}

impl Judgement {
    /// Whether it leaves open if earlier trouble is over.
    pub(crate) fn is_inconclusive(&self) -> bool {
        self.reasons.iter().any(|finding| match finding.reason {
            Reason::Unread(Unread::Stale { .. } | Unread::NotRead | Unread::NoLeader)
            | Reason::Rebalancing(Rebalancing::Ongoing { .. })
            | Reason::Distance(
                Distance::NoTrend { .. } | Distance::WatchedShortly { .. } | Distance::Behind { growing: false, .. },
            ) => true,
            Reason::Distance(Distance::Within { time, .. }) => !matches!(time, TimeLag::Known { .. }),
            Reason::Readers(Readers::NoMembers { .. } | Readers::NoOwner { .. } | Readers::NotSubscribed { .. }) => {
                finding.severity == Severity::Warn
            }
            _ => false,
        })
    }

    /// Lets earlier trouble decide.
    pub(crate) fn carry(&mut self, unresolved: Unresolved) {
        (self.verdict, self.severity) = (unresolved.verdict, unresolved.severity);
        self.reasons.insert(0, Finding::new(self.severity, self.verdict, unresolved));
    }
}

impl Explains for Unresolved {
    fn rule(&self) -> &'static Rule {
        &rules::UNRESOLVED
    }

    fn figures(&self) -> Value {
        json!({ "lasting_ms": millis(self.lasting), "time_lag": self.time.figures() })
    }

    fn size(&self) -> u128 {
        millis(self.time.at_least().unwrap_or(self.lasting)).into()
    }
}

impl fmt::Display for Unresolved {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.verdict, self.time) {
            (Verdict::Unknown, _) => write!(f, "cannot be read; in trouble for {}", duration(self.lasting)),
            (_, TimeLag::Known { .. }) => write!(f, "{}; not recovered yet", distance::behind(self.time, None)),
            _ => write!(f, "in trouble for {}; not recovered yet", duration(self.lasting)),
        }
    }
}
