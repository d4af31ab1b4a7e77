//! Members that left and came back within the last hour. One departure often fits several causes; a series narrows
//! them down.

use std::collections::HashMap;
use std::time::Duration;

use crate::assign::client::Client;
use crate::model::{Name, Wall};
use crate::rebalances::{CauseKind, DepartedMember, DepartureCause, Rebalance};
use crate::verdict::rules;
use crate::view::GroupView;

pub(in crate::cause) const HOUR: Duration = Duration::from_secs(3600);
/// The longest absence that counts as a return, unless the rebalance history knows of a longer one.
pub(in crate::cause) const RETURN_WINDOW: Duration = Duration::from_secs(300);
/// A member that leaves sooner after it joined did not wait for any timeout.
const SHORTEST_TIMEOUT: Duration = Duration::from_secs(6);

/// See [`Absence::is_crash_loop`].
const SHORTEST_RUN: Duration = Duration::from_secs(30);
/// See [`Absence::is_next_step_down`].
const SCALING_STEP: Duration = Duration::from_secs(10);
/// The default of `auto.commit.interval.ms`.
const AUTO_COMMIT: Duration = Duration::from_secs(5);

/// A member that left and came back.
#[derive(Debug, Clone, Copy)]
pub(in crate::cause) struct Absence<'a> {
    pub gone: &'a DepartedMember,
    /// The rebalance in which it left.
    pub rebalance: &'a Rebalance,
    pub left: Wall,
    pub back_after: Duration,
    /// How long it had been a member, if its arrival is known.
    pub tenure: Option<Duration>,
    /// It came back under the same member id, so its process lived on (KIP-848).
    pub same_process: bool,
    /// It probably took too long between two polls.
    pub slow_poll: bool,
    /// A slow poll fits, even if this one absence does not prove it.
    pub suspect: bool,
}

/// The absences of the last hour, oldest first.
pub(in crate::cause) fn of(group: &GroupView, client: Client, now: Wall) -> Vec<Absence<'_>> {
    let (mut absences, still_away) = pair_up(group, now);
    // Rebalances leave no rates. But a partition is only stuck beside others that are committed.
    let stands_still = group.partitions.iter().all(|row| row.output().unwrap_or(0.0) <= 0.0 && !row.has(&rules::STUCK));
    let needed = |absence: &Absence<'_>| absence.repeats_needed(client, stands_still, group.members.len());
    // An evicted member is away until its batch is done. Once one has come back, the next need not be waited for.
    if absences.iter().any(|absence| needed(absence).is_some() && now.since(absence.left) <= RETURN_WINDOW) {
        absences.extend(still_away.into_iter().filter(|absence| needed(absence).is_some()));
        absences.sort_by_key(|absence| absence.left);
    }
    let suspects = absences.iter().filter_map(needed).count();
    for absence in &mut absences {
        absence.suspect = needed(absence).is_some();
        absence.slow_poll = needed(absence).is_some_and(|needed| suspects >= needed);
    }
    absences
}

/// The host and the number of the members that left in the last 5 min, if they all came from it and stayed for seconds.
pub(in crate::cause) fn short_lived(group: &GroupView, now: Wall) -> Option<(&Name, usize)> {
    let (returned, still_away) = pair_up(group, now);
    let recent: Vec<_> = returned.iter().chain(&still_away).filter(|it| now.since(it.left) <= RETURN_WINDOW).collect();
    let host = &recent.first()?.gone.who.host;
    let are_alike = recent.iter().all(|absence| absence.is_crash_loop() && absence.gone.who.host == *host);
    (are_alike && recent.len() > 1).then_some((host, recent.len()))
}

