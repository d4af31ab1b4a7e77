//! The released paths under `health`. Their items lie in the stages.

pub use crate::evidence::Direction;
pub use crate::evidence::LogHistory;
pub use crate::evidence::Outlook;
pub use crate::evidence::Rate;
pub use crate::evidence::Reset;
pub use crate::evidence::Samples;
pub use crate::evidence::TimeLag;
pub use crate::evidence::{AgeTrend, Away, Between, Committed, Dormancy, Rewound, Skip, SkipCause};
pub use crate::evidence::{Drain, MemberForecast, NoDrain};
pub use crate::evidence::{LagTotals, PartitionFacts, PartitionLag};
pub use crate::evidence::{Rule, Rules, Thresholds};
pub use crate::plan::forecast::outlook::AHEAD;
pub use crate::plan::forecast::{Forecast, Pace};
pub use crate::rank::{Severity, Verdict};
pub use crate::rebalances::change::Change;
pub use crate::rebalances::idle::IdleReason;
pub use crate::released::advice;
pub use crate::released::partition_history::{self, PartitionHistory};
pub use crate::verdict::incident::{Incident, StuckOffset, VerdictSpan};
pub use crate::verdict::{Finding, Judgement, Reason, Records};

pub mod forecast {
    pub use crate::evidence::{Drain, MemberForecast, NoDrain};
    pub use crate::plan::forecast::{Forecast, Pace};
}

pub mod freshness {
    pub use crate::evidence::freshness::{Looks, fresh};
}

pub mod idle {
    pub use crate::rebalances::idle::{AssignmentState, AssignmentState as Standing, IdleReason};
}

pub mod lag {
    pub use crate::evidence::{LagTotals, PartitionFacts, PartitionLag};
}

pub mod lag_rise {
    pub use crate::cause::lag_rise::LagRise;
}

pub mod log_history {
    pub use crate::evidence::LogHistory;
}

pub mod member_name {
    pub use crate::rebalances::member_name::NameForm;
}

pub mod outlook {
    pub use crate::evidence::Outlook;
    pub use crate::plan::forecast::outlook::AHEAD;
}

pub mod rate {
    pub use crate::evidence::Rate;
    pub use crate::tuning::SHORTEST;
}

pub mod rebalances {
    // Enums are re-exported, because variants cannot be imported through an alias.
    pub use crate::rebalances::{
        Asked, COMPARED, Cause, CauseKind, Certainty, Committed, Compared, Cost, DepartedMember, DepartureCause,
        DepartureEvidence, Frequency, GroupEvent, GroupEventKind, History, HistoryGap, HourlyCost, MemberIdentity,
        Members, Move, Moves, Ongoing, Pace, Poll, Reach, ReadAt, Rebalance, RollingRestart, SLOTS, Storm, Summary,
        Took, Waiting, in_words, member_label,
    };
    pub use crate::rebalances::{DepartureCause as Departed, GroupEventKind as Happened, HistoryGap as Missing};
    #[allow(deprecated)]
    pub use crate::released::names::{Gone, Happening, Seen, Who, Why};
}

pub mod reset {
    pub use crate::evidence::Reset;
}

pub mod samples {
    pub use crate::evidence::Samples;
}

pub mod thresholds {
    pub use crate::evidence::{Rule, Rules, Thresholds};
}

pub mod time_lag {
    pub use crate::evidence::TimeLag;
}

pub mod trend {
    pub use crate::evidence::trend::{Direction, WINDOW, known, spark};
}

pub mod verdict {
    pub use crate::evidence::CommitSigns;
    pub use crate::rank::{Severity, Verdict};
    #[allow(deprecated)]
    pub use crate::released::commit_signs::{CommitPast, Held, compare_held};
    pub use crate::tuning::{ARRIVES, COMPLETE};
    pub use crate::verdict::{
        Distance, Finding, GroupSigns, Grouped, Hidden, Judgement, Owner, PartitionSigns, Position, Readers, Reason,
        Rebalancing, Records, Remark, Silence, Uncommitted, Unread, Unreadable, Unresolved, Unused, is_quiet, judge,
        judge_group, judge_member,
    };
}
