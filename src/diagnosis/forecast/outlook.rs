//! Whether an assignment stays balanced: the largest lag of a member some time ahead, and how uneven the lags are then.
//! KAFKA-5337 wants the assignment with "the best chance of remaining balanced".

use std::time::Duration;

use super::Pace;
use crate::assign::{Assignment, GroupInput, TopicPartition};
use crate::diagnosis::evidence::Outlook;

/// The times for which the lag is projected: 10 minutes and 1 hour from now.
pub(crate) const AHEAD: [Duration; 2] = [Duration::from_secs(600), Duration::from_secs(3600)];

/// The backlog and the rates from which one member's future lag is projected.
struct MemberRates {
    backlog_records: f64,
    /// The records per second that are written to the member's partitions.
    produce_rate: f64,
    /// The records per second that the member can read.
    max_consume_rate: f64,
}

impl Pace {
    /// Projects the members' lags under the assignment `plan` to each time in [`AHEAD`]. `None` if a needed rate is not
    /// known, or if the group has no forecast.
    pub(crate) fn outlook(&self, group: &GroupInput, plan: &Assignment, moves: usize) -> [Option<Outlook>; 2] {
        let nothing = || self.backlog.iter().flatten().all(|backlog| *backlog == 0);
        match self.none {
            Some(_) => [None; 2],
            None if !self.unknown_lags.is_empty() => [None; 2],
            // Members without a backlog keep up. Most groups of a cluster are like this.
            None if moves == 0 && nothing() => [Some(Outlook::default()); 2],
            None => self.member_rates_for_projection(group, plan).map_or([None; 2], |(loads, assumed)| {
                let pause = if moves > 0 { self.rebalance.unwrap_or_default() } else { Duration::ZERO };
                AHEAD.map(|ahead| Some(Outlook::from_projected_member_lags(&loads, assumed, ahead, pause)))
            }),
        }
    }

    /// Returns each member's backlog and rates under `plan`, and a flag that is true if any capacity is an estimate. A
    /// member that keeps up gets zeros.
    fn member_rates_for_projection(&self, group: &GroupInput, plan: &Assignment) -> Option<(Vec<MemberRates>, bool)> {
        let (mut loads, mut assumed) = (Vec::with_capacity(plan.members.len()), false);
        for ((member, assigned), capacity) in group.members.iter().zip(&plan.members).zip(self.member_capacities(group))
        {
            let (backlog, written) = (self.total_backlog(assigned), self.total_write_rate(assigned)?);
            let keeps_up = self.capacity_proven_by_keeping_up(&member.owned)?;
            if backlog <= 0.0 && written <= keeps_up * 1.001 {
                loads.push(MemberRates { backlog_records: 0.0, produce_rate: 0.0, max_consume_rate: 0.0 });
                continue;
            }
            assumed |= !self.capacity.contains_key(&member.id);
            loads.push(MemberRates { backlog_records: backlog, produce_rate: written, max_consume_rate: capacity? });
        }
        Some((loads, assumed))
    }

    fn total_backlog(&self, assigned: &[TopicPartition]) -> f64 {
        assigned.iter().map(|tp| self.backlog(*tp) as f64).sum()
    }

    pub(crate) fn total_write_rate(&self, assigned: &[TopicPartition]) -> Option<f64> {
        assigned.iter().map(|tp| self.written(*tp)).sum()
    }

    /// The known input of each partition, in records per second.
    pub(crate) fn inputs(&self) -> impl Iterator<Item = f64> {
        self.written.iter().flatten().flatten().copied()
    }

    pub(crate) fn total_input(&self) -> f64 {
        self.inputs().sum()
    }
}

