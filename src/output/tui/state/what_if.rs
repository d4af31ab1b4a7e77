//! The what-if question about the open group, and the group's view with the answer. The monitor computes the answer.

use std::sync::Arc;

use crate::assign::Assignor;
use crate::diagnosis::plan::{self, Fit, PlanOption, PlanView, Question, QuestionError};
use crate::diagnosis::view::{GroupView, what_if};
use crate::model::Name;
use crate::output::tui::keymap::Change;
use crate::output::tui::state::breakdown::Summing;
use crate::output::tui::state::{Screen, State};
use crate::output::wording::plan_effect::shown_plan;
use crate::output::wording::verdict::is_quiet;

/// A question about the open group, and the view that answers it.
#[derive(Debug)]
pub(crate) struct Asked {
    question: Question,
    /// The newest answer. Until the next one is made, it may be to an earlier question or from an earlier poll.
    view: Option<GroupView>,
    is_due: bool,
    /// The user chose the assignor. Otherwise it is the group's own, which stays when members come and go.
    is_assignor_chosen: bool,
}

/// A question about a group, and its answer.
pub(in crate::output::tui) struct Answered(Question, Name, Result<GroupView, QuestionError>);

/// The most members that a question can add. No real group needs more.
const MOST_MEMBERS: i32 = 1000;

impl State {
    /// The group with this id, as the screen shows it: with the answer to the question, or else the recommended plan.
    pub(crate) fn group(&self, id: &Name) -> Option<&GroupView> {
        Some(self.with_answer(self.view.group(id)?))
    }

    pub(super) fn with_answer<'a>(&'a self, group: &'a GroupView) -> &'a GroupView {
        let asked = self.asked.as_ref().and_then(|asked| asked.view.as_ref());
        asked.filter(|asked| asked.id == group.id).unwrap_or_else(|| group.with_recommended_plan())
    }

