//! Finds commits that do not move, and where they are.

use std::time::Duration;

use super::{BacklogScope, Commits};
use crate::diagnosis::cause::Case;
use crate::diagnosis::evidence::PartitionView;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::tuning::{AGE_MARGIN, MIN_OVERTAKING_LEAD, SHORTEST, STOPPED_MEMBER_SILENCE_SHARE};
use crate::diagnosis::verdict::rules::{self, Rule};
use crate::model::GroupKind;

/// The first record after a stop may arrive much later in a partition with fewer unread records than this.
const MIN_LAG_TO_DATE_A_STOP: u64 = 30;
/// Bad records rarely stop this many partitions at once, if that is also one in this many of all.
const MIN_SCATTERED_PARTITIONS: usize = 3;

/// `None` if the commits move, or no backlog waits for them.
pub(super) fn measure(case: &Case<'_>) -> Option<(BacklogScope, Commits)> {
    let overdue = overdue_commits(case).map(|scope| (scope, Commits::StandStill));
    overdue.or_else(|| {
        let late = case.member_speeds.lagging_owners().count();
        let of_members =
            || MemberSilence::of(case).map(|_| BacklogScope::of_members(late.max(1), case.member_speeds.owners.len()));
        Some((partition_left_behind(case).map(BacklogScope::Partition).or_else(of_members)?, Commits::Unknown))
    })
}

fn overdue_commits(case: &Case<'_>) -> Option<BacklogScope> {
    let is_about = |rules: &[&Rule]| case.rule_to_answer().is_none_or(|rule| rules.contains(&rule));
    if is_about(&[&rules::STUCK, &rules::REPEATS]) && scattered_partition_count(case).is_some() {
        return Some(BacklogScope::ScatteredPartitions);
    }
    if is_about(&[&rules::REPEATS]) && stop_of_all_polling_members(case).is_some() {
        return Some(BacklogScope::AllMembers);
    }
    if is_about(&[&rules::CRASH_LOOP, &rules::REPEATS, &rules::STUCK, &rules::SILENT])
        && let Some(stuck) = StuckCommit::find(case)
    {
        return case.partitions.element_offset(stuck.partition).map(BacklogScope::Partition);
    }
    if case.judgement.severity > Severity::Warn || !is_about(&[&rules::SILENT]) {
        return None;
    }
    case.finding_and_worst_partition(&rules::SILENT)?.1.owner?;
    let silent = case.owners_of_matching_partitions(|row| case.has_finding(row, &rules::SILENT)).len().max(1);
    Some(BacklogScope::of_members(silent, case.owners_of_matching_partitions(|_| true).len()))
}

/// A commit that is overdue although its owner lives, or that successive owners have not moved.
pub(in crate::diagnosis::cause) struct StuckCommit<'a> {
    pub partition: &'a PartitionView,
    /// The health rule that found it, and in how many partitions.
    pub rule: &'static Rule,
    pub count: usize,
}

impl<'a> StuckCommit<'a> {
    pub(in crate::diagnosis::cause) fn find(case: &'a Case<'_>) -> Option<Self> {
        let found = [&rules::CRASH_LOOP, &rules::REPEATS, &rules::STUCK]
            .into_iter()
            .find_map(|rule| case.finding_and_worst_partition(rule))
            .or_else(|| {
                case.finding_and_worst_partition(&rules::SILENT).filter(|(_, row)| has_stopped_again(case, row))
            });
        match found {
            Some((finding, partition)) => {
                Some(Self { partition, rule: finding.reason.rule_definition(), count: finding.count })
            }
            None => Some(Self { partition: still_stuck_partition(case)?, rule: &rules::STUCK, count: 1 }),
        }
    }
}

/// Whether the next owner of a silent member's partitions has stopped there too, while other members go on.
fn has_stopped_again(case: &Case<'_>, worst: &PartitionView) -> bool {
    let was_replaced = case.attempted_changes().any(|change| change.replaced > 0 && !change.replaces_all_members());
    // If the partition changed hands before the incident, its former owner was not seen to stop.
    let is_second_owner =
        |row: &PartitionView| row.signs.new_owners > 0 && case.was_in_incident_time_ago(row.signs.silent);
    let again = case.owners_of_matching_partitions(|row| {
        case.has_finding(row, &rules::SILENT) && (is_second_owner(row) || was_replaced)
    });
    again.len() == 1
        && again.first().copied() == worst.owner
        && case.owners_of_matching_partitions(|row| case.has_finding(row, &rules::SILENT)) == again
        && case.owners_of_matching_partitions(|_| true).len() > 1
}

