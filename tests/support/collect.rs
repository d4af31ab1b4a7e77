//! A collector as a child process, with its stream folded into a view.

use std::{
    collections::BTreeMap,
    io::{Read, Write},
    ops::{Deref, DerefMut},
    process::{Command, Stdio},
    sync::mpsc,
    time::Instant,
};

use ::lagtop::internal::diagnosis::{Monitor, Preferences, View};
use ::lagtop::internal::frame::{Decoder, Order, Settings};

use super::{
    lagtop::{Running, lagtop},
    wait::DEADLINE,
};

/// A running `lagtop collect`. It dereferences to its process.
pub(crate) struct Collector {
    process: Running,
    bytes: mpsc::Receiver<Vec<u8>>,
    decoder: Decoder,
    monitor: Monitor,
}

impl Deref for Collector {
    type Target = Running;

    fn deref(&self) -> &Running {
        &self.process
    }
}

impl DerefMut for Collector {
    fn deref_mut(&mut self) -> &mut Running {
        &mut self.process
    }
}

impl Collector {
    /// Starts a command whose standard output is a stream of frames.
    pub(crate) fn start(command: &mut Command) -> Self {
        let mut process = Running::start(command.stdout(Stdio::piped()));
        let mut out = process.stdout.take().expect("piped");
        let (sender, bytes) = mpsc::channel();
        std::thread::spawn(move || {
            let mut buffer = vec![0; 64 << 10];
            while let Ok(length @ 1..) = out.read(&mut buffer) {
                if sender.send(buffer[..length].to_vec()).is_err() {
                    break;
                }
            }
        });
        Self {
            process,
            bytes,
            decoder: Decoder::default(),
            monitor: Monitor::new(Preferences::default()).with_packed_groups(),
        }
    }

    /// Starts a collector that polls one group every 500 ms, and waits until it has seen everything.
    pub(crate) fn of_group(bootstrap: &str, group: &str) -> Self {
        let mut collector = Self::start(&mut lagtop(&["collect", "-b", bootstrap, "-g", group, "-i", "500ms"]));
        collector.until("the log and its ends", |view| view.progress.all_seen);
        collector
    }

    /// Starts a collector that polls only when it gets an order, and waits until it has seen everything.
    pub(crate) fn with_orders(bootstrap: &str, settings: Settings) -> Self {
        let mut this = Self::start(lagtop(&["collect", "--orders"]).stdin(Stdio::piped()));
        let properties = BTreeMap::from([("bootstrap.servers".to_owned(), bootstrap.to_owned())]);
        this.order(&Order::Settings(Settings { properties, ..settings }));
        // The first poll needs no order.
        this.until("the first poll", |view| view.progress.polls > 0);
        while !this.view().progress.all_seen {
            this.poll();
        }
        this
    }

    /// Starts a collector that polls every 500 ms. The view uses these preferences.
    pub(crate) fn watching(bootstrap: &str, settings: Settings, preferences: Preferences) -> Self {
        let mut this = Self::start(lagtop(&["collect", "--orders"]).stdin(Stdio::piped()));
        this.monitor = Monitor::new(preferences).with_packed_groups();
        let properties = BTreeMap::from([("bootstrap.servers".to_owned(), bootstrap.to_owned())]);
        this.order(&Order::Settings(Settings { properties, interval_ms: 500, ..settings }));
        this
    }

    pub(crate) fn order(&mut self, order: &Order) {
        let stdin = self.process.stdin.as_mut().expect("piped");
        writeln!(stdin, "{}", serde_json::to_string(order).expect("JSON")).expect("the collector's input");
    }

    /// The view after the last frame that was read.
    pub(crate) fn view(&self) -> View {
        self.monitor.view().unpacked()
    }

    /// Orders a poll and waits until it is done.
    #[track_caller]
    pub(crate) fn poll(&mut self) -> View {
        let polls = self.view().progress.polls;
        self.order(&Order::PollNow);
        self.until("a poll", |view| view.progress.polls > polls)
    }

    /// Reads frames until the view is as wanted.
    #[track_caller]
    pub(crate) fn until(&mut self, what: &str, wanted: impl Fn(&View) -> bool) -> View {
        let deadline = Instant::now() + super::wait::scaled(DEADLINE);
        while !wanted(&self.view()) {
            match self.decoder.next_frame().expect("a frame of ours") {
                Some(frame) => self.monitor.fold(frame),
                None => match self.bytes.recv_timeout(deadline.saturating_duration_since(Instant::now())) {
                    Ok(bytes) => self.decoder.push(&bytes),
                    Err(why) => panic!("waited for {what} ({why}); last seen: {:#?}", self.view()),
                },
            }
        }
        self.view()
    }

    /// Stops reading the collector's output and sending orders. Returns the process.
    pub(crate) fn let_go(self) -> Running {
        let Self { mut process, .. } = self;
        drop(process.stdin.take());
        process
    }
}
