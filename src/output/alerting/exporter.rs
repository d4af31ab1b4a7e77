//! The exporter's loop: it folds frames, and answers the server's queries from the newest view.

use std::time::Duration;

use hyper::StatusCode;
use tokio::net::TcpListener;
use tokio::sync::mpsc;

use super::counters::Counters;
use super::metrics::{Extras, Scrape};
use super::server::{self, Endpoint, MAX_CONNECTIONS, Page};
use super::suggestions::Suggestions;
use super::watcher::{SourceEnded, Watcher};
use crate::model::pattern::Pattern;
use crate::support::clock::Clock;

/// Scrapes within this time share one body, so that neither CPU nor memory grows with the number of scrapers.
const CACHE_TTL: Duration = Duration::from_secs(2);

/// Serves metrics until the source ends. Each of the `groups` should match a group, and each of the `topics` a topic that
/// a group reads.
pub(crate) async fn run(
    watcher: &mut Watcher,
    listener: TcpListener,
    extras: Extras,
    groups: Vec<Pattern>,
    topics: Vec<Pattern>,
    announce: fn(&str),
) -> SourceEnded {
    let (sender, mut queries) = mpsc::channel(MAX_CONNECTIONS);
    tokio::spawn(server::serve(listener, sender));
    if extras == Extras::default() {
        watcher.pack();
    }
    let mut exporter = Exporter { extras, groups, topics, ..Exporter::default() };
    loop {
        tokio::select! {
            advanced = watcher.advance() => match advanced {
                Ok(change) => {
                    if let Some(change) = &change { announce(&change.to_string()); }
                    exporter.observe(watcher, change.is_some(), announce);
                }
                Err(ended) => return ended,
            },
            Some((endpoint, reply)) = queries.recv() => drop(reply.send(exporter.answer(endpoint, watcher))),
        }
    }
}

#[derive(Default)]
struct Exporter {
    extras: Extras,
    groups: Vec<Pattern>,
    topics: Vec<Pattern>,
    counters: Counters,
    suggestions: Suggestions,
    polls: u64,
    /// Whether every group was asked for once.
    has_started: bool,
    cached: Option<(Clock, Page)>,
}

impl Exporter {
    fn observe(&mut self, watcher: &Watcher, availability_changed: bool, announce: fn(&str)) {
        let reading = watcher.reading();
        self.counters.observe(&reading.view);
        if std::mem::replace(&mut self.polls, reading.view.progress.polls) != self.polls {
            self.suggestions.refresh(&reading.view);
        }
        let starts = reading.view.progress.all_seen && !self.has_started;
        if let Some(gap) = starts.then(|| reading.topic_gap(&self.topics)).flatten() {
            announce(&gap);
        }
        self.has_started |= starts;
        self.cached.take_if(|(age, _)| starts || availability_changed || age.elapsed() >= CACHE_TTL);
    }

    fn answer(&mut self, endpoint: Endpoint, watcher: &Watcher) -> Page {
        match endpoint {
            Endpoint::Health => (StatusCode::OK, "ok\n".into()),
            Endpoint::Readiness => match watcher.reading().outage() {
                None if self.has_started => (StatusCode::OK, "ready\n".into()),
                None => (StatusCode::SERVICE_UNAVAILABLE, "reading the groups\n".into()),
                // The cause may name users and hosts, so it only goes to stderr.
                Some(_) => (StatusCode::SERVICE_UNAVAILABLE, "cannot read the cluster\n".into()),
            },
            Endpoint::Metrics => self.metrics(watcher),
        }
    }

    fn metrics(&mut self, watcher: &Watcher) -> Page {
        self.cached.take_if(|(age, _)| age.elapsed() >= CACHE_TTL);
        let (_, page) = self.cached.get_or_insert_with(|| {
            let reading =
                if self.extras.kafka_exporter.is_some() { watcher.reading_with_logs() } else { watcher.reading() };
            let scrape = Scrape {
                suggestions: self.suggestions.clone(),
                has_all_topics: reading.topic_gap(&self.topics).is_none(),
                group_patterns: self.groups.clone(),
                reading,
                counts: self.counters.groups.clone(),
                collector_restarts: Some(watcher.collector_restarts()),
                is_state_saved: watcher.is_state_saved(),
                recording: watcher.recording(),
                extras: self.extras,
            };
            let page = match scrape.render() {
                Ok(text) => (StatusCode::OK, text.into()),
                Err(error) => (StatusCode::INTERNAL_SERVER_ERROR, format!("{error}\n").into()),
            };
            (Clock::start(), page)
        });
        page.clone()
    }
}
