use super::Happening::ServesFetches;
use super::{Caption, Scene, at};

/// The fault of one broker looks like a stuck record in every group.
pub(super) const SCENE: Scene = Scene {
    name: "broker",
    about: "A broker stops answering fetches: many groups stall, and lagtop names the broker, not the consumers",
    lasts: 130,
    moment: (75, SHARED),
    steps: &[
        at(5, &[ServesFetches(2, false)])
            .says("Broker 2 stops answering fetches. It stays in the cluster, and takes writes.", "groups"),
        at(75, &[]).says(SHARED.says, SHARED.shows),
        at(90, &[]).says("b shows the same: the other brokers' partitions are well.", "brokers"),
        at(105, &[ServesFetches(2, true)]).says("Broker 2 answers again. No consumer needed a restart.", "events"),
    ],
};

const SHARED: Caption = Caption {
    says: "Many groups stalled together, and only where broker 2 leads. The first line says so once.",
    shows: "groups",
};
