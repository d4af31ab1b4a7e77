//! Incidents: the times in which a group is in trouble. An incident opens on evidence of trouble, and closes only on
//! evidence of recovery. This module reads the verdicts of the rules, and never the history of an offset.

mod spell;

use std::sync::Arc;
use std::time::Duration;

use super::{Finding, Judgement, Position, Reason, Silence, Unresolved};
use crate::diagnosis::evidence::learned::saved::{SavedGroup, SavedIncident, SavedPromise};
use crate::diagnosis::evidence::recovery::{Promise, Recovery, RecoveryEvent};
use crate::diagnosis::evidence::{Duty, HiddenTopic, PartitionEvidence, PartitionLag, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{COMPLETE, INCIDENT_REOPEN_WINDOW, PAGES_AFTER};
use crate::model::{At, Name, Wall};
use spell::OverTimeLagLimitPeriod;
pub(crate) use spell::Timeliness;

/// The most incidents that are kept for one group.
const MAX_KEPT_INCIDENTS_PER_GROUP: usize = 16;
/// The most changes of the verdict that one incident keeps.
const MAX_VERDICTS_PER_INCIDENT: usize = 64;
/// The cap on the number of stuck committed offsets that are listed for one incident.
const MAX_KEPT_STUCK_OFFSETS_PER_INCIDENT: usize = 16;

/// A period in which a group was in trouble. The period lasts until the group has caught up.
#[derive(Debug, Clone, PartialEq)]
pub struct Incident {
    pub began: At,
    /// Whether the incident may have begun before `began`, because lagtop had not seen the group healthy before.
    pub or_earlier: bool,
    /// When the group recovered; `None` while the incident is open.
    pub ended: Option<At>,
    /// The worst severity that the incident has had so far.
    pub severity: Severity,
    /// The group's verdicts during the incident, oldest first. The last verdict of a closed incident is the one that
    /// closed it.
    pub verdicts: Vec<VerdictSpan>,
    /// The committed offsets at which a consumer was proven to be stuck during the incident.
    pub stuck: Vec<StuckOffset>,
}

impl Incident {
    /// When the latest spell of trouble began. That is later than `began` if the group recovered, and relapsed so soon
    /// that the incident was opened again.
    pub(crate) fn latest_spell_began(&self) -> At {
        let relapse = self.verdicts.windows(2).rfind(|pair| pair[0].ends_incident());
        relapse.map_or(self.began, |pair| pair[1].at)
    }

    /// Appends a verdict to the incident, unless it repeats the last one. A verdict about a stuck commit is backdated
    /// to when the commit became overdue, and replaces the LAGGING verdicts since then, because the proof that a commit
    /// is stuck comes late.
    fn add_verdict(&mut self, span: VerdictSpan, reason: Option<Reason>) {
        let mut at = span.at;
        if let Some(Reason::Silence(Silence::Stuck { silent, patience })) = reason {
            let overdue = span.at.minus(silent.saturating_sub(patience));
            while let Some(last) = self.verdicts.last().filter(|last| last.verdict == Verdict::Lagging && at > overdue)
            {
                at = last.at.max(overdue);
                self.verdicts.pop_if(|last| last.at == at);
            }
        }
        if self.verdicts.last().is_none_or(|last| (last.verdict, last.severity) != (span.verdict, span.severity)) {
            self.verdicts.push(VerdictSpan { at, ..span });
        }
    }
}

/// One entry in an incident's timeline: a verdict and severity that the group had from a start time until the next
/// entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VerdictSpan {
    pub at: At,
    pub verdict: Verdict,
    pub severity: Severity,
}

