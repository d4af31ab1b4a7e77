//! A partition that is behind because of [a limit of its own](crate::plan::basis::partition_limits), not its member's.

use super::partitions::LOAD_AFTER_SPREADING;
use crate::assign::client::Client;
use crate::cause::case::speeds::{is_late, is_overloaded};
use crate::cause::{Case, Found, MORE_MEMBERS, SHARED_LIMIT, SKEWED_LAG};
use crate::evidence::Drain;
use crate::model::figures::plural;
use crate::model::figures::rate;
use crate::plan::Change;
use crate::plan::basis::partition_limits::PartitionLimit;

pub(in crate::cause) fn own_limit(case: &Case<'_>) -> Option<Found> {
    // An option that cures other partitions is the first step, and names this one as what remains.
    if !is_overloaded(case) || case.predicted.options.helpful().next().is_some() {
        return None;
    }
    let (basis, held) = (case.basis.as_ref()?, case.held()?);
    let backlog = |limit: &PartitionLimit| basis.pace.backlog(limit.partition);
    let input = |limit: &PartitionLimit| basis.pace.written(limit.partition).unwrap_or(0.0);
    let stays_late = |limit: &&PartitionLimit| {
        backlog(limit) > 0 && is_late(case, Drain::of(backlog(limit) as f64, limit.per_second, input(limit)))
    };
    let limit = held.limits.iter().filter(stays_late).max_by_key(|limit| backlog(limit))?;
    let (topic, number) = (&basis.input.topics.get(limit.partition.topic as usize)?.name, limit.partition.partition);
    let (input, speed) = (input(limit), limit.per_second);
    let evidence = if case.client == Client::Sarama {
        "sarama runs one handler for each partition"
    } else {
        "it got no faster when it lost its neighbours"
    };
    let why = format!("{topic}-{number} receives {} and is read at {}: {evidence}", rate(input), rate(speed));
    let spread = ((input / (speed * LOAD_AFTER_SPREADING)).ceil() as usize).max(2);
    let found = if let Some(change) = held.cure_without_limits(basis) {
        // Only the application's code tells the two cases apart, and new keys cannot be undone.
        let (step, remedy) = match change {
            Change::Members(members) => (format!("scale to {members} members"), &MORE_MEMBERS),
            Change::Assignor(assignor, 0) => (format!("switch to {assignor}"), &SKEWED_LAG),
            Change::Assignor(assignor, more) => {
                (format!("switch to {assignor} and add {}", plural(more, "member")), &SKEWED_LAG)
            }
            Change::Leave | Change::Without(_) | Change::Replace(_) => return None,
        };
        let action = format!("Speed up the handlers; if those of a member share a lock or a pool, {step} instead");
        Found::because(why, action).or_else(remedy)
    } else {
        let action = format!("Speed up its handler, or spread its keys over {spread} partitions: no assignment helps");
        Found::because(why, action)
            .adding("A database that all members share would look the same.")
            .or_else(&SHARED_LIMIT)
    };
    let found = found.adding("A handler can also process records concurrently, if their order allows it.");
    let share = backlog(limit) as f64 / case.totals.lag.max(1) as f64;
    let found = found.naming([topic]).figure("topic", topic).figure("partition", number as usize);
    let found = found.figure("share_of_lag", share).explained_by(case.more_input());
    Some(found.figure("written", input).figure("capacity", speed).figure("spread_over", spread))
}
