//! When commits end, the timeline tells a deployment, a record and a shared dependency apart.

use super::late_start::is_first_step;
use super::observed::says;
use super::replay::{advises, at, throughout};

#[test]
fn commits_that_ended_with_a_deployment_call_for_a_rollback() {
    // The release of 01:41:01 works, but commits nothing.
    throughout("commits-lost/audit-copy", "01:44:00", "01:53:00", says("Roll back the deployment"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn partitions_that_stop_within_seconds_are_not_stopped_by_one_record() {
    // The members pause all partitions at 01:40:40, and go on polling.
    throughout("database-down/stock-save", "01:42:20", "01:51:00", |group| !advises(group, "stuck_record"));
    at("database-down/stock-save", "01:43:00", says("Check what they share"));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn new_owners_that_stop_again_fail_at_a_record() {
    // One record in 100 cannot be deserialized. A rolling restart at 01:47:25 changes nothing.
    at("new-schema/claim-intake", "01:44:40", says("members wait for"));
    throughout("new-schema/claim-intake", "01:53:00", "01:54:20", says("for a record that fails"));
}

#[test]
fn while_a_fix_drains_the_lag_the_step_is_to_wait() {
    throughout("new-schema/claim-intake", "01:56:40", "01:57:40", says("Wait"));
    // The old members left 7 min after their last commit. An eviction would have come after 5.
    throughout("new-schema/claim-intake", "01:55:00", "02:00:20", |group| !advises(group, "slow_poll"));
}

#[test]
fn one_scale_out_is_no_reason_to_change_the_assignor() {
    throughout("one-scale-out/crawl-queue", "01:45:00", "01:45:40", |group| is_first_step(group, "surplus_members"));
}
