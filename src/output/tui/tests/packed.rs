//! Views with packed groups, as the dashboard gets them.

use std::time::Duration;

use super::*;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::monitor::metadata::readers;
use crate::input::recording::Stream;
use crate::input::source::demo::{Frames, Options, Scenario};
use crate::model::frame::Frame;
use crate::output::table::groups::Groups;

/// No group rests: the tests of `monitor::tests::at_rest` cover that.
fn fold(monitors: &mut [Monitor; 2], frame: &Frame) {
    for monitor in monitors {
        monitor.set_groups_on_screen(&monitor.view().groups.iter().map(|group| group.id.clone()).collect::<Vec<_>>());
        monitor.fold(frame.clone());
    }
}

/// The views of a scene from a plain and from a packing monitor.
fn views(scene: &str, lasts: Duration) -> impl Iterator<Item = [View; 2]> {
    let options = Options { scenario: scene.parse().unwrap(), history: Duration::ZERO, ..Options::default() };
    let mut monitors = [Monitor::default(), Monitor::default().with_packed_groups()];
    let mut frames = vec![Frames::hello(options.started)];
    let mut demo = Frames::new(options);
    (0..lasts.as_secs()).step_by(10).map(move |second| {
        frames.extend(demo.look(Duration::from_secs(second)));
        for frame in frames.drain(..) {
            fold(&mut monitors, &frame);
        }
        monitors.each_ref().map(Monitor::view)
    })
}

#[test]
#[ignore = "long: simulates many workloads"]
fn unpacking_gives_the_same_groups_plans_and_advice() {
    for (scene, lasts, _) in Scenario::all() {
        for [plain, packed] in views(scene, lasts) {
            assert!(packed.groups.iter().any(|group| group.packed.is_some()));
            assert!(readers(&packed).eq(readers(&plain)));
            for (plain, packed) in plain.groups.iter().zip(&packed.groups) {
                assert_eq!((packed.listed_gain(), packed.observed_at()), (plain.gain(), plain.observed_at()));
                let unpacked = packed.unpacked();
                assert_eq!(unpacked, plain, "{scene}");
                assert_eq!((unpacked.planned_owner(0), unpacked.advice()), (plain.planned_owner(0), plain.advice()));
            }
        }
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn every_poll_of_a_recording_has_the_same_figures_and_rows() {
    let names = [
        "offsets/abandoned-groups",
        "catching-up/burst-java-848",
        "assignment/idle-members",
        "offsets/lost-marker",
        "stopped/returns-off",
        "healthy/streams-repartition",
    ];
    for name in names {
        let path = format!("{}/tests/data/recordings/{name}.lagtop", env!("CARGO_MANIFEST_DIR"));
        let mut stream = Stream::open(std::fs::File::open(path).unwrap()).unwrap();
        let (mut monitors, mut compared) = ([Monitor::default(), Monitor::default().with_packed_groups()], 0);
        while let Some(frame) = stream.next_frame().unwrap() {
            fold(&mut monitors, &frame);
            let [plain, packed] = monitors.each_ref().map(Monitor::view);
            for (plain, packed) in plain.groups.iter().zip(&packed.groups).filter(|(_, it)| it.packed.is_some()) {
                let mut with_rows = (**packed).clone();
                (with_rows.members, with_rows.basis) = (plain.members.clone(), plain.basis.clone());
                (with_rows.partitions, with_rows.packed) = (plain.partitions.clone(), None);
                with_rows.partition_judgements.clone_from(&plain.partition_judgements);
                with_rows.consumers.member_progress.clone_from(&plain.consumers.member_progress);
                assert_eq!(with_rows, **plain, "{name}");
                assert_eq!(packed.unpacked(), plain, "{name}");
                compared += 1;
            }
        }
        assert!(compared > 0, "{name}");
    }
}

#[test]
fn no_screen_differs() {
    let both = views("storm", Duration::from_secs(120)).last().unwrap();
    let filters = ["/topic:orders\n", "/broker:2\n", "/client:fraud\n", "/member:3\n", "/host:10\n"];
    let sorts: Vec<_> = crate::output::table::names::<Groups>().iter().map(|name| format!(":sort {name}\n")).collect();
    for keys in sizes::WAYS.into_iter().chain(filters).chain(sorts.iter().map(String::as_str)) {
        let [plain, packed] = both.clone().map(|view| {
            let mut bench = Bench::with(view, (200, 50));
            bench.go(keys);
            bench.buffer()
        });
        assert_eq!(packed, plain, "{keys:?}");
    }
}
