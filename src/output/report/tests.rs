//! How long a report watches, and what it notes meanwhile.

use std::future::pending;

use super::*;
use crate::model::frame::Stamped;
use crate::model::{At, Group, GroupKind, Listing, Progress, Snapshot};
use tokio::sync::mpsc;

fn partial_frame(at: i64, groups: &[&str], gone: &[&str]) -> Input {
    poll_frame(at, groups, gone, true)
}

fn poll_frame(at: i64, groups: &[&str], gone: &[&str], all_seen: bool) -> Input {
    let at = At(at);
    let group = |name: &&str| {
        let group = Group {
            kind: GroupKind::Classic,
            description: Some(crate::model::Description::default()),
            described_at: Some(at),
            commits: Some(crate::model::Commits::default()),
            commits_at: Some(at),
            ..Group::default()
        };
        (Name::new(*name), group)
    };
    let body = Snapshot {
        listing: Some(Listing { observed_at: at, total: 41, complete: true }),
        progress: Some(Progress { polls: at.0 as u64, all_seen, ..Progress::default() }),
        groups: groups.iter().map(group).collect(),
        gone_groups: gone.iter().map(|name| Name::new(*name)).collect(),
        ..Snapshot::default()
    };
    Input::Frame(Frame::Partial(Stamped { at, body }))
}

#[tokio::test(start_paused = true)]
async fn the_first_poll_has_time_of_its_own() {
    let seconds = Duration::from_secs;
    for (allowed, takes, waits) in [(30, 0, 10), (30, 12, 22), (30, 99, 40), (0, 8, 10)] {
        let ((frames, inputs), (orders, mut taken)) = (mpsc::channel(8), mpsc::channel(8));
        let progress = Some(crate::model::Progress { polls: 1, ..Default::default() });
        let body = crate::model::Snapshot { progress, ..Default::default() };
        let poll = async move {
            tokio::time::sleep(seconds(takes)).await;
            let _ = frames.send(Input::Frame(Frame::Partial(crate::model::frame::Stamped { at: At(0), body }))).await;
            pending::<()>().await;
        };
        let stop = async move { while taken.recv().await.is_some_and(|order| order != Order::Stop) {} };
        tokio::spawn(async {
            tokio::select! { () = poll => {}, () = stop => {} }
        });
        let (began, timeout) = (Instant::now(), Timeout { limit: seconds(10), first_poll: seconds(allowed) });
        observe(Source { inputs, orders }, &mut Monitor::default(), timeout, Stay::default(), |_| true, pending())
            .await;
        assert_eq!(began.elapsed().as_secs(), waits, "on the paused clock");
    }
}

#[tokio::test(start_paused = true)]
async fn a_report_waits_as_long_as_new_facts_keep_coming() {
    let seconds = Duration::from_secs;
    let names = ["a", "b", "c", "d", "e", "f", "g"];
    // A poll comes every 8 s, and knows this many groups. Polls that bring nothing new earn no time.
    for (allowed, known, waits) in [
        (30, [1; 7], 10),
        (30, [1, 2, 3, 3, 3, 3, 3], 26),
        (30, [1, 2, 3, 4, 5, 6, 7], 40),
        (0, [1, 2, 3, 4, 5, 6, 7], 10),
    ] {
        let ((frames, inputs), (orders, mut taken)) = (mpsc::channel(8), mpsc::channel(8));
        let polls = async move {
            for (poll, known) in (1..).zip(known) {
                let _ = frames.send(poll_frame(poll, &names[..known], &[], false)).await;
                tokio::time::sleep(seconds(8)).await;
            }
        };
        let stop = async move { while taken.recv().await.is_some_and(|order| order != Order::Stop) {} };
        tokio::spawn(async {
            tokio::select! { () = polls => {}, () = stop => {} }
        });
        let (began, timeout) = (Instant::now(), Timeout { limit: seconds(10), first_poll: seconds(allowed) });
        let (source, mut monitor) = (Source { inputs, orders }, Monitor::default());
        observe(source, &mut monitor, timeout, Stay::default(), |_| true, pending()).await;
        assert_eq!(began.elapsed().as_secs(), waits, "{known:?}, on the paused clock");
    }
}

#[tokio::test]
async fn groups_that_go_while_they_are_watched_are_reported() {
    let (teller, inputs) = mpsc::channel(8);
    let (orders, mut taken) = mpsc::channel(8);
    let inputs_of = [
        partial_frame(1_000, &["a", "b"], &[]),
        partial_frame(2_000, &[], &["a", "b"]),
        partial_frame(5_000, &["b"], &[]),
        partial_frame(6_000, &[], &["b"]),
        Input::Ended { failure: None },
    ];
    for input in inputs_of {
        teller.send(input).await.unwrap();
    }
    tokio::spawn(async move { while taken.recv().await.is_some_and(|order| order != Order::Stop) {} });
    let stay = Stay { time: Duration::from_secs(3600), interval: Duration::from_secs(1) };
    let source = Source { inputs, orders };
    let timeout = Timeout { limit: Duration::from_secs(60), first_poll: Duration::ZERO };
    let outcome = observe(source, &mut Monitor::default(), timeout, stay, |_| false, pending()).await;
    assert!(outcome.view.groups.is_empty());
    let gone = outcome.gone.iter().map(|gone| (gone.group.id.raw(), gone.view.now, gone.lasting(&outcome.view)));
    let gone: Vec<_> = gone.collect();
    assert_eq!(gone, [("a", At(1_000), Duration::from_secs(5)), ("b", At(5_000), Duration::from_secs(1))]);
    assert_eq!(verdict(&outcome), (0, None), "something was read");
    let json = serde_json::to_value(json::snapshot(&outcome)).unwrap();
    assert_eq!((&json["gone"][1]["group"], &json["gone"][1]["gone_for_ms"]), (&"b".into(), &1_000.into()));
    assert_eq!(json["gone"][1]["commits_age_ms"], 0, "as of then");
    let table = table::Snapshot::new(&outcome, Contents::default()).text(None);
    assert!(table.contains("0 of 41 groups  2 gone") && table.contains("gone for up to 5.0s"), "{table}");
}

mod consistency;
