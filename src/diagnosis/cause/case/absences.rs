//! Members that left and came back within the last hour. One departure often fits several causes; a series narrows
//! them down.

use std::collections::HashMap;
use std::time::Duration;

use crate::assign::client::Client;
use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::rebalances::{CauseKind, DepartedMember, DepartureCause, Rebalance};
use crate::diagnosis::tuning::DEFAULT_COMMIT_INTERVAL;
use crate::diagnosis::verdict::rules;
use crate::model::{Name, Wall};

pub(in crate::diagnosis::cause) const HOUR: Duration = Duration::from_secs(3600);
/// A member that rejoins its group within this time counts as having returned. A later return counts only if the
/// rebalance history has already matched it with the departure.
pub(in crate::diagnosis::cause) const MAX_TIME_AWAY_TO_COUNT_AS_REJOIN: Duration = Duration::from_secs(300);
/// The lowest session timeout that brokers accept by default. A member that leaves sooner cannot have timed out.
const MIN_SESSION_TIMEOUT: Duration = Duration::from_secs(6);

/// A member that leaves within this time after joining is probably in a crash loop.
const CRASH_LOOP_MAX_UPTIME: Duration = Duration::from_secs(30);
/// Departures that are at least this far apart count as separate steps of a scale-in.
const MIN_SCALE_IN_INTERVAL: Duration = Duration::from_secs(10);

/// One member's departure from the group, and its return.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::cause) struct Absence<'a> {
    pub departed_member: &'a DepartedMember,
    /// The rebalance in which the member left.
    pub rebalance: &'a Rebalance,
    pub left_at: Wall,
    pub time_until_rejoin: Duration,
    /// How long the member had been in the group when it left, if lagtop saw it join.
    pub time_in_group: Option<Duration>,
    /// The member came back with the same member id, so its process kept running (KIP-848).
    pub is_same_process: bool,
    /// The member was probably evicted for exceeding `max.poll.interval.ms`.
    pub is_slow_poll_eviction: bool,
    /// The departure is consistent with exceeding `max.poll.interval.ms`, but may not have recurred often enough to
    /// prove it.
    pub may_be_slow_poll_eviction: bool,
}

/// Returns the absences of the group's members in the last hour, oldest first.
pub(in crate::diagnosis::cause) fn member_absences_in_last_hour(
    group: &ExplainedGroup,
    client: Client,
    now: Wall,
) -> Vec<Absence<'_>> {
    let (mut absences, still_away) = match_departures_with_returns(group, now);
    // Rebalances leave no rates. But a partition is only stuck beside others that are committed.
    let stands_still = group.partitions.iter().all(|partition| {
        partition.consume_rate().unwrap_or(0.0) <= 0.0 && !group.has_finding(partition, &rules::STUCK)
    });
    let needed =
        |absence: &Absence<'_>| absence.min_absences_to_blame_slow_poll(client, stands_still, group.members.len());
    // An evicted member is away until its batch is done. Once one has come back, the next need not be waited for.
    if absences
        .iter()
        .any(|absence| needed(absence).is_some() && now.since(absence.left_at) <= MAX_TIME_AWAY_TO_COUNT_AS_REJOIN)
    {
        absences.extend(still_away.into_iter().filter(|absence| needed(absence).is_some()));
        absences.sort_by_key(|absence| absence.left_at);
    }
    let suspects = absences.iter().filter_map(needed).count();
    for absence in &mut absences {
        absence.may_be_slow_poll_eviction = needed(absence).is_some();
        absence.is_slow_poll_eviction = needed(absence).is_some_and(|needed| suspects >= needed);
    }
    absences
}

/// Where to look if several members left in the last 5 min, they all ran on one host, and each stayed only for seconds.
pub(in crate::diagnosis::cause) fn step_for_short_lived_members(group: &ExplainedGroup, now: Wall) -> Option<String> {
    let (returned, still_away) = match_departures_with_returns(group, now);
    let recent: Vec<_> = returned
        .iter()
        .chain(&still_away)
        .filter(|absence| now.since(absence.left_at) <= MAX_TIME_AWAY_TO_COUNT_AS_REJOIN)
        .collect();
    let who = &recent.first()?.departed_member.who;
    let are_alike =
        recent.iter().all(|absence| absence.is_crash_loop() && absence.departed_member.who.host == who.host);
    let (host, members) = (who.own_host()?, recent.len());
    (are_alike && members > 1).then(|| {
        format!("Look for a health check or a crash loop on {host}: {members} members from there stayed for seconds")
    })
}

