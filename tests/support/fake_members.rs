//! Groups without consumers. Their members join by raw requests, with timeouts so long that they need no
//! heartbeats. Thousands of groups fit on a small machine. The cluster must have one broker.

use std::io::{Read, Write};
use std::net::{SocketAddr, TcpStream, ToSocketAddrs};

use bytes::{BufMut, Bytes, BytesMut};
use kafka_protocol::messages::consumer_group_heartbeat_request::TopicPartitions;
use kafka_protocol::messages::consumer_protocol_assignment::TopicPartition;
use kafka_protocol::messages::join_group_request::JoinGroupRequestProtocol;
use kafka_protocol::messages::leave_group_request::MemberIdentity;
use kafka_protocol::messages::offset_commit_request::{OffsetCommitRequestPartition, OffsetCommitRequestTopic};
use kafka_protocol::messages::sync_group_request::SyncGroupRequestAssignment;
use kafka_protocol::messages::{
    ApiKey, ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, ConsumerProtocolAssignment,
    ConsumerProtocolSubscription, GroupId, JoinGroupRequest, JoinGroupResponse, LeaveGroupRequest, LeaveGroupResponse,
    OffsetCommitRequest, OffsetCommitResponse, RequestHeader, ResponseHeader, SyncGroupRequest, SyncGroupResponse,
    TopicName, consumer_group_heartbeat_response,
};
use kafka_protocol::protocol::{Decodable, Encodable, HeaderVersion, StrBytes};

use super::wait::{DEADLINE, wait_until};

/// The brokers' default for `group.max.session.timeout.ms`.
const TIMEOUT_MS: i32 = 1_800_000;

/// `kafka-protocol` has such a trait only with its broker side, which lagtop does not compile.
trait Request: Encodable + HeaderVersion {
    const KEY: ApiKey;
    /// With version 4, JoinGroup first hands out a member id.
    const VERSION: i16 = 4;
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

impl Request for LeaveGroupRequest {
    const KEY: ApiKey = ApiKey::LeaveGroup;
    type Response = LeaveGroupResponse;
}

impl Request for OffsetCommitRequest {
    const KEY: ApiKey = ApiKey::OffsetCommit;
    /// The first version for KIP-848 groups.
    const VERSION: i16 = 9;
    type Response = OffsetCommitResponse;
}

impl Request for ConsumerGroupHeartbeatRequest {
    const KEY: ApiKey = ApiKey::ConsumerGroupHeartbeat;
    const VERSION: i16 = 1;
    type Response = ConsumerGroupHeartbeatResponse;
}

struct Connection(TcpStream);

impl Connection {
    fn send<R: Request>(&mut self, request: &R) {
        let header = RequestHeader::default().with_request_api_key(R::KEY as i16).with_request_api_version(R::VERSION);
        let mut bytes = BytesMut::zeroed(4);
        header.with_client_id(Some("fake".into())).encode(&mut bytes, R::header_version(R::VERSION)).unwrap();
        request.encode(&mut bytes, R::VERSION).unwrap();
        let length = bytes.len() as u32 - 4;
        bytes[..4].copy_from_slice(&length.to_be_bytes());
        self.0.write_all(&bytes).expect("a broker that reads");
    }

    fn receive<R: Request>(&mut self) -> R::Response {
        let mut length = [0; 4];
        self.0.read_exact(&mut length).expect("a response");
        let mut bytes = BytesMut::zeroed(u32::from_be_bytes(length) as usize);
        self.0.read_exact(&mut bytes).expect("a whole response");
        ResponseHeader::decode(&mut bytes, R::Response::header_version(R::VERSION)).unwrap();
        R::Response::decode(&mut bytes, R::VERSION).unwrap()
    }

    fn call<R: Request>(&mut self, request: &R) -> R::Response {
        self.send(request);
        self.receive::<R>()
    }
}

/// A stable group.
pub(crate) struct FakeGroup {
    /// The request of each member, the leader's first.
    joins: Vec<JoinGroupRequest>,
    commit: OffsetCommitRequest,
}

/// One connection for each member of a group, since a broker holds JoinGroup until all have joined.
pub(crate) struct FakeMembers(Vec<Connection>);

impl FakeMembers {
    pub(crate) fn connect(address: &str, members: usize) -> Self {
        let connect = |_| {
            let stream = TcpStream::connect(address).expect("a broker");
            stream.set_read_timeout(Some(super::wait::scaled(DEADLINE))).expect("a timeout");
            Connection(stream)
        };
        Self((0..members).map(connect).collect())
    }

