//! What remedies know besides the [`Situation`]: the client, the members' current settings, and the names that a
//! command needs.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::ops::{Deref, RangeInclusive};
use std::sync::Arc;
use std::time::Duration;

use super::absences::Absence;
use super::diagnosis::{Account, Cause};
use super::frameworks::Framework;
use super::{Found, Partition, Setting, Situation, longer_than};
use crate::assign::client::Client;
use crate::health::changes::Change;
use crate::health::lag_rise::LagRise;
use crate::health::rebalances::MemberIdentity;
use crate::health::shared_cause::SharedCause;
use crate::health::tuning::{LEAST_PATIENCE, LONG_REBALANCE, LONGEST_CYCLE};
use crate::health::verdict::{Distance, rules};
use crate::health::what_changed::{BrokerTrouble, Observation, Observed, WhatChanged};
use crate::health::{Drain, Reason, Verdict};
use crate::model::figures::count;
use crate::model::{FetchQuota, Name, TopicSet, Wall};
use crate::monitor::assessment::Assessment;

/// Without a context, advice has neutral words and no commands.
#[derive(Debug, Clone, Default)]
pub(crate) struct Context {
    pub group: Name,
    /// The value for `--bootstrap-server`.
    pub bootstrap: Option<Name>,
    pub client: Client,
    /// In the order of [`Situation::members`].
    pub identities: Vec<MemberIdentity>,
    /// The shortest timeouts of the current members, where known.
    pub rebalance_timeout: Option<Duration>,
    pub session_timeout: Option<Duration>,
    /// The client may not assign as [`Situation::plan`] predicts.
    pub plan_is_approximate: bool,
    /// How many more members that plan needs.
    pub plan_adds: usize,
    /// The best change that needs no Java class, with its effect.
    pub without_java: Option<String>,
    /// The option that only adds members: their number in all, and its drain time.
    pub scaled: Option<(usize, Drain)>,
    pub slow_member: Option<SlowMember>,
    /// The drain time if the slow member stopped.
    pub drain_without_slow: Drain,
    /// In the order of [`Situation::members`].
    pub subscriptions: Vec<Option<TopicSet>>,
    /// The highest input that each has kept up with, in the same order.
    pub kept_up_with: Vec<Option<f64>>,
    /// In the order of [`Situation::partitions`].
    pub backlogs: Vec<Backlog>,
    /// The value of `--time-lag`.
    pub time_lag: Duration,
    /// It may be a job or a sink: it has no limit of its own, and was not seen to commit on time.
    pub may_pause: bool,
    /// The index of a partition whose commit is still the one that the incident proved to be stuck.
    pub stuck: Option<usize>,
    pub shared_cause: Option<Arc<SharedCause>>,
    pub what_changed: Arc<WhatChanged>,
    pub assessment: Assessment,
    /// The brokers that were lost or slow in the last hour, also outside an incident.
    pub brokers: Arc<Vec<BrokerTrouble>>,
    /// When it was in trouble for another reason than its rebalances.
    pub backlog_incidents: Vec<RangeInclusive<Wall>>,
    /// Oldest first.
    pub changes: Vec<Change>,
    pub lag_rise: Option<LagRise>,
    pub fetch_quotas: Arc<[FetchQuota]>,
    /// The drain time of the present members under the lag-balanced plan, whether or not they can follow it.
    pub balanced_drain: Drain,
}

/// The unread records of a partition.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Backlog {
    /// More waits than is in flight between two commits.
    pub exists: bool,
    /// The age of the oldest, at least.
    pub age: Duration,
    /// That age is steady, and may be on purpose.
    pub may_wait: bool,
    /// How long its commit has stood still, also while it waits for its turn.
    pub silent: Duration,
    /// How long its commit has stood still, unless it waits for its turn.
    pub stalled_for: Duration,
    /// How many new owners it has had since its commit last moved.
    pub new_owners: u8,
    /// The lowest throughput of its owner during this backlog, and of the owner before, in records per second.
    pub slowest: Option<f32>,
    pub slowest_before: Option<f32>,
    /// How fast its owner reads its records, if they cost more than that owner's others.
    pub costly_speed: Option<f64>,
}

