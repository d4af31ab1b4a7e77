//! How long a verdict has held, and how many groups have each verdict.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::evidence::Rate;
use crate::model::At;
use crate::rank::{Severity, Verdict};

use super::{GroupView, Rates};

/// A verdict that lasts no longer than this only interrupts the one before it, if that returns. Right after an outage,
/// for example, lagtop has to see the next commit before it can tell a stalled consumer from a stopped one.
const BRIEF: Duration = Duration::from_secs(10);

/// Since when a group's verdict holds. A rebalance, or a moment in which nothing is known, only interrupts the verdict
/// before it: a group that lags, rebalances and lags again has lagged all the time.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct VerdictSince {
    held: Option<Since>,
    interruption: Option<Since>,
    /// The verdict before, and when it ended.
    before: Option<(Since, At)>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Since {
    verdict: Verdict,
    at: At,
    /// The verdict already held when the group was first seen, so it may have begun earlier.
    or_earlier: bool,
}

impl VerdictSince {
    /// The new state after a look at `now` that gave this verdict.
    #[must_use]
    pub fn then(self, verdict: Verdict, now: At) -> Self {
        let begun = |or_earlier| Some(Since { verdict, at: now, or_earlier });
        let same = |since: &Since| since.verdict == verdict;
        if matches!(verdict, Verdict::Rebalancing | Verdict::Unknown) {
            let interruption = self.interruption.filter(same).or_else(|| begun(self == Self::default()));
            return Self { interruption, ..self };
        }
        if self.held.as_ref().is_some_and(same) {
            return Self { interruption: None, ..self };
        }
        let returns = self.before.filter(|(before, ended)| same(before) && now.since(*ended) <= BRIEF);
        if let Some((before, _)) = returns {
            return Self { held: Some(before), ..Self::default() };
        }
        // The first known verdict may have held before it was known.
        let first = self.held.is_none();
        Self { held: begun(first), interruption: None, before: self.held.map(|held| (held, now)) }
    }

    /// The verdict that already held at a time, if it still holds.
    #[must_use]
    pub fn held_at(self, at: At) -> Self {
        Self { held: self.held.filter(|since| since.at < at), ..Self::default() }
    }

    /// Since when the newest verdict holds, and whether it may have begun earlier.
    pub fn since(self) -> Option<(At, bool)> {
        self.interruption.or(self.held).map(|since| (since.at, since.or_earlier))
    }
}

/// A summary of all groups, for one line on the screen.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Tally {
    /// The verdicts that groups have, gravest first, each with its worst severity and the number of groups.
    pub verdicts: BTreeMap<Verdict, (Severity, usize)>,
    /// The sum of the known lags; `None` if none is known.
    pub lag: Option<u128>,
    /// The sum is a lower bound: it lacks groups, or partitions of them.
    pub at_least: bool,
    /// The input and the output of all groups. Both count a record once for each group that reads it.
    pub rates: Rates,
    /// The number of dormant groups. They count in no other figure.
    pub dormant: usize,
}

/// What one group adds to a [`Tally`].
#[derive(Debug, Clone, Default, PartialEq)]
#[allow(clippy::struct_excessive_bools)] // they are independent
pub struct TallyPart {
    rank: (Severity, Verdict),
    /// Its rank before its data became stale.
    fresh_rank: (Severity, Verdict),
    lag: Option<u128>,
    at_least: bool,
    dormant: bool,
    /// Both rates or none, so that their sums can be compared.
    rates: Option<(Rate, Rate)>,
    lacks_rates: bool,
    idle: usize,
    has_storm: bool,
}

/// How many groups have each severity, and what deserves a look although it may be no trouble.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Counts {
    pub critical: usize,
    pub warning: usize,
    pub unknown: usize,
    /// A note counts here, and a dormant group nowhere.
    pub ok: usize,
    pub idle_members: usize,
    pub storms: usize,
}

/// The counts as they were before any group's data became stale.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct FreshCounts(pub Counts);

impl<'a> FromIterator<&'a TallyPart> for Counts {
    fn from_iter<I: IntoIterator<Item = &'a TallyPart>>(parts: I) -> Self {
        Self::by_rank(parts, |part| part.rank)
    }
}

impl<'a> FromIterator<&'a TallyPart> for FreshCounts {
    fn from_iter<I: IntoIterator<Item = &'a TallyPart>>(parts: I) -> Self {
        Self(Counts::by_rank(parts, |part| part.fresh_rank))
    }
}

impl Counts {
    fn by_rank<'a>(
        parts: impl IntoIterator<Item = &'a TallyPart>,
        rank: fn(&TallyPart) -> (Severity, Verdict),
    ) -> Self {
        let mut counts = Self::default();
        for part in parts.into_iter().filter(|part| !part.dormant) {
            *match rank(part) {
                (Severity::Critical, _) => &mut counts.critical,
                (Severity::Warn, _) => &mut counts.warning,
                (Severity::Unknown, _) | (_, Verdict::Unknown) => &mut counts.unknown,
                (Severity::Note | Severity::Ok, _) => &mut counts.ok,
            } += 1;
            counts.idle_members += part.idle;
            counts.storms += usize::from(part.has_storm);
        }
        counts
    }
}

