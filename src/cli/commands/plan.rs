//! `lagtop plan`: another assignment for one group, from a cluster, a simulation, a recording, or a saved input.

use std::future::pending;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use anyhow::anyhow;

use crate::assign::what_if::WhatIfError;
use crate::cli::args::Plan;
use crate::cli::error::UsageError;
use crate::cli::input::read_input;
use crate::cli::logging::say;
use crate::cli::named;
use crate::cli::recordings::reading_at;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling};
use crate::diagnosis::evidence::{Drain, PartitionLag};
use crate::diagnosis::monitor::metadata::around;
use crate::diagnosis::plan::{Question, QuestionError};
use crate::diagnosis::verdict::Unread;
use crate::diagnosis::view::{Feed, GroupView, View};
use crate::model::figures::{and_more, plural};
use crate::model::{Name, Problem, rfc3339};
use crate::output::report::plan::{MemberDetails, MemberNames, PlanFormat, PlanReport, Saved, describe, input};
use crate::output::report::{self, Outcome, Stay};

/// The time between polls while the rates are not known.
const INTERVAL: Duration = Duration::from_secs(1);

pub(in crate::cli) fn run(args: &Plan, settings: &Settings) -> anyhow::Result<ExitCode> {
    let mut more_members = args.members.unwrap_or(0);
    let (saved, members) = match &args.input {
        Some(file) => read(file, args, settings, &mut more_members)?,
        None => observed(args, settings)?,
    };
    let question = Question {
        assignor: args.assignor,
        max_moves: args.max_moves,
        members: more_members,
        without: args.without.iter().map(|typed| members.names.id(typed)).collect(),
        partitions: args.partitions.iter().map(|(topic, count)| (Name::new(topic), *count)).collect(),
        traffic: args.traffic,
    };
    let starts = members.is_start_unknown.then(|| saved.by_start());
    let report = PlanReport::of(&saved, members, &question).map_err(|error| refused(&error, &saved))?;
    let mut report = report.with_statistics(args.stats);
    if let Some(starts) = &starts {
        report = report.with_starts(starts).map_err(|error| refused(&error, &saved))?;
        if args.format == PlanFormat::Properties {
            say(
                "these settings assume auto.offset.reset=latest; if the group uses earliest, add --assume-reset earliest",
            );
        }
    }
    if let Some(obstacle) = report.why_no_properties().filter(|_| args.format == PlanFormat::Properties) {
        return Err(UsageError::Other(format!("--format properties: {obstacle}")).into());
    }
    // The settings often go straight into a file, where nobody reads their comments.
    if args.format == PlanFormat::Properties && report.has_only_downgrade() {
        say(
            "all settings are commented out: they need group.protocol=classic, which lagtop does not recommend, because \
             records that were not committed are read again. Leave out --format properties to see the other options",
        );
    }
    let text = report.print(args.format)?;
    report::print_text(&text)?;
    Ok(ExitCode::SUCCESS)
}

