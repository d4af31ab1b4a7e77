//! Replicas that Metadata shows to be missing, as problems. Frames have neither `min.insync.replicas` nor the partitions of
//! `__consumer_offsets`.

use std::collections::BTreeMap;

use super::state::{ClusterState, TopicConfigs};
use crate::input::collector::causes::Cause;
use crate::model::{Name, OFFSETS_TOPIC, Partition, ReplicaProblem, Scope};

pub(super) fn publish(configs: &BTreeMap<Name, TopicConfigs>, state: &mut ClusterState) {
    let under_minimum = state.partitions.iter().filter_map(|(topic, partitions)| {
        // Without the setting, only a partition without a leader is known to be under it.
        let minimum = configs.get(topic).and_then(|it| it.min_insync_replicas);
        let count = partitions.iter().filter(|it| is_under(it, minimum.unwrap_or(1), topic)).count();
        let setting = minimum.map_or_else(String::new, |minimum| format!(" {minimum}"));
        let text =
            || format!("{count} of {} partitions are under the minimum of{setting} in-sync replicas", partitions.len());
        (count > 0).then(|| (Scope::Topic(topic.clone()), text()))
    });
    let under_minimum: BTreeMap<Scope, String> = under_minimum.collect();
    let offsets_topic = Name::new(OFFSETS_TOPIC);
    let is_minimum_met = configs.get(&offsets_topic).is_some_and(|it| it.min_insync_replicas.is_some())
        && !under_minimum.contains_key(&Scope::Topic(offsets_topic));
    let offsets = state.partitions.get(OFFSETS_TOPIC).map_or(&[][..], Vec::as_slice);
    let mut lacking: BTreeMap<i32, usize> = BTreeMap::new();
    for partition in offsets {
        partition
            .replicas
            .iter()
            .filter(|id| !partition.isr.contains(id))
            .for_each(|id| *lacking.entry(*id).or_default() += 1);
    }
    let out_of_sync = lacking.into_iter().map(|(id, count)| {
        (
            Scope::Broker(id),
            format!("its replica is out of sync in {count} of {} partitions of {OFFSETS_TOPIC}", offsets.len()),
        )
    });
    let out_of_sync = out_of_sync.collect::<BTreeMap<_, _>>();
    replace(ReplicaProblem::UnderMinIsr, under_minimum, state);
    let (spare, needed) = if is_minimum_met { (out_of_sync, BTreeMap::new()) } else { (BTreeMap::new(), out_of_sync) };
    replace(ReplicaProblem::OutOfSync, needed, state);
    replace(ReplicaProblem::SpareOutOfSync, spare, state);
}

/// A broker caps the minimum at the number of replicas. The monitor sees for itself if a group's partition has no leader.
fn is_under(partition: &Partition, minimum: usize, topic: &Name) -> bool {
    match partition.leader {
        Some(_) => !partition.isr.is_empty() && partition.isr.len() < minimum.min(partition.replicas.len()),
        None => topic.raw() == OFFSETS_TOPIC,
    }
}

fn replace(kind: ReplicaProblem, found: BTreeMap<Scope, String>, state: &mut ClusterState) {
    let (missing, now) = (kind.missing(), state.clock.now());
    state.problems.retain(&missing, |scope| found.contains_key(scope));
    for (scope, text) in found {
        state.problems.set(scope, missing.clone(), Cause { text: text.into(), remedy: None, lasting: false }, now);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The problems of `__consumer_offsets` and `t`, which have the same partitions and the same setting.
    fn problems(state: &mut ClusterState, replicas: &[i32], isr: &[i32], minimum: Option<usize>) -> Vec<String> {
        let partition = Partition { leader: isr.first().copied(), replicas: replicas.into(), isr: isr.into() };
        let topics = [OFFSETS_TOPIC, "t"].map(Name::new);
        state.partitions = topics.clone().map(|topic| (topic, vec![partition.clone(); 2])).into();
        let configs = TopicConfigs { min_insync_replicas: minimum, ..TopicConfigs::default() };
        publish(&topics.map(|topic| (topic, configs)).into(), state);
        state.problems.all().iter().map(ToString::to_string).collect()
    }

    #[test]
    fn only_a_known_minimum_is_said_to_be_missed() {
        let state = &mut ClusterState::none();
        let out_of_sync = "broker 3: its replica is out of sync in 2 of 2 partitions of __consumer_offsets";
        let under = |topic| format!("topic {topic}: 2 of 2 partitions are under the minimum of 3 in-sync replicas");
        assert_eq!(
            problems(state, &[1, 2, 3], &[1, 2], Some(3)),
            [out_of_sync.into(), under(OFFSETS_TOPIC), under("t")]
        );
        assert_eq!(problems(state, &[1, 2, 3], &[1, 2], Some(2)), [out_of_sync]);
        assert!(state.problems.any(&ReplicaProblem::SpareOutOfSync.missing()));
        assert_eq!(problems(state, &[1, 2, 3], &[1, 2], None), [out_of_sync]);
        assert!(state.problems.any(&ReplicaProblem::OutOfSync.missing()));
        assert_eq!(problems(state, &[3], &[], None).len(), 2);
        assert_eq!(problems(state, &[1], &[1], Some(2)), [""; 0]);
    }
}
