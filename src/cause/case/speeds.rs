//! How fast the members of a group read, beside each other and beside their own past.

use crate::cause::Case;
use crate::cause::lag_rise::RiseCause;
use crate::evidence::{Direction, Drain};
use crate::model::GroupKind;
use crate::plan::{Change, SlowMember};
use crate::tuning::{RATE_ROSE, SLOWER, SMALLEST_BACKLOG};
use crate::verdict::rules;
use crate::view::PartitionView;

/// A rate before and now, in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::cause) struct Shift {
    pub before: f64,
    pub now: f64,
}

/// Whose speed fell. Speeds are records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::cause) enum Slowdown {
    One { member: usize, speed: f64, reference: Reference },
    All(Shift),
}

/// What shows that a member is slow.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(in crate::cause) enum Reference {
    Peers(SlowMember),
    /// The input that it has kept up with.
    Past(f64),
    /// It alone is behind since the group's output fell.
    Output(Shift),
}

/// A member with partitions.
#[derive(Debug, Clone, Copy)]
pub(in crate::cause) struct Owner {
    pub member: usize,
    pub is_behind: bool,
    pub input: f64,
    pub output: f64,
    /// What it reads under a backlog.
    pub speed: Option<f64>,
    /// The highest input that it has kept up with.
    pub speed_before: Option<f64>,
    has_one_topic: bool,
}

impl Owner {
    pub(in crate::cause) fn has_slowed(&self) -> bool {
        self.speed.zip(self.speed_before).is_some_and(|(now, before)| now < SLOWER * before)
    }

    /// Whether no change of its input explains that. With several topics, more of a costly one lowers its records per second.
    pub(in crate::cause) fn has_surely_slowed(&self) -> bool {
        self.has_one_topic && self.has_slowed()
    }
}

/// Set if a member's capacity is only roughly known. It has then only slowed if even this is less than before.
fn upper_bound(case: &Case<'_>, member: usize) -> Option<f64> {
    let id = &case.members.get(member)?.id;
    case.around.rough_capacities.iter().find(|(rough, _)| rough == id).map(|(_, most)| *most)
}

fn owners(case: &Case<'_>) -> Vec<Owner> {
    let behind = case.owners(|row| case.is_unusual(row));
    let mut assigned = vec![Vec::new(); case.members.len()];
    for partition in &case.partitions {
        if let Some(of_owner) = partition.owner.and_then(|owner| assigned.get_mut(owner)) {
            of_owner.push(partition);
        }
    }
    let owners = assigned.iter().enumerate().filter(|(_, partitions)| !partitions.is_empty());
    let owners = owners.map(|(member, partitions)| {
        let is_behind = behind.contains(&member);
        let output = partitions.iter().map(|partition| partition.output()).sum::<Option<f64>>();
        // A member that keeps up reads only what arrives, so its output is no measure of its speed.
        // Nor is that of a KIP-848 member, whose commits may be a batch ahead of its work.
        let capacity = case.members[member].capacity.map(|capacity| upper_bound(case, member).unwrap_or(capacity));
        let speed = capacity.or(output.filter(|_| is_behind && case.kind != GroupKind::Consumer));
        Owner {
            member,
            is_behind,
            input: partitions.iter().filter_map(|partition| partition.input()).sum(),
            output: output.unwrap_or(0.0),
            speed: speed.filter(|speed| *speed > 0.0),
            speed_before: case.members[member].kept_up_with,
            has_one_topic: partitions.iter().all(|partition| partition.topic == partitions[0].topic),
        }
    });
    owners.collect()
}

/// When traffic moves to some members, the others have less to read. The group's output falls, and no speed does.
fn has_traffic_moved(case: &Case<'_>, owners: &[Owner]) -> bool {
    let is_as_fast_as_ever = |owner: &Owner| match (owner.speed, owner.speed_before) {
        (None, _) => false,
        (Some(speed), Some(before)) => RATE_ROSE * speed >= before && owner.input > RATE_ROSE * before,
        // Nothing shows that this member was ever faster, and its busy partitions explain why it is behind.
        (Some(_), None) => case.basis.as_ref().is_some_and(|basis| basis.has_busy_partitions(case.around.drain_within)),
    };
    let behind = || owners.iter().filter(|owner| owner.is_behind);
    (1..owners.len()).contains(&behind().count()) && behind().all(is_as_fast_as_ever)
}

