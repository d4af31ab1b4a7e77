use super::ClientEvent::IsSlow;
use super::Happening::Client;
use super::{Caption, Scene, at};

/// Consumers that poll too late leave their group and join again, over and over.
pub(super) const SCENE: Scene = Scene {
    name: "storm",
    about: "Slow polls: members leave and join again, and each time the whole group stops",
    lasts: 100,
    moment: (
        84,
        Caption {
            says: "fraud-check rebalances again and again: its members take too long between two polls. Each line says why.",
            shows: "rebalances:fraud-check",
        },
    ),
    steps: &[
        at(2, &[Client("fraud-check", 0, IsSlow(22))]).says(
            "Some batches take fraud-check 22 seconds, but max.poll.interval.ms is 15 seconds.",
            "group:fraud-check",
        ),
        at(18, &[]).says(
            "So the client leaves the group by itself, and joins again when the batch is done: two rebalances.",
            "rebalances:fraud-check",
        ),
        at(30, &[Client("fraud-check", 1, IsSlow(22))]),
        at(62, &[Client("fraud-check", 2, IsSlow(22))]).says(
            "The next member does the same. After five rebalances in 5 minutes it is a storm.",
            "rebalances:fraud-check",
        ),
        at(82, &[])
            .says("The advice names the setting, and the value that would have been enough.", "group:fraud-check"),
    ],
};
