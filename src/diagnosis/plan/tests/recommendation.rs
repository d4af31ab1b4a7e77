use super::by_rates::group;
use super::*;
use crate::diagnosis::evidence::MemberForecast;
use crate::diagnosis::plan::lazy::LazyPlan;
use crate::diagnosis::view::GroupView;
use crate::model::At;
use std::sync::Arc;

/// Three busy partitions on the first of four members, and nine quiet ones.
fn skewed(busy: [f64; 3], quiet: f64) -> Basis {
    let partitions: Vec<(f64, u64)> = busy.map(|input| (input, 3000)).into_iter().chain([(quiet, 0); 9]).collect();
    group(4, &partitions)
}

#[test]
fn the_cheapest_change_that_is_enough_comes_first() {
    let first = |basis: &Basis, program| changes(basis, program).remove(0);
    let planned = PlannedChange::Assignor(Assignor::LagBalanced, 0);
    assert_eq!(first(&skewed([50.0; 3], 5.0), Program::JAVA), PlannedChange::Assignor(Assignor::RoundRobin, 0));
    // Round robin would leave the first member 98 of 100.
    let zipf = skewed([68.0, 38.0, 27.0], 15.0);
    assert_eq!(first(&zipf, Program::JAVA), planned);
    assert_eq!(first(&zipf, Program::LIBRDKAFKA), PlannedChange::Assignor(Assignor::RoundRobin, 2));
    // kafka-go's range gives the busiest partition a member of its own from seven members on.
    assert_eq!(first(&zipf, Program::of_library(Client::KafkaGo)), PlannedChange::Members(7));
    assert_eq!(first(&group(2, &[(35.0, 3000); 6]), Program::JAVA), PlannedChange::Members(3));
}

#[test]
fn a_group_that_follows_a_plan_needs_a_new_one_for_more_members() {
    let basis = Basis { assignor: Some("lag-balanced".into()), ..group(2, &[(35.0, 3000); 6]) };
    assert!(matches!(changes(&basis, Program::JAVA)[..], [PlannedChange::Assignor(_, 1), ..]));
    assert!(!changes(&basis, Program::JAVA).contains(&PlannedChange::Members(3)));
}

/// The plan and the recommendation after each of these polls, which are 15 s apart.
fn held(polls: impl Iterator<Item = Basis>) -> Vec<OptionSearchResult> {
    let mut memory = PlanMemory::default();
    let after = |(poll, basis): (i64, Basis)| {
        let metrics = Some(basis.now(&[]).metrics);
        let basis = Arc::new(basis);
        let at = At(15_000 * poll);
        let held = memory.keep_or_renew(&basis, &Arc::default(), terms(Program::JAVA), at);
        let lazy_plan = LazyPlan::from_held(Question::default(), Some(held), crate::diagnosis::tuning::DRAIN_WITHIN);
        let mut group = GroupView::named("g");
        group.metrics = metrics;
        group.basis = Some(basis);
        group.lazy_plan = lazy_plan;
        group.cached_option_search().unwrap().clone()
    };
    (0..).zip(polls).map(after).collect()
}

/// How often the plan and the recommendation change.
fn changes_of(reviews: &[OptionSearchResult]) -> [usize; 2] {
    let count = |differs: fn(&[OptionSearchResult]) -> bool| reviews.windows(2).filter(|pair| differs(pair)).count();
    [
        count(|pair| {
            pair[0].lag_balanced_assignment(&Question::default())
                != pair[1].lag_balanced_assignment(&Question::default())
        }),
        count(|pair| pair[0].choices.first() != pair[1].choices.first()),
    ]
}

#[test]
fn noise_changes_the_plan_and_the_recommendation_once_in_five_minutes_at_most() {
    let mut noise = (1..).map(|step: u32| 1.0 + 0.08 * f64::from(step * step).sin());
    // Round robin leaves the first member exactly its headroom.
    let mut polls = vec![skewed([60.0, 38.0, 27.0], 17.5); 60];
    for basis in &mut polls {
        basis.pace.written.iter_mut().flatten().flatten().for_each(|rate| *rate *= noise.next().unwrap());
    }
    let fresh = changes_of(&polls.iter().map(|basis| basis.search_options(terms(Program::JAVA))).collect::<Vec<_>>());
    let held = changes_of(&held(polls.into_iter()));
    assert!(
        fresh.iter().all(|changes| *changes > 15) && held.iter().all(|changes| *changes <= 2),
        "{fresh:?} {held:?}"
    );
}

