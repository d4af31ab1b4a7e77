//! `lagtop` without a command: the dashboard on a cluster.

use std::process::ExitCode;

use crate::cli::args::Dashboard;
use crate::cli::connection::Connection;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling};
use crate::cli::terminal::{deck, screen, show, warn_on_screen};
use crate::journal::Journal;
use crate::model::Name;
use crate::source::live;
use crate::tui;

pub(in crate::cli) fn run(args: &Dashboard, settings: &Settings, journal: Journal) -> anyhow::Result<ExitCode> {
    let launch = sources::launch(settings, &Connection::of(&settings.cluster)?, Polling::every(settings.interval()))?;
    let options = screen(settings, journal, Name::new(launch.settings.cluster()), false)?;
    let profile = settings.provenance.profile.as_ref().map(|name| (Name::new(name), settings.screen.profile_color));
    let options = tui::Options { profiles: args.profiles.clone(), profile, ..options };
    let deck = deck(&settings.recording, &settings.preferences)?;
    show(|| live::start(launch), deck, settings.monitor(warn_on_screen)?, options)
}
