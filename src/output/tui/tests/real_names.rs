//! Screens with long names that differ little, default client ids, and a large group.

use std::collections::BTreeSet;
use std::sync::{Arc, LazyLock};

use super::*;

const LARGE: &str = "prod.payments.ledger-writer.v2";

/// One group has a storm and a new hash.
static VIEW: LazyLock<View> = LazyLock::new(|| {
    let mut view = incident::real_names();
    let changed = incident::metadata_view().group(&Name::new("orders-enrich")).cloned().unwrap();
    let group = Arc::make_mut(view.groups.iter_mut().find(|group| group.id.raw().contains("fraud")).unwrap());
    (group.metadata, group.stored_hash) = (Arc::clone(&changed.metadata), changed.stored_hash);
    group.rebalances.frequency.storm = Some(6);
    view
});

pub(super) fn bench(size: (u16, u16)) -> Bench {
    Bench::with(VIEW.clone(), size)
}

#[test]
fn screens() {
    for (width, height) in [(80, 24), (120, 40), (160, 50)] {
        let mut bench = bench((width, height));
        insta::assert_snapshot!(format!("groups_{width}x{height}"), bench.text());
        insta::assert_snapshot!(format!("group_{width}x{height}"), bench.open(LARGE).text());
    }
}

#[test]
fn names_come_before_optional_columns_and_never_look_alike() {
    for width in (30..=160).step_by(5) {
        let bench = bench((width, 24));
        let (lines, (x, _)) = (bench.screen(), bench.find("GROUP"));
        let name = |line: &String| line.chars().skip(x.into()).take_while(|c| *c != ' ').collect::<String>();
        let names: BTreeSet<String> = lines[4..10].iter().map(name).collect();
        assert_eq!(names.len(), 6, "{}", bench.text());
        let is_whole = VIEW.groups.iter().all(|group| names.contains(group.id.raw()));
        assert!(is_whole || !lines[3].contains("SINCE"), "{}", bench.text());
    }
}

#[test]
fn at_120_columns_the_list_has_drain_times_beside_the_highlights() {
    bench((120, 36)).assert_shows(&[
        "REBAL/h",
        "audit-archiver-eu-west-1.v1",
        "DRAINS",
        "BALANCE BY LAG",
        "6 rebalances, hash changed",
    ]);
}

#[test]
fn a_critical_row_shows_its_cause_beside_a_highlight() {
    let mut view = VIEW.clone();
    let changed = incident::metadata_view().group(&Name::new("orders-enrich")).cloned().unwrap();
    let group = Arc::make_mut(view.groups.iter_mut().find(|group| group.id.raw() == LARGE).unwrap());
    (group.metadata, group.stored_hash) = (Arc::clone(&changed.metadata), changed.stored_hash);
    for size in [(80, 24), (120, 36), (160, 48)] {
        let bench = Bench::with(view.clone(), size);
        let row = bench.lines()[3..12].iter().find(|line| line.contains("ledger-writer.v2")).cloned().unwrap();
        assert!(row.contains("slow member?, hash changed"), "{}", bench.text());
    }
}

#[test]
fn the_three_highlights_show_at_80_columns() {
    let table = bench((80, 24)).lines()[4..10].join("\n");
    assert!(table.contains("3 idle") && table.contains("6 rebalances, hash changed"), "{table}");
}

#[test]
fn one_group_shows_all_three_highlights_at_80_columns() {
    let mut view = VIEW.clone();
    let group = Arc::make_mut(view.groups.iter_mut().find(|group| group.id.raw().contains("fraud")).unwrap());
    group.idle = 2;
    let bench = Bench::with(view, (80, 24));
    let row = bench.line_with("fraud-scoring");
    assert!(row.contains("6 rebalances, 2 idle, hash changed") && row.contains("0.4s"), "{}", bench.text());
    insta::assert_snapshot!("three_highlights_80x24", bench.text());
}