    /// The option that Do means, if the right half shows another plan that the user did not ask for.
    pub(in crate::output::tui) fn recommended_instead<'a>(&self, group: &'a GroupView) -> Option<&'a PlanOption> {
        let (drawn, marked) = (shown_plan(group)?, group.highlighted_option()?);
        let is_drawn = group.what_if_question_for(marked).as_ref() == Some(&drawn.question);
        (!is_drawn && !group.is_plan_requested() && self.is_fresh_group(group)).then_some(marked)
    }

    /// The rows of Options. The left half has the forecast for leaving the group alone, so that is a row only if Do means it.
    pub(in crate::output::tui) fn listed_options<'a>(&self, group: &'a GroupView) -> Vec<&'a PlanOption> {
        if !self.is_fresh_group(group) || (is_quiet(group) && shown_plan(group).is_none()) {
            return Vec::new();
        }
        let (options, marked) = (group.plan_options(), group.highlighted_option());
        if !options
            .options_to_display()
            .any(|option| option.is_based_on_rates && option.change != plan::PlannedChange::Leave)
        {
            return Vec::new();
        }
        options
            .options_to_display()
            .filter(|option| option.change != plan::PlannedChange::Leave || Some(*option) == marked)
            .collect()
    }

    /// What `a` draws for a group with options: the one that Do means, the others, and then the assignors without a row.
    /// `None` if the user has asked for something else, such as other members, which must then stay.
    fn next_option(&self) -> Option<Question> {
        // Another input has other options.
        let at_other_input =
            self.asked.as_ref().and_then(|asked| asked.view.as_ref()).filter(|view| view.traffic().is_some());
        let group = at_other_input.or_else(|| Some(self.asked_group()?.unpacked().with_recommended_plan()))?;
        let mut options = self.listed_options(group);
        let marked = options.iter().position(|option| Some(*option) == group.highlighted_option());
        options.rotate_left(marked.unwrap_or(0));
        let mut questions: Vec<Question> =
            options.into_iter().filter_map(|option| group.what_if_question_for(option)).collect();
        let first = questions.first()?.clone();
        let with_assignor = |assignor| Question { traffic: group.traffic(), ..Question::of(assignor) };
        for other in Assignor::ALL.into_iter().filter(|assignor| is_offered(group, *assignor)).map(with_assignor) {
            if !questions.contains(&other) {
                questions.push(other);
            }
        }
        let drawn = match (&self.asked, offered_plan(group)) {
            (Some(asked), _) => &asked.question,
            (None, Some(plan)) if plan.question == first || group.is_plan_requested() => &plan.question,
            (None, _) => return Some(first),
        };
        // A plan that is drawn without being asked for ends the round, so nothing may come after it.
        let usual = offered_plan(group).map(|plan| &plan.question);
        questions.sort_by_key(|question| Some(question) == usual);
        let position = questions.iter().position(|question| question == drawn)?;
        Some(questions.swap_remove((position + 1) % questions.len()))
    }

    /// The question about the open group that the screen answers.
    pub(crate) fn question(&self) -> Option<&Question> {
        Some(&self.asked.as_ref()?.view.as_ref()?.plan()?.question)
    }

    /// Resets the question, for another group.
    pub(in crate::output::tui) fn ask_anew(&mut self) {
        self.asked = None;
    }

    /// The group that the question is about, without the answer.
    fn asked_group(&self) -> Option<&Arc<GroupView>> {
        let open = self.screens.iter().rev().find_map(|screen| match screen {
            Screen::Group(id) => Some(id),
            _ => None,
        });
        self.view.group(open.or_else(|| self.groups.selected().map(|(id, _)| id))?)
    }

    /// Has the same question answered again from the newest data.
    pub(in crate::output::tui) fn ask_again(&mut self) {
        let exists = self.asked_group().is_some();
        self.asked.take_if(|_| !exists);
        self.asked.iter_mut().for_each(|asked| asked.is_due = true);
        if self.summing == Summing::Inline
            && let Some(work) = self.begin_answering()
        {
            self.take_answer(work());
        }
    }

    /// The work for another thread, if any is due. Its result goes to [`Self::take_answer`].
    pub(in crate::output::tui) fn begin_answering(&mut self) -> Option<impl FnOnce() -> Answered + use<>> {
        let asked = self.asked.as_mut().filter(|asked| asked.is_due)?;
        asked.is_due = false;
        let (question, group) = (asked.question.clone(), Arc::clone(self.asked_group()?));
        Some(move || {
            group.precompute_plans_and_advice();
            let answer = what_if(&group, &question);
            Answered(question, group.id.clone(), answer)
        })
    }

    pub(in crate::output::tui) fn take_answer(&mut self, Answered(question, id, answer): Answered) {
        let shown = self.question().cloned();
        let is_open = self.asked_group().is_some_and(|group| group.id == id);
        let Some(asked) = self.asked.as_mut().filter(|asked| is_open && asked.question == question) else { return };
        let is_chosen = asked.is_assignor_chosen;
        let moves_nothing = |view: &GroupView| view.plan().is_some_and(|plan| plan.moves == plan.forced);
        match (answer, shown) {
            (Ok(view), shown)
                if question.max_moves.is_some() && shown.as_ref() != Some(&question) && moves_nothing(&view) =>
            {
                self.say("no plan with fewer moves helps");
                self.pose(Question { max_moves: None, ..question }, is_chosen);
            }
            (Ok(view), _) => asked.view = Some(view),
            (Err(error), Some(shown)) if shown != question => {
                self.say(error.to_string());
                self.pose(shown, is_chosen);
            }
            (Err(error), shown) => {
                self.asked = None;
                self.say(if shown.is_some() { format!("{error}; the what-if was reset") } else { error.to_string() });
            }
        }
        self.arrange(true);
    }

    /// Asks a question, unless the screen answers it without being asked.
    fn pose(&mut self, question: Question, is_assignor_chosen: bool) {
        let usual = self.asked_group().and_then(|group| offered_plan(group.with_recommended_plan()));
        let is_usual =
            usual.is_some_and(|plan| plan.question == question) || (!is_assignor_chosen && question.is_plain());
        let view = self.asked.take().and_then(|asked| asked.view);
        self.asked = (!is_usual).then_some(Asked { question, view, is_due: true, is_assignor_chosen });
        self.ask_again();
    }

    /// Changes the question about the group on screen. Shows a message if the new question makes no sense.
    pub(in crate::output::tui) fn ask(&mut self, change: Change) {
        let Some(group) = self.shown_group() else { return self.say("no group is selected") };
        let Some(plan) = group.plan() else {
            self.say(group.no_plan().unwrap_or("this group has no plan: no member is known to own a partition"));
            return;
        };
        let mut question = self.asked.as_ref().map_or(&plan.question, |asked| &asked.question).clone();
        // Which members are silent is worked out for each answer.
        question.without.clear();
        // The advice has a number of members of its own, which must not replace one that the user has chosen.
        let advised =
            group.advised_reassignment().filter(|advised| advised.assignor.is_built_in() && self.asked.is_none());
        let advised = self.next_option().or(advised);
        let was_chosen = self.asked.as_ref().is_some_and(|asked| asked.is_assignor_chosen);
        let keeps_assignor = matches!(change, Change::More | Change::Fewer | Change::Traffic(_));
        if matches!(change, Change::More | Change::Fewer) && !was_chosen {
            question.assignor = group.current_assignor().unwrap_or(plan.assignor);
        }
        if keeps_assignor && self.asked.is_none() {
            question = Question::of(question.assignor);
        }
        let shows_balanced = offered_plan(group).is_some_and(|_| question.assignor == Assignor::LagBalanced);
        match change {
            Change::Nothing => {
                self.asked = None;
                return self.arrange(true);
            }
            Change::Assignor if advised.is_some() => question = advised.unwrap_or(question),
            Change::Assignor if !was_chosen && !shows_balanced => question.assignor = Assignor::LagBalanced,
            Change::Assignor => {
                question.assignor = next_assignor(group, question.assignor);
                question.max_moves = None;
            }
            Change::To(assignor) => {
                question.assignor = assignor;
                question.max_moves = None;
            }
            Change::Traffic(traffic) => question.traffic = Some(traffic),
            Change::More => question.members = (question.members + 1).min(MOST_MEMBERS),
            Change::Fewer => question.members -= 1,
            // A quarter fewer moves each time. Only lag-balanced can do with fewer.
            Change::Moves if question.assignor == Assignor::LagBalanced => {
                question.max_moves = Some(plan.moves as u32 * 3 / 4);
            }
            Change::Moves => question = Question { assignor: Assignor::LagBalanced, ..question },
        }
        self.pose(question, was_chosen || !keeps_assignor);
        self.arrange(true);
    }
}

/// The plan in the right half, unless Do is about another option, or the plan would not help.
fn offered_plan(group: &GroupView) -> Option<&PlanView> {
    shown_plan(group).filter(|_| group.should_offer_plan_for_copying())
}

/// Whether the group's protocol supports an assignor, or it is not part of Kafka.
fn is_offered(group: &GroupView, assignor: Assignor) -> bool {
    !assignor.is_built_in() || group.basis.as_ref().is_some_and(|basis| basis.fit(assignor) != Fit::NotThisProtocol)
}

fn next_assignor(group: &GroupView, now: Assignor) -> Assignor {
    let place = Assignor::ALL.iter().position(|assignor| *assignor == now).map_or(0, |place| place + 1);
    let all = Assignor::ALL.iter().cycle().skip(place).take(Assignor::ALL.len());
    all.copied().find(|assignor| is_offered(group, *assignor)).unwrap_or(now)
}
