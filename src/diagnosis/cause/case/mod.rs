//! The input of a remedy: a group's view and its surroundings, with the questions that remedies ask of them.

pub(super) mod absences;
pub(super) mod expected_delay;
pub(super) mod measuring;
pub(super) mod speed;

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use super::attempts::{Attempt, Timeout};
use super::commands::{GroupCommands, GroupTool, KafkaTools, Location, shell_quoted_command};
use super::lag_rise::RiseCause;
use super::setting::timeout_with_margin;
use super::symptoms::Symptoms;
use super::what_changed::{ClusterTroubles, TimelineEvent, TimelineEventKind};
use super::{Disturbance, Found, Planner, Setting};
use crate::assign::client::Client;
use crate::assign::program::Program;
use crate::assign::{Assignor, Protocol};
use crate::diagnosis::cause::ExplainedGroup;
use crate::diagnosis::evidence::Retention;
use crate::diagnosis::evidence::limits::rule_book::CommandConfig;
use crate::diagnosis::evidence::logs::LogStartTrend;
use crate::diagnosis::evidence::{Drain, PartitionView, Reset, StartPosition};
use crate::diagnosis::forecast::MemberView;
use crate::diagnosis::plan::{Options, PlanOption, SlowMember};
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::rebalances::MemberIdentity;
use crate::diagnosis::rebalances::{Change, RhythmKind};
use crate::diagnosis::tuning::{COMPLETE, MAX_ASSUMED_COMMIT_INTERVAL, MAX_GAP_WITHIN_ROLLOUT};
use crate::diagnosis::verdict::rules::{self, Rule};
use crate::diagnosis::verdict::{Finding, Reason};
use crate::model::figures::count;
use crate::model::{At, FetchQuota, GroupKind, Name, Wall};
use absences::Absence;
use speed::MemberSpeeds;

/// The inputs of a group's advice that are not part of the group's view.
#[derive(Debug, Clone, Default)]
pub(crate) struct AdviceContext {
    pub now: Wall,
    /// The current time on lagtop's monotonic clock. The field `now` holds the same moment as wall-clock time.
    pub monotonic_now: At,
    pub target_drain_time: Duration,
    /// The group may be a batch job or a sink that pauses by design: the user has set no `time-lag` threshold for it,
    /// and lagtop has not seen it commit on time.
    pub may_pause_by_design: bool,
    /// When the group was last blocked by an open transaction or by a fault shared with other groups, and which of the
    /// two it was. The group's view keeps no trace of these once they end.
    pub last_disturbance: Option<(Wall, Disturbance)>,
    /// The partitions whose records take longer to process than those of their owner's other partitions, as (topic,
    /// partition, records consumed per second).
    pub slow_partition_consume_rates: Box<[(Name, i32, f64)]>,
    /// A commit was already stuck before its partition moved to the current owner.
    pub was_stuck_before_owner_changed: bool,
    /// The value of `--bootstrap-server` in suggested commands.
    pub bootstrap_address: Option<Name>,
    /// The properties file in suggested commands; `None` if the cluster needs no TLS and no login.
    pub command_config: Option<CommandConfig>,
    pub fetch_quotas: Arc<[FetchQuota]>,
    /// The broker failures and outages of the last hour, whether or not the group had an incident.
    pub cluster_troubles: Arc<ClusterTroubles>,
    /// The retention limits of each topic that the group reads.
    pub retention_by_topic: Box<[(Name, Retention)]>,
    /// Whether each topic goes on deleting records. Empty unless the group has lost some.
    pub log_start_trends: Box<[(Name, LogStartTrend)]>,
    /// Whether the group's program goes on at the log start by default, if it has no valid commit.
    pub starts_at_oldest_by_default: bool,
    /// The symptoms of a cause that was named within the last minute.
    pub held_symptoms: Option<Arc<Symptoms>>,
}

/// The forecasts for a group's lag, under the current assignment and under each possible change, such as more members.
#[derive(Clone, Copy)]
pub(crate) struct LagForecast<'a> {
    /// How long the lag takes to drain under the current assignment.
    pub drain_time: Drain,
    /// The changes that could clear the lag, such as more members or another assignor, simulated from the rates alone.
    pub plan_options: &'a Options,
    pub slow_member: Option<SlowMember>,
}

