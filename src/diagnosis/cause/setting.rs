//! The settings that advice recommends, and how their values are chosen.

use std::time::Duration;

use crate::assign::program::Program;
use crate::model::millis;

/// A client, broker or topic setting that the advice recommends changing.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Setting {
    /// The setting's name in the group's program if lagtop knows the program, or else in Kafka's Java client.
    pub name: &'static str,
    /// The recommended value. `None` if lagtop cannot compute one, and only names the setting.
    pub value: Option<String>,
    /// Whether the recommended value is a minimum, so that a larger value also helps.
    pub at_least: bool,
    /// The setting's current value, if `__consumer_offsets` or an admin API reveals it.
    pub now: Option<String>,
}

impl Setting {
    /// Creates a setting without a recommended value.
    pub(super) fn without_value(name: &'static str) -> Self {
        Self { name, value: None, at_least: false, now: None }
    }

    pub(super) fn with_exact_value(name: &'static str, value: &impl ToString) -> Self {
        Self { value: Some(value.to_string()), ..Self::without_value(name) }
    }

    pub(super) fn with_minimum_value(name: &'static str, value: &impl ToString) -> Self {
        Self { at_least: true, ..Self::with_exact_value(name, value) }
    }

    /// Recommends a timeout of at least `value`, written in milliseconds as Kafka's settings expect.
    pub(super) fn with_minimum_duration(name: &'static str, value: Duration) -> Self {
        Self::with_minimum_value(name, &millis(value))
    }

    pub(super) fn with_current_value(self, now: Option<impl ToString>) -> Self {
        Self { now: now.map(|now| now.to_string()), ..self }
    }

    /// Whether the brokers can reveal the setting's current value. Only the client knows some, such as
    /// `max.poll.records`.
    pub(crate) fn is_seen(&self) -> bool {
        let mut names = Program::all().map(|program| &program.settings);
        !names.any(|names| [names.batch_size, names.auto_commit, Some(names.offset_reset)].contains(&Some(self.name)))
    }
}

/// Suggests a timeout that safely exceeds an observed duration: 20% longer, and rounded up. 41 s gives 50 s.
pub(super) fn timeout_with_margin(observed: Duration) -> Duration {
    let seconds = (observed.as_secs_f64() * 1.2).ceil() as u64;
    let step = match seconds {
        0..60 => 5,
        60..600 => 30,
        600..7200 => 60,
        _ => 3600,
    };
    Duration::from_secs(seconds.div_ceil(step) * step)
}
