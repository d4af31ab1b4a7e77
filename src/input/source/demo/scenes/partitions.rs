use super::Happening::AddPartitions;
use super::{Caption, Scene, at};

/// A KIP-848 group follows its topics by a hash (KIP-1101).
pub(super) const SCENE: Scene = Scene {
    name: "partitions",
    about: "A topic grows from 6 to 8 partitions: the hash changes, then the epoch, then the assignment",
    lasts: 60,
    moment: (
        22,
        Caption {
            says: "orders gets two more partitions. That changes the group's hash, so it gets a new epoch and rebalances.",
            shows: "metadata:orders-enrich",
        },
    ),
    steps: &[
        at(0, &[]).says(
            "orders-enrich is a KIP-848 group. Its coordinator keeps a hash of the topics that the group reads.",
            "metadata:orders-enrich",
        ),
        at(16, &[AddPartitions("orders", 2)])
            .says("orders gets two more partitions, which changes that hash.", "metadata:orders-enrich"),
        at(27, &[]).says(
            "The coordinator stored the same hash that lagtop computed, with a new epoch. That proves the cause.",
            "metadata:orders-enrich",
        ),
        at(42, &[]).says("The rebalance names its cause, and which partitions moved.", "rebalances:orders-enrich"),
    ],
};
