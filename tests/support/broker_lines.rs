//! Parses what a group's coordinator writes to its broker's log. Tests compare the rebalances that `lagtop` reports
//! with it.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use jiff::civil::Time;

use super::cluster::Cluster;

/// Why a member left, as far as its coordinator knows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Parting {
    /// The member closed.
    Closed,
    /// The member did not poll, or did not give up partitions, in time.
    SlowPoll,
    /// Either of the two: a KIP-848 member leaves without giving a reason.
    Left,
    /// The member's session expired.
    Expired,
}

/// A log line about a group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Said {
    /// Classic: a rebalance begins, for this reason.
    Preparing(String),
    /// Classic: all members have joined this generation.
    Joined(i32),
    /// Classic: this generation has its assignment, or no members, and is now in `__consumer_offsets`.
    Written(i32),
    /// KIP-848: the new group epoch.
    Bumped(i32),
    Came(String),
    Went(String, Parting),
    /// A static member is back with a new member id, and keeps the partitions of this one.
    Back(String),
    /// A static KIP-848 member is away, and may come back.
    Away(String),
}

/// A log format of Kafka 4.4 (`GroupMetadataManager`), the position of the group among its values, and what the values
/// mean.
type Format = (&'static str, usize, fn(&[&str]) -> Vec<Said>);

const FORMATS: [Format; 19] = [
    ("Preparing to rebalance group {} in state {} with old generation {} (reason: {}).", 0, |v| {
        vec![Said::Preparing(v[3].to_owned())]
    }),
    ("Stabilized group {} generation {} with {} members.", 0, |v| vec![Said::Joined(number(v[1]))]),
    (
        "Assignment received from leader {} for group {} for generation {}. The group has {} members, {} of which are static.",
        1,
        |v| vec![Said::Written(number(v[2]))],
    ),
    ("Group {} with generation {} is now empty.", 0, |v| vec![Said::Joined(number(v[1])), Said::Written(number(v[1]))]),
    ("Pending dynamic member with id {} joins group {} in {} state. Adding to the group now.", 1, |v| came(v[0])),
    (
        "Static member with groupInstanceId={} and unknown member id joins group {} in {} state. Created a new member id {} for this member and added to the group.",
        1,
        |v| came(v[3]),
    ),
    (
        "Static member with groupInstanceId={} and unknown member id joins group {} in {} state. Replacing previously mapped member {} with this groupInstanceId.",
        1,
        |v| vec![Said::Back(v[3].to_owned())],
    ),
    ("[Group {}] Member {} has left group through explicit `LeaveGroup` request; client reason: {}", 0, |v| {
        went(v[1], if v[2].contains("poll timeout") { Parting::SlowPoll } else { Parting::Closed })
    }),
    ("Member {} in group {} has failed, removing it from the group.", 1, |v| went(v[0], Parting::Expired)),
    ("Group {} removed dynamic members who haven't joined: {}", 0, |v| all_went(v[1])),
    ("Group {} removed members who haven't sent their sync requests: {}", 0, |v| all_went(v[1])),
    ("[GroupId {}] Member {} joins the consumer group using the {} protocol.", 0, |v| came(v[1])),
    ("[GroupId {}] Static member {} with instance id {} joins the consumer group using the {} protocol.", 0, |v| {
        came(v[1])
    }),
    (
        "[GroupId {}] Static member with instance id {} re-joins the consumer group using the {} protocol. Created a new member {} to replace the existing member {}.",
        0,
        |v| vec![Said::Back(v[4].to_owned())],
    ),
    ("[GroupId {}] Static member {} with instance id {} temporarily left the consumer group.", 0, |v| {
        vec![Said::Away(v[1].to_owned())]
    }),
    ("[GroupId {}] Member {} left the consumer group.", 0, |v| went(v[1], Parting::Left)),
    (
        "[GroupId {}] Member {} fenced from the group because it failed to transition from epoch {} within {}ms.",
        0,
        |v| went(v[1], Parting::SlowPoll),
    ),
    ("[GroupId {}] Member {} fenced from the group because the member session expired.", 0, |v| {
        went(v[1], Parting::Expired)
    }),
    ("[GroupId {}] Bumped group epoch to {} with metadata hash {}.", 0, |v| vec![Said::Bumped(number(v[1]))]),
];

fn number(text: &str) -> i32 {
    text.parse().expect("a number")
}

fn came(member: &str) -> Vec<Said> {
    vec![Said::Came(member.to_owned())]
}

fn went(member: &str, how: Parting) -> Vec<Said> {
    vec![Said::Went(member.to_owned(), how)]
}

/// Parses a set of members as Java prints it.
fn all_went(members: &str) -> Vec<Said> {
    let members = members.trim_matches(['[', ']']).split(", ").filter(|member| !member.is_empty());
    members.flat_map(|member| went(member, Parting::SlowPoll)).collect()
}

/// The values in place of each `{}`, if the text has this format.
fn scan<'a>(format: &str, text: &'a str) -> Option<Vec<&'a str>> {
    let (head, tail) = format.split_once("{}")?;
    let mut text = text.strip_prefix(head)?;
    let mut values = Vec::new();
    let parts: Vec<&str> = tail.split("{}").collect();
    let (last, between) = parts.split_last()?;
    for part in between {
        let (value, rest) = text.split_once(part)?;
        values.push(value);
        text = rest;
    }
    values.push(text.strip_suffix(last)?);
    Some(values)
}

