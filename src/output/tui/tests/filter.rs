//! Filter terms that are both a glob and a regular expression.

use super::*;
use crate::diagnosis::monitor::Monitor;
use crate::input::recording::Stream;

fn view() -> View {
    let file = std::fs::File::open(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/filter-names.frames")).unwrap();
    let (mut stream, mut monitor) = (Stream::open(file).unwrap(), Monitor::default());
    while let Some(frame) = stream.next_frame().unwrap() {
        monitor.fold(frame);
    }
    monitor.view()
}

/// The groups that have a row on the screen, in the order of their names.
fn listed(bench: &Bench) -> String {
    let lines = bench.screen();
    let is_listed = |id: &&str| {
        lines
            .iter()
            .take_while(|line| !line.starts_with('╰'))
            .any(|line| line.starts_with('│') && line.split_whitespace().any(|word| word == *id))
    };
    bench.state.view.groups.iter().map(|group| group.id.raw()).filter(is_listed).collect::<Vec<_>>().join(" ")
}

#[test]
fn a_term_is_a_glob_if_that_matches_a_name_and_otherwise_an_expression() {
    for (filter, expected) in [
        ("prod.*", "prod.billing prod.orders"),
        ("group:prod.*", "prod.billing prod.orders"),
        ("!prod.*", "cost$ preprod.billing production-x staging.product-feed test.billing"),
        ("cost$", "cost$"),
        ("^prod", "prod.billing prod.orders production-x"),
        ("group:product.*", "production-x staging.product-feed"),
        ("prod.*|^test", "prod.billing prod.orders test.billing"),
        ("^(test|preprod)\\.billing$", "preprod.billing test.billing"),
    ] {
        let mut bench = Bench::with(view(), (160, 50));
        bench.go(&format!("/{filter}\n"));
        assert_eq!(listed(&bench), expected, "{filter}");
    }
}

#[test]
fn the_meaning_follows_the_groups_that_exist() {
    let all = view();
    let mut others = all.clone();
    others.groups.retain(|group| !group.id.raw().starts_with("prod."));
    let mut bench = Bench::with(others.clone(), (160, 50));
    bench.go("/group:prod.*\n");
    let of_expression = "preprod.billing production-x staging.product-feed";
    assert_eq!(listed(&bench), of_expression);
    for (view, expected) in [(all, "prod.billing prod.orders"), (others, of_expression)] {
        bench.act(Action::View(Box::new(view)));
        assert_eq!(listed(&bench), expected);
    }
}
