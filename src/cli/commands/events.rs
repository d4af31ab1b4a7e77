//! `lagtop events`: one line for each thing that happens to a group.

use std::io::{self, ErrorKind, Write};
use std::process::ExitCode;

use anyhow::ensure;
use rustix::event::{PollFd, PollFlags, Timespec, poll};

use crate::cli::args::monitoring::{EventFormat, Events};
use crate::cli::error::UsageError;
use crate::cli::logging::say;
use crate::cli::recordings::{Opened, narrowed, open, warn_of_unmatched};
use crate::cli::settings::Settings;
use crate::cli::sources;
use crate::diagnosis::rebalances::GroupEvent;
use crate::diagnosis::view::View;
use crate::input::recording::Verify;
use crate::model::name::safe;
use crate::output::alerting::events::EventCursor;
use crate::output::report::json::event_line;
use crate::output::wording::cause;
use crate::session::playback::play_every_poll;

pub(in crate::cli) fn run(args: &Events, settings: &Settings) -> anyhow::Result<ExitCode> {
    let ended =
        if settings.files.is_empty() { of_cluster(args.format, settings) } else { of_recording(args.format, settings) };
    match ended {
        Err(error) if error.downcast_ref().map(io::Error::kind) != Some(ErrorKind::BrokenPipe) => Err(error),
        _ => Ok(ExitCode::SUCCESS),
    }
}

fn of_cluster(format: EventFormat, settings: &Settings) -> anyhow::Result<()> {
    let (mut cursor, mut was_read) = (EventCursor::default(), false);
    let ended = sources::watch(settings, async |watcher| {
        while !is_stdout_closed() {
            if let Some(change) = watcher.advance().await? {
                say(&change.to_string());
            }
            let view = watcher.view();
            if !was_read
                && view.listing.is_some()
                && view.groups.is_empty()
                && view.unmatched_group_patterns_problem().is_none()
            {
                say("no visible group matches the selection yet");
            }
            was_read |= view.listing.is_some();
            cursor.advance(&view).iter().try_for_each(|event| print(event, &view, format, settings))?;
        }
        Ok(())
    })?;
    ensure!(was_read || ended.is_some(), "nothing was read from the cluster");
    Ok(())
}

fn of_recording(format: EventFormat, settings: &Settings) -> anyhow::Result<()> {
    let selection = settings.watch.selection().map_err(UsageError::from)?;
    let Opened { tape, damage, ref settings, .. } = open(settings, Some(&selection), None, Verify::Fully, &[])?;
    for warning in &damage {
        say(warning);
    }
    let (state_file, monitor) = settings.monitor(say)?;
    let (mut cursor, mut has_match) = (EventCursor::with_history(), false);
    let monitor = play_every_poll(&tape, narrowed(monitor, &selection, None), |monitor| {
        let view = monitor.view();
        has_match |= !view.groups.is_empty();
        cursor.advance(&view).iter().try_for_each(|event| print(event, &view, format, settings))
    })?;
    warn_of_unmatched(&selection, &monitor);
    state_file.close(&monitor);
    ensure!(has_match, "no group of the recording matches the selection");
    Ok(())
}

fn print(event: &GroupEvent, view: &View, format: EventFormat, settings: &Settings) -> io::Result<()> {
    let GroupEvent { group, wall, what, .. } = event;
    let ownership = (!what.is_cluster_event())
        .then(|| settings.rules.settings_for_group(group).ownership)
        .flatten()
        .unwrap_or_default();
    let group = if what.is_cluster_event() { "(cluster)".to_owned() } else { group.to_string() };
    let text = cause::of_event(event, view);
    let line = match format {
        EventFormat::Text => {
            let time = settings.zone.moment(*wall);
            format!("{time}  {group}  {}  {}{}", what.name(), safe(&text), ownership.owner_and_runbook_suffix())
        }
        EventFormat::Json => event_line::text(event, text, &ownership)?,
    };
    let mut out = io::stdout().lock();
    writeln!(out, "{line}")?;
    out.flush()
}

/// The next event may be hours away, and `lagtop events | head -1` should end before it.
fn is_stdout_closed() -> bool {
    let stdout = io::stdout();
    // macOS watches nothing unless an event is asked for.
    let mut fds = [PollFd::new(&stdout, PollFlags::OUT)];
    poll(&mut fds, Some(&Timespec::default())).is_ok() && fds[0].revents().intersects(PollFlags::ERR | PollFlags::HUP)
}
