//! Each explanation beside a change that only coincides with the trouble.

use super::*;
use crate::diagnosis::evidence::history::ProduceConsumeRates;

fn second(second: i64) -> Wall {
    Wall(1_000_000_000 + 1000 * second)
}

const INTERVAL: Duration = Duration::from_secs(5);

/// A group of two members whose lag began to rise at second 0. Broker 2 coordinated it until second 10.
#[derive(Default)]
struct Scene {
    cause: Option<RiseCause>,
    changes: Vec<Change>,
    brokers: Vec<BrokerTrouble>,
    outages: Vec<Outage>,
}

impl Scene {
    fn what_changed(&self) -> IncidentTimeline {
        let flow = |input, output| ProduceConsumeRates { produce_rate: input, consume_rate: output };
        let rise = LagRise {
            cause: self.cause.unwrap_or(RiseCause::OutputDown),
            began: second(0),
            onset: Onset::Seen,
            lasted: Duration::from_secs(300),
            lag_increase_records: 3000,
            rates_before: Some(flow(20.0, 20.0)),
            rates_during: flow(25.0, 15.0),
            coinciding_event: None,
        };
        let mut coordinators = CoordinatorHistory::default();
        for (coordinator, at) in [(Some(2), -900), (None, 5), (Some(3), 10)] {
            coordinators.observe(coordinator, second(at));
        }
        IncidentTimeline::from_facts(&IncidentFacts {
            trouble_began_at: second(0),
            incident_opened_at: second(120),
            now: second(300),
            member_count: 2,
            has_static_members: false,
            is_rebalancing_verdict: false,
            rebalances: &RebalanceSummary::default(),
            changes: &self.changes,
            lag_rise: Some(&rise),
            input_rise_before_start: None,
            cluster_troubles: &ClusterTroubles { broker_troubles: self.brokers.clone(), outages: self.outages.clone() },
            coordinators,
            is_broker_a_partition_leader: &|broker| [1, 3].contains(&broker),
            produce_stop_time_and_prior_rate: None,
            other_groups_count_and_start: None,
            member_display_name: &|who| who.id.clone(),
        })
    }

    fn explanation(&self) -> Option<String> {
        self.what_changed()
            .events
            .iter()
            .find(|observation| observation.could_explain_trouble)
            .map(|observation| observation.kind.to_string())
    }
}

fn members(at: i64, members: (usize, usize)) -> Change {
    Change { began: second(at), ended: second(at), members, ..Change::default() }
}

#[test]
fn members_that_left_explain_only_a_rise_that_began_then() {
    let left = |at, counts| Scene { changes: vec![members(at, counts)], ..Scene::default() };
    assert_eq!(left(-20, (4, 2)).explanation().as_deref(), Some("4 to 2 members"));
    for other in [left(-600, (4, 2)), left(200, (4, 2)), left(-20, (2, 1))] {
        assert_eq!((other.what_changed().events.len(), other.explanation()), (1, None));
    }
    let with_input = Scene { cause: Some(RiseCause::InputUp), ..left(-20, (4, 2)) };
    assert_eq!(with_input.explanation().as_deref(), Some("input rose from 20/s to 25/s"));
}

#[test]
fn a_broker_explains_trouble_that_began_with_its_own_and_only_while_that_lasts() {
    let explanation = |broker, state, began, last_seen| {
        let (began, last_seen) = (second(began), second(last_seen));
        let trouble = BrokerTrouble { broker, state, began, last_seen, observed_duration: last_seen.since(began) };
        Scene { brokers: vec![trouble], ..Scene::default() }.explanation()
    };
    assert_eq!(explanation(2, BrokerState::Lost, 12, 300).as_deref(), Some("broker 2, its coordinator, was lost"));
    assert_eq!(explanation(2, BrokerState::Lost, 12, 100), None, "it is back");
    assert_eq!(explanation(2, BrokerState::Lost, -300, 300), None, "the group ran well without it");
    assert_eq!(explanation(3, BrokerState::Lost, 200, 300), None, "the trouble is older");
    assert_eq!(explanation(4, BrokerState::Lost, 12, 300), None);
    assert!(explanation(1, BrokerState::Slow, 80, 250).is_some_and(|text| text.contains("a leader")));
    assert_eq!(explanation(1, BrokerState::Slow, 125, 130), None, "a blip after the trouble began");
    assert_eq!(explanation(4, BrokerState::Slow, 80, 250), None);
}

