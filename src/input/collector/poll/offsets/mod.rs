//! Where the logs of topics start and end, from ListOffsets, with one call a leader. lagtop reads last stable offsets
//! before log end offsets, so that none is above the end of the same poll.

mod log_starts;

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use tokio::time::Instant;

use super::calls::{Answer, Call, Calls, LeaderOffsets};
use super::schedule;
use super::state::ClusterState;
use crate::input::kafka::{CallError, ErrorKind, OffsetSpec};
use crate::model::frame::order::Isolation;
use crate::model::{At, Column, Missing, Name, Scope, TopicOffsets};
use log_starts::LogStartsAtRisk;

const SPECS: [OffsetSpec; 3] = [OffsetSpec::Earliest, OffsetSpec::Stable, OffsetSpec::Latest];

/// Offsets of a topic's partitions, each with the time at which lagtop asked for it.
type Read = BTreeMap<i32, (i64, At)>;

/// ListOffsets.
#[derive(Default)]
pub(super) struct Offsets {
    /// Answers that were not reported yet, by kind and topic.
    read: BTreeMap<OffsetSpec, BTreeMap<Name, Read>>,
    /// Topics in which a call for log ends has failed since the last report, and when it was made.
    ends_failed: BTreeMap<Name, At>,
    /// Topics that a leader was not asked for, because it had not answered the call before.
    postponed: BTreeMap<(i32, OffsetSpec), BTreeSet<Name>>,
    /// Leaders whose postponed calls cannot wait for the next poll.
    urgent: BTreeSet<i32>,
    starts_asked: BTreeMap<Name, Instant>,
    log_starts_at_risk: LogStartsAtRisk,
    stables_asked: BTreeMap<Name, Instant>,
    /// Topics that had an open transaction when last asked.
    open: BTreeSet<Name>,
    /// The leaders whose last answer about a topic was an error.
    refused: BTreeMap<(Name, OffsetSpec), BTreeSet<i32>>,
}

/// Why offsets are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Occasion {
    Poll,
    /// The user asked for the poll.
    Forced,
    /// Groups have answered between two polls.
    LateGroups,
}

/// The fact that is missing if offsets of this kind cannot be read.
fn missing(spec: OffsetSpec) -> Missing {
    match spec {
        OffsetSpec::Earliest => Missing::LogStarts,
        OffsetSpec::Stable => Missing::StableOffsets,
        OffsetSpec::Latest => Missing::LogEnds,
    }
}

impl Offsets {
    /// Asks for the last stable offsets that are due. If consumers cannot read beyond them, that is every topic.
    /// Otherwise they are rarely due, except while a transaction is open.
    pub(super) fn ask_stables(&mut self, occasion: Occasion, calls: &mut Calls, state: &ClusterState) {
        let of_one_group = state.settings.properties.get("isolation.level").is_some_and(|it| it == "read_committed");
        let always =
            occasion == Occasion::Forced || of_one_group || state.settings.isolation == Isolation::ReadCommitted;
        let is_due = |topic: &Name| {
            let asked = self.stables_asked.get(topic);
            always || self.open.contains(topic) || asked.is_none_or(|at| at.elapsed() >= schedule::STABLE_OFFSETS)
        };
        let topics: BTreeSet<Name> = state.groups.refreshed_topics().into_iter().filter(is_due).collect();
        self.stables_asked.extend(topics.iter().map(|topic| (topic.clone(), Instant::now())));
        self.ask_leaders(&topics, OffsetSpec::Stable, calls, state);
    }

    /// The topics in which a commit is late, or close to the start of its log.
    pub(super) fn topics_at_risk(&self) -> &BTreeSet<Name> {
        self.log_starts_at_risk.last_topics()
    }

    /// Asks for the log ends of every topic whose groups answered in this poll, and for the log starts that are due.
    pub(super) fn ask(&mut self, occasion: Occasion, calls: &mut Calls, state: &mut ClusterState) {
        self.end_problems(state);
        let mut topics = state.groups.refreshed_topics();
        // The ends of a group's topics are read right after its commits, and at no other time.
        let unread = state.exported_topics.iter().flat_map(|all| all.difference(state.groups.topics()));
        topics.extend(unread.filter(|_| occasion != Occasion::LateGroups).cloned());
        let every = if occasion == Occasion::Forced { Duration::ZERO } else { schedule::LOG_STARTS };
        let at_risk = self.log_starts_at_risk.topics(state);
        let is_due = |topic: &&Name| {
            self.starts_asked.get(*topic).is_none_or(|at| at.elapsed() >= every) || at_risk.contains(*topic)
        };
        let starts: BTreeSet<Name> = topics.iter().filter(is_due).cloned().collect();
        self.starts_asked.extend(starts.iter().map(|topic| (topic.clone(), Instant::now())));
        self.ask_leaders(&topics, OffsetSpec::Latest, calls, state);
        self.ask_leaders(&starts, OffsetSpec::Earliest, calls, state);
        if occasion == Occasion::LateGroups {
            self.urgent.extend(self.postponed.keys().map(|(leader, _)| *leader));
        }
    }

