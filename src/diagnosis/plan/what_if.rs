//! The view of a group under a what-if question.

use super::lazy::PlanOrigin;
use super::{MemberChange, Question, QuestionError};
use crate::diagnosis::view::{GroupView, MemberView};

/// Returns the group's view with the answer to `question` as its plan. New members come last. Members that leave stay
/// in the list and get no partitions. A group that can have no plan is returned unchanged.
///
/// # Errors
/// If the question makes no sense for this group.
pub fn what_if(group: &GroupView, question: &Question) -> Result<GroupView, QuestionError> {
    view_with_plan(group, question, PlanOrigin::Asked)
}

/// Returns the group's view with the plan for `question`, marked as lagtop's recommendation and not as a user's
/// request. `None` if the question makes no sense for this group.
pub(crate) fn view_with_recommended_plan(group: &GroupView, question: &Question) -> Option<GroupView> {
    view_with_plan(group, question, PlanOrigin::Recommended).ok()
}

fn view_with_plan(group: &GroupView, question: &Question, origin: PlanOrigin) -> Result<GroupView, QuestionError> {
    let Some(basis) = &group.basis else { return Ok(group.clone()) };
    let mut answer = basis.answer_reusing_cached_plans(
        &group.question_without_stalled_members(question),
        group.cached_option_search(),
        group.program(),
    )?;
    answer.plan.question = question.clone();
    // The advice is about the group as it is, without the question.
    group.advice();
    let mut asked = group.clone();
    for member in answer.plan.members.iter().filter(|member| member.presence == MemberChange::New) {
        asked.members.push(MemberView { id: member.id.clone(), partitions: Some(Vec::new()), ..MemberView::default() });
    }
    asked.lazy_plan = group.lazy_plan.with_answer(answer, &asked.partitions, origin);
    Ok(asked)
}
