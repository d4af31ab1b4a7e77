//! Stage 3: incidents. One opens on evidence of trouble, and closes only on evidence of recovery. This stage reads the
//! verdicts of the rules, and never an offset's history.

mod course;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use super::tuning::{AFTER_RELAPSE, CALM_FOR, DRAINS_FOR, MILDER_AFTER, MOSTLY_DRAINED, RECOVERY, SHORTEST};
use super::verdict::{Distance, Position, Silence, Unread, Unresolved};
use super::{Direction, Finding, Judgement, Reason, Severity, TimeLag, Verdict};
use crate::model::{At, Name};
use course::{Course, is_clearly_below};
pub(crate) use course::{GroupBacklog, Overdue};

/// The most incidents of a group, verdicts of an incident, and stuck offsets of an incident that are kept.
const MAX_INCIDENTS: usize = 16;
const MAX_SPANS: usize = 64;
const MAX_STUCK: usize = 16;

/// A time in which a group was in trouble, up to the end of its catching up.
#[derive(Debug, Clone, PartialEq)]
pub struct Incident {
    pub began: At,
    /// It was already open when the history begins.
    pub or_earlier: bool,
    /// `None` while it is open.
    pub ended: Option<At>,
    /// The worst so far.
    pub severity: Severity,
    /// Oldest first. The last one of a closed incident is the verdict that closed it.
    pub verdicts: Vec<VerdictSpan>,
    /// The offsets that were proven to be stuck.
    pub stuck: Vec<StuckOffset>,
}

impl Incident {
    /// The proof that a commit is stuck comes when its owner has read everything older. It also holds for the time
    /// before, in which that partition only seemed to lag.
    fn push(&mut self, span: VerdictSpan, reason: Option<Reason>) {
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

/// A verdict from `at` until the next one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct VerdictSpan {
    pub at: At,
    pub verdict: Verdict,
    pub severity: Severity,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StuckOffset {
    pub topic: Name,
    pub partition: i32,
    pub offset: i64,
}

/// A partition with the verdict of the rules.
pub(crate) struct Judged<'a> {
    pub topic: &'a Name,
    pub partition: i32,
    pub commit: Option<i64>,
    pub lag: u64,
    pub time_lag: TimeLag,
    pub judgement: &'a Judgement,
}

/// The trouble of a partition that has not recovered.
#[derive(Debug, Clone)]
struct OpenPartition {
    topic: Name,
    partition: i32,
    /// Its commit, its lag and the lower bound of its age when the rules last found trouble, or first found it behind.
    commit: Option<i64>,
    lag: u64,
    age: Duration,
    /// Its lowest lag since then, and when that was.
    lowest: (u64, At),
    verdict: Verdict,
    severity: Severity,
    /// It catches up by its own figures. It is kept in case that ends.
    is_recovering: bool,
    since: At,
    /// The rules found that this commit is stuck.
    is_stuck: bool,
}

/// What is remembered about the trouble of a group.
#[derive(Debug, Clone, Default)]
pub(crate) struct Incidents {
    /// Sorted by topic and number.
    partitions: Vec<OpenPartition>,
    /// Oldest first.
    list: Option<Arc<Vec<Incident>>>,
    /// The verdict on the group while it is in trouble or catches up, and when the rules last agreed.
    shown: Option<(Severity, Verdict, At)>,
    /// How often its backlog has stopped draining since then.
    relapses: u32,
    /// How often it has gone from STOPPED back to STALLED since then.
    returns: u32,
    course: Course,
    was_fine: bool,
}

impl Incidents {
    pub(crate) fn list(&self) -> Option<Arc<Vec<Incident>>> {
        self.list.clone()
    }

