//! The input of a remedy: a group's view and its surroundings, with the questions that remedies ask of them.

pub(super) mod absences;
pub(super) mod frameworks;
pub(super) mod speeds;

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use super::what_changed::{ClusterTroubles, Observation, Observed};
use super::{Disturbance, Found, Planner, Retention, Setting, longer_than};
use crate::assign::client::Client;
use crate::assign::{Assignor, Protocol};
use crate::evidence::Drain;
use crate::model::figures::count;
use crate::model::{At, FetchQuota, GroupKind, MemberLog, Name, Wall};
use crate::plan::{Options, PlanOption, SlowMember};
use crate::rank::Verdict;
use crate::rebalances::Change;
use crate::tuning::{COMPLETE, LONGEST_CYCLE, MAX_GAP_WITHIN_ROLLOUT};
use crate::verdict::rules::{self, Rule};
use crate::verdict::{Finding, Reason};
use crate::view;
use crate::view::{GroupView, MemberView, PartitionView};
use absences::Absence;
use frameworks::Framework;
use speeds::Speeds;

/// What advice depends on besides the group's view.
#[derive(Debug, Clone, Default)]
pub(crate) struct Surroundings {
    pub now: Wall,
    /// The same moment on the clock of the stream.
    pub at: At,
    pub drain_within: Duration,
    /// It may be a job or a sink: it has no limit of its own, and was not seen to commit on time.
    pub may_pause: bool,
    /// When it last suffered from something that leaves no trace in its view.
    pub disturbed: Option<(Wall, Disturbance)>,
    /// The partitions whose records cost their owner more than its others, and how fast it reads them.
    pub costly: Box<[(Name, i32, f64)]>,
    /// The ids of the members whose capacity is only roughly known, each with its upper bound.
    pub rough_capacities: Box<[(Name, f64)]>,
    /// A commit has been stuck since before its partition changed hands.
    pub was_stuck_before_handover: bool,
    /// The value for `--bootstrap-server`.
    pub bootstrap: Option<Name>,
    pub fetch_quotas: Arc<[FetchQuota]>,
    /// What went wrong with the cluster, also outside an incident.
    pub cluster: Arc<ClusterTroubles>,
    /// What its topics keep.
    pub retention: Box<[(Name, Retention)]>,
}

/// What becomes of a group's lag.
#[derive(Clone, Copy)]
pub(crate) struct Prospects<'a> {
    /// When the lag is gone under the current assignment.
    pub drain: Drain,
    /// The list as the rates give it.
    pub options: &'a Options,
    pub slow_member: Option<SlowMember>,
}

pub(crate) struct Case<'a> {
    group: &'a GroupView,
    pub(super) around: &'a Surroundings,
    pub(super) now: Wall,
    pub(super) client: Client,
    pub(super) predicted: Prospects<'a>,
    pub(super) planner: &'a dyn Planner,
    pub(super) framework: &'static Framework,
    /// Oldest first.
    pub(super) absences: Vec<Absence<'a>>,
    pub(super) speeds: Speeds,
    /// Every partition with a known lag was watched long enough for lags and rates to mean something.
    pub(super) is_watched: bool,
    /// Many causes ask for this, and the answer takes two passes over all partitions.
    pub(super) unsettled: OnceCell<Option<(Duration, Disturbance)>>,
}

impl Deref for Case<'_> {
    type Target = GroupView;

    fn deref(&self) -> &GroupView {
        self.group
    }
}

impl<'a> Case<'a> {
    pub(crate) fn new(
        group: &'a GroupView,
        around: &'a Surroundings,
        client: Client,
        predicted: Prospects<'a>,
        planner: &'a dyn Planner,
    ) -> Self {
        let (now, speeds) = (around.now, Speeds::default());
        let (framework, absences) = (frameworks::of(group), absences::of(group, client, now));
        let is_watched =
            group.partitions.iter().all(|row| row.lag.records().is_none() || row.judgement.completeness >= 1.0);
        let case = Self {
            group,
            around,
            now,
            client,
            predicted,
            planner,
            framework,
            absences,
            speeds,
            is_watched,
            unsettled: OnceCell::new(),
        };
        Self { speeds: Speeds::of(&case), ..case }
    }

