mod epochs;

use std::time::Duration;

use super::*;
use crate::model::{Description, Evidence, GroupState, Member};

fn described(members: &[(&str, &[i32])]) -> Description {
    let members = members.iter().map(|(id, partitions)| Member {
        id: (*id).into(),
        client_id: Name::from(format!("client-{id}")),
        host: "/10.0.0.1".into(),
        assignment: Some(held(partitions)),
        ..Member::default()
    });
    Description { members: members.collect(), ..Description::default() }
}

struct Polls {
    history: History,
    group: Name,
    kind: GroupKind,
    /// The commit of each partition of `t`, and whether records wait behind it.
    commits: Option<Vec<(i64, bool)>>,
    /// When the next requests are sent and answered, if the answer does not come at once.
    spans: std::collections::VecDeque<(i64, i64)>,
}

impl Polls {
    fn new() -> Self {
        Self {
            history: History::default(),
            group: "g".into(),
            kind: GroupKind::Classic,
            commits: None,
            spans: [].into(),
        }
    }

    /// A group that has synced its first generation. The log has it, and a poll saw the group at rest 2 s later.
    fn at_rest() -> Self {
        let mut polls = Self::new();
        polls.logged((1, 0), 0, created());
        polls.logged((2, 0), 0, generation(1, vec![holding("a", &[0, 1])], &[]));
        polls.poll(2000, Stable, &[("a", &[0, 1])], false, Some(0));
        polls
    }

    fn at(&mut self, at: i64, state: GroupState, members: &[(&str, &[i32])]) {
        self.poll(at, state, members, true, None);
    }

    fn poll(&mut self, at: i64, state: GroupState, members: &[(&str, &[i32])], alone: bool, until: Option<i64>) {
        self.described(at, state, &described(members), alone, until);
    }

    /// Polls a group that is at rest.
    fn rests(&mut self, at: i64, description: &Description) {
        self.described(at, Stable, description, true, None);
    }

    fn described(&mut self, at: i64, state: GroupState, description: &Description, alone: bool, until: Option<i64>) {
        let topic = "t".into();
        let commit = |(partition, (offset, waiting)): (usize, &(i64, bool))| Committed {
            topic: &topic,
            partition: partition as i32,
            offset: *offset,
            lag_waiting: Some(*waiting),
        };
        let described = Arc::new(crate::model::FlatGroup::new(self.kind.clone(), description.clone()));
        let poll = Poll {
            group: &self.group,
            kind: &self.kind,
            state,
            description,
            asked: At(self.spans.pop_front().filter(|(_, told)| *told == at).map_or(at, |(asked, _)| asked)),
            at: At(at),
            wall: Wall(at),
            unchanged_until: until.map(At),
            alone,
            commits: self.commits.as_ref().map(|commits| commits.iter().enumerate().map(commit).collect()),
        };
        self.history.apply_poll(&poll, &described);
    }

    /// Reads a record of the coordinator log `at` this time. The record has an offset and the time of the coordinator.
    fn logged(&mut self, (offset, wall): (i64, i64), at: i64, what: What) {
        let event = Event { group: self.group.clone(), wall: Wall(wall), log: (0, offset), what };
        self.history.event(&event, ReadAt { at: At(at), wall: Some(Wall(at)) });
    }

    fn summary(&self, wall: i64) -> RebalanceSummary {
        let asked = Asked { told_by_log: false, ..asked(wall) };
        self.history.summary(&self.group, asked, &RebalanceSummary::default())
    }

    fn list(&self) -> Vec<Arc<Rebalance>> {
        self.summary(0).list.iter().rev().cloned().collect()
    }
}

use GroupState::{Assigning, CompletingRebalance, Empty, PreparingRebalance, Reconciling, Stable, Unknown};

#[test]
fn nothing_happens_in_a_quiet_group() {
    let mut polls = Polls::new();
    for at in [0, 2000, 4000] {
        polls.at(at, Stable, &[("a", &[0, 1])]);
    }
    polls.at(6000, Unknown, &[]);
    polls.at(8000, Stable, &[("a", &[0, 1])]);
    assert!(polls.list().is_empty());
    let summary = polls.summary(8000);
    assert!(summary.lower_bound && summary.total_lower_bound);
    assert_eq!((summary.evidence, summary.since, summary.total), (Evidence::Admin, Some(Wall(0)), 0));
}