    /// Takes in the verdicts on all partitions, in their order. Returns the index of each whose trouble stays although
    /// its verdict does not show it.
    pub(crate) fn review_partitions<'a>(
        &mut self,
        partitions: impl Iterator<Item = Judged<'a>>,
        now: At,
    ) -> Vec<(usize, Unresolved)> {
        let (before, mut carried) = (std::mem::take(&mut self.partitions), Vec::new());
        // In an incident, each partition must gain by itself. A backlog that was only ever seen to drain is none.
        let is_in_trouble = !before.is_empty() || (self.was_fine && self.open().is_some());
        for (index, judged) in partitions.enumerate() {
            let found =
                before.binary_search_by(|open| (&open.topic, open.partition).cmp(&(judged.topic, judged.partition)));
            let open = found.ok().map(|index| &before[index]);
            if let Some((open, unresolved)) = open.and_then(|open| Some((open, open.unresolved(&judged, now)?))) {
                let verdict = if unresolved.verdict == Verdict::Unknown { open.verdict } else { unresolved.verdict };
                self.partitions.push(OpenPartition { verdict, ..open.clone() });
                carried.push((index, unresolved));
            } else if let Some(finding) = judged.judgement.reasons.iter().find(|finding| is_trouble(finding)) {
                self.partitions.push(OpenPartition {
                    verdict: if finding.verdict == Verdict::Rebalancing { Verdict::Lagging } else { finding.verdict },
                    severity: finding.severity,
                    since: open.map_or(now, |open| open.since),
                    is_stuck: matches!(
                        finding.reason,
                        Reason::Silence(Silence::Stuck { .. } | Silence::CrashLoop { .. })
                    ),
                    ..OpenPartition::behind(&judged, now)
                });
            } else if judged.judgement.verdict == Verdict::CatchingUp && is_in_trouble {
                let open = open.cloned().unwrap_or_else(|| OpenPartition::behind(&judged, now));
                self.partitions.push(OpenPartition {
                    verdict: Verdict::Lagging,
                    severity: Severity::Warn,
                    is_recovering: open.gains(&judged, now),
                    lowest: open.lowest.min((judged.lag, now)),
                    ..open
                });
            }
        }
        carried
    }

    /// The verdict on the group, from the one that its partitions lead to.
    pub(crate) fn review_group(
        &mut self,
        judgement: Judgement,
        backlog: GroupBacklog,
        threshold: Duration,
        now: At,
    ) -> Judgement {
        let mut judgement = self.hold_verdict(judgement, backlog, threshold, now);
        if judgement.rank() != (Severity::Note, Verdict::CatchingUp) || !backlog.may_be_old(threshold) {
            return judgement;
        }
        // The total may fall while a partition is stuck or falls behind. Only its own lag tells that from waiting its turn.
        let (verdict, severity) = (Verdict::CatchingUp, Severity::Warn);
        if let Some(since) = self.troubled().map(|open| open.since).min() {
            judgement.carry(Unresolved { verdict, severity, lasting: now.since(since), time: backlog.oldest });
        } else if backlog.has_unmoved {
            judgement.severity = severity;
            judgement.reasons.iter_mut().take(1).for_each(|lead| lead.severity = severity);
        }
        judgement
    }

