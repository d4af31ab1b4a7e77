//! Turns what the log says about a group into the facts of the model.

use std::collections::BTreeMap;

use super::group::LogGroup;
use super::membership::{ClassicMember, LogMember, MemberState};
use super::topics::TopicNames;
use crate::model::{
    Description, EventMember, Evidence, GroupKind, GroupState, Member, MemberEpoch, MemberLog, Name, Tasks, TopicSet,
    Unnamed,
};

/// What a group's records do not contain.
pub(super) struct ListedFacts {
    /// The state of a classic group: no record contains PreparingRebalance.
    pub listed_state: Option<GroupState>,
    /// The leader of the group's log partition.
    pub coordinator: Option<i32>,
}

impl LogGroup {
    /// The group as its coordinator knows it.
    pub(super) fn description(&self, names: &TopicNames, known: &ListedFacts) -> Description {
        let mut description = Description {
            evidence: Evidence::Log,
            coordinator: known.coordinator,
            stored_hash: self.hash,
            assignment_epoch: self.assignment_epoch,
            ..Description::default()
        };
        if let Some(classic) = &self.classic {
            description.simple = classic.simple;
            description.epoch = Some(classic.generation).filter(|generation| *generation >= 0);
            description.assignor = classic.protocol.clone().filter(|protocol| !protocol.is_empty());
            let foreign = matches!(self.kind, GroupKind::Other(_));
            description.members = classic.members.iter().map(|member| classic_row(member, foreign)).collect();
            description.state = classic_state(known.listed_state, description.members.is_empty());
        } else {
            // The group has commits, but no record describes it.
            description.simple = self.epoch.is_none() && self.members.is_empty();
            description.epoch = self.epoch;
            description.topology_epoch = self.topology.as_ref().map(|topology| topology.epoch);
            description.topology_topics = self.topology.as_ref().map(|_| self.topology_topics());
            description.members = self.members.values().map(|member| self.modern_row(member, names)).collect();
            description.assignor = self.assignor();
            description.state = self.state(known.listed_state);
        }
        description.members.sort_by(|a, b| a.id.cmp(&b.id));
        TopicSet::share(description.members.iter_mut().filter_map(|member| member.subscription.as_mut()));
        description
    }

    pub(super) fn modern_row(&self, member: &LogMember, names: &TopicNames) -> Member {
        let LogMember { who, current, .. } = member;
        let streams = self.kind == GroupKind::Streams;
        // A member has a partition until it reports that it gave it up. The coordinator describes it in the same way.
        let (held, held_ids) = current.as_ref().map_or_default(|current| names.named(&self.owned(current)));
        let (pending, pending_ids) = current.as_ref().map_or_default(|current| names.named(&current.pending));
        let target = if streams {
            member.target_tasks.as_ref().map(|tasks| names.named(&self.topics_of(&tasks.active)))
        } else {
            member.target.as_ref().map(|held| names.named(held))
        };
        let (target, target_ids) = target.unzip();
        let unnamed = Unnamed { held: held_ids, target: target_ids.unwrap_or_default(), pending: pending_ids };
        let subscription =
            if streams { self.topology.as_ref().map(|_| self.topology_topics().into()) } else { self.subscribed(who) };
        Member {
            id: who.id.clone(),
            instance_id: who.instance_id.clone(),
            client_id: who.client_id.clone(),
            host: who.host.clone(),
            host_name: None,
            rack: who.rack.clone(),
            subscription,
            joined_from: None,
            assignment: Some(held),
            undecodable: None,
            target,
            elsewhere: 0,
            unnamed: (unnamed != Unnamed::default()).then(|| Box::new(unnamed)),
            log: Some(Box::new(MemberLog {
                epoch: current.as_ref().and_then(|current| current.epoch),
                pending_revocation: pending,
                waits: current.as_ref().is_some_and(|current| current.state == MemberState::Unreleased),
                regex: who.regex.clone(),
                assignor: who.assignor.clone(),
                rebalance_timeout_ms: who.rebalance_timeout_ms,
                session_timeout_ms: who.session_timeout_ms,
                classic_protocol: member.classic_protocol,
                tasks: member.tasks.clone().map(|tasks| Tasks { process: member.process.clone(), ..tasks }),
            })),
        }
    }

