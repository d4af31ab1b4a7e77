//! Compares the rebalances that `lagtop` reports with what the coordinator wrote to its broker's log. Meanwhile members
//! of several groups join, close, crash, freeze, stop polling and change their subscriptions, in the same order in
//! every run. `lagtop` runs twice: with `__consumer_offsets`, and with polling only.
#![allow(clippy::expect_used, clippy::panic, clippy::print_stdout)]

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use lagtop::internal::diagnosis::{DepartureCause, GroupView, MemberIdentity, Rebalance, Took};
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::support::{
    Cluster, ClusterSpec, DEADLINE, Frames, GroupSpec, Member, Parting, Step, Tool, steps, wait_until,
};

const SESSION: Duration = Duration::from_secs(7);
const POLL: Duration = Duration::from_secs(9);
const TOPICS: [&str; 2] = ["one", "two"];
/// The most members of a group, besides the guest.
const MOST: usize = 4;

/// Random numbers that are the same in every run.
struct Dice(u64);

impl Dice {
    fn roll(&mut self, sides: usize) -> usize {
        self.0 += 1;
        xxh3_64_with_seed(&self.0.to_le_bytes(), 11) as usize % sides
    }
}

/// Something that happens to all groups at once in a round.
#[derive(Clone, Copy)]
enum Fate {
    Nothing,
    /// The process of the guests is killed, and new guests join.
    Kill,
    /// The process of the guests is frozen until their sessions have expired.
    Freeze,
    /// A topic gets more partitions.
    Grow,
}

const ROUNDS: [Fate; 12] = [
    Fate::Nothing,
    Fate::Kill,
    Fate::Grow,
    Fate::Freeze,
    Fate::Nothing,
    Fate::Kill,
    Fate::Grow,
    Fate::Nothing,
    Fate::Freeze,
    Fate::Kill,
    Fate::Grow,
    Fate::Nothing,
];

struct Group<'a> {
    kafka: &'a Cluster,
    id: &'static str,
    spec: GroupSpec,
    is_static: bool,
    /// Members with their numbers.
    members: Vec<(usize, Member)>,
    next: usize,
    /// The number of the newest guest.
    guest: usize,
}

impl<'a> Group<'a> {
    fn new(kafka: &'a Cluster, id: &'static str, spec: GroupSpec, is_static: bool) -> Self {
        let spec = spec
            .topics(&TOPICS[..1])
            .max_poll_interval(POLL)
            .config("enable.auto.commit", "true")
            .config("auto.commit.interval.ms", "1000");
        let spec = if is_static { spec.instance("i{}") } else { spec };
        Self { kafka, id, spec, is_static, members: Vec::new(), next: 0, guest: 0 }
    }

    fn number(&mut self) -> usize {
        self.next += 1;
        self.next
    }

    fn join(&mut self) {
        let number = self.number();
        self.members.push((number, self.kafka.join(&self.spec, number)));
    }

    /// Does something random. Returns whether the coordinator will notice it soon.
    fn act(&mut self, dice: &mut Dice) -> bool {
        let (what, who) = (dice.roll(6), dice.roll(self.members.len().max(1)));
        match what {
            0 | 1 if self.members.len() < MOST => self.join(),
            0..=2 if self.members.len() > 1 => {
                self.members.remove(who).1.close();
                // A static member stays in its group, and one that has stalled may have left already.
                return false;
            }
            3 => {
                self.members[who].1.stall(POLL + Duration::from_secs(3));
                return false;
            }
            4 => self.members[who].1.subscribe(&TOPICS[dice.roll(2)..]),
            _ => {
                let (number, member) = self.members.remove(who);
                member.close();
                self.members.push((number, self.kafka.join(&self.spec, number)));
            }
        }
        what != 4
    }
}

/// Starts a process with one member of each group.
fn guests(kafka: &Cluster, groups: &mut [Group]) -> (Tool, Vec<Member>) {
    let process = kafka.process();
    let members = groups.iter_mut().map(|group| {
        group.guest = group.number();
        process.join(&group.spec, group.guest)
    });
    let members = members.collect();
    (process, members)
}

