//! The symptom: the oldest record of a partition has waited too long. Only positive evidence excuses it.

use std::fmt;
use std::time::Duration;

use serde_json::{Value, json};

use crate::diagnosis::evidence::{AgeTrend, Away, Direction, PartitionLag, Thresholds, TimeLag, TimeLagLimit};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{AGE_MARGIN, SHORTEST};
use crate::diagnosis::verdict::reason::Explains;
use crate::diagnosis::verdict::rules::{self, Rule, declare};
use crate::diagnosis::verdict::{Finding, Records, RuleInput, u128_to_json};
use crate::model::figures::{count, duration};
use crate::model::millis;

declare! {
    CAUGHT_UP = "caught_up", "OK", "ok",
        "The group has no lag.";
    // Either the records are young and no more numerous than usual, or the last commit left no backlog and the next one
    // is not due yet. After an outage, the records must also be no older than the group's commit rhythm explains.
    IN_FLIGHT = "in_flight", "OK", "ok",
        "The lag will disappear with the group's next regular commit.";
    // If the records' age is unknown, lagtop estimates it as lag ÷ input.
    WITHIN = "within", "OK", "ok",
        "The group has lag, but is not late.";
    // The backlog must not grow.
    USUAL_PEAK = "usual_peak", "OK", "note",
        "The records are older than `--time-lag`, but lagtop has [learned](#the-limit) that this delay is usual for \
         the group.";
    // The group is a warning until the recovery is confirmed and has reached the partitions with each member's oldest
    // records, and while the rest would take longer than `--drain-within`. The partition's own finding is only a note.
    CATCHING_UP = "catching_up", "CATCHING UP", "warn",
        "The group is late, and its lag is falling. The warning ends once lagtop expects the lag to be gone within \
         `--drain-within`.";
    STEADILY_BEHIND = "steadily_behind", "LAGGING", "warn",
        "The group is late, and its backlog is [steady](#growing-and-draining).";
    // The group stays a warning while it is within a learned limit, or while the age is only estimated from lag ÷
    // input.
    BEHIND = "behind", "LAGGING", "critical",
        "The group is late. It is critical if its backlog [grows](#growing-and-draining).";
    BEHIND_BY = "behind_by", "LAGGING", "critical",
        "The partition has more unread records than `--lag` allows. The group is critical if its backlog grows.";
    NO_TREND = "no_trend", "LAGGING", "warn",
        "The group is late, and lagtop has seen too few commits to know if the backlog is shrinking. The \
         partition's verdict is UNKNOWN.";
    // Records wait and their age is not known yet, or they are only old because of an outage. A group that never had
    // members also gets this rule until a commit is overdue, because only commits show whether its consumer runs.
    WATCHED_SHORTLY = "watched_shortly", "UNKNOWN", "unknown",
        "Records are waiting, but lagtop has not watched the group for long enough to judge it.";
}

/// A partition that was watched for less than this time is described as having only one sample.
const MAX_WATCH_TIME_SHOWN_AS_ONE_SAMPLE: Duration = Duration::from_secs(1);

/// How far behind a partition is. `estimate` is the lag divided by the write rate, and is set only if the time lag is
/// not known exactly. The estimate is not an age, because the records may have come in one burst.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Distance {
    /// The oldest unread record is older than `threshold`.
    Behind {
        time: TimeLag,
        estimate: Option<Duration>,
        threshold: Duration,
        growing: bool,
    },
    /// The partition has more unread records than `threshold`.
    BehindBy {
        lag: Records,
        threshold: u128,
        growing: bool,
    },
    CatchingUp {
        time: TimeLag,
        estimate: Option<Duration>,
    },
    CaughtUp,
    /// The lag is only what arrives between two commits of a consumer that keeps up.
    InFlight {
        lag: Records,
        threshold: u128,
    },
    /// The partition has a lag, but its oldest unread record is no older than `threshold`.
    Within {
        time: TimeLag,
        estimate: Option<Duration>,
        threshold: Duration,
    },
    /// The oldest unread record is older than `threshold`, but lagtop has not watched long enough to see whether the
    /// consumer catches up.
    NoTrend {
        time: TimeLag,
        threshold: Duration,
        watched: Duration,
    },
    /// lagtop has not watched the partition long enough to judge its lag.
    WatchedShortly {
        watched: Duration,
    },
    /// The consumer is behind by a steady time lag (`level`) that exceeds the time-lag limit (`threshold`).
    Steady {
        level: Duration,
        threshold: Duration,
    },
    /// The time lag exceeds its limit, but is not much above the peak time lag that the group has recovered from
    /// before.
    UsualPeak {
        time: TimeLag,
        peak: Duration,
    },
}

