//! What changed around an open incident: one list of observations.
//!
//! Nothing here is inferred from speeds, and nothing decides the cause.
//! It reads the results of `rebalances`, `changes` and `lag_rise`, and the history in `brokers`.

mod brokers;
mod of_group;
mod outage;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::lag_rise::{LagRise, RiseCause};
use crate::evidence::SkipCause;
use crate::model::figures::{count, duration, plural, rate};
use crate::model::{Name, Tense, Wall};
use crate::rebalances::{Change, DepartureCause, GroupEvent, GroupEventKind, MemberIdentity, Summary};
use crate::tuning::{CHANGE_LEAD, LONG_REBALANCE, PAGES_AFTER, RATE_ROSE};
use brokers::SLOW_BROKER_PAUSE;
pub(crate) use brokers::{BrokerHistory, BrokerState, BrokerTrouble, ClusterTroubles, Coordinators};
pub(crate) use of_group::of_group;
pub(crate) use outage::Outage;

/// A longer list would not be read.
const MAX_OBSERVATIONS: usize = 8;
/// A frozen broker is fenced after 9 s, its clients give up after 30 to 45 s, and lagtop notices both a poll later.
pub(crate) const FAILOVER_TIME: Duration = Duration::from_secs(60);
/// After the brokers are back, members rejoin within [`FAILOVER_TIME`], and their rates take two more minutes to show.
pub(crate) const RECOVERY_TIME: Duration = Duration::from_secs(180);
/// A broker that is slow for less may just have collected its garbage.
const LONGEST_BLIP: Duration = Duration::from_secs(30);
/// The members that remain take over a small backlog first, and the lag needs some commits to show a rise.
const RISE_AFTER_DEPARTURE: Duration = Duration::from_secs(180);

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct WhatChanged {
    /// Oldest first.
    pub list: Vec<Observation>,
    /// The records that retention or a reset made the group pass over during the incident.
    pub lost: u64,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Observation {
    pub at: Wall,
    pub what: Observed,
    /// By its kind and its time, it could account for the trouble as it is now.
    pub fits: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Observed {
    Members {
        change: Change,
        are_static: bool,
    },
    /// A rebalance that is no routine one any more. Only KIP-848 shows whom it waits for.
    Rebalancing {
        lasting: Duration,
        at_least: bool,
        waits_for: Option<Name>,
    },
    /// Members left at the end of their poll interval, or were removed at the end of a rebalance.
    Evicted {
        members: usize,
    },
    /// Partitions were added, commits moved back or leapt, or a static member went or came.
    Event(Arc<GroupEvent>),
    Burst {
        records: u64,
    },
    InputRose {
        before: f64,
        now: f64,
    },
    /// No record has arrived since. `before` is the rate until then.
    InputStopped {
        before: f64,
    },
    Broker {
        trouble: BrokerTrouble,
        role: Option<BrokerRole>,
    },
    Outage(Outage),
    /// This many other groups got into trouble in the same minute.
    OtherGroups(usize),
}

/// What a broker was to the group when its trouble began.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BrokerRole {
    Coordinator,
    Leader,
}

/// A group with an open incident.
pub(crate) struct Evidence<'a> {
    /// When its records began to wait: where the lag left its floor, or else one limit before the incident opened.
    pub onset: Wall,
    pub opened: Wall,
    pub now: Wall,
    pub members: usize,
    pub are_static: bool,
    pub is_rebalancing_verdict: bool,
    pub rebalances: &'a Summary,
    pub changes: &'a [Change],
    pub lag_rise: Option<&'a LagRise>,
    pub cluster: &'a ClusterTroubles,
    pub coordinators: Coordinators,
    pub leaders: &'a [i32],
    /// When its input stopped, and the records per second before.
    pub input_stop: Option<(Wall, f64)>,
    /// The other groups that got into trouble in the same minute, and when the first of them did.
    pub other_groups: Option<(usize, Wall)>,
    pub name_of: &'a dyn Fn(&MemberIdentity) -> Name,
}