/// Matches each departure with the next arrival of the same member id, or else of the same client id on the same host.
/// Returns those that came back, and those that still may.
fn pair_up<'a>(group: &'a GroupView, now: Wall) -> (Vec<Absence<'a>>, Vec<Absence<'a>>) {
    let mut departures: Vec<(Absence<'a>, Option<Duration>)> = Vec::new();
    let mut joined: HashMap<&Name, Wall> = HashMap::new();
    let mut away: HashMap<(&Name, &Name), Vec<usize>> = HashMap::new();
    let recent = group.rebalances.list.iter().rev().filter(|rebalance| now.since(rebalance.began) < HOUR);
    for rebalance in recent {
        let (left, arrived) = times(rebalance);
        for gone in &rebalance.gone.list {
            away.entry((&gone.who.client_id, &gone.who.host)).or_default().push(departures.len());
            let tenure = joined.remove(&gone.who.id).map(|joined| left.since(joined));
            let absence = Absence {
                gone,
                rebalance,
                left,
                back_after: Duration::ZERO,
                tenure,
                same_process: false,
                slow_poll: false,
                suspect: false,
            };
            departures.push((absence, gone.why.back_after));
        }
        for who in rebalance.joined.list.iter().filter(|who| !who.client_id.is_empty()) {
            joined.insert(&who.id, arrived);
            let namesakes = away.entry((&who.client_id, &who.host)).or_default();
            let same_id = namesakes.iter().rposition(|index| departures[*index].0.gone.who.id == who.id);
            if let Some(index) = same_id.map(|position| namesakes.remove(position)).or_else(|| namesakes.pop()) {
                let (absence, back) = &mut departures[index];
                // Within one rebalance, the member may have joined first and then left for good.
                if arrived >= absence.left || back.is_some() {
                    absence.same_process = absence.gone.who.id == who.id && who.instance_id.is_none();
                    *back = back.or(Some(arrived.since(absence.left)).filter(|back| *back <= RETURN_WINDOW));
                }
            }
        }
    }
    let returned = departures.iter().filter_map(|&(absence, back)| Some(Absence { back_after: back?, ..absence }));
    let still_away =
        departures.iter().filter(|(absence, back)| back.is_none() && now.since(absence.left) <= RETURN_WINDOW);
    (returned.collect(), still_away.map(|(absence, _)| *absence).collect())
}

/// When members left in a rebalance, and when members joined. Polls only know when it began and ended.
fn times(rebalance: &Rebalance) -> (Wall, Wall) {
    let recorded = |is_kind: fn(&CauseKind) -> bool| {
        rebalance.log.and(rebalance.causes.iter().find(|cause| is_kind(&cause.kind))).map(|cause| cause.wall)
    };
    (
        recorded(|kind| matches!(kind, CauseKind::Left { .. })).unwrap_or(rebalance.began),
        recorded(|kind| matches!(kind, CauseKind::Joined { .. })).unwrap_or(rebalance.ended),
    )
}

impl Absence<'_> {
    /// How many absences like this one it takes to blame slow polls; `None` if it does not look like one.
    fn repeats_needed(&self, client: Client, stands_still: bool, members: usize) -> Option<usize> {
        let why = &self.gone.why;
        // librdkafka commits in the background, up to an auto-commit interval after the last poll.
        let committed_late = why.quiet.zip(why.rebalance_timeout).is_some_and(|(quiet, limit)| {
            client == Client::Librdkafka && quiet <= limit && limit <= quiet + AUTO_COMMIT
        });
        match why.verdict {
            DepartureCause::SlowPoll => Some(1),
            _ if why.idle || why.lag_waiting == Some(false) || !client.limits_poll_interval() => None,
            DepartureCause::CrashedOrSlowPoll => Some(2),
            _ if committed_late => Some(2),
            // aiokafka goes on committing while its handler is busy, and then leaves cleanly. In a rolling restart, each
            // member would do so only once.
            DepartureCause::Left if client == Client::Aiokafka => Some(members + 1).max(Some(2)),
            // Polls do not show the poll interval, so an eviction may fit the session timeout by chance.
            DepartureCause::Crashed if self.same_process && why.rebalance_timeout.is_none() => Some(3),
            DepartureCause::Left | DepartureCause::Crashed => None,
            DepartureCause::CannotTell if self.same_process => Some(2),
            DepartureCause::CannotTell => {
                let tenure = self.tenure?;
                let never_committed = why.quiet.is_none_or(|quiet| quiet >= tenure);
                match why.rebalance_timeout {
                    // Its first batch already took too long.
                    Some(limit) => {
                        let expected = limit.mul_f64(0.9)..=limit.mul_f64(1.5) + SHORTEST_TIMEOUT;
                        (never_committed && expected.contains(&tenure)).then_some(2)
                    }
                    None => (never_committed && stands_still && tenure >= SHORTEST_TIMEOUT).then_some(3),
                }
            }
        }
    }

    /// Why the member left. Polls do not show a classic member's timeouts. But Java commits only while it polls, so no
    /// timeout can have passed just after a commit.
    pub(in crate::cause) fn cause(&self, client: Client) -> DepartureCause {
        let why = &self.gone.why;
        let just_committed =
            !why.idle && why.session_timeout.is_none() && why.quiet.is_some_and(|quiet| quiet < SHORTEST_TIMEOUT);
        match why.verdict {
            DepartureCause::CannotTell if just_committed && client == Client::Java && !self.same_process => {
                DepartureCause::Left
            }
            cause => cause,
        }
    }

    /// Whether the member failed soon after it joined. Nobody restarts a member that quickly on purpose.
    pub(in crate::cause) fn is_crash_loop(&self) -> bool {
        self.tenure.is_some_and(|tenure| tenure < SHORTEST_RUN)
    }

    /// Whether it left well after another member, and before that one was replaced. A rolling restart waits for the
    /// replacement, or stops several members at once. An autoscaler takes one step every 15 s.
    pub(in crate::cause) fn is_next_step_down(&self, earlier: &Self) -> bool {
        (SCALING_STEP..earlier.back_after).contains(&self.left.since(earlier.left))
    }

    /// The longest that its last batch can have taken: a member joins again with its next poll.
    pub(in crate::cause) fn batch_time(&self) -> Duration {
        let why = &self.gone.why;
        let timed = why.quiet.filter(|_| why.verdict != DepartureCause::CannotTell);
        timed.max(why.rebalance_timeout).or(self.tenure).unwrap_or_default() + self.back_after
    }
}
