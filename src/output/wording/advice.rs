//! What would help a group, in sentences.

use crate::assign::Assignor;
use crate::diagnosis::cause::attempts::AttemptOutcome;
use crate::diagnosis::cause::what_changed::{TimelineEvent, TimelineEventKind};
use crate::diagnosis::cause::{Advice, CauseInSummary, Passage, Setting};
use crate::diagnosis::evidence::Drain;
use crate::diagnosis::forecast::MemberLoads;
use crate::diagnosis::plan::{Fit, PlanView};
use crate::diagnosis::rebalances::Change;
use crate::diagnosis::view::GroupView;
use crate::model::{Name, Tense, Wall};
use crate::output::look::Look;
use crate::output::wording::figures::{capital, plural};
use crate::output::wording::plan_effect::{drain_times, is_blocked, lag_sum};
use crate::output::wording::{plan, plan_properties, verdict, why};

/// The greatest width of a name.
const PART: usize = 40;

/// The first thing to do for a group.
pub(crate) struct NextStep {
    pub action: String,
    /// How many more pieces of advice there are.
    pub more: usize,
}

/// The advice that answers the verdict, and the housekeeping. A group without trouble has only the first kind.
pub(crate) fn split(group: &GroupView) -> (&[Advice], &[Advice]) {
    let all = group.advice();
    let all = &all[..all.partition_point(|advice| !advice.is_tuning_tip())];
    all.split_at(if verdict::is_quiet(group) { all.len() } else { all.partition_point(|it| !it.is_secondary()) })
}

/// What changed, without its time: `4 → 6 members: 60/s → 90/s`.
pub(crate) fn observed(event: &TimelineEvent, look: &Look) -> String {
    with_outcome(describe_change(&event.kind, look), event)
}

fn with_outcome(words: String, event: &TimelineEvent) -> String {
    match event.outcome.as_ref().and_then(AttemptOutcome::words) {
        Some(outcome) => format!("{words}; {outcome}"),
        None => words,
    }
}

fn describe_change(what: &TimelineEventKind, look: &Look) -> String {
    if matches!(what, TimelineEventKind::InputRose { onset, .. } if onset.is_rough()) {
        return format!("{what}, at about this time");
    }
    let (TimelineEventKind::Members { change, are_static }, to) = (what, look.glyphs().to) else {
        return what.to_string();
    };
    let effect = change.describe_consume_rate_change(to).map_or_default(|effect| format!(": {effect}"));
    format!("{}{}{effect}", change.describe(to), if *are_static { " (static)" } else { "" })
}

/// A change and what came of it: `14:02:10 (4 → 6 members): 60/s → 90/s`.
fn change(change: &Change, now: Option<Wall>, look: &Look) -> String {
    let to = look.glyphs().to;
    let effect = change.describe_consume_rate_change(to).unwrap_or_else(|| "effect not measured".to_owned());
    let began = look.zone.time(change.began, now);
    let time =
        if change.was_unwatched { format!("between {began} and {}", look.zone.time(change.ended, now)) } else { began };
    format!("{time} ({}): {effect}", change.describe(to))
}

/// An entry of what changed, with its time.
pub(crate) fn observation(observation: &TimelineEvent, tense: Tense, now: Option<Wall>, look: &Look) -> String {
    let words = match &observation.kind {
        TimelineEventKind::Members { change: members, are_static } => {
            format!("{}{}", change(members, now, look), if *are_static { "; static members" } else { "" })
        }
        rise @ TimelineEventKind::InputRose { onset, .. } if onset.is_rough() => {
            format!("{}: {rise}", onset.describe(observation.at, |wall| look.zone.time(wall, now)))
        }
        other => format!("{}: {}", look.zone.time(observation.at, now), other.describe(tense)),
    };
    with_outcome(words, observation)
}