    /// The subscribed topics, with those that the regex matches. `None` until the record of the regex was read.
    fn subscribed(&self, who: &EventMember) -> Option<TopicSet> {
        let topics = who.subscription.clone()?;
        let Some(regex) = &who.regex else { return Some(topics) };
        Some(topics.iter().chain(self.regexes.get(regex)?).cloned().collect())
    }

    fn topology_topics(&self) -> Vec<Name> {
        let subtopologies = self.topology.iter().flat_map(|topology| &topology.subtopologies);
        let mut topics: Vec<Name> = subtopologies
            .flat_map(|subtopology| {
                let repartition = subtopology.repartition_source_topics.iter().map(|topic| &topic.name);
                subtopology.source_topics.iter().chain(repartition).cloned()
            })
            .collect();
        topics.sort_unstable();
        topics.dedup();
        topics
    }

    /// The server-side assignor that most members ask for, which is also the coordinator's choice. `None` if no member
    /// asks for one: no record contains the broker's default.
    fn assignor(&self) -> Option<Name> {
        let mut wishes: BTreeMap<&Name, usize> = BTreeMap::new();
        for wish in self.members.values().filter_map(|member| member.who.assignor.as_ref()) {
            *wishes.entry(wish).or_default() += 1;
        }
        wishes.into_iter().max_by_key(|(_, count)| *count).map(|(assignor, _)| assignor.clone())
    }

    /// Whether the coordinator found all topics of the streams group's topology (`StreamsGroup.maybeUpdateGroupState`).
    /// Older brokers do not store that. Then the group is ready if any member has tasks.
    fn is_ready(&self) -> bool {
        let Some(topology) = &self.topology else { return false };
        let mut targets = self.members.values().filter_map(|member| member.target_tasks.as_ref());
        match self.validated_topology {
            Some(validated) => validated == topology.epoch,
            None => targets.any(|tasks| !tasks.active.is_empty()),
        }
    }

    /// The state of a KIP-848, share or streams group, from its epochs.
    fn state(&self, listed: Option<GroupState>) -> GroupState {
        let members: Vec<&LogMember> = self.members.values().collect();
        if self.epoch.is_none() {
            return listed.unwrap_or_default();
        }
        if members.is_empty() {
            return GroupState::Empty;
        }
        if self.kind == GroupKind::Share {
            return GroupState::Stable;
        }
        if self.kind == GroupKind::Streams && !self.is_ready() {
            return GroupState::NotReady;
        }
        if self.epoch > self.assignment_epoch {
            return GroupState::Assigning;
        }
        let group = self.epoch.map(MemberEpoch);
        let behind = |member: &&LogMember| {
            let Some(current) = &member.current else { return true };
            match current.epoch {
                None => member.target.as_ref().is_some_and(|target| *target != current.held),
                // A static member that is away. Its coordinator calls the group Reconciling. But as long as the group
                // is at the epoch at which the member left, nothing moves and no member waits.
                Some(MemberEpoch::AWAY) => member.left_at.is_some_and(|left_at| Some(left_at) != group),
                epoch => epoch != group || current.state != MemberState::Stable,
            }
        };
        if members.iter().any(behind) { GroupState::Reconciling } else { GroupState::Stable }
    }
}

fn classic_state(listed: Option<GroupState>, empty: bool) -> GroupState {
    match listed {
        Some(rebalancing) if rebalancing.is_between_generations() => rebalancing,
        _ if empty => GroupState::Empty,
        _ => GroupState::Stable,
    }
}

fn classic_row(classic: &ClassicMember, foreign: bool) -> Member {
    let member = classic.to_model();
    Member {
        id: member.id,
        instance_id: member.instance_id,
        client_id: member.client_id,
        host: member.host,
        host_name: None,
        rack: member.rack,
        subscription: member.subscription,
        joined_from: classic.joined_from,
        // A member without an assignment in its record has no partitions.
        assignment: (!foreign && member.undecodable.is_none()).then(|| member.held.unwrap_or_default()),
        undecodable: member.undecodable,
        target: None,
        elsewhere: 0,
        unnamed: None,
        log: Some(Box::new(MemberLog {
            rebalance_timeout_ms: member.rebalance_timeout_ms,
            session_timeout_ms: member.session_timeout_ms,
            classic_protocol: true,
            ..MemberLog::default()
        })),
    }
}
