//! What no verdict may depend on.

use proptest::prelude::*;

use super::*;
use crate::diagnosis::evidence::{Direction, PartitionLag, Rate, TimeLag};

fn any_signs() -> impl Strategy<Value = Scene> {
    let times = (0u64..400, 0u64..400, 0u64..400, any::<bool>(), any::<bool>());
    let lags = (0u64..5000, 0usize..4, 0..4, 0usize..3, proptest::option::of(0u32..200));
    (times, lags).prop_map(|((watched, silent, time, moves, alive), (lag, owner, state, direction, written))| Scene {
        now: At(10_000_000),
        lag: match state {
            0 => PartitionLag::NoCommit { held: Some(lag) },
            1 => PartitionLag::Expired { lost: 5, readable: lag },
            _ => PartitionLag::Known(lag),
        },
        owner: [Owner::Member, Owner::NoMembers { ever: true }, Owner::Nobody { subscribed: true }, Owner::Unsettled]
            [owner],
        time_lag: match (lag, state) {
            (0, _) => TimeLag::None,
            (_, 2) => known(time),
            _ => TimeLag::MoreThan(secs(time)),
        },
        direction: [Direction::Rising, Direction::Falling, Direction::Flat][direction],
        written: written.map(|written| rate(f64::from(written))),
        commit: CommitSigns {
            watched: secs(watched),
            silent: secs(silent),
            patience: secs(100),
            moves,
            owner_moves: alive,
            unheld: moves,
            arrives: written.is_some_and(|written| written > 0),
            ..CommitSigns::default()
        },
        group_commits: true,
        ..Scene::default()
    })
}

proptest! {
    #[test]
    fn time_has_no_zero(signs in any_signs(), shift in 0i64..1_000_000_000) {
        let shifted = Scene { now: At(signs.now.0 + shift), ..signs };
        prop_assert_eq!(of(&signs), of(&shifted));
    }

    #[test]
    fn twice_the_records_at_twice_the_rates_are_no_other_verdict(signs in any_signs(), factor in 2u64..1000) {
        let scaled = |records: u64| records * factor;
        let lag = match signs.lag {
            PartitionLag::Known(lag) => PartitionLag::Known(scaled(lag)),
            PartitionLag::NoCommit { held } => PartitionLag::NoCommit { held: held.map(scaled) },
            PartitionLag::Expired { lost, readable } => {
                PartitionLag::Expired { lost: scaled(lost), readable: scaled(readable) }
            }
            other => other,
        };
        let written = signs.written.map(|rate| Rate { per_second: rate.per_second * factor as f64, ..rate });
        prop_assert_eq!(of(&signs), of(&Scene { lag, written, ..signs }));
    }

    #[test]
    fn more_evidence_is_never_less_complete(signs in any_signs(), longer in 0u64..400) {
        let longer = Scene { commit: CommitSigns { watched: signs.commit.watched + secs(longer), ..signs.commit }, ..signs };
        let (before, after) = (judge(&signs), judge(&longer));
        prop_assert!((0.0..=1.0).contains(&before.completeness));
        prop_assert!(after.completeness >= before.completeness);
    }

    #[test]
    fn no_figure_of_a_reason_is_nonsense(signs in any_signs()) {
        for finding in judge(&signs).reasons {
            let text = finding.reason.to_string();
            prop_assert!(!text.contains("NaN") && !text.contains("inf") && !text.contains('-'), "{}", text);
        }
    }
}