/// Empty unless the group is too slow.
#[derive(Default)]
pub(in crate::cause) struct Speeds {
    pub is_too_slow: bool,
    pub owners: Vec<Owner>,
    /// The group reads more than before its lag rose, because it receives more. So it has not slowed down.
    pub follows_input: bool,
    pub has_more_input: bool,
    /// Set if the group reads less than before, although it has no more input and no fewer members.
    pub fall: Option<Shift>,
    pub slowdown: Option<Slowdown>,
}

impl Speeds {
    pub(super) fn of(case: &Case<'_>) -> Self {
        // A slow member commits seldom, so the trend of its backlog may be unknown.
        if !case.is_behind() && case.finding(&rules::NO_TREND).is_none() {
            return Self::default();
        }
        let owners = owners(case);
        let rise = case.lag_rise.as_ref();
        let before = rise.and_then(|rise| rise.before);
        let input: f64 = owners.iter().map(|owner| owner.input).sum();
        let output_now =
            case.partitions.iter().map(PartitionView::output).sum::<Option<f64>>().filter(|rate| *rate > 0.0);
        // A burst lasts seconds, and few commits fall into it.
        let output_during = rise.filter(|rise| rise.cause != RiseCause::Burst).map(|rise| rise.during.output);
        let has_more_input = before.is_some_and(|before| input > RATE_ROSE * before.input);
        let has_more_output =
            before.zip(output_during.or(output_now)).is_some_and(|(before, now)| now > RATE_ROSE * before.output);
        // Fewer members read less, and none of them is slower for it.
        let has_shrunk = !had_enough_members(case) && case.changes.last().is_some_and(|it| it.members.1 < it.members.0);
        let has_fallen = rise.is_some_and(|rise| matches!(rise.cause, RiseCause::OutputDown | RiseCause::Both));
        let has_fallen = has_fallen && !has_more_input && !has_shrunk && !has_traffic_moved(case, &owners);
        let fall_to = |output: Option<f64>| {
            let shift = Shift { before: before?.output, now: output? };
            // An output of 0 is a stop, which has rules of its own.
            (has_fallen && 0.0 < shift.now && shift.now < shift.before).then_some(shift)
        };
        let fall = fall_to(output_now.or(output_during));
        let follows_input = has_more_input && has_more_output;
        let speeds = Self { is_too_slow: true, owners, follows_input, has_more_input, fall, slowdown: None };
        // The peers of such a member commit ahead, too, and then only seem to keep up.
        let slowest = case.predicted.slow_member.filter(|slow| upper_bound(case, slow.member).is_none());
        Self { slowdown: speeds.find_slowdown(slowest, fall_to(output_during)), ..speeds }
    }

    pub(in crate::cause) fn behind(&self) -> impl Iterator<Item = &Owner> + Clone {
        self.owners.iter().filter(|it| it.is_behind)
    }

    pub(in crate::cause) fn alone_behind(&self) -> Option<&Owner> {
        self.behind().next().filter(|_| self.behind().count() == 1)
    }

    /// Set if members read less than they have kept up with. Then the load alone is not the cause.
    /// A small difference may be noise, so it counts only if all that are behind show it without more input.
    pub(in crate::cause) fn shortfall(&self) -> Option<Shift> {
        let shift = |owner: &Owner| Some(Shift { before: owner.speed_before?, now: owner.speed? });
        let mut compared = self.behind().filter_map(shift);
        // In a new group, few members have a past to compare with, and those few are the ones whose first rates were off.
        let are_most_compared = 2 * compared.clone().count() > self.behind().count();
        let is_general =
            !self.follows_input && are_most_compared && compared.all(|shift| RATE_ROSE * shift.now < shift.before);
        let slower = self.behind().filter(|owner| is_general || owner.has_surely_slowed()).filter_map(shift);
        slower.reduce(|a, b| Shift { before: a.before + b.before, now: a.now + b.now })
    }

