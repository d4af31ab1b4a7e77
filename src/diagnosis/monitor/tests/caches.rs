//! What a monitor caches between snapshots changes no result.

use std::time::Duration;

use crate::diagnosis::evidence::layout::GroupLayout;
use crate::diagnosis::monitor::Monitor;
use crate::input::source::demo::{Frames, Options, Scenario};
use crate::model::Snapshot;
use crate::model::frame::{Frame, Stamped};

/// Leaves out of a partial snapshot the topics that have not changed, as a collector does.
fn without_known_topics(mut frame: Frame, known: &Snapshot) -> Frame {
    if let Frame::Partial(Stamped { body, .. }) = &mut frame {
        body.topics.retain(|name, topic| known.topics.get(name).is_none_or(|old| old.partitions != topic.partitions));
    }
    frame
}

#[test]
#[ignore = "long: simulates many workloads"]
fn a_monitor_that_derives_everything_anew_has_the_same_views() {
    let scenes: Vec<_> =
        Scenario::all().filter(|scene| ["partitions", "rack", "migration"].contains(&scene.0)).collect();
    assert_eq!(scenes.len(), 3);
    for (scene, lasts, _) in scenes {
        let options = Options { scenario: scene.parse().unwrap(), history: Duration::ZERO, ..Options::default() };
        let (hello, mut demo) = (Frames::hello(options.started), Frames::new(options));
        let polls = (0..lasts.as_secs()).step_by(2).flat_map(|second| demo.look(Duration::from_secs(second)));
        let (mut caching, mut forgetful) = (Monitor::default(), Monitor::default());
        for frame in [hello].into_iter().chain(polls) {
            let frame = without_known_topics(frame, &caching.cluster_state);
            forgetful.invalidate_metadata();
            forgetful.fold(frame.clone());
            caching.fold(frame);
            assert!(caching.view == forgetful.view, "{scene} at {:?}", caching.now());
            for group in caching.groups.values() {
                assert_eq!(
                    **group.layout(&caching.cluster_state),
                    GroupLayout::of(group, &caching.cluster_state.topics),
                    "{scene}"
                );
            }
        }
    }
}