/// What a line says about a group.
fn said(line: &str, group: &str) -> Vec<Said> {
    let Some((_, text)) = line.split_once("GroupMetadataManager - [GroupCoordinator ") else { return Vec::new() };
    let Some((_, text)) = text.split_once("] ") else { return Vec::new() };
    let values = FORMATS.iter().find_map(|(format, of, meaning)| Some((scan(format, text)?, *of, meaning)));
    values.filter(|(values, of, _)| values[*of] == group).map_or_else(Vec::new, |(values, _, meaning)| meaning(&values))
}

impl Cluster {
    /// Everything that the coordinator of a one-broker cluster has logged about a group so far, with the time of day.
    pub(crate) fn said(&self, group: &str) -> Vec<(Time, Said)> {
        let log = std::fs::read_to_string(self.dir().join("broker-1.slf4j.log")).expect("the broker's log");
        // The last line may be incomplete.
        let whole = log.rfind('\n').map_or("", |end| &log[..end]);
        let time = |line: &str| line.split(' ').next().and_then(|time| time.parse().ok()).expect("a time of day");
        whole.lines().flat_map(|line| said(line, group).into_iter().map(move |said| (time(line), said))).collect()
    }
}

/// A generation in `__consumer_offsets` or a group epoch, and what led to it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Step {
    pub number: i32,
    /// Classic: the number of generations since the previous one that were never written.
    pub missed: u32,
    /// Classic: why the rebalance began.
    pub reason: Option<String>,
    /// The members that are new in this step.
    pub came: BTreeSet<String>,
    pub went: BTreeMap<String, Parting>,
    /// Static members that left and came back in the meantime.
    pub returned: BTreeSet<String>,
    /// Classic: for how long the group had been rebalancing, without a pause in which its members could commit.
    pub unsettled: Duration,
}

/// Members that commit every second have done so after this time.
const SETTLED_AFTER: Duration = Duration::from_secs(2);

/// The time from one line to a later one, also across midnight.
fn between(earlier: Time, later: Time) -> Duration {
    Duration::from_millis(later.duration_since(earlier).as_millis().rem_euclid(24 * 3_600_000) as u64)
}

/// The steps behind these lines, in order. `who` turns a member id into a name. A static member of a classic group has
/// several ids, but must have one name.
pub(crate) fn steps(said: &[(Time, Said)], who: impl Fn(&str) -> String) -> Vec<Step> {
    let (mut steps, mut next) = (Vec::new(), Step::default());
    let (mut last, mut away) = (0, BTreeSet::new());
    let (mut written, mut unsettled_since) = (None, None);
    for (time, said) in said {
        match said {
            Said::Preparing(reason) => {
                if next.reason.is_none() && written.is_none_or(|written| between(written, *time) >= SETTLED_AFTER) {
                    unsettled_since = Some(*time);
                }
                next.reason.get_or_insert_with(|| reason.clone());
            }
            Said::Joined(_) => {}
            Said::Away(member) => _ = away.insert(who(member)),
            Said::Back(member) => _ = away.remove(&who(member)),
            Said::Came(member) => {
                let member = who(member);
                if next.went.remove(&member).is_some() {
                    next.returned.insert(member);
                } else {
                    next.came.insert(member);
                }
            }
            Said::Went(member, how) => {
                let member = who(member);
                // A member that was away had closed before.
                let how = if away.remove(&member) { Parting::Closed } else { *how };
                if !next.came.remove(&member) {
                    next.went.insert(member, how);
                }
            }
            Said::Written(number) | Said::Bumped(number) => {
                next.number = *number;
                if matches!(said, Said::Written(_)) {
                    next.missed = u32::try_from(number - last - 1).unwrap_or(0);
                    next.unsettled = unsettled_since.map_or(Duration::ZERO, |since| between(since, *time));
                    written = Some(*time);
                }
                last = *number;
                steps.push(std::mem::take(&mut next));
            }
        }
    }
    steps
}
