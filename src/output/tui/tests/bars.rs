//! The picture of the two assignments: blocks, the legend, names and titles.

use std::collections::BTreeSet;

use ratatui::style::Color;

use super::mission::with_real_names;
use super::*;
use crate::diagnosis::plan::AssignmentSide;
use crate::diagnosis::rank::{Severity, Verdict};

/// The columns of the marks of 100 % in each row of the members.
fn marks(bench: &Bench) -> BTreeSet<Vec<usize>> {
    let head = usize::from(bench.find("MEMBER ").1);
    let rows = bench.lines().into_iter().skip(head + 1).take(bench.state.members.visible().count());
    rows.map(|row| row.chars().enumerate().filter(|(_, sign)| *sign == '┃').map(|(x, _)| x).collect()).collect()
}

#[test]
fn several_topics_have_a_legend_and_the_right_half_has_names_where_there_is_room() {
    let mut bench = with_real_names("prod.payments.ledger-writer.v2", (140, 40));
    let legend =
        "Topics: a = prod.payments.chargebacks.v1, b = prod.payments.refunds.v1, c = prod.payments.transactions.v1";
    assert!(bench.lines().iter().any(|line| line == legend), "{}", bench.text());
    let names = |bench: &Bench| bench.lines()[usize::from(bench.find("MEMBER ").1) + 1].matches("#7846").count();
    assert_eq!((names(&bench), marks(&bench).len()), (2, 1), "{}", bench.text());
    bench.assert_shows(&["CURRENT PARTITIONS", "PLANNED PARTITIONS", "* moved"]);
    bench.act(Action::Resize(80, 24));
    bench.assert_shows(&["a = …chargebacks.v1, b = …refunds.v1, c = …transactions.v1", "PLANNED", "* moved"]);
    assert_eq!((names(&bench), marks(&bench).len()), (1, 1), "{}", bench.text());
}

#[test]
fn in_colour_a_partition_is_a_block_also_in_the_selected_row() {
    let mut bench = Bench::new((120, 40));
    bench.state.look.theme = Theme::load("default", Depth::True).unwrap().on_background([0; 3]);
    bench.open("billing");
    assert!(!bench.text().contains("Topics: "), "it has one topic");
    let (y, buffer) = (bench.find("MEMBER ").1 + 1, bench.buffer());
    let row = &bench.lines()[usize::from(y)];
    assert!(buffer[(1, y)].symbol() == "▌" && row.contains('*') && !row.contains(['[', '━']), "{row}");
    let backgrounds: Vec<Color> = (0..120).map(|x| buffer[(x, y)].bg).collect();
    let shades = bench.state.look.blocks(Role::Critical).unwrap().shades;
    assert!(shades.iter().any(|shade| backgrounds.contains(&shade.bg.unwrap())), "{backgrounds:?}");
    bench.state.look.charset = Charset::Ascii;
    assert!(bench.lines()[usize::from(y)].contains("*="), "{}", bench.text());
}

/// The cells and the true value of each bar in both halves.
fn drawn_bars(bench: &Bench) -> Vec<(f64, f64)> {
    let (state, buffer, lines) = (&bench.state, bench.buffer(), bench.lines());
    let Some(group) = state.selected_group().filter(|group| state.drawn_plan(group).is_some()) else {
        return Vec::new();
    };
    let shades = [Role::Text, Role::Ok, Role::Warn, Role::Critical].map(|role| state.look.blocks(role).unwrap().shades);
    let (chart, head) = (group.bar_chart(true), bench.find("MEMBER ").1);
    let Some(divider) = lines[usize::from(head)]
        .contains("PLANNED")
        .then(|| (1..state.size.0).find(|x| buffer[(*x, head)].symbol() == "│"))
        .flatten()
    else {
        return Vec::new();
    };
    let mut bars = Vec::new();
    for (y, (_, member, _)) in (head + 1..).zip(state.members.visible()) {
        for (side, columns) in [(AssignmentSide::Current, 0..divider), (AssignmentSide::Planned, divider..state.size.0)]
        {
            let cells = columns.filter(|x| shades.iter().flatten().any(|shade| shade.bg == Some(buffer[(*x, y)].bg)));
            bars.push((
                cells.count() as f64,
                chart.member_load_or_lag(member, side).abs().min(chart.value_at_full_width()),
            ));
        }
    }
    bars
}

#[test]
fn at_every_size_one_scale_fits_all_bars_of_both_halves() {
    let (mut random, mut checked) = (fastrand::Rng::with_seed(112), 0);
    for view in [with_real_names("prod.payments.ledger-writer.v2", (80, 24)).state.view, incident::view()] {
        for group in &view.groups {
            let mut bench = Bench::with(view.clone(), (80, 24));
            bench.state.look.theme = Theme::load("default", Depth::True).unwrap();
            bench.state.groups.select_key(&group.id);
            bench.key(Key::Enter);
            for _ in 0..6 {
                bench.act(Action::Resize(random.u16(80..220), random.u16(24..60)));
                let bars = drawn_bars(&bench);
                let least = bars.iter().map(|(cells, value)| (cells - 1.0) / value).fold(0.0, f64::max);
                let most = bars.iter().map(|(cells, value)| (cells + 1.0) / value).fold(f64::MAX, f64::min);
                assert!(least <= most, "{bars:?}\n{}", bench.text());
                checked += bars.iter().filter(|(cells, _)| *cells > 1.0).count();
            }
        }
    }
    assert!(checked > 200, "{checked}");
}

#[test]
fn only_the_stuck_partition_is_red_in_both_halves() {
    let view = with_real_names("prod.payments.ledger-writer.v2", (80, 24)).state.view;
    let group = view.groups.iter().find(|group| group.judgement.verdict == Verdict::Stalled).unwrap().unpacked();
    let stuck =
        group.partitions.iter().filter(|row| row.judgement.verdict == Verdict::Stalled).map(|row| row.partition);
    let stuck: Vec<i32> = stuck.collect();
    for side in [AssignmentSide::Current, AssignmentSide::Planned] {
        let segments = (0..group.members.len()).flat_map(|member| group.bar_chart(true).segments(member, side));
        let red: Vec<i32> = segments.filter(|it| it.severity == Severity::Critical).map(|it| it.partition).collect();
        assert_eq!(red, stuck);
    }
}
