//! The thresholds above which a group lags. Rules can change them for some groups.

use std::time::Duration;

use globset::GlobMatcher;

use crate::diagnosis::evidence::Reset;
use crate::diagnosis::tuning::DORMANT_AFTER;
use crate::model::Name;

/// The thresholds above which a group lags.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Thresholds {
    /// The lag in records above which a partition lags, whatever its time lag; `None` if only the time lag counts.
    pub lag: Option<u64>,
    /// The time lag above which a partition lags.
    pub time_lag: Duration,
    /// How long a topic without subscribers must go without a commit to count as abandoned.
    pub abandoned_after: Duration,
}

impl Default for Thresholds {
    fn default() -> Self {
        Self { lag: None, time_lag: Duration::from_secs(60), abandoned_after: DORMANT_AFTER }
    }
}

/// Thresholds that differ from the default for some groups.
#[derive(Debug, Clone)]
pub struct Rule {
    pub groups: GlobMatcher,
    pub lag: Option<u64>,
    pub time_lag: Option<Duration>,
    pub abandoned_after: Option<Duration>,
    /// The `auto.offset.reset` that plans assume for these groups.
    pub reset: Option<Reset>,
}

/// The default thresholds, and the rules that override them.
#[derive(Debug, Clone, Default)]
pub struct Rules {
    pub default: Thresholds,
    /// For each threshold, the last matching rule that sets it wins.
    pub rules: Vec<Rule>,
}

impl Rules {
    /// The `auto.offset.reset` that plans assume for a group, if a rule sets one.
    pub(crate) fn reset_of(&self, group: &Name) -> Option<Reset> {
        let mut matching = self.rules.iter().rev().filter(|rule| rule.groups.is_match(group.raw()));
        matching.find_map(|rule| rule.reset)
    }

    pub fn of(&self, group: &Name) -> Thresholds {
        let matching = self.rules.iter().filter(|rule| rule.groups.is_match(group.raw()));
        matching.fold(self.default, |known, rule| Thresholds {
            lag: rule.lag.or(known.lag),
            time_lag: rule.time_lag.unwrap_or(known.time_lag),
            abandoned_after: rule.abandoned_after.unwrap_or(known.abandoned_after),
        })
    }
}

#[cfg(test)]
mod tests {
    use globset::Glob;

    use super::*;

    #[test]
    fn the_last_rule_that_names_a_threshold_decides_it() {
        let rule = |glob: &str, lag, seconds: Option<u64>| Rule {
            groups: Glob::new(glob).unwrap().compile_matcher(),
            lag,
            time_lag: seconds.map(Duration::from_secs),
            abandoned_after: None,
            reset: lag.map(|_| Reset::None),
        };
        let rules = Rules { rules: vec![rule("b*", Some(10), None), rule("bill*", None, Some(5))], ..Rules::default() };
        let of = |group: &str| rules.of(&Name::new(group));
        assert_eq!(of("other"), Thresholds::default());
        assert_eq!((of("b").lag, of("b").time_lag), (Some(10), Duration::from_secs(60)));
        assert_eq!((rules.reset_of(&"billing".into()), rules.reset_of(&"x".into())), (Some(Reset::None), None));
        assert_eq!((of("billing").lag, of("billing").time_lag), (Some(10), Duration::from_secs(5)));
    }
}
