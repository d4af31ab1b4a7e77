//! Every key must do what the help says, on every screen.

use super::*;

#[test]
fn q_goes_back_and_quits_at_the_top() {
    let mut bench = Bench::new((80, 24));
    bench.open("billing");
    bench.key(Key::Enter);
    assert!(matches!(bench.state.page, Some(Page::Member(..))));
    assert_eq!(bench.press("q"), []);
    assert_eq!(bench.state.page, None);
    bench.press("q");
    assert_eq!(*bench.state.screen(), Screen::Groups);
    assert_eq!(bench.press("q"), [Effect::Quit]);
}

#[test]
fn esc_never_quits() {
    let mut bench = Bench::new((80, 24));
    bench.open("billing");
    for _ in 0..5 {
        for key in [Key::Esc, Key::Backspace, Key::Left] {
            assert!(!bench.key(key).contains(&Effect::Quit));
        }
    }
    assert_eq!(*bench.state.screen(), Screen::Groups);
}

#[test]
fn ctrl_c_closes_the_prompt_first() {
    let mut bench = Bench::new((80, 24));
    bench.press("/bill");
    assert_eq!(bench.state.groups.len(), 1);
    bench.key(Key::Ctrl('c'));
    assert_eq!((bench.state.prompt.is_none(), bench.state.groups.len()), (true, 10));
    assert_eq!(bench.key(Key::Ctrl('c')), [Effect::Quit]);
}

#[test]
fn the_filter_is_live_and_esc_clears_it() {
    let mut bench = Bench::new((120, 24));
    bench.press("/REP");
    assert!(bench.text().contains("No group matches"));
    for _ in 0..3 {
        bench.key(Key::Backspace);
    }
    bench.press("rep");
    assert_eq!(bench.state.groups.len(), 1);
    assert_eq!(bench.lines()[23].split("  ").next(), Some("/rep"));
    bench.key(Key::Enter);
    assert!(bench.lines()[0].contains("filter: rep (1 shown)"), "{}", bench.lines()[0]);
    assert_eq!(bench.press("q"), [Effect::Quit], "q is a key again");
    bench.key(Key::Esc);
    assert_eq!(bench.state.groups.len(), 10);
    let found = |bench: &Bench| bench.state.groups.selected().map(|(group, _)| group.to_string());
    assert_eq!(found(&bench).as_deref(), Some("reports"));
    bench.press("sgsg");
    assert_eq!(found(&bench).as_deref(), Some("reports"), "another order moves the row, not the selection");
    bench.press("/!a");
    assert!(bench.state.groups.len() < 10 && !bench.text().contains("audit"));
    bench.key(Key::Esc);
    assert_eq!(bench.state.groups.len(), 10);
}

#[test]
fn the_filter_finds_more_than_names() {
    let mut bench = Bench::new((120, 30));
    let ids = |bench: &Bench| bench.state.groups.visible().map(|(id, _, _)| id.to_string()).collect::<Vec<_>>();
    for (filter, expected) in [
        ("topic:payments", "billing"),
        ("host:10.0.3.17", "billing"),
        ("lagging clicks", "clicks 组组组"),
        ("verdict:stopped", "reports"),
        ("bill*", "billing"),
    ] {
        bench.press("/");
        bench.press(filter);
        assert_eq!(ids(&bench), [expected], "{filter}");
        bench.key(Key::Esc);
    }
    // The match is marked in the name.
    bench.press("/illi");
    let (x, y) = bench.find("illing");
    let buffer = bench.buffer();
    let marked = |x: u16| buffer[(x, y)].modifier.contains(Modifier::UNDERLINED);
    assert_eq!(
        (-1..5).map(|by| marked(x.saturating_add_signed(by))).collect::<Vec<_>>(),
        [false, true, true, true, true, false]
    );
    assert!(bench.lines()[29].contains("1 found"), "{}", bench.lines()[29]);
}

