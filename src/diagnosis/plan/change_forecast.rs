//! The forecast for a scale-out or an assignor switch that was really made, from the group as it was before.

use std::collections::HashMap;
use std::time::Duration;

use super::solver::Solver;
use super::{HeldPlan, Question};
use crate::assign::{Assignor, TopicPartition};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::forecast::Basis;
use crate::model::Name;

/// What lagtop forecast for one change of the assignor or of the member count.
#[derive(Debug, Clone)]
pub(crate) struct ChangeForecast {
    pub assignor: Assignor,
    /// The late partitions that were forecast to catch up, the busiest first.
    pub recovering_partitions: Vec<RecoveringPartition>,
    /// The forecast time until all the recovering partitions have caught up.
    pub drain_time: Duration,
    /// The total produce rate at the time of the forecast, in records per second.
    pub total_input: f64,
}

/// A late partition that was forecast to catch up after a change.
#[derive(Debug, Clone)]
pub(crate) struct RecoveringPartition {
    pub topic: Name,
    pub partition: i32,
    /// The index of the member that owned the partition before the change.
    pub old_owner: usize,
    /// The index of the member that owns the partition in the forecast.
    pub new_owner: usize,
}

impl HeldPlan {
    /// Forecasts the scale-out or assignor switch that turned the group `basis` into the group `after`. `None` if the
    /// change is not one of lagtop's options, or was not expected to let any partition catch up.
    pub(crate) fn forecast_change(&self, basis: &Basis, after: &Basis) -> Option<ChangeForecast> {
        let assignor = after.current_assignor()?;
        let added = after.input.members.len().checked_sub(basis.input.members.len())?;
        if added == 0 && basis.current_assignor() == Some(assignor) {
            return None;
        }
        let review = self.options_with_forecasts(basis);
        let solver = Solver::new(basis, Some(&review.search_result)).with_rating_settings(self.rating_settings);
        let forecast = solver.solve(&Question { members: added.try_into().ok()?, ..Question::of(assignor) }).ok()?;
        let old_owners = basis.input.members.iter().enumerate();
        let old_owners: HashMap<TopicPartition, usize> =
            old_owners.flat_map(|(index, member)| member.owned.iter().map(move |tp| (*tp, index))).collect();
        let (mut cured, mut time) = (Vec::new(), Duration::ZERO);
        for (new_owner, drain) in solver.member_drains_except_hot_partitions(&forecast).enumerate() {
            let Drain::In(own_time) = drain else { continue };
            time = time.max(own_time);
            for tp in forecast.assignment.members[new_owner].iter().filter(|tp| basis.pace.backlog(**tp) > 0) {
                let Some(&old_owner) = old_owners.get(tp) else { continue };
                let (topic, partition) =
                    (basis.input.topics[tp.topic as usize].name.clone(), tp.partition.try_into().ok()?);
                cured.push((
                    basis.pace.written(*tp).unwrap_or(0.0),
                    RecoveringPartition { topic, partition, old_owner, new_owner },
                ));
            }
        }
        cured.sort_by(|(a, _), (b, _)| b.total_cmp(a));
        let cured: Vec<RecoveringPartition> = cured.into_iter().map(|(_, cured)| cured).collect();
        (!cured.is_empty()).then(|| ChangeForecast {
            assignor,
            recovering_partitions: cured,
            drain_time: time,
            total_input: basis.pace.total_input(),
        })
    }
}
