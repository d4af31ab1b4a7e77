//! The two assignments and the three highlights, on recordings of real clients.

use std::fs::File;
use std::sync::LazyLock;

use super::*;
use crate::diagnosis::monitor::Monitor;
use crate::input::recording::Stream;
use crate::output::look::theme::Role;

fn open(recording: &str) -> Stream {
    let path = format!("{}/tests/data/{recording}.lagtop", env!("CARGO_MANIFEST_DIR"));
    Stream::open(File::open(path).unwrap()).unwrap()
}

/// The dashboard at a time of day in a recording, with the cursor on a group.
pub(super) fn recorded(recording: &str, time: &str, group: &str, size: (u16, u16)) -> Bench {
    let (mut stream, mut monitor) = (open(&format!("recordings/{recording}")), Monitor::default());
    let until = 1000 * time.split(':').fold(0, |sum, part| 60 * sum + part.parse::<i64>().unwrap());
    while monitor.view().wall(monitor.now()).is_none_or(|wall| wall.0 % 86_400_000 < until) {
        monitor.fold(stream.next_frame().unwrap().unwrap());
    }
    let mut bench = Bench::with(monitor.view(), size);
    bench.select(group);
    bench
}

/// The same for the recording with real names, which is long and therefore read only once.
pub(super) fn with_real_names(group: &str, size: (u16, u16)) -> Bench {
    static VIEW: LazyLock<View> =
        LazyLock::new(|| recorded("many-groups/real-names", "05:12:35", "", (80, 24)).state.view);
    let mut bench = Bench::with(VIEW.clone(), size);
    bench.select(group);
    bench
}

#[test]
fn a_critical_row_says_that_its_cause_is_unknown() {
    // lagtop was started after all members of audit had slowed down.
    let (mut stream, mut monitor) = (open("released/d4495af4"), Monitor::default());
    while let Some(frame) = stream.next_frame().unwrap() {
        monitor.fold(frame);
    }
    let bench = Bench::with(monitor.view(), (80, 24));
    let rows: Vec<_> = bench.screen().into_iter().filter(|line| line.contains("cause unknown")).collect();
    assert!(matches!(&rows[..], [row] if row.contains("audit")), "{}", bench.text());
}

#[test]
fn a_critical_row_shows_its_deadline_beside_its_cause_at_every_size() {
    let mut bench = recorded("offsets/retention-deadlines", "18:32:30", "load-wave", (80, 24));
    for (width, height) in [(80, 24), (100, 30), (120, 36), (200, 50)] {
        bench.act(Action::Resize(width, height));
        let row = bench.line_with(" load-wave  ");
        let notes = ["retention, loss in 1m", "retention, may lose records in 1m"];
        assert!(notes.iter().any(|words| row.contains(words)), "{}", bench.text());
    }
}

impl Bench {
    pub(super) fn select(&mut self, group: &str) {
        self.state.groups.select_key(&Name::new(group));
        self.later(0);
    }

    #[track_caller]
    pub(super) fn assert_shows(&self, texts: &[&str]) {
        let screen = self.screen().join("\n");
        for text in texts {
            assert!(screen.contains(text), "{text:?} is missing:\n{screen}");
        }
    }

    fn is_highlighted(&self, words: &str) -> bool {
        self.assert_shows(&[words]);
        let mut lines = (0..).zip(self.screen());
        let at = lines.find_map(|(y, line)| Some((text::width(&line[..line.find(words)?]) as u16, y)));
        Some(self.buffer()[at.unwrap()].fg) == self.state.look.style(Role::Highlight).fg
    }

    fn copy(&mut self) -> String {
        let copied = |effect| if let Effect::Copy(text) = effect { Some(text) } else { None };
        self.press("y").into_iter().find_map(copied).unwrap()
    }
}

#[test]
fn the_list_draws_the_plan_beside_another_step_and_a_and_y_follow_the_options() {
    let mut bench = recorded("assignment/new-group-backlog", "12:11:50", "billing", (80, 24));
    bench.assert_shows(&["Switch to the roundrobin", "Lag now: range", "Lag if lag-balanced", "▶ roundrobin", "3 4 5"]);
    assert!(
        bench.line_with("3 4 5").trim_end().ends_with("3 4 5  p0"),
        "it keeps three and gets one: {}",
        bench.text()
    );
    bench.assert_shows(&["Recommended", "roundrobin", "needs only a setting", "Press a to draw that"]);
    assert!(!bench.text().contains("0%"));
    assert!(bench.copy().to_lowercase().contains("roundrobin"));
    bench.press("a");
    bench.assert_shows(&["Lag with roundrobin", "▶ roundrobin"]);
    bench.press("a");
    bench.assert_shows(&["Lag if lag-balanced", "▶ lag-balanced"]);
    assert!(bench.copy().contains("lagtop.plan."));
    bench.press("a");
    bench.assert_shows(&["Lag with 4 more members", "▶ 6 members"]);
    bench.select("modern");
    bench.state.look = Look::plain();
    bench.assert_shows(&[
        "Lag if lag-balanced",
        "> 6 members",
        "not possible: the broker assigns",
        "cannot use the plan",
    ]);
}

