//! What a group remembers for its headroom: the last measured capacity, and a steady input.

use std::sync::Arc;
use std::time::Duration;

use super::input;
use crate::diagnosis::evidence::learned::capacity::MeasuredCapacity;
use crate::diagnosis::evidence::learned::saved::SavedGroup;
use crate::diagnosis::evidence::logs::LogHistories;
use crate::diagnosis::evidence::{Drain, ObservedGroup};
use crate::diagnosis::forecast::{GroupForecast, MemberView};
use crate::diagnosis::tuning::{COMPLETE, RATE_RISE_FACTOR};
use crate::model::{At, Wall};

/// Healthy groups are most of a cluster, and their figures rest on minutes, so most polls skip them.
const REFRESH_INTERVAL: Duration = Duration::from_secs(15);

/// The figures that stand in for a healthy group's lag, which is only the noise between two commits.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct SteadyRates {
    /// Records per second, in the order of the group's partitions. Empty while it is not known.
    pub input: Box<[f32]>,
    pub capacity: Option<Arc<MeasuredCapacity>>,
    /// The highest input that the group has kept up with.
    pub highest_input: Option<f32>,
}

#[derive(Debug, Clone, Default)]
pub(crate) struct HeadroomMemory {
    rates: Option<Arc<SteadyRates>>,
    next_refresh_at: At,
}

impl HeadroomMemory {
    /// Takes over what an earlier process saved, unless this one has measured later.
    pub(crate) fn restore(&mut self, saved: &SavedGroup) {
        if saved.capacity.is_none() && saved.highest_input.is_none() {
            return;
        }
        let rates = Arc::make_mut(self.rates.get_or_insert_default());
        if saved.capacity.as_ref().map(|saved| saved.at) > rates.capacity.as_ref().map(|own| own.at) {
            rates.capacity = saved.capacity.clone().map(Arc::new);
        }
        rates.highest_input = saved.highest_input.into_iter().chain(rates.highest_input).reduce(f32::max);
    }

    pub(crate) fn save(&self, saved: SavedGroup) -> SavedGroup {
        let Some(rates) = &self.rates else { return saved };
        saved.with_capacity(rates.capacity.as_deref(), rates.highest_input)
    }

    pub(crate) fn capacity(&self) -> Option<&MeasuredCapacity> {
        self.rates.as_ref()?.capacity.as_deref()
    }

    /// Learns from a poll. `started` is the wall clock at time 0. The result is `None` unless lagtop sees all the work
    /// of the group's members: under `-t`, the input of one topic would be compared with their capacity for all.
    pub(crate) fn observe(
        &mut self,
        group: &ObservedGroup,
        forecast: &GroupForecast,
        logs: &LogHistories,
        (started, now): (Wall, At),
    ) -> Option<Arc<SteadyRates>> {
        let sees_all_work = group.hidden.is_none() && forecast.members.iter().all(|member| member.others() == 0);
        if forecast.basis.is_none() || !sees_all_work {
            return None;
        }
        let has_all_partitions = self.rates.as_ref().is_some_and(|rates| rates.input.len() == group.partitions.len());
        if now >= self.next_refresh_at || !has_all_partitions {
            self.refresh(group, forecast, logs, (started, now));
        }
        self.rates.clone()
    }

    fn refresh(&mut self, group: &ObservedGroup, forecast: &GroupForecast, logs: &LogHistories, clock: (Wall, At)) {
        let ((started, now), held) = (clock, self.rates.get_or_insert_default());
        let (input, window) = input::measure(&group.partitions, logs, now).unwrap_or_default();
        // Just after the start, each poll adds much to what is known.
        self.next_refresh_at = now.plus(REFRESH_INTERVAL.min(window / 4));
        let is_held = window >= COMPLETE && input::is_similar(&held.input, &input, forecast.members.len());
        let input = if is_held { held.input.clone() } else { input };

        let keeps_up = forecast.drains.is_some_and(|drains| drains.group.drain == Drain::Done);
        let read = group.rates.consumed.filter(|_| keeps_up && !input.is_empty());
        let kept_up_with = read.map(|read| (read.per_second as f32).min(input.iter().sum()));
        let highest_input = held.highest_input.into_iter().chain(kept_up_with).reduce(f32::max);

        let mut capacity = newer_capacity(forecast, held.capacity.as_deref(), started).or(held.capacity.clone());
        capacity.take_if(|known| keeps_up && forecast.members.iter().any(|member| is_faster_than(member, known)));
        let rates = SteadyRates { input, capacity, highest_input };
        if **held != rates {
            *held = Arc::new(rates);
        }
    }
}

/// The members' capacities, if one was measured since `known`.
fn newer_capacity(
    forecast: &GroupForecast,
    known: Option<&MeasuredCapacity>,
    started: Wall,
) -> Option<Arc<MeasuredCapacity>> {
    let members = || {
        let all = forecast.members.iter().zip(&forecast.consumers.member_progress);
        all.map(|(member, progress)| (&member.id, member.capacity.zip(progress.speed.exact_at)))
    };
    let at = started.at(members().filter_map(|(_, measured)| Some(measured?.1)).max()?);
    if known.is_some_and(|known| known.at >= at) {
        return None;
    }
    // A burst may leave only some members a backlog. The others are as fast as when they last had one.
    let capacities = members().filter_map(|(id, measured)| {
        Some((id, measured.map(|(capacity, _)| capacity).or_else(|| known?.of_member(id))?))
    });
    let limits = forecast.consumers.speed_limits().iter().map(|limit| limit.per_second as f32);
    // The limits of partitions end with the backlog, which may be a poll before the last measurement is taken in.
    let of_same_backlog = known.filter(|known| at.since(known.at) <= COMPLETE).and_then(|known| known.partition);
    let mut capacity = MeasuredCapacity::of(at, capacities)?;
    capacity.partition = limits.filter(|limit| limit.is_normal()).reduce(f32::min).or(of_same_backlog);
    Some(Arc::new(capacity))
}

/// Whether the member reads more than it is thought to be able to, as after a backlog that a slow database made.
fn is_faster_than(member: &MemberView, known: &MeasuredCapacity) -> bool {
    let capacity = known.of_member(&member.id).unwrap_or(known.median.into());
    member.rates.consumed.is_some_and(|read| read.per_second > RATE_RISE_FACTOR * capacity)
}
