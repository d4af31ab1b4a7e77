//! The cause stage answers: why is a group in trouble, and what is the next step? docs/reference/advice.md lists every
//! remedy.
//!
//! | entry | what it holds |
//! | --- | --- |
//! | `inputs` | the entry point: records in each poll what the advice will need |
//! | `lag_rise` | when the lag rose, and whether the input rose or the throughput fell |
//! | `input_past` | what timestamps show about a backlog that began before lagtop started |
//! | `measuring` | whether the speeds are known well enough for a cause |
//! | `changes` | the scale-outs, deployments and assignor changes around an incident |
//! | `attempts` | what was changed during the incident, and whether it helped |
//! | `effect` | what came of a fix |
//! | `disturbance` | rebalances and outages that still spoil the measured speeds |
//! | `phase` | whether the group is in trouble, is being checked after a change, or recovers |
//! | `rejoins` | whether members were restarted, or only rejoined after an outage |
//! | `what_changed` | the timeline of observed events around an open incident |
//! | `commands` | the command lines for Kafka's tools |
//! | `shared_cause` | faults that affect several groups, such as a lost broker |
//! | `case` | [`Case`], the input of every remedy: the group's view, its members' speeds and their absences |
//! | `catalog` | every remedy, with its section of the manual |
//! | `remedies` | one file for each family of remedies: when each applies, and what it says |
//! | `order` | the order in which the remedies are tried |
//! | `remainder` | the extra step for the partitions that the advised option does not cure |
//! | `planner` | the costly questions that a remedy may ask the plan stage |
//! | `figure`, `setting` | the numbers and the Kafka settings that advice carries |
//! | `lazy` | the methods of [`ExplainedGroup`] that compute the advice on first use |
//!
//! # Example
//!
//! A lagging group with three members reads a topic with six partitions. `orders-0` receives 900 records a second and
//! has 80% of the lag, and the other partitions receive 100 each. The fastest member reads 400 a second. No broker is
//! down, no member has left and none has slowed, so the earlier remedies in `order` do not apply.
//!
//! `hot_partition` does apply: 900 is more than any member reads, and more than 1.5 times the mean of the other
//! partitions. Each partition should use at most 85% of a member's capacity, and 900 ÷ (400 × 0.85) is 2.6. So the
//! advice is "Spread its keys over 3 partitions: no member can read it alone".

pub(crate) mod attempts;
mod case;
pub(crate) mod catalog;
pub(crate) mod changes;
pub(crate) mod commands;
mod culprit;
mod deadline;
mod disturbance;
mod effect;
mod figure;
pub(crate) mod input_past;
mod inputs;
pub(crate) mod lag_rise;
mod lazy;
mod measuring;
mod order;
mod phase;
mod planner;
mod rejoins;
mod remainder;
pub(crate) mod remedies;
mod setting;
pub(crate) mod shared_cause;
#[cfg(test)]
mod tests;
pub(crate) mod what_changed;

use crate::assign::program::Program;
use crate::diagnosis::plan::PlannedChange;
use crate::diagnosis::rebalances::MemberIdentity;
use crate::diagnosis::verdict::rules::{self, Rule};
use crate::model::Name;
use remedies::unproven_load::Doubt;
use what_changed::TimelineEvent;

pub(crate) use case::{AdviceContext, Case, LagForecast, lagtop_plan_command};
pub(crate) use disturbance::Disturbance;
pub use figure::Figure;
pub(crate) use inputs::{AdviceSettings, CauseContext, CauseMemory, ExplainedGroup, prepare};
pub(crate) use order::CauseProvenance;
pub(crate) use planner::Planner;
pub(crate) use remedies::unexplained::generic_first_step;
pub(crate) use setting::Setting;