    /// One member for each of these loopback addresses.
    pub(crate) fn connect_from(address: &str, hosts: &[&str]) -> Self {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_io().build().unwrap();
        let broker = address.to_socket_addrs().unwrap().find(SocketAddr::is_ipv4).unwrap();
        let connect = |host: &&str| {
            let socket = tokio::net::TcpSocket::new_v4().unwrap();
            socket.bind(SocketAddr::new(host.parse().unwrap(), 0)).unwrap();
            let stream = runtime.block_on(socket.connect(broker)).expect("a broker").into_std().unwrap();
            stream.set_nonblocking(false).unwrap();
            stream.set_read_timeout(Some(super::wait::scaled(DEADLINE))).expect("a timeout");
            Connection(stream)
        };
        Self(hosts.iter().map(connect).collect())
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
        let (leader, followers) = self.0.split_first_mut().expect("a member");
        let leader_join = with_id(leader);
        leader.call(&leader_join);
        // The coordinator waits for every member that it has given an id.
        let joins = [leader_join].into_iter().chain(followers.iter_mut().map(with_id)).collect();
        let commit = OffsetCommitRequest::default().with_group_id(group).with_topics(vec![rows(topic, partitions)]);
        let mut group = FakeGroup { joins, commit };
        self.complete_rebalance(&mut group);
        group
    }

    /// Lets all members of a classic group leave.
    pub(crate) fn leave(&mut self, FakeGroup { joins, commit }: FakeGroup) {
        let members = joins.into_iter().map(|join| MemberIdentity::default().with_member_id(join.member_id));
        let leave = LeaveGroupRequest::default().with_group_id(commit.group_id).with_members(members.collect());
        assert_eq!(self.0[0].call(&leave).error_code, 0, "LeaveGroup of {:?}", leave.group_id);
    }

    /// Lets all members join again. Each gets the partitions that it had.
    pub(crate) fn rebalance(&mut self, group: &mut FakeGroup) {
        // Only the leader can begin a rebalance. The others get the old generation until the coordinator has its request.
        self.0[0].send(&group.joins[0]);
        let (old, last) = (group.commit.generation_id_or_member_epoch, self.0.len() - 1);
        let (waiting, probe) = self.0.split_at_mut(last);
        let sync = SyncGroupRequest::default().with_group_id(group.commit.group_id.clone()).with_generation_id(old);
        let sync = sync.with_member_id(group.joins[last].member_id.clone());
        while probe[0].call(&sync).error_code == 0 {}
        waiting.iter_mut().chain(probe).zip(&group.joins).skip(1).for_each(|(member, join)| member.send(join));
        let joined = self.0[0].receive::<JoinGroupRequest>();
        self.sync(group, joined);
    }

    fn complete_rebalance(&mut self, group: &mut FakeGroup) {
        self.0.iter_mut().zip(&group.joins).skip(1).for_each(|(follower, join)| follower.send(join));
        let mut joined = self.0[0].call(&group.joins[0]);
        while joined.members.len() < self.0.len() {
            assert_eq!(joined.error_code, 0, "JoinGroup of {:?}", group.commit.group_id);
            joined = self.0[0].call(&group.joins[0]);
        }
        self.sync(group, joined);
    }

