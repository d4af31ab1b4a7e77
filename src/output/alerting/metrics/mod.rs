//! A reading in the text format of Prometheus. docs/reference/metrics.md lists every metric.

mod family;
mod groups;
mod kafka_exporter;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use prometheus_client::collector::Collector;
use prometheus_client::encoding::{DescriptorEncoder, prometheus_text};
use prometheus_client::registry::Registry;

use super::counters::{CAUSES, Counters, GroupCounts};
use super::reading::{GroupReading, Reading};
use super::suggestions::{self, Suggestions};
use crate::diagnosis::evidence::SkipCause;
use crate::diagnosis::evidence::limits::rule_book::Ownership;
use crate::diagnosis::rank::Severity;
use crate::metadata::has_hash;
use crate::model::Name;
use crate::model::pattern::Pattern;
use crate::session::playback::RecordingState;
use family::{Families, LabelValue};
pub(crate) use kafka_exporter::Topics;

/// Series beyond the default ones.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) struct Extras {
    pub partitions: bool,
    pub members: bool,
    pub kafka_exporter: Option<Topics>,
}

impl Extras {
    pub(crate) fn has_all_topics(self) -> bool {
        self.kafka_exporter == Some(Topics::All)
    }
}

/// Everything that one scrape shows.
#[derive(Debug)]
pub(super) struct Scrape {
    pub reading: Reading,
    /// Whether each pattern of `--topic` matches.
    pub has_all_topics: bool,
    /// The patterns of `--group`.
    pub group_patterns: Vec<Pattern>,
    pub counts: BTreeMap<Name, GroupCounts>,
    pub suggestions: Suggestions,
    /// `None` if there is no exporter that counts them.
    pub collector_restarts: Option<u64>,
    /// `None` without a state file.
    pub is_state_saved: Option<bool>,
    /// `None` without a recording.
    pub recording: Option<RecordingState>,
    pub extras: Extras,
}

/// The metrics of a single view.
pub(crate) fn render_once(
    reading: Reading,
    extras: Extras,
    group_patterns: Vec<Pattern>,
) -> Result<String, fmt::Error> {
    let mut counters = Counters::default();
    counters.observe(&reading.view);
    let (counts, suggestions) = (counters.groups, Suggestions::of_all(&reading.view));
    Scrape {
        reading,
        has_all_topics: true,
        group_patterns,
        counts,
        suggestions,
        collector_restarts: None,
        is_state_saved: None,
        recording: None,
        extras,
    }
    .render()
}

impl Scrape {
    pub(super) fn render(self) -> Result<String, fmt::Error> {
        let (mut registry, mut text) = (Registry::default(), String::new());
        registry.register_collector(Box::new(self));
        prometheus_text::encode(&mut text, &registry)?;
        Ok(text)
    }

