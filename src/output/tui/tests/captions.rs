//! A caption leads to its subject, and is shown only there.

use super::*;
use crate::diagnosis::view::Caption;

const SAID: &str = "Look at this.";

fn narrated(screen: &str) -> Bench {
    let caption = Some(Caption { text: Name::new(SAID), screen: Name::new(screen) });
    Bench::with(View { caption, ..incident::view() }, (120, 40))
}

#[test]
fn a_caption_is_shown_only_on_its_screen() {
    let of_groups = ["groups:billing", "group:billing", "rebalances:billing", "metadata:billing"];
    for screen in of_groups.into_iter().chain(["groups", "metadata", "problems", "events", "brokers"]) {
        let mut bench = narrated(screen);
        assert!(bench.text().contains(SAID), "{screen}: {}", bench.text());
        bench.press("t");
        assert!(!bench.text().contains(SAID), "{screen}: {}", bench.text());
    }
    assert!(!narrated("group:not-watched").text().contains(SAID));
}

#[test]
fn a_caption_about_a_group_follows_the_cursor_and_the_list_does_not_jump() {
    let mut bench = narrated("groups:billing");
    let body = crate::output::tui::layout::frame(&bench.state).body;
    bench.key(Key::Down);
    assert!(!bench.text().contains(SAID), "{}", bench.text());
    assert_eq!(crate::output::tui::layout::frame(&bench.state).body, body);
    bench.key(Key::Up);
    assert!(bench.text().contains(SAID), "{}", bench.text());
}

#[test]
fn pausing_the_tour_leaves_the_list_at_its_worst_group() {
    let mut bench = narrated("group:audit");
    assert!(bench.state.groups.index() > 0);
    bench.press("p");
    bench.assert_shows(&[SAID, "audit"]);
    bench.key(Key::Esc);
    assert!(bench.state.groups.index() == 0 && bench.state.filter().is_empty(), "{}", bench.text());
}
