//! Groups whose parts differ: a hot partition beside curable ones, and pools of unequal speed.

use super::by_rates::group;
use super::*;
use crate::diagnosis::evidence::MemberForecast;

fn options(basis: &Basis, program: &'static Program) -> Options {
    basis.options(&basis.search_options(terms(program)), terms(program))
}

fn recommendation(basis: &Basis, program: &'static Program) -> String {
    options(basis, program)
        .marked()
        .map_or_else(String::new, |row| format!("{}: {}", row.label(), row.describe_effect()))
}

/// Each pool has a topic of its own, and is a [`group`] whose members have this capacity.
fn pools(pools: &[(Basis, f64)]) -> Basis {
    let mut whole = Basis { input: GroupInput::default(), pace: Pace::default(), ..pools[0].0.clone() };
    for (topic, (pool, capacity)) in (0..).zip(pools) {
        whole.input.topics.push(TopicInput { name: format!("t{topic}").into(), ..pool.input.topics[0].clone() });
        whole.pace.written.push(pool.pace.written[0].clone());
        whole.pace.backlog.push(pool.pace.backlog[0].clone());
        for member in &pool.input.members {
            let id = Name::new(format!("t{topic}-{}", member.id));
            let owned = member.owned.iter().map(|owned| tp(topic, owned.partition)).collect();
            whole.pace.capacity.insert(id.clone(), *capacity);
            whole.input.members.push(MemberInput { id, topics: vec![topic], owned, ..MemberInput::default() });
        }
    }
    whole
}

/// The first member has a partition with this input and a quiet one, and the second is at 130 %.
fn with_hot_partition(input: f64) -> Basis {
    let late = [(input, 9000), (5.0, 300), (70.0, 600), (60.0, 600)];
    group(4, &[&late[..], &[(10.0, 0); 4]].concat())
}

#[test]
fn a_row_says_what_it_cures_and_what_remains() {
    let basis = with_hot_partition(112.0);
    let rest = "all partitions but 1 catch up in ~20s; t-0 still grows by 12/s";
    assert_eq!(recommendation(&basis, Program::JAVA), format!("lag-balanced assignor: {rest}"));
    assert_eq!(recommendation(&basis, Program::LIBRDKAFKA), format!("8 members: {rest}"));
    assert_eq!(
        basis.needed(Duration::from_mins(30)).map(|needed| (needed.to_fall, needed.in_time)),
        Some((None, None))
    );
    assert!(recommendation(&with_hot_partition(98.0), Program::JAVA).ends_with("; t-0 takes 1h15m"));
}

#[test]
fn an_assignor_that_makes_other_partitions_late_does_not_help() {
    let options = options(&with_hot_partition(112.0), Program::JAVA);
    let round_robin = options.option_for_change(&PlannedChange::Assignor(Assignor::RoundRobin, 0)).unwrap();
    assert_eq!(round_robin.describe_effect(), "all partitions but 2 catch up in ~30s; t-0 and 1 more grow by 22/s");
    assert_eq!(round_robin.outcome, Outcome::NoGain);
}

#[test]
fn nothing_is_recommended_once_the_hot_partition_is_alone_and_the_rest_is_in_time() {
    let basis = group(3, &[(112.0, 9000), (0.0, 0), (30.0, 600), (30.0, 600), (1.0, 0), (1.0, 0)]);
    assert_eq!(recommendation(&basis, Program::JAVA), "");
}

#[test]
fn each_pool_is_sized_by_its_own_input_and_capacity() {
    let basis = pools(&[(group(2, &[(50.0, 1000); 60]), 1400.0), (group(2, &[(5.0, 1000); 12]), 10.0)]);
    assert!(recommendation(&basis, Program::LIBRDKAFKA).starts_with("3 members for t0, 12 for t1: drains in"));
    // The same question gets the same pools, also from a saved review.
    let saved = serde_json::to_value(basis.search_options(terms(Program::JAVA))).unwrap();
    let held: OptionSearchResult = serde_json::from_value(saved).unwrap();
    let question = Question { members: 11, ..asked(Assignor::Range) };
    assert!(held.is_valid_for(&basis) && !held.is_valid_for(&group(4, &[(1.0, 1); 12])));
    assert!(matches!(
        basis.answer_reusing_cached_plans(&question, Some(&held), Program::JAVA).unwrap().plan.drains.group.drain,
        Drain::In(_)
    ));
}

