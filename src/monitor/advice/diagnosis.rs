//! Why a group is too slow. [`Account`] gathers the figures, and [`Account::cause`] ranks the causes. The remedies for a
//! backlog only word its result, so they cannot disagree.

use std::collections::BTreeSet;
use std::time::Duration;

use super::{Case, SlowMember};
use crate::health::Drain;
use crate::health::changes::Change;
use crate::health::lag_rise::RiseCause;
use crate::health::tuning::{
    HOT, HOT_LAG_SHARE, MEASURABLE_GROWTH, MOSTLY_SILENT, OUTPUT_FELL_CLEARLY, PATIENCE, RATE_ROSE, SCALES, SLOWER,
    SMALLEST_BACKLOG,
};
use crate::health::verdict::rules;
use crate::health::{Severity, Verdict};

/// A rate before and now, in records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Shift {
    pub before: f64,
    pub now: f64,
}

/// Members, partitions and changes are indexes into those of the [`Case`]. Speeds are records per second.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Cause {
    /// The backlog goes away in time, or nothing shows yet that it does not.
    Draining,
    /// The effect of a change is not measured yet.
    ChangeUnderWay {
        change: usize,
    },
    /// The only member that is behind has committed nothing for this long, which is not overdue yet.
    Silence {
        member: usize,
        lasting: Duration,
    },
    /// More members read no more than fewer did.
    DoesNotScale {
        members: (usize, usize),
        output: Shift,
    },
    /// The owners of one topic are slow, and no others. `partition` is one of that topic.
    CostlyTopic {
        partition: usize,
        speed: f64,
        others: f64,
    },
    /// The members have not kept up since they were deployed.
    Deployment {
        change: usize,
        output: Option<Shift>,
    },
    /// The records of a partition take long, whoever reads them.
    CostlyPartition {
        partition: usize,
        speed: f64,
    },
    SlowMember {
        member: usize,
        speed: f64,
        reference: Reference,
    },
    /// The members got slower together, or a new one is as slow as the one that it replaced.
    SlowerForAll {
        output: Option<Shift>,
    },
    /// One partition receives more than any member reads.
    HotPartition {
        partition: usize,
        input: f64,
        speed: f64,
    },
    /// Members receive more than they read, and nothing shows that they were ever faster.
    Overload,
}

/// What shows that a member is slow.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) enum Reference {
    Peers(SlowMember),
    /// The input that it has kept up with.
    Past(f64),
    /// It alone is behind since the group's output fell.
    Output(Shift),
}

/// A member with partitions.
#[derive(Debug, Clone, Copy)]
struct Owner {
    member: usize,
    is_behind: bool,
    input: f64,
    output: f64,
    /// What it reads under a backlog.
    speed: Option<f64>,
    /// The highest input that it has kept up with.
    speed_before: Option<f64>,
}

impl Owner {
    fn has_slowed(&self) -> bool {
        self.speed.zip(self.speed_before).is_some_and(|(now, before)| now < SLOWER * before)
    }
}

fn owners(case: &Case<'_>) -> Vec<Owner> {
    let behind = case.falling_behind();
    let mut assigned = vec![Vec::new(); case.members.len()];
    for partition in &case.partitions {
        if let Some(of_owner) = partition.owner.and_then(|owner| assigned.get_mut(owner)) {
            of_owner.push(partition);
        }
    }
    let owners = assigned.iter().enumerate().filter(|(_, partitions)| !partitions.is_empty());
    let owners = owners.map(|(member, partitions)| {
        let is_behind = behind.contains(&member);
        let output = partitions.iter().map(|partition| partition.consumed).sum::<Option<f64>>();
        // A member that keeps up reads only what arrives, so its output is no measure of its speed.
        let speed = case.members[member].capacity.or(output.filter(|_| is_behind));
        Owner {
            member,
            is_behind,
            input: partitions.iter().filter_map(|partition| partition.written).sum(),
            output: output.unwrap_or(0.0),
            speed: speed.filter(|speed| *speed > 0.0),
            speed_before: case.context.kept_up_with.get(member).copied().flatten(),
        }
    });
    owners.collect()
}

pub(super) struct Account<'a> {
    case: &'a Case<'a>,
    owners: Vec<Owner>,
    /// The group reads more than before its lag rose, because it receives more. So it has not slowed down.
    follows_input: bool,
    has_more_input: bool,
    /// Set if the group reads less than before, although it has no more input and no fewer members.
    fall: Option<Shift>,
}

