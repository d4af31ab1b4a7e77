//! The headroom that lagtop reads after one short stop, held against the truth.

use super::Observer;
use super::workload::{Traffic, Workload};

/// When the consumers stop, and how long after their return the headroom is read, in seconds.
const STOP_AT: i64 = 600;
const READ_AFTER: i64 = 900;

#[derive(Debug, Clone, Copy)]
#[allow(dead_code)] // the benchmark reads them all
pub(crate) struct HeadroomScore {
    pub seed: u64,
    pub traffic: Traffic,
    /// The multiple of its mean input at which the busiest member is fully busy.
    pub truth: f64,
    /// The records per second that lagtop says the group can take, as a multiple of that mean input.
    pub shown: Option<f64>,
    /// The factor on the screen. In a wave that has not recurred yet, it refers to another input than the mean.
    pub factor: Option<f64>,
    /// The baseline: all members together at their true capacity, as if the input were spread evenly.
    pub if_even: f64,
}

impl HeadroomScore {
    pub(crate) fn of(seed: u64) -> Self {
        let mut workload = Workload::healthy(seed);
        let mut observer = Observer::default();
        let return_at = STOP_AT + workload.simulation.rng.i64(60..=120);
        let mut headroom = None;
        while workload.simulation.seconds() < return_at + READ_AFTER {
            let simulation = &mut workload.simulation;
            let should_run = !(STOP_AT..return_at).contains(&simulation.seconds());
            simulation.restarts += u32::from(simulation.running != should_run);
            simulation.running = should_run;
            workload.run(workload.simulation.poll_seconds);
            headroom = observer.poll(&workload.simulation, workload.simulation.reads_log).headroom();
        }
        let consumers = &workload.simulation.consumers;
        let busiest = (0..consumers.len()).map(|member| workload.utilisation(member)).fold(0.0, f64::max);
        let work: f64 = (0..workload.simulation.logs.len()).map(|partition| workload.load(partition)).sum();
        let if_even = consumers.iter().map(|consumer| consumer.capacity).sum::<f64>() / work;
        let mean_input = work * (1.0 - workload.simulation.slow_records);
        let shown = headroom.map(|headroom| headroom.factor * headroom.input / mean_input);
        let factor = headroom.map(|headroom| headroom.factor);
        Self { seed, traffic: workload.traffic, truth: busiest.recip(), shown, factor, if_even }
    }

    pub(crate) fn is_close(&self, figure: f64) -> bool {
        (figure / self.truth - 1.0).abs() <= 0.15
    }

    pub(crate) fn is_far_too_high(&self, figure: f64) -> bool {
        figure > 1.25 * self.truth
    }
}