    fn write_health(&self, out: &mut Families<'_>, is_up: bool, groups: &[GroupReading<'_>]) -> fmt::Result {
        let (reading, view) = (&self.reading, &self.reading.view);
        let labels = [("bootstrap", (&view.cluster.name).into()), ("version", env!("CARGO_PKG_VERSION").into())];
        out.gauge("lagtop_info", "The bootstrap servers, and the version of lagtop.", [(labels, Some(1.0))])?;
        let id = view.cluster.id.iter().map(|id| ([("cluster_id", id.into())], Some(1.0)));
        out.gauge("lagtop_cluster_info", "The id of the cluster.", id)?;
        out.scalar("lagtop_up", "Whether the cluster is being read.", Some(is_up.into()))?;
        let incomplete = view.groups.len() - groups.iter().filter(|group| group.is_wholly_known()).count();
        // Alerts take this for a fault of lagtop's access, which records without a commit are not.
        let has_read_all = groups.iter().all(|group| group.is_complete);
        // A pattern such as `batch-*` may match nothing for days. If that counted, it would hide every real gap.
        let selects_nothing = view.groups.is_empty()
            && (view.unmatched_group_patterns_problem().is_some() || !reading.readers_of_other_topics.is_empty());
        let is_complete = is_up && reading.has_all_groups() && self.has_all_topics && !selects_nothing && has_read_all;
        out.scalar(
            "lagtop_complete",
            "Whether lagtop could read everything about all the groups that it watches.",
            Some(is_complete.into()),
        )?;
        out.scalar(
            "lagtop_groups",
            "Selected groups.",
            (is_up && reading.has_all_groups())
                .then_some(groups.len().saturating_sub(reading.hidden_group_count) as f64),
        )?;
        out.scalar(
            "lagtop_incomplete_groups",
            "Groups with unknown or stale figures.",
            view.listing.map(|_| incomplete as f64),
        )?;
        let age = reading.observed_at().map(|at| reading.now.since(at).as_secs_f64());
        out.scalar("lagtop_data_age_seconds", "Time since the cluster last answered.", age)?;
        let poll = is_up.then_some(view.progress.took_ms as f64 / 1000.0);
        out.scalar("lagtop_poll_duration_seconds", "Duration of the last poll.", poll)?;
        out.scalar(
            "lagtop_problems",
            "Number of lagtop's problems, such as missing ACLs and slow brokers. lagtop doctor lists them.",
            Some(view.problems.len() as f64),
        )?;
        let is_saved = self.is_state_saved.map(f64::from);
        out.scalar("lagtop_state_saved", "Whether the last write of the state file succeeded.", is_saved)?;
        let was_lost = is_saved.and(Some(reading.was_state_lost.into()));
        out.scalar("lagtop_state_lost", "1 for a day after lagtop failed to read its state file.", was_lost)?;
        let is_recorded = self.recording.as_ref().map(|recording| recording.is_written.into());
        let path = self.recording.iter().map(|recording| ([("path", (&recording.path).into())], Some(1.0)));
        out.gauge("lagtop_recording_info", "The file of the recording.", path)?;
        let reach = self
            .recording
            .as_ref()
            .and_then(|recording| Some(view.wall(reading.now)?.since(recording.beginning?).as_secs_f64()));
        out.scalar(
            "lagtop_recording_reach_seconds",
            "How far back the recording reaches, including its rotated file.",
            reach,
        )?;
        out.scalar("lagtop_recording_written", "Whether the last write of the recording succeeded.", is_recorded)?;
        let vanished = reading.vanished.iter().map(|group| ([("group", group.into())], Some(1.0)));
        out.gauge("lagtop_group_vanished", "1 for a day after a critical group was deleted.", vanished)?;
        let restarts = self.collector_restarts.map(|restarts| ([], restarts));
        out.counter("lagtop_collector_restarts", "Restarts of lagtop's child process that polls the cluster.", restarts)
    }

    fn write_unmatched_patterns(&self, out: &mut Families<'_>, is_up: bool) -> fmt::Result {
        // A group that is missing from an incomplete list may well exist.
        let patterns: &[Pattern] = if is_up && self.reading.has_all_groups() { &self.group_patterns } else { &[] };
        // `*` says what no pattern at all says. A pattern may be given twice, and Prometheus refuses a series that is.
        let unmatched = self.reading.unmatched_groups(patterns).map(Pattern::text).filter(|text| *text != "*");
        let unmatched: BTreeSet<Name> = unmatched.map(Name::new).collect();
        let series = unmatched.iter().map(|pattern| ([("pattern", pattern.into())], Some(1.0)));
        out.gauge("lagtop_pattern_unmatched", "1 for each pattern of --group that matches no group.", series)
    }

    fn write_causes(&self, out: &mut Families<'_>, is_up: bool, groups: &[GroupReading<'_>]) -> fmt::Result {
        let causes = if is_up { self.reading.view.shared_causes() } else { Vec::new() };
        // Two offsets of one partition have the same labels, and Prometheus refuses a series that comes twice.
        let mut shared: BTreeMap<(&str, String), usize> = BTreeMap::new();
        for cause in &causes {
            let subject = Some(cause.culprit_name()).filter(|it| !it.is_empty()).map_or_default(|it| it.to_string());
            *shared.entry((cause.kind_name(), subject)).or_default() += cause.affected_group_count;
        }
        let shared = shared.into_iter().map(|((cause, subject), groups)| {
            ([("cause", cause.into()), ("subject", LabelValue::Text(subject.into()))], Some(groups as f64))
        });
        out.gauge(
            "lagtop_shared_cause_groups",
            "Number of groups that a shared cause affects. The subject is the broker, host or topic at fault.",
            shared,
        )?;
        let troubled = groups.iter().map(|group| group.view).filter(|it| it.judgement.severity <= Severity::Warn);
        let explained = troubled.map(|group| {
            let (rule, shared) = suggestions::causes(group);
            let remedy = self.suggestions.of(group).and_then(|it| it.remedy);
            let [rule, remedy, shared] = [rule, remedy, shared].map(|it| it.unwrap_or("").into());
            ([("group", (&group.id).into()), ("rule", rule), ("remedy", remedy), ("shared_cause", shared)], Some(1.0))
        });
        let worded = groups.iter().filter_map(|GroupReading { view, .. }| {
            let cause = self.suggestions.of(view)?.cause.as_ref()?;
            let subject = LabelValue::Text(cause.subject.as_str().into());
            Some(([("group", (&view.id).into()), ("cause", cause.words.into()), ("subject", subject)], Some(1.0)))
        });
        out.gauge(
            "lagtop_group_diagnosis_info",
            "Why a group is critical, in words. The subject is the broker, partition or member at fault.",
            worded,
        )?;
        let help =
            "The rule behind a group's warning or critical severity. The label remedy is set for critical groups.";
        out.gauge("lagtop_group_cause_info", help, explained)
    }

    fn write_counters(&self, out: &mut Families<'_>) -> fmt::Result {
        let none = GroupCounts::default();
        let groups = self.reading.view.groups.iter().filter(|group| group.described_at.is_some());
        let groups = groups.map(|group| (group, self.counts.get(&group.id).unwrap_or(&none)));
        let rebalances = groups.clone().flat_map(|(group, counts)| {
            CAUSES.map(|cause| {
                (
                    [("group", (&group.id).into()), ("cause", cause.into())],
                    counts.rebalances.get(cause).copied().unwrap_or(0),
                )
            })
        });
        out.counter(
            "lagtop_group_rebalances",
            "Rebalances that lagtop saw. A rebalance with several causes counts only once.",
            rebalances,
        )?;
        let skipped = groups.clone().flat_map(|(group, counts)| {
            SkipCause::ALL.map(|cause| {
                let records = counts.skipped_records.get(&cause).copied().unwrap_or(0);
                ([("group", (&group.id).into()), ("cause", cause.name().into())], records)
            })
        });
        out.counter("lagtop_group_skipped_records", "Records that the group skipped, by cause.", skipped)?;
        let hashed = groups.filter(|(group, _)| has_hash(&group.kind) == Some(true));
        let changes = hashed.map(|(group, counts)| ([("group", (&group.id).into())], counts.metadata_changes));
        out.counter(
            "lagtop_group_hash_changes",
            "Changes to the partitions or racks of the group's topics, which change its topic hash (KIP-1101).",
            changes,
        )
    }
}