/// Waits until each group has its guest, or until none has.
fn wait_for_guests(groups: &[Group], are_members: bool) {
    for group in groups {
        let client_id = format!("{}-{}", group.id, group.guest);
        wait_until(&format!("{client_id} to be a member: {are_members}"), DEADLINE, || {
            let members = group.kafka.try_describe(group.id)?.ok_or("no such group")?.members;
            let is_member = members.iter().any(|member| member.client_id == client_id);
            if is_member == are_members { Ok(()) } else { Err(format!("{members:?}")) }
        });
    }
}

fn play(kafka: &Cluster, groups: &mut [Group]) {
    let mut dice = Dice(0);
    let topics = TOPICS.map(str::to_owned);
    let mut partitions = 4;
    groups.iter_mut().for_each(Group::join);
    let mut there = guests(kafka, groups);
    for (round, fate) in ROUNDS.into_iter().enumerate() {
        kafka.produce_each(&topics, 4);
        let before: Vec<usize> = groups.iter().map(|group| kafka.said(group.id).len()).collect();
        if let Fate::Freeze = fate {
            wait_for_guests(groups, true);
            there.0.pause();
        }
        let heard: Vec<bool> = groups.iter_mut().map(|group| group.act(&mut dice)).collect();
        match fate {
            Fate::Nothing | Fate::Freeze => {}
            Fate::Kill => {
                there.0.kill();
                there = guests(kafka, groups);
            }
            Fate::Grow => {
                partitions += 1;
                kafka.create_partitions(TOPICS[0], partitions);
            }
        }
        for (place, group) in groups.iter().enumerate() {
            wait_until(&format!("{} to notice round {round}", group.id), DEADLINE, || {
                let quiet = heard[place] && kafka.said(group.id).len() == before[place];
                if quiet { Err(format!("{:?}", kafka.said(group.id).last())) } else { Ok(()) }
            });
        }
        if let Fate::Freeze = fate {
            wait_for_guests(groups, false);
            there.0.resume();
        }
    }
}

/// Whether the reported cause of a departure contradicts what the coordinator knows.
fn is_wrong(verdict: DepartureCause, truth: Parting) -> bool {
    match truth {
        Parting::Closed => !matches!(verdict, DepartureCause::Left | DepartureCause::CannotTell),
        Parting::SlowPoll => matches!(verdict, DepartureCause::Left | DepartureCause::Crashed),
        Parting::Left => verdict == DepartureCause::Crashed,
        Parting::Expired => matches!(verdict, DepartureCause::Left | DepartureCause::SlowPoll),
    }
}

/// The causes that fit the coordinator's reason for rebalancing a classic group. That reason is the one of the first
/// member that joined again. Another member may join again in the same round because it had to give up partitions. A
/// member that joined and left within one rebalance leaves no trace in the log.
fn fitting(reason: &str) -> &'static [&'static str] {
    let all: [(&str, &[&str]); 7] = [
        ("Adding new member", &["joined", "untold"]),
        ("LeaveGroup", &["gone", "untold"]),
        ("heartbeat expiration", &["gone", "static_expired", "untold"]),
        ("subscription has changed", &["subscription"]),
        ("cached metadata has changed", &["partitions", "subscription", "second_round", "untold"]),
        ("need to revoke partitions and re-join", &["second_round"]),
        ("", &[]),
    ];
    all.into_iter().find(|(text, _)| reason.contains(text)).map_or(&[], |(_, names)| names)
}

