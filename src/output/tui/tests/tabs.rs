//! A group's tabs, and the plan that can be taken from the screen.

use super::*;
use crate::output::tui::state::Tab;

fn open_tab(bench: &Bench) -> Option<Tab> {
    bench.state.tab().map(|(tab, _)| tab)
}

#[test]
fn tab_and_a_click_reach_every_tab_and_esc_leads_back() {
    let mut bench = Bench::new((80, 24));
    bench.open("billing");
    for tab in Tab::ALL.into_iter().chain([Tab::Assignment]) {
        assert_eq!(open_tab(&bench), Some(tab));
        assert!(bench.text().contains("billing: ") && bench.text().contains("Why "), "{}", bench.text());
        bench.key(Key::Tab);
    }
    for (title, tab) in [("Details", Tab::Details), ("Rebalances", Tab::Rebalances), ("Topic hash", Tab::TopicHash)] {
        let (column, row) = bench.find(&format!("  {title}"));
        bench.later(1000);
        bench.act(Action::Mouse(Mouse::Click { column: column + 2, row }));
        assert_eq!(open_tab(&bench), Some(tab));
        bench.find(&format!("[{title}]"));
    }
    bench.key(Key::Esc);
    assert_eq!((bench.state.screen(), &bench.state.page), (&Screen::Groups, &None));
}

#[test]
fn the_copied_plan_is_the_one_on_screen() {
    let mut bench = Bench::new((120, 40));
    bench.open("billing");
    assert!(bench.text().contains("y copy the plan"), "that is what Do says: {}", bench.text());
    bench.go(":assignor roundrobin\n");
    assert!(bench.text().contains("y copy the setting"), "{}", bench.text());
    bench.go(":assignor lag-balanced\n");
    assert!(bench.lines().iter().any(|line| line.contains("pay-7f3") && line.contains("→ pay-f00")));
    assert!(bench.text().contains("1 move; catches up in 9m to 30m"));
    let [Effect::Copy(properties)] = &bench.press("y")[..] else { panic!("{}", bench.text()) };
    assert!(properties.starts_with("# A plan for group billing: 1 move, drain time 9m to 30m."), "{properties}");
    let lines: Vec<&str> = properties.lines().collect();
    let member = lines.iter().position(|line| line.contains(".member=pay-f00")).expect(properties);
    assert!(lines[member + 1].ends_with(".partitions=payments-0"), "{properties}");
}

#[test]
fn a_plan_that_no_setting_applies_is_not_copied() {
    let mut bench = Bench::new((120, 40));
    bench.open("billing").press("a");
    assert!(!bench.text().contains("copy the plan"), "{}", bench.text());
    assert!(
        !bench.press("y").iter().any(|effect| matches!(effect, Effect::Copy(text) if text.contains("lagtop.plan")))
    );
}

#[test]
fn the_list_answers_a_question_about_the_selected_group() {
    let mut bench = Bench::new((120, 40));
    for title in ["Load with roundrobin", "Load with lag-based"] {
        bench.press("a");
        assert!(bench.text().contains(title), "{}", bench.text());
    }
    bench.press("jk");
    assert!(bench.text().contains("Load if lag-balanced"), "another group ends it: {}", bench.text());
}

#[test]
fn rebalances_open_with_a_count_by_cause_and_a_lane_for_each_member() {
    let mut bench = Bench::with(fixtures::coordinator_log::view(), (120, 40));
    bench.open("billing").press("e");
    let (_, causes) = bench.find("6 rebalances:  pay-7f3 probably took too long between polls");
    let lanes = bench.lines().into_iter().skip(causes.into()).filter(|line| line.contains('━'));
    let departures: Vec<_> = lanes.map(|lane| (lane[..7].to_owned(), lane.matches('✕').count())).collect();
    assert_eq!(
        departures,
        [("pay-7f3", 3), ("pay-8aa", 0), ("pay-9c1", 0)].map(|(name, left)| (name.to_owned(), left))
    );
}

#[test]
fn during_an_outage_the_header_counts_the_groups_as_they_were() {
    let path = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/recordings/shared-causes/only-broker-restarts.lagtop");
    let mut stream = crate::input::recording::Stream::open(std::fs::File::open(path).unwrap()).unwrap();
    let mut monitor = crate::diagnosis::monitor::Monitor::default();
    let is_out = |view: &View| view.groups.len() == 7 && view.groups.iter().all(|group| group.totals.stale > 0);
    while !is_out(&monitor.view()) {
        monitor.fold(stream.next_frame().unwrap().expect("an outage"));
    }
    let bench = Bench::with(monitor.view(), (120, 40));
    assert!(bench.text().contains("was: 7 ok"), "{}", bench.text());
}

#[test]
fn the_topic_hash_tab_says_what_would_change_it() {
    let mut bench = Bench::with(incident::metadata_view(), (120, 40));
    bench.open("orders-enrich").press("m");
    assert!(bench.find("What would change it").1 < bench.find("More partitions for orders").1);
    assert!(!bench.text().contains("0x"), "hexadecimal belongs in the details: {}", bench.text());
}

#[test]
fn the_cursor_of_a_prompt_moves() {
    let mut bench = Bench::new((80, 24));
    bench.press("/biling");
    for key in [Key::Left, Key::Left, Key::Left, Key::Char('l')] {
        bench.key(key);
    }
    assert_eq!((bench.state.filter().text(), bench.state.groups.len()), ("billing", 1));
    let (x, y) = bench.find("/billing");
    assert!(bench.buffer()[(x + 5, y)].modifier.contains(Modifier::REVERSED));
}
