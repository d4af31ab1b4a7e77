//! Describes groups of all kinds, and decodes a group only when its bytes have changed.

use std::sync::{Arc, Mutex};

use bytes::Buf;
use foldhash::HashMap;
use futures::future::join_all;
use xxhash_rust::xxh3::xxh3_128;

use super::batch::{GROUPS_PER_REQUEST, Results, align, in_chunks};
use super::description;
use super::pipeline::Connection;
use crate::input::kafka::error::{CallError, code};
use crate::input::kafka::lock;
use crate::input::kafka::records::DecodeError;
use crate::input::kafka::wire::{GroupApi, Request, Response};
use crate::model::{Description, FlatGroup, GroupKind, GroupState, Name};

const APIS: [GroupApi; 4] = [GroupApi::Classic, GroupApi::Consumer, GroupApi::Share, GroupApi::Streams];

/// `None` means that the coordinator has no such group of the kind that was asked for.
type Found = Option<Arc<FlatGroup>>;

/// The newest description of each group.
#[derive(Default)]
pub(super) struct Descriptions(Mutex<HashMap<Name, Cached>>);

struct Cached {
    origin: Origin,
    /// The length and the hash of the group's part of the response.
    length: usize,
    hash: u128,
    group: Arc<FlatGroup>,
}

/// Equal bytes mean an equal description only if they have the same origin.
#[derive(Clone, Copy, PartialEq, Eq)]
struct Origin {
    api: GroupApi,
    version: i16,
    coordinator: i32,
}

impl Descriptions {
    pub(super) fn retain(&self, exists: impl Fn(&Name) -> bool) {
        lock(&self.0).retain(|group, _| exists(group));
    }

    /// Describes groups of one coordinator. Each is asked for by the API of its last known kind, and by the other
    /// three if it is not found: a group can change its protocol.
    pub(super) async fn describe(
        &self,
        connection: Connection,
        coordinator: i32,
        groups: Vec<Name>,
        hints: &HashMap<&Name, &GroupKind>,
    ) -> Results<Arc<FlatGroup>> {
        let expected: Vec<GroupApi> = {
            let cache = lock(&self.0);
            let api = |group| match (cache.get(group), hints.get(group)) {
                (Some(cached), _) => cached.origin.api,
                (None, Some(GroupKind::Consumer)) => GroupApi::Consumer,
                (None, Some(GroupKind::Share)) => GroupApi::Share,
                (None, Some(GroupKind::Streams)) => GroupApi::Streams,
                (None, _) => GroupApi::Classic,
            };
            groups.iter().map(api).collect()
        };
        let mut results: Results<Found> = vec![Ok(None); groups.len()];
        for is_expected in [true, false] {
            let indices = APIS.map(|api| {
                let is_due = |index: &usize| results[*index] == Ok(None) && (expected[*index] == api) == is_expected;
                (0..groups.len()).filter(is_due).collect::<Vec<_>>()
            });
            let mut calls = Vec::new();
            for (api, indices) in APIS.into_iter().zip(&indices) {
                let names = indices.iter().map(|index| groups[*index].clone()).collect();
                calls.push(self.ask(&connection, coordinator, api, names));
            }
            let answers = join_all(calls).await;
            for (index, answer) in indices.into_iter().flatten().zip(answers.into_iter().flatten()) {
                match answer {
                    Ok(None) => {}
                    // A broker without an API has no group of that kind.
                    Err(error) if !is_expected && (error.is_unsupported() || results[index] != Ok(None)) => {}
                    answer => results[index] = answer,
                }
            }
        }
        let dead = Description { state: GroupState::Dead, coordinator: Some(coordinator), ..Description::default() };
        let dead = Arc::new(FlatGroup::new(GroupKind::Unknown, dead));
        results.into_iter().map(|result| Ok(result?.unwrap_or_else(|| Arc::clone(&dead)))).collect()
    }

    async fn ask(&self, connection: &Connection, coordinator: i32, api: GroupApi, groups: Vec<Name>) -> Results<Found> {
        let results = in_chunks(&groups, GROUPS_PER_REQUEST, |chunk| async move {
            let response = connection.send(Request::DescribeGroups(api, chunk)).await?;
            self.decode(Origin { api, version: response.version, coordinator }, response, chunk)
        });
        results.await
    }

