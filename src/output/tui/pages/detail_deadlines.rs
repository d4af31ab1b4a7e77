//! The lines of the details that name a time to come. Each is a promise, so old data and a time that has passed give none.

use std::time::Duration;

use crate::assign::client::Client;
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::verdict::{Reason, Silence};
use crate::diagnosis::view::GroupView;
use crate::model::{Name, Wall};
use crate::output::tui::pages::Entry;
use crate::output::tui::state::State;
use crate::output::wording::deadlines::{drained_at, loss};
use crate::output::wording::figures::duration;

/// When the backlog is gone, when retention reaches it, and the next eviction of a silent member.
pub(super) fn of_group(state: &State, group: &GroupView) -> Vec<Entry> {
    let Some(observed) = state.view.wall(state.view.now) else { return Vec::new() };
    if !state.is_fresh_group(group) {
        return Vec::new();
    }
    let (zone, now) = (&state.look.zone, state.wall().unwrap_or(observed));
    let drained = drained_at(group, observed, zone).map(|time| Entry::new("catches up", time));
    let client = group.program().library;
    let evictions = group.members.iter().filter_map(|member| Eviction::of(member, client, observed));
    let next = evictions.filter(|eviction| eviction.at > now).min_by_key(|eviction| eviction.at);
    let evicted = next.map(|Eviction { member, at, poll_interval }| {
        let (at, limit) = (zone.time(at, Some(now)), duration(poll_interval));
        let caveat = if client == Client::Unknown { " (if its client has such a limit)" } else { "" };
        Entry::new(
            "eviction",
            format!("{member} by about {at}, if it does not poll within its limit of {limit}{caveat}"),
        )
    });
    let deleted = loss(group, now, zone).map(|time| Entry::new("loses records", time));
    drained.into_iter().chain(deleted).chain(evicted).collect()
}

/// When a member that has stopped polling loses its partitions.
struct Eviction {
    member: Name,
    at: Wall,
    poll_interval: Duration,
}

impl Eviction {
    /// `None` unless the member is silent and its timeouts are known. Its last commit stands for its last poll, which
    /// Kafka does not report.
    fn of(member: &MemberView, client: Client, observed: Wall) -> Option<Self> {
        if !client.limits_poll_interval() {
            return None;
        }
        let silences = member.judgement.reasons.iter().filter_map(|finding| match finding.reason {
            Reason::Silence(Silence::Silent { silent, .. }) => Some(silent),
            _ => None,
        });
        let (silent, log) = (silences.min()?, member.log.as_ref()?);
        let timeout = |millis: Option<i32>| u64::try_from(millis?).ok().map(Duration::from_millis);
        // These clients send `max.poll.interval.ms` as their rebalance timeout.
        let poll_interval = timeout(log.rebalance_timeout_ms)?;
        // A static member does not leave by itself. It stops its heartbeats, and then its session has to expire.
        let session = if member.instance_id.is_some() { timeout(log.session_timeout_ms)? } else { Duration::ZERO };
        let at = observed.minus(silent).plus(poll_interval + session);
        Some(Self { member: member.name(), at, poll_interval })
    }
}
