//! Events for the feed that are in no log record: new verdicts and severities, commits that leapt or moved back, topics
//! that lost their last subscriber, and metadata changes, for each group that they concern.

use std::sync::Arc;

use crate::evidence::{Rewound, Skip};
use crate::model::{At, Evidence, GroupState, Name, TopicSet, Wall};
use crate::rank::{Severity, Verdict};
use crate::rebalances::{GroupEvent, GroupEventKind};
use crate::tuning::EVENT_AFTER;
use crate::verdict::{Judgement, Reason};
use crate::view::{GroupView, MetadataLine};

/// A verdict with its severity. Those milder than a warning count as one.
type Rank = (Severity, Verdict);

/// What the feed has already reported about a group.
#[derive(Debug, Clone, Default)]
pub(super) struct Reported {
    /// The last verdict; `None` if there was none yet.
    verdict: Option<Rank>,
    /// A new verdict that is not reported yet, and since when it holds.
    other: Option<(Rank, At)>,
    /// Topics that members subscribe to.
    subscribed: Option<TopicSet>,
    /// Those of them that were seen with a commit, sorted.
    committed: Vec<Name>,
    /// When the newest of the reported commits that moved back was seen.
    back: Option<At>,
    /// The same for commits that leapt, and the count of skipped records then.
    skipped: Option<(At, u64)>,
}

impl Reported {
    /// The events since the last look. `started` is the wall clock at the stream's time 0.
    pub(super) fn look(
        &mut self,
        group: &GroupView,
        subscribed: Option<&TopicSet>,
        now: At,
        started: Wall,
    ) -> impl Iterator<Item = GroupEvent> + use<> {
        let mut lines = Vec::new();
        let mut line = |at: At, what| {
            lines.push(GroupEvent { group: group.id.clone(), wall: started.at(at), log: None, what });
        };
        if let Some((from, since)) = self.new_verdict(&group.judgement, now)
            && let Some(first) = group.judgement.lead()
        {
            let Judgement { verdict: to, severity, .. } = group.judgement;
            let partition = first.partition.and_then(|place| group.partitions.get(place));
            let partition = partition.map(|partition| (partition.topic.clone(), partition.partition));
            line(since, GroupEventKind::Verdict { from, to, severity, reason: first.reason, partition });
        }
        if group.evidence != Evidence::Log
            && let Some((seen, what)) = self.commits_back(group)
        {
            line(seen, what);
        }
        if let Some((seen, what)) = self.skipped(group) {
            line(seen, what);
        }
        for topic in self.left(group, subscribed) {
            if self.has_vanished(group, &topic) {
                line(
                    now,
                    GroupEventKind::Metadata {
                        subject: topic.clone(),
                        text: crate::view::metadata::news::DELETED.to_owned(),
                    },
                );
            }
            line(now, GroupEventKind::TopicLeft { topic });
        }
        self.note_commits(group);
        lines.into_iter()
    }

    fn note_commits(&mut self, group: &GroupView) {
        // Without a subscriber, commits may expire or be deleted by hand.
        let subscribed = self.subscribed.as_ref().filter(|_| !group.members.is_empty());
        let is_subscribed = |topic: &Name| subscribed.is_some_and(|topics| topics.binary_search(topic).is_ok());
        self.committed.retain(is_subscribed);
        for rows in group.partitions.chunk_by(|a, b| a.topic == b.topic) {
            let Err(index) = self.committed.binary_search(&rows[0].topic) else { continue };
            if is_subscribed(&rows[0].topic) && rows.iter().any(|row| row.commit.is_some()) {
                self.committed.insert(index, rows[0].topic.clone());
            }
        }
    }

    /// Whether a topic that has just left the subscription was deleted. A client with a pattern drops such a topic before
    /// lagtop reads its metadata again. But Kafka keeps the commits of a subscribed topic for as long as that exists.
    fn has_vanished(&self, group: &GroupView, topic: &Name) -> bool {
        self.committed.contains(topic)
            && group.problems.is_empty()
            // Without the log, a revoked ACL hides the commits in the same way.
            && group.evidence == Evidence::Log
            && !group.partitions.iter().any(|row| row.topic == *topic && row.commit.is_some())
            && !group.saw_deletion_of(topic)
    }

