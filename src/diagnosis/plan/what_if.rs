//! The plan of a group under a what-if question.

use super::{MemberChange, PlanOrigin, PlannedGroup, Question, QuestionError};
use crate::diagnosis::forecast::MemberView;

impl PlannedGroup {
    /// Makes the answer to `question` the group's plan. New members come last. Members that leave stay in the list and
    /// get no partitions. A group that can have no plan stays as it is.
    pub(crate) fn plan_for(&mut self, question: &Question, origin: PlanOrigin) -> Result<(), QuestionError> {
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