impl WhatChanged {
    pub(crate) fn of(evidence: &Evidence<'_>) -> Self {
        let mut list = evidence.observations();
        list.sort_by_key(|observation| observation.at);
        let mut surplus = list.len().saturating_sub(MAX_OBSERVATIONS);
        list.retain(|observation| {
            let is_dropped = surplus > 0 && !observation.fits;
            surplus -= usize::from(is_dropped);
            !is_dropped
        });
        Self { list, lost: evidence.lost() }
    }

    /// Whether it lost its coordinator, alone or with the whole cluster.
    pub(crate) fn has_lost_coordinator(&self) -> bool {
        self.lost_coordinator().is_some() || self.list.iter().any(|seen| matches!(seen.what, Observed::Outage(_)))
    }

    /// The last coordinator that it lost.
    pub(crate) fn lost_coordinator(&self) -> Option<BrokerTrouble> {
        self.list.iter().rev().find_map(|observation| match observation.what {
            Observed::Broker { trouble, role: Some(BrokerRole::Coordinator) } if trouble.state == BrokerState::Lost => {
                Some(trouble)
            }
            _ => None,
        })
    }
}

impl Evidence<'_> {
    fn observations(&self) -> Vec<Observation> {
        let since = self.onset.minus(CHANGE_LEAD);
        let changes = self.changes.iter().filter(|change| change.ended >= since);
        let members =
            changes.map(|it| (it.began, Observed::Members { change: it.clone(), are_static: self.are_static }));
        let brokers =
            self.cluster.brokers.iter().filter(|trouble| trouble.last_seen >= self.onset.minus(FAILOVER_TIME));
        let brokers = brokers.map(|it| (it.began, Observed::Broker { trouble: *it, role: self.role_of(it) }));
        let outages = self.cluster.outages.iter().filter(|outage| outage.until >= self.onset.minus(FAILOVER_TIME));
        let outages = outages.map(|outage| (outage.began, Observed::Outage(*outage)));
        let others = self.other_groups.map(|(groups, began)| (began, Observed::OtherGroups(groups)));
        let stop = self.input_stop.map(|(at, before)| (at, Observed::InputStopped { before }));
        let single = [self.rebalance(), self.evictions(since), self.input(), stop, others].into_iter().flatten();
        let all = members.chain(brokers).chain(outages).chain(single).chain(self.events(since));
        all.map(|(at, what)| Observation { at, fits: self.fits(&what), what }).collect()
    }

    fn lost(&self) -> u64 {
        // A skip can be what opens an incident, and has the time of its commit.
        let since = self.opened.minus(PAGES_AFTER);
        let records = |event: &Arc<GroupEvent>| match event.what {
            GroupEventKind::Skipped { cause: SkipCause::Retention | SkipCause::Reset, records, .. } => records,
            _ => 0,
        };
        self.rebalances.side.iter().filter(|event| event.wall >= since).map(records).fold(0, u64::saturating_add)
    }

    fn rebalance(&self) -> Option<(Wall, Observed)> {
        let ongoing = self.rebalances.ongoing.as_ref()?;
        if ongoing.lasting <= LONG_REBALANCE && !(ongoing.at_least && self.is_rebalancing_verdict) {
            return None;
        }
        let waits_for = ongoing.waits_for.iter().find(|member| !member.settled).map(|it| (self.name_of)(&it.who));
        let what = Observed::Rebalancing { lasting: ongoing.lasting, at_least: ongoing.at_least, waits_for };
        Some((self.now.minus(ongoing.lasting), what))
    }

    fn evictions(&self, since: Wall) -> Option<(Wall, Observed)> {
        let recent = self.rebalances.list.iter().take_while(|rebalance| rebalance.ended >= since);
        let departures = recent.flat_map(|rebalance| rebalance.gone.list.iter().map(|gone| (rebalance.began, gone)));
        let times: Vec<Wall> =
            departures.filter(|(_, gone)| gone.why.verdict == DepartureCause::SlowPoll).map(|(at, _)| at).collect();
        Some((*times.iter().min()?, Observed::Evicted { members: times.len() }))
    }

    fn input(&self) -> Option<(Wall, Observed)> {
        let rise = self.lag_rise?;
        let what = match rise.cause {
            RiseCause::Burst => Observed::Burst { records: rise.arrived() },
            // Against a small deficit, a rise from 20.0/s to 20.4/s counts as a part of it. Nobody would call it a change.
            RiseCause::Both if rise.during.input < RATE_ROSE * rise.before?.input => return None,
            RiseCause::InputUp | RiseCause::Both => {
                Observed::InputRose { before: rise.before?.input, now: rise.during.input }
            }
            RiseCause::OutputDown | RiseCause::Outage(_) | RiseCause::Rewind | RiseCause::Deficit => return None,
        };
        Some((rise.began, what))
    }

    /// The newest event of each kind. Late commits can move offsets back every few seconds.
    fn events(&self, since: Wall) -> impl Iterator<Item = (Wall, Observed)> {
        use GroupEventKind::{CommitsBack, Metadata, Skipped, StaticAway, StaticRestarted, TopicLeft};
        let is_change = |event: &&Arc<GroupEvent>| {
            matches!(
                event.what,
                StaticAway(_)
                    | StaticRestarted(_)
                    | CommitsBack { .. }
                    | Skipped { .. }
                    | Metadata { .. }
                    | TopicLeft { .. }
            )
        };
        let mut kinds = BTreeSet::new();
        let recent = self.rebalances.side.iter().filter(move |event| event.wall >= since).filter(is_change);
        recent.filter(move |event| kinds.insert(event.what.name())).map(|it| (it.wall, Observed::Event(Arc::clone(it))))
    }

    fn role_of(&self, trouble: &BrokerTrouble) -> Option<BrokerRole> {
        // lagtop may see the new coordinator before it sees that the old one is gone.
        if self.coordinators.at(trouble.began.minus(FAILOVER_TIME)) == Some(trouble.broker) {
            return Some(BrokerRole::Coordinator);
        }
        self.leaders.contains(&trouble.broker).then_some(BrokerRole::Leader)
    }

    fn fits(&self, what: &Observed) -> bool {
        match what {
            Observed::Broker { trouble, role } => role.is_some_and(|role| self.is_due_to(trouble, role)),
            Observed::Outage(outage) => self.has_suffered_from(outage),
            Observed::Members { change, .. } => self.lacks_members_since(change),
            Observed::Rebalancing { .. } | Observed::Burst { .. } | Observed::InputRose { .. } => true,
            // Each of these has a rule of its own, whose advice names it.
            // No input makes no lag. It is listed because the producers may suffer from the same fault.
            Observed::InputStopped { .. }
            | Observed::Evicted { .. }
            | Observed::Event(_)
            | Observed::OtherGroups(_) => false,
        }
    }

    fn is_due_to(&self, trouble: &BrokerTrouble, role: BrokerRole) -> bool {
        let began_within = |after: Duration| trouble.began <= self.onset.plus(after);
        let was_seen_within = |time: Duration| self.now.since(trouble.last_seen) <= time;
        match trouble.state {
            // Another replica leads within seconds. Only a lost coordinator costs sessions and a rebalance. A group that
            // ran well for a while after the loss has got over it.
            BrokerState::Lost => {
                let is_at_onset = self.onset <= trouble.began.plus(FAILOVER_TIME) && began_within(FAILOVER_TIME);
                let has_cost_sessions = self.has_cost_sessions(trouble.began, trouble.began);
                role == BrokerRole::Coordinator && was_seen_within(FAILOVER_TIME) && (is_at_onset || has_cost_sessions)
            }
            // A consumer that commits each record feels a slow broker before lagtop's own requests take seconds.
            BrokerState::Slow => {
                // But blips of seconds explain nothing that began minutes before them.
                let is_blip = trouble.seen_for < LONGEST_BLIP;
                self.lag_rise.is_some_and(|rise| rise.cause == RiseCause::OutputDown)
                    && began_within(if is_blip { FAILOVER_TIME } else { SLOW_BROKER_PAUSE })
                    && was_seen_within(SLOW_BROKER_PAUSE)
            }
        }
    }

    /// Only lagtop's own connection may have failed, so the group must show that it was hit: by a lag that rose without
    /// more input, or by a rebalance.
    fn has_suffered_from(&self, outage: &Outage) -> bool {
        self.lag_rise.is_some_and(|rise| rise.cause == RiseCause::Outage(*outage))
            || self.has_cost_sessions(outage.began, outage.until)
    }

    /// Whether a rebalance began between these times or soon after, and not long ago. That gives even a group that was in
    /// trouble before a new cause.
    fn has_cost_sessions(&self, from: Wall, until: Wall) -> bool {
        let ongoing = self.rebalances.ongoing.as_ref().map(|ongoing| self.now.minus(ongoing.lasting));
        let mut starts = self.rebalances.list.iter().map(|rebalance| rebalance.began).chain(ongoing);
        self.now.since(until) <= RECOVERY_TIME
            && starts.any(|began| (from..=until.plus(FAILOVER_TIME)).contains(&began))
    }

    /// Whether members left as the lag began to rise, and are still missing. Those that leave later are an effect of the
    /// trouble, or were stopped to cure it, unless none is left.
    fn lacks_members_since(&self, change: &Change) -> bool {
        let (before, after) = change.members;
        let is_input = self.lag_rise.is_some_and(|rise| matches!(rise.cause, RiseCause::Burst | RiseCause::InputUp));
        let is_at_onset = change.began <= self.opened && self.onset <= change.ended.plus(RISE_AFTER_DEPARTURE);
        after < before && self.members <= after && (self.members == 0 || (is_at_onset && !is_input))
    }
}