/// What the last change has done for the open incident.
pub(crate) fn last_change(group: &GroupView, now: Option<Wall>, look: &Look) -> Option<String> {
    if let Some((last, broken)) = group.changes.last().zip(group.missed_forecast()) {
        return Some(format!("The {} change {broken}", look.zone.minute(last.began, now)));
    }
    let attempt = group
        .attempts()
        .iter()
        .rfind(|attempt| attempt.change().is_some())
        .filter(|it| group.is_outcome_telling(it))?;
    let last = attempt.change().filter(|change| Some(*change) == group.changes.last())?;
    let outcome = attempt.outcome.words()?;
    let (time, to) = (look.zone.minute(last.began, now), look.glyphs().to);
    let missing = match (group.rates.written, last.after) {
        (Some(input), Some(output))
            if last.has_raised_consume_rate() && group.is_overloaded() && input.per_second > output =>
        {
            format!(", but {} are still missing", crate::model::figures::rate(input.per_second - output))
        }
        _ => String::new(),
    };
    Some(format!(
        "The {time} change ({}) {outcome}: {}{missing}",
        last.describe(to),
        last.describe_consume_rate_change(to)?
    ))
}

/// The answer to a what-if question, or else the most urgent advice.
pub(crate) fn next_step(group: &GroupView, look: &Look) -> Option<NextStep> {
    let (all, more) = (split(group).0, group.advice().len());
    let action = all.first().map(|advice| shortened(advice, step(advice), |name| look.name(name, PART)));
    if let Some(action) = super::headroom::step_for_traffic(group) {
        return Some(NextStep { action, more });
    }
    if let Some(plan) = group.plan().filter(|_| group.is_plan_requested() && !(is_blocked(group) && action.is_some())) {
        return Some(NextStep { action: of_plan(group, plan, look), more });
    }
    Some(NextStep { action: action?, more: more - 1 })
}

/// The built-in assignor that Do is about, if the group can switch to it.
pub(crate) fn built_in_step(group: &GroupView) -> Option<Assignor> {
    let assignor = if group.is_plan_requested() {
        group.plan().filter(|plan| plan.fit == Fit::BuiltIn)?.assignor
    } else {
        group.advised_reassignment()?.assignor
    };
    (assignor.is_built_in() && group.current_assignor() != Some(assignor)).then_some(assignor)
}

/// Whether [`commands`] has any. It makes no text.
pub(crate) fn has_commands(group: &GroupView) -> bool {
    built_in_step(group).is_some()
        || group.advice().first().is_some_and(|first| {
            [first.check_command(), first.command(), first.suggested_config_lines()].iter().any(Option::is_some)
                || first.found.settings.iter().any(|setting| setting.value.is_some())
        })
}

/// The label of a line of a plan's properties.
pub(crate) const PROPERTY: &str = "property";

/// The commands and settings of the first piece of advice, with their labels. Each can be pasted as it is.
pub(crate) fn commands(group: &GroupView) -> Vec<(&'static str, String)> {
    if let Some(plan) = plan_properties::of_shown(group).filter(|_| group.is_plan_requested_or_advised()) {
        return plan.lines().map(|line| (PROPERTY, line.to_owned())).collect();
    }
    if let Some(assignor) = built_in_step(group) {
        return group.consumer_setup().settings(assignor).into_iter().map(|line| (PROPERTY, line)).collect();
    }
    let Some(first) = group.advice().first() else { return Vec::new() };
    let commands = [("check first", first.check_command()), ("command", first.command())];
    let lines = first.suggested_config_lines().into_iter().flat_map(str::lines).map(|line| ("config.toml", Some(line)));
    let given = commands.into_iter().chain(lines).filter_map(|(label, text)| Some((label, text?.to_owned())));
    let mut all: Vec<_> = given.collect();
    if all.is_empty() {
        let program = group.program();
        let statement = |setting: &Setting| Some(program.statement(setting.name, setting.value.as_ref()?));
        let settings = first.found.settings.iter().filter_map(statement);
        all.extend(settings.map(|setting| ("set", setting)));
    }
    all
}

/// The same for the clipboard. A pasted line runs at once, so a command that must wait for a check is a comment.
pub(crate) fn pasted_commands(group: &GroupView) -> Option<String> {
    let commands = commands(group);
    let is_checked = commands.iter().any(|(label, _)| *label == "check first");
    let line = |(label, text)| if is_checked && label == "command" { format!("# {text}") } else { text };
    commands.into_iter().map(line).reduce(|lines, next| format!("{lines}\n{next}"))
}

/// The cause that a piece of advice names.
pub(crate) fn why(advice: &Advice, look: &Look) -> Option<String> {
    let why = advice.has_own_why().then(|| why::present(&advice.found.cause))??;
    Some(shortened(advice, why, |name| look.name(name, PART)))
}