#[test]
fn members_are_called_by_their_hosts_and_topics_come_before_partitions() {
    for size in [(80, 24), (160, 50)] {
        let mut bench = bench(size);
        bench.open(LARGE);
        assert!(bench.text().contains("10.42.1.100#78a7") && !bench.text().contains("consumer-"), "{}", bench.text());
        bench.key(Key::Tab);
        assert!(bench.find("refunds.v1 ").1 < bench.find("PARTITION ").1.max(bench.find("transactions.v1-1").1));
    }
}

#[test]
fn hosts_say_whether_the_trouble_is_on_one() {
    let mut bench = bench((120, 40));
    bench.press("H");
    assert!(
        bench.lines()[2].contains("10.42.1.100") && bench.lines()[2].contains("2 of 2 members"),
        "{}",
        bench.text()
    );
    bench.later(60_000);
    assert!(!bench.text().contains("members in trouble"), "not on old data: {}", bench.text());
}

#[test]
fn the_copy_for_a_channel_has_time_cluster_group_and_summary() {
    let mut bench = bench((40, 10));
    bench.state.profile = Some((Name::new("live-eu"), None));
    bench.open(LARGE);
    let text = picture::for_channel(&bench.state, &bench.buffer());
    let lines: Vec<&str> = text.lines().skip(4).collect();
    assert!(lines[1].starts_with("2023-11-14") && lines[1].ends_with("live-eu  kafka-1.prod:9092"), "{text}");
    assert_eq!(lines[2], "prod.payments.ledger-writer.v2  LAGGING (critical)");
    assert!(lines[3].starts_with("What  "), "{text}");
    assert!(lines[4].starts_with("Why ") && lines[5].starts_with("Do ") && text.contains("MEMBER"), "{text}");
}

#[test]
fn the_help_has_the_main_keys_and_all_verdicts_on_one_screen_and_then_everything() {
    let mut bench = bench((80, 24));
    bench.press("?");
    assert!(bench.lines()[2].contains("All groups") && bench.lines()[20].starts_with("UNKNOWN"), "{}", bench.text());
    assert_eq!(bench.state.page_below, 0);
    bench.press("?");
    bench.assert_shows(&["All keys", "more below"]);
    bench.press("?");
    assert_eq!(bench.state.page, None);
}

#[test]
fn no_worse_group_stays_above_the_edge_after_a_filter() {
    let mut bench = bench((80, 24));
    let names = |bench: &Bench| bench.screen()[4..10].join("\n");
    let all = names(&bench);
    bench.go("/fraud\n");
    bench.key(Key::Esc);
    assert_eq!(names(&bench).replace('▌', " "), all.replace('▌', " "));
}

#[test]
fn both_halves_have_their_titles_and_loads_at_80_columns() {
    let mut bench = super::mission::with_real_names(LARGE, (80, 24));
    bench.key(Key::Enter);
    let (lines, head) = (bench.lines(), usize::from(bench.find("MEMBER").1));
    assert!(lines[head - 1].contains("Load now: range") && lines[head - 1].contains("Load if lag-balanced"));
    let (now, then) = lines[head].split_once('│').unwrap();
    assert!(now.contains("LOAD") && then.contains("LOAD"), "{}", bench.text());
}

#[test]
fn the_cursor_starts_at_the_group_of_the_clients_file() {
    let mut bench = bench((80, 24));
    let selected = |bench: &Bench| bench.state.groups.selected().unwrap().0.clone();
    let (first, rows) = (selected(&bench), bench.state.groups.len());
    let own = bench.state.view.groups.iter().map(|group| group.id.clone()).rfind(|id| *id != first);
    bench.state.start_at.clone_from(&own);
    bench.state.arrange(true);
    assert_eq!((Some(selected(&bench)), bench.state.groups.len()), (own, rows));
}

#[test]
fn since_comes_only_after_the_whole_trend() {
    let titles = |width| bench((width, 24)).line_with("GROUP");
    for titles in (120..=240).step_by(10).map(titles) {
        assert!(!titles.contains("SINCE") || titles.contains("10 MIN        "), "{titles}");
    }
    assert!(titles(240).contains("SINCE"));
}
