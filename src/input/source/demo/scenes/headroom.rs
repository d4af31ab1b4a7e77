use super::Happening::Partition;
use super::PartitionEvent::Receives;
use super::{Caption, Scene, at};

/// A healthy group with uneven keys. Its capacity is unknown until a burst gives its members a backlog.
pub(super) const SCENE: Scene = Scene {
    name: "headroom",
    about: "A healthy group with uneven keys, and how much more it can take",
    lasts: 170,
    moment: (
        150,
        Caption { says: "billing keeps up. Its last burst shows how much more it can take.", shows: "group:billing" },
    ),
    steps: &[
        at(-3600, UNEVEN_KEYS),
        at(0, &[]).says(
            "billing keeps up, so the meters show its input. One member gets twice as much as each of the others.",
            "group:billing",
        ),
        at(20, &[Partition("payments", None, Receives(2000))])
            .says("A burst gives every member a backlog. Only now does it show how fast they are.", "group:billing"),
        at(70, &[Partition("payments", None, Receives(250))]),
        at(70, UNEVEN_KEYS),
        at(145, &[]).says(
            "Now the meters show loads, and lagtop knows how much more billing can take. Try :traffic 3x",
            "group:billing",
        ),
    ],
};

const UNEVEN_KEYS: &[super::Happening] = &[
    Partition("payments", Some(0), Receives(650)),
    Partition("payments", Some(1), Receives(500)),
    Partition("payments", Some(2), Receives(400)),
];
