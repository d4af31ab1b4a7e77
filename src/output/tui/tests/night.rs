//! What someone who was just woken sees of a shop with several faults at once.

use std::sync::LazyLock;

use super::mission::recorded;
use super::*;

fn bench(size: (u16, u16)) -> Bench {
    static VIEW: LazyLock<View> = LazyLock::new(|| recorded("many-groups/shop", "14:26:20", "", (80, 24)).state.view);
    Bench::with(VIEW.clone(), size)
}

#[test]
fn critical_groups_that_are_scrolled_away_are_counted_in_red() {
    let mut bench = Bench::new((80, 12));
    bench.state.look.theme = Theme::load("default", Depth::True).unwrap();
    assert!(!bench.text().contains("critical above"), "{}", bench.text());
    bench.key(Key::End);
    let words = format!("{} critical above", bench.state.counts.critical);
    let mut lines = (0..).zip(bench.screen());
    let place = lines.find_map(|(y, line)| Some((text::width(&line[..line.find(&words)?]) as u16, y)));
    let colour = place.map(|place| bench.buffer()[place].fg);
    assert_eq!(colour, bench.state.look.style(Role::Critical).fg, "{}", bench.text());
    bench.press("S");
    bench.key(Key::Home);
    bench.assert_shows(&[&format!(" more, {} critical", bench.state.counts.critical)]);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_crash_loop_takes_a_few_rows_of_the_events_until_a_filter_lists_each() {
    let mut bench = bench((120, 50));
    bench.press("E");
    let rows = |bench: &Bench| {
        let events = bench.state.events.indexes().map(|index| &bench.state.view.events[index]);
        events.filter(|event| event.group.raw() == "fraud-scoring").count()
    };
    let folded = rows(&bench);
    bench.assert_shows(&[" times since 14:"]);
    bench.go("/fraud\n");
    assert!(2 * folded < rows(&bench) && !bench.text().contains(" times since "), "{folded}\n{}", bench.text());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn details_begin_with_the_step_and_have_no_names_of_rules() {
    for group in bench((80, 24)).state.view.groups.iter().filter(|group| group.is_in_live_trouble()) {
        let mut bench = bench((80, 24));
        bench.select(group.id.raw());
        bench.press("d");
        bench.assert_shows(&["Next step"]);
        bench.act(Action::Resize(200, 200));
        let text = bench.text();
        let advice = group.unpacked().advice().iter().map(|advice| advice.remedy).filter(|name| name.contains('_'));
        for word in advice.chain(["(rule ", "excuse", "(cv)"]) {
            assert!(!text.contains(word), "{word}:\n{text}");
        }
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn details_have_whole_sentences_and_the_condition_of_a_reset_comes_before_its_command() {
    let mut bench = recorded("many-groups/shop", "14:21:00", "checkout-payments", (80, 24));
    bench.press("d");
    bench.assert_shows(&["│ Drains in "]);
    bench.key(Key::Esc);
    bench.open("stock-sync");
    bench.press("d");
    assert!(bench.find("Only if").1 < bench.find("--reset-offsets").1, "{}", bench.text());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_meters_get_the_room_that_shortened_pod_names_leave() {
    let mut bench = recorded("many-groups/shop", "14:21:00", "checkout-payments", (80, 24));
    bench.key(Key::Enter);
    let overloaded = bench.line_with("■|■");
    assert!(overloaded.contains("0c562 ■■■■■■■"), "{}", bench.text());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_plan_that_gains_nothing_gets_no_right_half_until_the_user_asks() {
    let mut bench = recorded("many-groups/shop", "14:23:35", "checkout-payments", (120, 36));
    bench.key(Key::Enter);
    bench.assert_shows(&["[Assignment]", "no other assignment would help"]);
    assert!(!bench.text().contains("if lag-balanced"), "{}", bench.text());
    let titles = bench.line_with("MEMBER ");
    assert!(titles.find("LAG").unwrap() < titles.find("LOAD").unwrap(), "the meters show lag: {titles}");
    bench.press("a");
    bench.assert_shows(&["if lag-balanced"]);
}
