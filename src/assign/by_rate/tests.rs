use super::*;
use crate::assign::dice::Dice;
use crate::assign::moves::Moves;
use crate::assign::{Assignor, MemberInput, TopicInput};

/// A group on one topic.
struct Incident {
    group: GroupInput,
    demands: Vec<Demand>,
    capacities: Vec<f64>,
    /// The partitions that are planned apart.
    hot: Vec<usize>,
}

fn tp(partition: usize) -> TopicPartition {
    TopicPartition { topic: 0, partition: partition as u32 }
}

impl Incident {
    /// Members own equal ranges of the partitions.
    fn new(inputs: &[f64], backlogs: &[f64], capacities: &[f64]) -> Self {
        let each = inputs.len() / capacities.len();
        let member = |index: usize| MemberInput {
            id: format!("m{index:03}").into(),
            topics: vec![0],
            owned: (index * each..(index + 1) * each).map(tp).collect(),
            ..MemberInput::default()
        };
        let lags = backlogs.iter().map(|backlog| *backlog as u64).collect();
        let topics = vec![TopicInput { partitions: Some(inputs.len() as u32), lags, ..TopicInput::default() }];
        Self {
            group: GroupInput { members: (0..capacities.len()).map(member).collect(), topics, ..GroupInput::default() },
            demands: inputs.iter().zip(backlogs).map(|(&input, &backlog)| Demand { input, backlog }).collect(),
            capacities: capacities.to_vec(),
            hot: Vec::new(),
        }
    }

    /// Zipf inputs that take 65 to 90 % of the capacity, after ten minutes in which some member could not keep up.
    fn random(dice: &mut Dice, members: usize, each: usize) -> Self {
        loop {
            let mut between = |low: f64, high: f64| low + (high - low) * dice.below(10_000) as f64 / 1e4;
            let (skew, spread, load) = (between(0.3, 0.9), between(0.0, 0.3), between(0.65, 0.9));
            let capacities: Vec<f64> = (0..members).map(|_| 100.0 * between(1.0 - spread, 1.0 + spread)).collect();
            let mut ranks: Vec<(f64, usize)> = (0..members * each).map(|rank| (between(0.0, 1.0), rank % 32)).collect();
            ranks.sort_by(|a, b| a.0.total_cmp(&b.0));
            let mut inputs: Vec<f64> = ranks.iter().map(|(_, rank)| (*rank as f64 + 1.0).powf(-skew)).collect();
            let scale = load * capacities.iter().sum::<f64>() / inputs.iter().sum::<f64>();
            for input in &mut inputs {
                *input *= scale;
            }
            let backlogs = inputs.chunks(each).zip(&capacities).flat_map(|(owned, capacity)| {
                let behind = 600.0 * (1.0 - capacity / owned.iter().sum::<f64>()).max(0.0);
                owned.iter().map(move |input| input * behind)
            });
            let backlogs: Vec<f64> = backlogs.collect();
            if backlogs.iter().any(|backlog| *backlog > 0.0) {
                return Self::new(&inputs, &backlogs, &capacities);
            }
        }
    }

