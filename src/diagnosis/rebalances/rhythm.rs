//! Rebalances that recur: a member that keeps failing and coming back, or an autoscaler that keeps changing its mind. Either
//! shows without the coordinator log, because the members that leave have only just joined.
//!
//! A *round* is the departure of a member that joined after the round before it. A deployment makes one round at most,
//! however many members it replaces.

use std::collections::{BTreeSet, HashMap};
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::{DepartureCause, GroupEvent, GroupEventKind, MemberIdentity, Rebalance};
use crate::diagnosis::tuning::{COMMIT_GRACE, COMPLETE, MIN_ABSENCE};
use crate::model::figures::duration;
use crate::model::{Tense, Wall};

/// Two rounds may be a restart and a second try.
const MIN_ROUNDS: usize = 3;
/// The longest time between two rounds. Kubernetes waits up to 5 min before a restart, and as long before it scales down.
const MAX_PERIOD: Duration = Duration::from_secs(600);
/// A member that ran for longer, and did not crash, may have been restarted by someone who follows advice.
const MAX_UPTIME_IN_LOOP: Duration = Duration::from_secs(150);
/// Older rebalances are not looked at.
const MAX_AGE: Duration = Duration::from_secs(3600);

/// A series of rebalances with one recurring cause.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rhythm {
    pub(crate) kind: RhythmKind,
    /// When its first round began, and its last.
    pub(crate) since: Wall,
    pub(crate) last: Wall,
    pub(crate) rounds: usize,
    /// The median time between two rounds.
    pub(crate) period: Duration,
    /// For how long the group rebalances in a round, on average.
    pub(crate) pause: Duration,
    /// It is over if no further round has begun by then.
    pub(crate) until: Wall,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum RhythmKind {
    /// `who` left last, and `others` further clients do the same.
    Loop { who: Arc<MemberIdentity>, others: usize, cause: DepartureCause },
    /// The lowest and the highest number of members, relative to the number after the last rebalance.
    Scaling { fewest: isize, most: isize },
}

struct Departure<'a> {
    who: &'a Arc<MemberIdentity>,
    at: Wall,
    joined_at: Option<Wall>,
    cause: DepartureCause,
    /// Whether it closed its consumer, or committed just before it went.
    is_clean: bool,
    /// Whether no other member went in the same rebalance.
    is_alone: bool,
    /// Whether it ended the run of a job.
    ends_run: bool,
}

impl Departure<'_> {
    fn uptime(&self) -> Duration {
        self.joined_at.map_or(Duration::MAX, |joined| self.at.since(joined))
    }
}

impl Rhythm {
    /// The newest series, which may be over. Both lists are newest first.
    pub(super) fn find(rebalances: &[Arc<Rebalance>], events: &[Arc<GroupEvent>]) -> Option<Self> {
        let newest = rebalances.first().map(|it| it.ended).max(events.first().map(|event| event.wall))?;
        let rebalances = &rebalances[..rebalances.partition_point(|it| newest.since(it.ended) <= MAX_AGE)];
        let mut departures = departures_in(rebalances);
        departures.extend(static_restarts_in(events).filter(|restart| newest.since(restart.at) <= MAX_AGE));
        departures.sort_by_key(|departure| departure.at);
        let scaling = newest_rounds(&departures, |departure| departure.uptime() <= MAX_PERIOD)
            .and_then(|rounds| Some(Self::new(scaling(&departures, &rounds, rebalances)?, &rounds, rebalances)));
        scaling.or_else(|| {
            let mut rounds = newest_rounds(&departures, |departure| {
                // Members that vanish together after minutes were killed by a restart.
                let has_crashed = departure.cause == DepartureCause::Crashed && departure.is_alone;
                departure.uptime() <= if has_crashed { MAX_PERIOD } else { MAX_UPTIME_IN_LOOP }
            })?;
            if usual_cause(&rounds) == DepartureCause::Crashed {
                // The restart that is meant to cure the crashes is not one of them.
                rounds.retain(|round| !round.is_clean);
            }
            Some(Self::new(failure_loop(&rounds)?, &rounds, rebalances))
        })
    }

