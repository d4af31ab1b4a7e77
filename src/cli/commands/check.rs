//! `lagtop check`: a monitoring plugin.

use std::process::ExitCode;

use anyhow::{Context, ensure};

use crate::cli::args::{self, monitoring::Limits};
use crate::cli::clusters::{self, Each};
use crate::cli::error::first_paragraph;
use crate::cli::recordings::reading_at;
use crate::cli::settings::Settings;
use crate::cli::signals::Hangup;
use crate::cli::sources::{self, Polling, Start};
use crate::diagnosis::view::View;
use crate::input::collector::matchers;
use crate::output::alerting::check::{Check, Limit, Measure, Outcome, Status};
use crate::output::report::{print_text, progress};

pub(in crate::cli) fn run(args: &args::Check, settings: &Settings) -> anyhow::Result<ExitCode> {
    let check = check(args, settings)?;
    let outcome = if settings.files.is_empty() {
        of_cluster(args, (&check, settings), sources::prepare(settings, Polling::every(settings.interval()))?)?
    } else {
        let reading = reading_at(settings, args.at.as_ref())?;
        check.evaluate(&if settings.selects_topics() { reading.without_readers_of_other_topics() } else { reading })
    };
    Ok(print(&outcome))
}

pub(in crate::cli) fn run_several(args: &args::Check, all: &[Each<Settings>]) -> anyhow::Result<ExitCode> {
    // A slip in a flag is no fault of each cluster.
    limits(&args.limits)?;
    let prepared = clusters::prepare(all, |settings| {
        Ok((check(args, settings)?, settings, sources::prepare(settings, Polling::every(settings.interval()))?))
    });
    let outcomes =
        clusters::in_parallel(prepared, |(check, settings, start)| of_cluster(args, (&check, settings), start));
    let or_unknown = |outcome: Result<_, _>| outcome.unwrap_or_else(|cause| Outcome::settled(Status::Unknown, cause));
    Ok(print(&Outcome::of_clusters(&outcomes.into_iter().map(|(name, it)| (name, or_unknown(it))).collect::<Vec<_>>())))
}

fn check(args: &args::Check, settings: &Settings) -> anyhow::Result<Check> {
    Ok(Check {
        patterns: matchers(&settings.watch.groups)?,
        topics: matchers(&settings.watch.topics)?,
        limits: limits(&args.limits)?,
        is_gate: args.wait.is_some(),
    })
}

fn of_cluster(args: &args::Check, (check, settings): (&Check, &Settings), start: Start) -> anyhow::Result<Outcome> {
    let timeout = args.wait.unwrap_or(args.timeout);
    sources::watch_prepared(settings, start, Hangup::Ends, async |watcher| {
        Ok(check.watch(watcher, timeout, show_progress).await?)
    })?
    .context("interrupted")
}

fn show_progress(view: &View) {
    progress::set(|| {
        if view.progress.all_seen { "waiting for the next commits".to_owned() } else { progress::reading(view) }
    });
}

/// Prints an error as a status line.
pub(in crate::cli) fn fail(error: &str) -> ExitCode {
    print(&Outcome::settled(Status::Unknown, first_paragraph(error)))
}

fn print(outcome: &Outcome) -> ExitCode {
    print_text(format!("{outcome}\n")).map_or(Status::Unknown, |()| outcome.status).exit_code().into()
}

fn limits(args: &Limits) -> anyhow::Result<Vec<Limit>> {
    let pairs = [
        (Measure::Lag, [args.warning_lag, args.critical_lag].map(|records| Some(records? as f64))),
        (Measure::TimeLag, [args.warning_time_lag, args.critical_time_lag].map(|time| Some(time?.as_secs_f64()))),
        (Measure::IdleMembers, [args.warning_idle, args.critical_idle].map(|count| count.map(f64::from))),
        (Measure::Rebalances, [args.warning_rebalances, args.critical_rebalances].map(|count| count.map(f64::from))),
    ];
    let limits = pairs.into_iter().map(|(measure, [warning, critical])| {
        let flag = measure.name().replace('_', "-");
        ensure!(critical.is_none() || warning <= critical, "--warning-{flag} must not be above --critical-{flag}");
        Ok(Limit { measure, warning, critical })
    });
    limits.collect()
}