impl TallyPart {
    pub fn of(group: &GroupView) -> Self {
        let rank = group.judgement.rank();
        let fresh_rank = group.assessment().fresh_rank.unwrap_or(rank);
        let dormant = group.is_dormant();
        let has_storm = group.rebalances.frequency.storm.is_some();
        if dormant || !group.kind.reads_partitions() {
            return Self { rank, fresh_rank, dormant, has_storm, ..Self::default() };
        }
        let lag = group.totals.has_known().then_some(group.totals.lag);
        let (at_least, rates) = (group.totals.at_least(), group.rates.written.zip(group.rates.consumed));
        let lacks_rates =
            rates.is_none() && (at_least || lag > Some(0) || group.rates.written.is_some_and(|it| it.per_second > 0.0));
        Self { rank, fresh_rank, lag, at_least, dormant, rates, lacks_rates, idle: group.idle, has_storm }
    }

    /// Whether someone has to act on the group.
    pub fn in_trouble(&self) -> bool {
        self.rank.0 <= Severity::Warn
    }
}

impl<'a> FromIterator<&'a TallyPart> for Tally {
    fn from_iter<I: IntoIterator<Item = &'a TallyPart>>(parts: I) -> Self {
        let mut tally = Self::default();
        let mut lacks_parts = false;
        for TallyPart { rank: (severity, verdict), lag, at_least, dormant, rates, lacks_rates, .. } in parts {
            if *dormant {
                tally.dormant += 1;
                continue;
            }
            let (worst, count) = tally.verdicts.entry(*verdict).or_insert((*severity, 0));
            *worst = (*severity).min(*worst);
            *count += 1;
            if let Some(lag) = lag {
                *tally.lag.get_or_insert(0) += lag;
            }
            tally.at_least |= at_least;
            let (written, consumed) = rates.unzip();
            tally.rates.written = Rate::sum([tally.rates.written, written]);
            tally.rates.consumed = Rate::sum([tally.rates.consumed, consumed]);
            lacks_parts |= lacks_rates;
        }
        let [written, consumed] =
            [tally.rates.written, tally.rates.consumed].map(|sum| Some(sum?.lacking_parts(lacks_parts)));
        tally.rates = Rates { written, consumed };
        tally
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rebalance_does_not_end_what_was_before_it() {
        let looks = [Verdict::Lagging, Verdict::Rebalancing, Verdict::Lagging, Verdict::Ok, Verdict::Ok];
        let mut standing = VerdictSince::default();
        let mut since = Vec::new();
        for (second, verdict) in (1..).zip(looks) {
            standing = standing.then(verdict, At(1000 * second));
            since.push(standing.since());
        }
        let at = |second: i64, or_earlier| Some((At(1000 * second), or_earlier));
        assert_eq!(since, [at(1, true), at(2, false), at(1, true), at(4, false), at(4, false)]);
        assert_eq!((standing.held_at(At(4000)).since(), standing.held_at(At(5000)).since()), (None, at(4, false)));
    }

    #[test]
    fn a_verdict_that_returns_soon_has_held_all_the_time() {
        let since = |looks: &[(i64, Verdict)]| {
            let then =
                |standing: VerdictSince, (second, verdict): &(i64, Verdict)| standing.then(*verdict, At(1000 * second));
            looks.iter().fold(VerdictSince::default(), then).since().map(|(at, _)| at.0 / 1000)
        };
        let (stalled, stopped) = (Verdict::Stalled, Verdict::Stopped);
        assert_eq!(since(&[(1, stalled), (60, stopped)]), Some(60));
        assert_eq!(since(&[(1, stalled), (60, stopped), (64, stalled)]), Some(1));
        assert_eq!(since(&[(1, stalled), (60, stopped), (71, stalled)]), Some(71), "it was another one for too long");
        assert_eq!(since(&[(1, stalled), (60, stopped), (64, stalled), (66, stopped)]), Some(66));
    }

    #[test]
    fn input_and_output_are_sums_over_the_same_groups() {
        let rate = |per_second| Rate { per_second, window: Duration::from_secs(10) };
        let part = |consumed: Option<f64>| {
            let rates = Rates { written: Some(rate(10.0)), consumed: consumed.map(rate) };
            TallyPart::of(&GroupView { rates, ..GroupView::default() })
        };
        let sums = |parts: &[TallyPart]| {
            let Rates { written, consumed } = parts.iter().collect::<Tally>().rates;
            [written, consumed].map(|sum| sum.map(|sum| (sum.per_second, sum.is_lower_bound())))
        };
        assert_eq!(sums(&[part(Some(8.0)), part(Some(7.0))]), [Some((20.0, false)), Some((15.0, false))]);
        assert_eq!(sums(&[part(Some(8.0)), part(None)]), [Some((10.0, true)), Some((8.0, true))]);
    }
}