pub(in crate::diagnosis::verdict) fn caught_up_finding() -> Finding {
    Finding::new(Severity::Ok, Verdict::Ok, Distance::CaughtUp)
}

/// Judges the age and size of the backlog of a partition that has a consumer and a lag.
pub(in crate::diagnosis::verdict) fn judge_partition_lag(partition: &RuleInput<'_>) -> Finding {
    let Thresholds { lag: most, time_lag: longest, .. } = partition.thresholds;
    let (lag, time, direction) =
        (partition.unread_records(), partition.time_lag, partition.owner_or_partition_lag_trend());
    let rising = direction == Direction::Rising;
    let has_grown = partition.signs.age_trend.map_or(rising, |trend| trend == AgeTrend::Growing);
    let (growing, estimate) = (has_grown && rising, partition.time_lag_estimated_from_produce_rate());
    let severity =
        if has_grown && partition.exceeds_lag_or_time_lag_limit() { Severity::Critical } else { Severity::Warn };
    // Retention alone also makes a lag fall, so the commit must move. A share group may finish records while its start
    // stays.
    let goes_on =
        partition.signs.moves || partition.signs.owner_moves || matches!(partition.lag, PartitionLag::Backlog(_));
    let falling = direction == Direction::Falling && goes_on && !has_grown;
    let catching_up = || Finding::new(Severity::Note, Verdict::CatchingUp, Distance::CatchingUp { time, estimate });
    if let Some(threshold) = most.map(u128::from).filter(|most| lag.count > *most) {
        let reason = Distance::BehindBy { lag, threshold, growing };
        return if falling { catching_up() } else { Finding::new(severity, Verdict::Lagging, reason) };
    }
    if let Some(threshold) = partition.in_flight_limit() {
        return Finding::new(Severity::Ok, Verdict::Ok, Distance::InFlight { lag, threshold: threshold.into() });
    }
    if partition.exceeds_time_lag_limit() || estimate > Some(longest) {
        // No consumer could commit during an outage. Only the time since then shows whether this one lags.
        let seen = |away: &Away| time.at_least().map(|time| time.saturating_sub(away.time)).max(estimate);
        let excused = partition.signs.away.filter(|away| seen(away) <= Some(longest));
        let awaits_trend = partition.signs.owner_trend == Some(Direction::Unknown);
        return match (partition.signs.age_trend, excused) {
            (Some(AgeTrend::Steady(level)), _) => {
                Finding::new(Severity::Warn, Verdict::Lagging, Distance::Steady { level, threshold: longest })
            }
            // A lower bound within the learned limit does not prove that the true age is within that limit.
            (Some(AgeTrend::Usual(peak)), _)
                if !TimeLagLimit::is_normal_gap_between_job_runs(peak, estimate.unwrap_or_default()) =>
            {
                watched_too_briefly_finding(partition.signs.watched)
            }
            (Some(AgeTrend::Usual(peak)), _) => {
                Finding::new(Severity::Note, Verdict::Ok, Distance::UsualPeak { time, peak })
            }
            _ if falling => catching_up(),
            (_, Some(away)) => watched_too_briefly_finding(away.since),
            _ if partition.signs.watched < SHORTEST || awaits_trend => unknown_lag_trend_finding(partition),
            (_, None) => {
                let reason = Distance::Behind { time, estimate, threshold: longest, growing };
                Finding::new(severity, Verdict::Lagging, reason)
            }
        };
    }
    // A lower bound on the age shows nothing, so OK needs the age itself or an estimate. That estimate assumes that the
    // consumer has kept pace with the input. It says little until the commit has moved, and nothing while the lag rises.
    let has_seen_progress = partition.signs.watched >= SHORTEST && partition.signs.moves && !rising;
    // It also assumes that the input was as high before the start. One burst in the first 10 s can make the records of
    // three minutes look like those of 30 s, so lagtop must have seen at least half of the time that it estimates.
    let is_mostly_watched = estimate.is_some_and(|estimate| estimate / 2 <= partition.signs.watched);
    // A burst can last that long, too. So the consumer must be known to read such a backlog within the limit.
    let is_read_in_time = partition
        .rates
        .consumed
        .is_some_and(|consumed| partition.unread_records().count as f64 <= consumed.per_second * longest.as_secs_f64());
    if matches!(time, TimeLag::Known { .. }) || (is_mostly_watched && is_read_in_time && has_seen_progress) {
        return Finding::new(Severity::Ok, Verdict::Ok, Distance::Within { time, estimate, threshold: longest });
    }
    watched_too_briefly_finding(partition.signs.watched)
}

