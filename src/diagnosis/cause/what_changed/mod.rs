//! Builds the timeline of observed events around a group's open incident.
//!
//! Nothing here is inferred from speeds, and nothing here decides the cause. The inputs are the `rebalances` stage, the
//! sibling modules `changes` and `lag_rise`, and the broker history in `brokers`.

mod brokers;
mod of_group;
mod outage;
#[cfg(test)]
mod tests;

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use super::attempts::{AttemptOutcome, Timeout};
use super::lag_rise::{LagRise, Onset, RiseCause};
use crate::diagnosis::rebalances::{Change, GroupEvent, GroupEventKind, MemberIdentity, RebalanceSummary, Rhythm};
use crate::diagnosis::tuning::{LONG_REBALANCE, MAX_CHANGE_TO_INCIDENT_DELAY, RATE_RISE_FACTOR};
use crate::model::figures::{count, duration, plural, rate};
use crate::model::input_rise::InputRise;
use crate::model::{Name, Tense, Wall};
use brokers::MAX_GAP_WITHIN_BROKER_EPISODE;
pub(crate) use brokers::{BrokerHistory, BrokerState, BrokerTrouble, ClusterTroubles, CoordinatorHistory};
pub(crate) use of_group::{TimelineInput, incident_timeline_of_group};
pub(crate) use outage::Outage;

/// How many events the timeline lists before it drops those that cannot explain the trouble. Nobody reads a longer
/// list.
const MAX_TIMELINE_EVENTS: usize = 8;
/// How long a broker failover takes to show. A frozen broker is fenced after 9 s, its clients give up after 30 to 45 s,
/// and lagtop notices both a poll later.
pub(crate) const BROKER_FAILOVER_DURATION: Duration = Duration::from_secs(60);
/// How long a group may take to recover once the brokers are back. Members rejoin within [`BROKER_FAILOVER_DURATION`],
/// and their rates take two more minutes to measure.
pub(crate) const MAX_GROUP_RECOVERY_AFTER_OUTAGE: Duration = Duration::from_secs(180);
/// A broker that is slow for less than this time may just have paused for garbage collection.
const MAX_BROKER_GC_PAUSE: Duration = Duration::from_secs(30);
/// How long after members left the lag may begin to rise, and still be blamed on their departure. The remaining members
/// absorb a small backlog first, and a rise takes several commits to show.
const MAX_DELAY_FROM_LEAVE_TO_LAG_RISE: Duration = Duration::from_secs(180);

