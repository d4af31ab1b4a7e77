use super::ClientEvent::Starts;
use super::Happening::{Client, Speed};
use super::{Caption, Scene, at};

/// Retention deletes records whether they were read or not.
pub(super) const SCENE: Scene = Scene {
    name: "retention",
    about: "A group is so far behind that retention is about to delete what it has not read",
    lasts: 75,
    moment: (
        2,
        Caption {
            says: "reports is so slow that events-daily is about to delete records that it has not read yet.",
            shows: "group:reports",
        },
    ),
    steps: &[
        // Since a deployment an hour ago, it reads only half of what is written.
        at(-3550, &[Speed("reports", 68)]),
        at(0, &[]).says(
            "reports has been falling behind for an hour. events-daily keeps the newest 96k records of a partition...",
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
