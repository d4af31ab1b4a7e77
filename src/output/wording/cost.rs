//! What rebalances cost, in words.

use crate::assign::Assignor;
use crate::diagnosis::rebalances::{COMPARED, Compared, Rebalance};
use crate::diagnosis::view::GroupView;
use crate::model::figures::{count, duration, plural};
use crate::output::look::Look;

/// What a rebalance cost, and what other assignors would have moved.
pub(crate) fn notes(rebalance: &Rebalance) -> Vec<String> {
    pause(rebalance).into_iter().chain(with_other_assignors(rebalance)).collect()
}

/// How many partitions a rebalance paused, and for how long.
pub(crate) fn pause(rebalance: &Rebalance) -> Option<String> {
    let cost = rebalance.cost.as_ref()?;
    let (paused, of) = (cost.paused?, rebalance.moves.as_ref().map_or(0, |moves| moves.of));
    let known = rebalance.took.known();
    let took = match (known.is_zero(), rebalance.took.is_lower_bound()) {
        (true, _) => String::new(),
        (_, true) => format!(" for at least {}", duration(known)),
        _ => format!(" for {}", duration(known)),
    };
    let paused = match paused {
        0 => "no partition paused".to_owned(),
        all if all >= of => format!("all {} paused{took}", plural(all, "partition")),
        some => format!("{some} of {} paused{took}", plural(of, "partition")),
    };
    let missed = cost.not_consumed.filter(|records| *records > 0);
    let missed = missed.map_or_else(String::new, |records| format!("; about {} records delayed", count(records)));
    Some(paused + &missed)
}

/// What other assignors would have moved and paused.
pub(crate) fn with_other_assignors(rebalance: &Rebalance) -> Vec<String> {
    let Some(cost) = &rebalance.cost else { return Vec::new() };
    let mut notes = Vec::new();
    if let Some(moves) = &cost.would_move {
        notes.push(format!("would have moved: {}", each(moves)));
    }
    if let (Some(paused), Some(moves)) = (cost.paused, cost.by(Assignor::CooperativeSticky))
        && moves < paused
    {
        let went_on = plural(paused - moves, "partition");
        notes.push(format!("with cooperative-sticky, {went_on} would not have paused"));
    }
    notes
}

/// `range 6, roundrobin 6, sticky 1`.
fn each(moves: &Compared) -> String {
    let each = COMPARED.iter().zip(moves).map(|(assignor, moves)| format!("{assignor} {moves}"));
    each.collect::<Vec<_>>().join(", ")
}

/// About how many records the group did not consume in the last hour because of rebalances.
pub(crate) fn per_hour(group: &GroupView, look: &Look) -> Option<String> {
    let cost = group.rebalances.cost.as_ref()?;
    let records = cost.not_consumed.filter(|records| *records > 0)?;
    let glyphs = look.glyphs();
    let about = if cost.at_least { glyphs.at_least } else { glyphs.about };
    let lag = group.totals.lag;
    let known = lag > 0 && !group.totals.at_least() && !group.totals.at_most();
    // Consumers may have caught up since, so a share above 100 % says nothing.
    let share = (records as f64 / lag as f64 * 100.0).round();
    let share =
        if known && (1.0..=100.0).contains(&share) { format!(" ({share} % of its lag)") } else { String::new() };
    Some(format!("{about}{} records delayed{share}", count(records)))
}
