//! What lagtop says after a fix. In `paged-witness`, the groups are called FAULT-CLIENT, and get their fix at 07:55:47.

use lagtop::internal::diagnosis::{GroupView, Severity, Verdict};
use lagtop::internal::report::advice_text;

use super::late_start::is_first_step;
use super::production::is_critical;
use super::replay::{END, advises, at, is, moments, throughout};
use super::simulator::incident::IncidentScore;

fn first_advice(group: &GroupView) -> String {
    group.advice().first().map_or_default(advice_text)
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_cured_group_catches_up_within_a_minute_and_only_improves() {
    for cured in ["dead-java", "hung-rd", "hung-kip848", "dbdown-kip848", "skew-java", "slowdb-java"] {
        let name = format!("paged-witness/{cured}");
        throughout(&name, "07:56:47", END, |group| is(group, Verdict::CatchingUp) || is(group, Verdict::Ok));
        let severities = moments(&name, "07:56:47", END);
        assert!(severities.is_sorted_by_key(|(_, group)| group.judgement.severity.min(Severity::Note)), "{cured}");
        // After a stop of five minutes, a group is further behind than five minutes earlier until it has drained for a
        // while. The fourth guarantee keeps its page until its recent peak is lower, too.
        let had_stopped = !cured.starts_with("skew") && !cured.starts_with("slowdb");
        at(&name, if had_stopped { "07:59:17" } else { "07:57:47" }, |group| !is_critical(group));
    }
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_that_takes_over_from_a_working_one_gets_time_for_its_first_batch() {
    // The first member gets all partitions, and hands most of them over after two batches.
    throughout("paged-witness/dead-kip848", "07:56:12", END, |group| !is(group, Verdict::Stopped));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn one_commit_with_noisy_rates_does_not_end_a_recovery() {
    throughout("meters/meters", "12:20:10", "12:24:20", |group| is(group, Verdict::CatchingUp));
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_dip_of_a_growing_backlog_does_not_end_its_page() {
    throughout("reset-forward/ledger-reader", "05:08:00", "05:12:00", is_critical);
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_member_in_its_last_slow_batch_is_not_blamed() {
    throughout("paged-witness/slowdb-java", "07:55:47", END, |group| {
        !["slow_member", "more_members", "skewed_lag"].iter().any(|remedy| advises(group, remedy))
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn members_that_did_not_come_back_are_the_cause() {
    throughout("paged-witness/halfback-rd", "07:57:47", END, |group| {
        is_critical(group) && is_first_step(group, "more_members") && first_advice(group).contains("3 members became 1")
    });
}

#[test]
#[ignore = "long: replays whole recordings"]
fn a_step_that_was_taken_is_not_advised_again() {
    throughout("default-java-batches/scan-ocr", "08:00:40", "08:06:00", |group| {
        !is_critical(group) && !advises(group, "slow_poll")
    });
    at("six-faults/pay-billing", "07:40:05", |group: &GroupView| group.would_gain());
    throughout("six-faults/pay-billing", "07:44:00", "07:45:00", |group| !group.would_gain());
}

#[test]
#[ignore = "long: replays whole recordings"]
fn thin_evidence_gets_no_confident_step() {
    for (name, time, expected) in [
        ("default-java-batches/scan-ocr", "07:45:12", "the burst is over"),
        ("default-java-batches/scan-ocr", "07:43:42", "or is in a batch"),
        ("java-overload/order-sync", "07:42:30", "Wait: members rejoin after their batch"),
        // The group still pages for the pause before its last commit.
        ("commits-only-matches/fraud-filter", "07:37:40", "commits only some records"),
        ("commits-only-matches/fraud-filter", "07:38:40", "commits only some records"),
        ("hidden-sarama/geo-enrich", "07:40:30", "--assume-client"),
    ] {
        at(name, time, |group| first_advice(group).contains(expected));
    }
}

#[test]
#[ignore = "long: simulates whole incidents"]
fn a_cure_ends_the_page_before_the_backlog_is_gone_and_a_fix_that_is_too_small_never() {
    let (cured, uncured): (Vec<_>, Vec<_>) = (0..24).filter_map(IncidentScore::of).partition(|score| score.is_cured);
    assert!(cured.len() >= 10 && uncured.len() >= 4);
    for score in &cured {
        let ends = score.page_ended_after.zip(score.catching_up_after);
        assert!(ends.is_some_and(|(end, _)| score.on_time_after.is_none_or(|on_time| end < on_time)), "{score:?}");
    }
    assert!(10 * cured.iter().filter(|score| score.has_relapsed).count() <= cured.len(), "{cured:#?}");
    assert!(uncured.iter().all(|score| score.page_ended_after.is_none()), "{uncured:#?}");
}
