//! What is known about the application behind a group: the user's word, its client ids, and what it did under a backlog.

use std::sync::Arc;
use std::time::Duration;

use super::partition_limits::{PartitionLimit, SpeedHistory, may_have_backlog};
use crate::assign::client::Client;
use crate::assign::stack::Stack;
use crate::assign::switch::Setup;
use crate::model::{At, Wall};
use crate::plan::{BrokenPromise, HeldFigures, Promises};
use crate::view::GroupView;

/// How often an assignment is compared with those of the known libraries. That runs their assignors, and after a rebalance
/// no forecast has rates any sooner.
const IDENTIFY_EVERY: Duration = Duration::from_secs(15);

/// What a view knows about its group's consumers, besides their ids.
#[derive(Debug, Clone, Default)]
pub(crate) struct Consumers {
    /// By `--assume-client`, by a group's rule, or by the application's own file.
    pub named: Option<Stack>,
    revealed: Option<Client>,
    pub limits: Option<Arc<[PartitionLimit]>>,
    broken_promise: Option<Arc<BrokenPromise>>,
}

/// What the monitor has learned about them.
#[derive(Debug, Clone, Default)]
pub(crate) struct Experience {
    /// The library that an assignment has revealed. A later one, such as a partition for each member, may fit them all.
    revealed: Option<Client>,
    backlog: Option<Box<DuringBacklog>>,
}

#[derive(Debug, Clone, Default)]
struct DuringBacklog {
    identified_at: Option<At>,
    speeds: SpeedHistory,
    promises: Promises,
}

impl Experience {
    /// Takes in a group that was just judged, and gives its view what its forecasts need.
    pub(crate) fn observe(&mut self, group: &mut GroupView, now: At) {
        group.lazy_advice.consumers.revealed = self.revealed;
        if !group.partitions.iter().any(may_have_backlog) {
            self.backlog = None;
        }
        let Some(basis) = group.basis.as_ref().filter(|basis| basis.has_backlog()) else { return };
        let backlog = self.backlog.get_or_insert_default();
        if backlog.identified_at.is_none_or(|at| now.since(at) >= IDENTIFY_EVERY) {
            backlog.identified_at = Some(now);
            if group.stated_stack().client == Client::Unknown {
                let model = basis.model(self.revealed.unwrap_or_default());
                self.revealed = if model.fits { model.revealed_client() } else { None };
                group.lazy_advice.consumers.revealed = self.revealed;
            }
        }
        group.lazy_advice.consumers.limits = Some(backlog.speeds.observe(group, group.client()));
    }

    /// Compares the group's last change with its forecast. The view must have its changes, and `figures` are those held.
    pub(crate) fn check_promise(&mut self, group: &mut GroupView, figures: Option<&HeldFigures>, now: Wall) {
        if let Some(backlog) = &mut self.backlog {
            group.lazy_advice.consumers.broken_promise = backlog.promises.observe(group, figures, now);
        }
    }
}

impl GroupView {
    /// What its members run or, while it has none, what the last ones did.
    pub(crate) fn stack(&self) -> Stack {
        match (self.stated_stack(), self.lazy_advice.consumers.revealed) {
            (Stack { client: Client::Unknown, .. }, Some(revealed)) => Stack::plain(revealed),
            (stated, _) => stated,
        }
    }

    /// The same by the user's word or the client ids alone.
    fn stated_stack(&self) -> Stack {
        if let Some(named) = self.lazy_advice.consumers.named {
            return named;
        }
        let departures = if self.members.is_empty() { &self.rebalances.list[..] } else { &[] };
        let last = departures.iter().find(|rebalance| rebalance.gone.count > 0);
        let former = last.into_iter().flat_map(|last| &last.gone.list).map(|gone| &gone.who.client_id);
        let current = self.members.iter().take(self.members_now()).map(|member| &member.client_id);
        Stack::of_group(current.chain(former), self.assignor.as_ref())
    }

    pub(crate) fn client(&self) -> Client {
        self.stack().client
    }

    /// Set if its last change did not do what lagtop had forecast.
    pub(crate) fn broken_promise(&self) -> Option<&BrokenPromise> {
        self.lazy_advice.consumers.broken_promise.as_deref()
    }

    /// Whether that change added members, which did nothing.
    pub(crate) fn has_scaled_in_vain(&self) -> bool {
        self.broken_promise().is_some_and(|broken| broken.has_scaled_in_vain)
    }

    /// What a switch of its assignor starts from.
    pub(crate) fn setup(&self) -> Setup {
        let stack @ Stack { client, runtime } = self.stack();
        self.basis.as_ref().map_or(Setup { client, runtime, ..Setup::default() }, |basis| basis.setup(stack))
    }
}