/// The timeline of observed events around a group's open incident.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct IncidentTimeline {
    /// The observed events, oldest first.
    pub events: Vec<TimelineEvent>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct TimelineEvent {
    pub at: Wall,
    pub kind: TimelineEventKind,
    /// The kind and the time of this event make it a possible cause of the group's current trouble.
    pub could_explain_trouble: bool,
    /// What came of it, if it was an attempt at a cure. Only [`ExplainedGroup::what_changed`] sets it.
    ///
    /// [`ExplainedGroup::what_changed`]: super::ExplainedGroup::what_changed
    pub outcome: Option<AttemptOutcome>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum TimelineEventKind {
    Members {
        change: Change,
        are_static: bool,
    },
    /// A rebalance that is taking unusually long. Only KIP-848 groups show which member the rebalance waits for.
    Rebalancing {
        lasting: Duration,
        at_least: bool,
        waits_for: Option<Name>,
    },
    Recurrence(Arc<Rhythm>),
    TimeoutRaised {
        kind: Timeout,
        from: Duration,
        to: Duration,
    },
    /// Members exceeded their poll interval, or were removed because they missed a rebalance.
    Evicted {
        members: usize,
        departures: usize,
    },
    /// Partitions were added, commits moved back or skipped records, or a static member left or restarted.
    Event(Arc<GroupEvent>),
    Burst {
        records: u64,
    },
    InputRose {
        before: f64,
        now: f64,
        onset: Onset,
    },
    /// The group's topics stopped receiving records. `before` is the earlier produce rate in records per second.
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

/// The role that a broker had for the group when the broker failed or became slow.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum BrokerRole {
    Coordinator,
    Leader,
}

/// The facts about a group with an open incident from which its timeline is built.
pub(crate) struct IncidentFacts<'a> {
    /// When the group's records began to wait: the start of the lag's rise, or else `--time-lag` before the incident
    /// opened.
    pub trouble_began_at: Wall,
    pub incident_opened_at: Wall,
    pub now: Wall,
    pub member_count: usize,
    pub has_static_members: bool,
    pub is_rebalancing_verdict: bool,
    pub rebalances: &'a RebalanceSummary,
    pub changes: &'a [Change],
    pub lag_rise: Option<&'a LagRise>,
    pub input_rise_before_start: Option<InputRise>,
    pub cluster_troubles: &'a ClusterTroubles,
    pub coordinators: CoordinatorHistory,
    /// A function that tells whether the broker with a given id leads one of the group's partitions. It is called only
    /// for lost or slow brokers, because it searches all partitions.
    pub is_broker_a_partition_leader: &'a dyn Fn(i32) -> bool,
    /// When the group's topics stopped receiving records, and their produce rate before that in records per second.
    pub produce_stop_time_and_prior_rate: Option<(Wall, f64)>,
    /// How many other groups got into trouble in the same minute, and when the first of them did.
    pub other_groups_count_and_start: Option<(usize, Wall)>,
    pub member_display_name: &'a dyn Fn(&MemberIdentity) -> Name,
}

impl IncidentTimeline {
    pub(crate) fn from_facts(evidence: &IncidentFacts<'_>) -> Self {
        let mut list = evidence.timeline_events();
        list.sort_by_key(|observation| observation.at);
        let mut surplus = list.len().saturating_sub(MAX_TIMELINE_EVENTS);
        list.retain(|observation| {
            let is_dropped = surplus > 0 && !observation.could_explain_trouble;
            surplus -= usize::from(is_dropped);
            !is_dropped
        });
        Self { events: list }
    }

    /// Whether the group lost its coordinator, either as a single broker or in an outage of the whole cluster.
    pub(crate) fn has_lost_coordinator(&self) -> bool {
        self.lost_coordinator().is_some()
            || self.events.iter().any(|seen| matches!(seen.kind, TimelineEventKind::Outage(_)))
    }

    /// The latest loss of a broker that was the group's coordinator.
    pub(crate) fn lost_coordinator(&self) -> Option<BrokerTrouble> {
        self.events.iter().rev().find_map(|observation| match observation.kind {
            TimelineEventKind::Broker { trouble, role: Some(BrokerRole::Coordinator) }
                if trouble.state == BrokerState::Lost =>
            {
                Some(trouble)
            }
            _ => None,
        })
    }
}

