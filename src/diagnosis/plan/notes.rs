//! Notes about plans, and why one is approximate.

use crate::assign::client_model::ClientModel;
use crate::assign::metrics::Metrics;
use crate::assign::program::Program;
use crate::assign::{Assignor, GroupInput, Protocol};
use crate::diagnosis::forecast::Basis;

impl Basis {
    /// Why the group's client library may assign differently than lagtop predicts, as a sentence for the user.
    pub(super) fn why_plan_is_approximate(&self, assignor: Assignor, model: ClientModel) -> Option<String> {
        // The switch takes a restart, in which the members lose the partitions that the forecast has them keep.
        let is_switch = self.current_assignor().is_some_and(|own| own != assignor);
        if is_switch && matches!(assignor, Assignor::Sticky | Assignor::CooperativeSticky | Assignor::Uniform) {
            return Some(format!("{assignor} keeps what members own, and that depends on the order of their restarts"));
        }
        if self.protocol != Some(Protocol::Classic)
            || !assignor.is_built_in()
            || assignor.protocols() != [Protocol::Classic]
        {
            return None;
        }
        if model.client.is_approximate(assignor) {
            return Some(format!(
                "{} does not assign like Java's {assignor}, which lagtop computes",
                Program::of_library(model.client).title
            ));
        }
        // A group that uses the assignor has shown its version.
        if is_switch && model.client.depends_on_version(assignor, &self.input) {
            let library = Program::of_library(model.client).title;
            return Some(format!("the newest versions of {library} assign differently with {assignor}"));
        }
        let own = self.current_assignor()?;
        (!model.fits).then(|| format!("no known client's {own} gives the group's current assignment"))
    }
}

/// Caveats about an assignor's plan, as sentences for the user.
pub(super) fn assignor_caveats(
    assignor: Assignor,
    asked: &GroupInput,
    metrics: &Metrics,
    protocol: Option<Protocol>,
) -> Vec<String> {
    let mut notes = Vec::new();
    let counts = || metrics.loads.iter().map(|load| load.partitions);
    let (most, least) = (counts().max().unwrap_or(0), counts().min().unwrap_or(0));
    let share_topics =
        || asked.members.windows(2).all(|pair| pair[0].topics == pair[1].topics && pair[0].topics.len() > 1);
    if assignor == Assignor::LagBased && most > least + 1 && share_topics() {
        notes.push(format!(
            "lag-based works topic by topic: one member gets {most} partitions, another {least}, with the same topics"
        ));
    }
    if assignor.depends_on_hash_order() {
        notes.push("the result depends on the order of a Java hash table; a restart may give another one".to_owned());
    }
    match protocol.filter(|protocol| !assignor.protocols().contains(protocol)) {
        Some(Protocol::Consumer) => notes.push("not available: the broker assigns KIP-848 groups".to_owned()),
        Some(Protocol::Classic) => notes.push("not available: members assign classic groups".to_owned()),
        _ => {}
    }
    notes
}
