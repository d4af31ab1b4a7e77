use super::*;
use crate::model::{LogGap, MemberEpoch, MemberLog};

#[test]
fn counts_are_exact_until_polls_skip_an_epoch() {
    let mut polls = Polls { kind: GroupKind::Consumer, ..Polls::new() };
    let mut count = |at, epoch| {
        polls.rests(at, &Description { epoch: Some(epoch), ..described(&[("a", &[0, 1])]) });
        let summary = polls.summary(at);
        (summary.total, summary.total_lower_bound, summary.list.first().map(|last| (last.to, last.bumps)))
    };
    assert_eq!([count(0, 4), count(2000, 4)], [(0, false, None); 2]);
    assert_eq!(count(4000, 5), (1, false, Some((Some(5), 1))), "nothing moved");
    assert_eq!(count(6000, 7), (2, true, Some((Some(7), 2))), "a member came and went");
}

#[test]
fn a_static_member_that_was_seen_away_did_not_crash() {
    let departure = |member_epochs: &[i32]| {
        let mut polls = Polls { kind: GroupKind::Consumer, ..Polls::new() };
        for (at, epoch) in (0..).step_by(2000).zip(member_epochs.iter().copied().map(MemberEpoch)) {
            let mut description = Description { epoch: Some(4), ..described(&[("a", &[0]), ("b", &[1])]) };
            let member = &mut description.members[1];
            member.instance_id = Some("i1".into());
            member.log = Some(Box::new(MemberLog { epoch: Some(epoch), ..MemberLog::default() }));
            polls.described(
                at,
                if epoch == MemberEpoch::AWAY { Reconciling } else { Stable },
                &description,
                true,
                None,
            );
        }
        polls.rests(8000, &Description { epoch: Some(5), ..described(&[("a", &[0, 1])]) });
        let why = &polls.list()[0].gone.list[0].why;
        (why.was_away, why.verdict)
    };
    assert_eq!(departure(&[4, -2, -2]), (true, DepartureCause::Left));
    assert_eq!(departure(&[4, -2, 4]), (false, DepartureCause::CannotTell), "it came back first");
}

#[test]
fn polls_continue_the_history_of_the_log_and_nothing_counts_twice() {
    let mut polls = Polls::at_rest();
    let logged = polls.summary(2000).total;
    polls.at(3000, Stable, &[("c", &[0, 1])]);
    assert_eq!(polls.summary(3000).total, logged, "a new collector's reader is about to start");
    polls.rests(4000, &Description { log_gap: Some(LogGap::Failed), ..described(&[("a", &[0]), ("b", &[1])]) });
    assert_eq!((polls.summary(4000).total, polls.summary(4000).total_lower_bound), (logged + 1, true));
    polls.logged((3, 3000), 9000, generation(2, vec![holding("a", &[0]), holding("b", &[1])], &[]));
    assert_eq!((polls.summary(9000).total, polls.summary(9000).total_lower_bound), (logged + 1, false));
}
