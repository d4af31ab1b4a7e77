//! Recordings as commands use them: starting one, opening some, and the views at given moments.

use std::fs::File;
use std::io::{self, IsTerminal};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use super::error::UsageError;
use super::help::is_address;
use super::logging::say;
use super::recorded_limits;
use super::settings::Settings;
use crate::diagnosis::monitor::{GroupFilter, Monitor};
use crate::diagnosis::view::View;
use crate::input::collector::Selection;
use crate::input::recording::{
    Block, Loaded, Recorder, Tape, Target, Verify, anonymize, earlier_part, group_ids, load, load_stream,
};
use crate::model::frame::Pseudonyms;
use crate::model::name::safe;
use crate::model::{At, Name, Snapshot, Wall, Zone};
use crate::output::alerting::reading::Reading;
use crate::output::report::progress;
use crate::session::playback::{Found, Query, STRETCH};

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
    Recorder::start(target).map_err(|error| cannot_record(path, &error))
}

pub(super) fn cannot_record(path: &Path, error: &io::Error) -> UsageError {
    UsageError::Other(format!("the recording {} cannot be written: {error}", safe(&path.to_string_lossy())))
}

pub(super) struct Opened {
    pub tape: Tape,
    /// A sentence for each time span that is lost.
    pub damage: Vec<String>,
    /// The reader's settings, over the limits that were recorded at the last of the times.
    pub settings: Settings,
    /// There is a `FILE.1` that is not on the tape.
    pub lacks_earlier_part: bool,
}

/// Opens the recordings and plain streams of the settings.
/// `FILE.1` is read too, if one of the `times` needs it.
/// With pseudonyms, all of it is read into memory, so that no name is left. The groups in them resolve `selection`.
pub(super) fn open(
    settings: &Settings,
    selection: Option<&Selection>,
    mut pseudonyms: Option<&mut Pseudonyms>,
    depth: Verify,
    times: &[String],
) -> Result<Opened, UsageError> {
    let (mut warnings, mut number) = (Vec::new(), 0);
    let mut read = |path: &Path| {
        number += 1;
        let name = safe(&path.to_string_lossy()).into_owned();
        let loaded = if path.as_os_str() == "-" {
            load_stream(io::stdin())
        } else {
            File::open(path).map_err(Into::into).and_then(|file| load(file, depth))
        };
        let is_broker = is_address(&name) && !path.exists();
        let hint = if is_broker { format!("; to connect to a broker, write -b {name}") } else { String::new() };
        let Loaded { blocks, losses } = loaded.map_err(|error| UsageError::Other(format!("{name}: {error}{hint}")))?;
        // Warnings become part of a report, and a path may name a cluster or a user.
        let is_anonymous =
            pseudonyms.is_some() || blocks.iter().find_map(Block::hello).is_some_and(|hello| hello.pseudonyms);
        let name = if is_anonymous { format!("recording {number}") } else { name };
        warnings.extend(losses.iter().map(|loss| loss.describe(&name, &settings.zone)));
        Ok::<_, UsageError>(blocks)
    };
    let mut all = Vec::new();
    for path in &settings.files {
        all.extend(read(path)?);
    }
    let mut tape = Tape::of(all);
    // `--max-size` has moved the older half to another file.
    let mut unread = match &settings.files[..] {
        [only] => only.canonicalize().ok().map(|current| earlier_part(&current)).filter(|part| part.is_file()),
        _ => None,
    };
    if let Some(part) = &unread
        && times.iter().any(|text| {
            moment(&tape, text, &settings.zone).is_ok_and(|at| at < tape.range().0.plus(STRETCH))
                && !text.starts_with('+')
        })
        && let Ok(earlier) = read(part)
    {
        unread = None;
        tape = Tape::of(earlier.into_iter().chain(tape.into_blocks()).collect());
    }
    if let Some(selection) = selection.filter(|selection| selection.is_ambiguous()) {
        selection.resolve(group_ids(&tape).iter().map(Name::raw));
    }
    let last = times.iter().filter_map(|text| moment(&tape, text, &settings.zone).ok()).max();
    let limits = recorded_limits::at(&tape, last.unwrap_or(tape.range().1)).unwrap_or_default();
    if let Some(pseudonyms) = &mut pseudonyms {
        tape = anonymize(&tape, pseudonyms).map_err(|error| UsageError::Other(format!("--anonymize: {error}")))?;
    }
    let settings = settings.over_recorded(&limits, pseudonyms.as_deref());
    Ok(Opened { tape, damage: warnings, settings, lacks_earlier_part: unread.is_some() })
}