/// Everything that lagtop may inspect about one group to choose its advice. It dereferences to the group's view.
pub(crate) struct Case<'a> {
    group: &'a ExplainedGroup,
    pub(super) context: &'a AdviceContext,
    pub(super) now: Wall,
    pub(super) program: &'static Program,
    pub(super) forecast: LagForecast<'a>,
    pub(super) planner: &'a dyn Planner,
    /// The members that left and came back in the last hour, oldest first.
    pub(super) member_absences: Vec<Absence<'a>>,
    pub(super) member_speeds: MemberSpeeds,
    /// lagtop has watched every partition with a known lag for long enough to trust its lag and rates.
    pub(super) is_watched_long_enough: bool,
    /// The late members are measured, or lagtop has watched for long enough to do without that.
    pub(super) are_speeds_known: bool,
    /// Caches the latest event, such as a rebalance, that still makes the group's rates unreliable, and how long ago it
    /// was. Finding it takes two passes over all partitions.
    pub(super) pending_disturbance: OnceCell<Option<(Duration, Disturbance)>>,
}

impl Deref for Case<'_> {
    type Target = ExplainedGroup;

    fn deref(&self) -> &ExplainedGroup {
        self.group
    }
}

impl<'a> Case<'a> {
    pub(crate) fn new(
        group: &'a ExplainedGroup,
        context: &'a AdviceContext,
        program: &'static Program,
        forecast: LagForecast<'a>,
        planner: &'a dyn Planner,
    ) -> Self {
        let (now, speeds) = (context.now, MemberSpeeds::default());
        let absences = absences::member_absences_in_last_hour(group, program.library, now);
        let is_watched_long_enough =
            group.rows().all(|partition| partition.lag.records().is_none() || partition.judgement.completeness >= 1.0);
        let case = Self {
            group,
            context,
            now,
            program,
            forecast,
            planner,
            member_absences: absences,
            member_speeds: speeds,
            is_watched_long_enough,
            are_speeds_known: group.are_late_members_measured()
                || (is_watched_long_enough && group.awaited_commit().is_none()),
            pending_disturbance: OnceCell::new(),
        };
        Self { member_speeds: MemberSpeeds::measure(&case), ..case }
    }