impl Group<'_> {
    fn is_classic(&self) -> bool {
        !self.id.contains("848")
    }

    /// Whether members are compared by instance id. In a classic group, a static member gets a new member id each time
    /// it joins: its instance id and a UUID.
    fn by_instance(&self) -> bool {
        self.is_static && self.is_classic()
    }

    /// The rebalances according to the coordinator.
    fn steps(&self) -> Vec<Step> {
        let said = self.kafka.said(self.id);
        steps(&said, |id| if self.by_instance() { id[..id.len() - 37].to_owned() } else { id.to_owned() })
    }

    fn name(&self, who: &MemberIdentity) -> String {
        who.instance_id.as_ref().filter(|_| self.by_instance()).unwrap_or(&who.id).raw().to_owned()
    }

    /// Checks the rebalances from `__consumer_offsets` against the coordinator's: all of them, in order, with their
    /// members and causes.
    fn agrees(&self, told: &GroupView) -> Result<Vec<Arc<Rebalance>>, String> {
        let mut steps = self.steps().into_iter().peekable();
        let list: Vec<Arc<Rebalance>> = told.rebalances.list.iter().rev().cloned().collect();
        let mut until = 0;
        for rebalance in &list {
            let (Some(from), Some(to)) = (rebalance.from, rebalance.to) else { return Err(format!("{rebalance:?}")) };
            let mut of_it = Vec::new();
            while let Some(step) = steps.next_if(|step| step.number <= to) {
                of_it.push(step);
            }
            let mut came: Vec<String> = of_it.iter().flat_map(|step| step.came.iter().cloned()).collect();
            let mut went: Vec<String> = of_it.iter().flat_map(|step| step.went.keys().cloned()).collect();
            let mut joined: Vec<String> = rebalance.joined.list.iter().map(|who| self.name(who)).collect();
            let mut gone: Vec<String> = rebalance.gone.list.iter().map(|gone| self.name(&gone.who)).collect();
            for names in [&mut came, &mut went, &mut joined, &mut gone] {
                names.sort();
            }
            let missed: u32 = of_it.iter().map(|step| step.missed).sum();
            let counted = if self.is_classic() { of_it.len() == 1 } else { of_it.len() == rebalance.bumps as usize };
            let follows = from == until || (until == 0 && !self.is_classic());
            // A member may go more than once in a long rebalance.
            let mut before: BTreeMap<String, usize> = BTreeMap::new();
            let wrong = rebalance.gone.list.iter().any(|gone| {
                let name = self.name(&gone.who);
                let times = before.entry(name.clone()).or_default();
                let truth = of_it.iter().filter_map(|step| step.went.get(&name)).nth(*times);
                *times += 1;
                // Nobody commits while a classic group rebalances, and its record comes last. After long rounds, a member
                // that closed has been as silent as one that crashed.
                let as_long = truth == Some(&Parting::Closed) && of_it.iter().any(|step| step.unsettled >= SESSION / 3);
                truth.is_none_or(|truth| is_wrong(gone.why.verdict, *truth)) && !as_long
            });
            let caused = Self::is_caused(rebalance, &of_it);
            if !(follows && counted && missed == rebalance.missed && came == joined && went == gone && !wrong && caused)
            {
                let why = format!("follows {follows}, counted {counted}, wrong {wrong}, caused {caused}");
                return Err(format!("{}: {why}\n{rebalance:?}\nbut the coordinator says {of_it:?}", self.id));
            }
            until = to;
        }
        match steps.next() {
            Some(step) => Err(format!("{}: nothing is told of {step:?}", self.id)),
            None => Ok(list),
        }
    }

    /// Whether the causes of a rebalance fit the coordinator's reason, or the members that joined and left.
    fn is_caused(rebalance: &Rebalance, steps: &[Step]) -> bool {
        let causes: BTreeSet<&str> = rebalance.causes.iter().map(|cause| cause.kind.name()).collect();
        let reason = steps.first().and_then(|step| step.reason.as_deref());
        let fitting = reason.map_or(&[][..], fitting);
        let (came, went) =
            (steps.iter().any(|step| !step.came.is_empty()), steps.iter().any(|step| !step.went.is_empty()));
        let fits = fitting.is_empty() || fitting.iter().any(|name| causes.contains(name)) || came || went;
        fits && came == causes.contains("joined") && went == causes.contains("gone")
    }
}

