//! Events in words: an ongoing rebalance, a finished one, or anything else that happened to a group. Also the lines
//! that an event unfolds to.

use std::sync::Arc;

use crate::diagnosis::rebalances::{
    Cause, DepartedMember, GroupEvent, GroupEventKind, MemberIdentity, Members, Move, Moves, Ongoing, Rebalance,
    Waiting, in_words,
};
use crate::model::{Evidence, MemberEpoch, Name, Wall};
use crate::output::wording::cost;
use crate::output::wording::figures::{and_more, plural};

/// An event of a group, which may still be going on.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Event<'a> {
    Ongoing(&'a Name, &'a Ongoing),
    Rebalance(&'a Name, &'a Rebalance),
    Other(&'a GroupEvent),
}

impl<'a> Event<'a> {
    /// Converts a [`GroupEvent`].
    pub(crate) fn of(happening: &'a GroupEvent) -> Self {
        match &happening.what {
            GroupEventKind::Rebalance(rebalance) => Self::Rebalance(&happening.group, rebalance),
            _ => Self::Other(happening),
        }
    }

    /// The group that the event belongs to.
    pub(crate) fn group(&self) -> &'a Name {
        match *self {
            Self::Ongoing(group, _) | Self::Rebalance(group, _) => group,
            Self::Other(happening) => &happening.group,
        }
    }

    /// When the event began, or `None` for an ongoing rebalance.
    pub(crate) fn wall(&self) -> Option<Wall> {
        match self {
            Self::Ongoing(..) => None,
            Self::Rebalance(_, rebalance) => Some(rebalance.began),
            Self::Other(happening) => Some(happening.wall),
        }
    }

    /// The lines that the event unfolds to.
    pub(crate) fn details(&self) -> Vec<EventLine<'a>> {
        match *self {
            Self::Ongoing(_, ongoing) => {
                let mut details: Vec<EventLine<'a>> = ongoing.waits_for.iter().map(EventLine::Waits).collect();
                add_causes(&ongoing.causes, &ongoing.beside, &mut details);
                add_members(&ongoing.joined, &ongoing.gone, &mut details);
                details
            }
            Self::Rebalance(_, rebalance) => of_rebalance(rebalance),
            Self::Other(_) => Vec::new(),
        }
    }
}