    /// Asks each leader for its partitions of these topics, and for those that were postponed. An answer counts as of
    /// now, however late it arrives, since it cannot be older.
    fn ask_leaders(&mut self, topics: &BTreeSet<Name>, spec: OffsetSpec, calls: &mut Calls, state: &ClusterState) {
        let mut by_leader: BTreeMap<i32, Vec<(Name, i32)>> = BTreeMap::new();
        let led = |topic: &Name| {
            let partitions = (0..).zip(state.partitions.get(topic).into_iter().flatten());
            partitions.filter_map(|(number, partition)| Some((partition.leader?, number)))
        };
        for topic in topics {
            led(topic).for_each(|(leader, number)| by_leader.entry(leader).or_default().push((topic.clone(), number)));
        }
        self.postponed.retain(|(leader, of), postponed| {
            for topic in postponed.difference(topics).filter(|_| *of == spec) {
                let numbers = led(topic).filter(|(now, _)| now == leader).map(|(_, number)| (topic.clone(), number));
                by_leader.entry(*leader).or_default().extend(numbers);
            }
            *of != spec
        });
        let requested_at = state.clock.now();
        for (leader, partitions) in by_leader.into_iter().filter(|(_, partitions)| !partitions.is_empty()) {
            let call = Call::Offsets(leader, spec);
            // A last stable offset that is read after an end may be above it.
            let ends_late =
                spec == OffsetSpec::Stable && calls.is_in_flight(&Call::Offsets(leader, OffsetSpec::Latest));
            if calls.is_in_flight(&call) || ends_late {
                self.postponed.insert((leader, spec), partitions.into_iter().map(|(topic, _)| topic).collect());
                continue;
            }
            calls.ask(call, |client| async move {
                let offsets = client.list_offsets(leader, &partitions, spec).await;
                let offsets = partitions.into_iter().zip(offsets).collect();
                Answer::Offsets(LeaderOffsets { leader, spec, requested_at, offsets })
            });
        }
    }

    /// Whether log ends arrived, or failed, after the poll that asked for them.
    pub(super) fn has_late_ends(&self) -> bool {
        !self.ends_failed.is_empty() || self.read.get(&OffsetSpec::Latest).is_some_and(|ends| !ends.is_empty())
    }

