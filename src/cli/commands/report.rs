//! `lagtop report`: reviews an incident, from a recording or from what a cluster still knows of it.

use std::io::IsTerminal;
use std::path::Path;
use std::process::ExitCode;
use std::sync::mpsc;
use std::time::Duration;

use anyhow::Context;

use crate::cli::args::{Report, ReportFormat};
use crate::cli::error::UsageError;
use crate::cli::logging::say;
use crate::cli::recordings::{Opened, moment, narrowed, open, warn_of_unmatched};
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling};
use crate::diagnosis::monitor::Monitor;
use crate::input::recording::{Encoder, Tape, Verify};
use crate::input::source::Input;
use crate::model::At;
use crate::model::frame::{Frame, Pseudonyms};
use crate::output::report::{self, Stay, incident, print_text, progress};
use crate::output::tui::{Charset, Look, Theme};
use crate::session::playback::play_between;

/// What a cluster is asked for if the user names no time.
const LAST: Duration = Duration::from_secs(3600);

pub(in crate::cli) fn run(args: &Report, settings: &Settings) -> anyhow::Result<ExitCode> {
    let (output, format) = destination(args)?;
    let zone = settings.zone.clone();
    let selection = settings.watch.selection().map_err(UsageError::from)?;
    let mut pseudonyms = settings.anonymize.pseudonyms()?;
    let is_live = settings.files.is_empty();
    let Opened { tape, mut damage, settings, lacks_earlier_part } = if is_live {
        let tape = recorded(watch(args, settings)?, pseudonyms.as_mut())?;
        Opened { tape, damage: Vec::new(), settings: settings.clone(), lacks_earlier_part: false }
    } else {
        let last = args.last.map(|last| format!("-{}s", last.as_secs()));
        let times: Vec<String> = [args.from.clone(), args.to.clone(), last].into_iter().flatten().collect();
        open(settings, Some(&selection), pseudonyms.as_mut(), Verify::Fully, &times)?
    };

    let time = |text: &Option<String>| text.as_deref().map(|text| moment(&tape, text, &zone)).transpose();
    let (from, to) = (time(&args.from)?, time(&args.to)?);
    if from.zip(to).is_some_and(|(from, to)| from > to) {
        return Err(UsageError::Other("--from is later than --to".into()).into());
    }
    let last = args.last.or((is_live && from.is_none()).then_some(LAST));
    let from = last.map(|last| tape.ends().minus(last)).or(from);
    if let Some(from) = from.filter(|from| !is_live && tape.range().0.since(*from) >= Duration::from_secs(1)) {
        let [asked, begins] = [from, tape.range().0].map(|at| zone.moment(tape.started().at(at)));
        damage.insert(0, format!("Not covered: {asked} to {begins}, when the recording begins."));
    }
    if lacks_earlier_part && from.is_none() {
        let begins = zone.moment(tape.started().at(tape.range().0));
        damage.insert(
            0,
            format!("Not covered: the time before {begins}. To include it, also name the file that ends in .1."),
        );
    }
    for warning in &damage {
        say(warning);
    }
    let (state_file, monitor) = settings.monitor(say)?;
    // A collector has applied the selection already.
    let monitor = if is_live { monitor } else { narrowed(monitor, &selection, pseudonyms.as_ref()) };
    let (has_selection, mut left_out) = (!settings.watch.groups.is_empty(), 0);
    let look = Look { theme: Theme::mono(), charset: Charset::Unicode, zone };
    let scope = incident::Scope { from, has_selection, look };
    let time = (from.unwrap_or_default(), to.unwrap_or(At(i64::MAX)));
    let played = (tape.range().0, time.1.min(tape.ends()));
    let play = |look: &mut dyn FnMut(&Monitor, Duration)| {
        let monitor = play_between(&tape, monitor, time, |monitor, leap| {
            progress::of_recording(monitor.now(), played);
            look(monitor, leap);
        });
        if !is_live && pseudonyms.is_none() {
            warn_of_unmatched(&selection, &monitor);
        }
        left_out = monitor.groups_left_out().count();
        state_file.close(&monitor);
    };
    let incident = incident::review(play, scope);
    if incident.is_too_late() || to.is_some_and(|to| to < tape.range().0) {
        anyhow::bail!("nothing was recorded between --from and --to");
    }
    match (incident.has_groups(), has_selection, incident.groups() + if has_selection { left_out } else { 0 }) {
        (false, true, _) if is_live => anyhow::bail!("no group of the cluster matches the selection"),
        (false, _, 0) => anyhow::bail!("{} has no groups", if is_live { "the cluster" } else { "the recording" }),
        (false, true, all) => anyhow::bail!("none of the {all} groups in the recording matches the selection"),
        _ => {}
    }
    let document = incident.document(damage);
    let text = match format {
        ReportFormat::Html => document.html(),
        ReportFormat::Markdown => document.markdown(),
    };
    match output {
        Some(path) => {
            let written = incident::REPORT.replace(path, text.as_bytes());
            written.with_context(|| format!("the report {} cannot be written", path.display()))?;
        }
        None => print_text(text)?,
    }
    Ok(ExitCode::SUCCESS)
}