impl Outlook {
    /// Projects the members' lags into the future by the duration `ahead`. Consumption first stops for a rebalance of
    /// length `pause`. `assumed` says that some member's capacity is an estimate.
    fn from_projected_member_lags(loads: &[MemberRates], assumed: bool, ahead: Duration, pause: Duration) -> Self {
        let (time, reading) = (ahead.as_secs_f64(), ahead.saturating_sub(pause).as_secs_f64());
        let lags = || {
            loads.iter().map(|load| {
                (load.backlog_records + load.produce_rate * time - load.max_consume_rate * reading).max(0.0)
            })
        };
        let largest = lags().fold(0.0, f64::max);
        let mean = lags().sum::<f64>() / loads.len().max(1) as f64;
        Self { largest_lag: largest.round() as u128, over_mean: (mean >= 1.0).then(|| largest / mean), assumed }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::assign::{MemberInput, TopicInput};
    use crate::diagnosis::evidence::NoDrain;

    /// Members a and b on four partitions, each of which gets ten records a second.
    fn scene(backlog: [u64; 4], capacity: &[(&str, f64)]) -> (GroupInput, Pace) {
        let member = |id: &str, owned: &[u32]| MemberInput {
            id: id.into(),
            topics: vec![0],
            owned: held(owned),
            ..MemberInput::default()
        };
        let group = GroupInput {
            members: vec![member("a", &[0]), member("b", &[1, 2, 3])],
            topics: vec![TopicInput { partitions: Some(4), lags: backlog.to_vec(), ..TopicInput::default() }],
            ..GroupInput::default()
        };
        let pace = Pace {
            written: vec![vec![Some(10.0); 4]],
            backlog: vec![backlog.to_vec()],
            capacity: capacity.iter().map(|(id, rate)| ((*id).into(), *rate)).collect(),
            ..Pace::default()
        };
        (group, pace)
    }

    fn held(partitions: &[u32]) -> Vec<TopicPartition> {
        partitions.iter().map(|&partition| TopicPartition { topic: 0, partition }).collect()
    }

    fn plan(a: &[u32], b: &[u32]) -> Assignment {
        Assignment { members: vec![held(a), held(b)] }
    }

    /// An assignment that is balanced by lag alone is worse than even counts ten minutes later.
    #[test]
    fn even_counts_have_the_best_chance_of_remaining_balanced() {
        let (group, pace) = scene([9000, 3000, 3000, 3000], &[("a", 25.0), ("b", 25.0)]);
        let ahead = |plan: &Assignment| pace.outlook(&group, plan, 0)[0].unwrap();
        // Both members have 9,000 now. Then b gets 30 records a second, and reads 25.
        let by_lag = ahead(&plan(&[0], &[1, 2, 3]));
        assert_eq!((by_lag.largest_lag, by_lag.over_mean), (12_000, Some(2.0)));
        // With two partitions each, a has 12,000 now, and both catch up.
        let by_count = ahead(&plan(&[0, 1], &[2, 3]));
        assert_eq!((by_count.largest_lag, by_count.assumed), (9000, false));
        assert_eq!(pace.outlook(&group, &plan(&[0, 1], &[2, 3]), 2)[1], Some(Outlook::default()));
    }

    #[test]
    fn who_keeps_up_needs_no_measured_capacity() {
        let (group, pace) = scene([0; 4], &[]);
        let now = Assignment::current(&group);
        assert_eq!(pace.outlook(&group, &now, 0), [Some(Outlook::default()); 2]);
        // How fast a could read more than its own partition is not known.
        assert_eq!(pace.outlook(&group, &plan(&[0, 1], &[2, 3]), 1), [None; 2]);
        let (group, pace) = scene([0; 4], &[("b", 15.0)]);
        let more = pace.outlook(&group, &plan(&[0, 1], &[2, 3]), 1)[0].unwrap();
        assert_eq!((more.largest_lag, more.assumed), (3000, true), "the median for a; b reads 30 a second now");
    }

    #[test]
    fn nothing_is_foretold_without_ground() {
        let (group, mut pace) = scene([100; 4], &[("a", 25.0), ("b", 50.0)]);
        let now = Assignment::current(&group);
        assert!(pace.outlook(&group, &now, 0)[0].is_some());
        pace.written[0][2] = None;
        assert_eq!(pace.outlook(&group, &now, 0), [None; 2]);
        pace.written[0][2] = Some(1.0);
        pace.none = Some(NoDrain::Stopped);
        assert_eq!(pace.outlook(&group, &now, 0), [None; 2]);
    }
}
