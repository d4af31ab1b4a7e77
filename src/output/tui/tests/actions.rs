//! The user's own commands, and the member that they are about.

use std::sync::Arc;

use super::*;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::GroupView;
use crate::input::recording::Stream;
use crate::model::frame::Frame;
use crate::model::{FoundBy, HostName};
use crate::output::tui::keymap::action::{Invocation, UserAction};

fn with_action(command: &str) -> Keymap {
    let command: Vec<String> = command.split(' ').map(str::to_owned).collect();
    Keymap::default().with_actions(vec![UserAction::new(Key::Function(2), "logs", &command).unwrap()]).unwrap()
}

/// The details of the first member of a group with several members and partitions. F2 runs `command`.
fn on_member(command: &str, change: impl FnOnce(&mut GroupView)) -> Bench {
    let mut view = incident::view();
    let group = view.groups.iter_mut().find(|group| group.members.len() > 1 && group.partitions.len() > 4).unwrap();
    change(Arc::make_mut(group));
    let page = Page::Member(group.id.clone(), group.members[0].id.clone());
    let mut bench = Bench::with(view, (80, 24));
    bench.state.keymap = with_action(command);
    bench.state.page = Some(page);
    bench
}

fn found(found_by: FoundBy, namespace: Option<&str>) -> impl FnOnce(&mut GroupView) {
    move |group| {
        group.members[0].host = "/10.0.0.9".into();
        group.members[0].host_name =
            Some(HostName { name: "pod".into(), namespace: namespace.map(Name::new), found_by });
    }
}

fn command_of(effects: &[Effect]) -> Option<String> {
    effects.iter().find_map(|effect| if let Effect::Run(it) = effect { Some(Invocation::shown(it)) } else { None })
}

#[test]
fn an_action_gets_the_namespace_or_says_that_none_is_known() {
    let command = "kubectl logs -n {namespace} {member}";
    let mut bench = on_member(command, found(FoundBy::Id, Some("shop")));
    assert_eq!(command_of(&bench.key(Key::Function(2))).unwrap(), "kubectl logs -n shop pod");
    let mut bench = on_member(command, found(FoundBy::Address, None));
    assert_eq!(command_of(&bench.key(Key::Function(2))), None);
    bench.find("logs: no {namespace} is known for this member");
}

#[test]
fn an_action_that_would_reach_a_gateway_asks_first() {
    for (found_by, command, question) in [
        (FoundBy::SharedAddress, "logs {member}", "Probably a gateway. y runs: logs pod"),
        (FoundBy::Id, "ssh {host}", "Not the address of pod. y runs: ssh 10.0.0.9"),
    ] {
        let mut bench = on_member(command, found(found_by, None));
        assert_eq!(bench.text().contains("via pod"), found_by == FoundBy::SharedAddress);
        assert_eq!(command_of(&bench.key(Key::Function(2))), None);
        bench.find(question);
        assert!(question.ends_with(&command_of(&bench.press("y")).unwrap()));
    }
    let mut bench = on_member("describe {group}", found(FoundBy::SharedAddress, None));
    assert!(command_of(&bench.key(Key::Function(2))).is_some());
}

/// The view after each poll. In `loop`, a member keeps crashing. `mail` hangs behind a gateway that `cart` also uses.
fn views_with_pod_names() -> Vec<View> {
    let file = std::fs::File::open(concat!(env!("CARGO_MANIFEST_DIR"), "/tests/data/pod-names.lagtop")).unwrap();
    let (mut stream, mut monitor, mut views) = (Stream::open(file).unwrap(), Monitor::default(), Vec::new());
    while let Some(frame) = stream.next_frame().unwrap() {
        let is_poll = matches!(frame, Frame::Full(_) | Frame::Partial(_));
        monitor.fold(frame);
        views.extend(is_poll.then(|| monitor.view()));
    }
    views
}

#[test]
fn an_action_is_for_the_member_that_why_names_also_after_its_crash() {
    let mut polls_without_it = 0;
    for view in views_with_pod_names() {
        let Some(members) = view.group(&"loop".into()).map(|group| group.members.len()) else { continue };
        let mut bench = Bench::with(view, (160, 50));
        (bench.state.keymap, bench.state.replay) = (with_action("logs {namespace}/{member}"), true);
        bench.select("loop");
        if bench.text().contains("Why   loop-9c8d-zzzzz") {
            bench.key(Key::Function(2));
            bench.find("y runs: logs shop/loop-9c8d-zzzzz");
            assert!(members > 1 || !bench.text().contains("127.0.7.31"), "{}", bench.text());
            polls_without_it += usize::from(members == 1);
        }
    }
    assert!(polls_without_it > 0);
}

#[test]
fn the_advice_has_neither_the_name_nor_the_address_of_a_gateway() {
    let mut bench = Bench::with(views_with_pod_names().pop().unwrap(), (160, 50));
    bench.open("mail").find("via gateway-0");
    let step = bench.lines().into_iter().find(|line| line.starts_with("Do ")).unwrap();
    assert!(step.contains("thread dump of rdkafka") && !step.contains("gateway") && !step.contains("127.0"), "{step}");
}

#[test]
fn a_refused_value_is_named() {
    let mut bench = on_member("vim -R {client-id}.log", |group| group.members[0].client_id = "+!touch x;".into());
    assert_eq!(command_of(&bench.key(Key::Function(2))), None);
    bench.find("logs: {client-id} is not a plain name: +!touch x;");
}

#[test]
fn a_sample_of_a_member_is_of_its_partition_with_the_most_lag() {
    let mut furthest = None;
    let mut bench = on_member("true", |group| {
        group.members[0].partitions = Some(vec![1, 2, 3]);
        for (index, lag) in [(1, 5), (2, 9_000_000), (3, 7), (4, 9_999_999)] {
            group.partitions[index].lag = crate::diagnosis::evidence::PartitionLag::Known(lag);
        }
        furthest = Some(group.partitions[2].sample_request());
    });
    assert!(bench.press("K").contains(&Effect::Order(Order::Sample(vec![furthest.unwrap()]))));
}
