//! Why an episode happened, in the past tense. What came after its start is not its cause, although the dashboard may
//! have shown it under Why: a scale-out that was under way, or the deployment that ended it.

use super::Incident;
use super::episode::Episode;
use super::rebalances;
use super::story::{Moment, Story};
use crate::diagnosis::cause::Advice;
use crate::diagnosis::cause::lag_rise::RiseCause;
use crate::diagnosis::rank::Verdict;
use crate::model::Wall;
use crate::output::wording::group_summary::{self, NO_CAUSE};
use crate::output::wording::past_cause::{self, PastCause};

impl Incident {
    /// What explains an episode, the most telling first. There is at least one sentence.
    pub(super) fn causes_of(&self, story: &Story, episode: &Episode) -> Vec<PastCause> {
        let timeless = |words: String| PastCause { words, at: None };
        let Some(moment) = episode.typical() else { return vec![timeless("Over before lagtop watched".to_owned())] };
        if let Some(reset) = episode.mere_reset() {
            return vec![timeless(format!("On {}", reset.what))];
        }
        let clock = |wall: Wall| self.look.zone.time(wall, Some(self.wall(self.last.now)));
        let diagnosis = past_cause::of(&moment.group, self.wall(moment.at), &clock, &self.look);
        let (diagnosis, later) = match diagnosis {
            Some(cause) if !self.precedes(&cause, episode) => (None, Some(cause)),
            diagnosis => (diagnosis, None),
        };
        let rise = episode.rise.as_ref().and_then(|rise| {
            let at = match rise.cause {
                // That it read less than arrived adds nothing to a diagnosis, and has no time.
                RiseCause::Deficit if diagnosis.is_some() => return None,
                RiseCause::Deficit => None,
                RiseCause::Outage(outage) => Some(outage.began),
                _ => Some(rise.began),
            };
            let rise = PastCause { words: rise.describe_with_time_format(clock).trim_end_matches('.').to_owned(), at };
            self.precedes(&rise, episode).then_some(rise)
        });
        let causes: Vec<PastCause> = match (diagnosis, rise) {
            // Both describe one event, and the rise has more figures.
            (Some(diagnosis), Some(rise)) if diagnosis.at.is_some() && diagnosis.at == rise.at => vec![rise],
            (Some(diagnosis), rise) => [diagnosis].into_iter().chain(rise).collect(),
            (None, rise) => self.symptom(story, episode, moment).map(timeless).into_iter().chain(rise).collect(),
        };
        if !causes.is_empty() {
            return causes;
        }
        let worsened = later.map(|later| format!("{NO_CAUSE} at first. {}, which made it worse", later.words));
        let words = worsened.or_else(|| past_cause::of_backlog(&moment.group));
        vec![timeless(words.unwrap_or_else(|| NO_CAUSE.to_owned()))]
    }

    fn precedes(&self, cause: &PastCause, episode: &Episode) -> bool {
        cause.at.is_none_or(|at| at <= self.wall(episode.began))
    }

    /// What was seen of trouble without a known cause. That a group was behind belongs to the impact instead.
    fn symptom(&self, story: &Story, episode: &Episode, moment: &Moment) -> Option<String> {
        let group = &moment.group;
        let place = || group_summary::partition(group, group.judgement.lead()?, &self.look);
        match group.judgement.verdict {
            Verdict::Stopped | Verdict::Stalled => Some(format!("{NO_CAUSE}: its commits stood still in {}", place()?)),
            Verdict::Rewound => Some(format!("Its commits moved back in {}", place()?)),
            Verdict::Rebalancing => rebalances::sentence(self, story, episode),
            // lagtop has looked for a cause in vain, so the rise of the lag must not pass for one.
            _ if group.root_cause_advice().is_some_and(Advice::is_cause_unknown) => Some(NO_CAUSE.to_owned()),
            _ => None,
        }
    }
}
