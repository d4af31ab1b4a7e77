//! [`Request`]: the closed set of requests. None of them changes anything, and nothing else can be encoded.

use bytes::{BufMut, Bytes, BytesMut};
use kafka_protocol::messages::describe_configs_request::DescribeConfigsResource;
use kafka_protocol::messages::describe_share_group_offsets_request::DescribeShareGroupOffsetsRequestGroup;
use kafka_protocol::messages::list_offsets_request::{ListOffsetsPartition, ListOffsetsTopic};
use kafka_protocol::messages::metadata_request::MetadataRequestTopic;
use kafka_protocol::messages::offset_fetch_request::OffsetFetchRequestGroup;
use kafka_protocol::messages::{
    ApiVersionsRequest, ConsumerGroupDescribeRequest, DescribeClientQuotasRequest, DescribeConfigsRequest,
    DescribeGroupsRequest, DescribeShareGroupOffsetsRequest, FindCoordinatorRequest, ListGroupsRequest,
    ListOffsetsRequest, MetadataRequest, OffsetFetchRequest, SaslAuthenticateRequest, SaslHandshakeRequest,
    ShareGroupDescribeRequest,
};
use kafka_protocol::protocol::{Encodable, StrBytes};

use crate::input::kafka::librdkafka::configs::Resource;
use crate::model::Name;

/// The last version of ListOffsets that changed its fields. Version 11 only gives another timestamp a meaning.
pub(in crate::input::kafka) const LIST_OFFSETS_LAYOUT: i16 = 10;
/// How long a broker may search tiered storage. Its own limit of 30 s would outlast lagtop's patience with the connection.
const REMOTE_LOOKUP_TIMEOUT_MS: i32 = 10_000;

/// An API and the versions of it that lagtop speaks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::input::kafka) struct Api {
    pub key: i16,
    pub name: &'static str,
    pub min: i16,
    pub max: i16,
    /// The first version with compact lengths and tagged fields (KIP-482).
    flexible_from: i16,
}

/// In these versions, every response after the login starts with its throttle time.
impl Api {
    pub(in crate::input::kafka) const LIST_OFFSETS: Self = Self::new(2, "ListOffsets", 2, 11, 6);
    /// Before version 4, asking for a topic may create it.
    const METADATA: Self = Self::new(3, "Metadata", 4, 12, 9);
    pub(in crate::input::kafka) const OFFSET_FETCH: Self = Self::new(9, "OffsetFetch", 3, 9, 6);
    pub(in crate::input::kafka) const FIND_COORDINATOR: Self = Self::new(10, "FindCoordinator", 1, 6, 3);
    const DESCRIBE_GROUPS: Self = Self::new(15, "DescribeGroups", 1, 6, 5);
    const LIST_GROUPS: Self = Self::new(16, "ListGroups", 1, 5, 3);
    const SASL_HANDSHAKE: Self = Self::new(17, "SaslHandshake", 1, 1, i16::MAX);
    pub(super) const API_VERSIONS: Self = Self::new(18, "ApiVersions", 0, 3, 3);
    const DESCRIBE_CONFIGS: Self = Self::new(32, "DescribeConfigs", 1, 4, 4);
    const SASL_AUTHENTICATE: Self = Self::new(36, "SaslAuthenticate", 0, 2, 2);
    const DESCRIBE_CLIENT_QUOTAS: Self = Self::new(48, "DescribeClientQuotas", 0, 1, 1);
    const CONSUMER_GROUP_DESCRIBE: Self = Self::new(69, "ConsumerGroupDescribe", 0, 1, 0);
    const SHARE_GROUP_DESCRIBE: Self = Self::new(77, "ShareGroupDescribe", 1, 1, 0);
    const STREAMS_GROUP_DESCRIBE: Self = Self::new(89, "StreamsGroupDescribe", 0, 1, 0);
    const DESCRIBE_SHARE_GROUP_OFFSETS: Self = Self::new(90, "DescribeShareGroupOffsets", 0, 1, 0);

    const fn new(key: i16, name: &'static str, min: i16, max: i16, flexible_from: i16) -> Self {
        Self { key, name, min, max, flexible_from }
    }

    pub(super) fn is_flexible(self, version: i16) -> bool {
        version >= self.flexible_from
    }
}

/// The four APIs that describe groups, one for each group protocol.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(in crate::input::kafka) enum GroupApi {
    Classic,
    Consumer,
    Share,
    Streams,
}

