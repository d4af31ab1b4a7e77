//! A group's cause as a review tells it: in the past tense, and with a clock time where Why says "ago". It is made of the
//! same figures as Why.

use std::time::Duration;

use crate::diagnosis::cause::what_changed::TimelineEventKind;
use crate::diagnosis::cause::{Advice, Figure};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::view::GroupView;
use crate::model::figures::{capital, count, plural, rate};
use crate::model::{Name, Tense, Wall};
use crate::output::look::Look;
use crate::output::wording::{advice, group_summary};

/// The greatest width of a name.
const NAME_WIDTH: usize = 40;

/// A sentence without a full stop.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct PastCause {
    pub words: String,
    /// When it happened, if it is an event. The words have that time.
    pub at: Option<Wall>,
}

/// The cause that the group had at `then`. `None` if lagtop knew none, or only advised to wait. `clock` writes a time.
pub(crate) fn of(group: &GroupView, then: Wall, clock: &dyn Fn(Wall) -> String, look: &Look) -> Option<PastCause> {
    let cause = Cause { advice: group.root_cause_advice()?, group, look };
    if cause.advice.remedy == "slow_deployment" {
        return cause.deployment(then, clock);
    }
    // The sentence about the rise of the lag covers more input, and has its figures.
    let is_event = |what: &TimelineEventKind| {
        !matches!(
            what,
            TimelineEventKind::Burst { .. } | TimelineEventKind::InputRose { .. } | TimelineEventKind::Recurrence(_)
        )
    };
    let mut observations = group.incident_timeline().into_iter().flat_map(|changed| &changed.events);
    match observations.find(|seen| group.is_explained_by(seen) && is_event(&seen.kind)) {
        Some(seen) => {
            let words = match &seen.kind {
                TimelineEventKind::Members { change: Change { members: (before, after), .. }, .. } => {
                    format!("it went from {before} to {}", plural(*after, "member"))
                }
                other => other.describe(Tense::Past),
            };
            Some(match &seen.kind {
                TimelineEventKind::Members { change, .. } if change.was_unwatched => PastCause {
                    words: format!("Between {} and {}, {words}", clock(change.began), clock(change.ended)),
                    at: None,
                },
                _ => PastCause { words: format!("At {}, {words}", clock(seen.at)), at: Some(seen.at) },
            })
        }
        None => Some(PastCause { words: cause.condition()?, at: None }),
    }
}

/// What is left to say of a backlog whose rise lagtop has not seen.
pub(crate) fn of_backlog(group: &GroupView) -> Option<String> {
    if group.root_cause_advice().is_some_and(|cause| cause.remedy == "more_members") {
        let (output, input) = (group.rates.consumed?.per_second, group.rates.written?.per_second);
        return Some(format!("It had too few members: they read {} while {} arrived", rate(output), rate(input)));
    }
    (group.judgement.verdict == Verdict::CatchingUp).then(|| "It was working off an older backlog".to_owned())
}

struct Cause<'a> {
    advice: &'a Advice,
    group: &'a GroupView,
    look: &'a Look,
}

