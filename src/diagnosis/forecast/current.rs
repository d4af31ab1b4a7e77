//! The lag metrics and drain times of the assignment that a group has now.

use std::time::Duration;

use super::partition_limits::{PartitionSpeedLimit, speed_limit_of};
use super::{Basis, Forecast};
use crate::assign::Assignment;
use crate::assign::metrics::Metrics;
use crate::diagnosis::evidence::{DrainView, MemberForecast, Outlook};

/// The lag metrics and drain times of a group under its current assignment.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Answered {
    pub metrics: Metrics,
    pub drains: DrainView,
    /// The drain time forecast for each member, in the order of the group's members.
    pub members: Vec<MemberForecast>,
}

impl Basis {
    /// The current assignment. It is empty during a rebalance, and if the group has no topics.
    pub(crate) fn current(&self) -> Assignment {
        Assignment::current(&self.input)
    }

    /// The lag metrics and drain times of the current assignment, under the speed limits of single partitions. This is the
    /// forecast of the option to leave the group as it is.
    pub(crate) fn now(&self, limits: &[PartitionSpeedLimit]) -> Answered {
        let current = self.current();
        let forecast = self.pace.forecast(&self.input, &current, 0, &|tp| speed_limit_of(tp, limits));
        let ahead = self.pace.outlook(&self.input, &current, 0);
        Answered {
            metrics: Metrics::of(&self.input, &current),
            drains: DrainView::from_forecast(&forecast, None, ahead),
            members: forecast.members,
        }
    }
}

impl DrainView {
    pub(crate) fn from_forecast(forecast: &Forecast, rebalance: Option<Duration>, ahead: [Option<Outlook>; 2]) -> Self {
        let Forecast { group, last, measured, members, .. } = forecast;
        Self { group: *group, last: *last, measured: *measured, of: members.len(), rebalance, ahead }
    }
}
