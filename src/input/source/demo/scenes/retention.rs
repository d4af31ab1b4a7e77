use super::ClientEvent::Starts;
use super::Happening::{Client, Partition};
use super::PartitionEvent::Receives;
use super::{Caption, Scene, at};

/// Retention deletes records whether they were read or not.
pub(super) const SCENE: Scene = Scene {
    name: "retention",
    about: "A group is so far behind that retention is about to delete what it has not read",
    lasts: 75,
    moment: (
        2,
        Caption {
            says: "reports is so far behind that events-daily is about to delete records that it has not read yet.",
            shows: "group:reports",
        },
    ),
    steps: &[
        // Its one member reads 240 records a second, and the four partitions now receive 420.
        at(-1750, &[Partition("events-daily", None, Receives(105))]),
        at(0, &[]).says(
            "reports has been falling behind since its input rose. events-daily keeps the newest 96k records of a partition...",
            "group:reports",
        ),
        at(15, &[]).says(
            "...so in a few minutes it deletes records that were never read. lagtop says when, and what would help.",
            "group:reports",
        ),
        at(32, &[Client("reports", 1, Starts), Client("reports", 2, Starts), Client("reports", 3, Starts)])
            .says("Three more members are started, one for each partition.", "group:reports"),
        at(55, &[]).says("The lag falls, and nothing gets lost.", "group:reports"),
    ],
};
