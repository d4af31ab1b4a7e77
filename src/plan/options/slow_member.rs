//! Finds a member that is much slower than its peers.

use std::collections::{BTreeMap, BTreeSet};

use crate::assign::MemberInput;
use crate::model::Name;
use crate::plan::{Basis, rounded};
use crate::tuning::SLOWER;
use crate::view::{GroupView, MemberView};

/// A member that is much slower than those that read the same topics. Rates are records per second.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct SlowMember {
    /// Its index among the members.
    pub member: usize,
    pub capacity: f64,
    /// The median peer's capacity if `peer_measured`, or else a lower bound of it.
    pub peer_rate: f64,
    pub peer_measured: bool,
    /// How many other members are slow, too.
    pub also_slow: usize,
    /// Whether all normal peers can handle their input.
    pub peers_keep_up: bool,
}

/// [`SLOWER`] for peers that keep up. Their throughput is a lower bound, so the real difference is larger.
const SLOW_BESIDE_BOUND: f64 = 0.8;
/// With the errors of both speeds against it, it must still be below this share.
const SLOW_WITH_ERROR: f64 = 0.9;

/// How far a member's speed may be off, in records per second, by member id. Commits come in steps, so a few of them can
/// make any member look slow. The speed of a member that keeps up is its input, but it may not have read a burst yet.
pub(crate) type CapacityErrors = BTreeMap<Name, f64>;

impl GroupView {
    pub(crate) fn capacity_errors(&self) -> CapacityErrors {
        let error = |member: &MemberView, index: usize| {
            let rates = self.partitions.get(index)?.rates;
            let consumed = rates.consumed?;
            match member.capacity {
                Some(_) => Some(rates.two_steps? as f64 / 2.0 / consumed.window.as_secs_f64().max(1.0)),
                None => Some(rates.written?.per_second - consumed.per_second),
            }
        };
        let of_member = |member: &MemberView| {
            let errors = member.partitions.iter().flatten().filter_map(|index| error(member, *index));
            Some((member.id.clone(), rounded(errors.reduce(|a, b| a + b)?.max(0.0))))
        };
        self.members.iter().filter_map(of_member).collect()
    }
}

/// How fast a member is known to be, in records per second.
struct Speed {
    member: usize,
    rate: f64,
    error: f64,
    /// Measured under a backlog. Otherwise the rate is the input that the member keeps up with.
    measured: bool,
    behind: bool,
    input: f64,
}

impl Basis {
    /// The slowest member with a backlog, if its median peer is much faster. Peers read the same topics, since records
    /// of another topic may cost more.
    pub(crate) fn slow_member(&self, errors: &CapacityErrors) -> Option<SlowMember> {
        let mut by_topics: BTreeMap<BTreeSet<u32>, Vec<Speed>> = BTreeMap::new();
        for (index, member) in self.input.members.iter().enumerate() {
            if let Some((topics, speed)) = self.speed(index, member, errors) {
                by_topics.entry(topics).or_default().push(speed);
            }
        }
        by_topics.into_values().filter_map(slowest).min_by(|a, b| a.capacity.total_cmp(&b.capacity))
    }

    /// The topics that keep a member busy, and its speed.
    fn speed(&self, index: usize, member: &MemberInput, errors: &CapacityErrors) -> Option<(BTreeSet<u32>, Speed)> {
        let (mut topics, mut input, mut behind) = (BTreeSet::new(), 0.0, false);
        for tp in &member.owned {
            let (topic, partition) = (tp.topic as usize, tp.partition as usize);
            let written = (*self.pace.written.get(topic)?.get(partition)?)?;
            let backlog = *self.pace.backlog.get(topic)?.get(partition)?;
            // Without a commit, nothing shows that the member keeps up.
            if (written > 0.0 || backlog > 0) && self.uncommitted.binary_search_by_key(tp, |(tp, _)| *tp).is_err() {
                topics.insert(tp.topic);
                input += written;
                behind |= backlog > 0;
            }
        }
        let capacity = self.pace.capacity.get(&member.id).copied();
        if topics.is_empty() {
            topics.extend(member.owned.iter().map(|tp| tp.topic));
        }
        let rate = capacity.or((!behind).then_some(input)).filter(|rate| *rate > 0.0)?;
        let error = errors.get(&member.id).copied().unwrap_or(0.0);
        Some((topics, Speed { member: index, rate, error, measured: capacity.is_some(), behind, input }))
    }
}

fn slowest(mut peers: Vec<Speed>) -> Option<SlowMember> {
    peers.sort_by(|a, b| a.rate.total_cmp(&b.rate));
    let slow = peers.remove(peers.iter().position(|speed| speed.behind)?);
    // A peer with little input says nothing about how fast members can be.
    peers.retain(|peer| peer.measured || peer.rate > slow.rate);
    let median = peers.get(peers.len() / 2)?;
    let limit = median.rate * if median.measured { SLOWER } else { SLOW_BESIDE_BOUND };
    let is_proven = slow.rate + slow.error < SLOW_WITH_ERROR * (median.rate - median.error);
    (slow.rate <= limit && is_proven).then(|| SlowMember {
        member: slow.member,
        capacity: slow.rate,
        peer_rate: median.rate,
        peer_measured: median.measured,
        also_slow: peers.iter().filter(|peer| peer.behind && peer.rate <= limit).count(),
        peers_keep_up: peers.iter().all(|peer| !peer.behind || peer.rate <= limit || peer.rate > peer.input),
    })
}