    /// The recommended row, if it is another assignor or a plan.
    pub(super) fn recommended_switch(&self) -> Option<&'a PlanOption> {
        self.predicted.options.recommended().filter(|row| row.is_by_rate && row.change.reassignment().is_some())
    }

    /// The rule behind the verdict. Trouble that only stays because it is unresolved has the rule that its verdict is about.
    pub(super) fn reason(&self) -> Option<&'static Rule> {
        let verdict = self.judgement.verdict;
        let decides = |finding: &&Finding| finding.verdict == verdict && !matches!(finding.reason, Reason::Remark(_));
        let same = self.judgement.reasons.iter().filter(decides).map(|finding| finding.reason.declaration());
        let usual = match verdict {
            Verdict::Lagging => Some(&rules::BEHIND),
            Verdict::Stalled => Some(&rules::STUCK),
            _ => None,
        };
        let lead = self.judgement.lead().map(|lead| lead.reason.declaration());
        lead.into_iter().chain(same).chain(usual).find(|rule| **rule != rules::UNRESOLVED).or(lead)
    }

    /// The finding with this rule, and the partition that shows it most.
    pub(super) fn finding(&self, rule: &Rule) -> Option<(&Finding, &PartitionView)> {
        let finding = self.judgement.reasons.iter().find(|finding| finding.reason.declaration() == rule)?;
        Some((finding, self.partitions.get(finding.partition?)?))
    }

    /// The group's own assignor, if lagtop knows it.
    pub(super) fn assignor(&self) -> Option<Assignor> {
        let protocol = if self.kind == GroupKind::Classic { Protocol::Classic } else { Protocol::Consumer };
        Assignor::of_group(protocol, self.assignor.as_ref()?.raw()).filter(|_| self.kind.is_consumer())
    }

    /// What a member is called on screens.
    pub(super) fn label(&self, member: Option<usize>) -> Name {
        member.and_then(|member| self.members.get(member)).map_or_else(|| Name::new("its consumer"), MemberView::name)
    }

    fn shortest(&self, timeout: fn(&MemberLog) -> Option<i32>) -> Option<Duration> {
        let all = self.members.iter().filter_map(|member| timeout(member.log.as_ref()?)?.try_into().ok());
        all.min().map(Duration::from_millis)
    }

    pub(super) fn rebalance_timeout(&self) -> Option<Duration> {
        self.shortest(|log| log.rebalance_timeout_ms)
    }

    pub(super) fn session_timeout(&self) -> Option<Duration> {
        let configured = self.configs.iter().flatten().find(|(key, _)| key.raw().ends_with(".session.timeout.ms"));
        self.shortest(|log| log.session_timeout_ms)
            .or_else(|| configured?.1.raw().parse().ok().map(Duration::from_millis))
    }

    fn wall(&self, at: At) -> Wall {
        self.now.minus(self.around.at.since(at))
    }

    /// Whether a rebalance at this time may have been a cure. Most advice takes a restart to follow, which may end a
    /// little after the trouble does. An incident that began with rebalances is their own.
    pub(super) fn may_be_cure(&self, time: Wall) -> bool {
        self.incidents().iter().any(|incident| {
            incident.verdicts.first().is_some_and(|first| first.verdict != Verdict::Rebalancing)
                && self.wall(incident.began) <= time
                && incident.ended.is_none_or(|ended| time <= self.wall(ended).plus(MAX_GAP_WITHIN_ROLLOUT))
        })
    }

    /// Whether its open incident may have begun at least this long ago.
    pub(super) fn is_during_incident(&self, ago: Duration) -> bool {
        self.incident().is_none_or(|incident| incident.or_earlier || ago <= self.around.at.since(incident.began))
    }

    /// Whether it was fine under traffic until its lag rose. Then it does not wait on purpose.
    fn was_prompt(&self) -> bool {
        self.lag_rise.as_ref().zip(self.incident()).is_some_and(|(rise, incident)| {
            let was_reading = rise.before.is_some_and(|before| before.output > 0.0);
            was_reading && !incident.or_earlier && rise.began <= self.wall(incident.began)
        })
    }

    /// Whether the age of a partition's records is steady, and may be on purpose.
    pub(super) fn may_wait(&self, row: &PartitionView) -> bool {
        row.may_wait && !self.was_prompt()
    }

    /// Whether it has a backlog that is neither young nor the one that its consumer always has.
    pub(super) fn is_unusual(&self, row: &PartitionView) -> bool {
        row.has_backlog() && !self.may_wait(row) && row.age() > self.thresholds.time_lag / 2
    }

    /// The newest change of a kind that fits its trouble. A later one has had less time to be undone.
    pub(super) fn observed(&self, is_kind: fn(&Observed) -> bool) -> Option<&Observation> {
        self.what_changed()?.list.iter().rfind(|observation| observation.fits && is_kind(&observation.what))
    }

    pub(super) fn more_input(&self) -> Option<&Observation> {
        self.observed(|what| matches!(what, Observed::Burst { .. } | Observed::InputRose { .. }))
    }

    /// The change in which it lost the members that it now lacks.
    pub(super) fn loss_of_members(&self) -> Option<&Observation> {
        self.observed(|what| matches!(what, Observed::Members { .. }))
    }

    /// Whether a shared cause is only inferred. Then its own finding is still told, but without a step that changes anything.
    pub(super) fn has_guessed_cause(&self) -> bool {
        self.shared_cause().is_some_and(|cause| cause.is_inferred())
    }

    /// The indexes of the members that own a partition of which this holds.
    pub(super) fn owners(&self, holds: impl Fn(&PartitionView) -> bool) -> BTreeSet<usize> {
        self.partitions.iter().filter(|row| holds(row)).filter_map(|row| row.owner).collect()
    }

    /// A member's partition, if no other of its own has records. Offsets then cannot tell a fault of the member from one
    /// of those records, so nothing points to a restart.
    pub(super) fn sole_partition(&self, member: usize) -> Option<&PartitionView> {
        let is_idle = |row: &PartitionView| row.input() == Some(0.0) && row.lag.records() == Some(0);
        let mut busy = self.partitions.iter().filter(|row| row.owner == Some(member) && !is_idle(row));
        busy.next().filter(|_| busy.next().is_none())
    }

    pub(super) fn is_behind(&self) -> bool {
        matches!(self.judgement.verdict, Verdict::Lagging | Verdict::CatchingUp)
    }

    pub(super) fn has_stopped(&self) -> bool {
        matches!(self.judgement.verdict, Verdict::Stopped | Verdict::Stalled)
    }

    /// Whether its lag was growing well before a change. The start of a rise is only known to within some commits.
    pub(super) fn grew_before(&self, change: &Change) -> bool {
        self.lag_rise.as_ref().is_some_and(|rise| rise.began.plus(COMPLETE) < change.began)
    }

    /// The changes during the open incident, the newest first.
    pub(super) fn tried(&self) -> impl Iterator<Item = &Change> {
        self.changes.iter().rev().take_while(|change| change.is_in_open_incident)
    }

    /// The last change during the open incident that added members.
    pub(super) fn scale_out(&self) -> Option<&Change> {
        self.tried().find(|change| change.members.1 > change.members.0)
    }

    /// The members before a change and those with partitions after it, if they are more. Idle ones show nothing.
    pub(super) fn owners_added(&self, change: &Change) -> Option<(usize, usize)> {
        let (from, to) = (change.members.0, change.members.1.min(self.owners(|_| true).len()));
        (from < to).then_some((from, to))
    }

    /// Whether members were just added, and no commits show yet what they read. All capacities are from before.
    pub(super) fn has_unmeasured_scale_out(&self) -> bool {
        let is_unmeasured = |it: &Change| self.owners_added(it).is_some() && it.after.is_none();
        let last = self.changes.last().filter(|it| self.now.since(it.ended) < LONGEST_CYCLE);
        last.is_some_and(is_unmeasured) || self.scale_out().is_some_and(is_unmeasured)
    }

    /// A member by its name, with its host unless the name says it.
    pub(super) fn located(&self, member: usize) -> String {
        let label = self.label(Some(member));
        match self.host(member).filter(|host| !label.raw().contains(host.raw())) {
            Some(host) => format!("{label} on {host}"),
            None => label.to_string(),
        }
    }

    pub(super) fn host(&self, member: usize) -> Option<Name> {
        view::host(&self.members.get(member)?.host)
    }

    /// The fetch quota that its members have, or may have.
    pub(super) fn quota(&self) -> String {
        self.known_quota().unwrap_or_else(|| "a fetch quota".to_owned())
    }

    /// Adds that a quota which is known to apply may be the cause.
    pub(super) fn unless_throttled(&self, found: Found) -> Found {
        self.known_quota().into_iter().fold(found, |found, quota| found.adding(&format!("Or {quota} holds it back.")))
    }

    /// Adds what a restart costs with Java's KIP-848 client, whose auto-commit may cover the batch in hand.
    pub(super) fn before_restart(&self, found: Found) -> Found {
        if self.kind != GroupKind::Consumer || !matches!(self.client, Client::Java | Client::Unknown) {
            return found;
        }
        found.adding(
            "Java's auto-commit may be a batch ahead, so killing the member can skip records. If it is only slow, lower \
             max.poll.records instead.",
        )
    }

    fn known_quota(&self) -> Option<String> {
        let (fetch_quotas, identities) = (&self.around.fetch_quotas, &self.members);
        let own =
            fetch_quotas.iter().find(|it| identities.iter().any(|who| it.client_id.as_ref() == Some(&who.client_id)));
        own.or_else(|| fetch_quotas.iter().find(|it| it.client_id.is_none())).map(|quota| {
            let whose = quota.client_id.as_ref().map_or_else(|| "the default".to_owned(), |id| format!("{id}'s"));
            format!("{whose} fetch quota of {}B/s", count(quota.bytes_per_second))
        })
    }

    /// Adds the lines of lagtop's configuration that accept records of this age.
    pub(super) fn accepting(&self, found: Found, age: Duration) -> Found {
        let limit = humantime::format_duration(longer_than(age)).to_string();
        let pattern = inert_toml_string(&globset::escape(&self.id.safe().replace('\\', "\\\\")));
        let lines = format!("[[thresholds.group]]\nmatch = {pattern}\ntime-lag = \"{limit}\"");
        Found { configuration: Some(lines), ..found }.setting(Setting::at_least("time-lag", &limit))
    }

    /// Adds how to accept a stop that may be by design. `what` is the kind of consumer that stops like this.
    pub(super) fn unless_by_design(&self, found: Found, what: &str) -> Found {
        let age = self
            .partitions
            .iter()
            .map(PartitionView::age)
            .max()
            .filter(|_| self.around.may_pause && !self.was_prompt());
        age.filter(|age| *age > self.thresholds.time_lag).into_iter().fold(found, |found, age| {
            self.accepting(
                found.adding(&format!("If it is a {what}, set its time-lag in [[thresholds.group]].")),
                2 * age,
            )
        })
    }

    /// The command that lists the quotas of clients.
    pub(super) fn quota_command(&self) -> Option<String> {
        self.command("kafka-configs.sh", &["--describe", "--entity-type", "clients"])
    }

    /// Where to find out what its consumers do.
    pub(super) fn log(&self, usual: &str) -> String {
        self.framework.status(&self.id).unwrap_or_else(|| usual.to_owned())
    }

    /// A command line for one of Apache's tools, quoted for a POSIX shell. `None` without a broker's address, and if a
    /// name has characters that cannot be printed as they are.
    pub(super) fn command(&self, tool: &str, arguments: &[&str]) -> Option<String> {
        command_line(&[&[tool, "--bootstrap-server", self.around.bootstrap.as_ref()?.raw()], arguments].concat())
    }

    /// A `kafka-consumer-groups.sh` command for this group.
    pub(super) fn group_command(&self, arguments: &[&str]) -> Option<String> {
        let arguments = [&["--group", self.id.raw()], arguments].concat();
        self.command("kafka-consumer-groups.sh", &arguments).filter(|_| self.kind.is_consumer())
    }
}

