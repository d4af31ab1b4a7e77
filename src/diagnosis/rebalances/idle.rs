//! Why a member has no partitions.

use std::fmt;

use crate::assign::GroupInput;
use crate::model::figures::plural;
use crate::model::{Tasks, TopicPartitions};

/// Why a member has no partitions. If several reasons apply, the first variant counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum IdleReason {
    /// The group is rebalancing, so the member may still get partitions.
    Rebalancing,
    /// The target assignment gives the member partitions that other members have not revoked yet.
    WaitsForRevocation { partitions: usize },
    /// A topic has grown, and the leader of the classic group has not refreshed its metadata yet.
    AwaitsMetadataRefresh,
    /// The member joined after the current assignment was computed.
    JoinedSince,
    /// None of the topics that the member subscribes to exist.
    NothingSubscribed,
    /// The topics that the member subscribes to have fewer partitions than subscribers.
    MoreMembersThanPartitions { members: usize, partitions: usize },
    /// The assignor gave the member nothing, although there are enough partitions or tasks. The range assignor does
    /// this with several small topics.
    LeftOut,
    /// Streams: no member gets tasks while the group is NotReady.
    NotReady,
    /// The Kafka Streams member has only standby or warm-up tasks.
    NoActiveTask { standby: bool, warmup: bool },
    /// Streams: there are fewer tasks than members.
    MoreMembersThanTasks { members: usize, tasks: usize },
}

/// Whether the assignment of a member without partitions is final, and if not, what the member waits for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum AssignmentState {
    /// The assignment is final, and gives the member nothing.
    Settled,
    Rebalancing,
    /// The target assignment gives the member this many partitions, and the member owns none of them yet.
    Awaits(usize),
    /// The current assignment was computed before the member joined.
    Joined,
    /// Streams: a topic of the topology is missing, or the coordinator has not checked yet.
    NotReady,
}

impl AssignmentState {
    /// Why the member has no partitions yet; `None` if the assignment is final.
    fn idle_reason(self) -> Option<IdleReason> {
        match self {
            Self::Settled => None,
            Self::Rebalancing => Some(IdleReason::Rebalancing),
            Self::Awaits(partitions) => Some(IdleReason::WaitsForRevocation { partitions }),
            Self::Joined => Some(IdleReason::JoinedSince),
            Self::NotReady => Some(IdleReason::NotReady),
        }
    }
}

impl IdleReason {
    /// Whether the reason depends on what the members subscribe to.
    pub(crate) fn needs_subscriptions(self) -> bool {
        matches!(self, Self::NothingSubscribed | Self::MoreMembersThanPartitions { .. } | Self::LeftOut)
    }

    /// Why a member has no partitions. `member` is the member's index in the group, and `at` says whether the
    /// assignment is final.
    pub(crate) fn of(group: &GroupInput, member: usize, at: AssignmentState) -> Self {
        if let Some(reason) = at.idle_reason() {
            return reason;
        }
        let existing = |topic: &&u32| group.topics.get(**topic as usize).is_some_and(|topic| topic.count() > 0);
        let topics: Vec<u32> = group.members[member].topics.iter().filter(existing).copied().collect();
        if topics.is_empty() {
            return Self::NothingSubscribed;
        }
        let partitions = topics.iter().map(|topic| group.topics[*topic as usize].count() as usize).sum();
        let subscribes = |other: &&crate::assign::MemberInput| other.topics.iter().any(|topic| topics.contains(topic));
        let members = group.members.iter().filter(subscribes).count();
        // Only as many as no assignor could use are surplus. The others were left out.
        let idle_after = group.members[member + 1..].iter().filter(|other| other.owned.is_empty()).filter(subscribes);
        if members > partitions + idle_after.count() {
            return Self::MoreMembersThanPartitions { members, partitions };
        }
        Self::LeftOut
    }

    /// Why a member of a Kafka Streams application on the classic protocol is idle. No record lists the application's
    /// tasks, so `tasks` is an estimate from the assignment.
    pub(crate) fn of_unknown_tasks(members: usize, tasks: usize, at: AssignmentState) -> Self {
        Self::of_tasks(&Tasks::default(), members, tasks, at)
    }

    /// Why a member of a streams group has no active task. `own` has the member's tasks, `members` and `tasks` count
    /// the members and active tasks of the whole group, and `at` says whether the assignment is final.
    pub(crate) fn of_tasks(own: &Tasks, members: usize, tasks: usize, at: AssignmentState) -> Self {
        let any = |tasks: &TopicPartitions| tasks.values().any(|numbers| !numbers.is_empty());
        let (standby, warmup) = (any(&own.standby), any(&own.warmup));
        match at.idle_reason() {
            Some(reason) => reason,
            None if standby || warmup => Self::NoActiveTask { standby, warmup },
            None if members > tasks => Self::MoreMembersThanTasks { members, tasks },
            None => Self::LeftOut,
        }
    }
}