    /// Keeps a verdict until a milder one has held for long enough.
    fn hold_verdict(
        &mut self,
        mut judgement: Judgement,
        backlog @ GroupBacklog { oldest, trend, overdue, .. }: GroupBacklog,
        threshold: Duration,
        now: At,
    ) -> Judgement {
        let lasting = self.open().map_or(Duration::ZERO, |incident| now.since(incident.began));
        let carry = |mut judgement: Judgement, severity, verdict| {
            judgement.carry(Unresolved { verdict, severity, lasting, time: oldest });
            judgement
        };
        let is_troubled = self.shown.is_some_and(|(severity, ..)| severity <= Severity::Warn);
        self.course.follow(overdue, is_troubled, now);
        let is_old = backlog.is_old(threshold);
        let has = |is: fn(&Reason) -> bool| judgement.reasons.iter().any(|finding| is(&finding.reason));
        let awaits_trend = has(|it| matches!(it, Reason::Distance(Distance::Behind { .. } | Distance::NoTrend { .. })));
        let was_draining = self.shown.is_some_and(|(_, verdict, _)| verdict == Verdict::CatchingUp);
        // A group that was fine or draining is behind until something shows that it drains. Only a first look, or one
        // after an outage, cannot tell.
        let was_seen = (was_draining || self.was_fine) && overdue.partitions > 0 && !overdue.had_outage;
        if was_seen && awaits_trend && judgement.rank() == (Severity::Warn, Verdict::Unknown) {
            rename(&mut judgement, Verdict::Lagging);
        }
        // The rest of a backlog may pass the threshold just before it is gone.
        let is_rest = self.was_fine && self.shown.is_none() && backlog.is_nearly_gone() && !is_old;
        if is_rest && judgement.rank() == (Severity::Note, Verdict::CatchingUp) {
            rename(&mut judgement, Verdict::Ok);
        }
        if judgement.verdict == Verdict::CatchingUp && is_old && self.course.contradicts_draining() {
            judgement = carry(judgement, Severity::Warn, Verdict::Lagging);
        }
        let is_behind =
            judgement.severity <= Severity::Warn || matches!(judgement.verdict, Verdict::CatchingUp | Verdict::Stopped);
        if judgement.verdict == Verdict::Unknown && judgement.is_inconclusive() && !awaits_trend {
            let worst = self.troubled().map(|open| open.severity).min().filter(|it| *it < judgement.severity);
            return worst
                .into_iter()
                .fold(judgement, |judgement, severity| carry(judgement, severity, Verdict::Unknown));
        }
        let Some((severity, verdict, at)) =
            self.shown.filter(|(severity, verdict, _)| (*severity, *verdict) < judgement.rank())
        else {
            let was_stopped = self.shown.is_some_and(|(_, verdict, _)| verdict == Verdict::Stopped);
            self.returns += u32::from(was_stopped && judgement.verdict == Verdict::Stalled);
            self.relapses += u32::from(was_draining && judgement.severity <= Severity::Warn);
            self.shown = (is_behind && judgement.verdict != Verdict::Unknown).then_some((
                judgement.severity,
                judgement.verdict,
                now,
            ));
            return judgement;
        };
        // The verdict has become milder. What drains is not stuck, even if its recovery is not proven.
        let is_unstuck = (verdict, judgement.verdict) == (Verdict::Stalled, Verdict::CatchingUp);
        let (severity, verdict) = if is_unstuck { (Severity::Warn, Verdict::Lagging) } else { (severity, verdict) };
        let after_relapse = AFTER_RELAPSE.0.saturating_mul(self.relapses.saturating_pow(2)).min(AFTER_RELAPSE.1);
        let is_near = oldest.at_least().is_some_and(|age| age > threshold / 2);
        let is_unproven = is_old && !self.course.has_fallen();
        let is_unread = !backlog.is_gone || backlog.awaits_new_owner;
        let wait = match (verdict, judgement.verdict) {
            // An owner's backlog passes from one of its partitions to the next.
            (Verdict::Lagging, Verdict::Lagging | Verdict::Unknown) if awaits_trend => {
                self.shown = Some((severity, verdict, now));
                return carry(judgement, severity, verdict);
            }
            // An age that swings around the threshold would open and close an incident with every commit.
            (Verdict::Lagging | Verdict::CatchingUp, Verdict::Ok) if is_near => CALM_FOR,
            (Verdict::Lagging, Verdict::Ok) if !backlog.is_gone => DRAINS_FOR,
            // The last commits of the old owners say nothing about the new ones.
            (Verdict::Lagging | Verdict::Stopped, Verdict::CatchingUp) if is_old && backlog.has_new_owners => {
                Duration::MAX
            }
            (Verdict::Lagging | Verdict::Stopped, Verdict::CatchingUp) if is_unproven => after_relapse.max(RECOVERY.0),
            (Verdict::Lagging, Verdict::CatchingUp) => after_relapse.max(SHORTEST),
            // In a storm, each rebalance hides the backlog for a moment.
            (Verdict::Lagging, Verdict::Rebalancing) if judgement.severity == severity => AFTER_RELAPSE.0,
            // A member that is back may crash again before it reads.
            (Verdict::Stopped, Verdict::Ok) if severity == Severity::Note && is_unread => MILDER_AFTER,
            (_, Verdict::Ok | Verdict::Empty) if severity == Severity::Note => Duration::ZERO,
            // A crashing member comes and goes, and so do the signs of its life.
            (Verdict::Stalled, Verdict::Stopped) if judgement.severity == severity && self.returns > 1 => {
                AFTER_RELAPSE.1
            }
            (Verdict::Stalled | Verdict::Stopped, _) if judgement.severity == severity => MILDER_AFTER,
            _ => Duration::ZERO,
        };
        if now.since(at) >= wait {
            self.shown = is_behind.then_some((judgement.severity, judgement.verdict, now));
            (self.relapses, self.returns) = if is_behind { (self.relapses, self.returns) } else { (0, 0) };
            return judgement;
        }
        let drains = judgement.verdict == Verdict::Ok && trend == Direction::Falling && now.since(at) >= after_relapse;
        if verdict != Verdict::CatchingUp && !drains {
            return carry(judgement, severity, if is_unstuck { Verdict::CatchingUp } else { verdict });
        }
        self.shown = Some((Severity::Note, Verdict::CatchingUp, at));
        (judgement.severity, judgement.verdict) = (Severity::Note, Verdict::CatchingUp);
        let reason = Distance::CatchingUp { time: oldest, estimate: None };
        judgement.reasons.insert(0, Finding::new(Severity::Note, Verdict::CatchingUp, reason));
        judgement
    }

