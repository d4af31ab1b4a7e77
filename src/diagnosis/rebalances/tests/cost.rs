use std::time::Duration;

use super::*;
use crate::assign::Assignor;

/// A group of two members with three partitions each, and its newest rebalance, in which a third one joins.
struct Joins {
    log: Log,
    protocol: &'static str,
}

impl Joins {
    fn new(protocol: &'static str) -> Self {
        let mut joins = Self { log: Log::new(), protocol };
        joins.at(0, vec![created()]);
        joins.generation(1000, 1, vec![holding("a", &[0, 1, 2]), holding("b", &[3, 4, 5])]);
        joins
    }

    /// Adds events that lagtop reads at once.
    fn at(&mut self, wall: i64, events: Vec<What>) {
        let seen = ReadAt { at: At(wall), wall: Some(Wall(wall)) };
        for event in self.log.events(wall, events) {
            self.log.history.event(&event, seen);
        }
    }

    /// Adds a generation whose members began to sync 4 s before.
    fn generation(&mut self, wall: i64, generation: i32, members: Vec<EventMember>) {
        let record = Generation {
            generation,
            members,
            protocol: Some(self.protocol.into()),
            joined_at: Some(Wall(wall - 4000)),
            ..consumer()
        };
        self.at(wall, vec![what(record)]);
    }

    fn pace(&mut self, at: i64, lag: u64) {
        self.log.history.pace(&"g".into(), Pace { at: At(at), consumed: 100.0, written: 50.0, lag });
    }

    fn cost(&self) -> Cost {
        self.log.last().cost.expect("a cost")
    }
}

#[test]
fn an_eager_rebalance_pauses_everything() {
    let mut group = Joins::new("range");
    assert_eq!(group.log.only().cost, None, "nobody read before");
    group.pace(9_000, 10_000);
    group.generation(10_000, 2, vec![holding("a", &[0, 1]), holding("b", &[2, 3]), holding("c", &[4, 5])]);
    let cost = group.cost();
    assert_eq!((cost.paused, cost.not_consumed), (Some(6), Some(400)));
    // Range moves 2 from a to b, and 4 and 5 from b to c. The sticky ones take one from each.
    assert_eq!(cost.would_move, Some([3, 4, 2, 2, 2]));
    assert_eq!(moved(&group.log.last()).0, 3, "as range would have");
    assert_eq!(cost.by(Assignor::CooperativeSticky), Some(2));
    // A group cannot consume more than there is.
    group.pace(19_000, 30);
    group.generation(20_000, 3, vec![holding("a", &[0, 1, 2]), holding("b", &[3, 4, 5])]);
    assert_eq!(group.cost().not_consumed, Some(30 + 4 * 50));
    let hour = group.log.summary(21_000).cost.unwrap();
    assert_eq!((hour.paused, hour.not_consumed, hour.at_least), (12, Some(630), false));
    assert_eq!(hour.by(Assignor::Range), Some(hour.moved));
    assert_eq!(group.log.summary(21_000 + 3_600_000).cost, None);
}

#[test]
fn a_cooperative_rebalance_pauses_what_moves() {
    let mut group = Joins::new("cooperative-sticky");
    group.pace(9_000, 10_000);
    // The first round takes 2 and 5 away, and the second one assigns them.
    group.generation(10_000, 2, vec![holding("a", &[0, 1]), holding("b", &[3, 4]), holding("c", &[])]);
    let first = group.cost();
    assert_eq!((first.paused, first.not_consumed), (Some(0), Some(0)));
    assert_eq!(first.by(Assignor::CooperativeSticky), Some(2));
    group.generation(11_000, 3, vec![holding("a", &[0, 1]), holding("b", &[3, 4]), holding("c", &[2, 5])]);
    let second = group.cost();
    assert_eq!((second.paused, second.would_move), (Some(2), None));
    assert_eq!(second.not_consumed, Some(200), "half of its four partitions");
    let hour = group.log.summary(12_000).cost.unwrap();
    assert_eq!((hour.moved, hour.by(Assignor::CooperativeSticky)), (2, Some(2)));
}

#[test]
fn a_kip_848_group_pauses_what_moves() {
    let mut group = Joins { log: Log::new(), protocol: "" };
    group.at(1000, vec![joins("a"), epoch(1), assigned(1), at_epoch("a", 1, &[0, 1, 2, 3])]);
    group.at(2000, vec![joins("b"), epoch(2), assigned(2), at_epoch("a", 2, &[0, 1])]);
    group.at(2500, vec![at_epoch("b", 2, &[2, 3])]);
    let cost = group.cost();
    assert_eq!((cost.paused, cost.by(Assignor::Uniform)), (Some(2), Some(2)));
    assert_eq!(cost.not_consumed, None, "its rates are not known");
    assert!(group.log.summary(3000).cost.unwrap().at_least);
}

#[test]
fn what_is_not_known_is_not_claimed() {
    // lagtop does not know how this assignor works.
    let mut group = Joins::new("mine");
    group.pace(9_000, 10_000);
    group.generation(10_000, 2, vec![holding("a", &[0, 1, 2, 3, 4, 5])]);
    assert_eq!((group.cost().paused, group.cost().not_consumed), (None, None));
    assert!(group.cost().would_move.is_some());
    // The rates are too old.
    let mut group = Joins::new("range");
    group.pace(9_000, 10_000);
    let members = || vec![holding("a", &[0, 1, 2, 3, 4, 5])];
    group.generation(9_000 + 1_000_000, 2, members());
    assert_eq!((group.cost().paused, group.cost().not_consumed), (Some(6), None));
    // A subscription is not known.
    let subscription = None;
    group.generation(1_020_000, 3, vec![EventMember { subscription, ..holding("a", &[0, 1, 2, 3, 4, 5]) }]);
    assert_eq!(group.cost().would_move, None);
    // Nobody is left to consume anything.
    group.generation(1_030_000, 4, Vec::new());
    assert_eq!(group.log.last().cost, None);
    // lagtop read it long afterwards.
    let mut group = Joins::new("range");
    let event = what(Generation { generation: 2, members: members(), ..consumer() });
    let later = ReadAt { at: At(0), wall: Some(Wall(10_000).plus(Duration::from_secs(3601))) };
    for event in group.log.events(10_000, [event]) {
        group.log.history.event(&event, later);
    }
    assert_eq!(group.cost().would_move, None);
}
