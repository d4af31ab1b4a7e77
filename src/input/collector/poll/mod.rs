//! The polls. A poll makes every call that is due, each on its own, and merges the answers as they arrive. A broker
//! that is slow delays only the facts that no other broker has. A poll waits for it briefly, and not at all once it is
//! known to be slow. Its answer is published when it arrives. Until then lagtop does not repeat the call.
//!
//! If all brokers are busy or distant, each answer that a poll waits for counts. The first lags then take five in a
//! row: the list of groups, their commits, their topics, the last stable offsets, and the log ends. Later polls take
//! two, and whatever else is due goes alongside.
//!
//! This file sets the order of the steps. `schedule` says how often lagtop makes each call, `calls` which calls are in
//! flight, and `state` with `group_table` what is known. Each of the other files is one area, which makes its calls
//! and takes their answers. An area uses those four, but no other area.

mod calls;
mod configs;
mod group_table;
mod groups;
mod interval;
mod listing;
mod log;
mod merge;
mod metadata;
mod offsets;
mod past;
mod probe;
mod refusals;
mod replicas;
mod schedule;
mod slowness;
mod standstill;
mod state;
mod topic_names;

use std::sync::Arc;
use std::time::Duration;

use tokio::time::Instant;

use super::Selection;
use super::shared_snapshot::SharedSnapshot;
use crate::input::kafka::{ClusterClient, Log, OffsetSpec};
use crate::model::frame::order::{Isolation, LogMode};
use crate::model::frame::{Note, Settings};
use crate::model::{At, Event, Name, Past, Progress, millis};
use crate::support::clock::Clock;

use calls::{Answer, Call, Calls, MAX_WAIT, Reply, SlowCall};
use configs::Configs;
pub(super) use interval::Interval;
use listing::Listing;
#[cfg(test)]
pub(super) use log::Feed;
use log::Readers;
pub(super) use log::{OpenLog, open_log};
use metadata::Metadata;
use offsets::{Occasion, Offsets};
use past::PastFacts;
use probe::Probe;
use standstill::Standstill;
use state::ClusterState;
use topic_names::UnnamedTopics;

/// Whether the collector was stopped, or its machine asleep, during a step that `took` this long without that. Commits or
/// ends from such a step may be from before or after the pause, so they are dropped.
fn was_paused(began: At, took: Duration, state: &ClusterState) -> bool {
    const MAX_PAUSE: Duration = Duration::from_secs(2);
    state.clock.now().since(began) > took + MAX_PAUSE
}

/// Whether a poll has had everything that a first verdict needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum FirstLook {
    Incomplete,
    /// The last poll ended while the history was being read.
    AwaitsHistory,
    Complete,
}

pub(super) struct Poller {
    pub interval: Interval,
    /// The groups on screen. `None` treats all groups alike.
    pub on_screen: Option<Vec<Name>>,
    polls: u64,
    first_look: FirstLook,
    calls: Calls,
    state: ClusterState,
    listing: Listing,
    metadata: Metadata,
    unnamed: UnnamedTopics,
    log: Readers,
    offsets: Offsets,
    past: PastFacts,
    configs: Configs,
    probe: Probe,
    standstill: Standstill,
    normal_answer_times: slowness::NormalAnswerTimes,
}

impl Poller {
    pub(super) fn new(
        client: Arc<dyn ClusterClient>,
        open_log: OpenLog,
        settings: Settings,
        selection: Selection,
        clock: Clock,
    ) -> Self {
        let errors = client.errors().clone();
        let is_batched = client.limits().max_groups_per_poll.is_none();
        Self {
            interval: Interval::of(&settings),
            on_screen: None,
            polls: 0,
            first_look: FirstLook::Incomplete,
            calls: Calls::new(client),
            listing: Listing::default(),
            metadata: Metadata::default(),
            unnamed: UnnamedTopics::default(),
            log: Readers::new(&settings, open_log),
            offsets: Offsets::default(),
            past: PastFacts::default(),
            configs: Configs::default(),
            probe: if settings.probe_time { Probe::Wanted } else { Probe::Over },
            standstill: Standstill::default(),
            normal_answer_times: slowness::NormalAnswerTimes::default(),
            state: ClusterState::new(settings, selection, clock, errors, is_batched),
        }
    }

