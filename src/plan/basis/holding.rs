//! Rates are noisy, and a plan that follows them would change in every poll. So plans are made from figures that the monitor
//! holds until they are clearly outdated. Those depend on the group's own polls alone, and holding them costs no plan.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::partition_limits::PartitionLimit;
use crate::model::At;
use crate::plan::forecast::Pace;
use crate::plan::options::change::Choice;
use crate::plan::options::pools::required_rate;
use crate::plan::options::review::RatedReview;
use crate::plan::{Basis, Held, Terms};
use crate::view::GroupView;

/// How long figures are held, at least and at most.
const SHORTEST_HOLD: Duration = Duration::from_secs(15);
const LONGEST_HOLD: Duration = Duration::from_secs(300);
/// A change by this share outdates them.
const DRIFT: f64 = 0.15;
/// A held recommendation yields to a change that was the cheapest cure in this many samples in a row, which span a minute.
const SAMPLES_TO_YIELD: usize = 3;
const SAMPLE_EVERY: Duration = Duration::from_secs(30);
/// It must have had this share of the capacity to spare besides its headroom. A change that is just short of working has an
/// occasional lucky minute. A nearer case is decided when the figures are renewed.
const MARGIN_TO_YIELD: f64 = 0.03;

/// In a group with this many partitions, the rows are forecast when the recent figures are renewed, and not in each poll.
/// That takes milliseconds for each row. A smaller group can afford that its list agrees with each poll.
const LARGE_GROUP_PARTITIONS: usize = 200;

/// The rates of one poll since the figures settled.
#[derive(Debug)]
struct Sample {
    pace: Pace,
    at: At,
    /// Among the rows of the settled review.
    cheapest_cure: OnceLock<Option<Choice>>,
}

/// The figures of one poll. They are reviewed when something first asks.
#[derive(Debug)]
struct Figures {
    basis: Arc<Basis>,
    limits: Arc<[PartitionLimit]>,
    at: At,
    review: OnceLock<Arc<Held>>,
}

/// What is held for a group with a backlog and known rates.
#[derive(Debug, Clone)]
pub(crate) struct HeldFigures {
    settled: Arc<Figures>,
    /// For when the newest poll does not bear out what follows from the settled ones.
    recent: Arc<Figures>,
    /// Oldest first. They stay until new figures settle, so that advice which has yielded does not come back.
    samples: Vec<Arc<Sample>>,
    pub(in crate::plan) terms: Terms,
    /// The list of a large group. Views share it until any of the figures change.
    rated: Option<Arc<OnceLock<Arc<RatedReview>>>>,
}

impl HeldFigures {
    /// What to hold after a group was judged. Its view gets that, too.
    pub(crate) fn after(held: Option<Self>, group: &mut GroupView, now: At, within: Duration) -> Option<Self> {
        let is_planned = |basis: &&Arc<Basis>| basis.is_planned_by_rate() && !basis.assigns_tasks();
        let Some(basis) = group.basis.as_ref().filter(is_planned).filter(|_| group.metrics.is_some()) else {
            return held.filter(|held| now.since(held.settled.at) < LONGEST_HOLD);
        };
        let limits = group.lazy_advice.consumers.limits.clone().unwrap_or_default();
        let figures_at = |basis: Arc<Basis>, at: At| {
            Arc::new(Figures { basis, limits: Arc::clone(&limits), at, review: OnceLock::new() })
        };
        let figures = |basis| figures_at(basis, now);
        let newest = || figures(Arc::clone(basis));
        let client = group.client();
        let fits = |held: &Self| held.terms.client == client && held.settled.basis.has_shape_of(basis);
        // A limit that appears or ends makes every row wrong, which cannot wait.
        let is_limited_alike = |held: &Self| held.recent.limits.is_empty() == limits.is_empty();
        let mut rated = None;
        let (settled, recent, mut samples) = match held.filter(fits) {
            Some(held) if now.since(held.recent.at) < SHORTEST_HOLD && is_limited_alike(&held) => {
                rated = held.rated;
                (held.settled, held.recent, held.samples)
            }
            Some(held) if held.settled.basis.is_close_to(basis, within) => {
                if now.since(held.settled.at) >= LONGEST_HOLD {
                    (figures(basis.with_mean_input(&held.samples).into()), newest(), Vec::new())
                } else if are_close(&held.settled.limits, &limits) {
                    (held.settled, newest(), held.samples)
                } else {
                    // Other limits say nothing against the settled rates. They change just after a rebalance, when the
                    // newest rates are at their worst.
                    (figures_at(Arc::clone(&held.settled.basis), held.settled.at), newest(), Vec::new())
                }
            }
            _ => {
                let figures = newest();
                (Arc::clone(&figures), figures, Vec::new())
            }
        };
        if now.since(samples.last().map_or(settled.at, |last| last.at)) >= SAMPLE_EVERY {
            samples.push(Arc::new(Sample { pace: basis.pace.clone(), at: now, cheapest_cure: OnceLock::new() }));
            rated = None;
        }
        let is_large = basis.pace.backlog.iter().map(Vec::len).sum::<usize>() >= LARGE_GROUP_PARTITIONS;
        let rated = is_large.then(|| rated.unwrap_or_default());
        let held = Self { settled, recent, samples, terms: Terms { client, within }, rated };
        group.lazy_plan.hold(held.clone());
        Some(held)
    }

