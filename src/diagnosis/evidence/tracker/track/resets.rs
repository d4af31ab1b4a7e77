//! Who moves a commit while its partition has no owner: an operator, or a consumer that assigns itself. Kafka does not say.
//! In a group that has had members, it is an operator, until the commits go on for longer than anyone repeats a reset.

use std::time::Duration;

use super::{PartitionReading, PartitionTrack};
use crate::diagnosis::evidence::ledger::{Ledger, SkipReason, UnreadKind};
use crate::diagnosis::evidence::tracker::PollContext;
use crate::diagnosis::tuning::{MAX_ASSUMED_COMMIT_INTERVAL, MAX_RESETS_IN_A_ROW, MIN_JOB_RUN_TIME};
use crate::model::{At, Evidence};

/// A step that leaves more than this many times its size unread is more like the commit of a consumer that is behind.
pub(super) const MAX_LAG_TO_RESET_RATIO: u64 = 4;

/// The time for which a partition has had no owner.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::diagnosis::evidence::tracker) struct Unassigned {
    pub since: At,
    /// How often a consumer has advanced the commit since.
    pub commit_count: u8,
    /// `None` before the first reset. Then it counts those that passed more than one offset, because an operator may step
    /// over any number of bad records.
    reset_count: Option<u8>,
}

impl Unassigned {
    pub(super) fn since(since: At) -> Self {
        Self { since, commit_count: 0, reset_count: None }
    }
}

impl PartitionTrack {
    /// Whether a consumer that is not a member commits this partition. One advance is not enough in a group that has had
    /// members, because the last commit of a member may be seen after it has left.
    pub(in crate::diagnosis::evidence::tracker) fn has_commits_without_owner(&self, context: &PollContext<'_>) -> bool {
        let needed = if context.assigns_itself { 1 } else { 2 };
        self.lagging_or_unassigned_state.unassigned.is_some_and(|unassigned| unassigned.commit_count >= needed)
    }
}

impl PartitionReading<'_> {
    /// Whether the group has no members, and is not known to assign itself.
    pub(super) fn has_nobody_to_commit(&self, context: &PollContext<'_>) -> bool {
        context.poll.kind.is_consumer()
            && context.poll.have_all_members_left()
            && !context.assigns_itself
            && !self.track.has_commits_without_owner(context)
    }

    /// Whether its commits prove that the group assigns itself. The runs of a job can pass between two slow polls.
    pub(in crate::diagnosis::evidence::tracker) fn shows_own_assignment(&self, context: &PollContext<'_>) -> bool {
        self.advanced_offsets.is_some() && self.has_standalone_consumer(context) && sees_every_run(context)
    }

    /// Counts an advance of the commit that no owner has made. Returns the kind of its range if it is a reset.
    pub(super) fn observe_commit_without_owner(
        &mut self,
        ledger: &mut Ledger,
        context: &PollContext<'_>,
    ) -> Option<UnreadKind> {
        let offsets = self.advanced_offsets?;
        let unassigned = self.track.lagging_or_unassigned_state.unassigned;
        let mut unassigned = unassigned.filter(|unassigned| Some(unassigned.since) < context.previous_read_at)?;
        let is_certain = self.is_offset_reset(unassigned, context);
        let is_reset = is_certain || self.may_be_offset_reset(offsets, context);
        // A sink that assigns itself also passes late records at once, but is on time afterwards.
        let is_late = self.time_lag.at_least() > Some(context.poll.thresholds.time_lag);
        if is_certain {
            unassigned.reset_count = Some(unassigned.reset_count.unwrap_or(0) + u8::from(offsets > 1));
        } else if !(is_reset && is_late) {
            unassigned.commit_count = unassigned.commit_count.saturating_add(1);
        }
        self.track.lagging_or_unassigned_state.to_mut().unassigned = Some(unassigned);
        if !is_certain && unassigned.commit_count == 2 {
            ledger.doubt_resets(self.poll.topic, self.poll.partition, unassigned.since);
            return None;
        }
        is_reset.then_some(UnreadKind::skipped(SkipReason::OffsetReset, is_certain))
    }

    /// Whether the commit has passed much of a late backlog at once, in a group that lagtop has not seen stop, or while
    /// lagtop could not watch it. A job that ran in such a gap leaves the same offsets, but it was in no trouble.
    ///
    /// A script may also reset the offsets and start the consumers between two polls. The new members then still wait for
    /// their first assignment, unless the brokers have no initial rebalance delay.
    fn may_be_offset_reset(&self, offsets: u64, context: &PollContext<'_>) -> bool {
        let written = self.commit_step.and_then(|step| self.log.write_time_of(step.from));
        let was_late = written.is_some_and(|at| context.poll.now.since(at.latest) > context.poll.thresholds.time_lag);
        let is_unexplained = match context.outage_before_poll {
            Some(_) => context.poll.has_lasting_incident,
            None => !self.track.was_assigned() && sees_every_run(context),
        };
        let precedes_start = context.awaits_first_assignment
            && !context.assigns_itself
            && time_between_reads(context) <= MIN_JOB_RUN_TIME;
        (precedes_start || (self.has_nobody_to_commit(context) && is_unexplained))
            && !context.poll.is_history_replay
            && was_late
            && offsets > self.lag_in_records() / MAX_LAG_TO_RESET_RATIO
    }

    fn is_offset_reset(&self, unassigned: Unassigned, context: &PollContext<'_>) -> bool {
        let (group, Some(advance)) = (context.poll, self.commit_advance) else { return false };
        let unseen = time_between_reads(context);
        // Otherwise this may be the first commit that lagtop sees of a consumer that assigns itself.
        let had_stopped = self.track.owner.is_some()
            || unassigned.reset_count.is_some()
            || advance.preceding_commit_pause > MAX_ASSUMED_COMMIT_INTERVAL
            || context.was_stopped_before_restart;
        self.has_nobody_to_commit(context)
            && unassigned.reset_count < Some(MAX_RESETS_IN_A_ROW)
            && had_stopped
            && sees_every_run(context)
            // The last commit of a member may arrive a poll later than the news that it has left.
            && group.time_since_rebalance().is_none_or(|ago| ago > unseen + unseen.min(MIN_JOB_RUN_TIME))
    }
}

fn time_between_reads(context: &PollContext<'_>) -> Duration {
    context.commits_read_at.since(context.previous_read_at.unwrap_or(context.commits_read_at))
}

fn sees_every_run(context: &PollContext<'_>) -> bool {
    context.poll.description.evidence == Evidence::Log || time_between_reads(context) <= MIN_JOB_RUN_TIME
}
