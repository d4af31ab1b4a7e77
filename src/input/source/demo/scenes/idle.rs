use super::ClientEvent::Starts;
use super::Happening::{Client, Partition};
use super::PartitionEvent::Receives;
use super::{Caption, Scene, at};

/// More members than partitions do not help.
pub(super) const SCENE: Scene = Scene {
    name: "idle",
    about: "Eight consumers for six partitions: two get nothing, whatever the assignor",
    lasts: 150,
    moment: (
        34,
        Caption {
            says: "checkout was scaled to 8 consumers, but carts has 6 partitions: two members can never get one.",
            shows: "group:checkout",
        },
    ),
    steps: &[
        at(-300, &[Partition("carts", None, Receives(750))]),
        at(0, &[])
            .says("checkout falls behind. It has six consumers, one for each partition of carts.", "group:checkout"),
        at(12, &[Client("checkout", 6, Starts), Client("checkout", 7, Starts)])
            .says("Two more are started. Everybody stops for the rebalance...", "group:checkout"),
        at(26, &[]).says(
            "...and the two stay idle: a partition has one consumer at most. The advice says how many are of use.",
            "group:checkout",
        ),
        at(40, &[Partition("carts", None, Receives(300))])
            .says("The rush ends by itself, and the six working members catch up.", "group:checkout"),
    ],
};