#[test]
fn a_rebalance_seen_is_timed_between_polls() {
    let mut polls = Polls::new();
    polls.at(0, Stable, &[("a", &[0, 1])]);
    polls.at(2000, PreparingRebalance, &[("a", &[])]);
    polls.at(4000, CompletingRebalance, &[("a", &[]), ("b", &[])]);
    assert_eq!(polls.summary(4500).ongoing.unwrap().lasting, Duration::from_millis(2500));
    polls.at(6000, Stable, &[("a", &[0]), ("b", &[1])]);
    let list = polls.list();
    assert_eq!(list.len(), 1);
    let (took, error) = (Duration::from_secs(4), Duration::from_secs(2));
    assert_eq!(list[0].took, Took::About { took, error });
    assert_eq!((list[0].began, list[0].ended, list[0].log), (Wall(2000), Wall(6000), None));
    assert_eq!(causes(&list[0]), ["client-b @10.0.0.1 joined"]);
    assert_eq!(moves(&list[0]), ["t-1 a>b"]);
    assert_eq!(polls.summary(6000).ongoing, None);
}

#[test]
fn what_changed_between_two_polls_is_one_rebalance() {
    let mut polls = Polls::new();
    polls.at(0, Stable, &[("a", &[0, 1]), ("b", &[2])]);
    polls.at(2000, Stable, &[("a", &[0, 1, 2])]);
    polls.at(4000, Stable, &[("a", &[0, 2]), ("c", &[1])]);
    polls.at(6000, Stable, &[("a", &[0, 1]), ("c", &[2])]);
    polls.at(8000, Empty, &[]);
    let list = polls.list();
    assert_eq!(list.len(), 4);
    assert!(list.iter().all(|rebalance| rebalance.took == Took::AtLeast(Duration::ZERO)));
    assert_eq!(causes(&list[0]), ["client-b @10.0.0.1 left (cause unknown; no commit known)"]);
    assert_eq!(
        (causes(&list[2]), list[2].causes[0].certainty),
        (vec!["cause not visible to polls".into()], Certainty::Likely)
    );
    assert_eq!(moved(&list[2]), (2, 0, 0, 3));
    assert!(list[3].emptied);
    assert_eq!(polls.history.feed().len(), 4);
}

#[test]
fn a_static_member_that_restarts_is_no_rebalance() {
    let mut polls = Polls::new();
    let one = |id: &str| {
        let mut description = described(&[(id, &[0])]);
        description.members[0].instance_id = Some("i".into());
        description
    };
    polls.rests(0, &one("a"));
    polls.rests(2000, &one("a2"));
    assert!(polls.list().is_empty());
    assert_eq!(polls.summary(0).side[0].what.to_string(), "static member client-a2 (i) @10.0.0.1 restarted");
    // In a rebalance, the return is listed beside the cause.
    polls.described(4000, PreparingRebalance, &one("a2"), true, None);
    polls.rests(6000, &one("a3"));
    assert_eq!(causes(&polls.list()[0]), ["cause not visible to polls"]);
    assert_eq!(beside(&polls.list()[0]), ["static member client-a3 (i) @10.0.0.1 came back"]);
}

/// While a static member is away, the coordinator calls a KIP-848 group Reconciling, though its epoch stays.
#[test]
fn a_kip_848_group_whose_static_member_restarts_does_not_rebalance() {
    let mut polls = Polls::new();
    polls.kind = GroupKind::Consumer;
    let two = |id: &str, partitions: &[i32]| {
        let mut description = described(&[(id, &[0]), ("b", partitions)]);
        description.members[0].instance_id = Some("i".into());
        description
    };
    polls.rests(0, &two("a", &[1]));
    polls.described(2000, Assigning, &two("a", &[1]), true, None);
    polls.described(4000, Reconciling, &two("a2", &[1]), true, None);
    polls.rests(6000, &two("a2", &[1]));
    assert_eq!((polls.list().len(), polls.summary(6000).ongoing), (0, None));
    assert_eq!(polls.summary(0).side[0].what.to_string(), "static member client-a2 (i) @10.0.0.1 restarted");
    // The same again, without another id in between.
    polls.described(8000, Assigning, &two("a2", &[1]), true, None);
    polls.rests(10_000, &two("a2", &[1]));
    assert!(polls.list().is_empty());
    // If partitions move, it is a rebalance. Its duration is not known, because the member was away for part of the
    // time.
    polls.described(12_000, Assigning, &two("a2", &[1]), true, None);
    polls.rests(14_000, &two("a3", &[1, 2]));
    let list = polls.list();
    assert_eq!((list.len(), list[0].took, moved(&list[0])), (1, Took::default(), (0, 1, 0, 3)));
    assert_eq!(beside(&list[0]), ["static member client-a3 (i) @10.0.0.1 came back"]);
    // Without a static member, the state alone shows that there was a rebalance.
    let mut polls = Polls::new();
    polls.kind = GroupKind::Consumer;
    polls.at(0, Stable, &[("a", &[0])]);
    polls.at(2000, Assigning, &[("a", &[0])]);
    polls.at(4000, Stable, &[("a", &[0])]);
    assert_eq!(causes(&polls.list()[0]), ["cause not visible to polls"]);
}