impl VerdictSpan {
    /// Whether this verdict closes an incident: the group is known to be healthy, and has caught up.
    pub(crate) fn ends_incident(self) -> bool {
        self.severity > Severity::Warn && !matches!(self.verdict, Verdict::Unknown | Verdict::CatchingUp)
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StuckOffset {
    pub topic: Name,
    pub partition: i32,
    pub offset: i64,
}

/// A partition with its evidence and the verdict that the rules gave it.
pub(crate) struct JudgedPartition<'a> {
    pub topic: &'a Name,
    pub partition: i32,
    pub commit: Option<i64>,
    pub evidence: &'a PartitionEvidence,
    pub judgement: &'a Judgement,
    /// Whether its records are late, and the group's page keeps such records critical.
    pub is_held_by_page: bool,
}

/// A partition that was in trouble and has not recovered yet.
#[derive(Debug, Clone)]
struct TroubledPartition {
    topic: Name,
    partition: i32,
    /// The partition's committed offset when the rules last found trouble there.
    commit: Option<i64>,
    verdict: Verdict,
    severity: Severity,
    in_trouble_since: At,
    /// Whether the consumer was found to be stuck, or in a crash loop, at this partition's committed offset.
    is_stuck: bool,
}

/// A group's incidents, and the partitions that have not recovered yet.
#[derive(Debug, Clone, Default)]
pub(crate) struct Incidents {
    /// The partitions that have not recovered, sorted by topic and partition number.
    unrecovered_partitions: Vec<TroubledPartition>,
    /// The group's incidents, oldest first; `None` if there are none.
    list: Option<Arc<Vec<Incident>>>,
    was_seen_healthy: bool,
    /// Whether the group has not caught up since its last incident began.
    has_backlog_of_last_incident: bool,
    pub recovery: Recovery,
    pub late_period: OverTimeLagLimitPeriod,
}

impl Incidents {
    /// Restores the open incident from a state file. `started` is the wall-clock time at which the frame stream began.
    pub(crate) fn restore_from_saved(saved: &SavedGroup, started: Wall) -> Option<Self> {
        let SavedIncident {
            began,
            or_earlier,
            worst,
            latest: (severity, verdict),
            since,
            relapsed,
            lowest_before_relapse,
            promise,
            drain,
        } = saved.incident?;
        let began = started.when(began);
        let troubled = saved.partitions.iter().filter_map(|partition| {
            let (severity, verdict) = partition.trouble?;
            Some(TroubledPartition {
                topic: partition.topic.clone(),
                partition: partition.partition,
                commit: partition.commit,
                verdict,
                severity,
                in_trouble_since: began,
                is_stuck: verdict == Verdict::Stalled,
            })
        });
        let mut partitions: Vec<TroubledPartition> = troubled.collect();
        partitions.sort_by(|a, b| (&a.topic, a.partition).cmp(&(&b.topic, b.partition)));
        let verdicts = vec![VerdictSpan { at: started.when(since), verdict, severity }];
        let incident = Incident { began, or_earlier, ended: None, severity: worst, verdicts, stuck: Vec::new() };
        let has_paged = worst == Severity::Critical;
        // Earlier releases did not save how far a failed recovery had come. Such a group must be on time instead.
        let ground_to_regain = relapsed.then(|| lowest_before_relapse.unwrap_or(0));
        let promise = promise.map(|promise| Promise {
            low: promise.to_forecast(started),
            due: drain.map(|(due, _)| started.when(due)),
            // The time between the two processes does not count against the forecast.
            in_time_at: (severity != Severity::Critical).then(At::default),
        });
        let recovery = match (promise, ground_to_regain) {
            (Some(promise), _) => Recovery::Recovering { has_paged, promise, ground_to_regain },
            (None, Some(ground_to_regain)) => Recovery::Failed { has_paged: true, ground_to_regain },
            (None, None) => Recovery::InTrouble { has_paged },
        };
        Some(Self {
            unrecovered_partitions: partitions,
            list: Some(Arc::new(vec![incident])),
            was_seen_healthy: false,
            has_backlog_of_last_incident: true,
            recovery,
            late_period: OverTimeLagLimitPeriod::default(),
        })
    }

