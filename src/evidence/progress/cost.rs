//! Whether the records of one partition cost a consumer more than its others. A consumer with a backlog is always busy, so
//! the time between two commits is the cost of what it read. Least squares splits that time, if the mix varies.

/// What a step still counts after the next one. Costs change when a fault begins.
const MEMORY: f64 = 0.97;
/// Records are costly at this many times the cost of the others, if that is beyond so many standard errors.
const COSTLY: f64 = 2.0;
const SIGNIFICANT: f64 = 3.0;
/// Two costs and their error take some steps.
const MIN_STEPS: f64 = 4.0;

/// Weighted sums of the products of a partition's records, the others' records and the seconds of each step.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct CostFit {
    products: [[f64; 3]; 3],
    steps: f64,
}

impl CostFit {
    pub(crate) fn add(&mut self, own: f64, others: f64, seconds: f64) {
        let step = [own, others, seconds];
        for (row, a) in self.products.iter_mut().zip(step) {
            row.iter_mut().zip(step).for_each(|(sum, b)| *sum = MEMORY * *sum + a * b);
        }
        self.steps = MEMORY * self.steps + 1.0;
    }

    /// How many of its records the consumer reads in a second, if they are known to be costly.
    pub(crate) fn costly_speed(&self) -> Option<f64> {
        let [[xx, xy, xt], [_, yy, yt], [_, _, tt]] = self.products;
        let determinant = Some(xx * yy - xy * xy).filter(|it| *it > 1e-9 * xx * yy && self.steps >= MIN_STEPS)?;
        let (own, others) = ((xt * yy - yt * xy) / determinant, (yt * xx - xt * xy) / determinant);
        let variance = (tt - own * xt - others * yt).max(0.0) / (self.steps - 2.0);
        let error = (variance * (xx + yy + 2.0 * xy) / determinant).sqrt();
        (own > COSTLY * others && own - others > SIGNIFICANT * error && own > 0.0).then(|| 1.0 / own)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn fit(cost: f64, mix: impl Fn(u32) -> (f64, f64)) -> Option<f64> {
        let (mut fit, mut random) = (CostFit::default(), fastrand::Rng::with_seed(1));
        for (own, others) in (0..30).map(mix) {
            fit.add(own, others, (own * cost + others * 0.01) * (0.9 + 0.2 * random.f64()));
        }
        fit.costly_speed()
    }

    #[test]
    fn only_a_mix_that_varies_shows_a_cost() {
        let in_turn = |step| if step % 3 == 0 { (10.0, 400.0) } else { (50.0, 0.0) };
        let speed = fit(0.1, in_turn).unwrap();
        assert!((9.0..11.0).contains(&speed), "{speed}");
        assert_eq!([fit(0.01, in_turn), fit(0.1, |_| (50.0, 50.0))], [None; 2]);
    }
}
