//! Whether the trouble is on one broker or host.

use crate::monitor::view::{Breakdown, Slice};
use crate::wording::figures::plural;

/// The trouble is concentrated where this share of it is, unless chance would put it there more often than `CHANCE`.
const CONCENTRATED: f64 = 0.8;
const CHANCE: f64 = 0.05;

/// What a row of a breakdown is called.
pub(crate) fn noun(breakdown: Breakdown) -> &'static str {
    match breakdown {
        Breakdown::Topics => "topic",
        Breakdown::Hosts => "host",
        Breakdown::Brokers => "broker",
    }
}

/// Where the partitions or the members in trouble are, and whether that is one place. `None` for topics.
pub(crate) fn concentration(breakdown: Breakdown, slices: &[Slice]) -> Option<(String, bool)> {
    let (thing, size): (&str, fn(&Slice) -> usize) = match breakdown {
        Breakdown::Topics => return None,
        Breakdown::Hosts => ("member", |slice| slice.members),
        Breakdown::Brokers => ("partition", |slice| slice.partitions),
    };
    let (place, worst) = (noun(breakdown), slices.iter().max_by_key(|slice| slice.troubled)?);
    let all: usize = slices.iter().map(|slice| slice.troubled).sum();
    let places = slices.iter().filter(|slice| slice.troubled > 0).count();
    let (name, there, troubled) = (&worst.name, worst.troubled, plural(all, thing));
    let share = size(worst) as f64 / slices.iter().map(size).sum::<usize>().max(1) as f64;
    let is_most = there as f64 >= CONCENTRATED * all as f64;
    let is_concentrated = is_most && share.powf(there as f64 - 1.0) <= CHANCE;
    let sentence = match all {
        0 => format!("No {thing} is known to be in trouble."),
        _ if slices.len() == 1 => format!("There is only one {place}, so there is nothing to compare."),
        _ if is_concentrated => format!("The trouble is on {place} {name}: it has {there} of {troubled} in trouble."),
        _ if is_most => {
            format!("It may be chance that {place} {name} has {there} of {troubled} in trouble.")
        }
        _ => {
            format!("It is not one {place}: {troubled} in trouble are on {places} of {}.", plural(slices.len(), place))
        }
    };
    Some((sentence, is_concentrated))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_more_trouble_than_chance_explains_blames_a_broker() {
        for (brokers, begins) in [
            (&[(30, 0), (30, 9), (30, 1)][..], "The trouble is on broker 1: it has 9 of 10 partitions in trouble."),
            (&[(30, 4), (30, 5), (30, 0)], "It is not one broker: 9 partitions in trouble are on 2 of 3 brokers."),
            (&[(30, 0), (30, 2), (30, 0)], "It may be chance that broker 1 has 2 of 2"),
            (&[(95, 9), (5, 0)], "It may be chance"),
            (&[(30, 0), (30, 0)], "No partition"),
            (&[(30, 9)], "There is only one broker"),
        ] {
            let slice = |(id, &(partitions, troubled)): (usize, &(usize, usize))| Slice {
                name: id.to_string().into(),
                partitions,
                troubled,
                ..Slice::default()
            };
            let slices: Vec<Slice> = brokers.iter().enumerate().map(slice).collect();
            let (sentence, is_blamed) = concentration(Breakdown::Brokers, &slices).unwrap();
            assert!(sentence.starts_with(begins) && is_blamed == begins.starts_with("The trouble"), "{sentence}");
        }
    }
}
