//! A lag over time, in bounded memory.

use std::cmp::Reverse;
use std::ops::RangeBounds;

use crate::model::At;

/// The most points. More would not show.
const POINTS: usize = 900;

/// Where there are too many points, the higher one of two is kept.
#[derive(Default)]
pub(super) struct Curve {
    /// The lag at a time; `None` if it was not known then.
    pub points: Vec<(At, Option<u64>)>,
    /// How many values make a point, as a power of two.
    step: u32,
    values: u64,
}

impl Curve {
    pub(super) fn push(&mut self, at: At, value: Option<u64>) {
        let begins = self.values.is_multiple_of(1u64 << self.step);
        self.values += 1;
        match self.points.last_mut() {
            Some(last) if !begins => {
                if value > last.1 {
                    *last = (at, value);
                }
            }
            _ => self.points.push((at, value)),
        }
        if self.points.len() > POINTS {
            let higher = |pair: &[(At, Option<u64>)]| pair.iter().copied().max_by_key(|(_, value)| *value);
            self.points = self.points.chunks(2).filter_map(higher).collect();
            self.step += 1;
        }
    }

    /// Puts what is known from before the first value in front of it.
    pub(super) fn begin_with(&mut self, past: impl Iterator<Item = (At, i64)>) {
        let first = self.points.first().map(|(at, _)| *at);
        let past = past.take_while(|(at, _)| first.is_none_or(|first| *at < first));
        let past: Vec<_> = past.map(|(at, lag)| (at, u64::try_from(lag).ok())).collect();
        self.points.splice(0..0, past);
    }

    /// Forgets what was before a time.
    pub(super) fn begin_at(&mut self, from: At) {
        self.points.retain(|(at, _)| *at >= from);
    }

    /// When the lag was highest first, and how high.
    pub(super) fn peak(&self) -> Option<(At, u64)> {
        self.peak_within(..)
    }

    pub(super) fn peak_within(&self, time: impl RangeBounds<At>) -> Option<(At, u64)> {
        let known = self.points.iter().filter_map(|(at, lag)| Some((*at, (*lag)?)));
        known.filter(|(at, _)| time.contains(at)).max_by_key(|(at, lag)| (*lag, Reverse(*at)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_curve_keeps_its_peaks() {
        let mut curve = Curve::default();
        for at in 0..10_000i64 {
            curve.push(At(at), Some(if at == 7_777 { 1_000_000 } else { at.unsigned_abs() % 10 }));
        }
        assert!(curve.points.len() <= POINTS && curve.points.is_sorted_by_key(|(at, _)| *at));
        assert_eq!(curve.peak(), Some((At(7_777), 1_000_000)));
    }
}
