//! What would help a group, with the figures that this follows from. docs/reference/advice.md lists every remedy.
//!
//! `causes` has the one ordered list that decides why a group is in trouble. The other files have one family of remedies
//! each: the rules that a remedy answers, when it is given, what it says, and its section of the manual. They read the
//! group's view through a [`Case`].

mod case;
pub(crate) mod changes;
pub(crate) mod lag_rise;
mod lazy;
mod order;
mod planner;
mod rejoins;
mod remainder;
pub(crate) mod remedies;
pub(crate) mod shared_cause;
#[cfg(test)]
mod tests;
pub(crate) mod what_changed;

use std::time::Duration;

use crate::assign::client::Client;
use crate::assign::stack::{CONNECT_PREFIX, SPRING_PREFIX};
use crate::model::{Name, millis};
use crate::plan::Change;
use crate::verdict::rules::{self, Rule};
use remedies::settling;
use remedies::waiting;
use what_changed::Observation;

pub(crate) use case::{Case, Prospects, Surroundings, plan_command};
pub use lazy::LazyAdvice;
pub(crate) use lazy::{Wishes, is_new_cluster};
pub(crate) use order::Provenance;
pub use planner::Planner;
pub(crate) use remedies::assignment::SKEWED_LAG;
use remedies::assignment::SMALL_TOPICS;
use remedies::capacity::MORE_MEMBERS;
use remedies::departures::RESTARTS;
use remedies::offsets::STUCK_RECORD;
use remedies::partitions::HOT_PARTITION;
pub use remedies::partitions::{Limit, Retention};
pub(crate) use remedies::producers::NO_INPUT;
pub(crate) use remedies::settling::Disturbance;
pub(crate) use remedies::shared::SHARED_CAUSE;
use remedies::slowness::{COSTLY_RECORDS, SHARED_LIMIT, SLOW_MEMBER};
use remedies::stopped::{NO_CONSUMERS, SILENT_MEMBERS};
pub(crate) use remedies::unexplained::place_to_look;

/// A kind of advice.
#[derive(Debug)]
pub struct Remedy {
    /// The name in JSON and in docs/reference/advice.md.
    pub name: &'static str,
    /// The KIP or the page of Kafka's documentation that says so.
    pub source: &'static str,
    evidence: Evidence,
    /// The reasons for a verdict that it addresses. Under any other, it is secondary.
    answers: Answers,
    /// When it is given, how to follow it, and its figures and settings, in Markdown.
    #[cfg(test)]
    docs: &'static str,
}

/// What a remedy follows from, which decides how long the group must have been watched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Evidence {
    /// Members, assignments, or past rebalances. One look is enough.
    Facts,
    /// Lags or rates. They mean little until every partition was watched for [`crate::tuning::COMPLETE`].
    Rates,
}

const CONSUMER_CONFIGS: &str = "Kafka documentation, Consumer Configs";
const CONSUMER_GROUPS: &str = "Kafka documentation, Consumer Groups";
const MANAGING_GROUPS: &str = "Kafka documentation, Managing Consumer Groups";

/// A set of rules.
#[derive(Debug, Clone, Copy)]
enum Answers {
    Any,
    Only(&'static [&'static Rule]),
    /// Every rule that says that consumers are too slow, and these. A backlog moves from one such rule to the next as it
    /// ages, and its cause stays the same.
    Slowness(&'static [&'static Rule]),
}

impl Answers {
    fn contains(self, rule: &Rule) -> bool {
        use rules::{BEHIND, BEHIND_BY, CATCHING_UP, LOST, NEAR_LOSS, NO_TREND, STEADILY_BEHIND};
        let too_slow = [&BEHIND, &BEHIND_BY, &STEADILY_BEHIND, &NO_TREND, &CATCHING_UP, &NEAR_LOSS, &LOST];
        match self {
            Self::Any => true,
            Self::Only(rules) => rules.contains(&rule),
            Self::Slowness(others) => too_slow.contains(&rule) || others.contains(&rule),
        }
    }
}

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
    /// The parts of the text that are Why and Do in the summary of a group. The action is one sentence.
    why: Option<String>,
    action: String,
    /// The names in the text. A screen may shorten them.
    names: Vec<Name>,
    pub figures: Vec<(&'static str, Figure)>,
    pub settings: Vec<Setting>,
    command: Option<String>,
    check_command: Option<String>,
    configuration: Option<String>,
    /// The row of the list of options that the action is.
    row: Option<Change>,
    /// The facts that are Why, if it has no sentence for that.
    subject: Subject,
    /// Set if it is the cause of the group's trouble.
    provenance: Option<Provenance>,
    /// The change that brought that cause about.
    explained_by: Option<Observation>,
    /// If the step is only to wait: the cause that was there before the rebalance, and still is.
    lasting_cause: Option<Box<Advice>>,
    /// It does not explain what is wrong now, so it comes last.
    secondary: bool,
}

/// A kind of fact in the summary of a group.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Subject {
    /// How its lag rose.
    #[default]
    Backlog,
    /// How its input is spread over its members.
    Load,
    Rebalances,
    IdleMembers,
    /// Something that could not be read.
    Access,
    Other,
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

