//! Uneven lag gets the cheapest cure that the group's client has. The answers for the recordings are model-labelled.

use lagtop::internal::diagnosis::{Drain, GroupView, Monitor, NoDrain, PartitionLag};
use lagtop::internal::frame::{Frame, Stamped};
use lagtop::internal::model::At;
use lagtop::internal::recording::Stream;
use lagtop::internal::report::advice_text;

use super::drain;
use super::observed::{begins_with, lacks, says};
use super::production::output;
use super::replay::{at, replay, throughout};
use super::simulator::skew::{Effect, FirstStep};
use super::simulator::{CommitStyle, Simulation};
use crate::support::{lagtop, run};

#[test]
fn a_new_group_that_reads_old_records_will_read_those_of_its_other_partitions_too() {
    let name = "new-group-backlog/billing";
    let needs_78_minutes =
        |group: &GroupView| matches!(drain(group), Drain::In(time) if (76..80).contains(&(time.as_secs() / 60)));
    throughout(name, "12:11:40", "12:12:00", needs_78_minutes);
    throughout(name, "12:11:40", "12:12:00", says("Switch to the roundrobin assignor"));
    at(name, "12:12:00", |group| {
        group.totals.lag < 7000 && matches!(group.partitions[0].lag, PartitionLag::NoCommit { .. })
    });
    throughout("new-group-backlog/modern", "12:11:40", "12:12:00", says("Scale from 2 to 6 members"));
    throughout("resumed/tail", "12:15:00", "12:15:40", lacks("skewed_lag"));
}

#[test]
fn the_inferred_start_is_named_and_a_flag_overrides_it() {
    let plan =
        |flags: &[&str]| output("plan", "new-group-backlog", &[&["-g", "billing", "--at", "12:11:40"], flags].concat());
    let inferred = plan(&[]);
    assert!(
        inferred.contains("start at earliest") && inferred.contains("first commits lie among records"),
        "{inferred}"
    );
    let given = plan(&["--assume-reset", "latest"]);
    assert!(given.contains("start at latest") && given.contains("Drains now: 22m"), "{given}");
}

#[test]
fn a_first_look_that_cannot_tell_the_start_gives_no_drain_time() {
    let mut simulation = Simulation::of(fastrand::Rng::with_seed(1), vec![5.0; 2], 6, 0.0);
    (simulation.style, simulation.fetch_records) = (CommitStyle::Advanced(5), 10_000);
    (simulation.logs[0].end, simulation.logs[1].end) = (4000, 8000);
    let mut monitor = Monitor::default().with_packed_groups();
    simulation.run(60);
    for poll in 1..60 {
        simulation.run(2);
        let mut body = simulation.snapshot(false, poll);
        for commits in body.groups.values_mut().flat_map(|group| &mut group.commits) {
            commits.topics.values_mut().for_each(|offsets| offsets.retain(|_, commit| commit.offset > 0));
        }
        monitor.fold(Frame::Full(Stamped { at: At(1000 * simulation.seconds()), body }));
    }
    let group = &monitor.view().unpacked().groups[0];
    assert_eq!(drain(group), Drain::None(NoDrain::NotKnown));
    assert!(
        says("8k records in 1 partition")(group) && says("--assume-reset")(group),
        "{} {:?}",
        super::describe(group),
        group.advice()
    );
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_built_in_assignor_needs_no_more_headroom_than_the_plan() {
    at("python-skew/click-app", "11:31:40", says("Switch to the roundrobin assignor"));
    throughout("sticky-busy-topic/page-indexer", "11:45:00", "11:47:00", begins_with("skewed_lag"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_that_reads_as_fast_as_ever_is_not_slow() {
    throughout("traffic-moves/skew-fast-w-rn", "11:49:00", "11:51:00", says("Switch to the range assignor"));
    // The broker is slow just after this, and then there is no forecast.
    throughout("half-cured/skew-fast-jn", "11:44:00", "11:46:40", says("Scale from"));
}

#[test]
fn a_skew_gets_no_half_step() {
    throughout("half-cured/skew-fast-jn", "11:36:00", "11:38:00", says("Scale from 3 to 7 members, to clear"));
}

#[test]
fn the_properties_of_a_kip_848_group_select_the_brokers_range_assignor() {
    let flags = ["-g", "skew-fast-w-rn", "--at", "11:50:00", "--format", "properties"];
    let printed = output("plan", "traffic-moves", &flags);
    let settings: Vec<&str> = printed.lines().filter(|line| !line.starts_with('#')).collect();
    assert_eq!(settings, ["group.remote.assignor=range"], "{printed}");
    assert!(!printed.contains("classic"), "librdkafka cannot follow a plan on either protocol: {printed}");
}

#[test]
fn only_the_pool_that_is_behind_is_scaled_and_retry_listeners_are_no_surplus() {
    let name = "retry-listeners/rebate-service";
    throughout(name, "11:53:00", "11:54:40", says("Scale from 6 to 12 members for rebates"));
    throughout(name, "11:48:30", "11:54:40", lacks("surplus_members"));
}

#[test]
fn a_rebalance_after_the_trouble_began_is_not_the_cause_in_the_review() {
    let recording = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/incident.lagtop");
    let review = run(&mut lagtop(&["report", recording, "--format", "markdown"])).out;
    assert!(review.contains("Uneven load") && !review.contains("It rebalanced"), "{review}");
    assert!(review.contains("WHAT IT TAKES"), "{review}");
}

#[test]
fn no_poll_after_a_rebalance_advises_members_where_one_move_is_the_cure() {
    let file = std::fs::File::open(concat!(env!("CARGO_MANIFEST_DIR"), "/assets/incident.lagtop")).expect("a file");
    let mut stream = Stream::open(file).expect("a recording");
    let moments = replay(std::iter::from_fn(|| stream.next_frame().expect("a frame")));
    let billing = moments.iter().filter(|(_, group)| group.id.raw() == "billing");
    let steps: Vec<_> = billing.filter_map(|(_, group)| group.advice().first()).map(advice_text).collect();
    assert!(steps.iter().filter(|step| step.contains("lag-balanced plan")).count() > 10, "{steps:#?}");
    assert!(!steps.iter().any(|step| step.starts_with("Scale") || step.contains("and add")), "{steps:#?}");
}

#[test]
#[ignore = "long: simulates 100 groups"]
fn the_first_step_drains_a_skewed_group_and_nothing_contradicts_the_list() {
    let mut steps: Vec<FirstStep> = (0..100).map(FirstStep::of).collect();
    for step in &steps {
        assert_eq!(step.contradiction, None, "seed {}, {:?}: {}", step.seed, step.shape, step.advice);
    }
    steps.retain(|step| step.fewest_members.is_some());
    let failed: Vec<_> = steps.iter().filter(|step| step.effect == Effect::Fails).collect();
    assert!(steps.len() > 80 && 20 * failed.len() <= steps.len(), "{failed:#?}");
    let sum = |of: fn(&FirstStep) -> usize| steps.iter().map(of).sum::<usize>();
    let in_time = sum(|step| (step.effect == Effect::InTime).into());
    assert!(10 * in_time >= 9 * steps.len() && in_time > sum(|step| (step.doubling == Effect::InTime).into()));
    assert!(sum(|step| step.added_members) < sum(|step| step.doubling_adds));
}
