//! The cause stage answers: why is a group in trouble, and what is the next step? docs/reference/advice.md lists every
//! remedy.
//!
//! | entry | what it holds |
//! | --- | --- |
//! | `inputs` | the entry point: records in each poll what the advice will need |
//! | `lag_rise` | when the lag rose, and whether the input rose or the throughput fell |
//! | `input_past` | what timestamps show about a backlog that began before lagtop started |
//! | `changes` | the scale-outs, deployments and assignor changes around an incident |
//! | `deployments` | one lasting row for each rollout, also of a healthy group |
//! | `attempts` | what was changed during the incident, whether it helped, and what the advice waits for |
//! | `disturbance` | rebalances and outages that still spoil the measured speeds |
//! | `rejoins` | whether members were restarted, or only rejoined after an outage |
//! | `what_changed` | the timeline of observed events around an open incident |
//! | `commands` | the command lines for Kafka's tools |
//! | `shared_cause` | faults that affect several groups, such as a lost broker |
//! | `case` | [`Case`], the input of every remedy: the group's view, its members' speeds and their absences |
//! | `catalog` | every remedy, with its section of the manual |
//! | `remedies` | one file for each family of remedies: when each applies, the cause that it finds, and its step |
//! | `symptoms` | where the backlog is, whether its commits move, and what changed |
//! | `table` | the one table from those three to a cause, or to suspects |
//! | `order` | what was seen, then a wait, then the table; and the tips beside the cause |
//! | `remainder` | the extra step for the partitions that the advised option does not cure |
//! | `planner` | the costly questions that a remedy may ask the plan stage |
//! | `figures` | [`Cause`] with its typed figures, one file for each family. `output/wording/why/` words it |
//! | `setting` | the Kafka settings that advice carries |
//! | `lazy` | the methods of [`ExplainedGroup`] that compute the advice on first use |
//!
//! # Example
//!
//! A lagging group with three members reads a topic with six partitions. `orders-0` receives 900 records a second and
//! has 80% of the lag, and the other partitions receive 100 each. The fastest member reads 400 a second. No broker is
//! down and no member has left, so nothing that was seen explains the lag.
//!
//! The backlog is in one partition: 900 is more than any member reads, and more than 1.5 times the mean of the others.
//! Its commits move, and the members are as fast as ever. The table has `hot_partition` for that. Each partition should
//! use at most 85% of a member's capacity, and 900 ÷ (400 × 0.85) is 2.6. So the
//! advice is "Spread its keys over 3 partitions: no member can read it alone".

pub(crate) mod attempts;
mod case;
pub(crate) mod catalog;
pub(crate) mod changes;
pub(crate) mod commands;
mod culprit;
mod deadline;
pub(crate) mod deployments;
mod disturbance;
pub(crate) mod figures;
pub(crate) mod input_past;
mod inputs;
pub(crate) mod lag_rise;
mod lazy;
mod order;
mod planner;
mod rejoins;
mod remainder;
pub(crate) mod remedies;
mod setting;
pub(crate) mod shared_cause;
mod symptoms;
mod table;
#[cfg(test)]
mod tests;
pub(crate) mod what_changed;

use serde_json::{Map, Value, json};

use crate::assign::program::Program;
use crate::diagnosis::forecast::rounded;
use crate::diagnosis::plan::PlannedChange;
use crate::diagnosis::rebalances::MemberIdentity;
use crate::diagnosis::verdict::rules::{self, Rule};
use crate::model::Name;
use figures::{BacklogOrigin, Cause, StepFigures, WaitCause};
use what_changed::{TimelineEvent, TimelineEventKind};

pub(crate) use case::speed::{RateChange, SpeedSource};
pub(crate) use case::{AdviceContext, Case, LagForecast, lagtop_plan_command};
pub(crate) use disturbance::Disturbance;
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
    /// The speeds of the late members. See [`case::measuring`].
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

