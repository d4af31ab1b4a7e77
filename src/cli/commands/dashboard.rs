//! `lagtop` without a command: the dashboard on a cluster.

use std::process::ExitCode;

use crate::cli::args::Args;
use crate::cli::clusters::Each;
use crate::cli::connection::Connection;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling};
use crate::cli::terminal::{deck, finish, screen, show_several, warn_on_screen};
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
        Ok(sources::launch(settings, &Connection::of(&settings.cluster)?, Polling::every(settings.interval()))?)
    };
    if !clusters.is_empty() {
        let options =
            screen(settings, journal, Name::new(settings.provenance.profile.clone().unwrap_or_default()), false)?;
        let prepare = |settings: &Settings| Ok(sources::for_dashboard(settings, launch_of(settings)?));
        return show_several(clusters, prepare, tui::Options { profiles: args.dashboard.profiles.clone(), ..options });
    }
    let launch = launch_of(settings)?;
    let options = screen(settings, journal, Name::new(launch.settings.cluster()), false)?;
    let profile = settings.provenance.profile.as_ref().map(|name| (Name::new(name), settings.screen.profile_color));
    let options = tui::Options { profiles: args.dashboard.profiles.clone(), profile, ..options };
    let deck = deck(&settings.recording, settings.blank_monitor())?;
    let (monitor, runtime) = (settings.monitor(warn_on_screen)?, sources::runtime()?);
    let source = {
        let _inside = runtime.enter();
        sources::for_dashboard(settings, launch)()
    };
    let is_valid = |patterns: &str| matchers(&[patterns.to_owned()]).is_ok();
    let reselection = Some(tui::Reselection::new(settings.watch.groups.clone(), is_valid));
    let has_bell = settings.screen.bell;
    let watched = tui::Watched { reselection, has_bell, ..tui::Watched::only(source, deck, monitor, &options) };
    finish(runtime, vec![watched], None, options)
}
