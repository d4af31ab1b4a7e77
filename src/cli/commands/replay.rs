//! `lagtop replay`: the dashboard on a recording.

use std::io::{self, IsTerminal};
use std::process::ExitCode;
use std::time::Duration;

use crate::cli::args::{Recording, Replay, Watch};
use crate::cli::error::UsageError;
use crate::cli::logging::warn_on_screen;
use crate::cli::recordings::{Opened, moment, open, selects};
use crate::cli::settings::Settings;
use crate::cli::sources::runtime;
use crate::cli::terminal::{deck, finish, screen, show, watched};
use crate::diagnosis::evidence::limits::rule_book::PropertiesFileGroup;
use crate::diagnosis::monitor::Monitor;
use crate::input::recording::{Follower, Tape, Verify, group_ids};
use crate::input::source::{Source, recording};
use crate::model::frame::Pseudonyms;
use crate::model::name::safe;
use crate::model::{At, Name};
use crate::output::tui;
use crate::session::playback::{Deck, Place, Player};
use crate::session::state_file::StateFile;
use crate::support::journal::Journal;

/// How much of a stream from a pipe is kept, to go back in it.
const KEPT: Duration = Duration::from_secs(3600);

pub(in crate::cli) fn run(args: &Replay, settings: &Settings, journal: Journal) -> anyhow::Result<ExitCode> {
    let mut pseudonyms = settings.anonymize.pseudonyms()?;
    if settings.files.iter().any(|file| file.as_os_str() == "-") {
        let options = screen(settings, journal, true)?;
        if settings.files.len() > 1 || io::stdin().is_terminal() {
            let text = "replay - needs a pipe, with one stream, but stdin is a terminal or there are more files";
            return Err(UsageError::Other(text.into()).into());
        }
        if let Some(id) = &args.open {
            start_at(Name::new(id), settings);
        }
        let runtime = runtime()?;
        // Open the screen only after the first frame, so that the user can answer a password prompt of ssh.
        let source = runtime.block_on(async { recording::start(io::stdin()).anonymous(pseudonyms).opened().await });
        let source = source.map_err(|cause| anyhow::anyhow!("{cause}"))?;
        let deck = deck(&Recording { keep_frames: KEPT, ..Recording::default() }, settings.blank_monitor())?;
        let monitor = (StateFile::default(), monitor(settings));
        let stream = watched(settings, Name::new("standard input"), source, deck, monitor);
        return finish(runtime, vec![stream], None, options);
    }
    let names: Vec<_> = settings.files.iter().map(|file| safe(&file.to_string_lossy()).into_owned()).collect();
    let options = screen(settings, journal, false)?;
    let Opened { tape, mut damage, ref settings, .. } =
        open(settings, None, pseudonyms.as_mut(), Verify::Quickly, args.from.as_slice())?;
    let from = match args.from.as_deref() {
        None => Place::First,
        Some("start") => Place::Time(At::default()),
        Some(time) => Place::Time(moment(&tape, time, &options.zone)?),
    };
    if let Some(pattern) = &args.open {
        let at = if let Place::Time(at) = from { at } else { tape.range().0 };
        match find_group(pattern, &tape, at, pseudonyms.as_ref())? {
            Some(id) => start_at(id, settings),
            None => damage.insert(0, format!("--open {}: no group of the recording matches", safe(pattern))),
        }
    }
    // With pseudonyms, the tape is a copy, and what follows has real names.
    let follower = settings.files.last().filter(|_| pseudonyms.is_none()).cloned().map(Follower::new);
    let deck = Deck::play(Player::new(tape, monitor(settings), follower), from)?;
    for warning in &damage {
        tracing::warn!("{warning}");
    }
    let options = tui::Options { replay: true, note: damage.into_iter().next().or(options.note), ..options };
    let label = Name::new(names.join(" "));
    let blank = (StateFile::default(), settings.blank_monitor());
    show(|| tui::Watched { has_bell: false, ..watched(settings, label, Source::silent(), deck, blank) }, options)
}

/// A replay goes back and forth, so it has no state at its end to write.
fn monitor(settings: &Settings) -> Monitor {
    match &settings.state {
        Some(path) => StateFile::read_only(path, settings.blank_monitor(), warn_on_screen),
        None => settings.blank_monitor(),
    }
}

fn start_at(id: Name, settings: &Settings) {
    settings.rules.set_properties_file_group(PropertiesFileGroup { id, ..PropertiesFileGroup::default() });
}

/// A group that matches at a time or at the end. A page has `*` for each unusual character of a name, so the shortest
/// match is the likeliest.
fn find_group(pattern: &str, tape: &Tape, at: At, pseudonyms: Option<&Pseudonyms>) -> Result<Option<Name>, UsageError> {
    let selection = Watch { groups: vec![pattern.to_owned()], ..Watch::default() }.selection()?;
    let blocks = [at, tape.range().1].into_iter().filter_map(|at| tape.block(tape.block_at(at)).cloned());
    let ids = group_ids(&Tape::of(blocks.collect()));
    let is_selected = selects(&selection, pseudonyms);
    Ok(ids.into_iter().filter(|id| is_selected(id)).min_by_key(|id| id.raw().len()))
}
