use super::Happening::Partition;
use super::PartitionEvent::{BeginsTransaction, EndsTransaction};
use super::{Caption, Scene, at};

/// Consumers that read only committed records wait for the end of a transaction.
pub(super) const SCENE: Scene = Scene {
    name: "transaction",
    about: "A producer leaves a transaction open: its consumers wait, and it is not their fault",
    lasts: 60,
    moment: (
        10,
        Caption {
            says: "ledger-export is not slow: a producer left a transaction open, and the records behind it are withheld.",
            shows: "group:ledger-export",
        },
    ),
    steps: &[
        at(-150, &[Partition("ledger", Some(0), BeginsTransaction)]),
        at(0, &[]).says(
            "The lag of ledger-0 grows although its consumer is healthy: a transaction has been open for minutes.",
            "group:ledger-export",
        ),
        at(25, &[Partition("ledger", Some(0), EndsTransaction)])
            .says("It ends, and everything behind it can be read at once.", "group:ledger-export"),
    ],
};
