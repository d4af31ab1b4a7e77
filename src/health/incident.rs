//! Stage 3: incidents. One opens on evidence of trouble, and closes only on evidence of recovery. This stage reads the
//! verdicts of the rules, and never an offset's history.

use std::sync::Arc;
use std::time::Duration;

use super::evidence::{PartitionEvidence, Recovery};
use super::tuning::COMPLETE;
use super::verdict::{Position, Silence, Unresolved};
use super::{Finding, Judgement, Reason, Severity, TimeLag, Verdict};
use crate::model::{At, Name};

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

impl VerdictSpan {
    /// Whether the group is known to be well, and has caught up.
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

/// A partition with the verdict of the rules.
pub(crate) struct Judged<'a> {
    pub topic: &'a Name,
    pub partition: i32,
    pub commit: Option<i64>,
    pub evidence: &'a PartitionEvidence,
    pub judgement: &'a Judgement,
}

/// The trouble of a partition that has not recovered.
#[derive(Debug, Clone)]
struct OpenPartition {
    topic: Name,
    partition: i32,
    /// Its commit when the rules last found trouble.
    commit: Option<i64>,
    verdict: Verdict,
    severity: Severity,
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
                    topic: judged.topic.clone(),
                    partition: judged.partition,
                    commit: judged.commit,
                });
            }
        }
        self.partitions.shrink_to_fit();
        carried
    }

    /// The verdict on the group, from the one that its partitions lead to. `time` is the age of its oldest record.
    pub(crate) fn review_group(&self, mut judgement: Judgement, time: TimeLag, now: At) -> Judgement {
        if judgement.verdict != Verdict::Unknown {
            return judgement;
        }
        let worst = self.partitions.iter().map(|open| open.severity).min().filter(|it| *it < judgement.severity);
        if let Some((severity, incident)) = worst.zip(self.open()) {
            judgement.carry(Unresolved {
                verdict: Verdict::Unknown,
                severity,
                lasting: now.since(incident.began),
                time,
            });
        } else if judgement.awaits_trend() {
            // A group that is late lags until something shows that it drains.
            judgement.amend(Severity::Warn, Verdict::Lagging);
        }
        judgement
    }

    /// Notes a moment without a verdict. The next incident may have begun in it.
    pub(crate) fn lose_sight(&mut self) {
        self.was_fine = false;
    }

    pub(crate) fn open(&self) -> Option<&Incident> {
        self.list.as_ref()?.last().filter(|incident| incident.ended.is_none())
    }

    /// Adds the final verdict to the open incident, opens one, or closes it. Forgets those that ended `keep` ago.
    pub(crate) fn record(&mut self, judgement: &Judgement, now: At, keep: Duration) {
        let span = VerdictSpan { at: now, verdict: judgement.verdict, severity: judgement.severity };
        let is_fine = span.ends_incident();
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
            // An age that swings around the limit is one incident.
            if let Some(last) = list.last_mut().filter(|last| last.ended >= Some(now.minus(COMPLETE))) {
                last.ended = None;
            } else {
                list.drain(..(list.len() + 1).saturating_sub(MAX_INCIDENTS));
                let (verdicts, stuck) = Default::default();
                list.push(Incident { began: now, or_earlier, ended: None, severity: span.severity, verdicts, stuck });
            }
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
    /// What stays of this trouble, if the new verdict would say less. Nothing here depends on time.
    fn unresolved(&self, judged: &Judged<'_>, now: At) -> Option<Unresolved> {
        let (new, evidence, has_moved) = (judged.judgement, judged.evidence, judged.commit != self.commit);
        // A stop ends with the owner's first commit, and a stuck record with its own.
        let stands_still = self.verdict < Verdict::Lagging && !has_moved && (self.is_stuck || !evidence.signs.in_turn);
        let has_recovered = match self.severity {
            Severity::Critical => evidence.recovery != Recovery::None,
            _ => new.verdict == Verdict::CatchingUp,
        };
        let verdict = match new.verdict {
            _ if new.severity < self.severity => return None,
            _ if new.is_unread() => Verdict::Unknown,
            _ if !new.may_be_late(has_moved) || (has_recovered && !stands_still) => return None,
            Verdict::Stalled | Verdict::Stopped | Verdict::Rewound => new.verdict,
            Verdict::Rebalancing if new.severity == self.severity => new.verdict,
            _ if stands_still => self.verdict,
            _ => Verdict::Lagging,
        };
        let unresolved =
            Unresolved { verdict, severity: self.severity, lasting: now.since(self.since), time: evidence.time_lag };
        ((self.severity, verdict) != new.rank()).then_some(unresolved)
    }
}