/// One piece of advice.
pub(crate) fn sentence(advice: &Advice, look: &Look) -> String {
    shortened(advice, text(advice), |name| look.name(name, PART))
}

/// The same with all names in full.
pub fn text(advice: &Advice) -> String {
    let words = |passage: &Passage| match passage {
        Passage::Words(words) => words.clone(),
        Passage::Cause(cause) => why::present(cause).unwrap_or_default(),
    };
    advice.found.full_text.iter().map(words).collect()
}

/// The next step in one sentence, with all names in full.
pub(crate) fn step(advice: &Advice) -> String {
    let found = &advice.found;
    if found.cause_in_summary == CauseInSummary::AfterStep
        && let Some(reason) = why::present(&found.cause)
    {
        return format!("{} ({})", found.next_step, lowercase_first_letter(&reason));
    }
    found.next_step.clone()
}

fn lowercase_first_letter(sentence: &str) -> String {
    let mut characters = sentence.chars();
    characters.next().into_iter().flat_map(char::to_lowercase).chain(characters).collect()
}

/// Abbreviates the topic and member names in a sentence of the advice with the function `short`.
pub(crate) fn shortened(advice: &Advice, words: String, short: impl Fn(&Name) -> String) -> String {
    advice.found.names_to_shorten.iter().fold(words, |words, name| words.replace(&*name.safe(), &short(name)))
}

/// What the plan would change, or that it would not help.
fn of_plan(group: &GroupView, plan: &PlanView, look: &Look) -> String {
    let (before, after) = drain_times(group, plan);
    let (subject, moves) = (subject(group, plan), plural(plan.moves, "partition"));
    if !group.would_gain() {
        return match (before.drain, after.drain) {
            (Drain::Never, Drain::Never) => format!("{subject} would not help: the lag still grows."),
            (_, Drain::Never) => format!("{subject} would make the lag grow."),
            (Drain::In(_) | Drain::Never, _) if !verdict::is_quiet(group) => format!("{subject} would not help."),
            _ => format!("{subject} would move {moves}."),
        };
    }
    // The highest load would be that of the hot partition, before and after.
    if let Some(partial) = group.planned_partial_recovery() {
        return format!("{subject} would move {moves}: {partial}.");
    }
    let to = look.glyphs().to;
    let loads = group
        .current_member_loads()
        .most_loaded_member()
        .zip(group.planned_loads().and_then(MemberLoads::most_loaded_member));
    // Without input, only the backlog is at stake.
    let loads = loads.filter(|((_, now), _)| now.produce_rate_over_capacity >= 0.01);
    let effect = if let Some(((_, now), (_, then))) = loads {
        format!("highest load {now} {to} {then}")
    } else {
        let now = group.largest_member_lag().map_or_else(|| "?".to_owned(), |lag| lag_sum(lag, group, look));
        format!("largest member lag {now} {to} {}", lag_sum(plan.largest_member_lag(), group, look))
    };
    format!("{subject} would move {moves}: {effect}.")
}

/// The change that a plan is about, such as `1 more member` or `Roundrobin with 1 more member`.
fn subject(group: &GroupView, plan: &PlanView) -> String {
    let is_own = group.current_assignor() == Some(plan.assignor);
    let assignor = capital(plan.assignor.name());
    match (plan::members(&plan.question), plan.question.max_moves) {
        (None, Some(most)) => format!("{assignor} with at most {}", plural(most as usize, "move")),
        (Some(members), _) if is_own => members,
        (Some(members), _) => format!("{assignor} with {members}"),
        (None, _) if plan.if_used => format!("If it used {}, it", plan.assignor),
        (None, _) => assignor,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_loss_of_members_is_no_cure_that_failed() {
        let outcome = |members| {
            let (before, after) = (Some(20.0), Some(10.0));
            let change = Change { members, before, after, is_in_open_incident: true, ..Change::default() };
            last_change(
                &{
                    let mut group = GroupView::named("g");
                    group.changes = vec![change];
                    group.judgement.severity = crate::diagnosis::rank::Severity::Critical;
                    group
                },
                None,
                &Look::plain(),
            )
        };
        assert!(outcome((2, 4)).is_some_and(|words| words.contains("did not help")));
        assert_eq!(outcome((4, 2)), None);
    }
}
