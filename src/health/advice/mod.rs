//! What would help a group, with the figures that this follows from. docs/advice.md lists every remedy.
//!
//! [`REMEDIES`] is the table. Each of the other files has one family of remedies: when they are given, and what they
//! say. To add a remedy, write its function in the file of its family, a row in the table, and a row in docs/advice.md.

mod absences;
mod assignment;
mod context;
mod departures;
mod members;
mod offsets;
mod partitions;
mod situation;
#[cfg(test)]
mod tests;

use std::time::Duration;

use crate::assign::client::Client;
use crate::model::{Name, millis};

use context::Case;
pub(crate) use context::{Context, SlowMember};
pub use situation::{Limit, Member, Needed, Partition, Plan, Planner, Retention, Situation};

/// A kind of advice.
#[derive(Debug)]
pub struct Remedy {
    /// The name in JSON and in docs/advice.md.
    pub name: &'static str,
    /// The KIP or the page of Kafka's documentation that says so.
    pub source: &'static str,
    evidence: Evidence,
    find: fn(&Case<'_>) -> Option<Found>,
}

/// What a remedy follows from, which decides how long the group must have been watched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Evidence {
    /// Members, assignments, or past rebalances. One look is enough.
    Facts,
    /// Lags or rates. They mean little until every partition was watched for [`super::verdict::COMPLETE`].
    Rates,
}

const fn remedy(
    name: &'static str,
    evidence: Evidence,
    source: &'static str,
    find: fn(&Case<'_>) -> Option<Found>,
) -> Remedy {
    Remedy { name, source, evidence, find }
}

const CONSUMER_CONFIGS: &str = "Kafka documentation, Consumer Configs";

/// The share of a member's capacity that advice plans with. The rest is headroom for error and for more input.
pub(crate) const USABLE_CAPACITY: f64 = 0.85;

/// Remedies that assume that members work at full speed.
const CAPACITY: &[&str] = &["slow_member", "hot_partition", "skewed_lag", "more_members"];
/// Remedies that make departures cheaper, and do not end them.
const CHURN: &[&str] = &["session_timeout", "restarts", "eager_protocol"];

/// Every remedy: first what loses records, then causes before their symptoms. A remedy can silence later ones.
pub const REMEDIES: &[Remedy] = &[
    remedy("no_leader", Evidence::Facts, "Kafka documentation, Unclean leader election", partitions::no_leader),
    remedy("retention", Evidence::Rates, "Kafka documentation, Topic Configs", partitions::retention),
    remedy("slow_poll", Evidence::Facts, "KIP-62", departures::slow_poll),
    remedy("stuck_record", Evidence::Facts, "Kafka documentation, Managing Consumer Groups", offsets::stuck_record),
    remedy("past_end", Evidence::Facts, CONSUMER_CONFIGS, offsets::past_end),
    remedy("open_transaction", Evidence::Facts, "KIP-664", partitions::open_transaction),
    remedy("slow_member", Evidence::Rates, "Kafka documentation, Consumer Groups", members::slow_member),
    remedy("hot_partition", Evidence::Rates, "Kafka documentation, Consumer Groups", partitions::hot_partition),
    remedy("skewed_lag", Evidence::Rates, "KAFKA-5337", assignment::skewed_lag),
    remedy("more_members", Evidence::Rates, "Kafka documentation, Consumer Groups", members::more_members),
    remedy("session_timeout", Evidence::Facts, "KIP-345", departures::session_timeout),
    remedy("restarts", Evidence::Facts, "KIP-345", departures::restarts),
    remedy("eager_protocol", Evidence::Facts, "KIP-429", assignment::eager_protocol),
    remedy("small_topics", Evidence::Facts, "Kafka documentation, RangeAssignor", assignment::small_topics),
    remedy("surplus_members", Evidence::Facts, "Kafka documentation, Consumer Groups", members::surplus_members),
    remedy("commits_nothing", Evidence::Rates, CONSUMER_CONFIGS, offsets::commits_nothing),
    remedy("first_commit", Evidence::Rates, CONSUMER_CONFIGS, offsets::first_commit),
    remedy("not_subscribed", Evidence::Rates, "KIP-496", offsets::not_subscribed),
];

/// Settings that no API and no record shows. Advice names them, and never claims to know their value.
pub const UNSEEN: [&str; 3] = ["auto.offset.reset", "enable.auto.commit", "max.poll.records"];

/// Advice for one group.
#[derive(Debug, Clone, PartialEq)]
pub struct Advice {
    /// [`Remedy::name`].
    pub remedy: &'static str,
    /// [`Remedy::source`].
    pub source: &'static str,
    pub found: Found,
}

/// What a remedy found: a sentence or two, and the figures and settings in it.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Found {
    text: String,
    /// The cause and the action apart, for the summary of a group.
    brief: Option<(String, String)>,
    /// The names in the text. A screen may shorten them.
    names: Vec<Name>,
    pub figures: Vec<(&'static str, Figure)>,
    pub settings: Vec<Setting>,
    command: Option<String>,
    /// The later remedies that this one makes pointless.
    silences: Vec<&'static str>,
    /// It does not explain what is wrong now, so it comes last.
    secondary: bool,
}

/// A figure in JSON. Durations are milliseconds, and their names end in `_ms`.
#[derive(Debug, Clone, PartialEq)]
pub enum Figure {
    Count(u128),
    /// Records per second, or a share of 1.
    Rate(f64),
    Name(Name),
}

/// A setting that would help.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Setting {
    /// The name in the group's client library if that is known, or else Kafka's.
    pub name: &'static str,
    /// The value that follows from the figures; `None` if they only show the direction.
    pub value: Option<String>,
    /// Whether a larger value helps, too.
    pub at_least: bool,
    /// The current value, if a record or an API shows it.
    pub now: Option<String>,
}