    /// The open incident in the form that the state file stores; `None` if no incident is open.
    pub(crate) fn open_incident_to_save(&self, started: Wall) -> Option<SavedIncident> {
        let open = self.open_incident()?;
        let latest = open.verdicts.last()?;
        let (promise, relapsed) = (self.recovery.promise(), self.recovery.pages_for_failure());
        Some(SavedIncident {
            began: started.at(open.began),
            or_earlier: open.or_earlier,
            worst: open.severity,
            latest: (latest.severity, latest.verdict),
            since: started.at(latest.at),
            relapsed,
            lowest_before_relapse: self.recovery.ground_to_regain().filter(|_| relapsed),
            promise: promise.map(|promise| SavedPromise::new(promise.low, started)),
            drain: promise.and_then(|promise| Some((started.at(promise.due?), promise.low.backlog as u64))),
        })
    }

    /// The severity and verdict that a partition has not recovered from; `None` if the partition is not in trouble.
    pub(crate) fn unrecovered_verdict_of(&self, topic: &Name, partition: i32) -> Option<(Severity, Verdict)> {
        let index =
            self.unrecovered_partitions.binary_search_by(|open| (&open.topic, open.partition).cmp(&(topic, partition)));
        index
            .ok()
            .map(|index| (self.unrecovered_partitions[index].severity, self.unrecovered_partitions[index].verdict))
    }

    /// Whether a partition of this topic was critical, and has not recovered.
    pub(crate) fn has_critical_partition_in(&self, topic: &Name) -> bool {
        let from = self.unrecovered_partitions.partition_point(|open| open.topic < *topic);
        self.unrecovered_partitions[from..]
            .iter()
            .take_while(|open| open.topic == *topic)
            .any(|open| open.severity == Severity::Critical)
    }

    /// The topics with a partition that was critical, and has not recovered.
    pub(crate) fn critical_topics(&self) -> impl Iterator<Item = &Name> {
        let by_topic = self.unrecovered_partitions.chunk_by(|a, b| a.topic == b.topic);
        by_topic.filter_map(|open| open.iter().find(|open| open.severity == Severity::Critical)).map(|open| &open.topic)
    }

    /// The topics with a partition that got into trouble at a committed offset, and has not recovered.
    pub(crate) fn troubled_topics_with_commits(&self) -> impl Iterator<Item = &Name> {
        let by_topic = self.unrecovered_partitions.chunk_by(|a, b| a.topic == b.topic);
        by_topic.filter_map(|open| open.iter().find(|open| open.commit.is_some())).map(|open| &open.topic)
    }

    /// The worst severity that a partition of these topics had when lagtop last saw it, and since when it is in trouble.
    pub(crate) fn trouble_in(&self, hidden: &[HiddenTopic]) -> Option<(Severity, At)> {
        let in_hidden = self.unrecovered_partitions.iter().filter(|open| is_hidden(&open.topic, hidden));
        in_hidden.map(|open| (open.severity, open.in_trouble_since)).min()
    }

    /// Whether a group that has vanished was critical until then, and for long enough to fire an alert. The group's
    /// commits may vanish one poll before the group does, so a short final EMPTY or UNKNOWN is ignored.
    pub(crate) fn was_critical_until_it_vanished(&self, now: At) -> bool {
        let Some(last) = self.list.as_ref().and_then(|list| list.last()) else { return false };
        let has_no_commits = |span: &&VerdictSpan| {
            matches!(span.verdict, Verdict::Empty | Verdict::Unknown) && now.since(span.at) <= PAGES_AFTER
        };
        let latest = last.verdicts.iter().rev().find(|span| !has_no_commits(span));
        latest.is_some_and(|span| span.severity == Severity::Critical) && now.since(last.began) >= PAGES_AFTER
    }

    pub(crate) fn list(&self) -> Option<Arc<Vec<Incident>>> {
        self.list.clone()
    }