    /// The last reported verdict and the start of the new one, if the new one is worth an event.
    fn new_verdict(&mut self, judgement: &Judgement, now: At) -> Option<(Verdict, At)> {
        let rank @ (severity, verdict) = (judgement.severity.min(Severity::Note), judgement.verdict);
        // A rebalance has a line of its own. An unknown state is no news, unless it changes the severity.
        let news = match verdict {
            Verdict::Rebalancing if self.verdict.is_none() => true,
            _ if self.verdict.is_none() && judgement.awaits_trend() => false,
            Verdict::Unknown if judgement.lead().is_some_and(|it| matches!(it.reason, Reason::Unresolved(_))) => false,
            Verdict::Rebalancing | Verdict::Unknown => {
                severity <= Severity::Warn
                    && (severity == Severity::Critical || self.verdict.is_some_and(|(last, _)| last != severity))
            }
            _ => true,
        };
        if !news || self.verdict == Some(rank) {
            self.other = None;
            return None;
        }
        let since = self.other.filter(|(other, _)| *other == rank).map_or(now, |(_, since)| since);
        self.other = Some((rank, since));
        if now.since(since) < EVENT_AFTER {
            return None;
        }
        self.other = None;
        // The first verdict is not an event: it comes from a single look, which the next one may correct.
        let (_, before) = self.verdict.replace(rank)?;
        Some((before, since))
    }

    /// The commits that leapt since the last look, as one event.
    fn skipped(&mut self, group: &GroupView) -> Option<(At, GroupEventKind)> {
        let (reported, before) = self.skipped.unzip();
        let before = before.filter(|before| *before <= group.skipped).unwrap_or(0);
        let records = Some(group.skipped - before).filter(|records| *records > 0)?;
        let mut leapt = group.partitions.iter().filter_map(|partition| Some((partition, partition.signs.skipped?)));
        let first = leapt.find(|(_, skip)| Some(skip.at) > reported);
        let Some((first, Skip { cause, at, .. })) = first else {
            // A replay of the past has counted the same leaps again.
            self.skipped = reported.map(|at| (at, group.skipped));
            return None;
        };
        self.skipped = Some((at, group.skipped));
        let partitions = 1 + leapt.filter(|(_, skip)| Some(skip.at) > reported).count();
        let (topic, partition) = (first.topic.clone(), first.partition);
        Some((at, GroupEventKind::Skipped { cause, partitions, records, topic, partition }))
    }

    /// Topics that lost their last subscriber.
    fn left(&mut self, group: &GroupView, subscribed: Option<&TopicSet>) -> Vec<Name> {
        // During a rebalance members are away for a moment.
        let settled = group.state == GroupState::Stable;
        let Some(topics) = subscribed.filter(|it| settled && self.subscribed.as_ref() != Some(it)) else {
            return Vec::new();
        };
        let before = self.subscribed.replace(topics.clone());
        before.iter().flatten().filter(|topic| topics.binary_search(topic).is_err()).cloned().collect()
    }

    /// The commits that moved back since the last look, as one event.
    fn commits_back(&mut self, group: &GroupView) -> Option<(At, GroupEventKind)> {
        let rewound = group.partitions.iter().filter_map(|row| Some((row, row.signs.rewound?)));
        let new: Vec<_> = rewound.filter(|(_, rewound)| Some(rewound.at) > self.back).collect();
        let &(first, Rewound { from, to, .. }) = new.first()?;
        self.back = new.iter().map(|(_, rewound)| rewound.at).max();
        let records = new.iter().map(|(_, rewound)| rewound.from.abs_diff(rewound.to)).fold(0, u64::saturating_add);
        let (topic, partition) = (first.topic.clone(), first.partition);
        Some((self.back?, GroupEventKind::CommitsBack { partitions: new.len(), records, topic, partition, from, to }))
    }
}

/// Events for metadata changes after number `told` that may affect who owns what, one for each affected group.
pub(crate) fn metadata(feed: &[Arc<MetadataLine>], told: u64) -> impl Iterator<Item = GroupEvent> + '_ {
    let new = feed.iter().take_while(move |line| line.change.number > told);
    new.flat_map(|line| {
        let groups = line.groups.iter().filter(|(.., consequence)| consequence.matters());
        let wall = line.change.wall;
        groups.filter_map(move |(group, ..)| {
            let (subject, text) = (line.change.what.subject(), line.change.what.to_string());
            let what = GroupEventKind::Metadata { subject, text };
            Some(GroupEvent { group: group.clone(), wall: wall?, log: None, what })
        })
    })
}
