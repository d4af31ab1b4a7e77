//! The figures of a view that are current and whole.

use std::sync::Arc;
use std::time::Duration;

use crate::diagnosis::assessment::UnreadRecords;
use crate::diagnosis::evidence::freshness::fresh;
use crate::diagnosis::evidence::ledger::UnreadCounts;
use crate::diagnosis::evidence::{Hidden, LagTotals, PartitionLag, PartitionView, Rate, TimeLag};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::view::{Feed, GroupView, View};
use crate::model::figures::duration;
use crate::model::pattern::Pattern;
use crate::model::{At, GroupKind, GroupState, Missing, Name, Problem, Scope, Snapshot, Wall};
use crate::output::wording::selection::may_read_selected_topics;

/// The list of groups and their members are not read in every poll. They may be this much older than offsets.
const SLOW_REFRESH: Duration = Duration::from_secs(60);

/// A view, and the time at which it is read.
#[derive(Debug)]
pub(crate) struct Reading {
    pub view: View,
    /// Later than the view if no frame has arrived since.
    pub now: At,
    /// The groups that are not in the view, because they read none of the topics of `--topic`.
    pub readers_of_other_topics: Vec<Arc<GroupView>>,
    /// The groups that vanished while they were critical.
    pub vanished: Vec<Name>,
    /// How many groups of the view the brokers no longer list, probably because of an ACL.
    pub hidden_group_count: usize,
    /// An earlier state file could not be read.
    pub was_state_lost: bool,
    /// Brokers, replicas and offsets. Only the metrics of kafka_exporter need them, so they may be left empty.
    pub logs: Snapshot,
}

impl From<View> for Reading {
    fn from(view: View) -> Self {
        Self {
            now: view.now,
            view,
            readers_of_other_topics: Vec::new(),
            vanished: Vec::new(),
            hidden_group_count: 0,
            was_state_lost: false,
            logs: Snapshot::default(),
        }
    }
}

/// A figure that may be known only in part.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Figure {
    Exact(f64),
    AtLeast(f64),
    Unknown,
}

impl Figure {
    pub(super) fn new(value: Option<f64>, is_exact: bool) -> Self {
        value.map_or(Self::Unknown, if is_exact { Self::Exact } else { Self::AtLeast })
    }

    pub(super) fn exact(self) -> Option<f64> {
        if let Self::Exact(value) = self { Some(value) } else { None }
    }

    pub(super) fn at_least(self) -> Option<f64> {
        if let Self::Exact(value) | Self::AtLeast(value) = self { Some(value) } else { None }
    }
}

/// The lag of some partitions of a group, with the records that wait in those without a commit.
#[derive(Debug, Clone, Copy)]
pub(super) struct Lag {
    pub records: Figure,
    pub seconds: Figure,
    /// How long ago its oldest part was read.
    pub age: Option<Duration>,
    /// Partitions that could not be read, or not recently.
    pub unknown: usize,
    /// Partitions that have no lag by definition: there is no commit, or it is past the end.
    pub uncommitted: usize,
}

/// What is known of a group now.
pub(super) struct GroupReading<'a> {
    pub view: &'a GroupView,
    /// The time of the reading. A deadline that counted from the last poll would be late by the age of that poll.
    pub now: Option<Wall>,
    pub lag: Lag,
    /// Whether its state and members are current.
    pub is_described: bool,
    /// Whether that holds for all its offsets, too.
    pub is_complete: bool,
    /// The lag in each of its topics.
    pub topics: Vec<(Name, Lag)>,
    /// Records per second, if every active partition has a rate.
    pub written: Option<f64>,
    pub consumed: Option<f64>,
    pub recently_unread: UnreadCounts,
}

impl Reading {
    /// Takes the groups out of the view that only seem fine because `--topic` leaves out all their topics. lagtop has
    /// measured nothing about them, and they may be dead. A group in trouble stays: its topic may just have been deleted.
    pub(crate) fn without_readers_of_other_topics(mut self) -> Self {
        let only_seems_fine = |group: &mut Arc<GroupView>| {
            group.judgement.severity > Severity::Unknown && !may_read_selected_topics(group)
        };
        self.readers_of_other_topics = self.view.groups.extract_if(.., only_seems_fine).collect();
        self
    }

    /// Whether something that each poll reads is current, if it was last read at `at`.
    pub(super) fn is_current(&self, at: Option<At>) -> bool {
        let progress = &self.view.progress;
        let poll = Duration::from_millis(progress.interval_ms.saturating_add(progress.delay_ms).max(progress.took_ms));
        at.is_some_and(|at| self.now.since(at) <= fresh(poll))
    }