/// The content of one piece of advice: its cause as data, its step in words, and the settings that it recommends.
#[derive(Debug, Clone, Default, PartialEq)]
#[allow(clippy::struct_excessive_bools)] // each is a fact of its own
pub struct Found {
    /// The full text of the advice, as the details page shows it.
    pub(crate) full_text: Vec<Passage>,
    pub(crate) cause_in_summary: CauseInSummary,
    /// The next step in one sentence, for the `Do` line of the group's summary.
    pub(crate) next_step: String,
    /// The topic and member names that occur in the text, so that a screen can shorten them.
    pub(crate) names_to_shorten: Vec<Name>,
    pub(crate) cause: Cause,
    pub(crate) step: StepFigures,
    /// The likelier of two explanations, by the name of its remedy, unless that is the remedy of this advice.
    likelier_cause: Option<&'static str>,
    /// A second explanation that fits the offsets as well.
    pub(crate) alternative: Option<&'static str>,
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
    check_before_cure: Option<CheckBeforeCure>,
    /// The advice does not explain the group's current trouble, so it is listed last.
    is_secondary: bool,
    /// The advice would only make a harmless deployment cheaper, so the summary leaves it to the details page.
    is_tuning_tip: bool,
    /// The advice is about a few records that the group may have read after all, so any other comes before it.
    is_small_doubt: bool,
}

/// A part of the full text of a piece of advice. The parts are joined with nothing between them.
#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Passage {
    Words(String),
    /// Stands for the sentence about this cause, which need not be the advice's own: a check quotes the cure after it.
    Cause(Box<Cause>),
}

/// Where a group's summary names the cause of a piece of advice.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum CauseInSummary {
    /// Why has a supporting fact instead.
    #[default]
    Nowhere,
    Why,
    /// In brackets at the end of Do, because it is the reason for the step but not for the trouble.
    AfterStep,
}