impl PartitionView {
    /// Whether this rule applies to it.
    pub(super) fn has(&self, rule: &Rule) -> bool {
        self.judgement.reasons.iter().any(|finding| finding.reason.declaration() == rule)
    }

    /// The partition as people write it, such as `payments-3`.
    pub(crate) fn name(&self) -> String {
        format!("{}-{}", self.topic, self.partition)
    }

    /// Whether more waits than is in flight between two commits.
    pub(super) fn has_backlog(&self) -> bool {
        self.signs.owner_trend.is_some()
    }

    /// The age of its oldest record, at least.
    pub(super) fn age(&self) -> Duration {
        self.time_lag.at_least().unwrap_or_default()
    }

    /// Records per second.
    pub(super) fn input(&self) -> Option<f64> {
        Some(self.rates.written?.per_second)
    }

    pub(super) fn output(&self) -> Option<f64> {
        Some(self.rates.consumed?.per_second)
    }
}

/// A TOML string that runs nothing if it is pasted into a shell by mistake. Only five characters act within a shell's
/// double quotes, and TOML has escapes for them that a shell leaves alone.
fn inert_toml_string(text: &str) -> String {
    let escaped = text.chars().map(|character| match character {
        '$' | '`' | '!' | '"' | '\\' => format!("\\u{:04X}", u32::from(character)),
        other => other.to_string(),
    });
    format!("\"{}\"", escaped.collect::<String>())
}

/// `None` if a word has characters that cannot be printed as they are.
fn command_line(words: &[&str]) -> Option<String> {
    shlex::try_join(words.iter().copied()).ok().filter(|line| crate::model::name::safe(line) == *line)
}

/// The command that prints a group's lag-balanced plan as consumer settings.
pub(crate) fn plan_command(bootstrap: Option<&Name>, group: &Name, more_members: usize) -> Option<String> {
    let (group, more) = (group.raw(), format!("+{more_members}"));
    let mut words = vec!["lagtop", "plan"];
    words.extend(bootstrap.into_iter().flat_map(|address| ["-b", address.raw()]));
    words.extend(["-g", group]);
    words.extend(["--members", &more].into_iter().filter(|_| more_members > 0));
    command_line(&[&words[..], &["--format", "properties"]].concat())
}
