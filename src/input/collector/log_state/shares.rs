//! Share groups in `__share_group_state`: how far each group has read.

use std::collections::BTreeMap;

use uuid::Uuid;

use super::start;
use super::topics::TopicNames;
use super::trust::Trust;
use crate::input::kafka::Position;
use crate::input::kafka::records::share_state::{Key, StateBatch, Value};
use crate::model::{At, Name, ShareOffsets, SharePartition};

/// By topic id and partition, with the partition of the log that has the record.
type States = BTreeMap<(Uuid, i32), (i32, SharePartition)>;

/// What was read from `__share_group_state`.
#[derive(Debug, Default)]
pub(super) struct ShareLog {
    /// How far the log was read. It has no partitions while the log is not read.
    pub trust: Trust,
    groups: BTreeMap<Name, States>,
    /// Partitions of the log that cannot be read, and since when.
    lost: BTreeMap<i32, At>,
}

impl ShareLog {
    pub(super) fn new(plan: &start::Plan) -> Self {
        Self { trust: Trust::new(plan), ..Self::default() }
    }

    pub(super) fn forget(&mut self, group: &Name) {
        self.groups.remove(group);
    }

    /// Applies one record.
    pub(super) fn apply(&mut self, at: Position, key: &Key, value: Option<Value>) {
        let (Key::ShareSnapshot(place) | Key::ShareUpdate(place)) = key else { return };
        let known = self.groups.entry(place.group.clone()).or_default();
        let partition = (place.topic_id, place.partition);
        match value {
            Some(Value::ShareSnapshot(snapshot)) => {
                let start = snapshot.start_offset.filter(|start| *start >= 0);
                let done = snapshot.delivery_complete_count.filter(|done| *done >= 0);
                let unread_from = start.map(|start| first_unread(start, &snapshot.state_batches));
                known.insert(partition, (at.partition, SharePartition { start, done, unread_from, until: None }));
            }
            Some(Value::ShareUpdate(update)) => {
                let (_, state) = known.entry(partition).or_insert((at.partition, SharePartition::default()));
                state.start = update.start_offset.filter(|start| *start >= 0).or(state.start);
                state.done = update.delivery_complete_count.filter(|done| *done >= 0).or(state.done);
                let from = state.start.max(state.unread_from.filter(|_| state.start.is_some()));
                state.unread_from = from.map(|from| first_unread(from, &update.state_batches));
            }
            Some(Value::Unknown { .. }) | None => _ = known.remove(&partition),
        }
    }

    /// Notes that the partitions of this plan can be read again.
    pub(super) fn found(&mut self, plan: &start::Plan) {
        self.lost.retain(|partition, _| !plan.until.contains_key(partition));
    }

    /// Notes which partitions cannot be read. `heard` is when all the others were last read.
    pub(super) fn follow_lost(&mut self, heard: At) {
        let since = |partition: i32| (partition, self.lost.get(&partition).copied().unwrap_or(heard));
        self.lost = self.trust.unreadable().map(|(partition, _)| since(partition)).collect();
    }

    /// How far a group has read, or `None` until the log was read to its end. `incomplete` means that some
    /// records could not be decoded.
    pub(super) fn offsets(&self, group: &Name, names: &TopicNames, incomplete: bool, at: At) -> Option<ShareOffsets> {
        if !self.trust.is_settled() {
            return None;
        }
        let incomplete = incomplete || self.trust.unreadable().next().is_some();
        let mut offsets = ShareOffsets { at, incomplete, ..ShareOffsets::default() };
        for ((topic, partition), (place, state)) in self.groups.get(group).into_iter().flatten() {
            let unread_from = state.unread_from.filter(|from| Some(*from) > state.start);
            let state = SharePartition { unread_from, until: self.lost.get(place).copied(), ..*state };
            match names.name(*topic) {
                Some(topic) => _ = offsets.topics.entry(topic.clone()).or_default().insert(*partition, state),
                // The id may belong to a topic that the members name.
                None => offsets.incomplete = true,
            }
        }
        Some(offsets)
    }
}

/// The first record at or above `from` that is not done, as far as these batches show. They are in the order of the log.
fn first_unread(from: i64, batches: &[StateBatch]) -> i64 {
    let done = batches.iter().filter(|batch| batch.is_done());
    done.fold(from, |from, batch| if batch.first_offset <= from { from.max(batch.last_offset + 1) } else { from })
}