    /// Runs one poll and returns what is new. `forced` means that the user asked for the poll: then it asks for
    /// everything that can have changed.
    ///
    /// Groups and commits come first, then last stable offsets, then log end offsets, so that a fast consumer never
    /// seems to be ahead of its log.
    pub(super) async fn poll(&mut self, forced: bool) -> SharedSnapshot {
        let began = Instant::now();
        self.calls.begin_poll();
        self.log.give_way(&self.calls, &mut self.state);

        // A new group hash means that a topic or a rack has changed.
        let refresh_metadata = std::mem::take(&mut self.state.group_hash_changed) || forced;
        self.metadata.ask(refresh_metadata, &mut self.calls, &self.state);
        Listing::ask(forced, &mut self.calls, &self.state);
        // The known groups need not wait for news of others.
        if forced || !self.has_listed() || !self.calls.are_answers_slow() {
            self.wait(|call| matches!(call, Call::Listing | Call::Metadata)).await;
        }
        if topic_names::ask_for_exporter(&mut self.calls, &self.state) {
            self.wait(|call| matches!(call, Call::TopicNames)).await;
        }

        self.poll_groups(forced).await;
        self.listing.publish(&mut self.calls, &mut self.state);
        self.poll_offsets(if forced { Occasion::Forced } else { Occasion::Poll }).await;
        // A broker answers in order, so what only adds to the figures comes last.
        self.log.ask(&mut self.calls, &mut self.state);

        let delay = slowness::delay(&self.calls);
        if self.past.follows_silence(self.interval.get(), delay, &mut self.state) {
            self.log.reread_history(&mut self.calls, &mut self.state);
        }
        self.past.ask(self.interval.get() + delay, &self.configs.topics, &mut self.calls, &mut self.state);
        self.refine_ages();
        if self.interval.is_zero() {
            // A report ends with the past, so another poll would take longer.
            self.wait_for(|call| matches!(call, Call::Tiering(_) | Call::Past(_)), MAX_WAIT).await;
        } else if !self.calls.are_answers_slow() {
            // A quick broker has the ages at once, which saves the first screen from a moment of UNKNOWN.
            self.wait_for(|call| matches!(call, Call::Tiering(_) | Call::Past(_)), past::MAX_WAIT).await;
        }
        self.standstill.ask(self.past.is_settled(&self.calls), &self.configs.topics, &mut self.calls, &mut self.state);
        self.past.tell_commits(&mut self.state);
        // A record that arrives after this line counts in the next poll, which reports the commits that waited for it.
        let awaits_records = self.first_look != FirstLook::Complete && standstill::is_any_first_look_due(&self.state);

        slowness::publish(&self.calls, &mut self.normal_answer_times, &mut self.state);
        refusals::publish(&self.calls, &mut self.state);
        if !self.probe.is_over() && self.has_seen_all() {
            self.probe.ask(&mut self.calls, &self.state);
        }
        self.wait_for(|call| matches!(call, Call::Probe), probe::MAX_WAIT).await;

        self.polls += 1;
        self.interval.follow_selection(&self.state);
        let all_seen = self.has_seen_all() && self.probe.is_over() && !awaits_records;
        self.first_look = match self.first_look {
            _ if all_seen => FirstLook::Complete,
            FirstLook::Complete => FirstLook::Complete,
            _ if self.awaits_history() => FirstLook::AwaitsHistory,
            _ => FirstLook::Incomplete,
        };
        self.state.delta.progress = Some(Progress {
            polls: self.polls,
            all_seen,
            interval_ms: millis(self.interval.get()),
            took_ms: millis(began.elapsed()),
            delay_ms: millis(slowness::delay(&self.calls)),
            read_committed: self.state.settings.isolation == Isolation::ReadCommitted,
        });
        self.state.take_delta()
    }

