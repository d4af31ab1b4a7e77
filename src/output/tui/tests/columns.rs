//! Tests of the columns: sorting by their letters or by a click, choosing them, and widths that do not jump.

use super::*;
use crate::output::tui::state::columns::Table;

/// The ids of the groups on screen.
fn ids(bench: &Bench) -> Vec<String> {
    bench.state.groups.visible().map(|(id, _, _)| id.to_string()).collect()
}

#[test]
fn a_column_is_sorted_by_the_letter_in_its_title() {
    let mut bench = Bench::new((120, 40));
    assert_eq!(ids(&bench)[0], "billing", "the worst first");
    assert!(bench.text().contains("VERDICT▼"));
    bench.press("s");
    let (x, y) = bench.find("bEHIND");
    assert!(bench.buffer()[(x, y)].modifier.contains(Modifier::UNDERLINED), "{}", bench.text());
    assert!(bench.lines()[39].contains("press the marked letter"));
    bench.press("g");
    assert!(bench.text().contains("GROUP▲") && ids(&bench)[0].starts_with("aaa"), "{}", bench.text());
    assert!(bench.lines()[0].contains("by group ▲"), "{}", bench.lines()[0]);
    bench.press("sg");
    assert!(bench.text().contains("GROUP▼") && ids(&bench)[0] == "secret-sauce", "the same letter turns it around");
    bench.press("S");
    assert!(bench.text().contains("GROUP▲"));
    bench.press("s~");
    assert!(bench.text().contains("no column has the letter ~"), "{}", bench.text());
    bench.press("slsl");
    let order = ids(&bench);
    assert_eq!(order[0], "audit", "least lag first");
    assert!(order[8..].contains(&"mirror".to_owned()), "unknown figures stay last: {order:?}");
}

#[test]
fn arrows_go_through_the_columns() {
    let mut bench = Bench::new((120, 30));
    bench.press("s");
    bench.key(Key::Right);
    assert!(bench.lines()[0].contains("by since"), "{}", bench.lines()[0]);
    bench.press("s");
    assert!(bench.lines()[0].contains("by group"));
    bench.key(Key::Left);
    bench.key(Key::Left);
    assert!(bench.text().contains("vERDICT▼") && !bench.lines()[0].contains(" by "), "{}", bench.text());
    bench.key(Key::Enter);
    assert!(!bench.state.columns.choosing);
}

#[test]
fn every_table_is_sorted_by_every_column() {
    for keys in ["", "t", "H", "b", "3", "e", "E", "\n", "\n\t"] {
        let mut bench = Bench::with(fixtures::coordinator_log::view(), (200, 50));
        bench.go(keys);
        let rows = bench.state.focused_list().shown();
        bench.press("s");
        for _ in 0..20 {
            bench.key(Key::Right);
            bench.press("S");
            bench.buffer();
            assert_eq!(bench.state.focused_list().shown(), rows);
        }
    }
}

#[test]
fn a_click_on_a_title_sorts() {
    let mut bench = Bench::new((160, 30));
    let (column, row) = bench.find("GROUP");
    let click = |bench: &mut Bench| bench.act(Action::Mouse(Mouse::Click { column, row }));
    click(&mut bench);
    assert!(bench.text().contains("GROUP▲"));
    click(&mut bench);
    assert!(bench.text().contains("GROUP▼"));
    bench.press("S");
    bench.open("billing");
    let (column, row) = bench.find("MEMBER");
    bench.act(Action::Mouse(Mouse::Click { column, row }));
    assert!(bench.text().contains("MEMBER▲"), "{}", bench.text());
    let (column, row) = bench.find("BEHIND");
    bench.act(Action::Mouse(Mouse::Click { column, row }));
    assert!(bench.text().contains("BEHIND▼"), "{}", bench.text());
}

#[test]
fn columns_that_do_not_fit_are_one_key_away() {
    let mut bench = Bench::new((80, 24));
    assert!(!bench.text().contains("STATE") && bench.text().contains("more columns (press .)"), "{}", bench.text());
    let mut seen = bench.text();
    for _ in 0..7 {
        bench.press(".");
        assert!(bench.text().contains("GROUP") && bench.text().contains("billing"));
        seen.push_str(&bench.text());
    }
    for title in ["STATE", "TYPE", "IN/s", "SINCE", "ASSIGNOR"] {
        assert!(seen.contains(title), "{title}: {seen}");
    }
    bench.press(",,,,,,,");
    assert!(bench.text().contains("LAG"));
}

#[test]
fn the_palette_chooses_columns_while_lagtop_runs() {
    let mut bench = Bench::new((120, 30));
    let head = |bench: &Bench| bench.lines()[usize::from(bench.find("GROUP").1)].clone();
    bench.press(":columns group lag state");
    bench.key(Key::Enter);
    let titles: Vec<String> = head(&bench).split_whitespace().map(str::to_owned).collect();
    assert_eq!(titles, ["GROUP", "LAG", "STATE"]);
    bench.press(":columns lagg");
    bench.key(Key::Enter);
    assert!(bench.text().contains("did you mean lag?"), "{}", bench.text());
    bench.press(":columns");
    bench.key(Key::Enter);
    assert_eq!(bench.state.columns.of(Table::Groups), None);
    bench.press(":hide behind");
    bench.key(Key::Enter);
    assert!(!head(&bench).contains("BEHIND") && head(&bench).contains("VERDICT"));
    bench.press(":sort idle");
    bench.key(Key::Enter);
    assert_eq!(ids(&bench)[0], "billing", "it has idle members");
}

#[test]
fn columns_do_not_jump_while_figures_change() {
    let mut bench = Bench::new((120, 30));
    let place = |bench: &Bench| bench.find("BEHIND").0;
    let before = place(&bench);
    let mut view = incident::view();
    view.groups.retain(|group| !group.id.raw().starts_with("aaa"));
    bench.later(2000);
    bench.act(Action::View(Box::new(view)));
    assert_eq!(place(&bench), before, "the longest names are gone: {}", bench.text());
    bench.press("/billing");
    bench.key(Key::Enter);
    assert!(place(&bench) < before, "other rows: {}", bench.text());
}