    /// Updates the list of partitions that have had a warning or a critical verdict and have not recovered. The given
    /// partitions must be sorted by topic and number. For each one that looks better now without evidence of recovery,
    /// returns its index and the verdict that it must keep. The trouble in `hidden` topics stays as it is.
    pub(crate) fn update_troubled_partitions<'a>(
        &mut self,
        partitions: impl Iterator<Item = JudgedPartition<'a>>,
        hidden: &[HiddenTopic],
        now: At,
    ) -> Vec<(usize, Unresolved)> {
        let (before, mut carried) = (std::mem::take(&mut self.unrecovered_partitions), Vec::new());
        self.unrecovered_partitions.reserve_exact(before.len());
        let has_failed_recovery = self.recovery.pages_for_failure();
        for (index, judged) in partitions.enumerate().filter(|(_, judged)| !is_hidden(judged.topic, hidden)) {
            let found =
                before.binary_search_by(|open| (&open.topic, open.partition).cmp(&(judged.topic, judged.partition)));
            // While a group has no members, all its topics page. It may come back without one of them.
            let is_dropped = judged.evidence.signs.duty == Duty::Unsubscribed;
            let open =
                found.ok().map(|index| &before[index]).filter(|open| !is_dropped || open.severity >= Severity::Warn);
            let paging = judged.is_held_by_page.then(|| TroubledPartition::paging(open, &judged, now));
            let open = paging.as_ref().or(open);
            if let Some((open, unresolved)) =
                open.and_then(|open| Some((open, open.verdict_kept_until_recovery(&judged, has_failed_recovery, now)?)))
            {
                let verdict = if unresolved.verdict == Verdict::Unknown { open.verdict } else { unresolved.verdict };
                self.unrecovered_partitions.push(TroubledPartition { verdict, ..open.clone() });
                carried.push((index, unresolved));
            } else if !judged.judgement.is_dormant()
                && let Some(finding) = judged.judgement.reasons.iter().find(|finding| persists_until_recovery(finding))
            {
                self.unrecovered_partitions.push(TroubledPartition {
                    verdict: finding.verdict.min(Verdict::Lagging),
                    severity: finding.severity,
                    in_trouble_since: open.map_or(now, |open| open.in_trouble_since),
                    is_stuck: matches!(
                        finding.reason,
                        Reason::Silence(Silence::Stuck { .. } | Silence::CrashLoop { .. })
                    ),
                    topic: judged.topic.clone(),
                    partition: judged.partition,
                    commit: judged.commit,
                });
            }
        }
        if !hidden.is_empty() {
            self.unrecovered_partitions.extend(before.into_iter().filter(|open| is_hidden(&open.topic, hidden)));
            self.unrecovered_partitions.sort_by(|a, b| (&a.topic, a.partition).cmp(&(&b.topic, b.partition)));
        }
        self.unrecovered_partitions.shrink_to_fit();
        carried
    }

    /// The worst severity that any partition has not recovered from. `is_unread` says that lagtop lacks current offsets
    /// for the group. The last severity of the open incident then counts too, because it may concern the whole group,
    /// as a rebalance storm does.
    pub(crate) fn worst_unrecovered_severity(&self, is_unread: bool) -> Option<Severity> {
        // A broker that restarts may show no leader in one poll, and nothing in the next. That is no trouble
        // of the group.
        let is_established = |open: &&Incident| {
            open.began < At::default() || open.verdicts.iter().any(|span| span.verdict != Verdict::Unknown)
        };
        let latest =
            self.open_incident().filter(is_established).and_then(|open| open.verdicts.last()).map(|span| span.severity);
        let of_whole = latest.filter(|severity| is_unread && *severity <= Severity::Warn);
        self.unrecovered_partitions.iter().map(|open| open.severity).chain(of_whole).min()
    }

    /// The open incident, if the group exceeded its time-lag limit a moment ago and has not proven its recovery yet.
    /// `None` if the group has since stayed within the limit, or its last verdict was CATCHING UP.
    pub(crate) fn incident_awaiting_recovery(&self) -> Option<&Incident> {
        let was_draining = self.open_incident()?.verdicts.last()?.verdict == Verdict::CatchingUp;
        if was_draining || self.late_period.has_recovered() { None } else { self.open_incident() }
    }

    /// Records that the group could not be judged for a moment. The next incident may have begun during that gap.
    pub(crate) fn record_observation_gap(&mut self) {
        self.was_seen_healthy = false;
    }

