//! Brokers that answer late: a problem names each, and frames say how much older the facts may be.

use std::collections::BTreeMap;
use std::time::Duration;

use super::calls::{Call, Calls, SlowCall};
use super::state::ClusterState;
use crate::input::collector::causes::Cause;
use crate::input::kafka::OffsetSpec;
use crate::model::{BrokerDelay, Missing, Name, Scope};

/// A call that takes this long shows a slow broker at once. A shorter delay must happen twice in a row.
const CLEARLY_SLOW: Duration = Duration::from_secs(3);
/// A broker that was reported as slow has recovered once it usually answers within this time.
const RECOVERED_ANSWER_TIME: Duration = Duration::from_millis(500);
/// A distant broker has also recovered once its answers take at most this many times as long as they did before.
const RECOVERED_SLOWDOWN: u32 = 2;
/// The polls without a report after which a broker's normal answer time is known. They take a minute by default.
const POLLS_TO_KNOW_NORMAL_TIME: u32 = 30;
/// How long a report waits for a call that only adds to the figures.
pub(super) const OVERDUE: Duration = Duration::from_secs(5);
/// The longest delay after which facts still count as current.
const MAX_DELAY: Duration = Duration::from_secs(30);

/// How long the slowest broker takes to return what a lag is made of. Zero if none is slow.
pub(super) fn delay(calls: &Calls) -> Duration {
    let of_lag = |slow: &SlowCall<'_>| {
        matches!(slow.call, Call::Groups(_) | Call::Offsets(_, OffsetSpec::Latest | OffsetSpec::Stable))
    };
    calls.slow().filter(of_lag).map(|slow| slow.takes.min(MAX_DELAY)).max().unwrap_or_default()
}

/// Whether a call was slow once, so that the next answer decides whether its broker is.
pub(super) fn is_undecided(calls: &Calls, state: &ClusterState) -> bool {
    let recurs = |call: &Call| matches!(call, Call::Listing | Call::Metadata | Call::Groups(_) | Call::Offsets(..));
    !state.problems.any(&Missing::TimelyAnswers)
        && calls.slow().any(|slow| recurs(slow.call) && subject(slow.call, state).is_some())
}

/// Who answers a call, and the name of its request. `None` if it is many requests in a row.
fn subject(call: &Call, state: &ClusterState) -> Option<(Scope, &'static str)> {
    Some(match call {
        Call::Offsets(leader, _) | Call::LogOffsets(_, leader, _) => (Scope::Broker(*leader), "ListOffsets"),
        Call::Groups(Some(id)) if state.is_batched => (Scope::Broker(*id), "DescribeGroups or OffsetFetch"),
        Call::Listing => (Scope::Cluster, "ListGroups"),
        Call::Metadata => (Scope::Cluster, "Metadata"),
        Call::Coordinators if state.is_batched => (Scope::Cluster, "FindCoordinator"),
        _ => return None,
    })
}

/// Each broker's answer times in the polls that did not report it as slow.
#[derive(Debug, Default)]
pub(super) struct NormalAnswerTimes(BTreeMap<i32, AnswerTimeSum>);

#[derive(Debug, Default)]
struct AnswerTimeSum {
    total: Duration,
    polls: u32,
}

impl NormalAnswerTimes {
    fn add(&mut self, broker: i32, time: Duration) {
        let sum = self.0.entry(broker).or_default();
        sum.total += time;
        sum.polls += 1;
    }

    /// The answer time at which a slow broker has recovered. Over a link that always takes 0.6 s, a fixed limit would
    /// turn one late answer into minutes of slowness, and groups that fall behind meanwhile would be blamed on it.
    fn recovered_at(&self, broker: i32) -> Duration {
        let known = self.0.get(&broker).filter(|sum| sum.polls >= POLLS_TO_KNOW_NORMAL_TIME);
        known.map_or_default(|sum| sum.total / sum.polls * RECOVERED_SLOWDOWN).max(RECOVERED_ANSWER_TIME)
    }
}