/// A kind of advice, such as "add members" or "raise the poll interval".
#[derive(Debug)]
pub(crate) struct Remedy {
    /// The remedy's name in JSON and in docs/reference/advice.md.
    pub name: &'static str,
    /// The KIP or the page of Kafka's documentation that the remedy is based on.
    pub source: &'static str,
    /// The kind of data that the remedy needs.
    required_data: RequiredData,
    /// The health rules whose trouble this remedy can cure. If another rule decides the group's verdict, the advice is
    /// listed last.
    addressed_rules: AddressedRules,
    /// The remedy's section of the manual, in Markdown: when it applies, how to follow it, and which numbers and
    /// settings it reports.
    #[cfg(test)]
    docs: &'static str,
}

/// The kind of data that a remedy needs. This decides how long lagtop must have watched the group first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum RequiredData {
    /// Members, assignments or past rebalances, which a single poll shows.
    Facts,
    /// The speeds of the late members. See [`measuring`].
    Speeds,
    /// Lags or rates, which are unreliable until lagtop has watched every partition for
    /// [`crate::diagnosis::tuning::COMPLETE`].
    Rates,
}

/// The set of health rules that a remedy addresses.
#[derive(Debug, Clone, Copy)]
enum AddressedRules {
    Any,
    Only(&'static [&'static Rule]),
    /// Every health rule about consumers that are too slow, plus the listed rules. The slowness rules belong together
    /// because an ageing backlog triggers one after another, while its cause stays the same.
    Slowness(&'static [&'static Rule]),
}

impl AddressedRules {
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

/// One piece of advice for one group: the kind of advice, and its text and evidence for this group.
#[derive(Debug, Clone, PartialEq)]
pub struct Advice {
    /// The name of the remedy that gave this advice; see [`Remedy::name`].
    pub remedy: &'static str,
    /// The KIP or documentation page that the advice is based on; see [`Remedy::source`].
    pub source: &'static str,
    /// The text of the advice, its supporting numbers, and the settings that it recommends.
    pub found: Found,
}

/// The content of one piece of advice: a sentence or two, and the numbers and settings that they mention.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Found {
    /// The full text of the advice, as the details page shows it.
    full_text: String,
    /// The cause, for the `Why` line of the group's summary.
    cause_summary: Option<String>,
    /// The next step in one sentence, for the `Do` line of the group's summary.
    next_step: String,
    /// The topic and member names that occur in the text, so that a screen can shorten them.
    names_to_shorten: Vec<Name>,
    pub figures: Vec<(&'static str, Figure)>,
    pub settings: Vec<Setting>,
    command: Option<String>,
    check_command: Option<String>,
    suggested_config_lines: Option<String>,
    /// The member that the text names, if no figure has its id. It may have left the group.
    named_member: Option<MemberIdentity>,
    /// The change that the advice recommends, such as more members or another assignor.
    advised_option: Option<PlannedChange>,
    /// The kind of supporting fact that the group's summary shows if the advice has no sentence about the cause.
    supporting_fact_kind: SupportingFactKind,
    /// How lagtop knows that this is the cause of the group's trouble. `None` for advice that names no cause.
    cause_provenance: Option<CauseProvenance>,
    /// The observed event, such as a burst of produced records, that led to the cause.
    triggering_event: Option<TimelineEvent>,
    /// The diagnosis from before the last rebalance, if it still holds. It is set only when the advice is to wait after
    /// that rebalance.
    cause_before_rebalance: Option<Box<Advice>>,
    /// Set if the step is a check, and the text goes on with the cure of an overload in case the check finds nothing.
    doubt_about_cure: Option<Doubt>,
    /// The advice does not explain the group's current trouble, so it is listed last.
    is_secondary: bool,
    /// The advice would only make a harmless deployment cheaper, so the summary leaves it to the details page.
    is_tuning_tip: bool,
    /// The advice is about a few records that the group may have read after all, so any other comes before it.
    is_small_doubt: bool,
}

/// The kind of fact that a group's summary shows to support the advice.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum SupportingFactKind {
    /// How the group's lag rose.
    #[default]
    Backlog,
    /// How the produce rate is spread over the group's members.
    Load,
    Rebalances,
    IdleMembers,
    /// Data that lagtop could not read from the cluster.
    Access,
    Other,
}

