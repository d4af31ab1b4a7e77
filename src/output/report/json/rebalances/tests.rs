use std::sync::Arc;
use std::time::Duration;

use super::*;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::{Distance, Reason};
use crate::model::{GroupKind, Wall};

#[test]
fn an_event_has_its_figures_beside_its_words() {
    let figures_of =
        |what: GroupEventKind| json!(event(&GroupEvent { group: "g".into(), wall: Wall(0), log: None, what }));
    let back = GroupEventKind::CommitsBack {
        partitions: 2,
        records: 130,
        topic: "t\u{1b}".into(),
        partition: 3,
        from: 90,
        to: 10,
    };
    let told = figures_of(back);
    assert_eq!(
        (&told["event"], &told["topic"], &told["partition"]),
        (&json!("commits_back"), &json!("t\u{1b}"), &json!(3))
    );
    assert_eq!((&told["from"], &told["to"]), (&json!(90), &json!(10)));
    assert_eq!((&told["partitions"], &told["records"]), (&json!(2), &json!(130)));
    assert!(told["text"].as_str().unwrap().contains("moved back from 90 to 10"), "{told:#}");
    let (from, to, severity) = (Verdict::Ok, Verdict::CatchingUp, Severity::Note);
    let partition = Some(("t".into(), 1));
    let told = figures_of(GroupEventKind::Verdict {
        from,
        to,
        severity,
        severity_before: severity,
        reason: Reason::from(Distance::CaughtUp),
        partition,
    });
    assert_eq!((&told["from"], &told["to"], &told["severity"]), (&json!("OK"), &json!("CATCHING UP"), &json!("note")));
    assert_eq!((&told["rule"], &told["topic"], &told["partition"]), (&json!("caught_up"), &json!("t"), &json!(1)));
    let told = figures_of(GroupEventKind::Verdict {
        severity_before: severity,
        from,
        to,
        severity,
        reason: Reason::from(Distance::CaughtUp),
        partition: None,
    });
    assert_eq!((&told["topic"], &told["partition"]), (&Value::Null, &Value::Null));
    assert_eq!(figures_of(GroupEventKind::TopicLeft { topic: "t".into() })["topic"], "t");
    let told = figures_of(GroupEventKind::Metadata {
        deletion: None,
        subject: "broker 3".into(),
        text: "it is in rack b".to_owned(),
    });
    assert_eq!(told["subject"], "broker 3");
    let (from, to) = (GroupKind::Classic, GroupKind::Other("x y".into()));
    let told = figures_of(GroupEventKind::TypeChanged { from, to });
    assert_eq!((&told["from"], &told["to"]), (&json!("classic"), &json!("x y")));
    let who = MemberIdentity { id: "m-1".into(), ..MemberIdentity::default() };
    assert_eq!(figures_of(GroupEventKind::StaticAway(Arc::new(who)))["who"]["member"], "m-1");
    assert_eq!(figures_of(GroupEventKind::Deleted).as_object().unwrap().len(), 4);
}

#[test]
fn a_rebalance_has_all_its_fields() {
    let who = Arc::new(MemberIdentity {
        id: "m-1".into(),
        client_id: "pay".into(),
        host: "/h".into(),
        host_name: None,
        instance_id: None,
    });
    let why = DepartureEvidence {
        quiet: Some(Duration::from_secs(45)),
        lag_waiting: Some(true),
        ..DepartureEvidence::default()
    };
    let kind = CauseKind::Metadata { from: Some(i64::MIN), to: None };
    let mut gone = Members { count: 1, list: Vec::new() };
    gone.list.push(DepartedMember { who: Arc::clone(&who), why });
    let from = Some(Arc::clone(&who));
    let list = vec![crate::diagnosis::rebalances::Move { topic: "t".into(), partition: 3, from, to: None }];
    let rebalance = Rebalance {
        log: Some((3, 9)),
        took: Took::About { took: Duration::from_secs(3), error: Duration::from_millis(500) },
        causes: vec![Cause { kind, certainty: Certainty::Likely, wall: Wall(0) }],
        beside: vec![Cause { kind: CauseKind::StaticBack(who), certainty: Certainty::Certain, wall: Wall(0) }],
        gone,
        moves: Some(Moves { dropped: 1, of: 1, list, ..Moves::default() }),
        ..Rebalance::default()
    };
    let view = RebalanceSummary { list: Arc::new(vec![Arc::new(rebalance)]), total: 8, ..RebalanceSummary::default() };
    let rows = serde_json::to_value(rows(&{
        let mut group = GroupView::named("g");
        group.rebalances = view.clone();
        group
    }))
    .unwrap();
    assert_eq!(rows["not_listed"], json!(7));
    let row = &rows["newest"][0];
    assert_eq!((&row["log"], &row["evidence"]), (&json!([3, 9]), &json!("log")));
    assert_eq!((&row["took_ms"], &row["took"], &row["took_error_ms"]), (&json!(3000), &json!("about"), &json!(500)));
    let cause = &row["causes"][0];
    assert_eq!((&cause["cause"], &cause["certainty"]), (&json!("metadata"), &json!("likely")));
    assert_eq!((&cause["from"], &cause["to"]), (&json!("-9223372036854775808"), &Value::Null));
    assert_eq!(row["beside"][0]["cause"], json!("static_back"));
    let gone = &row["gone"]["list"][0];
    assert_eq!((&gone["client_id"], &gone["why"]["last_commit_before_ms"]), (&json!("pay"), &json!(45000)));
    assert_eq!(row["moves"]["list"][0]["from"]["member"], json!("m-1"));
}