    fn with_rates<T>(&self, run: impl FnOnce(&Rates<'_>) -> T) -> T {
        let demand = |tp: TopicPartition| self.demands[tp.partition as usize];
        let hopeless = |partition: &usize| HotPartition { partition: tp(*partition), seconds: f64::INFINITY };
        let hot: Vec<HotPartition> = self.hot.iter().map(hopeless).collect();
        run(&Rates {
            demand: &demand,
            drain_within: 0.0,
            forecast_capacities: None,
            capacities: &self.capacities,
            hot: &hot,
            spreads_topics: false,
        })
    }

    fn plan(&self, max_moves: Option<u32>) -> (Assignment, Outcome) {
        self.with_rates(|rates| plan(&self.group, rates, max_moves))
    }

    fn loads<'a>(&'a self, plan: &'a Assignment) -> impl Iterator<Item = (Demand, f64)> + 'a {
        let load = |held: &Vec<TopicPartition>| {
            held.iter().fold(Demand::default(), |sum, tp| sum + self.demands[tp.partition as usize])
        };
        plan.members.iter().map(load).zip(self.capacities.iter().copied())
    }

    /// Infinite if a member's input takes more than `usable` of its capacity.
    fn seconds(&self, plan: &Assignment, usable: f64) -> f64 {
        let time = |(load, capacity): (Demand, f64)| {
            if load.input < usable * capacity + 1e-9 { load.backlog / (capacity - load.input) } else { f64::INFINITY }
        };
        self.loads(plan).map(time).fold(0.0, f64::max)
    }

    fn moves(&self, plan: &Assignment) -> usize {
        Moves::between(&self.group, plan).count()
    }

    /// Every assignment that drains and leaves no member idle, with its drain time.
    fn all_assignments(&self) -> Vec<(f64, Assignment)> {
        let (members, partitions) = (self.capacities.len(), self.demands.len());
        let assignment = |code: usize| {
            let mut plan = Assignment::empty(members);
            (0..partitions).for_each(|it| plan.members[code / members.pow(it as u32) % members].push(tp(it)));
            plan
        };
        let all = (0..members.pow(partitions as u32)).map(assignment);
        let busy = all.filter(|plan| plan.members.iter().all(|held| !held.is_empty()));
        busy.map(|plan| (self.seconds(&plan, USABLE), plan)).filter(|(seconds, _)| seconds.is_finite()).collect()
    }
}

/// The number of cases and the seed of a measurement. The plan was tuned on the default seed, so the manual's figures
/// need another: `LAGTOP_PLAN_SEED=N LAGTOP_PLAN_CASES=1000 cargo test --lib assign::by_rate -- --nocapture`.
fn experiment(cases: usize) -> (usize, Dice) {
    let number = |name| std::env::var(name).ok().and_then(|text| text.parse::<u64>().ok());
    let seed = number("LAGTOP_PLAN_SEED").unwrap_or(1).wrapping_mul(0x9e37_79b9_7f4a_7c15);
    (number("LAGTOP_PLAN_CASES").map_or(cases, |cases| cases as usize), Dice(seed | 1))
}

#[test]
fn a_member_that_keeps_up_gets_no_more_than_it_can_read() {
    let incident =
        Incident::new(&[65.0, 55.0, 45.0, 45.0, 10.0, 10.0], &[6500.0, 5500.0, 0.0, 0.0, 0.0, 0.0], &[100.0; 3]);
    let (plan, outcome) = incident.plan(None);
    assert_eq!((outcome, incident.moves(&plan)), (Outcome::Drains, 1));
    assert!(incident.seconds(&plan, USABLE) <= 220.0, "{plan:?}");
}

#[test]
fn counts_may_be_uneven_but_nobody_loses_the_last_partition() {
    let incident =
        Incident::new(&[80.0, 30.0, 10.0, 10.0, 1.0, 0.1], &[900.0, 0.0, 0.0, 0.0, 0.0, 0.0], &[100.0, 100.0, 1.5]);
    let counts: Vec<usize> = incident.plan(None).0.members.iter().map(Vec::len).collect();
    assert_eq!(counts, [1, 3, 2]);
    let slow = Incident::new(&[10.0, 10.0], &[900.0, 0.0], &[5.0, 100.0]);
    assert!(slow.plan(None).0.members.iter().all(|held| held.len() == 1));
}

#[test]
fn with_little_or_nothing_to_spare_the_plan_is_the_least_bad() {
    let tight = Incident::new(&[60.0, 60.0, 37.0, 37.0], &[900.0, 900.0, 0.0, 0.0], &[100.0; 2]);
    let (plan, outcome) = tight.plan(None);
    assert_eq!((outcome, tight.seconds(&plan, 1.0)), (Outcome::Tight, 300.0));
    let hot = Incident::new(&[150.0, 60.0, 10.0, 10.0], &[900.0, 900.0, 0.0, 0.0], &[100.0; 2]);
    let (plan, outcome) = hot.plan(None);
    assert_eq!((outcome, &plan.members[0]), (Outcome::Grows, &vec![tp(0)]));
    let overloaded = Incident::new(&[80.0, 70.0, 60.0, 50.0], &[900.0; 4], &[100.0; 2]);
    assert_eq!(overloaded.moves(&overloaded.plan(None).0), 0, "no move slows the growth");
}

#[test]
fn a_hot_partition_gets_a_member_of_its_own_and_the_others_are_planned_without_it() {
    let inputs = [150.0, 5.0, 70.0, 60.0, 10.0, 10.0, 10.0, 10.0];
    let backlogs = [9000.0, 300.0, 700.0, 600.0, 0.0, 0.0, 0.0, 0.0];
    let incident = Incident { hot: vec![0], ..Incident::new(&inputs, &backlogs, &[100.0; 4]) };
    let (plan, outcome) = incident.plan(None);
    assert_eq!((outcome, &plan.members[0]), (Outcome::Drains, &vec![tp(0)]));
    assert!(incident.loads(&plan).skip(1).all(|(load, _)| load.input <= 95.0), "{plan:?}");
    let two =
        Incident { hot: vec![0, 1], ..Incident::new(&[150.0, 120.0, 9.0, 9.0, 9.0, 9.0], &[900.0; 6], &[100.0; 3]) };
    assert_eq!(two.plan(None).0.members.iter().map(Vec::len).collect::<Vec<_>>(), [1, 1, 4]);
}

#[test]
fn no_member_that_keeps_up_is_overloaded_to_relieve_another() {
    // Moving the 30 would slow the growth from 80/s to 60/s, and make two more partitions late.
    let mut incident = Incident::new(&[150.0, 30.0, 40.0, 40.0], &[900.0, 900.0, 0.0, 0.0], &[100.0; 2]);
    assert_eq!(incident.moves(&incident.plan(None).0), 0);
    incident.hot = vec![0];
    assert_eq!(incident.moves(&incident.plan(None).0), 0);
    let mut dice = Dice(11);
    for case in 0..100 {
        let mut incident = Incident::random(&mut dice, 4, 3);
        incident.demands.iter_mut().for_each(|demand| demand.input *= 1.5);
        let late = |plan: &Assignment| -> Vec<TopicPartition> {
            let members = plan.members.iter().zip(incident.loads(plan));
            members
                .filter(|(_, (load, capacity))| load.input >= *capacity)
                .flat_map(|(owned, _)| owned.clone())
                .collect()
        };
        let before = late(&Assignment::current(&incident.group));
        assert!(late(&incident.plan(None).0).iter().all(|partition| before.contains(partition)), "{case}");
    }
}

#[test]
fn a_topic_of_unknown_cost_is_not_piled_on_one_member() {
    // m000 is overloaded by topic 0. m001 has the most room, but already has most of that topic.
    let mut group = Incident::new(&[0.0; 3], &[0.0; 3], &[0.0; 3]).group;
    group.topics.push(TopicInput { name: "b".into(), partitions: Some(1), ..TopicInput::default() });
    group.members.iter_mut().for_each(|member| member.topics.push(1));
    group.members[0].owned = vec![tp(0), tp(1)];
    group.members[1].owned = vec![tp(2)];
    group.members[2].owned = vec![TopicPartition { topic: 1, partition: 0 }];
    let demand = |it: TopicPartition| match (it.topic, it.partition) {
        (0, 0 | 1) => Demand { input: 20.0, backlog: 1000.0 },
        (0, _) => Demand { input: 60.0, backlog: 0.0 },
        _ => Demand { input: 70.0, backlog: 0.0 },
    };
    let most_of_topic = |spreads_topics| {
        let (plan, _) = plan(
            &group,
            &Rates {
                demand: &demand,
                drain_within: 0.0,
                forecast_capacities: None,
                capacities: &[30.0, 110.0, 95.0],
                hot: &[],
                spreads_topics,
            },
            Some(1),
        );
        let of_topic =
            |held: &Vec<TopicPartition>| held.iter().filter(|it| it.topic == 0).map(|it| demand(*it).input).sum();
        plan.members.iter().map(of_topic).fold(0.0, f64::max)
    };
    assert!(most_of_topic(false) > 79.0 && most_of_topic(true) < 61.0);
}

#[test]
fn every_plan_is_sound_and_keeps_to_its_limit_of_moves() {
    let mut dice = Dice(7);
    for case in 0..200 {
        let (members, partitions) = (1 + dice.below(16), 1 + dice.below(30));
        let group = dice.group(members, partitions, case % 2 == 0);
        let capacities: Vec<f64> = (0..members).map(|_| dice.below(40) as f64).collect();
        let demand = |tp| Demand { input: (group.lag(tp) % 11) as f64, backlog: group.lag(tp) as f64 };
        let owned = group.members.iter().flat_map(|member| member.owned.iter().copied());
        let seconds = if case % 4 < 2 { f64::INFINITY } else { 3600.0 };
        let mut hot: Vec<_> =
            owned.step_by(5).take(case % 3).map(|partition| HotPartition { partition, seconds }).collect();
        hot.dedup_by_key(|hot| hot.partition);
        let rates = Rates {
            demand: &demand,
            drain_within: 0.0,
            forecast_capacities: None,
            capacities: &capacities,
            hot: &hot,
            spreads_topics: case % 3 == 0,
        };
        let limit = (case % 5 < 2).then_some(dice.below(8) as u32);
        let (planned, _) = plan(&group, &rates, limit);
        crate::assign::dice::check_sound(Assignor::LagBalanced, &group, &planned);
        let moves = Moves::between(&group, &planned);
        assert!(limit.is_none_or(|limit| moves.count() <= moves.forced.len().max(limit as usize)), "{case}");
        for (member, held) in group.members.iter().zip(&planned.members) {
            let may_keep = member.owned.iter().any(|tp| member.topics.contains(&tp.topic));
            assert!(!may_keep || !held.is_empty(), "{case}");
        }
    }
}

/// docs/reference/assignors.md has the plan's figures. The quickest assignment that the search finds is within 0.4 % of the
/// optimum on average, and the plan gives up the rest to move fewer partitions.
#[test]
fn small_groups_are_near_the_optimum() {
    let (cases, mut dice) = experiment(40);
    let (mut best_ratios, mut plan_ratios, mut moves, mut fewest) = (Vec::new(), Vec::new(), 0, 0);
    while best_ratios.len() < cases {
        let (members, each) = [(3, 2), (2, 4), (3, 3), (4, 2)][best_ratios.len() % if cases > 40 { 4 } else { 2 }];
        let incident = Incident::random(&mut dice, members, each);
        let all = incident.all_assignments();
        let Some(optimum) = all.iter().map(|(seconds, _)| *seconds).reduce(f64::min) else { continue };
        let problem = Problem::of(&incident.group);
        let best =
            incident.with_rates(|rates| Part::whole(&problem).instance(&problem, rates, None).best().packing.owners);
        best_ratios.push(incident.seconds(&problem.assignment(&best), 1.0) / optimum);
        let (plan, _) = incident.plan(None);
        plan_ratios.push(incident.seconds(&plan, 1.0) / optimum);
        moves += incident.moves(&plan);
        fewest += all
            .iter()
            .filter(|(seconds, _)| *seconds <= 1.1 * optimum)
            .map(|(_, plan)| incident.moves(plan))
            .min()
            .unwrap();
    }
    let mean = |ratios: &[f64]| ratios.iter().sum::<f64>() / cases as f64;
    let worst = plan_ratios.iter().copied().fold(0.0, f64::max);
    let (best, planned) = (mean(&best_ratios), mean(&plan_ratios));
    println!("best ÷ optimum {best:.3}; plan ÷ optimum {planned:.3}, worst {worst:.2}; {moves} moves, fewest {fewest}");
    assert!(best < 1.05 && planned < 1.1 && moves * 10 <= fewest * 11);
}

/// docs/reference/assignors.md has the table that this prints.
#[test]
fn it_drains_more_groups_than_the_other_assignors() {
    let (cases, mut dice) = experiment(60);
    let mut random = || {
        let (members, each) = ([3, 4, 6, 8][dice.below(4) as usize], 2 + dice.below(3) as usize);
        Incident::random(&mut dice, members, each)
    };
    let incidents: Vec<Incident> = (0..cases).map(|_| random()).collect();
    let planned: Vec<f64> = incidents.iter().map(|incident| incident.seconds(&incident.plan(None).0, 1.0)).collect();
    let median = |mut values: Vec<f64>| {
        values.sort_by(f64::total_cmp);
        values.get(values.len() / 2).copied().unwrap_or(f64::NAN)
    };
    let drained = [
        Some(Assignor::Range),
        Some(Assignor::RoundRobin),
        Some(Assignor::LagBased),
        Some(Assignor::LagBalanced),
        None,
    ]
    .map(|assignor| {
        let (mut times, mut beside, mut moves) = (Vec::new(), Vec::new(), 0);
        for (incident, planned) in incidents.iter().zip(&planned) {
            let plan = assignor.map_or_else(|| incident.plan(None).0, |it| it.assign(&incident.group).unwrap());
            let seconds = incident.seconds(&plan, 1.0);
            moves += incident.moves(&plan);
            if seconds.is_finite() {
                times.push(seconds);
                beside.push(*planned);
            }
        }
        let (name, drained) = (assignor.map_or("by rates", Assignor::name), times.len());
        let (time, beside, moves) = (median(times), median(beside), moves as f64 / cases as f64);
        println!("| {name} | {drained} of {cases} | {time:.0} s | {beside:.0} s | {moves:.1} |");
        drained
    });
    assert!(drained[..4].iter().all(|others| 2 * others < drained[4]), "{drained:?}");
}

#[test]
fn a_plan_that_lasts_is_preferred_if_it_is_quick_enough() {
    let (mut dice, mut preferred) = (Dice(5), 0);
    for _ in 0..40 {
        let incident = Incident::random(&mut dice, 4, 3);
        let quickest = incident.plan(None).0;
        let (chosen, _) =
            incident.with_rates(|rates| plan(&incident.group, &Rates { drain_within: 1800.0, ..*rates }, None));
        if chosen == quickest {
            continue;
        }
        preferred += 1;
        let seconds = |plan| {
            incident.loads(plan).map(|(load, capacity)| load.backlog / (capacity - load.input)).fold(0.0, f64::max)
        };
        assert!(seconds(&chosen) <= (2.0 * seconds(&quickest)).min(1800.0) + 1e-6);
        let mean = incident.demands.iter().map(|demand| demand.input).sum::<f64>() / 12.0;
        assert!(
            chosen
                .members
                .iter()
                .zip(&incident.capacities)
                .all(|(held, capacity)| held.len() as f64 * mean < *capacity)
        );
    }
    assert!(preferred >= 4, "{preferred}");
}

#[test]
fn no_assignment_with_fewer_moves_is_as_quick_and_as_even() {
    let (cases, mut dice) = experiment(24);
    let largest = |plan: &Assignment| plan.members.iter().map(Vec::len).max();
    for case in 0..cases {
        let incident = Incident { capacities: vec![120.0; 3], ..Incident::random(&mut dice, 3, 3) };
        let (planned, _) =
            incident.with_rates(|rates| plan(&incident.group, &Rates { drain_within: 1800.0, ..*rates }, None));
        let (seconds, moves) = (incident.seconds(&planned, 1.0), incident.moves(&planned));
        let better = incident.all_assignments().into_iter().find(|(other_seconds, other)| {
            *other_seconds <= seconds && largest(other) <= largest(&planned) && incident.moves(other) < moves
        });
        assert_eq!(better, None, "case {case}: {planned:?} takes {seconds} s");
    }
}
