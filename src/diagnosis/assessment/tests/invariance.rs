//! Changes that must not affect a verdict.

use proptest::prelude::*;

use super::*;

/// What happens in each of three polls: how many tens of records are written, and what the consumer does. It stands
/// still (0), reads everything (1), reads all but the last twenty (2), or goes back by fifty (3).
type Act = (i64, u8);

/// The verdicts on a group and its two partitions, poll by poll. Each record of the script stands for `scale` records.
fn verdicts(script: &[Act], begins: i64, scale: i64) -> Vec<Vec<(Verdict, Severity)>> {
    let mut scene = Scene::new(&[&[0, 1]]);
    scene.begins = begins;
    scene.ends.iter_mut().for_each(|end| *end *= scale);
    scene.commits = vec![Some(1000 * scale); 2];
    let mut seen = Vec::new();
    for (written, does) in script.iter().flat_map(|act| [act; 3]) {
        scene.ends[0] += written * 10 * scale;
        let (end, commit) = (scene.ends[0], scene.commits[0].unwrap());
        scene.commits[0] = Some(match does {
            0 => commit,
            1 => end,
            2 => commit.max(end - 20 * scale),
            _ => commit - 50 * scale,
        });
        let group = scene.look();
        let judged = group.partition_judgements.iter().chain([&group.judgement]);
        seen.push(judged.map(|judgement| (judgement.verdict, judgement.severity)).collect());
    }
    seen
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(48))]

    /// Neither the start time nor the number of records behind each record changes a verdict.
    #[test]
    #[ignore = "long: simulates many workloads"]
    fn shifting_time_or_scaling_records_changes_no_verdict(
        script in proptest::collection::vec((0i64..5, 0u8..4), 1..60),
        begins in 0i64..10_000_000_000,
        scale in 2i64..1000,
    ) {
        let as_it_is = verdicts(&script, 0, 1);
        prop_assert_eq!(&as_it_is, &verdicts(&script, begins, 1));
        prop_assert_eq!(&as_it_is, &verdicts(&script, 0, scale));
    }
}
