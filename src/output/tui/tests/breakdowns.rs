//! Tests of the screens with all topics, hosts and brokers.

use super::*;
use crate::diagnosis::view::Breakdown;

#[test]
fn screens() {
    for (name, key) in [("topics", "t"), ("hosts", "H"), ("brokers", "b")] {
        for (width, height) in SIZES {
            let mut bench = Bench::new((width, height));
            bench.press(key);
            insta::assert_snapshot!(format!("{name}_{width}x{height}"), bench.text());
        }
    }
}

#[test]
fn a_slice_leads_to_its_groups_and_back() {
    let mut bench = Bench::new((120, 40));
    bench.press("t/pay");
    bench.key(Key::Enter);
    assert_eq!(bench.state.selected_slice().unwrap().name, Name::new("payments"));
    bench.key(Key::Enter);
    assert_eq!((bench.state.screen(), bench.state.groups.len()), (&Screen::Groups, 1));
    assert!(bench.lines()[0].contains("filter: topic=payments (1 shown)"), "{}", bench.lines()[0]);
    bench.key(Key::Enter);
    assert_eq!(*bench.state.screen(), Screen::Group(Name::new("billing")));
    bench.key(Key::Esc);
    bench.key(Key::Esc);
    assert_eq!(*bench.state.screen(), Screen::By(Breakdown::Topics));
    bench.press("H/10.0.3.17");
    bench.key(Key::Enter);
    bench.key(Key::Enter);
    assert_eq!(bench.state.groups.selected().unwrap().0, Name::new("billing"));
    bench.key(Key::Esc);
    bench.press("b");
    assert!(bench.text().contains("kafka-1:9092"), "{}", bench.text());
    bench.press("1");
    assert_eq!((bench.state.groups.len(), bench.state.screens.len()), (10, 0));
}

#[test]
fn the_groups_of_a_slice_are_polled() {
    let mut bench = Bench::new((120, 40));
    let effects = bench.press("t/payments");
    let [.., Effect::Order(Order::OnScreen(Some(names)))] = effects.as_slice() else { panic!("{effects:?}") };
    assert_eq!(*names, [Name::new("billing")]);
}

#[test]
fn no_filter_of_a_slice_outlasts_it() {
    let mut bench = Bench::new((120, 40));
    let all = bench.state.groups.len();
    bench.press("t");
    bench.key(Key::Enter);
    // Only the groups in trouble.
    bench.press("!");
    bench.key(Key::Esc);
    bench.key(Key::Esc);
    assert_eq!((bench.state.screen(), bench.state.groups.len()), (&Screen::Groups, all));
}

#[test]
fn a_broker_that_is_down_comes_first_and_warns_if_it_stops_no_group() {
    let mut bench = Bench::with(incident::metadata_view(), (120, 40));
    let banner = bench.find("WARNING Broker 3 is down");
    assert_eq!(Some(bench.buffer()[banner].fg), bench.state.look.style(Role::Warn).fg);
    bench.press("b");
    let lines = bench.lines();
    let states =
        lines.iter().filter_map(|line| line.split(' ').next().filter(|it| ["UP", "SLOW", "DOWN"].contains(it)));
    assert_eq!(states.collect::<Vec<_>>(), ["DOWN", "UP", "UP"], "{}", bench.text());
}