impl Observed {
    /// The name in JSON.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Members { .. } => "members",
            Self::Rebalancing { .. } => "rebalancing",
            Self::Evicted { .. } => "evicted",
            Self::Event(event) => event.what.name(),
            Self::Burst { .. } => "burst",
            Self::InputRose { .. } => "input_up",
            Self::InputStopped { .. } => "input_stopped",
            Self::Broker { trouble: BrokerTrouble { state: BrokerState::Lost, .. }, .. } => "broker_lost",
            Self::Broker { .. } => "broker_slow",
            Self::Outage(_) => Outage::NAME,
            Self::OtherGroups(_) => "other_groups",
        }
    }

    /// Only a rebalance can still be under way. All else has happened, and reads the same in both tenses.
    pub(crate) fn words(&self, tense: Tense) -> String {
        match (self, tense) {
            (Self::Rebalancing { lasting, waits_for, .. }, Tense::Past) => {
                let waited = waits_for.as_ref().map(|member| format!(", and waited for {member}")).unwrap_or_default();
                format!("a rebalance began that took at least {}{waited}", duration(*lasting))
            }
            _ => self.to_string(),
        }
    }
}

/// In lower case, without its time and without a full stop.
impl fmt::Display for Observed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Members { change, are_static } => {
                write!(f, "{}{}", change.describe("to"), if *are_static { " (static members)" } else { "" })
            }
            Self::Rebalancing { lasting, at_least, waits_for } => {
                let at_least = if *at_least { "at least " } else { "" };
                write!(f, "a rebalance has been under way for {at_least}{}", duration(*lasting))?;
                waits_for.iter().try_for_each(|member| write!(f, ", and waits for {member}"))
            }
            Self::Evicted { members } => {
                write!(f, "{} left, probably after too long between two polls", plural(*members, "member"))
            }
            Self::Event(event) => event.what.fmt(f),
            Self::Burst { records } => write!(f, "a burst of {} records arrived", count(*records)),
            Self::InputRose { before, now } => write!(f, "input rose from {} to {}", rate(*before), rate(*now)),
            Self::InputStopped { before } => write!(f, "input stopped; it was {}", rate(*before)),
            Self::Broker { trouble, role } => {
                let role = match role {
                    Some(BrokerRole::Coordinator) => ", its coordinator,",
                    Some(BrokerRole::Leader) => ", a leader of its partitions,",
                    None => "",
                };
                let state = if trouble.state == BrokerState::Lost { "was lost" } else { "became slow" };
                write!(f, "broker {}{role} {state}", trouble.broker)
            }
            Self::Outage(outage) => outage.fmt(f),
            Self::OtherGroups(groups) => write!(f, "{} stopped or fell behind, too", plural(*groups, "other group")),
        }
    }
}
