use super::*;
use crate::diagnosis::verdict::{Position, Readers, Silence, Uncommitted, Unused};

#[test]
fn a_record_that_nobody_gets_past_is_named() {
    let mut scene = Scene::new();
    let (silent, patience) = (seconds(600), seconds(60));
    scene.finds(Verdict::Stalled, Severity::Critical, Silence::Repeats { silent, patience }, 1);
    let said = scene.says("stuck_record").unwrap();
    assert!(said.starts_with("Check the consumer's log: b does not get past offset 1000 of t-1."), "{said}");
    assert!(said.ends_with("skip it with a reset to 1001. If it shows no error, restart that member."), "{said}");
    let read =
        "kafka-console-consumer.sh --bootstrap-server b:9092 --topic t --partition 1 --offset 1000 --max-messages 1";
    assert_eq!(scene.advice()[0].check_command(), Some(read));
    let command = "kafka-consumer-groups.sh --bootstrap-server b:9092 --group 'my group' --reset-offsets --topic t:1 \
                   --to-offset 1001 --execute";
    assert_eq!(scene.advice()[0].command(), Some(command));
    scene.extras.group = "a\x1b[2J".into();
    assert_eq!(scene.advice()[0].command(), None, "the escaped name would be another group");
    scene.rebalances.frequency.per_hour = 20;
    scene.plan = Some(Plan { gains: true, ..Plan::default() });
    assert_eq!(scene.remedies(), ["stuck_record"], "no assignor gets past it");
    scene.judgement.reasons[0].count = 2;
    assert!(!scene.says("stuck_record").unwrap().contains("reset"), "no single record is proven");
    scene.judgement.reasons.clear();
    scene.finds(Verdict::Stopped, Severity::Critical, Silence::Silent { silent, patience }, 1);
    assert_eq!(scene.says("stuck_record"), None, "the consumer itself does not run");
}

#[test]
fn a_reset_says_what_is_lost() {
    let mut scene = Scene::new();
    scene.finds(Verdict::Stalled, Severity::Warn, Position::PastEnd { by: 5 }, 0);
    let said = scene.says("past_end").unwrap();
    assert!(said.contains("--to-earliest reads 1k records again, --to-latest skips them"), "{said}");
    let why = advice::why(&scene.advice()[0], &Look::plain());
    assert!(why.unwrap().starts_with("The log of t-0 was recreated or truncated"));
    scene.partitions[0].start = None;
    assert_eq!(scene.says("past_end"), None, "what would be lost is not known");
}

#[test]
fn members_that_commit_nothing_may_have_switched_it_off() {
    let mut scene = Scene::new();
    scene.finds(Verdict::Unknown, Severity::Unknown, Uncommitted::CommitsNothing, 0);
    assert!(scene.says("commits_nothing").unwrap().starts_with("Check enable.auto.commit"));
    scene.rebalances.since = Some(Wall(NOW - 30_000));
    assert_eq!(scene.advice(), [], "its first commit may still come");
    scene.rebalances.since = None;
    scene.members.clear();
    assert_eq!(scene.says("commits_nothing"), None, "nobody could commit");
}

#[test]
fn where_a_consumer_begins_is_said_before_it_does() {
    let mut scene = Scene::new();
    scene.partitions[1].lag = PartitionLag::NoCommit { held: Some(44) };
    (scene.partitions[1].start, scene.partitions[1].end) = (Some(0), Some(44));
    let said = scene.says("first_commit").unwrap();
    assert!(said.contains("t-1 has no commit, so latest skips 44 records, and earliest reads them"), "{said}");
    scene.partitions[1].lag = PartitionLag::NoCommit { held: Some(0) };
    assert_eq!(scene.says("first_commit"), None);
}

#[test]
fn offsets_that_nobody_needs_can_be_deleted() {
    let mut scene = Scene::new();
    scene.finds(Verdict::Stopped, Severity::Note, Readers::NotSubscribed { lag: 5.into() }, 0);
    assert_eq!(scene.says("not_subscribed"), None, "its subscriber may have crashed just now");
    scene.finds(Verdict::Empty, Severity::Note, Unused::Abandoned, 0);
    scene.partitions[0].lag = PartitionLag::Abandoned { behind: Some(576) };
    scene.partitions.truncate(1);
    let said = scene.says("not_subscribed").unwrap();
    assert!(said.contains("gives up 576 unread records") && said.contains("forgets its progress"), "{said}");
    assert_eq!(Scene::new().says("not_subscribed"), None);
}

#[test]
fn a_lone_member_that_keeps_rejoining_at_one_commit_points_to_a_record() {
    let mut scene = Scene::new();
    scene.rebalances.frequency.storm = Some(12);
    scene.finds(
        Verdict::Stopped,
        Severity::Critical,
        Silence::Silent { silent: seconds(300), patience: seconds(60) },
        0,
    );
    let blames_record =
        |scene: &Scene| advice_text(&scene.advice()[0]).contains("a record that fails, from offset 1000 of t-0");
    assert!(!blames_record(&scene), "the other member may make the storm");
    scene.members.truncate(1);
    scene.partitions.truncate(1);
    assert!(blames_record(&scene), "{:?}", scene.advice());
}

#[test]
fn each_kind_of_group_is_reset_with_its_own_tool() {
    let mut scene = Scene::new();
    scene.finds(Verdict::Stalled, Severity::Warn, Position::PastEnd { by: 5 }, 0);
    let mut reset = |kind| {
        scene.kind = kind;
        scene.advice()[0].command().map(|line| line.replace(" --bootstrap-server b:9092 --group 'my group'", ""))
    };
    let by_flags = "--reset-offsets --topic t:0 --to-earliest --execute";
    assert_eq!(reset(GroupKind::Consumer).unwrap(), format!("kafka-consumer-groups.sh {by_flags}"));
    assert_eq!(reset(GroupKind::Share).unwrap(), format!("kafka-share-groups.sh {by_flags}"));
    assert_eq!(
        reset(GroupKind::Streams).unwrap(),
        "printf '%s\\n' 't,0,0' > lagtop-reset.csv && kafka-streams-groups.sh --reset-offsets --from-file \
         lagtop-reset.csv --execute"
    );
    assert_eq!(reset(GroupKind::ShareOrStreams), None);
}
