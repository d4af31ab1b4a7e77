//! What the remedies go by: a group's verdict, members, partitions and past, as of one moment.

use std::time::Duration;

use crate::assign::{Assignor, Protocol};
use crate::health::rebalances::Summary;
use crate::health::verdict::rules::{self, Rule};
use crate::health::{Drain, Finding, IdleReason, Judgement, LagTotals, PartitionLag, Reason, TimeLag, Verdict};
use crate::model::{GroupKind, Name, Wall};

pub struct Situation<'a> {
    pub kind: &'a GroupKind,
    /// The group's name for its assignor.
    pub assignor: Option<&'a Name>,
    pub judgement: &'a Judgement,
    pub totals: &'a LagTotals,
    pub rebalances: &'a Summary,
    pub now: Wall,
    pub members: Vec<Member>,
    /// In the same order as in the findings of [`Self::judgement`].
    pub partitions: Vec<Partition<'a>>,
    /// When the lag is gone under the current assignment.
    pub drain: Drain,
    /// The time within which the lag should be gone.
    pub drain_within: Duration,
    pub plan: Option<Plan>,
    pub planner: &'a dyn Planner,
}

/// A member.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Member {
    /// What the member is called on screens.
    pub label: Name,
    /// Why it has no partitions, if it has none.
    pub idle: Option<IdleReason>,
    /// Whether that assumes that all members subscribe to the same topics.
    pub idle_assumed: bool,
    /// Its throughput while it had a backlog, in records per second.
    pub capacity: Option<f64>,
}

/// A partition.
#[derive(Debug, Clone, Default)]
pub struct Partition<'a> {
    pub topic: Name,
    pub number: i32,
    pub lag: PartitionLag,
    /// The index of the member that has it.
    pub owner: Option<usize>,
    pub commit: Option<i64>,
    pub start: Option<i64>,
    pub end: Option<i64>,
    /// Last stable offset.
    pub stable: Option<i64>,
    /// How long a transaction has been open.
    pub open_for: TimeLag,
    /// Records per second.
    pub written: Option<f64>,
    pub consumed: Option<f64>,
    pub time_to_loss: Option<Duration>,
    pub retention: Retention,
    pub judgement: Option<&'a Judgement>,
}

/// What a topic keeps of a partition.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Retention {
    /// `retention.ms`
    pub time: Limit,
    /// `retention.bytes`
    pub size: Limit,
    /// `segment.bytes`: how much more than its limit a partition may hold.
    pub segment: Limit,
}

/// A limit in milliseconds or bytes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Limit {
    #[default]
    Unknown,
    Unlimited,
    At(u64),
}

impl Limit {
    /// The limit that a topic's configuration sets. −1 means that there is none.
    pub fn of(value: Option<i64>) -> Self {
        value.map_or(Self::Unknown, |value| u64::try_from(value).map_or(Self::Unlimited, Self::At))
    }

    pub(super) fn value(self) -> Option<u64> {
        if let Self::At(value) = self { Some(value) } else { None }
    }
}

/// The best other assignment that the group can have.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Plan {
    pub assignor: Assignor,
    pub moves: usize,
    /// The largest lag of a member, now and under the plan.
    pub largest: (u128, u128),
    pub drain: Drain,
    /// Whether the plan is worth its moves.
    pub gains: bool,
}

/// Questions that take time to answer. A remedy asks them only if the answer matters.
pub trait Planner {
    /// The built-in assignor that comes nearest to the plan: its setting, and the largest lag of a member under it.
    /// `None` if none is better than the current assignment.
    fn nearest(&self) -> Option<(&'static str, &'static str, Assignor, u128)>;

    /// How many members the group needs.
    fn needed(&self, within: Duration) -> Option<Needed>;
}

/// The number of members that a group needs, if its own assignor deals them their partitions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Needed {
    /// For the lag to fall; `None` if no number of members is enough.
    pub to_fall: Option<usize>,
    /// For the lag to be gone in time.
    pub in_time: Option<usize>,
    /// More members than this have nothing to do.
    pub most: usize,
}

impl<'a> Situation<'a> {
    /// Whether every partition with a known lag was watched long enough for lags and rates to mean something.
    pub(super) fn is_watched(&self) -> bool {
        let known = self.partitions.iter().filter(|partition| partition.lag.records().is_some());
        known.filter_map(|partition| partition.judgement).all(|judgement| judgement.completeness >= 1.0)
    }

    /// The rule behind the verdict. Trouble that only stays because it is unresolved has the rule that its verdict is about.
    pub(super) fn reason(&self) -> Option<&'static Rule> {
        let Judgement { verdict, reasons, .. } = self.judgement;
        let decides = |finding: &&Finding| finding.verdict == *verdict && !matches!(finding.reason, Reason::Remark(_));
        let same = reasons.iter().filter(decides).map(|it| it.reason.declaration());
        let usual = match verdict {
            Verdict::Lagging => Some(&rules::BEHIND),
            Verdict::Stalled => Some(&rules::STUCK),
            _ => None,
        };
        let lead = self.judgement.lead().map(|lead| lead.reason.declaration());
        lead.into_iter().chain(same).chain(usual).find(|rule| **rule != rules::UNRESOLVED).or(lead)
    }

    /// The finding with this rule, and the partition that shows it most.
    pub(super) fn finding(&self, rule: &Rule) -> Option<(&'a Finding, &Partition<'a>)> {
        let finding = self.judgement.reasons.iter().find(|finding| finding.reason.declaration() == rule)?;
        Some((finding, self.partitions.get(finding.partition?)?))
    }

    /// The group's own assignor, if lagtop knows it.
    pub(super) fn assignor(&self) -> Option<Assignor> {
        let protocol = match self.kind {
            GroupKind::Classic => Protocol::Classic,
            GroupKind::Consumer => Protocol::Consumer,
            _ => return None,
        };
        Assignor::of_group(protocol, self.assignor?.raw())
    }

    /// What a member is called on screens.
    pub(super) fn label(&self, member: Option<usize>) -> Name {
        let member = member.and_then(|member| self.members.get(member));
        member.map_or_else(|| Name::new("its consumer"), |member| member.label.clone())
    }
}

impl Partition<'_> {
    /// Whether this rule applies to it.
    pub(super) fn has(&self, rule: &Rule) -> bool {
        self.judgement.iter().flat_map(|judgement| &judgement.reasons).any(|it| it.reason.declaration() == rule)
    }

    /// The partition as people write it, such as `payments-3`.
    pub(super) fn name(&self) -> String {
        format!("{}-{}", self.topic, self.number)
    }

    /// How many times as many records as now the log would hold after this time, if none were deleted.
    pub(super) fn grows_by(&self, time: Duration) -> Option<f64> {
        let held = self.end?.checked_sub(self.start?).filter(|held| *held > 0)? as f64;
        Some(1.0 + self.written? * time.as_secs_f64() / held)
    }
}