#[test]
fn a_plan_is_replaced_when_a_partition_gets_busy() {
    let basis = skewed([60.0, 38.0, 27.0], 5.0);
    let plan = basis.search_options(terms(Program::JAVA)).lag_balanced_assignment(&Question::default()).unwrap();
    let beside = plan.members.iter().find(|held| held.contains(&tp(0, 1))).unwrap().last().unwrap().partition;
    assert!(beside > 2);
    let new_plans = [10.0, 40.0].map(|input| {
        let mut changed = basis.clone();
        changed.pace.written[0][beside as usize] = Some(input);
        changes_of(&held([basis.clone(), changed].into_iter()))[0]
    });
    assert_eq!(new_plans, [0, 1]);
}

#[test]
fn a_recommendation_that_works_is_held_for_five_minutes_and_one_that_does_not_yields_at_once() {
    let assignors = |polls: Vec<Basis>| -> Vec<Assignor> {
        held(polls.into_iter()).iter().map(|review| review.choices[0].assignor).collect()
    };
    // Round robin leaves the first member 92, 97 or 101 of 100. Those are too small changes for new figures.
    let [roomy, tight, overloaded] = [62.0, 67.0, 71.0].map(|busiest| skewed([busiest, 38.0, 27.0], 15.0));
    let after_relief = assignors([vec![tight], vec![roomy.clone(); 21]].concat());
    assert_eq!(after_relief, [vec![Assignor::LagBalanced; 20], vec![Assignor::RoundRobin; 2]].concat());
    assert_eq!(assignors(vec![roomy, overloaded]), [Assignor::RoundRobin, Assignor::LagBalanced]);
}

#[test]
fn the_list_has_the_rows_that_do_not_help_and_those_that_the_client_lacks() {
    let rows = |basis: &Basis| {
        let terms = terms(Program::LIBRDKAFKA);
        let options = basis.options(&basis.search_options(terms), terms);
        let describe =
            |row: &PlanOption| format!("{}: {}, {}", row.label(), row.outcome.json_name(), row.obstacle.is_none());
        options.all_rows().iter().map(describe).collect::<Vec<_>>().join("; ")
    };
    assert_eq!(
        rows(&group(2, &[(80.0, 3000), (80.0, 3000), (10.0, 0), (10.0, 0)])),
        "leave it: no_gain, true; roundrobin assignor: in_time, true; lag-balanced assignor: in_time, false; \
         4 members: in_time, true"
    );
    assert_eq!(
        rows(&group(2, &[(120.0, 3000), (10.0, 0), (10.0, 0), (10.0, 0)])),
        "leave it: no_gain, true; roundrobin assignor: no_gain, true; lag-balanced assignor: helps, false; \
         4 members: helps, true"
    );
}

#[test]
fn two_kinds_of_change_lose_to_one_that_cures_sooner() {
    let row = |change, added_members, minutes: u64| PlanOption {
        change,
        added_members,
        outcome: Outcome::InTime,
        drain: MemberForecast { drain: Drain::In(Duration::from_mins(minutes)), ..MemberForecast::default() },
        ..PlanOption::default()
    };
    let combined = PlannedChange::Assignor(Assignor::LagBalanced, 4);
    let best = |members: usize, minutes| {
        let rows = [
            PlanOption::default(),
            row(combined.clone(), 4, 24),
            row(PlannedChange::Members(members), members - 6, minutes),
        ];
        Options::from_rated_options(rows.into(), Duration::from_mins(30)).marked().unwrap().change.clone()
    };
    assert_eq!(best(12, 6), PlannedChange::Members(12));
    assert_eq!(best(12, 28), combined);
    assert_eq!(best(48, 6), combined, "eight times the members are no simpler");
}
