//! `lagtop check`: one status for the selected groups.

mod limits;
mod outcome;

use std::cmp::Reverse;
use std::time::Duration;

use tokio::time::{Instant, timeout_at};

use super::reading::{GroupReading, Reading, has_lag, tracks_offsets};
use super::watcher::{SourceEnded, Watcher};
use crate::diagnosis::assessment::JudgedRow;
use crate::diagnosis::evidence::TimeLag;
use crate::diagnosis::evidence::limits::rule_book::Ownership;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{COMPLETE, DORMANT_AFTER};
use crate::diagnosis::verdict::{Distance, Reason, rules};
use crate::diagnosis::view::{GroupView, View};
use crate::model::figures::{and_more, duration, plural};
use crate::model::pattern::Pattern;
use crate::model::{At, GroupState, Problem};
pub(crate) use limits::{Limit, Measure};
pub(crate) use outcome::{Outcome, Status};

/// How long groups must stay ready before a gate opens. A rollout is stable for a moment between two members.
const GATE_HOLD: Duration = Duration::from_secs(5);
/// A partition whose commit moves counts as caught up within this time lag: two default commit intervals.
const CAUGHT_UP: Duration = Duration::from_secs(10);

#[derive(Debug, Default)]
pub(crate) struct Check {
    /// Each must match a group.
    pub patterns: Vec<Pattern>,
    /// Each must match a topic of those groups.
    pub topics: Vec<Pattern>,
    pub limits: Vec<Limit>,
    /// Whether groups must also be stable and caught up.
    pub is_gate: bool,
}

impl Check {
    /// Watches until the result is decided, or for `timeout`. `progress` sees each view.
    pub(crate) async fn watch(
        &self,
        watcher: &mut Watcher,
        timeout: Duration,
        progress: fn(&View),
    ) -> Result<Outcome, SourceEnded> {
        let deadline = Instant::now() + timeout;
        let mut ready_since = None;
        while Instant::now() < deadline
            && let Ok(advanced) = timeout_at(deadline, watcher.advance()).await
        {
            advanced?;
            let reading = watcher.reading();
            progress(&reading.view);
            let outcome = self.evaluate(&reading);
            ready_since = (outcome.status == Status::Ok).then(|| ready_since.unwrap_or(reading.now));
            let has_held = ready_since.is_some_and(|since| reading.now.since(since) >= GATE_HOLD);
            let is_refused = reading.connection_problem().is_some_and(|problem| problem.lasting);
            if has_held || is_refused || !(self.is_gate || outcome.is_pending) {
                return Ok(outcome);
            }
        }
        let mut outcome = self.evaluate(&watcher.reading());
        if self.is_gate && outcome.status != Status::Ok {
            outcome.text = format!("not ready after {}: {}", duration(timeout), outcome.text);
        }
        Ok(outcome)
    }

