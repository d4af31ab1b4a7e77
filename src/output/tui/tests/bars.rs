//! The picture of the two assignments: meters, the lists beside them, and the row of unchanged members.

use crate::output::wording::plan_effect::shown_plan;
use std::collections::BTreeSet;

use super::mission::with_real_names;
use super::*;
use crate::diagnosis::plan::{AssignmentSide, Holding};
use crate::diagnosis::rank::Verdict;

const LEDGER: &str = "prod.payments.ledger-writer.v2";

/// The rows of the members.
fn member_lines(bench: &Bench) -> Vec<String> {
    let head = usize::from(bench.find("MEMBER ").1);
    bench.lines().into_iter().skip(head + 1).take(bench.state.members.visible().count()).collect()
}

#[test]
fn forty_members_take_a_few_rows_whose_topics_are_words() {
    for size in [(80, 24), (120, 36), (200, 50)] {
        let bench = with_real_names(LEDGER, size);
        bench.assert_shows(&["OWNS", "GETS", "100%"]);
        let lines = member_lines(&bench);
        let marks = |line: &String| line.chars().enumerate().filter(|(_, sign)| *sign == '|').collect::<Vec<_>>();
        assert_eq!(lines.iter().map(marks).collect::<BTreeSet<_>>().len(), 1, "{}", bench.text());
        if size.0 > 80 {
            bench.assert_shows(&["transactions 0", " others ", "unchanged"]);
            assert!(
                lines.len() < 10 && !bench.text().contains("─ Moves") && !bench.text().contains("╭ Moves"),
                "{}",
                bench.text()
            );
        }
    }
}

#[test]
fn the_cursor_unfolds_the_unchanged_members() {
    let mut bench = with_real_names(LEDGER, (120, 36));
    bench.key(Key::Enter);
    bench.assert_shows(&[" others "]);
    bench.key(Key::End);
    assert!(!bench.text().contains(" others "), "{}", bench.text());
}

#[test]
fn a_meter_has_one_colour_which_says_whether_the_member_keeps_up() {
    let mut bench = Bench::new((120, 40));
    bench.state.look.theme = Theme::load("default", Depth::True).unwrap();
    bench.open("billing");
    let (head, buffer) = (bench.find("MEMBER ").1, bench.buffer());
    let colours = |y: u16| {
        let mut all: Vec<_> =
            (0..120).filter(|x| buffer[(*x, y)].symbol() == "■").map(|x| Some(buffer[(x, y)].fg)).collect();
        all.dedup();
        all
    };
    let [red, green] = [Role::Critical, Role::Ok].map(|role| bench.state.look.style(role).fg);
    assert_eq!([colours(head + 1), colours(head + 2)], [vec![red, green], vec![green]], "{}", bench.text());
    bench.state.look.charset = Charset::Ascii;
    assert!(bench.lines()[usize::from(head + 1)].contains("=|="), "{}", bench.text());
}

/// The cells and the true value of each meter in both halves.
fn drawn_meters(bench: &Bench) -> Vec<(f64, f64)> {
    let state = &bench.state;
    let Some(group) = state.selected_group().filter(|group| shown_plan(group).is_some()) else {
        return Vec::new();
    };
    let (chart, mut meters) = (group.bar_chart(true), Vec::new());
    for (line, (_, member, _)) in member_lines(bench).iter().zip(state.members.visible()) {
        if line.contains(" others ") {
            continue;
        }
        let Some((now, then)) = line.split_once("││") else { continue };
        for (side, half) in [(AssignmentSide::Current, now), (AssignmentSide::Planned, then)] {
            if half.contains('▶') {
                continue;
            }
            let value = chart.meter_value(member, side).abs().min(chart.value_at_full_width());
            meters.push((half.matches('■').count() as f64, value));
        }
    }
    meters
}

/// Opens every group at random sizes, and checks that one scale fits all meters. Returns how many it could compare.
fn check_scales(view: &View, random: &mut fastrand::Rng, sizes: usize) -> usize {
    let mut checked = 0;
    for group in &view.groups {
        let mut bench = Bench::with(view.clone(), (80, 24));
        bench.state.groups.select_key(&group.id);
        bench.key(Key::Enter);
        for _ in 0..sizes {
            bench.act(Action::Resize(random.u16(80..220), random.u16(24..60)));
            let meters = drawn_meters(&bench);
            let least = meters.iter().map(|(cells, value)| (cells - 1.0) / value).fold(0.0, f64::max);
            let most = meters.iter().map(|(cells, value)| (cells + 1.0) / value).fold(f64::MAX, f64::min);
            assert!(least <= most, "{meters:?}\n{}", bench.text());
            checked += meters.iter().filter(|(cells, _)| *cells > 1.0).count();
        }
    }
    checked
}

#[test]
fn one_scale_fits_all_meters_of_both_halves() {
    assert!(check_scales(&incident::view(), &mut fastrand::Rng::with_seed(112), 2) > 0);
}

#[test]
#[ignore = "long: draws many sizes"]
fn at_every_size_one_scale_fits_all_meters_of_both_halves() {
    let mut random = fastrand::Rng::with_seed(112);
    let views = [with_real_names(LEDGER, (80, 24)).state.view, incident::view()];
    let checked: usize = views.iter().map(|view| check_scales(view, &mut random, 12)).sum();
    assert!(checked > 200, "{checked}");
}

#[test]
fn each_partition_is_in_one_list_of_each_half_and_only_the_stuck_one_is_late() {
    let view = with_real_names(LEDGER, (80, 24)).state.view;
    let group = view.groups.iter().find(|group| group.judgement.verdict == Verdict::Stalled).unwrap().unpacked();
    let stuck = group.rows().filter(|row| row.judgement.verdict == Verdict::Stalled).map(|row| row.partition);
    let stuck: Vec<i32> = stuck.collect();
    for holdings in [&[Holding::Owns][..], &[Holding::Keeps, Holding::Gets]] {
        let of_member =
            |member| holdings.iter().flat_map(move |holding| group.bar_chart(true).partitions(member, *holding));
        let listed: Vec<_> = (0..group.members.len()).flat_map(of_member).collect();
        assert_eq!(listed.len(), group.partitions.len());
        assert_eq!(listed.iter().filter(|it| it.is_late).map(|it| it.number).collect::<Vec<_>>(), stuck);
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_limit_on_the_moves_changes_the_row_of_the_plan() {
    let mut bench = with_real_names(LEDGER, (120, 40));
    bench.go("\naax");
    let moves = bench.state.question().and_then(|question| question.max_moves).expect("a limit");
    let row = bench.line_with("▶ lag-balanced");
    assert!(moves < 3 && row.contains(&format!(" {moves}  a Java class")), "{}", bench.text());
}
