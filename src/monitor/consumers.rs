//! What is known about the application behind a group: the user's word, or else what its client ids reveal.

use super::view::GroupView;
use crate::assign::client::Client;
use crate::assign::stack::Stack;
use crate::assign::switch::Setup;

/// What a view knows about its group's consumers, besides their ids.
#[derive(Debug, Clone, Default)]
pub(super) struct Consumers {
    /// By `--assume-client`, by a group's rule, or by the application's own file.
    pub named: Option<Stack>,
}

impl GroupView {
    /// What its members run or, while it has none, what the last ones did.
    pub(crate) fn stack(&self) -> Stack {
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

    /// What a switch of its assignor starts from.
    pub(crate) fn setup(&self) -> Setup {
        let stack @ Stack { client, runtime } = self.stack();
        self.basis.as_ref().map_or(Setup { client, runtime, ..Setup::default() }, |basis| basis.setup(stack))
    }
}
