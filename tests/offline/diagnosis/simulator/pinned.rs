//! The workloads of regression tests. They are stored, because one more random draw in the generator would give a seed
//! another workload.

use std::fs;

use super::workload::Workload;

impl Workload {
    /// What this seed gave when its test was written. With `LAGTOP_TEST_PIN=1`, a new one is generated and stored.
    pub(super) fn pinned(seed: u64, generate: impl FnOnce() -> Self) -> Self {
        let path = format!("{}/tests/data/workloads/{seed}.json", env!("CARGO_MANIFEST_DIR"));
        if std::env::var_os("LAGTOP_TEST_PIN").is_some() && fs::metadata(&path).is_err() {
            let workload = generate();
            let text = serde_json::to_string(&(workload.simulation.rng.get_seed(), workload)).expect("JSON");
            fs::write(&path, text + "\n").expect("a file");
        }
        let text = fs::read_to_string(path).expect("a pinned workload: run the test once with LAGTOP_TEST_PIN=1");
        let (state, mut workload): (u64, Self) = serde_json::from_str(&text).expect("a workload");
        workload.simulation.rng.seed(state);
        workload
    }
}
