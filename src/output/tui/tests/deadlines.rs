//! The times to come that the details name.

use std::sync::Arc;

use super::*;
use crate::diagnosis::rank::{Severity, Verdict};
use crate::diagnosis::verdict::{Reason, Silence};
use crate::model::MemberLog;

/// The rest of the line of the details that has this label.
fn detail(bench: &mut Bench, label: &str) -> Option<String> {
    bench.state.page = Some(Page::Group(Name::new("billing")));
    bench.later(0);
    bench.lines().iter().find_map(|line| Some(line.trim().strip_prefix(label)?.trim().to_owned()))
}

#[test]
fn a_drain_has_a_clock_time_while_the_data_is_fresh() {
    let mut bench = briefing::draining(10, 12);
    let drained = detail(&mut bench, "catches up  ").unwrap();
    assert!(drained.starts_with("at about "), "{drained}");
    bench.later(60_000);
    assert_eq!(detail(&mut bench, "catches up  "), None);
}

#[test]
fn an_eviction_needs_its_timeouts_and_is_not_shown_once_it_is_due() {
    // Seconds of silence, whether the member is static, its two timeouts, and the seconds until its eviction.
    for (silent, is_static, rebalance_timeout_ms, session_timeout_ms, expected) in [
        (100, false, Some(300_000), None, Some(200)),
        (100, true, Some(300_000), Some(45_000), Some(245)),
        (100, true, Some(300_000), None, None),
        (100, false, None, Some(45_000), None),
        (100, false, Some(-1), None, None),
        (300, false, Some(300_000), None, None),
    ] {
        let mut view = incident::view();
        let observed = view.wall(view.now).unwrap();
        let group = Arc::make_mut(view.groups.iter_mut().find(|group| group.id.raw() == "billing").unwrap());
        let member = &mut group.members[0];
        let silence = Silence::Silent { silent: Duration::from_secs(silent), patience: Duration::from_secs(60) };
        member.judgement.reasons =
            vec![verdicts::finding(Verdict::Stopped, Severity::Critical, Reason::from(silence), Some(0), 1)];
        member.instance_id = is_static.then(|| Name::new("pay-1"));
        member.log = Some(MemberLog { rebalance_timeout_ms, session_timeout_ms, ..MemberLog::default() }.into());
        let shown = detail(&mut Bench::with(view, (160, 200)), "eviction  ");
        let time = shown.as_ref().map(|text| text.split_once(" by about ").unwrap().1[..8].to_owned());
        let clock = |seconds| Zone::default().time(observed.plus(Duration::from_secs(seconds)), Some(observed));
        assert_eq!(time, expected.map(clock), "{shown:?}");
    }
}
