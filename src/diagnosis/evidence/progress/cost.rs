//! Whether the records of one partition cost a consumer more than its others. A consumer with a backlog is always busy,
//! so the time between two commits is the cost of what it read. Least squares splits that time, if the mix varies.

/// The factor by which each new commit reduces the weight of older commits in the estimate of processing time per
/// record. Old commits must fade, because that time changes when a fault begins.
const SAMPLE_WEIGHT_DECAY_PER_COMMIT: f64 = 0.97;
/// A partition counts as slow to process if its records take more than this multiple of the time of the consumer's
/// other records.
const MIN_COST_RATIO_FOR_SLOW_PARTITION: f64 = 2.0;
/// The number of standard errors by which two processing times per record must differ to be significant.
const MIN_SIGNIFICANT_STANDARD_ERRORS: f64 = 3.0;
/// The fewest commit intervals needed to compare the processing time per record of one partition with that of the
/// others.
const MIN_COMMITS_FOR_COST_FIT: f64 = 4.0;

/// A weighted least-squares fit of the time that a consumer spends on a record of one partition, and on its other
/// records.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct ProcessingTimeRegression {
    /// The weighted sums of xx, xy, xt, yy, yt and tt. Between two commits, the consumer has read x records of the
    /// partition and y others in t seconds.
    weighted_products: [f64; 6],
    weighted_sample_count: f64,
}

impl ProcessingTimeRegression {
    pub(crate) fn add_commit_sample(&mut self, own: f64, others: f64, seconds: f64) {
        let products = [own * own, own * others, own * seconds, others * others, others * seconds, seconds * seconds];
        for (sum, product) in self.weighted_products.iter_mut().zip(products) {
            *sum = SAMPLE_WEIGHT_DECAY_PER_COMMIT * *sum + product;
        }
        self.weighted_sample_count = SAMPLE_WEIGHT_DECAY_PER_COMMIT * self.weighted_sample_count + 1.0;
    }

    /// The seconds for a record of this partition and for another one. `None` if the mix of records has never varied.
    fn costs(&self) -> Option<(f64, f64)> {
        let [xx, xy, xt, yy, yt, _] = self.weighted_products;
        let determinant = xx * yy - xy * xy;
        (determinant > 1e-9 * xx * yy).then(|| ((xt * yy - yt * xy) / determinant, (yt * xx - xt * xy) / determinant))
    }

    /// Whether this partition's records seem to cost about as much as the others, or less. `None` until the consumer has
    /// read both kinds.
    pub(crate) fn costs_no_more_than_others(&self) -> Option<bool> {
        self.costs().map(|(own, others)| own <= MIN_COST_RATIO_FOR_SLOW_PARTITION * others)
    }

    /// The records per second at which the consumer reads this partition, if its records are significantly costlier
    /// than the consumer's other records.
    pub(crate) fn consume_rate_if_unusually_slow(&self) -> Option<f64> {
        let (own, others) = self.costs().filter(|_| self.weighted_sample_count >= MIN_COMMITS_FOR_COST_FIT)?;
        let [xx, xy, xt, yy, yt, tt] = self.weighted_products;
        let determinant = xx * yy - xy * xy;
        let variance = (tt - own * xt - others * yt).max(0.0) / (self.weighted_sample_count - 2.0);
        let error = (variance * (xx + yy + 2.0 * xy) / determinant).sqrt();
        (own > MIN_COST_RATIO_FOR_SLOW_PARTITION * others
            && own - others > MIN_SIGNIFICANT_STANDARD_ERRORS * error
            && own > 0.0)
            .then(|| 1.0 / own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fit(cost: f64, mix: impl Fn(u32) -> (f64, f64)) -> Option<f64> {
        let (mut fit, mut random) = (ProcessingTimeRegression::default(), fastrand::Rng::with_seed(1));
        for (own, others) in (0..30).map(mix) {
            fit.add_commit_sample(own, others, (own * cost + others * 0.01) * (0.9 + 0.2 * random.f64()));
        }
        fit.consume_rate_if_unusually_slow()
    }

    #[test]
    fn only_a_mix_that_varies_shows_a_cost() {
        let in_turn = |step| if step % 3 == 0 { (10.0, 400.0) } else { (50.0, 0.0) };
        let speed = fit(0.1, in_turn).unwrap();
        assert!((9.0..11.0).contains(&speed), "{speed}");
        assert_eq!([fit(0.01, in_turn), fit(0.1, |_| (50.0, 50.0))], [None; 2]);
    }
}
