//! The terminal's title and its bell.

use std::sync::Arc;

use super::*;
use crate::diagnosis::rank::Severity;
use crate::output::tui::attention::{Bell, title};
use crate::output::tui::state::clusters::Clusters;

fn title_of(bench: Bench) -> String {
    title(&Clusters::new(vec![bench.state], None))
}

#[test]
fn the_title_never_passes_old_counts_off_as_current() {
    let bench = Bench::new((80, 24));
    let critical = format!("{} critical, ", bench.state.counts.critical);
    let live = title_of(bench);
    assert!(live.starts_with(&critical) && live.ends_with(" ok - kafka-1.prod:9092 - lagtop"), "{live}");
    let mut paused = Bench::new((80, 24));
    paused.press("p");
    assert_eq!(title_of(paused), format!("PAUSED: {live}"));
    let mut stale = Bench::new((80, 24));
    stale.later(60_000);
    assert_eq!(title_of(stale), "no current data - kafka-1.prod:9092 - lagtop");
    let several = title(&clusters::clusters((80, 24)));
    assert!(several.starts_with(&format!("{critical}1 cluster unread, ")), "{several}");
    assert!(several.ends_with(" - prod-* - lagtop"), "{several}");
}

#[test]
fn the_bell_rings_once_for_each_group_that_becomes_critical() {
    use Severity::{Critical, Ok, Unknown, Warn};
    let (mut bell, mut view) = (Bell::default(), incident::view());
    view.groups.retain(|group| ["audit", "billing"].contains(&group.id.raw()));
    for (severities, rings) in [
        ([Ok, Warn], false),
        ([Ok, Critical], true),
        ([Ok, Critical], false),
        ([Unknown, Unknown], false),
        ([Ok, Critical], false),
        // The count stays at one, but it is another group.
        ([Critical, Ok], true),
        ([Critical, Critical], true),
    ] {
        for (group, severity) in view.groups.iter_mut().zip(severities) {
            Arc::make_mut(group).judgement.severity = severity;
        }
        assert_eq!(bell.observe(&view, false), rings, "{severities:?}");
    }
}

#[test]
fn the_bell_does_not_ring_for_an_incident_that_returns_to_the_selection() {
    let (mut bell, view) = (Bell::default(), incident::view());
    let mut narrowed = view.clone();
    narrowed.groups.clear();
    assert_eq!([&view, &narrowed, &view].map(|view| bell.observe(view, false)), [true, false, false]);
}
