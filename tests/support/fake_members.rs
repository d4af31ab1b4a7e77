//! Classic groups without consumers. Their members join by raw requests, with timeouts so long that they need no
//! heartbeats. Thousands of groups fit on a small machine. The cluster must have one broker.

use std::io::{Read, Write};
use std::net::TcpStream;

use bytes::{BufMut, Bytes, BytesMut};
use kafka_protocol::messages::consumer_protocol_assignment::TopicPartition;
use kafka_protocol::messages::join_group_request::JoinGroupRequestProtocol;
use kafka_protocol::messages::offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
use kafka_protocol::messages::sync_group_request::SyncGroupRequestAssignment;
use kafka_protocol::messages::{
    ApiKey, ConsumerProtocolAssignment, ConsumerProtocolSubscription, GroupId, JoinGroupRequest, JoinGroupResponse,
    OffsetCommitRequest, OffsetCommitResponse, RequestHeader, ResponseHeader, SyncGroupRequest, SyncGroupResponse,
    TopicName,
};
use kafka_protocol::protocol::{Decodable, Encodable, HeaderVersion, StrBytes};

use super::wait::{DEADLINE, wait_until};

/// The brokers' default for `group.max.session.timeout.ms`.
const TIMEOUT_MS: i32 = 1_800_000;
/// A version that all three requests have. With it, JoinGroup first hands out a member id.
const VERSION: i16 = 4;

/// `kafka-protocol` has such a trait only with its broker side, which lagtop does not compile.
trait Request: Encodable + HeaderVersion {
    const KEY: ApiKey;
    type Response: Decodable + HeaderVersion;
}

impl Request for JoinGroupRequest {
    const KEY: ApiKey = ApiKey::JoinGroup;
    type Response = JoinGroupResponse;
}

impl Request for SyncGroupRequest {
    const KEY: ApiKey = ApiKey::SyncGroup;
    type Response = SyncGroupResponse;
}

impl Request for OffsetCommitRequest {
    const KEY: ApiKey = ApiKey::OffsetCommit;
    type Response = OffsetCommitResponse;
}

struct Connection(TcpStream);

impl Connection {
    fn send<R: Request>(&mut self, request: &R) {
        let header = RequestHeader::default().with_request_api_key(R::KEY as i16).with_request_api_version(VERSION);
        let mut bytes = BytesMut::zeroed(4);
        header.with_client_id(Some("fake".into())).encode(&mut bytes, R::header_version(VERSION)).unwrap();
        request.encode(&mut bytes, VERSION).unwrap();
        let length = bytes.len() as u32 - 4;
        bytes[..4].copy_from_slice(&length.to_be_bytes());
        self.0.write_all(&bytes).expect("a broker that reads");
    }

    fn receive<R: Request>(&mut self) -> R::Response {
        let mut length = [0; 4];
        self.0.read_exact(&mut length).expect("a response");
        let mut bytes = BytesMut::zeroed(u32::from_be_bytes(length) as usize);
        self.0.read_exact(&mut bytes).expect("a whole response");
        ResponseHeader::decode(&mut bytes, R::Response::header_version(VERSION)).unwrap();
        R::Response::decode(&mut bytes, VERSION).unwrap()
    }

    fn call<R: Request>(&mut self, request: &R) -> R::Response {
        self.send(request);
        self.receive::<R>()
    }
}

/// A stable group that reads one topic.
pub(crate) struct FakeGroup(OffsetCommitRequest);

/// One connection for each member of a group, since a broker holds JoinGroup until all have joined.
pub(crate) struct FakeMembers(Vec<Connection>);

impl FakeMembers {
    pub(crate) fn connect(address: &str, members: usize) -> Self {
        let connect = |_| {
            let stream = TcpStream::connect(address).expect("a broker");
            stream.set_read_timeout(Some(DEADLINE)).expect("a timeout");
            Connection(stream)
        };
        Self((0..members).map(connect).collect())
    }

    /// Forms a group, and assigns the partitions in turn.
    pub(crate) fn form(&mut self, group: &str, topic: &str, partitions: i32) -> FakeGroup {
        let (group, topic) = (GroupId(group.to_owned().into()), StrBytes::from(topic.to_owned()));
        let subscription = versioned(&ConsumerProtocolSubscription::default().with_topics(vec![topic.clone()]));
        let protocol = JoinGroupRequestProtocol::default().with_name("roundrobin".into()).with_metadata(subscription);
        let join = JoinGroupRequest::default()
            .with_group_id(group.clone())
            .with_session_timeout_ms(TIMEOUT_MS)
            .with_rebalance_timeout_ms(TIMEOUT_MS)
            .with_protocol_type("consumer".into())
            .with_protocols(vec![protocol]);
        let with_id = |connection: &mut Connection| {
            wait_until("the coordinator to hand out a member id", DEADLINE, || match connection.call(&join) {
                refused if refused.member_id.is_empty() => Err(refused.error_code),
                response => Ok(join.clone().with_member_id(response.member_id)),
            })
        };
        let count = self.0.len();
        let (leader, followers) = self.0.split_first_mut().expect("a member");
        let leader_join = with_id(leader);
        let mut joined = leader.call(&leader_join);
        // The coordinator waits for every member that it has given an id.
        let joins: Vec<_> = followers.iter_mut().map(with_id).collect();
        followers.iter_mut().zip(&joins).for_each(|(follower, join)| follower.send(join));
        while joined.members.len() < count {
            assert_eq!(joined.error_code, 0, "JoinGroup of {group:?}");
            joined = leader.call(&leader_join);
        }
        for follower in followers {
            assert_eq!(follower.receive::<JoinGroupRequest>().generation_id, joined.generation_id);
        }
        let assignments = (0..).zip(joined.members).map(|(first, member)| {
            let assigned = TopicPartition::default().with_topic(TopicName(topic.clone()));
            let assigned = assigned.with_partitions((first..partitions).step_by(count).collect());
            let assignment = versioned(&ConsumerProtocolAssignment::default().with_assigned_partitions(vec![assigned]));
            SyncGroupRequestAssignment::default().with_member_id(member.member_id).with_assignment(assignment)
        });
        let sync = SyncGroupRequest::default()
            .with_group_id(group.clone())
            .with_generation_id(joined.generation_id)
            .with_member_id(joined.member_id.clone())
            .with_assignments(assignments.collect());
        assert_eq!(leader.call(&sync).error_code, 0, "SyncGroup of {group:?}");
        let rows = (0..partitions).map(|index| OffsetCommitRequestPartition::default().with_partition_index(index));
        let topic = OffsetCommitRequestTopic::default().with_name(TopicName(topic)).with_partitions(rows.collect());
        let commit = OffsetCommitRequest::default().with_group_id(group).with_member_id(joined.member_id);
        FakeGroup(commit.with_generation_id_or_member_epoch(joined.generation_id).with_topics(vec![topic]))
    }

    /// Commits the same offset in every partition. Returns whether the coordinator accepted it.
    pub(crate) fn commit(&mut self, FakeGroup(request): &mut FakeGroup, offset: i64) -> bool {
        request.topics[0].partitions.iter_mut().for_each(|partition| partition.committed_offset = offset);
        self.0[0].call(request).topics[0].partitions.iter().all(|partition| partition.error_code == 0)
    }
}

/// A message of the consumer protocol in version 0.
fn versioned(message: &impl Encodable) -> Bytes {
    let mut bytes = BytesMut::new();
    bytes.put_i16(0);
    message.encode(&mut bytes, 0).unwrap();
    bytes.freeze()
}
