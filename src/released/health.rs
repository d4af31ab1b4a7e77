//! The released paths under `health`. Their items lie in the stages.

pub use crate::diagnosis::evidence::{
    AgeTrend, Away, Between, Committed, Direction, Dormancy, Drain, LagTotals, LogHistory, MemberForecast, NoDrain,
    Outlook, PartitionFacts, PartitionLag, Rate, Reset, Rewound, Rule, Rules, Samples, Skip, SkipCause, Thresholds,
    TimeLag,
};
pub use crate::diagnosis::forecast::{AHEAD, Forecast, Pace};
pub use crate::diagnosis::rank::{Severity, Verdict};
pub use crate::diagnosis::rebalances::change::Change;
pub use crate::diagnosis::rebalances::idle::IdleReason;
pub use crate::diagnosis::verdict::incident::{Incident, StuckOffset, VerdictSpan};
pub use crate::diagnosis::verdict::{Finding, Judgement, Reason, Records};
pub use crate::released::advice;
pub use crate::released::partition_history::{self, PartitionHistory};

pub mod forecast {
    pub use crate::diagnosis::evidence::{Drain, MemberForecast, NoDrain};
    pub use crate::diagnosis::forecast::{Forecast, Pace};
}

pub mod freshness {
    pub use crate::diagnosis::evidence::freshness::{Looks, fresh};
}

pub mod idle {
    pub use crate::diagnosis::rebalances::idle::{AssignmentState, AssignmentState as Standing, IdleReason};
}

pub mod lag {
    pub use crate::diagnosis::evidence::{LagTotals, PartitionFacts, PartitionLag};
}

pub mod lag_rise {
    pub use crate::diagnosis::cause::lag_rise::LagRise;
}

pub mod log_history {
    pub use crate::diagnosis::evidence::LogHistory;
}

pub mod member_name {
    pub use crate::diagnosis::rebalances::member_name::NameForm;
}

pub mod outlook {
    pub use crate::diagnosis::evidence::Outlook;
    pub use crate::diagnosis::forecast::AHEAD;
}

pub mod rate {
    pub use crate::diagnosis::evidence::Rate;
    pub use crate::diagnosis::tuning::SHORTEST;
}

pub mod rebalances {
    // Enums are re-exported, because variants cannot be imported through an alias.
    pub use crate::diagnosis::rebalances::{
        Asked, COMPARED, Cause, CauseKind, Certainty, Committed, Compared, Cost, DepartedMember, DepartureCause,
        DepartureEvidence, Frequency, GroupEvent, GroupEventKind, History, HistoryGap, HourlyCost, MemberIdentity,
        Members, Move, Moves, Ongoing, Pace, Poll, Reach, ReadAt, Rebalance, RollingRestart, SLOTS, Storm, Summary,
        Took, Waiting, in_words, member_label,
    };
    pub use crate::diagnosis::rebalances::{
        DepartureCause as Departed, GroupEventKind as Happened, HistoryGap as Missing,
    };
    #[allow(deprecated)]
    pub use crate::released::names::{Gone, Happening, Seen, Who, Why};
}

pub mod reset {
    pub use crate::diagnosis::evidence::Reset;
}

pub mod samples {
    pub use crate::diagnosis::evidence::Samples;
}

pub mod thresholds {
    pub use crate::diagnosis::evidence::{Rule, Rules, Thresholds};
}

pub mod time_lag {
    pub use crate::diagnosis::evidence::TimeLag;
}

pub mod trend {
    pub use crate::diagnosis::evidence::trend::{Direction, WINDOW, known, spark};
}

pub mod verdict {
    pub use crate::diagnosis::evidence::CommitSigns;
    pub use crate::diagnosis::rank::{Severity, Verdict};
    pub use crate::diagnosis::tuning::{ARRIVES, COMPLETE};
    pub use crate::diagnosis::verdict::{
        Distance, Finding, GroupSigns, Grouped, Hidden, Judgement, Owner, PartitionSigns, Position, Readers, Reason,
        Rebalancing, Records, Remark, Silence, Uncommitted, Unread, Unreadable, Unresolved, Unused, is_quiet, judge,
        judge_group, judge_member,
    };
    #[allow(deprecated)]
    pub use crate::released::commit_signs::{CommitPast, Held, compare_held};
}
