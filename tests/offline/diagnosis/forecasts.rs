//! Real clients on their defaults. In each group, one member reads 25 records a second from four partitions.

use lagtop::internal::diagnosis::{Drain, Verdict};

use super::drain;
use super::production::is_critical;
use super::replay::{advises, is, is_calm, throughout};

#[test]
#[ignore = "long: replays whole recordings"]
fn a_large_poll_of_franz_go_is_no_hang_and_hides_no_overload() {
    throughout("ten-clients/franz-even", "07:34:20", "07:38:00", |group| {
        !is_critical(group) && advises(group, "long_batch")
    });
    throughout("ten-clients/franz-over", "07:38:00", "07:39:00", is_critical);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn partitions_that_wait_for_their_turn_do_not_overrule_their_owners_drain() {
    throughout("ten-clients/java-one", "07:39:50", "07:42:10", |group| {
        is(group, Verdict::CatchingUp) || is(group, Verdict::Ok)
    });
    throughout("ten-clients/java-even", "07:36:00", "07:39:00", |group| {
        is(group, Verdict::CatchingUp) && matches!(drain(group), Drain::In(_))
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_blocked_sarama_handler_waits_for_no_turn() {
    throughout("ten-clients/sarama-jam", "07:40:30", "07:45:00", |group| {
        is(group, Verdict::Stalled) && !matches!(drain(group), Drain::In(_))
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_turns_of_a_quiet_partition_do_not_make_a_drain_flap() {
    throughout("hot-partition/hot", "00:42:30", "00:53:00", |group| is(group, Verdict::CatchingUp) && is_calm(group));
}
