//! The plan of a group under a what-if question.

use std::borrow::Cow;
use std::sync::Arc;

use super::{MemberChange, PlanOrigin, PlannedGroup, Question, QuestionError};
use crate::diagnosis::forecast::MemberView;

impl PlannedGroup {
    /// Makes the answer to `question` the group's plan. New members come last. Members that leave stay in the list and
    /// get no partitions. Another input also changes the current loads and the options. A group that can have no plan stays as it is.
    pub(crate) fn plan_for(&mut self, question: &Question, origin: PlanOrigin) -> Result<(), QuestionError> {
        let Some(basis) = &self.basis else { return Ok(()) };
        if let Cow::Owned(scaled) = basis.for_traffic(question)? {
            self.lazy_plan = self.lazy_plan.for_traffic(&scaled, self.program(), self.partition_speed_limits());
            self.basis = Some(Arc::new(scaled));
        }
        let Some(basis) = &self.basis else { return Ok(()) };
        let mut answer = basis.answer_reusing_cached_plans(
            &self.question_without_stalled_members(question),
            self.cached_option_search(),
            self.program(),
        )?;
        answer.plan.question = question.clone();
        for member in answer.plan.members.iter().filter(|member| member.presence == MemberChange::New) {
            let id = member.id.clone();
            self.members.push(MemberView { id, partitions: Some(Vec::new()), ..MemberView::default() });
        }
        self.lazy_plan = self.lazy_plan.with_answer(answer, &self.partitions, origin);
        Ok(())
    }
}
