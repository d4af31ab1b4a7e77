//! The sentences about members that got slower, or whose load is too high.

use super::When::{self, Now, Then};
use crate::diagnosis::cause::SpeedSource;
use crate::diagnosis::cause::figures::SpeedCause::{
    self, CostlyRecords, CrowdedHost, FasterPeer, HotPartition, LostMembers, NoFasterWithMoreMembers,
    NoFasterWithMorePartitions, OverloadAfterChange, OverloadedJob, SlightFall, SlowDeployment, SlowMember,
    SlowReplacement, SlowerMember, SlowerMembers, SlowerTogether, UnknownUsualSpeed,
};
use crate::diagnosis::cause::figures::{PartitionLimit, PeerComparison, SharedSlowdown};
use crate::diagnosis::rebalances::Change;
use crate::model::figures::{duration, plural, rate};

const SHARED_LIMIT: &str = "Probably a shared limit";

pub(super) fn describe(cause: &SpeedCause, when: When<'_>) -> Option<String> {
    Some(match (cause, when) {
        (SlowDeployment { ago_ms, output_before, output, change }, Now) => {
            slow_deployment(change, output_before.zip(*output), &format!("{} ago", duration(ago_ms.0)))
        }

        (&SlowerTogether { output_before, output, slowdown }, Now) => {
            slower_together(slowdown, output_before.zip(output))?
        }
        (NoFasterWithMoreMembers { members_before, members, output, has_risen_a_little, may_take_turns, .. }, Now) => {
            let more = if *has_risen_a_little { "little more" } else { "no more" };
            let evidence = format!("{members} members read {more} than {members_before} did ({})", rate(*output));
            if *may_take_turns { evidence } else { format!("{SHARED_LIMIT}: {evidence}") }
        }
        (SlowerTogether { .. } | NoFasterWithMoreMembers { .. }, Then(review)) => review.why()?,

        (CostlyRecords { topic, partition, capacity }, Now) => format!(
            "Records of {topic}-{partition} probably cost more than others: they are read at {}",
            rate(*capacity)
        ),
        (CostlyRecords { topic, partition, capacity }, Then(review)) => format!(
            "Records of {} probably cost more: they were read at {}",
            review.partition(topic, *partition),
            rate(*capacity)
        ),

        (SlowMember { comparison, may_be_its_records: true, .. }, Now) => compare_with_peers(comparison),
        (SlowMember { comparison, .. }, Now) => format!("Probably a slow member: {}", compare_with_peers(comparison)),
        (SlowMember { member, capacity, peer_rate, may_be_its_records, .. }, Then(review)) => {
            let guess = if *may_be_its_records { "A slow member, or slow records" } else { "Probably a slow member" };
            let (member, own, peers) = (review.member(member)?, rate(*capacity), rate(*peer_rate));
            format!("{guess}: {member} read {own}, the others at least {peers}")
        }

        (HotPartition { topic, partition, written, capacity, limit, .. }, Now) => {
            let (input, speed) = (format!("{topic}-{partition} receives {}", rate(*written)), rate(*capacity));
            let evidence = match limit {
                PartitionLimit::FastestMember => {
                    return Some(format!("Hot partition: {input}, and a member reads {speed}"));
                }
                PartitionLimit::OwnHandler => "sarama runs one handler for each partition",
                PartitionLimit::NoFasterAlone => "it got no faster when it lost its neighbours",
            };
            format!("{input} and is read at {speed}: {evidence}")
        }
        (HotPartition { topic, partition, written, capacity, .. }, Then(review)) => {
            let (partition, input, speed) = (review.partition(topic, *partition), rate(*written), rate(*capacity));
            format!("One partition was the limit: {partition} received {input}, and could be read at {speed}")
        }

        (LostMembers { before, now, ago }, Now) => {
            format!("{before} members became {now} after a change {} ago", duration(*ago))
        }
        (OverloadedJob, Now) => {
            "More records arrive than are read, by a job that commits without members, as Flink does".to_owned()
        }
        (NoFasterWithMorePartitions, Now) => "It is no faster with the added partitions".to_owned(),
        (CrowdedHost { host, idle }, Now) => {
            format!("All late members run on the host {host}, and {} elsewhere are idle", plural(*idle, "member"))
        }
        (LostMembers { .. } | OverloadedJob | NoFasterWithMorePartitions | CrowdedHost { .. }, Then(review)) => {
            review.unevenness()?
        }

        (SlowReplacement(comparison), Now) => {
            format!("The replacement is slow too: {}", compare_with_peers(comparison))
        }
        (SlowerMember { name, speed, fall, source }, Now) => {
            let before = rate(fall.before);
            let evidence = match source {
                Some(SpeedSource::KeptUp) => format!("and has kept up with {before} before"),
                Some(SpeedSource::Timestamps | SpeedSource::Presumed) => format!("down from at least {before}"),
                None => format!("and the group's throughput fell from {before} to {}", rate(fall.now)),
            };
            format!("{name} reads {}, {evidence}", rate(*speed))
        }
        (SlowerMembers { late, owners, fall, source }, Now) => {
            let whose = if source.is_some() { "their speed" } else { "the group's throughput" };
            let (before, now) = (rate(fall.before), rate(fall.now));
            format!("{late} of {owners} members are late, and {whose} fell from {before} to {now}")
        }
        (SlightFall { fall, source: SpeedSource::KeptUp }, Now) => {
            format!("Members that are behind read {}, and have kept up with {}", rate(fall.now), rate(fall.before))
        }
        (SlightFall { fall, source: SpeedSource::Timestamps | SpeedSource::Presumed }, Now) => format!(
            "Late members read {}, and their partitions were probably once read at {}",
            rate(fall.now),
            rate(fall.before)
        ),
        (OverloadAfterChange { is_deployment, ago, has_input_risen }, Now) => {
            let load = if *has_input_risen { "Its input rose" } else { "More arrives than it reads" };
            let also = if *is_deployment { "it was also deployed" } else { "members also left and joined" };
            format!("{load}, but {also} {} ago", duration(*ago))
        }
        (FasterPeer { late, peer }, Now) => {
            format!("Late members read {}, and another keeps up with {}", rate(*late), rate(*peer))
        }
        (UnknownUsualSpeed, Now) => {
            "lagtop saw no clear rise in input, and does not know the members' usual speed".to_owned()
        }

        // A deployment is an event with a time of its own, and the others are only suspicions.
        (
            SlowDeployment { .. }
            | SlowReplacement(_)
            | SlowerMember { .. }
            | SlowerMembers { .. }
            | SlightFall { .. }
            | OverloadAfterChange { .. }
            | FasterPeer { .. }
            | UnknownUsualSpeed,
            Then(_),
        ) => return None,
    })
}

