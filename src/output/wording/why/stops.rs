//! The sentences about commits that stand still.

use super::When::{self, Now, Then};
use crate::diagnosis::cause::figures::StopCause::{
    self, BlockedBeforeLeaving, LastReaderLeft, MissedCommit, NewPartitions, NoConsumers, QuietMember, RareCommits,
    ScatteredStop, SilentMembers, StuckAcrossOwners, StuckCommit,
};
use crate::diagnosis::cause::figures::{SilenceSign, StuckSign};
use crate::model::figures::{and_more, duration, plural};

pub(super) fn describe(cause: &StopCause, when: When<'_>) -> Option<String> {
    Some(match (cause, when) {
        (StuckCommit { topic, partition, offset, sign, .. }, Now) => {
            stuck_commit(&format!("{topic}-{partition}"), *offset, sign)?
        }
        (StuckCommit { topic, partition, offset, .. }, Then(review)) => {
            format!("It did not get past offset {offset} of {}", review.partition(topic, *partition))
        }

        (StuckAcrossOwners { partition, offset, owners }, Now) => {
            format!("{owners} new owners have not moved {partition} past offset {offset}")
        }
        (StuckAcrossOwners { .. }, Then(_)) => "One new owner after the other failed to move a commit".to_owned(),

        (ScatteredStop { partitions, all_partitions, .. }, Now) => {
            format!("{partitions} of {all_partitions} partitions wait while the others go on")
        }
        (ScatteredStop { partitions, .. }, Then(_)) => format!(
            "{} waited while the others went on, perhaps because of a fetch quota",
            plural(*partitions, "partition")
        ),

        (SilentMembers { members, sign, .. }, Now) => silence(*members, sign),
        (SilentMembers { members, member, .. }, Then(review)) => {
            match (members, member.as_ref().and_then(|id| review.member(id))) {
                (1, Some(member)) => format!("{member} stopped committing, but did not leave"),
                _ => format!("{} stopped committing", plural(*members, "member")),
            }
        }

        (QuietMember { name, lasting, .. }, Now) => format!("{name} has committed nothing for {}", duration(*lasting)),
        (MissedCommit, Now) => "It has missed one of its regular commits".to_owned(),
        (RareCommits, Now) => "Its commits have become rare, but each one reaches the end of its log".to_owned(),

        (NoConsumers { reason, .. }, Now) => super::present(reason)?,
        (NoConsumers { partitions, topic, .. }, Then(review)) => {
            format!("{} of {} had no consumer", plural(*partitions, "partition"), review.name(topic))
        }

        (NewPartitions { first, others, .. }, Now) => {
            format!("{first}{} has no owner and no commit: it is probably new", and_more(*others))
        }
        (LastReaderLeft { who, topic }, Now) => {
            format!("{who}, the last reader of {topic}, left while the other members stayed")
        }
        (BlockedBeforeLeaving(blocked), Now) => {
            format!("Its members committed nothing for {} before they left", duration(*blocked))
        }

        (
            QuietMember { .. }
            | MissedCommit
            | RareCommits
            | NewPartitions { .. }
            | LastReaderLeft { .. }
            | BlockedBeforeLeaving(_),
            Then(_),
        ) => return None,
    })
}

fn stuck_commit(partition: &str, offset: i64, sign: &StuckSign) -> Option<String> {
    let left_behind = "while its owner keeps up elsewhere";
    Some(match sign {
        StuckSign::EveryOwnerStops => format!("Every owner stops at offset {offset} of {partition}"),
        StuckSign::OwnerStops(owner) => format!("{owner} does not get past offset {offset} of {partition}"),
        StuckSign::SelfAssigned => {
            format!("{partition} has stopped while others go on, and its consumer assigns itself")
        }
        StuckSign::OwnerCommitsRarely => {
            format!("{partition} stands still, but its owner commits rarely, and then up to the end of the log")
        }
        StuckSign::SinkMayBuffer => format!("{partition} gets few records, so the sink may still be buffering them"),
        StuckSign::Unmoved(lasting) => format!("{partition} has not moved for {}, {left_behind}", duration(*lasting)),
        StuckSign::OldRecord(age) => {
            format!("{partition} stands still at a record that has waited {}, {left_behind}", age.lasting()?)
        }
        StuckSign::KeepsReturning => format!("The commit of {partition} keeps returning to offset {offset}"),
    })
}

fn silence(members: usize, sign: &SilenceSign) -> String {
    let others = and_more(members.saturating_sub(1));
    match sign {
        SilenceSign::StayInGroup(name) => format!("{name}{others} stopped committing, but did not leave"),
        SilenceSign::KeepRejoining { .. } if members > 1 => {
            format!("{members} members keep rejoining, and commit nothing")
        }
        SilenceSign::KeepRejoining { worst } => format!("The owner of {worst} keeps rejoining, and commits nothing"),
        SilenceSign::StoppedTogether { ago } => {
            format!("The partitions of {members} members stopped together {} ago, and they still poll", duration(*ago))
        }
        SilenceSign::EndedWithChange { change, ago } => {
            format!("Commits ended with {} {} ago", change.full_replacement_label(), duration(*ago))
        }
        SilenceSign::AgainUnderNewOwners => "All members were replaced, and the new ones stopped too".to_owned(),
        SilenceSign::DespiteReplacement(name) => format!("{name} has stopped, although a member was replaced"),
        SilenceSign::SinceBeforeStart { name, lasting } => {
            let has = if members > 1 { "have" } else { "has" };
            format!("{name}{others} {has} committed nothing that arrived in the last {}", duration(*lasting))
        }
    }
}
