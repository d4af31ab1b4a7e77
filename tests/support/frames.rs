//! The frames of a collector, folded into facts and events, as any reader of the stream does it.

use std::{
    io::Read,
    path::PathBuf,
    process::{ChildStdout, Stdio},
    sync::{
        Arc, Mutex,
        atomic::{AtomicUsize, Ordering},
    },
};

use lagtop::internal::diagnosis::{Monitor, View};
use lagtop::internal::frame::{Decoder, Frame, Settings};
use lagtop::internal::model::{At, Description, Event, Evidence, Group, Name, Snapshot};
use lagtop::internal::source::{Input, live};
use rustix::process::{Pid, Signal, kill_process};

use super::{
    cluster::Cluster,
    lagtop::{LAGTOP, Running, lagtop},
    tool::lock,
    wait::{DEADLINE, wait_until},
};

/// Everything that a stream has reported so far.
#[derive(Debug, Clone, Default)]
pub(crate) struct Told {
    pub facts: Snapshot,
    /// Events in the order of their frames.
    pub events: Vec<Event>,
    pub notes: Vec<String>,
}

impl Told {
    pub(crate) fn take(&mut self, frame: Frame) {
        match frame {
            Frame::Hello(_) | Frame::Interrupted(_) | Frame::Past(_) => {}
            Frame::Full(full) => self.facts = full.body,
            Frame::Partial(partial) => {
                self.facts.apply(partial.body);
                self.facts.gone_groups.clear();
            }
            Frame::Event(event) => self.events.push(event.body),
            Frame::Note(note) => self.notes.push(note.body.text.to_string()),
        }
    }

    pub(crate) fn group(&self, id: &str) -> Result<&Group, String> {
        self.facts.groups.get(&Name::new(id)).ok_or_else(|| format!("no group {id}"))
    }

    /// The latest description of a group, from the log or from admin calls.
    pub(crate) fn description(&self, id: &str) -> Result<&Description, String> {
        self.group(id)?.description.as_ref().ok_or_else(|| format!("{id} is not described"))
    }

    /// The description of a group, if it currently comes from the coordinator log.
    pub(crate) fn by_log(&self, id: &str) -> Result<&Description, String> {
        let description = self.description(id)?;
        match (description.evidence, description.log_gap) {
            (Evidence::Log, None) => Ok(description),
            other => Err(format!("{id} is told by {other:?}")),
        }
    }

    /// The offset that a group has committed in a partition.
    pub(crate) fn commit(&self, id: &str, topic: &str, partition: i32) -> Option<i64> {
        let commits = self.group(id).ok()?.commits.as_ref()?;
        Some(commits.topics.get(&Name::new(topic))?.get(&partition)?.offset)
    }

    /// The events of a group, in the order of the log and without duplicates.
    pub(crate) fn events(&self, id: &str) -> Vec<Event> {
        let mut events: Vec<Event> = self.events.iter().filter(|event| event.group.raw() == id).cloned().collect();
        events.sort_by_key(|event| event.log);
        events.dedup_by_key(|event| event.log);
        events
    }
}

/// Everything that a stream has reported so far, and the view of it.
#[derive(Default)]
struct Folded {
    told: Told,
    monitor: Monitor,
    /// Every view so far, if a test wants them.
    views: Option<Vec<View>>,
}

impl Folded {
    fn take(&mut self, input: Input) {
        match input {
            Input::Frame(frame) => {
                let shown = matches!(frame, Frame::Full(_) | Frame::Partial(_));
                self.monitor.fold(frame.clone());
                self.told.take(frame);
                if let Some(views) = self.views.as_mut().filter(|_| shown) {
                    views.push(self.monitor.view().unpacked());
                }
            }
            Input::Sample(_) | Input::Ended { .. } => {}
        }
    }
}

/// A running `lagtop collect`. Its stream is folded as it arrives.
pub(crate) struct Frames {
    _process: Option<Running>,
    folded: Arc<Mutex<Folded>>,
}

impl Frames {
    /// Starts a collector that polls every 500 ms, with these arguments after the address.
    pub(crate) fn collect(bootstrap: &str, args: &[&str]) -> Self {
        let mut command = lagtop(&["collect", "-b", bootstrap, "-i", "500ms"]);
        let mut process = Running::start(command.args(args).stdout(Stdio::piped()).stderr(words()));
        let folded = Arc::default();
        let out = process.stdout.take().expect("piped");
        let shared = Arc::clone(&folded);
        std::thread::spawn(move || fold(out, &shared));
        Self { _process: Some(process), folded }
    }

    pub(crate) fn told(&self) -> Told {
        lock(&self.folded).told.clone()
    }

    /// The view that a dashboard would show.
    pub(crate) fn view(&self) -> View {
        lock(&self.folded).monitor.view().unpacked()
    }

