//! Trouble that stays because nothing shows a recovery. `incident` remembers it, and this file says what ends it.

use std::fmt;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

use crate::evidence::TimeLag;
use crate::model::figures::duration;
use crate::model::millis;
use crate::rank::{Severity, Verdict};
use crate::verdict::rules::{self, Rule, declare, distance};
use crate::verdict::{Distance, Explains, Finding, Judgement, Reason, Unread};

declare! {
    UNRESOLVED = "unresolved", "as before; UNKNOWN while it is not read",
        "it was critical, and its backlog has not turned; or it was in trouble, and cannot be judged now. LAGGING, \
         warn if it was late less than a minute ago, and is only just on time";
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
    /// Whether its facts are missing.
    pub(crate) fn is_unread(&self) -> bool {
        let is_unread = |it: &Finding| {
            matches!(it.reason, Reason::Unread(Unread::Stale { .. } | Unread::NotRead | Unread::NoLeader))
        };
        self.reasons.iter().any(is_unread)
    }

    /// Whether records are late, or not known to be on time. A steady or usual age counts only if it `is_trusted`.
    pub(crate) fn may_be_late(&self, is_trusted: bool) -> bool {
        self.reasons.iter().any(|finding| match finding.reason {
            Reason::Distance(Distance::CaughtUp | Distance::InFlight { .. }) => false,
            Reason::Distance(Distance::Within { time, .. }) => !matches!(time, TimeLag::Known { .. }),
            Reason::Distance(Distance::Steady { .. } | Distance::UsualPeak { .. }) => !is_trusted,
            Reason::Distance(_) => true,
            Reason::Readers(_) => finding.severity <= Severity::Warn,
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
