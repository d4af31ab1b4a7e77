//! The collector against a scripted cluster, on a paused clock. Its frames go to a monitor, as they do in the exporter.

mod cluster;
mod distant;
mod failures;
mod log_starts;
mod losses;
mod past;
mod slow;

use std::cell::RefCell;

use super::*;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::View;
use crate::model::frame::{Decoder, encode_snapshot};
use crate::output::alerting::metrics::{Extras, render_once};
use cluster::{Api, Fate, Pace, Reader, Scripted};

/// The view after each snapshot of a run, and the other frames.
#[derive(Default)]
struct Seen {
    monitor: Monitor,
    decoder: Decoder,
    views: Vec<View>,
    full_snapshots: Vec<At>,
    others: Vec<Frame>,
}

impl Sink for RefCell<Seen> {
    fn send(&self, frame: Frame) {
        let seen = &mut *self.borrow_mut();
        let mut bytes = Vec::new();
        crate::model::frame::encode(&frame, &mut bytes).unwrap();
        seen.decoder.push(&bytes);
        seen.monitor.fold(seen.decoder.next_frame().unwrap().unwrap());
        seen.others.push(frame);
    }

    fn send_sample(&self, _: crate::model::sample::Sample) {
        unreachable!("no test orders one");
    }

    fn send_snapshot(&self, extent: Extent, at: At, body: SharedSnapshot) {
        let seen = &mut *self.borrow_mut();
        let mut bytes = Vec::new();
        encode_snapshot(extent, &Stamped { at, body }, &mut bytes).unwrap();
        seen.decoder.push(&bytes);
        seen.monitor.fold(seen.decoder.next_frame().unwrap().unwrap());
        seen.full_snapshots.extend((extent == Extent::Full).then_some(at));
        seen.views.push(seen.monitor.view());
    }

    async fn closed(&self) {
        std::future::pending::<()>().await;
    }
}

impl Seen {
    /// The view that a reader has at a second of the run.
    fn at(&self, second: i64) -> View {
        let now = At(second * 1000);
        View { now, ..self.views.iter().rfind(|view| view.now <= now).cloned().unwrap_or_default() }
    }

    /// The value of a series in a scrape at that second.
    fn scrape(&self, second: i64) -> impl Fn(&str) -> Option<f64> + use<> {
        let text = render_once(self.at(second).into(), Extras::default(), Vec::new()).unwrap();
        move |series| text.lines().find_map(|line| line.strip_prefix(series)?.strip_prefix(' ')?.parse().ok())
    }

    fn problems(&self, second: i64) -> Vec<String> {
        // Without the log, one problem says so.
        let problems = self.at(second).problems;
        let others = problems.iter().filter(|problem| problem.missing != crate::model::Missing::CoordinatorLog);
        others.map(ToString::to_string).collect()
    }
}

fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

/// Polls every `interval` seconds for as long as `meanwhile` takes.
async fn watch(cluster: &Arc<Scripted>, interval: u64, meanwhile: impl Future<Output = ()>) -> Seen {
    watch_with(Settings { interval_ms: interval * 1000, ..Settings::default() }, cluster, meanwhile).await
}

async fn watch_with(settings: Settings, cluster: &Arc<Scripted>, meanwhile: impl Future<Output = ()>) -> Seen {
    let interval = Interval::of(&settings);
    let (_sender, orders) = mpsc::channel(1);
    let mut asked = Asked { settings, orders, interval, on_screen: None };
    let seen = RefCell::<Seen>::default();
    seen.send(Frame::Hello(Hello { format: FORMAT, started: cluster.clock.wall(), ..Hello::default() }));
    let (client, open_log) = (Arc::clone(cluster), Arc::clone(cluster).open_log());
    tokio::select! {
        biased;
        () = meanwhile => {}
        ended = observe(client, open_log, &mut asked, &seen, cluster.clock) => panic!("{ended:?}"),
    }
    seen.into_inner()
}

/// Polls every 2 s for this many seconds.
async fn watch_for(cluster: Scripted, time: u64) -> Seen {
    watch(&Arc::new(cluster), 2, tokio::time::sleep(seconds(time))).await
}

/// Groups on each coordinator. Two of them share a topic.
fn readers() -> Vec<Reader> {
    vec![
        Reader::new("healthy", 1, "t", Pace::Behind(0)),
        Reader::new("behind", 2, "t", Pace::Behind(30)),
        Reader::new("stopped", 3, "u", Pace::Stopped(600)),
    ]
}

#[tokio::test(start_paused = true)]
async fn only_a_large_selection_without_a_chosen_interval_is_polled_every_five_seconds() {
    for (partitions, is_interval_default, expected_ms) in [(333, true, 2000), (334, true, 5000), (334, false, 2000)] {
        let mut cluster = Scripted::new(readers(), |_, _, _| Fate::default());
        cluster.partitions = partitions;
        let settings = Settings { interval_ms: 2000, is_interval_default, ..Settings::default() };
        let seen = watch_with(settings, &Arc::new(cluster), tokio::time::sleep(seconds(32))).await;
        let (earlier, later) = (seen.at(11).progress, seen.at(31).progress);
        assert_eq!((later.interval_ms, later.polls - earlier.polls), (expected_ms, 20_000 / expected_ms));
    }
}