    pub(super) fn take(&mut self, answer: LeaderOffsets, calls: &mut Calls, state: &mut ClusterState) {
        let LeaderOffsets { leader, spec, requested_at: asked, offsets } = answer;
        let now = state.clock.now();
        let mut failed: BTreeMap<Name, CallError> = BTreeMap::new();
        let mut read = BTreeSet::new();
        let mut leader_failed = None;
        for rows in offsets.chunk_by(|(a, _), (b, _)| a.0 == b.0) {
            let topic = &rows[0].0.0;
            for error in rows.iter().filter_map(|(_, offset)| offset.as_ref().err()) {
                if error.is_of_broker() || error.kind() == ErrorKind::LeaderMoved {
                    failed.insert(topic.clone(), error.clone());
                } else {
                    leader_failed = Some(error);
                }
            }
            if spec == OffsetSpec::Latest && rows.iter().any(|(_, offset)| offset.is_err()) {
                let failed_at = self.ends_failed.entry(topic.clone()).or_insert(asked);
                *failed_at = asked.max(*failed_at);
            }
            if rows.iter().any(|(_, offset)| offset.is_ok()) {
                let offsets = rows.iter().filter_map(|(key, offset)| Some((key.1, *offset.as_ref().ok()?)));
                self.keep(spec, topic, offsets, asked);
                read.insert(topic.clone());
            }
        }
        match leader_failed {
            Some(error) => {
                state.problems.failed(Scope::Broker(leader), missing(spec), error, now);
                calls.repeat(&Call::Metadata);
                for (topic, partitions) in &state.partitions {
                    if partitions.iter().any(|partition| partition.leader == Some(leader)) {
                        self.ask_again(spec, topic);
                    }
                }
            }
            None => state.problems.cleared(Scope::Broker(leader), &missing(spec)),
        }
        if !read.is_empty() {
            state.last_response_at = state.last_response_at.max(asked);
        }
        for topic in read.into_iter().filter(|topic| !failed.contains_key(topic)) {
            let key = (topic, spec);
            // The problem lasts while another leader of the topic refuses.
            if let Some(leaders) = self.refused.get_mut(&key) {
                let partitions = state.partitions.get(&key.0).map_or(&[][..], Vec::as_slice);
                leaders.retain(|id| *id != leader && partitions.iter().any(|partition| partition.leader == Some(*id)));
                if !leaders.is_empty() {
                    continue;
                }
                self.refused.remove(&key);
            }
            state.problems.cleared(Scope::Topic(key.0), &missing(spec));
        }
        for (topic, error) in failed {
            // The leader moved, or the topic is gone. Ask for Metadata before the next poll. A moved leader is a
            // problem only if the next answer fails, too.
            calls.repeat(&Call::Metadata);
            self.ask_again(spec, &topic);
            let is_first = self.refused.entry((topic.clone(), spec)).or_default().insert(leader);
            if !is_first || error.kind() != ErrorKind::LeaderMoved {
                state.problems.failed(Scope::Topic(topic), missing(spec), &error, now);
            }
        }
        if spec == OffsetSpec::Latest && self.urgent.remove(&leader) {
            for spec in [OffsetSpec::Stable, OffsetSpec::Latest] {
                self.ask_leaders(&BTreeSet::new(), spec, calls, state);
            }
        }
    }

    /// Keeps the newest offset of each partition. Its old leader may answer after the new one.
    fn keep(&mut self, spec: OffsetSpec, topic: &Name, offsets: impl Iterator<Item = (i32, i64)>, asked: At) {
        let known = self.read.entry(spec).or_default().entry(topic.clone()).or_default();
        for (partition, offset) in offsets {
            let known = known.entry(partition).or_insert((offset, asked));
            if asked >= known.1 {
                *known = (offset, asked);
            }
        }
    }

    /// Makes a call due again that lagtop rarely makes and that was not answered.
    fn ask_again(&mut self, spec: OffsetSpec, topic: &Name) {
        match spec {
            OffsetSpec::Earliest => _ = self.starts_asked.remove(topic),
            OffsetSpec::Stable => _ = self.stables_asked.remove(topic),
            OffsetSpec::Latest => {}
        }
    }

    /// Ends the problems of brokers that no longer lead any of these logs, and of topics that were deleted or that no
    /// group reads any more. lagtop no longer asks for them, so no answer would end these problems.
    fn end_problems(&mut self, state: &mut ClusterState) {
        self.refused.retain(|(topic, _), _| state.partitions.contains_key(topic));
        if !SPECS.iter().any(|spec| state.problems.any(&missing(*spec))) {
            return;
        }
        let led = state.topics_of_interest().filter_map(|topic| state.partitions.get(topic)).flatten();
        let leaders: BTreeSet<i32> = led.filter_map(|partition| partition.leader).collect();
        let topics: BTreeSet<Name> = state.topics_of_interest().cloned().collect();
        for spec in SPECS {
            state.problems.retain(&missing(spec), |scope| match scope {
                Scope::Broker(id) => leaders.contains(id),
                Scope::Topic(topic) => topics.contains(topic) && state.partitions.contains_key(topic),
                _ => true,
            });
        }
    }

    /// Reports the new offsets, in one column per topic and kind.
    pub(super) fn publish(&mut self, state: &mut ClusterState) {
        self.follow_transactions(state);
        for spec in SPECS {
            let mut read = self.read.remove(&spec).unwrap_or_default();
            let asked =
                if spec == OffsetSpec::Latest { std::mem::take(&mut self.ends_failed) } else { BTreeMap::new() };
            // Report a missing answer, too.
            for topic in asked.keys().filter(|topic| state.offsets(topic, spec).is_some()) {
                read.entry(topic.clone()).or_default();
            }
            for (topic, values) in read {
                let count = state.partitions.get(&topic).map_or(0, Vec::len);
                let updated = updated(state.offsets(&topic, spec), count, &values, asked.get(&topic).copied());
                *column_mut(state.delta.offsets.entry(topic).or_default(), spec) = Some(updated);
            }
        }
    }

