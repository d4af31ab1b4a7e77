use super::*;
use crate::model::{Commit, Commits, Member, SharePartition};

/// An update in which each field is missing or has one of few values, so that many repeat what is known.
fn random_update(random: &mut fastrand::Rng) -> Group {
    let mut pick = || Some(random.i32(-3..3)).filter(|number| *number >= 0);
    let topic = |number: Option<i32>| Name::new(if number == Some(0) { "a" } else { "b" });
    let at = |number: i32| At(number.into());
    Group {
        kind: if pick() == Some(0) { GroupKind::Other("connect".into()) } else { GroupKind::Classic },
        listed_state: pick().map(|choice| if choice == 0 { GroupState::Empty } else { GroupState::Stable }),
        description: pick().map(|partition| Description {
            members: vec![Member { assignment: Some([(topic(pick()), vec![partition])].into()), ..Member::default() }],
            ..Description::default()
        }),
        described_at: pick().map(at),
        description_asked_at: pick().map(at),
        commits: pick().map(|partition| {
            let commit = pick().map(|offset| (partition, Commit { offset: offset.into(), ..Commit::default() }));
            Commits { topics: [(topic(pick()), commit.into_iter().collect())].into() }
        }),
        commits_at: pick().map(at),
        commits_took_ms: pick().map(i32::unsigned_abs),
        share: pick().map(|partition| ShareOffsets {
            topics: [(topic(pick()), [(partition, SharePartition::default())].into())].into(),
            ..ShareOffsets::default()
        }),
        probes: pick().map(|_| Probes::default()),
        no_records: pick().map(|choice| [(topic(Some(choice)), BTreeMap::new())].into()),
        configs: pick().map(|choice| [("consumer.session.timeout.ms".into(), choice.to_string().into())].into()),
    }
}

#[test]
fn updates_have_the_same_effect_as_on_a_snapshot_and_no_layout_is_stale() {
    let (mut random, metadata) = (fastrand::Rng::with_seed(1), Snapshot::default());
    let (mut flat, mut plain) = (GroupFacts::default(), Group::default());
    for _ in 0..2000 {
        let update = random_update(&mut random);
        plain.apply(update.clone());
        flat.apply(update);
        assert_eq!((&flat.to_model(), flat.session_timeout_ms), (&plain, plain.session_timeout_ms()));
        assert_eq!(**flat.layout(&metadata), GroupLayout::of(&flat, &metadata.topics));
    }
}

#[test]
fn new_offsets_keep_the_layout() {
    let committed = |offset| {
        let topics = [("t".into(), [(0, Commit { offset, ..Commit::default() })].into())].into();
        Group { commits: Some(Commits { topics }), ..Group::default() }
    };
    let mut group = GroupFacts::from(committed(1));
    let layout = Arc::clone(group.layout(&Snapshot::default()));
    assert_eq!(group.apply(committed(2)), GroupChangeExtent::OffsetsOrConfig);
    assert_eq!(group.apply(Group { commits_at: Some(At(1)), ..Group::default() }), GroupChangeExtent::ReadTimesOnly);
    assert!(Arc::ptr_eq(&layout, group.layout(&Snapshot::default())));
}
