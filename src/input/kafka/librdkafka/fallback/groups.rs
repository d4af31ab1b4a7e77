//! Groups through librdkafka. Its admin calls leave out other protocols and all subscriptions, so its old list call,
//! which describes every group of the cluster, fills those in from time to time.

use std::collections::{HashMap, HashSet};
use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use crate::input::kafka::classic_member::add_subscription;
use crate::input::kafka::{Admin, CallError, CommittedOffset, GroupList, ListedGroup, Offsets, OldListRow, lock};
use crate::model::{Description, FlatGroup, GroupKind, GroupState, Member, Name, TopicSet};

const FULL_LIST_INTERVAL: Duration = Duration::from_secs(60);
/// The shortest time between two old list calls for one group.
const ONE_GROUP_INTERVAL: Duration = Duration::from_secs(10);

/// What the old list call said.
#[derive(Default)]
pub(super) struct GroupDetails {
    rows: Mutex<HashMap<Name, Arc<Row>>>,
    listed_at: Mutex<Option<Instant>>,
}

struct Row {
    /// The kind of the group if ListConsumerGroups leaves it out.
    unlisted_kind: Option<GroupKind>,
    /// The members are sorted by id, and have subscriptions but no assignments.
    description: Description,
    /// When this group alone was asked for.
    refreshed_at: Option<Instant>,
}

impl Row {
    fn new(row: OldListRow, refreshed_at: Option<Instant>) -> Self {
        let state = GroupState::named(row.state.raw());
        let unlisted_kind = match row.protocol_type.raw() {
            // DescribeGroups calls every group dead that is not classic.
            "" if state == GroupState::Dead => Some(GroupKind::ShareOrStreams),
            "" | "consumer" => None,
            "share" => Some(GroupKind::Share),
            "streams" => Some(GroupKind::Streams),
            _ => Some(GroupKind::Other(row.protocol_type)),
        };
        let members = row.members.into_iter().map(|row| {
            let mut member = Member { id: row.id, client_id: row.client_id, host: row.host, ..Member::default() };
            if unlisted_kind.is_none() {
                add_subscription(&mut member, &row.metadata);
            }
            member
        });
        let mut members: Vec<Member> = members.collect();
        members.sort_by(|a, b| a.id.cmp(&b.id));
        TopicSet::share(members.iter_mut().filter_map(|member| member.subscription.as_mut()));
        let (assignor, coordinator) = (Some(row.protocol).filter(|name| !name.is_empty()), Some(row.coordinator));
        let description = Description { state, assignor, coordinator, members, ..Description::default() };
        Self { unlisted_kind, description, refreshed_at }
    }

    fn subscriber(&self, id: &Name) -> Option<&Member> {
        let members = &self.description.members;
        let index = members.binary_search_by(|member| member.id.cmp(id)).ok()?;
        members.get(index).filter(|member| member.subscription.is_some())
    }
}

impl GroupDetails {
    fn row(&self, group: &Name) -> Option<Arc<Row>> {
        lock(&self.rows).get(group).cloned()
    }

    pub(super) fn coordinator(&self, group: &Name) -> Option<i32> {
        self.row(group)?.description.coordinator
    }

