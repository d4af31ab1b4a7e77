//! `lagtop snapshot`: the groups of a cluster now, or at a moment of a recording.

use std::future::pending;
use std::process::ExitCode;
use std::sync::Arc;

use crate::cli::args::{Snapshot, SnapshotFormat};
use crate::cli::clusters::{self, Each};
use crate::cli::error::UsageError;
use crate::cli::logging::say;
use crate::cli::recordings::readings_at;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling, Start};
use crate::diagnosis::view::View;
use crate::input::collector::matchers;
use crate::input::source::Source;
use crate::model;
use crate::output::alerting::metrics::render_once;
use crate::output::alerting::reading::Reading;
use crate::output::report::table::Contents;
use crate::output::report::{self, Outcome, Shape, Stay};
use crate::output::tui::{self, picture};
use crate::output::wording::selection::may_read_selected_topics;
use crate::session::playback::{Player, Timeline};

pub(in crate::cli) fn run(args: &Snapshot, settings: &Settings) -> anyhow::Result<ExitCode> {
    if args.screen.is_some() && args.format != SnapshotFormat::Svg {
        say("--screen does nothing without --format svg");
    }
    if settings.files.is_empty() { of_cluster(args, settings) } else { of_recording(args, settings) }
}

/// One table, or one document for each cluster.
pub(in crate::cli) fn run_several(
    args: &Snapshot,
    settings: &Settings,
    all: &[Each<Settings>],
) -> anyhow::Result<ExitCode> {
    let needs_one = |flag: &str| UsageError::Other(format!("{flag} needs one cluster: name one profile with -P"));
    let shape = match args.format {
        _ if settings.anonymize.is_wanted() => return Err(needs_one("--anonymize").into()),
        SnapshotFormat::Json => Shape::Json { full: !args.brief },
        _ if args.probe_keys => return Err(needs_one("--probe-keys").into()),
        _ if args.partitions => return Err(needs_one("--partitions").into()),
        SnapshotFormat::Table => Shape::Table,
        SnapshotFormat::Markdown => Shape::Markdown,
        SnapshotFormat::Svg | SnapshotFormat::Prometheus => return Err(needs_one("this --format").into()),
    };
    let prepared = clusters::prepare(all, |settings| Ok((settings, prepare(args, settings)?)));
    let outcomes = clusters::in_parallel(prepared, |(settings, start)| {
        let (outcome, _) = observe(args, settings, start)?;
        outcome.view.precompute_plans_and_advice();
        Ok((outcome, Contents { partitions: false, selects_topics: settings.selects_topics() }))
    });
    report::clusters::print(&outcomes, shape)
}

fn prepare(args: &Snapshot, settings: &Settings) -> Result<Start, UsageError> {
    if args.probe_keys && settings.anonymize.is_wanted() {
        return Err(UsageError::Other("--anonymize cannot hide keys: leave out --probe-keys".to_owned()));
    }
    if args.probe_keys && matches!(args.format, SnapshotFormat::Svg | SnapshotFormat::Prometheus) {
        return Err(UsageError::Other("--probe-keys needs --format table, markdown or json".to_owned()));
    }
    let all_topics = args.series.extras(settings.selects_groups()).has_all_topics();
    sources::prepare(settings, Polling { probe_time: args.probe_time, all_topics, ..Polling::default() })
}

fn of_cluster(args: &Snapshot, settings: &Settings) -> anyhow::Result<ExitCode> {
    let pseudonyms = settings.anonymize.pseudonyms()?;
    let (screen, start) = (args.shown(pseudonyms.as_ref()), prepare(args, settings)?);
    let (outcome, logs) = observe(args, settings, || start().anonymous(pseudonyms))?;
    print(&outcome, logs, args, settings, || draw(vec![outcome.view.clone()], screen, None, args, settings))
}

