//! What would help a group, with the figures that this follows from. docs/advice.md lists every remedy.
//!
//! [`REMEDIES`] is the table. The other files have one family of remedies each: the rules that a remedy answers, when it
//! is given, what it says, and its section of the manual. To add one, declare it there and name it in the table.
//! What changed is asked first. Only then does `diagnosis` infer why a group is too slow.
//! `lazy` hands a group's view to all of this.

mod absences;
mod assignment;
mod capacity;
mod context;
mod departures;
mod diagnosis;
mod frameworks;
mod lazy;
mod members;
mod observed;
mod offsets;
mod partitions;
mod producers;
mod shared;
mod situation;
mod slowness;
mod stopped;
#[cfg(test)]
mod tests;
mod unexplained;
mod waiting;

use std::cell::OnceCell;
use std::time::Duration;

use crate::assign::client::Client;
use crate::assign::switch::CONNECT_PREFIX;
use crate::health::verdict::rules::{self, Rule};
use crate::health::{Severity, Verdict};
use crate::model::figures::rate;
use crate::model::{Name, millis};

pub(crate) use assignment::SKEWED_LAG;
use assignment::{EAGER_PROTOCOL, SMALL_TOPICS};
pub(crate) use capacity::MORE_MEMBERS;
use context::Case;
pub(crate) use context::{Backlog, Context, SlowMember, plan_command};
use departures::{LONG_BATCH, RESTARTS, SESSION_TIMEOUT, SLOW_POLL};
pub use lazy::LazyAdvice;
pub(super) use lazy::is_new_cluster;
use members::{SHARED_GROUP_ID, SURPLUS_MEMBERS};
use observed::{BLOCKED_REBALANCE, BROKER_TROUBLE};
use offsets::{COMMITS_NOTHING, FIRST_COMMIT, LEFT_BEHIND, NOT_SUBSCRIBED, PAST_END, SKIPPED_RECORDS, STUCK_RECORD};
use partitions::{HOT_PARTITION, NO_LEADER, OPEN_TRANSACTION, RETENTION};
pub(crate) use producers::NO_INPUT;
pub(crate) use shared::SHARED_CAUSE;
pub use situation::{Limit, Member, Needed, Partition, Plan, Planner, Retention, Situation};
use slowness::{COSTLY_RECORDS, SHARED_LIMIT, SLOW_DEPLOYMENT, SLOW_MEMBER};
use stopped::{FETCH_QUOTA, NO_CONSUMERS, SILENT_MEMBERS};
use unexplained::WHERE_TO_LOOK;
pub(crate) use unexplained::place_to_look;
pub(crate) use waiting::DRAINING;
use waiting::{AWAIT_EFFECT, HANDOVER, WAITS_ON_PURPOSE};

/// A kind of advice.
#[derive(Debug)]
pub struct Remedy {
    /// The name in JSON and in docs/advice.md.
    pub name: &'static str,
    /// The KIP or the page of Kafka's documentation that says so.
    pub source: &'static str,
    evidence: Evidence,
    /// The reasons for a verdict that it addresses. Under any other, it is secondary. If there are none, it answers all.
    answers: &'static [&'static Rule],
    find: fn(&Case<'_>) -> Option<Found>,
    /// When it is given, how to follow it, and its figures and settings, in Markdown.
    #[cfg(test)]
    docs: &'static str,
}

/// What a remedy follows from, which decides how long the group must have been watched.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Evidence {
    /// Members, assignments, or past rebalances. One look is enough.
    Facts,
    /// Lags or rates. They mean little until every partition was watched for [`crate::health::verdict::COMPLETE`].
    Rates,
}

const CONSUMER_CONFIGS: &str = "Kafka documentation, Consumer Configs";
const CONSUMER_GROUPS: &str = "Kafka documentation, Consumer Groups";
const MANAGING_GROUPS: &str = "Kafka documentation, Managing Consumer Groups";
/// The share of a member's capacity that advice plans with. The rest is headroom for error and for more input.
pub(crate) const USABLE_CAPACITY: f64 = 0.85;

/// The rules that say that consumers are too slow.
const TOO_SLOW: &[&Rule] = &[
    &rules::BEHIND,
    &rules::BEHIND_BY,
    &rules::STEADILY_BEHIND,
    &rules::NO_TREND,
    &rules::CATCHING_UP,
    &rules::NEAR_LOSS,
    &rules::LOST,
];
/// Remedies that assume that members work at full speed.
const CAPACITY: &[Remedy] = &[
    WAITS_ON_PURPOSE,
    DRAINING,
    AWAIT_EFFECT,
    SLOW_DEPLOYMENT,
    SHARED_LIMIT,
    COSTLY_RECORDS,
    SLOW_MEMBER,
    HOT_PARTITION,
    SKEWED_LAG,
    MORE_MEMBERS,
];
/// Remedies that make departures cheaper, and do not end them.
const CHURN: &[Remedy] = &[SESSION_TIMEOUT, RESTARTS, EAGER_PROTOCOL];