/// Reports the brokers that are slow, or that throttle lagtop.
pub(super) fn publish(calls: &Calls, normal: &mut NormalAnswerTimes, state: &mut ClusterState) {
    let mut slow: Vec<_> = calls.slow().filter(|slow| slow.is_repeated || slow.takes >= CLEARLY_SLOW).collect();
    slow.sort_by_key(|slow| slow.takes);
    let causes =
        slow.iter().filter_map(|slow| subject(slow.call, state).map(|(scope, request)| of_slow(scope, request, slow)));
    let throttles = calls.throttles().into_iter().map(|(broker, pause)| of_throttle(broker, pause));
    // The last cause of a broker stays: its throttle, or else its slowest call, or else its usual time.
    let answer_times = calls.answer_times();
    let mut causes: BTreeMap<Scope, Cause> =
        still_slow(&answer_times, normal, state).chain(causes).chain(throttles).collect();
    for (broker, time) in answer_times {
        if !causes.contains_key(&Scope::Broker(broker)) {
            normal.add(broker, time);
        }
    }
    if causes.len() > 1 {
        // One slow broker delays the calls that go to all.
        causes.remove(&Scope::Cluster);
    }
    state.problems.retain(&Missing::TimelyAnswers, |scope| causes.contains_key(scope));
    for (scope, cause) in causes {
        state.problems.set(scope, Missing::TimelyAnswers, cause, state.clock.now());
    }
}

/// The brokers that were reported as slow, and have not recovered. At a second for each answer, a call is late or not
/// by how many others it queues behind. Without this, the banner would come and go with every poll.
fn still_slow(
    answer_times: &BTreeMap<i32, Duration>,
    normal: &NormalAnswerTimes,
    state: &ClusterState,
) -> impl Iterator<Item = (Scope, Cause)> {
    answer_times.iter().filter_map(|(&broker, &time)| {
        let reported = state.problems.get(Scope::Broker(broker), Missing::TimelyAnswers)?;
        let is_still_slow = reported.slow_broker().is_some() && time > normal.recovered_at(broker);
        is_still_slow.then(|| slow_because(Scope::Broker(broker), &format!("an answer takes {}s", whole_seconds(time))))
    })
}

fn of_slow(scope: Scope, request: &str, slow: &SlowCall<'_>) -> (Scope, Cause) {
    let seconds = whole_seconds(slow.takes);
    if slow.is_waiting && !slow.is_repeated {
        slow_because(scope, &format!("no answer to {request} for {seconds}s"))
    } else {
        slow_because(scope, &format!("{request} takes {seconds}s"))
    }
}

fn whole_seconds(time: Duration) -> f64 {
    time.as_secs_f64().round()
}

fn slow_because(scope: Scope, evidence: &str) -> (Scope, Cause) {
    let who = if scope == Scope::Cluster { "a broker".to_owned() } else { scope.to_string() };
    let remedy = "check its load and its disks, and the network".to_owned();
    (scope, Cause { text: Name::from(format!("{who} is slow: {evidence}")), remedy: Some(remedy), lasting: false })
}

fn of_throttle(broker: i32, pause: Duration) -> (Scope, Cause) {
    let text = BrokerDelay::throttle_cause(broker, pause);
    let remedy = "raise request_percentage for lagtop's user or client id, or raise --interval".to_owned();
    (Scope::Broker(broker), Cause { text: Name::from(text), remedy: Some(remedy), lasting: false })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broker_that_was_quick_has_not_recovered_at_the_speed_to_which_it_crept() {
        let mut normal = NormalAnswerTimes::default();
        (0..300).for_each(|_| normal.add(1, Duration::from_millis(5)));
        (0..30).for_each(|_| normal.add(1, Duration::from_millis(900)));
        assert_eq!(normal.recovered_at(1), RECOVERED_ANSWER_TIME);
    }
}