impl<'a> Account<'a> {
    pub(super) fn of(case: &'a Case<'a>) -> Self {
        let owners = owners(case);
        let rise = case.context.lag_rise.as_ref();
        let before = rise.and_then(|rise| rise.before);
        let input: f64 = owners.iter().map(|owner| owner.input).sum();
        let output_now = case.partitions.iter().map(|it| it.consumed).sum::<Option<f64>>().filter(|rate| *rate > 0.0);
        // A burst lasts seconds, and few commits fall into it.
        let output_during = rise.filter(|rise| rise.cause != RiseCause::Burst).map(|rise| rise.during.output);
        let has_more_input = before.is_some_and(|before| input > RATE_ROSE * before.input);
        let has_more_output =
            before.zip(output_during.or(output_now)).is_some_and(|(before, now)| now > RATE_ROSE * before.output);
        // Fewer members read less, and none of them is slower for it.
        let has_shrunk = case.context.changes.last().is_some_and(|change| change.members.1 < change.members.0);
        let has_fallen = rise.is_some_and(|rise| matches!(rise.cause, RiseCause::OutputDown | RiseCause::Both));
        let fall = match before.zip(output_now.or(output_during)) {
            // An output of 0 is a stop, which has rules of its own.
            Some((before, now)) if has_fallen && !has_more_input && !has_shrunk && 0.0 < now && now < before.output => {
                Some(Shift { before: before.output, now })
            }
            _ => None,
        };
        Self { case, owners, follows_input: has_more_input && has_more_output, has_more_input, fall }
    }

    /// The first cause that fits. Those that need no action come first, because a needless restart or rebalance slows a
    /// group down. Then come those that more members would not cure, and overload is what remains.
    ///
    /// `None` if the group is not too slow, or nothing shows why.
    pub(super) fn cause(&self) -> Option<Cause> {
        // A slow member commits seldom, so the trend of its backlog may be unknown.
        if !self.case.is_behind() && self.case.finding(&rules::NO_TREND).is_none() {
            return None;
        }
        self.draining()
            .or_else(|| self.change_under_way())
            .or_else(|| self.silence())
            .or_else(|| self.does_not_scale())
            .or_else(|| self.lost_members())
            .or_else(|| self.costly_topic())
            .or_else(|| self.deployment())
            .or_else(|| self.slowdown())
            .or_else(|| self.hot_partition())
            .or_else(|| self.overload())
    }

    fn behind(&self) -> impl Iterator<Item = &Owner> + Clone {
        self.owners.iter().filter(|it| it.is_behind)
    }

    fn alone_behind(&self) -> Option<&Owner> {
        self.behind().next().filter(|_| self.behind().count() == 1)
    }

    fn draining(&self) -> Option<Cause> {
        let case = self.case;
        let is_replay = case.context.lag_rise.as_ref().is_some_and(|it| it.cause == RiseCause::Rewind);
        let all_gain = self.behind().next().is_some() && self.behind().all(|it| it.speed > Some(RATE_ROSE * it.input));
        let drains = match case.drain {
            Drain::In(time) => time <= case.drain_within,
            Drain::Never => false,
            // What is seen to grow does not drain, whatever the rates promise.
            _ if case.is_growing() => false,
            // A drain time takes several commits. After a reset, or while every member gains, waiting for them is safe.
            _ => case.judgement.verdict == Verdict::CatchingUp || is_replay || all_gain,
        };
        (drains && case.finding(&rules::STEADILY_BEHIND).is_none()).then_some(Cause::Draining)
    }

    fn change_under_way(&self) -> Option<Cause> {
        let (case, last) = (self.case, self.case.tried().next()?);
        // New members without partitions change nothing.
        let has_effect = last.replaced > 0 || last.assignor.is_some() || case.owners_added(last).is_some();
        // Under a new assignment, each member's rates need some minutes to forget the old one. Until then they would
        // advise yet another plan, although the group gains as a whole.
        let gains = last.after > Some(self.owners.iter().map(|owner| owner.input).sum());
        let is_unsettled = last.after.is_none() || (last.assignor.is_some() && gains);
        let is_awaited = is_unsettled && case.now.since(last.ended) < PATIENCE;
        (has_effect && is_awaited && last.members.1 >= last.members.0)
            .then(|| Cause::ChangeUnderWay { change: case.context.changes.len() - 1 })
    }

    /// A member that commits nothing has no speed. It would pass for the slowest one, although it may hang.
    fn silence(&self) -> Option<Cause> {
        let member = self.alone_behind().filter(|it| self.case.members[it.member].capacity.is_none())?.member;
        let owned = || self.case.backlogs().filter(|(it, _)| it.owner == Some(member) && it.written > Some(0.0));
        let lasting = owned().map(|(_, it)| it.silent).min()?;
        let is_silent = lasting >= owned().map(|(_, it)| it.age).max()?.mul_f64(MOSTLY_SILENT)
            || owned().all(|(it, _)| it.consumed == Some(0.0));
        (is_silent && owned().all(|(_, it)| it.exists)).then_some(Cause::Silence { member, lasting })
    }