    /// The review and the list for a poll with these figures.
    pub(in crate::plan) fn review(&self, newest: &Basis) -> Arc<RatedReview> {
        match &self.rated {
            Some(rated) => Arc::clone(rated.get_or_init(|| self.first_borne_out(&self.recent.basis).into())),
            None => self.first_borne_out(newest).into(),
        }
    }

    /// The first review that these figures bear out, or else their own.
    fn first_borne_out(&self, newest: &Basis) -> RatedReview {
        let review_of = |figures: &Figures| {
            let review = || figures.basis.review_with_limits(self.terms, &figures.limits).into();
            Arc::clone(figures.review.get_or_init(review))
        };
        let yielded = self.yielded(&review_of(&self.settled)).map(Arc::new);
        let reviews = yielded.into_iter().chain([&*self.settled, &*self.recent].into_iter().map(review_of));
        let rate = |held: Arc<Held>| RatedReview { options: newest.rate(&held, self.terms), held };
        let borne_out = reviews.map(rate).find(|review| review.is_borne_out(newest, self.terms.within));
        let own_review = || rate(newest.review_with_limits(self.terms, &self.recent.limits).into());
        let RatedReview { held, options } = borne_out.unwrap_or_else(own_review);
        RatedReview { held, options: options.marking_approximate(newest, self.terms.client) }
    }

    /// The settled review with a better recommendation, if one has worked for a while: a cheaper one, or one that is
    /// in time where the held one is late.
    fn yielded(&self, settled: &Held) -> Option<Held> {
        let recommended = settled.choices.first()?;
        let cure_at = |sample: &Arc<Sample>| {
            *sample.cheapest_cure.get_or_init(|| {
                let mut basis = Basis { pace: sample.pace.clone(), ..Basis::clone(&self.settled.basis) };
                basis.pace.capacity.values_mut().for_each(|capacity| *capacity *= 1.0 - MARGIN_TO_YIELD);
                basis.best_cure(settled, self.terms)
            })
        };
        let lasting = self.samples.windows(SAMPLES_TO_YIELD).filter_map(|run| {
            let cure = cure_at(&run[0])?;
            run.iter().all(|sample| cure_at(sample) == Some(cure)).then_some(cure)
        });
        let cheapest = lasting.min_by_key(|cure| cure.cost())?;
        (cheapest.cost() < recommended.cost() || !settled.is_in_time).then(|| settled.recommending(cheapest))
    }
}

/// Whether the same partitions have about the same limits, on the same evidence.
fn are_close(before: &[PartitionLimit], now: &[PartitionLimit]) -> bool {
    before.len() == now.len()
        && before.iter().zip(now).all(|(before, now)| {
            (before.partition, before.is_seen) == (now.partition, now.is_seen)
                && (now.per_second - before.per_second).abs() <= DRIFT * before.per_second
        })
}

impl Basis {
    /// The group with the mean input of this poll and of earlier ones. While nothing has changed, one poll that happens to
    /// flatter an assignor must not decide the next five minutes.
    fn with_mean_input(&self, samples: &[Arc<Sample>]) -> Self {
        let mut mean = self.clone();
        for (polls, sample) in (2..).zip(samples) {
            for pair in mean.pace.written.iter_mut().flatten().zip(sample.pace.written.iter().flatten()) {
                if let (Some(mean), Some(rate)) = pair {
                    *mean += (rate - *mean) / f64::from(polls);
                }
            }
        }
        mean
    }

    /// Whether the same members own, and could own, the same partitions.
    fn has_shape_of(&self, other: &Self) -> bool {
        let (ours, theirs) = (&self.input, &other.input);
        let [topics, other_topics] = [ours, theirs].map(|it| it.topics.iter().map(|it| (&it.name, it.partitions)));
        let [members, other_members] =
            [ours, theirs].map(|it| it.members.iter().map(|it| (&it.id, &it.topics, &it.owned)));
        (&self.assignor, self.protocol) == (&other.assignor, other.protocol)
            && topics.eq(other_topics)
            && members.eq(other_members)
    }

    /// Whether the capacity and the demand are about the same, in all and for each partition. Both have the same shape.
    fn is_close_to(&self, other: &Self, within: Duration) -> bool {
        let [capacity, other_capacity] = [self, other].map(|it| it.pace.typical().unwrap_or(0.0));
        let is_close = |before: f64, now: f64, scale: f64| (now - before).abs() <= DRIFT * scale;
        let total = self.demands(within).sum();
        is_close(capacity, other_capacity, capacity)
            && is_close(total, other.demands(within).sum(), total)
            && self
                .demands(within)
                .zip(other.demands(within))
                .all(|(before, now)| is_close(before, now, capacity.max(before)))
    }

    fn demands(&self, within: Duration) -> impl Iterator<Item = f64> {
        let partitions = self.pace.written.iter().flatten().zip(self.pace.backlog.iter().flatten());
        partitions.map(move |(input, backlog)| required_rate(*input, *backlog, within))
    }
}
