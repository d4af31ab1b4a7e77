//! The past on screen: it must not be taken for the present, and Esc must lead back.

use std::sync::Arc;

use super::*;
use crate::session::playback::{Answer, Control, Moment, Place, Speed, Timeline};

/// A dashboard that keeps the past, and the view of 50 seconds ago.
fn bench(size: (u16, u16)) -> (Bench, View) {
    let mut bench = Bench::new(size);
    bench.state.travel.possible = true;
    let mut past = incident::view();
    let mut timeline = Timeline::default();
    let now = past.now;
    for back in [50, 40, 30, 20, 10, 0] {
        past.now = now.minus(Duration::from_secs(back));
        timeline.look(&past, Duration::ZERO);
    }
    past.now = now.minus(Duration::from_secs(50));
    bench.act(Action::Past(Answer::Timeline(Arc::new(timeline))));
    (bench, past)
}

fn moment(view: &View) -> Action {
    let moment = Moment { view: view.clone(), whole: true, playing: false, speed: Speed::default(), last: false };
    Action::Past(Answer::Moment(Box::new(moment)))
}

fn step(forward: bool) -> Effect {
    Effect::Travel(Control::Go(Place::Step { forward }))
}

#[test]
fn the_past_says_so_in_word_colour_and_frame() {
    for size in SIZES {
        let (mut bench, past) = bench(size);
        assert!(bench.press("[").contains(&step(false)));
        bench.act(moment(&past));
        let screen = bench.screen();
        assert!(screen[0].contains("PAST") && screen[0].contains("(−50s)"), "{}", screen[0]);
        assert!(bench.buffer()[bench.find("PAST")].modifier.contains(Modifier::REVERSED));
        let frame = bench.find("─");
        assert_eq!(Some(bench.buffer()[frame].fg), bench.state.look.style(Role::Warn).fg, "{}", bench.text());
        // Time stands still, and newer views wait.
        let before = bench.screen();
        bench.later(5000);
        bench.act(Action::View(Box::new(incident::view())));
        assert_eq!(bench.screen(), before);
    }
}

#[test]
fn past_and_replay_screens() {
    for size in [(80, 24), (120, 40)] {
        let (mut bench, past) = bench(size);
        bench.press("[");
        bench.act(moment(&past));
        insta::assert_snapshot!(format!("past_{}x{}", size.0, size.1), bench.text());
    }
    let (mut bench, past) = bench((100, 30));
    (bench.state.replay, bench.state.travel.wanted) = (true, true);
    bench.act(moment(&past));
    bench.open("billing");
    insta::assert_snapshot!("replay", bench.text());
}

#[test]
fn esc_leads_back_to_now() {
    let (mut bench, past) = bench((120, 40));
    // The age of the data goes on.
    let screen = |bench: &Bench| bench.screen()[1..].to_vec();
    let live = screen(&bench);
    bench.press("[");
    bench.act(moment(&past));
    bench.press("?");
    bench.key(Key::Esc);
    assert!(bench.state.is_past(), "Esc closes the page first");
    assert!(bench.key(Key::Esc).contains(&Effect::Travel(Control::Rest)));
    assert_eq!(screen(&bench), live);
    // An answer that comes too late changes nothing.
    bench.act(moment(&past));
    assert_eq!(screen(&bench), live);
}

#[test]
fn every_screen_works_in_the_past() {
    let (mut bench, past) = bench((120, 40));
    bench.press("[");
    bench.act(moment(&past));
    bench.open("billing");
    for keys in ["a", "+", "0", "e", "m", "q", "q", "3", "E", "1"] {
        bench.press(keys);
        assert!(bench.screen()[0].contains("PAST"), "after {keys}");
    }
    assert_eq!(bench.state.view.now, past.now);
}

#[test]
fn keys_play_and_seek() {
    let (mut bench, past) = bench((120, 40));
    assert_eq!(bench.press("]"), [], "this is now");
    bench.press("[");
    bench.act(moment(&past));
    assert_eq!(bench.press("p"), [Effect::Travel(Control::Pause)]);
    assert_eq!(bench.press(">"), [Effect::Travel(Control::Faster(true))]);
    assert_eq!(bench.press("]"), [step(true)]);
    assert_eq!(bench.press("}"), [Effect::Travel(Control::Go(Place::Event { forward: true, group: None }))]);
    bench.open("billing");
    let group = Some(Name::new("billing"));
    assert_eq!(bench.press("{"), [Effect::Travel(Control::Go(Place::Event { forward: false, group }))]);
    bench.press(":at -30s");
    let at = past.now.minus(Duration::from_secs(30));
    assert_eq!(bench.key(Key::Enter), [Effect::Travel(Control::Go(Place::Time(at)))]);
    bench.press(":speed 0.25");
    assert_eq!(bench.key(Key::Enter), [Effect::Travel(Control::Speed(Speed::of(0.25).unwrap()))]);
}

#[test]
fn a_replay_that_is_not_there_yet_does_not_freeze() {
    let mut bench = Bench::new((120, 40));
    (bench.state.replay, bench.state.travel.wanted) = (true, true);
    bench.press("p>");
    assert!(!bench.state.paused);
}

#[test]
fn without_a_past_it_says_how_to_keep_one() {
    let mut bench = Bench::new((120, 40));
    assert_eq!(bench.press("["), []);
    assert!(bench.text().contains("--keep-frames 1h"));
}
