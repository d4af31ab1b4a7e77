//! `lagtop` without a command: the dashboard on a cluster.

use std::process::ExitCode;

use crate::cli::args::Args;
use crate::cli::clusters::Each;
use crate::cli::connection::Connection;
use crate::cli::logging::warn_on_screen;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling};
use crate::cli::terminal::{deck, screen, show, show_several, watched};
use crate::input::collector::matchers;
use crate::input::source::live;
use crate::model::Name;
use crate::output::tui;
use crate::support::journal::Journal;

pub(in crate::cli) fn run(
    args: &Args,
    settings: &Settings,
    clusters: &[Each<Settings>],
    journal: Journal,
) -> anyhow::Result<ExitCode> {
    let launch_of = |settings: &Settings| -> anyhow::Result<live::Launch> {
        Ok(sources::launch(settings, &Connection::of(&settings.cluster)?, Polling::continuous(settings))?)
    };
    let profiles = args.dashboard.profiles.clone();
    if !clusters.is_empty() {
        let options = tui::Options { profiles, ..screen(settings, journal, false)? };
        let title = Name::new(settings.provenance.profile.clone().unwrap_or_default());
        let prepare = |settings: &Settings| Ok(sources::for_dashboard(settings, launch_of(settings)?)?);
        return show_several(settings, clusters, title, prepare, options);
    }
    let launch = launch_of(settings)?;
    let options = tui::Options { profiles, ..screen(settings, journal, false)? };
    let label = Name::new(launch.settings.cluster());
    let source = sources::for_dashboard(settings, launch)?;
    let profile = settings.provenance.profile.as_ref().map(|name| (Name::new(name), settings.screen.profile_color));
    let deck = deck(&settings.recording, settings.blank_monitor())?;
    let monitor = settings.monitor(warn_on_screen)?;
    let is_valid = |patterns: &str| matchers(&[patterns.to_owned()]).is_ok();
    let reselection = Some(tui::Reselection::new(settings.watch.groups.clone(), is_valid));
    let start = || tui::Watched { profile, reselection, ..watched(settings, label, source(), deck, monitor) };
    show(start, options)
}