fn observe(
    args: &Snapshot,
    settings: &Settings,
    start: impl FnOnce() -> Source,
) -> anyhow::Result<(Outcome, model::Snapshot)> {
    let (state_file, mut monitor) = settings.monitor(say)?;
    let outcome = sources::block_on(async {
        let (mut source, timeout) = (start(), settings.timeout(args.timeout));
        let mut outcome = if args.observe.is_zero() {
            report::watch(&mut source, &mut monitor, timeout, Stay::default(), |_| true, pending()).await
        } else {
            let stay = Stay { time: args.observe, interval: settings.interval() };
            report::watch(&mut source, &mut monitor, timeout, stay, |_| false, sources::interrupted()).await
        };
        if args.probe_keys {
            outcome.samples = Some(report::samples::read(&mut source, &outcome.view).await);
        }
        source.end().await;
        outcome
    })?;
    state_file.close(&monitor);
    Ok((outcome, monitor.logs()))
}

fn of_recording(args: &Snapshot, settings: &Settings) -> anyhow::Result<ExitCode> {
    if args.at.len() > 1 && args.format != SnapshotFormat::Svg {
        return Err(UsageError::Other("only --format svg takes several moments (--at)".into()).into());
    }
    let mut pseudonyms = settings.anonymize.pseudonyms()?;
    let (readings, tape) = readings_at(settings, &args.at, pseudonyms.as_mut())?;
    let logs = readings.last().map_or_default(|reading| reading.logs.clone());
    let views: Vec<View> = readings.into_iter().map(|reading| reading.view).collect();
    let outcome = Outcome::of_past(views.last().cloned().unwrap_or_default());
    let screen = args.shown(pseudonyms.as_ref());
    print(&outcome, logs, args, settings, || {
        let mut player = Player::new(tape, settings.blank_monitor(), None);
        while player.improve().is_some() {}
        draw(views, screen, Some(Arc::new(player.timeline().clone())), args, settings)
    })
}

/// Prints a snapshot in the requested format. The exit code is the same for all formats.
fn print(
    outcome: &Outcome,
    logs: model::Snapshot,
    args: &Snapshot,
    settings: &Settings,
    draw: impl FnOnce() -> Result<String, UsageError>,
) -> anyhow::Result<ExitCode> {
    let contents = Contents { partitions: args.partitions, selects_topics: settings.selects_topics() };
    match args.format {
        SnapshotFormat::Table => report::print_with(outcome, Shape::Table, contents),
        SnapshotFormat::Markdown => report::print_with(outcome, Shape::Markdown, contents),
        SnapshotFormat::Json => report::print(outcome, Shape::Json { full: !args.brief }),
        SnapshotFormat::Svg | SnapshotFormat::Prometheus => {
            let (code, cause) = report::verdict(outcome);
            let text = if args.format == SnapshotFormat::Svg {
                draw()
            } else {
                let reading = Reading { logs, ..outcome.view.clone().into() };
                Ok(render_once(
                    if settings.selects_topics() { reading.without_readers_of_other_topics() } else { reading },
                    args.series.extras(settings.selects_groups()),
                    // A pattern would give a real name away, and matches no pseudonym.
                    if settings.anonymize.is_wanted() { Vec::new() } else { matchers(&settings.watch.groups)? },
                )?)
            };
            match text {
                Ok(text) => report::print_text(text)?,
                Err(error) if code == 0 => return Err(error.into()),
                // The group to draw is missing because nothing could be read.
                Err(_) => {}
            }
            if let Some(cause) = cause {
                say(&cause);
            }
            Ok(ExitCode::from(code))
        }
    }
}

/// A screen of the dashboard as a picture. `timeline` is that of a recording.
fn draw(
    mut views: Vec<View>,
    screen: Option<picture::ShotScreen>,
    timeline: Option<Arc<Timeline>>,
    args: &Snapshot,
    settings: &Settings,
) -> Result<String, UsageError> {
    for view in views.iter_mut().filter(|_| settings.selects_topics()) {
        view.groups.retain(|group| may_read_selected_topics(group));
    }
    let theme =
        tui::Theme::load(&args.theme, tui::Depth::True).map_err(|error| UsageError::Other(error.to_string()))?;
    let look = tui::Look { theme, charset: tui::Charset::Unicode, zone: settings.zone.clone() };
    let shot = picture::Shot { screen, timeline, size: args.size, look };
    picture::shoot(views, &shot).map_err(UsageError::Other)
}