#[test]
fn only_trouble_is_one_key_and_goes_with_a_filter() {
    let mut bench = Bench::new((120, 30));
    bench.press("!");
    let shown = bench.state.groups.len();
    assert!((1..10).contains(&shown) && !bench.text().contains("audit") && bench.text().contains("billing"));
    assert!(bench.lines()[0].contains("only trouble"), "{}", bench.lines()[0]);
    bench.press("/bill");
    bench.key(Key::Enter);
    assert_eq!(bench.state.groups.len(), 1);
    bench.press("/audit");
    bench.key(Key::Enter);
    assert!(bench.text().contains("No group in trouble matches"), "{}", bench.text());
    bench.key(Key::Esc);
    assert_eq!(bench.state.groups.len(), 10, "Esc shows everything again");
    bench.press("!!");
    assert_eq!(bench.state.groups.len(), 10);
}

#[test]
fn members_and_partitions_have_filters_of_their_own() {
    let mut bench = Bench::new((120, 40));
    bench.open("billing");
    bench.press("/8aa");
    bench.key(Key::Enter);
    assert_eq!((bench.state.members.len(), bench.state.partitions.len()), (1, 6));
    bench.key(Key::Tab);
    bench.press("/no commit");
    bench.key(Key::Enter);
    assert_eq!((bench.state.members.len(), bench.state.partitions.len()), (1, 1));
}

#[test]
fn the_selection_survives_refreshes() {
    let mut bench = Bench::new((120, 30));
    bench.press("jj");
    let selected = bench.state.groups.selected().unwrap().0.clone();
    bench.later(2000);
    let mut view = incident::view();
    view.groups.remove(0);
    bench.act(Action::View(Box::new(view)));
    assert_eq!(bench.state.groups.selected().unwrap().0, selected);
    bench.press("sl");
    assert_eq!(bench.state.groups.selected().unwrap().0, selected);
}

#[test]
fn the_cursor_reaches_every_end() {
    let mut bench = Bench::new((80, 10));
    let index = |bench: &Bench| bench.state.groups.index();
    bench.press("G");
    assert_eq!(index(&bench), 9);
    bench.press("k");
    assert_eq!(index(&bench), 8);
    bench.press("g");
    assert_eq!(index(&bench), 0);
    bench.key(Key::PageDown);
    assert!(index(&bench) > 1);
    bench.key(Key::PageUp);
    bench.key(Key::Up);
    assert_eq!(index(&bench), 0);
    bench.key(Key::End);
    assert_eq!(index(&bench), 9);
    bench.key(Key::Home);
    assert_eq!(index(&bench), 0);
}

#[test]
fn pause_keeps_the_screen_and_takes_the_newest_on_return() {
    let mut bench = Bench::new((120, 24));
    let before = bench.lines()[1..22].join("\n");
    bench.press("p");
    bench.act(Action::View(Box::default()));
    assert!(bench.lines()[0].contains("PAUSED"));
    assert_eq!(bench.lines()[1..22].join("\n"), before);
    bench.press("p");
    assert!(bench.text().contains("Connecting to"));
}

#[test]
fn the_source_is_told_what_is_on_screen() {
    let mut bench = Bench::new((80, 24));
    let effects = bench.open("billing").key(Key::Esc);
    let [Effect::Order(Order::OnScreen(Some(names)))] = effects.as_slice() else { panic!("{effects:?}") };
    assert_eq!((names.len(), bench.state.groups.len()), (5, 10));
    bench.state.groups.select_key(&Name::new("billing"));
    let effects = bench.key(Key::Enter);
    assert_eq!(effects, [Effect::Order(Order::OnScreen(Some(vec![Name::new("billing")])))]);
    assert_eq!(bench.key(Key::Down), []);
}