    /// Updates which topics have an open transaction.
    fn follow_transactions(&mut self, state: &ClusterState) {
        let ends_read = self.read.get(&OffsetSpec::Latest);
        for (topic, stables) in self.read.get(&OffsetSpec::Stable).into_iter().flatten() {
            let end = |partition| {
                let known = state.published.offsets.get(topic).and_then(|known| known.end.as_ref()?.get(partition));
                known.or_else(|| ends_read?.get(topic)?.get(&partition).copied()).map(|(end, _)| end)
            };
            if is_open(stables, end) {
                self.open.insert(topic.clone());
            } else {
                self.open.remove(topic);
            }
        }
    }
}

/// Whether the log ends of every group's topics are known, or a problem says why not.
pub(super) fn ends_are_known(state: &ClusterState) -> bool {
    state.problems.any(&Missing::LogEnds) || state.groups.topics().iter().all(|topic| state.ends_are_known(topic))
}

fn column_mut(offsets: &mut TopicOffsets, spec: OffsetSpec) -> &mut Option<Column> {
    match spec {
        OffsetSpec::Earliest => &mut offsets.start,
        OffsetSpec::Stable => &mut offsets.stable,
        OffsetSpec::Latest => &mut offsets.end,
    }
}

/// Whether a transaction is open: a last stable offset is below a log end of the poll before. A log end of the same
/// poll was read later, so it is ahead wherever producers write. It counts only if there is no earlier one, and the
/// next poll corrects the result.
fn is_open(stables: &Read, end: impl Fn(i32) -> Option<i64>) -> bool {
    stables.iter().any(|(partition, (stable, _))| end(*partition).is_some_and(|end| *stable < end))
}

/// The column after some of its values were read. The others keep their time. `asked` is when a call failed.
fn updated(known: Option<&Column>, count: usize, read: &Read, asked: Option<At>) -> Column {
    let newest = |partition: i32| {
        let known = known.and_then(|known| known.get(partition));
        [known, read.get(&partition).copied()].into_iter().flatten().max_by_key(|(_, at)| *at)
    };
    let values: Vec<Option<(i64, At)>> = (0..count as i32).map(newest).collect();
    let at = values.iter().flatten().map(|(_, at)| *at).max().or(known.map(|known| known.at)).unwrap_or_default();
    let older = (0..).zip(&values).filter_map(|(partition, value)| Some((partition, (*value)?.1)));
    Column {
        at,
        asked: asked.max(known.and_then(|known| known.asked)),
        older: older.filter(|(_, of)| *of < at).collect(),
        values: values.iter().map(|value| value.map(|(offset, _)| offset)).collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::At;

    #[test]
    fn a_transaction_is_open_where_an_earlier_end_is_above_what_is_stable() {
        let stables = BTreeMap::from([(0, (10, At(5))), (1, (20, At(5)))]);
        assert!(!is_open(&stables, |_| None));
        assert!(!is_open(&stables, |partition| Some(if partition == 0 { 10 } else { 7 })));
        assert!(is_open(&stables, |partition| (partition == 1).then_some(21)));
    }

    #[test]
    fn values_that_were_not_read_keep_their_time() {
        let updated = |known, count, read: &[(i32, i64)], at: i64| {
            let read = read.iter().map(|(partition, offset)| (*partition, (*offset, At(at)))).collect();
            updated(known, count, &read, Some(At(at)))
        };
        let first = updated(None, 3, &[(0, 10), (1, 20)], 5);
        assert_eq!((first.get(0), first.get(1), first.get(2)), (Some((10, At(5))), Some((20, At(5))), None));
        let second = updated(Some(&first), 3, &[(0, 11), (2, 30)], 9);
        assert_eq!(second.get(0), Some((11, At(9))));
        assert_eq!(second.get(1), Some((20, At(5))));
        assert_eq!(second.get(2), Some((30, At(9))));
        let answers = [0, 1, 2].map(|partition| second.answers(second.get(partition).unwrap().1));
        assert_eq!(answers, [true, false, true], "the other was asked for in vain");
        let shrunk = updated(Some(&second), 1, &[], 10);
        assert_eq!((shrunk.get(0), shrunk.get(1), shrunk.answers(At(9))), (Some((11, At(9))), None, false));
        // The answer to an earlier call may arrive last.
        let late = super::updated(Some(&second), 3, &BTreeMap::from([(0, (4, At(6))), (1, (5, At(6)))]), None);
        assert_eq!((late.get(0), late.get(1)), (Some((11, At(9))), Some((5, At(6)))));
    }
}