/// lagtop reads commits together with the members, so the newest commits may be from the next owner.
#[test]
fn a_commit_of_the_new_owner_is_not_that_of_who_went() {
    let mut polls = Polls::new();
    polls.kind = GroupKind::Consumer;
    let consumer_session_timeout_ms = Some(7000);
    polls.history.set_defaults(GroupDefaults { consumer_session_timeout_ms, ..GroupDefaults::default() });
    let mut poll = |at, state, commit, members: &[(&str, &[i32])]| {
        polls.commits = Some(vec![(7, true), (commit, true)]);
        polls.at(at, state, members);
    };
    poll(0, Stable, 10, &[("a", &[0]), ("b", &[1])]);
    for at in [1000, 2000, 3000, 4000, 5000, 6000] {
        poll(at, Stable, 20, &[("a", &[0]), ("b", &[1])]);
    }
    poll(7000, Reconciling, 21, &[("a", &[0, 1])]);
    poll(8000, Stable, 22, &[("a", &[0, 1])]);
    let why = polls.list()[0].gone.list[0].why.clone();
    assert_eq!((why.quiet, why.quiet_error), (Some(Duration::from_secs(8)), Duration::from_secs(3)));
    let text = "probably crashed or lost its connection; last commit at most 8.0s before; session timeout 7.0s (as configured)";
    assert_eq!(why.to_string(), text);
}

/// The broker's shortest session timeout for classic groups (6 s) is all that is known of their timeouts.
#[test]
fn who_committed_too_late_for_a_session_to_end_left() {
    let gone = |least: Option<i32>| {
        let mut polls = Polls::new();
        let mut poll = |at, commit, members: &[(&str, &[i32])]| {
            polls.commits = Some(vec![(7, true), (commit, true)]);
            polls.at(at, Stable, members);
        };
        (0..5).for_each(|number| poll(number * 1000, number, &[("a", &[0]), ("b", &[1])]));
        poll(5000, 9, &[("a", &[0, 1])]);
        let defaults = GroupDefaults { classic_least_session_timeout_ms: least, ..GroupDefaults::default() };
        polls.history.set_defaults(defaults);
        polls.list()[0].gone.list[0].why.to_string()
    };
    assert_eq!(gone(Some(6000)), "probably closed by its application; last commit at most 2.0s before");
    assert_eq!(gone(Some(3000)), "cause unknown; last commit at most 2.0s before");
    assert_eq!(gone(None), "cause unknown; last commit at most 2.0s before");
}

/// The evidence for a member that had partition 1 and is gone in the poll at `last`.
fn gone_after(kind: GroupKind, commits: &[(i64, i64)], waiting: bool, last: i64) -> DepartureEvidence {
    gone_within(45_000, kind, commits, waiting, last)
}

/// The same with another session timeout.
fn gone_within(
    session_ms: i32,
    kind: GroupKind,
    commits: &[(i64, i64)],
    waiting: bool,
    last: i64,
) -> DepartureEvidence {
    let mut polls = Polls::new();
    polls.kind = kind;
    let consumer_session_timeout_ms = Some(session_ms);
    polls.history.set_defaults(GroupDefaults { consumer_session_timeout_ms, ..GroupDefaults::default() });
    for (at, commit) in commits {
        polls.commits = Some(vec![(7, false), (*commit, waiting)]);
        polls.at(*at, Stable, &[("a", &[0]), ("b", &[1])]);
    }
    polls.at(last, Stable, &[("a", &[0, 1])]);
    polls.list()[0].gone.list[0].why.clone()
}

