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
        assert_eq!(bell.observe(&view, &Bench::new((80, 24)).state), rings, "{severities:?}");
    }
}

#[test]
fn the_bell_does_not_ring_for_an_incident_that_returns_to_the_selection() {
    let (mut bell, view) = (Bell::default(), incident::view());
    let mut narrowed = view.clone();
    narrowed.groups.clear();
    assert_eq!(
        [&view, &narrowed, &view].map(|view| bell.observe(view, &Bench::new((80, 24)).state)),
        [true, false, false]
    );
}

#[test]
fn a_hidden_group_leaves_the_list_the_counts_and_the_bell() {
    let (mut bench, view) = (Bench::new((120, 40)), incident::view());
    let critical =
        view.groups.iter().filter(|group| group.judgement.severity == Severity::Critical && !group.is_dormant());
    let critical: Vec<String> = critical.map(|group| format!("!{}", group.id)).collect();
    assert!(!critical.is_empty() && Bell::default().observe(&view, &bench.state));
    bench.go(&format!(":watch {}\n", critical.join(",")));
    bench.act(Action::View(Box::new(view.clone())));
    bench.assert_shows(&[&format!("{} hidden", critical.len())]);
    assert_eq!((bench.state.counts.critical, bench.state.groups.len()), (0, view.groups.len() - critical.len()));
    assert!(!Bell::default().observe(&view, &bench.state));
    bench.go(":watch *\n");
    assert_eq!((bench.state.counts.critical, bench.state.groups.len()), (critical.len(), view.groups.len()));
}