/// It has no `Debug`, because a login message holds a secret.
#[derive(Clone, Copy)]
pub(in crate::input::kafka) enum Request<'a> {
    ApiVersions,
    SaslHandshake {
        mechanism: &'a str,
    },
    SaslAuthenticate(&'a [u8]),
    /// `None` asks for all topics.
    Metadata(Option<&'a [Name]>),
    ListGroups,
    /// Takes exactly one group before version 4.
    FindCoordinator(&'a [Name]),
    DescribeGroups(GroupApi, &'a [Name]),
    /// Takes exactly one group before version 8.
    OffsetFetch(&'a [Name]),
    DescribeShareGroupOffsets(&'a [Name]),
    /// Each partition has its topic, its number and the timestamp to look up.
    ListOffsets {
        partitions: &'a [(&'a Name, i32, i64)],
        read_committed: bool,
    },
    DescribeConfigs(&'a [(Resource, &'a [&'a str])]),
    DescribeClientQuotas,
}

/// The body of a [`Request`]. It is all that a transport can send.
pub(in crate::input::kafka) struct Encoded {
    pub(super) api: Api,
    pub(super) version: i16,
    pub(super) body: BytesMut,
}

impl Request<'_> {
    pub(in crate::input::kafka) fn api(self) -> Api {
        match self {
            Self::ApiVersions => Api::API_VERSIONS,
            Self::SaslHandshake { .. } => Api::SASL_HANDSHAKE,
            Self::SaslAuthenticate(_) => Api::SASL_AUTHENTICATE,
            Self::Metadata(_) => Api::METADATA,
            Self::ListGroups => Api::LIST_GROUPS,
            Self::FindCoordinator(_) => Api::FIND_COORDINATOR,
            Self::DescribeGroups(GroupApi::Classic, _) => Api::DESCRIBE_GROUPS,
            Self::DescribeGroups(GroupApi::Consumer, _) => Api::CONSUMER_GROUP_DESCRIBE,
            Self::DescribeGroups(GroupApi::Share, _) => Api::SHARE_GROUP_DESCRIBE,
            Self::DescribeGroups(GroupApi::Streams, _) => Api::STREAMS_GROUP_DESCRIBE,
            Self::OffsetFetch(_) => Api::OFFSET_FETCH,
            Self::DescribeShareGroupOffsets(_) => Api::DESCRIBE_SHARE_GROUP_OFFSETS,
            Self::ListOffsets { .. } => Api::LIST_OFFSETS,
            Self::DescribeConfigs(_) => Api::DESCRIBE_CONFIGS,
            Self::DescribeClientQuotas => Api::DESCRIBE_CLIENT_QUOTAS,
        }
    }

    /// Returns `None` if this version cannot express the request.
    pub(super) fn encode(self, version: i16) -> Option<Encoded> {
        let mut body = BytesMut::new();
        let out = &mut body;
        let written = match self {
            Self::ApiVersions if version < 3 => Ok(()),
            Self::ApiVersions => ApiVersionsRequest::default()
                .with_client_software_name("lagtop".into())
                .with_client_software_version(env!("CARGO_PKG_VERSION").into())
                .encode(out, version),
            Self::SaslHandshake { mechanism } => {
                SaslHandshakeRequest::default().with_mechanism(string(mechanism)).encode(out, version)
            }
            Self::SaslAuthenticate(message) => {
                SaslAuthenticateRequest::default().with_auth_bytes(Bytes::copy_from_slice(message)).encode(out, version)
            }
            Self::Metadata(topics) => {
                let topic = |name: &Name| MetadataRequestTopic::default().with_name(Some(string(name.raw())));
                MetadataRequest::default()
                    .with_topics(topics.map(|topics| topics.iter().map(topic).collect()))
                    .with_allow_auto_topic_creation(false)
                    .encode(out, version)
            }
            Self::ListGroups => ListGroupsRequest::default().encode(out, version),
            Self::FindCoordinator([group]) if version < 4 => {
                FindCoordinatorRequest::default().with_key(string(group.raw())).encode(out, version)
            }
            Self::FindCoordinator(groups) => {
                FindCoordinatorRequest::default().with_coordinator_keys(strings(groups)).encode(out, version)
            }
            Self::DescribeGroups(GroupApi::Classic, groups) => {
                DescribeGroupsRequest::default().with_groups(strings(groups)).encode(out, version)
            }
            Self::DescribeGroups(GroupApi::Consumer, groups) => {
                ConsumerGroupDescribeRequest::default().with_group_ids(strings(groups)).encode(out, version)
            }
            Self::DescribeGroups(GroupApi::Share, groups) => {
                ShareGroupDescribeRequest::default().with_group_ids(strings(groups)).encode(out, version)
            }
            Self::DescribeGroups(GroupApi::Streams, groups) => {
                // The crate lacks this request. Version 0 has the layout of ConsumerGroupDescribe: the ids, a false
                // flag and no tags. Version 1 has a second false flag, so it ends with one more zero.
                let written = ConsumerGroupDescribeRequest::default().with_group_ids(strings(groups)).encode(out, 0);
                out.put_bytes(0, usize::from(version >= 1));
                written
            }
            Self::OffsetFetch([group]) if version < 8 => {
                OffsetFetchRequest::default().with_group_id(string(group.raw())).with_topics(None).encode(out, version)
            }
            Self::OffsetFetch(groups) => {
                let group =
                    |id: &Name| OffsetFetchRequestGroup::default().with_group_id(string(id.raw())).with_topics(None);
                OffsetFetchRequest::default().with_groups(groups.iter().map(group).collect()).encode(out, version)
            }
            Self::DescribeShareGroupOffsets(groups) => {
                let group = |id: &Name| {
                    DescribeShareGroupOffsetsRequestGroup::default().with_group_id(string(id.raw())).with_topics(None)
                };
                // Version 1 changes only the response.
                DescribeShareGroupOffsetsRequest::default()
                    .with_groups(groups.iter().map(group).collect())
                    .encode(out, 0)
            }
            Self::ListOffsets { partitions, read_committed } => ListOffsetsRequest::default()
                .with_replica_id((-1).into())
                .with_isolation_level(i8::from(read_committed))
                .with_topics(partitions.chunk_by(|a, b| a.0 == b.0).map(list_offsets_topic).collect())
                .with_timeout_ms(REMOTE_LOOKUP_TIMEOUT_MS)
                .encode(out, version.min(LIST_OFFSETS_LAYOUT)),
            Self::DescribeClientQuotas => DescribeClientQuotasRequest::default().encode(out, version),
            Self::DescribeConfigs(wanted) => {
                let resources = wanted.iter().map(|(resource, keys)| config_resource(resource, keys));
                DescribeConfigsRequest::default().with_resources(resources.collect()).encode(out, version)
            }
        };
        written.ok().map(|()| Encoded { api: self.api(), version, body })
    }
}

fn string<T: From<StrBytes>>(text: &str) -> T {
    StrBytes::from_string(text.to_owned()).into()
}

fn strings<T: From<StrBytes>>(names: &[Name]) -> Vec<T> {
    names.iter().map(|name| string(name.raw())).collect()
}

/// `partitions` are of one topic, and there is at least one.
fn list_offsets_topic(partitions: &[(&Name, i32, i64)]) -> ListOffsetsTopic {
    let lookups = partitions.iter().map(|(_, partition, timestamp)| {
        ListOffsetsPartition::default().with_partition_index(*partition).with_timestamp(*timestamp)
    });
    ListOffsetsTopic::default().with_name(string(partitions[0].0.raw())).with_partitions(lookups.collect())
}

/// The type (`ConfigResource.Type`) and the name of a resource on the wire.
pub(in crate::input::kafka) fn resource_key(resource: &Resource) -> (i8, StrBytes) {
    match resource {
        Resource::Topic(topic) => (2, string(topic.raw())),
        Resource::Broker(id) => (4, id.to_string().into()),
        Resource::Group(group) => (32, string(group.raw())),
    }
}

fn config_resource(resource: &Resource, keys: &[&str]) -> DescribeConfigsResource {
    let (kind, name) = resource_key(resource);
    DescribeConfigsResource::default()
        .with_resource_type(kind)
        .with_resource_name(name)
        .with_configuration_keys((!keys.is_empty()).then(|| keys.iter().map(|key| string(key)).collect()))
}

#[cfg(test)]
mod tests {
    use kafka_protocol::messages::ApiKey;

    use super::*;

    #[test]
    fn every_request_encodes_in_every_version_with_the_right_header() {
        let names = [Name::new("n")];
        let (partitions, resources) = ([(&names[0], 0, -1)], [(Resource::Broker(1), &["key"][..])]);
        let describes = [GroupApi::Classic, GroupApi::Consumer, GroupApi::Share, GroupApi::Streams];
        let others = [
            Request::ApiVersions,
            Request::SaslHandshake { mechanism: "PLAIN" },
            Request::SaslAuthenticate(b"x"),
            Request::Metadata(Some(&names)),
            Request::ListGroups,
            Request::FindCoordinator(&names),
            Request::OffsetFetch(&names),
            Request::DescribeShareGroupOffsets(&names),
            Request::ListOffsets { partitions: &partitions, read_committed: true },
            Request::DescribeConfigs(&resources),
            Request::DescribeClientQuotas,
        ];
        for request in others.into_iter().chain(describes.map(|api| Request::DescribeGroups(api, &names))) {
            let api = request.api();
            for version in api.min..=api.max {
                assert!(request.encode(version).is_some(), "{} v{version}", api.name);
                if let Ok(key) = ApiKey::try_from(api.key) {
                    assert_eq!(format!("{key:?}"), api.name);
                    assert_eq!(api.is_flexible(version), key.request_header_version(version) == 2, "{key:?}");
                }
            }
        }
    }
}