    fn is_recent(&self, at: Option<At>) -> bool {
        self.is_current(at.map(|at| at.plus(SLOW_REFRESH)))
    }

    /// When the cluster last answered.
    pub(super) fn observed_at(&self) -> Option<At> {
        let groups = self.view.groups.iter().chain(&self.readers_of_other_topics);
        groups.filter_map(|group| group.observed_at()).chain(self.view.listed_at()).max()
    }

    /// The problem that keeps lagtop from reading any group.
    pub(super) fn connection_problem(&self) -> Option<&Problem> {
        let of_cluster = |missing: Missing| {
            self.view.problems.iter().find(|problem| problem.scope == Scope::Cluster && problem.missing == missing)
        };
        of_cluster(Missing::Connection).or_else(|| of_cluster(Missing::Groups).filter(|_| self.view.listing.is_none()))
    }

    /// Why nothing in the view is current; `None` while the cluster is being read.
    pub(super) fn outage(&self) -> Option<String> {
        if let Feed::Stale { cause, .. } | Feed::Failed { cause } = &self.view.feed {
            return Some(cause.to_string());
        }
        if let Some(problem) = self.connection_problem() {
            return Some(problem.to_string());
        }
        match self.observed_at().filter(|_| self.view.listing.is_some()) {
            None => Some("no answer from the cluster yet".to_owned()),
            at if self.is_recent(at) && self.is_current(Some(self.view.now)) => None,
            Some(at) => Some(format!("no data for {}", duration(self.now.since(at)))),
        }
    }

    /// Whether every selected group is listed, and was asked for.
    pub(super) fn has_all_groups(&self) -> bool {
        self.view.progress.all_seen && self.view.listing.is_some_and(|listing| listing.complete)
    }

    /// The patterns of `--group` that match no selected group.
    pub(super) fn unmatched_groups<'a>(&self, patterns: &'a [Pattern]) -> impl Iterator<Item = &'a Pattern> {
        // Users name thousands of groups in full, and looking one up is quicker than trying all groups.
        let has_match = |pattern: &Pattern| {
            self.view.group(&Name::new(pattern.text())).is_some()
                || self.view.groups.iter().any(|group| pattern.is_match(group.id.raw()))
        };
        patterns.iter().filter(move |pattern| !has_match(pattern))
    }

    /// Names the first of these patterns that matches no topic of any group. The groups only seem to have no lag then.
    pub(super) fn topic_gap(&self, patterns: &[Pattern]) -> Option<String> {
        let is_read = |pattern: &Pattern| {
            self.view
                .groups
                .iter()
                .any(|it| it.topic_summaries().iter().any(|topic| pattern.is_match(topic.name.raw())))
        };
        let pattern = patterns.iter().find(|pattern| !is_read(pattern))?;
        Some(format!(
            "no selected group reads a visible topic that matches {pattern} (Spark, MirrorMaker's mirroring and Flink \
             without checkpoints have no group)"
        ))
    }

    pub(super) fn group<'a>(&self, view: &'a GroupView) -> GroupReading<'a> {
        let is_described = self.is_recent(self.view.described_at(view)) && !lacks(view, &Missing::Members);
        let has_all_partitions = view.hidden.is_none() && has_whole_topics(view);
        let partitions = view.partition_rows();
        let lag = self.sum(&*partitions, view.severity_assessment().records_without_commit, has_all_partitions);
        let has_offsets = !tracks_offsets(view) || (has_all_partitions && lag.unknown == 0);
        let is_complete = is_described && has_offsets;
        let topics = partitions.chunk_by(|a, b| a.topic == b.topic);
        let topics = topics.map(|rows| (rows[0].topic.clone(), self.lag(view, rows, has_whole_topics(view)))).collect();
        let rate = |total: Option<Rate>, of: fn(&PartitionView) -> Option<Rate>| {
            let is_whole = partitions.iter().all(|it| of(it).is_some() || !is_active(it));
            total.filter(|_| is_complete && is_whole).map(|rate| rate.per_second)
        };
        let written = rate(view.rates.written, |partition| partition.rates.written);
        let consumed = rate(view.rates.consumed, |partition| partition.rates.consumed);
        let now = self.view.wall(self.now);
        let recently_unread = view.recently_unread_counts(&partitions, self.view.now);
        GroupReading { view, now, lag, is_described, is_complete, topics, written, consumed, recently_unread }
    }

    /// The lag of these partitions of `group`. Unless they `are_all` that belong in the sum, it is a lower bound.
    pub(super) fn lag<'a>(
        &self,
        group: &GroupView,
        partitions: impl IntoIterator<Item = &'a PartitionView, IntoIter: Clone>,
        are_all: bool,
    ) -> Lag {
        let partitions = partitions.into_iter();
        let without_commit = partitions.clone().filter(|row| group.awaits_reader_without_commit(row));
        let without_commit = without_commit.map(|row| UnreadRecords {
            records: row.unread_records_without_commit.into(),
            oldest_record_age: row.time_lag,
        });
        self.sum(partitions, without_commit, are_all)
    }

    fn sum<'a>(
        &self,
        partitions: impl IntoIterator<Item = &'a PartitionView>,
        without_commit: impl IntoIterator<Item = UnreadRecords>,
        are_all: bool,
    ) -> Lag {
        let mut totals = LagTotals::default();
        let (mut longest, mut is_timed, mut age) = (None, true, None);
        for partition in partitions {
            if !has_lag(partition) {
                totals.add(&partition.lag);
            } else if self.is_current(partition.end_at) {
                totals.add(&partition.lag);
                age = age.max(partition.end_at.map(|at| self.now.since(at)));
                longest = longest.max(partition.time_lag.at_least());
                is_timed &= partition.time_lag.known().is_some();
            } else {
                totals.add(&PartitionLag::Unknown);
            }
        }
        // A partition without a commit has no lag, but the records that have arrived there are just as unread.
        let mut records = totals.behind();
        for waiting in without_commit {
            *records.get_or_insert(0) += waiting.records;
            longest = longest.max(waiting.oldest_record_age.at_least());
            is_timed &= waiting.oldest_record_age.known().is_some();
        }
        let is_whole = are_all && !totals.at_least();
        Lag {
            records: Figure::new(records.map(|records| records as f64), is_whole),
            seconds: Figure::new(longest.map(|time| time.as_secs_f64()), is_whole && is_timed),
            age,
            unknown: totals.stale + totals.unknown + totals.no_leader,
            uncommitted: totals.no_commit + totals.not_initialised + totals.past_end,
        }
    }
}

