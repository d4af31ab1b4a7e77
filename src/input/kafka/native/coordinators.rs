//! Which groups exist, which broker coordinates each, and routing a call about many groups to those brokers.

use std::collections::BTreeMap;
use std::sync::Mutex;

use foldhash::{HashMap, HashMapExt};
use futures::future::join_all;
use kafka_protocol::messages::{FindCoordinatorResponse, ListGroupsResponse};

use super::batch::{GROUPS_PER_REQUEST, Results, align, fail_all, in_chunks};
use super::broker::Purpose;
use super::pipeline::Connection;
use super::pool::Pool;
use super::twins::Twins;
use crate::input::kafka::classic_member::classic_kind;
use crate::input::kafka::connecting::address::Address;
use crate::input::kafka::error::{CallError, ErrorKind};
use crate::input::kafka::librdkafka::groups::{GroupList, ListedGroup};
use crate::input::kafka::lock;
use crate::input::kafka::wire::{Api, Request};
use crate::model::{GroupKind, GroupState, Name};

/// The known coordinators, by group.
#[derive(Default)]
pub(super) struct Coordinators(Mutex<HashMap<Name, i32>>);

impl Coordinators {
    pub(super) fn knows(&self, group: &Name) -> bool {
        lock(&self.0).contains_key(group)
    }

    /// Lists the groups of all brokers. A broker lists those that it coordinates, which saves FindCoordinator.
    pub(super) async fn list_groups(&self, pool: &Pool, twins: &Twins) -> Result<GroupList, CallError> {
        let brokers = pool.broker_ids().await?;
        let responses = join_all(brokers.iter().map(|broker| list_at(pool, *broker))).await;
        let (mut list, listed) = self.merge(&brokers, &responses);
        let answers = brokers.iter().zip(&responses).filter_map(|(id, response)| Some((*id, response.as_ref().ok()?)));
        let answers: Vec<_> = answers.collect();
        let has_duplicates = answers.iter().map(|(_, body)| body.groups.len()).sum::<usize>() > list.groups.len();
        list.errors.extend(twins.check(pool, &answers, has_duplicates).await);
        match list.errors.first() {
            Some(error) if answers.is_empty() => return Err(error.clone()),
            Some(_) => lock(&self.0).extend(listed),
            None => *lock(&self.0) = listed,
        }
        Ok(list)
    }

    /// One list of the brokers' responses, and the broker that listed each group.
    fn merge(
        &self,
        brokers: &[i32],
        responses: &[Result<ListGroupsResponse, CallError>],
    ) -> (GroupList, HashMap<Name, i32>) {
        let known = lock(&self.0);
        let (mut list, mut listed) = (GroupList::default(), HashMap::with_capacity(known.len()));
        for (broker, response) in brokers.iter().zip(responses) {
            let complete = response.as_ref().map_err(Clone::clone).and_then(|body| CallError::check(body.error_code));
            list.errors.extend(complete.err());
            for group in response.iter().flat_map(|body| &body.groups) {
                let id = group.group_id.as_str();
                let id = Name::from_bytes(id.as_bytes());
                // While a group moves, two brokers may list it.
                if listed.insert(id.clone(), *broker).is_none() {
                    let kind = listed_kind(&group.group_type, &group.protocol_type);
                    list.groups.push(ListedGroup { id, kind, state: GroupState::named(&group.group_state) });
                }
            }
        }
        (list, listed)
    }

    /// The coordinator of each group. It asks only for those that are not known.
    pub(super) async fn find(&self, pool: &Pool, groups: &[Name]) -> Results<i32> {
        let cached: Vec<Option<i32>> = {
            let known = lock(&self.0);
            groups.iter().map(|group| known.get(group).copied()).collect()
        };
        let unknown: Vec<Name> =
            groups.iter().zip(&cached).filter(|(_, id)| id.is_none()).map(|(group, _)| group.clone()).collect();
        let mut found = Vec::new();
        if !unknown.is_empty() {
            let answer = pool.ask_any(|connection| find_at(pool, connection, &unknown)).await;
            found = answer.unwrap_or_else(|error| fail_all(unknown.len(), &error));
            let pairs = unknown.into_iter().zip(&found);
            lock(&self.0).extend(pairs.filter_map(|(group, id)| Some((group, *id.as_ref().ok()?))));
        }
        let mut found = found.into_iter();
        cached.into_iter().filter_map(|id| id.map(Ok).or_else(|| found.next())).collect()
    }