    /// The recommended way to clear the lag, if it reassigns partitions with another assignor or with lagtop's own
    /// plan.
    pub(super) fn recommended_reassignment_option(&self) -> Option<&'a PlanOption> {
        self.forecast
            .plan_options
            .marked()
            .filter(|option| option.is_based_on_rates && option.change.question_for_assignor_switch().is_some())
    }

    /// The health rule that decided the group's verdict. The catch-all rule `unresolved` is returned only if no rule
    /// for the underlying trouble is known.
    pub(super) fn rule_behind_verdict(&self) -> Option<&'static Rule> {
        let verdict = self.judgement.verdict;
        let decides = |finding: &&Finding| finding.verdict == verdict && !matches!(finding.reason, Reason::Remark(_));
        let same = self.judgement.reasons.iter().filter(decides).map(|finding| finding.reason.rule_definition());
        let usual = match verdict {
            Verdict::Lagging => Some(&rules::BEHIND),
            Verdict::Stalled => Some(&rules::STUCK),
            _ => None,
        };
        let lead = self.judgement.lead().map(|lead| lead.reason.rule_definition());
        lead.into_iter().chain(same).chain(usual).find(|rule| **rule != rules::UNRESOLVED).or(lead)
    }

    /// The health rule that the advice must address. `None` for a group that is neither behind nor in trouble.
    pub(super) fn rule_to_answer(&self) -> Option<&'static Rule> {
        let needs_answer = self.judgement.severity <= Severity::Warn || self.judgement.verdict == Verdict::CatchingUp;
        if needs_answer { self.rule_behind_verdict() } else { None }
    }

    /// What the health rule `rule` found in this group, and the partition that is worst affected. `None` if the rule
    /// found nothing in any partition.
    pub(super) fn finding_and_worst_partition(&self, rule: &Rule) -> Option<(&Finding, &PartitionView)> {
        let finding = self.judgement.reasons.iter().find(|finding| finding.reason.rule_definition() == rule)?;
        Some((finding, self.partitions.get(finding.partition?)?))
    }

    /// The group's own assignor, if lagtop knows it.
    pub(super) fn assignor(&self) -> Option<Assignor> {
        let protocol = if self.kind == GroupKind::Classic { Protocol::Classic } else { Protocol::Consumer };
        if !self.kind.is_consumer() {
            return None;
        }
        Assignor::of_group(protocol, self.assignor.as_ref()?.raw())
    }

    /// The display name of the member with this index, or "its consumer" if there is no such member.
    pub(super) fn member_name(&self, member: Option<usize>) -> Name {
        member.and_then(|member| self.members.get(member)).map_or_else(|| Name::new("its consumer"), MemberView::name)
    }

    pub(super) fn rebalance_timeout(&self) -> Option<Duration> {
        self.timeout(Timeout::PollInterval)
    }

    pub(super) fn session_timeout(&self) -> Option<Duration> {
        self.timeout(Timeout::Session)
    }

    fn to_wall_time(&self, at: At) -> Wall {
        self.now.minus(self.context.monotonic_now.since(at))
    }

    /// Whether a rebalance at `time` may have been an attempt to fix an incident. Following advice usually takes a
    /// restart, which may end shortly after the incident. Incidents that began with rebalances do not count.
    pub(super) fn may_be_fix_attempt_at(&self, time: Wall) -> bool {
        self.incidents().iter().any(|incident| {
            incident.verdicts.first().is_some_and(|first| first.verdict != Verdict::Rebalancing)
                && self.to_wall_time(incident.began) <= time
                && incident.ended.is_none_or(|ended| time <= self.to_wall_time(ended).plus(MAX_GAP_WITHIN_ROLLOUT))
        })
    }

    /// Whether the group's open incident may already have begun at an earlier moment. `ago` is how far that moment lies
    /// in the past. Also true if no incident is open.
    pub(super) fn was_in_incident_time_ago(&self, ago: Duration) -> bool {
        self.incident()
            .is_none_or(|incident| incident.or_earlier || ago <= self.context.monotonic_now.since(incident.began))
    }

    /// Whether the group has an open incident that is older than the duration `ago`.
    pub(super) fn is_incident_older_than(&self, ago: Duration) -> bool {
        self.incident().is_some_and(|incident| ago < self.context.monotonic_now.since(incident.began))
    }

    /// Whether the group kept up with its traffic until its lag rose. Such a group does not delay records on purpose.
    fn kept_up_before_lag_rose(&self) -> bool {
        self.lag_rise.as_ref().zip(self.incident()).is_some_and(|(rise, incident)| {
            let was_reading = rise.rates_before.is_some_and(|before| before.consume_rate > 0.0);
            was_reading && !incident.or_earlier && rise.began <= self.to_wall_time(incident.latest_spell_began())
        })
    }

    /// Whether the consumer may be delaying this partition's records on purpose, because their age is steady.
    pub(super) fn may_delay_on_purpose(&self, row: &PartitionView) -> bool {
        row.may_delay_records_on_purpose && !self.kept_up_before_lag_rose()
    }

    /// Whether the partition has a backlog that is older than half of the `--time-lag` threshold. A steady delay that
    /// the consumer may intend does not count.
    pub(super) fn has_unusual_backlog(&self, row: &PartitionView) -> bool {
        self.has_old_backlog(row) && !self.may_delay_on_purpose(row)
    }

    /// The newest event in the incident's timeline that could explain the group's trouble, among those that the
    /// predicate `is_kind` accepts.
    pub(super) fn latest_possible_cause_event(
        &self,
        is_kind: fn(&TimelineEventKind) -> bool,
    ) -> Option<&TimelineEvent> {
        self.incident_timeline()?
            .events
            .iter()
            .rfind(|observation| observation.could_explain_trouble && is_kind(&observation.kind))
    }

    pub(super) fn produce_rate_rise_event(&self) -> Option<&TimelineEvent> {
        self.latest_possible_cause_event(|what| {
            matches!(what, TimelineEventKind::Burst { .. } | TimelineEventKind::InputRose { .. })
        })
    }

    /// The observed event in which the group lost members that have not come back.
    pub(super) fn member_loss_event(&self) -> Option<&TimelineEvent> {
        self.latest_possible_cause_event(|what| matches!(what, TimelineEventKind::Members { .. }))
    }

    /// Whether the group seems to share a fault with other groups, but only because they failed together. lagtop then
    /// still reports the group's own symptoms, but advises no restart or offset reset.
    pub(super) fn has_inferred_shared_cause(&self) -> bool {
        self.shared_cause().is_some_and(|cause| cause.is_inferred())
    }

    /// The member's only partition with traffic, if it has exactly one. Offsets then cannot distinguish a faulty member
    /// from a bad record, so lagtop should not advise a restart.
    pub(super) fn sole_active_partition_of_member(&self, member: usize) -> Option<&PartitionView> {
        let is_idle =
            |partition: &PartitionView| partition.produce_rate() == Some(0.0) && partition.lag.records() == Some(0);
        let mut busy =
            self.partitions.iter().filter(|partition| partition.owner == Some(member) && !is_idle(partition));
        let first = busy.next()?;
        if busy.next().is_some() { None } else { Some(first) }
    }

    /// Whether one burst, which is over, made most of the backlog.
    pub(super) fn has_burst_ended(&self) -> bool {
        self.lag_rise.as_ref().is_some_and(|rise| rise.cause == RiseCause::Burst)
    }

    pub(super) fn has_stopped(&self) -> bool {
        matches!(self.judgement.verdict, Verdict::Stopped | Verdict::Stalled)
    }

    /// Whether the group's lag began to grow well before `change`. The margin is needed because the start of a rise is
    /// only known to within a few commits.
    pub(super) fn lag_grew_before(&self, change: &Change) -> bool {
        self.lag_rise.as_ref().is_some_and(|rise| rise.began.plus(COMPLETE) < change.began)
    }

    /// The scale-outs, restarts and deployments among the attempts of the open incident, newest first.
    pub(super) fn attempted_changes(&self) -> impl Iterator<Item = &Change> {
        self.attempts().iter().rev().filter_map(Attempt::change).take_while(|change| change.is_in_open_incident)
    }

    /// The group's last change, if it falls in the open incident. It may be a loss of members, which is no attempt.
    pub(super) fn last_change_during_incident(&self) -> Option<&Change> {
        self.changes.last().filter(|change| change.is_in_open_incident)
    }

    /// Whether the members that keep leaving are all one client, beside others that stay.
    pub(super) fn does_one_client_keep_failing(&self) -> bool {
        let Some(RhythmKind::Loop { who, others: 0, .. }) = self.rebalances.rhythm().map(|rhythm| &rhythm.kind) else {
            return false;
        };
        let is_namesake = |member: &&MemberView| member.client_id == who.client_id && member.host == who.host;
        // Its successor may be waiting for the session of a dead one to end.
        self.members.iter().filter(is_namesake).count() <= 2 && !self.members.iter().all(|member| is_namesake(&member))
    }

    /// Whether the group is in trouble and not catching up.
    pub(super) fn is_still_in_trouble(&self) -> bool {
        let judgement = &self.judgement;
        judgement.severity == Severity::Critical
            || (judgement.severity == Severity::Warn && judgement.verdict != Verdict::CatchingUp)
    }

    /// The last change during the open incident that added members.
    pub(super) fn last_scale_out(&self) -> Option<&Change> {
        self.attempted_changes().find(|change| change.members.1 > change.members.0)
    }

    /// Whether members were added so recently that no commits show their throughput yet.
    pub(super) fn is_scale_out_effect_unmeasured(&self) -> bool {
        let is_unmeasured =
            |change: &Change| self.owner_counts_if_increased(change).is_some() && change.after.is_none();
        let last = self.changes.last().filter(|change| self.now.since(change.ended) < MAX_ASSUMED_COMMIT_INTERVAL);
        last.is_some_and(is_unmeasured) || self.last_scale_out().is_some_and(is_unmeasured)
    }

    /// The member's display name and host, such as `worker-1 on 10.0.0.7`. The host is left out if the name contains
    /// it.
    pub(super) fn member_name_with_host(&self, member: usize) -> String {
        let label = self.member_name(Some(member));
        match self.member_host(member).filter(|host| !label.raw().contains(host.raw())) {
            Some(host) => format!("{label} on {host}"),
            None => label.to_string(),
        }
    }

    /// Where the member runs. That is unknown behind a gateway.
    pub(super) fn member_host(&self, member: usize) -> Option<Name> {
        MemberIdentity::from(self.members.get(member)?).own_host()
    }

    /// A phrase for the fetch quota that applies to the members, or just "a fetch quota" if none is known.
    pub(super) fn describe_fetch_quota(&self) -> String {
        self.describe_known_fetch_quota().unwrap_or_else(|| "a fetch quota".to_owned())
    }

    /// Adds a sentence that names a fetch quota as another possible cause, if a quota is known to apply.
    pub(super) fn with_quota_hint(&self, found: Found) -> Found {
        self.describe_known_fetch_quota()
            .into_iter()
            .fold(found, |found, quota| found.with_appended_sentence(&format!("Or {quota} holds it back.")))
    }

    /// Adds a warning that killing a member can skip records, because Java's KIP-848 client may auto-commit a batch
    /// that it has not processed yet.
    pub(super) fn with_restart_data_loss_warning(&self, found: Found) -> Found {
        if self.kind != GroupKind::Consumer || !matches!(self.program.library, Client::Java | Client::Unknown) {
            return found;
        }
        found.with_appended_sentence(
            "Java's auto-commit may be a batch ahead, so killing the member can skip records. If it is only slow, \
             lower \
             max.poll.records instead.",
        )
    }

    fn describe_known_fetch_quota(&self) -> Option<String> {
        let (fetch_quotas, identities) = (&self.context.fetch_quotas, &self.members);
        let own = fetch_quotas
            .iter()
            .find(|quota| identities.iter().any(|who| quota.client_id.as_ref() == Some(&who.client_id)));
        own.or_else(|| fetch_quotas.iter().find(|quota| quota.client_id.is_none())).map(|quota| {
            let whose = quota.client_id.as_ref().map_or_else(|| "the default".to_owned(), |id| format!("{id}'s"));
            format!("{whose} fetch quota of {}B/s", count(quota.bytes_per_second))
        })
    }

    /// Adds suggested lines for lagtop's configuration file to the advice. They raise the group's `time-lag` threshold
    /// above `age`, the record age that should be accepted.
    pub(super) fn with_time_lag_threshold(&self, found: Found, age: Duration) -> Found {
        let limit = humantime::format_duration(timeout_with_margin(age)).to_string();
        let pattern = shell_safe_toml_string(&globset::escape(&self.id.safe().replace('\\', "\\\\")));
        let lines = format!("[[thresholds.group]]\nmatch = {pattern}\ntime-lag = \"{limit}\"");
        Found { suggested_config_lines: Some(lines), ..found }
            .with_setting(Setting::with_minimum_value("time-lag", &limit))
    }

    /// Adds a hint to raise the `time-lag` threshold, if the group may pause by design. `what` names the kind of
    /// consumer that does so, such as "sink" or "job".
    pub(super) fn with_intended_pause_hint(&self, found: Found, what: &str) -> Found {
        if !self.context.may_pause_by_design || self.kept_up_before_lag_rose() {
            return found;
        }
        let age = self.partitions.iter().map(PartitionView::least_record_age).max();
        age.filter(|age| *age > self.thresholds.time_lag).into_iter().fold(found, |found, age| {
            self.with_time_lag_threshold(
                found.with_appended_sentence(&format!("If it is a {what}, set its time-lag in [[thresholds.group]].")),
                2 * age,
            )
        })
    }

    /// The command that lists the quotas of users and client ids.
    pub(super) fn list_quotas_command(&self) -> Option<String> {
        self.kafka_tools()?.list_quotas()
    }

    /// A phrase that tells the user where to check on the consumers: the program's status page if it has one, or else
    /// the fallback phrase `usual`.
    pub(super) fn where_to_check_status_or(&self, usual: &str) -> String {
        self.program.where_to_check_status(&self.id).unwrap_or_else(|| usual.to_owned())
    }

    /// `None` if no broker address is known.
    pub(super) fn kafka_tools(&self) -> Option<KafkaTools<'a>> {
        let context = self.context;
        Some(KafkaTools { bootstrap: context.bootstrap_address.as_ref()?, config: context.command_config.as_ref() })
    }

    /// The `auto.offset.reset` that the user gave for this group.
    pub(super) fn given_offset_reset(&self) -> Option<Reset> {
        if let StartPosition::Given(reset) = self.start_position { Some(reset) } else { None }
    }

    /// Whether the group goes on at the log start without a valid commit: by the user's word, or else by default.
    pub(super) fn resumes_at_oldest(&self) -> bool {
        self.given_offset_reset().map_or(self.context.starts_at_oldest_by_default, |reset| reset == Reset::Earliest)
    }

    /// Whether the group's program may keep its position elsewhere, as a Flink job does in its checkpoints. Such programs
    /// commit without joining the group. So does a plain client that assigns itself, which only the user can tell.
    pub(super) fn may_ignore_its_commits(&self) -> bool {
        (self.commits_without_members() || (self.members.is_empty() && self.simple))
            && self.consumers.configured_program.is_none_or(|program| program.keeps_own_position)
    }

    /// Whether its consumers assign themselves their partitions, so that lagtop cannot count them.
    pub(super) fn commits_without_members(&self) -> bool {
        self.members.is_empty() && self.partitions.iter().any(|row| row.signs.alone)
    }

    /// `None` if no broker address is known, or if no tool changes this kind of group.
    pub(super) fn group_commands(&self) -> Option<GroupCommands<'_>> {
        Some(GroupCommands { tools: self.kafka_tools()?, tool: GroupTool::of(&self.kind)?, group: &self.id })
    }

    /// The tool that a sentence names for this group. Most groups of an unknown kind are consumer groups.
    pub(super) fn likely_group_tool(&self) -> GroupTool {
        GroupTool::of(&self.kind).unwrap_or(GroupTool::Consumer)
    }
}

