//! How many groups have each verdict.

use std::collections::BTreeMap;

use crate::diagnosis::evidence::lag::is_only_upper_bound;
use crate::diagnosis::evidence::{Rate, Rates};
use crate::diagnosis::rank::{Severity, Verdict};

use super::{Fold, GroupView};

/// A summary of all groups, for one line on the screen.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Tally {
    /// For each verdict that occurs, worst first: the worst severity and the number of groups with that verdict.
    pub verdicts: BTreeMap<Verdict, (Severity, usize)>,
    /// The sum of the known lags, in records; `None` if no lag is known.
    pub lag: Option<u128>,
    /// Whether `lag` is only a lower bound, because the lag of some groups or partitions is unknown.
    pub at_least: bool,
    /// The records of `lag` that may not exist.
    doubtful: u128,
    /// The write and consume rates of all groups. Both count a record once for each group that reads the record.
    pub rates: Rates,
    /// The number of dormant groups, console consumers included. The other fields leave these groups out.
    pub dormant: usize,
}

/// One group's contribution (verdict, lag and rates) to the summary of all groups, which is a [`Tally`].
#[derive(Debug, Clone, Default, PartialEq)]
#[allow(clippy::struct_excessive_bools)] // they are independent
pub struct TallyPart {
    severity_and_verdict: (Severity, Verdict),
    /// The group's severity and verdict before its data became stale.
    verdict_before_data_went_stale: (Severity, Verdict),
    lag: Option<u128>,
    is_lag_lower_bound: bool,
    /// The records of `lag` that may not exist.
    doubtful_lag: u128,
    is_dormant: bool,
    folded: Option<(Fold, FoldedBacklogs)>,
    /// The group's write and consume rates; `None` unless both are known, so that their sums cover the same groups.
    produce_and_consume_rates: Option<(Rate, Rate)>,
    has_traffic_of_unknown_rate: bool,
    idle_members: usize,
    has_rebalance_storm: bool,
}

/// The number of groups with each severity, and the numbers of idle members and of rebalance storms.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct GroupHealthCounts {
    pub critical: usize,
    pub warning: usize,
    pub unknown: usize,
    /// The number of groups that are behind, but will catch up in time.
    pub catching_up: usize,
    /// The number of other groups whose severity is OK or a note. Dormant groups are not counted.
    pub ok: usize,
    /// The dormant groups that are a warning. `warning` leaves them out, so that they cannot hide live trouble.
    pub dormant: FoldedBacklogs,
    /// The part of `critical` that was found stopped.
    pub found_stopped: FoldedBacklogs,
    pub idle_members: usize,
    pub groups_in_rebalance_storm: usize,
}

/// The number of groups of one [`Fold`], and the sums of their records.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct FoldedBacklogs {
    pub groups: usize,
    pub unread: u128,
    /// Whether `unread` leaves out partitions whose lag is unknown.
    pub is_lower_bound: bool,
    /// The records of `unread` that may not exist.
    doubtful: u128,
    /// The records that retention has deleted beyond their commits.
    pub lost: u128,
}

impl FoldedBacklogs {
    fn of(group: &GroupView) -> Self {
        let totals = &group.totals;
        Self {
            groups: 1,
            unread: totals.lag,
            is_lower_bound: totals.at_least(),
            doubtful: totals.doubtful,
            lost: totals.lost,
        }
    }

    pub(crate) fn among<'a>(groups: impl Iterator<Item = &'a GroupView>, fold: Fold) -> Self {
        groups.filter(|group| group.fold() == Some(fold)).map(Self::of).fold(Self::default(), Self::plus)
    }

    pub(crate) fn plus(self, other: Self) -> Self {
        Self {
            groups: self.groups + other.groups,
            unread: self.unread + other.unread,
            is_lower_bound: self.is_lower_bound || other.is_lower_bound,
            doubtful: self.doubtful + other.doubtful,
            lost: self.lost + other.lost,
        }
    }

    pub(crate) fn is_upper_bound(self) -> bool {
        is_only_upper_bound(self.doubtful, self.unread)
    }
}

/// The number of groups with each severity, where a group with stale data counts with its last known severity.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct LastKnownHealthCounts(pub GroupHealthCounts);

impl<'a> FromIterator<&'a TallyPart> for GroupHealthCounts {
    fn from_iter<I: IntoIterator<Item = &'a TallyPart>>(parts: I) -> Self {
        Self::count_by_severity(parts, |part| part.severity_and_verdict)
    }
}

impl<'a> FromIterator<&'a TallyPart> for LastKnownHealthCounts {
    fn from_iter<I: IntoIterator<Item = &'a TallyPart>>(parts: I) -> Self {
        Self(GroupHealthCounts::count_by_severity(parts, |part| part.verdict_before_data_went_stale))
    }
}

impl GroupHealthCounts {
    pub(crate) fn folded(&self, fold: Fold) -> FoldedBacklogs {
        if fold == Fold::Dormant { self.dormant } else { self.found_stopped }
    }

