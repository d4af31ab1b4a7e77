//! The list of groups, and what is missing from it. Each coordinator lists its own groups. If a partition of
//! `__consumer_offsets` has no leader, no answer contains its groups, and no broker reports that.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::calls::{Answer, Call, Calls};
use super::group_table::Existence;
use super::schedule;
use super::state::{ClusterState, ListStatus};
use crate::input::collector::LATELY;
use crate::input::collector::causes::{self, Cause};
use crate::input::kafka::{CallError, GroupList, Log};
use crate::model::figures::{and_more, plural};
use crate::model::{self, At, GroupKind, Missing, Name, Partition, Problem, Scope};

/// The most groups in a cluster whose list is so short that lagtop asks for it often.
const SMALL_CLUSTER_GROUPS: usize = 200;

/// ListGroups.
#[derive(Default)]
pub(super) struct Listing {
    /// When brokers last listed groups, or `None` if none has yet.
    listed_at: Option<At>,
    /// How many listed groups are not selected.
    unselected: usize,
    leaderless: Leaderless,
    /// Why some brokers did not list their groups.
    gap: Option<Cause>,
}

impl Listing {
    /// Asks for the list if it is due, or `at_once`.
    pub(super) fn ask(at_once: bool, calls: &mut Calls, state: &ClusterState) {
        // The states in the list show which groups librdkafka must describe although the log covers them.
        let needs_states = !state.is_batched && state.log.trust(Log::Groups).is_read();
        let every = match state.listed_groups {
            _ if at_once || needs_states => Duration::ZERO,
            ..=SMALL_CLUSTER_GROUPS => schedule::LISTING_SMALL,
            _ if state.selection.has_only_named_groups() => schedule::LISTING_NAMED,
            _ => schedule::LISTING,
        };
        if calls.is_due(&Call::Listing, every) {
            calls.ask(Call::Listing, |client| async move { Answer::Listing(client.list_groups().await) });
        }
    }

    pub(super) fn take(&mut self, answer: Result<GroupList, CallError>, calls: &mut Calls, state: &mut ClusterState) {
        let list = match answer {
            Ok(list) => list,
            Err(error) => {
                (state.list_status, self.gap) = (ListStatus::Failed, None);
                calls.repeat_failed(&Call::Listing, &error);
                return state.cluster_failed(Missing::Groups, &error);
            }
        };
        self.gap = list.errors.first().map(|error| some_failed(list.errors.len(), error, state));
        if let Some(error) = list.errors.first() {
            // What only the failed brokers know stays as it was.
            calls.repeat_failed(&Call::Listing, error);
            state.list_status = ListStatus::Partial;
        } else {
            (state.list_status, state.listed_groups, self.unselected) = (ListStatus::Complete, 0, 0);
            state.groups.entries_mut().for_each(|(_, group)| group.listed_state = None);
        }
        state.listed_groups = state.listed_groups.max(list.groups.len());
        let now = state.clock.now();
        state.selection.resolve(list.groups.iter().map(|row| row.id.raw()));
        // librdkafka does not list every type of group, so the log may know more.
        let known = list.groups.iter().map(|row| &row.id).chain(state.groups.names());
        let unmatched = state.selection.unmatched(known.map(Name::raw), now);
        match unmatched.filter(|_| list.errors.is_empty() && self.leaderless.0.is_empty()) {
            Some(Problem { scope, missing, cause: text, remedy, lasting, .. }) => {
                state.problems.set(scope, missing, Cause { text, remedy, lasting }, now);
            }
            None => state.problems.cleared(Scope::Cluster, &Missing::SelectedGroup),
        }
        let mut unselected = 0;
        for row in list.groups {
            if !state.selection.group(row.id.raw()) {
                unselected += 1;
                continue;
            }
            let group = state.groups.entry(&row.id);
            group.listed_state = Some(row.state);
            // Brokers before 3.8 list no types, and a description is more exact than the list.
            if group.outline().is_none() && row.kind != GroupKind::Unknown {
                group.set_kind(&row.kind);
            }
            if group.existence == Existence::Unconfirmed {
                group.delta_mut().listed_state = Some(row.state);
            }
        }
        self.unselected = self.unselected.max(unselected);
        state.problems.cleared(Scope::Cluster, &Missing::Groups);
        state.connected();
        if state.list_status == ListStatus::Complete || state.listed_groups > 0 {
            self.listed_at = Some(state.clock.now());
        }
    }