    fn new(kind: RhythmKind, rounds: &[&Departure<'_>], rebalances: &[Arc<Rebalance>]) -> Self {
        let (since, last) = (rounds[0].at, rounds[rounds.len() - 1].at);
        let mut gaps: Vec<Duration> = rounds.windows(2).map(|pair| pair[1].at.since(pair[0].at)).collect();
        // A supervisor doubles its delay after each failure.
        let longest_next_gap = (2 * gaps[gaps.len() - 1]).clamp(COMPLETE, MAX_PERIOD);
        gaps.sort();
        let period = gaps[gaps.len() / 2];
        let in_series = rebalances.iter().filter(|it| it.ended >= since && it.began <= last.plus(period / 2));
        let pause = in_series.map(|rebalance| rebalance.took.known()).sum::<Duration>() / rounds.len() as u32;
        Self {
            kind,
            since,
            last,
            rounds: rounds.len(),
            period,
            pause,
            until: last.plus(longest_next_gap + COMMIT_GRACE),
        }
    }
}

/// The departures in these rebalances, which are newest first.
fn departures_in(rebalances: &[Arc<Rebalance>]) -> Vec<Departure<'_>> {
    let (mut departures, mut joined) = (Vec::new(), HashMap::new());
    let mut oldest_first = rebalances.iter().rev().peekable();
    while let Some(rebalance) = oldest_first.next() {
        let absence = oldest_first.peek().map(|next| next.began.since(rebalance.ended));
        for gone in &rebalance.gone.list {
            let cause = gone.why.verdict;
            let has_just_committed = gone.why.quiet.is_some_and(|quiet| quiet <= COMMIT_GRACE);
            let may_have_closed = matches!(cause, DepartureCause::Left | DepartureCause::CannotTell);
            departures.push(Departure {
                who: &gone.who,
                // A dead member is gone only at the end of the rebalance that waits for it.
                at: rebalance.ended,
                joined_at: joined.remove(&gone.who.id),
                cause,
                is_clean: cause == DepartureCause::Left || (may_have_closed && has_just_committed),
                is_alone: rebalance.gone.count == 1,
                ends_run: rebalance.emptied && may_have_closed && absence.is_none_or(|it| it >= MIN_ABSENCE),
            });
        }
        joined.extend(rebalance.joined.list.iter().map(|who| (&who.id, rebalance.ended)));
    }
    departures
}

/// A static member restarts without a rebalance.
fn static_restarts_in(events: &[Arc<GroupEvent>]) -> impl Iterator<Item = Departure<'_>> {
    let mut restarted = HashMap::new();
    events.iter().rev().filter_map(move |event| {
        let GroupEventKind::StaticRestarted(Some(who)) = &event.what else { return None };
        let joined_at = restarted.insert(&who.instance_id, event.wall);
        let cause = DepartureCause::CannotTell;
        Some(Departure { who, at: event.wall, joined_at, cause, is_clean: false, is_alone: true, ends_run: false })
    })
}

