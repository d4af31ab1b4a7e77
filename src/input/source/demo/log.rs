//! The simulated `__consumer_offsets` and `__share_group_state`. The coordinators write real records, and the collector's
//! own [`LogState`] reads them. So groups and events are what a live collector would report.

use std::collections::BTreeMap;

use super::Time;
use super::cluster::Cluster;
use crate::input::collector::log_state::LogState;
use crate::input::collector::log_state::start::Plan;
use crate::input::kafka::records::{Key, Value, partition_of, share_state};
use crate::input::kafka::{Log, Message, Position, Record};
use crate::model::{At, Event, Name, Wall};

/// The partitions of both topics, as Kafka creates them by default.
pub(super) const PARTITIONS: i32 = 50;

pub(super) struct CoordinatorLog {
    pub state: LogState,
    /// The wall clock at time 0.
    zero: Wall,
    /// The next offset of each partition of either topic.
    next: [Vec<i64>; 2],
    /// Records that were not read yet.
    written: [Vec<Record>; 2],
    /// What followed from the records, and when.
    events: Vec<(Time, Event)>,
    /// How many records were read.
    pub read: u64,
}

impl CoordinatorLog {
    pub(super) fn new(zero: Wall) -> Self {
        let empty: BTreeMap<i32, i64> = (0..PARTITIONS).map(|partition| (partition, 0)).collect();
        let plan = Plan { from: empty.clone(), until: empty.clone(), whole: true, ..Plan::default() };
        let mut state = LogState::default();
        state.begin(&plan);
        state.begin_shares(&plan);
        for log in Log::BOTH {
            let ended = empty.keys().map(|partition| (*partition, None)).collect::<BTreeMap<_, _>>();
            state.take(log, Message::CaughtUp(ended), &|_, _| None);
        }
        let next = vec![0; PARTITIONS as usize];
        let (next, written) = ([next.clone(), next], [Vec::new(), Vec::new()]);
        Self { state, zero, next, written, events: Vec::new(), read: 0 }
    }

    pub(super) fn wall(&self, now: Time) -> Wall {
        Wall(self.zero.0 + now)
    }

    /// The next position in the partition that has a group's records.
    fn position(&mut self, log: usize, group: &Name, now: Time) -> Position {
        let partition = partition_of(group.raw(), PARTITIONS).unwrap_or(0);
        let next = &mut self.next[log][partition as usize];
        *next += 1;
        Position { partition, offset: *next - 1, wall: Wall(self.zero.0 + now) }
    }

    /// Writes a record to `__consumer_offsets`.
    pub(super) fn write(&mut self, now: Time, (key, value): (Key, Option<Value>)) {
        let Some(group) = key.group_id().cloned() else { return };
        let at = self.position(0, &group, now);
        self.written[0].push(Record::Group { at, key, value });
    }

    /// Writes a record to `__share_group_state`.
    pub(super) fn write_share(&mut self, now: Time, key: share_state::Key, value: share_state::Value) {
        let Some(group) = key.group_id().cloned() else { return };
        let at = self.position(1, &group, now);
        self.written[1].push(Record::Share { at, key, value: Some(value) });
    }

    /// Reads what was written.
    pub(super) fn follow(&mut self, now: Time, cluster: &Cluster) {
        for (place, log) in Log::BOTH.into_iter().enumerate() {
            let written = std::mem::take(&mut self.written[place]);
            if !written.is_empty() {
                self.read += written.len() as u64;
                self.state.take(log, Message::Records(written), &|topic, partition| cluster.end(topic, partition));
            }
        }
        self.events.extend(self.state.take_events().into_iter().map(|event| (now, event)));
    }

    /// Learns who leads the partitions.
    pub(super) fn set_leaders(&mut self, cluster: &Cluster) {
        for log in Log::BOTH {
            let leaders = (0..PARTITIONS).map(|partition| cluster.coordinator(partition));
            self.state.set_leaders(log, leaders, At::default());
        }
    }

    /// What happened since the last call, and when.
    pub(super) fn take_events(&mut self) -> Vec<(Time, Event)> {
        std::mem::take(&mut self.events)
    }
}