    fn sync(&mut self, FakeGroup { commit, .. }: &mut FakeGroup, joined: JoinGroupResponse) {
        for follower in &mut self.0[1..] {
            assert_eq!(follower.receive::<JoinGroupRequest>().generation_id, joined.generation_id);
        }
        let (topic, count) = (&commit.topics[0], self.0.len());
        let assignments = (0..).zip(joined.members).map(|(first, member)| {
            let assigned = TopicPartition::default().with_topic(topic.name.clone());
            let assigned = assigned.with_partitions((first..topic.partitions.len() as i32).step_by(count).collect());
            let assignment = versioned(&ConsumerProtocolAssignment::default().with_assigned_partitions(vec![assigned]));
            SyncGroupRequestAssignment::default().with_member_id(member.member_id).with_assignment(assignment)
        });
        let sync = SyncGroupRequest::default()
            .with_group_id(commit.group_id.clone())
            .with_generation_id(joined.generation_id)
            .with_member_id(joined.member_id.clone())
            .with_assignments(assignments.collect());
        assert_eq!(self.0[0].call(&sync).error_code, 0, "SyncGroup of {:?}", commit.group_id);
        (commit.member_id, commit.generation_id_or_member_epoch) = (joined.member_id, joined.generation_id);
    }

    /// Forms a KIP-848 group whose members all subscribe to these topics. Their sessions must outlast its use.
    pub(crate) fn form_kip848(&mut self, group: &str, members: usize, topics: &[String], partitions: i32) -> FakeGroup {
        let group = GroupId(group.to_owned().into());
        let join = ConsumerGroupHeartbeatRequest::default()
            .with_group_id(group.clone())
            .with_rebalance_timeout_ms(TIMEOUT_MS)
            .with_subscribed_topic_names(Some(topics.iter().map(|topic| TopicName(topic.clone().into())).collect()))
            .with_topic_partitions(Some(Vec::new()));
        let mut members: Vec<_> =
            (0..members).map(|it| join.clone().with_member_id(format!("m-{it}").into())).collect();
        let mut has_changed = true;
        while std::mem::take(&mut has_changed) {
            for member in &mut members {
                let response = self.0[0].call(member);
                assert_eq!(response.error_code, 0, "ConsumerGroupHeartbeat of {group:?}");
                let owned = |assigned: Vec<_>| {
                    let owned = assigned.into_iter().map(|it: consumer_group_heartbeat_response::TopicPartitions| {
                        TopicPartitions::default().with_topic_id(it.topic_id).with_partitions(it.partitions)
                    });
                    Some(owned.collect())
                };
                let before = (member.member_epoch, member.topic_partitions.clone());
                member.member_epoch = response.member_epoch;
                member.topic_partitions = response.assignment.map_or(before.1.clone(), |it| owned(it.topic_partitions));
                has_changed |= before != (member.member_epoch, member.topic_partitions.clone());
            }
        }
        let commit = OffsetCommitRequest::default()
            .with_group_id(group)
            .with_member_id(members[0].member_id.clone())
            .with_generation_id_or_member_epoch(members[0].member_epoch)
            .with_topics(topics.iter().map(|topic| rows(topic.clone().into(), partitions)).collect());
        FakeGroup { joins: Vec::new(), commit }
    }

    /// Commits the same offset in every partition. Returns whether the coordinator accepted it.
    pub(crate) fn commit(&mut self, group: &mut FakeGroup, offset: i64) -> bool {
        self.commit_each(group, |_| offset)
    }

    /// The same with an offset for each partition number.
    pub(crate) fn commit_each(
        &mut self,
        FakeGroup { commit, .. }: &mut FakeGroup,
        offset: impl Fn(i32) -> i64,
    ) -> bool {
        let rows = commit.topics.iter_mut().flat_map(|topic| &mut topic.partitions);
        rows.for_each(|partition| partition.committed_offset = offset(partition.partition_index));
        self.0[0].call(commit).topics.iter().flat_map(|topic| &topic.partitions).all(|row| row.error_code == 0)
    }
}

fn rows(topic: StrBytes, partitions: i32) -> OffsetCommitRequestTopic {
    let rows = (0..partitions).map(|index| OffsetCommitRequestPartition::default().with_partition_index(index));
    OffsetCommitRequestTopic::default().with_name(TopicName(topic)).with_partitions(rows.collect())
}

/// A message of the consumer protocol in version 0.
fn versioned(message: &impl Encodable) -> Bytes {
    let mut bytes = BytesMut::new();
    bytes.put_i16(0);
    message.encode(&mut bytes, 0).unwrap();
    bytes.freeze()
}
