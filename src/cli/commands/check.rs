//! `lagtop check`: a monitoring plugin.

use std::process::ExitCode;

use anyhow::{Context, ensure};

use crate::alerting::check::{Check, Limit, Measure, Outcome, Status};
use crate::cli::args::{self, monitoring::Limits};
use crate::cli::recordings::reading_at;
use crate::cli::settings::Settings;
use crate::cli::sources;
use crate::collector::matchers;
use crate::monitor::view::View;
use crate::report::{print_text, progress};

pub(in crate::cli) fn run(args: &args::Check, settings: &Settings) -> anyhow::Result<ExitCode> {
    let check = Check {
        patterns: matchers(&settings.watch.groups)?,
        topics: matchers(&settings.watch.topics)?,
        limits: limits(&args.limits)?,
        is_gate: args.wait.is_some(),
    };
    let outcome = if settings.files.is_empty() {
        let timeout = args.wait.unwrap_or(args.timeout);
        sources::watch(settings, async |watcher| Ok(check.watch(watcher, timeout, show_progress).await?))?
            .context("interrupted")?
    } else {
        check.evaluate(&reading_at(settings, args.at.as_ref())?)
    };
    Ok(print(&outcome))
}

fn show_progress(view: &View) {
    progress::set(|| {
        if view.progress.all_seen { "waiting for the next commits".to_owned() } else { progress::reading(view) }
    });
}

/// Prints an error as a status line.
pub(in crate::cli) fn fail(error: &str) -> ExitCode {
    let first_paragraph: Vec<&str> = error.lines().map(str::trim).take_while(|line| !line.is_empty()).collect();
    print(&Outcome::settled(Status::Unknown, first_paragraph.join(" ")))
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
