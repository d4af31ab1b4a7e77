//! A group as it would be at a multiple of its input.

use std::fmt;
use std::str::FromStr;

use crate::assign::TopicPartition;
use crate::assign::by_rate::USABLE;
use crate::diagnosis::forecast::partition_limits::PartitionSpeedLimit;
use crate::diagnosis::forecast::{Basis, rounded};

/// Options are compared by how soon they clear a backlog, so an overloaded group gets the one of this many seconds.
const SECONDS_OF_OVERLOAD: f64 = 60.0;

/// A multiple of a group's input, such as `3x`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Traffic {
    hundredths: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("write 3x for three times the input, or 0.5x for half; from 0.01x to 1000x")]
pub struct TrafficError;

impl Traffic {
    pub(crate) fn factor(self) -> f64 {
        f64::from(self.hundredths) / 100.0
    }
}

impl FromStr for Traffic {
    type Err = TrafficError;

    fn from_str(text: &str) -> Result<Self, TrafficError> {
        let factor: f64 = text.strip_suffix(['x', 'X', '×']).unwrap_or(text).parse().map_err(|_| TrafficError)?;
        if !(0.01..=1000.0).contains(&factor) {
            return Err(TrafficError);
        }
        Ok(Self { hundredths: (100.0 * factor).round() as u32 })
    }
}

impl fmt::Display for Traffic {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}x", self.factor())
    }
}

impl Basis {
    /// `None` unless some capacity is known.
    pub(crate) fn with_traffic(&self, traffic: Traffic) -> Option<Self> {
        let capacities: Vec<f64> = self.pace.member_capacities(&self.input).collect::<Option<_>>()?;
        let mut scaled = self.clone();
        let pace = &mut scaled.pace;
        pace.written.iter_mut().flatten().flatten().for_each(|rate| *rate = rounded(*rate * traffic.factor()));
        let mut is_overloaded = false;
        for (member, capacity) in self.input.members.iter().zip(capacities) {
            let input = pace.total_write_rate(&member.owned).unwrap_or(0.0);
            for tp in member.owned.iter().filter(|tp| self.input.exists(**tp)) {
                let own = pace.written(*tp).unwrap_or(0.0);
                let speed = (own * capacity / input).min(pace.partition_speed.unwrap_or(f64::INFINITY));
                // Forecasts take a member without a backlog to be fast enough, so a nearly full one gets a record.
                if own > USABLE * speed {
                    let excess = (SECONDS_OF_OVERLOAD * (own - speed)).max(1.0);
                    let backlog = &mut pace.backlog[tp.topic as usize][tp.partition as usize];
                    *backlog = backlog.saturating_add(excess as u64);
                    is_overloaded = true;
                }
            }
        }
        let lasting = if is_overloaded { ", and has been for a minute" } else { "" };
        scaled.assumptions.push(format!("the input of every partition is {traffic} what it is now{lasting}"));
        Some(scaled)
    }

    /// The remembered speed of a single partition, as a limit for each.
    pub(crate) fn remembered_speed_limits(&self) -> Vec<PartitionSpeedLimit> {
        let Some(per_second) = self.pace.partition_speed else { return Vec::new() };
        let partitions = (0..).zip(&self.input.topics).flat_map(|(topic, of_topic)| {
            (0..of_topic.count()).map(move |partition| TopicPartition { topic, partition })
        });
        partitions.map(|partition| PartitionSpeedLimit { partition, per_second, is_seen: false }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_multiple_is_read_as_people_write_it() {
        for (typed, shown) in [("3x", "3x"), ("3", "3x"), ("2.5X", "2.5x"), ("0.85×", "0.85x")] {
            assert_eq!(typed.parse::<Traffic>().unwrap().to_string(), shown);
        }
        for bad in ["", "x", "0x", "-2x", "1001x", "NaN", "inf", "300%", "3xx"] {
            assert_eq!(bad.parse::<Traffic>(), Err(TrafficError), "{bad}");
        }
    }
}
