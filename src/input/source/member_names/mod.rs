//! Gives members the names that their operators use, such as those of their pods. Kafka knows only their addresses.
//!
//! An address may belong to another pod a minute later. So a name is tied to a member id, and comes only from a lookup at
//! about the time at which lagtop first saw that member. The names travel in the snapshots, so a recording has them.
//!
//! | entry | subject |
//! | --- | --- |
//! | `lookup` | the file, the command or the DNS that knows the names |
//! | `command` | runs the command, and ends its children |
//! | `list` | reads what the file has, or the command prints |
//! | `matching` | which host a member runs on, and which addresses belong to a gateway |
//! | `roster` | which members have a name, and which wait for one |

mod command;
mod list;
mod lookup;
mod matching;
mod roster;

use std::sync::Arc;
use std::time::{Duration, SystemTime};

use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until, timeout};

use super::{Input, Source};
use crate::model::Wall;
use crate::model::frame::{Extent, Frame};
use list::Names;
pub(crate) use lookup::{Lookup, LookupError, NameSource};
use roster::Roster;

/// The pause after a lookup that failed.
const PAUSE_AFTER_FAILURE: Duration = Duration::from_secs(60);
/// A report has no later poll that could bring the names, so it waits for them this long.
const MAX_WAIT_OF_REPORT: Duration = Duration::from_secs(3);
/// A file is read within this time, so a new member need not show by its address first.
const MAX_WAIT_OF_POLL: Duration = Duration::from_millis(100);

impl Source {
    /// The same source with the names that `lookup` finds for its members. `warn` gets its first failure.
    #[must_use]
    pub(crate) fn with_member_names(self, lookup: Option<Lookup>, warn: fn(&str)) -> Self {
        let Some(lookup) = lookup else { return self };
        if lookup.starts_empty {
            warn("member-names: the file has no names; members are shown by their addresses until it has");
        }
        let (sender, inputs) = mpsc::channel(16);
        let naming = Naming {
            lookup,
            roster: Roster::default(),
            running: JoinSet::new(),
            next_at: Instant::now(),
            has_failed: false,
            warn,
        };
        tokio::spawn(naming.run(self.inputs, sender));
        Self { inputs, orders: self.orders }
    }
}

struct Naming {
    lookup: Lookup,
    roster: Roster,
    /// At most one lookup, with the time at which it began.
    running: JoinSet<(Instant, Result<Arc<Names>, LookupError>)>,
    /// The earliest time for the next one.
    next_at: Instant,
    has_failed: bool,
    warn: fn(&str),
}

impl Naming {
    async fn run(mut self, mut inputs: mpsc::Receiver<Input>, sender: mpsc::Sender<Input>) {
        // A list of all names can be there before the first poll.
        if self.lookup.lists_all_names() {
            self.begin();
        }
        let mut is_event = false;
        loop {
            // Thousands of events arrive in a second while a history is read, and a snapshot follows them.
            let is_wanted = !is_event && self.running.is_empty() && self.roster.wanted().next().is_some();
            tokio::select! {
                input = inputs.recv() => {
                    let Some(mut input) = input else { return };
                    is_event = matches!(input, Input::Frame(Frame::Event(_)));
                    self.name(&mut input).await;
                    if sender.send(input).await.is_err() {
                        return;
                    }
                }
                Some(Ok(answer)) = self.running.join_next() => self.take(answer),
                () = sleep_until(self.next_at), if is_wanted => self.begin(),
                () = sender.closed() => return,
            }
        }
    }

    async fn name(&mut self, input: &mut Input) {
        let (extent, snapshot) = match input {
            Input::Frame(Frame::Full(snapshot)) => (Extent::Full, &mut snapshot.body),
            Input::Frame(Frame::Partial(snapshot)) => (Extent::Partial, &mut snapshot.body),
            Input::Frame(Frame::Event(event)) => {
                let ago = Wall::from(SystemTime::now()).since(event.body.wall);
                return self.roster.observe_event(&event.body, ago, Instant::now());
            }
            _ => return,
        };
        self.roster.observe(snapshot, extent, Instant::now());
        let ends_report = snapshot.progress.is_some_and(|poll| poll.interval_ms == 0 && poll.all_seen);
        let may_begin = self.running.is_empty() && self.next_at <= Instant::now();
        let wait = if ends_report || (self.lookup.is_awaited && (may_begin || !self.running.is_empty())) {
            Some(MAX_WAIT_OF_REPORT)
        } else {
            may_begin.then_some(MAX_WAIT_OF_POLL)
        };
        if let Some(wait) = wait
            && !self.has_failed
            && self.roster.has_member_without_lookup()
        {
            if self.running.is_empty() {
                self.begin();
            }
            match timeout(wait, self.running.join_next()).await {
                Ok(Some(Ok(answer))) => self.take(answer),
                _ if ends_report => self.fail(&LookupError::Slow(wait)),
                _ => {}
            }
        }
        snapshot.member_names = self.roster.names_to_send(extent, Instant::now());
    }

    fn begin(&mut self) {
        let (lookup, addresses, began) = (self.lookup.clone(), self.roster.wanted().collect(), Instant::now());
        self.running.spawn(async move { (began, lookup.run(addresses).await) });
    }

    fn take(&mut self, (began, answer): (Instant, Result<Arc<Names>, LookupError>)) {
        match answer {
            Ok(names) => {
                self.roster.take(names, began);
                self.next_at = Instant::now() + self.lookup.pause();
            }
            Err(error) => self.fail(&error),
        }
    }

    fn fail(&mut self, error: &LookupError) {
        if !std::mem::replace(&mut self.has_failed, true) {
            (self.warn)(&format!("member-names: {error}; new members are shown by their addresses"));
        }
        self.next_at = Instant::now() + PAUSE_AFTER_FAILURE;
    }
}

#[cfg(test)]
mod tests;