    /// Runs `ask` once for each coordinator, with its id and its groups. Groups whose coordinator has moved or is gone
    /// are looked up and asked for once more.
    pub(super) async fn route<T, F>(
        &self,
        pool: &Pool,
        groups: &[Name],
        ask: impl Fn(Connection, i32, Vec<Name>) -> F,
    ) -> Results<T>
    where
        F: Future<Output = Results<T>>,
    {
        let names = |indices: &[usize]| indices.iter().map(|index| groups[*index].clone()).collect::<Vec<_>>();
        let mut results = fail_all(groups.len(), &CallError::Timeout);
        let mut pending: Vec<usize> = (0..groups.len()).collect();
        for _ in 0..2 {
            let mut by_broker: BTreeMap<i32, Vec<usize>> = BTreeMap::new();
            let coordinators = self.find(pool, &names(&pending)).await;
            for (index, coordinator) in pending.drain(..).zip(coordinators) {
                match coordinator {
                    Ok(broker) => by_broker.entry(broker).or_default().push(index),
                    Err(error) => results[index] = Err(error),
                }
            }
            let mut calls = Vec::new();
            for (&broker, indices) in &by_broker {
                let (ask, groups) = (&ask, names(indices));
                calls.push(async move {
                    match pool.connection(broker, Purpose::Lag).await {
                        Ok(connection) => ask(connection, broker, groups).await,
                        Err(error) => fail_all(groups.len(), &error),
                    }
                });
            }
            let answers = join_all(calls).await;
            for (index, result) in by_broker.into_values().flatten().zip(answers.into_iter().flatten()) {
                let kind = result.as_ref().err().map(CallError::kind);
                let has_moved = matches!(
                    kind,
                    Some(ErrorKind::CoordinatorMoved | ErrorKind::Disconnected | ErrorKind::UnknownHost)
                );
                // A timeout has used up the call's time, so the next call looks for the coordinator.
                if has_moved || kind == Some(ErrorKind::Timeout) {
                    lock(&self.0).remove(&groups[index]);
                }
                pending.extend(has_moved.then_some(index));
                results[index] = result;
            }
        }
        results
    }
}

async fn list_at(pool: &Pool, broker: i32) -> Result<ListGroupsResponse, CallError> {
    Ok(pool.connection(broker, Purpose::Lag).await?.send(Request::ListGroups).await?.decode()?)
}

/// Before ListGroups version 5 there is no group type, and a KIP-848 group looks like a classic one.
fn listed_kind(group_type: &str, protocol_type: &str) -> GroupKind {
    let is = |name: &str| group_type.eq_ignore_ascii_case(name);
    let is_or_speaks = |name: &str| is(name) || group_type.is_empty() && protocol_type == name;
    if is("consumer") {
        GroupKind::Consumer
    } else if is_or_speaks("share") {
        GroupKind::Share
    } else if is_or_speaks("streams") {
        GroupKind::Streams
    } else {
        classic_kind(protocol_type)
    }
}

/// Fails if this broker did not answer at all, so that another one is asked.
async fn find_at(pool: &Pool, connection: Connection, groups: &[Name]) -> Result<Results<i32>, CallError> {
    let is_batched = connection.versions.negotiate(Api::FIND_COORDINATOR)? >= 4;
    let register = |error_code: i16, id: i32, host: &str, port: i32| {
        CallError::check(error_code)?;
        // The coordinator may have come up after the last Metadata response.
        let address = || Address::new(host, port.try_into().unwrap_or_default());
        lock(&pool.context.directory).brokers.entry(id).or_insert_with(address);
        Ok(id)
    };
    let connection = &connection;
    let results = in_chunks(groups, if is_batched { GROUPS_PER_REQUEST } else { 1 }, |chunk| async move {
        let body: FindCoordinatorResponse = connection.send(Request::FindCoordinator(chunk)).await?.decode()?;
        if !is_batched {
            return Ok(vec![register(body.error_code, body.node_id.0, &body.host, body.port)]);
        }
        let rows = body.coordinators.iter();
        let answers = rows.map(|row| (&*row.key, register(row.error_code, row.node_id.0, &row.host, row.port)));
        Ok(align(chunk.iter().map(Name::raw), answers))
    });
    let results = results.await;
    match results.first() {
        Some(Err(error)) if !error.is_of_broker() => Err(error.clone()),
        _ => Ok(results),
    }
}
