use super::by_rates::group;
use super::*;

/// Three busy partitions on the first of four members, and nine quiet ones.
fn skewed(busy: [f64; 3], quiet: f64) -> Basis {
    let partitions: Vec<(f64, u64)> = busy.map(|input| (input, 3000)).into_iter().chain([(quiet, 0); 9]).collect();
    group(4, &partitions)
}

#[test]
fn the_cheapest_change_that_is_enough_comes_first() {
    let first = |basis: &Basis, client| changes(basis, client).remove(0);
    let planned = Change::Assignor(Assignor::LagBalanced, 0);
    assert_eq!(first(&skewed([50.0; 3], 5.0), Client::Java), Change::Assignor(Assignor::RoundRobin, 0));
    // Round robin would leave the first member 98 of 100.
    let zipf = skewed([68.0, 38.0, 27.0], 15.0);
    assert_eq!(first(&zipf, Client::Java), planned);
    assert_eq!(first(&zipf, Client::Librdkafka), Change::Assignor(Assignor::RoundRobin, 2));
    assert_eq!(first(&zipf, Client::KafkaGo), Change::Members(12));
    assert_eq!(first(&group(2, &[(35.0, 3000); 6]), Client::Java), Change::Members(3));
}

#[test]
fn a_group_that_follows_a_plan_needs_a_new_one_for_more_members() {
    let basis = Basis { assignor: Some("lag-balanced".into()), ..group(2, &[(35.0, 3000); 6]) };
    assert!(matches!(changes(&basis, Client::Java)[..], [Change::Assignor(_, 1), ..]));
    assert!(!changes(&basis, Client::Java).contains(&Change::Members(3)));
}

/// How often the plan and the recommendation change in 60 reviews, with rates that are off by up to 8 %.
fn changes_under_noise(basis: &Basis, client: Client, holds: bool) -> [usize; 2] {
    let mut noise = (1..).map(|step: u32| 1.0 + 0.08 * f64::from(step * step).sin());
    let (mut held, mut changes): (Option<Held>, _) = (None, [0, 0]);
    for _ in 0..60 {
        let mut measured = basis.clone();
        measured.pace.written.iter_mut().flatten().flatten().for_each(|rate| *rate *= noise.next().unwrap());
        let next = measured.review(terms(client), held.as_ref().filter(|_| holds));
        if let Some(held) = &held {
            changes[0] += usize::from(held.assignment(&Question::default()) != next.assignment(&Question::default()));
            changes[1] += usize::from(held.choices.first() != next.choices.first());
        }
        held = Some(next);
    }
    changes
}

#[test]
fn noise_changes_neither_the_plan_nor_the_recommendation() {
    let basis = skewed([60.0, 38.0, 27.0], 12.5);
    let [fresh, held] = [false, true].map(|holds| changes_under_noise(&basis, Client::Java, holds));
    assert!(
        fresh.iter().all(|changes| *changes > 15) && held.iter().all(|changes| *changes <= 2),
        "{fresh:?} {held:?}"
    );
}

#[test]
fn a_plan_is_replaced_at_once_if_it_fails_and_at_the_second_look_if_it_is_slow() {
    let basis = skewed([60.0, 38.0, 27.0], 5.0);
    let review = |basis: &Basis, earlier: Option<&Held>| basis.review(terms(Client::Java), earlier);
    let plan = |held: &Held| held.assignment(&Question::default()).unwrap();
    let first = review(&basis, None);
    // A partition beside the second busiest one gets busy, too.
    let beside = plan(&first).members.iter().find(|held| held.contains(&tp(0, 1))).unwrap().last().unwrap().partition;
    assert!(beside > 2);
    let with_input = |input| {
        let mut changed = basis.clone();
        changed.pace.written[0][beside as usize] = Some(input);
        changed
    };
    assert_ne!(plan(&review(&with_input(70.0), Some(&first))), plan(&first));
    let doubted = review(&with_input(40.0), Some(&first));
    assert_eq!(plan(&doubted), plan(&first));
    assert_ne!(plan(&review(&with_input(40.0), Some(&doubted))), plan(&first));
}
