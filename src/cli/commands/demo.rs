//! `lagtop demo`: the dashboard on a simulated cluster.

use std::process::ExitCode;
use std::time::Duration;

use crate::cli::args::Demo;
use crate::cli::clusters::Each;
use crate::cli::logging::warn_on_screen;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling, Start};
use crate::cli::terminal::{deck, screen, show, show_several, watched};
use crate::input::source::demo::{self, Options, Scenario};
use crate::model::Name;
use crate::model::figures::duration;
use crate::output::report;
use crate::support::journal::Journal;

pub(in crate::cli) fn run(
    args: &Demo,
    settings: &Settings,
    clusters: &[Each<Settings>],
    journal: Journal,
) -> anyhow::Result<ExitCode> {
    if args.list {
        return Ok(report::print_text(list()).map(|()| ExitCode::SUCCESS)?);
    }
    let prepare = |settings: &Settings| -> anyhow::Result<Start> {
        let simulation = sources::simulation(settings, Polling::every(settings.interval()))?;
        let simulation =
            Options { speed: args.speed, captions: !args.no_captions && clusters.is_empty(), ..simulation };
        Ok(Box::new(|| demo::start(simulation)))
    };
    let options = screen(settings, journal, false)?;
    let label = Name::new("demo");
    if !clusters.is_empty() {
        return show_several(settings, clusters, label, prepare, options);
    }
    let deck = deck(&settings.recording, settings.blank_monitor())?;
    let start = prepare(settings)?;
    let monitor = settings.monitor(warn_on_screen)?;
    show(|| watched(settings, label, start(), deck, monitor), options)
}

/// The scenarios, one a line.
fn list() -> String {
    let line = |(name, lasts, about): (&str, Duration, &str)| format!("{name:<12} {:>6}  {about}\n", duration(lasts));
    let scenarios: String = Scenario::all().map(line).collect();
    let (name, about) = Scenario::SEVERAL;
    format!(
        "{scenarios}{name:<20} {about}\n\nlagtop demo --scenario NAME plays one, and NAME@30s begins 30 seconds later.\n"
    )
}
