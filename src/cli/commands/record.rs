//! `lagtop record`: records without a terminal.

use std::process::ExitCode;
use std::time::Duration;

use anyhow::Context;
use tokio::signal::unix::{SignalKind, signal};
use tokio::time::{Instant, sleep_until};

use crate::cli::args::Record;
use crate::cli::logging::say;
use crate::cli::recordings::start_recorder;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling};
use crate::model::figures::{duration, megabytes};
use crate::model::name::safe;
use crate::recording::{Encoder, Recorder, Status};
use crate::source::{Input, Source};

/// How often a failure to write is looked for.
const LOOK: Duration = Duration::from_secs(1);

pub(in crate::cli) fn run(args: &Record, settings: &Settings) -> anyhow::Result<ExitCode> {
    let source = sources::prepare(settings, Polling::every(settings.interval()))?;
    let recorder = start_recorder(&args.output, args.max_size)?;
    let name = safe(&args.output.to_string_lossy()).into_owned();
    let began = Instant::now();
    let pseudonyms = settings.anonymize.pseudonyms()?;
    let source = || source().anonymous(pseudonyms);
    let (status, failure) = sources::block_on(record(source, recorder, args.time, &name))??;
    say(&format!("recorded {} to {name}: {}", duration(began.elapsed()), megabytes(status.written)));
    if let Some(failure) = failure {
        anyhow::bail!("{failure}");
    }
    if status.incomplete {
        anyhow::bail!("{name} is not complete: a part could not be written");
    }
    Ok(ExitCode::SUCCESS)
}

/// Records until the time is over, a signal comes, or the source ends. Returns why the source failed, if it did.
async fn record(
    start: impl FnOnce() -> Source,
    mut recorder: Recorder,
    time: Option<Duration>,
    name: &str,
) -> anyhow::Result<(Status, Option<String>)> {
    let catch = |kind| signal(kind).context("signals cannot be caught");
    let (mut interrupt, mut terminate) = (catch(SignalKind::interrupt())?, catch(SignalKind::terminate())?);
    let mut hangup = catch(SignalKind::hangup())?;
    // The time begins with the first poll, however long it takes to connect.
    let mut over = None;
    let mut source = start();
    let mut look = tokio::time::interval(LOOK);
    let (mut encoder, mut known) = (Encoder::default(), None);
    let failure = loop {
        tokio::select! {
            input = source.inputs.recv() => match input {
                Some(Input::Frame(frame)) => {
                    if over.is_none() && frame.is_shown() {
                        over = time.map(|time| Instant::now() + time);
                    }
                    encoder.push(&frame)?.into_iter().for_each(|piece| recorder.write(piece));
                }
                Some(Input::Ended { failure }) => break failure.map(|cause| cause.to_string()),
                None => break Some("the source has stopped".to_owned()),
            },
            _ = look.tick() => {
                let failure = recorder.status().failure;
                if failure != known {
                    match &failure {
                        Some(cause) => say(&format!("{name} cannot be written: {cause}. Trying again.")),
                        None => say(&format!("{name} is written again")),
                    }
                    known = failure;
                }
            }
            () = sleep_until(over.unwrap_or_else(Instant::now)), if over.is_some() => break None,
            _ = interrupt.recv() => break None,
            _ = terminate.recv() => break None,
            _ = hangup.recv() => break None,
        }
    };
    source.end().await;
    encoder.flush()?.into_iter().for_each(|piece| recorder.write(piece));
    Ok((recorder.finish(), failure))
}
