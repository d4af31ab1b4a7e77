//! Recordings as commands use them: starting one, opening some, and the views at given moments.

use std::fs::File;
use std::io::{self, IsTerminal, Read};
use std::path::{Path, PathBuf};
use std::time::Duration;

use super::error::UsageError;
use super::logging::say;
use super::settings::Settings;
use crate::collector::Selection;
use crate::frame::Pseudonyms;
use crate::model::name::safe;
use crate::model::{At, Name, Zone};
use crate::monitor::view::View;
use crate::playback::Player;
use crate::recording::{Encoder, Recorder, RecordingError, Stream, Tape, Target, blocks};

/// A view that is this much older than the requested moment gets a warning.
const MAX_VIEW_AGE: Duration = Duration::from_secs(30);

/// Starts a recording to a file, or to standard output (`-`).
pub(super) fn start_recorder(path: &Path, max_size: Option<u64>) -> Result<Recorder, UsageError> {
    let is_stdout = path.as_os_str() == "-";
    if is_stdout && io::stdout().is_terminal() {
        return Err(UsageError::Other("-: the recording is not text, and stdout is a terminal".into()));
    }
    // Only a file of our own can make room by taking another name.
    let max_size = max_size.filter(|_| !is_stdout);
    let target = Target { path: if is_stdout { "/dev/stdout".into() } else { path.to_owned() }, max_size };
    Recorder::start(target).map_err(|error| {
        UsageError::Other(format!("the recording {} cannot be written: {error}", safe(&path.to_string_lossy())))
    })
}

/// Opens recordings and plain streams. Returns what is missing from them, too. With pseudonyms, all of it is read into
/// memory, so that no name is left.
pub(super) fn open(
    files: &[PathBuf],
    mut pseudonyms: Option<&mut Pseudonyms>,
) -> Result<(Tape, Option<String>), UsageError> {
    let (mut all, mut damage) = (Vec::new(), None);
    for path in files {
        let name = safe(&path.to_string_lossy()).into_owned();
        let failed = |error: RecordingError| UsageError::Other(format!("{name}: {error}"));
        let file = || File::open(path).map_err(|error| failed(error.into()));
        let is_stdin = path.as_os_str() == "-";
        if !is_stdin
            && pseudonyms.is_none()
            && let Some(blocks) = blocks(file()?).map_err(failed)?
        {
            if blocks.last().is_some_and(|last| !last.is_finished()) {
                let text = "has no end: lagtop was killed, or still writes it. Nothing before that is missing.";
                damage = Some(format!("{name} {text}"));
            }
            all.extend(blocks);
            continue;
        }
        let mut tape = Tape::default();
        let input: Box<dyn Read + Send> = if is_stdin { Box::new(io::stdin()) } else { Box::new(file()?) };
        match read(input, &mut tape, pseudonyms.as_deref_mut()) {
            Err(error) if tape.size() == 0 => return Err(failed(error)),
            Err(error) => damage = Some(format!("{name}: {error}")),
            Ok(()) => {}
        }
        all.extend(tape.into_blocks());
    }
    Ok((Tape::of(all), damage))
}

/// Reads a stream into memory.
fn read(
    input: Box<dyn Read + Send>,
    tape: &mut Tape,
    mut pseudonyms: Option<&mut Pseudonyms>,
) -> Result<(), RecordingError> {
    let (mut stream, mut encoder) = (Stream::open(input)?, Encoder::default());
    let read = loop {
        match stream.next_frame() {
            Ok(Some(mut frame)) => {
                if let Some(pseudonyms) = &mut pseudonyms {
                    pseudonyms.hide(&mut frame);
                }
                for piece in encoder.push(&frame)? {
                    tape.append(&piece, None);
                }
            }
            end => break end,
        }
    };
    if let Some(piece) = encoder.finish()? {
        tape.append(&piece, None);
    }
    read.map(|_| ())
}

/// The time of a recording that a text means: a time of day, or one relative to the beginning (`+5m`) or the end (`-5m`).
pub(super) fn moment(tape: &Tape, text: &str, zone: &Zone) -> Result<At, UsageError> {
    let (first, last) = tape.range();
    let relative = |sign: char| text.strip_prefix(sign).and_then(|time| humantime::parse_duration(time).ok());
    match (relative('+'), relative('-')) {
        (Some(on), _) => return Ok(first.plus(on)),
        (_, Some(back)) => return Ok(tape.ends().minus(back)),
        _ => {}
    }
    let middle = first.plus(last.since(first) / 2);
    let wall = zone.read(text, tape.started().at(middle));
    let wall = wall.ok_or_else(|| {
        UsageError::Other(format!("bad time \"{}\": write 03:12, 2026-07-04T03:12, +5m or -5m", safe(text)))
    })?;
    Ok(tape.started().when(wall))
}

/// The selected groups at each of the `times` (`--at`), or at the end if there is none, and the player that found them.
pub(super) fn views_at(
    settings: &Settings,
    times: &[String],
    mut pseudonyms: Option<&mut Pseudonyms>,
) -> Result<(Vec<View>, Player), UsageError> {
    let (selection, zone) = (settings.watch.selection()?, &settings.zone);
    let (tape, damage) = open(&settings.files, pseudonyms.as_deref_mut())?;
    let (begins, ends) = (tape.range().0, tape.ends());
    let started = tape.started();
    let time = |at: At| zone.moment(started.at(at));
    let mut moments = times.iter().map(|text| moment(&tape, text, zone)).collect::<Result<Vec<At>, _>>()?;
    if let Some(outside) = moments.iter().find(|at| **at < begins || **at > ends) {
        let text = format!("--at {}: the recording is from {} to {}", time(*outside), time(begins), time(ends));
        return Err(UsageError::Other(text));
    }
    if moments.is_empty() {
        moments.push(ends);
    }
    if let Some(text) = damage {
        say(&text);
    }
    let mut player = Player::new(tape, settings.preferences.clone());
    player.be_patient();
    let selected = selects(&selection, pseudonyms.as_deref());
    let mut views: Vec<View> = Vec::new();
    for at in moments {
        player.seek(at);
        let mut view = player.view();
        if at.since(view.now) > MAX_VIEW_AGE {
            say(&format!("nothing was recorded at {}. This is from {}.", time(at), time(view.now)));
        }
        view.groups.retain(|group| selected(&group.id));
        views.push(view);
    }
    Ok((views, player))
}

/// Whether a group is selected. The user selects by names, also where pseudonyms have replaced them.
pub(super) fn selects<'a>(
    selection: &'a Selection,
    pseudonyms: Option<&Pseudonyms>,
) -> impl Fn(&Name) -> bool + use<'a> {
    let replaced = pseudonyms.map(|pseudonyms| pseudonyms.groups(|group| selection.group(group.raw())));
    move |group| replaced.as_ref().map_or_else(|| selection.group(group.raw()), |all| all.contains(group))
}