    pub(crate) fn evaluate(&self, reading: &Reading) -> Outcome {
        if let Some(cause) = reading.outage() {
            return Outcome::pending(Status::Unknown, cause);
        }
        let consumers = reading.view.groups.iter().filter(|group| tracks_offsets(group));
        let groups: Vec<_> = consumers.map(|group| reading.group(group)).collect();
        let judged: Vec<_> = groups.iter().map(|group| (self.judge(group, reading), group.view)).collect();
        let worst = judged.iter().min_by_key(|(outcome, group)| {
            (Reverse(outcome.status), group.is_dormant(), group.urgency(), Reverse(group.shown_lag()))
        });
        let count = |status: Status| judged.iter().filter(|(outcome, _)| outcome.status == status).count();
        let worst = worst.map(|(outcome, group)| {
            let share =
                format!("{} of {} {}", count(outcome.status), plural(groups.len(), "group"), outcome.status.name());
            let owner = group.ownership().map_or_default(Ownership::owner_and_runbook_suffix);
            Outcome::settled(outcome.status, format!("{}: {}{owner} ({share})", group.id, outcome.text))
        });
        let mut outcome = match (worst, self.selection_gap(reading)) {
            (Some(worst), gap) if gap.is_none() || worst.status == Status::Critical => worst,
            (_, gap) => Outcome::settled(
                Status::Unknown,
                gap.unwrap_or_else(|| "no visible consumer group matches the selection".to_owned()),
            ),
        };
        if let Some(group) = reading.vanished.first().filter(|_| outcome.status != Status::Critical) {
            let more = and_more(reading.vanished.len() - 1);
            let text = format!(
                "{group}{more}: vanished while critical: its offsets expired, it was deleted, or an ACL hides it"
            );
            outcome = Outcome::settled(Status::Critical, text);
        }
        // A critical group decides the status, and must not hide that another one is not watched.
        if outcome.status == Status::Critical
            && reading.has_all_groups()
            && let Some(unmatched) = self.unmatched_patterns(reading)
        {
            outcome.text = format!("{}; {unmatched}", outcome.text);
        }
        let dormant =
            judged.iter().filter(|(outcome, group)| outcome.status == Status::Ok && group.is_dormant()).count();
        if dormant > 0 {
            outcome.text = format!("{}; {} set aside", outcome.text, plural(dormant, "dormant group"));
        }
        if let found_stopped @ 2.. = judged.iter().filter(|(_, group)| group.is_found_stopped()).count() {
            outcome.text = format!("{}; {found_stopped} were found stopped", outcome.text);
        }
        if reading.was_state_lost {
            outcome.text.push_str("; the state file was lost, with its open incidents");
            // A gate asks only whether its groups are ready now.
            if !self.is_gate {
                outcome.status = outcome.status.max(Status::Unknown);
            }
        }
        if let Some(cause) = reading.view.shared_causes().first() {
            outcome.text = format!("shared cause: {cause}. {}", outcome.text);
        }
        let is_open = !reading.has_all_groups() || judged.iter().any(|(outcome, _)| outcome.is_pending);
        let is_decided = outcome.status == Status::Critical && !is_only_resumed(&judged);
        outcome.is_pending = !reading.view.progress.all_seen || (is_open && !is_decided);
        let counts = Status::ALL.map(|status| format!("groups_{}={};;;0", status.name(), count(status)));
        outcome.performance_data =
            self.limits.iter().map(|limit| limit.performance_data(&groups, reading)).chain(counts).collect();
        outcome
    }

    /// Why groups or topics that the user means may be missing.
    fn selection_gap(&self, reading: &Reading) -> Option<String> {
        if !reading.has_all_groups() {
            return Some("not all groups could be listed and read in time (see lagtop doctor)".to_owned());
        }
        // A misspelt topic leaves no group, and is the cause to name then.
        let has_readers_of_other_topics = !reading.readers_of_other_topics.is_empty();
        let (groups, topics) = (self.unmatched_patterns(reading), reading.topic_gap(&self.topics));
        if has_readers_of_other_topics { topics.or(groups) } else { groups.or(topics) }
    }

    fn unmatched_patterns(&self, reading: &Reading) -> Option<String> {
        let unmatched = reading.unmatched_groups(&self.patterns).map(Pattern::to_string);
        let unmatched = unmatched.reduce(|all, next| all + ", " + &next)?;
        let hint =
            reading.view.unmatched_group_patterns_problem().and_then(Problem::remedy).map(|hint| format!(" ({hint})"));
        let readers = if reading.readers_of_other_topics.is_empty() { "" } else { " that reads a selected topic" };
        Some(format!("no visible group{readers} matches {unmatched}{}", hint.unwrap_or_default()))
    }

    fn judge(&self, group: &GroupReading<'_>, reading: &Reading) -> Outcome {
        let mut worst = by_severity(group, reading.now);
        let unready = self.is_gate.then(|| why_not_ready(group.view)).flatten();
        let unready = unready.map(|text| Outcome::pending(Status::Warning, text));
        for other in self.limits.iter().filter_map(|limit| limit.judge(group, reading)).chain(unready) {
            let is_pending = worst.is_pending || other.is_pending;
            worst = Outcome { is_pending, ..if other.status > worst.status { other } else { worst } };
        }
        if self.is_gate && worst.status == Status::Warning {
            worst.status = Status::Critical;
        }
        worst
    }
}

/// Whether a group has the trouble that a state file reports, and this run has seen too little to confirm or to end it.
fn awaits_confirmation(group: &GroupView) -> bool {
    let is_carried = group.judgement.lead().is_some_and(|lead| matches!(lead.reason, Reason::Unresolved(_)));
    is_carried && group.judgement.completeness < 1.0 && group.time_lag.at_least() <= Some(group.thresholds.time_lag)
}

/// Whether there are critical groups, and all of them await confirmation.
fn is_only_resumed(judged: &[(Outcome, &GroupView)]) -> bool {
    let mut critical = judged.iter().filter(|(outcome, _)| outcome.status == Status::Critical).peekable();
    critical.peek().is_some() && critical.all(|(_, group)| awaits_confirmation(group))
}

