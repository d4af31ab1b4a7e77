//! What commits and log offsets say about a group, and what they leave open.

use super::*;

#[test]
fn commits_that_were_not_read_yet_are_not_known() {
    let mut scene = Scene::new(&[&[0]]);
    scene.unread = true;
    let group = scene.look();
    assert_eq!((group.partitions[0].lag, group.totals.no_commit), (PartitionLag::Unknown, 0));
    assert_eq!((verdict(&group).0, rules(&group)), (Verdict::Unknown, vec!["not_read"]));
    scene.unread = false;
    assert_eq!(verdict(&scene.look()).0, Verdict::Ok);
}

#[test]
fn a_commit_past_the_end_is_told() {
    let mut scene = Scene::new(&[&[0]]);
    scene.commits = vec![Some(9220)];
    let once = scene.look();
    assert_eq!(once.partitions[0].lag, PartitionLag::Known(0), "once may be a race");
    let group = scene.look();
    assert_eq!(group.partitions[0].lag, PartitionLag::PastEnd { by: 8220 });
    assert_eq!((verdict(&group), group.totals.lag), ((Verdict::Stalled, Severity::Warn), 0));
}

#[test]
fn a_topic_under_the_same_name_has_no_past() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(100, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    scene.id = 2;
    scene.ends = vec![2500];
    let group = scene.look();
    assert_eq!(group.partitions[0].rates.written, None);
    assert_eq!(group.time_lag, TimeLag::Unknown, "one sample of the new log");
    assert_eq!(group.partitions[0].signs.watched, Duration::ZERO);
}

#[test]
fn a_transactions_marker_is_at_most_one_record() {
    let mut scene = Scene::new(&[&[0]]);
    scene.commits = vec![Some(100)];
    scene.ends = vec![101];
    let group = scene.for_seconds(700, |_, _| {});
    assert_eq!(verdict(&group), (Verdict::Ok, Severity::Ok), "{:?}", group.judgement);
    assert_eq!((group.totals.lag, group.totals.at_most()), (1, true));
    assert_eq!(rules(&group), ["control_record"]);
}

#[test]
fn a_record_that_lagtop_has_read_is_no_marker() {
    let mut scene = Scene::new(&[&[0]]);
    (scene.commits, scene.ends, scene.no_records) = (vec![Some(100)], vec![101], Some((100, 100)));
    let group = scene.for_seconds(40, |_, _| {});
    assert_eq!((verdict(&group), rules(&group)), ((Verdict::Ok, Severity::Note), vec!["last_record"]));
    let group = scene.for_seconds(300, |_, _| {});
    assert_eq!((verdict(&group), group.totals.at_most()), ((Verdict::Stalled, Severity::Warn), false));
}

#[test]
fn the_first_pause_that_lagtop_watches_counts_like_the_later_ones() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(20, |_, _| {});
    let patience = [1000, 1001, 1002].map(|commit| {
        scene.ends = vec![commit + 1];
        // Until lagtop has read it, a single record may be a transaction marker, for which nobody waits.
        scene.for_seconds(40, |_, _| {});
        scene.no_records = Some((commit, commit));
        scene.for_seconds(40, |_, _| {});
        scene.read_all();
        scene.for_seconds(20, |_, _| {}).partitions[0].signs.patience
    });
    assert_eq!(patience, [Duration::from_secs(240); 3]);
}

/// A consumer that reads only committed records gets none of an aborted transaction, so it has nothing to commit.
#[test]
fn who_has_nothing_to_read_has_not_stopped() {
    let mut scene = Scene::new(&[&[0]]);
    (scene.commits, scene.ends) = (vec![Some(200)], vec![1664]);
    let group = scene.for_seconds(400, |_, _| {});
    assert_eq!(verdict(&group), (Verdict::Stopped, Severity::Critical), "{:?}", group.judgement);
    scene.no_records = Some((200, 1664));
    let group = scene.look();
    assert_eq!((verdict(&group), rules(&group)), ((Verdict::Ok, Severity::Ok), vec!["no_records"]));
    assert_eq!((group.totals.lag, group.totals.at_most()), (1464, true));
    assert_eq!(group.partitions[0].time_lag, TimeLag::None);
    // Then a record arrives that the consumer can read.
    scene.ends = vec![1665];
    let group = scene.for_seconds(40, |_, _| {});
    assert_eq!(verdict(&group).0, Verdict::Ok, "{:?}", group.judgement);
    assert_eq!(verdict(&scene.for_seconds(400, |_, _| {})), (Verdict::Stopped, Severity::Critical));
    // The finding only holds for that commit.
    scene.commits = vec![Some(201)];
    assert_eq!(scene.look().partitions[0].without_records, 0);
}

