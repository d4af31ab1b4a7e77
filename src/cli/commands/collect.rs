//! `lagtop collect`: writes frames to standard output.

use std::io::{self, BufReader, BufWriter, Write};
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use anyhow::Context;
use tokio::sync::mpsc;

use crate::cli::args::Collect;
use crate::cli::connection::Connection;
use crate::cli::error::UsageError;
use crate::cli::settings::Settings;
use crate::cli::sources::{self, Polling};
use crate::input::collector;
use crate::input::source::{Input, Source, demo};
use crate::model::frame::encode;

pub(in crate::cli) fn run(args: &Collect, settings: &Settings) -> anyhow::Result<ExitCode> {
    let polling = Polling::continuous(settings);
    if settings.simulation.is_some() {
        return simulate(sources::simulation(settings, polling)?);
    }
    let (settings, orders) = if args.orders {
        // Ctrl-C and Ctrl-Z reach the whole foreground process group. Ignore them here: the parent decides what they
        // mean.
        let ignored = Arc::new(AtomicBool::new(false));
        for signal in [signal_hook::consts::SIGINT, signal_hook::consts::SIGTSTP] {
            signal_hook::flag::register(signal, Arc::clone(&ignored)).context("ignoring signals")?;
        }
        collector::read_orders(BufReader::new(io::stdin())).map_err(|error| UsageError::Other(format!("{error:#}")))?
    } else {
        let settings = sources::launch(settings, &Connection::of(&settings.cluster)?, polling)?.settings;
        // No orders will come, but the run would end if the sender were dropped.
        let (sender, receiver) = mpsc::channel(1);
        std::mem::forget(sender);
        (settings, receiver)
    };
    // One thread: the collector mostly waits, and each hand-over between threads would wake another one.
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().context("starting the async runtime")?;
    let outcome = runtime.block_on(collector::run(settings, orders, io::stdout()));
    runtime.shutdown_timeout(Duration::from_millis(200));
    outcome.map(|()| ExitCode::SUCCESS)
}

/// Writes the frames of a simulated cluster to standard output, until its reader closes it.
fn simulate(options: demo::Options) -> anyhow::Result<ExitCode> {
    sources::runtime()?.block_on(async {
        let Source { mut inputs, orders: _orders } = demo::start(options);
        let mut out = BufWriter::new(io::stdout());
        let mut bytes = Vec::new();
        while let Some(Input::Frame(frame)) = inputs.recv().await {
            bytes.clear();
            encode(&frame, &mut bytes)?;
            let written = out.write_all(&bytes).and_then(|()| if inputs.is_empty() { out.flush() } else { Ok(()) });
            match written {
                Err(error) if error.kind() == io::ErrorKind::BrokenPipe => break,
                written => written?,
            }
        }
        Ok(ExitCode::SUCCESS)
    })
}