/// The partition that the open incident found to be stuck, if its committed offset has not moved since.
pub(in crate::diagnosis::cause) fn still_stuck_partition<'a>(case: &'a Case<'_>) -> Option<&'a PartitionView> {
    if case.judgement.verdict != Verdict::Stalled {
        return None;
    }
    case.incident()?.stuck.iter().find_map(|stuck| {
        let location = (&stuck.topic, stuck.partition, Some(stuck.offset));
        case.partitions.iter().find(|partition| (&partition.topic, partition.partition, partition.commit) == location)
    })
}

/// How many partitions stand still under owners that live, and the worst of them, if no record or member explains so many.
pub(in crate::diagnosis::cause) fn scattered_partition_count<'a>(
    case: &'a Case<'_>,
) -> Option<(usize, &'a PartitionView)> {
    let (_, worst) = case
        .finding_and_worst_partition(&rules::STUCK)
        .or_else(|| case.finding_and_worst_partition(&rules::REPEATS))?;
    let stands_still = |row: &PartitionView| {
        row.signs.stalled_for >= MIN_OVERTAKING_LEAD && row.owner.is_some() && !case.has_finding(row, &rules::SILENT)
    };
    let going_on = case.owners_of_matching_partitions(|row| !stands_still(row) && row.consume_rate() > Some(0.0));
    // One record can stop a whole member, but not several.
    let held_back = case.owners_of_matching_partitions(stands_still);
    let is_one_member = held_back.len() < 2 && held_back.is_disjoint(&going_on);
    let waiting = case.partitions.iter().filter(|row| stands_still(row)).count();
    let is_many = waiting >= MIN_SCATTERED_PARTITIONS && MIN_SCATTERED_PARTITIONS * waiting >= case.partitions.len();
    (is_many && !going_on.is_empty() && !is_one_member).then_some((waiting, worst))
}

/// How many members still poll although all their partitions stopped at one moment, and how long ago that was. One record
/// can stop one member, but not all partitions of several within seconds.
pub(in crate::diagnosis::cause) fn stop_of_all_polling_members(case: &Case<'_>) -> Option<(usize, Duration)> {
    case.finding_and_worst_partition(&rules::REPEATS)?;
    let members = case.owners_of_matching_partitions(|row| case.has_finding(row, &rules::REPEATS)).len();
    let are_all = members >= case.owners_of_matching_partitions(PartitionView::has_backlog).len().max(2)
        && !case.partitions.iter().any(|row| row.signs.moves && row.has_backlog())
        && datable_partitions(case).count() >= members;
    if !are_all {
        return None;
    }
    Some((members, common_record_age(datable_partitions(case))?))
}

/// The partitions whose oldest unread record tells when their consumer stopped.
pub(in crate::diagnosis::cause) fn datable_partitions<'a>(
    case: &'a Case<'_>,
) -> impl Iterator<Item = &'a PartitionView> + Clone {
    case.partitions.iter().filter(|row| row.owner.is_some() && row.lag.records() >= Some(MIN_LAG_TO_DATE_A_STOP))
}

/// The age of the oldest unread records of these partitions, if they all arrived at one moment.
pub(in crate::diagnosis::cause) fn common_record_age<'a>(
    rows: impl Iterator<Item = &'a PartitionView>,
) -> Option<Duration> {
    let ages: Vec<Duration> = rows.map(PartitionView::known_record_age).collect::<Option<_>>()?;
    let (youngest, oldest) = (*ages.iter().min()?, *ages.iter().max()?);
    (oldest <= youngest + AGE_MARGIN.max(oldest / 10)).then_some(youngest)
}

/// Whether a commit has stood still since lagtop's first poll, at a record from before it.
fn stands_still_since_start(row: &PartitionView) -> bool {
    let signs = &row.signs;
    !signs.has_moved && signs.silent + SHORTEST >= signs.watched && row.least_record_age() > signs.watched
}

