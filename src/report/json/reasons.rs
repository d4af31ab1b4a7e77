//! The figures behind verdicts as JSON, with units in their names. There is one function for each kind of reason.

use serde_json::{Map, Value, json};

use super::health::time_lag;
use crate::health::Reason;
use crate::health::verdict::{
    Distance, Position, Readers, Rebalancing, Remark, Silence, Uncommitted, Unread, Unreadable,
};
use crate::model::millis;
use crate::monitor::view::GroupView;

/// The figures that decided.
pub(super) fn figures(reason: &Reason, group: &GroupView) -> Map<String, Value> {
    let figures = match *reason {
        Reason::Unread(reason) => of_unread(reason),
        Reason::Unused(_) => Value::Null,
        Reason::Uncommitted(reason) => of_uncommitted(reason),
        Reason::Position(reason) => of_position(reason),
        Reason::Readers(reason) => of_readers(reason),
        Reason::Unreadable(reason) => of_unreadable(reason),
        Reason::Rebalancing(reason) => of_rebalancing(reason),
        Reason::Silence(reason) => of_silence(reason),
        Reason::Distance(reason) => of_distance(reason),
        Reason::Remark(remark) => of_remark(remark, group),
    };
    if let Value::Object(figures) = figures { figures } else { Map::new() }
}

fn of_unread(reason: Unread) -> Value {
    match reason {
        Unread::Stale { since } => json!({ "since_ms": millis(since) }),
        Unread::NotDecodable { bytes } => json!({ "bytes": bytes }),
        Unread::NotRead | Unread::NoLeader | Unread::NoOffsets | Unread::NeedsLog | Unread::Hidden(_) => Value::Null,
    }
}

fn of_uncommitted(reason: Uncommitted) -> Value {
    match reason {
        Uncommitted::NoCommit { held } | Uncommitted::NotInitialised { held } => {
            json!({ "held": held.map(|held| number(held.count)) })
        }
        Uncommitted::NeverConsumed { held } => json!({ "held": number(held.count) }),
        Uncommitted::CommitsNothing => Value::Null,
    }
}

fn of_position(reason: Position) -> Value {
    match reason {
        Position::PastEnd { by } => json!({ "by": number(by) }),
        Position::Lost { records } => json!({ "records": number(records.count) }),
        Position::MaybeLost => Value::Null,
        Position::NearLoss { time } => json!({ "time_to_loss_ms": millis(time) }),
        Position::Rewound { from, to, ago } => json!({ "from": from, "to": to, "ago_ms": millis(ago) }),
    }
}

fn of_readers(reason: Readers) -> Value {
    match reason {
        Readers::NoMembers { lag, growing } => {
            json!({ "lag": number(lag.count), "at_most": lag.at_most(), "growing": growing })
        }
        Readers::NoOwner { lag } | Readers::NotSubscribed { lag } => {
            json!({ "lag": number(lag.count), "at_most": lag.at_most() })
        }
        Readers::BetweenRuns { period } => json!({ "period_ms": millis(period) }),
        Readers::Dormant { lag, unused_for } => {
            json!({ "lag": number(lag.count), "at_most": lag.at_most(), "unused_ms": unused_for.map(millis) })
        }
        Readers::Standalone => Value::Null,
    }
}

fn of_unreadable(reason: Unreadable) -> Value {
    match reason {
        Unreadable::OpenTransaction { to_end, open_for } => {
            json!({ "to_end": number(to_end.count), "open_for": time_lag(open_for) })
        }
        Unreadable::NoRecords { lag } => json!({ "lag": number(lag.count), "at_most": lag.at_most() }),
        Unreadable::ControlRecord => Value::Null,
    }
}

fn of_rebalancing(reason: Rebalancing) -> Value {
    match reason {
        Rebalancing::Ongoing { lasting, at_least } => {
            json!({ "lasting_ms": millis(lasting), "at_least": at_least })
        }
        Rebalancing::Storm { count, window } => json!({ "count": count, "window_ms": millis(window) }),
    }
}

fn of_silence(reason: Silence) -> Value {
    match reason {
        Silence::CrashLoop { silent, owners } => json!({ "silent_ms": millis(silent), "owners": owners }),
        Silence::LastRecord { silent } => json!({ "silent_ms": millis(silent) }),
        Silence::Silent { silent, patience }
        | Silence::Stuck { silent, patience }
        | Silence::Repeats { silent, patience } => {
            json!({ "silent_ms": millis(silent), "patience_ms": millis(patience) })
        }
    }
}

fn of_distance(reason: Distance) -> Value {
    match reason {
        Distance::Behind { time, estimate, threshold, growing } => json!({
            "time_lag": time_lag(time),
            "estimate_ms": estimate.map(millis),
            "threshold_ms": millis(threshold),
            "growing": growing,
        }),
        Distance::BehindBy { lag, threshold, growing } => json!({
            "lag": number(lag.count),
            "at_most": lag.at_most(),
            "threshold": number(threshold),
            "growing": growing,
        }),
        Distance::CatchingUp { time, estimate } => {
            json!({ "time_lag": time_lag(time), "estimate_ms": estimate.map(millis) })
        }
        Distance::InFlight { lag, threshold } => {
            json!({ "lag": number(lag.count), "at_most": lag.at_most(), "threshold": number(threshold) })
        }
        Distance::Within { time, estimate, threshold } => json!({
            "time_lag": time_lag(time),
            "estimate_ms": estimate.map(millis),
            "threshold_ms": millis(threshold),
        }),
        Distance::NoTrend { time, threshold, watched } => json!({
            "time_lag": time_lag(time),
            "threshold_ms": millis(threshold),
            "watched_ms": millis(watched),
        }),
        Distance::WatchedShortly { watched } => json!({ "watched_ms": millis(watched) }),
        Distance::CaughtUp => Value::Null,
    }
}

fn of_remark(remark: Remark, group: &GroupView) -> Value {
    let called = |place: usize| group.members.get(place).map(|member| &member.id);
    match remark {
        Remark::OwnersUnknown { members } => json!({ "members": members }),
        Remark::Idle { members, of } => json!({ "members": members, "of": of }),
        Remark::NothingArrives { members, first } => json!({ "members": members, "member": called(first) }),
        Remark::Uneven { partitions, of, members, member } => {
            json!({ "owned": partitions, "of": of, "members": members, "member": called(member) })
        }
        Remark::Problems { count } => json!({ "count": count }),
    }
}

/// A sum as a JSON value. Sums above 64 bits are rounded, because a JSON value cannot hold them.
pub(super) fn number(sum: u128) -> Value {
    u64::try_from(sum).map_or_else(|_| json!(sum as f64), Value::from)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::monitor::view::MemberView;

    #[test]
    fn members_are_told_by_their_ids() {
        let member = |id: &str| MemberView { id: id.into(), ..MemberView::default() };
        let group = GroupView { members: vec![member("a"), member("b")], ..GroupView::default() };
        let told = |reason: Reason| Value::Object(figures(&reason, &group));
        let uneven = Remark::Uneven { partitions: 6, of: 8, members: 2, member: 1 };
        assert_eq!(told(uneven.into()), json!({ "owned": 6, "of": 8, "members": 2, "member": "b" }));
        let quiet = Remark::NothingArrives { members: 2, first: 0 };
        assert_eq!(told(quiet.into()), json!({ "members": 2, "member": "a" }));
        let flight = Distance::InFlight { lag: 7.into(), threshold: 9 };
        assert_eq!(told(flight.into()), json!({ "lag": 7, "at_most": false, "threshold": 9 }));
    }
}