fn by_severity(group: &GroupReading<'_>, now: At) -> Outcome {
    let (view, judgement) = (group.view, &group.view.judgement);
    let is_undecided = judgement.verdict == Verdict::Unknown || judgement.is_late_without_known_lag_trend();
    let status = match judgement.severity {
        Severity::Critical => Status::Critical,
        _ if !group.is_complete => Status::Unknown,
        Severity::Warn => Status::Warning,
        _ if is_undecided => Status::Unknown,
        _ => Status::Ok,
    };
    let text = if status == Status::Unknown && !is_undecided {
        let problem = view.problems.first().map(ToString::to_string);
        format!("incomplete data: {}", problem.as_deref().unwrap_or("its members or some offsets are not current"))
    } else {
        let lead = judgement.lead();
        let instead = view.excuse_to_show_in_summary();
        let partition = instead.map(|excuse| excuse.earliest_expiring_partition).or_else(|| lead?.partition);
        let partition = partition.and_then(|index| view.partitions.get(index));
        let place = partition.map(|partition| format!(" at {}-{}", partition.topic, partition.partition));
        let loss = view.describe_additional_data_loss().map_or_default(|loss| format!("{loss}; "));
        let reason = if instead.is_some() { None } else { lead.map(|lead| lead.reason.to_string()) };
        let reasons = reason.into_iter().chain(view.lateness_excuses().iter().map(ToString::to_string));
        let reason = reasons.reduce(|all, next| format!("{all}; {next}")).map(|reasons| format!(", {loss}{reasons}"));
        let lasting = view.incident().map(|incident| (now.since(incident.began), incident.or_earlier));
        let lasting = lasting.filter(|(time, _)| *time >= COMPLETE).map(|(time, or_longer)| {
            format!("; incident open for {}{}", if or_longer { "at least " } else { "" }, duration(time))
        });
        let hint = how_to_set_aside(view).map(|hint| format!("; {hint}"));
        let [place, reason, lasting, hint] = [place, reason, lasting, hint].map(Option::unwrap_or_default);
        format!("{}{place}{reason}{lasting}{hint}", judgement.verdict)
    };
    // Waiting does not bring what an ACL hides.
    Outcome {
        is_pending: (is_undecided || !group.is_complete || awaits_confirmation(view)) && view.hidden.is_none(),
        ..Outcome::settled(status, text)
    }
}

/// Only its owner can tell a retired group from a service that died long ago, or leftover offsets from a listener that
/// failed. Time ends neither trouble, so the line says what does.
fn how_to_set_aside(group: &GroupView) -> Option<&'static str> {
    if group.judgement.severity > Severity::Warn {
        return None;
    }
    if group.has_dormant_backlog() || (group.state == GroupState::Empty && group.last_commit_age >= DORMANT_AFTER) {
        return Some("if it is retired, set it aside with --exclude-group");
    }
    let lacks_subscriber = *group.judgement.lead()?.reason.rule_definition() == rules::NOT_SUBSCRIBED;
    lacks_subscriber
        .then_some("if the topic was dropped on purpose, set abandoned-after or delete the group's offsets in it")
}

fn why_not_ready(group: &GroupView) -> Option<String> {
    // Consumers that assign partitions themselves never make their group Stable.
    let is_standalone = group.simple && group.judgement.verdict == Verdict::Ok;
    if group.state != GroupState::Stable && !is_standalone {
        return Some(format!("the group is {}, not Stable", group.state.name()));
    }
    let behind = group.rows().find(|partition| has_lag(partition) && !is_caught_up(partition))?;
    Some(format!("{}-{} has not caught up", behind.topic, behind.partition))
}

/// An OK verdict is not enough: it allows a backlog of up to `--time-lag`.
fn is_caught_up(partition: &JudgedRow<'_>) -> bool {
    let has_no_backlog = partition.judgement.reasons.iter().any(|finding| {
        matches!(
            finding.reason,
            Reason::Unreadable(_) | Reason::Distance(Distance::CaughtUp | Distance::InFlight { .. })
        )
    });
    has_no_backlog
        || match partition.time_lag {
            TimeLag::None => true,
            TimeLag::Known { time, .. } => partition.signs.moves && time <= CAUGHT_UP,
            TimeLag::MoreThan(_) | TimeLag::Unknown => false,
        }
}