pub(super) fn unknown_lag_trend_finding(partition: &RuleInput<'_>) -> Finding {
    let (time, threshold, watched) = (partition.time_lag, partition.thresholds.time_lag, partition.signs.watched);
    Finding::new(Severity::Warn, Verdict::Unknown, Distance::NoTrend { time, threshold, watched })
}

pub(in crate::diagnosis::verdict) fn watched_too_briefly_finding(watched: Duration) -> Finding {
    Finding::new(Severity::Unknown, Verdict::Unknown, Distance::WatchedShortly { watched })
}

impl Explains for Distance {
    fn rule(&self) -> &'static Rule {
        match self {
            Self::Behind { .. } => &rules::BEHIND,
            Self::BehindBy { .. } => &rules::BEHIND_BY,
            Self::CatchingUp { .. } => &rules::CATCHING_UP,
            Self::CaughtUp => &rules::CAUGHT_UP,
            Self::InFlight { .. } => &rules::IN_FLIGHT,
            Self::Within { .. } => &rules::WITHIN,
            Self::NoTrend { .. } => &rules::NO_TREND,
            Self::WatchedShortly { .. } => &rules::WATCHED_SHORTLY,
            Self::Steady { .. } => &rules::STEADILY_BEHIND,
            Self::UsualPeak { .. } => &rules::USUAL_PEAK,
        }
    }

    fn figures(&self) -> Value {
        match *self {
            Self::Behind { time, estimate, threshold, growing } => {
                json!({
                    "time_lag": time.to_json(),
                    "estimate_ms": estimate.map(millis),
                    "threshold_ms": millis(threshold),
                    "growing": growing,
                })
            }
            Self::BehindBy { lag, threshold, growing } => {
                lag.add_to_json(json!({ "threshold": u128_to_json(threshold), "growing": growing }))
            }
            Self::CatchingUp { time, estimate } => {
                json!({ "time_lag": time.to_json(), "estimate_ms": estimate.map(millis) })
            }
            Self::InFlight { lag, threshold } => lag.add_to_json(json!({ "threshold": u128_to_json(threshold) })),
            Self::Within { time, estimate, threshold } => {
                json!({
                    "time_lag": time.to_json(),
                    "estimate_ms": estimate.map(millis),
                    "threshold_ms": millis(threshold),
                })
            }
            Self::NoTrend { time, threshold, watched } => {
                json!({ "time_lag": time.to_json(), "threshold_ms": millis(threshold), "watched_ms": millis(watched) })
            }
            Self::WatchedShortly { watched } => json!({ "watched_ms": millis(watched) }),
            Self::Steady { level, threshold } => {
                json!({ "level_ms": millis(level), "threshold_ms": millis(threshold) })
            }
            Self::UsualPeak { time, peak } => json!({ "time_lag": time.to_json(), "peak_ms": millis(peak) }),
            Self::CaughtUp => Value::Null,
        }
    }

    fn records(&mut self) -> Option<&mut Records> {
        if let Self::InFlight { lag, .. } = self { Some(lag) } else { None }
    }

    fn problem_size(&self) -> u128 {
        match self {
            Self::BehindBy { lag, .. } => lag.count,
            // A partition that only shares the group's page says less than one that falls further behind.
            Self::Behind { time, estimate, growing: true, .. } => {
                u128::from(u64::MAX) + u128::from(millis(time.at_least().max(*estimate).unwrap_or_default()))
            }
            Self::Behind { time, estimate, .. }
            | Self::CatchingUp { time, estimate }
            | Self::Within { time, estimate, .. } => millis(time.at_least().max(*estimate).unwrap_or_default()).into(),
            Self::NoTrend { time, .. } | Self::UsualPeak { time, .. } => {
                millis(time.at_least().unwrap_or_default()).into()
            }
            Self::Steady { level, .. } => millis(*level).into(),
            Self::InFlight { .. } | Self::CaughtUp | Self::WatchedShortly { .. } => 0,
        }
    }
}

