//! What groups committed, as it is reported. There may be thousands of partitions, so the commits are thinned out until
//! they fit.

use std::collections::BTreeMap;

use crate::input::collector::log_state::GroupTrail;
use crate::model::{At, GroupPast, Name, PastCommit, Wall};

/// The most commits in the first report. Each takes about 18 bytes. Later groups are better off, and get fewer.
const MOST: usize = 60_000;
/// The fewest commits of a partition that are of use.
const LEAST: usize = 8;

/// What groups did, on the clock of the stream, and the coordinators' clock at the stream's time 0. `now` and `wall` are
/// the same moment on both clocks. `reported` counts the partitions of this and earlier reports.
pub(super) fn on_stream_clock(
    trails: BTreeMap<Name, GroupTrail>,
    reported: &mut usize,
    now: At,
    wall: Wall,
) -> (BTreeMap<Name, GroupPast>, Wall) {
    let commits = || trails.values().flat_map(|trail| trail.commits.values()).flat_map(BTreeMap::values);
    // A coordinator cannot have written in the future. If it seems so, its clock is ahead.
    let newest = commits().filter_map(|commits| commits.last()).map(|commit| Wall(commit.at.0)).max();
    let wall = newest.map_or(wall, |newest| newest.max(wall));
    let at = |written: Wall| now.minus(wall.since(written));
    *reported += commits().count();
    let most = (MOST / (*reported).max(1)).max(LEAST);
    let shifted = |commit: PastCommit| PastCommit { at: at(Wall(commit.at.0)), ..commit };
    let thinned = |commits| PastCommit::thinned(commits, At(wall.0), most).into_iter().map(shifted).collect();
    let past = |trail: GroupTrail| GroupPast {
        commits: by_partition(trail.commits, thinned),
        held: by_partition(trail.held, at),
        empty: trail.empty.map(at),
    };
    let zero = Wall(wall.0.saturating_sub(now.0));
    (trails.into_iter().map(|(group, trail)| (group, past(trail))).collect(), zero)
}

fn by_partition<T, U>(
    topics: BTreeMap<Name, BTreeMap<i32, T>>,
    of: impl Fn(T) -> U,
) -> BTreeMap<Name, BTreeMap<i32, U>> {
    let each = |partitions: BTreeMap<i32, T>| {
        partitions.into_iter().map(|(number, it)| (number, of(it))).collect::<BTreeMap<_, _>>()
    };
    topics.into_iter().map(|(topic, partitions)| (topic, each(partitions))).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_those_of_the_stream_and_a_clock_that_is_ahead_is_found_out() {
        let commit = |wall: i64| PastCommit { at: At(wall), offset: 7, count: 1, pause_ms: 0 };
        let trail = |newest: i64| GroupTrail {
            commits: [("t".into(), [(0, vec![commit(970_000), commit(newest)])].into())].into(),
            held: [("t".into(), [(0, Wall(940_000))].into())].into(),
            empty: None,
        };
        let times = |newest: i64| {
            let (groups, zero) =
                on_stream_clock([("g".into(), trail(newest))].into(), &mut 0, At(5000), Wall(1_000_000));
            let group = &groups["g"];
            let times: Vec<i64> = group.commits["t"][&0].iter().map(|commit| commit.at.0).collect();
            assert_eq!(zero.at(At(times[0])), Wall(970_000));
            (times, group.held["t"][&0])
        };
        assert_eq!(times(999_000), (vec![-25_000, 4000], At(-55_000)));
        assert_eq!(times(1_010_000), (vec![-35_000, 5000], At(-65_000)), "10 s ahead");
    }
}