impl Advice {
    /// A command that carries the advice out, quoted for a POSIX shell. lagtop never runs it.
    pub fn command(&self) -> Option<&str> {
        self.found.command.as_deref()
    }

    /// A command that only reads, and shows whether the advice is right. It comes before [`Self::command`].
    pub fn check_command(&self) -> Option<&str> {
        self.found.check_command.as_deref()
    }

    /// Lines for lagtop's configuration file.
    pub(crate) fn configuration(&self) -> Option<&str> {
        self.found.configuration.as_deref()
    }

    pub(crate) fn is(&self, remedy: &Remedy) -> bool {
        self.remedy == remedy.name
    }

    /// How lagtop knows that it is the cause. `None` for other advice.
    pub(crate) fn provenance(&self) -> Option<Provenance> {
        self.found.provenance
    }

    pub(crate) fn figure(&self, name: &str) -> Option<&Figure> {
        self.found.figures.iter().find(|(other, _)| *other == name).map(|(_, figure)| figure)
    }

    /// The row of the list of options that it names.
    pub(crate) fn row(&self) -> Option<&Change> {
        self.found.row.as_ref()
    }

    pub(crate) fn subject(&self) -> Subject {
        self.found.subject
    }

    /// Whether it names a cause that no change of members or assignor is known to cure.
    pub(crate) fn rules_out_scaling(&self) -> bool {
        let leave_room = [waiting::DRAINING, SLOW_MEMBER, SKEWED_LAG, SMALL_TOPICS, MORE_MEMBERS, HOT_PARTITION];
        let is_own_cause = self.provenance().is_some_and(|provenance| provenance != Provenance::Shared);
        is_own_cause && !leave_room.iter().any(|remedy| self.is(remedy))
    }

    /// Whether its cause stays under any other assignment. A wait and an unknown cause leave that open.
    fn rules_out_plans(&self) -> bool {
        self.rules_out_scaling() && !self.is(&settling::AWAIT_EFFECT) && self.provenance() != Some(Provenance::Unknown)
    }

    /// The advice in a sentence or two.
    pub fn text(&self) -> &str {
        &self.found.text
    }

    /// The same with shorter names.
    pub fn shortened(&self, short: impl Fn(&Name) -> String) -> String {
        self.found.shorten(&self.found.text, &short)
    }

    /// The cause of the group's trouble, if the advice names it, and the action that removes it.
    pub(crate) fn brief(&self, short: impl Fn(&Name) -> String) -> (Option<String>, String) {
        let shorten = |text: &String| self.found.shorten(text, &short);
        (self.found.why.as_ref().map(shorten), shorten(&self.found.action))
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

    /// Sets Why and Do, where they are not whole sentences of the text.
    fn brief(self, why: String, action: String) -> Self {
        Self { why: Some(why), action, ..self }
    }

    /// A finding that is told as its action.
    fn new(action: impl Into<String>) -> Self {
        let action = action.into();
        Self { text: action.clone(), action, ..Self::default() }
    }

    /// Appends a sentence for the details page.
    fn adding(self, sentence: &str) -> Self {
        Self { text: format!("{} {sentence}", self.text), ..self }
    }

    /// A finding that is told as its cause and its action.
    fn because(why: String, action: impl Into<String>) -> Self {
        let action = action.into();
        Self::new(format!("{why}. {action}.")).brief(why, action)
    }

    /// Names the other cause that fits the offsets. The text says how to tell them apart.
    fn or_else(self, other: &Remedy) -> Self {
        let has_one = self.figures.iter().any(|(name, _)| *name == "alternative");
        if has_one { self } else { self.figure("alternative", &Name::new(other.name)) }
    }

    /// Names two causes that other remedies are about, the likelier one first.
    fn either(self, cause: &Remedy, other: &Remedy) -> Self {
        self.figure("cause", &Name::new(cause.name)).or_else(other)
    }

    /// Adds the figures that are known.
    fn figures<T: Into<Figure>>(self, figures: impl IntoIterator<Item = (&'static str, Option<T>)>) -> Self {
        figures.into_iter().fold(self, |found, (name, value)| value.into_iter().fold(found, |it, v| it.figure(name, v)))
    }

    fn row(self, change: Change) -> Self {
        Self { row: Some(change), ..self }
    }

    fn about(self, subject: Subject) -> Self {
        Self { subject, ..self }
    }

    fn explained_by(self, observation: Option<&Observation>) -> Self {
        Self { explained_by: observation.cloned(), ..self }
    }

    fn checked_by(self, check_command: Option<String>) -> Self {
        Self { check_command, ..self }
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
        let name = self.name.trim_start_matches(CONNECT_PREFIX).trim_start_matches(SPRING_PREFIX);
        let mut dialects = Client::DIALECTS.into_iter().map(Client::dialect);
        !dialects.any(|names| [names.poll_records, names.auto_commit, Some(names.offset_reset)].contains(&Some(name)))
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