/// Fits both tenses. `output` is the throughput before and after, and `time` is `3m ago` or `at 14:02`.
pub(in crate::output::wording) fn slow_deployment(change: &Change, output: Option<(f64, f64)>, time: &str) -> String {
    let event = format!("{} {time}", change.full_replacement_label());
    match output {
        Some((before, after)) => format!("Throughput fell from {} to {} with {event}", rate(before), rate(after)),
        None => format!("It fell behind after {event}"),
    }
}

fn slower_together(slowdown: SharedSlowdown, output: Option<(f64, f64)>) -> Option<String> {
    let rates = output.map(|(before, now)| (rate(before), rate(now)));
    Some(match slowdown {
        SharedSlowdown::Watched { late, owners } => {
            let (before, now) = rates?;
            let who = if (1..owners).contains(&late) { &format!("{late} of {owners}") } else { "all" };
            format!("{SHARED_LIMIT}: {who} members slowed together, from {before} to {now}")
        }
        SharedSlowdown::Timestamps => {
            let (before, now) = rates?;
            format!("Its members became slower, or fewer: the late ones read {now}, down from at least {before}")
        }
        SharedSlowdown::FutileReplacement => {
            format!("{SHARED_LIMIT}: a new member was as slow as the one that it replaced")
        }
    })
}

fn compare_with_peers(PeerComparison { name, speeds }: &PeerComparison) -> String {
    let at_least = if speeds.is_peer_rate_measured { "" } else { "at least " };
    format!("{name} reads {}, the others {at_least}{}", rate(speeds.capacity), rate(speeds.median_peer_consume_rate))
}