impl Backlog {
    /// Whether it is neither young nor the one that a consumer always has.
    pub(super) fn is_unusual(&self, time_lag: Duration) -> bool {
        self.exists && !self.may_wait && self.age > time_lag / 2
    }
}

/// A member that is much slower than those that read the same topics. Rates are records per second.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub(crate) struct SlowMember {
    /// Its index among the members.
    pub member: usize,
    pub capacity: f64,
    /// The median peer's capacity if `peer_measured`, or else a lower bound of it.
    pub peer_rate: f64,
    pub peer_measured: bool,
    /// How many other members are slow, too.
    pub also_slow: usize,
    /// Whether all normal peers can handle their input.
    pub peers_keep_up: bool,
}

/// The input of a remedy.
pub(super) struct Case<'a> {
    pub situation: &'a Situation<'a>,
    pub context: &'a Context,
    pub framework: &'static Framework,
    /// Oldest first.
    pub absences: Vec<Absence<'a>>,
    pub cause: OnceCell<Option<Cause>>,
}

impl<'a> Deref for Case<'a> {
    type Target = Situation<'a>;

    fn deref(&self) -> &Self::Target {
        self.situation
    }
}

impl Case<'_> {
    /// The observed change that explains its trouble.
    pub(super) fn explanation(&self) -> Option<&Observation> {
        self.context.what_changed.explanation()
    }

    /// The change in which it lost the members that it now lacks.
    pub(super) fn loss_of_members(&self) -> Option<&Change> {
        match &self.explanation()?.what {
            Observed::Members { change, .. } => Some(change),
            _ => None,
        }
    }

    /// Whether a shared cause is only inferred. Then its own finding is still told, but without a step that changes anything.
    pub(super) fn has_guessed_cause(&self) -> bool {
        self.context.shared_cause.as_ref().is_some_and(|cause| cause.is_inferred())
    }

    /// Why the group is too slow.
    pub(super) fn cause(&self) -> Option<Cause> {
        *self.cause.get_or_init(|| Account::of(self).cause())
    }

    /// The partitions with their backlogs.
    pub(super) fn backlogs(&self) -> impl Iterator<Item = (&super::Partition<'_>, &Backlog)> + Clone {
        self.partitions.iter().zip(&self.context.backlogs)
    }

    /// The indexes of the members that own a partition of which this holds.
    pub(super) fn owners(&self, holds: impl Fn(&super::Partition<'_>, &Backlog) -> bool) -> BTreeSet<usize> {
        self.backlogs()
            .filter(|(partition, backlog)| holds(partition, backlog))
            .filter_map(|(it, _)| it.owner)
            .collect()
    }

    /// The indexes of the members with a backlog that is not young, and not the one that they always have.
    pub(super) fn falling_behind(&self) -> BTreeSet<usize> {
        self.owners(|_, backlog| backlog.is_unusual(self.context.time_lag))
    }

    /// The member that has all assigned partitions.
    pub(super) fn only_owner(&self) -> Option<usize> {
        let owners = self.owners(|_, _| true);
        owners.first().copied().filter(|_| owners.len() == 1)
    }

    pub(super) fn is_behind(&self) -> bool {
        matches!(self.judgement.verdict, Verdict::Lagging | Verdict::CatchingUp)
    }

    /// Whether the reason for its verdict says that it falls further behind.
    pub(super) fn is_growing(&self) -> bool {
        matches!(
            self.judgement.lead().map(|lead| lead.reason),
            Some(Reason::Distance(Distance::Behind { growing: true, .. } | Distance::BehindBy { growing: true, .. }))
        )
    }

    /// The worst partition whose owner is silent, unless that owner is too new to have committed.
    pub(super) fn silent_partition(&self) -> Option<&Partition<'_>> {
        let (_, partition) = self.finding(&rules::SILENT)?;
        let is_handed_over = self.backlogs().any(|(it, backlog)| std::ptr::eq(it, partition) && backlog.new_owners > 0);
        let recent = self.rebalances.list.first().filter(|it| self.now.since(it.ended) < LEAST_PATIENCE);
        // Nobody reads during a long rebalance, so all members begin with a new batch after it.
        let starts_anew = recent.is_some_and(|it| is_handed_over || it.ended.since(it.began) > LONG_REBALANCE);
        (!starts_anew).then_some(partition)
    }

    /// The changes during the open incident, the newest first.
    pub(super) fn tried(&self) -> impl Iterator<Item = &Change> {
        self.context.changes.iter().rev().take_while(|change| change.is_in_open_incident)
    }

    /// The last change during the open incident that added members.
    pub(super) fn scale_out(&self) -> Option<&Change> {
        self.tried().find(|change| change.members.1 > change.members.0)
    }

    /// The members before a change and those with partitions after it, if they are more. Idle ones show nothing.
    pub(super) fn owners_added(&self, change: &Change) -> Option<(usize, usize)> {
        let (from, to) = (change.members.0, change.members.1.min(self.owners(|_, _| true).len()));
        (from < to).then_some((from, to))
    }

    /// Whether members were just added, and no commits show yet what they read. All capacities are from before.
    pub(super) fn has_unmeasured_scale_out(&self) -> bool {
        let is_unmeasured = |it: &Change| self.owners_added(it).is_some() && it.after.is_none();
        let last = self.context.changes.last().filter(|it| self.now.since(it.ended) < LONGEST_CYCLE);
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
        crate::monitor::symptoms::host(&self.context.identities.get(member)?.host)
    }

    /// The fetch quota that its members have, or may have.
    pub(super) fn quota(&self) -> String {
        self.known_quota().unwrap_or_else(|| "a fetch quota".to_owned())
    }

    /// Adds that a quota which is known to apply may be the cause.
    pub(super) fn unless_throttled(&self, found: Found) -> Found {
        self.known_quota().into_iter().fold(found, |found, quota| found.adding(&format!("Or {quota} holds it back.")))
    }

    fn known_quota(&self) -> Option<String> {
        let Context { fetch_quotas, identities, .. } = self.context;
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
        let pattern = inert_toml_string(&globset::escape(&self.context.group.safe().replace('\\', "\\\\")));
        let lines = format!("[[thresholds.group]]\nmatch = {pattern}\ntime-lag = \"{limit}\"");
        Found { configuration: Some(lines), ..found }.setting(Setting::at_least("time-lag", &limit))
    }

    /// Adds how to accept a stop that may be by design. `what` is the kind of consumer that stops like this.
    pub(super) fn unless_by_design(&self, found: Found, what: &str) -> Found {
        let age = self.backlogs().map(|(_, backlog)| backlog.age).max().filter(|_| self.context.may_pause);
        age.filter(|age| *age > self.context.time_lag).into_iter().fold(found, |found, age| {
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
        self.framework.status(&self.context.group).unwrap_or_else(|| usual.to_owned())
    }

    /// A command line for one of Apache's tools, quoted for a POSIX shell. `None` without a broker's address, and if a
    /// name has characters that cannot be printed as they are.
    pub(super) fn command(&self, tool: &str, arguments: &[&str]) -> Option<String> {
        command_line(&[&[tool, "--bootstrap-server", self.context.bootstrap.as_ref()?.raw()], arguments].concat())
    }

    /// A `kafka-consumer-groups.sh` command for this group.
    pub(super) fn group_command(&self, arguments: &[&str]) -> Option<String> {
        let arguments = [&["--group", self.context.group.raw()], arguments].concat();
        self.command("kafka-consumer-groups.sh", &arguments).filter(|_| self.kind.is_consumer())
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