#[test]
fn an_open_transaction_is_not_the_consumers_fault() {
    let open = |read_committed: bool| {
        let mut scene = Scene::new(&[&[0]]);
        (scene.commits, scene.stable, scene.ends) = (vec![Some(200)], Some(vec![200]), vec![1663]);
        scene.read_committed = read_committed;
        scene.for_seconds(400, |_, _| {})
    };
    let group = open(true);
    assert_eq!(
        (group.totals.lag, group.partitions[0].raw(), group.partitions[0].records_behind_open_transaction),
        (0, Some(1463), 1463)
    );
    // A transaction that is open for so long is a warning.
    assert_eq!((verdict(&group), rules(&group)), ((Verdict::Stalled, Severity::Warn), vec!["open_transaction"]));
    // No API reports the group's isolation level. So the lag counts up to the log end, but the verdict does not blame
    // the group.
    let group = open(false);
    assert_eq!((group.totals.lag, verdict(&group)), (1463, (Verdict::Stalled, Severity::Warn)));
}

#[test]
fn only_a_transaction_of_known_age_excuses_late_records() {
    let severity = |began_in_sight: bool| {
        let mut scene = Scene::new(&[&[0]]);
        scene.stable = Some(vec![1000]);
        if began_in_sight {
            scene.for_seconds(20, |_, _| {});
        }
        scene.ends = vec![1500];
        scene.for_seconds(120, |_, _| {}).judgement.severity
    };
    assert_eq!([true, false].map(severity), [Severity::Note, Severity::Warn]);
}

#[test]
fn a_transaction_that_blocks_for_a_quarter_of_an_hour_is_critical() {
    for read_committed in [false, true] {
        let mut scene = Scene::new(&[&[0]]);
        (scene.commits, scene.stable, scene.ends) = (vec![Some(200)], Some(vec![200]), vec![1663]);
        scene.read_committed = read_committed;
        assert_eq!(verdict(&scene.for_seconds(890, |_, _| {})), (Verdict::Stalled, Severity::Warn));
        assert_eq!(verdict(&scene.for_seconds(20, |_, _| {})), (Verdict::Stalled, Severity::Critical));
    }
}

#[test]
fn lag_on_a_compacted_topic_is_an_upper_bound() {
    let mut scene = Scene::new(&[&[0]]);
    scene.commits = vec![Some(400)];
    assert!(!scene.look().totals.at_most());
    scene.compacted = Some(true);
    let group = scene.look();
    assert_eq!((group.totals.lag, group.totals.at_most(), group.partitions[0].doubtful), (600, true, 600));
}

#[test]
fn a_sentence_says_at_most_where_its_column_does() {
    let mut scene = Scene::new(&[]);
    scene.commits = vec![Some(0)];
    let said = |group: &GroupView| group.judgement.lead().map_or_default(|lead| lead.reason.to_string());
    let group = scene.look();
    assert_eq!((group.totals.at_most(), said(&group).as_str()), (false, "no consumers; backlog 1k"));
    scene.compacted = Some(true);
    let group = scene.look();
    assert_eq!((group.totals.at_most(), said(&group).as_str()), (true, "no consumers; backlog at most 1k"));
    // One doubtful record among many changes neither.
    let mut scene = Scene::new(&[]);
    (scene.commits, scene.ends) = (vec![Some(0), Some(999)], vec![1000, 1000]);
    let group = scene.for_seconds(60, |_, _| {});
    assert_eq!((group.totals.doubtful, group.totals.at_most()), (1, false));
    assert_eq!(said(&group), "no consumers; backlog 1k");
}

