//! Forecasts as times on the clock.

use std::time::Duration;

use crate::diagnosis::evidence::{Drain, LossDeadline};
use crate::diagnosis::verdict::Finding;
use crate::diagnosis::view::GroupView;
use crate::model::{Wall, Zone};
use crate::output::wording::figures::{Precision, duration};
use crate::output::wording::plan::advised_wait;

/// When the backlog should be gone: `at about 03:25`, `between 03:16 and 03:21`, or `at 03:32 or later`. `now` is the time
/// of the forecast. A group that has missed one such time gets no second one.
pub(crate) fn drained_at(group: &GroupView, now: Wall, zone: &Zone) -> Option<String> {
    let time = match group.drains?.group.drain {
        Drain::In(time) => time,
        _ => advised_wait(group)?,
    };
    if group.severity_assessment().missed_drain_deadline.is_some() {
        return None;
    }
    let (low, high) = group.drain_range.unwrap_or((time, time));
    let clock = |ahead: Duration| {
        // Rounded up to a minute, so that the time is never in the past.
        let then = now.plus(ahead.saturating_add(Duration::from_secs(59)));
        if zone.date(then) == zone.date(now) { zone.minute(then, Some(now)) } else { zone.time(then, Some(now)) }
    };
    Some(match Precision::of((low, high)) {
        Precision::Range if clock(low) != clock(high) => format!("between {} and {}", clock(low), clock(high)),
        Precision::About | Precision::Range => format!("at about {}", clock(low + high.saturating_sub(low) / 2)),
        Precision::LowerBound => format!("at {} or later", clock(low)),
    })
}

/// When retention begins to delete unread records: `from 14:45, in 21m`. `None` if the group is not behind.
pub(crate) fn loss(group: &GroupView, now: Wall, zone: &Zone) -> Option<String> {
    let from = |then: Wall| match then.since(now) {
        left if left < Duration::from_secs(1) => "at any time now".to_owned(),
        left if zone.date(then) == zone.date(now) => {
            format!("from {}, in {}", zone.minute(then, Some(now)), duration(left))
        }
        left => format!("from {}, in {}", zone.time(then, Some(now)), duration(left)),
    };
    Some(match group.loss_deadline? {
        LossDeadline::FromOrSooner(then) if then > now => format!("{}, or sooner", from(then)),
        LossDeadline::From(then) | LossDeadline::FromOrSooner(then) => from(then),
        LossDeadline::Never => "not at the present rates".to_owned(),
        LossDeadline::Unknown => "unknown".to_owned(),
    })
}

/// The sentence for Why, if the deadline is within a day and no finding tells of a loss.
pub(crate) fn loss_within_a_day(group: &GroupView, now: Wall, zone: &Zone) -> Option<String> {
    const DAY: Duration = Duration::from_hours(24);
    let then = group.loss_deadline?.time()?;
    let is_told = group.judgement.reasons.iter().any(Finding::is_about_retention_loss);
    let when = loss(group, now, zone).filter(|_| then.since(now) <= DAY && !is_told)?;
    Some(format!("Retention may delete unread records {when}"))
}