    pub(crate) fn open_incident(&self) -> Option<&Incident> {
        self.list.as_ref()?.last().filter(|incident| incident.ended.is_none())
    }

    /// The incident that trouble at `now` would belong to. An age that swings around the limit is one incident. So is a
    /// job whose runs only get back below its limit.
    pub(crate) fn open_or_reopenable_incident(&self, now: At) -> Option<&Incident> {
        let last = self.list.as_ref()?.last()?;
        (self.has_backlog_of_last_incident || last.ended.is_none_or(|ended| now.since(ended) <= INCIDENT_REOPEN_WINDOW))
            .then_some(last)
    }

    /// Records the group's final verdict of a poll, which may open, extend or close an incident. `age` is the age of
    /// the group's oldest unread record, and `keep` is how long closed incidents are retained.
    pub(crate) fn record_group_verdict(&mut self, judgement: &Judgement, age: TimeLag, now: At, keep: Duration) {
        // A dormant group has no incident: nothing has happened to it lately, and an incident would keep it awake.
        let severity = if judgement.is_dormant() { Severity::Note } else { judgement.severity };
        let span = VerdictSpan { at: now, verdict: judgement.verdict, severity };
        let is_fine = span.ends_incident();
        let is_expired = |incident: &Incident| incident.ended.is_some_and(|ended| now.since(ended) > keep);
        if self.list.as_ref().is_some_and(|list| list.first().is_some_and(is_expired)) {
            self.list = self.list.take().map(|list| Arc::new(list[1..].to_vec())).filter(|list| !list.is_empty());
        }
        let or_earlier = !self.was_seen_healthy;
        self.was_seen_healthy |= is_fine;
        let has_caught_up = is_fine && age.is_at_most(COMPLETE);
        self.has_backlog_of_last_incident &= !has_caught_up;
        self.recovery = match span.severity {
            Severity::Critical => self.recovery.next(RecoveryEvent::Critical),
            Severity::Warn => self.recovery.next(RecoveryEvent::Warned),
            _ if has_caught_up => self.recovery.next(RecoveryEvent::CaughtUp),
            _ => self.recovery,
        };
        if self.open_incident().is_none() {
            if span.severity > Severity::Warn {
                return;
            }
            let reopens = self.open_or_reopenable_incident(now).is_some();
            self.has_backlog_of_last_incident = true;
            let list = Arc::make_mut(self.list.get_or_insert_default());
            if let Some(last) = list.last_mut().filter(|_| reopens) {
                last.ended = None;
            } else {
                list.drain(..(list.len() + 1).saturating_sub(MAX_KEPT_INCIDENTS_PER_GROUP));
                let (verdicts, stuck) = Default::default();
                list.push(Incident { began: now, or_earlier, ended: None, severity: span.severity, verdicts, stuck });
            }
        }
        let Some(open) = self.open_incident() else { return };
        let stuck = self.unrecovered_partitions.iter().filter(|partition| partition.is_stuck).filter_map(|partition| {
            Some(StuckOffset {
                topic: partition.topic.clone(),
                partition: partition.partition,
                offset: partition.commit?,
            })
        });
        let room = MAX_KEPT_STUCK_OFFSETS_PER_INCIDENT - open.stuck.len();
        let stuck: Vec<StuckOffset> = stuck.filter(|offset| !open.stuck.contains(offset)).take(room).collect();
        let is_new =
            open.verdicts.last().is_none_or(|last| (last.verdict, last.severity) != (span.verdict, span.severity));
        if !is_new && stuck.is_empty() {
            return;
        }
        let Some(open) = self.list.as_mut().and_then(|list| Arc::make_mut(list).last_mut()) else { return };
        open.stuck.extend(stuck);
        if is_new {
            open.verdicts.truncate(MAX_VERDICTS_PER_INCIDENT - 1);
            open.add_verdict(span, judgement.lead().map(|lead| lead.reason));
            open.severity = open.severity.min(span.severity);
            open.ended = is_fine.then_some(now);
        }
    }