#[test]
fn retention_that_comes_near_is_told_before_it_is_too_late() {
    let mut scene = Scene::new(&[&[0]]);
    (scene.commits, scene.ends) = (vec![Some(4000)], vec![100_000]);
    let group = scene.for_seconds(121, |scene, second| scene.starts = vec![second / 30 * 600]);
    let partition = &group.partitions[0];
    assert_eq!(partition.to_log_start(), Some(1600));
    let time = partition.signs.time_to_loss(scene.monitor.view().now).unwrap();
    assert!((70..=90).contains(&time.as_secs()), "20 a second: {time:?}");
    assert_eq!((verdict(&group), rules(&group)[0]), ((Verdict::Lagging, Severity::Critical), "near_loss"));
    scene.starts = vec![4500];
    let group = scene.look();
    assert_eq!(group.partitions[0].lag, PartitionLag::Expired { lost: 500, readable: 95_500 });
    assert_eq!((verdict(&group), rules(&group)[0]), ((Verdict::Lagging, Severity::Critical), "lost"));
}

#[test]
fn a_topic_that_nobody_subscribes_to_is_abandoned_after_a_while() {
    let thresholds = Thresholds { abandoned_after: Duration::from_secs(60), ..Thresholds::default() };
    let preferences = Preferences { thresholds, ..Preferences::default() };
    let mut scene = Scene::new(&[&[]]);
    scene.monitor = Monitor::new(preferences);
    (scene.commits, scene.subscribed) = (vec![Some(900)], Some(vec!["other"]));
    let group = scene.for_seconds(60, |_, _| {});
    assert_eq!((group.totals.lag, group.totals.abandoned), (100, 0));
    assert_eq!(rules(&group)[0], "not_subscribed");
    let group = scene.look();
    assert_eq!((group.totals.lag, group.totals.abandoned), (0, 1));
    assert_eq!(group.totals.exceptions(), [("abandoned", 1)]);
    assert_eq!(verdict(&group), (Verdict::Empty, Severity::Note), "there is nothing to read");
    // If a subscription is not known, no topic counts as abandoned.
    scene.subscribed = None;
    assert_eq!(scene.look().totals.abandoned, 0);
}

#[test]
fn what_the_coordinator_recorded_tells_at_once_what_is_abandoned() {
    let mut scene = Scene::new(&[&[]]);
    (scene.commits, scene.ends, scene.starts) = (vec![Some(900), Some(990)], vec![1000, 1000], vec![0, 0]);
    scene.subscribed = Some(vec!["other"]);
    scene.committed = vec![Wall(1_000), Wall(86_400_999)];
    assert_eq!(scene.look().totals.abandoned, 0);
    scene.committed = vec![Wall(1_000), Wall(86_401_000)];
    let group = scene.look();
    assert_eq!((group.totals.lag, group.totals.abandoned), (10, 1), "nothing for a day before its newest commit");
}

#[test]
fn a_rewound_commit_is_told_until_it_is_made_good() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(30, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    scene.commits = vec![Some(1000)];
    let group = scene.look();
    assert_eq!((verdict(&group), rules(&group)[0]), ((Verdict::Rewound, Severity::Warn), "rewound"));
    assert!(group.partitions[0].rates.consumed.is_none_or(|rate| rate.per_second >= 0.0));
    scene.read_all();
    assert_eq!(verdict(&scene.look()).0, Verdict::Ok);
}

#[test]
fn a_commit_past_the_end_that_is_reset_to_it_reads_nothing_again() {
    let mut scene = Scene::new(&[&[0]]);
    scene.commits = vec![Some(9220)];
    scene.for_seconds(20, |_, _| {});
    scene.read_all();
    scene.for_seconds(20, |_, _| {});
    let told = feed(&scene);
    assert!(told.iter().any(|(_, line)| line == "commit of t-0 moved back from 9220 to 1000"), "{told:?}");
    let group = scene.for_seconds(60, |scene, _| {
        scene.read_all();
        scene.write(10);
    });
    assert_eq!(verdict(&group), (Verdict::Ok, Severity::Ok), "{:?}", group.judgement);
}

