//! An assignment as a picture: each member is a meter, and its partitions are a list beside it. The screen and the report
//! both draw these.

use crate::diagnosis::evidence::{Drain, PartitionView};
use crate::diagnosis::forecast::{LagSum, MemberLoads};
use crate::diagnosis::plan::PlannedGroup;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::Judgement;
use crate::model::Name;

/// The load at which a bar is cut off (3.0 is 300 %), so that a load of 100 % still fills a third of the width.
const MAX_DRAWN_LOAD_RATIO: f64 = 3.0;

/// The quantity that the length of a member's bar shows.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BarQuantity {
    Load,
    /// The member's share of the group's input.
    Input,
    Lag,
}

/// Whether a bar shows the current assignment or the planned one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AssignmentSide {
    Current,
    Planned,
}

/// Whether a member keeps up, which is the colour of its meter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum MemberOutlook {
    KeepsUp,
    FallsBehind,
    Unknown,
}

/// A partition in the list beside a meter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct ListedPartition<'a> {
    /// The short name of its topic; `None` if the group has only one.
    pub topic: Option<&'a Name>,
    pub number: i32,
    pub is_late: bool,
}

/// Which of a member's partitions a list has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Holding {
    Owns,
    /// Those that it owns now and under the plan.
    Keeps,
    Gets,
}

/// A chart with one bar per group member, whose length is the member's load or lag. The bars of the current and the
/// planned assignment share one scale.
#[derive(Clone, Copy)]
pub(crate) struct AssignmentBarChart<'a> {
    pub group: &'a PlannedGroup,
    /// Whether the plan is drawn beside the current assignment.
    pub shows_plan: bool,
    /// Whether the drawn plan would not cure the cause. Planned loads take the members' speeds as they are, so they
    /// would promise a cure.
    pub is_plan_ruled_out: bool,
}

/// A topic, and the part of its name that sets it apart from the group's other topics.
#[derive(Debug, Clone)]
pub(super) struct TopicWord {
    topic: Name,
    word: Option<Name>,
}

/// Each member's share of the input of a group that keeps up, from 0 to 1. Empty for any other, and without input.
#[derive(Debug, Clone, Default)]
pub(super) struct InputShares {
    current: Vec<f64>,
    planned: Vec<f64>,
}

impl InputShares {
    pub(super) fn of(group: &PlannedGroup) -> Self {
        let Some(rates) = &group.consumers.steady_rates else { return Self::default() };
        let total: f32 = rates.input.iter().sum();
        if !group.keeps_up() || total <= 0.0 {
            return Self::default();
        }
        let share =
            |owned: &[usize]| owned.iter().map(|index| f64::from(rates.input[*index] / total)).sum::<f64>().abs();
        Self {
            current: group
                .members
                .iter()
                .map(|member| share(member.partitions.as_deref().unwrap_or_default()))
                .collect(),
            planned: (0..group.members.len()).map(|member| share(group.planned_partitions(member))).collect(),
        }
    }

    fn on(&self, side: AssignmentSide) -> &[f64] {
        if side == AssignmentSide::Current { &self.current } else { &self.planned }
    }
}

impl BarQuantity {
    pub(crate) fn title(self) -> &'static str {
        match self {
            Self::Load => "Load",
            Self::Input => "Input",
            Self::Lag => "Lag",
        }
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

    pub(crate) fn input_share(self, member: usize, side: AssignmentSide) -> Option<f64> {
        self.group.input_shares().on(side).get(member).copied()
    }

    /// The share of the busiest member. It is 0 unless the group keeps up.
    pub(crate) fn highest_input_share(self, side: AssignmentSide) -> f64 {
        self.group.input_shares().on(side).iter().copied().fold(0.0, f64::max)
    }

