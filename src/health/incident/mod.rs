//! Stage 3: incidents. One opens on evidence of trouble, and closes only on evidence of recovery. This stage reads the
//! verdicts of the rules, and never an offset's history.

mod damping;
mod rises;
#[cfg(test)]
mod tests;

use std::sync::Arc;
use std::time::Duration;

use super::tuning::{MOSTLY_DRAINED, RECOVERY, USUAL_PEAK};
use super::verdict::{Distance, Position, Silence, Unread, Unresolved};
use super::{Finding, Judgement, Reason, Severity, TimeLag, Verdict};
use crate::model::{At, Name};
pub(crate) use damping::GroupBacklog;
use damping::{DRAINING, Damping};
pub(crate) use rises::Overdue;
use rises::Rises;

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
    damping: Damping,
    rises: Rises,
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
        self.partitions.reserve_exact(before.len());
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
                    is_recovering: open.gains(&judged) && !open.has_relapsed(&judged, now),
                    lowest: open.lowest.min((judged.lag, now)),
                    ..open
                });
            }
        }
        self.partitions.shrink_to_fit();
        carried
    }

    /// The verdict on the group, from the one that its partitions lead to.
    pub(crate) fn review_group(&mut self, mut judgement: Judgement, backlog: &GroupBacklog, now: At) -> Judgement {
        self.hold_verdict(&mut judgement, backlog, now);
        if judgement.rank() != DRAINING || !backlog.may_be_old() {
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

    /// Keeps a verdict while evidence is missing, and until a milder one has held for long enough.
    fn hold_verdict(&mut self, judgement: &mut Judgement, backlog: &GroupBacklog, now: At) {
        let is_trendless =
            |it: &Finding| matches!(it.reason, Reason::Distance(Distance::Behind { .. } | Distance::NoTrend { .. }));
        let (awaits_trend, shown) = (judgement.reasons.iter().any(is_trendless), self.damping.shown());
        // A group that was fine or draining is behind until something shows that it drains. Only a first look, or one
        // after an outage, cannot tell.
        let was_seen = self.was_fine || shown.is_some_and(|(_, verdict)| verdict == Verdict::CatchingUp);
        if was_seen && backlog.is_overdue && awaits_trend && judgement.rank() == (Severity::Warn, Verdict::Unknown) {
            rename(judgement, Verdict::Lagging);
        }
        // The rest of a backlog may pass the threshold just before it is gone.
        let is_rest = self.was_fine && shown.is_none() && backlog.is_nearly_gone && !backlog.is_older(USUAL_PEAK);
        if is_rest && judgement.rank() == DRAINING {
            rename(judgement, Verdict::Ok);
        }
        let lasting = self.open().map_or(Duration::ZERO, |incident| now.since(incident.began));
        let unresolved = |(severity, verdict)| Unresolved { verdict, severity, lasting, time: backlog.oldest };
        self.rises.follow(backlog.overdue, now);
        if judgement.verdict == Verdict::CatchingUp && backlog.is_older(USUAL_PEAK) && self.rises.go_on() {
            judgement.carry(unresolved((Severity::Warn, Verdict::Lagging)));
        }
        let (new, worst) = (judgement.rank(), self.troubled().map(|open| open.severity).min());
        let held = match (shown, new.1) {
            (_, Verdict::Unknown) if judgement.is_inconclusive() && !awaits_trend => {
                worst.filter(|worst| *worst < new.0).map(|worst| (worst, Verdict::Unknown))
            }
            // An owner's backlog passes from one of its partitions to the next.
            (Some(shown @ (_, Verdict::Lagging)), Verdict::Lagging | Verdict::Unknown)
                if awaits_trend && shown < new =>
            {
                self.damping.show(shown, now);
                Some(shown)
            }
            _ => self.damping.hold(new, backlog, worst.is_none(), now),
        };
        if held == Some(DRAINING) {
            (judgement.severity, judgement.verdict) = DRAINING;
            let reason = Distance::CatchingUp { time: backlog.oldest, estimate: None };
            judgement.reasons.insert(0, Finding::new(judgement.severity, judgement.verdict, reason));
        } else if let Some(held) = held {
            judgement.carry(unresolved(held));
        }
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

/// Whether a lag differs from a higher one by more than a few quick commits explain.
fn is_clearly_below(low: u64, high: u64) -> bool {
    low as f64 <= (1.0 - RECOVERY.1) * high as f64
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
    fn gains(&self, judged: &Judged<'_>) -> bool {
        let has_fallen = is_clearly_below(judged.lag, self.lag) && judged.time_lag.is_at_most(self.age);
        judged.commit != self.commit && (has_fallen || judged.lag as f64 <= MOSTLY_DRAINED * self.lag as f64)
    }

    fn has_relapsed(&self, judged: &Judged<'_>, now: At) -> bool {
        is_clearly_below(self.lowest.0, judged.lag) && now.since(self.lowest.1) > RECOVERY.0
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