#[test]
fn nothing_is_judged_as_stopped_while_partitions_change_hands() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(60, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    scene.state = GroupState::PreparingRebalance;
    let group = scene.for_seconds(40, |scene, _| scene.write(10));
    assert_eq!(verdict(&group), (Verdict::Rebalancing, Severity::Warn), "{:?}", group.judgement);
    // After twelve minutes with a growing lag, it is critical.
    let group = scene.for_seconds(700, |scene, _| scene.write(10));
    assert_eq!(group.judgement.severity, Severity::Critical);
    assert!(rules(&group).contains(&"rebalancing"));
}

#[test]
fn a_suspended_machine_does_not_invent_a_time() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(30, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    // An hour later the machine wakes up.
    scene.poll += 1750;
    scene.ends[0] += 36_000;
    let group = scene.look();
    assert_eq!(group.time_lag, TimeLag::Unknown, "it was exceeded while nobody looked");
    let group = scene.look();
    assert_eq!(group.time_lag, TimeLag::MoreThan(Duration::from_secs(2)));
}

#[test]
fn records_that_come_in_bursts_keep_coming() {
    let mut scene = Scene::new(&[]);
    scene.commits = vec![Some(900), Some(1500)];
    scene.ends = vec![1000, 1000];
    scene.starts = vec![0, 0];
    scene.look();
    scene.look();
    let mut seen = Vec::new();
    for second in 0..150 {
        if second % 30 == 0 {
            scene.ends[0] += 50;
        }
        let group = scene.look();
        seen.push((verdict(&group), rules(&group)[0]));
    }
    let critical = ((Verdict::Stopped, Severity::Critical), "no_members");
    assert!(seen[30..].iter().all(|now| *now == critical), "{seen:?}");
    let group = scene.for_seconds(310, |_, _| {});
    assert_eq!(verdict(&group), critical.0, "no more come, but they still wait: {:?}", group.judgement);
}

/// Other groups read the topic, too, so log ends still arrive.
#[test]
fn a_coordinator_that_does_not_answer_makes_no_lag() {
    let mut scene = Scene::new(&[&[0]]);
    scene.for_seconds(100, |scene, _| {
        scene.write(10);
        scene.read_all();
    });
    scene.answered = Some(scene.now() - 2);
    let group = scene.for_seconds(10, |scene, _| scene.write(10));
    assert_eq!(group.judgement.verdict, Verdict::Ok, "three looks may be missing: {:?}", group.judgement);
    let group = scene.for_seconds(600, |scene, _| scene.write(10));
    assert_eq!((verdict(&group), rules(&group)), ((Verdict::Unknown, Severity::Unknown), vec!["stale"]));
    assert!(
        matches!(group.partitions[0].lag, PartitionLag::Stale { since: At(98_000), .. }),
        "{:?}",
        group.partitions[0].lag
    );
    scene.answered = None;
    scene.read_all();
    assert_eq!(scene.look().judgement.verdict, Verdict::Ok);
}

/// The brokers that lead the partitions do not answer, but the coordinator does. So commits arrive without log ends.
#[test]
fn commits_without_ends_make_no_lag_small() {
    let mut scene = Scene::new(&[&[0]]);
    let step = |scene: &mut Scene| {
        scene.write(500);
        scene.commits[0] = Some(scene.ends[0] - 165);
    };
    let group = scene.for_seconds(100, |scene, _| step(scene));
    assert_eq!((group.partitions[0].lag, group.judgement.verdict), (PartitionLag::Known(165), Verdict::Ok));
    let read = scene.now() - 2;
    scene.ends_read = Some((read, scene.ends.clone()));
    for _ in 0..20 {
        step(&mut scene);
        let group = scene.look();
        let since = At(read as i64 * 1000);
        assert_eq!(group.partitions[0].lag, PartitionLag::Stale { last: 165, since });
        assert_eq!((group.totals.behind(), group.totals.was_behind()), (None, Some(165)));
        assert_eq!((group.judgement.verdict, rules(&group)), (Verdict::Unknown, vec!["stale"]));
        assert_eq!((group.time_lag, group.partitions[0].raw()), (TimeLag::Unknown, None));
    }
    // The commit stands still as well, but the log end offset is still unknown.
    assert_eq!(scene.look().totals.behind(), None);
    scene.ends_read = None;
    assert_eq!(scene.look().partitions[0].lag, PartitionLag::Known(165));
}