impl fmt::Display for IdleReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Rebalancing => f.write_str("rebalancing"),
            Self::AwaitsMetadataRefresh => f.write_str("new partitions await a metadata refresh"),
            Self::WaitsForRevocation { partitions: 1 } => {
                f.write_str("waiting for 1 partition that another member still has")
            }
            Self::WaitsForRevocation { partitions } => {
                write!(f, "waiting for {partitions} partitions that other members still have")
            }
            Self::JoinedSince => f.write_str("joined since the last rebalance"),
            Self::NothingSubscribed => f.write_str("none of its subscribed topics exist"),
            Self::MoreMembersThanPartitions { members, partitions } => {
                write!(f, "{members} members, only {}", plural(*partitions, "partition"))
            }
            Self::LeftOut => f.write_str("the assignor gave it nothing"),
            Self::NotReady => f.write_str("no tasks while the group is NotReady"),
            Self::NoActiveTask { warmup: false, .. } => f.write_str("standby tasks only"),
            Self::NoActiveTask { standby: false, .. } => f.write_str("warm-up tasks only"),
            Self::NoActiveTask { .. } => f.write_str("standby and warm-up tasks only"),
            Self::MoreMembersThanTasks { members, tasks } => {
                write!(f, "{members} members, only {}", plural(*tasks, "task"))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::assign::{MemberInput, TopicInput};

    fn group(members: usize, partitions: &[u32]) -> GroupInput {
        let topics = partitions.iter().map(|count| TopicInput { partitions: Some(*count), ..TopicInput::default() });
        let topics: Vec<_> = topics.collect();
        let subscribed = (0..topics.len() as u32).collect::<Vec<_>>();
        let member = MemberInput { topics: subscribed, ..MemberInput::default() };
        GroupInput { members: vec![member; members], topics, ..GroupInput::default() }
    }

    #[test]
    fn each_reason_has_its_case() {
        let eight_on_six = IdleReason::of(&group(8, &[6]), 7, AssignmentState::Settled);
        assert_eq!(eight_on_six, IdleReason::MoreMembersThanPartitions { members: 8, partitions: 6 });
        assert_eq!(eight_on_six.to_string(), "8 members, only 6 partitions");
        let of = |members, partitions: &[u32], at| IdleReason::of(&group(members, partitions), members - 1, at);
        assert_eq!(of(8, &[6], AssignmentState::Rebalancing), IdleReason::Rebalancing);
        assert_eq!(of(8, &[6], AssignmentState::Awaits(2)), IdleReason::WaitsForRevocation { partitions: 2 });
        assert_eq!(of(8, &[6], AssignmentState::Joined), IdleReason::JoinedSince);
        assert_eq!(of(4, &[2, 2], AssignmentState::Settled), IdleReason::LeftOut);
        assert_eq!(of(1, &[0], AssignmentState::Settled), IdleReason::NothingSubscribed);
        assert_eq!(of(1, &[], AssignmentState::Settled), IdleReason::NothingSubscribed);
    }

    #[test]
    fn only_members_beyond_the_partitions_are_surplus() {
        let reasons = [5, 6, 7].map(|member| IdleReason::of(&group(8, &[5, 2]), member, AssignmentState::Settled));
        let surplus = IdleReason::MoreMembersThanPartitions { members: 8, partitions: 7 };
        assert_eq!(reasons, [IdleReason::LeftOut, IdleReason::LeftOut, surplus]);
    }

    #[test]
    fn a_streams_member_without_active_tasks_says_why() {
        let some = || TopicPartitions::from([("0".into(), vec![1])]);
        let none = || TopicPartitions::from([("0".into(), Vec::new())]);
        let says = |standby, warmup, members, at| {
            let own = Tasks { standby, warmup, ..Tasks::default() };
            IdleReason::of_tasks(&own, members, 4, at).to_string()
        };
        assert_eq!(says(some(), none(), 5, AssignmentState::Settled), "standby tasks only");
        assert_eq!(says(none(), some(), 5, AssignmentState::Settled), "warm-up tasks only");
        assert_eq!(says(some(), some(), 5, AssignmentState::Settled), "standby and warm-up tasks only");
        assert_eq!(says(none(), none(), 5, AssignmentState::Settled), "5 members, only 4 tasks");
        assert_eq!(says(none(), none(), 4, AssignmentState::Settled), "the assignor gave it nothing");
        assert_eq!(says(some(), none(), 5, AssignmentState::Rebalancing), "rebalancing");
        assert_eq!(says(none(), none(), 5, AssignmentState::NotReady), "no tasks while the group is NotReady");
    }
}