/// The partition with the oldest record, if it has not moved for `--time-lag`, and is that far behind its owner's other
/// partitions. That owner has time to spare, and could read all its input.
fn partition_left_behind(case: &Case<'_>) -> Option<usize> {
    if !case.is_behind() || case.judgement.severity > Severity::Warn {
        return None;
    }
    let (index, partition) =
        case.partitions.iter().enumerate().max_by_key(|(_, partition)| partition.least_record_age())?;
    let (owner, time_lag) = (partition.commit.and(partition.owner)?, case.thresholds.time_lag);
    let others =
        || case.partitions.iter().filter(|other| other.owner == Some(owner) && !std::ptr::eq(*other, partition));
    let is_hot = case.members.get(owner)?.capacity.is_some_and(|capacity| partition.produce_rate() > Some(capacity));
    // After a late start, the record's age stands in for the time that lagtop has not watched.
    let was_passed_twice = stands_still_since_start(partition) && case.speed_measurement(owner).commits >= 2;
    let is_read =
        |other: &PartitionView| other.consume_rate() > Some(0.0) || (was_passed_twice && other.signs.has_moved);
    let has_time = !is_hot
        && others().all(|other| !case.has_unusual_backlog(other))
        && others().any(|other| is_read(other) && other.signs.silent < partition.signs.silent);
    let ages_elsewhere = others().filter(|other| other.has_backlog()).map(PartitionView::known_record_age);
    let oldest_elsewhere = ages_elsewhere.collect::<Option<Vec<Duration>>>()?.into_iter().max().unwrap_or_default();
    let lead = partition.least_record_age().saturating_sub(oldest_elsewhere);
    let is_long_silent = partition.signs.silent > time_lag || was_passed_twice;
    (partition.has_backlog() && has_time && lead > time_lag && is_long_silent).then_some(index)
}

/// Late members whose commits are too few to measure a speed. They would pass for slow or overloaded ones.
#[derive(Debug, Clone, Copy)]
pub(in crate::diagnosis::cause) enum MemberSilence {
    /// Each commit comes after a long pause, and reaches the end of its log. A slow member could not do that.
    RareCommits,
    /// All partitions of these members stopped at one moment before lagtop started. `member` stopped last.
    SinceBeforeStart { member: usize, members: usize, lasting: Duration },
    /// The only late member commits nothing.
    OfSoleLateMember { member: usize, lasting: Duration },
}

impl MemberSilence {
    pub(in crate::diagnosis::cause) fn of(case: &Case<'_>) -> Option<Self> {
        if case.judgement.severity > Severity::Warn {
            return None;
        }
        Self::rare_commits(case).or_else(|| Self::since_before_start(case)).or_else(|| Self::of_sole_late_member(case))
    }

    fn rare_commits(case: &Case<'_>) -> Option<Self> {
        let mut late = case.late_members().peekable();
        late.peek()?;
        // Commits that may be a batch ahead reach the end, too.
        let are_rare = case.kind == GroupKind::Classic
            && late.all(|member| case.member_progress(member).commits_rarely_at_log_end);
        (are_rare && case.judgement.verdict == Verdict::Lagging).then_some(Self::RareCommits)
    }

    fn since_before_start(case: &Case<'_>) -> Option<Self> {
        if !case.kind.is_consumer() {
            return None;
        }
        // If another late member works, this one is more likely in a batch of the same backlog.
        let late = case.member_speeds.lagging_owners().map(|owner| owner.member_index);
        let stops: Vec<(Duration, usize)> =
            late.map(|member| Some((time_since_common_stop(case, member)?, member))).collect::<Option<_>>()?;
        let (lasting, member) = *stops.iter().min()?;
        Some(Self::SinceBeforeStart { member, members: stops.len(), lasting })
    }

    pub(in crate::diagnosis::cause) fn of_sole_late_member(case: &Case<'_>) -> Option<Self> {
        let member = case.member_speeds.sole_lagging_owner()?.member_index;
        if case.members[member].capacity.is_some() && !case.members[member].is_silent(&case.partitions) {
            return None;
        }
        let owned = || case.partitions.iter().filter(|row| row.owner == Some(member) && row.produce_rate() > Some(0.0));
        let lasting = owned().map(|row| row.signs.silent).min()?;
        let is_silent = owned().all(|row| {
            let silent_after = row.known_record_age().map(|age| age.mul_f64(STOPPED_MEMBER_SILENCE_SHARE));
            lasting >= silent_after.unwrap_or(case.thresholds.time_lag)
        }) || owned().all(|row| row.consume_rate() == Some(0.0));
        let is_trouble = case.is_watched_long_enough && case.judgement.severity <= Severity::Warn;
        (is_silent && is_trouble && owned().all(PartitionView::has_backlog))
            .then_some(Self::OfSoleLateMember { member, lasting })
    }
}

/// How long ago a member's partitions stopped, if they all did at one moment and none has moved since.
fn time_since_common_stop(case: &Case<'_>, member: usize) -> Option<Duration> {
    let rows = case.partitions_of(member);
    // A slow member can have equal ages, too, but with frequent commits it has moved by now.
    if rows.clone().any(|row| row.signs.has_moved || row.signs.repeats || row.signs.watched < SHORTEST) {
        return None;
    }
    let busy = rows.filter(|row| row.lag.records() >= Some(MIN_LAG_TO_DATE_A_STOP));
    let youngest = common_record_age(busy.clone())?;
    (youngest > case.thresholds.time_lag && busy.clone().all(stands_still_since_start)).then_some(youngest)
}