    /// Forgets all verdicts at or after the given time, so that the group can be judged again from that time.
    pub(crate) fn forget_verdicts_since(&mut self, at: At) {
        let Some(list) = self.list.as_mut().map(Arc::make_mut) else { return };
        list.retain(|incident| incident.began < at);
        if let Some(last) = list.last_mut() {
            last.verdicts.retain(|span| span.at < at);
            last.ended = last.ended.filter(|ended| *ended < at);
        }
    }
}

fn is_hidden(topic: &Name, hidden: &[HiddenTopic]) -> bool {
    hidden.iter().any(|hidden| hidden.name == *topic)
}

/// Whether a finding describes a problem that persists until the partition recovers. Skipped records do not count,
/// because the jump of the committed offset is already over when lagtop sees it.
fn persists_until_recovery(finding: &Finding) -> bool {
    finding.severity <= Severity::Warn
        && match finding.verdict {
            Verdict::Stalled | Verdict::Stopped => true,
            Verdict::Lagging => !matches!(finding.reason, Reason::Position(Position::Skipped { .. })),
            Verdict::Rebalancing | Verdict::CatchingUp => finding.severity == Severity::Critical,
            _ => false,
        }
}

impl TroubledPartition {
    /// The partition as a critical one. `open` is the trouble that it has not recovered from, if any.
    fn paging(open: Option<&Self>, judged: &JudgedPartition<'_>, now: At) -> Self {
        let open = open.cloned().unwrap_or_else(|| Self {
            topic: judged.topic.clone(),
            partition: judged.partition,
            commit: judged.commit,
            verdict: Verdict::Lagging,
            severity: Severity::Critical,
            in_trouble_since: now,
            is_stuck: false,
        });
        Self { severity: Severity::Critical, ..open }
    }

    /// The earlier verdict and severity that this partition must keep, because its new verdict is milder without
    /// evidence of recovery; `None` if the new verdict applies. The mere passing of time never counts as a recovery.
    fn verdict_kept_until_recovery(
        &self,
        judged: &JudgedPartition<'_>,
        has_failed_recovery: bool,
        now: At,
    ) -> Option<Unresolved> {
        let (new, evidence, has_moved) = (judged.judgement, judged.evidence, judged.commit != self.commit);
        // A stop ends with the owner's first commit, and a stuck record with its own. A share group has no turns.
        let awaits_turn = evidence.signs.in_turn && !self.is_stuck && !matches!(evidence.lag, PartitionLag::Backlog(_));
        let stands_still = self.verdict < Verdict::Lagging && !has_moved && !awaits_turn;
        // The members of a restart loop gain in each of their runs. Only the regained ground shows more than that.
        let recovery = if judged.is_held_by_page && has_failed_recovery { None } else { evidence.recovery };
        let has_turned = match self.severity {
            Severity::Critical => recovery.is_some_and(|share| share.is_confirmed),
            _ => new.verdict == Verdict::CatchingUp,
        };
        // A limit that lagtop learns in the middle of a stop must not end its page. It may end a mere warning.
        let is_limit_trusted = has_moved || self.severity != Severity::Critical;
        let keeps_returning = evidence.signs.repeated_rewind().is_some();
        let has_recovered =
            !keeps_returning && (!new.may_exceed_time_lag_limit(is_limit_trusted) || (has_turned && !stands_still));
        let verdict = match new.verdict {
            _ if new.severity < self.severity => return None,
            _ if new.lacks_current_offsets() => Verdict::Unknown,
            _ if has_recovered && !judged.is_held_by_page => return None,
            Verdict::Stalled | Verdict::Stopped | Verdict::Rewound => new.verdict,
            Verdict::Rebalancing if new.severity == self.severity => new.verdict,
            _ if stands_still => self.verdict,
            Verdict::CatchingUp if has_turned || recovery.is_some() => new.verdict,
            _ => Verdict::Lagging,
        };
        let unresolved = Unresolved {
            verdict,
            severity: self.severity,
            lasting: now.since(self.in_trouble_since),
            time: evidence.time_lag,
        };
        ((self.severity, verdict) != new.rank()).then_some(unresolved)
    }
}