impl Advice {
    /// A command that carries the advice out, quoted for a POSIX shell. lagtop never runs it.
    pub fn command(&self) -> Option<&str> {
        self.found.command.as_deref()
    }

    /// A read-only command that shows whether the advice is right. The user should run it before [`Self::command`].
    pub fn check_command(&self) -> Option<&str> {
        self.found.check_command.as_deref()
    }

    /// The lines that the advice suggests adding to lagtop's configuration file.
    pub(crate) fn suggested_config_lines(&self) -> Option<&str> {
        self.found.suggested_config_lines.as_deref()
    }

    pub(crate) fn is_from_remedy(&self, remedy: &Remedy) -> bool {
        self.remedy == remedy.name
    }

    /// How lagtop knows that this advice names the cause of the trouble. `None` if the advice names no cause.
    pub(crate) fn cause_provenance(&self) -> Option<CauseProvenance> {
        self.found.cause_provenance
    }

    pub(crate) fn figure(&self, name: &str) -> Option<&Figure> {
        self.found.figures.iter().find(|(other, _)| *other == name).map(|(_, figure)| figure)
    }

    /// The change that this advice recommends, such as more members or another assignor.
    pub(crate) fn advised_option(&self) -> Option<&PlannedChange> {
        self.found.advised_option.as_ref()
    }

    pub(crate) fn supporting_fact_kind(&self) -> SupportingFactKind {
        self.found.supporting_fact_kind
    }

    /// Whether the advice names a cause other than those that more members or another assignor may cure.
    pub(crate) fn rules_out_scaling(&self) -> bool {
        let compatible_with_scaling = [
            catalog::BACKLOG_DRAINING,
            catalog::SLOW_MEMBER,
            catalog::SKEWED_LAG,
            catalog::SMALL_TOPICS_LEAVE_MEMBERS_IDLE,
            catalog::MORE_MEMBERS,
            catalog::HOT_PARTITION,
        ];
        let is_own_cause = self.cause_provenance().is_some_and(|provenance| provenance != CauseProvenance::Shared);
        is_own_cause
            && self.found.doubt_about_cure.is_none()
            && !compatible_with_scaling.iter().any(|remedy| self.is_from_remedy(remedy))
    }

    /// Whether the advice names a cause that would remain under any other assignment. Advice to wait and an unknown
    /// cause do not rule out a plan.
    fn rules_out_reassignment(&self) -> bool {
        self.rules_out_scaling()
            && !self.is_from_remedy(&catalog::AWAIT_EFFECT)
            && self.cause_provenance() != Some(CauseProvenance::Unknown)
    }

    /// The advice in a sentence or two.
    pub fn text(&self) -> &str {
        &self.found.full_text
    }

    /// The text of the advice, with each topic or member name abbreviated by the function `short`.
    pub(crate) fn shortened(&self, short: impl Fn(&Name) -> String) -> String {
        self.found.shorten_names_in(&self.found.full_text, &short)
    }

    /// The two lines of the group's summary: the cause, if the advice names one, and the next step. The function
    /// `short` abbreviates the topic and member names in both.
    pub(crate) fn cause_and_action_summary(&self, short: impl Fn(&Name) -> String) -> (Option<String>, String) {
        let shorten = |text: &String| self.found.shorten_names_in(text, &short);
        (self.found.cause_summary.as_ref().map(shorten), shorten(&self.found.next_step))
    }

    pub(crate) fn is_tuning_tip(&self) -> bool {
        self.found.is_tuning_tip
    }

    /// Whether the advice is about something other than the group's current trouble.
    pub(crate) fn is_secondary(&self) -> bool {
        self.found.is_secondary
    }
}

