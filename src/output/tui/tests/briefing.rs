//! The three lines with which the copy for a chat begins.

use std::sync::Arc;

use super::*;
use crate::diagnosis::evidence::Drain;

fn first_lines(bench: &Bench) -> String {
    let text = picture::for_channel(&bench.state, &bench.buffer());
    text.lines().skip(1).take(3).collect::<Vec<_>>().join("\n")
}

/// The dashboard on billing, which drains within this range of minutes.
pub(super) fn draining(low: u64, high: u64) -> Bench {
    let mut view = incident::view();
    let group = Arc::make_mut(view.groups.iter_mut().find(|group| group.id.raw() == "billing").unwrap());
    group.drains.as_mut().unwrap().group.drain = Drain::In(Duration::from_secs(60 * low));
    group.drain_range = Some((Duration::from_secs(60 * low), Duration::from_secs(60 * high)));
    let mut bench = Bench::with(view, (160, 200));
    bench.open("billing");
    bench
}

#[test]
fn every_group_has_an_impact_an_outlook_and_a_scope() {
    let of_group = |id: &Name| first_lines(Bench::new((80, 24)).open(id.raw()));
    let all: Vec<String> = incident::view().groups.iter().map(|group| of_group(&group.id)).collect();
    insta::assert_snapshot!(all.join("\n\n"));
}

#[test]
fn the_outlook_is_a_clock_time_that_is_no_more_precise_than_the_forecast() {
    let outlook = |(low, high)| first_lines(&draining(low, high)).lines().nth(1).unwrap().to_owned();
    insta::assert_snapshot!([(10, 12), (10, 30), (10, 90), (1500, 1500)].map(outlook).join("\n"));
}

#[test]
fn old_data_promises_nothing() {
    let mut bench = draining(10, 12);
    bench.later(60_000);
    let expected = "Impact   The state of billing is unknown, because the data is old.\n\
                    Outlook  There is no forecast yet.\n\
                    Scope    There is no current data about the cluster.";
    assert_eq!(first_lines(&bench), expected);
}