#[test]
fn highlights_have_their_colour_and_are_found_by_tab_and_by_the_filter() {
    let mut bench = recorded("assignment/python-skew", "11:31:40", "click-app", (120, 36));
    bench.assert_shows(&["REBAL/h", "Load if lag-balanced", "not possible with librdkafka"]);
    for words in ["1 idle member", "15 rebalances", "3 hash changed", "1 idle,", "hash changed 1"] {
        assert!(bench.is_highlighted(words), "{words}");
    }
    let visited = [Key::Tab, Key::Tab, Key::Tab, Key::Tab, Key::BackTab].map(|key| {
        bench.key(key);
        bench.state.selected_group().unwrap().id.to_string()
    });
    assert_eq!(visited, ["order-new", "flaky", "order-app", "order-new", "order-app"]);
    for (typed, found) in [("uneven", 1), ("hash changed", 3), ("^order-", 2), ("owner:uneven", 0)] {
        bench.press(&format!("/{typed}"));
        assert_eq!(bench.state.groups.len(), found, "{typed}");
        bench.key(Key::Esc);
    }
    bench.act(Action::Resize(80, 24));
    bench.go(":sort skew\n");
    bench.assert_shows(&["SKEW▼", " rebalances"]);
}

#[test]
fn a_narrow_header_keeps_all_three_counts_beside_a_long_name() {
    let mut bench = recorded("assignment/python-skew", "11:31:40", "click-app", (80, 24));
    bench.state.replay = true;
    bench.state.profile = Some(("production-payments-eu-central-1".into(), None));
    bench.key(Key::Enter);
    let text = bench.text();
    let header = text.lines().next().unwrap();
    for words in ["prod", "REPLAY", "1 idle", "15 rebalances", "3 hash changed"] {
        assert!(header.contains(words), "{words}: {header}");
    }
}

#[test]
fn the_first_minutes_of_a_cluster_are_explained() {
    let mut bench = recorded("assignment/python-skew", "11:31:40", "order-app", (160, 50));
    bench.assert_shows(&["new partitions await a metadata refresh"]);
    assert!(bench.is_highlighted("IDLE"));
    bench.select("order-new");
    bench.press("m");
    bench.assert_shows(&[
        "this group and 1 other, but not yet 1 other group",
        "45dceab5f26b7eaf → b3751433a98c2cd2, epoch 5 → 6",
        "6 partitions; replicas",
    ]);
    bench.press("1");
    bench.open("console-consumer-88795").assert_shows(&["commits nothing by default, so its lag cannot be known"]);
    assert!(!bench.text().contains("lag-balanced"));
}

#[test]
fn a_topic_that_was_filled_once_has_no_input() {
    for time in ["12:10:25", "12:10:30", "12:10:40"] {
        let bench = recorded("assignment/new-group-backlog", time, "billing", (80, 24));
        let input = bench.state.selected_group().unwrap().rates.written;
        assert!(input.is_none_or(|rate| rate.per_second < 3.0), "{time}: {input:?}");
    }
}

#[test]
fn a_topic_that_a_pattern_has_dropped_is_named_as_deleted() {
    let mut bench = recorded("offsets/topic-deleted", "11:31:30", "connect-lake-sink", (80, 24));
    bench.press("m");
    bench.assert_shows(&["lake.b was deleted"]);
}

#[test]
fn a_sort_mark_means_that_the_rows_are_in_that_order() {
    let mut bench = Bench::new((160, 50));
    assert!(!bench.open("billing").text().contains("LAG▼"));
    bench.press("sl");
    bench.assert_shows(&["LAG▼"]);
    let group = bench.state.open_group().unwrap();
    let lags = bench.state.members.visible().map(|(_, index, _)| group.members[index].totals.lag);
    assert!(lags.is_sorted_by(|a, b| a >= b));
}

#[test]
fn y_copies_no_plan_while_another_row_is_marked() {
    let mut bench = with_real_names("prod.search.catalog-indexer.v4", (120, 40));
    bench.assert_shows(&["▶ leave it", "if lag-balanced"]);
    assert!(!bench.text().contains("roundrobin  "), "it would move nothing: {}", bench.text());
    assert!(!bench.copy().contains("lagtop.plan."));
    bench.press("a");
    bench.assert_shows(&["▶ lag-balanced"]);
    assert!(bench.copy().contains("lagtop.plan."));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_plan_that_cures_a_part_is_drawn_and_named() {
    let mut bench = recorded("assignment/hot-key", "08:04:00", "order-service", (80, 24));
    bench.assert_shows(&["Load if lag-balanced", "7 moves; all but 1 catch up in 11m", "then spread"]);
    bench.act(Action::Resize(120, 40));
    bench.assert_shows(&["7 moves; all but 1 catch up in 11m", "▶ lag-balanced  all but 1 in 11m"]);
    assert!(bench.copy().contains("orders-41 still grows by 12/s"));
}

#[test]
fn a_late_start_draws_the_past_input_and_says_what_it_waits_for() {
    let mut bench = recorded("paged/paged-describe", "08:09:42", "surge-java", (160, 50));
    bench.assert_shows(&["Input rose", "Measuring: "]);
    bench.key(Key::Enter);
    bench.assert_shows(&["Input, then lag", "input to "]);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_mark_of_a_change_does_not_cover_the_label_of_the_input() {
    let mut bench = recorded("paged/paged-describe", "08:13:35", "surge-java", (160, 50));
    bench.key(Key::Enter);
    let screen = bench.screen();
    let label = screen.iter().position(|line| line.contains("input to 132/s")).expect("the whole label");
    let column_of = |line: &str, text| line.find(text).map(|at| text::width(&line[..at]));
    let (start, mark) = (column_of(&screen[label], "input to").unwrap(), column_of(&screen[label + 1], "◆").unwrap());
    assert!((start..start + "input to 132/s".len()).contains(&mark), "{}", screen.join("\n"));
}
