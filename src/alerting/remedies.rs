//! The first remedy of each critical group, for the text of its alert. Advice takes plans, so it is kept for a while, and
//! one scrape makes only a few.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::health::Severity;
use crate::model::{At, Name};
use crate::monitor::view::{GroupView, View};

/// How long a remedy is kept while the group's rule and shared cause stay the same.
const KEPT_FOR: Duration = Duration::from_secs(60);

#[derive(Debug, Clone, Default)]
pub(super) struct Remedies(BTreeMap<Name, Kept>);

#[derive(Debug, Clone)]
struct Kept {
    remedy: Option<&'static str>,
    answers: (Option<&'static str>, Option<&'static str>),
    at: At,
}

/// The rule that decides a group's verdict, and the name of its shared cause.
pub(super) fn causes(group: &GroupView) -> (Option<&'static str>, Option<&'static str>) {
    (group.judgement.lead().map(|lead| lead.reason.rule()), group.shared_cause().map(|cause| cause.name()))
}

impl Remedies {
    /// Makes the advice for at most `budget` groups, those that have waited longest first.
    pub(super) fn refresh(&mut self, view: &View, budget: usize) {
        let (mut before, mut due) = (std::mem::take(&mut self.0), Vec::new());
        for group in view.groups.iter().filter(|group| group.judgement.severity == Severity::Critical) {
            let kept = before.remove(&group.id).filter(|kept| kept.answers == causes(group));
            let made = kept.as_ref().map(|kept| kept.at);
            due.extend(made.is_none_or(|at| view.now.since(at) >= KEPT_FOR).then_some((made, group)));
            self.0.extend(kept.map(|kept| (group.id.clone(), kept)));
        }
        due.sort_by_key(|(made, _)| *made);
        for (_, group) in due.into_iter().take(budget) {
            let remedy = group.unpacked().advice().first().map(|advice| advice.remedy);
            self.0.insert(group.id.clone(), Kept { remedy, answers: causes(group), at: view.now });
        }
    }

    pub(super) fn of(&self, group: &Name) -> Option<&'static str> {
        self.0.get(group)?.remedy
    }
}