    /// Reads members and commits, checks the log against them, and publishes the result.
    async fn poll_groups(&mut self, forced: bool) {
        if self.interval.is_zero() {
            self.log.ask(&mut self.calls, &mut self.state);
            // From a slow broker, the history can arrive while the first poll reads the lags and the ages.
            let reads_lags_first = self.polls == 0 && self.calls.are_answers_slow();
            if !reads_lags_first && !self.log.is_settled(&self.state) {
                // A report would otherwise poll again and again until the history is read. A dashboard never waits here.
                self.wait_for(|call| matches!(call, Call::LogStart(_)), MAX_WAIT).await;
                self.wait_while(|poller| log::is_reading_history(&poller.state), MAX_WAIT).await;
            }
        }
        merge::follow_log(&mut self.state);
        groups::find_coordinators(forced, &mut self.calls, &mut self.state);
        self.wait(|call| matches!(call, Call::Coordinators)).await;
        let requested_at = self.state.clock.now();
        groups::ask(forced, self.on_screen.as_deref(), &mut self.calls, &mut self.state);
        self.wait(|call| matches!(call, Call::Groups(_))).await;
        let answered_at = self.state.clock.now();

        let ((), took) = calls::timed(self.check_log()).await;
        if was_paused(answered_at, took, &self.state) {
            log::expire_watermarks(&mut self.state);
        }
        self.log.supervise(&mut self.calls, &mut self.state);

        merge::publish_groups(self.log.has_skipped_records(Log::Shares), &mut self.state);
        self.log.report_skipped_records(&mut self.state);
        self.log.publish_progress((requested_at, answered_at), &mut self.state);
    }

    /// Finds out whether the readers have seen everything that the groups answered.
    async fn check_log(&mut self) {
        log::ask_watermarks(&mut self.calls, &mut self.state);
        if !self.is_log_worth_waiting_for() {
            return;
        }
        self.wait(|call| matches!(call, Call::LogOffsets(..))).await;
        self.wait_while(|poller| log::is_about_to_catch_up(&poller.state), MAX_WAIT).await;
        log::ask_last_stable_offsets(&mut self.calls, &self.state);
        self.wait(|call| matches!(call, Call::LogOffsets(.., OffsetSpec::Stable))).await;
    }

    /// The check of the log takes three answers in a row, between the commits and the log ends. Where that would be
    /// noticed, a running lagtop waits only to get the history once, and otherwise takes the commits from the responses.
    fn is_log_worth_waiting_for(&self) -> bool {
        let has_history_to_report =
            !log::is_reading_history(&self.state) && self.state.log.with_past().next().is_some();
        self.interval.is_zero() || 3 * self.calls.answer_time() <= MAX_WAIT || has_history_to_report
    }

    /// Reads and publishes the topics and offsets of the groups that were just published.
    async fn poll_offsets(&mut self, occasion: Occasion) {
        self.metadata.ask_for_new_topics(&mut self.calls, &self.state);
        self.wait(|call| matches!(call, Call::Metadata)).await;
        self.unnamed.ask(&mut self.calls, &mut self.state);
        self.offsets.ask_stables(occasion, &mut self.calls, &self.state);
        self.wait(|call| matches!(call, Call::Offsets(_, OffsetSpec::Stable))).await;
        self.offsets.ask(occasion, &mut self.calls, &mut self.state);
        self.configs.ask(&mut self.calls, &self.state);
        self.past.ask_tiering(&self.configs.topics, &mut self.calls, &self.state);
        self.wait(|call| matches!(call, Call::Offsets(..) | Call::Configs | Call::TopicNames)).await;
        // Quotas are asked for only when the configurations have answered.
        if !self.calls.are_answers_slow() {
            self.wait(|call| matches!(call, Call::Quotas)).await;
        }
        let Configs { topics, defaults, fetch_quotas, .. } = &self.configs;
        self.metadata.publish(topics, (*defaults, fetch_quotas.clone()), &mut self.state);
        replicas::publish(topics, &mut self.state);
        self.offsets.publish(&mut self.state);
        merge::publish_share_lags(&mut self.state);
    }

    /// Publishes the groups that answered after their poll, with log end offsets that are read now. The next poll's
    /// would be up to an interval newer than these commits. Returns `None` if there are no such groups.
    pub(super) async fn poll_late_groups(&mut self) -> Option<SharedSnapshot> {
        if !merge::publish_late_groups(self.log.has_skipped_records(Log::Shares), &mut self.state) {
            return None;
        }
        self.calls.begin_poll();
        self.poll_offsets(Occasion::LateGroups).await;
        Some(self.state.take_delta())
    }

