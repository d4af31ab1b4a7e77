//! The sentences of each [`Cause`], without a full stop: as Why has it now, and as a review tells it afterwards. Each file
//! has one family of causes, with the two tenses of a variant next to each other.
//!
//! A sentence in the present has names in full, and [`super::advice`] shortens them with the rest of the advice.

mod external;
mod membership;
mod offsets;
mod speeds;
mod stops;
mod waits;

use crate::diagnosis::cause::Advice;
use crate::diagnosis::cause::figures::Cause;
use crate::diagnosis::view::GroupView;
use crate::model::{Name, Tense};
use crate::output::look::Look;
use crate::output::wording::{advice, group_summary};
pub(super) use speeds::slow_deployment;
pub(super) use waits::new_pace;

/// The greatest width of a name.
const NAME_WIDTH: usize = 40;

/// `None` if the step of the advice says it all.
pub(super) fn present(cause: &Cause) -> Option<String> {
    describe(cause, When::Now)
}

/// The cause of `advice` as a condition that held for a while. `None` for a step or an effect, and for a cause that only
/// an observed event explains.
pub(super) fn past(advice: &Advice, group: &GroupView, look: &Look) -> Option<String> {
    describe(&advice.found.cause, When::Then(&Review { advice, group, look }))
}

fn describe(cause: &Cause, when: When<'_>) -> Option<String> {
    match cause {
        Cause::Unmeasured => match when {
            When::Then(review) if ["skewed_lag", "more_members"].contains(&review.advice.remedy) => review.unevenness(),
            _ => None,
        },
        Cause::External(cause) => external::describe(cause, when),
        Cause::Offset(cause) => offsets::describe(cause, when),
        Cause::Stop(cause) => stops::describe(cause, when),
        Cause::Membership(cause) => membership::describe(cause, when),
        Cause::Speed(cause) => speeds::describe(cause, when),
        Cause::Wait(cause) => waits::describe(cause, when),
    }
}

#[derive(Clone, Copy)]
enum When<'a> {
    Now,
    Then(&'a Review<'a>),
}

/// The group at the moment that a review tells of.
struct Review<'a> {
    advice: &'a Advice,
    group: &'a GroupView,
    look: &'a Look,
}

impl Review<'_> {
    fn name(&self, name: &Name) -> String {
        self.look.name(name, NAME_WIDTH)
    }

    fn partition(&self, topic: &Name, partition: i32) -> String {
        format!("{}-{partition}", self.name(topic))
    }

    fn member(&self, id: &Name) -> Option<String> {
        Some(self.name(&self.group.members.iter().find(|member| member.id == *id)?.name()))
    }

    /// For a cause whose Why already tells what has happened.
    fn why(&self) -> Option<String> {
        advice::why(self.advice, self.look)
    }

    /// For an overload: which member had too much.
    fn unevenness(&self) -> Option<String> {
        group_summary::unevenness(self.group, Tense::Past, self.look)
    }
}
