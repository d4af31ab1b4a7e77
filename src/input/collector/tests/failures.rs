//! Errors of brokers: each is a problem for as long as it lasts, and no longer.

use super::*;
use crate::input::kafka::CallError;
use crate::model::LogGap;

fn error(code: i32) -> Fate {
    Fate { error: Some(CallError::Code { code, text: "scripted".into() }), ..Fate::default() }
}

#[tokio::test(start_paused = true)]
async fn a_group_is_asked_for_again_after_unsupported_version() {
    let cluster = Scripted::new(readers(), |api, _, now| {
        let is_old = matches!(api, Api::DescribeGroups | Api::OffsetFetch) && (At(10_000)..At(40_000)).contains(&now);
        if is_old { error(35) } else { Fate::default() }
    });
    let seen = watch_for(cluster, 50).await;
    let lag = |second| seen.scrape(second)("lagtop_group_lag_records{group=\"behind\"}");
    assert_eq!((lag(39), lag(49).is_some(), seen.problems(49)), (None, true, Vec::new()));
}

#[tokio::test(start_paused = true)]
async fn one_leader_does_not_erase_the_error_of_another() {
    for code in [6, 56] {
        let cluster = Scripted::new(readers(), move |api, broker, now| match (api, broker) {
            (Api::ListOffsets, 2) if now < At(20_000) => error(code),
            // The others answer last.
            (Api::ListOffsets, _) => Fate { after: Duration::from_millis(50), ..Fate::default() },
            _ => Fate::default(),
        });
        let seen = watch_for(cluster, 30).await;
        let is_named = |second| seen.problems(second).iter().any(|text| text.starts_with("topic t: no end offsets"));
        assert!((3..20).all(is_named), "{code}: {:?}", seen.problems(19));
        assert_eq!(seen.problems(29), [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_selection_without_groups_suggests_listed_ones() {
    for (typed, suggestion) in [("stop*d-", None), ("stop", Some("did you mean \"stopped\"?")), ("stop*", None)] {
        let settings = Settings { interval_ms: 2000, groups: vec![typed.to_owned()], ..Settings::default() };
        let cluster = Arc::new(Scripted::new(readers(), |_, _, _| Fate::default()));
        let seen = watch_with(settings, &cluster, tokio::time::sleep(seconds(5))).await;
        assert_eq!(crate::output::wording::selection::suggestion(&seen.at(5)).as_deref(), suggestion, "{typed}");
    }
}

#[tokio::test(start_paused = true)]
async fn with_msk_iam_a_denial_names_the_action_and_no_acl() {
    for (denied, code, expected) in [
        (Api::OffsetFetch, 30, "needs kafka-cluster:DescribeGroup on group behind"),
        (Api::ListOffsets, 29, "needs kafka-cluster:DescribeTopic on topic t"),
    ] {
        let cluster =
            Scripted::new(readers(), move |api, _, _| if api == denied { error(code) } else { Fate::default() });
        let properties = [("lagtop.msk.iam".to_owned(), "true".to_owned())].into();
        let settings = Settings { interval_ms: 2000, properties, ..Settings::default() };
        let seen = watch_with(settings, &Arc::new(cluster), tokio::time::sleep(seconds(10))).await;
        let problems = seen.problems(9).join("\n");
        assert!(problems.contains(expected) && !problems.contains("DESCRIBE"), "{problems}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_deleted_backlog_is_lost_whether_the_commits_or_the_metadata_show_it_first() {
    // Metadata is due in every third poll, so these seconds cover each order of the two answers.
    for (second, metadata_delay) in (20..26).flat_map(|second| [-3, 0, 5].map(|delay| (second, delay))) {
        let mut cluster = Scripted::new(vec![Reader::new("g", 1, "t", Pace::Stopped(600))], |_, _, _| Fate::default());
        cluster.deletion = Some((At(1000 * second), At(1000 * (second + metadata_delay))));
        let view = watch_for(cluster, 45).await.at(45);
        let lost = view.group(&"g".into()).unwrap().records_in_deleted_topics();
        assert!(lost > 180_000, "deleted at {second} s, and known {metadata_delay} s later: {lost}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_denied_log_is_not_catching_up_while_it_is_tried_again_and_is_read_once_allowed() {
    let mut cluster = Scripted::new(readers(), |api, _, now| match api {
        Api::Fetch if now < At(150_000) => Fate { before: seconds(10), ..error(29) },
        _ => Fate::default(),
    });
    cluster.log_base = Some(10_000_000);
    let seen = watch_for(cluster, 200).await;
    let log_state = |second| {
        let view = seen.at(second);
        let is_denied = view.problems.iter().any(|problem| problem.to_string().contains("not authorized"));
        (is_denied, view.group(&"behind".into()).unwrap().log_gap == Some(LogGap::CatchingUp))
    };
    for second in 15..150 {
        assert_eq!(log_state(second), (true, false), "at {second} s");
    }
    assert_eq!(log_state(199), (false, false));
    assert_eq!(seen.at(199).log.as_ref().map(|log| log.caught_up), Some(1));
}
