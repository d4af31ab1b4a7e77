//! The thread that folds frames, so that keys work while thousands of groups are judged.
//!
//! Rebuilt groups go to the screen in batches, which frees their old versions, so two whole views are never held. The
//! plans of groups on screen are made here, too.

use std::io;
use std::sync::Arc;
use std::thread::JoinHandle;

use tokio::runtime::Handle;
use tokio::sync::{mpsc, watch};

use crate::diagnosis::evidence::Drain;
use crate::diagnosis::monitor::Monitor;
use crate::diagnosis::view::{GroupView, View};
use crate::input::source::{Input, Source};
use crate::model::Name;
use crate::model::frame::Frame;
use crate::model::sample::Sample;
use crate::output::wording::plan_effect::has_lag_to_balance;
use crate::session::playback::{Answer, Control, Deck};
use crate::session::state_file::StateFile;

/// How many rebuilt groups go to the screen at a time. Fewer arrive only with their view.
const BATCH_GROUPS: usize = 32;
/// The plans and the advice of a group with this many partitions or members are ready before a screen gets it. For a
/// smaller one, the screen adds up the figures of the plans that the monitor holds.
const LARGE_GROUP: usize = 200;

pub(super) enum Update {
    /// Groups of the next view.
    Groups(Vec<Arc<GroupView>>),
    View(Box<View>),
    Past(Answer),
    Sample(Sample),
}

pub(super) struct Worker {
    pub updates: mpsc::Receiver<Update>,
    pub controls: mpsc::UnboundedSender<Control>,
    /// The groups on screen, sorted.
    pub on_screen: watch::Sender<Vec<Name>>,
    thread: JoinHandle<(Source, View)>,
}

impl Worker {
    pub(super) fn start(source: Source, deck: Deck, monitor: Monitor, state_file: StateFile) -> io::Result<Self> {
        let ((sender, updates), (controls, received)) = (mpsc::channel(2), mpsc::unbounded_channel());
        let (on_screen, shown) = watch::channel(Vec::new());
        let task = Task { source, deck, monitor, state_file, updates: sender, on_screen: shown, has_ended: false };
        let runtime = Handle::current();
        let thread = std::thread::Builder::new().name("monitor".into()).spawn(move || task.run(&runtime, received))?;
        Ok(Self { updates, controls, on_screen, thread })
    }

    /// Makes the worker save its state and end its recording at once. The returned future then ends the source, and
    /// gives the last view.
    pub(super) fn end(self) -> impl Future<Output = io::Result<View>> {
        drop((self.updates, self.controls));
        async move {
            let (source, view) = self.thread.join().map_err(|_| io::Error::other("part of the program panicked"))?;
            source.end().await;
            Ok(view)
        }
    }
}

struct Task {
    source: Source,
    deck: Deck,
    monitor: Monitor,
    state_file: StateFile,
    updates: mpsc::Sender<Update>,
    on_screen: watch::Receiver<Vec<Name>>,
    /// The source has said why it ended, so that the end of its messages is no failure.
    has_ended: bool,
}

enum Event {
    Control(Control),
    Answer(Answer),
    Input(Option<Box<Input>>),
}

impl Task {
    fn run(mut self, runtime: &Handle, mut controls: mpsc::UnboundedReceiver<Control>) -> (Source, View) {
        let mut is_open = true;
        while let Some(event) = runtime.block_on(async {
            tokio::select! {
                biased;
                control = controls.recv() => control.map(Event::Control),
                Some(answer) = self.deck.answer() => Some(Event::Answer(answer)),
                input = self.source.inputs.recv(), if is_open => Some(Event::Input(input.map(Box::new))),
            }
        }) {
            match event {
                Event::Control(control) => self.deck.control(control, &self.monitor),
                Event::Answer(answer) => {
                    if let Answer::Moment(moment) = &answer {
                        let on_screen = self.on_screen.borrow().clone();
                        prepare(&moment.view, &on_screen);
                    }
                    let _ = self.updates.blocking_send(Update::Past(answer));
                }
                Event::Input(Some(input)) => self.take(*input),
                Event::Input(None) => {
                    is_open = false;
                    // A second end would replace the failure that the source has named.
                    if !self.has_ended {
                        self.take(Input::Ended { failure: Some(Name::new("the data source stopped")) });
                    }
                }
            }
        }
        self.state_file.close(&self.monitor);
        (self.source, self.monitor.view())
    }

    /// Folds an input and those that wait behind it, and sends the view if it may have changed.
    fn take(&mut self, first: Input) {
        let waiting: Vec<Input> =
            (0..self.source.inputs.len()).map_while(|_| self.source.inputs.try_recv().ok()).collect();
        let (on_screen, mut is_changed) = (self.on_screen.borrow().clone(), false);
        self.monitor.set_groups_on_screen(&on_screen);
        for input in [first].into_iter().chain(waiting) {
            is_changed |= !matches!(input, Input::Frame(Frame::Event(_)) | Input::Sample(_));
            match input {
                Input::Frame(frame) => self.fold(frame),
                Input::Sample(sample) => _ = self.updates.blocking_send(Update::Sample(sample)),
                Input::Ended { failure } => {
                    self.has_ended = true;
                    self.monitor.ended(failure);
                }
            }
        }
        if is_changed {
            let view = self.monitor.view();
            // The demo first sends an hour of history. On screen, that would be a racing clock and counts of the past.
            if view.cluster.simulated && !view.progress.all_seen && !self.has_ended {
                return;
            }
            prepare(&view, &on_screen);
            let _ = self.updates.blocking_send(Update::View(Box::new(view)));
        }
    }

    fn fold(&mut self, frame: Frame) {
        self.deck.keep(&frame);
        let (is_shown, is_full, mut batch) = (frame.is_shown(), matches!(frame, Frame::Full(_)), Vec::new());
        self.monitor.apply_frame_with_callback(frame, &mut |group| {
            // A large group waits for the view, so that only the last of several waiting polls is planned for.
            if !(is_large(group) && has_backlog(group)) {
                batch.push(Arc::clone(group));
            }
            if batch.len() == BATCH_GROUPS {
                let _ = self.updates.blocking_send(Update::Groups(std::mem::take(&mut batch)));
            }
        });
        if is_full {
            self.deck.keep_attachments(&self.monitor);
        }
        if is_shown {
            self.deck.look(&self.monitor);
            self.state_file.save_if_due(&self.monitor);
        }
    }
}

fn is_large(group: &GroupView) -> bool {
    group.partition_count().max(group.metrics.as_ref().map_or(0, |metrics| metrics.loads.len())) >= LARGE_GROUP
}

fn has_backlog(group: &GroupView) -> bool {
    group.drains.is_some_and(|drains| drains.group.drain != Drain::Done)
}

/// Makes the plans and the advice that a screen would have to wait for. `on_screen` is sorted.
pub(super) fn prepare(view: &View, on_screen: &[Name]) {
    for group in &view.groups {
        let is_shown = on_screen.binary_search(&group.id).is_ok();
        // Without a backlog, only a group that is too large to be packed takes long.
        if is_large(group) && (has_backlog(group) || is_shown && group.packed.is_none()) {
            group.unpacked().precompute_plans_and_advice();
        } else if is_shown && has_lag_to_balance(group) {
            group.unpacked().plan();
        }
    }
}
