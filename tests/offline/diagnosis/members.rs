//! The first step uses what lagtop has seen of the members, and a later event does not replace the cause. The answers are
//! model-labelled.

use super::observed::{begins_with, lacks, says};
use super::replay::{at, throughout};

#[test]
#[ignore = "long: replays whole recordings"]
fn the_first_cause_stays() {
    throughout("blips/limp-fast-rn", "11:35:40", "11:36:40", begins_with("slow_member"));
    throughout("slow-listener/account-service", "11:35:00", "11:43:40", begins_with("slow_poll"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_that_commits_ahead_may_be_silent_for_two_batches() {
    throughout("long-batch-skew/skew-slow-jn", "11:36:00", "11:37:40", lacks("silent_members"));
    throughout("long-batch-deploy/deploy-slow-jn", "11:39:20", "11:41:20", lacks("silent_members"));
    at("long-batch-deploy/deploy-slow-jn", "11:50:16", lacks("stuck_record"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_step_fits_the_kind_of_consumer() {
    throughout("static-new-partitions-off/fare-meter", "11:43:20", "11:45:20", says("until its session ends"));
    throughout("file-sink-off/connect-trip-archive", "11:36:20", "11:37:00", says("buffering"));
    throughout("assigned-reader-dies-off/tick-store", "11:37:00", "11:38:40", says("is running"));
    throughout("share-locks/over-slow-sh", "11:41:00", "11:45:00", says("share.record.lock.duration.ms"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn the_step_fits_how_members_come_and_go() {
    at("probe-joins/rating-api", "11:39:00", says("a health check or a crash loop on 127.0.0.11"));
    at("killed-on-deploy/memo-relay", "11:54:00", says("Close the consumer"));
    at("other-protocol/pipeline-workers", "11:24:50", says("No member left"));
}
