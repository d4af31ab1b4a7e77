//! Reaches the last stretch before a moment without judging every poll before it.
//!
//! A verdict needs little of the distant past: how old the waiting records are, and since when a group is in trouble.
//! The full snapshot that opens each block shows both. It does not show the waits of a job or a sink well enough to learn
//! from them. Such a group starts again with what the recorder had learned. What it learns from there may differ a little,
//! so it gets that knowledge once more, just before the moment.
//!
//! Three things need more, so a second monitor judges every poll of the groups that they concern:
//! - A job or a sink of which the recorder has saved nothing must learn from the whole tape.
//! - A cause needs what changed when the trouble began, unless the delay has been the same all along.
//! - Whether a learned limit excuses a wait depends on how all of that wait went: a backlog that has grown is not excused.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::constant_delay::ConstantDelays;
use super::cursor::Cursor;
use super::relevance::RelevantTopics;
use crate::diagnosis::evidence::learned::WaitKind;
use crate::diagnosis::evidence::learned::saved::SavedGroup;
use crate::diagnosis::monitor::{Monitor, SavedState};
use crate::diagnosis::rank::Verdict;
use crate::diagnosis::view::{GroupView, View};
use crate::input::recording::{Block, Tape};
use crate::model::frame::{Attachment, Frame};
use crate::model::group_id::is_console_consumer;
use crate::model::{At, GroupState, Name};

/// Every poll of this time before a moment is judged. Rates, capacities and storms need less.
pub(crate) const STRETCH: Duration = Duration::from_mins(30);
/// So is the beginning of a tape, which has the history that lagtop read at its start.
const FIRST_LOOK: Duration = Duration::from_secs(60);
/// A past of fewer bytes is judged in about two seconds, so nothing is left out.
pub(super) const SMALL_PAST_BYTES: u64 = 1 << 20;

/// Brings a monitor that has seen nothing to the beginning of the last stretch before a moment. It stays at the beginning of
/// the tape if the past before that stretch has at most `small` bytes. `adjust` sees each frame first.
pub(super) fn cross(tape: &Tape, blank: &Monitor, at: At, small: u64, adjust: &mut dyn FnMut(&mut Frame)) -> Cursor {
    let from_start = || Cursor::new(blank.clone(), tape.numbers().start);
    let Some(shortcut) = Shortcut::to(at, at, tape, small) else { return from_start() };
    let (mut cursor, unfinished) = shortcut.take(blank, adjust);
    let (Some(&began), Some(stretch)) = (unfinished.values().min(), shortcut.beginning(shortcut.stretch)) else {
        return cursor;
    };
    let view = cursor.monitor.view();
    let of_unfinished = view.groups.iter().filter(|group| unfinished.contains_key(&group.id));
    let mut topics = RelevantTopics::of(of_unfinished);
    let only_those = &mut |frame: &mut Frame| {
        adjust(frame);
        frame.retain_groups(|id| unfinished.contains_key(id));
        topics.leave_out_other_topics(frame);
    };
    let mut close =
        Shortcut::to(at, began, tape, small).map_or_else(from_start, |longer| longer.take(blank, only_those).0);
    close.play_until(tape, stretch.minus(Duration::from_millis(1)), only_those);
    cursor.monitor.take_over_groups(close.monitor);
    cursor
}

/// Whether more than `small` bytes of a tape lie between `from` and the last stretch before a moment.
pub(super) fn is_far(tape: &Tape, from: At, at: At, small: u64) -> bool {
    let left_out = tape.block_at(from) + 1..tape.block_at(at.minus(STRETCH));
    left_out.filter_map(|number| tape.block(number)).map(Block::size).sum::<u64>() > small
}

/// The way over the distant past of a tape.
struct Shortcut<'a> {
    tape: &'a Tape,
    moment: At,
    /// The number of the first block of the last stretch.
    stretch: usize,
}

impl<'a> Shortcut<'a> {
    /// Its last stretch begins well before `first`. `None` if that leaves out too little.
    fn to(moment: At, first: At, tape: &'a Tape, small: u64) -> Option<Self> {
        let is_worth_it = is_far(tape, tape.range().0.plus(FIRST_LOOK), first, small);
        is_worth_it.then(|| Self { tape, moment, stretch: tape.block_at(first.minus(STRETCH)) })
    }