#[test]
fn a_hopeless_pool_keeps_no_other_from_its_cure() {
    let hot = (group(1, &[(120.0, 9000)]), 100.0);
    let basis = pools(&[(group(2, &[(28.0, 1000); 12]), 100.0), hot]);
    assert!(recommendation(&basis, Program::JAVA).starts_with("4 members for t0: all partitions but 1 catch up"));
    let skewed = (group(2, &[(70.0, 600), (60.0, 600), (5.0, 0), (5.0, 0)]), 100.0);
    let basis = pools(&[(group(2, &[(80.0, 1000); 4]), 100.0), skewed]);
    let options = options(&basis, Program::JAVA);
    let plan = options.option_for_change(&PlannedChange::Assignor(Assignor::LagBalanced, 0)).unwrap();
    assert_eq!(plan.outcome, Outcome::HelpsSomePartitions);
    assert_eq!(plan.describe_effect(), "all partitions but 4 catch up in 24s; t0-3 and 3 more still grow by 120/s");
}

#[test]
fn a_number_of_members_for_a_sticky_assignor_does_not_rest_on_the_order_in_which_they_join() {
    let mut failures = 0;
    for case in 0..36_usize {
        let mut partitions = [(8.0, 0); 12];
        let busy = 4 * (case % 3);
        partitions[busy + case / 3 % 2] = (60.0, 900);
        partitions[busy + 2 + case / 6 % 2] = (60.0, 900);
        let mut basis = group(3, &partitions);
        (basis.protocol, basis.assignor) = (Some(Protocol::Consumer), Some("uniform".into()));
        let members = basis.needed(Duration::from_mins(30)).unwrap().in_time.unwrap();
        let mut grown = basis.input.clone();
        while grown.members.len() < members {
            let id = Name::new(format!("{:x}", xxhash_rust::xxh3::xxh3_64(&[case as u8, grown.members.len() as u8])));
            grown.members.push(MemberInput { id, topics: vec![0], ..MemberInput::default() });
            let assignment = Assignor::Uniform.assign(&grown).unwrap();
            grown.members.iter_mut().zip(assignment.members).for_each(|(member, owned)| member.owned = owned);
        }
        let input = |member: &MemberInput| member.owned.iter().filter_map(|tp| basis.pace.written(*tp)).sum::<f64>();
        failures += usize::from(grown.members.iter().any(|member| input(member) > 100.0));
    }
    assert!(failures <= 2, "{failures} of 36");
}

#[test]
fn the_label_for_many_pools_counts_them() {
    let label = |inputs: &[f64]| {
        let each: Vec<_> = inputs.iter().map(|input| (group(2, &[(*input, 100); 12]), 100.0)).collect();
        options(&pools(&each), Program::LIBRDKAFKA).marked().unwrap().label()
    };
    assert_eq!(label(&[60.0; 5]), "12 members in each of 5 pools");
    assert_eq!(label(&[60.0, 40.0, 30.0]), "22 members in 3 pools");
}

#[test]
fn a_cheaper_row_that_is_late_may_take_twice_as_long_as_the_best() {
    let recommended = |minutes: u64| {
        let row = |change, minutes: u64| PlanOption {
            change,
            drain: MemberForecast { drain: Drain::In(Duration::from_secs(60 * minutes)), assumed: false },
            outcome: Outcome::Helps,
            ..PlanOption::default()
        };
        let rows =
            [row(PlannedChange::Assignor(Assignor::RoundRobin, 0), minutes), row(PlannedChange::Members(12), 31)];
        let rows = std::iter::once(PlanOption::default()).chain(rows).collect();
        Options::from_rated_options(rows, Duration::from_mins(30)).marked().unwrap().label()
    };
    assert_eq!([62, 63, 660].map(recommended), ["roundrobin assignor", "12 members", "12 members"]);
}

#[test]
fn screens_leave_out_an_assignor_that_moves_nothing() {
    let options = options(&group(2, &[(120.0, 3000); 2]), Program::JAVA);
    assert_eq!((options.all_rows().len(), options.options_to_display().count()), (3, 1));
}