/// The file to write, and its format. This is checked first, because a report can take minutes.
fn destination(args: &Report) -> Result<(Option<&Path>, ReportFormat), UsageError> {
    let refused = |why: &str| Err(UsageError::Other(why.to_owned()));
    let Some(path) = args.output.as_deref().filter(|path| *path != Path::new("-")) else {
        if args.output.is_none() && args.format == ReportFormat::Html && std::io::stdout().is_terminal() {
            return refused("the report is a page of HTML: add -o report.html, or read it here with --format markdown");
        }
        return Ok((None, args.format));
    };
    let has_extension = |extension: &str| path.extension().is_some_and(|it| it.eq_ignore_ascii_case(extension));
    if has_extension("lagtop") {
        return refused("-o names the report, and .lagtop is the ending of a recording: write -o report.html");
    }
    let checked = incident::REPORT.check_replaceable(path);
    checked.map_err(|cause| UsageError::Output { what: "report", path: path.to_owned(), cause })?;
    Ok((Some(path), if has_extension("md") { ReportFormat::Markdown } else { args.format }))
}

/// Watches a cluster for a while. Returns everything that it says, also about the time before.
fn watch(args: &Report, settings: &Settings) -> anyhow::Result<Vec<Frame>> {
    let start = sources::prepare(settings, Polling::default())?;
    let (copies, frames) = mpsc::channel();
    let copy = move |input: &mut Input| {
        if let Input::Frame(frame) = input {
            let _ = copies.send(frame.clone());
        }
    };
    let mut monitor = settings.blank_monitor();
    let stay = Stay { time: args.observe, interval: settings.interval() };
    let outcome = sources::block_on(async {
        report::observe(
            start().each(copy),
            &mut monitor,
            settings.timeout(args.timeout),
            stay,
            |_| false,
            sources::interrupted(),
        )
        .await
    })?;
    match report::unread(&outcome.view) {
        None => Ok(frames.try_iter().collect()),
        Some((2, cause)) => Err(UsageError::Other(cause).into()),
        Some((_, cause)) => anyhow::bail!("{cause}"),
    }
}

/// The frames as a recording in memory.
fn recorded(frames: Vec<Frame>, mut pseudonyms: Option<&mut Pseudonyms>) -> std::io::Result<Tape> {
    let (mut tape, mut encoder) = (Tape::default(), Encoder::default());
    for mut frame in frames {
        if let Some(pseudonyms) = &mut pseudonyms {
            pseudonyms.hide(&mut frame);
        }
        encoder.push(&frame)?.iter().for_each(|piece| tape.append(piece, None));
    }
    Ok(tape)
}