impl Collector for Scrape {
    fn encode(&self, encoder: DescriptorEncoder<'_>) -> fmt::Result {
        let (out, reading) = (&mut Families(encoder), &self.reading);
        let is_up = reading.outage().is_none();
        let groups: Vec<_> = reading.view.groups.iter().filter(|_| is_up).map(|group| reading.group(group)).collect();
        self.write_health(out, is_up, &groups)?;
        self.write_unmatched_patterns(out, is_up)?;
        self.write_causes(out, is_up, &groups)?;
        self.write_counters(out)?;
        groups::write(out, reading, &groups)?;
        let gains = groups.iter().filter(|group| group.is_complete).map(|GroupReading { view, .. }| {
            ([("group", (&view.id).into())], self.suggestions.of(view).and_then(|it| Some(it.gain? as f64)))
        });
        out.gauge(
            "lagtop_group_plan_gain_records",
            "How much less lag the worst member would have under lagtop's plan.",
            gains,
        )?;
        let needed = groups.iter().filter(|group| group.is_complete).map(|GroupReading { view, .. }| {
            ([("group", (&view.id).into())], self.suggestions.of(view).and_then(|it| Some(it.members_needed? as f64)))
        });
        out.gauge(
            "lagtop_group_members_needed",
            "Number of members that would clear the lag within --drain-within.",
            needed,
        )?;
        let headrooms = groups.iter().filter(|group| group.is_complete);
        out.gauge(
            "lagtop_group_headroom_ratio",
            "The multiple of its present input that a group that keeps up can take.",
            headrooms.map(|GroupReading { view, .. }| {
                ([("group", (&view.id).into())], view.headroom().map(|headroom| headroom.factor))
            }),
        )?;
        // An alert must keep its route while the cluster cannot be read.
        let owners = reading.view.groups.iter().filter_map(|group| {
            let Ownership { owner, runbook } = group.ownership()?;
            let [owner, runbook] = [owner, runbook].map(|it| it.as_ref().map_or("".into(), LabelValue::from));
            Some(([("group", (&group.id).into()), ("owner", owner), ("runbook", runbook)], Some(1.0)))
        });
        out.gauge("lagtop_group_owner_info", "The owner and the runbook from the configuration file.", owners)?;
        if self.extras.partitions {
            groups::write_partitions(out, reading, &groups)?;
        }
        if self.extras.members {
            groups::write_members(out, reading, &groups)?;
        }
        if let Some(topics) = self.extras.kafka_exporter.filter(|_| is_up) {
            kafka_exporter::write(out, reading, &groups, topics)?;
        }
        Ok(())
    }
}
