//! `lagtop exporter`: serves metrics to Prometheus.

use std::io::ErrorKind;
use std::process::ExitCode;

use tokio::net::TcpListener;

use crate::cli::args::Exporter;
use crate::cli::error::UsageError;
use crate::cli::logging::{NonBlockingStderr, say};
use crate::cli::settings::Settings;
use crate::cli::signals::Hangup;
use crate::cli::sources::{self, Polling};
use crate::input::collector::matchers;
use crate::input::recording::Target;
use crate::output::alerting::exporter;
use crate::session::playback::BackgroundRecorder;

pub(in crate::cli) fn run(args: &Exporter, settings: &Settings) -> anyhow::Result<ExitCode> {
    let groups = matchers(&settings.watch.groups)?;
    let topics = matchers(&settings.watch.topics)?;
    let extras = args.series.extras(settings.selects_groups());
    let polling = Polling { all_topics: extras.has_all_topics(), ..Polling::continuous(settings) };
    let start = sources::prepare(settings, polling)?;
    let _stderr = NonBlockingStderr::start()?;
    sources::watch_prepared::<()>(settings, start, Hangup::EndsWithTerminal, async |watcher| {
        let listener = listen(&args.listen).await?;
        if let Some(path) = args.record.clone() {
            watcher.record(BackgroundRecorder::start(Target { path, max_size: args.max_size }, say));
        }
        say(&format!("serving http://{}/metrics", listener.local_addr()?));
        Err(exporter::run(watcher, listener, extras, groups, topics, say).await.into())
    })?;
    Ok(ExitCode::SUCCESS)
}

async fn listen(address: &str) -> anyhow::Result<TcpListener> {
    TcpListener::bind(address).await.map_err(|error| {
        let text = format!("cannot listen on {address}: {error}");
        if error.kind() == ErrorKind::AddrInUse {
            return anyhow::anyhow!("{text}; choose another port with --listen");
        }
        UsageError::Other(format!("{text}; write --listen 127.0.0.1:9308, or 0.0.0.0:9308 for all interfaces")).into()
    })
}
