//! The sentences about causes that need only time.

use std::time::Duration;

use super::When::{self, Now, Then};
use crate::diagnosis::cause::Disturbance;
use crate::diagnosis::cause::attempts::Timeout;
use crate::diagnosis::cause::figures::WaitCause::{
    self, ConstantDelay, Draining, FetchedBatch, Handover, LongBatch, RaisedTimeout, RecentChange, Restoring,
};
use crate::diagnosis::cause::figures::{BacklogOrigin, DelaySign, NewPace, RecentEvent, RestoreSign};
use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::model::figures::{and_more, capital, duration, plural, rate};

pub(super) fn describe(cause: &WaitCause, when: When<'_>) -> Option<String> {
    Some(match (cause, when) {
        (Restoring { partitions, sign: RestoreSign::NoCommit(first) }, Now) => format!(
            "It may be restoring its state: a new member has not committed {first}{}",
            and_more(partitions.saturating_sub(1))
        ),
        (Restoring { sign: RestoreSign::NoActiveTask(member), .. }, Now) => {
            format!("{member} may be warming up: it has no active task yet")
        }
        (Restoring { .. }, Then(_)) => "It may have been restoring its state".to_owned(),

        (LongBatch { longest_ms, limit_ms }, Now) => format!(
            "Its batches took up to {}, and the poll interval is now {}",
            duration(longest_ms.0),
            duration(limit_ms.0)
        ),
        (FetchedBatch { longest_ms, .. }, Now) => {
            format!("No commit for {}, but its client first finishes all that it has fetched", duration(longest_ms.0))
        }
        (LongBatch { .. } | FetchedBatch { .. }, Then(_)) => "Its members were in a long batch".to_owned(),

        (ConstantDelay { sign, .. }, Now) => constant_delay(*sign),
        (ConstantDelay { .. }, Then(_)) => "Its records waited for a constant time, perhaps on purpose".to_owned(),

        (Handover { joined, lasting_ms }, Now) => format!(
            "{} joined {} ago, and partitions move when their owners finish a batch",
            plural(*joined, "member"),
            duration(lasting_ms.0)
        ),
        (Draining { origin, .. }, Now) => backlog_origin(origin.as_ref()?),
        (RecentChange { ago_ms, event }, Now) => recent_event(event, ago_ms.0),
        (WaitCause::NewPace(pace), Now) => new_pace(pace),
        (RaisedTimeout { kind, to }, Now) => {
            let departures = if *kind == Timeout::Session { "lost their session" } else { "polled too slowly" };
            format!("Members repeatedly {departures}, and the {} is now {}", kind.title(), duration(*to))
        }

        (
            Handover { .. } | Draining { .. } | RecentChange { .. } | WaitCause::NewPace(_) | RaisedTimeout { .. },
            Then(_),
        ) => return None,
    })
}

fn constant_delay(sign: DelaySign) -> String {
    match sign {
        DelaySign::RetryTopic => "A retry topic waits on purpose".to_owned(),
        DelaySign::CommitsWithoutMembers => {
            "It commits without members, as MirrorMaker, Flink and Spark do, so its commits may trail its work"
                .to_owned()
        }
        DelaySign::FutileScaleOut { from, to } => {
            format!("Going from {from} to {to} members did not cut the delay: it is probably intended")
        }
        DelaySign::SteadyAge => "The delay is constant: it is intended, or there is no spare capacity".to_owned(),
    }
}

fn backlog_origin(origin: &BacklogOrigin) -> String {
    match origin {
        BacklogOrigin::Rewind { ago } => {
            format!("Its offsets were moved back {} ago, so it reads records again", duration(*ago))
        }
        BacklogOrigin::NoMembers { lasted } => format!("It had no members for {}", duration(*lasted)),
        // It begins with the name of a member, which keeps its case.
        BacklogOrigin::Event(TimelineEventKind::Recurrence(rhythm)) => {
            format!("The backlog is from rebalances: {rhythm}")
        }
        BacklogOrigin::Event(other) => capital(&other.to_string()),
        BacklogOrigin::ThroughputFell { fall, lasted } => {
            format!("Throughput fell from {} to {} for {}", rate(fall.before), rate(fall.now), duration(*lasted))
        }
    }
}

fn recent_event(event: &RecentEvent, ago: Duration) -> String {
    let ago = duration(ago);
    match event {
        RecentEvent::Members(change) => match change.members {
            (0, started) => format!("{} started {ago} ago", plural(started, "member")),
            _ => format!("Changed {ago} ago: {}", change.describe("to")),
        },
        RecentEvent::Partitions(added) => format!("{} grew to {} partitions {ago} ago", added.topic, added.count),
        RecentEvent::Disturbance(disturbance) => {
            let what = match *disturbance {
                Disturbance::SharedCause => "A shared cause ended",
                Disturbance::Transaction => "A transaction that held it ended",
                Disturbance::LostCoordinator { broker } => &format!("Broker {broker}, its coordinator, was lost"),
                Disturbance::Outage { lasted } => {
                    &format!("The cluster was unreachable for {}, until", duration(lasted))
                }
                Disturbance::Restart => "A static member restarted",
                Disturbance::Rebalance => "It rebalanced",
                Disturbance::OngoingRebalance => "A rebalance began",
            };
            format!("{what} {ago} ago")
        }
        RecentEvent::Fix { change, moving } => format!(
            "Since {} {ago} ago, it reads old records again in {}",
            change.full_replacement_label(),
            plural(*moving, "partition")
        ),
    }
}

/// `billing-1 sped up, from 17/s to 50/s`.
pub(in crate::output::wording) fn new_pace(NewPace { who, others, speed }: &NewPace) -> String {
    let who = format!("{who}{}", and_more(*others));
    match speed {
        Some(speed) => format!("{who} sped up, from {} to {}", rate(speed.before), rate(speed.now)),
        None => format!("{who} began to commit again"),
    }
}
