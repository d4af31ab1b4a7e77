//! `lagtop record`: records without a dashboard.

use std::io::{self, IsTerminal, Write};
use std::process::ExitCode;
use std::time::Duration;

use anyhow::{bail, ensure};
use tokio::time::{Instant, sleep_until};

use crate::cli::args::Record;
use crate::cli::logging::say;
use crate::cli::recordings::{cannot_record, start_recorder};
use crate::cli::settings::Settings;
use crate::cli::signals;
use crate::cli::sources::{self, Polling};
use crate::frame::Frame;
use crate::model::figures::{byte_size, duration};
use crate::model::name::safe;
use crate::recording::{Encoder, Recorder};
use crate::source::availability::Availability;
use crate::source::{Input, Source};

const STATUS_INTERVAL: Duration = Duration::from_secs(1);

pub(in crate::cli) fn run(args: &Record, settings: &Settings) -> anyhow::Result<ExitCode> {
    let start = sources::prepare(settings, Polling::every(settings.interval()))?;
    let pseudonyms = settings.anonymize.pseudonyms()?;
    let mut recording = Recording {
        args,
        name: safe(&args.output.to_string_lossy()).into_owned(),
        recorder: start_recorder(&args.output, args.max_size)?,
        encoder: Encoder::default(),
        availability: Availability::default(),
        began: Instant::now(),
        write_failure: None,
    };
    let ended = sources::block_on(async {
        let shutdown = signals::shutdown()?;
        let mut source = start().anonymous(pseudonyms);
        let ended = tokio::select! {
            ended = recording.follow(&mut source) => ended,
            () = shutdown => Ok(()),
        };
        source.end().await;
        ended
    })?;
    ended.and(recording.finish()).map(|()| ExitCode::SUCCESS)
}

struct Recording<'a> {
    args: &'a Record,
    name: String,
    recorder: Recorder,
    encoder: Encoder,
    availability: Availability,
    began: Instant,
    /// The last failure that the user was told.
    write_failure: Option<String>,
}

impl Recording<'_> {
    /// Records until the time is over or the source ends.
    async fn follow(&mut self, source: &mut Source) -> anyhow::Result<()> {
        // The time begins with the first poll, however long it takes to connect.
        let mut deadline = None;
        let mut ticks = tokio::time::interval(STATUS_INTERVAL);
        loop {
            tokio::select! {
                input = source.inputs.recv() => match input {
                    Some(Input::Frame(frame)) => {
                        if deadline.is_none() && frame.is_shown() {
                            deadline = self.args.time.map(|time| Instant::now() + time);
                        }
                        self.write(&frame)?;
                    }
                    Some(Input::Ended { failure: None }) => return Ok(()),
                    Some(Input::Ended { failure: Some(cause) }) => bail!("{cause}"),
                    None => bail!("the source has stopped"),
                },
                _ = ticks.tick() => self.report_status(),
                () = sleep_until(deadline.unwrap_or_else(Instant::now)), if deadline.is_some() => return Ok(()),
            }
        }
    }

    fn write(&mut self, frame: &Frame) -> anyhow::Result<()> {
        if let Frame::Hello(hello) = frame {
            self.recorder.check_source(hello).map_err(|error| cannot_record(&self.args.output, &error))?;
        }
        if let Some(change) = self.availability.observe(frame) {
            announce(&change.to_string());
        }
        self.encoder.push(frame)?.into_iter().for_each(|piece| self.recorder.write(piece));
        Ok(())
    }

    fn report_status(&mut self) {
        let (status, name) = (self.recorder.status(), &self.name);
        if status.failure != self.write_failure {
            match &status.failure {
                Some(cause) => announce(&format!("{name} cannot be written: {cause}. Trying again.")),
                None => announce(&format!("{name} is written again")),
            }
            self.write_failure = status.failure;
        }
        let state = match (&self.write_failure, self.availability.outage()) {
            (Some(_), _) => "cannot write",
            (_, Some(_)) => "no connection",
            _ if self.availability.was_read() => "recording",
            _ => "connecting",
        };
        set_status_line(&format!(
            "{state}: {}, {} (Ctrl-C stops)",
            duration(self.began.elapsed()),
            byte_size(status.written)
        ));
    }

    fn finish(mut self) -> anyhow::Result<()> {
        set_status_line("");
        self.encoder.flush()?.into_iter().for_each(|piece| self.recorder.write(piece));
        let (status, name) = (self.recorder.finish(), self.name);
        let cause = self.availability.outage().unwrap_or("no answer yet");
        ensure!(self.availability.was_read(), "nothing was read from the cluster: {cause}");
        say(&format!("recorded {} to {name}: {}", duration(self.began.elapsed()), byte_size(status.written)));
        let cause = status.failure.map(|cause| format!(": {cause}")).unwrap_or_default();
        ensure!(!status.incomplete, "{name} is not complete: a part could not be written{cause}");
        Ok(())
    }
}

/// Prints a message above the status line. It has the time, since it may be read the next morning.
fn announce(message: &str) {
    set_status_line("");
    say(&format!("{} {message}", humantime::format_rfc3339_seconds(std::time::SystemTime::now())));
}

/// Replaces the last line of the terminal, unless this is a background job or there is no terminal.
fn set_status_line(text: &str) {
    let mut stderr = io::stderr();
    if stderr.is_terminal() && rustix::termios::tcgetpgrp(&stderr) == Ok(rustix::process::getpgrp()) {
        let _ = write!(stderr, "\r\x1b[K{text}");
    }
}