/// Every remedy: a shared cause, what loses records, then causes before their symptoms. A remedy can silence later ones.
pub const REMEDIES: &[Remedy] = &[
    SHARED_CAUSE,
    NO_LEADER,
    RETENTION,
    SKIPPED_RECORDS,
    NO_INPUT,
    BROKER_TROUBLE,
    SLOW_POLL,
    BLOCKED_REBALANCE,
    LONG_BATCH,
    HANDOVER,
    FETCH_QUOTA,
    STUCK_RECORD,
    PAST_END,
    OPEN_TRANSACTION,
    SILENT_MEMBERS,
    SHARED_GROUP_ID,
    NO_CONSUMERS,
    LEFT_BEHIND,
    WAITS_ON_PURPOSE,
    DRAINING,
    AWAIT_EFFECT,
    SLOW_DEPLOYMENT,
    SHARED_LIMIT,
    COSTLY_RECORDS,
    SLOW_MEMBER,
    HOT_PARTITION,
    SKEWED_LAG,
    MORE_MEMBERS,
    SESSION_TIMEOUT,
    RESTARTS,
    EAGER_PROTOCOL,
    SMALL_TOPICS,
    SURPLUS_MEMBERS,
    COMMITS_NOTHING,
    FIRST_COMMIT,
    NOT_SUBSCRIBED,
    WHERE_TO_LOOK,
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

/// The advice for a group, the root cause first. If it is behind or in trouble, only advice that answers the reason for
/// its verdict is primary.
pub(crate) fn advise_in(situation: &Situation<'_>, context: &Context) -> Vec<Advice> {
    let framework = frameworks::of(situation, context);
    let absences = absences::of(situation, context.client);
    let case = Case { situation, context, framework, absences, cause: OnceCell::new() };
    let (watched, judgement) = (situation.is_watched(), situation.judgement);
    let needs_answer = judgement.severity <= Severity::Warn || judgement.verdict == Verdict::CatchingUp;
    let (reason, mut given) = (situation.reason().filter(|_| needs_answer), Vec::<Advice>::new());
    let explaining = REMEDIES.iter().filter(|remedy| remedy.name != WHERE_TO_LOOK.name);
    for remedy in explaining.filter(|remedy| watched || remedy.evidence == Evidence::Facts) {
        if given.iter().any(|advice| advice.found.silences.contains(&remedy.name)) {
            continue;
        }
        let Some(found) = (remedy.find)(&case) else { continue };
        let mut found = shared::beside_guess(&case, remedy, found);
        found.secondary |= reason.is_some_and(|reason| !remedy.answers.is_empty() && !remedy.answers.contains(&reason));
        given.push(Advice { remedy: remedy.name, source: remedy.source, found: framework.renaming(found) });
    }
    // While a cause may still show, only housekeeping needs something to come before it.
    let is_settled = watched && judgement.verdict != Verdict::Unknown;
    if given.iter().all(Advice::is_secondary) && (is_settled || !given.is_empty()) {
        let Remedy { name, source, find, .. } = WHERE_TO_LOOK;
        given.extend(find(&case).map(|found| Advice { remedy: name, source, found }));
    }
    given.sort_by_key(Advice::is_secondary);
    given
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

    /// Whether it names a cause that no change of members or assignor cures.
    pub(crate) fn rules_out_scaling(&self) -> bool {
        self.found.silences.contains(&MORE_MEMBERS.name)
    }

    /// Whether its cause is the one of the backlog, and stays under any other assignment.
    pub(crate) fn rules_out_plans(&self) -> bool {
        [HOT_PARTITION, SHARED_LIMIT, COSTLY_RECORDS, SLOW_DEPLOYMENT].iter().any(|remedy| self.is(remedy))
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

    fn checked_by(self, check_command: Option<String>) -> Self {
        Self { check_command, ..self }
    }

    fn silencing(mut self, remedies: &[Remedy]) -> Self {
        self.silences.extend(remedies.iter().map(|remedy| remedy.name));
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
        let name = self.name.trim_start_matches(CONNECT_PREFIX);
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
