use super::*;
use crate::model::{Column, Commit, CommitTable, Partition, Presence, TopicOffsets};

/// Facts with topic `t`, whose only partition has this leader.
fn state(leader: Option<i32>) -> ClusterState {
    let mut state = ClusterState::none();
    state.partitions.insert("t".into(), vec![Partition { leader, ..Partition::default() }]);
    state
}

fn wanted() -> PastFacts {
    let mut past = PastFacts::default();
    past.want(("t".into(), 0), &(Reverse(1), "g".into()), Some(0));
    past
}

fn attempts(past: &PastFacts) -> Option<u8> {
    past.wanted.values().next().map(|wanted| wanted.attempts)
}

#[test]
fn nobody_waits_for_a_log_without_a_leader_and_it_is_asked_for_later() {
    let (mut past, mut state) = (wanted(), state(None));
    assert!(past.queues(&state).is_empty() && attempts(&past) == Some(1));
    state.partitions.clear();
    past.queues(&state);
    assert!(past.wanted.is_empty(), "the topic was deleted");
}

#[test]
fn a_topic_that_may_not_be_described_hides_only_itself() {
    let mut state = state(Some(1));
    state.missing_topics.insert("denied".into(), Presence::Denied);
    let mut commits = CommitTable::default();
    for topic in ["denied", "t"] {
        commits.insert(&topic.into(), 0, Commit { offset: 5, ..Commit::default() });
    }
    let name = Name::new("g");
    state.groups.entry(&name).set_commits(commits);
    state.groups.index_topics(|_| true);
    let known =
        |state: &ClusterState| [backlog::is_known(state.groups.get(&name).unwrap(), state), has_read_all(&name, state)];
    assert_eq!(known(&state), [false; 2], "no end is known yet");
    let end = Some(Column { values: vec![Some(9)], ..Column::default() });
    state.published.offsets.insert("t".into(), TopicOffsets { end, ..TopicOffsets::default() });
    assert_eq!(known(&state), [true; 2]);
    let backlogs = backlog::of(state.groups.get(&name).unwrap(), &state);
    assert_eq!(backlogs.iter().map(|it| (it.log.0.raw(), it.records)).collect::<Vec<_>>(), [("t", 4)]);
}

#[test]
fn a_leader_that_does_not_answer_is_asked_three_times() {
    let (mut past, mut state) = (wanted(), state(Some(1)));
    let mut left = |leader| {
        past.take(leader, Err(CallError::Timeout), &Configs::new(), &mut state);
        attempts(&past)
    };
    assert_eq!([left(2), left(1), left(1), left(1)], [Some(0), Some(1), Some(2), None]);
}

#[test]
fn a_log_that_can_be_read_again_has_a_past_to_ask_for() {
    let (mut past, mut state) = (PastFacts::default(), state(Some(1)));
    let mut back = |values: [Option<i64>; 2], older: Option<(i32, At)>| {
        let older = older.into_iter().collect();
        let end = Some(Column { at: At(60_000), values: values.to_vec(), older, ..Column::default() });
        state.published.offsets.insert("t".into(), TopicOffsets { end, ..TopicOffsets::default() });
        let back = past.take_back(Duration::from_secs(2), &state);
        back.iter().map(|(_, partition)| partition.to_string()).collect::<String>()
    };
    assert_eq!(back([Some(5), None], None), "");
    assert_eq!(back([Some(5), Some(5)], Some((0, At(-60_000)))), "1");
    assert_eq!(back([Some(5), Some(5)], None), "0");
    assert_eq!(back([Some(5), Some(5)], None), "");
}

#[test]
fn after_a_silence_the_past_is_asked_for_again() {
    let (mut past, mut state) = (PastFacts::default(), state(None));
    state.groups.entry(&"g".into()).is_past_queued = true;
    let mut knows = |second: i64, interval: u64| {
        state.last_response_at = At(second * 1000);
        let silent = past.follows_silence(Duration::from_secs(interval), Duration::ZERO, &mut state);
        assert_ne!(silent, state.groups.entry(&"g".into()).is_past_queued);
        !silent
    };
    assert!(knows(2, 2) && knows(13, 2) && knows(300, 0) && knows(400, 60));
    assert!(!knows(412, 2));
}

#[test]
fn of_many_commits_some_are_searched_for() {
    assert_eq!(some_of(vec![5, 1, 5]), [1, 5]);
    let some = some_of((0..100).rev().collect());
    assert_eq!((some.len(), some[0], some[COMMITS - 1]), (COMMITS, 0, 99));
}