    /// All four responses are a throttle time and an array of groups.
    fn decode(&self, origin: Origin, mut response: Response, asked: &[Name]) -> Result<Results<Found>, CallError> {
        let is_flexible = response.is_flexible();
        let count = response.read(|reader| {
            let _throttle_time = reader.i32()?;
            Ok(if is_flexible { i64::from(reader.varint()?) - 1 } else { i64::from(reader.i32()?) })
        })?;
        let (mut cache, mut answers) = (lock(&self.0), Vec::with_capacity(asked.len()));
        for _ in 0..count {
            let (error_code, id) = peek_group(origin, &response).map_err(|_| response.undecodable())?;
            let is_unchanged = |cached: &Cached| {
                cached.origin == origin && response.body.get(..cached.length).map(xxh3_128) == Some(cached.hash)
            };
            let id = String::from_utf8_lossy(id);
            if let Some((id, cached)) = cache.get_key_value(&*id).filter(|(_, cached)| is_unchanged(cached)) {
                answers.push((id.clone(), Ok(Some(Arc::clone(&cached.group)))));
                response.body.advance(cached.length);
                continue;
            }
            let (id, start) = (Name::from_bytes(id.as_bytes()), response.body.clone());
            let (kind, description) = description::decode(origin.api, origin.coordinator, &mut response)?;
            let group = Arc::new(FlatGroup::new(kind, description));
            let answer = match CallError::check(error_code) {
                Err(CallError::Code { code: code::GROUP_ID_NOT_FOUND, .. }) => Ok(None),
                Err(error) => Err(error),
                // Before version 6, this is how DescribeGroups says "not found".
                Ok(()) if group.outline.state == GroupState::Dead => Ok(None),
                Ok(()) => {
                    let length = start.len() - response.body.len();
                    let hash = xxh3_128(&start[..length]);
                    cache.insert(id.clone(), Cached { origin, length, hash, group: Arc::clone(&group) });
                    Ok(Some(group))
                }
            };
            answers.push((id, answer));
        }
        Ok(align(asked.iter().cloned(), answers))
    }
}

/// The error code and the id with which the next group starts.
fn peek_group(origin: Origin, response: &Response) -> Result<(i16, &[u8]), DecodeError> {
    let mut reader = response.peek();
    let error_code = reader.i16()?;
    if origin.api != GroupApi::Classic || origin.version >= 6 {
        let _error_message = reader.nullable_str()?;
    }
    Ok((error_code, reader.str()?))
}

#[cfg(test)]
mod tests {
    use bytes::{BufMut, BytesMut};

    use super::*;
    use crate::input::kafka::wire::Versions;

    /// Decodes a DescribeGroups v1 response to the groups `a` and `b`. A row has an error code, an id and a state.
    fn decode(cache: &Descriptions, coordinator: i32, rows: [(i16, &str, &str); 2]) -> Results<Found> {
        let mut body = BytesMut::from(&[0, 0, 0, 0, 0, 0, 0, 2][..]);
        for (error_code, id, state) in rows {
            body.put_i16(error_code);
            for text in [id, state, "consumer", "range"] {
                body.put_i16(text.len() as i16);
                body.put_slice(text.as_bytes());
            }
            body.put_i32(0);
        }
        let (api, asked) = (GroupApi::Classic, ["a".into(), "b".into()]);
        let request = Versions::up_to(&[(15, 1)]).encode(Request::DescribeGroups(api, &asked)).unwrap();
        let response = Response::to(&request, body.freeze()).unwrap();
        cache.decode(Origin { api, version: 1, coordinator }, response, &asked).unwrap()
    }

    #[test]
    fn only_a_changed_group_is_decoded_again() {
        let cache = Descriptions::default();
        let found = |coordinator, rows| decode(&cache, coordinator, rows).into_iter().flatten().flatten().collect();
        let first: Vec<_> = found(1, [(0, "a", "Stable"), (0, "b", "Stable")]);
        let second = found(1, [(0, "b", "Stable"), (0, "a", "Empty")]);
        assert_eq!(second[0].outline.state, GroupState::Empty);
        assert!(Arc::ptr_eq(&first[1], &second[1]));
        assert_eq!(found(2, [(0, "b", "Stable"), (0, "a", "Empty")])[1].outline.coordinator, Some(2));
        let last = decode(&cache, 2, [(30, "a", "Empty"), (0, "b", "Dead")]);
        assert!(last[0].as_ref().is_err_and(CallError::is_denied));
        assert_eq!(last[1], Ok(None));
    }
}
