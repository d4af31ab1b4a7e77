//! Each explanation beside a change that only coincides with the trouble.

use super::*;
use crate::cause::lag_rise::Flow;

fn second(second: i64) -> Wall {
    Wall(1_000_000_000 + 1000 * second)
}

/// A group of two members whose lag began to rise at second 0. Broker 2 coordinated it until second 10.
#[derive(Default)]
struct Scene {
    cause: Option<RiseCause>,
    changes: Vec<Change>,
    brokers: Vec<BrokerTrouble>,
    outages: Vec<Outage>,
}

impl Scene {
    fn what_changed(&self) -> WhatChanged {
        let flow = |input, output| Flow { input, output };
        let rise = LagRise {
            cause: self.cause.unwrap_or(RiseCause::OutputDown),
            began: second(0),
            lasted: Duration::from_secs(300),
            records: 3000,
            before: Some(flow(20.0, 20.0)),
            during: flow(25.0, 15.0),
            event: None,
        };
        let mut coordinators = Coordinators::default();
        for (coordinator, at) in [(Some(2), -900), (None, 5), (Some(3), 10)] {
            coordinators.observe(coordinator, second(at));
        }
        WhatChanged::of(&IncidentFacts {
            onset: second(0),
            opened: second(120),
            now: second(300),
            members: 2,
            are_static: false,
            is_rebalancing_verdict: false,
            rebalances: &Summary::default(),
            changes: &self.changes,
            lag_rise: Some(&rise),
            cluster: &ClusterTroubles { brokers: self.brokers.clone(), outages: self.outages.clone() },
            coordinators,
            is_leader: &|broker| [1, 3].contains(&broker),
            input_stop: None,
            other_groups: None,
            name_of: &|who| who.id.clone(),
        })
    }

    fn explanation(&self) -> Option<String> {
        self.what_changed()
            .list
            .iter()
            .find(|observation| observation.fits)
            .map(|observation| observation.what.to_string())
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
        assert_eq!((other.what_changed().list.len(), other.explanation()), (1, None));
    }
    let with_input = Scene { cause: Some(RiseCause::InputUp), ..left(-20, (4, 2)) };
    assert_eq!(with_input.explanation().as_deref(), Some("input rose from 20/s to 25/s"));
}

#[test]
fn a_broker_explains_trouble_that_began_with_its_own_and_only_while_that_lasts() {
    let explanation = |broker, state, began, last_seen| {
        let (began, last_seen) = (second(began), second(last_seen));
        let trouble = BrokerTrouble { broker, state, began, last_seen, seen_for: last_seen.since(began) };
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
fn a_long_list_keeps_its_explanation_and_its_newest_entries() {
    let later = (0..20).map(|step| members(130 + step, (2, 2)));
    let scene = Scene { changes: std::iter::once(members(-20, (4, 2))).chain(later).collect(), ..Scene::default() };
    let list = scene.what_changed().list;
    assert_eq!((list.len(), list[0].fits, list[7].at), (MAX_OBSERVATIONS, true, second(149)));
}

#[test]
fn only_a_loss_that_was_watched_has_a_time() {
    let mut history = BrokerHistory::default();
    history.observe([1, 2].into_iter(), [(3, BrokerState::Lost)].into_iter(), second(0));
    for at in [10, 20] {
        history.observe([1].into_iter(), [2, 3].map(|broker| (broker, BrokerState::Lost)).into_iter(), second(at));
    }
    assert_eq!([2, 3].map(|broker| history.lost_at(broker)), [Some(second(10)), None]);
    history.observe([1, 2, 3].into_iter(), std::iter::empty(), second(4000));
    assert!(history.troubles.brokers.is_empty());
}

#[test]
fn an_outage_lasts_some_seconds_in_a_cluster_that_has_answered() {
    let mut history = BrokerHistory::default();
    assert_eq!(history.observe_connection(Some(second(-90)), second(-30)), None, "it was never reached");
    history.observe([1].into_iter(), std::iter::empty(), second(-10));
    // A collector that is restarted counts from its own first failure.
    let polls = [(Some(0), 2), (None, 4), (Some(10), 12), (Some(10), 16), (Some(19), 20), (None, 50), (None, 52)];
    let news = polls.map(|(since, now)| history.observe_connection(since.map(second), second(now)));
    let outage = |until, is_over| Some(Outage { began: second(10), until: second(until), is_over });
    assert_eq!(news, [None, None, None, outage(16, false), None, outage(50, true), None]);
}

#[test]
fn an_outage_explains_only_a_group_that_it_has_hit() {
    let outage = Outage { began: second(0), until: second(40), is_over: true };
    let explanation = |cause| Scene { cause: Some(cause), outages: vec![outage], ..Scene::default() }.explanation();
    assert_eq!(explanation(RiseCause::Outage(outage)).as_deref(), Some("the cluster was unreachable for 40s"));
    assert_eq!(explanation(RiseCause::InputUp).as_deref(), Some("input rose from 20/s to 25/s"));
    assert_eq!(explanation(RiseCause::OutputDown), None);
}
