//! The view of a group with another plan than the configured one.

use std::sync::Arc;

use super::GroupView;
use crate::assign::Assignor;
use crate::diagnosis::plan::{PlanOrigin, Question, QuestionError};

/// Returns the group's view with the answer to `question` as its plan.
///
/// # Errors
/// If the question makes no sense for this group.
pub fn what_if(group: &GroupView, question: &Question) -> Result<GroupView, QuestionError> {
    group.with_plan_for(question, PlanOrigin::Asked)
}

impl GroupView {
    fn with_plan_for(&self, question: &Question, origin: PlanOrigin) -> Result<Self, QuestionError> {
        // The advice is about the group as it is, and all questions share the search for its options.
        self.plan_options();
        self.cached_option_search();
        let mut asked = self.clone();
        asked.drop_derived_views();
        asked.plan_for(question, origin)?;
        Ok(asked)
    }

    /// The view of this group that shows the recommended plan. This is `self`, unless the advice adds members to the
    /// plan.
    pub(crate) fn with_recommended_plan(&self) -> &Self {
        let other = || {
            let question = self.advised_reassignment().filter(|advised| advised.assignor == Assignor::LagBalanced)?;
            if question.is_plain() || self.is_plan_requested() {
                return None;
            }
            self.with_plan_for(&question, PlanOrigin::Recommended).ok().map(Arc::new)
        };
        self.recommended_view.get_or_init(other).as_deref().unwrap_or(self)
    }

    /// Computes and caches the plans and the advice now, so that drawing a screen does not have to.
    pub(crate) fn precompute_plans_and_advice(&self) {
        self.attempts();
        self.plan_options();
        self.precompute_bar_chart();
        self.with_recommended_plan().plan_options();
        self.with_recommended_plan().precompute_bar_chart();
    }
}