/// A remedy, with what it says about one group.
type Answer = (&'static Remedy, Found);

/// Why a check comes before the cure of an overload.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum CheckBeforeCure {
    SlowdownIsSuspected,
    /// Nothing speaks for a slowdown, and nothing rules one out.
    PastIsUnknown,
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
    /// How much more input a healthy group can take.
    Headroom,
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

    /// Whether lagtop has looked for the cause, and has at most suspects.
    pub fn is_cause_unknown(&self) -> bool {
        self.cause_provenance() == Some(CauseProvenance::Unknown)
    }

    /// The remedy of the likelier of two explanations, which JSON calls `cause`.
    pub fn likelier_cause(&self) -> Option<&'static str> {
        self.found.likelier_cause
    }

    /// The same, if the cause is unknown.
    pub fn suspect(&self) -> Option<&'static str> {
        self.found.likelier_cause.filter(|_| self.is_from_remedy(&catalog::WHERE_TO_LOOK))
    }

    /// The fields that JSON has for this advice, besides those of every advice. Unknown figures are left out.
    pub fn figures(&self) -> Map<String, Value> {
        let Found { cause, step, likelier_cause, alternative, .. } = &self.found;
        // A variant that serde skips has no figures, and fails to serialize.
        let cause = serde_json::to_value(cause).unwrap_or_default();
        let parts = [json!(step), cause, json!({ "cause": likelier_cause, "alternative": alternative })];
        let fields = parts.iter().filter_map(Value::as_object).flatten().filter(|(_, value)| !value.is_null());
        let round = |value: &Value| {
            value.as_f64().filter(|_| value.is_f64()).map_or_else(|| value.clone(), |rate| json!(rounded(rate)))
        };
        fields.map(|(name, value)| (name.clone(), round(value))).collect()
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
            && self.found.check_before_cure.is_none()
            && !compatible_with_scaling.iter().any(|remedy| self.is_from_remedy(remedy))
    }

    /// Whether the advice names a cause that would remain under any other assignment, or only such suspects, as
    /// for a partition that is left behind. Advice to wait, or on where to look, does not rule out a plan.
    fn rules_out_reassignment(&self) -> bool {
        self.rules_out_scaling()
            && !self.is_from_remedy(&catalog::AWAIT_EFFECT)
            && !self.is_from_remedy(&catalog::WHERE_TO_LOOK)
    }

    pub(crate) fn has_own_why(&self) -> bool {
        self.found.cause_in_summary == CauseInSummary::Why
    }

    /// Whether Why is a sentence about the rise of the lag, and about no other event.
    pub(crate) fn tells_how_lag_rose(&self) -> bool {
        let Cause::Wait(WaitCause::Draining { origin: Some(origin), .. }) = &self.found.cause else { return false };
        match origin {
            BacklogOrigin::Rewind { .. } | BacklogOrigin::ThroughputFell { .. } => true,
            BacklogOrigin::Event(event) => matches!(event, TimelineEventKind::InputRose { .. }),
            BacklogOrigin::NoMembers { .. } => false,
        }
    }

    /// The member that the advice is about.
    pub(crate) fn member_id(&self) -> Option<&Name> {
        self.found.cause.member().or(self.found.named_member.as_ref().map(|who| &who.id))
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
    /// Creates advice whose text consists only of the action.
    fn new(action: impl Into<String>) -> Self {
        let action = action.into();
        Self { next_step: action.clone(), ..Self::default() }.with_text(action)
    }

    /// Creates advice whose text is the cause followed by the action.
    fn from_cause_and_action(cause: impl Into<Cause>, action: impl Into<String>) -> Self {
        let (cause, action) = (cause.into(), action.into());
        Self::default()
            .with_cause_in_text("", cause.clone(), &format!(". {action}."))
            .with_cause_and_action_summary(cause, action)
    }

    /// Sets the cause, without naming it in the summary or the full text.
    fn about(self, cause: impl Into<Cause>) -> Self {
        Self { cause: cause.into(), ..self }
    }

    /// Sets the cause and makes it the summary's Why, without changing the full text.
    fn with_why(self, cause: impl Into<Cause>) -> Self {
        Self { cause_in_summary: CauseInSummary::Why, ..self.about(cause) }
    }

    /// The same, with the summary's next step.
    fn with_cause_and_action_summary(self, cause: impl Into<Cause>, action: String) -> Self {
        Self { next_step: action, ..self.with_why(cause) }
    }

    /// Replaces the full text.
    fn with_text(self, words: String) -> Self {
        Self { full_text: vec![Passage::Words(words)], ..self }
    }

    /// Appends a sentence to the full text, which only the details page shows.
    fn with_appended_sentence(mut self, sentence: &str) -> Self {
        self.full_text.push(Passage::Words(format!(" {sentence}")));
        self
    }

    /// Appends the sentence about a cause to the full text, between two pieces of text.
    fn with_cause_in_text(mut self, before: &str, cause: impl Into<Cause>, after: &str) -> Self {
        let cause = Passage::Cause(Box::new(cause.into()));
        self.full_text.extend([Passage::Words(before.to_owned()), cause, Passage::Words(after.to_owned())]);
        self
    }

    /// Appends the full text of other advice, after the words that lead to it.
    fn with_quoted_text(self, lead: &str, text: Vec<Passage>) -> Self {
        let mut found = self.with_appended_sentence(&format!("{lead} "));
        found.full_text.extend(text);
        found
    }

    /// Records a second explanation, unless the advice has one.
    fn with_alternative_cause(self, other: &Remedy) -> Self {
        Self { alternative: self.alternative.or(Some(other.name)), ..self }
    }

    /// Records two explanations, the likelier one first.
    fn with_cause_and_alternative(self, cause: &Remedy, other: &Remedy) -> Self {
        Self { likelier_cause: Some(cause.name), ..self }.with_alternative_cause(other)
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

    fn with_setting(mut self, setting: Setting) -> Self {
        self.settings.push(setting);
        self
    }

    /// Appends what the program's users must know about the advised settings, unless the text already says it.
    fn append_caveats(&mut self, program: &Program) {
        for caveat in self.settings.iter().filter_map(|setting| program.caveat(setting.name)) {
            let has_caveat = |passage: &Passage| matches!(passage, Passage::Words(words) if words.contains(caveat));
            if !self.full_text.iter().any(has_caveat) {
                self.full_text.push(Passage::Words(format!(" {caveat}")));
            }
        }
    }
}
