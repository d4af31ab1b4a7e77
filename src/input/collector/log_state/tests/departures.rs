//! What events say about a member that left: its own last commit, and whether records waited.

use super::*;

/// In live records the log end offset shows that records waited. In older records a later commit shows it.
#[test]
fn a_partition_that_is_committed_further_had_waited() {
    let plan = start::Plan { from: [(0, 0)].into(), until: [(0, 99)].into(), whole: true, ..start::Plan::default() };
    let mut log = Writer::new(true);
    log.state.begin(&plan);
    log.generation(1, &[("a", &[0]), ("b", &[1])]);
    log.commit(0, Some(40));
    log.generation(2, &[("b", &[0, 1])]);
    assert_eq!(log.commit(1, Some(7)), [], "of another partition");
    assert_eq!(log.commit(0, Some(40)), [], "no further");
    assert_eq!(log.commit(0, Some(41)), [What::WentOn { member: "a".into() }]);
    assert_eq!(log.commit(0, Some(42)), [], "told once");
    // Much later, the records may be new.
    log.generation(3, &[]);
    log.offset += 20;
    assert_eq!(log.commit(0, Some(50)), []);
}

#[test]
fn a_commit_of_the_previous_owner_is_not_its_own() {
    let mut log = Writer::new(true);
    log.join("a", false);
    log.join("b", false);
    log.at("a", 1, 0, &[0]);
    log.commit(0, Some(40));
    log.at("a", 2, 0, &[]);
    log.at("b", 2, 0, &[0]);
    log.at("b", 3, 0, &[0, 1]);
    let gone = |log: &mut Writer, id: &str| {
        let What::MemberGone(gone) = only(log.write(Key::ConsumerGroupMemberMetadata(member(id)), None)) else {
            panic!("not gone")
        };
        gone
    };
    let mut other = Writer::new(true);
    std::mem::swap(&mut other, &mut log);
    assert_eq!(gone(&mut other, "b").last_commit, None, "a committed when it gave the partition up");
    // This is its own commit, even after another assignment.
    log.join("b", false);
    log.at("b", 1, 0, &[0]);
    log.commit(0, Some(41));
    log.at("b", 2, 0, &[0, 1]);
    assert_eq!(gone(&mut log, "b").last_commit, Some(Wall(2000)));
    // In classic groups, a commit counts only if it is newer than the generation that assigned the partition.
    let mut log = Writer::new(true);
    log.generation(1, &[("a", &[0]), ("b", &[])]);
    log.commit(0, Some(40));
    log.generation(2, &[("b", &[0])]);
    let What::Generation(third) = only(log.generation(3, &[])) else { panic!("no generation") };
    assert_eq!(third.gone[0].last_commit, None);
}
