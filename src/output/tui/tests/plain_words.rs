//! Nothing on a screen needs decoding, and its panels agree.

use std::sync::Arc;

use super::mission::with_real_names;
use super::*;
use crate::diagnosis::evidence::{Direction, Drain, NoDrain};
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::input::source::demo::{Frames, Options};

const LARGE: &str = "prod.payments.ledger-writer.v2";

impl Bench {
    /// The first line that has these words.
    pub(super) fn line_with(&self, words: &str) -> String {
        self.lines().swap_remove(self.find(words).1.into())
    }
}

#[test]
fn real_names_leave_room_for_the_main_figures_and_short_details() {
    let mut bench = with_real_names(LARGE, (120, 40));
    bench.assert_shows(&["DRAINS", "BALANCE BY LAG", "audit-archiver-eu-west-1.v1"]);
    assert!(bench.line_with("fraud-scoring").contains("8 rebalances"), "{}", bench.text());
    assert!(bench.line_with("reconciler.v2").contains("stuck offset, hash changed"), "{}", bench.text());
    let titles = with_real_names(LARGE, (160, 40)).line_with("GROUP");
    assert!(["DRAINS", "MEMBERS", "REBAL/h"].iter().all(|title| titles.contains(title)), "{titles}");

    bench.press("d");
    let lines = usize::from(bench.state.page_rows) + bench.state.page_below;
    bench.act(Action::Resize(120, 120));
    assert!(lines <= 66, "{lines} lines: {}", bench.text());
    for once in ["Uneven load", "Keep the current assignor", "partition.assignment.strategy", "It read only"] {
        assert_eq!(bench.text().matches(once).count(), 1, "{once}: {}", bench.text());
    }
    bench.press("1");
    bench.select("prod.payments.fraud-scoring.v2");
    bench.press("m");
    assert!(bench.text().contains("has no hash") && !bench.text().contains("; hash"), "{}", bench.text());
}

#[test]
fn the_main_figures_never_hide_a_highlight() {
    for width in [120, 125, 130, 140, 160] {
        let bench = real_names::bench((width, 40));
        let row = bench.line_with("fraud-scoring");
        assert!(row.contains("6 rebalances") && row.contains("hash changed"), "{}", bench.text());
    }
}

#[test]
fn changes_have_one_mark_in_the_chart_and_beside_their_times() {
    let bench = with_real_names("prod.search.catalog-indexer.v4", (160, 70));
    assert!(bench.line_with("◆ 05:11").contains("deployment"), "{}", bench.text());
    assert_eq!(bench.text().matches('◆').count(), 2, "{}", bench.text());
}

#[test]
fn a_drain_time_in_do_is_in_the_other_panels_too() {
    let id = "prod.search.catalog-indexer.v4";
    let mut view = with_real_names(id, (120, 40)).state.view;
    let group = Arc::make_mut(view.groups.iter_mut().find(|group| group.id.raw() == id).unwrap());
    group.drains.as_mut().unwrap().group.drain = Drain::None(NoDrain::Uncertain);
    group.direction = Direction::Flat;
    let mut bench = Bench::with(view, (160, 40));
    bench.select(id);
    bench.assert_shows(&["the backlog drains in 12m", "about 12m if the rates hold"]);
    assert!(bench.line_with("catalog-indexer").contains("~12m"), "{}", bench.text());
    let copied = picture::for_channel(&bench.state, &bench.buffer());
    assert!(copied.contains("Outlook  At the current rates, it catches up "), "{copied}");
}

#[test]
fn a_plan_that_would_not_cure_the_cause_promises_no_loads() {
    let mut bench = with_real_names("prod.orders.fulfilment-service.v3", (160, 40));
    bench.key(Key::Enter);
    bench.assert_shows(&["no assignment would cure the cause"]);
    bench.press("a");
    bench.assert_shows(&["would not cure the cause", "Lag if lag-balanced"]);
    let titles = bench.line_with("GETS");
    let (now, then) = titles.split_once("││").unwrap();
    assert!(now.contains("LOAD") && !then.contains("LOAD"), "{}", bench.text());
}

#[test]
fn an_unknown_group_and_one_that_is_not_green_have_a_note() {
    let (started, mut monitor) = (crate::model::Wall(1_700_000_000_000), Monitor::default());
    let mut demo = Frames::new(Options { started, ..Options::default() });
    std::iter::once(Frames::hello(started)).chain(demo.history().flatten()).for_each(|frame| monitor.fold(frame));
    let mut checked = 0;
    for view in [monitor.view(), incident::view(), fixtures::coordinator_log::view()] {
        let mut bench = Bench::with(view, (160, 80));
        bench.go(":columns group notes\n");
        for (row, (_, index, _)) in bench.state.groups.visible().enumerate() {
            let (severity, verdict) = bench.state.view.groups[index].judgement.rank();
            if verdict == Verdict::Unknown || (verdict == Verdict::Ok && severity != Severity::Ok) {
                let (x, y) = bench.find("NOTES");
                assert_ne!(bench.buffer()[(x, y + 1 + row as u16)].symbol(), " ", "row {row}: {}", bench.text());
                checked += 1;
            }
        }
    }
    assert!(checked >= 5, "{checked}");
}

#[test]
fn under_a_topic_a_reader_has_its_lag_in_that_topic() {
    let mut bench = Bench::with(incident::real_names(), (160, 40));
    bench.go("t/refunds\n");
    let lag = |totals| crate::output::wording::verdict::total(totals, &bench.state.look);
    let (topic, group) = (bench.state.selected_slice().unwrap(), bench.state.group(&Name::new(LARGE)).unwrap());
    assert!(topic.groups.len() == 1 && lag(&topic.totals) != lag(&group.totals));
    let row = bench.line_with("ledger-writer");
    assert!(row.contains(&format!(" {} ", lag(&topic.totals))) && !row.contains(&lag(&group.totals)), "{row}");
}
