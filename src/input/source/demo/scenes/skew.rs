use super::Happening::Partition;
use super::PartitionEvent::Receives;
use super::{Caption, Scene, at};

/// Range gives the three partitions that a sale makes busy to one member. Two others have no lag either, but are nearly
/// as busy, so a plan by lag alone would overload one of them.
pub(super) const SCENE: Scene = Scene {
    name: "skew",
    about: "One member has three busy partitions, and only one of the others has room for them",
    lasts: 90,
    moment: (
        0,
        Caption {
            says: "billing is worst: one member has three busy partitions. Below it: what another assignment would do.",
            shows: "groups:billing",
        },
    ),
    steps: &[
        at(-720, SALE).every(2400),
        at(0, &[]).says(
            "A sale makes payments-0, -1 and -2 busy. Range gave all three to the same member, which cannot keep up.",
            "groups:billing",
        ),
        at(20, &[]).says(
            "Three members have no lag, but pay-2 and pay-3 are nearly full. Lag alone would hand them a busy partition.",
            "group:billing",
        ),
        at(50, &[]).says(
            "Right: the plan counts each member's input and capacity, and the backlog drains with the same four members.",
            "group:billing",
        ),
        at(600, SALE_ENDS).every(2400),
    ],
};

const SALE: &[super::Happening] = &[
    Partition("payments", Some(0), Receives(1900)),
    Partition("payments", Some(1), Receives(1500)),
    Partition("payments", Some(2), Receives(1300)),
    Partition("payments", Some(4), Receives(2900)),
    Partition("payments", Some(8), Receives(2700)),
];
const SALE_ENDS: &[super::Happening] = &[Partition("payments", None, Receives(250))];