    /// Merges answers until the `wanted` calls have ended, or have had their time. See [`Calls::deadline`].
    async fn wait(&mut self, wanted: impl Fn(&Call) -> bool) {
        // The round trip may become known while this waits.
        while let Some(deadline) = self.calls.deadline(&wanted).filter(|deadline| *deadline > Instant::now()) {
            let _ = tokio::time::timeout_at(deadline, self.listen()).await;
        }
        self.take_arrived();
    }

    /// Merges answers until the `wanted` calls of this poll have ended, or until the timeout.
    async fn wait_for(&mut self, wanted: impl Fn(&Call) -> bool, timeout: Duration) {
        self.wait_while(|poller| poller.calls.of_this_poll().any(&wanted), timeout).await;
    }

    async fn wait_while(&mut self, is_pending: impl Fn(&Self) -> bool, timeout: Duration) {
        let began = Instant::now();
        while is_pending(self) {
            let deadline = began + timeout + self.calls.time_to_connect();
            if deadline <= Instant::now() {
                break;
            }
            let _ = tokio::time::timeout_at(deadline, self.listen()).await;
        }
        self.take_arrived();
    }

    fn take_arrived(&mut self) {
        while let Some(reply) = self.calls.try_next() {
            self.take(reply);
        }
    }

    /// Takes one log message or one answer.
    pub(super) async fn listen(&mut self) {
        tokio::select! {
            (log, message) = self.log.next() => self.log.take_message(log, message, &mut self.state),
            reply = self.calls.next() => {
                if let Some(reply) = reply {
                    self.take(reply);
                }
            }
        }
    }

    /// A report ends with the first ages, so only a lagtop that keeps polling needs later commits dated.
    fn refine_ages(&mut self) {
        if !self.interval.is_zero() {
            self.past.refine_ages(self.offsets.topics_at_risk(), &self.configs.topics, &mut self.calls, &self.state);
        }
    }

    /// Passes an answer to its area.
    fn take(&mut self, reply: Reply) {
        let is_of_this_poll = self.calls.done(&reply);
        let (calls, state) = (&mut self.calls, &mut self.state);
        match reply.answer {
            Answer::Listing(answer) => self.listing.take(answer, calls, state),
            Answer::Metadata(answer) => {
                let recreated = self.metadata.take(answer, calls, state);
                self.configs.forget(&recreated);
            }
            Answer::TopicNames(answer) => topic_names::take(answer, state),
            Answer::Quotas(quotas) => self.configs.fetch_quotas = quotas.unwrap_or_default(),
            Answer::Configs(answer) => {
                self.configs.take(answer, state);
                self.configs.ask_quotas(calls);
            }
            Answer::Coordinators(answer) => groups::take_coordinators(answer, state),
            Answer::Groups(answer)
                if answer.first().is_some_and(|(_, it)| was_paused(it.requested_at, reply.took, state)) => {}
            Answer::Groups(answer) => groups::take(answer, state),
            Answer::Offsets(answer)
                if answer.spec == OffsetSpec::Latest && was_paused(answer.requested_at, reply.took, state) => {}
            Answer::Offsets(answer) => self.offsets.take(answer, calls, state),
            Answer::Tiering(answer) => {
                self.past.take_tiering(&answer);
                self.past.ask_next(&self.configs.topics, calls, state);
            }
            Answer::Past(leader, answer) => {
                self.past.take(leader, answer, &self.configs.topics, state);
                self.past.ask_next(&self.configs.topics, calls, state);
                self.refine_ages();
            }
            Answer::NewestTimestamps(records) => self.past.take_newest_timestamps(records, state),
            Answer::Dating(answer) => self.past.take_dating(answer, state),
            Answer::Probe(answer) => self.probe.take(answer, state),
            Answer::Standstill(answer) => self.standstill.take(&answer, state),
            Answer::LogStart(log, answer) => self.log.take_start(log, answer, state),
            Answer::LogOffsets(log, spec, offsets) if is_of_this_poll => {
                log::take_offsets(log, spec, offsets, state);
            }
            // An older watermark does not prove that the reader has seen what this poll saw.
            Answer::LogOffsets(..) => {}
        }
    }