/// The rounds of the newest series with enough of them, oldest first. Any departure can begin one.
fn newest_rounds<'a>(
    departures: &'a [Departure<'a>],
    is_short_lived: impl Fn(&Departure<'_>) -> bool,
) -> Option<Vec<&'a Departure<'a>>> {
    let (mut newest, mut rounds) = (None, Vec::<&Departure<'_>>::new());
    for departure in departures {
        let previous = rounds.last().map(|round| round.at).filter(|at| departure.at.since(*at) <= MAX_PERIOD);
        let follows = previous.is_some_and(|at| departure.joined_at >= Some(at) && departure.at > at);
        if follows && is_short_lived(departure) && !departure.ends_run {
            // What began it may have been unrelated, such as the deployment that brought the fault.
            if let [first] = rounds[..]
                && !first.who.has_same_client_id_and_host(departure.who)
                && departure.joined_at > Some(first.at.plus(MAX_UPTIME_IN_LOOP))
            {
                rounds.clear();
            }
            rounds.push(departure);
        } else if previous.is_none() || follows || departure.ends_run {
            let ended = std::mem::replace(&mut rounds, if departure.ends_run { Vec::new() } else { vec![departure] });
            newest = Some(ended).filter(|ended| ended.len() >= MIN_ROUNDS).or(newest);
        }
    }
    Some(rounds).filter(|rounds| rounds.len() >= MIN_ROUNDS).or(newest)
}

fn failure_loop(rounds: &[&Departure<'_>]) -> Option<RhythmKind> {
    let last = rounds.last().filter(|_| rounds.len() >= MIN_ROUNDS)?;
    let clients: BTreeSet<_> = rounds.iter().map(|round| (&round.who.client_id, &round.who.host)).collect();
    Some(RhythmKind::Loop { who: Arc::clone(last.who), others: clients.len() - 1, cause: usual_cause(rounds) })
}

/// The cause of more than half of the rounds.
fn usual_cause(rounds: &[&Departure<'_>]) -> DepartureCause {
    let is_usual =
        |cause: &DepartureCause| 2 * rounds.iter().filter(|round| round.cause == *cause).count() > rounds.len();
    rounds.iter().map(|round| round.cause).find(is_usual).unwrap_or_default()
}

/// Members that leave cleanly, while their number goes up and down, and others stay.
fn scaling(
    departures: &[Departure<'_>],
    rounds: &[&Departure<'_>],
    rebalances: &[Arc<Rebalance>],
) -> Option<RhythmKind> {
    let since = rounds.first()?.at;
    // Going back in time, each rebalance gives the number of members before it.
    let counts = rebalances.iter().take_while(|rebalance| rebalance.ended >= since).scan(0, |count, rebalance| {
        *count += rebalance.gone.count as isize - rebalance.joined.count as isize;
        Some(*count)
    });
    let counts: BTreeSet<isize> = counts.chain([0]).collect();
    let (fewest, most) = (*counts.first()?, *counts.last()?);
    let left: Vec<&Departure<'_>> = departures.iter().filter(|departure| departure.at >= since).collect();
    let are_most_clean = 2 * left.iter().filter(|departure| departure.is_clean).count() > left.len();
    let clients: BTreeSet<_> = left.iter().map(|departure| (&departure.who.client_id, &departure.who.host)).collect();
    let come_back = 2 * clients.len() <= left.len() + 1;
    // A process that fails and is restarted takes the count down and up too, but always by the same step.
    let uptimes: Vec<Duration> = left.iter().filter(|it| it.joined_at.is_some()).map(|it| it.uptime()).collect();
    let stay_long = uptimes.iter().sum::<Duration>() >= MIN_ABSENCE * uptimes.len() as u32;
    let varies = if come_back { counts.len() >= 3 && stay_long } else { most > fewest };
    let veterans = left.iter().filter(|departure| departure.joined_at.is_none_or(|joined| joined < since)).count();
    let is_deployment = veterans > most.abs_diff(fewest);
    let do_others_stay = !rebalances.iter().any(|rebalance| rebalance.ended >= since && rebalance.emptied);
    (varies && do_others_stay && !is_deployment && are_most_clean).then_some(RhythmKind::Scaling { fewest, most })
}

impl Rhythm {
    /// Says who leaves and how often, without a full stop. `name` gives the name of a member.
    pub(crate) fn describe(&self, tense: Tense, name: &dyn Fn(&MemberIdentity) -> String) -> String {
        let (rounds, period) = (self.rounds, duration(self.period));
        let RhythmKind::Loop { who, others, cause } = &self.kind else {
            let went = if tense == Tense::Past { "went" } else { "has gone" };
            return format!("the number of members {went} down and up {rounds} times, about every {period}");
        };
        let (who, has, was) =
            if *others == 0 { (name(who), "has", "was") } else { ("members".to_owned(), "have", "were") };
        let (perfect, past) = match cause {
            DepartureCause::Crashed => ("crashed", "crashed".to_owned()),
            DepartureCause::SlowPoll | DepartureCause::MissedRebalance => ("been evicted", format!("{was} evicted")),
            _ => ("left and come back", "left and came back".to_owned()),
        };
        let what = if tense == Tense::Past { past } else { format!("{has} {perfect}") };
        format!("{who} {what} {rounds} times, about every {period}")
    }
}

impl fmt::Display for Rhythm {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.describe(Tense::Present, &ToString::to_string))
    }
}