#[test]
fn why_a_member_went_follows_from_what_polls_saw() {
    // Its commit moved shortly before it left.
    let why = gone_after(GroupKind::Consumer, &[(0, 10), (2000, 20), (4000, 20)], true, 6000);
    assert_eq!(why.to_string(), "probably closed by its application; last commit at most 6.0s before");
    assert_eq!((why.lag_waiting, why.certainty()), (Some(true), Certainty::Likely));
    // Its last commit was a session timeout ago, and records were waiting. The brokers' configuration has a session
    // timeout only for KIP-848 groups.
    let crash: Vec<(i64, i64)> =
        std::iter::once((0, 10)).chain((2000..=46_000).step_by(2000).map(|at| (at, 20))).collect();
    let why = gone_after(GroupKind::Consumer, &crash, true, 48_000);
    assert_eq!(
        why.to_string(),
        "probably crashed or lost its connection; last commit at most 48s before; session timeout 45s (as configured)"
    );
    let why = gone_after(GroupKind::Classic, &crash, true, 48_000);
    assert_eq!(why.to_string(), "cause unknown; last commit at most 48s before");
    assert_eq!(gone_after(GroupKind::Consumer, &crash, false, 48_000).verdict, DepartureCause::CannotTell);
    // With polls so far apart, its last commit may have been that of a clean shutdown.
    let why = gone_within(7000, GroupKind::Consumer, &[(0, 10), (8500, 20)], true, 9000);
    assert_eq!(why.to_string(), "cause unknown; last commit at most 9.0s before");
    // It is not known when the commit last moved. That was before the first poll, or the polls were far apart.
    let why = gone_after(GroupKind::Classic, &[(0, 10), (2000, 10)], true, 4000);
    assert_eq!(why.to_string(), "cause unknown; no commit known");
    let why = gone_after(GroupKind::Classic, &[(0, 10), (2000, 20)], true, 32_000);
    assert_eq!((why.to_string().as_str(), why.quiet), ("cause unknown; no commit known", None));
}

#[test]
fn why_an_idle_member_went_nobody_can_tell() {
    let mut polls = Polls::new();
    polls.at(0, Stable, &[("a", &[0, 1]), ("b", &[])]);
    polls.at(2000, Stable, &[("a", &[0, 1])]);
    assert_eq!(causes(&polls.list()[0]), ["client-b @10.0.0.1 left (cause unknown; it had no partitions)"]);
    // Here b has partitions of topics that were not selected.
    let mut elsewhere = described(&[("a", &[0, 1]), ("b", &[])]);
    elsewhere.members[1].elsewhere = 2;
    polls.rests(4000, &elsewhere);
    polls.at(6000, Stable, &[("a", &[0, 1])]);
    assert_eq!(causes(&polls.list()[2]), ["client-b @10.0.0.1 left (cause unknown; no commit known)"]);
}

#[test]
fn assignor_and_partition_count_are_seen_by_polls() {
    let mut polls = Polls::new();
    let by = |assignor: &str, members: &[(&str, &[i32])]| Description {
        assignor: Some(assignor.into()),
        ..described(members)
    };
    polls.rests(0, &by("range", &[("a", &[0, 1])]));
    polls.rests(2000, &by("sticky", &[("a", &[0, 1])]));
    polls.rests(4000, &by("sticky", &[("a", &[0, 1, 2])]));
    polls.rests(6000, &by("cooperative-sticky", &[("a", &[0, 1]), ("b", &[])]));
    polls.rests(8000, &by("cooperative-sticky", &[("a", &[0, 1]), ("b", &[2])]));
    // An empty group, or one with another protocol, shows nothing about the assignor.
    polls.rests(10_000, &by("", &[]));
    polls.rests(12_000, &by("range", &[("a", &[0, 1, 2])]));
    polls.kind = GroupKind::Consumer;
    polls.rests(14_000, &by("uniform", &[("a", &[0, 1, 2])]));
    let list = polls.list();
    let told: Vec<_> = list.iter().flat_map(|rebalance| causes(rebalance)).collect();
    assert_eq!(
        told,
        [
            "assignor changed from range to sticky",
            "t went from 2 to 3 partitions",
            "client-b @10.0.0.1 joined",
            "assignor changed from sticky to cooperative-sticky",
            "probably second round of a cooperative rebalance",
            "client-a @10.0.0.1 and 1 more left",
            "client-a @10.0.0.1 joined",
        ]
    );
    assert!(list[..2].iter().all(|rebalance| rebalance.causes[0].certainty == Certainty::Certain));
}