impl Cause<'_> {
    /// A cause that held for a while, and has no time of its own. The names of remedies and figures are released in JSON, so
    /// they cannot change.
    fn condition(&self) -> Option<String> {
        Some(match self.advice.remedy {
            // Their Why already tells what has happened.
            "slow_poll" | "session_timeout" | "shared_instance_id" | "shared_limit" | "past_end"
            | "surplus_members" | "new_topics" | "vanished_backlog" => advice::why(self.advice, self.look)?,
            "crash_loop" | "autoscaler" => {
                let rhythm = self.group.rebalances.rhythm()?;
                format!("Its rebalances recurred: {}", rhythm.describe(Tense::Past, &ToString::to_string))
            }
            "shared_cause" => capital(&self.group.shared_cause()?.describe(Tense::Past)),
            "no_leader" => format!("{} had no leader", self.counted("partitions", "partition")?),
            "skipped_records" => {
                let possible = self.count("possibly_skipped")?;
                match self.count("records")?.saturating_sub(possible) {
                    0 => format!("Its commits may have skipped {} records of {}", count(possible), self.place()?),
                    lost => format!("Its commits skipped {} records of {}", count(lost), self.place()?),
                }
            }
            "no_input" => match self.place() {
                Some(topic) => format!("The input of {topic} stopped"),
                None => "No input arrived for longer than its max-silence".to_owned(),
            },
            "open_transaction" => {
                format!("A transaction stayed open at offset {} of {}", self.count("start_offset")?, self.place()?)
            }
            "restoring" => "It may have been restoring its state".to_owned(),
            "long_batch" => "Its members were in a long batch".to_owned(),
            "stuck_record" | "left_behind" => match self.count("offset").zip(self.place()) {
                Some((offset, place)) => format!("It did not get past offset {offset} of {place}"),
                None => "One new owner after the other failed to move a commit".to_owned(),
            },
            "silent_members" => match (self.count("members")?, self.member()) {
                (1, Some(member)) => format!("{member} stopped committing, but did not leave"),
                _ => format!("{} stopped committing", self.counted("members", "member")?),
            },
            "fetch_quota" => {
                let partitions = self.counted("partitions", "partition")?;
                format!("{partitions} waited while the others went on, perhaps because of a fetch quota")
            }
            "shared_group_id" => "Two applications probably shared its group id".to_owned(),
            "no_consumers" => {
                format!("{} of {} had no consumer", self.counted("partitions", "partition")?, self.place()?)
            }
            "restarts" => format!("Its members restarted {} times", self.count("restarts")?),
            "waits_on_purpose" => "Its records waited for a constant time, perhaps on purpose".to_owned(),
            "costly_records" => {
                format!("Records of {} probably cost more: they were read at {}", self.place()?, self.rate("capacity")?)
            }
            "slow_member" => {
                let (member, own, peers) = (self.member()?, self.rate("capacity")?, self.rate("peer_rate")?);
                format!("Probably a slow member: {member} read {own}, the others at least {peers}")
            }
            "hot_partition" => {
                let (place, input, speed) = (self.place()?, self.rate("written")?, self.rate("capacity")?);
                format!("One partition was the limit: {place} received {input}, and could be read at {speed}")
            }
            "small_topics" => {
                format!("Its assignor left {} of {} idle", self.count("idle")?, self.counted("members", "member")?)
            }
            "skewed_lag" | "more_members" => group_summary::unevenness(self.group, Tense::Past, self.look)?,
            // The others are steps or effects, or have an observation that explains them.
            _ => return None,
        })
    }

    fn deployment(&self, then: Wall, clock: &dyn Fn(Wall) -> String) -> Option<PastCause> {
        let ago = Duration::from_millis(self.count("ago_ms")?.try_into().ok()?);
        let change = self.group.changes.iter().rfind(|change| change.began <= then.minus(ago))?;
        let event = format!("{} at {}", change.full_replacement_label(), clock(change.began));
        let words = match self.rate("output_before").zip(self.rate("output")) {
            Some((before, after)) => format!("Throughput fell from {before} to {after} with {event}"),
            None => format!("It fell behind after {event}"),
        };
        Some(PastCause { words, at: Some(change.began) })
    }

    fn count(&self, figure: &str) -> Option<u128> {
        if let Figure::Count(number) = self.advice.figure(figure)? { Some(*number) } else { None }
    }

    fn counted(&self, figure: &str, thing: &str) -> Option<String> {
        Some(plural(self.count(figure)?.try_into().ok()?, thing))
    }

    fn rate(&self, figure: &str) -> Option<String> {
        if let Figure::Rate(per_second) = self.advice.figure(figure)? { Some(rate(*per_second)) } else { None }
    }

    fn name(&self, figure: &str) -> Option<&Name> {
        if let Figure::Name(name) = self.advice.figure(figure)? { Some(name) } else { None }
    }

    /// Its partition, or else its topic.
    fn place(&self) -> Option<String> {
        let partition = self.count("partition").map_or_default(|number| format!("-{number}"));
        Some(self.look.name(self.name("topic")?, NAME_WIDTH) + &partition)
    }

    fn member(&self) -> Option<String> {
        let id = self.name("member")?;
        let member = self.group.members.iter().find(|member| member.id == *id)?;
        Some(self.look.name(&member.name(), NAME_WIDTH))
    }
}
