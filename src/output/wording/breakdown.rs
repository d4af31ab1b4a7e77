//! Whether the trouble is on one broker or host.

use std::sync::Arc;

use crate::diagnosis::cause::shared_cause::{Fault, SharedCause};
use crate::diagnosis::view::{Breakdown, Slice};
use crate::output::wording::figures::{capital, plural};

/// What a row of a breakdown is called.
pub(crate) fn noun(breakdown: Breakdown) -> &'static str {
    match breakdown {
        Breakdown::Topics => "topic",
        Breakdown::Hosts => "host",
        Breakdown::Brokers => "broker",
        Breakdown::Owners => "owner",
    }
}

/// Where the partitions or the members in trouble are, and whether that is a shared cause. `None` for topics and owners.
pub(crate) fn concentration(
    breakdown: Breakdown,
    slices: &[Slice],
    causes: &[Arc<SharedCause>],
) -> Option<(String, bool)> {
    let thing = match breakdown {
        Breakdown::Topics | Breakdown::Owners => return None,
        Breakdown::Hosts => "member",
        Breakdown::Brokers => "partition",
    };
    let cause = causes.iter().find(|cause| match breakdown {
        Breakdown::Hosts => matches!(cause.fault, Fault::Host { .. }),
        _ => cause.is_broker_fault(),
    });
    if let Some(cause) = cause {
        return Some((format!("{}.", capital(&cause.to_string())), true));
    }
    let (place, worst) = (noun(breakdown), slices.iter().max_by_key(|slice| slice.troubled)?);
    let all: usize = slices.iter().map(|slice| slice.troubled).sum();
    let sentence = match all {
        0 => format!("No {thing} is known to be in trouble."),
        _ if slices.len() == 1 => format!("There is only one {place}, so there is nothing to compare."),
        _ => {
            let (name, there, troubled) = (&worst.name, worst.troubled, plural(all, thing));
            format!("No shared cause found. {} {name} has {there} of {troubled} in trouble.", capital(place))
        }
    };
    Some((sentence, false))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_alone_blame_no_broker() {
        for (brokers, begins) in [
            (&[0, 9, 1][..], "No shared cause found. Broker 1 has 9 of 10 partitions in trouble."),
            (&[0, 0], "No partition"),
            (&[9], "There is only one broker"),
        ] {
            let slice =
                |(id, &troubled): (usize, &usize)| Slice { name: id.to_string().into(), troubled, ..Slice::default() };
            let slices: Vec<Slice> = brokers.iter().enumerate().map(slice).collect();
            let (sentence, is_blamed) = concentration(Breakdown::Brokers, &slices, &[]).unwrap();
            assert!(sentence.starts_with(begins) && !is_blamed, "{sentence}");
        }
    }
}