    /// Chooses what the bar lengths show. An overloaded member never catches up, whatever its lag, and the lag of a
    /// group that keeps up is only noise. Both have loads (produce rate ÷ capacity), unless no capacity is known.
    pub(crate) fn bar_quantity(self) -> BarQuantity {
        let has_headroom = self.group.headroom().is_some() || self.group.traffic().is_some();
        if has_headroom || (self.highest_load() > 1.0 && !self.is_plan_ruled_out) {
            BarQuantity::Load
        } else if self.group.input_shares().current.is_empty() {
            BarQuantity::Lag
        } else {
            BarQuantity::Input
        }
    }

    /// The load, share or lag at which a bar fills the whole width.
    pub(crate) fn value_at_full_width(self) -> f64 {
        match self.bar_quantity() {
            BarQuantity::Load => return self.highest_load().clamp(1.0, MAX_DRAWN_LOAD_RATIO),
            BarQuantity::Input => {
                let planned = if self.shows_plan { self.highest_input_share(AssignmentSide::Planned) } else { 0.0 };
                return self.highest_input_share(AssignmentSide::Current).max(planned);
            }
            BarQuantity::Lag => {}
        }
        let planned = if self.shows_plan { self.group.plan().map(|plan| &plan.metrics) } else { None };
        self.group.metrics.iter().chain(planned).map(|metrics| metrics.largest_lag).fold(1, u128::max) as f64
    }

    /// The value that the bar of the member with index `member` shows, as [`Self::bar_quantity`] chooses.
    pub(crate) fn meter_value(self, member: usize, side: AssignmentSide) -> f64 {
        let value = match self.bar_quantity() {
            BarQuantity::Load => self
                .member_loads(side)
                .and_then(|loads| loads.load_of_member(member))
                .map(|load| load.produce_rate_over_capacity),
            BarQuantity::Input => self.input_share(member, side),
            BarQuantity::Lag => self.member_lag(member, side).map(|lag| lag.records as f64),
        };
        value.unwrap_or(0.0)
    }

    /// `None` if there is no such assignment.
    pub(crate) fn member_lag(self, member: usize, side: AssignmentSide) -> Option<LagSum> {
        match side {
            AssignmentSide::Current => self.group.metrics.is_some().then(|| self.group.member_lag(member)),
            AssignmentSide::Planned => Some(self.group.plan()?.members.get(member)?.lag_sum()),
        }
    }

    /// A member's partitions, sorted by topic and number. Under the plan, only one with a stuck record stays late.
    pub(crate) fn partitions(self, member: usize, holding: Holding) -> Vec<ListedPartition<'a>> {
        let (group, words) = (self.group, self.group.topic_words());
        let indexes = match holding {
            Holding::Owns => {
                group.members.get(member).and_then(|member| member.partitions.as_deref()).unwrap_or_default()
            }
            Holding::Keeps | Holding::Gets => group.planned_partitions(member),
        };
        let is_listed = |row: &&PartitionView| match holding {
            Holding::Owns => true,
            Holding::Keeps => row.owner == Some(member),
            Holding::Gets => row.owner != Some(member),
        };
        let listed = |row: &PartitionView| {
            let topic = words.binary_search_by(|known| known.topic.cmp(&row.topic)).ok();
            let judgement = self.group.judgement_of(row);
            let stays_late = holding == Holding::Owns || self.is_plan_ruled_out || is_stuck(judgement);
            ListedPartition {
                topic: topic.and_then(|index| words[index].word.as_ref()),
                number: row.partition,
                is_late: stays_late && judgement.severity <= Severity::Warn,
            }
        };
        indexes.iter().filter_map(|index| group.partitions.get(*index)).filter(is_listed).map(listed).collect()
    }

    /// The group's topic, if it has only one. The lists then have bare numbers.
    pub(crate) fn only_topic(self) -> Option<&'a Name> {
        if let [only] = self.group.topic_words() { Some(&only.topic) } else { None }
    }

    /// A member is not said to keep up without evidence: its load, a forecast, or a verdict that is fine.
    pub(crate) fn outlook(self, member: usize, side: AssignmentSide) -> MemberOutlook {
        let group = self.group;
        let load = self.member_loads(side).and_then(|loads| loads.load_of_member(member));
        if load.is_some_and(|load| load.produce_rate_over_capacity > 1.0) {
            return MemberOutlook::FallsBehind;
        }
        let planned = group.plan().and_then(|plan| plan.members.get(member)).filter(|planned| {
            side == AssignmentSide::Planned && planned.gained + planned.lost > 0 && !self.is_plan_ruled_out
        });
        let Some(now) = group.members.get(member) else { return MemberOutlook::Unknown };
        let owned = if planned.is_some() {
            group.planned_partitions(member)
        } else {
            now.partitions.as_deref().unwrap_or_default()
        };
        let has_stopped = now.judgement.verdict == Verdict::Stopped && now.judgement.severity <= Severity::Warn;
        match (planned.map_or(now.drain, |planned| planned.drain).drain, now.judgement.severity) {
            _ if has_stopped
                || owned.iter().filter_map(|index| group.partition_judgements.get(*index)).any(is_stuck) =>
            {
                MemberOutlook::FallsBehind
            }
            (Drain::In(_) | Drain::Done, _) => MemberOutlook::KeepsUp,
            (Drain::Never, _) => MemberOutlook::FallsBehind,
            _ if planned.is_some_and(|planned| planned.moves_backlog) => MemberOutlook::Unknown,
            (_, Severity::Critical | Severity::Warn) => MemberOutlook::FallsBehind,
            (_, Severity::Unknown) => MemberOutlook::Unknown,
            (_, Severity::Note | Severity::Ok) => MemberOutlook::KeepsUp,
        }
    }
}