    /// Whether every selected group has answered or failed, and the log ends of its topics are known. What only adds
    /// to the figures counts until it is overdue.
    fn has_seen_all(&self) -> bool {
        let Self { state, calls, .. } = self;
        let is_awaited = |(call, waited): (&Call, Duration)| match call {
            Call::Listing
            | Call::Metadata
            | Call::Coordinators
            | Call::Groups(_)
            | Call::Offsets(_, OffsetSpec::Latest) => true,
            Call::Standstill | Call::Tiering(_) | Call::Past(_) | Call::Dating(_) | Call::NewestTimestamps(_) => false,
            _ => waited < slowness::OVERDUE,
        };
        state.newest(|snapshot| snapshot.listing).is_some()
            && state.groups.iter().all(|(_, group)| group.is_seen)
            && (self.log.is_settled(state) || self.is_log_slow())
            && offsets::ends_are_known(state)
            && self.past.is_settled(calls)
            && !calls.unanswered().any(is_awaited)
            && !(self.interval.is_zero() && slowness::is_undecided(calls, state))
    }

    /// Whether the start of a coordinator log, its history, the past of a log, or the record at a commit is on its way.
    fn awaits_history(&self) -> bool {
        log::is_reading_history(&self.state)
            || self.calls.unanswered().any(|(call, _)| matches!(call, Call::LogStart(_)))
            || !self.past.is_settled(&self.calls)
            || self.standstill.is_taking_first_look()
    }

    /// Whether the history that the first look was waiting for has arrived. The next poll is due at once then.
    pub(super) fn can_complete_first_look(&self) -> bool {
        self.first_look == FirstLook::AwaitsHistory && !self.awaits_history()
    }

    /// Whether a slow broker is all that keeps the log from being current. Waiting would not help then.
    fn is_log_slow(&self) -> bool {
        let is_optional = self.state.settings.log == LogMode::Auto && self.state.is_batched;
        let holds_log_up = |slow: SlowCall<'_>| match slow.call {
            Call::LogStart(_) => is_optional && slow.takes >= slowness::OVERDUE,
            Call::LogOffsets(..) => slow.is_repeated,
            _ => false,
        };
        !log::is_reading_history(&self.state) && self.calls.slow().any(holds_log_up)
    }
}

/// What is known, and what is new between two polls.
impl Poller {
    /// Whether brokers have ever listed their groups.
    pub(super) fn has_listed(&self) -> bool {
        self.state.published.listing.is_some()
    }

    /// A full snapshot: everything known, every problem.
    pub(super) fn full(&self) -> SharedSnapshot {
        self.state.full()
    }

    /// The id of another cluster, if one answers now. All known facts and open calls then belong to the old cluster.
    pub(super) fn another_cluster(&mut self) -> Option<Name> {
        self.metadata.another_cluster(&self.calls)
    }

    /// Whether the log or a late answer brought something that was not sent yet.
    pub(super) fn has_late_delta(&self) -> bool {
        self.state.log.has_news() || self.offsets.has_late_ends() || self.past.has_found()
    }

    /// What the log and late answers brought since the last poll, or `None` if nothing is new.
    pub(super) fn late_delta(&mut self) -> Option<SharedSnapshot> {
        merge::publish_log_changes(&mut self.state);
        self.offsets.publish(&mut self.state);
        Some(self.state.take_delta()).filter(|delta| *delta != SharedSnapshot::default())
    }

    /// Notes since the last call about gaps in the events. They come before the events that follow.
    pub(super) fn take_notes(&mut self) -> Vec<Note> {
        self.log.take_notes()
    }

    /// Events of selected groups since the last call, in the order of each log partition.
    pub(super) fn take_events(&mut self) -> Vec<Event> {
        self.state.log.take_events()
    }

    /// What was found of the past since the last call. It comes before the snapshot that it explains.
    pub(super) fn take_past(&mut self) -> Option<Past> {
        self.past.take_found()
    }

    /// Why there is nothing to show, if `--coordinator-log require` is set and the log cannot be read.
    pub(super) fn required_log_refused(&self) -> Option<Name> {
        let refused = self.log.unavailable().filter(|_| self.state.settings.log == LogMode::Require)?;
        Some(Name::from(format!("the coordinator log {} cannot be read: {refused}", Log::Groups.topic())))
    }
}
