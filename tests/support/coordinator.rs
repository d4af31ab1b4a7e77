//! The state of a group in one form, from the facts of `lagtop` and from the Java admin client, so that they can be
//! compared.

use std::collections::BTreeMap;

use lagtop::internal::model::{Description, TopicPartitions};

use super::{describe::GroupDescription, describe::Partition, tool::Tool};

/// Everything that both sides know. What the Java admin client does not report for a kind of group is empty on both
/// sides.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Coordinated {
    pub state: String,
    pub assignor: Option<String>,
    pub coordinator: i32,
    pub epoch: Option<i32>,
    pub assignment_epoch: Option<i32>,
    pub topology_epoch: Option<i32>,
    /// By member id.
    pub members: BTreeMap<String, CoordinatedMember>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct CoordinatedMember {
    pub client_id: String,
    pub host: String,
    pub instance: Option<String>,
    pub rack: Option<String>,
    pub epoch: Option<i32>,
    /// Whether the member uses the KIP-848 protocol.
    pub upgraded: Option<bool>,
    pub held: Vec<Partition>,
    pub target: Option<Vec<Partition>>,
}

fn flat(partitions: &TopicPartitions) -> Vec<Partition> {
    let rows = partitions.iter().flat_map(|(topic, numbers)| numbers.iter().map(|n| (topic.raw().to_owned(), *n)));
    let mut rows: Vec<_> = rows.collect();
    rows.sort();
    rows
}

fn owned(name: Option<&lagtop::internal::model::Name>) -> Option<String> {
    name.map(|name| name.raw().to_owned())
}

impl Coordinated {
    /// Converts the facts of `lagtop`. `kind` is Java's name for the group's type.
    pub(crate) fn ours(description: &Description, kind: &str) -> Self {
        let classic = kind == "Classic";
        let members = description.members.iter().map(|member| {
            let log = member.log.clone().unwrap_or_default();
            let tasks = log.tasks.as_ref().map(|tasks| flat(&tasks.active)).filter(|_| kind == "Streams");
            let figures = CoordinatedMember {
                client_id: member.client_id.raw().to_owned(),
                host: member.host.raw().to_owned(),
                instance: owned(member.instance_id.as_ref()),
                // Java does not report the rack of a classic member, although it is in the subscription.
                rack: owned(member.rack.as_ref()).filter(|_| !classic),
                epoch: log.epoch.map(|epoch| epoch.0),
                upgraded: (kind == "Consumer").then_some(!log.classic_protocol),
                held: tasks.unwrap_or_else(|| flat(&member.assignment.clone().unwrap_or_default())),
                target: member.target.as_ref().map(flat).filter(|_| kind == "Consumer"),
            };
            (member.id.raw().to_owned(), figures)
        });
        Self {
            state: description.state.name().to_owned(),
            assignor: owned(description.assignor.as_ref()).filter(|_| matches!(kind, "Classic" | "Consumer")),
            coordinator: description.coordinator.unwrap_or(-1),
            epoch: description.epoch.filter(|_| !classic),
            assignment_epoch: description.assignment_epoch,
            topology_epoch: description.topology_epoch,
            members: members.collect(),
        }
    }

    /// Converts the answer of the Java admin client.
    pub(crate) fn theirs(group: &GroupDescription) -> Self {
        let sorted = |partitions: &[Partition]| {
            let mut partitions = partitions.to_vec();
            partitions.sort();
            partitions
        };
        let kind = group.kind.as_str();
        let members = group.members.iter().map(|member| {
            let tasks = member.tasks.as_ref().map(|tasks| sorted(&tasks["active"]));
            let figures = CoordinatedMember {
                client_id: member.client_id.clone(),
                host: member.host.clone(),
                instance: member.instance.clone(),
                rack: member.rack.clone().filter(|rack| !rack.is_empty()),
                epoch: member.epoch.filter(|_| kind != "Classic"),
                upgraded: member.upgraded.filter(|_| kind == "Consumer"),
                held: tasks.unwrap_or_else(|| sorted(&member.assignment)),
                target: member.target.as_deref().map(sorted).filter(|_| kind == "Consumer"),
            };
            (member.id.clone(), figures)
        });
        Self {
            state: group.state.clone(),
            assignor: group.assignor.clone().filter(|name| matches!(kind, "Classic" | "Consumer") && !name.is_empty()),
            coordinator: group.coordinator,
            epoch: group.epoch.filter(|_| kind != "Classic"),
            assignment_epoch: group.assignment_epoch.filter(|_| kind != "Classic"),
            topology_epoch: group.topology_epoch,
            members: members.collect(),
        }
    }
}

impl Tool {
    /// Checks the facts against the Java admin client. The error has both sides.
    pub(crate) fn agrees(&self, id: &str, ours: &Description) -> Result<GroupDescription, String> {
        let theirs = self.try_describe(id)?.ok_or("no such group")?;
        let (left, right) = (Coordinated::ours(ours, &theirs.kind), Coordinated::theirs(&theirs));
        if left == right { Ok(theirs) } else { Err(format!("{left:#?}\nbut Java says {right:#?}")) }
    }
}
