//! What the eye finds first: the summary, the members, and nothing loud about a healthy group.

use std::sync::Arc;

use super::*;
use crate::diagnosis::evidence::{Direction, PartitionLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::Judgement;
use crate::diagnosis::view::GroupView;

fn changed(id: &str, change: impl FnOnce(&mut GroupView)) -> View {
    let mut view = incident::view();
    change(Arc::make_mut(view.groups.iter_mut().find(|group| group.id.raw() == id).unwrap()));
    view
}

#[test]
fn the_summary_has_its_shape_at_every_usual_size() {
    for size in [(60, 20), (80, 24), (100, 30), (120, 40), (160, 50)] {
        let mut bench = Bench::new(size);
        for _ in ["the groups screen", "the group's own"] {
            let places = ["billing: ", "Why   ", "Do    "].map(|label| bench.find(label));
            assert!(places.is_sorted() && places.iter().all(|(x, _)| *x == 2), "{}", bench.text());
            bench.key(Key::Enter);
        }
    }
}

#[test]
fn only_trouble_has_a_sparkline_in_colour() {
    let view = changed("audit", |group| (group.direction, group.trend) = (Direction::Rising, vec![1, 9, 30]));
    let bench = Bench::with(view, (120, 40));
    let (buffer, (x, _)) = (bench.buffer(), bench.find("10 MIN"));
    let [healthy, lagging] = ["audit", "billing"].map(|group| &buffer[(x, bench.find(group).1)]);
    assert!(healthy.modifier.contains(Modifier::DIM));
    assert_eq!(Some(lagging.fg), bench.state.look.style(Role::Critical).fg);
}

#[test]
fn moves_that_would_not_help_are_shown_only_on_request() {
    let mut bench = Bench::new((120, 40));
    let text = bench.open("audit").text();
    assert!(["would not help", "no backlog", "MOVES", "THEN"].iter().all(|words| !text.contains(words)), "{text}");
    assert!(
        text.contains("no move would help") && !text.contains("lag-balanced"),
        "a sentence replaces the plan: {text}"
    );
    bench.key(Key::Esc);
    assert!(!bench.text().contains("lag-balanced"), "{}", bench.text());
    bench.press("a");
    assert!(bench.text().contains("Lag if lag-balanced"), "{}", bench.text());
}

#[test]
fn lag_in_flight_does_not_reorder_rows() {
    let order = |lag_of: fn(usize) -> u64, in_flight: bool| {
        let view = changed("billing", |group| {
            group.metrics = None;
            group.members.iter_mut().for_each(|member| member.totals.lag = 0);
            let group = &mut group.assessed;
            group.partition_judgements.fill(Judgement {
                verdict: Verdict::Ok,
                severity: Severity::Ok,
                ..Judgement::default()
            });
            for (index, partition) in group.observed.partitions.iter_mut().enumerate() {
                (partition.lag, partition.rates.in_flight) = (PartitionLag::Known(lag_of(index)), in_flight);
                group.members[partition.owner.unwrap()].totals.lag += u128::from(lag_of(index));
            }
        });
        let mut bench = Bench::with(view, (160, 50));
        let state = &bench.open("billing").state;
        let members = state.members.visible().map(|(_, index, _)| index);
        members.chain(state.partitions.visible().map(|(_, index, _)| index)).collect::<Vec<_>>()
    };
    for in_flight in [true, false] {
        assert_eq!(order(|index| index as u64, in_flight) == order(|index| 50 - index as u64, in_flight), in_flight);
    }
}

#[test]
fn no_screen_has_a_riddle() {
    for (size, group) in
        SIZES.into_iter().flat_map(|size| incident::view().groups.into_iter().map(move |group| (size, group)))
    {
        let mut bench = Bench::new(size);
        let text = bench.text() + &bench.open(group.id.raw()).text();
        for riddle in ["max/mean", " cv ", "by moves", " none ", "  known", " 1 moves", "no topic:", "NOW …", "balanc…"]
        {
            assert!(!text.contains(riddle), "{riddle}:\n{text}");
        }
    }
}

#[test]
fn members_and_options_come_first_at_80_by_24() {
    let mut bench = Bench::new((80, 24));
    assert_eq!(bench.open("billing").state.members.visible().count(), 7, "{}", bench.text());
    assert_eq!(bench.text().matches("IDLE").count(), 5, "three now, and two under the plan: {}", bench.text());
    bench.assert_shows(&["1 more unchanged", "▶ lag-balanced"]);
    bench.key(Key::Tab);
    assert!(bench.state.partitions.visible().count() >= 5, "{}", bench.text());
}

#[test]
fn the_details_have_the_rest_of_the_advice_from_every_pane() {
    for keys in ["d", "\nd", "\n\td"] {
        let mut bench = Bench::new((120, 90));
        assert!(
            bench.text().contains("(d has the steps)") && !bench.text().contains("lagtop.plan"),
            "{}",
            bench.text()
        );
        bench.go(keys);
        assert!(bench.text().contains("lagtop.plan.1.member=pay-7f3"), "{}", bench.text());
    }
}

#[test]
fn the_header_names_the_profile_in_its_colour() {
    for width in [40, 80] {
        let mut bench = Bench::new((width, 24));
        bench.state.profile = Some((Name::new("live-eu"), Some(ratatui::style::Color::Rgb(250, 10, 10))));
        let (x, y) = bench.find("live-eu");
        assert_eq!((y, bench.buffer()[(x, y)].fg), (0, ratatui::style::Color::LightRed), "of 16 colours");
    }
}

#[test]
fn selected_topics_hide_only_groups_that_are_known_not_to_read_them() {
    let mut view = incident::view();
    let audit = view.groups.iter_mut().find(|group| group.id.raw() == "audit").unwrap();
    std::sync::Arc::make_mut(audit).partitions.clear();
    let mut bench = Bench::with(view.clone(), (120, 50));
    assert!(bench.text().contains("audit"));
    bench.state.selects_topics = true;
    bench.act(Action::View(Box::new(view)));
    let text = bench.text();
    assert!(!text.contains("audit") && text.contains("billing") && text.contains("secret-sauce"), "{text}");
}

#[test]
fn the_details_begin_with_the_setting_of_the_next_step_and_y_copies_it() {
    let mut bench = Bench::with(fixtures::coordinator_log::view(), (80, 24));
    bench.open("billing");
    bench.key(Key::Esc);
    bench.press("d");
    assert!(bench.find("max.poll.interval.ms=420000").1 < 11, "{}", bench.text());
    assert_eq!(bench.press("y"), [Effect::Copy("max.poll.interval.ms=420000".to_owned())]);
}
