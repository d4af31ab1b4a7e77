//! A partition can be the limit, and a change is checked against its forecast. The answers are model-labelled.

use lagtop::internal::diagnosis::GroupView;
use lagtop::internal::frame::{Frame, Stamped};
use lagtop::internal::report::advice_text;

use super::clients::{plan, row};
use super::observed::{begins_with, says};
use super::production::output;
use super::replay::{Moments, frames, millis, replay, throughout};

/// A recorded group as it would look if its members had a client id of their own.
fn with_custom_id(recording: &str, group: &str) -> Moments {
    replay(frames(recording, Some(group)).map(|mut frame| {
        if let Frame::Full(Stamped { body, .. }) | Frame::Partial(Stamped { body, .. }) = &mut frame {
            let descriptions = body.groups.values_mut().filter_map(|group| group.description.as_mut());
            for member in descriptions.flat_map(|description| &mut description.members) {
                member.client_id = "shop".into();
            }
        }
        frame
    }))
}

#[track_caller]
fn assert_between(moments: &Moments, from: &str, until: &str, holds: impl Fn(&GroupView) -> bool) {
    let times = millis(from)..=millis(until);
    let mut groups = moments.iter().filter(|(time, _)| times.contains(time)).peekable();
    assert!(groups.peek().is_some());
    for (time, group) in groups {
        assert!(holds(group), "minute {}:{:02}: {:?}", time / 60_000, time / 1000 % 60, group.advice().first());
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn no_partition_of_sarama_is_forecast_faster_than_it_was_read() {
    // Two partitions get 7/s, and a handler reads 5/s. Round robin separated them at 08:14, and members followed at 08:18.
    let name = "handler-per-partition/trace-store";
    throughout(name, "08:12:00", "08:13:20", says("share a lock or a pool, switch to roundrobin instead"));
    for (from, until) in [("08:16:00", "08:17:40"), ("08:23:05", "08:23:45")] {
        throughout(name, from, until, says("is read at 5/s: sarama runs one handler for each partition. Speed up its"));
        throughout(name, from, until, |group| begins_with("hot_partition")(group) && !group.would_gain());
    }
    let text = plan("handler-per-partition", "-g trace-store --at 08:12:00");
    assert!(row(&text, "roundrobin assignor").contains("never drains") && !text.contains("(recommended)"), "{text}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn behind_a_custom_client_id_the_limit_is_learned_from_the_first_step() {
    let moments = with_custom_id("handler-per-partition", "trace-store");
    assert_between(&moments, "08:12:00", "08:13:20", begins_with("skewed_lag"));
    assert_between(&moments, "08:16:00", "08:17:40", says("it got no faster when it lost its neighbours"));
    assert_between(
        &moments,
        "08:16:00",
        "08:17:40",
        says("was to clear the lag in 11m, but the group still reads only"),
    );
    assert_between(&moments, "08:23:05", "08:23:45", begins_with("hot_partition"));
}

#[test]
fn an_assignor_that_kept_two_partitions_together_corrects_the_model() {
    // The lag grew from the start. The members were restarted with round robin at 08:02.
    let moments = with_custom_id("sarama-live", "near");
    assert_between(&moments, "08:03:40", "08:04:00", says("but roundrobin kept near-1 and near-2 together."));
    assert_between(&moments, "08:03:40", "08:04:00", |group| !advice_text(&group.advice()[0]).contains("deployment"));
    let page = output("snapshot", "sarama-live", &["-g", "near", "--assume-client", "java"]);
    assert!(page.contains("roundrobin kept near-1 and near-2 together"), "{page}");
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_that_hangs_after_a_drain_gets_no_forecast_from_its_old_speed() {
    // These librdkafka members had read their partitions in turn, which looks like rare commits. They hung at 00:46:26 and 00:48:04.
    for (group, from, until) in [("hangmid", "00:47:04", "00:48:20"), ("hang1", "00:49:12", "00:50:58")] {
        let name = format!("hang-after-drain/{group}");
        throughout(&name, from, until, says("has committed nothing for"));
        throughout(&name, from, until, |group| !group.would_gain());
    }
    let text = plan("hang-after-drain", "-g hangmid --at 00:47:04");
    assert!(!text.contains("drains in") && !text.contains("(recommended)"), "{text}");
}
