//! The released paths under `monitor`. Their items lie in the monitor and in the stages.

pub use crate::diagnosis::evidence::Reset;
pub use crate::diagnosis::monitor::{KEEP, Monitor, Preferences, metadata};
pub use crate::diagnosis::plan::{Question, QuestionError, what_if};
pub use crate::diagnosis::tuning::DRAIN_WITHIN;

pub(crate) mod metadata_paths {
    pub mod view {
        pub use crate::diagnosis::view::{
            Consequence, Explanation, FarMember, GroupMetadata, HashState, MetadataChange, MetadataLine, Noticed,
            Outcome, TopicMetadata,
        };
        pub use crate::metadata::changes::{BrokerChange, Change, Effect, RackCause, TopicChange};
    }
}

pub mod plan {
    pub use crate::diagnosis::evidence::Reset;
    pub use crate::diagnosis::forecast::{Answered, Basis, Facts, rounded};
    pub use crate::diagnosis::plan::{Answer, LazyPlan, Question, QuestionError, what_if};

    pub mod view {
        pub use crate::diagnosis::evidence::DrainView;
        pub use crate::diagnosis::plan::pauses::Pauses;
        pub use crate::diagnosis::plan::view::{Fit, MemberChange, PlanView, PlannedMember, Way};
    }
}

pub mod view {
    pub use crate::diagnosis::evidence::DrainView;
    pub use crate::diagnosis::evidence::{CommitSigns, PartitionRates};
    pub use crate::diagnosis::plan::pauses::Pauses;
    pub use crate::diagnosis::plan::view::{Fit, MemberChange, PlanView, PlannedMember, Way};
    pub use crate::diagnosis::rebalances::Summary as RebalanceView;
    pub use crate::diagnosis::verdict::Hidden;
    pub use crate::diagnosis::view::LazyAdvice;
    pub use crate::diagnosis::view::{
        Breakdown, Caption, ClusterView, Consequence, Explanation, FarMember, Feed, GroupMetadata, GroupView,
        HashState, MemberView, MetadataChange, MetadataLine, NO_GROUPS, Noticed, Outcome, PackedRows, PartitionView,
        Rates, Slice, Switched, Tally, TallyPart, TopicMetadata, VerdictSince, View,
    };
    pub use crate::metadata::changes::Effect;
}
