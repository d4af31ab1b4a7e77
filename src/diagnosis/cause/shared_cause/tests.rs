//! Each cause beside its innocent look-alike.

use std::collections::BTreeMap;

use super::*;

const NOW: At = At(600_000);

/// Well groups, each with one partition on each broker. They are spread over the coordinators and the hosts.
struct Well {
    groups: usize,
    locations: [BTreeMap<BrokerOrHost, usize>; 3],
}

impl HealthyPeers for Well {
    fn group_count(&self) -> usize {
        self.groups
    }

    fn counts_by_location(&self, factor: CommonFactor) -> &BTreeMap<BrokerOrHost, usize> {
        &self.locations[factor as usize]
    }
}

fn well(groups: usize, brokers: &[i32], hosts: &[&str]) -> Well {
    let each = |count: usize| brokers.iter().map(|id| (BrokerOrHost::Broker(*id), count)).collect();
    let hosts = hosts.iter().map(|host| (BrokerOrHost::Host(Name::new(*host)), groups / hosts.len())).collect();
    Well { groups, locations: [each(groups), each(groups / brokers.len()), hosts] }
}

/// A group that stopped at this second in the partitions of its own topic that these brokers lead.
fn stopped(number: usize, second: i64, leaders: &[i32]) -> Symptoms {
    let partitions = leaders.iter().zip(0..).map(|(leader, partition)| AffectedPartition {
        topic: format!("t{number}").into(),
        partition,
        leader: Some(*leader),
        stopped_at_offset: Some(100),
    });
    Symptoms {
        is_in_trouble: true,
        has_provably_stopped: true,
        trouble_began_at: Some(At(1000 * second)),
        commit_progress: CommitProgress::StandStill,
        has_members: true,
        coordinator: Some(number as i32 % 3 + 1),
        affected_partitions: partitions.collect(),
        hosts_of_affected_members: vec![format!("h{number}").into()],
        ..Symptoms::default()
    }
}

/// The same in a part of its partitions. It reads those of the other brokers.
fn stalled(number: usize, second: i64, leader: i32) -> Symptoms {
    let healthy_leaders = (1..=3).filter(|id| *id != leader).collect();
    Symptoms {
        commit_progress: CommitProgress::Move,
        leaders_of_healthy_partitions: healthy_leaders,
        ..stopped(number, second, &[leader])
    }
}

fn groups(count: usize, group: impl Fn(usize) -> Symptoms) -> Vec<Symptoms> {
    (0..count).map(group).collect()
}

/// The name, the subject and the number of groups of each cause.
fn causes_with(replicas: ReplicaFault, groups: &[Symptoms], well: &Well) -> Vec<String> {
    let found = find_shared_causes(replicas, &groups.iter().collect::<Vec<_>>(), well, NOW);
    found
        .iter()
        .map(|(cause, groups)| format!("{} {} {}", cause.kind_name(), cause.culprit_name().raw(), groups.len()))
        .collect()
}

fn causes(groups: &[Symptoms], well: &Well) -> Vec<String> {
    causes_with(ReplicaFault::default(), groups, well)
}

const NONE: [&str; 0] = [];

#[test]
fn one_leader_needs_other_brokers_one_moment_and_several_partitions() {
    let three = well(6, &[1, 2, 3], &["a", "b"]);
    assert_eq!(causes(&groups(4, |number| stalled(number, 500 + number as i64, 2)), &three), ["leader broker 2 4"]);
    assert_eq!(causes(&groups(4, |number| stalled(number, 100 * number as i64, 2)), &three), NONE, "they only overlap");
    assert_eq!(causes(&groups(4, |number| stalled(number, 500, number as i32 % 2 + 1)), &three), NONE);
    assert_eq!(causes(&groups(2, |number| stalled(number, 500, 2)), &three), NONE, "that may be chance");
    let alone = groups(9, |number| Symptoms { leaders_of_healthy_partitions: vec![2], ..stalled(number, 500, 2) });
    assert_eq!(causes(&alone, &well(6, &[2], &["a"])), NONE);
    let on_time =
        groups(4, |number| Symptoms { is_in_trouble: false, has_provably_stopped: false, ..stalled(number, 560, 2) });
    assert_eq!(causes(&on_time, &three), NONE);
}

#[test]
fn a_quiet_topic_joins_later_but_older_trouble_keeps_its_own_cause() {
    let mut all = groups(4, |number| stalled(number, 300, 2));
    all.extend([stalled(4, 550, 2), stalled(5, 10, 2), stalled(6, 550, 1)]);
    let found =
        find_shared_causes(ReplicaFault::default(), &all.iter().collect::<Vec<_>>(), &well(6, &[1, 2, 3], &["a"]), NOW);
    assert!(matches!(&found[..], [(_, groups)] if *groups == [0, 1, 2, 3, 4]), "{found:?}");
}

#[test]
fn a_coordinator_is_blamed_only_if_most_of_its_groups_stop() {
    let all = groups(4, |number| Symptoms { coordinator: Some(3), ..stopped(number, 500, &[1, 2, 3]) });
    assert_eq!(causes(&all, &well(8, &[1, 2], &["a"])), ["coordinator broker 3 4"]);
    assert_eq!(causes(&all, &well(30, &[1, 2, 3], &["a"])), NONE);
}

