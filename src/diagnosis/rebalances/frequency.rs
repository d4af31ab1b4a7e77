//! How often a group rebalances: counts, storms, the share of time in which it was not Stable, and a strip with one
//! slot a minute.
//!
//! All times are from the coordinators' clocks. Our own clock may be behind them, so `now` is never before the newest
//! event.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use super::Rebalance;
use crate::model::Wall;

const FIVE_MINUTES: Duration = Duration::from_secs(300);
pub(super) const HOUR: Duration = Duration::from_secs(3600);
/// The number of one-minute slots in [`Frequency::strip`].
pub(crate) const SLOTS: usize = 60;
const HISTOGRAM_SLOT_MILLIS: i64 = 60_000;

/// The threshold of a rebalance storm: at least `count` rebalances within `window`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Storm {
    pub count: usize,
    pub window: Duration,
}

impl Default for Storm {
    /// By default, five rebalances within five minutes are a rebalance storm.
    fn default() -> Self {
        Self { count: 5, window: FIVE_MINUTES }
    }
}

impl FromStr for Storm {
    type Err = String;

    /// Parses a threshold of the form `COUNT/TIME`. For example, `5/5m` means five or more rebalances within five
    /// minutes.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let error = || format!("invalid storm \"{}\": use COUNT/TIME, such as 5/5m", crate::model::name::safe(text));
        let (count, window) = text.split_once('/').ok_or_else(error)?;
        let count = count.trim().parse().ok().filter(|count| *count > 0).ok_or_else(error)?;
        let window =
            humantime::parse_duration(window.trim()).ok().filter(|window| !window.is_zero()).ok_or_else(error)?;
        if window > HOUR {
            return Err(format!("invalid storm \"{}\": its time must be at most 1h", crate::model::name::safe(text)));
        }
        Ok(Self { count, window })
    }
}

impl fmt::Display for Storm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.count, crate::model::figures::duration(self.window))
    }
}

/// How often a group has rebalanced recently. Each rebalance counts at the time when it began, including an ongoing
/// one.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Frequency {
    pub per_5min: usize,
    pub per_hour: usize,
    /// The number of rebalances within the time window of `--storm`; `None` if the number is below that option's
    /// threshold. The second round of a cooperative rebalance does not count.
    pub storm: Option<usize>,
    /// The generations of a classic group in the last hour that never completed their sync phase.
    pub missed_per_hour: u32,
    /// The share of the last hour, from 0 to 1, that the group spent rebalancing. If the history is shorter than an
    /// hour, this is the share of the history. `None` if there is no history.
    pub not_stable_share: Option<f64>,
    /// Whether `not_stable_share` is a lower bound, because some rebalances may have taken longer than lagtop saw.
    pub not_stable_at_least: bool,
    /// Rebalances of each minute of the last hour, oldest first.
    pub strip: Vec<u32>,
}

impl Frequency {
    /// The number of recent rebalances to display during a storm; `None` without one. If the window of `storm` is five
    /// minutes, that includes follow-up rebalances and those of deployments, which do not count towards its threshold.
    pub(crate) fn count_in_storm(&self, storm: Storm) -> Option<usize> {
        self.storm.map(|count| if storm.window == FIVE_MINUTES { count.max(self.per_5min) } else { count })
    }

    /// Computes how often a group has rebalanced up to the time `now`. `list` has the finished rebalances in any order,
    /// `ongoing` is when the current rebalance began, `since` is when the history begins, and `storm` is the threshold
    /// of a rebalance storm.
    pub(crate) fn of<'a>(
        list: impl Iterator<Item = &'a Rebalance>,
        ongoing: Option<Wall>,
        now: Wall,
        since: Wall,
        storm: Storm,
    ) -> Self {
        let mut frequency = Self { strip: vec![0; SLOTS], ..Self::default() };
        let mut within_storm = 0;
        let hour_ago = now.minus(HOUR);
        let span = now.since(since.max(hour_ago));
        let mut busy = Duration::ZERO;
        let mut count = |began: Wall, ended: Wall, follow_up: bool| {
            let age = now.since(began);
            frequency.per_5min += usize::from(age < FIVE_MINUTES);
            frequency.per_hour += usize::from(age < HOUR);
            within_storm += usize::from(age < storm.window && !follow_up);
            busy += ended.min(now).since(began.max(hour_ago));
            let back = now.0.div_euclid(HISTOGRAM_SLOT_MILLIS) - began.0.div_euclid(HISTOGRAM_SLOT_MILLIS);
            if let Some(slot) = usize::try_from(back).ok().and_then(|back| (SLOTS - 1).checked_sub(back)) {
                frequency.strip[slot] += 1;
            }
        };
        let (mut missed, mut at_least) = (0, false);
        let mut newest: Option<&Rebalance> = None;
        for rebalance in list {
            let ended = if rebalance.was_unwatched() { rebalance.began } else { rebalance.ended };
            count(rebalance.began, ended, rebalance.is_second_round() && rebalance.causes.len() == 1);
            newest = newest.filter(|newest| newest.ended > rebalance.ended).or(Some(rebalance));
            if rebalance.ended > hour_ago {
                missed += rebalance.missed;
                at_least |= rebalance.took.is_lower_bound();
            }
        }
        if let Some(began) = ongoing {
            // Partitions that the last round took away are about to be assigned.
            let moves = newest.filter(|newest| !newest.emptied).and_then(|newest| newest.moves.as_ref());
            count(began.min(now), now, moves.is_some_and(|moves| moves.dropped > 0));
        }
        frequency.storm = (within_storm >= storm.count).then_some(within_storm);
        (frequency.missed_per_hour, frequency.not_stable_at_least) = (missed, at_least);
        if !span.is_zero() {
            frequency.not_stable_share = Some((busy.as_secs_f64() / span.as_secs_f64()).min(1.0));
        }
        frequency
    }
}