    fn does_not_scale(&self) -> Option<Cause> {
        // An autoscaler reacts to the lag before records are late, so before the incident opens.
        let rise = self.case.context.lag_rise.as_ref();
        let is_under_backlog =
            |change: &&Change| change.is_in_open_incident || rise.is_some_and(|it| it.began < change.began);
        let changes = self.case.context.changes.iter().rev();
        let mut tried = changes.take_while(is_under_backlog).filter(|change| change.members.0 > 0);
        let (change, (from, to)) = tried.find_map(|change| Some((change, self.case.owners_added(change)?)))?;
        let (output, growth) = (Shift { before: change.before?, now: change.after? }, to as f64 / from as f64 - 1.0);
        // A member that is as fast as before, beside others with little to do, shows a skew.
        let fastest = self.owners.iter().filter_map(|it| it.speed).fold(0.0, f64::max);
        let is_slower = fastest < f64::midpoint(output.before / from as f64, output.before / to as f64);
        let busy = self.case.owners(|_, it| it.exists && !it.may_wait).len();
        // Members without a backlog read no more than arrives, so their number proves nothing.
        let are_busy = busy > from || (is_slower && busy > 1 && 2 * busy >= from);
        let has_scaled = output.now >= output.before * (1.0 + SCALES * growth);
        (growth >= MEASURABLE_GROWTH - f64::EPSILON && !has_scaled && are_busy && lacks_capacity(self.case))
            .then_some(Cause::DoesNotScale { members: (from, to), output })
    }

    /// The members that remain get unequal shares, and some seem slow beside the others. That they are too few was seen.
    fn lost_members(&self) -> Option<Cause> {
        self.case.loss_of_members().map(|_| Cause::Overload)
    }

    /// Several members are not slow by chance if they are exactly the owners of one topic.
    fn costly_topic(&self) -> Option<Cause> {
        let case = self.case;
        let late = case.owners(|_, it| it.exists && it.age > case.context.time_lag);
        let others = self.owners.iter().filter(|it| late.len() > 1 && !late.contains(&it.member));
        let others = others.map(|it| it.output).reduce(f64::max)?;
        let mut topics = case.partitions.chunk_by(|a, b| a.topic == b.topic);
        let topic = topics.find(|same| same.iter().filter_map(|it| it.owner).collect::<BTreeSet<_>>() == late)?;
        let is_of_topic = |it: &super::Partition<'_>| it.topic == topic[0].topic;
        let slowest = case.backlogs().filter(|(it, _)| is_of_topic(it)).filter_map(|(_, it)| it.slowest);
        let speed = f64::from(slowest.reduce(f32::max)?);
        let partition = case.partitions.iter().position(is_of_topic)?;
        (speed < SLOWER * others).then_some(Cause::CostlyTopic { partition, speed, others })
    }

    /// Members that have been faster since they were deployed clear their version.
    fn deployment(&self) -> Option<Cause> {
        let changes = &self.case.context.changes;
        let change = changes.iter().rposition(Change::is_deployment)?;
        let last = &changes[change];
        let output = last.before.zip(last.after).map(|(before, now)| Shift { before, now });
        let output = output.filter(|it| it.now < OUTPUT_FELL_CLEARLY * it.before);
        // A deployment during the incident did not begin it, and is only blamed for making it worse.
        let fits = if last.is_in_open_incident {
            output.is_some()
        } else {
            last.precedes_open_incident && !self.follows_input
        };
        let were_faster = 2 * self.behind().filter(|it| it.has_slowed()).count() > self.behind().count();
        // All members run the new version, so it cannot be what sets one of them apart.
        let is_one_of_many = self.alone_behind().is_some() && self.case.context.slow_member.is_some();
        (fits && !were_faster && !is_one_of_many).then_some(Cause::Deployment { change, output: output.or(self.fall) })
    }

    /// Did the speed fall? If so: for one partition, one member, or all?
    fn slowdown(&self) -> Option<Cause> {
        let compared = self.behind().filter(|owner| owner.speed.and(owner.speed_before).is_some()).count();
        let slowed: Vec<&Owner> = self.behind().filter(|owner| owner.has_slowed()).collect();
        // Members that got more input also seem slower than ever, if they had never been busy before.
        let has_fallen = self.fall.is_some() || (2 * slowed.len() > compared && !self.follows_input);
        if let Some(slow) = self.case.context.slow_member.filter(|slow| self.stands_out(slow, &slowed, has_fallen)) {
            return Some(self.of_one_member(slow.member, slow.capacity, Reference::Peers(slow)));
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
            Some(self.of_one_member(suspect.member, suspect.speed?, past.or(self.fall.map(Reference::Output))?))
        });
        let sum = |of: fn(&Owner) -> Option<f64>| slowed.iter().filter_map(|owner| of(owner)).sum();
        let of_slowed = Shift { before: sum(|owner| owner.speed_before), now: sum(|owner| owner.speed) };
        Some(of_suspect.unwrap_or(Cause::SlowerForAll { output: self.fall.or(Some(of_slowed)) }))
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

