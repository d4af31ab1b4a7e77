//! What the collector knows about the cluster. The areas of a poll share their findings here.

use std::collections::{BTreeMap, BTreeSet};

use super::group_table::{GroupEntry, GroupTable};
use crate::input::collector::causes::{self, Problems};
use crate::input::collector::log_state::LogState;
use crate::input::collector::permissions::Authorizer;
use crate::input::collector::shared_snapshot::SharedSnapshot;
use crate::input::collector::{LATELY, Selection};
use crate::input::kafka::{CallError, ClientErrors, OffsetSpec, Place, TopicAnswer};
use crate::model::frame::Settings;
use crate::model::{At, Column, CommitTable, Missing, Name, Partition, Presence, Scope, Snapshot};
use crate::support::clock::Clock;

/// The state that the areas of a poll share.
#[allow(clippy::struct_excessive_bools)] // They are independent.
pub(super) struct ClusterState {
    pub settings: Settings,
    pub selection: Selection,
    pub clock: Clock,
    /// Whether the client asks for many groups in one request. librdkafka does not.
    pub is_batched: bool,
    /// The selected groups.
    pub groups: GroupTable,
    /// Everything else that frames have reported so far.
    pub published: Snapshot,
    /// What has changed since then, except in groups.
    pub delta: Snapshot,
    pub problems: Problems,
    pub connection_errors: ClientErrors,
    /// When a broker last answered any call.
    pub last_response_at: At,
    pub list_status: ListStatus,
    /// How many groups the brokers list, selected or not.
    pub listed_groups: usize,
    /// The ids of the brokers that are up.
    pub brokers: BTreeSet<i32>,
    /// The partitions of the coordinator logs and the topics of interest.
    pub partitions: BTreeMap<Name, Vec<Partition>>,
    /// Those of these topics that are absent or denied.
    pub missing_topics: BTreeMap<Name, Presence>,
    /// All visible topics that are selected, if an exporter wants their replicas and offsets.
    pub exported_topics: Option<BTreeSet<Name>>,
    pub log: LogState,
    /// The partitions that had stopped growing when their past was searched.
    pub quiet_logs: BTreeSet<(Name, i32)>,
    /// Whether there is a share group whose lag no request returns.
    pub needs_share_log: bool,
    /// Whether a coordinator has stored another group hash since the last Metadata request.
    pub group_hash_changed: bool,
    /// Whether a coordinator has answered since the groups were last published.
    pub has_group_responses: bool,
}

/// How many brokers answered the last ListGroups.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ListStatus {
    Pending,
    Failed,
    Partial,
    Complete,
}

/// What is known of a topic's configuration.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct TopicConfigs {
    pub compacted: Option<bool>,
    pub deletes: Option<bool>,
    pub retention_ms: Option<i64>,
    pub retention_bytes: Option<i64>,
    pub segment_bytes: Option<i64>,
    pub min_insync_replicas: Option<usize>,
    /// Whether old segments are in remote storage (KIP-405).
    pub remote: bool,
}

/// A commit below the log end offset.
#[derive(Debug, Clone, Copy)]
pub(super) struct Lagging {
    pub partition: i32,
    /// Where the group reads next: at the commit, or at the log start offset if that is higher.
    pub next: i64,
    /// The newest last stable offset, or the log end offset if that is lower.
    pub readable: i64,
    /// From there to the log end offset.
    pub records: i64,
}

impl ClusterState {
    pub(super) fn new(
        mut settings: Settings,
        selection: Selection,
        clock: Clock,
        connection_errors: ClientErrors,
        is_batched: bool,
    ) -> Self {
        let all_topics = settings.named_topics.pop_if(|topic| topic.raw() == Settings::ALL_TOPICS);
        let problems = Problems::new(Authorizer::of(&settings.properties));
        Self {
            exported_topics: all_topics.map(|_| BTreeSet::new()),
            settings,
            selection,
            clock,
            is_batched,
            groups: GroupTable::default(),
            published: Snapshot::default(),
            delta: Snapshot::default(),
            problems,
            connection_errors,
            last_response_at: At::default(),
            list_status: ListStatus::Pending,
            listed_groups: 0,
            brokers: BTreeSet::new(),
            partitions: BTreeMap::new(),
            missing_topics: BTreeMap::new(),
            log: LogState::default(),
            quiet_logs: BTreeSet::new(),
            needs_share_log: false,
            group_hash_changed: false,
            has_group_responses: false,
        }
    }

    /// A full snapshot of what was published.
    pub(super) fn full(&self) -> SharedSnapshot {
        let rest = Snapshot { problems: Some(self.problems.all()), ..self.published.clone() };
        SharedSnapshot { rest, groups: self.groups.full() }
    }

    /// What has changed since the last call.
    pub(super) fn take_delta(&mut self) -> SharedSnapshot {
        let delta = std::mem::take(&mut self.delta);
        self.published.apply(delta.clone());
        let (groups, gone_groups) = self.groups.take_delta();
        SharedSnapshot { rest: Snapshot { gone_groups, problems: self.problems.take_changed(), ..delta }, groups }
    }

    /// The newest value that `get` finds, whether it was published or not.
    pub(super) fn newest<'a, T>(&'a self, get: impl FnMut(&'a Snapshot) -> Option<T>) -> Option<T> {
        [&self.delta, &self.published].into_iter().find_map(get)
    }

    /// Records that a broker answered. This ends a connection problem, unless the last list of groups failed: then
    /// perhaps only the bootstrap address answers, and it has only Metadata.
    pub(super) fn connected(&mut self) {
        self.last_response_at = self.clock.now();
        if self.list_status != ListStatus::Failed {
            self.problems.cleared(Scope::Cluster, &Missing::Connection);
        }
    }