/// The advice for a group whose client is not known, the root cause first.
pub fn advise(situation: &Situation<'_>) -> Vec<Advice> {
    advise_in(situation, &Context::default())
}

/// The advice for a group, the root cause first.
pub(crate) fn advise_in(situation: &Situation<'_>, context: &Context) -> Vec<Advice> {
    let case = Case { situation, context, absences: absences::of(situation, context.client) };
    let watched = situation.is_watched();
    let mut given: Vec<Advice> = Vec::new();
    for remedy in REMEDIES.iter().filter(|remedy| watched || remedy.evidence == Evidence::Facts) {
        if !given.iter().any(|advice| advice.found.silences.contains(&remedy.name)) {
            given.extend((remedy.find)(&case).map(|found| Advice {
                remedy: remedy.name,
                source: remedy.source,
                found,
            }));
        }
    }
    given.sort_by_key(|advice| advice.found.secondary);
    given
}

impl Advice {
    /// A command of Apache's tools that carries the advice out, quoted for a POSIX shell. lagtop never runs it.
    pub fn command(&self) -> Option<&str> {
        self.found.command.as_deref()
    }

    /// Whether it names a cause that no change of members or assignor cures.
    pub(crate) fn rules_out_scaling(&self) -> bool {
        self.remedy != "slow_member" && self.found.silences.contains(&"more_members")
    }

    /// The advice in a sentence or two.
    pub fn text(&self) -> &str {
        &self.found.text
    }

    /// The same with shorter names.
    pub fn shortened(&self, short: impl Fn(&Name) -> String) -> String {
        self.found.shorten(&self.found.text, &short)
    }

    /// The cause of the group's trouble and the action that removes it, if the advice names both.
    pub(crate) fn brief(&self, short: impl Fn(&Name) -> String) -> Option<(String, String)> {
        let (cause, action) = self.found.brief.as_ref()?;
        Some((self.found.shorten(cause, &short), self.found.shorten(action, &short)))
    }

    /// Whether it is about something other than what is wrong now.
    pub(crate) fn is_secondary(&self) -> bool {
        self.found.secondary
    }
}

