//! Finds a member that is much slower than its peers.

use std::collections::{BTreeMap, BTreeSet};

use crate::assign::MemberInput;
use crate::diagnosis::forecast::{Basis, MemberView, rounded};
use crate::diagnosis::plan::PlannedGroup;
use crate::diagnosis::tuning::SLOW_MEMBER_SPEED_RATIO;
use crate::model::Name;

/// A member that is much slower than those that read the same topics. Rates are records per second.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct SlowMember {
    /// The slow member's index within the group.
    pub member_index: usize,
    pub capacity: f64,
    /// The median peer's capacity in records per second, or only a lower bound on it if `is_peer_rate_measured` is
    /// false.
    pub median_peer_consume_rate: f64,
    pub is_peer_rate_measured: bool,
    /// How many other members are slow, too.
    pub other_slow_members: usize,
    /// Whether all peers that are not slow can keep up with their produce rate.
    pub peers_keep_up: bool,
}

/// A member counts as slow if its consume rate is below this fraction of the rate of peers that are caught up. The
/// fraction is higher than [`SLOW_MEMBER_SPEED_RATIO`], because such peers could read faster than they do.
pub(crate) const SLOW_SPEED_RATIO_TO_CAUGHT_UP_PEER: f64 = 0.8;
/// A slow member must stay below this fraction of its peers' speed even if both measurement errors are in its favour.
const SLOW_SPEED_RATIO_WITH_ERROR_MARGINS: f64 = 0.9;

/// The measurement error of each member's consume rate in records per second, by member id. Offsets advance only at
/// commits, so a short measurement can make any member look slow.
pub(crate) type CapacityErrorMargins = BTreeMap<Name, f64>;

impl PlannedGroup {
    pub(crate) fn capacity_error_margins(&self) -> CapacityErrorMargins {
        let of_member = |(index, member): (usize, &MemberView)| {
            let error = match member.capacity {
                Some(_) => self.speed_measurement(index).range?.error(),
                // A member that keeps up counts as reading its input, which it has shown only up to its throughput.
                None => member.rates.written?.per_second - member.rates.consumed?.per_second,
            };
            Some((member.id.clone(), rounded(error.max(0.0))))
        };
        self.members.iter().enumerate().filter_map(of_member).collect()
    }
}

/// One member's consume rate, the error margin of that rate, and the produce rate of its partitions, in records per
/// second.
struct MemberSpeed {
    member_index: usize,
    consume_rate: f64,
    consume_rate_error_margin: f64,
    /// Whether the consume rate was measured under a backlog, and so is the member's capacity. Otherwise it is only the
    /// produce rate that the member keeps up with.
    is_measured_under_backlog: bool,
    has_backlog: bool,
    produce_rate: f64,
}

impl Basis {
    /// The slowest member with a backlog, if its median peer is much faster. Peers read the same topics, since records
    /// of another topic may cost more.
    pub(crate) fn slow_member(&self, errors: &CapacityErrorMargins) -> Option<SlowMember> {
        let mut by_topics: BTreeMap<BTreeSet<u32>, Vec<MemberSpeed>> = BTreeMap::new();
        for (index, member) in self.input.members.iter().enumerate() {
            if let Some((topics, speed)) = self.member_topics_and_speed(index, member, errors) {
                by_topics.entry(topics).or_default().push(speed);
            }
        }
        by_topics.into_values().filter_map(find_slow_member).min_by(|a, b| a.capacity.total_cmp(&b.capacity))
    }

    /// The topics in which a member has work, and the member's speed. `None` if the speed is not known.
    fn member_topics_and_speed(
        &self,
        index: usize,
        member: &MemberInput,
        errors: &CapacityErrorMargins,
    ) -> Option<(BTreeSet<u32>, MemberSpeed)> {
        let (mut topics, mut input, mut has_backlog) = (BTreeSet::new(), 0.0, false);
        for tp in &member.owned {
            let (topic, partition) = (tp.topic as usize, tp.partition as usize);
            let written = (*self.pace.written.get(topic)?.get(partition)?)?;
            let backlog = *self.pace.backlog.get(topic)?.get(partition)?;
            // Without a commit, nothing shows that the member keeps up.
            if (written > 0.0 || backlog > 0) && self.uncommitted.binary_search_by_key(tp, |(tp, _)| *tp).is_err() {
                topics.insert(tp.topic);
                input += written;
                has_backlog |= backlog > 0;
            }
        }
        let capacity = self.pace.capacity.get(&member.id).copied();
        if topics.is_empty() {
            topics.extend(member.owned.iter().map(|tp| tp.topic));
        }
        let rate = capacity.or((!has_backlog).then_some(input)).filter(|rate| *rate > 0.0)?;
        let error = errors.get(&member.id).copied().unwrap_or(0.0);
        Some((
            topics,
            MemberSpeed {
                member_index: index,
                consume_rate: rate,
                consume_rate_error_margin: error,
                is_measured_under_backlog: capacity.is_some(),
                has_backlog,
                produce_rate: input,
            },
        ))
    }
}

/// The slowest member with a backlog among `peers`, if it is clearly slower than their median.
fn find_slow_member(mut peers: Vec<MemberSpeed>) -> Option<SlowMember> {
    peers.sort_by(|a, b| a.consume_rate.total_cmp(&b.consume_rate));
    let slow = peers.remove(peers.iter().position(|speed| speed.has_backlog)?);
    // A peer with little input says nothing about how fast members can be.
    peers.retain(|peer| peer.is_measured_under_backlog || peer.consume_rate > slow.consume_rate);
    let median = peers.get(peers.len() / 2)?;
    let limit = median.consume_rate
        * if median.is_measured_under_backlog { SLOW_MEMBER_SPEED_RATIO } else { SLOW_SPEED_RATIO_TO_CAUGHT_UP_PEER };
    let is_proven = slow.consume_rate + slow.consume_rate_error_margin
        < SLOW_SPEED_RATIO_WITH_ERROR_MARGINS * (median.consume_rate - median.consume_rate_error_margin);
    (slow.consume_rate <= limit && is_proven).then(|| SlowMember {
        member_index: slow.member_index,
        capacity: slow.consume_rate,
        median_peer_consume_rate: median.consume_rate,
        is_peer_rate_measured: median.is_measured_under_backlog,
        other_slow_members: peers.iter().filter(|peer| peer.has_backlog && peer.consume_rate <= limit).count(),
        peers_keep_up: peers
            .iter()
            .all(|peer| !peer.has_backlog || peer.consume_rate <= limit || peer.consume_rate > peer.produce_rate),
    })
}
