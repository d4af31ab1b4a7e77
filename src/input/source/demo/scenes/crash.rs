use super::ClientEvent::{Crashes, Starts};
use super::Happening::Client;
use super::{Caption, Scene, at};

/// Until the session of a dead member ends, no member reads its partitions.
pub(super) const SCENE: Scene = Scene {
    name: "crash",
    about: "A consumer crashes: nobody reads its partitions until its session ends; then others catch up",
    lasts: 110,
    moment: (
        64,
        Caption {
            says: "A member of shipping crashed. Its last commit and its session timeout show that it did not just leave.",
            shows: "rebalances:shipping",
        },
    ),
    steps: &[
        at(5, &[Client("shipping", 1, Crashes)]).says(
            "shipping-2 crashes. Its coordinator waits for the end of its session, 45 seconds.",
            "group:shipping",
        ),
        at(25, &[]).says("Meanwhile nobody reads its two partitions, and their lag grows.", "group:shipping"),
        at(54, &[]).says(
            "The session has ended. The others take over, and the cause is in the list with its evidence.",
            "rebalances:shipping",
        ),
        at(75, &[Client("shipping", 1, Starts)]).says(
            "shipping-2 is back. One lost session is no reason to change a timeout, so there is no advice.",
            "group:shipping",
        ),
    ],
};
