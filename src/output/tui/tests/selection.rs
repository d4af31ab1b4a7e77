//! `:watch` and `:group`.

use super::*;
use crate::model::frame::Order;
use crate::output::tui::Reselection;

/// A dashboard that watches only `reports`.
fn watching_reports() -> Bench {
    let mut view = incident::view();
    view.groups.retain(|group| group.id.raw() == "reports");
    let mut bench = Bench::with(view, (120, 40));
    bench.state.reselection = Some(Reselection::new(vec!["reports".to_owned()], |patterns| !patterns.contains('[')));
    bench
}

/// The patterns that a line of the palette orders.
fn ordered(bench: &mut Bench, line: &str) -> Option<Vec<String>> {
    bench.press(line);
    bench.key(Key::Enter).into_iter().find_map(|effect| match effect {
        Effect::Order(Order::Settings(settings)) => Some(settings.groups),
        _ => None,
    })
}

#[test]
fn the_palette_orders_another_selection() {
    let mut bench = watching_reports();
    assert_eq!(ordered(&mut bench, ":group click-app").unwrap(), ["reports", "click-app"]);
    assert_eq!(ordered(&mut bench, ":watch a*,b").unwrap(), ["a*,b"]);
    assert_eq!(ordered(&mut bench, ":group cart-app").unwrap(), ["a*,b", "cart-app"]);
    assert_eq!(ordered(&mut bench, ":watch a["), None);
}

#[test]
fn an_added_group_opens_when_it_appears_unless_the_user_has_gone_on() {
    for (keys, screen) in [("", Screen::Group("billing".into())), ("j", Screen::Groups)] {
        let mut bench = watching_reports();
        bench.go(":group billing\n");
        bench.act(Action::View(Box::new(bench.state.view.clone())));
        bench.go(keys);
        bench.act(Action::View(Box::new(incident::view())));
        assert_eq!(*bench.state.screen(), screen);
    }
}

#[test]
fn the_cursor_follows_a_group_that_is_opened_by_its_name() {
    for filter in ["", "/billing\n"] {
        let mut bench = Bench::new((120, 40));
        bench.go(&format!("{filter}:group reports\n12"));
        assert_eq!(*bench.state.screen(), Screen::Group("reports".into()), "{filter}");
    }
}
