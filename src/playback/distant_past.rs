//! Reaches the last stretch before a moment without judging every poll before it.
//!
//! A verdict needs little of the distant past: how old the waiting records are, and since when a group is in trouble.
//! The full snapshot that opens each block shows both. It does not show the waits of a job or a sink well enough to learn
//! from them. Such a group starts again with what the recorder had learned, or else with what all its polls teach.
//!
//! A cause needs more: what changed when the trouble began. So the last stretch begins before any trouble that goes on.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::cursor::Cursor;
use crate::frame::Frame;
use crate::health::Verdict;
use crate::model::group_id::is_throwaway;
use crate::model::{At, GroupState, Name};
use crate::monitor::view::GroupView;
use crate::monitor::{Monitor, SavedState};
use crate::recording::{Block, Tape};

/// Every poll of this time before a moment is judged. Rates, capacities and storms need less.
const STRETCH: Duration = Duration::from_secs(30 * 60);
/// So is the beginning of a tape, which has the history that lagtop read at its start.
const FIRST_LOOK: Duration = Duration::from_secs(60);
/// A past of fewer bytes is judged in about two seconds, so nothing is left out.
pub(super) const SMALL_PAST_BYTES: u64 = 1 << 20;

/// Brings a monitor that has seen nothing to the beginning of the last stretch before a moment. It stays at the beginning of
/// the tape if the past before that stretch has at most `small` bytes. `adjust` sees each frame first.
pub(super) fn cross(tape: &Tape, blank: &Monitor, at: At, small: u64, adjust: &mut dyn FnMut(&mut Frame)) -> Cursor {
    let mut before = |at: At| Shortcut::to(at, tape, small).map(|shortcut| shortcut.take(blank, adjust));
    let reached = match before(at) {
        Some((_, Some(trouble_began))) => before(trouble_began),
        reached => reached,
    };
    reached.map_or_else(|| Cursor::new(blank.clone(), tape.numbers().start), |(cursor, _)| cursor)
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
    fn to(at: At, tape: &'a Tape, small: u64) -> Option<Self> {
        let is_worth_it = is_far(tape, tape.range().0.plus(FIRST_LOOK), at, small);
        is_worth_it.then(|| Self { tape, moment: at, stretch: tape.block_at(at.minus(STRETCH)) })
    }

    /// Also returns when the oldest trouble began that goes on at the end of the shortcut, and whose cause is not plain.
    fn take(&self, blank: &Monitor, adjust: &mut dyn FnMut(&mut Frame)) -> (Cursor, Option<At>) {
        let tape = self.tape;
        let (mut cursor, mut comebacks) = (Cursor::new(blank.clone(), tape.numbers().start), Comebacks::default());
        cursor.play_until(tape, tape.range().0.plus(FIRST_LOOK), adjust);
        comebacks.observe(&cursor.monitor);
        cursor.skim(tape, self.stretch, adjust, |monitor| comebacks.observe(monitor));

        let mut state = self.saved(&cursor.monitor, &comebacks.groups);
        comebacks.groups.retain(|id| !state.groups.contains_key(id));
        if let Some(learned) = self.learn(blank, &comebacks.groups, adjust) {
            state.groups.extend(learned.groups);
        }
        let trouble_began = cursor.monitor.view().groups.iter().filter_map(|group| self.trouble(group, &state)).min();
        cursor.monitor.restart_groups(state);
        cursor.settled_at = Some(cursor.at().plus(STRETCH).min(self.moment));
        (cursor, trouble_began)
    }

    /// When a group's open incident began, unless it is only that its consumers are gone. That may last for days.
    fn trouble(&self, group: &GroupView, state: &SavedState) -> Option<At> {
        let (began, verdict) = match state.groups.get(&group.id) {
            Some(saved) => saved.incident.map(|it| (self.tape.started().when(it.began), it.latest.1))?,
            None => (group.incident()?.began, group.judgement.verdict),
        };
        (verdict != Verdict::Stopped || group.state != GroupState::Empty).then_some(began)
    }

    /// What the recorder knew of those groups of a monitor that have waits.
    fn saved(&self, monitor: &Monitor, with_waits: &BTreeSet<Name>) -> SavedState {
        let (view, block) = (monitor.view(), self.tape.block(self.stretch));
        let saved = block.and_then(Block::learned::<SavedState>).filter(|state| state.cluster_id == view.cluster.id);
        // A recorder that began later than the tape may not have seen their waits.
        let has_seen_all = block.is_some_and(|block| block.started == self.tape.started());
        let mut groups = saved.unwrap_or_default().groups;
        groups.retain(|id, it| view.group(id).is_some() && (it.has_waits() || has_seen_all && with_waits.contains(id)));
        SavedState { cluster_id: view.cluster.id, groups }
    }

    /// Judges every poll of these groups, up to the last stretch.
    fn learn(&self, blank: &Monitor, ids: &BTreeSet<Name>, adjust: &mut dyn FnMut(&mut Frame)) -> Option<SavedState> {
        let block = self.tape.block(self.stretch).filter(|_| !ids.is_empty())?;
        let mut cursor = Cursor::new(blank.clone(), self.tape.numbers().start);
        cursor.play_until(self.tape, self.tape.started().when(block.started.at(block.at)), &mut |frame| {
            adjust(frame);
            frame.retain_groups(|id| ids.contains(id));
        });
        let mut state = cursor.monitor.saved_state()?;
        // To this monitor, the other groups of a state file have vanished.
        state.groups.retain(|id, _| ids.contains(id));
        Some(state)
    }
}

/// Finds the groups that were late at one snapshot, and less so at a later one. Only those can have learned a wait.
#[derive(Default)]
struct Comebacks {
    /// The age of the oldest record of each group that was late at the last snapshot.
    late: BTreeMap<Name, Duration>,
    groups: BTreeSet<Name>,
}

impl Comebacks {
    fn observe(&mut self, monitor: &Monitor) {
        // Nothing is saved of a generated id.
        for group in monitor.view().groups.iter().filter(|group| !is_throwaway(&group.id)) {
            let Some(age) = group.time_lag.at_least() else { continue };
            if self.late.remove(&group.id).is_some_and(|before| age < before) {
                self.groups.insert(group.id.clone());
            }
            if age > group.thresholds.time_lag {
                self.late.insert(group.id.clone(), age);
            }
        }
    }
}
