//! Details of advice: each piece with the settings that it is about, and its source.

use crate::cause::Setting;
use crate::look::Look;
use crate::model::{Tense, Wall};
use crate::plan::PlannedChange;
use crate::tui::pages::Entry;
use crate::view::GroupView;
use crate::wording::{advice, plan, plan_properties};

/// The start of a group's page.
pub(super) fn first_step(group: &GroupView, look: &Look) -> Vec<Entry> {
    let commands = advice::commands(group);
    if commands.is_empty() {
        return Vec::new();
    }
    let mut entries = vec![Entry::title("Next step (y copies it)")];
    entries.extend(commands.into_iter().map(|(label, text)| match label {
        // They read like the file that they go into.
        advice::PROPERTY => Entry::text(text),
        _ => Entry::new(label, text),
    }));
    let first = group.advice().first().filter(|_| !group.is_plan_requested());
    entries.extend(first.map(|first| Entry::new("because", advice::sentence(first, look))));
    entries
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
    let Some(changed) = group.incident_timeline() else { return Vec::new() };
    let mut entries = vec![Entry::title("What changed")];
    entries.extend(changed.events.iter().map(|observation| {
        let label = if group.is_explained_by(observation) { "explains it" } else { "seen" };
        Entry::new(label, advice::observation(observation, Tense::Present, now, look))
    }));
    if changed.events.is_empty() {
        entries.push(Entry::new("seen", "nothing"));
    }
    entries
}

/// What would help the group.
pub(super) fn of_group(group: &GroupView, look: &Look) -> Vec<Entry> {
    let mut entries = Vec::new();
    for advice in group.advice() {
        if entries.is_empty() {
            entries.push(Entry::title("What would help the group"));
        }
        entries.push(Entry::new(advice.remedy, advice::sentence(advice, look)));
        entries.extend(
            advice.found.settings.iter().map(|setting| Entry::new(format!("  {}", setting.name), value(setting))),
        );
        entries.extend(advice.check_command().map(|command| Entry::new("  check first", command)));
        let is_shown_plan = advice.advised_option().is_some_and(PlannedChange::needs_custom_java_assignor)
            && plan_properties::applicable(group).is_some();
        entries.extend(advice.command().filter(|_| !is_shown_plan).map(|command| Entry::new("  command", command)));
        let lines = advice.suggested_config_lines().into_iter().flat_map(str::lines).enumerate();
        entries.extend(lines.map(|(index, line)| Entry::new(if index == 0 { "  config.toml" } else { " " }, line)));
        entries.push(Entry::new("  source", advice.source));
    }
    let (options, advised) = (group.plan_options(), group.plan_options().recommended());
    if !options.all_rows().is_empty() {
        entries.push(Entry::title("Options, the cheapest first"));
    }
    for option in options.options_to_display() {
        let label = if Some(option) == advised { "recommended" } else { "option" };
        entries.push(Entry::new(label, format!("{}: {}", option.label(), option.describe_effect())));
        if option.helps() {
            let label = if option.obstacle.is_some() { "  but" } else { "  takes" };
            entries.push(Entry::new(label, plan::effort(option, group.consumer_setup())));
        }
        if option.is_advisable() {
            entries.extend(
                option
                    .scale_outs_omitted_from_label()
                    .iter()
                    .map(|pool| Entry::new("  scale", pool.describe_scale_out())),
            );
            entries.extend(instruction(group, &option.change).map(|setting| Entry::new("  set", setting)));
        }
    }
    entries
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
