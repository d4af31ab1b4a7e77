//! Trouble that stays because nothing shows a recovery. `incident` remembers it, and this file says what ends it.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare, distance};
use crate::diagnosis::verdict::{Distance, Finding, Judgement, Readers, Reason, Unread};
use crate::model::figures::duration;
use crate::model::millis;

declare! {
    // A group that was late less than a minute ago, and is only just on time, is LAGGING with a warning.
    UNRESOLVED = "unresolved", "the earlier one", "critical",
        "The group was in trouble, and lagtop has not yet seen it [recover](#incidents). While lagtop cannot read the \
         group, the verdict is UNKNOWN.";
}

/// The verdict and severity that remain from earlier trouble, because nothing shows a recovery. `lasting` is how long
/// the trouble has lasted, and `time` is the current time lag.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Unresolved {
    pub verdict: Verdict,
    pub severity: Severity,
    pub lasting: Duration,
    pub time: TimeLag,
}

impl Judgement {
    /// Whether lagtop lacks current offsets for this judgement: they are stale or were not read, or a partition has no
    /// leader.
    pub(crate) fn lacks_current_offsets(&self) -> bool {
        let is_unread = |finding: &Finding| {
            matches!(finding.reason, Reason::Unread(Unread::Stale { .. } | Unread::NotRead | Unread::NoLeader))
        };
        self.reasons.iter().any(is_unread)
    }

    /// Whether the time lag exceeds its limit, or might do so. With `trusts_learned_limit`, a time lag that is steady,
    /// or usual for this group, counts as within the limit.
    pub(crate) fn may_exceed_time_lag_limit(&self, trusts_learned_limit: bool) -> bool {
        self.reasons.iter().any(|finding| match finding.reason {
            Reason::Distance(Distance::CaughtUp | Distance::InFlight { .. }) => false,
            Reason::Distance(Distance::Within { time, .. }) => !matches!(time, TimeLag::Known { .. }),
            Reason::Distance(Distance::Steady { .. } | Distance::UsualPeak { .. }) => !trusts_learned_limit,
            Reason::Distance(_) => true,
            // A group seems to have just stopped until `__consumer_offsets` shows that it is dormant.
            Reason::Readers(readers) => {
                finding.severity <= Severity::Warn && !matches!(readers, Readers::Dormant { .. })
            }
            _ => false,
        })
    }

    /// Replaces the verdict and severity with those of an earlier problem that has not ended, and makes that problem
    /// the deciding reason.
    pub(crate) fn override_with_unresolved_verdict(&mut self, unresolved: Unresolved) {
        (self.verdict, self.severity) = (unresolved.verdict, unresolved.severity);
        // How far behind the partition is says more than how long the trouble has lasted.
        if let Some(lead) = self.reasons.first_mut().filter(|lead| lead.verdict == unresolved.verdict)
            && let Reason::Distance(Distance::Behind { .. } | Distance::Steady { .. }) = lead.reason
        {
            lead.severity = unresolved.severity;
            return;
        }
        self.reasons.insert(0, Finding::new(self.severity, self.verdict, unresolved));
    }
}

impl Explains for Unresolved {
    fn rule(&self) -> &'static Rule {
        &rules::UNRESOLVED
    }

    fn figures(&self) -> Value {
        json!({ "lasting_ms": millis(self.lasting), "time_lag": self.time.to_json() })
    }

    fn problem_size(&self) -> u128 {
        millis(self.time.at_least().unwrap_or(self.lasting)).into()
    }
}

impl fmt::Display for Unresolved {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match (self.verdict, self.time) {
            (Verdict::Unknown, _) => write!(f, "cannot be read; in trouble for {}", duration(self.lasting)),
            (_, TimeLag::Known { .. }) => {
                write!(f, "{}; in trouble for {}", distance::describe_time_lag(self.time, None), duration(self.lasting))
            }
            _ => write!(f, "in trouble for {}", duration(self.lasting)),
        }
    }
}
