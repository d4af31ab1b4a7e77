//! The overview of several clusters, and the owners of groups.

use std::sync::Arc;

use super::*;
use crate::diagnosis::evidence::limits::rule_book::Ownership;
use crate::output::tui::screens::clusters::draw;
use crate::output::tui::state::clusters::Clusters;
use crate::output::tui::update::clusters::update_all;

/// A healthy cluster, one that refuses the login, and one in trouble.
pub(super) fn clusters(size: (u16, u16)) -> Clusters {
    let mut healthy = incident::view();
    healthy.groups.retain(|group| group.id.raw() == "audit");
    let refused = View { feed: Feed::Failed { cause: Name::new("the password is wrong") }, ..View::default() };
    let state = |(name, view)| State { profile: Some((Name::new(name), None)), ..Bench::with(view, size).state };
    let states = [("prod-ap", healthy), ("prod-sa", refused), ("prod-us", incident::view())].map(state);
    Clusters::new(states.into(), Some(Name::new("prod-*")))
}

fn text(clusters: &Clusters) -> String {
    let (width, height) = clusters.state().size;
    let mut buffer = Buffer::empty(Rect::new(0, 0, width, height));
    draw(clusters, &mut buffer);
    picture::plain(&buffer)
}

fn press(clusters: &mut Clusters, keys: &[Key]) -> Vec<Effect> {
    let effects = keys.iter().flat_map(|key| update_all(clusters, Action::Key(*key), Duration::from_secs(1)));
    effects.map(|(_, effect)| effect).collect()
}

#[test]
fn the_worst_is_first_and_an_unread_cluster_is_not_fine() {
    for (width, height) in SIZES {
        insta::assert_snapshot!(format!("overview_{width}x{height}"), text(&clusters((width, height))));
    }
    let mut all = clusters((120, 24));
    assert_eq!(all.order(), [2, 1, 0]);
    update_all(&mut all, Action::Tick, Duration::from_secs(60));
    let text = text(&all);
    assert!(text.lines().any(|row| row.contains("prod-ap") && row.contains("?  STALE no data")), "{text}");
}

#[test]
fn enter_opens_a_cluster_and_esc_returns_without_leaving_it_paused() {
    let mut all = clusters((80, 24));
    press(&mut all, &[Key::Enter, Key::Enter, Key::Char('p')]);
    assert!(text(&all).contains("[Assignment]") && text(&all).contains(" prod-us "), "{}", text(&all));
    assert!(!press(&mut all, &[Key::Esc, Key::Char('q')]).contains(&Effect::Quit));
    assert!(text(&all).contains("3 clusters") && !all.state().paused, "{}", text(&all));
    press(&mut all, &[Key::Down, Key::Down, Key::Down, Key::Enter]);
    assert!(text(&all).contains(" prod-ap ") && text(&all).contains("Esc all clusters"), "{}", text(&all));
    assert_eq!(press(&mut all, &[Key::Esc, Key::Esc, Key::Char('q')]).last(), Some(&Effect::Quit));
}

#[test]
fn no_size_key_or_click_breaks_the_overview() {
    for size in [(0, 0), (19, 4), (20, 5), (300, 3), (21, 40), (80, 24)] {
        let mut all = clusters(size);
        let keys = BINDINGS.iter().flat_map(|binding| binding.keys).map(|key| Action::Key(*key));
        for action in keys.chain((0..8).map(|row| Action::Mouse(Mouse::Click { column: 5, row }))) {
            all.is_open = false;
            update_all(&mut all, action, Duration::ZERO);
            assert!(text(&all).lines().all(|line| text::width(line) <= usize::from(size.0)));
        }
    }
}

#[test]
fn owners_can_be_filtered_and_added_up() {
    let mut view = incident::view();
    for group in view.groups.iter_mut().filter(|group| ["billing", "audit"].contains(&group.id.raw())) {
        Arc::make_mut(group).ownership =
            Some(Arc::new(Ownership { owner: Some(Name::new("pay team")), runbook: None }));
    }
    let mut bench = Bench::with(view, (120, 40));
    assert!(bench.text().contains("owner pay team, +1 no commit"), "{}", bench.text());
    assert!(picture::for_channel(&bench.state, &bench.buffer()).contains("LAGGING (critical); owner pay team"));
    bench.go("/owner:pay\n");
    assert_eq!(bench.state.groups.len(), 2);
    bench.key(Key::Esc);
    bench.press("HH");
    assert!(bench.text().contains("pay team: 2 groups") && bench.text().contains("OWNER"), "{}", bench.text());
    for (keys, groups) in [("\n", 2), ("j\n", 8)] {
        bench.go(keys);
        assert_eq!((bench.state.screen(), bench.state.groups.len()), (&Screen::Groups, groups), "{}", bench.text());
        bench.key(Key::Esc);
    }
    bench.press("H");
    assert!(bench.text().contains("Hosts (H again: owners)"), "{}", bench.text());
}
