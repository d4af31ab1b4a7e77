//! `lagtop record`: records without a dashboard.

use std::process::ExitCode;
use std::time::Duration;

use anyhow::{bail, ensure};
use tokio::time::{Instant, sleep_until};

use crate::cli::args::Record;
use crate::cli::error::UsageError;
use crate::cli::logging::{NonBlockingStderr, say};
use crate::cli::recordings::{cannot_record, start_recorder};
use crate::cli::settings::Settings;
use crate::cli::signals;
use crate::cli::sources::{self, Polling};
use crate::input::recording::{Encoder, Piece, Recorder};
use crate::input::source::availability::Availability;
use crate::input::source::{Input, Source};
use crate::model::Name;
use crate::model::figures::{byte_size, duration};
use crate::model::frame::{Frame, Stamped};
use crate::model::name::safe;

const STATUS_INTERVAL: Duration = Duration::from_secs(1);

pub(in crate::cli) fn run(args: &Record, settings: &Settings) -> anyhow::Result<ExitCode> {
    let start = sources::prepare(settings, Polling::continuous(settings))?;
    let pseudonyms = settings.anonymize.pseudonyms()?;
    let mut recording = Recording {
        args,
        name: safe(&args.output.to_string_lossy()).into_owned(),
        recorder: start_recorder(&args.output, args.max_size)?,
        encoder: Encoder::default(),
        availability: Availability::default(),
        began: Instant::now(),
        write_failure: None,
        held_back: None,
        stderr: NonBlockingStderr::start()?,
    };
    let ended = sources::block_on(async {
        let shutdown = signals::shutdown(signals::Hangup::Ends)?;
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
    /// `FILE.1` has another bootstrap list, so nothing is written until the cluster's id shows that it is the same one.
    held_back: Option<Vec<Piece>>,
    stderr: NonBlockingStderr,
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
                    Some(Input::Sample(_)) => {}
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
        if let Some(change) = self.availability.observe(frame) {
            announce(&mut self.stderr, &change.to_string());
        }
        let is_first = self.encoder.hello().is_none();
        let pieces = self.encoder.push(frame)?;
        match frame {
            Frame::Hello(_) if is_first && self.check_source(None).is_err() => {
                // What would not fit even with the same id is refused at once.
                self.check_source(self.recorder.earlier_cluster().as_ref())?;
                self.held_back = Some(Vec::new());
            }
            Frame::Full(Stamped { body, .. }) | Frame::Partial(Stamped { body, .. }) if self.held_back.is_some() => {
                let cluster_id = body.cluster.as_ref().and_then(|cluster| cluster.id.as_ref());
                if cluster_id.is_some() || body.progress.is_some_and(|progress| progress.all_seen) {
                    self.check_source(cluster_id)?;
                    self.held_back.take().into_iter().flatten().for_each(|piece| self.recorder.write(piece));
                }
            }
            _ => {}
        }
        match &mut self.held_back {
            Some(held_back) => held_back.extend(pieces),
            None => pieces.into_iter().for_each(|piece| self.recorder.write(piece)),
        }
        Ok(())
    }

    fn check_source(&self, cluster_id: Option<&Name>) -> Result<(), UsageError> {
        let checked = self.encoder.hello().map_or(Ok(()), |hello| self.recorder.check_source(hello, cluster_id));
        checked.map_err(|error| cannot_record(&self.args.output, &error))
    }

    fn report_status(&mut self) {
        let (status, name) = (self.recorder.status(), &self.name);
        if status.failure != self.write_failure {
            match &status.failure {
                Some(cause) => announce(&mut self.stderr, &format!("{name} cannot be written: {cause}. Trying again.")),
                None => announce(&mut self.stderr, &format!("{name} is written again")),
            }
            self.write_failure = status.failure;
        }
        let state = match (&self.write_failure, self.availability.outage()) {
            (Some(_), _) => "cannot write",
            (_, Some(_)) => "no connection",
            _ if self.availability.was_read() => "recording",
            _ => "connecting",
        };
        self.stderr.set_status_line(&format!(
            "{state}: {}, {} (Ctrl-C stops)",
            duration(self.began.elapsed()),
            byte_size(status.written)
        ));
    }

    fn finish(mut self) -> anyhow::Result<()> {
        self.stderr.erase_status_line();
        ensure!(
            self.held_back.is_none(),
            "nothing was recorded: the cluster has not said whether it is that of {}.1",
            self.name
        );
        self.encoder.flush()?.into_iter().for_each(|piece| self.recorder.write(piece));
        let (status, name) = (self.recorder.finish(), self.name);
        let cause = self.availability.outage().unwrap_or("no answer yet");
        ensure!(self.availability.was_read(), "nothing was read from the cluster: {cause}");
        say(&format!("recorded {} to {name}: {}", duration(self.began.elapsed()), byte_size(status.written)));
        let cause = status.failure.map_or_default(|cause| format!(": {cause}"));
        ensure!(!status.incomplete, "{name} is not complete: a part could not be written{cause}");
        Ok(())
    }
}

/// Prints a message above the status line. It has the time, since it may be read the next morning.
fn announce(stderr: &mut NonBlockingStderr, message: &str) {
    stderr.erase_status_line();
    say(&format!("{} {message}", humantime::format_rfc3339_seconds(std::time::SystemTime::now())));
}
