//! The backlog of an incident that disappears without being read. Kafka deletes a group's commits together with their
//! topic, so the group then has no lag and would look recovered.

use std::collections::BTreeMap;

use uuid::Uuid;

use crate::diagnosis::assessment::AssessedGroup;
use crate::diagnosis::evidence::learned::saved::VanishedBacklog;
use crate::diagnosis::evidence::ledger::DeletedBacklog;
use crate::diagnosis::evidence::{ObservedGroup, PartitionPoll, TimeLag, Tracker};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{MAX_GAP_WITH_KNOWN_ORDER, SKIP_WARNING_DURATION, VANISHED_GROUP_RETENTION};
use crate::diagnosis::verdict::incident::Incidents;
use crate::diagnosis::verdict::{Finding, Judgement, Position, Reason, Records, Unresolved};
use crate::model::{At, Name, Presence, Topic, Wall};

/// The backlogs that one group has lost with its commits.
#[derive(Debug, Clone, Default)]
pub(crate) struct VanishedBacklogs {
    pub list: Vec<VanishedBacklog>,
    /// The id that each topic with such a backlog had. A producer may create a deleted topic again before lagtop sees
    /// it gone.
    topic_ids: Vec<(Name, Uuid)>,
}

impl VanishedBacklogs {
    /// Takes in a poll that has read the group's commits, and enters deleted backlogs in the tracker's ledger.
    /// `incidents` and `tracker` must not have seen the poll yet.
    pub(crate) fn observe(
        &mut self,
        incidents: &Incidents,
        tracker: &mut Tracker,
        partitions: &[PartitionPoll<'_>],
        topics: &BTreeMap<Name, Topic>,
        started: Wall,
        now: At,
    ) {
        let Self { list, topic_ids } = self;
        let of_topic = |topic: &Name| {
            let first = partitions.partition_point(|partition| partition.topic < topic);
            &partitions[first..partitions.partition_point(|partition| partition.topic <= topic)]
        };
        let has_commit = |topic: &Name| of_topic(topic).iter().any(|partition| partition.commit.is_some());
        let is_deleted = |name: &Name| {
            topics.get(name).is_some_and(|topic| {
                let is_replaced =
                    topic_ids.iter().any(|(known, id)| known == name && topic.id.is_some_and(|new| new != *id));
                topic.presence == Presence::Gone || is_replaced
            })
        };
        // A group that catches up no longer pages, but it loses its backlog all the same.
        let mut at_stake: Vec<Name> = incidents.critical_topics().cloned().collect();
        if incidents.open_incident().is_some() {
            at_stake.extend(tracker.topics_with_late_backlog().cloned());
        }
        for topic in at_stake.iter().filter(|topic| is_deleted(topic) || !has_commit(topic)) {
            if list.iter().all(|known| known.topic != *topic) {
                // The group may have read its backlog while lagtop could not watch.
                let is_recent = |read_at: At| now.since(read_at) <= MAX_GAP_WITH_KNOWN_ORDER;
                let records =
                    tracker.last_known_lag_in(topic).filter(|_| tracker.commits_last_read_at().is_some_and(is_recent));
                list.push(VanishedBacklog {
                    topic: topic.clone(),
                    records,
                    at: started.at(now),
                    is_topic_deleted: false,
                });
            }
        }
        list.retain_mut(|backlog| {
            let topic = topics.get(&backlog.topic);
            // A broker that has just started may not know a topic yet. Only the id proves that it is the same one.
            let is_same_topic = topic_ids.iter().any(|(_, id)| topic.is_some_and(|topic| topic.id == Some(*id)));
            backlog.is_topic_deleted = is_deleted(&backlog.topic) || (backlog.is_topic_deleted && !is_same_topic);
            let lost = backlog.records.filter(|_| backlog.is_topic_deleted);
            let lost = lost.map(|records| DeletedBacklog { records, at: started.when(backlog.at) });
            tracker.ledger.set_deleted_backlog(&backlog.topic, lost);
            // Commits go missing for a moment when a coordinator moves, and for good when an ACL is revoked.
            let is_denied = topic.is_some_and(|topic| topic.presence == Presence::Denied);
            backlog.is_topic_deleted || !(has_commit(&backlog.topic) || is_denied)
        });
        topic_ids.retain(|(topic, _)| at_stake.contains(topic) || list.iter().any(|known| known.topic == *topic));
        // The id of a topic whose backlog went before a restart is already that of its successor.
        for topic in
            at_stake.iter().filter(|topic| !list.iter().any(|known| known.topic == **topic && known.is_topic_deleted))
        {
            if topic_ids.iter().all(|(known, _)| known != topic) {
                topic_ids.extend(topics.get(topic).and_then(|described| Some((topic.clone(), described.id?))));
            }
        }
    }

    pub(crate) fn largest(&self) -> Option<&VanishedBacklog> {
        self.list.iter().max_by_key(|backlog| (backlog.is_topic_deleted, backlog.records))
    }

    /// Makes the group's `findings` critical for the backlogs that still count, and returns those. Like a vanished group,
    /// they count for a day, or until the group is back at work and an alert has had time to fire.
    pub(super) fn report(
        &mut self,
        group: &ObservedGroup,
        findings: &mut Judgement,
        now: Wall,
    ) -> Box<[VanishedBacklog]> {
        if self.list.is_empty() {
            return Box::default();
        }
        let is_at_work = group.partitions.iter().any(|row| row.signs.moves);
        let kept_for = if is_at_work { SKIP_WARNING_DURATION } else { VANISHED_GROUP_RETENTION };
        for ended in self.list.extract_if(.., |backlog| now.since(backlog.at) > kept_for) {
            self.topic_ids.retain(|(topic, _)| *topic != ended.topic);
        }
        // Deleting the offsets of one topic is how a team gives that topic up. A group that has none left is as good as
        // gone.
        let has_nothing_left = group.partitions.is_empty();
        let counting: Box<[VanishedBacklog]> =
            self.list.iter().filter(|backlog| backlog.is_topic_deleted || has_nothing_left).cloned().collect();
        let Some(first) = counting.first() else { return counting };
        let severity = Severity::Critical;
        let verdict = if is_at_work { Verdict::Lagging } else { Verdict::Stopped };
        let reason: Reason = match deleted_records(&counting) {
            0 => Unresolved { verdict, severity, lasting: now.since(first.at), time: TimeLag::Unknown }.into(),
            count => Position::Lost { records: Records { count, doubtful: 0 } }.into(),
        };
        let finding = Finding::new(severity, verdict, reason);
        if findings.severity == severity {
            findings.reasons.push(finding);
        } else {
            (findings.severity, findings.verdict) = (severity, verdict);
            findings.reasons.insert(0, finding);
        }
        counting
    }
}

fn deleted_records(backlogs: &[VanishedBacklog]) -> u128 {
    backlogs
        .iter()
        .filter(|backlog| backlog.is_topic_deleted)
        .filter_map(|backlog| backlog.records)
        .map(u128::from)
        .sum()
}

impl AssessedGroup {
    /// The unread records that went with a deleted topic.
    pub(crate) fn records_in_deleted_topics(&self) -> u128 {
        deleted_records(&self.severity_assessment().vanished_backlogs)
    }
}