/// The group in a saved input or in a paste. A paste without owners uses up `more_members`.
fn read(
    file: &std::path::Path,
    args: &Plan,
    settings: &Settings,
    more_members: &mut i32,
) -> Result<(Saved, MemberDetails), UsageError> {
    let (text, name) = read_input(file)?;
    let error = |cause: &dyn std::fmt::Display| UsageError::Other(format!("--input {name}: {cause}"));
    let selection = settings.watch.selection()?;
    // A ticket's fence begins with a brace, too: `{noformat}`.
    if text.trim_start().strip_prefix('{').is_some_and(|rest| !rest.starts_with(char::is_alphabetic)) {
        let (saved, mut members) = Saved::read(&text).map_err(|cause| error(&cause))?;
        let unknown = input::unknown_keys(&text);
        if !unknown.is_empty() {
            say(&format!("--input {name}: unknown keys are ignored: {}", shortened(unknown)));
        }
        if saved.basis.protocol.is_none() {
            let kind = Name::new(&saved.kind);
            say(&format!(
                "--input {name}: no change can be recommended for the type \"{kind}\"; write classic or consumer"
            ));
        }
        if !selection.group(saved.group.raw()) {
            say(&format!("--input {name} has only group {}; --group is ignored", saved.group));
        }
        if let Some(named) = settings.rules.settings_for_group(&saved.group).program
            && members.program.replace(named).unwrap_or_else(|| saved.basis.program()) != named
        {
            // It was chosen for another client.
            members.held = None;
        }
        if settings.provenance.origin_of("drain-within").is_some() && members.drain_within != args.drain_within {
            (members.drain_within, members.held) = (args.drain_within, None);
        }
        members.held.take_if(|_| args.assume_reset.is_some_and(|reset| reset != saved.basis.reset));
        let basis = match args.assume_reset {
            Some(reset) if std::mem::take(&mut members.is_start_unknown) => saved.basis.with_known_offset_reset(reset),
            Some(reset) => saved.basis.with_reset(reset),
            None => saved.basis,
        };
        return Ok((Saved { basis, ..saved }, members));
    }
    let mut groups = describe::read(&text).map_err(|cause| error(&cause))?;
    let all = shortened(groups.keys().map(ToString::to_string).collect());
    let is_alone = groups.len() == 1;
    groups.retain(|id, group| selection.group(id.raw()) || (is_alone && group.is_unnamed));
    let exact = args.group.as_deref().and_then(|id| groups.remove_entry(id));
    let only = exact.or_else(|| groups.pop_first().filter(|_| groups.is_empty()));
    let (id, group) = only.ok_or_else(|| error(&format!("of its groups, name one with --group: {all}")))?;
    let id = args.group.as_deref().filter(|_| is_alone && group.is_unnamed).map_or(id, Name::new);
    let reset = settings
        .rules
        .settings_for_group(&id)
        .auto_offset_reset
        .or(settings.provenance.has_reset.then_some(settings.preferences.reset));
    let program = settings.rules.settings_for_group(&id).program.or_else(|| group.program());
    let new_members = if group.has_owners() { 0 } else { std::mem::take(more_members) };
    let saved = group.into_saved(id, usize::try_from(new_members).unwrap_or(0)).map_err(|cause| error(&cause))?;
    let members = MemberDetails {
        program,
        drain_within: args.drain_within,
        ..MemberDetails::from_ids(&saved.basis.input.members)
    };
    let basis = match reset {
        Some(reset) => saved.basis.with_reset(reset),
        None => describe::with_unknown_reset(saved.basis.with_reset(settings.preferences.reset)),
    };
    Ok((Saved { basis, ..saved }, members))
}

/// The group, as observed in a cluster or a recording.
fn observed(args: &Plan, settings: &Settings) -> anyhow::Result<(Saved, MemberDetails)> {
    let name = args.group.as_deref().unwrap_or_default();
    if !settings.files.is_empty() {
        return saved(&Outcome::of_past(reading_at(settings, args.at.as_ref())?.view), name, args.drain_within);
    }
    let start = sources::prepare(settings, Polling::default())?;
    let (state_file, mut monitor) = settings.monitor(say)?;
    let outcome = sources::block_on(async {
        let source = start();
        let enough = |view: &View| named::find(view, name).iter().all(|group| is_foretold(group));
        let stay = Stay { time: args.observe, interval: INTERVAL };
        report::observe(source, &mut monitor, settings.timeout(args.timeout), stay, enough, pending()).await
    })?;
    state_file.close(&monitor);
    let plan_input = saved(&outcome, name, args.drain_within)?;
    // A plan counts an unknown lag as 0, so it would show a late group as one that needs nothing.
    if let Some(group) = named::find(&outcome.view, name).into_iter().find(|group| awaits_every_lag(group)) {
        return Err(anyhow!(
            "no plan for group {}: none of its lags arrived in time; pass a longer --timeout",
            group.id
        ));
    }
    Ok(plan_input)
}

/// Whether no lag is known, and nothing but time is missing for that.
fn awaits_every_lag(group: &GroupView) -> bool {
    !group.partitions.is_empty()
        && group.partitions.iter().all(|partition| partition.lag == PartitionLag::Unknown)
        && !group.problems.iter().any(|problem| problem.lasting)
}

/// Whether waiting longer would not help: all drain times are known, now and under the plan, or there are none, and the
/// diagnosis has had its say on the options.
fn is_foretold(group: &GroupView) -> bool {
    let drains = [group.drains, group.plan().map(|plan| plan.drains)];
    let awaits_cause = group.basis.is_some() && group.is_cause_pending();
    // The plan of a healthy group balances its input.
    let awaits_input =
        group.basis.as_ref().is_some_and(|basis| !basis.knows_all_write_rates() && basis.pace.none.is_none());
    drains.iter().flatten().all(|drains| drains.group.drain != Drain::Unknown) && !awaits_cause && !awaits_input
}