#[test]
fn another_subscription_is_seen_by_polls() {
    let mut polls = Polls::new();
    let to = |topics: Option<&[&str]>, partitions: &[i32]| {
        let mut description = described(&[("a", partitions)]);
        description.members[0].subscription =
            topics.map(|topics| topics.iter().map(|topic| Name::from(*topic)).collect());
        description
    };
    polls.rests(0, &to(None, &[0, 1]));
    polls.rests(2000, &to(Some(&["t"]), &[0, 1]));
    assert!(polls.list().is_empty());
    // lagtop reads the subscription together with the members.
    polls.rests(4000, &to(Some(&["u"]), &[0]));
    assert_eq!(causes(&polls.list()[0]), ["subscription of client-a @10.0.0.1 changed: +u -t"]);
    // lagtop reads the subscription later, so it belongs to the rebalance before.
    polls.rests(6000, &to(Some(&["u"]), &[]));
    assert_eq!(causes(&polls.list()[1]), ["cause not visible to polls"]);
    polls.rests(60_000, &to(Some(&["t"]), &[]));
    assert_eq!(causes(&polls.list()[1]), ["probably subscription of client-a @10.0.0.1 changed: +t -u"]);
    // There was no rebalance that it could belong to.
    polls.rests(600_000, &to(Some(&["t", "v"]), &[]));
    let list = polls.list();
    assert_eq!((list.len(), causes(&list[2])), (3, vec!["subscription of client-a @10.0.0.1 changed: +v".into()]));
    assert_eq!(polls.history.feed().len(), 3);
}

#[test]
fn another_type_is_told() {
    let mut polls = Polls::new();
    polls.at(0, Stable, &[("a", &[0])]);
    polls.kind = GroupKind::Consumer;
    polls.at(2000, Reconciling, &[("a", &[0])]);
    polls.at(4000, Stable, &[("a", &[0])]);
    let side: Vec<_> = polls.summary(0).side.iter().map(|line| line.what.to_string()).collect();
    assert_eq!(side, ["group changed from classic to consumer"]);
}

/// One member is busy for a long time while a second one joins.
#[test]
fn preparing_for_a_long_time_grows() {
    let mut polls = Polls::new();
    polls.poll(0, Stable, &[("a", &[0])], false, None);
    polls.poll(10_000, PreparingRebalance, &[("a", &[])], false, Some(8_000));
    for at in (12_000..=760_000).step_by(2000) {
        polls.poll(at, PreparingRebalance, &[("a", &[])], false, Some(at - 2000));
    }
    let ongoing = polls.summary(760_000).ongoing.unwrap();
    assert_eq!((ongoing.lasting, ongoing.at_least), (Duration::from_secs(750), false));
    assert_eq!(polls.summary(762_000).ongoing.unwrap().lasting, Duration::from_secs(752));
    assert_eq!(polls.summary(760_000).frequency.per_hour, 1);
    // lagtop was started in the middle of the rebalance.
    let mut late = Polls::new();
    late.poll(0, PreparingRebalance, &[("a", &[])], false, None);
    assert!(late.summary(2000).ongoing.unwrap().at_least);
}

