//! Finds the moment that explains a group's trouble. The highest lag does not: it often comes just after the fix, when
//! the cause is gone.

use std::sync::OnceLock;

use super::story::Moment;
use crate::diagnosis::cause::catalog::{AWAIT_EFFECT, BACKLOG_DRAINING, PARTITION_HANDOVER};
use crate::diagnosis::rank::Severity;
use crate::diagnosis::view::GroupView;
use crate::model::At;
use crate::output::wording::advice;

/// Each sample keeps a view of the group, and its advice takes several plans to compute.
const MAX_SAMPLES: usize = 16;

/// Evenly spaced moments at which a group had the worst severity of its trouble.
#[derive(Default)]
pub(super) struct Trouble {
    samples: Vec<Moment>,
    /// The heaviest of all such moments.
    worst: Option<Moment>,
    seen: u64,
    /// How often every second sample was dropped.
    halvings: u32,
    /// The report asks for it in each of a group's rows and sentences.
    typical: OnceLock<Option<Moment>>,
    first_advised_at: OnceLock<Option<At>>,
}

impl Trouble {
    pub(super) fn sample(&mut self, moment: &Moment) {
        let severity = moment.group.judgement.severity;
        let so_far = self.worst.as_ref().map_or(Severity::Warn, |worst| worst.group.judgement.severity);
        if severity > so_far {
            return;
        }
        self.typical.take();
        self.first_advised_at.take();
        if severity < so_far {
            *self = Self::default();
        }
        if self.worst.as_ref().is_none_or(|worst| moment.weight() > worst.weight()) {
            self.worst = Some(moment.clone());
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

    /// Lets go of all moments but the typical one.
    pub(super) fn settle(&mut self) {
        *self = Self {
            worst: self.typical().cloned(),
            first_advised_at: self.first_advised_at().into(),
            ..Self::default()
        };
    }

    /// The first sampled time at which lagtop gave the step of the typical moment.
    pub(super) fn first_advised_at(&self) -> Option<At> {
        *self.first_advised_at.get_or_init(|| {
            let step = |moment: &Moment| moment.group.advice().first().map(advice::step);
            let typical = self.typical()?;
            let mut earlier = self.samples.iter().take_while(|moment| moment.at < typical.at);
            let typical_step = step(typical);
            Some(earlier.find(|moment| step(moment) == typical_step).unwrap_or(typical).at)
        })
    }

    /// The worst moment among those with the most frequent first advice and number of members.
    pub(super) fn typical(&self) -> Option<&Moment> {
        self.typical.get_or_init(|| self.find_typical().cloned()).as_ref()
    }

    fn find_typical(&self) -> Option<&Moment> {
        let mut moments: Vec<&Moment> = self.samples.iter().chain(&self.worst).collect();
        moments.sort_by_key(|moment| moment.at);
        // Advice may take seconds to plan. So in a stretch in which nothing happens, one moment speaks for all.
        let stretches = moments.chunk_by(|a, b| is_same_situation(&a.group, &b.group));
        let speakers: Vec<(&Moment, usize)> = stretches
            .filter_map(|stretch| Some((*stretch.iter().max_by_key(|moment| moment.weight())?, stretch.len())))
            .collect();
        let remedy = |moment: &Moment| moment.group.advice().first().map(|advice| advice.remedy);
        let frequency = |moment: &Moment| {
            let same = || speakers.iter().filter(|(other, _)| remedy(other) == remedy(moment));
            let same_size = same().filter(|(other, _)| other.group.members.len() == moment.group.members.len());
            // A moment at which lagtop only waits, for a change to settle or for a drain, explains nothing, however
            // many there are.
            (
                ![Some(AWAIT_EFFECT.name), Some(PARTITION_HANDOVER.name)].contains(&remedy(moment)),
                remedy(moment) != Some(BACKLOG_DRAINING.name),
                same().map(|(_, moments)| moments).sum::<usize>(),
                same_size.map(|(_, moments)| moments).sum::<usize>(),
            )
        };
        let advised = speakers.iter().map(|(moment, _)| *moment).filter(|moment| remedy(moment).is_some());
        advised.max_by_key(|moment| (frequency(moment), moment.weight())).or(self.worst.as_ref())
    }
}

/// Whether two views of a group have the same verdict, and would be planned from much the same figures.
fn is_same_situation(a: &GroupView, b: &GroupView) -> bool {
    a.judgement.verdict == b.judgement.verdict
        && a.basis.as_ref().zip(b.basis.as_ref()).is_some_and(|(a, b)| a.is_planned_like(b))
}
