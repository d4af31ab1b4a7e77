//! Events that lagtop derives itself, because no record of the coordinator log has them: new verdicts and severities,
//! commits that skipped records or moved back, topics that lost their last subscriber, and metadata changes.

use std::sync::Arc;

use crate::diagnosis::evidence::{Rewound, Skip};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::{GroupEvent, GroupEventKind, TopicDeletion};
use crate::diagnosis::tuning::EVENT_DEBOUNCE_TIME;
use crate::diagnosis::verdict::{Judgement, Reason};
use crate::diagnosis::view::{GroupView, MetadataLine};
use crate::model::{At, Evidence, GroupState, Name, TopicSet, Wall};

/// A group's verdict with its severity. All severities below a warning are stored as the same value, so that a change
/// among them produces no event.
type SeverityAndVerdict = (Severity, Verdict);

/// Derives the events of one group, and remembers what was reported, so that no event is repeated.
#[derive(Debug, Clone, Default)]
pub(crate) struct EventReporter {
    /// The group's last verdict that lasted for the debounce time; `None` until a verdict has lasted that long.
    last_verdict: Option<SeverityAndVerdict>,
    /// A new verdict that has not lasted long enough to be reported, and the time at which the verdict began.
    pending_verdict: Option<(SeverityAndVerdict, At)>,
    /// The topics that the members subscribed to when the group was last stable.
    subscribed_topics: Option<TopicSet>,
    /// The subscribed topics for which lagtop has seen a committed offset, sorted by name.
    committed_topics: Vec<Name>,
    /// When lagtop saw the newest reported commit that moved backwards.
    last_rewind_at: Option<At>,
    /// When lagtop saw the newest reported commit that skipped records.
    last_skip_at: Option<At>,
    /// The running total of the group's ledger at the last call.
    reported_skipped_records: u64,
}

impl EventReporter {
    /// Returns the group's events since the last call. `subscribed` holds the topics that its members subscribe to, and
    /// `started` is the wall-clock time at which monitoring started.
    pub(crate) fn new_events(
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
        if let Some(((severity_before, from), since)) = self.debounced_verdict_change(&group.judgement, now)
            && let Some(first) = group.judgement.lead()
        {
            let Judgement { verdict: to, severity, .. } = group.judgement;
            let partition = first.partition.and_then(|index| group.partitions.get(index));
            let partition = partition.map(|partition| (partition.topic.clone(), partition.partition));
            line(
                since,
                GroupEventKind::Verdict { from, to, severity, severity_before, reason: first.reason, partition },
            );
        }
        if group.evidence != Evidence::Log
            && let Some((seen, what)) = self.offset_rewind_event(group)
        {
            line(seen, what);
        }
        if let Some((seen, what)) = self.skipped_records_event(group) {
            line(seen, what);
        }
        for topic in self.newly_unsubscribed_topics(group, subscribed) {
            if self.was_topic_deleted(group, &topic) {
                line(
                    now,
                    GroupEventKind::Metadata {
                        subject: topic.clone(),
                        text: "deleted".to_owned(),
                        deletion: Some(TopicDeletion::Inferred),
                    },
                );
            }
            line(now, GroupEventKind::TopicLeft { topic });
        }
        self.update_committed_topics(group);
        lines.into_iter()
    }

    fn update_committed_topics(&mut self, group: &GroupView) {
        // Without a subscriber, commits may expire or be deleted by hand.
        let subscribed = if group.members.is_empty() { None } else { self.subscribed_topics.as_ref() };
        let is_subscribed = |topic: &Name| subscribed.is_some_and(|topics| topics.binary_search(topic).is_ok());
        self.committed_topics.retain(is_subscribed);
        for rows in group.partitions.chunk_by(|a, b| a.topic == b.topic) {
            let Err(index) = self.committed_topics.binary_search(&rows[0].topic) else { continue };
            if is_subscribed(&rows[0].topic) && rows.iter().any(|row| row.commit.is_some()) {
                self.committed_topics.insert(index, rows[0].topic.clone());
            }
        }
    }

    /// Whether a topic that has just left the group's subscription was deleted, judging by the loss of its committed
    /// offsets. Kafka keeps the commits of a subscribed topic for as long as the topic exists. This check is needed
    /// because a client with a regex subscription drops a deleted topic before lagtop reads the metadata again.
    fn was_topic_deleted(&self, group: &GroupView, topic: &Name) -> bool {
        self.committed_topics.contains(topic)
            && group.problems.is_empty()
            // Without the log, a revoked ACL hides the commits in the same way.
            && group.evidence == Evidence::Log
            && !group.partitions.iter().any(|row| row.topic == *topic && row.commit.is_some())
            && !group.saw_deletion_of(topic)
    }