/// A line of an unfolded event.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum EventLine<'a> {
    Waits(&'a Waiting),
    Cause(&'a Cause),
    /// Something that happened at the same time, but is not a cause.
    Beside(&'a Cause),
    Joined(&'a MemberIdentity),
    Left(&'a DepartedMember),
    Moved(&'a Move),
    Note(String),
}

fn of_rebalance(rebalance: &Rebalance) -> Vec<EventLine<'_>> {
    let mut details = Vec::new();
    add_causes(&rebalance.causes, &rebalance.beside, &mut details);
    add_members(&rebalance.joined, &rebalance.gone, &mut details);
    match &rebalance.moves {
        None => details.push(EventLine::Note("cannot decode the assignments of its members".to_owned())),
        Some(moves) => {
            details.push(EventLine::Note(in_short(moves)));
            details.extend(moves.list.iter().map(EventLine::Moved));
            let all = moves.moved + moves.taken + moves.dropped;
            add_forgotten(all, moves.list.len(), "moves", &mut details);
        }
    }
    details.extend(cost::notes(rebalance).into_iter().map(EventLine::Note));
    let mut note = |text: String| details.push(EventLine::Note(text));
    if rebalance.missed > 0 {
        let missed = rebalance.missed;
        note(format!("{missed} earlier generations not recorded: never synced, or compacted"));
    }
    if rebalance.bumps > 1 {
        note(format!("the group epoch changed {} times during it", rebalance.bumps));
    }
    if rebalance.emptied {
        note("it left the group without members".to_owned());
    }
    if rebalance.partial {
        note("some earlier members were unknown; the list may be incomplete".to_owned());
    }
    if rebalance.evidence() == Evidence::Admin && rebalance.bumps != 1 {
        note("seen by polling: changes between two polls count as one".to_owned());
    }
    details
}

/// What happened to the partitions: `all 6 partitions moved`, `2 of 6 partitions moved, 1 newly assigned`.
fn in_short(moves: &Moves) -> String {
    let Moves { of, moved, taken, dropped, .. } = *moves;
    let mut words = vec![match moved {
        0 => format!("no partition moved of {of}"),
        all if all == of => format!("all {} moved", plural(of, "partition")),
        some => format!("{some} of {} moved", plural(of, "partition")),
    }];
    let others = [(taken, "newly assigned"), (dropped, "unassigned now")];
    words.extend(others.iter().filter(|(count, _)| *count > 0).map(|(count, what)| format!("{count} {what}")));
    words.join(", ")
}

/// Adds the causes. A single one is already in the event's row.
fn add_causes<'a>(causes: &'a [Cause], beside: &'a [Cause], details: &mut Vec<EventLine<'a>>) {
    if causes.len() + beside.len() > 1 {
        details.extend(causes.iter().map(EventLine::Cause));
        details.extend(beside.iter().map(EventLine::Beside));
    }
}

fn add_members<'a>(
    joined: &'a Members<Arc<MemberIdentity>>,
    gone: &'a Members<DepartedMember>,
    details: &mut Vec<EventLine<'a>>,
) {
    details.extend(joined.list.iter().map(|who| EventLine::Joined(who)));
    add_forgotten(joined.count, joined.list.len(), "joined", details);
    details.extend(gone.list.iter().map(EventLine::Left));
    add_forgotten(gone.count, gone.list.len(), "left", details);
}

fn add_forgotten(count: usize, listed: usize, what: &str, details: &mut Vec<EventLine<'_>>) {
    if count > listed {
        details.push(EventLine::Note(format!("{} more {what}, not listed", count - listed)));
    }
}

/// The kind of any event, in a word or two.
pub(crate) fn kind_of(event: &Event<'_>) -> &'static str {
    match event {
        Event::Other(happening) => kind(&happening.what),
        Event::Ongoing(..) | Event::Rebalance(..) => "rebalance",
    }
}

/// The kind of the event, in a word or two.
pub(crate) fn kind(what: &GroupEventKind) -> &'static str {
    match what {
        GroupEventKind::SharedCause { .. } => "shared cause",
        GroupEventKind::Rebalance(_) => "rebalance",
        GroupEventKind::Created => "created",
        GroupEventKind::Deleted => "deleted",
        GroupEventKind::TypeChanged { .. } => "type changed",
        GroupEventKind::StaticAway(_) => "static away",
        GroupEventKind::StaticRestarted(_) => "static restart",
        GroupEventKind::CommitsBack { .. } => "rewind",
        GroupEventKind::Skipped { .. } => "skipped",
        GroupEventKind::Verdict { .. } => "verdict",
        GroupEventKind::TopicLeft { .. } => "topic left",
        GroupEventKind::Unwatched => "unwatched",
        GroupEventKind::Metadata { .. } => "topic",
        GroupEventKind::OtherCluster { .. } => "other cluster",
    }
}

/// What happened, in words.
pub(crate) fn what(event: &Event<'_>) -> String {
    match event {
        Event::Rebalance(_, rebalance) => in_words(&rebalance.causes, &rebalance.beside),
        Event::Other(happening) => happening.what.to_string(),
        Event::Ongoing(_, rebalance) => {
            let mut parts = vec!["rebalancing".to_owned()];
            parts.extend(ongoing(rebalance));
            parts.join("; ")
        }
    }
}

/// The member that an ongoing rebalance waits for, and why the rebalance began.
pub(crate) fn ongoing(ongoing: &Ongoing) -> Vec<String> {
    let mut parts = Vec::new();
    if let [first, rest @ ..] = ongoing.waits_for.as_slice() {
        parts.push(format!("waiting for {}{}", first.who, and_more(rest.len())));
    }
    if !ongoing.causes.is_empty() || !ongoing.beside.is_empty() {
        parts.push(in_words(&ongoing.causes, &ongoing.beside));
    }
    parts
}

/// What is known about a member that a rebalance waits for.
pub(crate) fn waiting(waiting: &Waiting, name: &dyn std::fmt::Display) -> String {
    let epoch = match waiting.epoch {
        None => String::new(),
        Some(MemberEpoch::AWAY) => ", away".to_owned(),
        Some(epoch) => format!(", at epoch {epoch}"),
    };
    let unsettled = if waiting.settled { "" } else { ", still releasing or awaiting partitions" };
    format!("{name}{epoch}{unsettled}")
}