    /// Keeps every view from now on.
    pub(crate) fn keep_views(&self) {
        lock(&self.folded).views = Some(Vec::new());
    }

    /// The views since [`Self::keep_views`], oldest first.
    pub(crate) fn views(&self) -> Vec<View> {
        lock(&self.folded).views.clone().unwrap_or_default()
    }

    /// Waits until a dashboard would show what is wanted. Returns the time of that view.
    #[track_caller]
    pub(crate) fn until_shown(&self, what: &str, shows: impl Fn(&View) -> Result<(), String>) -> At {
        wait_until(what, DEADLINE, || {
            let view = self.view();
            let notes = || lock(&self.folded).told.notes.clone();
            shows(&view).map(|()| view.now).map_err(|seen| format!("{seen}; {:?}; {:?}", view.problems, notes()))
        })
    }

    /// Waits until the stream has reported what is wanted.
    #[track_caller]
    pub(crate) fn until<T>(&self, what: &str, mut wanted: impl FnMut(&Told) -> Result<T, String>) -> T {
        wait_until(what, DEADLINE, || wanted(&lock(&self.folded).told))
    }
}

/// The destination of a collector's log: the file that LAGTOP_TEST_LOG names, for debugging.
fn words() -> Stdio {
    let Some(path) = std::env::var_os("LAGTOP_TEST_LOG") else { return Stdio::null() };
    Stdio::from(std::fs::File::options().create(true).append(true).open(path).expect("a file for the log"))
}

fn fold(mut out: ChildStdout, folded: &Mutex<Folded>) {
    let (mut decoder, mut buffer) = (Decoder::default(), vec![0; 64 << 10]);
    while let Ok(length @ 1..) = out.read(&mut buffer) {
        decoder.push(&buffer[..length]);
        while let Some(frame) = decoder.next_frame().expect("a frame of ours") {
            lock(folded).take(Input::Frame(frame));
        }
    }
    // A test that waits in vain can then see why.
    lock(folded).told.notes.push("the collector has ended".to_owned());
}

/// A live source, which starts a new collector when one dies.
pub(crate) struct Live {
    frames: Frames,
    /// A file in which every collector writes its process id on a line.
    pids: PathBuf,
    _runtime: tokio::runtime::Runtime,
}

impl Frames {
    /// Starts the source of a dashboard for the groups that match a glob. It polls every 500 ms.
    pub(crate) fn live(kafka: &Cluster, groups: &str) -> Live {
        Self::live_with(kafka, groups, Settings::default())
    }

    /// The same, with these settings. They may name another listener or a proxy.
    pub(crate) fn live_with(kafka: &Cluster, groups: &str, settings: Settings) -> Live {
        static STARTED: AtomicUsize = AtomicUsize::new(0);
        let pids = kafka.dir().join(format!("collectors-{}", STARTED.fetch_add(1, Ordering::Relaxed)));
        let start = "echo $$ >> \"$0\"; while [ -e \"$0.held\" ]; do sleep 0.1; done; exec \"$@\"";
        let command = ["sh", "-c", start, &pids.display().to_string()];
        let command = command.into_iter().chain([LAGTOP, "collect", "--orders"]);
        let mut properties = settings.properties.clone();
        properties.entry("bootstrap.servers".to_owned()).or_insert_with(|| kafka.bootstrap());
        let settings = Settings { properties, groups: vec![groups.into()], interval_ms: 500, ..settings };
        let launch = live::Launch { command: command.map(str::to_owned).collect(), settings };
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        let folded: Arc<Mutex<Folded>> = Arc::default();
        let shared = Arc::clone(&folded);
        runtime.spawn(async move {
            let mut source = live::start(launch);
            while let Some(input) = source.inputs.recv().await {
                lock(&shared).take(input);
            }
        });
        Live { frames: Frames { _process: None, folded }, pids, _runtime: runtime }
    }
}

impl Live {
    pub(crate) fn frames(&self) -> &Frames {
        &self.frames
    }

    /// Kills the collector. No other one starts before [`Self::release`].
    pub(crate) fn hold(&self) {
        std::fs::write(self.held(), "").expect("a file");
        self.kill(Signal::KILL);
    }

    /// Lets a new collector start.
    pub(crate) fn release(&self) {
        std::fs::remove_file(self.held()).expect("a file");
    }

    fn held(&self) -> PathBuf {
        self.pids.with_extension("held")
    }

    /// Sends a signal to the current collector.
    pub(crate) fn kill(&self, signal: Signal) {
        let lines = std::fs::read_to_string(&self.pids).expect("a collector");
        let pid = lines.lines().last().and_then(|line| line.parse().ok()).and_then(Pid::from_raw);
        kill_process(pid.expect("a pid"), signal).expect("a signal to the collector");
    }
}