impl GroupReading<'_> {
    /// Whether the group was read in full, and a commit shows its place wherever records wait. Without one, it may yet
    /// skip them, or start at older ones.
    pub(super) fn is_wholly_known(&self) -> bool {
        self.is_complete && self.view.severity_assessment().records_without_commit.is_none()
    }

    /// The dashboard's verdict, except that a group which is only known in part is never fine.
    pub(super) fn judgement(&self) -> (Severity, Verdict) {
        let (severity, verdict) = self.view.judgement.rank();
        if self.is_complete || severity <= Severity::Warn {
            (severity, verdict)
        } else {
            (Severity::Unknown, Verdict::Unknown)
        }
    }

    /// `None` while assignments change, or if one cannot be decoded.
    pub(super) fn idle_members(&self) -> Option<f64> {
        let is_settled = matches!(self.view.state, GroupState::Stable | GroupState::Empty);
        let is_known = self.view.knows_assignments();
        (self.is_described && is_settled && is_known).then_some(self.view.idle as f64)
    }
}

/// Whether a partition has a lag, and records wait or may arrive.
fn is_active(partition: &PartitionView) -> bool {
    let is_quiet = partition.rates.written.is_some_and(|rate| rate.per_second == 0.0);
    has_lag(partition) && !(partition.time_lag == TimeLag::None && is_quiet)
}

/// False for groups that only elect a leader, such as Kafka Connect's workers.
pub(super) fn tracks_offsets(group: &GroupView) -> bool {
    !matches!(group.kind, GroupKind::Other(_))
}

pub(super) fn has_lag(partition: &PartitionView) -> bool {
    partition.lag.readable().is_some() || matches!(partition.lag, PartitionLag::Backlog(_))
}

/// Whether the group's offsets were read for all partitions of the topics that are visible.
pub(super) fn has_whole_topics(group: &GroupView) -> bool {
    group.progress_read && group.hidden != Some(Hidden::Shares) && !lacks(group, &Missing::SomeCommits)
}

fn lacks(group: &GroupView, missing: &Missing) -> bool {
    group.problems.iter().any(|problem| problem.missing == *missing)
}