impl IncidentFacts<'_> {
    fn timeline_events(&self) -> Vec<TimelineEvent> {
        let since = self.trouble_began_at.minus(MAX_CHANGE_TO_INCIDENT_DELAY);
        let changes = self.changes.iter().filter(|change| change.ended >= since);
        let members = changes.map(|change| {
            (change.began, TimelineEventKind::Members { change: change.clone(), are_static: self.has_static_members })
        });
        let brokers = self
            .cluster_troubles
            .broker_troubles
            .iter()
            .filter(|trouble| trouble.last_seen >= self.trouble_began_at.minus(BROKER_FAILOVER_DURATION));
        let brokers = brokers.map(|trouble| {
            (trouble.began, TimelineEventKind::Broker { trouble: *trouble, role: self.broker_role(trouble) })
        });
        let outages = self
            .cluster_troubles
            .outages
            .iter()
            .filter(|outage| outage.ended_or_last_seen_at >= self.trouble_began_at.minus(BROKER_FAILOVER_DURATION));
        let outages = outages.map(|outage| (outage.began, TimelineEventKind::Outage(*outage)));
        let others =
            self.other_groups_count_and_start.map(|(groups, began)| (began, TimelineEventKind::OtherGroups(groups)));
        let stop =
            self.produce_stop_time_and_prior_rate.map(|(at, before)| (at, TimelineEventKind::InputStopped { before }));
        let single = [
            self.long_rebalance_event(),
            self.rebalances
                .last_rhythm
                .as_ref()
                .filter(|rhythm| rhythm.until >= self.trouble_began_at)
                .map(|rhythm| (rhythm.since, TimelineEventKind::Recurrence(Arc::clone(rhythm)))),
            self.eviction_event_since(since),
            self.produce_rate_rise_event().or(self.input_rise_before_start.map(searched_rise_event)),
            stop,
            others,
        ]
        .into_iter()
        .flatten();
        let all = members.chain(brokers).chain(outages).chain(single).chain(self.newest_event_of_each_kind(since));
        all.map(|(at, what)| TimelineEvent {
            at,
            could_explain_trouble: self.could_explain_trouble(&what),
            kind: what,
            outcome: None,
        })
        .collect()
    }

    fn long_rebalance_event(&self) -> Option<(Wall, TimelineEventKind)> {
        let ongoing = self.rebalances.ongoing.as_ref()?;
        if ongoing.lasting <= LONG_REBALANCE && !(ongoing.at_least && self.is_rebalancing_verdict) {
            return None;
        }
        let waits_for = ongoing
            .waits_for
            .iter()
            .find(|member| !member.settled)
            .map(|member| (self.member_display_name)(&member.who));
        let what = TimelineEventKind::Rebalancing { lasting: ongoing.lasting, at_least: ongoing.at_least, waits_for };
        Some((self.now.minus(ongoing.lasting), what))
    }

    fn eviction_event_since(&self, since: Wall) -> Option<(Wall, TimelineEventKind)> {
        let recent = self.rebalances.list.iter().take_while(|rebalance| rebalance.ended >= since);
        let departures = recent.flat_map(|rebalance| rebalance.gone.list.iter().map(|gone| (rebalance.began, gone)));
        let evictions: Vec<_> = departures.filter(|(_, gone)| gone.why.verdict.is_eviction()).collect();
        // A consumer gets a new member id each time that it joins.
        let consumers: BTreeSet<_> =
            evictions.iter().map(|(_, gone)| (&gone.who.instance_id, &gone.who.client_id, &gone.who.host)).collect();
        let what = TimelineEventKind::Evicted { members: consumers.len(), departures: evictions.len() };
        Some((evictions.iter().map(|(at, _)| *at).min()?, what))
    }

    fn produce_rate_rise_event(&self) -> Option<(Wall, TimelineEventKind)> {
        let rise = self.lag_rise?;
        if let Onset::Searched(found) = rise.onset {
            return Some(searched_rise_event(found));
        }
        let what = match rise.cause {
            RiseCause::Burst => TimelineEventKind::Burst { records: rise.records_produced() },
            // Against a small deficit, a rise from 20.0/s to 20.4/s counts as a part of it. Nobody would call it a
            // change.
            RiseCause::Both if rise.rates_during.produce_rate < RATE_RISE_FACTOR * rise.rates_before?.produce_rate => {
                return None;
            }
            RiseCause::InputUp | RiseCause::Both => TimelineEventKind::InputRose {
                before: rise.rates_before?.produce_rate,
                now: rise.rates_during.produce_rate,
                onset: rise.onset,
            },
            RiseCause::OutputDown | RiseCause::Outage(_) | RiseCause::Rewind | RiseCause::Deficit => return None,
        };
        Some((rise.began, what))
    }

    /// The newest group event of each kind. Older ones are left out, because late commits can move offsets back every
    /// few seconds.
    fn newest_event_of_each_kind(&self, since: Wall) -> impl Iterator<Item = (Wall, TimelineEventKind)> {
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
        recent
            .filter(move |event| kinds.insert(event.what.name()))
            .map(|event| (event.wall, TimelineEventKind::Event(Arc::clone(event))))
    }

    fn broker_role(&self, trouble: &BrokerTrouble) -> Option<BrokerRole> {
        // lagtop may see the new coordinator before it sees that the old one is gone.
        if self.coordinators.coordinator_at(trouble.began.minus(BROKER_FAILOVER_DURATION)) == Some(trouble.broker) {
            return Some(BrokerRole::Coordinator);
        }
        (self.is_broker_a_partition_leader)(trouble.broker).then_some(BrokerRole::Leader)
    }

    fn could_explain_trouble(&self, what: &TimelineEventKind) -> bool {
        match what {
            TimelineEventKind::Broker { trouble, role } => {
                role.is_some_and(|role| self.is_caused_by_broker(trouble, role))
            }
            TimelineEventKind::Outage(outage) => self.was_group_affected_by(outage),
            TimelineEventKind::Members { change, .. } => self.is_unrecovered_member_loss(change),
            TimelineEventKind::Rebalancing { .. }
            | TimelineEventKind::Recurrence(_)
            | TimelineEventKind::Burst { .. }
            | TimelineEventKind::InputRose { .. } => true,
            // Each of these has a rule of its own, whose advice names it.
            // No input makes no lag. It is listed because the producers may suffer from the same fault.
            TimelineEventKind::InputStopped { .. }
            | TimelineEventKind::Evicted { .. }
            | TimelineEventKind::TimeoutRaised { .. }
            | TimelineEventKind::Event(_)
            | TimelineEventKind::OtherGroups(_) => false,
        }
    }

    fn is_caused_by_broker(&self, trouble: &BrokerTrouble, role: BrokerRole) -> bool {
        let began_within = |after: Duration| trouble.began <= self.trouble_began_at.plus(after);
        let was_seen_within = |time: Duration| self.now.since(trouble.last_seen) <= time;
        let is_at_onset = self.trouble_began_at <= trouble.began.plus(BROKER_FAILOVER_DURATION)
            && began_within(BROKER_FAILOVER_DURATION);
        match trouble.state {
            // Another replica leads within seconds. Only a lost coordinator costs sessions and a rebalance. A group
            // that ran well for a while after the loss has got over it.
            BrokerState::Lost => {
                let has_rebalanced_after_failure = self.has_rebalanced_after_failure(trouble.began, trouble.began);
                role == BrokerRole::Coordinator
                    && was_seen_within(BROKER_FAILOVER_DURATION)
                    && (is_at_onset || has_rebalanced_after_failure)
            }
            // A consumer that commits each record feels a slow broker before lagtop's own requests take seconds.
            BrokerState::Slow => {
                // But blips of seconds, which any busy link has, explain nothing that began minutes before or after them.
                let is_blip = trouble.observed_duration < MAX_BROKER_GC_PAUSE;
                let fits_time = if is_blip { is_at_onset } else { began_within(MAX_GAP_WITHIN_BROKER_EPISODE) };
                self.lag_rise.is_some_and(|rise| rise.cause == RiseCause::OutputDown)
                    && fits_time
                    && was_seen_within(MAX_GAP_WITHIN_BROKER_EPISODE)
            }
        }
    }

    /// Whether the outage affected the group: its lag rose because consumption stopped, or it rebalanced. This needs
    /// evidence, because only lagtop's own connection may have failed.
    fn was_group_affected_by(&self, outage: &Outage) -> bool {
        self.lag_rise.is_some_and(|rise| rise.cause == RiseCause::Outage(*outage))
            || self.has_rebalanced_after_failure(outage.began, outage.ended_or_last_seen_at)
    }

    /// Whether the group rebalanced during or shortly after a recent broker failure with the given start and end. Such
    /// a failure is a new cause even for a group that was already in trouble.
    fn has_rebalanced_after_failure(&self, from: Wall, until: Wall) -> bool {
        let ongoing = self.rebalances.ongoing.as_ref().map(|ongoing| self.now.minus(ongoing.lasting));
        let mut starts = self.rebalances.list.iter().map(|rebalance| rebalance.began).chain(ongoing);
        self.now.since(until) <= MAX_GROUP_RECOVERY_AFTER_OUTAGE
            && starts.any(|began| (from..=until.plus(BROKER_FAILOVER_DURATION)).contains(&began))
    }

    /// Whether `change` removed members just as the lag began to rise, and they are still missing. Members that leave
    /// later are an effect of the trouble or an attempt to cure it, unless no member is left.
    fn is_unrecovered_member_loss(&self, change: &Change) -> bool {
        let (before, after) = change.members;
        let is_input = self.lag_rise.is_some_and(|rise| matches!(rise.cause, RiseCause::Burst | RiseCause::InputUp));
        let is_at_onset = change.began <= self.incident_opened_at
            && self.trouble_began_at <= change.ended.plus(MAX_DELAY_FROM_LEAVE_TO_LAG_RISE);
        after < before && self.member_count < before && (self.member_count == 0 || (is_at_onset && !is_input))
    }
}