    fn count_by_severity<'a>(
        parts: impl IntoIterator<Item = &'a TallyPart>,
        rank: fn(&TallyPart) -> (Severity, Verdict),
    ) -> Self {
        let mut counts = Self::default();
        for part in parts {
            match part.folded {
                Some((Fold::Dormant, backlog)) => counts.dormant = counts.dormant.plus(backlog),
                Some((Fold::FoundStopped, backlog)) => counts.found_stopped = counts.found_stopped.plus(backlog),
                None => {}
            }
            if part.is_dormant {
                continue;
            }
            *match rank(part) {
                (Severity::Critical, _) => &mut counts.critical,
                (Severity::Warn, _) => &mut counts.warning,
                (Severity::Unknown, _) | (_, Verdict::Unknown) => &mut counts.unknown,
                (_, Verdict::CatchingUp) => &mut counts.catching_up,
                (Severity::Note | Severity::Ok, _) => &mut counts.ok,
            } += 1;
            counts.idle_members += part.idle_members;
            counts.groups_in_rebalance_storm += usize::from(part.has_rebalance_storm);
        }
        counts
    }
}

impl TallyPart {
    pub fn of(group: &GroupView) -> Self {
        let rank = group.judgement.rank();
        let rank_before_stale = group.severity_assessment().last_fresh_severity_and_verdict.unwrap_or(rank);
        let dormant = group.is_dormant();
        let folded = group.fold().map(|fold| (fold, FoldedBacklogs::of(group)));
        let has_rebalance_storm = group.rebalances.frequency.storm.is_some();
        if dormant || !group.kind.reads_partitions() {
            return Self {
                severity_and_verdict: rank,
                verdict_before_data_went_stale: rank_before_stale,
                is_dormant: dormant,
                folded,
                has_rebalance_storm,
                ..Self::default()
            };
        }
        let lag = group.totals.has_known().then_some(group.totals.lag);
        let (at_least, rates) = (group.totals.at_least(), group.rates.written.zip(group.rates.consumed));
        let lacks_rates = rates.is_none()
            && (at_least || lag > Some(0) || group.rates.written.is_some_and(|rate| rate.per_second > 0.0));
        Self {
            severity_and_verdict: rank,
            verdict_before_data_went_stale: rank_before_stale,
            lag,
            is_lag_lower_bound: at_least,
            doubtful_lag: group.totals.doubtful,
            is_dormant: dormant,
            folded,
            produce_and_consume_rates: rates,
            has_traffic_of_unknown_rate: lacks_rates,
            idle_members: group.idle,
            has_rebalance_storm,
        }
    }

    /// Whether the group's severity is a warning or critical.
    pub(crate) fn in_trouble(&self) -> bool {
        self.severity_and_verdict.0 <= Severity::Warn
    }
}

impl Tally {
    /// Whether so much of `lag` may not exist that it is only an upper bound.
    pub(crate) fn at_most(&self) -> bool {
        is_only_upper_bound(self.doubtful, self.lag.unwrap_or(0))
    }
}

impl<'a> FromIterator<&'a TallyPart> for Tally {
    fn from_iter<I: IntoIterator<Item = &'a TallyPart>>(parts: I) -> Self {
        let mut tally = Self::default();
        let mut lacks_parts = false;
        for TallyPart {
            severity_and_verdict: (severity, verdict),
            lag,
            is_lag_lower_bound,
            doubtful_lag,
            is_dormant,
            produce_and_consume_rates: rates,
            has_traffic_of_unknown_rate: lacks_rates,
            ..
        } in parts
        {
            if *is_dormant {
                tally.dormant += 1;
                continue;
            }
            let (worst, count) = tally.verdicts.entry(*verdict).or_insert((*severity, 0));
            *worst = (*severity).min(*worst);
            *count += 1;
            if let Some(lag) = lag {
                *tally.lag.get_or_insert(0) += lag;
            }
            tally.at_least |= is_lag_lower_bound;
            tally.doubtful += doubtful_lag;
            let (written, consumed) = rates.unzip();
            tally.rates.written = Rate::sum([tally.rates.written, written]);
            tally.rates.consumed = Rate::sum([tally.rates.consumed, consumed]);
            lacks_parts |= lacks_rates;
        }
        let [written, consumed] =
            [tally.rates.written, tally.rates.consumed].map(|sum| Some(sum?.as_lower_bound_if(lacks_parts)));
        tally.rates = Rates { written, consumed };
        tally
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use super::*;

    #[test]
    fn input_and_output_are_sums_over_the_same_groups() {
        let rate = |per_second| Rate { per_second, window: Duration::from_secs(10) };
        let part = |consumed: Option<f64>| {
            let rates = Rates { written: Some(rate(10.0)), consumed: consumed.map(rate) };
            TallyPart::of(&{
                let mut group = GroupView::named("g");
                group.rates = rates;
                group
            })
        };
        let sums = |parts: &[TallyPart]| {
            let Rates { written, consumed } = parts.iter().collect::<Tally>().rates;
            [written, consumed].map(|sum| sum.map(|sum| (sum.per_second, sum.is_lower_bound())))
        };
        assert_eq!(sums(&[part(Some(8.0)), part(Some(7.0))]), [Some((20.0, false)), Some((15.0, false))]);
        assert_eq!(sums(&[part(Some(8.0)), part(None)]), [Some((10.0, true)), Some((8.0, true))]);
    }
}