/// Matches each departure with the next arrival of the same member id, or else of the same client id on the same host.
/// Returns the members that came back, and the members that may still come back.
fn match_departures_with_returns<'a>(group: &'a ExplainedGroup, now: Wall) -> (Vec<Absence<'a>>, Vec<Absence<'a>>) {
    let mut departures: Vec<(Absence<'a>, Option<Duration>)> = Vec::new();
    let mut joined: HashMap<&Name, Wall> = HashMap::new();
    let mut away: HashMap<(&Name, &Name), Vec<usize>> = HashMap::new();
    let recent = group.rebalances.list.iter().rev().filter(|rebalance| now.since(rebalance.began) < HOUR);
    for rebalance in recent {
        let (left, arrived) = leave_and_join_times(rebalance);
        for gone in &rebalance.gone.list {
            away.entry((&gone.who.client_id, &gone.who.host)).or_default().push(departures.len());
            let time_in_group = joined.remove(&gone.who.id).map(|joined| left.since(joined));
            let absence = Absence {
                departed_member: gone,
                rebalance,
                left_at: left,
                time_until_rejoin: Duration::ZERO,
                time_in_group,
                is_same_process: false,
                is_slow_poll_eviction: false,
                may_be_slow_poll_eviction: false,
            };
            departures.push((absence, gone.why.back_after));
        }
        for who in rebalance.joined.list.iter().filter(|who| !who.client_id.is_empty()) {
            joined.insert(&who.id, arrived);
            let namesakes = away.entry((&who.client_id, &who.host)).or_default();
            let same_id = namesakes.iter().rposition(|index| departures[*index].0.departed_member.who.id == who.id);
            if let Some(index) = same_id.map(|position| namesakes.remove(position)).or_else(|| namesakes.pop()) {
                let (absence, back) = &mut departures[index];
                // Within one rebalance, the member may have joined first and then left for good.
                if arrived >= absence.left_at || back.is_some() {
                    absence.is_same_process = absence.departed_member.who.id == who.id && who.instance_id.is_none();
                    *back = back
                        .or(Some(arrived.since(absence.left_at))
                            .filter(|back| *back <= MAX_TIME_AWAY_TO_COUNT_AS_REJOIN));
                }
            }
        }
    }
    let returned =
        departures.iter().filter_map(|&(absence, back)| Some(Absence { time_until_rejoin: back?, ..absence }));
    let still_away = departures
        .iter()
        .filter(|(absence, back)| back.is_none() && now.since(absence.left_at) <= MAX_TIME_AWAY_TO_COUNT_AS_REJOIN);
    (returned.collect(), still_away.map(|(absence, _)| *absence).collect())
}

/// Returns when members left and when members joined in a rebalance. If lagtop has no record of the rebalance from
/// `__consumer_offsets`, it returns the start and the end of the rebalance.
fn leave_and_join_times(rebalance: &Rebalance) -> (Wall, Wall) {
    let recorded = |is_kind: fn(&CauseKind) -> bool| {
        rebalance.log.and(rebalance.causes.iter().find(|cause| is_kind(&cause.kind))).map(|cause| cause.wall)
    };
    (
        recorded(|kind| matches!(kind, CauseKind::Left { .. })).unwrap_or(rebalance.began),
        recorded(|kind| matches!(kind, CauseKind::Joined { .. })).unwrap_or(rebalance.ended),
    )
}

impl Absence<'_> {
    /// How many absences that look like slow polls lagtop must see before it blames `max.poll.interval.ms` for this
    /// one. `None` if a slow poll cannot explain it. `stands_still` means that the group consumes no partition, and
    /// `members` is the group's size.
    fn min_absences_to_blame_slow_poll(&self, client: Client, stands_still: bool, members: usize) -> Option<usize> {
        let why = &self.departed_member.why;
        // librdkafka commits in the background, up to an auto-commit interval after the last poll.
        let committed_late = why.quiet.zip(why.rebalance_timeout).is_some_and(|(quiet, limit)| {
            client == Client::Librdkafka && quiet <= limit && limit <= quiet + DEFAULT_COMMIT_INTERVAL
        });
        match why.verdict {
            DepartureCause::SlowPoll | DepartureCause::MissedRebalance => Some(1),
            _ if why.idle || why.lag_waiting == Some(false) || !client.limits_poll_interval() => None,
            DepartureCause::CrashedOrSlowPoll => Some(2),
            _ if committed_late => Some(2),
            // aiokafka goes on committing while its handler is busy, and then leaves cleanly. In a rolling restart,
            // each member would do so only once.
            DepartureCause::Left if client == Client::Aiokafka => Some(members + 1).max(Some(2)),
            // Polls do not show the poll interval, so an eviction may fit the session timeout by chance.
            DepartureCause::Crashed if self.is_same_process && why.rebalance_timeout.is_none() => Some(3),
            DepartureCause::Left | DepartureCause::Crashed => None,
            DepartureCause::CannotTell if self.is_same_process => Some(2),
            DepartureCause::CannotTell => {
                let time_in_group = self.time_in_group?;
                let never_committed = why.quiet.is_none_or(|quiet| quiet >= time_in_group);
                match why.slow_poll_eviction_delay_range() {
                    // Its first batch already took too long.
                    Some((earliest, latest)) => {
                        (never_committed && (earliest..=latest).contains(&time_in_group)).then_some(2)
                    }
                    None => (never_committed && stands_still && time_in_group >= MIN_SESSION_TIMEOUT).then_some(3),
                }
            }
        }
    }

    /// Why the member left the group. If the cause is unknown, a Java consumer that left right after a commit counts as
    /// a clean shutdown: it commits only while it polls, so it cannot have timed out.
    pub(in crate::diagnosis::cause) fn departure_cause(&self, client: Client) -> DepartureCause {
        let why = &self.departed_member.why;
        let just_committed =
            !why.idle && why.session_timeout.is_none() && why.quiet.is_some_and(|quiet| quiet < MIN_SESSION_TIMEOUT);
        match why.verdict {
            DepartureCause::CannotTell if just_committed && client == Client::Java && !self.is_same_process => {
                DepartureCause::Left
            }
            cause => cause,
        }
    }

    /// Whether a longer session could have kept the member in the group. A successor that waited for the session to end is
    /// another process, and only a static member hands its place on to that.
    pub(in crate::diagnosis::cause) fn could_outlast_longer_session(&self) -> bool {
        let has_waited = self.time_until_rejoin.is_zero() && self.rebalance.took.known() >= MIN_SESSION_TIMEOUT;
        !has_waited || self.is_same_process || self.departed_member.who.instance_id.is_some()
    }

    /// Whether another process of the same client joined in the long rebalance that removed this one. An evicted member
    /// leaves first, and joins again later.
    pub(in crate::diagnosis::cause) fn kept_successor_waiting(&self) -> bool {
        let is_successor = |new: &_| self.departed_member.who.has_same_client_id_and_host(new);
        !self.is_same_process
            && self.rebalance.took.known() >= MIN_SESSION_TIMEOUT
            && self.rebalance.joined.list.iter().any(|new| is_successor(new))
    }

    /// Whether the member left within 30 s of joining. Nobody restarts a member that quickly on purpose.
    pub(in crate::diagnosis::cause) fn is_crash_loop(&self) -> bool {
        self.time_in_group.is_some_and(|time_in_group| time_in_group < CRASH_LOOP_MAX_UPTIME)
    }

    /// Whether this departure looks like an autoscaler's next step: it came at least 10 s after the departure
    /// `earlier`, while that member was still away. A rolling restart instead waits for each replacement, or stops
    /// several members at once.
    pub(in crate::diagnosis::cause) fn is_next_scale_in_step(&self, earlier: &Self) -> bool {
        (MIN_SCALE_IN_INTERVAL..earlier.time_until_rejoin).contains(&self.left_at.since(earlier.left_at))
    }

    /// An upper bound on how long the member's last batch took. An evicted member rejoins with its next poll, so the
    /// batch ended by then.
    pub(in crate::diagnosis::cause) fn batch_duration_upper_bound(&self) -> Duration {
        let why = &self.departed_member.why;
        let timed = if why.verdict == DepartureCause::CannotTell { None } else { why.quiet };
        timed.max(why.rebalance_timeout).or(self.time_in_group).unwrap_or_default() + self.time_until_rejoin
    }
}