impl Found {
    fn shorten(&self, text: &str, short: &impl Fn(&Name) -> String) -> String {
        self.names.iter().fold(text.to_owned(), |text, name| text.replace(&*name.safe(), &short(name)))
    }

    fn brief(self, cause: String, action: String) -> Self {
        Self { brief: Some((cause, action)), ..self }
    }

    fn new(text: String) -> Self {
        Self { text, ..Self::default() }
    }

    /// Appends a sentence.
    fn adding(self, sentence: &str) -> Self {
        Self { text: format!("{} {sentence}", self.text), ..self }
    }

    fn silencing(mut self, remedies: &[&'static str]) -> Self {
        self.silences.extend(remedies);
        self
    }

    fn command(self, command: Option<String>) -> Self {
        Self { command, ..self }
    }

    /// Adds names that are in the text.
    fn naming<'a>(mut self, names: impl IntoIterator<Item = &'a Name>) -> Self {
        self.names.extend(names.into_iter().cloned());
        self
    }

    fn figure(mut self, name: &'static str, figure: impl Into<Figure>) -> Self {
        self.figures.push((name, figure.into()));
        self
    }

    fn setting(mut self, setting: Setting) -> Self {
        self.settings.push(setting);
        self
    }
}

impl Setting {
    /// A setting that is only named.
    fn named(name: &'static str) -> Self {
        Self { name, value: None, at_least: false, now: None }
    }

    fn is(name: &'static str, value: &impl ToString) -> Self {
        Self { value: Some(value.to_string()), ..Self::named(name) }
    }

    fn at_least(name: &'static str, value: &impl ToString) -> Self {
        Self { at_least: true, ..Self::is(name, value) }
    }

    /// A time in milliseconds, as Kafka's settings have it.
    fn longer(name: &'static str, value: Duration) -> Self {
        Self::at_least(name, &millis(value))
    }

    fn now(self, now: Option<impl ToString>) -> Self {
        Self { now: now.map(|now| now.to_string()), ..self }
    }

    /// Whether its current value can be seen from outside.
    pub fn is_seen(&self) -> bool {
        let mut dialects = Client::DIALECTS.into_iter().map(Client::dialect);
        !dialects
            .any(|names| [names.poll_records, names.auto_commit, Some(names.offset_reset)].contains(&Some(self.name)))
    }
}

impl From<usize> for Figure {
    fn from(count: usize) -> Self {
        Self::Count(count as u128)
    }
}

impl From<u128> for Figure {
    fn from(count: u128) -> Self {
        Self::Count(count)
    }
}

impl From<i32> for Figure {
    fn from(number: i32) -> Self {
        Self::from(i64::from(number))
    }
}

impl From<i64> for Figure {
    /// Offsets and partition numbers are never negative.
    fn from(offset: i64) -> Self {
        Self::Count(u128::try_from(offset).unwrap_or(0))
    }
}

impl From<Duration> for Figure {
    fn from(time: Duration) -> Self {
        Self::Count(millis(time).into())
    }
}

impl From<f64> for Figure {
    fn from(rate: f64) -> Self {
        Self::Rate(rate)
    }
}

impl From<&Name> for Figure {
    fn from(name: &Name) -> Self {
        Self::Name(name.clone())
    }
}

/// A value for a timeout that must be longer than what was observed: a fifth longer, and round.
fn longer_than(observed: Duration) -> Duration {
    let seconds = (observed.as_secs_f64() * 1.2).ceil() as u64;
    let step = match seconds {
        0..60 => 5,
        60..600 => 30,
        600..7200 => 60,
        _ => 3600,
    };
    Duration::from_secs(seconds.div_ceil(step) * step)
}

/// Records per second, such as `5.9k/s`.
pub(super) fn rate(per_second: f64) -> String {
    if (0.05..2.95).contains(&per_second) {
        return format!("{per_second:.1}/s");
    }
    format!("{}/s", crate::model::figures::count(per_second.max(0.0).round() as u64))
}
