use super::Happening::{Partition, StartBroker, StopBroker};
use super::PartitionEvent::IsLedBy;
use super::{Caption, Scene, at};

/// Racks are a part of the hash, leaders are not.
pub(super) const SCENE: Scene = Scene {
    name: "rack",
    about: "A broker comes back in another rack, which rebalances groups; a leader that moves does not",
    lasts: 90,
    // So late that the broker is back before the tour begins. Its banner would stand over the other scenes.
    moment: (
        85,
        Caption {
            says: "A broker came back in another rack. That alone rebalances every KIP-848, share and streams group.",
            shows: "metadata:orders-enrich",
        },
    ),
    steps: &[
        at(0, &[]).says(
            "Not every change of metadata rebalances a group. This is the list of changes.",
            "metadata:orders-enrich",
        ),
        at(8, &[StopBroker(3)]).says(
            "Broker 3 stops, and others lead its partitions. Every hash stays the same.",
            "metadata:orders-enrich",
        ),
        at(26, &[StartBroker(3, "d")]).says(
            "It comes back in rack d, not c. Racks are a part of the hash, so these groups get a new epoch.",
            "metadata:orders-enrich",
        ),
        at(50, &[Partition("orders", Some(0), IsLedBy(3))]).says(
            "The leader of orders-0 moves back to another broker: the same hash, and no rebalance.",
            "metadata:orders-enrich",
        ),
    ],
};
