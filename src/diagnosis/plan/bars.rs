//! An assignment as a picture: each member is a bar, and its partitions are the segments. The screen and the report
//! both draw these.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use crate::diagnosis::evidence::{PartitionLag, Reset};
use crate::diagnosis::forecast::{MemberLoads, lag_for_planning};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::{GroupView, PartitionView};
use crate::model::{Name, OrderBy};

/// The load at which a bar is cut off (3.0 is 300 %), so that a load of 100 % still fills a third of the width.
const MAX_DRAWN_LOAD_RATIO: f64 = 3.0;

/// The quantity that the length of a member's bar shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BarQuantity {
    Load,
    Lag,
}

/// Whether a bar shows the current assignment or the planned one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AssignmentSide {
    Current,
    Planned,
}

/// The part of a member's bar that stands for one partition.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) struct PartitionSegment<'a> {
    /// The letter that abbreviates the partition's topic. Empty if the group has one topic.
    pub topic_letter: &'a str,
    pub partition: i32,
    /// The partition's fraction of the bar's length, from 0 to 1.
    pub fraction_of_bar: f64,
    /// The plan gives the partition to another member.
    pub is_moved_by_plan: bool,
    /// Decides its colour. A note is neutral: the partition is not in trouble, and not known to be read in time either.
    pub severity: Severity,
}

/// A chart with one bar per group member, whose length is the member's load or lag. The bars of the current and the
/// planned assignment share one scale.
#[derive(Clone, Copy)]
pub(crate) struct AssignmentBarChart<'a> {
    pub group: &'a GroupView,
    /// Whether the plan is drawn beside the current assignment.
    pub shows_plan: bool,
    /// Whether the drawn plan would not cure the cause. Planned loads take the members' speeds as they are, so they
    /// would promise a cure.
    pub is_plan_ruled_out: bool,
}

/// The letter that abbreviates a topic in partition labels, such as the `p` of payments in `p3`.
#[derive(Debug, Clone)]
pub(crate) struct TopicLetter {
    pub topic: Name,
    pub letter: String,
    backlog_records: u128,
}

impl BarQuantity {
    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Load => "Load",
            Self::Lag => "Lag",
        }
    }
}

impl PartitionSegment<'_> {
    /// The text on the segment, such as `3`, or `p3*` for partition 3 of payments if the plan moves it.
    pub(crate) fn label(&self) -> String {
        format!("{}{}{}", self.topic_letter, self.partition, if self.is_moved_by_plan { "*" } else { "" })
    }
}

impl<'a> AssignmentBarChart<'a> {
    pub(crate) fn member_loads(self, side: AssignmentSide) -> Option<&'a MemberLoads> {
        match side {
            AssignmentSide::Current => Some(self.group.current_member_loads()),
            AssignmentSide::Planned if self.shows_plan && !self.is_plan_ruled_out => self.group.planned_loads(),
            AssignmentSide::Planned => None,
        }
    }

    /// The highest load of any member under the current or the planned assignment. It is 0 if no load is known.
    pub(crate) fn highest_load(self) -> f64 {
        let highest = [AssignmentSide::Current, AssignmentSide::Planned]
            .into_iter()
            .filter_map(|side| self.member_loads(side)?.most_loaded_member());
        highest.map(|(_, load)| load.produce_rate_over_capacity).fold(0.0, f64::max)
    }

    /// Chooses what the bar lengths show: load (produce rate ÷ capacity) if any member is overloaded, and otherwise
    /// lag. An overloaded member never catches up, whatever its lag.
    pub(crate) fn bar_quantity(self) -> BarQuantity {
        if self.highest_load() > 1.0 && !self.is_plan_ruled_out { BarQuantity::Load } else { BarQuantity::Lag }
    }

    /// The load or lag at which a bar fills the whole width.
    pub(crate) fn value_at_full_width(self) -> f64 {
        if self.bar_quantity() == BarQuantity::Load {
            return self.highest_load().min(MAX_DRAWN_LOAD_RATIO);
        }
        let planned = if self.shows_plan { self.group.plan().map(|plan| &plan.metrics) } else { None };
        self.group.metrics.iter().chain(planned).map(|metrics| metrics.largest_lag).fold(1, u128::max) as f64
    }

    /// The value that the bar of the member with index `member` shows: its load or its lag, as [`Self::bar_quantity`]
    /// chooses.
    pub(crate) fn member_load_or_lag(self, member: usize, side: AssignmentSide) -> f64 {
        let group = self.group;
        let value = match (self.bar_quantity(), side) {
            (BarQuantity::Load, _) => self
                .member_loads(side)
                .and_then(|loads| loads.load_of_member(member))
                .map(|load| load.produce_rate_over_capacity),
            (BarQuantity::Lag, AssignmentSide::Current) => {
                group.metrics.as_ref().and_then(|metrics| metrics.loads.get(member)).map(|load| load.lag as f64)
            }
            (BarQuantity::Lag, AssignmentSide::Planned) => {
                group.plan().and_then(|plan| plan.members.get(member)).map(|planned| planned.lag as f64)
            }
        };
        value.unwrap_or(0.0)
    }

    /// One segment for each of a member's partitions, sorted by topic and partition number.
    pub(crate) fn segments(self, member: usize, side: AssignmentSide) -> Vec<PartitionSegment<'a>> {
        let group = self.group;
        let indexes = match side {
            AssignmentSide::Current => {
                group.members.get(member).and_then(|member| member.partitions.as_deref()).unwrap_or_default()
            }
            AssignmentSide::Planned => group.planned_partitions(member),
        };
        let measure = self.bar_quantity();
        let weight = |partition: &PartitionView| match measure {
            BarQuantity::Load => partition.rates.written.map_or(0.0, |rate| rate.per_second.max(0.0)),
            BarQuantity::Lag => assumed_lag(group, partition) as f64,
        };
        let partitions = indexes.iter().filter_map(|index| Some((*index, group.partitions.get(*index)?)));
        let total: f64 = partitions.clone().map(|(_, partition)| weight(partition)).sum();
        let letters = group.topic_letters();
        let by_load = match measure {
            BarQuantity::Load if self.member_load_or_lag(member, side) > 1.0 => self.overload_severity(),
            BarQuantity::Load => Severity::Ok,
            BarQuantity::Lag => Severity::Note,
        };
        // Where a plan changes how fast partitions are read, the forecast replaces their trouble. A stuck record stays.
        let moves_backlog =
            || group.plan().and_then(|plan| plan.members.get(member)).is_some_and(|it| it.moves_backlog);
        let is_forecast = side == AssignmentSide::Planned
            && !self.is_plan_ruled_out
            && (measure == BarQuantity::Load || moves_backlog());
        let segment = |(index, partition): (usize, &PartitionView)| PartitionSegment {
            topic_letter: letters
                .binary_search_by(|letter| letter.topic.cmp(&partition.topic))
                .map_or("", |topic| &letters[topic].letter),
            partition: partition.partition,
            fraction_of_bar: if total > 0.0 { weight(partition) / total } else { 0.0 },
            is_moved_by_plan: self.shows_plan && group.planned_owner(index) != partition.owner,
            severity: if is_forecast && partition.judgement.verdict != Verdict::Stalled {
                by_load
            } else {
                // An overload is the trouble of each partition that has a backlog, even before that is late.
                let has_backlog = !partition.rates.in_flight && partition.lag.records() > Some(0);
                let is_falling_behind = has_backlog && by_load <= Severity::Warn;
                if is_falling_behind {
                    by_load
                } else {
                    own_trouble(group, partition).unwrap_or(by_load.max(Severity::Note))
                }
            },
        };
        partitions.map(segment).collect()
    }

    /// The severity of a member that cannot keep up. That is at least worth a look.
    pub(crate) fn overload_severity(self) -> Severity {
        self.group.judgement.severity.min(Severity::Warn)
    }

    /// The topics with their letters, largest backlog first, because a narrow legend has room for only some topics.
    pub(crate) fn topics_for_legend(self) -> Vec<&'a TopicLetter> {
        let mut topics: Vec<&TopicLetter> = self.group.topic_letters().iter().collect();
        topics.order_by_key(|topic| Reverse(topic.backlog_records));
        topics
    }
}

