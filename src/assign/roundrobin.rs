//! `roundrobin`: the client-side `RoundRobinAssignor` of Kafka 4.4.
//!
//! The members get all partitions in turn, by topic name and number. Static members come first, by instance
//! id, then the others by member id. Members that do not subscribe to the topic are skipped. It ignores
//! racks and current owners.

use super::assignment::Assignment;
use super::assignor::AssignError;
use super::input::{GroupInput, TopicPartition};

/// Assigns partitions to the members in turn. O((P + M) log M).
///
/// # Errors
/// [`AssignError::NoMembers`], as the Java class throws.
pub fn assign(group: &GroupInput) -> Result<Assignment, AssignError> {
    if group.members.is_empty() {
        return Err(AssignError::NoMembers);
    }
    Ok(deal(group, group.members_static_first(), partitions(group, group.topics_by_name())))
}

/// The partitions of these topics, topic by topic and by number.
pub(super) fn partitions(group: &GroupInput, topics: Vec<u32>) -> impl Iterator<Item = TopicPartition> {
    topics.into_iter().flat_map(|topic| {
        (0..group.topics[topic as usize].count()).map(move |partition| TopicPartition { topic, partition })
    })
}

/// Gives each partition to the next member in `order` that subscribes to its topic.
pub(super) fn deal(
    group: &GroupInput,
    order: Vec<u32>,
    partitions: impl IntoIterator<Item = TopicPartition>,
) -> Assignment {
    let mut rank = vec![0; order.len()];
    for (place, &member) in order.iter().enumerate() {
        rank[member as usize] = place;
    }
    let subscribers = group.subscribers_in(order);
    let mut plan = Assignment::empty(group.members.len());
    // The rank of the next member.
    let mut turn = 0;
    for partition in partitions {
        let members = &subscribers[partition.topic as usize];
        let next = members.partition_point(|&member| rank[member as usize] < turn);
        if let Some(&member) = members.get(next).or(members.first()) {
            plan.members[member as usize].push(partition);
            turn = rank[member as usize] + 1;
        }
    }
    plan
}

#[cfg(test)]
mod tests {
    use super::super::input::{MemberInput, TopicInput};
    use super::*;

    fn topic(name: &str, partitions: u32) -> TopicInput {
        TopicInput { name: name.into(), partitions: Some(partitions), ..TopicInput::default() }
    }

    fn member(id: &str, topics: &[u32]) -> MemberInput {
        MemberInput { id: id.into(), topics: topics.to_vec(), ..MemberInput::default() }
    }

    #[test]
    fn the_turn_goes_on_from_topic_to_topic() {
        let group = GroupInput {
            members: vec![member("m2", &[0, 1]), member("m1", &[0, 1]), member("m3", &[1])],
            topics: vec![topic("b", 3), topic("a", 3)],
            ..GroupInput::default()
        };
        let plan = assign(&group).unwrap();
        let tp = |topic, partition| TopicPartition { topic, partition };
        // "a" goes to m1, m2, m3. "b", to which m3 does not subscribe, goes to m1, m2, m1.
        assert_eq!(plan.members, [vec![tp(1, 1), tp(0, 1)], vec![tp(1, 0), tp(0, 0), tp(0, 2)], vec![tp(1, 2)]]);
    }

    /// In Java it is an error if there are no members, but not if there are no partitions.
    #[test]
    fn no_members_is_an_error() {
        assert_eq!(assign(&GroupInput::default()), Err(AssignError::NoMembers));
        let group = GroupInput { members: vec![member("a", &[])], ..GroupInput::default() };
        assert!(assign(&group).unwrap().is_empty());
    }
}
