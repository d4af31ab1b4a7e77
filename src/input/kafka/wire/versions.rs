//! [`Versions`]: what a broker supports, from ApiVersions.

use std::collections::BTreeMap;
use std::time::Duration;

use kafka_protocol::messages::ApiVersionsResponse;

use super::request::{Api, Encoded, Request};
use super::transport::{Transport, WireError};

/// The releases by the newest `metadata.version` that their brokers support (`MetadataVersion`).
const RELEASES: [(i16, &str); 14] = [
    (34, "4.5"),
    (31, "4.4"),
    (30, "4.3"),
    (28, "4.2"),
    (26, "4.1"),
    (22, "4.0"),
    (21, "3.9"),
    (20, "3.8"),
    (15, "3.7"),
    (12, "3.6"),
    (9, "3.5"),
    (8, "3.4"),
    (7, "3.3"),
    (1, "3.0"),
];

/// Requests whose presence or newest version shows how old a broker without `metadata.version` is at least.
const SINCE: [((i16, i16), &str); 7] = [
    ((1, 17), "3.9"),
    ((1, 16), "3.7"),
    ((1, 15), "3.5"),
    ((1, 13), "3.1"),
    ((65, 0), "3.0"),
    ((60, 0), "2.8"),
    ((44, 0), "2.3"),
];

/// What a broker can do.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct Versions {
    /// The oldest and the newest version of each request, by its API key.
    ranges: BTreeMap<i16, (i16, i16)>,
    /// The newest `metadata.version`. Brokers with ZooKeeper, and other implementations, have none.
    metadata: Option<i16>,
}

impl Versions {
    /// The release of Kafka, such as `4.4`, or `3.1 or later` where only a lower bound is known.
    pub(crate) fn release(&self) -> String {
        let of_metadata = |newest: i16| RELEASES.iter().find(|(first, _)| newest >= *first).map(|(_, name)| *name);
        if let Some(release) = self.metadata.and_then(of_metadata) {
            return release.to_owned();
        }
        let known = |(key, version): (i16, i16)| self.ranges.get(&key).is_some_and(|(_, max)| *max >= version);
        let since = SINCE.iter().find(|(request, _)| known(*request)).map_or("0.10", |(_, release)| *release);
        format!("{since} or later")
    }

    /// Asks a broker. One that refuses a version of ApiVersions is asked again in the next older one.
    pub(in crate::input::kafka) async fn ask(transport: &mut Transport, timeout: Duration) -> Result<Self, WireError> {
        let api = Api::API_VERSIONS;
        for version in (api.min..=api.max).rev() {
            let request = Request::ApiVersions.encode(version).ok_or(WireError::Unencodable(api.name))?;
            let mut response = transport.call(&request, timeout).await?;
            // A refusal has the layout of version 0, so only its error code can be read.
            if response.peek().i16().map_err(|_| response.undecodable())? != 0 {
                continue;
            }
            let ApiVersionsResponse { api_keys, supported_features, .. } = response.decode()?;
            let metadata = supported_features.iter().find(|feature| &*feature.name == "metadata.version");
            return Ok(Self {
                ranges: api_keys.iter().map(|api| (api.api_key, (api.min_version, api.max_version))).collect(),
                metadata: metadata.map(|feature| feature.max_version),
            });
        }
        Err(WireError::Unsupported(api))
    }

    /// The newest version that both sides speak.
    pub(in crate::input::kafka) fn negotiate(&self, api: Api) -> Result<i16, WireError> {
        let common = self.ranges.get(&api.key).filter(|(min, max)| *min <= api.max && *max >= api.min);
        common.map(|(_, max)| api.max.min(*max)).ok_or(WireError::Unsupported(api))
    }

    /// Encodes a request in the negotiated version.
    pub(in crate::input::kafka) fn encode(&self, request: Request<'_>) -> Result<Encoded, WireError> {
        let api = request.api();
        request.encode(self.negotiate(api)?).ok_or(WireError::Unencodable(api.name))
    }

    /// A broker with these API keys, each from version 0 to the given one.
    #[cfg(test)]
    pub(in crate::input::kafka) fn up_to(newest: &[(i16, i16)]) -> Self {
        Self { ranges: newest.iter().map(|(key, max)| (*key, (0, *max))).collect(), metadata: None }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_release_is_told_by_what_it_knows() {
        let versions = |metadata, newest: &[(i16, i16)]| Versions { metadata, ..Versions::up_to(newest) }.release();
        assert_eq!((versions(Some(33), &[]), versions(Some(25), &[])), ("4.4".to_owned(), "4.0".to_owned()));
        assert_eq!(versions(None, &[(1, 12), (60, 0)]), "2.8 or later");
        assert_eq!(versions(None, &[(1, 13), (65, 0)]), "3.1 or later");
        assert_eq!(versions(None, &[(1, 4)]), "0.10 or later");
    }

    #[test]
    fn the_newest_common_version_wins() {
        let negotiate =
            |range| Versions { ranges: [(9, range)].into(), metadata: None }.negotiate(Api::OFFSET_FETCH).ok();
        assert_eq!([(5, 7), (1, 20), (0, 2), (10, 11)].map(negotiate), [Some(7), Some(9), None, None]);
    }

    #[test]
    fn metadata_that_could_create_a_topic_is_never_sent() {
        assert!(Versions::up_to(&[(3, 3)]).encode(Request::Metadata(None)).is_err());
        let request = Versions::up_to(&[(3, 4)]).encode(Request::Metadata(Some(&["t".into()]))).unwrap();
        assert_eq!(request.body[..], [0, 0, 0, 1, 0, 1, b't', 0]);
    }
}