fn own_trouble(group: &GroupView, partition: &PartitionView) -> Option<Severity> {
    match partition.judgement.rank() {
        (severity @ (Severity::Critical | Severity::Warn), _) => Some(severity),
        // A slow drain is a warning only for the whole group.
        (_, Verdict::CatchingUp) if group.judgement.rank() == (Severity::Warn, Verdict::CatchingUp) => {
            Some(Severity::Warn)
        }
        (_, Verdict::CatchingUp | Verdict::Unknown) => Some(Severity::Note),
        _ => None,
    }
}

/// The lag that plans count for a partition, in records. Without a commit, it depends on `auto.offset.reset`.
fn assumed_lag(group: &GroupView, partition: &PartitionView) -> u64 {
    match partition.lag {
        PartitionLag::NoCommit { held } if group.diagnosis().start_position.auto_offset_reset() == Reset::Earliest => {
            held.unwrap_or(0)
        }
        lag => lag_for_planning(&lag),
    }
}

/// Gives each topic a letter: its initial if all initials differ, and otherwise a, b, c and so on.
pub(super) fn topic_letters(partitions: &[PartitionView]) -> Box<[TopicLetter]> {
    let topics: Vec<&[PartitionView]> = partitions.chunk_by(|a, b| a.topic == b.topic).collect();
    let initial = |rows: &[PartitionView]| rows[0].topic.raw().chars().next().filter(char::is_ascii_alphabetic);
    let initials: BTreeSet<char> = topics.iter().filter_map(|rows| initial(rows)).collect();
    let letter = |(index, rows): (usize, &&[PartitionView])| TopicLetter {
        topic: rows[0].topic.clone(),
        letter: match initial(rows) {
            _ if topics.len() == 1 => String::new(),
            Some(initial) if initials.len() == topics.len() => initial.to_string(),
            _ => letters_for_index(index),
        },
        backlog_records: rows
            .iter()
            .filter(|row| !row.rates.in_flight)
            .filter_map(|row| row.lag.records())
            .map(u128::from)
            .sum(),
    };
    topics.iter().enumerate().map(letter).collect()
}

/// Converts an index to letters like a spreadsheet column: 0 is a, 25 is z, and 26 is aa.
fn letters_for_index(index: usize) -> String {
    let mut letters = if index < 26 { String::new() } else { letters_for_index(index / 26 - 1) };
    letters.push(char::from(b'a' + (index % 26) as u8));
    letters
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_topic_has_a_letter_of_its_own() {
        let letters = |topics: &[&str]| -> Vec<String> {
            let row = |topic: &&str| PartitionView { topic: Name::new(*topic), ..PartitionView::default() };
            topic_letters(&topics.iter().map(row).collect::<Vec<_>>()).into_iter().map(|topic| topic.letter).collect()
        };
        assert_eq!(letters(&["orders", "orders"]), [""]);
        assert_eq!(letters(&["orders", "refunds"]), ["o", "r"]);
        assert_eq!(letters(&["prod.orders", "prod.refunds"]), ["a", "b"]);
        assert_eq!(letters(&["\x1b", "7"]), ["a", "b"]);
        assert_eq!([25, 26, 27, 702].map(letters_for_index), ["z", "aa", "ab", "aaa"]);
    }
}