fn searched_rise_event(rise: InputRise) -> (Wall, TimelineEventKind) {
    (rise.at, TimelineEventKind::InputRose { before: rise.before, now: rise.after, onset: Onset::Searched(rise) })
}

impl TimelineEventKind {
    /// The name of this kind of event in JSON.
    pub(crate) fn name(&self) -> &'static str {
        match self {
            Self::Members { .. } => "members",
            Self::Rebalancing { .. } => "rebalancing",
            Self::Recurrence(_) => "recurrence",
            Self::TimeoutRaised { .. } => "timeout",
            Self::Evicted { .. } => "evicted",
            Self::Event(event) => event.what.name(),
            Self::Burst { .. } => "burst",
            Self::InputRose { .. } => "input_up",
            Self::InputStopped { .. } => "input_stopped",
            Self::Broker { trouble: BrokerTrouble { state: BrokerState::Lost, .. }, .. } => "broker_lost",
            Self::Broker { .. } => "broker_slow",
            Self::Outage(_) => Outage::EVENT_NAME,
            Self::OtherGroups(_) => "other_groups",
        }
    }

    /// Describes the event in the given tense. Only a rebalance can still be in progress, so all other events read the
    /// same in both tenses.
    pub(crate) fn describe(&self, tense: Tense) -> String {
        match (self, tense) {
            (Self::Rebalancing { lasting, waits_for, .. }, Tense::Past) => {
                let waited = waits_for.as_ref().map_or_default(|member| format!(", and waited for {member}"));
                format!("a rebalance began that took at least {}{waited}", duration(*lasting))
            }
            _ => self.to_string(),
        }
    }
}

/// Describes the event in lower case, without its time and without a full stop.
impl fmt::Display for TimelineEventKind {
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
            Self::Evicted { members, departures } => {
                let times = if departures > members { format!(" {departures} times") } else { String::new() };
                write!(f, "{} left{times}, probably after too long between two polls", plural(*members, "member"))
            }
            Self::Recurrence(rhythm) => rhythm.fmt(f),
            Self::TimeoutRaised { kind, from, to } => {
                write!(f, "{} raised from {} to {}", kind.title(), duration(*from), duration(*to))
            }
            Self::Event(event) => event.what.fmt(f),
            Self::Burst { records } => write!(f, "a burst of {} records arrived", count(*records)),
            Self::InputRose { before, now, .. } => write!(f, "input rose from {} to {}", rate(*before), rate(*now)),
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