    fn troubled(&self) -> impl Iterator<Item = &OpenPartition> {
        self.partitions.iter().filter(|open| !open.is_recovering)
    }

    fn open(&self) -> Option<&Incident> {
        self.list.as_ref()?.last().filter(|incident| incident.ended.is_none())
    }

    /// Adds the final verdict to the open incident, opens one, or closes it. Forgets those that ended `keep` ago.
    pub(crate) fn record(&mut self, judgement: &Judgement, now: At, keep: Duration) {
        let span = VerdictSpan { at: now, verdict: judgement.verdict, severity: judgement.severity };
        let is_fine = span.severity > Severity::Warn && !matches!(span.verdict, Verdict::Unknown | Verdict::CatchingUp);
        let is_expired = |incident: &Incident| incident.ended.is_some_and(|ended| now.since(ended) > keep);
        if self.list.as_ref().is_some_and(|list| list.first().is_some_and(is_expired)) {
            self.list = self.list.take().map(|list| Arc::new(list[1..].to_vec())).filter(|list| !list.is_empty());
        }
        let or_earlier = !self.was_fine;
        self.was_fine |= is_fine;
        if self.open().is_none() {
            if span.severity > Severity::Warn {
                return;
            }
            let list = Arc::make_mut(self.list.get_or_insert_default());
            list.drain(..(list.len() + 1).saturating_sub(MAX_INCIDENTS));
            let (verdicts, stuck) = Default::default();
            list.push(Incident { began: now, or_earlier, ended: None, severity: span.severity, verdicts, stuck });
        }
        let Some(open) = self.open() else { return };
        let stuck = self.partitions.iter().filter(|partition| partition.is_stuck).filter_map(|partition| {
            Some(StuckOffset {
                topic: partition.topic.clone(),
                partition: partition.partition,
                offset: partition.commit?,
            })
        });
        let room = MAX_STUCK - open.stuck.len();
        let stuck: Vec<StuckOffset> = stuck.filter(|offset| !open.stuck.contains(offset)).take(room).collect();
        let is_new =
            open.verdicts.last().is_none_or(|last| (last.verdict, last.severity) != (span.verdict, span.severity));
        let list = self.list.as_mut().filter(|_| is_new || !stuck.is_empty());
        let Some(open) = list.and_then(|list| Arc::make_mut(list).last_mut()) else { return };
        open.stuck.extend(stuck);
        if is_new {
            open.verdicts.truncate(MAX_SPANS - 1);
            open.push(span, judgement.lead().map(|lead| lead.reason));
            open.severity = open.severity.min(span.severity);
            open.ended = is_fine.then_some(now);
        }
    }