impl Found {
    fn shorten_names_in(&self, text: &str, short: &impl Fn(&Name) -> String) -> String {
        self.names_to_shorten.iter().fold(text.to_owned(), |text, name| text.replace(&*name.safe(), &short(name)))
    }

    /// Sets the cause and the next step that the group's summary shows, without changing the full text.
    fn with_cause_and_action_summary(self, why: String, action: String) -> Self {
        Self { cause_summary: Some(why), next_step: action, ..self }
    }

    /// Creates advice whose text consists only of the action.
    fn new(action: impl Into<String>) -> Self {
        let action = action.into();
        Self { full_text: action.clone(), next_step: action, ..Self::default() }
    }

    /// Appends a sentence to the full text, which only the details page shows.
    fn with_appended_sentence(self, sentence: &str) -> Self {
        Self { full_text: format!("{} {sentence}", self.full_text), ..self }
    }

    /// Creates advice whose text is the cause followed by the action.
    fn from_cause_and_action(why: String, action: impl Into<String>) -> Self {
        let action = action.into();
        Self::new(format!("{why}. {action}.")).with_cause_and_action_summary(why, action)
    }

    /// Records a second possible cause that fits the offsets equally well, under the JSON key `alternative`. An
    /// alternative that is already recorded is kept.
    fn with_alternative_cause(self, other: &Remedy) -> Self {
        let has_alternative = self.figures.iter().any(|(name, _)| *name == "alternative");
        if has_alternative { self } else { self.with_figure("alternative", &Name::new(other.name)) }
    }

    /// Records two possible causes under the JSON keys `cause` and `alternative`. The parameter `cause` is the likelier
    /// one.
    fn with_cause_and_alternative(self, cause: &Remedy, other: &Remedy) -> Self {
        self.with_figure("cause", &Name::new(cause.name)).with_alternative_cause(other)
    }

    /// Adds named values to the evidence in the advice's JSON, and skips those that are `None`.
    fn with_known_figures<T: Into<Figure>>(self, figures: impl IntoIterator<Item = (&'static str, Option<T>)>) -> Self {
        figures.into_iter().fold(self, |found, (name, value)| {
            value.into_iter().fold(found, |found, value| found.with_figure(name, value))
        })
    }

    fn with_named_member(self, who: impl Into<MemberIdentity>) -> Self {
        Self { named_member: Some(who.into()), ..self }
    }

    fn with_advised_option(self, change: PlannedChange) -> Self {
        Self { advised_option: Some(change), ..self }
    }

    fn with_supporting_fact_kind(self, subject: SupportingFactKind) -> Self {
        Self { supporting_fact_kind: subject, ..self }
    }

    fn with_triggering_event(self, observation: Option<&TimelineEvent>) -> Self {
        Self { triggering_event: observation.cloned(), ..self }
    }

    fn with_check_command(self, check_command: Option<String>) -> Self {
        Self { check_command, ..self }
    }

    fn with_command(self, command: Option<String>) -> Self {
        Self { command, ..self }
    }

    /// Registers topic or member names that occur in the text, so that a screen can shorten them.
    fn with_names_to_shorten<'a>(mut self, names: impl IntoIterator<Item = &'a Name>) -> Self {
        self.names_to_shorten.extend(names.into_iter().cloned());
        self
    }

    fn with_figure(mut self, name: &'static str, figure: impl Into<Figure>) -> Self {
        self.figures.push((name, figure.into()));
        self
    }

    fn with_setting(mut self, setting: Setting) -> Self {
        self.settings.push(setting);
        self
    }

    /// Appends what the program's users must know about the advised settings, unless the text already says it.
    fn append_caveats(&mut self, program: &Program) {
        for caveat in self.settings.iter().filter_map(|setting| program.caveat(setting.name)) {
            if !self.full_text.contains(caveat) {
                self.full_text = format!("{} {caveat}", self.full_text);
            }
        }
    }
}