    /// Records that a fact about the cluster could not be read. If no broker answered, the problem is the connection.
    pub(super) fn cluster_failed(&mut self, missing: Missing, error: &CallError) {
        let now = self.clock.now();
        let is_unanswered = !error.is_of_broker() || error.kind().is_login() || self.published.listing.is_none();
        let newest = self.connection_errors.newest(LATELY).filter(|_| is_unanswered);
        match newest.filter(|newest| newest.kind.is_login() || self.list_status != ListStatus::Complete) {
            Some(newest) => {
                self.problems.cleared(Scope::Cluster, &missing);
                self.problems.set(
                    Scope::Cluster,
                    Missing::Connection,
                    causes::of_connection(&newest, self.problems.authorizer()),
                    now,
                );
            }
            None => self.problems.failed(Scope::Cluster, missing, error, now),
        }
    }
}

/// Topics and partitions.
impl ClusterState {
    /// The topics of the selected groups, those that the user named, and those for an exporter.
    pub(super) fn topics_of_interest(&self) -> impl Iterator<Item = &Name> {
        let of_groups = self.groups.topics();
        let others = self.settings.named_topics.iter().chain(self.exported_topics.iter().flatten());
        of_groups.iter().chain(others.filter(|topic| !of_groups.contains(*topic)))
    }

    pub(super) fn is_of_interest(&self, topic: &Name) -> bool {
        self.is_watched(topic) || self.exported_topics.as_ref().is_some_and(|topics| topics.contains(topic))
    }

    /// Whether its configuration matters. A topic that is only exported raises no alert of lagtop's own.
    pub(super) fn is_watched(&self, topic: &Name) -> bool {
        self.groups.topics().contains(topic) || self.settings.named_topics.contains(topic)
    }

    /// Stores the names of topic ids for the log.
    pub(super) fn learn_topic_ids(&mut self, topics: &BTreeMap<Name, TopicAnswer>) {
        let mut has_learnt = false;
        for (name, answer) in topics {
            if let TopicAnswer::Described(topic) = answer {
                has_learnt |= topic.id.is_some_and(|id| self.log.names.learn(id, name));
            }
        }
        if has_learnt {
            self.log.mark_all();
        }
    }

    pub(super) fn presence(&self, topic: &str) -> Presence {
        if self.partitions.contains_key(topic) {
            return Presence::Present;
        }
        self.missing_topics.get(topic).copied().unwrap_or_default()
    }

    /// The leader of a partition, or `None` if it has none.
    pub(super) fn leader(&self, topic: &Name, partition: i32) -> Option<i32> {
        self.partitions.get(topic)?.get(usize::try_from(partition).ok()?)?.leader
    }

    /// The newest offsets of one kind for a topic's partitions.
    pub(super) fn offsets(&self, topic: &Name, spec: OffsetSpec) -> Option<&Column> {
        self.newest(|snapshot| {
            let offsets = snapshot.offsets.get(topic)?;
            match spec {
                OffsetSpec::Earliest => offsets.start.as_ref(),
                OffsetSpec::Stable => offsets.stable.as_ref(),
                OffsetSpec::Latest => offsets.end.as_ref(),
            }
        })
    }

    /// Whether the log ends of a topic are known. Topics without a leader have none.
    pub(super) fn ends_are_known(&self, topic: &Name) -> bool {
        let mut partitions = self.partitions.get(topic).into_iter().flatten();
        !partitions.any(|partition| partition.leader.is_some()) || self.offsets(topic, OffsetSpec::Latest).is_some()
    }

    /// A group's commits with lag in partitions that have a leader, by topic.
    pub(super) fn lagging<'a>(
        &'a self,
        group: &'a GroupEntry,
    ) -> impl Iterator<Item = (&'a Name, impl Iterator<Item = Lagging>)> {
        group.commits().into_iter().flat_map(CommitTable::topics).map(move |(topic, commits)| {
            let of = |spec| self.offsets(topic, spec);
            let [starts, stables, ends] = [OffsetSpec::Earliest, OffsetSpec::Stable, OffsetSpec::Latest].map(of);
            let partitions = self.partitions.get(topic);
            let lagging = commits.iter().filter_map(move |&(partition, ref commit)| {
                let known = partitions?.get(usize::try_from(partition).ok()?)?;
                let offset = |column: Option<&Column>| Some(column?.get(partition)?.0);
                let end = offset(ends).filter(|_| known.leader.is_some())?;
                let next = offset(starts).map_or(commit.offset, |start| start.max(commit.offset));
                let readable = offset(stables).map_or(next, |stable| stable.min(end));
                (next < end).then(|| Lagging { partition, next, readable, records: end.saturating_sub(next) })
            });
            (topic, lagging)
        })
    }

    /// The commits of a group that lagtop has yet to take its first look at: those with lag in quiet logs, which may end in
    /// aborted transactions. A lag of 1 raises no alarm, because it is usually a transaction marker.
    pub(super) fn unchecked_commits<'a>(&'a self, group: &'a GroupEntry) -> impl Iterator<Item = Place> {
        let topics = group.awaits_first_look().then(|| self.lagging(group)).into_iter().flatten();
        topics.flat_map(|(topic, commits)| {
            let unchecked = commits.filter(|commit| {
                commit.readable.saturating_sub(commit.next) > 1
                    && self.quiet_logs.contains(&(topic.clone(), commit.partition))
            });
            unchecked.map(|commit| (topic.clone(), commit.partition, commit.next))
        })
    }
}

#[cfg(test)]
impl ClusterState {
    /// The state of a collector that has asked for nothing yet.
    pub(super) fn none() -> Self {
        let settings = Settings::default();
        let selection = Selection::new(&settings).unwrap();
        Self::new(settings, selection, Clock::start(), ClientErrors::default(), true)
    }
}
