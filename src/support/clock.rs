//! The clock that measures how old facts are. It only moves forward, and it goes on while the machine is suspended. On
//! Linux, `Instant` stands still then (`CLOCK_MONOTONIC`). Facts that are hours old would look seconds old after a
//! laptop was opened.

use std::time::{Duration, SystemTime};

use crate::model::{At, Wall};

/// A clock that counts from its start.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Clock(Start);

#[derive(Debug, Clone, Copy)]
enum Start {
    Real(Duration),
    #[cfg(test)]
    Simulated(tokio::time::Instant, Wall),
}

impl Clock {
    pub(crate) fn start() -> Self {
        Self(Start::Real(reading()))
    }

    /// A clock that follows tokio's, which a test can pause.
    #[cfg(test)]
    pub(crate) fn simulated() -> Self {
        Self(Start::Simulated(tokio::time::Instant::now(), SystemTime::now().into()))
    }

    /// The simulated clock of a process that starts now.
    #[cfg(test)]
    pub(crate) fn restarted(self) -> Self {
        Self(Start::Simulated(tokio::time::Instant::now(), self.wall()))
    }

    pub(crate) fn elapsed(self) -> Duration {
        match self.0 {
            Start::Real(start) => reading().saturating_sub(start),
            #[cfg(test)]
            Start::Simulated(start, _) => start.elapsed(),
        }
    }

    /// The time on the wall clock.
    pub(crate) fn wall(self) -> Wall {
        match self.0 {
            Start::Real(_) => SystemTime::now().into(),
            #[cfg(test)]
            Start::Simulated(start, wall) => wall.plus(start.elapsed()),
        }
    }

    /// The time since the start, as the time of a stream that began with the clock.
    pub(crate) fn now(self) -> At {
        At::default().plus(self.elapsed())
    }
}

/// The time since the machine booted, including the time that it was suspended (`CLOCK_BOOTTIME`).
#[cfg(target_os = "linux")]
fn reading() -> Duration {
    use rustix::time::{ClockId, clock_gettime};
    let now = clock_gettime(ClockId::Boottime);
    Duration::new(u64::try_from(now.tv_sec).unwrap_or(0), u32::try_from(now.tv_nsec).unwrap_or(0))
}

/// The time since the first reading, by the clock that the platform has.
#[cfg(not(target_os = "linux"))]
fn reading() -> Duration {
    static FIRST: std::sync::OnceLock<std::time::Instant> = std::sync::OnceLock::new();
    FIRST.get_or_init(std::time::Instant::now).elapsed()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_never_goes_back() {
        let clock = Clock::start();
        let readings: Vec<Duration> = (0..1000).map(|_| clock.elapsed()).collect();
        assert!(readings.is_sorted());
        assert!(clock.now() >= At(i64::try_from(readings[999].as_millis()).unwrap()));
    }

    /// A test cannot suspend the machine, but the kernel's uptime includes the time that it was suspended.
    #[cfg(target_os = "linux")]
    #[test]
    fn it_counts_the_time_since_the_machine_was_started() {
        let text = std::fs::read_to_string("/proc/uptime").unwrap();
        let uptime = Duration::from_secs_f64(text.split(' ').next().unwrap().parse().unwrap());
        // The uptime is in hundredths of a second, rounded down.
        assert!(reading() >= uptime);
    }
}