#[test]
fn keys_give_orders() {
    let mut bench = Bench::new((80, 24));
    assert_eq!(bench.press("r"), [Effect::Order(Order::PollNow)]);
    assert_eq!(bench.press(">"), [Effect::Order(Order::Interval(5000))]);
    assert!(bench.lines()[0].contains("every 5s"));
    assert_eq!(bench.press("<<<<"), [2000, 1000, 500].map(|interval| Effect::Order(Order::Interval(interval))));
    // The first group is advised an assignor, which `y` would copy. The last one has no advice.
    bench.press("G");
    assert_eq!(bench.press("y"), [Effect::Copy("audit".to_owned())]);
    assert_eq!(bench.state.last_copied, "audit");
    assert_eq!(bench.key(Key::Ctrl('l')), [Effect::Repaint]);
    assert_eq!(bench.key(Key::Ctrl('z')), [Effect::Suspend]);
}

#[test]
fn views_have_numbers() {
    let mut bench = Bench::new((80, 24));
    bench.press("3");
    assert_eq!(*bench.state.screen(), Screen::Problems);
    bench.press("2");
    assert_eq!(*bench.state.screen(), Screen::Group(Name::new("billing")));
    bench.key(Key::Tab);
    assert_eq!(bench.state.pane, Pane::Partitions);
    bench.press("1");
    assert_eq!(*bench.state.screen(), Screen::Groups);
}

#[test]
#[ignore = "long: tries every key on every screen"]
fn every_key_works_on_every_screen() {
    let screens: [&[Key]; 13] = [
        &[],
        &[Key::Enter],
        &[Key::Enter, Key::Tab],
        &[Key::Enter, Key::Enter],
        &[Key::Char('3')],
        &[Key::Char('?')],
        &[Key::Char('e')],
        &[Key::Char('E')],
        &[Key::Char('m')],
        &[Key::Char('t')],
        &[Key::Char('t'), Key::Enter],
        &[Key::Char('H')],
        &[Key::Char('b')],
    ];
    for view in [incident::view(), View::default()] {
        for way in screens {
            for key in BINDINGS.iter().flat_map(|binding| binding.keys) {
                let mut bench = Bench::with(view.clone(), (80, 24));
                for step in way {
                    bench.key(*step);
                }
                bench.assert_way_back_after(*key);
            }
        }
    }
}

#[test]
fn a_page_scrolls_and_stops_at_its_end() {
    let mut bench = Bench::new((80, 12));
    bench.press("??");
    let first = bench.text();
    bench.press("j");
    assert_ne!(bench.text(), first);
    bench.press("G");
    let last = bench.text();
    assert!(last.contains("changes nothing"), "{last}");
    bench.press("k");
    assert_ne!(bench.text(), last, "one up from the end");
    bench.press("g");
    assert_eq!(bench.text(), first);
}

#[test]
fn a_group_that_goes_leaves_the_screen_standing() {
    let mut bench = Bench::new((80, 24));
    bench.open("reports");
    let mut view = incident::view();
    view.groups.retain(|group| group.id.raw() != "reports");
    bench.act(Action::View(Box::new(view)));
    assert!(bench.text().contains("The group reports is no longer listed."), "{}", bench.text());
}

#[test]
fn a_key_that_does_nothing_says_so_for_a_second() {
    let mut bench = Bench::new((120, 24));
    bench.press("~");
    assert!(bench.lines()[23].contains("~ does nothing; ? shows the keys"), "{}", bench.text());
    bench.later(1000);
    assert!(bench.lines()[23].contains("? help"));
    bench.press("Ea");
    assert!(bench.lines()[23].contains("a (next assignor) works on the list of groups"), "{}", bench.lines()[23]);
    bench.press("j");
    assert!(bench.lines()[23].contains("? help"), "the next key is news");
}

#[test]
fn what_is_pasted_is_looked_for_and_is_never_keys() {
    let mut bench = Bench::new((120, 24));
    assert!(!bench.act(Action::Paste(" billing\rq".to_owned())).contains(&Effect::Quit));
    assert_eq!((bench.state.groups.len(), bench.state.filter().text()), (1, "billing"));
    bench.act(Action::Paste("-eu".to_owned()));
    assert_eq!(bench.state.filter().text(), "billing-eu");
    bench.key(Key::Esc);
    assert_eq!(bench.state.groups.len(), 10);
    bench.press("?");
    assert_eq!(bench.act(Action::Paste("q".to_owned())), []);
    assert_eq!(bench.state.page, Some(Page::Help));
}