#[test]
fn scattered_slow_answers_explain_only_trouble_that_began_with_them() {
    let is_explained = |began, slow_seconds| {
        let observed_duration = Duration::from_secs(slow_seconds);
        let (began, last_seen) = (second(began), second(250));
        let trouble = BrokerTrouble { broker: 1, state: BrokerState::Slow, began, last_seen, observed_duration };
        Scene { brokers: vec![trouble], ..Scene::default() }.explanation().is_some()
    };
    assert!(!is_explained(-90, 10), "the group ran well after the first of them");
    assert!(is_explained(-20, 10));
    assert!(is_explained(-90, 120), "the broker got worse");
}

#[test]
fn a_long_list_keeps_its_explanation_and_its_newest_entries() {
    let later = (0..20).map(|step| members(130 + step, (2, 2)));
    let scene = Scene { changes: std::iter::once(members(-20, (4, 2))).chain(later).collect(), ..Scene::default() };
    let list = scene.what_changed().events;
    assert_eq!((list.len(), list[0].could_explain_trouble, list[7].at), (MAX_TIMELINE_EVENTS, true, second(149)));
}

#[test]
fn only_a_loss_that_was_watched_has_a_time() {
    let mut history = BrokerHistory::default();
    history.record_broker_states([1, 2].into_iter(), [(3, BrokerState::Lost)].into_iter(), INTERVAL, second(0));
    for at in [10, 20] {
        history.record_broker_states(
            [1].into_iter(),
            [2, 3].map(|broker| (broker, BrokerState::Lost)).into_iter(),
            INTERVAL,
            second(at),
        );
    }
    assert_eq!([2, 3].map(|broker| history.lost_at(broker)), [Some(second(10)), None]);
    history.record_broker_states([1, 2, 3].into_iter(), std::iter::empty(), INTERVAL, second(4000));
    assert!(history.troubles.broker_troubles.is_empty());
}

#[test]
fn only_a_slowdown_that_was_watched_has_a_time() {
    let onsets = |interval_s: u16, is_slow_at: &dyn Fn(i64) -> bool| {
        let mut history = BrokerHistory::default();
        for at in (0..=900).step_by(interval_s.into()) {
            let slow = is_slow_at(at).then_some((1, BrokerState::Slow));
            let interval = Duration::from_secs(interval_s.into());
            history.record_broker_states([1].into_iter(), slow.into_iter(), interval, second(at));
        }
        history.troubles.broker_troubles.iter().map(|trouble| trouble.began).collect::<Vec<_>>()
    };
    assert_eq!(onsets(5, &|at| at >= 15), [], "it took three polls to notice");
    assert_eq!(onsets(60, &|at| at >= 120), [], "the same with rare polls");
    assert_eq!(onsets(5, &|at| at % 100 == 15), [], "only some polls show it");
    assert_eq!(onsets(5, &|at| at >= 45), [second(45)]);
    assert_eq!(onsets(5, &|at| !(100..400).contains(&at)), [second(400)], "it was quick in between");
}

#[test]
fn an_outage_lasts_some_seconds_in_a_cluster_that_has_answered() {
    let mut history = BrokerHistory::default();
    assert_eq!(history.observe_connection(Some(second(-90)), second(-30)), None, "it was never reached");
    history.record_broker_states([1].into_iter(), std::iter::empty(), INTERVAL, second(-10));
    // A collector that is restarted counts from its own first failure.
    let polls = [(Some(0), 2), (None, 4), (Some(10), 12), (Some(10), 16), (Some(19), 20), (None, 50), (None, 52)];
    let news = polls.map(|(since, now)| history.observe_connection(since.map(second), second(now)));
    let outage = |until, is_over| Some(Outage { began: second(10), ended_or_last_seen_at: second(until), is_over });
    assert_eq!(news, [None, None, None, outage(16, false), None, outage(50, true), None]);
}

#[test]
fn an_outage_explains_only_a_group_that_it_has_hit() {
    let outage = Outage { began: second(0), ended_or_last_seen_at: second(40), is_over: true };
    let explanation = |cause| Scene { cause: Some(cause), outages: vec![outage], ..Scene::default() }.explanation();
    assert_eq!(explanation(RiseCause::Outage(outage)).as_deref(), Some("the cluster was unreachable for 40s"));
    assert_eq!(explanation(RiseCause::InputUp).as_deref(), Some("input rose from 20/s to 25/s"));
    assert_eq!(explanation(RiseCause::OutputDown), None);
}
