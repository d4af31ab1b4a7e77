//! The list of options beside a plan with `--max-moves`.

use super::change::AssignorAndScaleOut;
use super::{OptionRater, Options, PlanOption};
use crate::diagnosis::forecast::Basis;
use crate::diagnosis::plan::{OptionRatingSettings, OptionSearchResult, Question};

impl Options {
    /// Makes the row of the plan that `question` asks for keep to the same limit on moves.
    pub(crate) fn with_move_limit(
        mut self,
        basis: &Basis,
        question: &Question,
        (search, settings): (&OptionSearchResult, OptionRatingSettings),
    ) -> Self {
        let Ok(more_members) = question.members.try_into() else { return self };
        let choice = AssignorAndScaleOut { assignor: question.assignor, more_members };
        let (change, limited) = (
            basis.to_planned_change(choice),
            Question { max_moves: question.max_moves, ..choice.to_what_if_question() },
        );
        if question.max_moves.is_some()
            && let Some(row) = self.all_rows.iter_mut().find(|row| row.change == change)
            && let Some(rated) =
                OptionRater::of(basis, search, settings).and_then(|it| it.rate_answer(choice, &limited))
        {
            // The recommendation was for the whole plan.
            if rated.outcome > row.outcome {
                self.preferred_change.take_if(|preferred| *preferred == change);
            }
            *row = PlanOption { obstacle: row.obstacle, ..rated };
        }
        self
    }
}