    /// Did the speed fall? If so: for one member, or all? `slowest` is slow beside its peers, and `fall_in_rise`
    /// is how the output fell while the lag rose.
    fn find_slowdown(&self, slowest: Option<SlowMember>, fall_in_rise: Option<Shift>) -> Option<Slowdown> {
        let of_member = |member, speed, reference| match fall_in_rise {
            Some(fall) if self.is_last_to_recover(speed, fall) => Slowdown::All(fall),
            _ => Slowdown::One { member, speed, reference },
        };
        let compared = self.behind().filter(|owner| owner.speed.and(owner.speed_before).is_some()).count();
        let slowed: Vec<&Owner> = self.behind().filter(|owner| owner.has_slowed()).collect();
        // Members that got more input also seem slower than ever, if they had never been busy before.
        let has_fallen = self.fall.is_some() || (2 * slowed.len() > compared && !self.follows_input);
        if let Some(slow) = slowest.filter(|slow| self.stands_out(slow, &slowed, has_fallen)) {
            return Some(of_member(slow.member, slow.capacity, Reference::Peers(slow)));
        }
        if !has_fallen {
            return None;
        }
        let suspect = match slowed[..] {
            // One that slowed only stands out if others were measured, too.
            [only] if compared > 1 => Some(only),
            _ => self.alone_behind(),
        };
        let of_suspect = suspect.and_then(|suspect| {
            let past = suspect.speed_before.filter(|_| suspect.has_slowed()).map(Reference::Past);
            let reference = past.or(self.fall.map(Reference::Output))?;
            Some(of_member(suspect.member, suspect.speed?, reference))
        });
        let sum = |of: fn(&Owner) -> Option<f64>| slowed.iter().filter_map(|owner| of(owner)).sum();
        let of_slowed = Shift { before: sum(|owner| owner.speed_before), now: sum(|owner| owner.speed) };
        Some(of_suspect.unwrap_or(Slowdown::All(self.fall.unwrap_or(of_slowed))))
    }

    /// Whether every member fell behind while the average one read about this speed, and another is faster now. When a
    /// shared database recovers, some member is the last to show it, and that is no new cause.
    fn is_last_to_recover(&self, speed: f64, fall: Shift) -> bool {
        let average = fall.now / self.owners.len() as f64;
        // A much lower average comes from a stop, which says nothing about speeds.
        (SLOWER * speed..=speed).contains(&average)
            && self.owners.iter().all(|owner| owner.is_behind)
            && self.owners.iter().any(|owner| owner.speed > Some(RATE_ROSE * speed))
    }

    /// Whether a member that is slow beside its peers is the cause, and not just the slowest.
    fn stands_out(&self, slow: &SlowMember, slowed: &[&Owner], has_fallen: bool) -> bool {
        // When a shared database slows down, some member is always the slowest. Two that slowed point to such a cause.
        if slowed.len() >= 2 {
            return false;
        }
        let is_alone = self.alone_behind().is_some();
        // The group's output fell, and other members are behind too.
        if has_fallen && !slow.peers_keep_up && !is_alone {
            return false;
        }
        if !self.follows_input || slowed.iter().any(|owner| owner.member == slow.member) {
            return true;
        }
        // After the input rose, members fall behind at their old speeds, the slowest first. It is only at fault if a
        // member like its peers would keep up in its place: it reads 60/s of 100/s, and they read their 100/s.
        let input = self.owners.iter().find(|owner| owner.member == slow.member).map_or(0.0, |owner| owner.input);
        is_alone && slow.peers_keep_up && input <= RATE_ROSE * slow.peer_rate
    }
}

/// Whether the group has read this much input with no more members than it has now. Then a scale-in is not the cause.
pub(in crate::cause) fn had_enough_members(case: &Case<'_>) -> bool {
    let input: f64 = case.partitions.iter().filter(|row| row.owner.is_some()).filter_map(PartitionView::input).sum();
    let as_few = case.changes.iter().filter(|change| (1..=case.members.len()).contains(&change.members.0));
    input > 0.0 && as_few.filter_map(|change| change.before).any(|read| RATE_ROSE * read >= input)
}

pub(in crate::cause) fn is_late(case: &Case<'_>, drain: Drain) -> bool {
    match drain {
        Drain::Never => true,
        Drain::In(time) => time > case.around.drain_within,
        _ => false,
    }
}

/// Whether a backlog is known not to drain in time.
pub(in crate::cause) fn lacks_capacity(case: &Case<'_>) -> bool {
    case.totals.lag >= SMALLEST_BACKLOG && case.is_behind() && is_late(case, case.predicted.drain)
}

/// Whether members receive more than they read.
pub(in crate::cause) fn is_overloaded(case: &Case<'_>) -> bool {
    // Without a measured speed, only more input shows that a member which is behind has too much to read.
    let grows_with_input = case.speeds.has_more_input && case.direction == Direction::Rising;
    let loses = |owner: &Owner| owner.speed.map_or(grows_with_input, |speed| speed < owner.input);
    let needs_no_change = case.predicted.options.recommended().is_some_and(|row| row.change == Change::Leave);
    if !case.speeds.is_too_slow || needs_no_change {
        return false;
    }
    lacks_capacity(case) || case.recommended_switch().is_some() || case.speeds.behind().any(loses)
}