#[test]
fn marked_groups_can_be_shown_alone_and_copied() {
    let mut bench = Bench::new((120, 24));
    let first = bench.state.groups.selected().unwrap().0.clone();
    bench.press("vjv");
    assert_eq!((bench.state.marked.len(), bench.state.groups.len()), (2, 10));
    assert!(bench.text().contains(&format!("+{first}")));
    bench.press("M");
    assert_eq!(bench.state.groups.len(), 2);
    assert!(bench.lines()[0].contains("only marked"));
    let [Effect::Copy(copied)] = &bench.press("y")[..] else { panic!() };
    assert_eq!(copied.lines().count(), 2);
    bench.press("vv");
    assert!(bench.text().contains("No marked group"), "{}", bench.text());
    bench.key(Key::Esc);
    assert_eq!(bench.state.groups.len(), 10);
}

#[test]
fn the_palette_finds_every_command() {
    let mut bench = Bench::new((120, 30));
    bench.press(":group bil");
    assert!(bench.text().contains("group billing"), "{}", bench.text());
    insta::assert_snapshot!("palette", bench.text());
    bench.key(Key::Enter);
    assert_eq!(*bench.state.screen(), Screen::Group(Name::new("billing")));
    bench.press(":assignor range");
    bench.key(Key::Enter);
    assert!(bench.text().contains("range"), "{}", bench.text());
    bench.press(":interval 7s");
    assert_eq!(bench.key(Key::Enter), [Effect::Order(Order::Interval(7000))]);
    bench.press("1:filter topic=payments");
    bench.key(Key::Enter);
    assert_eq!((bench.state.screen(), bench.state.filter().text()), (&Screen::Groups, "topic=payments"));
    bench.press(":nonsense");
    bench.key(Key::Enter);
    assert!(bench.text().contains("no command matches"));
    bench.press(":quit");
    assert_eq!(bench.key(Key::Ctrl('c')), [], "it closes the palette");
    bench.press(":quit");
    assert_eq!(bench.key(Key::Enter), [Effect::Quit]);
}

#[test]
fn the_mouse_selects_and_opens() {
    let mut bench = Bench::new((120, 30));
    let (_, row) = bench.find("reports");
    let click = |bench: &mut Bench| bench.act(Action::Mouse(Mouse::Click { column: 20, row }));
    click(&mut bench);
    assert_eq!(bench.state.groups.selected().unwrap().0, Name::new("reports"));
    bench.later(1000);
    click(&mut bench);
    assert_eq!(*bench.state.screen(), Screen::Groups, "two clicks, not a double one");
    click(&mut bench);
    assert_eq!(*bench.state.screen(), Screen::Group(Name::new("reports")));
    for column in [0, 60, 119] {
        for row in 0..30 {
            bench.act(Action::Mouse(Mouse::Click { column, row }));
            bench.buffer();
        }
    }
}

#[test]
fn help_begins_with_the_keys_of_the_screen() {
    let mut bench = Bench::new((80, 26));
    bench.press("??");
    assert!(bench.lines()[2].contains("All groups") && bench.lines()[24].contains("more below"), "{}", bench.text());
    bench.press("G");
    assert!(!bench.text().contains("more below"));
    bench.key(Key::Esc);
    bench.open("billing");
    bench.press("?");
    assert!(bench.lines()[2].contains("One group"), "{}", bench.text());
}

#[test]
fn own_keys_are_those_of_footer_and_help() {
    let mut bench = Bench::new((120, 24));
    let own = [("filter".to_owned(), vec![Key::Char('f')])];
    bench.state.keymap = Keymap::with(&own.into_iter().collect()).unwrap();
    assert!(bench.lines()[23].contains("f filter"));
    bench.press("fbill");
    assert_eq!(bench.state.groups.len(), 1);
}