    /// Reports how complete the list is, by the newest Metadata. Asks again when a partition has a leader again.
    pub(super) fn publish(&mut self, calls: &mut Calls, state: &mut ClusterState) {
        let partitions = state.partitions.get(Log::Groups.topic());
        let leaderless = partitions.map_or_default(|partitions| Leaderless::of(partitions));
        let before = std::mem::replace(&mut self.leaderless, leaderless);
        if before.0.keys().any(|partition| !self.leaderless.0.contains_key(partition)) {
            calls.repeat(&Call::Listing);
        }
        match self.leaderless.cause().or_else(|| self.gap.clone()) {
            Some(cause) => state.problems.set(Scope::Cluster, Missing::SomeGroups, cause, state.clock.now()),
            None => state.problems.cleared(Scope::Cluster, &Missing::SomeGroups),
        }
        if let Some(observed_at) = self.listed_at {
            let complete = state.list_status == ListStatus::Complete && self.leaderless.0.is_empty();
            let total = self.unselected + state.groups.names().count();
            let listing = Some(model::Listing { observed_at, total, complete });
            state.delta.listing = listing.filter(|_| listing != state.published.listing);
        }
    }
}

/// The partitions of `__consumer_offsets` without a leader, with the brokers of their replicas. No
/// broker lists their groups.
#[derive(Debug, Default)]
struct Leaderless(BTreeMap<i32, Vec<i32>>);

impl Leaderless {
    fn of(partitions: &[Partition]) -> Self {
        let without = (0..).zip(partitions).filter(|(_, partition)| partition.leader.is_none());
        Self(without.map(|(number, partition)| (number, partition.replicas.clone())).collect())
    }

    /// Returns `None` if every partition has a leader.
    fn cause(&self) -> Option<Cause> {
        const NAMED: usize = 3;
        let (first, count) = (self.0.keys().next()?, self.0.len());
        let topic = Log::Groups.topic();
        let more = self.0.keys().skip(1).take(NAMED - 1).map(|partition| format!(", -{partition}"));
        let more = more.collect::<String>() + &and_more(count.saturating_sub(NAMED));
        let brokers: BTreeSet<i32> = self.0.values().flatten().copied().collect();
        let brokers: Vec<String> = brokers.iter().map(ToString::to_string).collect();
        let (has, broker) =
            (if count == 1 { "has" } else { "have" }, if brokers.len() == 1 { "broker" } else { "brokers" });
        let text = format!(
            "{topic}-{first}{more} {has} no leader (replicas: {broker} {}), so its groups are missing from the list",
            brokers.join(", ")
        );
        let remedy = Some(format!("start {broker} {}", brokers.join(", ")));
        Some(Cause { text: Name::from(text), remedy, lasting: false })
    }
}

/// Why some brokers did not list their groups. If a connection is the cause, the newest connection error names it.
fn some_failed(count: usize, error: &CallError, state: &ClusterState) -> Cause {
    let brokers = plural(state.brokers.len().max(count), "broker");
    let newest = state.connection_errors.newest(LATELY).filter(|_| !error.is_of_broker());
    let why = match newest {
        Some(newest) => causes::of_connection(&newest, state.problems.authorizer()),
        None => causes::explain(&Scope::Cluster, error, state.problems.authorizer()),
    };
    let text = format!("{count} of {brokers} did not return their groups ({})", why.text);
    Cause { text: Name::from(text), ..why }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_partition_without_a_leader_is_named_with_its_brokers() {
        let partition =
            |leader, replicas: &[i32]| Partition { leader, replicas: replicas.to_vec(), ..Partition::default() };
        assert_eq!(Leaderless::of(&[partition(Some(1), &[1])]).cause(), None);
        let one = Leaderless::of(&[partition(Some(1), &[1]), partition(Some(1), &[1, 3]), partition(None, &[3])]);
        let cause = one.cause().unwrap();
        let text = "__consumer_offsets-2 has no leader (replicas: broker 3), so its groups are missing from the list";
        assert_eq!((cause.text.raw(), cause.remedy.as_deref(), cause.lasting), (text, Some("start broker 3"), false));
        let many = Leaderless::of(&vec![partition(None, &[2, 3]); 5]);
        let text = many.cause().unwrap().text;
        assert!(
            text.raw().starts_with("__consumer_offsets-0, -1, -2 and 2 more have no leader (replicas: brokers 2, 3)")
        );
    }
}