/// Checks that polling reports only rebalances that happened. It may miss some.
fn polls_invent_nothing(group: &Group, told: &GroupView, truth: &[Arc<Rebalance>]) {
    let steps = group.steps();
    let polled: Vec<&Arc<Rebalance>> = told.rebalances.list.iter().rev().collect();
    println!("{}: {} of {} rebalances seen by polls", group.id, polled.len(), truth.len());
    let mut left = truth.iter().peekable();
    for rebalance in polled {
        // Skip the rebalances that had ended before this one was first seen.
        let (began, ended) = (rebalance.began, rebalance.ended);
        while left.next_if(|truth| truth.ended < began.minus(error(rebalance))).is_some() {}
        let is_it = left.next_if(|truth| truth.began <= ended).is_some();
        assert!(is_it, "{}: there was none at that time: {rebalance:#?}\n{truth:#?}", group.id);
        for gone in &rebalance.gone.list {
            let name = group.name(&gone.who);
            let truth: Vec<Parting> = steps.iter().filter_map(|step| step.went.get(&name).copied()).collect();
            // Polling cannot see `max.poll.interval.ms`. If it is short, a slow poll looks like an expired session.
            let is_short = |truth: Parting| {
                let seems_crashed = gone.why.verdict == DepartureCause::Crashed && gone.why.rebalance_timeout.is_none();
                seems_crashed && matches!(truth, Parting::SlowPoll | Parting::Left)
            };
            let right = truth.iter().any(|truth| !is_wrong(gone.why.verdict, *truth) || is_short(*truth));
            assert!(right, "{}: {name} went {truth:?}, not so: {rebalance:#?}", group.id);
        }
    }
}

fn error(rebalance: &Rebalance) -> Duration {
    match rebalance.took {
        Took::Exact(_) => Duration::ZERO,
        Took::About { error, .. } => error,
        // It may have begun at any time since the previous one.
        Took::AtLeast(_) => Duration::from_secs(3600),
    }
}

/// How the actions overlap differs from run to run, so the expected values come from the broker's log.
#[test]
#[ignore = "long: waits through an outage"]
fn chaos() {
    let spec = ClusterSpec::one().property("group.consumer.session.timeout.ms", &SESSION.as_millis().to_string());
    let kafka = Cluster::start(&spec);
    for topic in TOPICS {
        kafka.create_topic(topic, 4);
    }
    let classic = |id, assignor| GroupSpec::classic(id, assignor).session_timeout(SESSION);
    let mut groups = [
        Group::new(&kafka, "range", classic("range", "range"), false),
        Group::new(&kafka, "cooperative", classic("cooperative", "cooperative-sticky"), false),
        Group::new(&kafka, "static", classic("static", "range"), true),
        Group::new(&kafka, "848", GroupSpec::consumer("848"), false),
        Group::new(&kafka, "848-static", GroupSpec::consumer("848-static"), true),
    ];
    let bootstrap = kafka.bootstrap();
    let live = Frames::collect(&bootstrap, &["--coordinator-log", "require"]);
    let polls = Frames::collect(&bootstrap, &["--coordinator-log", "off"]);
    play(&kafka, &mut groups);
    let agree = |what: &str, frames: &Frames, group: &Group| {
        wait_until(&format!("the rebalances of {}, told {what}", group.id), DEADLINE, || {
            let view = frames.view();
            group.agrees(view.group(&group.id.into()).ok_or("no such group")?)
        })
    };
    let later = Frames::collect(&bootstrap, &["--coordinator-log", "require"]);
    for group in &groups {
        // The groups may still rebalance, so the truth must be newer than what polls have seen.
        let view = polls.view();
        let truth = agree("live", &live, group);
        agree("afterwards", &later, group);
        polls_invent_nothing(group, view.group(&group.id.into()).expect("the group"), &truth);
    }
}
