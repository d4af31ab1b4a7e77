//! Measures the dashboard with 10,000 groups: drawing a frame, taking a new view, moving the cursor, filtering.

mod facts;

use std::hint::black_box;
use std::time::{Duration, Instant};

use criterion::{Criterion, criterion_group, criterion_main};
use lagtop::internal::diagnosis::{Monitor, View};
use lagtop::internal::model::{Name, Zone};
use lagtop::internal::tui::{Action, Charset, Depth, Key, Look, State, Theme, draw, update};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

const GROUPS: usize = 10_000;
const SIZE: (u16, u16) = (160, 50);

/// Packed groups, as the dashboard has them, after enough polls for rates and trends.
fn view() -> View {
    let mut monitor = Monitor::default().with_packed_groups();
    (0..20).for_each(|number| monitor.fold(facts::poll(number, GROUPS, 3, 3)));
    monitor.view()
}

fn state(view: View) -> Option<State> {
    let theme = Theme::load("default", Depth::Ansi16).ok()?;
    let mut state =
        State::new(Look { theme, charset: Charset::Unicode, zone: Zone::default() }, Name::new("bench"), 2000, SIZE);
    update(&mut state, Action::View(Box::new(view)), Duration::ZERO);
    Some(state)
}

fn benches(criterion: &mut Criterion) {
    let view = view();
    let Some(mut state) = state(view.clone()) else { return };
    let mut buffer = Buffer::empty(Rect { x: 0, y: 0, width: SIZE.0, height: SIZE.1 });
    criterion.bench_function("draw 10k groups", |bencher| {
        bencher.iter(|| {
            buffer.reset();
            draw(black_box(&state), &mut buffer);
        });
    });
    let mut now = Duration::ZERO;
    criterion.bench_function("key and draw 10k groups", |bencher| {
        bencher.iter(|| {
            now += Duration::from_millis(10);
            update(&mut state, Action::Key(Key::Down), now);
            buffer.reset();
            draw(&state, &mut buffer);
        });
    });
    criterion.bench_function("adopt 10k groups", |bencher| {
        bencher.iter(|| {
            now += Duration::from_secs(2);
            update(&mut state, Action::View(Box::new(view.clone())), now)
        });
    });
    // The first letter, which searches all groups. Opening the prompt and leaving it are not measured.
    criterion.bench_function("filter 10k groups", |bencher| {
        bencher.iter_custom(|rounds| {
            let mut took = Duration::ZERO;
            for _ in 0..rounds {
                update(&mut state, Action::Key(Key::Char('/')), now);
                let pressed = Instant::now();
                update(&mut state, Action::Key(Key::Char('7')), now);
                took += pressed.elapsed();
                update(&mut state, Action::Key(Key::Esc), now);
            }
            took
        });
    });
}

criterion_group!(draws, benches);
criterion_main!(draws);
