//! Finds the moment that explains a group's trouble. The highest lag does not: it often comes just after the fix, when
//! the cause is gone.

use super::Moment;
use crate::health::Severity;

/// Each sample keeps a view of the group, and its advice takes several plans to compute.
const MAX_SAMPLES: usize = 16;

/// Evenly spaced moments at which a group was in trouble.
#[derive(Default)]
pub(super) struct Trouble {
    samples: Vec<Moment>,
    seen: u64,
    /// How often every second sample was dropped.
    halvings: u32,
}

impl Trouble {
    pub(super) fn sample(&mut self, moment: &Moment) {
        if moment.group.judgement.severity > Severity::Warn {
            return;
        }
        if self.seen.is_multiple_of(1 << self.halvings) {
            self.samples.push(moment.clone());
        }
        self.seen += 1;
        if self.samples.len() > MAX_SAMPLES {
            self.samples = self.samples.iter().step_by(2).cloned().collect();
            self.halvings += 1;
        }
    }

    /// The worst moment among those with the most frequent first advice and number of members.
    /// `worst` is the worst of all.
    pub(super) fn typical<'a>(&'a self, worst: &'a Moment) -> &'a Moment {
        let remedy = |moment: &Moment| moment.group.advice().first().map(|advice| advice.remedy);
        let advised = || self.samples.iter().chain([worst]).filter(|moment| remedy(moment).is_some());
        let frequency = |moment: &Moment| {
            let same = || advised().filter(|other| remedy(other) == remedy(moment));
            (same().count(), same().filter(|other| other.group.members.len() == moment.group.members.len()).count())
        };
        advised().max_by_key(|moment| (frequency(moment), moment.weight())).unwrap_or(worst)
    }
}
