use std::time::Duration;

use super::*;
use crate::model::Wall;

const SKIPPED: UnreadKind = UnreadKind::Skipped(SkipReason::ExpiredCommit);
const RESET: UnreadKind = UnreadKind::Skipped(SkipReason::OffsetReset);

fn topic() -> Name {
    "t".into()
}

fn ledger_of(ranges: &[(UnreadKind, Range<i64>)]) -> Ledger {
    let mut ledger = Ledger::default();
    for (second, (kind, offsets)) in (0..).zip(ranges) {
        assert!(ledger.add(&topic(), 0, *kind, offsets.clone(), At(1000 * second)));
    }
    ledger
}

fn readable(ledger: &Ledger) -> Vec<(i64, i64)> {
    let offsets = ledger.ranges_of(&topic(), 0).iter().filter_map(|range| range.readable_offsets(None));
    offsets.map(|offsets| (offsets.start, offsets.end)).collect()
}

#[test]
fn what_is_read_again_is_no_longer_lost() {
    let mut ledger = ledger_of(&[(UnreadKind::Gone, 0..100), (SKIPPED, 100..500), (SKIPPED, 600..700)]);
    ledger.rewind(&topic(), 0, 150..800);
    assert_eq!(ledger.counts(), UnreadCounts { gone: 100, skipped: 50, possibly_skipped: 0 });
    assert_eq!(ledger.running_total().lost(), 600);
}

#[test]
fn undoing_a_rewind_skips_only_what_was_never_read() {
    let mut ledger = ledger_of(&[(SKIPPED, 100..500)]);
    ledger.rewind(&topic(), 0, 0..600);
    ledger.advance(&topic(), 0, 200);
    assert!(ledger.add(&topic(), 0, RESET, 200..700, At(5000)));
    assert_eq!(readable(&ledger), [(200, 500), (600, 700)]);
}

#[test]
fn a_possible_skip_that_is_passed_again_stays_in_doubt() {
    let mut ledger = ledger_of(&[(UnreadKind::PossiblySkipped(SkipReason::MissingCommit), 100..500)]);
    ledger.rewind(&topic(), 0, 100..600);
    ledger.add(&topic(), 0, RESET, 100..700, At(5000));
    assert_eq!(ledger.counts(), UnreadCounts { gone: 0, skipped: 100, possibly_skipped: 400 });
}

#[test]
fn a_loss_that_goes_on_takes_one_range() {
    let ledger = ledger_of(&[(UnreadKind::Gone, 0..100), (UnreadKind::Gone, 140..200)]);
    assert_eq!((ledger.ranges_of(&topic(), 0).len(), ledger.counts().gone), (1, 160));
}

#[test]
fn no_reset_reaches_into_the_part_of_a_log_that_was_replaced() {
    let mut ledger = ledger_of(&[(SKIPPED, 100..500), (SKIPPED, 600..700)]);
    ledger.forget_offsets_from(&topic(), 0, 300);
    assert_eq!(readable(&ledger), [(100, 300)]);
    ledger.rewind(&topic(), 0, 0..800);
    assert_eq!(ledger.counts().lost(), 300);
}

#[test]
fn a_range_outlasts_its_incident_while_it_is_readable_up_to_a_day() {
    let kept = |minutes: u64, log_start: i64| {
        let mut ledger = ledger_of(&[(SKIPPED, 100..500), (UnreadKind::PossiblySkipped(SkipReason::Leap), 600..700)]);
        let now = At(0).plus(Duration::from_secs(60 * minutes));
        ledger.forget_old(now.minus(SKIP_WARNING_DURATION), now, |_, _| Some(log_start));
        (ledger.ranges_of(&topic(), 0).len(), ledger.counts().lost())
    };
    assert_eq!([kept(4, 0), kept(14, 500), kept(16, 500)], [(2, 400), (1, 0), (0, 0)]);
    assert_eq!([kept(23 * 60, 499), kept(25 * 60, 0)], [(1, 0), (0, 0)]);
}

#[test]
fn a_restored_ledger_has_the_same_ranges_and_does_not_count_them_again() {
    let mut ledger = ledger_of(&[(UnreadKind::CutOff, 0..100), (SKIPPED, 100..500)]);
    ledger.rewind(&topic(), 0, 400..600);
    let saved = serde_json::to_string(&ledger.to_saved([].into_iter(), [].into_iter(), Wall(7000))).unwrap();
    let mut restored = Ledger::default();
    restored.restore(&serde_json::from_str::<Vec<_>>(&saved).unwrap(), Wall(9000), Wall(7000));
    assert_eq!(restored, ledger.without_running_total());
}
