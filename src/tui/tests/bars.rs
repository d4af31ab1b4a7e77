//! The picture of the two assignments: blocks, the legend, names and titles.

use std::collections::BTreeSet;

use ratatui::style::Color;

use super::mission::with_real_names;
use super::*;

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
    assert!(buffer[(1, y)].symbol() == "▌" && !row.contains(['[', '*', '━']), "{row}");
    let backgrounds: Vec<Color> = (0..120).map(|x| buffer[(x, y)].bg).collect();
    let blocks = bench.state.look.blocks(Role::Critical).unwrap();
    for shades in [blocks.staying, blocks.moving] {
        assert!(shades.iter().any(|shade| backgrounds.contains(&shade.bg.unwrap())), "{backgrounds:?}");
    }
    bench.state.look.charset = Charset::Ascii;
    assert!(bench.lines()[usize::from(y)].contains("*="), "{}", bench.text());
}
