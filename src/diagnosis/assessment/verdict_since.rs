//! How long a verdict has held.

use std::time::Duration;

use crate::diagnosis::rank::Verdict;
use crate::model::At;

/// If a group's verdict changes and changes back within this time, the original verdict keeps its start time. Right
/// after an outage, for example, lagtop needs the next commit to distinguish a stalled consumer from a stopped one.
const MAX_IGNORED_VERDICT_INTERRUPTION: Duration = Duration::from_secs(10);

/// The time at which a group's current verdict began. A rebalance or an unknown state only interrupts a verdict: a
/// group that lags, rebalances and lags again has lagged all the time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct VerdictSince {
    /// The newest verdict other than `Rebalancing` and `Unknown`.
    current: Option<VerdictStart>,
    /// The verdict `Rebalancing` or `Unknown`, while the group has one of the two.
    rebalancing_or_unknown: Option<VerdictStart>,
    /// The verdict before `current`, and the time at which that earlier verdict ended.
    previous_verdict_and_end: Option<(VerdictStart, At)>,
    /// Whether the group was not watched after its last known verdict.
    follows_gap: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct VerdictStart {
    verdict: Verdict,
    at: At,
    /// Whether the group already had the verdict when lagtop first saw the group, so that `at` may be too late.
    may_have_begun_earlier: bool,
}

impl VerdictSince {
    /// Returns the updated verdict start times, given that the poll at time `now` produced `verdict`.
    #[must_use]
    pub(crate) fn then(self, verdict: Verdict, now: At) -> Self {
        let begun = |may_have_begun_earlier| Some(VerdictStart { verdict, at: now, may_have_begun_earlier });
        let same = |since: &VerdictStart| since.verdict == verdict;
        if matches!(verdict, Verdict::Rebalancing | Verdict::Unknown) {
            let interruption = self.rebalancing_or_unknown.filter(same).or_else(|| begun(self == Self::default()));
            return Self { rebalancing_or_unknown: interruption, ..self };
        }
        if self.current.as_ref().is_some_and(same) {
            return Self { rebalancing_or_unknown: None, follows_gap: false, ..self };
        }
        let returns = self
            .previous_verdict_and_end
            .filter(|(before, ended)| same(before) && now.since(*ended) <= MAX_IGNORED_VERDICT_INTERRUPTION);
        if let Some((before, _)) = returns {
            return Self { current: Some(before), ..Self::default() };
        }
        // The first known verdict may have held before it was known.
        let first = self.current.is_none() || self.follows_gap;
        Self {
            follows_gap: false,
            current: begun(first),
            rebalancing_or_unknown: None,
            previous_verdict_and_end: self.current.map(|current| (current, now)),
        }
    }

    /// Notes that the group is not watched from now on, so its next verdict may begin before lagtop sees it.
    pub(crate) fn record_observation_gap(&mut self) {
        self.follows_gap = true;
    }

    /// Forgets all verdict start times, except that of the current verdict if it began before the time `at`.
    #[must_use]
    pub(crate) fn held_at(self, at: At) -> Self {
        Self { current: self.current.filter(|since| since.at < at), ..Self::default() }
    }

    /// When the newest verdict began, and whether the verdict may have begun before lagtop first saw it.
    pub fn since(self) -> Option<(At, bool)> {
        self.rebalancing_or_unknown.or(self.current).map(|since| (since.at, since.may_have_begun_earlier))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rebalance_does_not_end_what_was_before_it() {
        let verdicts = [Verdict::Lagging, Verdict::Rebalancing, Verdict::Lagging, Verdict::Ok, Verdict::Ok];
        let mut standing = VerdictSince::default();
        let mut since = Vec::new();
        for (second, verdict) in (1..).zip(verdicts) {
            standing = standing.then(verdict, At(1000 * second));
            since.push(standing.since());
        }
        let at = |second: i64, may_have_begun_earlier| Some((At(1000 * second), may_have_begun_earlier));
        assert_eq!(since, [at(1, true), at(2, false), at(1, true), at(4, false), at(4, false)]);
        assert_eq!((standing.held_at(At(4000)).since(), standing.held_at(At(5000)).since()), (None, at(4, false)));
    }

    #[test]
    fn a_verdict_that_returns_soon_has_held_all_the_time() {
        let since = |verdicts: &[(i64, Verdict)]| {
            let then =
                |standing: VerdictSince, (second, verdict): &(i64, Verdict)| standing.then(*verdict, At(1000 * second));
            verdicts.iter().fold(VerdictSince::default(), then).since().map(|(at, _)| at.0 / 1000)
        };
        let (stalled, stopped) = (Verdict::Stalled, Verdict::Stopped);
        assert_eq!(since(&[(1, stalled), (60, stopped)]), Some(60));
        assert_eq!(since(&[(1, stalled), (60, stopped), (64, stalled)]), Some(1));
        assert_eq!(since(&[(1, stalled), (60, stopped), (71, stalled)]), Some(71), "it was another one for too long");
        assert_eq!(since(&[(1, stalled), (60, stopped), (64, stalled), (66, stopped)]), Some(66));
    }
}
