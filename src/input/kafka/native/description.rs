//! Turns one group of a describe response into the model.

use kafka_protocol::messages::{
    TopicName, consumer_group_describe_response as consumer, describe_groups_response as classic,
    share_group_describe_response as share,
};

use crate::input::kafka::classic_member::{add_subscription, classic_kind};
use crate::input::kafka::librdkafka::groups::DescribedGroup;
use crate::input::kafka::records::consumer_protocol::Assignment;
use crate::input::kafka::wire::messages::streams_group;
use crate::input::kafka::wire::{GroupApi, Response, WireError};
use crate::model::{
    Description, GroupKind, GroupState, Member, MemberEpoch, MemberLog, Name, TopicPartitions, TopicSet,
};

/// `MemberType` of a member of a KIP-848 group that still uses the classic protocol.
const CLASSIC_MEMBER: i8 = 0;

/// Decodes the next group.
pub(super) fn decode(api: GroupApi, coordinator: i32, response: &mut Response) -> Result<DescribedGroup, WireError> {
    let version = response.version;
    let (kind, mut description) = match api {
        GroupApi::Classic => classic_group(&response.decode()?),
        GroupApi::Consumer => (GroupKind::Consumer, consumer_group(response.decode()?)),
        GroupApi::Share => (GroupKind::Share, share_group(response.decode()?)),
        GroupApi::Streams => (GroupKind::Streams, response.read(|reader| streams_group::decode(reader, version))?),
    };
    description.coordinator = Some(coordinator);
    description.members.sort_by(|a, b| a.id.cmp(&b.id));
    TopicSet::share(description.members.iter_mut().filter_map(|member| member.subscription.as_mut()));
    for member in &mut description.members {
        drop_nameless_topic(member);
        add_reconciliation(member, description.assignment_epoch);
    }
    Ok((kind, description))
}

fn classic_group(group: &classic::DescribedGroup) -> DescribedGroup {
    let kind = classic_kind(&group.protocol_type);
    let members = group.members.iter().map(|row| {
        let mut member = identity(&row.member_id, &row.client_id, &row.client_host);
        member.instance_id = row.group_instance_id.as_deref().and_then(non_empty);
        if kind == GroupKind::Classic {
            add_subscription(&mut member, &row.member_metadata);
            match Assignment::partitions(&row.member_assignment) {
                Ok(partitions) => member.assignment = Some(partitions),
                Err(size) => member.undecodable = Some(size),
            }
        }
        member
    });
    let description = Description {
        state: GroupState::named(&group.group_state),
        assignor: non_empty(&group.protocol_data),
        simple: group.protocol_type.is_empty(),
        members: members.collect(),
        ..Description::default()
    };
    (kind, description)
}

fn consumer_group(group: consumer::DescribedGroup) -> Description {
    let assigned = |assignment: consumer::Assignment| {
        Some(partitions(assignment.topic_partitions.into_iter().map(|topic| (topic.topic_name, topic.partitions))))
    };
    let members = group.members.into_iter().map(|row| {
        let regex = row.subscribed_topic_regex.as_deref().and_then(non_empty);
        Member {
            instance_id: row.instance_id.as_deref().and_then(non_empty),
            rack: row.rack_id.as_deref().and_then(non_empty),
            // The response does not say which topics a regex matches.
            subscription: regex.is_none().then(|| topics(&row.subscribed_topic_names)),
            assignment: assigned(row.assignment),
            target: assigned(row.target_assignment),
            log: Some(Box::new(MemberLog {
                epoch: Some(MemberEpoch(row.member_epoch)),
                regex,
                classic_protocol: row.member_type == CLASSIC_MEMBER,
                ..MemberLog::default()
            })),
            ..identity(&row.member_id, &row.client_id, &row.client_host)
        }
    });
    with_epochs(&group.group_state, &group.assignor_name, group.group_epoch, group.assignment_epoch, members.collect())
}

fn share_group(group: share::DescribedGroup) -> Description {
    let members = group.members.into_iter().map(|row| {
        let assigned = row.assignment.topic_partitions.into_iter().map(|topic| (topic.topic_name, topic.partitions));
        Member {
            rack: row.rack_id.as_deref().and_then(non_empty),
            subscription: Some(topics(&row.subscribed_topic_names)),
            assignment: Some(partitions(assigned)),
            log: Some(Box::new(MemberLog { epoch: Some(MemberEpoch(row.member_epoch)), ..MemberLog::default() })),
            ..identity(&row.member_id, &row.client_id, &row.client_host)
        }
    });
    with_epochs(&group.group_state, &group.assignor_name, group.group_epoch, group.assignment_epoch, members.collect())
}

fn with_epochs(state: &str, assignor: &str, epoch: i32, assignment_epoch: i32, members: Vec<Member>) -> Description {
    Description {
        state: GroupState::named(state),
        assignor: non_empty(assignor),
        epoch: Some(epoch),
        assignment_epoch: Some(assignment_epoch),
        members,
        ..Description::default()
    }
}

/// Some brokers give only the id of an assigned topic. Its partitions would seem to have no owner, so the member's
/// assignment counts as undecodable.
fn drop_nameless_topic(member: &mut Member) {
    member.target.take_if(|target| target.contains_key(""));
    if let Some(assignment) = member.assignment.take_if(|assignment| assignment.contains_key("")) {
        member.undecodable = Some((size_of::<uuid::Uuid>() + size_of_val(&assignment[""][..])) as _);
    }
}

/// Derives what a member must still give up, and whether it waits for others, from its assignment and its target.
fn add_reconciliation(member: &mut Member, assignment_epoch: Option<i32>) {
    if let Member { assignment: Some(assigned), target: Some(target), log: Some(log), .. } = member
        && assigned != target
    {
        log.pending_revocation = difference(assigned, target);
        log.waits = log.epoch == assignment_epoch.map(MemberEpoch) && !difference(target, assigned).is_empty();
    }
}

fn difference(all: &TopicPartitions, without: &TopicPartitions) -> TopicPartitions {
    let mut rest = all.clone();
    rest.retain(|topic, partitions| {
        let removed = without.get(topic).map_or(&[][..], Vec::as_slice);
        partitions.retain(|partition| removed.binary_search(partition).is_err());
        !partitions.is_empty()
    });
    rest
}

fn identity(id: &str, client_id: &str, host: &str) -> Member {
    Member { id: id.into(), client_id: client_id.into(), host: host.into(), ..Member::default() }
}

fn non_empty(text: &str) -> Option<Name> {
    (!text.is_empty()).then(|| Name::from_bytes(text.as_bytes()))
}

fn topics(names: &[TopicName]) -> TopicSet {
    names.iter().map(|name| Name::from_bytes(name.as_bytes())).collect()
}

fn partitions(topics: impl Iterator<Item = (TopicName, Vec<i32>)>) -> TopicPartitions {
    let mut by_topic = TopicPartitions::new();
    for (topic, numbers) in topics.filter(|(_, numbers)| !numbers.is_empty()) {
        let partitions = by_topic.entry(Name::from_bytes(topic.as_bytes())).or_default();
        partitions.extend(numbers);
        partitions.sort_unstable();
    }
    by_topic
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_assignment_without_the_name_of_its_topic_is_undecodable() {
        let known = ["", "orders"].map(|topic| {
            let mut member = Member { assignment: Some([(Name::new(topic), vec![0, 1])].into()), ..Member::default() };
            drop_nameless_topic(&mut member);
            (member.assignment.is_some(), member.undecodable)
        });
        assert_eq!(known, [(false, Some(24)), (true, None)]);
    }
}