    /// If the group has a new verdict that should be reported and has lasted for the debounce time, returns the
    /// previous verdict and the time at which the new one began.
    fn debounced_verdict_change(&mut self, judgement: &Judgement, now: At) -> Option<(SeverityAndVerdict, At)> {
        let rank @ (severity, verdict) = (judgement.severity.min(Severity::Note), judgement.verdict);
        // A rebalance has a line of its own. An unknown state is no event, unless it changes the severity.
        let deserves_event = match verdict {
            Verdict::Rebalancing if self.last_verdict.is_none() => true,
            _ if self.last_verdict.is_none() && judgement.is_late_without_known_lag_trend() => false,
            Verdict::Unknown if judgement.lead().is_some_and(|lead| matches!(lead.reason, Reason::Unresolved(_))) => {
                false
            }
            Verdict::Rebalancing | Verdict::Unknown => {
                severity <= Severity::Warn
                    && (severity == Severity::Critical || self.last_verdict.is_some_and(|(last, _)| last != severity))
            }
            _ => true,
        };
        if !deserves_event || self.last_verdict == Some(rank) {
            self.pending_verdict = None;
            return None;
        }
        let since = self
            .pending_verdict
            .filter(|(pending_verdict, _)| *pending_verdict == rank)
            .map_or(now, |(_, since)| since);
        self.pending_verdict = Some((rank, since));
        if now.since(since) < EVENT_DEBOUNCE_TIME {
            return None;
        }
        self.pending_verdict = None;
        // The first verdict is not an event: it comes from a single poll, which the next one may correct.
        Some((self.last_verdict.replace(rank)?, since))
    }

    /// One event for all commits that skipped records since the last call, with its time.
    fn skipped_records_event(&mut self, group: &GroupView) -> Option<(At, GroupEventKind)> {
        let before = std::mem::replace(&mut self.reported_skipped_records, group.skipped);
        let records = group.skipped.checked_sub(before).filter(|records| *records > 0)?;
        let reported = self.last_skip_at;
        let mut leapt = group.partitions.iter().filter_map(|partition| Some((partition, partition.signs.skipped?)));
        // If there is none, a replay of the past has counted the same leaps again.
        let (first, Skip { cause, at, .. }) = leapt.find(|(_, skip)| Some(skip.at) > reported)?;
        self.last_skip_at = Some(at);
        let partitions = 1 + leapt.filter(|(_, skip)| Some(skip.at) > reported).count();
        let (topic, partition) = (first.topic.clone(), first.partition);
        Some((at, GroupEventKind::Skipped { cause, partitions, records, topic, partition }))
    }

    /// The topics that have lost their last subscriber since the last call.
    fn newly_unsubscribed_topics(&mut self, group: &GroupView, subscribed: Option<&TopicSet>) -> Vec<Name> {
        // During a rebalance members are away for a moment.
        let settled = group.state == GroupState::Stable;
        let Some(topics) = subscribed.filter(|topics| settled && self.subscribed_topics.as_ref() != Some(topics))
        else {
            return Vec::new();
        };
        let before = self.subscribed_topics.replace(topics.clone());
        before.iter().flatten().filter(|topic| topics.binary_search(topic).is_err()).cloned().collect()
    }

    /// One event for all commits that moved backwards since the last call, with its time.
    fn offset_rewind_event(&mut self, group: &GroupView) -> Option<(At, GroupEventKind)> {
        let rewound = group.partitions.iter().filter_map(|row| Some((row, row.signs.rewound?)));
        let new: Vec<_> = rewound.filter(|(_, rewound)| Some(rewound.at) > self.last_rewind_at).collect();
        let &(first, Rewound { from, to, .. }) = new.first()?;
        self.last_rewind_at = new.iter().map(|(_, rewound)| rewound.at).max();
        let records = new.iter().map(|(_, rewound)| rewound.from.abs_diff(rewound.to)).fold(0, u64::saturating_add);
        let (topic, partition) = (first.topic.clone(), first.partition);
        Some((
            self.last_rewind_at?,
            GroupEventKind::CommitsBack { partitions: new.len(), records, topic, partition, from, to },
        ))
    }
}

/// Creates an event for each new metadata change and each group whose assignment the change may affect. `feed` lists
/// the changes, newest first, and `last_reported` is the sequence number of the last change already reported.
pub(crate) fn metadata_events(feed: &[Arc<MetadataLine>], last_reported: u64) -> impl Iterator<Item = GroupEvent> + '_ {
    let new = feed.iter().take_while(move |line| line.change.number > last_reported);
    new.flat_map(|line| {
        let groups = line.groups.iter().filter(|(.., consequence)| consequence.matters());
        let wall = line.change.wall;
        groups.filter_map(move |(group, ..)| {
            let (subject, text) = (line.change.what.subject(), line.change.what.to_string());
            let what = GroupEventKind::Metadata {
                subject,
                text,
                deletion: line.change.what.deleted_topic().map(|_| TopicDeletion::Seen),
            };
            Some(GroupEvent { group: group.clone(), wall: wall?, log: None, what })
        })
    })
}