    /// Is it the member, or what it reads?
    fn of_one_member(&self, member: usize, speed: f64, reference: Reference) -> Cause {
        let case = self.case;
        let owned =
            || case.backlogs().enumerate().filter(|(_, (it, backlog))| it.owner == Some(member) && backlog.exists);
        let measured = owned().filter_map(|(index, (_, it))| Some((index, it.costly_speed?)));
        // A partition that was slow under its former owner, too, has taken the slowness with it.
        let was_as_slow = |before: f32| self.owners.len() > 1 && SLOWER * f64::from(before) <= speed;
        let moved = owned().filter(|(_, (_, it))| it.slowest_before.is_some_and(was_as_slow));
        let moved = moved.max_by_key(|(_, (_, it))| it.age).map(|(index, _)| (index, speed));
        if let Some((partition, speed)) = measured.min_by(|a, b| a.1.total_cmp(&b.1)).or(moved) {
            return Cause::CostlyPartition { partition, speed };
        }
        // Another replacement only helps if it is of another member, and the rest can handle their input.
        let is_spent = |change: &Change| {
            let rebalances = case.rebalances.list.iter().filter(|it| (change.began..=change.ended).contains(&it.began));
            let id = case.context.identities.get(member).map(|who| &who.id);
            let is_newcomer = rebalances.flat_map(|it| &it.joined.list).any(|new| Some(&new.id) == id);
            change.replaced == 1 && (is_newcomer || !matches!(reference, Reference::Peers(it) if it.peers_keep_up))
        };
        if case.tried().any(is_spent) {
            return Cause::SlowerForAll { output: self.fall };
        }
        Cause::SlowMember { member, speed, reference }
    }

    fn hot_partition(&self) -> Option<Cause> {
        let (case, totals) = (self.case, self.case.totals);
        // If some member could keep up with a partition alone, another assignment may help. A member without a backlog has
        // no measured speed, but reads at least what it reads now.
        let measured = self.owners.iter().filter_map(|owner| owner.speed).reduce(f64::max)?;
        let speed =
            self.owners.iter().filter(|owner| !owner.is_behind).map(|owner| owner.output).fold(measured, f64::max);
        let overloaded =
            case.partitions.iter().enumerate().filter(|(_, it)| it.owner.is_some() && it.written > Some(speed));
        let (partition, hot) = overloaded.max_by_key(|(_, it)| it.lag.readable())?;
        // Keys can only be spread within a topic, and every partition stands out beside a quiet topic.
        let is_alone = case.partitions.iter().filter(|it| it.topic == hot.topic).count() == 1;
        let compared = || case.partitions.iter().filter(|it| is_alone || it.topic == hot.topic);
        let (input, total) = (hot.written?, compared().filter_map(|it| it.written).sum::<f64>());
        let stands_out = input * (compared().count() - 1) as f64 > HOT * (total - input);
        let has_the_lag = hot.lag.readable()? as f64 >= HOT_LAG_SHARE * totals.lag.max(1) as f64;
        // New keys or partitions cannot be undone, so this advice needs real trouble and an exact lag.
        let is_certain = case.judgement.severity <= Severity::Warn && !totals.at_least() && !totals.at_most();
        (stands_out && has_the_lag && is_certain).then_some(Cause::HotPartition { partition, input, speed })
    }

    fn overload(&self) -> Option<Cause> {
        // Without a measured speed, only more input shows that a member which is behind has too much to read.
        let loses = |it: &Owner| it.speed.map_or(self.has_more_input, |speed| speed < it.input);
        let has_better_plan = self.case.plan.as_ref().is_some_and(|plan| plan.gains);
        (lacks_capacity(self.case) || has_better_plan || self.behind().any(loses)).then_some(Cause::Overload)
    }
}

pub(super) fn is_late(case: &Case<'_>, drain: Drain) -> bool {
    match drain {
        Drain::Never => true,
        Drain::In(time) => time > case.drain_within,
        _ => false,
    }
}

/// Whether a backlog is known not to drain in time.
pub(super) fn lacks_capacity(case: &Case<'_>) -> bool {
    case.totals.lag >= SMALLEST_BACKLOG && case.is_behind() && is_late(case, case.drain)
}
