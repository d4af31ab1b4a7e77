//! The first remedy of each critical group, and what would help each that is behind. These take plans, so they are
//! made after polls, a few at a time, and a scrape only reads them.

use std::collections::BTreeMap;
use std::time::Duration;

use super::page::PagedCause;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::{GroupView, View};
use crate::model::{At, Name};

/// How long a group's suggestion is kept at least, while its causes stay the same.
const KEPT_FOR: Duration = Duration::from_secs(10);
/// So many groups may get theirs at once, and then one in each such time.
const BURST: u32 = 32;
const TIME_PER_GROUP: Duration = Duration::from_millis(500);

#[derive(Debug, Clone, Default)]
pub(super) struct Suggestions {
    by_group: BTreeMap<Name, Suggestion>,
    /// Up to when the budget is used.
    spent_until: Option<At>,
}

#[derive(Debug, Clone)]
pub(super) struct Suggestion {
    pub remedy: Option<&'static str>,
    pub cause: Option<PagedCause>,
    /// By how many records the plan lowers the largest member lag.
    pub gain: Option<i128>,
    pub members_needed: Option<usize>,
    subject: Subject,
    at: At,
}

/// The names of the rule that decides a group's verdict, and of its shared cause.
type Causes = (Option<&'static str>, Option<&'static str>);

/// What a suggestion is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Subject {
    causes: Causes,
    is_critical: bool,
    is_behind: bool,
}

pub(super) fn causes(group: &GroupView) -> Causes {
    (group.judgement.lead().map(|lead| lead.reason.rule()), group.shared_cause().map(|cause| cause.kind_name()))
}

impl Subject {
    /// `None` for a group that needs no suggestion.
    fn of(group: &GroupView) -> Option<Self> {
        let is_critical = group.judgement.severity == Severity::Critical;
        let is_behind = matches!(group.judgement.verdict, Verdict::Lagging | Verdict::CatchingUp);
        (is_critical || is_behind).then(|| Self { causes: causes(group), is_critical, is_behind })
    }
}

impl Suggestions {
    /// For all groups, however long that takes.
    pub(super) fn of_all(view: &View) -> Self {
        let mut all = Self::default();
        all.make(view, usize::MAX);
        all
    }

    /// Makes as many as the budget allows.
    pub(super) fn refresh(&mut self, view: &View) {
        let unspent = view.now.minus(BURST * TIME_PER_GROUP);
        let spent = self.spent_until.map_or(unspent, |until| until.max(unspent));
        let made = self.make(view, view.now.since(spent).div_duration_f64(TIME_PER_GROUP) as usize);
        self.spent_until = Some(spent.plus(made as u32 * TIME_PER_GROUP));
    }

    /// Groups without one come first, the critical ones before others, and then those that have waited longest. Returns
    /// how many it made.
    fn make(&mut self, view: &View, most: usize) -> usize {
        let (mut before, mut due) = (std::mem::take(&mut self.by_group), Vec::new());
        for (group, subject) in view.groups.iter().filter_map(|group| Some((group, Subject::of(group)?))) {
            let kept = before.remove(&group.id).filter(|kept| kept.subject == subject);
            let made = kept.as_ref().map(|kept| kept.at);
            due.extend(made.is_none_or(|at| view.now.since(at) >= KEPT_FOR).then_some((made, subject, group)));
            self.by_group.extend(kept.map(|kept| (group.id.clone(), kept)));
        }
        due.sort_by_key(|(made, subject, _)| (*made, !subject.is_critical));
        due.truncate(most);
        for &(_, subject, group) in &due {
            let group = group.unpacked();
            let remedy = subject.is_critical.then(|| Some(group.advice().first()?.remedy)).flatten();
            let cause = subject.is_critical.then(|| PagedCause::of(group.root_cause_advice()?)).flatten();
            let gain = subject.is_behind.then(|| group.gain()).flatten();
            let members_needed = subject.is_behind.then(|| group.members_needed()).flatten();
            self.by_group
                .insert(group.id.clone(), Suggestion { remedy, cause, gain, members_needed, subject, at: view.now });
        }
        due.len()
    }

    pub(super) fn of(&self, group: &GroupView) -> Option<&Suggestion> {
        self.by_group.get(&group.id).filter(|kept| Some(kept.subject) == Subject::of(group))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn they_come_in_one_burst_and_then_two_a_second() {
        let lagging = |number: u32| {
            let mut group = GroupView::named(&format!("g{number:03}"));
            (group.judgement.verdict, group.judgement.severity) = (Verdict::Lagging, Severity::Warn);
            group.into()
        };
        let mut view = View { groups: (0..100).map(lagging).collect(), ..View::default() };
        let mut suggestions = Suggestions::default();
        let counts = [100, 100, 105, 1000].map(|second| {
            view.now = At(1000 * second);
            suggestions.refresh(&view);
            view.groups.iter().filter_map(|group| suggestions.of(group)).count()
        });
        assert_eq!(counts, [32, 32, 42, 74]);
    }
}
