//! What `lagtop` shows while brokers do not answer. Every figure must be true, or marked as old or as a bound.
#![allow(clippy::expect_used, clippy::panic)]

use std::time::Duration;

use lagtop::internal::diagnosis::{PartitionLag, Verdict, View};
use lagtop::internal::frame::{LogMode, Settings};
use lagtop::internal::model::{At, Missing, Name};

use crate::support::{Cluster, ClusterSpec, Frames, GroupSpec, Proxy};

const LIST_OFFSETS: i16 = 2;
const FIND_COORDINATOR: i16 = 10;

fn lag_of(view: &View, group: &str) -> Result<(PartitionLag, Option<i64>), String> {
    let group = view.group(&Name::new(group)).ok_or("no group")?;
    let partition = group.partitions.first().ok_or("no partition")?;
    Ok((partition.lag, partition.commit))
}

fn is<T: PartialEq + std::fmt::Debug>(told: &T, expected: &T) -> Result<(), String> {
    if told == expected { Ok(()) } else { Err(format!("{told:?}")) }
}

/// A cluster whose group `o.g` has a lag of 100, and the way to it.
fn behind_a_proxy() -> (Proxy, Cluster) {
    let (proxy, kafka) = Proxy::before(ClusterSpec::one());
    kafka.create_topic("o.t", 1);
    kafka.produce("o.t", 0, 100);
    kafka.alter_offsets("o.g", &[("o.t", 0, 0)]);
    (proxy, kafka)
}

/// The connection lets commits through, but no log end offsets.
#[test]
#[ignore = "long: waits through an outage"]
fn commits_without_ends_are_no_small_lag() {
    let (proxy, kafka) = behind_a_proxy();
    let shown = Frames::collect(&proxy.address(), &["-g", "o.*"]);
    shown.keep_views();
    shown.until_shown("the lag", |view| is(&lag_of(view, "o.g")?, &(PartitionLag::Known(100), Some(0))));

    proxy.swallow(LIST_OFFSETS);
    kafka.produce("o.t", 0, 2900);
    kafka.alter_offsets("o.g", &[("o.t", 0, 98)]);
    let marked = shown.until_shown("the mark beside the new commit", |view| match lag_of(view, "o.g")? {
        (PartitionLag::Stale { last: 100, .. }, Some(98)) => Ok(()),
        other => Err(format!("{other:?}")),
    });
    kafka.alter_offsets("o.g", &[("o.t", 0, 100)]);
    shown.until_shown("the next commit", |view| match lag_of(view, "o.g")? {
        (PartitionLag::Stale { last: 100, .. }, Some(100)) => Ok(()),
        other => Err(format!("{other:?}")),
    });
    proxy.pass(LIST_OFFSETS);
    shown.until_shown("the truth", |view| is(&lag_of(view, "o.g")?, &(PartitionLag::Known(2900), Some(100))));

    for view in shown.views() {
        let Ok((lag, commit)) = lag_of(&view, "o.g") else { continue };
        let true_or_marked = match lag {
            PartitionLag::Known(100) => {
                view.now < marked && (commit == Some(0) || view.groups[0].partitions[0].is_unpaired)
            }
            PartitionLag::Known(lag) => lag == 2900 && commit == Some(100),
            PartitionLag::Stale { last: 100, .. } | PartitionLag::Unknown => true,
            _ => false,
        };
        assert!(true_or_marked, "{lag:?} with the commit at {commit:?}, at {:?}", view.now);
    }
}

/// librdkafka aborts if it finds a coordinator after the timeout of the call that needs it (confluentinc/librdkafka#4605).
#[test]
#[ignore = "long: waits through an outage"]
fn a_coordinator_that_is_found_late_ends_no_collector() {
    let (proxy, _kafka) = behind_a_proxy();
    proxy.swallow(FIND_COORDINATOR);
    let shown = Frames::collect(&proxy.address(), &["--coordinator-log", "off", "--kafka-client", "librdkafka"]);
    shown.until_shown("the problem", |view| {
        let problems = &view.group(&Name::new("o.g")).ok_or("no group")?.problems;
        let found = problems.iter().any(|problem| problem.missing == Missing::Commits);
        if found { Ok(()) } else { Err(format!("{problems:?}")) }
    });
    proxy.pass(FIND_COORDINATOR);
    shown.until_shown("the lag", |view| is(&lag_of(view, "o.g")?, &(PartitionLag::Known(100), Some(0))));
}

/// How long no broker answers.
const OUTAGE: Duration = Duration::from_secs(30);