    /// Forgets the verdicts from `at` on, so that they can be judged again.
    pub(crate) fn rewind(&mut self, at: At) {
        let Some(list) = self.list.as_mut().map(Arc::make_mut) else { return };
        list.retain(|incident| incident.began < at);
        if let Some(last) = list.last_mut() {
            last.verdicts.retain(|span| span.at < at);
            last.ended = last.ended.filter(|ended| *ended < at);
        }
    }
}

/// Gives a judgement, and the findings that decide it, another verdict of the same severity.
fn rename(judgement: &mut Judgement, verdict: Verdict) {
    let rank = judgement.rank();
    judgement.reasons.iter_mut().filter(|it| (it.severity, it.verdict) == rank).for_each(|it| it.verdict = verdict);
    judgement.verdict = verdict;
}

/// Whether a finding is trouble that lasts until the partition recovers. A leap of the commit is over when it is seen.
fn is_trouble(finding: &Finding) -> bool {
    finding.severity <= Severity::Warn
        && match finding.verdict {
            Verdict::Stalled | Verdict::Stopped => true,
            Verdict::Lagging => !matches!(finding.reason, Reason::Position(Position::Skipped { .. })),
            Verdict::Rebalancing => finding.severity == Severity::Critical,
            _ => false,
        }
}

impl OpenPartition {
    /// A partition that is behind from now on.
    fn behind(judged: &Judged<'_>, now: At) -> Self {
        Self {
            topic: judged.topic.clone(),
            partition: judged.partition,
            commit: judged.commit,
            lag: judged.lag,
            age: judged.time_lag.at_least().unwrap_or_default(),
            lowest: (judged.lag, now),
            verdict: Verdict::Lagging,
            severity: Severity::Warn,
            is_recovering: false,
            since: now,
            is_stuck: false,
        }
    }

    /// Whether it catches up by its own lag and age, and not only by the trend of its owner. One large commit lowers the
    /// lag alone, and so does an input that has fallen.
    fn gains(&self, judged: &Judged<'_>, now: At) -> bool {
        let [lag, before, lowest] = [judged.lag, self.lag, self.lowest.0].map(|lag| lag as f64);
        let has_relapsed = is_clearly_below(lowest, lag) && now.since(self.lowest.1) > RECOVERY.0;
        let has_fallen = is_clearly_below(lag, before) && judged.time_lag.is_at_most(self.age);
        judged.commit != self.commit && (has_fallen || lag <= MOSTLY_DRAINED * before) && !has_relapsed
    }

    /// What stays of this trouble, if the new verdict is inconclusive and would say less.
    fn unresolved(&self, judged: &Judged<'_>, now: At) -> Option<Unresolved> {
        let new = judged.judgement;
        // That an age is usual or steady excuses new trouble, but ends none.
        let is_usual =
            |it: &Finding| matches!(it.reason, Reason::Distance(Distance::UsualPeak { .. } | Distance::Steady { .. }));
        let is_only_excused = judged.commit == self.commit && new.reasons.iter().any(is_usual);
        if self.is_recovering || new.severity < self.severity || !(new.is_inconclusive() || is_only_excused) {
            return None;
        }
        let is_unread = |it: &Finding| {
            matches!(it.reason, Reason::Unread(Unread::Stale { .. } | Unread::NotRead | Unread::NoLeader))
        };
        let verdict = match new.verdict {
            _ if new.lead().is_some_and(is_unread) => Verdict::Unknown,
            Verdict::Stalled | Verdict::Stopped | Verdict::Rewound => new.verdict,
            Verdict::Rebalancing if new.severity == self.severity => new.verdict,
            Verdict::Lagging if judged.commit != self.commit => new.verdict,
            _ => self.verdict,
        };
        let unresolved =
            Unresolved { verdict, severity: self.severity, lasting: now.since(self.since), time: judged.time_lag };
        ((self.severity, verdict) != new.rank()).then_some(unresolved)
    }
}
