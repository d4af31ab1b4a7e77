//! Opens the dashboard in the terminal, on any source.

use std::os::unix::process::CommandExt;
use std::process::{self, ExitCode};
use std::time::Duration;

use anyhow::Context;

use super::args::Recording;
use super::error::UsageError;
use super::logging::say;
use super::recordings::start_recorder;
use super::settings::Settings;
use super::sources::runtime;
use crate::journal::Journal;
use crate::model::{Name, millis};
use crate::monitor::view::Feed;
use crate::monitor::{Monitor, Preferences};
use crate::playback::Deck;
use crate::recording::Keep;
use crate::source::Source;
use crate::state_file::StateFile;
use crate::{report, tui};

/// The most memory for frames of the past, in bytes.
const MAX_KEPT_BYTES: u64 = 64_000_000;

/// Adds a warning to the dashboard's problems. Nothing else may write to the terminal while it is open.
pub(super) fn warn_on_screen(text: &str) {
    tracing::warn!("{text}");
}

/// Opens the dashboard on a source.
pub(super) fn show(
    start: impl FnOnce() -> Source,
    deck: Deck,
    monitor: (StateFile, Monitor),
    options: tui::Options,
) -> anyhow::Result<ExitCode> {
    let runtime = runtime()?;
    let source = {
        let _inside = runtime.enter();
        start()
    };
    finish(runtime, source, deck, monitor, options)
}

pub(super) fn finish(
    runtime: tokio::runtime::Runtime,
    source: Source,
    deck: Deck,
    (state_file, monitor): (StateFile, Monitor),
    options: tui::Options,
) -> anyhow::Result<ExitCode> {
    let replay = options.replay;
    super::signals::handles_shutdown();
    let exit = runtime.block_on(tui::run_saving(source, deck, monitor.packing(), state_file, options));
    runtime.shutdown_timeout(Duration::from_secs(1));
    let (exit, view) = exit?;
    if let tui::Exit::Again(arguments) = exit {
        // A new process reads every setting as if it had been typed.
        let error = process::Command::new(std::env::current_exe()?).arg0("lagtop").args(arguments).exec();
        return Err(error).context("cannot start lagtop again");
    }
    // A cluster that was never read is a failure, also for who has quit. What was wrong stays in the terminal.
    if matches!(exit, tui::Exit::Quit | tui::Exit::Failed)
        && !replay
        && view.feed != Feed::Ended
        && let Some((code, cause)) = report::unread(&view)
    {
        say(&cause);
        return Ok(ExitCode::from(code));
    }
    Ok(ExitCode::from(exit.code()))
}

/// The options of the dashboard, or an error if this terminal cannot show it.
pub(super) fn screen(
    settings: &Settings,
    journal: Journal,
    label: Name,
    keys_from_tty: bool,
) -> Result<tui::Options, UsageError> {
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
        profile: None,
        selects_topics: settings.selects_topics(),
        journal,
        label,
        interval_ms: millis(settings.interval()),
        replay: false,
        keys_from_tty,
        note: settings.provenance.warnings.first().cloned(),
    })
}

/// What keeps the past of a live dashboard, and records it if asked to.
pub(super) fn deck(args: &Recording, preferences: &Preferences) -> anyhow::Result<Deck> {
    let recorder = args.record.as_ref().map(|path| start_recorder(path, args.max_size)).transpose()?;
    let keep = Keep { time: args.keep_frames, bytes: MAX_KEPT_BYTES };
    Ok(Deck::live(preferences.clone(), keep, recorder)?)
}
