//! The options of a group in which only some pools are blocked. A record that sticks in `refunds` does not change how
//! many members `orders` needs, if no member reads both.

use std::collections::BTreeSet;

use super::Options;
use super::cure::{LagGrowthCause, PartialRecovery, PartitionsStayingBehind, RemainingLagForecast};
use crate::diagnosis::assessment::JudgedRow;
use crate::diagnosis::evidence::drain_time::drains_within;
use crate::diagnosis::evidence::{Drain, PartitionView};
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::plan::{OptionRatingSettings, PlannedGroup};
use crate::diagnosis::rank::Verdict;

impl PlannedGroup {
    /// The options for the pools that are behind and not blocked; `None` unless the group has both kinds. No option
    /// drains the whole group, so each says what it cures and what stays behind.
    pub(crate) fn options_of_unblocked_pools(&self, terms: OptionRatingSettings) -> Option<Options> {
        let basis =
            self.basis.as_deref().filter(|basis| basis.has_blocked_consumer() && basis.input.has_several_pools())?;
        let is_blocked = |row: &JudgedRow<'_>| matches!(row.judgement.verdict, Verdict::Stopped | Verdict::Stalled);
        let blocked: Vec<&PartitionView> = self.rows().filter(is_blocked).map(|row| row.view).collect();
        let worst = blocked.iter().max_by_key(|row| row.lag.records())?;
        let silent = self.members.iter().enumerate().filter(|(_, member)| member.is_silent(&self.partitions));
        let owners = blocked.iter().filter_map(|row| row.owner).chain(silent.map(|(index, _)| index));
        let rest = basis.without_demand_on(owners);
        if self.totals.at_least() || !rest.can_plan_by_rates() {
            return None;
        }
        let mut options =
            rest.options(&rest.search_options_with_speed_limits(terms, self.partition_speed_limits()), terms);
        if drains_within(options.all_rows.first()?.drain.drain, terms.drain_within) {
            return None;
        }
        let input = blocked.iter().filter_map(|row| row.rates.written).map(|rate| rate.per_second).sum();
        let staying_behind = PartitionsStayingBehind {
            busiest_partition_topic: worst.topic.clone(),
            busiest_partition_number: worst.partition.try_into().ok()?,
            partition_count: blocked.len(),
            count_made_late_by_plan: 0,
            lag_forecast: RemainingLagForecast::Grows { per_second: input, limit: LagGrowthCause::Member },
        };
        let behind = rest.pace.backlog.iter().flatten().filter(|backlog| **backlog > 0).count();
        for row in options.all_rows.iter_mut().filter(|row| matches!(row.drain.drain, Drain::In(_))) {
            row.recovery_forecast.partial_recovery = Some(PartialRecovery {
                late_partition_count: behind + blocked.len(),
                recovering_partition_count: behind,
                catch_up_time: row.drain,
                partitions_staying_behind: staying_behind.clone(),
            });
            row.drain.drain = Drain::Never;
        }
        Some(options)
    }
}

impl Basis {
    /// A copy in which the topics that these members subscribe to have neither a backlog nor an input.
    fn without_demand_on(&self, members: impl Iterator<Item = usize>) -> Self {
        let topics: BTreeSet<u32> = members
            .filter_map(|index| self.input.members.get(index))
            .flat_map(|member| &member.topics)
            .copied()
            .collect();
        let mut rest = self.clone();
        // A member that reads both kinds of topic has less time for the others than it would seem to have.
        let is_mixed = |subscribed: &[u32]| {
            subscribed.iter().any(|topic| topics.contains(topic))
                && !subscribed.iter().all(|topic| topics.contains(topic))
        };
        if !self.input.members.iter().any(|member| is_mixed(&member.topics)) {
            rest.pace.none = None;
        }
        for topic in topics {
            rest.pace.backlog[topic as usize].fill(0);
            rest.pace.written[topic as usize].fill(Some(0.0));
        }
        rest
    }
}