    pub(super) async fn list(&self, admin: Arc<Admin>) -> Result<GroupList, CallError> {
        let is_due = lock(&self.listed_at).is_none_or(|at| at.elapsed() >= FULL_LIST_INTERVAL);
        let old_list = async { if is_due { Some(admin.old_group_list(None).await) } else { None } };
        let (list, old_list) = tokio::join!(admin.list_groups(), old_list);
        let (mut list, mut rows) = (list?, lock(&self.rows));
        if let Some(error) = list.errors.first().filter(|error| list.groups.is_empty() && !error.is_of_broker()) {
            return Err(error.clone());
        }
        let listed: HashSet<Name> = list.groups.iter().map(|group| group.id.clone()).collect();
        if let Some((fresh, error)) = old_list {
            if error.is_none() && list.errors.is_empty() {
                rows.clear();
                *lock(&self.listed_at) = Some(Instant::now());
            }
            list.errors.extend(error);
            for row in fresh {
                let (id, mut row) = (row.id.clone(), Row::new(row, None));
                row.unlisted_kind.take_if(|_| listed.contains(&id));
                rows.insert(id, Arc::new(row));
            }
        }
        // Brokers before 3.8 list no group types, and have only classic groups.
        for group in list.groups.iter_mut().filter(|group| group.kind == GroupKind::Unknown) {
            group.kind = GroupKind::Classic;
        }
        list.groups.extend(rows.iter().filter(|(id, _)| !listed.contains(*id)).filter_map(|(id, row)| {
            let state = Some(row.description.state).filter(|state| *state != GroupState::Dead).unwrap_or_default();
            Some(ListedGroup { id: id.clone(), kind: row.unlisted_kind.clone()?, state })
        }));
        Ok(list)
    }

    /// The row of one group, read again unless that happened a moment ago. `None` if the group does not exist.
    async fn refresh(&self, admin: &Admin, group: &Name) -> Result<Option<Arc<Row>>, CallError> {
        let is_fresh = |row: &Arc<Row>| row.refreshed_at.is_some_and(|at| at.elapsed() < ONE_GROUP_INTERVAL);
        if let Some(row) = self.row(group).filter(is_fresh) {
            return Ok(Some(row));
        }
        let (rows, error) = admin.old_group_list(Some(group)).await;
        match (rows.into_iter().find(|row| row.id == *group), error) {
            (Some(row), _) => lock(&self.rows).insert(group.clone(), Arc::new(Row::new(row, Some(Instant::now())))),
            (None, None) => lock(&self.rows).remove(group),
            (None, Some(error)) => return Err(error),
        };
        Ok(self.row(group))
    }

    pub(super) async fn describe(
        &self,
        admin: Arc<Admin>,
        group: &Name,
        hint: &GroupKind,
    ) -> Result<Arc<FlatGroup>, CallError> {
        let (kind, mut description) = match hint {
            GroupKind::Share | GroupKind::Streams | GroupKind::ShareOrStreams => {
                return Err(CallError::unsupported("librdkafka cannot describe share and streams groups"));
            }
            GroupKind::Other(_) => {
                let dead = || Description { state: GroupState::Dead, ..Description::default() };
                (hint.clone(), self.refresh(&admin, group).await?.map_or_else(dead, |row| row.description.clone()))
            }
            _ => admin.describe_any_group(group).await?,
        };
        description.members.sort_by(|a, b| a.id.cmp(&b.id));
        if kind == GroupKind::Classic {
            let mut row = self.row(group);
            let is_new = |member: &Member| row.as_ref().is_none_or(|row| row.subscriber(&member.id).is_none());
            if description.state == GroupState::Stable && description.members.iter().any(is_new) {
                // If this fails, the subscriptions of the new members stay unknown.
                row = self.refresh(&admin, group).await.unwrap_or(row);
            }
            for member in &mut description.members {
                if let Some(known) = row.as_ref().and_then(|row| row.subscriber(&member.id)).cloned() {
                    (member.subscription, member.rack) = (known.subscription, known.rack);
                    member.joined_from = known.joined_from;
                }
            }
        }
        let kind = if description.state == GroupState::Dead { GroupKind::Unknown } else { kind };
        Ok(Arc::new(FlatGroup::new(kind, description)))
    }
}

pub(super) async fn commits(admin: Arc<Admin>, group: &Name) -> Result<Offsets<CommittedOffset>, CallError> {
    let offsets = admin.group_offsets(group).await?;
    let topics = offsets.commits.into_iter().map(|(topic, commits)| {
        let commits = commits.into_iter().map(|(partition, commit)| CommittedOffset {
            partition,
            offset: commit.offset,
            leader_epoch: commit.leader_epoch,
        });
        (topic, commits.collect())
    });
    Ok(Offsets { topics: topics.collect(), failed: offsets.failed })
}