fn is_stuck(partition: &Judgement) -> bool {
    partition.verdict == Verdict::Stalled && partition.severity <= Severity::Warn
}

/// `partitions` must be sorted by topic.
pub(super) fn topic_words(partitions: &[PartitionView]) -> Box<[TopicWord]> {
    let topics: Vec<&Name> = partitions.chunk_by(|a, b| a.topic == b.topic).map(|rows| &rows[0].topic).collect();
    topics
        .iter()
        .zip(short_topic_names(&topics))
        .map(|(topic, word)| TopicWord { topic: (*topic).clone(), word })
        .collect()
}

/// The names without the dotted parts with which all of them begin and end: `refunds` for `prod.pay.refunds.v1`. Each
/// keeps at least one part, so they stay distinct. A single topic needs no name, and gets `None`.
pub(crate) fn short_topic_names(topics: &[&Name]) -> Vec<Option<Name>> {
    if topics.len() == 1 {
        return vec![None];
    }
    let mut parts: Vec<Vec<&str>> = topics.iter().map(|topic| topic.raw().split('.').collect()).collect();
    let can_spare = |parts: &[Vec<&str>]| !parts.is_empty() && parts.iter().all(|name| name.len() > 1);
    while can_spare(&parts) && parts.iter().all(|name| name.last() == parts[0].last()) {
        for name in &mut parts {
            name.pop();
        }
    }
    while can_spare(&parts) && parts.iter().all(|name| name[0] == parts[0][0]) {
        for name in &mut parts {
            name.remove(0);
        }
    }
    parts.into_iter().map(|name| Some(Name::new(name.join(".")))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_topic_is_named_by_what_sets_it_apart() {
        let short = |topics: &[&str]| -> Vec<String> {
            let topics: Vec<Name> = topics.iter().map(|topic| Name::new(*topic)).collect();
            short_topic_names(&topics.iter().collect::<Vec<_>>()).iter().flatten().map(ToString::to_string).collect()
        };
        assert_eq!(short(&["orders", "refunds"]), ["orders", "refunds"]);
        assert_eq!(short(&["prod.pay.orders.v1", "prod.pay.refunds.v1"]), ["orders", "refunds"]);
        assert_eq!(short(&["prod.orders", "prod.orders.retry"]), ["orders", "orders.retry"]);
        assert_eq!(short(&["orders"]), [""; 0]);
        assert_eq!(short(&[]), [""; 0]);
    }
}
