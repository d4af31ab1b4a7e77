//! Waiting for a condition with a deadline, never for a fixed time.

use std::time::{Duration, Instant};

/// Long enough for anything that these tests do on a loaded machine with two cores.
pub(crate) const DEADLINE: Duration = Duration::from_secs(60);

/// A deadline times `LAGTOP_TEST_SLOWDOWN`, which is for overloaded machines.
pub(crate) fn scaled(deadline: Duration) -> Duration {
    let factor = std::env::var("LAGTOP_TEST_SLOWDOWN").map_or(Ok(2), |factor| factor.parse());
    deadline * factor.expect("LAGTOP_TEST_SLOWDOWN must be a whole number")
}

/// Calls `probe` until it returns `Ok`. At the [`scaled`] deadline, panics with `what` and the last error.
#[track_caller]
pub(crate) fn wait_until<T, E: std::fmt::Display>(
    what: &str,
    deadline: Duration,
    mut probe: impl FnMut() -> Result<T, E>,
) -> T {
    let begun = Instant::now();
    let mut pause = Duration::from_millis(5);
    loop {
        match probe() {
            Ok(value) => return value,
            Err(why) if begun.elapsed() > scaled(deadline) => {
                panic!("waited {:.1} s for {what}; last seen: {why}", begun.elapsed().as_secs_f64());
            }
            Err(_) => std::thread::sleep(pause),
        }
        pause = (pause * 2).min(Duration::from_millis(100));
    }
}
