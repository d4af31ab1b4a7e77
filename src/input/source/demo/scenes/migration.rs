use super::ClientEvent::Upgrades;
use super::Happening::Client;
use super::{Caption, Scene, at};

/// A group changes its protocol while it works, one member at a time.
pub(super) const SCENE: Scene = Scene {
    name: "migration",
    about: "A group moves from the classic protocol to KIP-848, one member at a time",
    lasts: 80,
    moment: (
        16,
        Caption {
            says: "inventory-sync moves from the classic protocol to KIP-848 while it works, one member at a time.",
            shows: "rebalances:inventory-sync",
        },
    ),
    steps: &[
        at(0, &[]).says(
            "inventory-sync reads three small topics. Range deals each by itself, so the third member gets nothing.",
            "group:inventory-sync",
        ),
        at(12, &[Client("inventory-sync", 0, Upgrades)]).says(
            "Its first member restarts with group.protocol=consumer, and the coordinator converts the group.",
            "group:inventory-sync",
        ),
        at(28, &[Client("inventory-sync", 1, Upgrades)]),
        at(42, &[Client("inventory-sync", 2, Upgrades)])
            .says("The others follow. Nobody has to stop for the others any more.", "rebalances:inventory-sync"),
        at(62, &[]).says(
            "Now the coordinator assigns over all topics, and each of the three members has two partitions.",
            "group:inventory-sync",
        ),
    ],
};