fn saved(outcome: &Outcome, name: &str, drain_within: Duration) -> anyhow::Result<(Saved, MemberDetails)> {
    let typed = Name::new(name);
    let view = &outcome.view;
    if let Feed::Failed { cause } = &view.feed {
        return Err(UsageError::Other(cause.to_string()).into());
    }
    let Some(listing) = view.listing else {
        let problem = view.problems.first().map_or_else(|| "no answer within --timeout".into(), ToString::to_string);
        return Err(anyhow!("{} could not be read: {problem}", view.cluster.name));
    };
    let found = named::find(view, name);
    if found.len() > 1 {
        return Err(UsageError::Other(format!("--group {typed} matches {}; name one", list_of(&found))).into());
    }
    let Some(group) = found.first() else {
        if let Some(gone) = outcome.gone.first() {
            return Err(anyhow!("group {} expired or was deleted while lagtop watched it", gone.group.id));
        }
        if !listing.complete {
            let listed = plural(listing.total, "group");
            return Err(anyhow!("group {typed} not found among {listed} listed groups: {}", report::gap(view)));
        }
        let hint = view
            .unmatched_group_patterns_problem()
            .and_then(Problem::remedy)
            .unwrap_or("`lagtop snapshot` lists them".into());
        return Err(anyhow!("group {typed} not found among {} visible groups; {hint}", listing.total));
    };
    let Some(basis) = &group.basis else {
        return Err(anyhow!("no plan for group {}: {}", group.id, why_not(group)));
    };
    let saved = Saved {
        metadata: Some(around(view, group)),
        group: group.id.clone(),
        kind: group.kind.to_string(),
        taken_at: rfc3339(outcome.taken_at),
        simulated: view.cluster.simulated,
        basis: (**basis).clone(),
    };
    let names = MemberNames(group.members.iter().map(|member| (member.id.clone(), member.name())).collect());
    let options = (!group.advice().is_empty()).then(|| group.plan_options().clone());
    let (held, program) = (group.cached_option_search().cloned(), Some(group.program()));
    let (capacity_errors, is_start_unknown) =
        (group.capacity_error_margins(), group.backlog_if_reset_is_earliest().is_some());
    let caveat = group.caveat_about_options();
    // A recording has its own.
    let drain_within = group.plan_option_constraints().map_or(drain_within, |terms| terms.drain_within);
    Ok((
        saved,
        MemberDetails { names, capacity_errors, held, options, caveat, program, is_start_unknown, drain_within },
    ))
}

fn why_not(group: &GroupView) -> String {
    if let Some((member, bytes)) = group.members.iter().find_map(|member| Some((&member.id, member.undecodable?))) {
        let cause = Unread::NotDecodable { bytes };
        return format!("owners unknown: member {member}: {cause}");
    }
    match (&group.problems.first(), group.kind.is_consumer()) {
        (_, false) => format!("its type is {}; only classic and consumer groups have plans", group.kind),
        (Some(problem), _) if group.members.is_empty() => problem.to_string(),
        _ => "it has no members".to_owned(),
    }
}

/// `3 groups: a, b, c`.
fn list_of(groups: &[&Arc<GroupView>]) -> String {
    format!(
        "{}: {}",
        plural(groups.len(), "group"),
        shortened(groups.iter().map(|group| group.id.to_string()).collect())
    )
}

/// The first ten names, and how many more there are.
fn shortened(mut names: Vec<String>) -> String {
    let more = names.len().saturating_sub(10);
    names.truncate(10);
    format!("{}{}", names.join(", "), and_more(more))
}

/// The usage error for a question that makes no sense, with a remedy.
fn refused(error: &QuestionError, saved: &Saved) -> anyhow::Error {
    let input = &saved.basis.input;
    let remedy = match error {
        QuestionError::WhatIf(WhatIfError::NoSuchMember(_)) => {
            format!(
                "; its members are {}",
                shortened(input.members.iter().map(|member| member.id.to_string()).collect())
            )
        }
        QuestionError::WhatIf(WhatIfError::NoSuchTopic(_)) => {
            format!("; its topics are {}", shortened(input.topics.iter().map(|topic| topic.name.to_string()).collect()))
        }
        QuestionError::MaxMoves(_) => "; leave out --max-moves, or use --assignor lag-balanced".to_owned(),
        QuestionError::NoForecast => "; plan again with a longer --observe, or another --at".to_owned(),
        QuestionError::WhatIf(_) | QuestionError::Assign(_) | QuestionError::Tasks | QuestionError::UnknownCapacity => {
            String::new()
        }
    };
    UsageError::Other(format!("{error}{remedy}")).into()
}
