//! Details of advice: each piece with the settings that it is about, and its source.

use crate::diagnosis::cause::{Advice, Setting};
use crate::diagnosis::plan::{Mark, PlannedChange};
use crate::diagnosis::view::GroupView;
use crate::model::figures::capital;
use crate::model::{Tense, Wall};
use crate::output::look::Look;
use crate::output::tui::pages::Entry;
use crate::output::wording::{advice, plan, plan_properties};

/// The start of a group's page: how to take the `action` that Do has, and the evidence for it.
pub(super) fn next_step(group: &GroupView, action: Option<&str>, look: &Look) -> Vec<Entry> {
    let commands = commands(group);
    let title = if commands.is_empty() { "Next step" } else { "Next step (y copies it)" };
    let Some(first) = group.advice().first() else { return Entry::section(title, commands) };
    let text = advice::sentence(first, look);
    let evidence = action.and_then(|action| without_action(first, &text, action)).unwrap_or(text);
    let evidence: Vec<Entry> = (!evidence.is_empty()).then(|| Entry::text(evidence)).into_iter().collect();
    let further = settings_and_commands(group, first, &commands);
    // A plan's properties can fill the screen. A command may skip records, and only the sentences say when to run it.
    let is_evidence_first = has_properties(&commands) || first.command().is_some();
    let parts = if is_evidence_first { [evidence, commands, further] } else { [commands, evidence, further] };
    Entry::section(title, parts.concat())
}

/// What `y` copies.
fn commands(group: &GroupView) -> Vec<Entry> {
    let entry = |(label, text)| match label {
        // They read like the file that they go into.
        advice::PROPERTY => Entry::text(text),
        _ => Entry::new(label, text),
    };
    advice::commands(group).into_iter().map(entry).collect()
}

/// How to make a change. For the plan on screen, that is no command: `lagtop plan` would make a new one.
pub(super) fn instruction(group: &GroupView, change: &PlannedChange) -> Option<String> {
    match plan_properties::applicable(group) {
        Some(plan) if change.question_for_assignor_switch().as_ref() == Some(&plan.question) => Some(
            "the properties that y copies on the Assignment tab, for lagtop's examples/planned-assignor".to_owned(),
        ),
        _ => group.instruction_to_apply(change),
    }
}

/// What changed around the group's open incident.
pub(super) fn what_changed(group: &GroupView, now: Option<Wall>, look: &Look) -> Vec<Entry> {
    let Some(events) = group.what_changed() else { return Vec::new() };
    let entries = events.iter().map(|observation| {
        let label = if group.is_explained_by(observation) { "explains it" } else { "seen" };
        Entry::new(label, advice::observation(observation, Tense::Present, now, look))
    });
    Entry::section("What changed", entries.collect())
}

/// The `text` of a piece of advice without `action`; `None` if the rest would not be whole sentences.
fn without_action(advice: &Advice, text: &str, action: &str) -> Option<String> {
    let (before, after) = text.split_once(action.trim_end_matches('.'))?;
    let rest = match after.strip_prefix(": ") {
        // An option's forecast follows its colon. Other clauses may begin with a name, which must keep its case.
        Some(forecast) if advice.advised_option().is_some() => capital(forecast),
        _ => after.strip_prefix('.')?.trim_start().to_owned(),
    };
    Some(format!("{before}{rest}").trim_end().to_owned())
}

/// All that would help the group.
pub(super) fn of_group(group: &GroupView, look: &Look) -> Vec<Entry> {
    [Entry::section("What would help the group", steps(group, 0, &[], look)), options(group, false)].concat()
}

/// The same without what [`next_step`] has.
pub(super) fn after_next_step(group: &GroupView, look: &Look) -> Vec<Entry> {
    let commands = commands(group);
    let steps = Entry::section("What else would help", steps(group, 1, &commands, look));
    [steps, options(group, has_properties(&commands))].concat()
}

fn has_properties(commands: &[Entry]) -> bool {
    commands.iter().any(|entry| matches!(entry, Entry::Text(_)))
}

fn steps(group: &GroupView, skipped: usize, said: &[Entry], look: &Look) -> Vec<Entry> {
    let step = |(advice, number): (&Advice, usize)| {
        let text = Entry::new(format!("step {number}"), advice::sentence(advice, look));
        [text].into_iter().chain(settings_and_commands(group, advice, said))
    };
    group.advice().iter().zip(1..).skip(skipped).flat_map(step).collect()
}

/// What a piece of advice takes, and its source, without the lines that are already `said`.
fn settings_and_commands(group: &GroupView, advice: &Advice, said: &[Entry]) -> Vec<Entry> {
    let is_new = |words: &str| {
        !said.iter().any(|entry| matches!(entry, Entry::Text(line) | Entry::Pair(_, line) if line == words))
    };
    // The properties of the next step set the assignor.
    let is_in_properties =
        has_properties(said) && advice.advised_option().and_then(PlannedChange::question_for_assignor_switch).is_some();
    let is_repeated = |setting: &Setting| {
        setting
            .value
            .as_ref()
            .is_some_and(|value| is_in_properties || !is_new(&group.program().statement(setting.name, value)))
    };
    let settings = advice.found.settings.iter().filter(|setting| !is_repeated(setting));
    let mut entries: Vec<Entry> =
        settings.map(|setting| Entry::new(format!("  {}", setting.name), value(setting))).collect();
    let is_shown_plan = advice.advised_option().is_some_and(PlannedChange::needs_custom_java_assignor)
        && plan_properties::applicable(group).is_some();
    let command = if is_shown_plan { None } else { advice.command() };
    for (label, command) in [("  check first", advice.check_command()), ("  command", command)] {
        entries.extend(command.filter(|command| is_new(command)).map(|command| Entry::new(label, command)));
    }
    let configuration = advice.suggested_config_lines().filter(|lines| lines.lines().any(is_new));
    let lines = configuration.into_iter().flat_map(str::lines).enumerate();
    entries.extend(lines.map(|(index, line)| Entry::new(if index == 0 { "  config.toml" } else { " " }, line)));
    entries.push(Entry::new("  source", advice.source));
    entries
}

/// With `has_properties`, the page already has the settings of the marked option.
fn options(group: &GroupView, has_properties: bool) -> Vec<Entry> {
    let (options, mut entries) = (group.plan_options(), Vec::new());
    for option in options.options_to_display() {
        let label = options.mark_of(option).map_or("option", Mark::words);
        let effort = match option.obstacle {
            _ if !option.helps() => String::new(),
            Some(obstacle) => format!("; {obstacle}"),
            None => format!("; takes {}", plan::effort(option, group.consumer_setup())),
        };
        entries.push(Entry::new(label, format!("{}: {}{effort}", option.label(), option.describe_effect())));
        if !option.is_advisable() {
            continue;
        }
        entries.extend(
            option.scale_outs_omitted_from_label().iter().map(|pool| Entry::new("  scale", pool.describe_scale_out())),
        );
        if !has_properties || Some(option) != group.highlighted_option() {
            entries.extend(instruction(group, &option.change).map(|setting| Entry::new("  set", setting)));
        }
    }
    Entry::section("Options, the cheapest first", entries)
}

/// The value that would help, and the current one.
fn value(setting: &Setting) -> String {
    let least = if setting.at_least { "at least " } else { "" };
    let now = match &setting.now {
        Some(now) => format!("now {now}"),
        None if setting.is_seen() => "see the text".to_owned(),
        None => "no API shows its value".to_owned(),
    };
    setting.value.as_ref().map_or_else(|| now.clone(), |value| format!("{least}{value}; {now}"))
}