#[test]
fn one_host_means_nothing_behind_a_nat() {
    let all = groups(3, |number| Symptoms {
        hosts_of_affected_members: vec!["x".into()],
        ..stopped(number, 500, &[1, 2, 3])
    });
    assert_eq!(causes(&all, &well(12, &[1, 2, 3], &["a", "b", "c"])), ["host x 3"]);
    assert_eq!(causes(&all, &well(12, &[1, 2, 3], &["x"])), NONE);
}

#[test]
fn one_member_of_each_group_is_no_proof_against_a_leader_behind_a_nat() {
    let with_members = |affected| {
        groups(4, |number| Symptoms {
            hosts_of_affected_members: vec!["x".into(); affected],
            healthy_hosts: vec!["x".into()],
            ..stalled(number, 500, 2)
        })
    };
    assert_eq!(causes(&with_members(1), &well(12, &[1, 2, 3], &["x"])), NONE);
    assert_eq!(causes(&with_members(2), &well(12, &[1, 2, 3], &["x"])), ["leader broker 2 4"]);
}

#[test]
fn a_standstill_needs_most_groups_at_one_time_or_many_within_seconds() {
    let at = |second: fn(usize) -> i64| groups(5, |number| stopped(number, second(number), &[1, 2, 3]));
    assert_eq!(causes(&at(|_| 500), &well(3, &[1, 2, 3], &["a"])), ["standstill  5"]);
    let shut_down = groups(5, |number| Symptoms { has_members: false, ..stopped(number, 500, &[1, 2, 3]) });
    assert_eq!(causes(&shut_down, &well(3, &[1, 2, 3], &["a"])), NONE);
    assert_eq!(causes(&at(|number| 400 + 20 * number as i64), &well(6, &[1, 2, 3], &["a"])), NONE);
    assert_eq!(causes(&at(|number| 500 + number as i64), &well(600, &[1, 2, 3], &["a"])), ["standstill  5"]);
    let then_one_more = at(|number| if number < 4 { 0 } else { 7200 });
    assert_eq!(causes(&then_one_more, &well(3, &[1, 2, 3], &["a"])), ["standstill  4"]);
    assert_eq!(causes(&at(|number| 100 * number as i64), &well(3, &[1, 2, 3], &["a"])), NONE);
}

#[test]
fn a_lost_broker_explains_a_stop_of_most_groups_and_a_missed_minimum_any() {
    let down = ReplicaFault { down_broker_ids: vec![3], ..ReplicaFault::default() };
    let (one, five) =
        (groups(1, |number| stopped(number, 500, &[1])), groups(5, |number| stopped(number, 500, &[1, 2])));
    let others = well(3, &[1, 2], &["a"]);
    assert_eq!(causes_with(down.clone(), &five, &others), ["commits_fail broker 3 5"]);
    assert_eq!(causes_with(down.clone(), &one, &others), ["broker_down broker 3 0"]);
    assert_eq!(causes_with(down.clone(), &one, &well(0, &[1, 2], &["a"])), ["broker_down broker 3 0"], "--group");
    let minimum_is_met = ReplicaFault { offsets_topic_meets_min_isr: true, ..down.clone() };
    let lost_later = ReplicaFault { down_since: Some(At(4_000_000)), ..down.clone() };
    for innocent in [minimum_is_met, lost_later] {
        assert_eq!(causes_with(innocent, &five, &others), ["broker_down broker 3 0", "standstill  5"]);
    }
    let known = ReplicaFault { topics_under_min_isr: vec![OFFSETS_TOPIC.into()], ..down };
    assert_eq!(causes_with(known.clone(), &one, &others), ["commits_fail broker 3 1"]);
    assert_eq!(
        causes_with(known, &[Symptoms { has_members: false, ..one[0].clone() }], &others),
        ["commits_fail broker 3 0"]
    );
    assert_eq!(
        causes_with(ReplicaFault { out_of_sync_broker_ids: vec![3], ..ReplicaFault::default() }, &one, &others),
        NONE
    );
}

#[test]
fn readers_of_one_topic_share_a_jump_of_its_input() {
    let readers = |has_more_input| {
        let mut reader =
            Symptoms { has_provably_stopped: false, has_input_risen: has_more_input, ..stalled(0, 500, 1) };
        reader.affected_partitions[0].stopped_at_offset = None;
        [reader.clone(), reader]
    };
    let others = well(6, &[1, 2, 3], &["a"]);
    assert_eq!(causes(&readers(true), &others), ["input_jump t0 2"]);
    assert_eq!(causes(&readers(false), &others), NONE);
    assert_eq!(
        causes(&groups(4, |number| Symptoms { has_input_risen: true, ..stalled(number, 500, 1) }), &others),
        NONE
    );
}

#[test]
fn readers_share_a_record_only_if_they_stop_at_one_offset() {
    let others = well(6, &[1, 2, 3], &["a"]);
    let mut readers = [stalled(0, 100, 1), stalled(0, 500, 1)];
    assert_eq!(causes(&readers, &others), ["same_offset t0-0 2"]);
    readers[1].affected_partitions[0].stopped_at_offset = Some(101);
    assert_eq!(causes(&readers, &others), NONE);
    assert_eq!(causes(&groups(2, |_| stopped(0, 500, &[1, 2, 3])), &others), NONE, "both were caught up");
}