/// Describes a time lag as `12m behind` or `more than 4.0s behind`. `estimate` is the lag divided by the produce rate.
/// If the time lag is under four fifths of it, the text adds it, as in `with 40m of input unread`.
pub(in crate::diagnosis::verdict) fn describe_time_lag(time: TimeLag, estimate: Option<Duration>) -> String {
    let age = match time {
        TimeLag::Known { time, .. } => format!("{} behind", duration(time)),
        TimeLag::MoreThan(time) => format!("more than {} behind", duration(time)),
        TimeLag::None | TimeLag::Unknown => "behind".to_owned(),
    };
    match estimate.filter(|estimate| Some(*estimate / 5 * 4) > time.at_least()) {
        Some(estimate) => format!("{age}, with {} of input unread", duration(estimate)),
        None => age,
    }
}

/// Rounds an age to the nearest 10 s, because finer digits are only noise.
fn round_time_lag_for_display(age: Duration) -> Duration {
    let step = AGE_MARGIN.as_secs();
    Duration::from_secs((age.as_secs() + step / 2) / step * step)
}

impl fmt::Display for Distance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let towards = |growing: bool| if growing { ", and growing" } else { "" };
        match *self {
            Self::Behind { time, estimate, growing, .. } => {
                write!(f, "{}{}", describe_time_lag(time, estimate), towards(growing))
            }
            Self::BehindBy { lag, threshold, growing } => {
                write!(f, "{lag} records behind, more than {}{}", count(threshold), towards(growing))
            }
            Self::CatchingUp { time, estimate } => write!(f, "{}, catching up", describe_time_lag(time, estimate)),
            Self::CaughtUp => f.write_str("caught up"),
            Self::InFlight { lag, .. } => write!(f, "{lag} in flight"),
            Self::Within { time: time @ TimeLag::Known { .. }, threshold, .. } => {
                write!(f, "{}, within its {} limit", describe_time_lag(time, None), duration(threshold))
            }
            Self::Within { time, threshold, .. } => {
                write!(f, "{}, probably within its {} limit", describe_time_lag(time, None), duration(threshold))
            }
            Self::Steady { level, .. } => write!(f, "steadily {} behind", duration(round_time_lag_for_display(level))),
            Self::UsualPeak { time, peak } => {
                write!(
                    f,
                    "{}; peaks of {} are usual for this group",
                    describe_time_lag(time, None),
                    duration(round_time_lag_for_display(peak))
                )
            }
            Self::NoTrend { time, .. } => write!(f, "{}; no trend yet", describe_time_lag(time, None)),
            Self::WatchedShortly { watched } if watched < MAX_WATCH_TIME_SHOWN_AS_ONE_SAMPLE => {
                f.write_str("one sample; no trend yet")
            }
            Self::WatchedShortly { watched } => {
                write!(f, "{} of data; no trend yet", duration(watched))
            }
        }
    }
}