    /// Also returns the groups of which the last stretch would show too little, and from when on their polls count.
    fn take(&self, blank: &Monitor, adjust: &mut dyn FnMut(&mut Frame)) -> (Cursor, BTreeMap<Name, At>) {
        let tape = self.tape;
        let (mut cursor, mut sightings) = (Cursor::new(blank.clone(), tape.numbers().start), Sightings::default());
        cursor.play_until(tape, tape.range().0.plus(FIRST_LOOK), adjust);
        sightings.observe(&cursor.monitor);
        let mut delays = ConstantDelays::among_late_groups(&cursor.monitor, tape.range().0);
        cursor.skim(tape, self.stretch, adjust, |monitor| {
            sightings.observe(monitor);
            delays.observe(monitor);
        });

        let (view, blocks) = (cursor.monitor.view(), [self.stretch, tape.block_at(self.moment)]);
        let [mut state, at_moment] = blocks.map(|number| self.saved(number, &view));
        state.groups.retain(|id, it| {
            view.group(id).is_some()
                && (it.affects_time_lag_limit() || it.has_unread_ranges() || sightings.came_back.contains(id))
        });
        let unfinished = view.groups.iter().filter_map(|group| {
            let saved = state.groups.get(&group.id);
            let latest = saved.map(|saved| at_moment.groups.get(&group.id).unwrap_or(saved));
            if delays.contains(&group.id) && !latest.is_some_and(SavedGroup::affects_time_lag_limit) {
                return None;
            }
            let must_learn = saved.is_none() && sightings.came_back.contains(&group.id);
            let wait = latest.and_then(|latest| self.wait(group, latest, &sightings));
            let needed_from = [must_learn.then(|| tape.range().0), self.trouble(group, saved), wait];
            Some((group.id.clone(), needed_from.into_iter().flatten().min()?))
        });
        let unfinished = unfinished.collect::<BTreeMap<_, _>>();
        cursor.monitor.restart_groups_from_saved_state(state);
        if let Some(at) = self.beginning(blocks[1]) {
            cursor.monitor.schedule_saved_state(at, at_moment);
        }
        cursor.settled_at = Some(cursor.at().plus(STRETCH).min(self.moment));
        (cursor, unfinished)
    }

    /// When a group's open incident began, unless it is only that its consumers are gone. That may last for days.
    fn trouble(&self, group: &GroupView, saved: Option<&SavedGroup>) -> Option<At> {
        let (began, verdict) = match saved {
            Some(saved) => saved.incident.map(|it| (self.tape.started().when(it.began), it.latest.1))?,
            None => (group.incident()?.began, group.judgement.verdict),
        };
        (verdict != Verdict::Stopped || group.state != GroupState::Empty).then_some(began)
    }

    /// When the wait began that a group is in at the moment, if that is before the last stretch.
    fn wait(&self, group: &GroupView, at_moment: &SavedGroup, sightings: &Sightings) -> Option<At> {
        let wait = at_moment.open_wait()?;
        // Its first record was on time until then.
        let mut began = self.tape.started().when(wait.began).minus(group.thresholds.time_lag);
        // Nothing happens until the next run of a job, which may be a day later.
        if wait.kind == WaitKind::Absence {
            began = *sightings.before_work.get(&group.id)?.iter().find(|at| **at >= began)?;
        }
        (self.tape.block_at(began) < self.stretch).then_some(began)
    }

    fn beginning(&self, number: usize) -> Option<At> {
        self.tape.block(number).map(|block| self.tape.time(block))
    }

    /// What the recorder knew at the beginning of a block, about the cluster of a view.
    fn saved(&self, number: usize, view: &View) -> SavedState {
        let block = self.tape.block(number);
        let saved = block.and_then(|block| block.attachment::<SavedState>(Attachment::Learned));
        let saved = saved.filter(|state| state.cluster_id == view.cluster.id);
        // A recorder that began later than the tape may not have seen the waits of a group.
        let has_seen_all = block.is_some_and(|block| block.started == self.tape.started());
        let mut groups = saved.unwrap_or_default().groups;
        groups.retain(|_, it| has_seen_all || it.affects_time_lag_limit() || it.has_unread_ranges());
        SavedState { cluster_id: view.cluster.id.clone(), groups }
    }
}

/// What the snapshots of the distant past show of the groups.
#[derive(Default)]
struct Sightings {
    /// The time of the last snapshot, and the age of the oldest record, for each group that was late then.
    late: BTreeMap<Name, (At, Duration)>,
    /// The groups that were late at one snapshot, and less so at a later one. Only those can have learned a wait.
    came_back: BTreeSet<Name>,
    /// The snapshots at which a group was late, and after which it had members or had read something.
    before_work: BTreeMap<Name, Vec<At>>,
}

impl Sightings {
    fn observe(&mut self, monitor: &Monitor) {
        // Nothing is saved of a console consumer.
        for group in monitor.view().groups.iter().filter(|group| !is_console_consumer(&group.id)) {
            let Some(age) = group.time_lag.at_least() else { continue };

            if let Some((at, age_before)) = self.late.remove(&group.id) {
                if age < age_before {
                    self.came_back.insert(group.id.clone());
                }
                if age < age_before || group.state != GroupState::Empty {
                    self.before_work.entry(group.id.clone()).or_default().push(at);
                }
            }
            if age > group.thresholds.time_lag {
                self.late.insert(group.id.clone(), (monitor.now(), age));
            }
        }
    }
}
