//! Errors of brokers: each is a problem for as long as it lasts, and no longer.

use super::*;
use crate::kafka::CallError;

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
