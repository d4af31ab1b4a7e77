//! The released paths under `monitor` whose items lie in the stages.

pub use crate::evidence::Reset;
pub use crate::plan::{Question, QuestionError, what_if};

pub(crate) mod metadata {
    pub mod view {
        pub use crate::metadata::changes::{BrokerChange, Change, Effect, RackCause, TopicChange};
        pub use crate::view::{
            Consequence, Explanation, FarMember, GroupMetadata, HashState, MetadataChange, MetadataLine, Noticed,
            Outcome, TopicMetadata,
        };
    }
}

pub mod plan {
    pub use crate::evidence::Reset;
    pub use crate::plan::{Answer, Answered, Basis, Facts, LazyPlan, Question, QuestionError, rounded, what_if};

    pub mod view {
        pub use crate::evidence::DrainView;
        pub use crate::plan::forecast::pauses::Pauses;
        pub use crate::plan::view::{Fit, MemberChange, PlanView, PlannedMember, Way};
    }
}

pub mod view {
    pub use crate::cause::LazyAdvice;
    pub use crate::evidence::DrainView;
    pub use crate::evidence::{CommitSigns, PartitionRates};
    pub use crate::metadata::changes::Effect;
    pub use crate::plan::forecast::pauses::Pauses;
    pub use crate::plan::view::{Fit, MemberChange, PlanView, PlannedMember, Way};
    pub use crate::rebalances::Summary as RebalanceView;
    pub use crate::verdict::Hidden;
    pub use crate::view::{
        Breakdown, Caption, ClusterView, Consequence, Explanation, FarMember, Feed, GroupMetadata, GroupView,
        HashState, MemberView, MetadataChange, MetadataLine, NO_GROUPS, Noticed, Outcome, PackedRows, PartitionView,
        Rates, Slice, Switched, Tally, TallyPart, TopicMetadata, VerdictSince, View,
    };
}