#[test]
fn polls_time_a_classic_rebalance_of_the_log() {
    // The coordinator's clock is 400 ms behind. That does not matter, because durations are from the stream's clock.
    let mut polls = Polls::at_rest();
    polls.poll(10_000, PreparingRebalance, &[("a", &[])], false, Some(8_000));
    polls.poll(12_000, PreparingRebalance, &[("a", &[])], false, Some(10_000));
    let members = vec![holding("a", &[0]), holding("b", &[1])];
    let record = Generation { generation: 2, joined_at: Some(Wall(11_000)), members, ..consumer() };
    polls.logged((3, 12_600), 13_000, what(record));
    polls.poll(14_000, Stable, &[("a", &[0]), ("b", &[1])], false, Some(12_000));
    let last = polls.list().last().unwrap().clone();
    // Polls saw it for 2 s. The group was last at rest 5 s before the record was read.
    let (took, error) = (Duration::from_millis(3500), Duration::from_millis(1500));
    assert_eq!(last.took, Took::About { took, error });
    assert_eq!(polls.list().len(), 2);
    assert_eq!(polls.summary(14_000).ongoing, None);
    // If lagtop reads the record later, the polls are from another time.
    let mut later = Polls::new();
    later.poll(5_000_000, PreparingRebalance, &[("a", &[])], false, None);
    later.logged((1, 0), 5_001_000, created());
    later.logged((2, 1000), 5_001_000, generation(1, vec![holding("a", &[0])], &[]));
    assert_eq!(later.list()[0].took, Took::AtLeast(Duration::ZERO));
    assert!(later.summary(5_002_000).ongoing.is_some());
}

/// An answer describes the group at some time between the request and the answer.
#[test]
fn a_time_between_polls_holds_within_its_error() {
    let mut polls = Polls::new();
    polls.spans.extend([(0, 0), (2000, 2400), (3000, 3800), (5000, 5500)]);
    polls.at(0, Stable, &[("a", &[0, 1])]);
    polls.at(2400, PreparingRebalance, &[("a", &[])]);
    polls.at(3800, PreparingRebalance, &[("a", &[])]);
    polls.at(5500, Stable, &[("a", &[0]), ("b", &[1])]);
    // It took at least from 2.4 to 3.0 s, and at most from 0 to 5.5 s.
    let (took, error) = (Duration::from_millis(3050), Duration::from_millis(2450));
    assert_eq!(polls.list()[0].took, Took::About { took, error });
    // The second round of a cooperative group may begin right after the record is written, before lagtop reads it.
    let mut polls = Polls::at_rest();
    polls.poll(4000, PreparingRebalance, &[("a", &[])], false, Some(2000));
    polls.logged((3, 4100), 5900, generation(2, vec![holding("a", &[0])], &[]));
    polls.poll(6000, PreparingRebalance, &[("a", &[])], false, Some(4000));
    polls.logged((4, 6100), 6200, generation(3, vec![holding("a", &[0, 1])], &[]));
    let list = polls.list();
    let (took, error) = (Duration::from_secs(1), Duration::from_secs(1));
    assert_eq!(list[2].took, Took::About { took, error }, "it may have lasted from 4.1 s on");
}

/// The group is never seen at rest between two rebalances, and the record of the first one is read late.
#[test]
fn no_rebalance_begins_before_the_one_before_it_has_ended() {
    let mut polls = Polls::at_rest();
    polls.poll(4000, PreparingRebalance, &[("a", &[])], false, Some(2000));
    polls.logged((3, 5000), 36_000, generation(2, vec![holding("a", &[0])], &[]));
    polls.poll(36_500, PreparingRebalance, &[("a", &[])], false, Some(34_500));
    polls.logged((4, 36_800), 36_900, generation(3, vec![holding("a", &[0, 1])], &[]));
    let list = polls.list();
    assert!(list[2].began >= list[1].ended, "{:?}", &list[1..]);
}

#[test]
fn what_the_log_tells_replaces_what_polls_saw() {
    let mut polls = Polls::new();
    polls.at(0, Stable, &[("a", &[0, 1])]);
    polls.at(2000, Stable, &[("b", &[0, 1])]);
    assert_eq!(polls.history.feed().len(), 1);
    let event = Event { group: "g".into(), wall: Wall(1000), log: (0, 9), what: generation(9, vec![], &[]) };
    polls.history.event(&event, ReadAt::default());
    assert!(polls.list().is_empty() && polls.history.feed().is_empty());
    // The log covers the group now, so polls add no rebalance.
    polls.poll(4000, Stable, &[("c", &[0, 1])], false, None);
    assert!(polls.list().is_empty());
}

#[test]
fn a_group_that_is_no_longer_listed_was_deleted() {
    let mut polls = Polls::new();
    polls.at(0, Stable, &[("a", &[0])]);
    polls.history.gone(&"g".into(), Some(Wall(2000)));
    polls.history.gone(&"never seen".into(), Some(Wall(2000)));
    let feed: Vec<_> = polls.history.feed().iter().map(|line| line.what.to_string()).collect();
    assert_eq!(feed, ["group deleted"]);
}
