//! How often the collector reads log starts.

use std::sync::atomic::{AtomicUsize, Ordering};

use super::*;

/// The `ListOffsets` requests to one leader in 30 polls, once the group has been watched for two minutes.
async fn list_offsets_in_a_minute(pace: Pace) -> usize {
    let count = Arc::new(AtomicUsize::new(0));
    let counted = Arc::clone(&count);
    let script = move |api, broker, at: At| {
        let is_counted = api == Api::ListOffsets && broker == 1 && (121_000..181_000).contains(&at.0);
        counted.fetch_add(is_counted.into(), Ordering::Relaxed);
        Fate::default()
    };
    watch_for(Scripted::new(vec![Reader::new("g", 1, "t", pace)], script), 182).await;
    count.load(Ordering::Relaxed)
}

#[tokio::test(start_paused = true)]
async fn log_starts_are_read_in_every_poll_only_while_a_commit_is_late() {
    let (ends, stable_offsets) = (30, 2);
    assert_eq!(list_offsets_in_a_minute(Pace::Behind(5)).await, ends + stable_offsets + 2);
    assert_eq!(list_offsets_in_a_minute(Pace::Behind(90)).await, ends + stable_offsets + 30);
}
