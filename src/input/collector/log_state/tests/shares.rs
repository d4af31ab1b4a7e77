//! How the records of `__share_group_state` describe a share group.

use super::*;
use crate::input::kafka::records::share_state::{ShareSnapshotValue, ShareUpdateValue, StateBatch};

fn snapshot(start: i64, state_batches: Vec<StateBatch>) -> ShareSnapshotValue {
    ShareSnapshotValue {
        snapshot_epoch: 1,
        state_epoch: 0,
        leader_epoch: 0,
        start_offset: Some(start),
        create_timestamp: 0,
        write_timestamp: 0,
        state_batches,
        delivery_complete_count: Some(0),
    }
}

fn update(start_offset: Option<i64>, state_batches: Vec<StateBatch>) -> ShareUpdateValue {
    ShareUpdateValue { snapshot_epoch: 1, leader_epoch: 0, start_offset, state_batches, delivery_complete_count: None }
}

#[test]
fn share_state_is_a_snapshot_and_what_updates_change() {
    use crate::input::kafka::records::share_state::{Key, SharePartitionKey, Value};
    let mut log = Writer::new(true);
    let place = SharePartitionKey { group: "s".into(), topic_id: TOPIC, partition: 1 };
    let plan = |until: i64| start::Plan {
        from: [(0, 0)].into(),
        until: [(0, until)].into(),
        whole: true,
        ..start::Plan::default()
    };
    log.state.begin_shares(&plan(0));
    let mut offset = 0;
    let snapshot =
        |start: i64, done: i32| ShareSnapshotValue { delivery_complete_count: Some(done), ..snapshot(start, vec![]) };
    let update = |start: Option<i64>, done: Option<i32>| ShareUpdateValue {
        delivery_complete_count: done,
        ..update(start, vec![])
    };
    let mut take = |log: &mut Writer, key: Key, value: Option<Value>| {
        let at = Position { partition: 0, offset, wall: Wall(0) };
        offset += 1;
        log.state.take(Log::Shares, Message::Records(vec![Record::Share { at, key, value }]), &|_, _| None);
        let told = log.state.share(&"s".into(), false, At(0)).expect("read to its end");
        told.topics.get("t").and_then(|topic| topic.get(&1)).map(|state| (state.start, state.done))
    };
    let write = |value| Some(Value::ShareSnapshot(value));
    assert_eq!(take(&mut log, Key::ShareSnapshot(place.clone()), write(snapshot(5, 2))), Some((Some(5), Some(2))));
    let key = || Key::ShareUpdate(place.clone());
    let value = Value::ShareUpdate(update(None, Some(4)));
    assert_eq!(take(&mut log, key(), Some(value)), Some((Some(5), Some(4))));
    let value = Value::ShareUpdate(update(Some(9), Some(0)));
    assert_eq!(take(&mut log, key(), Some(value)), Some((Some(9), Some(0))));
    assert_eq!(take(&mut log, Key::ShareSnapshot(place.clone()), write(snapshot(11, 0))), Some((Some(11), Some(0))));
    // Only the log of groups is read again. The share log is not, so its quiet partitions would report nothing.
    log.state.begin(&plan(0));
    let told = log.state.share(&"s".into(), false, At(0)).expect("read to its end");
    assert_eq!(told.topics["t"][&1].start, Some(11));
    // The share log is read again. Until that is done, its facts are outdated.
    log.state.begin_shares(&plan(5));
    assert_eq!(log.state.share(&"s".into(), false, At(0)), None);
    assert_eq!(take(&mut log, Key::ShareSnapshot(place.clone()), write(snapshot(12, 0))), Some((Some(12), Some(0))));
    assert_eq!(take(&mut log, Key::ShareSnapshot(place), None), None);
}

/// The start offset moves only when a member reads again. Until then, records above it may be done.
#[test]
fn a_share_group_goes_on_behind_what_is_done() {
    use crate::input::kafka::records::share_state::{Key, SharePartitionKey, Value};
    let place = SharePartitionKey { group: "s".into(), topic_id: TOPIC, partition: 1 };
    let batch = |first_offset, last_offset, delivery_state| StateBatch {
        first_offset,
        last_offset,
        delivery_state,
        delivery_count: 1,
    };
    let mut log = Writer::new(true);
    log.state.begin_shares(&start::Plan { from: [(0, 0)].into(), until: [(0, 0)].into(), ..start::Plan::default() });
    let mut offset = 0;
    let mut position = |value: Value| {
        let key = match &value {
            Value::ShareSnapshot(_) => Key::ShareSnapshot(place.clone()),
            _ => Key::ShareUpdate(place.clone()),
        };
        let at = Position { partition: 0, offset, wall: Wall(0) };
        offset += 1;
        let record = Record::Share { at, key, value: Some(value) };
        log.state.take(Log::Shares, Message::Records(vec![record]), &|_, _| None);
        log.state.share(&"s".into(), false, At(0)).expect("read to its end").topics["t"][&1].position()
    };
    let update = |start, batches| Value::ShareUpdate(update(start, batches));
    assert_eq!(position(Value::ShareSnapshot(snapshot(0, vec![batch(5, 9, 2)]))), Some(0));
    assert_eq!(
        position(update(None, vec![batch(0, 9, 4), batch(10, 11, 2), batch(12, 12, 0), batch(13, 14, 2)])),
        Some(12)
    );
    assert_eq!(position(update(Some(15), vec![])), Some(15));
    assert_eq!(position(Value::ShareSnapshot(snapshot(3, vec![]))), Some(3), "it was reset");
}

#[test]
fn a_share_log_that_is_written_all_the_time_is_caught_up_at_its_end_of_before() {
    let mut log = Writer::new(true);
    let plan = start::Plan {
        from: [(0, 0), (1, 0)].into(),
        until: [(0, 7), (1, 3)].into(),
        whole: true,
        ..start::Plan::default()
    };
    log.state.begin_shares(&plan);
    let read = |log: &Writer| {
        (log.state.trust(Log::Shares).is_settled(), log.state.share(&"s".into(), false, At(0)).is_some())
    };
    // The reader never reaches the end of a partition: there is always another record, here of
    // groups that were not selected.
    for (positions, expected) in [([(0, 7), (1, 2)], false), ([(0, 9), (1, 4)], true)] {
        let told = positions.map(|(partition, next)| (partition, (Some(next), next + 5)));
        log.state.take(Log::Shares, Message::Positions(told.into()), &|_, _| None);
        assert_eq!(read(&log), (expected, expected));
    }
    // Changes of share groups are sent with a poll, which reads the log ends of their topics.
    for message in [Message::CaughtUp([(0, Some(9))].into()), Message::CaughtUp([(1, None)].into())] {
        log.state.take(Log::Shares, message, &|_, _| None);
        assert!(!log.state.has_news());
    }
    // Nobody can read a partition without a leader.
    log.state.set_leaders(Log::Shares, [Some(1), None], At(3));
    assert_eq!(read(&log), (true, true));
    assert!(log.state.share(&"s".into(), false, At(0)).is_some_and(|told| told.incomplete));
}