#[test]
#[ignore = "long: waits through an outage"]
fn an_outage_of_all_brokers_is_told_as_one() {
    let kafka = Cluster::start(&ClusterSpec::three());
    kafka.create_topic("o.t", 3);
    (0..3).for_each(|partition| _ = kafka.produce("o.t", partition, 100));
    kafka.alter_offsets("o.probe", &[("o.t", 0, 10), ("o.t", 1, 10), ("o.t", 2, 10)]);
    let slow = GroupSpec::classic("o.reader", "range").topics(&["o.t"]).commit_after_poll();
    let slow = slow.slowly(1, Duration::from_millis(700)).session_timeout(Duration::from_secs(30));
    let _members = kafka.start_group(&slow, 1);
    two_brokers_behind_one_port_give_no_complete_list(&kafka);
    let with_log = Frames::live(&kafka, "o.*");
    let without_log = Frames::live_with(&kafka, "o.*", Settings { log: LogMode::Off, ..Settings::default() });
    let both = [with_log.frames(), without_log.frames()];
    both.into_iter().for_each(Frames::keep_views);
    let behind = |view: &View, lag: u128| {
        let group = view.group(&Name::new("o.probe")).ok_or("no group")?;
        let lags = || group.partitions.iter().map(|partition| (partition.lag, partition.end)).collect::<Vec<_>>();
        if group.totals.behind() == Some(lag) { Ok(()) } else { Err(format!("{:?}, {:?}", lags(), view.problems)) }
    };
    let killed = both.map(|shown| shown.until_shown("the probe's lag", |view| behind(view, 270)));
    kafka.ids().into_iter().for_each(|id| kafka.kill_broker(id));
    let last = both.map(|shown| (shown, shown.view().now)).map(|(shown, since)| {
        shown.until_shown("the outage to last", |view| {
            let lasting = view.now.since(since);
            if lasting > OUTAGE { Ok(()) } else { Err(format!("{lasting:?}")) }
        })
    });
    kafka.start_brokers();
    let back = both.map(|shown| shown.until_shown("the probe's lag again", |view| behind(view, 270)));
    // More records could arrive in two batches, with a poll between them.
    (0..3).for_each(|partition| _ = kafka.produce("o.t", partition, 1));
    for (index, shown) in both.into_iter().enumerate() {
        shown.until_shown("news, and no problem left", |view| {
            behind(view, 273)?;
            is(view.problems.as_ref(), &Vec::new())
        });
        check(&shown.views(), killed[index], last[index], back[index]);
    }
}

fn two_brokers_behind_one_port_give_no_complete_list(kafka: &Cluster) {
    let [first, second] = [1, 2].map(|id| kafka.address_of(id, "PLAINTEXT"));
    let shown = Frames::collect(&first, &["--coordinator-log=off", &format!("--broker-map={second}={first}")]);
    shown.until_shown("both brokers to be named", |view| {
        let is_named =
            view.problems.iter().any(|problem| problem.cause.raw().contains("brokers 1 and 2 lead to the same"));
        is(&(view.listing.map(|listing| listing.complete), is_named), &(Some(false), true))
    });
}

/// Checks every view. The probe's lag must be true or marked. Data must not become fresh during the outage, and the
/// verdict must not blame the consumer for it.
fn check(views: &[View], killed: At, last: At, back: At) {
    let (mut old, mut marked) = (None, 0);
    for view in views {
        let at = view.now;
        let out = at > killed && at <= last;
        if let Some(group) = view.group(&Name::new("o.probe")) {
            let totals = group.totals;
            // The partitions get their new records one after another.
            let told = totals.behind();
            let truly =
                told.is_none_or(|told| [270, 271, 272, 273].contains(&told) || (totals.at_least() && told < 273));
            assert!(truly, "{told:?} at {at:?}: {totals:?}");
            marked += usize::from(out && (told.is_none() || totals.at_least()));
        }
        if let Some(reader) = view.group(&Name::new("o.reader")).filter(|_| at <= back) {
            let judged = &reader.judgement;
            assert!(!matches!(judged.verdict, Verdict::Stopped | Verdict::Stalled), "{judged:?} at {at:?}");
        }
        if out {
            let groups = view.groups.iter().filter_map(|group| group.observed_at());
            let observed = groups.max().max(view.listed_at()).unwrap_or_default();
            let stale = at.since(observed) > Duration::from_millis(6500);
            assert!(old.is_none_or(|old| observed == old), "young again at {at:?}: {observed:?}");
            old = old.or(stale.then_some(observed));
        }
    }
    assert!(old.is_some() && marked > 0, "{old:?}, {marked} marked");
}