/// Names the patterns of `--group` that match none of the groups that a monitor has met in a recording.
pub(super) fn warn_of_unmatched(selection: &Selection, monitor: &Monitor) {
    if let Some(problem) = selection.unmatched(monitor.groups_met().map(Name::raw), At::default())
        && !selection.has_all_groups()
    {
        say(&problem.to_string());
    }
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

/// The selected groups at each of the `times` (`--at`), or at the end if there is none, and the tape that they are on. In a
/// gap, a reading is later than its view.
pub(super) fn readings_at(
    settings: &Settings,
    times: &[String],
    mut pseudonyms: Option<&mut Pseudonyms>,
) -> Result<(Vec<Reading>, Tape), UsageError> {
    let (selection, zone) = (settings.watch.selection()?, &settings.zone);
    let Opened { tape, damage, settings, .. } =
        open(settings, Some(&selection), pseudonyms.as_deref_mut(), Verify::Fully, times)?;
    for warning in &damage {
        say(warning);
    }
    let (started, ends) = (tape.started(), tape.ends());
    let time = |at: At| zone.moment(started.at(at));
    let mut moments = times.iter().map(|text| moment(&tape, text, zone)).collect::<Result<Vec<At>, _>>()?;
    // Every time that lagtop prints must lead back here. The first view can be stamped before its block, and messages and
    // screens leave out the milliseconds.
    let first = started.at(tape.first_view().unwrap_or(ends).min(tape.range().0));
    let begins = started.when(Wall(first.0 - first.0.rem_euclid(1000)));
    if let Some(outside) = moments.iter().find(|at| !(begins..=ends).contains(at)) {
        let text = format!("--at {}: the recording is from {} to {}", time(*outside), time(begins), time(ends));
        return Err(UsageError::Other(text));
    }
    if moments.is_empty() {
        moments.push(ends);
    }
    let is_selected = selects(&selection, pseudonyms.as_deref());
    let last = moments.iter().copied().max().unwrap_or(ends);
    let progress = &|at| progress::of_recording(at, (begins, last));
    let (state_file, monitor) = settings.monitor(say)?;
    let monitor = narrowed(monitor, &selection, pseudonyms.as_deref());
    let Found { views, last: monitor } = Query { tape: &tape, monitor: &monitor, moments: &moments, progress }.run();
    let was_state_lost = state_file.was_lost();
    state_file.close(&monitor);
    let reading = |(mut view, now): (View, At)| {
        if now.since(view.now) > MAX_VIEW_AGE {
            say(&format!("nothing was recorded at {}. This is from {}.", time(now), time(view.now)));
        }
        if pseudonyms.is_none() {
            let ids = view.groups.iter().map(|group| &group.id).chain(monitor.groups_left_out());
            if let Some(unmatched) = selection.unmatched(ids.map(Name::raw), view.now) {
                // The recorder's own patterns matter less than the reader's.
                let problems = Arc::make_mut(&mut view.problems);
                problems.retain(|problem| !problem.is_unmatched_pattern());
                problems.push(unmatched);
            }
        }
        let vanished = monitor.vanished_critical_groups().into_iter().filter(|group| now == last && is_selected(group));
        Reading {
            view,
            now,
            readers_of_other_topics: Vec::new(),
            vanished: vanished.collect(),
            hidden_group_count: if now == last { monitor.hidden_group_count() } else { 0 },
            was_state_lost,
            logs: if now == last { monitor.logs() } else { Snapshot::default() },
        }
    };
    Ok((views.into_iter().zip(moments).map(reading).collect(), tape))
}

/// The selected groups at one time of a recording.
pub(super) fn reading_at(settings: &Settings, time: Option<&String>) -> Result<Reading, UsageError> {
    let (mut readings, _) = readings_at(settings, time.map_or_default(std::slice::from_ref), None)?;
    Ok(readings.pop().unwrap_or_else(|| View::default().into()))
}

/// Whether a group is selected. The user selects by names, also where pseudonyms have replaced them.
pub(super) fn selects(selection: &Selection, pseudonyms: Option<&Pseudonyms>) -> GroupFilter {
    let selection = selection.clone();
    let replaced = pseudonyms.map(|pseudonyms| pseudonyms.groups(|group| selection.group(group.raw())));
    Arc::new(move |group| replaced.as_ref().map_or_else(|| selection.group(group.raw()), |all| all.contains(group)))
}

/// Makes a new monitor judge only the selected groups of a recording.
pub(super) fn narrowed(monitor: Monitor, selection: &Selection, pseudonyms: Option<&Pseudonyms>) -> Monitor {
    if selection.has_all_groups() { monitor } else { monitor.judging_only(selects(selection, pseudonyms)) }
}
