//! Opens the dashboard in the terminal, on any source.

use std::os::unix::process::CommandExt;
use std::process::{self, ExitCode};
use std::time::Duration;

use anyhow::Context;

use super::args::Recording;
use super::clusters::{self, Each};
use super::error::UsageError;
use super::logging::{say, warn_on_screen};
use super::recordings::start_recorder;
use super::settings::Settings;
use super::sources::{Start, runtime};
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::Feed;
use crate::input::recording::Keep;
use crate::input::source::Source;
use crate::model::{Name, millis};
use crate::output::{report, tui};
use crate::session::playback::Deck;
use crate::session::state_file::StateFile;
use crate::support::journal::Journal;

/// The most memory for frames of the past, in bytes.
const MAX_KEPT_BYTES: u64 = 64_000_000;

/// A cluster for the dashboard, without a profile and with a fixed selection. `label` names it until it reports its name.
pub(super) fn watched(
    settings: &Settings,
    label: Name,
    source: Source,
    deck: Deck,
    (state_file, monitor): (StateFile, Monitor),
) -> tui::Watched {
    tui::Watched {
        source,
        deck,
        monitor,
        state_file,
        label,
        profile: None,
        interval_ms: millis(settings.interval()),
        selects_topics: settings.selects_topics(),
        reselection: None,
        has_bell: settings.screen.bell,
    }
}

/// Opens the dashboard on one cluster. `start` runs inside the runtime, which a source needs for its tasks.
pub(super) fn show(start: impl FnOnce() -> tui::Watched, options: tui::Options) -> anyhow::Result<ExitCode> {
    let runtime = runtime()?;
    let cluster = {
        let _inside = runtime.enter();
        start()
    };
    finish(runtime, vec![cluster], None, options)
}

/// Opens the dashboard on several clusters, below an overview with this title.
pub(super) fn show_several(
    shared: &Settings,
    all: &[Each<Settings>],
    title: Name,
    prepare: impl Fn(&Settings) -> anyhow::Result<Start>,
    options: tui::Options,
) -> anyhow::Result<ExitCode> {
    let prepared = clusters::prepare(all, |settings| {
        let start = prepare(settings)?;
        Ok((settings, start, deck(&settings.recording, settings.blank_monitor())?, settings.monitor(warn_on_screen)?))
    });
    let runtime = runtime()?;
    let mut clusters = Vec::new();
    for (name, prepared) in prepared {
        let _inside = runtime.enter();
        clusters.push(match prepared {
            Ok((settings, start, deck, monitor)) => {
                let label = Name::new(settings.provenance.profiles.get(name.raw()).map_or("", String::as_str));
                let profile = Some((name, settings.screen.profile_color));
                tui::Watched { profile, ..watched(settings, label, start(), deck, monitor) }
            }
            Err(cause) => {
                let deck = deck(&Recording::default(), Monitor::default())?;
                let source = Source::failed(Name::new(cause));
                let failed = watched(shared, Name::default(), source, deck, Default::default());
                tui::Watched { profile: Some((name, None)), ..failed }
            }
        });
    }
    finish(runtime, clusters, Some(title), options)
}

/// `overview` is the title of the overview, if there are several clusters.
pub(super) fn finish(
    runtime: tokio::runtime::Runtime,
    mut watched: Vec<tui::Watched>,
    overview: Option<Name>,
    options: tui::Options,
) -> anyhow::Result<ExitCode> {
    let replay = options.replay;
    super::signals::handles_shutdown();
    for cluster in &mut watched {
        cluster.monitor = std::mem::take(&mut cluster.monitor).with_packed_groups();
    }
    let exit = runtime.block_on(tui::run(watched, overview, options));
    runtime.shutdown_timeout(Duration::from_secs(1));
    let (exit, views) = exit?;
    if let tui::Exit::Again(arguments) = exit {
        // A new process reads every setting as if it had been typed.
        let error = process::Command::new(std::env::current_exe()?).arg0("lagtop").args(arguments).exec();
        return Err(error).context("cannot start lagtop again");
    }
    // A cluster that was never read is a failure, also for who has quit. What was wrong stays in the terminal.
    let may_fail = matches!(exit, tui::Exit::Quit | tui::Exit::Failed) && !replay;
    let unread = views.iter().filter(|view| may_fail && view.feed != Feed::Ended).filter_map(report::unread);
    if let Some(code) = unread.inspect(|(_, cause)| say(cause)).map(|(code, _)| code).max() {
        return Ok(ExitCode::from(code));
    }
    Ok(ExitCode::from(exit.code()))
}

/// The options of the dashboard, or an error if this terminal cannot show it.
pub(super) fn screen(settings: &Settings, journal: Journal, keys_from_tty: bool) -> Result<tui::Options, UsageError> {
    let args = &settings.screen;
    let facts = tui::check_terminal(&tui::Environment::read(keys_from_tty), args.color)
        .map_err(|refusal| UsageError::Other(refusal.to_string()))?;
    let theme = args.theme.as_deref().unwrap_or(facts.theme);
    Ok(tui::Options {
        ask_background: (theme == tui::AUTO && facts.can_be_asked).then_some(Duration::from_secs(1)),
        theme: tui::Theme::load(theme, facts.depth).map_err(|error| UsageError::Other(error.to_string()))?,
        charset: if args.ascii { tui::Charset::Ascii } else { facts.charset },
        zone: settings.zone.clone(),
        mouse: args.mouse,
        keymap: args.keymap.clone(),
        columns: args.columns.clone(),
        profiles: Vec::new(),
        journal,
        replay: false,
        keys_from_tty,
        note: settings.provenance.warnings.first().cloned(),
    })
}

/// What keeps the past of a live dashboard, and records it if asked to.
pub(super) fn deck(args: &Recording, blank: Monitor) -> anyhow::Result<Deck> {
    let recorder = args.record.as_ref().map(|path| start_recorder(path, args.max_size)).transpose()?;
    let keep = Keep { time: args.keep_frames, bytes: MAX_KEPT_BYTES };
    Ok(Deck::live(blank, keep, recorder)?)
}