impl ExplainedGroup {
    /// The indexes of the members that own at least one partition for which the predicate is true.
    pub(super) fn owners_of_matching_partitions(&self, predicate: impl Fn(&PartitionView) -> bool) -> BTreeSet<usize> {
        self.partitions.iter().filter(|row| predicate(row)).filter_map(|partition| partition.owner).collect()
    }

    /// The number of members before `change` and the number that own partitions after it, if the second is larger. Idle
    /// members do not count, because they add no throughput.
    pub(super) fn owner_counts_if_increased(&self, change: &Change) -> Option<(usize, usize)> {
        let (from, to) = (change.members.0, change.members.1.min(self.owners_of_matching_partitions(|_| true).len()));
        (from < to).then_some((from, to))
    }

    /// Whether a partition has a finding for the health rule.
    pub(super) fn has_finding(&self, row: &PartitionView, rule: &Rule) -> bool {
        self.judgement_of(row).reasons.iter().any(|finding| finding.reason.rule_definition() == rule)
    }
}

impl PartitionView {
    pub(super) fn at(&self, offset: i64) -> Location<'_> {
        Location { topic: &self.topic, partition: self.partition, offset }
    }

    /// Whether the partition has more unread records than are normally in flight between two commits.
    pub(super) fn has_backlog(&self) -> bool {
        self.signs.owner_trend.is_some()
    }

    /// The age of the partition's oldest unread record, unless only a bound is known. Every partition that lagtop could
    /// not date has the same bound, so only this shows that ages are alike, or that one is young.
    pub(super) fn known_record_age(&self) -> Option<Duration> {
        self.time_lag.known()
    }

    /// A lower bound on that age, which can only show that the record is old. Zero if the age is unknown.
    pub(super) fn least_record_age(&self) -> Duration {
        self.time_lag.at_least().unwrap_or_default()
    }

    /// The records per second that producers write to the partition.
    pub(super) fn produce_rate(&self) -> Option<f64> {
        Some(self.rates.written?.per_second)
    }

    /// The records per second that the group reads from the partition.
    pub(super) fn consume_rate(&self) -> Option<f64> {
        Some(self.rates.consumed?.per_second)
    }
}

/// Quotes the text as a TOML string that is harmless if it is pasted into a shell by mistake. The five characters that
/// a shell interprets within double quotes become Unicode escapes.
fn shell_safe_toml_string(text: &str) -> String {
    let escaped = text.chars().map(|character| match character {
        '$' | '`' | '!' | '"' | '\\' => format!("\\u{:04X}", u32::from(character)),
        other => other.to_string(),
    });
    format!("\"{}\"", escaped.collect::<String>())
}

/// The `lagtop plan` command that prints, as consumer settings, an assignment that balances the group's lag.
/// `more_members` is how many members the plan adds.
pub(crate) fn lagtop_plan_command(bootstrap: Option<&Name>, group: &Name, more_members: usize) -> Option<String> {
    let (group, more) = (group.raw(), format!("+{more_members}"));
    let mut words = vec!["lagtop", "plan"];
    words.extend(bootstrap.into_iter().flat_map(|address| ["-b", address.raw()]));
    words.extend(["-g", group]);
    if more_members > 0 {
        words.extend(["--members", &more]);
    }
    shell_quoted_command(&[&words[..], &["--format", "properties"]].concat())
}
